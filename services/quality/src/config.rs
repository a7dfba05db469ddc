//! The settings of quality.

use serde::Deserialize;
use trunkline_runtime_host::cell_host::HostSettings;

use crate::drafts::LlmConfig;
use crate::speech::SpeechConfig;

/// Section `quality`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct QualityConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The cache of a cell's rows, in bytes.
    pub cache_bytes: usize,
    /// A cell's rows are copied to the archive after so many new records, 1 to 1,000,000,000. A process on an empty disk begins with
    /// the copy.
    pub copy_every_count: u64,
    /// The speech-to-text server.
    pub speech: SpeechConfig,
    /// The server of the language model.
    pub llm: LlmConfig,
}

impl Default for QualityConfig {
    fn default() -> Self {
        Self {
            lease_ttl_ms: 5_000,
            cache_bytes: 16 << 20,
            copy_every_count: 20_000,
            speech: Default::default(),
            llm: Default::default(),
        }
    }
}

impl QualityConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        self.host().check()?;
        self.speech.check().map_err(|reason| format!("speech.{reason}"))?;
        self.llm.check().map_err(|reason| format!("llm.{reason}"))
    }

    pub(crate) fn host(&self) -> HostSettings {
        HostSettings::new(self.lease_ttl_ms, self.cache_bytes, self.copy_every_count)
    }
}
