//! Refuses to move a company to another cell while it has open callbacks. They stay in the former cell, which then has no agent
//! for them.

use std::path::Path;

use trunkline_directory_api::v1 as pb;
use trunkline_reporting_api::v1::ListCallbacksRequest;
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_runtime::grpc::DEADLINE_DEFAULT;
use trunkline_runtime::tls::Identity;

use super::in_use::unanswered;
use crate::Failure;
use crate::endpoints::Target;
use crate::key::Key;

/// Checks the companies that the changes move. `server` is the server that computed the plan.
pub(super) async fn refuse_open_callbacks(
    changes: &[pb::Change],
    server: Option<&String>,
    data: &Path,
    key: &Key,
) -> Result<(), Failure> {
    for change in changes.iter().filter(|it| moves_company(it)) {
        let company_id = &change.subject_key;
        let reporting = Target::of(Identity::Reporting, server, (data, None), DEADLINE_DEFAULT)?;
        let mut client = ReportingServiceClient::with_interceptor(reporting.channel(), key.clone());
        let request = ListCallbacksRequest {
            company_id: company_id.clone(),
            agent_id: String::new(),
            ..Default::default()
        };
        let why = match client.list_callbacks(request).await.map(|it| it.into_inner().callbacks.len()) {
            Ok(0) => continue,
            Ok(count) => format!("it has open callbacks ({count}), which no agent would make"),
            Err(status) => {
                format!(
                    "reporting did not say whether it has open callbacks: {}",
                    unanswered(&reporting.address, &status)
                )
            }
        };
        return Err(Failure::usage(format!(
            "{company_id} cannot move now: {why}; --force moves it all the same"
        )));
    }
    Ok(())
}

fn moves_company(change: &pb::Change) -> bool {
    let names_cell = |part: &str| part.trim_start().starts_with("cell ");
    change.kind() == pb::ChangeKind::Changed
        && change.subject_kind == "company"
        && change.detail.split([',', ';']).any(names_cell)
}
