//! The tables of the store.

use redb::{Database, Durability, ReadableDatabase, ReadableTable, TableDefinition};
use trunkline_billing_rules::EntryKind;

use super::{StoreError, VERSION, VERSION_READ_MIN, failed};

/// Single values by name.
pub const META: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");
/// The version of the rows.
pub const VERSION_KEY: &str = "version";
/// The digest of all entries, and how many there are.
pub const TOTALS_KEY: &str = "totals";
/// How many months were settled: names them apart.
pub const SETTLINGS_KEY: &str = "settlings";

/// How far each fold has read its logs.
pub const MARKS: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
/// The work that goes on, by log and cell.
pub const HAND: TableDefinition<&str, &[u8]> = TableDefinition::new("hand");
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
/// Work that the contract of its company does not charge, by its end. Another contract may look back and price it.
pub const UNCHARGED: BytesTable = TableDefinition::new("uncharged");
/// The count and time of both, by company, month and unit; without a unit when a contract makes it free.
pub const UNPRICED: TableDefinition<(u32, &str, &str), (u64, i64)> = TableDefinition::new("unpriced");

/// Published figures on which credits depend, by company and month.
pub const FIGURES: TableDefinition<(u32, &str), &[u8]> = TableDefinition::new("figures");
/// Issued documents and disputes, by company, position in the log and place in the record.
pub const DOCUMENTS: TableDefinition<(u32, u64, u32), &[u8]> = TableDefinition::new("documents");
/// The last number of each seller.
pub const SERIES: TableDefinition<&str, u64> = TableDefinition::new("series");
/// What invoiced months cost by now, by company and month.
pub const SETTLED: TableDefinition<(u32, &str), &[u8]> = TableDefinition::new("settled");

/// The table of a kind of entry.
pub const fn shelf(kind: EntryKind) -> BytesTable {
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
        Some([VERSION]) => return Ok(VERSION),
        Some([version]) if (VERSION_READ_MIN..VERSION).contains(version) => {
            return forget_settled(db).map(|()| *version);
        }
        Some(_) => return Err(StoreError::Version),
        None => {}
    }
    let mut write = db.begin_write().map_err(failed("write"))?;
    write.set_durability(Durability::Immediate).map_err(failed("write"))?;
    write.set_quick_repair(true);
    {
        let made = failed::<redb::TableError>;
        write.open_table(MARKS).map_err(made("make"))?;
        write.open_table(HAND).map_err(made("make"))?;
        write.open_table(COMPANIES).map_err(made("make"))?;
        for kind in KINDS {
            write.open_table(shelf(kind)).map_err(made("make"))?;
        }
        write.open_table(ITEMS).map_err(made("make"))?;
        write.open_table(SUSPENDED).map_err(made("make"))?;
        write.open_table(UNCHARGED).map_err(made("make"))?;
        write.open_table(UNPRICED).map_err(made("make"))?;
        write.open_table(FIGURES).map_err(made("make"))?;
        write.open_table(DOCUMENTS).map_err(made("make"))?;
        write.open_table(SERIES).map_err(made("make"))?;
        write.open_table(SETTLED).map_err(made("make"))?;
        let mut meta = write.open_table(META).map_err(made("make"))?;
        meta.insert(VERSION_KEY, [VERSION].as_slice()).map_err(failed("write"))?;
    }
    write.commit().map_err(failed("write"))?;
    Ok(VERSION)
}

/// Empties the cache of settled months: an older program computed them by its own rules, and saved their lines in another form.
fn forget_settled(db: &Database) -> Result<(), StoreError> {
    let mut write = db.begin_write().map_err(failed("write"))?;
    write.set_quick_repair(true);
    write.delete_table(SETTLED).map_err(failed("write"))?;
    write.open_table(SETTLED).map_err(failed("make"))?;
    write.commit().map_err(failed("write"))
}
