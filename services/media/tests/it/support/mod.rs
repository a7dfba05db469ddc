//! A world around one media node: an embedded log in a temporary directory, a small agent-state, and callers and
//! phones on loopback sockets.

#![allow(dead_code, reason = "each test file uses its part")]

pub mod agent_state;
pub mod bot;
pub mod carrier;
pub mod centre;
pub mod dns;
pub mod json_server;
pub mod outage;
pub mod phone;
pub mod rtp;
pub mod tls;
pub mod ua;

use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use agent_state::FakeAgentState;
use outage::Outage;
use rtp::Rtp;
use tempfile::TempDir;
use trunkline_media::sip::message::Message;
use trunkline_media::{Media, MediaConfig};
use trunkline_media_api::v1::call_service_client::CallServiceClient;
use trunkline_media_api::v1::contact_service_client::ContactServiceClient;
use trunkline_media_api::v1::media_service_client::MediaServiceClient;
use trunkline_media_api::v1::recording_service_client::RecordingServiceClient;
use trunkline_media_api::v1::voicemail_service_client::VoicemailServiceClient;
use trunkline_model::facts::*;
use trunkline_model::samples;
pub use trunkline_model::samples::id;
use trunkline_model::vocabulary::*;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::embedded::{EmbeddedLog, EmbeddedOptions};
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{ReadFrom, SharedLog};
use trunkline_runtime_places::Folder;
use trunkline_schemas::DESCRIPTOR;
use ua::Ua;

/// Longer than anything here takes. A test that waits this long fails.
pub const PATIENCE: Duration = Duration::from_secs(20);

pub const SALES: &str = "4930222222";
pub const CLOSED: &str = "4930333333";
/// The number of a queue with exits.
pub const LEAVING: &str = "4930444444";
pub const BLOCKED_CALLER: &str = "4930999999";
pub const ANNA_PASSWORD: &str = "secret";

/// Everything but the media node, which may be restarted.
pub struct World {
    pub dir: TempDir,
    pub log: SharedLog,
    /// The log as the node sees it.
    pub outage: Arc<Outage>,
    pub agent_state: Arc<FakeAgentState>,
    pub node_id: NodeId,
    address: String,
    /// Whether its nodes share a key store.
    sealed: bool,
}

pub struct Node {
    pub sip: SocketAddr,
    pub sip_tls: Option<SocketAddr>,
    /// Where it answers gRPC.
    pub grpc: String,
    pub rpc: MediaServiceClient<tonic::transport::Channel>,
    pub voicemail: VoicemailServiceClient<tonic::transport::Channel>,
    pub desk: ContactServiceClient<tonic::transport::Channel>,
    pub calls: CallServiceClient<tonic::transport::Channel>,
    pub recordings: RecordingServiceClient<tonic::transport::Channel>,
    pub shutdown: Shutdown,
    pub served: tokio::task::JoinHandle<Result<(), trunkline_media::MediaError>>,
    pub health: Health,
    pub telemetry: Telemetry,
}

impl Node {
    /// A caller with audio whose call is answered, with its INVITE and the 200.
    pub async fn caller(&self, from: &str, dialled: &str, call_id: &str) -> (Ua, Rtp, Message, Message) {
        let (mut caller, mut sound) = (Ua::new(self.sip).await, Rtp::new());
        let (invite, ok) = caller.call_with(from, dialled, call_id, sound.sdp()).await;
        sound.to(&ok);
        (caller, sound, invite, ok)
    }

    pub async fn stop(self) {
        self.shutdown.begin();
        self.served.await.unwrap().unwrap();
    }
}

impl World {
    pub async fn new() -> Self {
        Self::with_cells(1).await
    }

    /// Its company and its agent are in cell 0.
    pub async fn with_cells(cell_count: u32) -> Self {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(dir.path().join("prompts")).unwrap();
        std::fs::create_dir_all(dir.path().join("moh")).unwrap();
        write_tone(&dir.path().join("prompts/hello.wav"), 200);
        write_tone(&dir.path().join("prompts/closed.wav"), 100);
        write_tone(&dir.path().join("moh/tune.wav"), 1_000);
        let (log, _) =
            EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", cell_count)).unwrap();
        let log: SharedLog = Arc::new(log);
        apply_directory(&log).await;
        let (agent_state, address) = FakeAgentState::start(log.clone()).await;
        Self {
            dir,
            outage: Outage::of(&log),
            log,
            agent_state,
            node_id: id("nod_media"),
            address,
            sealed: false,
        }
    }

    /// A world, and a node with the usual settings.
    pub async fn with_node() -> (Self, Node) {
        let world = Self::new().await;
        let node = world.start(world.config()).await;
        (world, node)
    }

    /// A world whose nodes seal personal data.
    pub async fn with_key_store() -> Self {
        let world = Self { sealed: true, ..Self::new().await };
        KeyStore::local(world.dir.path()).unwrap();
        world
    }

    pub fn key_store_away(&self, away: bool) {
        let [store, elsewhere] = ["keys/store", "keys/away"].map(|it| self.dir.path().join(it));
        if away { std::fs::rename(store, elsewhere) } else { std::fs::rename(elsewhere, store) }.unwrap();
    }

    /// A process's handle of the key store.
    pub fn keys(&self) -> KeyStore {
        if !self.sealed {
            return KeyStore::default();
        }
        let store = Arc::new(Folder::new(self.dir.path().join("keys/store")));
        let keys = KeyStore::new(store, self.dir.path().join("keys/master.key"));
        tokio::spawn(keys.clone().maintain(Health::new().component("key_store")));
        keys
    }

    /// Adds definitions to those that every world has.
    pub async fn define(&self, facts: Vec<DirectoryFact>) {
        define(&self.log, 2, facts).await;
    }

    /// Applies a later revision, of 3 or more.
    pub async fn revise(&self, revision: u64, changes: Vec<DirectoryFact>) {
        let begin = samples::revision(revision, 1);
        define(&self.log, revision, std::iter::once(begin).chain(changes).collect()).await;
    }

    /// Leaves a record in the campaigns log, as a dialler that has since stopped.
    pub async fn mark_dialler_run(&self) {
        let (mut writer, _) = FactWriter::open(&self.log, Cell(0), "dialler/0", Epoch(1)).await.unwrap();
        let fact = campaigns::CampaignFact::SuppressionLifted {
            company_id: Some(id("cmp_acme")),
            scope: campaigns::SuppressionScope::Company,
            number_digest: "5d1c".to_owned(),
        };
        writer.append(&samples::record(1, 1, [fact])).unwrap().await.unwrap();
    }

    pub fn config(&self) -> MediaConfig {
        let mut config = MediaConfig { sip_listen: "127.0.0.1:0".parse().unwrap(), ..MediaConfig::default() };
        config.plane.prompt_dir = self.dir.path().join("prompts");
        config.plane.music_dir = self.dir.path().join("moh");
        // The node keeps its lease when the machine stands still for some seconds.
        config.lease_ttl_ms = 30_000;
        config.drain_ms = 0;
        config.register_expires_s_min = 10;
        config
    }

    pub async fn start(&self, config: MediaConfig) -> Node {
        self.start_in(self.dir.path().to_owned(), &self.node_id, config).await
    }

    /// Starts another node, with a directory of its own.
    pub async fn start_as(&self, node_id: &NodeId, config: MediaConfig) -> Node {
        self.start_in(self.dir.path().join(node_id.as_str()), node_id, config).await
    }

    async fn start_in(&self, data_dir: PathBuf, node_id: &NodeId, config: MediaConfig) -> Node {
        let clock = Clock::system();
        let health = Health::new();
        let telemetry = Telemetry::off();
        let platform = Platform {
            telemetry: telemetry.clone(),
            node_id: node_id.clone(),
            health: health.clone(),
            endpoints: Endpoints { agent_state: vec![self.address.clone()], ..Endpoints::default() },
            keys: self.keys(),
            ..Platform::new(
                self.outage.clone(),
                clock.clone(),
                IdGenerator::system(clock),
                &data_dir,
                DESCRIPTOR,
            )
        };
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let grpc = listener.local_addr().unwrap().to_string();
        let rpc = format!("http://{grpc}");
        let shutdown = Shutdown::new();
        let media = Media::start(config, platform).await.unwrap();
        let sip = media.sip_address();
        let sip_tls = media.sip_tls_port().map(|port| SocketAddr::new(sip.ip(), port));
        let served = tokio::spawn(media.serve(listener, shutdown.clone()));
        let mut ready = health.watch();
        if self.agent_state.clock_ahead.lock().unwrap().as_deref() != Some(node_id.as_str()) {
            tokio::time::timeout(PATIENCE, ready.wait_for(|ready| *ready))
                .await
                .expect("ready in time")
                .unwrap();
        }
        let channel = tonic::transport::Endpoint::from_shared(rpc).unwrap().connect_lazy();
        let (rpc, voicemail) =
            (MediaServiceClient::new(channel.clone()), VoicemailServiceClient::new(channel.clone()));
        let (desk, calls) =
            (ContactServiceClient::new(channel.clone()), CallServiceClient::new(channel.clone()));
        let recordings = RecordingServiceClient::new(channel);
        Node {
            sip,
            sip_tls,
            grpc,
            rpc,
            voicemail,
            desk,
            calls,
            recordings,
            shutdown,
            served,
            health,
            telemetry,
        }
    }

    /// Waits until `wanted` finds what it looks for in the contacts log, and returns all facts so far.
    pub async fn facts_until(
        &self,
        what: &str,
        wanted: impl Fn(&[Recorded<ContactFact>]) -> bool,
    ) -> Vec<Recorded<ContactFact>> {
        self.facts_in(Cell(0), what, wanted).await
    }

    pub async fn facts_in(
        &self,
        cell: Cell,
        what: &str,
        wanted: impl Fn(&[Recorded<ContactFact>]) -> bool,
    ) -> Vec<Recorded<ContactFact>> {
        let mut reader = FactReader::<ContactFact>::open(&self.log, cell, ReadFrom::Start).await.unwrap();
        let mut facts = Vec::new();
        let read = async {
            while !wanted(&facts) {
                facts.extend(reader.next().await.unwrap().outcome.facts);
            }
        };
        if tokio::time::timeout(PATIENCE, read).await.is_err() {
            panic!("no {what}; there was: {:#?}", names(&facts));
        }
        facts
    }

    pub async fn fact(&self, name: &str) -> Recorded<ContactFact> {
        let facts = self.facts_until(name, |facts| facts.iter().any(|f| f.fact.name() == name)).await;
        facts.into_iter().find(|f| f.fact.name() == name).unwrap()
    }

    /// The first contact that waits in a queue.
    pub async fn queued(&self) -> ContactId {
        self.fact("ContactQueueRequested").await.fact.contact_id().clone()
    }

    /// Writes the reservation of the connected agent, as agent-state would have.
    pub async fn reserve_connected(&self) {
        let fact = self.fact("ContactConnected").await.fact;
        let ContactFact::ContactConnected { contact_id, offer_id, agent_id, .. } = fact else {
            panic!("{fact:?}")
        };
        let node_id = self.node_id.clone();
        let call = samples::Call { contact_id, offer_id, agent_id, node_id, ..samples::call("held") };
        self.agent_state.tell(call.reserved()).await;
    }

    /// Tells the nodes that the lease of this one has run out.
    pub async fn lapse(&self, node_id: &NodeId) {
        let (resource, holder) = (format!("media/{node_id}"), node_id.clone());
        self.agent_state.tell(AgentFact::LeaseLapsed { resource, holder, epoch: Epoch(100) }).await;
    }

    /// All facts, once `count` contacts have ended.
    pub async fn ended(&self, count: usize) -> Vec<Recorded<ContactFact>> {
        self.facts_until("end", |facts| {
            facts.iter().filter(|f| matches!(f.fact, ContactFact::ContactEnded { .. })).count() >= count
        })
        .await
    }
}

/// The names of the facts, without the measurements of legs: whether a leg has carried a packet depends on timing.
pub fn names(facts: &[Recorded<ContactFact>]) -> Vec<&'static str> {
    facts.iter().map(|recorded| recorded.fact.name()).filter(|name| *name != "LegMeasured").collect()
}

/// The numbers of a contact's facts have no gap, whichever node wrote them.
#[track_caller]
pub fn check_numbers(facts: &[Recorded<ContactFact>]) {
    let numbers: Vec<u64> = facts.iter().map(|it| it.meta.sequence).collect();
    assert_eq!(numbers, (1..=facts.len() as u64).collect::<Vec<_>>(), "{:?}", names(facts));
}

/// Polls for a change that nothing signals.
pub async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let asked = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(PATIENCE, asked).await.unwrap_or_else(|_| panic!("never: {what}"));
}

/// The lines of the metric that counts refused SIP messages, as `reason count`.
pub fn refused(node: &Node) -> Vec<String> {
    by_reason(node, "trunkline_media_sip_messages_refused_total")
}

pub fn by_reason(node: &Node, metric: &str) -> Vec<String> {
    let text = node.telemetry.metrics().render();
    let lines = text.lines().filter_map(|line| line.strip_prefix(metric)?.strip_prefix('{'));
    let counted = lines.filter(|line| !line.ends_with(" 0"));
    counted.map(|line| line.replace("reason=", "").replace(['"', '}'], "")).collect()
}

/// Why each contact ended, in the order of their ends.
pub fn causes(facts: &[Recorded<ContactFact>]) -> Vec<ContactEndCause> {
    facts
        .iter()
        .filter_map(|recorded| match recorded.fact {
            ContactFact::ContactEnded { cause, .. } => Some(cause),
            _ => None,
        })
        .collect()
}

pub fn write_tone(path: &Path, ms: usize) {
    let samples: Vec<i16> = (0..ms * 8).map(|n| if n % 16 < 8 { 4_000 } else { -4_000 }).collect();
    std::fs::write(path, trunkline_media::wire::wav::file_of(&samples)).unwrap();
}

pub fn sales() -> Queue {
    Queue {
        company_id: id("cmp_acme"),
        required_skills: vec!["skl_sales".parse().unwrap()],
        priority: 1,
        offer_timeout_ms: Millis(10_000),
        ..samples::queue("sales")
    }
}

/// A flow with a greeting and music, and the queue of that name behind it.
pub fn flow(name: &str, queue: &str) -> Flow {
    Flow {
        company_id: id("cmp_acme"),
        closed_prompt: "closed".to_owned(),
        greeting_prompt: "hello".to_owned(),
        music: "default".to_owned(),
        queue_id: id(&format!("que_{queue}")),
        ..samples::flow(name)
    }
}

/// A number without its `+`, and the flow behind it.
pub fn number(digits: &str, flow: &str) -> DirectoryFact {
    let number = samples::number(&format!("+{digits}"), flow);
    DirectoryFact::NumberDefined(Number { company_id: id("cmp_acme"), ..number })
}

/// The exits of the queue that [`LEAVING`] leads to.
fn ways_out() -> QueuePlan {
    let exit = |when, to| Exit { when, after_ms: Millis::ZERO, to };
    let key = |key: &str| ExitCause::Key(key.parse().unwrap());
    QueuePlan {
        exits: vec![
            exit(key("1"), Destination::Queue(id("que_sales"))),
            exit(key("#"), Destination::End { prompt: "closed".to_owned() }),
        ],
        ..QueuePlan::default()
    }
}

async fn apply_directory(log: &SharedLog) {
    use md5::{Digest as _, Md5};
    let ha1 = format!("anna:trunkline:{ANNA_PASSWORD}");
    let anna = Agent {
        skills: vec!["skl_sales".parse().unwrap()],
        sip_ha1_md5: hex::encode(Md5::digest(&ha1)),
        sip_ha1_sha256: hex::encode(sha2::Sha256::digest(&ha1)),
        ..samples::agent("anna")
    };
    let closed = Flow { calendar_id: Some(id("cal_never")), ..flow("closed", "sales") };
    let facts = vec![
        samples::revision(1, 0),
        DirectoryFact::CompanyDefined(samples::company("acme")),
        DirectoryFact::CalendarDefined(Calendar {
            calendar_id: id("cal_never"),
            name: String::new(),
            time_zone: "UTC".to_owned(),
            open: Vec::new(),
            closed_dates: Vec::new(),
            open_dates: Vec::new(),
            special_days: Vec::new(),
        }),
        DirectoryFact::SkillDefined(Skill { skill_id: id("skl_sales"), name: "sales".to_owned() }),
        DirectoryFact::QueueDefined(Queue { queue_id: id("que_leaving"), plan: ways_out(), ..sales() }),
        DirectoryFact::FlowDefined(flow("leaving", "leaving")),
        number(LEAVING, "leaving"),
        DirectoryFact::QueueDefined(sales()),
        DirectoryFact::FlowDefined(flow("sales", "sales")),
        DirectoryFact::FlowDefined(closed),
        number(SALES, "sales"),
        number(CLOSED, "closed"),
        DirectoryFact::AgentDefined(anna),
        DirectoryFact::BlocklistEntryDefined(BlocklistEntry {
            number: Some(samples::phone(&format!("+{BLOCKED_CALLER}"))),
            company_id: None,
            reason: "test".to_owned(),
        }),
    ];
    define(log, 1, facts).await;
}

/// Writes definitions, under an epoch of their own.
async fn define(log: &SharedLog, epoch: u64, facts: Vec<DirectoryFact>) {
    let epoch = Epoch(epoch);
    let (mut writer, _) =
        FactWriter::<DirectoryFact>::open(log, Cell(0), "directory/0", epoch).await.unwrap();
    writer.append(&Outcome { epoch, ..samples::record(1, epoch.0, facts) }).unwrap().await.unwrap();
}
