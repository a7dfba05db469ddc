//! Which call each agent's phone has on this node.
//!
//! The node notes this itself. The agents log tells it later, and not at all while the log is away.

use std::collections::BTreeMap;

use tokio::sync::mpsc;
use trunkline_model::vocabulary::AgentId;

use crate::call::message::CallMessage;
use crate::plane::LegHandle;

/// The lines of agents, each with the task that owns its call.
#[derive(Default)]
pub(crate) struct AgentLines {
    newest: BTreeMap<AgentId, LegHandle>,
    lines: BTreeMap<LegHandle, (AgentId, mpsc::Sender<CallMessage>)>,
}

impl AgentLines {
    pub fn begin(&mut self, agent_id: &AgentId, line: LegHandle, owner: &mpsc::Sender<CallMessage>) {
        self.newest.insert(agent_id.clone(), line);
        self.lines.insert(line, (agent_id.clone(), owner.clone()));
    }

    /// Does nothing for a line that is no agent's.
    pub fn end(&mut self, line: LegHandle) {
        if let Some((agent_id, _)) = self.lines.remove(&line)
            && self.newest.get(&agent_id) == Some(&line)
        {
            self.newest.remove(&agent_id);
        }
    }

    /// The task of an agent's newest call.
    pub fn call_of(&self, agent_id: &AgentId) -> Option<mpsc::Sender<CallMessage>> {
        let (_, owner) = self.on(*self.newest.get(agent_id)?)?;
        Some(owner).filter(|owner| !owner.is_closed())
    }

    /// The agent on a line, and the task of its call.
    pub fn on(&self, line: LegHandle) -> Option<(AgentId, mpsc::Sender<CallMessage>)> {
        self.lines.get(&line).cloned()
    }
}
