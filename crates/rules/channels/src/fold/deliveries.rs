//! Folds what the threads log and the contacts log say about the delivery of messages.

use trunkline_model::facts::{
    ContactFact, DeliveryStatus, HELD_REASON, MessageAuthor, MessageKind, Recorded,
};
use trunkline_model::vocabulary::{ThreadId, Timestamp};

use super::compare_logs;
use crate::case_lists::relist;
use crate::delivery::{CountedReply, DelayedReply, PROMPT_MAX, ReplyState, Requeued};
use crate::index::Index;
use crate::records::{MessageRecord, ThreadRecord};
use crate::rows::{RowsMut, key, read, write};

/// Folds a message's step from one status to another.
pub(super) fn status_changed(
    rows: &mut dyn RowsMut,
    at: Timestamp,
    thread_id: &ThreadId,
    (before, message): (&MessageRecord, &MessageRecord),
) {
    let (number, Some(status)) = (message.number, message.status) else { return };
    if status == DeliveryStatus::Queued {
        let first = Requeued { queued_at: message.added_at, last_at: at, count: 0, resend_count: 0 };
        let earlier = read(&*rows, &key::requeued(thread_id, number)).unwrap_or(first);
        let resent = !message.is_deferred() && before.reason != HELD_REASON;
        let requeued = Requeued {
            queued_at: if message.is_deferred() { earlier.queued_at } else { at },
            last_at: at,
            count: earlier.count + 1,
            resend_count: earlier.resend_count + u32::from(resent),
        };
        write(rows, &key::requeued(thread_id, number), &requeued);
    }
    let known = Index(&*rows).delayed_reply(thread_id, number);
    let has_left = before.status.is_some_and(DeliveryStatus::counts_as_sent);
    let prompt = known.is_none() && (has_left || at.since(message.added_at) <= PROMPT_MAX);
    let status = match status {
        _ if !message.kind.is_reply() => return,
        DeliveryStatus::Sending => return,
        DeliveryStatus::Sent | DeliveryStatus::Delivered | DeliveryStatus::Read if prompt => return,
        DeliveryStatus::Delivered | DeliveryStatus::Read => DeliveryStatus::Sent,
        other => other,
    };
    let left_at = status.counts_as_sent().then(|| known.and_then(|it| it.left_at).unwrap_or(at));
    write(rows, &key::delayed_reply(thread_id, number), &DelayedReply { number, status, left_at });
    compare_logs(rows, thread_id);
}

/// Folds a message's new status into its thread.
pub(super) fn note_undelivered(
    rows: &mut dyn RowsMut,
    at: Timestamp,
    thread: ThreadRecord,
    message: &MessageRecord,
) {
    if message.kind == MessageKind::Forward && message.needs_agent() {
        // A reply that has not arrived matters more, and keeps its place.
        if thread.undelivered_number > 0 && Index(&*rows).failed_forward(&thread).is_none() {
            return;
        }
        write(rows, &key::forward_failed(&thread.thread_id), &at);
    }
    let undelivered_number = match message.needs_agent() {
        true => message.number,
        false if thread.undelivered_number == message.number => 0,
        false => return,
    };
    let thread = ThreadRecord { undelivered_number, ..thread };
    write(rows, &key::thread(&thread.thread_id), &thread);
    relist(rows, &thread.thread_id);
}

/// Folds a fact of a thread's contact.
pub(super) fn contact_fact(rows: &mut dyn RowsMut, thread_id: &ThreadId, event: &Recorded<ContactFact>) {
    count_reply(rows, thread_id, event);
    let index = Index(&*rows);
    match &event.fact {
        &ContactFact::ContactReplyUpdated { message_number, status, needs_agent, .. } => {
            let Some(contact_id) = index.live_of(thread_id).map(|it| it.contact_id) else { return };
            let settled = matches!(status, DeliveryStatus::Queued | DeliveryStatus::Sent);
            if needs_agent {
                write(rows, &key::undelivered(&contact_id), &message_number);
            } else if settled && index.undelivered_number(&contact_id) == Some(message_number) {
                rows.remove(&key::undelivered(&contact_id));
            }
        }
        ContactFact::ContactMessageAdded {
            contact_id,
            author: MessageAuthor::Agent | MessageAuthor::Bot,
            ..
        }
        | ContactFact::ContactEnded { contact_id, .. }
            if index.undelivered_number(contact_id).is_some() =>
        {
            rows.remove(&key::undelivered(contact_id));
        }
        // No other fact is about a reply.
        _ => {}
    }
}

/// Folds a reply or its update. After a move they may be in different cells, and so come in any order.
pub(super) fn count_reply(
    rows: &mut dyn RowsMut,
    thread_id: &ThreadId,
    Recorded { meta, fact }: &Recorded<ContactFact>,
) {
    let last_update = |number| read::<(u64, ReplyState)>(&*rows, &key::reply_state(thread_id, number));
    match fact {
        ContactFact::ContactMessageAdded { contact_id, queue_id, message_number, author, .. }
            if *author != MessageAuthor::Customer =>
        {
            let (contact_id, queue_id, state) =
                (contact_id.clone(), queue_id.clone(), last_update(*message_number).map(|it| it.1));
            let reply = CountedReply { contact_id, queue_id, written_at: meta.occurred_at, state };
            write(rows, &key::counted_reply(thread_id, *message_number), &reply);
        }
        &ContactFact::ContactReplyUpdated { message_number, status, answered_at, .. }
            if last_update(message_number).is_none_or(|it| it.0 <= meta.sequence) =>
        {
            let state = ReplyState { status, answered_at };
            write(rows, &key::reply_state(thread_id, message_number), &(meta.sequence, state));
            if let Some(reply) = Index(&*rows).counted_reply(thread_id, message_number) {
                write(
                    rows,
                    &key::counted_reply(thread_id, message_number),
                    &CountedReply { state: Some(state), ..reply },
                );
                compare_logs(rows, thread_id);
            }
        }
        _ => {}
    }
}
