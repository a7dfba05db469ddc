//! Ends the shift of an agent who leaves the portal.

use std::time::Duration;

use http::HeaderValue;
use tonic::transport::Channel;
use tonic::{Request, Status};
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_agent_state_api::v1::{AgentView, SignOutRequest};
use trunkline_model::vocabulary::AgentId;
use trunkline_proto::common::v1::Channel as ContactChannel;

use super::{Upstreams, show};

impl Upstreams {
    pub(crate) async fn end_unattended_shift(&self, agent_id: &AgentId) -> Result<(), Status> {
        let Some(agent) = self.agent(agent_id.as_str()).await?.filter(needs_portal) else { return Ok(()) };
        let command = SignOutRequest {
            command_id: self.platform.mint.command().to_string(),
            agent_id: agent.agent_id,
            session_id: agent.session_id,
            reason: "portal".to_owned(),
            client_sequence: 0,
        };
        let token = self.directory.read().vouch(self.platform.mint.name(), self.platform.clock.now());
        let credential = token.and_then(|it| HeaderValue::try_from(it).ok());
        let ask = |channel: Channel, _: Duration| {
            let mut request = Request::new(command.clone());
            show(&mut request, credential.as_ref());
            async move { AgentStateServiceClient::new(channel).sign_out(request).await }
        };
        self.agent_state.follow(ask).await.map(drop)
    }
}

/// Whether the agent is on shift with neither a phone nor a call, and so cannot work without the portal.
fn needs_portal(agent: &AgentView) -> bool {
    // Voice is the enum's zero.
    let on_call = agent.slots.iter().any(|it| it.channel() == ContactChannel::Unspecified);
    !agent.session_id.is_empty() && !agent.reachable && !on_call
}
