//! Queries of inboxes and canned replies.

use trunkline_model::facts::{CannedReply, Inbox};
use trunkline_model::vocabulary::{CannedReplyId, InboxId, Timestamp};

use super::Directory;

impl Directory {
    pub fn inbox(&self, inbox_id: &InboxId, at: Timestamp) -> Option<&Inbox> {
        self.inboxes.get(inbox_id.as_str(), at)
    }

    pub fn inboxes(&self, at: Timestamp) -> impl Iterator<Item = &Inbox> {
        self.inboxes.all(at)
    }

    /// The last definition of an inbox up to an instant, even if it is retired: its threads outlive it.
    pub fn last_inbox(&self, inbox_id: &InboxId, at: Timestamp) -> Option<&Inbox> {
        self.inboxes.last(inbox_id.as_str(), at)
    }

    /// Every definition of an inbox that has been in force up to an instant.
    pub fn inbox_history(&self, at: Timestamp) -> impl Iterator<Item = &Inbox> {
        self.inboxes.history(at).map(|(_, inbox)| inbox)
    }

    pub fn canned_reply(&self, reply_id: &CannedReplyId, at: Timestamp) -> Option<&CannedReply> {
        self.canned_replies.get(reply_id.as_str(), at)
    }

    pub fn canned_replies(&self, at: Timestamp) -> impl Iterator<Item = &CannedReply> {
        self.canned_replies.all(at)
    }

    /// The version of a canned reply: the revision that last changed it.
    pub fn canned_reply_version(&self, reply_id: &CannedReplyId, at: Timestamp) -> Option<u64> {
        let (_, versions) = self.canned_replies.versions().find(|(key, _)| *key == reply_id.as_str())?;
        versions.last_change(at).and_then(|(revision, defined)| defined.then_some(revision))
    }
}
