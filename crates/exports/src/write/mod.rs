//! Writes a table into a file, row by row, in memory that does not grow with the number of rows.

mod csv;
mod parquet;
mod text;
mod xlsx;

use std::fs::File;
use std::path::{Path, PathBuf};

use crate::table::{Table, Value};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    /// RFC 4180 in UTF-8: commas, points, ISO times with their offset. For programs.
    Csv,
    /// Semicolons, decimal commas and a byte order mark, as spreadsheets in most of Europe open them by a double click.
    CsvSpreadsheet,
    Xlsx,
    /// Apache Parquet with logical types, compressed with Snappy.
    Parquet,
}

impl Format {
    pub const ALL: [Format; 4] = [Format::Csv, Format::CsvSpreadsheet, Format::Xlsx, Format::Parquet];

    pub fn as_str(self) -> &'static str {
        match self {
            Format::Csv => "csv",
            Format::CsvSpreadsheet => "csv_spreadsheet",
            Format::Xlsx => "xlsx",
            Format::Parquet => "parquet",
        }
    }

    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.as_str() == word)
    }

    /// The file extension, without the dot.
    pub fn extension(self) -> &'static str {
        match self {
            Format::Csv | Format::CsvSpreadsheet => "csv",
            Format::Xlsx => "xlsx",
            Format::Parquet => "parquet",
        }
    }

    pub fn media_type(self) -> &'static str {
        match self {
            Format::Csv | Format::CsvSpreadsheet => "text/csv; charset=utf-8; header=present",
            Format::Xlsx => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
            Format::Parquet => "application/vnd.apache.parquet",
        }
    }
}

/// Why a file could not be written. Rows count from 1, excluding the header.
#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    #[error("could not write {}", path.display())]
    Io {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("row {row} has {found} values, the table has {expected} columns")]
    Width { row: u64, found: usize, expected: usize },
    #[error("row {row}, column {column}: {reason}")]
    Value { row: u64, column: String, reason: String },
    #[error("could not write the workbook")]
    Xlsx(#[from] rust_xlsxwriter::XlsxError),
    #[error("could not write the Parquet file")]
    Parquet(#[from] ::parquet::errors::ParquetError),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Written {
    /// The number of rows, excluding the header.
    pub row_count: u64,
    pub byte_count: u64,
}

/// The interface of every file format. `write` gets rows that fit the table.
trait RowWriter: Send {
    fn write(&mut self, number: u64, row: &[Value]) -> Result<(), WriteError>;
    fn finish(self: Box<Self>) -> Result<File, WriteError>;
}

/// A file being written. It is complete only after [`TableFile::finish`].
pub struct TableFile {
    table: Table,
    path: PathBuf,
    writer: Box<dyn RowWriter>,
    row_count: u64,
}

impl TableFile {
    /// Creates the file, or empties it. A workbook needs a temporary file beside it, about six times its size.
    pub fn create(path: &Path, format: Format, table: Table) -> Result<Self, WriteError> {
        let file = File::create(path).map_err(|source| WriteError::Io { path: path.to_owned(), source })?;
        let writer: Box<dyn RowWriter> = match format {
            Format::Csv => Box::new(csv::CsvWriter::new(path, file, &table, text::Style::Plain)?),
            Format::CsvSpreadsheet => {
                Box::new(csv::CsvWriter::new(path, file, &table, text::Style::Spreadsheet)?)
            }
            Format::Xlsx => Box::new(xlsx::XlsxWriter::new(path, file, &table)?),
            Format::Parquet => Box::new(parquet::ParquetWriter::new(file, &table)?),
        };
        Ok(Self { table, path: path.to_owned(), writer, row_count: 0 })
    }

    /// # Errors
    /// When the row does not fit the table or the format, or the file cannot be written. The file is of no use then.
    pub fn write(&mut self, row: &[Value]) -> Result<(), WriteError> {
        let (number, columns) = (self.row_count + 1, &self.table.columns);
        if row.len() != columns.len() {
            return Err(WriteError::Width { row: number, found: row.len(), expected: columns.len() });
        }
        for (column, value) in columns.iter().zip(row) {
            if !value.fits(column.kind()) {
                let reason = format!("{value:?} is no {:?}", column.kind());
                return Err(WriteError::Value { row: number, column: column.name().to_owned(), reason });
            }
        }
        self.writer.write(number, row)?;
        self.row_count = number;
        Ok(())
    }

    pub fn row_count(&self) -> u64 {
        self.row_count
    }

    /// Writes what is left, and makes the file durable.
    pub fn finish(self) -> Result<Written, WriteError> {
        let failed = |source| WriteError::Io { path: self.path.clone(), source };
        let file = self.writer.finish()?;
        file.sync_all().map_err(failed)?;
        let byte_count = file.metadata().map_err(failed)?.len();
        Ok(Written { row_count: self.row_count, byte_count })
    }
}
