//! The timesheet folded from the log is as long as the agent's sessions in the machine.
//!
//! Otherwise an agent is paid, or a company charged, for time that never passed.

use std::collections::BTreeMap;

use trunkline_agent_state_rules::index_of;
use trunkline_model::facts::{AgentFact, Outcome, Recorded};
use trunkline_model::vocabulary::{AgentId, Epoch, Millis, Timestamp};
use trunkline_reporting_rules::Reporting;

use super::{Committed, Verdict};

pub(crate) const NAME: &str = "seconds_add_up";

/// How long each agent was signed in according to the committed decisions, before they are published.
#[derive(Debug, Default)]
pub(crate) struct SecondsAddUp(BTreeMap<AgentId, (Option<Timestamp>, Millis)>);

impl SecondsAddUp {
    pub(crate) fn committed(&mut self, it: &Committed<'_>) -> Verdict {
        for (_, posted) in it.facts {
            let at = posted.occurred_at;
            match &posted.fact {
                AgentFact::AgentSignedIn { agent_id, .. } => {
                    self.0.entry(agent_id.clone()).or_default().0 = Some(at);
                }
                // Not always at the time of a command: a forced sign-out or a lost session takes effect at a deadline.
                AgentFact::AgentSignedOut { agent_id, .. } => {
                    let (since, total) = self.0.entry(agent_id.clone()).or_default();
                    *total = *total + since.take().map_or(Millis::ZERO, |since| at.since(since));
                }
                _ => {}
            }
        }
        for (agent_id, agent) in &it.state.agents {
            let said = self.0.get(agent_id).is_some_and(|(since, _)| since.is_some());
            if said != agent.session.is_some() {
                let is = agent.activity();
                return Err(format!(
                    "{agent_id} is {is:?} at index {}, and the facts say otherwise",
                    it.index
                ));
            }
        }
        Ok(())
    }

    pub(crate) fn end<'a>(&self, facts: impl Iterator<Item = &'a Recorded<AgentFact>>) -> Verdict {
        let (mut reporting, facts) = (Reporting::default(), Vec::from_iter(facts.cloned()));
        // The facts of one decision are one record.
        for record in
            facts.chunk_by(|one, next| index_of(&one.meta.event_id) == index_of(&next.meta.event_id))
        {
            reporting.fold_agents(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts: record.to_vec() });
        }
        let until = reporting.agents.newest_at().unwrap_or_default();
        let sheets = reporting.agents.sheets_until(until);
        for (agent_id, (since, total)) in &self.0 {
            let was = *total + since.map_or(Millis::ZERO, |since| until.max(since).since(since));
            let booked = sheets.get(agent_id).map_or(Millis::ZERO, |it| it.booked.values().copied().sum());
            if booked != was {
                return Err(format!("{agent_id} was signed in for {was}, and the timesheet has {booked}"));
            }
        }
        Ok(())
    }
}
