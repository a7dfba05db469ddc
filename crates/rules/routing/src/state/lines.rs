//! How many contacts wait in each queue, since when, and how many of them are being offered. The numbers are
//! kept up to date, so that no contact has to be counted when a client asks.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{QueueId, Timestamp};

#[derive(Debug, Clone, Default)]
pub(crate) struct QueueLines(BTreeMap<QueueId, QueueLine>);

#[derive(Debug, Clone, Default)]
struct QueueLine {
    /// How many contacts have waited since each instant.
    since: BTreeMap<Timestamp, u32>,
    offered_count: u32,
}

impl QueueLines {
    /// A contact waits in a queue from now on; its wait counts from `since`.
    pub(crate) fn came(&mut self, queue_id: &QueueId, since: Timestamp) {
        *self.0.entry(queue_id.clone()).or_default().since.entry(since).or_default() += 1;
    }

    /// A contact whose wait counted from `since` has left the queue.
    pub(crate) fn left(&mut self, queue_id: &QueueId, since: Timestamp) {
        let Some(line) = self.0.get_mut(queue_id) else { return };
        if let Some(count) = line.since.get_mut(&since) {
            *count -= 1;
            if *count == 0 {
                line.since.remove(&since);
            }
        }
        if line.since.is_empty() {
            self.0.remove(queue_id);
        }
    }

    /// A waiting contact begins to be offered, or ceases to be.
    pub(crate) fn offered(&mut self, queue_id: &QueueId, offered: bool) {
        if let Some(line) = self.0.get_mut(queue_id) {
            let count = line.offered_count;
            line.offered_count = if offered { count + 1 } else { count.saturating_sub(1) };
        }
    }

    pub(crate) fn offered_count(&self, queue_id: &QueueId) -> u32 {
        self.0.get(queue_id).map_or(0, |line| line.offered_count)
    }

    pub(crate) fn longest_since(&self, queue_id: &QueueId) -> Option<Timestamp> {
        self.0.get(queue_id)?.since.first_key_value().map(|(since, _)| *since)
    }

    pub(crate) fn queue_ids(&self) -> impl Iterator<Item = &QueueId> {
        self.0.keys()
    }
}

trunkline_model::saved_records! {
    QueueLines { 0 }
    QueueLine { since, offered_count }
}
