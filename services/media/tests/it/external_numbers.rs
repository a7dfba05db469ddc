//! Callers are sent to an external number, over real sockets.

use crate::support;

use support::carrier::{OUTSIDE, define_ways_out};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

const CALLER: &str = "4930111111";

/// A caller has pressed 3, and the carrier's phone rings.
async fn sent_outside(world: &World, node: &Node, carrier: &mut Ua) -> (Ua, Rtp, Message, Message, Message) {
    carrier.peer = node.sip;
    let (mut caller, mut sound) = (Ua::new(node.sip).await, Rtp::new());
    let (invite, ok) = caller.call_with(CALLER, OUTSIDE, "sent-outside", sound.sdp()).await;
    sound.to(&ok);
    world.fact("ContactQueueRequested").await;
    sound.press("3".parse().unwrap());
    let called = carrier.request(Method::Invite).await;
    (caller, sound, invite, ok, called)
}

async fn world(carrier: &Ua) -> World {
    let world = World::new().await;
    let number = OutsideNumber {
        number: PhoneNumber::parse("+4930777777").unwrap(),
        trunk_id: None,
        ring_ms: Millis(30_000),
        otherwise: Destination::Queue(id("que_sales")),
    };
    define_ways_out(&world, carrier, vec![("3", Destination::Number(Box::new(number)))]).await;
    world
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_talks_to_whoever_answers_outside() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world(&carrier).await;
    let node = world.start(world.config()).await;
    let (caller, mut sound, _, _, called) = sent_outside(&world, &node, &mut carrier).await;
    assert_eq!(called.uri().unwrap(), format!("sip:+4930777777@{}", carrier.address));
    assert!(called.value("from").unwrap().starts_with(&format!("<sip:+{CALLER}@")), "who calls");
    let mut other = Rtp::new();
    carrier.answer_with(&called, other.sdp()).await;
    carrier.request(Method::Ack).await;
    other.to(&called);
    world.fact("OutsideConnected").await;
    assert!(sound.reaches(&other, 0x21) && other.reaches(&sound, 0x35));

    // The called person hangs up, so media hangs up on the caller.
    let bye = carrier.inside_called(Method::Bye, &called, 1);
    carrier.send(&bye).await;
    assert_eq!(carrier.answer(Method::Bye).await.status(), Some(200));
    let bye = caller.request(Method::Bye).await;
    caller.respond(&bye, 200, false).await;
    let facts = world.ended(1).await;
    let told = [
        "KeyPressed",
        "ContactFlowedOut",
        "OutsideCalled",
        "OutsideConnected",
        "OutsideDisconnected",
        "ContactEnded",
    ];
    assert!(names(&facts).ends_with(&told), "{:?}", names(&facts));
    let ContactFact::ContactEnded { cause, by, .. } = facts.last().unwrap().fact else { panic!("an end") };
    assert_eq!((cause, by), (ContactEndCause::FlowedOut, Party::Outside));
    node.shutdown.begin();
    node.served.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_whom_nobody_answers_outside_waits_where_the_plan_says() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world(&carrier).await;
    let node = world.start(world.config()).await;
    let (mut caller, _sound, invite, ok, called) = sent_outside(&world, &node, &mut carrier).await;
    carrier.respond(&called, 486, false).await;
    let second = |it: &Recorded<ContactFact>| match &it.fact {
        ContactFact::ContactQueueRequested { visit: 2, queue_id, .. } => Some(queue_id.to_string()),
        _ => None,
    };
    let facts = world.facts_until("visit", |facts| facts.iter().any(|it| second(it).is_some())).await;
    assert_eq!(facts.iter().find_map(second), Some("que_sales".to_owned()));
    caller.bye(&invite, &ok).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Abandoned]);
    node.shutdown.begin();
    node.served.await.unwrap().unwrap();
}
