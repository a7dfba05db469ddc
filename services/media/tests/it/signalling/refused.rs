//! The SIP port counts the messages that it refuses, with the reason.

use crate::support;

use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::Method;
use trunkline_model::vocabulary::ContactEndCause;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_for_which_there_is_no_room_is_answered_503_and_counted() {
    let world = World::new().await;
    let node = world.start(MediaConfig { contact_count_max: 1, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    caller.call("4930111111", SALES, "the-only-one").await;
    assert_eq!(refused(&node), Vec::<String>::new());
    let mut other = Ua::new(node.sip).await;
    let invite = other.invite("4930111112", SALES, "one-too-many");
    assert_eq!(other.exchange(&invite).await.status(), Some(503));
    assert_eq!(refused(&node), ["overloaded 1"]);
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Overloaded]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_flood_is_refused_without_contacts_and_the_repeated_invite_of_a_call_that_was_taken_is_not() {
    let world = World::new().await;
    let node = world.start(MediaConfig { contact_count_max: 1, ring_ms: 600_000, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let ringing = caller.invite("4930111111", SALES, "it-rings");
    caller.send(&ringing).await;
    caller.until(|m| m.status() == Some(180)).await;
    let mut flood = Ua::new(node.sip).await;
    let mut count = 0;
    while !refused(&node).iter().any(|it| it.starts_with("overloaded")) {
        assert!(count < 2_000, "every refusal became a contact");
        let call_ids: Vec<String> = (count..count + 20).map(|it| format!("flood-{it}")).collect();
        for call_id in &call_ids {
            let invite = flood.invite("4930111112", SALES, call_id);
            flood.send(&invite).await;
        }
        caller.send(&ringing).await;
        assert_eq!(caller.next().await.status(), Some(180));
        count += call_ids.len();
    }
    assert_eq!(flood.answer(Method::Invite).await.status(), Some(503));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_beyond_the_transactions_and_one_that_is_none_are_counted_and_a_keepalive_is_not() {
    let world = World::new().await;
    let config = MediaConfig { transaction_count_max: 1, ring_ms: 60_000, ..world.config() };
    let node = world.start(config).await;
    let mut caller = Ua::new(node.sip).await;
    let ringing = caller.invite("4930111111", SALES, "it-rings");
    caller.send(&ringing).await;
    caller.until(|m| m.status() == Some(180)).await;
    let noise = Ua::new(node.sip).await;
    noise.raw(b"\r\n\r\n").await;
    noise.raw(b"  \r\n").await;
    noise.raw(b"hello").await;
    let mut other = Ua::new(node.sip).await;
    // This one is read last, so the others have been counted when it is answered.
    let invite = other.invite("4930111112", SALES, "one-too-many");
    other.send(&invite).await;
    let refusal = other.until(|m| m.status().is_some_and(|status| status >= 200)).await;
    assert_eq!((refusal.status(), refusal.value("retry-after")), (Some(503), Some("5")));
    assert_eq!(refused(&node), ["no message 1", "overloaded 1"]);
}
