//! The method for one queue: a weekday's usual total, times the damped recent level and the season, times an intraday
//! profile. Days before a level shift are first brought to the new level.
//!
//! Beyond two or three days a mean by weekday is hard to beat, so the method adds only what pays at short leads.

use std::array::from_fn;

use jiff::civil::Date;

use super::demand::{DayDemand, QueueHistory, SLOT_COUNT, add_days, days_between, weekday};
use super::gaps::{gaps, without_outages};
use super::level::{CLIP, clipped, median, reach};
use super::local::LocalDays;
use super::season::{SEASON_DAY_COUNT, Season};
use super::series::QueueSeries;
use super::shifts::LevelShifts;

/// The days that a forecast learns from.
pub const HISTORY_DAY_COUNT_MAX: i32 = 56;
/// With fewer days there is no forecast: every weekday has to be seen twice.
pub const HISTORY_DAY_COUNT_MIN: i32 = 14;

/// The weight of a day in the recent level, for each day of its age.
const DECAY: f64 = 0.7;
/// What is left of the recent level after each day of lead.
const DAMPING: f64 = 0.9;
/// Weekdays share a profile when the absolute differences of their half-hours add up to less than this.
const ALIKE: f64 = 0.25;
/// The weight of a weekday's own profile against the shared one.
const OWN: f64 = 0.4;
/// The weight of a day in a profile, for each week of its age.
const PROFILE_DECAY: f64 = 0.8;
/// A half-hour counts in a profile within so many standard deviations of Poisson arrivals, or within [`CLIP`].
const BURST_DEVIATIONS: f64 = 3.0;
/// Contacts at the overall mean that are added to each hour's handle time.
const HANDLE_PRIOR_COUNT: f64 = 50.0;
/// Contacts that are added to both sides of a ratio, so that a small queue does not follow chance.
pub(super) const RATIO_PRIOR_COUNT: f64 = 10.0;

static NO_CONTACTS: DayDemand = DayDemand::EMPTY;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum DayUse {
    /// With the planners' factors that still run. These multiply the forecast, so they are taken out of the history.
    Ordinary(f64),
    /// Under an adjustment that is over, or that adds contacts: no sign of a level shift.
    Adjusted,
    /// Used only where its weekday has too few ordinary days, as during a long promotion.
    Doubtful,
    Excluded,
}

/// A day far from what is usual for its weekday.
#[derive(Debug, Clone, PartialEq)]
pub struct UnusualDay {
    pub date: Date,
    pub offered: f64,
    /// The median of its weekday.
    pub usual: f64,
    /// Whether usually busy half-hours had no contact at all. The forecast does not learn from such a day.
    pub interrupted: bool,
}

/// What one queue's history says, as of the end of one day.
#[derive(Debug, Clone)]
pub(super) struct Model {
    origin: Date,
    /// The days that it learnt from, by weekday, each with its [`Day::scale`].
    pub dates: [Vec<(Date, f64)>; 7],
    pub shifts: LevelShifts,
    season: Option<Season>,
    /// The mean factor of the season in these days.
    past_season: f64,
    usual: [f64; 7],
    recent: f64,
    profiles: [[f64; SLOT_COUNT]; 7],
    /// By hour of the day.
    pub handle_ms: [f64; 24],
    pub agent_share: f64,
    /// The relative standard deviation of a day's level.
    pub deviation: f64,
    /// The variance of a quarter-hour over its mean, given the day's total: 1 for Poisson arrivals.
    pub dispersion: f64,
    pub unusual: Vec<UnusualDay>,
}

#[derive(Clone, Copy)]
pub(super) struct Day<'a> {
    pub date: Date,
    pub demand: &'a DayDemand,
    /// What takes the season and planners' factors out of its contacts, and brings them to the latest level.
    scale: f64,
    day_use: DayUse,
}

impl Day<'_> {
    fn is_ordinary(&self) -> bool {
        matches!(self.day_use, DayUse::Ordinary(_))
    }

    fn total(&self) -> f64 {
        self.demand.total() * self.scale
    }
}

/// The days since the first contact, without those after the end of an import. Weekdays that never had a contact are closed, and count.
pub(super) fn history_day_count(history: &QueueHistory, origin: Date) -> i32 {
    let dates = history.range(add_days(origin, 1 - HISTORY_DAY_COUNT_MAX)..=origin).map(|it| *it.0);
    let Some((first, last)) = dates.clone().next().zip(dates.clone().next_back()) else { return 0 };
    let closed = |date: &Date| *date <= origin && dates.clone().all(|it| weekday(it) != weekday(*date));
    days_between(first, last) + 1 + (1..).map(|nth| add_days(last, nth)).take_while(closed).count() as i32
}

/// The total `lead` days ahead.
pub(super) fn damped(usual: f64, recent: f64, lead: i32) -> f64 {
    usual * (1.0 + (recent - 1.0) * DAMPING.powi(lead))
}

impl Model {
    /// `None` with too little history.
    pub fn fit(series: &QueueSeries, days: &LocalDays<'_>, day_use: impl Fn(Date) -> DayUse) -> Option<Self> {
        let origin = days.origin;
        if history_day_count(&days.history, origin) < HISTORY_DAY_COUNT_MIN {
            return None;
        }
        let (first, _) = days.history.range(add_days(origin, 1 - HISTORY_DAY_COUNT_MAX)..).next()?;
        let day_count = days_between(*first, origin) + 1;
        let day = |date: Date| {
            let day_use = day_use(date);
            let scale = if let DayUse::Ordinary(factor) = day_use { factor.recip() } else { 1.0 };
            Day { date, demand: days.history.get(&date).unwrap_or(&NO_CONTACTS), scale, day_use }
        };
        let window: Vec<Day<'_>> = (1 - day_count..=0).map(|age| day(add_days(origin, age))).collect();
        let (mut unusual, mut season) = (Vec::new(), season(series, origin, &day_use));
        let mut weekdays = by_weekday(&window, &mut unusual);
        let mut totals: Vec<(Date, f64)> =
            weekdays.iter().flatten().filter(|it| it.is_ordinary()).map(|it| (it.date, it.total())).collect();
        totals.sort_by_key(|it| it.0);
        let shifts = match &mut season {
            Some(season) => season.level_shifts(&totals),
            None => LevelShifts::find(&totals, origin),
        };
        let season_of = |date: Date| season.as_ref().map_or(1.0, |it| it.factor(date));
        for days in &mut weekdays {
            // An adjusted day may lie on either side of a shift.
            if !shifts.all.is_empty() && days.iter().any(Day::is_ordinary) {
                days.retain(Day::is_ordinary);
            }
            days.iter_mut().for_each(|it| it.scale *= shifts.factor_since(it.date) / season_of(it.date));
        }
        let past_season = window.iter().map(|it| season_of(it.date)).sum::<f64>() / f64::from(day_count);
        let (usual, recent) = levels(&weekdays, origin, &mut unusual);
        let profiles = profiles(&weekdays, origin);
        let (deviation, dispersion) = spread(&weekdays, &usual, &profiles);
        let handled = window.iter().filter(|it| it.day_use != DayUse::Excluded).map(|it| it.demand);
        Some(Self {
            origin,
            dates: from_fn(|nth| weekdays[nth].iter().map(|it| (it.date, it.scale)).collect()),
            shifts,
            season,
            past_season,
            usual,
            recent,
            profiles,
            handle_ms: handle_times(handled.clone()),
            agent_share: agent_share(handled),
            deviation,
            dispersion,
            unusual,
        })
    }

    /// The contacts of a day that behaves like weekday `like`; `None` when no such day was seen.
    pub fn volume(&self, date: Date, like: usize) -> Option<[f64; SLOT_COUNT]> {
        let lead = days_between(self.origin, date).max(1);
        let level = self.shifts.eventual.powf(1.0 - DAMPING.powi(lead));
        let season = self.season.as_ref().map_or(1.0, |it| it.factor(date));
        let total = damped(self.usual[like], self.recent, lead) * level * season;
        (!self.dates[like].is_empty()).then(|| self.profiles[like].map(|share| share * total))
    }

    /// The season of a day against that of the history's eight weeks; `None` with less than a year.
    pub fn season_factor(&self, date: Date) -> Option<f64> {
        self.season.as_ref().map(|it| it.factor(date) / self.past_season)
    }
}

fn season(series: &QueueSeries, origin: Date, day_use: impl Fn(Date) -> DayUse) -> Option<Season> {
    let first = add_days(origin, 1 - HISTORY_DAY_COUNT_MAX - SEASON_DAY_COUNT);
    let mut totals: Vec<(Date, f64)> = series.day_totals(first, origin).into_iter().collect();
    // A promotion is announced again if it comes again.
    totals.retain(|(date, _)| matches!(day_use(*date), DayUse::Ordinary(_) | DayUse::Adjusted));
    Season::fit(&totals, origin)
}

/// The days to learn from.
fn by_weekday<'a>(window: &[Day<'a>], unusual: &mut Vec<UnusualDay>) -> [Vec<Day<'a>>; 7] {
    let expected: Vec<Day<'a>> = window.iter().copied().filter(|it| it.day_use != DayUse::Excluded).collect();
    let gaps = gaps(&expected);
    from_fn(|nth| {
        let mut days: Vec<Day<'a>> = expected
            .iter()
            .copied()
            .filter(|it| weekday(it.date) == nth && !gaps.contains(&it.date))
            .collect();
        let sure = |it: &Day<'_>| it.day_use != DayUse::Doubtful;
        if days.iter().filter(|it| sure(it)).count() >= 2 {
            days.retain(sure);
        }
        without_outages(days, unusual)
    })
}

/// Each weekday's usual total, and the recent level.
fn levels(weekdays: &[Vec<Day<'_>>; 7], origin: Date, unusual: &mut Vec<UnusualDay>) -> ([f64; 7], f64) {
    let (mut usual, mut recent) = ([0.0; 7], (RATIO_PRIOR_COUNT, RATIO_PRIOR_COUNT));
    for (days, usual) in weekdays.iter().zip(&mut usual) {
        let median = median(days.iter().map(Day::total));
        *usual = days.iter().map(|it| clipped(it.total(), median)).sum::<f64>() / days.len().max(1) as f64;
        for day in days {
            let weight = DECAY.powi(days_between(day.date, origin));
            recent = (recent.0 + weight * clipped(day.total(), median), recent.1 + weight * *usual);
            let (offered, usual) = (day.demand.total(), median / day.scale);
            if (offered - usual).abs() > 2.0 * reach(usual) {
                unusual.push(UnusualDay { date: day.date, offered, usual, interrupted: false });
            }
        }
    }
    (usual, recent.0 / recent.1)
}

/// Each weekday's share of its contacts by quarter-hour. A burst of one day counts only so far as chance could give it.
fn profiles(weekdays: &[Vec<Day<'_>>; 7], origin: Date) -> [[f64; SLOT_COUNT]; 7] {
    let sums = |counts: &dyn Fn(&Day<'_>) -> [f64; SLOT_COUNT]| {
        weekdays.each_ref().map(|days| {
            days.iter().fold([0.0; SLOT_COUNT], |sums, day| {
                let (weight, counts) =
                    (PROFILE_DECAY.powf(f64::from(days_between(day.date, origin)) / 7.0), counts(day));
                from_fn(|slot| sums[slot] + weight * counts[slot])
            })
        })
    };
    let rough = mixed(&sums(&|day| day.demand.offered.map(f64::from)));
    mixed(&sums(&|day| {
        let (mut counts, total) = (day.demand.offered.map(f64::from), day.demand.total());
        for (half, shares) in counts.chunks_mut(2).zip(rough[weekday(day.date)].chunks(2)) {
            let (count, expected) = (half[0] + half[1], (shares[0] + shares[1]) * total);
            let most = expected + (BURST_DEVIATIONS * (expected + 1.0).sqrt()).max(CLIP * expected);
            if count > most {
                half.iter_mut().for_each(|it| *it *= most / count);
            }
        }
        counts
    }))
}

/// The shares of each weekday's sums, mixed with those of the weekdays like it.
fn mixed(sums: &[[f64; SLOT_COUNT]; 7]) -> [[f64; SLOT_COUNT]; 7] {
    let shares = |sums: &[f64; SLOT_COUNT]| {
        let total = sums.iter().sum::<f64>().max(f64::MIN_POSITIVE);
        sums.map(|it| it / total)
    };
    let own = sums.each_ref().map(shares);
    from_fn(|nth| {
        let distance = |other: usize| {
            let halves = own[nth].chunks(2).zip(own[other].chunks(2));
            halves.map(|(a, b)| (a[0] + a[1] - b[0] - b[1]).abs()).sum::<f64>()
        };
        let alike: Vec<usize> = (0..7).filter(|other| distance(*other) < ALIKE).collect();
        let shared = shares(&from_fn(|slot| alike.iter().map(|it| sums[*it][slot]).sum()));
        from_fn(|slot| OWN * own[nth][slot] + (1.0 - OWN) * shared[slot])
    })
}

/// [`Model::deviation`] and [`Model::dispersion`], from the distances of past days to the fit.
fn spread(weekdays: &[Vec<Day<'_>>; 7], usual: &[f64; 7], profiles: &[[f64; SLOT_COUNT]; 7]) -> (f64, f64) {
    let (mut level_squares, mut levels, mut slot_squares, mut contacts) = (0.0, 0.0, 0.0, 0.0);
    for ((days, usual), profile) in weekdays.iter().zip(usual).zip(profiles) {
        // The mean was fitted to these days, and has an error of its own on a new one.
        let count = days.len().max(2) as f64;
        let widening = (count + 1.0) / (count - 1.0);
        for day in days {
            level_squares += (day.total() - usual).powi(2) * widening - usual * day.scale;
            levels += usual * usual;
            let total = day.demand.total();
            let slots = day.demand.offered.iter().zip(profile);
            slot_squares +=
                slots.map(|(count, share)| (f64::from(*count) - total * share).powi(2)).sum::<f64>();
            contacts += total;
        }
    }
    (
        (level_squares / f64::max(levels, 1.0)).max(0.0).sqrt(),
        (slot_squares / f64::max(contacts, 1.0)).max(1.0),
    )
}

/// By hour of the day, drawn towards the overall mean.
pub(super) fn handle_times<'a>(days: impl Iterator<Item = &'a DayDemand>) -> [f64; 24] {
    let mut hours = [(0.0, 0.0); 24];
    for day in days {
        for (slot, (handle_ms, count)) in day.handle_ms.iter().zip(&day.handled).enumerate() {
            hours[slot / 4].0 += *handle_ms as f64;
            hours[slot / 4].1 += f64::from(*count);
        }
    }
    let overall =
        hours.iter().map(|it| it.0).sum::<f64>() / hours.iter().map(|it| it.1).sum::<f64>().max(1.0);
    hours.map(|(handle_ms, count)| (handle_ms + HANDLE_PRIOR_COUNT * overall) / (count + HANDLE_PRIOR_COUNT))
}

/// The share of their handle time that is agent time. An imported handle time is all agent time.
pub(super) fn agent_share<'a>(days: impl Iterator<Item = &'a DayDemand>) -> f64 {
    let (overlap_ms, handle_ms) =
        days.fold((0, 0), |sum, it| (sum.0 + it.overlap_ms, sum.1 + it.handle_ms.iter().sum::<i64>()));
    1.0 - overlap_ms as f64 / handle_ms.max(1) as f64
}
