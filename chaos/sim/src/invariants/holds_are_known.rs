//! When a conversation ends, agent-state and the contacts log agree on whether it was on hold.
//!
//! Otherwise the boards show an agent on hold who talks, and the timesheet is wrong for the rest of the call.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_invariants::History;
use trunkline_model::facts::{AgentFact, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{ContactId, Party};

use super::Verdict;

pub(crate) const NAME: &str = "holds_are_known";

/// Compares the two logs. A contact that a blind media node had is in neither; for one whose node was briefly lost, it is unknown
/// what agent-state was told.
pub(crate) fn end(history: &History) -> Verdict {
    let mut held_by: BTreeMap<&ContactId, BTreeSet<Party>> = BTreeMap::new();
    for seen in history.contact_facts() {
        match seen.fact {
            ContactFact::ContactConnected { contact_id, .. } => {
                drop(held_by.insert(contact_id, BTreeSet::new()))
            }
            ContactFact::LegHeld { contact_id, by, .. } => {
                held_by.entry(contact_id).or_default().insert(*by);
            }
            ContactFact::LegRetrieved { contact_id, by, .. } => {
                held_by.entry(contact_id).or_default().remove(by);
            }
            _ => {}
        }
    }
    let (mut on_hold, mut unproven) = (BTreeSet::new(), BTreeSet::new());
    for seen in history.agent_facts() {
        match seen.fact {
            AgentFact::ReservationHeld { token, .. } => drop(on_hold.insert(*token)),
            AgentFact::ReservationRetrieved { token, .. } => drop(on_hold.remove(token)),
            AgentFact::ReservationUnconfirmed { token, .. } => drop(unproven.insert(*token)),
            AgentFact::ReservationReleased {
                contact_id, token, outcome: ReleaseOutcome::Completed, ..
            } if !unproven.contains(token) => {
                let Some(held_by) = held_by.get(contact_id) else { continue };
                if on_hold.contains(token) == held_by.is_empty() {
                    return Err(format!(
                        "{contact_id} ended on hold by {held_by:?}, and agent-state knew otherwise"
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
