//! `CampaignSettingsService`: the keys of one campaign that a supervisor changes.

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::campaign_settings_service_server::CampaignSettingsService;
use trunkline_directory_document::fields;
use trunkline_directory_rules::SUPERVISED_CAMPAIGN_KEYS;
use trunkline_model::facts::{Company, DirectoryFact};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{PlannedChange, Settings, Snapshot, invalid, problem};
use crate::service::Api;

/// The company, and the index of the campaign in it.
fn find<'a>(
    snapshot: &'a Snapshot,
    company_id: &str,
    campaign_id: &str,
) -> Result<(&'a Company, usize), Status> {
    let unknown =
        || status_of(RejectionKind::NotFound, "UNKNOWN_CAMPAIGN", "the company has no such campaign");
    let company = snapshot
        .directory
        .company(&company_id.parse().map_err(invalid)?, snapshot.now)
        .ok_or_else(unknown)?;
    let index = company.campaigns.iter().position(|it| it.campaign_id.as_str() == campaign_id);
    Ok((company, index.ok_or_else(unknown)?))
}

fn plan(snapshot: &Snapshot, request: &pb::ChangeCampaignSettingsRequest) -> Result<PlannedChange, Status> {
    let (company, index) = find(snapshot, &request.company_id, &request.campaign_id)?;
    let settings = Settings {
        in_force: DirectoryFact::CompanyDefined(company.clone()),
        paths: SUPERVISED_CAMPAIGN_KEYS.map(|key| format!("campaigns[{index}].{key}")).into(),
        continued: None,
        zone: snapshot.zone(),
    };
    let (json, previous_json) = (request.json.clone(), request.previous_json.clone());
    let change = pb::SettingsChange { json, previous_json, comment: String::new() };
    // The draft has the numbers in one spelling.
    let planned = settings.plan(snapshot, &change, |draft| {
        let (allowed, mut problems) = (snapshot.directory.caller_ids(company, snapshot.now), Vec::new());
        let drafted = draft.companies.iter().flat_map(|it| &it.wanted.campaigns);
        for campaign in drafted.filter(|it| it.campaign_id.as_str() == request.campaign_id) {
            let own = campaign.caller_id.iter().map(|it| ("caller_id".to_owned(), it));
            let pool = campaign.caller_id_pool.iter().enumerate();
            let pool = pool.map(|(nth, it)| (format!("caller_id_pool[{nth}].number"), &it.number));
            for (field, _) in own.chain(pool).filter(|it| !allowed.contains(it.1.reveal())) {
                problems.push(problem(&field, "the company has no such number: an administrator can add it"));
            }
        }
        problems
    })?;
    let summary = format!("{}: {}", request.campaign_id, planned.summary);
    Ok(PlannedChange { comment: summary.clone(), summary, ..planned })
}

#[tonic::async_trait]
impl CampaignSettingsService for Api {
    async fn get_campaign_settings(
        &self,
        request: Request<pb::GetCampaignSettingsRequest>,
    ) -> Result<Response<pb::GetCampaignSettingsResponse>, Status> {
        let request = request.into_inner();
        let found = self.compute(move |it| {
            let (company, index) = find(it, &request.company_id, &request.campaign_id)?;
            let keys = fields(&DirectoryFact::CompanyDefined(company.clone()), it.zone());
            Ok(pb::GetCampaignSettingsResponse {
                json: keys["campaigns"][index].to_string(),
                changeable_keys: SUPERVISED_CAMPAIGN_KEYS.map(String::from).into(),
                numbers: it.directory.caller_ids(company, it.now).into_iter().map(String::from).collect(),
                wrap_up_codes: company.wrap_up_codes.iter().map(|it| it.code.clone()).collect(),
            })
        });
        found.await.map(Response::new)
    }

    async fn change_campaign_settings(
        &self,
        request: Request<pb::ChangeCampaignSettingsRequest>,
    ) -> Result<Response<pb::ChangeCampaignSettingsResponse>, Status> {
        let author = request.get_ref().author.clone();
        let pb::SettingsResult { revision, problems, summary, .. } =
            self.change_settings(request, ("campaign_configured", author), plan).await?;
        Ok(Response::new(pb::ChangeCampaignSettingsResponse { revision, problems, summary }))
    }
}
