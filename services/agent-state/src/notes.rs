//! Seals an agent's note before it enters the Raft log.

use std::time::Duration;

use trunkline_agent_state_rules::{Slot, State};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, OfferId, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime_keys::KeyStore;

/// How long a note waits for each of its two steps with the key store. It is sealed regardless.
const KEY_STORE_TIME_MAX: Duration = Duration::from_millis(300);

pub(crate) struct NotedContact {
    pub offer_id: OfferId,
    company_id: CompanyId,
    contact_id: ContactId,
}

impl NotedContact {
    /// The contact that the agent serves or wraps up under `offer_id`; if that is empty, the only one.
    pub(crate) fn find(state: &State, agent_id: &str, offer_id: &str) -> Option<Self> {
        let offer_id = if offer_id.is_empty() { None } else { Some(OfferId::parse(offer_id).ok()?) };
        let slot = state.agents.get(&AgentId::parse(agent_id).ok()?)?.served_slot(offer_id).ok()?;
        let company_id = match slot {
            Slot::Held(held) => &held.wish.company_id,
            Slot::WrapUp(wrap_up) => &wrap_up.company_id,
        };
        Some(Self {
            offer_id: slot.offer_id().clone(),
            company_id: company_id.clone(),
            contact_id: slot.contact_id().clone(),
        })
    }

    /// Seals a note under the contact's key.
    pub(crate) async fn seal(&self, keys: &KeyStore, now: Timestamp, note: &str) -> String {
        // The company's tree of today is read once. If that fails, a new tree is generated, and stored as soon as possible.
        drop(deadline::timeout(KEY_STORE_TIME_MAX, keys.load(&self.company_id, now..=now)).await);
        let sealed = keys.seal(Some(&self.company_id), &self.contact_id, now, note);
        drop(deadline::timeout(KEY_STORE_TIME_MAX, keys.flush()).await);
        sealed
    }
}
