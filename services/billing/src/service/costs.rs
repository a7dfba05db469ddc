//! Costs that an operator records, and that the contract of a company passes on.

use tonic::Status;
use trunkline_billing_api::v1::{
    CostEntry as Wanted, ListCostsRequest, ListCostsResponse, RecordCostsRequest, RecordCostsResponse,
};
use trunkline_billing_rules::{CostEntry, InvoiceError, name_costs};
use trunkline_directory_rules::day_start;
use trunkline_model::vocabulary::{Currency, Millis, Money};
use trunkline_proto::convert::recorded_cost;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::issued::company;
use super::{BillingApi, caught_up, refused};
use crate::issued::{IssuerCommand, IssuerResult};

const COST_COUNT_MAX: usize = 1_000;
const PAGE_SIZES: PageSizes = PageSizes::new(1_000, 10_000);
/// A cost is dated at noon of its day, which is the same day in every contract's zone.
const NOON: Millis = Millis(12 * 3_600_000);

pub(super) async fn record(
    bills: &BillingApi,
    request: RecordCostsRequest,
) -> Result<RecordCostsResponse, Status> {
    let company_id = company(&request.company_id)?;
    if request.costs.len() > COST_COUNT_MAX {
        let message = format!("{} costs are more than {COST_COUNT_MAX}", request.costs.len());
        return Err(status_of(RejectionKind::InvalidArgument, "TOO_MANY_COSTS", message));
    }
    let zone = {
        let view = bills.view.lock();
        caught_up(&view)?;
        view.terms.time_zone().to_owned()
    };
    let read = |(place, it): (usize, &Wanted)| entry(it, &zone).map_err(|why| malformed(place, &why));
    let mut costs = request.costs.iter().enumerate().map(read).collect::<Result<Vec<_>, _>>()?;
    name_costs(&mut costs);
    let count = u32::try_from(costs.len()).unwrap_or(u32::MAX);
    match bills.order(&company_id, IssuerCommand::Record(costs)).await? {
        IssuerResult::Recorded(recorded_count) => {
            Ok(RecordCostsResponse { recorded_count, known_count: count.saturating_sub(recorded_count) })
        }
        IssuerResult::Document(_) | IssuerResult::Dispute(_) => {
            Err(Status::internal("costs were taken for a document"))
        }
    }
}

/// Costs are numbered from 1, like rows.
fn malformed(place: usize, why: &str) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_COST", format!("cost {}: {why}", place + 1))
}

fn entry(it: &Wanted, zone: &str) -> Result<CostEntry, String> {
    let day = |text: &str| match day_start(text, zone) {
        Ok(at) if !text.contains('T') => Ok(at),
        _ => Err(format!("`{text}` is not a day: expected as 2026-11-30")),
    };
    let amount = it.amount.as_ref().ok_or("the amount is missing")?;
    let currency = Currency::parse(&amount.currency).map_err(|error| error.to_string())?;
    let rate = match it.rate_billionths {
        0 => None,
        billionths => {
            let date = if it.rate_date.is_empty() { &it.date } else { &it.rate_date };
            day(date)?;
            Some((billionths, date.clone()))
        }
    };
    Ok(CostEntry {
        price_name: it.price_name.clone(),
        reference: it.reference.trim().to_owned(),
        description: it.description.trim().to_owned(),
        amount: Money { currency, micros: amount.amount_micros },
        rate,
        day: it.date.clone(),
        occurred_at: day(&it.date)? + NOON,
    })
}

pub(super) async fn list(bills: &BillingApi, request: ListCostsRequest) -> Result<ListCostsResponse, Status> {
    let company_id = company(&request.company_id)?;
    let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    let (month, from, to) = {
        let view = bills.view.lock();
        super::issued::at_issuer(&view)?;
        caught_up(&view)?;
        if view.terms.company_name(&company_id).is_none() {
            return Err(refused(&InvoiceError::UnknownCompany));
        }
        let month = bills.month(&view, &request.month)?;
        let zone = view.terms.time_zone();
        let bounds = month.bounds(zone);
        let (from, to) = bounds.ok_or_else(|| refused(&InvoiceError::UnknownZone(zone.to_owned())))?;
        (month, from, to)
    };
    let ledger = bills.read(&company_id, move |company, _| company.within(month, (from, to))).await?;
    let work = ledger.measured_in(&company_id, from, to).filter(|it| it.began_at >= from);
    let costs =
        work.filter_map(|it| Some(recorded_cost(&it.item_id, &company_id, it.cost.as_ref()?, it.began_at)));
    let (costs, next_page_token) = pager.sort(costs, |it| (it.occurred_at_ms, it.item_id.clone()));
    Ok(ListCostsResponse { costs, next_page_token })
}
