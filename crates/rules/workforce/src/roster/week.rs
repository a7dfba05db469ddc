//! The days of a roster. Days go by the local clock and durations by instants, so a day may have 23 or 25 hours.

use jiff::ToSpan;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::vocabulary::{Millis, StaffGroupId, Timestamp};

use super::Rejection;

/// The width of an interval of demand.
pub const QUARTER: Millis = Millis::from_secs(900);
pub const DAY: Millis = Millis::from_secs(86_400);
/// The days before and after a week on which its rules depend.
pub(super) const MARGIN_DAY_COUNT: i32 = 21;

/// One week of one staff group. Its Monday is day 0.
#[derive(Debug, Clone)]
pub struct Week {
    pub staff_group_id: StaffGroupId,
    /// The first day.
    pub monday: Date,
    pub zone: TimeZone,
    /// Of the week's days and those of the margins.
    midnights: Vec<Timestamp>,
}

impl Week {
    /// The week of a date.
    ///
    /// # Errors
    /// When the year is not from 2000 to 2199.
    pub fn new(staff_group_id: StaffGroupId, date: Date, zone: TimeZone) -> Result<Self, Rejection> {
        let (monday, _) = weekday(plausible(date)?);
        let days = -MARGIN_DAY_COUNT..=7 + MARGIN_DAY_COUNT;
        let midnights = days.map(|day| instant(&zone, monday.saturating_add(day.days()), 0)).collect();
        Ok(Self { staff_group_id, monday, zone, midnights })
    }

    /// The same week of another staff group.
    pub(super) fn of_group(&self, staff_group_id: &StaffGroupId) -> Self {
        Self { staff_group_id: staff_group_id.clone(), ..self.clone() }
    }

    /// The start of a day of the week or of its margins.
    pub fn midnight(&self, day: i32) -> Timestamp {
        self.midnights[(day + MARGIN_DAY_COUNT) as usize]
    }

    pub fn date(&self, day: i32) -> Date {
        self.monday.saturating_add(day.days())
    }

    pub fn day_of(&self, at: Timestamp) -> i32 {
        self.midnights.partition_point(|midnight| *midnight <= at) as i32 - 1 - MARGIN_DAY_COUNT
    }

    pub fn contains(&self, at: Timestamp) -> bool {
        self.midnight(0) <= at && at < self.midnight(7)
    }

    /// The instant at which the local clock shows so many minutes after the start of a day.
    pub fn at(&self, day: i32, minute: u16) -> Timestamp {
        instant(&self.zone, self.date(day + i32::from(minute / 1_440)), minute % 1_440)
    }

    /// As [`Week::at`], but a time that a clock change skips is the instant of the change.
    pub(super) fn reaching(&self, day: i32, minute: u16) -> Timestamp {
        let earliest = self.occurrences(day, minute).0;
        let skipped = self.at(day, minute) != earliest;
        let change =
            self.zone.following(jiff::Timestamp::from_millisecond(earliest.0).unwrap_or_default()).next();
        change.filter(|_| skipped).map_or(earliest, |it| Timestamp(it.timestamp().as_millisecond()))
    }

    /// The earlier and the later reading of a local time. They differ in the hour of a clock change.
    pub(super) fn occurrences(&self, day: i32, minute: u16) -> (Timestamp, Timestamp) {
        let (date, minute) = (self.date(day + i32::from(minute / 1_440)), minute % 1_440);
        let readings =
            || self.zone.to_ambiguous_timestamp(date.at((minute / 60) as i8, (minute % 60) as i8, 0, 0));
        [readings().earlier(), readings().later()]
            .map(|it| Timestamp(it.map_or(0, jiff::Timestamp::as_millisecond)))
            .into()
    }

    /// The quarter-hours, counted from Monday's midnight, whose middle is in a span.
    pub(super) fn quarters(&self, from: Timestamp, to: Timestamp, count: usize) -> std::ops::Range<usize> {
        let index =
            |at: Timestamp| ((at.0 - self.midnight(0).0 + QUARTER.0 / 2 - 1).max(0) / QUARTER.0) as usize;
        index(from).min(count)..index(to).min(count)
    }
}

/// The Monday of a date's week, and the days since then.
pub(super) fn weekday(date: Date) -> (Date, usize) {
    let nth = date.weekday().to_monday_zero_offset();
    (date.saturating_sub(i32::from(nth).days()), nth as usize)
}

pub(super) fn overlap(one: (Timestamp, Timestamp), other: (Timestamp, Timestamp)) -> Millis {
    Millis((one.1.min(other.1).0 - one.0.max(other.0).0).max(0))
}

pub(super) fn plausible(date: Date) -> Result<Date, Rejection> {
    match date.year() {
        2_000..=2_199 => Ok(date),
        _ => Err(Rejection::Malformed(format!("{date} is not in the years 2000 to 2199"))),
    }
}

/// A time that a clock change skips is moved forward, and a doubled one is the first.
pub(super) fn instant(zone: &TimeZone, date: Date, minute: u16) -> Timestamp {
    let local = date.at((minute / 60) as i8, (minute % 60) as i8, 0, 0);
    Timestamp(zone.to_timestamp(local).map_or(0, jiff::Timestamp::as_millisecond))
}

pub(super) fn local(zone: &TimeZone, at: Timestamp) -> jiff::civil::DateTime {
    zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap_or_default())
}

/// `8:30 h`.
pub(super) fn hours(span: Millis) -> String {
    format!("{}:{:02} h", span.0 / 3_600_000, span.0 / 60_000 % 60)
}
