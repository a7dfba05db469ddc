//! A cell's rows, in a redb file. The file is disposable: it is folded from the logs, and holds no personal data in the clear.
#![allow(clippy::missing_errors_doc, reason = "every error is that of the file")]

use std::cell::RefCell;
use std::path::PathBuf;

use redb::{
    Database, DatabaseError, Durability, ReadableDatabase, ReadableTable, StorageError, TableDefinition,
    WriteTransaction,
};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut};

use crate::host::sources::Marks;
use crate::store::open_database;

const ROWS: TableDefinition<&str, &[u8]> = TableDefinition::new("rows");
/// The row with the positions up to which the logs are folded at least.
const MARKS: &str = "marks";

/// Why the file cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("could not use the file of rows")]
pub struct RowStoreError(#[source] Box<redb::Error>);

/// The rows of one cell.
pub struct RowStore {
    database: Database,
    path: PathBuf,
}

/// Changes that readers do not see yet. Dropping it discards them.
pub struct Uncommitted(Option<Box<WriteTransaction>>);

impl Uncommitted {
    /// Shows the changes to readers. The next checkpoint makes them durable.
    pub fn commit(self) -> Result<(), RowStoreError> {
        self.0.map_or(Ok(()), |write| write.commit().map_err(failed))
    }
}

fn failed(error: impl Into<redb::Error>) -> RowStoreError {
    RowStoreError(Box::new(error.into()))
}

impl RowStore {
    /// Opens or makes a cell's file. One that cannot be opened is replaced. Blocks.
    pub fn open(path: PathBuf, cache_bytes: usize) -> Result<Self, RowStoreError> {
        let database = match open_database(&path, cache_bytes) {
            Err(error)
                if !matches!(error, DatabaseError::DatabaseAlreadyOpen)
                    && std::fs::remove_file(&path).is_ok() =>
            {
                tracing::warn!(path = %path.display(), %error, "a file of rows is folded anew");
                open_database(&path, cache_bytes)
            }
            opened => opened,
        };
        let store = Self { database: database.map_err(failed)?, path };
        let write = store.database.begin_write().map_err(failed)?;
        write.open_table(ROWS).map_err(|error| store.damaged(error))?;
        write.commit().map_err(|error| store.damaged(error))?;
        Ok(store)
    }

    /// Deletes the file, so that the next standby folds the logs from their start.
    pub fn discard(&self) {
        if let Err(error) = std::fs::remove_file(&self.path) {
            tracing::warn!(path = %self.path.display(), %error, "could not delete a file of rows");
        }
    }

    fn damaged(&self, error: impl Into<redb::Error>) -> RowStoreError {
        let error = failed(error);
        if matches!(*error.0, redb::Error::Corrupted(_)) {
            self.discard();
        }
        error
    }

    /// Reads the committed rows.
    pub fn read<T>(&self, query: impl FnOnce(&dyn Rows) -> T) -> Result<T, RowStoreError> {
        let read = self.database.begin_read().map_err(failed)?;
        let rows = RowTable::new(read.open_table(ROWS).map_err(|error| self.damaged(error))?);
        let result = query(&rows);
        rows.error.take().map_or(Ok(result), |error| Err(self.damaged(error)))
    }

    /// Changes the rows. One task at a time may have uncommitted changes.
    pub fn change<T>(
        &self,
        change: impl FnOnce(&mut dyn RowsMut) -> T,
    ) -> Result<(T, Uncommitted), RowStoreError> {
        let mut write = self.database.begin_write().map_err(failed)?;
        write.set_durability(Durability::None).map_err(failed)?;
        let (result, changed, error) = {
            let mut rows = RowTable::new(write.open_table(ROWS).map_err(|error| self.damaged(error))?);
            (change(&mut rows), rows.changed, rows.error.take())
        };
        match error {
            Some(error) => Err(self.damaged(error)),
            None => Ok((result, Uncommitted(changed.then(|| Box::new(write))))),
        }
    }

    /// The positions of the last checkpoint.
    pub fn marks(&self) -> Result<Marks, RowStoreError> {
        self.read(|rows| rows.get(MARKS).and_then(|row| Marks::from_bytes(&row)).unwrap_or_default())
    }

    /// Makes the committed rows durable, with the positions up to which they are folded. Blocks.
    pub fn checkpoint(&self, marks: &Marks) -> Result<(), RowStoreError> {
        let mut write = self.database.begin_write().map_err(failed)?;
        // Otherwise a start after a crash reads the whole file.
        write.set_quick_repair(true);
        {
            let mut rows = write.open_table(ROWS).map_err(|error| self.damaged(error))?;
            rows.insert(MARKS, marks.to_bytes().as_slice()).map_err(|error| self.damaged(error))?;
        }
        write.commit().map_err(|error| self.damaged(error))
    }
}

/// A table with its first error.
struct RowTable<T> {
    table: T,
    error: RefCell<Option<StorageError>>,
    changed: bool,
}

impl<T> RowTable<T> {
    fn new(table: T) -> Self {
        Self { table, error: RefCell::new(None), changed: false }
    }

    fn or_default<V: Default>(&self, result: Result<V, StorageError>) -> V {
        result.unwrap_or_else(|error| {
            self.error.borrow_mut().get_or_insert(error);
            V::default()
        })
    }
}

impl<T: ReadableTable<&'static str, &'static [u8]>> Rows for RowTable<T> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        self.or_default(self.table.get(key).map(|row| row.map(|row| row.value().to_vec())))
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        let rows: Result<Vec<Vec<u8>>, StorageError> = self.table.range(from..to).and_then(|range| {
            let rows = range.map(|entry| entry.map(|(_, row)| row.value().to_vec()));
            match order {
                Order::Ascending => rows.take(count_max).collect(),
                Order::Descending => rows.rev().take(count_max).collect(),
            }
        });
        self.or_default(rows)
    }
}

impl RowsMut for RowTable<redb::Table<'_, &'static str, &'static [u8]>> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.changed = true;
        let written = self.table.insert(key, row.as_slice()).map(drop);
        self.or_default(written);
    }

    fn remove(&mut self, key: &str) {
        self.changed = true;
        let removed = self.table.remove(key).map(drop);
        self.or_default(removed);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn readers_see_only_committed_rows_and_a_file_that_cannot_be_opened_is_replaced() {
        let data = tempfile::tempdir().unwrap();
        let open = || RowStore::open(data.path().join("rows.redb"), 1 << 20).unwrap();
        let all = |store: &RowStore| store.read(|rows| rows.range("a", "c", Order::Descending, 9)).unwrap();
        let store = open();
        let write = |key: &str| store.change(|rows| rows.put(key, key.as_bytes().to_vec())).unwrap().1;
        write("a").commit().unwrap();
        write("b").commit().unwrap();
        write("c").commit().unwrap();
        let uncommitted = write("aa");
        assert_eq!(all(&store), [b"b", b"a"]);
        drop(uncommitted);
        store.checkpoint(&Marks::default()).unwrap();
        let path = store.path.clone();
        drop(store);
        assert_eq!(all(&open()), [b"b", b"a"]);
        std::fs::write(path, [7; 4096]).unwrap();
        assert!(all(&open()).is_empty());
    }
}
