//! The present contacts of each agent.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, QueueId, Timestamp};

/// The contacts that agents are offered, serve or wrap up, and since when each agent is in its state. Not stored.
#[derive(Debug, Default)]
pub struct Desks {
    contacts: BTreeMap<(AgentId, ContactId), (CompanyId, QueueId)>,
    since: BTreeMap<AgentId, Timestamp>,
}

impl Desks {
    /// When the agent's state began; `None` if that was before this process started.
    pub fn state_since(&self, agent_id: &AgentId) -> Option<Timestamp> {
        self.since.get(agent_id).copied()
    }

    /// The company and queue of a contact that the agent has now.
    pub fn place(&self, agent_id: &AgentId, contact_id: &ContactId) -> Option<&(CompanyId, QueueId)> {
        self.contacts.get(&(agent_id.clone(), contact_id.clone()))
    }

    pub fn fold(&mut self, fact: &AgentFact, at: Timestamp) {
        if let AgentFact::AgentSignedIn { agent_id, .. }
        | AgentFact::AgentSignedOut { agent_id, .. }
        | AgentFact::AgentBecameReady { agent_id, .. }
        | AgentFact::AgentBecameNotReady { agent_id, .. }
        | AgentFact::AgentReserved { agent_id, .. }
        | AgentFact::ReservationReleased { agent_id, .. }
        | AgentFact::WrapUpEnded { agent_id, .. } = fact
        {
            self.since.insert(agent_id.clone(), at);
        }
        match fact {
            AgentFact::AgentReserved { agent_id, contact_id, company_id, queue_id, .. }
            | AgentFact::WrapUpStarted { agent_id, contact_id, company_id, queue_id, .. } => {
                let at = (agent_id.clone(), contact_id.clone());
                self.contacts.insert(at, (company_id.clone(), queue_id.clone()));
            }
            // Wrap-up begins after the release, in the same record.
            AgentFact::ReservationReleased { agent_id, contact_id, .. }
            | AgentFact::WrapUpEnded { agent_id, contact_id, .. } => {
                self.contacts.remove(&(agent_id.clone(), contact_id.clone()));
            }
            AgentFact::AgentSignedOut { agent_id, .. } => self.contacts.retain(|(it, _), _| it != agent_id),
            _ => {}
        }
    }
}
