//! An agent calls a customer.
//!
//! The call is handled like a callback, so routing reserves the agent, and reports and invoices count the work. But the customer
//! was promised nothing: no other agent gets the call, it is not retried, and no later node resumes it.

use crate::contact::{Contact, Phase};
use crate::input::OpenedContact;
use trunkline_model::vocabulary::{AgentId, Timestamp};

impl Contact {
    pub(in crate::contact) fn placed(&mut self, now: Timestamp, opened: OpenedContact) {
        let agent_id = opened.callback.owner.as_ref().map(|owner| owner.agent_id.clone());
        self.opened(now, opened, agent_id);
    }

    /// The agent that placed the call, until the customer answers.
    pub(in crate::contact) fn placed_by(&self) -> Option<&AgentId> {
        self.promised()?.placed_by.as_ref()
    }

    /// Ends a placed call whose offer has ended: an agent that does not answer its own call no longer wants it.
    pub(in crate::contact) fn end_unanswered_outbound(&mut self, now: Timestamp) {
        let silent = matches!(&self.phase, Phase::Queued { round, .. } if round.legs().next().is_none());
        if silent && !self.past.is_empty() && self.placed_by().is_some() {
            self.withdraw(now);
        }
    }
}
