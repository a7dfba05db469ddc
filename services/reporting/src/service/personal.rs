//! Opens the personal values of responses, and finds a person's contacts. All methods block.

use tokio::runtime::Handle;
use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, ContactId, PhoneNumber, Timestamp};
use trunkline_reporting_api::v1 as api;
use trunkline_runtime_keys::KeyStoreError;

use super::cells::{BookQuery, Emit, QueryArgs, QueryContext, company_args, parse_ids};
use super::{ReportingApi, record_answer, unreadable};
use crate::store::{ContactFilter, day_of};

pub(super) const RETAINED_CONTACTS: BookQuery<String> = BookQuery(api::CellQuery::RetainedContacts, retained);

fn retained(cell: QueryContext<'_>, emit: Emit<'_, String>) -> Result<(), Status> {
    let (company_id, (first_kept, _), book) = (cell.company_id()?, cell.period(), cell.book.lock());
    let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
    let kept = records.filter(|it| {
        it.company_id.as_ref() == Some(&company_id)
            && it.arrived_at < first_kept
            && it.end.is_none_or(|end| end.at >= first_kept)
    });
    let mut contacts: Vec<ContactId> = kept.map(|it| it.contact_id.clone()).collect();
    drop(book);
    if let Some(past) = past {
        contacts
            .extend(past.ended_since(&company_id, day_of(first_kept)).map_err(|error| unreadable(&error))?);
    }
    contacts.iter().map(ToString::to_string).try_for_each(emit)
}

impl ReportingApi {
    /// Opens a contact's values; those of an erased contact become empty, also if an earlier release stored them in the clear.
    /// Every value that cannot be opened now becomes empty too, and the error is returned.
    fn open_values<'a>(
        &self,
        erased: bool,
        values: impl IntoIterator<Item = &'a mut String>,
    ) -> Result<(), KeyStoreError> {
        let mut result = Ok(());
        for value in values {
            let sealed = std::mem::take(value);
            if erased {
                continue;
            }
            match self
                .keys
                .open_cached(&sealed)
                .map_or_else(|| Handle::current().block_on(self.keys.open(&sealed)), Ok)
            {
                Ok(opened) => *value = opened,
                Err(error) => result = Err(error),
            }
        }
        result
    }

    pub(crate) fn is_erased(&self, it: &api::ContactRecord) -> bool {
        self.keys.is_erased(&it.company_id, &it.contact_id, Timestamp(it.arrived_at_ms))
    }

    /// Opens the personal values of a record.
    ///
    /// # Errors
    /// When a key cannot be read. The record then lacks those values.
    pub(crate) fn open_record(&self, it: &mut api::ContactRecord) -> Result<(), KeyStoreError> {
        self.open_unless(self.is_erased(it), it)
    }

    /// Empties the personal values of a record, as an erasure does.
    pub(super) fn hide_record(&self, it: &mut api::ContactRecord) {
        // No key is read.
        drop(self.open_unless(true, it));
    }

    fn open_unless(&self, erased: bool, it: &mut api::ContactRecord) -> Result<(), KeyStoreError> {
        let mut values = vec![&mut it.caller, &mut it.sip_call_id];
        if let Some(about) = &mut it.about {
            values.extend([&mut about.reference, &mut about.subject, &mut about.link]);
        }
        values.extend(it.notes.iter_mut().map(|note| &mut note.text));
        values.extend(it.script_answers.iter_mut().flat_map(|it| &mut it.answers).map(|it| &mut it.value));
        let result = self.open_values(erased, values);
        it.script_answers.iter_mut().for_each(super::scripts::split_opened);
        it.notes.retain(|note| !note.text.is_empty());
        // A draft is sealed as it was typed.
        it.notes.iter_mut().for_each(|note| note.text = note.text.trim().to_owned());
        result
    }

    /// As [`ReportingApi::open_record`], for a screen: while the key store is away, it shows the rest of the record.
    pub(super) fn show_record(&self, it: &mut api::ContactRecord) {
        drop(self.open_record(it));
    }

    /// Opens the caller of a voicemail; `None` when the contact is erased, and its voicemail with it.
    pub(super) fn show_voicemail(
        &self,
        company_id: &CompanyId,
        arrived_at: Timestamp,
        mut it: api::Voicemail,
    ) -> Option<api::Voicemail> {
        if self.keys.is_erased(company_id.as_str(), &it.contact_id, arrived_at) {
            return None;
        }
        drop(self.open_values(false, [&mut it.caller]));
        Some(it)
    }

    /// Gives a filter by number the keys that it needs.
    pub(super) fn with_keys(
        &self,
        company_id: &CompanyId,
        mut wanted: ContactFilter,
    ) -> Result<ContactFilter, Status> {
        if !wanted.caller.is_empty() && self.keys.is_configured() {
            // Until now: a callback's number may be given days after the arrival.
            let period = wanted.from.unwrap_or(Timestamp(0))..=Timestamp(i64::MAX);
            Handle::current().block_on(self.keys.load(company_id, period))?;
            wanted.keys = self.keys.clone();
        }
        Ok(wanted)
    }

    /// The arrival and id of each contact from a number, or with a callback to it, in no order.
    ///
    /// # Errors
    /// When the store or the keys cannot be read.
    pub(crate) fn contacts_of_number(
        &self,
        company_id: &CompanyId,
        number: &PhoneNumber,
    ) -> Result<Vec<(Timestamp, ContactId)>, Status> {
        let caller = number.reveal().to_owned();
        let search =
            api::ContactSearch { caller, or_callback_number: true, unpaged: true, ..Default::default() };
        Ok(self.search(company_id, search)?.contacts)
    }

    /// A company's contacts that arrived before a day's first instant, and are open or ended later.
    pub(crate) fn retained(
        &self,
        company_id: &CompanyId,
        first_kept: Timestamp,
    ) -> Result<Vec<ContactId>, Status> {
        let args = QueryArgs { from_ms: first_kept.0, ..company_args(company_id) };
        parse_ids(&self.rows(&self.cells_of(company_id.as_str())?, &RETAINED_CONTACTS, &args)?)
    }

    /// One contact of a company; `None` when it has no such contact.
    pub(crate) fn contact_of(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<Option<api::ContactRecord>, Status> {
        let folder = match self.folder(company_id, contact_id) {
            Err(status) if status.code() == tonic::Code::NotFound => return Ok(None),
            folder => folder?,
        };
        let record = folder.record.filter(|it| it.company_id.as_ref() == Some(company_id));
        let mut record = record.map(|it| record_answer(&it, &folder.work));
        record.iter_mut().try_for_each(|it| self.open_record(it))?;
        Ok(record)
    }
}
