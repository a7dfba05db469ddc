//! The distribution of a duration, from its latest samples.
//!
//! No shape is assumed: a timed wrap-up has one value, and answering machines give talk times a second peak.

use std::collections::VecDeque;

use crate::TICK_MS;

const SAMPLE_COUNT_MAX: usize = 512;
/// The tables are computed again after this many samples, and there are none before.
const BATCH_LEN: usize = 16;
/// Longer durations count as this long: one hour.
const TICKS_MAX: usize = 7_200;

pub(crate) fn ticks(ms: i64) -> usize {
    usize::try_from(ms / TICK_MS).unwrap_or(0).min(TICKS_MAX)
}

/// Samples of a duration, and tables by tick that are computed from them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Durations {
    samples: VecDeque<usize>,
    unused_count: usize,
    /// The share of the samples that last at least until the tick. Ends with 0.
    running: Vec<f64>,
    /// The sum of `running` before the tick.
    exposure: Vec<f64>,
}

impl Durations {
    pub(crate) fn record(&mut self, ms: i64) {
        if self.samples.len() == SAMPLE_COUNT_MAX {
            self.samples.pop_front();
        }
        self.samples.push_back(ticks(ms));
        self.unused_count += 1;
        if self.unused_count == BATCH_LEN {
            self.unused_count = 0;
            self.tabulate();
        }
    }

    fn tabulate(&mut self) {
        let mut ended = vec![0; self.samples.iter().max().map_or(0, |longest| longest + 2)];
        self.samples.iter().for_each(|sample| ended[*sample] += 1);
        let (mut left, mut exposure) = (self.samples.len(), 0.0);
        self.running.clear();
        self.exposure.clear();
        for ended_count in ended {
            let share = left as f64 / self.samples.len() as f64;
            self.running.push(share);
            self.exposure.push(exposure);
            exposure += share;
            left -= ended_count;
        }
    }

    /// Whether there were enough samples for an estimate.
    pub(crate) fn estimated(&self) -> bool {
        !self.running.is_empty()
    }

    /// The share that lasts at least until this tick.
    pub(crate) fn running(&self, tick: usize) -> f64 {
        self.running.get(tick).copied().unwrap_or(0.0)
    }

    /// The mean time, in ticks, that a sample runs during its first `span` ticks.
    pub(crate) fn exposure(&self, span: usize) -> f64 {
        self.exposure.get(span).or(self.exposure.last()).copied().unwrap_or(0.0)
    }

    /// The tick by which this share has ended.
    pub(crate) fn quantile(&self, share: f64) -> usize {
        self.running.partition_point(|running| *running > 1.0 - share)
    }

    /// The probability that what has reached `age` ends within `span` ticks; 0 beyond the longest sample.
    pub(crate) fn ends_within(&self, age: usize, span: usize) -> f64 {
        let running = self.running(age);
        if running > 0.0 { 1.0 - self.running(age + span) / running } else { 0.0 }
    }

    /// The probability of ending per tick, around `age`. The window widens with the age, because samples become rare.
    pub(crate) fn hazard(&self, age: usize) -> f64 {
        let end = age + 30 + age / 2;
        let exposure = self.exposure(end) - self.exposure(age);
        if exposure > 0.0 { (self.running(age) - self.running(end)) / exposure } else { 0.0 }
    }
}
