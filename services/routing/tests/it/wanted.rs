//! A contact is offered to one agent before all others: to the agent that its caller talked to last, or to its owner.
use crate::support;

use support::*;
use trunkline_model::facts::*;
use trunkline_model::samples::{Call, id};
use trunkline_model::vocabulary::*;
use trunkline_routing_api::v1::{ExplainContactRequest, WantAgentRequest, WantedBecause};
use trunkline_runtime::grpc::reason_of;

/// Caller 7 comes to a queue.
fn calls(name: &str, queue: &str, at: Timestamp) -> ContactFact {
    let (queue_id, caller_digest) = (id(&format!("que_{queue}")), CallerDigest::new(7));
    Call { queue_id, caller_digest, enqueued_at: at, ..call(name) }.requested()
}

#[tokio::test]
async fn a_caller_gets_whom_it_talked_to_last_also_from_the_next_owner_and_in_another_queue() {
    let mut floor = Floor::new().await;
    let process = floor.start("routing").await;
    floor.agent_state.comes("bert").await;
    floor.tell(vec![calls("one", "aurora", floor.clock.now())]).await;
    let offer = floor.next_offer().await;
    floor.hand.advance(Millis(10));
    floor.agent_state.comes("anna").await;
    floor.hand.advance(Millis(10));
    floor.tell(vec![offered(&offer).connected()]).await;
    floor.facts_until(|fact| matches!(fact, RoutingFact::ContactDequeued { .. })).await;
    floor.agent_state.release(&offer, ReleaseOutcome::Completed).await;
    process.stop().await;
    let process = floor.start("routing").await;
    // Anna is idle longer.
    floor.tell(vec![calls("two", "rest", floor.clock.now())]).await;
    assert_eq!(floor.next_offer().await.agent_id, "agt_bert");
    process.stop().await;
    floor.close().await;
}

#[tokio::test]
async fn a_contact_is_kept_for_its_owner_while_others_come_and_are_served() {
    let mut floor = Floor::new().await;
    let process = floor.start("routing").await;
    let mut client = process.client.clone();
    floor.queues("one").await;
    let want = |contact_id: &str| WantAgentRequest {
        contact_id: contact_id.to_owned(),
        agent_id: "agt_bert".to_owned(),
        // A minute.
        for_ms: 0,
        wait_if_busy: true,
        author: "ada".to_owned(),
        reason: "knows the case".to_owned(),
    };
    floor.facts_until(|fact| fact.contact() == Some(&contact("one"))).await;
    let refused = client.want_agent(want("ctc_one")).await.unwrap_err();
    assert_eq!((refused.code(), reason_of(&refused)), (tonic::Code::FailedPrecondition, Some("IN_VAIN")));
    assert_eq!(refused.message(), "the contact cannot wait for agt_bert: signed out");

    floor.agent_state.comes("bert").await;
    assert_eq!(floor.next_offer().await.contact_id, "ctc_one");
    floor.queues("two").await;
    floor.facts_until(|fact| fact.contact() == Some(&contact("two"))).await;
    client.want_agent(want("ctc_two")).await.unwrap();
    let explain = ExplainContactRequest { contact_id: "ctc_two".to_owned() };
    let it = client.explain_contact(explain).await.unwrap().into_inner();
    let wanted = it.wanted.unwrap();
    assert_eq!((it.reason.as_str(), wanted.agent_id.as_str()), ("waits_for_agent", "agt_bert"));
    assert_eq!((wanted.because(), wanted.until_ms), (WantedBecause::Owner, NOW.0 + 60_000));
    let facts = floor.facts_until(|fact| matches!(fact, RoutingFact::AgentWanted { .. })).await;
    assert!(
        matches!(&facts.last().unwrap().1.fact, RoutingFact::AgentWanted { author, .. } if author == "ada")
    );

    floor.queues("three").await;
    floor.agent_state.comes("anna").await;
    let offer = floor.next_offer().await;
    assert_eq!((offer.contact_id.as_str(), offer.agent_id.as_str()), ("ctc_three", "agt_anna"));
    process.stop().await;
    floor.close().await;
}
