//! A roster as a grid: a row for each agent, a column for each day, and a shift's times in a cell.

use std::collections::BTreeSet;

use jiff::civil::Date;
use trunkline_model::facts::workforce::{RequestStatus, Shift};
use trunkline_model::vocabulary::AgentId;

use super::cells::{self, DateReader, is_off, minute, quoted};
use super::{SheetReader, SheetRow, Table};
use crate::roster::Week;

/// Enough for a year with two columns a day. Later ones are not read.
const COLUMN_COUNT_MAX: usize = 800;
/// No heading of a day is longer, in bytes.
const HEADING_LENGTH_MAX: usize = 80;
/// `9-5` would be 20 hours, so hours without minutes are read only up to this length.
const BARE_MINUTES_MAX: u16 = 12 * 60;

/// The columns that a row heads with days.
pub(super) struct DayColumns {
    /// Each with its day, counted from the week's Monday.
    days: Vec<(usize, i32)>,
    /// The headings are dates, and not only weekdays.
    dated: bool,
    /// A mistyped date, or a weekday that is not that of its date, as in last year's file.
    contradiction: Option<String>,
}

impl DayColumns {
    /// `None` unless the row has the dates of two neighbouring days, or two weekdays.
    pub fn of(week: &Week, row: &[String], dates: DateReader) -> Option<Self> {
        // A time of day belongs to a shift, and a separator shows that the row was split at another one.
        let plain = |it: &str| {
            it.len() <= HEADING_LENGTH_MAX
                && !it.contains([';', '\t', '|'])
                && (!it.contains(':') || it.contains("00:00"))
        };
        let headings =
            row.iter().take(COLUMN_COUNT_MAX).enumerate().filter(|(_, it)| !it.is_empty() && plain(it));
        let (mut dated, mut named) = (Vec::new(), Vec::new());
        for (column, text) in headings {
            let (weekday, rest) = cells::split_weekday(text.trim());
            // Neither the shift `8-12` nor the sum `8.5` is a date without a year.
            let hours = weekday.is_none() && rest.split_once(['.', ',']).is_some_and(|it| it.1.len() == 1);
            let readings =
                if hours || span(&rest).is_some() { [None; 3] } else { cells::readings(week, &rest, dates) };
            match weekday {
                _ if readings.iter().any(Option::is_some) => dated.push((column, text, weekday, readings)),
                Some(day) if rest.is_empty() => named.push((column, day)),
                _ => {}
            }
        }
        // One order holds for the row: the one that reads most headings, and puts them closest together.
        let in_order = |order: usize| {
            let day = |it: [Option<Date>; 3]| it[order].map(|date| cells::day_of(week, date));
            Vec::from_iter(dated.iter().filter_map(|it| Some((it, day(it.3)?))))
        };
        let read = (0..3).map(in_order).min_by_key(|days| {
            let steps = days.windows(2).map(|it| (it[1].1 - it[0].1).abs());
            (dated.len() - days.len(), steps.sum::<i32>())
        })?;
        // A date before the first two neighbouring days is a note, such as the day of printing.
        let Some(first) = read.windows(2).position(|it| (1..=3).contains(&(it[1].1 - it[0].1))) else {
            return (named.len() >= 2).then_some(Self { days: named, dated: false, contradiction: None });
        };
        let read = &read[first..];
        let stray = read.windows(2).find(|it| !(1..=7).contains(&(it[1].1 - it[0].1)));
        let stray = stray.map(|it| format!("{} does not follow the date before it", quoted(it[1].0.1)));
        let wrong =
            read.iter().find(|(it, day)| (0..7).contains(day) && it.2.is_some_and(|named| named != *day));
        let wrong = wrong.map(|(it, day)| {
            format!("{} names another weekday than that of {}", quoted(it.1), week.date(*day))
        });
        Some(Self {
            contradiction: stray.or(wrong),
            days: read.iter().map(|(it, day)| (it.0, *day)).collect(),
            dated: true,
        })
    }

    fn columns(&self) -> impl Iterator<Item = usize> {
        self.days.iter().map(|it| it.0)
    }

    /// The cells of a row for the days of the week. A start and an end may stand in two columns under one heading.
    fn cells<'a>(&'a self, row: &'a [String]) -> impl Iterator<Item = (i32, String)> + 'a {
        let cell = |column: usize| row.get(column).map_or("", |it| it.trim());
        self.days.iter().filter(|it| (0..7).contains(&it.1)).map(move |&(column, day)| {
            let paired = minute(cell(column)).is_ok() && self.columns().all(|it| it != column + 1);
            (
                day,
                if paired {
                    format!("{}-{}", cell(column), cell(column + 1))
                } else {
                    cell(column).to_owned()
                },
            )
        })
    }
}

impl<'a> SheetReader<'a> {
    /// `None` when no row has days. Each row of dates begins a block, so weeks may stand below each other.
    pub(super) fn grid(&self, rows: &[SheetRow]) -> Option<Table> {
        let (mut table, mut heading, mut seen) = (Table::default(), None::<DayColumns>, BTreeSet::new());
        for (line, row) in rows {
            let row = match row {
                Ok(row) => row,
                Err(why) => {
                    heading.iter().for_each(|_| table.add(*line, Err(why.clone())));
                    continue;
                }
            };
            let agent = heading.as_ref().map(|it| self.row_agent(&row[..it.days[0].0.min(row.len())]));
            if !matches!(agent, Some(Ok(_)))
                && let Some(next) = DayColumns::of(self.week, row, self.dates)
            {
                // Weekdays below their dates add nothing.
                if !heading
                    .as_ref()
                    .is_some_and(|it| it.dated && !next.dated && it.columns().eq(next.columns()))
                {
                    next.contradiction.iter().for_each(|why| table.add(*line, Err(why.clone())));
                    heading = Some(next);
                }
                continue;
            }
            let (Some(heading), Some(agent)) = (&heading, agent) else { continue };
            match agent {
                Ok(agent_id) => {
                    for (day, text) in heading.cells(row) {
                        table.days[day as usize] = true;
                        let date = self.week.date(day);
                        let read = if seen.insert((agent_id, day)) {
                            self.cell_shift(agent_id, day, &text)
                        } else {
                            Err(format!("{agent_id} has a second cell for {date}"))
                        };
                        table.add(*line, read);
                    }
                }
                // A row without an agent and without shifts is a subheading or a sum.
                Err(why) if heading.cells(row).any(|it| span(&it.1).is_some()) => table.add(*line, Err(why)),
                Err(_) => {}
            }
        }
        heading.map(|_| table)
    }

    /// The agent that the cells before the days name. A number names one only where no cell has a letter, since rows are often
    /// numbered and contracts have hours.
    fn row_agent(&self, labels: &[String]) -> Result<&'a AgentId, String> {
        let labels = Vec::from_iter(labels.iter().map(|it| it.trim()).filter(|it| !it.is_empty()));
        let words = Vec::from_iter(labels.iter().copied().filter(|it| it.contains(char::is_alphabetic)));
        let labels = if words.is_empty() { labels } else { words };
        let named = BTreeSet::from_iter(labels.iter().filter_map(|it| self.agent(it).ok()));
        match Vec::from_iter(named)[..] {
            [] => self.agent(labels.first().unwrap_or(&"")),
            [only] => Ok(only),
            _ => Err(format!("{} names several agents: use the id", quoted(&labels.join(", ")))),
        }
    }

    /// Any word is accepted on a day of approved leave, because each firm has its own codes for that.
    fn cell_shift(&self, agent_id: &AgentId, day: i32, text: &str) -> Result<Option<Shift>, String> {
        let week = self.week;
        let on_leave = || {
            !self
                .planner
                .leave(agent_id, RequestStatus::Approved, week.midnight(day), week.midnight(day + 1))
                .is_empty()
        };
        if is_off(text) || (!text.contains(|it: char| it.is_ascii_digit()) && on_leave()) {
            return Ok(None);
        }
        let (start, end) = span(text).ok_or_else(|| {
            format!(
                "{} on {} is not a shift: expected as 08:00-16:30 or `off`, and leave must be recorded first",
                quoted(text),
                week.date(day)
            )
        })?;
        let (from, to) = (week.at(day, start), week.at(day + i32::from(end <= start), end));
        self.completed(Shift { agent_id: agent_id.clone(), from, to, activities: Vec::new(), pinned: false })
    }
}

/// The start and the end of `08:00-16:30`, `8.00 – 16.30`, `8-16` or `9am-5pm`, in minutes after midnight.
fn span(text: &str) -> Option<(u16, u16)> {
    let (start, end) = text.split_once(['-', '–', '—', '\n'])?;
    let time = |text: &str| {
        let text =
            if text.contains(':') { text.trim().to_owned() } else { text.trim().replacen('.', ":", 1) };
        let (hour, rest) = text.split_at(text.find(|it: char| !it.is_ascii_digit()).unwrap_or(text.len()));
        match rest.strip_prefix(':') {
            // `8.5` may be a decimal number of hours.
            Some(minutes) if minutes.chars().take_while(char::is_ascii_digit).count() != 2 => None,
            Some(_) => minute(&text).ok(),
            None => minute(&format!("{hour}:00{rest}")).ok(),
        }
    };
    let bare = [start, end].iter().all(|it| it.trim().chars().all(|it| it.is_ascii_digit()));
    let (start, end) = (time(start)?, time(end)?);
    let wraps = end <= start && end + 1_440 - start > BARE_MINUTES_MAX;
    (!(bare && wraps)).then_some((start, end))
}
