//! The gRPC service: parses documents, passes them to the owner, and returns the result.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;

use serde::Deserialize;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use tracing::Instrument as _;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::access_service_server::AccessServiceServer;
use trunkline_directory_api::v1::alert_service_server::AlertServiceServer;
use trunkline_directory_api::v1::approval_service_server::ApprovalServiceServer;
use trunkline_directory_api::v1::backup_status_service_server::BackupStatusServiceServer;
use trunkline_directory_api::v1::campaign_settings_service_server::CampaignSettingsServiceServer;
use trunkline_directory_api::v1::certification_service_server::CertificationServiceServer;
use trunkline_directory_api::v1::configuration_service_server::ConfigurationServiceServer;
use trunkline_directory_api::v1::directory_service_server::{DirectoryService, DirectoryServiceServer};
use trunkline_directory_api::v1::secret_service_server::SecretServiceServer;
use trunkline_directory_api::v1::settings_service_server::SettingsServiceServer;
use trunkline_directory_api::v1::store_identity_service_server::StoreIdentityServiceServer;
use trunkline_directory_api::v1::traffic_service_server::TrafficServiceServer;
use trunkline_directory_api::v1::view_service_server::ViewServiceServer;
use trunkline_directory_rules::{self as core, ApplyRevision};
use trunkline_model::facts::{AudioSamples, AuditEntry, DirectoryFact};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_proto::audit::v1::audit_service_server::AuditServiceServer;
use trunkline_runtime::config::within;
use trunkline_runtime::grpc::{self, RejectionKind};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::{long_work, telemetry};
use trunkline_runtime_host::audit::{AUDITED, AuditTrail, describe_changes};
use trunkline_runtime_host::lease;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};

use crate::access::{Access, AccessRequest};
use crate::alerts::AlertApi;
use crate::audit::{self, AuditDoor, Auditor};
use crate::backup_status::BackupStatus;
use crate::document_jobs::DocumentJobs;
use crate::owner::{self, State};
use crate::revision::{ApplyRequest, Planned};
use crate::secrets::SecretApi;
use crate::setup::SetupLink;
use crate::stores::StoreIdentityApi;
use crate::traffic::Sites;
use crate::views::ViewApi;
use trunkline_directory_document::{DocumentSource, IncludedFile, PlacedProblem};

/// Requests that may wait for the owner; the next is refused as overloaded.
const ASKS_MAX: usize = 32;
/// The longest author accepted, in bytes.
const AUTHOR_LEN_MAX: usize = 200;
/// The longest comment on a revision, in bytes.
const COMMENT_LEN_MAX: usize = 500;

/// The settings of the directory service.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DirectoryConfig {
    /// How long the lease `directory/0` lasts without renewal, in ms, 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// Whether people may save views of the portal. The first one ends the rollback to a release without them.
    pub save_views: bool,
}

impl Default for DirectoryConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: lease::TTL_DEFAULT.0, save_views: true }
    }
}

impl DirectoryConfig {
    /// Whether the service can run with it.
    ///
    /// # Errors
    /// A sentence that begins with the name of the invalid setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)
    }
}

/// Why directory stopped without a shutdown request.
#[derive(Debug, thiserror::Error)]
pub enum DirectoryError {
    #[error("directory could not serve")]
    Serve(#[from] grpc::ServeError),
    #[error("directory could not tell its own address")]
    Address(#[source] std::io::Error),
}

/// Runs the service until shutdown begins.
///
/// # Errors
/// When the socket cannot be used or the server fails. A log or lease that fails is not an error here: the owner reports it to
/// health, and restarts.
pub fn run(
    config: DirectoryConfig,
    setup_link: SetupLink,
    backup_status: BackupStatus,
    listener: std::net::TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<DirectoryError> {
    Box::pin(async move {
        let platform = platform.for_service("directory");
        let address = listener.local_addr().map_err(DirectoryError::Address)?.to_string();
        let (gate, door, ttl) = (OwnerHandle::default(), AuditDoor::default(), Millis(config.lease_ttl_ms));
        let trail = AuditTrail::open(&platform, "directory");
        let api = Api {
            gate: gate.clone(),
            platform: platform.clone(),
            trail: trail.clone(),
            document_jobs: Arc::default(),
        };
        let access = Access {
            gate: gate.clone(),
            platform: platform.clone(),
            audit: door.clone(),
            setup_link: setup_link.clone(),
        };
        let sites = Sites { gate: gate.clone(), platform: platform.clone(), trail: trail.clone() };
        let alerts = AlertApi { gate: gate.clone(), clock: platform.clock.clone() };
        let auditor = Auditor { log: platform.log.clone(), door: door.clone() };
        let stores = StoreIdentityApi { gate: gate.clone(), log: platform.log.clone() };
        let views = ViewApi { gate: gate.clone(), platform: platform.clone(), saving: config.save_views };
        let mut routes = Routes::builder();
        routes
            .add_service(CampaignSettingsServiceServer::new(api.clone()))
            .add_service(SettingsServiceServer::new(api.clone()))
            .add_service(
                ConfigurationServiceServer::new(api.clone())
                    .max_decoding_message_size(grpc::MESSAGE_BYTES_MAX),
            )
            .add_service(ApprovalServiceServer::new(api.clone()))
            .add_service(CertificationServiceServer::new(api.clone()))
            .add_service(DirectoryServiceServer::new(api).max_decoding_message_size(grpc::DOCUMENT_BYTES_MAX))
            .add_service(AccessServiceServer::new(access))
            .add_service(SecretServiceServer::new(SecretApi { gate: gate.clone() }))
            .add_service(BackupStatusServiceServer::new(backup_status))
            .add_service(AlertServiceServer::new(alerts))
            .add_service(ViewServiceServer::new(views))
            .add_service(StoreIdentityServiceServer::new(stores))
            .add_service(TrafficServiceServer::new(sites))
            .add_service(AuditServiceServer::new(auditor));
        // A task of its own: the server and the audit log go on while it decides a large revision.
        let mut own = JoinSet::new();
        own.spawn({
            let (platform, address, gate, shutdown) =
                (platform.clone(), address.clone(), gate.clone(), shutdown.clone());
            async move { owner::run(&platform, ttl, &address, &gate, &setup_link, &shutdown).await }
                .in_current_span()
        });
        let serve = platform.serve(listener, routes.routes(), &shutdown);
        let (served, _, (), ()) = tokio::join!(
            async {
                let served = serve.await;
                // Without a server, the owner has no requests to serve.
                shutdown.begin();
                served
            },
            own.join_all(),
            audit::run(&platform, ttl, &gate, &door, &shutdown),
            trail.carry(address.clone(), shutdown.clone()),
        );
        Ok(served?)
    })
}

pub(crate) enum OwnerRequest {
    /// To apply a revision.
    Apply { order: Box<ApplyRequest>, answer: Answer<Planned> },
    /// Revokes a session token.
    EndPass { pass_id: String, expires_at: Timestamp, answer: Answer<()> },
    /// To change a person or a key; the answer is the person's login or the key's name.
    Access { wish: AccessRequest, traceparent: String, answer: Answer<String> },
    /// To record a fact that belongs to no revision.
    Record { fact: Box<DirectoryFact>, traceparent: String, answer: Answer<()> },
    /// To change the skills of agents; the answer has the new revision, or zero.
    Skills {
        change: core::SkillChange,
        author: String,
        traceparent: String,
        answer: Answer<(u64, core::SkillRevision)>,
    },
    /// To record what a closure decides about a proposal or a certification.
    Decide { decide: Decide, traceparent: String, answer: Answer<()> },
    /// To store a part of an upload.
    StoreAudio { sha256: String, samples: AudioSamples, answer: Answer<()> },
    /// To read what is configured.
    Read { read: Read, answer: Answer<()> },
}

/// A closure that reads the configuration and sends its own reply.
pub(crate) type Read = Box<dyn FnOnce(&State) + Send>;

/// A closure that decides the facts of one record, or none.
pub(crate) type Decide =
    Box<dyn FnOnce(&core::Directory, Timestamp) -> Result<Vec<DirectoryFact>, Status> + Send>;

pub(crate) type Answer<T> = oneshot::Sender<Result<T, Status>>;

/// The request channel to the owner: open while this process owns the directory.
#[derive(Clone)]
pub(crate) struct OwnerHandle(Arc<watch::Sender<Option<mpsc::Sender<OwnerRequest>>>>);

impl Default for OwnerHandle {
    fn default() -> Self {
        Self(Arc::new(watch::Sender::new(None)))
    }
}

impl OwnerHandle {
    pub(crate) fn open(&self) -> mpsc::Receiver<OwnerRequest> {
        let (sender, receiver) = mpsc::channel(ASKS_MAX);
        self.0.send_replace(Some(sender));
        receiver
    }

    pub(crate) fn close(&self) {
        self.0.send_replace(None);
    }

    pub(crate) async fn opened(&self) {
        // Cannot fail: `self` holds the sender.
        let _ = self.0.subscribe().wait_for(Option::is_some).await;
    }

    pub(crate) async fn closed(&self) {
        let _ = self.0.subscribe().wait_for(Option::is_none).await;
    }

    /// Reads the owner's state.
    pub(crate) async fn inspect<T: Send + 'static>(
        &self,
        read: impl FnOnce(&State) -> T + Send + 'static,
    ) -> Result<T, Status> {
        let (send, told) = oneshot::channel();
        let read = Box::new(move |state: &State| drop(send.send(read(state))));
        self.ask(|answer| OwnerRequest::Read { read, answer }).await?;
        told.await.map_err(|_| Status::internal("nothing was read"))
    }

    pub(crate) async fn ask<T>(&self, ask: impl FnOnce(Answer<T>) -> OwnerRequest) -> Result<T, Status> {
        let not_owner = || {
            let reason = "this process does not own the directory now";
            grpc::status_of(RejectionKind::Unavailable, "NOT_OWNER", reason)
        };
        let sender = self.0.borrow().clone().ok_or_else(not_owner)?;
        let (answer, answered) = oneshot::channel();
        sender.try_send(ask(answer)).map_err(|error| match error {
            mpsc::error::TrySendError::Closed(_) => not_owner(),
            mpsc::error::TrySendError::Full(_) => {
                let reason = format!("{ASKS_MAX} requests wait already");
                grpc::status_of(RejectionKind::ResourceExhausted, "OVERLOADED", reason)
            }
        })?;
        // The owner drops the request when it loses the lease; the log shows whether it was applied.
        answered.await.map_err(|_| not_owner())?
    }
}

#[derive(Clone)]
pub(crate) struct Api {
    pub gate: OwnerHandle,
    pub platform: Platform,
    trail: AuditTrail,
    document_jobs: Arc<DocumentJobs<Result<ApplyResult, Status>>>,
}

#[derive(Hash)]
struct SubmittedDocument {
    file_name: String,
    text: String,
    included_files: Vec<pb::IncludedFile>,
    effective_at_ms: i64,
    withdraws_revision: u64,
    forced: bool,
    comment: String,
    base_revision: u64,
    author: String,
    traceparent: String,
}

/// The result of a plan or an apply, converted for the response.
struct ApplyResult {
    revision: u64,
    changes: Vec<pb::Change>,
    problems: Vec<pb::Problem>,
    notices: Vec<pb::Problem>,
    /// Whether an apply made a revision that has yet to be audited.
    unaudited: bool,
}

impl Api {
    /// Audits a change that did not come through a gateway, and so was not audited there.
    pub(crate) fn note(
        &self,
        audited: bool,
        action: &str,
        author: &str,
        revision: u64,
        changes: &[pb::Change],
    ) {
        if !audited {
            self.trail.note(AuditEntry {
                action: action.to_owned(),
                actor_kind: "command".to_owned(),
                actor: author.trim().to_owned(),
                subject: format!("revision {revision}"),
                detail: describe_changes(changes.iter().map(|it| {
                    [it.kind().as_str_name().to_owned(), it.subject_kind.clone(), it.subject_key.clone()]
                })),
                ..AuditEntry::default()
            });
        }
    }

    async fn run_job(
        &self,
        mut sent: SubmittedDocument,
        mode: Mode,
        audited: bool,
    ) -> Result<ApplyResult, Status> {
        // Each attempt has a trace of its own. Only a plan has no author.
        let (api, traceparent) = (self.clone(), std::mem::take(&mut sent.traceparent));
        // A kept plan is outdated by any change. A kept apply has made one.
        let change_count = match mode {
            Mode::Plan => self.gate.inspect(|it| it.directory().change_count()).await?,
            Mode::Apply => 0,
        };
        let digest = BuildHasherDefault::<DefaultHasher>::default().hash_one((&sent, change_count));
        let (auditor, author) = (self.clone(), sent.author.clone());
        let note = move |it: &mut ApplyResult| {
            if matches!(mode, Mode::Apply) && std::mem::take(&mut it.unaudited) {
                auditor.note(false, "configuration_applied", &author, it.revision, &it.changes);
            }
        };
        // No gateway audits a revision that comes after the request's deadline.
        let unanswered = note.clone();
        let work = async move {
            let mut result = api.order(SubmittedDocument { traceparent, ..sent }, mode).await?;
            if !audited {
                note(&mut result);
            }
            Ok(result)
        };
        let done =
            self.document_jobs.run(digest, Box::pin(work), |it| it.as_mut().map_or((), unanswered)).await;
        done.ok_or_else(|| Status::internal("reading the document did not end"))?
    }

    /// Reads a document, and plans or applies it.
    async fn order(&self, sent: SubmittedDocument, mode: Mode) -> Result<ApplyResult, Status> {
        let (file_name, base_revision) = (sent.file_name.clone(), sent.base_revision);
        let (planned, mut notices) = match long_work::run(|| sent.read(self.platform.log.cell_count())) {
            Ok((order, notices)) => (self.submit(order, mode).await?, notices),
            Err(problems) => {
                (Planned { revision: base_revision, result: Err(problems), notices: Vec::new() }, Vec::new())
            }
        };
        notices.extend(planned.notices);
        let notices = notices.into_iter().map(|it| problem(it, &file_name)).collect();
        let (changes, problems) = told(planned.result, &file_name);
        let unaudited = problems.is_empty() && planned.revision != base_revision;
        Ok(ApplyResult { revision: planned.revision, changes, problems, notices, unaudited })
    }

    /// A plan is made from a copy, so that the owner stays free.
    async fn submit(&self, mut order: Box<ApplyRequest>, mode: Mode) -> Result<Planned, Status> {
        if matches!(mode, Mode::Apply) {
            return self.gate.ask(|answer| OwnerRequest::Apply { order, answer }).await;
        }
        let (directory, Platform { clock, mint, .. }) =
            (self.gate.inspect(|it| it.directory().clone()).await?, &self.platform);
        long_work::run(move || order.plan(&directory, clock.now(), mint).map(|it| it.0))
    }
}

#[derive(Clone, Copy)]
enum Mode {
    Plan,
    Apply,
}

impl SubmittedDocument {
    /// The request, and the notices that the document has by itself.
    fn read(self, cell_count: u32) -> Result<(Box<ApplyRequest>, Vec<PlacedProblem>), Vec<PlacedProblem>> {
        let Self { text, included_files, author, traceparent, base_revision, forced, comment, .. } = self;
        let included = included_files.into_iter().map(|it| IncludedFile { path: it.path, text: it.document });
        let source = DocumentSource { text, included: included.collect() };
        let mut document = source.read()?;
        let notices = document.place(&core::notices(&document.wanted));
        let emptied = core::DesiredState::new(document.wanted.operator.clone());
        let command = ApplyRevision {
            wanted: Some(std::mem::replace(&mut document.wanted, emptied)),
            withdraws: (self.withdraws_revision != 0).then_some(self.withdraws_revision),
            author,
            effective_at: (self.effective_at_ms != 0).then_some(Timestamp(self.effective_at_ms)),
            base_revision,
            source_sha256: source.sha256(),
            cell_count,
        };
        Ok((
            Box::new(ApplyRequest { document: Some(document), command, forced, comment, traceparent }),
            notices,
        ))
    }
}

pub(crate) fn author_of(text: &str) -> Result<String, Status> {
    let author = text.trim();
    if author.is_empty() || author.len() > AUTHOR_LEN_MAX {
        let reason = format!("a revision has an author of 1 to {AUTHOR_LEN_MAX} bytes");
        return Err(grpc::status_of(RejectionKind::InvalidArgument, "AUTHOR_MISSING", reason));
    }
    Ok(author.to_owned())
}

pub(crate) fn comment_of(text: &str) -> Result<String, Status> {
    if text.len() > COMMENT_LEN_MAX {
        let reason = format!("a comment has at most {COMMENT_LEN_MAX} bytes");
        return Err(grpc::status_of(RejectionKind::InvalidArgument, "COMMENT_TOO_LONG", reason));
    }
    Ok(text.trim().to_owned())
}

#[tonic::async_trait]
impl DirectoryService for Api {
    async fn plan_directory(
        &self,
        request: Request<pb::PlanDirectoryRequest>,
    ) -> Result<Response<pb::PlanDirectoryResponse>, Status> {
        let it = request.into_inner();
        let sent = SubmittedDocument {
            file_name: it.file_name,
            text: it.document,
            included_files: it.included_files,
            effective_at_ms: it.effective_at_ms,
            withdraws_revision: it.withdraws_revision,
            forced: it.forced,
            comment: String::new(),
            base_revision: 0,
            author: String::new(),
            traceparent: String::new(),
        };
        let came = self.run_job(sent, Mode::Plan, false).await?;
        let ApplyResult { revision: base_revision, changes, problems, notices, .. } = came;
        Ok(Response::new(pb::PlanDirectoryResponse { base_revision, changes, problems, notices }))
    }

    async fn apply_directory(
        &self,
        request: Request<pb::ApplyDirectoryRequest>,
    ) -> Result<Response<pb::ApplyDirectoryResponse>, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let it = request.into_inner();
        let sent = SubmittedDocument {
            author: author_of(&it.author)?,
            forced: it.forced,
            comment: comment_of(&it.comment)?,
            file_name: it.file_name,
            text: it.document,
            included_files: it.included_files,
            effective_at_ms: it.effective_at_ms,
            withdraws_revision: it.withdraws_revision,
            base_revision: it.base_revision,
            traceparent,
        };
        let came = self.run_job(sent, Mode::Apply, audited).await?;
        let ApplyResult { revision, changes, problems, notices, .. } = came;
        Ok(Response::new(pb::ApplyDirectoryResponse { revision, changes, problems, notices }))
    }

    async fn list_planned_revisions(
        &self,
        request: Request<pb::ListPlannedRevisionsRequest>,
    ) -> Result<Response<pb::ListPlannedRevisionsResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let directory = self.gate.inspect(|it| it.directory().clone()).await?;
        let planned = long_work::run(|| directory.planned(self.platform.clock.now()));
        let (planned, next_page_token) = pager.page(planned, |it| it.effective_at);
        let revision = |it: core::Planned| pb::PlannedRevision {
            revision: it.revision,
            author: it.author,
            effective_at_ms: it.effective_at.0,
            changes: it.changes.into_iter().map(change).collect(),
        };
        let revisions = planned.into_iter().map(revision).collect();
        Ok(Response::new(pb::ListPlannedRevisionsResponse { revisions, next_page_token }))
    }

    async fn withdraw_revision(
        &self,
        request: Request<pb::WithdrawRevisionRequest>,
    ) -> Result<Response<pb::WithdrawRevisionResponse>, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let it = request.into_inner();
        let command = ApplyRevision {
            wanted: None,
            withdraws: Some(it.revision),
            author: author_of(&it.author)?,
            effective_at: None,
            base_revision: 0,
            source_sha256: String::new(),
            cell_count: self.platform.log.cell_count(),
        };
        let order = Box::new(ApplyRequest {
            document: None,
            command,
            forced: false,
            comment: String::new(),
            traceparent,
        });
        let planned = self.submit(order, if it.dry_run { Mode::Plan } else { Mode::Apply }).await?;
        let (changes, problems) = told(planned.result, "");
        let revision = planned.revision;
        if problems.is_empty() && !it.dry_run {
            self.note(audited, "configuration_withdrawn", &it.author, revision, &changes);
        }
        Ok(Response::new(pb::WithdrawRevisionResponse { revision, changes, problems }))
    }

    async fn end_pass(
        &self,
        request: Request<pb::EndPassRequest>,
    ) -> Result<Response<pb::EndPassResponse>, Status> {
        let pb::EndPassRequest { pass_id, expires_at_ms } = request.into_inner();
        if !is_pass_id(&pass_id) {
            let reason = "a pass has an id of 26 digits and small letters";
            return Err(grpc::status_of(RejectionKind::InvalidArgument, "NO_PASS_ID", reason));
        }
        let expires_at = Timestamp(expires_at_ms);
        // An expired token needs no record.
        if expires_at > self.platform.clock.now() {
            self.gate.ask(|answer| OwnerRequest::EndPass { pass_id, expires_at, answer }).await?;
        }
        Ok(Response::new(pb::EndPassResponse {}))
    }
}

/// Whether a text has the form of a session token's id, which is a generated name.
fn is_pass_id(text: &str) -> bool {
    text.len() == 26 && text.bytes().all(|b| b.is_ascii_digit() || b.is_ascii_lowercase())
}

fn told(
    result: Result<Vec<core::Change>, Vec<PlacedProblem>>,
    file_name: &str,
) -> (Vec<pb::Change>, Vec<pb::Problem>) {
    match result {
        Ok(changes) => (changes.into_iter().map(change).collect(), Vec::new()),
        Err(problems) => (Vec::new(), problems.into_iter().map(|it| problem(it, file_name)).collect()),
    }
}

pub(crate) fn change(it: core::Change) -> pb::Change {
    pb::Change {
        kind: match it.kind {
            core::ChangeKind::Added => pb::ChangeKind::Added,
            core::ChangeKind::Changed => pb::ChangeKind::Changed,
            core::ChangeKind::Retired => pb::ChangeKind::Retired,
        }
        .into(),
        subject_kind: it.subject.as_str().to_owned(),
        subject_key: it.key,
        subject_name: it.name,
        detail: it.detail,
        grave: it.grave,
        approver_company_id: it.approver.map(|it| it.to_string()).unwrap_or_default(),
    }
}

fn problem(it: PlacedProblem, file_name: &str) -> pb::Problem {
    pb::Problem {
        file_name: it.file_name(file_name),
        line_number: it.line_number,
        column_number: it.column_number,
        reason: it.reason,
    }
}
