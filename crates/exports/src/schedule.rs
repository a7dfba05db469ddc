//! When a regular export is due, and what it covers.

use jiff::civil::{Date, Time, Weekday};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Frequency {
    /// Daily, covering the previous day.
    Day,
    /// Weekly on this day, covering the last whole week from Monday to Sunday.
    Week(Weekday),
    /// Monthly on this day, 1 to 31, covering the previous month. Shorter months use their last day.
    Month(i8),
}

#[derive(Debug, Clone)]
pub struct Schedule {
    pub every: Frequency,
    pub at: Time,
    pub zone: TimeZone,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Due {
    /// From then on.
    pub at: Timestamp,
    /// The local days that it covers, all of them over by then: `2026-12-24`, `2026-W51` or `2026-12`.
    pub period: String,
}

impl Schedule {
    /// The first run after `after`; `None` beyond the supported date range.
    ///
    /// Clock changes neither drop nor repeat a run: a skipped local time moves later by the length of the gap, and a repeated
    /// one uses its first occurrence.
    pub fn next_after(&self, after: Timestamp) -> Option<Due> {
        // Yesterday's run may still be ahead: when a zone skips a whole day, its run moves to the next day.
        let mut date = after.to_zoned_datetime(self.zone.clone()).date().yesterday().ok()?;
        loop {
            date = self.date_from(date)?;
            let at = self
                .zone
                .to_ambiguous_zoned_datetime(date.to_datetime(self.at))
                .compatible()
                .ok()?
                .timestamp();
            if at > after {
                return Some(Due { at, period: self.period(date)? });
            }
            date = date.tomorrow().ok()?;
        }
    }

    /// The first scheduled date on or after `date`.
    fn date_from(&self, date: Date) -> Option<Date> {
        match self.every {
            Frequency::Day => Some(date),
            Frequency::Week(weekday) if date.weekday() == weekday => Some(date),
            Frequency::Week(weekday) => date.nth_weekday(1, weekday).ok(),
            Frequency::Month(day) => {
                let in_month = |month: Date| {
                    let day = day.clamp(1, month.days_in_month());
                    Date::new(month.year(), month.month(), day).ok()
                };
                match in_month(date)? {
                    this if this >= date => Some(this),
                    _ => in_month(date.first_of_month().checked_add(1.month()).ok()?),
                }
            }
        }
    }

    /// What the export of a date covers.
    fn period(&self, date: Date) -> Option<String> {
        Some(match self.every {
            Frequency::Day => date.yesterday().ok()?.to_string(),
            Frequency::Week(_) => {
                let week = date.checked_sub(7.days()).ok()?.iso_week_date();
                format!("{:04}-W{:02}", week.year(), week.week())
            }
            Frequency::Month(_) => date.checked_sub(1.month()).ok()?.strftime("%Y-%m").to_string(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks consecutive runs and the period that each covers.
    #[track_caller]
    fn check(every: Frequency, at: &str, zone: &str, after: &str, expected: &[&str]) {
        let schedule = Schedule { every, at: at.parse().unwrap(), zone: TimeZone::get(zone).unwrap() };
        let mut after: Timestamp = after.parse().unwrap();
        let due = expected.iter().map(|_| {
            let due = schedule.next_after(after).unwrap();
            after = due.at;
            format!(
                "{} about {}",
                due.at.to_zoned_datetime(schedule.zone.clone()).strftime("%F %R%:z"),
                due.period
            )
        });
        assert_eq!(due.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn every_date_has_one_export_also_when_clocks_change() {
        check(
            Frequency::Day,
            "02:30",
            "Europe/Berlin",
            "2026-03-27T12:00:00Z",
            &[
                "2026-03-28 02:30+01:00 about 2026-03-27",
                "2026-03-29 03:30+02:00 about 2026-03-28",
                "2026-03-30 02:30+02:00 about 2026-03-29",
            ],
        );
        check(
            Frequency::Day,
            "02:30",
            "Europe/Berlin",
            "2026-10-24T00:30:00Z",
            &["2026-10-25 02:30+02:00 about 2026-10-24", "2026-10-26 02:30+01:00 about 2026-10-25"],
        );
        // Samoa had no 30th of December 2011.
        check(
            Frequency::Day,
            "06:00",
            "Pacific/Apia",
            "2011-12-29T00:00:00Z",
            &[
                "2011-12-29 06:00-10:00 about 2011-12-28",
                "2011-12-31 06:00+14:00 about 2011-12-29",
                "2012-01-01 06:00+14:00 about 2011-12-31",
            ],
        );
    }

    #[test]
    fn weeks_and_months_cover_the_whole_one_before() {
        check(
            Frequency::Week(Weekday::Wednesday),
            "06:00",
            "America/New_York",
            "2026-12-23T11:00:00Z",
            &["2026-12-30 06:00-05:00 about 2026-W52", "2027-01-06 06:00-05:00 about 2026-W53"],
        );
        check(
            Frequency::Month(31),
            "00:05",
            "Asia/Kolkata",
            "2026-12-31T00:00:00Z",
            &[
                "2027-01-31 00:05+05:30 about 2026-12",
                "2027-02-28 00:05+05:30 about 2027-01",
                "2027-03-31 00:05+05:30 about 2027-02",
            ],
        );
    }
}
