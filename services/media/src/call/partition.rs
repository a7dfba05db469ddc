//! Returns the caller to the queue when a network partition cuts off the agent's phone.
//!
//! The way to the phone is probed in two cases:
//!
//! - The phone's audio has stopped, and it has another home node or some node is lost. The caller may be waiting in silence.
//! - This node's lease has expired, and the phone has another home node. Agent-state frees the agent after [`UNCONFIRMED_GRACE`], and
//!   that node then rings the phone, so this one has to let go first. The lease alone proves nothing: agent-state may be down.

use std::time::Duration;

use tracing::info;
use trunkline_media_rules::{Input, LegRef};
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_model::vocabulary::{Millis, OfferId, Timestamp};

use super::{ContactTask, Fenced, Role};
use crate::node::inbox::CallMessage;

/// How long a case must have lasted until the first probe, and the time between two. The other half of the grace is for the watch's
/// period and the probe's time limit.
const SUSPECT_AFTER: Millis = Millis(UNCONFIRMED_GRACE.0 / 2);
/// The longest time between two RTCP reports of a phone (RFC 3550 §6.3.1), with a margin.
const REPORT_AGE_MAX: Duration = Duration::from_secs(8);

impl ContactTask {
    /// Probes the agents' phones, where that is due. A failure comes back as a message.
    pub(super) async fn probe_phones(&mut self, now: Timestamp) {
        if self.probed_at.is_some_and(|at| now.since(at) < SUSPECT_AFTER) {
            return;
        }
        for leg in self.engine.conversation_legs() {
            let LegRef::Agent(offer_id) = leg.clone() else { continue };
            if !self.suspects(now, &leg).await {
                continue;
            }
            let Some(probe) = self.legs.get(&Role::Party(leg)).and_then(|it| it.probe()) else { continue };
            self.probed_at = Some(now);
            let outbox = self.outbox.clone();
            tokio::spawn(async move {
                if !probe.await {
                    // The call may have ended meanwhile.
                    let _ = outbox.send(CallMessage::PhoneUnreachable(offer_id)).await;
                }
            });
        }
    }

    /// The conversation goes on if the case has passed, or if audio still passes both ways: it takes another way than signalling.
    pub(super) async fn phone_unreachable(
        &mut self,
        now: Timestamp,
        offer_id: OfferId,
    ) -> Result<(), Fenced> {
        let leg = LegRef::Agent(offer_id.clone());
        let Some(handle) = self.legs.handle(&Role::Party(leg.clone())) else { return Ok(()) };
        let confirmed_ago = self.node.plane.stats(handle).await.ok().and_then(|it| it.confirmed_ago);
        if confirmed_ago.is_some_and(|it| it <= REPORT_AGE_MAX) || !self.suspects(now, &leg).await {
            return Ok(());
        }
        info!(contact_id = %self.stream.contact_id, %offer_id, "gave up an agent whose phone is cut off");
        self.note_silence(now, &leg, None).await;
        self.turn(now, Input::DeviceLost { offer_id, may_return: false }).await
    }

    /// Whether one of the two cases holds.
    async fn suspects(&self, now: Timestamp, leg: &LegRef) -> bool {
        let relayed = self.legs.get(&Role::Party(leg.clone())).is_some_and(|it| it.is_relayed());
        // This node may have become the home node of a lost node's phone that it cannot reach.
        let exposed = relayed || self.node.neighbours.lock().absent().next().is_some();
        (relayed && !self.writer.tenure().valid(now - SUSPECT_AFTER))
            || (exposed && self.silence_of(leg).await.is_some_and(|it| it >= SUSPECT_AFTER))
    }
}
