//! The directory changes while agents are at work.
use crate::common;

use common::*;
use trunkline_agent_state::Config;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::AgentActivity::{self, Ready, SignedOut, Talking, WrapUp};
use trunkline_model::facts::{Agent, DefinitionKind, DirectoryFact, Outcome, Queue};
use trunkline_model::samples::{self, record, revision};
use trunkline_model::vocabulary::{Cell, Epoch, Millis};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::facts::FactWriter;

/// Writes one revision to the directory log.
async fn apply(log: &SharedLog, number: u64, definitions: Vec<DirectoryFact>) {
    let (mut writer, _) = FactWriter::open(log, Cell(0), "directory", Epoch(number)).await.unwrap();
    let facts = std::iter::once(revision(number, 1)).chain(definitions);
    let outcome = Outcome { epoch: writer.epoch(), ..record(1, number, facts) };
    writer.append(&outcome).unwrap().await.unwrap();
}

fn agent(name: &str, sip_user: &str) -> DirectoryFact {
    let sip_user = sip_user.to_owned();
    DirectoryFact::AgentDefined(Agent { cell: Cell(1), sip_user, ..samples::agent(name) })
}

/// A queue with 5 s of wrap-up.
fn queue() -> DirectoryFact {
    DirectoryFact::QueueDefined(Queue { wrap_up_ms: Millis(5_000), ..samples::queue("main") })
}

fn retired(kind: DefinitionKind, key: &str) -> DirectoryFact {
    DirectoryFact::DefinitionRetired { kind, key: key.to_owned() }
}

/// The agents on the board, each with what it does and the address of its phone.
async fn board(replica: &Replica) -> Vec<(String, AgentActivity, String)> {
    let listed = replica.client.list_agents(api::ListAgentsRequest::default()).await.unwrap().agents;
    listed.into_iter().map(|it| (it.agent_id.clone(), it.activity(), it.device_uri.clone())).collect()
}

/// Waits until the board shows this.
async fn shows(replica: &Replica, wanted: &[(&str, AgentActivity, &str)]) {
    let is = |shown: &[(String, AgentActivity, String)]| {
        let shown = shown.iter().map(|(agent, activity, phone)| (agent.as_str(), *activity, phone.as_str()));
        shown.eq(wanted.iter().copied())
    };
    until(&format!("board with {wanted:?}"), async || is(&board(replica).await).then_some(())).await;
}

async fn comes(replica: &Replica, agent: &str, uri: &str) {
    let client = &replica.client;
    until("the agent in the roster", async || client.sign_in(sign_in(agent)).await.ok()).await;
    let phone = api::RegisterDeviceRequest { contact_uri: uri.to_owned(), ..phone(agent) };
    client.register_device(phone).await.unwrap();
    client.go_ready(go_ready(agent)).await.unwrap();
}

/// Anna becomes Berta, and the queue of her caller is deleted. She talks to the end and does her wrap-up; then her session ends, and
/// the phone is Berta's. A contact of the deleted queue still gets an agent.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deleted_agent_finishes_its_call_and_its_phone_goes_to_the_agent_with_its_sip_user() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(&dir.path().join("log"));
    let replica = Replica::start(dir.path(), log.clone(), Config::default(), 1_000).ready().await;
    let replica = replica.newest_rules().await;
    apply(&log, 1, vec![queue(), agent("anna", "1001"), agent("carla", "1003")]).await;
    comes(&replica, "agt_anna", "sip:1001@127.0.0.1").await;
    comes(&replica, "agt_carla", "sip:1003@127.0.0.1").await;
    let client = &replica.client;
    let routing = client.acquire_lease(acquire("routing/1", "nod_r")).await.unwrap().epoch;
    let media = client.acquire_lease(acquire("media/nod_m", "nod_m")).await.unwrap().epoch;
    let expires_at = replica.hand.now().0 + 20_000;
    let token = client.reserve_agents(reserve("agt_anna", "one", routing, expires_at)).await.unwrap().answers
        [0]
    .token;
    client.accept_reservation(accept("agt_anna", "one", token, media)).await.unwrap();

    let changes = vec![
        retired(DefinitionKind::Agent, "agt_anna"),
        retired(DefinitionKind::Queue, "que_main"),
        agent("berta", "1001"),
    ];
    apply(&log, 2, changes).await;
    let (anna, carla) = ("sip:1001@127.0.0.1", "sip:1003@127.0.0.1");
    let carla = ("agt_carla", Ready, carla);
    shows(&replica, &[("agt_anna", Talking, anna), ("agt_berta", SignedOut, ""), carla]).await;
    let waits = client.reserve_agents(reserve("agt_carla", "two", routing, expires_at)).await.unwrap();
    assert_eq!(waits.answers[0].refusal, "", "a contact that waits in the deleted queue gets an agent");
    let given_back =
        release("agt_carla", "two", waits.answers[0].token, media, api::ReservationOutcome::CallerGone);
    client.release_reservation(given_back).await.unwrap();

    replica.hand.advance(Millis(8_000));
    let completed = release("agt_anna", "one", token, media, api::ReservationOutcome::Completed);
    assert!(client.release_reservation(completed).await.unwrap().released, "the call was not cut short");
    shows(&replica, &[("agt_anna", WrapUp, anna), ("agt_berta", SignedOut, ""), carla]).await;
    replica.hand.advance(Millis(5_000));
    shows(&replica, &[("agt_berta", SignedOut, anna), carla]).await;
    replica.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn phones_follow_their_sip_users_and_an_agent_with_a_new_one_can_still_be_called() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(&dir.path().join("log"));
    let replica = Replica::start(dir.path(), log.clone(), Config::default(), 1_000).ready().await;
    let replica = replica.newest_rules().await;
    apply(&log, 1, vec![queue(), agent("anna", "1001"), agent("ben", "1002")]).await;
    let (one, two) = ("sip:a@127.0.0.1", "sip:b@127.0.0.1");
    comes(&replica, "agt_anna", one).await;
    comes(&replica, "agt_ben", two).await;
    // The two agents swap SIP users.
    apply(&log, 2, vec![agent("anna", "1002"), agent("ben", "1001")]).await;
    shows(&replica, &[("agt_anna", Ready, two), ("agt_ben", Ready, one)]).await;
    // No phone has registered as 1009 yet, and Anna talks.
    let client = &replica.client;
    let routing = client.acquire_lease(acquire("routing/1", "nod_r")).await.unwrap().epoch;
    let media = client.acquire_lease(acquire("media/nod_m", "nod_m")).await.unwrap().epoch;
    let expires_at = replica.hand.now().0 + 20_000;
    let reserved = client.reserve_agents(reserve("agt_anna", "one", routing, expires_at)).await.unwrap();
    client.accept_reservation(accept("agt_anna", "one", reserved.answers[0].token, media)).await.unwrap();
    apply(&log, 3, vec![agent("anna", "1009"), agent("carla", "1004")]).await;
    shows(&replica, &[("agt_anna", Talking, two), ("agt_ben", Ready, one), ("agt_carla", SignedOut, "")])
        .await;
    // An agent that is deleted while it is idle leaves at once.
    apply(&log, 4, vec![retired(DefinitionKind::Agent, "agt_ben")]).await;
    shows(&replica, &[("agt_anna", Talking, two), ("agt_carla", SignedOut, "")]).await;
    replica.stop().await;
}

/// Level 15 replaces the roster, and level 16 needs three changes for it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn thousands_of_agents_come_and_go_with_one_revision() {
    for feature_level_max in [15, 16] {
        let dir = tempfile::tempdir().unwrap();
        let log = open_log(&dir.path().join("log"));
        let config = Config { feature_level_max, ..Config::default() };
        let replica = Replica::start(dir.path(), log.clone(), config, 1_000).ready().await;
        let level = async || {
            Some(replica.client.list_agents(api::ListAgentsRequest::default()).await.ok()?.feature_level)
        };
        until("the feature level", async || level().await.filter(|it| *it == feature_level_max)).await;
        let names = || (0..4_500).map(|it: u32| it.to_string());
        apply(&log, 1, names().map(|it| agent(&it, &it)).collect()).await;
        until("all agents", async || (board(&replica).await.len() == 4_500).then_some(())).await;
        comes(&replica, "agt_999", "sip:999@127.0.0.1").await;
        let gone = names().map(|it| retired(DefinitionKind::Agent, &format!("agt_{it}")));
        apply(&log, 2, gone.chain([agent("heir", "999")]).collect()).await;
        shows(&replica, &[("agt_heir", SignedOut, "sip:999@127.0.0.1")]).await;
        replica.stop().await;
    }
}
