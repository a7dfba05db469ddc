//! The ledger on disk: billing's history of one cell in one file. That of cell 0 also has the documents and the recorded costs of
//! all companies. It is disposable: it is rebuilt from the logs when it is lost,
//! damaged, or of another version or cluster.
//!
//! The store keeps **facts**, by company and time, and an answer folds those that it needs: a month of a company is a small
//! [`Ledger`](trunkline_billing_rules::Ledger) for as long as the answer takes. So the rules see the same ledger as in a test, and
//! memory does not grow with history (docs/adr/0021-ledger-on-disk.md).
//!
//! Every change is a transaction that also records the logs' read positions. It is visible at once, and durable with the next
//! [`DatabaseFile::sync`]; a killed process resumes from there.

mod documents;
mod enter;
mod open_work;
mod read;
mod rows;
mod settled;
mod split;
mod summary;
mod tables;
#[cfg(test)]
mod tests;
mod waiting;

use std::ops::Deref;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use trunkline_model::vocabulary::Cell;
use trunkline_runtime_host::database::{DatabaseFile, RowError};

pub(crate) use self::documents::CompanyDocuments;
pub(crate) use self::enter::ReadPosition;
pub(crate) use self::open_work::OpenWork;
pub(crate) use self::read::LedgerRow;
pub(crate) use self::rows::{decode_fact, encode_fact};
pub(crate) use self::settled::Settling;
pub(crate) use self::split::split;
pub(crate) use self::summary::summarise;
pub use self::tables::LedgerSchema;
pub(crate) use self::waiting::{Place, Waiting, unpriced_of};

pub type DatabaseError = trunkline_runtime_host::database::DatabaseError<LedgerSchema>;

/// The error of an attempt: `.map_err(failed("read"))`.
fn failed<E: Into<redb::Error>>(action: &'static str) -> impl FnOnce(E) -> DatabaseError {
    move |source| DatabaseError::database(action, source)
}

fn bad_row(what: impl ToString) -> impl FnOnce(RowError) -> DatabaseError {
    move |source| DatabaseError::Row { what: what.to_string(), source }
}

/// The ledger of a cell, in a data directory.
pub fn ledger_path(data_dir: &Path, cell: Cell) -> PathBuf {
    data_dir.join(if cell == Cell(0) {
        "billing/ledger.redb".to_owned()
    } else {
        format!("billing/ledger-{cell}.redb")
    })
}

/// Where the ledger at `path` waits while other processes have its cell. Under its own name, a recovery would trust its last
/// invoice numbers.
pub(crate) fn closed_path(path: &Path) -> PathBuf {
    path.with_extension("closed")
}

/// The store, shared by its writers and readers. Its methods block; [`Store::run`] calls them from a task.
#[derive(Clone)]
pub(crate) struct Store(DatabaseFile<LedgerSchema>);

impl Deref for Store {
    type Target = DatabaseFile<LedgerSchema>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl Store {
    /// Opens the store at `path`, or an empty one in place of a damaged one.
    pub fn open_or_quarantine(path: &Path) -> Result<Self, DatabaseError> {
        DatabaseFile::<LedgerSchema>::open_or_quarantine(path, Self::open)
    }

    pub fn open(path: &Path) -> Result<Self, DatabaseError> {
        let store = Self(DatabaseFile::open(path)?);
        // Detect a damaged file now rather than in the middle of the work.
        store.totals()?;
        Ok(store)
    }

    pub fn session(&self) -> Self {
        Self(self.0.session())
    }

    /// Fails if the file was reopened or replaced since this session began.
    pub async fn check_session(&self) -> Result<(), DatabaseError> {
        self.run(|store| store.db().map(drop)).await
    }

    /// Runs `work` on this thread. Damage or a panic triggers a rebuild.
    pub fn guarded<T>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, DatabaseError>,
    ) -> Result<T, DatabaseError> {
        let done = catch_unwind(AssertUnwindSafe(|| work(self)));
        self.rebuild().watch(done.unwrap_or(Err(DatabaseError::Panicked)))
    }

    /// Runs `work` on a blocking thread. Damage or a panic triggers a rebuild.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, DatabaseError> + Send + 'static,
    ) -> Result<T, DatabaseError> {
        let store = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&store)).await;
        self.rebuild().watch(done.unwrap_or(Err(DatabaseError::Panicked)))
    }
}
