//! Several agents' phones ring for one caller, over real sockets.

use crate::support;

use support::centre::register;
use support::phone::offer;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::OfferContactRequest;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

struct Phone {
    ua: Ua,
    invite: Message,
}

impl Phone {
    /// Registers a phone, and offers the contact to its agent until the phone rings. The registration first has to
    /// pass through the log.
    async fn rings(world: &World, node: &mut Node, contact_id: &ContactId, agent: &str) -> Self {
        let ua = register(world, node, agent).await;
        for number in 1..200 {
            let offered = format!("ofr_{agent}-{number}");
            let offer = OfferContactRequest {
                offer_id: offered.clone(),
                agent_id: format!("agt_{agent}"),
                ..offer(contact_id, number, 1)
            };
            node.rpc.offer_contact(offer).await.unwrap();
            let failed = |it: &Recorded<ContactFact>| matches!(&it.fact, ContactFact::OfferFailed { offer_id, .. } if offer_id.as_str() == offered);
            tokio::select! {
                invite = ua.request(Method::Invite) => {
                    ua.respond(&invite, 180, false).await;
                    return Self { ua, invite };
                }
                _ = world.facts_until("offer failed", |facts| facts.iter().any(failed)) => {}
            }
        }
        panic!("the phone of {agent} never rang");
    }

    async fn answers(&self) {
        self.ua.respond(&self.invite, 200, true).await;
    }

    /// The phone is told to stop ringing because another agent answered.
    async fn is_silenced(&self) {
        let cancel = self.ua.request(Method::Cancel).await;
        assert_eq!(cancel.call_id(), self.invite.call_id());
        assert!(cancel.value("reason").unwrap().starts_with("SIP;cause=200;"), "{cancel:?}");
        self.ua.respond(&cancel, 200, false).await;
    }

    /// The phone's answer is acknowledged, and the call ends.
    async fn is_sent_away(&self) {
        self.ua.request(Method::Ack).await;
        self.ua.accept(Method::Bye).await;
    }
}

fn count(facts: &[Recorded<ContactFact>], name: &str) -> usize {
    names(facts).iter().filter(|it| **it == name).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn three_phones_ring_and_when_one_is_answered_the_others_fall_silent() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "three-phones").await;
    let contact_id = world.queued().await;
    let anna = Phone::rings(&world, &mut node, &contact_id, "anna").await;
    let ben = Phone::rings(&world, &mut node, &contact_id, "ben").await;
    let cleo = Phone::rings(&world, &mut node, &contact_id, "cleo").await;
    world.facts_until("three phones", |facts| count(facts, "OfferAlerting") == 3).await;

    ben.answers().await;
    assert_eq!(ben.ua.request(Method::Ack).await.call_id(), ben.invite.call_id());
    anna.is_silenced().await;
    anna.ua.respond(&anna.invite, 487, false).await;
    anna.ua.request(Method::Ack).await;
    // The messages cross: Cleo still answers.
    cleo.is_silenced().await;
    cleo.answers().await;
    cleo.is_sent_away().await;

    caller.bye(&invite, &ok).await;
    ben.ua.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    let told: Vec<&str> = names(&facts).into_iter().filter(|name| *name != "OfferFailed").collect();
    let last =
        ["OfferWithdrawn", "OfferWithdrawn", "ContactConnected", "ContactDisconnected", "ContactEnded"];
    assert!(told.ends_with(&last), "{told:?}");
}

/// Whatever agent-state says about the second answer, the caller hears one agent, and the other agent is released.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_two_who_answer_at_the_same_time_one_is_sent_away() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "two-answers").await;
    let contact_id = world.queued().await;
    let anna = Phone::rings(&world, &mut node, &contact_id, "anna").await;
    let ben = Phone::rings(&world, &mut node, &contact_id, "ben").await;
    tokio::join!(anna.answers(), ben.answers());
    let facts = world.facts_until("a conversation", |facts| count(facts, "ContactConnected") == 1).await;
    let talks = facts.iter().find_map(|it| match &it.fact {
        ContactFact::ContactConnected { agent_id, .. } => Some(agent_id.to_string()),
        _ => None,
    });
    let (winner, loser) = if talks.as_deref() == Some("agt_anna") { (anna, ben) } else { (ben, anna) };
    loser.is_sent_away().await;
    caller.bye(&invite, &ok).await;
    winner.ua.accept(Method::Bye).await;
    assert_eq!(count(&world.ended(1).await, "ContactConnected"), 1);
    world.agent_state.wait_for_completed().await;
}
