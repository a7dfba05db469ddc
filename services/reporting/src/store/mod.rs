//! The store on disk. It is disposable: it is built anew from the logs when it is lost, damaged or of another version
//! (`rebuild.rs`).
//!
//! A checkpoint writes everything that changed, and how far each log was read, in one transaction. The store therefore always
//! holds the fold of exactly the records that its watermarks name. Contacts that are over leave memory and are kept in
//! [`columns`]; ADR 0015 says why in redb, and what was measured.

mod audio_quality;
mod chunks;
pub mod columns;
mod names;
mod pages;
mod read;
mod retention;
mod stays;
mod tables;
#[cfg(test)]
mod tests;
mod write;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::RwLock;
use redb::{Database, Durability};
use tokio::sync::Notify;
use trunkline_runtime::{error_chain, stores};

pub use self::audio_quality::AudioQuarters;
pub use self::chunks::day_of;
use self::names::Names;
pub use self::pages::ContactFilter;
pub use self::read::StoreSnapshot;
pub use self::retention::RetentionDays;
pub use self::write::{Applied, Checkpoint, Recalled};
use crate::book::ReportState;
use crate::rows::{RowError, VERSION, VERSION_READ_MIN};

/// What may be held of the store in memory, in bytes.
const CACHE_BYTES: usize = 6 << 20;

/// Why the store cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The database refused.
    #[error("could not {action} the report store")]
    Database {
        /// What was attempted.
        action: &'static str,
        /// What it said.
        #[source]
        source: Box<redb::Error>,
    },
    /// A row cannot be read.
    #[error("could not read {what} in the report store")]
    Row {
        /// Whose.
        what: String,
        /// Why.
        #[source]
        source: RowError,
    },
    /// It was written by another version of this program.
    #[error("the report store is of another version")]
    Version,
    /// It failed before and could not be opened since.
    #[error("the report store is closed after a failure")]
    Closed,
    /// It panicked; that is one more way to refuse.
    #[error("could not use the report store: it panicked")]
    Panicked,
    /// Its directory could not be made, or a damaged file not be put aside.
    #[error("could not prepare {}", path.display())]
    File {
        /// Which.
        path: PathBuf,
        /// What the system said.
        #[source]
        source: std::io::Error,
    },
}

impl StoreError {
    /// Whether the store does not hold what was written.
    pub fn damage(&self) -> bool {
        match self {
            Self::Row { .. } => true,
            Self::Database { source, .. } => matches!(**source, redb::Error::Corrupted(_)),
            Self::Version | Self::Closed | Self::Panicked | Self::File { .. } => false,
        }
    }
}

/// Tells that a store has to be built anew, although it can still be read at least in part.
#[derive(Clone, Default)]
pub struct Flaw(Arc<Notify>);

impl Flaw {
    /// Tells it.
    pub fn tell(&self) {
        self.0.notify_one();
    }

    /// Resolves when it was told. Cancel-safe.
    pub async fn told(&self) {
        self.0.notified().await;
    }
}

/// The error of an attempt: `.map_err(failed("read"))`.
pub(crate) fn failed<E: Into<redb::Error>>(action: &'static str) -> impl FnOnce(E) -> StoreError {
    move |source| StoreError::Database { action, source: Box::new(source.into()) }
}

pub(crate) fn bad_row(what: impl ToString) -> impl FnOnce(RowError) -> StoreError {
    move |source| StoreError::Row { what: what.to_string(), source }
}

/// The store, shared by the one that writes it and all that read it.
#[derive(Clone)]
pub struct Store {
    path: Arc<Path>,
    /// Absent after a failure: the database does not go on after one, it is opened again.
    db: Arc<RwLock<Option<Arc<Database>>>>,
    names: Arc<Names>,
    flaw: Flaw,
    outdated: bool,
}

impl Store {
    /// Opens the store at `path` with what is in memory of it. One that cannot be opened or read is put aside as
    /// `<path>.quarantined-<n>`, and an empty one is begun: the logs still have everything. Blocks.
    ///
    /// # Errors
    /// When even an empty store cannot be made.
    pub fn open_or_quarantine(path: &Path) -> Result<(Self, ReportState), StoreError> {
        // A damaged file may make the database panic; for us that is one more way not to open.
        match std::panic::catch_unwind(|| Self::open(path)) {
            Ok(Ok(opened)) => return Ok(opened),
            Ok(Err(error)) => {
                let reason = error_chain(&error);
                tracing::warn!(path = %path.display(), reason, "report store put aside, rebuilding from the logs");
            }
            Err(_) => {
                tracing::warn!(path = %path.display(), reason = "panic", "report store put aside, rebuilding from the logs");
            }
        }
        quarantine(path)?;
        Self::open(path)
    }

    /// Opens the store at `path`. Blocks.
    ///
    /// # Errors
    /// When it cannot be opened or read.
    pub fn open(path: &Path) -> Result<(Self, ReportState), StoreError> {
        let db = open(path)?;
        let flaw = Flaw::default();
        let outdated = tables::make(&db)? < VERSION;
        if outdated {
            flaw.tell();
        }
        let names = Arc::new(Names::read(&db)?);
        let store =
            Self { path: path.into(), db: Arc::new(RwLock::new(Some(Arc::new(db)))), names, flaw, outdated };
        let book = store.load()?;
        Ok((store, book))
    }

    /// Forgets everything. Blocks.
    ///
    /// # Errors
    /// When the file cannot be put aside or made.
    pub fn begin_anew(self) -> Result<(Self, ReportState), StoreError> {
        let path = self.path.clone();
        drop(self);
        let refused = |source| StoreError::File { path: path.to_path_buf(), source };
        std::fs::remove_file(&path).map_err(refused)?;
        Self::open(&path)
    }

    /// Copies its file as of the last checkpoint. Blocks; no checkpoint is written meanwhile.
    ///
    /// # Errors
    /// When the store is closed, or the disk refuses.
    pub fn copy_to(&self, path: &Path) -> Result<(), StoreError> {
        let held = self.db()?.begin_write().map_err(failed("hold"))?;
        let refused = |source| StoreError::File { path: path.to_owned(), source };
        std::fs::copy(&self.path, path).map_err(refused)?;
        held.abort().map_err(failed("let go of"))
    }

    /// Whether an earlier version made it. Such a store lacks segments and results, so its figures are approximate.
    pub fn outdated(&self) -> bool {
        self.outdated
    }

    /// Whether it has to be built anew.
    pub fn flaw(&self) -> Flaw {
        self.flaw.clone()
    }

    /// Closes the file as soon as nothing reads it any more. Later questions are refused.
    pub fn close(&self) {
        *self.db.write() = None;
    }

    fn db(&self) -> Result<Arc<Database>, StoreError> {
        self.db.read().clone().ok_or(StoreError::Closed)
    }

    /// Opens the database again after a failure. It holds the last checkpoint that was written whole. Blocks.
    ///
    /// # Errors
    /// When it cannot be opened.
    pub fn reopen(&self) -> Result<(), StoreError> {
        let mut db = self.db.write();
        *db = None;
        *db = Some(Arc::new(open(&self.path)?));
        Ok(())
    }
}

fn open(path: &Path) -> Result<Database, StoreError> {
    open_database(path, CACHE_BYTES)
}

/// Opens or makes a database whose cache has so many bytes. Blocks.
///
/// # Errors
/// When its directory cannot be made, or the database refuses.
pub(crate) fn open_database(path: &Path, cache_bytes: usize) -> Result<Database, StoreError> {
    stores::open(path, cache_bytes).map_err(failed("open"))
}

/// Puts a file aside as `<path>.quarantined-<n>`.
pub(crate) fn quarantine(path: &Path) -> Result<(), StoreError> {
    stores::quarantine(path).map_err(|source| StoreError::File { path: path.to_owned(), source })
}
