//! A thread has at most one live contact, and each of its messages is stored once and counted once.
//!
//! Otherwise two agents answer one customer, or a message is shown or billed twice.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{ContactFact, ThreadFact};

use super::{Invariant, Violation};
use crate::history::{History, facts};

pub const INVARIANT: Invariant = Invariant {
    name: "one_contact_per_thread",
    promise: "a thread has at most one live contact, and each message is stored and counted once",
    check,
};

/// Finds a second live contact, a message that is counted twice or stored twice, or a gap in a thread's numbers.
pub fn check(history: &History) -> Vec<Violation> {
    let mut found = Vec::new();
    let (mut last_contacts, mut ended, mut counted) = (BTreeMap::new(), BTreeSet::new(), BTreeSet::new());
    for seen in history.contact_facts() {
        match seen.fact {
            ContactFact::ContactThreadAssigned { contact_id, thread_id, .. } => {
                let before = last_contacts.insert(thread_id, contact_id);
                if let Some(live) = before.filter(|it| *it != contact_id && !ended.contains(*it)) {
                    let message = format!("{contact_id} was opened while {live} was live");
                    found.push(Violation::at(INVARIANT.name, seen.place, thread_id, message));
                }
            }
            ContactFact::ContactMessageAdded { thread_id, message_number, .. } => {
                let first = counted.insert((thread_id, *message_number));
                let message = || format!("message {message_number} was counted twice");
                found.extend(
                    (!first).then(|| Violation::at(INVARIANT.name, seen.place, thread_id, message())),
                );
            }
            ContactFact::ContactEnded { contact_id, .. } => {
                ended.insert(contact_id);
            }
            _ => {}
        }
    }

    let (mut last_numbers, mut stored) = (BTreeMap::new(), BTreeSet::new());
    for seen in facts(&history.threads) {
        let ThreadFact::MessageAdded { thread_id, number, dedup_digest, .. } = seen.fact else { continue };
        let last = last_numbers.insert(thread_id, *number).unwrap_or(0);
        let message = if *number != last + 1 {
            format!("message {number} came after message {last}")
        } else if !dedup_digest.is_empty() && !stored.insert((thread_id, dedup_digest)) {
            format!("message {number} repeats an earlier one")
        } else {
            continue;
        };
        found.push(Violation::at(INVARIANT.name, seen.place, thread_id, message));
    }
    found
}
