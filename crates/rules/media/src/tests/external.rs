//! Callers who are sent on: through another flow, or to an external number.

use expect_test::expect;

use crate::tests::{check, check_queued, id, service};
use crate::*;
use trunkline_model::facts::{CallFailure, FlowOutReason};
use trunkline_model::vocabulary::*;

fn goes(visit: u32, to: NextDestination) -> Input {
    Input::Leave { visit, reason: FlowOutReason::ExitKey, to }
}

fn outside(otherwise: NextDestination) -> NextDestination {
    NextDestination::External(Box::new(ExternalNumber {
        agent_id: None,
        leg_id: id("leg_outside"),
        number: PhoneNumber::parse("+49305550900").unwrap(),
        trunk_id: Some(id("trk_first")),
        ring_ms: Millis(20_000),
        otherwise,
    }))
}

fn called(signal: CallSignal) -> Input {
    Input::Called { leg_id: id("leg_outside"), signal }
}

#[test]
fn another_flow_begins_with_its_hours_and_greeting_and_keeps_the_time_that_was_waited() {
    let other = Service { flow_id: Some(id("flw_evening")), ..service() };
    let closed =
        Service { hours: other.hours.clone().map(|(calendar, _)| (calendar, false)), ..other.clone() };
    let finished = Input::PromptFinished { played_ms: Millis(900) };
    let flow = |service| goes(1, NextDestination::Flow(Box::new(service)));
    check_queued(
        &[
            (10, flow(other)),
            (1_000, finished.clone()),
            (1_010, goes(2, NextDestination::Queue(Box::new(service().queue)))),
        ],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + FlowEntered {flow_id: flw_evening} + BusinessHoursChecked {calendar_id: cal_week, open: true} + PromptStarted {prompt: "hello"}
              > Play {prompt: "hello"}
            @1000 PromptFinished {prompt: "hello", played_ms: 900ms} + ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @1010 ContactFlowedOut {visit: 2, waited_ms: 10ms, reason: ExitKey} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
        "#]],
    );
    check_queued(
        &[(10, flow(closed)), (1_000, finished)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + FlowEntered {flow_id: flw_evening} + BusinessHoursChecked {calendar_id: cal_week, open: false} + PromptStarted {prompt: "closed"}
              > Play {prompt: "closed"}
            @1000 PromptFinished {prompt: "closed", played_ms: 900ms} + ContactEnded {cause: Closed, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Closed)}
              > Closed
        "#]],
    );
}

#[test]
fn who_has_waited_too_long_may_be_sent_on() {
    let to = Destination::Queue(id("que_rest"));
    let exit = Exit { when: ExitCause::WaitedTooLong, after_ms: Millis::ZERO, to };
    let mut service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    service.queue.exits = vec![exit];
    check(
        service,
        &[
            (60_000, Input::Tick),
            // If that queue is no longer defined, a key leads nowhere, but the longest wait still ends the contact.
            (60_001, Input::ExitMissing { visit: 1, reason: FlowOutReason::ExitKey }),
            (60_002, Input::ExitMissing { visit: 1, reason: FlowOutReason::WaitedTooLong }),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
              > ResolveExit {visit: 1, reason: WaitedTooLong, to: Queue(que_rest)}
            @60001 PromptStarted {prompt: "refused"}
              > Play {prompt: "refused"}
            @60002 PromptFinished {prompt: "refused", played_ms: 1ms} + ContactFlowedOut {visit: 1, waited_ms: 60002ms, reason: WaitedTooLong} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_is_connected_with_a_number_outside_until_one_of_them_hangs_up() {
    let talk = |last| {
        [(10, goes(1, outside(NextDestination::end()))), (4_000, called(CallSignal::Answered)), (9_000, last)]
    };
    check_queued(
        &talk(Input::CallerBye),
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @4000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 3990ms}
              > Connect([Caller, External(leg_outside)])
            @9000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 5000ms, by: Caller} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: External(leg_outside)}
              > Closed
        "#]],
    );
    check_queued(
        &talk(called(CallSignal::HungUp)),
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @4000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 3990ms}
              > Connect([Caller, External(leg_outside)])
            @9000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 5000ms, by: Outside} + ContactEnded {cause: FlowedOut, by: Outside, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Connect([])
              > Closed
        "#]],
    );
}

#[test]
fn a_number_outside_that_does_not_answer_leads_on() {
    let rest = NextDestination::Queue(Box::new(QueueTerms { queue_id: id("que_rest"), ..service().queue }));
    check_queued(
        &[(10, goes(1, outside(rest))), (20_010, Input::Tick)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @20010 OutsideFailed {leg_id: leg_outside, reason: Unanswered, rang_ms: 20000ms}
              > HangUp {leg: External(leg_outside)}
              > Music {class: "default"}
            @20010 ContactQueueRequested {queue_id: que_rest, visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
        "#]],
    );
    let busy = called(CallSignal::Failed(CallFailure::Busy));
    check_queued(
        &[(10, goes(1, outside(NextDestination::end()))), (500, busy)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @500 OutsideFailed {leg_id: leg_outside, reason: Busy, rang_ms: 490ms}
              > HangUp {leg: External(leg_outside)}
              > Music {class: "default"}
            @500 ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    check_queued(
        &[(10, goes(1, outside(NextDestination::end()))), (500, Input::CallerBye)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @500 OutsideFailed {leg_id: leg_outside, reason: TakenBack, rang_ms: 490ms} + ContactEnded {cause: LeftInFlow, by: Caller, sip_status: None}
              > HangUp {leg: External(leg_outside)}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_talks_to_an_external_number_for_two_hours_at_most() {
    let hours = |count: i64| count * 3_600_000;
    check_queued(
        &[
            (10, goes(1, outside(NextDestination::end()))),
            (1_000, called(CallSignal::Answered)),
            (hours(2) + 999, Input::Tick),
            (hours(2) + 1_000, Input::Tick),
        ],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Exit, number: +…00}, trunk_id: Some(trk_first), forwarded: true}}
            @1000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 990ms}
              > Connect([Caller, External(leg_outside)])
            @7201000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 7200000ms, by: System} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Connect([])
              > HangUp {leg: External(leg_outside)}
              > Closed
        "#]],
    );
}
