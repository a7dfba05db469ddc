//! Reads the rows of a CSV file or an XLSX workbook one by one, in memory that does not grow with their number.
//!
//! Of a workbook, the table of its distinct texts stays in memory: the format has no other way to them.

use std::fs::File;
use std::io::{BufReader, Read, Seek};
use std::ops::ControlFlow;
use std::path::Path;

use calamine::{Data, Reader, SheetType, SheetVisible, Xlsx};
use encoding_rs::{DecoderResult, Encoding, UTF_8};

use crate::rows::{Rows, clean};
use crate::text::{OTHER_KINDS, plain, unmarked_utf16};
use crate::workbook;

/// The bytes that are read at once.
const CHUNK_BYTES: usize = 256 * 1024;
/// A row is split only when this much text follows its beginning, so no row may be longer.
const ROW_BYTES_MAX: usize = 64 * 1024;
pub const WORKBOOK_BYTES_MAX: u64 = 100_000_000;

/// A row that is not empty: the number of its line, and its cells or why it cannot be split.
pub type NumberedRow = (usize, Result<Vec<String>, String>);

/// Why a file cannot be read on.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    #[error("could not read the file")]
    Io(#[from] std::io::Error),
    #[error("line {line} is not {encoding}: name the file's code page, such as windows-1252 or windows-1251")]
    Encoding {
        /// From 1.
        line: usize,
        encoding: &'static str,
    },
    /// The file is no table; with the remedy.
    #[error("{0}")]
    Format(String),
}

#[derive(Debug, Clone, Copy)]
pub struct StreamOptions<'a> {
    /// Applies unless the file has a byte-order mark. UTF-8 when `None`.
    pub encoding: Option<&'static Encoding>,
    /// Between the fields of a text file.
    pub separator: char,
    /// The sheet of a workbook; empty for the first visible one.
    pub sheet: &'a str,
}

/// Gives each row to `each` until it breaks. Returns the names of a workbook's visible sheets; none for a text file.
///
/// # Errors
/// When the file cannot be read, or is neither text in the encoding nor an XLSX workbook.
pub fn read_rows(
    path: &Path,
    options: StreamOptions<'_>,
    each: &mut dyn FnMut(NumberedRow) -> ControlFlow<()>,
) -> Result<Vec<String>, StreamError> {
    let mut file = File::open(path)?;
    let mut head = Vec::new();
    file.by_ref().take(4_096).read_to_end(&mut head)?;
    file.rewind()?;
    if workbook::may_be_workbook(&head) {
        return read_workbook(file, options.sheet, each);
    }
    let gzip: (&[u8], &str) = (b"\x1f\x8b", "this is compressed by gzip: unpack it with `gunzip` first");
    if let Some((_, reason)) =
        OTHER_KINDS.into_iter().chain([gzip]).find(|(begins, _)| head.starts_with(begins))
    {
        return Err(StreamError::Format(reason.to_owned()));
    }
    let encoding = unmarked_utf16(&head).or(options.encoding).unwrap_or(UTF_8);
    read_text(file, encoding, options.separator, each).map(|()| Vec::new())
}

fn read_text(
    mut file: File,
    encoding: &'static Encoding,
    separator: char,
    each: &mut dyn FnMut(NumberedRow) -> ControlFlow<()>,
) -> Result<(), StreamError> {
    let mut decoder = encoding.new_decoder();
    let (mut bytes, mut text, mut first_line, mut after_return) = (Vec::new(), String::new(), 1, false);
    loop {
        bytes.clear();
        let last = file.by_ref().take(CHUNK_BYTES as u64).read_to_end(&mut bytes)? < CHUNK_BYTES;
        let room = decoder.max_utf8_buffer_length_without_replacement(bytes.len()).unwrap_or_default();
        let mut decoded = String::with_capacity(room);
        let (result, _) = decoder.decode_to_string_without_replacement(&bytes, &mut decoded, last);
        // A chunk may end between the two characters of a line end.
        if std::mem::replace(&mut after_return, decoded.ends_with('\r')) && decoded.starts_with('\n') {
            decoded.remove(0);
        }
        text.push_str(&plain(decoded));
        if result != DecoderResult::InputEmpty {
            let line = first_line + text.matches('\n').count();
            return Err(StreamError::Encoding { line, encoding: decoder.encoding().name() });
        }
        let whole_lines = if last { text.len() } else { text.rfind('\n').map_or(0, |at| at + 1) };
        if text.len() - whole_lines > ROW_BYTES_MAX {
            let line = first_line + text.matches('\n').count();
            return Err(StreamError::Format(format!("line {line} is longer than {ROW_BYTES_MAX} bytes")));
        }
        let mut rows = Rows::new(&text[..whole_lines], separator);
        while last || rows.remainder().0.len() > ROW_BYTES_MAX {
            let Some((line, fields)) = rows.next() else { break };
            let cells = fields.map(|it| it.into_iter().map(std::borrow::Cow::into_owned).collect());
            if each((first_line + line - 1, cells)).is_break() {
                return Ok(());
            }
        }
        if last {
            return Ok(());
        }
        let (rest, line) = rows.remainder();
        let consumed = whole_lines - rest.len();
        drop(rows);
        first_line += line - 1;
        text.drain(..consumed);
    }
}

fn read_workbook(
    file: File,
    sheet: &str,
    each: &mut dyn FnMut(NumberedRow) -> ControlFlow<()>,
) -> Result<Vec<String>, StreamError> {
    if file.metadata()?.len() > WORKBOOK_BYTES_MAX {
        let most = WORKBOOK_BYTES_MAX / 1_000_000;
        return Err(StreamError::Format(format!("a workbook has at most {most} MB: save the table as CSV")));
    }
    let mut book = Xlsx::new(BufReader::new(file)).map_err(|_| {
        let reason =
            "this is a zip archive, or an old, damaged or encrypted workbook: save the table as XLSX or CSV";
        StreamError::Format(reason.to_owned())
    })?;
    let visible = book.sheets_metadata().iter();
    let visible = visible.filter(|it| it.visible == SheetVisible::Visible && it.typ == SheetType::WorkSheet);
    let names: Vec<String> = visible.map(|it| it.name.clone()).collect();
    let Some(name) = names.iter().find(|it| sheet.is_empty() || *it == sheet).cloned() else {
        return Err(StreamError::Format(format!("there is no sheet `{sheet}`, only {}", names.join(", "))));
    };
    let damaged = |error| StreamError::Format(format!("sheet `{name}` cannot be read: {error}"));
    let mut reader = book.worksheet_cells_reader(&name).map_err(damaged)?;
    let (mut row, mut cells) = (0, Vec::new());
    loop {
        let cell = reader.next_cell().map_err(damaged)?;
        let row_ended = cell.as_ref().is_none_or(|it| it.get_position().0 != row);
        if row_ended
            && !cells.is_empty()
            && each((row as usize + 1, Ok(std::mem::take(&mut cells)))).is_break()
        {
            return Ok(names);
        }
        let Some(cell) = cell else { return Ok(names) };
        let column;
        (row, column) = cell.get_position();
        let data = Data::from(cell.get_value().clone());
        let text = match &data {
            Data::DateTime(it) => workbook::field(&data, it.as_f64().fract() != 0.0),
            other => clean(&other.to_string()).into_owned(),
        };
        if !text.is_empty() {
            cells.resize(cells.len().max(column as usize + 1), String::new());
            cells[column as usize] = text;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(bytes: &[u8], encoding: Option<&'static Encoding>) -> Result<Vec<NumberedRow>, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), bytes).unwrap();
        let mut rows = Vec::new();
        let read =
            read_rows(file.path(), StreamOptions { encoding, separator: ';', sheet: "" }, &mut |row| {
                rows.push(row);
                ControlFlow::Continue(())
            });
        read.map(|_| rows).map_err(|it| it.to_string())
    }

    #[test]
    fn rows_that_cross_chunks_are_those_of_the_whole_text() {
        let text: String = (0..20_000).map(|nth| format!("{nth};Зоя;\"two\nlines\"\n")).collect();
        let whole: Vec<NumberedRow> =
            crate::text::Text::of("", text.as_bytes(), None).unwrap().rows(';').collect();
        let windows = text.replace('\n', "\r\n");
        let utf16: Vec<u8> = format!("\u{feff}{windows}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        let code_page = encoding_rs::WINDOWS_1251.encode(&windows).0.into_owned();
        assert!(read(&utf16, None).unwrap() == whole);
        assert!(read(&code_page, Some(encoding_rs::WINDOWS_1251)).unwrap() == whole);
        assert!(read(&code_page, None).unwrap_err().starts_with("line 1 is not UTF-8"));
    }

    #[test]
    fn a_workbook_keeps_its_row_numbers_and_all_digits() {
        let mut book = rust_xlsxwriter::Workbook::new();
        let sheet = book.add_worksheet();
        sheet.write_string(1, 0, "phone").unwrap().write_number(3, 1, 79_123_456_789.0).unwrap();
        let cells = |cells: &[&str]| Ok(cells.iter().map(ToString::to_string).collect());
        let rows = read(&book.save_to_buffer().unwrap(), None).unwrap();
        assert_eq!(rows, [(2, cells(&["phone"])), (4, cells(&["", "79123456789"]))]);
    }
}
