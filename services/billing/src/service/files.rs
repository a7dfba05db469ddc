//! Sends invoices as files: issued ones, and previews, which are marked as not issued.

use std::collections::BTreeMap;

use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use tonic::Status;
use trunkline_billing_api::v1::{
    DownloadInvoiceRequest, DownloadInvoiceResponse, InvoiceFormat, ListRatedItemsRequest,
    ListRatedItemsResponse,
};
use trunkline_billing_rules::{Draft, Problem, Refused};
use trunkline_invoices::{Document, Kind, Language, csv, pdf, ubl};
use trunkline_model::facts::{InvoiceLine, InvoiceProfile, IssuedDocument};
use trunkline_model::vocabulary::{CompanyId, Currency, ItemId};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::issued::{company, invoice, read_back, refused};
use super::items::{ItemSource, list};
use super::lines::requested_language;
use super::workbook::Workbook;
use super::{BillingApi, rows};
use crate::print::{Print, explain};

const PREVIEW: &str = "preview";
/// The size of one part, in bytes.
const PART_LEN: usize = 64 * 1024;

struct FileContent {
    kind: Kind,
    /// The document, or why it cannot be printed: the company has no invoicing settings. Its items are still available.
    says: Result<IssuedDocument, Status>,
    currency: Option<Currency>,
    month: String,
    item_source: ItemSource,
    /// The file's name without its extension.
    name: String,
    /// The English names of its lines, by id, for the files of items.
    line_names: BTreeMap<String, String>,
}

pub(super) async fn download(
    bills: &BillingApi,
    request: DownloadInvoiceRequest,
) -> Result<BoxStream<'static, Result<DownloadInvoiceResponse, Status>>, Status> {
    let company_id = company(&request.company_id)?;
    let told = match request.invoice_id.as_str() {
        PREVIEW => running(bills, &company_id, &request.month).await?,
        invoice_id => issued(bills, &company_id, invoice_id).await?,
    };
    if request.format() == InvoiceFormat::ItemsXlsx {
        return workbook(bills, &company_id, &told).await;
    }
    let (end, media_type) = match request.format() {
        InvoiceFormat::Unspecified | InvoiceFormat::Pdf => (".pdf", "application/pdf"),
        InvoiceFormat::Ubl => (".xml", "application/xml"),
        InvoiceFormat::Csv => (".csv", "text/csv; charset=utf-8"),
        InvoiceFormat::Items | InvoiceFormat::ItemsXlsx => ("-items.csv", "text/csv; charset=utf-8"),
    };
    let file_name = format!("{}{end}", told.name);
    let content = if request.format() == InvoiceFormat::Items {
        let currency = told.currency.map(|it| it.to_string()).unwrap_or_default();
        item_rows(bills, &request.company_id, &told, &currency).await?
    } else {
        let says = told.says?;
        let nothing = || unprintable(&Problem::Nothing.to_string());
        let currency = told.currency.ok_or_else(nothing)?;
        let wanted = if request.language.is_empty() { &says.invoicing.language } else { &request.language };
        let language = requested_language(wanted)?;
        let print = Print { kind: told.kind, issued: &says, currency, language };
        let document = print.document().map_err(|error| unprintable(&error.to_string()))?;
        let (format, profile, fonts) = (request.format(), says.invoicing.profile, bills.fonts.clone());
        // Typesetting a long invoice is slow.
        let written = tokio::task::spawn_blocking(move || {
            let fonts: Vec<&[u8]> = fonts.iter().map(Vec::as_slice).collect();
            write(&document, format, profile, pdf::Settings { language, fonts: &fonts })
        })
        .await;
        written.map_err(|error| Status::internal(error.to_string()))??
    };
    Ok(parts(content, file_name, media_type))
}

fn unprintable(why: &str) -> Status {
    status_of(RejectionKind::FailedPrecondition, "NOT_PRINTABLE", why)
}

fn write(
    document: &Document,
    format: InvoiceFormat,
    profile: InvoiceProfile,
    settings: pdf::Settings<'_>,
) -> Result<Vec<u8>, Status> {
    let checked = document.check().map_err(|error| unprintable(&error.to_string()))?;
    let written = match format {
        InvoiceFormat::Csv => Ok(csv::lines(checked).into_bytes()),
        InvoiceFormat::Ubl => {
            let profile = match profile {
                InvoiceProfile::En16931 => ubl::Profile::En16931,
                InvoiceProfile::Peppol => ubl::Profile::Peppol,
                InvoiceProfile::Xrechnung => ubl::Profile::XRechnung,
            };
            let xml = ubl::write(checked, profile);
            xml.map(String::into_bytes).map_err(|error| error.to_string())
        }
        _ => pdf::write(checked, settings).map_err(|error| match error {
            pdf::PdfError::Letter { .. } => format!("{error} to the setting `billing.invoice_fonts`"),
            _ => error.to_string(),
        }),
    };
    written.map_err(|error| unprintable(&error))
}

async fn issued(bills: &BillingApi, company_id: &CompanyId, invoice_id: &str) -> Result<FileContent, Status> {
    let invoice_id = invoice(invoice_id)?;
    read_back(&bills.view.lock())?;
    let docs = bills.company_documents(company_id).await?;
    let found = docs.documents.get(company_id, &invoice_id);
    let found = found.ok_or_else(|| refused(&Refused::UnknownInvoice))?;
    let says = IssuedDocument::clone(&found.says);
    Ok(FileContent {
        kind: if found.corrects.is_some() { Kind::CreditNote } else { Kind::Invoice },
        month: says.month.clone(),
        item_source: ItemSource::Invoice(found.corrects.as_ref().unwrap_or(&found.invoice_id).clone()),
        name: says.printed_number.replace('/', "-"),
        line_names: line_names(&says.lines, Some(found.currency)),
        says: Ok(says),
        currency: Some(found.currency),
    })
}

async fn running(bills: &BillingApi, company_id: &CompanyId, month: &str) -> Result<FileContent, Status> {
    let month = {
        let view = bills.view.lock();
        super::caught_up(&view)?;
        bills.month(&view, month)?
    };
    let draft = bills.draft(company_id, month).await?;
    Ok(FileContent {
        kind: Kind::Preview,
        item_source: ItemSource::Preview,
        month: month.to_string(),
        name: format!("{company_id}-{month}-{PREVIEW}"),
        currency: draft.currency,
        line_names: line_names(&draft.lines, draft.currency),
        says: as_issued(draft),
    })
}

fn line_names(lines: &[InvoiceLine], currency: Option<Currency>) -> BTreeMap<String, String> {
    let explained = currency.map(|it| explain(lines, it, Language::English)).unwrap_or_default();
    lines.iter().zip(explained).map(|(line, it)| (line.line_id.clone(), it.name)).collect()
}

impl FileContent {
    /// Empty for the line of work that became known after the invoice was issued.
    fn line_name(&self, line_id: &str) -> &str {
        self.line_names.get(line_id).map_or("", String::as_str)
    }
}

/// The draft as it would be issued, without a number. Problems that block issuing do not block a preview, if there is anything
/// to show.
fn as_issued(draft: Draft) -> Result<IssuedDocument, Status> {
    let (Some(seller), Some(invoicing)) = (draft.seller, draft.invoicing) else {
        let why = draft.problems.iter().find(|it| !matches!(it, Problem::NotOver { .. }));
        let why = why.map_or_else(|| Problem::NoInvoicing.to_string(), ToString::to_string);
        return Err(unprintable(&why));
    };
    Ok(IssuedDocument {
        printed_number: String::new(),
        seller,
        invoicing,
        company_name: draft.company_name,
        month: draft.month.to_string(),
        time_zone: draft.time_zone,
        issued_on: draft.issued_on,
        due_on: String::new(),
        lines: draft.lines,
        vat: draft.vat,
        tax_micros: draft.tax_micros,
        days: draft.days,
        items_hash: draft.items_hash,
        items_sequence: draft.items_sequence,
        balance: draft.balance,
        pinned: draft.pinned,
        corrected_number: String::new(),
        corrected_issued_on: String::new(),
        reason: String::new(),
        request_key: String::new(),
        cancelling: false,
    })
}

/// All items of a month, as CSV.
async fn item_rows(
    bills: &BillingApi,
    company_id: &str,
    told: &FileContent,
    currency: &str,
) -> Result<Vec<u8>, Status> {
    let mut table = rows::HEAD.to_owned();
    let mut page_token = String::new();
    loop {
        let page = bills.items(company_id, told, page_token).await?;
        page.items
            .iter()
            .for_each(|it| table.push_str(&rows::row(it, currency, told.line_name(&it.line_id))));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(table.into_bytes());
        }
    }
}

async fn workbook(
    bills: &BillingApi,
    company_id: &CompanyId,
    told: &FileContent,
) -> Result<BoxStream<'static, Result<DownloadInvoiceResponse, Status>>, Status> {
    let (zone, staff) = {
        let view = bills.view.lock();
        (view.terms.time_zone().to_owned(), view.terms.staff().clone())
    };
    let currency = told.currency.map(|it| it.to_string()).unwrap_or_default();
    let mut workbook = Workbook::create(&bills.folder, &zone, &currency).await?;
    let mut page_token = String::new();
    loop {
        let page = bills.items(company_id.as_str(), told, page_token).await?;
        for it in &page.items {
            let what = match it.contact_id.is_empty() && it.agent_id.is_empty() {
                true => bills.cost(&it.item_id).await?,
                false => String::new(),
            };
            workbook.write(it, &staff, &what, told.line_name(&it.line_id))?;
        }
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return workbook.send(format!("{}-items.xlsx", told.name)).await;
        }
    }
}

impl BillingApi {
    /// The next items of a month. Agents are left out where the operator hides them from clients.
    async fn items(
        &self,
        company_id: &str,
        told: &FileContent,
        page_token: String,
    ) -> Result<ListRatedItemsResponse, Status> {
        let request = ListRatedItemsRequest {
            company_id: company_id.to_owned(),
            month: told.month.clone(),
            page_size: u32::MAX,
            page_token,
            ..ListRatedItemsRequest::default()
        };
        let mut page = list(self, request, told.item_source.clone()).await?;
        if self.view.lock().terms.staff().hidden(self.clock.now()) {
            page.items.iter_mut().for_each(|it| it.agent_id.clear());
        }
        Ok(page)
    }

    /// The description of a cost; empty for any other item.
    async fn cost(&self, item_id: &str) -> Result<String, Status> {
        let Ok(item_id) = ItemId::parse(item_id) else { return Ok(String::new()) };
        let known = self.ask(move |store, _| store.measured([item_id]).map(Ok)).await?;
        let cost = known.into_values().next().and_then(|it| it.cost);
        Ok(cost.map(|it| it.description).unwrap_or_default())
    }
}

/// The file's parts in order. The first carries its metadata.
fn parts(
    content: Vec<u8>,
    file_name: String,
    media_type: &str,
) -> BoxStream<'static, Result<DownloadInvoiceResponse, Status>> {
    let first = DownloadInvoiceResponse {
        content: Vec::new().into(),
        content_type: media_type.to_owned(),
        file_name,
        byte_count: content.len() as u64,
    };
    let rest: Vec<DownloadInvoiceResponse> = content
        .chunks(PART_LEN)
        .map(|part| DownloadInvoiceResponse {
            content: part.to_vec().into(),
            ..DownloadInvoiceResponse::default()
        })
        .collect();
    stream::iter(std::iter::once(first).chain(rest).map(Ok)).boxed()
}
