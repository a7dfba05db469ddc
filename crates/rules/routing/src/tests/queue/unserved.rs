//! Queues that no agent serves. Each test tells one story.

use expect_test::expect;

use crate::tests::bench::*;
use crate::tests::table::check;
use crate::tests::{SupervisorAction, SupervisorCommand};
use trunkline_model::facts::{ContactFact, QueueMode, ReleaseOutcome};
use trunkline_model::vocabulary::*;

fn exit(unserved: Unserved, after_s: i64) -> Exit {
    let to = Destination::Queue(QueueId::parse("que_rest").unwrap());
    Exit { when: ExitCause::Unserved(unserved), after_ms: Millis::from_secs(after_s), to }
}

/// A queue with these exits, and Anna, who speaks German.
fn bench(exits: Vec<Exit>) -> RouterFixture {
    let plan = QueuePlan { exits, ..QueuePlan::default() };
    RouterFixture::new(1, vec![queue_with(QUEUE, plan), queue("rest"), agent("anna", &["german"])])
}

#[track_caller]
fn decide(bench: &mut RouterFixture, what: SupervisorAction) {
    let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() };
    assert_eq!(bench.router.order(bench.now, &order), Ok(1));
    bench.take_outputs();
}

fn switch(bench: &mut RouterFixture, mode: QueueMode) {
    decide(bench, SupervisorAction::Switch(QueueId::from_name(QUEUE).unwrap(), mode));
}

#[test]
fn a_contact_that_no_agent_can_serve_does_not_join_and_is_told_what_is_missing() {
    // A contact that leaves when all agents are paused also leaves when none is signed in, and when none is
    // able.
    let mut bench = bench(vec![exit(Unserved::NobodyReady, 0)]);
    bench.queues("one", &["dutch"]);
    bench.queues("two", &["german"]);
    bench.tell_agents(vec![signed_in("anna"), registered("anna"), not_ready("anna")]);
    bench.queues("three", &["german"]);
    bench.tell_agents(vec![ready("anna")]);
    bench.queues("four", &["german"]);
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_one, 0 wait: nobody_can
        → send ctc_one to que_rest at one:1
        turned away ctc_two, 0 wait: nobody_signed_in
        → send ctc_two to que_rest at one:1
        turned away ctc_three, 0 wait: nobody_ready
        → send ctc_three to que_rest at one:1
        queued ctc_four at 1
        → reserve agt_anna for ctc_four until 15000: ofr_r0-1-1
    "#]],
    );
}

#[test]
fn a_waiting_contact_leaves_when_no_agent_has_been_there_for_the_grace_time() {
    let mut bench = bench(vec![exit(Unserved::NobodySignedIn, 10)]);
    bench.comes("anna");
    bench.tell_agents(vec![not_ready("anna")]);
    bench.queues("one", &["german"]);
    bench.wait(Millis::from_secs(60));
    // Anna is gone for nine seconds, because she closed her desktop too soon.
    bench.tell_agents(vec![signed_out("anna")]);
    bench.wait(Millis::from_secs(9));
    bench.tell_agents(vec![signed_in("anna"), not_ready("anna")]);
    bench.wait(Millis::from_secs(60));
    check(
        &mut bench,
        expect![[r#"
        queued ctc_one at 1
    "#]],
    );
    bench.tell_agents(vec![signed_out("anna")]);
    bench.wait(Millis(9_999));
    check(&mut bench, expect![""]);
    bench.wait(Millis(1));
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_one, 1 wait: nobody_signed_in
        → send ctc_one to que_rest at one:1
    "#]],
    );
    // The command is resent until the contact has left. Then the contact waits in the other queue.
    bench.wait(Millis(1_000));
    bench.tell_contacts(vec![overflowed("one"), again("one", 2, "rest", Timestamp(0))]);
    check(
        &mut bench,
        expect![[r#"
        → send ctc_one to que_rest at one:1
        left ctc_one FlowedOut
        queued ctc_one at 1
    "#]],
    );
}

#[test]
fn a_later_contact_has_the_whole_grace_time_too() {
    let mut bench = bench(vec![exit(Unserved::NobodySignedIn, 10)]);
    bench.queues("one", &["german"]);
    bench.wait(Millis::from_secs(5));
    bench.queues("two", &["german"]);
    bench.wait(Millis::from_secs(5));
    assert!(
        bench.told().ends_with(
            "turned away ctc_one, 2 wait: nobody_signed_in\n→ send ctc_one to que_rest at one:1\n"
        )
    );
    bench.tell_contacts(vec![overflowed("one")]);
    bench.wait(Millis::from_secs(5));
    assert!(bench.told().contains("turned away ctc_two, 1 wait"));
}

/// Asterisk's `leavewhenempty` has separate causes for agents who talk. Here an agent who talks counts as
/// present, because it will be free again.
#[test]
fn an_agent_who_talks_counts_as_present() {
    let mut bench = bench(vec![exit(Unserved::NobodyReady, 0)]);
    bench.comes("anna");
    bench.queues("one", &["german"]);
    bench.queues("two", &["german"]);
    bench.tell_agents(vec![reserved("anna", "r0-1-1", "one", 7, 1), not_ready("anna")]);
    bench.granted("r0-1-1", 7);
    bench.tell_agents(vec![accepted("anna", "r0-1-1", "one", 7)]);
    bench.tell_contacts(vec![connected("one", "r0-1-1", "anna")]);
    bench.wait(Millis::from_secs(600));
    let told = bench.told();
    assert!(told.contains("left ctc_one Answered") && !told.contains("turned away"), "{told}");
    // Then Anna is paused, as she asked to be.
    bench.tell_agents(vec![released(
        "anna",
        "r0-1-1",
        "one",
        7,
        trunkline_model::facts::ReleaseOutcome::Completed,
    )]);
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_two, 1 wait: nobody_ready
        → send ctc_two to que_rest at one:1
    "#]],
    );
}

/// In other systems, callers are hung up on because a configuration was loaded or another server took over.
#[test]
fn neither_a_new_directory_nor_a_take_over_sends_a_contact_away_sooner() {
    let mut bench = bench(vec![exit(Unserved::NobodySignedIn, 10)]);
    bench.comes("anna");
    bench.tell_agents(vec![not_ready("anna")]);
    bench.queues("one", &["german"]);
    bench.define(vec![agent("bert", &["german"])]);
    let mut bench = bench.restarted(2);
    bench.wait(Millis::from_secs(60));
    assert!(!bench.told().contains("turned away"), "Anna is there all the time");
    bench.tell_agents(vec![signed_out("anna")]);
    bench.wait(Millis::from_secs(9));
    bench.define(vec![agent("carla", &["german"])]);
    bench.wait(Millis::from_secs(9));
    let mut bench = bench.restarted(3);
    bench.wait(Millis(9_999));
    assert!(!bench.told().contains("turned away"), "each looks for as long as the plan says");
    bench.wait(Millis(1));
    assert!(bench.told().starts_with("turned away ctc_one, 1 wait: nobody_signed_in\n"));
    // A contact that the earlier owner sent away stays sent away, whichever agent comes.
    let mut bench = bench.restarted(4);
    bench.comes("anna");
    let told = bench.told();
    assert!(told.ends_with("→ send ctc_one to que_rest at one:1\n") && !told.contains("reserve"), "{told}");
}

#[test]
fn a_contact_that_came_while_no_node_owned_the_partition_leaves_when_a_node_takes_it() {
    let mut bench = bench(vec![exit(Unserved::NobodySignedIn, 0)]);
    bench.log_contacts(vec![requested("one", 0, bench.now, &["german"])]);
    let mut bench = bench.restarted(2);
    check(
        &mut bench,
        expect![[r#"
        taken 2
        queued ctc_one at 1
        turned away ctc_one, 1 wait: nobody_signed_in
        → send ctc_one to que_rest at one:1
    "#]],
    );
}

#[test]
fn a_contact_takes_the_exit_that_opens_first_and_the_explanation_names_it() {
    let end = Exit { to: Destination::End { prompt: "bye".to_owned() }, ..exit(Unserved::NobodyReady, 60) };
    let mut bench = bench(vec![end, exit(Unserved::NobodySignedIn, 20)]);
    bench.tell_agents(vec![signed_in("anna"), not_ready("anna")]);
    bench.queues("one", &["german"]);
    let until = |bench: &RouterFixture| {
        let (at, to) = bench.router.explain(&contact_id("one")).unwrap().unserved_exit.unwrap();
        (at.0 / 1_000, to.to_string())
    };
    assert_eq!(until(&bench), (60, "the end after bye".to_owned()));
    bench.wait(Millis::from_secs(30));
    bench.tell_agents(vec![signed_out("anna")]);
    assert_eq!(until(&bench), (50, "que_rest".to_owned()));
    let releases = bench.router.explain(&contact_id("one")).unwrap().releases();
    let said = "it goes to que_rest at 1970-01-01T00:00:50.000Z, if no agent serves it before";
    assert!(releases.iter().any(|it| it == said), "{releases:?}");
    bench.wait(Millis::from_secs(20));
    assert!(bench.told().contains("→ send ctc_one to que_rest"));
}

/// A step may change what a contact needs. Only what it needs now counts.
#[test]
fn the_exits_depend_on_what_the_contact_needs_now() {
    let step = |after_s, needs: &[&str]| Step {
        after_ms: Millis::from_secs(after_s),
        required_skills: Some(clauses(needs)),
        ..Step::default()
    };
    let steps = vec![step(30, &["german"])];
    let plan = QueuePlan { steps, exits: vec![exit(Unserved::NobodyCan, 60)], ..QueuePlan::default() };
    let mut bench =
        RouterFixture::new(1, vec![queue_with(QUEUE, plan), queue("rest"), agent("anna", &["german"])]);
    bench.queues("one", &["german >= 5 or dutch", "danish"]);
    bench.wait(Millis::from_secs(600));
    let told = bench.told();
    assert!(told.contains("step 1 of ctc_one") && !told.contains("turned away"), "{told}");
}

/// Only the agents count, and not whether the queue makes offers.
#[test]
fn pausing_a_queue_opens_no_exit_and_closes_none() {
    let mut bench = bench(vec![exit(Unserved::NobodyReady, 10)]);
    bench.comes("anna");
    switch(&mut bench, QueueMode::Paused);
    bench.queues("one", &["german"]);
    bench.wait(Millis::from_secs(60));
    check(
        &mut bench,
        expect![[r#"
        que_aurora is paused by ada
        queued ctc_one at 1
    "#]],
    );
    bench.tell_agents(vec![not_ready("anna")]);
    bench.wait(Millis(9_999));
    check(&mut bench, expect![""]);
    bench.wait(Millis(1));
    check(
        &mut bench,
        expect![[r#"
        turned away ctc_one, 1 wait: nobody_ready
        → send ctc_one to que_rest at one:1
    "#]],
    );
}

#[test]
fn a_drained_queue_turns_new_contacts_away_and_the_waiting_ones_have_their_exits() {
    let mut bench = bench(vec![exit(Unserved::NobodySignedIn, 10)]);
    bench.queues("one", &["german"]);
    switch(&mut bench, QueueMode::Drained);
    bench.queues("two", &["german"]);
    bench.tell_contacts(vec![flowed_out("two"), ended("two")]);
    bench.wait(Millis::from_secs(10));
    check(
        &mut bench,
        expect![[r#"
        queued ctc_one at 1
        que_aurora is drained by ada
        turned away ctc_two, 1 wait
        → turn away ctc_two from a drained queue
        left ctc_two FlowedOut
        turned away ctc_one, 1 wait: nobody_signed_in
        → send ctc_one to que_rest at one:1
    "#]],
    );
}

/// A person pushed the caller on purpose to Ben, who cannot do what the caller needs and has a break.
#[test]
fn a_contact_that_wants_one_agent_leaves_only_when_it_waits_for_that_agent_in_vain() {
    let plan = QueuePlan { exits: vec![exit(Unserved::NobodySignedIn, 10)], ..QueuePlan::default() };
    let agents = [agent("anna", &["german"]), agent("ben", &[])];
    let mut bench =
        RouterFixture::new(1, [vec![queue_with(QUEUE, plan), queue("rest")], agents.to_vec()].concat());
    bench.tell_agents(vec![signed_in("ben"), registered("ben"), not_ready("ben")]);
    bench.queues("one", &["german"]);
    let (contact_id, agent_id) = (contact_id("one"), agent_id("ben"));
    let for_ms = Millis::from_secs(60);
    decide(&mut bench, SupervisorAction::Push { contact_id: contact_id.clone(), agent_id, for_ms });
    bench.told();
    assert_eq!(bench.router.explain(&contact_id).unwrap().unserved_exit, None);
    bench.wait(Millis(59_999));
    check(&mut bench, expect![""]);
    bench.wait(Millis(1));
    check(
        &mut bench,
        expect![[r#"
        opened ctc_one, not agt_ben alone: waited long enough
        turned away ctc_one, 1 wait: nobody_signed_in
        → send ctc_one to que_rest at one:1
    "#]],
    );
}

/// Both agents lose the skill while their phones ring. Either may still answer.
#[test]
fn a_contact_does_not_leave_while_a_phone_rings_for_it() {
    let ring = Ring { at_once: 2, most: 2, ..Ring::default() };
    let plan = QueuePlan { ring, exits: vec![exit(Unserved::NobodyCan, 0)], ..QueuePlan::default() };
    let both = |skills: &[&str]| vec![agent("anna", skills), agent("ben", skills)];
    let mut bench =
        RouterFixture::new(1, [vec![queue_with(QUEUE, plan), queue("rest")], both(&["german"])].concat());
    ["anna", "ben"].iter().for_each(|name| bench.comes(name));
    bench.queues("one", &["german"]);
    bench.define(both(&[]));
    bench.granted("r0-1-1", 1);
    bench.granted("r0-1-2", 2);
    let told = bench.told();
    assert!(told.contains("→ offer ofr_r0-1-2 of ctc_one to agt_ben") && !told.contains("turned"), "{told}");
    bench.tell_contacts(vec![declined("one", "r0-1-1", "anna")]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-1-1 Declined
    "#]],
    );
    bench.tell_contacts(vec![unanswered("one", "r0-1-2", "ben")]);
    check(
        &mut bench,
        expect![[r#"
        ended ofr_r0-1-2 Unanswered
        turned away ctc_one, 1 wait: nobody_can
        → send ctc_one to que_rest at one:1
    "#]],
    );
}

/// A site has lost its network. Every agent there is ready, and none can be called.
#[test]
fn agents_without_phones_count_as_absent_unless_one_of_them_talks() {
    let mut bench = bench(vec![exit(Unserved::NobodyReady, 10)]);
    let gone = || unregistered("anna");
    bench.comes("anna");
    bench.tell_agents(vec![reserved("anna", "x", "other", 1, 1), accepted("anna", "x", "other", 1), gone()]);
    bench.queues("one", &["german"]);
    bench.told();
    bench.wait(Millis::from_secs(60));
    assert_eq!(bench.told(), "", "she will be free");
    bench.tell_agents(vec![released("anna", "x", "other", 1, ReleaseOutcome::Completed)]);
    bench.wait(Millis::from_secs(10));
    let told = bench.told();
    assert!(told.starts_with("turned away ctc_one, 1 wait: nobody_ready\n"), "{told}");
}

#[test]
fn a_callback_keeps_its_place_where_a_caller_would_hear_a_prompt() {
    let end = || Destination::End { prompt: "bye".to_owned() };
    let unserved = |after_s| QueuePlan {
        exits: vec![Exit { to: end(), ..exit(Unserved::NobodyReady, after_s) }],
        ..QueuePlan::default()
    };
    let steps = vec![Step { after_ms: Millis::from_secs(2), to: Some(end()), ..Step::default() }];
    let to_queue = QueuePlan { exits: vec![exit(Unserved::NobodyReady, 2)], ..QueuePlan::default() };
    for (plan, stays) in [
        (unserved(0), true),
        (unserved(2), true),
        (QueuePlan { steps, ..QueuePlan::default() }, true),
        (to_queue, false),
    ] {
        let definitions = vec![queue_with(QUEUE, plan.clone()), queue("rest"), agent("anna", &[])];
        let mut bench = RouterFixture::new(1, definitions);
        bench.tell_agents(vec![signed_in("anna"), registered("anna"), not_ready("anna")]);
        let mut callback = requested("back", 0, bench.now, &[]);
        if let ContactFact::ContactQueueRequested { keeps_place, caller_absent, .. } = &mut callback {
            (*keeps_place, *caller_absent) = (true, true);
        }
        bench.tell_contacts(vec![callback]);
        bench.queues("live", &[]);
        bench.wait(Millis::from_secs(5));
        bench.tell_agents(vec![ready("anna")]);
        let told = bench.told();
        assert_eq!(told.contains("→ reserve agt_anna for ctc_back"), stays, "{plan:?}: {told}");
        assert!(!told.contains("→ reserve agt_anna for ctc_live"), "{plan:?}: {told}");
    }
}
