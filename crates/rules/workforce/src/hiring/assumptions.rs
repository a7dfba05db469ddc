//! What a planner assumes about agents who leave and join.

use jiff::civil::Date;
use trunkline_model::vocabulary::Millis;

use crate::forecast::{add_days, days_between};

const MONTH_COUNT_MAX: u32 = 18;
const MONTH_COUNT_USUAL: u32 = 12;
const HOUR_MS: i64 = 3_600_000;
/// The mean length of a month.
const MONTH_DAY_COUNT: f64 = 365.25 / 12.0;

/// Zero means none, unless a field says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HiringAssumptions {
    /// From the present month on; twelve when zero.
    pub month_count: u32,
    /// In a month.
    pub attrition_basis_points: u32,
    /// The share of contract hours that are not planned on queue.
    pub shrinkage_basis_points: u32,
    /// Of the volume, from one month to the next.
    pub growth_basis_points: i32,
    pub recruiting_day_count: u32,
    pub training_day_count: u32,
    pub training_attrition_basis_points: u32,
    pub ramp_up_day_count: u32,
    /// The share of a trained agent's work that is done during the ramp-up.
    pub ramp_up_basis_points: u32,
    /// Of an FTE; that of the commonest contract when zero.
    pub week_ms: Millis,
    /// What recruiting one agent costs.
    pub hire_micros: i64,
}

fn share(basis_points: u32) -> f64 {
    f64::from(basis_points) / 10_000.0
}

impl HiringAssumptions {
    /// The field that is out of range, with its limit.
    pub fn fault(&self) -> Option<&'static str> {
        let week_ms = self.week_ms.0;
        let faults = [
            (self.month_count > MONTH_COUNT_MAX, "month_count: expected at most 18"),
            (self.attrition_basis_points > 5_000, "attrition_basis_points: expected at most 5,000"),
            (self.shrinkage_basis_points > 9_000, "shrinkage_basis_points: expected at most 9,000"),
            (
                self.growth_basis_points.unsigned_abs() > 2_000,
                "growth_basis_points: expected -2,000 to 2,000",
            ),
            (self.recruiting_day_count > 365, "recruiting_day_count: expected at most 365"),
            (self.training_day_count > 365, "training_day_count: expected at most 365"),
            (
                self.training_attrition_basis_points > 9_000,
                "training_attrition_basis_points: expected at most 9,000",
            ),
            (self.ramp_up_day_count > 365, "ramp_up_day_count: expected at most 365"),
            (self.ramp_up_basis_points > 10_000, "ramp_up_basis_points: expected at most 10,000"),
            (week_ms != 0 && !(HOUR_MS..=60 * HOUR_MS).contains(&week_ms), "week_ms: expected 1 to 60 hours"),
            (
                !(0..=10_000_000_000_000).contains(&self.hire_micros),
                "hire_micros: expected 0 to 10,000,000 units",
            ),
        ];
        faults.into_iter().find(|(holds, _)| *holds).map(|(_, why)| why)
    }

    pub(super) fn months(&self) -> u32 {
        if self.month_count == 0 { MONTH_COUNT_USUAL } else { self.month_count }
    }

    /// The share of contract hours that are planned on queue.
    pub(super) fn on_queue_share(&self) -> f64 {
        1.0 - share(self.shrinkage_basis_points)
    }

    /// The factor of the volume, so many months after the present one.
    pub(super) fn growth(&self, month: usize) -> f64 {
        (1.0 + f64::from(self.growth_basis_points) / 10_000.0).powi(month as i32)
    }

    /// The share of the agents of one day who are still there on a later one.
    pub(super) fn remaining(&self, from: Date, to: Date) -> f64 {
        let months = f64::from(days_between(from, to).max(0)) / MONTH_DAY_COUNT;
        (1.0 - share(self.attrition_basis_points)).powf(months)
    }

    pub(super) fn ready_date(&self, start: Date) -> Date {
        add_days(start, self.training_day_count.cast_signed())
    }

    /// What is expected of one agent of a class on a day.
    pub(super) fn hire_on(&self, start: Date, date: Date) -> HireDay {
        let (age, training) = (days_between(start, date), self.training_day_count.cast_signed());
        let lost = share(self.training_attrition_basis_points);
        if age < 0 {
            return HireDay::default();
        }
        if age < training {
            let training = 1.0 - lost * (f64::from(age) + 0.5) / f64::from(training);
            return HireDay { training, ..HireDay::default() };
        }
        let trained = (1.0 - lost) * self.remaining(self.ready_date(start), date);
        let slower = age < training + self.ramp_up_day_count.cast_signed();
        let working = if slower { trained * share(self.ramp_up_basis_points) } else { trained };
        HireDay { training: 0.0, trained, working }
    }
}

/// Shares of one agent.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct HireDay {
    pub training: f64,
    pub trained: f64,
    /// The work that it does.
    pub working: f64,
}
