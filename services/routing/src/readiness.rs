//! Combines the readiness of all cells of this process into one component.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::health::Component;
use trunkline_runtime_host::owner::IdleReason;

/// The readiness of all cells. A cell that is not ready determines the result; failing that, one that stands by. Cheap to clone;
/// clones share their state.
#[derive(Clone)]
pub(crate) struct Readiness(Arc<ReadinessInner>);

struct ReadinessInner {
    component: Component,
    cells: Mutex<BTreeMap<Cell, State>>,
}

enum State {
    /// The cell is not served here and could not be; holds the reason.
    NotReady(String),
    /// The cell is not served here but could be at any moment; holds the reason.
    StandsBy(String),
    Owned,
    /// The cell is left to other processes.
    Unassigned,
}

impl Readiness {
    pub(crate) fn new(component: Component) -> Self {
        Self(Arc::new(ReadinessInner { component, cells: Mutex::default() }))
    }

    /// The cell is owned here and its router makes decisions.
    pub(crate) fn owned(&self, cell: Cell) {
        self.say(cell, State::Owned);
    }

    pub(crate) fn unassigned(&self, cell: Cell) {
        self.say(cell, State::Unassigned);
    }

    /// The cell is not owned here, or its router makes no decisions yet.
    pub(crate) fn not_ready(&self, cell: Cell, reason: String) {
        self.say(cell, State::NotReady(reason));
    }

    /// The cell is not owned here.
    pub(crate) fn idle(&self, cell: Cell, idle: IdleReason) {
        match idle {
            IdleReason::NotReady(reason) => self.not_ready(cell, reason),
            IdleReason::OwnedElsewhere { .. } => {
                self.say(cell, State::StandsBy(format!("stands by: {idle}")))
            }
        }
    }

    fn say(&self, cell: Cell, state: State) {
        // Held while the component is updated, so that concurrent reports of two cells end with the later one.
        let mut cells = self.0.cells.lock();
        cells.insert(cell, state);
        let mut reasons = cells.values().filter_map(|state| match state {
            State::NotReady(reason) => Some(reason),
            State::StandsBy(_) | State::Owned | State::Unassigned => None,
        });
        let mut remarks = cells.values().filter_map(|state| match state {
            State::StandsBy(remark) => Some(remark),
            State::NotReady(_) | State::Owned | State::Unassigned => None,
        });
        match (reasons.next(), remarks.next()) {
            (Some(reason), _) => self.0.component.not_ready(reason),
            (None, Some(remark)) => self.0.component.ready_with(remark),
            (None, None) => self.0.component.ready(),
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_runtime::health::Health;

    use super::*;

    #[test]
    fn one_cell_that_is_not_ready_speaks_for_all_and_then_one_that_stands_by() {
        let health = Health::new();
        let readiness = Readiness::new(health.component("routing"));
        readiness.not_ready(Cell(1), "starting".to_owned());
        let elsewhere = || IdleReason::OwnedElsewhere { resource: "routing/1".to_owned(), owner: None };
        readiness.owned(Cell(0));
        assert!(!health.ready(), "the other has not spoken");
        readiness.not_ready(Cell(1), "folds the logs of routing/1".to_owned());
        readiness.owned(Cell(0));
        assert_eq!(health.reasons()[0].1, "folds the logs of routing/1", "not overwritten");
        readiness.idle(Cell(1), elsewhere());
        assert!(health.ready());
        assert_eq!(health.remarks()[0].1, "stands by: another node has routing/1");
        readiness.owned(Cell(1));
        assert!(health.ready() && health.remarks().is_empty());
    }
}
