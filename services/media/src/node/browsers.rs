//! What the node and its browser phones tell each other.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, FlowId, Timestamp};

/// The reason with which a live home node unregisters a browser.
pub(crate) const BROWSER_GONE: &str = "browser gone";

/// The state that `webrtc` shares with the rest of the node.
#[derive(Default)]
pub(crate) struct Browsers {
    /// The flow of each visitor's INVITE that is under way, by its random Call-ID.
    pub visitor_calls: Mutex<BTreeMap<String, FlowId>>,
    /// When this node learned of the sign-out of each agent that has not signed in since.
    pub signed_out: Mutex<BTreeMap<AgentId, Timestamp>>,
}

impl Browsers {
    /// The flow that an INVITE calls, if it comes from a visitor of a call button.
    pub fn visitor_flow(&self, call_id: &str) -> Option<FlowId> {
        self.visitor_calls.lock().get(call_id).cloned()
    }

    pub fn fold(&self, fact: &AgentFact, now: Timestamp) {
        match fact {
            AgentFact::AgentSignedOut { agent_id, .. } => {
                self.signed_out.lock().insert(agent_id.clone(), now);
            }
            AgentFact::AgentSignedIn { agent_id, .. } => {
                self.signed_out.lock().remove(agent_id);
            }
            // No other fact ends a phone: one whose desk is gone ends by its own silence.
            _ => {}
        }
    }
}
