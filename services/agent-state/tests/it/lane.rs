//! The leader's lane in the agents log holds every fact once, whatever the epoch, and only the voters of its history continue it.
use crate::common;

use std::path::Path;
use std::time::Duration;

use trunkline_agent_state::Config;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_rules::FEATURE_LEVEL;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime_log::history::{Recovery, lane_end};
use trunkline_runtime_log::{ReadFrom, SharedLog};

use self::common::{Group, Replica, acquire, facts, facts_when, go_ready, open_log, roster, sign_in, until};

/// The epochs of the lane in cell 1, in their order.
async fn epochs(log: &SharedLog) -> Vec<u64> {
    let end = log.end(LogName::Agents, Cell(1)).await.unwrap();
    let mut stream = log.read(LogName::Agents, Cell(1), ReadFrom::Start).await.unwrap();
    let mut epochs = Vec::new();
    loop {
        let stored = stream.next().await.unwrap();
        if stored.record.sequence == 0 {
            epochs.push(stored.record.epoch.0);
        }
        if Some(stored.position) >= end {
            return epochs;
        }
    }
}

/// A long-lived leader begins a new epoch after a number of records, and the next leader continues from the last one: no fact is
/// missing or duplicated.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_stays_renews_its_epoch_and_the_next_one_goes_on_behind_it() {
    let dir = tempfile::tempdir().unwrap();
    let config = Config { lane_epoch_every: 5, ..Config::default() };
    let mut group = Group::start_as(dir.path(), 1_000, &[FEATURE_LEVEL; 3], config).await;
    group.client.define_roster(roster(1)).await.unwrap();
    group.client.sign_in(sign_in("agt_anna")).await.unwrap();
    for _ in 0..15 {
        group.client.go_ready(go_ready("agt_anna")).await.unwrap();
        let away = api::GoNotReadyRequest {
            agent_id: "agt_anna".to_owned(),
            reason: "lunch".to_owned(),
            ..Default::default()
        };
        group.client.go_not_ready(away).await.unwrap();
    }
    // A session and thirty presence changes, enough to count as flapping.
    let before = facts_when(&group.log, 1, 31).await;
    let renewed = epochs(&group.log).await;
    assert!(renewed.len() >= 5 && renewed.is_sorted(), "{renewed:?}");
    let leader = group.leader().await;
    group.stop(leader).await;
    group.client.go_ready(go_ready("agt_anna")).await.unwrap();
    let after = until("fact of the next leader", async || {
        let facts = facts(&group.log, 1).await;
        let ready = facts.iter().filter(|fact| fact.starts_with("AgentBecameReady")).count();
        (ready == 16).then_some(facts)
    })
    .await;
    assert_eq!(after[..before.len()], before[..]);
    let numbers: Vec<_> = after.iter().map(|fact| fact.rsplit('#').next().unwrap().to_owned()).collect();
    let expected: Vec<_> = (1..=after.len()).map(|number| number.to_string()).collect();
    assert_eq!(numbers, expected, "no fact is missing, none is there twice");
    group.stop_all().await;
}

/// Waits until the voter is not ready for a reason with these words, and checks that it tells its clients the same.
async fn refuses(replica: &Replica, words: &str) {
    let said = || replica.health.reasons().into_iter().find(|(_, reason)| reason.contains(words));
    let (_, sentence) = until(words, async || said()).await;
    assert!(sentence.contains("`trunkline recover`"), "{sentence}");
    until("the refusal of a lease", async || {
        let client = replica.client.with_time_max(Duration::from_millis(300));
        let refused = client.acquire_lease(acquire("routing/1", "nod_r")).await.unwrap_err();
        refused.message().contains(words).then_some(())
    })
    .await;
}

fn copy(from: &Path, to: &Path) {
    assert!(std::process::Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

/// Starts a voter, signs an agent in, and stops when the log has that and the history's id.
async fn sign_in_once(voter: &Path, log: &SharedLog, agent: &str, fact_count: usize) {
    let replica = Replica::start(voter, log.clone(), Config::default(), 1_000).ready().await;
    replica.client.define_roster(roster(1)).await.unwrap();
    replica.client.sign_in(sign_in(agent)).await.unwrap();
    facts_when(log, 1, fact_count).await;
    until("the history's id", async || {
        lane_end(log, Cell(0)).await.ok().filter(|it| !it.history_id.is_empty())
    })
    .await;
    replica.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_or_older_voters_serve_nothing_also_after_a_restart_until_a_recovery_founds_them() {
    let dir = tempfile::tempdir().unwrap();
    let [own, older, new] = ["own", "older", "new"].map(|name| dir.path().join(name));
    let log = open_log(&dir.path().join("log"));
    sign_in_once(&own, &log, "agt_anna", 1).await;
    copy(&own, &older);
    sign_in_once(&own, &log, "agt_ben", 2).await;
    let end = log.end(LogName::Agents, Cell(1)).await.unwrap();
    for (voter, words) in
        [(&older, "voters are older"), (&new, "voters are new"), (&older, "voters are older")]
    {
        let replica = Replica::start(voter, log.clone(), Config::default(), 1_000);
        refuses(&replica, words).await;
        replica.stop().await;
    }
    assert_eq!(log.end(LogName::Agents, Cell(1)).await.unwrap(), end, "a refused voter appends nothing");

    let replica = Replica::start(&new, log.clone(), Config::default(), 2_000);
    refuses(&replica, "voters are new").await;
    let recovery = Recovery {
        history_id: "his_next".to_owned(),
        epoch: 1 << 40,
        known_until_ms: 1_500,
        ..Recovery::default()
    };
    for cell in [1, 0] {
        log.append(LogName::Agents, Cell(cell), recovery.voters_fence()).unwrap().await.unwrap();
    }
    let replica = replica.ready().await;
    replica.client.define_roster(roster(1)).await.unwrap();
    replica.stop().await;
    // The new history is durable.
    sign_in_once(&new, &log, "agt_anna", 5).await;
    let expected = ["AgentSignedOut agt_anna #2", "AgentSignedOut agt_ben #2", "AgentSignedIn agt_anna #3"];
    assert_eq!(facts(&log, 1).await[2..], expected);
    let former = Replica::start(&own, log.clone(), Config::default(), 3_000);
    refuses(&former, "and the log of his_next").await;
    former.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn voters_of_an_older_release_adopt_an_id_by_themselves_and_refuse_an_emptied_log() {
    let dir = tempfile::tempdir().unwrap();
    let (voter, log) = (dir.path().join("voter"), open_log(&dir.path().join("log")));
    let replica =
        Replica::start(&voter, log.clone(), Config { feature_level_max: 7, ..Config::default() }, 1_000)
            .ready()
            .await;
    replica.client.define_roster(roster(1)).await.unwrap();
    replica.client.sign_in(sign_in("agt_anna")).await.unwrap();
    facts_when(&log, 1, 1).await;
    replica.client.go_ready(go_ready("agt_anna")).await.unwrap();
    facts_when(&log, 1, 2).await;
    // By its next entry at the latest, the voter has recorded that the first fact is published.
    replica.client.sign_in(sign_in("agt_ben")).await.unwrap();
    replica.stop().await;
    assert_eq!(lane_end(&log, Cell(0)).await.unwrap().history_id, "");

    let replica = Replica::start(&voter, log.clone(), Config::default(), 1_000).ready().await;
    until("the history's id", async || {
        lane_end(&log, Cell(0)).await.ok().filter(|it| it.history_id.starts_with("his_"))
    })
    .await;
    replica.stop().await;
    let replica = Replica::start(&voter, open_log(&dir.path().join("empty")), Config::default(), 1_000);
    refuses(&replica, "the log is older than the voters").await;
    replica.stop().await;
}
