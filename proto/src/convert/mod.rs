//! The only conversion between core types and the bytes in a log.
//!
//! [`WireFact`] is what a writer and a reader of one log need; [`decode_any`] serves tools that read all logs. A record
//! is read whole or not at all: a newer schema, an unknown arm, or a missing or malformed field is an error that names
//! the field.
//!
//! Each log has a table of its facts (`contacts.rs`, …). A table lists every field of both sides, so a field that is
//! added on one side only does not compile.

use bytes::Bytes;
use prost::Message;
use trunkline_model::facts::{AnyFact, LogFact, Outcome, Recorded};
use trunkline_model::vocabulary::{Epoch, LogName};

use crate::envelope::v1 as wire;

#[macro_use]
mod table;

mod agents;
mod audit;
mod billing;
pub mod campaigns;
mod channel;
mod contacts;
mod directory;
mod error;
mod exit;
mod field;
mod flow;
mod meta;
mod moves;
mod parties;
mod parts;
mod plan;
mod price;
pub mod quality;
mod reports;
mod routing;
mod threads;
pub mod workforce;

pub use agents::{release_outcome, release_outcome_number};
pub use audit::{action_audited, audit_entry, read_audit_entry};
pub use billing::{counted_span, invoice_lines, rated_items, recorded_cost, vat_sums, work_parts};
pub use channel::{channel, channel_rules, read_channel_rules};
pub use contacts::{about, flow_out_reason, read_about, read_attempt_mode, read_completion_result};
pub use directory::oversight::{approval_scope_number, proposal_outcome_number};
pub use directory::script::script_page;
pub use directory::{
    alert_kind, alert_kind_number, recording_rule, role, role_number, webhook, wrap_up_code, wrap_up_mode,
};
pub use error::DecodeError;
pub use exit::{destination, read_destination};
use field::{Field, WireEnum};
use meta::FactBody;
pub use moves::copied_len;
pub use parts::encode_parts;
pub use price::{priced_per, tariff};
pub use reports::{figures_published, read_figures_published};
pub use threads::{
    article_properties, case_status, case_status_number, case_work_reason_number, delivery_status,
    delivery_status_number, message_kind_number, read_article_properties, read_article_use,
};

pub trait WireFact: LogFact {
    /// The highest version written and read. Raised when an older reader would misunderstand; what it would not misunderstand
    /// is still written under the older version.
    const SCHEMA_VERSION: u32;

    /// The record of one decision, as bytes. The same outcome always gives the same bytes.
    fn encode_outcome(outcome: &Outcome<Self>) -> Bytes;

    /// The outcome a record holds.
    ///
    /// # Errors
    /// When the record is of another log or of a newer schema, or when a field is missing, malformed or unknown.
    fn decode_outcome(bytes: &[u8]) -> Result<Outcome<Self>, DecodeError>;
}

impl<F: FactBody> WireFact for F {
    const SCHEMA_VERSION: u32 = <F as FactBody>::SCHEMA_VERSION;

    fn encode_outcome(outcome: &Outcome<Self>) -> Bytes {
        let facts = outcome.facts.iter().map(wire_fact);
        let versions = outcome.facts.iter().map(|recorded| recorded.fact.schema_version());
        let record = wire::Outcome {
            schema_version: versions.max().unwrap_or(1),
            log: WireEnum::to_number(F::LOG),
            epoch: outcome.epoch.0,
            consumed: outcome.consumed.to_wire(),
            facts: facts.collect(),
        };
        Bytes::from(record.encode_to_vec())
    }

    fn decode_outcome(bytes: &[u8]) -> Result<Outcome<Self>, DecodeError> {
        check_header(bytes, F::LOG, <F as FactBody>::SCHEMA_VERSION)?;
        let record = wire::Outcome::decode(bytes)
            .map_err(|source| DecodeError::Malformed { message: "Outcome", source })?;
        let facts = record.facts.into_iter().map(|fact| {
            let meta = Field::from_wire(fact.meta, "Fact.meta")?;
            let body = fact.body.ok_or(DecodeError::UnknownArm { field: "Fact.body" })?;
            Ok(Recorded { meta, fact: F::from_body(body)? })
        });
        Ok(Outcome {
            epoch: Epoch(record.epoch),
            consumed: Field::from_wire(record.consumed, "Outcome.consumed")?,
            facts: facts.collect::<Result<_, DecodeError>>()?,
        })
    }
}

fn wire_fact<F: FactBody>(recorded: &Recorded<F>) -> wire::Fact {
    wire::Fact { meta: recorded.meta.to_wire(), body: Some(recorded.fact.to_body()) }
}

/// Checks the two header fields that never change, before anything else is read.
fn check_header(bytes: &[u8], log: LogName, known: u32) -> Result<(), DecodeError> {
    let header = wire::OutcomeHeader::decode(bytes)
        .map_err(|source| DecodeError::Malformed { message: "OutcomeHeader", source })?;
    let found = LogName::from_number(header.log, "Outcome.log")?;
    if found != log {
        return Err(DecodeError::WrongLog { expected: log, found });
    }
    match header.schema_version {
        0 => Err(DecodeError::Missing { field: "Outcome.schema_version" }),
        version if version > known => Err(DecodeError::FutureSchema { log, found: version, known }),
        _ => Ok(()),
    }
}

/// An outcome of any log, for tools that read them all.
pub type AnyOutcome = Outcome<AnyFact>;

/// The outcome a record of `log` holds.
pub fn decode_any(log: LogName, bytes: &[u8]) -> Result<AnyOutcome, DecodeError> {
    fn read<F: WireFact>(bytes: &[u8], arm: fn(F) -> AnyFact) -> Result<AnyOutcome, DecodeError> {
        let Outcome { epoch, consumed, facts } = F::decode_outcome(bytes)?;
        let facts = facts.into_iter().map(|it| Recorded { meta: it.meta, fact: arm(it.fact) }).collect();
        Ok(Outcome { epoch, consumed, facts })
    }
    match log {
        LogName::Directory => read(bytes, AnyFact::Directory),
        LogName::Contacts => read(bytes, AnyFact::Contacts),
        LogName::Routing => read(bytes, AnyFact::Routing),
        LogName::Agents => read(bytes, AnyFact::Agents),
        LogName::Billing => read(bytes, AnyFact::Billing),
        LogName::Reports => read(bytes, AnyFact::Reports),
        LogName::Audit => read(bytes, AnyFact::Audit),
        LogName::Threads => read(bytes, AnyFact::Threads),
        LogName::Campaigns => read(bytes, AnyFact::Campaigns),
        LogName::Quality => read(bytes, AnyFact::Quality),
        LogName::Workforce => read(bytes, AnyFact::Workforce),
    }
}
