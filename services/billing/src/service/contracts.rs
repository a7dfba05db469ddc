//! Shows a company the whole of its contracts.

use std::collections::BTreeSet;

use tonic::{Request, Response, Status};
use trunkline_billing_api::agreements::v1::agreement_service_server::AgreementService;
use trunkline_billing_api::agreements::v1::{ContractVersion, ListContractsRequest, ListContractsResponse};
use trunkline_billing_rules::InvoiceError;
use trunkline_proto::convert::{priced_per, tariff};
use trunkline_proto::directory::v1::Calendar;
use trunkline_runtime::paging::{PageSizes, Pager};

use super::issued::company;
use super::{BillingApi, caught_up, refused};

#[tonic::async_trait]
impl AgreementService for BillingApi {
    async fn list_contracts(
        &self,
        request: Request<ListContractsRequest>,
    ) -> Result<Response<ListContractsResponse>, Status> {
        let request = request.into_inner();
        let company_id = company(&request.company_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        let view = self.view.lock();
        caught_up(&view)?;
        let terms = &view.terms;
        terms.company_name(&company_id).ok_or_else(|| refused(&InvoiceError::UnknownCompany))?;
        let history = terms.contract_history(&company_id);
        let versions = history.iter().map(|(from, to, it)| ContractVersion {
            contract_id: it.contract_id.to_string(),
            version: it.version,
            from_ms: from.0,
            to_ms: to.map_or(0, |it| it.0),
            currency: it.currency.to_string(),
            tariff: tariff(&it.as_tariff()),
            priced_per: priced_per(it.priced_per),
        });
        let (versions, next_page_token) =
            pager.sort(versions, |it| (it.from_ms, it.contract_id.clone(), it.version));
        let surcharges =
            history.iter().filter_map(|(.., it)| it.tariff.as_ref()).flat_map(|it| &it.surcharges);
        let calendar_ids: BTreeSet<_> = surcharges.filter_map(|it| it.calendar_id.as_ref()).collect();
        let calendars =
            calendar_ids.into_iter().filter_map(|it| terms.calendars().get(it)).map(|it| Calendar {
                calendar_id: it.calendar_id.to_string(),
                closed_dates: it.closed_dates.clone(),
                ..Calendar::default()
            });
        Ok(Response::new(ListContractsResponse {
            versions,
            next_page_token,
            calendars: calendars.collect(),
            time_zone: terms.time_zone().to_owned(),
        }))
    }
}
