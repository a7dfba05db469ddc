//! Common complaints of callers and agents about other ACDs. Each test is named after what it prevents.
//!
//! The rules of agent-state test the complaints about agents' states. `services/routing/tests/it/standby.rs` and
//! `services/trunkline/tests/it/kill.rs` test restarts with real processes.

use std::collections::BTreeSet;

use super::bench::*;
use trunkline_model::facts::{ReleaseOutcome, RoutingFact};
use trunkline_model::vocabulary::*;

/// The contact and the agent of each offer that the router made.
fn offered(bench: &RouterFixture) -> Vec<(String, String)> {
    let facts = bench.own.iter().flat_map(|outcome| &outcome.facts);
    let offers = facts.filter_map(|recorded| match &recorded.fact {
        RoutingFact::OfferMade { contact_id, agent_id, .. } => {
            Some((contact_id.to_string(), agent_id.to_string()))
        }
        _ => None,
    });
    offers.collect()
}

/// Prevents: a call that is over rings an agent all the same.
#[test]
fn no_phone_rings_for_a_caller_who_hangs_up_before_the_reservation_is_granted() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.comes("anna");
    bench.queues("c1", &[]);
    bench.tell_contacts(vec![abandoned("c1")]);
    bench.told();
    bench.granted("r0-1-1", 7);
    assert_eq!(bench.told(), "→ release agt_anna token 7\n");
    assert_eq!(offered(&bench), []);
}

/// Prevents: an agent is offered a second contact while the first still rings.
#[test]
fn two_queues_do_not_offer_two_contacts_to_one_agent() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), queue("other"), agent("anna", &[])]);
    bench.comes("anna");
    bench.queues("c1", &[]);
    bench.tell_contacts(vec![to_queue("c2", "other", bench.now)]);
    bench.granted("r0-1-1", 1);
    bench.wait(Millis::from_secs(10));
    assert_eq!(offered(&bench), [("ctc_c1".to_owned(), "agt_anna".to_owned())]);
}

/// Prevents: after a restart, the system guesses which callers wait, in which order, and which agents are
/// busy.
#[test]
fn two_thousand_waiting_contacts_keep_their_order_over_a_restart() {
    let ageing = Some(Ageing { every_ms: Millis(500), by: 1, most: 4 });
    let steps = vec![Step { after_ms: Millis(1_500), priority: Some(3), ..Step::default() }];
    let plan = QueuePlan { ageing, steps, head_start_ms: Millis(700), ..QueuePlan::default() };
    let definitions = vec![
        queue(QUEUE),
        queue_with("gold", plan),
        queue_with("later", QueuePlan { tier: 1, ..QueuePlan::default() }),
        agent("anna", &[]),
    ];
    let mut bench = RouterFixture::new(1, definitions);
    for nth in 0..2_000 {
        let queue = [QUEUE, "gold", "later"][nth % 3];
        bench.tell_contacts(vec![to_queue(&format!("c{:04}", nth * 7_919 % 2_000), queue, bench.now)]);
        if nth % 10 == 0 {
            bench.wait(Millis(13));
        }
    }
    let order = |bench: &RouterFixture| -> Vec<ContactId> {
        bench.router.book().in_order().map(|(contact_id, _)| contact_id.clone()).collect()
    };
    let before = order(&bench);
    assert_eq!(before.len(), 2_000);
    assert!(!before.is_sorted(), "the order is no order of names");
    let mut bench = bench.restarted(2);
    assert_eq!(before, order(&bench));
    // The first contact in the order is served first.
    bench.comes("anna");
    bench.granted("r0-2-1", 1);
    assert_eq!(offered(&bench), [(before[0].to_string(), "agt_anna".to_owned())]);
}

/// Prevents: the same agent is rung again and again for the call it did not take.
#[test]
fn an_agent_that_missed_a_contact_is_not_rung_for_it_again_at_once() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.comes("anna");
    bench.queues("c1", &[]);
    bench.granted("r0-1-1", 1);
    bench.tell_agents(vec![reserved("anna", "r0-1-1", "c1", 1, 1)]);
    bench.tell_contacts(vec![unanswered("c1", "r0-1-1", "anna")]);
    bench.tell_agents(vec![released("anna", "r0-1-1", "c1", 1, ReleaseOutcome::Unanswered)]);
    bench.told();
    bench.wait(Millis(29_999));
    assert_eq!(bench.told(), "");
    bench.wait(Millis(1));
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

/// Prevents: an agent becomes free and gets no call, though callers wait.
#[test]
fn an_agent_who_becomes_free_gets_the_first_waiting_contact_at_once() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.comes("anna");
    ["c1", "c2", "c3"].iter().for_each(|name| bench.queues(name, &[]));
    bench.granted("r0-1-1", 1);
    bench.tell_agents(vec![reserved("anna", "r0-1-1", "c1", 1, 1), accepted("anna", "r0-1-1", "c1", 1)]);
    bench.tell_contacts(vec![connected("c1", "r0-1-1", "anna")]);
    bench.told();
    bench.tell_agents(vec![released("anna", "r0-1-1", "c1", 1, ReleaseOutcome::Completed)]);
    assert!(bench.told().starts_with("→ reserve agt_anna for ctc_c2"), "without any time passing");
}

/// Prevents: a flood takes everything down. Here the queue turns away what is too much, and records each
/// reason.
#[test]
fn a_flooded_queue_holds_as_many_contacts_as_it_may_and_turns_the_others_away() {
    let mut bench = RouterFixture::new(1, vec![queue_for(QUEUE, 100)]);
    for nth in 0..20_000 {
        bench.queues(&format!("c{nth:05}"), &[]);
    }
    assert_eq!(bench.router.book().waiting_count(), 100);
    let facts = bench.own.iter().flat_map(|outcome| &outcome.facts);
    let turned_away = facts.filter(|it| matches!(it.fact, RoutingFact::ContactTurnedAway { .. })).count();
    assert_eq!(turned_away, 19_900);
}

/// Prevents: one agent who does not answer, or one caller whom no agent can serve, holds up all callers behind.
#[test]
fn a_contact_behind_one_that_no_agent_can_serve_is_served() {
    let definitions = vec![queue(QUEUE), agent("anna", &["german"]), agent("ben", &["german"])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.queues("rare", &["klingon"]);
    ["c1", "c2"].iter().for_each(|name| bench.queues(name, &["german"]));
    bench.comes("anna");
    bench.granted("r0-1-1", 1);
    // Anna's phone rings on. Ben signs in.
    bench.wait(Millis::from_secs(5));
    bench.comes("ben");
    bench.granted("r0-1-2", 2);
    let pairs = [("ctc_c1", "agt_anna"), ("ctc_c2", "agt_ben")];
    assert_eq!(offered(&bench), pairs.map(|(contact, agent)| (contact.to_owned(), agent.to_owned())));
}

/// Prevents: of thirteen waiting callers, the eighth is connected.
#[test]
fn contacts_are_served_in_the_order_they_came() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    for nth in 1..=13 {
        bench.queues(&format!("c{nth:02}"), &[]);
        bench.wait(Millis(10));
    }
    bench.comes("anna");
    for nth in 1..=13_u64 {
        let (contact, offer) = (format!("c{nth:02}"), format!("r0-1-{nth}"));
        bench.granted(&offer, nth);
        bench.tell_agents(vec![
            reserved("anna", &offer, &contact, nth, 1),
            accepted("anna", &offer, &contact, nth),
        ]);
        bench.tell_contacts(vec![connected(&contact, &offer, "anna")]);
        bench.tell_agents(vec![released("anna", &offer, &contact, nth, ReleaseOutcome::Completed)]);
    }
    let served: Vec<String> = offered(&bench).into_iter().map(|(contact, _)| contact).collect();
    assert_eq!(served, (1..=13).map(|nth| format!("ctc_c{nth:02}")).collect::<Vec<_>>());
}

/// Prevents: a caller is taken out of the queue for an agent who is not there, and put back nowhere.
#[test]
fn a_contact_whose_offer_fails_keeps_its_place() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    ["c1", "c2", "c3"].iter().for_each(|name| bench.queues(name, &[]));
    bench.comes("anna");
    bench.granted("r0-1-1", 1);
    bench.tell_contacts(vec![declined("c1", "r0-1-1", "anna")]);
    let order: Vec<String> = bench.router.book().in_order().map(|(id, _)| id.to_string()).collect();
    assert_eq!(order, ["ctc_c1", "ctc_c2", "ctc_c3"]);
    assert_eq!(bench.router.explain(&contact_id("c1")).unwrap().place, 1);
}

/// Bad input: facts about contacts that the router does not know, and a clock that is set back.
#[test]
fn a_fact_about_an_unknown_contact_and_a_clock_that_jumps_change_nothing() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.comes("anna");
    bench.wait(Millis::from_secs(10));
    let hash = bench.router.state_hash();
    bench.told();
    bench.tell_contacts(vec![
        abandoned("nobody"),
        connected("nobody", "r0-1-9", "anna"),
        declined("nobody", "r0-1-9", "anna"),
        ended("nobody"),
    ]);
    bench.granted("r0-1-9", 3);
    assert_eq!((bench.told().as_str(), bench.router.state_hash()), ("", hash));
    // The clock is set back by an hour. A waiting contact goes on waiting as long as it would have.
    bench.queues("c1", &["klingon"]);
    bench.now = Timestamp(bench.now.0 - 3_600_000);
    bench.queues("c2", &[]);
    bench.granted("r0-1-1", 1);
    assert_eq!(offered(&bench), [("ctc_c2".to_owned(), "agt_anna".to_owned())]);
    let waiting: BTreeSet<String> = bench.router.book().in_order().map(|(id, _)| id.to_string()).collect();
    assert_eq!(waiting.len(), 2);
}
