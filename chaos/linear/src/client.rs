//! One client: sends requests to the group of voters and records the answers with their times.

use std::time::{Duration, Instant};

use tonic::Status;
use trunkline_agent_state_api::v1 as api;
use trunkline_rig::Failure;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::{AgentStateClient, undecided};
use trunkline_runtime_host::lease::LEASE_HELD;

use crate::history::{Index, Operation, OperationResult};
use crate::model::{
    Activity, AgentCall, AgentView, Call, Key, LeaseCall, Mark, Op, Reason, Reply, ReservationEnd,
};

/// How long one call is tried. Shorter than a failover, so that some end without an answer.
const CALL_TIME_MAX: Duration = Duration::from_millis(500);
/// How often an insistent client sends the same command, at most, to learn its result.
const ASKED_COUNT_MAX: u32 = 3;
/// Reservation requests per Raft index, the multiplier in a token: see `trunkline_agent_state_rules::token`.
const TOKENS_AT_INDEX: u64 = 1024;
/// The requested time to live of leases, in ms: the maximum.
pub const TTL_MS: i64 = 300_000;
pub const NODE: &str = "nod_linear-media";
/// The queue and the company of all offers.
pub const QUEUE: &str = "que_linear";
const COMPANY: &str = "cmp_linear";

/// The names of a history on the wire. No two histories on one group share any.
#[derive(Debug, Clone, Copy)]
pub struct Names {
    pub history: u32,
}

impl Names {
    pub fn agent(self, number: u32) -> String {
        format!("agt_l{}-{number}", self.history)
    }

    fn marked(self, prefix: &str, mark: Mark) -> String {
        format!("{prefix}l{}-{}", self.history, mark.0)
    }

    /// Parses the mark in a name. A name from another history is an error, because no request can have caused that reply.
    fn mark(self, prefix: &str, text: &str) -> Result<Mark, Failure> {
        let own = format!("{prefix}l{}-", self.history);
        let mark = text.strip_prefix(&own).and_then(|mark| mark.parse().ok());
        mark.map(Mark).ok_or_else(|| Failure::new(format!("`{text}` is no name of history {}", self.history)))
    }

    fn holder(self, client: u32) -> String {
        format!("nod_l{}-{client}", self.history)
    }

    fn resource(self, number: u32) -> String {
        format!("linear/l{}-{number}", self.history)
    }
}

/// The configuration that all clients of a history share.
#[derive(Debug, Clone)]
pub struct ClientConfig {
    pub names: Names,
    pub agents: u32,
    pub routing_epoch: u64,
    pub media_epoch: u64,
    /// When all offers expire, as Unix time: after the end of the history.
    pub expires_at_ms: i64,
    /// What times are counted from.
    pub began: Instant,
}

pub struct Client {
    number: u32,
    setting: ClientConfig,
    /// The origin of all recorded times.
    group: AgentStateClient,
    /// Each begins at one voter, whether or not it leads: a deposed leader is asked too.
    voters: Vec<AgentStateClient>,
}

#[derive(Debug, Clone, Copy)]
pub struct SendMode {
    /// The voter to try first; the last known leader if `None`.
    pub first: Option<usize>,
    /// Whether an unanswered command is sent again, with the same command id.
    pub insists: bool,
}

enum NoAnswerCause {
    /// The command may have taken effect.
    Undecided,
    /// The reply is invalid or the request was wrong, so there is nothing to check.
    Odd(Failure),
}

type Answer = Result<(Reply, Option<Index>), NoAnswerCause>;

impl Client {
    /// Client `number` of a group that answers at these addresses.
    pub fn new(number: u32, addresses: &[String], setting: ClientConfig, seed: u64) -> Self {
        let to = |addresses: &[String]| {
            AgentStateClient::new(addresses, IdGenerator::seeded(seed)).with_time_max(CALL_TIME_MAX)
        };
        let voters = addresses.iter().map(|address| to(std::slice::from_ref(address))).collect();
        Self { number, setting, group: to(addresses), voters }
    }

    /// Makes one call and returns its operations for the history; a read is one operation per agent. `name` is unique within the
    /// history.
    ///
    /// # Errors
    /// When the reply is invalid.
    pub async fn perform(
        &self,
        key: Key,
        call: Call,
        name: Mark,
        manner: SendMode,
    ) -> Result<Vec<Op>, Failure> {
        let via = manner.first.and_then(|voter| self.voters.get(voter)).unwrap_or(&self.group);
        let called_at = self.now();
        if call == Call::Agent(AgentCall::Read) {
            return self.read(via, called_at).await;
        }
        let command_id = self.setting.names.marked("cmd_", name);
        let mut asked_count = 0;
        let (fate, index) = loop {
            asked_count += 1;
            match self.send(via, key, call, command_id.clone()).await {
                Ok((reply, index)) => break (OperationResult::Ok { reply, returned_at: self.now() }, index),
                Err(NoAnswerCause::Odd(failure)) => return Err(failure),
                Err(NoAnswerCause::Undecided) if manner.insists && asked_count < ASKED_COUNT_MAX => {}
                Err(NoAnswerCause::Undecided) => break (OperationResult::Unknown, None),
            }
        };
        Ok(vec![Operation { client: self.number, key, call, called_at, fate, index }])
    }

    fn now(&self) -> u64 {
        u64::try_from(self.setting.began.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    /// An unanswered read had no effect.
    async fn read(&self, via: &AgentStateClient, called_at: u64) -> Result<Vec<Op>, Failure> {
        let call = Call::Agent(AgentCall::Read);
        let operation = |agent, fate, index| Operation {
            client: self.number,
            key: Key::Agent(agent),
            call,
            called_at,
            fate,
            index,
        };
        let listed = match via.list_agents(api::ListAgentsRequest::default()).await {
            Ok(listed) => listed,
            Err(status) if undecided(&status) => return Ok(vec![operation(0, OperationResult::Fail, None)]),
            Err(status) => return Err(odd("list_agents", &status)),
        };
        let returned_at = self.now();
        let mut operations = Vec::new();
        for agent in 0..self.setting.agents {
            let name = self.setting.names.agent(agent);
            let view = listed.agents.iter().find(|view| view.agent_id == name);
            // The roster with these agents was acknowledged before the history began.
            let view = view.ok_or_else(|| Failure::new(format!("{name} is missing in a read")))?;
            let reply = Reply::Seen(self.seen(view)?);
            let index = Some(Index::Through(listed.raft_index));
            operations.push(operation(agent, OperationResult::Ok { reply, returned_at }, index));
        }
        Ok(operations)
    }

    fn seen(&self, view: &api::AgentView) -> Result<AgentView, Failure> {
        let names = self.setting.names;
        let activity = match view.activity() {
            api::AgentActivity::SignedOut => Activity::SignedOut,
            api::AgentActivity::NotReady => Activity::NotReady,
            api::AgentActivity::Ready => Activity::Ready,
            api::AgentActivity::Reserved => Activity::Reserved,
            api::AgentActivity::Talking => Activity::Talking,
            api::AgentActivity::OnHold => Activity::OnHold,
            api::AgentActivity::WrapUp => Activity::WrapUp,
            api::AgentActivity::Unspecified => return Err(Failure::new("an agent does nothing known")),
        };
        let reason = match view.reason.as_str() {
            "" => None,
            "signed in" => Some(Reason::SignedIn),
            "missed offers" => Some(Reason::Missed),
            said => Some(Reason::Said(names.mark("", said)?)),
        };
        let mark = |prefix, text: &str| match text {
            "" => Ok(None),
            text => names.mark(prefix, text).map(Some),
        };
        let (session, contact) = (mark("ses_", &view.session_id)?, mark("ctc_", &view.contact_id)?);
        Ok(AgentView { activity, reason, session, contact })
    }

    async fn send(&self, via: &AgentStateClient, key: Key, call: Call, command_id: String) -> Answer {
        match (key, call) {
            (Key::Agent(agent), Call::Agent(call)) => self.send_of_agent(via, agent, call, command_id).await,
            (Key::Lease(lease), Call::Lease(call)) => self.send_of_lease(via, lease, call, command_id).await,
            (Key::Agent(_), Call::Lease(_)) | (Key::Lease(_), Call::Agent(_)) => {
                Err(NoAnswerCause::Odd(Failure::new(format!("{call:?} is not about {key}"))))
            }
        }
    }

    async fn send_of_agent(
        &self,
        via: &AgentStateClient,
        agent: u32,
        call: AgentCall,
        command_id: String,
    ) -> Answer {
        let names = self.setting.names;
        let agent_id = names.agent(agent);
        match call {
            AgentCall::SignIn { session } => {
                let session_id = names.marked("ses_", session);
                let request = api::SignInRequest { command_id, agent_id, session_id, ..Default::default() };
                self.session(via.sign_in(request).await.map(|it| it.session_id))
            }
            AgentCall::SignOut => {
                let reason = "linear".to_owned();
                let request = api::SignOutRequest { command_id, agent_id, reason, ..Default::default() };
                self.session(via.sign_out(request).await.map(|it| it.session_id))
            }
            AgentCall::GoReady => {
                let request = api::GoReadyRequest { command_id, agent_id, ..Default::default() };
                self.done(via.go_ready(request).await)
            }
            AgentCall::GoNotReady { reason } => {
                let reason = names.marked("", reason);
                let request = api::GoNotReadyRequest { command_id, agent_id, reason, ..Default::default() };
                self.done(via.go_not_ready(request).await)
            }
            AgentCall::FinishWrapUp => {
                let request = api::FinishWrapUpRequest { command_id, agent_id, ..Default::default() };
                self.done(via.finish_wrap_up(request).await)
            }
            AgentCall::Reserve { offer } => {
                let request = api::ReserveAgentsRequest {
                    campaign_id: String::new(),
                    command_id,
                    cell: 0,
                    routing_epoch: self.setting.routing_epoch,
                    wishes: vec![self.wish(agent_id, offer)],
                };
                let answered = via.reserve_agents(request).await.map_err(|status| self.refusal(&status));
                match answered {
                    Ok(it) => granted(it.answers),
                    Err(refusal) => refusal,
                }
            }
            AgentCall::Accept { offer, token } => {
                let request = api::AcceptReservationRequest {
                    contact_id: String::new(),
                    command_id,
                    agent_id,
                    offer_id: names.marked("ofr_", offer),
                    token,
                    node_id: NODE.to_owned(),
                    media_epoch: self.setting.media_epoch,
                };
                self.done(via.accept_reservation(request).await)
            }
            AgentCall::Hold { offer, token, on_hold } => {
                let request = api::HoldReservationRequest {
                    command_id,
                    agent_id,
                    offer_id: names.marked("ofr_", offer),
                    token,
                    on_hold,
                    consulting: false,
                    node_id: NODE.to_owned(),
                    media_epoch: self.setting.media_epoch,
                };
                self.done(via.hold_reservation(request).await)
            }
            AgentCall::Release { offer, token, ending } => {
                let rescinded = ending == ReservationEnd::Rescinded;
                let (routing, media) = (self.setting.routing_epoch, self.setting.media_epoch);
                let request = api::ReleaseReservationRequest {
                    command_id,
                    agent_id,
                    offer_id: names.marked("ofr_", offer),
                    token,
                    outcome: outcome(ending).into(),
                    node_id: NODE.to_owned(),
                    epoch: if rescinded { routing } else { media },
                    wrap_up_skipped: false,
                };
                match via.release_reservation(request).await {
                    Ok(it) => Ok((Reply::Released(it.released), None)),
                    Err(status) => self.refusal(&status),
                }
            }
            AgentCall::Read => Err(NoAnswerCause::Odd(Failure::new("a read is no command"))),
        }
    }

    async fn send_of_lease(
        &self,
        via: &AgentStateClient,
        lease: u32,
        call: LeaseCall,
        command_id: String,
    ) -> Answer {
        let (resource, holder) = (self.setting.names.resource(lease), self.setting.names.holder(self.number));
        match call {
            LeaseCall::Acquire => {
                let address = String::new();
                let request = api::AcquireLeaseRequest {
                    command_id,
                    resource,
                    holder,
                    ttl_ms: TTL_MS,
                    address,
                    sent_at_ms: 0,
                };
                match via.acquire_lease(request).await {
                    Ok(it) => Ok((Reply::Epoch(it.epoch), Some(Index::Entry(it.epoch)))),
                    Err(status) => self.refusal(&status),
                }
            }
            LeaseCall::Renew { epoch } => {
                let request = api::RenewLeaseRequest { command_id, resource, holder, epoch, ttl_ms: TTL_MS };
                self.done(via.renew_lease(request).await)
            }
            LeaseCall::Release { epoch } => {
                let request = api::ReleaseLeaseRequest { command_id, resource, holder, epoch };
                self.done(via.release_lease(request).await)
            }
        }
    }

    fn wish(&self, agent_id: String, offer: Mark) -> api::ReservationWish {
        let names = self.setting.names;
        api::ReservationWish {
            offer_id: names.marked("ofr_", offer),
            agent_id,
            contact_id: names.marked("ctc_", offer),
            company_id: COMPANY.to_owned(),
            queue_id: QUEUE.to_owned(),
            node_id: NODE.to_owned(),
            expires_at_ms: self.setting.expires_at_ms,
            ring_many: false,
            channel: 0,
            beside: false,
        }
    }

    fn session(&self, answered: Result<String, Status>) -> Answer {
        match answered {
            Ok(session) => match self.setting.names.mark("ses_", &session) {
                Ok(mark) => Ok((Reply::Session(mark), None)),
                Err(failure) => Err(NoAnswerCause::Odd(failure)),
            },
            Err(status) => self.refusal(&status),
        }
    }

    fn done<R>(&self, answered: Result<R, Status>) -> Answer {
        match answered {
            Ok(_) => Ok((Reply::Done, None)),
            Err(status) => self.refusal(&status),
        }
    }

    /// A rejection by the state machine counts as a reply; any other error does not.
    fn refusal(&self, status: &Status) -> Answer {
        if undecided(status) {
            return Err(NoAnswerCause::Undecided);
        }
        match reason_of(status) {
            Some(LEASE_HELD) => {
                // Parses "lease is held by nod_l3-5": the metadata with the holder is private to `runtime::lease`.
                let own = format!("lease is held by nod_l{}-", self.setting.names.history);
                let holder = status.message().strip_prefix(&own).and_then(|client| client.parse().ok());
                let holder = holder.ok_or_else(|| NoAnswerCause::Odd(odd("acquire_lease", status)))?;
                Ok((Reply::HeldBy(holder), None))
            }
            // Validation errors, which no call here may cause.
            Some("INVALID_ARGUMENT" | "UNKNOWN_CELL") | None => {
                Err(NoAnswerCause::Odd(odd("a command", status)))
            }
            Some(reason) => Ok((Reply::Refused(reason.to_owned()), None)),
        }
    }
}

fn granted(answers: Vec<api::ReservationAnswer>) -> Answer {
    match answers.as_slice() {
        [api::ReservationAnswer { token, refusal, .. }] if refusal.is_empty() => {
            Ok((Reply::Token(*token), Some(Index::Entry(token / TOKENS_AT_INDEX))))
        }
        [api::ReservationAnswer { refusal, .. }] => Ok((Reply::Refused(refusal.clone()), None)),
        answers => Err(NoAnswerCause::Odd(Failure::new(format!("one wish, and {} answers", answers.len())))),
    }
}

fn outcome(ending: ReservationEnd) -> api::ReservationOutcome {
    match ending {
        ReservationEnd::Completed => api::ReservationOutcome::Completed,
        ReservationEnd::Declined => api::ReservationOutcome::Declined,
        ReservationEnd::Unanswered => api::ReservationOutcome::Unanswered,
        ReservationEnd::CallerGone => api::ReservationOutcome::CallerGone,
        ReservationEnd::Rescinded => api::ReservationOutcome::Rescinded,
        ReservationEnd::MediaLost => api::ReservationOutcome::MediaLost,
    }
}

fn odd(what: &str, status: &Status) -> Failure {
    Failure::new(format!("{what} was answered {:?}: {}", status.code(), status.message()))
}
