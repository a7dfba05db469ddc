//! Reviews of a released evaluation: the agent's appeals, the client's appeals, and corrections, which are decided at once.

use std::collections::BTreeSet;

use trunkline_model::facts::quality::{QualityFact, QuestionAnswer};
use trunkline_model::vocabulary::Timestamp;

use super::{APPEAL_WINDOW, Evaluation, EvaluationState, Score, checked, form_of_version, not_own};
use crate::restate::restate;
use crate::{Decision, Rejection};

/// The release and each correction allow at most three appeals, so this bounds all reviews.
const CORRECTION_COUNT_MAX: usize = 5;

/// An appeal or a correction. Its texts are sealed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Review {
    pub kind: ReviewKind,
    pub raised_at: Timestamp,
    /// The evaluation's revision at that time.
    pub base_revision: u32,
    /// The appealed questions.
    pub keys: Vec<String>,
    pub grounds: String,
    /// The login that appealed for the client.
    pub appellant: String,
    pub decision: Option<ReviewDecision>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReviewKind {
    AgentAppeal,
    ClientAppeal,
    Correction,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReviewDecision {
    /// The revision of the evaluation that it made.
    pub revision: u32,
    pub decided_at: Timestamp,
    pub author: String,
    pub comment: String,
    /// All answers.
    pub answers: Vec<QuestionAnswer>,
    pub changed_keys: Vec<String>,
    pub previous_score: Option<Score>,
    pub score: Option<Score>,
}

trunkline_model::saved_records! {
    Review { kind, raised_at, base_revision, keys, grounds, appellant, decision }
    ReviewDecision { revision, decided_at, author, comment, answers, changed_keys, previous_score, score }
}

trunkline_model::saved_choices! {
    ReviewKind { AgentAppeal, ClientAppeal, Correction }
}

/// What an evaluator sends to decide an appeal, or to correct an evaluation.
#[derive(Debug, Clone)]
pub struct Verdict {
    pub author: String,
    /// The revision that the evaluator read.
    pub base_revision: u32,
    /// The other answers stand.
    pub changes: Vec<QuestionAnswer>,
    pub comment: String,
}

impl ReviewKind {
    pub const ALL: [Self; 3] = [Self::AgentAppeal, Self::ClientAppeal, Self::Correction];

    pub(super) fn of_appellant(login: &str) -> Self {
        if login.is_empty() { Self::AgentAppeal } else { Self::ClientAppeal }
    }

    /// Whether a change by this kind of review gives a party a new appeal. The agent has the last one, so that appeals end.
    fn renews(self, appeal: Self) -> bool {
        matches!((self, appeal), (Self::Correction, _) | (Self::ClientAppeal, Self::AgentAppeal))
    }
}

impl Evaluation {
    /// The answers that count.
    pub fn answers(&self) -> &[QuestionAnswer] {
        self.decided().next_back().map_or(&self.assessment.answers, |(_, it)| &it.answers)
    }

    /// From 1. Each decided review adds one.
    pub fn revision(&self) -> u32 {
        self.decided().next_back().map_or(1, |(_, it)| it.revision)
    }

    /// One party's appeal does not keep the other from appealing in time, so there may be two.
    pub fn open_appeals(&self) -> impl Iterator<Item = &Review> {
        self.reviews.iter().filter(|it| it.decision.is_none())
    }

    /// Checks that a review of this kind can begin.
    pub fn admits(&self, kind: ReviewKind, now: Timestamp) -> Result<(), Rejection> {
        let mut earlier = self.reviews.iter().filter(|it| it.kind == kind);
        if kind == ReviewKind::Correction {
            return match (self.state, earlier.count()) {
                (EvaluationState::Released, ..CORRECTION_COUNT_MAX) => Ok(()),
                (EvaluationState::Released, _) => {
                    Err(Rejection::WrongState("evaluation has 5 corrections, and takes no more"))
                }
                (EvaluationState::Appealed, _) => Err(Rejection::WrongState("evaluation has an open appeal")),
                _ => Err(Rejection::WrongState("evaluation is not released")),
            };
        }
        if !self.released() {
            return Err(Rejection::Unknown("evaluation"));
        }
        let renewal =
            self.decided().rfind(|(review, it)| review.kind.renews(kind) && !it.changed_keys.is_empty());
        let renewed_revision = renewal.map_or(1, |(_, it)| it.revision);
        if earlier.any(|it| it.decision.is_none() || it.base_revision >= renewed_revision) {
            return Err(Rejection::WrongState("evaluation has had its one appeal"));
        }
        if now > self.appeal_until { Err(Rejection::TooLate) } else { Ok(()) }
    }

    fn decided(&self) -> impl DoubleEndedIterator<Item = (&Review, &ReviewDecision)> {
        self.reviews.iter().filter_map(|it| Some((it, it.decision.as_ref()?)))
    }

    /// An appeal is against the first evaluator, and against the one that last changed an appealed answer before it.
    fn appealed_against(&self, appeal: &Review, author: &str) -> bool {
        let changed = |key: &String| {
            let last = self
                .decided()
                .rfind(|(_, it)| it.revision <= appeal.base_revision && it.changed_keys.contains(key));
            last.is_some_and(|(_, it)| it.author == author)
        };
        appeal.kind != ReviewKind::Correction && (self.author == author || appeal.keys.iter().any(changed))
    }

    pub(super) fn begin_review(&mut self, kind: ReviewKind, raised_at: Timestamp) -> &mut Review {
        let (base_revision, index) = (self.revision(), self.reviews.len());
        let (keys, grounds, appellant) = Default::default();
        self.state = EvaluationState::Appealed;
        self.reviews.push(Review {
            kind,
            raised_at,
            base_revision,
            keys,
            grounds,
            appellant,
            decision: None,
        });
        &mut self.reviews[index]
    }

    /// Gives the oldest open review its decision.
    pub(super) fn end_review(
        &mut self,
        decided_at: Timestamp,
        author: &str,
        comment: &str,
        answers: &[QuestionAnswer],
        score: Option<Score>,
    ) {
        let decision = ReviewDecision {
            revision: self.revision() + 1,
            decided_at,
            author: author.to_owned(),
            comment: comment.to_owned(),
            answers: answers.to_vec(),
            changed_keys: changed_keys(self.answers(), answers),
            previous_score: std::mem::replace(&mut self.score, score.clone()),
            score,
        };
        if let Some(review) = self.reviews.iter_mut().find(|it| it.decision.is_none()) {
            review.decision = Some(decision);
        }
        if self.open_appeals().next().is_none() {
            self.state = EvaluationState::Released;
        }
        self.appeal_until = decided_at + APPEAL_WINDOW;
    }
}

/// Objects to the answers to some questions: for the client with its `client_login`, or else for the agent.
pub fn appeal(
    decision: &mut Decision<'_>,
    it: &Evaluation,
    client_login: Option<String>,
    keys: &[String],
    comment: String,
) -> Result<(), Rejection> {
    let author = client_login.unwrap_or_default();
    it.admits(ReviewKind::of_appellant(&author), decision.now)?;
    let answered = it.answers().iter().map(|it| &it.key);
    if let Some(key) = keys.iter().find(|key| answered.clone().all(|it| it != *key)) {
        return Err(Rejection::answer(key, "the evaluation has no answer to it"));
    }
    let keys = answered.filter(|it| keys.contains(it)).cloned().collect();
    let Evaluation { company_id, evaluation_id, contact_id, .. } = it.clone();
    decision.record(QualityFact::AppealRaised {
        company_id,
        evaluation_id,
        contact_id,
        keys,
        comment,
        author,
    });
    Ok(())
}

/// Decides the oldest open appeal. The verdict answers appealed questions, and those that a changed answer newly asks.
pub fn decide_appeal(
    decision: &mut Decision<'_>,
    it: &Evaluation,
    mut verdict: Verdict,
) -> Result<(), Rejection> {
    let appeal = it.open_appeals().next().ok_or(Rejection::WrongState("evaluation has no open appeal"))?;
    if it.appealed_against(appeal, &verdict.author) {
        return Err(Rejection::SameEvaluator);
    }
    // Without a revision, a repeated request must still not decide the appeal that waited behind its own.
    if verdict.base_revision == 0 {
        verdict.base_revision = appeal.base_revision;
    }
    let answers = revised_answers(decision, it, &verdict)?;
    let changed = |old: &QuestionAnswer| verdict.changes.iter().any(|new| new.key == old.key && new != old);
    if let Some(other) = it.answers().iter().find(|it| changed(it) && !appeal.keys.contains(&it.key)) {
        return Err(Rejection::answer(&other.key, "it is not part of the appeal"));
    }
    let (Evaluation { company_id, evaluation_id, contact_id, .. }, Verdict { author, comment, .. }) =
        (it.clone(), verdict);
    decision.record(QualityFact::AppealDecided {
        company_id,
        evaluation_id,
        contact_id,
        author,
        answers,
        comment,
    });
    restate(decision, it);
    Ok(())
}

/// Changes answers of a released evaluation. An evaluator that could not decide an appeal cannot change what it settled.
pub fn correct(decision: &mut Decision<'_>, it: &Evaluation, verdict: Verdict) -> Result<(), Rejection> {
    it.admits(ReviewKind::Correction, decision.now)?;
    let answers = revised_answers(decision, it, &verdict)?;
    let changed = changed_keys(it.answers(), &answers);
    if changed.is_empty() {
        return Err(Rejection::NothingCorrected);
    }
    let appeals = it.decided().filter(|(appeal, _)| it.appealed_against(appeal, &verdict.author));
    let mut settled = appeals.flat_map(|(appeal, it)| appeal.keys.iter().chain(&it.changed_keys));
    if let Some(key) = settled.find(|it| changed.contains(it)) {
        return Err(Rejection::DecidedOnAppeal(key.clone()));
    }
    let Evaluation { company_id, evaluation_id, contact_id, .. } = it.clone();
    let (author, comment) = (verdict.author.clone(), verdict.comment);
    decision.record(QualityFact::EvaluationCorrected {
        company_id,
        evaluation_id,
        contact_id,
        author,
        answers,
        comment,
    });
    restate(decision, it);
    Ok(())
}

/// All answers after a verdict.
fn revised_answers(
    decision: &Decision<'_>,
    it: &Evaluation,
    verdict: &Verdict,
) -> Result<Vec<QuestionAnswer>, Rejection> {
    not_own(decision, it, &verdict.author)?;
    if verdict.base_revision != it.revision() {
        return Err(Rejection::StaleRevision(it.revision()));
    }
    let standing = it.answers().iter().filter(|old| verdict.changes.iter().all(|new| new.key != old.key));
    let answers: Vec<_> = verdict.changes.iter().chain(standing).cloned().collect();
    checked(&form_of_version(decision, &it.form_id, it.form_version)?, &answers, true)
}

/// Also the questions that are asked only before, or only after.
fn changed_keys(before: &[QuestionAnswer], after: &[QuestionAnswer]) -> Vec<String> {
    let changed = before.iter().chain(after).filter(|it| !(before.contains(it) && after.contains(it)));
    changed.map(|it| it.key.clone()).collect::<BTreeSet<_>>().into_iter().collect()
}
