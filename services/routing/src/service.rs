//! Answers requests about queues and contacts, from the state of the owner.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::pin::Pin;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use futures::{Stream, StreamExt};
use parking_lot::Mutex;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};
use tonic::{Request, Response, Status};
use trunkline_model::facts::QueueMode;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, Millis};
use trunkline_routing_api::v1 as pb;
use trunkline_routing_api::v1::routing_service_server::RoutingService;
use trunkline_routing_rules::{OrderRefused, Router, StandByDemand, SupervisorAction, SupervisorCommand};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime_host::cells;
use trunkline_runtime_host::owner_client::{OTHER_CELL, not_owned, queues, selected_cell, with_cell_count};
use trunkline_runtime_log::SharedLog;

use crate::watch::Watched;
use crate::{views, watch};

/// Maximum number of requests that wait for an owner; further ones are refused.
const ASKS_MAX: usize = 64;
/// How long a request waits for a busy owner.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(1);

pub(crate) enum QueueQuery {
    /// The queues of a company, or of all.
    Queues(Option<CompanyId>, oneshot::Sender<Vec<pb::QueueView>>),
    /// Why a contact waits; nothing when it does not.
    Explain(ContactId, oneshot::Sender<Option<pb::ExplainContactResponse>>),
    /// A supervisor command; answered once it is durable.
    Order(SupervisorCommand, oneshot::Sender<Result<u32, OrderRefused>>),
    Watch(oneshot::Sender<Watched>),
    StandBys(Vec<StandByDemand>, oneshot::Sender<()>),
}

/// A request that the owner must run itself, because it changes state.
pub(crate) enum QueueCommand {
    /// A supervisor command; answered once it is durable.
    Order(SupervisorCommand, oneshot::Sender<Result<u32, OrderRefused>>),
    Watch(oneshot::Sender<Watched>),
    StandBys(Vec<StandByDemand>, oneshot::Sender<()>),
}

impl QueueQuery {
    /// Answers a query from the router's state, or returns the command to run. The client may be gone.
    pub(crate) fn answer(self, router: &Router) -> Option<QueueCommand> {
        match self {
            Self::Order(order, reply) => return Some(QueueCommand::Order(order, reply)),
            Self::Watch(reply) => return Some(QueueCommand::Watch(reply)),
            Self::StandBys(demands, reply) => return Some(QueueCommand::StandBys(demands, reply)),
            Self::Queues(company_id, reply) => drop(reply.send(views::queues(router, company_id.as_ref()))),
            Self::Explain(contact_id, reply) => drop(reply.send(views::explained(router, &contact_id))),
        }
        None
    }
}

/// The request channel to one cell's owner. It is open only while this process owns the cell, so that a standby refuses at once.
/// Cheap to clone; clones share the channel.
#[derive(Clone, Default)]
pub(crate) struct OwnerHandle(Arc<Mutex<Option<mpsc::Sender<QueueQuery>>>>);

impl OwnerHandle {
    /// Opens the channel until the returned receiver of requests is dropped.
    pub(crate) fn open(&self) -> mpsc::Receiver<QueueQuery> {
        let (sender, receiver) = mpsc::channel(ASKS_MAX);
        *self.0.lock() = Some(sender);
        receiver
    }

    pub(crate) async fn ask<T>(
        &self,
        ask: impl FnOnce(oneshot::Sender<T>) -> QueueQuery,
    ) -> Result<T, Status> {
        let sender = self.0.lock().clone().ok_or_else(not_owned)?;
        let (reply, answer) = oneshot::channel();
        sender.try_send(ask(reply)).map_err(|refused| match refused {
            TrySendError::Closed(_) => not_owned(),
            TrySendError::Full(_) => {
                let message = "too many questions wait for routing";
                status_of(RejectionKind::ResourceExhausted, "OVERLOADED", message)
            }
        })?;
        // The owner drops the request with its tenure. A command that got no answer may still have been carried out.
        let answered = deadline::timeout(ANSWER_TIME_MAX, answer).await;
        let late = |_| {
            let message =
                "the partition's owner did not answer in time; what was decided may take effect all the same";
            status_of(RejectionKind::Unavailable, "NO_ANSWER", message)
        };
        answered.map_err(late)?.map_err(|_| not_owned())
    }
}

/// The request channels of all cells. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct OwnerHandles(Arc<Mutex<BTreeMap<Cell, OwnerHandle>>>);

impl OwnerHandles {
    pub(crate) fn of(&self, cell: Cell) -> OwnerHandle {
        self.0.lock().entry(cell).or_default().clone()
    }
}

pub(crate) fn id<T: FromStr<Err: Display>>(text: &str) -> Result<T, Status> {
    let malformed =
        |error: T::Err| status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string());
    text.parse().map_err(malformed)
}

fn order_refused(why: &OrderRefused) -> Status {
    let (kind, code) = match why {
        OrderRefused::NotOwned => (RejectionKind::FailedPrecondition, OTHER_CELL),
        OrderRefused::NotWaiting(_) => (RejectionKind::NotFound, "NOT_WAITING"),
        OrderRefused::UnknownQueue(_) => (RejectionKind::NotFound, "UNKNOWN_QUEUE"),
        OrderRefused::NoRoom(_) => (RejectionKind::FailedPrecondition, "NO_ROOM"),
        OrderRefused::SameQueue(_) => (RejectionKind::FailedPrecondition, "SAME_QUEUE"),
        OrderRefused::BadPriority(_) => (RejectionKind::InvalidArgument, "BAD_PRIORITY"),
        OrderRefused::BadSpan(_) => (RejectionKind::InvalidArgument, "BAD_SPAN"),
        OrderRefused::NotPullable(_) => (RejectionKind::FailedPrecondition, "NOT_PULLABLE"),
        OrderRefused::TakesAnother(_) => (RejectionKind::FailedPrecondition, "TAKES_ANOTHER"),
        OrderRefused::InVain { .. } => (RejectionKind::FailedPrecondition, "IN_VAIN"),
        OrderRefused::NotSigned => (RejectionKind::InvalidArgument, "NOT_SIGNED"),
    };
    status_of(kind, code, why.to_string())
}

/// Answers `trunkline.routing.v1.RoutingService`.
///
/// A request that [selects a cell](selected_cell) is answered for that cell alone; clients ask the owner of each. Any other request
/// is answered for all cells, as far as this process owns them.
pub(crate) struct RoutingApi {
    handles: OwnerHandles,
    log: SharedLog,
}

impl RoutingApi {
    pub(crate) fn new(handles: OwnerHandles, log: SharedLog) -> Self {
        Self { handles, log }
    }

    /// A request's message, and the owners that are to answer it.
    fn open<T>(&self, request: Request<T>) -> (T, Vec<OwnerHandle>) {
        let selected = selected_cell(&request);
        let cells = (0..self.log.cell_count()).map(Cell).filter(|cell| selected.is_none_or(|it| it == *cell));
        let mut owners: Vec<_> = cells.map(|cell| self.handles.of(cell)).collect();
        if owners.is_empty() {
            // This process has not learnt of the cell yet.
            owners.push(OwnerHandle::default());
        }
        (request.into_inner(), owners)
    }

    fn answer<T>(&self, answer: Result<T, Status>) -> Result<Response<T>, Status> {
        with_cell_count(answer, self.log.cell_count())
    }
}

/// Sends a supervisor command to the owner of the cell that it concerns.
async fn order(
    owners: &[OwnerHandle],
    what: SupervisorAction,
    author: String,
    reason: String,
) -> Result<u32, Status> {
    let order = SupervisorCommand { what, author, reason };
    let (mut refused, mut away) = (None, None);
    for owner in owners {
        let order = order.clone();
        match owner.ask(|reply| QueueQuery::Order(order, reply)).await {
            Ok(Ok(count)) => return Ok(count),
            // The command may concern another cell.
            Ok(Err(why @ (OrderRefused::NotWaiting(_) | OrderRefused::NotOwned))) => {
                refused = Some(order_refused(&why));
            }
            Ok(Err(why)) => return Err(order_refused(&why)),
            Err(status) => away = Some(status),
        }
    }
    Err(away.or(refused).unwrap_or_else(not_owned))
}

async fn list(
    owners: &[OwnerHandle],
    company_id: Option<CompanyId>,
    pager: &Pager<String>,
) -> Result<pb::ListQueuesResponse, Status> {
    let mut listed = Vec::new();
    for owner in owners {
        let company_id = company_id.clone();
        listed.extend(owner.ask(|reply| QueueQuery::Queues(company_id, reply)).await?);
    }
    Ok(queues::page(pager, listed))
}

async fn explain(
    owners: &[OwnerHandle],
    contact_id: ContactId,
) -> Result<pb::ExplainContactResponse, Status> {
    let mut refused = None;
    for owner in owners {
        let asked = contact_id.clone();
        match owner.ask(|reply| QueueQuery::Explain(asked, reply)).await {
            Ok(Some(explained)) => return Ok(explained),
            Ok(None) => {}
            // The contact may wait in a cell that another process owns.
            Err(status) => refused = Some(status),
        }
    }
    Err(refused.unwrap_or_else(|| {
        let message = format!("contact {contact_id} waits in no queue");
        status_of(RejectionKind::NotFound, "NOT_WAITING", message)
    }))
}

/// How long a contact waits for one agent when the request does not say.
const WANTED_FOR: Millis = Millis(60_000);

fn wanted_for(for_ms: i64) -> Millis {
    if for_ms == 0 { WANTED_FOR } else { Millis(for_ms) }
}

#[tonic::async_trait]
impl RoutingService for RoutingApi {
    async fn replan_queue(
        &self,
        request: Request<pb::ReplanQueueRequest>,
    ) -> Result<Response<pb::ReplanQueueResponse>, Status> {
        let (pb::ReplanQueueRequest { queue_id, author, reason }, owners) = self.open(request);
        let done = order(&owners, SupervisorAction::Replan(id(&queue_id)?), author, reason).await;
        self.answer(done.map(|contact_count| pb::ReplanQueueResponse { contact_count }))
    }

    async fn pause_queue(
        &self,
        request: Request<pb::PauseQueueRequest>,
    ) -> Result<Response<pb::PauseQueueResponse>, Status> {
        let (pb::PauseQueueRequest { queue_id, author, reason }, owners) = self.open(request);
        let done =
            order(&owners, SupervisorAction::Switch(id(&queue_id)?, QueueMode::Paused), author, reason).await;
        self.answer(done.map(|_| pb::PauseQueueResponse {}))
    }

    async fn drain_queue(
        &self,
        request: Request<pb::DrainQueueRequest>,
    ) -> Result<Response<pb::DrainQueueResponse>, Status> {
        let (pb::DrainQueueRequest { queue_id, author, reason }, owners) = self.open(request);
        let done =
            order(&owners, SupervisorAction::Switch(id(&queue_id)?, QueueMode::Drained), author, reason)
                .await;
        self.answer(done.map(|_| pb::DrainQueueResponse {}))
    }

    async fn resume_queue(
        &self,
        request: Request<pb::ResumeQueueRequest>,
    ) -> Result<Response<pb::ResumeQueueResponse>, Status> {
        let (pb::ResumeQueueRequest { queue_id, author, reason }, owners) = self.open(request);
        let done =
            order(&owners, SupervisorAction::Switch(id(&queue_id)?, QueueMode::Open), author, reason).await;
        self.answer(done.map(|_| pb::ResumeQueueResponse {}))
    }

    async fn reprioritise_contact(
        &self,
        request: Request<pb::ReprioritiseContactRequest>,
    ) -> Result<Response<pb::ReprioritiseContactResponse>, Status> {
        let (pb::ReprioritiseContactRequest { contact_id, priority, author, reason }, owners) =
            self.open(request);
        let done =
            order(&owners, SupervisorAction::Reprioritise(id(&contact_id)?, priority), author, reason).await;
        self.answer(done.map(|_| pb::ReprioritiseContactResponse {}))
    }

    async fn move_contact(
        &self,
        request: Request<pb::MoveContactRequest>,
    ) -> Result<Response<pb::MoveContactResponse>, Status> {
        let (pb::MoveContactRequest { contact_id, queue_id, author, reason }, owners) = self.open(request);
        let done =
            order(&owners, SupervisorAction::Move(id(&contact_id)?, id(&queue_id)?), author, reason).await;
        self.answer(done.map(|_| pb::MoveContactResponse {}))
    }

    async fn want_agent(
        &self,
        request: Request<pb::WantAgentRequest>,
    ) -> Result<Response<pb::WantAgentResponse>, Status> {
        let (it, owners) = self.open(request);
        let what = SupervisorAction::Want {
            contact_id: id(&it.contact_id)?,
            agent_id: id(&it.agent_id)?,
            for_ms: wanted_for(it.for_ms),
            wait_if_busy: it.wait_if_busy,
        };
        let done = order(&owners, what, it.author, it.reason).await;
        self.answer(done.map(|_| pb::WantAgentResponse {}))
    }

    async fn push_contact(
        &self,
        request: Request<pb::PushContactRequest>,
    ) -> Result<Response<pb::PushContactResponse>, Status> {
        let (it, owners) = self.open(request);
        let (contact_id, agent_id) = (id(&it.contact_id)?, id(&it.agent_id)?);
        let what = SupervisorAction::Push { contact_id, agent_id, for_ms: wanted_for(it.for_ms) };
        let done = order(&owners, what, it.author, it.reason).await;
        self.answer(done.map(|_| pb::PushContactResponse {}))
    }

    async fn pull_contact(
        &self,
        request: Request<pb::PullContactRequest>,
    ) -> Result<Response<pb::PullContactResponse>, Status> {
        let (pb::PullContactRequest { contact_id, agent_id, author, reason }, owners) = self.open(request);
        let what = SupervisorAction::Pull { contact_id: id(&contact_id)?, agent_id: id(&agent_id)? };
        let done = order(&owners, what, author, reason).await;
        self.answer(done.map(|_| pb::PullContactResponse {}))
    }

    async fn list_queues(
        &self,
        request: Request<pb::ListQueuesRequest>,
    ) -> Result<Response<pb::ListQueuesResponse>, Status> {
        let (pb::ListQueuesRequest { company_id, page_size, page_token }, owners) = self.open(request);
        let pager = Pager::new(page_size, &page_token, PageSizes::WHOLE)?;
        let company_id = if company_id.is_empty() { None } else { Some(id(&company_id)?) };
        self.answer(list(&owners, company_id, &pager).await)
    }

    type WatchQueuesStream = Pin<Box<dyn Stream<Item = Result<pb::WatchQueuesResponse, Status>> + Send>>;

    async fn watch_queues(
        &self,
        request: Request<pb::WatchQueuesRequest>,
    ) -> Result<Response<Self::WatchQueuesStream>, Status> {
        let (log, cell_count) = (self.log.clone(), self.log.cell_count());
        let (request, owners) = self.open(request);
        let mut watched = Vec::new();
        for owner in &owners {
            watched.push(owner.ask(QueueQuery::Watch).await?);
        }
        // The stream ends when a cell is added, so that its client asks for that one too.
        let added = async move { cells::added(&log, cell_count).await };
        with_cell_count(Ok(watch::stream(watched, request)?.take_until(added).boxed()), cell_count)
    }

    async fn explain_contact(
        &self,
        request: Request<pb::ExplainContactRequest>,
    ) -> Result<Response<pb::ExplainContactResponse>, Status> {
        let (pb::ExplainContactRequest { contact_id }, owners) = self.open(request);
        self.answer(explain(&owners, id(&contact_id)?).await)
    }
}
