//! The report's tables, and their form for a terminal.

use super::bottlenecks::LIMIT_PERCENT_MIN;
use super::chart::clock_text;
use super::run::RATE_LIMITED;
use super::{Bottleneck, Percentiles, Process, Report, Step, Summary};
use crate::workload::Workload;

/// A table whose first row is its head.
pub(super) type Table = Vec<Vec<String>>;

/// Without trailing zeros after the point.
pub(super) fn number_text(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.').to_owned() } else { text }
}

pub(crate) fn rate_text(rate: f64) -> String {
    number_text(rate, 2)
}

pub(crate) fn percent_text(percent: f64) -> String {
    format!("{} %", number_text(percent, if percent < 0.1 { 4 } else { 2 }))
}

pub(crate) fn duration_text(ms: f64) -> String {
    match ms {
        ..10.0 => format!("{} ms", number_text(ms, 1)),
        10.0..1000.0 => format!("{ms:.0} ms"),
        _ => format!("{} s", number_text(ms / 1000.0, 2)),
    }
}

fn row<const N: usize>(cells: [&str; N]) -> Vec<String> {
    cells.map(str::to_owned).to_vec()
}

impl Summary {
    pub(super) fn share_text(&self, count: u64) -> String {
        percent_text(self.percent(count).unwrap_or_default())
    }
}

impl Report {
    /// One sentence without a full stop.
    pub fn verdict(&self) -> String {
        let missed: Vec<&str> =
            self.thresholds.iter().filter(|it| !it.passed).map(|it| it.name.as_str()).collect();
        let capacity =
            self.capacity.as_ref().and_then(|it| Some((rate_text(it.calls_per_second?), it.limit_found)));
        match (self.stopped, missed.is_empty(), capacity) {
            (true, ..) => "the test was stopped before its end".to_owned(),
            (false, false, _) => format!("missed thresholds: {}", missed.join(", ")),
            (false, true, Some((rate, true))) => format!("the capacity is {rate} calls a second"),
            (false, true, Some((rate, false))) => format!("the capacity is {rate} calls a second or more"),
            (false, true, None) => "all thresholds were met".to_owned(),
        }
    }

    /// Says what limited the run; `None` if no threshold was missed, or the result is of a release that did not look.
    pub(super) fn limit_text(&self) -> Option<String> {
        self.missed().next().filter(|_| !self.version.is_empty())?;
        let Some(limit) = self.bottlenecks.iter().find(|it| it.limiting) else {
            let hint = if self.processes.is_empty() {
                " Set `metrics` to look into the cluster's processes too."
            } else {
                ""
            };
            let explained = self.warnings.iter().any(|it| it == RATE_LIMITED);
            return (!explained)
                .then(|| format!("No single bottleneck explains the missed thresholds.{hint}"));
        };
        let ([length, from, to], share) = (limit.times(), limit.breaches_percent.unwrap_or_default());
        let alike = |it: &&Bottleneck| {
            it.cause == limit.cause && it.process.is_some() && it.breaches_percent >= Some(LIMIT_PERCENT_MIN)
        };
        let others = match self.bottlenecks.iter().filter(alike).count() {
            0 | 1 => String::new(),
            count => format!(" In all, {count} processes had this bottleneck then: look at what they share."),
        };
        Some(format!(
            "Likely limit: {}, for {length} between {from} and {to}. That coincides with {share:.0} % of the breaches.{others}",
            limit.description
        ))
    }

    pub(super) fn tables(&self) -> Vec<(&'static str, Table)> {
        let mut checks = vec![row(["threshold", "limit", "measured", "result"])];
        checks.extend(
            self.thresholds.iter().map(|it| row([&it.name, &it.limit, &it.measured, result(it.passed)])),
        );
        let mut times = vec![row(["time", "p50", "p95", "p99", "max"])];
        let mut outcomes =
            vec![row(["outcome", if self.chats.is_some() { "contacts" } else { "calls" }, "share"])];
        for (workload, summary, _) in self.workloads() {
            for timing in workload.timings() {
                let Some(Percentiles { p50, p95, p99, max }) = timing.percentiles(summary) else { continue };
                times.push(
                    std::iter::once(workload.key(timing.name()))
                        .chain([p50, p95, p99, max].map(duration_text))
                        .collect(),
                );
            }
            outcomes.extend(outcome_rows(workload, summary));
        }
        vec![("Thresholds", checks), ("Times", times), ("Outcomes", outcomes)]
    }

    /// The tables that need the width of a page; only those that have rows.
    pub(super) fn wide_tables(&self) -> Vec<(&'static str, Table)> {
        let mut steps = vec![row(["calls/s", "calls", "failed", "setup p99", "ring p99", "result"])];
        steps.extend(self.capacity.iter().flat_map(|it| &it.steps).map(step_row));
        let mut bottlenecks = vec![row(["bottleneck", "for", "from", "until", "breaches"])];
        bottlenecks.extend(self.bottlenecks.iter().map(Bottleneck::row));
        let mut processes = vec![row([
            "process",
            "version",
            "cores",
            "peak",
            "waiting threads",
            "memory",
            "log append",
            "Raft command",
        ])];
        processes.extend(self.processes.iter().map(process_row));
        let all = [("Capacity search", steps), ("Bottlenecks", bottlenecks), ("Processes", processes)];
        all.into_iter().filter(|(_, rows)| rows.len() > 1).collect()
    }

    /// The tables and warnings for a terminal.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for (_, table) in self.tables().into_iter().chain(self.wide_tables()) {
            let width = |column: usize| table.iter().map(|it| it[column].chars().count()).max().unwrap_or(0);
            for row in &table {
                let cells = row.iter().enumerate().map(|(column, cell)| format!("{cell:<0$}", width(column)));
                text.push_str(cells.collect::<Vec<_>>().join("  ").trim_end());
                text.push('\n');
            }
            text.push('\n');
        }
        text.extend(self.warnings.iter().chain(&self.limit_text()).map(|it| format!("{it}\n")));
        text
    }
}

fn outcome_rows(workload: Workload, summary: &Summary) -> Table {
    let all =
        [("completed", summary.completed), ("abandoned", summary.abandoned), ("failed", summary.failed)];
    let causes = summary.failures.iter().map(|(cause, count)| (format!("failed: {cause}"), *count));
    let cut_short = all
        .iter()
        .fold(summary.calls.saturating_sub(summary.unanswered), |rest, it| rest.saturating_sub(it.1));
    let causes = causes.chain((cut_short > 0).then(|| ("interrupted".to_owned(), cut_short)));
    let counts = all.into_iter().map(|(name, count)| (name.to_owned(), count)).chain(causes);
    let rows =
        counts.map(|(name, count)| vec![workload.key(&name), count.to_string(), summary.share_text(count)]);
    let unanswered = row([&workload.key("unanswered"), &summary.unanswered.to_string(), "-"]);
    rows.chain((workload == Workload::Campaign).then_some(unanswered)).collect()
}

fn or_dash(value: Option<f64>, text: fn(f64) -> String) -> String {
    value.map_or_else(|| "-".to_owned(), text)
}

fn process_row(process: &Process) -> Vec<String> {
    let (figures, hundredths) = (process.summary, |it| format!("{it:.2}"));
    vec![
        process.label(),
        process.versions.join(", "),
        or_dash(figures.cpu_cores, hundredths),
        or_dash(process.timeline.iter().filter_map(|it| it.cpu_cores).reduce(f64::max), hundredths),
        or_dash(figures.cpu_wait_threads, hundredths),
        or_dash(figures.memory_mib, memory_text),
        or_dash(figures.append_ms, duration_text),
        or_dash(figures.raft_ms, duration_text),
    ]
}

pub(super) fn memory_text(mib: f64) -> String {
    format!("{mib:.0} MiB")
}

impl Bottleneck {
    /// Its length, its first moment and its last.
    fn times(&self) -> [String; 3] {
        let (first, last) =
            (self.periods.first().map_or(0.0, |it| it[0]), self.periods.last().map_or(0.0, |it| it[1]));
        [
            format!("{} s", number_text(self.seconds.max(0.1), 1)),
            clock_text(first as u64),
            clock_text(last.round() as u64),
        ]
    }

    fn row(&self) -> Vec<String> {
        let [length, from, to] = self.times();
        vec![
            self.description.clone(),
            length,
            from,
            to,
            or_dash(self.breaches_percent.map(f64::round), percent_text),
        ]
    }
}

const fn result(passed: bool) -> &'static str {
    if passed { "met" } else { "missed" }
}

fn step_row(step: &Step) -> Vec<String> {
    let p99 = |times: Option<Percentiles>| times.map_or_else(|| "-".to_owned(), |it| duration_text(it.p99));
    let missed: Vec<&str> =
        step.thresholds.iter().filter(|it| !it.passed).map(|it| it.name.as_str()).collect();
    let (summary, result) = (&step.summary, format!("{} {}", result(step.passed()), missed.join(", ")));
    let failed = summary.share_text(summary.failed);
    vec![
        rate_text(step.rate),
        summary.calls.to_string(),
        failed,
        p99(summary.setup_ms),
        p99(summary.ring_ms),
        result.trim_end().to_owned(),
    ]
}
