//! A client that watches the agents receives all of them once and then the changes, also after a restart and from a
//! follower.
use crate::common;

use std::collections::BTreeMap;
use std::time::Duration;

use common::*;
use futures::{Stream, StreamExt as _};
use tonic::{Code, Status, Streaming};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_agent_state_rules::FEATURE_LEVEL;
use trunkline_runtime::grpc::channel;
use trunkline_runtime_host::agent_list::DeskStreams;

/// A client's view, maintained from a stream.
#[derive(Default)]
struct Board {
    agents: BTreeMap<String, api::AgentActivity>,
    index: u64,
    whole_count: usize,
}

impl Board {
    async fn open(
        address: &str,
        after_index: u64,
        stale_ok: bool,
    ) -> Result<Streaming<api::WatchAgentsResponse>, Status> {
        Self::ask(address, api::WatchAgentsRequest { after_index, stale_ok, agent_ids: Vec::new() }).await
    }

    async fn ask(
        address: &str,
        request: api::WatchAgentsRequest,
    ) -> Result<Streaming<api::WatchAgentsResponse>, Status> {
        let mut client = AgentStateServiceClient::new(channel(address));
        Ok(client.watch_agents(request).await?.into_inner())
    }

    fn take(&mut self, message: api::WatchAgentsResponse) {
        if message.whole {
            self.agents.clear();
            self.whole_count += 1;
        }
        for agent in message.agents {
            self.agents.insert(agent.agent_id.clone(), agent.activity());
        }
        assert!(message.raft_index >= self.index, "a stream never goes back");
        self.index = message.raft_index;
    }

    /// Takes messages until the board shows this of an agent.
    async fn until(
        &mut self,
        stream: &mut (impl Stream<Item = Result<api::WatchAgentsResponse, Status>> + Unpin),
        agent: &str,
        activity: api::AgentActivity,
    ) {
        let shown = async {
            while self.agents.get(agent) != Some(&activity) {
                let message = stream.next().await.expect("a stream goes on").unwrap();
                self.take(message);
            }
        };
        tokio::time::timeout(Duration::from_secs(30), shown).await.expect("the board shows it in time");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_board_hears_everything_once_then_changes_and_goes_on_behind_what_it_saw() {
    use api::AgentActivity::{NotReady, Ready, SignedOut};
    let dir = tempfile::tempdir().unwrap();
    let group = Group::start(dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let leader = group.leader().await;
    let mut board = Board::default();
    let mut stream = Board::open(&group.peers[leader], 0, false).await.unwrap();
    board.until(&mut stream, "agt_anna", SignedOut).await;
    let first = board.whole_count;
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    board.until(&mut stream, "agt_anna", NotReady).await;
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    board.until(&mut stream, "agt_anna", Ready).await;
    assert_eq!(board.whole_count, first, "changes alone since the first message");

    // The caller is cut off and misses something.
    drop(stream);
    group.client.sign_in(sign_in("agt_ben")).await.unwrap();
    let mut stream = Board::open(&group.peers[leader], board.index, false).await.unwrap();
    board.until(&mut stream, "agt_ben", NotReady).await;
    assert_eq!((board.whole_count, board.agents["agt_anna"]), (first, Ready));

    // A follower redirects to the leader unless stale reads are allowed, and never sends a state older than the client has seen.
    let follower = (0..3).find(|place| *place != leader).unwrap();
    let refused = Board::open(&group.peers[follower], board.index, false).await.unwrap_err();
    assert_eq!(refused.code(), Code::FailedPrecondition);
    let mut stale = Board::open(&group.peers[follower], board.index, true).await.unwrap();
    group.client.go_ready(go_ready("agt_ben")).await.unwrap();
    board.until(&mut stale, "agt_ben", Ready).await;

    // A client with an index beyond the log's end was watching another cluster.
    let beyond = board.index + 1_000_000;
    let mut stream = Board::open(&group.peers[leader], beyond, false).await.unwrap();
    let told = stream.message().await.unwrap().unwrap();
    assert!(told.whole && told.agents.len() == 2 && told.raft_index < beyond, "{told:?}");
    let mut group = group;
    group.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_desktop_hears_of_its_own_agent_alone() {
    use api::AgentActivity::{NotReady, Ready, SignedOut};
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start_of(1, dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let watch = |agents: &[&str], after_index| {
        let agent_ids = agents.iter().map(ToString::to_string).collect();
        Board::ask(&group.peers[0], api::WatchAgentsRequest { after_index, stale_ok: false, agent_ids })
    };
    let mut desktop = Board::default();
    let mut stream = watch(&["agt_anna", "agt_stranger"], 0).await.unwrap();
    desktop.until(&mut stream, "agt_anna", SignedOut).await;
    let first = desktop.whole_count;
    group.client.sign_in(sign_in("agt_ben")).await.unwrap();
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    desktop.until(&mut stream, "agt_anna", NotReady).await;

    // Nor does it receive other agents' changes from while it was cut off.
    drop(stream);
    group.client.go_ready(go_ready("agt_ben")).await.unwrap();
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    let mut stream = watch(&["agt_anna"], desktop.index).await.unwrap();
    desktop.until(&mut stream, "agt_anna", Ready).await;
    assert_eq!((desktop.agents.len(), desktop.whole_count), (1, first), "{:?}", desktop.agents);

    let wrong = watch(&["anna"], 0).await.unwrap_err();
    assert_eq!((wrong.code(), wrong.message().contains("agent_ids")), (Code::InvalidArgument, true));
    group.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_roster_sends_all_agents_again_only_to_those_who_watched_a_removed_one() {
    use api::AgentActivity::{NotReady, Ready, SignedOut};
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start_of(1, dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    group.client.sign_in(sign_in("agt_ben")).await.unwrap();
    let (mut floor, mut desktop) = (Board::default(), Board::default());
    let mut all = Board::open(&group.peers[0], 0, false).await.unwrap();
    let request = api::WatchAgentsRequest { agent_ids: vec!["agt_anna".to_owned()], ..Default::default() };
    let mut own = Board::ask(&group.peers[0], request).await.unwrap();
    floor.until(&mut all, "agt_anna", SignedOut).await;
    desktop.until(&mut own, "agt_anna", SignedOut).await;

    let mut next = roster(2);
    next.agents.push(api::RosterAgent { agent_id: "agt_carla".to_owned(), ..Default::default() });
    group.client.define_roster(next.clone()).await.unwrap();
    floor.until(&mut all, "agt_carla", SignedOut).await;
    assert_eq!(floor.whole_count, 1);

    next.agents.retain(|it| it.agent_id != "agt_ben");
    group.client.define_roster(next).await.unwrap();
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    floor.until(&mut all, "agt_anna", NotReady).await;
    group.client.go_ready(go_ready("agt_ben")).await.unwrap_err();
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    floor.until(&mut all, "agt_anna", Ready).await;
    desktop.until(&mut own, "agt_anna", Ready).await;
    assert_eq!(floor.agents.keys().collect::<Vec<_>>(), ["agt_anna", "agt_carla"]);
    assert_eq!((floor.whole_count, desktop.whole_count), (2, 1));
    group.stop_all().await;
}

/// With a change for each keep-alive message, this would take 200 s.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_desktop_gets_its_changes_without_waiting_for_a_keep_alive_message() {
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start_of(1, dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let request = api::WatchAgentsRequest { agent_ids: vec!["agt_anna".to_owned()], ..Default::default() };
    let (mut desktop, mut stream) = (Board::default(), Board::ask(&group.peers[0], request).await.unwrap());
    let shifts = async {
        for _ in 0..20 {
            group.client.sign_in(sign_in("agt_anna")).await.unwrap();
            desktop.until(&mut stream, "agt_anna", api::AgentActivity::NotReady).await;
            let request = api::SignOutRequest { agent_id: "agt_anna".to_owned(), ..Default::default() };
            group.client.sign_out(request).await.unwrap();
            desktop.until(&mut stream, "agt_anna", api::AgentActivity::SignedOut).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(100), shifts).await.unwrap();
    group.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn desks_that_share_streams_hear_of_their_own_agents_through_a_change_of_the_leader() {
    use api::AgentActivity::{NotReady, Ready, SignedOut};
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start(dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let (streams, mut desks) =
        (DeskStreams::new(group.client.clone().with_time_max(Duration::from_secs(600))), Vec::new());
    for agent in ["agt_anna", "agt_ben"].repeat(40) {
        let request = api::WatchAgentsRequest { agent_ids: vec![agent.to_owned()], ..Default::default() };
        let (mut desk, mut stream) = (Board::default(), streams.watch(request).await.unwrap());
        desk.until(&mut stream, agent, SignedOut).await;
        desks.push((desk, stream, agent));
    }
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    group.stop(group.leader().await).await;
    until("the next leader", async || group.client.sign_in(sign_in("agt_ben")).await.ok()).await;
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    for (mut desk, mut stream, agent) in desks {
        desk.until(&mut stream, agent, if agent == "agt_anna" { Ready } else { NotReady }).await;
        assert_eq!((desk.agents.len(), desk.whole_count), (1, 1));
    }
    group.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn desks_that_return_together_get_what_they_missed_in_their_first_message() {
    use api::AgentActivity::{NotReady, Ready, SignedOut};
    let dir = tempfile::tempdir().unwrap();
    // One voter, because a new leader may answer before it has applied the sign-in.
    let mut group = Group::start_at(dir.path(), 1_000, &[FEATURE_LEVEL]).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let left_at = group.client.list_agents(api::ListAgentsRequest::default()).await.unwrap().raft_index;
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    let streams = DeskStreams::new(group.client.clone().with_time_max(Duration::from_secs(600)));
    // The third has an index from before a recovery.
    let kinds = [
        ("agt_anna", left_at, false, Some(NotReady)),
        ("agt_ben", left_at, false, None),
        ("agt_ben", u64::MAX, false, Some(SignedOut)),
        ("agt_ben", left_at, true, None),
    ];
    let desks = kinds.repeat(40).into_iter().map(async |(agent, after_index, stale_ok, missed)| {
        let request = api::WatchAgentsRequest { agent_ids: vec![agent.to_owned()], after_index, stale_ok };
        let (mut desk, mut stream) = (Board::default(), streams.watch(request).await.unwrap());
        desk.take(stream.next().await.unwrap().unwrap());
        assert_eq!(desk.agents.values().copied().collect::<Vec<_>>(), missed.as_slice());
        assert_eq!(desk.whole_count, usize::from(after_index > left_at));
        (desk, stream, agent)
    });
    let desks = futures::future::join_all(desks).await;
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    group.client.sign_in(sign_in("agt_ben")).await.unwrap();
    for (mut desk, mut stream, agent) in desks {
        desk.until(&mut stream, agent, if agent == "agt_anna" { Ready } else { NotReady }).await;
    }
    group.stop_all().await;
}
