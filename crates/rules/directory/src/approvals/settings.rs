//! The keys that quality leads and planners change without being administrators, and how a change of them meets proposals
//! (docs/adr/0084).

use trunkline_model::facts::{ApprovalScope, Company, DirectoryFact, SpeechSettings};

use crate::{Directory, ProposalRecord};

/// Keys of one definition that share a permission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingsSection {
    Quality,
    Exam,
    Scorecards,
    Planning,
}

impl SettingsSection {
    /// The place of each key in a document's company, or in its operator for scorecards and planning.
    pub const fn paths(self) -> &'static [&'static str] {
        match self {
            Self::Quality => &["evaluation_forms", "contact_reasons", "speech.phrases"],
            Self::Exam => &["exam"],
            Self::Scorecards => &["scorecards"],
            Self::Planning => &["staff_groups", "rosters"],
        }
    }

    /// The keys whose change can need the company's approval.
    pub fn approval_keys(self, company: &Company) -> &'static [&'static str] {
        match self {
            Self::Quality if company.approvals.contains(&ApprovalScope::Forms) => &["evaluation_forms"],
            Self::Exam if !company.approvals.is_empty() && company.exam.is_some() => &["exam"],
            _ => &[],
        }
    }
}

/// A pending or rejected proposal that changes only a company's quality settings and exam.
#[derive(Debug, Clone, Copy)]
pub struct SettingsProposal<'a> {
    pub record: &'a ProposalRecord,
    pub proposed: &'a Company,
}

impl SettingsProposal<'_> {
    pub fn pending(&self) -> bool {
        self.record.decision.is_none()
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettingsRejection {
    #[error(
        "this would supersede a change of the company that waits for the client's approval: ask an administrator"
    )]
    ProposalWaiting,
    #[error("only an administrator makes an exam required or voluntary, or removes a required one")]
    ExamRequirement,
    #[error(
        "the client has rejected exactly this: change it, or ask an administrator to withdraw the proposal"
    )]
    RejectedBefore,
}

impl Directory {
    /// The company's last proposal about its own definition, if that is unsettled and about settings alone.
    pub fn settings_proposal<'a>(&'a self, company: &'a Company) -> Option<SettingsProposal<'a>> {
        let last = self.company_proposals(company).next()?;
        (last.record.unsettled() && of_settings(last, company)).then_some(last)
    }

    /// A company's definition is proposed whole, so a second change of it supersedes the first.
    ///
    /// # Errors
    /// When a proposal is pending, other than the one that the change has `continued`.
    pub fn supersedes_no_proposal(
        &self,
        company: &Company,
        continued: Option<SettingsProposal<'_>>,
    ) -> Result<(), SettingsRejection> {
        let mut pending = self.company_proposals(company).filter(SettingsProposal::pending);
        if pending.any(|it| continued.is_none_or(|continued| continued.record != it.record)) {
            return Err(SettingsRejection::ProposalWaiting);
        }
        Ok(())
    }

    /// Checks what the rules of a document do not: that a change of settings stays within its author's permission, and has an effect.
    pub fn check_settings(&self, old: &Company, new: &Company) -> Result<(), SettingsRejection> {
        // A required exam keeps uncertified agents from the company's queues.
        if exam_required(old) != exam_required(new) {
            return Err(SettingsRejection::ExamRequirement);
        }
        let mut rejected = self.company_proposals(old).filter(|it| it.record.unsettled() && !it.pending());
        if rejected.any(|it| it.proposed == new && of_settings(it, old)) {
            return Err(SettingsRejection::RejectedBefore);
        }
        Ok(())
    }

    /// The proposals that define the company anew, newest first.
    fn company_proposals<'a>(&'a self, company: &'a Company) -> impl Iterator<Item = SettingsProposal<'a>> {
        self.proposals().filter_map(|record| {
            record.proposal.facts.iter().find_map(|fact| match fact {
                DirectoryFact::CompanyDefined(proposed) if proposed.company_id == company.company_id => {
                    Some(SettingsProposal { record, proposed })
                }
                _ => None,
            })
        })
    }
}

fn exam_required(company: &Company) -> bool {
    company.exam.as_ref().is_some_and(|it| !it.voluntary)
}

/// Whether a change of settings could have made the proposal from the definition in force.
fn of_settings(SettingsProposal { record, proposed }: SettingsProposal<'_>, in_force: &Company) -> bool {
    let rest = Company {
        evaluation_forms: in_force.evaluation_forms.clone(),
        contact_reasons: in_force.contact_reasons.clone(),
        speech: SpeechSettings { phrases: in_force.speech.phrases.clone(), ..proposed.speech.clone() },
        exam: in_force.exam.clone(),
        ..proposed.clone()
    };
    matches!(record.replaced.as_slice(), [Some(DirectoryFact::CompanyDefined(it))] if it == in_force)
        && record.proposal.planned_at.is_none()
        && rest == *in_force
        && exam_required(proposed) == exam_required(in_force)
}
