//! What the outbound policy keeps from a carrier: forbidden numbers, calls beyond its lines, and calls beyond a daily limit.

use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_runtime::grpc::reason_of;

use crate::callback::{asks_for_a_callback, define_callback, visit};
use crate::support::carrier::{OUTSIDE, operator_with, world_with_trunk};
use crate::support::centre::Centre;
use crate::support::phone::{offer, phone};
use crate::support::rtp::Rtp;
use crate::support::ua::Ua;
use crate::support::*;

async fn carrier() -> Ua {
    Ua::new("127.0.0.1:9".parse().unwrap()).await
}

async fn until_count(world: &World, name: &str, count: usize) {
    world.facts_until(name, |facts| names(facts).iter().filter(|it| **it == name).count() >= count).await;
}

/// The `nth` caller waits in the queue, and presses a key. Returns its phone, its INVITE and the 200.
async fn presses(world: &World, node: &Node, from: &str, nth: usize, key: &str) -> (Ua, Message, Message) {
    let (caller, mut sound, invite, ok) = node.caller(from, OUTSIDE, &format!("call-{nth}")).await;
    let first_visit =
        |it: &&Recorded<ContactFact>| matches!(it.fact, ContactFact::ContactQueueRequested { visit: 1, .. });
    world.facts_until("the caller's visit", |facts| facts.iter().filter(first_visit).count() == nth).await;
    sound.press(key.parse().unwrap());
    until_count(world, "KeyPressed", nth).await;
    (caller, invite, ok)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_callback_is_promised_to_a_premium_rate_satellite_or_foreign_number() {
    let (world, carrier) = (World::new().await, carrier().await);
    define_callback(&world, &carrier).await;
    let mut node = world.start(world.config()).await;
    let numbers = ["+499001234567", "+88216123456", "+252611234567", "09001234567"];
    for (nth, number) in (1..).zip(numbers) {
        let (mut caller, invite, ok) = presses(&world, &node, number, nth, "2").await;
        caller.bye(&invite, &ok).await;
    }
    assert_eq!(causes(&world.ended(4).await), [ContactEndCause::Abandoned; 4], "each caller kept waiting");
    for number in &numbers[..3] {
        let request = ScheduleCallbackRequest {
            company_id: "cmp_acme".to_owned(),
            queue_id: "que_sales".to_owned(),
            number: (*number).to_owned(),
            author: "crm".to_owned(),
            ..ScheduleCallbackRequest::default()
        };
        let refused = node.desk.schedule_callback(request).await.unwrap_err();
        assert_eq!(reason_of(&refused), Some("NUMBER_NOT_ALLOWED"), "{number}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_exit_that_was_stored_before_its_number_was_barred_is_not_dialled() {
    let carrier = carrier().await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let call_rules = vec![CallRule { prefix: "+4930777".to_owned(), allowed: false }];
    world
        .revise(3, vec![DirectoryFact::OperatorDefined(Operator { call_rules, ..operator_with(&carrier) })])
        .await;
    let node = world.start(world.config()).await;
    let _caller = presses(&world, &node, "4930111111", 1, "3").await;
    until_count(&world, "ContactQueueRequested", 2).await;
    assert_eq!(by_reason(&node, "trunkline_media_dials_refused_total"), ["NUMBER_NOT_ALLOWED 1"]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callback_is_called_off_when_its_number_was_barred_after_the_promise() {
    let (world, carrier) = (World::new().await, carrier().await);
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "barred-later").await;
    visit(&world, 2).await;
    node.stop().await;
    let call_rules = vec![CallRule { prefix: "+4930111".to_owned(), allowed: false }];
    world
        .revise(3, vec![DirectoryFact::OperatorDefined(Operator { call_rules, ..operator_with(&carrier) })])
        .await;
    let mut node = world.start(world.config()).await;
    visit(&world, 3).await;
    node.rpc.offer_contact(OfferContactRequest { visit: 3, ..offer(&contact_id, 1, 1) }).await.unwrap();
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::CalledOff]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callback_that_finds_no_line_rings_no_agent() {
    let (world, carrier) = (World::new().await, carrier().await);
    define_callback(&world, &carrier).await;
    let mut operator = operator_with(&carrier);
    operator.trunks[0].line_count = 1;
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
    let mut node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "no-line").await;
    visit(&world, 2).await;
    let _on_the_line = node.caller("4930111112", OUTSIDE, "has-the-line").await;
    let phone = phone(&world, &node).await;
    let device_uri = format!("sip:anna@{}", phone.address);
    let offered = OfferContactRequest { visit: 2, device_uri, ..offer(&contact_id, 1, 1) };
    node.rpc.offer_contact(offered).await.unwrap();
    let facts = world.facts_until("the offer's end", |it| names(it).contains(&"OfferFailed")).await;
    let own: Vec<_> = facts.into_iter().filter(|it| *it.fact.contact_id() == contact_id).collect();
    let left = |it: &Recorded<ContactFact>| {
        matches!(
            it.fact,
            ContactFact::ContactFlowedOut { visit: 2, reason: FlowOutReason::CallbackFailed, .. }
        )
    };
    assert!(own.iter().any(left) && !names(&own).contains(&"OfferAlerting"), "{:?}", names(&own));
    node.stop().await;
}

/// Each forwarded caller needs two of the trunk's three lines. The second caller arrives at another node, if one is named.
async fn forward_two_callers(other: Option<&str>) {
    let mut carrier = carrier().await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let mut operator = operator_with(&carrier);
    operator.trunks[0].line_count = 3;
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
    let node = world.start(world.config()).await;
    let other = match other {
        Some(name) => Some(world.start_as(&id(name), world.config()).await),
        None => None,
    };
    let second_node = other.as_ref().unwrap_or(&node);
    carrier.peer = node.sip;
    let (mut first, invite, ok) = presses(&world, &node, "4930111111", 1, "3").await;
    let called = carrier.request(Method::Invite).await;
    let _sound = carrier.pick_up(&called, Rtp::new()).await;
    world.fact("OutsideConnected").await;

    let _second = presses(&world, second_node, "4930222222", 2, "3").await;
    let failed = world.fact("OutsideFailed").await.fact;
    assert!(
        matches!(failed, ContactFact::OutsideFailed { reason: CallFailure::Unreachable, .. }),
        "{failed:?}"
    );

    first.bye(&invite, &ok).await;
    carrier.accept(Method::Bye).await;
    until("the first call's lines are free", || {
        let metrics = node.telemetry.metrics().render();
        metrics.contains(&format!("\ntrunkline_media_contacts_live {}\n", usize::from(other.is_none())))
    })
    .await;
    let _third = presses(&world, second_node, "4930333333", 3, "3").await;
    let called = carrier.request(Method::Invite).await;
    assert!(called.value("from").unwrap().contains("4930333333"), "{called:?}");
    node.stop().await;
    futures::future::OptionFuture::from(other.map(Node::stop)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_in_both_directions_share_the_lines_of_a_trunk() {
    forward_two_callers(None).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_share_the_lines_of_a_trunk() {
    forward_two_callers(Some("nod_other")).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_keeps_its_caller_when_no_line_is_free_for_a_transfer() {
    // The caller's call comes through this trunk.
    let trunk = Trunk { line_count: 1, ..Trunk::new(id("trk_carrier"), "127.0.0.2:9".to_owned()) };
    let call_rules = vec![CallRule { prefix: "+49".to_owned(), allowed: true }];
    let operator = Operator { trunks: vec![trunk], call_rules, ..trunkline_model::samples::operator() };
    let mut centre = Centre::of(World::new().await, vec![DirectoryFact::OperatorDefined(operator)]).await;
    let request = TransferCallRequest { to_number: "+4930777777".to_owned(), ..centre.transfer() };
    assert_eq!(reason_of(&centre.node.calls.transfer_call(request).await.unwrap_err()), Some("NO_LINE"));

    let anna = &mut centre.anna;
    let refer = anna
        .ua
        .inside_called(Method::Refer, &anna.ringing, 1)
        .with("Refer-To", "<sip:+4930777777@trunkline>");
    anna.ua.send(&refer).await;
    while !anna.ua.accept(Method::Notify).await.body.starts_with(b"SIP/2.0 503") {}
    centre.ends(&["ContactDisconnected", "ContactEnded"]).await;
}
