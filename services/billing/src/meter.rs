//! The meter of a cell, shared by its owner, which folds the logs into it, and by the answers about open work.

use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use trunkline_billing_rules::{Meter, Work};
use trunkline_model::facts::{AgentFact, ContactFact, Outcome};

/// The fold of the contacts log and the agents log of a cell.
#[derive(Clone, Default)]
pub(crate) struct SharedMeter(Arc<Mutex<Meter>>);

impl SharedMeter {
    pub fn new(meter: Meter) -> Self {
        Self(Arc::new(Mutex::new(meter)))
    }

    /// Applies a record of the contacts log; returns the work that it finished.
    pub fn fold_contacts(&self, outcome: &Outcome<ContactFact>) -> Vec<Work> {
        let mut meter = self.lock();
        outcome.facts.iter().flat_map(|event| meter.fold_contact(event)).collect()
    }

    /// Applies a record of the agents log; returns the work that it finished.
    pub fn fold_agents(&self, outcome: &Outcome<AgentFact>) -> Vec<Work> {
        self.lock().fold_agents(outcome)
    }

    /// Locks the fold for one record or one response. Lock order: the view may be locked before it, never after.
    pub fn lock(&self) -> MutexGuard<'_, Meter> {
        self.0.lock()
    }
}
