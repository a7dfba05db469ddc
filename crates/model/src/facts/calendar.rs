//! Business hours: local wall time, with the daylight saving of the calendar's zone.

use jiff::civil::Date;
use jiff::tz::TimeZone;

use crate::facts::{Calendar, Holiday};
use crate::vocabulary::{Millis, Timestamp};

/// Why business hours cannot be looked up.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CalendarError {
    /// No such zone in the IANA data this program carries.
    #[error("`{0}` is not a time zone: expected an IANA name, as in Europe/Berlin")]
    TimeZone(String),
    #[error("`{0}` is not a day: expected YYYY-MM-DD")]
    Date(String),
    #[error(
        "`{0}` is not a holiday: expected as 2027-05-10, 12-25, easter+1, or a range of at most a year such as 01-01..01-08"
    )]
    Holiday(String),
}

/// Reads a local day, `YYYY-MM-DD`.
///
/// # Errors
/// When the format is wrong or the date does not exist.
pub fn parse_date(text: &str) -> Result<Date, CalendarError> {
    let bad = || CalendarError::Date(text.chars().take(40).collect());
    let date: Date = text.parse().map_err(|_| bad())?;
    // `Date` also parses `20261231` and times, but dates are compared as keys, so only one spelling is allowed.
    if date.to_string() == text { Ok(date) } else { Err(bad()) }
}

/// The day of an instant in a zone, or in UTC when the zone is unknown.
pub fn day_of(at: Timestamp, zone: &str) -> Date {
    let instant = jiff::Timestamp::from_millisecond(at.0).unwrap_or_default();
    time_zone(zone).unwrap_or(TimeZone::UTC).to_datetime(instant).date()
}

/// The instant of `YYYY-MM-DD` (the first instant of that day in `zone`) or of an RFC 3339 text with its offset.
///
/// # Errors
/// When it is neither, or the zone is unknown.
pub fn day_start(text: &str, zone: &str) -> Result<Timestamp, CalendarError> {
    if let Ok(instant) = text.parse::<jiff::Timestamp>() {
        return Ok(Timestamp(instant.as_millisecond()));
    }
    let zoned = parse_date(text)?
        .to_zoned_datetime(time_zone(zone)?)
        .map_err(|_| CalendarError::Date(text.chars().take(40).collect()))?;
    Ok(Timestamp(zoned.timestamp().as_millisecond()))
}

/// The zone of an IANA name.
///
/// # Errors
/// When there is no such zone.
pub fn time_zone(name: &str) -> Result<TimeZone, CalendarError> {
    TimeZone::get(name).map_err(|_| CalendarError::TimeZone(name.chars().take(60).collect()))
}

impl Calendar {
    /// Whether it is open at an instant.
    ///
    /// Spans are wall time of the calendar's zone: on the night the clocks go back the repeated hour is open twice, on
    /// the night they go forward the skipped hour never comes. A closed date closes its whole local day; a date with hours
    /// of its own has these instead of the week's.
    ///
    /// # Errors
    /// When the zone is unknown or the instant is outside the calendar (years -9999 to 9999).
    pub fn open_at(&self, at: Timestamp) -> Result<bool, CalendarError> {
        let zone = time_zone(&self.time_zone)?;
        let instant = jiff::Timestamp::from_millisecond(at.0)
            .map_err(|_| CalendarError::Date(format!("{} ms", at.0)))?;
        let local = instant.to_zoned_datetime(zone).datetime();
        let today = |day: &str| parse_date(day) == Ok(local.date());
        if self.closed_on(local.date()) {
            return Ok(false);
        }
        let minute = i32::from(local.hour()) * 60 + i32::from(local.minute());
        let within = |from: u16, to: u16| (i32::from(from)..i32::from(to)).contains(&minute);
        let mut own = self.open_dates.iter().filter(|span| today(&span.date)).peekable();
        if own.peek().is_some() {
            return Ok(own.any(|span| within(span.from_minute, span.to_minute)));
        }
        let weekday = local.date().weekday().to_monday_one_offset();
        Ok(self.open.iter().any(|span| {
            i32::from(span.weekday) == i32::from(weekday) && within(span.from_minute, span.to_minute)
        }))
    }

    /// Whether a local day is among its `closed_dates`.
    pub fn closed_on(&self, date: Date) -> bool {
        Holiday::any_on(&self.closed_dates, date)
    }

    /// How long it is open from one instant to another: the business time between them.
    pub fn open_between(&self, from: Timestamp, to: Timestamp) -> Result<Millis, CalendarError> {
        let zone = time_zone(&self.time_zone)?;
        let outside = |_| CalendarError::Date(format!("{} ms", from.0));
        let date_of =
            |at: Timestamp| jiff::Timestamp::from_millisecond(at.0).map(|it| zone.to_datetime(it).date());
        let (mut date, last) = (date_of(from).map_err(outside)?, date_of(to).map_err(outside)?);
        // Spans may overlap, so each begins no earlier than the end of what was counted.
        let (mut open, mut counted_to) = (Millis::ZERO, from);
        while date <= last {
            let instant = |minute: u16| {
                let wall = date.at(0, 0, 0, 0).checked_add(jiff::SignedDuration::from_mins(minute.into()))?;
                zone.to_timestamp(wall).map(|it| Timestamp(it.as_millisecond()))
            };
            for (from_minute, to_minute) in self.spans_on(date) {
                let begin = instant(from_minute).map_err(outside)?.max(counted_to);
                let end = instant(to_minute).map_err(outside)?.min(to);
                if begin < end {
                    (open, counted_to) = (open + end.since(begin), end);
                }
            }
            date = date.tomorrow().map_err(outside)?;
        }
        Ok(open)
    }

    /// The open spans of a local day in minutes, by their start.
    fn spans_on(&self, date: Date) -> Vec<(u16, u16)> {
        if self.closed_on(date) {
            return Vec::new();
        }
        let day = date.to_string();
        let own = self.open_dates.iter().filter(|it| it.date == day);
        let mut spans: Vec<_> = own.map(|it| (it.from_minute, it.to_minute)).collect();
        if spans.is_empty() {
            let weekday = i32::from(date.weekday().to_monday_one_offset());
            let weekly = self.open.iter().filter(|it| i32::from(it.weekday) == weekday);
            spans.extend(weekly.map(|it| (it.from_minute, it.to_minute)));
        }
        spans.sort_unstable();
        spans
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::facts::{OpenDate, OpeningSpan};
    use crate::vocabulary::CalendarId;

    fn calendar(zone: &str, open: &[(u8, u16, u16)], closed: &[&str]) -> Calendar {
        Calendar {
            calendar_id: CalendarId::parse("cal_test").unwrap(),
            name: String::new(),
            time_zone: zone.to_owned(),
            open: open
                .iter()
                .map(|&(weekday, from_minute, to_minute)| OpeningSpan { weekday, from_minute, to_minute })
                .collect(),
            closed_dates: closed.iter().map(|day| (*day).to_owned()).collect(),
            open_dates: Vec::new(),
            special_days: Vec::new(),
        }
    }

    #[test]
    fn a_day_with_hours_of_its_own_has_these_instead_of_the_weeks() {
        let own =
            |date: &str, from_minute, to_minute| OpenDate { date: date.to_owned(), from_minute, to_minute };
        let mut calendar = calendar("Europe/Berlin", &[(4, 480, 1080)], &[]);
        // Thursday, 24 December, until noon; and two spans on the Sunday before, which is normally closed.
        calendar.open_dates =
            vec![own("2026-12-24", 480, 720), own("2026-12-20", 600, 660), own("2026-12-20", 720, 780)];
        check(
            &calendar,
            &[
                ("2026-12-24T10:59:59Z", true),
                ("2026-12-24T11:00:00Z", false),
                ("2026-12-17T11:00:00Z", true),
                ("2026-12-20T09:30:00Z", true),
                ("2026-12-20T10:30:00Z", false),
                ("2026-12-20T11:30:00Z", true),
            ],
        );
    }

    #[track_caller]
    fn check(calendar: &Calendar, rows: &[(&str, bool)]) {
        for (instant, open) in rows {
            let at = Timestamp(instant.parse::<jiff::Timestamp>().unwrap().as_millisecond());
            assert_eq!(calendar.open_at(at), Ok(*open), "{instant} in {}", calendar.time_zone);
        }
    }

    #[test]
    fn business_time_leaves_out_nights_weekends_and_holidays() {
        let at = |text: &str| Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond());
        let hours = [(5, 540, 1020), (5, 960, 1080), (1, 540, 1020), (2, 540, 1020), (7, 0, 1440)];
        let calendar = calendar("Europe/Berlin", &hours, &["2026-01-11", "01-12"]);
        for (from, to, minutes) in [
            ("2026-01-09T10:00+01:00", "2026-01-09T10:30+01:00", 30),
            ("2026-01-09T06:00+01:00", "2026-01-09T23:00+01:00", 540),
            ("2026-01-09T17:30+01:00", "2026-01-13T09:10+01:00", 40),
            ("2026-01-10T09:00+01:00", "2026-01-10T12:00+01:00", 0),
            // The Sunday on which the clocks go back has 25 hours.
            ("2026-10-24T12:00+02:00", "2026-10-26T08:00+01:00", 1_500),
        ] {
            assert_eq!(
                calendar.open_between(at(from), at(to)),
                Ok(Millis::from_secs(minutes * 60)),
                "{from}"
            );
        }
    }

    #[test]
    fn the_first_minute_is_open_and_the_last_is_not() {
        // 2026-01-05 is a Monday; Berlin is at UTC+1.
        check(
            &calendar("Europe/Berlin", &[(1, 480, 1080)], &[]),
            &[
                ("2026-01-05T06:59:59.999Z", false),
                ("2026-01-05T07:00:00Z", true),
                ("2026-01-05T16:59:59.999Z", true),
                ("2026-01-05T17:00:00Z", false),
                ("2026-01-06T07:00:00Z", false),
            ],
        );
    }

    #[test]
    fn the_same_wall_time_is_another_instant_in_summer() {
        // 2026-07-06 is a Monday; Berlin is at UTC+2.
        check(
            &calendar("Europe/Berlin", &[(1, 480, 1080)], &[]),
            &[
                ("2026-07-06T05:59:59Z", false),
                ("2026-07-06T06:00:00Z", true),
                ("2026-07-06T16:00:00Z", false),
            ],
        );
    }

    #[test]
    fn the_hour_that_comes_twice_is_open_twice() {
        // Berlin, Sunday 2026-10-25: 02:00 to 03:00 happens at UTC 00:00 and again at UTC 01:00.
        check(
            &calendar("Europe/Berlin", &[(7, 120, 180)], &[]),
            &[
                ("2026-10-24T23:59:59Z", false),
                ("2026-10-25T00:30:00Z", true),
                ("2026-10-25T01:30:00Z", true),
                ("2026-10-25T02:00:00Z", false),
            ],
        );
    }

    #[test]
    fn the_hour_that_is_skipped_never_opens() {
        // Berlin, Sunday 2026-03-29: 02:00 becomes 03:00 at UTC 01:00.
        check(
            &calendar("Europe/Berlin", &[(7, 120, 180)], &[]),
            &[("2026-03-29T00:59:59Z", false), ("2026-03-29T01:00:00Z", false)],
        );
        check(&calendar("Europe/Berlin", &[(7, 150, 240)], &[]), &[("2026-03-29T01:00:00Z", true)]);
    }

    #[test]
    fn a_closed_date_is_a_whole_local_day() {
        // Kathmandu is at UTC+5:45: its 25 December is from 18:15 UTC of the 24th.
        check(
            &calendar("Asia/Kathmandu", &[(4, 0, 1440), (5, 0, 1440), (6, 0, 1440)], &["2026-12-25"]),
            &[
                ("2026-12-24T18:14:59Z", true),
                ("2026-12-24T18:15:00Z", false),
                ("2026-12-25T18:14:59Z", false),
                ("2026-12-25T18:15:00Z", true),
            ],
        );
    }

    #[test]
    fn round_the_clock_has_no_hole_at_midnight_or_at_any_change_of_clocks() {
        let always: Vec<_> = (1..=7).map(|weekday| (weekday, 0, 1440)).collect();
        for zone in ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Sao_Paulo"] {
            let calendar = calendar(zone, &always, &[]);
            let start: jiff::Timestamp = "2026-01-01T00:00:00Z".parse().unwrap();
            for quarter in 0..366 * 96 {
                let at = Timestamp(start.as_millisecond() + quarter * 900_000);
                assert_eq!(calendar.open_at(at), Ok(true), "{at} in {zone}");
            }
        }
    }

    #[test]
    fn a_day_begins_at_its_first_instant_where_the_operator_is() {
        for (text, zone, instant) in [
            ("2026-01-01", "Europe/Berlin", "2025-12-31T23:00:00Z"),
            ("2026-07-01", "Europe/Berlin", "2026-06-30T22:00:00Z"),
            ("2026-01-01T12:00:00+01:00", "Mars/Olympus", "2026-01-01T11:00:00Z"),
            // In Santiago the clocks go forward at midnight: the day begins at 01:00.
            ("2026-09-06", "America/Santiago", "2026-09-06T04:00:00Z"),
        ] {
            let expected = Timestamp(instant.parse::<jiff::Timestamp>().unwrap().as_millisecond());
            assert_eq!(day_start(text, zone), Ok(expected), "{text}");
        }
        assert!(day_start("2026-01-01", "Mars/Olympus").is_err());
        assert!(day_start("1 January", "UTC").is_err());
    }

    #[test]
    fn what_is_no_zone_or_no_day_is_refused() {
        assert!(calendar("Mars/Olympus", &[], &[]).open_at(Timestamp(0)).is_err());
        for bad in ["", "2026-02-29", "2026-2-3", "20260203", "2026-02-03T00:00", "03.02.2026"] {
            assert!(parse_date(bad).is_err(), "{bad}");
        }
        assert!(parse_date("2028-02-29").is_ok());
    }
}
