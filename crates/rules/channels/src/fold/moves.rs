//! Folds the contacts that a company's threads had in a former cell. All have ended before this cell serves the company.
//!
//! Their copies are in the threads log, so they may be folded before or after any of the cell's own contacts.

use std::collections::BTreeSet;

use trunkline_model::facts::{AnyFact, ContactFact, Recorded};
use trunkline_model::vocabulary::{CompanyId, ContactId, ThreadId, Timestamp};

use super::{contacts, deliveries, surveys};
use crate::case_lists::relist;
use crate::index::Index;
use crate::rows::{RowsMut, key, read, write};

/// Whether a moving company takes a fact along. `seen` has its contacts that the rows do not have yet.
pub fn is_copied(
    index: Index<'_>,
    company_id: &CompanyId,
    seen: &mut BTreeSet<ContactId>,
    fact: &AnyFact,
) -> bool {
    use ContactFact as F;
    match fact {
        AnyFact::Threads(fact) => fact.company_id() == Some(company_id),
        AnyFact::Contacts(F::ContactThreadAssigned { contact_id, thread_id, .. }) => {
            let own = index.thread_of(company_id, thread_id).is_ok();
            seen.extend(own.then(|| contact_id.clone()));
            own
        }
        AnyFact::Contacts(
            F::ContactMessageAdded { contact_id, company_id: of, .. }
            | F::ContactConnected { contact_id, company_id: of, .. }
            | F::ContactClosedUnanswered { contact_id, company_id: of, .. }
            | F::ContactReplyUpdated { contact_id, company_id: of, .. }
            | F::RatingRequested { contact_id, company_id: of, .. }
            | F::RatingGiven { contact_id, company_id: of, .. }
            | F::ContactEnded { contact_id, company_id: Some(of), .. },
        ) => of == company_id && (seen.contains(contact_id) || index.contact(contact_id).is_some()),
        // The other facts matter only while a contact is live.
        _ => false,
    }
}

/// Returns the contact's thread.
pub(super) fn fold_former_contact(
    rows: &mut dyn RowsMut,
    company_id: &CompanyId,
    event: &Recorded<ContactFact>,
) -> Option<ThreadId> {
    let Recorded { meta, fact } = event;
    let sequence = Index(&*rows).copied_sequence(fact.contact_id()).max(meta.sequence);
    write(rows, &key::copied_sequence(fact.contact_id()), &sequence);
    let latest = read::<Timestamp>(&*rows, &key::last_copied_contact(company_id)).unwrap_or_default();
    write(rows, &key::last_copied_contact(company_id), &latest.max(meta.recorded_at));
    let thread_id = match fact {
        ContactFact::ContactThreadAssigned { thread_id, .. }
        | ContactFact::ContactReplyUpdated { thread_id, .. }
        | ContactFact::RatingRequested { thread_id, .. }
        | ContactFact::RatingGiven { thread_id, .. } => thread_id.clone(),
        _ => Index(&*rows).contact(fact.contact_id())?.thread_id,
    };
    deliveries::count_reply(rows, &thread_id, event);
    contacts::fold_work(rows, &thread_id, event);
    surveys::fold_survey(rows, event);
    relist(rows, &thread_id);
    Some(thread_id)
}

impl Index<'_> {
    /// The number of a contact's last fact in other cells; zero if they have none.
    pub(crate) fn copied_sequence(self, contact_id: &ContactId) -> u64 {
        read(self.0, &key::copied_sequence(contact_id)).unwrap_or(0)
    }
}
