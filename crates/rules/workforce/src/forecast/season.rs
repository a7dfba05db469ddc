//! A queue's yearly season: how far each date of the last year lay from that year's trend.

use jiff::civil::Date;

use super::demand::{add_days, days_between};
use super::level::{DayLevel, day_levels, median, median_log, median_of_sorted, misfit, noise};
use super::shifts::LevelShifts;

/// The days before a forecast's eight weeks that it learns the season from.
pub const SEASON_DAY_COUNT: i32 = 366;
/// A year may lack its first week, as when it begins with holidays.
const AGE_MIN: i32 = 357;
/// With fewer known days, the history is mostly gaps.
const KNOWN_COUNT_MIN: usize = 150;
/// With so many days that are known in both years, these tell the growth.
const OVERLAP_COUNT_MIN: usize = 14;
/// The days either side of a date whose median is its level, each with the standard errors that a difference must exceed.
/// Three weeks show a slow wave, and one week shows a peak such as Christmas.
const SCALES: [(i32, f64); 2] = [(10, 1.5), (3, 3.0)];
/// The standard error of a median over that of a mean.
const MEDIAN_ERROR: f64 = 1.25;
const FACTOR_MAX: f64 = 10.0;
/// This year's season can be from none to twice as strong as last year's, in so many tenths.
const STRENGTH_TENTHS_MAX: u8 = 20;

#[derive(Debug, Clone)]
pub(super) struct Season {
    origin: Date,
    /// Without the trend, and around zero. Never empty.
    days: Vec<DayLevel>,
    noise: f64,
    /// The power of last year's factors.
    strength: f64,
}

impl Season {
    /// `totals` are in the order of their dates, up to `origin`. `None` with less than a year.
    pub fn fit(totals: &[(Date, f64)], origin: Date) -> Option<Self> {
        if days_between(totals.first()?.0, origin) < AGE_MIN {
            return None;
        }
        let mut days = day_levels(totals);
        if days.len() < KNOWN_COUNT_MIN {
            return None;
        }
        let (noise, trend) = (noise(&days), trend(&days));
        days.iter_mut().zip(trend).for_each(|(day, trend)| day.log -= trend);
        let middle = median_log(&days);
        days.iter_mut().for_each(|it| it.log -= middle);
        Some(Self { origin, days, noise, strength: 1.0 })
    }

    /// The level shifts of the last weeks' `totals`, apart from the season. A peak that is weaker or stronger than last year's
    /// looks like a shift, and would outlast itself. So if another strength leaves no shift, the season takes that strength.
    pub fn level_shifts(&mut self, totals: &[(Date, f64)]) -> LevelShifts {
        let factors: Vec<f64> = totals.iter().map(|(date, _)| self.factor(*date)).collect();
        let without = |strength: f64| -> Vec<(Date, f64)> {
            totals
                .iter()
                .zip(&factors)
                .map(|((date, total), factor)| (*date, total / factor.powf(strength)))
                .collect()
        };
        let shifts = LevelShifts::find(&without(1.0), self.origin);
        if shifts.all.is_empty() {
            return shifts;
        }
        let strengths = (0..=STRENGTH_TENTHS_MAX).map(|it| f64::from(it) / 10.0);
        let misfits = strengths.map(|it| (misfit(&day_levels(&without(it))), it));
        let strength = misfits.min_by(|one, other| one.0.total_cmp(&other.0)).map_or(1.0, |it| it.1);
        let others = LevelShifts::find(&without(strength), self.origin);
        if !others.all.is_empty() {
            return shifts;
        }
        self.strength = strength;
        others
    }

    /// The volume around a date over that of an ordinary time of the year.
    pub fn factor(&self, date: Date) -> f64 {
        let mut years_before = (1..).map_while(|count| date.checked_sub(jiff::Span::new().years(count)).ok());
        let known = years_before.find(|it| *it <= self.origin);
        let date = known.unwrap_or(date).max(self.days[0].date);
        let (mut log, mut wider) = (0.0, 0.0);
        for (radius, multiple) in SCALES {
            let place = |date: Date| self.days.partition_point(|it| it.date < date);
            let near = &self.days[place(add_days(date, -radius))..place(add_days(date, radius + 1))];
            // One or two days may be odd ones.
            if near.len() >= 3 {
                let (level, error) =
                    (median_log(near), MEDIAN_ERROR * self.noise / (near.len() as f64).sqrt());
                log += shrunk(level - wider, multiple * error);
                wider = level;
            }
        }
        (self.strength * log).exp().clamp(FACTOR_MAX.recip(), FACTOR_MAX)
    }
}

/// The non-negative garrote: zero within the threshold, and nearly unchanged far beyond it.
fn shrunk(value: f64, threshold: f64) -> f64 {
    if value.abs() > threshold { value - threshold * threshold / value } else { 0.0 }
}

/// The part of each day's level that has lasted: the monotone path from the first days to the same days a year later.
/// Without it, last year's ramp-up would be expected again.
fn trend(days: &[DayLevel]) -> Vec<f64> {
    let year_before =
        |day: &DayLevel| days.binary_search_by_key(&add_days(day.date, -364), |it| it.date).ok();
    let overlap: Vec<f64> = days.iter().filter_map(|it| Some(it.log - days[year_before(it)?].log)).collect();
    let first = median_log(&days[..7]);
    let growth = match overlap.len() {
        ..OVERLAP_COUNT_MIN => median_log(&days[days.len() - 7..]) - first,
        _ => median(overlap),
    };
    // Isotonic regression by medians: adjacent blocks that are out of order are pooled.
    let (sign, mut blocks) = (growth.signum(), Vec::<Vec<f64>>::new());
    for day in days {
        let mut block = vec![sign * day.log];
        while let Some(mut before) = blocks.pop_if(|it| median_of_sorted(it) > median_of_sorted(&block)) {
            before.append(&mut block);
            before.sort_by(f64::total_cmp);
            block = before;
        }
        blocks.push(block);
    }
    let level = |block: &[f64]| {
        (sign * median_of_sorted(block)).clamp(first + growth.min(0.0), first + growth.max(0.0))
    };
    blocks.iter().flat_map(|it| std::iter::repeat_n(level(it), it.len())).collect()
}
