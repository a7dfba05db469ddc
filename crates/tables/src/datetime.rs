//! Dates and times as programs and spreadsheets write them.

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::{Offset, TimeZone};
use trunkline_model::vocabulary::Timestamp;

use crate::notation::{DateOrder, Notation};
use crate::values::{RowError, billionths, whole};

/// The serial numbers that spreadsheets give the days from 1954 to 2119.
const SERIAL_DAYS: std::ops::Range<i128> = 20_000..80_000;
const BILLION: i128 = 1_000_000_000;

/// How the English, German and Russian names of the months begin.
const MONTHS: [&[&str]; 12] = [
    &["jan", "янв"],
    &["feb", "фев"],
    &["mar", "mär", "mrz", "мар"],
    &["apr", "апр"],
    &["may", "mai", "май", "мая"],
    &["jun", "июн"],
    &["jul", "июл"],
    &["aug", "авг"],
    &["sep", "сен"],
    &["oct", "okt", "окт"],
    &["nov", "ноя"],
    &["dec", "dez", "дек"],
];
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// The content of a date or time field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Moment {
    /// Unix time, or a date and time with an offset.
    Instant(Timestamp),
    /// A local date and time, with the zone's abbreviation if one is written.
    Local(DateTime, Option<String>),
    Date(Date),
    Time(Time),
}

/// Reads a date, a time or both.
pub fn moment(what: &str, text: &str, notation: Notation) -> Result<Moment, RowError> {
    if let Ok(it) = text.parse::<jiff::Timestamp>() {
        return Ok(Moment::Instant(Timestamp(it.as_millisecond())));
    }
    let Some(colon) = text.find(':') else {
        return match numeric(what, text, notation)? {
            Some(moment) => Ok(moment),
            None => calendar_date(what, text, notation)?.map(Moment::Date).ok_or_else(|| unread(what, text)),
        };
    };
    let before = text[..colon].trim_end_matches(|it: char| it.is_ascii_digit());
    let (time, zone) = time_of_day(&text[before.len()..]).ok_or_else(|| unread(what, text))?;
    let day = before.trim_end_matches([' ', ',', 'T', '_', '-']).trim_end_matches(" at");
    if day.is_empty() {
        return if zone.is_empty() { Ok(Moment::Time(time)) } else { Err(unread(what, text)) };
    }
    let local = calendar_date(what, day, notation)?.ok_or_else(|| unread(what, text))?.to_datetime(time);
    if zone.is_empty() {
        return Ok(Moment::Local(local, None));
    }
    match offset(&zone) {
        Some(offset) => {
            let instant = offset.to_timestamp(local).map_err(|_| unread(what, text))?;
            Ok(Moment::Instant(Timestamp(instant.as_millisecond())))
        }
        None if zone.len() <= 5 && zone.bytes().all(|it| it.is_ascii_uppercase()) => {
            Ok(Moment::Local(local, Some(zone)))
        }
        None => Err(unread(what, text)),
    }
}

/// A time of an event log, and whether it is an instant. A local time is kept as it is written, as if it were UTC.
pub fn event_time(what: &str, text: &str, notation: Notation) -> Result<(Timestamp, bool), RowError> {
    if let (..=13, Ok(number)) = (text.len(), text.parse::<u64>()) {
        return Ok((unix_time(i128::from(number) * BILLION), true));
    }
    match moment(what, text, notation)? {
        Moment::Instant(at) => Ok((at, true)),
        Moment::Local(local, None) => {
            let at = TimeZone::UTC.to_timestamp(local).map_err(|_| unread(what, text))?;
            Ok((Timestamp(at.as_millisecond()), false))
        }
        _ => Err(unread(what, text)),
    }
}

/// A date without a time. Also reads YYMMDD, with or without the leading zeros that spreadsheets drop.
pub fn date(what: &str, text: &str, notation: Notation) -> Result<Date, RowError> {
    let wrong = || RowError::Unread(format!("{what}: expected YYMMDD, found `{text}`"));
    let digits = whole(what, text)?;
    if let (3..=6 | 8, Ok(number)) = (digits.len(), digits.parse::<i32>()) {
        return ymd(number / 10_000, number / 100 % 100, number % 100).ok_or_else(wrong);
    }
    calendar_date(what, text, notation)?.ok_or_else(wrong)
}

fn unread(what: &str, text: &str) -> RowError {
    RowError::Unread(format!("{what}: expected seconds since 1970 or a date and time, found `{text}`"))
}

/// A number as a moment: YYYYMMDD[hhmmss], a spreadsheet's serial number, or Unix time.
fn numeric(what: &str, text: &str, notation: Notation) -> Result<Option<Moment>, RowError> {
    if text.starts_with("19") || text.starts_with("20") {
        if let (14, Ok(local)) = (text.len(), DateTime::strptime("%Y%m%d%H%M%S", text)) {
            return Ok(Some(Moment::Local(local, None)));
        }
        if let (8, Ok(date)) = (text.len(), Date::strptime("%Y%m%d", text)) {
            return Ok(Some(Moment::Date(date)));
        }
    }
    let Some(number) = billionths(what, text, notation)? else { return Ok(None) };
    // Spreadsheets save a serial number with too few digits for fractions of a second.
    let seconds = i64::try_from((number * 86_400 + BILLION / 2) / BILLION).unwrap_or(0);
    let serial =
        || jiff::civil::date(1899, 12, 30).at(0, 0, 0, 0).saturating_add(SignedDuration::from_secs(seconds));
    Ok(Some(match number / BILLION {
        0 if number > 0 => Moment::Time(serial().time()),
        days if SERIAL_DAYS.contains(&days) && text.contains(['.', ',']) => Moment::Local(serial(), None),
        days if SERIAL_DAYS.contains(&days) => Moment::Date(serial().date()),
        _ => Moment::Instant(unix_time(number)),
    }))
}

/// Seconds, milliseconds or microseconds since 1970, which differ in their number of digits.
fn unix_time(billionths: i128) -> Timestamp {
    let per_ms = match billionths / BILLION {
        ..100_000_000_000 => 1_000_000,
        100_000_000_000..100_000_000_000_000 => BILLION,
        _ => 1_000 * BILLION,
    };
    Timestamp(i64::try_from(billionths / per_ms).unwrap_or(0))
}

/// `9:15`, `09:15:00.5` or `9:15:00 p.m.`, and the rest of the text in capitals without blanks.
fn time_of_day(text: &str) -> Option<(Time, String)> {
    let end = text.find(|it: char| !it.is_ascii_digit() && !":.,".contains(it)).unwrap_or(text.len());
    let (clock, fraction) = text[..end].split_once(['.', ',']).unwrap_or((&text[..end], ""));
    let parts: Vec<i8> = clock.split(':').map(|it| it.parse().ok()).collect::<Option<_>>()?;
    let (hour, minute, second) = match parts[..] {
        // A spreadsheet shows a time with fractions as `15:00.5`, without its hour.
        [hour, minute] if fraction.is_empty() => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let rest = text[end..].replace([' ', '.'], "").to_ascii_uppercase();
    let (hour, zone) = match (rest.strip_prefix("AM"), rest.strip_prefix("PM"), hour) {
        (Some(zone), _, 0..=12) => (hour % 12, zone),
        (_, Some(zone), 1..=12) => (hour % 12 + 12, zone),
        (None, None, _) => (hour, rest.as_str()),
        _ => return None,
    };
    let milliseconds: i32 = format!("{fraction:0<3.3}").parse().ok()?;
    Some((Time::new(hour, minute, second, milliseconds * 1_000_000).ok()?, zone.to_owned()))
}

/// `Z`, `UTC`, `+01:00`, `-0500` or `GMT+1`.
fn offset(zone: &str) -> Option<Offset> {
    let rest = ["UTC", "GMT", "Z"].iter().find_map(|name| zone.strip_prefix(name)).unwrap_or(zone);
    if rest.is_empty() {
        return Some(Offset::UTC);
    }
    let (sign, digits) =
        rest.strip_prefix('+').map(|it| (1, it)).or_else(|| Some((-1, rest.strip_prefix('-')?)))?;
    let digits = digits.replace(':', "");
    let number = i32::from(digits.parse::<u16>().ok()?);
    let (hours, minutes) = if digits.len() <= 2 { (number, 0) } else { (number / 100, number % 100) };
    Offset::from_seconds(sign * (hours * 3_600 + minutes * 60)).ok()
}

/// A date of three numbers, or of two and the name of a month; `None` when the text is no date.
fn calendar_date(what: &str, text: &str, notation: Notation) -> Result<Option<Date>, RowError> {
    let lower = text.to_lowercase();
    let (mut numbers, mut named_month) = (Vec::new(), None);
    for word in lower.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()) {
        let digits = ["st", "nd", "rd", "th"].iter().find_map(|it| word.strip_suffix(it)).unwrap_or(word);
        let begins = |names: &[&str]| names.iter().any(|name| word.starts_with(name));
        match (digits.parse::<u16>(), (1..).zip(MONTHS).find(|(_, names)| begins(names))) {
            (Ok(number), _) if digits.len() <= 2 || number >= 1_000 => numbers.push(i32::from(number)),
            (_, Some((month, _))) if named_month.is_none() => named_month = Some(month),
            _ if begins(&WEEKDAYS) => {}
            _ => return Ok(None),
        }
    }
    match (named_month, &numbers[..]) {
        (Some(month), &[year @ 1_000..=9_999, day] | &[day, year]) => Ok(ymd(year, month, day)),
        (None, &[year @ 1_000..=9_999, month, day]) => Ok(ymd(year, month, day)),
        (None, &[first, second, last]) => in_order(what, text, [first, second, last], notation.date_order),
        _ => Ok(None),
    }
}

/// A date of three numbers that does not begin with a year of four digits.
fn in_order(
    what: &str,
    text: &str,
    parts: [i32; 3],
    order: Option<DateOrder>,
) -> Result<Option<Date>, RowError> {
    let [first, second, last] = parts;
    let (dmy, mdy) = (ymd(last, second, first), ymd(last, first, second));
    let year_first = ymd(first, second, last);
    let chosen = match order {
        Some(DateOrder::Dmy) => dmy,
        Some(DateOrder::Mdy) => mdy,
        Some(DateOrder::Ymd) => year_first,
        // No country writes the month first with dots.
        None if text.contains('.') => dmy.or(mdy),
        None => {
            let mut readings = [mdy, dmy, year_first.filter(|_| text.contains('-'))].into_iter().flatten();
            let one = readings.next();
            if let Some((one, other)) = one.zip(readings.find(|other| Some(*other) != one)) {
                return Err(RowError::TwoMeanings(format!(
                    "{what}: `{text}` can be {one} or {other}: write dates as year-month-day, or pass --date-order \
                     dmy, mdy or ymd"
                )));
            }
            one
        }
    };
    // A wrong order would silently swap day and month in the file's other dates.
    if let (None, Some(_), Some(date)) = (chosen, order, dmy.or(mdy)) {
        return Err(RowError::TwoMeanings(format!(
            "{what}: `{text}` can only be {date}, which contradicts --date-order"
        )));
    }
    Ok(chosen)
}

/// A year of two digits is one from 1970 to 2069.
fn ymd(year: i32, month: i32, day: i32) -> Option<Date> {
    let year = match year {
        0..70 => 2_000 + year,
        70..100 => 1_900 + year,
        _ => year,
    };
    Date::new(i16::try_from(year).ok()?, i8::try_from(month).ok()?, i8::try_from(day).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str, date_order: Option<DateOrder>) -> String {
        match moment("time", text, Notation { date_order, decimal_mark: None }) {
            Ok(Moment::Instant(at)) => at.to_string(),
            Ok(Moment::Local(local, zone)) => format!("{local} {}", zone.as_deref().unwrap_or("local")),
            Ok(Moment::Date(date)) => format!("date {date}"),
            Ok(Moment::Time(time)) => format!("time {time}"),
            Err(RowError::Unread(reason)) => format!("unread: {reason}"),
            Err(RowError::TwoMeanings(reason)) => format!("ambiguous: {reason}"),
        }
    }

    #[test]
    fn every_spelling_of_a_time_gives_the_same_time() {
        for text in [
            "2023-11-14 21:15:00",
            "2023-11-14T21:15",
            "2023/11/14 9:15:00 PM",
            "14.11.2023 21:15:00",
            "14.11.23 21:15",
            "14/11/2023 21:15:00.000",
            "11/14/23 9:15 pm",
            "11/14/2023, 9:15:00 p.m.",
            "14-Nov-23 21:15",
            "Tue, 14 Nov 2023 21:15:00",
            "November 14th, 2023 at 9:15PM",
            "20231114211500",
            "45244.885416667",
        ] {
            assert_eq!(shown(text, None), "2023-11-14T21:15:00 local", "{text}");
        }
        for text in [
            "1700000100",
            "1700000100000",
            "1700000100000456",
            "1700000100.0004",
            "2023-11-14 23:15:00+01",
            "2023-11-14 22:15:00 UTC",
            "11/14/2023 5:15 PM -0500",
            "14 Nov 2023 23:15:00 GMT+1",
        ] {
            assert_eq!(shown(text, None), "2023-11-14T22:15:00.000Z", "{text}");
        }
    }

    #[test]
    fn parts_of_a_time_are_told_apart_and_ambiguous_dates_name_the_flag() {
        for (text, order, expected) in [
            ("7:05", None, "time 07:05:00"),
            ("12:05:09 AM", None, "time 00:05:09"),
            ("0.75", None, "time 18:00:00"),
            ("45244", None, "date 2023-11-14"),
            ("20231114", None, "date 2023-11-14"),
            ("2023-11-14 21:15 CET", None, "2023-11-14T21:15:00 CET"),
            ("11/12/2023 8:00", Some(DateOrder::Dmy), "2023-12-11T08:00:00 local"),
            ("23-11-12 8:00", Some(DateOrder::Ymd), "2023-11-12T08:00:00 local"),
            ("11/12/2023 8:00", None, "ambiguous: time: `11/12/2023` can be 2023-11-12 or 2023-12-11"),
            ("23-11-14 8:00", None, "ambiguous: time: `23-11-14` can be 2014-11-23 or 2023-11-14"),
            ("14/11/2023 8:00", Some(DateOrder::Mdy), "ambiguous: time: `14/11/2023` can only be 2023-11-14"),
            ("2023-11-31 8:00", None, "unread"),
            ("2023-11-14 13:00 PM", None, "unread"),
            ("15:00.5", None, "unread"),
            ("1.7E+09", None, "unread: time: a spreadsheet has cut digits off"),
            ("yesterday", None, "unread: time: expected seconds since 1970 or a date and time"),
        ] {
            assert!(shown(text, order).starts_with(expected), "{text}: {}", shown(text, order));
        }
    }

    #[test]
    fn a_date_of_six_digits_survives_a_spreadsheet() {
        let read = |text| date("date", text, Notation::default()).map(|it| it.to_string());
        for text in ["990103", "990103.0", "990,103", "9.90103E+5", "19990103", "1999-01-03"] {
            assert_eq!(read(text), Ok("1999-01-03".to_owned()), "{text}");
        }
        assert_eq!(read("10103"), Ok("2001-01-03".to_owned()));
        assert_eq!(read("990133"), Err(RowError::Unread("date: expected YYMMDD, found `990133`".to_owned())));
    }
}
