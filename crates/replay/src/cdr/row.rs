//! The values of one row, and the segment that they describe.

use std::cell::Cell;

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::Options;
use super::call::{Handling, Outcome, Segment};
use super::columns::{Column, Header};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::duration::{Unit, duration};
use trunkline_tables::notation::Notation;
use trunkline_tables::rows::Field;
use trunkline_tables::values::RowError;

/// From 1980 to 2100. Outside of it a number in a time column is something else, such as a duration.
const PLAUSIBLE: std::ops::Range<Timestamp> = Timestamp(315_532_800_000)..Timestamp(4_102_444_800_000);

pub(super) struct Row<'a> {
    pub header: &'a Header,
    pub fields: &'a [Field<'a>],
    pub options: &'a Options,
    pub notation: Notation,
    /// Set when a time without an offset is read.
    pub has_local_time: &'a Cell<bool>,
}

/// The times and durations of a row. A format corrects them before it asks for the segment.
#[derive(Debug, Default)]
pub(super) struct Timing {
    pub start: Option<Timestamp>,
    pub answer: Option<Timestamp>,
    pub end: Option<Timestamp>,
    pub wait: Option<Millis>,
    pub ring: Option<Millis>,
    pub talk: Option<Millis>,
    pub billsec: Option<Millis>,
    pub duration: Option<Millis>,
    pub hold: Option<Millis>,
    pub wrap_up: Option<Millis>,
}

impl Row<'_> {
    /// The position and the text of a column's value; `None` when it is empty.
    fn cell(&self, column: Column) -> Option<(usize, &str)> {
        let cells =
            self.header.places(column).iter().filter_map(|it| Some((*it, self.fields.get(*it)?.as_ref())));
        cells.into_iter().find(|(_, text)| !["", "-", "–", "_undef_"].contains(text))
    }

    pub(super) fn text(&self, column: Column) -> &str {
        self.cell(column).map_or("", |(_, text)| text)
    }

    /// A column's instant. `after` is an earlier instant of the same call: it supplies a missing date, and settles a time in
    /// the repeated hour.
    pub(super) fn time(
        &self,
        column: Column,
        after: Option<Timestamp>,
    ) -> Result<Option<Timestamp>, RowError> {
        // Switches and databases write zeros for an event that did not happen.
        let cell = self.cell(column).filter(|(_, text)| *text != "0" && !text.starts_with("0000-00-00"));
        let Some((place, text)) = cell else { return Ok(None) };
        let what = &self.header.names[place];
        let instant = |local: DateTime, abbreviation: Option<&str>| {
            if self.header.unit(place) == Some(Unit::Utc) {
                return Options::in_zone(TimeZone::UTC).instant(local, None, None);
            }
            self.has_local_time.set(true);
            self.options.instant(local, abbreviation, after)
        };
        let at = match moment(what, text, self.notation)? {
            Moment::Instant(at) => at,
            Moment::Local(local, abbreviation) => instant(local, abbreviation.as_deref())?,
            Moment::Date(_) => return Err(RowError::Unread(format!("{what}: `{text}` has no time of day"))),
            Moment::Time(time) => {
                let date = self.date(after)?;
                let date = date.ok_or_else(|| RowError::Unread(format!("{what}: `{text}` has no date")))?;
                let at = instant(date.to_datetime(time), None)?;
                match after.is_some_and(|after| at + Millis::from_secs(43_200) < after) {
                    true => instant(date.tomorrow().unwrap_or(date).to_datetime(time), None)?,
                    false => at,
                }
            }
        };
        if !PLAUSIBLE.contains(&at) {
            return Err(RowError::Unread(format!("{what}: expected a date and time, found `{text}`")));
        }
        Ok(Some(at))
    }

    /// The date of a time of day: that of the date column, or else that of `after`.
    fn date(&self, after: Option<Timestamp>) -> Result<Option<Date>, RowError> {
        let of = |at: Timestamp| {
            jiff::Timestamp::from_millisecond(at.0).ok().map(|at| self.options.zone.to_datetime(at).date())
        };
        let Some((place, text)) = self.cell(Column::Date) else { return Ok(after.and_then(of)) };
        Ok(match moment(&self.header.names[place], text, self.notation)? {
            Moment::Date(date) => Some(date),
            Moment::Local(local, _) => Some(local.date()),
            Moment::Instant(at) => of(at),
            Moment::Time(_) => None,
        })
    }

    pub(super) fn duration(&self, column: Column) -> Result<Option<Millis>, RowError> {
        let Some((place, text)) = self.cell(column) else { return Ok(None) };
        let (what, unit) = (&self.header.names[place], self.header.unit(place));
        duration(what, text, unit, self.options.duration_format, self.notation).map(Some)
    }

    /// Reads all times and durations. `created_at` is when the call began, if its id tells that.
    pub(super) fn timing(&self, created_at: Option<Timestamp>) -> Result<Timing, RowError> {
        let mut start = self.time(Column::Start, created_at)?;
        let dated = self.text(Column::Date).contains(':') || !self.header.has(Column::AnsweredAt);
        if !self.header.has(Column::Start) && !self.header.has(Column::QueuedAt) && dated {
            start = self.time(Column::Date, created_at)?;
        }
        let start = self.time(Column::QueuedAt, start)?.or(start);
        let answer = self.time(Column::AnsweredAt, start)?;
        Ok(Timing {
            start,
            answer,
            end: self.time(Column::End, answer.or(start))?,
            wait: self.duration(Column::Wait)?,
            ring: self.duration(Column::Ring)?,
            talk: self.duration(Column::Talk)?,
            billsec: self.duration(Column::Billsec)?,
            duration: self.duration(Column::Duration)?,
            hold: self.duration(Column::Hold)?,
            wrap_up: self.duration(Column::WrapUp)?,
        })
    }
}

impl Timing {
    /// The talk time if the call was answered, from the most exact columns that the row has.
    pub(super) fn talk_time(&self) -> Option<Millis> {
        let hold = self.hold.unwrap_or_default();
        let connected =
            self.answer.zip(self.end).map(|(answer, end)| (end.since(answer) - hold).max(Millis::ZERO));
        self.talk.or(self.billsec).or(connected).or(self.duration)
    }

    pub(super) fn answered(&self, queue: &str, handling: Handling) -> Result<Segment, RowError> {
        self.check_order()?;
        let talk = self.talk_time().ok_or("the call was answered, but its talk time is empty".to_owned())?;
        let [ring, hold, wrap_up] = [self.ring, self.hold, self.wrap_up].map(Option::unwrap_or_default);
        let until_answer = self.start.zip(self.answer).map(|(start, answer)| answer.since(start));
        let unbilled = self.duration.zip(self.billsec).map(|(all, billed)| (all - billed).max(Millis::ZERO));
        let wait = self.wait.or(until_answer).or(unbilled);
        let from_start = self.start.map(|start| start + wait.unwrap_or_default());
        let answer =
            self.answer.or(from_start).or(self.end.map(|end| end - talk - hold)).ok_or_else(no_time)?;
        let wait = wait.unwrap_or_default().max(ring);
        let outcome = Outcome::Answered(Handling { ring, talk, hold, wrap_up, ..handling });
        Ok(Segment { queue: queue.to_owned(), queued_at: answer - wait, wait, outcome })
    }

    /// The segment of a row that no agent answered. Its whole length is the wait.
    pub(super) fn unanswered(&self, queue: &str, outcome: Outcome) -> Result<Segment, RowError> {
        self.check_order()?;
        let until_end = self.start.zip(self.end).map(|(start, end)| end.since(start));
        let lengths = [self.wait, self.duration, until_end, self.billsec, self.ring, self.talk];
        let wait = lengths.into_iter().flatten().find(|it| *it > Millis::ZERO).unwrap_or_default();
        let queued_at = self.start.or(self.answer).or(self.end.map(|end| end - wait)).ok_or_else(no_time)?;
        Ok(Segment { queue: queue.to_owned(), queued_at, wait, outcome })
    }

    fn check_order(&self) -> Result<(), RowError> {
        match [self.start, self.answer, self.end].into_iter().flatten().is_sorted() {
            true => Ok(()),
            false => Err(RowError::Unread("its start, answer and end are not in this order".to_owned())),
        }
    }
}

fn no_time() -> RowError {
    RowError::Unread("the time of the call is empty".to_owned())
}
