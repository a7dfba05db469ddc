//! Decides which items the ledger still lacks of a piece of work. An item that is written stays as it is, also if an earlier
//! release measured it by other rules.

use std::collections::BTreeSet;

use crate::ledger::Ledger;
use crate::parts::{part_id, parts};
use crate::rating::rate;
use crate::terms::Terms;
use crate::work::Work;
use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{ItemId, Millis};

/// The ids under which a ledger can have a piece of work.
pub fn item_ids(terms: &Terms, work: &Work) -> BTreeSet<ItemId> {
    let parts = parts(terms, work).into_iter().map(|it| it.item_id);
    parts.chain([work.item_id.clone()]).chain(part_id(&work.item_id, Millis::ZERO)).collect()
}

/// The facts that a ledger lacks of a piece of work; they belong in one record. `ledger` has at least the entries of its
/// [`item_ids`]. Once it has these facts too, none is left.
pub fn unwritten(terms: &Terms, work: &Work, ledger: &Ledger) -> Vec<BillingFact> {
    if ledger.contains(&work.item_id) || was_cut_elsewhere(terms, work, ledger) {
        return Vec::new();
    }
    let mut facts = rate(terms, work);
    facts.retain(|it| it.item_id().is_none_or(|it| !ledger.contains(it)));
    facts
}

/// Whether the ledger's first part of the work ends at another instant, as after a change of the time zone. The parts would then
/// have other ids, and charge the same time again.
fn was_cut_elsewhere(terms: &Terms, work: &Work, ledger: &Ledger) -> bool {
    let Some(first) = part_id(&work.item_id, Millis::ZERO).filter(|it| ledger.contains(it)) else {
        return false;
    };
    let ended_at =
        ledger.item(&first).map(|it| it.occurred_at).or(ledger.measured(&first).map(|it| it.ended_at));
    !parts(terms, work).iter().any(|it| it.item_id == first && Some(it.occurred_at) == ended_at)
}
