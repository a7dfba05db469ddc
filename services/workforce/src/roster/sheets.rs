//! Turns a roster's file into rows of cells, and has the words of a downloaded one.

use jiff::civil::Date;
use tonic::Status;
use trunkline_exports::{Format, Translation};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{DateOrder, Notation};
use trunkline_tables::text::{Text, encoding};

use trunkline_workforce_rules::roster::sheet::{self, SheetRow, SheetWording};

use crate::api::invalid;

/// The rows in which the headings are sought.
const TITLE_ROW_COUNT_MAX: usize = 20;
/// The most rows that are read, with those of days off.
const ROW_COUNT_MAX: usize = 20_000;

/// The rows of the first sheet and separator that give the headings. Text that is not Unicode is read as Windows-1252, or with
/// Russian headings as Windows-1251: ids, dates and times are the same in every code page, and a misread name matches no agent.
pub(super) fn rows(bytes: &[u8]) -> Result<Vec<SheetRow>, String> {
    if bytes.starts_with(&[0x1f, 0x8b]) {
        return Err("this is a compressed file: unpack it".to_owned());
    }
    let read = |code_page| Text::sheets_of("", bytes, encoding(code_page));
    let sheets = Text::sheets_of("", bytes, None).or_else(|_| {
        read("windows-1252")
            .map(|it| it.into_iter().chain(read("windows-1251").unwrap_or_default()).collect())
    });
    for text in sheets.map_err(|fault| fault.reason)? {
        for separator in Text::SEPARATORS {
            let heading = |(_, cells): SheetRow| cells.is_ok_and(|it| sheet::headings(&it).is_some());
            if text.rows(separator).take(TITLE_ROW_COUNT_MAX).any(heading) {
                let rows: Vec<SheetRow> = text.rows(separator).take(ROW_COUNT_MAX + 1).collect();
                return if rows.len() > ROW_COUNT_MAX {
                    Err(format!("the table has more than {ROW_COUNT_MAX} rows"))
                } else {
                    Ok(rows)
                };
            }
        }
    }
    Ok(Vec::new())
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
