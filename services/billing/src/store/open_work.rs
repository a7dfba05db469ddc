//! Open work: contacts, offers and sessions in progress, with the log positions that they reflect.

use redb::ReadableTable;
use trunkline_billing_rules::Meter;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime_host::sources::Marks;

use super::rows::{RowError, state_of, state_row};
use super::tables::OPEN_WORK;
use super::{DatabaseError, Store, bad_row, failed};

#[derive(Debug, Clone, Default)]
pub(crate) struct OpenWork {
    pub meter: Meter,
    /// How far contacts, agents and the directory were read. All work that ended up to there is in the ledger, or waits for a price.
    pub marks: Marks,
}

impl Store {
    /// Saves the open work.
    pub fn save_open_work(&self, cell: Cell, open_work: OpenWork) -> Result<(), DatabaseError> {
        let row = state_row(&(open_work.meter, open_work.marks.to_bytes()));
        self.write(|write| {
            let mut table = write.open_table(OPEN_WORK).map_err(failed("write"))?;
            table.insert(cell.to_string().as_str(), row.as_slice()).map_err(failed("write"))?;
            Ok(())
        })
    }

    /// The open work as last saved; `None` before the first time.
    pub fn open_work(&self, cell: Cell) -> Result<Option<OpenWork>, DatabaseError> {
        let read = self.reading()?;
        let table = read.open_table(OPEN_WORK).map_err(failed("read"))?;
        let Some(row) = table.get(cell.to_string().as_str()).map_err(failed("read"))? else {
            return Ok(None);
        };
        let (meter, marks): (Meter, Vec<u8>) = state_of(row.value()).map_err(bad_row("the open work"))?;
        let marks = Marks::from_bytes(&marks).ok_or(RowError::State).map_err(bad_row("the open work"))?;
        Ok(Some(OpenWork { meter, marks }))
    }
}
