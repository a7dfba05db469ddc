//! Calls go on while the event log cannot be written. Their facts are in the log when it is back.

use crate::support;

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use support::ua::Ua;
use support::*;
use tokio::net::UdpSocket;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_runtime::telemetry::names as metrics;
use trunkline_runtime_log::facts::FactWriter;

/// The usual settings, but a log counts as slow sooner.
fn config(world: &World) -> MediaConfig {
    MediaConfig { spool_after_ms: 50, ..world.config() }
}

/// What the node's health says about its log.
fn said(node: &Node) -> String {
    let of_log = |said: Vec<(String, String)>| said.into_iter().find(|(name, _)| name == "media/log");
    let said = of_log(node.health.remarks()).or_else(|| of_log(node.health.reasons()));
    said.map(|(_, words)| words).unwrap_or_default()
}

fn reels(world: &World) -> usize {
    let folder = world.dir.path().join("media/spool/contacts/0");
    std::fs::read_dir(folder).map_or(0, Iterator::count)
}

/// The status of an OPTIONS outside any dialog.
async fn options(ua: &mut Ua, name: &str) -> Option<u16> {
    let options = ua.options(name);
    ua.exchange(&options).await.status()
}

/// The names of one contact's facts, in the order of the log. Their numbers have no gap.
#[track_caller]
fn story(facts: &[Recorded<ContactFact>], sip_call_id: &str) -> Vec<&'static str> {
    let named = |fact: &ContactFact| matches!(fact, ContactFact::ContactArrived { sip_call_id: it, .. } if it == sip_call_id);
    let arrived = facts.iter().find(|it| named(&it.fact)).expect(sip_call_id);
    let of_contact: Vec<_> =
        facts.iter().filter(|it| it.meta.stream == arrived.meta.stream).cloned().collect();
    check_numbers(&of_contact);
    names(&of_contact)
}

const ABANDONED: [&str; 7] = [
    "ContactArrived",
    "LegAnswered",
    "PromptStarted",
    "PromptFinished",
    "ContactQueueRequested",
    "ContactAbandoned",
    "ContactEnded",
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bye_that_comes_while_the_end_is_recorded_is_answered_481() {
    let world = World::new().await;
    let node = world.start(config(&world)).await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "hangs-up-twice").await;
    world.fact("ContactQueueRequested").await;
    world.outage.begin();
    for cseq in [2, 3] {
        let bye = caller.inside(Method::Bye, &invite, &ok, cseq);
        caller.send(&bye).await;
    }
    let mut statuses = [caller.answer(Method::Bye).await.status(), caller.answer(Method::Bye).await.status()];
    statuses.sort_unstable();
    assert_eq!(statuses, [Some(200), Some(481)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_hangs_up_and_another_hears_music_while_the_log_is_away() {
    let world = World::new().await;
    let node = world.start(config(&world)).await;
    assert_eq!(said(&node), "");
    let mut waiting = Ua::new(node.sip).await;
    let (invite, ok) = waiting.call("4930111111", SALES, "waits-already").await;
    world.fact("ContactQueueRequested").await;

    world.outage.begin();
    let began = Instant::now();
    waiting.bye(&invite, &ok).await;
    let mut caller = Ua::new(node.sip).await;
    let audio = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let mut fresh = caller.invite("4930111112", SALES, "comes-meanwhile");
    let port = audio.local_addr().unwrap().port().to_string();
    fresh.body = caller.sdp().replace("40000", &port).into_bytes();
    let fresh_ok = caller.establish(&fresh).await;
    // The greeting has 10 packets. What follows is music, after the facts of the greeting and the queue.
    let mut packet = [0; 2_048];
    for _ in 0..30 {
        tokio::time::timeout(PATIENCE, audio.recv(&mut packet)).await.expect("audio").unwrap();
    }
    let took = began.elapsed();
    assert!(took < Duration::from_secs(5), "{took:?}");
    assert!(node.health.ready());
    until("the remark", || said(&node).starts_with("spools its facts: log contacts/0 is slow, ")).await;
    assert_eq!(node.telemetry.counter(metrics::SPOOL_EPISODES, &[]).value(), 1);
    assert!(node.telemetry.gauge(metrics::SPOOL_RECORDS, &[]).value() >= 3);
    assert_eq!(causes(&world.facts_until("what is there", |facts| facts.len() >= 5).await), []);

    // The brokers are away for longer than an append may take, and then come back.
    world.outage.give_up();
    until("why", || said(&node).contains("no broker acknowledged it")).await;
    assert!(node.health.ready());
    world.outage.end();
    until("that it has drained", || said(&node).is_empty()).await;
    until("that the spool is gone", || reels(&world) == 0).await;
    caller.bye(&fresh, &fresh_ok).await;
    let facts = world.ended(2).await;
    assert_eq!(story(&facts, "waits-already"), ABANDONED);
    assert_eq!(story(&facts, "comes-meanwhile"), ABANDONED);
    assert_eq!(causes(&facts), [ContactEndCause::Abandoned; 2]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_spool_that_is_short_of_room_takes_no_new_calls_and_lets_those_that_are_up_end() {
    let world = World::new().await;
    let node = world.start(MediaConfig { spool_bytes_max: 40_000, ..config(&world) }).await;
    world.outage.begin();
    let mut up = Vec::new();
    let refusal = loop {
        assert!(up.len() < 60, "nobody was refused; {}", said(&node));
        let mut caller = Ua::new(node.sip).await;
        let invite = caller.invite("4930111111", SALES, &format!("call-{}", up.len()));
        let answer = caller.exchange(&invite).await;
        if answer.status() != Some(200) {
            break answer;
        }
        caller.ack(&invite, &answer, 1).await;
        up.push((caller, invite, answer));
    };
    assert_eq!((refusal.status(), refusal.value("retry-after")), (Some(503), Some("5")));
    assert!(up.len() > 2, "{}", up.len());
    until("why", || said(&node).starts_with("the spool is full, ")).await;
    assert!(said(&node).contains(" of 40000 bytes: no new calls; log contacts/0 is slow"), "{}", said(&node));
    assert!(!node.health.ready());
    let mut peer = Ua::new(node.sip).await;
    assert_eq!(options(&mut peer, "full").await, Some(503));
    // Two of the calls end now, the others when the log is back.
    for (caller, invite, ok) in &mut up[..2] {
        caller.bye(invite, ok).await;
    }
    world.outage.end();
    until("that it has drained", || said(&node).is_empty() && node.health.ready()).await;
    assert_eq!(options(&mut peer, "room-again").await, Some(200));
    for (caller, invite, ok) in &mut up[2..] {
        caller.bye(invite, ok).await;
    }
    let facts = world.ended(up.len()).await;
    for number in 0..up.len() {
        let story = story(&facts, &format!("call-{number}"));
        assert!(story.ends_with(&["ContactAbandoned", "ContactEnded"]) || story.len() < 6, "{story:?}");
    }
    peer.call("4930111113", SALES, "behind-it").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_spool_ends_the_ownership_and_the_next_one_begins_when_it_has_drained() {
    let world = World::new().await;
    let node = world.start(MediaConfig { spool_bytes_max: 1_000, ..config(&world) }).await;
    world.outage.begin();
    let mut caller = Ua::new(node.sip).await;
    let (_, ok) = caller.call("4930111111", SALES, "too-much").await;
    let bye = caller.request(Method::Bye).await;
    assert_eq!(bye.call_id(), ok.call_id());
    caller.respond(&bye, 200, false).await;
    let owns = || !node.health.reasons().iter().any(|(name, _)| name == "media");
    until("that the ownership is over", || !owns()).await;
    let mut other = Ua::new(node.sip).await;
    let invite = other.invite("4930111112", SALES, "refused");
    assert_eq!(other.exchange(&invite).await.status(), Some(503));
    // One attempt to drain the spool fails, and the next one succeeds.
    world.outage.give_up();
    world.outage.end();
    until("that it owns again", || owns() && node.health.ready()).await;
    until("that the spool is gone", || reels(&world) == 0).await;
    let facts = world.ended(1).await;
    let told = story(&facts, "too-much");
    assert!(
        told.starts_with(&["ContactArrived", "LegAnswered"]) && told.ends_with(&["ContactEnded"]),
        "{told:?}"
    );
    assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
    // The refusal was never acknowledged, so it comes to the other phone again and again.
    Ua::new(node.sip).await.call("4930111113", SALES, "behind-it").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_node_had_spooled_when_it_stopped_is_in_the_log_before_it_takes_calls_again() {
    let world = World::new().await;
    let node = world.start(config(&world)).await;
    world.outage.begin();
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "before-the-stop").await;
    until("that it spools", || said(&node).contains(" 2 records")).await;
    node.stop().await;
    assert!(reels(&world) > 0);
    world.outage.give_up();
    world.outage.end();
    let node = world.start(config(&world)).await;
    let facts = world.ended(1).await;
    let told = story(&facts, "before-the-stop");
    assert!(told.ends_with(&["ContactFlowedOut", "ContactEnded"]), "{told:?}");
    assert_eq!(causes(&facts), [ContactEndCause::Drained]);
    until("that the spool is gone", || reels(&world) == 0).await;
    drop(node);
}

/// Fences the node's lane, as a take-over does.
async fn fence_lane(world: &World) {
    let epoch = Epoch(world.agent_state.epoch.fetch_add(1, Ordering::AcqRel));
    let lane = format!("media/{}", world.node_id);
    FactWriter::<ContactFact>::open(&world.log, Cell(0), &lane, epoch).await.unwrap();
}

/// A node spools the facts of three calls, and is taken over. It notices before its spool has reached the log, or after.
async fn outlive_a_take_over(spool_sent: bool) {
    let world = World::new().await;
    // The next renewal is refused within 5 s, and no pause makes the lease lapse before.
    let node = world.start(MediaConfig { lease_ttl_ms: 15_000, ..config(&world) }).await;
    let mut known = Ua::new(node.sip).await;
    known.call("4930111111", SALES, "known").await;
    let queued = world.fact("ContactQueueRequested").await;
    world.outage.begin();
    let (mut waits, mut gone) = (Ua::new(node.sip).await, Ua::new(node.sip).await);
    let (invite, ok) = waits.call("4930111112", SALES, "waits").await;
    let (gone_invite, gone_ok) = gone.call("4930111113", SALES, "gone").await;
    gone.bye(&gone_invite, &gone_ok).await;
    until("the end of that call", || node.telemetry.gauge(metrics::CONTACTS_LIVE, &[]).value() == 2).await;

    fence_lane(&world).await;
    let call = trunkline_model::samples::Call {
        contact_id: queued.fact.contact_id().clone(),
        ..trunkline_model::samples::call("known")
    };
    let meta = Meta { sequence: queued.meta.sequence + 1, ..queued.meta };
    let facts = vec![Recorded { meta, fact: call.ended(ContactEndCause::MediaLost) }];
    let (mut other, _) = FactWriter::open(&world.log, Cell(0), "media/nod_other", Epoch(1)).await.unwrap();
    other.append(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }).unwrap().await.unwrap();
    known.accept(Method::Bye).await;

    if spool_sent {
        world.outage.end();
        until("that the spool is gone", || reels(&world) == 0).await;
    }
    world.agent_state.renews.store(false, Ordering::Release);
    until("the loss of the lease", || !node.health.ready()).await;
    world.agent_state.renews.store(true, Ordering::Release);
    let prepares = || node.health.reasons().iter().any(|(_, it)| it.starts_with("prepares its lane"));
    until("the next lease", || spool_sent || prepares()).await;
    world.outage.give_up();
    world.outage.end();
    let queues = |it: &&str| *it == "ContactQueueRequested";
    let waiting = |facts: &[Recorded<ContactFact>]| {
        let arrival = |it: &&Recorded<ContactFact>| matches!(&it.fact, ContactFact::ContactArrived { sip_call_id, .. } if sip_call_id == "waits");
        facts.iter().any(|it| arrival(&it)) && story(facts, "waits").iter().any(queues)
    };
    world.facts_until("the waiting caller", waiting).await;
    waits.bye(&invite, &ok).await;
    let facts = world.ended(3).await;
    assert_eq!(story(&facts, "waits"), ABANDONED);
    assert_eq!(story(&facts, "gone").last(), Some(&"ContactEnded"));
    assert_eq!(story(&facts, "known").len(), 6);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_outlives_its_take_over_records_the_calls_of_its_spool_again_and_ends_the_others() {
    outlive_a_take_over(false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_outlives_its_take_over_records_again_what_it_appended_behind_the_fence() {
    outlive_a_take_over(true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_starts_after_its_take_over_records_the_calls_of_its_spool_once() {
    let world = World::new().await;
    let node = world.start(config(&world)).await;
    world.outage.begin();
    Ua::new(node.sip).await.call("4930111111", SALES, "spooled").await;
    node.stop().await;
    world.outage.give_up();
    world.outage.end();
    fence_lane(&world).await;
    world.start(config(&world)).await.stop().await;
    let node = world.start(config(&world)).await;
    let mut last = Ua::new(node.sip).await;
    let (invite, ok) = last.call("4930111112", SALES, "last").await;
    last.bye(&invite, &ok).await;
    let facts = world.ended(2).await;
    assert_eq!(story(&facts, "spooled").last(), Some(&"ContactEnded"));
    assert_eq!(story(&facts, "last").last(), Some(&"ContactEnded"));
}
