//! How long an outgoing message may wait, and what the two logs say about the delivery of replies.
//!
//! Nearly every reply leaves at once, and the contacts log counts it when it is written. Only the others, the delayed replies, have
//! a row from the threads log, which is compared with what the contacts log has.

use trunkline_model::facts::{DeliveryStatus, InboxKind, MessageKind, OPTED_OUT_REASON};
use trunkline_model::vocabulary::{AttemptId, ContactId, MessageId, Millis, QueueId, ThreadId, Timestamp};

use crate::index::Index;
use crate::records::{MessageRecord, ThreadRecord};
use crate::rows::{Order, below, key, read};

/// A reply that leaves within this time counts as sent when it was written.
pub(crate) const PROMPT_MAX: Millis = Millis::from_secs(60);
const WAIT_MAX: Millis = Millis::from_secs(24 * 3_600);
/// A reply outlasts a password that expires on a Friday, and a quota that takes a whole day to return.
const ACCOUNT_FAULT_WAIT_MAX: Millis = Millis::from_secs(72 * 3_600);
/// A message that the provider has dropped pauses for as long as it has waited, within these bounds.
const DEFERRAL_MIN: Millis = Millis::from_secs(5);
pub const DEFERRAL_MAX: Millis = Millis::from_secs(15 * 60);

/// The reason of a message that was in the outbox when its thread was erased.
pub(crate) const ERASED_REASON: &str = "erased";

/// The reason of a reply in a web chat that is e-mailed unless the visitor reads it.
pub(crate) const MAIL_PENDING_REASON: &str = "mail_pending";

/// Separates a message's id from the number of its round.
const ROUND_MARK: &str = "-r";

/// When an outgoing message may be tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SendWindow {
    /// When it was written, or last queued by an agent or after a recovery.
    pub(crate) queued_at: Timestamp,
    pub(crate) reply: bool,
    pub(crate) notice: bool,
    /// The end of that pause, while it is deferred.
    pub not_before: Option<Timestamp>,
}

impl SendWindow {
    /// Whether the message waits while the provider drops messages that it has accepted. A deferred one waits for the end of its
    /// pause. A new notice waits too, or its campaign would run through the list.
    pub fn waits_during_fault(self, now: Timestamp) -> bool {
        self.not_before.map_or(self.notice, |at| at > now)
    }

    pub fn expires_at(self, account_fault: bool) -> Timestamp {
        self.queued_at + if account_fault && self.reply { ACCOUNT_FAULT_WAIT_MAX } else { WAIT_MAX }
    }
}

/// A message that has gone back to the outbox, from the threads log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Requeued {
    /// The start of its wait, which a deferral does not move.
    pub queued_at: Timestamp,
    pub last_at: Timestamp,
    pub count: u32,
    /// How many of these times an agent asked for it.
    pub resend_count: u32,
}

/// A delayed reply, from the threads log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DelayedReply {
    pub number: u64,
    /// `Queued`, `Unconfirmed`, `Sent` or `Failed`.
    pub status: DeliveryStatus,
    /// Set while it counts as sent.
    pub left_at: Option<Timestamp>,
}

/// A reply, from the contacts log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CountedReply {
    pub contact_id: ContactId,
    pub queue_id: QueueId,
    pub written_at: Timestamp,
    /// Its last update.
    pub state: Option<ReplyState>,
}

/// What a `ContactReplyUpdated` says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReplyState {
    pub status: DeliveryStatus,
    pub answered_at: Option<Timestamp>,
}

impl MessageRecord {
    /// Whether it waits after an attempt that had no effect.
    pub fn is_deferred(&self) -> bool {
        self.status == Some(DeliveryStatus::Queued) && !self.reason.is_empty()
    }

    /// Whether its recipient's mail server has refused it for good.
    pub fn has_bounced(&self) -> bool {
        self.status == Some(DeliveryStatus::Failed)
            && ["bounced", "smtp_5"].iter().any(|it| self.reason.starts_with(it))
    }

    /// Whether it is a reply or a forward that has not arrived. After an opt-out or an erasure, an agent cannot write.
    pub(crate) fn needs_agent(&self) -> bool {
        (self.kind.is_reply() || self.kind == MessageKind::Forward)
            && matches!(self.status, Some(DeliveryStatus::Failed | DeliveryStatus::Unconfirmed))
            && ![OPTED_OUT_REASON, ERASED_REASON].contains(&self.reason.as_str())
    }
}

/// The message and the round of an [`Index::sending_id`]; `None` for an id of a provider.
pub fn split_sending_id(id: &str) -> Option<(&str, u32)> {
    let numbered =
        id.rsplit_once(ROUND_MARK).and_then(|(message_id, round)| Some((message_id, round.parse().ok()?)));
    Some(numbered.unwrap_or((id, 0))).filter(|(message_id, _)| MessageId::parse(message_id).is_ok())
}

impl Index<'_> {
    /// The id under which a message leaves now. It changes with each round, so that a receiver does not drop the message as a
    /// duplicate, and a repeated failure of an earlier round is recognised.
    pub fn sending_id(self, kind: InboxKind, thread_id: &ThreadId, message: &MessageRecord) -> String {
        match self.round(kind, thread_id, message.number) {
            0 => message.message_id.to_string(),
            round => format!("{}{ROUND_MARK}{round}", message.message_id),
        }
    }

    /// How often a message was sent anew. A mail or a post that got no answer may have arrived, so its deferral begins no round.
    fn round(self, kind: InboxKind, thread_id: &ThreadId, number: u64) -> u32 {
        let requeued: Option<Requeued> = read(self.0, &key::requeued(thread_id, number));
        requeued.map_or(0, |it| {
            if matches!(kind, InboxKind::Email | InboxKind::Api) { it.resend_count } else { it.count }
        })
    }

    /// Whether a status is about an earlier round of a message. A delivery counts whichever round it is about.
    pub fn is_outdated(
        self,
        kind: InboxKind,
        (thread_id, number): (&ThreadId, u64),
        round: u32,
        status: DeliveryStatus,
    ) -> bool {
        status < DeliveryStatus::Delivered && round < self.round(kind, thread_id, number)
    }

    /// The messages of a thread that are in the outbox, in order.
    pub(crate) fn unsent(self, thread: &ThreadRecord) -> Vec<MessageRecord> {
        let prefix = key::thread_outbox(&thread.inbox_id, &thread.thread_id);
        let unsent: Vec<(ThreadId, u64)> = below(self.0, &prefix, Order::Ascending, usize::MAX);
        unsent.iter().filter_map(|(thread_id, number)| self.message(thread_id, *number)).collect()
    }

    pub fn send_window(self, thread_id: &ThreadId, message: &MessageRecord) -> SendWindow {
        let requeued: Option<Requeued> = read(self.0, &key::requeued(thread_id, message.number));
        let pause_end =
            |it: Requeued| it.last_at + it.last_at.since(it.queued_at).clamp(DEFERRAL_MIN, DEFERRAL_MAX);
        SendWindow {
            queued_at: requeued.map_or(message.added_at, |it| it.queued_at),
            reply: message.kind.is_reply() || message.kind == MessageKind::Forward,
            notice: self.0.get(&key::notice(thread_id, message.number)).is_some(),
            not_before: requeued.filter(|_| message.is_deferred()).map(pause_end),
        }
    }

    /// The attempt of a campaign's notice; `None` also for one that an earlier release has queued.
    pub fn notice_attempt(self, thread_id: &ThreadId, number: u64) -> Option<AttemptId> {
        read(self.0, &key::notice_attempt(thread_id, number))
    }

    /// `None` also for a reply that an earlier release folded.
    pub(crate) fn counted_reply(self, thread_id: &ThreadId, number: u64) -> Option<CountedReply> {
        read(self.0, &key::counted_reply(thread_id, number))
    }

    pub(crate) fn delayed_reply(self, thread_id: &ThreadId, number: u64) -> Option<DelayedReply> {
        read(self.0, &key::delayed_reply(thread_id, number))
    }

    /// The reply that did not arrive while a contact was live, unless an agent has sent it again or written another.
    pub(crate) fn undelivered_number(self, contact_id: &ContactId) -> Option<u64> {
        read(self.0, &key::undelivered(contact_id))
    }

    /// The number of a thread's undelivered message and when it failed, if it is a forward.
    pub(crate) fn failed_forward(self, thread: &ThreadRecord) -> Option<(u64, Timestamp)> {
        let number = Some(thread.undelivered_number).filter(|it| *it > 0)?;
        self.message(&thread.thread_id, number).filter(|it| it.kind == MessageKind::Forward)?;
        Some((number, read(self.0, &key::forward_failed(&thread.thread_id))?))
    }

    /// The replies of a thread whose state the contacts log lacks, each with that state.
    pub(crate) fn outdated_replies(
        self,
        thread_id: &ThreadId,
    ) -> Vec<(MessageRecord, CountedReply, ReplyState)> {
        let delayed: Vec<DelayedReply> =
            below(self.0, &key::delayed_replies(thread_id), Order::Ascending, usize::MAX);
        let outdated = |DelayedReply { number, status, .. }| {
            let (message, reply) = (self.message(thread_id, number)?, self.counted_reply(thread_id, number)?);
            let by_agent = message.kind == MessageKind::Agent;
            let answered_at = by_agent.then(|| self.answered_at(thread_id, number)).flatten();
            let state = ReplyState { status, answered_at };
            (reply.state != Some(state)).then_some((message, reply, state))
        };
        delayed.into_iter().filter_map(outdated).collect()
    }

    /// When the first reply of an agent left, from a number on.
    fn answered_at(self, thread_id: &ThreadId, number: u64) -> Option<Timestamp> {
        let messages = (number..).map_while(|number| self.message(thread_id, number));
        let mut times = Vec::new();
        for reply in messages.filter(|it| it.kind == MessageKind::Agent) {
            let Some(delayed) = self.delayed_reply(thread_id, reply.number) else {
                // No reply after this one can have left before it.
                times.push(reply.added_at);
                break;
            };
            times.extend(delayed.left_at);
        }
        times.into_iter().min()
    }
}

trunkline_model::saved_records! {
    Requeued { queued_at, last_at, count, resend_count }
    DelayedReply { number, status, left_at }
    CountedReply { contact_id, queue_id, written_at, state }
    ReplyState { status, answered_at }
}
