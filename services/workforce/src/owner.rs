//! The only writer of the workforce log. It answers a command once its record is durable and has been read back.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use tokio::sync::mpsc;
use tonic::Status;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{Delivered, LogFact, Meta, Outcome, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis};
use trunkline_runtime::event_log::{LogError, ReadFrom};
use trunkline_runtime::facts::{FactReader, FactWriter};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::health::Component;
use trunkline_runtime::host::owner::{IdleReason, OwnerSpec, Standby, hold};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_workforce_rules::Workforce;

use crate::context::{Command, Context, Port};

/// The lease and the lane.
const LANE: &str = "workforce/0";
/// Every fact is in this partition.
const PARTITION: Cell = Cell(0);
/// The capacity of the command queue.
const COMMAND_COUNT_MAX: usize = 256;

/// Owns the log whenever no other process does, until shutdown begins. `address` is where this process answers.
pub(crate) async fn run(context: Arc<Context>, address: String, ttl: Millis, shutdown: Shutdown) {
    let health = context.platform.health.component("workforce");
    let spec = OwnerSpec { resource: LANE.to_owned(), address, ttl };
    let idle = |reason: IdleReason| match reason {
        IdleReason::OwnedElsewhere { .. } => health.ready_with(format!("stands by: {reason}")),
        IdleReason::NotReady(reason) => health.not_ready(reason),
    };
    let stand_by = || Box::pin(Follower::begin(&context));
    let held = hold(&context.platform, &spec, &shutdown, idle, stand_by, |grant, follower| {
        Box::pin(own(&context, &health, grant.epoch, follower))
    });
    Box::pin(held).await;
}

/// The fold of the log, with the last sequence of each stream.
#[derive(Default)]
struct LogFold {
    state: Arc<RwLock<Workforce>>,
    sequences: BTreeMap<String, u64>,
}

impl LogFold {
    fn fold(&mut self, record: Delivered<WorkforceFact>) {
        let mut state = self.state.write();
        for recorded in record.outcome.facts {
            state.fold(&recorded);
            self.sequences.insert(recorded.meta.stream, recorded.meta.sequence);
        }
    }
}

struct Follower {
    reader: FactReader<WorkforceFact>,
    folded: LogFold,
}

impl Follower {
    async fn begin(context: &Context) -> Result<Self, LogError> {
        let mut reader = FactReader::open(&context.platform.log, PARTITION, ReadFrom::Start).await?;
        let mut folded = LogFold::default();
        reader.fold_to_end(|record| folded.fold(record)).await?;
        Ok(Self { reader, folded })
    }
}

impl Standby for Follower {
    type Error = LogError;

    async fn step(&mut self) -> Result<(), LogError> {
        let record = self.reader.next().await?;
        self.folded.fold(record);
        Ok(())
    }
}

/// Closes the port when dropped, however the tenure ends.
struct OpenPort<'a>(&'a Context);

impl Drop for OpenPort<'_> {
    fn drop(&mut self) {
        *self.0.port.lock() = None;
    }
}

async fn own(
    context: &Context,
    health: &Component,
    epoch: Epoch,
    mut follower: Follower,
) -> Result<(), LogError> {
    let (mut writer, fence) = FactWriter::open(&context.platform.log, PARTITION, LANE, epoch).await?;
    follower.reader.catch_up(&writer, fence, |record| follower.folded.fold(record)).await?;
    let (commands, mut waiting) = mpsc::channel(COMMAND_COUNT_MAX);
    let state = Arc::clone(&follower.folded.state);
    *context.port.lock() = Some(Port { state: Arc::clone(&state), commands });
    let _open = OpenPort(context);
    health.ready();
    while let Some(Command { decide, durable }) = waiting.recv().await {
        let decided = {
            let state = state.read();
            context.with_directory(|directory, now| decide(&state, directory, now))
        };
        let result = match decided {
            Ok(facts) if !facts.is_empty() => append(context, &mut writer, &mut follower, facts).await?,
            other => other.map(drop),
        };
        // The client may have gone.
        let _ = durable.send(result);
    }
    Ok(())
}

/// Writes the facts of one decision and folds them. The inner error leaves the writer usable.
async fn append(
    context: &Context,
    writer: &mut FactWriter<WorkforceFact>,
    Follower { reader, folded }: &mut Follower,
    facts: Vec<WorkforceFact>,
) -> Result<Result<(), Status>, LogError> {
    let (now, epoch) = (context.platform.clock.now(), writer.epoch());
    let mut sequences = BTreeMap::new();
    let record = |fact: WorkforceFact| {
        let stream = fact.stream();
        let last = folded.sequences.get(&stream).copied().unwrap_or(0_u64);
        let sequence = sequences.entry(stream.clone()).or_insert(last);
        *sequence += 1;
        let meta = Meta {
            event_id: context.platform.mint.event(),
            cell: PARTITION,
            stream,
            sequence: *sequence,
            occurred_at: now,
            recorded_at: now,
            correlation_id: None,
            causation_id: None,
            traceparent: String::new(),
        };
        Recorded { meta, fact }
    };
    let outcome = Outcome { epoch, consumed: Vec::new(), facts: facts.into_iter().map(record).collect() };
    let position = match writer.append(&outcome) {
        Err(error @ LogError::TooLarge { .. }) => {
            return Ok(Err(status_of(RejectionKind::ResourceExhausted, "TOO_LARGE", error.to_string())));
        }
        ticket => ticket?.await?,
    };
    let mut counted = false;
    let fold = |record: Delivered<WorkforceFact>| {
        counted |= record.position == position;
        folded.fold(record);
    };
    reader.fold_to(position, fold).await?;
    if counted {
        return Ok(Ok(()));
    }
    let current = reader.fence().lane(LANE).map_or(Epoch(0), |it| it.epoch);
    Err(LogError::Fenced { log: LogName::Workforce, cell: PARTITION, lane: LANE.to_owned(), epoch, current })
}
