//! Live offers: the commands sent to the media node, and how offers end.

use crate::engine::{Cause, Router, Timer};
use crate::input::{OfferCommand, OfferRefusal, Output, ReleaseCommand};
use crate::state::agents::HeldFor;
use trunkline_model::facts::{OfferEnd, OfferFailure, ReleaseOutcome, RoutingFact};
use trunkline_model::vocabulary::{AgentId, Millis, OfferId, Timestamp};

/// How long after its deadline an offer without a reported outcome lapses. This leaves time for the media node's report to
/// arrive.
pub const LAPSE_AFTER: Millis = Millis(2_000);
/// Back-off for a contact after a refusal that concerned the contact, or when its media node was unreachable.
pub(crate) const CONTACT_KEPT_BACK: Millis = Millis(500);

impl Router {
    /// The media node's command for a live offer; `None` while the node has no lease.
    pub(crate) fn offer_command(&self, offer_id: &OfferId) -> Option<OfferCommand> {
        let offer = self.book.offer(offer_id)?;
        let device = self.agents.get(&offer.agent_id).and_then(|agent| agent.devices.to_call(self.now));
        Some(OfferCommand {
            offer_id: offer_id.clone(),
            contact_id: offer.contact_id.clone(),
            agent_id: offer.agent_id.clone(),
            token: offer.token,
            visit: offer.visit,
            expires_at: offer.expires_at,
            node_id: offer.node_id.clone(),
            address: self.nodes.address(&offer.node_id)?.to_owned(),
            device_uri: device.map(|device| device.contact_uri.clone()),
        })
    }

    /// Ends a live offer. Does nothing when the offer is over already.
    pub(crate) fn end_offer(&mut self, offer_id: &OfferId, end: OfferEnd, cause: Cause) {
        let Some(offer) = self.book.offer(offer_id) else { return };
        let fact = RoutingFact::OfferEnded {
            contact_id: offer.contact_id.clone(),
            offer_id: offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            end,
        };
        self.timers.cancel(&Timer::Lapse(offer_id.clone()));
        self.record(fact, cause);
    }

    /// Withdraws a live offer, and notifies the media node and agent-state.
    pub(crate) fn withdraw(&mut self, offer_id: &OfferId, cause: Cause) {
        let Some(offer) = self.book.offer(offer_id) else { return };
        let (agent_id, token) = (offer.agent_id.clone(), offer.token);
        self.cancel(offer_id);
        self.release(agent_id, offer_id.clone(), token);
        self.end_offer(offer_id, OfferEnd::Withdrawn, cause);
    }

    /// Tells the media node that a live offer is over.
    pub(crate) fn cancel(&mut self, offer_id: &OfferId) {
        if let Some(command) = self.offer_command(offer_id) {
            self.commands.push(Output::Cancel(command));
        }
    }

    pub(crate) fn release(&mut self, agent_id: AgentId, offer_id: OfferId, token: u64) {
        self.commands.push(Output::Release(ReleaseCommand { agent_id, offer_id, token }));
    }

    /// Keeps the offers from lapsing in a pause of this process: their outcomes may be waiting to be read.
    pub fn postpone_offers(&mut self, paused: Millis) {
        self.timers.postpone(paused, |timer| matches!(timer, Timer::Lapse(_)));
    }

    pub(crate) fn extended(&mut self, offer_id: &OfferId, expires_at: Timestamp) {
        let timer = Timer::Lapse(offer_id.clone());
        if let Some(at) = self.timers.get(&timer) {
            self.timers.set(timer, at.max(expires_at + LAPSE_AFTER));
        }
    }

    pub(crate) fn lapse(&mut self, offer_id: &OfferId) {
        let Some(offer) = self.book.offer(offer_id) else { return };
        let held = self.agents.get(&offer.agent_id).and_then(|agent| agent.held_under(offer_id));
        if held.is_some_and(HeldFor::accepted) {
            // The agent answered. The contacts log will record either the conversation or the loss of the node.
            self.timers.set(Timer::Lapse(offer_id.clone()), self.now + LAPSE_AFTER);
            return;
        }
        let (agent_id, token, cause) = (offer.agent_id.clone(), offer.token, Cause::of(&offer.made_by));
        self.cancel(offer_id);
        self.release(agent_id, offer_id.clone(), token);
        self.end_offer(offer_id, OfferEnd::Lapsed, cause);
    }

    pub(crate) fn offer_refused(&mut self, offer: &OfferCommand, refusal: OfferRefusal) {
        // Whatever has become of the offer meanwhile, the node will not release a reservation that it did not
        // take.
        self.release(offer.agent_id.clone(), offer.offer_id.clone(), offer.token);
        let Some(made_by) = self.book.offer(&offer.offer_id).map(|offer| offer.made_by.clone()) else {
            return;
        };
        let failure = match refusal {
            OfferRefusal::ContactGone => OfferFailure::ContactGone,
            OfferRefusal::NodeUnreachable => OfferFailure::NodeLost,
        };
        self.end_offer(&offer.offer_id, OfferEnd::Failed(failure), Cause::of(&made_by));
        // The contacts log will say that the contact has gone. Until then, or until the node is back, another
        // offer would fail too.
        self.timers.set(Timer::ContactKeptBack(offer.contact_id.clone()), self.now + CONTACT_KEPT_BACK);
        self.touch_contact(&offer.contact_id);
    }

    /// Ends the offer of a released reservation, or the request for it if agent-state's answer is still on its way.
    pub(crate) fn released(&mut self, offer_id: &OfferId, outcome: ReleaseOutcome) {
        if let Some(asked) = self.pending.take(offer_id) {
            self.touch_contact(&asked.wish.contact_id);
            self.touch_agent(&asked.wish.agent_id);
        }
        let Some(offer) = self.book.offer(offer_id) else { return };
        let end = match outcome {
            ReleaseOutcome::Expired | ReleaseOutcome::SignedOut | ReleaseOutcome::SessionLost => {
                OfferEnd::Lapsed
            }
            // The router ends an offer before it takes the reservation back. So agent-state rescinded this
            // one: another agent of the round has answered.
            ReleaseOutcome::Rescinded => OfferEnd::Withdrawn,
            // A node that starts again releases offers that it never received, and logs nothing about them.
            ReleaseOutcome::MediaLost => OfferEnd::Failed(OfferFailure::NodeLost),
            ReleaseOutcome::Declined => OfferEnd::Declined,
            ReleaseOutcome::Unanswered => OfferEnd::Unanswered,
            // Only the contacts log says whether the contact still waits. Another offer now could ring for a caller who has gone.
            ReleaseOutcome::Completed | ReleaseOutcome::CallerGone | ReleaseOutcome::Failed => {
                let lapses_at = self.now.min(offer.expires_at) + LAPSE_AFTER;
                return self.timers.set(Timer::Lapse(offer_id.clone()), lapses_at);
            }
        };
        let cause = Cause::of(&offer.made_by);
        if !matches!(end, OfferEnd::Declined | OfferEnd::Unanswered) {
            self.cancel(offer_id);
        }
        self.end_offer(offer_id, end, cause);
    }

    /// Ends an earlier owner's offer if its reservation was released before this owner began to decide.
    pub(crate) fn settle_inherited(&mut self, offer_id: &OfferId) {
        let Some(offer) = self.book.offer(offer_id) else { return };
        let Some(agent) = self.agents.get(&offer.agent_id) else { return };
        match &agent.last_release {
            Some((released, outcome)) if released == offer_id => self.released(offer_id, *outcome),
            // Only an agent's last release is kept. But the agents log has every reservation of an earlier owner before the
            // grant of this owner's lease, so one that is missing after the grant was released.
            _ if self.granted == self.epoch && agent.held_under(offer_id).is_none() => {
                self.released(offer_id, ReleaseOutcome::Rescinded);
            }
            _ => {}
        }
    }

    /// Releases an agent's orphaned reservations: those that an earlier owner requested and whose offer is not in the log. They
    /// would keep the agent and the contact apart until their deadline.
    ///
    /// A phone may be ringing for such a reservation: the earlier owner sent the offer to the media node at once, and died
    /// before the log had it.
    pub(crate) fn give_back_orphan(&mut self, agent_id: &AgentId) {
        for held in self.agents.get(agent_id).into_iter().flat_map(|agent| &agent.held) {
            let made = self.book.offer(&held.offer_id).is_some()
                || self.found_live.contains(&held.offer_id)
                || self.book.waiting(&held.contact_id).is_some_and(|waiting| {
                    waiting.missed.get(agent_id).is_some_and(|(offer_id, _)| *offer_id == held.offer_id)
                });
            if !made && !held.stands_by() && !held.accepted() && held.routing_epoch < self.epoch {
                let (agent_id, offer_id, token) = (agent_id.clone(), held.offer_id.clone(), held.token);
                self.commands.extend(self.orphan(agent_id.clone(), held).map(Output::Cancel));
                self.commands.push(Output::Release(ReleaseCommand { agent_id, offer_id, token }));
            }
        }
    }

    /// The offer that the media node may have received for an orphaned reservation; `None` if the contact is not waiting or its
    /// node has no lease.
    fn orphan(&self, agent_id: AgentId, held: &HeldFor) -> Option<OfferCommand> {
        let waiting = self.book.waiting(&held.contact_id)?;
        Some(OfferCommand {
            offer_id: held.offer_id.clone(),
            contact_id: held.contact_id.clone(),
            agent_id,
            token: held.token,
            visit: waiting.visit,
            expires_at: self.now,
            node_id: waiting.node_id.clone(),
            address: self.nodes.address(&waiting.node_id)?.to_owned(),
            device_uri: None,
        })
    }
}
