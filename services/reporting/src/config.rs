//! The settings of reporting.

use std::time::Duration;

use serde::Deserialize;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::config::within;

use crate::exports::ExportsConfig;

/// The configuration.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ReportingConfig {
    /// How often what was folded is stored, in milliseconds: 50 to 60,000. It is multiplied by the number of cells, up to 8. After a
    /// crash at most this much is folded again from the logs.
    pub checkpoint_every_ms: u64,
    /// The cells that this process follows. When empty, it gets its share of all cells.
    pub cells: Vec<u32>,
    /// The report store is copied to the archive after so many new records, 1 to 1,000,000,000. A process on an empty disk begins with
    /// the copy.
    pub copy_every_count: u64,
    /// Reports as files.
    pub exports: ExportsConfig,
}

impl Default for ReportingConfig {
    fn default() -> Self {
        Self {
            checkpoint_every_ms: 500,
            cells: Vec::new(),
            copy_every_count: 100_000,
            exports: ExportsConfig::default(),
        }
    }
}

impl ReportingConfig {
    /// Whether this process may follow a cell.
    pub(crate) fn serves(&self, cell: Cell) -> bool {
        self.cells.is_empty() || self.cells.contains(&cell.0)
    }

    pub(crate) fn checkpoint_every(&self) -> Duration {
        Duration::from_millis(self.checkpoint_every_ms)
    }

    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// A sentence that begins with the name of the invalid setting.
    pub fn check(&self) -> Result<(), String> {
        within("checkpoint_every_ms", self.checkpoint_every_ms, 50..=60_000)?;
        within("copy_every_count", self.copy_every_count, 1..=1_000_000_000)?;
        self.exports.check().map_err(|message| format!("exports.{message}"))
    }
}
