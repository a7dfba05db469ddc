//! Issues invoices, and cancels or credits them with credit notes.

use tokio::sync::oneshot;
use tonic::Status;
use trunkline_billing_api::v1::{
    CancelInvoiceRequest, CancelInvoiceResponse, CreditInvoiceRequest, CreditInvoiceResponse,
    GetInvoiceRequest, GetInvoiceResponse, Invoice, InvoiceKind, InvoiceState, IssueInvoiceRequest,
    IssueInvoiceResponse, ListInvoicesRequest, ListInvoicesResponse, MarkInvoicePaidRequest,
    MarkInvoicePaidResponse, PreviewInvoiceRequest, PreviewInvoiceResponse,
};
use trunkline_billing_rules::{
    Document, Draft, InvoiceError, LineCredit, Month, Payment, Problem, Refused, draft, going_on_micros,
};
use trunkline_invoices::Language;
use trunkline_model::vocabulary::{CompanyId, InvoiceId, Timestamp};
use trunkline_proto::convert::{rated_items, vat_sums, work_parts};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::lines::{explained_lines, requested_language};
use super::{BillingApi, bad_id, caught_up, parse_month, refused as not_billable};
use crate::issued::{InvoiceMonth, IssuerCommand, IssuerRequest, IssuerResult, Purpose};
use crate::issuer::PARTITION;
use crate::query::LedgerReadError;
use crate::store::CompanyDocuments;
use crate::view::View;

const PAGE_SIZES: PageSizes = PageSizes::new(100, 1_000);

impl BillingApi {
    /// Sends a command to the issuer once billing has caught up; returns when the decision is durable.
    pub(super) async fn order(
        &self,
        company_id: &CompanyId,
        order: IssuerCommand,
    ) -> Result<IssuerResult, Status> {
        let unavailable = |message: &str| status_of(RejectionKind::Unavailable, "NOT_ISSUING", message);
        let orders = {
            let view = self.view.lock();
            caught_up(&view)?;
            view.orders.clone()
        };
        let orders = orders.ok_or_else(|| unavailable("no process issues documents now"))?;
        let (answer, answered) = oneshot::channel();
        let asked = IssuerRequest { company_id: company_id.clone(), order, answer };
        orders.try_send(asked).map_err(|_| unavailable("too many requests wait to be issued"))?;
        let interrupted = |_| unavailable("the issuer was interrupted: send the same request again");
        answered.await.map_err(interrupted)?
    }

    /// Asks the issuer for a document, and returns it.
    async fn document(&self, company_id: &CompanyId, order: IssuerCommand) -> Result<Invoice, Status> {
        let done = self.order(company_id, order).await?;
        let docs = self.company_documents(company_id).await?;
        let document = match &done {
            IssuerResult::Document(invoice_id) => docs.documents.get(company_id, invoice_id),
            IssuerResult::Dispute(_) | IssuerResult::Recorded(_) => None,
        };
        document
            .map(|it| with_items(&docs, it, Language::English, self.clock.now()))
            .ok_or_else(|| refused(&Refused::UnknownInvoice))
    }

    pub(super) async fn company_documents(&self, company_id: &CompanyId) -> Result<CompanyDocuments, Status> {
        let company_id = company_id.clone();
        self.ask(move |store, _| store.company_documents(&company_id).map(Ok)).await
    }
}

/// The one map from refusals to statuses.
pub(crate) fn refused(refusal: &Refused) -> Status {
    use RejectionKind::{AlreadyExists, FailedPrecondition, InvalidArgument, NotFound, ResourceExhausted};
    let (kind, reason) = match refusal {
        Refused::Invoice(error) => return not_billable(error),
        Refused::Problems(_) => (FailedPrecondition, "NOT_READY_TO_ISSUE"),
        Refused::UnknownInvoice => (NotFound, "UNKNOWN_INVOICE"),
        Refused::CreditNote(_) => (FailedPrecondition, "CREDIT_NOTE"),
        Refused::Cancelled(_) => (FailedPrecondition, "CANCELLED"),
        Refused::UnknownLine(_) => (InvalidArgument, "UNKNOWN_LINE"),
        Refused::LineTwice(_) => (InvalidArgument, "LINE_TWICE"),
        Refused::NoCredits => (InvalidArgument, "NO_CREDITS"),
        Refused::Amount { .. } => (InvalidArgument, "MALFORMED_AMOUNT"),
        Refused::TooMuch { .. } | Refused::MoreThanInvoice { .. } => (FailedPrecondition, "TOO_MUCH"),
        Refused::UsedUp(_) => (FailedPrecondition, "CREDITED_IN_FULL"),
        Refused::NotReissued(_) => (FailedPrecondition, "NOT_REISSUED"),
        Refused::Text { .. } => (InvalidArgument, "MALFORMED_TEXT"),
        Refused::KeyUsed(_) => (AlreadyExists, "REQUEST_KEY_USED"),
        Refused::UnknownDispute => (NotFound, "UNKNOWN_DISPUTE"),
        Refused::Disputed(_) => (AlreadyExists, "DISPUTED"),
        Refused::Closed => (FailedPrecondition, "DISPUTE_CLOSED"),
        Refused::UnknownContact => (InvalidArgument, "UNKNOWN_CONTACT"),
        Refused::MonthNotBegun(_) => (FailedPrecondition, "MONTH_NOT_BEGUN"),
        Refused::PaidOn(_) => (InvalidArgument, "MALFORMED_DAY"),
        Refused::TooManyDisputes(_) => (ResourceExhausted, "TOO_MANY_DISPUTES"),
        Refused::NumberNotReserved(_) => (RejectionKind::Unavailable, "ARCHIVE_AWAY"),
        Refused::OutOfRange => (FailedPrecondition, "OUT_OF_RANGE"),
        Refused::Cost { .. } => (InvalidArgument, "MALFORMED_COST"),
    };
    status_of(kind, reason, refusal.to_string())
}

pub(super) fn company(text: &str) -> Result<CompanyId, Status> {
    CompanyId::parse(text).map_err(|error| bad_id(&error))
}

pub(super) fn invoice(text: &str) -> Result<InvoiceId, Status> {
    InvoiceId::parse(text).map_err(|error| bad_id(&error))
}

/// Leaves a request to the issuer's process, if that is another one: only there a client is sure to read what it has just written.
pub(super) fn at_issuer(view: &View) -> Result<(), Status> {
    if view.issuer_elsewhere { Err(not_issuing()) } else { Ok(()) }
}

pub(super) fn not_issuing() -> Status {
    status_of(RejectionKind::Unavailable, "NOT_ISSUING", "another process issues documents")
}

/// Documents are served once all of them are read back.
pub(super) fn read_back(view: &View) -> Result<(), Status> {
    at_issuer(view)?;
    caught_up(view)?;
    if view.orders.is_some() {
        return Ok(());
    }
    Err(status_of(RejectionKind::Unavailable, "NOT_CAUGHT_UP", "billing reads what was issued"))
}

/// The issued document, whatever its kind.
pub(super) fn answer(document: &Document, language: Language, now: Timestamp) -> Invoice {
    let says = &document.says;
    let state = match document {
        it if it.cancelled => InvoiceState::Cancelled,
        it if it.credit_notes.is_empty() => InvoiceState::Issued,
        _ => InvoiceState::PartlyCredited,
    };
    let kind = if document.corrects.is_some() { InvoiceKind::CreditNote } else { InvoiceKind::Invoice };
    Invoice {
        invoice_id: document.invoice_id.to_string(),
        kind: kind.into(),
        number: says.printed_number.clone(),
        seller_id: says.seller.seller_id.to_string(),
        company_id: document.company_id.to_string(),
        month: says.month.clone(),
        issued_on: says.issued_on.clone(),
        due_on: says.due_on.clone(),
        currency: document.currency.to_string(),
        lines: explained_lines(&says.lines, Some(document.currency), language),
        vat: vat_sums(&says.vat),
        net_micros: document.net_micros,
        tax_micros: says.tax_micros,
        total_micros: document.total_micros(),
        corrects_invoice_id: document.corrects.as_ref().map(ToString::to_string).unwrap_or_default(),
        reason: says.reason.clone(),
        state: state.into(),
        credited_micros: document.credited_micros,
        items_hash: says.items_hash.clone(),
        pinned: says.pinned.clone(),
        balance: work_parts(&says.balance),
        seller_name: says.seller.party.name.clone(),
        buyer_name: says.invoicing.party.name.clone(),
        paid_on: document.payment.as_ref().map(|it| it.paid_on.clone()).unwrap_or_default(),
        payment_reference: document.payment.as_ref().map(|it| it.reference.clone()).unwrap_or_default(),
        outstanding_micros: document.outstanding_micros(),
        overdue: document.overdue(now),
        paid_micros: document.paid_micros,
        overpaid_micros: document.overpaid_micros(),
        replaces_invoice_id: document.replaces.as_ref().map(ToString::to_string).unwrap_or_default(),
        replacement_invoice_id: document.replacement.as_ref().map(ToString::to_string).unwrap_or_default(),
        dispute_id: document.dispute_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        credited_items: Vec::new(),
        act_available: document.has_act(),
    }
}

/// The issued document, with the items that it credits.
fn with_items(docs: &CompanyDocuments, document: &Document, language: Language, now: Timestamp) -> Invoice {
    Invoice { credited_items: rated_items(&docs.credited_items(document)), ..answer(document, language, now) }
}

impl BillingApi {
    /// The invoice of a month as it would be now.
    pub(super) async fn draft(&self, company_id: &CompanyId, month: Month) -> Result<Draft, Status> {
        let (company, now) = (self.company_ledger(company_id).await?, self.clock.now());
        let draft = self.ask(move |store, terms| {
            let folio =
                LedgerReadError::nested(InvoiceMonth::read(store, terms, &company, month, Purpose::Show))?;
            Ok(folio.and_then(|it| {
                draft(&it.books(terms, false), &company.company_id, month, now)
                    .map_err(|error| not_billable(&error))
            }))
        });
        draft.await
    }
}

fn preview_of(draft: Draft, language: Language) -> Invoice {
    Invoice {
        kind: InvoiceKind::Invoice.into(),
        seller_id: draft.invoicing.as_ref().map(|it| it.seller_id.to_string()).unwrap_or_default(),
        company_id: draft.company_id.to_string(),
        month: draft.month.to_string(),
        issued_on: draft.issued_on,
        due_on: draft.due_on,
        currency: draft.currency.map(|it| it.to_string()).unwrap_or_default(),
        lines: explained_lines(&draft.lines, draft.currency, language),
        vat: vat_sums(&draft.vat),
        net_micros: draft.net_micros,
        tax_micros: draft.tax_micros,
        total_micros: draft.net_micros.saturating_add(draft.tax_micros),
        items_hash: draft.items_hash,
        pinned: draft.pinned,
        balance: work_parts(&draft.balance),
        seller_name: draft.seller.map(|it| it.party.name).unwrap_or_default(),
        buyer_name: draft.invoicing.map(|it| it.party.name).unwrap_or_default(),
        ..Invoice::default()
    }
}

pub(super) async fn preview(
    bills: &BillingApi,
    request: PreviewInvoiceRequest,
) -> Result<PreviewInvoiceResponse, Status> {
    let company_id = company(&request.company_id)?;
    let language = requested_language(&request.language)?;
    let (month, missing) = {
        let view = bills.view.lock();
        let month = match request.month.as_str() {
            "" => {
                let current = bills.charged_month(&view, &company_id, "")?;
                current.previous().ok_or_else(|| not_billable(&InvoiceError::OutOfRange))?
            }
            text => bills.month(&view, text)?,
        };
        at_issuer(&view)?;
        caught_up(&view)?;
        view.role(PARTITION).ok_or_else(not_issuing)?;
        (month, read_back(&view).err())
    };
    let draft = bills.draft(&company_id, month).await?;
    let missing = missing.map(|it| it.message().to_owned());
    let problems = missing.into_iter().chain(draft.problems.iter().map(Problem::to_string)).collect();
    let open_sessions = bills.read(&company_id, move |company, terms| {
        if company.going_on.item_count() == 0 {
            return Ok(0);
        }
        // A month that cannot be added up is among the problems.
        let past = company.month(terms, month)?;
        Ok(going_on_micros(terms, &past, &company.going_on, &company.company_id, month).unwrap_or_default())
    });
    let open_sessions_micros = open_sessions.await?;
    Ok(PreviewInvoiceResponse { invoice: Some(preview_of(draft, language)), problems, open_sessions_micros })
}

pub(super) async fn issue(
    bills: &BillingApi,
    request: IssueInvoiceRequest,
) -> Result<IssueInvoiceResponse, Status> {
    let company_id = company(&request.company_id)?;
    let month = parse_month(&request.month)?;
    let order = IssuerCommand::Issue { month, without_figures: request.without_figures };
    let invoice = bills.document(&company_id, order).await?;
    Ok(IssueInvoiceResponse { invoice: Some(invoice) })
}

pub(super) async fn list(
    bills: &BillingApi,
    request: ListInvoicesRequest,
) -> Result<ListInvoicesResponse, Status> {
    let company_id = company(&request.company_id)?;
    let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    {
        let view = bills.view.lock();
        read_back(&view)?;
        if view.terms.company_name(&company_id).is_none() {
            return Err(not_billable(&InvoiceError::UnknownCompany));
        }
    }
    let docs = bills.company_documents(&company_id).await?;
    let key = |it: &&Document| it.invoice_id.clone();
    let documents = pager.resume(docs.documents.of_company(&company_id).rev(), key);
    let (documents, next_page_token) = pager.cut(documents, key);
    let summary = |it| Invoice { lines: Vec::new(), ..answer(it, Language::English, bills.clock.now()) };
    Ok(ListInvoicesResponse { invoices: documents.into_iter().map(summary).collect(), next_page_token })
}

pub(super) async fn get(
    bills: &BillingApi,
    request: GetInvoiceRequest,
) -> Result<GetInvoiceResponse, Status> {
    let (company_id, invoice_id) = (company(&request.company_id)?, invoice(&request.invoice_id)?);
    read_back(&bills.view.lock())?;
    let docs = bills.company_documents(&company_id).await?;
    let document = docs.documents.get(&company_id, &invoice_id);
    let document = document.ok_or_else(|| refused(&Refused::UnknownInvoice))?;
    Ok(GetInvoiceResponse {
        invoice: Some(with_items(&docs, document, requested_language(&request.language)?, bills.clock.now())),
    })
}

pub(super) async fn cancel(
    bills: &BillingApi,
    request: CancelInvoiceRequest,
) -> Result<CancelInvoiceResponse, Status> {
    let (company_id, invoice_id) = (company(&request.company_id)?, invoice(&request.invoice_id)?);
    let order = IssuerCommand::Cancel { invoice_id, reason: request.reason };
    Ok(CancelInvoiceResponse { credit_note: Some(bills.document(&company_id, order).await?) })
}

pub(super) async fn credit(
    bills: &BillingApi,
    request: CreditInvoiceRequest,
) -> Result<CreditInvoiceResponse, Status> {
    let (company_id, invoice_id) = (company(&request.company_id)?, invoice(&request.invoice_id)?);
    let credits = request.credits.into_iter();
    let credits = credits.map(|it| LineCredit { line_id: it.line_id, amount_micros: it.amount_micros });
    let order = IssuerCommand::Credit {
        invoice_id,
        credits: credits.collect(),
        reason: request.reason,
        request_key: request.request_key,
    };
    Ok(CreditInvoiceResponse { credit_note: Some(bills.document(&company_id, order).await?) })
}

pub(super) async fn mark_paid(
    bills: &BillingApi,
    request: MarkInvoicePaidRequest,
) -> Result<MarkInvoicePaidResponse, Status> {
    let (company_id, invoice_id) = (company(&request.company_id)?, invoice(&request.invoice_id)?);
    let payment =
        (!request.unpaid).then_some(Payment { paid_on: request.paid_on, reference: request.reference });
    let order = IssuerCommand::MarkPaid { invoice_id, payment };
    Ok(MarkInvoicePaidResponse { invoice: Some(bills.document(&company_id, order).await?) })
}
