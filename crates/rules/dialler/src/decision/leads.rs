//! Adds the rows of lists, and closes, withdraws and erases leads.

use std::collections::BTreeMap;

use trunkline_model::facts::InboxKind;
use trunkline_model::facts::campaigns::{
    CampaignFact, CampaignPurpose, CloseReason, LeadNumber, ListRow, RowFate,
};
use trunkline_model::kernel::rows::{Order, below};
use trunkline_model::vocabulary::{CampaignId, CompanyId, LeadId, ListId};

use super::{Decision, LeadKeys};
use crate::fold::short_name;
use crate::index::key;
use crate::list::{ListedLead, RowNotice, RowRefusal};
use crate::verdict::close_reason;
use crate::{CampaignAt, LeadRecord, ListRecord, Rejection, RowRecord};

/// Between the cells of a row. A cell's own is replaced by a space.
const CELL_SEPARATOR: char = '\u{1f}';
/// How many leads of withdrawn lists are closed in one tick.
const WITHDRAWN_COUNT_MAX: usize = 250;

/// A row of a file or of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRow {
    /// Its line, from 1.
    pub line_number: u64,
    /// Its cells as they were sent.
    pub cells: Vec<String>,
    pub lead: Result<ListedLead, RowRefusal>,
}

/// The cells of a row whose `sealed_cells` were opened; none after its erasure.
pub fn split_cells(opened: &str) -> Vec<String> {
    opened.split_terminator(CELL_SEPARATOR).map(str::to_owned).collect()
}

impl Decision<'_> {
    /// A campaign's list, if it has rows.
    fn open_list(&self, campaign_id: &CampaignId, list_id: &ListId) -> Result<Option<ListRecord>, Rejection> {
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
        list_id: &ListId,
        new_rows: Vec<NewRow>,
        keys: &dyn LeadKeys,
    ) -> Result<Vec<RowRecord>, Rejection> {
        let subject = self.campaign(company_id, campaign_id)?;
        let stored_line_number = self.open_list(campaign_id, list_id)?.map_or(0, |it| it.last_line_number);
        let (mut last_line_number, mut rows, mut of_record) =
            (stored_line_number, Vec::new(), BTreeMap::new());
        for row in new_rows {
            if row.line_number > last_line_number {
                last_line_number = row.line_number;
                rows.push(self.list_row(subject, list_id, row, keys, &mut of_record));
            }
        }
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let (campaign_id, company_id, count) = (campaign_id.clone(), company_id.clone(), rows.len());
        self.record(CampaignFact::LeadsAdded { list_id: list_id.clone(), campaign_id, company_id, rows });
        let added = self.index().rows(list_id, stored_line_number + 1, count);
        for row in added.iter().filter(|it| it.fate != RowFate::Refused) {
            self.review(&row.lead_id);
        }
        for row in added.iter().filter(|it| it.remark == RowNotice::ConsentDenied.as_str()) {
            self.withdraw_listed_consent(list_id, row)?;
        }
        Ok(added)
    }

    /// A row that says no withdraws the consent that another row gave its lead, for all of the lead's numbers.
    fn withdraw_listed_consent(&mut self, list_id: &ListId, row: &RowRecord) -> Result<(), Rejection> {
        let Some(lead) = self.index().lead(&row.lead_id).filter(|it| it.consent_at.is_some()) else {
            return Ok(());
        };
        let (now, proof) = (self.now, format!("line {} of {list_id}", row.line_number));
        for number in &lead.numbers {
            self.record_consent(&lead.company_id, &number.digest, false, now, proof.clone())?;
        }
        Ok(())
    }

    /// `of_record` has the leads of the earlier rows of this record, by digest.
    fn list_row(
        &self,
        subject: CampaignAt<'_>,
        list_id: &ListId,
        NewRow { line_number, cells, lead }: NewRow,
        keys: &dyn LeadKeys,
        of_record: &mut BTreeMap<String, LeadId>,
    ) -> ListRow {
        let own_id = format!("{}-{line_number:07}", short_name(list_id.as_str()));
        let mut row = ListRow {
            line_number,
            fate: RowFate::Refused,
            lead_id: LeadId::from_name(&own_id).expect("hex and a number are an id"),
            remark: String::new(),
            sealed_cells: String::new(),
            person_digest: String::new(),
            numbers: Vec::new(),
            regions: Vec::new(),
            time_zones: Vec::new(),
            consent_at: None,
            email_digest: String::new(),
        };
        let lead = lead.and_then(|mut lead| {
            let calls = subject.campaign.inbox_id.is_none();
            lead.numbers.retain(|it| !calls || self.directory.call_rule(it, self.now) != Some(false));
            if calls && lead.numbers.is_empty() { Err(RowRefusal::BarredNumber) } else { Ok(lead) }
        });
        match lead {
            Err(refusal) => row.remark = refusal.as_str().to_owned(),
            Ok(lead) => {
                let inbox =
                    subject.campaign.inbox_id.as_ref().and_then(|it| self.directory.inbox(it, self.now));
                let addresses: Vec<&str> = match inbox.map(|it| it.kind()) {
                    Some(InboxKind::Email) => vec![lead.email.as_str()],
                    _ => lead.numbers.iter().map(|it| it.reveal()).collect(),
                };
                let digests: Vec<String> = addresses.iter().map(|it| keys.digest(it)).collect();
                // With a key, two people may share a number.
                let signs = if lead.key.is_empty() {
                    digests.clone()
                } else {
                    vec![keys.digest(&format!("key:{}", lead.key))]
                };
                let same = signs.iter().find_map(|it| {
                    of_record.get(it).cloned().or_else(|| self.same_person(subject, list_id, it))
                });
                row.fate = if same.is_some() { RowFate::Merged } else { RowFate::Taken };
                row.lead_id = same.unwrap_or(row.lead_id);
                of_record.extend(signs.iter().chain(&digests).map(|it| (it.clone(), row.lead_id.clone())));
                let sealed = addresses.iter().map(|it| keys.seal(&row.lead_id, self.now, it));
                row.numbers = digests
                    .into_iter()
                    .zip(sealed)
                    .map(|(digest, sealed)| LeadNumber { digest, sealed })
                    .collect();
                row.person_digest = signs.first().cloned().unwrap_or_default();
                row.remark = lead.notice.map_or("", |it| it.as_str()).to_owned();
                row.consent_at = lead.consent_at;
                if !lead.email.is_empty() && !addresses.contains(&lead.email.as_str()) {
                    row.email_digest = keys.digest(&lead.email);
                }
                (row.regions, row.time_zones) = self.place_of(&lead);
            }
        }
        let cells: String = cells.iter().map(|it| it.replace(CELL_SEPARATOR, " ") + "\u{1f}").collect();
        row.sealed_cells = keys.seal(&row.lead_id, self.now, &cells);
        row
    }

    /// The regions of a row and its numbers, and the zones from its column or else from `number_zones`.
    fn place_of(&self, lead: &ListedLead) -> (Vec<String>, Vec<String>) {
        let countries =
            lead.numbers.iter().map(|it| it.country().and_then(|code| code.get(..2)).unwrap_or("ZZ"));
        let mut regions: Vec<String> =
            countries.filter(|it| !lead.region.starts_with(it)).map(str::to_owned).collect();
        regions.extend(Some(lead.region.clone()).filter(|it| !it.is_empty()));
        let by_prefix = self.directory.operator(self.now).map_or(&[][..], |it| it.number_zones.as_slice());
        let zones = lead.numbers.iter().map(|number| {
            let fitting = by_prefix.iter().filter(|it| number.reveal().starts_with(&it.prefix));
            fitting.max_by_key(|it| it.prefix.len()).map(|it| it.time_zone.clone())
        });
        let mut zones = if lead.zone.is_empty() {
            zones.collect::<Option<Vec<_>>>().unwrap_or_default()
        } else {
            vec![lead.zone.clone()]
        };
        for list in [&mut regions, &mut zones] {
            list.sort();
            list.dedup();
        }
        (regions, zones)
    }

    /// The campaign's lead that a row with this digest joins. A lead that was taken back does not count, and a person whose notice
    /// is done may get another one from a later list.
    fn same_person(&self, subject: CampaignAt<'_>, list_id: &ListId, digest: &str) -> Option<LeadId> {
        let joins = |lead: &LeadRecord| {
            let stands = match lead.state().closed {
                None => true,
                Some(CloseReason::Withdrawn | CloseReason::Erased) => false,
                Some(_) if subject.campaign.purpose != CampaignPurpose::Notice => true,
                Some(_) => {
                    lead.list_id == *list_id
                        && self.index().list(list_id).is_none_or(|it| it.imported_at.is_none())
                }
            };
            let listed = lead.list_id == *list_id
                || self.index().list(&lead.list_id).is_some_and(|it| it.is_callable());
            lead.campaign_id == subject.campaign.campaign_id && stands && listed
        };
        self.index().holders(digest).into_iter().find(joins).map(|it| it.lead_id)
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
        let counts = self
            .open_list(campaign_id, list_id)?
            .map(|it| (it.taken_count, it.merged_count, it.refused_count));
        let (taken_count, merged_count, refused_count) = counts.unwrap_or_default();
        // Its rows may have withdrawn consents.
        self.suppresses |= self.index().has_unjournaled_consents(company_id);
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
        let closed = lead.state().closed;
        // A later consent must not reopen it.
        if closed.is_none_or(is_reversible) {
            self.close(&lead, CloseReason::Withdrawn);
        }
        Ok(closed.is_none())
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

/// Whether a new consent, a new number or a lifted suppression can undo the closing.
fn is_reversible(reason: CloseReason) -> bool {
    matches!(
        reason,
        CloseReason::Suppressed | CloseReason::NoConsent | CloseReason::Registered | CloseReason::WrongNumber
    )
}
