//! The settings of the dialler.

use serde::Deserialize;
use trunkline_runtime::config::within;

/// Section `dialler`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DiallerConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The cache of a cell's leads, in bytes.
    pub cache_bytes: usize,
}

impl Default for DiallerConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: 2_000, cache_bytes: 32 << 20 }
    }
}

impl DiallerConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)?;
        within("cache_bytes", self.cache_bytes, 1 << 20..=1 << 31)
    }
}
