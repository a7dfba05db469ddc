//! Finds the lasting changes of a queue's level.
//!
//! Binary segmentation cuts the days into runs of a week or more. Neighbours whose levels are too close are then joined again.

use std::ops::Range;

use jiff::civil::Date;

use super::demand::{add_days, days_between};
use super::level::{CLIP, DayLevel, day_levels, mean_level, median_log, misfit, noise};

/// A level has lasted after so many days, of which [`SEEN_COUNT_MIN`] must be known.
const LASTING_DAY_COUNT: i32 = 7;
const SEEN_COUNT_MIN: usize = 4;
/// Until a level has lasted so long, most of its days and its last ones must confirm it, and it may be doubted.
const SETTLED_DAY_COUNT: i32 = 21;
/// A smaller change is left to the recent level.
const FACTOR_MIN: f64 = 1.15;
/// A change must be so many times a day's noise, unless it is more than [`FACTOR_SURE`].
const NOISE_MULTIPLE: f64 = 3.0;
const FACTOR_SURE: f64 = 1.27;
/// What is left of that multiple when both levels have lasted two weeks.
const RELIEF: f64 = 0.7;
/// A change must be so many standard deviations of Poisson arrivals.
const CHANCE_MULTIPLE: f64 = 4.0;
/// A young level is doubted if the weeks before it have both risen and fallen by this share of its change.
const SWING_SHARE: f64 = 0.4;
/// A new level that goes on moving by so many standard errors is a ramp.
const SLOPE_MULTIPLE: f64 = 3.0;
const NOISE_MIN: f64 = 0.01;

/// A lasting change of a queue's volume.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LevelShift {
    /// The first day of the new level.
    pub date: Date,
    /// The new level over the one before.
    pub factor: f64,
}

#[derive(Debug, Clone)]
pub(super) struct LevelShifts {
    pub all: Vec<LevelShift>,
    /// The level to which the forecast returns with its lead, over the latest: 1 unless the latest is doubted.
    pub eventual: f64,
    /// For each shift, how the days up to the next one go on moving.
    ramps: Vec<Ramp>,
    origin: Date,
}

#[derive(Debug, Clone, Copy)]
struct Ramp {
    /// The days from the shift to where the run has its mean level.
    middle: f64,
    /// Of the level's logarithm, for each day; zero for a step.
    slope: f64,
}

impl LevelShifts {
    /// `totals` are in the order of their dates, up to `origin`.
    pub fn find(totals: &[(Date, f64)], origin: Date) -> Self {
        let days = day_levels(totals);
        let search = Search { days: &days, end: add_days(origin, 1), noise: noise(&days) };
        let mut runs = Vec::new();
        search.cut(0..days.len(), &mut runs);
        loop {
            let pairs = runs.array_windows().map(|[before, after]| search.evidence(before, after));
            let weakest = pairs.enumerate().min_by(|one, other| one.1.total_cmp(&other.1));
            let Some((nth, _)) = weakest.filter(|(_, evidence)| *evidence < 1.0) else { break };
            runs[nth].end = runs.remove(nth + 1).end;
        }
        let shift = |[before, after]: &[Range<usize>; 2]| LevelShift {
            date: days[after.start].date,
            factor: mean_level(&days[after.clone()]) / mean_level(&days[before.clone()]),
        };
        let all: Vec<LevelShift> = runs.array_windows().map(shift).collect();
        let doubted = runs.last().zip(all.last()).filter(|(run, shift)| search.doubts(run, shift));
        let eventual =
            doubted.map_or(1.0, |(run, _)| mean_level(&days[..run.start]) / mean_level(&days[run.clone()]));
        let ramp = |(nth, (run, shift)): (usize, (&Range<usize>, &LevelShift))| {
            let near = &all[nth.saturating_sub(1)..all.len().min(nth + 2)];
            // A single step has no slope, whatever chance makes of its days.
            let continued = near.iter().filter(|it| (it.factor > 1.0) == (shift.factor > 1.0)).count() > 1;
            if continued { search.ramp(run, shift) } else { Ramp { middle: 0.0, slope: 0.0 } }
        };
        let ramps = runs.iter().skip(1).zip(&all).enumerate().map(ramp).collect();
        Self { all, eventual, ramps, origin }
    }

    /// What brings a day to the latest level.
    pub fn factor_since(&self, date: Date) -> f64 {
        let within_run = |date: Date| {
            let run = self.all.iter().zip(&self.ramps).rfind(|(shift, _)| shift.date <= date);
            run.map_or(1.0, |(shift, it)| {
                (it.slope * (f64::from(days_between(shift.date, date)) - it.middle)).exp()
            })
        };
        let steps: f64 = self.all.iter().filter(|it| date < it.date).map(|it| it.factor).product();
        steps * within_run(self.origin) / within_run(date)
    }
}

struct Search<'a> {
    days: &'a [DayLevel],
    /// The day after the history.
    end: Date,
    noise: f64,
}

impl Search<'_> {
    fn day_count(&self, run: &Range<usize>) -> i32 {
        days_between(self.days[run.start].date, self.days.get(run.end).map_or(self.end, |it| it.date))
    }

    /// Cuts a run where that explains most, for as long as both parts last.
    fn cut(&self, run: Range<usize>, runs: &mut Vec<Range<usize>>) {
        let lasts =
            |part: &Range<usize>| part.len() >= SEEN_COUNT_MIN && self.day_count(part) >= LASTING_DAY_COUNT;
        let misfit = |part: &Range<usize>| misfit(&self.days[part.clone()]);
        let cuts = run.clone().map(|at| [run.start..at, at..run.end]).filter(|parts| parts.iter().all(lasts));
        let cuts = cuts.map(|parts| (parts.iter().map(misfit).sum::<f64>(), parts));
        match cuts.min_by(|one, other| one.0.total_cmp(&other.0)) {
            Some((_, parts)) => parts.into_iter().for_each(|part| self.cut(part, runs)),
            None => runs.push(run),
        }
    }

    /// The change between two runs over the least one that counts.
    fn evidence(&self, before: &Range<usize>, after: &Range<usize>) -> f64 {
        let (old_days, new_days) = (&self.days[before.clone()], &self.days[after.clone()]);
        let (old, new) = (mean_log(old_days), mean_log(new_days));
        if after.end == self.days.len() && self.day_count(after) < SETTLED_DAY_COUNT {
            let confirms = |day: &&DayLevel| (day.log - new).abs() < (day.log - old).abs();
            let mostly = 4 * new_days.iter().filter(confirms).count() >= 3 * new_days.len();
            if !mostly || !new_days.iter().rev().take(2).any(|it| confirms(&it)) {
                return 0.0;
            }
        }
        let shorter = self.day_count(before).min(self.day_count(after));
        let relief = if shorter < 2 * LASTING_DAY_COUNT { 1.0 } else { RELIEF };
        let by_noise = (NOISE_MULTIPLE * self.noise * relief).min(FACTOR_SURE.ln());
        let variance = |days: &[DayLevel]| 1.0 / days.iter().map(|it| it.total).sum::<f64>().max(1.0);
        let by_chance = CHANCE_MULTIPLE * (variance(old_days) + variance(new_days)).sqrt();
        let in_contacts = (mean_level(new_days) / mean_level(old_days)).ln();
        ((new - old).abs() / FACTOR_MIN.ln().max(by_noise)).min(in_contacts.abs() / by_chance)
    }

    /// The least-squares line through a run. Without it, a ramp of one week would be learnt as the pattern of weekdays.
    fn ramp(&self, run: &Range<usize>, shift: &LevelShift) -> Ramp {
        let (days, level) = (&self.days[run.clone()], median_log(&self.days[run.clone()]));
        let sum = |value: &dyn Fn(f64, f64) -> f64| {
            let day = |it: &DayLevel| {
                value(days_between(shift.date, it.date).into(), (it.log - level).clamp(-CLIP, CLIP))
            };
            days.iter().map(|it| day(it) * it.weight.powi(2)).sum::<f64>()
        };
        let middle = sum(&|age, _| age) / sum(&|_, _| 1.0);
        let squares = sum(&|age, _| (age - middle).powi(2));
        let slope = sum(&|age, log| (age - middle) * log) / squares;
        // A gap after the run would carry the line too far.
        let recent =
            run.end < self.days.len() || days.last().is_some_and(|it| days_between(it.date, self.end) <= 3);
        let residual = (sum(&|age, log| (log - slope * (age - middle)).powi(2))
            - sum(&|_, log| log).powi(2) / sum(&|_, _| 1.0))
        .max(0.0);
        let noise = (residual / (days.len() - 2) as f64).sqrt().max(NOISE_MIN);
        let moves = slope * shift.factor.ln().signum() * squares.sqrt() > SLOPE_MULTIPLE * noise;
        Ramp { middle, slope: if recent && moves { slope } else { 0.0 } }
    }

    /// Whether the latest level is young, in a queue whose weeks go up and down by themselves.
    fn doubts(&self, latest: &Range<usize>, shift: &LevelShift) -> bool {
        let week = |day: &DayLevel| (days_between(day.date, shift.date) - 1) / 7;
        let weeks = self.days[..latest.start].chunk_by(|one, next| week(one) == week(next));
        let levels = weeks.filter(|it| it.len() >= 3).map(|it| mean_level(it).ln());
        let (mut lowest, mut highest, mut rise, mut fall) = (f64::MAX, f64::MIN, 0.0_f64, 0.0_f64);
        for level in levels {
            (lowest, highest) = (lowest.min(level), highest.max(level));
            (rise, fall) = (rise.max(level - lowest), fall.max(highest - level));
        }
        self.day_count(latest) < SETTLED_DAY_COUNT && rise.min(fall) >= SWING_SHARE * shift.factor.ln().abs()
    }
}

/// Each day counts the same, because a real shift moves the quiet weekdays too.
fn mean_log(days: &[DayLevel]) -> f64 {
    let middle = median_log(days);
    days.iter().map(|it| it.log.clamp(middle - CLIP, middle + CLIP)).sum::<f64>() / days.len() as f64
}
