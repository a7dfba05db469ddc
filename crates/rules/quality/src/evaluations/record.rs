//! An evaluation as the rows have it, and its fold.

use std::ops::Range;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{Assessment, EvaluationForm, QualityFact, QuestionAnswer};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, EvaluationId, FormId, QueueId, Timestamp};

use super::{Review, ReviewKind, Score};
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
    /// As it was released. [`Evaluation::answers`] has the answers that count.
    pub assessment: Assessment,
    pub score: Option<Score>,
    pub appeal_until: Timestamp,
    /// Oldest first. They are decided in this order.
    pub reviews: Vec<Review>,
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
    /// It is released, and an appeal waits for a decision.
    Appealed,
    Cancelled,
}

trunkline_model::saved_records! {
    Evaluation {
        evaluation_id, company_id, contact_id, agent_id, queue_id, ended_at, form_id, form_version, target, state, author,
        assessment, score, appeal_until, reviews, notes
    }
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

    /// Leaves out what is between the operator and its agent. An evaluator's comment may call the agent by name.
    #[must_use]
    pub fn for_client(mut self, agents_unnamed: bool) -> Self {
        (self.author, self.notes) = (String::new(), Vec::new());
        if agents_unnamed {
            self.assessment.comments_mut().into_iter().for_each(String::clear);
        }
        for review in &mut self.reviews {
            let of_agent = review.kind == ReviewKind::AgentAppeal;
            if of_agent {
                review.grounds.clear();
            }
            if let Some(decision) = &mut review.decision {
                decision.author.clear();
                if of_agent || agents_unnamed {
                    decision.comment.clear();
                }
            }
        }
        self
    }

    /// The texts, which may quote the customer.
    pub fn comments_mut(&mut self) -> Vec<&mut String> {
        let mut texts = self.assessment.comments_mut();
        for review in &mut self.reviews {
            texts.push(&mut review.grounds);
            texts.extend(review.decision.as_mut().map(|it| &mut it.comment));
        }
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

/// The evaluations that an agent can appeal. A correction reopens one of any age.
pub fn appealable(rows: &dyn Rows, agent_id: &AgentId, now: Timestamp) -> Vec<Evaluation> {
    let mut all = of_period(rows, agent_id.as_str(), &(Timestamp(0)..now));
    all.retain(|it| it.admits(ReviewKind::AgentAppeal, now).is_ok());
    all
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
        | QualityFact::EvaluationCorrected { evaluation_id, .. }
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
        QualityFact::AppealRaised { keys, comment, author, .. } => {
            let review = it.begin_review(ReviewKind::of_appellant(author), meta.occurred_at);
            (review.keys, review.grounds, review.appellant) = (keys.clone(), comment.clone(), author.clone());
        }
        QualityFact::AppealDecided { author, answers, comment, .. }
        | QualityFact::EvaluationCorrected { author, answers, comment, .. } => {
            let score = score(answers);
            if matches!(fact, QualityFact::EvaluationCorrected { .. }) {
                it.begin_review(ReviewKind::Correction, meta.occurred_at);
            }
            it.end_review(meta.occurred_at, author, comment, answers, score);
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
        draft_requested: _,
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
        reviews: Vec::new(),
        notes: Vec::new(),
    })
}
