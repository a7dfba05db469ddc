//! A fact as a row of a temporary file.

use trunkline_model::facts::{Delivered, Outcome, Recorded};
use trunkline_model::kernel::Saved;
use trunkline_model::vocabulary::{Cell, Epoch, Position};
use trunkline_proto::convert::WireFact;

use crate::history::{LocatedFact, RecordLocation};

/// A record with one fact, and without its lane and epoch.
pub(crate) struct StoredFact<F>(pub (Cell, Delivered<F>));

impl<F: Clone> StoredFact<F> {
    pub fn of(seen: LocatedFact<'_, F>) -> Self {
        let mut event = Recorded { meta: seen.meta.clone(), fact: seen.fact.clone() };
        // No check reads it, and it is a fifth of a fact.
        event.meta.traceparent = String::new();
        let outcome = Outcome { epoch: Epoch(0), consumed: Vec::new(), facts: vec![event] };
        Self((seen.place.cell, Delivered { position: seen.place.position, lane: String::new(), outcome }))
    }
}

impl<F: WireFact> Saved for StoredFact<F> {
    fn save(&self, out: &mut Vec<u8>) {
        let (cell, record) = &self.0;
        let bytes = F::encode_outcome(&record.outcome);
        (*cell, record.position, bytes.len() as u64).save(out);
        out.extend_from_slice(&bytes);
    }

    fn restore(input: &mut &[u8]) -> Option<Self> {
        let (cell, position, len) = <(Cell, Position, u64)>::restore(input)?;
        let outcome = F::decode_outcome(input.split_off(..usize::try_from(len).ok()?)?).ok()?;
        Some(Self((cell, Delivered { position, lane: String::new(), outcome })))
    }
}

trunkline_model::saved_records! {
    RecordLocation { log, cell, position }
}
