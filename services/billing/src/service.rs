//! Answers requests for invoices and items.

mod balance;
mod contracts;
mod costs;
mod disputes;
mod files;
mod issued;
mod items;
mod lines;
mod margin;
mod overview;
mod reconciliation;
mod rows;
mod session_clock;
mod suspended;
mod workbook;

use std::path::PathBuf;
use std::sync::Arc;

use futures::stream::BoxStream;
use parking_lot::Mutex;
use tonic::{Request, Response, Status};
use trunkline_billing_api::v1::billing_service_server::BillingService;
use trunkline_billing_api::v1::{
    AnswerDisputeRequest, AnswerDisputeResponse, CancelInvoiceRequest, CancelInvoiceResponse,
    CreditInvoiceRequest, CreditInvoiceResponse, DownloadInvoiceRequest, DownloadInvoiceResponse,
    GetBillingOverviewRequest, GetBillingOverviewResponse, GetBillingStateRequest, GetBillingStateResponse,
    GetDisputeRequest, GetDisputeResponse, GetInvoiceRequest, GetInvoiceResponse, GetMarginRequest,
    GetMarginResponse, GetQueueChargesRequest, GetQueueChargesResponse, GetRunningInvoiceRequest,
    GetRunningInvoiceResponse, GetWorkBalanceRequest, GetWorkBalanceResponse, IssueInvoiceRequest,
    IssueInvoiceResponse, ListCostsRequest, ListCostsResponse, ListDisputesRequest, ListDisputesResponse,
    ListInvoicesRequest, ListInvoicesResponse, ListRatedItemsRequest, ListRatedItemsResponse,
    ListSuspendedWorkRequest, ListSuspendedWorkResponse, ListUnpricedWorkRequest, ListUnpricedWorkResponse,
    MarkInvoicePaidRequest, MarkInvoicePaidResponse, OpenDisputeRequest, OpenDisputeResponse,
    PreviewInvoiceRequest, PreviewInvoiceResponse, RecordCostsRequest, RecordCostsResponse,
    ReleaseWorkRequest, ReleaseWorkResponse, UnpricedWork, WithdrawDisputeRequest, WithdrawDisputeResponse,
};
use trunkline_billing_rules::{Invoice, InvoiceError, Month, Terms, invoice_of, month_at, running_month};
use trunkline_invoices::Language;
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{DEADLINE_DEFAULT, RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses, not_owned};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

pub(crate) use self::issued::refused as refusal;
pub(crate) use self::reconciliation::ReconciliationApi;
use self::session_clock::SessionClock;
use crate::issuer::PARTITION;
use crate::query::{self, CompanyLedger, bad_id, not_caught_up, parse_month, unreadable};
use crate::service::items::Pages;
use crate::service::lines::{explained_lines, requested_language};
use crate::store::{DatabaseError, Store};
use crate::view::{SharedView, View};

/// Answers from the view and the store.
pub(crate) struct BillingApi {
    view: SharedView,
    clock: Clock,
    session_clock: Mutex<SessionClock>,
    pages: Pages,
    /// The processes of reporting; `None` when no address is configured.
    reporting: Option<OwnerClient>,
    /// Quality, which has the agents' bonuses, and the log that tells whether it runs.
    quality: Option<(OwnerClient, SharedLog)>,
    /// The folder in which files are generated for sending.
    folder: PathBuf,
    /// The operator's fonts for scripts that the built-in ones of PDFs lack.
    fonts: Arc<[Vec<u8>]>,
}

impl BillingApi {
    /// Answers from `view`; `clock` says which month is the current one.
    pub fn new(view: SharedView, clock: Clock) -> Self {
        Self {
            view,
            session_clock: Mutex::new(SessionClock::new(&clock)),
            clock,
            pages: Pages::default(),
            reporting: None,
            quality: None,
            folder: std::env::temp_dir(),
            fonts: Arc::default(),
        }
    }

    /// Adds the process's context: its own folder and the other services' addresses.
    pub fn beside(self, platform: &Platform) -> Self {
        let folder = platform.data_dir.join("billing");
        let quality = Some((
            OwnerClient::by_lease(platform, Identity::Quality, "quality", DEADLINE_DEFAULT),
            platform.log.clone(),
        ));
        let configured = addresses(&platform.endpoints.reporting);
        let reporting = (!configured.is_empty()).then(|| {
            let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
            OwnerClient::new(Identity::Reporting, "reports", configured, Some(agent_state), DEADLINE_DEFAULT)
        });
        Self { reporting, quality, folder, ..self }
    }

    pub fn with_fonts(self, fonts: Arc<[Vec<u8>]>) -> Self {
        Self { fonts, ..self }
    }

    /// Runs a query of the store with the documents on a blocking thread, with the current terms.
    async fn ask<T: Send + 'static>(
        &self,
        answer: impl FnOnce(&Store, &Terms) -> Result<Result<T, Status>, DatabaseError> + Send + 'static,
    ) -> Result<T, Status> {
        let (store, terms) = {
            let view = self.view.lock();
            (view.stores.get(&PARTITION).cloned().ok_or_else(issued::not_issuing)?, view.terms.clone())
        };
        store.run(move |store| answer(store, &terms)).await.map_err(|error| unreadable(&error))?
    }

    /// Runs a query of a company's ledger on a blocking thread, with the current terms.
    async fn read<T: Send + 'static>(
        &self,
        company_id: &CompanyId,
        answer: impl FnOnce(&CompanyLedger, &Terms) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let company = self.company_ledger(company_id).await?;
        let terms = self.view.lock().terms.clone();
        let done = tokio::task::spawn_blocking(move || answer(&company, &terms)).await;
        done.map_err(|_| unreadable(&DatabaseError::Panicked))?
    }

    async fn company_ledger(&self, company_id: &CompanyId) -> Result<CompanyLedger, Status> {
        let now = self.session_clock.lock().now(&self.clock);
        CompanyLedger::open(&self.view, company_id, now).await
    }

    /// As [`BillingApi::charged_month`], once this process has caught up.
    fn served_month(&self, company_id: &CompanyId, month: &str) -> Result<Month, Status> {
        let view = self.view.lock();
        caught_up(&view)?;
        self.charged_month(&view, company_id, month)
    }

    /// The month asked for, or the one to which a company's work is charged now.
    fn charged_month(&self, view: &View, company_id: &CompanyId, text: &str) -> Result<Month, Status> {
        match text {
            "" => running_month(&view.terms, company_id, self.clock.now()).map_err(|error| refused(&error)),
            text => self.month(view, text),
        }
    }

    /// The month asked for, or the operator's current one.
    fn month(&self, view: &View, text: &str) -> Result<Month, Status> {
        if text.is_empty() {
            return month_at(&view.terms, self.clock.now()).map_err(|error| refused(&error));
        }
        parse_month(text)
    }
}

fn refused(error: &InvoiceError) -> Status {
    let (kind, reason) = match error {
        InvoiceError::UnknownCompany => (RejectionKind::NotFound, "UNKNOWN_COMPANY"),
        InvoiceError::UnknownZone(_) => (RejectionKind::FailedPrecondition, "UNKNOWN_ZONE"),
        InvoiceError::MixedCurrencies(..) => (RejectionKind::FailedPrecondition, "MIXED_CURRENCIES"),
        InvoiceError::OutOfRange => (RejectionKind::FailedPrecondition, "OUT_OF_RANGE"),
        InvoiceError::Rating(_) => (RejectionKind::FailedPrecondition, "TARIFF"),
    };
    status_of(kind, reason, error.to_string())
}

/// An incomplete sum is never served.
fn caught_up(view: &View) -> Result<(), Status> {
    match view.behind() {
        Some((cell, reason)) => Err(not_caught_up(cell, reason)),
        None if view.has_cells() => Ok(()),
        None => Err(not_owned()),
    }
}

#[tonic::async_trait]
impl BillingService for BillingApi {
    async fn get_running_invoice(
        &self,
        request: Request<GetRunningInvoiceRequest>,
    ) -> Result<Response<GetRunningInvoiceResponse>, Status> {
        let request = request.into_inner();
        let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
        let language = requested_language(&request.language)?;
        let month = self.served_month(&company_id, &request.month)?;
        let invoice = self.read(&company_id, move |company, terms| {
            let books = [&company.month(terms, month)?, &company.going_on];
            invoice_of(terms, &books, &company.company_id, month).map_err(|error| refused(&error))
        });
        Ok(Response::new(invoice_answer(invoice.await?, language)))
    }

    async fn list_rated_items(
        &self,
        request: Request<ListRatedItemsRequest>,
    ) -> Result<Response<ListRatedItemsResponse>, Status> {
        items::list(self, request.into_inner(), items::ItemSource::Month).await.map(Response::new)
    }

    async fn get_billing_state(
        &self,
        _: Request<GetBillingStateRequest>,
    ) -> Result<Response<GetBillingStateResponse>, Status> {
        query::state(&self.view).await.map(Response::new)
    }

    async fn list_unpriced_work(
        &self,
        request: Request<ListUnpricedWorkRequest>,
    ) -> Result<Response<ListUnpricedWorkResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        caught_up(&self.view.lock())?;
        let unpriced = query::unpriced(&self.view).await?;
        let work = unpriced.all().map(|(company_id, month, unit, count)| UnpricedWork {
            company_id: company_id.to_string(),
            month: month.to_string(),
            unit: unit.as_str().to_owned(),
            work_count: count.work_count,
            measured_ms: count.measured_ms.0,
        });
        let key =
            |it: &UnpricedWork| (it.company_id.clone(), TextKey(it.month.clone()), TextKey(it.unit.clone()));
        let (work, next_page_token) = pager.sort(work, key);
        Ok(Response::new(ListUnpricedWorkResponse { work, next_page_token }))
    }

    async fn list_suspended_work(
        &self,
        request: Request<ListSuspendedWorkRequest>,
    ) -> Result<Response<ListSuspendedWorkResponse>, Status> {
        suspended::list(self, request.into_inner()).await.map(Response::new)
    }

    async fn release_work(
        &self,
        request: Request<ReleaseWorkRequest>,
    ) -> Result<Response<ReleaseWorkResponse>, Status> {
        suspended::release(self, request.into_inner()).await.map(Response::new)
    }

    async fn preview_invoice(
        &self,
        request: Request<PreviewInvoiceRequest>,
    ) -> Result<Response<PreviewInvoiceResponse>, Status> {
        issued::preview(self, request.into_inner()).await.map(Response::new)
    }

    async fn issue_invoice(
        &self,
        request: Request<IssueInvoiceRequest>,
    ) -> Result<Response<IssueInvoiceResponse>, Status> {
        issued::issue(self, request.into_inner()).await.map(Response::new)
    }

    async fn list_invoices(
        &self,
        request: Request<ListInvoicesRequest>,
    ) -> Result<Response<ListInvoicesResponse>, Status> {
        issued::list(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_invoice(
        &self,
        request: Request<GetInvoiceRequest>,
    ) -> Result<Response<GetInvoiceResponse>, Status> {
        issued::get(self, request.into_inner()).await.map(Response::new)
    }

    async fn cancel_invoice(
        &self,
        request: Request<CancelInvoiceRequest>,
    ) -> Result<Response<CancelInvoiceResponse>, Status> {
        issued::cancel(self, request.into_inner()).await.map(Response::new)
    }

    async fn credit_invoice(
        &self,
        request: Request<CreditInvoiceRequest>,
    ) -> Result<Response<CreditInvoiceResponse>, Status> {
        issued::credit(self, request.into_inner()).await.map(Response::new)
    }

    async fn open_dispute(
        &self,
        request: Request<OpenDisputeRequest>,
    ) -> Result<Response<OpenDisputeResponse>, Status> {
        disputes::open(self, request.into_inner()).await.map(Response::new)
    }

    async fn list_disputes(
        &self,
        request: Request<ListDisputesRequest>,
    ) -> Result<Response<ListDisputesResponse>, Status> {
        disputes::list(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_dispute(
        &self,
        request: Request<GetDisputeRequest>,
    ) -> Result<Response<GetDisputeResponse>, Status> {
        disputes::get(self, request.into_inner()).await.map(Response::new)
    }

    async fn answer_dispute(
        &self,
        request: Request<AnswerDisputeRequest>,
    ) -> Result<Response<AnswerDisputeResponse>, Status> {
        disputes::answer(self, request.into_inner()).await.map(Response::new)
    }

    async fn mark_invoice_paid(
        &self,
        request: Request<MarkInvoicePaidRequest>,
    ) -> Result<Response<MarkInvoicePaidResponse>, Status> {
        issued::mark_paid(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_billing_overview(
        &self,
        request: Request<GetBillingOverviewRequest>,
    ) -> Result<Response<GetBillingOverviewResponse>, Status> {
        overview::get(self, request.into_inner()).await.map(Response::new)
    }

    async fn withdraw_dispute(
        &self,
        request: Request<WithdrawDisputeRequest>,
    ) -> Result<Response<WithdrawDisputeResponse>, Status> {
        disputes::withdraw(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_work_balance(
        &self,
        request: Request<GetWorkBalanceRequest>,
    ) -> Result<Response<GetWorkBalanceResponse>, Status> {
        balance::get(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_queue_charges(
        &self,
        request: Request<GetQueueChargesRequest>,
    ) -> Result<Response<GetQueueChargesResponse>, Status> {
        balance::by_queue(self, request.into_inner()).await.map(Response::new)
    }

    async fn record_costs(
        &self,
        request: Request<RecordCostsRequest>,
    ) -> Result<Response<RecordCostsResponse>, Status> {
        costs::record(self, request.into_inner()).await.map(Response::new)
    }

    async fn list_costs(
        &self,
        request: Request<ListCostsRequest>,
    ) -> Result<Response<ListCostsResponse>, Status> {
        costs::list(self, request.into_inner()).await.map(Response::new)
    }

    async fn get_margin(
        &self,
        request: Request<GetMarginRequest>,
    ) -> Result<Response<GetMarginResponse>, Status> {
        margin::get(self, request.into_inner()).await.map(Response::new)
    }

    type DownloadInvoiceStream = BoxStream<'static, Result<DownloadInvoiceResponse, Status>>;

    async fn download_invoice(
        &self,
        request: Request<DownloadInvoiceRequest>,
    ) -> Result<Response<Self::DownloadInvoiceStream>, Status> {
        files::download(self, request.into_inner()).await.map(Response::new)
    }
}

fn invoice_answer(invoice: Invoice, language: Language) -> GetRunningInvoiceResponse {
    GetRunningInvoiceResponse {
        company_id: invoice.company_id.to_string(),
        company_name: invoice.company_name,
        month: invoice.month.to_string(),
        currency: invoice.currency.map(|it| it.to_string()).unwrap_or_default(),
        lines: explained_lines(&invoice.lines, invoice.currency, language),
        total_micros: invoice.total_micros,
        items_hash: invoice.items_hash.to_string(),
    }
}
