//! One day's forecast, its range and its intraday update.

use std::collections::BTreeMap;

use jiff::civil::Date;
use trunkline_model::facts::workforce::ImportedDay;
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
    /// Of e-mails and tasks: the share of the handle time that is agent time.
    pub(super) agent_share: f64,
    /// The day's contacts without adjustments.
    pub unadjusted: f64,
    /// The yearly season's factor in them, against that of the last eight weeks; `None` with less than a year of history.
    pub(crate) season: Option<f64>,
    pub(super) deviation: f64,
    pub(super) dispersion: f64,
}

/// A client's own forecast of one day.
#[derive(Debug, Clone, PartialEq)]
pub struct ClientDay {
    pub day: ForecastDay,
    /// Whether a queue has only a total. It stands in the first quarter-hour.
    pub daily: bool,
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

    /// The day's contacts over what they would be without the yearly season; `None` if no queue has one.
    pub fn season(&self) -> Option<f64> {
        let sum = |part: fn(&QueueDay) -> f64| self.queues.values().map(part).sum::<f64>();
        let plain = sum(|it| it.unadjusted / it.season.unwrap_or(1.0));
        let seasonal = self.queues.values().any(|it| it.season.is_some());
        seasonal.then(|| if plain > 0.0 { sum(|it| it.unadjusted) / plain } else { 1.0 })
    }

    pub fn over_count(&self, now: Timestamp) -> usize {
        self.quarters.partition_point(|(at, _)| *at + QUARTER_HOUR <= now)
    }
}

impl ClientDay {
    pub(super) fn new<'a>(
        date: Date,
        quarters: Vec<(Timestamp, usize)>,
        days: impl Iterator<Item = &'a ImportedDay>,
    ) -> Self {
        let (mut queues, mut daily) = (BTreeMap::new(), false);
        for day in days {
            let (mut volume, mut handle_ms) = (vec![0.0; quarters.len()], vec![0.0; quarters.len()]);
            for (slot, (hundredths, time)) in day.contact_hundredths.iter().zip(&day.handle_ms).enumerate() {
                // A time that the clocks skip counts in the next quarter-hour, and one that comes twice in its first.
                let nth = quarters.iter().position(|it| it.1 >= slot).filter(|_| *hundredths > 0);
                let Some(nth) = nth else { continue };
                volume[nth] += f64::from(*hundredths) / 100.0;
                handle_ms[nth] = *time as f64;
            }
            if day.daily
                && let Some(time) = day.handle_ms.first()
            {
                handle_ms.fill(*time as f64);
            }
            daily |= day.daily;
            let (updated, unadjusted) = (volume.clone(), volume.iter().sum());
            let queue = QueueDay {
                volume,
                updated,
                handle_ms,
                agent_share: 1.0,
                unadjusted,
                season: None,
                deviation: 0.0,
                dispersion: 0.0,
            };
            queues.insert(day.queue_id.clone(), queue);
        }
        Self { day: ForecastDay { date, quarters, queues }, daily }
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
