//! Answers `NameService` from the gateway's copy of the directory.

use std::collections::{BTreeMap, BTreeSet};

use parking_lot::Mutex;
use prost::Message;
use prost_reflect::DynamicMessage;
use tonic::Status;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_rules::Names;
use trunkline_model::vocabulary::{AgentId, CompanyId, Millis, SkillId, Timestamp};
use trunkline_proto::common::v1::Channel;
use trunkline_reporting_api::v1::GetReportRequest;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use crate::Gateway;
use crate::auth::principal::Principal;
use crate::problem::Problem;
use crate::surface::Route;

/// A company's whole history is scanned this seldom. It changes only by imports and retention.
const HISTORY_CACHED_FOR: Millis = Millis(3_600_000);
/// Every request scans the contacts that are at most this old. A digital contact may wait for days before its answer.
const RECENT: Millis = Millis(7 * 24 * 3_600_000);

/// The agents that have served each company, and when its history was scanned.
#[derive(Default)]
pub(crate) struct ServingAgents(Mutex<BTreeMap<CompanyId, (Timestamp, BTreeSet<AgentId>)>>);

/// # Errors
/// NOT_FOUND for an unknown company, or the status of reporting when a client's agents cannot be listed.
pub(crate) async fn answer(
    gateway: &Gateway,
    visitor: &Principal,
    route: &Route,
    request: &DynamicMessage,
) -> Result<DynamicMessage, Status> {
    let internal = |error: prost::DecodeError| Status::internal(error.to_string());
    let answer = if route.company_scoped() {
        of_company(gateway, visitor, request.transcode_to().map_err(internal)?).await?.encode_to_vec()
    } else {
        of_operator(gateway, &request.transcode_to().map_err(internal)?)?.encode_to_vec()
    };
    DynamicMessage::decode(route.rpc.output(), answer.as_slice()).map_err(internal)
}

fn of_operator(gateway: &Gateway, request: &pb::ListNamesRequest) -> Result<pb::ListNamesResponse, Status> {
    let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let directory = keys.directory();
    let (names, wrap_up_codes, next_page_token) = to_wire(
        &pager,
        match request.agent_id.as_str() {
            "" => directory.all_names(now),
            agent_id => directory.names_for_agent(&AgentId::parse(agent_id).map_err(|_| not_found())?, now),
        },
    );
    let reasons = directory.operator(now).into_iter().flat_map(|it| &it.not_ready_reasons);
    let reasons =
        reasons.map(|it| pb::NotReadyReasonName { reason: it.reason.clone(), limit_ms: it.limit_ms.0 });
    Ok(pb::ListNamesResponse { names, wrap_up_codes, not_ready_reasons: reasons.collect(), next_page_token })
}

async fn of_company(
    gateway: &Gateway,
    visitor: &Principal,
    request: pb::ListCompanyNamesRequest,
) -> Result<pb::ListCompanyNamesResponse, Status> {
    let now = gateway.platform.clock.now();
    let company_id = CompanyId::parse(&request.company_id).map_err(|_| not_found())?;
    if gateway.keys.read().directory().last_company(&company_id, now).is_none() {
        return Err(not_found());
    }
    let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
    let (names, wrap_up_codes, next_page_token) = to_wire(
        &pager,
        if visitor.caller.of_client() {
            let served = gateway.serving_agents.of(gateway, visitor, &company_id, now).await?;
            gateway.keys.read().directory().names_for_client(&company_id, &served, now)
        } else if let Some(scope) = visitor.scope.as_ref() {
            let served = if scope.team_limited() {
                BTreeSet::new()
            } else {
                // Without reporting, only the names of the company's former agents are missing.
                gateway.serving_agents.of(gateway, visitor, &company_id, now).await.unwrap_or_default()
            };
            let mut all = gateway.keys.read().directory().names_about_company(&company_id, now);
            all.names.retain(|it| {
                let own =
                    AgentId::parse(&it.id).map_or(SkillId::parse(&it.id).is_err(), |it| served.contains(&it));
                own || scope.covers(&it.id)
            });
            all
        } else {
            gateway.keys.read().directory().names_about_company(&company_id, now)
        },
    );
    Ok(pb::ListCompanyNamesResponse { names, wrap_up_codes, next_page_token })
}

impl ServingAgents {
    /// The agents in the company's report by agent, over all time. Skills would not do: they include agents that the
    /// company has never seen, and miss those that took a transfer.
    async fn of(
        &self,
        gateway: &Gateway,
        visitor: &Principal,
        company_id: &CompanyId,
        now: Timestamp,
    ) -> Result<BTreeSet<AgentId>, Status> {
        let cache = || self.0.lock();
        let cached = cache().get(company_id).filter(|(at, _)| now.since(*at) < HISTORY_CACHED_FOR).cloned();
        let from = if cached.is_some() { (now - RECENT).max(Timestamp(0)) } else { Timestamp(0) }.to_string();
        let request = GetReportRequest {
            company_id: company_id.to_string(),
            period: format!("{}..2999", from.split('T').next().unwrap_or_default()),
            time_zone: "UTC".to_owned(),
            by: "agent".to_owned(),
            ..GetReportRequest::default()
        };
        let report = gateway.upstreams.report(&request, visitor.credential.as_ref()).await?;
        let (scanned_at, mut agents) = cached.unwrap_or((now, BTreeSet::new()));
        agents.extend(report.rows.iter().filter_map(|row| AgentId::parse(&row.agent_id).ok()));
        cache().insert(company_id.clone(), (scanned_at, agents.clone()));
        Ok(agents)
    }
}

/// A page of the names, all wrap-up codes, and the token for the next page.
fn to_wire(
    pager: &Pager<String>,
    Names { names, wrap_up_codes }: Names,
) -> (Vec<pb::DisplayName>, Vec<pb::WrapUpCodeName>, String) {
    let (names, next_page_token) = pager.sort(names, |it| it.id.clone());
    let names = names.into_iter().map(|it| {
        let (company_id, channel) =
            it.queue.map(|(id, channel)| (id.to_string(), Channel::from(channel))).unwrap_or_default();
        pb::DisplayName { id: it.id, name: it.name, removed: it.removed, company_id, channel: channel.into() }
    });
    let codes = wrap_up_codes.into_iter().map(|it| pb::WrapUpCodeName {
        company_id: it.company_id.to_string(),
        code: it.code,
        meaning: it.meaning,
        removed: it.removed,
    });
    (names.collect(), codes.collect(), next_page_token)
}

fn not_found() -> Status {
    status_of(RejectionKind::NotFound, "NOT_FOUND", Problem::nothing().detail)
}
