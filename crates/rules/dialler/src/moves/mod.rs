//! What the dialler copies of a company that joins its cell, and the fold of those copies.

use std::collections::BTreeSet;

use trunkline_directory_rules::moves::{CellMoves, CompanyMove, fold_step};
use trunkline_model::facts::campaigns::DoNotCallFileState;
use trunkline_model::facts::{AgentFact, AnyFact, ContactFact, MoveStage, MoveStep, Recorded};
use trunkline_model::kernel::restored;
use trunkline_model::kernel::rows::{Order, RowsMut, below, write};
use trunkline_model::vocabulary::{AttemptId, Channel, CompanyId, ContactId, LogName, Millis};

use crate::fold::{apply, fold_agents_record, fold_contacts_record};
use crate::index::{Index, key};

/// A call that is under way at a move has begun, and ends, within this time of it.
pub const CALLS_FOLLOWED_FOR: Millis = Millis::from_secs(12 * 3_600);

/// Whether a moving company takes a fact along. `seen` has its calls that the rows do not have yet.
pub fn is_copied(
    moves: CellMoves<'_>,
    moved: &CompanyMove,
    seen: &mut BTreeSet<ContactId>,
    Recorded { meta, fact }: &Recorded<AnyFact>,
) -> bool {
    let (index, company_id) = (Index(moves.rows), &moved.company_id);
    let contact_id = match fact {
        AnyFact::Campaigns(fact) => return fact.company_id() == Some(company_id),
        AnyFact::Contacts(fact) => Some(fact.contact_id()),
        AnyFact::Agents(fact) => fact.contact_id(),
        _ => None,
    };
    let Some(contact_id) = contact_id else { return false };
    if let Some(attempt_id) = AttemptId::of_contact(contact_id) {
        let attempt = index.attempt(&attempt_id).filter(|it| it.company_id == *company_id);
        return attempt.is_some_and(|it| it.settlement.is_none() || outlasts_settlement(fact));
    }
    // The campaigns log has what the former cell concluded from earlier calls.
    if meta.recorded_at < moved.at.min(moves.now) - CALLS_FOLLOWED_FOR {
        return false;
    }
    if let AnyFact::Contacts(
        ContactFact::ContactArrived { company_id: Some(of), caller: Some(_), .. }
        | ContactFact::CallbackPromised { company_id: of, .. },
    )
    | AnyFact::Agents(AgentFact::AgentReserved { company_id: of, channel: Channel::Voice, .. }) = fact
        && of == company_id
        && index.has_numbers(company_id)
    {
        seen.insert(contact_id.clone());
    }
    seen.contains(contact_id) || index.desk_call(contact_id).is_some_and(|it| it.company_id == *company_id)
}

/// Whether the reports of an attempt need a fact of its call.
fn outlasts_settlement(fact: &AnyFact) -> bool {
    matches!(
        fact,
        AnyFact::Contacts(
            ContactFact::ContactArrived { .. }
                | ContactFact::AnswerClassified { .. }
                | ContactFact::MachineMessageRequested { .. }
                | ContactFact::MachineMessageLeft { .. }
        ) | AnyFact::Agents(AgentFact::ScriptAnswered { .. })
    )
}

pub(crate) fn fold_move(rows: &mut dyn RowsMut, company_id: &CompanyId, step: &MoveStep) {
    fold_step(rows, LogName::Campaigns, company_id, step);
    for record in &step.records {
        let (mut contacts, mut agents) = (Vec::new(), Vec::new());
        for Recorded { meta, fact } in &record.facts {
            match fact {
                // Its number does not tell whether it is new: after a move of an earlier release, a stream began again.
                AnyFact::Campaigns(fact) => {
                    let sequence = Index(&*rows).sequence(&meta.stream).max(meta.sequence);
                    write(rows, &key::sequence(&meta.stream), &sequence);
                    apply(rows, meta, fact);
                }
                AnyFact::Contacts(fact) => contacts.push(Recorded { meta: meta.clone(), fact: fact.clone() }),
                AnyFact::Agents(fact) => agents.push(Recorded { meta: meta.clone(), fact: fact.clone() }),
                // Channels copies the threads log.
                _ => {}
            }
        }
        fold_contacts_record(rows, &contacts);
        fold_agents_record(rows, &agents);
    }
    if step.stage == MoveStage::Arrived {
        restore_postponed(rows, company_id);
    }
}

fn restore_postponed(rows: &mut dyn RowsMut, company_id: &CompanyId) {
    for (key, row) in
        below::<(String, Vec<u8>)>(&*rows, &key::postponed(company_id, ""), Order::Ascending, usize::MAX)
    {
        rows.remove(&key::postponed(company_id, &key));
        let of_call = || Index(&*rows).desk_call(&restored(&row)?)?.work_key();
        let file = || {
            restored(&row)
                .and_then(|(list, file_id): (_, String)| Index(&*rows).do_not_call_file(&list, &file_id))
        };
        // Later facts would have removed these rows.
        let outdated = if key.starts_with(key::UNMATCHED) || key.starts_with(key::CODED) {
            of_call().as_ref() != Some(&key)
        } else {
            key.starts_with(&key::undoing(""))
                && file().is_none_or(|it| it.state != DoNotCallFileState::Undoing)
        };
        if !outdated && rows.get(&key).is_none() {
            rows.put(&key, row);
        }
    }
}
