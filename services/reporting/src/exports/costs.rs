//! `ContactCostService`: the amounts of the contacts export, for a page of the list of contacts.

use tonic::{Code, Request, Response, Status};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Timestamp};
use trunkline_reporting_api::v1::contact_cost_service_server::ContactCostService;
use trunkline_reporting_api::v1::{ContactCost, GetContactCostsRequest, GetContactCostsResponse};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::request::{id, invalid};
use trunkline_runtime_host::platform::Platform;

use super::amounts::{BillingClient, ContactAmounts};
use crate::service::{ReportingApi, record_answer};

const CONTACT_COUNT_MAX: usize = 100;
/// The time that the end of work gets to reach the logs. A month in billing's cache may lack work that ended so late.
const APPEND_LAG: Millis = Millis::from_secs(3);

pub(crate) struct ContactCostApi {
    reports: ReportingApi,
    billing: BillingClient,
}

impl ContactCostApi {
    pub(crate) fn new(reports: ReportingApi, platform: &Platform, shutdown: &Shutdown) -> Self {
        Self { reports, billing: BillingClient::new(platform, shutdown) }
    }
}

#[tonic::async_trait]
impl ContactCostService for ContactCostApi {
    async fn get_contact_costs(
        &self,
        request: Request<GetContactCostsRequest>,
    ) -> Result<Response<GetContactCostsResponse>, Status> {
        let (request, billing) = (request.into_inner(), self.billing.clone());
        if request.contact_ids.len() > CONTACT_COUNT_MAX {
            return Err(invalid(
                "TOO_MANY_CONTACTS",
                format!("ask for at most {CONTACT_COUNT_MAX} contacts"),
            ));
        }
        self.reports.blocking(move |reports| costs(reports, &billing, &request)).await
    }
}

fn costs(
    reports: &ReportingApi,
    billing: &BillingClient,
    request: &GetContactCostsRequest,
) -> Result<GetContactCostsResponse, Status> {
    let company_id: CompanyId = id(&request.company_id)?;
    let (mut answer, mut ended) = (GetContactCostsResponse::default(), Vec::new());
    for contact_id in &request.contact_ids {
        let contact_id: ContactId = id(contact_id)?;
        let (_, stored) = match reports.folder_of(&request.company_id, &contact_id) {
            Err(status) if status.code() == Code::NotFound => continue,
            found => found?,
        };
        let Some(record) = stored.record.filter(|it| it.company_id.as_ref() == Some(&company_id)) else {
            continue;
        };
        let contact = record_answer(&record, &stored.work);
        let work_ended_at = stored
            .work
            .offers
            .values()
            .try_fold(Timestamp(contact.ended_at_ms), |at, it| Some(at.max(it.ended_at?)));
        match work_ended_at.filter(|_| record.end.is_some()) {
            Some(at) => ended.push((contact, at)),
            None => answer.pending = true,
        }
    }
    ended.sort_by_key(|(contact, _)| contact.arrived_at_ms);
    let mut amounts = ContactAmounts::new(billing, &company_id).only(&request.contact_ids);
    for (contact, ended_at) in ended {
        let amount = amounts.of(&contact);
        match (amount, amounts.rated_until()) {
            (_, None) => answer.incomplete = true,
            (_, Some(at)) if at < ended_at + APPEND_LAG => answer.pending = true,
            (Some((amount_micros, currency)), _) => {
                answer.costs.push(ContactCost { contact_id: contact.contact_id, amount_micros, currency });
            }
            (None, _) => {}
        }
    }
    Ok(answer)
}
