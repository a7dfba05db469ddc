//! A staff group's hiring plan by month (docs/reference/hiring.md, ADR 0116).
//!
//! | job | file |
//! |---|---|
//! | what the planner assumes | `assumptions.rs` |
//! | the agents that are defined, and the queues that they share | `headcount.rs` |
//! | a month's contacts, and the time on queue that they need | `load.rs` |
//! | the time that agents provide, and the classes for the rest | `classes.rs` |
//! | what overflow and lending save, and the lender's risk | `sharing.rs` |
//! | the work and the paid hours, for pricing | `work.rs` |

mod assumptions;
mod classes;
mod headcount;
mod load;
mod sharing;
mod work;

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use trunkline_model::facts::Company;
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId};
use trunkline_reporting_rules::StaffingError;

pub use self::assumptions::HiringAssumptions;
use self::classes::Supply;
pub use self::headcount::Headcount;
use self::load::{MonthLoad, NeededTime};
pub use self::sharing::{Arrangement, ArrangementKind, ArrangementMonth, LenderRisk};
use crate::forecast::CompanyForecaster;

/// The companies of a staff group, each with what its forecasts are computed from.
pub type Forecasters = BTreeMap<CompanyId, (Company, CompanyForecaster)>;

pub struct HiringPlan<'a> {
    headcount: &'a Headcount,
    loads: Vec<MonthLoad>,
    supply: Supply<'a>,
}

/// Agents are full-time equivalents (FTE), as the month's mean, unless a field says otherwise.
#[derive(Debug, Clone, PartialEq)]
pub struct HiringMonth {
    pub first_date: Date,
    /// Without those that clients' own centres take.
    pub contacts: BTreeMap<CompanyId, f64>,
    /// The time on queue.
    pub needed_ms: Millis,
    /// For the busiest week.
    pub needed: f64,
    /// The agents who are defined, after attrition.
    pub present: f64,
    pub hired: f64,
    pub missing: f64,
    /// The agents on queue in the busiest quarter-hour.
    pub peak_count: u32,
    /// The trained agents, whatever their hours.
    pub heads: f64,
    /// The agents that the busiest quarter-hour lacks even if all of these work in it, after shrinkage.
    pub peak_missing_count: u32,
    /// The agents whose class begins in the month.
    pub hire_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HiringClass {
    pub start_date: Date,
    pub ready_date: Date,
    pub agent_count: u32,
    pub queue_ids: Vec<QueueId>,
    pub team_company_id: Option<CompanyId>,
    /// The first day of the first month that needs it.
    pub needed_date: Date,
}

impl<'a> HiringPlan<'a> {
    /// Blocks for a large group.
    ///
    /// # Errors
    /// When a load is too large to compute.
    pub fn new(headcount: &'a Headcount, companies: &Forecasters) -> Result<Self, StaffingError> {
        let loads = load::month_loads(headcount, companies)?;
        Ok(Self { headcount, supply: Supply::planned(headcount, &loads), loads })
    }

    pub fn months(&self) -> Vec<HiringMonth> {
        let (headcount, supply) = (self.headcount, &self.supply);
        let month = |(nth, load): (usize, &MonthLoad)| {
            let period = &headcount.months[nth];
            let fte_ms = headcount.fte_ms(period);
            let mut contacts = BTreeMap::<CompanyId, f64>::new();
            for (queue, it) in headcount.queues.iter().zip(&load.queues) {
                *contacts.entry(queue.company_id.clone()).or_default() += it.taken_count;
            }
            let needed = load.pools.iter().fold(NeededTime::default(), |sum, it| sum + it.needed);
            let cohorts = &supply.months[nth];
            let heads = cohorts.iter().map(|it| it.heads).sum::<f64>();
            // A product that is whole on paper can be a little less.
            let available_count = (heads * headcount.assumptions.on_queue_share() + 1e-6) as u32;
            HiringMonth {
                first_date: period.first_date,
                contacts,
                needed_ms: Millis(needed.sum_ms as i64),
                needed: needed.peak_ms / fte_ms,
                present: cohorts.iter().map(|it| it.present_ms).sum::<f64>() / fte_ms,
                hired: cohorts.iter().map(|it| it.hired_ms).sum::<f64>() / fte_ms,
                missing: (0..load.pools.len()).map(|pool| supply.missing_ms(nth, load, pool)).sum::<f64>()
                    / fte_ms,
                peak_count: load.peak_count,
                heads,
                peak_missing_count: load.peak_count.saturating_sub(available_count),
                hire_count: cohorts.iter().map(|it| it.hire_count).sum(),
            }
        };
        self.loads.iter().enumerate().map(month).collect()
    }

    /// By their start.
    pub fn classes(&self) -> Vec<HiringClass> {
        let headcount = self.headcount;
        let class = |(&(start_date, cohort), &(agent_count, month)): (&(Date, usize), &(u32, usize))| {
            let cohort = &headcount.cohorts[cohort];
            HiringClass {
                start_date,
                ready_date: headcount.assumptions.ready_date(start_date),
                agent_count,
                queue_ids: cohort.queues.iter().map(|it| headcount.queues[*it].queue_id.clone()).collect(),
                team_company_id: cohort.team_company_id.clone(),
                needed_date: headcount.months[month].first_date,
            }
        };
        self.supply.classes.iter().map(class).collect()
    }

    /// The queues that lack a forecast in some month.
    pub fn unforecast_queue_ids(&self) -> BTreeSet<&QueueId> {
        self.queue_ids(|it| !it.forecast).into_iter().chain(&self.headcount.later_queue_ids).collect()
    }

    /// The queues whose forecast has no yearly season.
    pub fn seasonless_queue_ids(&self) -> BTreeSet<&QueueId> {
        self.queue_ids(|it| it.forecast && !it.seasonal)
    }

    /// Whether any queue has a forecast in any month.
    pub fn has_forecast(&self) -> bool {
        !self.queue_ids(|it| it.forecast).is_empty()
    }

    fn queue_ids(&self, wanted: impl Fn(&load::QueueMonth) -> bool) -> BTreeSet<&QueueId> {
        let months = self.loads.iter().flat_map(|it| it.queues.iter().zip(&self.headcount.queues));
        months.filter(|(month, _)| month.defined && wanted(month)).map(|(_, queue)| &queue.queue_id).collect()
    }
}
