//! The report's tables, and their form for a terminal.

use super::{Percentiles, Report, Step, Summary};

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

    pub(super) fn tables(&self) -> Vec<(&'static str, Table)> {
        let summary = &self.summary;
        let mut checks = vec![row(["threshold", "limit", "measured", "result"])];
        checks.extend(
            self.thresholds.iter().map(|it| row([&it.name, &it.limit, &it.measured, result(it.passed)])),
        );

        let mut times = vec![row(["time", "p50", "p95", "p99", "max"])];
        let named = [
            ("setup", summary.setup_ms),
            ("ring", summary.ring_ms),
            ("wait", summary.wait_ms),
            ("silence", summary.silence_ms),
        ];
        for (name, percentiles) in named {
            let Some(Percentiles { p50, p95, p99, max }) = percentiles else { continue };
            times.push(
                std::iter::once(name.to_owned()).chain([p50, p95, p99, max].map(duration_text)).collect(),
            );
        }

        let mut outcomes = vec![row(["outcome", "calls", "share"])];
        let all =
            [("completed", summary.completed), ("abandoned", summary.abandoned), ("failed", summary.failed)];
        let causes = summary.failures.iter().map(|(cause, count)| (format!("failed: {cause}"), *count));
        let counts = all.into_iter().map(|(name, count)| (name.to_owned(), count)).chain(causes);
        outcomes.extend(counts.map(|(name, count)| vec![name, count.to_string(), summary.share_text(count)]));

        let mut tables = vec![("Thresholds", checks), ("Times", times), ("Outcomes", outcomes)];
        if let Some(capacity) = &self.capacity {
            let mut steps = vec![row(["calls/s", "calls", "failed", "setup p99", "ring p99", "result"])];
            steps.extend(capacity.steps.iter().map(step_row));
            tables.push(("Capacity search", steps));
        }
        tables
    }

    /// The tables and warnings for a terminal.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for (_, table) in self.tables() {
            let width = |column: usize| table.iter().map(|it| it[column].chars().count()).max().unwrap_or(0);
            for row in &table {
                let cells = row.iter().enumerate().map(|(column, cell)| format!("{cell:<0$}", width(column)));
                text.push_str(cells.collect::<Vec<_>>().join("  ").trim_end());
                text.push('\n');
            }
            text.push('\n');
        }
        text.extend(self.warnings.iter().map(|it| format!("{it}\n")));
        text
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
