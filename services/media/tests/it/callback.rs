//! Callers press a key, hang up, and are called back, over real sockets.

use crate::support;

use support::carrier::{OUTSIDE as BACK, define_ways_out};
use support::phone::{offer_in_visit, phone};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::ScheduleCallbackRequest;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;
use trunkline_runtime::grpc::reason_of;

const CALLER: &str = "4930111111";

/// Callers may press 2 to be called back.
pub async fn define_callback(world: &World, carrier: &Ua) {
    let terms = CallbackTerms {
        prompt: "closed".to_owned(),
        first: CalledFirst::Agent,
        attempts_max: 1,
        retry_ms: Millis(60_000),
        ring_ms: Millis(30_000),
        within_ms: Millis(3_600_000),
        hours: CallingHours::ALWAYS,
        trunk_id: Some(id("trk_carrier")),
    };
    define_ways_out(world, carrier, vec![("2", Destination::Callback(Box::new(terms)))]).await;
}

/// A caller asks to be called back, hears the promise, and is hung up on.
pub async fn asks_for_a_callback(world: &World, node: &Node, call_id: &str) -> ContactId {
    let (caller, mut rtp, ..) = node.caller(CALLER, BACK, call_id).await;
    let contact_id = visit(world, 1).await.0;
    rtp.press("2".parse().unwrap());
    caller.accept(Method::Bye).await;
    contact_id
}

/// The contact that waits in a visit, and the time that its wait counts from.
pub async fn visit(world: &World, wanted: u32) -> (ContactId, Timestamp) {
    let of = |it: &Recorded<ContactFact>| match &it.fact {
        ContactFact::ContactQueueRequested { contact_id, visit, enqueued_at, .. } if *visit == wanted => {
            Some((contact_id.clone(), *enqueued_at))
        }
        _ => None,
    };
    let facts = world.facts_until("visit", |facts| facts.iter().any(|it| of(it).is_some())).await;
    facts.iter().find_map(of).unwrap()
}

/// The agent takes the offer, and hears the caller's phone ring.
pub async fn agent_answers(phone: &Ua, ringing: &Message) -> Rtp {
    let heard = phone.pick_up(ringing, Rtp::new()).await;
    let loud = |payload: Vec<u8>| payload.iter().any(|code| !matches!(code, 0xff | 0x7f));
    assert!((0..50).any(|_| loud(heard.hear())), "the agent hears nothing");
    heard
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_asked_for_it_is_called_back_and_hears_the_agent_who_waited() {
    let world = World::new().await;
    // Such a callback does not wait for a dialler that is away.
    world.mark_dialler_run().await;
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let mut node = world.start(world.config()).await;
    carrier.peer = node.sip;
    let contact_id = asks_for_a_callback(&world, &node, "called-back").await;
    assert_eq!(visit(&world, 2).await, visit(&world, 1).await, "the place is the same");
    let phone = phone(&world, &node).await;
    let ringing = offer_in_visit(2, &world, &mut node, &phone, &contact_id).await;
    assert!(ringing.value("from").unwrap().contains(&format!("<sip:+{CALLER}@")));
    let mut agent = agent_answers(&phone, &ringing).await;

    let called = carrier.request(Method::Invite).await;
    assert_eq!(called.uri().unwrap(), format!("sip:+{CALLER}@{}", carrier.address));
    assert!(
        called.value("from").unwrap().starts_with(&format!("<sip:+{BACK}@")),
        "the number it had dialled"
    );
    carrier.respond(&called, 180, false).await;
    let mut caller = carrier.pick_up(&called, Rtp::new()).await;
    world.fact("ContactConnected").await;
    // Caller and agent hear each other.
    assert!(caller.reaches(&agent, 0x21) && agent.reaches(&caller, 0x35));

    carrier.hang_up(&called, 1).await;
    phone.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    let told: Vec<&str> = names(&facts).into_iter().filter(|name| *name != "OfferFailed").collect();
    assert_eq!(
        told,
        [
            "ContactArrived",
            "LegAnswered",
            "ContactQueueRequested",
            "KeyPressed",
            "ContactFlowedOut",
            "CallbackPromised",
            "PromptStarted",
            "PromptFinished",
            "ContactQueueRequested",
            "LegAnswered",
            "CallbackBegun",
            "LegAnswered",
            "ContactConnected",
            "ContactDisconnected",
            "ContactEnded",
        ]
    );
    check_numbers(&facts);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_scheduled_callback_shows_the_company_s_number_after_a_restart() {
    let world = World::new().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let mut node = world.start(world.config()).await;
    let request = ScheduleCallbackRequest {
        company_id: "cmp_acme".to_owned(),
        queue_id: "que_sales".to_owned(),
        number: format!("+{CALLER}"),
        author: "crm".to_owned(),
        ..ScheduleCallbackRequest::default()
    };
    node.desk.schedule_callback(request).await.unwrap();
    visit(&world, 1).await;
    node.stop().await;

    let mut node = world.start(world.config()).await;
    let (contact_id, phone) = (visit(&world, 2).await.0, phone(&world, &node).await);
    let ringing = offer_in_visit(2, &world, &mut node, &phone, &contact_id).await;
    let _agent = phone.pick_up(&ringing, Rtp::new()).await;
    let called = carrier.request(Method::Invite).await;
    assert!(called.value("from").unwrap().starts_with(&format!("<sip:+{SALES}@")), "{called:?}");
}

/// A promise to a caller is kept by the node that takes this node's place.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_promise_outlives_the_node_that_gave_it() {
    let world = World::new().await;
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "kept").await;
    let (_, enqueued_at) = visit(&world, 2).await;
    node.stop().await;

    let mut node = world.start(world.config()).await;
    carrier.peer = node.sip;
    assert_eq!(visit(&world, 3).await, (contact_id.clone(), enqueued_at));
    let phone = phone(&world, &node).await;
    let ringing = offer_in_visit(3, &world, &mut node, &phone, &contact_id).await;
    agent_answers(&phone, &ringing).await;
    // The line is busy. One attempt was promised, so the agent is free again.
    let called = carrier.request(Method::Invite).await;
    carrier.respond(&called, 486, false).await;
    phone.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::NotReached]);
    let failed = facts.iter().find_map(|it| match it.fact {
        ContactFact::CallbackFailed { reason, .. } => Some(reason),
        _ => None,
    });
    assert_eq!(failed, Some(CallFailure::Busy));
    check_numbers(&facts);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_starts_without_its_key_store_takes_calls_and_keeps_its_callbacks() {
    let world = World::with_key_store().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "kept").await;
    let (_, enqueued_at) = visit(&world, 2).await;
    node.stop().await;

    world.key_store_away(true);
    let mut node = world.start(world.config()).await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930555555", SALES, "outage").await;
    caller.bye(&invite, &ok).await;
    for recorded in world.ended(1).await {
        match recorded.fact {
            ContactFact::ContactArrived { caller, .. } => assert!(caller.unwrap().is_sealed()),
            ContactFact::ContactEnded { contact_id: ended, .. } => assert_ne!(ended, contact_id),
            _ => {}
        }
    }
    world.key_store_away(false);
    assert_eq!(visit(&world, 3).await, (contact_id.clone(), enqueued_at));
    let phone = phone(&world, &node).await;
    let ringing = offer_in_visit(3, &world, &mut node, &phone, &contact_id).await;
    assert!(ringing.value("from").unwrap().contains(&format!("<sip:+{CALLER}@")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_without_a_number_hears_that_it_cannot_be_called_back() {
    let world = World::new().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let (mut caller, mut rtp) = (Ua::new(node.sip).await, Rtp::new());
    // The carrier knows the number, and the caller withholds it.
    let mut invite = caller.invite("anonymous", BACK, "withheld").with("Privacy", "id");
    invite.push("P-Asserted-Identity", format!("<sip:+{CALLER}@carrier.test>"));
    invite.body = rtp.sdp();
    let ok = caller.establish(&invite).await;
    rtp.to(&ok);
    visit(&world, 1).await;
    rtp.press("2".parse().unwrap());
    let finished = |it: &Recorded<ContactFact>| match &it.fact {
        ContactFact::PromptFinished { prompt, played_ms, .. } => prompt == "refused" && played_ms.0 > 0,
        _ => false,
    };
    world.facts_until("tone", |facts| facts.iter().any(finished)).await;
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Abandoned]);
    assert!(!names(&facts).contains(&"CallbackPromised"));
    assert!(!format!("{facts:?}").contains(CALLER));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_callback_is_not_arranged_without_a_trunk_to_call_through() {
    let world = World::new().await;
    world.revise(3, vec![DirectoryFact::OperatorDefined(samples::operator())]).await;
    let mut node = world.start(world.config()).await;
    let arranged = ScheduleCallbackRequest {
        company_id: "cmp_acme".to_owned(),
        queue_id: "que_sales".to_owned(),
        number: format!("+{CALLER}"),
        author: "crm".to_owned(),
        ..ScheduleCallbackRequest::default()
    };
    let refused = node.desk.schedule_callback(arranged).await.unwrap_err();
    assert_eq!(reason_of(&refused), Some("NO_TRUNK"), "{refused}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn while_the_dialler_is_away_a_scheduled_callback_waits_unless_the_operator_allows_it() {
    for (has_run, calls_without_dialler, next) in
        [(false, false, "CallbackBegun"), (true, false, "ContactFlowedOut"), (true, true, "CallbackBegun")]
    {
        let world = World::new().await;
        let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
        define_callback(&world, &carrier).await;
        if has_run {
            world.mark_dialler_run().await;
        }
        let mut node =
            world.start(trunkline_media::MediaConfig { calls_without_dialler, ..world.config() }).await;
        let [company_id, queue_id, number, author] =
            ["cmp_acme", "que_sales", "+4930111111", "crm"].map(String::from);
        let request = ScheduleCallbackRequest { company_id, queue_id, number, author, ..Default::default() };
        node.desk.schedule_callback(request.clone()).await.unwrap();
        let (contact_id, phone) = (visit(&world, 1).await.0, phone(&world, &node).await);
        let ringing = offer_in_visit(1, &world, &mut node, &phone, &contact_id).await;
        phone.pick_up(&ringing, Rtp::new()).await;
        let facts = world.facts_until(next, |facts| names(facts).contains(&next)).await;
        let requested = node
            .desk
            .schedule_callback(ScheduleCallbackRequest { customer_requested: true, ..request })
            .await;
        if next == "CallbackBegun" {
            carrier.request(Method::Invite).await;
            requested.unwrap();
        } else {
            assert!(
                !names(&facts).iter().any(|it| ["CallbackBegun", "ContactEnded"].contains(it)),
                "{facts:?}"
            );
            assert_eq!(trunkline_runtime::grpc::reason_of(&requested.unwrap_err()), Some("GATE_UNAVAILABLE"));
        }
    }
}
