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
values!(ApprovalScope as wire::ApprovalScope [Scripts, Hours, WrapUpCodes, Forms, Approvals, Articles]);
values!(ProposalOutcome as wire::ProposalOutcome [Approved, Rejected, Overridden, Withdrawn, Superseded]);

optional_boxed!(Exam, Trial);

repeated_values!(ApprovalScope);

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

pub fn proposal_outcome_number(outcome: ProposalOutcome) -> i32 {
    outcome.to_wire()
}
