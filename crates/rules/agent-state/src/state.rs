//! The replicated state as plain data. Snapshots hold it, and the state hash covers it.

use std::collections::{BTreeMap, BTreeSet};

use super::agent::Agent;
use super::lease::Lease;
use super::reply::Reply;
use super::roster::Roster;
use trunkline_model::facts::{AgentFact, LogFact, Meta, Recorded};
use trunkline_model::kernel::{StateHash, StateHasher};
use trunkline_model::vocabulary::{AgentId, Cell, CommandId, EventId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct State {
    /// The highest `proposed_at` seen.
    pub now: Timestamp,
    /// The Raft term of the last command that was not a retry.
    pub last_term: u64,
    /// The Raft index of the last command that was not a retry.
    pub last_index: u64,
    /// Facts made at that index so far.
    pub fact_count: u32,
    /// Reservation requests answered at that index so far, granted or not.
    pub wish_count: u32,
    /// Facts up to this Raft index are in the agents log.
    pub published: u64,
    /// The feature level in force: see [`super::FEATURE_LEVEL`].
    pub feature_level: u32,
    /// The history that voters, log and archive share; empty before the voters have adopted an id.
    pub history_id: String,
    /// What is added to a Raft index wherever the machine uses one. A recovery raises it, so that epochs never fall.
    pub index_offset: u64,
    pub roster: Roster,
    /// Every agent that ever signed in or had a device.
    pub agents: BTreeMap<AgentId, Agent>,
    /// Every resource that ever had an owner.
    pub leases: BTreeMap<String, Lease>,
    pub answers: BTreeMap<CommandId, Answer>,
    /// Facts to be published, in order.
    pub outbox: BTreeMap<OutboxKey, OutboxFact>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    pub index: u64,
    pub kind: u8,
    pub reply: Reply,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct OutboxKey {
    pub index: u64,
    /// Its place among the facts of that command, from 0.
    pub ordinal: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutboxFact {
    pub cell: Cell,
    /// Its place in its stream, from 1.
    pub sequence: u64,
    pub occurred_at: Timestamp,
    /// The trace it belongs to; empty when none.
    pub traceparent: String,
    pub fact: AgentFact,
}

impl OutboxFact {
    /// The fact as recorded in the agents log. Its id derives from its position in the Raft log:
    /// `evt_a<cell>-<index>-<ordinal>`.
    pub fn recorded(&self, key: OutboxKey, recorded_at: Timestamp) -> Recorded<AgentFact> {
        let name = format!("a{}-{}-{}", self.cell, key.index, key.ordinal);
        let meta = Meta {
            event_id: EventId::from_name(&name).expect("numbers and dashes make an id, at most 55 long"),
            cell: self.cell,
            stream: self.fact.stream(),
            sequence: self.sequence,
            occurred_at: self.occurred_at,
            recorded_at,
            correlation_id: self.fact.contact().cloned(),
            causation_id: None,
            traceparent: self.traceparent.clone(),
        };
        Recorded { meta, fact: self.fact.clone() }
    }
}

/// The keys that changed since the set was last taken, so that a store writes only those. A key that is no longer in the state
/// was removed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DirtyKeys {
    pub roster: bool,
    pub agents: BTreeSet<AgentId>,
    /// The agents whose change, here or in the roster, is visible to other clients; a desktop's heartbeat is not.
    pub seen: BTreeSet<AgentId>,
    pub leases: BTreeSet<String>,
    pub answers: BTreeSet<CommandId>,
    pub outbox: BTreeSet<OutboxKey>,
}

impl DirtyKeys {
    pub fn everything(state: &State) -> Self {
        Self {
            roster: true,
            agents: state.agents.keys().cloned().collect(),
            seen: BTreeSet::new(),
            leases: state.leases.keys().cloned().collect(),
            answers: state.answers.keys().cloned().collect(),
            outbox: state.outbox.keys().copied().collect(),
        }
    }

    pub fn add(&mut self, later: Self) {
        let Self { roster, agents, seen, leases, answers, outbox } = later;
        self.roster |= roster;
        unite(&mut self.agents, agents);
        self.seen.extend(seen);
        self.leases.extend(leases);
        self.answers.extend(answers);
        unite(&mut self.outbox, outbox);
    }
}

/// Inserts the smaller set into the larger: an election changes every agent, and an outage posts facts for each.
fn unite<T: Ord>(set: &mut BTreeSet<T>, mut other: BTreeSet<T>) {
    if other.len() > set.len() {
        std::mem::swap(set, &mut other);
    }
    set.extend(other);
}

impl State {
    /// The hash of the whole state. It is equal on all replicas, and for a live and a replayed machine.
    pub fn hash(&self) -> StateHash {
        let mut hasher = StateHasher::new();
        hasher
            .number(self.now.0.into())
            .number(self.last_term.into())
            .number(self.last_index.into())
            .number(self.published.into());
        hasher.number(self.fact_count.into()).number(self.wish_count.into()).canonical_v1(&self.roster);
        hasher.number(self.feature_level.into());
        // Only with an id, so that voters of older releases have the same hash.
        if !self.history_id.is_empty() {
            hasher.canonical_v1(&self.history_id).number(self.index_offset.into());
        }
        let Self { agents, leases, answers, outbox, .. } = self;
        hasher.number(agents.len() as i128);
        for agent in agents.values() {
            hasher.canonical_v1(agent);
        }
        hasher.number(leases.len() as i128);
        for lease in leases {
            hasher.canonical_v1(&lease);
        }
        hasher.number(answers.len() as i128);
        for answer in answers {
            hasher.canonical_v1(&answer);
        }
        hasher.number(outbox.len() as i128);
        for fact in outbox {
            hasher.canonical_v1(&fact);
        }
        hasher.finish()
    }
}
