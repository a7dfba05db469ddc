//! The store on disk. It is disposable: it is rebuilt from the logs when it is lost, damaged or of another version
//! (`rebuild.rs`).
//!
//! A checkpoint writes everything that changed, and how far each log was read, in one transaction. The store therefore always
//! holds the fold of exactly the records that its watermarks name. Finished contacts are evicted from memory and stored in
//! [`columns`]; ADR 0015 explains the choice of redb, with measurements.

mod audio_quality;
mod chunks;
pub mod columns;
mod day_totals;
mod names;
mod numbers;
mod pages;
mod read;
mod reported;
mod retention;
mod stays;
mod summary;
mod tables;
#[cfg(test)]
pub(crate) mod tests;
mod write;

use std::path::Path;
use std::sync::Arc;

use trunkline_runtime_host::database::{DatabaseFile, RowError};

pub use self::audio_quality::{AudioQuarters, AudioRow};
pub use self::chunks::day_of;
use self::day_totals::DayCache;
use self::names::Names;
use self::numbers::NumberCache;
pub use self::pages::{ContactFilter, Page};
pub use self::read::StoreSnapshot;
pub use self::retention::RetentionDays;
pub use self::tables::ReportSchema;
pub use self::write::{Applied, Checkpoint, Recalled};
use crate::book::ReportState;

pub type DatabaseError = trunkline_runtime_host::database::DatabaseError<ReportSchema>;

/// The error of an attempt: `.map_err(failed("read"))`.
pub(crate) fn failed<E: Into<redb::Error>>(action: &'static str) -> impl FnOnce(E) -> DatabaseError {
    move |source| DatabaseError::database(action, source)
}

pub(crate) fn bad_row(what: impl ToString) -> impl FnOnce(RowError) -> DatabaseError {
    move |source| DatabaseError::Row { what: what.to_string(), source }
}

/// The store, shared by its writer and its readers. All methods block.
#[derive(Clone)]
pub struct Store {
    pub file: DatabaseFile<ReportSchema>,
    names: Arc<Names>,
    numbers: Arc<NumberCache>,
    days: DayCache,
}

impl Store {
    /// Opens the store at `path`, or an empty one in place of a damaged one, and loads the book.
    pub fn open_or_quarantine(path: &Path) -> Result<(Self, ReportState), DatabaseError> {
        DatabaseFile::<ReportSchema>::open_or_quarantine(path, Self::open)
    }

    /// Opens the store at `path` and loads the book.
    pub fn open(path: &Path) -> Result<(Self, ReportState), DatabaseError> {
        let file = DatabaseFile::<ReportSchema>::open(path)?;
        let names = Arc::new(Names::read(&*file.db()?)?);
        let store = Self { file, names, numbers: Arc::default(), days: DayCache::default() };
        let book = store.load()?;
        Ok((store, book))
    }

    /// Sets the store aside, because it may have figures that the logs have lost, and opens an empty one.
    pub fn begin_anew(self) -> Result<(Self, ReportState), DatabaseError> {
        let path = self.file.path().to_owned();
        drop(self);
        trunkline_runtime_host::database::quarantine(&path)
            .map_err(|error| DatabaseError::file(&path, error))?;
        Self::open(&path)
    }
}
