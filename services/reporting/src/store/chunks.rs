//! Chunks of closed contacts: filled by checkpoints, and marked where a contact was opened again.

use std::collections::BTreeMap;

use prost::Message;
use redb::{ReadableTable, Table, WriteTransaction};
use trunkline_model::contact::Origin;
use trunkline_model::vocabulary::{ContactEndCause, Timestamp};
use trunkline_reporting_rules::{ContactRecord, ContactWork, stays_with};

use super::columns::{
    ABANDONED, ANSWERED, CHUNK_LEN, GONE, IndexRow, LEFT, Row as _, StayLine, ids, number_entry, put_id,
    result_key,
};
use super::names::Names;
use super::stays;
use super::tables::{ChunkKey, HEADS, IDS, LINES, NUMBERS, STAYS};
use super::{DatabaseError, bad_row, failed};
use crate::rows::{PlaceRow, RowError, StoredContact, seal, unseal};

pub(super) const DAY_MS: i64 = 86_400_000;

#[derive(Clone, PartialEq, Message)]
pub(super) struct HeadRow {
    /// The number of lines, including deleted ones.
    #[prost(uint32, tag = "1")]
    pub line_count: u32,
    /// How many of them were deleted.
    #[prost(uint32, tag = "2")]
    pub gone_count: u32,
    /// The latest beginning of a visit, in milliseconds since the beginning of the day.
    #[prost(uint32, tag = "3")]
    pub entered_max: u32,
    /// Whether retention has erased the callers.
    #[prost(bool, tag = "4")]
    pub anonymous: bool,
    /// Whether retention has erased the contacts, leaving only their visits.
    #[prost(bool, tag = "5")]
    pub forgotten: bool,
    #[prost(sint32, tag = "6")]
    pub ended_day_max: i32,
    /// CRC-32C of each column; absent in a chunk of version 5.
    #[prost(fixed32, optional, tag = "7")]
    pub lines_sum: Option<u32>,
    #[prost(fixed32, optional, tag = "8")]
    pub numbers_sum: Option<u32>,
    #[prost(fixed32, optional, tag = "9")]
    pub ids_sum: Option<u32>,
    #[prost(fixed32, optional, tag = "10")]
    pub stays_sum: Option<u32>,
}

/// The rows of a column, if their checksum matches.
pub(super) fn intact(rows: &[u8], sum: Option<u32>) -> Result<&[u8], DatabaseError> {
    match sum {
        Some(sum) if sum != crc32c::crc32c(rows) => Err(bad_row("a column")(RowError::Damaged)),
        _ => Ok(rows),
    }
}

/// The chunk of a company and day that is being filled.
#[derive(Default)]
struct Chunk {
    number: u32,
    head: HeadRow,
    lines: Vec<u8>,
    numbers: Vec<u8>,
    ids: Vec<u8>,
    stays: Vec<u8>,
}

/// Marks the lines of contacts that were opened again.
pub(super) fn forget_lines(
    write: &WriteTransaction,
    key: ChunkKey,
    gone: &[u32],
) -> Result<(), DatabaseError> {
    let mut heads = write.open_table(HEADS).map_err(failed("write"))?;
    let mut lines = write.open_table(LINES).map_err(failed("write"))?;
    let mut stays = write.open_table(STAYS).map_err(failed("write"))?;
    let mut head = read_head(&heads, key)?;
    // All lines count as deleted once retention has erased the contacts.
    head.gone_count = head.line_count.min(head.gone_count + gone.len() as u32);
    let mut rows = column(&lines, key, head.lines_sum)?;
    if !rows.is_empty() {
        for line in gone {
            if let Some(last) = rows.get_mut((*line as usize + 1) * IndexRow::WIDTH - 1) {
                *last = GONE;
            }
        }
        head.lines_sum = Some(crc32c::crc32c(&rows));
        lines.insert(key, rows.as_slice()).map_err(failed("write"))?;
    }
    let mut rows = column(&stays, key, head.stays_sum)?;
    for row in rows.as_chunks_mut::<{ StayLine::WIDTH }>().0 {
        if gone.contains(&StayLine::get(row).line)
            && let Some(last) = row.last_mut()
        {
            *last = GONE;
        }
    }
    head.stays_sum = Some(crc32c::crc32c(&rows));
    stays.insert(key, rows.as_slice()).map_err(failed("write"))?;
    heads.insert(key, seal(&head).as_slice()).map_err(failed("write"))?;
    Ok(())
}

type Column<'a> = Table<'a, ChunkKey, &'static [u8]>;

/// The rows of a column; empty when they were erased.
fn column(table: &Column<'_>, key: ChunkKey, sum: Option<u32>) -> Result<Vec<u8>, DatabaseError> {
    match table.get(key).map_err(failed("read"))? {
        Some(rows) => intact(rows.value(), sum).map(<[u8]>::to_vec),
        None => Ok(Vec::new()),
    }
}

pub(super) fn read_head(
    heads: &impl ReadableTable<ChunkKey, &'static [u8]>,
    key: ChunkKey,
) -> Result<HeadRow, DatabaseError> {
    match heads.get(key).map_err(failed("read"))? {
        Some(row) => unseal(row.value()).map_err(bad_row("a chunk")),
        None => Ok(HeadRow::default()),
    }
}

pub(super) struct Chunks<'a> {
    heads: Column<'a>,
    lines: Column<'a>,
    numbers: Column<'a>,
    ids: Column<'a>,
    stays: Column<'a>,
    filling: BTreeMap<(u32, i32), Chunk>,
}

impl<'a> Chunks<'a> {
    pub(super) fn open(write: &'a WriteTransaction) -> Result<Self, DatabaseError> {
        Ok(Self {
            heads: write.open_table(HEADS).map_err(failed("write"))?,
            lines: write.open_table(LINES).map_err(failed("write"))?,
            numbers: write.open_table(NUMBERS).map_err(failed("write"))?,
            ids: write.open_table(IDS).map_err(failed("write"))?,
            stays: write.open_table(STAYS).map_err(failed("write"))?,
            filling: BTreeMap::new(),
        })
    }

    /// Adds a finished contact; returns the location of its line.
    pub(super) fn add(
        &mut self,
        names: &Names,
        folder: &StoredContact,
        record: &ContactRecord,
    ) -> Result<PlaceRow, DatabaseError> {
        let company = names.number(record.company_id.as_ref().map_or("", |it| it.as_str()));
        let day = day_of(record.arrived_at);
        let begin = i64::from(day) * DAY_MS;
        let mut chunk = match self.filling.remove(&(company, day)) {
            Some(chunk) => chunk,
            None => self.last(company, day)?,
        };
        if chunk.head.line_count as usize >= CHUNK_LEN {
            let next = chunk.number + 1;
            self.put((company, day), &chunk)?;
            chunk = Chunk { number: next, ..Chunk::default() };
        }
        let ended_day = day_of(record.end.map_or(record.arrived_at, |end| end.at));
        chunk.head.ended_day_max = chunk.head.ended_day_max.max(ended_day);
        let line = chunk.head.line_count;
        chunk.head.line_count += 1;
        line_of(names, record, &folder.work, begin).put(&mut chunk.lines);
        chunk.numbers.extend_from_slice(&number_entry(record).to_le_bytes());
        put_id(&mut chunk.ids, record.contact_id.as_str());
        let now = record.end.map_or(record.arrived_at, |end| end.at);
        for stay in stays_with(record, &folder.work, now) {
            chunk.head.entered_max = chunk.head.entered_max.max(short(stay.measured.entered_at.0 - begin));
            stays::put(&mut chunk.stays, names, &stay, line, begin);
        }
        if record.history.origin == Origin::Case {
            stays::put_channel(&mut chunk.stays, record.channel, line);
        }
        let place = PlaceRow { company, day, chunk: chunk.number, line };
        self.filling.insert((company, day), chunk);
        Ok(place)
    }

    /// A day's last chunk; an empty one when there is none, or its callers were erased.
    fn last(&self, company: u32, day: i32) -> Result<Chunk, DatabaseError> {
        let mut chunks =
            self.heads.range((company, day, 0)..=(company, day, u32::MAX)).map_err(failed("read"))?;
        let Some(entry) = chunks.next_back() else { return Ok(Chunk::default()) };
        let (key, head) = entry.map_err(failed("read"))?;
        let (key, head): (ChunkKey, HeadRow) =
            (key.value(), unseal(head.value()).map_err(bad_row("a chunk"))?);
        if head.anonymous {
            return Ok(Chunk { number: key.2 + 1, ..Chunk::default() });
        }
        Ok(Chunk {
            number: key.2,
            lines: column(&self.lines, key, head.lines_sum)?,
            numbers: column(&self.numbers, key, head.numbers_sum)?,
            ids: column(&self.ids, key, head.ids_sum)?,
            stays: column(&self.stays, key, head.stays_sum)?,
            head,
        })
    }

    fn put(&mut self, (company, day): (u32, i32), chunk: &Chunk) -> Result<(), DatabaseError> {
        let key = (company, day, chunk.number);
        let sum = |rows: &[u8]| Some(crc32c::crc32c(rows));
        let head = HeadRow {
            lines_sum: sum(&chunk.lines),
            numbers_sum: sum(&chunk.numbers),
            ids_sum: sum(&chunk.ids),
            stays_sum: sum(&chunk.stays),
            ..chunk.head.clone()
        };
        self.heads.insert(key, seal(&head).as_slice()).map_err(failed("write"))?;
        self.lines.insert(key, chunk.lines.as_slice()).map_err(failed("write"))?;
        self.numbers.insert(key, chunk.numbers.as_slice()).map_err(failed("write"))?;
        self.ids.insert(key, chunk.ids.as_slice()).map_err(failed("write"))?;
        self.stays.insert(key, chunk.stays.as_slice()).map_err(failed("write"))?;
        Ok(())
    }

    pub(super) fn save(mut self) -> Result<(), DatabaseError> {
        for (key, chunk) in std::mem::take(&mut self.filling) {
            self.put(key, &chunk)?;
        }
        Ok(())
    }
}

/// The day of an instant, counted from the epoch in UTC.
pub fn day_of(at: Timestamp) -> i32 {
    i32::try_from(at.0.div_euclid(DAY_MS)).unwrap_or(if at.0 < 0 { i32::MIN } else { i32::MAX })
}

/// A duration in its row encoding.
pub(super) fn short(span: i64) -> u32 {
    u32::try_from(span.max(0)).unwrap_or(u32::MAX)
}

pub(super) fn outcome_of(record: &ContactRecord) -> u8 {
    let abandoned = record.end.is_some_and(|end| end.cause == ContactEndCause::Abandoned);
    match () {
        () if record.history.served() => ANSWERED,
        () if abandoned => ABANDONED,
        () => LEFT,
    }
}

fn line_of(names: &Names, record: &ContactRecord, work: &ContactWork, begin: i64) -> IndexRow {
    IndexRow {
        arrived: short(record.arrived_at.0 - begin),
        waited: short(record.waited_ms().0),
        result: result_key(record.result(work)),
        source: [record.channel as u8, record.history.origin as u8],
        cause: names.number(record.end.map_or("", |end| end.cause.as_str())),
        outcome: outcome_of(record),
    }
}

/// The ids of a chunk's lines that are not deleted.
pub(super) fn present<'a>(lines: &'a [u8], names: &'a [u8]) -> impl Iterator<Item = &'a str> {
    IndexRow::all(lines).zip(ids(names)).filter(|(line, _)| line.outcome != GONE).map(|(_, id)| id)
}
