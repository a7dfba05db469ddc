//! Takes over the directory's roster, and signs out the agents that it no longer has.

use super::{ApplyContext, Machine};
use crate::{Agent, CommandResult, REASON_RETIRED, Roster, RosterChange};
use trunkline_model::vocabulary::AgentId;

impl Machine {
    pub(super) fn define_roster(&mut self, turn: &mut ApplyContext, roster: Roster) -> CommandResult {
        if roster.revision < self.state.roster.revision || roster == self.state.roster {
            return CommandResult::RosterDefined;
        }
        self.touched.seen.extend(self.state.roster.changed_agents(&roster).cloned());
        let retired: Vec<AgentId> =
            self.state.agents_outside(&roster).map(|it| it.agent_id.clone()).collect();
        self.state.roster = roster;
        self.touched.roster = true;
        retired.iter().for_each(|it| self.retire(turn, it));
        CommandResult::RosterDefined
    }

    pub(super) fn change_roster(&mut self, turn: &mut ApplyContext, change: RosterChange) -> CommandResult {
        let RosterChange { listed: Roster { revision, agents, queues, reasons, channels }, mut removed } =
            change;
        // Routing may learn of the removal later than the leader.
        removed.retain(|it| !self.state.agents.get(it).is_some_and(Agent::has_call));
        let roster = &mut self.state.roster;
        if revision < roster.revision {
            return CommandResult::RosterDefined;
        }
        (roster.revision, roster.queues, roster.reasons) = (revision, queues, reasons);
        for agent_id in agents.keys().chain(&removed) {
            roster.channels.remove(agent_id);
        }
        self.touched.roster = true;
        self.touched.seen.extend(agents.keys().cloned());
        self.touched.seen.extend(removed.iter().filter_map(|it| Some(roster.agents.remove_entry(it)?.0)));
        roster.agents.extend(agents);
        roster.channels.extend(channels);
        removed.iter().for_each(|it| self.retire(turn, it));
        CommandResult::RosterDefined
    }

    fn retire(&mut self, turn: &mut ApplyContext, agent_id: &AgentId) {
        if self.state.agents.get(agent_id).is_none_or(|it| it.session.is_none() && it.devices.is_empty()) {
            return;
        }
        self.change(turn, agent_id, self.state.now, |agent, moment| {
            // An agent without a session has nothing to sign out of.
            let _ = agent.sign_out(REASON_RETIRED.to_owned(), false, moment);
            for device_id in agent.devices.keys().cloned().collect::<Vec<_>>() {
                agent.unregister(device_id, REASON_RETIRED.to_owned(), moment);
            }
        });
    }
}
