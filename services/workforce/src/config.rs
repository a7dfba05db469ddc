//! The settings of workforce.

use serde::Deserialize;
use trunkline_runtime_host::cell_host::HostSettings;

const CACHE_BYTES: usize = 16 << 20;

/// Section `workforce`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WorkforceConfig {
    /// How long the owner's lease lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The rosters are copied to the archive after so many new records, 1 to 1,000,000,000. A process on an empty disk begins with
    /// the copy.
    pub copy_every_count: u64,
}

impl Default for WorkforceConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: 5_000, copy_every_count: 200 }
    }
}

impl WorkforceConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        self.host().check()
    }

    pub(crate) fn host(&self) -> HostSettings {
        HostSettings::new(self.lease_ttl_ms, CACHE_BYTES, self.copy_every_count)
    }
}
