//! The settings of workforce.

use serde::Deserialize;
use trunkline_runtime::config::within;

/// Section `workforce`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WorkforceConfig {
    /// How long the owner's lease lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
}

impl Default for WorkforceConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: 5_000 }
    }
}

impl WorkforceConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)
    }
}
