//! Workforce as the host runs it, and the way of requests to its owner.

use std::ops::Deref;

use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{LogFact as _, Meta, Recorded};
use trunkline_model::kernel::rows::{Rows, RowsMut};
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, RejectionKind, status_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::cell_host::{
    CellPort, CellService, Cells, Records, RequestError, ServiceContext, ServiceSpec, Turn,
};
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::sources::Input;
use trunkline_workforce_rules::{fold, last_sequence};

pub(crate) struct Workforce {
    host: ServiceContext,
    pub reporting: OwnerClient,
}

impl Workforce {
    pub fn new(platform: &Platform) -> Self {
        let (host, configured) =
            (ServiceContext::new(platform, Self::SPEC.name), addresses(&platform.endpoints.reporting));
        Self { reporting: host.owners(Identity::Reporting, "reports", configured, REQUEST_TIME_MAX), host }
    }
}

impl Deref for Workforce {
    type Target = ServiceContext;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl CellService for Workforce {
    const SPEC: ServiceSpec = ServiceSpec {
        name: "workforce",
        file: "rows",
        version: 4,
        writes: &[LogName::Workforce],
        reads: &[],
        single: true,
        // A draft may be too large for the log.
        batch_len_max: 1,
        waiting_count_max: 256,
        unavailable: "WORKFORCE_UNAVAILABLE",
    };

    type State = ();
    type Port = CellPort<Self>;
    type Decision<'a> = (Turn<'a>, Vec<WorkforceFact>);
    type Effect = !;

    fn fold(rows: &mut dyn RowsMut, input: &Input) {
        if let Input::Workforce(_, record) = input {
            record.outcome.facts.iter().for_each(|it| fold(rows, it));
        }
    }

    fn begin(port: CellPort<Self>) -> ((), CellPort<Self>) {
        ((), port)
    }

    fn decide(
        &self,
        (): &mut (),
        turn: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<!> {
        let mut decision = (turn, Vec::new());
        command(&mut decision);
        let (Turn { rows, cell, now, .. }, facts) = decision;
        let record = |fact: WorkforceFact| {
            let stream = fact.stream();
            let meta = Meta {
                event_id: self.platform.mint.event(),
                cell,
                sequence: last_sequence(&*rows, &stream) + 1,
                stream,
                occurred_at: now,
                recorded_at: now,
                correlation_id: None,
                causation_id: None,
                traceparent: String::new(),
            };
            let recorded = Recorded { meta, fact };
            fold(rows, &recorded);
            recorded
        };
        records.push(facts.into_iter().map(record).collect());
        Vec::new()
    }
}

/// What a request works with. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Context(pub Cells<Workforce>);

impl Deref for Context {
    type Target = Workforce;

    fn deref(&self) -> &Workforce {
        self.0.context()
    }
}

impl Context {
    pub fn read<T>(
        &self,
        read: impl FnOnce(&dyn Rows, &Directory, Timestamp) -> Result<T, Status>,
    ) -> Result<T, Status> {
        self.0.port(Cell(0))?.rows(|rows| self.with_directory(|directory, now| read(rows, directory, now)))?
    }

    /// Has the owner decide, and returns when the facts are durable and folded. They are one record.
    pub async fn decide(
        &self,
        decide: impl FnOnce(&dyn Rows, &Directory, Timestamp) -> Result<Vec<WorkforceFact>, Status>
        + Send
        + 'static,
    ) -> Result<(), Status> {
        self.decide_and_answer(|rows, directory, now| Ok((decide(rows, directory, now)?, ()))).await
    }

    /// As [`Context::decide`], for a decision that also has an answer.
    pub async fn decide_and_answer<T: Send + 'static>(
        &self,
        decide: impl FnOnce(&dyn Rows, &Directory, Timestamp) -> Result<(Vec<WorkforceFact>, T), Status>
        + Send
        + 'static,
    ) -> Result<T, Status> {
        let port = self.0.port(Cell(0))?;
        let decided = port.try_run(|(turn, facts)| {
            decide(&*turn.rows, turn.directory, turn.now).map(|(decided, answer)| {
                *facts = decided;
                answer
            })
        });
        match decided.await {
            // Each attempt mints new ids, so the gateway must not repeat it by itself.
            Err(RequestError::Unconfirmed) => Err(status_of(
                RejectionKind::Unavailable,
                "OWNER_CHANGED",
                "the owner of workforce ended; try again",
            )),
            decided => decided?,
        }
    }
}
