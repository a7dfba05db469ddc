//! A reservation never outlives its deadline or, when its media node was lost, the time within which the node may
//! return.
//!
//! Otherwise an agent stays reserved for a caller who left long ago. The facts carry the machine's time: a deadline
//! takes effect before any fact with a later time. An import writes without the machine.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{Cell, OfferId, Timestamp};

use super::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "reservations_expire",
    promise: "a reservation never outlives its expiry or its media node's grace",
    check,
};

/// A fact of an instant after the deadline of a reservation that is neither accepted in time nor released.
pub fn check(history: &History) -> Vec<Violation> {
    // By cell: a deadline counts in the time of its own partition.
    let mut deadlines: BTreeMap<(Cell, &OfferId), Timestamp> = BTreeMap::new();
    // The deadline of an unaccepted offer, whatever happens to its node.
    let mut offered: BTreeMap<(Cell, &OfferId), Timestamp> = BTreeMap::new();
    let mut found = Vec::new();
    for seen in history.agent_facts().filter(|it| !it.meta.imported()) {
        let now = seen.meta.occurred_at;
        let cell = seen.place.cell;
        let overdue: Vec<_> = deadlines
            .iter()
            .filter(|((of, _), deadline)| *of == cell && **deadline < now)
            .map(|(key, deadline)| (*key, *deadline))
            .collect();
        for (key, deadline) in overdue {
            deadlines.remove(&key);
            let message = format!("still live at {now}, its deadline was {deadline}");
            found.push(Violation::at(INVARIANT.name, seen.place, key.1, message));
        }
        match seen.fact {
            AgentFact::AgentReserved { offer_id, expires_at, .. }
            | AgentFact::AgentStoodBy { offer_id, expires_at, .. } => {
                deadlines.insert((cell, offer_id), *expires_at);
                offered.insert((cell, offer_id), *expires_at);
            }
            AgentFact::ReservationExtended { offer_id, expires_at, .. } => {
                for known in [&mut deadlines, &mut offered] {
                    known.entry((cell, offer_id)).and_modify(|deadline| *deadline = *expires_at);
                }
            }
            AgentFact::ReservationTakenOver { offer_id, .. } => {
                let key = (cell, offer_id);
                match offered.get(&key) {
                    Some(expires_at) => drop(deadlines.insert(key, *expires_at)),
                    None => drop(deadlines.remove(&key)),
                }
            }
            AgentFact::ReservationUnconfirmed { offer_id, resolves_at, .. } => {
                let deadline = deadlines.entry((cell, offer_id)).or_insert(*resolves_at);
                *deadline = (*deadline).min(*resolves_at);
            }
            AgentFact::ReservationAccepted { offer_id, .. }
            | AgentFact::StandByEnded { offer_id, .. }
            | AgentFact::ReservationReleased { offer_id, .. } => {
                deadlines.remove(&(cell, offer_id));
                offered.remove(&(cell, offer_id));
            }
            _ => {}
        }
    }
    found
}
