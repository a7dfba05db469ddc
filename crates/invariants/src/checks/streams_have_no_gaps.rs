//! The facts of a stream have the numbers from 1 without a gap, and each fact is there once.
//!
//! Otherwise an acknowledged fact was lost, or happened twice. The stream of an agent or a company that has moved goes on in another
//! cell, so a cell may skip the numbers that other cells have.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{Delivered, LogFact};
use trunkline_model::vocabulary::Cell;

use super::{Invariant, Violation};
use crate::history::{History, facts};

pub const INVARIANT: Invariant = Invariant {
    name: "streams_have_no_gaps",
    promise: "the facts of a stream are numbered without gap, and each is there once",
    check,
};

/// A number that is not the next of its stream, an event id that was there before.
pub fn check(history: &History) -> Vec<Violation> {
    let mut found = one(&history.directory);
    found.extend(one(&history.contacts));
    found.extend(one(&history.routing));
    found.extend(one(&history.agents));
    found.extend(one(&history.billing));
    found.extend(one(&history.reports));
    found.extend(one(&history.audit));
    found.extend(one(&history.threads));
    found
}

fn one<F: LogFact>(records: &[(Cell, Delivered<F>)]) -> Vec<Violation> {
    let mut last: BTreeMap<(Cell, &str), u64> = BTreeMap::new();
    let mut cells: BTreeMap<(&str, u64), Vec<Cell>> = BTreeMap::new();
    if records.iter().any(|(cell, _)| *cell != records[0].0) {
        for seen in facts(records) {
            cells.entry((seen.meta.stream.as_str(), seen.meta.sequence)).or_default().push(seen.place.cell);
        }
    }
    let (mut ids, mut imported) = (BTreeSet::new(), BTreeSet::new());
    let mut found = Vec::new();
    for seen in facts(records) {
        let stream = seen.meta.stream.as_str();
        let mut before = last.insert((seen.place.cell, stream), seen.meta.sequence).unwrap_or_default();
        // Agent-state does not know an agent's imported facts, and numbers its own from 1.
        if seen.meta.imported() {
            imported.insert(stream);
        } else if imported.remove(stream) && seen.meta.sequence == 1 {
            before = 0;
        }
        let elsewhere =
            |number| cells.get(&(stream, number)).is_some_and(|it| !it.contains(&seen.place.cell));
        if seen.meta.sequence <= before || !(before + 1..seen.meta.sequence).all(elsewhere) {
            let message = format!("sequence {} came after {before}", seen.meta.sequence);
            found.push(Violation::at(INVARIANT.name, seen.place, stream, message));
        }
        if !ids.insert(&seen.meta.event_id) {
            let message = format!("{} is there twice", seen.meta.event_id);
            found.push(Violation::at(INVARIANT.name, seen.place, stream, message));
        }
    }
    found
}
