//! The report as one HTML file, without scripts and without anything to fetch.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::chart::{Frame, Series, clock_text, plain};
use super::text::{Table, memory_text};
use super::{
    Check, Interval, Percentiles, Process, ProcessInterval, Report, Summary, duration_text, percent_text,
};
use crate::workload::{Timing, Workload};

const STYLE: &str = include_str!("report.css");
/// The colours of the processes in a chart. It shows those with the highest peaks.
const PROCESS_CLASSES: [&str; 4] = ["first", "second", "third", "fourth"];
const GLOSSARY: &str = "Contacts count in the interval in which they began. Setup: from the INVITE, or a chat's first message, to the \
    cluster's answer. Ring: from that answer until an agent gets the offer. Wait: from the start until the agent is connected. \
    Silence: the longest time in a conversation in which one party did not hear the other. Delivery: the slowest message of a chat. \
    Connect: from a lead's answer until it hears the agent. A breach is a contact that counted against a missed threshold.";

impl Report {
    pub fn html(&self) -> String {
        let interval_count = self.workloads().map(|it| it.2.len()).max().unwrap_or(0);
        let frame = Frame {
            seconds: self.interval_seconds.saturating_mul(interval_count as u64).max(1),
            shaded: self.bottlenecks.iter().find(|it| it.limiting).map_or(&[], |it| &it.periods),
        };
        let mut page = self.header(frame.seconds);
        // Writing to a String cannot fail.
        if let Some(limit) = self.limit_text() {
            let shading = if frame.shaded.is_empty() { "" } else { " The charts shade that time." };
            let _ = writeln!(page, "<p class=\"limit\">{}{shading}</p>", escape(&limit));
        }
        for warning in &self.warnings {
            let _ = writeln!(page, "<p class=\"warning\">{}</p>", escape(warning));
        }
        let tables =
            |all: Vec<(&str, Table)>| all.iter().map(|(title, rows)| table(title, rows)).collect::<String>();
        let _ = writeln!(page, "<div class=\"tables\">{}</div>", tables(self.tables()));
        for (workload, summary, timeline) in self.workloads() {
            let (title, headlines) =
                (capitalised(workload.name()), self.headlines(workload, summary, timeline));
            let charts = self.workload_charts(&frame, workload, timeline);
            let _ =
                writeln!(page, "<h2>{title}</h2><dl>{headlines}</dl><div class=\"charts\">{charts}</div>");
        }
        if !self.processes.is_empty() {
            let _ =
                writeln!(page, "<h2>Cluster</h2><div class=\"charts\">{}</div>", self.process_charts(&frame));
        }
        let _ = writeln!(page, "<div class=\"tables wide\">{}</div>", tables(self.wide_tables()));
        if !self.scenario.is_empty() {
            let _ = writeln!(page, "<h2>Scenario</h2><pre>{}</pre>", escape(self.scenario.trim()));
        }
        format!("{page}<footer>{GLOSSARY}</footer></html>\n")
    }

    fn header(&self, seconds: u64) -> String {
        let Self { company, started_at, agents, media_nodes, .. } = self;
        let (length, nodes) =
            (clock_text(seconds), if *media_nodes == 1 { "media node" } else { "media nodes" });
        let mut facts =
            format!("{company} · {started_at} · {length} · {agents} agents · {media_nodes} {nodes}");
        let versions: BTreeSet<&str> =
            self.processes.iter().flat_map(|it| &it.versions).map(String::as_str).collect();
        for (name, value) in [
            ("at", &self.gateway),
            ("cluster", &Vec::from_iter(versions).join(", ")),
            ("generator", &self.version),
        ] {
            if !value.is_empty() {
                let _ = write!(facts, " · {name} {value}");
            }
        }
        let [company, facts, verdict] = [company, &facts, &capitalised(&self.verdict())].map(|it| escape(it));
        let class = if self.passed { "met" } else { "missed" };
        format!(
            "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
             <title>Load test of {company}</title><style>{STYLE}</style>\n\
             <header><p>Trunkline load test · {facts}</p><h1 class=\"{class}\">{verdict}</h1></header>\n"
        )
    }

    fn headlines(&self, workload: Workload, summary: &Summary, timeline: &[Interval]) -> String {
        let talking = timeline.iter().map(|it| it.talking).reduce(f64::max);
        let of_step = if self.capacity.is_some() { " of the step shown" } else { "" };
        let mut figures = vec![
            (capitalised(workload.unit()) + of_step, Some(summary.calls.to_string())),
            ("Failed".to_owned(), Some(summary.share_text(summary.failed))),
            ("Peak conversations".to_owned(), talking.map(|it| format!("{it:.0}"))),
        ];
        for timing in workload.timings().iter().filter(|it| !matches!(it, Timing::Wait | Timing::Silence)) {
            let p99 = timing.percentiles(summary).map(|it| duration_text(it.p99));
            figures.push((format!("{}, p99", capitalised(timing.name())), p99));
        }
        figures.push(("Audio loss".to_owned(), summary.audio_loss_percent.map(percent_text)));
        figures
            .into_iter()
            .filter_map(|(name, value)| Some(format!("<div><dt>{name}</dt><dd>{}</dd></div>", value?)))
            .collect()
    }

    /// The thresholds whose names have this prefix, each with the rest of its name.
    fn limits<'a>(&'a self, prefix: &str) -> Vec<(&'a str, f64)> {
        let limit = |it: &'a Check| Some((it.name.strip_prefix(prefix)?, it.limit_value?));
        self.thresholds.iter().filter_map(limit).collect()
    }

    fn workload_charts(&self, frame: &Frame<'_>, workload: Workload, timeline: &[Interval]) -> String {
        let series = |name: &str, class, value: &dyn Fn(&Interval) -> Option<f64>| Series {
            name: name.to_owned(),
            class,
            values: timeline.iter().map(value).collect(),
        };
        let rate = |name, class, count: fn(&Summary) -> u64| {
            series(name, class, &|it| Some(count(&it.summary) as f64 / self.interval_seconds.max(1) as f64))
        };
        let rates = [
            series("planned", "planned", &|it| it.planned_rate),
            rate("placed", "first", |it| it.calls),
            rate("abandoned", "second", |it| it.abandoned),
            rate("failed", "bad", |it| it.failed),
        ];
        let waiting = if workload == Workload::Campaign { "ringing" } else { "waiting" };
        let live = [
            series("with an agent", "first", &|it| Some(it.talking)),
            series(waiting, "second", &|it| Some(it.waiting)),
        ];
        let unit = capitalised(workload.unit());
        let mut charts = frame.figure(&format!("{unit} a second"), plain, &rates, &[]);
        charts += &frame.figure(&format!("{unit} in progress"), plain, &live, &[]);
        for timing in workload.timings() {
            let limits = self.limits(&workload.key(&format!("{}_", timing.name())));
            // The wait is the sum of two other charts and the scenario's `answer_after`.
            if *timing == Timing::Wait && limits.is_empty() {
                continue;
            }
            let of = |name, class, statistic: fn(Percentiles) -> f64| {
                series(name, class, &|it| timing.percentiles(&it.summary).map(statistic))
            };
            let mut lines = vec![
                of("p50", "first", |it| it.p50),
                of("p99", "second", |it| it.p99),
                of("max", "third", |it| it.max),
            ];
            // Below 100 contacts an interval, the slowest is the p99.
            lines.dedup_by(|max, p99| max.name == "max" && max.values == p99.values);
            charts += &frame.figure(&capitalised(timing.name()), duration_text, &lines, &limits);
        }
        let loss = [series("frames lost", "first", &|it| it.summary.audio_loss_percent)];
        charts + &frame.figure("Audio loss", percent_text, &loss, &self.limits(&workload.key("audio_")))
    }

    fn process_charts(&self, frame: &Frame<'_>) -> String {
        let chart = |title, label: fn(f64) -> String, value: fn(&ProcessInterval) -> Option<f64>| {
            let peak = |it: &Process| it.timeline.iter().filter_map(value).fold(-1.0, f64::max);
            let mut highest: Vec<&Process> = self.processes.iter().collect();
            highest.sort_by(|a, b| peak(b).total_cmp(&peak(a)));
            let series = |(it, class): (&Process, _)| Series {
                name: it.label(),
                class,
                values: it.timeline.iter().map(value).collect(),
            };
            frame.figure(
                title,
                label,
                &highest.into_iter().zip(PROCESS_CLASSES).map(series).collect::<Vec<_>>(),
                &[],
            )
        };
        [
            chart("Processor cores used", plain, |it| it.cpu_cores),
            chart("Threads waiting for a processor", plain, |it| it.cpu_wait_threads),
            chart("Append to the event log, mean", duration_text, |it| it.append_ms),
            chart("Raft command, mean", duration_text, |it| it.raft_ms),
            chart("Memory", memory_text, |it| it.memory_mib),
            chart("Context switches a second", plain, |it| it.context_switches_per_second),
        ]
        .concat()
    }
}

fn table(title: &str, rows: &Table) -> String {
    let mut html = format!("<section><h2>{title}</h2><table>");
    for (index, row) in rows.iter().enumerate() {
        let tag = if index == 0 { "th" } else { "td" };
        html.push_str("<tr>");
        for cell in row {
            let result = ["met", "missed"].into_iter().find(|it| cell.split(' ').next() == Some(*it));
            let class = result.map(|it| format!(" class=\"{it}\"")).unwrap_or_default();
            let _ = write!(html, "<{tag}{class}>{}</{tag}>", escape(cell));
        }
        html.push_str("</tr>");
    }
    html + "</table></section>"
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

pub(super) fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::super::Bottleneck;
    use super::*;

    #[test]
    fn the_page_shows_text_as_text_and_only_the_charts_that_have_figures() {
        let report = Report {
            company: "<script>".to_owned(),
            warnings: vec!["<img src=x>".to_owned()],
            timeline: vec![Interval::default(); 3],
            scenario: "</pre><script>".to_owned(),
            version: "<img>".to_owned(),
            thresholds: vec![Check::default()],
            processes: vec![Process {
                services: vec!["<img>".to_owned()],
                versions: vec!["<img>".to_owned()],
                timeline: vec![ProcessInterval { cpu_cores: Some(1.0), ..ProcessInterval::default() }],
                ..Process::default()
            }],
            bottlenecks: vec![Bottleneck {
                description: "<img>".to_owned(),
                limiting: true,
                ..Bottleneck::default()
            }],
            ..Report::default()
        };
        let page = report.html();
        assert!(
            !page.contains("<script") && !page.contains("<img") && page.contains("&lt;script&gt;"),
            "{page}"
        );
        assert_eq!(page.matches("<svg").count(), 3);
        assert!(!page.contains("NaN"), "{page}");
    }

    #[test]
    fn a_chart_has_its_own_threshold_a_dot_for_the_slowest_call_and_the_time_of_the_limit() {
        let mut timeline = vec![Interval::default(); 4];
        timeline[2].summary.setup_ms = Some(Percentiles { p50: 10.0, p95: 20.0, p99: 30.0, max: 1000.0 });
        let check = |(name, limit): (&str, f64)| Check {
            name: name.to_owned(),
            limit_value: Some(limit),
            ..Check::default()
        };
        let thresholds =
            [("setup_p99", 500.0), ("setup_max", 60_000.0), ("chats.setup_p50", 7.0)].map(check).to_vec();
        let bottlenecks =
            vec![Bottleneck { periods: vec![[4.0, 9.0]], limiting: true, ..Bottleneck::default() }];
        let page =
            Report { interval_seconds: 2, timeline, thresholds, bottlenecks, ..Report::default() }.html();
        let chart = page.split("<figure>").find(|it| it.contains("<h3>Setup")).unwrap();
        for expected in [
            "p99 ≤ 500 ms</span><span class=\"key threshold\">max ≤ 60 s, off the scale</span></figcaption>",
            r#"<path class="line threshold" d="M62 87.0h478"/>"#,
            r#"<circle class="third" cx="360.8" cy="10.0""#,
            r#"<path class="shade" d="M301.0 164v-154H540.0v154"/>"#,
        ] {
            assert!(chart.contains(expected), "{expected} in {chart}");
        }
    }

    #[test]
    fn a_result_without_the_later_fields_is_reported() {
        let summary = serde_json::json!({"calls": 2, "completed": 1, "abandoned": 0, "failed": 1, "failures": {"sip_503": 1}});
        let result = serde_json::json!({
            "passed": false, "stopped": false, "company": "cmp_load", "agents": 2, "media_nodes": 1, "started_at": "2026-12-26T05:49:08Z",
            "thresholds": [{"name": "failed", "limit": "at most 0 %", "measured": "50 %", "passed": false}],
            "summary": summary, "capacity": null, "warnings": [], "interval_seconds": 1,
            "timeline": [{"waiting": 0.5, "talking": 0.5, "summary": summary}],
        });
        let page = serde_json::from_value::<Report>(result).unwrap().html();
        assert!(page.contains("<td>failed: sip_503</td><td>1</td><td>50 %</td>"), "{page}");
        assert!(!page.contains("bottleneck") && !page.contains(">planned<"), "{page}");
    }
}
