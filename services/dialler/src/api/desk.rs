//! An agent's previews, the lead of a call, and the agent's keys.

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::campaign_desk_service_server::CampaignDeskService;
use trunkline_dialler_rules::Rejection;
use trunkline_model::vocabulary::{AttemptId, CampaignId, LeadId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::explain::{attempt_view, attempts, lead_view};
use super::{DiallerApi, id, invalid};
use crate::effects::{Dialled, dial};
use crate::port::refused;

const LATEST: Timestamp = Timestamp(i64::MAX);

fn attempt_id(contact_id: &str) -> Result<AttemptId, Status> {
    AttemptId::of_contact(&id(contact_id)?).ok_or_else(|| refused(Rejection::UnknownAttempt))
}

#[tonic::async_trait]
impl CampaignDeskService for DiallerApi {
    async fn list_preview_campaigns(
        &self,
        request: Request<api::ListPreviewCampaignsRequest>,
    ) -> Result<Response<api::ListPreviewCampaignsResponse>, Status> {
        let (port, agent_id) = self.agent(&request.get_ref().agent_id)?;
        let campaigns = port.run(move |it| {
            let listed = it.preview_campaigns(&agent_id).into_iter().map(|subject| api::PreviewCampaign {
                campaign_id: subject.campaign.campaign_id.to_string(),
                company_id: subject.company.company_id.to_string(),
                title: subject.campaign.title.clone(),
                due: !it.index().due_leads(subject, 1).is_empty(),
            });
            listed.collect::<Vec<_>>()
        });
        Ok(Response::new(api::ListPreviewCampaignsResponse { campaigns: campaigns.await? }))
    }

    async fn take_preview(
        &self,
        request: Request<api::TakePreviewRequest>,
    ) -> Result<Response<api::TakePreviewResponse>, Status> {
        let it = request.into_inner();
        let ((port, agent_id), campaign_id) = (self.agent(&it.agent_id)?, id::<CampaignId>(&it.campaign_id)?);
        Ok(Response::new(match port.decide(move |it| it.take_preview(&agent_id, &campaign_id)).await? {
            Some((lead, until)) => api::TakePreviewResponse {
                lead: Some(lead_view(&port, &lead, LATEST).await?),
                held_until_ms: until.0,
            },
            None => api::TakePreviewResponse::default(),
        }))
    }

    async fn dial_preview(
        &self,
        request: Request<api::DialPreviewRequest>,
    ) -> Result<Response<api::DialPreviewResponse>, Status> {
        let it = request.into_inner();
        let ((port, agent_id), lead_id) = (self.agent(&it.agent_id)?, id::<LeadId>(&it.lead_id)?);
        // A task of its own: a client that gives up must not leave a permit unsent.
        let dialling = tokio::spawn(async move {
            let permit = port.decide(move |it| it.dial_preview(&agent_id, &lead_id)).await?;
            let contact_id = permit.attempt.attempt_id.contact_id().to_string();
            let failed = |why: String| status_of(RejectionKind::FailedPrecondition, "CALL_NOT_PLACED", why);
            match Box::pin(dial(&port, permit)).await {
                Dialled::Taken => Ok(Response::new(api::DialPreviewResponse { contact_id })),
                Dialled::Answered(_, detail) => Err(failed(format!("the call was not placed: {detail}"))),
                Dialled::Unconfirmed => Err(failed("the media node did not answer".to_owned())),
            }
        });
        dialling.await.map_err(|_| Status::internal("the call broke off"))?
    }

    async fn get_desk_lead(
        &self,
        request: Request<api::GetDeskLeadRequest>,
    ) -> Result<Response<api::GetDeskLeadResponse>, Status> {
        let it = request.into_inner();
        let ((port, agent_id), attempt_id) = (self.agent(&it.agent_id)?, attempt_id(&it.contact_id)?);
        // The desk may learn of the call before the dialler has read it.
        let fresh = port.caught_up();
        let found = fresh.run(move |it| {
            let attempt = it.index().attempt_of(&agent_id, &attempt_id)?;
            if attempt.settlement.is_some() && !it.directory.works_for(&agent_id, &attempt.company_id, it.now)
            {
                return Err(Rejection::UnknownAttempt);
            }
            let lead = it.index().lead_of(&attempt.company_id, &attempt.lead_id)?;
            let title =
                it.directory.campaign(&lead.company_id, &lead.campaign_id, it.now).map(|it| it.title.clone());
            Ok::<_, Rejection>((attempts(it.index(), &lead, LATEST), title.unwrap_or_default(), lead))
        });
        let (attempts, title, lead) = found.await?.map_err(refused)?;
        let lead = Some(lead_view(&port, &lead, LATEST).await?);
        Ok(Response::new(api::GetDeskLeadResponse {
            lead,
            title,
            attempts: attempts.into_iter().map(|it| attempt_view(it, None)).collect(),
        }))
    }

    async fn mark_attempt(
        &self,
        request: Request<api::MarkAttemptRequest>,
    ) -> Result<Response<api::MarkAttemptResponse>, Status> {
        let it = request.into_inner();
        let ((port, agent_id), attempt_id) = (self.agent(&it.agent_id)?, attempt_id(&it.contact_id)?);
        let (mark, due_at) = (it.mark(), Timestamp(it.due_at_ms));
        let fresh = port.caught_up();
        let marked = fresh.run(move |it| match mark {
            api::AttemptMark::Machine => it.mark_machine(&agent_id, &attempt_id).map_err(refused),
            api::AttemptMark::CallLater => it.agree_callback(&agent_id, &attempt_id, due_at).map_err(refused),
            api::AttemptMark::NeverAgain => it.never_again(&agent_id, &attempt_id).map_err(refused),
            api::AttemptMark::Unspecified => Err(invalid("MARK_MISSING", "expected a mark")),
        });
        marked.await??;
        Ok(Response::new(api::MarkAttemptResponse {}))
    }
}
