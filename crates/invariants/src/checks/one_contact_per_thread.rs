//! A thread has at most one live contact, and each of its messages is stored once and counted once.
//!
//! Otherwise two agents answer one customer, or a message is shown or billed twice.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::{ContactFact, ThreadFact};
use trunkline_model::vocabulary::{ContactId, Timestamp};
use trunkline_spill::Partitioner;

use super::{Invariant, Violation};
use crate::history::{LocatedFact, RecordLocation};
use crate::verifier::{Check, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "one_contact_per_thread",
    promise: "a thread has at most one live contact, and each message is stored and counted once",
    start: |context| {
        Box::new(Threads { live: BTreeMap::new(), rows: Partitioner::new(&context.scratch, "threads") })
    },
};

struct Threads {
    /// The threads of the contacts that have not ended.
    live: BTreeMap<ContactId, Vec<String>>,
    rows: Partitioner<(String, RecordLocation, Change)>,
}

enum Change {
    Assigned { contact_id: ContactId, at: Timestamp },
    Ended { contact_id: ContactId, at: Timestamp },
    Counted(u64),
    Stored { number: u64, digest: String },
}

trunkline_model::saved_choices! {
    Change { Assigned { contact_id, at }, Ended { contact_id, at }, Counted(it), Stored { number, digest } }
}

#[derive(Default)]
struct Thread {
    live: Option<ContactId>,
    counted: BTreeSet<u64>,
    last_stored: u64,
    digests: BTreeSet<String>,
}

impl Threads {
    fn push(&mut self, thread_id: &str, place: RecordLocation, change: Change) {
        self.rows.push(thread_id, &(thread_id.to_owned(), place, change));
    }
}

impl Check for Threads {
    fn contact_fact(&mut self, seen: LocatedFact<'_, ContactFact>, _: &mut Vec<Violation>) {
        let at = seen.meta.recorded_at;
        match seen.fact {
            ContactFact::ContactThreadAssigned { contact_id, thread_id, .. } => {
                self.live.entry(contact_id.clone()).or_default().push(thread_id.to_string());
                self.push(
                    thread_id.as_str(),
                    seen.place,
                    Change::Assigned { contact_id: contact_id.clone(), at },
                );
            }
            ContactFact::ContactMessageAdded { thread_id, message_number, .. } => {
                self.push(thread_id.as_str(), seen.place, Change::Counted(*message_number));
            }
            ContactFact::ContactEnded { contact_id, .. } => {
                for thread_id in self.live.remove(contact_id).unwrap_or_default() {
                    self.push(&thread_id, seen.place, Change::Ended { contact_id: contact_id.clone(), at });
                }
            }
            _ => {}
        }
    }

    fn thread_fact(&mut self, seen: LocatedFact<'_, ThreadFact>, _: &mut Vec<Violation>) {
        if let ThreadFact::MessageAdded { thread_id, number, dedup_digest, .. } = seen.fact {
            self.push(
                thread_id.as_str(),
                seen.place,
                Change::Stored { number: *number, digest: dedup_digest.clone() },
            );
        }
    }

    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        self.rows.for_each_part(|rows| {
            let mut threads: BTreeMap<String, Thread> = BTreeMap::new();
            // Each cell keeps its order. Time orders the contacts that a moved thread has in different cells.
            let (mut latest, mut timed) = (BTreeMap::new(), Vec::new());
            for row in rows {
                let at = match row.2 {
                    Change::Assigned { at, .. } | Change::Ended { at, .. } => Some(
                        *latest
                            .entry((row.0.clone(), row.1.cell))
                            .and_modify(|it| *it = at.max(*it))
                            .or_insert(at),
                    ),
                    Change::Counted(_) | Change::Stored { .. } => None,
                };
                timed.push((at, row));
            }
            timed.sort_by_key(|it| it.0);
            for (_, (thread_id, place, change)) in timed {
                let wrong = threads.entry(thread_id.clone()).or_default().apply(change);
                found.extend(wrong.map(|message| Violation::at(INVARIANT.name, place, thread_id, message)));
            }
        })
    }
}

impl Thread {
    /// Finds a second live contact, a message that is counted twice or stored twice, or a gap in the numbers.
    fn apply(&mut self, change: Change) -> Option<String> {
        match change {
            Change::Assigned { contact_id, .. } => {
                let live = self.live.replace(contact_id.clone()).filter(|it| *it != contact_id)?;
                Some(format!("{contact_id} was opened while {live} was live"))
            }
            Change::Ended { contact_id, .. } => {
                self.live.take_if(|it| *it == contact_id);
                None
            }
            Change::Counted(number) => {
                (!self.counted.insert(number)).then(|| format!("message {number} was counted twice"))
            }
            Change::Stored { number, digest } => {
                let last = std::mem::replace(&mut self.last_stored, number);
                if number != last + 1 {
                    return Some(format!("message {number} came after message {last}"));
                }
                (!digest.is_empty() && !self.digests.insert(digest))
                    .then(|| format!("message {number} repeats an earlier one"))
            }
        }
    }
}
