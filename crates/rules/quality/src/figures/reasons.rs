//! Reasons for contact, which agents choose beside the wrap-up code.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::{QualityFact, ReasonGroup};
use trunkline_model::kernel::rows::{Rows, read};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Timestamp};

use crate::contacts::DAY;
use crate::{ContactSummary, Decision, Rejection, contact};

/// The reason of a contact; empty where no agent chose one.
pub fn reason(rows: &dyn Rows, contact_id: &ContactId) -> String {
    read(rows, &format!("reason/{contact_id}")).unwrap_or_default()
}

/// A contact in which an agent has or had a part, and its company.
///
/// # Errors
/// For any other contact.
pub fn own_contact(
    rows: &dyn Rows,
    agent_id: &AgentId,
    contact_id: &ContactId,
) -> Result<(CompanyId, ContactSummary), Rejection> {
    let own =
        contact(rows, contact_id).filter(|it| it.history.agents.iter().any(|it| it.agent_id == *agent_id));
    own.and_then(|it| Some((it.company_id.clone()?, it))).ok_or(Rejection::Unknown("contact"))
}

/// The reasons that a company's agents choose from.
pub fn choices(directory: &Directory, company_id: &CompanyId, now: Timestamp) -> Vec<String> {
    directory.company(company_id, now).map(|it| ReasonGroup::choices(&it.contact_reasons)).unwrap_or_default()
}

/// Names the reason for a contact.
///
/// # Errors
/// When the contact is not the agent's or ended more than a day ago, or the reason is not listed.
pub fn choose(
    decision: &mut Decision<'_>,
    agent_id: AgentId,
    contact_id: ContactId,
    chosen: String,
) -> Result<(), Rejection> {
    let (company_id, contact) = own_contact(decision.rows(), &agent_id, &contact_id)?;
    if contact.ended_at.is_some_and(|at| at + DAY < decision.now) {
        return Err(Rejection::TooLate);
    }
    if !choices(decision.directory, &company_id, decision.now).contains(&chosen) {
        return Err(Rejection::Unknown("reason for contact"));
    }
    if reason(decision.rows(), &contact_id) != chosen {
        decision.record(QualityFact::ContactReasonChosen {
            company_id,
            contact_id,
            agent_id,
            reason: chosen,
        });
    }
    Ok(())
}
