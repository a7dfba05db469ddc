//! The numbers of closed contacts, for searches. A sealed number is opened at the first search of its chunk, and then stays in
//! memory, never on disk.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use redb::ReadableTable;
use trunkline_model::vocabulary::{CompanyId, PhoneNumber, Timestamp};
use trunkline_runtime_keys::KeyStore;

use super::chunks::{DAY_MS, HeadRow, intact};
use super::columns::{IN_ROW, ids, pack};
use super::read::StoreSnapshot;
use super::tables::{CLOSED, ChunkKey, IDS, NUMBERS};
use super::{DatabaseError, bad_row, failed};
use crate::rows::{FolderRow, unseal};

/// The packed numbers of a chunk's contacts; zero for none, or an erased one.
#[derive(Default, Clone)]
pub(super) struct ChunkNumbers {
    /// The [`KeyStore::day_version`] and the count of erasures with which they were opened.
    version: (u64, usize),
    /// By line.
    pub callers: Vec<u64>,
    /// The numbers that callbacks go to, by line, where a contact has one.
    pub callbacks: BTreeMap<usize, u64>,
}

/// The opened numbers of the chunks that were searched: 8 bytes a contact.
#[derive(Default)]
pub(super) struct NumberCache {
    chunks: Mutex<BTreeMap<ChunkKey, Arc<ChunkNumbers>>>,
    /// Held while a chunk is opened, so that searches at the same time do not each open it.
    opening: Mutex<()>,
}

impl NumberCache {
    pub(super) fn remove(&self, key: ChunkKey) {
        self.chunks.lock().remove(&key);
    }
}

/// Opens and packs a number, with the keys in memory.
pub(super) fn open_packed(keys: &KeyStore, number: Option<&str>) -> u64 {
    number.and_then(|it| keys.open_cached(it)).map_or(0, |it| pack(&it))
}

/// As [`open_packed`].
pub(super) fn open_number(keys: &KeyStore, number: Option<&PhoneNumber>) -> u64 {
    open_packed(keys, number.map(PhoneNumber::reveal))
}

impl StoreSnapshot {
    /// The numbers of a chunk. It may have more lines than this snapshot.
    pub(super) fn numbers(
        &self,
        keys: &KeyStore,
        company_id: &CompanyId,
        (key, head): (ChunkKey, &HeadRow),
    ) -> Result<Arc<ChunkNumbers>, DatabaseError> {
        if head.anonymous {
            return Ok(Arc::default());
        }
        let day = Timestamp(i64::from(key.1) * DAY_MS);
        let erasures = keys.erasures_of(company_id.as_str(), day);
        let version = (keys.day_version(company_id, day), erasures);
        let usable = |it: &Arc<ChunkNumbers>| it.version == version;
        let complete = |it: &Arc<ChunkNumbers>| it.callers.len() >= head.line_count as usize;
        let cached = || self.numbers.chunks.lock().get(&key).cloned().filter(usable);
        if let Some(numbers) = cached().filter(complete) {
            return Ok(numbers);
        }
        let table = self.read.open_table(NUMBERS).map_err(failed("read"))?;
        let Some(column) = table.get(key).map_err(failed("read"))? else { return Ok(Arc::default()) };
        let (column, _) = intact(column.value(), head.numbers_sum)?.as_chunks();
        let column: Vec<u64> = column.iter().copied().map(u64::from_le_bytes).collect();
        if erasures == 0 && !column.contains(&IN_ROW) {
            return Ok(Arc::new(ChunkNumbers { callers: column, ..ChunkNumbers::default() }));
        }

        let _opening = self.numbers.opening.lock();
        // A chunk only grows, so the lines that were opened before stay valid.
        let mut numbers =
            cached().map_or_else(|| ChunkNumbers { version, ..ChunkNumbers::default() }, |it| (*it).clone());
        let closed = self.read.open_table(CLOSED).map_err(failed("read"))?;
        let table = self.read.open_table(IDS).map_err(failed("read"))?;
        let Some(names) = table.get(key).map_err(failed("read"))? else { return Ok(Arc::default()) };
        let lines = column.into_iter().zip(ids(intact(names.value(), head.ids_sum)?));
        for (line, (mut number, contact_id)) in lines.enumerate().skip(numbers.callers.len()) {
            let erased = |at| erasures > 0 && keys.is_erased(company_id.as_str(), contact_id, at);
            if number == IN_ROW || erased(day) {
                let row = closed.get(contact_id).map_err(failed("read"))?;
                let row =
                    row.map(|it| unseal::<FolderRow>(it.value())).transpose().map_err(bad_row(contact_id))?;
                let row = row.and_then(|it| it.contact).filter(|it| !erased(Timestamp(it.arrived_at)));
                number = open_packed(keys, row.as_ref().and_then(|it| it.caller.as_deref()));
                let callback = row.as_ref().and_then(|it| it.callback_number.as_deref());
                numbers.callbacks.extend(callback.map(|it| (line, open_packed(keys, Some(it)))));
            }
            numbers.callers.push(number);
        }
        let numbers = Arc::new(numbers);
        self.numbers.chunks.lock().insert(key, numbers.clone());
        Ok(numbers)
    }
}
