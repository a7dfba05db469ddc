//! Joins the parts of long SMS. The caller stores the state before it acknowledges a part, so a restart loses none.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::alphabet;
use crate::{Notice, ProviderMessage};

/// A set whose parts have not all arrived after this many milliseconds is shown as it is.
const INCOMPLETE_MS: i64 = 300_000;
/// Above this many open sets the oldest is shown early.
const SET_COUNT_MAX: usize = 500;
/// A part that repeats the last one this soon after a new bind is the SMS centre's second attempt.
const REDELIVERY_MS: i64 = 120_000;

/// A received SMS, which may be one part of a longer text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SmsPart {
    /// The sender, in E.164 where the SMS centre gives an international number.
    pub from: String,
    /// The number that the parts of one text share.
    pub reference: u16,
    /// Its place in the text, from 1.
    pub number: u8,
    /// How many parts the text has.
    pub count: u8,
    /// SMPP's `data_coding`.
    pub coding: u8,
    /// Its user data, without the header.
    pub data: Vec<u8>,
}

impl SmsPart {
    /// The digest is stored, so these bytes never change.
    fn digest_v1(&self) -> String {
        let Self { from, reference, number, count, coding, data } = self;
        let from = from.replace('\\', "\\\\").replace('"', "\\\"");
        let data = data.iter().map(u8::to_string).collect::<Vec<_>>().join(", ");
        let text = format!(
            "SmsPart {{ from: \"{from}\", reference: {reference}, number: {number}, count: {count}, coding: {coding}, data: [{data}] }}"
        );
        hex::encode(&Sha256::digest(text)[..16])
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct SmsAssembly {
    sets: Vec<PartSet>,
    /// The digest of the last part. SMPP gives a received message no id, so only its content shows a second attempt.
    last_digest: String,
    #[serde(skip)]
    bound_at_ms: Option<i64>,
    next_number: u64,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct PartSet {
    id: String,
    from: String,
    reference: u16,
    count: u8,
    coding: u8,
    began_at_ms: i64,
    /// When the SMS centre delivered it, if that was earlier.
    #[serde(default)]
    delivered_at_ms: Option<i64>,
    parts: BTreeMap<u8, Vec<u8>>,
}

impl PartSet {
    fn is_complete(&self) -> bool {
        self.parts.len() >= usize::from(self.count)
    }
}

impl SmsAssembly {
    /// Notes a new bind, after which the SMS centre repeats what was not acknowledged.
    pub fn rebound(&mut self, now_ms: i64) {
        self.bound_at_ms = Some(now_ms);
    }

    pub fn add(&mut self, part: SmsPart, now_ms: i64) {
        let digest = part.digest_v1();
        let first_after_bind = self.bound_at_ms.take().is_some_and(|at| now_ms - at < REDELIVERY_MS);
        if first_after_bind && digest == self.last_digest {
            return;
        }
        self.last_digest = digest;
        self.next_number += 1;
        self.insert(part, format!("{now_ms}-{}", self.next_number), None, now_ms);
    }

    /// Adds a part that was delivered earlier, and kept under `id`.
    pub fn add_kept(&mut self, part: SmsPart, id: &str, delivered_at_ms: i64, now_ms: i64) {
        self.insert(part, id.to_owned(), Some(delivered_at_ms), now_ms);
    }

    fn insert(&mut self, part: SmsPart, id: String, delivered_at_ms: Option<i64>, now_ms: i64) {
        let SmsPart { from, reference, number, count, coding, data } = part;
        let open = self
            .sets
            .iter_mut()
            .find(|it| !it.is_complete() && (&it.from, it.reference, it.count) == (&from, reference, count));
        if let Some(set) = open {
            set.parts.insert(number, data);
            return;
        }
        self.sets.push(PartSet {
            id,
            from,
            reference,
            count,
            coding,
            began_at_ms: now_ms,
            delivered_at_ms,
            parts: [(number, data)].into(),
        });
    }

    /// The oldest text that is complete or has waited long enough. It stays until [`Self::remove`], under the same id.
    pub fn next_message(&self, now_ms: i64) -> Option<ProviderMessage> {
        let crowded = self.sets.len() > SET_COUNT_MAX;
        let set = self
            .sets
            .iter()
            .find(|it| crowded || it.is_complete() || now_ms - it.began_at_ms >= INCOMPLETE_MS)?;
        // A handset may divide a surrogate pair, so the bytes are joined before they are read.
        let text = alphabet::decode(set.coding, &set.parts.values().flatten().copied().collect::<Vec<u8>>());
        let notice = if text.is_none() {
            Some(Notice::Unsupported)
        } else {
            (!set.is_complete()).then_some(Notice::Incomplete)
        };
        Some(ProviderMessage {
            id: set.id.clone(),
            address: set.from.clone(),
            sent_at_s: Some(set.delivered_at_ms.unwrap_or(set.began_at_ms) / 1_000),
            overtaken: set.delivered_at_ms.is_some(),
            automatic: alphabet::is_waiting_indication(set.coding),
            text: text.unwrap_or_default(),
            notice,
            ..ProviderMessage::default()
        })
    }

    /// Forgets a text that has been stored as a message.
    pub fn remove(&mut self, id: &str) {
        self.sets.retain(|it| it.id != id);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part(from: &str, number: u8, count: u8, text: &str) -> SmsPart {
        SmsPart { from: from.to_owned(), reference: 7, number, count, coding: 0, data: text.into() }
    }

    fn drain(assembly: &mut SmsAssembly, now_ms: i64) -> Vec<(String, Option<Notice>)> {
        let mut texts = Vec::new();
        while let Some(message) = assembly.next_message(now_ms) {
            assembly.remove(&message.id);
            texts.push((message.text, message.notice));
        }
        texts
    }

    #[test]
    fn parts_join_in_any_order_across_a_restart_and_an_incomplete_set_shows_after_five_minutes() {
        let mut assembly = SmsAssembly::default();
        assembly.add(part("+1", 2, 2, "world"), 0);
        assembly.add(part("+2", 1, 2, "half"), 0);
        assert_eq!(drain(&mut assembly, 1), []);
        let mut assembly: SmsAssembly =
            serde_json::from_str(&serde_json::to_string(&assembly).unwrap()).unwrap();
        assembly.add(part("+1", 1, 2, "hello "), 2);
        assert_eq!(drain(&mut assembly, INCOMPLETE_MS - 1), [("hello world".to_owned(), None)]);
        assert_eq!(drain(&mut assembly, INCOMPLETE_MS), [("half".to_owned(), Some(Notice::Incomplete))]);
    }

    /// It is stored, and compared after the restart for an upgrade.
    #[test]
    fn the_digest_of_the_last_part_is_pinned() {
        let mut assembly = SmsAssembly::default();
        assembly.add(part("\"Zoë's\" \\", 1, 2, "yes\0"), 0);
        assert_eq!(assembly.last_digest, "4d2158afaa86f27e2a43b504f21f58fe");
    }

    #[test]
    fn the_same_text_twice_is_two_messages_unless_a_new_bind_lies_between() {
        let mut assembly = SmsAssembly::default();
        assembly.add(part("+1", 1, 1, "yes"), 0);
        assembly.add(part("+1", 1, 1, "yes"), 0);
        assert_eq!(drain(&mut assembly, 0).len(), 2);
        assembly.rebound(10);
        assembly.add(part("+1", 1, 1, "yes"), 20);
        assert_eq!(drain(&mut assembly, 20), []);
    }
}
