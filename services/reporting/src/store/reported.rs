//! Reads the stored contacts behind a month's report, for its reconciliation.

use std::ops::ControlFlow;

use redb::ReadableTable;
use trunkline_model::vocabulary::{CompanyId, ContactId, Timestamp};
use trunkline_reporting_rules::CountedVisit;

use super::chunks::{DAY_MS, HeadRow, day_of, intact, present};
use super::read::StoreSnapshot;
use super::stays::{self, StayDecoder};
use super::tables::{ChunkKey, HEADS, IDS, LINES, STAYS};
use super::{DatabaseError, bad_row, failed};
use crate::rows::{StoredContact, unseal};

impl StoreSnapshot {
    /// Gives at least those of a company's closed contacts that lasted into `from..to`, one at a time.
    pub fn contacts_during(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        mut each: impl FnMut(StoredContact) -> ControlFlow<()>,
    ) -> Result<(), DatabaseError> {
        let mut read = || -> Result<(), DatabaseError> {
            let table = |definition| self.read.open_table(definition).map_err(failed("read"));
            let (lines, ids) = (table(LINES)?, table(IDS)?);
            for (key, head) in self.chunks_during(company_id, range)? {
                let columns =
                    lines.get(key).map_err(failed("read"))?.zip(ids.get(key).map_err(failed("read"))?);
                let Some((lines, ids)) = columns else { continue };
                let (lines, ids) =
                    (intact(lines.value(), head.lines_sum)?, intact(ids.value(), head.ids_sum)?);
                for contact_id in present(lines, ids).filter_map(|it| ContactId::parse(it).ok()) {
                    if self.folder(&contact_id)?.is_some_and(|it| each(it).is_break()) {
                        return Ok(());
                    }
                }
            }
            Ok(())
        };
        self.noted(read())
    }

    /// Gives the visits of those contacts of [`Self::contacts_during`] that retention has removed. Returns a time before which they
    /// all ended; `None` if there is none.
    pub fn removed_during(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        mut each: impl FnMut(&[CountedVisit]),
    ) -> Result<Option<Timestamp>, DatabaseError> {
        let mut read = || -> Result<Option<Timestamp>, DatabaseError> {
            let table = self.read.open_table(STAYS).map_err(failed("read"))?;
            let (mut decoder, mut until) = (StayDecoder::new(&self.names, company_id), None);
            for (key, head) in
                self.chunks_during(company_id, range)?.into_iter().filter(|(_, it)| it.forgotten)
            {
                until = until.max(Some(Timestamp((i64::from(head.ended_day_max) + 1) * DAY_MS)));
                let Some(rows) = table.get(key).map_err(failed("read"))? else { continue };
                for contact in stays::contacts(intact(rows.value(), head.stays_sum)?) {
                    each(decoder.decode(contact, i64::from(key.1) * DAY_MS)?);
                }
            }
            Ok(until)
        };
        self.noted(read())
    }

    fn chunks_during(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
    ) -> Result<Vec<(ChunkKey, HeadRow)>, DatabaseError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(Vec::new()) };
        let heads = self.read.open_table(HEADS).map_err(failed("read"))?;
        let mut chunks = Vec::new();
        for entry in
            heads.range((company, i32::MIN, 0)..=(company, day_of(to), u32::MAX)).map_err(failed("read"))?
        {
            let (key, head) = entry.map_err(failed("read"))?;
            let head: HeadRow = unseal(head.value()).map_err(bad_row("a chunk"))?;
            if day_of(from) <= head.ended_day_max {
                chunks.push((key.value(), head));
            }
        }
        Ok(chunks)
    }
}
