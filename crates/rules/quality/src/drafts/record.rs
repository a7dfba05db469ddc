//! Drafts and their use of tokens as the rows have them, and their fold.

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{DraftAnswer, DraftFailure, ModelUsage, QualityFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, read, write};
use trunkline_model::vocabulary::{CompanyId, ContactId, EvaluationId, Timestamp};

use super::agreement::compare;
use crate::ContactSummary;
use crate::contacts::dated;
use crate::evaluations::evaluation;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DraftKind {
    Summary,
    Evaluation,
}

impl DraftKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Summary => "summary",
            Self::Evaluation => "evaluation",
        }
    }
}

/// Names the draft of an evaluation, or without one the summary of a contact.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct DraftKey {
    pub company_id: CompanyId,
    pub contact_id: ContactId,
    pub evaluation_id: Option<EvaluationId>,
}

/// A draft that was requested. Its texts are sealed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ModelDraft {
    requested_at: Timestamp,
    pub waiting: bool,
    pub failure: Option<DraftFailure>,
    pub model: String,
    message_number: u64,
    pub summary: String,
    pub wrap_up_code: String,
    pub(super) answers: Vec<DraftAnswer>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MonthUsage {
    pub token_count: u64,
    pub summary_count: u32,
    pub evaluation_count: u32,
    pub failures: Vec<(DraftFailure, u32)>,
}

trunkline_model::saved_records! {
    DraftKey { company_id, contact_id, evaluation_id }
    ModelDraft { requested_at, waiting, failure, model, message_number, summary, wrap_up_code, answers }
    MonthUsage { token_count, summary_count, evaluation_count, failures }
}

impl DraftKey {
    pub fn new(company_id: &CompanyId, contact_id: &ContactId, evaluation_id: Option<&EvaluationId>) -> Self {
        Self {
            company_id: company_id.clone(),
            contact_id: contact_id.clone(),
            evaluation_id: evaluation_id.cloned(),
        }
    }

    pub fn kind(&self) -> DraftKind {
        if self.evaluation_id.is_some() { DraftKind::Evaluation } else { DraftKind::Summary }
    }

    pub fn draft(&self, rows: &dyn Rows) -> Option<ModelDraft> {
        read(rows, &self.row())
    }

    fn name(&self) -> String {
        format!("{}/{}", self.contact_id, self.evaluation_id.as_ref().map_or("summary", EvaluationId::as_str))
    }

    fn row(&self) -> String {
        format!("draft/of/{}/{}", self.company_id, self.name())
    }

    fn queued(&self, since: Timestamp) -> String {
        dated(&format!("draft/queue/{}", self.kind().as_str()), since, &self.name())
    }
}

impl ModelDraft {
    /// Whether the contact has messages that the summary does not cover.
    pub fn outdated(&self, of: &ContactSummary) -> bool {
        of.message_numbers.is_some_and(|(_, last)| self.message_number < last)
    }
}

/// The drafts that wait, each with the time since when. The latest summary is first, because its agent may still be in wrap-up.
pub fn waiting(rows: &dyn Rows, kind: DraftKind) -> Vec<(DraftKey, Timestamp)> {
    let order = if kind == DraftKind::Summary { Order::Descending } else { Order::Ascending };
    below(rows, &format!("draft/queue/{}/", kind.as_str()), order, usize::MAX)
}

pub fn usage(rows: &dyn Rows, company_id: &CompanyId, month: &str) -> MonthUsage {
    read(rows, &format!("draft/usage/{company_id}/{month}")).unwrap_or_default()
}

/// The model of a company's latest drafted evaluation; empty before the first.
pub fn latest_model(rows: &dyn Rows, company_id: &CompanyId) -> String {
    read(rows, &format!("draft/model/{company_id}")).unwrap_or_default()
}

/// The sealed texts of a contact's drafts.
pub fn texts(rows: &dyn Rows, company_id: &CompanyId, contact_id: &ContactId) -> Vec<String> {
    let all: Vec<ModelDraft> =
        below(rows, &format!("draft/of/{company_id}/{contact_id}/"), Order::Ascending, usize::MAX);
    all.into_iter().flat_map(|it| it.answers.into_iter().map(|it| it.quotation).chain([it.summary])).collect()
}

/// Runs after the fold of evaluations, whose answers it compares.
pub(crate) fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<QualityFact>) {
    let evaluation_id = match fact {
        QualityFact::EvaluationAssigned {
            company_id,
            contact_id,
            evaluation_id,
            draft_requested: true,
            ..
        } => {
            return request(
                rows,
                &DraftKey::new(company_id, contact_id, Some(evaluation_id)),
                meta.occurred_at,
            );
        }
        QualityFact::SummaryRequested { company_id, contact_id } => {
            return request(rows, &DraftKey::new(company_id, contact_id, None), meta.occurred_at);
        }
        QualityFact::SummaryDrafted {
            company_id,
            contact_id,
            usage,
            message_number,
            summary,
            wrap_up_code,
        } => {
            return finish(rows, &DraftKey::new(company_id, contact_id, None), usage, |draft, month| {
                (draft.message_number, draft.summary, draft.wrap_up_code) =
                    (*message_number, summary.clone(), wrap_up_code.clone());
                month.summary_count += 1;
            });
        }
        QualityFact::DraftFailed { company_id, contact_id, evaluation_id, usage, failure } => {
            return finish(
                rows,
                &DraftKey::new(company_id, contact_id, evaluation_id.as_ref()),
                usage,
                |draft, month| {
                    draft.failure = Some(*failure);
                    match month.failures.binary_search_by_key(failure, |it| it.0) {
                        Ok(index) => month.failures[index].1 += 1,
                        Err(index) => month.failures.insert(index, (*failure, 1)),
                    }
                },
            );
        }
        QualityFact::EvaluationDrafted { company_id, contact_id, evaluation_id, usage, answers } => {
            write(rows, &format!("draft/model/{company_id}"), &usage.model);
            finish(
                rows,
                &DraftKey::new(company_id, contact_id, Some(evaluation_id)),
                usage,
                |draft, month| {
                    draft.answers.clone_from(answers);
                    month.evaluation_count += 1;
                },
            );
            evaluation_id
        }
        QualityFact::EvaluationReleased { evaluation_id, .. }
        | QualityFact::AppealDecided { evaluation_id, .. }
        | QualityFact::EvaluationCorrected { evaluation_id, .. } => evaluation_id,
        // No other fact changes a draft or the answers that count.
        _ => return,
    };
    if let Some(it) = evaluation(rows, evaluation_id)
        && let Some(draft) = DraftKey::new(&it.company_id, &it.contact_id, Some(evaluation_id)).draft(rows)
    {
        compare(rows, &it, &draft.answers);
    }
}

fn request(rows: &mut dyn RowsMut, key: &DraftKey, at: Timestamp) {
    let draft =
        ModelDraft { requested_at: at, waiting: true, failure: None, ..key.draft(rows).unwrap_or_default() };
    write(rows, &key.queued(at), &(key.clone(), at));
    write(rows, &key.row(), &draft);
}

fn finish(
    rows: &mut dyn RowsMut,
    key: &DraftKey,
    used: &ModelUsage,
    change: impl FnOnce(&mut ModelDraft, &mut MonthUsage),
) {
    let mut draft =
        ModelDraft { waiting: false, model: used.model.clone(), ..key.draft(rows).unwrap_or_default() };
    let mut month = usage(rows, &key.company_id, &used.month);
    month.token_count = month.token_count.saturating_add(used.token_count);
    change(&mut draft, &mut month);
    rows.remove(&key.queued(draft.requested_at));
    write(rows, &key.row(), &draft);
    write(rows, &format!("draft/usage/{}/{}", key.company_id, used.month), &month);
}
