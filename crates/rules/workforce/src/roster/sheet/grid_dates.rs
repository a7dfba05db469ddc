//! The row of a grid that has the dates.

use std::collections::BTreeSet;

use jiff::civil::Date;

use super::cells::{self, DateReader, quoted};
use super::grid_titles::Titles;
use crate::roster::Week;

/// No heading of a day is longer, in bytes.
const HEADING_LENGTH_MAX: usize = 80;
/// So many numbers in a row are days, and not sums that happen to rise.
pub(super) const DAY_NUMBER_COUNT_MIN: usize = 5;

/// A heading that is a date.
#[derive(Debug, Clone, Copy)]
pub(super) struct DateColumn {
    pub column: usize,
    /// Counted from the week's Monday.
    pub day: i32,
}

/// The dates of a row, from left to right. `None` unless the row has those of neighbouring days.
///
/// `labelled` says that the row is known to be one of headings.
pub(super) fn date_columns(
    week: &Week,
    row: &[String],
    dates: DateReader,
    titles: &Titles<'_>,
    labelled: bool,
) -> Option<Result<Vec<DateColumn>, String>> {
    // The first column is the agents'. A time of day belongs to a shift.
    let plain = |it: &str| it.len() <= HEADING_LENGTH_MAX && (!it.contains(':') || it.contains(" 00:00"));
    let numbered =
        row.iter().enumerate().skip(1).filter(|(_, it)| it.contains(char::is_numeric) && plain(it));
    let texts = Vec::from_iter(numbered.map(|(column, it)| (column, cells::split_weekday(it.trim()).1)));
    let found = full_dates(week, &texts, dates, titles, labelled);
    let found = found.or_else(|| day_numbers(week, &texts, dates, titles, labelled))?;
    Some(found.and_then(|found| {
        let near_week = |it: &&[DateColumn; 2]| it.iter().any(|date| (0..7).contains(&date.day));
        let follows = |[one, next]: &[DateColumn; 2]| match next.day - one.day {
            0 => next.column == one.column + 1,
            step => (1..=3).contains(&step),
        };
        match found.array_windows().filter(near_week).find(|it| !follows(it)) {
            Some([one, next]) => Err(format!(
                "the date {} does not follow {}",
                quoted(&row[next.column]),
                quoted(&row[one.column])
            )),
            None => Ok(found),
        }
    }))
}

/// The number of places at which a value is one more than the value before it.
fn step_count(values: impl Iterator<Item = i32> + Clone) -> usize {
    values.clone().zip(values.skip(1)).filter(|(one, next)| one + 1 == *next).count()
}

fn full_dates(
    week: &Week,
    texts: &[(usize, String)],
    dates: DateReader,
    titles: &Titles<'_>,
    labelled: bool,
) -> Option<Result<Vec<DateColumn>, String>> {
    let readings = Vec::from_iter(texts.iter().map(|(_, text)| cells::readings(week, text, dates)));
    let in_order = |order: usize| {
        Vec::from_iter(texts.iter().zip(&readings).filter_map(|(text, it)| Some((text, it[order]?))))
    };
    // One order holds for the row: the one in which most dates follow each other.
    let steps = |found: &Vec<(_, Date)>| step_count(found.iter().map(|it| cells::day_of(week, it.1)));
    let found = (0..3).rev().map(in_order).max_by_key(steps)?;
    // The shifts `8-12` and `9-12`, and the sums `7.5` and `8.5`, can be read as dates too.
    let short = texts.iter().any(|(_, it)| it.len() <= 5 && !it.contains(char::is_alphabetic));
    if steps(&found) < if short && !labelled { DAY_NUMBER_COUNT_MIN - 1 } else { 1 } {
        return None;
    }
    if found.iter().any(|((_, text), _)| cells::whole_date(text, dates).is_some()) {
        let column = |((column, _), date): (&(usize, String), Date)| DateColumn {
            column: *column,
            day: cells::day_of(week, date),
        };
        return Some(Ok(found.into_iter().map(column).collect()));
    }
    let days = Vec::from_iter(found.iter().map(|((column, _), date)| (*column, date.month(), date.day())));
    Some(in_years(week, &days, &titles.period(dates).years))
}

/// The days of a sheet that has only their numbers, and the month in a title.
fn day_numbers(
    week: &Week,
    texts: &[(usize, String)],
    dates: DateReader,
    titles: &Titles<'_>,
    labelled: bool,
) -> Option<Result<Vec<DateColumn>, String>> {
    let number = |(column, text): &(usize, String)| {
        let digits = ["st", "nd", "rd", "th", "."].iter().find_map(|it| text.strip_suffix(it));
        Some((*column, digits.unwrap_or(text).parse().ok().filter(|it: &i8| (1..=31).contains(it))?))
    };
    let numbers: Vec<(usize, i8)> = texts.iter().filter_map(number).collect();
    let months = Vec::from_iter(numbers.chunk_by(|one, next| one.1 < 26 || next.1 > 3));
    let steps = step_count(numbers.iter().map(|it| it.1.into())) + months.len().saturating_sub(1);
    let distinct = 1 + numbers.array_windows().filter(|[one, next]| one.1 != next.1).count();
    if steps < if labelled { 1 } else { DAY_NUMBER_COUNT_MIN - 1 } || (!labelled && steps * 4 < distinct * 3)
    {
        return None;
    }
    let period = titles.period(dates);
    let month = |first: i8, nth: usize| ((first as usize + nth - 1) % 12 + 1) as i8;
    // Above `30 31 1 2`, the title `March` can mean either month. The length of the first may tell which.
    let fits = |first: &i8| {
        let covered = BTreeSet::from_iter((0..months.len()).map(|nth| month(*first, nth)));
        let ends = months[0].last().is_some_and(|it| {
            Date::new(week.monday.year(), *first, 1).is_ok_and(|date| date.days_in_month() == it.1)
        });
        let named = if months.len() >= 12 { *first == 1 } else { covered == period.months };
        !period.months.is_empty()
            && period.months.is_subset(&covered)
            && (named || (months.len() == 2 && ends))
    };
    let [first] = Vec::from_iter((1..=12).filter(fits))[..] else {
        return Some(Err(
            "the days are only numbers: write dates, or name their months once above them, as in `March 2027`".to_owned(),
        ));
    };
    let days = months
        .iter()
        .enumerate()
        .flat_map(|(nth, days)| days.iter().map(move |it| (it.0, month(first, nth), it.1)));
    Some(in_years(week, &Vec::from_iter(days), &period.years))
}

/// Dates columns that have a month and a day, in one of the `years` if any are named. Empty when none is a day of the week.
fn in_years(week: &Week, days: &[(usize, i8, i8)], years: &BTreeSet<i16>) -> Result<Vec<DateColumn>, String> {
    let from_year = |first: i16| {
        let (mut year, mut month_before, mut found) = (first, 1, Vec::new());
        for &(column, month, day) in days {
            year += i16::from(std::mem::replace(&mut month_before, month) == 12 && month == 1);
            // A form has 31 columns in every month.
            found.extend(
                Date::new(year, month, day)
                    .ok()
                    .map(|it| DateColumn { column, day: cells::day_of(week, it) }),
            );
        }
        let named = years.is_empty() || years.range(first..=year).next().is_some();
        (named && found.iter().any(|it| (0..7).contains(&it.day))).then_some(found)
    };
    let mut found = Vec::from_iter((-1..=1).filter_map(|step| from_year(week.monday.year() + step)));
    match found.len() {
        0 | 1 => Ok(found.pop().unwrap_or_default()),
        _ => Err("the dates can be those of two years: name the year above them".to_owned()),
    }
}
