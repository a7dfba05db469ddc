//! One day's forecast, its range and its intraday update.

use std::collections::BTreeMap;

use jiff::civil::Date;
use trunkline_model::vocabulary::{QueueId, Timestamp};

use super::demand::QUARTER_HOUR;
use super::model::RATIO_PRIOR_COUNT;

/// The standard deviations either side of the mean that hold 80 % of a normal distribution.
const DEVIATIONS: f64 = 1.281_551_565_544_6;
/// The share of the day's relative miss so far that is expected to last.
const LASTING_MISS: f64 = 0.5;

#[derive(Debug, Clone, PartialEq)]
pub struct ForecastDay {
    pub date: Date,
    /// The start of each quarter-hour, with its place on the clock.
    pub quarters: Vec<(Timestamp, usize)>,
    pub queues: BTreeMap<QueueId, QueueDay>,
}

/// One day of one queue. The lists follow [`ForecastDay::quarters`].
#[derive(Debug, Clone, PartialEq)]
pub struct QueueDay {
    /// The contacts, with adjustments.
    pub volume: Vec<f64>,
    /// The same, with the rest of today corrected by today's contacts so far.
    pub updated: Vec<f64>,
    pub handle_ms: Vec<f64>,
    /// The day's contacts without adjustments.
    pub unadjusted: f64,
    pub(super) deviation: f64,
    pub(super) dispersion: f64,
}

/// Contacts that are expected, with the range that holds four cases of five.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Estimate {
    pub low: f64,
    pub mean: f64,
    pub high: f64,
    /// The expected number after the intraday update.
    pub updated: f64,
    pub handle_ms: f64,
}

impl ForecastDay {
    /// One quarter-hour of all queues.
    pub fn quarter(&self, nth: usize) -> Estimate {
        self.estimate(nth..nth + 1, |it| it.dispersion)
    }

    /// The whole day of all queues.
    pub fn total(&self) -> Estimate {
        self.estimate(0..self.quarters.len(), |_| 1.0)
    }

    /// The noise of queues adds up as independent; their levels are taken to move together.
    fn estimate(&self, span: std::ops::Range<usize>, dispersion: impl Fn(&QueueDay) -> f64) -> Estimate {
        let (mut mean, mut updated, mut work, mut noise, mut level) = (0.0, 0.0, 0.0, 0.0, 0.0);
        for queue in self.queues.values() {
            for nth in span.clone() {
                let volume = queue.volume[nth];
                mean += volume;
                updated += queue.updated[nth];
                work += volume * queue.handle_ms[nth];
                noise += volume * dispersion(queue);
                level += volume * queue.deviation;
            }
        }
        let reach = DEVIATIONS * f64::sqrt(noise + level * level);
        let handle_ms = if mean > 0.0 { work / mean } else { 0.0 };
        Estimate { low: f64::max(mean - reach, 0.0), mean, high: mean + reach, updated, handle_ms }
    }

    pub fn over_count(&self, now: Timestamp) -> usize {
        self.quarters.partition_point(|(at, _)| *at + QUARTER_HOUR <= now)
    }
}

impl QueueDay {
    /// Corrects the rest of the day by the contacts of the quarter-hours that are over.
    pub(super) fn update(&mut self, offered: &[u32]) {
        let actual: f64 = offered.iter().copied().map(f64::from).sum();
        let expected: f64 = self.volume.iter().take(offered.len()).sum();
        let miss = (actual + RATIO_PRIOR_COUNT) / (expected + RATIO_PRIOR_COUNT) - 1.0;
        self.updated.iter_mut().skip(offered.len()).for_each(|it| *it *= 1.0 + LASTING_MISS * miss);
    }
}
