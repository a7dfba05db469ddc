//! Adds the rows of lists, and closes, withdraws and erases leads.

use trunkline_model::facts::campaigns::{CampaignFact, CloseReason, RowFate, SuppressionSource};
use trunkline_model::kernel::rows::{Order, below};
use trunkline_model::vocabulary::{CampaignId, CompanyId, LeadId, ListId};

use super::{Decision, LeadKeys};
use crate::index::key;
use crate::lead::is_finished;
use crate::list::{NewRow, Objection, RowNotice};
use crate::verdict::{close_reason, is_reversible};
use crate::{LeadRecord, ListRecord, Rejection, RowMatcher, RowRecord};

/// How many leads of withdrawn lists are closed in one tick.
const WITHDRAWN_COUNT_MAX: usize = 250;

impl Decision<'_> {
    /// A campaign's list, if it has rows.
    pub(super) fn open_list(
        &self,
        campaign_id: &CampaignId,
        list_id: &ListId,
    ) -> Result<Option<ListRecord>, Rejection> {
        match self.index().list(list_id) {
            Some(list) if list.campaign_id != *campaign_id => Err(Rejection::UnknownList),
            Some(list) if list.withdrawn_at.is_some() => Err(Rejection::ListWithdrawn),
            list => Ok(list),
        }
    }

    /// Adds rows in the order of their lines, as one record. Lines that the list has already are skipped, so an import can be
    /// repeated. Leads that may never be called are closed at once. Returns the rows that were added.
    ///
    /// # Errors
    /// When the campaign is unknown, or the list is another campaign's or withdrawn.
    pub fn add_rows(
        &mut self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        mut matcher: RowMatcher,
        mut new_rows: Vec<NewRow>,
        keys: &dyn LeadKeys,
    ) -> Result<Vec<RowRecord>, Rejection> {
        let (subject, list_id) = (self.campaign(company_id, campaign_id)?, matcher.list_id.clone());
        let mut last_line_number = self.open_list(campaign_id, &list_id)?.map_or(0, |it| it.last_line_number);
        new_rows.retain(|it| {
            let new = it.line_number > last_line_number;
            last_line_number = last_line_number.max(it.line_number);
            new
        });
        if new_rows.is_empty() {
            return Ok(Vec::new());
        }
        let rows: Vec<_> = new_rows.iter().map(|it| matcher.place(self.index(), subject, it, keys)).collect();
        let added: Vec<RowRecord> = rows.iter().map(RowRecord::from).collect();
        self.record(CampaignFact::LeadsAdded {
            list_id: list_id.clone(),
            campaign_id: campaign_id.clone(),
            company_id: company_id.clone(),
            rows,
        });
        for (row, new) in added.iter().zip(&new_rows).filter(|(_, new)| new.objection.is_made()) {
            self.record_objection(company_id, &list_id, row, &new.objection, keys)?;
        }
        for row in added.iter().filter(|it| it.fate != RowFate::Refused) {
            // The matcher has a new lead at hand, and most have nothing against them.
            if row.fate == RowFate::Merged
                || matcher.close_reason(self.index(), subject, &row.lead_id).is_some()
            {
                self.review(&row.lead_id);
            }
        }
        Ok(added)
    }

    /// A row's "no" holds for its own addresses, and for all of its lead's.
    fn record_objection(
        &mut self,
        company_id: &CompanyId,
        list_id: &ListId,
        row: &RowRecord,
        objection: &Objection,
        keys: &dyn LeadKeys,
    ) -> Result<(), Rejection> {
        let of_lead = self.index().lead(&row.lead_id).map(|it| it.numbers).unwrap_or_default();
        if objection.do_not_call {
            for address in &objection.addresses {
                self.suppress(company_id, address, keys);
            }
            for it in &of_lead {
                self.suppress_digest(company_id, &it.digest, it.sealed.clone(), SuppressionSource::Client);
            }
        }
        if objection.consent_denied {
            let own = objection.addresses.iter().map(|it| keys.digest(it));
            for digest in own.chain(of_lead.into_iter().map(|it| it.digest)) {
                if self
                    .index()
                    .consents(&digest)
                    .iter()
                    .max_by_key(|it| it.given_at)
                    .is_none_or(|it| it.granted)
                {
                    let proof = format!("line {} of {list_id}", row.line_number);
                    self.record_consent(company_id, &digest, false, self.now, proof)?;
                }
            }
        }
        Ok(())
    }

    /// Completes a list, so that its leads may be called. A list that grows is completed after each addition.
    pub fn finish_list(
        &mut self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        list_id: &ListId,
        title: String,
        columns: Vec<String>,
    ) -> Result<ListRecord, Rejection> {
        self.campaign(company_id, campaign_id)?;
        let list = self.open_list(campaign_id, list_id)?;
        let counts = list.as_ref().map(|it| (it.taken_count, it.merged_count, it.refused_count));
        let (taken_count, merged_count, refused_count) = counts.unwrap_or_default();
        // The objections of its rows did not wait for the journal.
        let bars =
            list.iter().flat_map(|it| &it.remarks).any(|it| it.remark == RowNotice::DoNotCall.as_str());
        self.suppresses |= self.index().has_rows(&key::unjournaled_consents(company_id.as_str()))
            || bars && self.index().has_rows(&key::unjournaled_numbers(company_id.as_str()));
        self.record(CampaignFact::ListImported {
            list_id: list_id.clone(),
            campaign_id: campaign_id.clone(),
            company_id: company_id.clone(),
            title,
            columns,
            taken_count,
            merged_count,
            refused_count,
        });
        self.index().list(list_id).ok_or(Rejection::UnknownList)
    }

    /// Takes a list back. No lead of it gets another permit, and the following ticks close them.
    ///
    /// # Errors
    /// When the company has no such list.
    pub fn withdraw_list(&mut self, company_id: &CompanyId, list_id: &ListId) -> Result<(), Rejection> {
        let list = self.index().list(list_id).filter(|it| it.company_id == *company_id);
        let ListRecord { list_id, campaign_id, company_id, withdrawn_at, .. } =
            list.ok_or(Rejection::UnknownList)?;
        if withdrawn_at.is_none() {
            self.record(CampaignFact::ListWithdrawn { list_id, campaign_id, company_id });
        }
        Ok(())
    }

    /// Closes some of the leads of withdrawn lists.
    pub(super) fn close_withdrawn(&mut self) {
        let Some(list_id) = below::<ListId>(&*self.rows, key::WITHDRAWING, Order::Ascending, 1).pop() else {
            return;
        };
        if self
            .index()
            .list(&list_id)
            .is_some_and(|it| self.postpones(&it.company_id, &key::withdrawing(&list_id)))
        {
            return;
        }
        let index = self.index();
        let groups = index.list(&list_id).map(|it| index.groups(&it.campaign_id)).unwrap_or_default();
        let waiting = groups
            .iter()
            .filter(|it| it.list_id == list_id)
            .flat_map(|it| index.waiting(&it.name, WITHDRAWN_COUNT_MAX));
        let leads: Vec<LeadRecord> =
            waiting.take(WITHDRAWN_COUNT_MAX).filter_map(|(_, it)| index.lead(&it)).collect();
        if leads.is_empty() {
            self.rows.remove(&key::withdrawing(&list_id));
        }
        leads.iter().for_each(|lead| self.close(lead, CloseReason::Withdrawn));
        self.end_record();
    }

    /// Takes one lead back. A call under way goes on. Returns whether the lead was still to be called.
    ///
    /// # Errors
    /// When the company has no such lead.
    pub fn withdraw_lead(&mut self, company_id: &CompanyId, lead_id: &LeadId) -> Result<bool, Rejection> {
        let lead = self.index().lead_of(company_id, lead_id)?;
        let state = lead.state();
        // Neither a later consent nor recycling may reopen it.
        if !state.withdrawn && state.closed.is_none_or(|it| is_reversible(it) || is_finished(it)) {
            self.close(&lead, CloseReason::Withdrawn);
        }
        Ok(state.closed.is_none())
    }

    /// Records that a lead's key is destroyed. Its number no longer finds it.
    pub fn erase_lead(&mut self, lead_id: &LeadId) {
        let Some(lead) = self.index().lead(lead_id).filter(|it| !it.erased) else { return };
        if lead.state().closed.is_none() {
            self.close(&lead, CloseReason::Erased);
        }
        let LeadRecord { lead_id, campaign_id, company_id, .. } = lead;
        self.record(CampaignFact::LeadErased { lead_id, campaign_id, company_id });
    }

    pub(super) fn close(&mut self, lead: &LeadRecord, reason: CloseReason) {
        let LeadRecord { lead_id, campaign_id, company_id, .. } = lead.clone();
        self.record(CampaignFact::LeadClosed { lead_id, campaign_id, company_id, reason });
    }

    pub(super) fn reopen(&mut self, lead: &LeadRecord) {
        let LeadRecord { lead_id, campaign_id, company_id, .. } = lead.clone();
        self.record(CampaignFact::LeadReopened { lead_id, campaign_id, company_id });
    }

    /// Closes a lead that may never be called, and reopens one whose bar is gone. A lead in a call is reviewed after it.
    pub(super) fn review(&mut self, lead_id: &LeadId) {
        let Some(lead) = self.index().lead(lead_id) else { return };
        let Ok(subject) = self.campaign(&lead.company_id, &lead.campaign_id) else { return };
        let state = lead.state();
        if state.calling || lead.erased || !state.closed.is_none_or(is_reversible) {
            return;
        }
        match (state.closed, close_reason(self.index(), subject, &lead)) {
            (Some(_), None) => self.reopen(&lead),
            (closed, Some(reason)) if closed != Some(reason) => self.close(&lead, reason),
            _ => {}
        }
    }
}
