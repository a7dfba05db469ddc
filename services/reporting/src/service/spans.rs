//! Timesheets as spans, for adherence.

use std::collections::BTreeMap;

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_reporting_api::v1::activity_span_service_server::ActivitySpanService;
use trunkline_reporting_api::v1::{self as api, ListActivitySpansRequest, ListActivitySpansResponse};
use trunkline_reporting_rules::{Activity, ActivitySpan, INTERVAL};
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
        let mut agents: BTreeMap<AgentId, Vec<ActivitySpan>> = BTreeMap::new();
        for text in &request.agent_ids {
            agents.insert(
                AgentId::parse(text).map_err(|error| invalid("MALFORMED_ID", error.to_string()))?,
                Vec::new(),
            );
        }
        let past = {
            let book = self.book.lock();
            let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
            for ((at, agent_id), quarter) in book.unstored(past.as_ref()) {
                if let Some(spans) = agents.get_mut(agent_id).filter(|_| from < *at + INTERVAL && *at < to) {
                    spans.extend_from_slice(&quarter.spans);
                }
            }
            for (agent_id, spans) in &mut agents {
                let ongoing = book.reporting.agents.sheets().get(agent_id).map(|sheet| sheet.unbooked(to));
                spans.extend(ongoing.unwrap_or_default().into_values().flat_map(|it| it.spans));
            }
            past
        };
        let mut answer = ListActivitySpansResponse::default();
        for (agent_id, mut parts) in agents {
            if let Some(past) = &past {
                parts.extend(
                    past.agent_quarters(&agent_id, from, to).map_err(|error| unreadable(&error))?.spans,
                );
            }
            parts.sort_by_key(|it| it.from);
            let mut spans = Vec::new();
            parts
                .into_iter()
                .filter(|it| from < it.to && it.from < to)
                .for_each(|it| it.append_to(&mut spans));
            let span = |it: ActivitySpan| api::ActivitySpan {
                from_ms: it.from.max(from).0,
                to_ms: it.to.min(to).0,
                engaged: it.activity == Activity::Talk,
                paused: it.activity == Activity::Paused,
                reason: it.reason,
            };
            if !spans.is_empty() {
                answer.agents.push(api::AgentSpans {
                    agent_id: agent_id.to_string(),
                    spans: spans.into_iter().map(span).collect(),
                });
            }
        }
        Ok(answer)
    }
}
