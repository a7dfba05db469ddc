//! Logs written by the tests, and a service that folds them.

#![allow(dead_code, reason = "each test file uses its part")]

use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinHandle;
use tonic::transport::Channel;
use trunkline_model::facts::{
    AgentFact, BillingFact, ContactFact, DirectoryFact, Outcome, ReleaseOutcome, RoutingFact, UsageUnit,
};
use trunkline_model::samples::{self, Call, FactRecorder, euros, id, registered, revision, signed_in};
use trunkline_model::vocabulary::{Cell, CompanyId, ContactEndCause, Epoch, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_reporting::{ReportingConfig, ReportingError, run};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{GetReportingStateRequest, GetReportingStateResponse};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};
use trunkline_schemas::DESCRIPTOR;

pub const START: i64 = 1_767_258_000_000;

pub fn company() -> CompanyId {
    id("cmp_aurora")
}

pub fn call(n: u32) -> Call {
    samples::call(&format!("c{n}"))
}

pub struct LogWriter<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
    cell: Cell,
}

impl<F: WireFact> LogWriter<F> {
    pub async fn open(log: &SharedLog, lane: &str, epoch: u64) -> Self {
        let (writer, _) = FactWriter::open(log, Cell(0), lane, Epoch(epoch)).await.unwrap();
        Self { writer, pen: FactRecorder::default(), cell: Cell(0) }
    }

    /// Goes on in another partition, with the same sequences.
    pub async fn move_to(&mut self, log: &SharedLog, cell: Cell) {
        let (lane, epoch) = (self.writer.lane().to_owned(), Epoch(self.writer.epoch().0 + 1));
        (self.writer, self.cell) = (FactWriter::open(log, cell, &lane, epoch).await.unwrap().0, cell);
    }

    pub async fn write(&mut self, at: i64, facts: impl IntoIterator<Item = F>) {
        let mut outcome = Outcome { epoch: self.writer.epoch(), ..self.pen.outcome(START + at, facts) };
        outcome.facts.iter_mut().for_each(|it| it.meta.cell = self.cell);
        self.writer.append(&outcome).unwrap().await.unwrap();
    }
}

pub struct LogWriters {
    pub directory: LogWriter<DirectoryFact>,
    pub contacts: LogWriter<ContactFact>,
    pub agents: LogWriter<AgentFact>,
    pub routing: LogWriter<RoutingFact>,
    pub billing: LogWriter<BillingFact>,
}

impl LogWriters {
    /// Opens all lanes and writes the directory's facts.
    pub async fn open(log: &SharedLog) -> Self {
        let mut directory = LogWriter::open(log, "directory/0", 1).await;
        let company = DirectoryFact::CompanyDefined(samples::company("aurora"));
        let queue = DirectoryFact::QueueDefined(samples::queue("orders"));
        let agent = DirectoryFact::AgentDefined(samples::agent("anna"));
        directory.write(-1_000, [revision(1, START - 1_000), company, queue, agent]).await;
        let mut agents = LogWriter::open(log, "agents", 1).await;
        let Call { agent_id, node_id, .. } = call(0);
        agents.write(0, [signed_in(&agent_id)]).await;
        agents.write(1_000, [AgentFact::AgentBecameReady { agent_id: agent_id.clone() }]).await;
        agents.write(1_000, [registered(&agent_id, &node_id)]).await;
        Self {
            directory,
            contacts: LogWriter::open(log, "media/nod_n", 1).await,
            agents,
            routing: LogWriter::open(log, "routing/0", 1).await,
            billing: LogWriter::open(log, "billing/0", 1).await,
        }
    }

    /// A contact from arrival at `at` to its item: 4 s of waiting, 30 s of talk, 10 s of wrap-up.
    pub async fn call(&mut self, n: u32, at: i64) {
        let call = call(n);
        self.contacts.write(at, [call.arrived()]).await;
        self.contacts.write(at + 1_000, [call.requested()]).await;
        self.agents.write(at + 2_000, [call.reserved()]).await;
        self.routing.write(at + 5_000, [call.taken()]).await;
        self.agents.write(at + 5_000, [call.accepted()]).await;
        self.contacts.write(at + 5_000, [call.connected()]).await;
        let ended = call.ended(ContactEndCause::Completed);
        self.contacts.write(at + 35_000, [call.disconnected(), ended]).await;
        let wrapping_up = call.wrapping_up(START + at + 45_000);
        self.agents.write(at + 35_000, [call.released(ReleaseOutcome::Completed), wrapping_up]).await;
        self.agents.write(at + 45_000, [call.wrapped_up()]).await;
        let rated = BillingFact::UsageRated {
            item_id: id(&format!("itm_t-c{n}")),
            company_id: call.company_id,
            contract_id: id("ctr_aurora"),
            contract_version: 1,
            unit: UsageUnit::TalkTime,
            contact_id: Some(call.contact_id),
            agent_id: Some(call.agent_id),
            session_id: None,
            measured_ms: Millis(30_000),
            billed_ms: Millis(30_000),
            outage_ms: Millis::ZERO,
            price: euros("0.48"),
            price_per_ms: Millis(60_000),
            occurred_at: Timestamp(START + at + 35_000),
            sliced: true,
            causes: vec![],
        };
        self.billing.write(at + 35_000, [rated]).await;
    }
}

pub fn open_log(dir: &Path) -> SharedLog {
    open_cells(dir, 1)
}

pub fn open_cells(dir: &Path, cell_count: u32) -> SharedLog {
    let (log, report) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "test", cell_count)).unwrap();
    assert_eq!(report.quarantined().count(), 0);
    Arc::new(log)
}

pub fn platform(log: &SharedLog, data_dir: &Path, clock: Clock) -> Platform {
    Platform::new(log.clone(), clock.clone(), IdGenerator::system(clock), data_dir, DESCRIPTOR)
}

pub struct Running {
    pub client: ReportingServiceClient<Channel>,
    pub address: String,
    pub shutdown: Shutdown,
    pub task: JoinHandle<Result<(), ReportingError>>,
}

impl Running {
    /// Starts it and waits until it has caught up.
    pub async fn start(log: &SharedLog, data_dir: &Path, checkpoint_every_ms: u64) -> Self {
        let config = ReportingConfig { checkpoint_every_ms, ..ReportingConfig::default() };
        // These tests have no agent-state to grant the lease that retention needs.
        let clock = Clock::system();
        clock.confirm(clock.now(), Millis::DAY);
        Self::with(log, data_dir, config, clock).await
    }

    /// The same with other settings, by another clock.
    pub async fn with(log: &SharedLog, data_dir: &Path, config: ReportingConfig, clock: Clock) -> Self {
        Self::on(platform(log, data_dir, clock), config).await
    }

    pub async fn on(platform: Platform, config: ReportingConfig) -> Self {
        Self::at(TcpListener::bind("127.0.0.1:0").unwrap(), platform, config).await
    }

    pub async fn at(listener: TcpListener, platform: Platform, config: ReportingConfig) -> Self {
        let address = listener.local_addr().unwrap().to_string();
        let health = platform.health.clone();
        let shutdown = Shutdown::new();
        let task = tokio::spawn(run(config, listener, platform, shutdown.clone()));
        health.became_ready().await;
        Self {
            client: ReportingServiceClient::new(grpc::channel_with_deadline(
                &address,
                grpc::REQUEST_TIME_MAX,
            )),
            address,
            shutdown,
            task,
        }
    }

    pub async fn state(&mut self) -> GetReportingStateResponse {
        self.client.get_reporting_state(GetReportingStateRequest {}).await.unwrap().into_inner()
    }

    /// The digest once that many facts were folded.
    pub async fn hash_at(&mut self, fact_count: u64) -> String {
        loop {
            let state = self.state().await;
            assert!(state.fact_count <= fact_count, "{} facts folded", state.fact_count);
            if state.fact_count == fact_count {
                return state.state_hash;
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }

    pub async fn stop(self) {
        self.shutdown.begin();
        self.task.await.unwrap().unwrap();
        assert_eq!(self.shutdown.drained(Duration::from_secs(10)).await, Vec::<&str>::new());
    }

    /// Kills the service: nothing more is stored.
    pub async fn kill(self) {
        self.task.abort();
        assert!(self.task.await.unwrap_err().is_cancelled());
        self.shutdown.drained(Duration::from_secs(10)).await;
    }
}

/// Facts in one [`LogWriters::call`], and in [`LogWriters::open`].
pub const CALL: u64 = 5 + 5 + 1 + 1;
pub const OPENED: u64 = 7;

/// The digest that a service with an empty store computes from the log.
pub async fn rebuilt(log: &SharedLog, fact_count: u64) -> String {
    let dir = tempfile::tempdir().unwrap();
    let mut running = Running::start(log, dir.path(), 500).await;
    let hash = running.hash_at(fact_count).await;
    running.stop().await;
    hash
}
