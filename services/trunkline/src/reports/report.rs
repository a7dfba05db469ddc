//! `trunkline report`: the service of a company over a period, as a table, JSON or CSV.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{
    Figures, GetReportRequest, GetReportResponse, ListTermsRequest, Metric, ReportRow, TermState, TermValue,
};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;

use crate::endpoints::{DATA_DIR, Target};
use crate::live::span;
use crate::{Failure, table};

#[derive(Args)]
pub(crate) struct ReportArgs {
    /// The company, `cmp_…`.
    company: String,
    /// A year, month, week or day (2026, 2026-12, 2026-W51, 2026-12-24), or two of these with `..` between; this month when absent.
    #[arg(long, default_value = "")]
    period: String,
    /// The grouping of the rows.
    #[arg(long, value_enum, default_value = "queue")]
    by: By,
    /// The time zone of days and hours; the operator's when absent.
    #[arg(long, default_value = "")]
    time_zone: String,
    /// Only this queue, `que_…`.
    #[arg(long, default_value = "")]
    queue: String,
    /// Only this agent, `agt_…`.
    #[arg(long, default_value = "")]
    agent: String,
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

/// The grouping of the rows.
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
    // A whole month may take a busy service longer than other requests do.
    let reporting =
        Target::of(Identity::Reporting, args.server.as_ref(), (&args.data, None), REQUEST_TIME_MAX)?;
    let (address, mut client) = (&reporting.address, ReportingServiceClient::new(reporting.channel()));
    let (step, by) = args.by.asks();
    let request = GetReportRequest {
        company_id: args.company.clone(),
        period: args.period.clone(),
        time_zone: args.time_zone,
        step: step.to_owned(),
        queue_id: args.queue,
        agent_id: args.agent,
        by: by.to_owned(),
        as_of_ms: 0,
        channel: String::new(),
    };
    let refused = |status: tonic::Status| match status.code() {
        tonic::Code::InvalidArgument | tonic::Code::NotFound => Failure::usage(status.message().to_owned()),
        _ => Failure::world(format!("could not ask reporting at {address}: {}", status.message())),
    };
    let report = client.get_report(request).await.map_err(refused)?.into_inner();
    let request = ListTermsRequest { company_id: args.company, at_ms: 0, period: args.period };
    let terms = client.list_terms(request).await.map_err(refused)?.into_inner().terms;
    match () {
        () if args.json => println!("{}", as_json(&report, &terms)),
        () if args.csv => print!("{}", as_csv(&report)),
        () => print!("{}", as_text(&report, args.by, &terms)),
    }
    Ok(())
}

/// A metric in one of its definitions.
fn metric<'a>(figures: &'a Figures, name: &str, variant: &str) -> Option<&'a Metric> {
    figures.metrics.iter().find(|it| it.metric == name && it.variant == variant && it.denominator > 0)
}

/// The service level by the company's definition. Reporting of an earlier release knows only the usual one.
fn service_level(figures: &Figures) -> Option<&Metric> {
    match &figures.service_level {
        Some(agreed) => Some(agreed).filter(|it| it.denominator > 0),
        None => metric(figures, "service_level", "genesys"),
    }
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

const HEAD: [&str; 17] = [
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
    "outbound",
    "handled",
    "transferred",
    "talk",
    "hold",
    "wrap-up",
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
        share(service_level(it)),
        mean(metric(it, "average_speed_of_answer", "answered")),
        within.map_or_else(|| "–".to_owned(), |it| span(it.wait_ms)),
        span(it.wait_ms_max),
        mean(metric(it, "average_handling_time", "talk_hold_wrap_up")),
        it.outbound_count.to_string(),
        it.handled_count.to_string(),
        share(metric(it, "transfer_rate", "of_handled")),
        span(it.talk_ms),
        span(it.hold_ms),
        span(it.wrap_up_ms),
    ]
}

fn as_text(report: &GetReportResponse, by: By, terms: &[TermState]) -> String {
    let key = match by {
        By::Queue => "queue",
        By::Agent => "agent",
        _ => "from",
    };
    let mut rows: Vec<Vec<String>> = Vec::new();
    for row in &report.rows {
        let name = match by {
            By::Queue => &row.queue_id,
            By::Agent if row.agent_id.is_empty() => "no agent",
            By::Agent => &row.agent_id,
            _ => &row.label,
        };
        let mut line = vec![name.to_owned()];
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
    if let Some(it) = report.published.as_ref().filter(|it| !it.corrections.is_empty()) {
        let late_fact = (!it.cause.is_empty()).then(|| format!("The late fact {} changed them.", it.cause));
        let cause = [it.rule_change.as_str(), late_fact.as_deref().unwrap_or_default()].join(" ");
        let (count, day) = (it.corrections.len(), day(report.published_at_ms));
        text.push_str(&format!("\n{count} published figures were corrected on {day}. {}\n", cause.trim()));
    }
    if !terms.is_empty() {
        text.push_str("\nagreed terms:\n");
        text.push_str(&terms_as_text(terms));
    }
    text
}

fn terms_as_text(terms: &[TermState]) -> String {
    let value = |term: &TermState, it: &Option<TermValue>| match it {
        None => "–".to_owned(),
        Some(it) if term.unit == "share" => percent(u64::from(it.basis_points)),
        Some(it) => span(it.value_ms),
    };
    let now_ms = jiff::Timestamp::now().as_millisecond();
    let line = |term: &TermState| {
        let than = if term.more_is_better { "at least" } else { "at most" };
        let expected = term.expected.as_ref().filter(|_| now_ms < term.to_ms);
        let expected = expected.map(|it| format!("{} to {}", value(term, &it.low), value(term, &it.high)));
        // A term whose period is longer than the report's is judged by all of its period so far.
        let measured = match term.periods.as_slice() {
            [only] => &only.value,
            _ => &term.overall,
        };
        vec![
            term.term.clone(),
            term.period.clone(),
            format!("{than} {}", value(term, &term.agreed)),
            value(term, measured),
            expected.unwrap_or_else(|| "–".to_owned()),
            verdict(term),
            exclusions(term),
        ]
    };
    let rows: Vec<Vec<String>> = terms.iter().map(line).collect();
    table::render(&["term", "each", "agreed", "measured", "expected", "verdict", "not counted"], &rows)
}

fn verdict(term: &TermState) -> String {
    match (term.missed_period_count, term.period_count) {
        (0, _) | (_, 1) => term.verdict.clone(),
        (missed, all) if term.period == "day" => format!("missed on {missed} of {all} days"),
        (missed, all) => format!("missed in {missed} of {all} {}s", term.period),
    }
}

fn exclusions(term: &TermState) -> String {
    let short = (term.short_abandon_ms > 0)
        .then(|| format!("{} abandoned within {}", term.short_abandon_count, span(term.short_abandon_ms)));
    let hours = (!term.calendar_id.is_empty()).then(|| format!("outside {}", term.calendar_id));
    short.into_iter().chain(hours).collect::<Vec<_>>().join(", ")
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
        "consult_ms": it.consult_ms,
        "dialling_ms": it.dialling_ms,
        "outbound_count": it.outbound_count,
        "outbound_answered_count": it.outbound_answered_count,
        "handled_count": it.handled_count,
        "transferred_count": it.transferred_count,
        "consulted_count": it.consulted_count,
        "requeued_count": it.requeued_count,
        "requeued_abandoned_count": it.requeued_abandoned_count,
        "abandoned_short_count": it.abandoned_short_count,
        "no_answer_needed_count": it.no_answer_needed_count,
        "spam_count": it.spam_count,
        "closed_unanswered_count": closed_unanswered_count(it),
        "percentiles": it.percentiles.iter().map(|it| json!({"percent": it.percent, "wait_ms": it.wait_ms})).collect::<Vec<_>>(),
        "metrics": metrics,
    })
}

fn closed_unanswered_count(figures: &Figures) -> u64 {
    figures.responses.iter().find(|it| it.kind == "resolution").map_or(0, |it| it.closed_unanswered_count)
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
        let periods = it.periods.iter();
        let periods =
            periods.map(|it| json!({"label": it.label, "value": value(&it.value), "verdict": it.verdict}));
        json!({
            "term": it.term, "metric": it.metric, "definition": it.definition, "threshold_ms": it.threshold_ms,
            "version": it.version, "since_ms": it.since_ms, "period": it.period, "unit": it.unit,
            "agreed": value(&it.agreed), "today": value(&it.today), "so_far": value(&it.so_far),
            "previous": value(&it.previous), "verdict": it.verdict, "previous_verdict": it.previous_verdict,
            "overall": value(&it.overall), "periods": periods.collect::<Vec<_>>(), "period_count": it.period_count,
            "missed_period_count": it.missed_period_count, "short_abandon_ms": it.short_abandon_ms,
            "short_abandon_count": it.short_abandon_count, "calendar_id": it.calendar_id,
        })
    };
    let row = |row: &ReportRow| {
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
                    answered_wait_ms,abandoned_wait_ms,wait_ms_max,talk_ms,hold_ms,wrap_up_ms,\
                    outbound_count,outbound_answered_count,handled_count,transferred_count,consulted_count,\
                    no_answer_needed_count,spam_count,closed_unanswered_count\r\n"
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
        let later_counts = [
            it.outbound_count,
            it.outbound_answered_count,
            it.handled_count,
            it.transferred_count,
            it.consulted_count,
            it.no_answer_needed_count,
            it.spam_count,
            closed_unanswered_count(it),
        ];
        let numbers = counts.iter().map(ToString::to_string).chain(times.iter().map(ToString::to_string));
        let numbers = numbers.chain(later_counts.iter().map(ToString::to_string));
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
    fn a_term_says_how_often_it_was_missed_and_what_it_leaves_out() {
        let term = |period: &str, missed_period_count, period_count| TermState {
            period: period.to_owned(),
            verdict: if missed_period_count > 0 { "missed" } else { "kept" }.to_owned(),
            missed_period_count,
            period_count,
            ..TermState::default()
        };
        let terms = [term("day", 1, 25), term("day", 0, 25), term("week", 2, 5), term("month", 1, 1)];
        assert_eq!(
            terms.each_ref().map(verdict),
            ["missed on 1 of 25 days", "kept", "missed in 2 of 5 weeks", "missed"]
        );
        let short = TermState { short_abandon_ms: 5_000, short_abandon_count: 3, ..TermState::default() };
        assert_eq!(exclusions(&short), "3 abandoned within 5 s");
    }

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
