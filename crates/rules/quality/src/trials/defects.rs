//! The defects of a trial. The operator marks one fixed; only the company closes it.

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{DefectExample, DefectSeverity, DefectStatus, QualityFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, read, write};
use trunkline_model::vocabulary::{CompanyId, ContactId, DefectId, Timestamp, TrialId};

use super::{TrialRejection, check_manager, date, present};
use crate::decision::Decision;

const DEFECT_COUNT_MAX: usize = 500;
/// A defect's row keeps its first entry and the latest others.
const ENTRY_COUNT_MAX: usize = 50;

/// A fault that was found during a trial.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Defect {
    pub defect_id: DefectId,
    pub trial_id: TrialId,
    pub severity: DefectSeverity,
    pub title: String,
    pub owner: String,
    pub due_date: String,
    pub examples: Vec<DefectExample>,
    pub entries: Vec<DefectEntry>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefectEntry {
    pub status: DefectStatus,
    pub author: String,
    pub comment: String,
    pub changed_at: Timestamp,
}

trunkline_model::saved_records! {
    Defect { defect_id, trial_id, severity, title, owner, due_date, examples, entries }
    DefectEntry { status, author, comment, changed_at }
}

impl Defect {
    pub fn status(&self) -> DefectStatus {
        self.entries.last().map_or(DefectStatus::Open, |it| it.status)
    }

    /// Whether it is open after its due date. `today` is `YYYY-MM-DD`.
    pub fn overdue(&self, today: &str) -> bool {
        self.status() == DefectStatus::Open && !self.due_date.is_empty() && self.due_date.as_str() < today
    }
}

fn key(company_id: &CompanyId, defect_id: &DefectId) -> String {
    format!("defect/{company_id}/{defect_id}")
}

pub fn defect(rows: &dyn Rows, company_id: &CompanyId, defect_id: &DefectId) -> Option<Defect> {
    read(rows, &key(company_id, defect_id))
}

/// The texts of a company's defects that are sealed under a contact's key. A change is under that of the first example.
pub(crate) fn defect_comments(
    rows: &dyn Rows,
    company_id: &CompanyId,
    contact_id: &ContactId,
) -> Vec<String> {
    let mut comments = Vec::new();
    for it in below::<Defect>(rows, &format!("defect/{company_id}/"), Order::Ascending, usize::MAX) {
        if it.examples.first().is_some_and(|it| it.contact_id == *contact_id) {
            comments.extend(it.entries.into_iter().map(|it| it.comment));
        }
        comments
            .extend(it.examples.into_iter().filter(|it| it.contact_id == *contact_id).map(|it| it.comment));
    }
    comments
}

/// A `running` trial inherits the defects that earlier ones left unclosed: another id must not clear them.
pub(super) fn of_trial(
    rows: &dyn Rows,
    company_id: &CompanyId,
    trial_id: &TrialId,
    running: bool,
) -> Vec<Defect> {
    let mut defects: Vec<Defect> =
        below(rows, &format!("defect/{company_id}/"), Order::Ascending, usize::MAX);
    defects.retain(|it| it.trial_id == *trial_id || (running && it.status() != DefectStatus::Closed));
    defects.sort_by_key(|it| it.entries.first().map(|it| it.changed_at));
    defects
}

pub(super) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    let changed_at = recorded.meta.occurred_at;
    match &recorded.fact {
        QualityFact::DefectRaised {
            company_id,
            trial_id,
            defect_id,
            severity,
            title,
            owner,
            due_date,
            examples,
            author,
        } => {
            let [title, owner, due_date, author] = [title, owner, due_date, author].map(String::clone);
            let entries =
                vec![DefectEntry { status: DefectStatus::Open, author, comment: String::new(), changed_at }];
            let (trial_id, severity, examples) = (trial_id.clone(), *severity, examples.clone());
            let raised = Defect {
                defect_id: defect_id.clone(),
                trial_id,
                severity,
                title,
                owner,
                due_date,
                examples,
                entries,
            };
            write(rows, &key(company_id, defect_id), &raised);
        }
        QualityFact::DefectChanged { company_id, defect_id, status, owner, due_date, comment, author } => {
            let Some(mut changed) = defect(rows, company_id, defect_id) else { return };
            let [owner, due_date, comment, author] = [owner, due_date, comment, author].map(String::clone);
            if changed.entries.len() == ENTRY_COUNT_MAX {
                changed.entries.remove(1);
            }
            changed.entries.push(DefectEntry { status: *status, author, comment, changed_at });
            write(rows, &key(company_id, defect_id), &Defect { owner, due_date, ..changed });
        }
        // The other facts are not about defects.
        _ => {}
    }
}

/// A defect to record. The comments of its examples are sealed.
#[derive(Debug, Clone)]
pub struct NewDefect {
    pub defect_id: DefectId,
    pub severity: DefectSeverity,
    pub title: String,
    pub owner: String,
    pub due_date: String,
    pub examples: Vec<DefectExample>,
    pub author: String,
}

/// Records a defect of the trial in progress. The same id again changes nothing.
pub fn raise_defect(
    decision: &mut Decision<'_>,
    company_id: &CompanyId,
    new: NewDefect,
) -> Result<Defect, TrialRejection> {
    let NewDefect { defect_id, severity, title, owner, due_date, examples, author } = new;
    if let Some(known) = defect(decision.rows(), company_id, &defect_id) {
        return Ok(known);
    }
    let state = present(decision, company_id)?;
    let trial_id = state.running.ok_or(TrialRejection::NoTrial)?.trial_id;
    if state.defects.len() >= DEFECT_COUNT_MAX {
        return Err(TrialRejection::TooManyDefects(DEFECT_COUNT_MAX));
    }
    if !due_date.is_empty() {
        date(&due_date)?;
    }
    decision.record(QualityFact::DefectRaised {
        company_id: company_id.clone(),
        trial_id,
        defect_id: defect_id.clone(),
        severity,
        title,
        owner,
        due_date,
        examples,
        author,
    });
    defect(decision.rows(), company_id, &defect_id).ok_or(TrialRejection::UnknownDefect)
}

/// A change of a defect. Defects can be changed after their trial has ended.
#[derive(Debug, Clone)]
pub enum DefectChange {
    /// By the operator.
    Update {
        fixed: bool,
        /// Unchanged when empty.
        owner: String,
        /// Unchanged when empty.
        due_date: String,
    },
    /// By a manager of the company.
    Review {
        /// Closes it; otherwise it is open again.
        closed: bool,
    },
}

/// Changes a defect. `comment` is sealed.
pub fn change_defect(
    decision: &mut Decision<'_>,
    (company_id, defect_id): (&CompanyId, &DefectId),
    change: DefectChange,
    comment: String,
    author: String,
) -> Result<Defect, TrialRejection> {
    let old = defect(decision.rows(), company_id, defect_id).ok_or(TrialRejection::UnknownDefect)?;
    let (status, owner, due_date) = match change {
        DefectChange::Update { .. } if old.status() == DefectStatus::Closed => {
            return Err(TrialRejection::DefectClosed);
        }
        DefectChange::Update { fixed, owner, due_date } => {
            let due_date =
                if due_date.is_empty() { old.due_date.clone() } else { date(&due_date)?.to_string() };
            let owner = if owner.is_empty() { old.owner.clone() } else { owner };
            (if fixed { DefectStatus::Fixed } else { old.status() }, owner, due_date)
        }
        DefectChange::Review { closed } => {
            check_manager(decision, company_id, &author)?;
            (
                if closed { DefectStatus::Closed } else { DefectStatus::Open },
                old.owner.clone(),
                old.due_date.clone(),
            )
        }
    };
    if (status, &owner, &due_date) == (old.status(), &old.owner, &old.due_date) && comment.is_empty() {
        return Ok(old);
    }
    decision.record(QualityFact::DefectChanged {
        company_id: company_id.clone(),
        defect_id: defect_id.clone(),
        status,
        owner,
        due_date,
        comment,
        author,
    });
    defect(decision.rows(), company_id, defect_id).ok_or(TrialRejection::UnknownDefect)
}
