//! E-mails the unread replies of a web chat to the address that its visitor has left.
//!
//! The e-mail begins a thread at the chat's offline inbox, so the visitor's answer to it reaches an agent.

use std::collections::BTreeSet;

use trunkline_model::facts::{DeliveryStatus, Inbox, InboxTransport, MessageKind};
use trunkline_model::vocabulary::{InboxId, Millis, ThreadId};

use super::{Decision, NewMessage};
use crate::index::Index;
use crate::records::{MessageRecord, ThreadRecord};
use crate::rejection::Rejection;
use crate::rows::{Order, below, key};

/// While the chat goes on, a reply waits this long to be read. The replies of that time share one e-mail.
const UNREAD_MAX: Millis = Millis::from_secs(120);
const MAILED_REASON: &str = "mailed";

impl ThreadRecord {
    /// The inbox that e-mails a web chat's unread replies; `None` unless the visitor has left an address.
    pub fn answering_inbox<'a>(&self, inbox: &'a Inbox) -> Option<&'a InboxId> {
        let InboxTransport::WebChat(chat) = &inbox.transport else { return None };
        // In a web chat, only a typed address is another customer.
        chat.offline_inbox_id.as_ref().filter(|_| !self.other_customer_ids.is_empty())
    }
}

impl Index<'_> {
    /// The replies of a thread that will be e-mailed, in order.
    pub fn unread_replies(self, thread_id: &ThreadId) -> Vec<MessageRecord> {
        let unread: Vec<(ThreadId, u64)> =
            below(self.0, &key::unread_replies(thread_id), Order::Ascending, usize::MAX);
        unread.iter().filter_map(|(thread_id, number)| self.message(thread_id, *number)).collect()
    }
}

impl Decision<'_> {
    /// The web chats whose unread replies are to be e-mailed now.
    pub fn unread_chats(&self) -> Vec<ThreadRecord> {
        let index = self.index();
        let unread: Vec<(ThreadId, u64)> = below(index.0, "unread/", Order::Ascending, usize::MAX);
        let is_due = |(thread_id, number): &(ThreadId, u64)| {
            let old =
                index.message(thread_id, *number).is_some_and(|it| self.now.since(it.added_at) >= UNREAD_MAX);
            old || !self.state.online.contains(thread_id) && index.live_of(thread_id).is_none()
        };
        let due: BTreeSet<ThreadId> = unread.into_iter().filter(is_due).map(|it| it.0).collect();
        due.iter()
            .filter_map(|it| index.thread(it))
            .filter(|it| self.moves().serves(&it.company_id))
            .collect()
    }

    /// Queues the e-mail with these replies of a chat in its thread, unless the visitor has read them meanwhile. Without an e-mail,
    /// as when the address was erased, the replies stay in the chat only. Returns whether it queued the e-mail.
    ///
    /// # Errors
    /// When a thread was erased meanwhile.
    pub fn mail_replies(
        &mut self,
        thread_id: &ThreadId,
        numbers: &[u64],
        mail: Option<(ThreadId, NewMessage)>,
    ) -> Result<bool, Rejection> {
        let chat = self.writable(thread_id)?;
        let mut unread = self.index().unread_replies(thread_id);
        unread.retain(|it| numbers.contains(&it.number));
        let (status, reason) = match mail.filter(|_| !unread.is_empty()) {
            Some((mail_thread_id, message)) => {
                let thread = self.writable(&mail_thread_id)?;
                self.add(&thread, MessageKind::Receipt, None, self.now, message);
                (DeliveryStatus::Delivered, MAILED_REASON)
            }
            None => (DeliveryStatus::Sent, ""),
        };
        for reply in unread {
            self.set_status(&chat, reply.number, status, reason.to_owned(), Vec::new());
        }
        Ok(status == DeliveryStatus::Delivered)
    }
}
