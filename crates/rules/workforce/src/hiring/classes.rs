//! The time on queue that agents provide in each month, and the classes that provide the rest.

use std::collections::BTreeMap;

use jiff::civil::Date;

use super::headcount::{Cohort, CohortSize, Headcount, PlanMonth, QueueSet};
use super::load::MonthLoad;
use crate::forecast::add_days;

/// Less than a minute in a month is an error of rounding.
pub(super) const TOLERANCE_MS: f64 = 60_000.0;

pub(super) struct Supply<'a> {
    headcount: &'a Headcount,
    /// By month and cohort.
    pub months: Vec<Vec<CohortMonth>>,
    /// The size of each class and the first month that needs it, by its start and the cohort that it joins.
    pub classes: BTreeMap<(Date, usize), (u32, usize)>,
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct CohortMonth {
    /// The time on queue of the agents who are defined.
    pub present_ms: f64,
    /// That of the classes, less what their ramp-up costs.
    pub hired_ms: f64,
    /// The contract hours of all trained agents.
    pub contract_ms: f64,
    pub training_ms: f64,
    pub heads: f64,
    pub hire_count: u32,
}

impl CohortMonth {
    pub fn provided_ms(&self) -> f64 {
        self.present_ms + self.hired_ms
    }
}

impl<'a> Supply<'a> {
    /// Hires for each month in turn: first for each skill that is short by itself, and then for each pool.
    pub fn planned(headcount: &'a Headcount, loads: &[MonthLoad]) -> Self {
        let assumptions = &headcount.assumptions;
        let present = |(nth, month): (usize, &PlanMonth)| {
            let days: f64 = month.dates().map(|it| assumptions.remaining(headcount.today, it)).sum();
            let of_cohort = |cohort: &Cohort| {
                let CohortSize { heads, week_ms, .. } = cohort.months[nth];
                let contract_ms = week_ms * days / 7.0;
                CohortMonth {
                    present_ms: contract_ms * assumptions.on_queue_share(),
                    heads: heads * days / f64::from(month.day_count),
                    contract_ms,
                    ..CohortMonth::default()
                }
            };
            headcount.cohorts.iter().map(of_cohort).collect()
        };
        let months = headcount.months.iter().enumerate().map(present).collect();
        let mut supply = Self { headcount, months, classes: BTreeMap::new() };
        for (month, load) in loads.iter().enumerate() {
            let Some(start) = supply.start_for(month) else { continue };
            let skills = || headcount.skills.iter().zip(&load.skill_ms);
            for (skill, needed_ms) in skills() {
                supply.hire(month, start, skill, needed_ms - supply.full_speed_ms(month, skill));
            }
            for (pool, it) in headcount.pools.iter().zip(&load.pools) {
                let cover = |(skill, needed_ms): &(&QueueSet, &f64)| {
                    supply.full_speed_ms(month, skill) / needed_ms.max(1.0)
                };
                let thinnest = skills()
                    .filter(|it| it.0.is_subset(pool) && *it.1 > 0.0)
                    .min_by(|one, other| cover(one).total_cmp(&cover(other)));
                if let Some((skill, _)) = thinnest {
                    supply.hire(month, start, skill, it.needed.peak_ms - supply.full_speed_ms(month, pool));
                }
            }
        }
        supply
    }

    /// The time on queue of the agents who serve any of some queues.
    pub fn provided_ms(&self, month: usize, queues: &QueueSet) -> f64 {
        let cohorts = self.headcount.cohorts.iter().zip(&self.months[month]);
        cohorts.filter(|it| it.0.serves_any(queues)).map(|it| it.1.provided_ms()).sum()
    }

    /// The same without any ramp-up. Agents who were hired to make up for that would be spare when it ends.
    fn full_speed_ms(&self, month: usize, queues: &QueueSet) -> f64 {
        let cohorts = self.headcount.cohorts.iter().zip(&self.months[month]);
        let contract_ms: f64 = cohorts.filter(|it| it.0.serves_any(queues)).map(|it| it.1.contract_ms).sum();
        contract_ms * self.headcount.assumptions.on_queue_share()
    }

    /// What a pool lacks as a whole, or its skills by themselves.
    pub fn missing_ms(&self, month: usize, load: &MonthLoad, pool: usize) -> f64 {
        let missing = |queues: &QueueSet, needed_ms: f64| {
            Some(needed_ms - self.provided_ms(month, queues)).filter(|it| *it > TOLERANCE_MS).unwrap_or(0.0)
        };
        let queues = &self.headcount.pools[pool];
        let skills = self.headcount.skills.iter().zip(&load.skill_ms).filter(|it| it.0.is_subset(queues));
        let whole = missing(queues, load.pools[pool].needed.peak_ms);
        // Skills that are staffed together need less than their sum.
        let apart: f64 = skills.map(|(skill, needed_ms)| missing(skill, *needed_ms)).sum();
        whole.max(apart.min(load.pools[pool].needed.peak_ms))
    }

    /// The last Monday that has a class up to speed when a month begins, or else the first on which one can begin. `None` when
    /// its training would end within the month: a class is not hired for the last days of a peak.
    fn start_for(&self, month: usize) -> Option<Date> {
        let (assumptions, first) = (&self.headcount.assumptions, self.headcount.months[month].first_date);
        let monday = |date: Date| add_days(date, -i32::from(date.weekday().to_monday_zero_offset()));
        let earliest =
            monday(add_days(self.headcount.today, assumptions.recruiting_day_count.cast_signed() + 6));
        let lead = assumptions.training_day_count + assumptions.ramp_up_day_count;
        let start = monday(add_days(first, -lead.cast_signed())).max(earliest);
        (assumptions.ready_date(start) <= first).then_some(start)
    }

    /// Adds the agents who provide `missing_ms` in a month. They are like the most numerous agents with the skill.
    fn hire(&mut self, month: usize, start: Date, skill: &QueueSet, missing_ms: f64) {
        let (headcount, assumptions) = (self.headcount, &self.headcount.assumptions);
        let serving = headcount.cohorts.iter().enumerate().filter(|it| it.1.serves_any(skill));
        let like = serving.max_by_key(|(_, it)| (it.months[month].count, it.queues.len()));
        let Some((cohort, _)) = like.filter(|_| missing_ms > TOLERANCE_MS) else { return };
        let day_ms = headcount.week_ms.0 as f64 / 7.0;
        let trained_days: f64 =
            headcount.months[month].dates().map(|it| assumptions.hire_on(start, it).trained).sum();
        let count =
            ((missing_ms - TOLERANCE_MS) / (trained_days * day_ms * assumptions.on_queue_share())).ceil();
        let class = self.classes.entry((start, cohort)).or_insert((0, month));
        class.0 = class.0.saturating_add(count as u32);
        for (period, cohorts) in headcount.months.iter().zip(&mut self.months) {
            let sums = &mut cohorts[cohort];
            for date in period.dates() {
                let day = assumptions.hire_on(start, date);
                sums.hired_ms += count * day.working * day_ms * assumptions.on_queue_share();
                sums.contract_ms += count * day.trained * day_ms;
                sums.training_ms += count * day.training * day_ms;
                sums.heads += count * day.trained / f64::from(period.day_count);
                sums.hire_count =
                    sums.hire_count.saturating_add(if date == start { count as u32 } else { 0 });
            }
        }
    }
}
