//! The kinds of traffic in a scenario, and the times that are measured of each.

use std::time::Duration;

use crate::caller::CallRecord;
use crate::report::{Percentiles, Summary};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Workload {
    /// Inbound calls.
    Calls,
    Chats,
    Campaign,
}

impl Workload {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Calls => "calls",
            Self::Chats => "chats",
            Self::Campaign => "campaign",
        }
    }

    /// What it counts, in the plural.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::Campaign => "attempts",
            Self::Calls | Self::Chats => self.name(),
        }
    }

    /// The path of one of its keys in the scenario. The output names its figures in the same way.
    pub fn key(self, key: &str) -> String {
        if self == Self::Calls { key.to_owned() } else { format!("{}.{key}", self.name()) }
    }

    pub(crate) const fn timings(self) -> &'static [Timing] {
        match self {
            Self::Calls => &[Timing::Setup, Timing::Ring, Timing::Wait, Timing::Silence],
            Self::Chats => &[Timing::Setup, Timing::Ring, Timing::Wait, Timing::Delivery],
            Self::Campaign => &[Timing::Connect, Timing::Silence],
        }
    }

    /// The services for which its customers wait.
    pub(crate) const fn services(self) -> &'static [&'static str] {
        match self {
            Self::Calls => &["media", "routing", "agent-state"],
            Self::Chats => &["gateway", "channels", "routing", "agent-state"],
            Self::Campaign => &["dialler", "media", "routing", "agent-state"],
        }
    }
}

/// A measured duration. [`Summary`] defines each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Timing {
    Setup,
    Ring,
    Wait,
    Silence,
    Delivery,
    Connect,
}

impl Timing {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Setup => "setup",
            Self::Ring => "ring",
            Self::Wait => "wait",
            Self::Silence => "silence",
            Self::Delivery => "delivery",
            Self::Connect => "connect",
        }
    }

    pub(crate) fn of(self, record: &CallRecord) -> Option<Duration> {
        match self {
            Self::Setup => record.setup,
            Self::Ring => record.ring,
            Self::Wait => record.wait,
            Self::Silence => Some(record.quality?.silence),
            Self::Delivery => record.delivery,
            Self::Connect => record.connect,
        }
    }

    /// The part of a contact in which this time passed, from the contact's start.
    pub(crate) fn phase(self, record: &CallRecord) -> [Duration; 2] {
        let [setup, ring, wait, connect] =
            [record.setup, record.ring, record.wait, record.connect].map(Option::unwrap_or_default);
        match self {
            Self::Setup => [Duration::ZERO, setup],
            Self::Ring => [setup, setup + ring],
            Self::Wait => [Duration::ZERO, wait],
            Self::Silence | Self::Delivery => [wait, record.length],
            Self::Connect => [wait.saturating_sub(connect), wait],
        }
    }

    pub(crate) const fn percentiles(self, summary: &Summary) -> Option<Percentiles> {
        match self {
            Self::Setup => summary.setup_ms,
            Self::Ring => summary.ring_ms,
            Self::Wait => summary.wait_ms,
            Self::Silence => summary.silence_ms,
            Self::Delivery => summary.delivery_ms,
            Self::Connect => summary.connect_ms,
        }
    }
}
