//! The history of `trunkline forecast`, from interval reports (docs/reference/interval-reports.md).

use std::collections::BTreeMap;

use clap::Args;
use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::{ImportedDay, IntervalImportKind};
use trunkline_model::vocabulary::QueueId;
use trunkline_replay::volumes::{Basis, DURATION_UNITS, IntervalReport, Meaning, Options, Problem, Remedy};
use trunkline_tables::duration::Unit;
use trunkline_tables::notation::Notation;
use trunkline_tables::text::Text;
use trunkline_workforce_rules::forecast::{DayDemand, QueueSeries, merge_history};

use crate::Failure;
use crate::input::choice;

/// How interval reports are read.
#[derive(Args)]
pub(crate) struct IntervalArgs {
    /// Read a column of an interval report whose header is not known, as in --interval-column offered=Anzahl. May be repeated.
    ///
    /// Meanings: date, start, end, interval, time_zone, queue, channel, offered, handled, abandoned, handle_time, talk, hold, wrap_up.
    #[arg(long, value_name = "MEANING=HEADER", value_parser = named_column, conflicts_with = "column")]
    interval_column: Vec<(Meaning, String)>,
    /// The unit of an interval report's durations, where the header has none: seconds, milliseconds, minutes, mm:ss or hh:mm.
    #[arg(long, value_name = "UNIT", value_parser = |text: &str| choice(text, &DURATION_UNITS))]
    duration_unit: Option<Unit>,
    /// What an interval report's durations are, where the header does not say it: average or total.
    #[arg(long, value_name = "BASIS", value_parser = |text: &str| choice(text, &Basis::NAMES))]
    duration_basis: Option<Basis>,
}

impl IntervalArgs {
    pub(crate) fn applies(&self, files: &[Text]) -> bool {
        !self.interval_column.is_empty() || files.iter().any(IntervalReport::recognizes)
    }

    /// Some queues of the reports, or all, as one series. A later file replaces the same intervals of the same queues.
    pub(crate) fn history(
        &self,
        files: &[Text],
        notation: Notation,
        queues: &[String],
        zone: &TimeZone,
    ) -> Result<QueueSeries, Failure> {
        let options = Options {
            notation,
            duration_unit: self.duration_unit,
            duration_basis: self.duration_basis,
            named_columns: self.interval_column.clone(),
            ..Options::new(IntervalImportKind::History, zone.clone())
        };
        let (mut ids, mut days) = (BTreeMap::new(), Vec::new());
        for file in files {
            let report = IntervalReport::read(std::slice::from_ref(file), &options);
            if file.has_siblings && report.row_count == 0 && !IntervalReport::recognizes(file) {
                eprintln!("{}: skipped, because this sheet has no table of intervals", file.name);
                continue;
            }
            if self.interval_column.is_empty() && !IntervalReport::recognizes(file) && report.row_count == 0 {
                return Err(Failure::world(format!(
                    "{}: this is no interval report: give call logs and reports separately",
                    file.name
                )));
            }
            tell(&report, &file.name)?;
            if report.divided && queues.is_empty() {
                let labels: Vec<&str> = report.queues.iter().map(|it| it.label.as_str()).collect();
                return Err(Failure::usage(format!(
                    "{}: choose with --queue among `{}`",
                    file.name,
                    labels.join("`, `")
                )));
            }
            let known_count = days.len();
            for source in report.queues.iter().filter(|it| queues.is_empty() || queues.contains(&it.label)) {
                let next = QueueId::from_name(&ids.len().to_string())
                    .map_err(|why| Failure::world(why.to_string()))?;
                days.extend(report.days(ids.entry(source.label.clone()).or_insert(next), &[source], None));
            }
            // Such files may be different queues or two exports of one. Their first and last day may be parts of one day.
            let (earlier, own) = days.split_at(known_count);
            let shared = |day: &&ImportedDay| {
                earlier.iter().any(|it| (&it.queue_id, &it.date) == (&day.queue_id, &day.date))
            };
            if report.queues.iter().all(|it| it.label.is_empty()) && own.iter().filter(shared).count() > 2 {
                return Err(Failure::world(format!(
                    "{}: an earlier file has the same days: give both a column `queue`",
                    file.name
                )));
            }
        }
        if let Some(unknown) = queues.iter().find(|it| !ids.contains_key(*it)) {
            return Err(Failure::usage(format!("the report has no queue `{unknown}`")));
        }
        let mut sum = QueueSeries::default();
        for day in merge_history(days.into_iter()) {
            let mut own = QueueSeries::default();
            own.import(&day);
            own.totals.into_iter().for_each(|(date, total)| *sum.totals.entry(date).or_default() += total);
            own.history
                .iter()
                .for_each(|(date, it)| sum.history.entry(*date).or_insert(DayDemand::EMPTY).absorb(it));
        }
        if sum.history.is_empty() && !sum.totals.is_empty() {
            return Err(Failure::world(
                "daily totals give only the yearly season: add 14 days of shorter intervals",
            ));
        }
        Ok(sum)
    }
}

/// Prints what became of a file's rows.
fn tell(report: &IntervalReport, name: &str) -> Result<(), Failure> {
    let columns =
        report.columns.iter().filter_map(|it| Some(format!("{}=`{}`", it.meaning?.as_str(), it.heading)));
    eprintln!("{name}: read as an interval report, with {}", columns.collect::<Vec<_>>().join(", "));
    report.notices.iter().for_each(|it| eprintln!("{name}: {it}"));
    eprintln!("{} rows, {} refused", report.row_count, report.unreadable_count);
    report.unreadable.iter().for_each(|(line, why)| eprintln!("  {name}: line {line}: {why}"));
    let Some(Problem { message, remedy }) = report.problems.first() else { return Ok(()) };
    let flag = match remedy {
        Some(Remedy::Columns) => " (--interval-column MEANING=HEADER)",
        Some(Remedy::TimeZone) => " (--interval-column time_zone= and --time-zone)",
        Some(Remedy::DateOrder) => " (--date-order)",
        Some(Remedy::DecimalMark) => " (--decimal-mark)",
        Some(Remedy::DurationUnit) => " (--duration-unit)",
        Some(Remedy::DurationBasis) => " (--duration-basis)",
        _ => "",
    };
    Err(Failure::world(format!("{name}: {message}{flag}")))
}

fn named_column(text: &str) -> Result<(Meaning, String), String> {
    let (meaning, header) = text.split_once('=').ok_or("expected MEANING=HEADER")?;
    Ok((choice(meaning, &Meaning::names().collect::<Vec<_>>())?, header.trim().to_owned()))
}
