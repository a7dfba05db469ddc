//! `trunkline apply --restore`: goes back to the configuration of a revision, by a change set.

use std::io::IsTerminal;

use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::configuration_service_client::ConfigurationServiceClient;
use trunkline_runtime::grpc::DIRECTORY_ANSWER_BYTES_MAX;

use super::{ApplyArgs, Cluster, ask, refuse_removals, refused, say};
use crate::Failure;

pub(super) async fn run(cluster: &Cluster, args: &ApplyArgs, effective_at_ms: i64) -> Result<(), Failure> {
    let client = ConfigurationServiceClient::with_interceptor(cluster.channel.clone(), cluster.key.clone());
    let mut client = client.max_decoding_message_size(DIRECTORY_ANSWER_BYTES_MAX);
    let failed = |status: tonic::Status| refused(&cluster.address, &status);
    let revision = args.restore.unwrap_or(0);
    let edits =
        client.plan_restore(pb::PlanRestoreRequest { revision }).await.map_err(failed)?.into_inner().edits;
    let request = pb::PlanChangeSetRequest { edits: edits.clone(), effective_at_ms };
    let planned = client.plan_change_set(request).await.map_err(failed)?.into_inner();
    let changes: Vec<pb::Change> = checked(planned.plan)?.iter().map(change).collect();
    if args.no_removals {
        refuse_removals(&changes)?;
    }
    if changes.is_empty() || args.dry_run {
        say(args.json, if changes.is_empty() { "nothing" } else { "plan" }, planned.base_revision, &changes);
        return Ok(());
    }
    if !args.yes && std::io::stdin().is_terminal() && std::io::stderr().is_terminal() {
        ask(&changes, &mut std::io::stdin().lock(), &mut std::io::stderr())?;
    }
    let removals = changes.iter().filter(|it| it.kind() == pb::ChangeKind::Retired);
    let request = pb::ApplyChangeSetRequest {
        edits,
        effective_at_ms,
        author: cluster.author.clone(),
        comment: if args.comment.is_empty() {
            format!("Restore revision {revision}")
        } else {
            args.comment.clone()
        },
        confirmed_removals: removals.map(|it| format!("{} {}", it.subject_kind, it.subject_key)).collect(),
    };
    let applied = client.apply_change_set(request).await.map_err(failed)?.into_inner();
    checked(applied.plan)?;
    say(args.json, "applied", applied.revision, &applied.changes);
    Ok(())
}

/// The differences of a plan that can be applied.
fn checked(plan: Option<pb::ChangeSetPlan>) -> Result<Vec<pb::Difference>, Failure> {
    let plan = plan.unwrap_or_default();
    let problems = plan.problems.iter().map(|it| format!("{} {}: {}", it.kind, it.key, it.reason));
    let conflicts = plan
        .conflicts
        .iter()
        .map(|it| format!("{} {}: revision {} has just changed it", it.kind, it.key, it.revision));
    let lines: Vec<String> = problems.chain(conflicts).collect();
    if lines.is_empty() {
        return Ok(plan.differences);
    }
    Err(Failure::world(format!("the revision cannot be restored; nothing was applied\n{}", lines.join("\n"))))
}

fn change(it: &pb::Difference) -> pb::Change {
    let grave = it.change() == pb::ChangeKind::Retired && ["company", "contract"].contains(&it.kind.as_str());
    pb::Change {
        kind: it.change,
        subject_kind: it.kind.clone(),
        subject_key: it.key.clone(),
        subject_name: String::new(),
        detail: String::new(),
        grave,
        approver_company_id: it.approver_company_id.clone(),
    }
}
