//! Asks the dialler about a person's leads.

use std::time::Duration;

use serde_json::Value;
use tonic::Status;
use tonic::transport::Channel;
use trunkline_dialler_api::v1::lead_data_service_client::LeadDataServiceClient;
use trunkline_dialler_api::v1::{EraseLeadsRequest, ExportLeadsRequest, ExportLeadsResponse};
use trunkline_model::facts::Company;
use trunkline_model::vocabulary::LogName;
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::{OwnerClient, has_run};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

/// A search reads the lists that have merged rows.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(20);

/// How many consents the export has, and whether it has a do-not-call entry.
pub(super) fn number_records(held: &ExportLeadsResponse) -> (u32, bool) {
    let number: Value = serde_json::from_str(&held.number_json).unwrap_or_default();
    (
        number["consents"].as_array().map_or(0, Vec::len) as u32,
        number["doNotCall"].is_object() || number["otherDoNotCall"][0].is_object(),
    )
}

/// The owners of the dialler's cells. A cluster without campaigns need not run any.
#[derive(Clone)]
pub(super) struct LeadClient {
    owners: OwnerClient,
    log: SharedLog,
}

impl LeadClient {
    pub fn new(platform: &Platform) -> Self {
        let owners = OwnerClient::by_lease(platform, Identity::Dialler, "dialler", REQUEST_TIME_MAX);
        Self { owners, log: platform.log.clone() }
    }

    pub async fn export(
        &self,
        company: &Company,
        address: &str,
        without_content: bool,
    ) -> Result<ExportLeadsResponse, Status> {
        if !has_run(&self.log, LogName::Campaigns, company.cell).await? {
            return Ok(ExportLeadsResponse::default());
        }
        let ask = |channel: Channel, _: Duration| {
            let request = ExportLeadsRequest {
                company_id: company.company_id.to_string(),
                address: address.to_owned(),
                without_content,
            };
            let mut client =
                LeadDataServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.export_leads(request).await }
        };
        Box::pin(self.owners.ask(Some(company.cell), REQUEST_TIME_MAX, ask)).await
    }

    /// Closes the leads of an address, or else all leads of the company.
    pub async fn erase(&self, company: &Company, address: Option<&str>) -> Result<(), Status> {
        if !has_run(&self.log, LogName::Campaigns, company.cell).await? {
            return Ok(());
        }
        let ask = |channel: Channel, _: Duration| {
            let request = EraseLeadsRequest {
                company_id: company.company_id.to_string(),
                address: address.unwrap_or_default().to_owned(),
                everyone: address.is_none(),
            };
            async move { LeadDataServiceClient::new(channel).erase_leads(request).await }
        };
        Box::pin(self.owners.ask(Some(company.cell), REQUEST_TIME_MAX, ask)).await.map(drop)
    }
}
