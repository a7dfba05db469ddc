//! Threads and their messages: threading, receipts, replies, notes and erasure.

use trunkline_model::facts::{DeliveryStatus, Inbox, InboxKind, MessageKind, ThreadFact};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CompanyId, ContactId, CustomerId, MessageId, Millis, Party, ThreadId, Timestamp,
};

use super::{CaseContent, Decision};
use crate::delivery::MAIL_PENDING_REASON;
use crate::inbox_rules::RuleOutcome;
use crate::index::Index;
use crate::records::{ThreadRecord, ThreadRouting};
use crate::rejection::Rejection;
use crate::rows::{key, read, write};

/// An address gets at most one receipt in this time, so two robots cannot answer each other for ever.
const RECEIPT_EVERY: Millis = Millis::from_secs(24 * 3600);

/// A message whose content is in the store already.
#[derive(Debug, Clone)]
pub struct NewMessage {
    /// The name of its object.
    pub message_id: MessageId,
    pub byte_count: u64,
    pub file_count: u32,
    /// The digest of the sender's id for it; empty if it has none.
    pub dedup_digest: String,
    /// The digests by which later messages and statuses find it.
    pub reference_digests: Vec<String>,
    /// The canned reply and its revision; empty if none.
    pub canned_reply: String,
    /// The customers whose addresses it carries.
    pub customer_ids: Vec<CustomerId>,
    /// Set only for a campaign's notice.
    pub attempt_id: Option<AttemptId>,
}

#[derive(Debug, Clone)]
pub struct Incoming {
    pub message: NewMessage,
    /// `Customer`, `Bulk`, `Automatic` or `Spam`.
    pub kind: MessageKind,
    pub outcome: RuleOutcome,
    /// The case for the outcome's tags, if [`Index::may_open_case`] said that one is due.
    pub case: Option<CaseContent>,
    /// Whether it is a third party's answer to a forward. Unless it is automatic, it reopens the case.
    pub third_party: bool,
    /// When the provider received it, by the provider's clock. The customer's wait counts from then.
    pub sent_at: Option<Timestamp>,
    /// The inbox's receipt, if [`Index::wants_receipt`] said that one is due.
    pub receipt: Option<NewMessage>,
    /// STOP or START.
    pub opt_out: Option<bool>,
    /// The ids under which the forms of the sender's address opt out, its own first.
    pub address_ids: Vec<CustomerId>,
    /// The provider's cursor after it.
    pub position: Option<String>,
}

/// What decides the thread of an incoming message.
#[derive(Debug, Clone)]
pub struct ThreadSigns {
    pub customer_id: CustomerId,
    /// The digests of the ids that an e-mail refers to, best first.
    pub reference_digests: Vec<String>,
    /// The case number in an e-mail's subject.
    pub case_number: Option<u64>,
    /// Whether it is an automatic reply or a bounce, which belongs to its thread however old that is.
    pub automatic: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Added {
    pub thread_id: ThreadId,
    pub number: u64,
    pub duplicate: bool,
}

impl Index<'_> {
    /// The thread that an incoming message continues. An e-mail joins by a reference, or by the case number of a thread with its sender;
    /// never by its subject or its sender alone. Other messages join the sender's latest thread.
    pub fn thread_for(self, inbox: &Inbox, signs: &ThreadSigns, now: Timestamp) -> Option<ThreadRecord> {
        let goes_on = |thread: &ThreadRecord| {
            let recent = signs.automatic || now.since(thread.last_at) <= inbox.continue_ms;
            recent || self.live_of(&thread.thread_id).is_some() || self.unclosed_case(thread).is_some()
        };
        let continued = |thread: ThreadRecord| {
            let target = self.merge_target(&thread.thread_id);
            let continues = thread.inbox_id == inbox.inbox_id
                && !thread.erased
                && target.iter().chain([&thread]).any(goes_on);
            continues
                .then(|| target.filter(|it| self.joins_target(inbox, signs, &thread, it)).unwrap_or(thread))
        };
        let latest = self.latest_thread(&inbox.inbox_id, &signs.customer_id);
        if inbox.kind() != InboxKind::Email {
            return latest.and_then(continued);
        }
        let referenced =
            signs.reference_digests.iter().filter_map(|digest| self.thread(&self.referenced(digest)?.0));
        let by_case = signs
            .case_number
            .and_then(|number| self.thread(&self.case(&inbox.company_id, number)?.thread_id));
        let by_case = by_case.filter(|it| {
            it.customer_id == signs.customer_id || it.other_customer_ids.contains(&signs.customer_id)
        });
        // A thread without messages is what an interrupted attempt left.
        let empty = latest.filter(|thread| thread.last_number == 0);
        referenced.chain(by_case).chain(empty).find_map(continued)
    }

    /// Whether a message to a merged thread joins the target. Another person's never does, because the target's replies and its erasure
    /// are its customer's. A bounce belongs to its message, and a visitor's widget shows the visitor's last thread.
    fn joins_target(
        self,
        inbox: &Inbox,
        signs: &ThreadSigns,
        thread: &ThreadRecord,
        target: &ThreadRecord,
    ) -> bool {
        let answerable = match inbox.kind() {
            InboxKind::Email => self.have_one_customer(thread, target),
            InboxKind::WebChat => false,
            _ => target.customer_id == signs.customer_id,
        };
        answerable
            && target.inbox_id == inbox.inbox_id
            && !signs.automatic
            && self.live_of(&thread.thread_id).is_none()
    }

    /// Whether a person's message to this thread gets the inbox's receipt.
    pub fn wants_receipt(self, inbox: &Inbox, thread: &ThreadRecord, now: Timestamp) -> bool {
        let last: Option<Timestamp> = read(self.0, &key::last_receipt(&inbox.inbox_id, &thread.customer_id));
        !inbox.receipt.is_empty()
            && thread.last_number == 0
            && last.is_none_or(|at| now.since(at) >= RECEIPT_EVERY)
            && !self.opted_out(&inbox.inbox_id, &thread.customer_id)
    }

    /// The message that has this dedup digest already.
    pub fn added_before(self, digest: &str) -> Option<Added> {
        self.duplicate(digest).map(|(thread_id, number)| Added { thread_id, number, duplicate: true })
    }

    /// Checks that a reply may leave now. Only a template may after the inbox's window.
    ///
    /// # Errors
    /// When the thread was erased, the customer has opted out, or the window has closed.
    pub fn check_sendable(
        self,
        inbox: &Inbox,
        thread: &ThreadRecord,
        template: bool,
        now: Timestamp,
    ) -> Result<(), Rejection> {
        if thread.erased {
            Err(Rejection::Erased)
        } else if self.opted_out(&thread.inbox_id, &thread.customer_id) {
            Err(Rejection::OptedOut)
        } else if !template && thread.window_ends_at(inbox).is_some_and(|end| end <= now) {
            Err(Rejection::WindowClosed)
        } else {
            Ok(())
        }
    }
}

impl ThreadRecord {
    /// When free text is no longer allowed. The window counts from the customer's sending, not from the arrival.
    pub fn window_ends_at(&self, inbox: &Inbox) -> Option<Timestamp> {
        let window_ms = inbox.capabilities().window_ms;
        (window_ms > Millis::ZERO).then(|| self.last_incoming_at + window_ms)
    }

    /// Checks that an agent has seen the customer's last message.
    ///
    /// # Errors
    /// When there is a later one.
    pub fn check_seen(&self, last_seen_number: u64) -> Result<(), Rejection> {
        match self.last_incoming_number {
            number if number > last_seen_number => Err(Rejection::NewerMessage { number }),
            _ => Ok(()),
        }
    }
}

impl Decision<'_> {
    /// The thread for an incoming message, opened as `new_thread_id` if there is none. A thread is in the log before its first
    /// object is stored, so that erasure finds every object.
    pub fn open_thread(&mut self, inbox: &Inbox, signs: &ThreadSigns, new_thread_id: ThreadId) -> ThreadId {
        if let Some(thread) = self.index().thread_for(inbox, signs, self.now) {
            return thread.thread_id;
        }
        self.record_thread(ThreadFact::ThreadOpened {
            thread_id: new_thread_id.clone(),
            company_id: inbox.company_id.clone(),
            inbox_id: inbox.inbox_id.clone(),
            customer_id: signs.customer_id.clone(),
        });
        new_thread_id
    }

    /// Adds an incoming message. Unless it is automatic, it joins the thread's live contact or opens the next one.
    ///
    /// # Errors
    /// When the thread was erased meanwhile.
    pub fn receive(
        &mut self,
        inbox: &Inbox,
        thread_id: &ThreadId,
        incoming: Incoming,
    ) -> Result<Added, Rejection> {
        let Incoming {
            message,
            kind,
            outcome,
            case,
            third_party,
            sent_at,
            receipt,
            opt_out,
            address_ids,
            position,
        } = incoming;
        if let Some(added) = self.index().added_before(&message.dedup_digest) {
            self.advance_inbox(inbox, position);
            return Ok(added);
        }
        let thread = self.writable(thread_id)?;
        self.update_opt_out(&thread, opt_out, &address_ids);
        let receipt_due =
            kind == MessageKind::Customer && self.index().wants_receipt(inbox, &thread, self.now);
        // A provider's clock that is ahead must not lengthen the window.
        let sent_at = sent_at.map_or(self.now, |at| at.min(self.now));
        // First, so that the message names the contact that it joins.
        self.open_next_contact(&thread);
        if kind.needs_answer() {
            self.withdraw_case_work(thread_id);
            self.route(&thread, outcome);
        }
        let added = self.add(&thread, kind, None, sent_at, message);
        if let Some(receipt) = receipt.filter(|_| receipt_due) {
            self.add(&thread, MessageKind::Receipt, None, self.now, receipt);
        }
        self.advance_inbox(inbox, position);
        self.count_messages(thread_id);
        if let Some(case) = case {
            self.open_case(&thread, case, None);
        }
        if kind == MessageKind::Customer {
            self.reopen_or_follow_case(&thread);
        } else if third_party && kind.needs_answer() {
            self.reopen_case(&thread);
        }
        Ok(added)
    }

    /// A choice lasts until a rule makes another, because a short answer matches no rule for a language or a phrase.
    fn route(&mut self, thread: &ThreadRecord, outcome: RuleOutcome) {
        let before = self.index().routing(&thread.thread_id);
        let (queue_id, priority) =
            (outcome.queue_id.or(before.queue_id.clone()), outcome.priority.or(before.priority));
        if before != (ThreadRouting { queue_id: queue_id.clone(), priority }) {
            let (thread_id, company_id) = (thread.thread_id.clone(), thread.company_id.clone());
            self.record_thread(ThreadFact::ThreadRouted { thread_id, company_id, queue_id, priority });
        }
    }

    /// Stores the provider's cursor, if it has moved.
    pub fn advance_inbox(&mut self, inbox: &Inbox, position: Option<String>) {
        let stored = self.index().position(&inbox.inbox_id);
        if let Some(position) = position.filter(|it| Some(it) != stored.as_ref()) {
            let (inbox_id, company_id) = (inbox.inbox_id.clone(), inbox.company_id.clone());
            self.record_thread(ThreadFact::InboxAdvanced { inbox_id, company_id, position });
        }
    }

    /// Queues an agent's message, whose kind is `Agent` or `Forward`.
    ///
    /// # Errors
    /// Unless the agent serves the contact, has seen the customer's last message, and the reply may leave now.
    pub fn reply(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        last_seen_number: u64,
        template: bool,
        (kind, message): (MessageKind, NewMessage),
    ) -> Result<Added, Rejection> {
        if let Some(added) = self.index().added_before(&message.dedup_digest) {
            return Ok(added);
        }
        let thread = self.index().served_thread(agent_id, contact_id)?;
        thread.check_seen(last_seen_number)?;
        self.check_sendable(&thread, template)?;
        let added = self.add(&thread, kind, Some(agent_id), self.now, message);
        self.count_messages(&thread.thread_id);
        Ok(added)
    }

    /// Queues a bot's reply.
    ///
    /// # Errors
    /// Unless the bot has the thread and the reply may leave now.
    pub fn bot_reply(&mut self, thread_id: &ThreadId, message: NewMessage) -> Result<Added, Rejection> {
        if let Some(added) = self.index().added_before(&message.dedup_digest) {
            return Ok(added);
        }
        let thread = self.writable(thread_id)?;
        self.index().bot_contact(thread_id)?;
        self.check_sendable(&thread, false)?;
        let added = self.add(&thread, MessageKind::Bot, None, self.now, message);
        self.count_messages(thread_id);
        Ok(added)
    }

    /// Queues a campaign's notice. Like a receipt, it is automatic and opens no contact.
    ///
    /// # Errors
    /// When the thread was erased or the customer has opted out.
    pub fn notice(&mut self, thread_id: &ThreadId, message: NewMessage) -> Result<(), Rejection> {
        if self.index().added_before(&message.dedup_digest).is_none() {
            let thread = self.writable(thread_id)?;
            self.check_sendable(&thread, false)?;
            self.add(&thread, MessageKind::Receipt, None, self.now, message);
        }
        Ok(())
    }

    /// Adds an agent's internal note.
    ///
    /// # Errors
    /// Unless the agent serves the contact.
    pub fn note(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        message: NewMessage,
    ) -> Result<Added, Rejection> {
        if let Some(added) = self.index().added_before(&message.dedup_digest) {
            return Ok(added);
        }
        let thread = self.index().served_thread(agent_id, contact_id)?;
        Ok(self.add(&thread, MessageKind::Note, Some(agent_id), self.now, message))
    }

    /// Erases a thread of a company, and ends its live contact. Returns whether this call erased it.
    pub fn erase(&mut self, company_id: &CompanyId, thread_id: &ThreadId) -> bool {
        let Some(thread) = self.index().thread_of(company_id, thread_id).ok().filter(|it| !it.erased) else {
            return false;
        };
        self.cancel_queued(&thread);
        self.resume_merged_cases(&thread);
        self.record_thread(ThreadFact::ThreadErased {
            thread_id: thread_id.clone(),
            company_id: company_id.clone(),
        });
        if let Some(contact) = self.index().live_of(thread_id) {
            self.leave(&contact, Party::System);
        }
        true
    }

    /// Erases a thread that has had no message since `before` and has no live contact but that of a waiting case.
    /// The messages of its merged threads count too. Returns whether it did.
    pub fn expire(&mut self, company_id: &CompanyId, thread_id: &ThreadId, before: Timestamp) -> bool {
        let is_idle =
            |id: &ThreadId| self.index().thread_of(company_id, id).is_ok_and(|it| it.last_at < before);
        if self.index().merged_thread_ids(thread_id).iter().chain([thread_id]).all(is_idle) {
            self.withdraw_return(thread_id);
            return self.index().live_of(thread_id).is_none() && self.erase(company_id, thread_id);
        }
        false
    }

    /// Notes that an erased thread's key and objects are gone. This is no fact: an index that is rebuilt has them deleted again,
    /// which also covers a store that was restored from a backup.
    pub fn purged(&mut self, thread_id: &ThreadId) {
        self.rows.remove(&key::unpurged(thread_id));
    }

    /// Notes that the company's threads that a recovery lost are destroyed. This is no fact either.
    pub fn swept(&mut self, company_id: &CompanyId, recovered_at: Timestamp) {
        write(&mut *self.rows, &key::swept(company_id), &recovered_at);
    }

    pub(super) fn writable(&self, thread_id: &ThreadId) -> Result<ThreadRecord, Rejection> {
        let thread = self.index().thread(thread_id).ok_or(Rejection::UnknownThread)?;
        if thread.erased { Err(Rejection::Erased) } else { Ok(thread) }
    }

    pub(super) fn check_sendable(&self, thread: &ThreadRecord, template: bool) -> Result<(), Rejection> {
        let inbox = self.directory.inbox(&thread.inbox_id, self.now).ok_or(Rejection::UnknownInbox)?;
        self.index().check_sendable(inbox, thread, template, self.now)
    }

    pub(super) fn add(
        &mut self,
        thread: &ThreadRecord,
        kind: MessageKind,
        agent_id: Option<&AgentId>,
        sent_at: Timestamp,
        message: NewMessage,
    ) -> Added {
        let thread_id = thread.thread_id.clone();
        let number = self.index().thread(&thread_id).map_or(0, |it| it.last_number) + 1;
        self.record_thread(ThreadFact::MessageAdded {
            thread_id: thread_id.clone(),
            company_id: thread.company_id.clone(),
            inbox_id: thread.inbox_id.clone(),
            number,
            message_id: message.message_id,
            kind,
            agent_id: agent_id.cloned(),
            sent_at,
            byte_count: message.byte_count,
            file_count: message.file_count,
            dedup_digest: message.dedup_digest,
            reference_digests: message.reference_digests,
            canned_reply: message.canned_reply,
            other_customer_ids: message
                .customer_ids
                .into_iter()
                .filter(|it| *it != thread.customer_id)
                .collect(),
            attempt_id: message.attempt_id,
        });
        // A visitor's stream reads the thread itself, so there is nothing left to send.
        let inbox = self.directory.last_inbox(&thread.inbox_id, self.now);
        if let Some(chat) = inbox.filter(|it| kind.is_outgoing() && it.kind() == InboxKind::WebChat) {
            let mailed = kind == MessageKind::Agent && thread.answering_inbox(chat).is_some();
            let reason = if mailed { MAIL_PENDING_REASON } else { "" };
            self.set_status(thread, number, DeliveryStatus::Sent, reason.to_owned(), Vec::new());
        } else if kind.is_outgoing() {
            self.defer_followers(thread);
        }
        Added { thread_id, number, duplicate: false }
    }
}
