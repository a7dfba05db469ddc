//! Contacts that are free under every price, because they were spam or needed no answer.
//!
//! Their messages and their earlier agents' work are in the ledger before the result is known. So the exemption is an entry of its
//! own, which a month applies when it is added up.

use crate::work::{Piece, Work, item_id};
use trunkline_model::facts::{BillingFact, ContactFact, Recorded};

/// The exemption that a fact declares, as work without duration.
pub(super) fn work_of(event: &Recorded<ContactFact>) -> Option<Work> {
    let result = event.fact.exemption()?;
    let ContactFact::ContactClosedUnanswered { contact_id, company_id, queue_id, arrived_at, .. } =
        &event.fact
    else {
        return None;
    };
    Some(Work {
        contact_id: Some(contact_id.clone()),
        began_at: event.meta.occurred_at.min(*arrived_at),
        ..Work::of_piece(
            item_id('x', contact_id.as_str())?,
            company_id,
            queue_id,
            Piece::Exemption(result),
            &event.meta,
        )
    })
}

/// The entry of an exemption; `None` for other work. It is written without a contract too, because a later one prices suspended work.
pub(crate) fn entry(work: &Work) -> Option<BillingFact> {
    let Piece::Exemption(result) = work.piece? else { return None };
    Some(BillingFact::ContactExempted {
        item_id: work.item_id.clone(),
        company_id: work.company_id.clone()?,
        contact_id: work.contact_id.clone()?,
        result,
        began_at: work.began_at,
        ended_at: work.ended_at,
        causes: work.causes.clone(),
    })
}
