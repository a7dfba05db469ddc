//! The tables of the store.

use redb::{TableDefinition, TableError, WriteTransaction};
pub use trunkline_runtime_host::database::META;
use trunkline_runtime_host::database::Schema;

pub use crate::rows::ReportSchema;

pub const NUMBER_KEY: &str = "checkpoint";
/// When the store was built beside another one, in milliseconds.
pub const REBUILT_KEY: &str = "rebuilt_at";
/// Present until the store has caught up for the first time.
pub const INCOMPLETE_KEY: &str = "incomplete";
/// The digests of the evicted contacts and work.
pub const TAKEN_OUT_KEY: &str = "taken_out";

/// How far each partition was read, by `<log>/<cell>`.
pub const MARKS: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
/// The stored data of contacts that are in memory, by contact.
pub const OPEN: TableDefinition<&str, &[u8]> = TableDefinition::new("open");
/// The stored data of finished contacts, by contact.
pub const CLOSED: TableDefinition<&str, &[u8]> = TableDefinition::new("closed");
/// What the fold of work holds of each contact: a saved `ContactState`.
pub const OPEN_WORK: TableDefinition<&str, &[u8]> = TableDefinition::new("open_work");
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
pub const HEADS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("heads");
/// [`super::columns::IndexRow`]
pub const LINES: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("lines");
/// Packed numbers of callers.
pub const NUMBERS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("numbers");
pub const IDS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("ids");
/// [`super::columns::StayLine`]
pub const STAYS: TableDefinition<ChunkKey, &[u8]> = TableDefinition::new("stays");

impl Schema for ReportSchema {
    const NAME: &'static str = "report store";
    const VERSION: u8 = 10;
    /// Version 5 has no checksums of columns, and version 6 no segments, results or notes: their figures are approximate.
    /// Version 7 has no response times, and counts closed digital contacts as calls in the channel mix.
    /// Version 8 has the same rows as 9, but a stop during a checkpoint may have stored contacts twice.
    /// Version 9 has no work slices (`rows/work_v9.rs`), and no visits for consultations.
    ///
    /// The saved states of `trunkline_work` have no versions of their own, so a change to them needs a new version here.
    const VERSION_READ_MIN: u8 = 5;

    fn create_tables(write: &WriteTransaction) -> Result<(), TableError> {
        for table in [MARKS, OPEN, OPEN_WORK, CLOSED, SHEETS] {
            write.open_table(table)?;
        }
        for table in [HEADS, LINES, NUMBERS, IDS, STAYS] {
            write.open_table(table)?;
        }
        write.open_table(QUARTERS)?;
        write.open_table(NAMES)?;
        write.open_table(VOICEMAILS).map(drop)
    }

    fn adapt_outdated(write: &WriteTransaction) -> Result<(), TableError> {
        write.open_table(OPEN_WORK).map(drop)
    }
}
