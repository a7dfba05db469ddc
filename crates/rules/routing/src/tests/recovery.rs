//! Restarts, lost nodes, and records that come twice. Each test tells one story.

use expect_test::expect;

use super::bench::*;
use super::shares::{Floor, of, share};
use super::table::{bench, check, offered};
use super::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

#[test]
fn a_contact_on_a_node_without_a_lease_is_offered_when_the_node_is_back() {
    let mut bench = bench();
    bench.tell_agents(vec![node_lapsed(1)]);
    bench.comes("anna");
    bench.queues("one", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        queued ctc_one at 1
    "#]],
    );
    bench.tell_agents(vec![node_granted(9)]);
    check(
        &mut bench,
        expect![[r#"
            → reserve agt_anna for ctc_one until 15000: ofr_r0-7-1
        "#]],
    );
    // An old lapse that arrives late does not end the new lease.
    bench.tell_agents(vec![node_lapsed(1)]);
    bench.granted("r0-7-1", 51);
    check(
        &mut bench,
        expect![[r#"
            offered ctc_one to agt_anna, round 1
            → offer ofr_r0-7-1 of ctc_one to agt_anna
        "#]],
    );
}

#[test]
fn a_restart_in_the_middle_of_an_offer_tells_it_again_and_forgets_nothing() {
    let bench = offered();
    let before = bench.router.book().waiting(&contact_id("one")).unwrap().clone();
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
            taken 9
            → offer ofr_r0-7-1 of ctc_one to agt_anna
        "#]],
    );
    assert_eq!(bench.router.book().waiting(&contact_id("one")), Some(&before));
    bench.tell_contacts(vec![connected("one", "r0-7-1", "anna")]);
    check(
        &mut bench,
        expect![[r#"
        accepted ctc_one by agt_anna
        left ctc_one Answered
    "#]],
    );
}

#[test]
fn a_restart_after_the_offer_s_time_lets_it_lapse() {
    let mut bench = offered();
    bench.now = bench.now + Millis(20_000);
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
            taken 9
            ended ofr_r0-7-1 Lapsed
            → cancel ofr_r0-7-1
            → release agt_anna token 51
            → reserve agt_bert for ctc_one until 35020: ofr_r0-9-1
        "#]],
    );
}

#[test]
fn a_reservation_that_a_dead_owner_never_turned_into_an_offer_is_given_back() {
    let mut bench = bench();
    bench.comes("anna");
    bench.queues("one", &["german"]);
    // Agent-state granted the reservation, and the owner died: either before it received the grant, or after it sent the offer
    // to the node and before the log had it.
    bench.tell_agents(vec![reserved("anna", "r0-7-1", "one", 51, 7)]);
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
            taken 9
            → cancel ofr_r0-7-1
            → release agt_anna token 51
        "#]],
    );
    bench.tell_agents(vec![released("anna", "r0-7-1", "one", 51, ReleaseOutcome::Rescinded)]);
    check(
        &mut bench,
        expect![[r#"
            → reserve agt_anna for ctc_one until 15000: ofr_r0-9-1
        "#]],
    );
    // A reservation that shows up only now is given back too. The node releases one that was offered and
    // declined.
    bench.granted("r0-9-1", 60);
    bench.tell_agents(vec![reserved("anna", "r0-9-1", "one", 60, 9)]);
    bench.tell_contacts(vec![declined("one", "r0-9-1", "anna")]);
    bench.told();
    let mut bench = bench.restarted(11);
    check(
        &mut bench,
        expect![[r#"
        taken 11
    "#]],
    );
    bench.tell_agents(vec![reserved("bert", "r0-9-2", "gone", 61, 9)]);
    check(
        &mut bench,
        expect![[r#"
            → release agt_bert token 61
        "#]],
    );
}

#[test]
fn a_new_owner_notices_that_a_contact_left_while_no_node_owned_the_partition() {
    let mut bench = offered();
    bench.contacts.push(bench.contacts[0].clone());
    let last = bench.contacts.len() - 1;
    bench.contacts[last].facts[0].fact = ended("one");
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
            taken 9
            ended ofr_r0-7-1 Withdrawn
            left ctc_one Ended
        "#]],
    );
}

#[test]
fn a_record_that_comes_twice_or_late_changes_nothing() {
    let mut bench = offered();
    let hash = bench.router.state_hash();
    let agents = bench.agents.clone();
    for (index, outcome) in agents.into_iter().enumerate() {
        let position = Position(index as u64);
        bench.give(Input::Agents { cell: Cell(0), position, outcome });
    }
    let contacts = bench.contacts.clone();
    for (index, outcome) in contacts.into_iter().enumerate() {
        bench.give(Input::Contacts { position: Position(index as u64), outcome });
    }
    bench.granted("r0-7-1", 51);
    bench.granted("r0-7-99", 99);
    check(&mut bench, expect![""]);
    assert_eq!(bench.router.state_hash(), hash);
}

#[test]
fn a_long_time_without_decisions_is_recorded_as_consumed() {
    let mut bench = bench();
    for _ in 0..1_024 {
        let contact_id = contact_id("one");
        bench.tell_contacts(vec![ContactFact::PromptStarted { contact_id, prompt: "hello".to_owned() }]);
    }
    check(
        &mut bench,
        expect![[r#"
        consumed
    "#]],
    );
    let consumed = bench.own.last().unwrap().consumed.clone();
    assert!(consumed.iter().any(|it| it.log == LogName::Contacts && it.position == Position(1_023)));
}

/// A new owner recovers everything from the logs. Two thousand contacts of three companies that share the agents are waiting.
/// One owner processed them live, another replayed the logs, and both continue identically.
#[test]
fn a_new_owner_serves_a_full_house_as_the_old_one_would_have() {
    let house = || {
        let companies = [("a", share(2, 0, 0)), ("b", share(0, 0, 2)), ("c", share(0, 1, 0))];
        let mut floor = Floor::new(&companies, &["anna", "ben", "cleo", "dora"]);
        for nth in 0..40 {
            let now = floor.bench.now;
            let come = (0..50).map(|other| {
                let name = format!("{:04}", (nth * 50 + other) * 7_919 % 2_000);
                of(["a", "b", "c"][other % 3], requested(&name, (other % 4) as i32, now, &[]))
            });
            let come = come.collect();
            floor.bench.tell_contacts(come);
            floor.answers();
            floor.bench.wait(Millis(13));
        }
        floor
    };
    let (mut lived, mut read) = (house(), house().restarted(2));
    lived.bench.give(Input::Taken { owner: node_id("owner"), epoch: Epoch(2) });
    lived.bench.give(Input::CaughtUp);
    let order = |floor: &Floor| -> Vec<ContactId> {
        floor.bench.router.book().in_order().map(|(contact_id, _)| contact_id.clone()).collect()
    };
    assert_eq!((order(&lived).len(), order(&lived).is_sorted()), (1_996, false));
    assert_eq!(lived.bench.router.state_hash(), read.bench.router.state_hash());
    for nth in 0..60 {
        assert_eq!(order(&lived), order(&read));
        let agent = ["anna", "ben", "cleo", "dora"][nth * 3 % 4];
        let (next, same) = (lived.ends(agent, vec![]), read.ends(agent, vec![]));
        assert_eq!((next.is_empty(), &next), (false, &same));
    }
}
