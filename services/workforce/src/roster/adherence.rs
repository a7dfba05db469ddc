//! `AdherenceService`: fetches the spans of timesheets from reporting, and lays the roster over them. Nothing is stored.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tonic::transport::Channel;
use tonic::{Request, Response, Status};
use trunkline_model::facts::AdherenceRules;
use trunkline_model::facts::workforce::{PlannedKind, WorkforceFact};
use trunkline_model::vocabulary::{AgentId, Cell, Millis, StaffGroupId, Timestamp};
use trunkline_proto::convert::workforce::excuse_reason;
use trunkline_reporting_api::v1::activity_span_service_client::ActivitySpanServiceClient;
use trunkline_reporting_api::v1::{ActivitySpan, ListActivitySpansRequest};
use trunkline_runtime::grpc::{MESSAGE_BYTES_MAX, REQUEST_TIME_MAX};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_workforce_api::v1::adherence_service_server::AdherenceService;
use trunkline_workforce_api::v1::{self as wire, AdherenceState};
use trunkline_workforce_rules::roster::adherence::{
    Actual, ActualSpan, Adherence, AgentPlan, Exception, ExceptionPart, NEAR_SHIFT, Planned,
};
use trunkline_workforce_rules::roster::{DAY, Planner, Rejection};

use super::{RosterApi, instant};
use crate::api::{id, invalid, optional_id};

const PERIOD_MAX: Millis = Millis(32 * DAY.0);
/// The longest period whose exceptions are listed: the longest day.
const DETAIL_MAX: Millis = Millis::from_secs(25 * 3_600);
/// The period and the agents of one request to reporting.
const PART: Millis = Millis(2 * DAY.0);
const BATCH_AGENT_COUNT: usize = 100;
/// How far beyond a part the spans are read.
const MARGIN: Millis = Millis::from_secs(2 * 3_600);
const EXCUSE_COUNT_MAX: usize = 2_000;

type Period = (Timestamp, Timestamp);

#[tonic::async_trait]
impl AdherenceService for RosterApi {
    async fn list_adherence(
        &self,
        request: Request<wire::ListAdherenceRequest>,
    ) -> Result<Response<wire::ListAdherenceResponse>, Status> {
        let request = request.into_inner();
        let (now, today) = self.read(|planner| Ok((planner.now, planner.today_and_month().0))).await?;
        let from = if request.from_ms == 0 { today } else { instant("from_ms", request.from_ms)? };
        let to = if request.to_ms == 0 { now.max(from) } else { instant("to_ms", request.to_ms)? };
        if to < from || to > from + PERIOD_MAX {
            return Err(invalid("MALFORMED_PERIOD", "to_ms must be from from_ms to 32 days later"));
        }
        let agents = request.agent_ids.iter().map(|it| id(it)).collect::<Result<_, _>>()?;
        let group = optional_id(&request.staff_group_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        self.adherence((from, to.min(now)), now, agents, group, pager).await.map(Response::new)
    }

    async fn get_agent_adherence(
        &self,
        request: Request<wire::GetAgentAdherenceRequest>,
    ) -> Result<Response<wire::GetAgentAdherenceResponse>, Status> {
        let agents = BTreeSet::from([id::<AgentId>(&request.get_ref().agent_id)?]);
        let (now, (today, month)) = self.read(|planner| Ok((planner.now, planner.today_and_month()))).await?;
        let whole = Pager::new(0, "", PageSizes::WHOLE)?;
        let today =
            self.adherence((today, now), now, agents.clone(), None, whole.clone()).await?.agents.pop();
        let month = self.adherence((month, now), now, agents, None, whole).await?.agents.pop();
        Ok(Response::new(wire::GetAgentAdherenceResponse { today, month }))
    }

    async fn excuse_exceptions(
        &self,
        request: Request<wire::ExcuseExceptionsRequest>,
    ) -> Result<Response<wire::ExcuseExceptionsResponse>, Status> {
        let wire::ExcuseExceptionsRequest { agent_ids, from_ms, to_ms, reason, author } =
            request.into_inner();
        let (from, to) = (instant("from_ms", from_ms)?, instant("to_ms", to_ms)?);
        if to <= from || to > from + DETAIL_MAX {
            return Err(invalid("MALFORMED_PERIOD", "to_ms must be after from_ms, by a day at most"));
        }
        let reason =
            excuse_reason(reason).ok_or_else(|| invalid("MALFORMED_EXCUSE", "an excuse needs a reason"))?;
        if !(1..=EXCUSE_COUNT_MAX).contains(&agent_ids.len()) {
            return Err(invalid("MALFORMED_EXCUSE", format!("agent_ids has 1 to {EXCUSE_COUNT_MAX} agents")));
        }
        let agents: BTreeSet<AgentId> = agent_ids.iter().map(|it| id(it)).collect::<Result<_, _>>()?;
        self.decide(move |planner| {
            let excuse = |agent_id: AgentId| match planner.directory.last_agent(&agent_id, planner.now) {
                Some(_) => {
                    Ok(WorkforceFact::ExceptionExcused { agent_id, from, to, reason, author: author.clone() })
                }
                None => Err(Rejection::UnknownAgent(agent_id)),
            };
            agents.into_iter().map(excuse).collect()
        })
        .await?;
        Ok(Response::new(wire::ExcuseExceptionsResponse {}))
    }
}

impl RosterApi {
    /// The figures of `agents`, or of all if it is empty.
    async fn adherence(
        &self,
        period: Period,
        now: Timestamp,
        agents: BTreeSet<AgentId>,
        group: Option<StaffGroupId>,
        pager: Pager<AgentId>,
    ) -> Result<wire::ListAdherenceResponse, Status> {
        let (rules, plans, next_page_token) =
            self.read(move |planner| plans(planner, period, &agents, group.as_ref(), &pager)).await?;
        let mut figures = Vec::new();
        for (cell, batch) in plans
            .iter()
            .flat_map(|(cell, plans)| plans.chunks(BATCH_AGENT_COUNT).map(|it| (*cell, it)))
            .collect::<Vec<_>>()
        {
            let mut sums = vec![Adherence::default(); batch.len()];
            for from in (period.0.0..period.1.0).step_by(PART.0 as usize).map(Timestamp) {
                let part = (from, period.1.min(from + PART));
                let known = (part.0 - MARGIN, now.min(part.1 + MARGIN));
                let spans =
                    self.spans(cell, batch.iter().map(|it| it.0.to_string()).collect(), known).await?;
                for ((agent_id, plan), sum) in batch.iter().zip(&mut sums) {
                    plan.judge(
                        &rules,
                        spans.get(agent_id.as_str()).map_or(&[], Vec::as_slice),
                        known,
                        part,
                        sum,
                    );
                }
            }
            figures.extend(
                batch.iter().zip(&sums).filter_map(|((agent_id, _), sum)| view(agent_id, sum, period, now)),
            );
        }
        Ok(wire::ListAdherenceResponse {
            agents: figures,
            next_page_token,
            until_ms: period.1.0,
            target_basis_points: rules.target_basis_points,
            tolerance_ms: rules.tolerance_ms.0,
        })
    }

    async fn spans(
        &self,
        cell: Cell,
        agent_ids: Vec<String>,
        (from, to): Period,
    ) -> Result<BTreeMap<String, Vec<ActualSpan>>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request =
                ListActivitySpansRequest { from_ms: from.0, to_ms: to.0, agent_ids: agent_ids.clone() };
            let mut client =
                ActivitySpanServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.list_activity_spans(request).await }
        };
        let answer = Box::pin(self.context.reporting.ask(Some(cell), REQUEST_TIME_MAX, ask)).await?;
        let span = |it: ActivitySpan| {
            let actual = match (it.engaged, it.paused) {
                // Else an agent whose desktop is gone would count as on queue.
                _ if it.outage => Actual::Paused("outage".to_owned()),
                (true, _) => Actual::Engaged,
                (_, true) => Actual::Paused(it.reason),
                _ => Actual::Idle,
            };
            ActualSpan { from: Timestamp(it.from_ms), to: Timestamp(it.to_ms), actual }
        };
        Ok(answer
            .agents
            .into_iter()
            .map(|it| (it.agent_id, it.spans.into_iter().map(span).collect()))
            .collect())
    }
}

type PlansByCell = BTreeMap<Cell, Vec<(AgentId, AgentPlan)>>;

/// The rules as of the period's end, and the plans of the agents with a shift in or near the period.
fn plans(
    planner: &Planner<'_>,
    (from, to): Period,
    agents: &BTreeSet<AgentId>,
    group: Option<&StaffGroupId>,
    pager: &Pager<AgentId>,
) -> Result<(AdherenceRules, PlansByCell, String), Rejection> {
    let Planner { rosters, directory, now, .. } = planner;
    group.map(|it| planner.week_at(it, *now)).transpose()?;
    let rostered = rosters.agents();
    let versions = |agent_id| rosters.versions(agent_id, from - NEAR_SHIFT, to + NEAR_SHIFT);
    let named = rostered.iter().filter(|it| agents.is_empty() || agents.contains(*it));
    let planned =
        named.filter(|it| versions(*it).any(|it| group.is_none_or(|group| it.staff_group_id == *group)));
    let (page, next_page_token) = pager.page(planned, |it| (*it).clone());
    let mut plans = PlansByCell::new();
    for agent_id in page {
        let excuses = rosters.excuses(agent_id).into_iter().filter(|it| it.from < to && from < it.to);
        let plan = AgentPlan { versions: versions(agent_id).cloned().collect(), excuses: excuses.collect() };
        let cell = directory.last_agent(agent_id, *now).map_or(Cell(0), |it| it.cell);
        plans.entry(cell).or_default().push((agent_id.clone(), plan));
    }
    let rules = directory.operator(to).map(|it| it.rostering.adherence.clone()).unwrap_or_default();
    Ok((rules, plans, next_page_token))
}

fn states(planned: Planned, actual: Option<&Actual>) -> (i32, i32) {
    let planned = match planned {
        Planned::OnQueue => AdherenceState::OnQueue,
        Planned::Activity(PlannedKind::Break) => AdherenceState::Break,
        Planned::Activity(PlannedKind::Training) => AdherenceState::Training,
        Planned::Activity(PlannedKind::Meeting) => AdherenceState::Meeting,
        Planned::Activity(PlannedKind::Coaching) => AdherenceState::Coaching,
        Planned::Activity(PlannedKind::Gap | PlannedKind::Leave) | Planned::Overrun | Planned::Off => {
            AdherenceState::Off
        }
    };
    let actual = match actual {
        Some(Actual::Engaged | Actual::Idle) => AdherenceState::OnQueue,
        Some(Actual::Paused(_)) => AdherenceState::NotReady,
        None => AdherenceState::Off,
    };
    (planned.into(), actual.into())
}

/// `None` without planned time.
fn view(
    agent_id: &AgentId,
    sum: &Adherence,
    (from, to): Period,
    now: Timestamp,
) -> Option<wire::AgentAdherence> {
    let part = |it: &ExceptionPart| {
        let (planned, actual) = states(it.planned, it.actual.as_ref());
        let reason =
            if let Some(Actual::Paused(reason)) = &it.actual { reason.clone() } else { String::new() };
        wire::ExceptionPart { from_ms: it.from.0, to_ms: it.to.0, planned, actual, reason }
    };
    let exception = |it: &Exception| {
        let wire::ExceptionPart { planned, actual, reason, .. } = it.longest().map(part).unwrap_or_default();
        wire::AdherenceException {
            from_ms: it.from.0,
            to_ms: it.to.0,
            planned,
            actual,
            reason,
            excused: it.excused == it.to.since(it.from),
            ongoing: it.to == now,
            parts: it.parts.iter().map(part).collect(),
        }
    };
    let (planned, actual) =
        sum.last.as_ref().map_or(states(Planned::Off, None), |it| states(it.0, it.1.as_ref()));
    (sum.planned > Millis::ZERO).then(|| wire::AgentAdherence {
        agent_id: agent_id.to_string(),
        planned_ms: sum.planned.0,
        exception_ms: sum.exceptions.iter().map(|it| it.to.since(it.from).0).sum(),
        excused_ms: sum.exceptions.iter().map(|it| it.excused.0).sum(),
        on_queue_ms: sum.on_queue.0,
        planned_on_queue_ms: sum.planned_on_queue.0,
        exceptions: sum.exceptions.iter().filter(|_| to <= from + DETAIL_MAX).map(exception).collect(),
        planned,
        actual,
    })
}
