//! A standby: folds everything that an owner must know at the start of its tenure, while another process owns the cell.
//!
//! The router's state consists of independent folds, so the standby folds each log as it arrives. The contacts log is
//! the exception, because the meaning of a contact's fact depends on routing's own log before it. The standby keeps the
//! records of the contacts log until the own log says that an owner consumed them. Those that are left at a take-over
//! are the ones to decide on.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_model::facts::{ContactFact, Delivered, RoutingFact};
use trunkline_model::kernel::{Engine, restored, saved};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_routing_rules::{Input, Router};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_host::owner::Standby;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::shared_directory::{DirectoryReader, SharedDirectory};
use trunkline_runtime_host::snapshots;
use trunkline_runtime_host::sources::{Input as Source, Mark, Marks, Sources};
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{LogError, Pace, SharedLog};

use crate::recovered::{RecoveredRouter, agents_partitions, input_of};
use crate::trace::Traces;

/// Records of the contacts log that a standby buffers for its takeover. At this limit it stops reading the contacts log until the
/// routing log shows some as consumed: a paused reader costs nothing, and resumes where it stopped. An active owner records its
/// consumed position at least every 1,024 records, so the limit is reached only when the cell has no owner.
const BACKLOG_MAX: usize = 16_384;
/// The backlog is also full with so many facts for each record of its limit. A record of an import has hundreds.
const FACTS_PER_RECORD: usize = 4;

/// A cell's logs, folded without deciding anything.
pub(crate) struct WarmStandby {
    clock: Clock,
    telemetry: Telemetry,
    log: SharedLog,
    cell: Cell,
    own: FactReader<RoutingFact>,
    feeds: Feeds,
    state: Folded,
    last: LastTakeOver,
}

/// The snapshot that this process took when it last took a cell over. An owner's router cannot become a standby again, because it
/// may have decisions that the log lacks. So the next standby starts here, also in a cluster without an archive. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct LastTakeOver(Arc<Mutex<Option<MemorySnapshot>>>);

struct MemorySnapshot {
    state: Vec<u8>,
    marks: Marks,
    backlog: VecDeque<Delivered<ContactFact>>,
}

impl LastTakeOver {
    /// The snapshot's content, unless the archive's snapshot with these marks is newer.
    fn unless_older(
        &self,
        cell: Cell,
        archived: &Marks,
    ) -> Option<(RecoveredRouter, Marks, VecDeque<Delivered<ContactFact>>)> {
        let own = |marks: &Marks| marks.0.get(&(LogName::Routing, cell)).map(|mark| mark.position);
        let last = self.0.lock();
        let last = last.as_ref().filter(|it| own(&it.marks) > own(archived))?;
        Some((restored(&last.state)?, last.marks.clone(), last.backlog.clone()))
    }
}

/// The state with which a new owner starts.
pub(crate) struct TakenOver {
    pub router: Router,
    pub traces: Traces,
    /// The buffered records that no owner has consumed yet.
    pub backlog: VecDeque<Input>,
    /// The readers for further records.
    pub feeds: Feeds,
    /// The end of the contacts log when the new owner's fence became durable.
    pub contacts_end: Option<Position>,
}

struct Folded {
    cell: Cell,
    known: RecoveredRouter,
    backlog: VecDeque<Delivered<ContactFact>>,
    backlog_fact_count: usize,
    backlog_max: usize,
}

/// The logs that a router takes in, other than its own.
pub(crate) struct Feeds {
    contacts: FactReader<ContactFact>,
    agents: Sources,
    directory: DirectoryReader,
}

impl WarmStandby {
    /// Opens the logs, from a snapshot if there is one, and folds them to their current end.
    ///
    /// # Errors
    /// When one cannot be read.
    pub(crate) async fn begin(
        platform: &Platform,
        directory: &SharedDirectory,
        cell: Cell,
        last: LastTakeOver,
    ) -> Result<Self, LogError> {
        let begun = Self::keeping(platform, directory, cell, last.clone(), BACKLOG_MAX).await;
        if let Err(LogError::NoSuchPosition { .. } | LogError::Gone { .. } | LogError::Gap { .. }) = begun {
            // The snapshot does not fit the log any more.
            *last.0.lock() = None;
        }
        begun
    }

    /// As [`WarmStandby::begin`], with a limit on the buffered records of the contacts log.
    pub(crate) async fn keeping(
        platform: &Platform,
        directory: &SharedDirectory,
        cell: Cell,
        last: LastTakeOver,
        backlog_max: usize,
    ) -> Result<Self, LogError> {
        let log = &platform.log;
        let directory = directory.reader(log).await?;
        let agents: Vec<_> = agents_partitions(cell).collect();
        let (known, marks) = snapshots::begin::<RecoveredRouter>(log, cell).await;
        let (known, marks, backlog) =
            last.unless_older(cell, &marks).unwrap_or((known, marks, VecDeque::new()));
        let backlog_fact_count = backlog.iter().map(|it| it.outcome.facts.len()).sum();
        let mut warm = Self {
            clock: platform.clock.clone(),
            telemetry: platform.telemetry.clone(),
            log: log.clone(),
            cell,
            own: marks.reader(log, cell).await?,
            feeds: Feeds {
                contacts: marks.reader(log, cell).await?,
                agents: Sources::open(log, &agents, &marks).await?,
                directory,
            },
            state: Folded { cell, known, backlog, backlog_fact_count, backlog_max },
            last,
        };
        let Self { clock, own, state, .. } = &mut warm;
        own.fold_to_end(|record| state.own(clock, record)).await?;
        warm.catch_up_feeds().await?;
        warm.pace(Pace::Unhurried);
        Ok(warm)
    }

    /// Turns the standby into the initial state of the owner whose fence record is at `fence`. Routing's log is folded up to the
    /// fence, and the other logs to their end when the fence became durable.
    ///
    /// # Errors
    /// When a log cannot be read, or a newer owner has begun.
    pub(crate) async fn take_over(
        mut self,
        writer: &FactWriter<RoutingFact>,
        fence: Position,
    ) -> Result<TakenOver, LogError> {
        // From here on, read latency delays waiting callers.
        self.pace(Pace::Prompt);
        let Self { clock, own, state, .. } = &mut self;
        own.catch_up(writer, fence, |record| state.own(clock, record)).await?;
        let contacts_end = self.catch_up_feeds().await?;
        *self.last.0.lock() = Some(self.snapshot());
        let Self { telemetry, feeds, state: Folded { known, backlog, .. }, .. } = self;
        Ok(TakenOver {
            router: known.router,
            traces: Traces::going_on(&telemetry, known.contexts),
            backlog: backlog.into_iter().map(contacts).collect(),
            feeds,
            contacts_end,
        })
    }

    fn snapshot(&self) -> MemorySnapshot {
        let mut marks = self.feeds.agents.marks();
        let (own, contacts) = (&self.own, &self.feeds.contacts);
        let read = [
            (LogName::Routing, own.position(), own.fence()),
            (LogName::Contacts, contacts.position(), contacts.fence()),
        ];
        for (log, position, fence) in read {
            marks
                .0
                .extend(position.map(|position| ((log, self.cell), Mark { position, fence: fence.clone() })));
        }
        MemorySnapshot { state: saved(&self.state.known), marks, backlog: self.state.backlog.clone() }
    }

    fn pace(&mut self, pace: Pace) {
        self.own.pace(pace);
        self.feeds.contacts.pace(pace);
        self.feeds.agents.pace(pace);
    }

    /// How many records of the contacts log are buffered.
    #[cfg(test)]
    pub(crate) fn backlog_len(&self) -> usize {
        self.state.backlog.len()
    }

    #[cfg(test)]
    pub(crate) fn router(&self) -> &Router {
        &self.state.known.router
    }

    /// Reads all logs but routing's own to their current end, the contacts log only as far as the buffer allows. Returns the end
    /// of the contacts log.
    async fn catch_up_feeds(&mut self) -> Result<Option<Position>, LogError> {
        let Self { clock, feeds, state, .. } = self;
        feeds.agents.catch_up(|source| state.other(clock, source)).await?;
        feeds.directory.catch_up().await?;
        state.directory(clock, &feeds.directory);
        let contacts_end = self.log.end(LogName::Contacts, self.cell).await?;
        if let Some(end) = contacts_end {
            while state.room()
                && let Some(delivered) = feeds.contacts.next_to(end).await?
            {
                state.keep(delivered);
            }
        }
        Ok(contacts_end)
    }
}

impl Standby for WarmStandby {
    type Error = LogError;

    async fn step(&mut self) -> Result<(), LogError> {
        let Self { clock, own, feeds, state, .. } = self;
        let room = state.room();
        // Not biased, so that no log starves the others.
        tokio::select! {
            record = own.next() => state.own(clock, record?),
            source = feeds.agents.next() => state.other(clock, source?),
            changed = feeds.directory.changed() => changed.map(|()| state.directory(clock, &feeds.directory))?,
            delivered = feeds.contacts.next(), if room => state.keep(delivered?),
        }
        Ok(())
    }
}

impl Folded {
    fn own(&mut self, clock: &Clock, record: Delivered<RoutingFact>) {
        self.known.own(clock.now(), record.outcome);
        let consumed = self.consumed();
        while let Some(passed) = self.backlog.front().filter(|it| Some(it.position) <= consumed) {
            self.backlog_fact_count -= passed.outcome.facts.len();
            self.backlog.pop_front();
        }
    }

    fn other(&mut self, clock: &Clock, source: Source) {
        self.known.other(clock.now(), source);
    }

    fn directory(&mut self, clock: &Clock, reader: &DirectoryReader) {
        if let Some(input) = directory_input(reader) {
            self.known.router.handle(clock.now(), input);
        }
    }

    fn keep(&mut self, delivered: Delivered<ContactFact>) {
        if Some(delivered.position) > self.consumed() {
            self.backlog_fact_count += delivered.outcome.facts.len();
            self.backlog.push_back(delivered);
        }
    }

    fn room(&self) -> bool {
        self.backlog.len() < self.backlog_max && self.backlog_fact_count < self.backlog_max * FACTS_PER_RECORD
    }

    fn consumed(&self) -> Option<Position> {
        self.known.consumed(self.cell)
    }
}

impl Feeds {
    /// The next record of any; waits while all are at their ends. Cancel-safe.
    ///
    /// # Errors
    /// When one cannot be read.
    pub(crate) async fn next(&mut self) -> Result<Input, LogError> {
        loop {
            // Not biased, so that no log starves the others.
            tokio::select! {
                delivered = self.contacts.next() => return Ok(contacts(delivered?)),
                source = self.agents.next() => if let Some(input) = input_of(source?) {
                    return Ok(input);
                },
                changed = self.directory.changed() => {
                    changed?;
                    if let Some(input) = directory_input(&self.directory) {
                        return Ok(input);
                    }
                }
            }
        }
    }

    /// The next record of the contacts log up to and including `end`; `None` when that was read. Cancel-safe.
    ///
    /// # Errors
    /// When it cannot be read.
    pub(crate) async fn next_contacts_to(&mut self, end: Position) -> Result<Option<Input>, LogError> {
        Ok(self.contacts.next_to(end).await?.map(contacts))
    }
}

fn directory_input(reader: &DirectoryReader) -> Option<Input> {
    Some(Input::Directory { position: reader.position()?, directory: Arc::clone(reader.state()) })
}

fn contacts(it: Delivered<ContactFact>) -> Input {
    Input::Contacts { position: it.position, outcome: it.outcome }
}
