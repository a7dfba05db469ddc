//! The outcomes of a log's calls, counted by date or half-hour.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::Timestamp;
use trunkline_replay::calibration::Calibration;
use trunkline_replay::intervals::Counts;
use trunkline_replay::log::Log;
use trunkline_replay::{Call, Day, End, Shift, play_and_tell};

pub(super) struct Run {
    pub name: &'static str,
    /// By date and half-hour.
    pub counts: BTreeMap<String, Counts>,
    pub all: Counts,
    /// The agents' time present and talk time, by the same keys.
    busy: BTreeMap<String, Busy>,
    /// The accuracy of the wait estimates for callers; `None` for the log, which has none.
    pub told: Option<Calibration>,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Busy {
    present_ms: i64,
    talked_ms: i64,
}

impl Busy {
    /// Talk time divided by time present. An agent who talks beyond the end of its time counts as present.
    pub(super) fn occupancy(self) -> f64 {
        self.talked_ms as f64 / self.present_ms.max(self.talked_ms).max(1) as f64
    }
}

impl Run {
    /// The run as the log records it, with nothing sampled.
    pub(super) fn told(log: &Log, intervals: bool) -> Self {
        Self::count("log", log, &log.calls_as_told(), &log.present, &log.ends, intervals)
    }

    /// The run from replaying a day of the log through the routing core.
    pub(super) fn played(name: &'static str, log: &Log, day: &Day, intervals: bool) -> Self {
        let mut told = vec![None; day.calls.len()];
        let ends = play_and_tell(day, |call, expected| told[call] = Some(expected));
        let told = Some(Calibration::of(told.iter().zip(&ends)));
        let present: Vec<Shift> = day.agents.iter().flat_map(|agent| &agent.shifts).copied().collect();
        Self { told, ..Self::count(name, log, &day.calls, &present, &ends, intervals) }
    }

    fn count(
        name: &'static str,
        log: &Log,
        calls: &[Call],
        present: &[Shift],
        ends: &[End],
        intervals: bool,
    ) -> Self {
        let mut counts = BTreeMap::<_, Counts>::new();
        for ((call, end), date) in calls.iter().zip(ends).zip(&log.dates) {
            let place = if intervals { format!("{date} {}", half_hour(call.at)) } else { date.clone() };
            counts.entry(place).or_default().add(call, end);
        }
        let mut busy = BTreeMap::<_, Busy>::new();
        for shift in present {
            spread(shift.from, shift.until, intervals, |place, ms| {
                busy.entry(place).or_default().present_ms += ms
            });
        }
        for (call, end) in calls.iter().zip(ends) {
            if let End::Answered { waited, .. } = end {
                let from = call.at + *waited;
                spread(from, from + call.talk, intervals, |place, ms| {
                    busy.entry(place).or_default().talked_ms += ms
                });
            }
        }
        Self { name, counts, all: Counts::of(calls.iter().zip(ends)), busy, told: None }
    }

    pub(super) fn at(&self, place: &str) -> (Counts, Busy) {
        let counts = self.counts.get(place).copied().unwrap_or_default();
        (counts, self.busy.get(place).copied().unwrap_or_default())
    }

    pub(super) fn busy(&self) -> Busy {
        self.busy.values().fold(Busy::default(), |all, it| Busy {
            present_ms: all.present_ms + it.present_ms,
            talked_ms: all.talked_ms + it.talked_ms,
        })
    }
}

/// Cuts a time at the ends of dates or half-hours.
fn spread(from: Timestamp, until: Timestamp, intervals: bool, mut each: impl FnMut(String, i64)) {
    let length = if intervals { 1_800_000 } else { 86_400_000 };
    let mut at = from.0;
    while at < until.0 {
        let end = ((at.div_euclid(length) + 1) * length).min(until.0);
        let date = jiff::Timestamp::from_millisecond(at).map(|it| it.strftime("%y%m%d").to_string());
        let date = date.unwrap_or_default();
        each(if intervals { format!("{date} {}", half_hour(Timestamp(at))) } else { date }, end - at);
        at = end;
    }
}

/// The half-hour, by the clock of the log's timestamps.
fn half_hour(at: Timestamp) -> String {
    let minutes = at.0.rem_euclid(86_400_000) / 1_800_000 * 30;
    format!("{:02}:{:02}", minutes / 60, minutes % 60)
}
