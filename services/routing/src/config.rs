//! The settings of routing.

use serde::Deserialize;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::config::within;

/// The default time to live of a lease. A standby takes over within 3 s of the owner's last renewal: 2 s for the lease, and 1 s
/// to acquire it, fence the log and read the rest.
const LEASE_TTL_DEFAULT: Millis = Millis(2_000);

/// Section `routing`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RoutingConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000. Above 2,000 a standby takes
    /// longer than 3 s.
    pub lease_ttl_ms: i64,
}

impl Default for RoutingConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: LEASE_TTL_DEFAULT.0 }
    }
}

impl RoutingConfig {
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)
    }

    pub(crate) fn lease_ttl(&self) -> Millis {
        Millis(self.lease_ttl_ms)
    }
}
