//! The settings of the dialler.

use serde::Deserialize;
use trunkline_runtime_host::cell_host::HostSettings;

/// Section `dialler`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DiallerConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The cache of a cell's leads, in bytes.
    pub cache_bytes: usize,
    /// A cell's rows are copied to the archive after so many new records, 1 to 1,000,000,000. A process on an empty disk begins with
    /// the copy.
    pub copy_every_count: u64,
}

impl Default for DiallerConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: 2_000, cache_bytes: 32 << 20, copy_every_count: 20_000 }
    }
}

impl DiallerConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        self.host().check()
    }

    pub(crate) fn host(&self) -> HostSettings {
        HostSettings::new(self.lease_ttl_ms, self.cache_bytes, self.copy_every_count)
    }
}
