//! Writes facts of the billing log and of the reports log to the store.

use std::collections::BTreeMap;

use redb::{ReadableTable, Table, WriteTransaction};
use trunkline_billing_rules::{Entry, EntryKind, Ledger, Month};
use trunkline_model::facts::{BillingFact, Delivered, FiguresPublished, Recorded, ReportFact};
use trunkline_model::kernel::{Projection, SetHash};
use trunkline_model::vocabulary::{Cell, CompanyId, EventId, LogName, Position};
use trunkline_runtime_host::sources::{Mark, Marks};

use super::documents::put_document;
use super::read::read_position;
use super::rows::{fact_of, fact_row, state_of, state_row};
use super::settled::unsettle;
use super::tables::{COMPANIES, FIGURES, ITEMS, Key, MARKS, META, TOTALS_KEY, number_of, table_of};
use super::waiting::UnpricedTables;
use super::{DatabaseError, Store, Waiting, bad_row, failed};

/// How far a fold has read a partition of the billing log.
#[derive(Debug, Clone)]
pub(crate) struct ReadPosition {
    /// The last record read, with the lanes there.
    pub mark: Mark,
    /// The fact after a position, which shows whether a log is the one that was folded.
    pub proof: Option<(Option<Position>, EventId)>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Totals {
    pub entries: SetHash,
    pub item_count: u64,
    /// Work that could not be priced.
    pub unrated_count: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct CompanyState {
    pub number: u32,
    /// The last fact of its stream.
    pub sequence: u64,
    /// Its longest work, in milliseconds.
    pub longest: i64,
    /// The end of its last settled month.
    pub settled_until: i64,
}

impl CompanyState {
    pub fn of((number, sequence, longest, settled_until): (u32, u64, i64, i64)) -> Self {
        Self { number, sequence, longest, settled_until }
    }
}

pub(super) struct Companies<'t> {
    table: Table<'t, &'static str, (u32, u64, i64, i64)>,
    known: BTreeMap<CompanyId, CompanyState>,
}

impl<'t> Companies<'t> {
    pub fn open(write: &'t WriteTransaction) -> Result<Self, DatabaseError> {
        Ok(Self { table: write.open_table(COMPANIES).map_err(failed("write"))?, known: BTreeMap::new() })
    }

    /// The state of a company; a new one gets the next number.
    pub fn get(&mut self, company_id: &CompanyId) -> Result<&mut CompanyState, DatabaseError> {
        if !self.known.contains_key(company_id) {
            let row = self.table.get(company_id.as_str()).map_err(failed("read"))?.map(|it| it.value());
            let known = match row {
                Some(row) => CompanyState::of(row),
                None => {
                    let next = redb::ReadableTableMetadata::len(&self.table).map_err(failed("read"))? + 1;
                    let number = u32::try_from(next).unwrap_or(u32::MAX);
                    let row = (number, 0, 0, i64::MIN);
                    self.table.insert(company_id.as_str(), row).map_err(failed("write"))?;
                    CompanyState::of(row)
                }
            };
            self.known.insert(company_id.clone(), known);
        }
        self.known.get_mut(company_id).ok_or(DatabaseError::Closed)
    }

    pub fn save(mut self) -> Result<(), DatabaseError> {
        for (company_id, it) in &self.known {
            let row = (it.number, it.sequence, it.longest, it.settled_until);
            self.table.insert(company_id.as_str(), row).map_err(failed("write"))?;
        }
        Ok(())
    }
}

pub(super) fn totals_of(
    meta: &impl ReadableTable<&'static str, &'static [u8]>,
) -> Result<Totals, DatabaseError> {
    let Some(row) = meta.get(TOTALS_KEY).map_err(failed("read"))? else { return Ok(Totals::default()) };
    let numbers: Vec<u64> = state_of(row.value()).map_err(bad_row("the totals"))?;
    let [a, b, c, d, item_count, unrated_count] = numbers[..] else { return Ok(Totals::default()) };
    Ok(Totals { entries: SetHash::from_numbers([a, b, c, d]), item_count, unrated_count })
}

/// The name of a mark: `ledger/0`.
pub(super) fn mark_name(fold: &str, cell: Cell) -> String {
    format!("{fold}/{cell}")
}

impl Store {
    /// Writes records of a cell's billing log to the ledger, with unpriced work and the read position of `fold`. Records that
    /// were entered before change nothing.
    ///
    /// # Errors
    /// When the database fails; nothing is changed then.
    pub fn enter(
        &self,
        fold: &str,
        cell: Cell,
        records: &[Delivered<BillingFact>],
        waiting: &[Waiting],
        read: &ReadPosition,
    ) -> Result<(), DatabaseError> {
        self.write(|write| {
            let mut entering = LedgerTransaction::open(write)?;
            for record in records {
                for (nth, recorded) in record.outcome.facts.iter().enumerate() {
                    if recorded.fact.of_ledger() {
                        entering.enter(recorded)?;
                    } else {
                        put_document(write, &mut entering.companies, record.position, nth, recorded)?;
                    }
                }
            }
            for it in waiting {
                entering.waits.put(&mut entering.companies, &entering.items, it)?;
            }
            entering.save(write)?;
            advance(write, fold, (LogName::Billing, cell), read)
        })
    }

    /// Writes entries and unpriced work that come from another store.
    pub(super) fn enter_rows(
        &self,
        facts: &[Recorded<BillingFact>],
        waiting: &[Waiting],
    ) -> Result<(), DatabaseError> {
        self.write(|write| {
            let mut entering = LedgerTransaction::open(write)?;
            facts.iter().try_for_each(|it| entering.enter(it))?;
            waiting
                .iter()
                .try_for_each(|it| entering.waits.put(&mut entering.companies, &entering.items, it))?;
            entering.save(write)
        })
    }

    /// Stores the published figures that credits can depend on.
    pub fn learn(
        &self,
        (log, cell): (LogName, Cell),
        publications: &[Recorded<ReportFact>],
        time_zone: &str,
        mark: &Mark,
    ) -> Result<(), DatabaseError> {
        self.write(|write| {
            let mut companies = Companies::open(write)?;
            let mut figures = write.open_table(FIGURES).map_err(failed("write"))?;
            for recorded in publications {
                let ReportFact::FiguresPublished(published) = &recorded.fact;
                let mut of_terms = published.figures.clone();
                of_terms.retain(|it| it.term().is_some());
                if of_terms.is_empty() {
                    continue;
                }
                let known = companies.get(&published.company_id)?;
                let key = (known.number, published.period.as_str());
                let before = figures.get(key).map_err(failed("read"))?.map(|it| it.value().to_vec());
                if let Some(before) = before
                    && revision_of(&before)? >= published.revision
                {
                    continue;
                }
                let kept =
                    FiguresPublished { figures: of_terms, corrections: Vec::new(), ..published.clone() };
                let kept = Recorded { meta: recorded.meta.clone(), fact: ReportFact::FiguresPublished(kept) };
                figures.insert(key, fact_row(&kept).as_slice()).map_err(failed("write"))?;
                let bounds = published
                    .period
                    .split(' ')
                    .next()
                    .and_then(Month::parse)
                    .and_then(|it| it.bounds(time_zone));
                let (from, to) = bounds.unwrap_or((published.from, published.to));
                unsettle(write, known, from, to)?;
            }
            companies.save()?;
            advance(write, log.as_str(), (log, cell), &ReadPosition { mark: mark.clone(), proof: None })
        })
    }
}

/// Stores how far `fold` has read, unless it has read further: the write of a cancelled task may arrive after its successor's.
fn advance(
    write: &WriteTransaction,
    fold: &str,
    (log, cell): (LogName, Cell),
    read: &ReadPosition,
) -> Result<(), DatabaseError> {
    let mut table = write.open_table(MARKS).map_err(failed("write"))?;
    if read_position(&table, fold, log, cell)?.is_some_and(|it| it.mark.position > read.mark.position) {
        return Ok(());
    }
    let marks = Marks(BTreeMap::from([((log, cell), read.mark.clone())]));
    let row = state_row(&(marks.to_bytes(), read.proof.clone()));
    table.insert(mark_name(fold, cell).as_str(), row.as_slice()).map_err(failed("write"))?;
    Ok(())
}

fn revision_of(row: &[u8]) -> Result<u32, DatabaseError> {
    let recorded = fact_of::<ReportFact>(row).map_err(bad_row("published figures"))?;
    let ReportFact::FiguresPublished(published) = recorded.fact;
    Ok(published.revision)
}

struct LedgerTransaction<'t> {
    write: &'t WriteTransaction,
    items: Table<'t, &'static str, (u8, u32, i64)>,
    entry_tables: BTreeMap<EntryKind, Table<'t, Key, &'static [u8]>>,
    companies: Companies<'t>,
    waits: UnpricedTables<'t>,
    totals: Totals,
}

impl<'t> LedgerTransaction<'t> {
    fn open(write: &'t WriteTransaction) -> Result<Self, DatabaseError> {
        let totals = totals_of(&write.open_table(META).map_err(failed("read"))?)?;
        let mut entry_tables = BTreeMap::new();
        for kind in super::tables::KINDS {
            entry_tables.insert(kind, write.open_table(table_of(kind)).map_err(failed("write"))?);
        }
        Ok(Self {
            write,
            items: write.open_table(ITEMS).map_err(failed("write"))?,
            entry_tables,
            companies: Companies::open(write)?,
            waits: UnpricedTables::open(write)?,
            totals,
        })
    }

    /// Enters a fact as a [`Ledger`] would, by folding it into an empty one and storing the result.
    fn enter(&mut self, recorded: &Recorded<BillingFact>) -> Result<(), DatabaseError> {
        let mut alone = Ledger::default();
        alone.fold(recorded);
        for entry in alone.entries() {
            self.put(&entry, recorded)?;
        }
        let company_id = recorded.fact.company_id();
        if recorded.meta.stream == company_id.as_str() {
            let known = self.companies.get(company_id)?;
            known.sequence = recorded.meta.sequence.max(known.sequence);
        }
        Ok(())
    }

    fn put(&mut self, entry: &Entry<'_>, recorded: &Recorded<BillingFact>) -> Result<(), DatabaseError> {
        let item_id = entry.item_id.as_str();
        let before = self.items.get(item_id).map_err(failed("read"))?.map(|it| it.value());
        let is = |kind: EntryKind| before.is_some_and(|it| it.0 == number_of(kind));
        let priced = is(EntryKind::Priced) || is(EntryKind::Measured);
        let taken = match entry.kind {
            EntryKind::Priced | EntryKind::Measured => priced,
            EntryKind::Unrated => before.is_some(),
            EntryKind::Released => priced || is(EntryKind::Released),
        };
        if taken {
            return Ok(());
        }
        let unrated_at = before.filter(|_| is(EntryKind::Unrated)).map(|it| (it.1, it.2));
        if let Some((number, at)) = unrated_at {
            self.forget_unrated((number, at, item_id))?;
        }
        let known = self.companies.get(entry.company_id)?;
        known.longest = entry.to.since(entry.from).0.max(known.longest);
        unsettle(self.write, known, entry.from, entry.to)?;
        let number = known.number;
        if entry.kind == EntryKind::Released {
            let ended_at = unrated_at.map_or(entry.to.0, |(_, at)| at);
            self.waits.remove((number, ended_at, item_id))?;
        }
        let place = (number, entry.from.0, item_id);
        if let Some(entry_table) = self.entry_tables.get_mut(&entry.kind) {
            entry_table.insert(place, fact_row(recorded).as_slice()).map_err(failed("write"))?;
        }
        let found = (number_of(entry.kind), number, entry.from.0);
        self.items.insert(item_id, found).map_err(failed("write"))?;
        self.totals.entries.add(&entry.hash());
        match entry.kind {
            EntryKind::Priced | EntryKind::Measured => self.totals.item_count += 1,
            EntryKind::Unrated => self.totals.unrated_count += 1,
            EntryKind::Released => {}
        }
        Ok(())
    }

    fn forget_unrated(&mut self, place: (u32, i64, &str)) -> Result<(), DatabaseError> {
        let Some(entry_table) = self.entry_tables.get_mut(&EntryKind::Unrated) else { return Ok(()) };
        let row = entry_table.remove(place).map_err(failed("write"))?.map(|it| it.value().to_vec());
        let Some(row) = row else { return Ok(()) };
        let mut alone = Ledger::default();
        alone.fold(&fact_of(&row).map_err(bad_row(place.2))?);
        self.totals.entries.split(&alone.entries_hash());
        self.totals.unrated_count = self.totals.unrated_count.saturating_sub(1);
        Ok(())
    }

    fn save(self, write: &WriteTransaction) -> Result<(), DatabaseError> {
        self.companies.save()?;
        let [a, b, c, d] = self.totals.entries.to_numbers();
        let numbers = vec![a, b, c, d, self.totals.item_count, self.totals.unrated_count];
        let mut meta = write.open_table(META).map_err(failed("write"))?;
        meta.insert(TOTALS_KEY, state_row(&numbers).as_slice()).map_err(failed("write"))?;
        Ok(())
    }
}
