//! The rows of the store: facts in their wire form, and states in their serial form, each with a version and a checksum.

use trunkline_model::facts::{Meta, Outcome, Recorded};
use trunkline_model::kernel::{Saved, restored, saved};
use trunkline_model::vocabulary::Epoch;
use trunkline_proto::convert::{DecodeError, WireFact};

use super::{VERSION, VERSION_READ_MIN};

/// Version and checksum in front of every row, in bytes.
const HEADER_LEN: usize = 5;

/// Why a row cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum RowError {
    /// Written by another version of this program.
    #[error("row of version {0}, this program reads {VERSION}")]
    Version(u8),
    /// Too short, or its checksum is another.
    #[error("row is damaged")]
    Damaged,
    /// Not the fact that it should be.
    #[error("row is no such fact")]
    Fact(#[from] DecodeError),
    /// Not the state that it should be.
    #[error("row is no such state")]
    State,
}

fn seal(body: &[u8]) -> Vec<u8> {
    let mut row = Vec::with_capacity(HEADER_LEN + body.len());
    row.push(VERSION);
    row.extend_from_slice(&crc32c::crc32c(body).to_le_bytes());
    row.extend_from_slice(body);
    row
}

fn unseal(row: &[u8]) -> Result<&[u8], RowError> {
    let (header, body) = row.split_at_checked(HEADER_LEN).ok_or(RowError::Damaged)?;
    let (version, checksum) = header.split_first().ok_or(RowError::Damaged)?;
    if !(VERSION_READ_MIN..=VERSION).contains(version) {
        return Err(RowError::Version(*version));
    }
    if checksum != crc32c::crc32c(body).to_le_bytes() {
        return Err(RowError::Damaged);
    }
    Ok(body)
}

/// A fact as a row. Of its meta only what folds read is kept.
pub fn fact_row<F: WireFact + Clone>(recorded: &Recorded<F>) -> Vec<u8> {
    let meta = Meta {
        correlation_id: None,
        causation_id: None,
        traceparent: String::new(),
        ..recorded.meta.clone()
    };
    let facts = vec![Recorded { meta, fact: recorded.fact.clone() }];
    seal(&F::encode_outcome(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }))
}

/// The fact of a row.
pub fn fact_of<F: WireFact>(row: &[u8]) -> Result<Recorded<F>, RowError> {
    F::decode_outcome(unseal(row)?)?.facts.pop().ok_or(RowError::Damaged)
}

/// A state as a row.
pub fn state_row(state: &impl Saved) -> Vec<u8> {
    seal(&saved(state))
}

/// The state of a row.
pub fn state_of<T: Saved>(row: &[u8]) -> Result<T, RowError> {
    restored(unseal(row)?).ok_or(RowError::State)
}
