//! Looks contacts up in reporting, which applies retention and erasure.

use std::time::Duration;

use tonic::Code;
use trunkline_model::vocabulary::{CompanyId, ContactId};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{ContactRecord, LookUpContactRequest};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;

const TIME_MAX: Duration = Duration::from_secs(5);

/// The client of reporting, for [`PersonalData::contact`](crate::PersonalData::contact).
pub struct ContactLookup(OwnerClient);

impl ContactLookup {
    pub fn new(platform: &Platform) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let configured = addresses(&platform.endpoints.reporting);
        Self(OwnerClient::new(Identity::Reporting, "reports", configured, Some(agent_state), TIME_MAX))
    }

    /// The record of a contact; `None` when reporting does not know it.
    ///
    /// # Errors
    /// A reason for the operator, when reporting does not answer.
    pub async fn contact(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<Option<ContactRecord>, String> {
        let request =
            LookUpContactRequest { company_id: company_id.to_string(), contact_id: contact_id.to_string() };
        let answer = self.0.ask(None, TIME_MAX, |channel, _| {
            let request = request.clone();
            async move { ReportingServiceClient::new(channel).look_up_contact(request).await }
        });
        match answer.await {
            Ok(answer) => Ok(answer.contact),
            Err(status) if status.code() == Code::NotFound => Ok(None),
            Err(status) => Err(format!("reporting does not answer: {}", status.message())),
        }
    }
}
