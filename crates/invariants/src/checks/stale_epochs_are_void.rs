//! A stale epoch has no effect: within a lane, no record of a lower epoch counts after one of a higher epoch.
//!
//! Otherwise a replaced owner goes on deciding.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};

use super::{Invariant, Violation};
use crate::verifier::{Check, RecordHead};

pub const INVARIANT: Invariant = Invariant {
    name: "stale_epochs_are_void",
    promise: "within a lane no record of a lower epoch counts after a higher one",
    start: |_| Box::<Epochs>::default(),
};

#[derive(Default)]
struct Epochs {
    highest: BTreeMap<(LogName, Cell, String), Epoch>,
    positions: BTreeMap<(LogName, Cell), Position>,
}

impl Check for Epochs {
    /// A record of an epoch lower than one before it in its lane, or a position that goes back.
    fn record(&mut self, head: &RecordHead<'_>, found: &mut Vec<Violation>) {
        let RecordHead { place, lane, epoch, .. } = *head;
        let highest = self.highest.entry((place.log, place.cell, lane.to_owned())).or_insert(epoch);
        if epoch < *highest {
            let message = format!("epoch {epoch} counts after epoch {highest}");
            found.push(Violation::at(INVARIANT.name, place, lane, message));
        }
        *highest = epoch.max(*highest);
        if self
            .positions
            .insert((place.log, place.cell), place.position)
            .is_some_and(|before| before >= place.position)
        {
            found.push(Violation::at(INVARIANT.name, place, lane, "the position did not rise"));
        }
    }
}
