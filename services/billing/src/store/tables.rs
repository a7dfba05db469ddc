//! The tables of the store.

use redb::{TableDefinition, TableError, WriteTransaction};
use trunkline_billing_rules::EntryKind;
pub use trunkline_runtime_host::database::META;
use trunkline_runtime_host::database::Schema;

/// The digest of all entries, and how many there are.
pub const TOTALS_KEY: &str = "totals";
/// A counter that gives each settling a unique number.
pub const SETTLINGS_KEY: &str = "settlings";

/// How far each fold has read its logs.
pub const MARKS: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
/// The work in progress, by log and cell.
pub const OPEN_WORK: TableDefinition<&str, &[u8]> = TableDefinition::new("hand");
/// Number, last fact of its stream, longest work and end of the last settled month, in milliseconds.
pub const COMPANIES: TableDefinition<&str, (u32, u64, i64, i64)> = TableDefinition::new("companies");

/// Company, time, item.
pub type Key = (u32, i64, &'static str);
type BytesTable = TableDefinition<'static, Key, &'static [u8]>;
const PRICED: BytesTable = TableDefinition::new("priced");
const MEASURED: BytesTable = TableDefinition::new("measured");
const UNRATED: BytesTable = TableDefinition::new("unrated");
const RELEASED: BytesTable = TableDefinition::new("released");
/// Where the entry of an item is: kind, company, time.
pub const ITEMS: TableDefinition<&str, (u8, u32, i64)> = TableDefinition::new("items");

/// Work that is suspended, by its end.
pub const SUSPENDED: BytesTable = TableDefinition::new("suspended");
/// Work that its company's contract does not charge, by its end. A retroactive contract may still price it.
pub const UNCHARGED: BytesTable = TableDefinition::new("uncharged");
/// The count and time of both, by company, month and unit; without a unit when a contract makes it free. Outages within
/// them count under [`OUTAGE_UNIT`].
pub const UNPRICED: TableDefinition<(u32, &str, &str), (u64, i64)> = TableDefinition::new("unpriced");
pub const OUTAGE_UNIT: &str = "outage";

/// Published figures on which credits depend, by company and month.
pub const FIGURES: TableDefinition<(u32, &str), &[u8]> = TableDefinition::new("figures");
/// Issued documents and disputes, by company, log position and index in the record.
pub const DOCUMENTS: TableDefinition<(u32, u64, u32), &[u8]> = TableDefinition::new("documents");
/// The parts of the files of documents, by document and number.
pub const FILES: TableDefinition<(&str, u64), &[u8]> = TableDefinition::new("files");
/// The last number of each seller.
pub const SERIES: TableDefinition<&str, u64> = TableDefinition::new("series");
/// The current cost of invoiced months, by company and month.
pub const SETTLED: TableDefinition<(u32, &str), &[u8]> = TableDefinition::new("settled");

pub const fn table_of(kind: EntryKind) -> BytesTable {
    match kind {
        EntryKind::Priced => PRICED,
        EntryKind::Measured => MEASURED,
        EntryKind::Unrated => UNRATED,
        EntryKind::Released => RELEASED,
    }
}

/// Every kind, in the order in which a ledger takes them.
pub const KINDS: [EntryKind; 4] =
    [EntryKind::Released, EntryKind::Unrated, EntryKind::Priced, EntryKind::Measured];

/// The number that stands for a kind in [`ITEMS`].
pub const fn number_of(kind: EntryKind) -> u8 {
    match kind {
        EntryKind::Priced => 1,
        EntryKind::Measured => 2,
        EntryKind::Unrated => 3,
        EntryKind::Released => 4,
    }
}

#[derive(Debug)]
pub struct LedgerSchema;

impl Schema for LedgerSchema {
    const NAME: &'static str = "ledger's store";
    /// Version 2: the lines of settled months have their details.
    /// Version 3: open and unpriced work is measured in work slices, and the files of documents are stored.
    const VERSION: u8 = 3;
    const VERSION_READ_MIN: u8 = 1;

    fn create_tables(write: &WriteTransaction) -> Result<(), TableError> {
        write.open_table(MARKS)?;
        write.open_table(OPEN_WORK)?;
        write.open_table(COMPANIES)?;
        for table in KINDS.map(table_of).into_iter().chain([SUSPENDED, UNCHARGED]) {
            write.open_table(table)?;
        }
        write.open_table(ITEMS)?;
        write.open_table(UNPRICED)?;
        write.open_table(FIGURES)?;
        write.open_table(DOCUMENTS)?;
        write.open_table(FILES)?;
        write.open_table(SERIES)?;
        write.open_table(SETTLED).map(drop)
    }

    /// Empties what an older program computed by its own rules and saved in another form: the cache of settled months, and open
    /// and unpriced work. The owner then reads its inputs from their start.
    fn adapt_outdated(write: &WriteTransaction) -> Result<(), TableError> {
        write.delete_table(SETTLED)?;
        write.delete_table(OPEN_WORK)?;
        write.delete_table(SUSPENDED)?;
        write.delete_table(UNCHARGED)?;
        write.delete_table(UNPRICED)?;
        Self::create_tables(write)
    }
}
