//! Day totals without their weekly pattern: the input of level shifts and of the yearly season.

use jiff::civil::Date;

use super::demand::weekday;

/// A day's total counts within this share of its usual total.
pub(super) const CLIP: f64 = 0.25;
/// A weekday with less than this share of the busiest one's contacts says too little about the level.
const WEEKDAY_SHARE_MIN: f64 = 0.1;
/// The standard deviation of a normal distribution over its median absolute deviation.
const DEVIATION_PER_MEDIAN: f64 = 1.4826;

#[derive(Debug, Clone, Copy)]
pub(super) struct DayLevel {
    pub date: Date,
    pub total: f64,
    /// The usual total of its weekday.
    pub usual: f64,
    /// The logarithm of the total over the usual one.
    pub log: f64,
    /// 1 for the busiest weekday, and less for those in which chance counts more.
    pub weight: f64,
}

/// The levels of the days that say enough about it. `totals` is in the order of its dates.
pub(super) fn day_levels(totals: &[(Date, f64)]) -> Vec<DayLevel> {
    let mut usual = by_weekday(totals.iter().copied());
    // A plain median puts some weekdays before a shift and others after it. So each day is compared with its neighbours.
    // Their mean is right on a ramp, where their median is the day itself. Their median is right beside a step.
    for by_mean in [true, false] {
        let relative = totals.iter().enumerate().filter_map(|(nth, (date, total))| {
            let near = &totals[nth.saturating_sub(3)..totals.len().min(nth + 4)];
            let near =
                near.iter().map(|(date, total)| (*total, usual[weekday(*date)])).filter(|it| it.1 > 0.0);
            let level = if by_mean {
                near.clone().map(|it| it.0).sum::<f64>() / near.map(|it| it.1).sum::<f64>()
            } else {
                weighted_median(near.map(|(total, usual)| (total / usual, usual)))
            };
            (level > 0.0).then(|| (*date, total / level))
        });
        usual = by_weekday(relative);
    }
    let busiest = usual.into_iter().fold(0.0, f64::max);
    let level = |(date, total): &(Date, f64)| {
        let usual = usual[weekday(*date)];
        let (log, weight) = ((total.max(0.5) / usual).ln(), (usual / busiest).sqrt());
        (usual > WEEKDAY_SHARE_MIN * busiest).then_some(DayLevel {
            date: *date,
            total: *total,
            usual,
            log,
            weight,
        })
    };
    totals.iter().filter_map(level).collect()
}

fn by_weekday(totals: impl Iterator<Item = (Date, f64)>) -> [f64; 7] {
    let mut weekdays: [Vec<f64>; 7] = Default::default();
    totals.for_each(|(date, total)| weekdays[weekday(date)].push(total));
    weekdays.map(median)
}

/// The standard deviation of the logarithm of a busy day's level. Differences of near days hardly see a shift or a season.
pub(super) fn noise(days: &[DayLevel]) -> f64 {
    let difference = |[one, _, other]: &[DayLevel; 3]| {
        (one.log - other.log).abs() / f64::hypot(one.weight.recip(), other.weight.recip())
    };
    DEVIATION_PER_MEDIAN * median(days.array_windows().map(difference))
}

pub(super) fn median_log(days: &[DayLevel]) -> f64 {
    weighted_median(days.iter().map(|it| (it.log, it.weight)))
}

/// How far some days lie from one level.
pub(super) fn misfit(days: &[DayLevel]) -> f64 {
    let middle = median_log(days);
    days.iter().map(|it| (it.log - middle).abs() * it.weight).sum()
}

/// The days' contacts over their usual ones, with odd days clipped.
pub(super) fn mean_level(days: &[DayLevel]) -> f64 {
    let middle = weighted_median(days.iter().map(|it| (it.total / it.usual, it.usual)));
    let clipped = days.iter().map(|it| clipped(it.total, middle * it.usual));
    clipped.sum::<f64>().max(0.5) / days.iter().map(|it| it.usual).sum::<f64>()
}

/// How far from its usual total a day counts. Small counts vary by more than a quarter through chance alone.
pub(super) fn reach(usual: f64) -> f64 {
    (usual * CLIP).max(2.0 * (usual + 1.0).sqrt())
}

pub(super) fn clipped(total: f64, usual: f64) -> f64 {
    total.clamp(usual - reach(usual), usual + reach(usual))
}

/// Zero without values.
pub(super) fn median(values: impl IntoIterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.into_iter().collect();
    values.sort_by(f64::total_cmp);
    median_of_sorted(&values)
}

pub(super) fn median_of_sorted(values: &[f64]) -> f64 {
    match values.len() {
        0 => 0.0,
        count => (values[(count - 1) / 2] + values[count / 2]) / 2.0,
    }
}

/// Of pairs of a value and its weight; zero without any.
fn weighted_median(values: impl Iterator<Item = (f64, f64)>) -> f64 {
    let mut values: Vec<(f64, f64)> = values.collect();
    values.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut rest = values.iter().map(|it| it.1).sum::<f64>() / 2.0;
    let middle = values.into_iter().find(|(_, weight)| {
        rest -= weight;
        rest <= 0.0
    });
    middle.map_or(0.0, |it| it.0)
}
