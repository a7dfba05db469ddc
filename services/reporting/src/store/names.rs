//! Interned names: companies, queues, agents and causes are stored once, and rows hold their numbers.

use std::collections::BTreeMap;

use parking_lot::RwLock;
use redb::{Database, ReadableDatabase, ReadableTable, Table};

use super::tables::NAMES;
use super::{DatabaseError, failed};

#[derive(Default)]
struct NameTable {
    numbers: BTreeMap<String, u32>,
    /// By number; the first is 1.
    texts: Vec<String>,
    /// The number of names on disk.
    saved: usize,
}

/// The table of names. There are as many as queues and agents, so it is in memory.
pub struct Names(RwLock<NameTable>);

impl Names {
    /// Reads those on disk.
    pub fn read(db: &Database) -> Result<Self, DatabaseError> {
        let read = db.begin_read().map_err(failed("read"))?;
        let table = read.open_table(NAMES).map_err(failed("read"))?;
        let mut known = NameTable::default();
        for entry in table.iter().map_err(failed("read"))? {
            let (_, text) = entry.map_err(failed("read"))?;
            known.texts.push(text.value().to_owned());
            known.numbers.insert(text.value().to_owned(), known.texts.len() as u32);
        }
        known.saved = known.texts.len();
        Ok(Self(RwLock::new(known)))
    }

    /// The number of a name; a new one when it has none yet. Zero for the empty name.
    pub fn number(&self, text: &str) -> u32 {
        if text.is_empty() {
            return 0;
        }
        if let Some(number) = self.find(text) {
            return number;
        }
        let mut known = self.0.write();
        known.texts.push(text.to_owned());
        let number = known.texts.len() as u32;
        known.numbers.insert(text.to_owned(), number);
        number
    }

    /// The number of a name that has one.
    pub fn find(&self, text: &str) -> Option<u32> {
        self.0.read().numbers.get(text).copied()
    }

    /// The name of a number; empty for zero.
    pub fn text(&self, number: u32) -> String {
        let known = self.0.read();
        let place = (number as usize).checked_sub(1);
        place.and_then(|place| known.texts.get(place)).cloned().unwrap_or_default()
    }

    /// Writes the unsaved names, and returns the new total for [`Names::saved`].
    pub fn save(&self, table: &mut Table<'_, u32, &'static str>) -> Result<usize, DatabaseError> {
        let known = self.0.read();
        for (place, text) in known.texts.iter().enumerate().skip(known.saved) {
            table.insert(place as u32 + 1, text.as_str()).map_err(failed("write"))?;
        }
        Ok(known.texts.len())
    }

    /// Records that the transaction that saved `count` names is committed.
    pub fn saved(&self, count: usize) {
        self.0.write().saved = count;
    }
}
