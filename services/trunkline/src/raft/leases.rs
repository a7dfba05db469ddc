//! Lists the leases: each resource with its holder.

use std::time::Duration;

use clap::Args;
use serde_json::json;
use trunkline_agent_state_api::v1 as api;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;

use crate::live::span;
use crate::voters::VoterArgs;
use crate::{Failure, table};

/// How long the question is tried: an election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(10);

#[derive(Args)]
pub(super) struct LeasesArgs {
    #[command(flatten)]
    group: VoterArgs,
    /// Accept the answer of any voter, also without a leader. It may be outdated.
    #[arg(long)]
    stale: bool,
    /// Print JSON instead of a table.
    #[arg(long)]
    json: bool,
}

pub(super) async fn list(args: LeasesArgs) -> Result<(), Failure> {
    let group = args.group.read()?;
    let asked = api::ListLeasesRequest { stale_ok: args.stale };
    let listed = group.client(ASK_TIME_MAX).list_leases(asked).await;
    let listed = listed.map_err(|status| group.failure("list the leases", &status))?;
    if args.json {
        println!("{}", as_json(&listed));
    } else {
        print!("{}", as_text(&listed, Clock::system().now()));
    }
    Ok(())
}

fn as_text(listed: &api::ListLeasesResponse, now: Timestamp) -> String {
    let row = |lease: &api::LeaseView| {
        let left = Timestamp(lease.expires_at_ms).since(now).0;
        // Without a leader no lease runs out, however late it is.
        let left = if left < 0 { "overdue".to_owned() } else { format!("in {}", span(left)) };
        vec![
            lease.resource.clone(),
            lease.holder.clone(),
            lease.epoch.to_string(),
            left,
            lease.address.clone(),
        ]
    };
    let rows: Vec<_> = listed.leases.iter().map(row).collect();
    let mut text = table::render(&["resource", "holder", "epoch", "lapses", "address"], &rows);
    if listed.stale {
        let known = span(now.since(Timestamp(listed.known_at_ms)).0);
        text.push_str(&format!("stale: no majority confirmed this state; its last command is {known} old\n"));
    }
    text
}

fn as_json(listed: &api::ListLeasesResponse) -> serde_json::Value {
    let leases = listed.leases.iter().map(|lease| {
        json!({
            "resource": lease.resource,
            "holder": lease.holder,
            "epoch": lease.epoch,
            "expires_at_ms": lease.expires_at_ms,
            "address": lease.address,
        })
    });
    json!({
        "leases": leases.collect::<Vec<_>>(),
        "raft_index": listed.raft_index,
        "stale": listed.stale,
        "known_at_ms": listed.known_at_ms,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_says_who_owns_what_and_for_how_long_yet() {
        let lease = |resource: &str, epoch, expires_at_ms, address: &str| api::LeaseView {
            resource: resource.to_owned(),
            holder: "nod_a".to_owned(),
            epoch,
            expires_at_ms,
            address: address.to_owned(),
        };
        let listed = api::ListLeasesResponse {
            leases: vec![lease("billing/0", 12, 99_000, ""), lease("routing/0", 7, 108_500, "10.0.0.7:7403")],
            raft_index: 42,
            stale: true,
            known_at_ms: 90_000,
            now_ms: 0,
        };
        let table = "resource   holder  epoch  lapses   address\n\
                     billing/0  nod_a      12  overdue\n\
                     routing/0  nod_a       7  in 8 s   10.0.0.7:7403\n\
                     stale: no majority confirmed this state; its last command is 10 s old\n";
        assert_eq!(as_text(&listed, Timestamp(100_000)), table);
    }
}
