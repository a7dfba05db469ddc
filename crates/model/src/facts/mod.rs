//! The facts that services write into the logs: one enum for each log, one arm for each fact, in the past tense.
//!
//! A record in a log is one [`Outcome`]: the facts of one decision, with the input positions that the decision
//! consumed. `proto/` holds the wire form of every fact, and `trunkline_proto::convert` translates.

#[macro_use]
mod declare;

mod agents;
mod audit;
mod billing;
pub mod calendar;
pub mod campaigns;
mod contacts;
mod contract;
mod cost;
mod dialog;
mod directory;
mod issued;
mod moves;
mod parties;
mod pay;
mod person;
pub mod quality;
mod reports;
mod routing;
mod saved;
mod script;
mod threads;
mod trunk;
pub mod workforce;

pub use agents::*;
pub use audit::*;
pub use billing::*;
pub use contacts::*;
pub use contract::*;
pub use cost::*;
pub use dialog::*;
pub use directory::*;
pub use issued::*;
pub use moves::*;
pub use parties::*;
pub use pay::*;
pub use person::*;
pub use reports::*;
pub use routing::*;
pub use script::*;
pub use threads::*;
pub use trunk::*;

use crate::vocabulary::{Cell, ContactId, Epoch, EventId, InputPosition, LogName, Position, Timestamp};

/// The metadata that every fact carries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Meta {
    /// The fact's permanent id: derived from its log, stream and sequence where replays must agree, else generated.
    pub event_id: EventId,
    pub cell: Cell,
    /// What it is about, as the text of an id: a contact, an agent, an item.
    pub stream: String,
    /// Its place in its stream, from 1, without gaps.
    pub sequence: u64,
    pub occurred_at: Timestamp,
    /// When the writer put it into the log.
    pub recorded_at: Timestamp,
    pub correlation_id: Option<ContactId>,
    /// The fact that directly caused it.
    pub causation_id: Option<EventId>,
    /// W3C `traceparent` of the span that decided it; empty when not traced.
    pub traceparent: String,
}

impl Meta {
    /// How the id of every fact begins that `trunkline import` writes.
    pub const IMPORTED: &str = "evt_import-";

    /// Whether an import wrote the fact, so that its times are not those of the log's own writers.
    pub fn imported(&self) -> bool {
        self.event_id.as_str().starts_with(Self::IMPORTED)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recorded<F> {
    /// Its id, stream, times and causes.
    pub meta: Meta,
    pub fact: F,
}

/// A record as a reader gets it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivered<F> {
    pub position: Position,
    /// The writer: the resource whose lease fences the writer, as `routing/0` or `media/nod_x`.
    pub lane: String,
    pub outcome: Outcome<F>,
}

/// One record of a log: the facts of one decision, and the input positions that it consumed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outcome<F> {
    pub epoch: Epoch,
    /// The input records consumed by this decision, at most one per log and cell.
    pub consumed: Vec<InputPosition>,
    /// The facts, in order; never empty except for an outcome that only records consumption.
    pub facts: Vec<Recorded<F>>,
}

pub trait LogFact: Clone + std::fmt::Debug + PartialEq + Send + Sync + 'static {
    const LOG: LogName;
    /// The name of the fact, as in the schema (`ContactArrived`).
    fn name(&self) -> &'static str;
    /// The stream it belongs to: the text of the id of what it is about.
    fn stream(&self) -> String;
    fn contact(&self) -> Option<&ContactId> {
        None
    }
}

/// A fact of any log, for tools that read them all.
#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "read one at a time by tools")]
pub enum AnyFact {
    Directory(DirectoryFact),
    Contacts(ContactFact),
    Routing(RoutingFact),
    Agents(AgentFact),
    Billing(BillingFact),
    Reports(ReportFact),
    Audit(AuditFact),
    Threads(ThreadFact),
    Campaigns(campaigns::CampaignFact),
    Quality(quality::QualityFact),
    Workforce(workforce::WorkforceFact),
}
