//! Asks agent-state whether an agent can place or take a call.

use std::time::Duration;

use trunkline_agent_state_api::v1::{AgentActivity, ListAgentsRequest};
use trunkline_media_rules::Availability;
use trunkline_model::vocabulary::AgentId;
use trunkline_proto::common::v1::Channel;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

/// How long an agent that has dialled waits for agent-state.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(3);
/// Agent-state's not-ready reason for a call between colleagues.
const INTERNAL_CALL: &str = "internal_call";

pub(crate) async fn availability(client: &AgentStateClient, agent_id: &AgentId) -> Availability {
    let request =
        ListAgentsRequest { stale_ok: false, agent_ids: vec![agent_id.to_string()], ..Default::default() };
    let Ok(listed) = client.with_time_max(ANSWER_TIME_MAX).list_agents(request).await else {
        return Availability::Ready;
    };
    let Some(agent) = listed.agents.first() else { return Availability::SignedOut };
    // On the wire, voice is the channel that is not named.
    let mut calls = agent.slots.iter().filter(|it| it.channel() == Channel::Unspecified);
    let call = calls.find(|it| it.activity() != AgentActivity::WrapUp);
    match (call.and_then(|it| it.offer_id.parse().ok()), agent.activity()) {
        (Some(offer_id), _) => Availability::OnCall(offer_id),
        (None, AgentActivity::SignedOut) => Availability::SignedOut,
        (None, AgentActivity::NotReady) if agent.reason == INTERNAL_CALL => Availability::InternalCall,
        (None, AgentActivity::NotReady) => Availability::NotReady,
        (None, AgentActivity::Ready) => Availability::Ready,
        (None, _) => Availability::Working,
    }
}
