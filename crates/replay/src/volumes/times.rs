//! The times of intervals, as minutes on a clock since the start of 1970.

use std::borrow::Cow;

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime, Time, date};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::duration::{DurationFormat, Unit, duration};
use trunkline_tables::notation::Notation;
use trunkline_tables::rows::Field;

pub(super) const DAY: i64 = 1_440;
const EPOCH: DateTime = date(1970, 1, 1).at(0, 0, 0, 0);

/// Rounded, because a spreadsheet's serial number can be a second short.
pub(super) fn minute_of(time: DateTime) -> i64 {
    (time.duration_since(EPOCH).as_secs() + 1).div_euclid(60)
}

pub(super) fn clock_of(minute: i64) -> DateTime {
    EPOCH.saturating_add(SignedDuration::from_mins(minute))
}

pub(super) fn date_of(day: i64) -> Date {
    clock_of(day * DAY).date()
}

/// Whether a time is within a second of a multiple of five minutes.
pub(super) fn on_grid(time: Time) -> bool {
    (time.duration_since(Time::MIN).as_secs() + 1) % 300 <= 2
}

/// The minute of `8:30`, `8:30 PM`, `0830`, `8` or `24:00`, and the length in minutes of a range such as `08:30-09:00`.
pub(super) fn time_of_day(text: &str) -> Option<(i64, Option<i64>)> {
    let Some((start, end)) = text.split_once(['-', '–']).or_else(|| text.split_once(" to ")) else {
        return Some((single_time(text).filter(|it| it % 5 == 0)?, None));
    };
    let bare_start = !has_half(start);
    let (mut start, halved, end) =
        (single_time(start.trim()).filter(|it| it % 5 == 0)?, has_half(end), single_time(end.trim())?);
    // In `12:30-1:00PM` only the end says which half of the day it is.
    if bare_start && halved && start < 13 * 60 {
        start = [start % (DAY / 2), start % (DAY / 2) + DAY / 2]
            .into_iter()
            .min_by_key(|it| (end - it).rem_euclid(DAY))?;
    }
    // `08:00-08:29` names the last minute.
    Some((start, Some(((end - start).rem_euclid(DAY) + 1) / 5 * 5).filter(|it| *it > 0)))
}

pub(super) fn has_half(text: &str) -> bool {
    text.trim_end_matches('.').ends_with(['m', 'M']) && text.contains(['a', 'A', 'p', 'P'])
}

/// A time with the `PM` of one of the cells after it: a column of its own, or the interval's end as in Avaya CMS.
pub(super) fn with_half<'a>(text: &'a str, following: &[Field<'_>]) -> Cow<'a, str> {
    let half = |cell: &Field<'_>| match cell.len() {
        _ if !has_half(cell) => None,
        2 => Some(format!("{text} {cell}")),
        _ => single_time(cell).map(|_| format!("{text}-{cell}")),
    };
    let bare = text.len() <= 8 && !has_half(text) && !text.contains('-');
    following.iter().take(2).filter(|_| bare).find_map(half).map_or(text.into(), Cow::Owned)
}

fn single_time(text: &str) -> Option<i64> {
    match (text.len(), text.parse::<u16>().map(i64::from)) {
        (1..=2, Ok(hour @ ..=24)) => return Some(hour * 60),
        (3..=4, Ok(number @ ..=2_400)) => {
            return (number % 100 < 60).then_some(number / 100 * 60 + number % 100);
        }
        _ if text == "24:00" || text.starts_with("24:00:00") => return Some(DAY),
        _ => {}
    }
    let text = if text.contains(':') { Cow::Borrowed(text) } else { with_colon(text) };
    let Ok(Moment::Time(time)) = moment("", &text, Notation::default()) else { return None };
    let seconds = time.duration_since(Time::MIN).as_secs() + 1;
    (seconds % 60 <= 2).then_some(seconds / 60)
}

/// Writes `8 AM` and `08.30` with a colon. `0.25` stays a spreadsheet's fraction of a day.
fn with_colon(text: &str) -> Cow<'_, str> {
    match (text.find(char::is_alphabetic), text.split_once('.')) {
        (Some(at), None) => format!("{}:00 {}", text[..at].trim(), &text[at..]).into(),
        (_, Some((hour, minute))) if minute.len() == 2 && hour != "0" => format!("{hour}:{minute}").into(),
        _ => text.into(),
    }
}

/// The minutes of `15`, `30mins`, `00:30` or `daily`.
pub(super) fn length(text: &str) -> Option<i64> {
    if text.eq_ignore_ascii_case("daily") {
        return Some(DAY);
    }
    let format = Some(DurationFormat::HoursMinutes);
    let length = duration("", text, Some(Unit::Millis(60_000)), format, Notation::default()).ok()?;
    Some(length.0 / 60_000).filter(|it| it % 5 == 0 && (5..=DAY).contains(it))
}

/// Puts slashes into a date such as IEX's `03142026`, whose leading zero a spreadsheet may have dropped.
pub(super) fn with_slashes(text: &str) -> Cow<'_, str> {
    let year_first = text.len() == 8
        && text.starts_with(['1', '2'])
        && Date::strptime("%Y%m%d", text).is_ok_and(|it| it.year() >= 1990);
    if !text.bytes().all(|it| it.is_ascii_digit()) || !(6..=8).contains(&text.len()) || year_first {
        return text.into();
    }
    let digits = if text.len() == 7 { format!("0{text}") } else { text.to_owned() };
    format!("{}/{}/{}", &digits[..2], &digits[2..4], &digits[4..]).into()
}
