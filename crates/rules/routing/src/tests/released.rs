//! A released reservation ends its offer, in whichever order the router learns of the two.

use super::bench::*;
use super::table::{bench, offered};
use trunkline_model::facts::ReleaseOutcome::{self, *};
use trunkline_model::facts::{AgentFact, ContactFact, OfferFailure};
use trunkline_model::vocabulary::{Epoch, Millis, Timestamp};

fn release(outcome: ReleaseOutcome) -> AgentFact {
    released("anna", "r0-7-1", "one", 51, outcome)
}

fn lease_granted(epoch: u64) -> AgentFact {
    AgentFact::LeaseGranted {
        resource: "routing/0".to_owned(),
        holder: node_id("owner"),
        epoch: Epoch(epoch),
        expires_at: Timestamp(i64::MAX),
        address: String::new(),
    }
}

/// The outputs, without the deadlines and ids of reservation requests.
fn told(bench: &mut RouterFixture) -> String {
    let text = bench.told();
    text.lines().filter_map(|line| line.split(" until ").next()).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_release_ends_its_offer_at_once_under_this_owner_or_the_next() {
    let table = [
        (MediaLost, "Failed(NodeLost); → cancel ofr_r0-7-1; → reserve agt_anna"),
        (Rescinded, "Withdrawn; → cancel ofr_r0-7-1; → reserve agt_anna"),
        (Expired, "Lapsed; → cancel ofr_r0-7-1; → reserve agt_bert"),
        (SignedOut, "Lapsed; → cancel ofr_r0-7-1; → reserve agt_bert"),
        (SessionLost, "Lapsed; → cancel ofr_r0-7-1; → reserve agt_bert"),
        (Declined, "Declined; → reserve agt_bert"),
        (Unanswered, "Unanswered; → reserve agt_bert"),
    ];
    for (outcome, then) in table {
        let then = format!("ended ofr_r0-7-1 {then} for ctc_one");
        let mut bench = offered();
        bench.tell_agents(vec![release(outcome)]);
        assert_eq!(told(&mut bench), then, "{outcome:?}");

        let mut bench = offered();
        bench.log_agents(vec![release(outcome)]);
        assert_eq!(told(&mut bench.restarted(9)), format!("taken 9; {then}"), "{outcome:?}");
    }
}

#[test]
fn a_release_that_leaves_open_whether_the_contact_waits_gives_the_contacts_log_two_seconds() {
    for outcome in [Completed, CallerGone, Failed] {
        let (mut same, mut next) = (offered(), offered());
        same.tell_agents(vec![release(outcome)]);
        next.log_agents(vec![release(outcome)]);
        for mut bench in [same, next.restarted(9)] {
            bench.wait(Millis(1_999));
            assert!(!told(&mut bench).contains("ended"), "{outcome:?}");
            bench.wait(Millis(1));
            assert!(told(&mut bench).starts_with("ended ofr_r0-7-1 Lapsed"), "{outcome:?}");
        }
    }
}

#[test]
fn a_reservation_that_is_released_before_its_answer_arrives_makes_no_offer() {
    for outcome in ReleaseOutcome::ALL {
        let mut bench = bench();
        bench.comes("anna");
        bench.queues("one", &["german"]);
        bench.told();
        bench.tell_agents(vec![reserved("anna", "r0-7-1", "one", 51, 7), release(outcome)]);
        assert_eq!(told(&mut bench), "→ reserve agt_anna for ctc_one", "{outcome:?}");
        bench.granted("r0-7-1", 51);
        assert_eq!(told(&mut bench), "", "{outcome:?}");
    }
}

#[test]
fn a_new_owner_ends_an_offer_whose_release_was_not_its_agent_s_last() {
    let lost = || vec![release(MediaLost), released("anna", "r0-7-0", "other", 50, MediaLost)];
    let ended = "ended ofr_r0-7-1 Withdrawn; → cancel ofr_r0-7-1; → reserve agt_anna for ctc_one";
    let mut bench = offered();
    bench.log_agents(lost());
    bench.log_agents(vec![lease_granted(9)]);
    assert_eq!(told(&mut bench.restarted(9)), format!("taken 9; {ended}"));

    // The agents log has the grant only after the owner has caught up.
    let mut bench = offered();
    bench.log_agents(lost());
    let mut bench = bench.restarted(9);
    assert_eq!(told(&mut bench), "taken 9; → offer ofr_r0-7-1 of ctc_one to agt_anna");
    bench.tell_agents(vec![lease_granted(9)]);
    assert_eq!(told(&mut bench), ended);
}

#[test]
fn a_new_owner_keeps_offers_whose_reservations_the_agents_log_does_not_have_yet() {
    let mut bench = bench();
    bench.comes("anna");
    bench.queues("one", &["german"]);
    bench.granted("r0-7-1", 51);
    bench.log_agents(vec![lease_granted(7)]);
    let mut bench = bench.restarted(9);
    bench.comes("bert");
    bench.queues("two", &["german"]);
    bench.granted("r0-9-1", 60);
    bench.tell_agents(vec![reserved("anna", "r0-7-1", "one", 51, 7), lease_granted(9)]);
    assert_eq!(bench.router.book().offers().count(), 2);
}

#[test]
fn a_caller_whose_agent_answered_in_vain_is_not_overtaken() {
    let mut bench = bench();
    bench.comes("anna");
    bench.queues("one", &["german"]);
    bench.granted("r0-7-1", 51);
    bench.tell_agents(vec![reserved("anna", "r0-7-1", "one", 51, 7)]);
    bench.wait(Millis(10));
    bench.queues("two", &["german"]);
    bench.tell_contacts(vec![ContactFact::OfferFailed {
        contact_id: contact_id("one"),
        offer_id: offer_id("r0-7-1"),
        agent_id: agent_id("anna"),
        reason: OfferFailure::ReservationRefused,
    }]);
    bench.told();
    bench.tell_agents(vec![release(Failed)]);
    assert_eq!(told(&mut bench), "→ reserve agt_anna for ctc_one");
}

#[test]
fn an_offer_lapses_later_by_a_pause_of_routing_or_of_agent_state_and_not_by_both() {
    for (own_pause, extended) in [(true, false), (false, true), (true, true)] {
        let (mut bench, paused) = (offered(), Millis(10_000));
        let expires_at = bench.router.book().offer(&offer_id("r0-7-1")).unwrap().expires_at + paused;
        if own_pause {
            bench.router.postpone_offers(paused);
        }
        if extended {
            let (agent_id, offer_id) = (agent_id("anna"), offer_id("r0-7-1"));
            bench.tell_agents(vec![AgentFact::ReservationExtended { agent_id, offer_id, expires_at }]);
        }
        bench.wait(expires_at.since(bench.router.now) + Millis(1_999));
        assert_eq!(told(&mut bench), "");
        bench.wait(Millis(1));
        assert!(told(&mut bench).contains("ended ofr_r0-7-1 Lapsed"));
    }
}
