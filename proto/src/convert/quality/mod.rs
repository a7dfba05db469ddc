//! Converts the facts of the quality log.

mod definitions;
mod drafts;
mod speech;
pub mod trials;

use trunkline_model::facts::quality::{
    Assessment, CompanyWork, Contest, EvaluationMark, KpiMeasure, KpiStatement, QualityFact, QuestionAnswer,
    TermFigure,
};

pub(super) use self::definitions::{defines_quality, has_choices_or_guidance};
pub use self::definitions::{evaluation_form, kpi_metric};
pub use self::drafts::{draft_answers, draft_failure};
pub use self::speech::{read_phrase_results, speech_parts};
use super::{DecodeError, Field};
use crate::quality::v1 as wire;

facts! {
    QualityFact as quality_fact, body Quality, schema version 4 by version_of;
    // Exams and trials.
    ExamBegun { company_id, agent_id, exam_id, exam_version, attempt_number, seed | deadline_at as deadline_at_ms }
    ExamSubmitted { company_id, agent_id, attempt_number, right_count, question_count, passed }
    DefectRaised { company_id, trial_id, defect_id, severity, title, owner, due_date, examples, author }
    DefectChanged { company_id, defect_id, status, owner, due_date, comment, author }
    TrialDecided { company_id, trial_id, verdict, first_date, last_date, criteria, comment, author }

    // Evaluations.
    FormVersionAdopted { company_id, version, form }
    SampleDrawn { company_id, form_id, seed, part_count | from as from_ms, to as to_ms }
    EvaluationAssigned {
        company_id, evaluation_id, contact_id, agent_id, queue_id, form_id, form_version, target, draft_requested
        | ended_at as ended_at_ms
    }
    EvaluationSubmitted { company_id, evaluation_id, contact_id, author, assessment }
    EvaluationReleased { company_id, evaluation_id | appeal_until as appeal_until_ms }
    EvaluationCancelled { company_id, evaluation_id, author }
    AppealRaised { company_id, evaluation_id, contact_id, keys, comment, author }
    AppealDecided { company_id, evaluation_id, contact_id, author, answers, comment }
    EvaluationCorrected { company_id, evaluation_id, contact_id, author, answers, comment }
    CoachingNoteAdded { company_id, evaluation_id, contact_id, author, comment }
    CalibrationOpened {
        company_id, calibration_id, contact_id, agent_id, form_id, form_version, author
    }
    CalibrationScored { company_id, calibration_id, contact_id, author, assessment }
    CalibrationClosed { company_id, calibration_id, author }

    // Figures.
    ContactReasonChosen { company_id, contact_id, agent_id, reason }
    QualityTermsPublished { company_id, month, revision, figures }
    KpiStated { agent_id, statement }
    ContestOpened { company_id, contest, author }
    ContestEntryChanged { company_id, contest_id, agent_id, entered }

    // Speech.
    RecordingAnalysed { company_id, contact_id, recording, parts, transcript_requested }
    TranscriptStored { company_id, contact_id, recording, model, masked_count, phrases }
    TranscriptionFailed { company_id, contact_id, recording, reason }

    // Drafts by a language model.
    SummaryRequested { company_id, contact_id }
    SummaryDrafted { company_id, contact_id, usage, message_number, summary, wrap_up_code }
    EvaluationDrafted { company_id, contact_id, evaluation_id, usage, answers }
    DraftFailed { company_id, contact_id, evaluation_id, usage, failure }
}

/// Version 2: questions have choices and guidance; an older reader would refuse the form, or adopt it again without them.
/// Version 3: corrections, and clients' appeals, which an older reader would take for the agent's.
/// Version 4: drafts by a language model.
fn version_of(fact: &QualityFact) -> u32 {
    match fact {
        QualityFact::EvaluationAssigned { draft_requested: true, .. }
        | QualityFact::SummaryRequested { .. }
        | QualityFact::SummaryDrafted { .. }
        | QualityFact::EvaluationDrafted { .. }
        | QualityFact::DraftFailed { .. } => 4,
        QualityFact::FormVersionAdopted { form, .. } if has_choices_or_guidance(form) => 2,
        QualityFact::EvaluationCorrected { .. } => 3,
        QualityFact::AppealRaised { author, .. } if !author.is_empty() => 3,
        _ => 1,
    }
}

message!(Assessment { answers, marks, feedback });
message!(QuestionAnswer { key, point_count });
repeated!(QuestionAnswer);
message!(EvaluationMark { recording, offset_ms, key, comment });
repeated!(EvaluationMark);
message!(TermFigure { term, numerator, denominator });
repeated!(TermFigure);
message!(KpiStatement {
    month,
    revision,
    scorecard,
    measures,
    quality_month_count,
    payroll_month,
    payable,
    work
});
message!(KpiMeasure { numerator, denominator });
repeated!(KpiMeasure);
message!(CompanyWork { company_id, connected_ms });
repeated!(CompanyWork);
message!(Contest {
    contest_id, title, metric, wrap_up_codes, quality_floor_basis_points | from as from_ms, to as to_ms
});

pub fn assessment(assessment: &Assessment) -> Option<wire::Assessment> {
    assessment.to_wire()
}

/// The assessment of a request.
///
/// # Errors
/// When it is absent, or a number is out of range.
pub fn read_assessment(assessment: Option<wire::Assessment>) -> Result<Assessment, DecodeError> {
    Field::from_wire(assessment, "assessment")
}

pub fn kpi_statement(statement: &KpiStatement) -> Option<wire::KpiStatement> {
    statement.to_wire()
}

pub fn contest(contest: &Contest) -> Option<wire::Contest> {
    contest.to_wire()
}
