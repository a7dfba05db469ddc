//! The life of an outgoing message: its statuses, their copies in the contacts log, and what follows when a reply does not arrive.

use std::collections::BTreeSet;

use trunkline_model::facts::{
    ContactFact, DeliveryStatus, EXPIRED_REASON, HELD_REASON, MessageAuthor, MessageKind, OutgoingMessageRef,
    ThreadFact,
};
use trunkline_model::vocabulary::{AgentId, ContactId, InboxId, ThreadId, Timestamp};

use super::Decision;
use crate::delivery::{ERASED_REASON, PROMPT_MAX, ReplyState};
use crate::records::{MessageRecord, ThreadRecord};
use crate::rejection::Rejection;

/// The most threads whose messages one review of an outbox changes.
const REVIEWED_COUNT_MAX: usize = 200;

impl Decision<'_> {
    /// Records a delivery status, unless the message has a later one. New provider ids are kept either way.
    ///
    /// # Errors
    /// When the thread has no such outgoing message.
    pub fn report_status(
        &mut self,
        thread_id: &ThreadId,
        number: u64,
        status: DeliveryStatus,
        reason: &str,
        mut provider_digests: Vec<String>,
    ) -> Result<(), Rejection> {
        let thread = self.index().thread(thread_id).ok_or(Rejection::UnknownThread)?;
        let message = self.index().message(thread_id, number).ok_or(Rejection::UnknownMessage)?;
        let known = message.status.ok_or(Rejection::UnknownMessage)?;
        provider_digests.retain(|digest| self.index().referenced(digest).is_none());
        // The provider's refusal may overtake its answer to the request.
        let overtaken =
            message.is_deferred() && matches!(status, DeliveryStatus::Unconfirmed | DeliveryStatus::Sent);
        let advances = status > known && !overtaken;
        if thread.erased || (!advances && provider_digests.is_empty()) {
            return Ok(());
        }
        let (status, reason) = if advances { (status, reason.to_owned()) } else { (known, message.reason) };
        self.set_status(&thread, number, status, reason, provider_digests);
        Ok(())
    }

    /// Notes that a message has not left and waits, with the reason. The provider may have accepted it first.
    pub fn defer(&mut self, thread_id: &ThreadId, number: u64, reason: &str) {
        let (Ok(thread), Some(message)) = (self.writable(thread_id), self.index().message(thread_id, number))
        else {
            return;
        };
        let unsettled = message.status.is_some_and(|it| it <= DeliveryStatus::Sent);
        if unsettled && !message.is_deferred() && message.reason != HELD_REASON {
            self.set_status(&thread, number, DeliveryStatus::Queued, reason.to_owned(), Vec::new());
            self.defer_followers(&thread);
        }
    }

    /// A thread's messages leave in order, so those behind a deferred one are deferred too. Its forwards have an order of their own.
    pub(super) fn defer_followers(&mut self, thread: &ThreadRecord) {
        let unsent = self.index().unsent(thread).into_iter();
        let (forwards, others): (Vec<_>, Vec<_>) = unsent.partition(|it| it.kind == MessageKind::Forward);
        for mut queued in [forwards, others].map(Vec::into_iter) {
            let Some(first) = queued.find(MessageRecord::is_deferred) else { continue };
            for message in queued.filter(|it| it.status == Some(DeliveryStatus::Queued) && !it.is_deferred())
            {
                self.set_status(
                    thread,
                    message.number,
                    DeliveryStatus::Queued,
                    first.reason.clone(),
                    Vec::new(),
                );
            }
        }
    }

    /// While an inbox tries nothing: defers the messages that have waited for a minute, and fails those that have waited too long.
    /// The messages of `busy` threads may be on their way.
    pub fn review_outbox(&mut self, inbox_id: &InboxId, account_fault: bool, busy: &BTreeSet<ThreadId>) {
        let (index, now) = (self.index(), self.now);
        let due = |(thread_id, number): (ThreadId, u64)| {
            let message = index.message(&thread_id, number).filter(|_| !busy.contains(&thread_id))?;
            let expired = index.send_window(&thread_id, &message).expires_at(account_fault) <= now;
            let untried = message.status == Some(DeliveryStatus::Queued) && !message.is_deferred();
            (expired || untried && now.since(message.added_at) > PROMPT_MAX)
                .then_some((thread_id, number, expired))
        };
        let due: Vec<_> =
            index.outgoing(inbox_id).into_iter().filter_map(due).take(REVIEWED_COUNT_MAX).collect();
        for (thread_id, number, expired) in due {
            if expired {
                self.report_status(&thread_id, number, DeliveryStatus::Failed, EXPIRED_REASON, Vec::new())
                    .ok();
            } else {
                self.defer(&thread_id, number, "unavailable");
            }
        }
    }

    /// Fails the queued messages of a thread that is about to be erased.
    pub(super) fn cancel_queued(&mut self, thread: &ThreadRecord) {
        for message in self.index().unsent(thread) {
            if message.status == Some(DeliveryStatus::Queued) {
                self.set_status(
                    thread,
                    message.number,
                    DeliveryStatus::Failed,
                    ERASED_REASON.to_owned(),
                    Vec::new(),
                );
            }
        }
    }

    /// Marks the replies up to a number as read, after a web chat's visitor has seen them.
    pub fn mark_read(&mut self, thread_id: &ThreadId, read_number: u64) {
        let Ok(thread) = self.writable(thread_id) else { return };
        for number in (1..=read_number.min(thread.last_number)).rev() {
            match self.index().message(thread_id, number).and_then(|message| message.status) {
                Some(DeliveryStatus::Read) => break,
                Some(_) => self.set_status(&thread, number, DeliveryStatus::Read, String::new(), Vec::new()),
                None => {}
            }
        }
    }

    /// Queues a reply again at an agent's request. It is billed once, however often it is sent.
    ///
    /// # Errors
    /// Unless the agent serves the contact and the reply has failed or is unconfirmed.
    pub fn resend(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        number: u64,
    ) -> Result<(), Rejection> {
        let thread = self.index().served_thread(agent_id, contact_id)?;
        let message = self.index().message(&thread.thread_id, number).ok_or(Rejection::UnknownMessage)?;
        if !matches!(message.status, Some(DeliveryStatus::Failed | DeliveryStatus::Unconfirmed)) {
            return Err(Rejection::NotResendable);
        }
        // The inbox's task knows whether the reply is a template, and fails it again if it may not leave.
        self.check_sendable(&thread, true)?;
        self.set_status(&thread, number, DeliveryStatus::Queued, String::new(), Vec::new());
        Ok(())
    }

    /// Every status passes here, so none can miss the contacts log.
    pub(super) fn set_status(
        &mut self,
        thread: &ThreadRecord,
        number: u64,
        status: DeliveryStatus,
        reason: String,
        provider_digests: Vec<String>,
    ) {
        let (thread_id, company_id, index) =
            (thread.thread_id.clone(), thread.company_id.clone(), self.index());
        let changed =
            index.message(&thread_id, number).filter(|it| it.status != Some(status) || it.reason != reason);
        let is_new = changed.is_some();
        let message = changed.map(|it| OutgoingMessageRef {
            inbox_id: thread.inbox_id.clone(),
            message_id: it.message_id,
            kind: it.kind,
            contact_id: index.counted_reply(&thread_id, number).map(|it| it.contact_id),
        });
        self.record_thread(ThreadFact::MessageStatusChanged {
            thread_id,
            company_id,
            number,
            status,
            reason,
            provider_digests,
            message,
        });
        self.update_replies(thread);
        let message = self.index().message(&thread.thread_id, number);
        if is_new && message.is_some_and(|it| it.kind == MessageKind::Forward && it.needs_agent()) {
            self.reopen_case(thread);
            self.return_forward(&thread.thread_id, Timestamp(0));
        }
    }

    /// Returns a thread to its last queue if a forward has failed after `since`, and is still undelivered. The contacts log has no
    /// forwards, so after a crash between the logs the thread is only in the list of undelivered ones.
    pub(super) fn return_forward(&mut self, thread_id: &ThreadId, since: Timestamp) {
        let index = self.index();
        let failed =
            index.thread(thread_id).and_then(|it| index.failed_forward(&it)).filter(|it| it.1 > since);
        if let Some(((number, _), (_, queue_id))) = failed.zip(index.work(thread_id).accepted) {
            self.return_thread(thread_id, number, &queue_id);
        }
    }

    /// Brings the contacts log up to date with the delivery of a thread's replies, and finds an agent for one that has not arrived.
    pub(super) fn update_replies(&mut self, thread: &ThreadRecord) {
        let thread_id = &thread.thread_id;
        for (message, reply, state) in self.index().outdated_replies(thread_id) {
            let ReplyState { status, answered_at } = state;
            let needs_agent = message.needs_agent() && reply.state.is_none_or(|it| it.status != status);
            let updated = ContactFact::ContactReplyUpdated {
                contact_id: reply.contact_id,
                company_id: thread.company_id.clone(),
                queue_id: reply.queue_id,
                thread_id: thread_id.clone(),
                message_number: message.number,
                author: if message.kind == MessageKind::Bot {
                    MessageAuthor::Bot
                } else {
                    MessageAuthor::Agent
                },
                written_at: reply.written_at,
                status,
                answered_at,
                needs_agent,
            };
            self.record_contact(&thread.company_id, vec![updated]);
            if needs_agent {
                self.reopen_case(thread);
                self.return_reply(thread_id, message.number);
            }
        }
    }

    /// Returns a thread to the queue in which one of its replies was written.
    pub(super) fn return_reply(&mut self, thread_id: &ThreadId, number: u64) {
        if let Some(reply) = self.index().counted_reply(thread_id, number) {
            self.return_thread(thread_id, number, &reply.queue_id);
        }
    }
}
