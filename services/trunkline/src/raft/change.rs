//! Changes the voters and the leader of agent-state, by requests to the leader.

use std::io::IsTerminal;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::time::Instant;
use tonic::Request;
use tonic::transport::Channel;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::raft_admin_service_client::RaftAdminServiceClient;
use trunkline_runtime::grpc::address_error;

use crate::Failure;
use crate::voters::{Group, VoterArgs};

/// How long one question is tried: an election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(10);

#[derive(Args)]
pub(super) struct AddArgs {
    /// The address of the replica.
    #[arg(value_name = "HOST:PORT")]
    address: String,
    /// The id of the voter that it replaces in the same step, for example one that lost its disk.
    #[arg(long, value_name = "NODE_ID")]
    replace: Option<u64>,
    /// Add it as a learner, with the log but without a vote. The same command without this option makes it a voter.
    #[arg(long, conflicts_with_all = ["replace", "wait"])]
    learner: bool,
    /// How many seconds to wait until the replica has caught up. It goes on after that; run the same command again to
    /// check it.
    #[arg(long, value_name = "SECONDS", default_value_t = 600)]
    wait: u64,
    #[command(flatten)]
    group: VoterArgs,
    /// Print JSON instead of a sentence.
    #[arg(long)]
    json: bool,
}

#[derive(Args)]
pub(super) struct RemoveArgs {
    /// The id of the voter or learner, as `trunkline raft status` shows it.
    node_id: u64,
    #[command(flatten)]
    group: VoterArgs,
    /// Print JSON instead of a sentence.
    #[arg(long)]
    json: bool,
}

#[derive(Args)]
pub(super) struct TransferArgs {
    /// The id of the new leader. Default: the voter that has most of the log.
    node_id: Option<u64>,
    #[command(flatten)]
    group: VoterArgs,
    /// Print JSON instead of a sentence.
    #[arg(long)]
    json: bool,
}

pub(super) async fn add(args: AddArgs) -> Result<(), Failure> {
    let AddArgs { address, replace, learner, wait, group, json } = args;
    if let Some(problem) = address_error(&address) {
        let what = if learner { "learner" } else { "voter" };
        return Err(Failure::usage(format!("could not add a {what}: {problem}")));
    }
    let group = group.read()?;
    if learner {
        return add_learner(&group, address, json).await;
    }
    let (client, until) = (group.client(ASK_TIME_MAX), Instant::now() + Duration::from_secs(wait));
    let mut told = None;
    let added = loop {
        let asked = api::AddVoterRequest {
            cluster: group.cluster.clone(),
            address: address.clone(),
            replaced_node_id: replace.unwrap_or_default(),
        };
        let attempt = |channel: Channel, time_max| {
            let request = timed(asked.clone(), time_max);
            let mut client = RaftAdminServiceClient::with_interceptor(channel, group.key.clone());
            async move { client.add_voter(request).await }
        };
        let added = client.follow(attempt).await;
        let added = added.map_err(|status| group.failure(&format!("add {address}"), &status))?;
        if added.voting || Instant::now() >= until {
            break added;
        }
        if !json && std::io::stderr().is_terminal() && told != Some(added.behind_count) {
            eprintln!("{} is a learner, {} entries behind", added.node_id, added.behind_count);
            told = Some(added.behind_count);
        }
    };
    let api::AddVoterResponse { node_id, voting, behind_count, voter_count } = added;
    if json {
        let told = json!({
            // A number of JSON is too small for it.
            "node_id": node_id.to_string(),
            "address": address,
            "voting": voting,
            "behind_count": behind_count,
            "voter_count": voter_count,
        });
        println!("{told}");
    }
    if !voting {
        let message = format!(
            "{node_id} at {address} is still a learner, {behind_count} entries behind; run the same command again to check it"
        );
        return Err(Failure::world(message));
    }
    if !json {
        println!("{node_id} at {address} votes; {}", counted(voter_count));
    }
    Ok(())
}

async fn add_learner(group: &Group, address: String, json: bool) -> Result<(), Failure> {
    let asked = api::AddLearnerRequest { cluster: group.cluster.clone(), address: address.clone() };
    let attempt = |channel: Channel, time_max| {
        let request = timed(asked.clone(), time_max);
        let mut client = RaftAdminServiceClient::with_interceptor(channel, group.key.clone());
        async move { client.add_learner(request).await }
    };
    let added = group.client(ASK_TIME_MAX).follow(attempt).await;
    let api::AddLearnerResponse { node_id, behind_count } =
        added.map_err(|status| group.failure(&format!("add {address}"), &status))?;
    if json {
        let told = json!({
            "node_id": node_id.to_string(),
            "address": address,
            "voting": false,
            "behind_count": behind_count,
        });
        println!("{told}");
    } else {
        println!("{node_id} at {address} is a learner, {behind_count} entries behind, and has no vote");
    }
    Ok(())
}

pub(super) async fn remove(args: RemoveArgs) -> Result<(), Failure> {
    let RemoveArgs { node_id, group, json } = args;
    let group = group.read()?;
    let asked = api::RemoveVoterRequest { cluster: group.cluster.clone(), node_id };
    let attempt = |channel: Channel, time_max| {
        let request = timed(asked.clone(), time_max);
        let mut client = RaftAdminServiceClient::with_interceptor(channel, group.key.clone());
        async move { client.remove_voter(request).await }
    };
    let answer = group.client(ASK_TIME_MAX).follow(attempt).await;
    let api::RemoveVoterResponse { removed, voter_count } =
        answer.map_err(|status| group.failure(&format!("remove {node_id}"), &status))?;
    if json {
        let told = json!({
            "node_id": node_id.to_string(),
            "removed": removed,
            "voter_count": voter_count,
        });
        println!("{told}");
    } else if removed {
        println!("{node_id} is no longer a member; stop it if it runs. {}", counted(voter_count));
    } else {
        println!("{node_id} was not a member; {}", counted(voter_count));
    }
    Ok(())
}

pub(super) async fn transfer(args: TransferArgs) -> Result<(), Failure> {
    let TransferArgs { node_id, group, json } = args;
    let group = group.read()?;
    let asked = api::TransferLeadershipRequest {
        cluster: group.cluster.clone(),
        node_id: node_id.unwrap_or_default(),
    };
    let attempt = |channel: Channel, time_max| {
        let request = timed(asked.clone(), time_max);
        let mut client = RaftAdminServiceClient::with_interceptor(channel, group.key.clone());
        async move { client.transfer_leadership(request).await }
    };
    let answer = group.client(ASK_TIME_MAX).follow(attempt).await;
    let api::TransferLeadershipResponse { node_id, address, transferred, paused_ms } =
        answer.map_err(|status| group.failure("transfer the leadership", &status))?;
    if json {
        let told = json!({
            "node_id": node_id.to_string(),
            "address": address,
            "transferred": transferred,
            "paused_ms": paused_ms,
        });
        println!("{told}");
    } else if transferred {
        println!("{node_id} at {address} leads; commands waited for {paused_ms} ms");
    } else {
        println!("{node_id} at {address} leads already");
    }
    Ok(())
}

fn timed<T>(message: T, time_max: Duration) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(time_max);
    request
}

/// How many voters there are, and what that is good for.
fn counted(voters: u32) -> String {
    let spare = voters.saturating_sub(1) / 2;
    let voters =
        if voters == 1 { "there is 1 voter".to_owned() } else { format!("there are {voters} voters") };
    match spare {
        0 => format!("{voters}, of which none may fail"),
        1 => format!("{voters}, of which 1 may fail"),
        more => format!("{voters}, of which {more} may fail"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_of_voters_says_what_it_is_good_for() {
        for (voters, sentence) in [
            (1, "there is 1 voter, of which none may fail"),
            (2, "there are 2 voters, of which none may fail"),
            (3, "there are 3 voters, of which 1 may fail"),
            (4, "there are 4 voters, of which 1 may fail"),
            (5, "there are 5 voters, of which 2 may fail"),
        ] {
            assert_eq!(counted(voters), sentence);
        }
    }
}
