//! Reservation requests that agent-state has not answered yet. They keep the router from planning the same contact or agent
//! twice.

use crate::input::ReservationRequest;
use trunkline_model::facts::PassedOver;
use trunkline_model::kernel::Index;
use trunkline_model::vocabulary::{AgentId, Claim, ContactId, OfferId};

/// A reservation request that agent-state has not answered.
#[derive(Debug, Clone)]
pub(crate) struct PendingReservation {
    pub wish: ReservationRequest,
    pub visit: u32,
    /// Why the other agents were skipped, as of the turn that made the reservation request.
    pub passed_over: Vec<PassedOver>,
    /// The company's claim in that turn.
    pub claim: Claim,
}

/// The reservation requests that agent-state has not answered. A restart forgets them. Agent-state's deadline then ends a
/// reservation that the router no longer knows.
#[derive(Debug, Default)]
pub(crate) struct Pending {
    by_offer: Index<OfferId, PendingReservation>,
    /// How many reservation requests are about each contact.
    contacts: Index<ContactId, u32>,
    /// The reservation request that is about each agent.
    agents: Index<AgentId, OfferId>,
}

impl Pending {
    pub(crate) fn put(&mut self, asked: PendingReservation) {
        *self.contacts.of(&asked.wish.contact_id) += 1;
        self.agents.insert(asked.wish.agent_id.clone(), asked.wish.offer_id.clone());
        self.by_offer.insert(asked.wish.offer_id.clone(), asked);
    }

    pub(crate) fn take(&mut self, offer_id: &OfferId) -> Option<PendingReservation> {
        let asked = self.by_offer.remove(offer_id)?;
        if let Some(count) = self.contacts.get_mut(&asked.wish.contact_id) {
            *count -= 1;
            if *count == 0 {
                self.contacts.remove(&asked.wish.contact_id);
            }
        }
        self.agents.remove(&asked.wish.agent_id);
        Some(asked)
    }

    /// How many reservation requests are pending for a contact.
    pub(crate) fn count_of(&self, contact_id: &ContactId) -> u32 {
        self.contacts.get(contact_id).copied().unwrap_or(0)
    }

    pub(crate) fn about_contact(&self, contact_id: &ContactId) -> bool {
        self.contacts.contains_key(contact_id)
    }

    pub(crate) fn about_agent(&self, agent_id: &AgentId) -> bool {
        self.agents.contains_key(agent_id)
    }

    pub(crate) fn wish_for(&self, agent_id: &AgentId) -> Option<&ReservationRequest> {
        self.by_offer.get(self.agents.get(agent_id)?).map(|asked| &asked.wish)
    }
}
