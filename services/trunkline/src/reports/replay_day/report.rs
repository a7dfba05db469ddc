//! The output of `replay-day`. Assumptions are marked: in figures of the log by a star, otherwise by a line of their own.

use serde_json::{Map, Value, json};
use trunkline_replay::calibration::Calibration;
use trunkline_replay::intervals::{Counts, THRESHOLD};
use trunkline_replay::log::{Log, Source};

use super::runs::{Busy, Run};
use crate::table;

/// The most phones listed among those assumed to be queue members.
const JOINED_MAX: usize = 5;

/// The lines that were not used, for standard error; empty when there are none.
pub(super) fn passed_over(log: &Log) -> String {
    let mut text = String::new();
    let unread = &log.unread;
    if unread.count > 0 {
        text.push_str(&format!("trunkline: passed over {} of {}:\n", unread.count, lines(unread.lines)));
    }
    for (first, count) in &unread.causes {
        let more = if *count > 1 { format!(" (and {} more like it)", count - 1) } else { String::new() };
        text.push_str(&format!("  {first}{more}\n"));
    }
    let others = unread.count - unread.causes.iter().map(|(_, count)| count).sum::<usize>();
    if others > 0 {
        text.push_str(&format!("  and {} with other causes\n", lines(others)));
    }
    if log.repeated > 0 {
        text.push_str(&format!(
            "trunkline: counted once what is in more than one file: {}\n",
            lines(log.repeated)
        ));
    }
    for (one, other) in &log.alike {
        text.push_str(&format!(
            "trunkline: {one} and {other} count as two; if they are one, spell them alike\n"
        ));
    }
    text
}

fn lines(count: usize) -> String {
    format!("{count} line{}", if count == 1 { "" } else { "s" })
}

fn figures((counts, busy): (Counts, Busy)) -> Value {
    json!({
        "offered": counts.offered, "answered": counts.answered, "abandoned": counts.abandoned,
        "flowed_out": counts.flowed_out, "left": counts.left,
        "answered_in_time": counts.answered_in_time, "threshold_ms": THRESHOLD.0,
        "service_level": counts.service_level(), "abandon_rate": counts.abandon_rate(),
        "waited_answered_ms": counts.waited_answered.0, "waited_abandoned_ms": counts.waited_abandoned.0,
        "waited_flowed_out_ms": counts.waited_flowed_out.0, "talked_ms": counts.talked.0,
        "speed_of_answer_s": counts.speed_of_answer_s(), "occupancy": busy.occupancy(),
    })
}

/// A line of JSON for each date or half-hour, and one for all.
pub(super) fn json(runs: &[Run], log: &Log) -> String {
    let line = |place: &str, of: &dyn Fn(&Run) -> Value| {
        let runs: Map<String, Value> = runs.iter().map(|run| (run.name.to_owned(), of(run))).collect();
        let mut line = json!({"interval": place, "runs": runs});
        line["runs"]["log"]["occupancy_assumed"] = json!(log.inferred_count > 0);
        line
    };
    let mut text = String::new();
    for place in runs[0].counts.keys() {
        text.push_str(&format!("{}\n", line(place, &|run| figures(run.at(place)))));
    }
    let all = line("all", &|run| {
        let mut figures = figures((run.all, run.busy()));
        if let Some(Calibration { told, within: [p50, p80, p95] }) = run.told {
            figures["expected_wait"] =
                json!({"told": told, "within_p50": p50, "within_p80": p80, "within_p95": p95});
        }
        figures
    });
    text.push_str(&format!("{all}\n"));
    text
}

/// A table with a row for each date or half-hour, and what it is made of.
pub(super) fn text(runs: &[Run], log: &Log) -> String {
    // Few queues send callers away.
    let flowed_out = runs.iter().any(|run| run.all.flowed_out > 0);
    let mut head = vec!["interval".to_owned(), "offered".to_owned()];
    for run in runs {
        head.push(format!("abandoned ({})", run.name));
        head.extend(flowed_out.then(|| format!("flowed out ({})", run.name)));
        head.extend(["SL %", "ASA s", "busy %"].map(|what| format!("{what} ({})", run.name)));
    }
    if log.inferred_count > 0 {
        let busy = head.iter_mut().find(|head| head.starts_with("busy %"));
        busy.into_iter().for_each(|busy| busy.push('*'));
    }
    let row = |place: &str, of: &dyn Fn(&Run) -> (Counts, Busy)| {
        let mut row = vec![place.to_owned(), of(&runs[0]).0.offered.to_string()];
        for run in runs {
            let (counts, busy) = of(run);
            row.push(counts.abandoned.to_string());
            row.extend(flowed_out.then(|| counts.flowed_out.to_string()));
            row.push(format!("{:.1}", counts.service_level() * 100.0));
            row.push(format!("{:.1}", counts.speed_of_answer_s()));
            row.push(format!("{:.1}", busy.occupancy() * 100.0));
        }
        row
    };
    let places = runs[0].counts.keys();
    let mut rows: Vec<_> = places.map(|place| row(place, &|run| run.at(place))).collect();
    rows.push(row("all", &|run| (run.all, run.busy())));
    let head: Vec<&str> = head.iter().map(String::as_str).collect();
    let mut text = table::render(&head, &rows);
    for run in runs {
        text.push_str(&of_run(run));
    }
    text.push_str(&format!("{} calls were offered", log.day.calls.len()));
    if log.not_offered > 0 {
        text.push_str(&format!("; {} others came to no queue", log.not_offered));
    }
    if log.cut_off > 0 {
        text.push_str(&format!(
            "; {} others began before the log or ended after it, and do not count",
            log.cut_off
        ));
    }
    text.push('\n');
    if log.source == Source::QueueLog {
        text.push_str("dates and half-hours are in UTC, unless the log has times of a clock\n");
    }
    for what in assumed(log, flowed_out) {
        text.push_str(&format!("assumed: {what}\n"));
    }
    text
}

fn of_run(run: &Run) -> String {
    let busy = run.busy().occupancy() * 100.0;
    let mut text = format!("{}: agents talked for {busy:.1} % of the time they were there", run.name);
    if run.all.left > 0 {
        text.push_str(&format!("; {} calls were left waiting when no agent came any more", run.all.left));
    }
    text.push('\n');
    if let Some(Calibration { told: told @ 1.., within }) = run.told {
        let [p50, p80, p95] = within.map(|part| part * 100.0);
        text.push_str(&format!(
            "{}: {told} callers had to wait and could be told how long; {p50:.1} % waited no longer than p50, {p80:.1} % than \
             p80, {p95:.1} % than p95\n",
            run.name
        ));
    }
    text
}

/// The assumptions made where the log has no data.
fn assumed(log: &Log, flowed_out: bool) -> Vec<String> {
    let mut assumed = Vec::new();
    if log.inferred_count > 0 {
        assumed.push(format!(
            "(*) {} of {} agents are there from their first to their last conversation of a date, but for gaps in which a \
             caller they could serve waited for more than 30 s; the log does not tell it",
            log.inferred_count,
            log.day.agents.len()
        ));
    }
    if log.missed_count > 0 {
        assumed.push(format!(
            "agents who let calls ring ({} of {}) were away from then until they answered again, were added, signed in, or \
             began or ended a pause",
            log.missed_count,
            log.day.agents.len()
        ));
    }
    if !log.joined.is_empty() {
        let some = log.joined.iter().take(JOINED_MAX).map(|(phone, member)| format!("{phone} is {member}"));
        let some: Vec<String> = some.collect();
        let more = log.joined.len() - some.len();
        let more = if more > 0 { format!(", and {more} more") } else { String::new() };
        assumed.push(format!("members were added by the name of their telephone: {}{more}", some.join(", ")));
    }
    let turnaround = log.day.turnaround.0 as f64 / 1_000.0;
    assumed.push(format!(
        "{turnaround:.1} s between two conversations, the average of this log where a caller waited"
    ));
    assumed.push(
        "callers who were answered would have waited longer, as estimated by Kaplan and Meier from those who gave up".to_owned(),
    );
    if flowed_out {
        assumed.push(
            "queues would have sent them away as late as they did with others, by the same estimate"
                .to_owned(),
        );
    }
    assumed.push(
        "a conversation of which the log tells no length would have been as long as another of that kind"
            .to_owned(),
    );
    assumed
}
