//! Asks routing for a caller's queue position and expected wait, for announcements.

use std::time::Duration;

use tonic::Request;
use tonic::transport::Channel;
use trunkline_model::vocabulary::{Cell, ContactId, Millis};
use trunkline_routing_api::v1::ExplainContactRequest;
use trunkline_routing_api::v1::routing_service_client::RoutingServiceClient;
use trunkline_runtime::deadline;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, select_cell};
use trunkline_runtime_host::platform::Platform;

use crate::node::Node;

/// The timeout of one request. The caller hears nothing meanwhile.
const ASK_TIME_MAX: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Waiting {
    /// The place in the queue, from 1.
    pub place: u32,
    /// How long the wait will probably last. `None` when routing cannot tell.
    pub expected_ms: Option<Millis>,
}

/// The processes of routing. Connections are made when they are first needed.
pub(crate) fn routing(platform: &Platform, agent_state: &AgentStateClient) -> OwnerClient {
    let (configured, agent_state) = (platform.endpoints.routing.clone(), Some(agent_state.clone()));
    OwnerClient::new(Identity::Routing, "routing", configured, agent_state, ASK_TIME_MAX)
}

impl Node {
    /// A contact's current position and wait. `None` when routing does not answer, or does not know the contact.
    pub async fn waiting(&self, contact_id: &ContactId) -> Option<Waiting> {
        let ask = |cell: Cell, channel: Channel, _: Duration| {
            let mut request = Request::new(ExplainContactRequest { contact_id: contact_id.to_string() });
            select_cell(&mut request, cell);
            async move { RoutingServiceClient::new(channel).explain_contact(request).await }
        };
        self.routing.expect_cells(self.platform.log.cell_count());
        let told = Box::pin(self.routing.ask_any_cell(ASK_TIME_MAX, ask));
        let told = deadline::timeout(ASK_TIME_MAX, told).await.ok()?.ok()?;
        let expected_ms = told.expected_wait.map(|it| Millis(it.p80_ms));
        Some(Waiting { place: told.place, expected_ms })
    }
}
