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
use crate::service::snapshot::Snapshot;

pub(super) fn answer(reports: &ReportingApi) -> Result<api::GetTodayFiguresResponse, Status> {
    reports.complete()?;
    let now = reports.clock.now();
    let today =
        Period::holding(TermPeriod::Day, now, &reports.time_zone()).map_err(|error| bad_period(&error))?;
    let companies: Vec<Company> = {
        let directory = &reports.book.lock().directory;
        directory
            .companies(now)
            .filter(|it| reports.config.reports(directory, &it.company_id, now))
            .cloned()
            .collect()
    };
    let mut answer = api::GetTodayFiguresResponse::default();
    for company in &companies {
        add_company(reports, company, &(today.from..today.to), now, &mut answer)?;
    }
    Ok(answer)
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
    let snapshot = {
        let book = reports.book.lock();
        let defined = book.directory.queues(now).filter(|it| it.company_id == company.company_id);
        queues.extend(defined.map(|it| (it.queue_id.clone(), QueueToday::new(target(&it.queue_id)))));
        Snapshot::of(&book, company.company_id.clone(), (today.start.min(now - TREND_SPAN), today.end), now)?
    };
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
