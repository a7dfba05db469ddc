//! A cell's rows, in a redb file. The file is disposable: it is folded from the logs, and holds no personal data in the clear.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::{
    Database, Durability, ReadableTable, StorageError, TableDefinition, TableError, WriteTransaction,
};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::{Mutex, OwnedMutexGuard, watch};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut};
use trunkline_runtime::health::Component;

use crate::sources::Marks;
use crate::store::{Schema, StoreError, StoreFile, is_downloading};
use crate::store_host::StoreService;

const ROWS: TableDefinition<&str, &[u8]> = TableDefinition::new("rows");
/// The row with the positions up to which the logs are read and folded.
pub(super) const MARKS: &str = "marks";

type Result<T> = std::result::Result<T, StoreError<RowSchema>>;

/// One table of keys and bytes. The version of what the rows hold is the service's.
#[derive(Debug)]
pub(super) struct RowSchema;

impl Schema for RowSchema {
    const NAME: &'static str = "row store";
    const VERSION: u8 = 1;
    const VERSION_READ_MIN: u8 = 1;

    fn create_tables(write: &WriteTransaction) -> std::result::Result<(), TableError> {
        write.open_table(ROWS).map(drop)
    }
}

/// The rows of one cell. Cheap to clone.
#[derive(Clone)]
pub(super) struct RowStore {
    file: StoreFile<RowSchema>,
    /// Held by each writer. Redb's own lock would block a thread of the runtime for as long as a checkpoint takes.
    writing: Arc<Mutex<()>>,
    /// Ticks when the file is reopened or replaced.
    replaced: watch::Sender<()>,
}

impl RowStore {
    /// Opens or makes a cell's file. One that cannot be opened is quarantined.
    pub async fn open(path: PathBuf, cache_bytes: usize) -> Result<Self> {
        let open = move |path: &Path| StoreFile::open_with_cache(path, cache_bytes);
        let file = blocking(move || StoreFile::open_or_quarantine(&path, open)).await?;
        Ok(Self { file, writing: Arc::default(), replaced: watch::Sender::new(()) })
    }

    /// As [`StoreFile::session`].
    pub fn session(&self) -> Self {
        Self { file: self.file.session(), ..self.clone() }
    }

    /// Resolves when this session is over. Cancel-safe.
    pub async fn replaced(&self) -> StoreError<RowSchema> {
        let mut replaced = self.replaced.subscribe();
        loop {
            if let Err(error) = self.file.db() {
                return error;
            }
            // The sender lives in `self`.
            let _ = replaced.changed().await;
        }
    }

    pub fn read<T>(&self, query: impl FnOnce(&dyn Rows) -> T) -> Result<T> {
        self.access(|| {
            let read = self.file.reading()?;
            let rows = RowTable::new(guarded(|| read.open_table(ROWS))?);
            let result = query(&rows);
            rows.error.take().map_or(Ok(result), Err)
        })
    }

    pub fn marks(&self) -> Result<Marks> {
        self.read(|rows| rows.get(MARKS).and_then(|row| Marks::from_bytes(&row)).unwrap_or_default())
    }

    /// Begins a transaction, after the checkpoint that is under way. Cancel-safe.
    pub async fn write(&self) -> Result<RowWrite> {
        let writing = Arc::clone(&self.writing).lock_owned().await;
        self.access(|| {
            let db = self.file.db()?;
            let mut write = guarded(|| db.begin_write())?;
            guarded(|| write.set_durability(Durability::None))?;
            Ok(RowWrite { write, _db: db, _writing: writing, store: self.clone(), changed: false })
        })
    }

    /// Quarantines the file, and goes on with an empty one.
    pub async fn reset(&self) -> Result<()> {
        self.alone(StoreFile::reset).await
    }

    /// After a failure the next checkpoint reopens the file, and damage has it replaced.
    fn access<T>(&self, work: impl FnOnce() -> Result<T>) -> Result<T> {
        let threads = Handle::try_current().is_ok_and(|it| it.runtime_flavor() == RuntimeFlavor::MultiThread);
        // A page that is still in the archive may take long, and the other tasks of this thread must go on.
        let result = if threads && is_downloading(self.file.path()) {
            tokio::task::block_in_place(work)
        } else {
            work()
        };
        self.file.rebuild().watch(result).inspect_err(|_| self.file.mark_dirty())
    }

    /// Works on the file between two transactions.
    async fn alone(
        &self,
        work: impl FnOnce(&StoreFile<RowSchema>) -> Result<()> + Send + 'static,
    ) -> Result<()> {
        let (writing, store) = (Arc::clone(&self.writing).lock_owned().await, self.clone());
        blocking(move || {
            let (_writing, session) = (writing, store.file.session());
            let done = work(&store.file);
            if session.db().is_err() {
                store.replaced.send_replace(());
            }
            done
        })
        .await
    }
}

impl StoreService for RowStore {
    type Schema = RowSchema;
    type RebuildError = StoreError<RowSchema>;
    const WHILE_UNWRITABLE: &'static str = "its cell waits";

    fn file(&self) -> StoreFile<RowSchema> {
        self.file.clone()
    }

    fn record_count(&self) -> Option<u64> {
        Some(self.marks().ok()?.0.values().map(|mark| mark.position.0 + 1).sum())
    }

    async fn checkpoint(&self) -> Result<()> {
        // If the file cannot be reopened, the next checkpoint reports it.
        let synced = self.alone(|file| file.sync().inspect_err(|_| drop(file.reopen()))).await;
        self.file.rebuild().watch(synced)
    }

    /// Commands go on meanwhile: until the next checkpoint, redb overwrites no page of the last one.
    async fn copy_to(&self, path: PathBuf) -> Result<()> {
        self.checkpoint().await?;
        let file = self.file.clone();
        blocking(move || {
            std::fs::copy(file.path(), &path).map(drop).map_err(|it| StoreError::file(&path, it))
        })
        .await
    }

    /// No command may be decided on damaged rows, so the new store begins empty and the standby folds the logs into it.
    async fn rebuild(&self, _: &Path, _: &Component) -> Result<()> {
        Ok(())
    }

    async fn switch(&self, _: &Path) -> Result<()> {
        self.reset().await
    }
}

/// Changes that readers do not see yet. Dropping it discards them.
pub(super) struct RowWrite {
    write: WriteTransaction,
    _db: Arc<Database>,
    _writing: OwnedMutexGuard<()>,
    store: RowStore,
    changed: bool,
}

impl RowWrite {
    pub fn change<T>(&mut self, change: impl FnOnce(&mut dyn RowsMut) -> T) -> Result<T> {
        self.store.access(|| {
            let mut rows = RowTable::new(guarded(|| self.write.open_table(ROWS))?);
            let result = change(&mut rows);
            self.changed |= rows.changed;
            rows.error.take().map_or(Ok(result), Err)
        })
    }

    /// Shows the changes to readers. The next checkpoint makes them durable.
    pub fn commit(self) -> Result<()> {
        if !self.changed {
            return Ok(());
        }
        self.store.file.mark_dirty();
        self.store.access(|| guarded(|| self.write.commit()))
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    tokio::task::spawn_blocking(work).await.unwrap_or(Err(StoreError::Panicked))
}

/// Redb may panic on a damaged page. A panic of the rules is a bug, and is not caught.
fn guarded<T, E: Into<redb::Error>>(work: impl FnOnce() -> std::result::Result<T, E>) -> Result<T> {
    match catch_unwind(AssertUnwindSafe(work)) {
        Ok(done) => done.map_err(|error| StoreError::database("use", error)),
        Err(_) => Err(StoreError::Panicked),
    }
}

struct RowTable<T> {
    table: T,
    error: RefCell<Option<StoreError<RowSchema>>>,
    changed: bool,
}

impl<T> RowTable<T> {
    fn new(table: T) -> Self {
        Self { table, error: RefCell::new(None), changed: false }
    }

    fn or_default<V: Default>(&self, result: Result<V>) -> V {
        result.unwrap_or_else(|error| {
            self.error.borrow_mut().get_or_insert(error);
            V::default()
        })
    }
}

impl<T: ReadableTable<&'static str, &'static [u8]>> Rows for RowTable<T> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        self.or_default(guarded(|| self.table.get(key).map(|row| row.map(|row| row.value().to_vec()))))
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        self.or_default(guarded::<_, StorageError>(|| {
            let rows = self.table.range(from..to)?.map(|entry| entry.map(|(_, row)| row.value().to_vec()));
            match order {
                Order::Ascending => rows.take(count_max).collect(),
                Order::Descending => rows.rev().take(count_max).collect(),
            }
        }))
    }
}

impl RowsMut for RowTable<redb::Table<'_, &'static str, &'static [u8]>> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.changed = true;
        let written = guarded(|| self.table.insert(key, row.as_slice()).map(drop));
        self.or_default(written);
    }

    fn remove(&mut self, key: &str) {
        self.changed = true;
        let removed = guarded(|| self.table.remove(key).map(drop));
        self.or_default(removed);
    }
}
