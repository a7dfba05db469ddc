//! Keeps the rows that a transaction reads and writes in memory.
//!
//! A counter that each fact of a batch changes then reaches the file once, and all writes reach it in the order of their keys.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::ops::Bound;

use trunkline_model::kernel::rows::{Order, Rows, RowsMut};

/// When so many bytes have passed, the buffer is emptied.
const BYTES_MAX: usize = 4 << 20;

/// A key and its new row; `None` removes the row.
pub(super) type RowChange = (String, Option<Vec<u8>>);

pub(super) trait Table: Rows {
    /// The keys of `changes` ascend.
    fn store(&mut self, changes: &[RowChange]);
}

pub(super) struct BufferedRows<'a>(RefCell<Buffer<'a>>);

struct Buffer<'a> {
    table: &'a mut dyn Table,
    /// What the table does not have yet; `None` removes a row.
    written: BTreeMap<String, Option<Vec<u8>>>,
    /// What the table has, or lacks.
    read: HashMap<String, Option<Vec<u8>>>,
    byte_count: usize,
}

impl<'a> BufferedRows<'a> {
    /// Runs `change`. The table has all its writes afterwards.
    pub fn change<T>(table: &'a mut dyn Table, change: impl FnOnce(&mut dyn RowsMut) -> T) -> T {
        let mut rows = Self(RefCell::new(Buffer {
            table,
            written: BTreeMap::new(),
            read: HashMap::new(),
            byte_count: 0,
        }));
        let result = change(&mut rows);
        rows.0.into_inner().flush();
        result
    }
}

impl Buffer<'_> {
    fn flush(&mut self) {
        self.read.clear();
        self.byte_count = 0;
        self.table.store(&Vec::from_iter(std::mem::take(&mut self.written)));
    }

    fn make_room(&mut self, key: &str, row: Option<&Vec<u8>>) {
        if self.byte_count > BYTES_MAX {
            self.flush();
        }
        self.byte_count += key.len() + row.map_or(0, Vec::len);
    }

    fn write(&mut self, key: &str, row: Option<Vec<u8>>) {
        self.make_room(key, row.as_ref());
        self.written.insert(key.to_owned(), row);
    }
}

impl Rows for BufferedRows<'_> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        let buffer = &mut *self.0.borrow_mut();
        if let Some(row) = buffer.written.get(key).or_else(|| buffer.read.get(key)) {
            return row.clone();
        }
        let row = buffer.table.get(key);
        buffer.make_room(key, row.as_ref());
        buffer.read.insert(key.to_owned(), row.clone());
        row
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        let (buffer, within) =
            (&mut *self.0.borrow_mut(), (Bound::Included(from), Bound::Excluded(to.max(from))));
        let mut changes = Vec::new();
        while let Some(key) = buffer.written.range::<str, _>(within).next().map(|it| it.0.clone()) {
            buffer.read.remove(&key);
            changes.extend(buffer.written.remove_entry(&key));
        }
        buffer.table.store(&changes);
        buffer.table.range(from, to, order, count_max)
    }
}

impl RowsMut for BufferedRows<'_> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.0.get_mut().write(key, Some(row));
    }

    fn remove(&mut self, key: &str) {
        self.0.get_mut().write(key, None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Table for BTreeMap<String, Vec<u8>> {
        fn store(&mut self, changes: &[RowChange]) {
            assert!(changes.is_sorted());
            for (key, row) in changes {
                match row {
                    Some(row) => self.put(key, row.clone()),
                    None => RowsMut::remove(self, key),
                }
            }
        }
    }

    /// Fixed random steps on ten keys, which fill the buffer several times. Returns the first bytes of each row that was read.
    fn run(rows: &mut dyn RowsMut) -> Vec<Vec<Vec<u8>>> {
        let (mut state, mut seen) = (1_u64, Vec::new());
        for step in 0..5_000_u32 {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let [action, first, second, ..] = state.to_be_bytes().map(|it| it % 10);
            let (key, end) = (first.to_string(), first.max(second).to_string());
            let mut note = |read: Vec<Vec<u8>>| seen.push(read.iter().map(|it| it[..4].to_vec()).collect());
            match action {
                0..3 => rows.put(&key, step.to_be_bytes().repeat(4_000)),
                3 => rows.remove(&key),
                4 => note(rows.range(&key, &end, Order::Ascending, 2)),
                5 => note(rows.range(&key, &end, Order::Descending, 9)),
                _ => note(Vec::from_iter(rows.get(&key))),
            }
        }
        seen
    }

    #[test]
    fn buffered_rows_answer_and_end_as_plain_ones_do() {
        let (mut plain, mut table) = (BTreeMap::new(), BTreeMap::new());
        assert!(run(&mut plain) == BufferedRows::change(&mut table, run) && plain == table);
    }
}
