//! Queues that a person has paused or drained, with author, reason and time. A paused queue takes contacts in
//! and offers none. A drained queue serves the contacts that wait there and takes no more in.
//!
//! The plans of waiting contacts go on in both cases. A contact in a paused queue grows older, needs less,
//! and goes to another queue when its plan says so. An offer that rings when its queue is paused goes on to
//! its end.

use crate::command::{OrderRefused, SupervisorCommand};
use crate::engine::Router;
use trunkline_model::facts::{QueueMode, RoutingFact};
use trunkline_model::vocabulary::QueueId;

impl Router {
    /// Whether a queue is in this mode.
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
