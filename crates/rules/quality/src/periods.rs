//! Weeks and months by the operator's clock.

use std::ops::Range;

use jiff::ToSpan as _;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::vocabulary::{Millis, Month, Timestamp};

use crate::contacts::{DAY, RETURN_WINDOW};

/// A month is stated this long after its end: first-contact resolution is final, and the last week's sample is drawn.
pub(crate) const STATED_AFTER: Millis = Millis(RETURN_WINDOW.0 + DAY.0);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocalMonth {
    pub month: Month,
    pub period: Range<Timestamp>,
    zone: String,
}

impl LocalMonth {
    /// The month of that name, or for the empty text the running one. `None` when it is no month.
    pub fn parse(directory: &Directory, now: Timestamp, text: &str) -> Option<Self> {
        if text.is_empty() {
            Self::holding(directory, now, now)
        } else {
            Self::new(Month::parse(text)?, zone(directory, now))
        }
    }

    pub fn holding(directory: &Directory, now: Timestamp, at: Timestamp) -> Option<Self> {
        let zone = zone(directory, now);
        Self::new(Month::of(at, zone)?, zone)
    }

    /// The latest month whose KPIs and terms are due.
    pub fn last_due(directory: &Directory, now: Timestamp) -> Option<Self> {
        Self::holding(directory, now, now - STATED_AFTER)?.previous()
    }

    fn new(month: Month, zone: &str) -> Option<Self> {
        let (from, to) = month.bounds(zone)?;
        Some(Self { month, period: from..to, zone: zone.to_owned() })
    }

    pub(crate) fn previous(&self) -> Option<Self> {
        Self::new(self.month.previous()?, &self.zone)
    }

    pub(crate) fn next(&self) -> Option<Self> {
        Self::new(self.month.next()?, &self.zone)
    }

    /// When its first-contact resolution can no longer change.
    pub fn final_at(&self) -> Timestamp {
        self.period.end + RETURN_WINDOW
    }
}

fn zone(directory: &Directory, now: Timestamp) -> &str {
    directory.operator(now).map_or("UTC", |it| &it.time_zone)
}

/// The Monday's midnight at or before an instant.
pub(crate) fn week_start(directory: &Directory, now: Timestamp, at: Timestamp) -> Option<Timestamp> {
    let zone = time_zone(zone(directory, now)).ok()?;
    let day = jiff::Timestamp::from_millisecond(at.0).ok()?.to_zoned_datetime(zone.clone()).date();
    let monday = day.checked_sub(i64::from(day.weekday().to_monday_zero_offset()).days()).ok()?;
    Some(Timestamp(monday.to_zoned_datetime(zone).ok()?.timestamp().as_millisecond()))
}
