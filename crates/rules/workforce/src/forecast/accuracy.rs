//! The track record: each past day against the forecast that the history and the adjustments of the time gave.

use std::collections::BTreeMap;

use jiff::civil::Date;
use trunkline_model::facts::workforce::AdjustmentKind;
use trunkline_model::vocabulary::QueueId;

use super::company::{CompanyForecaster, covers};
use super::day::{ClientDay, ForecastDay};
use super::demand::{SLOT_COUNT, add_days, days_between};

pub const SCORED_DAY_COUNT: i32 = 28;
/// The leads that it scores, in days.
pub const SCORED_LEADS: [i32; 3] = [1, 7, 14];
/// The lead of the forecast that a client's own is compared with: rosters are planned about a week ahead.
const COMPARED_LEAD: i32 = 7;

/// Sums from which WAPE and bias follow.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct ErrorSums {
    absolute: f64,
    forecast: f64,
    actual: f64,
}

impl ErrorSums {
    pub fn add(&mut self, forecast: f64, actual: f64) {
        self.absolute += (forecast - actual).abs();
        self.forecast += forecast;
        self.actual += actual;
    }

    /// The weighted absolute percentage error, as a share; zero when nothing was scored.
    pub fn wape(&self) -> f64 {
        if self.actual > 0.0 { self.absolute / self.actual } else { 0.0 }
    }

    /// By which share the forecasts were too high.
    pub fn bias(&self) -> f64 {
        if self.actual > 0.0 { self.forecast / self.actual - 1.0 } else { 0.0 }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Accuracy {
    /// How many days ahead they were.
    pub lead: i32,
    pub day_count: u32,
    /// Of these, those whose total was within its range.
    pub in_range_count: u32,
    /// Those whose half-hours were scored, and those whose handle time was.
    pub half_hourly_count: u32,
    pub handle_count: u32,
    pub half_hours: ErrorSums,
    pub days: ErrorSums,
    /// Of day totals without adjustments.
    pub unadjusted_days: ErrorSums,
    /// Of the handle time of half-hours, given their contacts.
    pub handle: ErrorSums,
}

impl CompanyForecaster {
    /// Scores the days `first..=last` at each lead that has a forecast for one of them. Days without any contact and excluded
    /// days are not scored.
    pub fn accuracy(&self, first: Date, last: Date, leads: &[i32], queue_ids: &[QueueId]) -> Vec<Accuracy> {
        let mut runs = BTreeMap::new();
        let mut all: Vec<Accuracy> =
            leads.iter().map(|lead| Accuracy { lead: *lead, ..Accuracy::default() }).collect();
        for date in (0..).map(|nth| add_days(first, nth)).take_while(|it| *it <= last && *it < Date::MAX) {
            for accuracy in &mut all {
                let origin = add_days(date, -accuracy.lead);
                let mut day =
                    runs.entry(origin).or_insert_with(|| self.run_after(origin)).day(date, queue_ids);
                day.queues.retain(|queue_id, _| !self.excluded(queue_id, date));
                self.score(&day, true, accuracy);
            }
        }
        all.retain(|it| it.day_count > 0);
        all
    }

    /// Scores the client's own forecast on the days `first..=last`, and beside it ours of the same days and queues.
    pub fn client_accuracy(&self, first: Date, last: Date, queue_ids: &[QueueId]) -> [Option<Accuracy>; 2] {
        let (mut theirs, mut ours) =
            (Accuracy::default(), Accuracy { lead: COMPARED_LEAD, ..Accuracy::default() });
        for date in (0..=days_between(first, last)).map(|nth| add_days(first, nth)) {
            let ClientDay { mut day, daily } = self.client_day(date, queue_ids);
            day.queues.retain(|queue_id, _| !self.excluded(queue_id, date));
            let covered: Vec<QueueId> = day.queues.keys().cloned().collect();
            if !covered.is_empty() {
                self.score(&day, !daily, &mut theirs);
                self.score(
                    &self.run_after(add_days(date, -COMPARED_LEAD)).day(date, &covered),
                    !daily,
                    &mut ours,
                );
            }
        }
        [Accuracy { in_range_count: 0, ..theirs }, ours].map(|it| (it.day_count > 0).then_some(it))
    }

    fn excluded(&self, queue_id: &QueueId, date: Date) -> bool {
        let in_force =
            self.adjustments.iter().filter(|it| it.withdrawn_at.is_none()).map(|it| &it.adjustment);
        let mut exclusions =
            in_force.filter(|it| it.kind == AdjustmentKind::Exclusion && covers(it, queue_id));
        exclusions.any(|it| self.dates_of(it).contains(&date))
    }

    fn score(&self, day: &ForecastDay, half_hourly: bool, accuracy: &mut Accuracy) {
        // Forecast and actual, of contacts and of handle time.
        let mut halves = [[0.0; 4]; SLOT_COUNT / 2];
        for (queue_id, queue) in &day.queues {
            let mut actual = self.queues[queue_id].history.get(&day.date).cloned();
            for (nth, (_, slot)) in day.quarters.iter().enumerate() {
                let half = &mut halves[slot / 2];
                half[0] += queue.volume[nth];
                let Some(actual) = &mut actual else { continue };
                // Taken, because an hour may come twice.
                half[1] += f64::from(std::mem::take(&mut actual.offered[*slot]));
                // A client's forecast may have no handle time.
                if queue.handle_ms[nth] > 0.0 {
                    half[2] += f64::from(std::mem::take(&mut actual.handled[*slot])) * queue.handle_ms[nth];
                    half[3] += std::mem::take(&mut actual.handle_ms[*slot]) as f64;
                }
            }
        }
        let (total, actual) = (day.total(), halves.iter().map(|it| it[1]).sum::<f64>());
        if actual == 0.0 {
            return;
        }
        accuracy.day_count += 1;
        accuracy.in_range_count += u32::from((total.low..=total.high).contains(&actual));
        accuracy.days.add(total.mean, actual);
        accuracy.unadjusted_days.add(day.queues.values().map(|it| it.unadjusted).sum(), actual);
        accuracy.half_hourly_count += u32::from(half_hourly);
        accuracy.handle_count += u32::from(halves.iter().any(|it| it[3] > 0.0));
        for [forecast, offered, forecast_ms, handle_ms] in halves {
            if half_hourly {
                accuracy.half_hours.add(forecast, offered);
            }
            accuracy.handle.add(forecast_ms, handle_ms);
        }
    }
}
