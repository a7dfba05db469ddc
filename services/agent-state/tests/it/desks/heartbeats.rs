//! Heartbeats stay out of the Raft log, and a session outlasts the leader that heard them.
use crate::common;

use common::*;
use trunkline_agent_state::store::{Store, codec};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_agent_state_rules::{FEATURE_LEVEL, FEATURE_LEVEL_HEARTBEATS, SessionState};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::grpc::{channel, reason_of};

const LEASE_MS: i64 = 4_000;

fn heartbeat() -> api::KeepSessionRequest {
    let (agent_id, session_id) = ("agt_anna".to_owned(), "ses_anna".to_owned());
    api::KeepSessionRequest { agent_id, session_id, ..Default::default() }
}

/// Moves every clock and the machine's time to `now`. Returns whether Anna's session is lost then.
async fn lost_at(group: &Group, now: i64) -> bool {
    group.replicas.iter().flatten().for_each(|it| it.hand.set(Timestamp(now)));
    group.client.go_ready(go_ready("agt_nobody")).await.unwrap_err();
    group.client.list_agents(Default::default()).await.unwrap().agents[0].lost
}

/// Anna sends a heartbeat every second from 2 000 to 10 000.
async fn at_work(dir: &tempfile::TempDir, levels: &[u32]) -> Group {
    let group = Group::start_at(dir.path(), 1_000, levels).await;
    group.replica(0).rules(levels[0]).await;
    group.client.define_roster(roster(1)).await.unwrap();
    let session_id = "ses_anna".to_owned();
    group
        .client
        .sign_in(api::SignInRequest { session_id, lease_ms: LEASE_MS, ..sign_in("agt_anna") })
        .await
        .unwrap();
    for now in (2_000..=10_000).step_by(1_000) {
        assert!(!lost_at(&group, now).await);
        assert_eq!(group.client.keep_session(heartbeat()).await.unwrap().expires_at_ms, now + LEASE_MS);
    }
    group
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_first_heartbeat_is_stored_and_below_the_feature_level_in_the_earlier_format() {
    for (level, expected) in [
        (FEATURE_LEVEL_HEARTBEATS, (SessionState::Delegated, 2_000 + LEASE_MS, 9)),
        (FEATURE_LEVEL_HEARTBEATS - 1, (SessionState::Renewed, 10_000 + LEASE_MS, 8)),
    ] {
        let dir = tempfile::tempdir().unwrap();
        let mut group = at_work(&dir, &[level]).await;
        let other = api::KeepSessionRequest { session_id: "ses_other".to_owned(), ..heartbeat() };
        assert_eq!(reason_of(&group.client.keep_session(other).await.unwrap_err()), Some("WRONG_SESSION"));
        group.stop_all().await;
        let store =
            Store::open(&group.data(0).join("agent-state"), group.config.wal_segment_bytes, 1).unwrap();
        let anna = store.machine.view().machine.state().agents.values().next().unwrap().clone();
        let lease = anna.session.as_ref().unwrap().lease.unwrap();
        assert_eq!((lease.state, lease.expires_at.0, codec::encode_agent(&anna)[0]), expected);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_silent_session_is_lost_after_its_lease_also_under_another_leader() {
    for (voter_count, restarts) in [(1, false), (1, true), (3, true)] {
        let dir = tempfile::tempdir().unwrap();
        let mut group = at_work(&dir, &vec![FEATURE_LEVEL; voter_count]).await;
        if restarts {
            let leader = group.leader().await;
            group.stop(leader).await;
            group.restart(leader, 10_000);
        }
        for now in [10_000, 12_000, 13_999] {
            assert!(!lost_at(&group, now).await, "{voter_count} voters at {now}");
        }
        // The expiry counts from when it is applied, and an unplanned election extends the lease.
        let mut now = 13_999;
        until("loss", async || {
            now += 100;
            lost_at(&group, now).await.then_some(())
        })
        .await;
        group.agree().await;
        group.stop_all().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_without_a_quorum_stops_answering_heartbeats() {
    let dir = tempfile::tempdir().unwrap();
    let mut group = at_work(&dir, &[FEATURE_LEVEL; 3]).await;
    let leader = group.leader().await;
    group.stop((leader + 1) % 3).await;
    group.stop((leader + 2) % 3).await;
    let mut voter = AgentStateServiceClient::new(channel(&group.peers[leader]));
    until("refusal", async || {
        voter.keep_session(heartbeat()).await.err().filter(|it| reason_of(it) == Some("NO_QUORUM"))
    })
    .await;
    group.stop_all().await;
}
