//! A fake agent-state with reservations and the leases of routing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_server::AgentStateService;
use trunkline_media_api::v1 as media;
use trunkline_model::facts::*;
use trunkline_model::samples::{Call, registered, signed_in};
use trunkline_model::vocabulary::*;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{self, RejectionKind};
use trunkline_runtime_host::lease::{LEASE_HELD, tell_holder};

use super::{ForeignLog, agent, call, node};

/// An agent-state that knows leases of routing and reservations.
#[derive(Clone)]
pub struct Fake(Arc<Mutex<State>>);

pub struct State {
    agents: ForeignLog<AgentFact>,
    clock: Clock,
    /// The source of epochs and tokens.
    pub index: u64,
    /// The owner of `routing/0`, and since which index.
    pub owner: Option<(String, u64)>,
    expires_at: Timestamp,
    /// Lease requests are rejected as overloaded.
    pub busy: bool,
    /// Every request is granted the lease, and the previous holder is not told.
    pub careless: bool,
    /// No request is granted the lease, and the holder loses it at the next renewal.
    pub withheld: bool,
    ready: BTreeSet<String>,
    /// Agent → offer, contact, token.
    pub held: BTreeMap<String, (String, String, u64)>,
    /// Epoch and offer of every reservation request granted.
    pub granted: Vec<(u64, String)>,
    /// Epochs whose turns were refused as a whole.
    pub refused: Vec<u64>,
    /// The owner gets an agent only after a turn of another epoch was refused.
    pub refuses_first: bool,
    pub rescinded: Vec<String>,
    answers: BTreeMap<String, api::ReserveAgentsResponse>,
    /// Errors returned for the next reservation commands, independently of their effect.
    pub unheard: Vec<Status>,
}

impl State {
    fn new(agents: ForeignLog<AgentFact>, clock: Clock) -> Self {
        Self {
            agents,
            clock,
            index: 10,
            owner: None,
            expires_at: Timestamp(i64::MIN),
            busy: false,
            careless: false,
            withheld: false,
            ready: BTreeSet::new(),
            held: BTreeMap::new(),
            granted: Vec::new(),
            refused: Vec::new(),
            refuses_first: false,
            rescinded: Vec::new(),
            answers: BTreeMap::new(),
            unheard: Vec::new(),
        }
    }

    fn owns(&self, epoch: u64) -> bool {
        self.owner.as_ref().is_some_and(|(_, owner)| *owner == epoch)
    }

    fn wish(
        &mut self,
        epoch: u64,
        wish: &api::ReservationWish,
        facts: &mut Vec<AgentFact>,
    ) -> api::ReservationAnswer {
        self.index += 1;
        let refusal = if self.held.contains_key(&wish.agent_id) {
            "ALREADY_RESERVED"
        } else if !self.ready.contains(&wish.agent_id) {
            "NOT_READY"
        } else {
            let held = (wish.offer_id.clone(), wish.contact_id.clone(), self.index);
            self.held.insert(wish.agent_id.clone(), held);
            self.granted.push((epoch, wish.offer_id.clone()));
            let call = Call {
                agent_id: wish.agent_id.parse().unwrap(),
                offer_id: wish.offer_id.parse().unwrap(),
                contact_id: wish.contact_id.parse().unwrap(),
                company_id: wish.company_id.parse().unwrap(),
                queue_id: wish.queue_id.parse().unwrap(),
                token: self.index,
                node_id: wish.node_id.parse().unwrap(),
                routing_epoch: Epoch(epoch),
                expires_at: Timestamp(wish.expires_at_ms),
                ..call("one")
            };
            facts.push(call.reserved());
            ""
        };
        let token = if refusal.is_empty() { self.index } else { 0 };
        api::ReservationAnswer { offer_id: wish.offer_id.clone(), token, refusal: refusal.to_owned() }
    }

    fn release(&mut self, agent: &str, offer: &str, outcome: ReleaseOutcome) -> Option<AgentFact> {
        let (offer_id, contact_id, token) = self.held.get(agent).filter(|held| held.0 == offer).cloned()?;
        self.held.remove(agent);
        Some(AgentFact::ReservationReleased {
            agent_id: agent.parse().unwrap(),
            offer_id: offer_id.parse().unwrap(),
            contact_id: contact_id.parse().unwrap(),
            token,
            outcome,
        })
    }
}

impl Fake {
    pub(super) fn new(agents: ForeignLog<AgentFact>, clock: Clock) -> Self {
        Self(Arc::new(Mutex::new(State::new(agents, clock))))
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }

    pub async fn tell(&self, facts: Vec<AgentFact>) {
        let ticket = self.state().agents.tell(facts);
        ticket.await.unwrap();
    }

    /// An agent signs in with a telephone and becomes ready.
    pub async fn comes(&self, name: &str) {
        self.state().ready.insert(agent(name).to_string());
        let (agent_id, node_id) = (agent(name), node("one"));
        let signed_in = signed_in(&agent_id);
        let registered = registered(&agent_id, &node_id);
        self.tell(vec![signed_in, registered, AgentFact::AgentBecameReady { agent_id }]).await;
    }

    /// Waits until an owner of this epoch may be answered.
    async fn its_turn(&self, epoch: u64) {
        let waits = || {
            let state = self.state();
            state.refuses_first && state.refused.is_empty() && state.owns(epoch)
        };
        while waits() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    /// The media node reports how a reservation ended.
    pub async fn release(&self, offer: &media::OfferContactRequest, outcome: ReleaseOutcome) {
        let fact = self.state().release(&offer.agent_id, &offer.offer_id, outcome);
        self.tell(vec![fact.unwrap()]).await;
    }
}

fn busy() -> Status {
    grpc::status_of(RejectionKind::ResourceExhausted, "OVERLOADED", "too many commands wait")
}

fn stale() -> Status {
    grpc::status_of(RejectionKind::FailedPrecondition, "STALE_EPOCH", "epoch of routing/0 is not current")
}

macro_rules! unknown {
    ($($method:ident $request:ident $response:ident;)*) => {
        #[tonic::async_trait]
        impl AgentStateService for Fake {
            type WatchAgentsStream = tonic::codegen::BoxStream<api::WatchAgentsResponse>;

            async fn watch_agents(
                &self,
                _: Request<api::WatchAgentsRequest>,
            ) -> Result<Response<Self::WatchAgentsStream>, Status> {
                Err(Status::unimplemented("nobody watches here"))
            }

            async fn acquire_lease(
                &self,
                request: Request<api::AcquireLeaseRequest>,
            ) -> Result<Response<api::AcquireLeaseResponse>, Status> {
                let it = request.into_inner();
                let mut state = self.state();
                if state.busy {
                    return Err(busy());
                }
                let now = state.clock.now();
                if state.expires_at <= now {
                    state.owner = None;
                }
                let free = state.owner.as_ref().is_none_or(|(holder, _)| *holder == it.holder);
                if state.withheld || !(free || state.careless) {
                    let mut status = grpc::status_of(RejectionKind::Conflict, LEASE_HELD, "lease is held");
                    if let Some((holder, _)) = &state.owner {
                        let left = state.expires_at.since(now);
                        tell_holder(&mut status, &holder.parse().unwrap(), left);
                    }
                    return Err(status);
                }
                state.index += 1;
                let epoch = state.index;
                state.owner = Some((it.holder, epoch));
                state.expires_at = now + Millis(it.ttl_ms);
                let expires_at_ms = state.expires_at.0;
                Ok(Response::new(api::AcquireLeaseResponse { epoch, expires_at_ms, ..Default::default() }))
            }

            async fn renew_lease(
                &self,
                request: Request<api::RenewLeaseRequest>,
            ) -> Result<Response<api::RenewLeaseResponse>, Status> {
                let it = request.into_inner();
                let mut state = self.state();
                let now = state.clock.now();
                let held = state.owner.as_ref() == Some(&(it.holder, it.epoch)) && now < state.expires_at;
                if state.withheld || !(held || state.careless) {
                    return Err(stale());
                }
                state.expires_at = now + Millis(it.ttl_ms);
                Ok(Response::new(api::RenewLeaseResponse { expires_at_ms: state.expires_at.0, feature_level: 0 }))
            }

            async fn release_lease(
                &self,
                request: Request<api::ReleaseLeaseRequest>,
            ) -> Result<Response<api::ReleaseLeaseResponse>, Status> {
                let it = request.into_inner();
                let mut state = self.state();
                if state.owner.as_ref() == Some(&(it.holder, it.epoch)) {
                    state.owner = None;
                }
                Ok(Response::new(api::ReleaseLeaseResponse {}))
            }

            async fn reserve_agents(
                &self,
                request: Request<api::ReserveAgentsRequest>,
            ) -> Result<Response<api::ReserveAgentsResponse>, Status> {
                let it = request.into_inner();
                self.its_turn(it.routing_epoch).await;
                let (response, ticket) = {
                    let mut state = self.state();
                    if let Some(answer) = state.answers.get(&it.command_id) {
                        return Ok(Response::new(answer.clone()));
                    }
                    if !state.owns(it.routing_epoch) {
                        state.refused.push(it.routing_epoch);
                        return Err(stale());
                    }
                    let mut facts = Vec::new();
                    let answers =
                        it.wishes.iter().map(|wish| state.wish(it.routing_epoch, wish, &mut facts)).collect();
                    let response = api::ReserveAgentsResponse { answers };
                    state.answers.insert(it.command_id, response.clone());
                    let ticket = (!facts.is_empty()).then(|| state.agents.tell(facts));
                    (response, ticket)
                };
                if let Some(ticket) = ticket {
                    ticket.await.unwrap();
                }
                if let Some(status) = self.state().unheard.pop() {
                    return Err(status);
                }
                Ok(Response::new(response))
            }

            async fn release_reservation(
                &self,
                request: Request<api::ReleaseReservationRequest>,
            ) -> Result<Response<api::ReleaseReservationResponse>, Status> {
                let it = request.into_inner();
                let ticket = {
                    let mut state = self.state();
                    if let Some(status) = state.unheard.pop() {
                        return Err(status);
                    }
                    assert_eq!(it.outcome(), api::ReservationOutcome::Rescinded, "routing may only rescind");
                    let fact = state.release(&it.agent_id, &it.offer_id, ReleaseOutcome::Rescinded);
                    state.rescinded.push(it.offer_id);
                    fact.map(|fact| state.agents.tell(vec![fact]))
                };
                let released = ticket.is_some();
                if let Some(ticket) = ticket {
                    ticket.await.unwrap();
                }
                Ok(Response::new(api::ReleaseReservationResponse { released }))
            }

            $(async fn $method(&self, _: Request<api::$request>) -> Result<Response<api::$response>, Status> {
                Err(Status::unimplemented("routing has no business with it"))
            })*
        }
    };
}
unknown! {
    sign_in SignInRequest SignInResponse;
    keep_session KeepSessionRequest KeepSessionResponse;
    sign_out SignOutRequest SignOutResponse;
    go_ready GoReadyRequest GoReadyResponse;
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
    list_leases ListLeasesRequest ListLeasesResponse;
    register_device RegisterDeviceRequest RegisterDeviceResponse;
    unregister_device UnregisterDeviceRequest UnregisterDeviceResponse;
    define_roster DefineRosterRequest DefineRosterResponse;
    accept_reservation AcceptReservationRequest AcceptReservationResponse;
    hold_reservation HoldReservationRequest HoldReservationResponse;
    report_internal_call ReportInternalCallRequest ReportInternalCallResponse;
    take_over_reservation TakeOverReservationRequest TakeOverReservationResponse;
}
