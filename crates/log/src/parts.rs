//! An outcome that is stored in several records (docs/adr/0099-configuration-in-parts.md).
//!
//! Readers skip all parts but the last, which says where the first one is, and then read them together. So a reader can resume at any
//! position, and parts that a failed writer left behind have no effect.

use trunkline_model::facts::Outcome;
use trunkline_model::vocabulary::{Cell, Position};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::{error_chain, long_work};

use crate::{LogError, ReadFrom, Record, SharedLog, Stored};

/// The header of every part but the last. Its value is the part's number, from 1.
pub(crate) const CONTINUED: &str = "trunkline-continued";
/// The header of the last part. Its value is the position of the first.
pub(crate) const FIRST_PART: &str = "trunkline-first-part";

fn header<'a>(record: &'a Record, name: &str) -> Option<&'a str> {
    record.headers.iter().find(|it| it.0 == name).map(|it| it.1.as_str())
}

/// The number of a part whose facts count only with a later record.
pub fn number(record: &Record) -> Option<usize> {
    header(record, CONTINUED)?.parse().ok()
}

pub fn is_last(record: &Record) -> bool {
    header(record, FIRST_PART).is_some()
}

/// The outcome that ends with `last`, a record that counts and is not continued.
pub async fn read_outcome<F: WireFact>(
    log: &SharedLog,
    cell: Cell,
    last: &Stored,
) -> Result<Outcome<F>, LogError> {
    let mut outcome = decode(cell, last)?;
    let Some(first) = header(&last.record, FIRST_PART) else { return Ok(outcome) };
    let incomplete = || {
        let reason = format!("its earlier parts are not at position {first}");
        LogError::Undecodable { log: F::LOG, cell, position: last.position, reason }
    };
    // At least the lane's fence record precedes the first part.
    let position =
        first.parse().ok().filter(|it| (1..last.position.0).contains(it)).ok_or_else(incomplete)?;
    let mut stream = log.read(F::LOG, cell, ReadFrom::After(Position(position - 1))).await?;
    let (mut facts, mut sequence, mut part_count) = (Vec::new(), 0, 0);
    loop {
        let part = stream.next().await?;
        if part.position >= last.position {
            break;
        }
        let record = &part.record;
        // Other lanes, a superseded writer and duplicates may be in between.
        if (&record.lane, record.epoch) != (&last.record.lane, last.record.epoch)
            || record.sequence <= sequence
        {
            continue;
        }
        (sequence, part_count) = (record.sequence, part_count + 1);
        if number(record) != Some(part_count) {
            return Err(incomplete());
        }
        let more = decode(cell, &part)?.facts;
        if facts.capacity() - facts.len() < more.len() {
            // Growing copies all facts, while memory that is only reserved costs nothing. Later parts may have smaller facts.
            let left_count = usize::try_from(last.record.sequence.saturating_sub(sequence)).unwrap_or(0);
            long_work::run_for(facts.len(), || facts.reserve(2 * more.len() * left_count));
        }
        facts.extend(more);
        // This thread may also renew leases.
        tokio::task::yield_now().await;
    }
    if part_count == 0 {
        return Err(incomplete());
    }
    facts.append(&mut outcome.facts);
    Ok(Outcome { facts, ..outcome })
}

pub(crate) fn decode<F: WireFact>(cell: Cell, stored: &Stored) -> Result<Outcome<F>, LogError> {
    let reason = match F::decode_outcome(&stored.record.payload) {
        Ok(outcome) if outcome.epoch == stored.record.epoch => return Ok(outcome),
        Ok(outcome) => {
            format!("the outcome is of epoch {}, its record of {}", outcome.epoch, stored.record.epoch)
        }
        Err(error) => error_chain(&error),
    };
    Err(LogError::Undecodable { log: F::LOG, cell, position: stored.position, reason })
}
