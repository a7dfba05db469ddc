//! Ends the sessions of agents whom the directory has moved to another cell.
//!
//! A session's facts stay in one partition, so an agent changes cell at the next sign-in. Until then the former cell's router
//! offers the agent the contacts that still wait there.

use std::time::Duration;

use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{Agent, REASON_MOVED, State};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use crate::lead::Leading;

/// An agent without an offer for so long has nothing left to serve in the former cell.
const IDLE_MIN: Millis = Millis::from_secs(3);
/// The interval between two checks of the moved agents.
const CHECK_EVERY: Duration = Duration::from_millis(500);

impl Leading {
    /// Signs out each moved agent once the agent is idle. Never ends; the leader starts it again with each roster.
    pub(crate) async fn sign_out_moved_agents(&self) {
        let mut moved = self.with_state(|state| moved_agents(state, state.moved_agents()));
        while !moved.is_empty() {
            tokio::time::sleep(CHECK_EVERY).await;
            moved = self.with_state(|state| moved_agents(state, moved.iter()));
            for agent_id in &moved {
                let now = self.consensus.clocks().now();
                if !self.with_state(|state| state.agents.get(agent_id).is_some_and(|it| idle(it, now))) {
                    continue;
                }
                // A forced sign-out waits for a conversation that has begun meanwhile. After a failure, the next check retries.
                let command = Logged::ForcePresence(api::ForcePresenceRequest {
                    command_id: self.command_id(),
                    agent_id: agent_id.to_string(),
                    presence: api::PresenceWanted::SignedOut.into(),
                    author: "directory".to_owned(),
                    reason: REASON_MOVED.to_owned(),
                    ..Default::default()
                });
                if let Err(error) = self.propose(command).await {
                    tracing::debug!(%error, %agent_id, "a moved agent was not signed out");
                }
            }
        }
        std::future::pending().await
    }

    fn with_state<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        read(self.consensus.machine().view().machine.state())
    }
}

/// Those of the agents whose session is in another cell than the roster names.
fn moved_agents<'a>(state: &State, among: impl Iterator<Item = &'a AgentId>) -> Vec<AgentId> {
    let moved = |agent: &Agent| {
        agent.session.is_some()
            && state.roster.agents.get(&agent.agent_id).is_some_and(|cell| *cell != agent.cell)
    };
    among.filter(|agent_id| state.agents.get(*agent_id).is_some_and(moved)).cloned().collect()
}

fn idle(agent: &Agent, now: Timestamp) -> bool {
    agent.session.is_some() && agent.slots.is_empty() && agent.since + IDLE_MIN <= now
}
