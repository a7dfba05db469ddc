//! Routes the commands for reservations to the agents: reserve, accept, hold, take over, release.

use super::{ApplyContext, Machine};
use crate::agent::{Agent, DecisionContext, Reservation, Stage, StandBy, WrapUpDraft};
use crate::command::Wish;
use crate::lease::{Lease, media_resource, routing_resource};
use crate::reply::{CommandResult, Rejection, Reply, WishAnswer};
use crate::{
    FEATURE_LEVEL_PAUSED_RETRIES, FEATURE_LEVEL_REACHABILITY, RESERVATION_LEN_MAX, RING_COUNT_MAX,
    WISH_COUNT_MAX, token,
};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{AgentId, CampaignId, Cell, Channel, ContactId, Epoch, NodeId, OfferId};

impl Machine {
    /// With a campaign, the reservations are stand-bys.
    pub(super) fn reserve_agents(
        &mut self,
        turn: &mut ApplyContext,
        cell: Cell,
        epoch: Epoch,
        wishes: Vec<Wish>,
        campaign_id: Option<&CampaignId>,
    ) -> Reply {
        self.current(&routing_resource(cell), epoch)?;
        if self.state.wish_count as usize + wishes.len() > WISH_COUNT_MAX {
            return Err(Rejection::TooManyWishes);
        }
        let mut answers = Vec::with_capacity(wishes.len());
        for wish in wishes {
            let offer_id = wish.offer_id.clone();
            let token = token(turn.index, self.state.wish_count as usize);
            self.state.wish_count += 1;
            let granted = self.reserve(turn, cell, epoch, token, wish, campaign_id);
            answers.push(WishAnswer { offer_id, granted });
        }
        Ok(CommandResult::Reserved { answers })
    }

    fn reserve(
        &mut self,
        turn: &mut ApplyContext,
        cell: Cell,
        routing_epoch: Epoch,
        token: u64,
        wish: Wish,
        campaign_id: Option<&CampaignId>,
    ) -> Result<u64, Rejection> {
        let now = self.state.now;
        let agent_id = wish.agent_id.clone();
        if !self.state.roster.queues.contains_key(&wish.queue_id) {
            return Err(Rejection::UnknownQueue);
        }
        let agent = self.known(&agent_id)?;
        // The pause that has lost the first answer has also moved the deadline.
        let extended = |held: &Wish| {
            self.state.feature_level >= FEATURE_LEVEL_PAUSED_RETRIES
                && held.expires_at > wish.expires_at
                && Wish { expires_at: wish.expires_at, ..held.clone() } == wish
        };
        if let Some(held) = agent.held().find(|it| it.wish == wish || extended(&it.wish)) {
            return Ok(held.token);
        }
        if let Some(rejection) = agent.unavailable(wish.channel, &self.state.roster.channels(&agent_id)) {
            return Err(rejection);
        }
        if let Some(slot) = agent.slots.iter().find(|it| *it.offer_id() == wish.offer_id) {
            return Err(slot.taken());
        }
        // A call needs a phone. A digital contact goes to the desktop, so it needs a session that is not lost.
        let called = wish.channel == Channel::Voice;
        if called && self.state.feature_level >= FEATURE_LEVEL_REACHABILITY && !agent.reachable() {
            return Err(Rejection::Unreachable);
        }
        if agent.cell != cell {
            return Err(Rejection::WrongCell);
        }
        self.joins(&wish)?;
        if wish.expires_at <= now {
            return Err(Rejection::DeadlinePassed);
        }
        if wish.expires_at > now + RESERVATION_LEN_MAX {
            return Err(Rejection::DeadlineTooFar);
        }
        let resource = media_resource(&wish.node_id, self.state.feature_level);
        if self.state.leases.get(&resource).and_then(Lease::epoch).is_none() {
            return Err(Rejection::StaleEpoch { resource, current: None });
        }
        let traceparent = turn.traceparent.clone();
        let stage = Stage::Offered;
        let held = Reservation {
            wish,
            token,
            cell,
            routing_epoch,
            stage,
            unconfirmed_until: None,
            taken_over_by: None,
            wrap_up_requested: false,
            draft: WrapUpDraft::default(),
            traceparent,
            stand_by: campaign_id.map(|id| StandBy { campaign_id: id.clone(), since: now, recalled: false }),
        };
        self.change(turn, &agent_id, now, |agent, moment| agent.reserve(held, moment));
        Ok(token)
    }

    pub(super) fn accept(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        node_id: &NodeId,
        media_epoch: Epoch,
    ) -> Reply {
        let now = self.state.now;
        let held = self.carried(agent_id, offer_id, token, node_id, media_epoch)?;
        let (ring_many, contact_id) = (held.wish.ring_many, held.wish.contact_id.clone());
        self.continue_trace(turn, agent_id, offer_id);
        self.change(turn, agent_id, now, |agent, moment| agent.accept(offer_id, moment))?;
        if ring_many {
            self.stop_ringing(turn, &contact_id, agent_id);
        }
        Ok(CommandResult::Accepted)
    }

    #[allow(clippy::too_many_arguments, reason = "the fields of one action")]
    pub(super) fn connect_stand_by(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        contact_id: ContactId,
        node_id: &NodeId,
        media_epoch: Epoch,
    ) -> Reply {
        let now = self.state.now;
        self.carried(agent_id, offer_id, token, node_id, media_epoch)?;
        if let Some(other) = self.reservations_of(&contact_id).find(|it| it.token != token) {
            return Err(Rejection::ContactReserved { offer_id: other.wish.offer_id.clone() });
        }
        self.continue_trace(turn, agent_id, offer_id);
        self.change(turn, agent_id, now, |agent, moment| {
            agent.connect_stand_by(offer_id, contact_id, moment)
        })?;
        Ok(CommandResult::Accepted)
    }

    #[allow(clippy::too_many_arguments, reason = "the fields of one action")]
    pub(super) fn hold(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        stage: Stage,
        node_id: &NodeId,
        media_epoch: Epoch,
    ) -> Reply {
        let now = self.state.now;
        self.carried(agent_id, offer_id, token, node_id, media_epoch)?;
        self.continue_trace(turn, agent_id, offer_id);
        self.change(turn, agent_id, now, |agent, moment| agent.hold(offer_id, stage, moment))?;
        Ok(CommandResult::HoldKnown)
    }

    /// The first node to ask takes over a contact whose node is lost. The end of the grace period is equally final: a reservation
    /// that has ended by then cannot be taken over.
    #[allow(clippy::too_many_arguments, reason = "the fields of one action")]
    pub(super) fn take_over(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        from_node_id: &NodeId,
        node_id: &NodeId,
        media_epoch: Epoch,
    ) -> Reply {
        let now = self.state.now;
        let held = self.live(agent_id, offer_id, token).ok_or(Rejection::NoSuchReservation)?;
        self.current(&media_resource(node_id, self.state.feature_level), media_epoch)?;
        match held.unconfirmed_until {
            None if held.node_id() == node_id => return Ok(CommandResult::TakenOver),
            _ if held.node_id() != from_node_id => return Err(Rejection::WrongNode),
            None => return Err(Rejection::Confirmed),
            Some(_) => {}
        }
        self.continue_trace(turn, agent_id, offer_id);
        self.change(turn, agent_id, now, |agent, moment| agent.take_over(offer_id, node_id, moment));
        Ok(CommandResult::TakenOver)
    }

    #[allow(clippy::too_many_arguments, reason = "the fields of one action")]
    pub(super) fn release(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        (outcome, wrap_up_skipped): (ReleaseOutcome, bool),
        node_id: &NodeId,
        epoch: Epoch,
    ) -> Reply {
        let now = self.state.now;
        use ReleaseOutcome::{Expired, SessionLost, SignedOut};
        if matches!(outcome, Expired | SignedOut | SessionLost) {
            return Err(Rejection::OutcomeReserved { outcome });
        }
        let Some(held) = self.live(agent_id, offer_id, token) else {
            return Ok(CommandResult::Released { released: false });
        };
        if outcome == ReleaseOutcome::Rescinded {
            self.current(&routing_resource(held.cell), epoch)?;
        } else {
            self.carried(agent_id, offer_id, token, node_id, epoch)?;
        }
        if outcome == ReleaseOutcome::Rescinded && held.stand_by.is_some() {
            self.change(turn, agent_id, now, Agent::recall);
            return Ok(CommandResult::Released { released: false });
        }
        match (held.accepted(), outcome) {
            (true, ReleaseOutcome::Rescinded) => return Err(Rejection::AlreadyAccepted),
            (false, ReleaseOutcome::Completed) => return Err(Rejection::NotAccepted),
            _ => {}
        }
        self.continue_trace(turn, agent_id, offer_id);
        self.change(turn, agent_id, now, |agent, moment| {
            agent.release_with(offer_id, outcome, wrap_up_skipped, moment)
        });
        Ok(CommandResult::Released { released: true })
    }

    /// Later deadline-driven changes belong to the trace of the last command about the reservation.
    fn continue_trace(&mut self, turn: &ApplyContext, agent_id: &AgentId, offer_id: &OfferId) {
        if turn.traceparent.is_empty() {
            return;
        }
        if let Some(held) = self.state.agents.get_mut(agent_id).and_then(|it| it.held_under_mut(offer_id)) {
            held.traceparent.clone_from(&turn.traceparent);
        }
    }

    fn live(&self, agent_id: &AgentId, offer_id: &OfferId, token: u64) -> Option<&Reservation> {
        let held = self.state.agents.get(agent_id)?.held_under(offer_id)?;
        (held.token == token).then_some(held)
    }

    /// Returns a live reservation, after checking that this media node carries its contact and still holds its own lease.
    fn carried(
        &self,
        agent_id: &AgentId,
        offer_id: &OfferId,
        token: u64,
        node_id: &NodeId,
        media_epoch: Epoch,
    ) -> Result<&Reservation, Rejection> {
        let held = self.live(agent_id, offer_id, token).ok_or(Rejection::NoSuchReservation)?;
        if held.node_id() != node_id {
            return Err(Rejection::WrongNode);
        }
        self.current(&media_resource(node_id, self.state.feature_level), media_epoch)?;
        Ok(held)
    }

    /// Whether another agent may be reserved for a contact that already has reservations: more phones may ring, or the contact's
    /// agent wants to consult a colleague.
    fn joins(&self, wish: &Wish) -> Result<(), Rejection> {
        let held = self.reservations_of(&wish.contact_id);
        let mut count = 0;
        for other in held {
            let rings = !other.accepted() && other.wish.ring_many && wish.ring_many;
            let consulted = other.accepted() && wish.beside;
            if !(rings || consulted) || other.wish.agent_id == wish.agent_id {
                return Err(Rejection::ContactReserved { offer_id: other.wish.offer_id.clone() });
            }
            count += 1;
        }
        if count >= RING_COUNT_MAX { Err(Rejection::RingFull) } else { Ok(()) }
    }

    /// One agent has accepted the contact: the same command frees all other ringing agents, so that none answers a caller who is
    /// already talking.
    fn stop_ringing(&mut self, turn: &mut ApplyContext, contact_id: &ContactId, winner: &AgentId) {
        let others = self.held.get(contact_id).into_iter().flatten().filter(|it| *it != winner);
        let (others, now): (Vec<AgentId>, _) = (others.cloned().collect(), self.state.now);
        for agent_id in others {
            let rescind = |agent: &mut Agent, moment: &mut DecisionContext<'_>| {
                let held = agent.held().find(|it| it.wish.contact_id == *contact_id);
                let Some(offer_id) = held.map(|it| it.wish.offer_id.clone()) else { return };
                agent.release(&offer_id, ReleaseOutcome::Rescinded, moment);
            };
            self.change(turn, &agent_id, now, rescind);
        }
    }

    fn reservations_of(&self, contact_id: &ContactId) -> impl Iterator<Item = &Reservation> {
        let held = self.held.get(contact_id).into_iter().flatten();
        held.filter_map(move |agent_id| {
            self.state.agents.get(agent_id)?.held().find(|it| it.wish.contact_id == *contact_id)
        })
    }
}
