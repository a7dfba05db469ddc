//! A company's queues with their histories, calendars and adjustments.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::workforce::{AdjustmentKind, ForecastAdjustment, ImportedDay};
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId, Timestamp};

use super::adjustments::AdjustmentRecord;
use super::day::{ClientDay, ForecastDay, QueueDay};
use super::demand::{add_days, local_slot, midnight, quarter_hours};
use super::local::{LocalDays, LocalQuarter};
use super::model::{
    DayUse, HISTORY_DAY_COUNT_MAX, Model, UnusualDay, agent_share, handle_times, history_day_count,
};
use super::series::QueueSeries;
use super::shifts::LevelShift;

/// The relative deviation of a day's level where no history tells it.
const DEVIATION_WITHOUT_HISTORY: f64 = 0.25;

/// Everything that a company's forecasts are computed from.
#[derive(Debug, Clone)]
pub struct CompanyForecaster {
    pub zone: TimeZone,
    pub queues: BTreeMap<QueueId, QueueSeries>,
    /// Its adjustments, in the order in which they apply.
    pub adjustments: Vec<AdjustmentRecord>,
}

/// The forecasts that could be made at one time.
#[derive(Debug)]
pub struct ForecastRun<'a> {
    company: &'a CompanyForecaster,
    days: BTreeMap<&'a QueueId, LocalDays<'a>>,
    models: BTreeMap<&'a QueueId, Model>,
    adjustments: Vec<&'a ForecastAdjustment>,
}

impl CompanyForecaster {
    /// The days of history that the forecasts of `first..=last` need, today's contacts included. The yearly season
    /// needs the totals of [`SEASON_DAY_COUNT`](super::SEASON_DAY_COUNT) days before them.
    pub fn history_span(first: Date, last: Date, today: Date) -> (Date, Date) {
        (add_days(first.min(today), -HISTORY_DAY_COUNT_MAX), last.min(today))
    }

    /// The company's defined queues, and the imported ones that only its history has.
    pub fn new(
        directory: &Directory,
        company_id: &CompanyId,
        now: Timestamp,
        zone: TimeZone,
        mut queues: BTreeMap<QueueId, QueueSeries>,
        adjustments: Vec<AdjustmentRecord>,
    ) -> Self {
        queues.retain(|it, series| {
            !series.history.is_empty() && directory.last_queue(it, now).is_none()
                || directory.queue(it, now).is_some()
        });
        for queue in directory.queues(now).filter(|it| it.company_id == *company_id) {
            queues.entry(queue.queue_id.clone()).or_default();
        }
        queues.iter_mut().for_each(|(queue_id, series)| series.configure(directory, queue_id, now));
        Self { zone, queues, adjustments }
    }

    /// Adds whole days of imported history. Those of a removed queue are left out.
    pub fn import_history(&mut self, days: &[ImportedDay]) {
        for day in days {
            if let Some(series) = self.queues.get_mut(&day.queue_id) {
                series.import(day);
            }
        }
    }

    pub fn import_client_forecast(&mut self, days: Vec<ImportedDay>) {
        for day in days {
            if let (Some(series), Ok(date)) = (self.queues.get_mut(&day.queue_id), parse_date(&day.date)) {
                series.client_forecast.insert(date, day);
            }
        }
    }

    /// The forecasts from the history up to `origin`, and the adjustments in force at `known_at`.
    pub fn run(&self, origin: Date, known_at: Timestamp) -> ForecastRun<'_> {
        let known =
            |it: &&AdjustmentRecord| it.made_at <= known_at && it.withdrawn_at.is_none_or(|at| at > known_at);
        let adjustments: Vec<_> = self.adjustments.iter().filter(known).map(|it| &it.adjustment).collect();
        let spans: Vec<_> = adjustments.iter().map(|it| (*it, self.dates_of(it))).collect();
        let days = self.queues.iter().map(|(it, series)| (it, LocalDays::new(series, &self.zone, origin)));
        let days: BTreeMap<_, _> = days.collect();
        let models = self.queues.iter().filter_map(|(queue_id, series)| {
            let day_use = |date: Date| {
                let during = spans.iter().filter(|(it, dates)| dates.contains(&date) && covers(it, queue_id));
                let mut during = during.filter(|(it, _)| it.kind != AdjustmentKind::Total);
                let special = series.special_days.contains_key(&date) || series.irregular_on(date);
                if special || during.clone().any(|(it, _)| it.kind == AdjustmentKind::Exclusion) {
                    DayUse::Excluded
                } else if during.clone().any(|(it, _)| it.promotion) {
                    DayUse::Doubtful
                } else {
                    let factor = during.try_fold(1.0, |factor, (it, dates)| {
                        let runs = it.kind == AdjustmentKind::Factor && *dates.end() > origin;
                        runs.then(|| factor * f64::from(it.factor_basis_points) / 10_000.0)
                    });
                    factor.map_or(DayUse::Adjusted, DayUse::Ordinary)
                }
            };
            Some((queue_id, Model::fit(series, &days[queue_id], day_use)?))
        });
        ForecastRun { company: self, models: models.collect(), days, adjustments }
    }

    /// The forecasts that could be made when a day had just ended.
    pub fn run_after(&self, origin: Date) -> ForecastRun<'_> {
        self.run(origin, midnight(add_days(origin, 1), &self.zone))
    }

    pub fn run_now(&self, now: Timestamp) -> ForecastRun<'_> {
        self.run(add_days(local_slot(now, &self.zone).0, -1), Timestamp(i64::MAX))
    }

    /// Successive days of some queues, or of all. A past day has the forecast of the evening before it, and today its update.
    pub fn days(&self, first: Date, count: i32, queue_ids: &[QueueId], now: Timestamp) -> Vec<ForecastDay> {
        let (today, present) = (local_slot(now, &self.zone).0, self.run_now(now));
        let day = |date: Date| {
            if date < today {
                return self.run_after(add_days(date, -1)).day(date, queue_ids);
            }
            let mut day = present.day(date, queue_ids);
            let over = &day.quarters[..day.over_count(now)];
            for (queue_id, queue) in &mut day.queues {
                queue.update(&self.queues[queue_id].offered(date, over));
            }
            day
        };
        (0..count).map(|nth| day(add_days(first, nth))).collect()
    }

    /// A past day as it was, in the form of a forecast.
    pub fn actual_day(&self, date: Date, queue_ids: &[QueueId]) -> ForecastDay {
        let quarters = quarter_hours(date, &self.zone);
        let actual = |(queue_id, series): (&QueueId, &QueueSeries)| {
            let volume: Vec<f64> = series.offered(date, &quarters).into_iter().map(f64::from).collect();
            // A quarter-hour has too few contacts for a handle time of its own.
            let hours = handle_times(series.history.get(&date).into_iter());
            let handle_ms = quarters.iter().map(|(_, slot)| hours[slot / 4]).collect();
            let (updated, unadjusted) = (volume.clone(), volume.iter().sum());
            (
                queue_id.clone(),
                QueueDay {
                    volume,
                    updated,
                    handle_ms,
                    agent_share: agent_share(series.history.get(&date).into_iter()),
                    unadjusted,
                    season: None,
                    deviation: 0.0,
                    dispersion: 0.0,
                },
            )
        };
        let queues = self.selected(queue_ids).map(actual).collect();
        ForecastDay { date, quarters, queues }
    }

    /// The client's own forecast of a day, for those of some queues that it covers.
    pub fn client_day(&self, date: Date, queue_ids: &[QueueId]) -> ClientDay {
        let days = self.selected(queue_ids).filter_map(|(_, it)| it.client_forecast.get(&date));
        ClientDay::new(date, quarter_hours(date, &self.zone), days)
    }

    /// Some queues, or all when none is named.
    pub fn selected<'a>(
        &'a self,
        queue_ids: &'a [QueueId],
    ) -> impl Iterator<Item = (&'a QueueId, &'a QueueSeries)> {
        self.queues.iter().filter(move |(it, _)| queue_ids.is_empty() || queue_ids.contains(it))
    }

    /// The contacts that were offered to some queues in each quarter-hour of a day.
    pub fn offered(&self, day: &ForecastDay, queue_ids: &[QueueId]) -> Vec<u64> {
        let mut sums = vec![0; day.quarters.len()];
        for (_, series) in self.selected(queue_ids) {
            sums.iter_mut()
                .zip(series.offered(day.date, &day.quarters))
                .for_each(|(sum, it)| *sum += u64::from(it));
        }
        sums
    }

    pub(super) fn dates_of(&self, adjustment: &ForecastAdjustment) -> std::ops::RangeInclusive<Date> {
        local_slot(adjustment.from, &self.zone).0..=local_slot(adjustment.to - Millis(1), &self.zone).0
    }
}

pub(super) fn covers(adjustment: &ForecastAdjustment, queue_id: &QueueId) -> bool {
    adjustment.queue_ids.is_empty() || adjustment.queue_ids.contains(queue_id)
}

/// How a number of contacts is distributed over the quarter-hours of an adjustment.
#[derive(Clone, Copy)]
enum Shape {
    /// As each queue's own forecast.
    Own,
    /// As the forecast of the company's other queues.
    Borrowed,
    /// Evenly over the opening hours.
    Open,
    Flat,
}

impl ForecastRun<'_> {
    /// One day of some queues, or of all.
    pub fn day(&self, date: Date, queue_ids: &[QueueId]) -> ForecastDay {
        let quarters = quarter_hours(date, &self.company.zone);
        let modelled = self.company.selected(queue_ids).filter_map(|(queue_id, _)| {
            let (model, volume) = (self.models.get(queue_id)?, self.unadjusted(queue_id, date, &quarters)?);
            let local = self.days[queue_id].quarters(date, &quarters);
            let handle_ms = local.iter().map(|it| model.handle_ms[it.slot / 4]).collect();
            let (unadjusted, deviation, dispersion) =
                (volume.iter().sum(), model.deviation, model.dispersion);
            let season = model.season_factor(date);
            Some((
                queue_id.clone(),
                QueueDay {
                    volume,
                    updated: Vec::new(),
                    handle_ms,
                    agent_share: model.agent_share,
                    unadjusted,
                    season,
                    deviation,
                    dispersion,
                },
            ))
        });
        let queues = modelled.collect();
        let mut day = ForecastDay { date, quarters, queues };
        for adjustment in &self.adjustments {
            if adjustment.kind != AdjustmentKind::Exclusion
                && self.company.dates_of(adjustment).contains(&date)
            {
                self.adjust(&mut day, adjustment, queue_ids);
            }
        }
        day.queues.values_mut().for_each(|it| it.updated.clone_from(&it.volume));
        day
    }

    pub fn history_day_count(&self, queue_id: &QueueId) -> i32 {
        self.days.get(queue_id).map_or(0, |it| history_day_count(&it.history, it.origin))
    }

    /// The days that a planner may want to exclude.
    pub fn unusual_days(&self, queue_id: &QueueId) -> &[UnusualDay] {
        self.models.get(queue_id).map(|it| it.unusual.as_slice()).unwrap_or_default()
    }

    pub fn level_shifts(&self, queue_id: &QueueId) -> &[LevelShift] {
        self.models.get(queue_id).map(|it| it.shifts.all.as_slice()).unwrap_or_default()
    }

    /// How the `nth` latest day like `day` differed from the mean of such days, as a factor for each quarter-hour. Real days
    /// vary more than Poisson arrivals, so a simulation scales them. `None` without history.
    pub fn variation(&self, queue_id: &QueueId, day: &ForecastDay, nth: usize) -> Option<Vec<f64>> {
        let (series, days) = (self.company.queues.get(queue_id)?, self.days.get(queue_id)?);
        let model = self.models.get(queue_id)?;
        let factor = |quarter: &LocalQuarter| {
            let dates = &model.dates[series.like(quarter.date)];
            let count = |(date, scale): &(Date, f64)| {
                days.history.get(date).map_or(0.0, |it| f64::from(it.offered[quarter.slot]) * scale)
            };
            let sample = dates.iter().rev().cycle().nth(nth)?;
            let mean = dates.iter().map(count).sum::<f64>() / dates.len() as f64;
            Some(if mean > 0.0 { count(sample) / mean } else { 1.0 })
        };
        days.quarters(day.date, &day.quarters).iter().map(factor).collect()
    }

    fn unadjusted(
        &self,
        queue_id: &QueueId,
        date: Date,
        quarters: &[(Timestamp, usize)],
    ) -> Option<Vec<f64>> {
        let (series, model) = (self.company.queues.get(queue_id)?, self.models.get(queue_id)?);
        let mut volume = Vec::new();
        for part in self.days[queue_id].quarters(date, quarters).chunk_by(|one, next| one.date == next.date) {
            let date = part[0].date;
            let (slots, irregular) = (model.volume(date, series.like(date))?, series.irregular_on(date));
            let closed = |it: &LocalQuarter| irregular && series.flows_closed_at(it.at);
            volume.extend(part.iter().map(|it| if closed(it) { 0.0 } else { slots[it.slot] }));
        }
        Some(volume)
    }

    fn adjust(&self, day: &mut ForecastDay, adjustment: &ForecastAdjustment, queue_ids: &[QueueId]) {
        let shape = (adjustment.kind != AdjustmentKind::Factor).then(|| self.shape(adjustment));
        let count = day.quarters.len();
        for (queue_id, _) in self.company.selected(queue_ids).filter(|(it, _)| covers(adjustment, it)) {
            let contacts = shape.map(|(shape, sum)| -> Vec<f64> {
                let weights = self.weights(shape, adjustment, queue_id, day.date);
                weights.iter().map(|it| it / sum * f64::from(adjustment.contact_count)).collect()
            });
            // Only the client's own total is a forecast for a queue without history: anything else would be a guess.
            if adjustment.kind == AdjustmentKind::Total && !matches!(shape, Some((Shape::Own, _))) {
                day.queues.entry(queue_id.clone()).or_insert_with(|| QueueDay {
                    volume: vec![0.0; count],
                    updated: Vec::new(),
                    handle_ms: vec![0.0; count],
                    agent_share: 1.0,
                    unadjusted: 0.0,
                    season: None,
                    deviation: DEVIATION_WITHOUT_HISTORY,
                    dispersion: 1.0,
                });
            }
            let Some(queue) = day.queues.get_mut(queue_id) else { continue };
            for nth in
                (0..count).filter(|nth| (adjustment.from..adjustment.to).contains(&day.quarters[*nth].0))
            {
                queue.volume[nth] = match &contacts {
                    None => queue.volume[nth] * f64::from(adjustment.factor_basis_points) / 10_000.0,
                    Some(extra) if adjustment.kind == AdjustmentKind::Extra => queue.volume[nth] + extra[nth],
                    Some(total) => total[nth],
                };
                if adjustment.handle_ms > Millis::ZERO {
                    queue.handle_ms[nth] = adjustment.handle_ms.0 as f64;
                }
            }
        }
    }

    /// The first shape that has any weight in an adjustment's span, with the sum of its weights.
    fn shape(&self, adjustment: &ForecastAdjustment) -> (Shape, f64) {
        let (first, last) = self.company.dates_of(adjustment).into_inner();
        let sum = |shape: Shape| {
            let dates = std::iter::successors(Some(first), |it| (*it < last).then(|| add_days(*it, 1)));
            let of_day = |date: Date| {
                let queues = self.company.selected(&adjustment.queue_ids);
                queues.flat_map(|(it, _)| self.weights(shape, adjustment, it, date)).sum::<f64>()
            };
            (shape, dates.map(of_day).sum::<f64>())
        };
        let mut sums = [Shape::Own, Shape::Borrowed, Shape::Open, Shape::Flat].into_iter().map(sum);
        sums.find(|(_, sum)| *sum > 0.0).unwrap_or((Shape::Flat, 1.0))
    }

    fn weights(
        &self,
        shape: Shape,
        adjustment: &ForecastAdjustment,
        queue_id: &QueueId,
        date: Date,
    ) -> Vec<f64> {
        let quarters = quarter_hours(date, &self.company.zone);
        let open = |at: Timestamp| self.company.queues.get(queue_id).is_some_and(|it| it.open_at(at));
        let forecasts: Vec<Vec<f64>> = match shape {
            Shape::Own => self.unadjusted(queue_id, date, &quarters).into_iter().collect(),
            Shape::Borrowed => {
                self.models.keys().filter_map(|it| self.unadjusted(it, date, &quarters)).collect()
            }
            Shape::Open | Shape::Flat => vec![vec![1.0; quarters.len()]],
        };
        let weight = |(nth, (at, _)): (usize, &(Timestamp, usize))| {
            let counts = matches!(shape, Shape::Own | Shape::Flat) || open(*at);
            let within = (adjustment.from..adjustment.to).contains(at);
            if counts && within { forecasts.iter().map(|it| it[nth]).sum::<f64>() } else { 0.0 }
        };
        quarters.iter().enumerate().map(weight).collect()
    }
}
