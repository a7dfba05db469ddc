//! The days that leave counts as, in hundredths. They follow the hours that it stands for (`hours.rs`), and are not stored.

use std::collections::BTreeMap;

use jiff::ToSpan as _;
use jiff::civil::Date;
use trunkline_model::facts::workforce::{PatternDayKind, PlannedKind, RequestStatus};
use trunkline_model::vocabulary::{AbsenceId, AgentId, Millis, Timestamp};

use crate::roster::week::{instant, local, overlap, weekday};
use crate::roster::{Absence, Leave, Planner};

pub(super) const WHOLE_DAY: i32 = 100;

/// Hundredths of a day, by year.
pub(super) type YearlyUse = BTreeMap<i16, i32>;

impl Planner<'_> {
    /// What leave counts as, or would if it were approved now.
    pub fn day_hundredths(&self, absence_id: &AbsenceId, absence: &Absence) -> i32 {
        self.days_by_year(absence_id, absence).values().sum()
    }

    pub(super) fn days_by_year(&self, absence_id: &AbsenceId, absence: &Absence) -> &YearlyUse {
        self.leave_cache.days.get(absence_id.as_str(), || {
            let mut used = YearlyUse::new();
            for date in self.dates_of(absence) {
                *used.entry(date.year()).or_default() += self.counted(absence_id, absence, date);
            }
            used
        })
    }

    /// A part of a day belongs to the day of its published shift or of its pattern's night, or else to the day on which it begins.
    pub(super) fn dates_of(&self, absence: &Absence) -> impl Iterator<Item = Date> + use<> {
        let instants = if absence.part_day {
            let night = || {
                let eve = local(&self.zone, absence.from).date().saturating_sub(1.day());
                self.pattern_times(&absence.agent_id, eve).filter(|it| absence.from < it.1).map(|it| it.0)
            };
            let published = self.rosters.shifts_in(absence).next().map(|it| it.shift.from);
            [published.or_else(night).unwrap_or(absence.from); 2]
        } else {
            [absence.from, absence.to - Millis(1)]
        };
        let [first, last] = instants.map(|at| local(&self.zone, at).date());
        first.series(1.day()).take_while(move |it| *it <= last)
    }

    /// An agent's leave of any status that ends after the Monday on which a date's year begins. One read serves the year.
    pub(super) fn leave_of_year(&self, agent_id: &AgentId, date: Date) -> &[Leave] {
        self.rosters.leave_after(agent_id, instant(&self.zone, weekday(date.first_of_year()).0, 0))
    }

    /// A time counts for one absence only: for whole days before a part of one, then for one without an allowance, so that
    /// sickness gives annual leave back, and then for the one that was approved first.
    fn counted(&self, absence_id: &AbsenceId, absence: &Absence, date: Date) -> i32 {
        let (agent_id, day) = (&absence.agent_id, self.days(date, 0..2));
        let all = self.leave_of_year(agent_id, date);
        let rank = |id: &AbsenceId, it: &Absence| {
            let approval = all.iter().find(|it| it.absence_id == *id).and_then(|it| it.approval.as_ref());
            (
                it.part_day,
                self.has_allowance(it),
                approval.map_or(Timestamp(i64::MAX), |it| it.approved_at),
                id.clone(),
            )
        };
        let mut before = all
            .iter()
            .filter(|it| {
                it.absence.status == RequestStatus::Approved
                    && it.absence.from < day.end
                    && day.start < it.absence.to
            })
            .filter(|it| rank(&it.absence_id, &it.absence) < rank(absence_id, absence))
            .map(|it| &it.absence)
            .filter(|it| if it.part_day { self.dates_of(it).eq([date]) } else { it.from <= day.start });
        if !absence.part_day {
            let counts = before.next().is_none()
                && (self.leave_type(absence).is_some_and(|it| it.calendar_days)
                    || self.is_working_day(agent_id, date, Some(absence)));
            return i32::from(counts) * WHOLE_DAY;
        }
        let (mut own, mut left) = (self.share_of_day(absence, date), WHOLE_DAY);
        for other in before {
            let both = Absence {
                from: absence.from.max(other.from),
                to: absence.to.min(other.to),
                ..absence.clone()
            };
            own -= if both.from < both.to { self.share_of_day(&both, date) } else { 0 };
            left -= if other.part_day { self.share_of_day(other, date) } else { WHOLE_DAY };
        }
        own.min(left).max(0)
    }

    /// Whether the agent would work on a date without leave. A `request` counts as approved.
    pub(super) fn is_working_day(&self, agent_id: &AgentId, date: Date, request: Option<&Absence>) -> bool {
        let (day, (monday, nth), all) =
            (self.days(date, 0..1), weekday(date), self.leave_of_year(agent_id, date));
        let covering = all
            .iter()
            .filter(|it| !it.absence.part_day && (it.absence.from..it.absence.to).contains(&day.start));
        let approvals = Vec::from_iter(covering.filter_map(|it| it.approval.as_ref()));
        let published = self.rosters.shifts_of(agent_id, day.start, day.end).map(|it| &it.shift);
        if published.chain(approvals.iter().flat_map(|it| &it.shifts)).any(|it| day.contains(&it.from)) {
            return true;
        }
        let published_at = self.published_at(agent_id, monday);
        if published_at.is_none() || approvals.iter().any(|it| it.known(published_at)) {
            return self.usual_days(agent_id, monday)[nth] > Millis::ZERO;
        }
        self.leave_hours(agent_id, monday, all, request)[nth] > Millis::ZERO
    }

    /// The share of the shift's work that a part of a day takes. Until the week is published, its time within the agent's pattern
    /// stands against a usual day.
    pub(super) fn share_of_day(&self, absence: &Absence, date: Date) -> i32 {
        let ((monday, nth), agent_id) = (weekday(date), &absence.agent_id);
        let share = |part: Millis, whole: Millis| {
            ((part.0 * 200 / whole.0.max(1) + 1) / 2).min(WHOLE_DAY.into()) as i32
        };
        let shifts = Vec::from_iter(self.rosters.shifts_in(absence).map(|it| &it.shift));
        if shifts.is_empty()
            && self.published_at(agent_id, monday).is_none()
            && !self.is_day_off(agent_id, date)
        {
            let days = self.usual_days(agent_id, monday);
            let usual = Some(days[nth]).filter(|it| *it > Millis::ZERO).or(days.into_iter().max());
            let span = (absence.from, absence.to);
            let times = self.pattern_times(agent_id, date).unwrap_or(span);
            return share(overlap(times, span), usual.unwrap_or_default());
        }
        let shares = shifts.iter().map(|it| {
            let work = it.spans_outside(|kind| matches!(kind, PlannedKind::Break | PlannedKind::Gap));
            let taken = work.map(|span| overlap(span, (absence.from, absence.to))).sum();
            share(taken, it.work_and_leave())
        });
        shares.sum()
    }

    /// The window or the fixed shift of the agent's pattern on a date.
    fn pattern_times(&self, agent_id: &AgentId, date: Date) -> Option<(Timestamp, Timestamp)> {
        let (monday, nth) = weekday(date);
        let day = self.pattern_days(agent_id, monday, None)[nth];
        let last = if day.end_minute <= day.start_minute { date.saturating_add(1.day()) } else { date };
        matches!(day.kind, PatternDayKind::Window | PatternDayKind::Fixed)
            .then(|| (instant(&self.zone, date, day.start_minute), instant(&self.zone, last, day.end_minute)))
    }

    /// Whether the agent's pattern has a date off.
    pub(super) fn is_day_off(&self, agent_id: &AgentId, date: Date) -> bool {
        let (monday, nth) = weekday(date);
        self.pattern_days(agent_id, monday, None)[nth].kind == PatternDayKind::Off
    }
}

/// `2.5`.
pub(super) fn days_text(hundredths: i32) -> String {
    (f64::from(hundredths) / f64::from(WHOLE_DAY)).to_string()
}
