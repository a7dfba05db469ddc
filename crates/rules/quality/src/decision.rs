//! The context of one command.

use sha2::{Digest as _, Sha256};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{LogFact as _, Meta, Recorded};
use trunkline_model::kernel::rows::{Rows, RowsMut};
use trunkline_model::vocabulary::{Cell, EventId, Timestamp};

use crate::fold::{fold_quality, last_sequence};

/// What a command reads, and the facts that it has recorded. They become one record of the log. After a rejection the owner
/// discards both the facts and the changed rows.
pub struct Decision<'a> {
    pub directory: &'a Directory,
    pub now: Timestamp,
    cell: Cell,
    rows: &'a mut dyn RowsMut,
    facts: Vec<Recorded<QualityFact>>,
}

impl<'a> Decision<'a> {
    pub fn new(rows: &'a mut dyn RowsMut, directory: &'a Directory, cell: Cell, now: Timestamp) -> Self {
        Self { directory, now, cell, rows, facts: Vec::new() }
    }

    /// The rows, with the facts that were recorded so far.
    pub fn rows(&self) -> &dyn Rows {
        &*self.rows
    }

    pub fn record(&mut self, fact: QualityFact) {
        let stream = fact.stream();
        let sequence = last_sequence(self.rows(), &stream) + 1;
        let name = digest(&["quality", &self.cell.to_string(), &stream, &sequence.to_string()]);
        let meta = Meta {
            event_id: EventId::from_name(&name).expect("hex digits are of the alphabet of ids"),
            cell: self.cell,
            stream,
            sequence,
            occurred_at: self.now,
            recorded_at: self.now,
            correlation_id: fact.contact().cloned(),
            causation_id: None,
            traceparent: String::new(),
        };
        let recorded = Recorded { meta, fact };
        fold_quality(&mut *self.rows, &recorded);
        self.facts.push(recorded);
    }

    pub fn into_facts(self) -> Vec<Recorded<QualityFact>> {
        self.facts
    }
}

/// 24 hex digits that are a function of `parts`, for ids and for the order of a sample.
pub(crate) fn digest(parts: &[&str]) -> String {
    Sha256::digest(parts.join("\n")).iter().take(12).map(|byte| format!("{byte:02x}")).collect()
}
