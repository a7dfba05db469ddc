//! Every millisecond of a session is booked exactly once: the sum of the timesheet is the wall clock.
//!
//! Otherwise an agent is paid, or a company charged, for time that never passed.

use std::collections::BTreeMap;
use std::io;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::{Invariant, Violation};
use crate::history::LocatedFact;
use crate::verifier::{Check, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "work_seconds_add_up",
    promise: "the time booked on activities is the wall clock of the sessions",
    start: |_| Box::<Sessions>::default(),
};

/// Measures the sessions by their first and last fact alone: for each agent, the start of the present one and the sum of the others.
#[derive(Default)]
struct Sessions(BTreeMap<AgentId, (Option<Timestamp>, Millis)>);

impl Check for Sessions {
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, _: &mut Vec<Violation>) {
        let at = seen.meta.occurred_at;
        match seen.fact {
            AgentFact::AgentSignedIn { agent_id, .. } => {
                let (since, total) = self.0.entry(agent_id.clone()).or_default();
                *total = *total + since.map_or(Millis::ZERO, |since| at.since(since));
                *since = Some(at);
            }
            AgentFact::AgentSignedOut { agent_id, .. } => {
                let (since, total) = self.0.entry(agent_id.clone()).or_default();
                *total = *total + since.take().map_or(Millis::ZERO, |since| at.since(since));
            }
            _ => {}
        }
    }

    fn finish(self: Box<Self>, summary: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let Some(newest) = summary.agents.newest_at() else { return Ok(()) };
        let sheets = summary.agents.sheets_until(newest);
        for (agent_id, (since, total)) in self.0 {
            let wall_clock = total + since.map_or(Millis::ZERO, |since| newest.since(since));
            let booked: Millis =
                sheets.get(&agent_id).into_iter().flat_map(|it| it.booked.values()).copied().sum();
            if booked != wall_clock {
                // Only the difference, which later sessions do not change, so that it can be acknowledged.
                let message =
                    format!("the booked time differs from that of the sessions by {}", booked - wall_clock);
                found.push(Violation::of(INVARIANT.name, agent_id, message));
            }
        }
        Ok(())
    }
}
