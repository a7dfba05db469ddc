//! The meter of a cell, shared by its owner, which folds the logs into it, and by the answers about open work.

use std::sync::Arc;

use parking_lot::{MappedMutexGuard, Mutex, MutexGuard};
use trunkline_billing_rules::{Meter, Work};
use trunkline_model::facts::{AgentFact, ContactFact, Outcome};
use trunkline_model::vocabulary::{ItemId, Timestamp};

/// The fold of the contacts log and the agents log of a cell.
#[derive(Clone, Default)]
pub(crate) struct SharedMeter(Arc<Mutex<MeterState>>);

#[derive(Default)]
struct MeterState {
    meter: Meter,
    /// The sessions that have ended, until the store has their items. A running invoice would fall without them.
    ended: Vec<Work>,
}

impl SharedMeter {
    pub fn new(meter: Meter) -> Self {
        Self(Arc::new(Mutex::new(MeterState { meter, ended: Vec::new() })))
    }

    /// Applies a record of the contacts log; returns the work that it finished.
    pub fn fold_contacts(&self, outcome: &Outcome<ContactFact>) -> Vec<Work> {
        self.fold(|meter| outcome.facts.iter().flat_map(|event| meter.fold_contact(event)).collect())
    }

    /// Applies a record of the agents log; returns the work that it finished.
    pub fn fold_agents(&self, outcome: &Outcome<AgentFact>) -> Vec<Work> {
        self.fold(|meter| meter.fold_agents(outcome))
    }

    fn fold(&self, fold: impl FnOnce(&mut Meter) -> Vec<Work>) -> Vec<Work> {
        let mut state = self.0.lock();
        let work = fold(&mut state.meter);
        state.ended.extend(work.iter().filter(|it| it.session_id.is_some() && it.measured.is_ok()).cloned());
        work
    }

    /// Forgets the ended sessions, except those that are still `awaited` in the store.
    pub fn forget_ended(&self, awaited: impl Fn(&ItemId) -> bool) {
        self.0.lock().ended.retain(|it| awaited(&it.item_id));
    }

    /// The sessions that the store may lack: the open ones up to `now`, and those that have just ended.
    pub fn sessions(&self, now: Timestamp) -> Vec<Work> {
        let state = self.0.lock();
        state.meter.sessions(now).chain(state.ended.iter().cloned()).collect()
    }

    /// Locks the fold for one record or one response. Lock order: the view may be locked before it, never after.
    pub fn lock(&self) -> MappedMutexGuard<'_, Meter> {
        MutexGuard::map(self.0.lock(), |it| &mut it.meter)
    }
}
