//! The facts of the quality log, which quality writes. Comments are sealed with the key of their contact.

mod assessment;
mod drafts;
mod form;
mod scorecard;
mod speech;
mod trials;

pub use assessment::*;
pub use drafts::*;
pub use form::*;
pub use scorecard::*;
pub use speech::*;
pub use trials::*;

use super::LogFact;
use crate::vocabulary::{
    AgentId, CalibrationId, CompanyId, ContactId, ContestId, DefectId, EvaluationId, ExamId, FormId, LogName,
    QueueId, Timestamp, TrialId,
};

facts! {
    /// A fact about the quality of a company's contacts, or of an agent's work.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum QualityFact {
        // Exams and trials.
        /// An agent began an attempt at a company's exam.
        ExamBegun {
            company_id: CompanyId,
            agent_id: AgentId,
            exam_id: ExamId,
            exam_version: u32,
            attempt_number: u32,
            seed: String,
            deadline_at: Timestamp,
        },
        /// The agent answered the questions of an attempt.
        ExamSubmitted {
            company_id: CompanyId,
            agent_id: AgentId,
            attempt_number: u32,
            right_count: u32,
            question_count: u32,
            passed: bool,
        },
        /// A defect was found during a trial.
        DefectRaised {
            company_id: CompanyId,
            trial_id: TrialId,
            defect_id: DefectId,
            severity: DefectSeverity,
            title: String,
            owner: String,
            due_date: String,
            examples: Vec<DefectExample>,
            author: String,
        },
        /// A defect has another status, owner or due date.
        DefectChanged {
            company_id: CompanyId,
            defect_id: DefectId,
            status: DefectStatus,
            owner: String,
            due_date: String,
            comment: String,
            author: String,
        },
        /// A company decided about its trial, on these figures.
        TrialDecided {
            company_id: CompanyId,
            trial_id: TrialId,
            verdict: TrialVerdict,
            first_date: String,
            last_date: String,
            criteria: Vec<TrialCriterion>,
            comment: String,
            author: String,
        },

        // Evaluations.
        /// A version of a form is used for the first time.
        FormVersionAdopted { company_id: CompanyId, version: u32, form: EvaluationForm },
        /// The contacts that ended in a period were sampled.
        SampleDrawn {
            company_id: CompanyId,
            form_id: FormId,
            from: Timestamp,
            to: Timestamp,
            seed: String,
            part_count: u64,
        },
        /// An agent's part of a contact waits for an evaluator.
        EvaluationAssigned {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            agent_id: AgentId,
            queue_id: QueueId,
            ended_at: Timestamp,
            form_id: FormId,
            form_version: u32,
            /// Empty for a random sample.
            target: String,
            draft_requested: bool,
        },
        EvaluationSubmitted {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            author: String,
            assessment: Assessment,
        },
        /// The agent and the client can read an evaluation, and it counts.
        EvaluationReleased { company_id: CompanyId, evaluation_id: EvaluationId, appeal_until: Timestamp },
        /// An evaluation cannot be scored.
        EvaluationCancelled { company_id: CompanyId, evaluation_id: EvaluationId, author: String },
        /// The agent or the client objects to answers of an evaluation.
        AppealRaised {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            keys: Vec<String>,
            comment: String,
            /// The login that appealed for the client; empty for the agent's appeal.
            author: String,
        },
        /// The oldest open appeal was decided.
        AppealDecided {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            author: String,
            answers: Vec<QuestionAnswer>,
            comment: String,
        },
        /// An evaluator changed answers of a released evaluation.
        EvaluationCorrected {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            author: String,
            answers: Vec<QuestionAnswer>,
            comment: String,
        },
        /// A note on an evaluation that the agent reads and the client does not.
        CoachingNoteAdded {
            company_id: CompanyId,
            evaluation_id: EvaluationId,
            contact_id: ContactId,
            author: String,
            comment: String,
        },
        /// Several people are asked to score one contact. The author's answers are the reference.
        CalibrationOpened {
            company_id: CompanyId,
            calibration_id: CalibrationId,
            contact_id: ContactId,
            agent_id: AgentId,
            form_id: FormId,
            form_version: u32,
            author: String,
        },
        CalibrationScored {
            company_id: CompanyId,
            calibration_id: CalibrationId,
            contact_id: ContactId,
            author: String,
            assessment: Assessment,
        },
        /// A calibration takes no more scores.
        CalibrationClosed { company_id: CompanyId, calibration_id: CalibrationId, author: String },

        // Figures.
        ContactReasonChosen { company_id: CompanyId, contact_id: ContactId, agent_id: AgentId, reason: String },
        /// A month's results of a company's contract terms about quality.
        QualityTermsPublished { company_id: CompanyId, month: String, revision: u32, figures: Vec<TermFigure> },
        /// An agent's KPI and bonus for a complete month.
        KpiStated { agent_id: AgentId, statement: KpiStatement },
        ContestOpened { company_id: CompanyId, contest: Contest, author: String },
        ContestEntryChanged { company_id: CompanyId, contest_id: ContestId, agent_id: AgentId, entered: bool },

        // Speech.
        /// Speech was measured in a recording, from its audio alone.
        RecordingAnalysed { company_id: CompanyId, contact_id: ContactId, recording: u32, parts: Vec<SpeechPart>, transcript_requested: bool },
        /// A recording's transcript is stored beside it, and the card numbers in its audio are silenced.
        TranscriptStored {
            company_id: CompanyId,
            contact_id: ContactId,
            recording: u32,
            model: String,
            masked_count: u32,
            phrases: Vec<PhraseResult>,
        },
        /// A recording gets no transcript.
        TranscriptionFailed { company_id: CompanyId, contact_id: ContactId, recording: u32, reason: String },

        // Drafts by a language model.
        SummaryRequested { company_id: CompanyId, contact_id: ContactId },
        SummaryDrafted {
            company_id: CompanyId,
            contact_id: ContactId,
            usage: ModelUsage,
            /// The last message that it covers; zero for a call.
            message_number: u64,
            summary: String,
            wrap_up_code: String,
        },
        EvaluationDrafted {
            company_id: CompanyId,
            contact_id: ContactId,
            evaluation_id: EvaluationId,
            usage: ModelUsage,
            answers: Vec<DraftAnswer>,
        },
        /// An evaluation gets no draft, or without one a contact gets no summary.
        DraftFailed {
            company_id: CompanyId,
            contact_id: ContactId,
            evaluation_id: Option<EvaluationId>,
            usage: ModelUsage,
            failure: DraftFailure,
        },
    }

    some company_id: CompanyId;
    some agent_id: AgentId;
    some contact_id: ContactId;
}

impl LogFact for QualityFact {
    const LOG: LogName = LogName::Quality;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        let company = self.company_id().map(CompanyId::as_str);
        company.or(self.agent_id().map(AgentId::as_str)).unwrap_or("quality").to_owned()
    }

    fn contact(&self) -> Option<&ContactId> {
        self.contact_id()
    }
}
