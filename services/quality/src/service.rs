//! Quality as the host runs it.

use std::ops::Deref;

use tokio::task::JoinSet;
use trunkline_model::kernel::rows::RowsMut;
use trunkline_model::vocabulary::LogName;
use trunkline_quality_rules::{Decision, fold_agent, fold_contact, fold_quality};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::cell_host::{
    self, CellPort, CellService, Records, ServiceContext, ServiceSpec, Turn,
};
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::sources::Input;

use crate::config::QualityConfig;
use crate::port::Port;
use crate::speech::Speech;

pub(crate) type Cells = cell_host::Cells<Context>;

pub(crate) struct Context {
    host: ServiceContext,
    pub config: QualityConfig,
    pub channels: OwnerClient,
    pub directory_owner: OwnerClient,
    pub reporting: OwnerClient,
    pub workforce: OwnerClient,
    pub speech: Speech,
}

impl Context {
    pub fn new(config: QualityConfig, platform: &Platform) -> Self {
        let (host, endpoints) = (ServiceContext::new(platform, Self::SPEC.name), &platform.endpoints);
        let owners =
            |service, kind, configured| host.owners(service, kind, addresses(configured), REQUEST_TIME_MAX);
        Self {
            config,
            channels: owners(Identity::Channels, "channels", ""),
            directory_owner: owners(Identity::Directory, "directory", &endpoints.directory),
            reporting: owners(Identity::Reporting, "reports", &endpoints.reporting),
            workforce: owners(Identity::Workforce, "workforce", ""),
            speech: Speech::new(&host.platform),
            host,
        }
    }
}

impl Deref for Context {
    type Target = ServiceContext;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl CellService for Context {
    const SPEC: ServiceSpec = ServiceSpec {
        name: "quality",
        file: "rows",
        version: 6,
        writes: &[LogName::Quality],
        reads: &[LogName::Contacts, LogName::Agents],
        single: false,
        // The rules may refuse a command after its first facts.
        batch_len_max: 1,
        waiting_count_max: 256,
        unavailable: "QUALITY_UNAVAILABLE",
    };

    type State = ();
    type Port = Port;
    type Decision<'a> = Decision<'a>;
    type Effect = !;

    fn fold(rows: &mut dyn RowsMut, input: &Input) {
        match input {
            Input::Quality(_, record) => record.outcome.facts.iter().for_each(|it| fold_quality(rows, it)),
            Input::Contacts(_, record) => record.outcome.facts.iter().for_each(|it| fold_contact(rows, it)),
            Input::Agents(_, record) => record.outcome.facts.iter().for_each(|it| fold_agent(rows, it)),
            // No other log is read.
            _ => {}
        }
    }

    fn begin(host: CellPort<Self>) -> ((), Port) {
        ((), Port { host, index: Default::default() })
    }

    fn decide(
        &self,
        (): &mut (),
        turn: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<!> {
        let mut decision = Decision::new(turn.rows, turn.directory, turn.cell, turn.now);
        command(&mut decision);
        records.push(decision.into_facts());
        Vec::new()
    }

    fn spawn_workers(port: &Port, workers: &mut JoinSet<()>) {
        workers.spawn(Box::pin(crate::schedule::run(port.clone())));
        workers.spawn(crate::speech::run(port.clone()));
        workers.spawn(crate::drafts::run(port.clone()));
        workers.spawn(crate::exam_passes::run(port.clone()));
    }
}
