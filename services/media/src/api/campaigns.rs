//! Answers the dialler: permits, and the state of the campaigns' pools.

use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as pb;
use trunkline_media_api::v1::campaign_call_service_server::CampaignCallService;
use trunkline_media_rules::{PermitRefusal, PoolState};
use trunkline_model::vocabulary::{AttemptId, CampaignId, ContactId, Epoch, Millis, PhoneNumber, Timestamp};
use trunkline_proto::convert::read_attempt_mode;
use trunkline_runtime::telemetry;

use super::offers::id;
use crate::call::open_lines::OpenLines;
use crate::intake::lead::{Permit, PermittedCall, dial_lead};
use crate::node::Node;

pub(crate) struct CampaignApi {
    pub node: Arc<Node>,
    pub lines: OpenLines,
}

fn required<T: FromStr<Err: Display>>(text: &str, field: &str) -> Result<T, String> {
    text.parse().map_err(|error| format!("{field}: {error}"))
}

fn optional<T: FromStr<Err: Display>>(text: &str, field: &str) -> Result<Option<T>, String> {
    (!text.is_empty()).then(|| required(text, field)).transpose()
}

fn permitted_call(request: pb::DialLeadRequest) -> Result<PermittedCall, String> {
    let number =
        |text: &str, field: &str| PhoneNumber::parse(text).map_err(|_| format!("{field}: expected E.164"));
    Ok(PermittedCall {
        campaign_id: required(&request.campaign_id, "campaign_id")?,
        lead_id: required(&request.lead_id, "lead_id")?,
        company_id: required(&request.company_id, "company_id")?,
        queue_id: required(&request.queue_id, "queue_id")?,
        mode: read_attempt_mode(request.mode).map_err(|error| error.to_string())?,
        number: number(&request.number, "number")?,
        caller_id: (!request.caller_id.is_empty())
            .then(|| number(&request.caller_id, "caller_id"))
            .transpose()?,
        trunk_id: optional(&request.trunk_id, "trunk_id")?,
        ring_ms: Millis(request.ring_ms),
        stand_by_count_min: request.stand_by_count_min,
        agent_id: optional(&request.agent_id, "agent_id")?,
        flow_id: optional(&request.flow_id, "flow_id")?,
        opt_out_key: optional(&request.opt_out_key, "opt_out_key")?,
        values: request.values.into_iter().map(|it| (it.column, it.text)).collect(),
        abandon_prompt: request.abandon_prompt,
        opt_out_prompt: request.opt_out_prompt,
        detects_machines: request.machines_detected,
        machine_prompt: request.machine_prompt,
        subject: request.subject,
    })
}

fn refused(refusal: &PermitRefusal) -> pb::DialLeadResponse {
    let code = match refusal {
        PermitRefusal::Late => pb::PermitRefusal::Late,
        PermitRefusal::Stale => pb::PermitRefusal::Stale,
        PermitRefusal::NodeClosed => pb::PermitRefusal::NodeClosed,
        PermitRefusal::NoLine => pb::PermitRefusal::NoLine,
        PermitRefusal::NoAgent => pb::PermitRefusal::NoAgent,
        PermitRefusal::Invalid(_) => pb::PermitRefusal::Invalid,
    };
    pb::DialLeadResponse { contact_id: String::new(), refusal: code.into(), detail: refusal.to_string() }
}

fn pool((campaign_id, state): (CampaignId, PoolState)) -> pb::CampaignPool {
    let PoolState {
        free_count,
        leaving_count,
        connecting_count,
        waiting_count,
        ringing_ms,
        talking_ms,
        wrap_up_ms,
    } = state;
    let campaign_id = campaign_id.to_string();
    pb::CampaignPool {
        campaign_id,
        free_count,
        waiting_count,
        ringing_ms,
        talking_ms,
        wrap_up_ms,
        leaving_count,
        connecting_count,
    }
}

#[tonic::async_trait]
impl CampaignCallService for CampaignApi {
    async fn dial_lead(
        &self,
        request: Request<pb::DialLeadRequest>,
    ) -> Result<Response<pb::DialLeadResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let request = request.into_inner();
        let attempt_id: AttemptId = id(&request.attempt_id)?;
        // The contact's id is longer than the attempt's, and must be valid too.
        id::<ContactId>(&format!("ctc_{}", request.attempt_id.replacen('_', "-", 1)))?;
        let permit = Permit {
            attempt_id,
            node_id: id(&request.node_id)?,
            epoch: Epoch(request.media_epoch),
            expires_at: Timestamp(request.expires_at_ms),
        };
        Ok(Response::new(
            match dial_lead(&self.node, &self.lines, &permit, permitted_call(request), &traceparent) {
                Ok(()) => pb::DialLeadResponse {
                    contact_id: permit.attempt_id.contact_id().to_string(),
                    ..Default::default()
                },
                Err(refusal) => refused(&refusal),
            },
        ))
    }

    async fn describe_pools(
        &self,
        _: Request<pb::DescribePoolsRequest>,
    ) -> Result<Response<pb::DescribePoolsResponse>, Status> {
        let (node, now) = (&self.node, self.node.now());
        let writer = node.admitting_writer().filter(|_| node.spool.state().reason().is_none());
        let trunks = node.directory.read().operator(now).map(|it| it.trunks.clone()).unwrap_or_default();
        let trunks: Vec<_> = trunks.iter().map(|trunk| node.trunk_share(trunk)).collect();
        let paused = trunks.iter().map(|it| &it.trunk_id).filter(|it| node.trunks.lock().is_paused(it, now));
        let paused_trunk_ids = paused.map(ToString::to_string).collect();
        let campaigns = node.campaigns.lock();
        Ok(Response::new(pb::DescribePoolsResponse {
            node_id: node.platform.node_id.to_string(),
            media_epoch: writer.as_ref().map_or(0, |writer| writer.epoch().borrow().0),
            takes_calls: writer.is_some(),
            free_line_count: campaigns.free_line_count(&trunks),
            paused_trunk_ids,
            cells: node.config.cells.clone(),
            pools: campaigns.pools(now).into_iter().map(pool).collect(),
        }))
    }

    async fn close_open_line(
        &self,
        request: Request<pb::CloseOpenLineRequest>,
    ) -> Result<Response<pb::CloseOpenLineResponse>, Status> {
        let agent_id = id(&request.get_ref().agent_id)?;
        self.node.close_own_line(&agent_id).await;
        Ok(Response::new(pb::CloseOpenLineResponse {}))
    }
}
