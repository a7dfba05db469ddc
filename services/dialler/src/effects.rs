//! The owner's requests to media, channels and routing.

use std::time::Duration;

use tonic::Status;
use trunkline_channels_api::v1::SendNoticeRequest;
use trunkline_channels_api::v1::notice_service_client::NoticeServiceClient;
use trunkline_dialler_rules::{
    AttemptRecord, DialAnswer, Effect, LeadValues, Permit, StandByDemand, stored_digests,
};
use trunkline_media_api::v1::{DialLeadRequest, DialLeadResponse, LeadValue, PermitRefusal};
use trunkline_model::facts::campaigns::DialMode;
use trunkline_model::vocabulary::{CompanyId, InboxId};
use trunkline_proto::contacts::v1::AttemptMode;
use trunkline_routing_api::v1 as routing;
use trunkline_routing_api::v1::stand_by_service_client::StandByServiceClient;

use crate::port::Port;
use crate::scrubbing::scrub_lead;

/// The next demand follows within a second.
const DEMAND_TIME_MAX: Duration = Duration::from_millis(900);
const NOTICE_TIME_MAX: Duration = Duration::from_secs(5);

pub(crate) enum Dialled {
    /// The node makes the call.
    Taken,
    /// The answer of the node or the inbox, with its words.
    Answered(DialAnswer, String),
    /// The request may or may not have arrived. The locks stay until the rules find out.
    Unconfirmed,
}

/// Carries an effect out in a task of its own.
pub(crate) fn carry_out(port: &Port, effect: Effect) {
    let port = port.clone();
    tokio::spawn(async move {
        match effect {
            Effect::Dial(permit) => drop(Box::pin(dial(&port, *permit)).await),
            Effect::Inquire(attempt) => Box::pin(inquire(&port, *attempt)).await,
            Effect::StandBys(demands) => Box::pin(request_stand_bys(&port, demands)).await,
        }
    });
}

/// Sends a permit once, and gives a final answer to the rules.
pub(crate) async fn dial(port: &Port, permit: Permit) -> Dialled {
    let attempt_id = permit.attempt.attempt_id.clone();
    let dialled = Box::pin(open_and_send(port, permit)).await.unwrap_or_else(|status| {
        Dialled::Answered(DialAnswer::Failed(status.message().to_owned()), status.message().to_owned())
    });
    if let Dialled::Answered(answer, _) = &dialled {
        let answer = answer.clone();
        // After the end of the tenure, the next owner asks the node.
        port.run(move |it| it.answer(&attempt_id, answer)).await.ok();
    }
    dialled
}

async fn open_and_send(port: &Port, permit: Permit) -> Result<Dialled, Status> {
    let number = port.open(&permit.sealed_number).await?;
    if number.is_empty() {
        return Ok(Dialled::Answered(DialAnswer::Erased, "the lead was erased".to_owned()));
    }
    if adopt_legacy_objections(port, &permit.attempt.company_id, &number).await? {
        let why = "an objection is recorded under another form of the number";
        return Ok(Dialled::Answered(DialAnswer::NotPlaced, why.to_owned()));
    }
    if scrub_lead(port, &permit.attempt.lead_id).await? {
        let why = "a number of the lead is on the operator's do-not-call list";
        return Ok(Dialled::Answered(DialAnswer::NotPlaced, why.to_owned()));
    }
    let values = port.values(&permit.rows).await?;
    Ok(match &permit.campaign.inbox_id {
        Some(inbox_id) => Box::pin(send_notice(port, &permit, inbox_id, number, &values)).await,
        None => Box::pin(place_call(port, permit, number, values)).await,
    })
}

/// Returns whether a verdict has overlooked any.
pub(crate) async fn adopt_legacy_objections(
    port: &Port,
    company_id: &CompanyId,
    number: &str,
) -> Result<bool, Status> {
    let digests = stored_digests(number, &port.cached_keys(company_id).await?);
    let registries: Vec<String> = port.context().with_directory(|it, now| {
        it.rule_sets(now).iter().map(|it| it.registry.clone()).filter(|it| !it.is_empty()).collect()
    });
    let found = port.read(|index| index.legacy_objections(company_id, &digests, &registries))?;
    Ok(!found.is_empty() && port.without_journal_wait().run(move |it| it.adopt_objections(found)).await?)
}

/// Asks the permit's node. `request` has the rest of the permit.
async fn ask_node(
    port: &Port,
    attempt: &AttemptRecord,
    request: DialLeadRequest,
) -> Option<DialLeadResponse> {
    let node_id = attempt.node_id.as_ref()?;
    let request = DialLeadRequest {
        attempt_id: attempt.attempt_id.to_string(),
        node_id: node_id.to_string(),
        media_epoch: attempt.node_epoch.0,
        expires_at_ms: attempt.expires_at.0,
        ..request
    };
    port.context().node(node_id)?.dial_lead(request).await.ok().map(tonic::Response::into_inner)
}

async fn place_call(port: &Port, permit: Permit, number: String, values: LeadValues) -> Dialled {
    let Permit { attempt, campaign, caller_ids, machine_prompt, stand_by_count_min, .. } = permit;
    let mode = match attempt.mode {
        DialMode::Agentless => AttemptMode::Agentless,
        DialMode::Preview => AttemptMode::Preview,
        DialMode::Progressive => AttemptMode::Progressive,
        DialMode::Predictive => AttemptMode::Predictive,
    };
    // A lead's values leave the dialler only for a call that may speak them.
    let speaks_values = mode == AttemptMode::Agentless
        || port.context().with_directory(|it, now| {
            it.text_prompts(None, &campaign.prompts(), now).iter().any(|it| it.is_personal())
        });
    let request = DialLeadRequest {
        campaign_id: attempt.campaign_id.to_string(),
        lead_id: attempt.lead_id.to_string(),
        company_id: attempt.company_id.to_string(),
        queue_id: campaign.queue_id.to_string(),
        mode: mode.into(),
        caller_id: caller_ids.shown_to(&number).map(|it| it.reveal().to_owned()).unwrap_or_default(),
        number,
        trunk_id: campaign.trunk_id.map(|it| it.to_string()).unwrap_or_default(),
        ring_ms: campaign.ring_ms.0,
        stand_by_count_min,
        agent_id: attempt.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        subject: values.name(),
        values: values
            .0
            .into_iter()
            .filter(|_| speaks_values)
            .map(|(column, text)| LeadValue { column, text })
            .collect(),
        flow_id: campaign.flow_id.map(|it| it.to_string()).unwrap_or_default(),
        abandon_prompt: campaign.abandon_prompt,
        opt_out_key: campaign.opt_out_key,
        opt_out_prompt: campaign.opt_out_prompt,
        machines_detected: !campaign.machine_detection_off,
        machine_prompt,
        ..DialLeadRequest::default()
    };
    let Some(answer) = ask_node(port, &attempt, request).await else { return Dialled::Unconfirmed };
    match PermitRefusal::try_from(answer.refusal) {
        Ok(PermitRefusal::Unspecified) => Dialled::Taken,
        Ok(PermitRefusal::Invalid) => {
            Dialled::Answered(DialAnswer::Failed(answer.detail.clone()), answer.detail)
        }
        _ => Dialled::Answered(DialAnswer::NotPlaced, answer.detail),
    }
}

/// A node that has forgotten a permit refuses it too, so the log has the last word.
async fn inquire(port: &Port, attempt: AttemptRecord) {
    port.context().find_nodes().await;
    if ask_node(port, &attempt, DialLeadRequest::default()).await.is_some_and(|it| it.refusal != 0) {
        port.caught_up().run(move |it| it.answer(&attempt.attempt_id, DialAnswer::NotPlaced)).await.ok();
    }
}

async fn send_notice(
    port: &Port,
    permit: &Permit,
    inbox_id: &InboxId,
    address: String,
    values: &LeadValues,
) -> Dialled {
    let failed = |why: String| Dialled::Answered(DialAnswer::Failed(why), String::new());
    let (subject, text) = match (values.fill(&permit.campaign.subject), values.fill(&permit.campaign.text)) {
        (Ok(subject), Ok(text)) => (subject, text),
        (Err(why), _) | (_, Err(why)) => return failed(why),
    };
    let (attempt_id, inbox_id) = (permit.attempt.attempt_id.to_string(), inbox_id.to_string());
    let request = SendNoticeRequest { attempt_id, inbox_id, address, subject, text };
    let ask = |channel, _| async { NoticeServiceClient::new(channel).send_notice(request.clone()).await };
    match port.context().channels.ask(Some(port.cell()), NOTICE_TIME_MAX, ask).await {
        Ok(answer) if answer.opted_out => Dialled::Answered(DialAnswer::OptedOut, String::new()),
        Ok(answer) if answer.tracked => Dialled::Answered(DialAnswer::Queued, String::new()),
        Ok(_) => Dialled::Answered(DialAnswer::Untracked, String::new()),
        Err(status) if matches!(status.code(), tonic::Code::InvalidArgument | tonic::Code::NotFound) => {
            failed(status.message().to_owned())
        }
        Err(status) => {
            tracing::warn!(campaign_id = %permit.attempt.campaign_id, cause = status.message(), "a notice is unconfirmed");
            Dialled::Unconfirmed
        }
    }
}

async fn request_stand_bys(port: &Port, demands: Vec<StandByDemand>) {
    let demand = |it: StandByDemand| routing::StandByDemand {
        campaign_id: it.campaign_id.to_string(),
        queue_id: it.queue_id.to_string(),
        node_id: it.node_id.to_string(),
        stand_by_count: it.stand_by_count,
        keep_free_count: it.keep_free_count,
    };
    let request = routing::RequestStandBysRequest {
        cell: port.cell().0,
        demands: demands.into_iter().map(demand).collect(),
    };
    let ask =
        |channel, _| async { StandByServiceClient::new(channel).request_stand_bys(request.clone()).await };
    if let Err(status) = port.context().routing.ask(Some(port.cell()), DEMAND_TIME_MAX, ask).await {
        tracing::debug!(cause = status.message(), "routing has not taken a demand for stand-bys");
    }
}
