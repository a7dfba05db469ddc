//! Converts proposals, exams, certifications and trials.

use trunkline_model::facts::{
    ApprovalScope, Calendar, Certification, DirectoryFact, Exam, ExamQuestion, HoursChange, Proposal,
    ProposalOutcome, Trial,
};

use crate::convert::{DecodeError, FactBody, Field};
use crate::directory::v1 as wire;
use crate::envelope::v1::fact::Body;

message!(Proposal {
    proposal_id, company_id, scopes, facts, hours, digest | planned_at as planned_at_ms, proposed_at as proposed_at_ms
});
message!(HoursChange { kind, key, before, after });
repeated!(HoursChange);
repeated!(Calendar);
message!(Exam {
    exam_id,
    title,
    version,
    voluntary,
    drawn_count,
    pass_basis_points,
    time_limit_ms,
    pause_ms,
    validity_ms,
    grace_ms,
    questions
});
message!(ExamQuestion { text, right, wrong });
repeated!(ExamQuestion);
message!(Certification {
    company_id, agent_id, exam_version, attempt_number, author | granted_at as granted_at_ms, expires_at as expires_at_ms
});
message!(Trial { trial_id, first_date, last_date, terms, evaluation_count_min });
values!(ApprovalScope as wire::ApprovalScope [Scripts, Hours, WrapUpCodes, Forms, Approvals]);
values!(ProposalOutcome as wire::ProposalOutcome [Approved, Rejected, Overridden, Withdrawn, Superseded]);

macro_rules! boxed {
    ($($core:ident),*) => {$(
        impl Field for Option<Box<$core>> {
            type Wire = Option<wire::$core>;

            fn to_wire(&self) -> Self::Wire {
                self.as_deref().and_then(Field::to_wire)
            }

            fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
                wire.map(|it| $core::from_wire(Some(it), field).map(Box::new)).transpose()
            }
        }
    )*};
}

boxed!(Exam, Trial);

impl Field for Vec<ApprovalScope> {
    type Wire = Vec<i32>;

    fn to_wire(&self) -> Vec<i32> {
        self.iter().map(Field::to_wire).collect()
    }

    fn from_wire(wire: Vec<i32>, field: &'static str) -> Result<Self, DecodeError> {
        wire.into_iter().map(|it| Field::from_wire(it, field)).collect()
    }
}

impl Field for Vec<DirectoryFact> {
    type Wire = Vec<wire::DirectoryFact>;

    fn to_wire(&self) -> Self::Wire {
        let of = |fact: &DirectoryFact| match fact.to_body() {
            Body::Directory(body) => Some(body),
            _ => None,
        };
        self.iter().filter_map(of).collect()
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        wire.into_iter().map(|it| DirectoryFact::from_body(Body::Directory(it))).collect()
    }
}

pub fn approval_scope_number(scope: ApprovalScope) -> i32 {
    scope.to_wire()
}

/// The wire number of a proposal's outcome, for responses.
pub fn proposal_outcome_number(outcome: ProposalOutcome) -> i32 {
    outcome.to_wire()
}
