//! When a customer's wait begins: when the provider received the message, however much later channels takes it in.

use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::records::MessageRecord;

/// A message that is older than this at its intake is an import, or has a wrong time. Its clock starts at the intake.
const BACKLOG_MAX: Millis = Millis::from_secs(30 * 86_400);
/// How long a mail may lie in another folder, such as the junk folder, and still keep its time when it is moved.
const OTHER_FOLDER_MAX: Millis = Millis::from_secs(86_400);

impl MessageRecord {
    /// The time from which the message waits for a reply.
    pub fn clock_start(&self) -> Timestamp {
        if self.added_at.since(self.sent_at) <= BACKLOG_MAX { self.sent_at } else { self.added_at }
    }
}

/// How far in time a mail folder has been read: no unread mail came into the folder earlier.
///
/// A move keeps a mail's INTERNALDATE (RFC 9051 §6.4.7), so that date alone cannot tell a backlog from old mail that was just
/// moved in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FolderClock {
    pub read_until: Timestamp,
}

impl FolderClock {
    /// The reader has found no further mail.
    pub fn caught_up(&mut self, at: Timestamp) {
        self.read_until = self.read_until.max(at);
    }

    /// The time from which the folder's next mail waits, given its INTERNALDATE.
    pub fn next_mail(&mut self, received_at: Option<Timestamp>, now: Timestamp) -> Timestamp {
        let Some(at) = received_at.filter(|at| (self.read_until - OTHER_FOLDER_MAX..=now).contains(at))
        else {
            return now;
        };
        self.read_until = self.read_until.max(at);
        at
    }
}
