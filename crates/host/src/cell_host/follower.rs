//! Folds a cell's logs into its rows. A standby does nothing else, and an owner goes on with it.
//!
//! Every transaction stores the positions of its records with their rows, so no restart, copy or hand-over folds a record twice.

use std::collections::BTreeMap;

use trunkline_model::kernel::rows::{read, write};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_runtime_log::history::{RECOVERY_LANE, Recovery, recoveries};
use trunkline_runtime_log::{LogError, Pace, SharedLog};

use super::rows::{MARKS, RowDatabase, RowWrite};
use super::{CellError, Fold, ServiceSpec};
use crate::owner::Standby;
use crate::sources::{Input, InputBatch, Sources};

const DECIDED: &str = "decided";

/// A cell's rows, and the readers that feed them.
pub(super) struct Follower {
    pub store: RowDatabase,
    /// The lane of the cell's owners.
    pub lane: String,
    log: SharedLog,
    partitions: Vec<(LogName, Cell)>,
    sources: Sources,
    cell: Cell,
    fold: Fold,
    fold_shared: Option<Fold>,
    /// Records that were read and are not folded yet.
    pending: InputBatch,
    /// The lane's last record in each log that an owner folded when it decided it, ahead of the readers.
    decided: BTreeMap<LogName, Position>,
    recoveries: Vec<Recovery>,
}

impl Follower {
    /// Folds the logs to their ends.
    pub async fn begin(
        log: &SharedLog,
        spec: &ServiceSpec,
        cell: Cell,
        store: RowDatabase,
        fold: Fold,
        fold_shared: Option<Fold>,
    ) -> Result<Self, CellError> {
        let mut partitions: Vec<_> = spec.writes.iter().chain(spec.reads).map(|name| (*name, cell)).collect();
        partitions.extend((fold_shared.is_some() && cell != Cell(0)).then_some((spec.writes[0], Cell(0))));
        let marks = store.marks()?;
        let decided: BTreeMap<LogName, Position> =
            store.read(|rows| read(rows, DECIDED))?.unwrap_or_default();
        let recoveries = recoveries(log).await?;
        let mut lost = recoveries.iter().any(|recovery| {
            marks.0.iter().any(|((name, of), mark)| {
                let reached = decided
                    .get(name)
                    .filter(|_| *of == cell)
                    .map_or(mark.position, |it| mark.position.max(*it));
                recovery.outdates(*name, *of, reached, &mark.fence)
            })
        });
        for (name, position) in &decided {
            lost |= log.end(*name, cell).await? < Some(*position);
        }
        let mut sources = match Sources::open(log, &partitions, &marks).await {
            Ok(sources) if !lost => sources,
            Ok(_) | Err(LogError::NoSuchPosition { .. }) => {
                store.reset().await?;
                return Err(CellError::Outdated);
            }
            Err(error) => return Err(error.into()),
        };
        sources.pace(Pace::Background);
        let (lane, log, pending) = (format!("{}/{cell}", spec.name), log.clone(), InputBatch::default());
        let mut follower = Self {
            store,
            lane,
            log,
            partitions,
            sources,
            cell,
            fold,
            fold_shared,
            pending,
            decided,
            recoveries,
        };
        follower.catch_up(&mut |_| {}).await?;
        Ok(follower)
    }

    /// Folds the logs to their present ends. `folded` gets each record.
    pub async fn catch_up(&mut self, folded: &mut (dyn FnMut(&Input) + Send)) -> Result<(), CellError> {
        for (name, cell) in self.partitions.clone() {
            let Some(end) = self.log.end(name, cell).await? else { continue };
            while let Some(input) = self.sources.next_to((name, cell), end).await? {
                self.pending.push(input);
                if self.pending.is_full() {
                    self.commit(folded).await?;
                }
            }
        }
        self.commit(folded).await
    }

    /// Waits until there is a record to fold. Cancel-safe.
    pub async fn arrived(&mut self) -> Result<(), CellError> {
        if self.pending.is_empty() {
            tokio::select! {
                biased;
                input = self.sources.next() => self.pending.push(input?),
                error = self.store.replaced() => return Err(error.into()),
            }
        }
        Ok(())
    }

    /// Folds the records that have arrived, without waiting for more. Cancel-safe.
    pub async fn fold_arrived(&mut self, folded: &mut (dyn FnMut(&Input) + Send)) -> Result<(), CellError> {
        self.sources.take_ready(&mut self.pending)?;
        if self.pending.is_empty() { Ok(()) } else { self.commit(folded).await }
    }

    async fn commit(&mut self, folded: &mut (dyn FnMut(&Input) + Send)) -> Result<(), CellError> {
        let mut write = self.store.write().await?;
        let (mut inputs, shared): (Vec<_>, Vec<_>) =
            self.pending.take().into_iter().partition(|it| it.cell() == self.cell);
        inputs.retain(|input| !self.has(input));
        write.change(|rows| {
            inputs.iter().for_each(|input| (self.fold)(rows, input));
            if let Some(fold) = self.fold_shared {
                shared.iter().for_each(|input| fold(rows, input));
            }
            rows.put(MARKS, self.sources.marks().to_bytes());
        })?;
        write.commit()?;
        inputs.iter().for_each(folded);
        Ok(())
    }

    /// Whether the rows have a record that lies beyond their marks.
    fn has(&self, input: &Input) -> bool {
        let (name, lane, position) = input.origin();
        lane == self.lane && self.decided.get(&name).is_some_and(|end| position <= *end)
    }

    /// Commits the rows of a batch of commands, whose records end at these positions.
    pub fn commit_decided(
        &mut self,
        mut batch: RowWrite,
        ends: Vec<(LogName, Position)>,
    ) -> Result<(), CellError> {
        if !ends.is_empty() {
            self.decided.extend(ends);
            batch.change(|rows| write(rows, DECIDED, &self.decided))?;
        }
        Ok(batch.commit()?)
    }

    /// The newest epoch of the lane in a partition, as far as that is read.
    pub fn epoch(&self, partition: (LogName, Cell)) -> Option<Epoch> {
        self.sources.epoch(partition, &self.lane)
    }

    /// The latest recovery that lost records. A standby may have passed the marker of one that ran after its start.
    pub async fn lossy_recovery(&mut self) -> Result<Option<Recovery>, CellError> {
        let marks = self.sources.marks();
        let passed = marks.0.values().filter_map(|it| Some(it.fence.lane(RECOVERY_LANE)?.epoch.0)).max();
        if passed > self.recoveries.last().map(|it| it.epoch) {
            self.recoveries = recoveries(&self.log).await?;
        }
        Ok(self.recoveries.iter().rfind(|it| it.records_lost).cloned())
    }

    pub fn pace(&mut self, pace: Pace) {
        self.sources.pace(pace);
    }
}

impl Standby for Follower {
    type Error = CellError;

    async fn step(&mut self) -> Result<(), CellError> {
        self.arrived().await?;
        self.fold_arrived(&mut |_| {}).await
    }
}
