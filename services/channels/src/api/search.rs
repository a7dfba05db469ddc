//! `SearchService`. The index only proposes: each hit is checked against the stored content, so nothing erased is shown.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::join_all;
use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::search_service_server::SearchService;
use trunkline_channels_rules::ThreadRecord;
use trunkline_channels_rules::search::{Document, DocumentKind, ThreadQuery, split_entry_id};
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::paging::{Cursor, PageSizes, Pager, malformed_token};
use trunkline_runtime_host::cell_host::request::blocking;
use trunkline_runtime_host::search_index::{Candidate, CandidatePage, malformed_query};

use super::{ChannelsApi, views};
use crate::content::ContentError;
use crate::port::{Port, PortError};
use crate::search::{customer_document, index_key, message_document};

const PAGE_SIZES: PageSizes = PageSizes::new(20, 50);
/// The documents of one kind that a search checks at most.
const CANDIDATE_COUNT_MAX: usize = 200;

#[tonic::async_trait]
impl SearchService for ChannelsApi {
    async fn search_threads(
        &self,
        request: Request<api::SearchThreadsRequest>,
    ) -> Result<Response<api::SearchThreadsResponse>, Status> {
        let it = request.get_ref();
        let (port, company_id) = self.company(&request, &it.company_id)?;
        Ok(Response::new(Box::pin(search(port, company_id, it)).await?))
    }
}

/// The caller has checked the company; that of the request is not read.
pub(super) async fn search(
    port: Port,
    company_id: CompanyId,
    it: &api::SearchThreadsRequest,
) -> Result<api::SearchThreadsResponse, Status> {
    let query = ThreadQuery::parse(&it.query, &it.caller).map_err(malformed_query)?;
    let pager = Pager::<Candidate>::new(it.page_size, &it.page_token, PAGE_SIZES)?;
    let only = match it.kind() {
        api::SearchKind::Unspecified if pager.after().is_some() => return Err(malformed_token()),
        api::SearchKind::Unspecified => None,
        api::SearchKind::Customers => Some(DocumentKind::Customer),
        api::SearchKind::Cases => Some(DocumentKind::Case),
        api::SearchKind::Messages => Some(DocumentKind::Message),
    };
    if !port.content().is_configured() {
        return Ok(api::SearchThreadsResponse::default());
    }
    let incomplete = !port.index_queue().cover(&company_id).await;
    let probe = query.probe(index_key(&port, &company_id).await?);
    let (context, searched, page_len) = (Arc::clone(port.context()), company_id.clone(), pager.size());
    let [customers, cases, messages] = blocking(move || {
        let mut pages = [(); 3].map(|()| CandidatePage::new(pager.after(), CANDIDATE_COUNT_MAX));
        context.search_index.scan(&searched, &probe, &mut |entry| {
            let (thread_id, kind) = split_entry_id(entry.id);
            if only.is_none_or(|it| it == kind) {
                pages[kind as usize].offer(entry.at_ms, thread_id, entry.number);
            }
        })?;
        Ok(pages.map(CandidatePage::newest_first))
    })
    .await?;
    let search = Search { port, company_id, query, page_len, each_thread: it.each_thread };
    let (customers, cases, messages) = tokio::try_join!(
        Box::pin(search.page(DocumentKind::Customer, &customers)),
        Box::pin(search.page(DocumentKind::Case, &cases)),
        Box::pin(search.page(DocumentKind::Message, &messages)),
    )?;
    let [customers, cases, messages] = [customers, cases, messages].map(Some);
    Ok(api::SearchThreadsResponse { customers, cases, messages, incomplete })
}

struct Search {
    port: Port,
    company_id: CompanyId,
    query: ThreadQuery,
    page_len: usize,
    each_thread: bool,
}

impl Search {
    async fn page(&self, kind: DocumentKind, candidates: &[Candidate]) -> Result<api::ThreadHits, PortError> {
        let (mut hits, mut shown, mut checked_count) = (Vec::new(), BTreeSet::new(), 0);
        while hits.len() < self.page_len && checked_count < candidates.len() {
            let end = candidates.len().min(checked_count + self.page_len - hits.len());
            let (mut subjects, mut checks) = (Vec::new(), Vec::new());
            for candidate in &candidates[checked_count..end] {
                let thread =
                    self.port.read(|it| it.thread_of(&self.company_id, &candidate.id.parse().ok()?).ok())?;
                let Some(thread) = thread.filter(|it| !it.erased) else { continue };
                let subject = match kind {
                    DocumentKind::Customer if !self.each_thread => thread.customer_id.to_string(),
                    DocumentKind::Case => candidate.number.to_string(),
                    DocumentKind::Customer | DocumentKind::Message => thread.thread_id.to_string(),
                };
                if !shown.contains(&subject) {
                    subjects.push(subject);
                    checks.push(Box::pin(self.hit(kind, thread, candidate.number.into())));
                }
            }
            for (checked, subject) in join_all(checks).await.into_iter().zip(subjects) {
                match checked {
                    Err(PortError::Content(error @ ContentError::Damaged(_))) => {
                        tracing::warn!(%error, "a search leaves a thread out");
                    }
                    checked => hits.extend(checked?.filter(|_| shown.insert(subject))),
                }
            }
            checked_count = end;
        }
        let more = checked_count < candidates.len() || checked_count == CANDIDATE_COUNT_MAX;
        let last = candidates[..checked_count].last().filter(|_| more);
        Ok(api::ThreadHits { hits, next_page_token: last.map(Cursor::to_token).unwrap_or_default() })
    }

    /// `number` is that of the case or the message.
    async fn hit(
        &self,
        kind: DocumentKind,
        thread: ThreadRecord,
        number: u64,
    ) -> Result<Option<api::ThreadHit>, PortError> {
        let (port, thread_id) = (&self.port, &thread.thread_id);
        let mut hit = api::ThreadHit { at_ms: thread.opened_at.0, ..Default::default() };
        let mut contact_id = port.read(|index| index.work(thread_id).contact_id)?;
        if kind == DocumentKind::Message {
            let Some(record) = port.read(|index| index.message(thread_id, number))? else { return Ok(None) };
            let content = port.content_of(&thread, number).await?.unwrap_or_default();
            let Some(excerpt) = self.excerpt(message_document(&record, content)).await? else {
                return Ok(None);
            };
            (hit.at_ms, hit.message_number, hit.excerpt) = (record.added_at.0, number, excerpt);
            contact_id = port.read(|index| index.contact_of_message(thread_id, &record))?;
        }
        let (customer, mut subject) = Box::pin(views::customer(port, &thread)).await?;
        let mut document = customer_document(&customer);
        if kind == DocumentKind::Case {
            let record = port.read(|index| index.case(&self.company_id, number))?;
            let Some(record) = record.filter(|it| it.thread_id == *thread_id) else { return Ok(None) };
            let case = Box::pin(views::case(port, &record)).await?;
            (hit.case_number, hit.case_status, hit.due_at_ms) = (number, case.status, case.due_at_ms);
            (document, subject) = (document.with_case(&record, case.title.clone()), case.title);
        }
        if kind != DocumentKind::Message && self.query.find(&document).is_none() {
            return Ok(None);
        }
        for (contact_id, contact) in port.read(|index| index.contacts_by_agent(thread_id, contact_id))? {
            hit.contacts.push(api::HitContact {
                company_id: self.company_id.to_string(),
                contact_id: contact_id.to_string(),
                agent_ids: contact.agent_ids.iter().map(ToString::to_string).collect(),
            });
        }
        Ok(Some(api::ThreadHit {
            company_id: self.company_id.to_string(),
            thread_id: thread_id.to_string(),
            inbox_kind: port.inbox(&thread.inbox_id)?.kind().as_str().to_owned(),
            customer_id: customer.customer_id,
            customer_name: customer.name,
            customer_address: if customer.address.is_empty() {
                customer.claimed_email
            } else {
                customer.address
            },
            subject,
            ..hit
        }))
    }

    /// An e-mail can be too long for a thread of the runtime.
    async fn excerpt(&self, message: Document) -> Result<Option<String>, PortError> {
        let query = self.query.clone();
        let found = tokio::task::spawn_blocking(move || query.find(&message)).await;
        found.map_err(|error| PortError::Unavailable(error.to_string()))
    }
}
