//! What the threads log says about the notices of campaigns.

use trunkline_model::facts::{DeliveryStatus, HELD_REASON, Recorded, ThreadFact};
use trunkline_model::kernel::rows::{Order, RowsMut, below, read, write};
use trunkline_model::vocabulary::{AttemptId, Timestamp};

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
        }
    };
    match fact {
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
        // No other fact is about a notice.
        _ => {}
    }
}

trunkline_model::saved_records! {
    NoticeDelivery { status, reason, changed_at }
}
