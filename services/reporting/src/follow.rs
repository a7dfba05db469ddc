//! Follows a partition: reads, folds, and reports when it has caught up.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, LogFact, Outcome, Recorded, RoutingFact};
use trunkline_model::vocabulary::{Cell, Position};
use trunkline_reporting_rules::INTERVAL;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime::telemetry::names::{self, attribute, span};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, SharedLog};

use crate::book::{Folded, Partition, ReportState};
use crate::catch_up::CatchUp;

/// The pause before a partition that could not be read is read again.
const AGAIN_AFTER: Duration = Duration::from_secs(5);

/// How long the sign-in of a moved agent waits for the agent's earlier facts.
const FORMER_CELL_TIME_MAX: Duration = Duration::from_secs(60);
/// How often a partition that waits for another one checks on it.
const CHECK_EVERY: Duration = Duration::from_millis(5);

/// The book, shared by the folds and the RPCs. Held for the time of one record or one answer.
#[derive(Clone, Default)]
pub struct SharedBook(Arc<FollowedState>);

#[derive(Default)]
struct FollowedState {
    book: Mutex<ReportState>,
    /// Locked before the book.
    writer: Mutex<()>,
    /// The progress of its folds.
    folds: Mutex<Option<CatchUp>>,
    /// A fold waits for a checkpoint.
    wanted: Notify,
    /// A checkpoint was written, or could not be.
    written: Notify,
}

/// How well a book can answer.
pub enum Freshness {
    Current,
    /// It is catching up, or cannot read a log, and answers as of an earlier moment.
    Stale,
    /// Its store has never caught up. With its progress, if the process waits for it to become ready.
    Incomplete(Option<String>),
}

impl SharedBook {
    pub fn new(book: ReportState) -> Self {
        Self(Arc::new(FollowedState { book: Mutex::new(book), ..FollowedState::default() }))
    }

    /// Locks the book. A panic under the lock has already stopped the process's task group.
    pub fn lock(&self) -> MutexGuard<'_, ReportState> {
        self.0.book.lock()
    }

    /// Notes that folds begin.
    pub fn follow(&self, catch_up: &CatchUp) {
        self.lock().follow(catch_up.partitions().iter().copied());
        *self.0.folds.lock() = Some(catch_up.clone());
    }

    pub fn freshness(&self) -> Freshness {
        if self.is_current() {
            Freshness::Current
        } else if self.lock().incomplete {
            Freshness::Incomplete(
                self.0.folds.lock().as_ref().filter(|it| !it.is_beside()).and_then(CatchUp::progress),
            )
        } else {
            Freshness::Stale
        }
    }

    /// Does not wait for the book's lock.
    pub fn is_current(&self) -> bool {
        self.0.folds.lock().as_ref().is_some_and(|it| it.progress().is_none() && !it.any_stopped())
    }

    /// Excludes checkpoints and the switch to another store. Taken on the blocking thread that does the work, because that thread
    /// goes on when its future is dropped.
    pub fn writer(&self) -> MutexGuard<'_, ()> {
        self.0.writer.lock()
    }

    /// Resolves when a fold waits for a checkpoint. Cancel-safe.
    pub async fn checkpoint_wanted(&self) {
        self.0.wanted.notified().await;
    }

    /// Wakes the waiting folds after a checkpoint, successful or not.
    pub fn checkpoint_over(&self) {
        self.0.written.notify_waiters();
    }

    /// Waits for a checkpoint when the book has reached its limit of booked time or changed contacts.
    async fn room(&self) {
        let mut written = std::pin::pin!(self.0.written.notified());
        written.as_mut().enable();
        if self.lock().is_full() {
            self.0.wanted.notify_one();
            written.await;
        }
    }
}

/// Folds one partition from the book's watermark on, until the log closes. After a failure it tries again. Cancel by dropping.
pub async fn follow<F: Folded + Traced>(
    log: SharedLog,
    cell: Cell,
    book: SharedBook,
    catch_up: CatchUp,
    telemetry: Telemetry,
) {
    let partition = (F::LOG, cell);
    let mut told = None;
    while let Err(error) = read::<F>(&log, cell, &book, &catch_up, &telemetry).await {
        if let LogError::Closed { .. } = error {
            return;
        }
        if told.as_ref() != Some(&error) {
            tracing::error!(log = %F::LOG, %cell, %error, "partition cannot be read; trying again");
        }
        book.lock().caught_up(partition);
        catch_up.stopped(partition, &error);
        told = Some(error);
        tokio::time::sleep(AGAIN_AFTER).await;
    }
}

async fn read<F: Folded + Traced>(
    log: &SharedLog,
    cell: Cell,
    book: &SharedBook,
    catch_up: &CatchUp,
    telemetry: &Telemetry,
) -> Result<(), LogError> {
    let partition = (F::LOG, cell);
    let saved = book.lock().watermarks.get(&partition).map(|it| (it.position, it.fence.clone()));
    let mut reader = match saved {
        Some((position, fence)) => FactReader::<F>::open_at(log, cell, position, fence).await?,
        None => FactReader::<F>::open(log, cell, ReadFrom::Start).await?,
    };
    let folded =
        telemetry.counter(names::FACTS_FOLDED, &[("service", "reporting"), ("log", F::LOG.as_str())]);
    let cell_name = cell.to_string();
    let at = telemetry.gauge(
        names::FOLD_POSITION,
        &[("service", "reporting"), ("log", F::LOG.as_str()), ("cell", &cell_name)],
    );
    let reached = |position: Position| at.set(i64::try_from(position.0).unwrap_or(i64::MAX));
    if let Some(end) = log.end(F::LOG, cell).await? {
        catch_up.sets_out(partition, reader.position(), end);
        while let Some(delivered) = reader.next_to(end).await? {
            if catch_up.has_several_cells() && F::is_early(&book.lock(), &delivered.outcome) {
                // The other partitions wait for the slowest one, so this one tells them how far to read.
                let at = delivered.outcome.facts.iter().map(|event| event.meta.occurred_at).max();
                catch_up.advanced(partition, delivered.position, at.unwrap_or_default(), 0).await;
                await_former_cell(book, catch_up, &delivered.outcome).await;
            }
            book.lock().take(cell, &delivered, reader.fence());
            reached(delivered.position);
            folded.add(delivered.outcome.facts.len() as u64);
            let at = delivered.outcome.facts.iter().map(|event| event.meta.occurred_at).max();
            if let Some(at) = at {
                let fact_count = delivered.outcome.facts.len();
                catch_up.advanced(partition, delivered.position, at, fact_count).await;
            }
            book.room().await;
            await_other_half(book, catch_up, partition).await;
        }
    }
    book.lock().read_to_end(partition);
    catch_up.caught_up(partition);
    // Reports can tolerate half a second of lag.
    reader.pace(Pace::Background);
    loop {
        let delivered = reader.next().await?;
        if catch_up.has_several_cells() && F::is_early(&book.lock(), &delivered.outcome) {
            catch_up.done().await;
            await_former_cell(book, catch_up, &delivered.outcome).await;
        }
        let mut book = book.lock();
        book.take(cell, &delivered, reader.fence());
        reached(delivered.position);
        for event in &delivered.outcome.facts {
            F::tell(telemetry, &book, event);
        }
        folded.add(delivered.outcome.facts.len() as u64);
    }
}

/// For a store of several cells. Waits until the facts that precede a moved agent's sign-in are folded from the former cell: a timesheet drops facts that come
/// out of order. If every partition can be read and they do not come, the log has lost them.
async fn await_former_cell<F: Folded>(book: &SharedBook, catch_up: &CatchUp, outcome: &Outcome<F>) {
    let began = Instant::now();
    while F::is_early(&book.lock(), outcome) {
        if began.elapsed() > FORMER_CELL_TIME_MAX && !catch_up.any_stopped() {
            tracing::warn!("an agent's earlier facts are in no cell: the timesheet goes on without them");
            return;
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// Waits while the other log of the cell lacks too much of this one's work. Time does not tell that for an import, whose facts
/// are older than those before them.
async fn await_other_half(book: &SharedBook, catch_up: &CatchUp, partition: Partition) {
    let Some(other) = book.lock().waits_for(partition) else { return };
    catch_up.hurry(other, true);
    while book.lock().waits_for(partition).is_some() {
        tokio::time::sleep(CHECK_EVERY).await;
    }
    catch_up.hurry(other, false);
}

/// The spans of a fact that was folded live. A rebuild emits none.
pub trait Traced: LogFact {
    /// Traces what reporting did with the fact.
    fn tell(_: &Telemetry, _: &ReportState, _: &Recorded<Self>) {}
}

impl Traced for AgentFact {}
impl Traced for RoutingFact {}
impl Traced for BillingFact {}

impl Traced for ContactFact {
    /// A contact that ended is counted in the cells its visits began in.
    fn tell(telemetry: &Telemetry, book: &ReportState, event: &Recorded<Self>) {
        let ContactFact::ContactEnded { contact_id, .. } = &event.fact else { return };
        let visits = book.reporting.contacts.get(contact_id).map(|it| it.history.queues.as_slice());
        for visit in visits.unwrap_or_default() {
            let span = telemetry.span(span::REPORT_CELL, &event.meta.traceparent);
            span.set(attribute::CONTACT_ID, contact_id.as_str());
            span.set(attribute::QUEUE_ID, visit.queue_id.as_str());
            span.set_number(attribute::CELL_START, visit.entered_at.floor_to(INTERVAL).0);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use trunkline_model::facts::ReleaseOutcome;
    use trunkline_model::samples::{self, FactRecorder, id, signed_in, signed_out};
    use trunkline_model::vocabulary::{AgentId, ContactEndCause, Epoch, LogName, Timestamp};
    use trunkline_runtime::health::Health;
    use trunkline_runtime_log::facts::FactWriter;
    use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};

    use super::*;
    use crate::book::CHANGED_COUNT_MAX;
    use crate::hosting::store_now;
    use crate::store::Store;
    use trunkline_work::BACKLOG_MAX;

    #[tokio::test]
    async fn the_contacts_log_waits_while_the_agents_log_lacks_too_much_of_its_work() {
        const RECORD_LEN: usize = 100;
        const CALL_COUNT: usize = BACKLOG_MAX + 3 * RECORD_LEN;
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", 1)).unwrap();
        let (log, mut pen): (SharedLog, _) = (Arc::new(log), FactRecorder::default());
        let (mut media, _) = FactWriter::<ContactFact>::open(&log, Cell(0), "media", Epoch(1)).await.unwrap();
        let (mut state, _) = FactWriter::<AgentFact>::open(&log, Cell(0), "agents", Epoch(1)).await.unwrap();
        let calls: Vec<_> = (0..CALL_COUNT).map(|it| samples::call(&format!("c{it}"))).collect();
        for calls in calls.chunks(RECORD_LEN) {
            let facts = calls
                .iter()
                .flat_map(|it| [it.arrived(), it.connected(), it.ended(ContactEndCause::Completed)]);
            media.append(&pen.outcome(0, facts)).unwrap().await.unwrap();
            let facts = calls
                .iter()
                .flat_map(|it| [it.reserved(), it.accepted(), it.released(ReleaseOutcome::Completed)]);
            state.append(&pen.outcome(0, facts)).unwrap().await.unwrap();
        }

        let [contacts, agents] = [LogName::Contacts, LogName::Agents].map(|it| (it, Cell(0)));
        let book = SharedBook::default();
        book.lock().follow([contacts, agents]);
        let catch_up = CatchUp::new(Health::new().component("reporting"), [contacts, agents]);
        // Time holds no import back, because its facts are older than those before them.
        catch_up.hurry(contacts, true);
        let first = tokio::spawn(follow::<ContactFact>(
            log.clone(),
            Cell(0),
            book.clone(),
            catch_up.clone(),
            Telemetry::off(),
        ));
        // A partition that is this far ahead goes on only when the other one waits for it, or has caught up.
        catch_up.advanced(agents, Position(0), Timestamp(86_400_000), 0).await;
        assert_eq!(book.lock().reporting.contacts.len(), BACKLOG_MAX + RECORD_LEN);

        let second =
            tokio::spawn(follow::<AgentFact>(log, Cell(0), book.clone(), catch_up.clone(), Telemetry::off()));
        catch_up.done().await;
        [first, second].iter().for_each(tokio::task::JoinHandle::abort);
        let work = &book.lock().reporting.agents;
        assert_eq!((work.work.contacts().count(), work.fold.contacts().len()), (CALL_COUNT, 0));
    }

    #[tokio::test]
    async fn a_store_that_has_never_caught_up_answers_neither_in_an_outage_nor_after_a_restart() {
        let (dir, all) = (tempfile::tempdir().unwrap(), crate::folds::partitions(Cell(0)));
        let outcome = samples::record(0, 0, [signed_in(&id("agt_a"))]);
        let record =
            trunkline_model::facts::Delivered { position: Position(0), lane: String::new(), outcome };
        for (readable, incomplete) in [(false, true), (false, true), (true, false), (false, false)] {
            let (store, book) = Store::open(&dir.path().join("store.redb")).unwrap();
            let (book, catch_up) =
                (SharedBook::new(book), CatchUp::new(Health::new().component("reporting"), all));
            book.follow(&catch_up);
            book.lock().take(Cell(0), &record, &trunkline_runtime_log::FenceState::new());
            for (log, cell) in all {
                if readable {
                    book.lock().read_to_end((log, cell));
                }
                book.lock().caught_up((log, cell));
                catch_up.stopped((log, cell), &LogError::Closed { log, cell });
            }
            assert_eq!(matches!(book.freshness(), Freshness::Incomplete(_)), incomplete);
            store_now(&book).await.unwrap();
            store.file.close();
        }
    }

    #[test]
    fn a_large_record_counts_as_several_towards_the_next_copy() {
        for (fact_count, record_count) in [(1, 1), (500, 50)] {
            let outcome =
                samples::record(0, 0, (0..fact_count).map(|it| signed_in(&id(&format!("agt_{it}")))));
            let record =
                trunkline_model::facts::Delivered { position: Position(0), lane: String::new(), outcome };
            let mut book = crate::book::ReportState::default();
            book.take(Cell(0), &record, &trunkline_runtime_log::FenceState::new());
            assert_eq!(book.record_count(), record_count);
        }
    }

    #[tokio::test]
    async fn a_log_that_is_only_indexed_waits_for_a_checkpoint_too() {
        const RECORD_LEN: usize = 500;
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", 1)).unwrap();
        let (log, mut pen): (SharedLog, _) = (Arc::new(log), FactRecorder::default());
        let (mut writer, _) = FactWriter::open(&log, Cell(0), "routing", Epoch(1)).await.unwrap();
        for first in (0..=CHANGED_COUNT_MAX).step_by(RECORD_LEN) {
            let facts = (first..first + RECORD_LEN).map(|it| samples::call(&format!("c{it}")).queued());
            writer.append(&pen.outcome(0, facts)).unwrap().await.unwrap();
        }

        let (_store, book) = Store::open(&dir.path().join("store.redb")).unwrap();
        let book = SharedBook::new(book);
        let catch_up = CatchUp::new(Health::new().component("reporting"), [(LogName::Routing, Cell(0))]);
        let fold = follow::<RoutingFact>(log, Cell(0), book.clone(), catch_up.clone(), Telemetry::off());
        let fold = tokio::spawn(fold);
        tokio::select! {
            () = book.checkpoint_wanted() => {}
            () = catch_up.done() => {}
        }
        assert_eq!(book.lock().stories.len(), CHANGED_COUNT_MAX);

        store_now(&book).await.unwrap();
        catch_up.done().await;
        fold.abort();
        assert_eq!(book.lock().stories.len(), CHANGED_COUNT_MAX + RECORD_LEN);
    }

    /// Agents of a year ago have booked 90,000 quarter-hours, which are read within a moment.
    #[tokio::test]
    async fn a_long_past_does_not_fill_the_memory() {
        const AGENTS: usize = 30;
        const DAYS: i64 = 30;
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", 1)).unwrap();
        let log: SharedLog = Arc::new(log);
        let (mut writer, _) = FactWriter::<AgentFact>::open(&log, Cell(0), "agents", Epoch(1)).await.unwrap();
        let (mut pen, team) =
            (FactRecorder::default(), (0..AGENTS).map(|it| id::<AgentId>(&format!("agt_a{it}"))));
        let team: Vec<AgentId> = team.collect();
        let day_ms = 86_400_000;
        for facts in [(0, signed_in as fn(&AgentId) -> AgentFact), (DAYS * day_ms, signed_out)] {
            for agent_id in &team {
                writer.append(&pen.outcome(facts.0, [facts.1(agent_id)])).unwrap().await.unwrap();
            }
        }

        let (store, book) = Store::open_or_quarantine(&dir.path().join("store.redb")).unwrap();
        let (book, partition) = (SharedBook::new(book), (LogName::Agents, Cell(0)));
        let catch_up = CatchUp::new(Health::new().component("reporting"), [partition]);
        let fold = follow::<AgentFact>(log, Cell(0), book.clone(), catch_up.clone(), Telemetry::off());
        let fold = tokio::spawn(fold);
        let (mut most, mut checkpoint_count) = (0, 0);
        while catch_up.progress().is_some() {
            tokio::select! {
                () = book.checkpoint_wanted() => {}
                () = catch_up.done() => {}
            }
            most = most.max(book.lock().reporting.agents.quarters().len());
            store_now(&book).await.unwrap();
            checkpoint_count += 1;
        }
        fold.abort();

        let all = AGENTS * usize::try_from(DAYS).unwrap() * 96;
        assert!(most < all / 6, "{most} of {all} quarter-hours were in memory");
        assert!(checkpoint_count > 6);
        let booked = store.past().unwrap().quarters(Timestamp(0), Timestamp(DAYS * day_ms)).unwrap();
        let booked_ms = booked.values().flat_map(|it| it.booked.values()).map(|it| it.0).sum::<i64>();
        assert_eq!(booked_ms, DAYS * day_ms * i64::try_from(AGENTS).unwrap());
    }
}
