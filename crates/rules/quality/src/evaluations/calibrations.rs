//! Calibrations: several people score one contact without seeing each other's answers. The scores never count for the agent.

use std::collections::BTreeMap;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{Assessment, EvaluationForm, QualityFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{AgentId, CalibrationId, CompanyId, ContactId, FormId, Timestamp};

use super::score::points;
use super::{ContactPart, basis_points, checked_assessment, form_of_version};
use crate::contacts::{dated, following};
use crate::{Decision, Rejection};

const PARTICIPANT_COUNT_MAX: usize = 50;

/// One contact that several people score. Its texts are sealed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Calibration {
    pub calibration_id: CalibrationId,
    pub company_id: CompanyId,
    pub contact_id: ContactId,
    pub agent_id: AgentId,
    pub form_id: FormId,
    pub form_version: u32,
    pub opened_at: Timestamp,
    pub author: String,
    pub closed: bool,
    /// By login.
    pub entries: BTreeMap<String, Assessment>,
}

trunkline_model::saved_records! {
    Calibration {
        calibration_id, company_id, contact_id, agent_id, form_id, form_version, opened_at, author, closed, entries
    }
}

impl Calibration {
    /// Whether a participant gave the reference's points for a question. Before the close, no answer agrees.
    pub fn agrees(&self, login: &str, key: &str) -> bool {
        let given = |login: &str| self.entries.get(login).map(|it| points(&it.answers, key));
        self.closed && given(login) == given(&self.author)
    }

    /// The share of the form's questions on which a participant agrees, once the calibration is closed.
    pub fn agreement(&self, form: &EvaluationForm, login: &str) -> Option<u32> {
        let agreeing = form.questions().filter(|it| self.agrees(login, &it.key)).count();
        basis_points(agreeing as u64, form.questions().count() as u64).filter(|_| self.closed)
    }
}

pub fn calibration(rows: &dyn Rows, calibration_id: &CalibrationId) -> Option<Calibration> {
    read(rows, &format!("calibration/{calibration_id}"))
}

/// A company's calibrations, newest first.
pub fn latest(
    rows: &dyn Rows,
    company_id: &CompanyId,
    after: Option<&(Timestamp, String)>,
    count_max: usize,
) -> Vec<Calibration> {
    let ids: Vec<CalibrationId> =
        following(rows, &format!("calibrated/{company_id}"), after, Order::Descending, count_max);
    ids.iter().filter_map(|it| calibration(rows, it)).collect()
}

/// Opens a calibration whose reference is its author's answers.
pub fn open(
    decision: &mut Decision<'_>,
    calibration_id: CalibrationId,
    part: ContactPart,
    author: String,
) -> Result<(), Rejection> {
    let (form_id, form_version) = part.form_version(decision)?;
    let ContactPart { company_id, contact_id, agent_id, .. } = part;
    decision.record(QualityFact::CalibrationOpened {
        company_id,
        calibration_id,
        contact_id,
        agent_id,
        form_id,
        form_version,
        author,
    });
    Ok(())
}

/// Stores or replaces a participant's answers.
pub fn score(
    decision: &mut Decision<'_>,
    it: Calibration,
    author: String,
    assessment: Assessment,
) -> Result<(), Rejection> {
    if it.closed {
        return Err(Rejection::WrongState("calibration is closed"));
    }
    if it.entries.len() >= PARTICIPANT_COUNT_MAX && !it.entries.contains_key(&author) && author != it.author {
        return Err(Rejection::WrongState("calibration has 50 participants, and takes no more"));
    }
    let assessment =
        checked_assessment(&form_of_version(decision, &it.form_id, it.form_version)?, assessment, true)?;
    let Calibration { company_id, calibration_id, contact_id, .. } = it;
    decision.record(QualityFact::CalibrationScored {
        company_id,
        calibration_id,
        contact_id,
        author,
        assessment,
    });
    Ok(())
}

/// Closes a calibration, which shows every participant all answers.
pub fn close(decision: &mut Decision<'_>, it: Calibration, author: String) -> Result<(), Rejection> {
    if !it.entries.contains_key(&it.author) {
        return Err(Rejection::WrongState(
            "reference is missing: the evaluator that opened the calibration has not scored it",
        ));
    }
    if !it.closed {
        decision.record(QualityFact::CalibrationClosed {
            company_id: it.company_id,
            calibration_id: it.calibration_id,
            author,
        });
    }
    Ok(())
}

pub(crate) fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<QualityFact>) {
    let changed = match fact {
        QualityFact::CalibrationOpened {
            company_id,
            calibration_id,
            contact_id,
            agent_id,
            form_id,
            form_version,
            author,
        } => {
            write(
                rows,
                &dated(&format!("calibrated/{company_id}"), meta.occurred_at, calibration_id.as_str()),
                calibration_id,
            );
            Some(Calibration {
                calibration_id: calibration_id.clone(),
                company_id: company_id.clone(),
                contact_id: contact_id.clone(),
                agent_id: agent_id.clone(),
                form_id: form_id.clone(),
                form_version: *form_version,
                opened_at: meta.occurred_at,
                author: author.clone(),
                closed: false,
                entries: BTreeMap::new(),
            })
        }
        QualityFact::CalibrationScored { calibration_id, author, assessment, .. } => {
            calibration(rows, calibration_id).map(|mut it| {
                it.entries.insert(author.clone(), assessment.clone());
                it
            })
        }
        QualityFact::CalibrationClosed { calibration_id, .. } => {
            calibration(rows, calibration_id).map(|it| Calibration { closed: true, ..it })
        }
        // The other facts have folds of their own.
        _ => None,
    };
    if let Some(it) = changed {
        write(rows, &format!("calibration/{}", it.calibration_id), &it);
    }
}
