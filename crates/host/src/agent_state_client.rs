//! A client of agent-state that follows the leader and retries with the same command id.

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::transport::Channel;
use tonic::{Code, Request, Response, Status};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_runtime::deadline::{self, Deadline};
use trunkline_runtime::grpc;
use trunkline_runtime::grpc::in_process::UnaryChannel;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry;
use trunkline_runtime::tls::Identity;

/// The metadata key under which a follower names the leader's address; empty while there is none.
pub const LEADER_KEY: &str = "trunkline-leader";
/// The error reason of a leader with too many pending commands.
pub const OVERLOADED: &str = "OVERLOADED";
/// The metadata key of an overloaded leader's retry delay, in milliseconds.
pub const AGAIN_AFTER_KEY: &str = "trunkline-again-after-ms";
/// The default timeout of a call, across all attempts.
pub const CALL_TIME_MAX: Duration = Duration::from_secs(5);
/// How long one attempt of it may take.
const ATTEMPT_TIME_MAX: Duration = Duration::from_secs(2);
/// While an attempt is unanswered, the other voters are asked for the leader at this interval. A voter behind a partition closes no
/// connection, and one timeout for each voter of a lost site would outlast a lease.
const SEARCH_EVERY: Duration = Duration::from_millis(250);
/// How soon a waiting call notices what the search has found.
const SEARCH_POLL: Duration = Duration::from_millis(50);
/// How many streams a client opens at once. A change of leader ends every desk's stream. If all were opened again together, their
/// attempts would delay Raft's heartbeats and cause the next election.
const OPENING_COUNT_MAX: usize = 16;
const GROUP_OPENING_COUNT_MAX: usize = 4;
/// How many heartbeats a client sends at once: usually, and for [`SLOW_START_LASTS`] after an attempt has failed. Those of 100,000
/// desks pile up by 2,200 a second during an election. Their retries would delay the votes, and their burst would depose the winner.
const HEARTBEAT_COUNT_MAX: u32 = 256;
const SLOW_START_COUNT_MAX: u32 = 4;
const SLOW_START_LASTS: Duration = Duration::from_secs(5);
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(25), Duration::from_millis(400));

/// Sends requests to the current leader. Cheap to clone; clones share connections.
///
/// Every call carries a command id, generated here when the request has none; all attempts of a call carry the same one, so that
/// a command whose answer was lost takes effect once.
#[derive(Clone)]
pub struct AgentStateClient {
    shared: Arc<AgentStateClientInner>,
    time_max: Duration,
    traceparent: String,
}

struct AgentStateClientInner {
    voters: Vec<String>,
    mint: IdGenerator,
    known: Mutex<LeaderCache>,
    openings: Semaphore,
    /// Streams that any voter may serve do not wait behind those that need a leader.
    stale_openings: Semaphore,
    /// Nor does a group of desks wait behind single ones, because it gets no changes meanwhile.
    group_openings: Semaphore,
    stale_group_openings: Semaphore,
    heartbeats: Semaphore,
}

#[derive(Default)]
struct LeaderCache {
    /// The presumed leader: the last replica to answer, or the one named in a redirect.
    leader: Option<String>,
    /// The voter tried next when no leader is known.
    next: usize,
    channels: BTreeMap<String, UnaryChannel>,
    /// No search for the leader begins before this, however many calls wait.
    next_search: Option<Deadline>,
    slow_start_end: Option<Deadline>,
}

impl LeaderCache {
    fn channel(&mut self, address: &str) -> UnaryChannel {
        let connect = || {
            let remote = grpc::channel_to(Identity::AgentState, address, grpc::DEADLINE_DEFAULT);
            UnaryChannel::new(address, remote, grpc::DEADLINE_DEFAULT)
        };
        self.channels.entry(address.to_owned()).or_insert_with(connect).clone()
    }

    /// The presumed leader, unless it is at `address`.
    fn leader_other_than(&self, address: &str) -> Option<&String> {
        self.leader.as_ref().filter(|leader| *leader != address)
    }
}

/// Requests that carry a command id.
trait Command {
    fn command_id(&mut self) -> Option<&mut String>;
}

macro_rules! commands {
    ($($request:ident),*) => {$(
        impl Command for api::$request {
            fn command_id(&mut self) -> Option<&mut String> {
                Some(&mut self.command_id)
            }
        }
    )*};
}
commands!(
    SignInRequest,
    KeepSessionRequest,
    SignOutRequest,
    GoReadyRequest,
    GoNotReadyRequest,
    ForcePresenceRequest,
    RequestWrapUpRequest,
    FinishWrapUpRequest,
    ExtendWrapUpRequest,
    SaveWrapUpDraftRequest,
    RecordScriptAnswersRequest,
    RegisterDeviceRequest,
    UnregisterDeviceRequest,
    DefineRosterRequest,
    ReserveAgentsRequest,
    AcceptReservationRequest,
    HoldReservationRequest,
    ReportInternalCallRequest,
    TakeOverReservationRequest,
    ReleaseReservationRequest,
    AcquireLeaseRequest,
    RenewLeaseRequest,
    ReleaseLeaseRequest
);

/// Requests that change nothing.
macro_rules! questions {
    ($($request:ident),*) => {$(
        impl Command for api::$request {
            fn command_id(&mut self) -> Option<&mut String> {
                None
            }
        }
    )*};
}
questions!(GetWrapUpDraftRequest, ListAgentsRequest, ListLeasesRequest);

macro_rules! calls {
    ($($(#[$doc:meta])* $method:ident($request:ident) -> $response:ident;)*) => {
        impl AgentStateClient {$(
            $(#[$doc])*
            ///
            /// # Errors
            /// The leader's refusal; UNAVAILABLE or DEADLINE_EXCEEDED when no leader answered in time. The command may then have
            /// taken effect; retry with the same command id to find out.
            pub async fn $method(&self, request: api::$request) -> Result<api::$response, Status> {
                self.call(request, |mut voter, request| async move { voter.$method(request).await }).await
            }
        )*}
    };
}
calls! {
    sign_in(SignInRequest) -> SignInResponse;
    sign_out(SignOutRequest) -> SignOutResponse;
    go_ready(GoReadyRequest) -> GoReadyResponse;
    go_not_ready(GoNotReadyRequest) -> GoNotReadyResponse;
    force_presence(ForcePresenceRequest) -> ForcePresenceResponse;
    request_wrap_up(RequestWrapUpRequest) -> RequestWrapUpResponse;
    extend_wrap_up(ExtendWrapUpRequest) -> ExtendWrapUpResponse;
    /// Saves the wrap-up code and the note entered so far.
    save_wrap_up_draft(SaveWrapUpDraftRequest) -> SaveWrapUpDraftResponse;
    record_script_answers(RecordScriptAnswersRequest) -> RecordScriptAnswersResponse;
    /// The saved wrap-up code and note.
    get_wrap_up_draft(GetWrapUpDraftRequest) -> GetWrapUpDraftResponse;
    finish_wrap_up(FinishWrapUpRequest) -> FinishWrapUpResponse;
    /// The agents as the leader sees them.
    list_agents(ListAgentsRequest) -> ListAgentsResponse;
    /// Lists the leases and their holders, as the leader sees them.
    list_leases(ListLeasesRequest) -> ListLeasesResponse;
    register_device(RegisterDeviceRequest) -> RegisterDeviceResponse;
    unregister_device(UnregisterDeviceRequest) -> UnregisterDeviceResponse;
    /// The part of the directory that the state machine needs.
    define_roster(DefineRosterRequest) -> DefineRosterResponse;
    reserve_agents(ReserveAgentsRequest) -> ReserveAgentsResponse;
    accept_reservation(AcceptReservationRequest) -> AcceptReservationResponse;
    /// The contact went on hold, or was retrieved.
    hold_reservation(HoldReservationRequest) -> HoldReservationResponse;
    /// A call between colleagues goes on, or has ended.
    report_internal_call(ReportInternalCallRequest) -> ReportInternalCallResponse;
    /// A media node carries the contact from now on.
    take_over_reservation(TakeOverReservationRequest) -> TakeOverReservationResponse;
    release_reservation(ReleaseReservationRequest) -> ReleaseReservationResponse;
    acquire_lease(AcquireLeaseRequest) -> AcquireLeaseResponse;
    renew_lease(RenewLeaseRequest) -> RenewLeaseResponse;
    release_lease(ReleaseLeaseRequest) -> ReleaseLeaseResponse;
}

impl AgentStateClient {
    /// A client of the voters at these addresses (`host:port`). Connections are made when needed.
    pub fn new(endpoints: &[String], mint: IdGenerator) -> Self {
        let shared = AgentStateClientInner {
            voters: endpoints.to_vec(),
            mint,
            known: Mutex::default(),
            openings: Semaphore::new(OPENING_COUNT_MAX),
            stale_openings: Semaphore::new(OPENING_COUNT_MAX),
            group_openings: Semaphore::new(GROUP_OPENING_COUNT_MAX),
            stale_group_openings: Semaphore::new(GROUP_OPENING_COUNT_MAX),
            heartbeats: Semaphore::new(HEARTBEAT_COUNT_MAX as usize),
        };
        Self { shared: Arc::new(shared), time_max: CALL_TIME_MAX, traceparent: String::new() }
    }

    /// The same client, whose calls are tried for `time_max` altogether.
    #[must_use]
    pub fn with_time_max(&self, time_max: Duration) -> Self {
        Self { time_max, ..self.clone() }
    }

    /// The same client, whose calls are part of this trace.
    #[must_use]
    pub fn with_traceparent(&self, traceparent: &str) -> Self {
        Self { traceparent: traceparent.to_owned(), ..self.clone() }
    }

    async fn call<Q, A, F>(
        &self,
        mut command: Q,
        attempt: impl Fn(AgentStateServiceClient<UnaryChannel>, Request<Q>) -> F,
    ) -> Result<A, Status>
    where
        Q: Command + Clone,
        F: Future<Output = Result<Response<A>, Status>>,
    {
        if let Some(command_id) = command.command_id().filter(|id| id.is_empty()) {
            *command_id = self.shared.mint.command().to_string();
        }
        self.ask_leader(|channel, time_max| {
            let mut request = Request::new(command.clone());
            request.set_timeout(time_max);
            telemetry::inject(&mut request, &self.traceparent);
            attempt(AgentStateServiceClient::new(channel), request)
        })
        .await
    }

    /// Sends one RPC to the current leader, in as many attempts as it takes: `attempt` is given a connection and how long it may
    /// take, and must send the same command each time.
    pub async fn follow<A, F>(&self, attempt: impl Fn(Channel, Duration) -> F) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        self.ask_leader(|channel, time_max| attempt(channel.into_remote(), time_max)).await
    }

    /// As [`Self::follow`], for an RPC that opens a stream. It first waits for its turn, at most for the time of a call.
    pub async fn open_stream<A, F>(
        &self,
        stale_ok: bool,
        attempt: impl Fn(Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let openings = if stale_ok { &self.shared.stale_openings } else { &self.shared.openings };
        let _turn = self.turn(openings, 1).await?;
        self.follow(attempt).await
    }

    /// The heartbeat of the session's desktop.
    pub async fn keep_session(
        &self,
        request: api::KeepSessionRequest,
    ) -> Result<api::KeepSessionResponse, Status> {
        let _turn = self.heartbeat_turn().await?;
        self.call(request, |mut voter, request| async move { voter.keep_session(request).await }).await
    }

    /// The permit to send the heartbeat of a desk.
    ///
    /// # Errors
    /// UNAVAILABLE after the time of a call.
    pub async fn heartbeat_turn(&self) -> Result<SemaphorePermit<'_>, Status> {
        let slow = self.known().slow_start_end.is_some_and(|it| !it.passed());
        let weight = if slow { HEARTBEAT_COUNT_MAX / SLOW_START_COUNT_MAX } else { 1 };
        self.turn(&self.shared.heartbeats, weight).await
    }

    pub(crate) async fn group_turn(&self, stale_ok: bool) -> Result<SemaphorePermit<'_>, Status> {
        let openings = if stale_ok { &self.shared.stale_group_openings } else { &self.shared.group_openings };
        self.turn(openings, 1).await
    }

    async fn turn<'a>(&self, permits: &'a Semaphore, weight: u32) -> Result<SemaphorePermit<'a>, Status> {
        let turn = deadline::timeout(self.time_max, permits.acquire_many(weight)).await;
        turn.ok()
            .and_then(Result::ok)
            .ok_or_else(|| Status::unavailable("agent-state did not answer in time"))
    }

    async fn ask_leader<A, F>(&self, attempt: impl Fn(UnaryChannel, Duration) -> F) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let (until, mut backoff) = (Deadline::after(self.time_max), BACKOFF);
        loop {
            let Some((address, voter)) = self.voter() else {
                return Err(Status::unavailable("no address of agent-state is known"));
            };
            let left = until.left().min(ATTEMPT_TIME_MAX);
            let late = || Status::deadline_exceeded("agent-state did not answer in time");
            let answer = tokio::select! {
                biased;
                answer = deadline::timeout(left, attempt(voter, left)) => answer.unwrap_or_else(|_| Err(late())),
                () = self.superseded(&address) => Err(late()),
            };
            let status = match answer {
                Ok(response) => {
                    // A follower that answers a stale read names the leader.
                    let named = response.metadata().get(LEADER_KEY).and_then(|it| it.to_str().ok());
                    let named = named.filter(|leader| grpc::address_error(leader).is_none());
                    self.known().leader = Some(named.map_or(address, str::to_owned));
                    return Ok(response.into_inner());
                }
                Err(status) => status,
            };
            let mut busy = None;
            let followed = match next_step(&status) {
                RetryAction::GiveUp => return Err(status),
                RetryAction::Follow(leader) => {
                    let changed = leader != address;
                    self.known().leader = Some(leader);
                    changed
                }
                RetryAction::TryAnother => {
                    self.forget_leader(&address);
                    false
                }
                RetryAction::Wait(span) => {
                    busy = Some(span);
                    false
                }
            };
            if !followed {
                self.known().slow_start_end = Some(Deadline::after(SLOW_START_LASTS));
            }
            // A leader that was just named is asked after the shortest pause, other voters with a growing backoff. An overloaded
            // leader is asked when it says, but no sooner than the others.
            let pause = backoff.next_pause();
            let wait = if followed { BACKOFF.pause(0) } else { pause.max(busy.unwrap_or_default()) };
            if wait >= until.left() {
                return Err(status);
            }
            tokio::time::sleep(wait).await;
        }
    }

    fn voter(&self) -> Option<(String, UnaryChannel)> {
        let mut known = self.known();
        let address = match &known.leader {
            Some(leader) => leader.clone(),
            None => self.shared.voters.get(known.next % self.shared.voters.len().max(1))?.clone(),
        };
        let channel = known.channel(&address);
        Some((address, channel))
    }

    /// Resolves once the voter at `silent` has had [`SEARCH_EVERY`] to answer, and another one is known to lead. A leader that is
    /// only slow keeps its request, because its followers go on naming it.
    async fn superseded(&self, silent: &str) {
        tokio::time::sleep(SEARCH_EVERY).await;
        while self.known().leader_other_than(silent).is_none() {
            self.search_leader(silent);
            tokio::time::sleep(SEARCH_POLL).await;
        }
    }

    /// Asks the voters other than `silent` for the leader, in the background. Only a follower's redirect counts: a voter that answers
    /// as the leader may be the silent one under another name.
    fn search_leader(&self, silent: &str) {
        let mut known = self.known();
        if known.next_search.is_some_and(|next| !next.passed()) {
            return;
        }
        known.next_search = Some(Deadline::after(SEARCH_EVERY));
        for address in self.shared.voters.iter().filter(|voter| *voter != silent) {
            let mut voter = AgentStateServiceClient::new(known.channel(address));
            let (client, silent) = (self.clone(), silent.to_owned());
            tokio::spawn(async move {
                let answer = voter.list_leases(api::ListLeasesRequest { stale_ok: false });
                let Ok(Err(status)) = deadline::timeout(ATTEMPT_TIME_MAX, answer).await else { return };
                let RetryAction::Follow(leader) = next_step(&status) else { return };
                let mut known = client.known();
                if leader != silent && known.leader_other_than(&silent).is_none() {
                    known.leader = Some(leader);
                }
            });
        }
    }

    /// Keeps another leader that was found meanwhile.
    fn forget_leader(&self, address: &str) {
        let mut known = self.known();
        known.leader.take_if(|leader| leader == address);
        // Continues with the voter after the failed one; a leader outside the list leaves the order unchanged.
        if let Some(place) = self.shared.voters.iter().position(|voter| voter == address) {
            known.next = (place + 1) % self.shared.voters.len();
        }
    }

    fn known(&self) -> MutexGuard<'_, LeaderCache> {
        self.shared.known.lock()
    }
}

/// Whether the command is still undecided: it may be resent under the same command id, and must be if its effect is needed. Also
/// true when an overloaded leader refused it without accepting anything, and for resource exhaustion without one of our reasons,
/// which comes from the connection.
pub fn undecided(status: &Status) -> bool {
    let exhausted = status.code() == Code::ResourceExhausted;
    status.metadata().contains_key(LEADER_KEY)
        || grpc::reason_of(status) == Some(OVERLOADED)
        || (exhausted && grpc::reason_of(status).is_none())
        || matches!(
            status.code(),
            Code::Unavailable | Code::DeadlineExceeded | Code::Unknown | Code::Internal | Code::Cancelled
        )
}

enum RetryAction {
    /// The leader is overloaded, and asks for this pause.
    Wait(Duration),
    /// The leader's final answer.
    GiveUp,
    Follow(String),
    /// The leader is unknown, or this replica is unreachable.
    TryAnother,
}

fn next_step(status: &Status) -> RetryAction {
    if let Some(leader) = status.metadata().get(LEADER_KEY) {
        return match leader.to_str() {
            Ok(leader) if grpc::address_error(leader).is_none() => RetryAction::Follow(leader.to_owned()),
            _ => RetryAction::TryAnother,
        };
    }
    if let Some(span) = status.metadata().get(AGAIN_AFTER_KEY).and_then(|it| it.to_str().ok()?.parse().ok()) {
        return RetryAction::Wait(Duration::from_millis(span));
    }
    // A status with a source was created locally: the connection broke, and the command may have been accepted.
    let broken = status.source().is_some();
    match status.code() {
        Code::Unavailable | Code::DeadlineExceeded => RetryAction::TryAnother,
        Code::Unknown | Code::Internal | Code::Cancelled if broken => RetryAction::TryAnother,
        Code::Cancelled => RetryAction::TryAnother,
        _ => RetryAction::GiveUp,
    }
}
