//! A reservation never outlives its deadline or, when its media node was lost, the time within which the node may
//! return.
//!
//! Otherwise an agent stays reserved for a caller who left long ago. The facts carry the machine's time: a deadline
//! takes effect before any fact with a later time. An import writes without the machine.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{Cell, OfferId, Timestamp};

use super::{Invariant, Violation};
use crate::history::LocatedFact;
use crate::verifier::Check;

pub const INVARIANT: Invariant = Invariant {
    name: "reservations_expire",
    promise: "a reservation never outlives its expiry or its media node's grace",
    start: |_| Box::<Deadlines>::default(),
};

/// By cell: a deadline counts in the time of its own partition.
#[derive(Default)]
struct Deadlines(BTreeMap<Cell, CellDeadlines>);

#[derive(Default)]
struct CellDeadlines {
    deadlines: BTreeMap<OfferId, Timestamp>,
    /// The deadline of an unaccepted offer, whatever happens to its node.
    offered: BTreeMap<OfferId, Timestamp>,
}

impl Check for Deadlines {
    /// A fact of an instant after the deadline of a reservation that is neither accepted in time nor released.
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, found: &mut Vec<Violation>) {
        if seen.meta.imported() {
            return;
        }
        let CellDeadlines { deadlines, offered } = self.0.entry(seen.place.cell).or_default();
        let now = seen.meta.occurred_at;
        deadlines.retain(|offer_id, deadline| {
            if *deadline < now {
                let message = format!("still live at {now}, its deadline was {deadline}");
                found.push(Violation::at(INVARIANT.name, seen.place, offer_id, message));
            }
            now <= *deadline
        });
        match seen.fact {
            AgentFact::AgentReserved { offer_id, expires_at, .. }
            | AgentFact::AgentStoodBy { offer_id, expires_at, .. } => {
                deadlines.insert(offer_id.clone(), *expires_at);
                offered.insert(offer_id.clone(), *expires_at);
            }
            AgentFact::ReservationExtended { offer_id, expires_at, .. } => {
                for known in [deadlines, offered] {
                    known.entry(offer_id.clone()).and_modify(|deadline| *deadline = *expires_at);
                }
            }
            AgentFact::ReservationTakenOver { offer_id, .. } => match offered.get(offer_id) {
                Some(expires_at) => drop(deadlines.insert(offer_id.clone(), *expires_at)),
                None => drop(deadlines.remove(offer_id)),
            },
            AgentFact::ReservationUnconfirmed { offer_id, resolves_at, .. } => {
                let deadline = deadlines.entry(offer_id.clone()).or_insert(*resolves_at);
                *deadline = (*deadline).min(*resolves_at);
            }
            AgentFact::ReservationAccepted { offer_id, .. }
            | AgentFact::StandByEnded { offer_id, .. }
            | AgentFact::ReservationReleased { offer_id, .. } => {
                deadlines.remove(offer_id);
                offered.remove(offer_id);
            }
            _ => {}
        }
    }
}
