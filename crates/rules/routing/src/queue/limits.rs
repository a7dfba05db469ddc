//! Queue admission, and the limits on waiting contacts.
//!
//! There are three limits: of the queue, of its company over all the company's queues, and of the cell. The
//! definition in force now counts. A queue and a company have no limit unless their definition sets one. The
//! cell always has one, M, because the memory of its owner is limited.
//!
//! A full cell still takes in contacts of a company that has less than an even part of it: fewer waiting
//! contacts than M divided by the number of companies with waiting contacts. So a company that floods the
//! cell fills M and keeps no other company out. When all of n companies flood the cell, about M (1 + 1/2 + …
//! + 1/n) contacts wait.
//!
//! A contact that is moved from another queue has its place reserved once the command is sent to its media node (`moving.rs`).
//!
//! A contact whose caller was promised a callback has its place already, and so has a digital contact that comes back. The router
//! takes them in even when their queue or company has no room, or the queue is drained.
//!
//! Turning a contact away costs two facts and a timer, however many contacts wait. It leaves nothing behind
//! in memory (`state/left.rs`).

use crate::engine::Router;
use trunkline_model::facts::{FlowOutReason, QueueMode, WayOut};
use trunkline_model::vocabulary::{
    CELL_WAITING_COUNT_MAX, CapacityLimit, Clause, CompanyId, Destination, ExitCause, QueueId, QueuePlan,
};

impl Router {
    /// Why a queue does not admit a contact and where the contact goes instead, with the limit that is reached and its waiting
    /// count. `None` if the queue admits the contact.
    pub(crate) fn kept_out(
        &mut self,
        keeps_place: bool,
        company_id: &CompanyId,
        queue_id: &QueueId,
        required: &[Clause],
        plan: &QueuePlan,
    ) -> Option<(WayOut, (CapacityLimit, u32))> {
        if let Some(full) = self.full(keeps_place, company_id, queue_id) {
            let drained = self.switched(queue_id, QueueMode::Drained);
            let reason = if drained { FlowOutReason::QueueDrained } else { FlowOutReason::QueueFull };
            let to = plan.exit(ExitCause::QueueFull).cloned().unwrap_or(Destination::end());
            return Some((WayOut { reason, to }, full));
        }
        let way_out = self.unserved_at_entry(company_id, required, plan)?;
        Some((way_out, (CapacityLimit::Queue, self.book.waiting_in(queue_id))))
    }

    /// The limit that keeps a contact out, and its waiting count; `None` if the contact is admitted. A drained queue counts as
    /// full.
    fn full(
        &mut self,
        keeps_place: bool,
        company_id: &CompanyId,
        queue_id: &QueueId,
    ) -> Option<(CapacityLimit, u32)> {
        let reached = |bound: u32, waiting: u32| !keeps_place && bound > 0 && waiting >= bound;
        let of_queue = self.directory.queue(queue_id, self.now).map_or(0, |queue| queue.waiting_count_max);
        let there = self.book.waiting_in(queue_id) + self.underway.count(queue_id);
        if reached(of_queue, there) || (!keeps_place && self.switched(queue_id, QueueMode::Drained)) {
            return Some((CapacityLimit::Queue, there));
        }
        let of_company = self.pools.shares.of_company(company_id).waiting_count_max;
        let said = self.directory.operator(self.now).map_or(0, |operator| operator.waiting_count_max);
        let of_cell = if said == 0 { CELL_WAITING_COUNT_MAX } else { said };
        let all = u32::try_from(self.book.waiting_count()).unwrap_or(u32::MAX);
        if of_company == 0 && all < of_cell {
            return None;
        }
        let waiting = self.book.waiting_by_company();
        let ours = waiting.get(company_id).copied().unwrap_or(0);
        if reached(of_company, ours) {
            return Some((CapacityLimit::Company, ours));
        }
        let part_taken = u64::from(ours) * waiting.len() as u64 >= u64::from(of_cell);
        (all >= of_cell && part_taken).then_some((CapacityLimit::Cell, all))
    }

    /// Whether a queue admits one more contact. A contact from another queue of the same company already counts towards the
    /// company's and the cell's limits.
    pub(crate) fn has_room(&self, queue_id: &QueueId) -> bool {
        let bound = self.directory.queue(queue_id, self.now).map_or(0, |queue| queue.waiting_count_max);
        let there = self.book.waiting_in(queue_id) + self.underway.count(queue_id);
        !self.switched(queue_id, QueueMode::Drained) && (bound == 0 || there < bound)
    }

    /// The queue that would hang up on a contact if the contact were sent to `to` now, because the queue is
    /// full or drained and has no exit for that.
    pub(crate) fn without_room<'a>(&'a self, to: &'a Destination) -> Option<&'a QueueId> {
        let queue_id = match to {
            Destination::Queue(queue_id) => queue_id,
            Destination::Flow(flow_id) => &self.directory.flow(flow_id, self.now)?.queue_id,
            _ => return None,
        };
        let leads_on = self
            .directory
            .queue(queue_id, self.now)
            .is_some_and(|it| it.plan.exit(ExitCause::QueueFull).is_some());
        (!leads_on && !self.has_room(queue_id)).then_some(queue_id)
    }
}
