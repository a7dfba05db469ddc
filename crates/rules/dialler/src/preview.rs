//! What an import would make of rows.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::campaigns::{CloseReason, ListRow, RowFate};
use trunkline_model::vocabulary::{LeadId, Timestamp};

use crate::list::NewRow;
use crate::{CampaignAt, DigestPair, Index, LeadKeys, RemarkTally, RowMatcher};

#[derive(Debug)]
pub struct ListPreview {
    pub matcher: RowMatcher,
    pub fates: BTreeMap<RowFate, u64>,
    pub remarks: Vec<RemarkTally>,
    /// The leads of the rows, and what closes them apart from the rows' own objections.
    leads: BTreeMap<LeadId, Option<CloseReason>>,
    /// The digests that the rows put on the do-not-call list.
    suppressed: BTreeSet<String>,
    /// The digests whose consent they withdraw.
    denied: BTreeSet<String>,
}

/// Nothing of a preview is stored, so nothing is sealed.
struct DigestsOnly<'a>(&'a dyn LeadKeys);

impl LeadKeys for DigestsOnly<'_> {
    fn digest(&self, text: &str) -> String {
        self.0.digest(text)
    }

    fn seal(&self, _: &LeadId, _: Timestamp, _: &str) -> String {
        String::new()
    }
}

impl ListPreview {
    pub fn new(matcher: RowMatcher) -> Self {
        let (fates, remarks, leads, suppressed, denied) = Default::default();
        Self { matcher, fates, remarks, leads, suppressed, denied }
    }

    /// Counts the leads with these addresses as closed, if the operator's list has them.
    pub fn follow_operator_list(&mut self, index: Index<'_>, pairs: Vec<DigestPair>) {
        self.suppressed
            .extend(pairs.into_iter().filter(|it| index.is_on_operator_list(it)).map(|it| it.of_company));
    }

    /// Counts the next row.
    pub fn add(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        new: &NewRow,
        keys: &dyn LeadKeys,
    ) -> ListRow {
        let row = self.matcher.place(index, subject, new, &DigestsOnly(keys));
        *self.fates.entry(row.fate).or_default() += 1;
        RemarkTally::count(&mut self.remarks, &row);
        if row.fate != RowFate::Refused {
            self.leads.insert(row.lead_id.clone(), self.matcher.close_reason(index, subject, &row.lead_id));
        }
        let of_lead = self.matcher.lead(&row.lead_id).into_iter().flat_map(|it| &it.numbers);
        let own = new.objection.addresses.iter().map(|it| keys.digest(it));
        let digests = own.chain(of_lead.map(|it| it.digest.clone()));
        if new.objection.do_not_call {
            self.suppressed.extend(digests);
        } else if new.objection.consent_denied {
            self.denied.extend(digests);
        }
        row
    }

    /// How many of the rows' leads would be closed after the import, by reason.
    pub fn closed_leads(&self) -> BTreeMap<CloseReason, u64> {
        let mut counts = BTreeMap::new();
        for (lead_id, closed) in &self.leads {
            let numbers = self.matcher.lead(lead_id).map_or(&[][..], |it| &it.numbers);
            let suppressed = numbers.iter().any(|it| self.suppressed.contains(&it.digest));
            let denied = numbers.iter().all(|it| self.denied.contains(&it.digest));
            let reason = match closed {
                _ if suppressed && closed.is_none_or(crate::verdict::is_reversible) => {
                    CloseReason::Suppressed
                }
                Some(reason) => *reason,
                None if denied => CloseReason::NoConsent,
                None => continue,
            };
            *counts.entry(reason).or_default() += 1;
        }
        counts
    }
}
