//! Answers requests for a month's reconciliation. What the report has counted comes from reporting.

mod amounts;
mod answers;
mod reported;

use std::borrow::Cow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt;
use futures::stream::BoxStream;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};
use trunkline_billing_api::v1::reconciliation_service_server::ReconciliationService;
use trunkline_billing_api::v1::{
    ContactAmount, GetReconciliationRequest, GetReconciliationResponse, ListContactAmountsRequest,
    ListContactAmountsResponse, ListReconciliationContactsRequest, ListReconciliationContactsResponse,
};
use trunkline_billing_rules::{
    InvoiceError, Month, Statement, StatementEntry, StatementInputs, pinned_terms, statement, team_agents,
};
use trunkline_model::vocabulary::{CompanyId, InvoiceId, Millis};
use trunkline_reporting_api::v1::ListReportedWorkRequest;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use self::amounts::{AmountCache, MonthAmounts, await_rating};
use super::lines::requested_language;
use super::{BillingApi, bad_id, caught_up, refused};

/// Billing and reporting each read the logs by themselves. Work that ended within this time may have reached only one.
const READ_LAG_MAX: Millis = Millis::from_secs(300);
/// A statement holds its month's ledger in memory, so further requests wait.
const STATEMENT_COUNT_MAX: usize = 2;
const PAGE_SIZES: PageSizes = PageSizes::new(100, 10_000);
/// How long a row's entries are cached for their next page.
const ENTRIES_KEPT: Duration = Duration::from_secs(60);
/// Stands for the unexplained rows of all prices, as no row does.
const UNEXPLAINED: &str = "unexplained";
/// Amounts in one message.
const PART_AMOUNT_COUNT: usize = 10_000;

pub(crate) struct ReconciliationApi {
    bills: Arc<BillingApi>,
    permits: Arc<Semaphore>,
    /// The row that was last asked for, while it has further pages.
    opened: Mutex<Option<OpenedRow>>,
    amounts: AmountCache,
}

struct OpenedRow {
    /// Company, month and row.
    key: (CompanyId, String, String),
    at: Instant,
    entries: Arc<Vec<StatementEntry>>,
}

impl ReconciliationApi {
    pub fn new(bills: Arc<BillingApi>) -> Self {
        Self {
            bills,
            permits: Arc::new(Semaphore::new(STATEMENT_COUNT_MAX)),
            opened: Mutex::default(),
            amounts: AmountCache::default(),
        }
    }

    /// The statement with the entries of the row `opened`, its month, and the invoice that it leads to.
    async fn statement(
        &self,
        company_id: &CompanyId,
        month: &str,
        opened: String,
    ) -> Result<(Statement, Month, Option<InvoiceId>), Status> {
        let bills = &self.bills;
        let (month, agents) = {
            let view = bills.view.lock();
            caught_up(&view)?;
            view.terms.company_name(company_id).ok_or_else(|| refused(&InvoiceError::UnknownCompany))?;
            let month = bills.charged_month(&view, company_id, month)?;
            (month, team_agents(&view.terms, company_id, month))
        };
        let reporting = bills.reporting.as_ref().ok_or_else(|| {
            let message = "billing does not know where reporting answers, which has the report: see `endpoints.reporting`";
            status_of(RejectionKind::FailedPrecondition, "NO_REPORTING", message)
        })?;
        let permit = self.permits.clone().acquire_owned().await;
        let settled_until = bills.clock.now() - READ_LAG_MAX;
        let request = ListReportedWorkRequest {
            company_id: company_id.to_string(),
            month: month.to_string(),
            agent_ids: agents.iter().map(ToString::to_string).collect(),
        };
        let (report, mut contacts) = Box::pin(reported::open(reporting, request)).await?;
        caught_up(&bills.view.lock())?;
        let answer = bills.read(company_id, move |company, terms| {
            let (_permit, company_id) = (permit, &company.company_id);
            let docs = company.documents()?;
            let invoice = docs.documents.invoice_of(company_id, &month.to_string());
            let pinned = invoice.map_or(Cow::Borrowed(terms), |it| pinned_terms(terms, it));
            let past = company.month(&pinned, month)?;
            let inputs = StatementInputs {
                terms,
                books: &[&past, &company.going_on],
                company_id,
                month,
                documents: &docs.documents,
                report: &report,
                settled_until,
                opened: &opened,
            };
            let made = statement(&inputs, &mut contacts).map_err(|error| refused(&error));
            contacts.finish().and(made).map(|it| (it, month, invoice.map(|it| it.invoice_id.clone())))
        });
        answer.await
    }

    fn cached(&self, key: &(CompanyId, String, String)) -> Option<Arc<Vec<StatementEntry>>> {
        let mut opened = self.opened.lock();
        opened.take_if(|it| it.at.elapsed() > ENTRIES_KEPT);
        opened.as_ref().filter(|it| it.key == *key).map(|it| it.entries.clone())
    }
}

#[tonic::async_trait]
impl ReconciliationService for ReconciliationApi {
    type ListContactAmountsStream = BoxStream<'static, Result<ListContactAmountsResponse, Status>>;

    async fn get_reconciliation(
        &self,
        request: Request<GetReconciliationRequest>,
    ) -> Result<Response<GetReconciliationResponse>, Status> {
        let request = request.into_inner();
        let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
        let language = requested_language(&request.language)?;
        let (statement, month, invoice_id) =
            self.statement(&company_id, &request.month, String::new()).await?;
        Ok(Response::new(GetReconciliationResponse {
            company_id: company_id.to_string(),
            month: month.to_string(),
            invoice_id: invoice_id.map(|it| it.to_string()).unwrap_or_default(),
            ..answers::statement(&statement, language)
        }))
    }

    async fn list_reconciliation_contacts(
        &self,
        request: Request<ListReconciliationContactsRequest>,
    ) -> Result<Response<ListReconciliationContactsResponse>, Status> {
        let request = request.into_inner();
        let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
        let pager = Pager::<usize>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let row = if request.row == UNEXPLAINED { String::new() } else { request.row };
        let key = (company_id, request.month, row);
        let entries = match self.cached(&key).filter(|_| pager.after().is_some()) {
            Some(entries) => entries,
            None => {
                let (statement, ..) = self.statement(&key.0, &key.1, key.2.clone()).await?;
                if !key.2.is_empty() && !statement.rows().any(|it| it.id == key.2) {
                    return Err(status_of(
                        RejectionKind::NotFound,
                        "UNKNOWN_ROW",
                        "the reconciliation has no such row",
                    ));
                }
                Arc::new(statement.entries)
            }
        };
        // The token is a position, because the id of an agent in it would not be masked.
        let rest = entries.iter().enumerate().skip(pager.after().map_or(0, |it| it.saturating_add(1)));
        let (page, next_page_token) = pager.cut(rest, |(index, _)| *index);
        let (page, total_count) =
            (page.into_iter().map(|(_, it)| answers::entry(it)).collect(), entries.len() as u64);
        *self.opened.lock() =
            (!next_page_token.is_empty()).then(|| OpenedRow { key, at: Instant::now(), entries });
        Ok(Response::new(ListReconciliationContactsResponse { entries: page, next_page_token, total_count }))
    }

    async fn list_contact_amounts(
        &self,
        request: Request<ListContactAmountsRequest>,
    ) -> Result<Response<Self::ListContactAmountsStream>, Status> {
        let request = request.into_inner();
        let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
        let month = self.bills.served_month(&company_id, &request.month)?;
        let month = if request.contact_ids.is_empty() {
            let rated_until = await_rating(&self.bills, &company_id).await?;
            let month = self.bills.read(&company_id, move |company, terms| {
                MonthAmounts::compute(company, terms, month, rated_until)
            });
            Arc::new(month.await?)
        } else {
            self.amounts.month(&self.bills, &company_id, month).await?
        };
        let amounts = month.of(&request.contact_ids);
        let age_ms = i64::try_from(month.rated_until.elapsed().as_millis()).unwrap_or_default();
        let parts = amounts.chunks(PART_AMOUNT_COUNT).chain([&[][..]]);
        let part = |it: &[ContactAmount]| {
            Ok(ListContactAmountsResponse { currency: month.currency.clone(), amounts: it.to_vec(), age_ms })
        };
        Ok(Response::new(futures::stream::iter(parts.map(part).collect::<Vec<_>>()).boxed()))
    }
}
