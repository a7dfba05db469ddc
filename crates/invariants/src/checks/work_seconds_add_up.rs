//! Every millisecond of a session is booked exactly once: the sum of the timesheet is the wall clock.
//!
//! Otherwise an agent is paid, or a company charged, for time that never passed.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "work_seconds_add_up",
    promise: "the time booked on activities is the wall clock of the sessions",
    check,
};

/// Folds the timesheets, and measures the sessions by their first and last fact alone.
pub fn check(history: &History) -> Vec<Violation> {
    let mut sessions: BTreeMap<&AgentId, (Option<Timestamp>, Millis)> = BTreeMap::new();
    let mut newest = Timestamp(i64::MIN);
    for seen in history.agent_facts() {
        let at = seen.meta.occurred_at;
        newest = newest.max(at);
        match seen.fact {
            AgentFact::AgentSignedIn { agent_id, .. } => {
                let (since, total) = sessions.entry(agent_id).or_default();
                *total = *total + since.map_or(Millis::ZERO, |since| at.since(since));
                *since = Some(at);
            }
            AgentFact::AgentSignedOut { agent_id, .. } => {
                let (since, total) = sessions.entry(agent_id).or_default();
                *total = *total + since.take().map_or(Millis::ZERO, |since| at.since(since));
            }
            _ => {}
        }
    }
    let (sheets, mut found) = (history.reporting().0.agents.sheets_until(newest), Vec::new());
    for (agent_id, (since, total)) in sessions {
        let wall_clock = total + since.map_or(Millis::ZERO, |since| newest.since(since));
        let booked: Millis =
            sheets.get(agent_id).into_iter().flat_map(|it| it.booked.values()).copied().sum();
        if booked != wall_clock {
            // Only the difference, which later sessions do not change, so that it can be acknowledged.
            let message =
                format!("the booked time differs from that of the sessions by {}", booked - wall_clock);
            found.push(Violation::of(INVARIANT.name, agent_id, message));
        }
    }
    found
}
