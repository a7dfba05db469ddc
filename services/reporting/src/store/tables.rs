//! The tables of the store.

use redb::{Database, ReadableDatabase, ReadableTable, TableDefinition};

use super::{Durability, StoreError, VERSION, VERSION_READ_MIN, failed};

/// Single values by name.
pub const META: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");
/// The version of the rows.
pub const VERSION_KEY: &str = "version";
/// The number of the last checkpoint.
pub const NUMBER_KEY: &str = "checkpoint";
/// The digests of the contacts and of the work that left memory.
pub const TAKEN_OUT_KEY: &str = "taken_out";

/// How far each partition was read, by `<log>/<cell>`.
pub const MARKS: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
/// The folders of contacts that are in memory, by contact.
pub const OPEN: TableDefinition<&str, &[u8]> = TableDefinition::new("open");
/// The folders of contacts that are over, by contact.
pub const CLOSED: TableDefinition<&str, &[u8]> = TableDefinition::new("closed");
/// Timesheets, by agent.
pub const SHEETS: TableDefinition<&str, &[u8]> = TableDefinition::new("sheets");
/// Booked time, by quarter-hour and agent.
pub const QUARTERS: TableDefinition<(i64, &str), &[u8]> = TableDefinition::new("quarters");
/// Names by number, from 1.
pub const NAMES: TableDefinition<u32, &str> = TableDefinition::new("names");
/// Messages of closed contacts: company, when it was left, contact.
pub const VOICEMAILS: TableDefinition<(u32, i64, &str), ()> = TableDefinition::new("voicemails");

/// Names a chunk: company, day, number.
pub type ChunkKey = (u32, i32, u32);
/// What a chunk holds, without its rows.
pub const HEADS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("heads");
/// [`super::columns::IndexRow`]
pub const LINES: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("lines");
/// Packed numbers of callers.
pub const NUMBERS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("numbers");
/// Ids of contacts.
pub const IDS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("ids");
/// [`super::columns::StayLine`]
pub const STAYS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("stays");

/// Makes the tables of a new store; gives the version of the rows.
pub fn make(db: &Database) -> Result<u8, StoreError> {
    let known = {
        let read = db.begin_read().map_err(failed("read"))?;
        match read.open_table(META) {
            Ok(meta) => meta.get(VERSION_KEY).map_err(failed("read"))?.map(|it| it.value().to_vec()),
            Err(redb::TableError::TableDoesNotExist(_)) => None,
            Err(error) => return Err(failed("read")(error)),
        }
    };
    match known.as_deref() {
        Some([version]) if (VERSION_READ_MIN..=VERSION).contains(version) => return Ok(*version),
        Some(_) => return Err(StoreError::Version),
        None => {}
    }
    let mut write = db.begin_write().map_err(failed("write"))?;
    write.set_durability(Durability::Immediate).map_err(failed("write"))?;
    write.set_quick_repair(true);
    {
        let made = failed::<redb::TableError>;
        write.open_table(MARKS).map_err(made("make"))?;
        write.open_table(OPEN).map_err(made("make"))?;
        write.open_table(CLOSED).map_err(made("make"))?;
        write.open_table(SHEETS).map_err(made("make"))?;
        write.open_table(QUARTERS).map_err(made("make"))?;
        write.open_table(NAMES).map_err(made("make"))?;
        write.open_table(VOICEMAILS).map_err(made("make"))?;
        write.open_table(HEADS).map_err(made("make"))?;
        write.open_table(LINES).map_err(made("make"))?;
        write.open_table(NUMBERS).map_err(made("make"))?;
        write.open_table(IDS).map_err(made("make"))?;
        write.open_table(STAYS).map_err(made("make"))?;
        let mut meta = write.open_table(META).map_err(made("make"))?;
        meta.insert(VERSION_KEY, [VERSION].as_slice()).map_err(failed("write"))?;
    }
    write.commit().map_err(failed("write"))?;
    Ok(VERSION)
}
