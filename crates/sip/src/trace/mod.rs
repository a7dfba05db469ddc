//! The SIP messages of recent calls, for `trunkline sip-trace`.
//!
//! They are personal data, so they stay in memory, for a limited time, and an erasure drops them all. Recording costs one copy of each
//! message; it is parsed only for a search.

mod api;
mod calls;
mod secrets;

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_model::vocabulary::{ContactId, Millis, Timestamp};
use trunkline_runtime::clock::Clock;

pub use self::api::SipTraceApi;
use crate::peer::Peer;

const AGE_MAX: Millis = Millis::from_secs(3_600);
/// What an entry takes beside its text, roughly.
const ENTRY_LEN: usize = 160;

/// The newest messages, up to a size. Clones share them.
#[derive(Clone)]
pub struct SipTrace {
    entries: Arc<Mutex<Entries>>,
    len_max: usize,
    clock: Clock,
}

#[derive(Default)]
struct Entries {
    queue: VecDeque<Arc<Entry>>,
    len: usize,
}

struct Entry {
    at: Timestamp,
    call_id: Box<str>,
    event: Event,
}

enum Event {
    Message {
        sent: bool,
        /// `None` for a response that the transaction layer sends on the request's connection.
        peer: Option<Peer>,
        content: Box<[u8]>,
    },
    /// The call is a leg of this contact.
    Leg(ContactId),
}

impl Entry {
    fn len(&self) -> usize {
        let content_len = if let Event::Message { content, .. } = &self.event { content.len() } else { 0 };
        ENTRY_LEN + self.call_id.len() + content_len
    }
}

impl Entries {
    fn trim(&mut self, len_max: usize, now: Timestamp) {
        while let Some(oldest) = self.queue.front().filter(|it| self.len > len_max || it.at + AGE_MAX < now) {
            self.len -= oldest.len();
            self.queue.pop_front();
        }
    }
}

/// The value of the first header with one of these names. A malformed message has it too.
fn header<'a>(raw: &'a [u8], names: &[&str]) -> Option<&'a str> {
    let lines = raw.trim_ascii_start().split(|byte| *byte == b'\n').skip(1).map(<[u8]>::trim_ascii_end);
    lines.take_while(|line| !line.is_empty()).find_map(|line| {
        let (name, value) = line.split_at(line.iter().position(|byte| *byte == b':')?);
        let is_wanted = names.iter().any(|it| name.trim_ascii().eq_ignore_ascii_case(it.as_bytes()));
        is_wanted.then(|| std::str::from_utf8(&value[1..]).ok()).flatten().map(str::trim)
    })
}

impl SipTrace {
    /// With a `len_max` of zero bytes it keeps nothing.
    pub fn new(len_max: usize, clock: Clock) -> Self {
        Self { entries: Arc::default(), len_max, clock }
    }

    pub(crate) fn is_on(&self) -> bool {
        self.len_max > 0
    }

    pub(crate) fn received(&self, raw: &[u8], source: &Peer) {
        self.record(false, raw, Some(source));
    }

    pub(crate) fn sent(&self, raw: &[u8], target: Option<&Peer>) {
        self.record(true, raw, target);
    }

    fn record(&self, sent: bool, raw: &[u8], peer: Option<&Peer>) {
        let method =
            header(raw, &["cseq"]).filter(|_| self.is_on()).and_then(|it| it.split_whitespace().nth(1));
        // Registrations and pings would push the calls out.
        let Some(method) = method.filter(|it| !["REGISTER", "OPTIONS", "SUBSCRIBE", "PUBLISH"].contains(it))
        else {
            return;
        };
        let Some(call_id) = header(raw, &["call-id", "i"]) else { return };
        let mut content = Box::<[u8]>::from(raw);
        secrets::mask(&mut content, method);
        self.push(call_id, Event::Message { sent, peer: peer.cloned(), content });
    }

    /// Notes that a call is a leg of a contact.
    pub fn link(&self, contact_id: &ContactId, call_id: &str) {
        if self.is_on() {
            self.push(call_id, Event::Leg(contact_id.clone()));
        }
    }

    fn push(&self, call_id: &str, event: Event) {
        let entry = Arc::new(Entry { at: self.clock.now(), call_id: call_id.into(), event });
        let (now, mut entries) = (entry.at, self.entries.lock());
        entries.len += entry.len();
        entries.queue.push_back(entry);
        entries.trim(self.len_max, now);
    }

    /// Drops the messages that are too old, which a node without calls would otherwise keep.
    pub fn expire(&self) {
        self.entries.lock().trim(self.len_max, self.clock.now());
    }

    pub fn clear(&self) {
        // They are freed after the lock is released.
        let entries = std::mem::take(&mut *self.entries.lock());
        drop(entries);
    }

    /// Oldest first. A search works on this copy, so that no call waits for it.
    fn snapshot(&self) -> Vec<Arc<Entry>> {
        self.entries.lock().queue.iter().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::peer::Transport;

    fn message(method: &str, call_id: usize) -> Vec<u8> {
        format!("{method} sip:a@b SIP/2.0\r\ni: {call_id}\r\ncseq : 1 {method}\r\n\r\n").into_bytes()
    }

    fn call_ids(trace: &SipTrace) -> Vec<String> {
        trace.snapshot().iter().map(|it| it.call_id.to_string()).collect()
    }

    #[test]
    fn the_newest_messages_of_calls_are_kept_up_to_a_size_and_an_age() {
        let peer = Peer::new(([192, 0, 2, 1], 5060).into(), Transport::Udp);
        let trace = SipTrace::new(3 * (ENTRY_LEN + 60), Clock::system());
        (1..=5).for_each(|call_id| trace.received(&message("INVITE", call_id), &peer));
        for other in
            [message("REGISTER", 6), message("OPTIONS", 7), b"\r\n\r\n".to_vec(), b"\xff:\n".to_vec()]
        {
            trace.received(&other, &peer);
        }
        assert_eq!(call_ids(&trace), ["3", "4", "5"]);
        let later = trace.snapshot()[2].at + AGE_MAX + Millis(1);
        trace.entries.lock().trim(usize::MAX, later);
        assert_eq!((call_ids(&trace).len(), trace.entries.lock().len), (0, 0));

        let off = SipTrace::new(0, Clock::system());
        off.sent(&message("INVITE", 1), None);
        assert!(call_ids(&off).is_empty());
    }
}
