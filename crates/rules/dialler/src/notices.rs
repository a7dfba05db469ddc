//! What the threads log says about the notices of campaigns.

use trunkline_directory_rules::moves::fold_step;
use trunkline_model::facts::{AnyFact, DeliveryStatus, HELD_REASON, Recorded, ThreadFact};
use trunkline_model::kernel::rows::{Order, RowsMut, below, read, write};
use trunkline_model::vocabulary::{AttemptId, CustomerId, InboxId, LogName, ThreadId, Timestamp};

use crate::index::{Index, key};

/// How far a notice has come.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NoticeDelivery {
    pub status: DeliveryStatus,
    /// Why it has failed or waits again, as a code.
    pub reason: String,
    pub changed_at: Timestamp,
}

impl NoticeDelivery {
    /// Whether it is still at its inbox.
    pub(crate) fn waits(&self) -> bool {
        self.status < DeliveryStatus::Unconfirmed || self.reason == HELD_REASON
    }
}

/// The last STOP or START of a customer that has got a notice from the inbox.
pub(crate) struct NoticeOptOut {
    pub inbox_id: InboxId,
    pub customer_id: CustomerId,
    /// A notice to that customer, which names the number.
    pub attempt_id: AttemptId,
    pub opted_out: bool,
    pub changed_at: Timestamp,
}

impl Index<'_> {
    /// `None` for a call, and until the inbox has the notice.
    pub fn notice(self, attempt_id: &AttemptId) -> Option<NoticeDelivery> {
        read(self.0, &key::notice(attempt_id))
    }
}

pub fn fold_threads(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ThreadFact>) {
    let set = |rows: &mut dyn RowsMut, attempt_id: &AttemptId, status, reason: &str| {
        let delivery = NoticeDelivery { status, reason: reason.to_owned(), changed_at: meta.occurred_at };
        write(rows, &key::notice(attempt_id), &delivery);
        if status == DeliveryStatus::Failed {
            write(rows, &key::failed_notice(attempt_id), attempt_id);
            fact.company_id().inspect(|it| write(rows, &key::notice_company(attempt_id), *it));
        }
    };
    match fact {
        ThreadFact::ThreadOpened { thread_id, inbox_id, customer_id, .. } => {
            write(rows, &key::customer_thread(inbox_id, customer_id, thread_id.as_str()), thread_id);
        }
        ThreadFact::OptOutChanged { inbox_id, customer_id, opted_out, .. } => {
            let threads: Vec<ThreadId> = below(
                &*rows,
                &key::customer_thread(inbox_id, customer_id, ""),
                Order::Descending,
                usize::MAX,
            );
            let last_notice = |it| below(&*rows, &key::thread_notices(it), Order::Descending, 1).pop();
            if let Some(attempt_id) = threads.iter().find_map(last_notice) {
                let (key, opted_out, changed_at) =
                    (key::opt_out(inbox_id, customer_id), *opted_out, meta.occurred_at);
                let (inbox_id, customer_id) = (inbox_id.clone(), customer_id.clone());
                write(rows, &key, &NoticeOptOut { inbox_id, customer_id, attempt_id, opted_out, changed_at });
            }
        }
        ThreadFact::MessageAdded { thread_id, number, attempt_id: Some(attempt_id), .. } => {
            write(rows, &key::thread_notice(thread_id, *number), attempt_id);
            set(rows, attempt_id, DeliveryStatus::Queued, "");
        }
        ThreadFact::MessageStatusChanged { thread_id, number, status, reason, .. } => {
            if let Some(attempt_id) = read(&*rows, &key::thread_notice(thread_id, *number)) {
                set(rows, &attempt_id, *status, reason);
            }
        }
        // A notice that is being sent or is held back gets no status after an erasure.
        ThreadFact::ThreadErased { thread_id, .. } => {
            for attempt_id in below(&*rows, &key::thread_notices(thread_id), Order::Ascending, usize::MAX) {
                if Index(&*rows).notice(&attempt_id).is_some_and(|it| it.waits()) {
                    set(rows, &attempt_id, DeliveryStatus::Failed, "erased");
                }
            }
        }
        ThreadFact::MoveAdvanced { company_id, step, .. } => {
            fold_step(rows, LogName::Threads, company_id, step);
            for Recorded { meta, fact } in step.records.iter().flat_map(|it| &it.facts) {
                if let AnyFact::Threads(fact) = fact {
                    fold_threads(rows, &Recorded { meta: meta.clone(), fact: fact.clone() });
                }
            }
        }
        // No other fact is about a notice.
        _ => {}
    }
}

trunkline_model::saved_records! {
    NoticeDelivery { status, reason, changed_at }
    NoticeOptOut { inbox_id, customer_id, attempt_id, opted_out, changed_at }
}
