//! Calls on a node that loses its lease and acquires a new one.

use crate::support;

use std::sync::atomic::Ordering;

use support::phone::{offer_until_it_rings, phone};
use support::ua::Ua;
use support::*;
use trunkline_agent_state_api::v1::ReservationOutcome;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::samples::{Call, call};
use trunkline_model::vocabulary::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversation_outlives_a_lost_lease_and_keeps_its_agent() {
    let world = World::new().await;
    let mut node = world.start(MediaConfig { lease_ttl_ms: 300, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "goes-on").await;
    let contact_id = world.fact("ContactQueueRequested").await.fact.contact_id().clone();
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    phone.respond(&ringing, 200, true).await;
    phone.request(Method::Ack).await;
    let ContactFact::ContactConnected { offer_id, agent_id, .. } = world.fact("ContactConnected").await.fact
    else {
        unreachable!("it was asked for by name")
    };
    let (contact_id, node_id) = (contact_id.clone(), world.node_id.clone());
    let kept = Call { contact_id, offer_id, agent_id, node_id, ..call("kept") };
    world.agent_state.tell(kept.reserved()).await;

    let mut ready = node.health.watch();
    world.agent_state.renews.store(false, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| !*ready)).await.unwrap().unwrap();
    world.agent_state.renews.store(true, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| *ready)).await.unwrap().unwrap();
    // Before that, agents of failed offers may have been released.
    world.agent_state.heard_last("taken over").await;

    caller.bye(&invite, &ok).await;
    let bye = phone.request(Method::Bye).await;
    phone.respond(&bye, 200, false).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    let sequences: Vec<u64> = facts.iter().map(|it| it.meta.sequence).collect();
    assert_eq!(sequences, (1..=facts.len() as u64).collect::<Vec<_>>(), "{:?}", names(&facts));
    let mut released = world.agent_state.released.lock().await;
    let completed = async { while released.recv().await.unwrap().1 != ReservationOutcome::Completed {} };
    tokio::time::timeout(PATIENCE, completed).await.expect("the reservation was released");
}
