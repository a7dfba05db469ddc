//! An evaluation as the rows have it, and its fold.

use std::ops::Range;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{Assessment, EvaluationForm, QualityFact, QuestionAnswer};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, EvaluationId, FormId, QueueId, Timestamp};

use super::Score;
use crate::contacts::{dated, during, following};

/// The evaluation of one agent's part in a contact. Its texts are sealed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Evaluation {
    pub evaluation_id: EvaluationId,
    pub company_id: CompanyId,
    pub contact_id: ContactId,
    pub agent_id: AgentId,
    pub queue_id: QueueId,
    pub ended_at: Timestamp,
    pub form_id: FormId,
    pub form_version: u32,
    /// Empty for a random sample.
    pub target: String,
    pub state: EvaluationState,
    pub author: String,
    pub assessment: Assessment,
    pub score: Option<Score>,
    pub appeal_until: Timestamp,
    pub appeal: Option<Appeal>,
    /// The coaching notes: author, time and text.
    pub notes: Vec<(String, Timestamp, String)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EvaluationState {
    Assigned,
    /// It is scored, and only evaluators see it.
    Submitted,
    /// The agent and the client see it.
    Released,
    /// It is released, and its appeal waits for a decision.
    Appealed,
    Cancelled,
}

/// An agent's objection to answers, and its decision.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Appeal {
    pub keys: Vec<String>,
    pub grounds: String,
    pub author: String,
    pub decision: String,
    pub answers: Vec<QuestionAnswer>,
    pub first_score: Option<Score>,
}

trunkline_model::saved_records! {
    Evaluation {
        evaluation_id, company_id, contact_id, agent_id, queue_id, ended_at, form_id, form_version, target, state, author,
        assessment, score, appeal_until, appeal, notes
    }
    Appeal { keys, grounds, author, decision, answers, first_score }
}

trunkline_model::saved_choices! {
    EvaluationState { Assigned, Submitted, Released, Appealed, Cancelled }
}

impl Evaluation {
    /// Whether the agent and the client see it.
    pub fn released(&self) -> bool {
        matches!(self.state, EvaluationState::Released | EvaluationState::Appealed)
    }

    /// Its score, if it counts in figures and KPIs: it is released, and of the random sample.
    pub fn counted(&self) -> Option<&Score> {
        self.score.as_ref().filter(|_| self.released() && self.target.is_empty())
    }

    /// The texts, which may quote the customer.
    pub fn comments_mut(&mut self) -> Vec<&mut String> {
        let mut texts = self.assessment.comments_mut();
        texts.extend(self.appeal.iter_mut().flat_map(|it| [&mut it.grounds, &mut it.decision]));
        texts.extend(self.notes.iter_mut().map(|it| &mut it.2));
        texts
    }
}

pub fn evaluation(rows: &dyn Rows, evaluation_id: &EvaluationId) -> Option<Evaluation> {
    read(rows, &format!("evaluation/{evaluation_id}"))
}

/// The evaluations of a company's or an agent's contacts that ended in a period, oldest first.
pub fn of_period(rows: &dyn Rows, owner: &str, period: &Range<Timestamp>) -> Vec<Evaluation> {
    let ids: Vec<EvaluationId> = during(rows, &format!("evaluated/{owner}"), period);
    ids.iter().filter_map(|it| evaluation(rows, it)).collect()
}

/// The oldest evaluations of a company that wait for an evaluator.
pub fn open(
    rows: &dyn Rows,
    company_id: &CompanyId,
    after: Option<&(Timestamp, String)>,
    count_max: usize,
) -> Vec<Evaluation> {
    let ids: Vec<EvaluationId> =
        following(rows, &format!("open/{company_id}"), after, Order::Ascending, count_max);
    ids.iter().filter_map(|it| evaluation(rows, it)).collect()
}

pub fn form(rows: &dyn Rows, form_id: &FormId, version: u32) -> Option<EvaluationForm> {
    read::<(u32, EvaluationForm)>(rows, &format!("form/{form_id}/{version:010}")).map(|it| it.1)
}

pub(crate) fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<QualityFact>) {
    let evaluation_id = match fact {
        QualityFact::FormVersionAdopted { version, form, .. } => {
            return write(rows, &format!("form/{}/{version:010}", form.form_id), &(*version, form.clone()));
        }
        QualityFact::SampleDrawn { company_id, to, .. } => {
            return write(rows, &format!("sampled/{company_id}"), to);
        }
        QualityFact::EvaluationAssigned { evaluation_id, .. }
        | QualityFact::EvaluationSubmitted { evaluation_id, .. }
        | QualityFact::EvaluationReleased { evaluation_id, .. }
        | QualityFact::EvaluationCancelled { evaluation_id, .. }
        | QualityFact::AppealRaised { evaluation_id, .. }
        | QualityFact::AppealDecided { evaluation_id, .. }
        | QualityFact::CoachingNoteAdded { evaluation_id, .. } => evaluation_id,
        // The other facts have folds of their own.
        _ => return,
    };
    let Some(mut it) = evaluation(rows, evaluation_id).or_else(|| assigned(fact)) else { return };
    let score = |answers: &[QuestionAnswer]| {
        form(rows, &it.form_id, it.form_version).map(|form| Score::of(&form, answers))
    };
    match fact {
        // A part that was picked and is then drawn belongs to the sample.
        QualityFact::EvaluationAssigned { target, .. } => it.target.clone_from(target),
        QualityFact::EvaluationSubmitted { author, assessment, .. } => {
            it.score = score(&assessment.answers);
            (it.state, it.author, it.assessment) =
                (EvaluationState::Submitted, author.clone(), assessment.clone());
        }
        QualityFact::EvaluationReleased { appeal_until, .. } => {
            (it.state, it.appeal_until) = (EvaluationState::Released, *appeal_until);
        }
        QualityFact::EvaluationCancelled { .. } => it.state = EvaluationState::Cancelled,
        QualityFact::AppealRaised { keys, comment, .. } => {
            let (keys, grounds, first_score) = (keys.clone(), comment.clone(), it.score.clone());
            (it.state, it.appeal) =
                (EvaluationState::Appealed, Some(Appeal { keys, grounds, first_score, ..Appeal::default() }));
        }
        QualityFact::AppealDecided { author, answers, comment, .. } => {
            (it.state, it.score) = (EvaluationState::Released, score(answers));
            let (author, answers, decision) = (author.clone(), answers.clone(), comment.clone());
            it.appeal = it.appeal.map(|appeal| Appeal { author, answers, decision, ..appeal });
        }
        QualityFact::CoachingNoteAdded { author, comment, .. } => {
            it.notes.push((author.clone(), meta.occurred_at, comment.clone()));
        }
        _ => {}
    }
    let key = |list: String| dated(&list, it.ended_at, evaluation_id.as_str());
    write(rows, &key(format!("evaluated/{}", it.company_id)), evaluation_id);
    write(rows, &key(format!("evaluated/{}", it.agent_id)), evaluation_id);
    match it.state {
        EvaluationState::Released | EvaluationState::Cancelled => {
            rows.remove(&key(format!("open/{}", it.company_id)))
        }
        _ => write(rows, &key(format!("open/{}", it.company_id)), evaluation_id),
    }
    write(rows, &format!("evaluation/{evaluation_id}"), &it);
}

fn assigned(fact: &QualityFact) -> Option<Evaluation> {
    let QualityFact::EvaluationAssigned {
        company_id,
        evaluation_id,
        contact_id,
        agent_id,
        queue_id,
        ended_at,
        form_id,
        form_version,
        target,
    } = fact.clone()
    else {
        return None;
    };
    Some(Evaluation {
        evaluation_id,
        company_id,
        contact_id,
        agent_id,
        queue_id,
        ended_at,
        form_id,
        form_version,
        target,
        state: EvaluationState::Assigned,
        author: String::new(),
        assessment: Assessment::default(),
        score: None,
        appeal_until: Timestamp(0),
        appeal: None,
        notes: Vec::new(),
    })
}
