//! Pages of contacts and messages, from memory and store together.

use std::cmp::Reverse;

use tonic::Status;
use trunkline_model::vocabulary::{ContactId, Timestamp};
use trunkline_reporting_api::v1::{
    ListContactsRequest, ListContactsResponse, ListVoicemailsRequest, ListVoicemailsResponse,
};
use trunkline_reporting_rules::{ContactRecord, LeftVoicemail};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::answers::{record_answer, voicemail_answer};
use super::{PAGE_SIZE_MAX, ReportingApi, unreadable};
use crate::rows::StoredContact;
use crate::store::ContactFilter;

const PAGE_SIZES: PageSizes = PageSizes::new(100, PAGE_SIZE_MAX);

/// Contacts and voicemails are listed newest first.
type NewestFirst = Reverse<(Timestamp, ContactId)>;

impl ReportingApi {
    pub(crate) fn contacts(&self, request: &ListContactsRequest) -> Result<ListContactsResponse, Status> {
        self.contacts_of(request, &self.wanted(request)?)
    }

    /// The page that a request names, of the contacts that are `wanted`.
    pub(super) fn contacts_of(
        &self,
        request: &ListContactsRequest,
        wanted: &ContactFilter,
    ) -> Result<ListContactsResponse, Status> {
        let pager = Pager::<NewestFirst>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let before = pager.after().map(|it| &it.0);
        let with_keys;
        let wanted = if wanted.caller.is_empty() {
            wanted
        } else {
            let company_id = self.known_company(&self.book.lock(), &request.company_id)?;
            with_keys = self.with_keys(&company_id, wanted.clone())?;
            &with_keys
        };
        let (past, company_id, here) = {
            let book = self.book.lock();
            let company_id = self.known_company(&book, &request.company_id)?;
            let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
            let now = self.clock.now();
            let ours = records.filter(|it| it.company_id.as_ref() == Some(&company_id));
            let ours = ours.filter(|it| wanted.matches(it, &book.work_of(it), now));
            let row = |it: &ContactRecord| {
                ((it.arrived_at, it.contact_id.clone()), Some(book.folder(&it.contact_id)))
            };
            let here: Vec<((Timestamp, ContactId), Option<StoredContact>)> = ours.map(row).collect();
            (past, company_id, here)
        };
        let mut total = here.len() as u64;
        let mut rows = here;
        if let Some(past) = &past {
            let page = past.contacts(&company_id, wanted, before, pager.read_count());
            let page = page.map_err(|error| unreadable(&error))?;
            total += page.total;
            rows.extend(page.contacts.into_iter().map(|key| (key, None)));
        }
        if let Some(queue_id) = request.queue_id.parse().ok().filter(|_| total == 0) {
            self.known_queue(&company_id, &queue_id)?;
        }
        let (rows, next_page_token) = pager.sort(rows, |(key, _)| Reverse(key.clone()));
        let mut contacts = Vec::with_capacity(rows.len());
        for ((_, contact_id), folder) in rows {
            let folder = match (folder, &past) {
                (None, Some(past)) => past.folder(&contact_id).map_err(|error| unreadable(&error))?,
                (folder, _) => folder,
            };
            contacts.extend(folder.and_then(|it| Some(record_answer(it.record.as_ref()?, &it.work))));
        }
        contacts.iter_mut().for_each(|it| self.show_record(it));
        Ok(ListContactsResponse { contacts, next_page_token, total_count: total })
    }

    pub(super) fn voicemails(
        &self,
        request: &ListVoicemailsRequest,
    ) -> Result<ListVoicemailsResponse, Status> {
        let pager = Pager::<NewestFirst>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let before = pager.after().map(|it| &it.0);
        let (past, company_id, mut records) = {
            let book = self.book.lock();
            let company_id = self.known_company(&book, &request.company_id)?;
            let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
            let ours =
                records.filter(|it| it.company_id.as_ref() == Some(&company_id) && it.voicemail.is_some());
            let here: Vec<ContactRecord> = ours.cloned().collect();
            (past, company_id, here)
        };
        if let Some(past) = &past {
            let page = past.voicemails(&company_id, before, pager.read_count());
            records.extend(page.map_err(|error| unreadable(&error))?);
        }
        let left =
            |it: &ContactRecord| it.voicemail.as_ref().map(|left| (left.left_at, it.contact_id.clone()));
        let rows = records.into_iter().filter_map(|it| Some((left(&it)?, it)));
        let (rows, next_page_token) = pager.sort(rows, |(key, _)| Reverse(key.clone()));
        let answer = |record: &ContactRecord| {
            let voicemail: &LeftVoicemail = record.voicemail.as_ref()?;
            self.show_voicemail(&company_id, record.arrived_at, voicemail_answer(record, voicemail))
        };
        Ok(ListVoicemailsResponse {
            voicemails: rows.iter().filter_map(|(_, record)| answer(record)).collect(),
            next_page_token,
        })
    }
}
