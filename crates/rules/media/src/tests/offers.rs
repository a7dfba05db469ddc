//! Offers to an agent, and the messages that can cross.

use super::*;

#[test]
fn a_caller_who_hangs_up_while_the_phone_rings_abandons() {
    check_queued(
        &[(10, offer(1, 9_000)), (20, alerting(1)), (30, Input::CallerBye)],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @30 OfferWithdrawn {offer_id: ofr_1, by: Caller} + ContactAbandoned {visit: 1, waited_ms: 30ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Closed
        "#]],
    );
}

#[test]
fn an_answer_that_crosses_the_hang_up_changes_nothing() {
    check_queued(
        &[
            (10, offer(1, 9_000)),
            (20, alerting(1)),
            (30, Input::CallerBye),
            (31, answered(1)),
            (32, answered(1)),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @30 OfferWithdrawn {offer_id: ofr_1, by: Caller} + ContactAbandoned {visit: 1, waited_ms: 30ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Closed
        "#]],
    );
}

#[test]
fn an_answer_behind_the_deadline_is_too_late() {
    check_queued(
        &[(10, offer(1, 9_000)), (20, alerting(1)), (9_000, answered(1)), (9_500, offer(2, 20_000))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @9000 OfferUnanswered {offer_id: ofr_1, rang_ms: 8980ms}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Unanswered}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
        "#]],
    );
}

#[test]
fn a_pause_of_the_process_does_not_count_against_an_offer() {
    for (answered_at, outcome) in [(18_999, "RequestAccept"), (19_000, "OfferUnanswered")] {
        let mut contact = queued_at(0);
        transcript(&mut contact, &[(10, offer(1, 9_000)), (20, alerting(1))]);
        contact.resume_after_pause(Timestamp(12_000), Millis(10_000));
        let told = transcript(&mut contact, &[(answered_at, answered(1))]);
        assert!(told.contains(outcome), "{told}");
    }
}

#[test]
fn a_declined_offer_leaves_the_contact_in_its_place() {
    check_queued(
        &[
            (10, offer(1, 9_000)),
            (20, Input::AgentRefused { offer_id: offer_id(1), status: 603 }),
            (30, offer(2, 9_000)),
            (40, answered(2)),
            (50, granted(2)),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferDeclined {offer_id: ofr_1, sip_status: 603}
              > Release {offer_id: ofr_1, token: 101, outcome: Declined}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @40 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_2, token: 102}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
            @50 ContactConnected {visit: 1, offer_id: ofr_2, leg_id: leg_agent-2, waited_ms: 50ms}
        "#]],
    );
}

#[test]
fn a_phone_that_never_alerted_is_unreachable() {
    check_queued(
        &[(10, offer(1, 9_000)), (9_000, Input::Tick)],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @9000 OfferFailed {offer_id: ofr_1, reason: DeviceUnreachable}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        "#]],
    );
    check_queued(
        &[(10, offer(1, 9_000)), (50, Input::AgentUnreachable { offer_id: offer_id(1) })],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @50 OfferFailed {offer_id: ofr_1, reason: DeviceUnreachable}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        "#]],
    );
}

#[test]
fn an_offer_of_another_visit_is_refused_and_a_retry_changes_nothing() {
    let Input::Offer(mut other) = offer(2, 9_000) else { unreachable!() };
    other.visit = 2;
    check_queued(
        &[(10, offer(1, 9_000)), (11, offer(1, 9_000)), (12, Input::Offer(other))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @12 OfferFailed {offer_id: ofr_2, reason: ContactGone}
              > Release {offer_id: ofr_2, token: 102, outcome: Failed}
        "#]],
    );
}

#[test]
fn an_offer_without_a_phone_or_without_time_fails() {
    let Input::Offer(mut no_phone) = offer(1, 9_000) else { unreachable!() };
    no_phone.device_uri = None;
    check_queued(
        &[(10, Input::Offer(no_phone)), (20, offer(2, 20))],
        expect![[r#"
        @10 OfferFailed {offer_id: ofr_1, reason: DeviceUnreachable}
          > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        @20 OfferFailed {offer_id: ofr_2, reason: ReservationRefused}
          > Release {offer_id: ofr_2, token: 102, outcome: Failed}
    "#]],
    );
}

#[test]
fn a_withdrawn_offer_stops_ringing_and_one_that_was_overtaken_never_rings() {
    let cancel = |n| Input::CancelOffer { offer_id: offer_id(n) };
    check_queued(
        &[(10, offer(1, 9_000)), (20, cancel(1)), (21, answered(1)), (30, cancel(2)), (31, offer(2, 9_000))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferWithdrawn {offer_id: ofr_1, by: System}
              > HangUp {leg: Agent(ofr_1)}
        "#]],
    );
    check_queued(
        &[(10, offer(1, 9_000)), (20, answered(1)), (30, cancel(1)), (40, granted(1)), (50, cancel(1))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @40 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 40ms}
        "#]],
    );
}

#[test]
fn a_caller_who_leaves_while_the_grant_is_pending_does_not_leave_the_agent_held() {
    check_queued(
        &[(10, offer(1, 9_000)), (20, answered(1)), (30, Input::CallerBye), (40, granted(1))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @30 OfferWithdrawn {offer_id: ofr_1, by: Caller} + ContactAbandoned {visit: 1, waited_ms: 30ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Closed
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
        "#]],
    );
}

#[test]
fn a_refused_grant_ends_the_agents_leg_and_the_caller_waits_on() {
    check_queued(
        &[(10, offer(1, 9_000)), (20, answered(1)), (30, Input::AcceptRefused { offer_id: offer_id(1) })],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @30 OfferFailed {offer_id: ofr_1, reason: ReservationRefused}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        "#]],
    );
}

#[test]
fn an_agent_who_hangs_up_before_the_grant_is_not_connected_by_it() {
    check_queued(
        &[
            (10, offer(1, 9_000)),
            (20, answered(1)),
            (30, Input::AgentBye { offer_id: offer_id(1) }),
            (40, granted(1)),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @30 OfferFailed {offer_id: ofr_1, reason: ReservationRefused}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        "#]],
    );
}

#[test]
fn an_offer_for_a_contact_that_ended_is_refused_without_a_fact() {
    check_queued(
        &[(10, Input::CallerBye), (20, offer(1, 9_000))],
        expect![[r#"
        @10 ContactAbandoned {visit: 1, waited_ms: 10ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
          > Closed
          > OfferRefused {offer_id: ofr_1}
          > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
    "#]],
    );
}
