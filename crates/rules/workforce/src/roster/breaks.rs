//! The breaks of one shift: which it needs, where they go, and whether they are enough.

use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::week::{QUARTER, hours};

fn whole_quarters(ms: i64) -> i64 {
    (ms + QUARTER.0 - 1) / QUARTER.0 * QUARTER.0
}

/// The shortest breaks, in whole quarter-hours, that a shift of this length needs.
pub(super) fn needed(rules: &WorkRules, length: Millis) -> Vec<Millis> {
    let mut totals = (0..=length.0 / 2).step_by(QUARTER.0 as usize);
    let total = totals.find(|total| *total >= rules.break_for(length - Millis(*total)).0).unwrap_or(0);
    let piece_min = whole_quarters(rules.break_ms_min.0.max(1));
    let stretch = rules.stretch_ms_max.0 / QUARTER.0 * QUARTER.0;
    let too_long =
        |count: i64| stretch > 0 && length.0 - total.max(count * piece_min) > stretch * (count + 1);
    let count = (i64::from(total > 0)..12).find(|count| !too_long(*count)).unwrap_or(1);
    (0..count).map(|_| Millis(whole_quarters(total / count).max(piece_min))).collect()
}

/// Adds the breaks that each part of a shift needs. If its gap is too short a rest, it adds those of a shift in one piece.
pub(super) fn place_needed(shift: &mut Shift, rules: &WorkRules) {
    let (bare, parts) = (shift.clone(), parts(shift));
    for (from, to) in &parts {
        place_in(shift, (*from, *to), &needed(rules, to.since(*from)));
    }
    if parts.len() > 1 && problem(rules, shift).is_some() {
        *shift = bare;
        place(shift, &needed(rules, parts.iter().map(|it| it.1.since(it.0)).sum()));
    }
}

/// Adds breaks, each to the part of the shift that has the longest work between two.
pub(super) fn place(shift: &mut Shift, breaks: &[Millis]) {
    let mut parts: Vec<_> = parts(shift).into_iter().map(|it| (it, Vec::new())).collect();
    for length in breaks {
        let longest =
            parts.iter_mut().rev().max_by_key(|((from, to), own)| to.since(*from).0 / (own.len() as i64 + 1));
        if let Some((_, own)) = longest {
            own.push(*length);
        }
    }
    for (part, own) in parts {
        place_in(shift, part, &own);
    }
}

fn parts(shift: &Shift) -> Vec<(Timestamp, Timestamp)> {
    shift.spans_outside(|kind| kind == PlannedKind::Gap).collect()
}

/// Adds breaks that divide a part's work evenly. A break gives way to other activities, and is left out when it fits nowhere.
fn place_in(shift: &mut Shift, (start, end): (Timestamp, Timestamp), breaks: &[Millis]) {
    let work = end.since(start) - breaks.iter().copied().sum::<Millis>();
    let mut taken = 0;
    for (nth, length) in (1..).zip(breaks) {
        let wanted = whole_quarters(work.0 * nth / (breaks.len() as i64 + 1) - QUARTER.0 / 2) + taken;
        taken += length.0;
        let offsets = (0..96).flat_map(|step| [wanted + step * QUARTER.0, wanted - step * QUARTER.0]);
        let starts = offsets.map(|offset| start + Millis(offset));
        let mut options =
            starts.map(|from| PlannedActivity { from, to: from + *length, kind: PlannedKind::Break });
        let free = |it: &PlannedActivity| {
            let clear = shift.activities.iter().all(|other| other.to <= it.from || it.to <= other.from);
            clear && start < it.from && it.to < end
        };
        let found = options.find(free);
        shift.activities.extend(found);
    }
    shift.activities.sort();
}

/// What is wrong with a shift's breaks. A break at the start or the end interrupts no work, and does not count. A gap does.
pub(super) fn problem(rules: &WorkRules, shift: &Shift) -> Option<String> {
    let counts = |it: &&PlannedActivity| {
        let inside = shift.from < it.from && it.to < shift.to;
        matches!(it.kind, PlannedKind::Break | PlannedKind::Gap)
            && inside
            && it.to.since(it.from) >= rules.break_ms_min
    };
    let breaks = || shift.activities.iter().filter(counts);
    let (taken, needed) =
        (breaks().map(|it| it.to.since(it.from)).sum::<Millis>(), rules.break_for(shift.work_and_leave()));
    if needed > taken {
        return Some(format!("{} of breaks, less than {}", hours(taken), hours(needed)));
    }
    let starts = std::iter::once(shift.from).chain(breaks().map(|it| it.to));
    let longest =
        starts.zip(breaks().map(|it| it.from).chain([shift.to])).map(|(from, to)| to.since(from)).max()?;
    let most = rules.stretch_ms_max;
    (most > Millis::ZERO && longest > most)
        .then(|| format!("{} without a break, more than {}", hours(longest), hours(most)))
}
