//! Queues that a supervisor has paused or drained, with author, reason and time. A paused queue admits contacts and offers none.
//! A drained queue serves its waiting contacts and admits no more.
//!
//! The plans of waiting contacts continue in both cases. In a paused queue a contact still ages, relaxes its requirements and
//! overflows as its plan says. An offer that is ringing when its queue is paused runs to its end.

use crate::command::{OrderRefused, SupervisorCommand};
use crate::engine::Router;
use trunkline_model::facts::{QueueMode, RoutingFact};
use trunkline_model::vocabulary::QueueId;

impl Router {
    pub(crate) fn switched(&self, queue_id: &QueueId, mode: QueueMode) -> bool {
        self.book.switch(queue_id).map_or(QueueMode::Open, |switch| switch.mode) == mode
    }

    /// Pauses, drains or opens a queue. A queue that is in the mode already keeps the author of the earlier
    /// decision.
    pub(crate) fn switch(
        &self,
        queue_id: &QueueId,
        mode: QueueMode,
        order: &SupervisorCommand,
    ) -> Result<Vec<RoutingFact>, OrderRefused> {
        let queue = self.directory.queue(queue_id, self.now);
        let queue = queue.ok_or_else(|| OrderRefused::UnknownQueue(queue_id.clone()))?;
        self.decides_for(&queue.company_id)?;
        if self.switched(queue_id, mode) {
            return Ok(Vec::new());
        }
        Ok(vec![RoutingFact::QueueSwitched {
            queue_id: queue_id.clone(),
            company_id: queue.company_id.clone(),
            mode,
            author: order.author.clone(),
            reason: order.reason.clone(),
        }])
    }
}
