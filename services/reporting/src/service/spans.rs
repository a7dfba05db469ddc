//! Timesheets as spans, for adherence.

use std::collections::{BTreeMap, BTreeSet};

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_reporting_api::v1::activity_span_service_server::ActivitySpanService;
use trunkline_reporting_api::v1::{self as api, ListActivitySpansRequest, ListActivitySpansResponse};
use trunkline_reporting_rules::{ActivitySpan, INTERVAL, Quarter, SpanActivity};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::cells::{BookQuery, Emit, QueryArgs, QueryContext, parse_ids, period_args};
use super::timesheets::BookedTime;
use super::{ReportingApi, unreadable};

const PERIOD_MAX: Millis = Millis::from_secs(3 * 86_400);

pub(super) const SPANS: BookQuery<BookedTime> = BookQuery(api::CellQuery::Spans, spans);

#[tonic::async_trait]
impl ActivitySpanService for ReportingApi {
    async fn list_activity_spans(
        &self,
        request: Request<ListActivitySpansRequest>,
    ) -> Result<Response<ListActivitySpansResponse>, Status> {
        let api = self.clone();
        let answer = tokio::task::spawn_blocking(move || api.activity_spans(request.get_ref())).await;
        answer.map_err(|error| Status::internal(error.to_string()))?.map(Response::new)
    }
}

impl ReportingApi {
    fn activity_spans(
        &self,
        request: &ListActivitySpansRequest,
    ) -> Result<ListActivitySpansResponse, Status> {
        let invalid = |code, why: String| status_of(RejectionKind::InvalidArgument, code, why);
        let (from, to) = (Timestamp(request.from_ms), Timestamp(request.to_ms).min(self.clock.now()));
        if from.0 < 0 || to.0.saturating_sub(from.0) > PERIOD_MAX.0 {
            return Err(invalid(
                "MALFORMED_PERIOD",
                "from_ms and to_ms are at most three days apart".to_owned(),
            ));
        }
        let agents = request.agent_ids.iter().map(|it| AgentId::parse(it)).collect::<Result<_, _>>();
        let agents = agents.map_err(|error| invalid("MALFORMED_ID", error.to_string()))?;
        let answer = |(agent_id, spans): (AgentId, Vec<ActivitySpan>)| api::AgentSpans {
            agent_id: agent_id.to_string(),
            spans: spans.into_iter().map(span_answer).collect(),
        };
        Ok(ListActivitySpansResponse {
            agents: self.spans_of(&agents, from, to)?.into_iter().map(answer).collect(),
        })
    }

    /// The spans within `from..to`, up to now, of those agents that have any.
    pub(super) fn spans_of(
        &self,
        agents: &BTreeSet<AgentId>,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<BTreeMap<AgentId, Vec<ActivitySpan>>, Status> {
        let to = to.min(self.clock.now());
        let mut all = BTreeMap::new();
        for (agent_id, Quarter { mut spans, .. }) in self.time_of(agents, (from, to))? {
            spans.iter_mut().for_each(|it| (it.from, it.to) = (it.from.max(from), it.to.min(to)));
            spans.retain(|it| it.from < it.to);
            if !spans.is_empty() {
                all.insert(agent_id, spans);
            }
        }
        Ok(all)
    }

    /// The agents' time and spans in the quarter-hours that a period touches.
    pub(super) fn time_of(
        &self,
        agents: &BTreeSet<AgentId>,
        period: (Timestamp, Timestamp),
    ) -> Result<BTreeMap<AgentId, Quarter>, Status> {
        let args =
            QueryArgs { agent_ids: agents.iter().map(ToString::to_string).collect(), ..period_args(period) };
        let mut sums = BTreeMap::<AgentId, Quarter>::new();
        let configuration = self.configuration()?;
        let cells = self.cells(|cell| agents.iter().any(|it| configuration.has_been_in(it.as_str(), cell)));
        self.each_row(&cells, &SPANS, &args, |((_, agent_id), it)| {
            sums.entry(agent_id).or_default().merge_with_spans(&it)
        })?;
        Ok(sums)
    }
}

fn spans(cell: QueryContext<'_>, emit: Emit<'_, BookedTime>) -> Result<(), Status> {
    let ((from, to), mut agents): (_, BTreeSet<AgentId>) = (cell.period(), parse_ids(&cell.args.agent_ids)?);
    let book = cell.book.lock();
    agents.retain(|it| book.reporting.agents.sheets().contains_key(it));
    let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
    let open = book.reporting.agents.open_quarters(from..to, |it| agents.contains(it));
    let held = book.unstored(past.as_ref()).chain(&open);
    let held =
        held.filter(|((at, agent_id), _)| agents.contains(agent_id) && from < *at + INTERVAL && *at <= to);
    let held: Vec<BookedTime> = held.map(|(key, quarter)| (key.clone(), quarter.clone())).collect();
    drop(book);
    if let Some(past) = past {
        for agent_id in agents {
            let stored = past.agent_quarters(&agent_id, from, to).map_err(|error| unreadable(&error))?;
            emit(((Timestamp(0), agent_id), stored))?;
        }
    }
    held.into_iter().try_for_each(emit)
}

fn span_answer(it: ActivitySpan) -> api::ActivitySpan {
    let span = api::ActivitySpan { from_ms: it.from.0, to_ms: it.to.0, ..api::ActivitySpan::default() };
    match it.activity {
        SpanActivity::Engaged => api::ActivitySpan { engaged: true, ..span },
        SpanActivity::Outage => api::ActivitySpan { outage: true, ..span },
        SpanActivity::Paused(reason) => api::ActivitySpan { paused: true, reason, ..span },
        SpanActivity::Idle => span,
    }
}
