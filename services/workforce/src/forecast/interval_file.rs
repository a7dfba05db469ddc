//! Reads the file of a request, and says what its import would do.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use tonic::Status;
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::facts::workforce::{ImportedDay, IntervalImport, IntervalImportKind};
use trunkline_model::vocabulary::{Millis, QueueId, Timestamp};
use trunkline_proto::convert::workforce::interval_import_kind;
use trunkline_replay::volumes::{
    Basis, DURATION_UNITS, ImportPlan, IntervalReport, Meaning, Options, Problem, Remedy, TargetQueue, Volume,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_tables::notation::{DateOrder, DecimalMark, Notation};
use trunkline_tables::text::{Text, encoding};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_rules::forecast::{
    HISTORY_DAY_COUNT_MAX, HISTORY_DAY_COUNT_MIN, ImportRecord, ImportRejection, add_days, local_slot,
};

use crate::api::{invalid, optional_id};

const FILE_BYTES_MAX: usize = 10_000_000;
const UNPACKED_BYTES_MAX: usize = 100_000_000;
const OVERLAP_COUNT_MAX: usize = 3;
const HANDLE_MAX: Millis = Millis::from_secs(8 * 3_600);

/// A file as it was read for one company.
pub(super) struct IntervalFile {
    pub kind: IntervalImportKind,
    sheets: Vec<String>,
    report: IntervalReport,
    pub plan: ImportPlan,
    handle: Option<Millis>,
}

fn malformed(why: impl Into<String>) -> Status {
    invalid("MALFORMED_IMPORT", why.into())
}

/// The value of a field that has one of some names; `None` when it is empty.
fn named<T>(
    field: &str,
    text: &str,
    names: impl IntoIterator<Item = (&'static str, T)>,
) -> Result<Option<T>, Status> {
    let (names, values): (Vec<&str>, Vec<T>) = names.into_iter().unzip();
    match names.iter().position(|it| *it == text) {
        None if !text.is_empty() => Err(malformed(format!("{field}: expected one of {}", names.join(", ")))),
        place => Ok(place.and_then(|it| values.into_iter().nth(it))),
    }
}

impl IntervalFile {
    /// Fails only for a malformed request. What is wrong with the file is among the plan's problems.
    pub fn read(
        file: &api::IntervalFile,
        queues: &[TargetQueue],
        zone: TimeZone,
        now: Timestamp,
    ) -> Result<Self, Status> {
        let (options, chosen) = (options(file, zone, now)?, chosen_queues(file, queues)?);
        let handle = Some(Millis(file.handle_ms)).filter(|it| *it > Millis::ZERO);
        let (mut sheets, mut report) = (Vec::new(), IntervalReport::default());
        match texts(file) {
            Ok(mut texts) => {
                sheets = texts.iter().filter(|it| it.has_siblings).map(|it| sheet_name(&it.name)).collect();
                texts.retain(|it| file.sheet.is_empty() || sheet_name(&it.name) == file.sheet);
                if texts.is_empty() {
                    report.problems.push(Problem::new(
                        Remedy::Sheet,
                        format!("the file has no sheet `{:.80}`", file.sheet),
                    ));
                } else {
                    report = IntervalReport::read(&texts, &options);
                }
            }
            Err(problem) => report.problems.push(problem),
        }
        let mut plan = report.plan(options.kind, queues, &chosen, handle);
        plan.problems.splice(..0, report.problems.drain(..));
        if !(0..=HANDLE_MAX.0).contains(&file.handle_ms) {
            plan.problems.push(Problem::new(Remedy::HandleTime, "the handle time can be at most 8 hours"));
        }
        if report.unreadable_count > 0 && !file.skipping_unreadable_rows && !report.queues.is_empty() {
            let message = format!(
                "rows that cannot be read: {}; mend them, or leave them out",
                report.unreadable_count
            );
            plan.problems.push(Problem::new(Remedy::SkipUnreadableRows, message));
        }
        if sheets.len() > 1 && !report.name.is_empty() {
            report.notices.push(format!("only the sheet `{}` is read", sheet_name(&report.name)));
        }
        if options.kind == IntervalImportKind::History {
            report.notices.extend(use_of_history(&plan.days, now, &options.zone));
        }
        Ok(Self { kind: options.kind, sheets, report, plan, handle })
    }

    /// Says which earlier files it would replace in part.
    pub fn note_overlaps(&mut self, earlier: &[ImportRecord]) {
        let mut spans = BTreeMap::<&QueueId, (&String, &String)>::new();
        for ImportedDay { queue_id, date, .. } in &self.plan.days {
            spans.entry(queue_id).and_modify(|(_, last)| *last = date).or_insert((date, date));
        }
        let overlaps = |it: &&IntervalImport| {
            let mut spans = it.queue_ids.iter().filter_map(|it| spans.get(it));
            it.kind == self.kind
                && spans.any(|(first, last)| **first <= it.last_date && **last >= it.first_date)
        };
        for it in earlier.iter().rev().map(|it| &it.import).filter(overlaps).take(OVERLAP_COUNT_MAX) {
            let name = if it.file_name.is_empty() { it.import_id.as_str() } else { &it.file_name };
            self.report.notices.push(format!(
                "`{name}` has some of the same queues and days: this file replaces them, and is not added"
            ));
        }
    }

    pub fn answer(self) -> api::PlanIntervalImportResponse {
        let Self { sheets, report, plan, handle, .. } = self;
        let handle_ms = |volume: &Volume| volume.handle().or(handle).map_or(0, |it| it.0);
        let mut days = BTreeMap::<String, u64>::new();
        for day in plan.days {
            *days.entry(day.date).or_default() +=
                day.contact_hundredths.into_iter().map(u64::from).sum::<u64>();
        }
        let queues = report.queues.iter().zip(plan.targets).map(|(source, target)| api::IntervalQueue {
            label: source.label.clone(),
            decided: target.is_some(),
            queue_id: target.flatten().map(|it| it.to_string()).unwrap_or_default(),
            contact_count: source.total.contacts.round() as u64,
            handle_ms: handle_ms(&source.total),
        });
        let columns = report.columns.into_iter().map(|it| api::IntervalColumn {
            heading: it.heading,
            field: it.meaning.map_or("", Meaning::as_str).to_owned(),
            samples: it.samples,
        });
        let problem = |it: Problem| api::IntervalProblem {
            message: it.message,
            option: it.remedy.map_or("", field).to_owned(),
        };
        let unreadable =
            |(line, message): (usize, String)| api::UnreadableRow { row_number: line as u32, message };
        api::PlanIntervalImportResponse {
            sheet: sheet_name(&report.name),
            sheets,
            layout: report.layout.map_or("", |it| it.as_str()).to_owned(),
            heading_row_number: report.heading_line as u32,
            columns: columns.collect(),
            queues: queues.collect(),
            problems: plan.problems.into_iter().map(problem).collect(),
            notices: report.notices,
            row_count: report.row_count as u32,
            unreadable_row_count: report.unreadable_count as u32,
            unreadable_rows: report.unreadable.into_iter().map(unreadable).collect(),
            interval_ms: report.interval.0,
            time_zone: report.local_zones.into_iter().next().unwrap_or_default(),
            contact_count: (days.values().sum::<u64>() + 50) / 100,
            days: days
                .into_iter()
                .map(|(date, it)| api::IntervalDayTotal { date, contact_count: (it + 50) / 100 })
                .collect(),
            handle_ms: handle_ms(&plan.total),
        }
    }
}

fn options(file: &api::IntervalFile, zone: TimeZone, now: Timestamp) -> Result<Options, Status> {
    let kind = interval_import_kind(file.kind)
        .ok_or_else(|| malformed("kind: expected HISTORY or CLIENT_FORECAST"))?;
    let file_zone = Some(&file.time_zone).filter(|it| !it.is_empty()).map(|it| time_zone(it));
    Ok(Options {
        file_zone: file_zone.transpose().map_err(|why| malformed(format!("time_zone: {why}")))?,
        now: Some(now),
        notation: Notation {
            date_order: named("date_order", &file.date_order, DateOrder::NAMES)?,
            decimal_mark: named("decimal_mark", &file.decimal_mark, DecimalMark::NAMES)?,
        },
        duration_unit: named("duration_unit", &file.duration_unit, DURATION_UNITS)?,
        duration_basis: named("duration_basis", &file.duration_basis, Basis::NAMES)?,
        columns: file
            .columns
            .iter()
            .map(|it| named("columns", it, Meaning::names()))
            .collect::<Result<_, _>>()?,
        ..Options::new(kind, zone)
    })
}

fn chosen_queues(
    file: &api::IntervalFile,
    queues: &[TargetQueue],
) -> Result<BTreeMap<String, Option<QueueId>>, Status> {
    let chosen = |it: &api::QueueMapping| match optional_id::<QueueId>(&it.queue_id)? {
        Some(queue_id) if queues.iter().all(|it| it.queue_id != queue_id) => {
            Err(refused(ImportRejection::UnknownQueue(queue_id)))
        }
        queue_id => Ok((it.label.clone(), queue_id)),
    };
    file.queues.iter().map(chosen).collect()
}

pub(super) fn refused(why: ImportRejection) -> Status {
    let (kind, reason) = match why {
        ImportRejection::UnknownQueue(_) => (RejectionKind::NotFound, "UNKNOWN_QUEUE"),
        ImportRejection::UnknownImport(_) => (RejectionKind::NotFound, "UNKNOWN_IMPORT"),
        ImportRejection::TooManyDays => (RejectionKind::InvalidArgument, "MALFORMED_IMPORT"),
        ImportRejection::TooManyImports => (RejectionKind::FailedPrecondition, "TOO_MANY_IMPORTS"),
    };
    status_of(kind, reason, why.to_string())
}

fn texts(file: &api::IntervalFile) -> Result<Vec<Text>, Problem> {
    if file.content.len() > FILE_BYTES_MAX {
        return Err(Problem::new(None, "the file has more than 10 MB: compress it with gzip, or split it"));
    }
    let code_page = Some(&file.encoding).filter(|it| !it.is_empty()).map(|it| {
        encoding(it).ok_or_else(|| {
            Problem::new(Remedy::Encoding, "the encoding is not known: name one such as windows-1251")
        })
    });
    Text::sheets_within(UNPACKED_BYTES_MAX, "", &file.content, code_page.transpose()?).map_err(|fault| {
        match fault.line {
            Some(line) => Problem::new(
                Remedy::Encoding,
                format!("line {line} is not UTF-8: choose the file's code page"),
            ),
            None => Problem::new(None, fault.reason),
        }
    })
}

fn sheet_name(text_name: &str) -> String {
    text_name.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or_default().to_owned()
}

/// Says so when days will not give a forecast by themselves.
fn use_of_history(days: &[ImportedDay], now: Timestamp, zone: &TimeZone) -> Option<String> {
    let last = days.iter().filter(|it| !it.daily).map(|it| &it.date).max();
    let recent = add_days(local_slot(now, zone).0, HISTORY_DAY_COUNT_MIN - HISTORY_DAY_COUNT_MAX).to_string();
    match last {
        None if !days.is_empty() => Some(
            "daily totals give only the yearly season: a forecast also needs shorter intervals".to_owned(),
        ),
        Some(last) if *last < recent => Some(format!(
            "the table ends on {last}, so it gives only the yearly season: a forecast needs {HISTORY_DAY_COUNT_MIN} of the last \
             {HISTORY_DAY_COUNT_MAX} days"
        )),
        _ => None,
    }
}

/// The field of a request that settles a problem.
fn field(remedy: Remedy) -> &'static str {
    match remedy {
        Remedy::Columns => "columns",
        Remedy::Queues => "queues",
        Remedy::TimeZone => "time_zone",
        Remedy::DateOrder => "date_order",
        Remedy::DecimalMark => "decimal_mark",
        Remedy::DurationUnit => "duration_unit",
        Remedy::DurationBasis => "duration_basis",
        Remedy::Encoding => "encoding",
        Remedy::Sheet => "sheet",
        Remedy::HandleTime => "handle_ms",
        Remedy::SkipUnreadableRows => "skipping_unreadable_rows",
    }
}
