//! Durations in a column, and the unit that its heading names.

use trunkline_model::vocabulary::Millis;

use crate::notation::Notation;
use crate::rows::bare;
use crate::values::{RowError, SECONDS_MAX, clock, span};

/// The units of a duration of two numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DurationFormat {
    /// `2:30` is 150 seconds.
    MinutesSeconds,
    /// `2:30` is 150 minutes.
    HoursMinutes,
}

/// What a column's name says about its values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    /// So many milliseconds.
    Millis(i64),
    Clock(DurationFormat),
    Utc,
}

const UNITS: [(&str, Unit); 7] = [
    ("s sec secs second seconds sek sekunden hhmmss hmmss", Unit::Millis(1_000)),
    ("ms msec millis milliseconds", Unit::Millis(1)),
    ("min mins minute minutes minuten", Unit::Millis(60_000)),
    ("h hours stunden", Unit::Millis(3_600_000)),
    ("mmss mss", Unit::Clock(DurationFormat::MinutesSeconds)),
    ("hhmm hmm", Unit::Clock(DurationFormat::HoursMinutes)),
    ("utc gmt", Unit::Utc),
];

/// Reads `90`, `0:01:30` or `1m 30s`. `unit` is that of the heading, and `format` is the user's.
pub fn duration(
    what: &str,
    text: &str,
    unit: Option<Unit>,
    format: Option<DurationFormat>,
    notation: Notation,
) -> Result<Millis, RowError> {
    let (unit_ms, format) = match unit {
        Some(Unit::Millis(unit_ms)) => (unit_ms, format),
        Some(Unit::Clock(format)) => (1_000, Some(format)),
        Some(Unit::Utc) | None => (1_000, format),
    };
    let length = if text.contains(':') {
        clock_duration(what, text, format)?
    } else if text.ends_with(char::is_alphabetic) {
        worded_duration(what, text, notation)?
    } else if unit_ms == 1_000 && text.len() > 7 && (text.starts_with("0.0") || text.starts_with("0,0")) {
        let length = span(what, text, 86_400_000, notation)?;
        if length.is_some_and(|it| it > Millis::ZERO) {
            return Err(RowError::TwoMeanings(format!(
                "{what}: `{text}` can be seconds or a spreadsheet's fraction of a day: format the column as H:MM:SS"
            )));
        }
        length
    } else {
        span(what, text, unit_ms, notation)?
    };
    let length = length.filter(|it| *it <= Millis::from_secs(SECONDS_MAX));
    length.ok_or_else(|| RowError::Unread(format!("{what}: expected seconds or H:MM:SS, found `{text}`")))
}

/// The unit that a bare word names.
pub fn unit(word: &str) -> Option<Unit> {
    UNITS.iter().find(|(words, _)| words.split(' ').any(|it| it == word)).map(|(_, unit)| *unit)
}

/// Splits `Talk time (min)`, `talk_in_s` or `talkSeconds` into the bare name and the unit.
pub fn split_unit(name: &str) -> (String, Option<Unit>) {
    let last_word = || {
        let capital = name.rfind(char::is_uppercase);
        capital.filter(|at| name[..*at].ends_with(char::is_lowercase))
    };
    let at = name.find(['(', '[']).or_else(|| name.rfind([' ', '_'])).or_else(last_word).unwrap_or(0);
    let (stem, suffix) = (&name[..at], bare(&name[at..]));
    match unit(&suffix).or_else(|| unit(suffix.strip_prefix("in")?)) {
        Some(unit) => (bare(stem.trim_end_matches(" in").trim_end_matches("_in")), Some(unit)),
        None => (bare(name), None),
    }
}

/// `1:02:03`, `26:00:00.5`, or `2:30` in a known format.
fn clock_duration(
    what: &str,
    text: &str,
    format: Option<DurationFormat>,
) -> Result<Option<Millis>, RowError> {
    // A spreadsheet may show a minute as 12:01:00 AM.
    if text.ends_with(['M', 'm']) {
        return clock(what, text).map(Some);
    }
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let parts: Option<Vec<i64>> = whole.split(':').map(|it| it.parse::<u32>().ok().map(i64::from)).collect();
    let Ok(ms) = format!("{fraction:0<3.3}").parse::<u16>() else { return Ok(None) };
    let format = if fraction.is_empty() { format } else { Some(DurationFormat::MinutesSeconds) };
    let seconds = match (parts.as_deref(), format) {
        (Some(&[hours, minutes @ ..60, seconds @ ..60]), _) => hours * 3_600 + minutes * 60 + seconds,
        (Some(&[0, 0]), _) => 0,
        (Some(&[minutes, seconds @ ..60]), Some(DurationFormat::MinutesSeconds)) => minutes * 60 + seconds,
        (Some(&[hours, minutes @ ..60]), Some(DurationFormat::HoursMinutes)) => hours * 3_600 + minutes * 60,
        (Some(&[_, ..60]), None) => {
            return Err(RowError::TwoMeanings(format!(
                "{what}: `{text}` can be minutes and seconds, or hours and minutes: pass --duration-format mm:ss or hh:mm"
            )));
        }
        _ => return Ok(None),
    };
    Ok(Some(Millis(seconds * 1_000 + i64::from(ms))))
}

/// `90 s`, `1h 2m 3s` or `PT1M30S`.
fn worded_duration(what: &str, text: &str, notation: Notation) -> Result<Option<Millis>, RowError> {
    let compact = text.to_lowercase().replace(' ', "");
    let (mut rest, mut total) = (compact.strip_prefix("pt").unwrap_or(&compact), None);
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(char::is_alphabetic).unwrap_or(rest.len()));
        let (unit, after) = after.split_at(after.find(|it: char| !it.is_alphabetic()).unwrap_or(after.len()));
        let unit_ms = match unit {
            "ms" => 1,
            "s" | "sec" | "secs" | "second" | "seconds" => 1_000,
            "m" | "min" | "mins" | "minute" | "minutes" => 60_000,
            "h" | "hr" | "hrs" | "hour" | "hours" => 3_600_000,
            _ => return Ok(None),
        };
        let Some(part) = span(what, number, unit_ms, notation)? else { return Ok(None) };
        (rest, total) = (after, Some(total.unwrap_or(Millis::ZERO) + part));
    }
    Ok(total)
}
