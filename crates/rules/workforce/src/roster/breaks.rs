//! The breaks of one shift: which it needs, where they go, and whether they are enough.

use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift};
use trunkline_model::vocabulary::Millis;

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

/// Adds breaks that divide the work evenly. A break gives way to training, and is left out when it fits nowhere.
pub(super) fn place(shift: &mut Shift, breaks: &[Millis]) {
    let work = shift.to.since(shift.from) - breaks.iter().copied().sum::<Millis>();
    let mut taken = 0;
    for (nth, length) in (1..).zip(breaks) {
        let wanted = whole_quarters(work.0 * nth / (breaks.len() as i64 + 1) - QUARTER.0 / 2) + taken;
        taken += length.0;
        let offsets = (0..96).flat_map(|step| [wanted + step * QUARTER.0, wanted - step * QUARTER.0]);
        let starts = offsets.map(|offset| shift.from + Millis(offset));
        let mut options =
            starts.map(|from| PlannedActivity { from, to: from + *length, kind: PlannedKind::Break });
        let free = |it: &PlannedActivity| {
            let clear = shift.activities.iter().all(|other| other.to <= it.from || it.to <= other.from);
            clear && shift.from < it.from && it.to < shift.to
        };
        let found = options.find(free);
        shift.activities.extend(found);
    }
    shift.activities.sort();
}

/// What is wrong with a shift's breaks. A break at the start or the end interrupts no work, and does not count.
pub(super) fn problem(rules: &WorkRules, shift: &Shift) -> Option<String> {
    let counts = |it: &&PlannedActivity| {
        let inside = shift.from < it.from && it.to < shift.to;
        it.kind == PlannedKind::Break && inside && it.to.since(it.from) >= rules.break_ms_min
    };
    let breaks = || shift.activities.iter().filter(counts);
    let (taken, needed) =
        (breaks().map(|it| it.to.since(it.from)).sum::<Millis>(), rules.break_for(shift.work()));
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
