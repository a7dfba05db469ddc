//! An agent's previews, the lead of a call, and the agent's keys.

use std::collections::BTreeSet;
use std::time::Duration;

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::campaign_desk_service_server::CampaignDeskService;
use trunkline_dialler_rules::list::{remark_text, typed_number};
use trunkline_dialler_rules::{LeadRecord, Rejection};
use trunkline_model::vocabulary::{AgentId, CampaignId, ContactId, DialPlan, LeadId, PhoneNumber, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::explain::{attempt_view, attempts, lead_view};
use super::steering::callback_views;
use super::{DiallerApi, id, invalid};
use crate::effects::{Dialled, dial};
use crate::other_calls::digest_of;
use crate::port::Port;

const LATEST: Timestamp = Timestamp(i64::MAX);
const OTHER_LEAD_COUNT_MAX: usize = 10;
/// How often the logs are read for an agent's answer, and the pause in between.
const CATCH_UP_COUNT_MAX: usize = 10;
const CATCH_UP_PAUSE: Duration = Duration::from_millis(150);

/// Reads the logs to their ends, and links the call. The desk learns of its agent's answer before any log has it.
async fn catch_up(port: &Port, agent_id: &AgentId, contact_id: &ContactId) -> Result<(), Status> {
    for _ in 0..CATCH_UP_COUNT_MAX {
        let contact_id = contact_id.clone();
        let Some(call) = port.caught_up().run(move |it| it.index().desk_call(&contact_id)).await? else {
            break;
        };
        if call.awaits(agent_id) {
            tokio::time::sleep(CATCH_UP_PAUSE).await;
            continue;
        }
        if call.is_unmatched() {
            let digest = digest_of(port, &call.company_id, call.number.as_ref()).await?;
            port.without_journal_wait()
                .run(move |it| it.match_call(&call, digest.unwrap_or_default()))
                .await?;
        }
        break;
    }
    Ok(())
}

async fn add_number(
    port: &Port,
    agent_id: AgentId,
    contact_id: ContactId,
    typed: &str,
) -> Result<(), Status> {
    let ids = (agent_id.clone(), contact_id.clone());
    let lead =
        port.decide(move |it| it.desk_contact(&ids.0, &ids.1)?.lead.ok_or(Rejection::UnknownLead)).await?;
    let first = port.numbers(&lead.numbers).await?.first().and_then(|it| PhoneNumber::parse(it).ok());
    let plan =
        first.as_ref().and_then(PhoneNumber::country).and_then(DialPlan::of_country).unwrap_or_default();
    let number =
        typed_number(typed, &plan).map_err(|it| invalid("MALFORMED_NUMBER", remark_text(it.as_str())))?;
    let keys = port.sealing_keys(&lead.company_id).await?;
    port.follow_operator_list(port.digest_pairs(&lead.company_id, &[number.reveal().to_owned()]).await?)
        .await?;
    port.decide(move |it| it.add_number(&agent_id, &contact_id, &number, &keys)).await
}

#[tonic::async_trait]
impl CampaignDeskService for DiallerApi {
    async fn list_preview_campaigns(
        &self,
        request: Request<api::ListPreviewCampaignsRequest>,
    ) -> Result<Response<api::ListPreviewCampaignsResponse>, Status> {
        let (port, agent_id) = self.agent(&request.get_ref().agent_id)?;
        let with_campaigns = self.context.with_directory(|directory, now| {
            let companies: BTreeSet<_> = directory.campaigns(now).map(|it| &it.0.company_id).collect();
            companies.into_iter().any(|it| directory.works_for(&agent_id, it, now))
        });
        let found = port.run(move |it| {
            let listed = it.preview_campaigns(&agent_id).into_iter().map(|subject| api::PreviewCampaign {
                campaign_id: subject.campaign.campaign_id.to_string(),
                company_id: subject.company.company_id.to_string(),
                title: subject.campaign.title.clone(),
                due: !it.index().due_leads(subject, 1).is_empty(),
            });
            (listed.collect::<Vec<_>>(), it.own_callbacks(&agent_id))
        });
        let (campaigns, leads) = found.await?;
        let callbacks = callback_views(&port, leads).await?;
        Ok(Response::new(api::ListPreviewCampaignsResponse { campaigns, callbacks, with_campaigns }))
    }

    async fn take_preview(
        &self,
        request: Request<api::TakePreviewRequest>,
    ) -> Result<Response<api::TakePreviewResponse>, Status> {
        let it = request.into_inner();
        let (port, agent_id) = self.agent(&it.agent_id)?;
        let taken = if it.lead_id.is_empty() {
            let campaign_id: CampaignId = id(&it.campaign_id)?;
            port.decide(move |it| it.take_preview(&agent_id, &campaign_id)).await?
        } else {
            let lead_id: LeadId = id(&it.lead_id)?;
            Some(port.decide(move |it| it.take_callback(&agent_id, &lead_id)).await?)
        };
        Ok(Response::new(match taken {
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
        let ((port, agent_id), contact_id) = (self.agent(&it.agent_id)?, id::<ContactId>(&it.contact_id)?);
        catch_up(&port, &agent_id, &contact_id).await?;
        let asked_id = contact_id.clone();
        let found = port.decide(move |it| {
            it.desk_contact(&agent_id, &asked_id).map(|contact| (it.other_leads(&contact), contact))
        });
        let (others, contact) = found.await?;
        let title = |lead: &LeadRecord| {
            self.context.with_directory(|it, now| {
                it.campaign(&lead.company_id, &lead.campaign_id, now)
                    .map(|it| it.title.clone())
                    .unwrap_or_default()
            })
        };
        let mut answer = api::GetDeskLeadResponse {
            linked: contact.call.is_some(),
            inbound: contact.is_inbound(),
            ..Default::default()
        };
        if let Some(lead) = &contact.lead {
            (answer.lead, answer.title) = (Some(lead_view(&port, lead, LATEST).await?), title(lead));
            answer.attempts = port
                .read(|index| attempts(index, lead, LATEST))?
                .into_iter()
                .map(|it| attempt_view(it, None))
                .collect();
            answer.wrong_person = lead.state().is_wrong_person(&contact_id);
        }
        for other in others.iter().take(OTHER_LEAD_COUNT_MAX) {
            let api::LeadView { lead_id, name, .. } = lead_view(&port, other, LATEST).await?;
            answer.other_leads.push(api::OtherLead { lead_id, name, title: title(other) });
        }
        Ok(Response::new(answer))
    }

    async fn mark_attempt(
        &self,
        request: Request<api::MarkAttemptRequest>,
    ) -> Result<Response<api::MarkAttemptResponse>, Status> {
        let it = request.into_inner();
        let ((port, agent_id), contact_id) = (self.agent(&it.agent_id)?, id::<ContactId>(&it.contact_id)?);
        let (due_at, personal) = (Timestamp(it.due_at_ms), it.personal);
        catch_up(&port, &agent_id, &contact_id).await?;
        match it.mark() {
            api::AttemptMark::Machine => port.decide(move |it| it.mark_machine(&agent_id, &contact_id)).await,
            api::AttemptMark::CallLater => {
                port.decide(move |it| it.agree_callback(&agent_id, &contact_id, due_at, personal)).await
            }
            api::AttemptMark::NeverAgain => {
                port.decide(move |it| it.never_again(&agent_id, &contact_id)).await
            }
            api::AttemptMark::WrongPerson => {
                port.decide(move |it| it.mark_wrong_person(&agent_id, &contact_id)).await
            }
            api::AttemptMark::AddNumber => {
                Box::pin(add_number(&port, agent_id, contact_id, &it.number)).await
            }
            api::AttemptMark::OtherLead => {
                let lead_id: LeadId = id(&it.lead_id)?;
                port.decide(move |it| it.choose_lead(&agent_id, &contact_id, &lead_id)).await
            }
            api::AttemptMark::Unspecified => Err(invalid("MARK_MISSING", "expected a mark")),
        }
        .map_err(|status| {
            // The call may be of a company whose rows are still being copied.
            let awaited = || {
                port.moves(|moves| moves.directory.moved_companies().any(|it| moves.awaits(it)))
                    .unwrap_or(false)
            };
            if status.code() == tonic::Code::NotFound && awaited() {
                trunkline_runtime_host::cell_host::RequestError::CompanyMoving.into()
            } else {
                status
            }
        })?;
        Ok(Response::new(api::MarkAttemptResponse {}))
    }
}
