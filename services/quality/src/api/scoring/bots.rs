//! The report on voice bots.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use tonic::Status;
use trunkline_model::vocabulary::FlowId;
use trunkline_quality_api::v1 as api;
use trunkline_quality_rules::bots::{BotCall, BotFigures, BotResult, each_call};
use trunkline_runtime::paging::{PageSizes, Pager};

use crate::api::{QualityApi, id, invalid};

const PAGE_SIZES: PageSizes = PageSizes::new(500, 500);

impl QualityApi {
    pub(super) async fn bot_report(
        &self,
        request: api::GetBotReportRequest,
    ) -> Result<api::GetBotReportResponse, Status> {
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let now = port.context().platform.clock.now();
        let report = port.read(move |rows| {
            let (mut total, mut flows) = (BotFigures::default(), BTreeMap::<_, BotFigures>::new());
            each_call(rows, &company_id, &month.period, |call| {
                total.add(&call, now);
                flows.entry(flow_of(&call)).or_default().add(&call, now);
            });
            let flows = flows.into_iter().map(|(flow_id, it)| figures(flow_id, &it)).collect();
            api::GetBotReportResponse {
                month: month.month.to_string(),
                total: Some(figures(String::new(), &total)),
                flows,
            }
        });
        report.await
    }

    pub(super) async fn bot_calls(
        &self,
        request: api::ListBotCallsRequest,
    ) -> Result<api::ListBotCallsResponse, Status> {
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let wanted = (!request.result.is_empty()).then(|| result(&request.result)).transpose()?;
        let flow_id: Option<FlowId> =
            (!request.flow_id.is_empty()).then(|| id(&request.flow_id)).transpose()?;
        let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let now = port.context().platform.clock.now();
        let page = port.read(move |rows| {
            let (key, mut calls) =
                (|it: &api::BotCall| Reverse((it.ended_at_ms, it.contact_id.clone())), VecDeque::new());
            each_call(rows, &company_id, &month.period, |call| {
                let Some(result) = call.result(now) else { return };
                if wanted.is_some_and(|it| it != result) || flow_id.is_some() && flow_id != call.flow_id {
                    return;
                }
                let call = api::BotCall {
                    contact_id: call.contact_id.to_string(),
                    flow_id: flow_of(&call),
                    ended_at_ms: call.ended_at.0,
                    result: result.as_str().to_owned(),
                    bot_ms: call.bot_ms.0,
                    failure: call.failure,
                };
                if pager.after().is_none_or(|after| key(&call) > *after) {
                    calls.push_front(call);
                    calls.truncate(pager.read_count());
                }
            });
            let (calls, next_page_token) = pager.cut(calls, key);
            api::ListBotCallsResponse { calls, next_page_token }
        });
        page.await
    }
}

fn result(name: &str) -> Result<BotResult, Status> {
    BotResult::ALL.into_iter().find(|it| it.as_str() == name).ok_or_else(|| {
        invalid(
            "BAD_RESULT",
            format!("result is not one of {}", BotResult::ALL.map(BotResult::as_str).join(", ")),
        )
    })
}

fn flow_of(call: &BotCall) -> String {
    call.flow_id.as_ref().map(ToString::to_string).unwrap_or_default()
}

fn figures(flow_id: String, it: &BotFigures) -> api::BotFigures {
    let count = |(result, call_count): (BotResult, u64)| api::BotResultCount {
        result: result.as_str().to_owned(),
        call_count,
    };
    api::BotFigures {
        flow_id,
        call_count: it.counts.iter().sum(),
        results: BotResult::ALL.into_iter().zip(it.counts).map(count).collect(),
        settled_count: it.settled_count,
        contained_basis_points: it.contained_basis_points(),
        bot_ms: it.bot_ms.0,
    }
}
