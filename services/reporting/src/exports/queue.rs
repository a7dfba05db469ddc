//! The queue of exports and schedules: requested, in progress and due next.
//!
//! Every change is persisted before it takes effect. The methods block on disk I/O.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;
use trunkline_exports::{Failure, Written};
use trunkline_model::vocabulary::{ExportId, ScheduleId, Timestamp};
use trunkline_runtime::clock::{AgreedTime, Clock};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_keys::Erasure;

use super::record::{Delivery, Destination, ExportRecord, ExportRequest, Outcome, ScheduleRecord};
use super::store::{ExportStore, ExportStoreError};

/// How long after an erasure another process may still write a file without knowing of it.
const ERASURE_KNOWN_MS: i64 = 10_000;
/// The most pending exports per company.
const WAITING_COUNT_MAX: usize = 10;
/// The most retained exports per company; beyond that the oldest is deleted.
const KEPT_COUNT_MAX: usize = 500;
/// The pause while the agreed time is not known, or is behind an expiry.
const AGREEMENT_PAUSE_MS: i64 = 1_000;
const SCHEDULE_COUNT_MAX: usize = 50;
const DELIVERING_COUNT_MAX: usize = 4;

#[derive(Debug, Clone, Copy)]
pub(super) struct Limits {
    pub(super) running_count: usize,
    pub(super) kept_ms: i64,
    pub(super) kept_bytes: u64,
}

/// A rejection by the rules, or a disk error.
#[derive(Debug, thiserror::Error)]
pub(super) enum Refusal {
    #[error("{WAITING_COUNT_MAX} exports of the company wait already")]
    TooManyExports,
    #[error("the company has {SCHEDULE_COUNT_MAX} schedules already")]
    TooManySchedules,
    #[error("the command asked for something else before")]
    CommandReused,
    #[error("no such export")]
    UnknownExport,
    #[error("no such schedule")]
    UnknownSchedule,
    #[error("the export is not ready")]
    NotReady,
    #[error(transparent)]
    Disk(#[from] ExportStoreError),
}

/// How far a file is written, and whether its writer is to stop.
#[derive(Debug, Default)]
pub(super) struct Progress {
    pub(super) row_count: AtomicU64,
    pub(super) day_count: AtomicU32,
    pub(super) cancelled: AtomicBool,
    /// It waits for a cell, and lets other exports pass.
    pub(super) paused: AtomicBool,
}

/// What is to be done now.
#[derive(Default)]
pub(super) struct Due {
    pub(super) write: Vec<(ExportRecord, Arc<Progress>)>,
    /// Each export with the index of its delivery.
    pub(super) deliver: Vec<(ExportRecord, usize)>,
    /// When to check again, unless something changes earlier.
    pub(super) next_at: Option<Timestamp>,
}

#[derive(Default)]
struct State {
    exports: BTreeMap<String, ExportRecord>,
    schedules: BTreeMap<String, ScheduleRecord>,
    running: BTreeMap<String, Arc<Progress>>,
    delivering: BTreeSet<(String, usize)>,
}

pub(super) struct ExportQueue {
    store: ExportStore,
    limits: Limits,
    clock: Clock,
    mint: IdGenerator,
    state: Mutex<State>,
    /// Notified whenever something may be due.
    pub(super) changed: Notify,
}

impl ExportQueue {
    pub(super) fn open(
        dir: &Path,
        limits: Limits,
        clock: Clock,
        mint: IdGenerator,
    ) -> Result<Self, ExportStoreError> {
        let store = ExportStore::open(dir)?;
        let exports = store.all::<ExportRecord>()?.into_iter().map(|it| (it.export_id.clone(), it));
        let schedules = store.all::<ScheduleRecord>()?.into_iter().map(|it| (it.schedule_id.clone(), it));
        let state = State { exports: exports.collect(), schedules: schedules.collect(), ..State::default() };
        store.sweep(|name| state.exports.get(name).is_some_and(ExportRecord::ready))?;
        Ok(Self { store, limits, clock, mint, state: Mutex::new(state), changed: Notify::new() })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// Creates an export. A repeated command returns the export that it created before.
    pub(super) fn create(&self, order: ExportRequest, command_id: &str) -> Result<ExportRecord, Refusal> {
        let mut state = self.state();
        let of_company = || state.exports.values().filter(|it| it.order.company_id == order.company_id);
        let known = of_company().find(|it| !command_id.is_empty() && it.command_id == command_id);
        if let Some(known) = known {
            return if known.order == order { Ok(known.clone()) } else { Err(Refusal::CommandReused) };
        }
        let waiting = of_company().filter(|it| it.schedule_id.is_none() && it.outcome == Outcome::None);
        if waiting.count() >= WAITING_COUNT_MAX {
            return Err(Refusal::TooManyExports);
        }
        let record = self.add(&mut state, order, command_id, None, Vec::new())?;
        self.changed.notify_one();
        Ok(record)
    }

    fn add(
        &self,
        state: &mut State,
        order: ExportRequest,
        command_id: &str,
        schedule_id: Option<String>,
        to: Vec<Destination>,
    ) -> Result<ExportRecord, ExportStoreError> {
        let record = ExportRecord {
            export_id: format!("{}_{}", ExportId::PREFIX, self.mint.name()),
            command_id: command_id.to_owned(),
            day_count: order.days().map_or(0, |days| u32::try_from(days.len()).unwrap_or(u32::MAX)),
            order,
            created_at_ms: self.clock.now().0,
            outcome: Outcome::None,
            finished_at_ms: 0,
            erased_at_ms: 0,
            schedule_id,
            deliveries: to.into_iter().map(|to| Delivery { to, attempts: Default::default() }).collect(),
        };
        self.store.put(&record)?;
        state.exports.insert(record.export_id.clone(), record.clone());
        Ok(record)
    }

    /// The exports of a company, newest first, each with its progress while it is written.
    pub(super) fn exports(&self, company_id: &str) -> Vec<(ExportRecord, Option<Arc<Progress>>)> {
        let state = self.state();
        let ours = state.exports.values().rev().filter(|it| it.order.company_id == company_id);
        ours.map(|it| (it.clone(), state.running.get(&it.export_id).cloned())).collect()
    }

    pub(super) fn file(&self, company_id: &str, export_id: &str) -> Result<(ExportRecord, PathBuf), Refusal> {
        let state = self.state();
        let record = state.exports.get(export_id).filter(|it| it.order.company_id == company_id);
        let record = record.ok_or(Refusal::UnknownExport)?;
        if !record.ready() {
            return Err(Refusal::NotReady);
        }
        Ok((record.clone(), self.store.file(export_id)))
    }

    /// Deletes an export. Its writer stops at its next row.
    pub(super) fn delete(&self, company_id: &str, export_id: &str) -> Result<(), Refusal> {
        let mut state = self.state();
        let known = state.exports.get(export_id).is_some_and(|it| it.order.company_id == company_id);
        if !known {
            return Err(Refusal::UnknownExport);
        }
        self.forget(&mut state, export_id)?;
        Ok(())
    }

    /// Has the files that may hold an erasure's contacts written again. An export of a search by number is deleted, since its
    /// record holds that number. Returns `false` while such a file is being written or delivered.
    pub(super) fn rewrite(&self, erasure: &Erasure) -> Result<bool, ExportStoreError> {
        let covers = |order: &ExportRequest| {
            let days = order.days().unwrap_or_default();
            let (from, to) =
                (days.first().map_or(0, |it| it.from.0), days.last().map_or(i64::MAX, |it| it.to.0));
            erasure.everyone || erasure.contacts.iter().any(|it| it.first_at_ms < to && from <= it.last_at_ms)
        };
        let mut state = self.state();
        let outdated = state.exports.values().filter(|it| {
            it.order.company_id == erasure.company_id
                && it.order.what.of_contacts()
                && it.created_at_ms <= erasure.erased_at_ms + ERASURE_KNOWN_MS
                && it.erased_at_ms < erasure.erased_at_ms
        });
        let (outdated, mut done): (Vec<ExportRecord>, bool) = (outdated.cloned().collect(), true);
        for mut record in outdated {
            let export_id = record.export_id.clone();
            let by_number = record.order.filter().is_ok_and(|it| it.is_some_and(|it| !it.caller.is_empty()));
            if by_number && record.created_at_ms <= erasure.erased_at_ms {
                self.forget(&mut state, &export_id)?;
            } else if !covers(&record.order) {
                continue;
            } else if state.running.contains_key(&export_id)
                || state.delivering.iter().any(|(it, _)| *it == export_id)
            {
                done = false;
            } else {
                (record.outcome, record.finished_at_ms, record.erased_at_ms) =
                    (Outcome::None, 0, erasure.erased_at_ms);
                self.store.put(&record)?;
                self.store.remove_file(&export_id)?;
                state.exports.insert(export_id, record);
                self.changed.notify_one();
            }
        }
        Ok(done)
    }

    fn forget(&self, state: &mut State, export_id: &str) -> Result<(), ExportStoreError> {
        if let Some(progress) = state.running.get(export_id) {
            progress.cancelled.store(true, Ordering::Relaxed);
        }
        self.store.remove::<ExportRecord>(export_id)?;
        state.exports.remove(export_id);
        self.store.remove_file(export_id)
    }

    /// Adds a schedule, whose id and next time are still empty.
    pub(super) fn schedule(&self, mut record: ScheduleRecord) -> Result<ScheduleRecord, Refusal> {
        let mut state = self.state();
        let of_company = || state.schedules.values().filter(|it| it.company_id == record.company_id);
        let known =
            of_company().find(|it| !record.command_id.is_empty() && it.command_id == record.command_id);
        if let Some(known) = known {
            let (schedule_id, next_at_ms) = (known.schedule_id.clone(), known.next_at_ms);
            let next_period = known.next_period.clone();
            let same = ScheduleRecord { schedule_id, next_at_ms, next_period, ..record };
            return if same == *known { Ok(same) } else { Err(Refusal::CommandReused) };
        }
        if of_company().count() >= SCHEDULE_COUNT_MAX {
            return Err(Refusal::TooManySchedules);
        }
        record.schedule_id = format!("{}_{}", ScheduleId::PREFIX, self.mint.name());
        advance(&mut record, self.clock.now().0);
        self.store.put(&record)?;
        state.schedules.insert(record.schedule_id.clone(), record.clone());
        self.changed.notify_one();
        Ok(record)
    }

    /// The schedules of a company, oldest first, each with its last export.
    pub(super) fn schedules(&self, company_id: &str) -> Vec<(ScheduleRecord, Option<ExportRecord>)> {
        let state = self.state();
        let last = |schedule: &ScheduleRecord| {
            let asked = |it: &&ExportRecord| it.schedule_id.as_deref() == Some(schedule.schedule_id.as_str());
            state.exports.values().rev().find(asked).cloned()
        };
        let ours = state.schedules.values().filter(|it| it.company_id == company_id);
        ours.map(|it| (it.clone(), last(it))).collect()
    }

    pub(super) fn unschedule(&self, company_id: &str, schedule_id: &str) -> Result<(), Refusal> {
        let mut state = self.state();
        let known = state.schedules.get(schedule_id).is_some_and(|it| it.company_id == company_id);
        if !known {
            return Err(Refusal::UnknownSchedule);
        }
        self.store.remove::<ScheduleRecord>(schedule_id)?;
        state.schedules.remove(schedule_id);
        Ok(())
    }

    pub(super) fn clock(&self) -> Clock {
        self.clock.clone()
    }

    pub(super) fn bytes_max(&self) -> u64 {
        self.limits.kept_bytes
    }

    /// Until when a finished export is kept at least, unless there is no room.
    pub(super) fn kept_until(&self, record: &ExportRecord) -> i64 {
        record.finished_at_ms.saturating_add(self.limits.kept_ms)
    }

    /// Where the file of an export is, and where it is written.
    pub(super) fn places(&self, export_id: &str) -> (PathBuf, PathBuf) {
        (self.store.file(export_id), self.store.partial(export_id))
    }

    /// Deletes expired exports, creates those that schedules require, and returns what to write and deliver now.
    pub(super) fn due(&self) -> Result<Due, ExportStoreError> {
        let (now, mut state) = (self.clock.now().0, self.state());
        let (mut due, mut later) = (Due::default(), Vec::new());
        // With a wrong clock a schedule would also skip all runs until that time.
        if let Some(agreed) = self.clock.agreed() {
            self.expire(&mut state, agreed)?;
            self.ask_for_scheduled(&mut state, now)?;
        } else {
            later.push(now + AGREEMENT_PAUSE_MS);
        }
        let State { exports, schedules, running, delivering } = &mut *state;
        // Ids are in the order of time.
        for record in exports.values().filter(|it| it.outcome == Outcome::None) {
            if running.values().filter(|it| !it.paused.load(Ordering::Relaxed)).count()
                >= self.limits.running_count
            {
                break;
            }
            if !running.contains_key(&record.export_id) {
                let progress = Arc::new(Progress::default());
                running.insert(record.export_id.clone(), progress.clone());
                due.write.push((record.clone(), progress));
            }
        }
        for record in exports.values().filter(|it| it.ready()) {
            for (place, delivery) in record.deliveries.iter().enumerate() {
                let Some(at) = delivery.attempts.next_at_ms() else { continue };
                if at > now {
                    later.push(at);
                } else if delivering.len() < DELIVERING_COUNT_MAX
                    && delivering.insert((record.export_id.clone(), place))
                {
                    due.deliver.push((record.clone(), place));
                }
            }
        }
        later.extend(schedules.values().map(|it| it.next_at_ms).filter(|at| *at > now));
        let settled = exports.values().filter(|it| it.settled());
        let expiries = settled.map(|it| self.kept_until(it));
        later.extend(expiries.map(|at| if at > now { at } else { now + AGREEMENT_PAUSE_MS }));
        due.next_at = later.into_iter().min().map(Timestamp);
        Ok(due)
    }

    /// Deletes settled exports that are too old, too many or too large together. Those with pending deliveries stay.
    fn expire(&self, state: &mut State, agreed: AgreedTime) -> Result<(), ExportStoreError> {
        let mut bytes: u64 = state.exports.values().map(ExportRecord::byte_count).sum();
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for record in state.exports.values() {
            *counts.entry(&record.order.company_id).or_default() += 1;
        }
        let mut gone = Vec::new();
        for record in state.exports.values().filter(|it| it.settled()) {
            let count = counts.entry(&record.order.company_id).or_default();
            let old = self.kept_until(record) <= agreed.get().0;
            if old || *count > KEPT_COUNT_MAX || (bytes > self.limits.kept_bytes && record.byte_count() > 0) {
                *count -= 1;
                bytes -= record.byte_count();
                gone.push(record.export_id.clone());
            }
        }
        gone.iter().try_for_each(|export_id| self.forget(state, export_id))
    }

    /// Creates the exports of due schedules. A run that was missed because no process ran is made late; the next one waits until
    /// it is written.
    fn ask_for_scheduled(&self, state: &mut State, now: i64) -> Result<(), ExportStoreError> {
        let busy: BTreeSet<String> = state
            .exports
            .values()
            .filter(|it| it.outcome == Outcome::None)
            .filter_map(|it| it.schedule_id.clone())
            .collect();
        let due = |it: &&ScheduleRecord| it.next_at_ms <= now && !busy.contains(&it.schedule_id);
        let due: Vec<ScheduleRecord> = state.schedules.values().filter(due).cloned().collect();
        for mut schedule in due {
            let this = schedule.next_at_ms;
            for (number, (order, to)) in schedule.orders().into_iter().enumerate() {
                // After a crash between this and the next step, the same exports are requested again.
                let command_id = format!("{}.{this}.{number}", schedule.schedule_id);
                if !state.exports.values().any(|it| it.command_id == command_id) {
                    self.add(state, order, &command_id, Some(schedule.schedule_id.clone()), to)?;
                }
            }
            advance(&mut schedule, this);
            self.store.put(&schedule)?;
            state.schedules.insert(schedule.schedule_id.clone(), schedule);
        }
        Ok(())
    }

    /// Records the outcome of writing a file. After `None` the file is begun again, by this process or the next.
    pub(super) fn written(
        &self,
        export_id: &str,
        result: Option<Result<Written, String>>,
    ) -> Result<(), ExportStoreError> {
        let mut state = self.state();
        state.running.remove(export_id);
        self.changed.notify_one();
        let Some(mut record) = state.exports.get(export_id).cloned() else {
            // Deleted meanwhile.
            return self.store.remove_file(export_id);
        };
        let Some(result) = result else { return Ok(()) };
        record.finished_at_ms = self.clock.now().0;
        record.outcome = match result {
            Ok(Written { row_count, byte_count }) => Outcome::Ready { row_count, byte_count },
            Err(reason) => Outcome::Failed { reason },
        };
        self.store.put(&record)?;
        state.exports.insert(export_id.to_owned(), record);
        Ok(())
    }

    /// Records the outcome of a delivery attempt.
    pub(super) fn delivered(
        &self,
        export_id: &str,
        place: usize,
        outcome: Result<(), Failure>,
    ) -> Result<(), ExportStoreError> {
        let mut state = self.state();
        state.delivering.remove(&(export_id.to_owned(), place));
        self.changed.notify_one();
        let Some(record) = state.exports.get_mut(export_id) else { return Ok(()) };
        if let Some(delivery) = record.deliveries.get_mut(place) {
            delivery.attempts = delivery.attempts.after(outcome, self.clock.now().0);
        }
        self.store.put(record)
    }
}

/// Sets the next due time after `after`. There is none beyond the range of time.
fn advance(record: &mut ScheduleRecord, after: i64) {
    let next = record.schedule().ok().zip(jiff::Timestamp::from_millisecond(after).ok());
    match next.and_then(|(schedule, after)| schedule.next_after(after)) {
        Some(due) => (record.next_at_ms, record.next_period) = (due.at.as_millisecond(), due.period),
        None => record.next_at_ms = i64::MAX,
    }
}
