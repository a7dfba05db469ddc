//! Converts the steps of a company's move, which hold facts of other logs.

use prost::Message as _;
use trunkline_model::facts::{AnyFact, CopiedRecord, MoveStage, MoveStep, Recorded};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};

use super::{DecodeError, FactBody, Field, WireEnum, decode_any};
use crate::common::v1 as wire;
use crate::envelope::v1 as envelope;

values!(MoveStage as wire::MoveStage [Left, Copying, Arrived, Finished]);
message!(MoveStep { stage, cursor, records | moved_at as moved_at_ms, released_at as released_at_ms });
repeated!(CopiedRecord);

/// How many bytes a copy adds to its step.
pub fn copied_len(record: &CopiedRecord) -> usize {
    record.to_wire().map_or(0, |it| it.encoded_len())
}

fn versioned(Recorded { meta, fact }: &Recorded<AnyFact>) -> (u32, envelope::Fact) {
    let (version, body) = match fact {
        AnyFact::Threads(it) => (it.schema_version(), it.to_body()),
        AnyFact::Campaigns(it) => (it.schema_version(), it.to_body()),
        AnyFact::Contacts(it) => (it.schema_version(), it.to_body()),
        AnyFact::Agents(it) => (it.schema_version(), it.to_body()),
        _ => unreachable!("no move copies the facts of another log"),
    };
    (version, envelope::Fact { meta: meta.to_wire(), body: Some(body) })
}

impl Field for CopiedRecord {
    type Wire = Option<wire::CopiedRecord>;

    fn to_wire(&self) -> Self::Wire {
        let (versions, facts): (Vec<_>, _) = self.facts.iter().map(versioned).unzip();
        let schema_version = versions.into_iter().max().unwrap_or(1);
        let outcome =
            envelope::Outcome { schema_version, log: self.log.to_number(), facts, ..Default::default() };
        Some(wire::CopiedRecord {
            cell: self.cell.0,
            recovery_epoch: self.recovery_epoch.0,
            position: self.position.0,
            fact_number: self.fact_number,
            outcome: outcome.encode_to_vec().to_wire(),
        })
    }

    fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
        let wire::CopiedRecord { cell, recovery_epoch, position, fact_number, outcome } =
            wire.ok_or(DecodeError::Missing { field })?;
        let header = envelope::OutcomeHeader::decode(&outcome[..])
            .map_err(|source| DecodeError::Malformed { message: "OutcomeHeader", source })?;
        let log = LogName::from_number(header.log, "Outcome.log")?;
        if !matches!(log, LogName::Threads | LogName::Campaigns | LogName::Contacts | LogName::Agents) {
            return Err(DecodeError::UnknownArm { field });
        }
        Ok(Self {
            log,
            cell: Cell(cell),
            recovery_epoch: Epoch(recovery_epoch),
            position: Position(position),
            fact_number,
            facts: decode_any(log, &outcome)?.facts,
        })
    }
}
