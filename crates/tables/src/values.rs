//! Numbers and durations as programs and spreadsheets write them. An ambiguous value is refused with both readings.

use trunkline_model::vocabulary::Millis;

use crate::notation::Notation;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowError {
    /// It cannot be read; other lines can.
    Unread(String),
    /// The line is ambiguous, and so are others like it: the log's notation must be given.
    TwoMeanings(String),
}

impl From<String> for RowError {
    fn from(reason: String) -> Self {
        Self::Unread(reason)
    }
}

/// The longest duration, in seconds.
pub const SECONDS_MAX: i64 = 10_000_000;

/// Billionths of `12`, `12.5`, `12,5`, `1,234.5` or `1.25E+1`; `None` when the text is no such number.
pub fn billionths(what: &str, text: &str, notation: Notation) -> Result<Option<i128>, RowError> {
    let digits = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_digit());
    let (number, exponent) = match text.split_once(['e', 'E']) {
        Some((number, exponent)) => match exponent.parse::<i32>() {
            Ok(exponent @ -9..=15) => (number, exponent),
            _ => return Ok(None),
        },
        None => (text, 0),
    };
    let grouped = |it: &str| {
        let Some(mark) = it.chars().find(|it| ",. '".contains(*it)) else { return false };
        let mut groups = it.split(mark);
        groups.next().is_some_and(|first| digits(first) && first.len() <= 3 && !first.starts_with('0'))
            && groups.all(|group| group.len() == 3 && digits(group))
    };
    let (units, fraction) = match number.rfind(['.', ',']) {
        None => (number, "0"),
        Some(at) if number.len() < text.len() || !grouped(number) => (&number[..at], &number[at + 1..]),
        Some(at) if at > 3 => (number, "0"),
        Some(at) => match notation.decimal_mark {
            Some(mark) if number.contains(mark.character()) => (&number[..at], &number[at + 1..]),
            Some(_) => (number, "0"),
            None => {
                let (units, fraction) = (&number[..at], &number[at + 1..]);
                return Err(RowError::TwoMeanings(format!(
                    "{what}: `{text}` can be {units}{fraction} or {units} and a fraction: pass --decimal-mark point or comma"
                )));
            }
        },
    };
    let units = if grouped(units) { units.replace([',', '.', ' ', '\''], "") } else { units.to_owned() };
    if !digits(&units) || units.len() > 16 || !digits(fraction) {
        return Ok(None);
    }
    // 1.2E+2 is exact, but a Unix time in this form has lost its seconds.
    if exponent > 4 && fraction.len() < exponent.unsigned_abs() as usize {
        return Err(RowError::Unread(format!(
            "{what}: a spreadsheet has cut digits off `{text}`: export the column as text"
        )));
    }
    let places = (9 + exponent).unsigned_abs() as usize;
    let number = format!("{units}{fraction:0<places$.places$}").parse::<i128>().ok();
    Ok(number.filter(|it| *it < 10_i128.pow(26)))
}

/// A number of units of `unit_ms` each; `None` when it is no number or too long.
pub fn span(what: &str, text: &str, unit_ms: i64, notation: Notation) -> Result<Option<Millis>, RowError> {
    let ms =
        billionths(what, text, notation)?.map(|it| (it * i128::from(unit_ms) + 500_000_000) / 1_000_000_000);
    Ok(ms.and_then(|it| i64::try_from(it).ok()).filter(|it| *it <= SECONDS_MAX * 1_000).map(Millis))
}

pub fn seconds(what: &str, text: &str, notation: Notation) -> Result<Millis, RowError> {
    span(what, text, 1_000, notation)?
        .ok_or_else(|| RowError::Unread(format!("{what}: expected seconds, found `{text}`")))
}

pub fn milliseconds(what: &str, text: &str, notation: Notation) -> Result<Millis, RowError> {
    let span = span(what, text, 1, notation)?;
    span.ok_or_else(|| RowError::Unread(format!("{what}: expected milliseconds, found `{text}`")))
}

/// The digits of a whole number: spreadsheets write 990103 as 990,103 or 9.90103E+5, too. Anything else stays as it is.
pub fn whole(what: &str, text: &str) -> Result<String, RowError> {
    let groups: Vec<&str> = text.split([',', '.', ' ']).collect();
    if groups.len() > 1 && groups[0].len() <= 3 && groups[1..].iter().all(|group| group.len() == 3) {
        return Ok(groups.concat());
    }
    let whole = billionths(what, text, Notation::default())?;
    let whole = whole.filter(|it| it % 1_000_000_000 == 0 && text.contains(['.', 'E', 'e']));
    Ok(whole.map_or_else(|| text.to_owned(), |it| (it / 1_000_000_000).to_string()))
}

/// Parses a time of day as H:MM:SS, optionally with AM or PM.
pub fn clock(what: &str, text: &str) -> Result<Millis, RowError> {
    let wrong = || RowError::Unread(format!("{what}: expected H:MM:SS, found `{text}`"));
    let upper = text.to_ascii_uppercase();
    let (time, half) = match (upper.strip_suffix("AM"), upper.strip_suffix("PM")) {
        (Some(time), _) => (time.trim_end(), Some(0)),
        (_, Some(time)) => (time.trim_end(), Some(12)),
        _ => (upper.as_str(), None),
    };
    // Fractions of a second are ignored.
    let time = time.split_once('.').map_or(time, |(time, _)| time);
    let parts: Vec<i64> = time.split(':').map(str::parse).collect::<Result<_, _>>().map_err(|_| wrong())?;
    let (hours, minutes, seconds) = match (&parts[..], half) {
        (&[hours @ 0..24, minutes @ 0..60, seconds @ 0..60], None) => (hours, minutes, seconds),
        (&[hours @ 1..=12, minutes @ 0..60, seconds @ 0..60], Some(half)) => {
            (hours % 12 + half, minutes, seconds)
        }
        _ => return Err(wrong()),
    };
    Ok(Millis::from_secs(hours * 3_600 + minutes * 60 + seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told<T>(result: Result<T, RowError>, show: impl Fn(T) -> String) -> String {
        match result {
            Ok(value) => show(value),
            Err(RowError::Unread(reason)) => format!("unread: {reason}"),
            Err(RowError::TwoMeanings(reason)) => format!("two meanings: {reason}"),
        }
    }

    #[test]
    fn a_number_is_read_as_it_is_spelt_or_says_why_not() {
        for (text, says) in [
            ("12", "12000"),
            ("12.0", "12000"),
            ("12,5", "12500"),
            ("0.250", "250"),
            ("1 234", "1234000"),
            ("1.20E+1", "12000"),
            ("6E+01", "60000"),
            ("5E-1", "500"),
            ("1,234.5", "1234500"),
            ("1.234,5", "1234500"),
            ("1 234,5", "1234500"),
            ("1.234.567", "1234567000"),
            ("1.2.3", "unread: wait: expected seconds"),
            ("1.7E+09", "unread: wait: a spreadsheet has cut digits off `1.7E+09`"),
            ("1,234", "two meanings: wait: `1,234` can be 1234 or 1 and a fraction"),
            ("-3", "unread: wait: expected seconds, found `-3`"),
            ("NaN", "unread: wait: expected seconds, found `NaN`"),
            ("", "unread: wait: expected seconds, found ``"),
        ] {
            let said = told(seconds("wait", text, Notation::default()), |it| it.0.to_string());
            assert!(said.starts_with(says), "{text}: {said}");
        }
    }

    #[test]
    fn the_decimal_mark_settles_a_number_with_three_decimals() {
        use crate::notation::DecimalMark::{Comma, Point};
        for (text, mark, ms) in
            [("1.500", Point, 1_500), ("1.500", Comma, 1_500_000), ("1,500", Point, 1_500_000)]
        {
            let notation = Notation { date_order: None, decimal_mark: Some(mark) };
            assert_eq!(seconds("wait", text, notation), Ok(Millis(ms)), "{text}");
        }
    }

    #[test]
    fn a_clock_is_read_as_it_is_spelt_or_says_why_not() {
        for (text, says) in [
            ("8:00:05", "28805000"),
            ("08:00:05.000", "28805000"),
            ("12:00:05 AM", "5000"),
            ("8:00:05 pm", "72005000"),
            ("8:00", "unread: end: expected H:MM:SS, found `8:00`"),
            ("8:61:00", "unread: end: expected H:MM:SS, found `8:61:00`"),
        ] {
            assert_eq!(told(clock("end", text), |it| it.0.to_string()), says);
        }
    }
}
