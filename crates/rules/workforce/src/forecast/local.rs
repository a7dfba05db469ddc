//! A queue's days in its customers' time zone.
//!
//! Histories and forecasts have the operator's days. Customers keep their own clock changes, weekends and holidays, so a model
//! learns and forecasts in their zone.

use std::borrow::Cow;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::vocabulary::Timestamp;

use super::demand::{DayDemand, QueueHistory, add_days, local_slot, midnight, quarter_hours};
use super::model::HISTORY_DAY_COUNT_MAX;
use super::series::QueueSeries;

#[derive(Debug)]
pub(super) struct LocalDays<'a> {
    /// `None` for the operator's.
    zone: Option<TimeZone>,
    /// The last local day that is over.
    pub origin: Date,
    pub history: Cow<'a, QueueHistory>,
}

impl<'a> LocalDays<'a> {
    /// The whole local days within the operator's days up to `origin`.
    pub fn new(series: &'a QueueSeries, operator: &TimeZone, origin: Date) -> Self {
        let Some(zone) = series.own_zone(operator) else {
            return Self { zone: None, origin, history: Cow::Borrowed(&series.history) };
        };
        let (first, mut history) = (add_days(origin, 1 - HISTORY_DAY_COUNT_MAX), QueueHistory::new());
        for (date, day) in series.history.range(first..=origin) {
            let overlap_share = day.overlap_ms as f64 / day.handle_ms.iter().sum::<i64>().max(1) as f64;
            let mut quarters = quarter_hours(*date, operator);
            // The history has the sum of an hour that comes twice.
            quarters.sort_by_key(|it| it.1);
            quarters.dedup_by_key(|it| it.1);
            for (at, slot) in quarters.into_iter().filter(|it| day.offered[it.1] > 0) {
                let (date, local) = local_slot(at, &zone);
                let sum = history.entry(date).or_insert(DayDemand::EMPTY);
                sum.offered[local] += day.offered[slot];
                sum.handled[local] += day.handled[slot];
                sum.handle_ms[local] += day.handle_ms[slot];
                sum.overlap_ms += (day.handle_ms[slot] as f64 * overlap_share) as i64;
            }
        }
        let origin = add_days(local_slot(midnight(add_days(origin, 1), operator), &zone).0, -1);
        history.retain(|date, _| midnight(first, operator) <= midnight(*date, &zone) && *date <= origin);
        Self { zone: Some(zone), origin, history: Cow::Owned(history) }
    }

    /// The quarter-hours of one of the operator's days, each with its local day and place on the local clock.
    pub fn quarters(&self, date: Date, quarters: &[(Timestamp, usize)]) -> Vec<LocalQuarter> {
        let local = |&(at, slot): &(Timestamp, usize)| {
            let (date, slot) = self.zone.as_ref().map_or((date, slot), |zone| local_slot(at, zone));
            LocalQuarter { at, date, slot }
        };
        quarters.iter().map(local).collect()
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) struct LocalQuarter {
    pub at: Timestamp,
    pub date: Date,
    pub slot: usize,
}
