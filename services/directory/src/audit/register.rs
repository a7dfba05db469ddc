//! The in-memory index of the audit log: where its entries are, and when each person and API key was last active.

use std::collections::BTreeMap;

use trunkline_model::facts::{AuditChain, AuditEntry, AuditFact, Delivered};
use trunkline_model::vocabulary::{Position, Timestamp};
use trunkline_runtime_log::FenceState;

/// The approximate number of entries in a chunk, the unit that a search reads.
const CHUNK: u64 = 256;

/// The last use of a key, or the last sign-in of a person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LastUse {
    pub at: Timestamp,
    pub address: String,
}

/// Entries that follow each other in the log.
#[derive(Debug, Clone)]
pub(crate) struct Chunk {
    /// The record before the first one, and the reader's fencing state there; `None` for the beginning of the log.
    pub before: Option<(Position, FenceState)>,
    pub last: Position,
    pub first_number: u64,
    /// When its earliest and its latest action was. Entries of several processes are not quite in the order of time.
    pub from: Timestamp,
    pub to: Timestamp,
}

/// The fold of the audit log.
#[derive(Default)]
pub(crate) struct Register {
    pub chain: AuditChain,
    pub chunks: Vec<Chunk>,
    pub last_at: Timestamp,
    /// The last note of each source that is written.
    notes: BTreeMap<String, u64>,
    keys: BTreeMap<String, LastUse>,
    people: BTreeMap<String, LastUse>,
    read: Option<(Position, FenceState)>,
}

impl Register {
    /// Applies a record. `fence` is the reader's fencing state after it.
    pub(crate) fn fold(&mut self, delivered: &Delivered<AuditFact>, fence: &FenceState) {
        for recorded in &delivered.outcome.facts {
            let AuditFact::ActionAudited(it) = &recorded.fact;
            if !self.chain.take(it) {
                tracing::error!(
                    number = it.number,
                    "the audit log was tampered with: its chain is broken here"
                );
            }
            self.place(it.number, it.entry.at, delivered.position);
            self.remember(&it.entry);
        }
        self.read = Some((delivered.position, fence.clone()));
    }

    fn place(&mut self, number: u64, at: Timestamp, position: Position) {
        self.last_at = at;
        match self.chunks.last_mut() {
            // A record is never split between chunks: a reader starts at a record boundary.
            Some(chunk) if number < chunk.first_number + CHUNK || chunk.last == position => {
                (chunk.from, chunk.to) = (chunk.from.min(at), chunk.to.max(at));
                chunk.last = position;
            }
            _ => {
                let before = self.read.clone();
                self.chunks.push(Chunk { before, last: position, first_number: number, from: at, to: at });
            }
        }
    }

    fn remember(&mut self, entry: &AuditEntry) {
        let last = self.notes.entry(entry.source.clone()).or_default();
        *last = entry.note_number.max(*last);
        let of = match (entry.action.as_str(), entry.actor_kind.as_str()) {
            ("key_used", "key") => &mut self.keys,
            ("signed_in", "person") => &mut self.people,
            _ => return,
        };
        let last = LastUse { at: entry.at, address: entry.address.clone() };
        if of.get(&entry.actor).is_none_or(|known| known.at <= last.at) {
            of.insert(entry.actor.clone(), last);
        }
    }

    /// Whether an entry is not written yet.
    pub(crate) fn is_new(&self, entry: &AuditEntry) -> bool {
        self.notes.get(&entry.source).is_none_or(|last| entry.note_number > *last)
    }

    pub(crate) fn key(&self, name: &str) -> Option<&LastUse> {
        self.keys.get(name)
    }

    pub(crate) fn person(&self, login: &str) -> Option<&LastUse> {
        self.people.get(login)
    }
}
