//! Divides an outcome of the directory log among several records (docs/adr/0099-configuration-in-parts.md).

use bytes::Bytes;
use prost::Message;
use trunkline_model::facts::{DirectoryFact, LogFact, Outcome};

use super::{Field, WireEnum, wire, wire_fact};

/// A reader that would take a part for a whole revision stops at this version.
const SCHEMA_VERSION: u32 = 27;

/// The payloads of an outcome's parts, each an `Outcome` with some of the facts. Only a part of one fact exceeds `bytes_max`.
pub fn encode_parts(outcome: &Outcome<DirectoryFact>, bytes_max: usize) -> Vec<Bytes> {
    let head = wire::Outcome {
        schema_version: outcome
            .facts
            .iter()
            .map(|it| super::FactBody::schema_version(&it.fact))
            .fold(SCHEMA_VERSION, u32::max),
        log: WireEnum::to_number(DirectoryFact::LOG),
        epoch: outcome.epoch.0,
        consumed: outcome.consumed.to_wire(),
        facts: Vec::new(),
    };
    let (head, mut parts) = (head.encode_to_vec(), Vec::<Vec<u8>>::new());
    for recorded in &outcome.facts {
        // Concatenated messages are one message with the repeated fields of all.
        let fact = wire::Outcome { facts: vec![wire_fact(recorded)], ..Default::default() }.encode_to_vec();
        match parts.last_mut().filter(|part| part.len() + fact.len() <= bytes_max) {
            Some(part) => part.extend(fact),
            None => parts.push([head.as_slice(), &fact].concat()),
        }
    }
    parts.into_iter().map(|it| it.into_boxed_slice().into()).collect()
}
