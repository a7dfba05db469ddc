//! Converts the facts of the audit log.

use trunkline_model::facts::{ActionAudited, AuditEntry, AuditFact};

use super::meta::{FactBody, wrong_body};
use super::{DecodeError, Field};
use crate::audit::v1 as wire;
use crate::audit::v1::audit_fact::Fact;
use crate::envelope::v1::fact::Body;

impl FactBody for AuditFact {
    const SCHEMA_VERSION: u32 = 2;

    /// An older reader would drop the detail, and then find that the digest does not fit.
    fn schema_version(&self) -> u32 {
        let Self::ActionAudited(it) = self;
        if it.entry.detail.is_empty() { 1 } else { 2 }
    }

    fn to_body(&self) -> Body {
        let fact = match self {
            Self::ActionAudited(it) => it.to_wire().map(Fact::ActionAudited),
        };
        Body::Audit(wire::AuditFact { fact })
    }

    fn from_body(body: Body) -> Result<Self, DecodeError> {
        let body = match body {
            Body::Audit(body) => body,
            other => return Err(wrong_body::<Self>(&other)),
        };
        let field = "AuditFact.fact";
        match body.fact.ok_or(DecodeError::UnknownArm { field })? {
            Fact::ActionAudited(it) => Field::from_wire(Some(it), field).map(Self::ActionAudited),
        }
    }
}

message!(ActionAudited { number, entry, digest });
message!(AuditEntry {
    source, note_number, action, actor_kind, actor, role, address, company_id, subject, detail | at as at_ms
});

pub fn action_audited(it: &ActionAudited) -> Option<wire::ActionAudited> {
    it.to_wire()
}

pub fn audit_entry(it: &AuditEntry) -> Option<wire::AuditEntry> {
    it.to_wire()
}

/// Reads what [`audit_entry`] made.
pub fn read_audit_entry(wire: wire::AuditEntry) -> Result<AuditEntry, DecodeError> {
    Field::from_wire(Some(wire), "audit_entry")
}
