//! Answers `IntradayService`.

mod abandoned;
mod day;
pub(super) mod demand;
mod overlap;
mod today;

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::ContactId;
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_api::v1::intraday_service_server::IntradayService;
use trunkline_reporting_rules::ServiceCounts;

use super::{ReportingApi, bad_id, no_such_contact};

#[tonic::async_trait]
impl IntradayService for ReportingApi {
    async fn get_intraday(
        &self,
        request: Request<api::GetIntradayRequest>,
    ) -> Result<Response<api::GetIntradayResponse>, Status> {
        let planned = self.planner_input(&request.get_ref().company_id, &request.get_ref().date).await;
        self.blocking(move |it| day::answer(it, request.get_ref(), planned)).await
    }

    async fn list_abandoned_contacts(
        &self,
        request: Request<api::ListAbandonedContactsRequest>,
    ) -> Result<Response<api::ListAbandonedContactsResponse>, Status> {
        self.blocking(move |it| abandoned::answer(it, &request.get_ref().company_id)).await
    }

    async fn get_today_figures(
        &self,
        _: Request<api::GetTodayFiguresRequest>,
    ) -> Result<Response<api::GetTodayFiguresResponse>, Status> {
        self.blocking(today::answer).await
    }

    async fn get_contact_parties(
        &self,
        request: Request<api::GetContactPartiesRequest>,
    ) -> Result<Response<api::GetContactPartiesResponse>, Status> {
        let contact_id = ContactId::parse(&request.get_ref().contact_id).map_err(|error| bad_id(&error))?;
        self.blocking(move |it| parties(it, &contact_id)).await
    }
}

fn parties(reports: &ReportingApi, contact_id: &ContactId) -> Result<api::GetContactPartiesResponse, Status> {
    let record = reports.folder_in(&reports.all_cells(), contact_id)?.record.ok_or_else(no_such_contact)?;
    let agents = record.history.agents.iter();
    Ok(api::GetContactPartiesResponse {
        company_id: record.company_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        agent_ids: agents.clone().map(|it| it.agent_id.to_string()).collect(),
        connected_agent_ids: agents
            .filter(|it| it.ended_at.is_none())
            .map(|it| it.agent_id.to_string())
            .collect(),
        waiting: record.history.waiting().is_some(),
    })
}

fn ratio_answer((numerator, denominator): (u64, u64)) -> api::ServiceLevelRatio {
    api::ServiceLevelRatio { numerator, denominator }
}

fn counts_answer(counts: &ServiceCounts) -> api::ServiceCounts {
    api::ServiceCounts {
        offered_count: counts.offered_count,
        answered_count: counts.answered_count,
        abandoned_count: counts.abandoned_count,
        service_level: Some(ratio_answer(counts.service_level)),
        answered_wait_ms: counts.answered_wait_ms.0,
        handled_count: counts.handled_count,
        handle_ms: counts.handle_ms.0,
    }
}
