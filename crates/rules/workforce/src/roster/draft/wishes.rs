//! What it costs that a week suits an agent badly. The costs are in proportion to those of `demand.rs`.

use std::collections::BTreeSet;

use trunkline_model::facts::workforce::{PatternDayKind, PlannedKind, RequestStatus, Shift};
use trunkline_model::vocabulary::{AgentId, Timestamp};

use super::{Priority, ShiftOption};
use crate::roster::patterns::{ShiftCounts, WeekPattern};
use crate::roster::week::local;
use crate::roster::{Planner, Week};

/// Of a shift during leave that is requested and not yet decided: more than a preference.
const REQUESTED_LEAVE_COST: i32 = 7_000;
/// Of a shift against a preference: more than a weekend and its share together.
const PREFERENCE_COST: i32 = 6_000;
/// Of a night or weekend shift for the agent with the largest share of them so far. It is nothing for the one with the smallest.
const SHARE_COST: i32 = 4_000;
/// Of a weekend with work, which gives both of its days to the same agents.
pub(super) const WEEKEND_COST: i32 = 1_000;
/// Of a single day off between working days.
const SINGLE_DAY_OFF_COST: i32 = 1_000;
/// Of a split shift, so that it is chosen only where it covers more.
const SPLIT_COST: i32 = 2_000;
/// Of an hour of spread in a week's starts.
pub(super) const SPREAD_COST: i32 = 400;
/// An agent's share counts as if it had had so many more shifts with the group's share, so that a new agent has that one.
const PRIOR_SHIFT_COUNT: f64 = 5.0;

pub(super) struct Wishes {
    preferences: WeekPattern,
    requested_leave: Vec<(Timestamp, Timestamp)>,
    night_cost: i32,
    weekend_cost: i32,
    priority: Priority,
}

impl Wishes {
    /// In the order of `agent_ids`.
    pub fn of_all(
        planner: &Planner<'_>,
        week: &Week,
        agent_ids: &BTreeSet<&AgentId>,
        priority: Priority,
    ) -> Vec<Self> {
        let counts: Vec<ShiftCounts> =
            agent_ids.iter().map(|it| planner.shift_counts(week, it, std::iter::empty())).collect();
        let costs =
            share_costs(&counts, |it| it.night).into_iter().zip(share_costs(&counts, |it| it.weekend));
        let wishes = |(agent_id, (night_cost, weekend_cost)): (&&AgentId, _)| Self {
            preferences: planner.preferences(week, agent_id),
            requested_leave: planner.leave(
                agent_id,
                RequestStatus::Requested,
                week.midnight(0),
                week.midnight(7),
            ),
            night_cost,
            weekend_cost,
            priority,
        };
        agent_ids.iter().zip(costs).map(wishes).collect()
    }

    pub fn cost(&self, day: usize, option: &ShiftOption) -> i32 {
        let shift = &option.shifts[day];
        let admitted = self.preferences.admits(day, shift);
        // A night within a preferred window is no burden to share.
        let wanted = admitted && self.preferences.days[day].kind == PatternDayKind::Window;
        let shares =
            i32::from(option.night && !wanted) * self.night_cost + i32::from(day >= 5) * self.weekend_cost;
        let requested = self.requested_leave.iter().any(|(from, to)| (*from..*to).contains(&shift.from));
        self.weighted(
            i32::from(!admitted) * PREFERENCE_COST
                + shares
                + i32::from(shift.has(PlannedKind::Gap)) * SPLIT_COST,
        ) + i32::from(requested) * REQUESTED_LEAVE_COST
    }

    /// An agent with a preference for days off has said where they should be.
    pub fn single_day_off_cost(&self) -> i32 {
        let chosen = self.preferences.days.iter().any(|it| it.kind == PatternDayKind::Off);
        i32::from(!chosen) * self.weighted(SINGLE_DAY_OFF_COST)
    }

    pub fn weighted(&self, cost: i32) -> i32 {
        match self.priority {
            Priority::Cover => cost / 4,
            Priority::Balanced => cost,
            Priority::Agents => cost * 4,
        }
    }
}

/// Half of the cost goes by rank, which tells agents apart also when some never work nights. Half goes by the distance from the
/// smallest share, which finds an agent that is far behind.
fn share_costs(counts: &[ShiftCounts], part: fn(&ShiftCounts) -> u32) -> Vec<i32> {
    let usual = f64::from(counts.iter().map(part).sum::<u32>())
        / f64::from(counts.iter().map(|it| it.all).sum::<u32>().max(1));
    let share = |it: &ShiftCounts| {
        (f64::from(part(it)) + usual * PRIOR_SHIFT_COUNT) / (f64::from(it.all) + PRIOR_SHIFT_COUNT)
    };
    let mut shares: Vec<f64> = counts.iter().map(share).collect();
    shares.sort_by(f64::total_cmp);
    let (least, range) =
        shares.first().zip(shares.last()).map_or((0.0, 0.0), |(least, most)| (*least, most - least));
    let cost = |share: f64| {
        let rank = shares.partition_point(|other| *other < share) as f64 / (shares.len() - 1).max(1) as f64;
        let distance = if range > 0.0 { (share - least) / range } else { 0.0 };
        (rank.midpoint(distance) * f64::from(SHARE_COST)) as i32
    };
    counts.iter().map(share).map(cost).collect()
}

/// A shift's start in minutes after 03:00, so that 23:00 and 01:00 are near each other.
pub(super) fn start_minute(week: &Week, shift: &Shift) -> i32 {
    let time = local(&week.zone, shift.from);
    (i32::from(time.hour()) + 21) % 24 * 60 + i32::from(time.minute())
}
