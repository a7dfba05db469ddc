//! Unpriced work: suspended until its cause is fixed, or not charged by its contract. A retroactive contract can price either
//! later, so the work is stored in full.

use redb::{ReadableTable, Table, WriteTransaction};
use trunkline_billing_api::v1::UnpricedWork;
use trunkline_billing_rules::{Count, EntryKind, Month, Unpriced, UnpricedPart, Work};
use trunkline_model::facts::UsageUnit;
use trunkline_model::vocabulary::{Cell, CompanyId, ItemId, Millis, Timestamp};

use super::enter::Companies;
use super::rows::{state_of, state_row};
use super::tables::{COMPANIES, ITEMS, Key, OUTAGE_UNIT, SUSPENDED, UNCHARGED, UNPRICED, number_of};
use super::{DatabaseError, Store, bad_row, failed};

/// The unpriced part of a piece of work, for one company.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Waiting {
    /// The cell whose owner prices it.
    pub cell: Cell,
    pub company_id: CompanyId,
    pub work: Work,
    /// Its contribution to the unpriced time; empty once it has a price.
    pub parts: Vec<UnpricedPart>,
}

/// A cursor in a company's list of work: after the work with this end time and item.
pub(crate) type Place = (Timestamp, String);

type Row = (Cell, Work, Vec<UnpricedPart>);
type UnpricedList<'t> = Table<'t, Key, &'static [u8]>;

pub(super) struct UnpricedTables<'t> {
    suspended: UnpricedList<'t>,
    uncharged: UnpricedList<'t>,
    counts: Table<'t, (u32, &'static str, &'static str), (u64, i64)>,
}

/// What a part adds to [`UNPRICED`], by unit.
fn counted(part: &UnpricedPart) -> impl Iterator<Item = (Month, &'static str, Millis)> {
    let outage = (part.outage_ms > Millis::ZERO).then_some((part.month, OUTAGE_UNIT, part.outage_ms));
    [(part.month, part.suspended.map_or("", UsageUnit::as_str), part.measured_ms)].into_iter().chain(outage)
}

impl<'t> UnpricedTables<'t> {
    pub fn open(write: &'t WriteTransaction) -> Result<Self, DatabaseError> {
        Ok(Self {
            suspended: write.open_table(SUSPENDED).map_err(failed("write"))?,
            uncharged: write.open_table(UNCHARGED).map_err(failed("write"))?,
            counts: write.open_table(UNPRICED).map_err(failed("write"))?,
        })
    }

    /// Stores unpriced work, or removes it once it no longer waits for a price.
    pub fn put(
        &mut self,
        companies: &mut Companies<'t>,
        items: &Table<'t, &'static str, (u8, u32, i64)>,
        it: &Waiting,
    ) -> Result<(), DatabaseError> {
        let number = companies.get(&it.company_id)?.number;
        let key = (number, it.work.ended_at.0, it.work.item_id.as_str());
        self.remove(key)?;
        let known = items.get(key.2).map_err(failed("read"))?.map(|it| it.value().0);
        let decided = known.is_some_and(|it| it != number_of(EntryKind::Unrated));
        let contradictory = it.work.measured.is_err();
        if decided || it.parts.is_empty() && !contradictory {
            return Ok(());
        }
        let suspended = contradictory || it.parts.iter().any(|it| it.suspended.is_some());
        let entry_table = if suspended { &mut self.suspended } else { &mut self.uncharged };
        let row: Row = (it.cell, it.work.clone(), it.parts.clone());
        entry_table.insert(key, state_row(&row).as_slice()).map_err(failed("write"))?;
        self.count(number, &it.parts, Count::merge)
    }

    pub fn remove(&mut self, key: (u32, i64, &str)) -> Result<(), DatabaseError> {
        let mut parts = Vec::new();
        for entry_table in [&mut self.suspended, &mut self.uncharged] {
            let row = entry_table.remove(key).map_err(failed("write"))?;
            let row: Option<Result<Row, _>> = row.map(|it| state_of(it.value()));
            parts.extend(row.transpose().map_err(bad_row(key.2))?.into_iter().flat_map(|it| it.2));
        }
        self.count(key.0, &parts, Count::split)
    }

    fn count(
        &mut self,
        company: u32,
        parts: &[UnpricedPart],
        change: fn(&mut Count, Count),
    ) -> Result<(), DatabaseError> {
        for (month, unit, measured_ms) in parts.iter().flat_map(counted) {
            let month = month.to_string();
            let key = (company, month.as_str(), unit);
            let before = self.counts.get(key).map_err(failed("read"))?.map(|it| it.value());
            let mut count = before.map(count_of).unwrap_or_default();
            change(&mut count, Count { work_count: 1, measured_ms });
            if count.work_count == 0 {
                self.counts.remove(key).map_err(failed("write"))?;
            } else {
                let row = (count.work_count, count.measured_ms.0);
                self.counts.insert(key, row).map_err(failed("write"))?;
            }
        }
        Ok(())
    }
}

fn count_of((work_count, measured_ms): (u64, i64)) -> Count {
    Count { work_count, measured_ms: Millis(measured_ms) }
}

/// Adds up rows of [`Store::unpriced_rows`].
pub fn unpriced_of(rows: impl IntoIterator<Item = UnpricedWork>) -> Unpriced {
    let mut unpriced = Unpriced::default();
    for row in rows {
        let (Ok(company_id), Some(month)) = (CompanyId::parse(&row.company_id), Month::parse(&row.month))
        else {
            continue;
        };
        let count = count_of((row.work_count, row.measured_ms));
        match row.unit.as_str() {
            OUTAGE_UNIT => unpriced.put_outage(company_id, month, count),
            unit => unpriced.put(
                company_id,
                month,
                UsageUnit::ALL.into_iter().find(|it| it.as_str() == unit),
                count,
            ),
        }
    }
    unpriced
}

impl Store {
    /// The time without a price: of all companies, or of one.
    pub fn unpriced_rows(&self, only: Option<&CompanyId>) -> Result<Vec<UnpricedWork>, DatabaseError> {
        let read = self.reading()?;
        let counts = read.open_table(UNPRICED).map_err(failed("read"))?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let mut unpriced = Vec::new();
        let mut add = |name: &str, number: u32| {
            for row in counts.range((number, "", "")..(number + 1, "", "")).map_err(failed("read"))? {
                let (key, count) = row.map_err(failed("read"))?;
                let (_, month, unit) = key.value();
                let (work_count, measured_ms) = count.value();
                let (company_id, month, unit) = (name.to_owned(), month.to_owned(), unit.to_owned());
                unpriced.push(UnpricedWork { company_id, month, unit, work_count, measured_ms });
            }
            Ok::<_, DatabaseError>(())
        };
        if let Some(company_id) = only {
            let row = companies.get(company_id.as_str()).map_err(failed("read"))?;
            row.map_or(Ok(()), |row| add(company_id.as_str(), row.value().0))?;
        } else {
            for row in companies.iter().map_err(failed("read"))? {
                let (name, row) = row.map_err(failed("read"))?;
                add(name.value(), row.value().0)?;
            }
        }
        Ok(unpriced)
    }

    /// A page of a company's unpriced work, starting at `after`: only suspended work, or `all` of it.
    pub fn waiting(
        &self,
        company_id: &CompanyId,
        after: &Place,
        all: bool,
        count_max: usize,
    ) -> Result<Vec<Waiting>, DatabaseError> {
        let read = self.reading()?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else {
            return Ok(Vec::new());
        };
        let (number, _, _, _) = row.value();
        let mut found: Vec<Waiting> = Vec::new();
        for table in [SUSPENDED, UNCHARGED].into_iter().take(if all { 2 } else { 1 }) {
            let entry_table = read.open_table(table).map_err(failed("read"))?;
            let from = (number, after.0.0, after.1.as_str());
            let rows = entry_table.range(from..(number + 1, i64::MIN, "")).map_err(failed("read"))?;
            let behind = rows.filter(|row| !matches!(row, Ok((key, _)) if key.value() == from));
            for row in behind.take(count_max) {
                let (key, row) = row.map_err(failed("read"))?;
                let (cell, work, parts): Row = state_of(row.value()).map_err(bad_row(key.value().2))?;
                found.push(Waiting { cell, company_id: company_id.clone(), work, parts });
            }
        }
        found.sort_by_key(|it| it.place());
        found.truncate(count_max);
        Ok(found)
    }

    /// A suspended piece of work by its item.
    pub fn suspended(
        &self,
        company_id: &CompanyId,
        item_id: &ItemId,
    ) -> Result<Option<Waiting>, DatabaseError> {
        let read = self.reading()?;
        let items = read.open_table(ITEMS).map_err(failed("read"))?;
        let unrated = items.get(item_id.as_str()).map_err(failed("read"))?.map(|it| it.value());
        drop(read);
        // Contradictory work is indexed by its item. Other work needs a scan, but there is little of it and it is rarely
        // requested.
        let mut after = match unrated {
            Some((_, _, at)) => (Timestamp(at), String::new()),
            None => (Timestamp(i64::MIN), String::new()),
        };
        loop {
            let page = self.waiting(company_id, &after, false, 1_000)?;
            let Some(last) = page.last().map(Waiting::place) else { return Ok(None) };
            if let Some(found) = page.into_iter().find(|it| it.work.item_id == *item_id) {
                return Ok(Some(found));
            }
            after = last;
        }
    }
}

impl Waiting {
    /// Its cursor in its company's list.
    pub fn place(&self) -> Place {
        (self.work.ended_at, self.work.item_id.to_string())
    }
}
