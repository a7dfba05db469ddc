//! How many agents a load needs.
//!
//! Uses Erlang C if callers never abandon, otherwise Erlang A. Both assume one group of agents who can all serve every contact,
//! random arrivals, and a load that is constant for some time: a half-hour at most.

use crate::planning::erlang::{ErlangA, ErlangC, above, least};

/// The most erlangs that staffing is computed for.
pub const LOAD_MAX: f64 = 100_000.0;
/// The maximum mean number of arrivals within the mean patience.
pub const QUEUE_MAX: f64 = 1_000_000.0;

const WHOLE: u32 = 10_000;

/// The work that is expected. All numbers are positive.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Demand {
    pub arrivals_per_sec: f64,
    /// The handle time of one contact, wrap-up included.
    pub handle_secs: f64,
    /// How long callers wait before they give up, on average; `None` when they never do. That is the wait of all callers, divided by
    /// the number of those who gave up, and not the mean wait of the latter.
    pub patience_secs: Option<f64>,
}

/// The targets. Shares are in hundredths of a percent.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Goal {
    /// How many of all contacts are answered within the threshold.
    pub service_level: u32,
    pub threshold_secs: f64,
    /// The maximum occupancy; 100 % for no limit.
    pub occupancy_max: u32,
    /// The part of their paid time in which agents are not there to serve: breaks, training, leave.
    pub shrinkage: u32,
}

/// The service that a number of agents achieves.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Service {
    pub agents: u32,
    /// Answered within the threshold, of all contacts.
    pub service_level: f64,
    /// The service level among answered contacts.
    pub of_answered: f64,
    /// The service level of a caller who never abandons.
    pub of_patient: f64,
    pub wait_probability: f64,
    /// The average speed of answer (ASA): the mean wait of all contacts; `None` when the queue grows without end.
    pub mean_wait_secs: Option<f64>,
    /// The share of callers who give up.
    pub abandonment: f64,
    /// The share of time that agents are busy.
    pub occupancy: f64,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Staffing {
    /// The service with the fewest agents that reach the goal.
    pub service: Service,
    /// The number of agents to schedule, allowing for shrinkage.
    pub scheduled: u32,
}

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum StaffingError {
    #[error("{0} must be more than zero")]
    Positive(&'static str),
    /// More than [`LOAD_MAX`].
    #[error("the load is {0:.0} erlangs: at most {LOAD_MAX} can be computed")]
    Load(f64),
    /// More than [`QUEUE_MAX`].
    #[error("{0:.0} contacts arrive while one is patient: at most {QUEUE_MAX} can be computed")]
    Queue(f64),
    /// No number of agents reaches this service level.
    #[error("a service level of 100 % cannot be promised: ask for less")]
    ServiceLevel,
    /// The occupancy or shrinkage would leave agents never busy or never on duty.
    #[error("{0}")]
    Share(&'static str),
}

impl Demand {
    /// Contacts that are served at the same time, on average.
    pub fn load(&self) -> f64 {
        self.arrivals_per_sec * self.handle_secs
    }

    fn check(&self) -> Result<(), StaffingError> {
        let positive = |number: f64| number.is_finite() && number > 0.0;
        for (name, number) in [
            ("the number of contacts", self.arrivals_per_sec),
            ("the handling time", self.handle_secs),
            ("patience", self.patience_secs.unwrap_or(1.0)),
        ] {
            if !positive(number) {
                return Err(StaffingError::Positive(name));
            }
        }
        let (load, queue) = (self.load(), self.patience_secs.unwrap_or(0.0) * self.arrivals_per_sec);
        if load > LOAD_MAX {
            return Err(StaffingError::Load(load));
        }
        if queue > QUEUE_MAX {
            return Err(StaffingError::Queue(queue));
        }
        Ok(())
    }

    /// The service that a number of agents achieves.
    ///
    /// # Errors
    /// When the demand is invalid, or there is no agent.
    pub fn served_by(&self, agents: u32, threshold_secs: f64) -> Result<Service, StaffingError> {
        self.check()?;
        if agents == 0 {
            return Err(StaffingError::Positive("the number of agents"));
        }
        if f64::from(agents) > 2.0 * LOAD_MAX {
            return Err(StaffingError::Load(f64::from(agents)));
        }
        Ok(self.service(agents, threshold_secs))
    }

    fn service(&self, agents: u32, threshold_secs: f64) -> Service {
        let Some(patience_secs) = self.patience_secs else {
            let it = ErlangC::new(self.load(), agents, self.handle_secs);
            let service_level = it.service_level(threshold_secs);
            return Service {
                agents,
                service_level,
                of_answered: service_level,
                of_patient: service_level,
                wait_probability: it.wait_probability,
                mean_wait_secs: it.mean_wait_secs(),
                abandonment: 0.0,
                occupancy: it.occupancy(),
            };
        };
        let it = ErlangA::new(self.arrivals_per_sec, self.handle_secs, patience_secs, agents);
        let within = it.served_within(threshold_secs);
        Service {
            agents,
            service_level: within.offered,
            of_answered: within.answered,
            of_patient: within.patient,
            wait_probability: it.wait_probability,
            mean_wait_secs: Some(it.mean_wait_secs),
            abandonment: it.abandon_probability,
            occupancy: it.occupancy,
        }
    }
}

/// The fewest agents that reach a goal.
///
/// # Errors
/// When the demand is invalid, or no number of agents reaches the goal.
pub fn staffing(demand: &Demand, goal: &Goal) -> Result<Staffing, StaffingError> {
    demand.check()?;
    if goal.service_level >= WHOLE {
        return Err(StaffingError::ServiceLevel);
    }
    if !(1..=WHOLE).contains(&goal.occupancy_max) {
        return Err(StaffingError::Share("the highest occupancy is above 0 % and at most 100 %"));
    }
    if goal.shrinkage >= WHOLE {
        return Err(StaffingError::Share("with a shrinkage of 100 % no agent is ever there"));
    }
    let share = |basis_points: u32| f64::from(basis_points) / f64::from(WHOLE);
    let (level, occupancy_max) = (share(goal.service_level), share(goal.occupancy_max));
    // If callers never abandon, fewer agents than the load can never suffice.
    let first = if demand.patience_secs.is_none() { above(demand.load()) } else { 1 };
    let agents = least(first, |agents| {
        let it = demand.service(agents, goal.threshold_secs);
        it.service_level >= level && it.occupancy <= occupancy_max
    });
    let agents = agents.ok_or(StaffingError::ServiceLevel)?;
    // Rounded once, and exactly.
    let scheduled = (u64::from(agents) * u64::from(WHOLE)).div_ceil(u64::from(WHOLE - goal.shrinkage));
    let scheduled = u32::try_from(scheduled).unwrap_or(u32::MAX);
    Ok(Staffing { service: demand.service(agents, goal.threshold_secs), scheduled })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn demand(in_half_an_hour: f64, handle_secs: f64) -> Demand {
        Demand { arrivals_per_sec: in_half_an_hour / 1800.0, handle_secs, patience_secs: None }
    }

    const GOAL: Goal =
        Goal { service_level: 8_000, threshold_secs: 20.0, occupancy_max: 10_000, shrinkage: 0 };

    #[test]
    fn eighty_percent_in_twenty_seconds_need_what_the_tables_say() {
        for (handle_secs, expected) in
            [(180.0, [3, 8, 24, 87]), (300.0, [4, 12, 39, 142]), (480.0, [5, 18, 61, 225])]
        {
            let agents = [10.0, 50.0, 200.0, 800.0]
                .map(|calls| staffing(&demand(calls, handle_secs), &GOAL).unwrap().service.agents);
            assert_eq!(agents, expected, "{handle_secs}");
        }
    }

    #[test]
    fn limits_and_shrinkage_add_agents_and_impatience_saves_some() {
        let half_hour = demand(250.0, 210.0);
        let agents = |demand: &Demand, goal: Goal| {
            let it = staffing(demand, &goal).unwrap();
            (it.service.agents, it.scheduled)
        };
        assert_eq!(agents(&half_hour, GOAL), (34, 34));
        // 29.17 erlangs at 80 % are 36.46 agents.
        assert_eq!(agents(&half_hour, Goal { occupancy_max: 8_000, ..GOAL }), (37, 37));
        assert_eq!(agents(&half_hour, Goal { shrinkage: 3_200, ..GOAL }), (34, 50));
        let impatient = Demand { patience_secs: Some(120.0), ..half_hour };
        let (fewer, _) = agents(&impatient, GOAL);
        let level = |agents| impatient.served_by(agents, 20.0).unwrap().service_level;
        assert!(fewer < 34 && level(fewer) >= 0.8 && level(fewer - 1) < 0.8, "{fewer}");
    }

    #[test]
    fn what_cannot_be_computed_is_refused_at_once() {
        let refused = |demand: Demand, goal: Goal| staffing(&demand, &goal).unwrap_err().to_string();
        let fine = demand(100.0, 180.0);
        for (demand, goal, why) in [
            (demand(0.0, 180.0), GOAL, "the number of contacts must be more than zero"),
            (demand(f64::NAN, 180.0), GOAL, "the number of contacts must be more than zero"),
            (demand(100.0, -1.0), GOAL, "the handling time must be more than zero"),
            (demand(1e9, 180.0), GOAL, "the load is 100000000 erlangs: at most 100000 can be computed"),
            (
                Demand { patience_secs: Some(1e9), ..fine },
                GOAL,
                "55555556 contacts arrive while one is patient: at most 1000000 can be computed",
            ),
            (
                fine,
                Goal { service_level: 10_000, ..GOAL },
                "a service level of 100 % cannot be promised: ask for less",
            ),
            (fine, Goal { occupancy_max: 0, ..GOAL }, "the highest occupancy is above 0 % and at most 100 %"),
            (fine, Goal { shrinkage: 10_000, ..GOAL }, "with a shrinkage of 100 % no agent is ever there"),
        ] {
            assert_eq!(refused(demand, goal), why);
        }
        assert!(fine.served_by(0, 20.0).is_err() && fine.served_by(u32::MAX, 20.0).is_err());
        assert_eq!(fine.served_by(9, 20.0).unwrap().mean_wait_secs, None);
    }
}
