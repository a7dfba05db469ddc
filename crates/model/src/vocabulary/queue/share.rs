//! A company's share of common resources: agents, and room to wait.

/// How many may wait in a cell when the operator does not say. Each takes about 2 kB of its owner's memory.
pub const CELL_WAITING_COUNT_MAX: u32 = 20_000;

/// A company's part. Zero is no guarantee, no quota, no bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Share {
    /// While fewer agents serve it, its contacts come before those of others.
    pub guaranteed_agent_count: u32,
    /// While so many are, or more, they come after those of others.
    pub quota_agent_count: u32,
    /// More never are: its contacts wait though agents are free.
    pub agent_count_max: u32,
    /// More never wait, in all its queues together.
    pub waiting_count_max: u32,
}

/// How the contacts of a company stand towards those of others that could have the same agent. The first comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Claim {
    /// Fewer agents serve it than it is guaranteed.
    BelowGuarantee,
    /// It has its guarantee, and has not reached its quota; or there is neither.
    #[default]
    InOrder,
    /// At least its quota of agents serves it.
    AboveQuota,
}

/// The capacity limit that caused a contact to be turned away.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum CapacityLimit {
    /// Its queue.
    #[default]
    Queue,
    /// Its company, in all its queues together.
    Company,
    /// Its cell, of which its company has an even part already.
    Cell,
}
