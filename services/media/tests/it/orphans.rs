//! Contacts whose media node holds no lease and does not return.

use crate::support;

use std::sync::atomic::Ordering;

use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media_api::v1::{DescribeNodeRequest, ScheduleCallbackRequest};
use trunkline_model::facts::*;
use trunkline_model::samples::{Call, FactRecorder, call, leased};
use trunkline_model::vocabulary::*;
use trunkline_runtime_log::facts::FactWriter;

use crate::callback::{asks_for_a_callback, define_callback, visit};

/// The time of the last facts of the lost node, long before the test.
const LAST_FACT_AT: i64 = 1_700_000_000_000;

fn call_at(node: &str, name: &str) -> Call {
    Call { node_id: id(node), company_id: id("cmp_acme"), queue_id: id("que_sales"), ..call(name) }
}

/// Writes facts into the lane of a node, as that node did.
async fn leave(world: &World, node: &str, facts: Vec<ContactFact>) {
    let lane = format!("media/{node}");
    let (mut writer, _) =
        FactWriter::<ContactFact>::open(&world.log, Cell(0), &lane, Epoch(1)).await.unwrap();
    writer.append(&FactRecorder::default().outcome(LAST_FACT_AT, facts)).unwrap().await.unwrap();
}

/// A node that finds a lapsed lease waits for ten periods.
fn impatient(world: &World) -> MediaConfig {
    MediaConfig { lease_ttl_ms: 300, ..world.config() }
}

fn facts_of(facts: &[Recorded<ContactFact>], call: &Call) -> Vec<Recorded<ContactFact>> {
    facts.iter().filter(|it| *it.fact.contact_id() == call.contact_id).cloned().collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_start_after_the_lapse_end_each_contact_once_at_the_last_renewal() {
    let world = World::new().await;
    let [ringing, waiting, talking] = ["ringing", "waiting", "talking"].map(|name| call_at("nod_lost", name));
    let mut facts = vec![ringing.arrived(), waiting.arrived(), waiting.requested()];
    facts.extend([talking.arrived(), talking.requested(), talking.connected()]);
    leave(&world, "nod_lost", facts).await;
    world.lapse(&id("nod_lost")).await;
    world.agent_state.renewed_at_ms.store(LAST_FACT_AT + 7_000, Ordering::Release);
    let first = world.start(impatient(&world)).await;
    let second = world.start_as(&id("nod_next"), impatient(&world)).await;
    world.ended(3).await;
    first.stop().await;
    second.stop().await;

    // This end follows everything that the two nodes wrote.
    let marker = call_at("nod_marker", "marker");
    leave(&world, "nod_marker", vec![marker.arrived(), marker.ended(ContactEndCause::Completed)]).await;
    let facts = world.facts_until("marker", |facts| !facts_of(facts, &marker).is_empty()).await;
    for (call, closing) in [
        (&ringing, &["ContactArrived", "ContactEnded"][..]),
        (&waiting, &["ContactQueueRequested", "ContactFlowedOut", "ContactEnded"]),
        (&talking, &["ContactConnected", "ContactDisconnected", "ContactEnded"]),
    ] {
        let facts = facts_of(&facts, call);
        assert!(names(&facts).ends_with(closing), "{:?}", names(&facts));
        assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
        assert_eq!(facts.last().unwrap().meta.occurred_at, Timestamp(LAST_FACT_AT + 7_000));
        check_numbers(&facts);
    }
    let talked = facts.iter().find_map(|it| match it.fact {
        ContactFact::ContactDisconnected { talked_ms, .. } => Some(talked_ms),
        _ => None,
    });
    assert_eq!(talked, Some(Millis(7_000)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_outage_is_no_talk_when_the_first_node_to_take_over_dies_too() {
    let world = World::new().await;
    let lost = call_at("nod_lost", "talking");
    leave(&world, "nod_lost", vec![lost.arrived(), lost.requested(), lost.connected()]).await;
    world.lapse(&lost.node_id).await;
    let (resource, epoch, taken_at) = ("media/nod_lost".to_owned(), Epoch(2), LAST_FACT_AT + 3_600_000);
    let granted = AgentFact::LeaseGranted {
        resource: resource.clone(),
        holder: id("nod_first"),
        epoch,
        expires_at: Timestamp(taken_at + 3_000),
        address: String::new(),
    };
    world.agent_state.tell_at(taken_at, granted).await;
    let lapsed = AgentFact::LeaseLapsed { resource, holder: id("nod_first"), epoch };
    world.agent_state.tell_at(taken_at + 4_000, lapsed).await;
    world.agent_state.renewed_at_ms.store(taken_at + 1_000, Ordering::Release);
    let _next = world.start(impatient(&world)).await;
    assert_eq!(world.ended(1).await.last().unwrap().meta.occurred_at, Timestamp(LAST_FACT_AT));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_node_at_the_address_of_a_lost_one_is_not_taken_for_it() {
    let world = World::new().await;
    let lost = call_at("nod_lost", "voicemail");
    let begun =
        ContactFact::VoicemailBegun { contact_id: lost.contact_id.clone(), company_id: id("cmp_acme") };
    leave(&world, "nod_lost", vec![lost.arrived(), begun]).await;
    let node = world.start(world.config()).await;
    world.agent_state.tell(leased(&lost.node_id, 1, &node.grpc)).await;
    world.lapse(&lost.node_id).await;
    let facts = world.ended(1).await;
    assert_eq!(names(&facts), ["ContactArrived", "VoicemailBegun", "ContactEnded"]);
    assert_eq!(facts[2].meta.occurred_at, Timestamp(LAST_FACT_AT));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_is_back_with_a_wrong_clock_loses_its_calls_although_it_answers() {
    let world = World::new().await;
    let lost = call_at("nod_lost", "talking");
    leave(&world, "nod_lost", vec![lost.arrived(), lost.requested(), lost.connected()]).await;
    *world.agent_state.clock_ahead.lock().unwrap() = Some(lost.node_id.to_string());
    let mut back = world.start_as(&lost.node_id, world.config()).await;
    while !back.rpc.describe_node(DescribeNodeRequest {}).await.unwrap().into_inner().clock_ahead {
        tokio::task::yield_now().await;
    }
    world.agent_state.tell(leased(&lost.node_id, 1, &back.grpc)).await;
    world.agent_state.renewed_at_ms.store(LAST_FACT_AT + 7_000, Ordering::Release);
    world.lapse(&lost.node_id).await;
    let _next = world.start(impatient(&world)).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
    assert_eq!(facts.last().unwrap().meta.occurred_at, Timestamp(LAST_FACT_AT + 7_000));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_keeps_its_contacts_while_it_holds_its_lease() {
    let world = World::new().await;
    let (live, lost) = (call_at("nod_live", "live"), call_at("nod_lost", "lost"));
    leave(&world, "nod_live", vec![live.arrived()]).await;
    leave(&world, "nod_lost", vec![lost.arrived()]).await;
    // The agents log does not show this lease: agent-state alone knows of it.
    world.agent_state.holders.lock().await.insert("media/nod_live".to_owned(), "nod_live".to_owned());
    let _node = world.start(impatient(&world)).await;
    let facts = world.ended(1).await;
    assert_eq!((facts_of(&facts, &live).len(), facts_of(&facts, &lost).len()), (1, 2));
    world.lapse(&live.node_id).await;
    assert_eq!(causes(&facts_of(&world.ended(2).await, &live)), [ContactEndCause::MediaLost]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callback_keeps_its_place_at_another_node() {
    let world = World::new().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "kept").await;
    let (_, enqueued_at) = visit(&world, 2).await;
    node.stop().await;

    let _next = world.start_as(&id("nod_next"), world.config()).await;
    world.lapse(&world.node_id).await;
    assert_eq!(visit(&world, 3).await, (contact_id, enqueued_at));
    let at_next = |it: &Recorded<ContactFact>| matches!(&it.fact, ContactFact::ContactQueueRequested { node_id, .. } if node_id.as_str() == "nod_next");
    let facts = world.facts_until("visit", |facts| facts.iter().any(at_next)).await;
    assert!(causes(&facts).is_empty());
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callback_that_is_not_due_moves_to_the_lane_of_another_node() {
    let world = World::new().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let mut node = world.start(world.config()).await;
    let now_ms = i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
    let request = ScheduleCallbackRequest {
        company_id: "cmp_acme".to_owned(),
        queue_id: "que_sales".to_owned(),
        number: "+4930111111".to_owned(),
        author: "crm".to_owned(),
        due_at_ms: now_ms + 3_600_000,
        ..ScheduleCallbackRequest::default()
    };
    node.desk.schedule_callback(request).await.unwrap();
    node.stop().await;

    let _next = world.start_as(&id("nod_next"), world.config()).await;
    world.lapse(&world.node_id).await;
    let facts = world.facts_until("move", |facts| facts.len() > 3).await;
    assert_eq!(names(&facts), ["ContactArrived", "ContactDescribed", "CallbackPromised", "ContactDescribed"]);
    assert_eq!(facts[3].fact, facts[1].fact);
    check_numbers(&facts);
}
