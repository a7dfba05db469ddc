//! Timesheets as spans, for adherence.

use std::collections::{BTreeMap, BTreeSet};

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_reporting_api::v1::activity_span_service_server::ActivitySpanService;
use trunkline_reporting_api::v1::{self as api, ListActivitySpansRequest, ListActivitySpansResponse};
use trunkline_reporting_rules::{ActivitySpan, INTERVAL, SpanActivity};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{ReportingApi, unreadable};

const PERIOD_MAX: Millis = Millis::from_secs(3 * 86_400);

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
        self.complete()?;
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

    /// The spans within `from..to`, up to now, of those agents that have any. Takes the book's lock.
    pub(super) fn spans_of(
        &self,
        agents: &BTreeSet<AgentId>,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<BTreeMap<AgentId, Vec<ActivitySpan>>, Status> {
        let to = to.min(self.clock.now());
        let mut parts: BTreeMap<AgentId, Vec<ActivitySpan>> = BTreeMap::new();
        let past = {
            let book = self.book.lock();
            let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
            let open = book.reporting.agents.open_quarters(from..to, |it| agents.contains(it));
            for ((at, agent_id), quarter) in book.unstored(past.as_ref()).chain(&open) {
                if agents.contains(agent_id) && from < *at + INTERVAL && *at < to {
                    parts.entry(agent_id.clone()).or_default().extend_from_slice(&quarter.spans);
                }
            }
            past
        };
        let mut all = BTreeMap::new();
        for agent_id in agents {
            let stored = past.as_ref().map(|it| it.agent_quarters(agent_id, from, to)).transpose();
            let mut spans = stored.map_err(|error| unreadable(&error))?.unwrap_or_default().spans;
            parts.remove(agent_id).into_iter().flatten().for_each(|it| it.add_to(&mut spans));
            spans.iter_mut().for_each(|it| (it.from, it.to) = (it.from.max(from), it.to.min(to)));
            spans.retain(|it| it.from < it.to);
            if !spans.is_empty() {
                all.insert(agent_id.clone(), spans);
            }
        }
        Ok(all)
    }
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
