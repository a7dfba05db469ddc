//! The items behind an invoice, in pages.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tonic::Status;
use trunkline_billing_api::v1::{
    BilledPart, FreeTime, ItemBreakdown, ListRatedItemsRequest, ListRatedItemsResponse, RatedItem,
};
use trunkline_billing_rules::{
    Breakdown, Document, Documents, InvoiceError, Item, Ledger, MeasuredItem, Month, Terms, invoiced_items,
    issued_ledger, issued_terms, late_items, ledger_with_late_work, measured_items_of, unreproducible_lines,
};
use trunkline_model::vocabulary::{CompanyId, ContactId, InvoiceId, ItemId};
use trunkline_proto::convert::{counted_span, rated_items};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::{BillingApi, bad_id, refused};
use crate::query::CompanyLedger;

const PAGE_SIZE_MAX: usize = 10_000;
/// How long a list is cached for its next page.
const LIST_KEPT: Duration = Duration::from_secs(60);

/// The document whose terms and rules price the items of a month.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ItemSource {
    /// The month's invoice that is not cancelled, with the work that was recorded later; without one, the preview.
    Month,
    /// The preview, under the present rules.
    Preview,
    /// This invoice, cancelled or not: what it charged, and the work behind its corrections.
    Invoice(InvoiceId),
}

/// Caches the last requested list, so that a month is read once and not for each page.
#[derive(Default)]
pub(super) struct Pages(Mutex<Option<Listed>>);

struct Listed {
    /// The request without its page.
    of: ListRatedItemsRequest,
    source: ItemSource,
    at: Instant,
    items: Arc<Vec<RatedItem>>,
}

impl Pages {
    fn find(&self, of: &ListRatedItemsRequest, source: &ItemSource) -> Option<Arc<Vec<RatedItem>>> {
        let mut listed = self.0.lock();
        if listed.as_ref().is_some_and(|it| it.at.elapsed() > LIST_KEPT) {
            *listed = None;
        }
        listed.as_ref().filter(|it| it.of == *of && it.source == *source).map(|it| it.items.clone())
    }

    fn keep(&self, listed: Option<Listed>) {
        *self.0.lock() = listed;
    }
}

/// An item's time, its number among the items with that time and id, and its id. A piece of work with several prices has an
/// item for each, all with the same id.
type ItemKey = (i64, usize, String);

fn key(item: &RatedItem) -> (i64, &str) {
    (item.occurred_at_ms, &item.item_id)
}

pub(super) async fn list(
    bills: &BillingApi,
    request: ListRatedItemsRequest,
    source: ItemSource,
) -> Result<ListRatedItemsResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let contact_id = match request.contact_id.as_str() {
        "" => None,
        text => Some(ContactId::parse(text).map_err(|error| bad_id(&error))?),
    };
    let pager =
        Pager::new(request.page_size, &request.page_token, PageSizes::new(PAGE_SIZE_MAX, PAGE_SIZE_MAX))?;
    let of = ListRatedItemsRequest { page_size: 0, page_token: String::new(), ..request.clone() };
    let items = match bills.pages.find(&of, &source).filter(|_| pager.after().is_some()) {
        Some(items) => items,
        None => {
            let (month, filter) = (bills.served_month(&company_id, &request.month)?, of.clone());
            let source = source.clone();
            let items = bills.read(&company_id, move |company, terms| {
                let (company_id, docs) = (&company.company_id, company.documents()?);
                let invoice = match &source {
                    ItemSource::Month => docs.documents.invoice_of(company_id, &month.to_string()),
                    ItemSource::Preview => None,
                    ItemSource::Invoice(invoice_id) => docs.documents.get(company_id, invoice_id),
                };
                let issued = invoice.map_or(Cow::Borrowed(terms), |it| issued_terms(terms, it));
                let past = company.month(&issued, month)?;
                if let Some(status) = invoice.and_then(|it| unreproducible(&issued, &past, it, &filter)) {
                    return Err(status);
                }
                let document = invoice.filter(|_| source != ItemSource::Month);
                let ledger = match (document, invoice) {
                    (Some(it), _) => issued_ledger(&past, it),
                    (None, Some(it)) => ledger_with_late_work(&past, it),
                    (None, None) => Cow::Borrowed(&past),
                };
                let books = [&*ledger, &company.going_on];
                let books = if document.is_some() { &books[..1] } else { &books };
                let mut items = all(&issued, books, company_id, month, &filter, contact_id.as_ref())?;
                if let Some(document) = document {
                    items.extend(corrected(company, terms, &docs.documents, document)?);
                }
                items.sort_by(|left, right| key(left).cmp(&key(right)));
                Ok(items)
            });
            Arc::new(items.await?)
        }
    };
    let answer = page(&items, &request, &pager)?;
    let more = !answer.next_page_token.is_empty();
    bills.pages.keep(more.then(|| Listed { of, source, at: Instant::now(), items }));
    Ok(answer)
}

/// The items behind the corrections on an invoice.
fn corrected(
    company: &CompanyLedger,
    terms: &Terms,
    documents: &Documents,
    invoice: &Document,
) -> Result<Vec<RatedItem>, Status> {
    let months: BTreeSet<Month> =
        invoice.says.lines.iter().filter_map(|it| Month::parse(&it.corrected_month)).collect();
    let mut items = Vec::new();
    for month in months {
        let reach = issued_terms(terms, invoice).reach(&invoice.company_id, month).unwrap_or_default();
        let late = late_items(terms, &company.within(month, reach)?, documents, invoice, month);
        items.extend(rated_items(&late.map_err(|error| refused(&error))?));
    }
    Ok(items)
}

/// The refusal of a request for whole lines of an invoice to which the items would not add up.
fn unreproducible(
    terms: &Terms,
    ledger: &Ledger,
    invoice: &Document,
    request: &ListRatedItemsRequest,
) -> Option<Status> {
    if !request.contact_id.is_empty() || !request.item_id.is_empty() {
        return None;
    }
    // The items of a month with late costs are listed all the same: the next invoice has the difference as a correction.
    let mut line_ids = unreproducible_lines(terms, ledger, invoice).unwrap_or_else(|error| {
        let (company_id, invoice) = (&invoice.company_id, &invoice.says.printed_number);
        tracing::warn!(%company_id, %invoice, %error, "could not compare the items of an invoice with its lines");
        Vec::new()
    });
    line_ids.retain(|it| request.line_id.is_empty() || *it == request.line_id);
    if line_ids.is_empty() {
        return None;
    }
    let message = format!(
        "{} was issued under earlier billing rules, and the items of {} cannot be reproduced: download the items of the \
         preview of {}, which follow the corrected rules",
        invoice.says.printed_number,
        line_ids.join(", "),
        invoice.says.month
    );
    Some(status_of(RejectionKind::FailedPrecondition, "ITEMS_NOT_REPRODUCIBLE", message))
}

fn page(
    items: &[RatedItem],
    request: &ListRatedItemsRequest,
    pager: &Pager<ItemKey>,
) -> Result<ListRatedItemsResponse, Status> {
    let total = items.len();
    if request.page_size == 0 && total > PAGE_SIZE_MAX {
        let message = format!(
            "{total} items are more than {PAGE_SIZE_MAX}: ask for pages with page_size, or for one contact"
        );
        return Err(status_of(RejectionKind::InvalidArgument, "TOO_MANY_ITEMS", message));
    }
    let first = |of: (i64, &str)| items.partition_point(|it| key(it) < of);
    let from = pager.after().map_or(0, |(at_ms, nth, item_id)| {
        let last = (*at_ms, item_id.as_str());
        items.partition_point(|it| key(it) <= last).min(first(last).saturating_add(*nth))
    });
    let (page, next_page_token) = pager.cut(items.iter().enumerate().skip(from), |(index, it)| {
        (it.occurred_at_ms, index + 1 - first(key(it)), it.item_id.clone())
    });
    let items = page.into_iter().map(|(_, it)| it.clone()).collect();
    Ok(ListRatedItemsResponse { items, next_page_token, total_count: total as u64 })
}

/// The items of a month; of the line, contact and piece of work that the request names.
fn all(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
    request: &ListRatedItemsRequest,
    contact_id: Option<&ContactId>,
) -> Result<Vec<RatedItem>, Status> {
    if terms.company_name(company_id).is_none() {
        return Err(refused(&InvoiceError::UnknownCompany));
    }
    let zone = terms.time_zone();
    let unknown = || refused(&InvoiceError::UnknownZone(zone.to_owned()));
    let (from, to) = month.bounds(zone).ok_or_else(unknown)?;
    let wanted = |line: &str, of: &Option<ContactId>, item_id: &ItemId| {
        (request.line_id.is_empty() || line == request.line_id)
            && (contact_id.is_none() || of.as_ref() == contact_id)
            && (request.item_id.is_empty() || item_id.as_str() == request.item_id)
    };
    // A full page with breakdowns would exceed the size of a gRPC message.
    let detailed = contact_id.is_some() || !request.item_id.is_empty();
    let priced = invoiced_items(terms, books, company_id, from, to);
    let priced = priced
        .iter()
        .filter(|it| wanted(&it.line_id(), &it.contact_id, &it.item_id))
        .map(|it| priced_answer(it));
    let measured = measured_items_of(terms, books, company_id, month).map_err(|error| refused(&error))?;
    let measured = measured.iter().filter(|it| wanted(&it.line_id, &it.work.contact_id, &it.work.item_id));
    Ok(priced.chain(measured.map(|it| measured_answer(it, detailed))).collect())
}

fn priced_answer(item: &Item) -> RatedItem {
    let amount = item.amount();
    RatedItem {
        item_id: item.item_id.to_string(),
        line_id: item.line_id(),
        contact_id: item.contact_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        agent_id: item.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        measured_ms: item.measured_ms.0,
        billed_ms: item.billed_ms.0,
        occurred_at_ms: item.occurred_at.0,
        cause_event_ids: item.causes.iter().map(ToString::to_string).collect(),
        exact_amount: format!("{}/{}", amount.numerator(), amount.denominator()),
        breakdown: None,
    }
}

fn measured_answer(item: &MeasuredItem<'_>, detailed: bool) -> RatedItem {
    let work = item.work;
    RatedItem {
        item_id: work.item_id.to_string(),
        line_id: item.line_id.clone(),
        contact_id: work.contact_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        agent_id: work.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        occurred_at_ms: work.ended_at.0,
        cause_event_ids: work.causes.iter().map(ToString::to_string).collect(),
        measured_ms: item.measured_ms().0,
        billed_ms: item.billed_ms.0,
        exact_amount: format!("{}/{}", item.amount.numerator(), item.amount.denominator()),
        breakdown: item.breakdown.as_deref().filter(|_| detailed).map(breakdown_answer),
    }
}

fn breakdown_answer(it: &Breakdown) -> ItemBreakdown {
    let free =
        it.free.iter().map(|(reason, ms)| FreeTime { reason: reason.as_str().to_owned(), duration_ms: ms.0 });
    let parts = it.parts.iter().map(|(line_id, ms)| BilledPart { line_id: line_id.clone(), billed_ms: ms.0 });
    ItemBreakdown {
        counted: it.counted.iter().map(|(activity, from, to)| counted_span(*activity, *from, *to)).collect(),
        rounding_ms: it.rounding_ms.0,
        free: free.collect(),
        parts: parts.collect(),
    }
}
