//! Reads the rows of a table of intervals.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::duration::{DurationFormat, Unit, duration};
use trunkline_tables::notation::{DateOrder, Evidence, Notation};
use trunkline_tables::rows::{Field, bare};
use trunkline_tables::values::{RowError, billionths, span, whole};

use super::headings::{Basis, Layout, Meaning};
use super::table::Table;
use super::times::{DAY, clock_of, length, minute_of, on_grid, time_of_day, with_slashes};
use super::{Options, Problem, Remedy};

const LISTED_COUNT_MAX: usize = 20;
const CONTACT_COUNT_MAX: f64 = 1_000_000.0;
const QUEUE_COUNT_MAX: usize = 1_000;
const YEARS: std::ops::Range<i16> = 1990..2100;
/// How rows of sums begin, in the place of a date, time or queue.
const TOTALS: [&str; 9] =
    ["total", "subtotal", "grandtotal", "summary", "sum", "gesamt", "summe", "итого", "всего"];

#[derive(Debug, Clone)]
pub(super) struct Row {
    /// Its place in [`RowSet::queues`].
    pub queue: usize,
    /// On the clock of [`Options::zone`]. The end of the interval, in a table that has only that.
    pub minute: i64,
    pub length: Option<i64>,
    pub offered: f64,
    /// The contacts that the durations are about.
    pub handled: f64,
    /// By [`Meaning::DURATIONS`]; zero when empty.
    pub durations_ms: [f64; 4],
}

#[derive(Debug, Default)]
pub(super) struct RowSet {
    pub rows: Vec<Row>,
    /// The names and channels.
    pub queues: Vec<(String, String)>,
    pub row_count: usize,
    pub unreadable_count: usize,
    pub unreadable: Vec<(usize, String)>,
    /// Of the unreadable rows, those whose time begins no interval.
    pub off_grid_count: usize,
    pub duplicate_count: usize,
    pub total_count: usize,
    pub local_zones: Vec<String>,
}

enum RowFault {
    Unreadable(String),
    OffGrid(String),
    /// A row of sums.
    Total,
    /// All rows like it have the same fault.
    Open(Remedy, String),
}

pub(super) struct RowReader<'a> {
    table: &'a Table<'a>,
    options: &'a Options,
    row_count_max: usize,
    notation: Notation,
    /// The position and name of the column of each meaning.
    columns: Vec<Option<(usize, String)>>,
    /// Whether any row has a time of day.
    timed: bool,
    /// The date and queue of the row above, which a grouped report does not repeat.
    above: [String; 2],
    zones: HashMap<String, TimeZone>,
    queues: HashMap<(String, String), usize>,
    read: RowSet,
}

impl<'a> RowReader<'a> {
    pub fn new(table: &'a Table<'a>, options: &'a Options, row_count_max: usize) -> Self {
        let column = |(_, meaning)| table.place(meaning).map(|it| (it, table.name_of(it)));
        let mut reader = Self {
            table,
            options,
            row_count_max,
            notation: options.notation,
            columns: Meaning::names().map(column).collect(),
            timed: false,
            above: Default::default(),
            zones: HashMap::new(),
            queues: HashMap::new(),
            read: RowSet::default(),
        };
        reader.survey();
        reader
    }

    pub fn without_durations(mut self) -> Self {
        Meaning::DURATIONS.into_iter().for_each(|it| self.columns[it as usize] = None);
        self
    }

    /// Looks at all rows for what a single row does not show.
    fn survey(&mut self) {
        let mut evidence = Evidence::default();
        for cells in self.table.records().take(self.row_count_max).filter_map(|(_, it)| it.ok()) {
            for meaning in [Meaning::Date, Meaning::Start, Meaning::End] {
                evidence.date(&with_slashes(self.cell(&cells, meaning)));
            }
            let figures = Meaning::COUNTS.into_iter().chain(Meaning::DURATIONS);
            figures.for_each(|it| evidence.number(self.cell(&cells, it)));
            self.timed |= !self.cell(&cells, self.time_column()).is_empty();
        }
        self.notation = evidence.complete(self.options.notation);
        if self.table.layout == Some(Layout::Iex) {
            self.notation.date_order.get_or_insert(DateOrder::Mdy);
        }
    }

    pub fn read(mut self) -> Result<RowSet, Problem> {
        let (table, mut seen) = (self.table, HashSet::new());
        for (line, cells) in table.records().take(self.row_count_max) {
            self.read.row_count += 1;
            let row = cells.map_err(RowFault::Unreadable).and_then(|cells| Ok((self.row(&cells)?, cells)));
            match row {
                Ok(((row, ambiguous), cells)) => {
                    let mut key = |occurrence: u8| {
                        let mut hasher = DefaultHasher::new();
                        (row.queue, row.minute, &cells, occurrence).hash(&mut hasher);
                        seen.insert(hasher.finish())
                    };
                    // The hour in which the clocks go back may have the same figures twice.
                    if key(0) || (ambiguous && key(1)) {
                        self.read.rows.push(row);
                    } else {
                        self.read.duplicate_count += 1;
                    }
                }
                Err(RowFault::Total) => self.read.total_count += 1,
                Err(RowFault::Open(remedy, why)) => {
                    return Err(Problem::new(remedy, format!("line {line}: {why}")));
                }
                Err(RowFault::OffGrid(why)) => {
                    self.read.off_grid_count += 1;
                    self.refuse(line, why);
                }
                Err(RowFault::Unreadable(why)) => self.refuse(line, why),
            }
        }
        Ok(self.read)
    }

    fn refuse(&mut self, line: usize, why: String) {
        self.read.unreadable_count += 1;
        if self.read.unreadable.len() < LISTED_COUNT_MAX {
            self.read.unreadable.push((line, why));
        }
    }

    fn cell<'c>(&self, cells: &'c [Field<'_>], meaning: Meaning) -> &'c str {
        let text = self.columns[meaning as usize].as_ref().and_then(|(place, _)| cells.get(*place));
        text.map(AsRef::as_ref).filter(|it| !["-", "–", "—", "N/A", "n/a"].contains(it)).unwrap_or_default()
    }

    fn has(&self, meaning: Meaning) -> bool {
        self.columns[meaning as usize].is_some()
    }

    fn name(&self, meaning: Meaning) -> &str {
        self.columns[meaning as usize].as_ref().map_or("", |(_, name)| name)
    }

    fn time_column(&self) -> Meaning {
        if self.has(Meaning::Start) { Meaning::Start } else { Meaning::End }
    }

    /// A row, and whether its local time occurs twice.
    fn row(&mut self, cells: &[Field<'_>]) -> Result<(Row, bool), RowFault> {
        let [date, queue, time] =
            [Meaning::Date, Meaning::Queue, self.time_column()].map(|it| self.cell(cells, it));
        let is_total = |text: &str| {
            text.starts_with(char::is_alphabetic) && TOTALS.contains(&bare(text).trim_end_matches('s'))
        };
        let labelled = |text: &str| text.split(' ').any(is_total);
        if labelled(date) || labelled(time) || is_total(queue) {
            return Err(RowFault::Total);
        }
        for (above, text) in self.above.iter_mut().zip([date, queue]).filter(|(_, text)| !text.is_empty()) {
            text.clone_into(above);
        }
        // In a table of intervals, a row without a time is the sum of a day or a queue, or its title.
        if time.is_empty() && (self.timed || date.is_empty()) {
            return Err(RowFault::Total);
        }
        let (expected, found) = (self.table.headings.len(), cells.len());
        let cut_off = self.columns.iter().flatten().any(|(place, _)| *place >= found);
        if cut_off || cells.iter().skip(expected).any(|it| !it.is_empty()) {
            return Err(RowFault::Unreadable(format!("expected {expected} fields, found {found}")));
        }
        let (minute, mut length, ambiguous) = self.time(cells, self.time_column())?;
        let written = self.cell(cells, Meaning::Interval);
        if !written.is_empty() {
            length =
                Some(self::length(written).ok_or_else(|| {
                    self.unexpected(Meaning::Interval, written, "the length of an interval")
                })?);
        }
        let [offered, handled, abandoned] = Meaning::COUNTS.map(|it| self.count(cells, it));
        let (offered, handled) = match (self.has(Meaning::Offered), self.has(Meaning::Handled)) {
            (true, true) => (offered?, handled?),
            (true, false) => offered.and_then(|it| Ok((it, (it - abandoned?).max(0.0))))?,
            (false, _) => handled.and_then(|it| Ok((it + abandoned?, it)))?,
        };
        let mut durations_ms = [0.0; 4];
        // A spreadsheet shows an error for the average of no contacts.
        for (value, meaning) in durations_ms.iter_mut().zip(Meaning::DURATIONS).filter(|_| handled > 0.0) {
            *value = self.duration(cells, meaning)?;
        }
        let queue = self.queue(self.cell(cells, Meaning::Channel))?;
        Ok((Row { queue, minute, length, offered, handled, durations_ms }, ambiguous))
    }

    fn queue(&mut self, channel: &str) -> Result<usize, RowFault> {
        let short = |text: &str| text.chars().take(200).collect::<String>();
        let key = (short(&self.above[1]), short(channel));
        let place = *self.queues.entry(key.clone()).or_insert(self.read.queues.len());
        if place == QUEUE_COUNT_MAX {
            return Err(RowFault::Open(
                Remedy::Columns,
                format!("the table has more than {QUEUE_COUNT_MAX} queues"),
            ));
        }
        if place == self.read.queues.len() {
            self.read.queues.push(key);
        }
        Ok(place)
    }

    fn unexpected(&self, meaning: Meaning, text: &str, expected: &str) -> RowFault {
        RowFault::Unreadable(format!("{}: expected {expected}, found `{text:.80}`", self.name(meaning)))
    }

    fn ambiguous(&self, meaning: Meaning, text: &str, remedy: Remedy) -> RowFault {
        let choice = match remedy {
            Remedy::DateOrder => "the order of day and month",
            Remedy::DecimalMark => "the decimal mark",
            _ => "the unit of durations",
        };
        RowFault::Open(remedy, format!("{}: `{text:.80}` depends on {choice}: choose it", self.name(meaning)))
    }

    fn moment(&self, meaning: Meaning, text: &str) -> Result<Moment, RowFault> {
        moment("", &with_slashes(text), self.notation).map_err(|error| match error {
            RowError::TwoMeanings(_) => self.ambiguous(meaning, text, Remedy::DateOrder),
            RowError::Unread(_) => self.unexpected(meaning, text, "a date and time"),
        })
    }

    /// The minute of a column's time, the interval's length if the text shows it, and whether the time occurs twice.
    fn time(&mut self, cells: &[Field<'_>], column: Meaning) -> Result<(i64, Option<i64>, bool), RowFault> {
        let (text, date) = (self.cell(cells, column), self.above[0].clone());
        let (column, text) = if text.is_empty() { (Meaning::Date, date.as_str()) } else { (column, text) };
        let off_grid = || {
            RowFault::OffGrid(format!("{}: `{text:.80}` is not the start of an interval", self.name(column)))
        };
        let (moment, length) = match time_of_day(text).filter(|_| column != Meaning::Date) {
            Some(_) if !self.has(Meaning::Date) => {
                return Err(RowFault::Open(
                    Remedy::Columns,
                    format!("{}: `{text}` has no date", self.name(column)),
                ));
            }
            Some((minute, length)) => {
                let day = match self.moment(Meaning::Date, &date)? {
                    Moment::Date(day) => day,
                    Moment::Local(local, _) => local.date(),
                    Moment::Instant(at) => clock_of(at.0 / 60_000 + DAY / 2).date(),
                    Moment::Time(_) => return Err(self.unexpected(Meaning::Date, &date, "a date")),
                };
                (Moment::Local(clock_of(minute_of(day.into()) + minute), None), length)
            }
            None => {
                let (start, end) =
                    text.split_once(" - ").filter(|it| it.0.contains(':')).unwrap_or((text, ""));
                let range = start.rsplit(' ').next().and_then(|it| time_of_day(&format!("{it}-{end}")));
                (self.moment(column, start)?, range.and_then(|it| it.1))
            }
        };
        let (written, is_instant) = match moment {
            Moment::Date(day) => (DateTime::from(day), None),
            Moment::Local(local, _) => (local, Some(false)),
            Moment::Instant(at) => (
                TimeZone::UTC.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap_or_default()),
                Some(true),
            ),
            Moment::Time(_) => return Err(off_grid()),
        };
        if !YEARS.contains(&written.year()) {
            return Err(self.unexpected(column, text, "a date and time"));
        } else if !on_grid(written.time()) {
            return Err(off_grid());
        }
        let zone = match is_instant {
            // A spreadsheet writes a midnight among times as a date, so only the table shows what a date alone is.
            None if !self.timed => return Ok((minute_of(written), None, false)),
            Some(true) => TimeZone::UTC,
            _ => self.zone(cells, column)?,
        };
        let at = zone.to_ambiguous_timestamp(written);
        let ambiguous = at.is_ambiguous();
        let local = match at.compatible() {
            Ok(at) if zone != self.options.zone => self.options.zone.to_datetime(at),
            _ => written,
        };
        Ok((minute_of(local), length, ambiguous))
    }

    fn zone(&mut self, cells: &[Field<'_>], column: Meaning) -> Result<TimeZone, RowFault> {
        let in_utc = |it: Meaning| {
            self.table.place(it).is_some_and(|it| self.table.headings[it].unit == Some(Unit::Utc))
        };
        let named =
            if in_utc(column) || in_utc(Meaning::Date) { "UTC" } else { self.cell(cells, Meaning::TimeZone) };
        if let Some(zone) = self.zones.get(named) {
            return Ok(zone.clone());
        }
        let zone = match &self.options.file_zone {
            Some(zone) => zone.clone(),
            None if named.is_empty() => self.options.zone.clone(),
            None => TimeZone::get(named).map_err(|_| {
                RowFault::Open(Remedy::TimeZone, format!("`{named:.80}` is not a time zone: choose one"))
            })?,
        };
        let name = zone.iana_name().unwrap_or("UTC").to_owned();
        if !self.read.local_zones.contains(&name) {
            self.read.local_zones.push(name);
        }
        self.zones.insert(named.to_owned(), zone.clone());
        Ok(zone)
    }

    fn count(&self, cells: &[Field<'_>], meaning: Meaning) -> Result<f64, RowFault> {
        let text = self.cell(cells, meaning);
        let number = match billionths("", text, self.notation) {
            // Contacts that came are whole, so the mark in `1,234` groups digits.
            Err(RowError::TwoMeanings(_)) if self.options.kind == IntervalImportKind::History => {
                whole("", text).ok().and_then(|it| it.parse::<f64>().ok())
            }
            Err(RowError::TwoMeanings(_)) => return Err(self.ambiguous(meaning, text, Remedy::DecimalMark)),
            _ if text.is_empty() => Some(0.0),
            number => number.ok().flatten().map(|it| it as f64 / 1e9),
        };
        number
            .filter(|it| *it <= CONTACT_COUNT_MAX)
            .ok_or_else(|| self.unexpected(meaning, text, "a number of contacts"))
    }

    fn duration(&self, cells: &[Field<'_>], meaning: Meaning) -> Result<f64, RowFault> {
        let text = self.cell(cells, meaning);
        let Some((place, _)) = self.columns[meaning as usize].as_ref().filter(|_| !text.is_empty()) else {
            return Ok(0.0);
        };
        let heading = &self.table.headings[*place];
        // No contact takes hours, so an average of `4:30` has minutes and seconds.
        let format = (heading.basis != Some(Basis::Total)).then_some(DurationFormat::MinutesSeconds);
        let length =
            match duration("", text, heading.unit.or(self.options.duration_unit), format, self.notation) {
                Err(RowError::TwoMeanings(_)) if text.contains(':') => {
                    return Err(self.ambiguous(meaning, text, Remedy::DurationUnit));
                }
                // Nor does one take a fraction of a second: this is a spreadsheet's fraction of a day.
                Err(RowError::TwoMeanings(_)) if text.starts_with('0') => {
                    span("", text, 86_400_000, self.notation).ok().flatten()
                }
                Err(RowError::TwoMeanings(_)) => {
                    return Err(self.ambiguous(meaning, text, Remedy::DecimalMark));
                }
                length => length.ok(),
            };
        length.map(|it| it.0 as f64).ok_or_else(|| self.unexpected(meaning, text, "seconds or H:MM:SS"))
    }
}
