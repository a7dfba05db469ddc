//! Names a record: its log, its partition, its position, and the epoch of its owner.

use std::fmt;

/// The logs. Each lane of a log has one writer (see `docs/develop/architecture.md`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LogName {
    /// Written by directory.
    Directory,
    /// Written by media and channels, each in its own lanes.
    Contacts,
    /// Written by routing.
    Routing,
    /// Written by agent-state's leader.
    Agents,
    /// Written by billing.
    Billing,
    /// Written by reporting.
    Reports,
    /// Written by directory.
    Audit,
    /// Written by channels.
    Threads,
    /// Written by dialler.
    Campaigns,
    /// Written by quality.
    Quality,
    /// Written by workforce.
    Workforce,
}

impl LogName {
    /// Every log, in the order of the flow. The embedded log stores the place in this list, so a new log comes last.
    pub const ALL: [LogName; 11] = [
        LogName::Directory,
        LogName::Contacts,
        LogName::Routing,
        LogName::Agents,
        LogName::Billing,
        LogName::Reports,
        LogName::Audit,
        LogName::Threads,
        LogName::Campaigns,
        LogName::Quality,
        LogName::Workforce,
    ];

    /// The name used in directories, topics and on the command line.
    pub const fn as_str(self) -> &'static str {
        match self {
            LogName::Directory => "directory",
            LogName::Contacts => "contacts",
            LogName::Routing => "routing",
            LogName::Agents => "agents",
            LogName::Billing => "billing",
            LogName::Reports => "reports",
            LogName::Audit => "audit",
            LogName::Threads => "threads",
            LogName::Campaigns => "campaigns",
            LogName::Quality => "quality",
            LogName::Workforce => "workforce",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|log| log.as_str() == text)
    }
}

impl fmt::Display for LogName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The unit of sharding: a set of companies and the agents who serve them. It is the partition number in every log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Cell(pub u32);

impl fmt::Display for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// An owner's fencing token: the Raft index of its lease grant; for the agents log, that of an entry that the leader has just
/// committed. Higher is newer; a write with a lower one has no effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Epoch(pub u64);

impl fmt::Display for Epoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// A record's index in its partition. Only the event log assigns positions and knows which comes next.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position(pub u64);

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// A record of another log that a decision consumed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct InputPosition {
    pub log: LogName,
    pub cell: Cell,
    /// The last record consumed.
    pub position: Position,
}
