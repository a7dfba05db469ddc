//! The part of agent-state that a media node uses: leases, phones, accept and release.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};

use tokio::sync::{Mutex, mpsc, watch};
use tokio_stream::wrappers::TcpListenerStream;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1::agent_state_service_server::{AgentStateService, AgentStateServiceServer};
use trunkline_agent_state_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::samples::record;
use trunkline_model::vocabulary::*;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::lease::LEASE_HELD;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::facts::FactWriter;

pub struct FakeAgentState {
    writer: Mutex<(FactWriter<AgentFact>, u64)>,
    /// That of the next lease.
    pub epoch: AtomicU64,
    pub leases: Mutex<Vec<LeaseView>>,
    /// The holder of each lease. A lease lapses only when a test says so.
    pub holders: Mutex<BTreeMap<String, String>>,
    /// What it gives as the last renewal of the lease before a new one; zero for none.
    pub renewed_at_ms: AtomicI64,
    /// The offer by which it lists any agent as talking. Without one, it does not list agents.
    pub talks_by: Mutex<Option<OfferId>>,
    /// Whether it accepts reservations.
    pub grants: AtomicBool,
    pub renews: AtomicBool,
    /// The node whose renewals find no leader.
    pub cut_off: std::sync::Mutex<Option<String>>,
    /// The node whose clock it finds an hour ahead.
    pub clock_ahead: std::sync::Mutex<Option<String>>,
    /// How many holds and releases it refuses for lack of room before it takes one.
    pub busy: AtomicU64,
    /// The beginning and end of every hold, and every release, in order.
    pub heard: watch::Sender<Vec<&'static str>>,
    /// The offers of all retrieved reservations, in order.
    retrieved: watch::Sender<Vec<String>>,
    /// Every release, as `offer outcome`.
    pub released: Mutex<mpsc::UnboundedReceiver<(String, ReservationOutcome)>>,
    releases: mpsc::UnboundedSender<(String, ReservationOutcome)>,
}

#[derive(Clone)]
struct Service(Arc<FakeAgentState>);

impl FakeAgentState {
    pub async fn start(log: SharedLog) -> (Arc<Self>, String) {
        let (writer, _) = FactWriter::open(&log, Cell(0), "agents", Epoch(1)).await.unwrap();
        let (releases, released) = mpsc::unbounded_channel();
        let fake = Arc::new(Self {
            writer: Mutex::new((writer, 0)),
            epoch: AtomicU64::new(100),
            leases: Mutex::default(),
            holders: Mutex::default(),
            renewed_at_ms: AtomicI64::new(0),
            talks_by: Mutex::default(),
            grants: AtomicBool::new(true),
            renews: AtomicBool::new(true),
            cut_off: std::sync::Mutex::default(),
            clock_ahead: std::sync::Mutex::default(),
            busy: AtomicU64::new(0),
            heard: watch::Sender::default(),
            retrieved: watch::Sender::default(),
            released: Mutex::new(released),
            releases,
        });
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let server = tonic::transport::Server::builder()
            .add_service(AgentStateServiceServer::new(Service(Arc::clone(&fake))))
            .serve_with_incoming(TcpListenerStream::new(listener));
        tokio::spawn(server);
        (fake, address)
    }

    /// Records a request, unless it refuses as overloaded.
    fn hears(&self, what: &'static str) -> Result<(), Status> {
        let busy = |left: u64| left.checked_sub(1);
        if self.busy.try_update(Ordering::AcqRel, Ordering::Acquire, busy).is_ok() {
            return Err(status_of(RejectionKind::ResourceExhausted, "OVERLOADED", "too many commands wait"));
        }
        self.heard.send_modify(|heard| heard.push(what));
        Ok(())
    }

    /// Waits until `last` is the latest recorded request, and returns all of them.
    pub async fn heard_last(&self, last: &str) -> Vec<&'static str> {
        let mut heard = self.heard.subscribe();
        let wait = heard.wait_for(|heard| heard.last() == Some(&last));
        tokio::time::timeout(super::PATIENCE, wait).await.expect("heard in time").unwrap().clone()
    }

    /// Waits until the reservation of an offer is retrieved.
    pub async fn wait_for_retrieve(&self, offer_id: &str) {
        let mut retrieved = self.retrieved.subscribe();
        let wait = retrieved.wait_for(|offers| offers.iter().any(|it| it == offer_id));
        tokio::time::timeout(super::PATIENCE, wait).await.expect("retrieved in time").unwrap();
    }

    /// Waits until a reservation is released as completed.
    pub async fn wait_for_completed(&self) {
        let mut released = self.released.lock().await;
        let completed = async { while released.recv().await.unwrap().1 != ReservationOutcome::Completed {} };
        tokio::time::timeout(super::PATIENCE, completed).await.expect("the reservation was released");
    }

    pub async fn tell(&self, fact: AgentFact) {
        self.tell_at(0, fact).await;
    }

    /// The same for a fact whose time matters.
    pub async fn tell_at(&self, at: i64, fact: AgentFact) {
        if let AgentFact::LeaseLapsed { resource, .. } = &fact {
            self.holders.lock().await.remove(resource);
        }
        let (writer, count) = &mut *self.writer.lock().await;
        *count += 1;
        writer.append(&record(at.max(count.cast_signed()), *count, [fact])).unwrap().await.unwrap();
    }
}

fn absent<T>() -> Result<Response<T>, Status> {
    Err(Status::unimplemented("the twin does not do this"))
}

#[tonic::async_trait]
impl AgentStateService for Service {
    type WatchAgentsStream = tonic::codegen::BoxStream<WatchAgentsResponse>;

    async fn watch_agents(
        &self,
        _: Request<WatchAgentsRequest>,
    ) -> Result<Response<Self::WatchAgentsStream>, Status> {
        Err(Status::unimplemented("nobody watches here"))
    }

    async fn register_device(
        &self,
        request: Request<RegisterDeviceRequest>,
    ) -> Result<Response<RegisterDeviceResponse>, Status> {
        let it = request.into_inner();
        self.0
            .tell(AgentFact::DeviceRegistered {
                agent_id: it.agent_id.parse().unwrap(),
                device_id: it.device_id.parse().unwrap(),
                contact_uri: it.contact_uri,
                node_id: it.node_id.parse().unwrap(),
                expires_at: Timestamp(it.expires_at_ms),
            })
            .await;
        Ok(Response::new(RegisterDeviceResponse {}))
    }

    async fn unregister_device(
        &self,
        request: Request<UnregisterDeviceRequest>,
    ) -> Result<Response<UnregisterDeviceResponse>, Status> {
        let it = request.into_inner();
        self.0
            .tell(AgentFact::DeviceUnregistered {
                agent_id: it.agent_id.parse().unwrap(),
                device_id: it.device_id.parse().unwrap(),
                reason: it.reason,
            })
            .await;
        Ok(Response::new(UnregisterDeviceResponse {}))
    }

    async fn accept_reservation(
        &self,
        _: Request<AcceptReservationRequest>,
    ) -> Result<Response<AcceptReservationResponse>, Status> {
        match self.0.grants.load(Ordering::Acquire) {
            true => Ok(Response::new(AcceptReservationResponse {})),
            false => Err(Status::failed_precondition("the token is no longer current")),
        }
    }

    async fn hold_reservation(
        &self,
        request: Request<HoldReservationRequest>,
    ) -> Result<Response<HoldReservationResponse>, Status> {
        let it = request.into_inner();
        self.0.hears(if it.on_hold { "on hold" } else { "retrieved" })?;
        if !it.on_hold {
            self.0.retrieved.send_modify(|offers| offers.push(it.offer_id));
        }
        Ok(Response::new(HoldReservationResponse {}))
    }

    async fn report_internal_call(
        &self,
        request: Request<ReportInternalCallRequest>,
    ) -> Result<Response<ReportInternalCallResponse>, Status> {
        self.0.hears(if request.get_ref().busy_for_ms > 0 {
            "internal call"
        } else {
            "internal call ended"
        })?;
        Ok(Response::new(ReportInternalCallResponse {}))
    }

    async fn take_over_reservation(
        &self,
        _: Request<TakeOverReservationRequest>,
    ) -> Result<Response<TakeOverReservationResponse>, Status> {
        self.0.hears("taken over")?;
        Ok(Response::new(TakeOverReservationResponse {}))
    }

    async fn release_reservation(
        &self,
        request: Request<ReleaseReservationRequest>,
    ) -> Result<Response<ReleaseReservationResponse>, Status> {
        let it = request.into_inner();
        self.0.hears("released")?;
        let _ = self.0.releases.send((it.offer_id.clone(), it.outcome()));
        Ok(Response::new(ReleaseReservationResponse { released: true }))
    }

    async fn acquire_lease(
        &self,
        request: Request<AcquireLeaseRequest>,
    ) -> Result<Response<AcquireLeaseResponse>, Status> {
        if !self.0.renews.load(Ordering::Acquire) {
            return Err(Status::unavailable("no leader"));
        }
        let AcquireLeaseRequest { resource, holder, sent_at_ms, .. } = request.into_inner();
        if self.0.clock_ahead.lock().unwrap().as_ref() == Some(&holder) {
            trunkline_runtime_host::lease::check_clock(
                Timestamp(sent_at_ms),
                Timestamp(sent_at_ms - 3_600_000),
            )?;
        }
        if *self.0.holders.lock().await.entry(resource).or_insert_with(|| holder.clone()) != holder {
            return Err(status_of(RejectionKind::Conflict, LEASE_HELD, "another node holds the lease"));
        }
        let epoch = self.0.epoch.fetch_add(1, Ordering::AcqRel);
        let previous_renewed_at_ms = self.0.renewed_at_ms.load(Ordering::Acquire);
        let feature_level = FEATURE_LEVEL_ANSWERING_MACHINES;
        Ok(Response::new(AcquireLeaseResponse {
            epoch,
            previous_renewed_at_ms,
            feature_level,
            ..Default::default()
        }))
    }

    async fn renew_lease(
        &self,
        request: Request<RenewLeaseRequest>,
    ) -> Result<Response<RenewLeaseResponse>, Status> {
        if *self.0.cut_off.lock().unwrap() == Some(request.into_inner().holder) {
            return Err(Status::unavailable("no leader"));
        }
        match self.0.renews.load(Ordering::Acquire) {
            true => Ok(Response::new(RenewLeaseResponse::default())),
            false => Err(Status::failed_precondition("the lease lapsed")),
        }
    }

    async fn release_lease(
        &self,
        request: Request<ReleaseLeaseRequest>,
    ) -> Result<Response<ReleaseLeaseResponse>, Status> {
        let it = request.into_inner();
        self.0
            .holders
            .lock()
            .await
            .retain(|resource, holder| *resource != it.resource || *holder != it.holder);
        Ok(Response::new(ReleaseLeaseResponse {}))
    }

    async fn sign_in(&self, _: Request<SignInRequest>) -> Result<Response<SignInResponse>, Status> {
        absent()
    }
    async fn keep_session(
        &self,
        _: Request<KeepSessionRequest>,
    ) -> Result<Response<KeepSessionResponse>, Status> {
        absent()
    }
    async fn sign_out(&self, _: Request<SignOutRequest>) -> Result<Response<SignOutResponse>, Status> {
        absent()
    }
    async fn go_ready(&self, _: Request<GoReadyRequest>) -> Result<Response<GoReadyResponse>, Status> {
        absent()
    }
    async fn go_not_ready(
        &self,
        _: Request<GoNotReadyRequest>,
    ) -> Result<Response<GoNotReadyResponse>, Status> {
        absent()
    }
    async fn force_presence(
        &self,
        _: Request<ForcePresenceRequest>,
    ) -> Result<Response<ForcePresenceResponse>, Status> {
        absent()
    }
    async fn request_wrap_up(
        &self,
        _: Request<RequestWrapUpRequest>,
    ) -> Result<Response<RequestWrapUpResponse>, Status> {
        absent()
    }
    async fn extend_wrap_up(
        &self,
        _: Request<ExtendWrapUpRequest>,
    ) -> Result<Response<ExtendWrapUpResponse>, Status> {
        absent()
    }
    async fn note_contact(
        &self,
        _: Request<NoteContactRequest>,
    ) -> Result<Response<NoteContactResponse>, Status> {
        absent()
    }
    async fn record_script_answers(
        &self,
        _: Request<RecordScriptAnswersRequest>,
    ) -> Result<Response<RecordScriptAnswersResponse>, Status> {
        absent()
    }
    async fn save_wrap_up_draft(
        &self,
        _: Request<SaveWrapUpDraftRequest>,
    ) -> Result<Response<SaveWrapUpDraftResponse>, Status> {
        absent()
    }
    async fn get_wrap_up_draft(
        &self,
        _: Request<GetWrapUpDraftRequest>,
    ) -> Result<Response<GetWrapUpDraftResponse>, Status> {
        absent()
    }
    async fn finish_wrap_up(
        &self,
        _: Request<FinishWrapUpRequest>,
    ) -> Result<Response<FinishWrapUpResponse>, Status> {
        absent()
    }
    async fn list_agents(
        &self,
        _: Request<ListAgentsRequest>,
    ) -> Result<Response<ListAgentsResponse>, Status> {
        let Some(offer_id) = self.0.talks_by.lock().await.clone() else { return absent() };
        let slots = vec![AgentSlot { offer_id: offer_id.to_string(), ..Default::default() }];
        let agents = vec![AgentView { slots, ..Default::default() }];
        Ok(Response::new(ListAgentsResponse { agents, ..Default::default() }))
    }
    async fn list_leases(
        &self,
        _: Request<ListLeasesRequest>,
    ) -> Result<Response<ListLeasesResponse>, Status> {
        let leases = self.0.leases.lock().await.clone();
        Ok(Response::new(ListLeasesResponse { leases, ..Default::default() }))
    }
    async fn define_roster(
        &self,
        _: Request<DefineRosterRequest>,
    ) -> Result<Response<DefineRosterResponse>, Status> {
        absent()
    }
    async fn reserve_agents(
        &self,
        _: Request<ReserveAgentsRequest>,
    ) -> Result<Response<ReserveAgentsResponse>, Status> {
        absent()
    }
}
