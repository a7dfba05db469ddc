//! Turns a roster's file into rows of cells, and has the words of a downloaded one.

use std::collections::BTreeSet;

use jiff::civil::Date;
use tonic::Status;
use trunkline_exports::{Format, Translation};
use trunkline_model::facts::workforce::Shift;
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{DateOrder, Notation};
use trunkline_tables::sheet::find_headings;
use trunkline_tables::text::{Text, encoding};
use trunkline_tables::workbook;
use trunkline_workforce_api::v1 as wire;

use trunkline_workforce_rules::roster::sheet::grid::{self, GridImport, GridSheet};
use trunkline_workforce_rules::roster::sheet::{self, SheetRow, SheetWording};
use trunkline_workforce_rules::roster::{Planner, Rejection, Week};

use crate::api::invalid;

/// The rows in which the headings are sought.
const TITLE_ROW_COUNT_MAX: usize = 20;
/// The most rows that are read, with those of days off.
const ROW_COUNT_MAX: usize = 20_000;
/// Enough for a year with three columns a day.
const COLUMN_COUNT_MAX: usize = 1_200;

pub(super) enum RosterFile {
    /// The rows of the first sheet that has the headings of a list.
    List(Vec<SheetRow>),
    Grid(Vec<GridSheet>),
}

impl RosterFile {
    pub fn new(week: &Week, bytes: &[u8]) -> Result<Self, String> {
        if bytes.starts_with(&[0x1f, 0x8b]) {
            return Err("this is a compressed file: unpack it".to_owned());
        }
        let texts = Text::sheets_of("", bytes, None)
            .or_else(|_| Text::sheets_of("", bytes, encoding(code_page(bytes))));
        let mut texts = texts.map_err(|fault| fault.reason)?;
        let mut room = ROW_COUNT_MAX;
        let date_count =
            |row: &[String]| grid::date_count(week, &row[..row.len().min(COLUMN_COUNT_MAX)], dates);
        for (nth, text) in texts.iter().enumerate() {
            for separator in Text::SEPARATORS {
                let heading = |(_, cells): SheetRow| cells.is_ok_and(|it| sheet::headings(&it).is_some());
                if text.rows(separator).take(TITLE_ROW_COUNT_MAX).any(heading) {
                    // The list would replace the whole week, although it may only add to the grid.
                    let dated = |(_, cells): SheetRow| cells.is_ok_and(|it| date_count(&it) > 0);
                    if let Some(grid) =
                        texts[..nth].iter().find(|it| it.rows(',').take(TITLE_ROW_COUNT_MAX).any(dated))
                    {
                        return Err(format!(
                            "the sheet {} is a grid and {} is a list: save one of them as a file",
                            grid.name, text.name
                        ));
                    }
                    return rows(text, separator, &mut room).map(Self::List);
                }
            }
        }
        let mut separator = ',';
        if workbook::may_be_workbook(bytes) {
            let sheets = workbook::unmerged_sheets(bytes)?.into_iter();
            texts = sheets.map(|(name, text)| Text { name, text, has_siblings: true }).collect();
        } else if let Some(found) = find_headings(&texts, date_count) {
            separator = found.1;
        }
        let sheet = |text: &Text| {
            let rows = rows(text, separator, &mut room)?;
            if rows.iter().any(|it| {
                it.1.as_ref().is_ok_and(|cells| cells.iter().skip(COLUMN_COUNT_MAX).any(|it| !it.is_empty()))
            }) {
                return Err(format!("the table has more than {COLUMN_COUNT_MAX} columns"));
            }
            Ok(GridSheet { name: text.name.clone(), rows })
        };
        texts.iter().map(sheet).collect::<Result<_, _>>().map(Self::Grid)
    }

    pub fn read(self, planner: &Planner<'_>, week: &Week) -> Result<RosterImport, Rejection> {
        match self {
            Self::List(rows) => sheet::read(planner, week, &rows, dates).map(RosterImport::List),
            Self::Grid(sheets) => grid::read(planner, week, &sheets, dates).map(RosterImport::Grid),
        }
    }
}

pub(super) enum RosterImport {
    List(Vec<Shift>),
    Grid(GridImport),
}

impl RosterImport {
    /// The shifts of the week's draft after the import.
    pub fn draft(self, planner: &Planner<'_>, week: &Week) -> Result<Vec<Shift>, Rejection> {
        match self {
            Self::List(shifts) => Ok(shifts),
            Self::Grid(grid) => grid.draft(planner, week),
        }
    }

    /// What was read, without the violations.
    pub fn summary(&self, week: &Week) -> wire::ImportRosterResponse {
        let (shift_count, agents, days, others) = match self {
            Self::List(shifts) => (
                shifts.len(),
                BTreeSet::from_iter(shifts.iter().map(|it| &it.agent_id)),
                (0..7).collect(),
                Vec::new(),
            ),
            Self::Grid(GridImport { cells, other_agent_ids }) => (
                cells.values().flatten().count(),
                cells.keys().map(|it| &it.0).collect(),
                BTreeSet::from_iter(cells.keys().map(|it| it.1)),
                other_agent_ids.iter().map(ToString::to_string).collect(),
            ),
        };
        wire::ImportRosterResponse {
            shift_count: shift_count as u32,
            violations: Vec::new(),
            agent_count: agents.len() as u32,
            dates: days.into_iter().map(|day| week.date(day).to_string()).collect(),
            other_agent_ids: others,
        }
    }
}

/// Takes its rows from `room`, which all sheets share.
fn rows(text: &Text, separator: char, room: &mut usize) -> Result<Vec<SheetRow>, String> {
    let rows: Vec<SheetRow> = text.rows(separator).take(*room + 1).collect();
    *room = room
        .checked_sub(rows.len())
        .ok_or_else(|| format!("the table has more than {ROW_COUNT_MAX} rows"))?;
    Ok(rows)
}

/// The code page of text that is not Unicode. Western letters with accents stand beside ASCII letters, and Cyrillic ones do not.
/// A wrong guess does no harm: ids, dates and times are the same in both, and a misread name matches no agent.
fn code_page(bytes: &[u8]) -> &'static str {
    let letters = bytes.array_windows().filter(|[_, byte, _]| *byte >= 0xc0);
    let votes = letters.map(
        |[before, _, after]| if before.is_ascii_alphabetic() || after.is_ascii_alphabetic() { 1 } else { -1 },
    );
    if votes.sum::<i64>() < 0 { "windows-1251" } else { "windows-1252" }
}

/// The [`sheet::DateReader`].
pub(super) fn dates(text: &str) -> [Option<Date>; 3] {
    [DateOrder::Dmy, DateOrder::Mdy, DateOrder::Ymd].map(|order| {
        match moment("date", text, Notation { date_order: Some(order), decimal_mark: None }).ok()? {
            Moment::Date(date) => Some(date),
            Moment::Local(local, _) => Some(local.date()),
            Moment::Instant(_) | Moment::Time(_) => None,
        }
    })
}

pub(super) fn wording(language: &str) -> Result<Option<SheetWording>, Status> {
    let words =
        Translation::requested(include_str!("translations.tsv"), language, Format::CsvSpreadsheet.as_str());
    Ok(words.map_err(|it| invalid(it.reason(), it.to_string()))?.map(|words| SheetWording {
        headings: sheet::COLUMNS.map(|it| words.heading(it).unwrap_or(it)),
        name: words.heading("name").unwrap_or("name"),
        yes: words.code("pinned", "yes").unwrap_or("yes"),
        // A Russian spreadsheet does not split a line at commas.
        separator: if language == "ru" { ';' } else { ',' },
    }))
}

#[cfg(test)]
mod tests;
