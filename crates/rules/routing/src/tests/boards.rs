//! Live views of queues, and which of them have changed.

use super::bench::*;
use super::*;
use trunkline_model::facts::QueueMode;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

fn que(name: &str) -> QueueId {
    QueueId::from_name(name).unwrap()
}

/// How many contacts wait, how many are offered, how many agents are available, and since when the contact
/// with the longest wait has waited.
fn told(bench: &RouterFixture, name: &str) -> (u32, u32, u32, Option<i64>) {
    let it = bench.router.queue_board(&que(name)).unwrap();
    let since = it.longest_waiting_since.map(|since| since.0);
    (it.waiting_count, it.offered_count, it.available_count, since)
}

/// The same numbers, found by looking at every contact and agent.
fn counted(bench: &RouterFixture, name: &str) -> (u32, u32, u32, Option<i64>) {
    let router = &bench.router;
    let there = || router.book().in_order().filter(|(_, waiting)| waiting.queue_id == que(name));
    let offered = there().filter(|(_, waiting)| !waiting.offers.is_empty()).count();
    let available = router.agents().all().filter(|(agent_id, view)| {
        view.free()
            && view.reachable(bench.now)
            && !router.keeps_back(agent_id)
            && router.book().offers_to(agent_id).is_empty()
    });
    let since = there().map(|(_, waiting)| waiting.enqueued_at.0).min();
    (there().count() as u32, offered as u32, available.count() as u32, since)
}

#[test]
fn a_board_has_the_same_numbers_as_counting_every_contact_and_agent() {
    let mut bench =
        RouterFixture::new(1, vec![queue(QUEUE), queue("rest"), agent("anna", &[]), agent("ben", &[])]);
    bench.tell_contacts(vec![requested("late", -5, Timestamp(0), &[])]);
    bench.wait(Millis(10));
    bench.queues("c1", &[]);
    bench.tell_contacts(vec![to_queue("c2", "rest", bench.now)]);
    let mut seen = Vec::new();
    for step in 0..8 {
        match step {
            0 => bench.comes("anna"),
            1 => bench.granted("r0-1-1", 1),
            2 => bench.tell_contacts(vec![declined("late", "r0-1-1", "anna")]),
            3 => bench.granted("r0-1-2", 2),
            4 => bench.tell_contacts(vec![abandoned("late")]),
            5 => bench.tell_contacts(vec![connected("c1", "r0-1-2", "anna")]),
            6 => bench.comes("ben"),
            _ => bench.tell_contacts(vec![abandoned("c2")]),
        }
        for name in [QUEUE, "rest"] {
            assert_eq!(told(&bench, name), counted(&bench, name), "{step} {name}");
        }
        seen.push(told(&bench, QUEUE));
    }
    assert_eq!((seen[0], seen[1]), ((2, 0, 0, Some(0)), (2, 1, 0, Some(0))));
    // The next owner sees the same numbers.
    bench.queues("c3", &["latin"]);
    let waits = |bench: &RouterFixture| (told(bench, QUEUE).0, told(bench, QUEUE).3);
    assert_eq!(waits(&bench), (1, Some(10)));
    assert_eq!(waits(&bench.restarted(2)), (1, Some(10)));
}

#[test]
fn only_changed_queues_are_reported_and_none_while_no_client_watches() {
    let definitions = vec![queue(QUEUE), queue("rest"), agent("anna", &[]), agent("ben", &["german"])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.queues("c1", &[]);
    assert!(!bench.router.queues_changed(), "nobody watches");
    bench.router.watch_queues(true);
    assert_eq!(bench.router.changed_queues(), None, "every one to begin with");
    assert!(!bench.router.queues_changed());
    let changed = |bench: &mut RouterFixture| -> Vec<String> {
        let changed = bench.router.changed_queues().unwrap();
        changed.iter().map(ToString::to_string).collect()
    };
    bench.queues("c2", &[]);
    assert!(bench.router.queues_changed());
    assert_eq!(changed(&mut bench), ["que_aurora"]);
    // Neither time nor an agent who is not ready changes a queue.
    bench.wait(Millis(10));
    bench.tell_agents(vec![signed_in("anna")]);
    assert!(!bench.router.queues_changed());
    // Anna could serve either queue. As soon as she is ready, she gets the waiting contact and is no longer
    // available.
    bench.comes("anna");
    assert_eq!(changed(&mut bench), ["que_aurora", "que_rest"]);
    bench.granted("r0-1-1", 1);
    assert_eq!(changed(&mut bench), ["que_aurora"]);
    let what = SupervisorAction::Switch(que("rest"), QueueMode::Paused);
    let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() };
    bench.router.order(bench.now, &order).unwrap();
    bench.take_outputs();
    assert_eq!(changed(&mut bench), ["que_rest"]);
    bench.define(vec![revision(2, bench.now.0), queue("new")]);
    assert_eq!(bench.router.changed_queues(), None);
    assert_eq!(bench.router.queue_ids().len(), 3);
}

/// How fast the queue has moved does not count while an agent is free, or while no agent serves the queue.
#[test]
fn the_expected_wait_depends_on_the_agents_who_are_there_now() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    let expected = |bench: &RouterFixture| bench.router.queue_board(&que(QUEUE)).unwrap().expected;
    for nth in 0..8 {
        bench.queues(&format!("c{nth}"), &[]);
    }
    for nth in 0..8 {
        bench.wait(Millis::from_secs(10));
        bench.tell_contacts(vec![connected(&format!("c{nth}"), "r0-9-9", "anna")]);
    }
    assert_eq!(expected(&bench), None, "nobody is there");
    bench.comes("anna");
    assert_eq!(expected(&bench), Some(ExpectedWait::NONE), "anna is free");
    bench.queues("next", &[]);
    assert_eq!(expected(&bench).unwrap().p50_ms, Millis::from_secs(20), "behind one who is offered to her");
    bench.tell_agents(vec![signed_out("anna")]);
    assert_eq!(expected(&bench), None);
}

#[test]
fn a_queue_that_has_stalled_promises_no_wait_shorter_than_the_queue_ahead_implies() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    for nth in 0..8 {
        bench.queues(&format!("c{nth}"), &[]);
    }
    for nth in 0..8 {
        bench.wait(Millis::from_secs(1));
        bench.tell_contacts(vec![connected(&format!("c{nth}"), "r0-9-9", "anna")]);
    }
    for nth in 0..9 {
        bench.queues(&format!("w{nth}"), &[]);
    }
    bench.wait(Millis::from_secs(90));
    bench.comes("anna");
    let new = bench.router.queue_board(&que(QUEUE)).unwrap().expected.unwrap();
    assert_eq!([new.p50_ms, new.p80_ms], [Millis::from_secs(90); 2]);
    let seventh = bench.router.explain(&contact_id("w6")).unwrap();
    assert_eq!((seventh.place, seventh.expected.unwrap().p80_ms), (7, Millis::from_secs(60)));
}

#[test]
fn a_contact_counts_as_unoffered_only_beside_an_available_agent_in_an_open_queue() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.queues("c1", &["latin"]);
    assert_eq!(bench.router.unoffered_count(), 0);
    bench.comes("anna");
    assert_eq!(bench.router.unoffered_count(), 1);
    bench.switch(QUEUE, QueueMode::Paused).unwrap();
    assert_eq!(bench.router.unoffered_count(), 0);
}
