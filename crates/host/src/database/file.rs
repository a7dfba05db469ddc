//! An open database: transactions, reopening after a failure, and replacement.

use std::marker::PhantomData;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;
use redb::{
    Database, Durability, ReadTransaction, ReadableDatabase, ReadableTable, TableError, WriteTransaction,
};
use tokio::sync::Notify;
use trunkline_runtime::error_chain;
use trunkline_runtime::files::rename_into_place;

use super::{DatabaseError, META, Schema, VERSION_KEY, check_pages_in_use, open_database, quarantine};

/// The page cache of a database that has no setting for it, in bytes.
const CACHE_BYTES: usize = 6 << 20;

/// Asks the host to rebuild a database that still serves queries, at least in part. Cheap to clone.
#[derive(Clone, Default)]
pub struct RebuildSignal(Arc<Notify>);

impl RebuildSignal {
    pub fn request(&self) {
        self.0.notify_one();
    }

    /// Asks for a rebuild if `result` shows damage, and passes it on.
    pub fn watch<T, S: Schema>(&self, result: Result<T, DatabaseError<S>>) -> Result<T, DatabaseError<S>> {
        if result.as_ref().is_err_and(DatabaseError::is_damage) {
            self.request();
        }
        result
    }

    pub async fn requested(&self) {
        self.0.notified().await;
    }
}

/// The file of a database, shared by its writers and readers. Cheap to clone. All methods block.
pub struct DatabaseFile<S> {
    shared: Arc<SharedFile>,
    /// The generation in which this session began; `None` outside a session.
    session: Option<u64>,
    schema: PhantomData<S>,
}

struct SharedFile {
    path: Box<Path>,
    cache_bytes: usize,
    state: RwLock<OpenState>,
    /// A write is not durable yet.
    dirty: AtomicBool,
    rebuild: RebuildSignal,
}

struct OpenState {
    /// `None` once closed, or when it could not be reopened.
    db: Option<Arc<Database>>,
    /// Counts reopenings and replacements.
    generation: u64,
    version: u8,
}

impl<S> Clone for DatabaseFile<S> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared), session: self.session, schema: PhantomData }
    }
}

impl<S: Schema> DatabaseFile<S> {
    /// Opens or makes the database at `path`. One of an older version asks for its rebuild.
    ///
    /// # Errors
    /// When it cannot be opened, or is of a version that cannot be read.
    pub fn open(path: &Path) -> Result<Self, DatabaseError<S>> {
        Self::open_with_cache(path, CACHE_BYTES)
    }

    pub(crate) fn open_with_cache(path: &Path, cache_bytes: usize) -> Result<Self, DatabaseError<S>> {
        let (db, version) = open_with_tables::<S>(path, cache_bytes)?;
        let shared = SharedFile {
            path: path.into(),
            cache_bytes,
            state: RwLock::new(OpenState { db: Some(Arc::new(db)), generation: 0, version }),
            dirty: AtomicBool::new(false),
            rebuild: RebuildSignal::default(),
        };
        if version < S::VERSION {
            shared.rebuild.request();
        }
        Ok(Self { shared: Arc::new(shared), session: None, schema: PhantomData })
    }

    /// Runs `open`, which opens the database at `path` and loads what the service needs. When that fails, the file is moved to
    /// `<path>.quarantined-<n>` and an empty database is opened: the logs still have everything.
    ///
    /// # Errors
    /// When another process has the file, or even an empty database cannot be made.
    pub fn open_or_quarantine<T>(
        path: &Path,
        open: impl Fn(&Path) -> Result<T, DatabaseError<S>>,
    ) -> Result<T, DatabaseError<S>> {
        let reason = match catch_unwind(AssertUnwindSafe(|| open(path))) {
            Ok(Ok(opened)) => return Ok(opened),
            Ok(Err(error)) if error.is_locked() => return Err(error),
            Ok(Err(error)) => error_chain(&error),
            Err(_) => "panic".to_owned(),
        };
        tracing::warn!(path = %path.display(), reason, "{} put aside, rebuilding from the logs", S::NAME);
        quarantine(path).map_err(|error| DatabaseError::file(path, error))?;
        open(path)
    }

    pub fn path(&self) -> &Path {
        &self.shared.path
    }

    /// Whether an older version wrote the database.
    pub fn outdated(&self) -> bool {
        self.shared.state.read().version < S::VERSION
    }

    pub fn rebuild(&self) -> &RebuildSignal {
        &self.shared.rebuild
    }

    /// A handle for a writer that builds on its earlier writes. Once the file is reopened or replaced, and may lack them, the handle
    /// fails with [`DatabaseError::Replaced`].
    #[must_use]
    pub fn session(&self) -> Self {
        Self { session: Some(self.shared.state.read().generation), ..self.clone() }
    }

    /// The database, for a transaction of the service's own making.
    ///
    /// # Errors
    /// When the database is closed, or this session is over.
    pub fn db(&self) -> Result<Arc<Database>, DatabaseError<S>> {
        let state = self.shared.state.read();
        if self.session.is_some_and(|it| it != state.generation) {
            return Err(DatabaseError::Replaced);
        }
        state.db.clone().ok_or(DatabaseError::Closed)
    }

    /// A consistent view for one query.
    pub fn reading(&self) -> Result<ReadTransaction, DatabaseError<S>> {
        self.db()?.begin_read().map_err(|error| DatabaseError::database("read", error))
    }

    /// Applies `change` atomically. It is readable at once, and durable after the next [`Self::sync`].
    pub fn write<T>(
        &self,
        change: impl FnOnce(&WriteTransaction) -> Result<T, DatabaseError<S>>,
    ) -> Result<T, DatabaseError<S>> {
        let changed = transact(&*self.db()?, false, change)?;
        self.mark_dirty();
        Ok(changed)
    }

    /// Has the next [`Self::sync`] write.
    pub(crate) fn mark_dirty(&self) {
        self.shared.dirty.store(true, Ordering::Release);
    }

    /// Makes all writes durable.
    ///
    /// # Errors
    /// When the disk refuses, or the database is closed, even with nothing to write.
    pub fn sync(&self) -> Result<(), DatabaseError<S>> {
        let db = self.db()?;
        if self.shared.dirty.swap(false, Ordering::AcqRel) { transact(&db, true, |_| Ok(())) } else { Ok(()) }
    }

    /// Copies the file to `path`. Writers wait meanwhile.
    pub fn copy_to(&self, path: &Path) -> Result<(), DatabaseError<S>> {
        self.sync()?;
        let held = self.db()?.begin_write().map_err(|error| DatabaseError::<S>::database("copy", error))?;
        std::fs::copy(self.path(), path).map_err(|error| DatabaseError::<S>::file(path, error))?;
        held.abort().map_err(|error| DatabaseError::database("copy", error))
    }

    /// Checks every page, and asks for a rebuild if one is damaged.
    pub fn check(&self) -> Result<(), DatabaseError<S>> {
        let session = self.session();
        let checked = check_pages_in_use(&*session.db()?, self.path());
        // The writers of a file that has replaced this one did not wait for the copy.
        self.rebuild().watch(session.db().and(checked))
    }

    /// Reopens the database after a failure, from which redb cannot recover in place. It then holds what was durable. Does
    /// nothing for a session that has already ended.
    pub fn reopen(&self) -> Result<(), DatabaseError<S>> {
        if matches!(self.db(), Err(DatabaseError::Replaced)) {
            return Ok(());
        }
        self.replace(|_| Ok(()))
    }

    /// Quarantines the file, and goes on with an empty database.
    pub fn reset(&self) -> Result<(), DatabaseError<S>> {
        self.replace(quarantine)
    }

    /// Replaces the file by the closed database at `rebuilt`.
    pub fn replace_with(&self, rebuilt: &Path) -> Result<(), DatabaseError<S>> {
        self.replace(|path| rename_into_place(rebuilt, path))
    }

    fn replace(&self, change: impl FnOnce(&Path) -> std::io::Result<()>) -> Result<(), DatabaseError<S>> {
        let mut state = self.shared.state.write();
        // A query that still reads the old file holds its lock; `open_database` waits for it.
        state.db = None;
        state.generation += 1;
        change(self.path()).map_err(|error| DatabaseError::<S>::file(self.path(), error))?;
        let (db, version) = open_with_tables::<S>(self.path(), self.shared.cache_bytes)?;
        (state.db, state.version) = (Some(Arc::new(db)), version);
        Ok(())
    }

    /// Closes the file as soon as its readers are done. Later requests are refused.
    pub fn close(&self) {
        self.shared.state.write().db = None;
    }
}

/// The database at `path` with all tables, and the version of its rows.
fn open_with_tables<S: Schema>(path: &Path, cache_bytes: usize) -> Result<(Database, u8), DatabaseError<S>> {
    let db = open_database(path, cache_bytes).map_err(|error| DatabaseError::<S>::database("open", error))?;
    let stored = stored_version(&db).map_err(|error| DatabaseError::<S>::database("read", error))?;
    let make = |tables: fn(&WriteTransaction) -> Result<(), TableError>| {
        transact(&db, true, |write| {
            tables(write).map_err(|error| DatabaseError::<S>::database("make", error))
        })
    };
    let version = match stored.as_deref() {
        Some(&[version]) if version == S::VERSION => version,
        Some(&[version]) if (S::VERSION_READ_MIN..S::VERSION).contains(&version) => {
            make(S::adapt_outdated)?;
            version
        }
        Some(_) => return Err(DatabaseError::Version(PhantomData)),
        None => {
            make(|write| {
                write.open_table(META)?.insert(VERSION_KEY, [S::VERSION].as_slice())?;
                S::create_tables(write)
            })?;
            S::VERSION
        }
    };
    Ok((db, version))
}

fn stored_version(db: &Database) -> Result<Option<Vec<u8>>, redb::Error> {
    match db.begin_read()?.open_table(META) {
        Ok(meta) => Ok(meta.get(VERSION_KEY)?.map(|it| it.value().to_vec())),
        Err(TableError::TableDoesNotExist(_)) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

fn transact<T, S: Schema>(
    db: &Database,
    durable: bool,
    change: impl FnOnce(&WriteTransaction) -> Result<T, DatabaseError<S>>,
) -> Result<T, DatabaseError<S>> {
    let mut write = db.begin_write().map_err(|error| DatabaseError::<S>::database("write", error))?;
    let durability = if durable { Durability::Immediate } else { Durability::None };
    write.set_durability(durability).map_err(|error| DatabaseError::<S>::database("write", error))?;
    // Without it, a process that was killed reads the whole file at its next start.
    write.set_quick_repair(durable);
    let changed = change(&write)?;
    write.commit().map_err(|error| DatabaseError::<S>::database("write", error))?;
    Ok(changed)
}
