//! Memory does not grow with the number of rows.

use std::fs;

use allocation_counter::measure;
use jiff::tz::TimeZone;
use trunkline_exports::{Column, Format, Kind, Table, TableFile, Value};

const MIB: u64 = 1024 * 1024;

/// More rows than a worksheet holds. `./dev test` writes a fifth of them where the bound is far below that.
fn row_count(format: Format) -> i64 {
    let long = std::env::var("TRUNKLINE_LONG").is_ok_and(|it| it == "1");
    if long || format == Format::Parquet { 1_050_000 } else { 210_000 }
}

/// Writes generated rows and returns the peak memory use.
fn peak(format: Format) -> u64 {
    let row_count = row_count(format);
    let dir = tempfile::tempdir().unwrap();
    let columns = vec![Column::new("contact_id", Kind::Text), Column::new("waited", Kind::Duration)];
    let path = dir.path().join("rows");
    let used = measure(|| {
        let table = Table { name: "contacts", columns, time_zone: TimeZone::UTC };
        let mut file = TableFile::create(&path, format, table).unwrap();
        for number in 0..row_count {
            // Distinct, like real ids, so that deduplication saves nothing.
            let id = format!("ctc_{:016x}", number.wrapping_mul(0x9e37_79b9_7f4a_7c15_u64.cast_signed()));
            file.write(&[Value::Text(id), Value::Duration(number % 90_000)]).unwrap();
        }
        assert_eq!(file.finish().unwrap().row_count, row_count.unsigned_abs());
    });
    let length = fs::metadata(&path).unwrap().len();
    println!("{}: {} KiB for a file of {} KiB", format.as_str(), used.bytes_max / 1024, length / 1024);
    assert!(length > 4 * MIB);
    used.bytes_max
}

#[test]
fn however_many_rows_of_csv_take_no_more_memory_than_a_few() {
    assert!(peak(Format::Csv) < MIB);
}

#[test]
fn however_many_rows_of_parquet_take_the_memory_of_a_row_group() {
    assert!(peak(Format::Parquet) < 32 * MIB);
}

#[test]
fn however_many_rows_of_a_workbook_take_no_more_memory_than_a_few() {
    assert!(peak(Format::Xlsx) < 2 * MIB);
}
