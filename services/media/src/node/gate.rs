//! Asks the dialler whether a call may leave (ADR 0077).

use std::collections::BTreeSet;
use std::time::Duration;

use parking_lot::Mutex;
use tonic::Status;
use tracing::{info, warn};
use trunkline_dialler_api::v1::gate_service_client::GateServiceClient;
use trunkline_dialler_api::v1::{CheckCallRequest, CheckPermitRequest, GateRefusal};
use trunkline_media_rules::{GATE_RETRY_MS, GatedCall};
use trunkline_model::facts::campaigns::{CallStage, PERMIT_MS};
use trunkline_model::vocabulary::{AgentId, AttemptId, Cell, ContactId, LogName, Timestamp};
use trunkline_proto::convert::campaigns::call_stage_number;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::DEADLINE_DEFAULT;
use trunkline_runtime::telemetry::names;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::{COMPANY_MOVING, OwnerClient, has_run};
use trunkline_runtime_host::platform::Platform;

use crate::node::Node;

/// A standby takes over within this time. An agent waits meanwhile.
const ASK_TIME_MAX: Duration = Duration::from_secs(4);

pub(crate) struct GateClient {
    dialler: OwnerClient,
    /// The cells in which a dialler is known to have run.
    cells: Mutex<BTreeSet<Cell>>,
}

pub(crate) struct GateQuery<'a> {
    pub call: GatedCall,
    pub cell: Cell,
    pub contact_id: &'a ContactId,
    pub agent_id: Option<&'a AgentId>,
    pub stage: CallStage,
    pub customer_requested: bool,
    /// `None` for now.
    pub due_at: Option<Timestamp>,
}

/// A yes of the gate. Only [`Node::check_call`] makes one.
pub(crate) struct GateApproval {
    expires_at: Timestamp,
}

impl GateApproval {
    pub fn is_valid(&self, now: Timestamp) -> bool {
        now <= self.expires_at
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum NotPermitted {
    #[error("the calling rules forbid this call: {}", .0.text)]
    Refused(GateRefusal),
    #[error("the do-not-call list cannot be checked now, because the dialler does not answer")]
    Unavailable,
}

impl NotPermitted {
    pub fn retry_at(&self, now: Timestamp) -> Option<Timestamp> {
        match self {
            Self::Refused(it) => (it.retry_at_ms > 0).then_some(Timestamp(it.retry_at_ms)),
            Self::Unavailable => Some(now + GATE_RETRY_MS),
        }
    }
}

impl GateClient {
    pub fn new(platform: &Platform) -> Self {
        let dialler = OwnerClient::by_lease(platform, Identity::Dialler, "dialler", DEADLINE_DEFAULT);
        Self { dialler, cells: Mutex::default() }
    }

    async fn ask(&self, platform: &Platform, query: &GateQuery<'_>) -> Result<Option<GateRefusal>, Status> {
        let GateQuery { call, cell, contact_id, .. } = query;
        if !self.cells.lock().contains(cell) {
            match deadline::timeout(ASK_TIME_MAX, has_run(&platform.log, LogName::Campaigns, *cell)).await {
                // Only a dialler can have recorded an objection.
                Ok(Ok(false)) => return Ok(None),
                Ok(Ok(true)) => _ = self.cells.lock().insert(*cell),
                // The dialler may answer all the same.
                Ok(Err(_)) | Err(_) => {}
            }
        }
        let company_id = call.company_id.to_string();
        if let Some(attempt_id) = AttemptId::of_contact(contact_id) {
            let request =
                CheckPermitRequest { company_id, attempt_id: attempt_id.to_string(), address: String::new() };
            let ask =
                |channel, _| async { GateServiceClient::new(channel).check_permit(request.clone()).await };
            return Ok(Box::pin(self.dialler.ask(Some(*cell), ASK_TIME_MAX, ask)).await?.refusal);
        }
        let request = CheckCallRequest {
            company_id,
            queue_id: call.queue_id.to_string(),
            contact_id: contact_id.to_string(),
            number: call.number.reveal().to_owned(),
            agent_id: query.agent_id.map(ToString::to_string).unwrap_or_default(),
            stage: call_stage_number(query.stage),
            customer_requested: query.customer_requested,
            due_at_ms: query.due_at.map_or(0, |it| it.0),
        };
        let ask = |channel, _| async { GateServiceClient::new(channel).check_call(request.clone()).await };
        Ok(Box::pin(self.dialler.ask(Some(*cell), ASK_TIME_MAX, ask)).await?.refusal)
    }
}

impl Node {
    pub async fn check_call(&self, query: GateQuery<'_>) -> Result<GateApproval, NotPermitted> {
        let (contact_id, stage) = (query.contact_id, query.stage.as_str());
        // From the question on, because the answer may have waited to be read.
        let expires_at = self.now() + PERMIT_MS;
        let (result, answer) = match Box::pin(self.gate.ask(&self.platform, &query)).await {
            Ok(None) => ("allowed", Ok(())),
            Ok(Some(refusal)) => {
                info!(%contact_id, stage, rule = refusal.rule, "the gate refused a call");
                ("refused", Err(NotPermitted::Refused(refusal)))
            }
            Err(status) => {
                warn!(%contact_id, stage, cause = status.message(), "could not check a call with the dialler");
                match self.config.calls_without_dialler
                    && trunkline_runtime::grpc::reason_of(&status) != Some(COMPANY_MOVING)
                {
                    true => ("unchecked", Ok(())),
                    false => ("unavailable", Err(NotPermitted::Unavailable)),
                }
            }
        };
        self.platform.telemetry.counter(names::CALL_CHECKS, &[("result", result)]).inc();
        answer.map(|()| GateApproval { expires_at })
    }
}
