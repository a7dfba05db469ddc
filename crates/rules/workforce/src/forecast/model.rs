//! The method for one queue: a weekday's usual total, times the damped recent level, times an intraday profile.
//!
//! Beyond two or three days a mean by weekday is hard to beat, so the method adds only what pays at short leads.

use std::array::from_fn;

use jiff::civil::Date;

use super::demand::{DayDemand, QueueHistory, SLOT_COUNT, add_days, days_between, weekday};

/// The days that a forecast learns from.
pub const HISTORY_DAY_COUNT_MAX: i32 = 56;
/// With fewer days there is no forecast: every weekday has to be seen twice.
pub const HISTORY_DAY_COUNT_MIN: i32 = 14;

/// The weight of a day in the recent level, for each day of its age.
const DECAY: f64 = 0.8;
/// What is left of the recent level after each day of lead.
const DAMPING: f64 = 0.9;
/// A day's total counts within this share of its weekday's median.
const CLIP: f64 = 0.25;
/// Weekdays share a profile when the absolute differences of their half-hours add up to less than this.
const ALIKE: f64 = 0.25;
/// The weight of a weekday's own profile against the shared one.
const OWN: f64 = 0.3;
/// Contacts at the overall mean that are added to each hour's handle time.
const HANDLE_PRIOR_COUNT: f64 = 50.0;
/// Contacts that are added to both sides of a ratio, so that a small queue does not follow chance.
pub(super) const RATIO_PRIOR_COUNT: f64 = 10.0;
/// Fewer missing contacts than this can be chance, and show no outage.
const OUTAGE_COUNT_MIN: f64 = 20.0;

static NO_CONTACTS: DayDemand = DayDemand::EMPTY;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DayUse {
    Ordinary,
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
    /// The days that it learnt from, by weekday.
    pub dates: [Vec<Date>; 7],
    usual: [f64; 7],
    recent: f64,
    profiles: [[f64; SLOT_COUNT]; 7],
    /// By hour of the day.
    pub handle_ms: [f64; 24],
    /// The relative standard deviation of a day's level.
    pub deviation: f64,
    /// The variance of a quarter-hour over its mean, given the day's total: 1 for Poisson arrivals.
    pub dispersion: f64,
    pub unusual: Vec<UnusualDay>,
}

type Day<'a> = (Date, &'a DayDemand);

pub(super) fn history_day_count(history: &QueueHistory, origin: Date) -> i32 {
    let first = history.range(add_days(origin, 1 - HISTORY_DAY_COUNT_MAX)..=origin).next();
    first.map_or(0, |(first, _)| days_between(*first, origin) + 1)
}

/// The total `lead` days ahead.
pub(super) fn damped(usual: f64, recent: f64, lead: i32) -> f64 {
    usual * (1.0 + (recent - 1.0) * DAMPING.powi(lead))
}

impl Model {
    /// `None` with too little history.
    pub fn fit(history: &QueueHistory, origin: Date, day_use: impl Fn(Date) -> DayUse) -> Option<Self> {
        let day_count = history_day_count(history, origin);
        if day_count < HISTORY_DAY_COUNT_MIN {
            return None;
        }
        let dates = (1 - day_count..=0).map(|age| add_days(origin, age));
        let window: Vec<Day<'_>> =
            dates.map(|date| (date, history.get(&date).unwrap_or(&NO_CONTACTS))).collect();
        let mut unusual = Vec::new();
        let weekdays: [Vec<Day<'_>>; 7] = from_fn(|nth| {
            let used = |doubtful: bool| -> Vec<Day<'_>> {
                let wanted = |it: DayUse| it == DayUse::Ordinary || (doubtful && it == DayUse::Doubtful);
                window
                    .iter()
                    .copied()
                    .filter(|(date, _)| weekday(*date) == nth && wanted(day_use(*date)))
                    .collect()
            };
            let ordinary = Some(used(false)).filter(|it| it.len() >= 2);
            without_outages(ordinary.unwrap_or_else(|| used(true)), &mut unusual)
        });
        let (mut usual, mut recent) = ([0.0; 7], (RATIO_PRIOR_COUNT, RATIO_PRIOR_COUNT));
        for (days, usual) in weekdays.iter().zip(&mut usual) {
            let median = median(days.iter().map(|(_, it)| it.total()));
            // Small counts vary by more than a quarter through chance alone.
            let reach = (median * CLIP).max(2.0 * (median + 1.0).sqrt());
            let clipped = |day: &DayDemand| day.total().clamp(median - reach, median + reach);
            *usual = days.iter().map(|(_, it)| clipped(it)).sum::<f64>() / days.len().max(1) as f64;
            for (date, day) in days {
                let weight = DECAY.powi(days_between(*date, origin));
                recent = (recent.0 + weight * clipped(day), recent.1 + weight * *usual);
                if (day.total() - median).abs() > 2.0 * reach {
                    unusual.push(UnusualDay {
                        date: *date,
                        offered: day.total(),
                        usual: median,
                        interrupted: false,
                    });
                }
            }
        }
        let profiles = profiles(&weekdays);
        let (deviation, dispersion) = spread(&weekdays, &usual, &profiles);
        let handled = window.iter().filter(|(date, _)| day_use(*date) != DayUse::Excluded);
        Some(Self {
            origin,
            dates: from_fn(|nth| weekdays[nth].iter().map(|(date, _)| *date).collect()),
            usual,
            recent: recent.0 / recent.1,
            profiles,
            handle_ms: handle_times(handled.map(|(_, day)| *day)),
            deviation,
            dispersion,
            unusual,
        })
    }

    /// The contacts of a day that behaves like weekday `like`; `None` when no such day was seen.
    pub fn volume(&self, date: Date, like: usize) -> Option<[f64; SLOT_COUNT]> {
        let total = damped(self.usual[like], self.recent, days_between(self.origin, date).max(1));
        (!self.dates[like].is_empty()).then(|| self.profiles[like].map(|share| share * total))
    }
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    match values.len() {
        0 => 0.0,
        count => (values[(count - 1) / 2] + values[count / 2]) / 2.0,
    }
}

/// The days of one weekday without those on which the log has a gap or a line was dead.
fn without_outages<'a>(mut days: Vec<Day<'a>>, unusual: &mut Vec<UnusualDay>) -> Vec<Day<'a>> {
    let busy: Vec<&DayDemand> = days.iter().map(|(_, it)| *it).filter(|it| it.total() > 0.0).collect();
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
    days.retain(|(date, day)| {
        let outage = interrupted(day) && (!hours_changed || day.total() == 0.0);
        if outage && day.total() > 0.0 {
            unusual.push(UnusualDay { date: *date, offered: day.total(), usual, interrupted: true });
        }
        !outage
    });
    days
}

/// Each weekday's share of its contacts by quarter-hour, mixed with that of the weekdays like it.
fn profiles(weekdays: &[Vec<Day<'_>>; 7]) -> [[f64; SLOT_COUNT]; 7] {
    let shares = |sums: &[f64; SLOT_COUNT]| {
        let total = sums.iter().sum::<f64>().max(1.0);
        sums.map(|it| it / total)
    };
    let sums: [[f64; SLOT_COUNT]; 7] =
        from_fn(|nth| from_fn(|slot| weekdays[nth].iter().map(|(_, it)| f64::from(it.offered[slot])).sum()));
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
        for (_, day) in days {
            let total = day.total();
            level_squares += (total - usual).powi(2) * widening - usual;
            levels += usual * usual;
            let slots = day.offered.iter().zip(profile);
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
