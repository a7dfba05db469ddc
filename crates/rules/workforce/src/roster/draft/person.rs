//! States one agent's week as a person of the solver's problem.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::workforce::{PatternDayKind, Shift};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_solver::{Choice, Hours, OFF, Person, RUN_LENGTH_MAX, Starts};

use super::wishes::{SPREAD_COST, WEEKEND_COST, Wishes, start_minute};
use super::{KEPT, Overtime, PlannedAgent, ShiftOption, TEMPLATE_OFFSET, minutes};
use crate::roster::check::{AgentLimits, length_problems};
use crate::roster::week::MARGIN_DAY_COUNT;
use crate::roster::{Planner, Violation, Week, patterns};

/// The cost of a minute of the contract that is paid and not worked, in proportion to those of `demand.rs`.
const IDLE_MINUTE_COST: i32 = 26;
/// Of the first minute of overtime: half as much as a missing agent.
const OVERTIME_MINUTE_COST: i32 = 33;
/// Of a minute above an equal share, for an agent without a contract.
const ABOVE_SHARE_MINUTE_COST: i32 = 10;
/// Of a day that differs from the published roster.
const CHANGE_COST: i32 = 3_000;

pub(super) struct PersonInput<'a> {
    pub planner: &'a Planner<'a>,
    pub week: &'a Week,
    pub agent_id: &'a AgentId,
    pub limits: &'a AgentLimits,
    pub wishes: Wishes,
    pub options: &'a [ShiftOption],
    /// Whether the agent's work rules allow each option, by day.
    pub usable: &'a [[bool; 7]],
    /// The hours of each agent without a contract, if they share equally what the contracts leave of the need.
    pub equal_share: Millis,
    /// The agents of all skills that each quarter-hour needs.
    pub needed: &'a [u32],
    /// The agents and days of [`Planner::swapped_days`].
    pub swapped: &'a BTreeSet<(AgentId, i32)>,
}

impl PersonInput<'_> {
    pub fn person(
        &self,
        rest_table: usize,
        profiles: Vec<usize>,
        overtime: Overtime,
    ) -> (Person, PlannedAgent) {
        let Self { planner, week, agent_id, limits, .. } = *self;
        let mut given = planner.shifts_around(week, agent_id, true);
        given.retain(|it| planner.is_kept(it) || !planner.roster(week).shifts(true).contains(*it));
        let mut fixed = self.fixed_shifts(&given);
        for span in &limits.part_leave {
            let before: Vec<&Shift> = given.iter().copied().chain(&fixed).collect();
            let shift = self.shift_for_leave(*span, &before);
            fixed.extend(shift);
        }
        given.extend(&fixed);
        let coming = self.coming_fixed_shifts(&given);
        given.extend(&coming);
        let given_days: Vec<i32> = given.iter().map(|it| week.day_of(it.from)).collect();
        let (mut costs, mut start, mut reusable) = (Vec::new(), Vec::new(), BTreeMap::new());
        for day in 0..7 {
            if given_days.contains(&(day as i32)) {
                costs.extend([None, Some(0)].into_iter().chain(self.options.iter().map(|_| None)));
                start.push(KEPT);
            } else {
                let published = self.add_costs(day, &given, &mut costs);
                start.push(published.as_ref().map_or(OFF, |it| it.0));
                reusable.extend(
                    published
                        .filter(|it| length_problems(&limits.rules, &it.1).is_empty())
                        .map(|it| (day, it)),
                );
            }
        }
        let own = || given.iter().filter(|it| week.contains(it.from));
        let worked = own().map(|it| (it.work_and_leave().0 + 59_999) as i32 / 60_000).sum();
        let weekend_open =
            limits.weekend_allowed(week, &given) || given_days.iter().any(|it| (5..7).contains(it));
        let margin = RUN_LENGTH_MAX as i32;
        let mut hours = self.open_hours(worked, overtime);
        hours.idle_cost += self.unavoidable_minute_cost(&costs, *hours.target.start());
        let person = Person {
            choice_count_max: vec![7; TEMPLATE_OFFSET + self.options.len()],
            costs,
            profiles,
            rest_table,
            hours,
            starts: Starts::new(self.wishes.weighted(SPREAD_COST), own().map(|it| start_minute(week, it))),
            weekend_cost: self.wishes.weighted(WEEKEND_COST),
            single_day_off_cost: self.wishes.single_day_off_cost(),
            work_run_max: limits.rules.work_day_count_max,
            work_run_min: 0,
            off_run_min: limits.rules.off_day_count_min,
            weekend_count_max: u32::from(weekend_open),
            before: (-margin..0).map(|day| given_days.contains(&day)).collect(),
            after: (7..7 + margin).map(|day| given_days.contains(&day)).collect(),
            leave_days: (-7..14).filter(|day| limits.on_leave(week.midnight(*day))).collect(),
            start,
        };
        (person, PlannedAgent { agent_id: agent_id.clone(), rules: limits.rules.clone(), fixed, reusable })
    }

    /// Adds the cost of each choice of an open day. Returns the choice that keeps the day's published shift, and that shift.
    fn add_costs(
        &self,
        day: usize,
        given: &[&Shift],
        costs: &mut Vec<Option<i32>>,
    ) -> Option<(Choice, Shift)> {
        let Self { planner, week, limits, .. } = *self;
        let (published, rest) = (self.published(day), limits.rules.rest_ms_min);
        let same = |it: &Shift| published.is_some_and(|old| old.same_times(it) && old.work() == it.work());
        let change_cost =
            |changed: bool| i32::from(changed && planner.roster(week).published_at.is_some()) * CHANGE_COST;
        let (off_cost, other_cost) = (change_cost(published.is_some()), change_cost(true));
        let near: Vec<&&Shift> =
            given.iter().filter(|it| (week.day_of(it.from) - day as i32).abs() <= 2).collect();

        let mut kept = None;
        costs.extend([Some(off_cost), None]);
        for (nth, (option, usable)) in self.options.iter().zip(self.usable).enumerate() {
            let shift = &option.shifts[day];
            let allowed = usable[day]
                && shift.from > planner.now
                && limits.pattern.fixed(day).is_none()
                && limits.unavailable(day as i32, shift).is_none()
                && near.iter().all(|it| it.to + rest <= shift.from || shift.to + rest <= it.from);
            costs.push(
                allowed.then(|| self.wishes.cost(day, option) + if same(shift) { 0 } else { other_cost }),
            );
            if allowed && same(shift) {
                kept = published
                    .map(|it| ((TEMPLATE_OFFSET + nth) as Choice, Shift { pinned: false, ..it.clone() }));
            }
        }
        kept
    }

    /// The pattern's fixed shifts, less those that break a rule beside the `given` shifts. Of several that break one together,
    /// the last is left out.
    fn fixed_shifts(&self, given: &[&Shift]) -> Vec<Shift> {
        let Self { planner, week, agent_id, limits, .. } = *self;
        let shift = |day: usize| {
            let (from, to) = limits.pattern.fixed(day)?;
            let taken = self.swapped.contains(&(agent_id.clone(), day as i32))
                || given.iter().any(|it| week.day_of(it.from) == day as i32);
            let until = |to: Timestamp| {
                let published = self.published(day).filter(|it| {
                    (it.from, it.to) == (from, to) && length_problems(&limits.rules, it).is_empty()
                });
                let activities = published.map(|it| it.activities.clone()).unwrap_or_default();
                let shift = planner
                    .completed(
                        week,
                        Shift { agent_id: agent_id.clone(), from, to, activities, pinned: false },
                    )
                    .ok()?;
                limits.own_problems(day as i32, &shift).is_empty().then_some(shift)
            };
            // As with a template, a shift that a clock change makes too long keeps its length.
            (planner.now < from && !taken)
                .then(|| until(to).or_else(|| until(from + patterns::length(limits.pattern.days[day]))))?
        };
        let mut fixed: Vec<Shift> = (0..7).filter_map(shift).collect();
        while !fixed.is_empty()
            && let Some(broken) = self.new_violation(given, &fixed)
        {
            fixed.remove(fixed.iter().rposition(|it| it.from <= broken.from).unwrap_or(0));
        }
        fixed
    }

    /// The fixed shifts of the later weeks that are not published yet. Else a shift that the solver chooses could take one away.
    fn coming_fixed_shifts(&self, given: &[&Shift]) -> Vec<Shift> {
        let Self { planner, week, agent_id, limits, .. } = *self;
        let mut coming = Vec::new();
        for monday in (7..=MARGIN_DAY_COUNT).step_by(7) {
            if planner.rosters.first_published_at(&week.staff_group_id, week.date(monday)).is_some() {
                continue;
            }
            let days = (monday..).zip(planner.pattern_days(agent_id, week.date(monday), None));
            for (day, times) in days.filter(|it| it.1.kind == PatternDayKind::Fixed) {
                let (from, to) = patterns::span(week, day, times);
                coming.push(Shift {
                    agent_id: agent_id.clone(),
                    from,
                    to,
                    activities: Vec::new(),
                    pinned: false,
                });
                let taken = limits.on_leave(from) || given.iter().any(|it| week.day_of(it.from) == day);
                if taken || self.new_violation(given, &coming).is_some() {
                    coming.pop();
                }
            }
        }
        coming
    }

    pub(super) fn new_violation(&self, given: &[&Shift], added: &[Shift]) -> Option<Violation> {
        let violations = |added: &[Shift]| {
            let mut all: Vec<&Shift> = given.iter().copied().chain(added).collect();
            all.sort_by_key(|it| it.from);
            self.limits.violations(self.week, &all)
        };
        let before = violations(&[]);
        violations(added).into_iter().find(|it| !before.contains(it))
    }

    /// What wishes add to a minute of the last shift that the `target` minutes need. An unplanned minute costs that much more, so that
    /// no wish takes contract hours away.
    fn unavoidable_minute_cost(&self, costs: &[Option<i32>], target: i32) -> i32 {
        let cheapest = |(day, costs): (usize, &[Option<i32>])| {
            let allowed = self.options.iter().zip(&costs[TEMPLATE_OFFSET..]).filter(|it| it.1.is_some());
            let weekend = i32::from(day >= 5) * self.wishes.weighted(WEEKEND_COST);
            let each = allowed
                .map(|(it, _)| (self.wishes.cost(day, it) + weekend, minutes(it.shifts[day].work()).max(1)));
            each.map(|(cost, length)| (cost / length, Reverse(length))).min()
        };
        let mut days = Vec::from_iter(
            costs.chunks(TEMPLATE_OFFSET + self.options.len()).enumerate().filter_map(cheapest),
        );
        days.sort();
        let mut left = target;
        let needed = days.into_iter().take_while(|(_, Reverse(length))| {
            left -= length;
            left + length > 0
        });
        needed.last().map_or(0, |it| it.0)
    }

    fn published(&self, day: usize) -> Option<&Shift> {
        let mut shifts = self.planner.roster(self.week).shifts_of(self.agent_id, false);
        shifts.find(|it| self.week.day_of(it.from) == day as i32)
    }

    /// The hours that are left to plan after the `worked` minutes of the shifts that are given.
    fn open_hours(&self, worked: i32, overtime: Overtime) -> Hours {
        let (limits, published) = (self.limits, self.planner.work(self.week, self.agent_id, false));
        let (target, open) = (&limits.target, |span: Millis| (minutes(span) - worked).max(0));
        let limit = target.work_max(&limits.rules).map_or(7 * 1_440, open);
        if target.contract == Millis::ZERO {
            return Hours {
                target: 0..=open(self.equal_share),
                overtime_cost: ABOVE_SHARE_MINUTE_COST,
                ..Hours::within(0..=limit)
            };
        }
        // Hours that bring the balance back to zero cost nothing, so the need decides when they are taken off or made up.
        let balanced = target.work() - target.carried.unwrap_or_default();
        let (least, most) = (target.work().min(balanced), target.work().max(balanced));
        // Published overtime is agreed. Taking another shift away for it would undo an accepted offer.
        let (least, most) =
            if published > target.work() { (published, most.max(published)) } else { (least, most) };
        Hours {
            allowed: 0..=if overtime == Overtime::Allowed { limit } else { limit.min(open(most)) },
            elapsed_max: limit,
            target: open(least)..=open(most),
            idle_cost: IDLE_MINUTE_COST,
            overtime_cost: OVERTIME_MINUTE_COST,
        }
    }
}
