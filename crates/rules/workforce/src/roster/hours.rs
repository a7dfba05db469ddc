//! An agent's hours against the contract: leave, overtime, and the balance over a period (docs/adr/0113-overtime.md).

use std::ops::Range;

use jiff::ToSpan as _;
use jiff::civil::Date;
use trunkline_model::facts::workforce::{PatternDay, PatternDayKind, RequestStatus, Shift};
use trunkline_model::facts::{Agent, BalancePeriod, WorkRules};
use trunkline_model::vocabulary::{AgentId, Millis, StaffGroupId, Timestamp};

use super::records::{Absence, Leave, LeaveApproval};
use super::week::instant;
use super::{Planner, Week, patterns};

/// An agent's hours in a week.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WeekHours {
    pub work: Millis,
    /// Zero for none.
    pub contract: Millis,
    /// The work that leave stands for.
    pub leave: Millis,
    pub overtime: Millis,
    /// At the end of the week; `None` when none is kept.
    pub balance: Option<Millis>,
}

/// What an agent owes in a week, and what the period's other weeks leave to it.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct WeekTarget {
    /// Zero for none.
    pub contract: Millis,
    /// Of whole days.
    leave: Millis,
    /// The balance at the start of the week; `None` when none is kept.
    pub carried: Option<Millis>,
    /// The most by which later weeks raise the balance.
    pub later_rise: Millis,
}

impl WeekTarget {
    /// The work that the contract asks for.
    pub fn work(&self) -> Millis {
        self.contract - self.leave
    }

    pub fn overtime(&self, work: Millis) -> Millis {
        if self.contract == Millis::ZERO { Millis::ZERO } else { (work - self.work()).max(Millis::ZERO) }
    }

    /// The overtime that keeps the balance within its limit, in this week and in later ones. Work up to the target is always
    /// allowed: else a lowered limit would take an agent's contract hours away.
    pub fn balance_room(&self, rules: &WorkRules) -> Option<Millis> {
        Some((rules.balance_ms_max? - self.carried? - self.later_rise).max(Millis::ZERO))
    }

    /// The most work that the rules allow.
    pub fn work_max(&self, rules: &WorkRules) -> Option<Millis> {
        let overtime = [rules.overtime_ms_max, self.balance_room(rules)].into_iter().flatten().min();
        let by_contract = overtime.filter(|_| self.contract > Millis::ZERO).map(|it| self.work() + it);
        by_contract.into_iter().chain(Some(rules.week_ms_max).filter(|it| *it > Millis::ZERO)).min()
    }

    /// What a week adds to the balance. Hours are missing only in a week that was `rostered`.
    fn change(&self, work: Millis, rostered: bool) -> Millis {
        if rostered && self.contract > Millis::ZERO { work - self.work() } else { self.overtime(work) }
    }
}

impl Planner<'_> {
    pub fn hours(&self, week: &Week, agent_id: &AgentId, draft: bool) -> WeekHours {
        let drafted = draft && self.roster(week).draft.is_some();
        let (target, work) = (self.target(week, agent_id), self.work(week, agent_id, drafted));
        let balance = |carried: Millis| {
            let member = self.group_at(agent_id, week.midnight(0)) == Some(&week.staff_group_id);
            carried + target.change(work, (drafted && member) || self.was_rostered(agent_id, week.monday))
        };
        let shifts = self.shifts_around(week, agent_id, drafted);
        let at_work: Millis = shifts.into_iter().filter(|it| week.contains(it.from)).map(Shift::work).sum();
        WeekHours {
            work: at_work,
            contract: target.contract,
            leave: target.leave + (work - at_work),
            overtime: target.overtime(work),
            balance: target.carried.map(balance),
        }
    }

    /// The overtime that so much more work would add to an agent's week.
    pub(super) fn added_overtime(
        &self,
        week: &Week,
        agent_id: &AgentId,
        draft: bool,
        added: Millis,
    ) -> Millis {
        let (target, work) = (self.target(week, agent_id), self.work(week, agent_id, draft));
        (target.overtime(work + added) - target.overtime(work)).max(Millis::ZERO)
    }

    /// The work in an agent's shifts of the week, in any staff group. Leave within a shift counts as work.
    pub(super) fn work(&self, week: &Week, agent_id: &AgentId, draft: bool) -> Millis {
        work_in(self.shifts_around(week, agent_id, draft), &(week.midnight(0)..week.midnight(7)))
    }

    pub(super) fn target(&self, week: &Week, agent_id: &AgentId) -> WeekTarget {
        *self.targets.get(&format!("{agent_id}/{}", week.monday), || self.read_target(week, agent_id))
    }

    fn read_target(&self, week: &Week, agent_id: &AgentId) -> WeekTarget {
        if self.contract(agent_id, week.monday) == Millis::ZERO {
            return WeekTarget::default();
        }
        let period = self.work_rules(week, agent_id).balance_period;
        let mondays = period.map_or(vec![week.monday], |it| mondays_of_period(it, week.monday));
        let whole = self.days(mondays[0], 0..7 * mondays.len() as i32);
        let shifts: Vec<&Shift> =
            self.rosters.shifts_of(agent_id, whole.start, whole.end).map(|it| &it.shift).collect();
        let leave = self.rosters.leave_after(agent_id, whole.start);
        let target = |monday: Date| {
            let contract = self.contract(agent_id, monday);
            let leave = self.leave_hours(agent_id, monday, leave, None).into_iter().sum();
            WeekTarget { contract, leave, ..WeekTarget::default() }
        };
        let change = |monday: &Date| {
            let work = work_in(shifts.iter().copied(), &self.days(*monday, 0..7));
            target(*monday).change(work, self.was_rostered(agent_id, *monday))
        };
        let later = mondays.iter().filter(|it| **it > week.monday).map(change);
        WeekTarget {
            carried: period.map(|_| mondays.iter().filter(|it| **it < week.monday).map(change).sum()),
            later_rise: later.rfold(Millis::ZERO, |rise, change| (change + rise).max(Millis::ZERO)),
            ..target(week.monday)
        }
    }

    fn contract(&self, agent_id: &AgentId, monday: Date) -> Millis {
        self.definition(agent_id, monday).map_or(Millis::ZERO, |(it, _)| it.week_ms)
    }

    /// A week goes by the end of its Thursday, so a change that is entered at a weekend leaves the week that was just worked. One
    /// from before the agent was defined has today's definition.
    fn definition(&self, agent_id: &AgentId, monday: Date) -> Option<(&Agent, Timestamp)> {
        let (early, late) = (self.days(monday, 0..4), self.days(monday, 4..7));
        let instants = [early.end - Millis(1), late.end - Millis(1), early.start, self.now];
        instants.into_iter().find_map(|at| Some((self.directory.agent(agent_id, at)?, at)))
    }

    /// A day of leave stands for the work that it took away, so a sick day leaves the balance as it was. Leave that the planner
    /// knew of took none away, and stands for the day's usual work. An `open` request is added to the leave with an allowance.
    pub(super) fn leave_hours(
        &self,
        agent_id: &AgentId,
        monday: Date,
        leave: &[Leave],
        open: Option<&Absence>,
    ) -> [Millis; 7] {
        let (week, contract) = (self.days(monday, 0..7), self.contract(agent_id, monday));
        let in_week = |it: &Absence| !it.part_day && week.start < it.to && it.from < week.end;
        let leave = Vec::from_iter(leave.iter().filter(|it| it.approval.is_some() && in_week(&it.absence)));
        if leave.is_empty() && open.is_none() || contract == Millis::ZERO {
            return Default::default();
        }
        let (published_at, usual) = (self.published_at(agent_id, monday), self.usual_days(agent_id, monday));
        let shifts =
            Vec::from_iter(self.rosters.shifts_of(agent_id, week.start, week.end).map(|it| &it.shift));
        let days: [Range<Timestamp>; 7] =
            std::array::from_fn(|nth| self.days(monday, nth as i32..nth as i32 + 1));
        let covers = |it: &Absence, nth: usize| (it.from..it.to).contains(&days[nth].start);
        let approved =
            || leave.iter().map(|it| &it.absence).filter(|it| it.status == RequestStatus::Approved);
        let worked = |nth: usize| work_in(shifts.iter().copied(), &days[nth]);
        let of_day = |nth: usize| {
            approved().find(|it| covers(it, nth))?;
            // Cancelled leave counts too: a sick note is corrected by cancelling it and recording it again.
            let approvals =
                leave.iter().filter(|it| covers(&it.absence, nth)).filter_map(|it| it.approval.as_ref());
            let planned = |it: &LeaveApproval| {
                work_in(&it.shifts, &days[nth]).max(if it.known(published_at) {
                    usual[nth]
                } else {
                    Millis::ZERO
                })
            };
            Some((approvals.map(planned).max()? - worked(nth)).max(Millis::ZERO))
        };
        let mut hours: [Millis; 7] = std::array::from_fn(|nth| of_day(nth).unwrap_or_default());
        // A planner who leaves requested days free has planned around them too. Else they would cost no allowance.
        let mut missing = contract - hours.into_iter().sum() - work_in(shifts.iter().copied(), &week);
        for (nth, hours) in hours.iter_mut().enumerate() {
            let free = *hours + worked(nth) == Millis::ZERO && 2 * missing.0 >= usual[nth].0;
            if free && approved().chain(open).any(|it| covers(it, nth) && self.has_allowance(it)) {
                *hours = usual[nth].min(missing);
                missing = missing - *hours;
            }
        }
        hours
    }

    /// When the agent's week was first published.
    pub(super) fn published_at(&self, agent_id: &AgentId, monday: Date) -> Option<Timestamp> {
        let group = self.definition(agent_id, monday).and_then(|(_, at)| self.group_at(agent_id, at));
        self.rosters.first_published_at(group?, monday)
    }

    /// The usual work on each day of a week. An agent without a contract has that of 40 hours.
    pub(super) fn usual_days(&self, agent_id: &AgentId, monday: Date) -> [Millis; 7] {
        *self.usual_days.get(&format!("{agent_id}/{monday}"), || {
            let (agent, at) = self.definition(agent_id, monday).unzip();
            let contract = agent.map(|it| it.week_ms).filter(|it| *it > Millis::ZERO);
            let days = self.pattern_days(agent_id, monday, self.published_at(agent_id, monday));
            let rules = self.rules_at(agent, at.unwrap_or(self.now));
            usual_work(&days, contract.unwrap_or(Millis::from_secs(40 * 3_600)), &rules)
        })
    }

    /// Whether a planner has published the week for the staff group that the agent was in at its start.
    fn was_rostered(&self, agent_id: &AgentId, monday: Date) -> bool {
        let group = self.group_at(agent_id, instant(&self.zone, monday, 0));
        group.is_some_and(|it| self.rosters.first_published_at(it, monday).is_some())
    }

    pub(super) fn group_at(&self, agent_id: &AgentId, at: Timestamp) -> Option<&StaffGroupId> {
        let group = self.directory.staff_group_of(self.directory.agent(agent_id, at)?, at);
        group.map(|it| &it.staff_group_id)
    }

    /// The span of some days, counted from a date.
    pub fn days(&self, date: Date, days: Range<i32>) -> Range<Timestamp> {
        let midnight = |day: i32| instant(&self.zone, date.saturating_add(day.days()), 0);
        midnight(days.start)..midnight(days.end)
    }
}

/// The work of a day's fixed shift. The first other working days, up to five in all, share the rest of the contract.
fn usual_work(days: &[PatternDay; 7], contract: Millis, rules: &WorkRules) -> [Millis; 7] {
    let fixed = days.map(|it| patterns::fixed_work(it, rules));
    let open = (0..7).filter(|day| days[*day].kind != PatternDayKind::Off && fixed[*day].is_none());
    let open: Vec<usize> = open.take(5_usize.saturating_sub(fixed.iter().flatten().count())).collect();
    let rest = (contract - fixed.into_iter().flatten().sum()).max(Millis::ZERO);
    let share = |day| if open.contains(&day) { Millis(rest.0 / open.len() as i64) } else { Millis::ZERO };
    std::array::from_fn(|day| fixed[day].unwrap_or_else(|| share(day)))
}

fn work_in<'a>(shifts: impl IntoIterator<Item = &'a Shift>, span: &Range<Timestamp>) -> Millis {
    shifts.into_iter().filter(|it| span.contains(&it.from)).map(Shift::work_and_leave).sum()
}

/// The Mondays of a week's period. A week belongs to the period of its Thursday, as to its year in ISO 8601.
fn mondays_of_period(period: BalancePeriod, monday: Date) -> Vec<Date> {
    let number = |monday: &Date| {
        let thursday = monday.saturating_add(3.days());
        (thursday.year(), (thursday.month() - 1) / period.month_count())
    };
    let reach = i32::from(period.month_count()) * 5;
    let near = (-reach..=reach).map(|nth| monday.saturating_add(nth.weeks()));
    near.filter(|it| number(it) == number(&monday)).collect()
}
