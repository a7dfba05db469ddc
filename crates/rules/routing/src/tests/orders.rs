//! A supervisor command takes effect at once, is recorded as a fact, and holds under the next owner.

use super::bench::*;
use super::shares::sharing;
use super::*;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

fn order(what: SupervisorAction) -> SupervisorCommand {
    SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() }
}

impl RouterFixture {
    fn orders(&mut self, what: SupervisorAction) -> Result<u32, OrderRefused> {
        let answer = self.router.order(self.now, &order(what));
        self.take_outputs();
        answer
    }
}

fn que(name: &str) -> QueueId {
    QueueId::from_name(name).unwrap()
}

/// Asterisk fixes the rules for a caller when the caller enters. Here an order can move waiting contacts to
/// the definition in force.
#[test]
fn a_new_definition_counts_for_waiting_contacts_only_after_an_order() {
    let strict = queue(QUEUE);
    let mut bench = RouterFixture::new(1, vec![strict, agent("anna", &["dutch"])]);
    bench.comes("anna");
    bench.queues("c1", &["german"]);
    bench.queues("c2", &["german"]);
    let trunkline_model::facts::DirectoryFact::QueueDefined(mut queue) =
        queue_with(QUEUE, QueuePlan::default())
    else {
        panic!("a queue")
    };
    queue.required_skills = clauses(&["german or dutch"]);
    queue.plan.ageing = Some(Ageing { every_ms: Millis::from_secs(10), by: 1, most: 2 });
    bench.wait(Millis::from_secs(15));
    bench.define(vec![revision(2, bench.now.0), trunkline_model::facts::DirectoryFact::QueueDefined(queue)]);
    bench.told();
    assert_eq!(bench.orders(SupervisorAction::Replan(que(QUEUE))), Ok(2));
    assert_eq!(
        bench.told(),
        "replanned ctc_c1 after 15 s by ada: priority 0, needs skl_german or skl_dutch\n\
         replanned ctc_c2 after 15 s by ada: priority 0, needs skl_german or skl_dutch\n\
         → reserve agt_anna for ctc_c1 until 30000: ofr_r0-1-1\n"
    );
    // Ageing counts from when the contact came, so it has begun already.
    assert_eq!(bench.router.book().waiting(&contact_id("c2")).unwrap().priority, -1);
    let hash = |bench: &RouterFixture| format!("{:?}", bench.router.book().waiting(&contact_id("c2")));
    let before = hash(&bench);
    let mut bench = bench.restarted(2);
    assert_eq!(before, hash(&bench));
    bench.wait(Millis::from_secs(5));
    assert!(bench.told().contains("step 0 of ctc_c2 after 20 s: priority -2"));
}

#[test]
fn a_contact_with_another_priority_gets_another_place() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    ["c1", "c2", "c3"].iter().for_each(|name| bench.queues(name, &[]));
    assert_eq!(bench.orders(SupervisorAction::Reprioritise(contact_id("c3"), -5)), Ok(1));
    assert_eq!(bench.router.explain(&contact_id("c3")).unwrap().place, 1);
    bench.told();
    bench.comes("anna");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c3"));
}

#[test]
fn a_contact_that_is_moved_goes_to_the_other_queue() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), queue("rest")]);
    bench.queues("c1", &[]);
    bench.wait(Millis::from_secs(7));
    bench.told();
    assert_eq!(bench.orders(SupervisorAction::Move(contact_id("c1"), que("rest"))), Ok(1));
    assert_eq!(
        bench.told(),
        "replanned ctc_c1 after 7 s by ada: priority 0, needs \n→ send ctc_c1 to que_rest at one:1\n"
    );
    // A new plan for the queue does not call back a contact that is on its way to another one.
    assert_eq!(bench.orders(SupervisorAction::Replan(que(QUEUE))), Ok(0));
    assert_eq!(
        bench.router.book().waiting(&contact_id("c1")).unwrap().leaves_for(),
        Some(&Destination::Queue(que("rest")))
    );
}

#[test]
fn an_order_that_makes_no_sense_is_refused_and_changes_nothing() {
    let trunkline_model::facts::DirectoryFact::QueueDefined(mut others) = queue("others") else {
        panic!("a queue")
    };
    others.company_id = CompanyId::parse("cmp_other").unwrap();
    let others = trunkline_model::facts::DirectoryFact::QueueDefined(others);
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), queue("rest"), others]);
    bench.queues("c1", &[]);
    bench.told();
    let c1 = || contact_id("c1");
    for (what, refusal) in [
        (SupervisorAction::Replan(que("gone")), OrderRefused::UnknownQueue(que("gone"))),
        (SupervisorAction::Reprioritise(contact_id("c9"), 1), OrderRefused::NotWaiting(contact_id("c9"))),
        (SupervisorAction::Reprioritise(c1(), 1_001), OrderRefused::BadPriority(1_001)),
        (SupervisorAction::Move(contact_id("c9"), que("rest")), OrderRefused::NotWaiting(contact_id("c9"))),
        (SupervisorAction::Move(c1(), que(QUEUE)), OrderRefused::SameQueue(c1())),
        (SupervisorAction::Move(c1(), que("gone")), OrderRefused::UnknownQueue(que("gone"))),
        (SupervisorAction::Move(c1(), que("others")), OrderRefused::UnknownQueue(que("others"))),
    ] {
        assert_eq!(bench.orders(what), Err(refusal));
        assert_eq!(bench.told(), "");
    }
    let unsigned =
        SupervisorCommand { author: " ".to_owned(), ..order(SupervisorAction::Replan(que(QUEUE))) };
    assert_eq!(bench.router.order(bench.now, &unsigned), Err(OrderRefused::NotSigned));
    let mut standby = Router::new(Cell(0));
    let refused = standby.order(Timestamp(0), &order(SupervisorAction::Replan(que(QUEUE))));
    assert_eq!(refused, Err(OrderRefused::NotOwned));
}

#[test]
fn an_order_moves_no_contact_to_a_full_or_drained_queue() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), queue_for("small", 1), queue("drained")]);
    bench.queues("c1", &[]);
    bench.tell_contacts(vec![to_queue("there", "small", Timestamp(0))]);
    assert_eq!(
        bench.orders(SupervisorAction::Switch(que("drained"), trunkline_model::facts::QueueMode::Drained)),
        Ok(1)
    );
    for name in ["small", "drained"] {
        let refused = bench.orders(SupervisorAction::Move(contact_id("c1"), que(name)));
        assert_eq!(refused, Err(OrderRefused::NoRoom(que(name))));
    }
    bench.tell_contacts(vec![abandoned("there")]);
    assert_eq!(bench.orders(SupervisorAction::Move(contact_id("c1"), que("small"))), Ok(1));
}

/// Each cell has an owner of its own, and every owner knows all queues.
#[test]
fn the_router_neither_shows_nor_changes_a_queue_of_another_cell() {
    let trunkline_model::facts::DirectoryFact::CompanyDefined(mut company) =
        sharing("far", Share::default())[0].clone()
    else {
        panic!("a company")
    };
    company.cell = Cell(1);
    let [_, far] = sharing("far", Share::default());
    let definitions = vec![queue(QUEUE), trunkline_model::facts::DirectoryFact::CompanyDefined(company), far];
    let mut bench = RouterFixture::new(1, definitions);
    assert_eq!(bench.router.queue_ids().into_iter().collect::<Vec<_>>(), [que(QUEUE)]);
    for what in [
        SupervisorAction::Replan(que("far")),
        SupervisorAction::Switch(que("far"), trunkline_model::facts::QueueMode::Paused),
    ] {
        assert_eq!(bench.orders(what), Err(OrderRefused::NotOwned));
    }
}
