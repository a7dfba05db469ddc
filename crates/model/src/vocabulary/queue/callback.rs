//! Callbacks: callers are called back instead of waiting on the line.

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

use crate::vocabulary::{Millis, Owner, PhoneNumber, Timestamp, TrunkId};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CallbackTerms {
    /// Played before hanging up; none when empty.
    pub prompt: String,
    pub first: CalledFirst,
    pub attempts_max: u32,
    /// From one attempt to the next.
    pub retry_ms: Millis,
    /// How long the caller's phone rings.
    pub ring_ms: Millis,
    /// The deadline for the callback, counted from the promise.
    pub within_ms: Millis,
    /// When the caller may be called.
    pub hours: CallingHours,
    /// Through which trunk; the operator's first when absent.
    pub trunk_id: Option<TrunkId>,
}

impl CallbackTerms {
    /// Whether a callback promised now has any calling hours, in the caller's time zone, before its deadline.
    pub fn can_be_kept(&self, now: Timestamp, zone: &str) -> bool {
        self.hours.next(now, zone) < now + self.within_ms
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum CalledFirst {
    /// The agent answers first and hears the caller's phone ring, so a caller who picks up never waits.
    #[default]
    Agent,
    /// The caller, once an agent is available. A caller who answers waits at the front of the queue, so no agent waits for a ringing
    /// phone.
    Caller,
}

impl CalledFirst {
    /// Both, in declaration order.
    pub const ALL: [CalledFirst; 2] = [Self::Agent, Self::Caller];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Agent => "agent",
            Self::Caller => "caller",
        }
    }
}

/// A daily time window in the called party's local time. Minutes since midnight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct CallingHours {
    /// The first.
    pub from_minute: u16,
    /// The end, exclusive; 1440 is the end of the day.
    pub until_minute: u16,
}

impl CallingHours {
    pub const ALWAYS: CallingHours = CallingHours { from_minute: 0, until_minute: 1_440 };

    /// The first instant at or after `from` within these hours in `zone`. An unknown zone is treated as UTC.
    pub fn next(self, from: Timestamp, zone: &str) -> Timestamp {
        let Some((zone, local)) = local(from, zone) else { return from };
        let minute = i32::from(local.hour()) * 60 + i32::from(local.minute());
        if (i32::from(self.from_minute)..i32::from(self.until_minute)).contains(&minute) {
            return from;
        }
        let today = minute < i32::from(self.from_minute);
        let day = if today { Some(local.date()) } else { local.date().tomorrow().ok() };
        let begins = day.and_then(|day| instant(day, self.from_minute, zone));
        begins.map_or(from, |it| it.max(from))
    }

    /// The end of the window that contains `within`; `None` when it never ends.
    pub fn end(self, within: Timestamp, zone: &str) -> Option<Timestamp> {
        if self.from_minute == 0 && self.until_minute >= 1_440 {
            return None;
        }
        let (zone, local) = local(within, zone)?;
        let ends = match self.until_minute {
            1_440.. => instant(local.date().tomorrow().ok()?, 0, zone),
            until => instant(local.date(), until, zone),
        };
        ends.map(|it| it.max(within))
    }
}

fn local(at: Timestamp, zone: &str) -> Option<(TimeZone, DateTime)> {
    let zone = TimeZone::get(zone).unwrap_or(TimeZone::UTC);
    let instant = jiff::Timestamp::from_millisecond(at.0).ok()?;
    Some((zone.clone(), instant.to_zoned_datetime(zone).datetime()))
}

/// The instant of a local day and minute. A skipped hour begins at the end of the gap.
fn instant(day: Date, minute: u16, zone: TimeZone) -> Option<Timestamp> {
    let part = |minutes: u16| i8::try_from(minutes).unwrap_or_default();
    let zoned = day.at(part(minute / 60), part(minute % 60), 0, 0).to_zoned_datetime(zone).ok()?;
    Some(Timestamp(zoned.timestamp().as_millisecond()))
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Promise {
    pub number: PhoneNumber,
    pub time_zone: String,
    pub terms: CallbackTerms,
    /// The earliest time of the callback; at once when absent.
    pub due_at: Option<Timestamp>,
    /// The agent that was promised, if any.
    pub owner: Option<Owner>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_is_called_outside_the_hours_of_where_it_is() {
        let hours = CallingHours { from_minute: 8 * 60, until_minute: 21 * 60 };
        for (zone, from, next) in [
            ("Europe/Berlin", "2026-03-02T12:00:00Z", "2026-03-02T12:00:00Z"),
            ("Europe/Berlin", "2026-03-02T06:59:59Z", "2026-03-02T07:00:00Z"),
            ("Europe/Berlin", "2026-03-02T20:00:00Z", "2026-03-03T07:00:00Z"),
            // The same instant, in another time zone.
            ("America/New_York", "2026-03-02T12:00:00Z", "2026-03-02T13:00:00Z"),
            ("Asia/Tokyo", "2026-03-02T12:00:00Z", "2026-03-02T23:00:00Z"),
            // The night the clocks go forward is an hour shorter.
            ("Europe/Berlin", "2026-03-28T20:30:00Z", "2026-03-29T06:00:00Z"),
        ] {
            let at = |text: &str| Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond());
            assert_eq!(hours.next(at(from), zone), at(next), "{from} in {zone}");
            assert_eq!(CallingHours::ALWAYS.next(at(from), zone), at(from));
        }
    }

    #[test]
    fn hours_end_by_the_clock_of_where_somebody_is_and_the_whole_day_never_does() {
        let at = |text: &str| Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond());
        let noon = at("2026-03-02T12:00:00Z");
        let until = |until_minute| CallingHours { from_minute: 480, until_minute }.end(noon, "Europe/Berlin");
        assert_eq!(until(21 * 60), Some(at("2026-03-02T20:00:00Z")));
        assert_eq!(until(1_440), Some(at("2026-03-02T23:00:00Z")));
        assert_eq!(CallingHours::ALWAYS.end(noon, "Europe/Berlin"), None);
    }

    #[test]
    fn hours_that_begin_while_the_clocks_skip_begin_behind_it() {
        let hours = CallingHours { from_minute: 150, until_minute: 300 };
        let at = |text: &str| Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond());
        let next = hours.next(at("2026-03-28T23:30:00Z"), "Europe/Berlin");
        assert_eq!(next, at("2026-03-29T01:30:00Z"), "half past three there");
    }
}
