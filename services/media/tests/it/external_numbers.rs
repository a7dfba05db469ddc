//! Callers are sent to an external number, over real sockets.

use crate::support;

use support::carrier::{sent_outside, world_with_trunk};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

const CALLER: &str = "4930111111";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_talks_to_whoever_answers_outside() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let node = world.start(world.config()).await;
    let (caller, mut sound, _, _, called) = sent_outside(&world, &node, &mut carrier).await;
    assert_eq!(called.uri().unwrap(), format!("sip:+4930777777@{}", carrier.address));
    assert!(called.value("from").unwrap().starts_with(&format!("<sip:+{CALLER}@")), "who calls");
    let mut other = carrier.pick_up(&called, Rtp::new()).await;
    world.fact("OutsideConnected").await;
    assert!(sound.reaches(&other, 0x21) && other.reaches(&sound, 0x35));

    // The called person hangs up, so media hangs up on the caller.
    carrier.hang_up(&called, 1).await;
    caller.accept(Method::Bye).await;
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
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_whom_nobody_answers_outside_waits_where_the_plan_says() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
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
    node.stop().await;
}
