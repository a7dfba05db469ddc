//! The reservation of an agent for an offer: reserve, accept, hold, release.

use super::{Agent, DecisionContext, NextPresence, Slot, StandBy, WrapUpDraft};
use crate::command::Wish;
use crate::reply::Rejection;
use crate::{FEATURE_LEVEL_NOT_REACHED, FEATURE_LEVEL_OUTAGES};
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_model::facts::{AgentFact, ReleaseOutcome};
use trunkline_model::vocabulary::{Cell, Epoch, Millis, NodeId, OfferId, Timestamp};

/// An exclusive hold on an agent for one offer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reservation {
    pub wish: Wish,
    pub token: u64,
    /// The routing partition that made the request.
    pub cell: Cell,
    /// That partition's epoch at the time.
    pub routing_epoch: Epoch,
    pub stage: Stage,
    /// Set when the media node lost or renewed its lease: when the reservation ends unless a node first reports its outcome or
    /// takes it over.
    pub unconfirmed_until: Option<Timestamp>,
    /// The media node that took the contact over; if none did, the node in the reservation request still has it.
    pub taken_over_by: Option<NodeId>,
    /// Whether the agent asked for wrap-up while it talked.
    pub wrap_up_requested: bool,
    pub traceparent: String,
    /// The code and the note that the agent has entered so far.
    pub draft: WrapUpDraft,
    /// Set while the agent stands by for a campaign. The request's contact is a placeholder then.
    pub stand_by: Option<StandBy>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The offer rings until the reservation request's deadline.
    Offered,
    /// The agent answered and is with the contact; there is no deadline any more.
    Connected,
    OnHold,
    /// Connected, and the agent consults another person while the caller is on hold.
    Consulting,
}

impl Agent {
    pub(crate) fn reserve(&mut self, held: Reservation, moment: &mut DecisionContext<'_>) {
        moment.tell(held.stood_by().unwrap_or_else(|| held.reserved()));
        self.slots.push(Slot::Held(held));
    }

    /// Marks the reservation as answered. The calling function has checked token, node and epochs.
    pub(crate) fn accept(
        &mut self,
        offer_id: &OfferId,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let held = self.held_under_mut(offer_id).ok_or(Rejection::NoSuchReservation)?;
        if held.unconfirmed_until.is_some() {
            return Err(Rejection::Unconfirmed);
        }
        if held.stand_by.is_some() {
            return Err(Rejection::NoSuchReservation);
        }
        if held.accepted() {
            return Ok(());
        }
        // A consulted colleague does not hear the caller yet.
        let consulting = held.wish.beside;
        held.stage = if consulting { Stage::Consulting } else { Stage::Connected };
        let (offer_id, contact_id) = (held.wish.offer_id.clone(), held.wish.contact_id.clone());
        let (agent_id, token) = (held.wish.agent_id.clone(), held.token);
        let (agent, offer, contact) = (agent_id.clone(), offer_id.clone(), contact_id.clone());
        moment.tell(AgentFact::ReservationAccepted {
            agent_id: agent,
            offer_id: offer,
            contact_id: contact,
            token,
        });
        if consulting {
            moment.tell(AgentFact::ReservationHeld { agent_id, offer_id, contact_id, token, consulting });
        }
        self.missed_count = 0;
        Ok(())
    }

    /// Puts the contact on hold or retrieves it. The calling function has checked token, node and epoch.
    pub(crate) fn hold(
        &mut self,
        offer_id: &OfferId,
        stage: Stage,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let held = self.held_under_mut(offer_id).ok_or(Rejection::NoSuchReservation)?;
        if held.unconfirmed_until.is_some() {
            return Err(Rejection::Unconfirmed);
        }
        if !held.accepted() {
            return Err(Rejection::NotAccepted);
        }
        if std::mem::replace(&mut held.stage, stage) == stage {
            return Ok(());
        }
        let (offer_id, contact_id) = (held.wish.offer_id.clone(), held.wish.contact_id.clone());
        let (agent_id, token) = (held.wish.agent_id.clone(), held.token);
        let consulting = stage == Stage::Consulting;
        moment.tell(match stage {
            Stage::OnHold | Stage::Consulting => {
                AgentFact::ReservationHeld { agent_id, offer_id, contact_id, token, consulting }
            }
            Stage::Offered | Stage::Connected => {
                AgentFact::ReservationRetrieved { agent_id, offer_id, contact_id, token }
            }
        });
        Ok(())
    }

    /// Ends the reservation. The queue's policy decides what follows.
    pub(crate) fn release(
        &mut self,
        offer_id: &OfferId,
        outcome: ReleaseOutcome,
        moment: &mut DecisionContext<'_>,
    ) {
        self.release_with(offer_id, outcome, false, moment);
    }

    /// With `wrap_up_skipped`, only a wrap-up that the agent has requested follows.
    pub(crate) fn release_with(
        &mut self,
        offer_id: &OfferId,
        outcome: ReleaseOutcome,
        wrap_up_skipped: bool,
        moment: &mut DecisionContext<'_>,
    ) {
        let at = self.slots.iter().position(|it| it.held().is_some() && it.offer_id() == offer_id);
        let Some(place) = at else { return };
        let Slot::Held(held) = self.slots[place].clone() else { return };
        moment.tell(self.released(&held, moment.at, outcome));
        let policy = moment.policy(&held.wish.queue_id);
        let (talked, missed) = match held.accepted() {
            true => (matches!(outcome, ReleaseOutcome::Completed | ReleaseOutcome::MediaLost), false),
            false => {
                let missed = matches!(
                    outcome,
                    ReleaseOutcome::Declined | ReleaseOutcome::Unanswered | ReleaseOutcome::Expired
                );
                // A stand-by that runs out was not missed: the campaign had no call for the agent.
                (false, missed && !(held.stand_by.is_some() && outcome == ReleaseOutcome::Expired))
            }
        };
        // The customer did not answer the callback, and the agent requested wrap-up to note that.
        let asked = held.accepted() && held.wrap_up_requested && outcome == ReleaseOutcome::CallerGone;
        let works = talked || (asked && moment.feature_level >= FEATURE_LEVEL_NOT_REACHED);
        let sent_away = matches!(self.next, Some(NextPresence::SignedOut { .. }));
        let lost = self.lost();
        let wrap_up = policy
            .wrap_up_after(moment.at, held.wrap_up_requested)
            .filter(|_| held.wrap_up_requested || !wrap_up_skipped);
        // With the desktop lost, the agent could not end an open-ended wrap-up.
        let begins = |ends_at: &Option<Timestamp>| works && !sent_away && !(lost && ends_at.is_none());
        if let Some(ends_at) = wrap_up.filter(begins) {
            self.slots[place] = Slot::WrapUp(self.start_wrap_up(held, ends_at, moment));
            return;
        }
        self.slots.remove(place);
        self.submit_draft(held, moment);
        if missed {
            self.missed_count = self.missed_count.saturating_add(1);
            if policy.miss_count_max > 0 && self.missed_count >= policy.miss_count_max {
                self.missed_count = 0;
                self.next.get_or_insert_with(|| policy.missed());
            }
        }
        self.become_next(moment);
    }

    pub(crate) fn spare_offers(&mut self, by: Millis, moment: &mut DecisionContext<'_>) {
        for slot in &mut self.slots {
            if let Slot::Held(held) = slot
                && held.awaits_answer()
            {
                held.wish.expires_at = held.wish.expires_at + by;
                moment.tell(AgentFact::ReservationExtended {
                    agent_id: self.agent_id.clone(),
                    offer_id: held.wish.offer_id.clone(),
                    expires_at: held.wish.expires_at,
                });
            }
        }
    }

    /// Marks the agent's reservations on a media node as unconfirmed, after the node lost or renewed its lease. It was last
    /// alive at `since`.
    pub(crate) fn unconfirm(&mut self, node_id: &NodeId, since: Timestamp, moment: &mut DecisionContext<'_>) {
        if moment.feature_level >= FEATURE_LEVEL_OUTAGES {
            for held in self.held().filter(|it| it.proven_by(node_id) && it.unconfirmed_until.is_none()) {
                let (agent_id, offer_id) = (self.agent_id.clone(), held.wish.offer_id.clone());
                moment.tell(AgentFact::ReservationInterrupted { agent_id, offer_id, since });
            }
        }
        let resolves_at = moment.at + UNCONFIRMED_GRACE;
        // No other node continues a stand-by, so there is nothing to wait for.
        let stand_by = self.held().find(|it| it.stand_by.is_some() && it.node_id() == node_id);
        if let Some(offer_id) = stand_by.map(|it| it.wish.offer_id.clone()) {
            self.release(&offer_id, ReleaseOutcome::MediaLost, moment);
        }
        for slot in &mut self.slots {
            let Slot::Held(held) = slot else { continue };
            if !held.proven_by(node_id) {
                continue;
            }
            held.unconfirmed_until = Some(resolves_at);
            moment.tell(AgentFact::ReservationUnconfirmed {
                agent_id: self.agent_id.clone(),
                offer_id: held.wish.offer_id.clone(),
                contact_id: held.wish.contact_id.clone(),
                token: held.token,
                resolves_at,
            });
        }
    }

    /// Moves the reservation to the media node that now has the contact. The calling function has checked the previous node and
    /// the epoch.
    pub(crate) fn take_over(
        &mut self,
        offer_id: &OfferId,
        node_id: &NodeId,
        moment: &mut DecisionContext<'_>,
    ) {
        let Some(held) = self.held_under_mut(offer_id) else { return };
        held.unconfirmed_until = None;
        held.taken_over_by = Some(node_id.clone());
        let (offer_id, contact_id) = (held.wish.offer_id.clone(), held.wish.contact_id.clone());
        let (agent_id, token, node_id) = (held.wish.agent_id.clone(), held.token, node_id.clone());
        moment.tell(AgentFact::ReservationTakenOver { agent_id, offer_id, contact_id, token, node_id });
    }

    pub(super) fn released(&self, held: &Reservation, at: Timestamp, outcome: ReleaseOutcome) -> AgentFact {
        held.stand_by_ended(at, outcome).unwrap_or_else(|| AgentFact::ReservationReleased {
            agent_id: self.agent_id.clone(),
            offer_id: held.wish.offer_id.clone(),
            contact_id: held.wish.contact_id.clone(),
            token: held.token,
            outcome,
        })
    }
}

impl Reservation {
    pub(super) fn reserved(&self) -> AgentFact {
        let wish = self.wish.clone();
        AgentFact::AgentReserved {
            agent_id: wish.agent_id,
            offer_id: wish.offer_id,
            contact_id: wish.contact_id,
            company_id: wish.company_id,
            queue_id: wish.queue_id,
            token: self.token,
            node_id: wish.node_id,
            routing_epoch: self.routing_epoch,
            expires_at: wish.expires_at,
            channel: wish.channel,
        }
    }

    pub fn accepted(&self) -> bool {
        self.stage != Stage::Offered
    }

    /// Whether the offer rings, on a node that has not been lost.
    pub(crate) fn awaits_answer(&self) -> bool {
        !self.accepted() && self.unconfirmed_until.is_none()
    }

    pub fn node_id(&self) -> &NodeId {
        self.taken_over_by.as_ref().unwrap_or(&self.wish.node_id)
    }

    pub fn deadline(&self) -> Option<Timestamp> {
        let offered = (self.stage == Stage::Offered).then_some(self.wish.expires_at);
        [offered, self.unconfirmed_until].into_iter().flatten().min()
    }

    /// Whether the reservation is confirmed and on this media node, so that only the node's lease shows that it is still live.
    pub(crate) fn proven_by(&self, node_id: &NodeId) -> bool {
        self.node_id() == node_id && self.unconfirmed_until.is_none()
    }

    pub(super) fn outcome_at_deadline(&self, at: Timestamp) -> ReleaseOutcome {
        if self.unconfirmed_until == Some(at) { ReleaseOutcome::MediaLost } else { ReleaseOutcome::Expired }
    }
}
