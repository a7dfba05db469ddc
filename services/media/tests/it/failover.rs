//! A media node dies, and another one continues its calls.

use crate::support;

use std::time::Duration;

use support::phone::{offer_until_it_rings, phone};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_runtime::telemetry::names as metrics;

/// What each side says, in µ-law.
const CALLER: u8 = 0x21;
const ANNA: u8 = 0x42;

/// A caller and Anna talk on the first node.
struct Talk {
    world: World,
    node: Node,
    caller: (Ua, Rtp),
    phone: (Ua, Rtp),
    invite: Message,
    ok: Message,
}

impl Talk {
    async fn new() -> Self {
        Self::in_world(World::new().await).await
    }

    async fn in_world(world: World) -> Self {
        let mut node = world.start(world.config()).await;
        let (caller, mut mouth, invite, ok) = node.caller("4930111111", SALES, "goes-on").await;
        let contact_id = world.queued().await;
        let phone = phone(&world, &node).await;
        let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
        let mut ear = phone.pick_up(&ringing, Rtp::new()).await;
        world.reserve_connected().await;
        assert!(mouth.reaches(&ear, CALLER) && ear.reaches(&mouth, ANNA));
        Self { world, node, caller: (caller, mouth), phone: (phone, ear), invite, ok }
    }
}

/// A second node, which learns that the lease of the first one has run out.
pub async fn next_node(world: &World) -> Node {
    let next = world.start_as(&id("nod_next"), world.config()).await;
    world.lapse(&world.node_id).await;
    next
}

/// Answers the re-INVITE of the next node, and speaks to that node from then on.
pub async fn go_along((ua, sound): &mut (Ua, Rtp), next: &Node) -> Message {
    let again = ua.request(Method::Invite).await;
    ua.peer = next.sip;
    sound.to(&again);
    ua.answer_with(&again, sound.sdp()).await;
    ua.request(Method::Ack).await;
    again
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversation_outlives_its_node_and_is_counted_once() {
    let Talk { world, node, mut caller, mut phone, invite, ok } = Talk::new().await;
    node.served.abort();
    let next = next_node(&world).await;
    let again = go_along(&mut caller, &next).await;
    go_along(&mut phone, &next).await;
    // In the old dialog, with a higher number and the new node's address.
    assert_eq!(
        (again.call_id(), again.from_tag(), again.to_tag()),
        (ok.call_id(), ok.to_tag(), ok.from_tag())
    );
    assert!(again.cseq().unwrap().number > 1_000);
    assert!(again.value("contact").unwrap().contains(&next.sip.to_string()), "{again:?}");
    assert!(caller.1.reaches(&phone.1, CALLER) && phone.1.reaches(&caller.1, ANNA));
    // The lost node may have left the agent on hold, so the next node reports the state anew.
    let heard = world.agent_state.heard_last("retrieved").await;
    assert!(heard.contains(&"taken over"), "{heard:?}");

    // A hold, as on any call.
    let sdp = [caller.1.sdp(), b"a=sendonly\r\n".to_vec()].concat();
    let hold = caller.0.inside(Method::Invite, &invite, &ok, 2).with_body("application/sdp", sdp);
    assert_eq!(caller.0.exchange(&hold).await.status(), Some(200));
    caller.0.ack(&invite, &ok, 2).await;
    world.fact("LegHeld").await;

    let bye = caller.0.inside(Method::Bye, &invite, &ok, 3);
    assert_eq!(caller.0.exchange(&bye).await.status(), Some(200));
    phone.0.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    let count = |name| names(&facts).iter().filter(|it| **it == name).count();
    assert_eq!((count("ContactConnected"), count("ContactDisconnected")), (1, 1), "{:?}", names(&facts));
    check_numbers(&facts);
    world.agent_state.wait_for_completed().await;
    assert!(caller.0.silent_for(Duration::from_millis(300)).await, "the lost node says nothing more");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_that_waits_keeps_its_place_at_another_node() {
    let (world, node) = World::with_node().await;
    let mut caller = (Ua::new(node.sip).await, Rtp::new());
    let sdp = caller.1.sdp();
    let (invite, ok) = caller.0.call_with("4930111111", SALES, "waits-on", sdp).await;
    world.fact("ContactQueueRequested").await;
    node.served.abort();
    let next = next_node(&world).await;
    go_along(&mut caller, &next).await;
    caller.1.hear();
    caller.0.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let requested = facts.iter().filter_map(|it| match &it.fact {
        ContactFact::ContactQueueRequested { visit, enqueued_at, node_id, keeps_place, .. } => {
            Some((*visit, *enqueued_at, node_id.as_str(), *keeps_place))
        }
        _ => None,
    });
    let requested: Vec<_> = requested.collect();
    let [(1, first, "nod_media", false), (2, second, "nod_next", true)] = requested[..] else {
        panic!("{requested:?}")
    };
    assert_eq!(first, second, "its wait counts from when it first waited");
    assert_eq!(causes(&facts), [ContactEndCause::Abandoned]);
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_refuses_the_reinvite_is_called_anew_under_the_same_reservation() {
    let Talk { world, node, mut caller, mut phone, invite, ok } = Talk::new().await;
    node.served.abort();
    let next = next_node(&world).await;
    go_along(&mut caller, &next).await;
    // The phone has a request of its own under way, and then cannot agree.
    for status in [491, 488] {
        let again = phone.0.request(Method::Invite).await;
        phone.0.peer = next.sip;
        phone.0.respond(&again, status, false).await;
        phone.0.request(Method::Ack).await;
    }
    let bye = phone.0.accept(Method::Bye).await;
    let anew = go_along(&mut phone, &next).await;
    assert_ne!(anew.call_id(), bye.call_id());
    assert_eq!(anew.value("answer-mode"), Some("Auto"));
    assert!(caller.1.reaches(&phone.1, CALLER) && phone.1.reaches(&caller.1, ANNA));
    caller.0.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    assert_eq!(names(&facts).iter().filter(|it| **it == "ContactConnected").count(), 1);
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_that_refuses_the_reinvite_ends_the_call_for_both() {
    let Talk { world, node, mut caller, mut phone, .. } = Talk::new().await;
    node.served.abort();
    let next = next_node(&world).await;
    go_along(&mut phone, &next).await;
    let again = caller.0.request(Method::Invite).await;
    caller.0.peer = next.sip;
    caller.0.respond(&again, 488, false).await;
    for (ua, _) in [&caller, &phone] {
        ua.accept(Method::Bye).await;
    }
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
    assert!(names(&facts).ends_with(&["ContactDisconnected", "ContactEnded"]), "{:?}", names(&facts));
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_lives_after_all_says_and_writes_nothing_more_about_a_call_that_was_taken_over() {
    let Talk { world, node, mut caller, mut phone, invite, ok } = Talk::new().await;
    let live = || node.telemetry.gauge(metrics::CONTACTS_LIVE, &[]).value();
    assert_eq!(live(), 1);
    let next = next_node(&world).await;
    go_along(&mut caller, &next).await;
    go_along(&mut phone, &next).await;
    until("the first node lets go of the call", || live() <= 0).await;
    assert!(caller.1.reaches(&phone.1, CALLER) && phone.1.reaches(&caller.1, ANNA));
    assert!(caller.0.silent_for(Duration::from_millis(300)).await);
    caller.0.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_node_goes_on_with_its_own_calls() {
    let Talk { world, node, mut caller, mut phone, invite, ok } = Talk::new().await;
    node.served.abort();
    let _ = node.served.await;
    let again = world.start(world.config()).await;
    go_along(&mut caller, &again).await;
    go_along(&mut phone, &again).await;
    assert!(caller.1.reaches(&phone.1, CALLER) && phone.1.reaches(&caller.1, ANNA));
    caller.0.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    check_numbers(&facts);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_is_back_too_late_to_keep_the_reservation_ends_the_call() {
    let Talk { world, node, caller, phone, .. } = Talk::new().await;
    node.served.abort();
    let _ = node.served.await;
    // Agent-state releases the agent after the lease of 3 s and a grace period of 10 s.
    tokio::time::sleep(Duration::from_millis(10_200)).await;
    let _again = world.start(world.config()).await;
    caller.0.request(Method::Bye).await;
    phone.0.request(Method::Bye).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::MediaLost]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_that_withholds_its_number_outlives_its_node_anonymously() {
    let (world, node) = World::with_node().await;
    let mut caller = (Ua::new(node.sip).await, Rtp::new());
    let invite = caller.0.invite("4930777888", SALES, "withheld").with("Privacy", "id");
    let ok = caller.0.establish(&invite).await;
    world.fact("ContactQueueRequested").await;
    node.served.abort();
    let next = next_node(&world).await;
    let again = go_along(&mut caller, &next).await;
    assert_eq!((again.call_id(), again.to_tag()), (ok.call_id(), ok.from_tag()));
    assert!(!String::from_utf8_lossy(&again.to_bytes()).contains("777888"));
    caller.1.hear();
    caller.0.bye(&invite, &ok).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Abandoned]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sealed_conversation_is_taken_over_while_the_key_store_is_away() {
    let Talk { world, node, mut caller, mut phone, ok, .. } =
        Talk::in_world(World::with_key_store().await).await;
    let ContactFact::LegAnswered { dialog, .. } = world.fact("LegAnswered").await.fact else {
        unreachable!("it was asked for by name")
    };
    assert!(dialog.unwrap().is_sealed());
    let next = world.start_as(&id("nod_next"), world.config()).await;
    world.key_store_away(true);
    node.served.abort();
    world.lapse(&world.node_id).await;
    assert_eq!(go_along(&mut caller, &next).await.call_id(), ok.call_id());
    go_along(&mut phone, &next).await;
    assert!(caller.1.reaches(&phone.1, CALLER) && phone.1.reaches(&caller.1, ANNA));
}
