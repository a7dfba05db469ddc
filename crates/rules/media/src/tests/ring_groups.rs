//! Several phones ring for one caller.

use expect_test::{Expect, expect};

use crate::tests::{answered, granted, id, invited, offer, offer_id, queued_at, service, transcript};
use crate::*;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{RINGS_MAX, Timestamp};

/// The phones of Anna (1), Ben (2) and Cleo (3) ring.
fn ringing() -> Vec<(i64, Input)> {
    let agents = [(1, "agt_anna"), (2, "agt_ben"), (3, "agt_cleo")];
    let offers = agents.map(|(number, agent_id)| {
        let Input::Offer(it) = offer(number, 9_000) else { unreachable!() };
        (10, Input::Offer(Box::new(Offer { agent_id: id(agent_id), ..*it })))
    });
    let alerting = [1, 2, 3].map(|number| (20, Input::AgentAlerting { offer_id: offer_id(number) }));
    [offers, alerting].concat()
}

/// What comes out once the phones ring.
#[track_caller]
fn check(script: &[(i64, Input)], then: Expect) {
    let mut contact = queued_at(0);
    transcript(&mut contact, &ringing());
    then.assert_eq(&transcript(&mut contact, script));
}

#[test]
fn the_first_who_answers_has_the_caller_and_the_others_fall_silent_each_once() {
    check(
        &[
            (30, answered(2)),
            (40, granted(2)),
            (50, Input::CancelOffer { offer_id: offer_id(1) }),
            (9_000, Input::Tick),
            (9_010, Input::CallerBye),
        ],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
              > HangUp {leg: Agent(ofr_1), cause: AnsweredElsewhere}
              > HangUp {leg: Agent(ofr_3), cause: AnsweredElsewhere}
            @40 OfferWithdrawn {offer_id: ofr_1, by: System} + OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: System} + ContactConnected {visit: 1, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, waited_ms: 40ms}
            @9010 ContactDisconnected {offer_id: ofr_2, agent_id: agt_ben, talked_ms: 8970ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn an_answer_that_crosses_the_cancel_is_acknowledged_and_ended_once() {
    check(
        &[(30, answered(2)), (40, granted(2)), (41, answered(1)), (42, answered(1))],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
              > HangUp {leg: Agent(ofr_1), cause: AnsweredElsewhere}
              > HangUp {leg: Agent(ofr_3), cause: AnsweredElsewhere}
            @40 OfferWithdrawn {offer_id: ofr_1, by: System} + OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: System} + ContactConnected {visit: 1, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, waited_ms: 40ms}
        "#]],
    );
}

#[test]
fn of_two_who_answer_at_the_same_time_one_is_refused_whichever_word_comes_first() {
    let refused = |n| Input::AcceptRefused { offer_id: offer_id(n) };
    check(
        &[(30, answered(2)), (30, answered(1)), (40, granted(2)), (41, refused(1))],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @30 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
              > HangUp {leg: Agent(ofr_1)}
              > HangUp {leg: Agent(ofr_3), cause: AnsweredElsewhere}
            @40 OfferFailed {offer_id: ofr_1, reason: ReservationRefused} + OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: System} + ContactConnected {visit: 1, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, waited_ms: 40ms}
        "#]],
    );
    check(
        &[(30, answered(2)), (30, answered(1)), (40, refused(1)), (41, granted(2))],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @30 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @40 OfferFailed {offer_id: ofr_1, reason: ReservationRefused}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
              > HangUp {leg: Agent(ofr_3), cause: AnsweredElsewhere}
            @41 OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: System} + ContactConnected {visit: 1, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, waited_ms: 41ms}
        "#]],
    );
}

#[test]
fn each_ends_alone_and_the_others_ring_on() {
    check(
        &[
            (30, Input::AgentRefused { offer_id: offer_id(1), status: 486 }),
            (40, Input::CancelOffer { offer_id: offer_id(2) }),
            (9_000, Input::Tick),
        ],
        expect![[r#"
            @30 OfferDeclined {offer_id: ofr_1, sip_status: 486}
              > Release {offer_id: ofr_1, token: 101, outcome: Declined}
            @40 OfferWithdrawn {offer_id: ofr_2, agent_id: agt_ben, by: System}
              > HangUp {leg: Agent(ofr_2)}
            @9000 OfferUnanswered {offer_id: ofr_3, agent_id: agt_cleo, rang_ms: 8980ms}
              > HangUp {leg: Agent(ofr_3)}
              > Release {offer_id: ofr_3, agent_id: agt_cleo, token: 103, outcome: Unanswered}
        "#]],
    );
}

#[test]
fn a_phone_that_cannot_take_the_call_is_no_agent_who_declines() {
    check(
        &[(30, Input::AgentRefused { offer_id: offer_id(1), status: 488 })],
        expect![[r#"
            @30 OfferFailed {offer_id: ofr_1, reason: DeviceUnreachable}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
        "#]],
    );
}

#[test]
fn a_caller_who_leaves_or_is_sent_on_ends_all_of_them() {
    check(
        &[(30, answered(3)), (35, Input::CallerBye)],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-3, party: Agent, agent_id: Some(agt_cleo)}
              > RequestAccept {offer_id: ofr_3, agent_id: agt_cleo, token: 103}
            @35 OfferWithdrawn {offer_id: ofr_1, by: Caller} + OfferWithdrawn {offer_id: ofr_2, agent_id: agt_ben, by: Caller} + OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: Caller} + ContactAbandoned {visit: 1, waited_ms: 35ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: CallerGone}
              > HangUp {leg: Agent(ofr_3)}
              > Release {offer_id: ofr_3, agent_id: agt_cleo, token: 103, outcome: CallerGone}
              > Closed
        "#]],
    );
    // While agent-state decides about an answer, the contact is not sent away.
    let turned_away = Input::Leave { visit: 1, reason: FlowOutReason::QueueFull, to: NextDestination::end() };
    check(
        &[(30, answered(3)), (35, turned_away)],
        expect![[r#"
            @30 LegAnswered {leg_id: leg_agent-3, party: Agent, agent_id: Some(agt_cleo)}
              > RequestAccept {offer_id: ofr_3, agent_id: agt_cleo, token: 103}
        "#]],
    );
    let to = NextDestination::Queue(Box::new(service().queue));
    check(
        &[(30, Input::Leave { visit: 1, reason: FlowOutReason::Overflowed, to })],
        expect![[r#"
            @30 OfferWithdrawn {offer_id: ofr_1, by: System} + OfferWithdrawn {offer_id: ofr_2, agent_id: agt_ben, by: System} + OfferWithdrawn {offer_id: ofr_3, agent_id: agt_cleo, by: System}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Failed}
              > HangUp {leg: Agent(ofr_3)}
              > Release {offer_id: ofr_3, agent_id: agt_cleo, token: 103, outcome: Failed}
            @30 ContactFlowedOut {visit: 1, waited_ms: 30ms, reason: Overflowed} + ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
        "#]],
    );
}

#[test]
fn no_more_are_called_than_may_ring() {
    let mut contact = Contact::default();
    let plain = Service { hours: None, greeting_prompt: String::new(), ..service() };
    contact.handle(Timestamp(0), invited(Plan::Serve(Box::new(plain))));
    (1..=RINGS_MAX + 3).for_each(|number| contact.handle(Timestamp(1), offer(number, 9_000)));
    let outputs = std::iter::from_fn(|| contact.poll());
    let invited = outputs.filter(|output| matches!(output, Output::Dial { .. }));
    assert_eq!(invited.count(), RINGS_MAX as usize);
}
