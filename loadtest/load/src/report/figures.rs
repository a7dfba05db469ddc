//! Turns the records of calls into figures.

use std::time::Duration;

use super::{Interval, Percentiles, Period, Summary};
use crate::caller::{CallRecord, Outcome};
use crate::plan::Schedule;

const INTERVAL_COUNT_MAX: u64 = 120;

/// The intervals that all timelines of a report share, from the start of the run.
#[derive(Debug, Clone, Copy)]
pub(super) struct TimeAxis {
    pub interval_seconds: u64,
    count: usize,
}

impl TimeAxis {
    pub(super) fn of(length: Duration) -> Self {
        let end = length.as_secs() + 1;
        let interval_seconds = end.div_ceil(INTERVAL_COUNT_MAX);
        Self { interval_seconds, count: end.div_ceil(interval_seconds) as usize }
    }

    fn index(self, at: Duration) -> usize {
        ((at.as_secs() / self.interval_seconds) as usize).min(self.count - 1)
    }

    fn period(self, index: usize) -> Period {
        [index, index + 1].map(|it| (it as u64 * self.interval_seconds) as f64)
    }

    pub(super) fn periods(self) -> impl Iterator<Item = Period> {
        (0..self.count).map(move |index| self.period(index))
    }
}

/// The seconds that two periods share.
pub(super) fn overlap(a: Period, b: Period) -> f64 {
    (a[1].min(b[1]) - a[0].max(b[0])).max(0.0)
}

pub(super) fn round(value: f64) -> f64 {
    (value * 1000.0).round() / 1000.0
}

impl Percentiles {
    fn of(durations: impl Iterator<Item = Duration>) -> Option<Self> {
        let mut sorted: Vec<Duration> = durations.collect();
        sorted.sort_unstable();
        let rank = |percent: usize| {
            let duration = sorted.get((sorted.len() * percent).div_ceil(100).checked_sub(1)?)?;
            Some(duration.as_micros() as f64 / 1000.0)
        };
        Some(Self { p50: rank(50)?, p95: rank(95)?, p99: rank(99)?, max: rank(100)? })
    }
}

impl Summary {
    pub(crate) fn of(records: &[CallRecord]) -> Self {
        let percentiles =
            |of: fn(&CallRecord) -> Option<Duration>| Percentiles::of(records.iter().filter_map(of));
        let qualities = || records.iter().filter_map(|it| it.quality);
        let expected: u64 = qualities().map(|it| u64::from(it.expected_count)).sum();
        let lost: u64 = qualities().map(|it| u64::from(it.lost_count)).sum();
        let mut summary = Self {
            calls: records.len() as u64,
            setup_ms: percentiles(|it| it.setup),
            ring_ms: percentiles(|it| it.ring),
            wait_ms: percentiles(|it| it.wait),
            silence_ms: percentiles(|it| Some(it.quality?.silence)),
            delivery_ms: percentiles(|it| it.delivery),
            connect_ms: percentiles(|it| it.connect),
            lag_ms: percentiles(|it| Some(it.lag)),
            audio_loss_percent: (expected > 0).then(|| 100.0 * lost as f64 / expected as f64),
            ..Self::default()
        };
        for record in records {
            match record.outcome {
                Outcome::Completed => summary.completed += 1,
                Outcome::Abandoned => summary.abandoned += 1,
                Outcome::Failed(failure) => {
                    summary.failed += 1;
                    *summary.failures.entry(failure.to_string()).or_default() += 1;
                }
                Outcome::Unanswered => summary.unanswered += 1,
                Outcome::Interrupted => {}
            }
        }
        summary
    }

    /// A count as a percentage of the calls, less the unanswered ones; `None` without any.
    pub(crate) fn percent(&self, count: u64) -> Option<f64> {
        let all = self.calls.saturating_sub(self.unanswered);
        (all > 0).then(|| 100.0 * count as f64 / all as f64)
    }
}

pub(super) fn timeline(records: &[CallRecord], schedule: &Schedule, axis: TimeAxis) -> Vec<Interval> {
    let (count, seconds) = (axis.count, axis.interval_seconds as f64);
    // The mean number of calls that are in a phase during each interval.
    let add = |means: &mut [f64], from: Duration, until: Duration| {
        for (index, mean) in means.iter_mut().enumerate().take(axis.index(until) + 1).skip(axis.index(from)) {
            *mean += overlap(axis.period(index), [from, until].map(|it| it.as_secs_f64())) / seconds;
        }
    };
    let (mut waiting, mut talking, mut began) = (vec![0.0; count], vec![0.0; count], vec![Vec::new(); count]);
    for record in records {
        let connected = record.began + record.wait.unwrap_or(record.length);
        add(&mut waiting, record.began, connected);
        add(&mut talking, connected, record.began + record.length);
        began[axis.index(record.began)].push(*record);
    }
    let planned_rate = |[from, to]: Period| {
        Some(round((schedule.count_within(to)? - schedule.count_within(from)?) / seconds))
    };
    let interval = |(index, began): (usize, &Vec<CallRecord>)| Interval {
        planned_rate: planned_rate(axis.period(index)),
        waiting: round(waiting[index]),
        talking: round(talking[index]),
        summary: Summary::of(began),
    };
    began.iter().enumerate().map(interval).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::caller::Failure;

    #[test]
    fn percentiles_are_nearest_ranks() {
        let of = |count| Percentiles::of((1..=count).rev().map(Duration::from_millis));
        assert_eq!(of(200), Some(Percentiles { p50: 100.0, p95: 190.0, p99: 198.0, max: 200.0 }));
        assert_eq!(of(1), Some(Percentiles { p50: 1.0, p95: 1.0, p99: 1.0, max: 1.0 }));
        assert_eq!(of(0), None);
    }

    #[test]
    fn a_call_counts_where_it_began_and_occupies_the_intervals_that_it_lasted() {
        let ms = Duration::from_millis;
        let call = |began, wait: Option<u64>, length, outcome| CallRecord {
            wait: wait.map(ms),
            length: ms(length),
            outcome,
            ..CallRecord::new(ms(began), Duration::ZERO)
        };
        let records = [
            call(2_000, Some(500), 2_250, Outcome::Completed),
            call(3_000, None, 100, Outcome::Failed(Failure::Refused(503))),
        ];
        let stages = "stages: [{duration: 1s, rate: 0}, {duration: 0s, rate: 9}, {duration: 2s, rate: 0, ramp_to: 4}, {duration: 500ms, rate: 1}]";
        let schedule = Schedule::consecutive(&crate::scenario::tests::parse(stages).unwrap().stages);
        let intervals = timeline(&records, &schedule, TimeAxis::of(ms(4_250)));
        let planned: Vec<_> = intervals.iter().filter_map(|it| it.planned_rate).collect();
        assert_eq!(planned, [0.0, 1.0, 3.0, 0.5, 0.0]);
        let seen: Vec<_> = intervals
            .iter()
            .map(|it| (it.summary.calls, it.summary.failed, it.waiting, it.talking))
            .collect();
        let idle = (0, 0, 0.0, 0.0);
        assert_eq!(seen, [idle, idle, (1, 0, 0.5, 0.5), (1, 1, 0.1, 1.0), (0, 0, 0.0, 0.25)]);
        assert_eq!(Summary::of(&records).failures["sip_503"], 1);
    }
}
