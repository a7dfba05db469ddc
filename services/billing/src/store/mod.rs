//! The ledger on disk: everything that billing knows of the past, in one file. It is disposable: it is built anew from the logs when it
//! is lost, damaged, or of another version or cluster.
//!
//! The store keeps **facts**, by company and time, and an answer folds those that it needs: a month of a company is a small
//! [`Ledger`](trunkline_billing_rules::Ledger) for as long as the answer takes. So the rules see the same ledger as in a test, and
//! memory does not grow with history (docs/adr/0021-ledger-on-disk.md).
//!
//! Every change is a transaction that also says how far the logs were read. It can be read at once, and is durable with the next
//! [`Store::sync`]; a process that was killed goes on from there.

mod documents;
mod enter;
mod open_work;
mod read;
mod rows;
mod settled;
mod tables;
#[cfg(test)]
mod tests;
mod waiting;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;
use redb::{Database, Durability, ReadTransaction, ReadableDatabase, WriteTransaction};
use tokio::sync::Notify;
use trunkline_runtime::{error_chain, stores};

pub(crate) use self::documents::CompanyDocuments;
pub(crate) use self::enter::ReadPosition;
pub(crate) use self::open_work::OpenWork;
pub(crate) use self::read::ItemStatus;
use self::rows::RowError;
pub(crate) use self::settled::Settling;
pub(crate) use self::waiting::{Place, Waiting};

/// The version of every row. A store of another version is built anew.
///
/// Version 2: the lines of settled months have their details.
pub(crate) const VERSION: u8 = 2;
/// The oldest version whose rows can still be read, so that a store of it answers until the new one is there.
const VERSION_READ_MIN: u8 = 1;
/// What may be held of the store in memory, in bytes.
const CACHE_BYTES: usize = 6 << 20;

/// Why the store cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The database refused.
    #[error("could not {action} the ledger's store")]
    Database {
        /// What was attempted.
        action: &'static str,
        /// What it said.
        #[source]
        source: Box<redb::Error>,
    },
    /// A row cannot be read.
    #[error("could not read {what} in the ledger's store")]
    Row {
        /// Whose.
        what: String,
        /// Why.
        #[source]
        source: RowError,
    },
    /// It was written by another version of this program.
    #[error("the ledger's store is of another version")]
    Version,
    /// It failed before and could not be opened since.
    #[error("the ledger's store is closed after a failure")]
    Closed,
    /// It was opened again or built anew: what is known of it may be more than it has.
    #[error("the ledger's store was replaced")]
    Replaced,
    /// It panicked; that is one more way to refuse.
    #[error("could not use the ledger's store: it panicked")]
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
            Self::Row { .. } | Self::Panicked => true,
            Self::Database { source, .. } => matches!(**source, redb::Error::Corrupted(_)),
            Self::Version | Self::Closed | Self::Replaced | Self::File { .. } => false,
        }
    }

    fn locked(&self) -> bool {
        matches!(self, Self::Database { source, .. } if matches!(**source, redb::Error::DatabaseAlreadyOpen))
    }
}

/// The error of an attempt: `.map_err(failed("read"))`.
fn failed<E: Into<redb::Error>>(action: &'static str) -> impl FnOnce(E) -> StoreError {
    move |source| StoreError::Database { action, source: Box::new(source.into()) }
}

fn bad_row(what: impl ToString) -> impl FnOnce(RowError) -> StoreError {
    move |source| StoreError::Row { what: what.to_string(), source }
}

/// The store, shared by those who write it and all that read it. Its methods block; [`Store::run`] calls them from a task.
#[derive(Clone)]
pub(crate) struct Store {
    path: Arc<Path>,
    opened: Arc<RwLock<OpenDatabase>>,
    /// Set for those who build on what the store has: another edition may have less.
    edition: Option<u64>,
    flaw: Arc<Notify>,
}

struct OpenDatabase {
    /// Absent after a failure: the database does not go on after one, it is opened again.
    db: Option<Arc<Database>>,
    /// How often it was opened.
    edition: u64,
    /// Whether something was written that is not durable yet.
    changed: AtomicBool,
}

impl Store {
    /// Opens the store at `path`. One that cannot be opened or read is put aside as `<path>.quarantined-<n>`, and an empty one is begun:
    /// the logs still have everything.
    ///
    /// # Errors
    /// When even an empty store cannot be made.
    pub fn open_or_quarantine(path: &Path) -> Result<Self, StoreError> {
        // A damaged file may make the database panic; for us that is one more way not to open.
        let reason = match std::panic::catch_unwind(|| Self::open(path)) {
            Ok(Ok(opened)) => return Ok(opened),
            // Another process works with it: it is not damaged.
            Ok(Err(error)) if error.locked() => return Err(error),
            Ok(Err(error)) => error_chain(&error),
            Err(_) => "panic".to_owned(),
        };
        tracing::warn!(path = %path.display(), reason, "ledger's store put aside, rebuilding from the logs");
        quarantine(path)?;
        Self::open(path)
    }

    /// Opens the store at `path`.
    ///
    /// # Errors
    /// When it cannot be opened, or is of another version.
    pub fn open(path: &Path) -> Result<Self, StoreError> {
        let db = open_database(path)?;
        let version = tables::make(&db)?;
        let opened = OpenDatabase { db: Some(Arc::new(db)), edition: 0, changed: AtomicBool::new(false) };
        let store = Self {
            path: path.into(),
            opened: Arc::new(RwLock::new(opened)),
            edition: None,
            flaw: Arc::default(),
        };
        // Reads a row of each kind of which there is only one: a damaged file is found now and not in the middle of the work.
        store.totals()?;
        if version < VERSION {
            store.flaw_found();
        }
        Ok(store)
    }

    /// Puts the file aside as a damaged one, and begins with an empty one.
    ///
    /// # Errors
    /// When the file cannot be put aside or made.
    pub fn begin_anew(&self) -> Result<(), StoreError> {
        self.replace(quarantine)
    }

    /// Puts the store at `beside` into the place of this one.
    ///
    /// # Errors
    /// When the file cannot be moved or opened.
    pub fn take_over(&self, beside: &Path) -> Result<(), StoreError> {
        let refused = |source| StoreError::File { path: beside.to_owned(), source };
        self.replace(|path| std::fs::rename(beside, path).map_err(refused))
    }

    /// Opens the database again after a failure. It holds what the last [`Store::sync`] made durable. Sessions that were begun before are
    /// over; one of them that comes late changes nothing.
    ///
    /// # Errors
    /// When it cannot be opened.
    pub fn reopen(&self) -> Result<(), StoreError> {
        let edition = self.opened.read().edition;
        if self.edition.is_some_and(|it| it != edition) {
            return Ok(());
        }
        self.replace(|_| Ok(()))
    }

    fn replace(&self, change: impl FnOnce(&Path) -> Result<(), StoreError>) -> Result<(), StoreError> {
        let mut opened = self.opened.write();
        // An answer that still reads the old file delays the new one; `open_database` waits for it.
        opened.db = None;
        opened.edition += 1;
        change(&self.path)?;
        let db = open_database(&self.path)?;
        tables::make(&db)?;
        opened.db = Some(Arc::new(db));
        Ok(())
    }

    /// The store for as long as it keeps everything that was written: later, [`StoreError::Replaced`].
    pub fn session(&self) -> Self {
        let edition = self.opened.read().edition;
        Self { edition: Some(edition), ..self.clone() }
    }

    /// Closes the file as soon as nothing reads it any more. Later questions are refused.
    pub fn close(&self) {
        self.opened.write().db = None;
    }

    /// Where the file is.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Tells that the store has to be built anew, although it can still be read at least in part.
    pub fn flaw_found(&self) {
        self.flaw.notify_one();
    }

    /// Resolves when that was told. Cancel-safe.
    pub async fn flawed(&self) {
        self.flaw.notified().await;
    }

    /// Makes everything durable that was written so far. No transaction is open behind it: a copy of the file can be taken here.
    ///
    /// # Errors
    /// When the disk refuses.
    pub fn sync(&self) -> Result<(), StoreError> {
        // A store that is closed after a failure is not in order, although nothing waits to be written.
        drop(self.db()?);
        if !self.opened.read().changed.swap(false, Ordering::AcqRel) {
            return Ok(());
        }
        let mut write = self.db()?.begin_write().map_err(failed("write"))?;
        write.set_durability(Durability::Immediate).map_err(failed("write"))?;
        // Else a process that was killed reads the whole file at its next start.
        write.set_quick_repair(true);
        write.commit().map_err(failed("write"))
    }

    /// Copies the file. Nothing is written meanwhile.
    ///
    /// # Errors
    /// When the disk refuses.
    pub fn copy_to(&self, path: &Path) -> Result<(), StoreError> {
        self.sync()?;
        let write = self.db()?.begin_write().map_err(failed("copy"))?;
        let copied = std::fs::copy(&self.path, path);
        write.abort().map_err(failed("copy"))?;
        copied.map_err(|source| StoreError::File { path: path.to_owned(), source })?;
        Ok(())
    }

    /// Does something with the store on a thread that may block.
    ///
    /// # Errors
    /// What `work` says; a panic in it is [`StoreError::Panicked`].
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let store = self.clone();
        let done =
            tokio::task::spawn_blocking(move || work(&store)).await.unwrap_or(Err(StoreError::Panicked));
        if done.as_ref().is_err_and(StoreError::damage) {
            self.flaw_found();
        }
        done
    }

    fn db(&self) -> Result<Arc<Database>, StoreError> {
        let opened = self.opened.read();
        if self.edition.is_some_and(|it| it != opened.edition) {
            return Err(StoreError::Replaced);
        }
        opened.db.clone().ok_or(StoreError::Closed)
    }

    /// The state as it is now, for one answer.
    fn reading(&self) -> Result<ReadTransaction, StoreError> {
        self.db()?.begin_read().map_err(failed("read"))
    }

    /// Changes the store: whole or not at all, and readable at once.
    fn write<T>(
        &self,
        change: impl FnOnce(&WriteTransaction) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let mut write = self.db()?.begin_write().map_err(failed("write"))?;
        write.set_durability(Durability::None).map_err(failed("write"))?;
        let changed = change(&write)?;
        write.commit().map_err(failed("write"))?;
        self.opened.read().changed.store(true, Ordering::Release);
        Ok(changed)
    }
}

fn open_database(path: &Path) -> Result<Database, StoreError> {
    stores::open(path, CACHE_BYTES).map_err(failed("open"))
}

/// Puts a file aside as `<path>.quarantined-<n>`.
fn quarantine(path: &Path) -> Result<(), StoreError> {
    stores::quarantine(path).map_err(|source| StoreError::File { path: path.to_owned(), source })
}
