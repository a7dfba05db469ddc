//! A gateway over a real log, with a reporting service and a fake agent-state behind it. Billing is absent.
#![allow(dead_code, clippy::unwrap_used, reason = "tests may unwrap")]

pub mod directory;

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use directory::Directory;
use parking_lot::Mutex;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1::agent_state_service_server::{AgentStateService, AgentStateServiceServer};
use trunkline_agent_state_api::v1::raft_admin_service_server::{RaftAdminService, RaftAdminServiceServer};
use trunkline_agent_state_api::v1::*;
use trunkline_directory_api::v1::access_service_server::AccessServiceServer;
use trunkline_directory_api::v1::directory_service_server::DirectoryServiceServer;
use trunkline_gateway::GatewayConfig;
use trunkline_model::vocabulary::NodeId;
use trunkline_proto::audit::v1::audit_service_server::AuditServiceServer;
use trunkline_reporting_api::v1::export_service_server::ExportServiceServer;
use trunkline_reporting_api::v1::reporting_service_server::{ReportingService, ReportingServiceServer};
use trunkline_reporting_api::v1::*;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{self, RejectionKind};
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::agent_state_client::LEADER_KEY;
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};
use trunkline_schemas::DESCRIPTOR;

/// Long enough for any machine; reached only when a test fails.
pub const PATIENCE: Duration = Duration::from_secs(60);
pub const OPERATOR: &str = "key-of-the-operator";
pub const AURORA: &str = "key-of-aurora";
pub const BOREAL: &str = "key-of-boreal";
/// A stream of agents from this index on is silent, and does not end.
pub const QUIET: u64 = 1_000;

/// How long the report of the period `slow` takes.
const SLOW_REPORT: Duration = Duration::from_millis(1_500);

#[derive(Clone, Default)]
pub struct RecordedCalls(pub Arc<Mutex<Vec<String>>>);

impl RecordedCalls {
    fn note(&self, what: String) {
        self.0.lock().push(what);
    }

    /// Without the gateway's own search for a service's owner, which follows whenever an answer is slow.
    pub fn count(&self) -> usize {
        self.0.lock().iter().filter(|it| *it != "ListLeasesRequest { stale_ok: true }").count()
    }

    pub fn last(&self) -> String {
        self.0.lock().last().cloned().unwrap_or_default()
    }
}

#[derive(Clone)]
struct Reporting {
    asked: RecordedCalls,
    /// The company of each contact.
    contacts: BTreeMap<&'static str, &'static str>,
}

#[tonic::async_trait]
impl ReportingService for Reporting {
    type WatchLiveStream = futures::stream::Iter<std::vec::IntoIter<Result<WatchLiveResponse, Status>>>;

    async fn watch_live(
        &self,
        _: Request<WatchLiveRequest>,
    ) -> Result<Response<Self::WatchLiveStream>, Status> {
        let message = WatchLiveResponse { at_ms: 7, ..Default::default() };
        Ok(Response::new(futures::stream::iter(vec![Ok(message)])))
    }

    async fn get_report(
        &self,
        request: Request<GetReportRequest>,
    ) -> Result<Response<GetReportResponse>, Status> {
        let GetReportRequest { company_id, period, .. } = request.into_inner();
        if period == "slow" {
            tokio::time::sleep(SLOW_REPORT).await;
        }
        // Anna served Aurora long ago.
        let served = company_id == "cmp_aurora" && period.starts_with("1970");
        let rows = Vec::from_iter(
            served.then(|| ReportRow { agent_id: "agt_anna".to_owned(), ..Default::default() }),
        );
        Ok(Response::new(GetReportResponse { company_id, rows, ..Default::default() }))
    }

    async fn list_terms(&self, _: Request<ListTermsRequest>) -> Result<Response<ListTermsResponse>, Status> {
        Ok(Response::new(ListTermsResponse::default()))
    }

    async fn list_intervals(
        &self,
        request: Request<ListIntervalsRequest>,
    ) -> Result<Response<ListIntervalsResponse>, Status> {
        let it = request.into_inner();
        self.asked.note(format!("{it:?}"));
        let cell = IntervalCell {
            from_ms: it.from_ms,
            company_id: it.company_id,
            entered_count: u64::MAX,
            ..Default::default()
        };
        Ok(Response::new(ListIntervalsResponse { cells: vec![cell], watermarks: Vec::new() }))
    }

    async fn list_contacts(
        &self,
        request: Request<ListContactsRequest>,
    ) -> Result<Response<ListContactsResponse>, Status> {
        // The page token selects this mock's behaviour.
        match request.into_inner().page_token.as_str() {
            "slow" => std::future::pending().await,
            "broken" => Err(Status::internal("panic at /src/secret.rs:7")),
            "forbidden" => Err(Status::permission_denied("it is there, but not for you")),
            "busy" => {
                Err(grpc::status_of(RejectionKind::ResourceExhausted, "TOO_MANY", "too many at a time"))
            }
            _ => Ok(Response::new(ListContactsResponse::default())),
        }
    }

    async fn list_callbacks(
        &self,
        _: Request<ListCallbacksRequest>,
    ) -> Result<Response<ListCallbacksResponse>, Status> {
        Ok(Response::new(ListCallbacksResponse::default()))
    }

    async fn get_contact(
        &self,
        request: Request<GetContactRequest>,
    ) -> Result<Response<GetContactResponse>, Status> {
        let it = request.into_inner();
        if self.contacts.get(it.contact_id.as_str()) != Some(&it.company_id.as_str()) {
            return Err(grpc::status_of(RejectionKind::NotFound, "CONTACT_UNKNOWN", "no such contact"));
        }
        let contact =
            ContactRecord { contact_id: it.contact_id, company_id: it.company_id, ..Default::default() };
        Ok(Response::new(GetContactResponse { contact: Some(contact), ..Default::default() }))
    }

    async fn look_up_contact(
        &self,
        _: Request<trunkline_reporting_api::v1::LookUpContactRequest>,
    ) -> Result<Response<trunkline_reporting_api::v1::LookUpContactResponse>, Status> {
        Err(Status::unimplemented("the gateway never asks"))
    }

    async fn list_transfer_targets(
        &self,
        _: Request<ListTransferTargetsRequest>,
    ) -> Result<Response<ListTransferTargetsResponse>, Status> {
        Ok(Response::new(ListTransferTargetsResponse::default()))
    }

    async fn list_agent_queues(
        &self,
        _: Request<ListAgentQueuesRequest>,
    ) -> Result<Response<ListAgentQueuesResponse>, Status> {
        Ok(Response::new(ListAgentQueuesResponse::default()))
    }

    async fn get_agent_day(
        &self,
        _: Request<GetAgentDayRequest>,
    ) -> Result<Response<GetAgentDayResponse>, Status> {
        Ok(Response::new(GetAgentDayResponse::default()))
    }

    async fn list_agent_callbacks(
        &self,
        _: Request<ListAgentCallbacksRequest>,
    ) -> Result<Response<ListAgentCallbacksResponse>, Status> {
        Ok(Response::new(ListAgentCallbacksResponse::default()))
    }

    async fn get_desk_contact(
        &self,
        request: Request<GetDeskContactRequest>,
    ) -> Result<Response<GetDeskContactResponse>, Status> {
        self.asked.note(format!("{:?}", request.into_inner()));
        Ok(Response::new(GetDeskContactResponse::default()))
    }

    async fn list_voicemails(
        &self,
        _: Request<ListVoicemailsRequest>,
    ) -> Result<Response<ListVoicemailsResponse>, Status> {
        Ok(Response::new(ListVoicemailsResponse::default()))
    }

    async fn list_timesheets(
        &self,
        _: Request<ListTimesheetsRequest>,
    ) -> Result<Response<ListTimesheetsResponse>, Status> {
        Ok(Response::new(ListTimesheetsResponse::default()))
    }

    async fn get_live_board(
        &self,
        request: Request<GetLiveBoardRequest>,
    ) -> Result<Response<GetLiveBoardResponse>, Status> {
        self.asked.note(format!("{:?}", request.metadata().get("traceparent")));
        let board = GetLiveBoardResponse {
            waiting_count: 2,
            longest_waiting_since_ms: i64::MAX,
            ..Default::default()
        };
        Ok(Response::new(board))
    }

    async fn get_audio_quality(
        &self,
        _: Request<GetAudioQualityRequest>,
    ) -> Result<Response<GetAudioQualityResponse>, Status> {
        Ok(Response::new(GetAudioQualityResponse::default()))
    }

    async fn get_staffing(
        &self,
        _: Request<GetStaffingRequest>,
    ) -> Result<Response<GetStaffingResponse>, Status> {
        Ok(Response::new(GetStaffingResponse::default()))
    }

    async fn get_reporting_state(
        &self,
        _: Request<GetReportingStateRequest>,
    ) -> Result<Response<GetReportingStateResponse>, Status> {
        Ok(Response::new(GetReportingStateResponse::default()))
    }
}

/// A voter: a follower sends to the leader, the leader takes what a desktop asks, but for `GoReady`.
#[derive(Clone)]
struct Voter {
    asked: RecordedCalls,
    leader: Option<String>,
}

impl Voter {
    fn leads(&self) -> Result<(), Status> {
        let Some(leader) = &self.leader else { return Ok(()) };
        let mut status = Status::failed_precondition("not the leader");
        status.metadata_mut().insert(LEADER_KEY, leader.parse().unwrap());
        Err(status)
    }
}

macro_rules! voter {
    (
        done { $($done:ident $asked:ident $answer:ident;)* }
        refused { $($method:ident $request:ident $response:ident;)* }
    ) => {
        #[tonic::async_trait]
        impl AgentStateService for Voter {
            type WatchAgentsStream = tonic::codegen::BoxStream<WatchAgentsResponse>;

            /// A snapshot at index 7, one change at 9, and then this replica loses leadership. After [`QUIET`] nothing happens.
            async fn watch_agents(
                &self,
                request: Request<WatchAgentsRequest>,
            ) -> Result<Response<Self::WatchAgentsStream>, Status> {
                self.leads()?;
                let it = request.into_inner();
                self.asked.note(format!("{it:?}"));
                if it.after_index == QUIET {
                    return Ok(Response::new(Box::pin(futures::stream::pending())));
                }
                let anna = AgentView { agent_id: "agt_anna".to_owned(), ..Default::default() };
                let told = |raft_index, whole, agents| {
                    Ok(WatchAgentsResponse { raft_index, whole, agents, ..Default::default() })
                };
                let messages = [
                    told(0, true, vec![anna.clone()]),
                    told(7, false, Vec::new()),
                    told(9, false, vec![anna]),
                    Err(Status::unavailable("this replica is shutting down")),
                ];
                Ok(Response::new(Box::pin(futures::stream::iter(messages))))
            }

            async fn sign_in(&self, request: Request<SignInRequest>) -> Result<Response<SignInResponse>, Status> {
                self.leads()?;
                let it = request.into_inner();
                self.asked.note(format!("{} {}", it.command_id, it.agent_id));
                Ok(Response::new(SignInResponse { session_id: "ses_1".to_owned(), client_sequence: 4 }))
            }

            $(async fn $done(&self, request: Request<$asked>) -> Result<Response<$answer>, Status> {
                self.asked.note(format!("{:?}", request.into_inner()));
                Ok(Response::new($answer::default()))
            })*

            $(async fn $method(&self, _: Request<$request>) -> Result<Response<$response>, Status> {
                self.asked.note(stringify!($method).to_owned());
                Err(grpc::status_of(RejectionKind::FailedPrecondition, "NOT_SIGNED_IN", "agent is not signed in"))
            })*
        }
    };
}
voter! {
    done {
        keep_session KeepSessionRequest KeepSessionResponse;
        sign_out SignOutRequest SignOutResponse;
        go_not_ready GoNotReadyRequest GoNotReadyResponse;
        force_presence ForcePresenceRequest ForcePresenceResponse;
        finish_wrap_up FinishWrapUpRequest FinishWrapUpResponse;
        request_wrap_up RequestWrapUpRequest RequestWrapUpResponse;
        extend_wrap_up ExtendWrapUpRequest ExtendWrapUpResponse;
        note_contact NoteContactRequest NoteContactResponse;
        record_script_answers RecordScriptAnswersRequest RecordScriptAnswersResponse;
        save_wrap_up_draft SaveWrapUpDraftRequest SaveWrapUpDraftResponse;
        get_wrap_up_draft GetWrapUpDraftRequest GetWrapUpDraftResponse;
        list_agents ListAgentsRequest ListAgentsResponse;
        list_leases ListLeasesRequest ListLeasesResponse;
    }
    refused {
        go_ready GoReadyRequest GoReadyResponse;
        register_device RegisterDeviceRequest RegisterDeviceResponse;
        unregister_device UnregisterDeviceRequest UnregisterDeviceResponse;
        define_roster DefineRosterRequest DefineRosterResponse;
        reserve_agents ReserveAgentsRequest ReserveAgentsResponse;
        accept_reservation AcceptReservationRequest AcceptReservationResponse;
        hold_reservation HoldReservationRequest HoldReservationResponse;
        report_internal_call ReportInternalCallRequest ReportInternalCallResponse;
        take_over_reservation TakeOverReservationRequest TakeOverReservationResponse;
        release_reservation ReleaseReservationRequest ReleaseReservationResponse;
        acquire_lease AcquireLeaseRequest AcquireLeaseResponse;
        renew_lease RenewLeaseRequest RenewLeaseResponse;
        release_lease ReleaseLeaseRequest ReleaseLeaseResponse;
    }
}

macro_rules! members {
    ($($method:ident $request:ident $response:ident;)*) => {
        /// The same voter's admin API.
        #[tonic::async_trait]
        impl RaftAdminService for Voter {
            $(async fn $method(&self, request: Request<$request>) -> Result<Response<$response>, Status> {
                self.leads()?;
                self.asked.note(format!("{:?}", request.into_inner()));
                Ok(Response::new($response::default()))
            })*
        }
    };
}
members! {
    get_raft_status GetRaftStatusRequest GetRaftStatusResponse;
    add_voter AddVoterRequest AddVoterResponse;
    add_learner AddLearnerRequest AddLearnerResponse;
    remove_voter RemoveVoterRequest RemoveVoterResponse;
    transfer_leadership TransferLeadershipRequest TransferLeadershipResponse;
}

fn serve(routes: Routes, shutdown: &Shutdown) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let stop = shutdown.clone();
    shutdown.spawn("behind the gateway", async move {
        grpc::serve(listener, routes, &Health::new(), &stop).await.unwrap();
    });
    address
}

/// An address without a listener. The system gives the discard port to no other test.
fn nobody() -> String {
    "127.0.0.1:9".to_owned()
}

pub struct Scene {
    pub address: String,
    pub asked: RecordedCalls,
    pub health: Health,
    pub shutdown: Shutdown,
    pub directory: Option<Directory>,
    config: GatewayConfig,
    platform: Platform,
    _data: TempDir,
}

/// Starts a gateway, and says where it answers.
fn gateway(config: &GatewayConfig, platform: &Platform, shutdown: &Shutdown) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let (config, platform, stop) = (config.clone(), platform.clone(), shutdown.clone());
    shutdown.spawn("gateway", async move {
        trunkline_gateway::run(config, listener, platform, stop).await.unwrap();
    });
    address
}

impl Scene {
    pub async fn new() -> Self {
        Self::with(GatewayConfig::default()).await
    }

    pub async fn with(config: GatewayConfig) -> Self {
        let data = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(data.path(), "test", 1)).unwrap();
        let log: SharedLog = Arc::new(log);
        let directory = Directory::new(&log).await;
        let scene = Self::behind(config, log, data, Some(directory)).await;
        tokio::time::timeout(PATIENCE, scene.health.became_ready()).await.unwrap();
        scene
    }

    pub async fn over(config: GatewayConfig, log: SharedLog, data: TempDir) -> Self {
        Self::behind(config, log, data, None).await
    }

    async fn behind(
        config: GatewayConfig,
        log: SharedLog,
        data: TempDir,
        directory: Option<Directory>,
    ) -> Self {
        let (asked, shutdown, health) = (RecordedCalls::default(), Shutdown::new(), Health::new());
        let contacts = BTreeMap::from([("ctc_a", "cmp_aurora"), ("ctc_b", "cmp_boreal")]);
        let reporting = Reporting { asked: asked.clone(), contacts };
        let leader = Voter { asked: asked.clone(), leader: None };
        let voter = |it: Voter| {
            let routes = Routes::new(AgentStateServiceServer::new(it.clone()));
            serve(routes.add_service(RaftAdminServiceServer::new(it)), &shutdown)
        };
        let leader = voter(leader);
        let follower = Voter { asked: asked.clone(), leader: Some(leader) };
        let endpoints = Endpoints {
            reporting: serve(
                Routes::new(ReportingServiceServer::new(reporting))
                    .add_service(ExportServiceServer::new(crate::files::Files))
                    .add_service(intraday_service_server::IntradayServiceServer::new(crate::floor::Figures)),
                &shutdown,
            ),
            agent_state: vec![voter(follower)],
            directory: match &directory {
                Some(directory) => {
                    let routes = Routes::new(DirectoryServiceServer::new(directory.clone()))
                        .add_service(AccessServiceServer::new(directory.clone()))
                        .add_service(AuditServiceServer::new(directory.clone()));
                    serve(routes, &shutdown)
                }
                None => nobody(),
            },
            routing: vec![nobody()],
            billing: nobody(),
            ..Endpoints::default()
        };
        let clock = Clock::system();
        let platform = Platform {
            node_id: NodeId::parse("nod_a").unwrap(),
            health: health.clone(),
            endpoints,
            ..Platform::new(log, clock.clone(), IdGenerator::system(clock), data.path(), DESCRIPTOR)
        };
        let address = gateway(&config, &platform, &shutdown);
        Self { address, asked, health, shutdown, directory, config, platform, _data: data }
    }

    /// Another gateway of the same cluster.
    pub async fn second(&self) -> String {
        let platform = Platform {
            health: Health::new(),
            node_id: NodeId::parse("nod_b").unwrap(),
            data_dir: self.platform.data_dir.join("second"),
            ..self.platform.clone()
        };
        let address = gateway(&self.config, &platform, &self.shutdown);
        tokio::time::timeout(PATIENCE, platform.health.became_ready()).await.unwrap();
        address
    }

    pub async fn get(&self, key: &str, target: &str) -> Answer {
        self.send("GET", key, target, None).await
    }

    pub async fn post(&self, key: &str, target: &str, body: &str) -> Answer {
        self.send("POST", key, target, Some(("application/json", body))).await
    }

    pub async fn send(&self, method: &str, key: &str, target: &str, body: Option<(&str, &str)>) -> Answer {
        let mut head = format!("{method} {target} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n");
        if !key.is_empty() {
            head += &format!("authorization: Bearer {key}\r\n");
        }
        if let Some((kind, body)) = body {
            head += &format!("content-type: {kind}\r\ncontent-length: {}\r\n", body.len());
        }
        self.raw(&format!("{head}\r\n{}", body.map_or("", |(_, body)| body))).await
    }

    /// Sends these bytes and reads until the gateway closes.
    pub async fn raw(&self, request: &str) -> Answer {
        Self::raw_to(&self.address, request).await
    }

    pub async fn raw_to(address: &str, request: &str) -> Answer {
        let mut socket = tokio::net::TcpStream::connect(address).await.unwrap();
        // The gateway may answer and close before it has read everything.
        let _ = socket.write_all(request.as_bytes()).await;
        let mut answer = Vec::new();
        let _ = tokio::time::timeout(PATIENCE, socket.read_to_end(&mut answer)).await.unwrap();
        // A compressed body is not text, but the head is.
        Answer::parse(&String::from_utf8_lossy(&answer))
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    pub status: u16,
    pub headers: BTreeMap<String, String>,
    pub body: String,
}

impl Answer {
    pub fn parse(text: &str) -> Self {
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("no answer in {text:?}"));
        let mut lines = head.lines();
        let status = lines.next().unwrap().split(' ').nth(1).unwrap().parse().unwrap();
        let headers = lines.filter_map(|line| line.split_once(": "));
        let headers = headers.map(|(name, value)| (name.to_ascii_lowercase(), value.to_owned())).collect();
        Self { status, headers, body: body.to_owned() }
    }

    pub fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.body).unwrap_or_else(|error| panic!("{error} in {self:?}"))
    }

    /// Status and reason of a problem, whose form is checked.
    #[track_caller]
    pub fn problem(&self) -> (u16, String) {
        assert_eq!(
            self.headers.get("content-type").map(String::as_str),
            Some("application/problem+json"),
            "{self:?}"
        );
        let problem = self.json();
        assert_eq!(problem["status"], self.status);
        assert_eq!(problem["type"], "about:blank");
        assert!(problem["title"].is_string() && problem["detail"].is_string());
        (self.status, problem["reason"].as_str().unwrap().to_owned())
    }
}
