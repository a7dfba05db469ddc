//! A company's share of common resources: agents, and room to wait.

/// The default limit of waiting contacts in a cell. Each takes about 2 kB of its owner's memory.
pub const CELL_WAITING_COUNT_MAX: u32 = 20_000;

/// A company's share. Zero means no guarantee, quota or limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Share {
    /// While fewer agents than this serve the company, its contacts come before other companies'.
    pub guaranteed_agent_count: u32,
    /// While at least this many agents serve the company, its contacts come after other companies'.
    pub quota_agent_count: u32,
    /// The most agents that serve the company at once; further contacts wait even if agents are free.
    pub agent_count_max: u32,
    /// The most contacts that may wait in all its queues together.
    pub waiting_count_max: u32,
}

/// The rank of a company's contacts against other companies' that compete for an agent. Earlier variants are served first.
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
    #[default]
    Queue,
    /// Its company, in all its queues together.
    Company,
    /// The cell's limit; the company already has an equal share of it.
    Cell,
}
