//! The handle through which requests and the tasks of inboxes reach a cell's owner. `intake.rs` and `outbox.rs` add the messages.

use std::collections::BTreeMap;
use std::io;
use std::ops::Deref;
use std::sync::Arc;

use tokio::sync::{Mutex, RwLock, watch};
use tonic::{Request, Status};
use trunkline_channels_rules::{Decision, Index, Rejection};
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{CompanyId, Epoch, InboxId, Millis};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::cell_host::{CellPort, RequestError};
use trunkline_runtime_host::platform::Platform;

use crate::content::{ContentError, ContentStore};
use crate::context::Context;
use crate::imports::MailImports;
use crate::inboxes::templates::TemplateCache;
use crate::knowledge::KnowledgeCache;
use crate::search::IndexQueue;
use crate::watchers::Watchers;

/// How long a move awaits the answers of providers. The new cell treats a message without one as after a failover.
pub(crate) const SENDING_WAIT_MAX: Millis = Millis::from_secs(30);

#[derive(Debug, thiserror::Error)]
pub(crate) enum PortError {
    /// It may or may not have had its effect, and can be repeated. A provider must not get an acknowledgement.
    #[error("{0}")]
    Unavailable(String),
    /// As [`PortError::Unavailable`], because of the store of messages or the key store.
    #[error(transparent)]
    Content(#[from] ContentError),
    /// As [`PortError::Unavailable`], because of the cell's owner.
    #[error(transparent)]
    Host(#[from] RequestError),
    #[error(transparent)]
    Rejected(#[from] Rejection),
}

impl From<PortError> for Status {
    fn from(error: PortError) -> Self {
        let reason = error.to_string();
        let cause = match error {
            PortError::Rejected(rejection) => return refused(rejection),
            PortError::Host(error) => return error.into(),
            PortError::Content(ContentError::NoPlace) => ": no store of messages is configured",
            PortError::Content(ContentError::Place(_)) => {
                ": the store of messages does not answer, or is refused"
            }
            PortError::Content(ContentError::Keys(_)) => ": the key store cannot be used",
            PortError::Content(ContentError::Damaged(_)) => ": a stored message is damaged",
            PortError::Unavailable(_) => "",
        };
        // Paths and settings are the operator's business.
        tracing::warn!(reason, "a request about a thread failed");
        status_of(
            RejectionKind::Unavailable,
            "THREADS_UNAVAILABLE",
            format!("threads cannot be read or stored now{cause}"),
        )
    }
}

impl From<ContentError> for Status {
    fn from(error: ContentError) -> Self {
        PortError::from(error).into()
    }
}

pub(crate) fn refused(rejection: Rejection) -> Status {
    use Rejection as R;
    let kind = match &rejection {
        R::UnknownContact
        | R::UnknownThread
        | R::UnknownMessage
        | R::UnknownInbox
        | R::UnknownRecipient
        | R::UnknownSurvey => RejectionKind::NotFound,
        R::UnknownQueue(_)
        | R::OtherChannel { .. }
        | R::Empty
        | R::EmptyAgentMessage
        | R::TextTooLong { .. }
        | R::NoFiles
        | R::FileTypeRefused(_)
        | R::FilesTooLarge { .. }
        | R::UnknownTemplate
        | R::TooManyTags { .. }
        | R::NoRecipient
        | R::TooManyRecipients { .. }
        | R::BadRating
        | R::SameThread
        | R::UnfilledVariable(_) => RejectionKind::InvalidArgument,
        R::NewerMessage { .. } | R::CaseChanged => RejectionKind::Conflict,
        R::NotAdopted | R::Full => RejectionKind::Unavailable,
        R::NotTheirs
        | R::TooLate
        | R::SameAgent
        | R::NotCertified
        | R::UnreadNews
        | R::NotSkilled
        | R::UnknownAgent
        | R::CaseBusy
        | R::CannotOwn
        | R::ChannelNotServed
        | R::NotSnoozable
        | R::Erased
        | R::NotWithBot
        | R::WindowClosed
        | R::OptedOut
        | R::NotResendable
        | R::NotMail
        | R::ThreadMerged
        | R::TooManyMerged { .. }
        | R::NotSplittable
        | R::AlreadyRated
        | R::SurveyExpired
        | R::NoCallerNumber
        | R::NothingToLink
        | R::TooManyUnread { .. }
        | R::NotRecipient
        | R::StaleEpoch(_) => RejectionKind::FailedPrecondition,
    };
    status_of(kind, rejection.code(), rejection.to_string())
}

#[derive(Clone)]
pub(crate) struct Port {
    host: CellPort<Context>,
    shared: Arc<TenureResources>,
}

struct TenureResources {
    /// Its caches last for the tenure only: another owner may erase what they hold.
    content: ContentStore,
    watchers: Watchers,
    outgoing: watch::Sender<u64>,
    customers: RwLock<()>,
    parked: Mutex<()>,
    index_queue: IndexQueue,
    mail_imports: MailImports,
    template_cache: TemplateCache,
    knowledge: KnowledgeCache,
    sign_in_counts: parking_lot::Mutex<BTreeMap<InboxId, u64>>,
    sending: parking_lot::Mutex<BTreeMap<CompanyId, Arc<()>>>,
}

impl Deref for Port {
    type Target = CellPort<Context>;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl Port {
    pub fn new(host: CellPort<Context>) -> Self {
        let content = ContentStore::new(host.context().place.clone(), &host.context().platform);
        let (watchers, outgoing, customers) = (Watchers::default(), watch::Sender::new(0), RwLock::new(()));
        let index_queue = IndexQueue::default();
        Self {
            host,
            shared: Arc::new(TenureResources {
                content,
                watchers,
                outgoing,
                customers,
                parked: Mutex::default(),
                index_queue,
                mail_imports: MailImports::default(),
                template_cache: TemplateCache::default(),
                knowledge: KnowledgeCache::default(),
                sign_in_counts: Default::default(),
                sending: Default::default(),
            }),
        }
    }

    /// The same port, whose facts belong to a request's trace.
    pub fn traced<T>(self, request: &Request<T>) -> Self {
        Self { host: self.host.traced(request), ..self }
    }

    pub fn platform(&self) -> &Platform {
        &self.context().platform
    }

    pub fn epoch(&self) -> Epoch {
        self.grant().epoch
    }

    pub fn content(&self) -> &ContentStore {
        &self.shared.content
    }

    pub fn index_queue(&self) -> &IndexQueue {
        &self.shared.index_queue
    }

    pub fn template_cache(&self) -> &TemplateCache {
        &self.shared.template_cache
    }

    pub fn knowledge(&self) -> &KnowledgeCache {
        &self.shared.knowledge
    }

    pub fn mail_imports(&self) -> &MailImports {
        &self.shared.mail_imports
    }

    pub fn watchers(&self) -> &Watchers {
        &self.shared.watchers
    }

    /// Held shared from the lookup of a customer's id until a fact names it, and exclusively to forget a customer. Otherwise a new
    /// thread could get an id to which no address leads, and erasure would miss it.
    pub fn customers(&self) -> &RwLock<()> {
        &self.shared.customers
    }

    /// Held while the parked messages of an inbox are read and written back.
    pub fn parked(&self) -> &Mutex<()> {
        &self.shared.parked
    }

    pub fn read<T>(&self, query: impl FnOnce(Index<'_>) -> T) -> Result<T, PortError> {
        Ok(self.rows(|rows| query(Index(rows)))?)
    }

    /// As [`Port::read`], for a query that the rules may refuse.
    pub fn query<T>(&self, query: impl FnOnce(Index<'_>) -> Result<T, Rejection>) -> Result<T, PortError> {
        Ok(self.read(query)??)
    }

    /// Has the owner run a command. Returns when its facts are durable.
    pub async fn act<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> T + Send + 'static,
    ) -> Result<T, PortError> {
        Ok(self.run(command).await?)
    }

    /// As [`Port::act`], for a command that the rules may refuse.
    pub async fn decide<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, PortError> {
        Ok(self.act(command).await??)
    }

    /// Ticks when a message was added or its status changed.
    pub fn outgoing_changed(&self) -> watch::Receiver<u64> {
        self.shared.outgoing.subscribe()
    }

    pub fn announce_outgoing(&self) {
        self.shared.outgoing.send_modify(|count| *count += 1);
    }

    /// The inboxes whose tasks run in this cell; none while its rows cannot be read.
    pub fn inboxes(&self) -> Vec<Inbox> {
        let running = self.moves(|it| {
            let runs = |of| it.serves(of) || self.is_sending(of) && it.holds(of);
            it.directory.inboxes(it.now).filter(|inbox| runs(&inbox.company_id)).cloned().collect()
        });
        running.unwrap_or_default()
    }

    /// While the result lives, a company that moves waits in this cell. `None` from shortly before its move.
    pub fn begin_sending(&self, company_id: &CompanyId) -> Option<Arc<()>> {
        let guard = Arc::clone(self.shared.sending.lock().entry(company_id.clone()).or_default());
        self.moves(|it| {
            it.serves(company_id) && it.directory.is_in_cell(company_id, it.cell, it.now + SENDING_WAIT_MAX)
        })
        .ok()?
        .then_some(guard)
    }

    pub fn is_sending(&self, company_id: &CompanyId) -> bool {
        self.shared.sending.lock().get(company_id).is_some_and(|it| Arc::strong_count(it) > 1)
    }

    /// For a request that searches all cells: whether this one answers with its rows of a company.
    pub fn answers_for(&self, company_id: &CompanyId) -> Result<bool, PortError> {
        let held = self.moves(|it| (!it.awaits(company_id)).then(|| it.holds(company_id)))?;
        Ok(held.ok_or(RequestError::CompanyMoving)?)
    }

    /// An inbox as it was last defined.
    pub fn inbox(&self, inbox_id: &InboxId) -> Result<Inbox, PortError> {
        let inbox =
            self.context().with_directory(|directory, now| directory.last_inbox(inbox_id, now).cloned());
        Ok(inbox.ok_or(Rejection::UnknownInbox)?)
    }

    /// The encrypted values that were typed in for an inbox.
    pub fn sealed_secrets(&self, inbox_id: &InboxId) -> Vec<String> {
        let prefix = format!("{inbox_id}.");
        self.context().with_directory(|directory, _| {
            directory.secrets().filter(|it| it.0.starts_with(&prefix)).map(|it| it.1.sealed.clone()).collect()
        })
    }

    /// How often a mailbox was signed in during this tenure.
    pub fn sign_in_count(&self, inbox_id: &InboxId) -> u64 {
        self.shared.sign_in_counts.lock().get(inbox_id).copied().unwrap_or(0)
    }

    pub fn note_sign_in(&self, inbox_id: &InboxId) {
        *self.shared.sign_in_counts.lock().entry(inbox_id.clone()).or_default() += 1;
    }

    /// A secret of an inbox. It is read at each use, so that a rotation needs no restart.
    pub async fn secret(&self, inbox_id: &InboxId, name: &str) -> io::Result<String> {
        let text = self.context().secrets.read(&format!("{inbox_id}.{name}")).await?;
        Ok(text.trim().to_owned())
    }

    pub async fn set_position(&self, inbox: &Inbox, position: String) -> Result<(), PortError> {
        let inbox = inbox.clone();
        self.act(move |it| it.advance_inbox(&inbox, Some(position))).await
    }
}
