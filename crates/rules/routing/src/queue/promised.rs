//! Cancels a callback when the caller already has one for the queue, or called again and was served.
//!
//! The contact of such a callback leaves its queue, and its media node ends it. If it is not in its queue at that
//! moment, it is turned away when it comes back.

use crate::engine::{Cause, Router};
use trunkline_model::facts::{FlowOutReason, WayOut};
use trunkline_model::vocabulary::{CapacityLimit, ContactId, Destination};

/// The exit of a contact whose callback is cancelled.
pub(crate) fn called_off() -> WayOut {
    WayOut { reason: FlowOutReason::CallbackPromised, to: Destination::end() }
}

impl Router {
    /// The other contact, if any, that is a pending callback to the caller of this waiting contact.
    pub(crate) fn promised_beside(&self, contact_id: &ContactId) -> Option<ContactId> {
        let waiting = self.book.waiting(contact_id)?;
        let promised = self.book.promises().of(&waiting.queue_id, waiting.caller_digest?)?;
        (promised != contact_id).then(|| promised.clone())
    }

    /// Removes a cancelled callback from its queue.
    pub(crate) fn call_off(&mut self, contact_id: &ContactId) {
        let Some(waiting) = self.book.waiting(contact_id) else { return };
        let (queue_id, visit, node_id) = (waiting.queue_id.clone(), waiting.visit, waiting.node_id.clone());
        let (live, cause) = (waiting.offers.clone(), Cause::of(&waiting.queued_by));
        live.iter().for_each(|offer_id| self.withdraw(offer_id, cause.clone()));
        let there = (CapacityLimit::Queue, self.book.waiting_in(&queue_id));
        self.turn_away(contact_id, &queue_id, visit, &node_id, (called_off(), there), cause);
    }
}
