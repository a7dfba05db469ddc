//! A cell's rows, in a redb file. The file is disposable: it is folded from the logs, and holds no personal data in the clear.
//!
//! A row's checksum also covers its key and the store's name, so a row of another service or cell counts as damage.

use std::cell::RefCell;
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::{
    AccessGuard, CursorError, Database, Durability, ReadableTable, StorageError, TableDefinition, TableError,
    WriteTransaction,
};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::{Mutex, OwnedMutexGuard, watch};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut};
use trunkline_runtime::health::Component;

use super::buffer::{BufferedRows, RowChange, Table};
use crate::database::host::DatabaseService;
use crate::database::{DatabaseError, DatabaseFile, Schema, check_pages, is_downloading};
use crate::sources::Marks;

const ROWS: TableDefinition<&str, &[u8]> = TableDefinition::new("rows");
/// The row with the positions up to which the logs are read and folded.
pub(super) const MARKS: &str = "marks";
/// From so many new rows side by side on, a cursor writes them. It builds each page once.
const RUN_LEN_MIN: usize = 16;

type Result<T> = std::result::Result<T, DatabaseError<RowSchema>>;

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
pub(super) struct RowDatabase {
    file: DatabaseFile<RowSchema>,
    /// The CRC-32C of the store's name.
    seed: u32,
    /// Held by each writer. Redb's own lock would block a thread of the runtime for as long as a checkpoint takes.
    writing: Arc<Mutex<()>>,
    /// Ticks when the file is reopened or replaced.
    replaced: watch::Sender<()>,
}

impl RowDatabase {
    /// Opens or makes a cell's file. One that is damaged, or was written under another `name`, is quarantined.
    pub async fn open(path: PathBuf, name: &str, cache_bytes: usize) -> Result<Self> {
        let seed = crc32c::crc32c(name.as_bytes());
        let open = move |path: &Path| {
            // A copy was checked before its upload, and each of its parts is checked as it arrives.
            if path.exists() && !is_downloading(path) {
                check_pages(path)?;
            }
            let store = Self::over(DatabaseFile::open_with_cache(path, cache_bytes)?, seed);
            // Any lookup checks a row, and with it the name.
            store.marks().map(|_| store)
        };
        blocking(move || DatabaseFile::open_or_quarantine(&path, open)).await
    }

    fn over(file: DatabaseFile<RowSchema>, seed: u32) -> Self {
        Self { file, seed, writing: Arc::default(), replaced: watch::Sender::new(()) }
    }

    /// As [`DatabaseFile::session`].
    pub fn session(&self) -> Self {
        Self { file: self.file.session(), ..self.clone() }
    }

    /// Resolves when this session is over. Cancel-safe.
    pub async fn replaced(&self) -> DatabaseError<RowSchema> {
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
            let rows = RowTable::new(guarded(|| read.open_table(ROWS))?, self.seed);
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
        self.alone(DatabaseFile::reset).await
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
        work: impl FnOnce(&DatabaseFile<RowSchema>) -> Result<()> + Send + 'static,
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

impl DatabaseService for RowDatabase {
    type Schema = RowSchema;
    type RebuildError = DatabaseError<RowSchema>;
    const WHILE_UNWRITABLE: &'static str = "its cell waits";

    fn file(&self) -> DatabaseFile<RowSchema> {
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
            std::fs::copy(file.path(), &path).map_err(|it| DatabaseError::file(&path, it))?;
            // Damage that no request has met must not replace a good copy.
            file.rebuild().watch(check_pages(&path))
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
    store: RowDatabase,
    changed: bool,
}

impl RowWrite {
    pub fn change<T>(&mut self, change: impl FnOnce(&mut dyn RowsMut) -> T) -> Result<T> {
        self.store.access(|| {
            let mut rows = RowTable::new(guarded(|| self.write.open_table(ROWS))?, self.store.seed);
            let result = BufferedRows::change(&mut rows, change);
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
    tokio::task::spawn_blocking(work).await.unwrap_or(Err(DatabaseError::Panicked))
}

/// For this schema, so that callers need not name it.
fn guarded<T, E: Into<redb::Error>>(work: impl FnOnce() -> std::result::Result<T, E>) -> Result<T> {
    crate::database::guarded(work)
}

fn row_seed(store_seed: u32, key: &str) -> u32 {
    crc32c::crc32c_append(store_seed, key.as_bytes())
}

fn unseal<'a>(store_seed: u32, key: &str, row: &'a [u8]) -> std::result::Result<&'a [u8], StorageError> {
    RowSchema::unseal_with(row_seed(store_seed, key), row)
        .map_err(|_| StorageError::Corrupted("a row is damaged, or of another service or cell".to_owned()))
}

fn out_of_order() -> StorageError {
    StorageError::Corrupted("the rows are out of order".to_owned())
}

struct RowTable<T> {
    table: T,
    seed: u32,
    error: RefCell<Option<DatabaseError<RowSchema>>>,
    changed: bool,
}

impl<T> RowTable<T> {
    fn new(table: T, seed: u32) -> Self {
        Self { table, seed, error: RefCell::new(None), changed: false }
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
        let row = self.or_default(guarded(|| {
            self.table.get(key)?.map(|row| unseal(self.seed, key, row.value()).map(Vec::from)).transpose()
        }));
        // The empty range checks the rows between which the key would be.
        row.or_else(|| self.range(key, key, Order::Ascending, 1).pop())
    }

    /// A damaged key hides its row, and may mislead the search for others. Such a search ends beside that key, so the row before
    /// and the row after the range are checked too.
    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        let ascending = order == Order::Ascending;
        let start = if ascending { from } else { to };
        self.or_default(guarded::<_, StorageError>(|| {
            let mut cursor = self.table.lower_bound(Bound::Included(start))?;
            let checked = |entry: Option<(AccessGuard<'_, &str>, AccessGuard<'_, &[u8]>)>, above: bool| {
                let Some((key, row)) = entry else { return Ok(None) };
                let key = key.value();
                let body = unseal(self.seed, key, row.value())?;
                if (key >= start) != above {
                    return Err(out_of_order());
                }
                Ok((from..to).contains(&key).then(|| body.to_vec()))
            };
            checked(if ascending { cursor.peek_prev() } else { cursor.peek_next() }?, !ascending)?;
            let mut step = || checked(if ascending { cursor.next() } else { cursor.prev() }?, ascending);
            std::iter::from_fn(|| step().transpose()).take(count_max).collect()
        }))
    }
}

impl RowTable<redb::Table<'_, &'static str, &'static [u8]>> {
    /// Stores the first of the changes, and returns how many.
    fn store_next(&mut self, changes: &[RowChange]) -> std::result::Result<usize, StorageError> {
        let sealed = |key: &str, row: &[u8]| RowSchema::seal_with(row_seed(self.seed, key), row);
        if changes.len() >= RUN_LEN_MIN {
            let mut cursor = self.table.lower_bound_mut(Bound::Included(changes[0].0.as_str()))?;
            let end = cursor.peek_next()?.map(|(key, _)| key.value().to_owned());
            let len = changes.partition_point(|(key, _)| end.as_ref().is_none_or(|end| key < end));
            if len >= RUN_LEN_MIN {
                // No row lies in this gap, so there is none to remove.
                for (key, row) in changes[..len].iter().filter_map(|(key, row)| Some((key, row.as_ref()?))) {
                    cursor.insert_before(key.as_str(), sealed(key, row).as_slice()).map_err(|error| {
                        match error {
                            CursorError::Storage(error) => error,
                            _ => out_of_order(),
                        }
                    })?;
                }
                return cursor.close().map(|()| len);
            }
        }
        for (key, row) in changes.iter().take(RUN_LEN_MIN) {
            match row {
                Some(row) => self.table.insert(key.as_str(), sealed(key, row).as_slice())?,
                None => self.table.remove(key.as_str())?,
            };
        }
        Ok(changes.len().min(RUN_LEN_MIN))
    }
}

impl Table for RowTable<redb::Table<'_, &'static str, &'static [u8]>> {
    fn store(&mut self, mut changes: &[RowChange]) {
        let stored = guarded::<_, StorageError>(|| {
            while !changes.is_empty() {
                self.changed = true;
                changes = &changes[self.store_next(changes)?..];
            }
            Ok(())
        });
        self.or_default(stored);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cell_host::testing::damage;

    const NAME: &str = "dialler-0";

    /// Writes the rows `key-001` and up, and closes the file.
    async fn write(path: &Path, row_count: u32) {
        let store = RowDatabase::open(path.to_owned(), NAME, 1 << 20).await.unwrap();
        let mut write = store.write().await.unwrap();
        for nth in 1..=row_count {
            write.change(|rows| rows.put(&format!("key-{nth:03}"), format!("row-{nth}").into())).unwrap();
        }
        write.commit().unwrap();
        store.checkpoint().await.unwrap();
    }

    async fn second_row(path: &Path, name: &str) -> Option<Vec<u8>> {
        let store = RowDatabase::open(path.to_owned(), name, 1 << 20).await.unwrap();
        store.read(|rows| rows.get("key-002")).unwrap()
    }

    #[tokio::test]
    async fn runs_of_new_rows_among_changed_and_removed_ones_are_stored_as_in_a_map() {
        let dir = tempfile::tempdir().unwrap();
        let store = RowDatabase::open(dir.path().join("rows"), NAME, 1 << 20).await.unwrap();
        let mut plain = std::collections::BTreeMap::new();
        for (end, step) in [(2_000, 100), (1_000, 3), (3_000, 5), (3_000, 1)] {
            let change = |rows: &mut dyn RowsMut| {
                for nth in (0..end).step_by(step) {
                    match (format!("key-{nth:04}"), (nth + step) % 7) {
                        (key, 0) => rows.remove(&key),
                        (key, count) => rows.put(&key, format!("{key} {step}").repeat(count).into()),
                    }
                }
            };
            let mut write = store.write().await.unwrap();
            write.change(change).unwrap();
            write.commit().unwrap();
            change(&mut plain);
            for (from, to) in [("", "~"), ("key-0100", "key-0900"), ("key-0101x", "key-0899x")] {
                let list = |rows: &dyn Rows| {
                    [Order::Ascending, Order::Descending].map(|it| rows.range(from, to, it, usize::MAX))
                };
                assert!(store.read(list).unwrap() == list(&plain), "{step} {from}");
            }
        }
    }

    #[tokio::test]
    async fn a_byte_that_changes_after_the_start_is_neither_served_nor_copied() {
        let dir = tempfile::tempdir().unwrap();
        for (old, new) in [("row-2", "row-7"), ("key-002", "key-007"), ("key-002", "kex-002")] {
            let (path, copy) = (dir.path().join(new), dir.path().join("copy"));
            write(&path, 3).await;
            damage(&path, old, new);
            let store =
                RowDatabase::over(DatabaseFile::open(&path).unwrap(), crc32c::crc32c(NAME.as_bytes()));
            let listed = |order| store.read(|rows| rows.range("key-002", "key-003", order, 9)).map(drop);
            let got = store.read(|rows| rows.get("key-002")).map(drop);
            for read in [got, listed(Order::Ascending), listed(Order::Descending), store.copy_to(copy).await]
            {
                assert!(read.unwrap_err().is_damage(), "{new}");
            }
        }
    }

    #[tokio::test]
    async fn a_file_with_a_whole_page_in_the_wrong_place_is_replaced_by_an_empty_one() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("rows");
        write(&path, 999).await;
        let mut bytes = std::fs::read(&path).unwrap();
        let [from, to] = [b"row-700", b"row-400"]
            .map(|row| bytes.windows(row.len()).position(|it| it == row).unwrap() / 4096 * 4096);
        bytes.copy_within(from..from + 4096, to);
        std::fs::write(&path, bytes).unwrap();
        assert_eq!(second_row(&path, NAME).await, None);
    }

    #[tokio::test]
    async fn the_file_of_another_service_or_cell_is_replaced_by_an_empty_one() {
        let dir = tempfile::tempdir().unwrap();
        for (name, own) in [(NAME, true), ("dialler-1", false), ("quality-0", false)] {
            let path = dir.path().join(name);
            write(&path, 3).await;
            assert_eq!(second_row(&path, name).await, own.then(|| b"row-2".to_vec()));
        }
    }
}
