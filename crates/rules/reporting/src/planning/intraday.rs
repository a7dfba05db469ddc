//! The agents that a quarter-hour needs, and those that it had.

use super::staffing::{Demand, Goal, staffing};
use crate::intervals::INTERVAL;
use crate::work::Quarter;
use trunkline_model::vocabulary::{CompanyId, Millis};
use trunkline_work::WorkActivity;

const WHOLE: u32 = 10_000;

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

/// The time in which an agent worked for a company, or was ready for it. Breaks, outages and work for other companies do not count.
pub fn time_on_duty(quarter: &Quarter, company_id: &CompanyId, qualified: bool) -> Millis {
    let on_duty = quarter.booked.iter().filter(|(account, _)| match &account.company_id {
        Some(served) => served == company_id && account.activity != WorkActivity::Outage,
        None => qualified && account.activity == WorkActivity::Idle,
    });
    on_duty.map(|(_, span)| *span).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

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
