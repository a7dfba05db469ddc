//! An ordered key-value table, for a folded state that is too large for memory.

use std::collections::BTreeMap;

use super::{Saved, restored, saved};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    Ascending,
    Descending,
}

/// Reads a table. An implementation that fails remembers the error and answers as if the row were absent; its user then discards
/// the whole result.
pub trait Rows {
    fn get(&self, key: &str) -> Option<Vec<u8>>;
    /// At most `count_max` rows with `from <= key < to`.
    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>>;
}

pub trait RowsMut: Rows {
    fn put(&mut self, key: &str, row: Vec<u8>);
    /// Deletes a row, if it exists.
    fn remove(&mut self, key: &str);
}

impl Rows for BTreeMap<String, Vec<u8>> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        BTreeMap::get(self, key).cloned()
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        let rows = BTreeMap::range(self, from.to_owned()..to.to_owned()).map(|(_, row)| row.clone());
        match order {
            Order::Ascending => rows.take(count_max).collect(),
            Order::Descending => rows.rev().take(count_max).collect(),
        }
    }
}

impl RowsMut for BTreeMap<String, Vec<u8>> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.insert(key.to_owned(), row);
    }

    fn remove(&mut self, key: &str) {
        BTreeMap::remove(self, key);
    }
}

pub fn read<T: Saved>(rows: &dyn Rows, key: &str) -> Option<T> {
    restored(&rows.get(key)?)
}

pub fn write(rows: &mut dyn RowsMut, key: &str, value: &impl Saved) {
    rows.put(key, saved(value));
}

/// The rows with `from <= key < to`.
pub fn between<T: Saved>(rows: &dyn Rows, from: &str, to: &str, order: Order, count_max: usize) -> Vec<T> {
    if from >= to {
        return Vec::new();
    }
    rows.range(from, to, order, count_max).iter().filter_map(|row| restored(row)).collect()
}

pub fn below<T: Saved>(rows: &dyn Rows, prefix: &str, order: Order, count_max: usize) -> Vec<T> {
    between(rows, prefix, &end_of(prefix), order, count_max)
}

/// A key after all that begin with `prefix`. No id, digest or number contains a tilde.
pub fn end_of(prefix: &str) -> String {
    format!("{prefix}~")
}
