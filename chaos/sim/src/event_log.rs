//! The logs: each partition keeps all records in the order of their arrival, from any sender.
//!
//! The log does not fence writers. The readers decide which record counts, by the real rules
//! ([`trunkline_runtime_log::FenceState`]).

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{Cell, LogName, Position};

use crate::message::StoredRecord;

#[derive(Debug, Default)]
pub(crate) struct EventLog(BTreeMap<(LogName, Cell), Vec<StoredRecord>>);

impl EventLog {
    pub(crate) fn append(&mut self, cell: Cell, kept: StoredRecord) -> Position {
        let partition = self.0.entry((kept.outcome.log(), cell)).or_default();
        partition.push(kept);
        Position(partition.len() as u64 - 1)
    }

    pub(crate) fn records(&self, log: LogName, cell: Cell) -> &[StoredRecord] {
        self.0.get(&(log, cell)).map_or(&[], Vec::as_slice)
    }

    /// The records up to a position.
    pub(crate) fn read(&self, log: LogName, cell: Cell, through: Position) -> Vec<StoredRecord> {
        self.records(log, cell).iter().take(through.0 as usize + 1).cloned().collect()
    }
}
