//! Values as text.

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::table::{Kind, Value};

/// The kind of reader that values are formatted for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    /// A program: points, times with their offset, durations in milliseconds, shares as fractions.
    Plain,
    /// A spreadsheet that uses decimal commas.
    Spreadsheet,
}

/// What a spreadsheet takes for the beginning of a formula, or skips in front of one.
const FORMULA_STARTS: [char; 6] = ['=', '+', '-', '@', '\t', '\r'];

pub(super) fn formula_like(text: &str) -> bool {
    text.starts_with(FORMULA_STARTS)
}

/// A telephone number as it is stored: `+` and digits. At worst a spreadsheet shows it as a number.
fn telephone_number(text: &str) -> bool {
    text.strip_prefix('+').is_some_and(|rest| !rest.is_empty() && rest.bytes().all(|it| it.is_ascii_digit()))
}

/// Appends a value; nothing for a missing one.
///
/// # Errors
/// What is wrong with the value.
pub(super) fn append(
    out: &mut String,
    value: &Value,
    kind: Kind,
    zone: &TimeZone,
    style: Style,
) -> Result<(), String> {
    use std::fmt::Write;
    let spreadsheet = style == Style::Spreadsheet;
    let point = if spreadsheet { ',' } else { '.' };
    match value {
        Value::Missing | Value::Share { of: 0, .. } => {}
        Value::Text(text) => {
            // Programs get telephone numbers as they are, so that they can be compared.
            if formula_like(text) && (spreadsheet || !telephone_number(text)) {
                out.push('\'');
            }
            out.push_str(text);
        }
        Value::Whole(number) => write!(out, "{number}").map_err(|error| error.to_string())?,
        Value::Decimal(units) => {
            let places = if let Kind::Decimal { places } = kind { usize::from(places) } else { 0 };
            decimal(out, *units, places, point);
        }
        Value::Time(unix_ms) => {
            let format = if spreadsheet { "%Y-%m-%d %H:%M:%S" } else { "%Y-%m-%dT%H:%M:%S%.3f%:z" };
            let at = instant(*unix_ms)?.to_zoned_datetime(zone.clone());
            write!(out, "{}", at.strftime(format)).map_err(|error| error.to_string())?;
        }
        Value::Duration(ms) if spreadsheet => duration(out, *ms),
        Value::Duration(ms) => write!(out, "{ms}").map_err(|error| error.to_string())?,
        Value::Share { part, of } => {
            // Rounded half up to a millionth; in integers, so that it is the same everywhere.
            let millionths = (u128::from(*part) * 2_000_000 + u128::from(*of)) / (2 * u128::from(*of));
            let millionths = i64::try_from(millionths).map_err(|_| "the share is too large".to_owned())?;
            decimal(out, millionths, if spreadsheet { 4 } else { 6 }, point);
            if spreadsheet {
                out.push('%');
            }
        }
    }
    Ok(())
}

/// Converts Unix milliseconds to a timestamp, if in range.
pub(super) fn instant(unix_ms: i64) -> Result<Timestamp, String> {
    Timestamp::from_millisecond(unix_ms).map_err(|_| format!("{unix_ms} ms is no time"))
}

/// Appends `units / 10^places` as a decimal.
pub(super) fn decimal(out: &mut String, units: i64, places: usize, point: char) {
    let digits = format!("{:0>width$}", units.unsigned_abs(), width = places + 1);
    let (whole, part) = digits.split_at(digits.len() - places);
    if units < 0 {
        out.push('-');
    }
    out.push_str(whole);
    if places > 0 {
        out.push(point);
        out.push_str(part);
    }
}

/// Hours may be more than 24; thousandths are there only when they are not zero.
fn duration(out: &mut String, ms: i64) {
    let (sign, ms) = (if ms < 0 { "-" } else { "" }, ms.unsigned_abs());
    let (seconds, thousandths) = (ms / 1_000, ms % 1_000);
    let (hours, minutes) = (seconds / 3_600, seconds / 60 % 60);
    out.push_str(&format!("{sign}{hours}:{minutes:02}:{:02}", seconds % 60));
    if thousandths > 0 {
        out.push_str(&format!(",{thousandths:03}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(value: Value, kind: Kind, plain: &str, spreadsheet: &str) {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let written = [Style::Plain, Style::Spreadsheet].map(|style| {
            let mut out = String::new();
            append(&mut out, &value, kind, &zone, style).unwrap();
            out
        });
        assert_eq!(written, [plain, spreadsheet], "{value:?}");
    }

    #[test]
    fn each_reader_gets_the_text_that_it_reads_as_the_value() {
        let six = Kind::Decimal { places: 6 };
        check(Value::Decimal(1_250_000), six, "1.250000", "1,250000");
        check(Value::Decimal(-5), six, "-0.000005", "-0,000005");
        check(Value::Decimal(i64::MIN), six, "-9223372036854.775808", "-9223372036854,775808");
        check(Value::Decimal(7), Kind::Decimal { places: 0 }, "7", "7");
        check(Value::Whole(-12), Kind::Whole, "-12", "-12");
        check(Value::Duration(20_000), Kind::Duration, "20000", "0:00:20");
        check(Value::Duration(97_325_250), Kind::Duration, "97325250", "27:02:05,250");
        check(Value::Share { part: 2, of: 3 }, Kind::Share, "0.666667", "66,6667%");
        check(Value::Share { part: 5, of: 5 }, Kind::Share, "1.000000", "100,0000%");
        check(Value::Share { part: 0, of: 0 }, Kind::Share, "", "");
        check(Value::Missing, Kind::Text, "", "");
        // Berlin's repeated hour, before and after the clocks go back.
        check(
            Value::Time(1_792_888_200_000),
            Kind::Time,
            "2026-10-25T02:30:00.000+02:00",
            "2026-10-25 02:30:00",
        );
        check(
            Value::Time(1_792_891_800_250),
            Kind::Time,
            "2026-10-25T02:30:00.250+01:00",
            "2026-10-25 02:30:00",
        );
    }

    #[test]
    fn a_text_that_looks_like_a_formula_is_made_text() {
        for text in ["=1+1", "+cmd|' /C calc'!A0", "-2", "@SUM(A1)", "\t=1", "\r=1", "+", "=", "+49 30 1"] {
            let guarded = format!("'{text}");
            check(Value::Text(text.to_owned()), Kind::Text, &guarded, &guarded);
        }
        for text in ["a=1", " =1", "ÄÖ", "1-2", "'=1"] {
            check(Value::Text(text.to_owned()), Kind::Text, text, text);
        }
        check(Value::Text("+4930123456".to_owned()), Kind::Text, "+4930123456", "'+4930123456");
    }
}
