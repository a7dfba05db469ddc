//! The checker of hard rules. It judges every roster, whether the solver or a planner made it.

use jiff::civil::Date;
use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::breaks;
use super::hours::WeekTarget;
use super::patterns::WeekPattern;
use super::week::{Week, hours};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    Overlap,
    Rest,
    DayHours,
    Spread,
    WeekHours,
    /// Of a shortfall only: a further shift is allowed, but is overtime.
    ContractHours,
    Overtime,
    Balance,
    WorkDays,
    DaysOff,
    Weekends,
    Breaks,
    Absence,
    Pattern,
    Certification,
    Membership,
    Templates,
    Skills,
    LeaveBalance,
    LeaveQuota,
}

/// A rule that a shift breaks. A rule about several shifts names the last of them in the week.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub agent_id: AgentId,
    pub from: Timestamp,
    pub date: Date,
    pub rule: Rule,
    /// The measured value and the limit.
    pub detail: String,
}

#[derive(Debug, Clone)]
pub(super) struct AgentLimits {
    pub rules: WorkRules,
    pub target: WeekTarget,
    pub pattern: WeekPattern,
    /// The approved days of leave in the week and the two beside it.
    pub leave: Vec<(Timestamp, Timestamp)>,
    /// The approved leave for parts of days.
    pub part_leave: Vec<(Timestamp, Timestamp)>,
    /// The times of the week's published shifts that have begun.
    pub begun: Vec<(Timestamp, Timestamp)>,
    /// Why the agent may not work in the staff group, by day.
    pub barred: [Option<Rule>; 7],
}

fn above(value: Millis, limit: Millis) -> bool {
    limit > Millis::ZERO && value > limit
}

impl AgentLimits {
    /// The rules that the week's shifts break. `shifts` has those of the margins too, in order.
    pub fn violations(&self, week: &Week, shifts: &[&Shift]) -> Vec<Violation> {
        let days: Vec<(i32, &Shift)> = shifts.iter().map(|it| (week.day_of(it.from), *it)).collect();
        let in_week = |it: &&(i32, &Shift)| (0..7).contains(&it.0);
        let mut found = Vec::new();
        let mut report = |involved: &[(i32, &Shift)], rule: Rule, detail: &dyn Fn() -> String| {
            found.extend(involved.iter().rfind(in_week).map(|(day, shift)| {
                let (agent_id, date) = (shift.agent_id.clone(), week.date(*day));
                Violation { agent_id, from: shift.from, date, rule, detail: detail() }
            }));
        };
        for &(day, shift) in days.iter().filter(in_week) {
            for (rule, detail) in self.own_problems(day, shift) {
                report(&[(day, shift)], rule, &|| detail.clone());
            }
        }
        let WorkRules { rest_ms_min, work_day_count_max, off_day_count_min, .. } = self.rules;
        for pair in days.windows(2) {
            let (off_count, rest) = (pair[1].0 - pair[0].0 - 1, Millis(pair[1].1.from.0 - pair[0].1.to.0));
            if off_count < 0 || rest < Millis::ZERO {
                report(pair, Rule::Overlap, &|| "two shifts overlap or start on one day".to_owned());
            } else if rest < rest_ms_min {
                report(pair, Rule::Rest, &|| {
                    format!("{} of rest, less than {}", hours(rest), hours(rest_ms_min))
                });
            }
            // A single day of leave or sickness is no planner's choice.
            let with_leave = || (pair[0].0 + 1..pair[1].0).any(|day| self.on_leave(week.midnight(day)));
            if (1..off_day_count_min as i32).contains(&off_count) && !with_leave() {
                report(pair, Rule::DaysOff, &|| {
                    format!("days off in a row: {off_count}, fewer than {off_day_count_min}")
                });
            }
        }
        for run in days.chunk_by(|one, next| next.0 - one.0 <= 1) {
            let count = (run[run.len() - 1].0 - run[0].0 + 1) as u32;
            if work_day_count_max > 0 && count > work_day_count_max {
                report(run, Rule::WorkDays, &|| {
                    format!("{count} working days in a row, more than {work_day_count_max}")
                });
            }
        }
        let work: Millis = days.iter().filter(in_week).map(|it| it.1.work_and_leave()).sum();
        for (rule, detail) in self.hours_problems(work) {
            report(&days, rule, &|| detail.clone());
        }
        if days.iter().any(|it| (5..7).contains(&it.0)) && !self.weekend_allowed(week, shifts) {
            report(&days, Rule::Weekends, &|| {
                format!("more than {} of four weekends", self.rules.weekend_count_max)
            });
        }
        found
    }

    /// The rules that so much work in the week breaks.
    fn hours_problems(&self, work: Millis) -> impl Iterator<Item = (Rule, String)> {
        let (rules, target, overtime) = (&self.rules, &self.target, self.target.overtime(work));
        let week = above(work, rules.week_ms_max).then(|| {
            (Rule::WeekHours, format!("{} in the week, more than {}", hours(work), hours(rules.week_ms_max)))
        });
        let weekly = rules.overtime_ms_max.filter(|most| overtime > *most).map(|most| {
            (Rule::Overtime, format!("{} of overtime, more than {}", hours(overtime), hours(most)))
        });
        let balance = target.balance_room(rules).filter(|room| overtime > *room).map(|room| {
            (
                Rule::Balance,
                format!("{} of overtime, and the balance has room for {}", hours(overtime), hours(room)),
            )
        });
        [week, weekly, balance].into_iter().flatten()
    }

    /// The rules that a shift breaks by itself.
    pub fn own_problems(&self, day: i32, shift: &Shift) -> Vec<(Rule, String)> {
        let mut problems = length_problems(&self.rules, shift);
        problems.extend(self.unavailable(day, shift).map(|rule| {
            let detail = match rule {
                Rule::Absence => "the agent is on leave",
                Rule::Pattern => "the shift lies outside the agent's work pattern: pin it if it is agreed",
                Rule::Certification => "the agent is not certified for any of its queues",
                _ => "the agent is not in the staff group",
            };
            (rule, detail.to_owned())
        }));
        problems
    }

    /// Why the agent cannot work a shift. Later leave or definitions do not apply to a published shift that has begun, and a pinned
    /// shift may depart from the pattern.
    pub fn unavailable(&self, day: i32, shift: &Shift) -> Option<Rule> {
        let outside = !shift.pinned && !self.pattern.admits(day as usize, shift);
        let worked = |(from, to): &(Timestamp, Timestamp)| {
            shift.spans_outside(|kind| !kind.is_work()).any(|it| it.0 < *to && *from < it.1)
        };
        let absent = self.on_leave(shift.from) || self.part_leave.iter().any(worked);
        let rule = self.barred[day as usize].or(absent.then_some(Rule::Absence));
        rule.or(outside.then_some(Rule::Pattern)).filter(|_| !self.begun.contains(&(shift.from, shift.to)))
    }

    pub fn on_leave(&self, at: Timestamp) -> bool {
        self.leave.iter().any(|(from, to)| (*from..*to).contains(&at))
    }

    /// Whether the other weekends leave room for work on this one.
    pub fn weekend_allowed(&self, week: &Week, shifts: &[&Shift]) -> bool {
        let worked = |nth: &i32| {
            let weekend = week.midnight(7 * nth + 5)..week.midnight(7 * nth + 7);
            *nth != 0 && shifts.iter().any(|it| weekend.contains(&it.from))
        };
        let most = self.rules.weekend_count_max as usize;
        most == 0 || (-3..=0).all(|first| (first..first + 4).filter(worked).count() < most)
    }
}

/// The rules about a shift's work and breaks that it breaks. Leave in it counts as work, because it can be cancelled.
pub(super) fn length_problems(rules: &WorkRules, shift: &Shift) -> Vec<(Rule, String)> {
    let work = shift.work_and_leave();
    let long = above(work, rules.day_ms_max)
        .then(|| (Rule::DayHours, format!("{} of work, more than {}", hours(work), hours(rules.day_ms_max))));
    let spread = spread_problem(rules, shift.to.since(shift.from)).map(|detail| (Rule::Spread, detail));
    [long, spread, breaks::problem(rules, shift).map(|detail| (Rule::Breaks, detail))]
        .into_iter()
        .flatten()
        .collect()
}

pub(super) fn spread_problem(rules: &WorkRules, spread: Millis) -> Option<String> {
    above(spread, rules.spread_ms_max)
        .then(|| format!("{} from start to end, more than {}", hours(spread), hours(rules.spread_ms_max)))
}
