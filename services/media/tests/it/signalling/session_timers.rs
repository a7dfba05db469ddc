//! Session timers, over real sockets. The shortest that the standard allows is refreshed after 45 s.

use std::time::Duration;

use crate::support;

use support::phone::{offer_until_it_rings, phone};
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_model::vocabulary::*;

const HALF: Duration = Duration::from_secs(40);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs --long: it takes 45 s"]
async fn a_session_is_refreshed_by_invite_with_a_carrier_that_has_no_update() {
    let (world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let invite = caller.invite("4930111111", SALES, "refreshed");
    let invite = invite.with("Supported", "timer").with("Session-Expires", "90;refresher=uas");
    let ok = caller.exchange(&invite).await;
    assert_eq!(ok.value("session-expires"), Some("90;refresher=uas"));
    caller.ack(&invite, &ok, 1).await;
    tokio::time::sleep(HALF).await;
    let again = caller.request(Method::Invite).await;
    assert!(String::from_utf8_lossy(&again.body).contains("m=audio "));
    caller.respond(&again, 200, true).await;
    assert_eq!(caller.request(Method::Ack).await.cseq().unwrap().number, again.cseq().unwrap().number);
    caller.bye(&invite, &ok).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Abandoned]);
    node.stop().await;
}

/// A caller, and Anna's phone, which says in its answer that Trunkline refreshes the session.
async fn timed_phone(world: &World, node: &mut Node) -> (Ua, Message) {
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "timed").await;
    let phone = phone(world, node).await;
    let contact_id = world.queued().await;
    let invite = offer_until_it_rings(world, node, &phone, &contact_id).await;
    let supported = invite.list("supported");
    assert!(
        supported.iter().any(|it| it == "timer"),
        "a phone that wants a timer refuses the call: {supported:?}"
    );
    let ok = Message::response(&invite, 200, "phone")
        .with("Contact", format!("<{}>", phone.uri("phone")))
        .with("Allow", "INVITE, ACK, BYE, UPDATE")
        .with("Require", "timer")
        .with("Session-Expires", "90;refresher=uac");
    phone.send(&ok.with_body("application/sdp", phone.sdp())).await;
    phone.request(Method::Ack).await;
    world.fact("ContactConnected").await;
    (phone, invite)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_may_want_a_session_timer_and_may_name_it_again() {
    let (world, mut node) = World::with_node().await;
    let (mut phone, invite) = timed_phone(&world, &mut node).await;
    let again = phone.inside_called(Method::Update, &invite, 5);
    let again = again.with("Supported", "timer").with("Session-Expires", "1800;refresher=uac");
    let ok = phone.exchange(&again).await;
    assert_eq!((ok.status(), ok.value("session-expires")), (Some(200), Some("1800;refresher=uac")));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs --long: it takes 45 s"]
async fn the_session_of_a_phone_is_refreshed_and_one_that_has_forgotten_the_call_is_called_anew() {
    let (world, mut node) = World::with_node().await;
    let (phone, _) = timed_phone(&world, &mut node).await;
    tokio::time::sleep(HALF).await;
    let update = phone.request(Method::Update).await;
    assert_eq!(update.value("session-expires"), Some("90;refresher=uac"));
    phone.respond(&update, 481, false).await;
    // The caller is held while the phone is called anew.
    world.fact("LegHeld").await;
    let anew = phone.request(Method::Invite).await;
    assert!(anew.call_id() != update.call_id() && anew.to_tag().is_none(), "{anew:?}");
    node.stop().await;
}
