//! Contacts for which several phones ring. Each test tells one story.

use expect_test::expect;

use crate::tests::bench::*;
use crate::tests::table::check;
use crate::tests::*;
use trunkline_model::facts::*;
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::*;

pub(crate) const ALL: [&str; 5] = ["anna", "bert", "cora", "dora", "emil"];

fn ringing(at_once: u32, one_more_every_s: i64, most: u32) -> QueuePlan {
    let one_more_every_ms = Millis::from_secs(one_more_every_s);
    QueuePlan { ring: Ring { at_once, one_more_every_ms, most }, ..QueuePlan::default() }
}

/// Five agents, of whom `there` are ready, the first idle longest.
pub(crate) fn bench(plan: QueuePlan, there: &[&str]) -> RouterFixture {
    let agents = ALL.map(|name| agent(name, &[]));
    let mut bench =
        RouterFixture::new(7, [vec![queue_with(QUEUE, plan), queue("plain")], agents.to_vec()].concat());
    for name in there {
        bench.comes(name);
        bench.wait(Millis(10));
    }
    bench
}

/// Agent-state grants the first offers of the epoch, which go to these agents.
fn grants(bench: &mut RouterFixture, contact: &str, agents: &[&str]) {
    let answers = (1..).zip(agents).map(|(nth, _)| (offer_id(&format!("r0-7-{nth}")), Ok(nth))).collect();
    bench.give(Input::ReservationsAnswered { answers });
    let held = (1..).zip(agents).map(|(nth, name)| reserved(name, &format!("r0-7-{nth}"), contact, nth, 7));
    bench.tell_agents(held.collect());
}

fn withdrawn(name: &str, offer: &str, agent: &str) -> ContactFact {
    let (contact_id, offer_id, agent_id) = (contact_id(name), offer_id(offer), agent_id(agent));
    ContactFact::OfferWithdrawn { contact_id, offer_id, agent_id, by: Party::System }
}

#[test]
fn the_first_three_in_the_order_of_selection_ring_and_the_first_answer_ends_the_round() {
    let mut bench = bench(ringing(3, 0, 3), &["cora", "bert", "anna", "dora"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["cora", "bert", "anna"]);
    check(
        &mut bench,
        expect![[r#"
        queued ctc_one at 1
        → reserve agt_cora for ctc_one until 15040: ofr_r0-7-1
        → reserve agt_bert for ctc_one until 15040: ofr_r0-7-2
        → reserve agt_anna for ctc_one until 15040: ofr_r0-7-3
        offered ctc_one to agt_cora, round 1, not agt_dora (idle less long)
        offered ctc_one to agt_bert, round 1, not agt_dora (idle less long)
        offered ctc_one to agt_anna, round 1, not agt_dora (idle less long)
        → offer ofr_r0-7-1 of ctc_one to agt_cora
        → offer ofr_r0-7-2 of ctc_one to agt_bert
        → offer ofr_r0-7-3 of ctc_one to agt_anna
    "#]],
    );
    bench.tell_contacts(vec![
        withdrawn("one", "r0-7-1", "cora"),
        withdrawn("one", "r0-7-3", "anna"),
        connected("one", "r0-7-2", "bert"),
    ]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Withdrawn
        ended ofr_r0-7-3 Withdrawn
        accepted ctc_one by agt_bert
        left ctc_one Answered
    "#]],
    );
}

#[test]
fn an_agent_who_declines_ends_only_its_own_offer_and_the_next_phone_rings() {
    let mut bench = bench(ringing(2, 0, 2), &["anna", "bert", "cora"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna", "bert"]);
    bench.told();
    bench.wait(Millis(1_000));
    bench.tell_contacts(vec![declined("one", "r0-7-1", "anna")]);
    bench.tell_agents(vec![released("anna", "r0-7-1", "one", 1, ReleaseOutcome::Declined)]);
    bench.granted("r0-7-3", 3);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Declined
        → reserve agt_cora for ctc_one until 16030: ofr_r0-7-3
        offered ctc_one to agt_cora, round 1, not agt_anna (busy)
        → offer ofr_r0-7-3 of ctc_one to agt_cora
    "#]],
    );
    // Anna missed the contact. Her phone does not ring again before the re-offer delay ends, though one more phone may ring.
    bench.tell_contacts(vec![unanswered("one", "r0-7-2", "bert")]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-2 Unanswered
    "#]],
    );
    bench.wait(Millis(28_999));
    assert!(!bench.told().contains("reserve"));
    bench.wait(Millis(1_001));
    check(
        &mut bench,
        expect![[r#"
        → reserve agt_anna for ctc_one until 46030: ofr_r0-7-4
    "#]],
    );
}

#[test]
fn one_more_phone_rings_after_each_span_and_nothing_happens_in_between() {
    let mut bench = bench(ringing(1, 5, 3), &ALL);
    bench.queues("one", &[]);
    bench.granted("r0-7-1", 1);
    bench.tell_agents(vec![reserved("anna", "r0-7-1", "one", 1, 7)]);
    check(
        &mut bench,
        expect![[r#"
        queued ctc_one at 1
        → reserve agt_anna for ctc_one until 15050: ofr_r0-7-1
        offered ctc_one to agt_anna, round 1, not agt_bert (idle less long), not agt_cora (idle less long), not agt_dora (idle less long), not agt_emil (idle less long)
        → offer ofr_r0-7-1 of ctc_one to agt_anna
    "#]],
    );
    let began = bench.now;
    assert_eq!(bench.router.next_timeout(), Some(began + Millis(5_000)));
    bench.wait(Millis(4_999));
    check(&mut bench, expect![""]);
    bench.wait(Millis(1));
    bench.granted("r0-7-2", 2);
    assert_eq!(bench.router.next_timeout(), Some(began + Millis(10_000)));
    bench.wait(Millis(5_000));
    bench.granted("r0-7-3", 3);
    check(
        &mut bench,
        expect![[r#"
        → reserve agt_bert for ctc_one until 20050: ofr_r0-7-2
        offered ctc_one to agt_bert, round 1, not agt_cora (idle less long), not agt_dora (idle less long), not agt_emil (idle less long)
        → offer ofr_r0-7-2 of ctc_one to agt_bert
        → reserve agt_cora for ctc_one until 25050: ofr_r0-7-3
        offered ctc_one to agt_cora, round 1, not agt_dora (idle less long), not agt_emil (idle less long)
        → offer ofr_r0-7-3 of ctc_one to agt_cora
    "#]],
    );
    // The maximum number of phones ring. The next event is the end of the first offer.
    assert_eq!(bench.router.next_timeout(), Some(began + Millis(15_000) + LAPSE_AFTER));
    bench.wait(Millis(4_999));
    check(&mut bench, expect![""]);
    // When no phone rings any more, the next round begins with one.
    let all = [("r0-7-1", "anna"), ("r0-7-2", "bert"), ("r0-7-3", "cora")];
    bench.tell_contacts(all.map(|(offer, agent)| declined("one", offer, agent)).to_vec());
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Declined
        ended ofr_r0-7-2 Declined
        ended ofr_r0-7-3 Declined
        → reserve agt_dora for ctc_one until 30049: ofr_r0-7-4
    "#]],
    );
}

#[test]
fn every_contact_gets_a_first_agent_before_any_gets_a_second() {
    let mut bench = bench(ringing(3, 0, 3), &[]);
    bench.queues("one", &[]);
    bench.wait(Millis(10));
    bench.queues("two", &[]);
    bench.told();
    let all = ["anna", "bert", "cora"];
    bench.tell_agents(all.iter().flat_map(|name| [signed_in(name), registered(name), ready(name)]).collect());
    check(
        &mut bench,
        expect![[r#"
        → reserve agt_anna for ctc_one until 15010: ofr_r0-7-1
        → reserve agt_bert for ctc_two until 15010: ofr_r0-7-2
        → reserve agt_cora for ctc_one until 15010: ofr_r0-7-3
    "#]],
    );
}

#[test]
fn a_round_goes_on_under_the_next_owner_and_rings_at_one_more_when_that_is_due() {
    let mut bench = bench(ringing(2, 5, 3), &["anna", "bert", "cora"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna", "bert"]);
    bench.wait(Millis(4_000));
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
        taken 9
        → offer ofr_r0-7-1 of ctc_one to agt_anna
        → offer ofr_r0-7-2 of ctc_one to agt_bert
    "#]],
    );
    bench.wait(Millis(1_000));
    bench.granted("r0-9-1", 9);
    check(
        &mut bench,
        expect![[r#"
        → reserve agt_cora for ctc_one until 20030: ofr_r0-9-1
        offered ctc_one to agt_cora, round 1
        → offer ofr_r0-9-1 of ctc_one to agt_cora
    "#]],
    );
}

#[test]
fn the_other_agents_are_free_as_soon_as_agent_state_says_that_one_answered() {
    let mut bench = bench(ringing(2, 1, 4), &["anna", "bert"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna", "bert"]);
    bench.wait(Millis(10));
    bench.queues("two", &[]);
    bench.told();
    // The media node's report is late. Meanwhile the router requests no more agents for a caller who is already connected.
    let rescinded = released("anna", "r0-7-1", "one", 1, ReleaseOutcome::Rescinded);
    bench.tell_agents(vec![accepted("bert", "r0-7-2", "one", 2), rescinded]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Withdrawn
        → cancel ofr_r0-7-1
        → reserve agt_anna for ctc_two until 15030: ofr_r0-7-3
    "#]],
    );
    bench.comes("cora");
    bench.comes("dora");
    bench.wait(Millis(5_000));
    assert!(!bench.told().contains("for ctc_one"));
    bench.tell_contacts(vec![withdrawn("one", "r0-7-1", "anna"), connected("one", "r0-7-2", "bert")]);
    check(
        &mut bench,
        expect![[r#"
        accepted ctc_one by agt_bert
        left ctc_one Answered
    "#]],
    );
}

/// The node had not received the second offer when the first was answered.
#[test]
fn an_offer_on_its_way_when_another_is_answered_is_taken_back() {
    let mut bench = bench(ringing(2, 0, 2), &["anna", "bert"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna", "bert"]);
    bench.told();
    bench.tell_contacts(vec![connected("one", "r0-7-1", "anna")]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-2 Withdrawn
        accepted ctc_one by agt_anna
        left ctc_one Answered
        → cancel ofr_r0-7-2
        → release agt_bert token 2
    "#]],
    );
}

/// Agent-state reserves no other agent for a contact while an agent is reserved for it alone.
#[test]
fn a_contact_offered_to_one_agent_alone_rings_at_several_only_afterwards() {
    let mut bench = bench(QueuePlan::default(), &["anna", "bert", "cora"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna"]);
    bench.told();
    bench.define(vec![queue_with(QUEUE, ringing(2, 0, 2))]);
    let what = SupervisorAction::Replan(QueueId::from_name(QUEUE).unwrap());
    let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() };
    bench.router.order(bench.now, &order).unwrap();
    bench.take_outputs();
    assert!(!bench.told().contains("→ reserve"));
    bench.tell_contacts(vec![declined("one", "r0-7-1", "anna")]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Declined
        → reserve agt_bert for ctc_one until 15030: ofr_r0-7-2
        → reserve agt_cora for ctc_one until 15030: ofr_r0-7-3
    "#]],
    );
}

#[test]
fn a_caller_who_leaves_ends_all_its_offers() {
    let mut bench = bench(ringing(3, 0, 3), &["anna", "bert", "cora"]);
    bench.queues("one", &[]);
    grants(&mut bench, "one", &["anna", "bert"]);
    bench.told();
    bench.tell_contacts(vec![abandoned("one")]);
    bench.granted("r0-7-3", 3);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-7-1 Withdrawn
        ended ofr_r0-7-2 Withdrawn
        left ctc_one Abandoned
        → release agt_cora token 3
    "#]],
    );
}
