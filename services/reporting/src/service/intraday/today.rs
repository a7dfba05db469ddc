//! Today's figures of every queue and agent.

use std::collections::BTreeMap;
use std::ops::Range;

use tonic::Status;
use trunkline_model::facts::Company;
use trunkline_model::vocabulary::{AgentId, QueueId, ServiceLevel, TermPeriod, Timestamp};
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_rules::{Period, QueueToday, Scope, ServiceCounts, ServiceTarget, TREND_SPAN};

use super::{counts_answer, ratio_answer};
use crate::service::ReportingApi;
use crate::service::report::bad_period;

/// Of the companies in this process's cells, as far as they can be read. The gateway joins the answers of all processes.
pub(super) fn answer(reports: &ReportingApi) -> Result<api::GetTodayFiguresResponse, Status> {
    let (directory, now) = (reports.configuration()?.directory, reports.clock.now());
    let today =
        Period::holding(TermPeriod::Day, now, &reports.time_zone()).map_err(|error| bad_period(&error))?;
    let (mut answer, mut failure) = (api::GetTodayFiguresResponse::default(), None);
    for company in directory.companies(now).filter(|it| reports.follows(it.cell)) {
        failure = add_company(reports, company, &(today.from..today.to), now, &mut answer).err().or(failure);
    }
    failure.filter(|_| answer.companies.is_empty()).map_or(Ok(answer), Err)
}

fn add_company(
    reports: &ReportingApi,
    company: &Company,
    today: &Range<Timestamp>,
    now: Timestamp,
    answer: &mut api::GetTodayFiguresResponse,
) -> Result<(), Status> {
    let target = |queue_id: &QueueId| ServiceTarget::of(&company.terms, Some(queue_id));
    let mut queues: BTreeMap<QueueId, QueueToday> = BTreeMap::new();
    let directory = reports.configuration()?.directory;
    let defined = directory.queues(now).filter(|it| it.company_id == company.company_id);
    queues.extend(defined.map(|it| (it.queue_id.clone(), QueueToday::new(target(&it.queue_id)))));
    let snapshot =
        reports.snapshot(company.company_id.as_str(), (today.start.min(now - TREND_SPAN), today.end))?;
    let mut total = ServiceCounts::default();
    let mut agents: BTreeMap<AgentId, ServiceCounts> = BTreeMap::new();
    snapshot.each(|stays| {
        for counted in Scope::COMPANY.count(stays).filter(|it| today.contains(&it.wait.entered_at)) {
            total.add(&counted, &ServiceTarget::definition_for(&snapshot.terms, &counted.wait));
        }
        Scope::COMPANY.count_by_queue(stays, |counted| {
            let queue = queues.entry(counted.wait.queue_id.clone());
            queue.or_insert_with_key(|it| QueueToday::new(target(it))).add(
                &snapshot.terms,
                &counted,
                today,
                now,
            );
        });
        Scope::COMPANY.count_by_agent(stays, |agent_id, counted| {
            if let Some(agent_id) = agent_id.filter(|_| today.contains(&counted.wait.entered_at)) {
                agents.entry(agent_id.clone()).or_default().add(&counted, &ServiceLevel::DEFAULT);
            }
        });
    })?;
    answer.agents.extend(agents.iter().map(|(agent_id, counts)| api::AgentToday {
        agent_id: agent_id.to_string(),
        company_id: company.company_id.to_string(),
        handled_count: counts.handled_count,
        handle_ms: counts.handle_ms.0,
    }));
    answer.companies.push(api::CompanyToday {
        company_id: company.company_id.to_string(),
        total: Some(counts_answer(&total)),
        queues: queues.iter().map(|(queue_id, queue)| queue_answer(queue_id, queue)).collect(),
    });
    Ok(())
}

fn queue_answer(queue_id: &QueueId, queue: &QueueToday) -> api::QueueToday {
    let measured = queue.trend.iter().any(|(_, count)| *count > 0);
    api::QueueToday {
        queue_id: queue_id.to_string(),
        counts: Some(counts_answer(&queue.counts)),
        target_basis_points: queue.target.basis_points.unwrap_or_default(),
        recent: Some(ratio_answer(queue.recent)),
        trend: if measured { queue.trend.map(ratio_answer).to_vec() } else { Vec::new() },
    }
}
