//! Every contact arrives once and ends once, with a cause, and has no facts after its end but the updates of its replies.
//!
//! Otherwise a caller is counted or billed twice, or never, or seems to stay for ever.

use std::collections::BTreeMap;

use trunkline_model::facts::{ContactFact, LogFact};
use trunkline_model::vocabulary::ContactId;

use super::{ByContact, Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "contacts_end_once",
    promise: "every contact arrives first and ends once, with a cause; only updates of its replies follow",
    start: |_| Box::new(ByContact(check)),
};

const BEFORE_ARRIVAL: &str = "before ContactArrived";

/// The contact, if the violation is that its first fact is not its arrival.
pub fn without_arrival(violation: &Violation) -> Option<ContactId> {
    let found = violation.invariant == INVARIANT.name && violation.message.ends_with(BEFORE_ARRIVAL);
    violation.subject.parse().ok().filter(|_| found)
}

/// A fact before the arrival, a second arrival, a fact after the end.
fn check(history: &History) -> Vec<Violation> {
    let mut ended: BTreeMap<&ContactId, bool> = BTreeMap::new();
    let mut found = Vec::new();
    for seen in history.contact_facts() {
        let contact_id = seen.fact.contact_id();
        let name = seen.fact.name();
        let arrival = matches!(seen.fact, ContactFact::ContactArrived { .. });
        let wrong = match ended.get(contact_id) {
            None if !arrival => Some(format!("{name} {BEFORE_ARRIVAL}")),
            Some(_) if arrival => Some("arrived twice".to_owned()),
            Some(true) if !seen.fact.may_follow_end() => Some(format!("{name} after ContactEnded")),
            None | Some(_) => None,
        };
        if let Some(message) = wrong {
            found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
        }
        let over = ended.entry(contact_id).or_default();
        *over |= matches!(seen.fact, ContactFact::ContactEnded { .. });
    }
    found
}

/// The contacts that have not ended: no violation, but of interest when all callers should be gone.
pub fn live(history: &History) -> Vec<ContactId> {
    let mut live = BTreeMap::new();
    for seen in history.contact_facts() {
        let over = matches!(seen.fact, ContactFact::ContactEnded { .. });
        *live.entry(seen.fact.contact_id()).or_insert(true) &= !over;
    }
    live.into_iter().filter(|(_, live)| *live).map(|(contact_id, _)| contact_id.clone()).collect()
}
