//! An agent with overdue news gets no contact of that company, until the release or the expiry of the hold.

use crate::tests::bench::*;
use crate::tests::*;
use trunkline_directory_rules::NEWS_HOLD_TIME;
use trunkline_model::facts::*;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::*;

impl RouterFixture {
    fn holds(&mut self, held: &[&str], released: &[&str]) {
        let ids = |names: &[&str]| names.iter().map(|it| agent_id(it)).collect();
        self.define(vec![DirectoryFact::NewsHoldsChanged {
            company_id: id("cmp_aurora"),
            held_agent_ids: ids(held),
            released_agent_ids: ids(released),
            expires_at: self.now + NEWS_HOLD_TIME,
        }]);
    }
}

/// Anna is ready and held. Ben is signed out.
fn anna_held(plan: QueuePlan) -> RouterFixture {
    let company = DirectoryFact::CompanyDefined(samples::company("aurora"));
    let definitions =
        vec![company, queue_with(QUEUE, plan), queue("rest"), agent("anna", &[]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.comes("anna");
    bench.holds(&["anna"], &[]);
    bench
}

#[test]
fn a_caller_waits_until_the_release_or_the_expiry_and_the_explanation_says_why() {
    let ends: [fn(&mut RouterFixture); 2] = [|it| it.holds(&[], &["anna"]), |it| it.wait(Millis(1))];
    for end in ends {
        let mut bench = anna_held(QueuePlan::default()).restarted(2);
        bench.queues("c1", &[]);
        bench.wait(NEWS_HOLD_TIME - Millis(1));
        assert!(!bench.told().contains("reserve"));
        let it = bench.router.explain(&contact_id("c1")).unwrap();
        assert_eq!((it.why.as_str(), it.candidates[0].reason), ("unread_news", PassedOverReason::UnreadNews));
        assert_eq!(
            it.releases(),
            ["an agent who can serve it signs in", "an agent with its skills confirms the overdue news"]
        );
        end(&mut bench);
        assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    }
}

#[test]
fn a_held_agent_is_passed_over_and_still_gets_the_contacts_of_another_company() {
    let mut bench = anna_held(QueuePlan::default());
    bench.comes("ben");
    bench.queues("c1", &[]);
    bench.granted("r0-1-1", 1);
    let other = samples::Call { company_id: id("cmp_boreal"), queue_id: id("que_boreal"), ..call("c2") };
    let queue = Queue { company_id: id("cmp_boreal"), ..samples::queue("boreal") };
    bench.define(vec![DirectoryFact::QueueDefined(queue)]);
    bench.tell_contacts(vec![other.requested()]);
    let told = bench.told();
    assert!(told.contains("has unread news") && told.contains("→ reserve agt_anna for ctc_c2"), "{told}");
}

#[test]
fn a_push_is_refused_a_promised_contact_waits_and_a_new_hold_stops_a_pending_offer() {
    let mut bench = anna_held(QueuePlan::default());
    let mut promised = requested("c1", 0, bench.now, &[]);
    let ContactFact::ContactQueueRequested { owner, .. } = &mut promised else { panic!("{promised:?}") };
    *owner = Some(Owner { agent_id: agent_id("anna"), until: Timestamp(60_000) });
    bench.tell_contacts(vec![promised]);
    let refused = OrderRefused::InVain { agent_id: agent_id("anna"), reason: OpenedReason::UnreadNews };
    assert_eq!(bench.push("c1", "anna"), Err(refused));
    bench.comes("ben");
    assert!(!bench.told().contains("reserve"));
    let releases = bench.router.explain(&contact_id("c1")).unwrap().releases();
    assert_eq!(releases[0], "agt_anna confirms the overdue news");
    bench.holds(&[], &["anna"]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    bench.holds(&["anna"], &[]);
    bench.granted("r0-1-1", 1);
    assert_eq!(bench.router.book().offers().count(), 0);
}

#[test]
fn a_held_supervisor_can_take_a_call_over() {
    let mut bench = anna_held(QueuePlan::default());
    let [ben, anna] = ["ben", "anna"].map(|name| samples::Call { agent_id: agent_id(name), ..call("c1") });
    bench.tell_contacts(vec![ben.consults(&anna, true)]);
    bench.granted("r0-1-1", 1);
    assert_eq!(bench.router.book().offers().count(), 1);
}

#[test]
fn for_exits_a_held_agent_is_not_ready_and_a_change_of_holds_postpones_none() {
    use Unserved::{NobodyCan, NobodyReady, NobodySignedIn};
    for (unserved, signed_in, leaves) in [
        (NobodyCan, false, false),
        (NobodySignedIn, true, false),
        (NobodySignedIn, false, true),
        (NobodyReady, true, true),
    ] {
        let to = Destination::Queue(id("que_rest"));
        let exits = vec![Exit { when: ExitCause::Unserved(unserved), after_ms: Millis(10_000), to }];
        let mut bench = anna_held(QueuePlan { exits, ..QueuePlan::default() });
        bench.queues("c1", &[]);
        if !signed_in {
            bench.tell_agents(vec![signed_out("anna")]);
        }
        bench.wait(Millis(9_000));
        bench.holds(&["anna", "ben"], &[]);
        assert!(!bench.told().contains("turned away"));
        bench.wait(Millis(1_000));
        assert_eq!(bench.told().contains("turned away"), leaves, "{unserved:?} {signed_in}");
    }
}
