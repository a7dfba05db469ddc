//! STOP and START. Each is recorded for the customer and under the [id of the address](crate::address::opt_out_id), which no erasure
//! removes. A returning person is a new customer, who takes the state of the address with the first message.

use trunkline_model::facts::ThreadFact;
use trunkline_model::vocabulary::{CustomerId, InboxId, ThreadId, Timestamp};

use super::Decision;
use crate::index::Index;
use crate::records::ThreadRecord;
use crate::recovery::OptOut;
use crate::rows::{Order, below, between, end_of, key, read, write};

impl Index<'_> {
    /// Whether the latest STOP or START under any of a person's ids is a STOP.
    pub fn last_sent_stop<'a>(
        self,
        inbox_id: &InboxId,
        ids: impl IntoIterator<Item = &'a CustomerId>,
    ) -> bool {
        let last = |id: &CustomerId| {
            let stop = read::<Timestamp>(self.0, &key::opt_out(inbox_id, id)).map(|at| (at, true));
            stop.or_else(|| read::<Timestamp>(self.0, &key::opt_in(inbox_id, id)).map(|at| (at, false)))
        };
        ids.into_iter().filter_map(last).max().is_some_and(|(_, stop)| stop)
    }

    /// When a customer opted out; `None` unless that holds.
    pub fn opted_out_at(self, inbox_id: &InboxId, customer_id: &CustomerId) -> Option<Timestamp> {
        read(self.0, &key::opt_out(inbox_id, customer_id))
    }

    /// The threads, also erased ones, after that of [`Decision::opt_outs_checked`]. Empty while no customer has opted out.
    pub fn threads_to_check(self, count_max: usize) -> Vec<ThreadRecord> {
        if below::<Timestamp>(self.0, "optout/", Order::Ascending, 1).is_empty() {
            return Vec::new();
        }
        let last: Option<ThreadId> = read(self.0, key::OPT_OUTS_CHECKED);
        // A space sorts before every character of an id.
        let from = last.map_or_else(|| "thread/".to_owned(), |it| key::thread(&it) + " ");
        between(self.0, &from, &end_of("thread/"), Order::Ascending, count_max)
    }
}

impl Decision<'_> {
    /// Records a STOP (`true`) or a START of a thread's customer. Without either, the customer takes the state of the address.
    /// `address_ids` are those of the [address's forms](crate::address::forms).
    pub fn update_opt_out(
        &mut self,
        thread: &ThreadRecord,
        keyword: Option<bool>,
        address_ids: &[CustomerId],
    ) {
        let ThreadRecord { company_id, inbox_id, customer_id, .. } = thread;
        let index = self.index();
        let opted_out = keyword
            .unwrap_or_else(|| index.last_sent_stop(inbox_id, address_ids.iter().chain([customer_id])));
        if keyword.is_none() && opted_out == index.opted_out(inbox_id, customer_id) {
            return;
        }
        for id in address_ids.first().filter(|_| keyword.is_some()).into_iter().chain([customer_id]) {
            self.record_thread(ThreadFact::OptOutChanged {
                customer_id: id.clone(),
                company_id: company_id.clone(),
                inbox_id: inbox_id.clone(),
                opted_out,
            });
        }
    }

    /// Records an opt-out of the journal or of an earlier release under each id of its person that lacks it: its own, and `other_ids`.
    /// A later START under any of them wins.
    pub fn complete_opt_out(&mut self, opt_out: &OptOut, other_ids: &[CustomerId]) {
        let ids = || other_ids.iter().chain([&opt_out.customer_id]);
        let started = |id: &CustomerId| {
            let at: Option<Timestamp> = read(&*self.rows, &key::opt_in(&opt_out.inbox_id, id));
            at.is_some_and(|at| at > opt_out.recorded_at)
        };
        if !ids().any(started) {
            for id in ids() {
                self.restore_opt_out(OptOut { customer_id: id.clone(), ..opt_out.clone() });
            }
        }
    }

    /// Notes that the opt-outs of the threads up to this one are recorded under their addresses. This is no fact.
    pub fn opt_outs_checked(&mut self, thread_id: &ThreadId) {
        write(&mut *self.rows, key::OPT_OUTS_CHECKED, thread_id);
    }
}
