//! Calls on a node that loses its lease and acquires a new one.

use crate::support;

use std::sync::atomic::Ordering;

use support::phone::{offer_until_it_rings, phone};
use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversation_outlives_a_lost_lease_and_keeps_its_agent() {
    let world = World::new().await;
    // The next renewal is refused within 5 s, and no pause makes the lease lapse before.
    let mut node = world.start(MediaConfig { lease_ttl_ms: 15_000, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "goes-on").await;
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    phone.respond(&ringing, 200, true).await;
    phone.request(Method::Ack).await;
    world.reserve_connected().await;

    let mut ready = node.health.watch();
    world.agent_state.renews.store(false, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| !*ready)).await.unwrap().unwrap();
    world.agent_state.renews.store(true, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| *ready)).await.unwrap().unwrap();
    // Before that, agents of failed offers may have been released.
    world.agent_state.heard_last("taken over").await;

    caller.bye(&invite, &ok).await;
    phone.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    check_numbers(&facts);
    world.agent_state.wait_for_completed().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_that_are_refused_without_a_lease_are_recorded_with_the_next_unless_another_node_took_them() {
    let world = World::new().await;
    let node = world.start(MediaConfig { lease_ttl_ms: 300, ..world.config() }).await;
    let other = world.start_as(&NodeId::from_name("other").unwrap(), world.config()).await;
    let mut ready = node.health.watch();
    world.agent_state.cut_off.lock().unwrap().replace(world.node_id.to_string());
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| !*ready)).await.unwrap().unwrap();
    for call_id in ["tried-again", "lost"] {
        let mut carrier = Ua::new(node.sip).await;
        let invite = carrier.invite("4930111111", SALES, call_id);
        assert_eq!(carrier.exchange(&invite).await.status(), Some(503));
    }
    Ua::new(other.sip).await.call("4930111111", SALES, "tried-again").await;

    world.agent_state.cut_off.lock().unwrap().take();
    let facts = world.ended(1).await;
    let arrivals = facts.iter().filter_map(|it| match &it.fact {
        ContactFact::ContactArrived { sip_call_id, .. } => Some(sip_call_id.as_str()),
        _ => None,
    });
    assert_eq!(arrivals.collect::<Vec<_>>(), ["tried-again", "lost"]);
    assert_eq!(causes(&facts), [ContactEndCause::Overloaded]);
}
