//! `CampaignSettingsService`: turns a supervisor's change of one campaign into a change set of its company.

use serde_json::{Map, Value, json};
use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::campaign_settings_service_server::CampaignSettingsService;
use trunkline_directory_document::fields;
use trunkline_directory_rules::SUPERVISED_CAMPAIGN_KEYS;
use trunkline_model::facts::{Company, DefinitionKind, DirectoryFact};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::audit::AUDITED;

use super::change_set::object;
use super::{ATTEMPT_COUNT, Snapshot, invalid, is_stale};
use crate::service::Api;

struct DefinedCampaign<'a> {
    company: &'a Company,
    /// All campaigns of the company, as in a document.
    all: Value,
    index: usize,
}

impl<'a> DefinedCampaign<'a> {
    fn find(snapshot: &'a Snapshot, company_id: &str, campaign_id: &str) -> Result<Self, Status> {
        let unknown =
            || status_of(RejectionKind::NotFound, "UNKNOWN_CAMPAIGN", "the company has no such campaign");
        let company = snapshot
            .directory
            .company(&company_id.parse().map_err(invalid)?, snapshot.now)
            .ok_or_else(unknown)?;
        let index = company
            .campaigns
            .iter()
            .position(|it| it.campaign_id.as_str() == campaign_id)
            .ok_or_else(unknown)?;
        let all =
            fields(&DirectoryFact::CompanyDefined(company.clone()), snapshot.zone()).remove("campaigns");
        Ok(Self { company, all: all.unwrap_or_default(), index })
    }
}

struct CampaignChange {
    edit: pb::Edit,
    /// Where the problems of the company have this campaign.
    path: String,
    summary: String,
    problems: Vec<pb::FieldProblem>,
}

impl CampaignChange {
    fn new(snapshot: &Snapshot, request: &pb::ChangeCampaignSettingsRequest) -> Result<Self, Status> {
        let DefinedCampaign { company, all, index } =
            DefinedCampaign::find(snapshot, &request.company_id, &request.campaign_id)?;
        let changed = changed_keys(&all[index], request)?;
        let mut waiting = snapshot
            .directory
            .proposals()
            .filter(|it| it.decision.is_none())
            .flat_map(|it| &it.proposal.facts);
        if waiting
            .any(|it| matches!(it, DirectoryFact::CompanyDefined(it) if it.company_id == company.company_id))
        {
            let reason = "this would supersede a change of the company that waits for the client's approval: ask an administrator";
            return Err(status_of(RejectionKind::FailedPrecondition, "PROPOSAL_WAITING", reason));
        }
        let names: Vec<&str> = changed.keys().map(String::as_str).collect();
        let summary = format!("{}: {}", request.campaign_id, names.join(", "));
        let mut wanted = all.clone();
        if let Some(keys) = wanted[index].as_object_mut() {
            keys.extend(changed);
            keys.retain(|_, value| !value.is_null());
        }
        let edit = pb::Edit {
            kind: DefinitionKind::Company.as_str().to_owned(),
            key: request.company_id.clone(),
            change: pb::ChangeKind::Changed.into(),
            json: json!({"campaigns": wanted}).to_string(),
            previous_json: json!({"campaigns": all}).to_string(),
            ..pb::Edit::default()
        };
        // The draft has the numbers in one spelling.
        let (_, draft) = snapshot.draft(std::slice::from_ref(&edit), snapshot.now)?;
        let (allowed, mut problems) = (snapshot.directory.caller_ids(company, snapshot.now), Vec::new());
        let drafted = draft.wanted.companies.iter().flat_map(|it| &it.wanted.campaigns);
        for campaign in drafted.filter(|it| it.campaign_id.as_str() == request.campaign_id) {
            let own = campaign.caller_id.iter().map(|it| ("caller_id".to_owned(), it));
            let pool = campaign
                .caller_id_pool
                .iter()
                .enumerate()
                .map(|(nth, it)| (format!("caller_id_pool[{nth}].number"), &it.number));
            for (field, _) in own.chain(pool).filter(|it| !allowed.contains(it.1.reveal())) {
                problems.push(problem(&field, "the company has no such number: an administrator can add it"));
            }
        }
        Ok(Self { edit, path: format!("campaigns[{index}]"), summary, problems })
    }
}

fn changed_keys(
    current: &Value,
    request: &pb::ChangeCampaignSettingsRequest,
) -> Result<Map<String, Value>, Status> {
    let (mut changed, seen) =
        (object(&request.json).map_err(invalid)?, object(&request.previous_json).map_err(invalid)?);
    changed.retain(|key, value| current[key] != *value);
    for key in changed.keys() {
        if !SUPERVISED_CAMPAIGN_KEYS.contains(&key.as_str()) {
            return Err(invalid(format!(
                "`{key:.40}` cannot be changed here, only {}",
                SUPERVISED_CAMPAIGN_KEYS.join(", ")
            )));
        } else if seen.get(key).is_some_and(|it| *it != current[key]) {
            return Err(changed_meanwhile(&format!("`{key}`")));
        }
    }
    Ok(changed)
}

fn changed_meanwhile(what: &str) -> Status {
    status_of(
        RejectionKind::FailedPrecondition,
        "SETTINGS_CHANGED",
        format!("{what} was changed meanwhile: read the settings again"),
    )
}

fn problem(field: &str, reason: &str) -> pb::FieldProblem {
    pb::FieldProblem { field: field.to_owned(), reason: reason.to_owned(), ..pb::FieldProblem::default() }
}

#[tonic::async_trait]
impl CampaignSettingsService for Api {
    async fn get_campaign_settings(
        &self,
        request: Request<pb::GetCampaignSettingsRequest>,
    ) -> Result<Response<pb::GetCampaignSettingsResponse>, Status> {
        let request = request.into_inner();
        let found = self.compute(move |it| {
            let DefinedCampaign { company, all, index } =
                DefinedCampaign::find(it, &request.company_id, &request.campaign_id)?;
            Ok(pb::GetCampaignSettingsResponse {
                json: all[index].to_string(),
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
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let request = request.into_inner();
        for _ in 0..ATTEMPT_COUNT {
            let asked = request.clone();
            let CampaignChange { edit, path, summary, problems } =
                self.compute(move |it| CampaignChange::new(it, &asked)).await?;
            if !problems.is_empty() {
                return Ok(Response::new(pb::ChangeCampaignSettingsResponse {
                    problems,
                    ..Default::default()
                }));
            }
            let (edits, author, comment) = (vec![edit], request.author.clone(), summary.clone());
            let change_set = pb::ApplyChangeSetRequest { edits, author, comment, ..Default::default() };
            let pb::ApplyChangeSetResponse { revision, plan, changes } =
                match self.apply_once(&change_set, &traceparent).await {
                    Err(status) if is_stale(&status) => continue,
                    applied => applied?,
                };
            let plan = plan.unwrap_or_default();
            if !plan.conflicts.is_empty() {
                continue;
            }
            if revision != 0 {
                self.note(audited, "campaign_configured", &request.author, revision, &changes);
            }
            // The problem of another definition may be outside the supervisor's scope.
            let shown = |it: &pb::FieldProblem| match it.field.strip_prefix(&path) {
                _ if it.key != request.company_id => {
                    problem("", "the change does not fit the other definitions: ask an administrator")
                }
                field => problem(field.unwrap_or_default().trim_start_matches('.'), &it.reason),
            };
            let (problems, summary) = (
                plan.problems.iter().map(shown).collect(),
                if revision == 0 { String::new() } else { summary },
            );
            return Ok(Response::new(pb::ChangeCampaignSettingsResponse { revision, problems, summary }));
        }
        Err(changed_meanwhile("the configuration"))
    }
}
