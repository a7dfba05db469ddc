//! The report as one HTML file, without scripts and without anything to fetch.

use std::fmt::Write as _;

use super::chart::{Series, clock_text, figure, plain};
use super::text::Table;
use super::{Interval, Percentiles, Report, Summary, duration_text, percent_text};

const STYLE: &str = include_str!("report.css");

impl Report {
    pub fn html(&self) -> String {
        let Self { agents, media_nodes, summary, .. } = self;
        let (company, started_at) = (escape(&self.company), escape(&self.started_at));
        let (class, verdict) =
            (if self.passed { "met" } else { "missed" }, escape(&capitalised(&self.verdict())));
        let length = clock_text(self.interval_seconds.saturating_mul(self.timeline.len() as u64));
        let nodes = if *media_nodes == 1 { "media node" } else { "media nodes" };
        // Writing to a String cannot fail.
        let mut page = format!(
            "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
             <title>Load test of {company}</title><style>{STYLE}</style>\n<header><p>Trunkline load test · {company} · \
             {started_at} · {length} · {agents} agents · {media_nodes} {nodes}</p><h1 class=\"{class}\">{verdict}</h1></header>\n"
        );
        for warning in &self.warnings {
            let _ = writeln!(page, "<p class=\"warning\">{}</p>", escape(warning));
        }
        let p99 = |times: Option<Percentiles>| times.map(|it| duration_text(it.p99));
        let talking = self.timeline.iter().map(|it| it.talking).reduce(f64::max);
        page.push_str("<dl>");
        for (name, value) in [
            (
                if self.capacity.is_some() { "Calls of the step shown" } else { "Calls" },
                Some(summary.calls.to_string()),
            ),
            ("Failed", Some(summary.share_text(summary.failed))),
            ("Peak conversations", talking.map(|it| format!("{it:.0}"))),
            ("Setup, p99", p99(summary.setup_ms)),
            ("Queue to phone, p99", p99(summary.ring_ms)),
            ("Audio loss", summary.audio_loss_percent.map(percent_text)),
        ] {
            let _ = write!(page, "<div><dt>{name}</dt><dd>{}</dd></div>", value.as_deref().unwrap_or("–"));
        }
        let tables: String = self.tables().iter().map(|(title, rows)| table(title, rows)).collect();
        let _ = write!(
            page,
            "</dl>\n<div class=\"charts\">{}</div>\n<div class=\"tables\">{tables}</div>\n",
            self.charts()
        );
        page + "<footer>Calls count in the interval in which they began. Setup: from the INVITE to the media node's answer. \
                Ring: from that answer until an agent's phone rings. Wait: from the INVITE until the agent is connected. \
                Silence: the longest time in a conversation in which one party did not hear the other.</footer></html>\n"
    }

    fn charts(&self) -> String {
        let seconds = self.interval_seconds.max(1);
        let series = |name, class, value: &dyn Fn(&Interval) -> Option<f64>| Series {
            name,
            class,
            values: self.timeline.iter().map(value).collect(),
        };
        let rate = |name, class, count: fn(&Summary) -> u64| {
            series(name, class, &|it| Some(count(&it.summary) as f64 / seconds as f64))
        };
        let times = |title, of: fn(&Summary) -> Option<Percentiles>| {
            let p50 = series("p50", "first", &|it| Some(of(&it.summary)?.p50));
            let p99 = series("p99", "second", &|it| Some(of(&it.summary)?.p99));
            figure(title, seconds, duration_text, &[p50, p99])
        };
        let rates = [
            rate("placed", "first", |it| it.calls),
            rate("abandoned", "second", |it| it.abandoned),
            rate("failed", "bad", |it| it.failed),
        ];
        let live = [
            series("talking", "first", &|it| Some(it.talking)),
            series("waiting", "second", &|it| Some(it.waiting)),
        ];
        let loss = [series("both directions", "first", &|it| it.summary.audio_loss_percent)];
        [
            figure("Calls a second", seconds, plain, &rates),
            figure("Calls in progress", seconds, plain, &live),
            times("Setup", |it| it.setup_ms),
            times("Queue to phone (ring)", |it| it.ring_ms),
            times("Longest silence", |it| it.silence_ms),
            figure("Audio loss", seconds, percent_text, &loss),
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

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_shows_text_as_text_and_only_the_charts_that_have_figures() {
        let report = Report {
            company: "<script>".to_owned(),
            warnings: vec!["<img src=x>".to_owned()],
            timeline: vec![Interval::default(); 3],
            ..Report::default()
        };
        let page = report.html();
        assert!(
            !page.contains("<script") && !page.contains("<img") && page.contains("&lt;script&gt;"),
            "{page}"
        );
        assert_eq!(page.matches("<svg").count(), 2);
        assert!(!page.contains("NaN"), "{page}");
    }
}
