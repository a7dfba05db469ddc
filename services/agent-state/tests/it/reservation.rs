//! An accepted reservation, over gRPC, in the agents log and after a restart.
use crate::common;

use common::*;
use trunkline_agent_state::Config;
use trunkline_agent_state_api::v1 as api;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime_log::SharedLog;

/// Anna talks to contact `one`: the replica, the token and the epoch of its media node.
async fn talking(dir: &std::path::Path, log: &SharedLog) -> (Replica, u64, u64) {
    let replica = Replica::start(dir, log.clone(), Config::default(), 1_000).newest_rules().await;
    let client = &replica.client;
    client.define_roster(roster(1)).await.unwrap();
    let routing = client.acquire_lease(acquire("routing/1", "nod_r")).await.unwrap().epoch;
    let media = client.acquire_lease(acquire("media/nod_m", "nod_m")).await.unwrap().epoch;
    make_ready(client, "agt_anna").await;
    let answers = client.reserve_agents(reserve("agt_anna", "one", routing, 20_000)).await.unwrap().answers;
    let token = answers[0].token;
    client.accept_reservation(accept("agt_anna", "one", token, media)).await.unwrap();
    (replica, token, media)
}

async fn anna(replica: &Replica) -> api::AgentView {
    replica.client.list_agents(api::ListAgentsRequest::default()).await.unwrap().agents.remove(0)
}

fn hold(token: u64, media_epoch: u64, on_hold: bool) -> api::HoldReservationRequest {
    api::HoldReservationRequest {
        command_id: String::new(),
        agent_id: "agt_anna".to_owned(),
        offer_id: "ofr_one".to_owned(),
        token,
        on_hold,
        consulting: false,
        node_id: "nod_m".to_owned(),
        media_epoch,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_contact_on_hold_is_shown_so_also_after_a_restart_until_it_is_retrieved() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(&dir.path().join("log"));
    let (replica, token, media) = talking(dir.path(), &log).await;
    replica.hand.advance(trunkline_model::vocabulary::Millis(500));
    replica.client.hold_reservation(hold(token, media, true)).await.unwrap();
    let stale = replica.client.hold_reservation(hold(token, media - 1, false)).await.unwrap_err();
    assert_eq!(reason_of(&stale), Some("STALE_EPOCH"));
    replica.stop().await;

    let replica = Replica::start(dir.path(), log.clone(), Config::default(), 2_000).ready().await;
    let held = anna(&replica).await;
    assert_eq!((held.activity(), held.since_ms), (api::AgentActivity::OnHold, 1_500));
    assert_eq!(held.slots[0].activity(), api::AgentActivity::OnHold);
    replica.client.hold_reservation(hold(token, media, false)).await.unwrap();
    assert_eq!(anna(&replica).await.activity(), api::AgentActivity::Talking);
    let told = facts_when(&log, 1, 8).await;
    assert_eq!(told[6..], ["ReservationHeld agt_anna #6", "ReservationRetrieved agt_anna #7"]);
    replica.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_contact_whose_node_is_lost_goes_on_at_the_first_that_takes_it_over() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(&dir.path().join("log"));
    let (replica, token, media) = talking(dir.path(), &log).await;
    let client = &replica.client;
    let other = client.acquire_lease(acquire("media/nod_k", "nod_k")).await.unwrap().epoch;
    let take_over = api::TakeOverReservationRequest {
        command_id: String::new(),
        agent_id: "agt_anna".to_owned(),
        offer_id: "ofr_one".to_owned(),
        token,
        from_node_id: "nod_m".to_owned(),
        node_id: "nod_k".to_owned(),
        media_epoch: other,
    };
    let early = client.take_over_reservation(take_over.clone()).await.unwrap_err();
    assert_eq!(reason_of(&early), Some("CONFIRMED"));
    let gone = api::ReleaseLeaseRequest {
        command_id: String::new(),
        resource: "media/nod_m".to_owned(),
        holder: "nod_m".to_owned(),
        epoch: media,
    };
    client.release_lease(gone).await.unwrap();
    assert!(anna(&replica).await.slots[0].unconfirmed);
    client.take_over_reservation(take_over).await.unwrap();
    replica.stop().await;

    // The grace of the lost node has long passed.
    let replica = Replica::start(dir.path(), log.clone(), Config::default(), 60_000).ready().await;
    let slot = anna(&replica).await.slots.remove(0);
    assert_eq!((slot.activity(), slot.unconfirmed), (api::AgentActivity::Talking, false));
    let over = release("agt_anna", "one", token, other, api::ReservationOutcome::Completed);
    let over = api::ReleaseReservationRequest { node_id: "nod_k".to_owned(), ..over };
    assert!(replica.client.release_reservation(over).await.unwrap().released);
    let told = facts_when(&log, 1, 13).await;
    let names: Vec<&str> = told[6..12].iter().map(|fact| fact.split(' ').next().unwrap()).collect();
    assert_eq!(
        names,
        [
            "ReservationInterrupted",
            "ReservationUnconfirmed",
            "ReservationTakenOver",
            "OutageBegan",
            "OutageEnded",
            "ReservationReleased"
        ]
    );
    replica.stop().await;
}
