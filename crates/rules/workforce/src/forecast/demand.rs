//! The contacts of past days. Profiles follow the local clock, and durations follow instants.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::facts::workforce::ImportedDay;
use trunkline_model::vocabulary::{Millis, Timestamp};

/// The quarter-hours on the face of a clock.
pub const SLOT_COUNT: usize = 96;
pub const QUARTER_HOUR: Millis = Millis::from_secs(900);

/// The days on which a queue had contacts.
pub type QueueHistory = BTreeMap<Date, DayDemand>;

/// One day of one queue, by the local clock. The hour that comes twice is added up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DayDemand {
    pub offered: [u32; SLOT_COUNT],
    /// Of these, those that agents have finished.
    pub handled: [u32; SLOT_COUNT],
    /// Their talk, hold and wrap-up.
    pub handle_ms: [i64; SLOT_COUNT],
    pub wrap_up_ms: i64,
    /// The day's handle time less its agent time: what went to other contacts while these were open. Only e-mails and tasks have it.
    pub overlap_ms: i64,
    /// The waits of the whole day, however they ended.
    pub wait_ms: i64,
    /// The callers who gave up.
    pub abandoned_count: u32,
}

impl DayDemand {
    pub const EMPTY: Self = Self {
        offered: [0; SLOT_COUNT],
        handled: [0; SLOT_COUNT],
        handle_ms: [0; SLOT_COUNT],
        wrap_up_ms: 0,
        overlap_ms: 0,
        wait_ms: 0,
        abandoned_count: 0,
    };

    /// Counts a contact, with its handle time if an agent has finished it.
    pub fn add(&mut self, slot: usize, handle: Option<Millis>) {
        self.offered[slot] += 1;
        self.handled[slot] += u32::from(handle.is_some());
        self.handle_ms[slot] += handle.map_or(0, |it| it.0);
    }

    /// A whole imported day. Fractions are carried to the next quarter-hour, so each interval of the file keeps its count.
    pub(super) fn imported(date: Date, day: &ImportedDay) -> Self {
        // The first carry differs by date. Otherwise the odd contact of a half-hour would always come in the same half.
        let (mut demand, mut carry) =
            (Self::EMPTY, u64::from(days_between(Date::ZERO, date).unsigned_abs()) * 37 % 100);
        for (slot, (hundredths, handle_ms)) in
            (0..SLOT_COUNT).zip(day.contact_hundredths.iter().zip(&day.handle_ms))
        {
            carry += u64::from(*hundredths);
            let count = (carry / 100) as u32;
            carry %= 100;
            demand.offered[slot] = count;
            demand.handled[slot] = if *handle_ms > 0 { count } else { 0 };
            demand.handle_ms[slot] = handle_ms * i64::from(count);
        }
        demand
    }

    /// Adds another queue's contacts and their handle time.
    pub fn absorb(&mut self, other: &Self) {
        for slot in 0..SLOT_COUNT {
            self.offered[slot] += other.offered[slot];
            self.handled[slot] += other.handled[slot];
            self.handle_ms[slot] += other.handle_ms[slot];
        }
    }

    /// Sets the overlap from timesheets, in which such contacts have this contact time and agent time.
    pub fn set_overlap(&mut self, contact_ms: Millis, agent_ms: Millis) {
        let share = contact_ms.0.saturating_sub(agent_ms.0).max(0) as f64 / contact_ms.0.max(1) as f64;
        self.overlap_ms = (self.handle_ms.iter().sum::<i64>() as f64 * share).round() as i64;
    }

    pub fn total(&self) -> f64 {
        self.offered.iter().copied().map(f64::from).sum()
    }
}

/// A later or earlier day, within the calendar.
pub fn add_days(date: Date, count: i32) -> Date {
    date.saturating_add(jiff::SignedDuration::from_hours(i64::from(count) * 24))
}

/// The days from one date to another; negative when `to` is earlier.
pub fn days_between(from: Date, to: Date) -> i32 {
    (to.duration_since(from).as_hours() / 24) as i32
}

/// The first instant of a local day.
pub fn midnight(date: Date, zone: &TimeZone) -> Timestamp {
    Timestamp(date.to_zoned_datetime(zone.clone()).map_or(0, |it| it.timestamp().as_millisecond()))
}

/// The local day of an instant, and its quarter-hour on the clock.
pub fn local_slot(at: Timestamp, zone: &TimeZone) -> (Date, usize) {
    let local = zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap_or_default());
    (local.date(), local.hour() as usize * 4 + local.minute() as usize / 15)
}

/// The start of each quarter-hour of a local day, with its place on the clock: 92 or 100 of them when the clocks change.
pub fn quarter_hours(date: Date, zone: &TimeZone) -> Vec<(Timestamp, usize)> {
    let (from, to) = (midnight(date, zone), midnight(add_days(date, 1), zone));
    let starts = (0..2 * SLOT_COUNT as i64).map(|nth| from + Millis(nth * QUARTER_HOUR.0));
    starts.take_while(|at| *at < to).map(|at| (at, local_slot(at, zone).1)).collect()
}

/// Monday is 0.
pub(super) fn weekday(date: Date) -> usize {
    date.weekday().to_monday_zero_offset() as usize
}
