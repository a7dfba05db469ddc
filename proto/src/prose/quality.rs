//! The sentences of the quality log. They leave out comments and logins.

use trunkline_model::facts::quality::QualityFact as Fact;

use super::short;

pub(super) fn quality(fact: &Fact) -> String {
    match fact {
        // Exams and trials.
        Fact::ExamBegun { agent_id, exam_id, attempt_number, .. } => {
            format!("{} began {}, attempt {attempt_number}", short(agent_id), short(exam_id))
        }
        Fact::ExamSubmitted { agent_id, right_count, question_count, passed, .. } => {
            let result = if *passed { "passed" } else { "failed" };
            format!("{} {result} with {right_count} of {question_count}", short(agent_id))
        }
        Fact::DefectRaised { defect_id, severity, .. } => {
            format!("{} raised: {severity:?}", short(defect_id))
        }
        Fact::DefectChanged { defect_id, status, .. } => format!("{} changed: {status:?}", short(defect_id)),
        Fact::TrialDecided { trial_id, verdict, .. } => format!("{} decided: {verdict:?}", short(trial_id)),

        // Evaluations.
        Fact::FormVersionAdopted { version, form, .. } => {
            format!("{} is used in version {version}", short(&form.form_id))
        }
        Fact::SampleDrawn { form_id, part_count, .. } => {
            format!("sample for {} drawn from {part_count} parts", short(form_id))
        }
        Fact::EvaluationAssigned { evaluation_id, agent_id, target, .. } => {
            let why = if target.is_empty() { "random sample" } else { target.as_str() };
            format!("{} of {} assigned: {why}", short(evaluation_id), short(agent_id))
        }
        Fact::EvaluationSubmitted { evaluation_id, .. } => format!("{} submitted", short(evaluation_id)),
        Fact::EvaluationReleased { evaluation_id, .. } => format!("{} released", short(evaluation_id)),
        Fact::EvaluationCancelled { evaluation_id, .. } => format!("{} cancelled", short(evaluation_id)),
        Fact::AppealRaised { evaluation_id, keys, author, .. } => {
            let by = if author.is_empty() { "" } else { " by the client" };
            format!("{} appealed{by}: {}", short(evaluation_id), keys.join(", "))
        }
        Fact::AppealDecided { evaluation_id, .. } => format!("appeal of {} decided", short(evaluation_id)),
        Fact::EvaluationCorrected { evaluation_id, .. } => format!("{} corrected", short(evaluation_id)),
        Fact::CoachingNoteAdded { evaluation_id, .. } => format!("coaching note on {}", short(evaluation_id)),
        Fact::CalibrationOpened { calibration_id, .. } => format!("{} opened", short(calibration_id)),
        Fact::CalibrationScored { calibration_id, .. } => format!("{} scored", short(calibration_id)),
        Fact::CalibrationClosed { calibration_id, .. } => format!("{} closed", short(calibration_id)),

        // Figures.
        Fact::ContactReasonChosen { reason, .. } => format!("reason for contact: {reason}"),
        Fact::QualityTermsPublished { month, revision, .. } => {
            format!("quality terms of {month} published, revision {revision}")
        }
        Fact::KpiStated { statement, .. } => {
            format!("KPI of {} stated, revision {}", statement.month, statement.revision)
        }
        Fact::ContestOpened { contest, .. } => {
            format!("{} opened on {}", short(&contest.contest_id), contest.metric.as_str())
        }
        Fact::ContestEntryChanged { contest_id, agent_id, entered, .. } => {
            format!("{} {} {}", short(agent_id), if *entered { "entered" } else { "left" }, short(contest_id))
        }

        // Speech.
        Fact::RecordingAnalysed { recording, .. } => format!("speech in recording {recording} measured"),
        Fact::TranscriptStored { recording, model, masked_count, .. } => {
            format!("recording {recording} transcribed by {model}, spans masked: {masked_count}")
        }
        Fact::TranscriptionFailed { recording, reason, .. } => {
            format!("recording {recording} gets no transcript: {reason}")
        }

        // Drafts by a language model.
        Fact::SummaryRequested { .. } => "summary requested".to_owned(),
        Fact::SummaryDrafted { usage, .. } => {
            format!("summary drafted by {}, tokens: {}", usage.model, usage.token_count)
        }
        Fact::EvaluationDrafted { evaluation_id, usage, .. } => {
            format!("{} drafted by {}, tokens: {}", short(evaluation_id), usage.model, usage.token_count)
        }
        Fact::DraftFailed { evaluation_id: Some(evaluation_id), failure, .. } => {
            format!("{} gets no draft: {}", short(evaluation_id), failure.as_str())
        }
        Fact::DraftFailed { failure, .. } => format!("no summary: {}", failure.as_str()),
    }
}
