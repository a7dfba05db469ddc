//! Turns the records of calls into figures.

use std::time::Duration;

use super::{Interval, Percentiles, Summary};
use crate::caller::{CallRecord, Outcome};

const INTERVAL_COUNT_MAX: u64 = 120;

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
                Outcome::Interrupted => {}
            }
        }
        summary
    }

    /// A count as a percentage of the calls; `None` without calls.
    pub(crate) fn percent(&self, count: u64) -> Option<f64> {
        (self.calls > 0).then(|| 100.0 * count as f64 / self.calls as f64)
    }
}

/// The length of an interval in seconds, and the intervals from the first call's start to the last one's end.
pub(crate) fn timeline(records: &[CallRecord]) -> (u64, Vec<Interval>) {
    let origin = records.iter().map(|it| it.began).min().unwrap_or_default();
    let end = records.iter().map(|it| it.began + it.length - origin).max().unwrap_or_default().as_secs() + 1;
    let seconds = end.div_ceil(INTERVAL_COUNT_MAX);
    let place = |at: Duration| (at.as_secs() / seconds) as usize;
    let count = end.div_ceil(seconds) as usize;
    // The mean number of calls that are in a phase during each interval.
    let add = |means: &mut [f64], from: Duration, until: Duration| {
        for (index, mean) in means.iter_mut().enumerate().take(place(until) + 1).skip(place(from)) {
            let [begins, ends] = [index, index + 1].map(|it| Duration::from_secs(it as u64 * seconds));
            *mean += until.min(ends).saturating_sub(from.max(begins)).as_secs_f64() / seconds as f64;
        }
    };
    let (mut waiting, mut talking, mut began) = (vec![0.0; count], vec![0.0; count], vec![Vec::new(); count]);
    for record in records {
        let from = record.began - origin;
        let connected = from + record.wait.unwrap_or(record.length);
        add(&mut waiting, from, connected);
        add(&mut talking, connected, from + record.length);
        began[place(from)].push(*record);
    }
    let round = |mean: f64| (mean * 100.0).round() / 100.0;
    let interval = |(index, began): (usize, &Vec<CallRecord>)| Interval {
        waiting: round(waiting[index]),
        talking: round(talking[index]),
        summary: Summary::of(began),
    };
    (seconds, began.iter().enumerate().map(interval).collect())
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
            call(7_000, Some(500), 2_250, Outcome::Completed),
            call(8_000, None, 100, Outcome::Failed(Failure::Refused(503))),
        ];
        let (seconds, intervals) = timeline(&records);
        let seen: Vec<_> = intervals
            .iter()
            .map(|it| (it.summary.calls, it.summary.failed, it.waiting, it.talking))
            .collect();
        assert_eq!((seconds, seen), (1, vec![(1, 0, 0.5, 0.5), (1, 1, 0.1, 1.0), (0, 0, 0.0, 0.25)]));
        assert_eq!(Summary::of(&records).failures["sip_503"], 1);
    }
}
