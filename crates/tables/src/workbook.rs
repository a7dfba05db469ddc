//! Converts the sheets of a workbook (XLSX, XLS, ODS) to CSV, so that one reader serves all tables.

use std::io::Cursor;

use calamine::{Data, ExcelDateTime, Range, Reader, SheetType, SheetVisible};

use crate::merged;

/// A time cell below this number of days is a duration or a time of day, not a date.
const DURATION_DAYS_MAX: f64 = 366.0;

/// Whether a file begins like a zip archive or an OLE container, as workbooks do.
pub fn may_be_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0")
}

/// The name and the CSV text of each visible sheet that has content. Line N of the text is row N of the sheet.
pub fn sheets(bytes: &[u8]) -> Result<Vec<(String, String)>, String> {
    read_sheets(bytes, false)
}

/// As [`sheets`], but a merged cell has its value in each of its rows and columns.
pub fn unmerged_sheets(bytes: &[u8]) -> Result<Vec<(String, String)>, String> {
    read_sheets(bytes, true)
}

fn read_sheets(bytes: &[u8], unmerged: bool) -> Result<Vec<(String, String)>, String> {
    let mut book = calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(|_| {
        "this is a zip archive, or a damaged or encrypted workbook: unpack it, or save the table as CSV"
            .to_owned()
    })?;
    let visible = book.sheets_metadata().iter();
    let visible = visible.filter(|it| it.visible == SheetVisible::Visible && it.typ == SheetType::WorkSheet);
    let names: Vec<String> = visible.map(|it| it.name.clone()).collect();
    let areas = if unmerged { merged::areas(&mut book, bytes, &names) } else { Ok(merged::Areas::new()) };
    let areas = areas.map_err(|error| format!("the merged cells cannot be read: {error}"))?;
    let mut sheets = Vec::new();
    for name in names {
        let cells = book.worksheet_range(&name);
        let mut cells = cells.map_err(|error| format!("sheet `{name}` cannot be read: {error}"))?;
        merged::fill(&mut cells, areas.get(&name).map_or(&[], Vec::as_slice));
        if !cells.is_empty() {
            sheets.push((name, csv(&cells)));
        }
    }
    Ok(sheets)
}

fn csv(cells: &Range<Data>) -> String {
    // A whole number of days is midnight in a column with times, and a date in any other.
    let mut timed = vec![false; cells.width()];
    for (_, column, cell) in cells.used_cells() {
        timed[column] |= matches!(cell, Data::DateTime(it) if it.as_f64().fract() != 0.0);
    }
    let mut text = "\n".repeat(cells.start().map_or(0, |(row, _)| row as usize));
    for row in cells.rows() {
        let mut line = trunkline_model::csv::Row::default();
        for (cell, timed) in row.iter().zip(&timed) {
            line.text(&field(cell, *timed));
        }
        text.push_str(line.end().trim_end_matches(['\r', '\n']));
        text.push('\n');
    }
    text
}

pub fn field(cell: &Data, timed: bool) -> String {
    match cell {
        Data::DateTime(it) => date_time(it, timed),
        Data::DurationIso(text) => match text.parse::<jiff::SignedDuration>() {
            Ok(duration) if !duration.is_negative() => clock(duration.as_millis() as i64),
            _ => text.clone(),
        },
        Data::Float(number) => {
            let text = number.to_string();
            // A fourth decimal keeps 1.234 from looking like 1234.
            let three_decimals = text.split_once('.').is_some_and(|(_, fraction)| fraction.len() == 3);
            if three_decimals { text + "0" } else { text }
        }
        other => other.to_string().replace(['\n', '\r'], " "),
    }
}

fn date_time(cell: &ExcelDateTime, timed: bool) -> String {
    if cell.is_duration() || cell.as_f64() < DURATION_DAYS_MAX {
        return clock((cell.as_f64() * 86_400_000.0).round() as i64);
    }
    let (year, month, day, hour, minute, second, ms) = cell.to_ymd_hms_milli();
    let date = format!("{year}-{month:02}-{day:02}");
    if timed { format!("{date} {hour:02}:{minute:02}:{second:02}.{ms:03}") } else { date }
}

fn clock(ms: i64) -> String {
    format!("{}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60, ms % 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_cell_of_ods_is_written_as_one_of_xlsx() {
        assert_eq!(field(&Data::DurationIso("PT08H30M00S".to_owned()), false), "8:30:00.000");
    }
}
