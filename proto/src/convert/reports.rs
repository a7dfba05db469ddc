//! Converts the facts of the reports log.

use trunkline_model::facts::{Correction, Figure, FiguresPublished, ReportFact};

use super::meta::{FactBody, wrong_body};
use super::{DecodeError, Field};
use crate::envelope::v1::fact::Body;
use crate::reports::v1 as wire;
use crate::reports::v1::report_fact::Fact;

impl FactBody for ReportFact {
    const SCHEMA_VERSION: u32 = 1;

    fn to_body(&self) -> Body {
        let fact = match self {
            Self::FiguresPublished(it) => it.to_wire().map(Fact::FiguresPublished),
        };
        Body::Reports(wire::ReportFact { fact })
    }

    fn from_body(body: Body) -> Result<Self, DecodeError> {
        let body = match body {
            Body::Reports(body) => body,
            other => return Err(wrong_body::<Self>(&other)),
        };
        let field = "ReportFact.fact";
        match body.fact.ok_or(DecodeError::UnknownArm { field })? {
            Fact::FiguresPublished(it) => Field::from_wire(Some(it), field).map(Self::FiguresPublished),
        }
    }
}

message!(FiguresPublished {
    company_id, period, time_zone, revision, figures, corrections, cause, rules_version, rule_change
    | from as from_ms, to as to_ms
});

message!(Figure { queue_id, name, definition_version, numerator, denominator });
repeated!(Figure);

message!(Correction { queue_id, name, old_numerator, old_denominator, new_numerator, new_denominator });
repeated!(Correction);

pub fn figures_published(it: &FiguresPublished) -> Option<wire::FiguresPublished> {
    it.to_wire()
}

/// Reads what [`figures_published`] made.
pub fn read_figures_published(wire: wire::FiguresPublished) -> Result<FiguresPublished, DecodeError> {
    Field::from_wire(Some(wire), "figures_published")
}
