//! The contacts that seek an agent and the agents of the cell, kept ready for the next turn.
//!
//! Contacts with the same requirements share a pool (`pool.rs`). An input updates only what it changes, so its cost does not
//! grow with the number of waiting contacts or idle agents. `matching.rs` makes the pairs.

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use super::availability::{AgentAvailability, Availability, served};
use super::certified::{Barrier, GateNo, Gates, Need, ignores_hold};
use super::lending::Lenders;
use super::pool::Pool;
use super::selection::{Fixed, Key, key_of};
use super::shares::{GroupNo, NO_SHARE, Shares};
use crate::choose::watches::{Watch, Watches};
use crate::state::waiting::{Rank, Waiting};
use crate::state::want::Want;
use trunkline_model::kernel::Index;
use trunkline_model::vocabulary::{
    AgentId, Channel, ChannelRule, Channels, ContactId, QueueId, SkillId, SkillLevel, Timestamp, Unserved,
    level_of,
};

/// The number of an agent: its position among those of the cell, ordered by id.
pub(crate) type AgentNo = u32;
pub(crate) type PoolNo = u32;
/// The sort key of contacts that seek an agent. A contact for which fewer phones ring comes first; then the order of service
/// decides.
pub(crate) type SeekOrder = (u32, Rank);

/// Every agent of the cell, and every contact that seeks one.
#[derive(Debug, Default)]
pub(crate) struct Pools {
    pub(super) agents: Vec<Agent>,
    numbers: Index<AgentId, AgentNo>,
    pub(super) pools: Vec<Pool>,
    by_want: BTreeMap<GateNo, Index<Want, PoolNo>>,
    /// Each company's certified agents, and those that it holds. It is set before the first pool is made.
    pub gates: Gates,
    /// The `change_count` of the directory from which the pools were built.
    pub change_count: u64,
    /// For each defined queue, the pool of a contact that enters it now.
    queues: BTreeMap<QueueId, PoolNo>,
    /// Whether the number of available agents has changed in any pool.
    restaffed: bool,
    pub(super) seeking: Index<ContactId, SeekingContact>,
    /// The same contacts by front. Contacts of companies without a share that seek in a pool are missing
    /// here; their pool has them.
    pub(super) fronts: BTreeMap<(AgentScope, GroupNo), BTreeSet<SeekOrder>>,
    /// The precedence of companies that share agents.
    pub shares: Shares,
    /// The companies that lend their agents on conditions.
    pub lenders: Lenders,
    /// The signed-in agents, the longest idle first.
    signed_in: BTreeSet<(Timestamp, AgentNo)>,
    /// For each watched pool, since when it has been unserved.
    watches: Watches,
}

/// The agents among which a contact's match is sought.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AgentScope {
    /// Every agent who can serve it.
    Pool(PoolNo),
    /// One agent, who need not be in the contact's pool.
    One(AgentNo, Channel),
}

#[derive(Debug)]
pub(super) struct Agent {
    agent_id: AgentId,
    skills: Vec<SkillLevel>,
    rules: Vec<ChannelRule>,
    /// The channels that follow from the rules; `None` for one call at a time and nothing else.
    channels: Option<Box<Channels>>,
    /// The pools that the agent can serve, with the constant part of its rank in each.
    pub(super) pools: Vec<(PoolNo, Fixed)>,
    /// The pools that the agent could serve but for unread news.
    held_from: Vec<PoolNo>,
    /// `None` while the agent is signed out.
    pub(super) standing: Option<AgentAvailability>,
}

#[derive(Debug)]
pub(super) struct SeekingContact {
    pub(super) ask: SeekOrder,
    pub(super) among: AgentScope,
    pub(super) group: GroupNo,
    /// How many agents the contact may still get, one after the other.
    pub(super) count: u32,
    /// Whether an agent missed the contact a short time ago.
    pub(super) missed: bool,
}

impl Pools {
    /// Builds the pools for the agents of a directory, given in the order of their ids with their skills and
    /// channels. No contact seeks yet, and no agent is signed in.
    pub(crate) fn of<'a>(
        agents: impl Iterator<Item = (&'a AgentId, &'a [SkillLevel], &'a [ChannelRule])>,
    ) -> Self {
        let mut pools = Self::default();
        for (agent_id, skills, rules) in agents {
            let number = AgentNo::try_from(pools.agents.len()).unwrap_or(AgentNo::MAX);
            pools.numbers.insert(agent_id.clone(), number);
            pools.agents.push(Agent {
                agent_id: agent_id.clone(),
                skills: skills.to_vec(),
                rules: rules.to_vec(),
                channels: served(rules).map(Box::new),
                pools: Vec::new(),
                held_from: Vec::new(),
                standing: None,
            });
        }
        pools
    }

    /// Creates the pool for a [`Want`] before a contact needs it.
    pub(crate) fn prepare<'a>(&mut self, need: impl Into<Need<'a>>) {
        self.pool(need.into());
    }

    /// Creates the pool of a queue before a contact enters it.
    pub(crate) fn prepare_for(&mut self, queue_id: &QueueId, need: Need<'_>) {
        let pool = self.pool(need);
        self.queues.insert(queue_id.clone(), pool);
    }

    /// The pool of a contact that enters a queue now.
    pub(crate) fn of_queue(&self, queue_id: &QueueId) -> Option<PoolNo> {
        self.queues.get(queue_id).copied()
    }

    /// How many agents could be offered a contact that enters a queue now.
    pub(crate) fn available_in(&self, queue_id: &QueueId) -> u32 {
        self.queues.get(queue_id).map_or(0, |pool| self.pools[*pool as usize].count(Availability::Available))
    }

    /// Why a contact that enters a queue now would be unserved; `None` if an agent serves it.
    pub(crate) fn missing_in(&self, queue_id: &QueueId) -> Option<Unserved> {
        self.queues.get(queue_id).and_then(|pool| self.pools[*pool as usize].missing())
    }

    /// Whether the number of available agents has changed in any pool since the last call of
    /// [`Pools::restaffed_queues`].
    pub(crate) fn restaffed(&self) -> bool {
        self.restaffed
    }

    /// The queues whose number of available agents has changed since the last call.
    pub(crate) fn restaffed_queues(&mut self) -> Vec<QueueId> {
        if !std::mem::take(&mut self.restaffed) {
            return Vec::new();
        }
        let restaffed = self.queues.iter().filter(|(_, pool)| self.pools[**pool as usize].restaffed);
        let queues = restaffed.map(|(queue_id, _)| queue_id.clone()).collect();
        self.pools.iter_mut().for_each(|pool| pool.restaffed = false);
        queues
    }

    /// The number of an agent; `None` when the directory does not have the agent in this cell.
    pub(crate) fn number(&self, agent_id: &AgentId) -> Option<AgentNo> {
        self.numbers.get(agent_id).copied()
    }

    pub(crate) fn agent_id(&self, agent: AgentNo) -> &AgentId {
        &self.agents[agent as usize].agent_id
    }

    /// The channels that an agent serves; `None` for one call at a time and nothing else.
    pub(crate) fn channels(&self, agent: AgentNo) -> Option<&Channels> {
        self.agents[agent as usize].channels.as_deref()
    }

    /// Records an agent's availability. Returns whether it is available for any channel.
    pub(crate) fn stands(&mut self, agent: AgentNo, standing: Option<AgentAvailability>) -> bool {
        let it = &mut self.agents[agent as usize];
        let before = std::mem::replace(&mut it.standing, standing);
        if before != standing {
            for (number, fixed) in &it.pools {
                let pool = &mut self.pools[*number as usize];
                if pool.moves(agent, *fixed, before.as_ref(), standing.as_ref()) {
                    self.restaffed |= pool.restaffed;
                    self.watches.stir(*number);
                }
            }
            for number in it.held_from.iter().filter(|_| before.is_some() != standing.is_some()) {
                let count = &mut self.pools[*number as usize].held_count;
                *count = if standing.is_some() { *count + 1 } else { *count - 1 };
                self.watches.stir(*number);
            }
            let at_work_for = |it: Option<AgentAvailability>| it.map_or(NO_SHARE, |it| it.at_work_for);
            self.shares.moves(at_work_for(before), at_work_for(standing));
            let idle_since = |it: Option<AgentAvailability>| it.map(|it| it.stats.idle_since);
            let (before, after) = (idle_since(before), idle_since(standing));
            if before != after {
                before.map(|since| self.signed_in.remove(&(since, agent)));
                after.map(|since| self.signed_in.insert((since, agent)));
            }
        }
        standing.is_some_and(|it| it.nearness.contains(&Availability::Available))
    }

    /// Registers a contact as seeking up to `count` agents. `missed` is set if an agent recently missed it.
    pub(crate) fn seeks<'a>(
        &mut self,
        ask: SeekOrder,
        group: GroupNo,
        need: impl Into<Need<'a>>,
        count: u32,
        missed: bool,
    ) {
        let among = AgentScope::Pool(self.pool(need.into()));
        self.enter(SeekingContact { ask, among, group, count, missed });
    }

    /// Registers a contact as seeking only this agent. Its pool is created too, because explanations list the other agents who
    /// could serve it.
    pub(crate) fn seeks_one(&mut self, ask: SeekOrder, group: GroupNo, agent: AgentNo, waiting: &Waiting) {
        let need = Need::from(waiting);
        self.prepare(need);
        // A contact that was pushed or promised to an agent needs no skill of it, but the gate still applies.
        if self.barrier(agent, need).is_some_and(|it| it != Barrier::UnreadNews || !ignores_hold(waiting)) {
            return;
        }
        self.enter(SeekingContact {
            ask,
            among: AgentScope::One(agent, need.want.channel),
            group,
            count: 1,
            missed: false,
        });
    }

    /// Removes a contact from matching, and stops watching its pool for it.
    pub(crate) fn seeks_no_more(&mut self, contact_id: &ContactId) {
        self.leave(contact_id);
        self.watches.leave(contact_id);
    }

    pub(super) fn enter(&mut self, seeker: SeekingContact) {
        let ask = seeker.ask.clone();
        match (seeker.among, seeker.group) {
            (AgentScope::Pool(pool), NO_SHARE) => self.pools[pool as usize].seekers.insert(ask),
            front => self.fronts.entry(front).or_default().insert(ask),
        };
        self.seeking.insert(seeker.ask.1.2.clone(), seeker);
    }

    pub(super) fn leave(&mut self, contact_id: &ContactId) -> Option<SeekingContact> {
        let seeker = self.seeking.remove(contact_id)?;
        match (seeker.among, seeker.group) {
            (AgentScope::Pool(pool), NO_SHARE) => drop(self.pools[pool as usize].seekers.remove(&seeker.ask)),
            front => {
                if let Some(there) = self.fronts.get_mut(&front) {
                    there.remove(&seeker.ask);
                    if there.is_empty() {
                        self.fronts.remove(&front);
                    }
                }
            }
        }
        Some(seeker)
    }

    /// The pool for a [`Want`]. The first use creates the pool, which scans every agent once.
    fn pool(&mut self, need: Need<'_>) -> PoolNo {
        if let Some(pool) = self.existing(need) {
            return pool;
        }
        let (want, gate) = (need.want, self.gates.gate(need));
        let number = PoolNo::try_from(self.pools.len()).unwrap_or(PoolNo::MAX);
        let mut pool = Pool::of(want.clone());
        for (agent, it) in self.agents.iter_mut().enumerate() {
            let agent = AgentNo::try_from(agent).unwrap_or(AgentNo::MAX);
            let barrier = self.gates.barrier(gate, agent);
            if barrier == Some(Barrier::NotCertified) || !want.fulfilled_by(&it.skills, &it.rules) {
                continue;
            }
            pool.able = true;
            if barrier == Some(Barrier::UnreadNews) {
                it.held_from.push(number);
                pool.held_count += u32::from(it.standing.is_some());
            } else {
                let fixed = want.fixed(&it.agent_id, &it.skills);
                it.pools.push((number, fixed));
                pool.moves(agent, fixed, None, it.standing.as_ref());
            }
        }
        // The new pool has only counted the available agents; their number has not changed.
        pool.restaffed = false;
        self.pools.push(pool);
        self.by_want.entry(gate).or_default().insert(want.clone(), number);
        number
    }

    fn existing(&self, need: Need<'_>) -> Option<PoolNo> {
        self.by_want.get(&self.gates.gate(need))?.get(need.want).copied()
    }

    /// Since when the pool of `want` has been unserved. Starts watching the pool; [`Pools::turned`] returns `leaver` when this
    /// changes.
    pub(crate) fn watch(&mut self, now: Timestamp, need: Need<'_>, leaver: Option<&ContactId>) -> Watch {
        let number = self.pool(need);
        let missing = self.pools[number as usize].missing();
        self.watches.begin(now, number, missing, leaver)
    }

    /// Goes on with a watch of the pools that these replace.
    pub(crate) fn resume_watch(&mut self, now: Timestamp, need: Need<'_>, mut watch: Watch) {
        let number = self.pool(need);
        watch.look(now, self.pools[number as usize].missing());
        self.watches.resume(number, watch);
    }

    /// The same for a pool that is already watched; `None` for any other.
    pub(crate) fn watched(&self, need: Need<'_>) -> Option<Watch> {
        self.existing(need).and_then(|pool| self.watches.get(pool))
    }

    /// Contacts to recheck because their pool gained or lost its last agent: the last one who is signed in,
    /// or the last one who takes contacts.
    pub(crate) fn turned(&mut self, now: Timestamp) -> Vec<ContactId> {
        let mut contacts = Vec::new();
        for number in self.watches.stirred() {
            let missing = self.pools[number as usize].missing();
            contacts.extend(self.watches.look(now, number, missing));
        }
        contacts
    }

    /// Whether another company's contact has precedence by its claim. Counts only contacts that have no agent yet and compete
    /// for the same agents.
    pub(crate) fn others_first(&self, need: Need<'_>, group: GroupNo) -> bool {
        let Some(ours) = self.shares.precedence(group) else { return false };
        let without_share =
            self.pools.iter().zip(0..).map(|(it, pool)| (AgentScope::Pool(pool), NO_SHARE, &it.seekers));
        let fronts = self.fronts.iter().map(|((among, group), there)| (*among, *group, there));
        let first = fronts.chain(without_share).filter(|(_, group, there)| {
            there.first().is_some_and(|(count, _)| *count == 0)
                && self.shares.precedence(*group).is_some_and(|theirs| theirs < ours)
        });
        let theirs: BTreeSet<AgentScope> = first.map(|(among, _, _)| among).collect();
        let shared = |agent: AgentNo| {
            let pools = self.agents[agent as usize].pools.iter().map(|(pool, _)| AgentScope::Pool(*pool));
            let alone = Channel::ALL.map(|channel| AgentScope::One(agent, channel));
            pools.chain(alone).any(|among| theirs.contains(&among))
        };
        !theirs.is_empty() && self.staff(need).any(|(_, _, agent)| shared(agent))
    }

    /// The signed-in agents who can serve `want`: first those who are available or lack only a phone, in selection order; then
    /// the others.
    pub(crate) fn staff<'a>(
        &self,
        need: impl Into<Need<'a>>,
    ) -> impl Iterator<Item = (Availability, Key, AgentNo)> {
        let pool = self.existing(need.into()).map(|pool| &self.pools[pool as usize]);
        pool.into_iter().flat_map(|pool| pool.staff(|agent| self.standing(agent)))
    }

    /// The signed-in agents who cannot serve `want`, the longest idle first.
    pub(crate) fn others<'a>(&self, need: impl Into<Need<'a>>) -> impl Iterator<Item = AgentNo> {
        let need: Need<'a> = need.into();
        let able = move |agent: &AgentNo| self.able(*agent, need);
        self.signed_in.iter().map(|(_, agent)| *agent).filter(move |agent| !able(agent))
    }

    /// How many agents of the directory can serve `want`, signed in or not, held or not.
    pub(crate) fn able_count(&self, need: Need<'_>) -> u32 {
        let able = (0..).zip(&self.agents).filter(|(agent, _)| self.able(*agent, need)).count();
        u32::try_from(able + self.barred(need, Barrier::UnreadNews).count()).unwrap_or(u32::MAX)
    }

    /// The skilled agents that a barrier stops, each with whether it is signed in.
    pub(crate) fn barred(&self, need: Need<'_>, by: Barrier) -> impl Iterator<Item = bool> {
        let barred = move |agent| self.barrier(agent, need) == Some(by) && self.skilled(agent, need.want);
        (0..).zip(&self.agents).filter(move |(agent, _)| barred(*agent)).map(|(_, it)| it.standing.is_some())
    }

    /// How many signed-in agents can serve `want`, by availability.
    pub(crate) fn staffing(&self, need: Need<'_>) -> BTreeMap<Availability, u32> {
        use Availability::{Available, Busy, NoDevice, NotReady};
        let pool = self.existing(need).map(|pool| &self.pools[pool as usize]);
        let counts = pool.into_iter().flat_map(|pool| {
            [Available, NoDevice, Busy, NotReady].map(|nearness| (nearness, pool.count(nearness)))
        });
        counts.filter(|(_, count)| *count > 0).collect()
    }

    /// Skills in `want` that no agent of the directory has at any level.
    pub(crate) fn unheard_of<'a>(&self, want: &'a Want) -> Vec<&'a SkillId> {
        let mut named: Vec<&SkillId> =
            want.required.iter().flat_map(|it| &it.conditions).map(|it| &it.skill_id).collect();
        named.sort_unstable();
        named.dedup();
        named.retain(|skill_id| self.agents.iter().all(|agent| level_of(&agent.skills, skill_id) == 0));
        named
    }

    pub(super) fn available(&self, agent: AgentNo, channel: Channel) -> bool {
        self.standing(agent).is_some_and(|standing| standing.near(channel) == Availability::Available)
    }

    /// An agent's availability; `None` while it is signed out.
    pub(crate) fn standing(&self, agent: AgentNo) -> Option<AgentAvailability> {
        self.agents[agent as usize].standing
    }

    /// An agent's rank in selection order; `None` while it is signed out.
    pub(crate) fn key(&self, agent: AgentNo, want: &Want) -> Option<Key> {
        let it = &self.agents[agent as usize];
        let fixed = want.fixed(&it.agent_id, &it.skills);
        it.standing.map(|standing| key_of(&want.selection, fixed, &standing.stats))
    }

    /// Whether an agent can serve `want`.
    pub(crate) fn able<'a>(&self, agent: AgentNo, need: impl Into<Need<'a>>) -> bool {
        let need: Need<'a> = need.into();
        self.skilled(agent, need.want) && self.barrier(agent, need).is_none()
    }

    pub(crate) fn skilled(&self, agent: AgentNo, want: &Want) -> bool {
        let it = &self.agents[agent as usize];
        want.fulfilled_by(&it.skills, &it.rules)
    }

    pub(crate) fn barrier(&self, agent: AgentNo, need: Need<'_>) -> Option<Barrier> {
        self.gates.barrier(self.gates.gate(need), agent)
    }
}
