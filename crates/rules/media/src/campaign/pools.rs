//! The agents of a campaign on one node: their stand-bys, as the agents log has them, and their open lines.
//!
//! An agent's phone is called once. The line then stays open through conversations and wrap-ups, and is lent to one contact at a time.

use std::collections::BTreeMap;

use super::permits::{AgentNeed, CampaignCalls, RING_MAX};
use trunkline_model::facts::campaigns::RING_OVERRUN_MAX;
use trunkline_model::facts::{AgentFact, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CampaignId, ContactId, Millis, NodeId, OfferId, QueueId, Timestamp,
};

/// A stand-by covers a call only if it outlasts the call's ringing and the wait for an agent.
const COVER_MIN: Millis = Millis(RING_MAX.0 + RING_OVERRUN_MAX.0 + 10_000);
/// How long an agent's phone rings for an open line.
const LINE_RING_MAX: Millis = Millis(20_000);
/// How long a line stays open for an agent that is free and gets no stand-by.
const IDLE_MAX: Millis = Millis(5_000);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandBy {
    pub agent_id: AgentId,
    pub offer_id: OfferId,
    pub queue_id: QueueId,
    pub token: u64,
    pub expires_at: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PoolAction {
    /// Call the agent's phone, and report [`CampaignCalls::line_answered`] or [`CampaignCalls::line_ended`].
    Open(StandBy),
    /// Hang up on the agent's line.
    Close(AgentId),
    /// End the stand-by at agent-state.
    Release(StandBy, ReleaseOutcome),
    /// Tell a contact whose lead waits that an agent is free.
    Wake(ContactId),
}

/// One campaign's agents and calls on a node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolState {
    pub free_count: u32,
    pub leaving_count: u32,
    pub connecting_count: u32,
    pub waiting_count: u32,
    pub ringing_ms: Vec<i64>,
    pub talking_ms: Vec<i64>,
    pub wrap_up_ms: Vec<i64>,
}

#[derive(Debug)]
pub(super) struct AgentLine {
    campaign_id: CampaignId,
    stand_by: Option<StandBy>,
    /// The agent is to leave: it was recalled, or it is not ready or has other work.
    recalled: bool,
    /// A permit was admitted without this agent, so no call depends on its stand-by.
    dismissed: bool,
    wraps_up: bool,
    state: LineState,
    /// When `state` began, or the last stand-by or wrap-up ended.
    since: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum LineState {
    Closed,
    Ringing,
    Open,
    Lent(ContactId),
}

impl AgentLine {
    fn leaves(&self, now: Timestamp) -> bool {
        self.recalled || self.stand_by.as_ref().is_some_and(|it| it.expires_at < now + COVER_MIN)
    }

    fn covers(&self, campaign_id: &CampaignId) -> bool {
        self.campaign_id == *campaign_id && self.stand_by.is_some() && self.state == LineState::Open
    }
}

impl CampaignCalls {
    /// Applies a fact of the agents log. Returns whether [`CampaignCalls::due`] may have something new.
    pub fn fold(&mut self, now: Timestamp, own: &NodeId, fact: &AgentFact) -> bool {
        let Some(agent_id) = fact.agent_id() else { return false };
        if let AgentFact::AgentStoodBy {
            offer_id, campaign_id, queue_id, token, node_id, expires_at, ..
        } = fact
        {
            self.line_nodes.insert(agent_id.clone(), node_id.clone());
            if node_id == own {
                let (offer_id, queue_id, campaign_id) =
                    (offer_id.clone(), queue_id.clone(), campaign_id.clone());
                let stand_by = Some(StandBy {
                    agent_id: agent_id.clone(),
                    offer_id,
                    queue_id,
                    token: *token,
                    expires_at: *expires_at,
                });
                let (state, since) =
                    self.lines.remove(agent_id).map_or((LineState::Closed, now), |it| (it.state, it.since));
                let line = AgentLine {
                    campaign_id,
                    stand_by,
                    recalled: false,
                    dismissed: false,
                    wraps_up: false,
                    state,
                    since,
                };
                self.lines.insert(agent_id.clone(), line);
                return true;
            }
        }
        if matches!(fact, AgentFact::AgentSignedOut { .. }) {
            self.line_nodes.remove(agent_id);
        }
        let Some(line) = self.lines.get_mut(agent_id) else { return false };
        match fact {
            AgentFact::StandByEnded { offer_id, .. } => {
                drop(line.stand_by.take_if(|it| it.offer_id == *offer_id))
            }
            AgentFact::WrapUpStarted { .. } => line.wraps_up = true,
            AgentFact::WrapUpEnded { .. } => (line.wraps_up, line.since) = (false, now),
            AgentFact::StandByRecalled { offer_id, .. } => {
                line.recalled |= line.stand_by.as_ref().is_some_and(|it| it.offer_id == *offer_id);
            }
            AgentFact::AgentStoodBy { .. }
            | AgentFact::AgentBecameNotReady { .. }
            | AgentFact::AgentSignedOut { .. } => line.recalled = true,
            _ => return false,
        }
        true
    }

    /// The node on which an agent's line may be open, once. That line must be closed before the agent's phone can ring.
    pub fn take_line_node(&mut self, agent_id: &AgentId) -> Option<NodeId> {
        self.line_nodes.remove(agent_id)
    }

    /// Routing has given the agent another call, so any stand-by that this node still knows of has ended.
    pub fn agent_offered(&mut self, agent_id: &AgentId) {
        if let Some(line) = self.lines.get_mut(agent_id) {
            (line.stand_by, line.recalled) = (None, true);
        }
    }

    /// The node stops: every agent is to leave.
    pub fn recall_all(&mut self) {
        self.lines.values_mut().for_each(|line| line.recalled = true);
    }

    pub(super) fn staying_count(&self, now: Timestamp, campaign_id: &CampaignId) -> usize {
        self.lines.values().filter(|it| it.covers(campaign_id) && !it.leaves(now)).count()
    }

    pub(super) fn dismiss_leaving(&mut self, now: Timestamp, campaign_id: &CampaignId) {
        self.lines
            .values_mut()
            .filter(|it| it.covers(campaign_id) && it.leaves(now))
            .for_each(|it| it.dismissed = true);
    }

    /// What is to be done now. A leaving agent goes when the others cover every call under way, or when a permit has shown that the
    /// campaign's budget holds without it.
    pub fn due(&mut self, now: Timestamp) -> Vec<PoolAction> {
        // By campaign: the agents that stand by, less the calls that need one.
        let mut spare: BTreeMap<CampaignId, i64> = BTreeMap::new();
        for line in self.lines.values().filter(|it| it.covers(&it.campaign_id) && !it.dismissed) {
            *spare.entry(line.campaign_id.clone()).or_default() += 1;
        }
        let mut waiting = Vec::new();
        for (contact_id, call) in self.calls.iter().filter(|(_, it)| it.need.is_some()) {
            *spare.entry(call.campaign_id.clone()).or_default() -= 1;
            if let Some(AgentNeed::Answered(at)) = call.need
                && self.lines.values().any(|it| it.covers(&call.campaign_id))
            {
                waiting.push((at, contact_id.clone()));
            }
        }
        waiting.sort();
        let mut actions: Vec<PoolAction> =
            waiting.into_iter().map(|(_, contact_id)| PoolAction::Wake(contact_id)).collect();
        self.lines.retain(|agent_id, line| {
            if matches!(line.state, LineState::Lent(_)) {
                return true;
            }
            let (open, spare) =
                (line.state == LineState::Open, spare.entry(line.campaign_id.clone()).or_default());
            let unanswered = line.state == LineState::Ringing && now.since(line.since) > LINE_RING_MAX;
            let goes = unanswered || (line.leaves(now) && (!open || line.dismissed || *spare > 0));
            let ended = line.stand_by.take_if(|_| goes);
            if ended.is_some() {
                *spare -= i64::from(open && !line.dismissed);
                line.since = now;
            }
            let idle = !open || line.recalled || (!line.wraps_up && now.since(line.since) > IDLE_MAX);
            let closes = line.stand_by.is_none() && idle;
            // The line closes before the release, so that the phone is free when routing offers the agent a caller.
            if closes && line.state != LineState::Closed {
                actions.push(PoolAction::Close(agent_id.clone()));
            }
            let outcome = if unanswered { ReleaseOutcome::Unanswered } else { ReleaseOutcome::CallerGone };
            actions.extend(ended.map(|stand_by| PoolAction::Release(stand_by, outcome)));
            if let (Some(stand_by), LineState::Closed) = (&line.stand_by, &line.state) {
                actions.push(PoolAction::Open(stand_by.clone()));
                (line.state, line.since) = (LineState::Ringing, now);
            }
            !closes
        });
        actions
    }

    pub fn line_answered(&mut self, now: Timestamp, agent_id: &AgentId) {
        if let Some(line) = self.lines.get_mut(agent_id).filter(|it| it.state == LineState::Ringing) {
            (line.state, line.since) = (LineState::Open, now);
        }
    }

    /// The agent's phone refused, failed or hung up. Returns the stand-by that ends with the line.
    pub fn line_ended(&mut self, agent_id: &AgentId) -> Option<StandBy> {
        self.lines.remove(agent_id)?.stand_by
    }

    /// A lead has answered, and takes the agent that has waited longest; a leaving one last. Without one, [`PoolAction::Wake`] follows
    /// when there is one.
    pub fn claim(&mut self, now: Timestamp, contact_id: &ContactId) -> Option<StandBy> {
        let call = self.calls.get_mut(contact_id)?;
        let free = self.lines.values_mut().filter(|it| it.covers(&call.campaign_id));
        let Some(line) = free.min_by_key(|it| (it.leaves(now), it.since)) else {
            if !matches!(call.need, Some(AgentNeed::Answered(_))) {
                call.need = Some(AgentNeed::Answered(now));
            }
            return None;
        };
        (call.need, line.state, line.since) = (None, LineState::Lent(contact_id.clone()), now);
        line.stand_by.take()
    }

    /// A lead has waited too long, and takes no agent any more.
    pub fn abandoned(&mut self, contact_id: &ContactId) {
        if let Some(call) = self.calls.get_mut(contact_id) {
            call.need = None;
        }
    }

    /// A contact is done with its agent's line, which is still `open` or has ended. Returns whether the pool still has that agent.
    pub fn end_loan(&mut self, now: Timestamp, contact_id: &ContactId, open: bool) -> bool {
        let lent =
            self.lines.values_mut().find(|it| matches!(&it.state, LineState::Lent(to) if to == contact_id));
        let Some(line) = lent else { return false };
        (line.state, line.since) = (if open { LineState::Open } else { LineState::Closed }, now);
        true
    }

    pub fn pools(&self, now: Timestamp) -> BTreeMap<CampaignId, PoolState> {
        let mut pools: BTreeMap<CampaignId, PoolState> = BTreeMap::new();
        for line in self.lines.values() {
            let (pool, age_ms) =
                (pools.entry(line.campaign_id.clone()).or_default(), now.since(line.since).0);
            match (&line.state, line.stand_by.is_some(), line.leaves(now)) {
                (LineState::Open, true, false) => pool.free_count += 1,
                (LineState::Open, true, true) => pool.leaving_count += 1,
                (LineState::Closed | LineState::Ringing, true, _) => pool.connecting_count += 1,
                (LineState::Lent(_), _, false) => pool.talking_ms.push(age_ms),
                (LineState::Open, false, false) if line.wraps_up => pool.wrap_up_ms.push(age_ms),
                _ => {}
            }
        }
        for call in self.calls.values() {
            let pool = pools.entry(call.campaign_id.clone()).or_default();
            match call.need {
                Some(AgentNeed::Ringing(since)) => pool.ringing_ms.push(now.since(since).0),
                Some(AgentNeed::Answered(_)) => pool.waiting_count += 1,
                None => {}
            }
        }
        pools
    }
}
