//! The definition of business hours. [`crate::facts::calendar`] says when they are open.

use std::fmt;

use crate::vocabulary::CalendarId;

/// Business hours.
#[derive(Clone, PartialEq, Eq)]
pub struct Calendar {
    /// Its id.
    pub calendar_id: CalendarId,
    /// Its name; may be empty.
    pub name: String,
    /// IANA zone its times are in.
    pub time_zone: String,
    /// When it is open, weekly; a span may not cross midnight.
    pub open: Vec<OpeningSpan>,
    /// Whole local days on which it is closed, `YYYY-MM-DD`.
    pub closed_dates: Vec<String>,
    /// Days with hours of their own, which replace those of the week. A day may have several spans.
    pub open_dates: Vec<OpenDate>,
}

/// An opening span of one local day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenDate {
    /// `YYYY-MM-DD`.
    pub date: String,
    /// Minutes after local midnight, inclusive.
    pub from_minute: u16,
    /// Minutes after local midnight, exclusive, at most 1440.
    pub to_minute: u16,
}

/// A weekly opening span in local time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct OpeningSpan {
    /// 1 = Monday … 7 = Sunday (ISO 8601).
    pub weekday: u8,
    /// Minutes after local midnight, inclusive.
    pub from_minute: u16,
    /// Minutes after local midnight, exclusive, at most 1440.
    pub to_minute: u16,
}

/// Without the name: billing's stored digests of prices include this text, and a name changes no price.
impl fmt::Debug for Calendar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { calendar_id, name: _, time_zone, open, closed_dates, open_dates } = self;
        f.debug_struct("Calendar")
            .field("calendar_id", calendar_id)
            .field("time_zone", time_zone)
            .field("open", open)
            .field("closed_dates", closed_dates)
            .field("open_dates", open_dates)
            .finish()
    }
}
