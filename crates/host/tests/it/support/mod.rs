//! A fake agent-state with one voter that knows leases only, for tests of its clients.
#![allow(clippy::unwrap_used, dead_code, reason = "tests may unwrap, and every test file uses its part")]

use std::collections::{BTreeMap, VecDeque};
use std::net::TcpListener;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1::agent_state_service_server::{AgentStateService, AgentStateServiceServer};
use trunkline_agent_state_api::v1::*;
use trunkline_runtime::grpc::{self, RejectionKind};
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::agent_state_client::{AgentStateClient, LEADER_KEY};

/// The state of the fake agent-state, shared by its voters.
#[derive(Clone, Default)]
pub struct Fake(Arc<Mutex<State>>);

#[derive(Default)]
pub struct State {
    pub index: u64,
    /// Holder and epoch, by resource.
    pub leases: BTreeMap<String, (String, u64)>,
    /// Whether every lease counts as lapsed when another process asks for it.
    pub lapsed: bool,
    /// By resource.
    pub addresses: BTreeMap<String, String>,
    /// How often the leases were listed.
    pub list_count: u32,
    /// The leader to which a listing of the leases is redirected.
    pub follows: Option<String>,
    /// By command id, how often it came.
    pub seen: BTreeMap<String, u32>,
    /// Answers by command id.
    pub answers: BTreeMap<String, u64>,
    /// Commands carried out.
    pub applied: Vec<String>,
    /// The faults to inject into the next requests.
    pub trouble: VecDeque<InjectedFault>,
    /// When every lease is said to expire, in ms.
    pub expires_at_ms: i64,
    /// `traceparent` of the last request.
    pub traceparent: String,
}

pub enum InjectedFault {
    /// It is refused before anything happens.
    Refused(Status),
    AnswerLost,
    LeaderAt(String),
}

pub fn not_leader(leader: &str) -> Status {
    let mut status = Status::failed_precondition("not the leader");
    status.metadata_mut().insert(LEADER_KEY, leader.parse().unwrap());
    status
}

pub fn held() -> Status {
    grpc::status_of(RejectionKind::Conflict, "LEASE_HELD", "somebody else holds it")
}

impl Fake {
    pub fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }

    /// One more voter over the same state; its address.
    pub fn serve(&self, shutdown: &Shutdown) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let routes = Routes::new(AgentStateServiceServer::new(self.clone()));
        let stop = shutdown.clone();
        shutdown.spawn("fake agent-state", async move {
            grpc::serve(listener, routes, &Health::new(), &stop).await.unwrap();
        });
        address
    }

    pub fn client(&self, shutdown: &Shutdown) -> AgentStateClient {
        AgentStateClient::new(&[self.serve(shutdown)], IdGenerator::seeded(1))
    }

    /// Applies a command once, whatever faults are injected.
    fn once(
        &self,
        command_id: &str,
        traceparent: String,
        apply: impl FnOnce(&mut State) -> Result<u64, Status>,
    ) -> Result<u64, Status> {
        let mut state = self.state();
        state.traceparent = traceparent;
        *state.seen.entry(command_id.to_owned()).or_default() += 1;
        let trouble = state.trouble.pop_front();
        match trouble {
            Some(InjectedFault::Refused(status)) => return Err(status),
            Some(InjectedFault::LeaderAt(leader)) => return Err(not_leader(&leader)),
            Some(InjectedFault::AnswerLost) | None => {}
        }
        let answer = match state.answers.get(command_id) {
            Some(answer) => *answer,
            None => {
                state.index += 1;
                let answer = apply(&mut state)?;
                state.applied.push(command_id.to_owned());
                state.answers.insert(command_id.to_owned(), answer);
                answer
            }
        };
        match trouble {
            Some(InjectedFault::AnswerLost) => Err(Status::unavailable("the answer was lost")),
            _ => Ok(answer),
        }
    }
}

macro_rules! fake {
    ($($method:ident $request:ident $response:ident;)*) => {
        #[tonic::async_trait]
        impl AgentStateService for Fake {
            type WatchAgentsStream = tonic::codegen::BoxStream<WatchAgentsResponse>;

            async fn watch_agents(
                &self,
                _: Request<WatchAgentsRequest>,
            ) -> Result<Response<Self::WatchAgentsStream>, Status> {
                Err(Status::unimplemented("nobody watches here"))
            }

            async fn acquire_lease(
                &self,
                request: Request<AcquireLeaseRequest>,
            ) -> Result<Response<AcquireLeaseResponse>, Status> {
                let traceparent = trunkline_runtime::telemetry::extract(&request);
                let it = request.into_inner();
                let epoch = self.once(&it.command_id, traceparent, |state| match state.leases.get(&it.resource) {
                    Some((holder, _)) if *holder != it.holder && !state.lapsed => Err(held()),
                    _ => {
                        state.leases.insert(it.resource.clone(), (it.holder.clone(), state.index));
                        state.addresses.insert(it.resource.clone(), it.address.clone());
                        Ok(state.index)
                    }
                })?;
                let expires_at_ms = self.state().expires_at_ms;
                Ok(Response::new(AcquireLeaseResponse { epoch, expires_at_ms, previous_renewed_at_ms: 77, feature_level: 0 }))
            }

            async fn renew_lease(
                &self,
                request: Request<RenewLeaseRequest>,
            ) -> Result<Response<RenewLeaseResponse>, Status> {
                let it = request.into_inner();
                self.once(&it.command_id, String::new(), |state| match state.leases.get(&it.resource) {
                    Some((holder, epoch)) if *holder == it.holder && *epoch == it.epoch => Ok(0),
                    _ => Err(grpc::status_of(RejectionKind::FailedPrecondition, "LEASE_LOST", "not held")),
                })?;
                Ok(Response::new(RenewLeaseResponse::default()))
            }

            async fn release_lease(
                &self,
                request: Request<ReleaseLeaseRequest>,
            ) -> Result<Response<ReleaseLeaseResponse>, Status> {
                let it = request.into_inner();
                self.once(&it.command_id, String::new(), |state| {
                    state.leases.remove(&it.resource);
                    Ok(0)
                })?;
                Ok(Response::new(ReleaseLeaseResponse {}))
            }

            async fn list_leases(
                &self,
                _: Request<ListLeasesRequest>,
            ) -> Result<Response<ListLeasesResponse>, Status> {
                let mut state = self.state();
                state.list_count += 1;
                if let Some(leader) = &state.follows {
                    return Err(not_leader(leader));
                }
                let view = |(resource, (holder, epoch)): (&String, &(String, u64))| LeaseView {
                    resource: resource.clone(),
                    holder: holder.clone(),
                    epoch: *epoch,
                    address: state.addresses.get(resource).cloned().unwrap_or_default(),
                    ..LeaseView::default()
                };
                let leases = state.leases.iter().map(view).collect();
                Ok(Response::new(ListLeasesResponse { leases, ..ListLeasesResponse::default() }))
            }

            async fn go_ready(
                &self,
                request: Request<GoReadyRequest>,
            ) -> Result<Response<GoReadyResponse>, Status> {
                let traceparent = trunkline_runtime::telemetry::extract(&request);
                self.once(&request.into_inner().command_id, traceparent, |_| Ok(0))?;
                Ok(Response::new(GoReadyResponse {}))
            }

            $(async fn $method(&self, _: Request<$request>) -> Result<Response<$response>, Status> {
                Err(Status::unimplemented("the fake knows leases only"))
            })*
        }
    };
}
fake! {
    sign_in SignInRequest SignInResponse;
    keep_session KeepSessionRequest KeepSessionResponse;
    sign_out SignOutRequest SignOutResponse;
    go_not_ready GoNotReadyRequest GoNotReadyResponse;
    force_presence ForcePresenceRequest ForcePresenceResponse;
    finish_wrap_up FinishWrapUpRequest FinishWrapUpResponse;
    note_contact NoteContactRequest NoteContactResponse;
    record_script_answers RecordScriptAnswersRequest RecordScriptAnswersResponse;
    save_wrap_up_draft SaveWrapUpDraftRequest SaveWrapUpDraftResponse;
    get_wrap_up_draft GetWrapUpDraftRequest GetWrapUpDraftResponse;
    request_wrap_up RequestWrapUpRequest RequestWrapUpResponse;
    extend_wrap_up ExtendWrapUpRequest ExtendWrapUpResponse;
    list_agents ListAgentsRequest ListAgentsResponse;
    register_device RegisterDeviceRequest RegisterDeviceResponse;
    unregister_device UnregisterDeviceRequest UnregisterDeviceResponse;
    define_roster DefineRosterRequest DefineRosterResponse;
    reserve_agents ReserveAgentsRequest ReserveAgentsResponse;
    accept_reservation AcceptReservationRequest AcceptReservationResponse;
    hold_reservation HoldReservationRequest HoldReservationResponse;
    report_internal_call ReportInternalCallRequest ReportInternalCallResponse;
    take_over_reservation TakeOverReservationRequest TakeOverReservationResponse;
    release_reservation ReleaseReservationRequest ReleaseReservationResponse;
}
