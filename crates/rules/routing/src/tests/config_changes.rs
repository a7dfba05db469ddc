//! The configuration changes while contacts wait. Each test is a cell of the table in `docs/configure/document.md`.

use super::bench::*;
use super::shares::{of, sharing};
use super::*;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

/// The queue of the bench, with these needs, and offers that ring for 20 s.
fn strict(name: &str, skills: &[&str]) -> DirectoryFact {
    let (required_skills, offer_timeout_ms) = (clauses(skills), Millis::from_secs(20));
    DirectoryFact::QueueDefined(Queue { required_skills, offer_timeout_ms, ..samples::queue(name) })
}

fn skill(name: &str) -> DirectoryFact {
    DirectoryFact::SkillDefined(Skill { skill_id: SkillId::from_name(name).unwrap(), name: name.to_owned() })
}

fn retired(kind: DefinitionKind, key: &str) -> DirectoryFact {
    DirectoryFact::DefinitionRetired { kind, key: key.to_owned() }
}

impl RouterFixture {
    fn applies(&mut self, changes: Vec<DirectoryFact>) {
        let begin = samples::revision(self.directory.len() as u64 + 1, self.now.0);
        self.now = self.now + Millis(1);
        self.define(std::iter::once(begin).chain(changes).collect());
    }
}

/// FreeSWITCH #1822 and FusionPBX #2712: the caller hears music for ever beside a free agent.
#[test]
fn a_contact_in_a_deleted_queue_is_served_by_the_plan_it_came_with() {
    let last = Step { after_ms: Millis::from_secs(10), priority: Some(-3), ..Step::default() };
    let DirectoryFact::QueueDefined(mut it) = strict(QUEUE, &["german"]) else { panic!("a queue") };
    it.plan.steps = vec![last];
    let mut bench = RouterFixture::new(1, vec![DirectoryFact::QueueDefined(it), agent("anna", &["german"])]);
    bench.queues("c1", &["german"]);
    bench.applies(vec![retired(DefinitionKind::Queue, "que_aurora"), queue("renamed")]);
    bench.wait(Millis::from_secs(10));
    assert!(bench.told().contains("step 1 of ctc_c1 after 10 s: priority -3, needs skl_german"));
    bench.comes("anna");
    assert_eq!(bench.told(), "→ reserve agt_anna for ctc_c1 until 30001: ofr_r0-1-1\n");
    // An offer that was declined is made again after the time that the queue had set.
    bench.granted("r0-1-1", 7);
    bench.tell_contacts(vec![declined("c1", "r0-1-1", "anna")]);
    bench.told();
    bench.wait(Millis::from_secs(29));
    assert_eq!(bench.told(), "");
    bench.wait(Millis::from_secs(1));
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_caller_whose_queue_is_deleted_during_the_greeting_waits_by_its_last_plan() {
    let plan = QueuePlan { tier: 3, ..QueuePlan::default() };
    let mut bench = RouterFixture::new(1, vec![queue_with(QUEUE, plan), agent("anna", &[])]);
    bench.applies(vec![retired(DefinitionKind::Queue, "que_aurora")]);
    bench.queues("c1", &[]);
    assert_eq!(bench.router.book().waiting(&contact_id("c1")).unwrap().plan.tier, 3);
    assert_eq!(bench.router.queue_board(&QueueId::from_name(QUEUE).unwrap()).unwrap().waiting_count, 1);
    bench.comes("anna");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_contact_whose_skill_is_renamed_needs_what_its_queue_requires_now() {
    let known = vec![skill("dutch"), strict(QUEUE, &["dutch"]), agent("anna", &["dutch"]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, known);
    bench.comes("ben");
    bench.queues("c1", &["dutch"]);
    bench.told();
    bench.applies(vec![
        retired(DefinitionKind::Skill, "skl_dutch"),
        skill("nl"),
        strict(QUEUE, &["nl"]),
        agent("anna", &["nl"]),
    ]);
    assert_eq!(bench.told(), "replanned ctc_c1 after 0 s by routing: priority 0, needs skl_nl\n");
    // A caller who heard the greeting meanwhile asks with the old skill.
    bench.queues("c2", &["dutch"]);
    assert_eq!(bench.told(), "queued ctc_c2 at 2\n", "not for ben, who speaks no Dutch");
    bench.comes("anna");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_contact_whose_skill_and_queue_are_deleted_can_go_to_any_agent() {
    let known = vec![skill("dutch"), strict(QUEUE, &["dutch"]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, known);
    bench.comes("ben");
    bench.queues("c1", &["dutch"]);
    bench.told();
    bench.applies(vec![
        retired(DefinitionKind::Skill, "skl_dutch"),
        retired(DefinitionKind::Queue, "que_aurora"),
    ]);
    let told = bench.told();
    assert!(told.contains("by routing: priority 0, needs \n→ reserve agt_ben for ctc_c1"), "{told}");
}

#[test]
fn a_contact_of_a_deleted_company_is_served() {
    let mut known = sharing("far", Share::default()).to_vec();
    known.push(agent("anna", &[]));
    let mut bench = RouterFixture::new(1, known);
    bench.tell_contacts(vec![of("far", requested("c1", 0, Timestamp(0), &[]))]);
    bench.applies(vec![
        retired(DefinitionKind::Company, "cmp_far"),
        retired(DefinitionKind::Queue, "que_far"),
    ]);
    bench.comes("anna");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_deleted_agent_is_offered_nothing_more_and_its_own_contacts_go_to_others() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    bench.queues("c1", &[]);
    bench.granted("r0-1-1", 7);
    let push = SupervisorAction::Push {
        contact_id: contact_id("c2"),
        agent_id: agent_id("anna"),
        for_ms: Millis::from_secs(60),
    };
    bench.queues("c2", &[]);
    let order =
        SupervisorCommand { what: push, author: "ada".to_owned(), reason: "knows the case".to_owned() };
    assert_eq!(bench.router.order(bench.now, &order), Ok(1));
    bench.take_outputs();
    bench.told();
    bench.applies(vec![retired(DefinitionKind::Agent, "agt_anna")]);
    assert_eq!(bench.told(), "opened ctc_c2, not agt_anna alone: signed out\n", "and the phone rings on");
    bench.comes("ben");
    assert!(bench.told().contains("→ reserve agt_ben for ctc_c2"));
}

#[test]
fn new_skills_of_an_agent_count_for_waiting_contacts_at_once() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.comes("anna");
    bench.queues("c1", &["german"]);
    assert_eq!(bench.told(), "queued ctc_c1 at 1\n");
    bench.applies(vec![agent("anna", &["german"])]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    // The offer that rings is not taken back when the agent loses the skill.
    bench.granted("r0-1-1", 7);
    bench.told();
    bench.applies(vec![agent("anna", &[])]);
    assert_eq!(bench.told(), "");
}

/// A callback waits by the plan that it came with. After an attempt that failed, it comes back by the plan of that time.
#[test]
fn a_promised_callback_keeps_its_plan_until_the_next_attempt() {
    let tier = |tier| queue_with(QUEUE, QueuePlan { tier, ..QueuePlan::default() });
    let mut bench = RouterFixture::new(1, vec![tier(1), agent("anna", &[])]);
    let called_in_vain = || call("c1").flowed_out(FlowOutReason::CallbackFailed);
    bench.tell_contacts(vec![requested("c1", 0, Timestamp(0), &[])]);
    bench.tell_contacts(vec![call("c1").flowed_out(FlowOutReason::CallbackPromised)]);
    bench.tell_contacts(vec![again("c1", 2, QUEUE, Timestamp(0))]);
    bench.applies(vec![tier(2)]);
    let waits_in = |bench: &RouterFixture| bench.router.book().waiting(&contact_id("c1")).unwrap().plan.tier;
    assert_eq!(waits_in(&bench), 1);
    bench.tell_contacts(vec![called_in_vain(), again("c1", 3, QUEUE, Timestamp(0))]);
    assert_eq!(waits_in(&bench), 2);
}

#[test]
fn a_promised_callback_needs_no_deleted_skill_and_no_deleted_agent() {
    let known = vec![skill("dutch"), strict(QUEUE, &["dutch"]), agent("anna", &["dutch"]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, known);
    bench.comes("ben");
    let mut owned = requested("c1", 0, Timestamp(0), &["dutch"]);
    if let ContactFact::ContactQueueRequested { owner, keeps_place, .. } = &mut owned {
        *owner = Some(Owner { agent_id: agent_id("anna"), until: Timestamp(3_600_000) });
        *keeps_place = true;
    }
    bench.tell_contacts(vec![owned]);
    assert!(!bench.told().contains("→ reserve"), "it belongs to anna");
    bench.applies(vec![
        retired(DefinitionKind::Agent, "agt_anna"),
        retired(DefinitionKind::Skill, "skl_dutch"),
        strict(QUEUE, &[]),
    ]);
    let told = bench.told();
    assert!(told.contains("→ reserve agt_ben for ctc_c1"), "{told}");
}
