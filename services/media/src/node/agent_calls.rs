//! The calls that each agent has on this node, and their state for its desk.
//!
//! Each call's task publishes this itself. The agents log has it later, and not at all while the log is unavailable.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tokio::sync::watch;
use trunkline_media_rules::{AgentCall, CallPhase, CallRole};
use trunkline_model::facts::InterpreterLine;
use trunkline_model::vocabulary::{AgentId, ContactId};

use crate::node::inbox::Inbox;

/// An agent's call, with the state of its leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CallSnapshot {
    pub contact_id: ContactId,
    pub call: AgentCall,
    pub muted: bool,
    pub can_answer: bool,
    /// The lines that the agent may call.
    pub interpreter_lines: Vec<InterpreterLine>,
}

impl CallSnapshot {
    pub fn monitors(&self) -> bool {
        matches!(self.call.role, CallRole::Supervisor(_))
    }
}

/// One call of an agent. It is over when `state` is closed.
#[derive(Clone)]
pub(crate) struct CallEntry {
    pub inbox: Inbox,
    pub state: watch::Receiver<CallSnapshot>,
}

/// The calls of all agents, the newest of each agent last.
#[derive(Default)]
pub(crate) struct AgentCalls(Mutex<BTreeMap<AgentId, Vec<CallEntry>>>);

impl AgentCalls {
    /// The live calls of an agent that match, the newest last.
    pub fn find(&self, agent_id: &AgentId, matches: impl Fn(&CallSnapshot) -> bool) -> Vec<CallEntry> {
        let calls = self.0.lock();
        let live = calls.get(agent_id).into_iter().flatten().filter(|it| it.state.has_changed().is_ok());
        live.filter(|it| matches(&it.state.borrow())).cloned().collect()
    }

    /// The calls that occupy an agent's phone. Monitoring does not, and neither does an offer that only rings.
    pub fn occupying(&self, agent_id: &AgentId) -> Vec<CallEntry> {
        self.find(agent_id, |it| {
            it.call.role == CallRole::Colleague || !(it.monitors() || it.call.phase == CallPhase::Ringing)
        })
    }
}

/// Publishes the state of one call for each of its agents. Dropping it withdraws them all.
#[derive(Default)]
pub(crate) struct CallPublisher(BTreeMap<AgentId, watch::Sender<CallSnapshot>>);

impl CallPublisher {
    /// Replaces what was published. An agent that is not among `snapshots` has left the call.
    pub fn publish(&mut self, calls: &AgentCalls, inbox: &Inbox, snapshots: Vec<(AgentId, CallSnapshot)>) {
        self.0.retain(|agent_id, _| snapshots.iter().any(|(it, _)| it == agent_id));
        for (agent_id, snapshot) in snapshots {
            if let Some(sender) = self.0.get(&agent_id) {
                sender.send_if_modified(|last| std::mem::replace(last, snapshot) != *last);
                continue;
            }
            let (sender, state) = watch::channel(snapshot);
            let mut calls = calls.0.lock();
            let entries = calls.entry(agent_id.clone()).or_default();
            entries.retain(|it| it.state.has_changed().is_ok());
            entries.push(CallEntry { inbox: inbox.clone(), state });
            self.0.insert(agent_id, sender);
        }
    }
}
