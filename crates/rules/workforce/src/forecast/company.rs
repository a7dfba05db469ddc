//! A company's queues with their histories, calendars and adjustments.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::workforce::{AdjustmentKind, ForecastAdjustment};
use trunkline_model::facts::{Calendar, Holiday};
use trunkline_model::vocabulary::{CalendarId, CompanyId, Millis, QueueId, Timestamp};

use super::adjustments::AdjustmentRecord;
use super::day::{ForecastDay, QueueDay};
use super::demand::{QueueHistory, add_days, local_slot, midnight, quarter_hours, weekday};
use super::model::{DayUse, HISTORY_DAY_COUNT_MAX, Model, UnusualDay, handle_times, history_day_count};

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

#[derive(Debug, Clone, Default)]
pub struct QueueSeries {
    pub history: QueueHistory,
    /// The weekday that each special day behaves like: 1 is Monday.
    pub special_days: BTreeMap<Date, u8>,
    /// The `closed_dates` of each flow that leads to it; none if a flow reaches it on every day.
    pub closed_dates: Vec<Vec<String>>,
    /// Its opening hours, if it has any.
    pub hours: Option<Calendar>,
}

/// The forecasts that could be made at one time.
#[derive(Debug)]
pub struct ForecastRun<'a> {
    company: &'a CompanyForecaster,
    origin: Date,
    models: BTreeMap<&'a QueueId, Model>,
    adjustments: Vec<&'a ForecastAdjustment>,
}

impl QueueSeries {
    /// Takes the calendars of the queue's flows and inboxes, and that of its staff group.
    fn configure(&mut self, directory: &Directory, queue_id: &QueueId, now: Timestamp) {
        let calendar = |id: &Option<CalendarId>| directory.calendar(id.as_ref()?, now);
        let flows: Vec<_> = directory.flows(now).filter(|it| it.queue_id == *queue_id).collect();
        let inboxes = directory
            .inboxes(now)
            .filter(|it| it.queue_ids().any(|it| it == queue_id))
            .map(|it| &it.calendar_id);
        let groups = directory.staff_groups(now).iter().filter(|it| it.queues.contains(queue_id));
        let ids =
            flows.iter().map(|it| &it.calendar_id).chain(inboxes).chain(groups.map(|it| &it.calendar_id));
        let calendars: Vec<&Calendar> = ids.filter_map(calendar).collect();
        // The queue's own calendars come last, and so override the group's.
        for day in calendars.iter().rev().flat_map(|it| &it.special_days) {
            self.special_days.extend(parse_date(&day.date).ok().map(|date| (date, day.weekday)));
        }
        let closed = flows.iter().map(|it| {
            calendar(&it.calendar_id).filter(|_| it.closed_to.is_none()).map(|it| it.closed_dates.clone())
        });
        self.closed_dates = closed.collect::<Option<_>>().unwrap_or_default();
        self.hours = calendars.first().map(|it| Calendar::clone(it));
    }

    /// Whether no caller reaches it on a day.
    fn closed_on(&self, date: Date) -> bool {
        !self.closed_dates.is_empty() && self.closed_dates.iter().all(|it| Holiday::any_on(it, date))
    }

    pub fn open_at(&self, at: Timestamp) -> bool {
        self.hours.as_ref().is_none_or(|it| it.open_at(at).unwrap_or(true))
    }

    /// The contacts that were offered in each quarter-hour. Of an hour that comes twice, the first has all.
    pub fn offered(&self, date: Date, quarters: &[(Timestamp, usize)]) -> Vec<u32> {
        let mut slots = self.history.get(&date).map(|it| it.offered);
        quarters
            .iter()
            .map(|(_, slot)| slots.as_mut().map_or(0, |it| std::mem::take(&mut it[*slot])))
            .collect()
    }

    fn like(&self, date: Date) -> usize {
        self.special_days.get(&date).map_or_else(|| weekday(date), |it| usize::from((*it).clamp(1, 7) - 1))
    }
}

impl CompanyForecaster {
    /// The days of history that the forecasts of `first..=last` need, today's contacts included.
    pub fn history_span(first: Date, last: Date, today: Date) -> (Date, Date) {
        (add_days(first.min(today), -HISTORY_DAY_COUNT_MAX), last.min(today))
    }

    /// The company's defined queues, and the imported ones that only its history has.
    pub fn new(
        directory: &Directory,
        company_id: &CompanyId,
        now: Timestamp,
        zone: TimeZone,
        mut histories: BTreeMap<QueueId, QueueHistory>,
        adjustments: Vec<AdjustmentRecord>,
    ) -> Self {
        histories
            .retain(|it, _| directory.queue(it, now).is_some() || directory.last_queue(it, now).is_none());
        for queue in directory.queues(now).filter(|it| it.company_id == *company_id) {
            histories.entry(queue.queue_id.clone()).or_default();
        }
        let series = |(queue_id, history): (QueueId, QueueHistory)| {
            let mut series = QueueSeries { history, ..QueueSeries::default() };
            series.configure(directory, &queue_id, now);
            (queue_id, series)
        };
        Self { zone, queues: histories.into_iter().map(series).collect(), adjustments }
    }

    /// The forecasts from the history up to `origin`, and the adjustments in force at `known_at`.
    pub fn run(&self, origin: Date, known_at: Timestamp) -> ForecastRun<'_> {
        let known =
            |it: &&AdjustmentRecord| it.made_at <= known_at && it.withdrawn_at.is_none_or(|at| at > known_at);
        let adjustments: Vec<_> = self.adjustments.iter().filter(known).map(|it| &it.adjustment).collect();
        let spans: Vec<_> = adjustments.iter().map(|it| (*it, self.dates_of(it))).collect();
        let models = self.queues.iter().filter_map(|(queue_id, series)| {
            let day_use = |date: Date| {
                let mut during = spans
                    .iter()
                    .filter(|(it, dates)| dates.contains(&date) && covers(it, queue_id))
                    .map(|it| it.0);
                let special = series.special_days.contains_key(&date) || series.closed_on(date);
                if special || during.clone().any(|it| it.kind == AdjustmentKind::Exclusion) {
                    DayUse::Excluded
                } else if during.any(|it| it.promotion && it.kind != AdjustmentKind::Total) {
                    DayUse::Doubtful
                } else {
                    DayUse::Ordinary
                }
            };
            Some((queue_id, Model::fit(&series.history, origin, day_use)?))
        });
        ForecastRun { company: self, origin, models: models.collect(), adjustments }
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
                QueueDay { volume, updated, handle_ms, unadjusted, deviation: 0.0, dispersion: 0.0 },
            )
        };
        let queues = self.selected(queue_ids).map(actual).collect();
        ForecastDay { date, quarters, queues }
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
            let handle_ms = quarters.iter().map(|(_, slot)| model.handle_ms[slot / 4]).collect();
            let (unadjusted, deviation, dispersion) =
                (volume.iter().sum(), model.deviation, model.dispersion);
            Some((
                queue_id.clone(),
                QueueDay { volume, updated: Vec::new(), handle_ms, unadjusted, deviation, dispersion },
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
        self.company.queues.get(queue_id).map_or(0, |it| history_day_count(&it.history, self.origin))
    }

    /// The days that a planner may want to exclude.
    pub fn unusual_days(&self, queue_id: &QueueId) -> &[UnusualDay] {
        self.models.get(queue_id).map(|it| it.unusual.as_slice()).unwrap_or_default()
    }

    /// How the `nth` latest day like `day` differed from the mean of such days, as a factor for each quarter-hour. Real days
    /// vary more than Poisson arrivals, so a simulation scales them. `None` without history.
    pub fn variation(&self, queue_id: &QueueId, day: &ForecastDay, nth: usize) -> Option<Vec<f64>> {
        let series = self.company.queues.get(queue_id)?;
        let dates = &self.models.get(queue_id)?.dates[series.like(day.date)];
        let sample = dates.iter().rev().cycle().nth(nth)?;
        let count =
            |date: &Date, slot: usize| series.history.get(date).map_or(0.0, |it| f64::from(it.offered[slot]));
        let factor = |(_, slot): &(Timestamp, usize)| {
            let mean = dates.iter().map(|it| count(it, *slot)).sum::<f64>() / dates.len() as f64;
            if mean > 0.0 { count(sample, *slot) / mean } else { 1.0 }
        };
        Some(day.quarters.iter().map(factor).collect())
    }

    fn unadjusted(
        &self,
        queue_id: &QueueId,
        date: Date,
        quarters: &[(Timestamp, usize)],
    ) -> Option<Vec<f64>> {
        let series = self.company.queues.get(queue_id)?;
        let slots = self.models.get(queue_id)?.volume(date, series.like(date))?;
        let closed = series.closed_on(date);
        Some(quarters.iter().map(|(_, slot)| if closed { 0.0 } else { slots[*slot] }).collect())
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
                    unadjusted: 0.0,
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
