//! Contacts that are an agent's next, before all others: pushed to the agent, or pulled by it.

use crate::tests::bench::*;
use crate::tests::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

impl RouterFixture {
    fn decide(&mut self, what: SupervisorAction) -> Result<u32, OrderRefused> {
        let order =
            SupervisorCommand { what, author: "ada".to_owned(), reason: "a guest of the house".to_owned() };
        let answer = self.router.order(self.now, &order);
        self.take_outputs();
        answer
    }

    pub(crate) fn push(&mut self, contact: &str, agent: &str) -> Result<u32, OrderRefused> {
        let (contact_id, agent_id) = (contact_id(contact), agent_id(agent));
        self.decide(SupervisorAction::Push { contact_id, agent_id, for_ms: Millis::from_secs(60) })
    }

    fn pull(&mut self, contact: &str, agent: &str) -> Result<u32, OrderRefused> {
        self.decide(SupervisorAction::Pull { contact_id: contact_id(contact), agent_id: agent_id(agent) })
    }
}

fn refused(agent: &str, reason: OpenedReason) -> Result<u32, OrderRefused> {
    Err(OrderRefused::InVain { agent_id: agent_id(agent), reason })
}

#[test]
fn a_pushed_contact_comes_before_all_others_and_its_agent_needs_no_skill_for_it() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &["german"])]);
    ["c1", "c2"].iter().for_each(|name| bench.queues(name, &[]));
    bench.queues("guest", &["german"]);
    bench.told();
    assert_eq!(bench.push("guest", "anna"), refused("anna", OpenedReason::SignedOut));
    bench.comes("anna");
    bench.told();
    assert_eq!(bench.push("guest", "anna"), Ok(1), "though it has been asked for another");
    assert_eq!(bench.told(), "ctc_guest wants agt_anna until 60000 by ada\n");
    let pushed = bench.own.iter().flat_map(|outcome| &outcome.facts).next_back().unwrap();
    assert!(matches!(pushed.fact, RoutingFact::AgentWanted { unskilled: true, .. }), "{pushed:?}");
    // Ben can do what the guest needs, and does not get it.
    bench.comes("ben");
    assert_eq!(bench.told(), "→ reserve agt_ben for ctc_c2 until 15000: ofr_r0-1-2\n");
    bench.refused("r0-1-1", "NOT_READY");
    bench.told();
    bench.wait(Millis(1_000));
    let told = bench.told();
    assert!(told.contains("→ reserve agt_anna for ctc_guest"), "before c1, who was there first: {told}");
    assert_eq!(bench.router.explain(&contact_id("guest")).unwrap().place, 3, "it has no other place for it");
}

/// A person pushes a contact on purpose. So a pause of the agent does not end the wait; only its time or a
/// missing phone does.
#[test]
fn a_contact_pushed_to_a_paused_agent_is_its_next_until_its_time_is_over() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.tell_agents(vec![signed_in("anna"), registered("anna")]);
    ["c1", "c2", "c3"].iter().for_each(|name| bench.queues(name, &[]));
    assert_eq!((bench.push("c3", "anna"), bench.push("c2", "anna")), (Ok(1), Ok(1)));
    // The same holds under the next owner.
    let mut bench = bench.restarted(2);
    bench.told();
    bench.tell_agents(vec![ready("anna")]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c2"), "among its next ones who came first");
    bench.wait(Millis::from_secs(60));
    let told = bench.told();
    assert!(told.contains("opened ctc_c3, not agt_anna alone: waited long enough\n"), "{told}");
}

#[test]
fn an_agent_pulls_one_contact_at_a_time_and_only_where_the_queue_allows_it() {
    let open = QueuePlan { pullable: true, ..QueuePlan::default() };
    let definitions = vec![queue_with(QUEUE, open), queue("closed"), agent("anna", &["german"])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.tell_agents(vec![signed_in("anna"), registered("anna")]);
    ["c1", "c2", "c3"].iter().for_each(|name| bench.queues(name, &[]));
    bench.queues("dutch", &["dutch"]);
    bench.tell_contacts(vec![to_queue("other", "closed", bench.now)]);
    bench.told();
    let closed = QueueId::from_name("closed").unwrap();
    assert_eq!(bench.pull("other", "anna"), Err(OrderRefused::NotPullable(closed)));
    assert_eq!(bench.pull("dutch", "anna"), refused("anna", OpenedReason::LacksSkill));
    assert_eq!(bench.pull("nobody", "anna"), Err(OrderRefused::NotWaiting(contact_id("nobody"))));
    assert_eq!(bench.told(), "");
    assert_eq!(bench.pull("c2", "anna"), Ok(1));
    assert_eq!(bench.pull("c3", "anna"), Err(OrderRefused::TakesAnother(agent_id("anna"))));
    assert_eq!(bench.told(), "ctc_c2 wants agt_anna until 30000 by ada\n");
    // Anna was not ready when she pulled the contact. She becomes ready and gets it.
    bench.tell_agents(vec![ready("anna")]);
    assert_eq!(bench.told(), "→ reserve agt_anna for ctc_c2 until 15000: ofr_r0-1-1\n");
}
