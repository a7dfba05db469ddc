//! Reads evicted data: stored contacts, figures, pages of contacts, booked time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use redb::{ReadTransaction, ReadableTable};
use trunkline_model::kernel::restored;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, ContactId, LogName, Position, Timestamp};
use trunkline_reporting_rules::{ContactRecord, CountedVisit, INTERVAL, Quarter};
use trunkline_runtime_host::database::{RebuildSignal, Schema as _};

use super::chunks::{DAY_MS, HeadRow, day_of, intact};
use super::columns::{IndexRow, Row as _};
use super::day_totals::DayCache;
use super::names::Names;
use super::numbers::NumberCache;
use super::stays::{self, StayDecoder};
use super::tables::{
    CLOSED, ChunkKey, HEADS, INCOMPLETE_KEY, LINES, MARKS, META, OPEN, OPEN_WORK, QUARTERS, REBUILT_KEY,
    SHEETS, STAYS, TAKEN_OUT_KEY, VOICEMAILS,
};
use super::write::{Recalled, TakenOutRow, set_hash, stored_number};
use super::{DatabaseError, ReportSchema, Store, bad_row, failed};
use crate::book::{ReportState, Watermark};
use crate::rows::{FolderRow, QuarterRow, RowError, SheetRow, StoredContact, WatermarkRow, unseal};

/// A snapshot of the store, without the contacts that were reloaded into memory since.
pub struct StoreSnapshot {
    pub(super) read: ReadTransaction,
    pub(super) names: Arc<Names>,
    pub(super) numbers: Arc<NumberCache>,
    pub(super) days: DayCache,
    checkpoint_number: u64,
    recalled: BTreeSet<ContactId>,
    pub(super) hidden: BTreeMap<ChunkKey, BTreeSet<u32>>,
    rebuild: RebuildSignal,
}

impl Store {
    /// Takes a snapshot of the store.
    pub fn past(&self) -> Result<StoreSnapshot, DatabaseError> {
        let read = self.file.reading()?;
        let number = stored_number(&read.open_table(META).map_err(failed("read"))?)?.unwrap_or(0);
        Ok(StoreSnapshot {
            read,
            names: self.names.clone(),
            numbers: self.numbers.clone(),
            days: self.days.clone(),
            checkpoint_number: number,
            recalled: BTreeSet::new(),
            hidden: BTreeMap::new(),
            rebuild: self.file.rebuild().clone(),
        })
    }

    /// An evicted contact. `None` also when its caller was erased, after which it takes no more facts.
    pub fn closed(&self, contact_id: &ContactId) -> Result<Option<Recalled>, DatabaseError> {
        let read = self.file.reading()?;
        self.file.rebuild().watch(closed(&read, contact_id))
    }

    pub(super) fn load(&self) -> Result<ReportState, DatabaseError> {
        let past = self.past()?;
        let mut book = ReportState::new(Some(self.clone()));
        book.restore_checkpoint_number(past.checkpoint_number);
        let open = past.read.open_table(OPEN).map_err(failed("read"))?;
        for entry in open.iter().map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let row = unseal::<FolderRow>(row.value()).and_then(StoredContact::try_from);
            let contact_id = ContactId::parse(key.value()).map_err(RowError::Id);
            book.restore(&contact_id.map_err(bad_row(key.value()))?, row.map_err(bad_row(key.value()))?);
        }
        let sheets = past.read.open_table(SHEETS).map_err(failed("read"))?;
        for entry in sheets.iter().map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let agent_id = AgentId::parse(key.value()).map_err(RowError::Id).map_err(bad_row(key.value()))?;
            let row = unseal::<SheetRow>(row.value()).and_then(|it| it.decode(&agent_id));
            let (sheet, state) = row.map_err(bad_row(key.value()))?;
            book.reporting.agents.fold.restore_agent(agent_id.clone(), state);
            book.reporting.agents.restore_sheet(agent_id, sheet);
        }
        let open_work = past.read.open_table(OPEN_WORK).map_err(failed("read"))?;
        for entry in open_work.iter().map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let contact_id =
                ContactId::parse(key.value()).map_err(RowError::Id).map_err(bad_row(key.value()))?;
            let state =
                ReportSchema::unseal(row.value()).and_then(|it| restored(it).ok_or(RowError::Field("state")));
            book.reporting.agents.fold.restore_contact(contact_id, state.map_err(bad_row(key.value()))?);
        }
        let marks = past.read.open_table(MARKS).map_err(failed("read"))?;
        for entry in marks.iter().map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let row: WatermarkRow = unseal(row.value()).map_err(bad_row(key.value()))?;
            let partition = key
                .value()
                .split_once('/')
                .and_then(|(log, cell)| Some((LogName::parse(log)?, Cell(cell.parse().ok()?))));
            let partition = partition.ok_or(RowError::Field("log")).map_err(bad_row(key.value()))?;
            let newest_at = row.newest_at.map(Timestamp);
            let (position, fact_count) = (Position(row.position), row.fact_count);
            let mark =
                Watermark { position, fence: row.fence(), newest_at, fact_count, foreign: row.foreign };
            book.restore_mark(partition, mark, row.clock.map(Timestamp).or(newest_at));
        }
        let meta = past.read.open_table(META).map_err(failed("read"))?;
        book.incomplete = meta.get(INCOMPLETE_KEY).map_err(failed("read"))?.is_some();
        let rebuilt_at = meta.get(REBUILT_KEY).map_err(failed("read"))?;
        book.rebuilt_at =
            rebuilt_at.and_then(|it| it.value().try_into().ok()).map(i64::from_le_bytes).map(Timestamp);
        if let Some(row) = meta.get(TAKEN_OUT_KEY).map_err(failed("read"))? {
            let row: TakenOutRow = unseal(row.value()).map_err(bad_row(TAKEN_OUT_KEY))?;
            *book.reporting.contacts.taken_out() = set_hash(&row.contacts);
            *book.reporting.agents.work.taken_out() = set_hash(&row.work);
        }
        Ok(book)
    }
}

/// An evicted contact, as long as it can still take new facts.
fn closed(read: &ReadTransaction, contact_id: &ContactId) -> Result<Option<Recalled>, DatabaseError> {
    let closed = read.open_table(CLOSED).map_err(failed("read"))?;
    let Some(row) = closed.get(contact_id.as_str()).map_err(failed("read"))? else { return Ok(None) };
    let row: FolderRow = unseal(row.value()).map_err(bad_row(contact_id))?;
    let place = row.place.ok_or(RowError::Field("place")).map_err(bad_row(contact_id))?;
    let folder = StoredContact::try_from(row).map_err(bad_row(contact_id))?;
    Ok((!folder.story.is_empty()).then_some(Recalled { folder, place }))
}

impl StoreSnapshot {
    pub fn checkpoint_number(&self) -> u64 {
        self.checkpoint_number
    }

    pub(super) fn noted<T>(&self, read: Result<T, DatabaseError>) -> Result<T, DatabaseError> {
        self.rebuild.watch(read)
    }

    /// The same without contacts that are in memory again.
    #[must_use]
    pub fn without<'a>(mut self, recalled: impl Iterator<Item = (&'a ContactId, &'a Recalled)>) -> Self {
        for (contact_id, Recalled { place, .. }) in recalled {
            self.recalled.insert(contact_id.clone());
            self.hidden.entry((place.company, place.day, place.chunk)).or_default().insert(place.line);
        }
        self
    }

    /// The stored data of an evicted contact.
    pub fn folder(&self, contact_id: &ContactId) -> Result<Option<StoredContact>, DatabaseError> {
        self.noted(self.read_folder(contact_id))
    }

    fn read_folder(&self, contact_id: &ContactId) -> Result<Option<StoredContact>, DatabaseError> {
        let closed = self.read.open_table(CLOSED).map_err(failed("read"))?;
        let row = closed.get(contact_id.as_str()).map_err(failed("read"))?;
        let folder = row.map(|it| unseal::<FolderRow>(it.value()).and_then(StoredContact::try_from));
        folder.transpose().map_err(bad_row(contact_id))
    }

    /// Gives all visits of each of a company's closed contacts that has a visit beginning in `from..to`.
    pub fn stays(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: impl FnMut(&mut [CountedVisit]),
    ) -> Result<(), DatabaseError> {
        let chunks = self.noted(self.chunks_with_visits(company_id, range))?;
        self.noted(self.read_stays(&chunks, &mut StayDecoder::new(&self.names, company_id), range, each))
    }

    /// The company's chunks that may have a visit beginning in `from..to`, in order.
    pub(super) fn chunks_with_visits(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
    ) -> Result<Vec<(ChunkKey, HeadRow)>, DatabaseError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(Vec::new()) };
        let heads = self.read.open_table(HEADS).map_err(failed("read"))?;
        let (last, mut chunks) = ((company, day_of(to), u32::MAX), Vec::new());
        for entry in heads.range((company, i32::MIN, 0)..=last).map_err(failed("read"))? {
            let (key, head) = entry.map_err(failed("read"))?;
            let head: HeadRow = unseal(head.value()).map_err(bad_row("a chunk"))?;
            if i64::from(key.value().1) * DAY_MS + i64::from(head.entered_max) >= from.0 {
                chunks.push((key.value(), head));
            }
        }
        Ok(chunks)
    }

    pub(super) fn read_stays(
        &self,
        chunks: &[(ChunkKey, HeadRow)],
        decoder: &mut StayDecoder<'_>,
        (from, to): (Timestamp, Timestamp),
        mut each: impl FnMut(&mut [CountedVisit]),
    ) -> Result<(), DatabaseError> {
        let table = self.read.open_table(STAYS).map_err(failed("read"))?;
        for (key, head) in chunks {
            let Some(rows) = table.get(key).map_err(failed("read"))? else { continue };
            let (begin, hidden) = (i64::from(key.1) * DAY_MS, self.hidden.get(key));
            for contact in stays::contacts(intact(rows.value(), head.stays_sum)?) {
                let in_range =
                    contact.visits().any(|it| (from.0..to.0).contains(&(begin + i64::from(it.entered))));
                if in_range && !hidden.is_some_and(|lines| lines.contains(&contact.line)) {
                    each(decoder.decode(contact, begin)?);
                }
            }
        }
        Ok(())
    }

    /// When the company's first stored contact arrived; the beginning of that day if retention has left only its visits.
    pub fn first_arrival(&self, company_id: &CompanyId) -> Result<Option<Timestamp>, DatabaseError> {
        self.noted(self.read_first_arrival(company_id))
    }

    fn read_first_arrival(&self, company_id: &CompanyId) -> Result<Option<Timestamp>, DatabaseError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(None) };
        let heads = self.read.open_table(HEADS).map_err(failed("read"))?;
        let lines = self.read.open_table(LINES).map_err(failed("read"))?;
        let mut first: Option<Timestamp> = None;
        for entry in
            heads.range((company, i32::MIN, 0)..=(company, i32::MAX, u32::MAX)).map_err(failed("read"))?
        {
            let (key, head) = entry.map_err(failed("read"))?;
            let begin = i64::from(key.value().1) * DAY_MS;
            if first.is_some_and(|at| at.0 <= begin) {
                break;
            }
            let head: HeadRow = unseal(head.value()).map_err(bad_row("a chunk"))?;
            let arrived = match lines.get(key.value()).map_err(failed("read"))? {
                Some(rows) => IndexRow::all(intact(rows.value(), head.lines_sum)?).map(|it| it.arrived).min(),
                None => None,
            };
            let at = Timestamp(begin + i64::from(arrived.unwrap_or(0)));
            first = Some(first.map_or(at, |it| it.min(at)));
        }
        Ok(first)
    }

    /// The closed contacts of a company whose callers left a message before `before` (when, then id), newest first.
    pub fn voicemails(
        &self,
        company_id: &CompanyId,
        before: Option<&(Timestamp, ContactId)>,
        size: usize,
    ) -> Result<Vec<ContactRecord>, DatabaseError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(Vec::new()) };
        let table = self.read.open_table(VOICEMAILS).map_err(failed("read"))?;
        let (at, id) = before.map_or((i64::MAX, "~"), |(at, contact_id)| (at.0, contact_id.as_str()));
        let mut records = Vec::new();
        for entry in table.range((company, i64::MIN, "")..(company, at, id)).map_err(failed("read"))?.rev() {
            let (key, _) = entry.map_err(failed("read"))?;
            let contact_id =
                ContactId::parse(key.value().2).map_err(RowError::Id).map_err(bad_row("a message"))?;
            if self.recalled.contains(&contact_id) {
                continue;
            }
            records.extend(self.folder(&contact_id)?.and_then(|it| it.record));
            if records.len() >= size {
                break;
            }
        }
        Ok(records)
    }

    /// The time booked in the quarter-hours that begin in `from..to`, by agent.
    pub fn quarters(
        &self,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<BTreeMap<AgentId, Quarter>, DatabaseError> {
        self.noted(self.read_quarters(from, to))
    }

    /// The time and the spans that one agent booked in the quarter-hours that begin in `from..=to`.
    pub fn agent_quarters(
        &self,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<Quarter, DatabaseError> {
        let read = || -> Result<Quarter, DatabaseError> {
            let table = self.read.open_table(QUARTERS).map_err(failed("read"))?;
            let (mut sum, mut at) = (Quarter::default(), from.floor_to(INTERVAL));
            while at <= to {
                if let Some(row) = table.get((at.0, agent_id.as_str())).map_err(failed("read"))? {
                    let quarter = unseal::<QuarterRow>(row.value()).and_then(Quarter::try_from);
                    sum.merge_with_spans(&quarter.map_err(bad_row("a timesheet"))?);
                }
                at = at + INTERVAL;
            }
            Ok(sum)
        };
        self.noted(read())
    }

    fn read_quarters(
        &self,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<BTreeMap<AgentId, Quarter>, DatabaseError> {
        let table = self.read.open_table(QUARTERS).map_err(failed("read"))?;
        let mut sums: BTreeMap<AgentId, Quarter> = BTreeMap::new();
        for entry in table.range((from.0, "")..(to.0, "")).map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let agent_id =
                AgentId::parse(key.value().1).map_err(RowError::Id).map_err(bad_row("a timesheet"))?;
            let quarter = unseal::<QuarterRow>(row.value()).and_then(Quarter::try_from);
            sums.entry(agent_id).or_default().merge(&quarter.map_err(bad_row("a timesheet"))?);
        }
        Ok(sums)
    }
}
