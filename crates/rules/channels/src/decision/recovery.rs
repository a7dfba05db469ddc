//! After a recovery that lost records: holds queued notices back, and records again the opt-outs that only the journal has.

use trunkline_model::facts::{DeliveryStatus, HELD_REASON, OPTED_OUT_REASON, ThreadFact};
use trunkline_model::vocabulary::{InboxId, ThreadId, Timestamp};

use super::Decision;
use crate::index::Index;
use crate::recovery::OptOut;
use crate::rows::{Order, below, key, read};

impl Index<'_> {
    /// Opt-outs that the journal does not have yet, with the keys of their rows.
    pub fn unjournaled(self, count_max: usize) -> Vec<(String, OptOut)> {
        below(self.0, "unjournaled/", Order::Ascending, count_max)
    }

    /// Whether the customer is neither opted out, nor has sent START since.
    pub fn lacks_opt_out(self, OptOut { inbox_id, customer_id, recorded_at, .. }: &OptOut) -> bool {
        let opted_in_at: Option<Timestamp> = read(self.0, &key::opt_in(inbox_id, customer_id));
        !self.opted_out(inbox_id, customer_id) && opted_in_at.is_none_or(|at| at <= *recorded_at)
    }

    /// Whether an inbox has handed a message to its provider at or after an instant.
    pub fn has_sent_since(self, inbox_id: &InboxId, since: Timestamp) -> bool {
        read::<Timestamp>(self.0, &key::last_sending(inbox_id)).is_some_and(|at| at >= since)
    }

    /// The unsent notices that were queued before an instant.
    pub fn notices_queued_before(self, before: Timestamp) -> Vec<(ThreadId, u64)> {
        let mut unsent: Vec<(ThreadId, u64)> = below(self.0, "outbox/", Order::Ascending, usize::MAX);
        unsent.retain(|(thread_id, number)| {
            read::<Timestamp>(self.0, &key::notice(thread_id, *number)).is_some_and(|at| at < before)
        });
        unsent
    }

    /// When the oldest notice that an inbox holds back was added.
    pub fn oldest_held_at(self, inbox_id: &InboxId) -> Option<Timestamp> {
        below(self.0, &key::held_notices(inbox_id), Order::Ascending, 1).pop()
    }
}

impl Decision<'_> {
    /// Takes a queued notice out of the outbox. One that was being sent stays, and becomes unconfirmed for good.
    pub fn hold_notice(&mut self, thread_id: &ThreadId, number: u64) {
        let queued =
            self.index().message(thread_id, number).and_then(|it| it.status) == Some(DeliveryStatus::Queued);
        if queued && let Ok(thread) = self.writable(thread_id) {
            self.set_status(&thread, number, DeliveryStatus::Unconfirmed, HELD_REASON.to_owned(), Vec::new());
        }
    }

    /// Queues the notice with this dedup digest again, if it is held back. It fails if its customer has opted out.
    pub fn release_notice(&mut self, dedup_digest: &str) {
        let Some((thread_id, number)) = self.index().duplicate(dedup_digest) else { return };
        let held = self.index().message(&thread_id, number).is_some_and(|it| it.reason == HELD_REASON);
        if held && let Ok(thread) = self.writable(&thread_id) {
            let (status, reason) = match self.index().opted_out(&thread.inbox_id, &thread.customer_id) {
                true => (DeliveryStatus::Failed, OPTED_OUT_REASON),
                false => (DeliveryStatus::Queued, ""),
            };
            self.set_status(&thread, number, status, reason.to_owned(), Vec::new());
        }
    }

    /// Removes the rows of [`Index::unjournaled`] that the journal has now. This is no fact: new rows have them written again.
    pub fn mark_journaled(&mut self, keys: &[String]) {
        keys.iter().for_each(|key| self.rows.remove(key));
    }

    /// Records an opt-out of the journal if the log lacks it, and fails what is queued for its customer.
    pub fn restore_opt_out(&mut self, opt_out: OptOut) {
        if !self.index().lacks_opt_out(&opt_out) {
            return;
        }
        let OptOut { company_id, inbox_id, customer_id, .. } = opt_out;
        for thread_id in self.index().customer_threads(&customer_id, usize::MAX) {
            let Some(thread) = self.index().thread(&thread_id).filter(|it| it.inbox_id == inbox_id) else {
                continue;
            };
            for message in self.index().messages(&thread_id, 0, usize::MAX) {
                if message.status == Some(DeliveryStatus::Queued) {
                    self.set_status(
                        &thread,
                        message.number,
                        DeliveryStatus::Failed,
                        OPTED_OUT_REASON.to_owned(),
                        Vec::new(),
                    );
                }
            }
        }
        self.record_thread(ThreadFact::OptOutChanged { customer_id, company_id, inbox_id, opted_out: true });
    }
}
