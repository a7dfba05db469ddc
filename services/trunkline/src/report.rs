//! `trunkline report`: the service of a company over a period, as a table, JSON or CSV.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use trunkline_proto::reporting::v1::reporting_service_client::ReportingServiceClient;
use trunkline_proto::reporting::v1::{
    Figures, GetReportRequest, GetReportResponse, ListTermsRequest, Metric, TermState, TermValue,
};
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, address_error, channel_with_deadline};

use crate::endpoints::{Addresses, DATA_DIR};
use crate::live::span;
use crate::{Failure, table};

#[derive(Args)]
pub(crate) struct ReportArgs {
    /// The company, `cmp_…`.
    company: String,
    /// A year, month, week or day (2026, 2026-12, 2026-W51, 2026-12-24), or two of these with `..` between; this month when absent.
    #[arg(long, default_value = "")]
    period: String,
    /// What has a row of its own.
    #[arg(long, value_enum, default_value = "queue")]
    by: By,
    /// The time zone of days and hours; the operator's when absent.
    #[arg(long, default_value = "")]
    time_zone: String,
    /// Only this queue, `que_…`.
    #[arg(long, default_value = "")]
    queue: String,
    /// Print JSON.
    #[arg(long, conflicts_with = "csv")]
    json: bool,
    /// Print CSV: counts and milliseconds, no ratios.
    #[arg(long)]
    csv: bool,
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// Address of reporting's gRPC, instead of looking into the data directory.
    #[arg(long)]
    server: Option<String>,
}

/// What has a row of its own.
#[derive(Clone, Copy, ValueEnum)]
enum By {
    Queue,
    Agent,
    QuarterHour,
    HalfHour,
    Hour,
    Day,
    Week,
    Month,
}

impl By {
    /// The step of the report, and what has rows within it.
    fn asks(self) -> (&'static str, &'static str) {
        match self {
            Self::Queue => ("", "queue"),
            Self::Agent => ("", "agent"),
            Self::QuarterHour => ("quarter_hour", ""),
            Self::HalfHour => ("half_hour", ""),
            Self::Hour => ("hour", ""),
            Self::Day => ("day", ""),
            Self::Week => ("week", ""),
            Self::Month => ("month", ""),
        }
    }
}

pub(crate) async fn run(args: ReportArgs) -> Result<(), Failure> {
    let address = match &args.server {
        Some(address) => address.clone(),
        None => Addresses::read(&args.data)?.service("reporting")?,
    };
    if let Some(problem) = address_error(&address) {
        return Err(Failure::usage(format!("could not ask reporting: {problem}")));
    }
    // A whole month may take a busy service longer than other requests do.
    let mut client = ReportingServiceClient::new(channel_with_deadline(&address, REQUEST_TIME_MAX));
    let (step, by) = args.by.asks();
    let request = GetReportRequest {
        company_id: args.company.clone(),
        period: args.period,
        time_zone: args.time_zone,
        step: step.to_owned(),
        queue_id: args.queue,
        agent_id: String::new(),
        by: by.to_owned(),
        as_of_ms: 0,
    };
    let refused = |status: tonic::Status| match status.code() {
        tonic::Code::InvalidArgument | tonic::Code::NotFound => Failure::usage(status.message().to_owned()),
        _ => Failure::world(format!("could not ask reporting at {address}: {}", status.message())),
    };
    let report = client.get_report(request).await.map_err(refused)?.into_inner();
    let terms = client.list_terms(ListTermsRequest { company_id: args.company, at_ms: 0 }).await;
    let terms = terms.map_err(refused)?.into_inner().terms;
    match () {
        () if args.json => println!("{}", as_json(&report, &terms)),
        () if args.csv => print!("{}", as_csv(&report)),
        () => print!("{}", as_text(&report, &terms)),
    }
    Ok(())
}

/// A metric in one of its definitions.
fn metric<'a>(figures: &'a Figures, name: &str, variant: &str) -> Option<&'a Metric> {
    figures.metrics.iter().find(|it| it.metric == name && it.variant == variant && it.denominator > 0)
}

/// Hundredths of a percent as `81.2 %`.
fn percent(basis_points: u64) -> String {
    let tenths = (basis_points + 5) / 10;
    format!("{}.{} %", tenths / 10, tenths % 10)
}

fn share(it: Option<&Metric>) -> String {
    it.map_or_else(
        || "–".to_owned(),
        |it| percent((it.numerator * 20_000 + it.denominator) / (it.denominator * 2)),
    )
}

fn mean(it: Option<&Metric>) -> String {
    let ms = |it: &Metric| i64::try_from(it.numerator / it.denominator).unwrap_or(i64::MAX);
    it.map_or_else(|| "–".to_owned(), |it| span(ms(it)))
}

const HEAD: [&str; 11] = [
    "calls",
    "answered",
    "gave up",
    "left",
    "waiting",
    "callbacks",
    "in time",
    "mean wait",
    "95 % within",
    "longest",
    "handling",
];

fn cells(it: &Figures) -> Vec<String> {
    let left: u64 = it.left.iter().map(|left| left.visit_count).sum();
    let within = it.percentiles.iter().find(|it| it.percent == 95);
    vec![
        it.entered_count.to_string(),
        it.answered_count.to_string(),
        it.abandoned_count.to_string(),
        left.to_string(),
        it.waiting_count.to_string(),
        it.callback_count.to_string(),
        share(metric(it, "service_level", "genesys")),
        mean(metric(it, "average_speed_of_answer", "answered")),
        within.map_or_else(|| "–".to_owned(), |it| span(it.wait_ms)),
        span(it.wait_ms_max),
        mean(metric(it, "average_handling_time", "talk_hold_wrap_up")),
    ]
}

fn as_text(report: &GetReportResponse, terms: &[TermState]) -> String {
    let first = report.rows.first();
    let key = match first {
        Some(row) if !row.queue_id.is_empty() => "queue",
        Some(row) if !row.agent_id.is_empty() => "agent",
        _ => "from",
    };
    let mut rows: Vec<Vec<String>> = Vec::new();
    for row in &report.rows {
        let name = [&row.queue_id, &row.agent_id, &row.label].into_iter().find(|it| !it.is_empty());
        let mut line = vec![name.cloned().unwrap_or_else(|| "no agent".to_owned())];
        line.extend(row.figures.as_ref().map(cells).unwrap_or_default());
        rows.push(line);
    }
    let mut total = vec!["total".to_owned()];
    total.extend(report.total.as_ref().map(cells).unwrap_or_default());
    rows.push(total);
    let head: Vec<&str> = std::iter::once(key).chain(HEAD).collect();
    let day = |ms: i64| {
        let at = jiff::Timestamp::from_millisecond(ms).ok();
        let local = at.and_then(|at| at.in_tz(&report.time_zone).ok());
        local.map_or_else(|| "?".to_owned(), |it| it.date().to_string())
    };
    let (from, to) = (day(report.from_ms), day(report.to_ms - 1));
    let mut text = format!("{}, {from} to {to}, {}\n\n", report.company_name, report.time_zone);
    text.push_str(&table::render(&head, &rows));
    if !terms.is_empty() {
        text.push_str("\nagreed terms, now:\n");
        let value = |term: &TermState, it: &Option<TermValue>| match it {
            None => "–".to_owned(),
            Some(it) if term.unit == "share" => percent(u64::from(it.basis_points)),
            Some(it) => span(it.value_ms),
        };
        let line = |term: &TermState| {
            let than = if term.more_is_better { "at least" } else { "at most" };
            let expected = term
                .expected
                .as_ref()
                .map(|it| format!("{} to {}", value(term, &it.low), value(term, &it.high)));
            vec![
                term.term.clone(),
                term.period.clone(),
                format!("{than} {}", value(term, &term.agreed)),
                value(term, &term.today),
                value(term, &term.so_far),
                expected.unwrap_or_else(|| "–".to_owned()),
                term.verdict.clone(),
            ]
        };
        let rows: Vec<Vec<String>> = terms.iter().map(line).collect();
        text.push_str(&table::render(
            &["term", "each", "agreed", "today", "so far", "expected", "verdict"],
            &rows,
        ));
    }
    text
}

fn figures_as_json(it: &Figures) -> Value {
    let left: serde_json::Map<String, Value> =
        it.left.iter().map(|left| (left.reason.clone(), json!(left.visit_count))).collect();
    let metrics: Vec<Value> = it
        .metrics
        .iter()
        .map(|it| {
            json!({
                "metric": it.metric, "variant": it.variant, "unit": it.unit,
                "numerator": it.numerator, "denominator": it.denominator,
            })
        })
        .collect();
    json!({
        "entered_count": it.entered_count,
        "answered_count": it.answered_count,
        "abandoned_count": it.abandoned_count,
        "left": left,
        "waiting_count": it.waiting_count,
        "callback_count": it.callback_count,
        "callback_answered_count": it.callback_answered_count,
        "answered_wait_ms": it.answered_wait_ms,
        "abandoned_wait_ms": it.abandoned_wait_ms,
        "wait_ms_max": it.wait_ms_max,
        "talk_ms": it.talk_ms,
        "hold_ms": it.hold_ms,
        "wrap_up_ms": it.wrap_up_ms,
        "percentiles": it.percentiles.iter().map(|it| json!({"percent": it.percent, "wait_ms": it.wait_ms})).collect::<Vec<_>>(),
        "metrics": metrics,
    })
}

fn as_json(report: &GetReportResponse, terms: &[TermState]) -> Value {
    let value = |it: &Option<TermValue>| {
        it.as_ref().map(|it| {
            json!({
                "basis_points": it.basis_points, "value_ms": it.value_ms,
                "numerator": it.numerator, "denominator": it.denominator,
            })
        })
    };
    let term = |it: &TermState| {
        json!({
            "term": it.term, "metric": it.metric, "definition": it.definition, "threshold_ms": it.threshold_ms,
            "version": it.version, "since_ms": it.since_ms, "period": it.period, "unit": it.unit,
            "agreed": value(&it.agreed), "today": value(&it.today), "so_far": value(&it.so_far),
            "previous": value(&it.previous), "verdict": it.verdict,
        })
    };
    let row = |row: &trunkline_proto::reporting::v1::ReportRow| {
        json!({
            "from_ms": row.from_ms, "to_ms": row.to_ms, "label": row.label, "queue_id": row.queue_id,
            "agent_id": row.agent_id, "figures": row.figures.as_ref().map(figures_as_json),
        })
    };
    json!({
        "company_id": report.company_id,
        "company_name": report.company_name,
        "time_zone": report.time_zone,
        "from_ms": report.from_ms,
        "to_ms": report.to_ms,
        "rows": report.rows.iter().map(row).collect::<Vec<_>>(),
        "total": report.total.as_ref().map(figures_as_json),
        "terms": terms.iter().map(term).collect::<Vec<_>>(),
    })
}

fn as_csv(report: &GetReportResponse) -> String {
    let mut text =
        "from,queue_id,agent_id,entered,answered,abandoned,left,waiting,callbacks,callbacks_answered,\
                    answered_wait_ms,abandoned_wait_ms,wait_ms_max,talk_ms,hold_ms,wrap_up_ms\r\n"
            .to_owned();
    for row in &report.rows {
        let Some(it) = &row.figures else { continue };
        let left: u64 = it.left.iter().map(|left| left.visit_count).sum();
        let counts = [
            it.entered_count,
            it.answered_count,
            it.abandoned_count,
            left,
            it.waiting_count,
            it.callback_count,
            it.callback_answered_count,
        ];
        let times = [
            it.answered_wait_ms,
            it.abandoned_wait_ms,
            it.wait_ms_max,
            it.talk_ms,
            it.hold_ms,
            it.wrap_up_ms,
        ];
        let numbers = counts.iter().map(ToString::to_string).chain(times.iter().map(ToString::to_string));
        // Labels and ids have no comma, quote or leading sign.
        let line: Vec<String> = [row.label.clone(), row.queue_id.clone(), row.agent_id.clone()]
            .into_iter()
            .chain(numbers)
            .collect();
        text.push_str(&line.join(","));
        text.push_str("\r\n");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_are_rounded_once_and_nothing_measured_is_no_zero() {
        let metric = |numerator, denominator| Metric { numerator, denominator, ..Metric::default() };
        for (numerator, denominator, text) in
            [(2, 3, "66.7 %"), (1, 1, "100.0 %"), (0, 9, "0.0 %"), (7995, 10_000, "80.0 %")]
        {
            assert_eq!(share(Some(&metric(numerator, denominator))), text);
        }
        assert_eq!((share(None), mean(None)), ("–".to_owned(), "–".to_owned()));
    }
}
