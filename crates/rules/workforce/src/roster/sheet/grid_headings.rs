//! The headings of a grid: which columns name the agent, and which belong to each day.

use std::collections::BTreeSet;

use super::cells::{self, is_among, quoted};
use super::grid_dates::DateColumn;
use super::shift_cell::{is_number, is_span};
use crate::roster::Week;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Heading {
    Name,
    /// A first, middle or last name.
    NamePart,
    StaffNumber,
    /// An id that may be another system's.
    Id,
    Start,
    End,
    Shift,
    Hours,
    /// Breaks, which the work rules place, and what was really worked.
    Skipped,
}

/// In lower case, and without blanks and punctuation. The reader of tables turns `№` into `No`.
const HEADINGS: [(Heading, &str); 9] = [
    (
        Heading::Name,
        "agent agents agentname name names fullname employee employees employeename staff staffname mitarbeiter \
         mitarbeiterin mitarbeitende оператор операторы сотрудник сотрудники работник фио фиосотрудника фиооператора \
         фамилияимяотчество фамилияио фамилияимя namevorname nachnamevorname lastnamefirstname",
    ),
    (
        Heading::NamePart,
        "firstname givenname forename lastname surname familyname vorname nachname фамилия имя отчество",
    ),
    (
        Heading::StaffNumber,
        "staffnumber staffno staffid employeenumber employeeno personalnummer personalnr persnr табельныйномер \
         табномер табno табельныйno таб табельный",
    ),
    (Heading::Id, "id agentid employeeid"),
    (Heading::Start, "start starttime from in begin von beginn anfang начало с"),
    (Heading::End, "end endtime to until out finish bis ende конец окончание до по"),
    (Heading::Shift, "shift time times planned plan soll schicht zeit dienst смена время план"),
    (Heading::Hours, "hours hrs h duration stunden std dauer часы часов ч"),
    (Heading::Skipped, "break breaks lunch actual pause ist перерыв обед факт"),
];

/// The first letters of the weekdays in English, German and Russian.
const INITIALS: [&str; 7] = ["mп", "tdв", "wmс", "tdч", "fп", "sс", "sв"];

fn heading(text: &str) -> Option<Heading> {
    let word: String = text.to_lowercase().chars().filter(|it| it.is_alphabetic()).collect();
    HEADINGS.iter().find(|(_, words)| is_among(words, &word)).map(|it| it.0)
}

pub(super) fn cell(row: &[String], column: usize) -> &str {
    row.get(column).map_or("", |it| it.trim())
}

fn weekday(text: &str) -> Option<i32> {
    cells::split_weekday(text).0
}

/// Whether a row has the heading of the agents' column.
pub(super) fn has_agent_heading(row: &[String]) -> bool {
    use Heading::{Id, Name, NamePart, StaffNumber};
    row.iter().any(|it| matches!(heading(it), Some(Name | NamePart | StaffNumber | Id)))
}

/// Whether a row heads several columns with weekdays.
pub(super) fn has_weekdays(row: &[String]) -> bool {
    let alone = row.iter().map(|it| cells::split_weekday(it.trim())).filter(|it| it.1.is_empty());
    BTreeSet::from_iter(alone.filter_map(|it| it.0)).len() >= 2
}

/// Whether a row without an agent, beside the dates, has further headings for their columns.
pub(super) fn is_subheading(row: &[String], dates: &[DateColumn]) -> bool {
    let texts = Vec::from_iter(dates.iter().map(|it| cell(row, it.column)).filter(|it| !it.is_empty()));
    let known = |it: &&str| heading(it).is_some() || cells::split_weekday(it).1.is_empty();
    // A text over all days is a title, and one beside a name is an unknown agent's shift.
    let unnamed = has_agent_heading(row) || (0..dates[0].column).all(|it| cell(row, it).is_empty());
    let words = || {
        let all = Vec::from_iter(row.iter().skip(dates[0].column).filter(|it| !it.is_empty()));
        unnamed && all.iter().any(|it| *it != all[0]) && all.iter().all(|it| !it.contains(char::is_numeric))
    };
    if texts.is_empty() { has_agent_heading(row) } else { texts.iter().all(known) || words() }
}

/// Whether a row only numbers the columns, as Russian forms do below their headings.
pub(super) fn is_numbering(row: &[String]) -> bool {
    let numbers = Vec::from_iter(row.iter().filter(|it| !it.is_empty()));
    numbers.len() >= 3
        && cell(row, 0) == "1"
        && numbers.into_iter().zip(1..).all(|(it, nth)| it.parse() == Ok(nth))
}

/// A day of the week that a grid has.
struct DayColumns {
    day: i32,
    /// Each with its own heading: `Shift` without one, and `None` for an unknown one.
    columns: Vec<(usize, Option<Heading>)>,
}

impl DayColumns {
    /// A start and an end in two columns become one text. Cells that are no shift together are joined by `|`, which no shift has.
    fn text(&self, row: &[String]) -> String {
        let filled = self.columns.iter().map(|(column, kind)| (clock_text(cell(row, *column)), *kind));
        let (hours, mut cells): (Vec<_>, Vec<_>) = filled
            .filter(|(text, kind)| !text.is_empty() && *kind != Some(Heading::Skipped))
            .partition(|it| it.1 == Some(Heading::Hours));
        // A merged cell has its text in each column.
        cells.dedup_by(|next, first| next.0 == first.0 && !is_number(&first.0));
        let texts = Vec::from_iter(cells.iter().map(|it| it.0.as_str()));
        let (pairs, odd) = cells.as_chunks::<2>();
        let paired = |[(start, one), (end, other)]: &[(String, Option<Heading>); 2]| {
            // `8.25` may be a decimal number of hours.
            let time = |it: &str| !is_span(it) && ![".25", ".50"].iter().any(|end| it.ends_with(end));
            let clocks = pairs.len() == 1 && start.contains(':') && end.contains(':');
            let headed = match (one, other) {
                (Some(Heading::Start), Some(Heading::End)) => true,
                (Some(Heading::Shift), Some(Heading::Shift)) => clocks,
                _ => false,
            };
            headed && time(start) && time(end)
        };
        match texts[..] {
            // Hours without times are no day off.
            [] => hours
                .into_iter()
                .map(|it| it.0)
                .find(|it| it.contains(|it| ('1'..='9').contains(&it)))
                .unwrap_or_default(),
            [first, ..] if texts.iter().all(|it| cells::is_off(it)) => first.to_owned(),
            _ if cells.iter().any(|it| it.1.is_none()) && self.columns.len() > 1 => {
                format!("{} |", texts.join(" | "))
            }
            _ if odd.is_empty() && pairs.iter().all(paired) => {
                Vec::from_iter(pairs.iter().map(|[start, end]| format!("{}-{}", start.0, end.0))).join(", ")
            }
            [first, hours] if is_number(hours) && !is_number(first) => first.to_owned(),
            _ if texts.iter().all(|it| is_span(it)) => texts.join(", "),
            _ => texts.join(" | "),
        }
    }
}

/// A workbook's time cell as people write it: `9:00:00.000` becomes `09:00`.
fn clock_text(text: &str) -> String {
    match text.strip_suffix(":00.000") {
        Some(time) => format!("{time:0>5}"),
        None => text.to_owned(),
    }
}

pub(super) struct GridHeadings {
    names: Vec<usize>,
    staff_number: Option<usize>,
    days: Vec<DayColumns>,
    /// The columns that have no date, but whose heading does not explain a shift in them either.
    undated: Vec<usize>,
    /// The first column after all headings.
    width: usize,
}

impl GridHeadings {
    /// `rows` are the row of dates and those below it, `own_count` in all, and then those above it. `body` are the next rows.
    pub fn new(
        week: &Week,
        dates: &[DateColumn],
        rows: &[&[String]],
        own_count: usize,
        body: &[&[String]],
    ) -> Result<Self, String> {
        let texts = |column: usize| rows.iter().map(move |row| cell(row, column)).filter(|it| !it.is_empty());
        let headed = |column: usize, kind: Heading| texts(column).any(|it| heading(it) == Some(kind));
        let mut starts = dates.to_vec();
        starts.dedup_by_key(|it| it.day);
        // All days have as many columns. A further one lacks its date, or has that of the day before by mistake.
        let day_width = starts.array_windows().map(|[one, next]| next.column - one.column).min().unwrap_or(1);
        let (mut days, mut dated) = (Vec::new(), BTreeSet::new());
        for &DateColumn { column: first, day } in &starts {
            // Another heading, such as that of a week's sum, ends the day.
            let own = |it: &usize| ["", cell(rows[0], first)].contains(&cell(rows[0], *it));
            let columns = (first..first + day_width).take_while(own);
            dated.extend(columns.clone());
            if !(0..7).contains(&day) {
                continue;
            }
            let initial =
                |it: &str| it.chars().count() == 1 && heading(it).is_none() && !it.contains(char::is_numeric);
            let wrong = |it: &&str| {
                weekday(it).is_some_and(|named| named != day)
                    || (initial(it) && !INITIALS[day as usize].contains(&it.to_lowercase()))
            };
            if let Some(text) = texts(first).find(wrong) {
                return Err(format!("{} is not the weekday of {}", quoted(text), week.date(day)));
            }
            let kind = |column: usize| {
                // An unknown word above the dates is a month or a title.
                let own = rows.iter().enumerate().skip(1).map(|(nth, row)| (nth, cell(row, column)));
                let own = own.filter(|(nth, it)| *nth < own_count || heading(it).is_some()).map(|it| it.1);
                let mut own = own.filter(|it| {
                    !it.is_empty() && !initial(it) && weekday(it).is_none() && *it != cell(rows[0], first)
                });
                own.next().map_or(Some(Heading::Shift), heading)
            };
            days.push(DayColumns { day, columns: columns.map(|it| (it, kind(it))).collect() });
        }

        let (first, last) = (dates[0].column, dates[dates.len() - 1].column);
        let with = |kind: Heading| Vec::from_iter((0..first).filter(|it| headed(*it, kind)));
        let staff_number = with(Heading::StaffNumber).first().copied();
        let names = match (&with(Heading::Name)[..], with(Heading::NamePart)) {
            // Beside *Vorname*, *Name* is the last name.
            ([name, ..], parts) if parts.len() == 1 => vec![parts[0], *name],
            ([name, ..], _) => vec![*name],
            ([], parts) if !parts.is_empty() || staff_number.is_some() => parts,
            ([], _) => {
                let filled = |it: &usize| body.iter().any(|row| !cell(row, *it).is_empty());
                let (id, filled) = (with(Heading::Id), Vec::from_iter((0..first).filter(filled)));
                match (&id[..], &filled[..]) {
                    ([only, ..], _) | (_, [only]) => vec![*only],
                    _ => {
                        return Err("no column before the dates has the heading agent, name or staff number"
                            .to_owned());
                    }
                }
            }
        };
        let width = rows.iter().map(|it| it.len()).max().unwrap_or(0).max(last + day_width);
        let explained = |column: usize| {
            let mistyped = |it: &str| it.contains(char::is_numeric) || weekday(it).is_some();
            (names.contains(&column) || staff_number == Some(column))
                || (!(first..last).contains(&column)
                    && texts(column).next().is_some()
                    && !texts(column).any(mistyped))
        };
        let undated = (0..width).filter(|it| !dated.contains(it) && !explained(*it)).collect();
        Ok(Self { names, staff_number, days, undated, width })
    }

    pub fn name(&self, row: &[String]) -> String {
        let parts = self.names.iter().map(|it| cell(row, *it)).filter(|it| !it.is_empty());
        let mut parts = Vec::from_iter(parts);
        parts.dedup();
        parts.join(" ")
    }

    pub fn staff_number<'a>(&self, row: &'a [String]) -> &'a str {
        self.staff_number.map_or("", |it| cell(row, it))
    }

    /// A shift in a column without a date.
    pub fn undated_shift<'a>(&self, row: &'a [String]) -> Option<&'a str> {
        let columns = self.undated.iter().copied().chain(self.width..row.len());
        columns.map(|it| cell(row, it)).find(|it| is_span(it))
    }

    /// The text of each day of the week.
    pub fn day_texts(&self, row: &[String]) -> Vec<(i32, String)> {
        self.days.iter().map(|it| (it.day, it.text(row))).collect()
    }

    pub fn day_count(&self) -> usize {
        self.days.len()
    }
}
