//! Calling hours: when all schedules are open in all zones of a lead.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span};
use trunkline_model::facts::{Holiday, OpeningSpan};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// How far ahead an opening is looked for.
const HORIZON: Millis = Millis::from_secs(31 * 86_400);

/// The hours of a campaign or a rule set.
pub(super) struct Schedule<'a> {
    /// Empty for the whole of every day.
    pub weekly: &'a [OpeningSpan],
    pub holidays: &'a [String],
    /// In minutes after midnight.
    pub holiday_span: (u16, u16),
}

fn instant(at: Timestamp) -> jiff::Timestamp {
    jiff::Timestamp::from_millisecond(at.0).unwrap_or(jiff::Timestamp::MAX)
}

pub(crate) fn date_in(zone: &TimeZone, at: Timestamp) -> Date {
    zone.to_datetime(instant(at)).date()
}

/// An instant in a zone, with offset and name (RFC 9557).
pub(super) fn local_text(zone: &TimeZone, at: Timestamp) -> String {
    format!("{:.0}", instant(at).to_zoned_datetime(zone.clone()))
}

/// An instant in a zone for people: `2027-03-01 10:00`.
pub(super) fn clock_text(zone: &TimeZone, at: Timestamp) -> String {
    zone.to_datetime(instant(at)).strftime("%Y-%m-%d %H:%M").to_string()
}

fn minute_of(zone: &TimeZone, date: Date, minute: u16) -> Option<Timestamp> {
    let wall = date.at(0, 0, 0, 0).checked_add(SignedDuration::from_mins(minute.into())).ok()?;
    zone.to_timestamp(wall).ok().map(|it| Timestamp(it.as_millisecond()))
}

/// The local midnight that comes so many days after the day of an instant.
pub(super) fn midnight_after(zone: &TimeZone, at: Timestamp, day_count: i64) -> Option<Timestamp> {
    minute_of(zone, date_in(zone, at).checked_add(Span::new().try_days(day_count).ok()?).ok()?, 0)
}

impl Schedule<'_> {
    pub fn restricts(&self) -> bool {
        !(self.weekly.is_empty() && self.holidays.is_empty())
    }

    /// The first open span that ends after `at` and begins before `until`.
    fn next_span(&self, zone: &TimeZone, at: Timestamp, until: Timestamp) -> Option<(Timestamp, Timestamp)> {
        let last = date_in(zone, until);
        let dates = std::iter::successors(Some(date_in(zone, at)), |it| it.tomorrow().ok());
        dates.take_while(|date| *date <= last).find_map(|date| {
            let weekday = date.weekday().to_monday_one_offset().unsigned_abs();
            let minutes: Vec<(u16, u16)> = if Holiday::any_on(self.holidays, date) {
                vec![self.holiday_span]
            } else if self.weekly.is_empty() {
                vec![(0, 1_440)]
            } else {
                self.weekly
                    .iter()
                    .filter(|it| it.weekday == weekday)
                    .map(|it| (it.from_minute, it.to_minute))
                    .collect()
            };
            let spans = minutes
                .into_iter()
                .filter_map(|(from, to)| minute_of(zone, date, from).zip(minute_of(zone, date, to)));
            spans.filter(|(begin, end)| begin < end && *end > at).min()
        })
    }
}

/// The first instant from `from` on at which everything is open, and when something closes next. `None` when there is none within
/// a month.
pub(super) fn next_open(
    schedules: &[Schedule<'_>],
    zones: &[TimeZone],
    from: Timestamp,
) -> Option<(Timestamp, Timestamp)> {
    let mut at = from;
    loop {
        let (mut opens_at, mut closes_at) = (at, Timestamp(i64::MAX));
        for (schedule, zone) in schedules.iter().flat_map(|it| zones.iter().map(move |zone| (it, zone))) {
            let (begin, end) = schedule.next_span(zone, at, from + HORIZON)?;
            (opens_at, closes_at) = (opens_at.max(begin), closes_at.min(end));
        }
        if opens_at == at {
            return Some((at, closes_at));
        }
        at = opens_at;
    }
}
