//! Contacts that want one agent: for how long, and what ends the wait.

use crate::tests::bench::*;
use crate::tests::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

/// The same contact, with a caller digest.
pub(crate) fn called_by(mut fact: ContactFact, caller: u64) -> ContactFact {
    if let ContactFact::ContactQueueRequested { caller_digest, .. } = &mut fact {
        *caller_digest = CallerDigest::new(caller);
    }
    fact
}

/// A caller who talked to an agent within the last minute waits for that agent for ten seconds.
fn last_agent(wait_if_busy: bool) -> QueuePlan {
    let (within_ms, for_ms) = (Millis::from_secs(60), Millis::from_secs(10));
    QueuePlan { last_agent: Some(LastAgent { within_ms, for_ms, wait_if_busy }), ..QueuePlan::default() }
}

fn in_vain(agent: &str, reason: OpenedReason) -> OrderRefused {
    OrderRefused::InVain { agent_id: agent_id(agent), reason }
}

impl RouterFixture {
    /// A call that an agent answers at once and ends at once.
    fn talks(&mut self, name: &str, caller: u64, offer: &str, agent: &str, token: u64) {
        self.tell_contacts(vec![called_by(requested(name, 0, self.now, &[]), caller)]);
        self.granted(offer, token);
        self.tell_agents(vec![reserved(agent, offer, name, token, 1), accepted(agent, offer, name, token)]);
        self.tell_contacts(vec![connected(name, offer, agent), ended(name)]);
        self.tell_agents(vec![released(agent, offer, name, token, ReleaseOutcome::Completed)]);
    }

    fn wants(&mut self, contact: &str, agent: &str, for_s: i64) -> Result<u32, OrderRefused> {
        let what = SupervisorAction::Want {
            contact_id: contact_id(contact),
            agent_id: agent_id(agent),
            for_ms: Millis::from_secs(for_s),
            wait_if_busy: true,
        };
        let order = SupervisorCommand { what, author: "ada".to_owned(), reason: "knows the case".to_owned() };
        let answer = self.router.order(self.now, &order);
        self.take_outputs();
        answer
    }
}

/// Ben has talked to caller 7. He has been idle for less long than Anna.
fn ben_knows_seven(plan: QueuePlan) -> RouterFixture {
    let definitions = vec![queue_with(QUEUE, plan), agent("anna", &["german"]), agent("ben", &[])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.comes("ben");
    bench.talks("old", 7, "r0-1-1", "ben", 1);
    bench.wait(Millis(5));
    bench.comes("anna");
    bench.wait(Millis(5));
    bench.tell_agents(vec![not_ready("ben"), ready("ben")]);
    bench.told();
    bench
}

#[test]
fn a_caller_gets_the_agent_it_talked_to_last_though_others_are_idle_longer() {
    let mut bench = ben_knows_seven(last_agent(false));
    // Another caller gets the agent who has been idle longest.
    bench.tell_contacts(vec![called_by(requested("other", 0, bench.now, &[]), 8)]);
    assert!(bench.told().ends_with("→ reserve agt_anna for ctc_other until 15010: ofr_r0-1-2\n"));
    bench.tell_contacts(vec![abandoned("other")]);
    // A restart changes nothing, because routing's own log says which agent each caller talked to.
    let mut bench = bench.restarted(2);
    bench.told();
    bench.tell_contacts(vec![called_by(requested("new", 0, bench.now, &[]), 7)]);
    assert_eq!(
        bench.told(),
        "queued ctc_new at 1, wants agt_ben until 10010\n\
         → reserve agt_ben for ctc_new until 15010: ofr_r0-2-1\n"
    );
    bench.granted("r0-2-1", 5);
    assert!(bench.told().contains("not agt_anna (another agent is wanted first)"));
}

#[test]
fn a_caller_who_talked_too_long_ago_or_has_no_number_gets_any_agent() {
    for (caller, after_s, expected) in [(7, 59, "agt_ben"), (7, 60, "agt_anna"), (0, 0, "agt_anna")] {
        let mut bench = ben_knows_seven(last_agent(false));
        bench.wait(Millis::from_secs(after_s));
        bench.tell_contacts(vec![called_by(requested("new", 0, bench.now, &[]), caller)]);
        assert!(bench.told().contains(&format!("→ reserve {expected} for ctc_new")), "{caller} {after_s}");
    }
}

/// The log holds a caller's digest only where a queue of the company asks for it.
#[test]
fn the_log_has_no_digest_of_callers_whose_company_does_not_ask_for_it() {
    let digests = |plan: QueuePlan| {
        let bench = ben_knows_seven(plan);
        let facts = bench.own.iter().flat_map(|outcome| &outcome.facts);
        facts
            .filter(|it| matches!(it.fact, RoutingFact::ContactQueued { caller_digest: Some(_), .. }))
            .count()
    };
    assert_eq!((digests(QueuePlan::default()), digests(last_agent(false))), (0, 1));
}

/// Prevents: a caller is held for an agent who is not there.
#[test]
fn a_contact_does_not_wait_for_an_agent_who_cannot_serve_it_now() {
    for (before, why) in [
        (vec![signed_out("ben")], "signed out"),
        (vec![not_ready("ben")], "not ready"),
        (vec![reserved("ben", "r9-9-9", "x", 9, 1), accepted("ben", "r9-9-9", "x", 9)], "busy"),
        (vec![unregistered("ben")], "no reachable device"),
    ] {
        let mut bench = ben_knows_seven(last_agent(false));
        bench.tell_agents(before);
        bench.told();
        bench.tell_contacts(vec![called_by(requested("new", 0, bench.now, &[]), 7)]);
        let told = bench.told();
        assert!(told.contains(&format!("opened ctc_new, not agt_ben alone: {why}\n")), "{told}");
        assert!(told.ends_with("→ reserve agt_anna for ctc_new until 15010: ofr_r0-1-2\n"), "{told}");
    }
}

#[test]
fn a_contact_waits_for_a_busy_agent_for_its_time_only_and_keeps_its_place() {
    let mut bench = ben_knows_seven(last_agent(true));
    bench.tell_agents(vec![
        not_ready("anna"),
        reserved("ben", "r9-9-9", "x", 9, 1),
        accepted("ben", "r9-9-9", "x", 9),
    ]);
    bench.tell_contacts(vec![called_by(requested("c1", 0, bench.now, &[]), 7)]);
    bench.wait(Millis(1_000));
    bench.queues("c2", &[]);
    bench.told();
    bench.tell_agents(vec![ready("anna")]);
    assert_eq!(bench.told(), "→ reserve agt_anna for ctc_c2 until 16010: ofr_r0-1-2\n", "not the first");
    let why = bench.router.explain(&contact_id("c1")).unwrap();
    assert_eq!((why.place, why.why.as_str()), (1, "waits_for_agent"));
    assert_eq!(
        why.releases(),
        ["agt_ben becomes free", "any agent who can serve it may get it, from 1970-01-01T00:00:10.010Z on"]
    );
    bench.refused("r0-1-2", "ALREADY_RESERVED");
    bench.told();
    bench.wait(Millis(8_999));
    let told = bench.told();
    assert!(told.contains("→ reserve agt_anna for ctc_c2"), "{told}");
    bench.refused("r0-1-3", "ALREADY_RESERVED");
    bench.told();
    bench.wait(Millis(1_000));
    let told = bench.told();
    assert!(told.starts_with("opened ctc_c1, not agt_ben alone: waited long enough\n"), "{told}");
    assert!(told.contains("→ reserve agt_anna for ctc_c1"), "before who came later: {told}");
}

#[test]
fn a_busy_agent_who_becomes_free_gets_the_contact_that_waits_for_it() {
    let mut bench = ben_knows_seven(last_agent(true));
    bench.tell_agents(vec![reserved("ben", "r9-9-9", "x", 9, 1), accepted("ben", "r9-9-9", "x", 9)]);
    bench.tell_contacts(vec![called_by(requested("c1", 0, bench.now, &[]), 7)]);
    assert_eq!(bench.told(), "queued ctc_c1 at 1, wants agt_ben until 10010\n", "though Anna is free");
    bench.wait(Millis(3_000));
    bench.tell_agents(vec![released("ben", "r9-9-9", "x", 9, ReleaseOutcome::Completed)]);
    assert_eq!(bench.told(), "→ reserve agt_ben for ctc_c1 until 18010: ofr_r0-1-2\n");
}

/// Two contacts want the same agent. The second is not to wait for a busy agent, so it is opened to all
/// agents at once.
#[test]
fn a_contact_that_loses_its_agent_to_another_one_is_offered_to_the_next_agent_at_once() {
    let mut bench = ben_knows_seven(last_agent(false));
    let call = |name: &str| called_by(requested(name, 0, Timestamp(10), &[]), 7);
    bench.tell_contacts(vec![call("c1"), call("c2")]);
    assert_eq!(
        bench.told(),
        "queued ctc_c1 at 1, wants agt_ben until 10010\n\
         queued ctc_c2 at 2, wants agt_ben until 10010\n\
         opened ctc_c2, not agt_ben alone: busy\n\
         → reserve agt_ben for ctc_c1 until 15010: ofr_r0-1-2\n\
         → reserve agt_anna for ctc_c2 until 15010: ofr_r0-1-3\n"
    );
}

#[test]
fn a_contact_that_its_agent_declines_is_open_to_all_agents() {
    let mut bench = ben_knows_seven(last_agent(true));
    bench.tell_contacts(vec![called_by(requested("c1", 0, bench.now, &[]), 7)]);
    bench.granted("r0-1-2", 2);
    bench.told();
    bench.tell_contacts(vec![declined("c1", "r0-1-2", "ben")]);
    let told = bench.told();
    assert!(told.contains("opened ctc_c1, not agt_ben alone: missed this contact\n"), "{told}");
    assert!(told.contains("→ reserve agt_anna for ctc_c1"), "{told}");
}

/// A contact that has waited in one queue does not wait for one agent in the next.
#[test]
fn a_contact_that_comes_from_another_queue_wants_no_particular_agent() {
    let mut bench = ben_knows_seven(last_agent(true));
    bench.tell_agents(vec![reserved("ben", "r9-9-9", "x", 9, 1), accepted("ben", "r9-9-9", "x", 9)]);
    bench.tell_contacts(vec![called_by(again("c1", 2, QUEUE, bench.now), 7)]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
}

#[test]
fn a_contact_waits_for_the_owner_named_by_an_order_also_after_a_restart() {
    let definitions = vec![queue(QUEUE), agent("anna", &[]), agent("ben", &["german"])];
    let mut bench = RouterFixture::new(1, definitions);
    bench.comes("ben");
    bench.tell_agents(vec![reserved("ben", "r9-9-9", "x", 9, 1), accepted("ben", "r9-9-9", "x", 9)]);
    bench.queues("c1", &["german"]);
    bench.told();
    assert_eq!(bench.wants("c1", "ben", 30), Ok(1));
    assert_eq!(bench.told(), "ctc_c1 wants agt_ben until 30000 by ada\n");
    let mut bench = bench.restarted(2);
    assert_eq!(bench.router.explain(&contact_id("c1")).unwrap().why.as_str(), "waits_for_agent");
    bench.told();
    // The router refuses invalid commands, with a reason.
    for (contact, agent, for_s, refused) in [
        ("c9", "ben", 5, OrderRefused::NotWaiting(contact_id("c9"))),
        ("c1", "ben", 0, OrderRefused::BadSpan(Millis(0))),
        ("c1", "ben", 3_601, OrderRefused::BadSpan(Millis(3_601_000))),
        ("c1", "nobody", 5, in_vain("nobody", OpenedReason::SignedOut)),
        ("c1", "anna", 5, in_vain("anna", OpenedReason::SignedOut)),
    ] {
        assert_eq!(bench.wants(contact, agent, for_s), Err(refused));
        assert_eq!(bench.told(), "");
    }
    bench.comes("anna");
    let lacks = in_vain("anna", OpenedReason::LacksSkill);
    assert_eq!(bench.wants("c1", "anna", 5), Err(lacks));
    bench.wait(Millis(30_000));
    assert!(bench.told().contains("opened ctc_c1, not agt_ben alone: waited long enough\n"));
}

/// The command arrives between the router's reservation request and agent-state's reply.
#[test]
fn a_reservation_is_given_back_when_the_contact_wants_another_agent_meanwhile() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    bench.wait(Millis(10));
    bench.comes("ben");
    bench.queues("c1", &[]);
    assert_eq!(bench.wants("c1", "ben", 30), Ok(1));
    bench.told();
    bench.granted("r0-1-1", 4);
    assert_eq!(
        bench.told(),
        "→ release agt_anna token 4\n→ reserve agt_ben for ctc_c1 until 15010: ofr_r0-1-2\n"
    );
}

#[test]
fn a_contact_that_wants_one_agent_rings_only_at_that_agent_s_phone() {
    let ring = Ring { at_once: 2, most: 2, ..Ring::default() };
    let mut bench = ben_knows_seven(QueuePlan { ring, ..last_agent(false) });
    bench.tell_contacts(vec![called_by(requested("c1", 0, bench.now, &[]), 7)]);
    bench.granted("r0-1-2", 2);
    let told = bench.told();
    assert!(told.contains("→ reserve agt_ben for ctc_c1") && !told.contains("→ reserve agt_anna"), "{told}");
    bench.tell_contacts(vec![declined("c1", "r0-1-2", "ben")]);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    // A contact that wants no one agent rings at both.
    bench.tell_contacts(vec![abandoned("c1")]);
    bench.refused("r0-1-3", "CONTACT_RESERVED");
    bench.told();
    bench.queues("c2", &[]);
    let told = bench.told();
    assert!(
        told.contains("→ reserve agt_anna for ctc_c2") && told.contains("→ reserve agt_ben for ctc_c2"),
        "{told}"
    );
}

/// The same contact, belonging to this agent.
fn owned(mut fact: ContactFact, agent: &str, until: Timestamp) -> ContactFact {
    if let ContactFact::ContactQueueRequested { owner, .. } = &mut fact {
        *owner = Some(Owner { agent_id: agent_id(agent), until });
    }
    fact
}

/// Prevents: the caller was promised Ben, and gets whichever agent is free.
#[test]
fn a_contact_promised_an_agent_waits_while_the_agent_is_away_and_comes_first_afterwards() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    let (now, until) = (bench.now, bench.now + Millis::from_secs(3_600));
    bench.tell_contacts(vec![owned(requested("mine", 0, now, &["german"]), "ben", until)]);
    assert_eq!(bench.told(), "queued ctc_mine at 1, wants agt_ben until 3600000\n", "though Anna is free");
    bench.tell_agents(vec![not_ready("anna")]);
    bench.wait(Millis::from_secs(60));
    bench.tell_contacts(vec![requested("older", -5, now, &[])]);
    bench.told();
    bench.comes("ben");
    let told = bench.told();
    assert!(told.starts_with("→ reserve agt_ben for ctc_mine"), "whatever it can do: {told}");
}

#[test]
fn a_contact_promised_an_agent_of_another_cell_goes_to_no_other_before_its_time_is_over() {
    let ben = trunkline_model::facts::Agent::new(agent_id("ben"), trunkline_model::vocabulary::Cell(1));
    let ben = trunkline_model::facts::DirectoryFact::AgentDefined(ben);
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), ben]);
    bench.comes("anna");
    let (now, until) = (bench.now, bench.now + Millis::from_secs(60));
    bench.tell_contacts(vec![owned(requested("mine", 0, now, &[]), "ben", until)]);
    assert_eq!(bench.told(), "queued ctc_mine at 1, wants agt_ben until 60000\n");
    bench.wait(Millis::from_secs(60));
    assert!(bench.told().contains("→ reserve agt_anna for ctc_mine"));
}

#[test]
fn an_agent_who_missed_its_own_customer_is_called_again_and_no_other_agent_is() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    bench.comes("ben");
    let until = bench.now + Millis::from_secs(600);
    bench.tell_contacts(vec![owned(requested("mine", 0, bench.now, &[]), "ben", until)]);
    bench.granted("r0-1-1", 1);
    bench.told();
    bench.wait(Millis::from_secs(5));
    bench.tell_contacts(vec![unanswered("mine", "r0-1-1", "ben")]);
    assert_eq!(bench.told(), "ended ofr_r0-1-1 Unanswered\n");
    bench.wait(Millis(29_999));
    assert_eq!(bench.told(), "");
    bench.wait(Millis(1));
    assert!(bench.told().starts_with("→ reserve agt_ben for ctc_mine"));
    bench.refused("r0-1-2", "NOT_READY");
    bench.told();
    // When the time of the promise is over, any agent may serve the contact.
    let mut bench = bench.restarted(2);
    bench.refused("r0-2-1", "NOT_SIGNED_IN");
    bench.tell_agents(vec![signed_out("ben")]);
    bench.told();
    bench.wait(Millis::from_secs(600));
    let told = bench.told();
    assert!(told.contains("opened ctc_mine, not agt_ben alone: waited long enough\n"), "{told}");
    assert!(told.contains("→ reserve agt_anna for ctc_mine"), "{told}");
}

#[test]
fn a_transferred_caller_that_its_target_misses_goes_to_any_agent() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    bench.comes("ben");
    let (now, until) = (bench.now, bench.now + Millis::from_secs(60));
    bench.tell_contacts(vec![call("c").transferred(None), owned(requested("c", 0, now, &[]), "ben", until)]);
    assert!(bench.told().contains("→ reserve agt_ben for ctc_c"));
    bench.granted("r0-1-1", 1);
    bench.tell_contacts(vec![unanswered("c", "r0-1-1", "ben")]);
    let told = bench.told();
    assert!(told.contains("→ reserve agt_anna for ctc_c"), "{told}");
}

#[test]
fn a_returned_case_goes_to_its_owner_unless_the_owner_is_away_and_a_requested_one_waits() {
    use trunkline_model::facts::CaseWorkReason::{Due, Requested, SnoozeEnded};
    for (reason, owner, expected) in [
        (Due, "ready", Some("ben")),
        (Due, "not ready", Some("anna")),
        (SnoozeEnded, "signed out", Some("anna")),
        (Requested, "ready", Some("ben")),
        (Requested, "not ready", None),
    ] {
        let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[]), agent("ben", &[])]);
        bench.comes("anna");
        if owner != "signed out" {
            bench.comes("ben");
        }
        if owner == "not ready" {
            bench.tell_agents(vec![not_ready("ben")]);
        }
        let (now, until) = (bench.now, bench.now + Millis::from_secs(600));
        let begun = ContactFact::CaseWorkBegun { contact_id: call("c").contact_id, reason };
        bench.tell_contacts(vec![begun, owned(requested("c", 0, now, &[]), "ben", until)]);
        let told = bench.told();
        let reserved = ["anna", "ben"].into_iter().find(|it| told.contains(&format!("→ reserve agt_{it} ")));
        assert_eq!(reserved, expected, "{reason:?}, {owner}: {told}");
    }
}

#[test]
fn an_agent_that_consults_a_queue_comes_before_its_callers() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("ben", &[])]);
    bench.tell_contacts(vec![requested("older", -100, bench.now, &[])]);
    bench.wait(Millis::from_secs(60));
    let mut consults =
        trunkline_model::samples::Call { enqueued_at: bench.now, ..call("c") }.consults(&call("c"), false);
    if let ContactFact::ConsultationRequested { colleague_id, .. } = &mut consults {
        *colleague_id = None;
    }
    bench.tell_contacts(vec![consults]);
    bench.told();
    bench.comes("ben");
    let told = bench.told();
    assert!(told.starts_with("→ reserve agt_ben for ctc_c "), "{told}");
}
