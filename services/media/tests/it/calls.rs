//! Whole calls over real sockets, and the facts they leave.

use crate::support;

use std::sync::atomic::Ordering;
use std::time::Duration;

use support::phone::{offer, offer_until_it_rings, phone};
use support::ua::Ua;
use support::*;
use trunkline_agent_state_api::v1::ReservationOutcome;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_proto::contacts::v1::FlowOutReason as WireReason;
use trunkline_runtime::telemetry::names as metrics;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_is_greeted_queued_bridged_and_hung_up() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "whole-call").await;
    assert!(String::from_utf8_lossy(&ok.body).contains("m=audio "));
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    assert!(ringing.value("from").unwrap().starts_with("\"acme: sales\" <sip:+4930111111@"));
    phone.respond(&ringing, 180, false).await;
    world.fact("OfferAlerting").await;
    phone.respond(&ringing, 200, true).await;
    let ack = phone.request(Method::Ack).await;
    assert_eq!(ack.call_id(), ringing.call_id());
    world.fact("ContactConnected").await;
    caller.bye(&invite, &ok).await;
    phone.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    let told: Vec<&str> = names(&facts).into_iter().filter(|name| *name != "OfferFailed").collect();
    assert_eq!(
        told,
        [
            "ContactArrived",
            "LegAnswered",
            "PromptStarted",
            "PromptFinished",
            "ContactQueueRequested",
            "OfferAlerting",
            "LegAnswered",
            "ContactConnected",
            "ContactDisconnected",
            "ContactEnded",
        ]
    );
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    check_numbers(&facts);
    world.agent_state.wait_for_completed().await;
    node.shutdown.begin();
    node.served.await.unwrap().unwrap();
    let counted = |name| node.telemetry.counter(name, &[]).value();
    assert!(counted(metrics::RTP_PACKETS_SENT) > 0, "the greeting was audio");
    assert_eq!(counted(metrics::RTP_PACKETS_RECEIVED), 0, "neither caller nor agent sent any");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refused_accept_gives_no_audio_and_the_caller_waits_on() {
    let (world, mut node) = World::with_node().await;
    world.agent_state.grants.store(false, Ordering::Release);
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "refused-accept").await;
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    phone.respond(&ringing, 200, true).await;
    phone.request(Method::Ack).await;
    phone.accept(Method::Bye).await;
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    assert!(!names(&facts).contains(&"ContactConnected"));
    assert_eq!(causes(&facts), [ContactEndCause::Abandoned]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_release_is_repeated_while_agent_state_has_no_room_for_it() {
    let (world, mut node) = World::with_node().await;
    world.agent_state.busy.store(2, Ordering::Release);
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "busy-release").await;
    let contact_id = world.queued().await;
    // No phone is registered: the offer fails at once, and its reservation must be released.
    node.rpc.offer_contact(offer(&contact_id, 1, 1)).await.unwrap();
    let mut released = world.agent_state.released.lock().await;
    let released = tokio::time::timeout(PATIENCE, released.recv()).await.expect("it was released").unwrap();
    assert_eq!(released, ("ofr_1".to_owned(), ReservationOutcome::Failed));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_declines_is_a_fact_and_one_that_rings_is_cancelled_when_the_caller_leaves() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "declined").await;
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    phone.respond(&ringing, 603, false).await;
    phone.request(Method::Ack).await;
    world.fact("OfferDeclined").await;

    node.rpc.offer_contact(offer(&contact_id, 1_000, 1)).await.unwrap();
    let ringing = phone.request(Method::Invite).await;
    phone.respond(&ringing, 180, false).await;
    world.facts_until("alerting", |facts| names(facts).contains(&"OfferAlerting")).await;
    caller.bye(&invite, &ok).await;
    let cancel = phone.request(Method::Cancel).await;
    assert_eq!(cancel.value("via"), ringing.value("via"));
    phone.respond(&cancel, 200, false).await;
    // The messages cross: the phone still answers.
    phone.respond(&ringing, 200, true).await;
    phone.request(Method::Ack).await;
    phone.request(Method::Bye).await;
    let facts = world.ended(1).await;
    assert!(names(&facts).ends_with(&["OfferWithdrawn", "ContactAbandoned", "ContactEnded"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_calls_say_why_and_leave_their_two_facts() {
    let (world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    for (from, to, status) in [(BLOCKED_CALLER, SALES, 486), ("4930111111", "4930000001", 404)] {
        let invite = caller.invite(from, to, &format!("refused-{status}"));
        let refusal = caller.exchange(&invite).await;
        assert_eq!(refusal.status(), Some(status));
        caller.send(&caller_ack(&invite, &refusal)).await;
    }
    let mut unheard = caller.invite("4930111111", SALES, "refused-488");
    unheard.body =
        b"v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 4 RTP/AVP 18\r\n"
            .to_vec();
    assert_eq!(caller.exchange(&unheard).await.status(), Some(488));
    let facts = world.ended(3).await;
    assert_eq!(
        causes(&facts),
        [ContactEndCause::Blocked, ContactEndCause::UnknownNumber, ContactEndCause::SignallingFailed]
    );
    assert_eq!(facts.len(), 6);
}

/// The ACK of a refusal belongs to the transaction of the INVITE.
fn caller_ack(invite: &Message, refusal: &Message) -> Message {
    Message::request(Method::Ack, invite.uri().unwrap())
        .with("Via", invite.value("via").unwrap())
        .with("From", invite.value("from").unwrap())
        .with("To", refusal.value("to").unwrap())
        .with("Call-ID", invite.call_id())
        .with("CSeq", "1 ACK")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_outside_the_hours_hears_so_and_is_hung_up_on() {
    let (world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", CLOSED, "closed").await;
    let bye = caller.request(Method::Bye).await;
    assert!(bye.value("reason").unwrap().contains("cause=16"));
    caller.respond(&bye, 200, false).await;
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Closed]);
    assert!(names(&facts).contains(&"BusinessHoursChecked"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_cancelled_while_it_rings_ends_487() {
    let world = World::new().await;
    let node = world.start(trunkline_media::MediaConfig { ring_ms: 60_000, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let invite = caller.invite("4930111111", SALES, "cancelled");
    caller.send(&invite).await;
    caller.until(|m| m.status() == Some(180)).await;
    let mut cancel = Message::request(Method::Cancel, invite.uri().unwrap()).with("CSeq", "1 CANCEL");
    for name in ["Via", "From", "To", "Call-ID"] {
        cancel.push(name, invite.value(name).unwrap());
    }
    caller.send(&cancel).await;
    let mut statuses = Vec::new();
    while statuses.len() < 2 {
        let answer = caller.until(|m| m.status().is_some_and(|status| status >= 200)).await;
        let entry = (answer.cseq().unwrap().method, answer.status().unwrap());
        if !statuses.contains(&entry) {
            statuses.push(entry);
        }
    }
    assert!(statuses.contains(&(Method::Cancel, 200)) && statuses.contains(&(Method::Invite, 487)));
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::LeftInFlow]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stranger_is_refused_and_a_superseded_routing_owner_too() {
    let world = World::new().await;
    let trunks = vec!["10.0.0.0/8".to_owned()];
    let mut node = world.start(trunkline_media::MediaConfig { trunks, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let invite = caller.invite("4930111111", SALES, "stranger");
    assert_eq!(caller.exchange(&invite).await.status(), Some(403));

    let nobody: ContactId = id("ctc_nobody");
    let status = node.rpc.offer_contact(offer(&nobody, 1, 5)).await.unwrap_err();
    assert_eq!(status.code(), tonic::Code::NotFound);
    let status = node.rpc.offer_contact(offer(&nobody, 1, 4)).await.unwrap_err();
    assert_eq!(status.code(), tonic::Code::FailedPrecondition);
    let status = node.rpc.offer_contact(OfferContactRequest::default()).await.unwrap_err();
    assert_eq!(status.code(), tonic::Code::InvalidArgument);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_whose_queue_is_full_is_hung_up_on_once() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "queue-full").await;
    let contact_id = world.queued().await;
    let full = |visit, routing_epoch| TurnAwayContactRequest {
        contact_id: contact_id.to_string(),
        visit,
        cell: 0,
        routing_epoch,
        reason: WireReason::QueueFull.into(),
        queue_id: String::new(),
        to: None,
    };
    // Another visit, or a reason that routing may not use: nothing happens.
    node.rpc.turn_away_contact(full(2, 5)).await.unwrap();
    for reason in [WireReason::Unspecified, WireReason::Drained] {
        let request = TurnAwayContactRequest { reason: reason.into(), ..full(1, 5) };
        let status = node.rpc.turn_away_contact(request).await.unwrap_err();
        assert_eq!(status.code(), tonic::Code::InvalidArgument);
    }
    let status = node.rpc.turn_away_contact(full(1, 4)).await.unwrap_err();
    assert_eq!(status.code(), tonic::Code::FailedPrecondition);
    // An overflow needs another queue, and only an overflow may name one.
    for (reason, queue_id, code) in [
        (WireReason::QueueFull, "que_sales", tonic::Code::InvalidArgument),
        (WireReason::Overflowed, "", tonic::Code::InvalidArgument),
        (WireReason::Overflowed, "que", tonic::Code::InvalidArgument),
        (WireReason::Overflowed, "que_nowhere", tonic::Code::Unavailable),
    ] {
        let queue_id = queue_id.to_owned();
        let request = TurnAwayContactRequest { reason: reason.into(), queue_id, ..full(1, 5) };
        assert_eq!(node.rpc.turn_away_contact(request).await.unwrap_err().code(), code, "{reason:?}");
    }
    // Sent twice, as after a lost answer.
    node.rpc.turn_away_contact(full(1, 5)).await.unwrap();
    node.rpc.turn_away_contact(full(1, 6)).await.unwrap();
    let bye = caller.request(Method::Bye).await;
    assert!(bye.value("reason").unwrap().contains("Q.850"));
    caller.respond(&bye, 200, false).await;
    let facts = world.ended(1).await;
    assert!(names(&facts).ends_with(&["ContactQueueRequested", "ContactFlowedOut", "ContactEnded"]));
    assert_eq!(causes(&facts), [ContactEndCause::FlowedOut]);
    let full = facts.iter().any(|it| {
        matches!(it.fact, ContactFact::ContactFlowedOut { visit: 1, reason: FlowOutReason::QueueFull, .. })
    });
    assert!(full);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_that_overflows_waits_in_the_other_queue_with_the_time_it_has_waited() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "overflows").await;
    let contact_id = world.queued().await;
    let goes = TurnAwayContactRequest {
        contact_id: contact_id.to_string(),
        visit: 1,
        cell: 0,
        routing_epoch: 5,
        reason: WireReason::Overflowed.into(),
        queue_id: "que_sales".to_owned(),
        to: None,
    };
    // Sent twice, as after a lost answer. The second one names a visit that is over.
    node.rpc.turn_away_contact(goes.clone()).await.unwrap();
    node.rpc.turn_away_contact(goes).await.unwrap();
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let told = ["ContactFlowedOut", "ContactQueueRequested", "ContactAbandoned", "ContactEnded"];
    assert!(names(&facts).ends_with(&told), "{:?}", names(&facts));
    let visits: Vec<(u32, Timestamp)> = facts
        .iter()
        .filter_map(|it| match it.fact {
            ContactFact::ContactQueueRequested { visit, enqueued_at, .. } => Some((visit, enqueued_at)),
            _ => None,
        })
        .collect();
    assert_eq!(visits.iter().map(|(visit, _)| *visit).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(visits[0].1, visits[1].1, "its place counts from when it first waited");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hold_is_answered_and_is_a_fact_and_agent_state_hears_of_it_in_order() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "hold").await;
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    phone.respond(&ringing, 200, true).await;
    world.fact("ContactConnected").await;
    // However often agent-state refuses for lack of room, it is told about the end of a hold after its beginning.
    let turns = [
        (2, "sendonly", "LegHeld", "on hold"),
        (3, "sendrecv", "LegRetrieved", "retrieved"),
        (4, "inactive", "LegHeld", ""),
    ];
    for (cseq, direction, fact, said) in turns {
        world.agent_state.busy.store(1, Ordering::Release);
        let sdp = caller.sdp() + "a=" + direction + "\r\n";
        let again = caller.inside(Method::Invite, &invite, &ok, cseq).with_body("application/sdp", sdp);
        caller.send(&again).await;
        let answer =
            caller.until(|m| m.cseq().is_some_and(|c| c.number == cseq) && m.status() >= Some(200)).await;
        assert_eq!(answer.status(), Some(200));
        let wanted = if direction == "sendonly" { "a=recvonly" } else { direction };
        assert!(String::from_utf8_lossy(&answer.body).contains(wanted));
        caller.ack(&invite, &ok, cseq).await;
        world.fact(fact).await;
        if !said.is_empty() {
            world.agent_state.heard_last(said).await;
        }
    }
    let late = caller.inside(Method::Info, &invite, &ok, 2);
    assert_eq!(caller.exchange(&late).await.status(), Some(500));
    let info = caller.inside(Method::Info, &invite, &ok, 5);
    assert_eq!(caller.exchange(&info).await.status(), Some(200));
    let bye = caller.inside(Method::Bye, &invite, &ok, 6);
    caller.send(&bye).await;
    let heard = world.agent_state.heard_last("released").await;
    let behind = heard.rsplit(|it| *it == "retrieved").next().unwrap();
    // If the contact ends soon enough, agent-state may never be told about the last hold.
    assert!(matches!(behind, ["on hold", "released"] | ["released"]), "{heard:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_node_ends_once_a_call_whose_caller_has_left() {
    let (world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "lost").await;
    world.queued().await;
    // As when the process is killed: the node sends and writes nothing more.
    node.served.abort();
    let _ = node.served.await;
    for left in [false, true] {
        let again = world.start(world.config()).await;
        if !left {
            let invite = caller.request(Method::Invite).await;
            caller.peer = again.sip;
            caller.respond(&invite, 481, false).await;
            world.ended(1).await;
        }
        again.stop().await;
    }
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
    assert!(names(&facts).ends_with(&["ContactFlowedOut", "ContactEnded"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_its_lease_takes_no_call_and_takes_them_again_with_a_new_one() {
    let world = World::new().await;
    // The next renewal is refused within 5 s, and no pause makes the lease lapse before.
    let config = trunkline_media::MediaConfig { lease_ttl_ms: 15_000, ..world.config() };
    let node = world.start(config).await;
    let mut ready = node.health.watch();
    world.agent_state.renews.store(false, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| !*ready)).await.unwrap().unwrap();
    let mut caller = Ua::new(node.sip).await;
    let invite = caller.invite("4930111111", SALES, "no-lease");
    let refusal = caller.exchange(&invite).await;
    assert_eq!((refusal.status(), refusal.value("retry-after")), (Some(503), Some("5")));
    world.agent_state.renews.store(true, Ordering::Release);
    tokio::time::timeout(PATIENCE, ready.wait_for(|ready| *ready)).await.unwrap().unwrap();
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "lease-again").await;
    world.queued().await;
    assert!(caller.silent_for(Duration::from_millis(1)).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_names_a_dead_tcp_address_holds_up_nobody_else() {
    // A listener with a full queue neither accepts nor refuses a connection.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let dead = socket.listen(1).unwrap();
    let address = dead.local_addr().unwrap();
    let mut queued = Vec::new();
    while let Ok(stream) =
        tokio::time::timeout(Duration::from_millis(500), tokio::net::TcpStream::connect(address)).await
    {
        queued.push(stream.unwrap());
    }

    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "dead-tcp").await;
    let contact_id = world.queued().await;
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    let ok = Message::response(&ringing, 200, "phone")
        .with("Contact", format!("<sip:phone@{address};transport=tcp>"))
        .with_body("application/sdp", phone.sdp());
    phone.send(&ok).await;
    world.fact("ContactConnected").await;
    // The phone never gets an ACK, so it repeats its answer.
    for round in 0..3 {
        for _ in 0..8 {
            phone.send(&ok).await;
        }
        let mut other = Ua::new(node.sip).await;
        other.call("4930222222", SALES, &format!("meanwhile-{round}")).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_flood_of_strangers_leaves_room_for_the_calls_of_the_trunks() {
    let world = World::new().await;
    let mut config = world.config();
    (config.transaction_count_max, config.trunks) = (20, vec!["127.0.0.2".to_owned()]);
    let node = world.start(config).await;
    let mut stranger = Ua::new(node.sip).await;
    for number in 0..40 {
        // The refusals are never acknowledged.
        let invite = stranger.invite("4930111111", SALES, &format!("flood-{number}"));
        assert_eq!(stranger.exchange(&invite).await.status(), Some(403));
    }
    let mut trunk = Ua::at("127.0.0.2", node.sip).await;
    trunk.call("4930111111", SALES, "amid-the-flood").await;
}
