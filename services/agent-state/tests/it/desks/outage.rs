//! An outage posts two facts for every agent who is signed in, and the leader publishes them in parts.

use futures::stream::{self, StreamExt as _};
use trunkline_agent_state::Config;
use trunkline_agent_state_api::v1 as api;

use crate::common::*;

const AGENT_COUNT: usize = 1_100;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_fact_of_a_large_outage_is_published_once_and_in_order() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(&dir.path().join("log"));
    let start = |at| Replica::start(dir.path(), log.clone(), Config::default(), at).ready();
    let replica = start(1_000).await.newest_rules().await;
    let agent_ids: Vec<_> = (0..AGENT_COUNT).map(|n| format!("agt_{n:04}")).collect();
    let agents =
        agent_ids.iter().map(|id| api::RosterAgent { agent_id: id.clone(), cell: 1, channels: Vec::new() });
    replica
        .client
        .define_roster(api::DefineRosterRequest { agents: agents.collect(), ..roster(1) })
        .await
        .unwrap();
    let signs_in = async |id: &String| drop(replica.client.sign_in(sign_in(id)).await.unwrap());
    stream::iter(&agent_ids).for_each_concurrent(64, signs_in).await;
    replica.stop().await;

    let replica = start(60_000).await;
    let facts = facts_when(&log, 1, 3 * AGENT_COUNT).await;
    let expected = [("OutageBegan", 2), ("OutageEnded", 3)]
        .into_iter()
        .flat_map(|(name, sequence)| agent_ids.iter().map(move |id| format!("{name} {id} #{sequence}")));
    assert_eq!(facts[AGENT_COUNT..], expected.collect::<Vec<_>>());
    replica.stop().await;
}
