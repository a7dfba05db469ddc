//! Chooses the shift from which approved leave takes a part of the day.
//!
//! The search would avoid such a shift, and the agent would lose the rest of that day. So it is placed first, as a fixed shift is.

use std::cmp::Reverse;

use trunkline_model::facts::workforce::{PlannedKind, Shift};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::person::PersonInput;
use crate::roster::leave::with_leave;
use crate::roster::week::overlap;

impl PersonInput<'_> {
    /// `None` when one of the `given` shifts has the leave, or no shift fits the rules and the contract.
    pub(super) fn shift_for_leave(&self, span: (Timestamp, Timestamp), given: &[&Shift]) -> Option<Shift> {
        let Self { planner, week, agent_id, limits, .. } = *self;
        let overlaps = |it: &Shift| it.from < span.1 && span.0 < it.to;
        if given.iter().any(|it| overlaps(it)) {
            return None;
        }
        let candidates = if planner.rosters.first_published_at(&week.staff_group_id, week.monday).is_some() {
            let published = planner.roster(week).shifts_of(agent_id, false).filter(|it| overlaps(it));
            published.map(|it| Shift { pinned: false, ..it.clone() }).collect()
        } else {
            let worked: Millis =
                given.iter().filter(|it| week.contains(it.from)).map(|it| it.work_and_leave()).sum();
            let mut shifts = self.shifts_over(span);
            shifts.retain(|it| limits.target.overtime(worked + it.work_and_leave()) == Millis::ZERO);
            shifts
        };
        candidates.into_iter().find(|it| {
            let day = week.day_of(it.from);
            planner.now < it.from
                && given.iter().all(|other| week.day_of(other.from) != day)
                && self.new_violation(given, std::slice::from_ref(it)).is_none()
        })
    }

    /// The templates' shifts that have most of a span. Those within the opening hours come first, then those that begin or end
    /// in the span, and then those that suit the agent and the need best.
    fn shifts_over(&self, (from, to): (Timestamp, Timestamp)) -> Vec<Shift> {
        let Self { week, agent_id, limits, .. } = *self;
        let taken = |it: &Shift| -> i64 {
            let parts = it.spans_outside(|kind| kind == PlannedKind::Gap);
            parts.map(|part| overlap(part, (from, to)).0).sum()
        };
        let mut found = Vec::new();
        for (option, usable) in self.options.iter().zip(self.usable) {
            for (day, shift) in option.shifts.iter().enumerate() {
                if usable[day]
                    && taken(shift) > 0
                    && limits.pattern.fixed(day).is_none()
                    && limits.pattern.admits(day, shift)
                {
                    let own = Shift { agent_id: agent_id.clone(), ..with_leave(shift, &limits.part_leave) };
                    found.push((own, self.wishes.cost(day, option)));
                }
            }
        }
        let most = found.iter().map(|it| taken(&it.0)).max().unwrap_or(0);
        found.retain(|it| 4 * taken(&it.0) >= 3 * most);
        found.sort_by_cached_key(|(shift, cost)| {
            let quarters = shift.on_queue().flat_map(|(from, to)| week.quarters(from, to, self.needed.len()));
            let needs: Vec<u32> = quarters.map(|it| self.needed[it]).collect();
            let closed = needs.iter().filter(|it| **it == 0).count();
            let interrupted = shift.from < from && to < shift.to;
            (closed, interrupted, *cost, Reverse(needs.iter().sum::<u32>()))
        });
        found.into_iter().map(|it| it.0).collect()
    }
}
