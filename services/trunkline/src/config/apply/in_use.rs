//! Finds queues and agents that a document removes while they are still in use.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use tonic::service::Interceptor;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1 as agents;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_directory_api::v1 as pb;
use trunkline_proto::common::v1::Channel as Medium;
use trunkline_routing_api::v1 as routing;
use trunkline_runtime::grpc::{channel_to, channel_with_deadline};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::queues::QueueClient;

use crate::Failure;
use crate::endpoints::Target;
use crate::key::Key;
use crate::voters::VoterArgs;

/// How long one service may take to answer.
const ASK_TIME_MAX: Duration = Duration::from_secs(2);
/// How many agents one request names.
const ASKED_AGENT_COUNT: usize = 1_000;

/// Notices about removed queues and agents that are in use, or that their use cannot be checked. `server` is the server that
/// computed the plan: a gateway there answers for all services.
pub(super) async fn notices(
    changes: &[pb::Change],
    server: Option<&String>,
    data: &Path,
    key: &Key,
) -> Vec<String> {
    let removed = |kind: &str| changes.iter().any(|it| gone(it, kind));
    let mut notices = Vec::new();
    let mut unseen = |what: &str, why: String| {
        notices.push(format!("could not see whether {what} are still in use: {why}"));
    };
    let (mut queues, mut agents) = (Vec::new(), Vec::new());
    if removed("queue") {
        match waiting(server, data, key).await {
            Ok(listed) => queues = listed,
            Err(why) => unseen("the removed queues", why),
        }
    }
    if removed("agent") {
        match at_work(changes, server, data, key).await {
            Ok(listed) => agents = listed,
            Err(why) => unseen("the removed agents", why),
        }
    }
    notices.extend(told(changes, &queues, &agents));
    notices
}

fn gone(change: &pb::Change, kind: &str) -> bool {
    change.kind() == pb::ChangeKind::Retired && change.subject_kind == kind
}

async fn waiting(server: Option<&String>, data: &Path, key: &Key) -> Result<Vec<routing::QueueView>, String> {
    let routing =
        Target::of(Identity::Routing, server, (data, None), ASK_TIME_MAX).map_err(|it| it.message)?;
    let with_key = key.clone().call(Request::new(())).map_err(|status| status.message().to_owned())?;
    let client =
        QueueClient { owners: routing.owners, metadata: with_key.into_parts().0, time_max: ASK_TIME_MAX };
    let listed = Box::pin(client.list(routing::ListQueuesRequest::default())).await;
    listed.map(|it| it.queues).map_err(|status| unanswered(&routing.address, &status))
}

async fn at_work(
    changes: &[pb::Change],
    server: Option<&String>,
    data: &Path,
    key: &Key,
) -> Result<Vec<agents::AgentView>, String> {
    let connect = connect(server, Identity::AgentState);
    let addresses = match server {
        Some(server) => vec![server.clone()],
        None => VoterArgs::of(data).read().map_err(|failure: Failure| failure.message)?.voters,
    };
    let removed: Vec<String> =
        changes.iter().filter(|it| gone(it, "agent")).map(|it| it.subject_key.clone()).collect();
    let mut listed = Vec::new();
    for agent_ids in removed.chunks(ASKED_AGENT_COUNT) {
        let ask = async |voter: Channel| {
            let request = agents::ListAgentsRequest {
                stale_ok: true,
                agent_ids: agent_ids.to_vec(),
                ..Default::default()
            };
            AgentStateServiceClient::with_interceptor(voter, key.clone()).list_agents(request).await
        };
        listed.extend(first(&addresses, &connect, ask).await?.agents);
    }
    Ok(listed)
}

/// A server that was named may be the gateway, which has no certificate of the cluster.
fn connect(server: Option<&String>, service: Identity) -> impl Fn(&str) -> Channel {
    let named = server.is_some();
    move |address| match named {
        true => channel_with_deadline(address, ASK_TIME_MAX),
        false => channel_to(service, address, ASK_TIME_MAX),
    }
}

async fn first<T>(
    addresses: &[String],
    connect: impl Fn(&str) -> Channel,
    ask: impl AsyncFn(Channel) -> Result<Response<T>, Status>,
) -> Result<T, String> {
    let mut why = "no address is known".to_owned();
    for address in addresses {
        match ask(connect(address)).await {
            Ok(answer) => return Ok(answer.into_inner()),
            Err(status) => why = unanswered(address, &status),
        }
    }
    Err(why)
}

pub(super) fn unanswered(address: &str, status: &Status) -> String {
    match status.code() {
        tonic::Code::Unimplemented => format!("{address} answers for other services only"),
        _ => format!("{address}: {}", status.message()),
    }
}

/// The notices about what is in use, in the order of the changes.
fn told(changes: &[pb::Change], queues: &[routing::QueueView], agents: &[agents::AgentView]) -> Vec<String> {
    let queue = |change: &pb::Change| {
        let queue = queues.iter().find(|it| gone(change, "queue") && it.queue_id == change.subject_key)?;
        let who = match queue.waiting_count {
            0 => return None,
            1 => "1 caller waits".to_owned(),
            count => format!("{count} callers wait"),
        };
        Some(format!("{who} in {}, and will be served by the plan from before", queue.queue_id))
    };
    let agents: BTreeMap<_, _> = agents.iter().map(|it| (&it.agent_id, it)).collect();
    let agent = |change: &pb::Change| {
        let agent = agents.get(&change.subject_key).filter(|_| gone(change, "agent"))?;
        Some(format!("{} {}", agent.agent_id, does(agent)?))
    };
    changes.iter().filter_map(|change| queue(change).or_else(|| agent(change))).collect()
}

/// The current activity of an agent that is being removed, and how it will end.
fn does(agent: &agents::AgentView) -> Option<String> {
    use agents::AgentActivity as Activity;
    let written = |it: &&agents::AgentSlot| it.channel() != Medium::Unspecified;
    if let Some(call) = agent.slots.iter().find(|it| !written(it)) {
        let what = match call.activity() {
            Activity::Reserved => "is being offered a caller",
            Activity::WrapUp => "is in wrap-up",
            Activity::OnHold => "has a caller on hold",
            _ => "talks to a caller",
        };
        return Some(format!("{what}, and will be signed out after that"));
    }
    let signed_out = matches!(agent.activity(), Activity::SignedOut | Activity::Unspecified);
    match agent.slots.iter().filter(written).count() {
        0 if signed_out => None,
        0 => Some("is signed in, and will be signed out".to_owned()),
        1 => Some("has 1 digital contact, which will go back to its queue".to_owned()),
        count => Some(format!("has {count} digital contacts, which will go back to their queues")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removed_queues_and_agents_are_named_with_what_they_do() {
        use agents::AgentActivity as Activity;
        let change = |kind: pb::ChangeKind, subject: &str, key: &str| pb::Change {
            kind: kind.into(),
            subject_kind: subject.to_owned(),
            subject_key: key.to_owned(),
            ..Default::default()
        };
        let queue = |id: &str, waiting_count| routing::QueueView {
            queue_id: id.to_owned(),
            waiting_count,
            ..Default::default()
        };
        let agent = |id: &str, activity: Activity, slots: &[(Medium, Activity)]| agents::AgentView {
            agent_id: id.to_owned(),
            activity: activity.into(),
            slots: slots
                .iter()
                .map(|(channel, activity)| agents::AgentSlot {
                    channel: (*channel).into(),
                    activity: (*activity).into(),
                    ..Default::default()
                })
                .collect(),
            ..Default::default()
        };
        let queues = [queue("que_a", 12), queue("que_b", 1), queue("que_c", 0), queue("que_kept", 5)];
        let mail = (Medium::Email, Activity::Talking);
        let agents = [
            agent("agt_anna", Activity::Talking, &[(Medium::Unspecified, Activity::Talking)]),
            agent("agt_bert", Activity::WrapUp, &[(Medium::Unspecified, Activity::WrapUp)]),
            agent("agt_cleo", Activity::Talking, &[mail, mail]),
            agent("agt_dora", Activity::Ready, &[]),
            agent("agt_emil", Activity::SignedOut, &[]),
            agent("agt_kept", Activity::Talking, &[(Medium::Unspecified, Activity::Talking)]),
        ];
        let mut changes = vec![
            change(pb::ChangeKind::Changed, "queue", "que_kept"),
            change(pb::ChangeKind::Changed, "agent", "agt_kept"),
        ];
        changes.extend(queues[..3].iter().map(|it| change(pb::ChangeKind::Retired, "queue", &it.queue_id)));
        changes.extend(agents[..5].iter().map(|it| change(pb::ChangeKind::Retired, "agent", &it.agent_id)));
        assert_eq!(
            told(&changes, &queues, &agents),
            [
                "12 callers wait in que_a, and will be served by the plan from before",
                "1 caller waits in que_b, and will be served by the plan from before",
                "agt_anna talks to a caller, and will be signed out after that",
                "agt_bert is in wrap-up, and will be signed out after that",
                "agt_cleo has 2 digital contacts, which will go back to their queues",
                "agt_dora is signed in, and will be signed out",
            ]
        );
    }
}
