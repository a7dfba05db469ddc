//! Reports passed exams to the directory, until it has granted their certifications.

use std::time::Duration;

use trunkline_directory_api::v1::RecordExamPassRequest;
use trunkline_directory_api::v1::certification_service_client::CertificationServiceClient;
use trunkline_directory_rules::CertificationChange;
use trunkline_model::vocabulary::Millis;
use trunkline_quality_rules::exams::{ExamPass, passes_since};

use crate::port::Port;
use crate::service::Context;

/// How far a new owner looks back for passes that its predecessor could not report.
const LOOK_BACK: Millis = Millis(30 * 86_400_000);
const PAUSE: Duration = Duration::from_secs(5);
const REQUEST_TIME_MAX: Duration = Duration::from_secs(2);
const PAGE_SIZE: usize = 1_000;

/// Runs for as long as the tenure.
pub(crate) async fn run(port: Port) {
    let mut since = port.context().platform.clock.now() - LOOK_BACK;
    loop {
        // Rows that cannot be read are logged there, and read again after the pause.
        for pass in port.read(move |rows| passes_since(rows, since, PAGE_SIZE)).await.unwrap_or_default() {
            if !report(port.context(), &pass).await {
                break;
            }
            since = pass.passed_at;
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Asks the directory for the certification, if it is still due. Returns whether nothing is left to do.
pub(crate) async fn report(context: &Context, pass: &ExamPass) -> bool {
    let ExamPass { company_id, agent_id, exam_version, attempt_number, passed_at } = pass.clone();
    let request = RecordExamPassRequest {
        company_id: company_id.to_string(),
        agent_id: agent_id.to_string(),
        exam_version,
        attempt_number,
        passed_at_ms: passed_at.0,
    };
    let change = CertificationChange::Pass { exam_version, attempt_number, passed_at };
    if !matches!(
        context.with_directory(|it, now| it.change_certification(now, company_id, agent_id, change)),
        Ok(Some(_))
    ) {
        return true;
    }
    let ask = |channel, _| async {
        CertificationServiceClient::new(channel).record_exam_pass(request.clone()).await
    };
    let reported = Box::pin(context.directory_owner.ask(None, REQUEST_TIME_MAX, ask)).await;
    reported
        .inspect_err(|status| tracing::warn!(reason = status.message(), "could not report a passed exam"))
        .is_ok()
}
