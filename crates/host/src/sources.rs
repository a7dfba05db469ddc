//! Reads several partitions as one stream, and remembers how far it has read each.
//!
//! The order between partitions is undefined, and nothing may depend on it: a state consists of independent folds.

use std::collections::BTreeMap;

use futures::future::{BoxFuture, FutureExt, select_all};
use serde::{Deserialize, Serialize};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{
    AgentFact, AuditFact, BillingFact, ContactFact, Delivered, DirectoryFact, ReportFact, RoutingFact,
    ThreadFact,
};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_proto::convert::WireFact;
pub use trunkline_runtime_log::Mark;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{FenceState, LaneState, LogError, Pace, ReadFrom, SharedLog};

/// One record that counts, of any log.
#[derive(Debug, Clone, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "passed on one at a time")]
pub enum Input {
    Directory(Cell, Delivered<DirectoryFact>),
    Contacts(Cell, Delivered<ContactFact>),
    Routing(Cell, Delivered<RoutingFact>),
    Agents(Cell, Delivered<AgentFact>),
    Billing(Cell, Delivered<BillingFact>),
    Reports(Cell, Delivered<ReportFact>),
    Audit(Cell, Delivered<AuditFact>),
    Threads(Cell, Delivered<ThreadFact>),
    Campaigns(Cell, Delivered<CampaignFact>),
    Quality(Cell, Delivered<QualityFact>),
    Workforce(Cell, Delivered<WorkforceFact>),
}

/// Evaluates `$body` with the partition and the record of an [`Input`].
macro_rules! with_record {
    ($input:expr, |$partition:pat_param, $record:ident| $body:expr) => {
        with_record!($input, $partition, $record, $body, Directory Contacts Routing Agents Billing Reports Audit Threads Campaigns Quality Workforce)
    };
    ($input:expr, $partition:pat_param, $record:ident, $body:expr, $($log:ident)*) => {
        match $input {
            $(Input::$log(cell, $record) => {
                let $partition = (LogName::$log, *cell);
                $body
            })*
        }
    };
}

impl Input {
    /// The record's log, lane and position.
    pub(crate) fn origin(&self) -> (LogName, &str, Position) {
        with_record!(self, |(name, _), record| (name, record.lane.as_str(), record.position))
    }

    pub(crate) fn cell(&self) -> Cell {
        with_record!(self, |(_, cell), _record| cell)
    }
}

/// Records that are folded in one transaction.
#[derive(Default)]
pub(crate) struct InputBatch {
    inputs: Vec<Input>,
    fact_count: usize,
}

impl InputBatch {
    const RECORD_COUNT_MAX: usize = 512;
    /// The records of an import have hundreds of facts each.
    const FACT_COUNT_MAX: usize = 4_096;
    /// About so many copies fill a step of a move.
    const MOVE_STEP_FACT_COUNT: usize = 512;

    pub fn push(&mut self, input: Input) {
        self.fact_count += with_record!(&input, |_, record| record.outcome.facts.len());
        if let Input::Threads(_, record) = &input {
            let steps =
                record.outcome.facts.iter().filter(|it| matches!(it.fact, ThreadFact::MoveAdvanced { .. }));
            self.fact_count += steps.count() * Self::MOVE_STEP_FACT_COUNT;
        }
        if let Input::Campaigns(_, record) = &input {
            let row_count = |fact: &_| match fact {
                // A row of a call list is as large as a fact.
                CampaignFact::LeadsAdded { rows, .. } => rows.len(),
                CampaignFact::MoveAdvanced { .. } => Self::MOVE_STEP_FACT_COUNT,
                _ => 0,
            };
            self.fact_count += record.outcome.facts.iter().map(|it| row_count(&it.fact)).sum::<usize>();
        }
        self.inputs.push(input);
    }

    pub fn is_empty(&self) -> bool {
        self.inputs.is_empty()
    }

    pub fn is_full(&self) -> bool {
        self.inputs.len() >= Self::RECORD_COUNT_MAX || self.fact_count >= Self::FACT_COUNT_MAX
    }

    pub fn take(&mut self) -> Vec<Input> {
        std::mem::take(self).inputs
    }
}

/// How far every partition was read. Saved in one step with the state that was folded up to there.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Marks(pub BTreeMap<(LogName, Cell), Mark>);

/// The saved form of one mark.
#[derive(Serialize, Deserialize)]
struct SavedMark {
    log: String,
    cell: u32,
    position: u64,
    /// Lane, epoch, sequence.
    lanes: Vec<(String, u64, u64)>,
}

impl Marks {
    /// The saved form, JSON.
    pub fn to_bytes(&self) -> Vec<u8> {
        let saved: Vec<SavedMark> = self
            .0
            .iter()
            .map(|((log, cell), mark)| SavedMark {
                log: log.as_str().to_owned(),
                cell: cell.0,
                position: mark.position.0,
                lanes: mark
                    .fence
                    .lanes()
                    .map(|(l, state)| (l.to_owned(), state.epoch.0, state.sequence))
                    .collect(),
            })
            .collect();
        serde_json::to_vec(&saved).expect("texts and whole numbers are always JSON")
    }

    /// A reader of one partition that resumes after its mark, or starts at the beginning without one.
    pub async fn reader<F: WireFact>(&self, log: &SharedLog, cell: Cell) -> Result<FactReader<F>, LogError> {
        match self.0.get(&(F::LOG, cell)) {
            Some(mark) => FactReader::open_at(log, cell, mark.position, mark.fence.clone()).await,
            None => FactReader::open(log, cell, ReadFrom::Start).await,
        }
    }

    /// Reads the saved form; `None` when it is not one.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let saved: Vec<SavedMark> = serde_json::from_slice(bytes).ok()?;
        let mut marks = BTreeMap::new();
        for mark in saved {
            let lanes = mark
                .lanes
                .into_iter()
                .map(|(lane, epoch, sequence)| (lane, LaneState { epoch: Epoch(epoch), sequence }));
            marks.insert(
                (LogName::parse(&mark.log)?, Cell(mark.cell)),
                Mark { position: Position(mark.position), fence: FenceState::from_lanes(lanes) },
            );
        }
        Some(Self(marks))
    }
}

/// Readers of several partitions, polled fairly: after a record of one, the others are polled first.
pub struct Sources {
    readers: Vec<Reader>,
    log: SharedLog,
}

enum Reader {
    Directory(Cell, FactReader<DirectoryFact>),
    Contacts(Cell, FactReader<ContactFact>),
    Routing(Cell, FactReader<RoutingFact>),
    Agents(Cell, FactReader<AgentFact>),
    Billing(Cell, FactReader<BillingFact>),
    Reports(Cell, FactReader<ReportFact>),
    Audit(Cell, FactReader<AuditFact>),
    Threads(Cell, FactReader<ThreadFact>),
    Campaigns(Cell, FactReader<CampaignFact>),
    Quality(Cell, FactReader<QualityFact>),
    Workforce(Cell, FactReader<WorkforceFact>),
}

impl Sources {
    /// Opens a reader for every partition in `of`, after its mark in `from`, or at the start where it has none.
    ///
    /// # Errors
    /// When a partition does not exist, is damaged, or no longer has what follows its mark.
    pub async fn open(log: &SharedLog, of: &[(LogName, Cell)], from: &Marks) -> Result<Self, LogError> {
        let mut readers = Vec::with_capacity(of.len());
        for (name, cell) in of {
            readers.push(match name {
                LogName::Directory => Reader::Directory(*cell, from.reader(log, *cell).await?),
                LogName::Contacts => Reader::Contacts(*cell, from.reader(log, *cell).await?),
                LogName::Routing => Reader::Routing(*cell, from.reader(log, *cell).await?),
                LogName::Agents => Reader::Agents(*cell, from.reader(log, *cell).await?),
                LogName::Billing => Reader::Billing(*cell, from.reader(log, *cell).await?),
                LogName::Reports => Reader::Reports(*cell, from.reader(log, *cell).await?),
                LogName::Audit => Reader::Audit(*cell, from.reader(log, *cell).await?),
                LogName::Threads => Reader::Threads(*cell, from.reader(log, *cell).await?),
                LogName::Campaigns => Reader::Campaigns(*cell, from.reader(log, *cell).await?),
                LogName::Quality => Reader::Quality(*cell, from.reader(log, *cell).await?),
                LogName::Workforce => Reader::Workforce(*cell, from.reader(log, *cell).await?),
            });
        }
        Ok(Self { readers, log: log.clone() })
    }

    /// Every partition of `logs`: of the directory log the one it has, of the others every cell.
    pub fn all_cells(log: &SharedLog, logs: &[LogName]) -> Vec<(LogName, Cell)> {
        let cells = |name: &LogName| if *name == LogName::Directory { 1 } else { log.cell_count() };
        logs.iter().flat_map(|name| (0..cells(name)).map(|cell| (*name, Cell(cell)))).collect()
    }

    /// The next record of any of them; waits while all are at their ends. Cancel-safe.
    ///
    /// # Errors
    /// The error of the partition that failed; later calls return it again.
    pub async fn next(&mut self) -> Result<Input, LogError> {
        let waiting: Vec<_> = self.readers.iter_mut().map(Reader::next).collect();
        if waiting.is_empty() {
            return std::future::pending().await;
        }
        let (heard, place, others) = select_all(waiting).await;
        drop(others);
        // The reader that delivered moves to the end, so that a busy partition cannot starve the others.
        let spoke = self.readers.remove(place);
        self.readers.push(spoke);
        heard
    }

    /// Adds the records that have arrived, without waiting, until `batch` is full.
    pub(crate) fn take_ready(&mut self, batch: &mut InputBatch) -> Result<(), LogError> {
        for reader in &mut self.readers {
            while !batch.is_full()
                && let Some(input) = reader.next().now_or_never()
            {
                batch.push(input?);
            }
        }
        Ok(())
    }

    /// Folds everything up to the ends as they are now.
    pub async fn catch_up(&mut self, mut fold: impl FnMut(Input)) -> Result<(), LogError> {
        for place in 0..self.readers.len() {
            self.catch_up_one(place, None, &mut fold).await?;
        }
        Ok(())
    }

    /// Folds one partition, by its place in the list, up to its end as it is now, and not beyond `until`.
    pub(crate) async fn catch_up_one(
        &mut self,
        place: usize,
        until: Option<Position>,
        fold: &mut impl FnMut(Input),
    ) -> Result<(), LogError> {
        let reader = &mut self.readers[place];
        let (name, cell) = reader.partition();
        let Some(end) = self.log.end(name, cell).await? else { return Ok(()) };
        while let Some(input) = reader.next_to(until.map_or(end, |until| until.min(end))).await? {
            fold(input);
        }
        Ok(())
    }

    /// The next record of a partition up to and including `end`; `None` when that was read. Cancel-safe.
    pub(crate) async fn next_to(
        &mut self,
        partition: (LogName, Cell),
        end: Position,
    ) -> Result<Option<Input>, LogError> {
        match self.readers.iter_mut().find(|it| it.partition() == partition) {
            Some(reader) => reader.next_to(end).await,
            None => Ok(None),
        }
    }

    /// The newest epoch of a lane in a partition, as far as that is read.
    pub(crate) fn epoch(&self, partition: (LogName, Cell), lane: &str) -> Option<Epoch> {
        self.readers.iter().find(|it| it.partition() == partition)?.epoch(lane)
    }

    /// Sets how soon the readers see new records.
    pub fn pace(&mut self, pace: Pace) {
        self.readers.iter_mut().for_each(|reader| reader.pace(pace));
    }

    /// How far each was read, records that do not count included.
    pub fn marks(&self) -> Marks {
        Marks(self.readers.iter().filter_map(|reader| Some((reader.partition(), reader.mark()?))).collect())
    }
}

/// Expands to one match arm per log, each with the same expression.
macro_rules! each {
    ($reader:expr, $names:tt => $body:expr) => {
        each!($reader, $names => $body; Directory Contacts Routing Agents Billing Reports Audit Threads Campaigns Quality Workforce)
    };
    ($reader:expr, ($cell:ident, $of:ident, $input:ident) => $body:expr; $($log:ident)*) => {
        match $reader {
            $(Reader::$log($cell, $of) => {
                let $input = Input::$log;
                $body
            })*
        }
    };
}

impl Reader {
    fn next(&mut self) -> BoxFuture<'_, Result<Input, LogError>> {
        each!(self, (cell, of, input) => async move { Ok(input(*cell, of.next().await?)) }.boxed())
    }

    fn next_to(&mut self, end: Position) -> BoxFuture<'_, Result<Option<Input>, LogError>> {
        each!(self, (cell, of, input) => async move { Ok(of.next_to(end).await?.map(|it| input(*cell, it))) }.boxed())
    }

    fn pace(&mut self, pace: Pace) {
        each!(self, (_cell, of, _input) => of.pace(pace));
    }

    fn partition(&self) -> (LogName, Cell) {
        fn log_of<F: WireFact>(_: &FactReader<F>) -> LogName {
            F::LOG
        }
        each!(self, (cell, of, _input) => (log_of(of), *cell))
    }

    fn epoch(&self, lane: &str) -> Option<Epoch> {
        each!(self, (_cell, of, _input) => Some(of.fence().lane(lane)?.epoch))
    }

    fn mark(&self) -> Option<Mark> {
        each!(self, (_cell, of, _input) => {
            Some(Mark { position: of.position()?, fence: of.fence().clone() })
        })
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{self, FactRecorder};

    use super::*;

    #[test]
    fn a_batch_is_full_with_few_records_of_many_facts() {
        let records_until_full = |fact_count: usize| {
            let outcome = FactRecorder::default().outcome(0, vec![samples::call("a").arrived(); fact_count]);
            let (mut batch, record) =
                (InputBatch::default(), Delivered { position: Position(0), lane: String::new(), outcome });
            while !batch.is_full() {
                batch.push(Input::Contacts(Cell(0), record.clone()));
            }
            (batch.take().len(), batch.is_full())
        };
        assert_eq!([1, 800].map(records_until_full), [(512, false), (6, false)]);
    }
}
