//! Forecasts, track records and staffing in their wire form.

use tonic::Status;
use trunkline_model::vocabulary::{QueueId, Timestamp};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_rules::forecast::{
    Accuracy, CompanyForecaster, ForecastDay, HISTORY_DAY_COUNT_MIN, QUARTER_HOUR, QuarterNeed, local_slot,
};
use trunkline_workforce_rules::skills::SkillMap;

use super::history::DaySpan;
use super::workload::Workload;

fn hundredths(contacts: f64) -> u64 {
    (contacts * 100.0).round() as u64
}

fn basis_points(share: f64) -> f64 {
    (share * 10_000.0).round()
}

pub(super) fn forecast(
    company: &CompanyForecaster,
    queue_ids: &[QueueId],
    span: DaySpan,
    now: Timestamp,
) -> api::GetForecastResponse {
    let days = company.days(span.first, span.count, queue_ids, now);
    let run = company.run_now(now);
    let unusual = company.selected(queue_ids).flat_map(|(queue_id, _)| {
        run.unusual_days(queue_id).iter().map(move |it| api::UnusualDay {
            date: it.date.to_string(),
            queue_id: queue_id.to_string(),
            offered_count: it.offered as u64,
            usual_count: it.usual.round() as u64,
            interrupted: it.interrupted,
        })
    });
    let shifts = company.selected(queue_ids).flat_map(|(queue_id, _)| {
        run.level_shifts(queue_id).iter().map(move |it| api::LevelShift {
            date: it.date.to_string(),
            queue_id: queue_id.to_string(),
            factor_basis_points: basis_points(it.factor) as u32,
        })
    });
    api::GetForecastResponse {
        level_shifts: shifts.collect(),
        days: days.iter().map(|it| day(company, queue_ids, it, now)).collect(),
        short_histories: short_histories(company, queue_ids, &days, now),
        history_day_count_min: HISTORY_DAY_COUNT_MIN.unsigned_abs(),
        unusual_days: unusual.collect(),
        ..Default::default()
    }
}

/// The queues that lack a forecast on one of the days, and have too little history now.
fn short_histories(
    company: &CompanyForecaster,
    queue_ids: &[QueueId],
    days: &[ForecastDay],
    now: Timestamp,
) -> Vec<api::ShortHistory> {
    let run = company.run_now(now);
    let lacking = company
        .selected(queue_ids)
        .filter(|(queue_id, _)| days.iter().any(|it| !it.queues.contains_key(*queue_id)));
    let counted = lacking.map(|(queue_id, _)| (queue_id, run.history_day_count(queue_id)));
    let short = counted.filter(|(_, count)| *count < HISTORY_DAY_COUNT_MIN);
    short
        .map(|(it, count)| api::ShortHistory { queue_id: it.to_string(), day_count: count.unsigned_abs() })
        .collect()
}

fn day(
    company: &CompanyForecaster,
    queue_ids: &[QueueId],
    day: &ForecastDay,
    now: Timestamp,
) -> api::ForecastDay {
    let (total, offered, over_count) = (day.total(), company.offered(day, queue_ids), day.over_count(now));
    let updates = day.date == local_slot(now, &company.zone).0 && !day.queues.is_empty();
    let client = Some(company.client_day(day.date, queue_ids)).filter(|it| !it.day.queues.is_empty());
    let interval = |(nth, (at, _)): (usize, &(Timestamp, usize))| {
        let it = day.quarter(nth);
        api::ForecastInterval {
            from_ms: at.0,
            forecast_hundredths: hundredths(it.mean),
            low_hundredths: hundredths(it.low),
            high_hundredths: hundredths(it.high),
            updated_hundredths: (updates && nth >= over_count).then(|| hundredths(it.updated)),
            offered_count: (*at <= now).then_some(offered[nth]),
            handle_ms: it.handle_ms.round() as i64,
            client_forecast_hundredths: client
                .as_ref()
                .filter(|it| !it.daily)
                .map(|it| hundredths(it.day.quarter(nth).mean)),
        }
    };
    let intervals: Vec<_> = day.quarters.iter().enumerate().map(interval).collect();
    let updated = intervals
        .iter()
        .zip(&offered)
        .map(|(it, offered)| it.updated_hundredths.unwrap_or(0).max(offered * 100));
    let mut special = company.selected(queue_ids).filter_map(|(_, it)| it.special_days.get(&day.date));
    api::ForecastDay {
        date: day.date.to_string(),
        forecast: !day.queues.is_empty(),
        like_weekday: special.next().map_or(0, |it| u32::from(*it)),
        forecast_hundredths: hundredths(total.mean),
        unadjusted_hundredths: hundredths(day.queues.values().map(|it| it.unadjusted).sum()),
        low_hundredths: hundredths(total.low),
        high_hundredths: hundredths(total.high),
        updated_hundredths: updates.then(|| updated.sum()),
        offered_count: offered.iter().sum(),
        handle_ms: total.handle_ms.round() as i64,
        intervals,
        client_forecast_hundredths: client.map(|it| hundredths(it.day.total().mean)),
        season_basis_points: day.season().map_or(0, |it| basis_points(it) as u32),
    }
}

pub(super) fn accuracy(it: &Accuracy) -> api::ForecastAccuracy {
    api::ForecastAccuracy {
        lead_day_count: it.lead.unsigned_abs(),
        day_count: it.day_count,
        wape_basis_points: basis_points(it.half_hours.wape()) as u32,
        day_wape_basis_points: basis_points(it.days.wape()) as u32,
        unadjusted_day_wape_basis_points: basis_points(it.unadjusted_days.wape()) as u32,
        bias_basis_points: basis_points(it.days.bias()) as i32,
        in_range_day_count: it.in_range_count,
        handle_wape_basis_points: basis_points(it.handle.wape()) as u32,
        half_hourly_day_count: it.half_hourly_count,
        handle_day_count: it.handle_count,
    }
}

pub(super) fn staffing(
    workload: &Workload,
    skills: &SkillMap,
) -> Result<api::GetStaffingNeedResponse, Status> {
    let forecast = workload.forecast()?;
    let needs = workload.need_by_skill(&forecast, skills)?;
    let total =
        |nth: usize, count: fn(&QuarterNeed) -> u32| skills.pools().map(|it| count(&needs[it][nth].1)).sum();
    let mut starts = needs.first().into_iter().flatten().map(|(at, _)| *at).enumerate();
    let mut answer = api::GetStaffingNeedResponse::default();
    for (nth, date) in workload.span.dates().enumerate() {
        let days: Vec<_> =
            forecast.iter().map(|(company_id, days)| (company_id, &workload.within(days)[nth])).collect();
        let count = days.first().map_or(0, |(_, day)| day.quarters.len());
        let intervals =
            starts.by_ref().take(count).enumerate().map(|(nth, (quarter, at))| api::StaffingInterval {
                from_ms: at.0,
                agent_count: total(quarter, |it| it.agent_count),
                backlog_agent_count: total(quarter, |it| it.backlog_count),
                forecast_hundredths: hundredths(days.iter().map(|(_, day)| day.quarter(nth).mean).sum()),
            });
        let intervals: Vec<_> = intervals.collect();
        let offered =
            days.iter().flat_map(|(it, day)| workload.companies[*it].1.offered(day, &workload.queue_ids(it)));
        answer.days.push(api::StaffingDay {
            date: date.to_string(),
            forecast_hundredths: hundredths(days.iter().map(|(_, day)| day.total().mean).sum()),
            offered_count: offered.sum(),
            needed_ms: intervals.iter().map(|it| i64::from(it.agent_count) * QUARTER_HOUR.0).sum(),
            intervals,
        });
    }
    for (company_id, days) in &forecast {
        let (company, queue_ids) = (&workload.companies[company_id].1, workload.queue_ids(company_id));
        answer.short_histories.extend(short_histories(
            company,
            &queue_ids,
            workload.within(days),
            workload.now,
        ));
    }
    Ok(answer)
}
