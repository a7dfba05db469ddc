//! Detects a presence that keeps changing. A faulty desktop can switch every few seconds for hours without being
//! noticed.

use crate::{CHANGE_COUNT_MAX, STEADY_AFTER};
use trunkline_model::vocabulary::Timestamp;

/// The agent's own recent presence changes.
///
/// Invariant: at most [`CHANGE_COUNT_MAX`] + 1 instants, in order, all within [`STEADY_AFTER`] of the last.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Steadiness {
    pub changed_at: Vec<Timestamp>,
    /// Whether the flapping has been reported.
    pub told: bool,
}

impl Steadiness {
    /// Records a change. Returns the number of changes and the time of the first, if there are too many and this has not been
    /// reported since the agent was last steady.
    pub(super) fn note(&mut self, at: Timestamp) -> Option<(u32, Timestamp)> {
        if self.changed_at.last().is_some_and(|last| at.since(*last) >= STEADY_AFTER) {
            self.told = false;
        }
        self.changed_at.retain(|changed_at| at.since(*changed_at) < STEADY_AFTER);
        if self.changed_at.len() > CHANGE_COUNT_MAX {
            self.changed_at.remove(0);
        }
        self.changed_at.push(at);
        if self.told || self.changed_at.len() <= CHANGE_COUNT_MAX {
            return None;
        }
        self.told = true;
        Some((self.changed_at.len() as u32, self.changed_at[0]))
    }
}
