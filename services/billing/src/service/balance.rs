//! Answers requests for a month's balance of work time.

use tonic::Status;
use trunkline_billing_rules::work_balance;
use trunkline_model::vocabulary::CompanyId;
use trunkline_proto::billing::v1::{GetWorkBalanceRequest, GetWorkBalanceResponse};
use trunkline_proto::convert::work_parts;

use super::{BillingApi, bad_id, refused};

pub(super) async fn get(
    bills: &BillingApi,
    request: GetWorkBalanceRequest,
) -> Result<GetWorkBalanceResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let present = bills.present(&company_id, &request.month)?;
    let (whose, month) = (company_id.clone(), present.month);
    let balance = bills.ask(move |store, terms| {
        let (past, unpriced) = (present.past(store, terms)?, store.unpriced(Some(&whose))?);
        let balance = work_balance(terms, &[&past, &present.going_on], [&unpriced], &whose, month);
        Ok(balance.map_err(|error| refused(&error)))
    });
    let balance = balance.await?;
    Ok(GetWorkBalanceResponse {
        company_id: company_id.to_string(),
        month: month.to_string(),
        rounding_ms: balance.rounding_ms.0,
        parts: work_parts(&balance.into_parts()),
    })
}
