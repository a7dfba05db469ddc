//! The operator's list in a cell.
//!
//! Its digests match no company's. So wherever a number is in the clear, the company's copy of its entry is made or lifted, and
//! verdicts read only that copy.

use trunkline_model::facts::Recorded;
use trunkline_model::facts::campaigns::{CampaignFact, CloseReason, OPERATOR_STREAM, SuppressionScope};
use trunkline_model::kernel::rows::{Order, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{CompanyId, LeadId, Timestamp};

use super::{DoNotCallList, fold_entry};
use crate::LeadRecord;
use crate::index::{Index, key};

/// One address under a company's key and under the operator's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DigestPair {
    pub company_id: CompanyId,
    pub of_company: String,
    pub of_operator: String,
}

impl DigestPair {
    pub(crate) fn copies(&self) -> DoNotCallList {
        DoNotCallList::new(&self.company_id, SuppressionScope::Operator)
    }
}

impl Index<'_> {
    /// Whether the list has ever had an entry, or a restore has left copies of its entries. Otherwise nothing needs the operator's key.
    pub fn has_operator_list(self, company_id: &CompanyId) -> bool {
        self.0.get(&key::entry_count(&DoNotCallList::OPERATOR)).is_some()
            || self.entry_count(&DoNotCallList::new(company_id, SuppressionScope::Operator)) > 0
    }

    pub fn is_on_operator_list(self, pair: &DigestPair) -> bool {
        self.entry(&DoNotCallList::OPERATOR, &pair.of_operator).is_some()
    }

    pub fn is_copy_outdated(self, pair: &DigestPair) -> bool {
        self.is_on_operator_list(pair) != self.entry(&pair.copies(), &pair.of_company).is_some()
    }

    /// The number of the list's last fact, unless the leads were compared with the list since.
    pub fn unscrubbed_sequence(self) -> Option<u64> {
        Some(self.sequence(OPERATOR_STREAM)).filter(|it| *it != read(self.0, key::SCRUBBED).unwrap_or(0))
    }

    /// Of the next leads of the cell, those that an entry can close or has closed; and the last that was looked at.
    pub fn leads_to_scrub(
        self,
        after: Option<&LeadId>,
        count_max: usize,
    ) -> (Vec<LeadRecord>, Option<LeadId>) {
        let from = after.map_or_else(|| key::LEADS.to_owned(), |it| key::lead(it) + " ");
        let mut leads: Vec<LeadRecord> =
            between(self.0, &from, &end_of(key::LEADS), Order::Ascending, count_max);
        let last = leads.last().map(|it| it.lead_id.clone());
        leads.retain(|it| matches!(it.state().closed, None | Some(CloseReason::Suppressed)));
        (leads, last)
    }

    /// Whether cell 0 has read the journal after this recovery.
    pub fn is_operator_list_restored(self, recovered_at: Timestamp) -> bool {
        read(self.0, key::OPERATOR_RESTORED) >= Some(recovered_at)
    }
}

/// Folds a fact of cell 0 into the rows of another cell.
pub fn fold_operator_list(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<CampaignFact>) {
    if fact.company_id().is_some() {
        return;
    }
    write(rows, &key::sequence(OPERATOR_STREAM), &meta.sequence);
    match fact {
        CampaignFact::OperatorListRestored { recovered_at } => {
            write(rows, key::OPERATOR_RESTORED, recovered_at)
        }
        _ => fold_entry(rows, meta.occurred_at, fact),
    }
}
