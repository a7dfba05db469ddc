//! A company that requires a certification is served by certified agents alone, on every path to an agent.

use crate::tests::bench::*;
use crate::tests::*;
use trunkline_model::facts::*;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::*;

fn certified(name: &str, until_ms: i64) -> DirectoryFact {
    DirectoryFact::CertificationGranted(samples::certification(name, "aurora", Timestamp(until_ms)))
}

fn revoked(name: &str, revoked_at: Timestamp) -> DirectoryFact {
    let author = "sven".to_owned();
    DirectoryFact::CertificationRevoked {
        company_id: id("cmp_aurora"),
        agent_id: agent_id(name),
        author,
        revoked_at,
    }
}

/// Anna is ready and speaks German. She has no certification.
fn gated(plan: QueuePlan) -> RouterFixture {
    let company = Company { exam: Some(Box::new(samples::exam("aurora"))), ..samples::company("aurora") };
    let definitions =
        vec![DirectoryFact::CompanyDefined(company), queue_with(QUEUE, plan), agent("anna", &["german"])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.comes("anna");
    bench
}

#[test]
fn a_caller_waits_for_a_certified_agent_and_the_explanation_says_so() {
    let mut bench = gated(QueuePlan::default());
    bench.queues("c1", &["german"]);
    assert!(!bench.told().contains("reserve"));
    let it = bench.router.explain(&contact_id("c1")).unwrap();
    assert_eq!((it.why.as_str(), it.candidates[0].reason), ("not_certified", PassedOverReason::NotCertified));
    assert_eq!(it.releases(), ["an agent with its skills is certified for cmp_aurora"]);
    bench.define(vec![certified("anna", 60_000)]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_step_that_drops_every_skill_keeps_the_gate() {
    let step = Step { after_ms: Millis(1_000), required_skills: Some(Vec::new()), ..Step::default() };
    let mut bench = gated(QueuePlan { steps: vec![step], ..QueuePlan::default() });
    bench.queues("c1", &["dutch"]);
    bench.wait(Millis(2_000));
    assert!(!bench.told().contains("reserve"));
    assert_eq!(bench.router.explain(&contact_id("c1")).unwrap().why, WaitReason::NotCertified);
}

#[test]
fn a_contact_is_neither_pushed_nor_promised_to_an_uncertified_agent() {
    let mut bench = gated(QueuePlan::default());
    bench.queues("c1", &[]);
    let refused = OrderRefused::InVain { agent_id: agent_id("anna"), reason: OpenedReason::NotCertified };
    assert_eq!(bench.push("c1", "anna"), Err(refused));
    let mut promised = requested("c2", 0, bench.now, &[]);
    let ContactFact::ContactQueueRequested { owner, .. } = &mut promised else { panic!("{promised:?}") };
    *owner = Some(Owner { agent_id: agent_id("anna"), until: Timestamp(60_000) });
    bench.tell_contacts(vec![promised]);
    let told = bench.told();
    assert!(
        told.contains("opened ctc_c2, not agt_anna alone: not certified") && !told.contains("reserve"),
        "{told}"
    );
}

#[test]
fn an_expiry_stops_offers_without_any_fact_and_under_the_next_owner() {
    let mut bench = gated(QueuePlan::default());
    bench.define(vec![certified("anna", 5_000)]);
    let mut bench = bench.restarted(2);
    bench.wait(Millis(5_000));
    bench.queues("c1", &[]);
    assert!(!bench.told().contains("reserve"));
}

#[test]
fn a_reservation_that_is_granted_after_a_revocation_makes_no_offer() {
    let mut bench = gated(QueuePlan::default());
    bench.define(vec![certified("anna", 60_000)]);
    bench.queues("c1", &[]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    bench.define(vec![revoked("anna", bench.now)]);
    bench.granted("r0-1-1", 1);
    assert_eq!(bench.router.book().offers().count(), 0);
    assert!(bench.told().contains("release"));
}

#[test]
fn the_gate_of_one_company_leaves_the_same_skills_open_to_another() {
    let mut bench = gated(QueuePlan::default());
    bench.queues("c1", &[]);
    let other = samples::Call { company_id: id("cmp_boreal"), queue_id: id("que_boreal"), ..call("c2") };
    let queue = Queue { company_id: id("cmp_boreal"), ..samples::queue("boreal") };
    bench.define(vec![DirectoryFact::QueueDefined(queue)]);
    bench.tell_contacts(vec![other.requested()]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c2"));
}
