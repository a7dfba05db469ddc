//! The gate, for media and channels.

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::gate_service_server::GateService;
use trunkline_dialler_rules::{CallRequest, GateRefusal, LeadKeys as _};
use trunkline_model::facts::campaigns::CallStage;
use trunkline_model::vocabulary::{AttemptId, CompanyId, Timestamp};
use trunkline_proto::convert::campaigns::call_stage_number;

use super::leads::address;
use super::{DiallerApi, id, invalid};
use crate::effects::adopt_legacy_objections;
use crate::port::Port;
use crate::scrubbing::scrub_lead;

fn refusal_view(GateRefusal { rule, text, retry_at }: GateRefusal) -> api::GateRefusal {
    api::GateRefusal { rule: rule.as_str().to_owned(), text, retry_at_ms: retry_at.map_or(0, |it| it.0) }
}

/// The digest of an address, under which all its objections are recorded then.
async fn digest(port: &Port, company_id: &CompanyId, typed: &str) -> Result<String, Status> {
    // No list takes what the parser refuses, such as a number that an earlier release has scheduled.
    let address = address("number", typed).unwrap_or_else(|_| typed.to_owned());
    Box::pin(adopt_legacy_objections(port, company_id, &address)).await?;
    let digest = port.cached_keys(company_id).await?.digest(&address);
    port.follow_operator_list(port.digest_pairs(company_id, &[address]).await?).await?;
    Ok(digest)
}

#[tonic::async_trait]
impl GateService for DiallerApi {
    async fn check_permit(
        &self,
        request: Request<api::CheckPermitRequest>,
    ) -> Result<Response<api::CheckPermitResponse>, Status> {
        let it = request.into_inner();
        let (port, company_id) = self.company(&it.company_id)?;
        port.journal_applied().await?;
        let refusal = if it.attempt_id.is_empty() {
            let digest = digest(&port, &company_id, &it.address).await?;
            port.run(move |it| it.index().objection(&company_id, &[], &digest, None)).await?
        } else {
            let attempt_id: AttemptId = id(&it.attempt_id)?;
            if let Some(attempt) = port.read(|index| index.attempt(&attempt_id))? {
                scrub_lead(&port, &attempt.lead_id).await?;
            }
            // A refusal has a fact too, so it is no rejection.
            port.run(move |it| it.check_permit(&company_id, &attempt_id).err()).await?
        };
        Ok(Response::new(api::CheckPermitResponse { refusal: refusal.map(refusal_view) }))
    }

    async fn check_call(
        &self,
        request: Request<api::CheckCallRequest>,
    ) -> Result<Response<api::CheckCallResponse>, Status> {
        let (it, allowed) = (request.into_inner(), Ok(Response::new(api::CheckCallResponse::default())));
        let (port, company_id) = match self.company(&it.company_id) {
            // Media has read a new company's definition first.
            Err(status) if status.code() == tonic::Code::NotFound => return allowed,
            found => found?,
        };
        port.journal_applied().await?;
        // The calls of a company without lists and entries do not depend on the key store.
        let company = company_id.clone();
        if !port
            .run(move |it| it.index().has_numbers(&company) || it.index().has_operator_list(&company))
            .await?
        {
            return allowed;
        }
        let stage = CallStage::ALL.iter().copied().find(|stage| call_stage_number(*stage) == it.stage);
        let call = CallRequest {
            number_digest: digest(&port, &company_id, &it.number).await?,
            company_id,
            queue_id: id(&it.queue_id)?,
            contact_id: id(&it.contact_id)?,
            agent_id: (!it.agent_id.is_empty()).then(|| id(&it.agent_id)).transpose()?,
            stage: stage.ok_or_else(|| invalid("STAGE_MISSING", "expected a stage"))?,
            customer_requested: it.customer_requested,
            due_at: Timestamp(it.due_at_ms),
        };
        // The agents log may have an objection of a moment ago. The refusal need not wait for the journal.
        let owner = port.caught_up().without_journal_wait();
        let refusal = owner.run(move |it| it.check_call(call).err()).await?;
        Ok(Response::new(api::CheckCallResponse { refusal: refusal.map(refusal_view) }))
    }
}
