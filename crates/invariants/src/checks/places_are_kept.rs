//! A contact that moves to another visit keeps its place: its wait still counts from its first visit. A caller who hung
//! up after the promise of a callback finds the place again, even if the queue is full by then.
//!
//! Otherwise a caller who is moved or called back starts again at the end of the queue.

use std::collections::BTreeMap;

use trunkline_model::facts::{ContactFact, FlowOutReason, RoutingFact};
use trunkline_model::vocabulary::{CapacityLimit, ContactId, Timestamp};

use super::{ByContact, Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "places_are_kept",
    promise: "the wait of a contact counts from its first visit, and a caller who is called back keeps the place",
    start: |_| Box::new(ByContact(check)),
};

/// Finds a visit whose wait counts from a different time than the first, or a promised callback that found no room.
fn check(history: &History) -> Vec<Violation> {
    let mut found = moved(history);
    found.extend(taken(history));
    found
}

/// Checks both media's queue requests and routing's enqueues.
fn moved(history: &History) -> Vec<Violation> {
    let mut first: BTreeMap<&ContactId, Timestamp> = BTreeMap::new();
    let mut found = Vec::new();
    let visits = history.contact_facts().filter_map(|seen| match seen.fact {
        ContactFact::ContactQueueRequested { contact_id, visit, enqueued_at, .. } => {
            Some((seen.place, contact_id, visit, enqueued_at))
        }
        _ => None,
    });
    let queued = history.routing_facts().filter_map(|seen| match seen.fact {
        RoutingFact::ContactQueued { contact_id, visit, enqueued_at, .. } => {
            Some((seen.place, contact_id, visit, enqueued_at))
        }
        _ => None,
    });
    for (place, contact_id, visit, enqueued_at) in visits.chain(queued) {
        let since = *first.entry(contact_id).or_insert(*enqueued_at);
        if since != *enqueued_at {
            let message =
                format!("its wait counts from {enqueued_at} in visit {visit}, and began at {since}");
            found.push(Violation::at(INVARIANT.name, place, contact_id, message));
        }
    }
    found
}

fn taken(history: &History) -> Vec<Violation> {
    let promised: BTreeMap<&ContactId, u32> = history
        .contact_facts()
        .filter_map(|seen| match seen.fact {
            ContactFact::CallbackPromised { contact_id, visit, .. } => Some((contact_id, *visit)),
            _ => None,
        })
        .collect();
    let mut found = Vec::new();
    for seen in history.routing_facts() {
        if let RoutingFact::ContactTurnedAway { contact_id, visit, way_out, room, waiting_count, .. } =
            seen.fact
            && promised.get(contact_id).is_some_and(|left| left < visit)
            && way_out.reason == FlowOutReason::QueueFull
            && *room != CapacityLimit::Cell
        {
            let message = format!("{waiting_count} have taken its place in visit {visit}");
            found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
        }
    }
    found
}
