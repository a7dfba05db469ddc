//! Answers from the store: the ledger of a company and a month, what is known of items, and how far the logs were read.

use std::collections::BTreeMap;

use redb::ReadableTable;
use trunkline_billing_rules::{EntryKind, Ledger, MeasuredWork, Month};
use trunkline_model::facts::BillingFact;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, EventId, ItemId, LogName, Position, Timestamp};
use trunkline_runtime_host::sources::{Mark, Marks};

use super::enter::{CompanyState, Totals, mark_name, totals_of};
use super::rows::{RowError, body_of, fact_of, state_of};
use super::tables::{COMPANIES, FIGURES, ITEMS, KINDS, MARKS, META, number_of, table_of};
use super::{DatabaseError, ReadPosition, Store, bad_row, failed};

/// An encoded fact.
#[derive(Clone, Copy)]
pub(crate) enum LedgerRow<'a> {
    Billing(&'a [u8]),
    Figures(&'a [u8]),
}

impl Store {
    /// Visits everything of a company that happened within `reach`, and all that was published of `month` and its quarter.
    /// Returns the last sequence of the company's stream.
    pub fn month_rows(
        &self,
        company_id: &CompanyId,
        month: Month,
        reach: (Timestamp, Timestamp),
        mut visit: impl FnMut(LedgerRow<'_>),
    ) -> Result<u64, DatabaseError> {
        let read = self.reading()?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else { return Ok(0) };
        let known = CompanyState::of(row.value());
        let (from, to) = (reach.0.0, reach.1.0);
        for kind in KINDS {
            // Measured work is indexed by its start, and may extend into the range from before it.
            let from = if kind == EntryKind::Measured { from.saturating_sub(known.longest) } else { from };
            let entries = read.open_table(table_of(kind)).map_err(failed("read"))?;
            for row in
                entries.range((known.number, from, "")..(known.number, to, "")).map_err(failed("read"))?
            {
                let (key, row) = row.map_err(failed("read"))?;
                visit(LedgerRow::Billing(body_of(row.value()).map_err(bad_row(key.value().2))?));
            }
        }
        let (first, last) = (month.quarter().0.to_string(), format!("{month}~"));
        let figures = read.open_table(FIGURES).map_err(failed("read"))?;
        let of_quarter = (known.number, first.as_str())..=(known.number, last.as_str());
        for row in figures.range(of_quarter).map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            visit(LedgerRow::Figures(body_of(row.value()).map_err(bad_row("published figures"))?));
        }
        Ok(known.sequence)
    }

    /// A ledger with the entries of these items.
    pub fn entries(&self, item_ids: impl IntoIterator<Item = ItemId>) -> Result<Ledger, DatabaseError> {
        let read = self.reading()?;
        let items = read.open_table(ITEMS).map_err(failed("read"))?;
        let mut tables = BTreeMap::new();
        for kind in KINDS {
            tables.insert(number_of(kind), read.open_table(table_of(kind)).map_err(failed("read"))?);
        }
        let mut ledger = Ledger::default();
        for item_id in item_ids {
            let place = items.get(item_id.as_str()).map_err(failed("read"))?;
            let Some((number, company, at)) = place.map(|it| it.value()) else { continue };
            let Some(table) = tables.get(&number) else { continue };
            if let Some(row) = table.get((company, at, item_id.as_str())).map_err(failed("read"))? {
                ledger.fold(&fact_of::<BillingFact>(row.value()).map_err(bad_row(&item_id))?);
            }
        }
        Ok(ledger)
    }

    /// Those of these items that are measured work or recorded costs.
    pub fn measured(
        &self,
        item_ids: impl IntoIterator<Item = ItemId>,
    ) -> Result<BTreeMap<ItemId, MeasuredWork>, DatabaseError> {
        let read = self.reading()?;
        let items = read.open_table(ITEMS).map_err(failed("read"))?;
        let entries = read.open_table(table_of(EntryKind::Measured)).map_err(failed("read"))?;
        let mut found = BTreeMap::new();
        for item_id in item_ids {
            let place = items.get(item_id.as_str()).map_err(failed("read"))?.map(|it| it.value());
            let Some((_, company, at)) = place.filter(|it| it.0 == number_of(EntryKind::Measured)) else {
                continue;
            };
            let row = entries.get((company, at, item_id.as_str())).map_err(failed("read"))?;
            let row = row.map(|it| fact_of::<BillingFact>(it.value()));
            let fact = row.transpose().map_err(bad_row(&item_id))?;
            found.extend(fact.and_then(|it| Some((item_id, MeasuredWork::of(&it.fact)?))));
        }
        Ok(found)
    }

    /// The decision about a released piece of work.
    pub fn released(
        &self,
        company_id: &CompanyId,
        item_id: &ItemId,
    ) -> Result<Option<BillingFact>, DatabaseError> {
        let read = self.reading()?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else { return Ok(None) };
        let number = row.value().0;
        let entries = read.open_table(table_of(EntryKind::Released)).map_err(failed("read"))?;
        for row in
            entries.range((number, i64::MIN, "")..(number + 1, i64::MIN, "")).map_err(failed("read"))?
        {
            let (key, row) = row.map_err(failed("read"))?;
            if key.value().2 == item_id.as_str() {
                return Ok(Some(fact_of(row.value()).map_err(bad_row(item_id))?.fact));
            }
        }
        Ok(None)
    }

    /// The last sequence of a company's stream in this cell; `None` if the store has nothing of the company.
    pub fn sequence(&self, company_id: &CompanyId) -> Result<Option<u64>, DatabaseError> {
        let companies = self.reading()?.open_table(COMPANIES).map_err(failed("read"))?;
        Ok(companies.get(company_id.as_str()).map_err(failed("read"))?.map(|row| row.value().1))
    }

    /// The totals of the whole ledger.
    pub fn totals(&self) -> Result<Totals, DatabaseError> {
        totals_of(&self.reading()?.open_table(META).map_err(failed("read"))?)
    }

    /// The totals and the last sequence of each company, as of one moment.
    pub fn totals_and_sequences(&self) -> Result<(Totals, BTreeMap<String, u64>), DatabaseError> {
        let read = self.reading()?;
        let totals = totals_of(&read.open_table(META).map_err(failed("read"))?)?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let mut sequences = BTreeMap::new();
        for row in companies.iter().map_err(failed("read"))? {
            let (name, row) = row.map_err(failed("read"))?;
            if row.value().1 > 0 {
                sequences.insert(name.value().to_owned(), row.value().1);
            }
        }
        Ok((totals, sequences))
    }

    /// How far a fold has read a partition; `None` before its first record.
    pub fn read_to(
        &self,
        fold: &str,
        log: LogName,
        cell: Cell,
    ) -> Result<Option<ReadPosition>, DatabaseError> {
        read_position(&self.reading()?.open_table(MARKS).map_err(failed("read"))?, fold, log, cell)
    }
}

pub(super) fn read_position(
    marks: &impl ReadableTable<&'static str, &'static [u8]>,
    fold: &str,
    log: LogName,
    cell: Cell,
) -> Result<Option<ReadPosition>, DatabaseError> {
    let name = mark_name(fold, cell);
    let Some(row) = marks.get(name.as_str()).map_err(failed("read"))? else { return Ok(None) };
    let (marks, proof): (Vec<u8>, Option<(Option<Position>, EventId)>) =
        state_of(row.value()).map_err(bad_row(&name))?;
    let marks = Marks::from_bytes(&marks).ok_or(RowError::State).map_err(bad_row(&name))?;
    let mark: Option<Mark> = marks.0.get(&(log, cell)).cloned();
    Ok(mark.map(|mark| ReadPosition { mark, proof }))
}
