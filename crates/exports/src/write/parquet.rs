//! Apache Parquet. Rows are gathered by column and written as a row group each time there are enough.

use std::fs::File;
use std::io::BufWriter;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use parquet::basic::Compression;
use parquet::column::writer::ColumnWriterImpl;
use parquet::data_type::{ByteArray, ByteArrayType, DataType, DoubleType, Int64Type};
use parquet::errors::ParquetError;
use parquet::file::metadata::KeyValue;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::parser::parse_message_type;

use super::text::instant;
use super::{RowWriter, WriteError};
use crate::table::{Column, Kind, Table, Value};

/// Rows in a row group, at most. Readers skip whole groups by their least and greatest values.
const GROUP_ROW_COUNT_MAX: usize = 100_000;
/// Bytes gathered for a row group, at most; one row more than that when the row is large.
const GROUP_BYTE_COUNT_MAX: usize = 16 * 1024 * 1024;
/// Texts given to the library at a time.
const BATCH: usize = 1_024;

pub(super) struct ParquetWriter {
    out: SerializedFileWriter<BufWriter<File>>,
    columns: Vec<Column>,
    gathered: Vec<ColumnBuffer>,
    row_count: usize,
    byte_count: usize,
}

/// The values of one column since the last row group.
struct ColumnBuffer {
    /// For each row: 1 when there is a value, 0 when it is missing.
    present: Vec<i16>,
    values: Values,
}

enum Values {
    /// The concatenated strings and their end offsets.
    Texts {
        text: BytesMut,
        ends: Vec<usize>,
    },
    Integers(Vec<i64>),
    Doubles(Vec<f64>),
}

impl ParquetWriter {
    pub(super) fn new(file: File, table: &Table) -> Result<Self, WriteError> {
        let fields: String = table.columns.iter().map(field).collect();
        let schema = Arc::new(parse_message_type(&format!("message {} {{ {fields} }}", table.name))?);
        let zone = table.time_zone.iana_name().map(str::to_owned);
        let properties = WriterProperties::builder()
            .set_compression(Compression::SNAPPY)
            .set_statistics_enabled(EnabledStatistics::Chunk)
            .set_created_by("trunkline".to_owned())
            .set_key_value_metadata(Some(vec![KeyValue::new("time_zone".to_owned(), zone)]))
            .build();
        let out = SerializedFileWriter::new(BufWriter::new(file), schema, Arc::new(properties))?;
        let gathered = table.columns.iter().map(|column| ColumnBuffer::new(column.kind())).collect();
        Ok(Self { out, columns: table.columns.clone(), gathered, row_count: 0, byte_count: 0 })
    }

    fn write_group(&mut self) -> Result<(), WriteError> {
        if self.row_count == 0 {
            return Ok(());
        }
        let mut group = self.out.next_row_group()?;
        for gathered in &mut self.gathered {
            let writer = group.next_column()?;
            gathered.write(writer.ok_or_else(|| ParquetError::General("a column is missing".to_owned()))?)?;
        }
        group.close()?;
        (self.row_count, self.byte_count) = (0, 0);
        Ok(())
    }
}

/// A column in Parquet's schema syntax.
fn field(column: &Column) -> String {
    let name = column.name_with_unit();
    match column.kind() {
        Kind::Text | Kind::Date => format!("OPTIONAL BYTE_ARRAY {name} (STRING); "),
        Kind::Whole | Kind::Duration => format!("OPTIONAL INT64 {name}; "),
        Kind::Decimal { places } => format!("OPTIONAL INT64 {name} (DECIMAL(18,{places})); "),
        Kind::Time => format!("OPTIONAL INT64 {name} (TIMESTAMP(MILLIS,true)); "),
        Kind::Share => format!("OPTIONAL DOUBLE {name}; "),
    }
}

/// The largest 18-digit number.
const DECIMAL_MAX: u64 = 999_999_999_999_999_999;

impl ColumnBuffer {
    fn new(kind: Kind) -> Self {
        let values = match kind {
            Kind::Text | Kind::Date => Values::Texts { text: BytesMut::new(), ends: Vec::new() },
            Kind::Share => Values::Doubles(Vec::new()),
            Kind::Whole | Kind::Decimal { .. } | Kind::Time | Kind::Duration => Values::Integers(Vec::new()),
        };
        Self { present: Vec::new(), values }
    }

    /// Buffers a value and returns its size in bytes.
    fn push(&mut self, value: &Value) -> Result<usize, String> {
        match (&mut self.values, value) {
            (_, Value::Missing | Value::Share { of: 0, .. }) => {
                self.present.push(0);
                return Ok(2);
            }
            (Values::Texts { text, ends }, Value::Text(value)) => {
                text.extend_from_slice(value.as_bytes());
                ends.push(text.len());
                self.present.push(1);
                return Ok(value.len() + 10);
            }
            (Values::Doubles(doubles), Value::Share { part, of }) => doubles.push(*part as f64 / *of as f64),
            (Values::Integers(_), Value::Decimal(units)) if units.unsigned_abs() > DECIMAL_MAX => {
                return Err("the number has more than 18 digits".to_owned());
            }
            (Values::Integers(integers), Value::Time(unix_ms)) => {
                instant(*unix_ms)?;
                integers.push(*unix_ms);
            }
            (Values::Integers(integers), Value::Whole(it) | Value::Decimal(it) | Value::Duration(it)) => {
                integers.push(*it);
            }
            (_, other) => return Err(format!("{other:?} is in the wrong column")),
        }
        self.present.push(1);
        Ok(10)
    }

    /// Writes this column of a row group and clears the buffer.
    fn write(&mut self, mut writer: SerializedColumnWriter<'_>) -> Result<(), WriteError> {
        match &mut self.values {
            Values::Integers(integers) => {
                writer.typed::<Int64Type>().write_batch(integers, Some(&self.present), None)?;
                integers.clear();
            }
            Values::Doubles(doubles) => {
                writer.typed::<DoubleType>().write_batch(doubles, Some(&self.present), None)?;
                doubles.clear();
            }
            Values::Texts { text, ends } => {
                write_texts(writer.typed::<ByteArrayType>(), &text.split().freeze(), ends, &self.present)?;
                ends.clear();
            }
        }
        self.present.clear();
        writer.close()?;
        Ok(())
    }
}

/// Writes strings in batches, as slices of their shared buffer.
fn write_texts<T: DataType<T = ByteArray>>(
    writer: &mut ColumnWriterImpl<'_, T>,
    text: &Bytes,
    ends: &[usize],
    present: &[i16],
) -> Result<(), ParquetError> {
    let (mut begin, mut ends) = (0, ends.iter());
    for levels in present.chunks(BATCH) {
        let count = levels.iter().filter(|it| **it == 1).count();
        let texts: Vec<ByteArray> = ends
            .by_ref()
            .take(count)
            .map(|end| ByteArray::from(text.slice(std::mem::replace(&mut begin, *end)..*end)))
            .collect();
        writer.write_batch(&texts, Some(levels), None)?;
    }
    Ok(())
}

impl RowWriter for ParquetWriter {
    fn write(&mut self, number: u64, row: &[Value]) -> Result<(), WriteError> {
        for (place, value) in row.iter().enumerate() {
            let bytes = self.gathered[place].push(value).map_err(|reason| {
                let column = self.columns[place].name().to_owned();
                WriteError::Value { row: number, column, reason }
            })?;
            self.byte_count += bytes;
        }
        self.row_count += 1;
        if self.row_count >= GROUP_ROW_COUNT_MAX || self.byte_count >= GROUP_BYTE_COUNT_MAX {
            self.write_group()?;
        }
        Ok(())
    }

    fn finish(mut self: Box<Self>) -> Result<File, WriteError> {
        self.write_group()?;
        let out = self.out.into_inner()?;
        out.into_inner().map_err(|error| ParquetError::External(Box::new(error.into_error())).into())
    }
}
