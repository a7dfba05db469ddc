//! Queues, companies and cells with room for a limited number of contacts. Each test tells one story.

use expect_test::expect;

use crate::tests::bench::*;
use crate::tests::shares::{of, sharing};
use crate::tests::table::check;
use trunkline_model::facts::*;
use trunkline_model::samples::{self, revision};
use trunkline_model::vocabulary::*;

/// A queue for two contacts, in which two wait.
fn full() -> RouterFixture {
    let mut bench = RouterFixture::new(7, vec![queue_for(QUEUE, 2), agent("anna", &["german"])]);
    bench.queues("one", &["german"]);
    bench.queues("two", &["german"]);
    bench.told();
    bench
}

/// The caller hangs up and is promised a callback.
pub(crate) fn promised(name: &str) -> ContactFact {
    call(name).flowed_out(FlowOutReason::CallbackPromised)
}

#[test]
fn a_full_queue_turns_contacts_away_and_takes_them_in_when_it_has_room() {
    let mut bench = full();
    bench.queues("three", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_three, 2 wait
        → turn away ctc_three at one:1
    "#]],
    );
    bench.tell_contacts(vec![flowed_out("three"), ended("three")]);
    check(
        &mut bench,
        expect![[r#"
        left ctc_three FlowedOut
    "#]],
    );
    bench.tell_contacts(vec![abandoned("one"), ended("one")]);
    bench.queues("four", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        left ctc_one Abandoned
        queued ctc_four at 1
    "#]],
    );
    assert_eq!(bench.router.book().waiting_in(&QueueId::from_name(QUEUE).unwrap()), 2);
}

/// A caller hangs up because it was promised to keep its place. Without this rule the place would be taken,
/// and the caller would wait behind all contacts that came later.
#[test]
fn a_caller_who_is_called_back_has_its_place_again_in_a_full_queue() {
    let mut bench = full();
    bench.tell_contacts(vec![promised("one")]);
    bench.queues("three", &["german"]);
    bench.queues("one", &["german"]);
    bench.queues("four", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        left ctc_one Promised
        queued ctc_three at 1
        queued ctc_one at 1
        turned away ctc_four, 3 wait
        → turn away ctc_four at one:1
    "#]],
    );
    // The same holds after a call back that did not reach the caller, and under the next owner.
    bench.tell_contacts(vec![flowed_out("one")]);
    let mut bench = bench.restarted(8);
    bench.queues("one", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        taken 8
        → turn away ctc_four at one:1
        queued ctc_one at 1
    "#]],
    );
}

#[test]
fn a_contact_that_is_offered_still_takes_up_room_and_an_answered_one_does_not() {
    let mut bench = full();
    bench.comes("anna");
    bench.granted("r0-7-1", 51);
    bench.queues("three", &["german"]);
    bench.tell_contacts(vec![connected("one", "r0-7-1", "anna")]);
    bench.queues("four", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        → reserve agt_anna for ctc_one until 15000: ofr_r0-7-1
        offered ctc_one to agt_anna, round 1
        → offer ofr_r0-7-1 of ctc_one to agt_anna
        turned away ctc_three, 2 wait
        → turn away ctc_three at one:1
        accepted ctc_one by agt_anna
        left ctc_one Answered
        → reserve agt_anna for ctc_two until 15000: ofr_r0-7-2
        queued ctc_four at 1
    "#]],
    );
}

#[test]
fn the_media_node_is_told_again_until_the_contacts_log_says_that_the_visit_is_over() {
    let mut bench = full();
    bench.queues("three", &["german"]);
    bench.told();
    bench.wait(Millis(999));
    check(&mut bench, expect![[""]]);
    bench.wait(Millis(1_001));
    check(
        &mut bench,
        expect![[r#"
        → turn away ctc_three at one:1
        → turn away ctc_three at one:1
    "#]],
    );
    // While the node has no lease, the router has no address to send the command to.
    bench.tell_agents(vec![node_lapsed(1)]);
    bench.wait(Millis(5_000));
    check(&mut bench, expect![[""]]);
    bench.tell_agents(vec![node_granted(2)]);
    bench.wait(Millis(1_000));
    check(
        &mut bench,
        expect![[r#"
        → turn away ctc_three at one:1
    "#]],
    );
    bench.tell_contacts(vec![flowed_out("three"), ended("three")]);
    bench.wait(Millis(60_000));
    check(
        &mut bench,
        expect![[r#"
        left ctc_three FlowedOut
    "#]],
    );
}

#[test]
fn the_router_stops_telling_the_node_when_a_turned_away_caller_hangs_up_or_its_visit_ends() {
    for (fact, left) in [(abandoned("three"), "Abandoned"), (ended("three"), "Ended")] {
        let mut bench = full();
        bench.queues("three", &["german"]);
        bench.told();
        bench.tell_contacts(vec![fact]);
        assert_eq!(bench.told(), format!("left ctc_three {left}\n"));
        bench.wait(Millis(60_000));
        assert_eq!(bench.told(), "");
    }
}

#[test]
fn a_new_owner_tells_the_node_again_of_turned_away_contacts_that_have_not_ended() {
    let mut bench = full();
    bench.queues("three", &["german"]);
    let mut bench = bench.restarted(8);
    check(
        &mut bench,
        expect![[r#"
        taken 8
        → turn away ctc_three at one:1
    "#]],
    );
    // The contact's end is in the contacts log after the last consumed record. The new owner reads that first.
    bench.log_contacts(vec![flowed_out("three"), ended("three")]);
    let mut bench = bench.restarted(9);
    check(
        &mut bench,
        expect![[r#"
        taken 9
        left ctc_three FlowedOut
    "#]],
    );
    // The sequence has no gap over three owners.
    let facts = bench.own.iter().flat_map(|outcome| &outcome.facts);
    let three: Vec<_> = facts.filter(|it| it.meta.stream == "ctc_three").map(|it| it.meta.sequence).collect();
    assert_eq!(three, [1, 2]);
}

#[test]
fn a_new_owner_decides_about_contacts_that_came_while_no_node_owned_the_partition() {
    let mut bench = full();
    bench.log_contacts(vec![requested("three", 0, bench.now, &["german"])]);
    bench.log_contacts(vec![abandoned("one"), ended("one")]);
    bench.log_contacts(vec![requested("four", 0, bench.now, &["german"])]);
    let mut bench = bench.restarted(8);
    check(
        &mut bench,
        expect![[r#"
        taken 8
        turned away ctc_three, 2 wait
        left ctc_one Abandoned
        queued ctc_four at 1
        → turn away ctc_three at one:1
    "#]],
    );
}

#[test]
fn the_definition_in_force_decides_and_zero_is_no_limit() {
    let mut bench = full();
    bench.define(vec![revision(2, bench.now.0 + 1_000), queue_for(QUEUE, 3)]);
    bench.queues("three", &["german"]);
    bench.wait(Millis(1_000));
    bench.queues("four", &["german"]);
    bench.define(vec![revision(3, bench.now.0), queue_for(QUEUE, 1)]);
    // A smaller limit sends no waiting contact away.
    bench.queues("five", &["german"]);
    bench.define(vec![revision(4, bench.now.0), queue_for(QUEUE, 0)]);
    bench.queues("six", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_three, 2 wait
        → turn away ctc_three at one:1
        → turn away ctc_three at one:1
        queued ctc_four at 3
        turned away ctc_five, 3 wait
        → turn away ctc_five at one:1
        queued ctc_six at 4
    "#]],
    );
}

#[test]
fn a_contact_that_asks_twice_is_turned_away_once_and_keeps_no_place() {
    let mut bench = full();
    bench.queues("three", &["german"]);
    bench.told();
    let again = requested("three", 0, bench.now, &["german"]);
    bench.tell_contacts(vec![abandoned("one"), again]);
    bench.comes("anna");
    check(
        &mut bench,
        expect![[r#"
        left ctc_one Abandoned
        → reserve agt_anna for ctc_two until 15000: ofr_r0-7-1
    "#]],
    );
}

/// How many contacts of each company wait, when the companies call in these turns.
fn flooded(operator_max: u32, companies: &[(&str, u32)], turns: &[(&str, usize)]) -> Vec<u32> {
    let operator = Operator { waiting_count_max: operator_max, ..samples::operator() };
    let operator = DirectoryFact::OperatorDefined(operator);
    let share = |waiting_count_max| Share { waiting_count_max, ..Share::default() };
    let companies_defined = companies.iter().flat_map(|(name, most)| sharing(name, share(*most)));
    let mut bench = RouterFixture::new(1, std::iter::once(operator).chain(companies_defined).collect());
    let mut count = 0;
    for (company, times) in turns {
        for _ in 0..*times {
            count += 1;
            let fact = of(company, requested(&format!("{company}{count:05}"), 0, bench.now, &[]));
            bench.tell_contacts(vec![fact]);
        }
    }
    let waiting = bench.router.book.waiting_by_company();
    let waiting_of = |name: &str| waiting.get(&CompanyId::from_name(name).unwrap()).copied().unwrap_or(0);
    companies.iter().map(|(name, _)| waiting_of(name)).collect()
}

#[test]
fn a_company_that_floods_a_cell_keeps_no_other_company_out() {
    let companies = [("a", 0), ("b", 0), ("c", 0)];
    // Company A fills the cell. B and C still get an even part each, and then A gets no more.
    assert_eq!(flooded(120, &companies, &[("a", 500), ("b", 500), ("c", 500), ("a", 1)]), [120, 60, 40]);
    // A company that asks for little always gets in.
    assert_eq!(flooded(120, &companies, &[("a", 500), ("b", 500), ("c", 3)]), [120, 60, 3]);
    // While the cell is not full, no company has a limit.
    assert_eq!(flooded(120, &companies, &[("a", 100), ("b", 10), ("c", 5)]), [100, 10, 5]);
    assert_eq!(flooded(0, &companies, &[("a", 300), ("b", 1), ("c", 0)]), [300, 1, 0]);
}

#[test]
fn a_company_s_limit_covers_all_its_queues_and_holds_also_in_an_empty_cell() {
    assert_eq!(flooded(0, &[("a", 50), ("b", 0)], &[("a", 300), ("b", 60)]), [50, 60]);
}

#[test]
fn a_contact_that_is_turned_away_is_told_what_was_full_and_how_many_wait_there() {
    let small = Share { waiting_count_max: 2, ..Share::default() };
    let mut bench = RouterFixture::new(1, sharing("a", small).to_vec());
    for name in ["one", "two", "three"] {
        let fact = of("a", requested(name, 0, bench.now, &[]));
        bench.tell_contacts(vec![fact]);
    }
    check(
        &mut bench,
        expect![[r#"
            queued ctc_one at 1
            queued ctc_two at 2
            turned away ctc_three, 2 wait in its Company
            → turn away ctc_three at one:1
        "#]],
    );
}

/// Ageing takes precedence over wait time. It continues while the caller is away; otherwise a contact that came later would be
/// served first.
#[test]
fn a_caller_who_is_called_back_has_aged_as_if_it_had_stayed() {
    let ageing = Some(Ageing { every_ms: Millis::from_secs(60), by: 1, most: 100 });
    let to = QueueId::parse("que_rest").ok().map(Destination::Queue);
    let steps = vec![Step { after_ms: Millis::from_secs(600), to, ..Step::default() }];
    let plan = QueuePlan { ageing, steps, ..QueuePlan::default() };
    let mut bench = RouterFixture::new(1, vec![queue_with(QUEUE, plan), queue("rest"), agent("anna", &[])]);
    bench.queues("early", &[]);
    bench.wait(Millis::from_secs(240));
    bench.queues("late", &[]);
    bench.wait(Millis::from_secs(60));
    bench.tell_contacts(vec![promised("early")]);
    bench.wait(Millis::from_secs(250));
    bench.tell_contacts(vec![again("early", 2, QUEUE, Timestamp(0))]);
    let priority =
        |bench: &RouterFixture, name: &str| bench.router.book().waiting(&contact_id(name)).unwrap().priority;
    assert_eq!((priority(&bench, "early"), priority(&bench, "late")), (-9, -5));
    bench.told();
    // The step that leads to another queue counts from when the contact came back.
    bench.wait(Millis::from_secs(60));
    assert!(!bench.told().contains("→ send ctc_early"));
    bench.comes("anna");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_early"));
}
