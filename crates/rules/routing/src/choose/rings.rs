//! How many agents' phones ring for a contact. The live offers of a contact are one round. Each offer can end
//! by itself, and the first answer ends them all.

use crate::engine::Router;
use crate::state::agents::HeldFor;
use crate::state::waiting::Waiting;
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, ContactId, Millis, OfferId, Timestamp};

/// The phones that ring for a waiting contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Rings {
    /// How many ring or are about to.
    pub count: u32,
    /// How many more may ring now.
    pub more: u32,
    /// When one more may ring, if no agent answers before.
    pub more_at: Option<Timestamp>,
}

impl Router {
    pub(crate) fn rings(&self, contact_id: &ContactId, waiting: &Waiting) -> Rings {
        let live = u32::try_from(waiting.offers.len()).unwrap_or(u32::MAX);
        let (ring, count) = (&waiting.plan.ring, live + self.pending.count_of(contact_id));
        if waiting.wanted.is_some() {
            // A contact that wants one agent rings only at that agent's phone.
            return Rings { count, more: u32::from(count == 0), more_at: None };
        }
        if count > 0 && !(ring.many() && waiting.offers.iter().all(|it| self.lets_others_ring(it))) {
            return Rings { count, ..Rings::default() };
        }
        let rung = if live == 0 { Millis::ZERO } else { self.now.since(waiting.rings_since) };
        let next = ring.next_after(rung).filter(|_| live > 0);
        Rings {
            count,
            more: ring.at(rung).saturating_sub(count),
            more_at: next.map(|after| waiting.rings_since + after),
        }
    }

    /// Whether agent-state would reserve another agent for the contact of a live offer. It refuses when the
    /// offer was made to one agent alone, and when the agent has answered.
    fn lets_others_ring(&self, offer_id: &OfferId) -> bool {
        let Some(offer) = self.book.offer(offer_id) else { return true };
        let held = self.agents.get(&offer.agent_id).and_then(|agent| agent.held_under(offer_id));
        offer.ring_many && !held.is_some_and(HeldFor::accepted)
    }

    /// Whether an agent's phone rings for a contact or is about to. Such an agent was not passed over.
    pub(crate) fn rings_at(&self, contact_id: &ContactId, agent_id: &AgentId) -> bool {
        let mut offers =
            self.book.offers_to(agent_id).iter().filter_map(|offer_id| self.book.offer(offer_id));
        offers.any(|offer| offer.contact_id == *contact_id)
            || self.pending.wish_for(agent_id).is_some_and(|wish| wish.contact_id == *contact_id)
    }

    /// Marks a contact that may ring at several phones when an agent answers or a reservation ends, because the number that may
    /// ring has changed.
    pub(crate) fn touch_ringing(&mut self, fact: &AgentFact) {
        let (AgentFact::ReservationAccepted { contact_id, .. }
        | AgentFact::ReservationReleased { contact_id, .. }) = fact
        else {
            return;
        };
        if self.book.waiting(contact_id).is_some_and(|waiting| waiting.plan.ring.many()) {
            self.touch_contact(contact_id);
        }
    }
}
