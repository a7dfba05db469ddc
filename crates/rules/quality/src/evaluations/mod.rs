//! Evaluations of agents' parts in contacts.
//!
//! ```text
//! assigned ─► submitted ─► released ◄─► appealed
//!     └───────────┴─► cancelled
//! ```
#![allow(clippy::missing_errors_doc, reason = "each rejection says why")]

pub mod calibrations;
mod record;
mod reviews;
pub mod sampling;
mod score;

use trunkline_model::facts::quality::{Assessment, EvaluationForm, QualityFact};
use trunkline_model::kernel::rows::{Order, Rows, below};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactId, EvaluationId, FormId, Millis, QueueId, Timestamp,
};

pub(crate) use self::record::fold;
pub use self::record::{Evaluation, EvaluationState, appealable, evaluation, form, of_period, open};
pub use self::reviews::{Review, ReviewDecision, ReviewKind, Verdict, appeal, correct, decide_appeal};
pub(crate) use self::score::basis_points;
pub use self::score::{Score, asked, checked, fitting};
use crate::contacts::DAY;
use crate::decision::digest;
use crate::restate::restate;
use crate::trials::defect_comments;
use crate::{Decision, Rejection, contact};

/// How long after the release, or the latest decision, appeals are taken.
const APPEAL_WINDOW: Millis = Millis(14 * DAY.0);
/// While a company has this many open evaluations, automatic picks add none.
const OPEN_COUNT_MAX: usize = 200;
const NOTE_COUNT_MAX: usize = 20;
/// The target of an evaluator's own pick.
pub const MANUAL: &str = "manual";

/// One agent's part of a contact that has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactPart {
    company_id: CompanyId,
    contact_id: ContactId,
    agent_id: AgentId,
    queue_id: QueueId,
    ended_at: Timestamp,
}

impl ContactPart {
    /// The part of an agent, or of the last one in charge.
    pub fn of(
        rows: &dyn Rows,
        contact_id: &ContactId,
        agent_id: Option<&AgentId>,
    ) -> Result<Self, Rejection> {
        let contact = contact(rows, contact_id).ok_or(Rejection::Unknown("contact"))?;
        let part = contact.parts().into_iter().find(|(it, _)| agent_id.is_none_or(|wanted| wanted == *it));
        let (agent_id, queue_id) = part.ok_or(Rejection::NotHandled)?;
        Ok(Self {
            company_id: contact.company_id.clone().ok_or(Rejection::Unknown("contact"))?,
            contact_id: contact_id.clone(),
            agent_id: agent_id.clone(),
            queue_id: queue_id.clone(),
            ended_at: contact.ended_at.ok_or(Rejection::ContactGoesOn)?,
        })
    }

    /// As [`ContactPart::of`], for a request that names the company. Another company's contact does not exist.
    pub fn of_company(
        rows: &dyn Rows,
        company_id: &CompanyId,
        contact_id: &ContactId,
        agent_id: Option<&AgentId>,
    ) -> Result<Self, Rejection> {
        if contact(rows, contact_id).is_none_or(|it| it.company_id.as_ref() != Some(company_id)) {
            return Err(Rejection::Unknown("contact"));
        }
        Self::of(rows, contact_id, agent_id)
    }

    /// The number of the version of its form that is in force. The first use of a version records it.
    fn form_version(&self, decision: &mut Decision<'_>) -> Result<(FormId, u32), Rejection> {
        let company = decision.directory.company(&self.company_id, decision.now);
        let form =
            company.and_then(|it| form_of(&it.evaluation_forms, &self.queue_id)).ok_or(Rejection::NoForm)?;
        let last: Vec<(u32, EvaluationForm)> =
            below(decision.rows(), &format!("form/{}/", form.form_id), Order::Descending, 1);
        let version = match last.first() {
            Some((version, last)) if last == form => *version,
            last => {
                let (company_id, version) = (self.company_id.clone(), last.map_or(1, |it| it.0 + 1));
                decision.record(QualityFact::FormVersionAdopted { company_id, version, form: form.clone() });
                version
            }
        };
        Ok((form.form_id.clone(), version))
    }
}

/// The form that names a queue, or else the one that names none.
fn form_of<'a>(forms: &'a [EvaluationForm], queue_id: &QueueId) -> Option<&'a EvaluationForm> {
    forms
        .iter()
        .find(|it| it.queues.contains(queue_id))
        .or_else(|| forms.iter().find(|it| it.queues.is_empty()))
}

/// A part has one evaluation, so a repeated request finds the first one's.
fn id_of(contact_id: &ContactId, agent_id: &AgentId) -> EvaluationId {
    EvaluationId::from_name(&digest(&[contact_id.as_str(), agent_id.as_str()]))
        .expect("hex digits are of the alphabet of ids")
}

pub fn of_contact(rows: &dyn Rows, contact_id: &ContactId) -> Vec<Evaluation> {
    let Some(contact) = contact(rows, contact_id) else { return Vec::new() };
    contact
        .parts()
        .into_iter()
        .filter_map(|(agent_id, _)| evaluation(rows, &id_of(contact_id, agent_id)))
        .collect()
}

/// The sealed texts of a contact's evaluations, calibrations and defects.
pub fn comments(rows: &dyn Rows, company_id: &CompanyId, contact_id: &ContactId) -> Vec<String> {
    let (mut evaluations, mut calibrations) =
        (of_contact(rows, contact_id), calibrations::latest(rows, company_id, None, usize::MAX));
    let of_evaluations =
        evaluations.iter_mut().filter(|it| it.company_id == *company_id).flat_map(Evaluation::comments_mut);
    let entries = calibrations
        .iter_mut()
        .filter(|it| it.contact_id == *contact_id)
        .flat_map(|it| it.entries.values_mut());
    let comments = of_evaluations.chain(entries.flat_map(Assessment::comments_mut)).map(std::mem::take);
    comments.chain(defect_comments(rows, company_id, contact_id)).collect()
}

/// Whether a part of the contact is assigned or scored.
pub fn is_evaluated(rows: &dyn Rows, contact_id: &ContactId) -> bool {
    !of_contact(rows, contact_id).is_empty()
}

/// Assigns a part. `target` is why it was picked, and empty for the random sample.
pub fn assign(
    decision: &mut Decision<'_>,
    part: ContactPart,
    target: &str,
) -> Result<EvaluationId, Rejection> {
    let evaluation_id = id_of(&part.contact_id, &part.agent_id);
    let before = evaluation(decision.rows(), &evaluation_id);
    let (form_id, form_version) = match &before {
        // Leaving a picked part out of the sample would bias the sample.
        Some(it) if target.is_empty() && !it.target.is_empty() => (it.form_id.clone(), it.form_version),
        Some(_) => return Ok(evaluation_id),
        None => part.form_version(decision)?,
    };
    let ContactPart { company_id, contact_id, agent_id, queue_id, ended_at } = part;
    let drafts = decision.directory.company(&company_id, decision.now).and_then(|it| it.drafts.as_deref());
    let draft_requested = before.is_none() && drafts.is_some_and(|it| it.evaluated);
    decision.record(QualityFact::EvaluationAssigned {
        company_id,
        evaluation_id: evaluation_id.clone(),
        contact_id,
        agent_id,
        queue_id,
        ended_at,
        form_id,
        form_version,
        target: target.to_owned(),
        draft_requested,
    });
    before.iter().filter(|it| it.released()).for_each(|it| restate(decision, it));
    Ok(evaluation_id)
}

/// An automatic pick. `None` when no form covers the part, or too many evaluations are open.
pub fn assign_targeted(
    decision: &mut Decision<'_>,
    contact_id: &ContactId,
    agent_id: Option<&AgentId>,
    target: &str,
) -> Result<Option<EvaluationId>, Rejection> {
    let part = ContactPart::of(decision.rows(), contact_id, agent_id)?;
    let open: Vec<EvaluationId> =
        below(decision.rows(), &format!("open/{}/", part.company_id), Order::Ascending, OPEN_COUNT_MAX);
    if open.len() == OPEN_COUNT_MAX {
        return Ok(None);
    }
    match assign(decision, part, target) {
        Err(Rejection::NoForm) => Ok(None),
        assigned => assigned.map(Some),
    }
}

/// Stores an evaluator's answers, and may release the evaluation. The texts are sealed.
pub fn submit(
    decision: &mut Decision<'_>,
    it: &Evaluation,
    author: &str,
    assessment: Assessment,
    released: bool,
) -> Result<(), Rejection> {
    unreleased(it)?;
    not_own(decision, it, author)?;
    let assessment =
        checked_assessment(&form_of_version(decision, &it.form_id, it.form_version)?, assessment, released)?;
    let Evaluation { company_id, evaluation_id, contact_id, .. } = it.clone();
    decision.record(QualityFact::EvaluationSubmitted {
        company_id: company_id.clone(),
        evaluation_id: evaluation_id.clone(),
        contact_id,
        author: author.to_owned(),
        assessment,
    });
    if released {
        decision.record(QualityFact::EvaluationReleased {
            company_id,
            evaluation_id,
            appeal_until: decision.now + APPEAL_WINDOW,
        });
        restate(decision, it);
    }
    Ok(())
}

/// Cancels an evaluation that is not released.
pub fn cancel(decision: &mut Decision<'_>, it: &Evaluation, author: &str) -> Result<(), Rejection> {
    unreleased(it)?;
    not_own(decision, it, author)?;
    let Evaluation { company_id, evaluation_id, .. } = it.clone();
    decision.record(QualityFact::EvaluationCancelled {
        company_id,
        evaluation_id,
        author: author.to_owned(),
    });
    Ok(())
}

/// Adds a note for the agent.
pub fn coach(
    decision: &mut Decision<'_>,
    it: &Evaluation,
    author: &str,
    comment: String,
) -> Result<(), Rejection> {
    if it.notes.len() >= NOTE_COUNT_MAX {
        return Err(Rejection::WrongState("evaluation has 20 notes, and takes no more"));
    }
    let (Evaluation { company_id, evaluation_id, contact_id, .. }, author) = (it.clone(), author.to_owned());
    decision.record(QualityFact::CoachingNoteAdded {
        company_id,
        evaluation_id,
        contact_id,
        author,
        comment,
    });
    Ok(())
}

fn unreleased(it: &Evaluation) -> Result<(), Rejection> {
    match it.state {
        EvaluationState::Assigned | EvaluationState::Submitted => Ok(()),
        EvaluationState::Released | EvaluationState::Appealed => {
            Err(Rejection::WrongState("evaluation is released"))
        }
        EvaluationState::Cancelled => Err(Rejection::WrongState("evaluation is cancelled")),
    }
}

fn not_own(decision: &Decision<'_>, it: &Evaluation, author: &str) -> Result<(), Rejection> {
    let own = decision.directory.person(author, decision.now).and_then(|person| person.agent_id.as_ref());
    if own == Some(&it.agent_id) { Err(Rejection::OwnContact) } else { Ok(()) }
}

fn form_of_version(
    decision: &Decision<'_>,
    form_id: &FormId,
    version: u32,
) -> Result<EvaluationForm, Rejection> {
    form(decision.rows(), form_id, version).ok_or(Rejection::NoForm)
}

fn checked_assessment(
    form: &EvaluationForm,
    assessment: Assessment,
    complete: bool,
) -> Result<Assessment, Rejection> {
    if let Some(mark) = assessment
        .marks
        .iter()
        .find(|mark| !mark.key.is_empty() && form.questions().all(|it| it.key != mark.key))
    {
        return Err(Rejection::answer(&mark.key, "the form has no such question"));
    }
    Ok(Assessment { answers: checked(form, &assessment.answers, complete)?, ..assessment })
}
