//! The days of a calendar's `closed_dates` and of a rule set's `holidays`.

use std::str::FromStr;

use jiff::civil::Date;

use crate::facts::calendar::{CalendarError, parse_date};

/// The longest range of dates, in days. A longer one has a mistyped year.
const RANGE_DAY_COUNT_MAX: i32 = 366;
/// Easter is between 22 March and 25 April, so these offsets stay within its year.
const EASTER_OFFSETS: std::ops::RangeInclusive<i16> = -80..=250;

/// One or more whole days. Both ends of a range belong to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Holiday {
    /// `2027-05-10`, or `2027-01-01..2027-01-08`.
    Once { first: Date, last: Date },
    /// `12-25`, or `12-31..01-08`, as month and day.
    Yearly { first: (i8, i8), last: (i8, i8) },
    /// `easter+1`: days from Western Easter Sunday.
    Easter { offset: i16 },
}

impl FromStr for Holiday {
    type Err = CalendarError;

    fn from_str(text: &str) -> Result<Self, CalendarError> {
        let read = || {
            if let Some(offset) = text.strip_prefix("easter") {
                let offset = if offset.is_empty() { 0 } else { offset.parse().ok()? };
                return EASTER_OFFSETS.contains(&offset).then_some(Self::Easter { offset });
            }
            let (first, last) = text.split_once("..").unwrap_or((text, text));
            if first.len() == "12-25".len() {
                // A leap year has every day.
                let day = |text| parse_date(&format!("2000-{text}")).ok().map(|it| (it.month(), it.day()));
                let (first, last) = (day(first)?, day(last)?);
                // Two days of a month in the wrong order would close nearly the whole year.
                return (first <= last || first.0 != last.0).then_some(Self::Yearly { first, last });
            }
            let (first, last) = (parse_date(first).ok()?, parse_date(last).ok()?);
            (0..RANGE_DAY_COUNT_MAX)
                .contains(&(last - first).get_days())
                .then_some(Self::Once { first, last })
        };
        read().ok_or_else(|| CalendarError::Holiday(text.chars().take(40).collect()))
    }
}

impl Holiday {
    /// Whether one of the `texts` falls on a date. Checks have refused those that are no holiday.
    pub fn any_on(texts: &[String], date: Date) -> bool {
        texts.iter().any(|text| text.parse::<Self>().is_ok_and(|it| it.falls_on(date)))
    }

    pub fn falls_on(self, date: Date) -> bool {
        let day = (date.month(), date.day());
        match self {
            Self::Once { first, last } => (first..=last).contains(&date),
            Self::Yearly { first, last } if first <= last => (first..=last).contains(&day),
            Self::Yearly { first, last } => day >= first || day <= last,
            Self::Easter { offset } => {
                easter(date.year()).is_some_and(|it| date.day_of_year() - it.day_of_year() == offset)
            }
        }
    }

    /// Whether all its days are before `date`.
    pub fn ends_before(self, date: Date) -> bool {
        matches!(self, Self::Once { last, .. } if last < date)
    }
}

/// Western Easter Sunday, by the anonymous Gregorian algorithm.
fn easter(year: i16) -> Option<Date> {
    let (golden, century, rest) = (year % 19, year / 100, year % 100);
    let moon = (19 * golden + century - century / 4 - (century - (century + 8) / 25 + 1) / 3 + 15) % 30;
    let weekday = (32 + 2 * (century % 4) + 2 * (rest / 4) - moon - rest % 4) % 7;
    let days = moon + weekday - 7 * ((golden + 11 * moon + 22 * weekday) / 451) + 114;
    Date::new(year, i8::try_from(days / 31).ok()?, i8::try_from(days % 31 + 1).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn a_holiday_is_yearly_single_a_range_or_counted_from_easter() {
        for (holiday, day, falls) in [
            ("12-25", date(2027, 12, 25), Some(true)),
            ("02-29", date(2027, 2, 28), Some(false)),
            ("2027-05-10", date(2028, 5, 10), Some(false)),
            ("easter", date(2027, 3, 28), Some(true)),
            ("easter-2", date(2026, 4, 3), Some(true)),
            ("easter+39", date(2038, 6, 3), Some(true)),
            ("2026-12-31..2027-01-08", date(2027, 1, 8), Some(true)),
            ("2026-12-31..2027-01-08", date(2028, 1, 8), Some(false)),
            ("01-01..01-08", date(2031, 1, 9), Some(false)),
            ("12-31..01-08", date(2031, 1, 1), Some(true)),
            ("12-31..01-08", date(2031, 12, 31), Some(true)),
            ("12-31..01-08", date(2031, 12, 30), Some(false)),
            ("25.12.", date(2027, 12, 25), None),
            ("02-30", date(2027, 2, 28), None),
            ("01-01..2027-01-08", date(2027, 1, 1), None),
            ("2027-01-08..2027-01-01", date(2027, 1, 1), None),
            ("2026-01-01..2027-01-08", date(2027, 1, 1), None),
            ("12-26..12-25", date(2027, 1, 1), None),
            ("easter+400", date(2027, 1, 1), None),
        ] {
            assert_eq!(
                holiday.parse::<Holiday>().ok().map(|it| it.falls_on(day)),
                falls,
                "{holiday} on {day}"
            );
        }
    }
}
