//! Sends invoices as files: issued ones as they were stored, their translations, and previews, which are marked as not issued.

use std::collections::BTreeMap;

use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use tonic::Status;
use trunkline_billing_api::v1::{
    DownloadInvoiceRequest, DownloadInvoiceResponse, InvoiceFormat, ListRatedItemsRequest,
    ListRatedItemsResponse,
};
use trunkline_billing_rules::{Draft, Problem, Refused};
use trunkline_exports::{LANGUAGES, LanguageError};
use trunkline_invoices::{Kind, Language};
use trunkline_model::facts::{FileFormat, InvoiceLine, IssuedDocument};
use trunkline_model::vocabulary::{CompanyId, Currency, InvoiceId, ItemId};
use trunkline_proto::convert::rated_items;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::issued::{company, invoice, read_back, refused};
use super::items::{ItemSource, list};
use super::lines::requested_language;
use super::workbook::Workbook;
use super::{BillingApi, rows};
use crate::issued::IssuerCommand;
use crate::print::{Printable, explain};

const PREVIEW: &str = "preview";
/// The size of one part, in bytes.
const PART_LEN: usize = 64 * 1024;

struct FileContent {
    /// `None` for a preview.
    invoice_id: Option<InvoiceId>,
    /// The document, or why it cannot be printed: the company has no invoicing settings. Its items are still available.
    printable: Result<Printable, Status>,
    act_available: bool,
    currency: Option<Currency>,
    month: String,
    item_source: ItemSource,
    /// The lines that a credit note gives back in full; `None` for invoices and cancellations, which have all items.
    credited_lines: Option<Vec<String>>,
    /// The file's name without its extension.
    name: String,
    /// The names of its lines, by id, for the files of items.
    line_names: BTreeMap<String, String>,
}

pub(super) async fn download(
    bills: &BillingApi,
    request: DownloadInvoiceRequest,
) -> Result<BoxStream<'static, Result<DownloadInvoiceResponse, Status>>, Status> {
    let company_id = company(&request.company_id)?;
    let translated = request.format() == InvoiceFormat::ItemsXlsxTranslated;
    if translated && !LANGUAGES.contains(&request.language.as_str()) {
        let error = LanguageError::Unknown;
        return Err(status_of(RejectionKind::InvalidArgument, error.reason(), error.to_string()));
    }
    let names_in = if translated { requested_language(&request.language)? } else { Language::English };
    let told = match request.invoice_id.as_str() {
        PREVIEW => running(bills, &company_id, &request.month, names_in).await?,
        invoice_id => issued(bills, &company_id, invoice_id, names_in).await?,
    };
    if translated || request.format() == InvoiceFormat::ItemsXlsx {
        return workbook(bills, &company_id, &told, if translated { &request.language } else { "" }).await;
    }
    let csv = "text/csv; charset=utf-8";
    let (format, media_type) = match request.format() {
        InvoiceFormat::Unspecified | InvoiceFormat::Pdf => (FileFormat::Pdf, "application/pdf"),
        InvoiceFormat::Act if told.act_available => (FileFormat::Act, "application/pdf"),
        InvoiceFormat::Act => {
            return Err(unprintable("only an issued invoice of a seller in Russia has an act"));
        }
        InvoiceFormat::Ubl => (FileFormat::Ubl, "application/xml"),
        InvoiceFormat::Csv => (FileFormat::Csv, csv),
        InvoiceFormat::Items | InvoiceFormat::ItemsXlsx | InvoiceFormat::ItemsXlsxTranslated => {
            let currency = told.currency.map(|it| it.to_string()).unwrap_or_default();
            let content = item_rows(bills, &request.company_id, &told, &currency).await?;
            return Ok(parts(content, format!("{}-items.csv", told.name), csv));
        }
    };
    let (printable, mut name) = (told.printable?, told.name);
    if format == FileFormat::Act {
        name = format!("Акт-{name}");
    }
    let language = match request.language.as_str() {
        "" => printable.language(),
        code => requested_language(code)?,
    };
    let write =
        async || printable.write(format, language, &bills.fonts).await.map_err(|why| unprintable(&why));
    let content = match told.invoice_id {
        Some(invoice_id) if language == printable.language() || format == FileFormat::Act => {
            match bills.stored(&invoice_id, format).await? {
                Some(content) => content,
                None => {
                    // If it cannot be written, this says why.
                    write().await?;
                    bills
                        .order(
                            &company_id,
                            IssuerCommand::StoreFiles { invoice_id: invoice_id.clone(), requested: format },
                        )
                        .await?;
                    bills
                        .stored(&invoice_id, format)
                        .await?
                        .ok_or_else(|| unprintable("the file could not be stored"))?
                }
            }
        }
        Some(_) => {
            name = format!("{name}-{}", request.language);
            write().await?
        }
        None => write().await?,
    };
    Ok(parts(content, format!("{name}.{}", format.extension()), media_type))
}

fn unprintable(why: &str) -> Status {
    status_of(RejectionKind::FailedPrecondition, "NOT_PRINTABLE", why)
}

async fn issued(
    bills: &BillingApi,
    company_id: &CompanyId,
    invoice_id: &str,
    names_in: Language,
) -> Result<FileContent, Status> {
    let invoice_id = invoice(invoice_id)?;
    read_back(&bills.view.lock())?;
    let docs = bills.company_documents(company_id).await?;
    let found = docs.documents.get(company_id, &invoice_id);
    let found = found.ok_or_else(|| refused(&Refused::UnknownInvoice))?;
    let says = &found.says;
    let credited = found.corrects.as_ref().filter(|_| !found.cancellation);
    let credited_lines = credited.and_then(|it| docs.documents.get(company_id, it)).map(|invoice| {
        let whole = says.lines.iter().filter(|it| invoice.line(&it.line_id) == Some(*it));
        whole.map(|it| it.line_id.clone()).collect()
    });
    Ok(FileContent {
        invoice_id: Some(invoice_id),
        act_available: found.has_act(),
        credited_lines,
        month: says.month.clone(),
        item_source: ItemSource::Invoice(found.corrects.as_ref().unwrap_or(&found.invoice_id).clone()),
        name: says.printed_number.replace('/', "-"),
        line_names: line_names(&says.lines, Some(found.currency), names_in),
        printable: Ok(Printable::issued(&docs, found)),
        currency: Some(found.currency),
    })
}

async fn running(
    bills: &BillingApi,
    company_id: &CompanyId,
    month: &str,
    names_in: Language,
) -> Result<FileContent, Status> {
    let month = {
        let view = bills.view.lock();
        super::caught_up(&view)?;
        view.role(crate::issuer::PARTITION).ok_or_else(super::issued::not_issuing)?;
        bills.charged_month(&view, company_id, month)?
    };
    let draft = bills.draft(company_id, month).await?;
    let currency = draft.currency;
    let printable = |says| {
        let currency = currency.ok_or_else(|| unprintable(&Problem::Nothing.to_string()))?;
        Ok(Printable { kind: Kind::Preview, says, currency, credited_items: Vec::new() })
    };
    Ok(FileContent {
        invoice_id: None,
        act_available: false,
        credited_lines: None,
        item_source: ItemSource::Preview,
        month: month.to_string(),
        name: format!("{company_id}-{month}-{PREVIEW}"),
        currency: draft.currency,
        line_names: line_names(&draft.lines, draft.currency, names_in),
        printable: as_issued(draft).and_then(printable),
    })
}

fn line_names(
    lines: &[InvoiceLine],
    currency: Option<Currency>,
    language: Language,
) -> BTreeMap<String, String> {
    let explained = currency.map(|it| explain(lines, it, language)).unwrap_or_default();
    lines.iter().zip(explained).map(|(line, it)| (line.line_id.clone(), it.name)).collect()
}

impl FileContent {
    /// Empty for the line of a cost that became known after the invoice was issued.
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
    language: &str,
) -> Result<BoxStream<'static, Result<DownloadInvoiceResponse, Status>>, Status> {
    let (zone, staff) = {
        let view = bills.view.lock();
        (view.terms.time_zone().to_owned(), view.terms.staff().clone())
    };
    let currency = told.currency.map(|it| it.to_string()).unwrap_or_default();
    let mut workbook = Workbook::create(&bills.folder, &zone, &currency, language).await?;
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
            return workbook.send(&told.name).await;
        }
    }
}

impl BillingApi {
    async fn stored(&self, invoice_id: &InvoiceId, format: FileFormat) -> Result<Option<Vec<u8>>, Status> {
        let invoice_id = invoice_id.clone();
        self.ask(move |store, _| Ok(Ok(store.files(&invoice_id)?.complete.remove(&format)))).await
    }

    /// The next items of a month, or of a credit note. Agents are left out where the operator hides them from clients.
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
        let mut page = ListRatedItemsResponse::default();
        if let Some(note) = told.printable.as_ref().ok().filter(|it| !it.credited_items.is_empty()) {
            page.items = rated_items(&note.credited_items);
        } else {
            page = list(self, request, told.item_source.clone()).await?;
            page.items
                .retain(|it| told.credited_lines.as_ref().is_none_or(|lines| lines.contains(&it.line_id)));
        }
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
