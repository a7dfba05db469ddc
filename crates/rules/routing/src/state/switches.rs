//! Queues that a supervisor has paused or drained.

use std::collections::BTreeMap;
use trunkline_model::facts::QueueMode;
use trunkline_model::vocabulary::{QueueId, Timestamp};

/// A person's decision to pause or drain a queue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Switch {
    pub mode: QueueMode,
    pub author: String,
    pub reason: String,
    pub since: Timestamp,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Switches(BTreeMap<QueueId, Switch>);

impl Switches {
    /// The decision about a queue; `None` while the queue is open.
    pub(crate) fn get(&self, queue_id: &QueueId) -> Option<&Switch> {
        self.0.get(queue_id)
    }

    pub(crate) fn set(&mut self, queue_id: &QueueId, switch: Switch) {
        match switch.mode {
            QueueMode::Open => drop(self.0.remove(queue_id)),
            QueueMode::Paused | QueueMode::Drained => drop(self.0.insert(queue_id.clone(), switch)),
        }
    }
}

trunkline_model::saved_records! {
    Switch { mode, author, reason, since }
    Switches { 0 }
}
