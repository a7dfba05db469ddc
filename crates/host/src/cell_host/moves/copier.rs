//! Reads the logs of a company's former cell, and records copies of its facts.

use std::collections::BTreeSet;

use tonic::Status;
use trunkline_directory_rules::moves::CompanyMove;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AnyFact, CopiedRecord, Delivered, MoveStage, MoveStep, Recorded, ThreadFact};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_proto::convert::copied_len;
use trunkline_runtime::error_chain;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::history::{RECOVERY_LANE, recoveries};

use super::MovingService;
use crate::cell_host::CellPort;
use crate::sources::{Input, InputBatch, Marks, Sources};

/// The copies of one step, unless a single fact is larger. The cell's other commands wait while a step is folded.
const STEP_BYTES_MAX: usize = 128 * 1024;
/// After so many records without a copy, the cursor is recorded alone.
const UNSAVED_COUNT_MAX: usize = 100_000;

pub(super) struct Copier<'a, S: MovingService> {
    port: &'a CellPort<S>,
    moved: &'a CompanyMove,
    /// That of the service's own log comes first.
    partitions: Vec<(LogName, Cell)>,
    sources: Sources,
    /// Also those of earlier moves, from which a later move goes on.
    marks: Marks,
    /// The last recorded step, without its copies.
    step: MoveStep,
    unsaved_count: usize,
}

fn unreadable(error: LogError) -> Status {
    Status::unavailable(error_chain(&error))
}

impl<'a, S: MovingService> Copier<'a, S> {
    pub async fn open(
        port: &'a CellPort<S>,
        moved: &'a CompanyMove,
        stage: MoveStage,
    ) -> Result<Self, Status> {
        let (step, others) = port.moves(|it| (it.step(moved, stage), S::other_logs(it, moved)))?;
        let partitions: Vec<_> =
            S::SPEC.writes[..1].iter().chain(others).map(|it| (*it, moved.from)).collect();
        let (log, mut marks) =
            (&port.context().platform.log, Marks::from_bytes(&step.cursor).unwrap_or_default());
        for recovery in Box::pin(recoveries(log)).await.map_err(unreadable)? {
            marks.0.retain(|(name, cell), it| !recovery.outdates(*name, *cell, it.position, &it.fence));
        }
        let sources = Box::pin(Sources::open(log, &partitions, &marks)).await.map_err(unreadable)?;
        Ok(Self { port, moved, partitions, sources, marks, step, unsaved_count: 0 })
    }

    /// Whether the company has left the former cell, and all facts of the service's own log are copied.
    pub fn is_released(&self) -> bool {
        self.step.released_at >= self.moved.at
    }

    /// A company may get its first campaign while its move is planned.
    pub fn reads_all_logs(&self) -> Result<bool, Status> {
        Ok(self.port.moves(|it| S::other_logs(it, self.moved).len())? < self.partitions.len())
    }

    pub fn reads_other_logs(&self) -> bool {
        self.partitions.len() > 1
    }

    /// Copies up to the present ends. `progress` gets the number of unread records.
    pub async fn catch_up(&mut self, progress: &(dyn Fn(u64) + Sync)) -> Result<(), Status> {
        let mut ends = Vec::new();
        // The own log is measured last and read first: its facts tell which of the others are the company's.
        for (name, cell) in self.partitions.clone().into_iter().rev() {
            let end = self.port.context().platform.log.end(name, cell).await.map_err(unreadable)?;
            ends.extend(end.map(|end| ((name, cell), end)));
        }
        for (partition, end) in ends.iter().copied().rev() {
            while Box::pin(self.copy_batch(partition, end)).await? {
                let read = |partition| self.marks.0.get(partition).map_or(0, |it| it.position.0);
                progress(ends.iter().map(|(partition, end)| end.0.saturating_sub(read(partition))).sum());
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    pub async fn finish(mut self) -> Result<(), Status> {
        (self.step.stage, self.step.cursor) = (MoveStage::Finished, self.marks.to_bytes());
        self.record(Vec::new()).await
    }

    /// Returns whether more may follow.
    async fn copy_batch(&mut self, partition: (LogName, Cell), end: Position) -> Result<bool, Status> {
        let (mut batch, mut epochs) = (InputBatch::default(), Vec::new());
        while !batch.is_full()
            && let Some(input) = self.sources.next_to(partition, end).await.map_err(unreadable)?
        {
            batch.push(input);
            epochs.push(self.sources.epoch(partition, RECOVERY_LANE).unwrap_or(Epoch(0)));
        }
        self.unsaved_count += epochs.len();
        self.marks.0.extend(self.sources.marks().0);
        let (full, moved, mut released_at) = (batch.is_full(), self.moved, self.step.released_at);
        let copies = self.port.moves(|moves| {
            let (mut copies, mut seen) = (Vec::new(), BTreeSet::new());
            for mut record in
                batch.take().into_iter().zip(epochs).flat_map(|(input, epoch)| parts_of(input, epoch))
            {
                if let Some(
                    AnyFact::Threads(ThreadFact::MoveAdvanced { company_id, step, .. })
                    | AnyFact::Campaigns(CampaignFact::MoveAdvanced { company_id, step, .. }),
                ) = record.facts.first_mut().map(|it| &mut it.fact)
                {
                    if *company_id == moved.company_id {
                        if step.stage == MoveStage::Left {
                            released_at = released_at.max(step.moved_at);
                        }
                        copies.append(&mut step.records);
                    }
                } else {
                    record.facts.retain(|fact| S::selects(moves, moved, &mut seen, fact));
                    copies.push(record);
                }
            }
            copies.retain(|it| !it.facts.is_empty() && moves.lacks(&moved.company_id, it));
            copies
        })?;
        let (mut records, mut byte_count) = (Vec::new(), 0);
        for copy in copies {
            let len = copied_len(&copy);
            if byte_count > 0 && byte_count + len > STEP_BYTES_MAX {
                self.record(std::mem::take(&mut records)).await?;
                byte_count = 0;
            }
            byte_count += len;
            records.push(copy);
        }
        // Only the last step of a batch moves the cursor.
        if !records.is_empty()
            || released_at > self.step.released_at
            || self.unsaved_count >= UNSAVED_COUNT_MAX
        {
            (self.step.released_at, self.step.cursor, self.unsaved_count) =
                (released_at, self.marks.to_bytes(), 0);
            self.record(records).await?;
        }
        Ok(full)
    }

    async fn record(&mut self, records: Vec<CopiedRecord>) -> Result<(), Status> {
        let (company_id, step) = (self.moved.company_id.clone(), MoveStep { records, ..self.step.clone() });
        Ok(self.port.run(move |it| S::record(it, &company_id, step)).await?)
    }
}

/// A service's own record may be as large as the log allows, so each of its facts is a part. The folds of contacts need whole records.
fn parts_of(input: Input, recovery_epoch: Epoch) -> Vec<CopiedRecord> {
    fn any<F>(record: Delivered<F>, arm: fn(F) -> AnyFact) -> impl Iterator<Item = Recorded<AnyFact>> {
        record.outcome.facts.into_iter().map(move |it| Recorded { meta: it.meta, fact: arm(it.fact) })
    }
    let ((log, _, position), cell) = (input.origin(), input.cell());
    let parts: Vec<Vec<_>> = match input {
        Input::Threads(_, record) => any(record, AnyFact::Threads).map(|it| vec![it]).collect(),
        Input::Campaigns(_, record) => any(record, AnyFact::Campaigns).map(|it| vec![it]).collect(),
        Input::Contacts(_, record) => vec![any(record, AnyFact::Contacts).collect()],
        Input::Agents(_, record) => vec![any(record, AnyFact::Agents).collect()],
        _ => unreachable!("no move copies the facts of another log"),
    };
    let part =
        |(fact_number, facts)| CopiedRecord { log, cell, recovery_epoch, position, fact_number, facts };
    (0..).zip(parts).map(part).collect()
}
