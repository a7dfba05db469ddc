//! `SettingsService`: the keys of a company or of the operator that quality leads and planners change.

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::settings_service_server::SettingsService;
use trunkline_directory_rules::SettingsProposal;
use trunkline_directory_rules::SettingsSection::{self, Exam, Planning, Quality, Scorecards};
use trunkline_model::facts::{Company, DirectoryFact};

use super::{PlannedChange, Settings, Snapshot, invalid, key_of, problem};
use crate::approvals::unknown_company;
use crate::service::Api;

/// The settings of a company, with the company; without an id, those of the operator.
fn find<'a>(
    snapshot: &'a Snapshot,
    section: SettingsSection,
    company_id: Option<&str>,
) -> Result<(Settings<'a>, Option<&'a Company>), Status> {
    let (paths, zone) = (section.paths().iter().map(ToString::to_string).collect(), snapshot.zone());
    let Some(company_id) = company_id else {
        let in_force = DirectoryFact::OperatorDefined(snapshot.configuration(snapshot.now)?.operator.wanted);
        return Ok((Settings { in_force, paths, continued: None, zone }, None));
    };
    let company_id = company_id.parse().map_err(invalid)?;
    let company =
        snapshot.directory.company(&company_id, snapshot.now).ok_or_else(|| unknown_company(&company_id))?;
    let continued = snapshot.directory.settings_proposal(company).filter(SettingsProposal::pending);
    Ok((
        Settings { in_force: DirectoryFact::CompanyDefined(company.clone()), paths, continued, zone },
        Some(company),
    ))
}

fn view(
    snapshot: &Snapshot,
    section: SettingsSection,
    company_id: Option<&str>,
) -> Result<pb::Settings, Status> {
    let (settings, company) = find(snapshot, section, company_id)?;
    let in_force_json = settings.values(&settings.in_force).to_string();
    let proposal = company.and_then(|it| snapshot.directory.settings_proposal(it)).map(|it| {
        let rejection = it.record.decision.as_ref();
        let name = |login: &str, at| snapshot.directory.person_name(login, &it.proposed.company_id, at);
        pb::SettingsProposal {
            json: settings.values(&DirectoryFact::CompanyDefined(it.proposed.clone())).to_string(),
            author: it.record.author.clone(),
            author_name: name(&it.record.author, it.record.proposal.proposed_at),
            proposed_at_ms: it.record.proposal.proposed_at.0,
            rejected_by: rejection.map(|it| it.author.clone()).unwrap_or_default(),
            rejected_by_name: rejection.map(|it| name(&it.author, it.decided_at)).unwrap_or_default(),
            reason: rejection.map(|it| it.reason.clone()).unwrap_or_default(),
        }
    });
    // Any change joins a pending proposal, and waits with it.
    let approval_keys = match settings.continued {
        Some(_) => section.paths(),
        None => company.map_or(&[][..], |it| section.approval_keys(it)),
    };
    Ok(pb::Settings {
        json: settings.values(&settings.base()).to_string(),
        approval_keys: approval_keys.iter().map(|it| key_of(it).to_owned()).collect(),
        proposal: proposal.filter(|it| it.json != in_force_json),
        in_force_json,
    })
}

fn plan(
    snapshot: &Snapshot,
    section: SettingsSection,
    company_id: Option<&str>,
    change: Option<&pb::SettingsChange>,
) -> Result<PlannedChange, Status> {
    let (settings, company) = find(snapshot, section, company_id)?;
    settings.plan(snapshot, change.ok_or_else(|| invalid("`change` is missing"))?, |draft| {
        let refusal = company.and_then(|old| {
            let new = draft.companies.iter().find(|it| it.wanted.company_id == old.company_id)?;
            snapshot.directory.check_settings(old, &new.wanted).err()
        });
        refusal.into_iter().map(|it| problem("", it)).collect()
    })
}

#[tonic::async_trait]
impl SettingsService for Api {
    async fn get_quality_settings(
        &self,
        request: Request<pb::GetQualitySettingsRequest>,
    ) -> Result<Response<pb::GetQualitySettingsResponse>, Status> {
        let company_id = request.into_inner().company_id;
        let settings = Some(self.compute(move |it| view(it, Quality, Some(&company_id))).await?);
        Ok(Response::new(pb::GetQualitySettingsResponse { settings }))
    }

    async fn change_quality_settings(
        &self,
        request: Request<pb::ChangeQualitySettingsRequest>,
    ) -> Result<Response<pb::ChangeQualitySettingsResponse>, Status> {
        let audit = ("quality_configured", request.get_ref().author.clone());
        let result = self.change_settings(request, audit, |it, asked| {
            plan(it, Quality, Some(&asked.company_id), asked.change.as_ref())
        });
        Ok(Response::new(pb::ChangeQualitySettingsResponse { result: Some(result.await?) }))
    }

    async fn get_exam_settings(
        &self,
        request: Request<pb::GetExamSettingsRequest>,
    ) -> Result<Response<pb::GetExamSettingsResponse>, Status> {
        let company_id = request.into_inner().company_id;
        let settings = Some(self.compute(move |it| view(it, Exam, Some(&company_id))).await?);
        Ok(Response::new(pb::GetExamSettingsResponse { settings }))
    }

    async fn change_exam_settings(
        &self,
        request: Request<pb::ChangeExamSettingsRequest>,
    ) -> Result<Response<pb::ChangeExamSettingsResponse>, Status> {
        let audit = ("exam_configured", request.get_ref().author.clone());
        let result = self.change_settings(request, audit, |it, asked| {
            plan(it, Exam, Some(&asked.company_id), asked.change.as_ref())
        });
        Ok(Response::new(pb::ChangeExamSettingsResponse { result: Some(result.await?) }))
    }

    async fn get_scorecard_settings(
        &self,
        _: Request<pb::GetScorecardSettingsRequest>,
    ) -> Result<Response<pb::GetScorecardSettingsResponse>, Status> {
        let settings = Some(self.compute(|it| view(it, Scorecards, None)).await?);
        Ok(Response::new(pb::GetScorecardSettingsResponse { settings }))
    }

    async fn change_scorecard_settings(
        &self,
        request: Request<pb::ChangeScorecardSettingsRequest>,
    ) -> Result<Response<pb::ChangeScorecardSettingsResponse>, Status> {
        let audit = ("scorecards_configured", request.get_ref().author.clone());
        let result = self
            .change_settings(request, audit, |it, asked| plan(it, Scorecards, None, asked.change.as_ref()));
        Ok(Response::new(pb::ChangeScorecardSettingsResponse { result: Some(result.await?) }))
    }

    async fn get_planning_settings(
        &self,
        _: Request<pb::GetPlanningSettingsRequest>,
    ) -> Result<Response<pb::GetPlanningSettingsResponse>, Status> {
        let settings = Some(self.compute(|it| view(it, Planning, None)).await?);
        Ok(Response::new(pb::GetPlanningSettingsResponse { settings }))
    }

    async fn change_planning_settings(
        &self,
        request: Request<pb::ChangePlanningSettingsRequest>,
    ) -> Result<Response<pb::ChangePlanningSettingsResponse>, Status> {
        let audit = ("planning_configured", request.get_ref().author.clone());
        let result =
            self.change_settings(request, audit, |it, asked| plan(it, Planning, None, asked.change.as_ref()));
        Ok(Response::new(pb::ChangePlanningSettingsResponse { result: Some(result.await?) }))
    }
}
