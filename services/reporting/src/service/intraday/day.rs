//! A day by quarter-hour: contacts forecast and offered, agents needed and present.

use std::collections::{BTreeMap, BTreeSet};

use tonic::Status;
use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{AgentId, CompanyId, Millis, QueueId, TermPeriod, Timestamp};
use trunkline_reporting_api::v1::{GetIntradayRequest, GetIntradayResponse, IntradayInterval};
use trunkline_reporting_rules::{
    IntervalLoad, Period, Scope, ServiceCounts, ServiceTarget, Step, StepSpan, time_on_duty,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_rules::forecast::{Estimate, add_days};

use super::counts_answer;
use super::demand::PlannerInput;
use crate::configuration::Configuration;
use crate::service::ReportingApi;
use crate::service::cells::{QueryArgs, parse_ids, period_args};
use crate::service::live::{SIGNED_IN, serves};
use crate::service::report::bad_period;
use crate::service::timesheets::QUARTERS;

const HOUR_MS: i64 = 3_600_000;
/// The service level that agents are computed for where the agreement names none.
const USUAL_BASIS_POINTS: u32 = 8_000;
const ADDED_AGENT_COUNT_MAX: u32 = 10_000;

/// The queues that a request is about, as they were defined on its day.
struct QueueSelection {
    company_id: CompanyId,
    /// Empty for all queues of the company.
    queues: Vec<QueueId>,
    target: ServiceTarget,
    /// Whether the request names the term of the target. Otherwise each contact is judged as on the floor.
    by_term: bool,
    threshold: Millis,
    /// The agents who can serve one of the queues.
    qualified: BTreeSet<AgentId>,
    signed_in_count: u32,
}

pub(super) fn answer(
    reports: &ReportingApi,
    request: &GetIntradayRequest,
    planned: Option<PlannerInput>,
) -> Result<GetIntradayResponse, Status> {
    if request.added_agent_count.unsigned_abs() > ADDED_AGENT_COUNT_MAX {
        let message =
            format!("added_agent_count: expected -{ADDED_AGENT_COUNT_MAX} to {ADDED_AGENT_COUNT_MAX}");
        return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_STAFFING", message));
    }
    let now = reports.clock.now();
    let zone = if request.time_zone.is_empty() { reports.time_zone() } else { request.time_zone.clone() };
    let day = day_of(&request.date, &zone, now)?;
    let selection = QueueSelection::of(reports, request, now.min(day.to - Millis(1)))?;
    let (intervals, counts, total) = selection.count(reports, &day)?;
    let unadjusted = planned.is_none();
    let (forecast, forecast_week_count) = selection.forecast(reports, &day, planned.unwrap_or_default())?;
    let staffed =
        if request.without_staffing { Vec::new() } else { selection.staffed(reports, &intervals)? };
    let target_basis_points = selection.target.basis_points.unwrap_or(USUAL_BASIS_POINTS);
    let needed = |load: Option<IntervalLoad>| {
        load.and_then(|it| it.needed_agents(target_basis_points)).unwrap_or_default()
    };
    let agent_count = selection.signed_in_count.saturating_add_signed(request.added_agent_count);
    let interval = |(index, (span, counts)): (usize, (&StepSpan, &ServiceCounts))| {
        let estimate = forecast.get(&span.from).copied().unwrap_or_default();
        let aht = Some(Millis(estimate.handle_ms.round() as i64)).filter(|it| *it > Millis::ZERO);
        let hundredths = |contacts: f64| (contacts * 100.0).round() as u64;
        let load = |contacts: f64| IntervalLoad::new(hundredths(contacts), 100, aht, selection.threshold);
        let offered = IntervalLoad::new(counts.offered_count, 1, total.aht().or(aht), selection.threshold);
        let to_come = now < span.to;
        IntradayInterval {
            from_ms: span.from.0,
            counts: Some(counts_answer(counts)),
            forecast_numerator: (estimate.mean * f64::from(forecast_week_count)).round() as u64,
            forecast_hundredths: hundredths(estimate.mean),
            updated_hundredths: (to_come && day.from <= now && forecast_week_count > 0)
                .then(|| hundredths(estimate.updated)),
            forecast_agent_count: needed(load(estimate.mean)),
            needed_agent_count: needed(offered),
            staffed_ms: staffed.get(index).map_or(0, |it| it.0),
            expected_basis_points: load(estimate.updated)
                .filter(|_| to_come)
                .and_then(|it| it.service_level(agent_count)),
        }
    };
    Ok(GetIntradayResponse {
        intervals: intervals.iter().zip(&counts).enumerate().map(interval).collect(),
        total: Some(counts_answer(&total)),
        unadjusted,
        target_basis_points,
        threshold_ms: selection.threshold.0,
        forecast_week_count,
        signed_in_agent_count: selection.signed_in_count,
    })
}

fn day_of(date: &str, zone: &str, now: Timestamp) -> Result<Period, Status> {
    let day = if date.is_empty() {
        Period::holding(TermPeriod::Day, now, zone)
    } else {
        Period::parse(date, zone, now)
    };
    let day = day.map_err(|error| bad_period(&error))?;
    if day.to.since(day.from) > Millis(25 * HOUR_MS) {
        let message = "date: expected one day, as 2026-12-24";
        return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message));
    }
    Ok(day)
}

/// The index of the quarter-hour that contains an instant.
fn index_of(intervals: &[StepSpan], at: Timestamp) -> Option<usize> {
    let index = intervals.partition_point(|it| it.to <= at);
    intervals.get(index).filter(|it| it.from <= at).map(|_| index)
}

impl QueueSelection {
    fn of(reports: &ReportingApi, request: &GetIntradayRequest, at: Timestamp) -> Result<Self, Status> {
        let company_id = reports.known_company(&request.company_id)?;
        let Configuration { definitions, directory, .. } = &reports.configuration()?;
        let versions = definitions.agreements.terms(&company_id, at).into_iter();
        let terms: Vec<_> = versions.filter_map(|mut it| it.pop()).map(|it| it.term).collect();
        let term = terms.iter().find(|it| it.name == request.term);
        if term.is_none() && !request.term.is_empty() {
            let message = format!("{company_id} had no term of this name on that day");
            return Err(status_of(RejectionKind::NotFound, "UNKNOWN_TERM", message));
        }
        let queues = term.map(|it| it.queues.clone()).unwrap_or_default();
        let target = term
            .and_then(ServiceTarget::of_term)
            .unwrap_or_else(|| ServiceTarget::of(&terms, queues.first()));
        let threshold = match (target.definition.threshold_ms, queues.as_slice()) {
            (own, _) if own > Millis::ZERO => Some(own),
            (_, [queue_id]) => definitions.service_level_threshold(&company_id, queue_id, at),
            _ => definitions.company_threshold(&company_id, at),
        };
        // An imported day lies before the first definitions. Today's skills stand in for it.
        let at = if directory.company(&company_id, at).is_some() { at } else { reports.clock.now() };
        let selected =
            |it: &&Queue| it.company_id == company_id && (queues.is_empty() || queues.contains(&it.queue_id));
        let defined: Vec<&Queue> = directory.queues(at).filter(selected).collect();
        let agents = directory
            .agents(at)
            .filter(|agent| defined.iter().any(|queue| serves(agent, queue, directory, at)));
        let qualified: BTreeSet<AgentId> = agents.map(|it| it.agent_id.clone()).collect();
        let signed_in =
            reports.rows(&reports.cells_of(company_id.as_str())?, &SIGNED_IN, &QueryArgs::default())?;
        let signed_in_count =
            u32::try_from(qualified.intersection(&parse_ids(&signed_in)?).count()).unwrap_or(u32::MAX);
        Ok(Self {
            company_id,
            queues,
            target,
            by_term: term.and_then(ServiceTarget::of_term).is_some(),
            threshold: threshold.unwrap_or_default(),
            qualified,
            signed_in_count,
        })
    }

    /// The quarter-hours of a day, the counts of each, and their total.
    fn count(
        &self,
        reports: &ReportingApi,
        day: &Period,
    ) -> Result<(Vec<StepSpan>, Vec<ServiceCounts>, ServiceCounts), Status> {
        let intervals = day.steps(Step::QuarterHour).map_err(|error| bad_period(&error))?;
        let (mut counts, mut total) =
            (vec![ServiceCounts::default(); intervals.len()], ServiceCounts::default());
        let scope = Scope { queues: &self.queues, agent_id: None };
        let snapshot = reports.snapshot(self.company_id.as_str(), (day.from, day.to))?;
        snapshot.each(|stays| {
            for counted in scope.count(stays) {
                if let Some(index) = index_of(&intervals, counted.wait.entered_at) {
                    let definition = match self.by_term {
                        true => self.target.definition,
                        false => ServiceTarget::definition_for(&snapshot.terms, &counted.wait),
                    };
                    counts[index].add(&counted, &definition);
                    total.add(&counted, &definition);
                }
            }
        })?;
        Ok((intervals, counts, total))
    }

    /// The forecast by the start of each quarter-hour, and the weeks of history behind it; zero without a forecast.
    fn forecast(
        &self,
        reports: &ReportingApi,
        day: &Period,
        planned: PlannerInput,
    ) -> Result<(BTreeMap<Timestamp, Estimate>, u32), Status> {
        let now = reports.clock.now();
        let (forecaster, first, count) = reports.forecaster(&self.company_id, (day.from, day.to), planned)?;
        let days = forecaster.days(first, count, &self.queues, now);
        let run =
            if now < day.from { forecaster.run_now(now) } else { forecaster.run_after(add_days(first, -1)) };
        let day_count = days.iter().flat_map(|it| it.queues.keys()).map(|it| run.history_day_count(it)).max();
        let quarters = days
            .iter()
            .flat_map(|day| day.quarters.iter().enumerate().map(|(nth, (at, _))| (*at, day.quarter(nth))));
        Ok((quarters.collect(), day_count.map_or(0, |it| (it.unsigned_abs() / 7).max(2))))
    }

    /// The agents' time on duty in each quarter-hour.
    fn staffed(&self, reports: &ReportingApi, intervals: &[StepSpan]) -> Result<Vec<Millis>, Status> {
        let mut staffed = vec![Millis::ZERO; intervals.len()];
        let Some((first, last)) = intervals.first().zip(intervals.last()) else { return Ok(staffed) };
        let cells = reports.cells_of(self.company_id.as_str())?;
        reports.each_row(
            &cells,
            &QUARTERS,
            &period_args((first.from, last.to)),
            |((at, agent_id), quarter)| {
                if let Some(index) = index_of(intervals, at) {
                    staffed[index] = staffed[index]
                        + time_on_duty(&quarter, &self.company_id, self.qualified.contains(&agent_id));
                }
            },
        )?;
        Ok(staffed)
    }
}
