//! The audio quality of a leg, with what the reports group it by.

use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::{AgentId, LegId, TrunkId};

use super::Leg;
use crate::node::numbers::trunk_at;

pub(crate) struct LegMeasurement {
    pub leg_id: LegId,
    pub agent_id: Option<AgentId>,
    pub trunk_id: Option<TrunkId>,
    pub quality: LegQuality,
}

impl Leg {
    /// `None` when the leg has carried no packet.
    pub(super) async fn measure(&self) -> Option<LegMeasurement> {
        let stats = self.node.plane.stats(self.handle()?).await.ok()?;
        let quality = stats.quality().filter(|_| stats.rtp_received_count + stats.rtp_sent_count > 0)?;
        let carrier =
            self.dialog.as_ref().filter(|_| self.agent_id.is_none() && self.is_browser() != Some(true));
        let trunk_id = carrier.and_then(|dialog| {
            let directory = self.node.directory.read();
            let trunk =
                trunk_at(&directory, &self.node.trunks.lock(), dialog.peer.address.ip(), self.node.now());
            trunk.map(|it| it.trunk_id.clone())
        });
        Some(LegMeasurement {
            leg_id: self.leg_id.clone(),
            agent_id: self.agent_id.clone(),
            trunk_id,
            quality,
        })
    }
}
