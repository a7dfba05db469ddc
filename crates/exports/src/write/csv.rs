//! Comma-separated values (RFC 4180).

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

use trunkline_model::csv::Row;

use super::text::{self, Style};
use super::{RowWriter, WriteError};
use crate::table::{Table, Value};

/// Without it, spreadsheets read UTF-8 as the system code page.
const BYTE_ORDER_MARK: &str = "\u{feff}";

pub(super) struct CsvWriter {
    path: PathBuf,
    out: BufWriter<File>,
    table: Table,
    style: Style,
    row: Row,
    /// The value being written.
    cell: String,
}

impl CsvWriter {
    pub(super) fn new(path: &Path, file: File, table: &Table, style: Style) -> Result<Self, WriteError> {
        let mut writer = Self {
            path: path.to_owned(),
            out: BufWriter::with_capacity(64 * 1024, file),
            table: table.clone(),
            style,
            row: Row::separated_by(if style == Style::Spreadsheet { ';' } else { ',' }),
            cell: String::new(),
        };
        if style == Style::Spreadsheet {
            writer.put(BYTE_ORDER_MARK)?;
        }
        for column in &table.columns {
            writer.cell = match style {
                Style::Plain => column.name_with_unit(),
                Style::Spreadsheet => column.name().to_owned(),
            };
            if text::formula_like(&writer.cell) {
                writer.cell.insert(0, '\'');
            }
            writer.end_cell();
        }
        writer.end_line()?;
        Ok(writer)
    }

    /// Moves the cell to the row. Text with blanks around it is quoted, because some readers trim.
    fn end_cell(&mut self) {
        if self.cell.trim().len() < self.cell.len() {
            self.row.quoted(&self.cell);
        } else {
            self.row.text(&self.cell);
        }
        self.cell.clear();
    }

    fn end_line(&mut self) -> Result<(), WriteError> {
        let line = self.row.end();
        self.put(&line)
    }

    fn put(&mut self, text: &str) -> Result<(), WriteError> {
        self.out
            .write_all(text.as_bytes())
            .map_err(|source| WriteError::Io { path: self.path.clone(), source })
    }
}

impl RowWriter for CsvWriter {
    fn write(&mut self, number: u64, row: &[Value]) -> Result<(), WriteError> {
        for (place, value) in row.iter().enumerate() {
            let column = &self.table.columns[place];
            text::append(&mut self.cell, value, column.kind(), &self.table.time_zone, self.style).map_err(
                |reason| WriteError::Value { row: number, column: column.name().to_owned(), reason },
            )?;
            self.end_cell();
        }
        self.end_line()
    }

    fn finish(self: Box<Self>) -> Result<File, WriteError> {
        let Self { path, out, .. } = *self;
        out.into_inner().map_err(|error| WriteError::Io { path, source: error.into_error() })
    }
}
