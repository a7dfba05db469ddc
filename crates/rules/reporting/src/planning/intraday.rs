//! Forecasts a day by quarter-hour, and computes the agents that a quarter-hour needs.
//!
//! The forecast is that of `forecast.rs` at a finer grain: the mean of the same weekday in the last eight weeks.

use std::collections::BTreeMap;

use super::forecast::DAY_COUNT_MAX;
use super::staffing::{Demand, Goal, staffing};
use super::today::ServiceCounts;
use crate::intervals::INTERVAL;
use crate::periods::StepSpan;
use crate::timesheet::{Activity, Quarter};
use trunkline_model::vocabulary::{CompanyId, Millis};

/// How many earlier weeks a forecast looks at.
pub const FORECAST_WEEK_COUNT: usize = DAY_COUNT_MAX / 7;
const WEEK_COUNT_MIN: u32 = 2;
const WHOLE: u32 = 10_000;

/// The same weekday in earlier weeks, added up.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DayForecast {
    week_count: u32,
    /// By local time of day, so that a change of the clocks does not shift the peak.
    offered: BTreeMap<String, u64>,
    work: ServiceCounts,
}

/// `02:00` of the label `2026-10-25 02:00+02:00`.
fn time_of_day(interval: &StepSpan) -> &str {
    interval.label.get(11..16).unwrap_or_default()
}

impl DayForecast {
    /// Adds one earlier day. A day without contacts, such as a holiday or one before the first call, is ignored.
    pub fn add_day(&mut self, intervals: &[StepSpan], counts: &[ServiceCounts]) {
        if counts.iter().all(|it| it.offered_count == 0) {
            return;
        }
        self.week_count += 1;
        for (interval, counts) in intervals.iter().zip(counts) {
            *self.offered.entry(time_of_day(interval).to_owned()).or_default() += counts.offered_count;
            self.work.handled_count += counts.handled_count;
            self.work.handle_ms = self.work.handle_ms + counts.handle_ms;
        }
    }

    /// The number of weeks that the forecast is based on; zero when there are too few.
    pub fn week_count(&self) -> u32 {
        if self.week_count < WEEK_COUNT_MIN { 0 } else { self.week_count }
    }

    /// The contacts of a quarter-hour in all of [`DayForecast::week_count`].
    pub fn offered_sum(&self, interval: &StepSpan) -> u64 {
        self.offered.get(time_of_day(interval)).copied().filter(|_| self.week_count() > 0).unwrap_or_default()
    }

    /// The average handling time of those weeks.
    pub fn aht(&self) -> Option<Millis> {
        self.work.aht()
    }
}

/// The contacts of a quarter-hour, for Erlang C.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct IntervalLoad {
    demand: Demand,
    threshold_secs: f64,
}

fn secs(span: Millis) -> f64 {
    span.0 as f64 / 1_000.0
}

impl IntervalLoad {
    /// `contact_count` contacts in `interval_count` quarter-hours; `None` without contacts or without a handling time.
    pub fn new(
        contact_count: u64,
        interval_count: u32,
        aht: Option<Millis>,
        threshold: Millis,
    ) -> Option<Self> {
        let handle_secs = secs(aht.filter(|_| contact_count > 0 && interval_count > 0)?);
        let arrivals_per_sec = contact_count as f64 / f64::from(interval_count) / secs(INTERVAL);
        let demand = Demand { arrivals_per_sec, handle_secs, patience_secs: None };
        Some(Self { demand, threshold_secs: secs(threshold) })
    }

    /// The fewest agents that reach a service level. No number of agents gives 100 %, so that is taken as 99.99 %.
    pub fn needed_agents(&self, target_basis_points: u32) -> Option<u32> {
        let (service_level, threshold_secs) = (target_basis_points.min(WHOLE - 1), self.threshold_secs);
        let goal = Goal { service_level, threshold_secs, occupancy_max: WHOLE, shrinkage: 0 };
        staffing(&self.demand, &goal).ok().map(|it| it.service.agents)
    }

    /// The service level that a number of agents gives, in hundredths of a percent.
    pub fn service_level(&self, agent_count: u32) -> Option<u32> {
        if agent_count == 0 {
            return Some(0);
        }
        let service = self.demand.served_by(agent_count, self.threshold_secs).ok()?;
        Some((service.service_level * f64::from(WHOLE)).round() as u32)
    }
}

/// The time in which an agent worked for a company, or was ready for it. Breaks and work for other companies do not count.
pub fn time_on_duty(quarter: &Quarter, company_id: &CompanyId, qualified: bool) -> Millis {
    let on_duty = quarter.booked.iter().filter(|(account, _)| match &account.company_id {
        Some(served) => served == company_id,
        None => qualified && account.activity == Activity::Idle,
    });
    on_duty.map(|(_, span)| *span).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::periods::{Period, Step};
    use trunkline_model::vocabulary::Timestamp;

    fn intervals(day: &str) -> Vec<StepSpan> {
        Period::parse(day, "Europe/Berlin", Timestamp(0)).unwrap().steps(Step::QuarterHour).unwrap()
    }

    fn add(forecast: &mut DayForecast, day: &str, at_nine: u64) {
        let intervals = intervals(day);
        let counts = |it: &StepSpan| {
            let offered_count = if it.label.contains(" 09:00") { at_nine } else { 0 };
            ServiceCounts { offered_count, ..ServiceCounts::default() }
        };
        forecast.add_day(&intervals, &intervals.iter().map(counts).collect::<Vec<_>>());
    }

    #[test]
    fn the_forecast_needs_two_weeks_with_contacts_and_follows_the_local_clock() {
        let (mut forecast, sunday) = (DayForecast::default(), intervals("2026-04-05"));
        // The clocks went forward on this day.
        add(&mut forecast, "2026-03-29", 30);
        add(&mut forecast, "2026-03-22", 0);
        assert_eq!((forecast.week_count(), forecast.offered_sum(&sunday[36])), (0, 0));
        add(&mut forecast, "2026-03-15", 20);
        assert_eq!((forecast.week_count(), forecast.offered_sum(&sunday[36])), (2, 50));
        assert_eq!(sunday.iter().map(|it| forecast.offered_sum(it)).sum::<u64>(), 50);
    }

    #[test]
    fn a_quarter_hour_needs_the_agents_that_erlang_c_gives() {
        let (aht, threshold) = (Some(Millis::from_secs(210)), Millis::from_secs(20));
        let load = IntervalLoad::new(250, 2, aht, threshold).unwrap();
        assert_eq!(load.needed_agents(8_000), Some(34));
        assert_eq!([0, 29, 34].map(|agents| load.service_level(agents).unwrap() / 10), [0, 0, 815]);
        assert!(load.needed_agents(10_000) > Some(34));
        assert_eq!(IntervalLoad::new(0, 1, aht, threshold), None);
        assert_eq!(IntervalLoad::new(9, 1, None, threshold), None);
    }
}
