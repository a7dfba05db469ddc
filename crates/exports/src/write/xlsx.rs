//! Workbooks. Rows go to a temporary file as they come, and into the workbook at the end.

use std::fs::File;
use std::path::Path;

use rust_xlsxwriter::{DocProperties, ExcelDateTime, Format, Workbook, Worksheet};

use super::text::{formula_like, instant};
use super::{RowWriter, WriteError};
use crate::table::{Column, Kind, Table, Value};

/// Rows per worksheet, header included: a limit of the format.
const PAGE_ROW_COUNT_MAX: u32 = 1_048_576;
/// Characters of a cell, counted as the format does, in UTF-16: a limit of the format.
const CELL_LENGTH_MAX: usize = 32_767;
/// A spreadsheet computes with 15 digits. A number with more stays text, so that none is lost.
const NUMBER_MAX: u64 = 999_999_999_999_999;
/// Days from the first of January 1900, which a spreadsheet calls day 1, to the first of January 1970.
const EPOCH_DAY: i64 = 25_569;
/// 1 March 1900. Spreadsheets disagree on earlier dates: some count a 29 February 1900.
const FIRST_SURE_DAY: i64 = 61;
const DAY_MS: i64 = 86_400_000;

pub(super) struct XlsxWriter {
    file: File,
    book: Workbook,
    table: Table,
    looks: Vec<Format>,
    head: Format,
    /// Keeps a cell as text even after a user edits it.
    quoted: Format,
    page_count: usize,
    /// Of the current sheet; also the place of the next row.
    page_row_count: u32,
    page_row_count_max: u32,
}

impl XlsxWriter {
    pub(super) fn new(path: &Path, file: File, table: &Table) -> Result<Self, WriteError> {
        let mut book = Workbook::new();
        // The creation time is fixed, so that the same rows give the same bytes.
        let made = DocProperties::new().set_creation_datetime(&ExcelDateTime::from_ymd(2000, 1, 1)?);
        book.set_properties(&made);
        if let Some(dir) = path.parent().filter(|dir| !dir.as_os_str().is_empty()) {
            book.set_tempdir(dir)?;
        }
        let mut writer = Self {
            file,
            book,
            table: table.clone(),
            looks: table.columns.iter().map(look).collect(),
            head: Format::new().set_bold(),
            quoted: Format::new().set_quote_prefix(),
            page_count: 0,
            page_row_count: 0,
            page_row_count_max: PAGE_ROW_COUNT_MAX,
        };
        writer.begin_page()?;
        Ok(writer)
    }

    /// Starts a worksheet with the header row. Sheet names are numbered from the second one on.
    fn begin_page(&mut self) -> Result<(), WriteError> {
        self.page_count += 1;
        let name = match self.page_count {
            1 => self.table.name.to_owned(),
            number => format!("{} {number}", self.table.name),
        };
        let page = self.book.add_worksheet_with_constant_memory()?;
        page.set_name(name)?;
        page.set_freeze_panes(1, 0)?;
        for (place, column) in (0..).zip(&self.table.columns) {
            page.set_column_width(place, width(column))?;
            page.write_string_with_format(0, place, column.name(), &self.head)?;
        }
        self.page_row_count = 1;
        Ok(())
    }
}

/// The number format of a column.
fn look(column: &Column) -> Format {
    let look = match column.kind() {
        Kind::Text | Kind::Whole => "General".to_owned(),
        Kind::Decimal { places: 0 } => "0".to_owned(),
        Kind::Decimal { places } => format!("0.{}", "0".repeat(usize::from(places))),
        Kind::Time => "yyyy-mm-dd hh:mm:ss".to_owned(),
        Kind::Date => "yyyy-mm-dd".to_owned(),
        Kind::Duration => "[h]:mm:ss".to_owned(),
        Kind::Share => "0.00%".to_owned(),
    };
    Format::new().set_num_format(look)
}

/// In characters.
fn width(column: &Column) -> f64 {
    let least = match column.kind() {
        Kind::Time => 19,
        Kind::Text | Kind::Date => 16,
        Kind::Whole | Kind::Decimal { .. } | Kind::Duration | Kind::Share => 10,
    };
    let name = u32::try_from(column.name().chars().count()).unwrap_or(u32::MAX);
    f64::from(name.saturating_add(2).max(least))
}

impl RowWriter for XlsxWriter {
    fn write(&mut self, number: u64, row: &[Value]) -> Result<(), WriteError> {
        if self.page_row_count == self.page_row_count_max {
            self.begin_page()?;
        }
        let page = self.book.worksheet_from_index(self.page_count - 1)?;
        for ((place, value), look) in (0..).zip(row).zip(&self.looks) {
            let column = &self.table.columns[usize::from(place)];
            let refused =
                |reason| WriteError::Value { row: number, column: column.name().to_owned(), reason };
            let at = (self.page_row_count, place);
            match value {
                Value::Missing | Value::Share { of: 0, .. } => {}
                Value::Text(text) if column.kind() == Kind::Date => {
                    page.write_datetime_with_format(at.0, at.1, ExcelDateTime::parse_from_str(text)?, look)?;
                }
                Value::Text(text) => {
                    let length = text.encode_utf16().count();
                    if length > CELL_LENGTH_MAX {
                        let reason = format!(
                            "a text of {length} characters is longer than a cell of a workbook, {CELL_LENGTH_MAX}"
                        );
                        return Err(refused(reason));
                    }
                    if formula_like(text) {
                        page.write_string_with_format(at.0, at.1, text, &self.quoted)?;
                    } else {
                        page.write_string(at.0, at.1, text)?;
                    }
                }
                Value::Whole(it) => put(page, at, *it, 0, look)?,
                Value::Decimal(units) => {
                    let places = if let Kind::Decimal { places } = column.kind() { places } else { 0 };
                    put(page, at, *units, places, look)?;
                }
                Value::Time(unix_ms) => {
                    let time = instant(*unix_ms).map_err(refused)?;
                    let offset = self.table.time_zone.to_offset(time);
                    let local_ms = unix_ms + i64::from(offset.seconds()) * 1_000 + EPOCH_DAY * DAY_MS;
                    if local_ms < FIRST_SURE_DAY * DAY_MS {
                        page.write_string(at.0, at.1, offset.to_datetime(time).to_string())?;
                    } else {
                        page.write_number_with_format(at.0, at.1, days(local_ms), look)?;
                    }
                }
                Value::Duration(ms) => {
                    page.write_number_with_format(at.0, at.1, days(*ms), look)?;
                }
                Value::Share { part, of } => {
                    page.write_number_with_format(at.0, at.1, *part as f64 / *of as f64, look)?;
                }
            }
        }
        self.page_row_count += 1;
        Ok(())
    }

    fn finish(mut self: Box<Self>) -> Result<File, WriteError> {
        self.book.save_to_writer(&mut self.file)?;
        Ok(self.file)
    }
}

/// Writes an exact number; as text when a spreadsheet would round it.
fn put(
    page: &mut Worksheet,
    at: (u32, u16),
    units: i64,
    places: u8,
    look: &Format,
) -> Result<(), WriteError> {
    if units.unsigned_abs() > NUMBER_MAX {
        let mut text = String::new();
        super::text::decimal(&mut text, units, usize::from(places), '.');
        page.write_string(at.0, at.1, text)?;
    } else {
        // One correctly rounded division: the number nearest to the decimal, as typing it gives.
        let number = units as f64 / 10_f64.powi(i32::from(places));
        page.write_number_with_format(at.0, at.1, number, look)?;
    }
    Ok(())
}

fn days(ms: i64) -> f64 {
    ms as f64 / DAY_MS as f64
}

#[cfg(test)]
mod tests {
    use calamine::{Data, Reader, Xlsx, open_workbook};
    use jiff::tz::TimeZone;

    use super::*;

    #[test]
    fn rows_behind_a_full_page_go_on_the_next_one_under_the_same_head() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("calls.xlsx");
        let columns = vec![Column::new("number", Kind::Whole)];
        let table = Table { name: "calls", columns, time_zone: TimeZone::UTC };
        let mut writer = XlsxWriter::new(&path, File::create(&path).unwrap(), &table).unwrap();
        writer.page_row_count_max = 4;
        for number in 1..=7 {
            writer.write(number, &[Value::Whole(number.cast_signed())]).unwrap();
        }
        Box::new(writer).finish().unwrap();

        let mut book: Xlsx<_> = open_workbook(&path).unwrap();
        let mut pages = Vec::new();
        for (name, page) in book.worksheets() {
            assert_eq!(page.get_value((0, 0)), Some(&Data::String("number".to_owned())), "{name}");
            let rows = page.rows().skip(1).map(|row| row[0].to_string()).collect::<Vec<_>>().join(" ");
            pages.push((name, rows));
        }
        let expected = [("calls", "1 2 3"), ("calls 2", "4 5 6"), ("calls 3", "7")];
        assert_eq!(pages, expected.map(|(name, rows)| (name.to_owned(), rows.to_owned())));
    }
}
