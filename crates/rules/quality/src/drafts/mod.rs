//! Drafts by a language model (docs/configure/drafts.md, ADR 0110). No score, result or figure reads them.

mod agreement;
pub mod answers;
mod record;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::{DraftAnswer, DraftFailure, ModelUsage, QualityFact};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{Channel, CompanyId, Millis, Timestamp};

pub use self::agreement::{Agreement, COMPARED_COUNT_MIN, Difference, KAPPA_BASIS_POINTS_MIN};
pub(crate) use self::record::fold;
pub use self::record::{DraftKey, DraftKind, ModelDraft, MonthUsage, latest_model, texts, usage, waiting};
use crate::contacts::DAY;
use crate::decision::digest;
use crate::evaluations::{Evaluation, EvaluationState, evaluation};
use crate::speech::{ANALYSIS_AGE_MAX, RecordingKey};
use crate::{ContactSummary, Decision, contact};

/// One evaluation in so many stays blind, so that the agreement is still measured once drafts are shown.
const BLIND_EVERY: u32 = 10;

/// What a company allows for one kind of draft, on the operator's server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DraftConsent {
    pub token_count_max: u64,
    /// Whether its calls get transcripts.
    pub transcribed: bool,
}

impl DraftConsent {
    /// `None` unless the company has consented to this kind, and to the server with this host.
    pub fn of(
        directory: &Directory,
        company_id: &CompanyId,
        kind: DraftKind,
        host: &str,
        now: Timestamp,
    ) -> Option<Self> {
        let company = directory.company(company_id, now)?;
        let it = company.drafts.as_deref().filter(|it| it.server.eq_ignore_ascii_case(host))?;
        let allowed = if kind == DraftKind::Summary { it.summarised } else { it.evaluated };
        allowed
            .then_some(Self { token_count_max: it.token_count_max, transcribed: company.speech.transcribed })
    }
}

/// Where the text of a contact is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DraftSource {
    /// The call goes on, or waits for a transcript.
    Pending,
    Recordings(Vec<RecordingKey>),
    /// The numbers of the first and the last message.
    Messages(u64, u64),
}

impl DraftSource {
    /// `None` when the contact has no text and gets none. A call needs all its transcripts: a draft of a part would mislead.
    pub fn of(rows: &dyn Rows, it: &ContactSummary, transcribed: bool, now: Timestamp) -> Option<Self> {
        if let Some((first, last)) = it.message_numbers {
            return Some(Self::Messages(first, last));
        }
        let company_id = it.company_id.as_ref()?;
        let expected = transcribed && it.channel == Channel::Voice && now < it.arrived_at + ANALYSIS_AGE_MAX;
        let (mut keys, mut pending) = (Vec::new(), it.ended_at.is_none() && !it.surveyed);
        if pending && !expected {
            return None;
        }
        for recording in 1..=it.recording_count {
            let key =
                RecordingKey { company_id: company_id.clone(), contact_id: it.contact_id.clone(), recording };
            match key.result(rows) {
                Some(result) if result.phrases.is_some() => keys.push(key),
                Some(result) if result.waiting => pending = true,
                None if expected && !key.interpreted(rows) => pending = true,
                _ => return None,
            }
        }
        if pending { Some(Self::Pending) } else { (!keys.is_empty()).then_some(Self::Recordings(keys)) }
    }
}

/// The contact and the source of a draft that has waited since some time.
///
/// # Errors
/// When it can no longer be made.
pub fn source(
    rows: &dyn Rows,
    key: &DraftKey,
    consent: Option<DraftConsent>,
    (since, now): (Timestamp, Timestamp),
) -> Result<(ContactSummary, DraftSource), DraftFailure> {
    let consent = consent.ok_or(DraftFailure::NotAllowed)?;
    let wait_max = if key.kind() == DraftKind::Summary { DAY } else { Millis(30 * DAY.0) };
    let evaluation = key.evaluation_id.as_ref().and_then(|it| evaluation(rows, it));
    if since + wait_max < now || evaluation.is_some_and(|it| it.state == EvaluationState::Cancelled) {
        return Err(DraftFailure::Expired);
    }
    let found = contact(rows, &key.contact_id).ok_or(DraftFailure::NoText)?;
    let source = DraftSource::of(rows, &found, consent.transcribed, now).ok_or(DraftFailure::NoText)?;
    Ok((found, source))
}

/// Asks for a contact's summary, unless one waits or covers all of it.
pub fn request_summary(decision: &mut Decision<'_>, key: &DraftKey, of: &ContactSummary) {
    if key.draft(decision.rows()).is_none_or(|it| !it.waiting && (it.failure.is_some() || it.outdated(of))) {
        let DraftKey { company_id, contact_id, .. } = key.clone();
        decision.record(QualityFact::SummaryRequested { company_id, contact_id });
    }
}

/// Records a model's answers, and decides which of them evaluators see. The quotations are sealed.
pub fn record_answers(
    decision: &mut Decision<'_>,
    it: &Evaluation,
    usage: ModelUsage,
    mut answers: Vec<DraftAnswer>,
) {
    let lot = u32::from_str_radix(&digest(&["blind", it.evaluation_id.as_str()])[..8], 16).unwrap_or(0);
    let blind = it.released() || lot.is_multiple_of(BLIND_EVERY);
    answers.retain_mut(|answer| {
        answer.shown = !blind && trusted(decision.rows(), it, answer);
        if !answer.shown {
            answer.quotation.clear();
        }
        // An answer without a quotation is never shown. Were it compared here too, omissions would outweigh all other answers.
        !answer.shown || !answer.quotation.is_empty()
    });
    let Evaluation { company_id, contact_id, evaluation_id, .. } = it.clone();
    decision.record(QualityFact::EvaluationDrafted { company_id, contact_id, evaluation_id, usage, answers });
}

/// The answers that an evaluator sees. One whose question has lost its agreement since is left out.
pub fn shown_answers(rows: &dyn Rows, it: &Evaluation, draft: &ModelDraft) -> Vec<DraftAnswer> {
    draft.answers.iter().filter(|answer| answer.shown && trusted(rows, it, answer)).cloned().collect()
}

fn trusted(rows: &dyn Rows, it: &Evaluation, answer: &DraftAnswer) -> bool {
    Agreement::read(rows, &it.company_id, &it.form_id, &answer.setup).sufficient()
}
