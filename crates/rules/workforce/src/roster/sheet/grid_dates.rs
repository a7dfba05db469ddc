//! The row of a grid that has the dates.

use std::collections::BTreeSet;

use jiff::ToSpan;
use jiff::civil::Date;

use super::cells::{self, DateReader, is_among, quoted};
use crate::roster::Week;

/// Whole words, so that *Marketing* in a title is no month.
const MONTHS: [&str; 12] = [
    "january jan januar jänner январь января янв",
    "february feb februar февраль февраля фев февр",
    "march mar märz mär mrz март марта мар",
    "april apr апрель апреля апр",
    "may mai май мая",
    "june jun juni июнь июня июн",
    "july jul juli июль июля июл",
    "august aug август августа авг",
    "september sep sept сентябрь сентября сен сент",
    "october oct oktober okt октябрь октября окт",
    "november nov ноябрь ноября ноя нояб",
    "december dec dezember dez декабрь декабря дек",
];
/// No heading of a day is longer, in bytes.
const HEADING_LENGTH_MAX: usize = 80;
/// So many numbers in a row are days, and not sums that happen to rise.
const DAY_NUMBER_COUNT_MIN: usize = 5;

/// A heading that is a date.
#[derive(Debug, Clone, Copy)]
pub(super) struct DateColumn {
    pub column: usize,
    /// Counted from the week's Monday.
    pub day: i32,
}

/// The dates of a row, from left to right. `None` unless the row has those of neighbouring days.
///
/// `titles` are the texts that may name the month of day numbers. `labelled` says that the row is known to be one of headings.
pub(super) fn date_columns(
    week: &Week,
    row: &[String],
    dates: DateReader,
    titles: &[Vec<&str>],
    labelled: bool,
) -> Option<Result<Vec<DateColumn>, String>> {
    // The first column is the agents'. A time of day belongs to a shift.
    let plain = |it: &str| it.len() <= HEADING_LENGTH_MAX && (!it.contains(':') || it.contains(" 00:00"));
    let numbered =
        row.iter().enumerate().skip(1).filter(|(_, it)| it.contains(char::is_numeric) && plain(it));
    let texts = Vec::from_iter(numbered.map(|(column, it)| (column, cells::split_weekday(it.trim()).1)));
    let found = full_dates(week, &texts, dates, labelled).map(Ok);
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
    labelled: bool,
) -> Option<Vec<DateColumn>> {
    let readings = Vec::from_iter(texts.iter().map(|(_, text)| cells::readings(week, text, dates)));
    let in_order = |order: usize| {
        let read = |((column, _), it): (&(usize, String), &[Option<Date>; 3])| {
            Some(DateColumn { column: *column, day: cells::day_of(week, it[order]?) })
        };
        Vec::from_iter(texts.iter().zip(&readings).filter_map(read))
    };
    // One order holds for the row: the one in which most dates follow each other.
    let steps = |found: &Vec<DateColumn>| step_count(found.iter().map(|it| it.day));
    let found = (0..3).rev().map(in_order).max_by_key(steps)?;
    // The shifts `8-12` and `9-12`, and the sums `7.5` and `8.5`, can be read as dates too.
    let short = texts.iter().any(|(_, it)| it.len() <= 5 && !it.contains(char::is_alphabetic));
    let needed = if short && !labelled { DAY_NUMBER_COUNT_MIN - 1 } else { 1 };
    (steps(&found) >= needed).then_some(found)
}

/// The days of a sheet that has only their numbers, and the month in a title.
fn day_numbers(
    week: &Week,
    texts: &[(usize, String)],
    dates: DateReader,
    titles: &[Vec<&str>],
    labelled: bool,
) -> Option<Result<Vec<DateColumn>, String>> {
    let number = |(column, text): &(usize, String)| {
        let digits = ["st", "nd", "rd", "th", "."].iter().find_map(|it| text.strip_suffix(it));
        Some((*column, digits.unwrap_or(text).parse().ok().filter(|it: &i8| (1..=31).contains(it))?))
    };
    let numbers: Vec<(usize, i8)> = texts.iter().filter_map(number).collect();
    let month_ends = |[(_, one), (_, next)]: &[(usize, i8); 2]| *one >= 26 && *next <= 3;
    let end_count = numbers.array_windows().filter(|it| month_ends(it)).count();
    let steps = step_count(numbers.iter().map(|it| it.1.into())) + end_count;
    let distinct = 1 + numbers.array_windows().filter(|[one, next]| one.1 != next.1).count();
    if steps < if labelled { 1 } else { DAY_NUMBER_COUNT_MIN - 1 } || (!labelled && steps * 4 < distinct * 3)
    {
        return None;
    }
    let Some(mut month) = first_month(week, titles, dates, end_count + 1) else {
        return Some(Err(
            "the days are only numbers: write dates, or name their months once above them, as in `March 2027`"
                .to_owned(),
        ));
    };
    let mut found = Vec::new();
    for (nth, &(column, number)) in numbers.iter().enumerate() {
        if nth > 0 && month_ends(&[numbers[nth - 1], numbers[nth]]) {
            month = month.saturating_add(1.month());
        }
        // A form has 31 columns in every month.
        let date = month.with().day(number).build().ok();
        found.extend(date.map(|it| DateColumn { column, day: cells::day_of(week, it) }));
    }
    Some(Ok(found))
}

/// The first day of the first of `month_count` months. The first group of titles that names any month must name just these.
fn first_month(week: &Week, titles: &[Vec<&str>], dates: DateReader, month_count: usize) -> Option<Date> {
    let (months, years) = titles.iter().map(|it| named_months(it, dates)).find(|it| !it.0.is_empty())?;
    let first = *months.iter().find(|it| months.len() == 12 || !months.contains(&((*it + 10) % 12 + 1)))?;
    let covered =
        BTreeSet::from_iter((0..month_count).map(|nth| ((first as usize + nth - 1) % 12 + 1) as i8));
    let starts = |year: i16| Date::new(year, first, 1).ok();
    let nearest = || {
        let near = (-1..=1).filter_map(|step| starts(week.monday.year() + step));
        near.min_by_key(|it| cells::day_of(week, *it).abs())
    };
    let next_year = usize::from(first as usize + month_count > 13);
    match years.first() {
        _ if covered != months || years.len() > 1 + next_year => None,
        // `December – January 2027` has only the later year.
        Some(year) if years.len() > next_year => starts(*year),
        _ => nearest(),
    }
}

/// The months and the years that titles name: `March 2027`, `03.2027`, `2027-03`, or a date cell with the first of the month.
fn named_months(titles: &[&str], dates: DateReader) -> (BTreeSet<i8>, BTreeSet<i16>) {
    let (mut months, mut years) = (BTreeSet::new(), BTreeSet::new());
    let year =
        |word: &str| word.parse().ok().filter(|it: &i16| word.len() == 4 && (2_000..2_200).contains(it));
    for title in titles.iter().map(|it| it.to_lowercase()) {
        if let Some(date) = dates(&title)[0].filter(|it| it.day() == 1) {
            months.insert(date.month());
            years.insert(date.year());
            continue;
        }
        for word in title.split(|it: char| !it.is_alphabetic()) {
            months.extend(MONTHS.iter().position(|names| is_among(names, word)).map(|nth| nth as i8 + 1));
        }
        for token in title.split(|it: char| !it.is_ascii_digit() && !"./-".contains(it)) {
            let month = |word: &str| word.parse().ok().filter(|it: &i8| (1..=12).contains(it));
            // A week's number has the same form, as in `KW 09/2027`.
            let weekly = || {
                title
                    .split(|it: char| !it.is_alphabetic())
                    .any(|it| is_among("week wk cw kw woche неделя", it))
            };
            match Vec::from_iter(token.split(['.', '/', '-']).filter(|it| !it.is_empty()))[..] {
                [only] => years.extend(year(only)),
                [one, other] => {
                    let found = year(one).zip(month(other)).or_else(|| year(other).zip(month(one)));
                    years.extend(year(one).or(year(other)));
                    months.extend(found.filter(|_| !weekly()).map(|it| it.1));
                }
                // A whole date is that of printing or of approval.
                _ => {}
            }
        }
    }
    (months, years)
}
