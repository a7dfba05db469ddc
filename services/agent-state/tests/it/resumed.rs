//! A leader that restarts before the others time out.
use crate::common;

use std::sync::{Arc, mpsc};
use std::time::Duration;

use common::*;
use futures::FutureExt as _;
use tokio::sync::oneshot;
use trunkline_agent_state::Config;
use trunkline_agent_state::clocks::{self, Clocks};
use trunkline_agent_state::raft::Consensus;
use trunkline_agent_state::store::Store;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Health;

/// The leader continues in its old term, and its log does not show that the last entry was acknowledged. Here it cannot apply
/// that entry for a while, and must not answer a read until it has.
#[tokio::test(flavor = "multi_thread", worker_threads = 6)]
async fn a_leader_back_in_its_old_term_shows_what_was_answered_last() {
    let dir = tempfile::tempdir().unwrap();
    let mut group = Group::start(dir.path(), 1_000).await;
    group.client.define_roster(roster(1)).await.unwrap();
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    let leader = group.leader().await;
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    for place in others.into_iter().chain([leader]) {
        group.stop(place).await;
    }

    // From now on no election timeout fires during the test.
    group.config.election_ms = 60_000;
    let config = group.config.clone();
    let data = group.data(leader).join("agent-state");
    // A process that stops brings its database up to date; one that dies does not.
    std::fs::remove_dir_all(data.join("state")).unwrap();
    let store = Store::open(&data, config.wal_segment_bytes, 1).unwrap();
    let (noted, last) = {
        let log = store.wal.memory();
        (log.head.committed, log.last_log_id())
    };
    assert!(noted.is_some() && noted < last, "{noted:?} {last:?}");
    let config = Config { peers: group.peers.clone(), advertise: group.peers[leader].clone(), ..config };
    let (clock, _) = Clock::manual(Timestamp(1_000));
    let (afresh, skew_max) = (clock.clone(), Millis(config.clock_skew_ms_max.cast_signed()));
    let clocks = Clocks::new(clock, Arc::new(move || afresh.clone()), skew_max);
    let consensus = Consensus::start(&config, store, clocks, None).await.unwrap();
    let (kept, component) = (consensus.clone(), Health::new().component("clock"));
    let keeping =
        tokio::spawn(async move { tokio::join!(clocks::keep(&config, &kept, &component), kept.campaign()) });
    until("a clock to lead with", async || consensus.clocks().trust().permits().ok()).await;
    until("what its log says", async || (consensus.machine().view().last_applied >= noted).then_some(()))
        .await;

    // Holding the view blocks the application of entries.
    let (machine, (release, released), (tell, held)) =
        (consensus.machine().clone(), mpsc::channel::<()>(), oneshot::channel());
    let looking = tokio::task::spawn_blocking(move || {
        let view = machine.view();
        tell.send(()).unwrap();
        let _ = released.recv();
        drop(view);
    });
    held.await.unwrap();
    // The read arrives before any follower is up.
    let (reader, (tell, asked)) = (consensus.clone(), oneshot::channel());
    let mut read = tokio::spawn(async move {
        let mut read = Box::pin(reader.linearizable());
        let early = read.as_mut().now_or_never();
        tell.send(early.is_none()).unwrap();
        match early {
            Some(answer) => answer,
            None => read.await,
        }
    });
    assert!(asked.await.unwrap(), "nobody has confirmed that it leads");
    others.into_iter().for_each(|place| group.restart(place, 1_000));
    group.identity(others[0]).await;
    // By then a majority has confirmed the leader and its log. On a machine that is slower, the test may overlook a wrong answer.
    let early = tokio::time::timeout(Duration::from_secs(2), &mut read).await;
    assert!(early.is_err(), "a read was answered without the last entry: {early:?}");
    release.send(()).unwrap();
    looking.await.unwrap();
    read.await.unwrap().unwrap();
    assert!(consensus.machine().view().last_applied >= last);
    keeping.abort();
    consensus.stop().await;
    group.stop_all().await;
}
