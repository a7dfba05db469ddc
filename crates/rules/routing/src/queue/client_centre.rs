//! Calls that go to the client's own contact centre instead of joining their queue.
//!
//! The router decides once, when a call comes to its first queue. A call that the centre does not answer comes back as a second
//! visit, so it waits and is not sent again.

use crate::choose::selection::chance;
use crate::engine::Router;
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::facts::{FlowOutReason, WayOut};
use trunkline_model::vocabulary::{ContactId, Destination, Millis, OutsideNumber, QueueId};

impl Router {
    /// The exit of a new call that the client's centre takes.
    pub(crate) fn client_centre_exit(&self, contact_id: &ContactId, queue_id: &QueueId) -> Option<WayOut> {
        let centre = self.directory.queue(queue_id, self.now)?.client_centre.as_deref()?;
        let zone = self.directory.operator(self.now).map_or("UTC", |it| it.time_zone.as_str());
        let instant = jiff::Timestamp::from_millisecond(self.now.0).ok()?;
        let today = time_zone(zone).ok()?.to_datetime(instant).date().to_string();
        // The lot follows from the id, so that every owner of the partition draws the same.
        let draw = u32::try_from(chance(contact_id.as_str()).rem_euclid(10_000)).unwrap_or_default();
        if !centre.takes(&today, draw, self.wait_at_entry(queue_id)) {
            return None;
        }
        let to = centre.number.clone().map_or_else(Destination::end, |number| {
            let (trunk_id, otherwise) = (centre.trunk_id.clone(), Destination::Queue(queue_id.clone()));
            Destination::Number(Box::new(OutsideNumber {
                number,
                trunk_id,
                ring_ms: centre.ring_ms,
                otherwise,
            }))
        });
        Some(WayOut { reason: FlowOutReason::ClientCentre, to })
    }

    /// The median wait of a call that joins now: endless while no agent serves the queue, and the longest present wait while
    /// there is no estimate.
    fn wait_at_entry(&self, queue_id: &QueueId) -> Millis {
        let lines = self.book.lines();
        let ahead = self.book.waiting_in(queue_id).saturating_sub(lines.offered_count(queue_id));
        // Before the router has caught up, it does not know which agents are there.
        if !self.decides() || self.pools.available_in(queue_id) > ahead {
            return Millis::ZERO;
        }
        if self.pools.missing_in(queue_id).is_some() {
            return Millis(i64::MAX);
        }
        let estimate = self.expected_at(queue_id, ahead + 1).map(|it| it.p50_ms);
        estimate
            .or_else(|| lines.longest_since(queue_id).map(|since| self.now.since(since)))
            .unwrap_or_default()
    }
}
