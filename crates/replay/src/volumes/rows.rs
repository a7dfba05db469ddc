//! Reads the rows of a table of intervals.

use std::borrow::Cow;
use std::collections::HashMap;

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::duration::{DurationFormat, Unit, duration};
use trunkline_tables::notation::{DateOrder, Evidence, Notation};
use trunkline_tables::rows::{Field, bare};
use trunkline_tables::values::{RowError, billionths, span, whole};

use super::headings::{Basis, Layout, Meaning};
use super::repeats::{Repeat, Repeats};
use super::table::Table;
use super::times::{DAY, clock_of, length, minute_of, on_grid, time_of_day, with_half, with_slashes};
use super::{Options, Problem, Remedy};

const LISTED_COUNT_MAX: usize = 20;
const CONTACT_COUNT_MAX: f64 = 1_000_000.0;
const QUEUE_COUNT_MAX: usize = 1_000;
/// Each further column that divides the queues takes another pass over the table.
const DIVIDING_COUNT_MAX: usize = 3;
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
    /// The name and channel of each, and its words in the columns that divide the queues.
    pub queues: Vec<[String; 3]>,
    /// Whether the times are the ends of their intervals.
    pub ends: bool,
    pub notices: Vec<String>,
    pub row_count: usize,
    pub unreadable_count: usize,
    pub unreadable: Vec<(usize, String)>,
    /// Of the unreadable rows, those whose time begins no interval.
    pub off_grid_count: usize,
    pub duplicate_count: usize,
    pub total_count: usize,
    pub local_zones: Vec<String>,
}

/// A time as the table has it.
struct WrittenTime {
    minute: i64,
    /// Whether the clocks show it twice.
    twice: bool,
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
    queues: HashMap<[String; 3], usize>,
    /// Whether times are written as `830`, so that `30` is half past midnight.
    compact: bool,
    /// Whether an end of `00:00` is that of its date's last interval, and not that of the day before.
    midnight_closes: bool,
    /// The columns that are not read, and tell rows of one queue and interval apart.
    dividing: Vec<usize>,
    notices: Vec<String>,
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
            compact: false,
            midnight_closes: false,
            dividing: Vec::new(),
            notices: Vec::new(),
            read: RowSet::default(),
        };
        reader.survey();
        reader.midnight_closes =
            !reader.has(Meaning::Start) && reader.has(Meaning::End) && reader.midnight_adjoins_evening();
        reader
    }

    pub fn without_durations(mut self) -> Self {
        Meaning::DURATIONS.into_iter().for_each(|it| self.columns[it as usize] = None);
        self
    }

    /// Looks at all rows for what a single row does not show.
    fn survey(&mut self) {
        let (mut evidence, mut grouped) = (Evidence::default(), None);
        for cells in self.table.records().take(self.row_count_max).filter_map(|(_, it)| it.ok()) {
            for meaning in [Meaning::Date, Meaning::Start, Meaning::End] {
                evidence.date(&with_slashes(self.cell(&cells, meaning)));
            }
            let figures = Meaning::COUNTS.into_iter().chain(Meaning::DURATIONS);
            figures.for_each(|it| evidence.number(self.cell(&cells, it)));
            let (time, count) = (self.cell(&cells, self.time_column()), self.cell(&cells, Meaning::Offered));
            self.timed |= !time.is_empty();
            self.compact |= (3..=4).contains(&time.len()) && time.parse::<u16>().is_ok();
            if grouped.is_none()
                && matches!(billionths("", count, Notation::default()), Err(RowError::TwoMeanings(_)))
            {
                grouped = Some(count.to_owned());
            }
        }
        self.notation = evidence.complete(self.options.notation);
        if self.table.layout == Some(Layout::Iex) && self.notation.date_order.is_none() {
            self.notation.date_order = Some(DateOrder::Mdy);
            self.notices.push("dates are read with the month first, as IEX writes them".to_owned());
        }
        if let Some(count) = grouped.filter(|it| self.notation.decimal_mark.is_none() && self.is_grouped(it))
        {
            self.notices.push(format!("`{count}` is read as a whole number"));
        }
    }

    /// Whether `00:00` mostly stands beside the evening of its date, among the rows of its queue.
    fn midnight_adjoins_evening(&self) -> bool {
        let (mut latest, mut votes) = (HashMap::<[String; 2], (String, i64)>::new(), 0);
        for cells in self.table.records().take(self.row_count_max).filter_map(|(_, it)| it.ok()) {
            let Some((minute, _)) = time_of_day(self.cell(&cells, Meaning::End)) else { continue };
            let [queue, channel, date] =
                [Meaning::Queue, Meaning::Channel, Meaning::Date].map(|it| self.cell(&cells, it).to_owned());
            let before = latest.insert([queue, channel], (date.clone(), minute));
            let same_day = before.filter(|(other, _)| *other == date || date.is_empty());
            if let Some((_, other)) = same_day.filter(|(_, other)| (*other == 0) != (minute == 0)) {
                votes += if other + minute > DAY / 2 { 1 } else { -1 };
            }
        }
        votes > 0
    }

    /// Whether the mark in a count such as `1.234` groups digits. Contacts that came are whole, unless the file is English CSV.
    fn is_grouped(&self, count: &str) -> bool {
        self.options.kind == IntervalImportKind::History
            && (count.contains(',') || self.table.separator != ',')
    }

    pub fn read(mut self) -> Result<RowSet, Problem> {
        while !self.pass()? {
            (self.read, self.above, self.zones, self.queues) = Default::default();
        }
        for place in &self.dividing {
            let name = self.table.name_of(*place);
            self.notices.push(format!(
                "rows of one queue and interval differ in `{name}`, so each value of it is listed as a queue"
            ));
        }
        self.read.ends |= self.time_column() == Meaning::End && self.has(Meaning::End);
        Ok(RowSet { notices: self.notices, ..self.read })
    }

    /// Reads all rows; `false` when it has found a column that divides the queues, and has to begin again.
    fn pass(&mut self) -> Result<bool, Problem> {
        let (table, mut repeats) = (self.table, Repeats::new(self.table));
        for (index, (line, cells)) in table.records().take(self.row_count_max).enumerate() {
            self.read.row_count += 1;
            let row = cells.map_err(RowFault::Unreadable).and_then(|cells| Ok((self.row(&cells)?, cells)));
            match row {
                Ok(((row, written), cells)) => {
                    let interval = (row.queue, written.minute, row.length);
                    match repeats.note(interval, written.twice, (index, line), &cells) {
                        Repeat::No => self.read.rows.push(row),
                        Repeat::Duplicate => self.read.duplicate_count += 1,
                        Repeat::Conflict { line: earlier } => {
                            self.refuse(
                                line,
                                format!("line {earlier} has other figures for this queue and interval"),
                            );
                        }
                        Repeat::Other { index } => {
                            let earlier =
                                table.records().nth(index).and_then(|(_, it)| it.ok()).unwrap_or_default();
                            let new: Vec<usize> = repeats
                                .differences(&earlier, &cells)
                                .filter(|it| !self.dividing.contains(it))
                                .collect();
                            if new.is_empty() || self.dividing.len() >= DIVIDING_COUNT_MAX {
                                let message = "the table has several rows for a queue and interval: export one for each";
                                return Err(Problem::new(None, format!("line {line}: {message}")));
                            }
                            self.dividing.push(new[0]);
                            return Ok(false);
                        }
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
        Ok(true)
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

    fn row(&mut self, cells: &[Field<'_>]) -> Result<(Row, WrittenTime), RowFault> {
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
        let (minute, mut length, written_time) = self.time(cells, self.time_column())?;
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
        if queue.is_empty() && self.has(Meaning::Queue) {
            let others = self.read.rows.iter().rev().take_while(|it| it.minute == minute);
            if others
                .map(|it| it.offered)
                .reduce(|sum, it| sum + it)
                .is_some_and(|sum| (sum - offered).abs() < 0.5)
            {
                return Err(RowFault::Total);
            }
        }
        let queue = self.queue(cells)?;
        Ok((Row { queue, minute, length, offered, handled, durations_ms }, written_time))
    }

    fn queue(&mut self, cells: &[Field<'_>]) -> Result<usize, RowFault> {
        let words: Vec<&str> =
            self.dividing.iter().map(|it| cells.get(*it).map_or("", AsRef::as_ref)).collect();
        let key = [&self.above[1], self.cell(cells, Meaning::Channel), &words.join(", ")]
            .map(|it| it.chars().take(200).collect::<String>());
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

    fn off_grid(&self, meaning: Meaning, text: &str) -> RowFault {
        RowFault::OffGrid(format!("{}: `{text:.80}` is not the start of an interval", self.name(meaning)))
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

    /// The minute of a column's time, the interval's length if the text shows it, and the time as it is written.
    fn time(
        &mut self,
        cells: &[Field<'_>],
        column: Meaning,
    ) -> Result<(i64, Option<i64>, WrittenTime), RowFault> {
        let (text, date) = (self.cell(cells, column), self.above[0].clone());
        let (column, text) = if text.is_empty() { (Meaning::Date, date.as_str()) } else { (column, text) };

        let following = self.columns[column as usize].as_ref().and_then(|(place, _)| cells.get(place + 1..));
        let clock = match text.parse::<u8>() {
            Ok(minute) if self.compact => Cow::Owned(format!("{minute:04}")),
            _ => with_half(text, following.unwrap_or_default()),
        };
        let clock = if column == Meaning::Date { None } else { time_of_day(&clock) };
        let (moment, length) = match clock {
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
                let closes = minute == 0 && self.midnight_closes;
                (
                    Moment::Local(clock_of(minute_of(day.into()) + if closes { DAY } else { minute }), None),
                    length,
                )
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
            Moment::Time(_) => return Err(self.off_grid(column, text)),
        };
        if !YEARS.contains(&written.year()) {
            return Err(self.unexpected(column, text, "a date and time"));
        } else if !on_grid(written.time()) {
            return Err(self.off_grid(column, text));
        }
        // Hours from 1 to 24 are the ends of intervals.
        self.read.ends |= clock == Some((DAY, None));
        let mut written_time = WrittenTime { minute: minute_of(written), twice: false };
        let zone = match is_instant {
            // A spreadsheet writes a midnight among times as a date, so only the table shows what a date alone is.
            None if !self.timed => return Ok((written_time.minute, None, written_time)),
            Some(true) => TimeZone::UTC,
            _ => self.zone(cells, column)?,
        };
        let at = zone.to_ambiguous_timestamp(written);
        written_time.twice = at.is_ambiguous();
        let local = match at.compatible() {
            Ok(at) if zone != self.options.zone => self.options.zone.to_datetime(at),
            _ => written,
        };
        Ok((minute_of(local), length, written_time))
    }

    fn zone(&mut self, cells: &[Field<'_>], column: Meaning) -> Result<TimeZone, RowFault> {
        let table = self.table;
        let of_heading = |it: Meaning| {
            let heading = &table.headings[table.place(it)?];
            if heading.unit == Some(Unit::Utc) { Some("UTC") } else { heading.zone() }
        };
        let named = of_heading(column)
            .or_else(|| of_heading(Meaning::Date))
            .unwrap_or_else(|| self.cell(cells, Meaning::TimeZone));
        if let Some(zone) = self.zones.get(named) {
            return Ok(zone.clone());
        }
        let zone = match &self.options.file_zone {
            Some(zone) => zone.clone(),
            None if named.is_empty() => self.options.zone.clone(),
            // `EST` is in the database, but people write it in summer too.
            None => TimeZone::get(named)
                .ok()
                .filter(|_| named.contains('/') || ["UTC", "GMT", "CET"].contains(&named))
                .ok_or_else(|| {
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
            Err(RowError::TwoMeanings(_)) if self.is_grouped(text) => {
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
        // Avaya CMS writes fifty seconds as `:50`.
        let (heading, text) = (
            &self.table.headings[*place],
            &if text.starts_with(':') { format!("0{text}").into() } else { Cow::Borrowed(text) },
        );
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
