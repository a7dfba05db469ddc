//! Converts the parts that all facts and records have, in every log.

use trunkline_model::facts::{LogFact, Meta};
use trunkline_model::vocabulary::{InputPosition, LogName};

use super::DecodeError;
use crate::envelope::v1::fact::Body;

/// The facts of one log as an arm of the envelope.
pub trait FactBody: LogFact {
    const SCHEMA_VERSION: u32;
    /// The oldest schema version whose readers understand this fact correctly.
    fn schema_version(&self) -> u32 {
        Self::SCHEMA_VERSION
    }
    fn to_body(&self) -> Body;
    /// The fact that was read.
    ///
    /// # Errors
    /// When the arm is of another log, or when a field is missing, malformed or unknown.
    fn from_body(body: Body) -> Result<Self, DecodeError>;
}

pub(super) fn wrong_body<F: LogFact>(body: &Body) -> DecodeError {
    let found = match body {
        Body::Directory(_) => LogName::Directory,
        Body::Contacts(_) => LogName::Contacts,
        Body::Routing(_) => LogName::Routing,
        Body::Agents(_) => LogName::Agents,
        Body::Billing(_) => LogName::Billing,
        Body::Reports(_) => LogName::Reports,
        Body::Audit(_) => LogName::Audit,
        Body::Threads(_) => LogName::Threads,
        Body::Campaigns(_) => LogName::Campaigns,
        Body::Quality(_) => LogName::Quality,
        Body::Workforce(_) => LogName::Workforce,
    };
    DecodeError::WrongLog { expected: F::LOG, found }
}

values!(LogName as crate::envelope::v1::Log [
    Directory, Contacts, Routing, Agents, Billing, Reports, Audit, Threads, Campaigns, Quality, Workforce
]);

mod common {
    use super::Meta;
    use crate::common::v1 as wire;

    message!(Meta {
        event_id, cell, stream, sequence, correlation_id, causation_id, traceparent
        | occurred_at as occurred_at_ms, recorded_at as recorded_at_ms
    });
}

mod envelope {
    use super::InputPosition;
    use crate::envelope::v1 as wire;

    message!(InputPosition { log, cell, position });
    repeated!(InputPosition);
}
