//! Blending: agents that no waiting contact needs stand by for campaigns.
//!
//! The plan is made after the turns, so a waiting contact has had every available agent. It writes no fact: the stand-bys are in
//! the agents log, and the dialler repeats its demand. A recalled agent becomes free when its media node lets it go.

use std::collections::BTreeMap;

use crate::choose::dirty::Missed;
use crate::choose::pools::AgentNo;
use crate::choose::shares::Precedence;
use crate::engine::{Router, Timer};
use crate::input::{ReleaseCommand, ReservationRequest};
use crate::state::agents::STAND_BY_PREFIX;
use trunkline_model::facts::{AgentFact, QueueMode, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CampaignId, Channel, ContactId, Millis, NodeId, OfferId, QueueId, Timestamp,
};

/// How long a demand holds. A new owner waits as long for the first one before it recalls any surplus.
pub const DEMAND_LASTS: Millis = Millis(10_000);
/// The length of a stand-by. Its node ends it about two minutes earlier, and the agent then gets another.
const STAND_BY_LEN: Millis = Millis(540_000);
/// How long a requested stand-by counts without its fact in the agents log.
const REQUEST_LASTS: Millis = Millis(1_000);
/// How long an agent whose phone refused or dropped its open line gets no other stand-by.
const MISS_PAUSE: Millis = Millis(10_000);
/// The most stand-bys that one plan requests.
const REQUEST_COUNT_MAX: usize = 256;

/// How many agents one campaign wants on one media node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandByDemand {
    pub campaign_id: CampaignId,
    pub queue_id: QueueId,
    pub node_id: NodeId,
    pub stand_by_count: u32,
    pub keep_free_count: u32,
}

/// What the shell asks of agent-state. It needs no answer: the agents log shows what was granted.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StandByPlan {
    pub requests: BTreeMap<CampaignId, Vec<ReservationRequest>>,
    /// The stand-bys to recall. Agent-state takes a release by routing as a recall.
    pub recalls: Vec<ReleaseCommand>,
}

/// The demands and the stand-bys of a cell. A snapshot has neither, so a stand-by from before the snapshot is recalled.
#[derive(Debug, Default)]
pub(crate) struct StandBys {
    demands: Vec<StandByDemand>,
    /// When the demands were received; when this owner first planned, if there were none.
    demanded_at: Option<Timestamp>,
    received: bool,
    by_agent: BTreeMap<AgentId, AgentStandBy>,
    /// When each agent's phone last refused or dropped its open line.
    missed_at: BTreeMap<AgentId, Timestamp>,
    /// The number of each campaign's last request.
    turns: BTreeMap<CampaignId, u64>,
}

#[derive(Debug)]
struct AgentStandBy {
    /// `None` for a stand-by from before the snapshot.
    pool: Option<(CampaignId, NodeId)>,
    state: StandByState,
}

#[derive(Debug, PartialEq, Eq)]
enum StandByState {
    Requested(Timestamp),
    Granted(OfferId, u64),
    Recalled,
}

impl StandBys {
    pub(crate) fn fold(&mut self, at: Timestamp, fact: &AgentFact) {
        match fact {
            AgentFact::AgentStoodBy { agent_id, offer_id, campaign_id, token, node_id, .. } => {
                let (pool, state) = (
                    Some((campaign_id.clone(), node_id.clone())),
                    StandByState::Granted(offer_id.clone(), *token),
                );
                self.by_agent.insert(agent_id.clone(), AgentStandBy { pool, state });
            }
            AgentFact::StandByRecalled { agent_id, .. } => {
                self.by_agent
                    .insert(agent_id.clone(), AgentStandBy { pool: None, state: StandByState::Recalled });
            }
            AgentFact::StandByEnded { agent_id, outcome, .. } => {
                self.by_agent.remove(agent_id);
                if matches!(
                    outcome,
                    ReleaseOutcome::Declined | ReleaseOutcome::Unanswered | ReleaseOutcome::Failed
                ) {
                    self.missed_at.insert(agent_id.clone(), at);
                }
            }
            _ => {}
        }
    }

    /// The agents that stand by for a demand, or are about to.
    fn staying<'a>(&'a self, demand: &'a StandByDemand) -> impl Iterator<Item = &'a AgentId> {
        let serves = move |it: &AgentStandBy| {
            let pool = it.pool.as_ref().map(|(campaign_id, node_id)| (campaign_id, node_id));
            it.state != StandByState::Recalled && pool == Some((&demand.campaign_id, &demand.node_id))
        };
        self.by_agent.iter().filter(move |(_, it)| serves(it)).map(|(agent_id, _)| agent_id)
    }

    fn recall(&mut self, agent_id: &AgentId, plan: &mut StandByPlan) {
        if let Some(stand_by) = self.by_agent.get_mut(agent_id)
            && let StandByState::Granted(offer_id, token) = &stand_by.state
        {
            plan.recalls.push(ReleaseCommand {
                agent_id: agent_id.clone(),
                offer_id: offer_id.clone(),
                token: *token,
            });
            stand_by.state = StandByState::Recalled;
        }
    }
}

impl Router {
    pub fn demand_stand_bys(&mut self, now: Timestamp, demands: Vec<StandByDemand>) {
        let stand_bys = &mut self.stand_bys;
        (stand_bys.demands, stand_bys.demanded_at, stand_bys.received) = (demands, Some(now), true);
    }

    /// Whether [`Router::plan_stand_bys`] may have anything to do.
    pub fn blends(&self) -> bool {
        let StandBys { demands, demanded_at, by_agent, .. } = &self.stand_bys;
        demanded_at.is_none() || !demands.is_empty() || !by_agent.is_empty()
    }

    /// Recalls the agents that are needed elsewhere or no longer wanted, and requests the available ones. Call it directly after an
    /// input, and often while the router [blends](Router::blends).
    pub fn plan_stand_bys(&mut self) -> StandByPlan {
        let (mut plan, now) = (StandByPlan::default(), self.now);
        if !self.decides() {
            return plan;
        }
        if self.stand_bys.demanded_at.is_none() {
            self.stand_bys.demanded_at = Some(now);
            self.adopt_stand_bys();
        }
        let lapsed = self.stand_bys.demanded_at.is_some_and(|at| now.since(at) > DEMAND_LASTS);
        if lapsed {
            self.stand_bys.demands.clear();
        }
        self.stand_bys.by_agent.retain(
            |_, it| !matches!(it.state, StandByState::Requested(at) if now.since(at) >= REQUEST_LASTS),
        );
        let served = |it: &&StandByDemand| {
            self.nodes.address(&it.node_id).is_some() && !self.switched(&it.queue_id, QueueMode::Paused)
        };
        let demands: Vec<StandByDemand> = self.stand_bys.demands.iter().filter(served).cloned().collect();
        self.recall_for_callers(&mut plan);
        if lapsed || self.stand_bys.received {
            self.recall_surplus(&demands, &mut plan);
        }
        self.request_stand_bys(&demands, &mut plan);
        plan
    }

    /// Finds the stand-bys that began before the snapshot from which this router started.
    fn adopt_stand_bys(&mut self) {
        for (agent_id, view) in self.agents.all() {
            if let Some(held) = view.held.iter().find(|it| it.stands_by()) {
                let state = StandByState::Granted(held.offer_id.clone(), held.token);
                self.stand_bys.by_agent.entry(agent_id.clone()).or_insert(AgentStandBy { pool: None, state });
            }
        }
    }

    /// Recalls one agent for each waiting caller that an agent who stands by could serve. Recalled agents count first.
    fn recall_for_callers(&mut self, plan: &mut StandByPlan) {
        let numbered = |(agent_id, it): (&AgentId, &AgentStandBy)| {
            Some((it.state != StandByState::Recalled, self.pools.number(agent_id)?))
        };
        let mut agents: Vec<(bool, AgentNo)> = self.stand_bys.by_agent.iter().filter_map(numbered).collect();
        agents.sort_unstable();
        let missed = Missed { book: &self.book, directory: &self.directory, now: self.now };
        for agent in
            self.pools.needed_by_callers(agents.into_iter().map(|(_, agent)| agent).collect(), &missed)
        {
            self.stand_bys.recall(self.pools.agent_id(agent), plan);
        }
    }

    /// Recalls the agents beyond each demand, those that it should have left free, and those that can no longer serve its queue.
    fn recall_surplus(&mut self, demands: &[StandByDemand], plan: &mut StandByPlan) {
        let mut surplus: std::collections::BTreeSet<AgentId> =
            self.stand_bys.by_agent.keys().cloned().collect();
        for demand in demands {
            let able = |agent_id: &&AgentId| self.pools.serves_queue(agent_id, &demand.queue_id);
            let recalled =
                self.stand_bys.by_agent.iter().filter(|(_, it)| it.state == StandByState::Recalled);
            let free = self.pools.available_in(&demand.queue_id) as usize
                + recalled.map(|(id, _)| id).filter(able).count();
            let staying: Vec<&AgentId> = self.stand_bys.staying(demand).filter(able).collect();
            let spare = (staying.len() + free).saturating_sub(demand.keep_free_count as usize);
            for agent_id in staying.into_iter().take(spare.min(demand.stand_by_count as usize)) {
                surplus.remove(agent_id);
            }
        }
        surplus.iter().for_each(|agent_id| self.stand_bys.recall(agent_id, plan));
    }

    /// The demand with the least rank gets the next agent: by its company's share, by its stand-bys, and then in turn.
    fn demand_rank(
        &self,
        (count, demand): (usize, &StandByDemand),
    ) -> (Option<Precedence>, usize, Option<u64>) {
        let queue = self.directory.queue(&demand.queue_id, self.now);
        let precedence = queue.and_then(|it| self.pools.company_precedence(&it.company_id));
        (precedence, count, self.stand_bys.turns.get(&demand.campaign_id).copied())
    }

    fn request_stand_bys(&mut self, demands: &[StandByDemand], plan: &mut StandByPlan) {
        let mut open: Vec<(usize, &StandByDemand)> =
            demands.iter().map(|it| (self.stand_bys.staying(it).count(), it)).collect();
        let mut request_count = 0;
        while request_count < REQUEST_COUNT_MAX
            && let Some(place) = (0..open.len()).min_by_key(|place| self.demand_rank(open[*place]))
        {
            let (count, demand) = open[place];
            let wanted = count < demand.stand_by_count as usize
                && self.pools.available_in(&demand.queue_id) > demand.keep_free_count;
            match wanted.then(|| self.request_stand_by(demand)).flatten() {
                Some(request) => {
                    plan.requests.entry(demand.campaign_id.clone()).or_default().push(request);
                    open[place].0 += 1;
                    request_count += 1;
                }
                None => drop(open.remove(place)),
            }
        }
    }

    fn request_stand_by(&mut self, demand: &StandByDemand) -> Option<ReservationRequest> {
        let queue = self
            .directory
            .queue(&demand.queue_id, self.now)
            .filter(|it| it.plan.channel == Channel::Voice)?;
        let company_id = queue.company_id.clone();
        // An agent that works on a digital contact is not interrupted for a call that may never come.
        let idle = |agent_id: &AgentId| {
            self.agents.get(agent_id).is_some_and(|view| !view.busy())
                && self.stand_bys.missed_at.get(agent_id).is_none_or(|at| self.now.since(*at) > MISS_PAUSE)
        };
        let agent_id = self.pools.take_for_queue(&demand.queue_id, &company_id, idle)?;
        self.timers.set(Timer::AgentKeptBack(agent_id.clone()), self.now + REQUEST_LASTS);
        let pool = Some((demand.campaign_id.clone(), demand.node_id.clone()));
        self.stand_bys
            .by_agent
            .insert(agent_id.clone(), AgentStandBy { pool, state: StandByState::Requested(self.now) });
        self.offer_count += 1;
        self.stand_bys.turns.insert(demand.campaign_id.clone(), self.offer_count);
        let name = format!("{STAND_BY_PREFIX}{}-{}-{}", self.cell.0, self.epoch.0, self.offer_count);
        Some(ReservationRequest {
            offer_id: OfferId::from_name(&name).ok()?,
            agent_id,
            contact_id: ContactId::from_name(&name).ok()?,
            company_id,
            queue_id: demand.queue_id.clone(),
            node_id: demand.node_id.clone(),
            expires_at: self.now + STAND_BY_LEN,
            ring_many: false,
            channel: Channel::Voice,
            beside: false,
        })
    }
}
