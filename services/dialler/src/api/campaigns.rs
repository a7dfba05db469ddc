//! Campaigns: their switch, their live status, and the rule sets.

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::campaign_service_server::CampaignService;
use trunkline_dialler_rules::{CampaignAt, Constraint, RECOVERY_ALARM};
use trunkline_directory_rules::{PRESETS, preset};
use trunkline_model::facts::campaigns::Campaign;
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_proto::convert::campaigns as convert;
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime_host::owner_client::{not_owned, selected_cell};

use super::DiallerApi;
use crate::port::Port;
use crate::recovery::prepare_start;

pub(super) const DUE_COUNT_MAX: usize = 10_000;

fn view(
    port: Option<&Port>,
    company_id: &CompanyId,
    campaign: &Campaign,
    due_count: usize,
) -> Result<api::CampaignView, Status> {
    let mut view = api::CampaignView {
        company_id: company_id.to_string(),
        campaign: convert::campaign(campaign),
        status: None,
    };
    let Some(port) = port else { return Ok(view) };
    let (it, now) = (port.status(&campaign.campaign_id), port.context().platform.clock.now());
    // The switch is newer than the last tick.
    let switch = port.read(|index| index.switch(&campaign.campaign_id, now))?;
    let keys_lost_at = port.keys_lost_at();
    let lost_since = keys_lost_at.or(port.lossy_recovery().map(|it| Timestamp(it.known_until_ms)));
    let lost_since = lost_since.filter(|_| switch.alarm == RECOVERY_ALARM);
    let (constraint, detail) = match it.constraint {
        _ if !switch.alarm.is_empty() => (Constraint::Alarm, switch.alarm),
        _ if !switch.running => (Constraint::Paused, String::new()),
        Constraint::Paused | Constraint::Alarm => (Constraint::Nodes, String::new()),
        constraint => (constraint, it.detail),
    };
    let ms = |at: Option<Timestamp>| at.map_or(0, |it| it.0);
    view.status = Some(api::CampaignStatus {
        running: switch.running,
        constraint: constraint.as_str().to_owned(),
        detail,
        ringing_count: it.ringing_count as u64,
        free_agent_count: it.free_agent_count as u64,
        talking_count: it.talking_count as u64,
        wrap_up_count: it.wrap_up_count as u64,
        line_count: it.line_count as u64,
        limit_basis_points: it.limit_basis_points,
        connected_count: it.connected_count,
        abandoned_count: it.abandoned_count,
        uncovered_count: it.uncovered_count,
        uncovered_count_max: it.uncovered_count_max,
        due_count: due_count as u64,
        opens_at_ms: ms(it.opens_at),
        closes_at_ms: ms(it.closes_at),
        counted_at_ms: it.counted_at.0,
        lost_since_ms: ms(lost_since),
        keys_lost: lost_since.is_some() && keys_lost_at.is_some(),
    });
    Ok(view)
}

#[tonic::async_trait]
impl CampaignService for DiallerApi {
    async fn list_all_campaigns(
        &self,
        request: Request<api::ListAllCampaignsRequest>,
    ) -> Result<Response<api::ListAllCampaignsResponse>, Status> {
        if !self.context.directory_health.is_ready() {
            return Err(not_owned());
        }
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        // The gateway asks for each cell in turn, and joins the answers.
        let cell = selected_cell(&request);
        self.context.with_directory(|directory, now| {
            let all =
                directory.campaigns(now).filter(|(company, _)| cell.is_none_or(|cell| cell == company.cell));
            let (page, next_page_token) =
                pager.sort(all, |(company, it)| (company.company_id.to_string(), it.campaign_id.to_string()));
            let views = page.into_iter().map(|(company, it)| {
                view(self.cells.port(company.cell).ok().as_ref(), &company.company_id, it, 0)
            });
            Ok(Response::new(api::ListAllCampaignsResponse {
                campaigns: views.collect::<Result<_, _>>()?,
                next_page_token,
            }))
        })
    }

    async fn list_campaigns(
        &self,
        request: Request<api::ListCampaignsRequest>,
    ) -> Result<Response<api::ListCampaignsResponse>, Status> {
        let (port, company_id) = self.company(&request.get_ref().company_id)?;
        let campaigns: Result<Vec<_>, Status> = self.context.with_directory(|directory, now| {
            let all = directory.company(&company_id, now).into_iter().flat_map(|it| &it.campaigns);
            all.map(|it| view(Some(&port), &company_id, it, 0)).collect()
        });
        Ok(Response::new(api::ListCampaignsResponse { campaigns: campaigns? }))
    }

    async fn get_campaign_status(
        &self,
        request: Request<api::GetCampaignStatusRequest>,
    ) -> Result<Response<api::GetCampaignStatusResponse>, Status> {
        let (port, company_id, campaign) =
            self.campaign(&request.get_ref().company_id, &request.get_ref().campaign_id)?;
        let due_count = self.context.with_directory(|directory, now| {
            let subject = CampaignAt::of(directory, &company_id, &campaign.campaign_id, now);
            port.read(|index| subject.map_or(0, |it| index.due_leads(it, DUE_COUNT_MAX).len()))
        })?;
        Ok(Response::new(api::GetCampaignStatusResponse {
            campaign: Some(view(Some(&port), &company_id, &campaign, due_count)?),
        }))
    }

    async fn switch_campaign(
        &self,
        request: Request<api::SwitchCampaignRequest>,
    ) -> Result<Response<api::SwitchCampaignResponse>, Status> {
        let it = request.into_inner();
        let ((port, company_id, campaign), running) =
            (self.campaign(&it.company_id, &it.campaign_id)?, it.running);
        if running {
            Box::pin(prepare_start(&port, &campaign)).await?;
        }
        port.decide(move |it| it.switch(&company_id, &campaign.campaign_id, running)).await?;
        Ok(Response::new(api::SwitchCampaignResponse {}))
    }

    async fn list_rule_sets(
        &self,
        _: Request<api::ListRuleSetsRequest>,
    ) -> Result<Response<api::ListRuleSetsResponse>, Status> {
        if !self.context.directory_health.is_ready() {
            return Err(not_owned());
        }
        Ok(Response::new(api::ListRuleSetsResponse {
            rule_sets: self
                .context
                .with_directory(|it, now| it.rule_sets(now).iter().filter_map(convert::rule_set).collect()),
            presets: PRESETS.into_iter().filter_map(|name| convert::rule_set(&preset(name)?)).collect(),
        }))
    }
}
