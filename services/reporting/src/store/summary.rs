//! Adds up the rows from which reports, contact lists and timesheets are answered.

use std::marker::PhantomData;

use redb::ReadableTable;
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_reporting_rules::{LISTED, Quarter, contact_totals};
use trunkline_runtime_host::database::VERSION_KEY;
use trunkline_runtime_host::database::admin::DatabaseSummary;

use super::chunks::{DAY_MS, HeadRow, intact};
use super::columns::{GONE, IndexRow, Row as _};
use super::stays::{self, StayDecoder};
use super::tables::{HEADS, LINES, META, QUARTERS, STAYS};
use super::{DatabaseError, StoreSnapshot, bad_row, failed};
use crate::rows::{QuarterRow, unseal};

/// The figures of stores before this version are approximate, or follow other rules than a recount.
const EXACT_SINCE: u8 = 10;

impl StoreSnapshot {
    /// Adds every closed contact and all booked time to `summary`.
    ///
    /// # Errors
    /// When the database refuses or a row cannot be read, and for a store whose figures are approximate.
    pub fn summarise(&self, summary: &mut DatabaseSummary) -> Result<(), DatabaseError> {
        let meta = self.read.open_table(META).map_err(failed("read"))?;
        if meta
            .get(VERSION_KEY)
            .map_err(failed("read"))?
            .is_some_and(|it| it.value() < [EXACT_SINCE].as_slice())
        {
            return Err(DatabaseError::Version(PhantomData));
        }
        self.noted(self.add_contacts(summary).and_then(|()| self.add_quarters(summary)))
    }

    fn add_contacts(&self, summary: &mut DatabaseSummary) -> Result<(), DatabaseError> {
        let table = |definition| self.read.open_table(definition).map_err(failed("read"));
        let (heads, lines, visits) = (table(HEADS)?, table(LINES)?, table(STAYS)?);
        for entry in heads.iter().map_err(failed("read"))? {
            let (key, head) = entry.map_err(failed("read"))?;
            let (key, head) = (key.value(), unseal::<HeadRow>(head.value()).map_err(bad_row("a chunk"))?);
            // No report shows the calls to numbers that belong to no company.
            let Ok(company_id) = CompanyId::parse(&self.names.text(key.0)) else { continue };
            let (company, begin) = (company_id.as_str(), Timestamp(i64::from(key.1) * DAY_MS));
            let shown = |line: u32| !self.hidden.get(&key).is_some_and(|it| it.contains(&line));
            if head.forgotten {
                summary.expire(company, begin, LISTED);
            } else if let Some(rows) = lines.get(key).map_err(failed("read"))? {
                let rows = IndexRow::all(intact(rows.value(), head.lines_sum)?).zip(0..);
                let count = rows.filter(|(row, line)| row.outcome != GONE && shown(*line)).count();
                summary.add(company, begin, &[(LISTED, count as u64)]);
            }
            let Some(rows) = visits.get(key).map_err(failed("read"))? else { continue };
            let mut decoder = StayDecoder::new(&self.names, &company_id);
            for contact in stays::contacts(intact(rows.value(), head.stays_sum)?).filter(|it| shown(it.line))
            {
                summary.add(company, begin, &contact_totals(decoder.decode(contact, begin.0)?));
            }
        }
        Ok(())
    }

    fn add_quarters(&self, summary: &mut DatabaseSummary) -> Result<(), DatabaseError> {
        let table = self.read.open_table(QUARTERS).map_err(failed("read"))?;
        for entry in table.iter().map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let quarter = unseal::<QuarterRow>(row.value()).and_then(Quarter::try_from);
            for (company_id, figure) in quarter.map_err(bad_row("a timesheet"))?.totals() {
                summary.add(company_id, Timestamp(key.value().0), &[figure]);
            }
        }
        Ok(())
    }
}
