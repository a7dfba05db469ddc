//! Finds times for a meeting, coaching or training within the shifts of a draft.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift, WorkforceFact};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::planner::{ACTIVITY_COUNT_MAX, shifts_changed};
use super::{Cover, Need, Planner, QUARTER, Rejection, Week};

const AGENT_COUNT_MAX: usize = 200;
const MINUTE: Millis = Millis::from_secs(60);

/// An activity for several agents, at a time that is still to be found.
#[derive(Debug, Clone)]
pub struct ActivityRequest {
    pub agent_ids: Vec<AgentId>,
    pub kind: PlannedKind,
    pub length: Millis,
    /// The earliest start and the latest end.
    pub window: (Timestamp, Timestamp),
    /// No two agents have it at once. Otherwise all have it together.
    pub one_at_a_time: bool,
}

/// An agent's time for an activity.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Attendance {
    pub from: Timestamp,
    pub to: Timestamp,
    pub agent_id: AgentId,
}

/// A possible start, and the shifts that are on queue for the activity's whole length from then.
type Slot<'s> = (Timestamp, Vec<&'s Shift>);

impl Planner<'_> {
    /// Adds an activity to the draft for as many of the agents as can have it, where the cover can best spare them.
    ///
    /// # Errors
    /// When the request is malformed, an agent is unknown, or no agent is on queue at a time that fits.
    pub fn plan_activity(
        &self,
        week: &Week,
        need: &Need,
        request: &ActivityRequest,
        author: &str,
    ) -> Result<(WorkforceFact, Vec<Attendance>), Rejection> {
        self.check_activity(request)?;
        let (slots, cover) = (self.slots(week, request), self.cover(week, need, true));
        let cost = |from: Timestamp, shifts: &[&Shift]| {
            cost(week, need, &cover, shifts, (from, from + request.length))
        };
        let chosen: Vec<(Timestamp, &Shift)> = if request.one_at_a_time {
            one_each(&slots, cost)
        } else {
            let best = slots.iter().min_by_key(|(from, shifts)| (Reverse(shifts.len()), cost(*from, shifts)));
            best.iter().flat_map(|(from, shifts)| shifts.iter().map(|it| (*from, *it))).collect()
        };
        if chosen.is_empty() {
            return Err(Rejection::NotPossible(
                "none of these agents is on queue for that long in the coming part of that time",
            ));
        }
        let (mut removed, mut added, mut attendances) = (Vec::new(), Vec::new(), Vec::new());
        for (from, shift) in chosen {
            let (to, mut changed) = (from + request.length, shift.clone());
            changed.activities.push(PlannedActivity { from, to, kind: request.kind });
            changed.activities.sort();
            removed.push(shift.clone());
            added.push(changed);
            attendances.push(Attendance { from, to, agent_id: shift.agent_id.clone() });
        }
        attendances.sort();
        Ok((shifts_changed(week, false, removed, added, author), attendances))
    }

    fn check_activity(&self, request: &ActivityRequest) -> Result<(), Rejection> {
        let ActivityRequest { agent_ids, kind, length, window: (from, to), .. } = request;
        let problem = if !(1..=AGENT_COUNT_MAX).contains(&agent_ids.len())
            || BTreeSet::from_iter(agent_ids).len() < agent_ids.len()
        {
            "an activity is for 1 to 200 agents, each named once"
        } else if !kind.is_work() {
            "the activity is a meeting, coaching or training"
        } else if !(5 * MINUTE.0..=720 * MINUTE.0).contains(&length.0) || length.0 % MINUTE.0 != 0 {
            "an activity lasts whole minutes, from 5 minutes to 12 hours"
        } else if *to < *from + *length {
            "the activity is longer than the time from its earliest start to its latest end"
        } else {
            let unknown =
                agent_ids.iter().find(|it| self.directory.last_agent(it, self.now.max(*from)).is_none());
            return unknown.map_or(Ok(()), |it| Err(Rejection::UnknownAgent(it.clone())));
        };
        Err(Rejection::Malformed(problem.to_owned()))
    }

    fn slots(&self, week: &Week, request: &ActivityRequest) -> Vec<Slot<'_>> {
        let ((first, end), length) = (request.window, request.length);
        // Appointments in a row leave no rest that is too short for another.
        let step = QUARTER.0 * if request.one_at_a_time { (length.0 + QUARTER.0 - 1) / QUARTER.0 } else { 1 };
        let earliest = self.now.max(week.midnight(0));
        let first = first + Millis(((earliest.0 - first.0).max(0) + step - 1) / step * step);
        let shifts = request.agent_ids.iter().flat_map(|it| self.roster(week).shifts_of(it, true));
        let shifts: Vec<&Shift> = shifts.filter(|it| it.activities.len() < ACTIVITY_COUNT_MAX).collect();
        let slot = |from: Timestamp| {
            let free = |it: &&Shift| it.on_queue().any(|it| it.0 <= from && from + length <= it.1);
            let mut free: Vec<&Shift> = shifts.iter().copied().filter(free).collect();
            free.dedup_by_key(|it| &it.agent_id);
            (from, free)
        };
        (first.0..=end.min(week.midnight(8)).0 - length.0)
            .step_by(step as usize)
            .map(Timestamp)
            .map(slot)
            .collect()
    }
}

/// What it costs to take shifts off queue in a span: the agents that are newly missing, then the load on the others.
fn cost(
    week: &Week,
    need: &Need,
    cover: &Cover<'_>,
    shifts: &[&Shift],
    (from, to): (Timestamp, Timestamp),
) -> (i64, i64) {
    let mut away: BTreeMap<usize, i64> = BTreeMap::new();
    for set in shifts.iter().flat_map(|it| need.skills.sets_of(&it.agent_id, it.from)) {
        *away.entry(*set).or_default() += 1;
    }
    let quarter = |at: Timestamp| (at.since(week.midnight(0)).0 / QUARTER.0) as usize;
    let (mut missing, mut load) = (0, 0);
    for (set, count) in away {
        for at in quarter(from)..=quarter(to - Millis(1)) {
            let needed = need.counts[set].get(at).copied().map_or(0, i64::from);
            let present = cover.skilled[set].get(at).copied().map_or(0, i64::from);
            missing += (needed - (present - count)).clamp(0, count);
            load += 1_000 * (needed + 1) / ((present - count).max(0) + 1);
        }
    }
    (missing, load)
}

/// Gives as many agents as possible a slot of their own: a bipartite matching by augmenting paths, cheapest slots first.
fn one_each<'s>(
    slots: &[Slot<'s>],
    cost: impl Fn(Timestamp, &[&Shift]) -> (i64, i64),
) -> Vec<(Timestamp, &'s Shift)> {
    let mut options: AgentSlots<'s> = BTreeMap::new();
    for (from, shifts) in slots {
        shifts.iter().for_each(|it| options.entry(&it.agent_id).or_default().push((*from, it)));
    }
    options.values_mut().for_each(|own| own.sort_by_cached_key(|(from, shift)| cost(*from, &[shift])));
    let mut taken = BTreeMap::new();
    for agent_id in options.keys() {
        assign(agent_id, &options, &mut taken, &mut BTreeSet::new());
    }
    taken.into_iter().collect()
}

type AgentSlots<'s> = BTreeMap<&'s AgentId, Vec<(Timestamp, &'s Shift)>>;

/// Finds a slot for an agent, if need be by moving others. The recursion is as deep as there are agents.
fn assign<'s>(
    agent_id: &AgentId,
    options: &AgentSlots<'s>,
    taken: &mut BTreeMap<Timestamp, &'s Shift>,
    tried: &mut BTreeSet<Timestamp>,
) -> bool {
    let own = &options[agent_id];
    let found = own.iter().find(|it| !taken.contains_key(&it.0)).or_else(|| {
        own.iter().find(|(from, _)| {
            let holder = taken[from];
            tried.insert(*from) && assign(&holder.agent_id, options, taken, tried)
        })
    });
    found.map(|(from, shift)| taken.insert(*from, shift)).is_some()
}
