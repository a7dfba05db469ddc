//! Volumes by interval that come from a file: another system's history, or a client's own forecast.

use crate::vocabulary::{CompanyId, ImportId, QueueId};

/// One imported file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntervalImport {
    pub import_id: ImportId,
    pub company_id: CompanyId,
    pub kind: IntervalImportKind,
    pub file_name: String,
    pub queue_ids: Vec<QueueId>,
    /// In the operator's time zone, as `2026-12-24`.
    pub first_date: String,
    pub last_date: String,
    pub contact_count: u64,
    /// The person or key that imported it.
    pub author: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum IntervalImportKind {
    /// Contacts that came. Forecasts learn from them.
    History,
    /// Contacts that the client expects. They are shown and scored beside the forecast.
    ClientForecast,
}

impl IntervalImportKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::History => "history",
            Self::ClientForecast => "client_forecast",
        }
    }
}

/// One day of one queue, by the operator's clock. The hour that comes twice is added up.
///
/// A file's first and last day have only the quarter-hours within the file, so that files which are cut in another time zone
/// fit together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedDay {
    pub queue_id: QueueId,
    /// As `2026-12-24`.
    pub date: String,
    /// Whether the lists have one entry for the whole day, in place of quarter-hours.
    pub daily: bool,
    /// The quarter-hour of the first entry, from 0 for midnight.
    pub first_quarter_number: u32,
    pub contact_hundredths: Vec<u32>,
    /// The average of each entry; zero where it is not known.
    pub handle_ms: Vec<i64>,
}
