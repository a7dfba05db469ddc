//! Teams and sites of agents, and the thresholds of the alerts that their supervisors get.

use crate::vocabulary::{Millis, SiteId, TeamId};

/// A group of agents. An agent is in at most one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Team {
    pub team_id: TeamId,
    pub name: String,
}

/// A place where agents work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Site {
    pub site_id: SiteId,
    pub name: String,
}

/// When the floor raises an alert. Zero means not set: a queue falls back to the operator, and the operator to [`Self::DEFAULT`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct AlertThresholds {
    /// A contact has waited this long.
    pub wait_ms: Millis,
    /// Today's service level is below this, in a queue without an SLA term.
    pub service_level_basis_points: u32,
    /// Today's service level is less than this above its target.
    pub service_level_margin_basis_points: u32,
    /// The service level raises no alert before a queue has had this many contacts today.
    pub contact_count_min: u32,
    /// A break has lasted this long, unless its reason has a limit.
    pub break_ms: Millis,
}

impl AlertThresholds {
    /// The thresholds where the configuration sets none.
    pub const DEFAULT: Self = Self {
        wait_ms: Millis(120_000),
        service_level_basis_points: 8_000,
        service_level_margin_basis_points: 200,
        contact_count_min: 10,
        break_ms: Millis(1_800_000),
    };

    /// These thresholds, with those of `fallback` where none is set.
    #[must_use]
    pub fn or(self, fallback: Self) -> Self {
        let span = |own: Millis, other| if own == Millis::ZERO { other } else { own };
        let number = |own: u32, other| if own == 0 { other } else { own };
        Self {
            wait_ms: span(self.wait_ms, fallback.wait_ms),
            service_level_basis_points: number(
                self.service_level_basis_points,
                fallback.service_level_basis_points,
            ),
            service_level_margin_basis_points: number(
                self.service_level_margin_basis_points,
                fallback.service_level_margin_basis_points,
            ),
            contact_count_min: number(self.contact_count_min, fallback.contact_count_min),
            break_ms: span(self.break_ms, fallback.break_ms),
        }
    }
}
