//! An election or an outage changes every agent at a desk. The store follows in parts, and Raft's tasks go on meanwhile.

use openraft::EntryPayload;
use prost::Message as _;
use trunkline_agent_state::store::Store;
use trunkline_agent_state::store::raft_types::{Entry, LeaderId, LogId, Proposed};
use trunkline_agent_state::store::wal::frame::Record;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action;
use trunkline_agent_state_rules::{FEATURE_LEVEL, Machine};
use trunkline_model::facts::LogFact as _;

use crate::crash::commands::fold;

const AGENT_COUNT: usize = 5_000;

/// Each entry is of a new term, and `gap_ms` after the one before.
fn entry(index: u64, gap_ms: i64, actions: impl IntoIterator<Item = Action>) -> Entry {
    let command = |action| api::LoggedCommand {
        proposed_at_ms: gap_ms * (index.cast_signed() + 1),
        traceparent: String::new(),
        action: Some(action),
    };
    let batch = api::LoggedBatch { commands: actions.into_iter().map(command).collect() };
    let log_id = LogId::new(LeaderId { term: index + 1, node_id: 1 }, index);
    Entry { log_id, payload: EntryPayload::Normal(Proposed(batch.encode_to_vec())) }
}

fn sign_ins() -> impl Iterator<Item = Action> {
    let raise = api::FeatureLevelRaise { command_id: "cmd_level".to_owned(), feature_level: FEATURE_LEVEL };
    let agents = (0..AGENT_COUNT)
        .map(|n| api::RosterAgent { agent_id: format!("agt_{n}"), ..Default::default() })
        .collect();
    let roster = api::DefineRosterRequest {
        command_id: "cmd_roster".to_owned(),
        directory_revision: 1,
        agents,
        ..Default::default()
    };
    let sign_in = |n| {
        let [command_id, agent_id, session_id] = ["cmd", "agt", "ses"].map(|it| format!("{it}_{n}"));
        Action::SignIn(api::SignInRequest {
            command_id,
            agent_id,
            session_id,
            lease_ms: 120_000,
            ..Default::default()
        })
    };
    [Action::FeatureLevelRaise(raise), Action::DefineRoster(roster)]
        .into_iter()
        .chain((0..AGENT_COUNT).map(sign_in))
}

#[tokio::test]
async fn copies_and_the_checkpoint_have_every_session_as_the_elections_left_it() {
    assert_eq!(compare_with_model(1_000).await, 0);
}

#[tokio::test]
async fn copies_and_the_checkpoint_have_every_fact_of_the_outages() {
    assert_eq!(compare_with_model(6_000).await, 4 * 2 * AGENT_COUNT);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn the_only_worker_goes_on_while_a_task_waits_for_the_state() {
    let dir = tempfile::tempdir().unwrap();
    let machine = Store::open(dir.path(), 1 << 24, 1).unwrap().machine;
    let (reader, (sender, receiver)) = (machine.clone(), std::sync::mpsc::channel());
    let view = machine.view();
    let waiting = tokio::spawn(async move {
        tokio::spawn(async move { sender.send("heartbeat") });
        reader.view().last_applied
    });
    let received = receiver.recv_timeout(std::time::Duration::from_secs(60));
    drop(view);
    assert_eq!((received, waiting.await.unwrap()), (Ok("heartbeat"), None));
}

/// Applies four elections, and returns how many facts of outages they posted.
async fn compare_with_model(gap_ms: i64) -> usize {
    let dir = tempfile::tempdir().unwrap();
    let (mut store, mut model) = (Store::open(dir.path(), 1 << 24, 1).unwrap(), Machine::default());
    for index in 0..5 {
        let tick = Action::DeadlineTick(api::DeadlineTick {
            command_id: "cmd_tick".to_owned(),
            resumes: true,
            ..Default::default()
        });
        let entry = if index == 0 { entry(index, gap_ms, sign_ins()) } else { entry(index, gap_ms, [tick]) };
        let before = model.state().clone();
        fold(&mut model, &entry);
        let changed = model.state().agents.iter().filter(|(id, it)| before.agents.get(*id) != Some(*it));
        assert_eq!(changed.count(), AGENT_COUNT);

        let machine = store.machine.clone();
        let copy = std::thread::spawn(move || machine.copy_state());
        // The copy begins while the entry becomes durable.
        let (told, durable) = std::sync::mpsc::channel();
        store
            .wal
            .write(vec![Record::Entry(entry.clone())], true, Box::new(move |it| told.send(it).unwrap()))
            .unwrap();
        durable.recv().unwrap().unwrap();
        store.machine.replay([entry.clone()]).await.unwrap();
        let (at, _, copied) = copy.join().unwrap();
        let expected = if at == Some(entry.log_id) { model.state() } else { &before };
        assert!(copied == *expected, "the copy at {at:?}");
    }
    drop(store);
    let store = Store::open(dir.path(), 1 << 24, 1).unwrap();
    assert!(store.machine.view().machine.state() == model.state());
    model.state().outbox.values().filter(|it| it.fact.name().starts_with("Outage")).count()
}
