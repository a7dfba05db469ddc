//! The days of a history that say nothing about demand: gaps in the log, dead lines and test calls.

use std::array::from_fn;
use std::collections::BTreeSet;

use jiff::civil::Date;

use super::demand::{DayDemand, SLOT_COUNT, weekday};
use super::level::{CLIP, median};
use super::model::{Day, UnusualDay};

/// Fewer missing contacts than this can be chance, and show no outage.
const OUTAGE_COUNT_MIN: f64 = 20.0;
/// The same for successive days without any contact, which are far less likely.
const GAP_COUNT_MIN: f64 = 8.0;
/// A day with less than this share of what its weekday has had twice has only test calls.
const TRICKLE_SHARE: f64 = 0.05;

/// The days of each run without contacts that is too long for chance. A small queue's single days do not show a gap.
/// `days` are successive. A weekday that never has contacts is closed, and is in no gap.
pub(super) fn gaps(days: &[Day<'_>]) -> BTreeSet<Date> {
    let busy = |nth: usize| {
        days.iter()
            .filter(move |it| weekday(it.date) == nth)
            .map(|it| it.demand.total())
            .filter(|it| *it > 0.0)
    };
    let usual: [f64; 7] = from_fn(|nth| median(busy(nth)));
    // Less one, because these are only the days that had a contact.
    let missing =
        |run: &[Day<'_>]| run.iter().map(|it| (usual[weekday(it.date)] - 1.0).max(0.0)).sum::<f64>();
    let runs = days.split(|it| it.demand.total() > 0.0).filter(|run| missing(run) >= GAP_COUNT_MIN);
    let seen = |day: &Day<'_>, count: usize| busy(weekday(day.date)).nth(count - 1).is_some();
    // One busy day of a weekday may have been an exception, but not in a run that is a gap anyway.
    let in_gap = |run: &[Day<'_>]| {
        let certain = run.len() >= 7 || run.iter().any(|it| seen(it, 2));
        Vec::from_iter(run.iter().filter(|it| certain && seen(it, 1)).map(|it| it.date))
    };
    runs.flat_map(in_gap).collect()
}

/// The days of one weekday without those on which the log has a gap or a line was dead.
pub(super) fn without_outages<'a>(mut days: Vec<Day<'a>>, unusual: &mut Vec<UnusualDay>) -> Vec<Day<'a>> {
    let mut totals: Vec<f64> = days.iter().map(|it| it.demand.total()).collect();
    totals.sort_by(f64::total_cmp);
    let trickle = TRICKLE_SHARE * totals.iter().nth_back(1).unwrap_or(&0.0);
    let busy: Vec<&DayDemand> = days.iter().map(|it| it.demand).filter(|it| it.total() > trickle).collect();
    if busy.len() < 2 {
        return days;
    }
    let half_hour = |day: &DayDemand, nth: usize| f64::from(day.offered[2 * nth] + day.offered[2 * nth + 1]);
    let medians: [f64; SLOT_COUNT / 2] = from_fn(|nth| median(busy.iter().map(|it| half_hour(it, nth))));
    let usual = median(busy.iter().map(|it| it.total()));
    let limit = OUTAGE_COUNT_MIN.max(CLIP * medians.iter().sum::<f64>());
    let interrupted = |day: &DayDemand| {
        let empty = medians.iter().enumerate().filter(|(nth, _)| half_hour(day, *nth) == 0.0);
        empty.map(|(_, median)| median).sum::<f64>() >= limit
    };
    // The same gap in two weeks running is a change of opening hours.
    let hours_changed = busy.iter().rev().take(2).all(|it| interrupted(it));
    days.retain(|Day { date, demand: day, .. }| {
        let outage = interrupted(day) && (!hours_changed || day.total() <= trickle)
            || day.total() < trickle && trickle > 1.0;
        if outage && day.total() > 0.0 {
            unusual.push(UnusualDay { date: *date, offered: day.total(), usual, interrupted: true });
        }
        !outage
    });
    days
}
