//! The wanted agent: routing offers a contact to this agent before all others, for a limited time.

use std::fmt;
use std::num::NonZeroU64;

use sha2::{Digest, Sha256};

use crate::vocabulary::{AgentId, CompanyId, Millis, PhoneNumber, Timestamp};

/// How long last-agent routing remembers a caller's agent, at most.
pub const REMEMBERED_MAX: Millis = Millis(90 * 86_400_000);

/// How long a contact waits for one agent alone, at most.
pub const WANTED_MS_MAX: Millis = Millis(3_600_000);

/// Last-agent routing: a contact goes to the agent that its caller last talked to, if that agent is available. Part of a queue's
/// plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LastAgent {
    /// How long ago they talked, at most.
    pub within_ms: Millis,
    /// How long the contact waits for that agent alone.
    pub for_ms: Millis,
    /// Whether it waits while the agent has another contact.
    pub wait_if_busy: bool,
}

/// The agent that a contact belongs to: its caller was promised this agent, or the agent had it before.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Owner {
    pub agent_id: AgentId,
    /// From then on any agent with the skills may get it.
    pub until: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WantedAgent {
    pub agent_id: AgentId,
    pub because: WantedBecause,
    /// From then on any agent with the skills may get it.
    pub until: Timestamp,
    /// Whether it waits while the agent has another contact.
    pub wait_if_busy: bool,
}

impl WantedAgent {
    /// Whether the contact is the agent's next, ahead of any other waiting contact.
    pub fn comes_next(&self) -> bool {
        !matches!(self.because, WantedBecause::LastAgent | WantedBecause::Owner)
    }

    /// Whether the agent gets the contact regardless of required skills.
    pub fn whatever_it_needs(&self) -> bool {
        matches!(
            self.because,
            WantedBecause::Pushed
                | WantedBecause::Promised
                | WantedBecause::Consulted
                | WantedBecause::Transferred
                | WantedBecause::CaseOwner
        )
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WantedBecause {
    /// Its caller talked to this agent last.
    LastAgent,
    /// The contact was assigned to this agent as its owner.
    Owner,
    Pushed,
    /// This agent took it out of turn.
    Pulled,
    /// The contact arrived with this agent as its owner: it waits even while the agent is away, and after the agent missed it.
    Promised,
    /// The agent that has the contact wants to consult this one. The contact's caller does not wait in the queue.
    Consulted,
    /// An agent transferred the contact to this one. It waits while this agent is busy, but not for one that is away or missed it.
    Transferred,
    /// This agent owns the case that has returned. It waits as after a transfer.
    CaseOwner,
}

impl WantedBecause {
    /// Every cause, in declaration order.
    pub const ALL: [WantedBecause; 8] = [
        Self::LastAgent,
        Self::Owner,
        Self::Pushed,
        Self::Pulled,
        Self::Promised,
        Self::Consulted,
        Self::Transferred,
        Self::CaseOwner,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::LastAgent => "last_agent",
            Self::Owner => "owner",
            Self::Pushed => "pushed",
            Self::Pulled => "pulled",
            Self::Promised => "promised",
            Self::Consulted => "consulted",
            Self::Transferred => "transferred",
            Self::CaseOwner => "case_owner",
        }
    }
}

/// Identifies repeat callers of one company without their number. Digests of different companies cannot be matched.
///
/// Personal data all the same: there are so few telephone numbers that the digest can be reversed by trying them all. So it is
/// written only where it is needed, and `Debug` does not print it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct CallerDigest(NonZeroU64);

impl CallerDigest {
    /// The first eight bytes of the SHA-256 of company and caller. A sealed callback number carries its keyed digest, which is
    /// returned instead.
    pub fn of(company_id: &CompanyId, caller: &PhoneNumber) -> Self {
        let carried = caller.reveal().rsplit_once(crate::vocabulary::DIGEST_SEPARATOR);
        if let Some(digest) = carried.and_then(|(_, hex)| Self::new(u64::from_str_radix(hex, 16).ok()?)) {
            return digest;
        }
        let mut hasher = Sha256::new();
        hasher.update(company_id.as_str());
        hasher.update(caller.reveal());
        let start = hasher.finalize().iter().take(8).fold(0, |sum, byte| sum << 8 | u64::from(*byte));
        Self(NonZeroU64::new(start).unwrap_or(NonZeroU64::MIN))
    }

    /// Restores a stored digest; `None` for zero.
    pub fn new(number: u64) -> Option<Self> {
        NonZeroU64::new(number).map(Self)
    }

    /// The number, for storage only.
    pub fn reveal(self) -> u64 {
        self.0.get()
    }
}

impl fmt::Debug for CallerDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("#…")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_tells_callers_apart_and_says_nothing_of_them() {
        let company = |name| CompanyId::from_name(name).unwrap();
        let number = |text| PhoneNumber::parse(text).unwrap();
        let digest = CallerDigest::of(&company("aurora"), &number("+49 30 123456"));
        assert_eq!(digest, CallerDigest::of(&company("aurora"), &number("+4930123456")));
        assert_ne!(digest, CallerDigest::of(&company("aurora"), &number("+4930123457")));
        assert_ne!(digest, CallerDigest::of(&company("borealis"), &number("+4930123456")));
        assert_eq!((CallerDigest::new(digest.reveal()), CallerDigest::new(0)), (Some(digest), None));
        assert_eq!(format!("{digest:?}"), "#…");
    }
}
