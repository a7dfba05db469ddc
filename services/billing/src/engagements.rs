//! The agents' engagements in a cell, shared by its owner, which folds them, and by the answers about open work.

use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use trunkline_billing_rules::{Engagements, Work};
use trunkline_model::facts::{AgentFact, Outcome};

/// The fold of the agents log of a cell.
#[derive(Clone, Default)]
pub(crate) struct SharedEngagements(Arc<Mutex<Engagements>>);

impl SharedEngagements {
    pub fn new(engagements: Engagements) -> Self {
        Self(Arc::new(Mutex::new(engagements)))
    }

    /// Applies a record; returns the work that it ended.
    pub fn fold(&self, outcome: &Outcome<AgentFact>) -> Vec<Work> {
        self.lock().fold(outcome)
    }

    /// Locks the fold for one record or one response. Lock order: the view may be locked before it, never after.
    pub fn lock(&self) -> MutexGuard<'_, Engagements> {
        self.0.lock()
    }
}
