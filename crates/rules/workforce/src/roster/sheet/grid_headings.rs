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
}

/// In lower case, and without blanks and punctuation. The reader of tables turns `№` into `No`.
const HEADINGS: [(Heading, &str); 8] = [
    (
        Heading::Name,
        "agent agents agentname name names fullname employee employees employeename staff staffname mitarbeiter \
         mitarbeiterin mitarbeitende оператор операторы сотрудник сотрудники работник фио фиосотрудника фиооператора \
         фамилияимяотчество фамилияио фамилияимя",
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
    (Heading::Shift, "shift time times schicht zeit dienst смена время"),
    (Heading::Hours, "hours hrs h stunden std часы часов ч"),
];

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

/// Whether a row beside the dates has only further headings for their columns.
pub(super) fn is_subheading(row: &[String], dates: &[DateColumn]) -> bool {
    let texts = Vec::from_iter(dates.iter().map(|it| cell(row, it.column)).filter(|it| !it.is_empty()));
    let known = |it: &&str| heading(it).is_some() || cells::split_weekday(it).1.is_empty();
    if texts.is_empty() { has_agent_heading(row) } else { texts.iter().all(known) }
}

/// A day of the week that a grid has.
struct DayColumns {
    day: i32,
    /// Without those of hours.
    columns: Vec<usize>,
    /// They are headed as a start and an end.
    paired: bool,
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
    /// `rows` are the row of dates, and then those beside it. `body` are the rows below them.
    pub fn new(
        week: &Week,
        dates: &[DateColumn],
        rows: &[&[String]],
        body: &[&[String]],
    ) -> Result<Self, String> {
        let texts = |column: usize| rows.iter().map(move |row| cell(row, column)).filter(|it| !it.is_empty());
        let headed = |column: usize, kind: Heading| texts(column).any(|it| heading(it) == Some(kind));
        let mut starts = dates.to_vec();
        starts.dedup_by_key(|it| it.day);
        let (mut days, mut dated, mut last_width) = (Vec::new(), BTreeSet::new(), 1);
        for (nth, &DateColumn { column: first, day }) in starts.iter().enumerate() {
            let next = starts.get(nth + 1).map_or(first + last_width, |it| it.column);
            // Another heading, such as that of a week's sum, ends the day.
            let own = |it: &usize| ["", cell(rows[0], first)].contains(&cell(rows[0], *it));
            let columns = Vec::from_iter((first..next).take_while(own));
            last_width = columns.len();
            dated.extend(columns.iter().copied());
            if !(0..7).contains(&day) {
                continue;
            }
            if let Some(text) = texts(first).find(|it| weekday(it).is_some_and(|named| named != day)) {
                return Err(format!("{} is not the weekday of {}", quoted(text), week.date(day)));
            }
            let columns = Vec::from_iter(columns.into_iter().filter(|it| !headed(*it, Heading::Hours)));
            let paired = matches!(columns[..], [start, end, ..] if headed(start, Heading::Start) && headed(end, Heading::End));
            days.push(DayColumns { day, columns, paired });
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
                    _ if days.is_empty() => Vec::new(),
                    _ => {
                        return Err("no column before the dates has the heading agent, name or staff number"
                            .to_owned());
                    }
                }
            }
        };
        let width = rows.iter().map(|it| it.len()).max().unwrap_or(0).max(last + last_width);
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

    /// A shift in a column without a date, if the grid has a day of the week.
    pub fn undated_shift<'a>(&self, row: &'a [String]) -> Option<&'a str> {
        let columns = self.undated.iter().copied().chain(self.width..row.len());
        columns.map(|it| cell(row, it)).find(|it| is_span(it) && !self.days.is_empty())
    }

    /// The text of each day of the week. A start and an end in two columns become one text.
    pub fn day_texts(&self, row: &[String]) -> Vec<(i32, String)> {
        let text = |it: &DayColumns| {
            let mut texts =
                Vec::from_iter(it.columns.iter().map(|it| cell(row, *it)).filter(|it| !it.is_empty()));
            // A merged cell has its text in each column.
            texts.dedup();
            let clock = |text: &str| text.contains(':') && !is_span(text);
            match texts[..] {
                [start, end] if !is_span(start) && (it.paired || (clock(start) && clock(end))) => {
                    format!("{start}-{end}")
                }
                [first, hours] if is_number(hours) && !is_number(first) => first.to_owned(),
                _ if texts.iter().all(|it| is_span(it)) => texts.join(", "),
                [first, second] if cells::is_off(first) && cells::is_off(second) => first.to_owned(),
                // No shift has this sign, so the text is refused.
                _ => texts.join(" | "),
            }
        };
        self.days.iter().map(|it| (it.day, text(it))).collect()
    }
}
