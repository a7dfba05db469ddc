//! The definition of business hours. [`crate::facts::calendar`] says when they are open.

use std::fmt;

use crate::vocabulary::CalendarId;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Calendar {
    pub calendar_id: CalendarId,
    /// Its name; may be empty.
    pub name: String,
    pub time_zone: String,
    /// When it is open, weekly; a span may not cross midnight.
    pub open: Vec<OpeningSpan>,
    /// Whole local days on which it is closed, each a [`super::Holiday`].
    pub closed_dates: Vec<String>,
    /// Days with hours of their own, which replace those of the week. A day may have several spans.
    pub open_dates: Vec<OpenDate>,
    /// Days whose contacts arrive as on another weekday. Only forecasts read them.
    pub special_days: Vec<SpecialDay>,
}

/// A day, such as a holiday, whose contacts arrive as on another weekday.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpecialDay {
    /// `YYYY-MM-DD`.
    pub date: String,
    /// The weekday that it behaves like: 1 = Monday … 7 = Sunday.
    pub weekday: u8,
}

/// As in a document: `2026-12-24 like sat`.
impl fmt::Display for SpecialDay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} like {}", self.date, WEEKDAYS[usize::from(self.weekday.clamp(1, 7)) - 1])
    }
}

impl std::str::FromStr for SpecialDay {
    type Err = String;

    /// Reads `2026-12-24 like sat` or `2026-12-24=sat`.
    fn from_str(text: &str) -> Result<Self, String> {
        let bad = || format!("`{text}` is not a special day: expected as 2026-12-24 like sat");
        let (date, like) = text.split_once(" like ").or_else(|| text.split_once('=')).ok_or_else(bad)?;
        let named = |(_, name): &(u8, &str)| name.eq_ignore_ascii_case(like.trim());
        let (weekday, _) = (1..).zip(WEEKDAYS).find(named).ok_or_else(bad)?;
        let date = crate::facts::calendar::parse_date(date.trim()).map_err(|why| why.to_string())?;
        Ok(Self { date: date.to_string(), weekday })
    }
}

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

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
