//! States a week as the solver's problem, and turns the solution into shifts.
//!
//! The solver chooses shifts whose breaks divide the work evenly. `break_times.rs` then moves the breaks. `demand.rs` has the costs of
//! missing the need, `person.rs` one agent's rules and hours, and `wishes.rs` the costs of a week that suits an agent badly.
//! `part_leave.rs` chooses the shifts from which leave takes a part.

mod break_times;
mod demand;
mod part_leave;
mod person;
mod wishes;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::{RequestStatus, Shift};
use trunkline_model::vocabulary::{AgentId, Millis};
use trunkline_solver::{Choice, Demand, Problem, ShiftType};

use self::break_times::{PlannedShift, move_breaks};
use self::person::PersonInput;
use self::wishes::{Wishes, start_minute};
use super::check::{AgentLimits, length_problems};
use super::leave::with_leave;
use super::patterns::at_night;
use super::planner::SHIFT_COUNT_MAX;
use super::{Need, Planner, QUARTER, Rejection, Week};

const TEMPERATURES: (f64, f64) = (2_000.0, 20.0);
/// So high that the search stays legal. A week has no least hours, so legal rows lead to each other.
const BROKEN_RULE_COST: f64 = 1e8;

/// The choice that stands for a shift which the solver must keep.
const KEPT: Choice = 1;
/// The choices before those of the templates.
const TEMPLATE_OFFSET: usize = 2;

/// Whether the solver may plan more hours than the contracts have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Overtime {
    /// Only what is published or fixed, what makes up for missing hours, and the hour of a clock change.
    #[default]
    Avoided,
    /// Also what covers the need, within the work rules.
    Allowed,
}

/// What counts when cover and the agents' wishes conflict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Priority {
    Cover,
    #[default]
    Balanced,
    Agents,
}

/// A planner's choices for one draft.
#[derive(Debug, Clone, Copy, Default)]
pub struct SolverOptions {
    pub overtime: Overtime,
    pub priority: Priority,
}

/// One start of a template with its breaks, as a shift on each day of the week.
struct ShiftOption {
    shifts: [Shift; 7],
    night: bool,
}

/// Everything that a draft depends on, so that the solver runs without the rosters.
pub struct SolverInput {
    week: Week,
    problem: Problem,
    /// What the kept shifts leave of the need. The problem's demand is also less the fixed shifts, whose breaks can still move.
    break_demand: Vec<Vec<Demand>>,
    options: Vec<ShiftOption>,
    /// One for each person of the problem.
    agents: Vec<PlannedAgent>,
    /// The shifts that are pinned, have begun, or have an appointment such as a meeting.
    kept: Vec<Shift>,
    /// What an approved request can change while the solver runs.
    published: BTreeSet<Shift>,
}

/// What turns a person's row into shifts.
struct PlannedAgent {
    agent_id: AgentId,
    rules: WorkRules,
    /// The shifts that are placed before the search: those of its pattern, and those with leave in them.
    fixed: Vec<Shift>,
    /// The published shifts that may stay as they are, by day.
    reusable: BTreeMap<usize, (Choice, Shift)>,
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
        choices: SolverOptions,
    ) -> Result<SolverInput, Rejection> {
        let (members, templates) = (self.members(week), self.templates(week).concat());
        let limits: Vec<(&AgentId, AgentLimits)> =
            members.iter().map(|it| (*it, self.limits(week, it))).collect();
        let any_fixed = limits.iter().any(|it| (0..7).any(|day| it.1.pattern.fixed(day).is_some()));
        let refusals = [
            (week.midnight(7) <= self.now, "the week is over"),
            (
                templates.is_empty() && !any_fixed,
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

        let mut rule_sets: Vec<&WorkRules> = limits.iter().map(|it| &it.1.rules).collect();
        rule_sets.sort_by_key(|it| &it.work_rule_id);
        rule_sets.dedup();

        // A template without breaks of its own differs between rule sets.
        let mut users: BTreeMap<[Shift; 7], Vec<&WorkRules>> = BTreeMap::new();
        for (start, rules) in templates.iter().flat_map(|start| {
            rule_sets.iter().filter(|it| start.is_for(it)).map(move |rules| (start, *rules))
        }) {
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
        let (swapped, wishes) =
            (self.swapped_days(week), Wishes::of_all(self, week, &members, choices.priority));
        let (equal_share, needed) = (equal_share(week, need, &limits), need.total());
        let (mut people, mut agents) = (Vec::new(), Vec::new());
        for ((agent_id, limits), wishes) in limits.iter().zip(wishes) {
            let rule_set = rule_sets.iter().position(|it| **it == limits.rules).unwrap_or(0);
            let (planner, options, usable) = (self, &options[..], &usable[rule_set][..]);
            let input = PersonInput {
                planner,
                week,
                agent_id,
                limits,
                wishes,
                options,
                usable,
                equal_share,
                needed: &needed,
                swapped: &swapped,
            };
            let profiles = (0..7).map(|day| need.skills.profile(agent_id, week.midnight(day))).collect();
            let (person, agent) = input.person(rule_set, profiles, choices.overtime);
            people.push(person);
            agents.push(agent);
        }
        let given = || self.neighbours(week).into_iter().chain(&kept);
        let demand = demand::curves(week, need, given().chain(agents.iter().flat_map(|it| &it.fixed)));
        let break_demand = demand::curves(week, need, given());
        let quarter_count = demand[0].len();
        let shift_type = |it: &ShiftOption| {
            let cells = it
                .shifts
                .iter()
                .map(|it| it.on_queue().map(|(from, to)| week.quarters(from, to, quarter_count)).collect());
            let usual = minutes(it.shifts[0].work());
            let added_minutes = it.shifts.iter().map(|it| minutes(it.work()) - usual).collect();
            ShiftType {
                minutes: usual,
                added_minutes,
                start: Some(start_minute(week, &it.shifts[0])),
                cells: cells.collect(),
            }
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
            people,
            temperatures: TEMPERATURES,
            round_count: 1,
            broken_rule_cost: BROKEN_RULE_COST,
        };
        let published = self.roster(week).published.clone();
        Ok(SolverInput { week: week.clone(), problem, break_demand, options, agents, kept, published })
    }

    fn is_kept(&self, shift: &Shift) -> bool {
        shift.pinned || shift.from <= self.now || shift.activities.iter().any(|it| it.kind.is_work())
    }
}

impl SolverInput {
    /// A number of moves that suits the size of the staff group.
    pub fn move_count(&self) -> u64 {
        (self.agents.len() as u64 * 50_000).clamp(500_000, 15_000_000)
    }

    /// Brings a solution up to date with the swaps and the leave that were approved during the run, as an open draft would be.
    pub fn updated(&self, planner: &Planner<'_>, mut shifts: Vec<Shift>) -> Vec<Shift> {
        let (week, published) = (&self.week, &planner.roster(&self.week).published);
        let added = Vec::from_iter(published.difference(&self.published));
        shifts.retain(|it| {
            let same_day =
                |new: &&Shift| new.agent_id == it.agent_id && week.day_of(new.from) == week.day_of(it.from);
            let gone = self.published.contains(it) && !published.contains(it);
            let leave = planner.leave(&it.agent_id, RequestStatus::Approved, it.from, it.from + Millis(1));
            !gone && !added.iter().any(same_day) && (leave.is_empty() || published.contains(it))
        });
        let coming = shifts.iter_mut().filter(|it| planner.now < it.to);
        coming.for_each(|it| *it = with_leave(it, &planner.part_leave_around(week, &it.agent_id)));
        shifts.extend(added.into_iter().cloned());
        shifts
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
            .map_err(|it| Rejection::Unsolvable(self.agents[it.person].agent_id.clone()))?;
        let mut planned = Vec::new();
        for ((row, agent), person) in solution.rows.iter().zip(&self.agents).zip(&self.problem.people) {
            let chosen = row.iter().enumerate().filter(|(_, choice)| **choice > KEPT).map(|(day, choice)| {
                let option = &self.options[usize::from(*choice) - TEMPLATE_OFFSET].shifts[day];
                match agent.reusable.get(&day).filter(|it| it.0 == *choice) {
                    Some((_, published)) => published.clone(),
                    None => Shift { agent_id: agent.agent_id.clone(), ..option.clone() },
                }
            });
            for shift in chosen.chain(agent.fixed.iter().cloned()) {
                let curves = &self.problem.profiles[person.profiles[self.week.day_of(shift.from) as usize]];
                let rules = (!self.is_published(&shift)).then_some(&agent.rules);
                planned.push(PlannedShift { shift, curves, rules });
            }
        }
        move_breaks(&self.week, &self.break_demand, &mut planned);
        let shifts = self.kept.iter().cloned().chain(planned.into_iter().map(|it| it.shift));
        Ok((shifts.collect(), solution.move_count))
    }

    fn is_published(&self, shift: &Shift) -> bool {
        self.published.contains(shift) || self.published.contains(&Shift { pinned: true, ..shift.clone() })
    }
}

/// What the contracts leave of the week's need, divided among the agents without one.
fn equal_share(week: &Week, need: &Need, agents: &[(&AgentId, AgentLimits)]) -> Millis {
    let quarter_count = (week.midnight(7).since(week.midnight(0)).0 / QUARTER.0) as usize;
    let needed = Millis(i64::from(need.total().into_iter().take(quarter_count).sum::<u32>()) * QUARTER.0);
    let left = needed - agents.iter().map(|it| it.1.target.work()).sum();
    Millis(
        left.0.max(0) / agents.iter().filter(|it| it.1.target.contract == Millis::ZERO).count().max(1) as i64,
    )
}

fn minutes(span: Millis) -> i32 {
    (span.0 / 60_000) as i32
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
