//! What blending (`offer/stand_by.rs`) asks of the pools.

use super::availability::{AgentAvailability, Availability};
use super::matching::Misses;
use super::pools::{AgentNo, AgentScope, PoolNo, Pools};
use super::shares::Precedence;
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, QueueId};

impl Pools {
    fn in_pool(&self, agent: AgentNo, pool: PoolNo) -> bool {
        self.agents[agent as usize].pools.iter().any(|(it, _)| *it == pool)
    }

    /// Whether an agent could be offered a contact that enters a queue now, once it is free.
    pub(crate) fn serves_queue(&self, agent_id: &AgentId, queue_id: &QueueId) -> bool {
        self.number(agent_id)
            .zip(self.of_queue(queue_id))
            .is_some_and(|(agent, pool)| self.in_pool(agent, pool))
    }

    pub(crate) fn company_precedence(&self, company_id: &CompanyId) -> Option<Precedence> {
        self.shares.precedence(self.shares.group(company_id))
    }

    /// Takes the available agent that a queue's selection puts first, under the rules of shares and lending.
    pub(crate) fn take_for_queue(
        &mut self,
        queue_id: &QueueId,
        company_id: &CompanyId,
        fits: impl Fn(&AgentId) -> bool,
    ) -> Option<AgentId> {
        let at_work_for = self.shares.group(company_id);
        self.shares.precedence(at_work_for)?;
        let pool = &self.pools[self.of_queue(queue_id)? as usize];
        let agent = pool
            .available()
            .map(|(_, agent)| agent)
            .find(|agent| fits(self.agent_id(*agent)) && self.lends(*agent, || Some(company_id)))?;
        let nearness = [Availability::Busy; Channel::ALL.len()];
        let taken =
            self.standing(agent).map(|standing| AgentAvailability { nearness, at_work_for, ..standing });
        self.stands(agent, taken);
        Some(self.agent_id(agent).clone())
    }

    /// Assigns each caller that has no agent the first of `agents` that could serve it. Returns the assigned agents.
    pub(crate) fn needed_by_callers(&self, mut agents: Vec<AgentNo>, misses: &impl Misses) -> Vec<AgentNo> {
        let mut needed = Vec::new();
        let unshared = self.pools.iter().zip(0..).map(|(it, pool)| (AgentScope::Pool(pool), &it.seekers));
        let shared = self.fronts.iter().map(|((among, _), there)| (*among, there));
        for (among, seekers) in shared.chain(unshared) {
            let serves = |agent: AgentNo| match among {
                AgentScope::Pool(pool) => {
                    self.pools[pool as usize].want.channel == Channel::Voice && self.in_pool(agent, pool)
                }
                AgentScope::One(wanted, channel) => channel == Channel::Voice && wanted == agent,
            };
            for (_, rank) in seekers.iter().take_while(|(ring_count, _)| *ring_count == 0).take(agents.len())
            {
                let Some(group) = self.seeking.get(&rank.2).map(|it| it.group) else { continue };
                // A company at its limit gets an agent only from its own campaigns.
                let may_have = |agent: AgentNo| {
                    self.shares.precedence(group).is_some()
                        || self.standing(agent).is_some_and(|it| it.at_work_for == group)
                };
                let fits = |agent: &AgentNo| {
                    serves(*agent)
                        && may_have(*agent)
                        && self.lends(*agent, || misses.borrower(rank))
                        && !misses.missed(rank, self.agent_id(*agent))
                };
                if let Some(place) = agents.iter().position(fits) {
                    needed.push(agents.remove(place));
                }
            }
        }
        needed
    }
}
