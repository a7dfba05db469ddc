//! The surroundings of a routing service: an agent-state that grants or refuses, a media node that receives offers, and
//! the logs, written as their services would.

#![allow(clippy::unwrap_used, dead_code, reason = "tests")]

mod agent_state;
pub mod apart;
mod media;

use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tonic::service::Routes;
use tonic::transport::Channel;
use trunkline_agent_state_api::v1::agent_state_service_server::AgentStateServiceServer;
use trunkline_media_api::v1::OfferContactRequest;
use trunkline_media_api::v1::media_service_server::MediaServiceServer;
use trunkline_model::facts::*;
use trunkline_model::samples::{self, Call, FactRecorder, leased, revision};
use trunkline_model::vocabulary::*;
use trunkline_proto::convert::WireFact;
use trunkline_routing::RoutingConfig;
use trunkline_routing_api::v1::routing_service_client::RoutingServiceClient;
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::grpc;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, TelemetryConfig};
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::embedded::{EmbeddedLog, EmbeddedOptions};
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_schemas::DESCRIPTOR;

pub use agent_state::Fake;
pub use media::FakeMedia;

/// Long enough for any machine; reached only when a test fails.
pub const PATIENCE: Duration = Duration::from_secs(60);
pub const NOW: Timestamp = Timestamp(1_793_577_600_000);
pub const WAITING_COUNT_MAX: u32 = 3;
/// The context a contact's facts carry.
pub const TRACE: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

pub struct Floor {
    data: tempfile::TempDir,
    pub log: Arc<EmbeddedLog>,
    pub clock: Clock,
    pub hand: ManualClock,
    pub agent_state: Fake,
    pub media: FakeMedia,
    pub offers: mpsc::UnboundedReceiver<OfferContactRequest>,
    agent_state_address: String,
    outside: Shutdown,
    directory: ForeignLog<DirectoryFact>,
    contacts: ForeignLog<ContactFact>,
}

pub struct Process {
    pub health: Health,
    pub shutdown: Shutdown,
    pub client: RoutingServiceClient<Channel>,
}

pub struct ForeignLog<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
    at: Clock,
}

impl<F: WireFact> ForeignLog<F> {
    async fn open(log: &Arc<EmbeddedLog>, lane: &str, at: &Clock) -> Self {
        let shared: trunkline_runtime_log::SharedLog = log.clone();
        let (writer, _) = FactWriter::open(&shared, Cell(0), lane, Epoch(1)).await.unwrap();
        Self { writer, pen: FactRecorder::default(), at: at.clone() }
    }

    fn tell(&mut self, facts: Vec<F>) -> trunkline_runtime_log::AppendTicket {
        let mut outcome = self.pen.outcome(self.at.now().0, facts);
        outcome.facts.iter_mut().for_each(|it| TRACE.clone_into(&mut it.meta.traceparent));
        self.writer.append(&outcome).unwrap()
    }
}

impl Floor {
    /// Two agents who can do everything, a queue for three whose offers ring 15 s, a media node. The time is [`NOW`] until
    /// `hand` moves it.
    pub async fn new() -> Self {
        let (clock, hand) = Clock::manual(NOW);
        Self::telling(clock, hand).await
    }

    /// As `new`, on the real clock; `hand` has no effect.
    pub async fn live() -> Self {
        Self::telling(Clock::system(), Clock::manual(NOW).1).await
    }

    async fn telling(clock: Clock, hand: ManualClock) -> Self {
        let data = tempfile::tempdir().unwrap();
        let options = EmbeddedOptions::new(data.path().join("log"), "test", 1);
        let log = Arc::new(EmbeddedLog::open(options).unwrap().0);
        let outside = Shutdown::new();
        let mut directory = ForeignLog::open(&log, "directory/0", &clock).await;
        directory.tell(definitions(clock.now())).await.unwrap();
        let agents = ForeignLog::open(&log, "agents", &clock).await;
        let agent_state = Fake::new(agents, clock.clone());
        let contacts = ForeignLog::open(&log, "media/nod_one", &clock).await;
        let (sender, offers) = mpsc::unbounded_channel();
        let media = FakeMedia::new(sender);
        let media_address = serve(Routes::new(MediaServiceServer::new(media.clone())), &outside);
        let agent_state_address =
            serve(Routes::new(AgentStateServiceServer::new(agent_state.clone())), &outside);
        let floor = Self {
            data,
            log,
            clock,
            hand,
            agent_state,
            media,
            offers,
            agent_state_address,
            outside,
            directory,
            contacts,
        };
        let lease = leased(&node("one"), 1, &media_address);
        floor.agent_state.tell(vec![lease]).await;
        floor
    }

    /// Starts the service as `name` and waits until it is ready.
    pub async fn start(&self, name: &str) -> Process {
        let process = self.start_unready(name);
        timely(process.health.became_ready()).await;
        process
    }

    pub fn start_unready(&self, name: &str) -> Process {
        self.start_at(name, &self.clock)
    }

    /// Starts the service as `name`, at a time of its own.
    pub fn start_at(&self, name: &str, clock: &Clock) -> Process {
        let config = RoutingConfig { lease_ttl_ms: 60_000 };
        let (health, shutdown, listener) = (Health::new(), Shutdown::new(), listener());
        let client = RoutingServiceClient::new(grpc::channel_with_deadline(
            &listener.local_addr().unwrap().to_string(),
            grpc::REQUEST_TIME_MAX,
        ));
        let platform = self.platform(name, clock, &health);
        let run = trunkline_routing::run(config, listener, platform, shutdown.clone());
        shutdown.spawn("routing", async move { run.await.unwrap() });
        Process { health, shutdown, client }
    }

    fn platform(&self, name: &str, clock: &Clock, health: &Health) -> Platform {
        let endpoints =
            Endpoints { agent_state: vec![self.agent_state_address.clone()], ..Endpoints::default() };
        Platform {
            telemetry: Telemetry::start(&TelemetryConfig::default(), "routing", name).unwrap(),
            node_id: node(name),
            health: health.clone(),
            endpoints,
            ..Platform::new(
                self.log.clone(),
                clock.clone(),
                IdGenerator::system(Clock::system()),
                self.data.path(),
                DESCRIPTOR,
            )
        }
    }

    pub async fn define(&mut self, facts: Vec<DirectoryFact>) {
        self.directory.tell(facts).await.unwrap();
    }

    /// Appends facts to the contacts log, as media would.
    pub async fn tell(&mut self, facts: Vec<ContactFact>) {
        self.contacts.tell(facts).await.unwrap();
    }

    /// A contact comes to the queue now.
    pub async fn queues(&mut self, name: &str) {
        let fact = Call { enqueued_at: self.clock.now(), ..call(name) }.requested();
        self.tell(vec![fact]).await;
    }

    pub async fn next_offer(&mut self) -> OfferContactRequest {
        timely(self.offers.recv()).await.unwrap()
    }

    /// Reads the routing log's non-void facts until one matches `last`.
    pub async fn facts_until(
        &self,
        last: impl Fn(&RoutingFact) -> bool,
    ) -> Vec<(Epoch, Recorded<RoutingFact>)> {
        let shared: trunkline_runtime_log::SharedLog = self.log.clone();
        let mut reader = FactReader::<RoutingFact>::open(&shared, Cell(0), ReadFrom::Start).await.unwrap();
        let mut facts = Vec::new();
        timely(async {
            loop {
                let outcome = reader.next().await.unwrap().outcome;
                let found = outcome.facts.iter().any(|recorded| last(&recorded.fact));
                facts.extend(outcome.facts.into_iter().map(|recorded| (outcome.epoch, recorded)));
                if found {
                    return;
                }
            }
        })
        .await;
        facts
    }

    pub async fn close(self) {
        assert_eq!(self.outside.drained(PATIENCE).await, Vec::<&str>::new());
    }
}

/// Waits until a process says that it is ready, with this remark.
pub async fn remarks(health: &Health, remark: &str) {
    reports(health, remark, || health.ready() && health.remarks().iter().any(|(_, it)| it == remark)).await;
}

/// Waits until a process reports not ready, with a reason that begins with `reason`.
pub async fn is_unready(health: &Health, reason: &str) {
    reports(health, reason, || health.reasons().iter().any(|(_, it)| it.starts_with(reason))).await;
}

async fn reports(health: &Health, what: &str, said: impl Fn() -> bool) {
    let when = async {
        while !said() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    let waited = tokio::time::timeout(PATIENCE, when).await;
    assert!(waited.is_ok(), "not `{what}`, but {:?} and {:?}", health.remarks(), health.reasons());
}

impl Process {
    pub async fn stop(self) {
        assert_eq!(self.shutdown.drained(PATIENCE).await, Vec::<&str>::new());
    }
}

pub async fn timely<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(PATIENCE, future).await.expect("it happens in time")
}

/// Polls for a change that nothing signals.
pub async fn until(holds: impl Fn() -> bool) {
    timely(async {
        while !holds() {
            tokio::task::yield_now().await;
        }
    })
    .await;
}

fn listener() -> TcpListener {
    TcpListener::bind("127.0.0.1:0").unwrap()
}

fn serve(routes: Routes, outside: &Shutdown) -> String {
    let listener = listener();
    let address = listener.local_addr().unwrap().to_string();
    let stop = outside.clone();
    outside.spawn("fake", async move {
        grpc::serve(listener, routes, &Health::new(), &stop).await.unwrap();
    });
    address
}

pub fn contact(name: &str) -> ContactId {
    ContactId::from_name(name).unwrap()
}
pub fn agent(name: &str) -> AgentId {
    AgentId::from_name(name).unwrap()
}
pub fn node(name: &str) -> NodeId {
    NodeId::from_name(name).unwrap()
}
pub fn queue() -> QueueId {
    QueueId::from_name("aurora").unwrap()
}
pub fn aurora(plan: QueuePlan) -> Queue {
    Queue { waiting_count_max: WAITING_COUNT_MAX, plan, ..samples::queue("aurora") }
}

pub fn call(name: &str) -> Call {
    Call { queue_id: queue(), ..samples::call(name) }
}

pub fn offered(offer: &OfferContactRequest) -> Call {
    Call {
        contact_id: offer.contact_id.parse().unwrap(),
        offer_id: offer.offer_id.parse().unwrap(),
        agent_id: offer.agent_id.parse().unwrap(),
        ..call("one")
    }
}

fn definitions(effective_at: Timestamp) -> Vec<DirectoryFact> {
    let (within_ms, for_ms) = (Millis::from_secs(86_400), Millis::from_secs(20));
    let last_agent = Some(LastAgent { within_ms, for_ms, wait_if_busy: false });
    let rest = Queue { plan: QueuePlan { last_agent, ..QueuePlan::default() }, ..samples::queue("rest") };
    let queues = [aurora(QueuePlan::default()), rest].map(DirectoryFact::QueueDefined);
    let agents = ["anna", "bert"].map(|name| DirectoryFact::AgentDefined(samples::agent(name)));
    [vec![revision(1, effective_at.0)], queues.to_vec(), agents.to_vec()].concat()
}
