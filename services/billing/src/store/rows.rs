//! The rows of the store: facts in their wire form, and states in their serial form, each with a version and a checksum.

use trunkline_model::facts::{Meta, Outcome, Recorded};
use trunkline_model::kernel::{Saved, restored, saved};
use trunkline_model::vocabulary::Epoch;
use trunkline_proto::convert::WireFact;
pub use trunkline_runtime_host::database::RowError;
use trunkline_runtime_host::database::Schema;

use super::LedgerSchema;

pub fn fact_row<F: WireFact + Clone>(recorded: &Recorded<F>) -> Vec<u8> {
    LedgerSchema::seal(&encode_fact(recorded))
}

/// The body of a fact's row. Of its meta only what folds read is kept.
pub fn encode_fact<F: WireFact + Clone>(recorded: &Recorded<F>) -> Vec<u8> {
    let meta = Meta {
        correlation_id: None,
        causation_id: None,
        traceparent: String::new(),
        ..recorded.meta.clone()
    };
    let facts = vec![Recorded { meta, fact: recorded.fact.clone() }];
    F::encode_outcome(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }).into()
}

pub fn fact_of<F: WireFact>(row: &[u8]) -> Result<Recorded<F>, RowError> {
    decode_fact(body_of(row)?)
}

pub fn body_of(row: &[u8]) -> Result<&[u8], RowError> {
    LedgerSchema::unseal(row)
}

pub fn decode_fact<F: WireFact>(body: &[u8]) -> Result<Recorded<F>, RowError> {
    F::decode_outcome(body)?.facts.pop().ok_or(RowError::Damaged)
}

pub fn state_row(state: &impl Saved) -> Vec<u8> {
    LedgerSchema::seal(&saved(state))
}

pub fn state_of<T: Saved>(row: &[u8]) -> Result<T, RowError> {
    restored(LedgerSchema::unseal(row)?).ok_or(RowError::State)
}
