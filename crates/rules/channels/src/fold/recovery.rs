//! The rows that only the journal and recoveries need.

use trunkline_model::facts::{DeliveryStatus, HELD_REASON, MessageKind, Meta, ThreadFact};

use crate::index::Index;
use crate::recovery::OptOut;
use crate::rows::{RowsMut, key, write};

/// Every fact passes here, so no command can record an opt-out that the journal does not get.
pub(super) fn note_for_recovery(rows: &mut dyn RowsMut, meta: &Meta, fact: &ThreadFact) {
    let at = meta.occurred_at;
    match fact {
        ThreadFact::OptOutChanged { customer_id, company_id, inbox_id, opted_out: true } => {
            let key = key::unjournaled(customer_id, meta.sequence);
            let (company_id, inbox_id, customer_id) =
                (company_id.clone(), inbox_id.clone(), customer_id.clone());
            write(rows, &key, &(key.clone(), OptOut { company_id, inbox_id, customer_id, recorded_at: at }));
        }
        ThreadFact::OptOutChanged { customer_id, inbox_id, opted_out: false, .. } => {
            write(rows, &key::opt_in(inbox_id, customer_id), &at);
        }
        // An inbox's own receipt has no dedup digest.
        ThreadFact::MessageAdded { thread_id, number, kind: MessageKind::Receipt, dedup_digest, .. }
            if !dedup_digest.is_empty() =>
        {
            write(rows, &key::notice(thread_id, *number), &at);
        }
        ThreadFact::MessageStatusChanged { thread_id, number, status, reason, .. } => {
            let index = Index(&*rows);
            let Some((thread, message)) = index.thread(thread_id).zip(index.message(thread_id, *number))
            else {
                return;
            };
            let held = key::held(&thread.inbox_id, message.added_at.0, thread_id, *number);
            if reason == HELD_REASON {
                write(rows, &held, &message.added_at);
            } else if message.reason == HELD_REASON {
                rows.remove(&held);
                write(rows, &key::notice(thread_id, *number), &at);
            }
            if *status == DeliveryStatus::Sending {
                write(rows, &key::last_sending(&thread.inbox_id), &at);
            }
        }
        _ => {}
    }
}
