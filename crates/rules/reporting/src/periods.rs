//! Calendar periods and their steps in a time zone.
//!
//! Counts are kept by quarter-hours in UTC. Every offset in use is a multiple of 15 minutes, so each local hour, day, week and
//! month is a union of them: a local day has 92 to 100 where the clocks change by an hour, and 94 or 98 on Lord Howe Island.

use jiff::civil::{Date, DateTime, ISOWeekDate, Weekday};
use jiff::tz::{Offset, TimeZone};

use trunkline_model::vocabulary::{Millis, TermPeriod, Timestamp};

/// The most steps that a period can be divided into: a year by quarter-hours has 35,136.
pub const STEP_COUNT_MAX: i64 = 36_000;

/// Years that a period may name. Before 1972 some zones had offsets with odd minutes.
const YEARS: std::ops::RangeInclusive<i16> = 1970..=2999;

/// Why there is no such period, or why it cannot be divided.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PeriodError {
    /// Not written as a period.
    #[error(
        "`{0}` is not a period: expected a year, quarter, month, week or day of the years 1970 to 2999 (2026, 2026-Q4, 2026-12, \
         2026-W51, 2026-12-24), or two of these with `..` between"
    )]
    Text(String),
    /// No such zone in the IANA data that this program carries.
    #[error("`{0}` is not a time zone: expected an IANA name, as in Europe/Berlin")]
    TimeZone(String),
    #[error("the period `{0}` ends before it begins")]
    Backwards(String),
    #[error("{0} ms since 1970 is outside the calendar")]
    Instant(i64),
    #[error("`{0}` is not a step: expected {expected}", expected = Step::ALL.map(Step::as_str).join(", "))]
    Step(String),
    /// More than [`STEP_COUNT_MAX`].
    #[error(
        "`{period}` has more than {STEP_COUNT_MAX} steps of `{step}`: ask for a longer step or a shorter period"
    )]
    TooManySteps { period: String, step: &'static str },
}

/// A span of whole local days.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Period {
    pub from: Timestamp,
    /// The first instant after it.
    pub to: Timestamp,
    /// As [`Period::parse`] reads it, for example `2026-12`.
    pub name: String,
    zone: TimeZone,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    QuarterHour,
    /// 30 minutes by the local clock.
    HalfHour,
    /// 60 minutes by the local clock.
    Hour,
    /// Local days.
    Day,
    /// Local weeks, from Monday.
    Week,
    /// Local months.
    Month,
    Total,
}

/// One step of a period. Steps follow each other without a hole.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StepSpan {
    pub from: Timestamp,
    /// The first instant after it.
    pub to: Timestamp,
    /// Its start by the local clock: `2026-12`, `2026-12-24` or `2026-12-24 09:15`. Times that repeat when clocks go back
    /// include their offset: `2026-10-25 02:00+02:00`. For [`Step::Total`], the name of the period.
    pub label: String,
}

impl Step {
    /// Every step, the shortest first.
    pub const ALL: [Step; 7] =
        [Self::QuarterHour, Self::HalfHour, Self::Hour, Self::Day, Self::Week, Self::Month, Self::Total];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::QuarterHour => "quarter_hour",
            Self::HalfHour => "half_hour",
            Self::Hour => "hour",
            Self::Day => "day",
            Self::Week => "week",
            Self::Month => "month",
            Self::Total => "total",
        }
    }

    /// Parses a step's name in a request; an empty one is [`Step::Total`].
    ///
    /// # Errors
    /// When there is no such step.
    pub fn parse(text: &str) -> Result<Self, PeriodError> {
        let known = Self::ALL.into_iter().find(|it| it.as_str() == text);
        known.or(text.is_empty().then_some(Self::Total)).ok_or_else(|| PeriodError::Step(quoted(text)))
    }

    /// The usual length; of a month, the longest.
    const fn width(self) -> Millis {
        const HOUR: i64 = 3600;
        Millis::from_secs(match self {
            Self::QuarterHour => HOUR / 4,
            Self::HalfHour => HOUR / 2,
            Self::Hour => HOUR,
            Self::Day => HOUR * 24,
            Self::Week => HOUR * 24 * 7,
            Self::Month => HOUR * 24 * 31,
            Self::Total => i64::MAX / 1000,
        })
    }
}

impl Period {
    /// Reads `2026`, `2026-Q4`, `2026-12`, `2026-W51`, `2026-12-24`, or `A..B` from the beginning of A to the end of B. An empty
    /// text is the month that holds `now`. `zone` is an IANA name.
    ///
    /// # Errors
    /// When the text is none of these, it ends before it begins, or there is no such zone.
    pub fn parse(text: &str, zone: &str, now: Timestamp) -> Result<Self, PeriodError> {
        let text = text.trim();
        if text.is_empty() {
            return Self::holding(TermPeriod::Month, now, zone);
        }
        let tz = time_zone(zone)?;
        let bad = || PeriodError::Text(quoted(text));
        let (first, last) = text.split_once("..").unwrap_or((text, text));
        let ((begin, _), (end_begins, next)) = (days(first).ok_or_else(bad)?, days(last).ok_or_else(bad)?);
        if end_begins < begin {
            return Err(PeriodError::Backwards(quoted(text)));
        }
        let name = text.split_whitespace().collect::<String>().to_uppercase();
        Self::of_days(name, begin, next, tz)
    }

    /// The day, week, month or quarter of `zone` that holds `at`.
    ///
    /// # Errors
    /// When there is no such zone or instant.
    pub fn holding(kind: TermPeriod, at: Timestamp, zone: &str) -> Result<Self, PeriodError> {
        let tz = time_zone(zone)?;
        let today = local(at, &tz)?.date();
        let name = match kind {
            TermPeriod::Day => today.to_string(),
            TermPeriod::Week => {
                let week = today.iso_week_date();
                format!("{:04}-W{:02}", week.year(), week.week())
            }
            TermPeriod::Month => month_name(today),
            TermPeriod::Quarter => format!("{:04}-Q{}", today.year(), (today.month() + 2) / 3),
        };
        let (begin, next) = days(&name).ok_or(PeriodError::Instant(at.0))?;
        Self::of_days(name, begin, next, tz)
    }

    fn of_days(name: String, begin: Date, next: Date, zone: TimeZone) -> Result<Self, PeriodError> {
        Ok(Self { from: midnight(begin, &zone)?, to: midnight(next, &zone)?, name, zone })
    }

    /// From the beginning of this period to the end of a later one.
    #[must_use]
    pub fn through(&self, last: &Period) -> Self {
        Self { to: last.to, name: format!("{}..{}", self.name, last.name), ..self.clone() }
    }

    pub fn contains(&self, at: Timestamp) -> bool {
        (self.from..self.to).contains(&at)
    }

    /// Its steps, in order. The first and last are cut at the ends of the period. Hours and half-hours are those of the local
    /// clock, and also end where the clock changes, so that no step holds the same local time twice.
    ///
    /// # Errors
    /// When there would be more than [`STEP_COUNT_MAX`].
    pub fn steps(&self, step: Step) -> Result<Vec<StepSpan>, PeriodError> {
        if self.to.since(self.from).0 / step.width().0 > STEP_COUNT_MAX {
            return Err(PeriodError::TooManySteps { period: quoted(&self.name), step: step.as_str() });
        }
        if step == Step::Total {
            return Ok(vec![StepSpan { from: self.from, to: self.to, label: self.name.clone() }]);
        }
        let mut begins = match step {
            Step::Day | Step::Week | Step::Month => self.begins_of_days(step)?,
            _ => self.begins_by_clock(step.width())?,
        };
        begins.push(self.to);
        let spans = begins.windows(2).filter(|it| it[0] < it[1]);
        spans
            .map(|it| Ok(StepSpan { from: it[0], to: it[1], label: self.label(it[0], step)? }))
            .collect::<Result<_, _>>()
    }

    fn begins_of_days(&self, step: Step) -> Result<Vec<Timestamp>, PeriodError> {
        let (mut begins, mut from) = (Vec::new(), self.from);
        while from < self.to {
            begins.push(from);
            let day = local(from, &self.zone)?.date();
            let next = match step {
                Step::Month => day.last_of_month().tomorrow(),
                Step::Week => day.nth_weekday(1, Weekday::Monday),
                _ => day.tomorrow(),
            };
            from = midnight(next.map_err(|_| PeriodError::Instant(from.0))?, &self.zone)?;
        }
        Ok(begins)
    }

    fn begins_by_clock(&self, width: Millis) -> Result<Vec<Timestamp>, PeriodError> {
        let (mut begins, mut from) = (Vec::new(), self.from);
        let mut changes = self.zone.following(instant(from)?).peekable();
        let mut offset = self.zone.to_offset(instant(from)?);
        while from < self.to {
            begins.push(from);
            let clock = Timestamp(from.0 + i64::from(offset.seconds()) * 1000);
            let mut next = from + (clock.floor_to(width) + width).since(clock);
            while let Some(change) = changes.next_if(|it| it.timestamp().as_millisecond() <= next.0) {
                if change.offset() != offset {
                    offset = change.offset();
                    next = Timestamp(change.timestamp().as_millisecond());
                    break;
                }
            }
            from = next;
        }
        Ok(begins)
    }

    fn label(&self, from: Timestamp, step: Step) -> Result<String, PeriodError> {
        let begin = local(from, &self.zone)?;
        if matches!(step, Step::Day | Step::Week | Step::Month) {
            let month = step == Step::Month;
            return Ok(if month { month_name(begin.date()) } else { begin.date().to_string() });
        }
        let twice = self.zone.to_ambiguous_timestamp(begin).is_ambiguous();
        let offset = if twice { written(self.zone.to_offset(instant(from)?)) } else { String::new() };
        Ok(format!("{} {:02}:{:02}{offset}", begin.date(), begin.hour(), begin.minute()))
    }
}

/// The first day of a year, quarter, month, week or day, and the first one after it.
fn days(text: &str) -> Option<(Date, Date)> {
    let number = |part: &str, digits: usize| {
        let plain = part.len() == digits && part.bytes().all(|byte| byte.is_ascii_digit());
        plain.then(|| part.parse::<i16>().ok()).flatten()
    };
    let small = |part: &str, digits: usize| i8::try_from(number(part, digits)?).ok();
    let mut parts = text.trim().split('-');
    let year = number(parts.next()?, 4).filter(|year| YEARS.contains(year))?;
    let (part, day) = (parts.next(), parts.next());
    if parts.next().is_some() {
        return None;
    }
    let month = |month: i8| Date::new(year, month, 1).ok();
    let after = |last: Date| last.tomorrow().ok();
    match (part, day) {
        (None, _) => Some((month(1)?, after(month(12)?.last_of_month())?)),
        (Some(part), Some(day)) => {
            let day = Date::new(year, small(part, 2)?, small(day, 2)?).ok()?;
            Some((day, after(day)?))
        }
        (Some(part), None) => {
            if let Some(quarter) = part.strip_prefix(['Q', 'q']) {
                let last = small(quarter, 1).filter(|it| (1..=4).contains(it))? * 3;
                return Some((month(last - 2)?, after(month(last)?.last_of_month())?));
            }
            if let Some(week) = part.strip_prefix(['W', 'w']) {
                let monday = ISOWeekDate::new(year, small(week, 2)?, Weekday::Monday).ok()?.date();
                return Some((monday, monday.nth_weekday(1, Weekday::Monday).ok()?));
            }
            let first = month(small(part, 2)?)?;
            Some((first, after(first.last_of_month())?))
        }
    }
}

fn time_zone(name: &str) -> Result<TimeZone, PeriodError> {
    TimeZone::get(name).map_err(|_| PeriodError::TimeZone(quoted(name)))
}

/// The first instant of a local day, also where the clocks skip midnight.
fn midnight(day: Date, zone: &TimeZone) -> Result<Timestamp, PeriodError> {
    let begin = day.to_zoned_datetime(zone.clone()).map_err(|_| PeriodError::Text(day.to_string()))?;
    Ok(Timestamp(begin.timestamp().as_millisecond()))
}

fn instant(at: Timestamp) -> Result<jiff::Timestamp, PeriodError> {
    jiff::Timestamp::from_millisecond(at.0).map_err(|_| PeriodError::Instant(at.0))
}

fn local(at: Timestamp, zone: &TimeZone) -> Result<DateTime, PeriodError> {
    Ok(zone.to_datetime(instant(at)?))
}

fn month_name(day: Date) -> String {
    format!("{:04}-{:02}", day.year(), day.month())
}

fn written(offset: Offset) -> String {
    let minutes = offset.seconds() / 60;
    let sign = if minutes < 0 { '-' } else { '+' };
    format!("{sign}{:02}:{:02}", minutes.abs() / 60, minutes.abs() % 60)
}

/// The beginning of a user's text, safe to print.
fn quoted(text: &str) -> String {
    text.chars().take(40).flat_map(char::escape_debug).collect()
}
