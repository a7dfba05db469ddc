//! The owner's work by the calendar: each week's sample, and each month's terms and KPIs.

use std::collections::{BTreeMap, BTreeSet};

use tonic::Status;
use trunkline_model::facts::quality::{KpiMeasure, KpiMetric, KpiStatement};
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, Millis, Timestamp};
use trunkline_quality_rules::LocalMonth;
use trunkline_quality_rules::evaluations::sampling::{Sample, latest_period};
use trunkline_quality_rules::figures::{kpis, terms};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_workforce_api::v1::adherence_service_client::AdherenceServiceClient;
use trunkline_workforce_api::v1::{AgentAdherence, ListAdherenceRequest};

use crate::api::scoring::refused;
use crate::port::Port;

const CHECK_EVERY: Millis = Millis(60_000);
/// The agents of one request to workforce, and of one record of the log.
const AGENT_COUNT_MAX: usize = 100;

/// Does what is due, for as long as the tenure lasts. What fails is tried again at the next check.
pub(crate) async fn run(port: Port) {
    let (mut stated, mut failing) = (None, false);
    loop {
        let month = port.context().with_directory(LocalMonth::last_due);
        let companies: Vec<CompanyId> = port.context().with_directory(|directory, now| {
            directory
                .last_companies(now)
                .filter(|it| it.cell == port.cell())
                .map(|it| it.company_id.clone())
                .collect()
        });
        let mut result = Ok(());
        for company_id in &companies {
            result = result.and(draw(&port, company_id, false).await.map(drop));
            if let Some(month) = &month {
                result = result.and(Box::pin(publish_terms(&port, company_id, month)).await);
            }
        }
        if let Some(month) = month.filter(|it| stated.as_ref() != Some(it)) {
            let outcome = Box::pin(state_month(&port, &month)).await;
            // Without a configuration there is nothing to state yet.
            stated = (outcome.is_ok() && !companies.is_empty()).then_some(month);
            result = result.and(outcome);
        }
        if let (Err(status), false) = (&result, failing) {
            tracing::warn!(cell = %port.cell(), reason = status.message(), "samples, terms or KPIs are overdue; trying again");
        }
        failing = result.is_err();
        port.context().platform.clock.sleep(CHECK_EVERY).await;
    }
}

/// Samples the last complete week, or with `early` the time until now. Returns the number of evaluations.
pub(crate) async fn draw(port: &Port, company_id: &CompanyId, early: bool) -> Result<usize, Status> {
    let wanted = port.context().with_directory(|directory, now| {
        Some((
            directory.company(company_id, now)?.evaluation_forms.clone(),
            latest_period(directory, now, early)?,
        ))
    });
    let Some((forms, period)) = wanted else { return Ok(0) };
    let mint = &port.context().platform.mint;
    let seed = format!("{:016x}{:016x}", mint.random(), mint.random());
    match port.read(move |rows| Sample::draw(rows, &forms, period, seed)).await? {
        Some(sample) => port.decide(move |decision| sample.record(decision).map_err(refused)).await,
        None => Ok(0),
    }
}

/// Publishes a company's terms for every month up to `last` that lacks them, one month a record.
async fn publish_terms(port: &Port, company_id: &CompanyId, last: &LocalMonth) -> Result<(), Status> {
    let (company, last) = (company_id.clone(), last.clone());
    for month in port.read(move |rows| terms::unpublished(rows, &company, &last)).await? {
        let agreed =
            port.context().with_directory(|directory, _| terms::agreed(directory, company_id, &month));
        if agreed.is_empty() {
            continue;
        }
        let (company, of_month) = (company_id.clone(), month.clone());
        let measured = port.read(move |rows| {
            agreed.iter().map(|term| terms::measure(rows, &company, &of_month, term)).collect::<Vec<_>>()
        });
        let (figures, company_id) = (measured.await?, company_id.clone());
        port.run(move |decision| terms::publish(decision, &company_id, &month, figures)).await?;
    }
    Ok(())
}

async fn state_month(port: &Port, month: &LocalMonth) -> Result<(), Status> {
    for agents in agents_of(port, month).chunks(AGENT_COUNT_MAX) {
        let (statements, month) =
            (measure_kpis(port, agents.to_vec(), month, Adherence::Required).await?, month.clone());
        port.run(move |decision| {
            statements.into_iter().for_each(|(agent_id, it)| kpis::state(decision, &agent_id, &month, it));
        })
        .await?;
    }
    Ok(())
}

/// The agents that the cell had on any day of a month.
pub(crate) fn agents_of(port: &Port, month: &LocalMonth) -> Vec<AgentId> {
    port.context().with_directory(|directory, now| {
        let last = now.min(month.period.end - Millis(1));
        let instants = (month.period.start.0..last.0).step_by(86_400_000).map(Timestamp).chain([last]);
        let agents = instants.flat_map(|at| directory.agents(at)).filter(|it| it.cell == port.cell());
        agents.map(|it| it.agent_id.clone()).collect::<BTreeSet<_>>().into_iter().collect()
    })
}

/// What happens to a KPI when workforce does not answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Adherence {
    /// It waits, because a statement stands.
    Required,
    /// It is shown without that part.
    IfAvailable,
}

/// Measures the month of those agents that have a scorecard, served a contact, and have no statement yet.
pub(crate) async fn measure_kpis(
    port: &Port,
    agents: Vec<AgentId>,
    month: &LocalMonth,
    need: Adherence,
) -> Result<Vec<(AgentId, KpiStatement)>, Status> {
    let mut cards: Vec<_> = port.context().with_directory(|directory, now| {
        agents.into_iter().filter_map(|it| Some((kpis::scorecard(directory, &it, month, now)?, it))).collect()
    });
    let name = month.month;
    let cards = port.read(move |rows| {
        cards.retain(|(_, agent_id)| kpis::stated(rows, agent_id, name).is_none());
        cards
    });
    let cards = cards.await?;
    let rostered =
        cards.iter().filter(|(card, _)| card.parts.iter().any(|it| it.metric == KpiMetric::Adherence));
    let rostered: Vec<String> = rostered.map(|it| it.1.to_string()).collect();
    let adherence = match Box::pin(adherence(port, &rostered, month.period.start, month.period.end)).await {
        Err(status) if need == Adherence::Required => return Err(status),
        answer => answer.unwrap_or_default(),
    };
    let month = month.clone();
    port.read(move |rows| {
        let measure = |(card, agent_id): (_, AgentId)| {
            let adherence = adherence.get(agent_id.as_str()).copied().unwrap_or_default();
            kpis::measure(rows, &agent_id, card, &month, adherence).map(|it| (agent_id, it))
        };
        cards.into_iter().filter_map(measure).collect()
    })
    .await
}

/// The time in adherence and the planned time of the agents that have shifts.
async fn adherence(
    port: &Port,
    agent_ids: &[String],
    from: Timestamp,
    to: Timestamp,
) -> Result<BTreeMap<String, KpiMeasure>, Status> {
    let measure = |it: AgentAdherence| {
        let [kept, planned] = [it.planned_ms - it.exception_ms + it.excused_ms, it.planned_ms]
            .map(|ms| ms.max(0).unsigned_abs());
        (it.agent_id, KpiMeasure { numerator: kept, denominator: planned })
    };
    let mut all = BTreeMap::new();
    for agent_ids in agent_ids.chunks(AGENT_COUNT_MAX) {
        let ask = |channel, _| {
            let request = ListAdherenceRequest {
                from_ms: from.0,
                to_ms: to.0,
                agent_ids: agent_ids.to_vec(),
                ..Default::default()
            };
            async move { AdherenceServiceClient::new(channel).list_adherence(request).await }
        };
        let answer = port.context().workforce.ask(Some(Cell(0)), REQUEST_TIME_MAX, ask).await?;
        all.extend(answer.agents.into_iter().map(measure));
    }
    Ok(all)
}
