//! The files of intervals that planners have imported (ADR 0111).

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::{ImportedDay, IntervalImport, IntervalImportKind, WorkforceFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, between, end_of, read, write};
use trunkline_model::vocabulary::{CompanyId, ImportId, Millis, QueueId, Timestamp};

use super::demand::{SLOT_COUNT, add_days, local_slot};
use super::season::SEASON_DAY_COUNT;

/// The days of queues in one fact: about 100 kB, which every log takes.
pub const STAGED_DAY_COUNT_MAX: usize = 200;
/// The days of queues in one import.
const DAY_COUNT_MAX: usize = 50_000;
/// The imports of one company that are in force.
const IMPORT_COUNT_MAX: usize = 2_000;
/// No request lasts so long, so the import has broken off. The company's next import removes its days.
const STAGED_FOR: Millis = Millis::from_secs(3_600);

#[derive(Clone, Copy)]
pub struct Imports<'a>(pub &'a dyn Rows);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportRecord {
    pub import: IntervalImport,
    pub imported_at: Timestamp,
}

trunkline_model::saved_records!(ImportRecord { import, imported_at });

/// Why an import is not made or withdrawn.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ImportRejection {
    #[error("the company has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("the company has no import {0}")]
    UnknownImport(ImportId),
    #[error("the table has more than {DAY_COUNT_MAX} days of queues: split it")]
    TooManyDays,
    #[error("the company has {IMPORT_COUNT_MAX} imports: withdraw one")]
    TooManyImports,
}

impl Imports<'_> {
    pub fn fold(rows: &mut dyn RowsMut, fact: &WorkforceFact, at: Timestamp) {
        match fact {
            WorkforceFact::IntervalsStaged { import_id, company_id, days } => {
                let mut staged = Imports(&*rows).staged(company_id);
                staged.insert(import_id.clone(), at);
                for (stale, _) in staged.extract_if(.., |_, staged_at| at.since(*staged_at) > STAGED_FOR) {
                    remove_days(rows, &stale);
                }
                write(rows, &format!("staged/{company_id}"), &staged);
                days.iter().for_each(|day| write(rows, &day_key(import_id, day), day));
            }
            WorkforceFact::IntervalsImported { interval_import: import } => {
                let company_id = &import.company_id;
                let (mut staged, mut all) =
                    (Imports(&*rows).staged(company_id), Imports(&*rows).of(company_id));
                staged.remove(&import.import_id);
                all.push(ImportRecord { import: import.clone(), imported_at: at });
                write(rows, &format!("staged/{company_id}"), &staged);
                write(rows, &format!("imports/{company_id}"), &all);
            }
            WorkforceFact::IntervalImportWithdrawn { import_id, company_id, .. } => {
                let mut all = Imports(&*rows).of(company_id);
                all.retain(|it| it.import.import_id != *import_id);
                write(rows, &format!("imports/{company_id}"), &all);
                remove_days(rows, import_id);
            }
            // The other facts are about adjustments and rosters.
            _ => {}
        }
    }

    /// A company's imports in force, in the order in which they were made.
    pub fn of(self, company_id: &CompanyId) -> Vec<ImportRecord> {
        read(self.0, &format!("imports/{company_id}")).unwrap_or_default()
    }

    fn staged(self, company_id: &CompanyId) -> BTreeMap<ImportId, Timestamp> {
        read(self.0, &format!("staged/{company_id}")).unwrap_or_default()
    }

    /// Whether a company may import so many days of queues.
    ///
    /// # Errors
    /// When a limit is reached.
    pub fn admit(self, company_id: &CompanyId, day_count: usize) -> Result<(), ImportRejection> {
        if day_count > DAY_COUNT_MAX {
            return Err(ImportRejection::TooManyDays);
        }
        (self.of(company_id).len() < IMPORT_COUNT_MAX).then_some(()).ok_or(ImportRejection::TooManyImports)
    }

    /// Decides on an import whose days are staged.
    ///
    /// # Errors
    /// When its days are gone, a queue is not the company's, or a limit is reached.
    pub fn commit(
        self,
        directory: &Directory,
        now: Timestamp,
        import: IntervalImport,
    ) -> Result<WorkforceFact, ImportRejection> {
        let own =
            |it: &&QueueId| directory.queue(it, now).is_some_and(|it| it.company_id == import.company_id);
        if let Some(queue_id) = import.queue_ids.iter().find(|it| !own(it)) {
            return Err(ImportRejection::UnknownQueue(queue_id.clone()));
        }
        if !self.staged(&import.company_id).contains_key(&import.import_id) {
            return Err(ImportRejection::UnknownImport(import.import_id));
        }
        self.admit(&import.company_id, 0)?;
        Ok(WorkforceFact::IntervalsImported { interval_import: import })
    }

    /// # Errors
    /// When the company has no such import in force.
    pub fn withdraw(
        self,
        company_id: CompanyId,
        import_id: ImportId,
        author: String,
    ) -> Result<WorkforceFact, ImportRejection> {
        if self.of(&company_id).iter().all(|it| it.import.import_id != import_id) {
            return Err(ImportRejection::UnknownImport(import_id));
        }
        Ok(WorkforceFact::IntervalImportWithdrawn { import_id, company_id, author })
    }

    /// The history of the days `first..=last`, and the daily totals of the year before them.
    pub fn history(self, company_id: &CompanyId, (first, last): (Date, Date)) -> Vec<ImportedDay> {
        let span = (add_days(first, -SEASON_DAY_COUNT), last);
        let days = self.days(company_id, IntervalImportKind::History, span).map(|(_, day)| day);
        let (mut days, first) = (merge_history(days), first.to_string());
        for day in days.iter_mut().filter(|it| it.date < first) {
            let total = day.contact_hundredths.iter().copied().fold(0, u32::saturating_add);
            (day.daily, day.contact_hundredths, day.handle_ms) = (true, vec![total], vec![0]);
        }
        days
    }

    /// The client's forecast of the days `first..=last`. A later file replaces an earlier one, but not on a day that had
    /// begun: its errors could be hidden otherwise.
    pub fn client_forecast(
        self,
        company_id: &CompanyId,
        span: (Date, Date),
        zone: &TimeZone,
    ) -> Vec<ImportedDay> {
        let days = self.days(company_id, IntervalImportKind::ClientForecast, span);
        let (late, timely): (Vec<_>, Vec<_>) =
            days.partition(|(imported_at, day)| day.date <= local_slot(*imported_at, zone).0.to_string());
        merge(late.into_iter().rev().chain(timely).map(|(_, day)| day))
    }

    /// In the order of the imports, each with the time of its import.
    fn days(
        self,
        company_id: &CompanyId,
        kind: IntervalImportKind,
        (first, last): (Date, Date),
    ) -> impl Iterator<Item = (Timestamp, ImportedDay)> {
        let (first, last) = (first.to_string(), last.to_string());
        let mut all = self.of(company_id);
        all.retain(|ImportRecord { import: it, .. }| {
            it.kind == kind && it.first_date <= last && it.last_date >= first
        });
        all.into_iter().flat_map(move |ImportRecord { import, imported_at }| {
            let [from, to] = [&first, &last].map(|date| format!("intervals/{}/{date}/", import.import_id));
            let days = between(self.0, &from, &end_of(&to), Order::Ascending, DAY_COUNT_MAX);
            days.into_iter().map(move |day| (imported_at, day))
        })
    }
}

fn day_key(import_id: &ImportId, day: &ImportedDay) -> String {
    format!("intervals/{import_id}/{}/{}", day.date, day.queue_id)
}

fn remove_days(rows: &mut dyn RowsMut, import_id: &ImportId) {
    for day in below(&*rows, &format!("intervals/{import_id}/"), Order::Ascending, DAY_COUNT_MAX) {
        rows.remove(&day_key(import_id, &day));
    }
}

/// The record of an import of these days; `None` without any.
pub fn describe_import(
    import_id: ImportId,
    company_id: CompanyId,
    kind: IntervalImportKind,
    days: &[ImportedDay],
) -> Option<IntervalImport> {
    let hundredths = days.iter().flat_map(|it| &it.contact_hundredths).map(|it| u64::from(*it));
    Some(IntervalImport {
        import_id,
        company_id,
        kind,
        file_name: String::new(),
        queue_ids: days.iter().map(|it| it.queue_id.clone()).collect::<BTreeSet<_>>().into_iter().collect(),
        first_date: days.iter().map(|it| &it.date).min()?.clone(),
        last_date: days.iter().map(|it| &it.date).max()?.clone(),
        contact_count: (hundredths.sum::<u64>() + 50) / 100,
        author: String::new(),
    })
}

/// One whole day for each queue and date. A later interval replaces an earlier one, and a daily total replaces no intervals.
pub fn merge_history(days: impl Iterator<Item = ImportedDay>) -> Vec<ImportedDay> {
    let (daily, by_interval): (Vec<_>, Vec<_>) = days.partition(|it| it.daily);
    merge(daily.into_iter().chain(by_interval))
}

fn merge(days: impl Iterator<Item = ImportedDay>) -> Vec<ImportedDay> {
    let mut merged = BTreeMap::<(QueueId, String), ImportedDay>::new();
    for mut day in days {
        let key = (day.queue_id.clone(), day.date.clone());
        let earlier = merged.remove(&key).filter(|it| !it.daily);
        if !day.daily {
            let (contacts, handle_ms) =
                earlier.map(|it| (it.contact_hundredths, it.handle_ms)).unwrap_or_default();
            let first = std::mem::take(&mut day.first_quarter_number) as usize;
            day.contact_hundredths = overlaid(contacts, first, &day.contact_hundredths);
            day.handle_ms = overlaid(handle_ms, first, &day.handle_ms);
        }
        merged.insert(key, day);
    }
    merged.into_values().collect()
}

fn overlaid<T: Copy + Default>(mut slots: Vec<T>, first: usize, values: &[T]) -> Vec<T> {
    slots.resize(SLOT_COUNT, T::default());
    slots.iter_mut().skip(first).zip(values).for_each(|(slot, value)| *slot = *value);
    slots
}
