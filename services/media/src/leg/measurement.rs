//! The audio quality of a leg, with what the reports group it by.

use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::{AgentId, LegId, TrunkId};

use super::Leg;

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
        Some(LegMeasurement {
            leg_id: self.leg_id.clone(),
            agent_id: self.agent_id.clone(),
            trunk_id: self.trunk_id(),
            quality,
        })
    }
}
