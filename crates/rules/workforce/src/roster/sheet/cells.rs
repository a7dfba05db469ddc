//! Dates, times and days off, as people write them in a roster.

use jiff::civil::Date;
use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::roster::week::{Week, local};

/// Reads a date as all imports do: with the day, the month or the year first.
pub type DateReader = fn(&str) -> [Option<Date>; 3];

/// The English, German and Russian names of the weekdays, each with its abbreviations.
const WEEKDAYS: [&str; 7] = [
    "monday mon montag mo понедельник пн",
    "tuesday tue tues tu dienstag di вторник вт",
    "wednesday wed we mittwoch mi среда ср",
    "thursday thu thur thurs th donnerstag do четверг чт",
    "friday fri freitag fr пятница пт",
    "saturday sat samstag sa суббота сб",
    "sunday sun su sonntag so воскресенье вс",
];

/// The weekday that a text names, counted from Monday, and the text without that name.
pub(super) fn split_weekday(text: &str) -> (Option<i32>, String) {
    let lower = text.to_lowercase();
    for word in lower.split(|it: char| !it.is_alphanumeric()) {
        if let Some(day) = WEEKDAYS.iter().position(|names| is_among(names, word)) {
            let rest = lower.replacen(word, " ", 1);
            return (Some(day as i32), rest.trim_matches(|it: char| !it.is_alphanumeric()).to_owned());
        }
    }
    (None, text.to_owned())
}

/// Whether a word is one of those that blanks separate.
pub(super) fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|it| it == word)
}

/// The readings of a date that has a year.
pub(super) fn whole_date(text: &str, dates: DateReader) -> Option<[Option<Date>; 3]> {
    let numbers: Vec<&str> =
        text.split(|it: char| !it.is_ascii_digit()).filter(|it| !it.is_empty()).collect();
    // Words that the reader does not know may stand around the three numbers, as in `Di. 23.03.2027`.
    let bare = || numbers.get(..3).map(|it| dates(&it.join("-")));
    Some(dates(text.trim_end_matches(['г', '.', ' '])))
        .filter(|it| it.iter().any(Option::is_some))
        .or_else(bare)
}

/// The dates that a text can mean, by order. One without a year has the year that is nearest to the week.
pub(super) fn readings(week: &Week, text: &str, dates: DateReader) -> [Option<Date>; 3] {
    whole_date(text, dates).unwrap_or_else(|| {
        let years = [-1, 0, 1].map(|step| dates(&format!("{text} {}", week.monday.year() + step)));
        let nearest =
            |order: usize| years.iter().filter_map(|it| it[order]).min_by_key(|it| day_of(week, *it).abs());
        [nearest(0), nearest(1), None]
    })
}

/// The days from the week's Monday to a date.
pub(super) fn day_of(week: &Week, date: Date) -> i32 {
    (date - week.monday).get_days()
}

/// The week is known, so the order of day and month is never in doubt: only one reading is a day of it.
pub(super) fn day(week: &Week, text: &str, dates: DateReader) -> Result<i32, String> {
    let readings = readings(week, &split_weekday(text).1, dates);
    let found = readings.into_iter().flatten().map(|it| day_of(week, it)).find(|it| (0..7).contains(it));
    found.ok_or_else(|| format!("{} is not a date from {} to {}", quoted(text), week.monday, week.date(6)))
}

/// Minutes after midnight of `8:00`, `08:00:00` or `8:00 PM`.
fn minute(text: &str) -> Result<u16, String> {
    let read = || {
        let lower = text.to_lowercase();
        let half = [("am", 0), ("pm", 12)].into_iter().find(|it| lower.ends_with(it.0));
        let mut parts = lower.strip_suffix(half.map_or("", |it| it.0))?.trim_end().splitn(3, ':');
        let (hour, minute): (u16, u16) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let whole = parts.next().is_none_or(|seconds| seconds.chars().all(|it| it == '0' || it == '.'));
        let hour = match half {
            Some((_, added)) => (1..=12).contains(&hour).then_some(hour % 12 + added)?,
            None => hour,
        };
        (whole && minute < 60 && (hour, minute) <= (24, 0)).then(|| hour * 60 + minute)
    };
    read().ok_or_else(|| format!("{} is not a time: expected as 08:30", quoted(text)))
}

/// A time as a list has it. In the hour that the clocks repeat, the second 02:30 is `02:30B`.
pub(super) fn clock(week: &Week, at: Timestamp) -> String {
    let time = local(&week.zone, at);
    let first = week.at(week.day_of(at), time.hour() as u16 * 60 + time.minute() as u16);
    format!("{}{}", time.strftime("%H:%M"), if at.since(first) >= Millis::from_secs(60) { "B" } else { "" })
}

/// The instant of a [`clock`] time on a day, or on the next one where it would be before `earliest`.
pub(super) fn instant(week: &Week, day: i32, text: &str, earliest: Timestamp) -> Result<Timestamp, String> {
    let (minute, second) = match text.strip_suffix(['B', 'b']) {
        Some(time) => (minute(time)?, true),
        None => (minute(text)?, false),
    };
    let on = |day: i32| if second { week.occurrences(day, minute).1 } else { week.at(day, minute) };
    Ok(Some(on(day)).filter(|at| earliest <= *at).unwrap_or_else(|| on(day + 1)))
}

pub(super) fn is_off(text: &str) -> bool {
    ["", "-", "–", "—", "off", "day off", "frei", "выходной", "вых", "в"]
        .contains(&text.to_lowercase().as_str())
}

pub(super) fn quoted(text: &str) -> String {
    format!("`{}`", text.chars().take(60).collect::<String>())
}
