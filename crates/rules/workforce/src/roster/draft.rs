//! States a week as the solver's problem, and turns the solution into shifts.
//!
//! The solver chooses shifts whose breaks divide the work evenly. `break_times.rs` then moves the breaks.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::{RequestStatus, Shift};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_solver::{Choice, Hours, OFF, Person, Problem, RUN_LENGTH_MAX, ShiftType};

use super::break_times::{PlannedShift, move_breaks};
use super::check::{AgentLimits, length_problems};

use super::planner::SHIFT_COUNT_MAX;
use super::week::{Week, local};
use super::{Need, Planner, Rejection, demand};

/// The cost of a minute of the contract that is paid and not worked, in proportion to those of `demand.rs`.
const IDLE_MINUTE_COST: i32 = 20;
/// Of the first minute of overtime: half as much as a missing agent.
const OVERTIME_MINUTE_COST: i32 = 33;
/// Of a day that differs from the published roster.
const CHANGE_COST: i32 = 3_000;
/// Of a shift during leave that is requested and not yet decided.
const WISH_COST: i32 = 5_000;
/// Of a night or weekend shift, for each one that the agent had in the three weeks before.
const UNSOCIAL_COST: i32 = 300;
const TEMPERATURES: (f64, f64) = (2_000.0, 20.0);
/// So high that the search stays legal. A week has no least hours, so legal rows lead to each other.
const BROKEN_RULE_COST: f64 = 1e8;

/// The choice that stands for a shift which the solver must keep.
const KEPT: Choice = 1;
/// The choices before those of the templates.
const TEMPLATE_OFFSET: usize = 2;

/// Whether the solver may plan more hours than the contracts have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Overtime {
    /// Only what is published, what makes up for missing hours, and the hour of a clock change.
    Avoided,
    /// Also what covers the need, within the work rules.
    Allowed,
}

/// One start of a template with its breaks, as a shift on each day of the week.
struct ShiftOption {
    shifts: [Shift; 7],
    night: bool,
}

/// Everything that a draft depends on, so that the solver runs without the rosters.
pub struct SolverInput {
    week: Week,
    overtime: Overtime,
    problem: Problem,
    options: Vec<ShiftOption>,
    /// The agent of each person of the problem, with its rules.
    agents: Vec<(AgentId, WorkRules)>,
    /// The shifts that are pinned or have begun.
    kept: Vec<Shift>,
    /// The published shifts that may stay as they are, by person and day.
    reusable: BTreeMap<(usize, usize), (Choice, Shift)>,
    /// What an approved request can change while the solver runs.
    published: BTreeSet<Shift>,
    leave: Vec<Vec<(Timestamp, Timestamp)>>,
}

impl Planner<'_> {
    /// The solver's input. `need` has the quarter-hours of the week and of the next Monday, into which night shifts run.
    ///
    /// # Errors
    /// When the staff group has no agents or templates, is too large, or the week is over.
    pub fn solver_input(
        &self,
        week: &Week,
        need: &Need,
        overtime: Overtime,
    ) -> Result<SolverInput, Rejection> {
        let (members, templates) = (self.members(week), self.templates(week).concat());
        let refusals = [
            (week.midnight(7) <= self.now, "the week is over"),
            (
                templates.is_empty(),
                "the staff group has no shift template: define operator.rosters.shift_templates",
            ),
            (members.is_empty(), "the staff group has no agents"),
            (
                members.len() > SHIFT_COUNT_MAX / 5,
                "the solver plans at most 2,000 agents: divide the staff group",
            ),
        ];
        if let Some((_, why)) = refusals.into_iter().find(|it| it.0) {
            return Err(Rejection::NotPossible(why));
        }
        let limits: Vec<(&AgentId, AgentLimits)> =
            members.into_iter().map(|it| (it, self.limits(week, it))).collect();
        let mut rule_sets: Vec<&WorkRules> = limits.iter().map(|it| &it.1.rules).collect();
        rule_sets.sort_by_key(|it| &it.work_rule_id);
        rule_sets.dedup();

        // A template without breaks of its own differs between rule sets.
        let mut users: BTreeMap<[Shift; 7], Vec<&WorkRules>> = BTreeMap::new();
        for (start, rules) in
            templates.iter().flat_map(|start| rule_sets.iter().map(move |rules| (start, *rules)))
        {
            let shifts = std::array::from_fn(|day| start.shift(week, day as i32, limits[0].0, rules));
            users.entry(shifts).or_default().push(rules);
        }
        let option =
            |shifts: &[Shift; 7]| ShiftOption { night: at_night(week, &shifts[0]), shifts: shifts.clone() };
        let options: Vec<ShiftOption> = users.keys().map(option).collect();
        let usable = |rules: &&WorkRules| -> Vec<[bool; 7]> {
            // The solver compares neighbouring days only, so the rest must be over when the day after next begins.
            let third_day =
                |day: usize| options.iter().filter_map(|it| it.shifts.get(day + 2)).map(|it| it.from).min();
            let fits = |day: usize, it: &Shift| {
                length_problems(rules, it).is_empty()
                    && third_day(day).is_none_or(|at| it.to + rules.rest_ms_min <= at)
            };
            let days = |(it, users): (&ShiftOption, &Vec<&WorkRules>)| {
                std::array::from_fn(|day| users.contains(rules) && fits(day, &it.shifts[day]))
            };
            options.iter().zip(users.values()).map(days).collect()
        };
        let usable: Vec<Vec<[bool; 7]>> = rule_sets.iter().map(usable).collect();

        let kept: Vec<Shift> =
            self.roster(week).shifts(true).iter().filter(|it| self.is_kept(it)).cloned().collect();
        let demand = demand::curves(week, need, self.neighbours(week).into_iter().chain(&kept));
        let quarter_count = demand[0].len();
        let shift_type = |it: &ShiftOption| {
            let cells = it
                .shifts
                .iter()
                .map(|it| it.on_queue().map(|(from, to)| week.quarters(from, to, quarter_count)).collect());
            let usual = minutes(it.shifts[0].work());
            let added_minutes = it.shifts.iter().map(|it| minutes(it.work()) - usual).collect();
            ShiftType { minutes: usual, added_minutes, cells: cells.collect() }
        };
        let problem = Problem {
            day_count: 7,
            demand,
            profiles: demand::profiles(need),
            shifts: [ShiftType::off(7), ShiftType::off(7)]
                .into_iter()
                .chain(options.iter().map(shift_type))
                .collect(),
            rest_tables: rule_sets.iter().map(|rules| rest_table(&options, rules)).collect(),
            people: Vec::new(),
            temperatures: TEMPERATURES,
            round_count: 1,
            broken_rule_cost: BROKEN_RULE_COST,
        };
        let mut input = SolverInput {
            week: week.clone(),
            overtime,
            problem,
            options,
            agents: Vec::new(),
            kept,
            reusable: BTreeMap::new(),
            published: self.roster(week).published.clone(),
            leave: limits.iter().map(|it| it.1.leave.clone()).collect(),
        };
        for (agent_id, limits) in &limits {
            let rule_set = rule_sets.iter().position(|it| **it == limits.rules).unwrap_or(0);
            let profiles = (0..7).map(|day| need.skills.profile(agent_id, week.midnight(day))).collect();
            self.add_person(&mut input, agent_id, limits, rule_set, &usable[rule_set], profiles);
        }
        Ok(input)
    }

    fn is_kept(&self, shift: &Shift) -> bool {
        shift.pinned || shift.from <= self.now
    }

    fn add_person(
        &self,
        input: &mut SolverInput,
        agent_id: &AgentId,
        limits: &AgentLimits,
        rule_set: usize,
        usable: &[[bool; 7]],
        profiles: Vec<usize>,
    ) {
        let (week, rules, roster) = (&input.week, &limits.rules, self.roster(&input.week));
        let mut given = self.shifts_around(week, agent_id, true);
        given.retain(|it| self.is_kept(it) || !roster.shifts(true).contains(*it));
        let given_days: Vec<i32> = given.iter().map(|it| week.day_of(it.from)).collect();
        let near: Vec<&Shift> = given
            .iter()
            .copied()
            .filter(|it| week.midnight(-2) <= it.from && it.from < week.midnight(9))
            .collect();
        let earlier = || given.iter().zip(&given_days).filter(|(_, day)| **day < 0);
        let weekend_count = earlier().filter(|(_, day)| day.rem_euclid(7) >= 5).count() as i32;
        let night_count = earlier().filter(|(shift, _)| at_night(week, shift)).count() as i32;
        let wishes = self.leave(agent_id, RequestStatus::Requested, week.midnight(0), week.midnight(7));

        let (mut costs, mut start) = (Vec::new(), Vec::new());
        for day in 0..7_usize {
            if given_days.contains(&(day as i32)) {
                costs.extend([None, Some(0)].into_iter().chain(usable.iter().map(|_| None)));
                start.push(KEPT);
                continue;
            }
            let published = roster.shifts_of(agent_id, false).find(|it| week.day_of(it.from) == day as i32);
            let same = |it: &Shift| {
                published.is_some_and(|old| (old.from, old.to, old.work()) == (it.from, it.to, it.work()))
            };
            let change_cost =
                |changed: bool| i32::from(changed && roster.published_at.is_some()) * CHANGE_COST;
            let mut choice = OFF;
            costs.extend([Some(change_cost(published.is_some())), None]);
            for (nth, option) in input.options.iter().enumerate() {
                let shift = &option.shifts[day];
                let rested = |it: &&Shift| {
                    it.to + rules.rest_ms_min <= shift.from || shift.to + rules.rest_ms_min <= it.from
                };
                let allowed = usable[nth][day]
                    && shift.from > self.now
                    && limits.unavailable(day as i32, shift).is_none()
                    && near.iter().all(rested);
                let unwanted = wishes.iter().any(|(from, to)| (*from..*to).contains(&shift.from));
                let unsocial = i32::from(day >= 5) * weekend_count + i32::from(option.night) * night_count;
                costs.push(allowed.then(|| {
                    change_cost(!same(shift)) + i32::from(unwanted) * WISH_COST + unsocial * UNSOCIAL_COST
                }));
                if allowed && same(shift) {
                    choice = (TEMPLATE_OFFSET + nth) as Choice;
                }
            }
            if let Some(old) = published.filter(|it| choice != OFF && length_problems(rules, it).is_empty()) {
                input
                    .reusable
                    .insert((input.agents.len(), day), (choice, Shift { pinned: false, ..old.clone() }));
            }
            start.push(choice);
        }

        let worked: i32 = given
            .iter()
            .filter(|it| week.contains(it.from))
            .map(|it| (it.work().0 + 59_999) as i32 / 60_000)
            .sum();
        let weekend_open =
            limits.weekend_allowed(week, &given) || given_days.iter().any(|it| (5..7).contains(it));
        let margin = RUN_LENGTH_MAX as i32;
        input.problem.people.push(Person {
            costs,
            profiles,
            rest_table: rule_set,
            choice_count_max: vec![7; input.problem.shifts.len()],
            hours: open_hours(limits, self.work(week, agent_id, false), worked, input.overtime),
            work_run_max: rules.work_day_count_max,
            work_run_min: 0,
            off_run_min: rules.off_day_count_min,
            weekend_count_max: u32::from(weekend_open),
            before: (-margin..0).map(|day| given_days.contains(&day)).collect(),
            after: (7..7 + margin).map(|day| given_days.contains(&day)).collect(),
            start,
        });
        input.agents.push((agent_id.clone(), rules.clone()));
    }
}

impl SolverInput {
    /// A number of moves that suits the size of the staff group.
    pub fn move_count(&self) -> u64 {
        (self.agents.len() as u64 * 50_000).clamp(500_000, 15_000_000)
    }

    /// Whether the published shifts and the approved leave are still those of the input.
    pub fn is_current(&self, planner: &Planner<'_>) -> bool {
        let (from, to) = (self.week.midnight(0), self.week.midnight(7));
        let leave = self.agents.iter().map(|it| planner.leave(&it.0, RequestStatus::Approved, from, to));
        planner.roster(&self.week).published == self.published && leave.eq(self.leave.iter().cloned())
    }

    /// Drafts the week, and returns its shifts and the moves tried. `go_on` is that of [`trunkline_solver::solve`].
    ///
    /// # Errors
    /// When the shifts that must be kept leave an agent no legal week.
    pub fn solve(
        &self,
        seed: u64,
        move_count: u64,
        go_on: impl FnMut(u64) -> bool,
    ) -> Result<(Vec<Shift>, u64), Rejection> {
        let solution = trunkline_solver::solve(&self.problem, seed, move_count, go_on)
            .map_err(|it| Rejection::Unsolvable(self.agents[it.person].0.clone()))?;
        let mut planned = Vec::new();
        for (person, (row, (agent_id, rules))) in solution.rows.iter().zip(&self.agents).enumerate() {
            for (day, choice) in row.iter().enumerate().filter(|(_, choice)| **choice > KEPT) {
                let option = &self.options[usize::from(*choice) - TEMPLATE_OFFSET].shifts[day];
                let (shift, rules) = match self.reusable.get(&(person, day)).filter(|it| it.0 == *choice) {
                    Some((_, published)) => (published.clone(), None),
                    None => (Shift { agent_id: agent_id.clone(), ..option.clone() }, Some(rules)),
                };
                let curves = &self.problem.profiles[self.problem.people[person].profiles[day]];
                planned.push(PlannedShift { shift, curves, rules });
            }
        }
        move_breaks(&self.week, &self.problem.demand, &mut planned);
        let shifts = self.kept.iter().cloned().chain(planned.into_iter().map(|it| it.shift));
        Ok((shifts.collect(), solution.move_count))
    }
}

/// The hours that are left to plan after the `worked` minutes of the shifts that are given.
fn open_hours(limits: &AgentLimits, published: Millis, worked: i32, overtime: Overtime) -> Hours {
    let (target, open) = (&limits.target, |span: Millis| (minutes(span) - worked).max(0));
    let limit = target.work_max(&limits.rules).map_or(7 * 1_440, open);
    if target.contract == Millis::ZERO {
        return Hours::within(0..=limit);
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

fn minutes(span: Millis) -> i32 {
    (span.0 / 60_000) as i32
}

/// Whether the middle of a shift is between 22:00 and 06:00.
fn at_night(week: &Week, shift: &Shift) -> bool {
    !(6..22).contains(&local(&week.zone, shift.from + Millis(shift.to.since(shift.from).0 / 2)).hour())
}

/// Rest goes by instants, so the night of a clock change has a table of its own.
fn rest_table(options: &[ShiftOption], rules: &WorkRules) -> Vec<bool> {
    let size = TEMPLATE_OFFSET + options.len();
    let mut table = vec![false; 7 * size * size];
    for day in 0..6 {
        for (first, one) in (TEMPLATE_OFFSET..).zip(options) {
            for (next, other) in (TEMPLATE_OFFSET..).zip(options) {
                table[(day * size + first) * size + next] =
                    other.shifts[day + 1].from < one.shifts[day].to + rules.rest_ms_min;
            }
        }
    }
    table
}
