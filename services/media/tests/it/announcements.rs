//! Waiting callers hear announcements, over real sockets.

use crate::support;

use support::phone::{offer_until_it_rings, phone};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

async fn world(queue: Queue) -> World {
    let world = World::new().await;
    world.define(vec![revision(2, 0), DirectoryFact::QueueDefined(queue)]).await;
    world
}

fn announcement(after_ms: i64, every_ms: i64, prompt: &str) -> Announcement {
    Announcement { after_ms: Millis(after_ms), every_ms: Millis(every_ms), prompt: prompt.to_owned() }
}

fn finished<'a>(facts: &'a [Recorded<ContactFact>], wanted: &'a str) -> impl Iterator<Item = Millis> + 'a {
    facts.iter().filter_map(move |it| match &it.fact {
        ContactFact::PromptFinished { prompt, played_ms, .. } if prompt == wanted => Some(*played_ms),
        _ => None,
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_waits_is_told_again_and_again_also_behind_what_cannot_be_played() {
    let announcements = vec![announcement(0, 300, "closed"), announcement(0, 100, "gone")];
    let world = world(Queue { announcements, ..sales() }).await;
    let node = world.start(world.config()).await;
    let (mut caller, sound) = (Ua::new(node.sip).await, Rtp::new());
    let (invite, ok) = caller.call_with("4930111111", SALES, "told", sound.sdp()).await;
    let facts = world.facts_until("announcements", |facts| finished(facts, "closed").count() >= 3).await;
    assert!(finished(&facts, "closed").all(|played_ms| played_ms == Millis(100)), "each to its end");
    assert!(finished(&facts, "gone").count() > 1 && finished(&facts, "gone").all(|it| it == Millis::ZERO));
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let count = |name| names(&facts).into_iter().filter(|it| *it == name).count();
    assert_eq!(count("PromptStarted"), count("PromptFinished"));
    assert_eq!(causes(&facts), [ContactEndCause::Abandoned]);
    node.stop().await;
}

/// The event that ends the cut prompt comes after the next prompt has begun. It must not end that one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_announcement_that_is_cut_does_not_end_what_is_said_instead() {
    let exit = Exit {
        when: ExitCause::Key("1".parse().unwrap()),
        after_ms: Millis::ZERO,
        to: Destination::End { prompt: "hello".to_owned() },
    };
    let plan = QueuePlan { exits: vec![exit], ..QueuePlan::default() };
    let announcements = vec![announcement(0, 0, "long")];
    let world = world(Queue { queue_id: id("que_leaving"), announcements, plan, ..sales() }).await;
    let long = trunkline_media::wire::wav::file_of(&[1_000; 8_000 * 60]);
    std::fs::write(world.dir.path().join("prompts/long.wav"), long).unwrap();
    let node = world.start(world.config()).await;
    let (caller, mut sound, ..) = node.caller("4930111111", LEAVING, "cut").await;
    let says_long = |it: &Recorded<ContactFact>| matches!(&it.fact, ContactFact::PromptStarted { prompt, .. } if prompt == "long");
    world.facts_until("the long one", |facts| facts.iter().any(says_long)).await;
    sound.press("1".parse().unwrap());
    caller.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    // The greeting and the last prompt each play to their end.
    assert_eq!(finished(&facts, "hello").collect::<Vec<_>>(), [Millis(200), Millis(200)]);
    assert_eq!(finished(&facts, "long").count(), 1);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_is_heard_at_once_whatever_is_being_said() {
    let announcements = vec![announcement(0, 10, "closed")];
    let world = world(Queue { announcements, ..sales() }).await;
    let mut node = world.start(world.config()).await;
    let phone = phone(&world, &node).await;
    let (mut caller, mut sound, invite, ok) = node.caller("4930111111", SALES, "bridged").await;
    let contact_id = world.queued().await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    let mut agent = phone.pick_up(&ringing, Rtp::new()).await;
    assert!((0..200).any(|_| {
        agent.say(0x21);
        sound.say(0x35);
        sound.hear().iter().all(|heard| *heard == 0x21)
    }));
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let count = |name| names(&facts).into_iter().filter(|it| *it == name).count();
    assert_eq!(count("PromptStarted"), count("PromptFinished"));
    node.stop().await;
}
