//! A minority of voters: each of them tells its clients that there is no quorum, even while other clients keep sending
//! requests.
use crate::common;

use tonic::Streaming;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_runtime::grpc::{channel, reason_of};

use self::common::{Group, until};

const NO_QUORUM: Option<&str> = Some("NO_QUORUM");

async fn watch(address: &str, stale_ok: bool) -> Streaming<api::WatchAgentsResponse> {
    let request = api::WatchAgentsRequest { stale_ok, ..Default::default() };
    AgentStateServiceClient::new(channel(address)).watch_agents(request).await.unwrap().into_inner()
}

/// Two of five voters are left, and one of them was the leader. A linearizable read makes the leader ask its follower to confirm
/// its leadership.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_minority_says_so_though_somebody_asks_its_leader_all_the_time() {
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start_of(5, dir.path(), 1_000).await;
    let leader = group.leader().await;
    let others: Vec<_> = (0..5).filter(|place| *place != leader).collect();
    let mut boards = [watch(&group.peers[leader], false).await, watch(&group.peers[leader], true).await];
    for place in &others[1..] {
        group.stop(*place).await;
    }
    let mut reader = AgentStateServiceClient::new(channel(&group.peers[leader]));
    until("word that there is no quorum", async || {
        let read = reader.list_agents(api::ListAgentsRequest { stale_ok: false, ..Default::default() }).await;
        let answers = [read.map(drop), group.ask(leader).await, group.ask(others[0]).await];
        answers.iter().all(|it| it.as_ref().is_err_and(|it| reason_of(it) == NO_QUORUM)).then_some(())
    })
    .await;
    // The known state is served, marked as stale.
    for place in [leader, others[0]] {
        let mut client = AgentStateServiceClient::new(channel(&group.peers[place]));
        let listed = client
            .list_agents(api::ListAgentsRequest { stale_ok: true, ..Default::default() })
            .await
            .unwrap()
            .into_inner();
        assert!(listed.stale);
    }
    // A watch that forbids stale reads ends. One that allows them is marked as stale, even if it is opened now.
    let [certain, old] = &mut boards;
    let ended = until("end of the stream", async || certain.message().await.err()).await;
    assert_eq!(reason_of(&ended), NO_QUORUM);
    until("word that the board is old", async || old.message().await.unwrap()?.stale.then_some(())).await;
    assert!(watch(&group.peers[leader], true).await.message().await.unwrap().unwrap().stale);
    // One more is a majority.
    group.restart(others[1], 1_000);
    group.ready().await;
    group.leader().await;
    group.agree().await;
    group.stop_all().await;
}
