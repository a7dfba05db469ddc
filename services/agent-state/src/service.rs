//! The gRPC service: validates every command, then passes it through Raft. Most heartbeats are answered from memory.

use std::collections::BTreeSet;

use futures::StreamExt;
use futures::stream::BoxStream;
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_server::AgentStateService;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{CommandResult, Mismatch, Rejection};
use trunkline_model::vocabulary::{AgentId, CommandId, SEALED_PREFIX, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, extract, names};
use trunkline_runtime_host::agent_state_client::{AGAIN_AFTER_KEY, LEADER_KEY, OVERLOADED};
use trunkline_runtime_host::lease::check_clock;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::SharedLog;

use crate::admission::Admission;
use crate::codes::Codes;
use crate::convert;
use crate::history::{Gate, LOG_MISMATCH, VOTERS_MISMATCH};
use crate::notes::NotedContact;
use crate::raft::{Consensus, Leader, Party, ProposeError};
use crate::view::{agent_ids, agent_view, all_leases};
use crate::watch;

/// Answers on the leader; a follower names the leader.
pub struct Service {
    pub consensus: Consensus,
    pub heartbeats: Admission,
    /// For streams of all agents, of one and of several, so that no floor or group of desks waits behind single desks.
    pub streams: [Admission; 3],
    /// Ids for requests without one.
    pub mint: IdGenerator,
    pub telemetry: Telemetry,
    pub codes: Codes,
    /// Seals notes.
    pub keys: KeyStore,
    /// Tells how many cells there are.
    pub log: SharedLog,
    pub gate: Gate,
    pub leadership: tokio::sync::watch::Receiver<watch::Leadership>,
    /// Ends the streams.
    pub shutdown: Shutdown,
}

struct Origin {
    party: Party,
    traceparent: String,
}

impl Origin {
    fn of<T>(request: &Request<T>) -> Self {
        let party = request.remote_addr().map_or(Party::Own, Party::Peer);
        Self { party, traceparent: extract(request) }
    }
}

impl Service {
    /// Proposes a request through Raft and waits for the state machine's reply.
    async fn ask(&self, name: &'static str, from: Origin, action: Logged) -> Result<CommandResult, Status> {
        let Origin { party, traceparent } = from;
        self.pass_gate().await?;
        self.consensus.machine().unblocked().await;
        let proposed_at_ms = self.consensus.stamp().map_err(|error| unanswered(&error))?.0;
        let traced = !traceparent.is_empty();
        let span = traced.then(|| self.telemetry.server_span(names::span::RAFT_APPLY, &traceparent));
        let traceparent = span.as_ref().map_or(traceparent, |span| span.traceparent());
        let logged = api::LoggedCommand { proposed_at_ms, traceparent, action: Some(action) };
        let command = convert::command(logged.clone())?;
        if convert::highest_cell(&command.action).0 >= self.log.cell_count() {
            let message = format!("the logs have {} cells", self.log.cell_count());
            return Err(status_of(RejectionKind::InvalidArgument, "UNKNOWN_CELL", message));
        }
        if command.action.feature_level() > self.consensus.feature_level() {
            let message = "not every voter takes part in the rules of this command yet";
            return Err(status_of(RejectionKind::FailedPrecondition, "FEATURE_LEVEL", message));
        }
        let proposed = tokio::time::Instant::now();
        let (outcome, answer) = match self.consensus.propose(party, command.command_id.as_str(), logged).await
        {
            Ok((_, Ok(done))) => ("done", Ok(done)),
            Ok((_, Err(rejection))) => {
                (rejection.code(), Err(convert::rejected(&rejection, self.consensus.clocks().wall())))
            }
            Err(error) => ("unanswered", Err(unanswered(&error))),
        };
        if let Some(span) = &span {
            span.set(names::attribute::OUTCOME, outcome);
        }
        let labels = [("command", name), ("outcome", outcome)];
        self.telemetry.counter(names::COMMANDS_APPLIED, &labels).inc();
        self.telemetry.histogram(names::COMMAND_DURATION, &[]).observe(proposed.elapsed());
        answer
    }

    /// Makes sure that the local state may be served: a majority confirms that there is no newer one, unless a stale read is
    /// allowed. Returns the leader's address when it is another replica.
    async fn confirmed(&self, stale_ok: bool) -> Result<Option<String>, Status> {
        let other = match self.consensus.standing().leader.elsewhere() {
            other if stale_ok => other,
            Some(leader) => return Err(unanswered(&ProposeError::NotLeader { leader })),
            None => {
                self.consensus.linearizable().await.map_err(|error| unanswered(&error))?;
                self.pass_gate().await?;
                None
            }
        };
        self.consensus.machine().unblocked().await;
        Ok(other)
    }

    /// Refuses until the state is known to continue the log.
    async fn pass_gate(&self) -> Result<(), Status> {
        if self.gate.is_open() {
            return Ok(());
        }
        self.consensus.stamp().map_err(|error| unanswered(&error))?;
        let leader = self.consensus.standing().leader;
        if !matches!(leader, Leader::Me { .. }) {
            return Err(unanswered(&ProposeError::NotLeader {
                leader: leader.elsewhere().unwrap_or_default(),
            }));
        }
        self.gate.pass().await.map_err(|refusal| match refusal {
            Some(it @ (Mismatch::NewVoters | Mismatch::OlderVoters { .. })) => {
                status_of(RejectionKind::Unavailable, VOTERS_MISMATCH, it.to_string())
            }
            Some(it @ (Mismatch::OlderLog { .. } | Mismatch::OtherHistory { .. })) => {
                status_of(RejectionKind::Unavailable, LOG_MISMATCH, it.to_string())
            }
            None => status_of(
                RejectionKind::Unavailable,
                "HISTORY_UNCHECKED",
                "the voters are not compared with the log yet",
            ),
        })
    }

    async fn admit(&self, admission: &Admission) {
        // In this order, or all that have gathered during a long entry would go on together.
        self.consensus.machine().unblocked().await;
        admission.admit().await;
    }

    /// Answers a heartbeat from memory if it can. Every refusal is left to the command.
    fn hear(&self, request: &api::KeepSessionRequest) -> Option<Timestamp> {
        let well_formed = request.command_id.is_empty() || CommandId::parse(&request.command_id).is_ok();
        if !well_formed || !self.gate.is_open() {
            return None;
        }
        self.consensus.hear(&request.agent_id.parse().ok()?, &request.session_id.parse().ok()?)
    }

    /// Refuses a wrap-up code that the contact's company does not list.
    fn check_code(&self, agent_id: &str, offer_id: &str, code: &str) -> Result<(), Status> {
        let code = code.trim();
        if self.codes.lack(self.consensus.machine().view().machine.state(), agent_id, offer_id, code) {
            let message = format!("the company does not list the code `{code}`");
            return Err(status_of(RejectionKind::InvalidArgument, "UNKNOWN_WRAP_UP_CODE", message));
        }
        Ok(())
    }

    /// Seals a note, and fixes the offer whose contact's key it is under.
    async fn seal_note(
        &self,
        agent_id: &str,
        offer_id: &mut String,
        note: &mut String,
    ) -> Result<(), Status> {
        convert::typed_note(note)?;
        if !self.keys.is_configured() || note.trim().is_empty() {
            return Ok(());
        }
        let find = || NotedContact::find(self.consensus.machine().view().machine.state(), agent_id, offer_id);
        let mut contact = find();
        if contact.is_none() {
            // This replica may be behind.
            self.confirmed(false).await?;
            contact = find();
        }
        match contact {
            Some(contact) => {
                *note = contact.seal(&self.keys, self.consensus.clocks().wall(), note).await;
                *offer_id = contact.offer_id.to_string();
            }
            // The command is refused, or answered as a repeat, but it enters the log all the same.
            None => *note = SEALED_PREFIX.to_string(),
        }
        Ok(())
    }

    fn minted(&self, command_id: &mut String) {
        if command_id.is_empty() {
            *command_id = self.mint.command().to_string();
        }
    }
}

/// Builds a response that names the leader if that is another replica. Otherwise the client would take this replica for the
/// leader and send its next command here.
pub(crate) fn naming<T>(leader: Option<String>, answer: T) -> Response<T> {
    let mut response = Response::new(answer);
    if let Some(Ok(leader)) = leader.map(MetadataValue::try_from) {
        response.metadata_mut().insert(LEADER_KEY, leader);
    }
    response
}

/// The status of a command that got no reply.
pub(crate) fn unanswered(error: &ProposeError) -> Status {
    match error {
        ProposeError::NotLeader { leader } => {
            let (kind, reason) = match leader.is_empty() {
                true => (RejectionKind::Unavailable, "NO_QUORUM"),
                false => (RejectionKind::FailedPrecondition, "NOT_LEADER"),
            };
            let mut status = status_of(kind, reason, error.to_string());
            if let Ok(leader) = MetadataValue::try_from(leader.as_str()) {
                status.metadata_mut().insert(LEADER_KEY, leader);
            }
            status
        }
        ProposeError::Overloaded { again_after } => {
            let mut status = status_of(RejectionKind::ResourceExhausted, OVERLOADED, error.to_string());
            let again_after_ms = u64::try_from(again_after.as_millis()).unwrap_or(u64::MAX);
            status.metadata_mut().insert(AGAIN_AFTER_KEY, MetadataValue::from(again_after_ms));
            status
        }
        ProposeError::Clock(_) => status_of(RejectionKind::Unavailable, "CLOCK_OFF", error.to_string()),
        ProposeError::TimedOut | ProposeError::NoQuorum => {
            status_of(RejectionKind::Unavailable, "NO_QUORUM", error.to_string())
        }
        ProposeError::Stopped(_) => status_of(RejectionKind::Unavailable, "STOPPED", error.to_string()),
    }
}

/// Handles a command that needs no extra logic: proposes the request, and converts its variant of [`CommandResult`] to the
/// response.
macro_rules! command {
    ($self:ident, $request:ident, $action:ident, $name:literal, $done:pat => $response:expr) => {{
        let from = Origin::of(&$request);
        let mut request = $request.into_inner();
        $self.minted(&mut request.command_id);
        match $self.ask($name, from, Logged::$action(request)).await? {
            $done => Ok(Response::new($response)),
            other => Err(convert::unexpected(&other)),
        }
    }};
}

#[tonic::async_trait]
impl AgentStateService for Service {
    async fn sign_in(
        &self,
        request: Request<api::SignInRequest>,
    ) -> Result<Response<api::SignInResponse>, Status> {
        let from = Origin::of(&request);
        let mut request = request.into_inner();
        self.minted(&mut request.command_id);
        if request.session_id.is_empty() {
            request.session_id = self.mint.session().to_string();
        }
        match self.ask("sign_in", from, Logged::SignIn(request)).await? {
            CommandResult::SignedIn { session_id, client_sequence } => {
                let session_id = session_id.to_string();
                Ok(Response::new(api::SignInResponse { session_id, client_sequence }))
            }
            other => Err(convert::unexpected(&other)),
        }
    }

    async fn keep_session(
        &self,
        request: Request<api::KeepSessionRequest>,
    ) -> Result<Response<api::KeepSessionResponse>, Status> {
        self.admit(&self.heartbeats).await;
        if let Some(expires_at) = self.hear(request.get_ref()) {
            return Ok(Response::new(api::KeepSessionResponse { expires_at_ms: expires_at.0 }));
        }
        command!(self, request, KeepSession, "keep_session", CommandResult::SessionKept { expires_at } =>
            api::KeepSessionResponse { expires_at_ms: expires_at.map_or(0, |at| at.0) })
    }

    async fn sign_out(
        &self,
        request: Request<api::SignOutRequest>,
    ) -> Result<Response<api::SignOutResponse>, Status> {
        command!(self, request, SignOut, "sign_out", CommandResult::SignedOut { session_id } =>
            api::SignOutResponse { session_id: session_id.to_string() })
    }

    async fn go_ready(
        &self,
        request: Request<api::GoReadyRequest>,
    ) -> Result<Response<api::GoReadyResponse>, Status> {
        command!(self, request, GoReady, "go_ready", CommandResult::Ready => api::GoReadyResponse {})
    }

    async fn go_not_ready(
        &self,
        request: Request<api::GoNotReadyRequest>,
    ) -> Result<Response<api::GoNotReadyResponse>, Status> {
        command!(self, request, GoNotReady, "go_not_ready", CommandResult::NotReady => api::GoNotReadyResponse {})
    }

    async fn force_presence(
        &self,
        request: Request<api::ForcePresenceRequest>,
    ) -> Result<Response<api::ForcePresenceResponse>, Status> {
        command!(self, request, ForcePresence, "force_presence", CommandResult::Forced => api::ForcePresenceResponse {})
    }

    async fn finish_wrap_up(
        &self,
        request: Request<api::FinishWrapUpRequest>,
    ) -> Result<Response<api::FinishWrapUpResponse>, Status> {
        let api::FinishWrapUpRequest { agent_id, offer_id, wrap_up_code, .. } = request.get_ref();
        self.check_code(agent_id, offer_id, wrap_up_code)?;
        command!(self, request, FinishWrapUp, "finish_wrap_up", CommandResult::WrapUpFinished =>
            api::FinishWrapUpResponse {})
    }

    async fn request_wrap_up(
        &self,
        request: Request<api::RequestWrapUpRequest>,
    ) -> Result<Response<api::RequestWrapUpResponse>, Status> {
        command!(self, request, RequestWrapUp, "request_wrap_up", CommandResult::WrapUpRequested =>
            api::RequestWrapUpResponse {})
    }

    async fn extend_wrap_up(
        &self,
        request: Request<api::ExtendWrapUpRequest>,
    ) -> Result<Response<api::ExtendWrapUpResponse>, Status> {
        command!(self, request, ExtendWrapUp, "extend_wrap_up", CommandResult::WrapUpExtended { ends_at } =>
            api::ExtendWrapUpResponse { ends_at_ms: ends_at.0 })
    }

    async fn note_contact(
        &self,
        mut request: Request<api::NoteContactRequest>,
    ) -> Result<Response<api::NoteContactResponse>, Status> {
        let api::NoteContactRequest { agent_id, offer_id, note, .. } = request.get_mut();
        self.seal_note(agent_id, offer_id, note).await?;
        command!(self, request, NoteContact, "note_contact", CommandResult::ContactNoted => api::NoteContactResponse {})
    }

    async fn record_script_answers(
        &self,
        request: Request<api::RecordScriptAnswersRequest>,
    ) -> Result<Response<api::RecordScriptAnswersResponse>, Status> {
        command!(self, request, RecordScriptAnswers, "record_script_answers", CommandResult::ContactNoted =>
            api::RecordScriptAnswersResponse {})
    }

    async fn report_internal_call(
        &self,
        request: Request<api::ReportInternalCallRequest>,
    ) -> Result<Response<api::ReportInternalCallResponse>, Status> {
        command!(self, request, ReportInternalCall, "report_internal_call", CommandResult::InternalCallReported =>
            api::ReportInternalCallResponse {})
    }

    async fn save_wrap_up_draft(
        &self,
        mut request: Request<api::SaveWrapUpDraftRequest>,
    ) -> Result<Response<api::SaveWrapUpDraftResponse>, Status> {
        let api::SaveWrapUpDraftRequest { agent_id, offer_id, wrap_up_code, note, .. } = request.get_mut();
        self.check_code(agent_id, offer_id, wrap_up_code)?;
        self.seal_note(agent_id, offer_id, note).await?;
        command!(self, request, SaveWrapUpDraft, "save_wrap_up_draft", CommandResult::DraftSaved =>
            api::SaveWrapUpDraftResponse {})
    }

    async fn get_wrap_up_draft(
        &self,
        request: Request<api::GetWrapUpDraftRequest>,
    ) -> Result<Response<api::GetWrapUpDraftResponse>, Status> {
        let request = request.into_inner();
        let agent_id: AgentId = convert::id(&request.agent_id, "agent_id")?;
        let offer_id = convert::if_said(&request.offer_id, "offer_id")?;
        self.confirmed(false).await?;
        let now = self.consensus.clocks().wall();
        let draft = {
            let view = self.consensus.machine().view();
            let agent = view.machine.state().agents.get(&agent_id).ok_or(Rejection::NotSignedIn);
            let slot = agent.and_then(|agent| agent.served_slot(offer_id));
            slot.map_err(|rejection| convert::rejected(&rejection, now))?.draft().clone()
        };
        let note = self.keys.open(&draft.note).await?;
        Ok(Response::new(api::GetWrapUpDraftResponse { wrap_up_code: draft.code, note }))
    }

    async fn list_agents(
        &self,
        request: Request<api::ListAgentsRequest>,
    ) -> Result<Response<api::ListAgentsResponse>, Status> {
        let request = request.into_inner();
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        let only: BTreeSet<AgentId> = request.agent_ids.iter().filter_map(|it| it.parse().ok()).collect();
        // A malformed id names no agent, and must not turn the request into one for all.
        let (stale, none) = (request.stale_ok, only.is_empty() && !request.agent_ids.is_empty());
        let other = self.confirmed(stale).await?;
        let view = self.consensus.machine().view();
        let state = view.machine.state();
        let wanted = agent_ids(&only, pager.after(), state).take_while(|_| !none);
        let (page, next_page_token) = pager.cut(wanted, |it| (*it).clone());
        let raft_index = view.last_applied.map_or(0, |log_id| log_id.index);
        let answer = api::ListAgentsResponse {
            agents: page.into_iter().map(|it| agent_view(it, state)).collect(),
            next_page_token,
            raft_index,
            stale,
            known_at_ms: state.now.0,
            feature_level: state.feature_level,
        };
        Ok(naming(other, answer))
    }

    type WatchAgentsStream = BoxStream<'static, Result<api::WatchAgentsResponse, Status>>;

    async fn watch_agents(
        &self,
        request: Request<api::WatchAgentsRequest>,
    ) -> Result<Response<Self::WatchAgentsStream>, Status> {
        let mut request = request.into_inner();
        request.after_index = watch::after(&self.consensus, request.after_index).await;
        self.admit(&self.streams[request.agent_ids.len().min(2)]).await;
        let messages = watch::watch(&self.consensus, self.leadership.clone(), &self.shutdown, &request)?;
        Ok(naming(self.consensus.standing().leader.elsewhere(), messages.boxed()))
    }

    async fn list_leases(
        &self,
        request: Request<api::ListLeasesRequest>,
    ) -> Result<Response<api::ListLeasesResponse>, Status> {
        let stale = request.into_inner().stale_ok;
        let other = self.confirmed(stale).await?;
        let view = self.consensus.machine().view();
        let state = view.machine.state();
        let answer = api::ListLeasesResponse {
            leases: all_leases(state),
            raft_index: view.last_applied.map_or(0, |log_id| log_id.index),
            stale,
            known_at_ms: state.now.0,
            now_ms: self.consensus.stamp().map_or(0, |now| now.max(state.now).0),
        };
        Ok(naming(other, answer))
    }

    async fn register_device(
        &self,
        request: Request<api::RegisterDeviceRequest>,
    ) -> Result<Response<api::RegisterDeviceResponse>, Status> {
        command!(self, request, RegisterDevice, "register_device", CommandResult::DeviceKnown =>
            api::RegisterDeviceResponse {})
    }

    async fn unregister_device(
        &self,
        request: Request<api::UnregisterDeviceRequest>,
    ) -> Result<Response<api::UnregisterDeviceResponse>, Status> {
        command!(self, request, UnregisterDevice, "unregister_device", CommandResult::DeviceForgotten =>
            api::UnregisterDeviceResponse {})
    }

    async fn define_roster(
        &self,
        request: Request<api::DefineRosterRequest>,
    ) -> Result<Response<api::DefineRosterResponse>, Status> {
        command!(self, request, DefineRoster, "define_roster", CommandResult::RosterDefined =>
            api::DefineRosterResponse {})
    }

    async fn reserve_agents(
        &self,
        request: Request<api::ReserveAgentsRequest>,
    ) -> Result<Response<api::ReserveAgentsResponse>, Status> {
        command!(self, request, ReserveAgents, "reserve_agents", CommandResult::Reserved { answers } =>
            api::ReserveAgentsResponse { answers: convert::answers(answers) })
    }

    async fn accept_reservation(
        &self,
        request: Request<api::AcceptReservationRequest>,
    ) -> Result<Response<api::AcceptReservationResponse>, Status> {
        command!(self, request, AcceptReservation, "accept_reservation", CommandResult::Accepted =>
            api::AcceptReservationResponse {})
    }

    async fn hold_reservation(
        &self,
        request: Request<api::HoldReservationRequest>,
    ) -> Result<Response<api::HoldReservationResponse>, Status> {
        command!(self, request, HoldReservation, "hold_reservation", CommandResult::HoldKnown =>
            api::HoldReservationResponse {})
    }

    async fn take_over_reservation(
        &self,
        request: Request<api::TakeOverReservationRequest>,
    ) -> Result<Response<api::TakeOverReservationResponse>, Status> {
        command!(self, request, TakeOverReservation, "take_over_reservation", CommandResult::TakenOver =>
            api::TakeOverReservationResponse {})
    }

    async fn release_reservation(
        &self,
        request: Request<api::ReleaseReservationRequest>,
    ) -> Result<Response<api::ReleaseReservationResponse>, Status> {
        command!(self, request, ReleaseReservation, "release_reservation", CommandResult::Released { released } =>
            api::ReleaseReservationResponse { released })
    }

    async fn acquire_lease(
        &self,
        mut request: Request<api::AcquireLeaseRequest>,
    ) -> Result<Response<api::AcquireLeaseResponse>, Status> {
        // The state machine does not need it, so it stays out of the Raft log.
        let sent_at = Timestamp(std::mem::take(&mut request.get_mut().sent_at_ms));
        if matches!(self.consensus.standing().leader, Leader::Me { .. }) {
            check_clock(sent_at, self.consensus.stamp().map_err(|error| unanswered(&error))?)?;
        }
        command!(self, request, AcquireLease, "acquire_lease",
        CommandResult::LeaseAcquired { epoch, expires_at, previous_renewed_at } => api::AcquireLeaseResponse {
            epoch: epoch.0,
            expires_at_ms: expires_at.0,
            previous_renewed_at_ms: previous_renewed_at.map_or(0, |at| at.0),
            feature_level: self.consensus.feature_level(),
        })
    }

    async fn renew_lease(
        &self,
        request: Request<api::RenewLeaseRequest>,
    ) -> Result<Response<api::RenewLeaseResponse>, Status> {
        command!(self, request, RenewLease, "renew_lease", CommandResult::LeaseRenewed { expires_at } =>
            api::RenewLeaseResponse { expires_at_ms: expires_at.0, feature_level: self.consensus.feature_level() })
    }

    async fn release_lease(
        &self,
        request: Request<api::ReleaseLeaseRequest>,
    ) -> Result<Response<api::ReleaseLeaseResponse>, Status> {
        command!(self, request, ReleaseLease, "release_lease", CommandResult::LeaseReleased =>
            api::ReleaseLeaseResponse {})
    }
}
