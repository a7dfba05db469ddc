//! A cache of the current cost of invoiced months, so that the next invoice need not recompute a month that has not changed.
//!
//! A month is settled in two steps, so that a concurrent fact is not missed. First a placeholder is written, then the work is
//! read and added up. The result is stored only if no fact in the month's range has removed the placeholder meanwhile.
//!
//! The lines are cached in the store of cell 0. Other cells cache a digest of their part of the month in the same way, and those
//! digests are among the definitions under which the lines hold.

use redb::{ReadableTable, WriteTransaction};
use trunkline_model::facts::InvoiceLine;
use trunkline_model::kernel::{StateHash, StateHasher};
use trunkline_model::vocabulary::{CompanyId, Month, Timestamp};

use super::enter::{Companies, CompanyState};
use super::rows::{state_of, state_row};
use super::tables::{COMPANIES, META, SETTLED, SETTLINGS_KEY};
use super::{DatabaseError, LedgerRow, Store, bad_row, failed};

/// Number, from and to; the digest of the definitions, and the lines once they are there.
type Row = ((u64, Timestamp, Timestamp), (String, Option<Vec<InvoiceLine>>));

/// A month that is being added up.
#[derive(Debug, Clone)]
pub(crate) struct Settling {
    company_id: CompanyId,
    month: String,
    number: u64,
    reach: (Timestamp, Timestamp),
    definitions: String,
}

impl Store {
    /// The lines of a settled month, if it was added up under the same definitions and no fact has affected it since.
    pub fn settled(
        &self,
        company_id: &CompanyId,
        month: &str,
        definitions: &StateHash,
    ) -> Result<Option<Vec<InvoiceLine>>, DatabaseError> {
        let row = self.settled_row(company_id, month)?;
        Ok(row.and_then(|(_, (known, lines))| lines.filter(|_| known == definitions.to_string())))
    }

    /// The digest of [`Store::month_rows`].
    pub fn month_digest(
        &self,
        company_id: &CompanyId,
        month: Month,
        reach: (Timestamp, Timestamp),
    ) -> Result<String, DatabaseError> {
        let name = format!("{month}/digest");
        if let Some(((_, from, to), (digest, Some(_)))) = self.settled_row(company_id, &name)?
            && (from, to) == reach
        {
            return Ok(digest);
        }
        let mut settling = self.begin_settling(company_id, &name, reach, &StateHash([0; 32]))?;
        let mut hasher = StateHasher::new();
        self.month_rows(company_id, month, reach, |(LedgerRow::Billing(it) | LedgerRow::Figures(it))| {
            _ = hasher.bytes(it)
        })?;
        settling.definitions = hasher.finish().to_string();
        self.settle(&settling, Vec::new())?;
        Ok(settling.definitions)
    }

    fn settled_row(&self, company_id: &CompanyId, month: &str) -> Result<Option<Row>, DatabaseError> {
        let read = self.reading()?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else { return Ok(None) };
        let table = read.open_table(SETTLED).map_err(failed("read"))?;
        let Some(row) = table.get((row.value().0, month)).map_err(failed("read"))? else { return Ok(None) };
        state_of(row.value()).map(Some).map_err(bad_row(month))
    }

    /// Writes the placeholder for a month whose lines depend on facts within `reach`. Read those facts afterwards.
    pub fn begin_settling(
        &self,
        company_id: &CompanyId,
        month: &str,
        reach: (Timestamp, Timestamp),
        definitions: &StateHash,
    ) -> Result<Settling, DatabaseError> {
        self.write(|write| {
            let mut meta = write.open_table(META).map_err(failed("write"))?;
            let before = meta.get(SETTLINGS_KEY).map_err(failed("read"))?.map(|it| state_of(it.value()));
            let number = before.transpose().map_err(bad_row(SETTLINGS_KEY))?.unwrap_or(0_u64) + 1;
            meta.insert(SETTLINGS_KEY, state_row(&number).as_slice()).map_err(failed("write"))?;
            let mut companies = Companies::open(write)?;
            let known = companies.get(company_id)?;
            known.settled_until = reach.1.0.max(known.settled_until);
            let settling = Settling {
                company_id: company_id.clone(),
                month: month.to_owned(),
                number,
                reach,
                definitions: definitions.to_string(),
            };
            put(write, known, &settling, None)?;
            companies.save()?;
            Ok(settling)
        })
    }

    /// Stores the lines of a month, unless a fact has removed its placeholder.
    pub fn settle(&self, settling: &Settling, lines: Vec<InvoiceLine>) -> Result<(), DatabaseError> {
        self.write(|write| {
            let mut companies = Companies::open(write)?;
            let known = companies.get(&settling.company_id)?;
            let number = {
                let table = write.open_table(SETTLED).map_err(failed("read"))?;
                let row = table.get((known.number, settling.month.as_str())).map_err(failed("read"))?;
                let row: Option<Result<Row, _>> = row.map(|it| state_of(it.value()));
                row.transpose().map_err(bad_row(&settling.month))?.map(|it| it.0.0)
            };
            if number == Some(settling.number) {
                put(write, known, settling, Some(lines))?;
            }
            Ok(())
        })
    }
}

fn put(
    write: &WriteTransaction,
    known: &CompanyState,
    it: &Settling,
    lines: Option<Vec<InvoiceLine>>,
) -> Result<(), DatabaseError> {
    let row: Row = ((it.number, it.reach.0, it.reach.1), (it.definitions.clone(), lines));
    let mut table = write.open_table(SETTLED).map_err(failed("write"))?;
    table.insert((known.number, it.month.as_str()), state_row(&row).as_slice()).map_err(failed("write"))?;
    Ok(())
}

/// Invalidates the settled months that depend on the time from `from` to `to`.
pub(super) fn unsettle(
    write: &WriteTransaction,
    known: &CompanyState,
    from: Timestamp,
    to: Timestamp,
) -> Result<(), DatabaseError> {
    if from.0 >= known.settled_until {
        return Ok(());
    }
    let mut table = write.open_table(SETTLED).map_err(failed("write"))?;
    let mut gone = Vec::new();
    for row in table.range((known.number, "")..(known.number + 1, "")).map_err(failed("read"))? {
        let (key, row) = row.map_err(failed("read"))?;
        let month = key.value().1.to_owned();
        let ((_, begin, end), _): Row = state_of(row.value()).map_err(bad_row(&month))?;
        if from < end && begin <= to {
            gone.push(month);
        }
    }
    for month in gone {
        table.remove((known.number, month.as_str())).map_err(failed("write"))?;
    }
    Ok(())
}
