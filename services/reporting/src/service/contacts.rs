//! Contacts, voicemails and callbacks, from memory and store together.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use prost::Message;
use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, ContactId, Timestamp};
use trunkline_reporting_api::v1::{
    self as api, CellQuery, ContactSearch, ListContactsRequest, ListContactsResponse, ListVoicemailsRequest,
    ListVoicemailsResponse,
};
use trunkline_reporting_rules::{ContactRecord, LeftVoicemail};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::answers::{record_answer, voicemail_answer};
use super::cells::{BookQuery, CellSource, Emit, QueryArgs, QueryContext, QueryRow, company_args, parse_ids};
use super::{ReportingApi, company_of, no_such_contact, unreadable};
use crate::rows::{FolderRow, RowError, StoredContact};
use crate::store::Page;

const PAGE_SIZE_MAX: usize = 1_000;
const PAGE_SIZES: PageSizes = PageSizes::new(100, PAGE_SIZE_MAX);
const CALLBACK_PAGE_SIZES: PageSizes = PageSizes::new(PAGE_SIZE_MAX, PAGE_SIZE_MAX);

/// Contacts and voicemails are listed newest first.
type NewestFirst = Reverse<(Timestamp, ContactId)>;

/// A search finds ids, and the contacts are read afterwards: an export must not hold a day's contacts in memory.
pub(super) const CONTACT_IDS: BookQuery<Page> = BookQuery(CellQuery::ContactIds, contact_ids);
pub(super) const CONTACTS: BookQuery<StoredContact> = BookQuery(CellQuery::Contacts, contacts);
pub(super) const LIVE_CONTACTS: BookQuery<ContactRecord> = BookQuery(CellQuery::LiveContacts, live_contacts);
pub(super) const VOICEMAILS: BookQuery<ContactRecord> = BookQuery(CellQuery::Voicemails, voicemails);
pub(super) const CALLBACKS: BookQuery<Page> = BookQuery(CellQuery::Callbacks, callbacks);

impl ReportingApi {
    pub(crate) fn contacts(&self, request: &ListContactsRequest) -> Result<ListContactsResponse, Status> {
        self.contacts_from(request, "")
    }

    /// The page that a request names. Unless `caller` is empty, only of the contacts from exactly that number.
    pub(super) fn contacts_from(
        &self,
        request: &ListContactsRequest,
        caller: &str,
    ) -> Result<ListContactsResponse, Status> {
        let pager = Pager::<NewestFirst>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let company_id = self.known_company(&request.company_id)?;
        let search =
            ContactSearch { filter: Some(request.clone()), caller: caller.to_owned(), ..Default::default() };
        let Page { contacts, total } = self.search(&company_id, search)?;
        if let Some(queue_id) = request.queue_id.parse().ok().filter(|_| total == 0) {
            self.known_queue(&company_id, &queue_id)?;
        }
        let (page, next_page_token) = pager.sort(contacts, |key| Reverse(key.clone()));
        let mut contacts = self.records(&company_id, &page)?;
        contacts.iter_mut().for_each(|it| self.show_record(it));
        Ok(ListContactsResponse { contacts, next_page_token, total_count: total })
    }

    /// The matches in all of the company's cells, in no order.
    pub(crate) fn search(&self, company_id: &CompanyId, mut search: ContactSearch) -> Result<Page, Status> {
        search.filter.get_or_insert_default().company_id = company_id.to_string();
        let (args, mut all) =
            (QueryArgs { search: Some(search), ..company_args(company_id) }, Page::default());
        self.each_row(&self.cells_of(company_id.as_str())?, &CONTACT_IDS, &args, |page| {
            all.total += page.total;
            all.contacts.extend(page.contacts);
        })?;
        Ok(all)
    }

    /// The records of a page, in its order and with sealed values.
    pub(crate) fn records(
        &self,
        company_id: &CompanyId,
        page: &[(Timestamp, ContactId)],
    ) -> Result<Vec<api::ContactRecord>, Status> {
        let found = self.folders(&self.cells_of(company_id.as_str())?, page)?;
        Ok(found.iter().filter_map(|it| Some(record_answer(it.record.as_ref()?, &it.work))).collect())
    }

    /// Leaves out those that retention has removed since the search.
    fn folders(
        &self,
        cells: &[CellSource],
        page: &[(Timestamp, ContactId)],
    ) -> Result<Vec<StoredContact>, Status> {
        let mut found = BTreeMap::new();
        for cell in cells.chunks(1) {
            let missing = page.iter().filter(|(_, id)| !found.contains_key(id)).map(|(_, id)| id.to_string());
            let args = QueryArgs { contact_ids: missing.collect(), ..QueryArgs::default() };
            if !args.contact_ids.is_empty() {
                self.each_row(cell, &CONTACTS, &args, |it| {
                    found.extend(it.record.as_ref().map(|it| it.contact_id.clone()).map(|id| (id, it)));
                })?;
            }
        }
        Ok(page.iter().filter_map(|(_, id)| found.remove(id)).collect())
    }

    /// A contact's stored data, and the requested company. A company that was never defined may have contacts.
    pub(crate) fn folder_of(
        &self,
        company_id: &str,
        contact_id: &ContactId,
    ) -> Result<(CompanyId, StoredContact), Status> {
        let company_id = company_of(company_id)?;
        self.folder(&company_id, contact_id).map(|folder| (company_id, folder))
    }

    /// A contact in one of the company's cells. It may be another company's.
    pub(crate) fn folder(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<StoredContact, Status> {
        self.folder_in(&self.cells_of(company_id.as_str())?, contact_id)
    }

    pub(super) fn folder_in(
        &self,
        cells: &[CellSource],
        contact_id: &ContactId,
    ) -> Result<StoredContact, Status> {
        let args = QueryArgs { contact_ids: vec![contact_id.to_string()], ..QueryArgs::default() };
        self.find_row(cells, &CONTACTS, &args)?.ok_or_else(no_such_contact)
    }

    pub(crate) fn live_contacts(
        &self,
        cells: &[CellSource],
        company_id: &CompanyId,
    ) -> Result<Vec<ContactRecord>, Status> {
        self.rows(cells, &LIVE_CONTACTS, &company_args(company_id))
    }

    pub(super) fn voicemails(
        &self,
        request: &ListVoicemailsRequest,
    ) -> Result<ListVoicemailsResponse, Status> {
        let (page_size, page_token) = (request.page_size, request.page_token.clone());
        let pager = Pager::<NewestFirst>::new(page_size, &page_token, PAGE_SIZES)?;
        let company_id = self.known_company(&request.company_id)?;
        let filter = Some(ListContactsRequest { page_size, page_token, ..Default::default() });
        let args = QueryArgs {
            search: Some(ContactSearch { filter, ..Default::default() }),
            ..company_args(&company_id)
        };
        let records = self.rows(&self.cells_of(company_id.as_str())?, &VOICEMAILS, &args)?;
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

    pub(super) fn callbacks(
        &self,
        request: &api::ListCallbacksRequest,
    ) -> Result<api::ListCallbacksResponse, Status> {
        let company_id = self.known_company(&request.company_id)?;
        self.callbacks_in(&self.cells_of(company_id.as_str())?, request)
    }

    /// Of every company, if the request names none.
    pub(super) fn callbacks_in(
        &self,
        cells: &[CellSource],
        request: &api::ListCallbacksRequest,
    ) -> Result<api::ListCallbacksResponse, Status> {
        let pager = Pager::new(request.page_size, &request.page_token, CALLBACK_PAGE_SIZES)?;
        let agent_ids = Some(request.agent_id.clone()).filter(|it| !it.is_empty()).into_iter().collect();
        let args = QueryArgs { company_id: request.company_id.clone(), agent_ids, ..QueryArgs::default() };
        let due = self.rows(cells, &CALLBACKS, &args)?.into_iter().flat_map(|it| it.contacts);
        let (page, next_page_token) = pager.sort(due, Clone::clone);
        let callback = |it: StoredContact| {
            let mut contact = record_answer(it.record.as_ref()?, &it.work);
            self.show_record(&mut contact);
            it.record?.promised.map(|it| api::Callback {
                contact: Some(contact),
                due_at_ms: it.due_at.0,
                agent_id: it.agent_id.map(|it| it.to_string()).unwrap_or_default(),
                attempt_count: it.attempt_count,
            })
        };
        let callbacks = self.folders(cells, &page)?.into_iter().filter_map(callback).collect();
        Ok(api::ListCallbacksResponse { callbacks, next_page_token })
    }
}

fn contact_ids(cell: QueryContext<'_>, emit: Emit<'_, Page>) -> Result<(), Status> {
    let (company_id, search) = (cell.company_id()?, cell.args.search.clone().unwrap_or_default());
    let request = search.filter.unwrap_or_default();
    let pager = Pager::<NewestFirst>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    let mut wanted = cell.reports.wanted(&request)?;
    wanted.from = search.arrived_from_ms.map(Timestamp).or(wanted.from);
    wanted.to = search.arrived_to_ms.map(Timestamp).or(wanted.to);
    if !search.caller.is_empty() {
        (wanted.caller, wanted.whole_caller, wanted.or_callback_number) =
            (search.caller, true, search.or_callback_number);
    }
    let wanted = cell.reports.with_keys(&company_id, wanted)?;
    let (book, now) = (cell.book.lock(), cell.reports.clock.now());
    if book.outdated() && (wanted.channel.is_some() || wanted.origin.is_some() || wanted.result.is_some()) {
        let message = "channels, origins and results are being read from the logs after an upgrade";
        return Err(status_of(RejectionKind::Unavailable, "REPORTS_INCOMPLETE", message));
    }
    let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
    let ours = records.filter(|it| it.company_id.as_ref() == Some(&company_id));
    let ours = ours.filter(|it| wanted.matches(it, &book.work_of(it), now));
    let contacts: Vec<_> = ours.map(|it| (it.arrived_at, it.contact_id.clone())).collect();
    drop(book);
    emit(Page { total: contacts.len() as u64, contacts })?;
    let Some(past) = past else { return Ok(()) };
    let count = if search.unpaged { usize::MAX } else { pager.read_count() };
    let stored = past.contacts(&company_id, &wanted, pager.after().map(|it| &it.0), count);
    let Page { contacts, total } = stored.map_err(|error| unreadable(&error))?;
    emit(Page { contacts: Vec::new(), total })?;
    contacts.chunks(PAGE_SIZE_MAX).try_for_each(|part| emit(Page { contacts: part.to_vec(), total: 0 }))
}

fn contacts(cell: QueryContext<'_>, emit: Emit<'_, StoredContact>) -> Result<(), Status> {
    let contact_ids: Vec<ContactId> = parse_ids(&cell.args.contact_ids)?;
    let book = cell.book.lock();
    let held: Vec<_> = contact_ids.iter().map(|it| book.folder(it)).collect();
    let evicted = held.iter().any(|it| it.record.is_none());
    let past = if evicted { book.whole().map_err(|error| unreadable(&error))?.0 } else { None };
    drop(book);
    for (contact_id, held) in contact_ids.iter().zip(held) {
        if held.record.is_some() {
            emit(held)?;
        } else if let Some(past) = &past
            && let Some(mut stored) = past.folder(contact_id).map_err(|error| unreadable(&error))?
        {
            // Other logs may have had facts about it since.
            stored.story.extend(held.story);
            emit(stored)?;
        }
    }
    Ok(())
}

fn live_contacts(cell: QueryContext<'_>, emit: Emit<'_, ContactRecord>) -> Result<(), Status> {
    let company_id = Some(cell.company_id()?);
    let live: Vec<_> = cell
        .book
        .lock()
        .reporting
        .contacts
        .live()
        .filter(|it| it.company_id == company_id)
        .cloned()
        .collect();
    live.into_iter().try_for_each(emit)
}

fn voicemails(cell: QueryContext<'_>, emit: Emit<'_, ContactRecord>) -> Result<(), Status> {
    let page = cell.args.search.clone().and_then(|it| it.filter).unwrap_or_default();
    let pager = Pager::<NewestFirst>::new(page.page_size, &page.page_token, PAGE_SIZES)?;
    let (company_id, book) = (cell.company_id()?, cell.book.lock());
    let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
    let ours = records.filter(|it| it.company_id.as_ref() == Some(&company_id) && it.voicemail.is_some());
    let mut records: Vec<ContactRecord> = ours.cloned().collect();
    drop(book);
    if let Some(past) = past {
        let stored = past.voicemails(&company_id, pager.after().map(|it| &it.0), pager.read_count());
        records.extend(stored.map_err(|error| unreadable(&error))?);
    }
    records.into_iter().try_for_each(emit)
}

/// The ids, each with the time at which it is due.
fn callbacks(cell: QueryContext<'_>, emit: Emit<'_, Page>) -> Result<(), Status> {
    let QueryArgs { company_id, agent_ids, .. } = cell.args;
    let due = |record: &ContactRecord| {
        let it = record.promised.as_ref()?;
        let of_company = company_id.is_empty() || record.company_id.as_ref()?.as_str() == company_id;
        let of_agent = agent_ids.is_empty() || agent_ids.contains(&it.agent_id.as_ref()?.to_string());
        (of_company && of_agent).then(|| (it.due_at, record.contact_id.clone()))
    };
    let contacts: Vec<_> = cell.book.lock().reporting.contacts.live().filter_map(due).collect();
    emit(Page { total: contacts.len() as u64, contacts })
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct PageRow {
    #[prost(uint64, tag = "1")]
    total: u64,
    #[prost(btree_map = "string, int64", tag = "2")]
    contacts: BTreeMap<String, i64>,
}

impl QueryRow for Page {
    type Wire = PageRow;

    fn into_wire(self) -> PageRow {
        PageRow {
            total: self.total,
            contacts: self.contacts.iter().map(|(at, id)| (id.to_string(), at.0)).collect(),
        }
    }

    fn from_wire(row: PageRow) -> Result<Self, RowError> {
        let contacts = row.contacts.into_iter().map(|(id, at)| Ok((Timestamp(at), id.parse()?)));
        Ok(Self { total: row.total, contacts: contacts.collect::<Result<_, RowError>>()? })
    }
}

impl QueryRow for StoredContact {
    type Wire = FolderRow;

    fn into_wire(self) -> FolderRow {
        FolderRow::from(&self)
    }

    fn from_wire(row: FolderRow) -> Result<Self, RowError> {
        row.try_into()
    }
}

impl QueryRow for ContactRecord {
    type Wire = FolderRow;

    fn into_wire(self) -> FolderRow {
        StoredContact { record: Some(self), ..StoredContact::default() }.into_wire()
    }

    fn from_wire(row: FolderRow) -> Result<Self, RowError> {
        StoredContact::from_wire(row)?.record.ok_or(RowError::Field("contact"))
    }
}
