//! The node's part in campaigns: its share of the trunks, and the way to the task that holds agents' open lines.

use std::time::Duration;

use tracing::warn;
use trunkline_media_api::v1::CloseOpenLineRequest;
use trunkline_media_api::v1::campaign_call_service_client::CampaignCallServiceClient;
use trunkline_media_rules::TrunkShare;
use trunkline_model::facts::{AgentFact, Recorded, Trunk};
use trunkline_model::vocabulary::AgentId;
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::tls::Identity;

use crate::node::Node;
use crate::node::inbox::{CallMessage, ContactAction, ask};

/// How long an offer waits for another node to close the agent's open line. Routing waits 1 s for the offer's answer.
const CLOSE_TIME_MAX: Duration = Duration::from_millis(500);

impl Node {
    /// What campaigns on this node may use of a trunk.
    pub fn trunk_share(&self, trunk: &Trunk) -> TrunkShare {
        let other_count =
            self.neighbours.lock().held().filter(|(node_id, _)| **node_id != self.platform.node_id).count();
        let share = TrunkShare::of(trunk, u32::try_from(other_count + 1).unwrap_or(u32::MAX));
        let paused = self.trunks.lock().is_paused(&trunk.trunk_id, self.now());
        let left_count = if paused { 0 } else { self.outbound.lines.lock().left_count(trunk) };
        TrunkShare { line_count: share.line_count.min(left_count), ..share }
    }

    /// Applies a fact of the agents log to the pools. The stand-bys of an earlier run of this node have ended with its lease.
    pub fn fold_stand_bys(&self, recorded: &Recorded<AgentFact>) {
        let own = &self.platform.node_id;
        let earlier = recorded.meta.occurred_at < self.started_at
            && matches!(&recorded.fact, AgentFact::AgentStoodBy { node_id, .. } if node_id == own);
        if !earlier && self.campaigns.lock().fold(self.now(), own, &recorded.fact) {
            self.pools_changed();
        }
    }

    /// Wakes the task of the open lines. With a full inbox it is awake already.
    pub fn pools_changed(&self) {
        if let Some(lines) = self.open_lines.get() {
            let _ = lines.try_send(CallMessage::PoolsChanged);
        }
    }

    /// Hangs up on an agent's open line on this node, and returns when the BYE is sent.
    pub async fn close_own_line(&self, agent_id: &AgentId) {
        self.campaigns.lock().agent_offered(agent_id);
        if let Some(lines) = self.open_lines.get() {
            ask(lines, |reply| CallMessage::Action { action: ContactAction::Sync, reply }).await;
        }
    }

    /// Frees the phone of an agent that is offered a caller after a campaign's call, on whichever node its line is open.
    pub async fn close_open_line(&self, agent_id: &AgentId) {
        let Some(node_id) = self.campaigns.lock().take_line_node(agent_id) else { return };
        if node_id == self.platform.node_id {
            return self.close_own_line(agent_id).await;
        }
        let Some(address) = self.neighbours.lock().address(&node_id).map(str::to_owned) else { return };
        let mut client =
            CampaignCallServiceClient::new(channel_to(Identity::Media, &address, CLOSE_TIME_MAX));
        let closed = client.close_open_line(CloseOpenLineRequest { agent_id: agent_id.to_string() });
        if !matches!(tokio::time::timeout(CLOSE_TIME_MAX, closed).await, Ok(Ok(_))) {
            warn!(%agent_id, %node_id, "could not close an agent's open line on another node");
        }
    }
}
