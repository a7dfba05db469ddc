//! Moves the breaks of a draft to where their agents' skills are missed least.

use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::{PlannedKind, Shift};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_solver::Demand;

use crate::roster::breaks;
use crate::roster::week::{QUARTER, Week};

/// How far a break may move, in quarter-hours.
const BREAK_PLAY: i64 = 4;
/// The passes over all breaks. A break that has moved can make room for an earlier one.
const PASS_COUNT: usize = 3;

pub(super) struct PlannedShift<'a> {
    pub shift: Shift,
    /// The demand curves in which it counts.
    pub curves: &'a [usize],
    /// `None` for a published shift, whose breaks stay.
    pub rules: Option<&'a WorkRules>,
}

pub(super) fn move_breaks(week: &Week, demand: &[Vec<Demand>], shifts: &mut [PlannedShift<'_>]) {
    let quarter_count = demand.first().map_or(0, Vec::len);
    let mut present = vec![vec![0; quarter_count]; demand.len()];
    let add = |present: &mut [Vec<i32>], curves: &[usize], (from, to): (Timestamp, Timestamp), step: i32| {
        let quarters = week.quarters(from, to, quarter_count);
        for curve in curves {
            present[*curve][quarters.clone()].iter_mut().for_each(|it| *it += step);
        }
    };
    for it in &*shifts {
        it.shift.on_queue().for_each(|span| add(&mut present, it.curves, span, 1));
    }
    let planned: Vec<_> = shifts.iter().map(|it| it.shift.activities.clone()).collect();
    for _ in 0..PASS_COUNT {
        for (PlannedShift { shift, curves, rules }, planned) in shifts.iter_mut().zip(&planned) {
            // A break that moved out of leave would put work into it.
            let Some(rules) = rules.filter(|_| !shift.has(PlannedKind::Leave)) else { continue };
            for (nth, planned) in planned.iter().enumerate().filter(|it| it.1.kind == PlannedKind::Break) {
                let current = shift.activities[nth];
                add(&mut present, curves, (current.from, current.to), 1);
                let saving = |from: Timestamp, to: Timestamp| -> i64 {
                    let quarters = week.quarters(from, to, quarter_count);
                    let cells =
                        quarters.flat_map(|quarter| curves.iter().map(move |curve| (*curve, quarter)));
                    cells
                        .map(|(curve, at)| i64::from(demand[curve][at].marginal(present[curve][at] - 1)))
                        .sum()
                };
                let earliest = nth.checked_sub(1).map_or(shift.from, |it| shift.activities[it].to);
                let latest = shift.activities.get(nth + 1).map_or(shift.to, |it| it.from);
                let mut best = (saving(current.from, current.to), current);
                for step in (0..=BREAK_PLAY).flat_map(|it| [it, -it]).skip(1).map(|it| Millis(it * QUARTER.0))
                {
                    let (from, to) = (planned.from + step, planned.to + step);
                    // Half an hour of work stays on each side.
                    let apart = earliest + QUARTER < from && to + QUARTER < latest;
                    (shift.activities[nth].from, shift.activities[nth].to) = (from, to);
                    let saving = saving(from, to);
                    if apart && saving > best.0 && breaks::problem(rules, shift).is_none() {
                        best = (saving, shift.activities[nth]);
                    }
                }
                shift.activities[nth] = best.1;
                add(&mut present, curves, (best.1.from, best.1.to), -1);
            }
        }
    }
}
