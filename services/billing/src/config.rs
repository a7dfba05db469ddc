//! The settings of billing.

use std::path::PathBuf;

use serde::Deserialize;
use trunkline_invoices::pdf;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::config::within;
use trunkline_runtime_host::lease::TTL_DEFAULT;

/// The configuration.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BillingConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// OpenType font files for PDF invoices with scripts other than Latin, Greek and Cyrillic, in the order in which they are tried.
    pub invoice_fonts: Vec<PathBuf>,
}

impl Default for BillingConfig {
    fn default() -> Self {
        Self { lease_ttl_ms: TTL_DEFAULT.0, invoice_fonts: Vec::new() }
    }
}

impl BillingConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// A sentence that begins with the name of the invalid setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)?;
        self.read_fonts().map(drop)
    }

    /// The contents of `invoice_fonts`, or why one of them is no font.
    pub(crate) fn read_fonts(&self) -> Result<Vec<Vec<u8>>, String> {
        let read = |path: &PathBuf| {
            let refused = |why: &str| format!("invoice_fonts: could not read {}: {why}", path.display());
            let font = std::fs::read(path).map_err(|error| refused(&error.to_string()))?;
            pdf::missing_character("", &[&font]).map_err(|_| refused("it is not an OpenType font"))?;
            Ok(font)
        };
        self.invoice_fonts.iter().map(read).collect()
    }

    pub(crate) fn lease_ttl(&self) -> Millis {
        Millis(self.lease_ttl_ms)
    }
}
