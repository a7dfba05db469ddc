//! Answers requests for a month's balance of work time, and for its charges by queue.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_billing_api::v1::{
    GetQueueChargesRequest, GetQueueChargesResponse, GetWorkBalanceRequest, GetWorkBalanceResponse,
    QueueCharge,
};
use trunkline_billing_rules::{InvoiceError, Ledger, Month, Terms, measured_items_of, work_balance};
use trunkline_model::vocabulary::{CompanyId, Exact, QueueId};
use trunkline_proto::convert::work_parts;

use super::{BillingApi, bad_id, refused};

pub(super) async fn get(
    bills: &BillingApi,
    request: GetWorkBalanceRequest,
) -> Result<GetWorkBalanceResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let month = bills.served_month(&company_id, &request.month)?;
    let balance = bills.read(&company_id, move |company, terms| {
        let books = [&company.month(terms, month)?, &company.going_on];
        work_balance(terms, &books, [&company.unpriced()?], &company.company_id, month)
            .map_err(|error| refused(&error))
    });
    let balance = balance.await?;
    Ok(GetWorkBalanceResponse {
        company_id: company_id.to_string(),
        month: month.to_string(),
        rounding_ms: balance.rounding_ms.0,
        parts: work_parts(&balance.into_parts()),
    })
}

pub(super) async fn by_queue(
    bills: &BillingApi,
    request: GetQueueChargesRequest,
) -> Result<GetQueueChargesResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let month = bills.served_month(&company_id, &request.month)?;
    let charges = bills.read(&company_id, move |company, terms| {
        let books = [&company.month(terms, month)?, &company.going_on];
        queue_charges(terms, &books, &company.company_id, month).map_err(|error| refused(&error))
    });
    Ok(GetQueueChargesResponse { month: month.to_string(), charges: charges.await? })
}

fn queue_charges(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<QueueCharge>, InvoiceError> {
    let mut sums: BTreeMap<&QueueId, Exact> = BTreeMap::new();
    for item in measured_items_of(terms, books, company_id, month)? {
        let Some(queue_id) = &item.work.queue_id else { continue };
        let sum = sums.entry(queue_id).or_insert(Exact::ZERO);
        *sum = sum.checked_add(item.amount).ok_or(InvoiceError::OutOfRange)?;
    }
    let (from, to) = month.bounds(terms.time_zone()).unwrap_or_default();
    let currency = terms.contracts_in(company_id, from, to).last().map(|it| it.currency.to_string());
    let charge = |(queue_id, sum): (&QueueId, Exact)| {
        Ok(QueueCharge {
            queue_id: queue_id.to_string(),
            currency: currency.clone().unwrap_or_default(),
            amount_micros: sum.round_half_up(1).ok_or(InvoiceError::OutOfRange)?,
        })
    };
    sums.into_iter().map(charge).collect()
}
