//! No agent is reserved for two calls at once. An agent may have several digital contacts; the simulation checks their limit.
//!
//! Otherwise an agent's phone rings for two callers at once, and one of them hears no agent.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::Channel;

use super::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant =
    Invariant { name: "one_reservation_per_agent", promise: "no agent is held for two calls", check };

/// An `AgentReserved` for a call, or an `AgentStoodBy`, while another reservation of the agent is not released.
pub fn check(history: &History) -> Vec<Violation> {
    let mut live = BTreeMap::new();
    let mut found = Vec::new();
    for seen in history.agent_facts() {
        match seen.fact {
            AgentFact::AgentReserved { agent_id, offer_id, token, channel: Channel::Voice, .. }
            | AgentFact::AgentStoodBy { agent_id, offer_id, token, .. } => {
                if let Some((other, _)) = live.insert(agent_id, (offer_id, token)) {
                    let message = format!("reserved for {offer_id} while held for {other}");
                    found.push(Violation::at(INVARIANT.name, seen.place, agent_id, message));
                }
            }
            AgentFact::ReservationReleased { agent_id, token, .. }
                if live.get(agent_id).is_some_and(|(_, held)| *held == token) =>
            {
                live.remove(agent_id);
            }
            AgentFact::StandByEnded { agent_id, offer_id, .. }
                if live.get(agent_id).is_some_and(|(held, _)| *held == offer_id) =>
            {
                live.remove(agent_id);
            }
            _ => {}
        }
    }
    found
}
