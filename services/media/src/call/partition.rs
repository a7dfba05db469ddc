//! Returns the caller to the queue when a network partition cuts off the agent's phone.
//! [`PhonePath`] decides when.

use tracing::info;
use trunkline_media_rules::{Input, LegRef, PhonePath};
use trunkline_model::vocabulary::{Millis, OfferId, Timestamp};

use super::{ContactTask, Fenced, Role};
use crate::node::inbox::CallMessage;

impl ContactTask {
    /// Probes the agents' phones, where that is due. A failure comes back as a message.
    pub(super) async fn probe_phones(&mut self, now: Timestamp) {
        if self.probed_at.is_some_and(|at| now.since(at) < PhonePath::SUSPECT_AFTER) {
            return;
        }
        for leg in self.engine.conversation_legs() {
            let LegRef::Agent(offer_id) = leg.clone() else { continue };
            if !self.path_to(now, &leg).await.is_suspect() {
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

    /// Handles a failed probe. The suspicion may have passed meanwhile.
    pub(super) async fn phone_unreachable(
        &mut self,
        now: Timestamp,
        offer_id: OfferId,
    ) -> Result<(), Fenced> {
        let leg = LegRef::Agent(offer_id.clone());
        let Some(handle) = self.legs.handle(&Role::Party(leg.clone())) else { return Ok(()) };
        let confirmed_ago = self.node.plane.stats(handle).await.ok().and_then(|it| it.confirmed_ago);
        let confirmed_ago = confirmed_ago.and_then(|it| i64::try_from(it.as_millis()).ok()).map(Millis);
        if !self.path_to(now, &leg).await.is_cut_off(confirmed_ago) {
            return Ok(());
        }
        info!(contact_id = %self.stream.contact_id, %offer_id, "gave up an agent whose phone is cut off");
        self.note_silence(now, &leg, None).await;
        self.turn(now, Input::DeviceLost { offer_id, may_return: false }).await
    }

    async fn path_to(&self, now: Timestamp, leg: &LegRef) -> PhonePath {
        let node_lost = self.node.neighbours.lock().absent().next().is_some();
        let mut path = PhonePath {
            relayed: self.legs.get(&Role::Party(leg.clone())).is_some_and(|it| it.is_relayed()),
            node_lost,
            lease_expired: !self.writer.tenure().valid(now - PhonePath::SUSPECT_AFTER),
            silent_for: None,
        };
        if path.is_exposed() {
            path.silent_for = self.silence_of(leg).await;
        }
        path
    }
}
