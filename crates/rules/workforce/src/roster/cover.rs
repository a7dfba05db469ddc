//! Compares a roster with the agents that each skill needs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use trunkline_model::facts::workforce::Shift;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::Planner;
use super::week::{QUARTER, Week};
use crate::skills::SkillMap;

/// A skill without any agent for this long is worse than any shortage. A lone agent's break is shorter.
const UNSTAFFED_LONG: Millis = Millis::from_secs(3_600);

/// The agents that a week needs on queue.
#[derive(Debug, Clone)]
pub struct Need {
    pub skills: SkillMap,
    /// By set of skills, and quarter-hour from Monday's midnight on. Without a forecast there are no quarter-hours.
    pub counts: Vec<Vec<u32>>,
    /// The skills whose counts are zero because none of their queues has a forecast.
    pub unforecast: Vec<usize>,
}

impl Need {
    /// The need of a week without a forecast.
    pub fn unknown(skills: SkillMap) -> Self {
        Self { counts: vec![Vec::new(); skills.sets.len()], skills, unforecast: Vec::new() }
    }

    /// The agents of all skills in each quarter-hour.
    pub fn total(&self) -> Vec<u32> {
        let total = |quarter: usize| self.skills.pools().map(|pool| self.counts[pool][quarter]).sum();
        (0..self.counts.first().map_or(0, Vec::len)).map(total).collect()
    }

    /// Adds `step` to each set of skills in which a shift counts.
    pub(super) fn count(&self, week: &Week, counts: &mut [Vec<i32>], shift: &Shift, step: i32) {
        for set in self.skills.sets_of(&shift.agent_id, shift.from) {
            count(week, &mut counts[*set], shift, step);
        }
    }
}

/// Quarter-hours in a row with fewer agents than a skill, or several together, need.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortfall {
    /// The skills that are short at its peak, as an index into [`SkillMap::sets`].
    pub set: usize,
    pub from: Timestamp,
    pub to: Timestamp,
    /// The most agents that are missing.
    pub agent_count: u32,
    /// The middle of the first quarter-hour in which so many are missing.
    pub peak_at: Timestamp,
    /// The missing agents' time.
    pub missing: Millis,
    /// The time without any agent.
    pub unstaffed: Millis,
}

impl Shortfall {
    /// A key that sorts the worst first.
    pub fn rank(&self) -> impl Ord + use<> {
        (Reverse((Some(self.unstaffed).filter(|it| *it >= UNSTAFFED_LONG), self.missing)), self.from)
    }
}

/// A set of skills that is short in one quarter-hour.
#[derive(Debug, Clone, Copy)]
struct Gap {
    set: usize,
    quarter: usize,
    agent_count: u32,
    unstaffed: bool,
}

/// The agents on queue in each quarter-hour of a week, beside its need.
pub struct Cover<'a> {
    /// With any skill or none.
    pub scheduled: Vec<i32>,
    /// By set of skills.
    pub skilled: Vec<Vec<i32>>,
    week: &'a Week,
    need: &'a Need,
    now: Timestamp,
}

/// Adds `step` to each quarter-hour in which a shift is on queue.
fn count(week: &Week, counts: &mut [i32], shift: &Shift, step: i32) {
    for (from, to) in shift.on_queue() {
        let quarters = week.quarters(from, to, counts.len());
        counts[quarters].iter_mut().for_each(|it| *it += step);
    }
}

impl Planner<'_> {
    /// The skills of the week's agents, and of others whose shifts reach into it.
    pub fn skills(&self, week: &Week) -> SkillMap {
        let roster = self.roster(week);
        let shifts = self.neighbours(week).into_iter().chain(roster.shifts(true)).chain(&roster.published);
        let agent_ids = self.members(week).into_iter().chain(shifts.map(|it| &it.agent_id));
        let midnights = (-1..=8).map(|day| week.midnight(day)).collect();
        SkillMap::new(self.directory, self.now, &week.staff_group_id, agent_ids, midnights)
    }

    /// The cover of the draft or the published roster. The previous Sunday's night shifts count too, and a removed agent's
    /// coming shifts do not.
    pub fn cover<'a>(&self, week: &'a Week, need: &'a Need, draft: bool) -> Cover<'a> {
        let mut scheduled = vec![0; (week.midnight(7).since(week.midnight(0)).0 / QUARTER.0) as usize];
        let mut skilled = vec![scheduled.clone(); need.counts.len()];
        let staffed =
            |it: &&Shift| it.from <= self.now || self.directory.agent(&it.agent_id, it.from).is_some();
        for shift in self.neighbours(week).into_iter().chain(self.roster(week).shifts(draft)).filter(staffed)
        {
            count(week, &mut scheduled, shift, 1);
            need.count(week, &mut skilled, shift, 1);
        }
        Cover { scheduled, skilled, week, need, now: self.now }
    }

    /// The published shifts of other weeks that overlap this one or the next Monday.
    pub(super) fn neighbours(&self, week: &Week) -> Vec<&Shift> {
        let mut shifts =
            self.rosters.shifts_of_group(&week.staff_group_id, week.midnight(0), week.midnight(8), false);
        shifts.retain(|it| !week.contains(it.from));
        shifts
    }
}

impl Cover<'_> {
    /// The agents missing in each quarter-hour: the largest shortage of each pool, added up.
    pub fn missing(&self) -> Vec<u32> {
        let mut by_pool: BTreeMap<(usize, usize), u32> = BTreeMap::new();
        for gap in self.gaps() {
            let most = by_pool.entry((gap.quarter, self.need.skills.sets[gap.set].pool)).or_default();
            *most = gap.agent_count.max(*most);
        }
        let mut missing = vec![0; self.need.total().len().min(self.scheduled.len())];
        by_pool.into_iter().for_each(|((quarter, _), count)| missing[quarter] += count);
        missing
    }

    /// A skill's missing agents' time, and its time without any agent, from the current quarter-hour on.
    pub fn shortage(&self, skill: usize) -> (Millis, Millis) {
        spans(&self.gaps_of(skill).filter(|it| self.is_ahead(it)).collect::<Vec<_>>())
    }

    /// The shortfalls from the current quarter-hour on, the worst first.
    pub fn shortfalls(&self) -> Vec<Shortfall> {
        self.join(self.gaps().collect())
    }

    /// The worst shortfall that a change of shifts would cause or deepen.
    pub fn shortfall_after(&self, removed: &[Shift], added: &[Shift]) -> Option<Shortfall> {
        let mut steps: BTreeMap<usize, Vec<i32>> = BTreeMap::new();
        for (shift, step) in removed.iter().map(|it| (it, -1)).chain(added.iter().map(|it| (it, 1))) {
            for set in self.need.skills.sets_of(&shift.agent_id, shift.from) {
                count(
                    self.week,
                    steps.entry(*set).or_insert_with(|| vec![0; self.scheduled.len()]),
                    shift,
                    step,
                );
            }
        }
        let gaps = steps.iter().flat_map(|(set, steps)| {
            let losses = steps.iter().enumerate().filter(|(_, step)| **step < 0);
            losses.filter_map(|(quarter, step)| self.gap(*set, quarter, *step))
        });
        self.join(gaps.collect()).first().copied()
    }

    fn gaps(&self) -> impl Iterator<Item = Gap> {
        (0..self.skilled.len()).flat_map(|set| self.gaps_of(set))
    }

    fn gaps_of(&self, set: usize) -> impl Iterator<Item = Gap> {
        (0..self.scheduled.len()).filter_map(move |quarter| self.gap(set, quarter, 0))
    }

    fn gap(&self, set: usize, quarter: usize, step: i32) -> Option<Gap> {
        let present = (self.skilled[set][quarter] + step).max(0).unsigned_abs();
        let agent_count = self.need.counts[set].get(quarter)?.saturating_sub(present);
        (agent_count > 0).then_some(Gap { set, quarter, agent_count, unstaffed: present == 0 })
    }

    fn start(&self, quarter: usize) -> Timestamp {
        self.week.midnight(0) + Millis(quarter as i64 * QUARTER.0)
    }

    fn is_ahead(&self, gap: &Gap) -> bool {
        self.start(gap.quarter + 1) > self.now
    }

    /// Joins gaps to shortfalls. A short skill makes its combinations short too, so a combination is named only when it misses
    /// more agents than its skills, and then only the worst of a pool.
    fn join(&self, mut gaps: Vec<Gap>) -> Vec<Shortfall> {
        let SkillMap { skills, sets, .. } = &self.need.skills;
        let place = |it: &Gap| (sets[it.set].pool, it.quarter);
        gaps.retain(|it| self.is_ahead(it));
        gaps.sort_by_key(|it| (place(it), it.set));
        let mut named: BTreeMap<usize, Vec<Gap>> = BTreeMap::new();
        for gaps in gaps.chunk_by(|one, next| place(one) == place(next)) {
            let (singles, combinations) = gaps.split_at(gaps.partition_point(|it| it.set < skills.len()));
            singles.iter().for_each(|it| named.entry(it.set).or_default().push(*it));
            let unexplained = combinations.iter().filter(|gap| {
                let own = singles.iter().filter(|it| sets[gap.set].skills.contains(&it.set));
                gap.agent_count > own.map(|it| it.agent_count).sum()
            });
            if let Some(worst) =
                unexplained.max_by_key(|it| (it.agent_count, Reverse(sets[it.set].skills.len())))
            {
                named.entry(sets[worst.set].pool).or_default().push(*worst);
            }
        }
        let shortfall = |run: &[Gap]| {
            let (peak, (missing, unstaffed)) =
                (run.iter().rev().max_by_key(|it| it.agent_count)?, spans(run));
            Some(Shortfall {
                set: peak.set,
                from: self.start(run.first()?.quarter),
                to: self.start(run.last()?.quarter + 1),
                agent_count: peak.agent_count,
                peak_at: self.start(peak.quarter) + Millis(QUARTER.0 / 2),
                missing,
                unstaffed,
            })
        };
        let runs = named.values().flat_map(|gaps| gaps.chunk_by(|one, next| one.quarter + 1 == next.quarter));
        let mut shortfalls: Vec<Shortfall> = runs.filter_map(shortfall).collect();
        shortfalls.sort_by_key(Shortfall::rank);
        shortfalls
    }
}

/// The missing agents' time, and the time without any agent.
fn spans(gaps: &[Gap]) -> (Millis, Millis) {
    let span = |count: fn(&Gap) -> i64| Millis(gaps.iter().map(count).sum::<i64>() * QUARTER.0);
    (span(|it| it.agent_count.into()), span(|it| it.unstaffed.into()))
}
