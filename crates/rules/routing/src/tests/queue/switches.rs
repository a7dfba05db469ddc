//! Queues that are paused, drained and resumed.

use crate::tests::bench::*;
use crate::tests::*;
use trunkline_model::facts::QueueMode;
use trunkline_model::vocabulary::*;

fn que(name: &str) -> QueueId {
    QueueId::from_name(name).unwrap()
}

impl RouterFixture {
    pub(crate) fn switch(&mut self, name: &str, mode: QueueMode) -> Result<u32, OrderRefused> {
        let what = SupervisorAction::Switch(que(name), mode);
        let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "a storm".to_owned() };
        let answer = self.router.order(self.now, &order);
        self.take_outputs();
        answer
    }
}

#[test]
fn a_paused_queue_takes_contacts_in_and_offers_none_until_it_is_resumed() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), queue("rest"), agent("anna", &[])]);
    bench.queues("c1", &[]);
    bench.told();
    assert_eq!(bench.switch(QUEUE, QueueMode::Paused), Ok(1));
    assert_eq!(bench.told(), "que_aurora is paused by ada\n");
    bench.wait(Millis::from_secs(5));
    bench.comes("anna");
    bench.queues("c2", &[]);
    assert_eq!(bench.told(), "queued ctc_c2 at 2\n", "nobody is offered");
    let why = bench.router.explain(&contact_id("c1")).unwrap();
    let WaitReason::QueuePaused { switch } = &why.why else { panic!("{why:?}") };
    assert_eq!(
        (switch.author.as_str(), switch.reason.as_str(), switch.since),
        ("ada", "a storm", Timestamp(0))
    );
    assert_eq!(why.releases(), ["que_aurora is resumed"]);
    // Another queue goes on. The pause goes on too, under the next owner.
    let mut bench = bench.restarted(2);
    bench.told();
    assert_eq!(bench.switch(QUEUE, QueueMode::Paused), Ok(0), "it is so already, and stays Ada's");
    assert_eq!(bench.told(), "");
    bench.tell_contacts(vec![to_queue("c3", "rest", bench.now)]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c3"));
    bench.refused("r0-2-1", "CONTACT_RESERVED");
    bench.tell_contacts(vec![abandoned("c3")]);
    bench.told();
    assert_eq!(bench.switch(QUEUE, QueueMode::Open), Ok(1));
    assert_eq!(
        bench.told(),
        "que_aurora is open by ada\n→ reserve agt_anna for ctc_c1 until 20000: ofr_r0-2-2\n"
    );
    assert_eq!(bench.router.book().switch(&que(QUEUE)), None);
}

/// The queue is paused between the router's reservation request and agent-state's reply. A phone that is already ringing keeps
/// ringing.
#[test]
fn after_a_pause_no_new_phone_rings_and_a_ringing_one_goes_on() {
    let definitions = vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, definitions);
    ["anna", "ben"].iter().for_each(|name| bench.comes(name));
    ["c1", "c2"].iter().for_each(|name| bench.queues(name, &[]));
    bench.granted("r0-1-1", 1);
    bench.told();
    assert_eq!(bench.switch(QUEUE, QueueMode::Paused), Ok(1));
    assert_eq!(bench.told(), "que_aurora is paused by ada\n");
    bench.granted("r0-1-2", 2);
    assert_eq!(bench.told(), "→ release agt_ben token 2\n");
    bench.tell_contacts(vec![connected("c1", "r0-1-1", "anna")]);
    assert!(bench.told().contains("accepted ctc_c1 by agt_anna"));
}

#[test]
fn a_drained_queue_serves_its_waiting_contacts_and_turns_new_ones_away() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.queues("c1", &[]);
    assert_eq!(bench.switch(QUEUE, QueueMode::Drained), Ok(1));
    bench.told();
    bench.queues("c2", &[]);
    assert_eq!(bench.told(), "turned away ctc_c2, 1 wait\n→ turn away ctc_c2 from a drained queue\n");
    // The next owner remembers the reason and tells the node again.
    let mut bench = bench.restarted(2);
    assert!(bench.told().contains("→ turn away ctc_c2 from a drained queue\n"));
    bench.tell_contacts(vec![flowed_out("c2"), ended("c2")]);
    bench.told();
    bench.comes("anna");
    assert_eq!(bench.told(), "→ reserve agt_anna for ctc_c1 until 15000: ofr_r0-2-1\n");
    assert_eq!(bench.switch(QUEUE, QueueMode::Open), Ok(1));
    bench.queues("c3", &[]);
    assert!(bench.told().ends_with("queued ctc_c3 at 2\n"));
}

#[test]
fn a_queue_that_is_not_defined_cannot_be_paused() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE)]);
    assert_eq!(bench.switch("gone", QueueMode::Paused), Err(OrderRefused::UnknownQueue(que("gone"))));
}
