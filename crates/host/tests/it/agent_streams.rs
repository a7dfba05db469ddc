//! The limits on the streams of agent-state that open at once, and on the heartbeats of desks.

use std::cell::Cell;
use std::time::Duration;

use futures::FutureExt as _;
use tokio::sync::Semaphore;
use tonic::{Response, Status};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

#[tokio::test]
async fn streams_open_in_turns_and_a_stale_one_does_not_wait_for_the_leader() {
    let client = AgentStateClient::new(&["127.0.0.1:9".to_owned()], IdGenerator::system(Clock::system()));
    let client = client.with_time_max(Duration::from_secs(600));
    let (leader, attempt_count) = (Semaphore::new(0), Cell::new(0));
    let attempt = |_, _| async {
        attempt_count.set(attempt_count.get() + 1);
        drop(leader.acquire().await);
        Ok(Response::new(()))
    };
    let mut streams =
        Box::pin(futures::future::try_join_all((0..20).map(|_| client.open_stream(false, attempt))));
    assert!((&mut streams).now_or_never().is_none());
    assert_eq!(attempt_count.get(), 16);
    assert!(client.open_stream(true, |_, _| async { Ok(Response::new(())) }).now_or_never().is_some());
    leader.add_permits(1);
    assert_eq!(streams.await.unwrap().len(), 20);
}

#[tokio::test]
async fn after_a_failed_attempt_desks_send_few_heartbeats_at_once_and_other_requests_do_not_wait() {
    let client = AgentStateClient::new(&["127.0.0.1:9".to_owned()], IdGenerator::system(Clock::system()));
    let client = client.with_time_max(Duration::from_secs(600));
    let free_turns = || (0..20).filter_map(|_| client.heartbeat_turn().now_or_never()).collect::<Vec<_>>();
    assert_eq!(free_turns().len(), 20);
    client.follow::<(), _>(|_, _| async { Err(Status::unavailable("")) }).now_or_never();
    let turns = free_turns();
    assert_eq!(turns.len(), 4);
    assert!(client.follow(|_, _| async { Ok(Response::new(())) }).now_or_never().is_some());
}
