//! The settings of quality.

use serde::Deserialize;
use trunkline_runtime::config::within;

use crate::speech::SpeechConfig;

/// Section `quality`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct QualityConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The cache of a cell's rows, in bytes.
    pub cache_bytes: usize,
    /// The speech-to-text server.
    pub speech: SpeechConfig,
}

impl Default for QualityConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: 5_000, cache_bytes: 16 << 20, speech: Default::default() }
    }
}

impl QualityConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)?;
        within("cache_bytes", self.cache_bytes, 1 << 20..=1 << 31)?;
        self.speech.check().map_err(|reason| format!("speech.{reason}"))?;
        Ok(())
    }
}
