//! No agent is reserved for two calls at once. An agent may have several digital contacts; the simulation checks their limit.
//!
//! Otherwise an agent's phone rings for two callers at once, and one of them hears no agent.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Channel, OfferId};

use super::{Invariant, Violation};
use crate::history::LocatedFact;
use crate::verifier::Check;

pub const INVARIANT: Invariant = Invariant {
    name: "one_reservation_per_agent",
    promise: "no agent is held for two calls",
    start: |_| Box::<Reservations>::default(),
};

#[derive(Default)]
struct Reservations {
    /// Each with its token.
    live: BTreeMap<AgentId, (OfferId, u64)>,
}

impl Check for Reservations {
    /// An `AgentReserved` for a call, or an `AgentStoodBy`, while another reservation of the agent is not released.
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, found: &mut Vec<Violation>) {
        let live = &mut self.live;
        match seen.fact {
            AgentFact::AgentReserved { agent_id, offer_id, token, channel: Channel::Voice, .. }
            | AgentFact::AgentStoodBy { agent_id, offer_id, token, .. } => {
                if let Some((other, _)) = live.insert(agent_id.clone(), (offer_id.clone(), *token)) {
                    let message = format!("reserved for {offer_id} while held for {other}");
                    found.push(Violation::at(INVARIANT.name, seen.place, agent_id, message));
                }
            }
            AgentFact::ReservationReleased { agent_id, token, .. }
                if live.get(agent_id).is_some_and(|(_, held)| held == token) =>
            {
                live.remove(agent_id);
            }
            AgentFact::StandByEnded { agent_id, offer_id, .. }
                if live.get(agent_id).is_some_and(|(held, _)| held == offer_id) =>
            {
                live.remove(agent_id);
            }
            _ => {}
        }
    }
}
