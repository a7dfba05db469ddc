//! Folds the threads log.

use trunkline_directory_rules::moves::fold_step;
use trunkline_model::facts::{AnyFact, CaseStatus, DeliveryStatus, MessageKind, Meta, Recorded, ThreadFact};
use trunkline_model::vocabulary::{LogName, ThreadId, Timestamp};

use super::{advance, compare_logs, deliveries, merges, profiles};
use crate::agent_messages::{self, AgentMessageRecord};
use crate::case_lists::{relist, relist_blocked};
use crate::delivery::MAIL_PENDING_REASON;
use crate::index::Index;
use crate::records::{CaseRecord, MessageRecord, NextContact, ThreadRecord, ThreadRouting};
use crate::rows::{RowsMut, key, write};

pub fn fold_threads(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ThreadFact>) {
    if advance(rows, meta) {
        apply(rows, meta, fact);
    }
}

fn apply(rows: &mut dyn RowsMut, meta: &Meta, fact: &ThreadFact) {
    super::recovery::note_for_recovery(rows, meta, fact);
    let at = meta.occurred_at;
    match fact {
        ThreadFact::ThreadOpened { thread_id, company_id, inbox_id, customer_id } => {
            let thread = ThreadRecord {
                thread_id: thread_id.clone(),
                company_id: company_id.clone(),
                inbox_id: inbox_id.clone(),
                customer_id: customer_id.clone(),
                opened_at: at,
                last_at: at,
                last_number: 0,
                last_incoming_number: 0,
                last_incoming_at: Timestamp(0),
                last_reply_number: 0,
                unanswered_since: None,
                undelivered_number: 0,
                case_number: 0,
                other_customer_ids: Vec::new(),
                erased: false,
            };
            write(rows, &key::thread(thread_id), &thread);
            write(rows, &key::latest_thread(inbox_id, customer_id), thread_id);
            write(rows, &key::customer_thread(customer_id, thread_id), thread_id);
            write(rows, &key::thread_age(company_id, at.0, thread_id), thread_id);
            relist_blocked(rows, customer_id);
        }
        ThreadFact::MessageAdded { thread_id, number, attempt_id, .. } => {
            if let Some(attempt_id) = attempt_id {
                write(rows, &key::notice_attempt(thread_id, *number), attempt_id);
            }
            message_added(rows, at, fact);
            relist(rows, thread_id);
        }
        ThreadFact::MessageStatusChanged {
            thread_id,
            number,
            status,
            reason,
            provider_digests,
            message: named,
            ..
        } => {
            let index = Index(&*rows);
            let (Some(thread), Some(before)) = (index.thread(thread_id), index.message(thread_id, *number))
            else {
                return;
            };
            let message = MessageRecord { status: Some(*status), reason: reason.clone(), ..before.clone() };
            write_message(rows, &thread, &message);
            if reason == MAIL_PENDING_REASON {
                write(rows, &key::unread_reply(thread_id, *number), &(thread_id.clone(), *number));
            } else if before.reason == MAIL_PENDING_REASON {
                rows.remove(&key::unread_reply(thread_id, *number));
            }
            // The failures that an earlier release recorded must not bring their threads back when the rows are rebuilt.
            if named.is_some() {
                deliveries::status_changed(rows, at, thread_id, (&before, &message));
                deliveries::note_undelivered(rows, at, thread, &message);
            }
            remember(rows, provider_digests, thread_id, *number);
        }
        ThreadFact::CaseChanged {
            thread_id,
            company_id,
            case_number,
            status,
            content_id,
            token_digest,
            previous_case_number,
            due_at,
            handling,
            agent_id,
        } => {
            let snoozed_until = handling.as_ref().and_then(|it| it.snoozed_until);
            let same_snooze =
                Index(&*rows).case(company_id, *case_number).filter(|it| it.snoozed_until() == snoozed_until);
            let case = CaseRecord {
                case_number: *case_number,
                company_id: company_id.clone(),
                thread_id: thread_id.clone(),
                status: *status,
                changed_at: at,
                due_at: *due_at,
                content_id: content_id.clone(),
                token_digest: token_digest.clone(),
                previous_case_number: *previous_case_number,
                handling: handling.clone(),
                snoozed_at: same_snooze.map_or(at, |it| it.snoozed_at),
            };
            write(rows, &key::case(company_id, *case_number), &case);
            if !token_digest.is_empty() {
                write(rows, &key::case_token(token_digest), &(company_id.clone(), *case_number));
            }
            if let Some(mut thread) = Index(&*rows).thread(thread_id) {
                thread.case_number = *case_number;
                if agent_id.is_some() && matches!(status, CaseStatus::Solved | CaseStatus::Closed) {
                    thread.undelivered_number = 0;
                }
                write(rows, &key::thread(thread_id), &thread);
                relist(rows, thread_id);
            }
        }
        ThreadFact::CustomerLinkChanged { customer_id, other_customer_id, linked, .. } => {
            for (from, to) in [(customer_id, other_customer_id), (other_customer_id, customer_id)] {
                match linked {
                    true => write(rows, &key::link(from, to), to),
                    false => rows.remove(&key::link(from, to)),
                }
            }
        }
        ThreadFact::OptOutChanged { customer_id, inbox_id, opted_out, .. } => match opted_out {
            true => write(rows, &key::opt_out(inbox_id, customer_id), &at),
            false => rows.remove(&key::opt_out(inbox_id, customer_id)),
        },
        ThreadFact::InboxAdvanced { inbox_id, position, .. } => {
            write(rows, &key::position(inbox_id), position)
        }
        ThreadFact::ThreadErased { thread_id, .. } => erased(rows, thread_id),
        ThreadFact::ThreadRouted { thread_id, queue_id, priority, .. } => {
            write(
                rows,
                &key::routing(thread_id),
                &ThreadRouting { queue_id: queue_id.clone(), priority: *priority },
            );
        }
        ThreadFact::ThreadMergeChanged { thread_id, target_thread_id, .. } => {
            merges::merge_changed(rows, thread_id, target_thread_id.as_ref());
        }
        ThreadFact::ThreadSplit { thread_id, source_thread_id, .. } => {
            merges::split(rows, thread_id, source_thread_id)
        }
        ThreadFact::ThreadCustomerChanged { thread_id, customer_id, number, .. } => {
            merges::customer_changed(rows, thread_id, customer_id, *number);
        }
        ThreadFact::SenderBlockChanged { customer_id, blocked, .. } => {
            merges::block_changed(rows, customer_id, *blocked)
        }
        ThreadFact::CustomerImported { customer_id, company_id, other_customer_ids } => {
            let customer_ids = [std::slice::from_ref(customer_id), other_customer_ids].concat();
            profiles::imported(rows, at, company_id, &customer_ids);
        }
        ThreadFact::ThreadInterrupted {
            thread_id,
            company_id,
            next_contact_id,
            queue_id,
            enqueued_at,
            agent_id,
            case_work_reason,
        } => {
            let next = NextContact {
                contact_id: next_contact_id.clone(),
                thread_id: thread_id.clone(),
                queue_id: queue_id.clone(),
                enqueued_at: *enqueued_at,
                agent_id: agent_id.clone(),
                case_work: *case_work_reason,
            };
            write(rows, &key::interrupted(company_id, thread_id), &next);
        }
        ThreadFact::MoveAdvanced { company_id, step, .. } => {
            fold_step(rows, LogName::Threads, company_id, step);
            for Recorded { meta, fact } in step.records.iter().flat_map(|it| &it.facts) {
                let thread_id = match fact {
                    // A recovery of the former cell may have used a number again.
                    AnyFact::Threads(fact) => {
                        advance(rows, meta);
                        apply(rows, meta, fact);
                        ThreadId::parse(&meta.stream).ok()
                    }
                    AnyFact::Contacts(fact) => super::moves::fold_former_contact(
                        rows,
                        company_id,
                        &Recorded { meta: meta.clone(), fact: fact.clone() },
                    ),
                    // Channels copies no other log.
                    _ => None,
                };
                // The former cell counts its messages before the company leaves.
                thread_id.inspect(|it| rows.remove(&key::uncounted(it)));
            }
        }
        ThreadFact::AgentMessageSent { agent_id, number, command_id, text, author } => {
            let message = AgentMessageRecord {
                number: *number,
                command_id: command_id.to_string(),
                text: text.clone(),
                author: author.clone(),
                sent_at: at,
                read_at: None,
            };
            agent_messages::fold_sent(rows, agent_id, message);
        }
        ThreadFact::AgentMessageRead { agent_id, number } => {
            agent_messages::fold_read(rows, agent_id, *number, at)
        }
        ThreadFact::ArticleRevised { .. }
        | ThreadFact::ArticleVersionDecided { .. }
        | ThreadFact::NewsRead { .. }
        | ThreadFact::ArticleUsed { .. }
        | ThreadFact::ArticleSearchFailed { .. } => trunkline_knowledge_rules::fold(rows, meta, fact),
    }
}

fn message_added(rows: &mut dyn RowsMut, at: Timestamp, fact: &ThreadFact) {
    let ThreadFact::MessageAdded {
        thread_id,
        number,
        message_id,
        kind,
        agent_id,
        sent_at,
        dedup_digest,
        reference_digests,
        other_customer_ids,
        ..
    } = fact
    else {
        return;
    };
    let Some(mut thread) = Index(&*rows).thread(thread_id) else { return };
    thread.last_number = *number;
    // Imported mail keeps its time, also for retention.
    let at = if kind.is_imported() { *sent_at } else { at };
    if *kind != MessageKind::Automatic {
        rows.remove(&key::thread_age(&thread.company_id, thread.last_at.0, thread_id));
        match (kind.is_imported(), number) {
            (true, 1) => (thread.opened_at, thread.last_at) = (at, at),
            (true, _) => thread.last_at = thread.last_at.max(at),
            (false, _) => thread.last_at = at,
        }
        write(rows, &key::thread_age(&thread.company_id, thread.last_at.0, thread_id), thread_id);
    }
    match kind {
        MessageKind::Customer | MessageKind::Bulk => {
            thread.last_incoming_number = *number;
            thread.last_incoming_at = thread.last_incoming_at.max(*sent_at);
            thread.unanswered_since.get_or_insert(at);
            if rows.get(&key::spam(thread_id)).is_some() {
                rows.remove(&key::spam(thread_id));
            }
        }
        // The provider's window for a reply opens all the same.
        MessageKind::Spam => {
            thread.last_incoming_at = thread.last_incoming_at.max(*sent_at);
            write(rows, &key::spam(thread_id), &at);
        }
        MessageKind::Imported => thread.last_incoming_at = thread.last_incoming_at.max(*sent_at),
        MessageKind::Agent | MessageKind::Bot => {
            (thread.last_reply_number, thread.unanswered_since) = (*number, None);
        }
        // A request for a rating comes later in its thread than a receipt, and has no dedup digest as a notice does.
        MessageKind::Receipt if *number <= 2 || !dedup_digest.is_empty() => {
            write(rows, &key::last_receipt(&thread.inbox_id, &thread.customer_id), &at);
        }
        MessageKind::Automatic
        | MessageKind::Note
        | MessageKind::Receipt
        | MessageKind::Forward
        | MessageKind::Copy
        | MessageKind::ImportedReply => {}
    }
    // A reply makes up for a reply that has not arrived, and a forward for a forward.
    let is_forward = *kind == MessageKind::Forward;
    if (is_forward || kind.is_reply()) && Index(&*rows).failed_forward(&thread).is_some() == is_forward {
        thread.undelivered_number = 0;
    }
    for other in other_customer_ids {
        if !thread.other_customer_ids.contains(other) {
            write(rows, &key::mention(other, thread_id), thread_id);
            thread.other_customer_ids.push(other.clone());
        }
    }
    let message = MessageRecord {
        number: *number,
        message_id: message_id.clone(),
        kind: *kind,
        agent_id: agent_id.clone(),
        added_at: at,
        sent_at: *sent_at,
        status: kind.is_outgoing().then_some(DeliveryStatus::Queued),
        reason: String::new(),
    };
    write_message(rows, &thread, &message);
    write(rows, &key::thread(thread_id), &thread);
    if !dedup_digest.is_empty() {
        write(rows, &key::dedup(dedup_digest), &(thread_id.clone(), *number));
        if agent_id.is_none() && !kind.is_outgoing() {
            write(rows, &key::dedup_of(thread_id, *number), dedup_digest);
        }
    }
    remember(rows, reference_digests, thread_id, *number);
    compare_logs(rows, thread_id);
}

fn write_message(rows: &mut dyn RowsMut, thread: &ThreadRecord, message: &MessageRecord) {
    let ThreadRecord { thread_id, inbox_id, .. } = thread;
    write(rows, &key::message(thread_id, message.number), message);
    let outgoing = key::outgoing(inbox_id, thread_id, message.number);
    match message.status {
        Some(DeliveryStatus::Queued | DeliveryStatus::Sending) => {
            write(rows, &outgoing, &(thread_id.clone(), message.number));
        }
        Some(_) => rows.remove(&outgoing),
        None => {}
    }
}

/// Within a thread a reference keeps naming the message that it is the id of, however many replies quote it.
fn remember(rows: &mut dyn RowsMut, digests: &[String], thread_id: &ThreadId, number: u64) {
    for digest in digests {
        if Index(&*rows).referenced(digest).is_none_or(|(known, _)| known != *thread_id) {
            write(rows, &key::reference(digest), &(thread_id.clone(), number));
        }
    }
}

/// Dedup digests stay, so that a mailbox that is read again does not bring the thread back.
fn erased(rows: &mut dyn RowsMut, thread_id: &ThreadId) {
    let index = Index(&*rows);
    let Some(thread) = index.thread(thread_id) else { return };
    let ThreadRecord { company_id, inbox_id, customer_id, .. } = &thread;
    let mut keys = vec![
        key::customer_thread(customer_id, thread_id),
        key::thread_age(company_id, thread.last_at.0, thread_id),
    ];
    if index.latest_thread(inbox_id, customer_id).is_some_and(|it| it.thread_id == *thread_id) {
        keys.push(key::latest_thread(inbox_id, customer_id));
    }
    keys.extend(thread.other_customer_ids.iter().map(|other| key::mention(other, thread_id)));
    keys.extend((1..=thread.last_number).map(|number| key::outgoing(inbox_id, thread_id, number)));
    keys.extend(index.unread_replies(thread_id).iter().map(|it| key::unread_reply(thread_id, it.number)));
    let mut case = index.case_of(&thread);
    while let Some(CaseRecord { token_digest, previous_case_number, .. }) = case {
        keys.push(key::case_token(&token_digest));
        case = index.case(company_id, previous_case_number);
    }
    keys.iter().for_each(|key| rows.remove(key));
    write(rows, &key::unpurged(thread_id), thread_id);
    write(rows, &key::thread(thread_id), &ThreadRecord { erased: true, ..thread.clone() });
    merges::erased(rows, thread_id);
    relist(rows, thread_id);
    relist_blocked(rows, customer_id);
    compare_logs(rows, thread_id);
}
