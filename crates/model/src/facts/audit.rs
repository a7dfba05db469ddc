//! The facts of the audit log, which directory writes: access to data and recordings, configuration changes and sign-ins, each with
//! its user. Their digests form a chain.

use sha2::{Digest, Sha256};

use super::LogFact;
use crate::vocabulary::{LogName, Timestamp};

facts! {
    /// A fact about the use of the product.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum AuditFact {
        ActionAudited(ActionAudited),
    }
}

/// An audit entry with its position in the hash chain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionAudited {
    /// Its sequence number in the log, from 1 without gaps.
    pub number: u64,
    pub entry: AuditEntry,
    /// The digest of everything up to here, hex: see [`AuditEntry::digest`].
    pub digest: String,
}

/// An action, and the person, key or command behind it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AuditEntry {
    pub source: String,
    pub note_number: u64,
    pub at: Timestamp,
    pub action: String,
    pub actor_kind: String,
    pub actor: String,
    pub role: String,
    pub address: String,
    pub company_id: String,
    pub subject: String,
    pub detail: String,
}

impl AuditEntry {
    /// Hex SHA-256 of the previous digest, the entry's number and its fields, with each string length-prefixed.
    ///
    /// The hash input must never change: auditors compare digests that they noted years ago.
    pub fn digest(&self, before: &str, number: u64) -> String {
        let Self {
            source,
            note_number,
            at,
            action,
            actor_kind,
            actor,
            role,
            address,
            company_id,
            subject,
            detail,
        } = self;
        let mut hasher = Sha256::new();
        let texts = [before, source, action, actor_kind, actor, role, address, company_id, subject];
        for text in texts {
            hasher.update((text.len() as u64).to_be_bytes());
            hasher.update(text.as_bytes());
        }
        for number in [number, *note_number, at.0.cast_unsigned()] {
            hasher.update(number.to_be_bytes());
        }
        // Only when present, so that entries of schema version 1 keep their digests.
        if !detail.is_empty() {
            hasher.update((detail.len() as u64).to_be_bytes());
            hasher.update(detail.as_bytes());
        }
        hasher.finalize().iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

/// Checks the chain of an audit log, entry by entry.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AuditChain {
    /// The last entry seen.
    pub number: u64,
    /// Its digest; empty before the first.
    pub digest: String,
    /// The first entry that breaks the chain.
    pub broken: Option<u64>,
}

impl AuditChain {
    pub fn next(&self, entry: AuditEntry) -> ActionAudited {
        let number = self.number + 1;
        ActionAudited { digest: entry.digest(&self.digest, number), number, entry }
    }

    /// Applies the next entry and returns whether it continues the chain.
    pub fn take(&mut self, it: &ActionAudited) -> bool {
        let fits = *it == self.next(it.entry.clone());
        if !fits && self.broken.is_none() {
            self.broken = Some(self.number + 1);
        }
        (self.number, self.digest) = (it.number, it.digest.clone());
        fits
    }
}

impl LogFact for AuditFact {
    const LOG: LogName = LogName::Audit;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        "audit".to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(actor: &str) -> AuditEntry {
        AuditEntry { actor: actor.to_owned(), action: "contact_viewed".to_owned(), ..AuditEntry::default() }
    }

    fn log() -> Vec<ActionAudited> {
        let mut chain = AuditChain::default();
        let mut write = |actor| {
            let written = chain.next(entry(actor));
            assert!(chain.take(&written));
            written
        };
        ["ada", "sam", "ines", "ada"].map(&mut write).to_vec()
    }

    fn broken(log: &[ActionAudited]) -> Option<u64> {
        let mut chain = AuditChain::default();
        log.iter().for_each(|it| {
            chain.take(it);
        });
        chain.broken
    }

    #[test]
    fn a_chain_shows_what_was_changed_removed_or_put_between() {
        assert_eq!(broken(&log()), None);
        let changed = |change: fn(&mut Vec<ActionAudited>)| {
            let mut log = log();
            change(&mut log);
            broken(&log)
        };
        assert_eq!(changed(|log| log[1].entry.actor = "ada".to_owned()), Some(2));
        assert_eq!(changed(|log| log[1].entry.detail = "1.00 EUR".to_owned()), Some(2));
        assert_eq!(changed(|log| log[1].digest = log[0].digest.clone()), Some(2));
        assert_eq!(changed(|log| drop(log.remove(2))), Some(3));
        assert_eq!(changed(|log| log.swap(0, 1)), Some(1));
        assert_eq!(changed(|log| log.insert(3, log[2].clone())), Some(4));
    }

    #[test]
    fn a_text_cannot_move_into_the_next_field_and_a_digest_stays_for_ever() {
        let moved = AuditEntry { actor: "ad".to_owned(), role: "a".to_owned(), ..entry("") };
        assert_ne!(entry("ada").digest("", 1), moved.digest("", 1));
        assert_eq!(entry("ada").digest("", 1), FROZEN);
    }

    const FROZEN: &str = "59757594fbc39849e8cdfd057d36595127caa0f7f0264e5e1e228fbc8ba2901b";
}
