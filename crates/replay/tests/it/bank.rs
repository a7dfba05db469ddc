//! A month of a real call centre: the figures that must match exactly, and the accuracy of a replay. Replays the first week;
//! with `TRUNKLINE_LONG=1`, the month.
use crate::data;

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_replay::calibration::Calibration;
use trunkline_replay::intervals::Counts;
use trunkline_replay::log::Log;
use trunkline_replay::{End, play_and_tell};
use trunkline_tables::text::Text;

const DAY_MS: i64 = 86_400_000;

fn january() -> Log {
    let path = data::path("anonymous-bank-calls/calls_1999-01.tsv.gz");
    let log = Log::read(&[Text::open(&path, None).unwrap()], 1).unwrap();
    assert_eq!(log.unread.count, 0, "{:?}", log.unread);
    log
}

fn replayed() -> Log {
    let mut log = january();
    if std::env::var("TRUNKLINE_LONG").as_deref() != Ok("1") {
        let until = log.day.calls[0].at.floor_to(Millis(DAY_MS)) + Millis(7 * DAY_MS);
        let count = log.day.calls.partition_point(|call| call.at < until);
        log.day.calls.truncate(count);
        log.ends.truncate(count);
    }
    log
}

/// The rows of a reference table, as column by name.
fn rows(name: &str) -> Vec<BTreeMap<String, String>> {
    let text = std::fs::read_to_string(data::path(name)).unwrap();
    let mut lines = text.lines().map(|line| line.split(',').map(str::to_owned));
    let head: Vec<String> = lines.next().unwrap().collect();
    lines.map(|line| head.iter().cloned().zip(line).collect()).collect()
}

fn number(row: &BTreeMap<String, String>, column: &str) -> u64 {
    row[column].parse().unwrap()
}

/// The date a call counts on, as the tables have it, and its half-hour of the clock.
fn place(log: &Log, nth: usize) -> (String, i64) {
    let date = &log.dates[nth];
    let day = format!("19{}-{}-{}", &date[0..2], &date[2..4], &date[4..6]);
    (day, log.day.calls[nth].at.0.rem_euclid(DAY_MS) / 1_800_000)
}

#[test]
#[ignore = "needs the outside data"]
fn what_the_log_tells_of_a_month_is_told_exactly_to_the_half_hour() {
    let log = january();
    let mut counted: BTreeMap<(String, i64), Counts> = BTreeMap::new();
    for (nth, (call, end)) in log.day.calls.iter().zip(&log.ends).enumerate() {
        counted.entry(place(&log, nth)).or_default().add(call, end);
    }
    let table = rows("anonymous-bank-calls/facts_interval30.csv");
    assert!(table.len() > 500);
    for row in &table {
        let start: Vec<i64> = row["interval_start"].split(':').map(|it| it.parse().unwrap()).collect();
        let at = (row["day"].clone(), start[0] * 2 + start[1] / 30);
        let found = counted.remove(&at).unwrap_or_default();
        let seconds = |span: Millis| span.0.unsigned_abs() / 1_000;
        let ours = [
            found.offered,
            found.answered,
            found.abandoned,
            found.answered_in_time,
            seconds(found.waited_answered),
            seconds(found.waited_abandoned),
        ];
        let theirs = [
            "offered",
            "answered",
            "abandoned",
            "answered_within_20s",
            "sum_wait_answered_s",
            "sum_wait_abandoned_s",
        ];
        assert_eq!(ours, theirs.map(|column| number(row, column)), "{at:?}");
    }
    assert!(counted.is_empty(), "{counted:?}");
}

#[test]
#[ignore = "needs the outside data"]
fn a_replay_serves_callers_in_the_discipline_of_the_bank_and_they_wait_about_as_long() {
    let log = replayed();
    let mut told = vec![None; log.day.calls.len()];
    let ends = play_and_tell(&log.day, |call, expected| told[call] = Some(expected));
    let (ours, theirs) =
        (Counts::of(log.day.calls.iter().zip(&ends)), Counts::of(log.day.calls.iter().zip(&log.ends)));
    println!("{ours:?}\n{theirs:?}");
    println!(
        "service level {:.3} {:.3}, abandoned {:.4} {:.4}, speed of answer {:.1} {:.1} s",
        ours.service_level(),
        theirs.service_level(),
        ours.abandon_rate(),
        theirs.abandon_rate(),
        ours.speed_of_answer_s(),
        theirs.speed_of_answer_s()
    );
    assert_eq!((ours.offered, ours.left), (theirs.offered, 0), "every call is offered, and ends");
    none_is_overtaken(&log, &ends);
    // The replay relies on assumptions for what the log lacks, so it only has to come close.
    assert!((ours.abandon_rate() - theirs.abandon_rate()).abs() < 0.05);
    assert!((ours.service_level() - theirs.service_level()).abs() < 0.15);

    // The announced waits are roughly calibrated.
    let all = Calibration::of(told.iter().zip(&ends));
    println!("{all:?}");
    assert!(all.told > ends.len() / 6, "{all:?}");
    for (within, meant) in all.within.into_iter().zip([0.50, 0.80, 0.95]) {
        assert!(
            (within - meant).abs() < 0.10,
            "{within:.3} waited no longer than what {meant} should: {all:?}"
        );
    }
}

/// Of one kind, which the same agents serve: the caller that is queued earlier, head start included, and still waits is
/// answered first.
fn none_is_overtaken(log: &Log, ends: &[End]) {
    let mut kinds: BTreeMap<usize, Vec<(Timestamp, Timestamp, Timestamp, bool)>> = BTreeMap::new();
    for (call, end) in log.day.calls.iter().zip(ends) {
        let (waited, answered) = match end {
            End::Answered { waited, .. } => (*waited, true),
            End::Abandoned { waited } | End::FlowedOut { waited } => (*waited, false),
            End::Left => continue,
        };
        let queued = call.at - call.head_start;
        kinds.entry(call.queue).or_default().push((queued, call.at, call.at + waited, answered));
    }
    let mut checked = 0;
    for mut calls in kinds.into_values() {
        calls.sort_unstable_by_key(|(queued, ..)| *queued);
        for (nth, (queued, _, left, _)) in calls.iter().enumerate() {
            // Any call that ranks behind this one and was answered first must have been answered before this one arrived.
            for (later, came, answered_at, answered) in &calls[nth + 1..] {
                if *later > *left {
                    break;
                }
                let overtook = *answered && *later > *queued && answered_at < left && *came > calls[nth].1;
                assert!(!overtook, "a call queued at {queued} was overtaken by one queued at {later}");
                checked += 1;
            }
        }
    }
    assert!(checked > ends.len() / 2, "{checked} pairs");
}
