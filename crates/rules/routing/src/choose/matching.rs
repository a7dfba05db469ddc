//! One turn: pairs waiting contacts with available agents. This file decides which contact gets which agent.
//!
//! - **A, fit.** The agent of a pair is available for the contact's channel and fulfils every clause that the
//!   contact needs. A contact that wants one agent gets that agent only. A contact that was pushed to its
//!   agent, or whose caller was promised that agent, needs no skill of it.
//! - **B, misses.** The agent has not missed the contact within the queue's `reoffer_after`.
//! - **C, no double use.** An agent is in one pair at most, and a contact in no more pairs than phones may ring
//!   for it.
//! - **D, nothing is left.** After a turn, no available agent could serve a contact that still seeks one,
//!   unless the contact's company may have no more agents (`shares.rs`) or the agent is not lent to it (`lending.rs`).
//! - **E, order.** The turn goes through the contacts in the order of service. The first contact that can be served gets
//!   the agent whom its selection puts first (`selection.rs`); then the next contact has its turn. A contact is skipped
//!   only when no available agent can serve it, or by the claim of another company (`shares.rs`). A contact that is its
//!   agent's next comes before all others (`wanted.rs`). Where several phones ring for a contact, every contact gets a
//!   first agent before any contact gets a second.
//!
//! Rule D holds before each input. So a new pair has at least one side that the input changed: a contact that
//! seeks an agent now, or an agent who is available now. These are *fresh*. A turn looks only at the *fronts*
//! where something fresh may find a match. A front is the contacts of one claim that seek in one pool, or
//! that want one agent.
//!
//! `tests/naive.rs` finds the pairs by looking at every contact and every agent. In tests, both must agree on
//! each turn.

use std::ops::Bound;

use super::availability::{AgentAvailability, Availability};
use super::pools::{AgentNo, AgentScope, PoolNo, Pools, SeekOrder, SeekingContact};
use super::selection::chance;
use super::shares::{FIRST, GroupNo, NO_SHARE, Precedence};
use crate::state::waiting::{NEXT, Rank};
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, ContactId, SelectionStrategy};

/// With more fresh agents than this, a turn looks at all fronts instead of the fronts of each agent.
const FRESH_MAX: usize = 16;

/// The contacts, agents and groups that may match now and could not in the last turn.
#[derive(Debug, Default)]
pub(crate) struct MatchCandidates {
    /// Look at every contact and every agent.
    pub all: bool,
    pub contacts: Vec<SeekOrder>,
    pub agents: Vec<AgentNo>,
    /// Companies that are below their hard limit again.
    pub groups: Vec<GroupNo>,
}

impl MatchCandidates {
    /// Whether the turn has nothing to look at.
    pub(crate) fn is_empty(&self) -> bool {
        !self.all && self.contacts.is_empty() && self.agents.is_empty() && self.groups.is_empty()
    }
}

/// Tells a turn which agents missed which contacts.
pub(crate) trait Misses {
    /// Whether the router keeps a contact from an agent for now, because the agent missed it.
    fn missed(&self, rank: &Rank, agent_id: &AgentId) -> bool;

    /// The company that would borrow a dedicated agent for a contact; `None` when lending does not restrict the contact.
    fn borrower(&self, _rank: &Rank) -> Option<&CompanyId> {
        None
    }
}

/// A place to look for the next contact to serve: the contacts of one group that seek among the same agents,
/// beginning with `from`.
struct Front {
    among: AgentScope,
    group: GroupNo,
    from: Bound<SeekOrder>,
}

impl Pools {
    /// Runs a turn and makes the pairs that are possible because of `fresh`, at most `count_max` of them.
    ///
    /// Calls `meet` for each pair before making it. After that the agent is no longer available. The contact seeks its next
    /// agent if more phones may ring for it.
    pub(crate) fn turn<T>(
        &mut self,
        fresh: &MatchCandidates,
        misses: &impl Misses,
        count_max: usize,
        mut meet: impl FnMut(&Self, &Rank, AgentNo) -> T,
    ) -> Vec<T> {
        let mut fronts = self.fronts_of(fresh);
        let mut pairs = Vec::new();
        while pairs.len() < count_max {
            // No agent becomes available during a turn, so a front without an available agent is finished.
            fronts.retain(|front| self.staffed(front.among));
            let firsts = fronts.iter_mut().filter_map(|front| Some((self.first(front)?, front)));
            let first = firsts.min_by(|(one, _), (other, _)| one.cmp(other));
            let Some(((_, _, rank), front)) = first else { break };
            let Some(seeker) = self.seeking.get(&rank.2) else { break };
            match self.best_agent(seeker, misses) {
                Some(agent) => {
                    let rank = rank.clone();
                    pairs.push(meet(self, &rank, agent));
                    self.take(&rank.2, agent);
                    fronts.extend(self.reopened());
                }
                // Every available agent missed this contact, or is not lent: go on to the next contact.
                None => front.from = Bound::Excluded(seeker.ask.clone()),
            }
        }
        pairs
    }

    /// The agent that a contact gets: the one whom its selection puts first among the available agents who
    /// can serve it.
    fn best_agent(&self, seeker: &SeekingContact, misses: &impl Misses) -> Option<AgentNo> {
        let rank = &seeker.ask.1;
        let lent = |agent: AgentNo| self.lends(agent, || misses.borrower(rank));
        let pool = match seeker.among {
            AgentScope::Pool(pool) => &self.pools[pool as usize],
            AgentScope::One(agent, channel) => {
                return (self.available(agent, channel) && lent(agent)).then_some(agent);
            }
        };
        let serves =
            |agent: &AgentNo| (!seeker.missed || !misses.missed(rank, self.agent_id(*agent))) && lent(*agent);
        match pool.want.selection.strategy {
            SelectionStrategy::Random => pool.available_from(chance(rank.2.as_str())).find(serves),
            _ => pool.available().map(|(_, agent)| agent).find(serves),
        }
    }

    /// The fronts where a pair may be possible that was not possible before, each once.
    fn fronts_of(&self, fresh: &MatchCandidates) -> Vec<Front> {
        // Each with the first contact to look at; `None` means the whole front.
        let mut fronts: Vec<(AgentScope, GroupNo, Option<SeekOrder>)> = Vec::new();
        let whole = |(among, group): &(AgentScope, GroupNo)| (*among, *group, None);
        let in_pool = |pool: PoolNo| {
            let sought = !self.pools[pool as usize].seekers.is_empty();
            sought.then_some((AgentScope::Pool(pool), NO_SHARE, None))
        };
        if fresh.all || fresh.agents.len() > FRESH_MAX {
            let pools = 0..PoolNo::try_from(self.pools.len()).unwrap_or(PoolNo::MAX);
            fronts.extend(pools.filter_map(in_pool));
            fronts.extend(self.fronts.keys().map(whole));
        } else {
            for agent in &fresh.agents {
                let pools = self.agents[*agent as usize].pools.iter().map(|(pool, _)| *pool);
                fronts.extend(pools.clone().filter_map(in_pool));
                if !self.fronts.is_empty() {
                    let one =
                        (AgentScope::One(*agent, Channel::Voice), AgentScope::One(*agent, Channel::Task));
                    for (first, last) in
                        pools.map(|pool| (AgentScope::Pool(pool), AgentScope::Pool(pool))).chain([one])
                    {
                        let there = self.fronts.range((first, GroupNo::MIN)..=(last, GroupNo::MAX));
                        fronts.extend(there.map(|(front, _)| whole(front)));
                    }
                }
            }
            for group in &fresh.groups {
                fronts.extend(self.fronts.keys().filter(|(_, other)| other == group).map(whole));
            }
            let seekers = fresh.contacts.iter().filter_map(|ask| self.seeking.get(&ask.1.2));
            let seekers = seekers.filter(|seeker| self.staffed(seeker.among));
            fronts.extend(seekers.map(|it| (it.among, it.group, Some(it.ask.clone()))));
            // Of equal fronts, keep the one that begins further ahead.
            fronts.sort_unstable();
            fronts.dedup_by_key(|(among, group, _)| (*among, *group));
        }
        let front = |(among, group, from): (AgentScope, GroupNo, Option<SeekOrder>)| Front {
            among,
            group,
            from: from.map_or(Bound::Unbounded, Bound::Included),
        };
        fronts.into_iter().map(front).collect()
    }

    /// The first contact of a front, with what it is compared by. `None` when the front has no contact left,
    /// or its company may have no more agents.
    fn first<'a>(&'a self, front: &Front) -> Option<(u32, Precedence, &'a Rank)> {
        let precedence = self.shares.precedence(front.group)?;
        let there = match (front.among, front.group) {
            (AgentScope::Pool(pool), NO_SHARE) => &self.pools[pool as usize].seekers,
            front => self.fronts.get(&front)?,
        };
        let (count, rank) = there.range::<SeekOrder, _>((front.from.as_ref(), Bound::Unbounded)).next()?;
        Some((*count, if rank.0 == NEXT { FIRST } else { precedence }, rank))
    }

    /// Whether any of these agents is available.
    fn staffed(&self, among: AgentScope) -> bool {
        match among {
            AgentScope::Pool(pool) => self.pools[pool as usize].count(Availability::Available) > 0,
            AgentScope::One(agent, channel) => self.available(agent, channel),
        }
    }

    /// Makes a pair. The contact seeks its next agent if more phones may ring for it.
    fn take(&mut self, contact_id: &ContactId, agent: AgentNo) {
        let Some(seeker) = self.leave(contact_id) else { return };
        // The agent is busy for every channel until agent-state has answered.
        let nearness = [Availability::Busy; Channel::ALL.len()];
        let taken = |standing: AgentAvailability| AgentAvailability {
            nearness,
            at_work_for: seeker.group,
            ..standing
        };
        self.stands(agent, self.agents[agent as usize].standing.map(taken));
        if seeker.count > 1 {
            let (rings, rank) = seeker.ask;
            self.enter(SeekingContact { ask: (rings + 1, rank), count: seeker.count - 1, ..seeker });
        }
    }

    /// The fronts of companies that are below their hard limit again. This happens when an agent leaves an e-mail of one company
    /// for a contact of another.
    fn reopened(&mut self) -> Vec<Front> {
        let groups = self.shares.opened();
        let theirs = self.fronts.keys().filter(|(_, group)| groups.contains(group));
        let front = |(among, group): &(AgentScope, GroupNo)| Front {
            among: *among,
            group: *group,
            from: Bound::Unbounded,
        };
        if groups.is_empty() { Vec::new() } else { theirs.map(front).collect() }
    }
}
