//! Asks the dialler whether a campaign's notice may leave now (ADR 0077).

use std::time::Duration;

use trunkline_channels_rules::{GatedNotice, SendPermit};
use trunkline_connectors::{FailureKind, ProviderError};
use trunkline_dialler_api::v1::CheckPermitRequest;
use trunkline_dialler_api::v1::gate_service_client::GateServiceClient;

use super::task::{InboxTask, not_stored};
use crate::outbox::OutgoingMessage;

/// Short, because the question takes a turn that a reply could have.
const ASK_TIME_MAX: Duration = Duration::from_secs(2);

/// `None` when the dialler has revoked its permit. An error means that the notice waits.
pub(super) async fn check(
    task: &InboxTask,
    notice: &OutgoingMessage,
    gated: &GatedNotice,
) -> Result<Option<SendPermit>, ProviderError> {
    let (port, asked_at) = (&task.port, task.now());
    let mut request =
        CheckPermitRequest { company_id: task.inbox.company_id.to_string(), ..Default::default() };
    match port.read(|index| index.notice_attempt(&notice.thread_id, notice.number)).map_err(not_stored)? {
        Some(attempt_id) => request.attempt_id = attempt_id.to_string(),
        None => request.address.clone_from(&notice.address),
    }
    let ask = |channel, _| async { GateServiceClient::new(channel).check_permit(request.clone()).await };
    match Box::pin(port.context().dialler.ask(Some(port.cell()), ASK_TIME_MAX, ask))
        .await
        .map(|it| it.refusal)
    {
        Ok(None) => Ok(Some(gated.approved(asked_at))),
        Ok(Some(refusal)) if refusal.retry_at_ms == 0 => Ok(None),
        Ok(Some(refusal)) => Err(held("not_permitted", &refusal.text)),
        Err(status) => {
            tracing::info!(thread_id = %notice.thread_id, cause = status.message(), "a notice waits for the dialler");
            Err(held("gate_unavailable", status.message()))
        }
    }
}

/// One message waits, and its inbox is not at fault.
pub(super) fn held(code: &str, why: &str) -> ProviderError {
    let mut held = ProviderError::new(FailureKind::Transient, code, why);
    held.of_recipient = true;
    held
}
