//! A leader that restarts.
use crate::common;

use common::*;
use trunkline_agent_state::raft::Role;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_former_leader_starts_as_a_follower_and_loses_nothing_that_it_answered() {
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start(dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    let leader = group.leader().await;
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    for place in others {
        group.stop(place).await;
    }
    let term = group.identity(leader).await.told.unwrap().term;
    group.stop(leader).await;
    // A process that stops brings its database up to date; one that dies does not.
    std::fs::remove_dir_all(group.data(leader).join("agent-state/state")).unwrap();

    // A higher term would depose a successor.
    group.restart(leader, 1_000);
    let told = group.identity(leader).await.told.unwrap();
    assert_eq!((told.role, told.term), (Role::Follower, term));

    others.into_iter().for_each(|place| group.restart(place, 1_000));
    group.ready().await;
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    group.agree().await;
    group.stop_all().await;
}
