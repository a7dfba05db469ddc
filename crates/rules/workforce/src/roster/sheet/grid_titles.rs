//! The months and years that the titles of a grid name.

use std::collections::BTreeSet;

use super::cells::{DateReader, is_among};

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
const WEEK_WORDS: [&str; 6] = ["week", "wk", "cw", "kw", "woche", "неделя"];

/// The texts that can date a row of headings.
pub(super) struct Titles<'a> {
    /// The cells above the row and in it.
    pub above: Vec<&'a str>,
    pub sheet_name: &'a str,
    /// Those of the sheet's first block if it has the same days, as another team's does.
    pub earlier: Vec<&'a str>,
}

#[derive(Debug, Default)]
pub(super) struct Period {
    pub months: BTreeSet<i8>,
    pub years: BTreeSet<i16>,
}

impl Titles<'_> {
    /// What the nearest titles name. It has no month when they contradict the sheet's name, as in a copied sheet.
    pub fn period(&self, dates: DateReader) -> Period {
        let [above, sheet, earlier] = [&self.above[..], &[self.sheet_name], &self.earlier].map(|titles| {
            let mut period = Period::default();
            titles.iter().for_each(|it| period.add(&it.to_lowercase(), dates));
            period
        });
        let contradicts =
            !above.months.is_empty() && !sheet.months.is_empty() && above.months.is_disjoint(&sheet.months);
        let months = [above.months, sheet.months, earlier.months].into_iter().find(|it| !it.is_empty());
        let years = [above.years, sheet.years, earlier.years].into_iter().find(|it| !it.is_empty());
        Period {
            months: months.filter(|_| !contradicts).unwrap_or_default(),
            years: years.unwrap_or_default(),
        }
    }
}

fn year(word: &str) -> Option<i16> {
    word.parse().ok().filter(|it| word.len() == 4 && (2_000..2_200).contains(it))
}

impl Period {
    /// Reads `March 2027`, `03.2027`, `2027-03`, a span between two dates, or a date cell with the first of a month. One date
    /// among words is that of printing or approval, and does not count.
    fn add(&mut self, title: &str, dates: DateReader) {
        if let Some(date) = dates(title)[0].filter(|it| it.day() == 1) {
            self.months.insert(date.month());
            self.years.insert(date.year());
            return;
        }
        let joins = |it: char| "./-".contains(it);
        let words =
            title.split(|it: char| !it.is_alphanumeric() && !joins(it)).map(|it| it.trim_matches(joins));
        // `Feb/Mar` and `Mar-27` are two words, and `03.2027` is one.
        let words = words
            .flat_map(|word| word.split(move |it: char| joins(it) && word.contains(char::is_alphabetic)));
        let words = Vec::from_iter(words.filter(|it| !it.is_empty()));
        let word = |nth: usize| words.get(nth).copied().unwrap_or("");
        let is_day = |it: &str| it.trim_end_matches(char::is_alphabetic).parse::<u8>().is_ok();
        let weekly = words.iter().any(|it| WEEK_WORDS.contains(it));
        let (mut whole_dates, mut date_year) = (Vec::new(), None);
        for (nth, &it) in words.iter().enumerate() {
            let parts = Vec::from_iter(it.split(joins));
            if let Some(month) = MONTHS.iter().position(|names| is_among(names, it)).map(|it| it as i8 + 1) {
                let day_after = words.len() > 2 && is_day(word(nth + 1));
                if day_after || is_day(word(nth.wrapping_sub(1))) {
                    date_year = Some(nth + 1 + usize::from(day_after));
                    whole_dates.push((month, date_year.and_then(|it| year(word(it)))));
                } else if it != "may" || words.len() <= 2 || words.iter().any(|it| year(it).is_some()) {
                    self.months.insert(month);
                    // A spreadsheet shows a month as `Mar-27`.
                    self.years.extend(year(&format!("20{}", word(nth + 1))).filter(|it| *it >= 2_020));
                }
            } else if let [one, other] = parts[..] {
                let (year, month) = year(one).map_or((year(other), one), |it| (Some(it), other));
                self.years.extend(year);
                // A week's number has the same form, as in `KW 09/2027`.
                self.months.extend(
                    month.parse::<i8>().ok().filter(|it| (1..=12).contains(it) && year.is_some() && !weekly),
                );
            } else if parts.len() == 3 {
                whole_dates
                    .extend(dates(it).into_iter().flatten().next().map(|it| (it.month(), Some(it.year()))));
            } else if date_year != Some(nth) {
                self.years.extend(year(it));
            }
        }
        if let [first, last] = whole_dates[..] {
            self.months.extend([first.0, last.0]);
            self.years.extend([first.1, last.1].into_iter().flatten());
        }
    }
}
