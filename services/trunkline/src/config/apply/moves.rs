//! Checks the moves of companies to other cells against the running cluster.

use std::path::Path;

use trunkline_directory_api::v1 as pb;
use trunkline_model::vocabulary::Cell;
use trunkline_reporting_api::v1::ListCallbacksRequest;
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_runtime::grpc::DEADLINE_DEFAULT;
use trunkline_runtime::tls::Identity;

use super::in_use::unanswered;
use crate::Failure;
use crate::config::media_pools::MediaPools;
use crate::config::sites::describe_nodes;
use crate::endpoints::Target;
use crate::key::Key;
use crate::voters::VoterArgs;

/// Open callbacks would stay in the former cell, which then has no agent for them. `server` is the server that computed the plan.
pub(super) async fn refuse_open_callbacks(
    changes: &[pb::Change],
    server: Option<&String>,
    data: &Path,
    key: &Key,
) -> Result<(), Failure> {
    for change in changes.iter().filter(|it| company_move(it).is_some()) {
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

/// Notices about the companies that leave their media pool.
pub(super) async fn pool_notices(changes: &[pb::Change], data: &Path) -> Result<Vec<String>, Failure> {
    let moves: Vec<_> = changes.iter().filter_map(|it| Some((&it.subject_key, company_move(it)?))).collect();
    if moves.is_empty() {
        return Ok(Vec::new());
    }
    let (nodes, leases) = describe_nodes(&VoterArgs::of(data).read()?).await?;
    let nodes: Vec<_> = nodes.into_iter().flatten().collect();
    let pools = MediaPools::new(&nodes, &leases);
    let notice = |(company_id, (from, to))| {
        Some(format!("{company_id} leaves its media pool: {}", pools.move_notice(from, to)?))
    };
    Ok(moves.into_iter().filter_map(notice).collect())
}

/// The former and the new cell, if the change moves a company.
fn company_move(change: &pb::Change) -> Option<(Cell, Cell)> {
    let cells = |part: &str| {
        let (from, to) = part.trim().strip_prefix("cell ")?.split_once(" → ")?;
        Some((Cell(from.parse().ok()?), Cell(to.parse().ok()?)))
    };
    let of_company = change.kind() == pb::ChangeKind::Changed && change.subject_kind == "company";
    change.detail.split([',', ';']).find_map(cells).filter(|_| of_company)
}
