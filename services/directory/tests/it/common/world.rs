//! A directory service on a log and a disk of its own, beside a fake agent-state.
#![allow(dead_code, reason = "not every test needs all of it")]

use std::sync::Arc;
use std::time::Duration;

use tonic::Status;
use tonic::transport::Channel;
use trunkline_directory::{BackupStatus, DirectoryConfig, SetupLink};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::directory_service_client::DirectoryServiceClient;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{DirectoryFact, LogFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, NodeId, Timestamp};
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::grpc;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::embedded::{EmbeddedLog, EmbeddedOptions};
use trunkline_runtime_log::facts::FactReader;
use trunkline_schemas::DESCRIPTOR;

use crate::support::Fake;

/// 2026-11-02T00:00:00Z.
pub const NOW: Timestamp = Timestamp(1_793_577_600_000);
/// Long enough for any machine; reached only when a test fails.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// The test environment, which outlives a restart of the service.
pub struct World {
    pub data: tempfile::TempDir,
    pub agent_state: Fake,
    pub agent_state_address: String,
    pub outside: Shutdown,
    pub clock: Clock,
    pub hand: ManualClock,
}

pub struct Process {
    pub platform: Platform,
    pub client: DirectoryServiceClient<Channel>,
    pub address: String,
    pub shutdown: Shutdown,
    pub log: Arc<EmbeddedLog>,
    pub setup_link: SetupLink,
}

impl World {
    pub fn new() -> Self {
        let (agent_state, outside) = (Fake::default(), Shutdown::new());
        let agent_state_address = agent_state.serve(&outside);
        let (clock, hand) = Clock::manual(NOW);
        Self { data: tempfile::tempdir().unwrap(), agent_state, agent_state_address, outside, clock, hand }
    }

    pub fn open_log(&self) -> Arc<EmbeddedLog> {
        let options = EmbeddedOptions::new(self.data.path().join("log"), "test", 1);
        Arc::new(EmbeddedLog::open(options).unwrap().0)
    }

    /// Starts the service and waits until it is ready.
    pub async fn start(&self) -> Process {
        let process = self.start_on(self.open_log(), "nod_one");
        process.ready().await;
        process
    }

    pub fn start_on(&self, log: Arc<EmbeddedLog>, node: &str) -> Process {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let endpoints =
            Endpoints { agent_state: vec![self.agent_state_address.clone()], ..Endpoints::default() };
        let platform = Platform {
            node_id: NodeId::parse(node).unwrap(),
            endpoints,
            ..Platform::new(
                log.clone(),
                self.clock.clone(),
                IdGenerator::system(Clock::system()),
                self.data.path(),
                DESCRIPTOR,
            )
        };
        let shutdown = Shutdown::new();
        let setup_link = SetupLink::new(&platform.mint);
        let run = trunkline_directory::run(
            DirectoryConfig::default(),
            setup_link.clone(),
            BackupStatus::default(),
            listener,
            platform.clone(),
            shutdown.clone(),
        );
        shutdown.spawn("directory", async move { Box::pin(run).await.unwrap() });
        let client =
            DirectoryServiceClient::new(grpc::channel_with_deadline(&address, grpc::REQUEST_TIME_MAX));
        Process { platform, client, address, shutdown, log, setup_link }
    }
}

impl Process {
    pub async fn ready(&self) {
        tokio::time::timeout(PATIENCE, self.platform.health.became_ready()).await.unwrap();
    }

    pub async fn stop(self) {
        assert_eq!(self.shutdown.drained(PATIENCE).await, Vec::<&str>::new());
        drop(self.platform);
        self.log.close();
    }

    pub async fn plan(&self, document: &str) -> pb::PlanDirectoryResponse {
        let request = pb::PlanDirectoryRequest {
            file_name: "operator.yaml".to_owned(),
            document: document.to_owned(),
            ..Default::default()
        };
        self.client.clone().plan_directory(request).await.unwrap().into_inner()
    }

    pub async fn apply(
        &self,
        document: &str,
        base_revision: u64,
    ) -> Result<pb::ApplyDirectoryResponse, Status> {
        self.apply_at(document, base_revision, 0, "ada").await
    }

    pub async fn apply_at(
        &self,
        document: &str,
        base_revision: u64,
        effective_at_ms: i64,
        author: &str,
    ) -> Result<pb::ApplyDirectoryResponse, Status> {
        let request = pb::ApplyDirectoryRequest {
            forced: false,
            comment: String::new(),
            file_name: "operator.yaml".to_owned(),
            document: document.to_owned(),
            author: author.to_owned(),
            effective_at_ms,
            base_revision,
            withdraws_revision: 0,
            included_files: Vec::new(),
        };
        Ok(self.client.clone().apply_directory(request).await?.into_inner())
    }

    /// The names of the facts about people and their session tokens.
    pub async fn passes(&self) -> Vec<&'static str> {
        let mut names = Vec::new();
        let mut reader =
            FactReader::<DirectoryFact>::open(&self.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
        let about = |name: &&str| name.starts_with("Pass") || name.starts_with("Person");
        reader
            .fold_to_end(|delivered| {
                names.extend(delivered.outcome.facts.iter().map(|it| it.fact.name()).filter(about));
            })
            .await
            .unwrap();
        names
    }

    /// The directory as any reader folds it from the log, and the number of non-void outcomes.
    pub async fn folded(&self) -> (Directory, usize) {
        let (mut directory, mut outcomes) = (Directory::default(), 0);
        let mut reader =
            FactReader::<DirectoryFact>::open(&self.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
        reader
            .fold_to_end(|delivered| {
                outcomes += 1;
                delivered.outcome.facts.iter().for_each(|fact| directory.fold(fact));
            })
            .await
            .unwrap();
        (directory, outcomes)
    }
}

/// The changes, one text each.
pub fn told(changes: &[pb::Change]) -> Vec<String> {
    changes
        .iter()
        .map(|it| format!("{:?} {} {} {}", it.kind(), it.subject_kind, it.subject_key, it.detail))
        .collect()
}
