//! Decides whether a row is a new lead, a lead of the campaign again, or refused. An import and its preview share this.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::NumberSource;
use trunkline_model::facts::InboxKind;
use trunkline_model::facts::campaigns::{CampaignPurpose, CloseReason, LeadNumber, ListRow, RowFate};
use trunkline_model::vocabulary::{LeadId, ListId};

use crate::list::{Columns, ListedLead, NewRow, PreparedKeys, RowNotice, RowRefusal};
use crate::values::{SealedRow, abbreviates, fills_notice, join_cells, split_cells};
use crate::verdict::{close_reason, is_reversible};
use crate::{CampaignAt, Index, LeadKeys, LeadRecord, LeadValues};

/// The most leads of a campaign that a row is compared with. A number that more people share is a placeholder.
const CANDIDATE_COUNT_MAX: usize = 20;
/// A row is compared with a lead's first row and so many of its newest ones.
const COMPARED_ROW_COUNT: usize = 3;
const ROW_NUMBER_LEN_MAX: usize = 6;

/// Matches consecutive rows of one list with the stored leads, and with each other. It stores nothing.
#[derive(Debug)]
pub struct RowMatcher {
    pub(crate) list_id: ListId,
    columns: Columns,
    /// The leads that the rows so far have made or changed.
    leads: BTreeMap<LeadId, LeadRecord>,
    /// These leads by their digests.
    holders: BTreeMap<String, Vec<LeadId>>,
    values: BTreeMap<LeadId, LeadValues>,
    /// The joined cells of new leads. They become `values` when a row is compared with them, which is rare.
    new_cells: BTreeMap<LeadId, String>,
    /// The digests for which [`RowMatcher::to_open`] last found no stored lead.
    unheld: BTreeSet<String>,
}

/// What identifies the person of a row.
struct RowPerson {
    key_digest: Option<String>,
    /// Of the addresses that the campaign uses.
    digests: Vec<String>,
    /// Empty without candidates.
    name: BTreeSet<String>,
    objects: bool,
    /// Whether the key may be the number of the row.
    short_key: bool,
}

impl RowMatcher {
    pub fn new(list_id: ListId, columns: Columns) -> Self {
        let (leads, holders, values, new_cells, unheld) = Default::default();
        Self { list_id, columns, leads, holders, values, new_cells, unheld }
    }

    /// The stored leads that these rows may join. No digest of a name is stored, so the caller opens their rows for
    /// [`RowMatcher::learn`].
    pub fn to_open(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        rows: &[NewRow],
        keys: &dyn LeadKeys,
    ) -> Vec<(LeadId, Vec<SealedRow>)> {
        let mut digests = BTreeSet::new();
        for row in rows {
            let (Ok(lead), keys) = (&row.lead, &PreparedKeys(&row.prepared, keys)) else { continue };
            match key_digest(lead, keys) {
                Some(digest) => _ = digests.insert(digest),
                None => {
                    let addresses = lead.numbers.iter().map(|it| it.reveal()).chain([lead.email.as_str()]);
                    digests.extend(addresses.filter(|it| !it.is_empty()).map(|it| keys.digest(it)));
                }
            }
        }
        let importing = Some((&self.list_id, self.columns.names.as_slice()));
        let (wanted, mut unknown) = (Vec::from_iter(digests.iter().map(String::as_str)), BTreeMap::new());
        let mut unheld = Vec::new();
        for (digest, holders) in digests.iter().zip(index.holders_of_each(&wanted)) {
            let leads = self.stored_candidates(index, subject, holders);
            unheld.extend(leads.is_empty().then(|| digest.clone()));
            for lead in leads.iter().filter(|it| !self.values.contains_key(&it.lead_id)) {
                unknown
                    .entry(lead.lead_id.clone())
                    .or_insert_with(|| index.newest_rows(lead, importing, COMPARED_ROW_COUNT));
            }
        }
        self.unheld = unheld.into_iter().collect();
        unknown.into_iter().collect()
    }

    pub fn learn(&mut self, lead_id: LeadId, values: LeadValues) {
        self.values.insert(lead_id, values);
    }

    /// What becomes of the next row.
    pub(crate) fn place(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        new: &NewRow,
        keys: &dyn LeadKeys,
    ) -> ListRow {
        let (own_id, keys) = (new.own_id(&self.list_id), &PreparedKeys(&new.prepared, keys));
        let mut row = ListRow::new(new.line_number, RowFate::Refused, own_id);
        let used = self.use_row(index, subject, new, keys, &mut row);
        if used.is_err() {
            let number = |it: &String| LeadNumber { digest: keys.digest(it), sealed: String::new() };
            row.numbers = new.addresses.iter().map(number).collect();
        }
        let refusal = used.as_ref().err().map(|it| it.as_str());
        let heeded = used.is_ok() || !new.objection.addresses.is_empty();
        let notices =
            new.objection.notices().filter(|_| heeded).chain(used.unwrap_or_default()).map(RowNotice::as_str);
        let mut remarks = refusal.into_iter().chain(notices).map(str::to_owned);
        row.remark = remarks.next().unwrap_or_default();
        row.other_remarks = remarks.collect();
        let cells = join_cells(&new.cells);
        row.sealed_cells = keys.seal(&row.lead_id, subject.at, &cells);
        if row.fate == RowFate::Taken {
            self.new_cells.insert(row.lead_id.clone(), cells);
        }
        row
    }

    /// Fills in a row that makes or joins a lead. A refused one stays as it is.
    fn use_row(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        new: &NewRow,
        keys: &dyn LeadKeys,
        row: &mut ListRow,
    ) -> Result<Vec<RowNotice>, RowRefusal> {
        let CampaignAt { directory, company, campaign, at } = subject;
        let mut listed = without_barred_numbers(subject, new.lead.clone()?)?;
        let mut notices = std::mem::take(&mut listed.notices);
        let number_zones = directory.operator(at).map_or(&[][..], |it| it.number_zones.as_slice());
        let (place, zone_notice) = listed.locate(number_zones, at)?;
        notices.extend(zone_notice);
        let inbox = campaign.inbox_id.as_ref().and_then(|it| directory.inbox(it, at));
        let (mut addresses, lacking) = match inbox.map(|it| it.kind()) {
            Some(InboxKind::Email) => (vec![listed.email.as_str()], RowRefusal::NoEmail),
            _ => (listed.numbers.iter().map(|it| it.reveal()).collect(), RowRefusal::NoNumber),
        };
        addresses.retain(|it| !it.is_empty());
        let values = || LeadValues::new(self.columns.names.clone(), new.cells.clone());
        let mut person = RowPerson {
            key_digest: key_digest(&listed, keys),
            digests: addresses.iter().map(|it| keys.digest(it)).collect(),
            name: BTreeSet::new(),
            objects: new.objection.is_made(),
            short_key: listed.key.len() <= ROW_NUMBER_LEN_MAX && listed.key.parse::<u32>().is_ok(),
        };
        let candidates = self.candidates(index, subject, &person);
        if !candidates.is_empty() {
            person.name = values().name_words(&self.columns);
        }
        for (lead_id, cells) in candidates.iter().filter_map(|it| self.new_cells.remove_entry(&it.lead_id)) {
            self.values.insert(lead_id, LeadValues::new(self.columns.names.clone(), split_cells(&cells)));
        }
        let same = self.same_person(&person, &candidates)?;

        if let Some(lead) = same {
            row.lead_id = lead.lead_id.clone();
            notices.extend((!self.fits_name(&person, lead)).then_some(RowNotice::NameChanged));
        } else if addresses.is_empty() {
            return Err(lacking);
        }
        row.person_digest = person.key_digest.or(person.digests.first().cloned()).unwrap_or_default();
        let number =
            |(digest, it): (_, &&str)| LeadNumber { digest, sealed: keys.seal(&row.lead_id, at, it) };
        row.numbers = person.digests.into_iter().zip(&addresses).map(number).collect();
        row.consent_at = listed.consent_at;
        if !listed.email.is_empty() && !addresses.contains(&listed.email.as_str()) {
            row.email_digest = keys.digest(&listed.email);
        }
        place.write(row);

        let lead = if let Some(before) = same {
            (row.fate, row.replaces_values) = (RowFate::Merged, true);
            let mut lead = before.clone();
            lead.merge(row, at);
            let closed = lead.state().closed.is_some_and(|it| !is_reversible(it));
            notices.extend(closed.then_some(RowNotice::LeadClosed));
            notices.extend((lead.numbers.len() > before.numbers.len()).then_some(RowNotice::NumberAdded));
            let known = self.values.entry(row.lead_id.clone()).or_default();
            notices.extend(known.update(values()).then_some(RowNotice::ValuesUpdated));
            lead
        } else {
            row.fate = RowFate::Taken;
            notices.extend((!candidates.is_empty()).then_some(RowNotice::NumberShared));
            let complete = fills_notice(subject, &self.columns.names, &new.cells);
            notices.extend((!complete).then_some(RowNotice::ValueMissing));
            LeadRecord::new(row, &self.list_id, &campaign.campaign_id, &company.company_id, at)
        };
        for digest in lead.digests() {
            let ids = self.holders.entry(digest.clone()).or_default();
            if let Err(place) = ids.binary_search(&lead.lead_id) {
                ids.insert(place, lead.lead_id.clone());
            }
        }
        self.leads.insert(lead.lead_id.clone(), lead);
        Ok(notices)
    }

    /// The campaign's leads among `holders`. A lead that was taken back counts only after a success, and a person whose notice is done
    /// may get another one from a later list.
    fn stored_candidates(
        &self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        holders: impl Iterator<Item = LeadRecord>,
    ) -> Vec<LeadRecord> {
        let joins = |lead: &LeadRecord| {
            let (own, succeeded) = (lead.list_id == self.list_id, lead.succeeded_at(subject).is_some());
            let stands = match lead.state().closed {
                None => true,
                Some(CloseReason::Erased) => false,
                Some(CloseReason::Withdrawn) if !succeeded => false,
                Some(_) if subject.campaign.purpose != CampaignPurpose::Notice => true,
                Some(_) => own && index.list(&self.list_id).is_none_or(|it| it.imported_at.is_none()),
            };
            lead.campaign_id == subject.campaign.campaign_id
                && stands
                && (own || index.list(&lead.list_id).is_some_and(|it| it.is_callable()) || succeeded)
        };
        holders.filter(joins).take(CANDIDATE_COUNT_MAX).collect()
    }

    /// The leads with the row's key, or else with one of its addresses.
    fn candidates(&self, index: Index<'_>, subject: CampaignAt<'_>, person: &RowPerson) -> Vec<LeadRecord> {
        let mut found = BTreeMap::new();
        for digest in person.key_digest.as_ref().map_or(person.digests.as_slice(), std::slice::from_ref) {
            let changed = self.holders.get(digest).into_iter().flatten().filter_map(|it| self.leads.get(it));
            let stored = if self.unheld.contains(digest) {
                Vec::new()
            } else {
                self.stored_candidates(index, subject, index.holders_of_each(&[digest]).flatten())
            };
            found.extend(
                stored
                    .into_iter()
                    .chain(changed.take(CANDIDATE_COUNT_MAX).cloned())
                    .map(|it| (it.lead_id.clone(), it)),
            );
        }
        found.into_values().collect()
    }

    fn name(&self, lead: &LeadRecord) -> BTreeSet<String> {
        self.values.get(&lead.lead_id).map(|it| it.name_words(&self.columns)).unwrap_or_default()
    }

    /// A missing name, or a part of the name, contradicts nothing.
    fn fits_name(&self, person: &RowPerson, lead: &LeadRecord) -> bool {
        let known = self.name(lead);
        abbreviates(&known, &person.name) || abbreviates(&person.name, &known)
    }

    /// The candidate that is the row's person; `None` for a new person.
    fn same_person<'a>(
        &self,
        person: &RowPerson,
        candidates: &'a [LeadRecord],
    ) -> Result<Option<&'a LeadRecord>, RowRefusal> {
        let same_name = |lead: &LeadRecord| !person.name.is_empty() && self.name(lead) == person.name;
        let fitting_name = |lead: &LeadRecord| self.fits_name(person, lead);
        if person.key_digest.is_some() && !candidates.is_empty() {
            // Between lists, the key alone proves nothing: each may number its rows from 1. A "no" counts in doubt.
            let same = candidates.iter().find(|lead| {
                lead.numbers.iter().any(|it| person.digests.contains(&it.digest))
                    || same_name(lead) && (person.name.len() > 1 || !person.short_key)
                    || (lead.list_id == self.list_id || person.objects) && fitting_name(lead)
            });
            return same.map(Some).ok_or(RowRefusal::KeyConflict);
        }
        let mut same: Vec<&LeadRecord> = candidates.iter().filter(|it| same_name(it)).collect();
        if same.is_empty() {
            same.extend(candidates.iter().filter(|it| fitting_name(it)));
        }
        match same[..] {
            [] if candidates.len() >= CANDIDATE_COUNT_MAX => Err(RowRefusal::NumberOverused),
            [] => Ok(None),
            [lead] => Ok(Some(lead)),
            _ => Err(RowRefusal::SeveralLeads),
        }
    }

    /// Why the lead of a placed row would not be called, by what is stored. The objections of the placed rows are not.
    pub(crate) fn close_reason(
        &self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        lead_id: &LeadId,
    ) -> Option<CloseReason> {
        let lead = self.leads.get(lead_id)?;
        lead.state().closed.filter(|it| !is_reversible(*it)).or_else(|| close_reason(index, subject, lead))
    }

    pub(crate) fn lead(&self, lead_id: &LeadId) -> Option<&LeadRecord> {
        self.leads.get(lead_id)
    }
}

fn key_digest(lead: &ListedLead, keys: &dyn LeadKeys) -> Option<String> {
    lead.key_text().map(|it| keys.digest(&it))
}

fn without_barred_numbers(subject: CampaignAt<'_>, mut lead: ListedLead) -> Result<ListedLead, RowRefusal> {
    if subject.campaign.inbox_id.is_some() || lead.numbers.is_empty() {
        return Ok(lead);
    }
    let count = lead.numbers.len();
    lead.numbers
        .retain(|it| subject.directory.check_number(it, NumberSource::Configured, subject.at).is_ok());
    lead.notices.extend((lead.numbers.len() < count).then_some(RowNotice::BarredSkipped));
    if lead.numbers.is_empty() { Err(RowRefusal::BarredNumber) } else { Ok(lead) }
}
