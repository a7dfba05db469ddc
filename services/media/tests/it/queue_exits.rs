//! Callers leave their queue without an agent, over real sockets.

use crate::support;

use support::*;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

fn key(text: &str) -> Key {
    text.parse().unwrap()
}

/// Every queue visit, with its number and queue, once there are `count`.
async fn visits(world: &World, count: usize) -> Vec<(u32, String)> {
    let visit = |it: &Recorded<ContactFact>| match &it.fact {
        ContactFact::ContactQueueRequested { visit, queue_id, .. } => Some((*visit, queue_id.to_string())),
        _ => None,
    };
    let facts = world.facts_until("visit", |facts| facts.iter().filter_map(visit).count() >= count).await;
    facts.iter().filter_map(visit).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_that_is_pressed_while_waiting_leads_where_the_queue_says() {
    let (world, node) = World::with_node().await;
    let (mut caller, mut rtp, invite, ok) = node.caller("4930111111", LEAVING, "exit-key").await;
    assert_eq!(visits(&world, 1).await, [(1, "que_leaving".to_owned())]);
    // The first key leads nowhere. The last is pressed where no key has a meaning.
    for pressed in ["5", "1", "1"] {
        rtp.press(key(pressed));
    }
    assert_eq!(visits(&world, 2).await[1], (2, "que_sales".to_owned()));
    rtp.press(key("1"));
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let pressed: Vec<&ContactFact> =
        facts.iter().map(|it| &it.fact).filter(|it| it.name() == "KeyPressed").collect();
    let [ContactFact::KeyPressed { queue_id, visit: 1, key: pressed, .. }] = pressed[..] else {
        panic!("{pressed:?}")
    };
    assert_eq!((queue_id.as_str(), pressed.as_str()), ("que_leaving", "1"));
    let by_key = |it: &Recorded<ContactFact>| {
        matches!(it.fact, ContactFact::ContactFlowedOut { visit: 1, reason: FlowOutReason::ExitKey, .. })
    };
    assert!(facts.iter().any(by_key), "{:?}", names(&facts));
    node.stop().await;
}

/// RestComm-Connect #170: the carrier sends keys as INFO.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_that_comes_as_info_has_its_effect_once() {
    let (world, node) = World::with_node().await;
    let (mut caller, _rtp, invite, ok) = node.caller("4930111111", LEAVING, "info-key").await;
    visits(&world, 1).await;
    let mut cseq = 2;
    for (content_type, body, status) in [
        ("application/media_control+xml", "<media_control/>", 415),
        ("application/dtmf-relay", "Duration=160", 415),
        ("application/dtmf-relay", "Signal=1\r\nDuration=160\r\n", 200),
    ] {
        let info = caller.inside(Method::Info, &invite, &ok, cseq).with_body(content_type, body);
        assert_eq!(caller.exchange(&info).await.status(), Some(status), "{content_type} {body}");
        cseq += 1;
    }
    assert_eq!(visits(&world, 2).await[1], (2, "que_sales".to_owned()));
    let bye = caller.inside(Method::Bye, &invite, &ok, cseq);
    assert_eq!(caller.exchange(&bye).await.status(), Some(200));
    let facts = world.ended(1).await;
    assert_eq!(names(&facts).iter().filter(|name| **name == "KeyPressed").count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_may_lead_to_a_last_word_and_the_end() {
    let (world, node) = World::with_node().await;
    let (caller, mut rtp, ..) = node.caller("4930111111", LEAVING, "exit-hash").await;
    visits(&world, 1).await;
    rtp.press(key("#"));
    caller.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    let told = ["KeyPressed", "ContactFlowedOut", "PromptStarted", "PromptFinished", "ContactEnded"];
    assert!(names(&facts).ends_with(&told), "{:?}", names(&facts));
    assert_eq!(causes(&facts), [ContactEndCause::FlowedOut]);
}
