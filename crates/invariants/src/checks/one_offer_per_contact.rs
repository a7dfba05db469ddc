//! A contact has at most one live round of offers and at most one accepted reservation, beside those of colleagues whom its
//! agent consults.
//!
//! A round is one offer, or several offers to different agents. In the second case each offer allows others beside it,
//! and there are no more than the contact's plan allows. The next round begins when no offer is live. Otherwise two
//! agents answer one caller.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{AgentFact, ContactFact, RoutingFact};
use trunkline_model::vocabulary::{AgentId, ContactId, OfferId};

use super::{ByContact, Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "one_offer_per_contact",
    promise: "a contact has at most one live round of offers and one accepted reservation",
    start: |_| Box::new(ByContact(check)),
};

/// Finds an `OfferMade` that does not belong to the live round, or a `ReservationAccepted` while another one is accepted.
fn check(history: &History) -> Vec<Violation> {
    let mut found = offers(history);
    found.extend(accepted(history));
    found
}

/// A contact's live offers.
#[derive(Default)]
struct Round<'a> {
    number: u32,
    /// Each live offer's agent, and whether other phones may ring too.
    live: BTreeMap<&'a OfferId, (&'a AgentId, bool)>,
    /// The most phones that any of the contact's plans allowed: a turn may have been planned under the previous plan.
    most: u32,
}

impl Round<'_> {
    /// Why an offer does not belong to the round; `None` when it does, or is the first of another.
    fn foreign(
        &self,
        offer_id: &OfferId,
        agent_id: &AgentId,
        number: u32,
        ring_many: bool,
    ) -> Option<String> {
        let (other, _) = self.live.first_key_value()?;
        let live = self.live.len();
        if !ring_many || self.live.values().any(|(_, many)| !many) {
            Some(format!("offered as {offer_id} while {other} lives"))
        } else if number != self.number {
            Some(format!("offered as {offer_id} in round {number} while round {} lives", self.number))
        } else if self.live.values().any(|(agent, _)| *agent == agent_id) {
            Some(format!("offered as {offer_id} to {agent_id}, whose phone rings for it"))
        } else if live >= self.most as usize {
            Some(format!("offered as {offer_id} beside {live}, and {} may ring", self.most))
        } else {
            None
        }
    }
}

fn offers(history: &History) -> Vec<Violation> {
    let mut rounds: BTreeMap<&ContactId, Round<'_>> = BTreeMap::new();
    let mut found = Vec::new();
    for seen in history.routing_facts() {
        match seen.fact {
            RoutingFact::ContactQueued { contact_id, plan, .. }
            | RoutingFact::ContactReplanned { contact_id, plan, .. } => {
                let round = rounds.entry(contact_id).or_default();
                round.most = round.most.max(plan.ring.most);
            }
            RoutingFact::OfferMade { contact_id, offer_id, agent_id, round: number, ring_many, .. } => {
                let round = rounds.entry(contact_id).or_default();
                if let Some(message) = round.foreign(offer_id, agent_id, *number, *ring_many) {
                    found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
                }
                round.number = *number;
                round.live.insert(offer_id, (agent_id, *ring_many));
            }
            RoutingFact::OfferEnded { contact_id, offer_id, .. }
            | RoutingFact::OfferAccepted { contact_id, offer_id, .. } => {
                if let Some(round) = rounds.get_mut(contact_id) {
                    round.live.remove(offer_id);
                }
            }
            RoutingFact::ContactDequeued { contact_id, .. } => {
                rounds.remove(contact_id);
            }
            _ => {}
        }
    }
    found
}

fn accepted(history: &History) -> Vec<Violation> {
    let consulted: BTreeSet<(&ContactId, Option<&AgentId>)> = history
        .contact_facts()
        .filter_map(|seen| match seen.fact {
            ContactFact::ConsultationRequested { contact_id, colleague_id, .. } => {
                Some((contact_id, colleague_id.as_ref()))
            }
            _ => None,
        })
        .collect();
    let mut accepted = BTreeMap::new();
    let mut found = Vec::new();
    for seen in history.agent_facts() {
        match seen.fact {
            AgentFact::ReservationAccepted { contact_id, offer_id, agent_id, .. }
                if !consulted.contains(&(contact_id, Some(agent_id)))
                    && !consulted.contains(&(contact_id, None)) =>
            {
                if let Some((other, _)) = accepted.insert(contact_id, (agent_id, offer_id)) {
                    let message = format!("accepted by {agent_id} while {other} has it");
                    found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
                }
            }
            AgentFact::ReservationReleased { contact_id, offer_id, .. }
                if accepted.get(contact_id).is_some_and(|(_, held)| *held == offer_id) =>
            {
                accepted.remove(contact_id);
            }
            _ => {}
        }
    }
    found
}
