//! An election changes every agent at a desk, and the store follows in parts.

use openraft::EntryPayload;
use prost::Message as _;
use trunkline_agent_state::store::Store;
use trunkline_agent_state::store::raft_types::{Entry, LeaderId, LogId, Proposed};
use trunkline_agent_state::store::wal::frame::Record;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action;
use trunkline_agent_state_rules::{FEATURE_LEVEL, Machine};

use crate::crash::commands::fold;

const AGENT_COUNT: usize = 5_000;

/// Each entry is of a new term.
fn entry(index: u64, actions: impl IntoIterator<Item = Action>) -> Entry {
    let command = |action| api::LoggedCommand {
        proposed_at_ms: 1_000 * (index.cast_signed() + 1),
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
    let dir = tempfile::tempdir().unwrap();
    let (mut store, mut model) = (Store::open(dir.path(), 1 << 24, 1).unwrap(), Machine::default());
    for index in 0..5 {
        let tick = Action::DeadlineTick(api::DeadlineTick {
            command_id: "cmd_tick".to_owned(),
            ..Default::default()
        });
        let entry = if index == 0 { entry(index, sign_ins()) } else { entry(index, [tick]) };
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
}
