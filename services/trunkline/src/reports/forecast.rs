//! `trunkline forecast`: the product's forecast and its track record from a call log or an interval report, without a cluster (docs/reference/forecast.md).

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::PathBuf;

use clap::Args;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::facts::SpecialDay;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::vocabulary::QueueId;
use trunkline_replay::cdr::CallRecords;
use trunkline_workforce_rules::forecast::{
    CompanyForecaster, DayDemand, ForecastDay, HISTORY_DAY_COUNT_MIN, LevelShift, QueueHistory, QueueSeries,
    SCORED_DAY_COUNT, SCORED_LEADS, add_days, local_slot,
};

use super::interval_reports::IntervalArgs;
use crate::Failure;
use crate::input::{CdrArgs, time_zone};
use crate::table::render;

/// The leads of a backtest, in days.
const BACKTEST_LEADS: [i32; 2] = [1, 14];
const CSV_HEAD: &str = "lead_days,day,interval_start,forecast,handle_s\n";

#[derive(Args)]
pub(crate) struct ForecastArgs {
    /// Call logs, which are any files that `trunkline import` reads, or interval reports.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Forecast only this queue of the log. May be repeated; all queues together when absent.
    #[arg(long, value_name = "NAME")]
    queue: Vec<String>,
    /// A holiday or other special day, and the weekday that it behaves like, as in --like 2026-12-24=sat. May be repeated.
    #[arg(long, value_name = "DAY=WEEKDAY")]
    like: Vec<SpecialDay>,
    /// A file of special days, one on each line, written as for --like.
    #[arg(long, value_name = "FILE")]
    special_days: Option<PathBuf>,
    /// The last day to learn from; the last day of the log when absent.
    #[arg(long, value_name = "DAY")]
    until: Option<Date>,
    /// How many days to forecast.
    #[arg(long, value_name = "COUNT", default_value_t = 14, value_parser = clap::value_parser!(i32).range(1..=366))]
    days: i32,
    /// Print the half-hours of these days as CSV.
    #[arg(long)]
    csv: bool,
    /// Print as CSV what would have been forecast 1 and 14 days ahead on each day of the log, from the days up to then.
    #[arg(long, conflicts_with_all = ["csv", "days"])]
    backtest: bool,
    /// The zone of the days, and of times without an offset; UTC when absent.
    #[arg(long, value_name = "NAME")]
    time_zone: Option<String>,
    #[command(flatten)]
    cdr: CdrArgs,
    #[command(flatten)]
    intervals: IntervalArgs,
}

pub(crate) fn run(args: &ForecastArgs) -> Result<(), Failure> {
    let zone = time_zone(args.time_zone.as_deref().unwrap_or("UTC"))?;
    let special_days = special_days(args)?;
    let files = args.cdr.open(&args.files)?;
    let QueueSeries { mut history, totals, .. } = if args.intervals.applies(&files) {
        args.intervals.history(&files, args.cdr.notation(), &args.queue, &zone)?
    } else {
        let records = args.cdr.read(&files, &zone)?;
        eprint!("{}", records.report);
        QueueSeries { history: history(&records, &args.queue, &zone)?, ..QueueSeries::default() }
    };
    history.retain(|date, _| args.until.is_none_or(|until| *date <= until));
    let (Some(&first), Some(&last)) = (history.keys().next(), history.keys().next_back()) else {
        return Err(Failure::world("the log has no inbound call to learn from"));
    };
    let last = args.until.unwrap_or(last);
    let dates: Vec<Date> = history.keys().copied().collect();
    let queue_id = QueueId::from_name("log").map_err(|why| Failure::world(why.to_string()))?;
    let series = QueueSeries { history, totals, special_days, ..QueueSeries::default() };
    let queues = BTreeMap::from([(queue_id.clone(), series)]);
    let forecaster = CompanyForecaster { zone, queues, adjustments: Vec::new() };
    let latest = forecaster.run_after(last);
    let days: Vec<ForecastDay> = (1..=args.days).map(|lead| latest.day(add_days(last, lead), &[])).collect();
    if days.iter().all(|it| it.queues.is_empty()) {
        let count = latest.history_day_count(&queue_id);
        return Err(Failure::world(format!(
            "a forecast needs {HISTORY_DAY_COUNT_MIN} days of history, and the log has {count} up to {last}"
        )));
    }
    if args.backtest {
        print!("{CSV_HEAD}{}", backtest(&forecaster, &dates));
    } else if args.csv {
        let rows: String = (1..).zip(&days).map(|(lead, day)| half_hours(lead, day)).collect();
        print!("{CSV_HEAD}{rows}");
    } else {
        println!("Forecast from the calls of {first} to {last}. Four days of five fall within the range.\n");
        print!("{}", day_table(&days));
        for LevelShift { date, factor } in latest.level_shifts(&queue_id) {
            println!(
                "The level has changed by {:+.0} % on {date}, and the forecast follows it.",
                (factor - 1.0) * 100.0
            );
        }
        print!("{}", track_record(&forecaster, last));
    }
    Ok(())
}

fn special_days(args: &ForecastArgs) -> Result<BTreeMap<Date, u8>, Failure> {
    let mut days = Vec::new();
    if let Some(path) = &args.special_days {
        let text = std::fs::read_to_string(path)
            .map_err(|why| Failure::world(format!("{}: {why}", path.display())))?;
        let lines = (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim));
        for (number, line) in lines.filter(|(_, it)| !it.is_empty() && !it.starts_with('#')) {
            let placed = |why: String| Failure::usage(format!("{}:{number}: {why}", path.display()));
            days.push(line.parse::<SpecialDay>().map_err(placed)?);
        }
    }
    let days = days.iter().chain(&args.like);
    Ok(days.filter_map(|it| Some((parse_date(&it.date).ok()?, it.weekday))).collect())
}

/// The inbound calls of some queues, or of all, as one series.
fn history(records: &CallRecords, queues: &[String], zone: &TimeZone) -> Result<QueueHistory, Failure> {
    let segments = || records.calls.iter().filter(|it| !it.outbound).flat_map(|it| &it.segments);
    if let Some(unknown) = queues.iter().find(|name| segments().all(|it| it.queue != **name)) {
        return Err(Failure::usage(format!("the log has no call in a queue `{unknown}`")));
    }
    let mut history = QueueHistory::new();
    for segment in segments().filter(|it| queues.is_empty() || queues.contains(&it.queue)) {
        let (date, slot) = local_slot(segment.queued_at, zone);
        let handle = segment.handling().filter(|it| !it.unmeasured).map(|it| it.talk + it.hold + it.wrap_up);
        history.entry(date).or_insert(DayDemand::EMPTY).add(slot, handle);
    }
    Ok(history)
}

/// The forecasts made on each day of the log, and on the closed days that follow it.
fn backtest(forecaster: &CompanyForecaster, dates: &[Date]) -> String {
    let last = dates.last().copied();
    let mut origins: Vec<Date> = dates.iter().flat_map(|it| (0..7).map(|nth| add_days(*it, nth))).collect();
    origins.retain(|it| Some(*it) <= last);
    origins.sort_unstable();
    origins.dedup();
    let of_origin = |origin: Date| {
        let run = forecaster.run_after(origin);
        BACKTEST_LEADS.map(|lead| half_hours(lead, &run.day(add_days(origin, lead), &[])))
    };
    origins.into_iter().flat_map(of_origin).collect()
}

/// The CSV rows of a day; none if it has no forecast.
fn half_hours(lead: i32, day: &ForecastDay) -> String {
    if day.queues.is_empty() {
        return String::new();
    }
    let mut halves: BTreeMap<usize, (f64, f64)> = BTreeMap::new();
    for (nth, (_, slot)) in day.quarters.iter().enumerate() {
        let (quarter, half) = (day.quarter(nth), halves.entry(slot / 2).or_default());
        *half = (half.0 + quarter.mean, half.1.max(quarter.handle_ms));
    }
    halves.into_iter().fold(String::new(), |mut rows, (half, (calls, handle_ms))| {
        let (date, hour, minute, handle_s) = (day.date, half / 2, half % 2 * 30, handle_ms / 1_000.0);
        let _ = writeln!(rows, "{lead},{date},{hour:02}:{minute:02},{calls:.3},{handle_s:.1}");
        rows
    })
}

fn day_table(days: &[ForecastDay]) -> String {
    let row = |day: &ForecastDay| {
        let total = day.total();
        let figures = [total.mean, total.low, total.high, total.handle_ms / 1_000.0];
        let figures =
            figures.map(|it| if day.queues.is_empty() { "-".to_owned() } else { format!("{it:.0}") });
        [day.date.strftime("%a %F").to_string()].into_iter().chain(figures).collect()
    };
    render(&["day", "calls", "from", "to", "AHT s"], &days.iter().map(row).collect::<Vec<_>>())
}

fn track_record(forecaster: &CompanyForecaster, last: Date) -> String {
    let leads = forecaster.accuracy(add_days(last, 1 - SCORED_DAY_COUNT), last, &SCORED_LEADS, &[]);
    if leads.is_empty() {
        return "\nThe log is too short for a track record.\n".to_owned();
    }
    let rows = leads.iter().map(|it| {
        let counts = [it.lead.to_string(), it.day_count.to_string(), it.in_range_count.to_string()];
        let shares = [it.half_hours.wape(), it.days.wape(), it.days.bias(), it.handle.wape()];
        counts.into_iter().chain(shares.map(|share| format!("{:.1}", share * 100.0))).collect()
    });
    let head =
        ["days ahead", "scored", "in range", "half-hour WAPE %", "day WAPE %", "bias %", "handle WAPE %"];
    let table = render(&head, &rows.collect::<Vec<_>>());
    format!(
        "\nTrack record of the last {SCORED_DAY_COUNT} days, each forecast from the days before it:\n\n{table}"
    )
}
