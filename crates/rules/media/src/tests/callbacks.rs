//! Callers who hang up and keep their place.

use expect_test::{Expect, expect};

use crate::tests::{answered, granted, id, offer, queued_at, service, transcript};
use crate::*;
use trunkline_model::facts::{CallFailure, FlowOutReason};
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::*;

pub(crate) fn terms() -> CallbackTerms {
    CallbackTerms {
        prompt: String::new(),
        first: CalledFirst::Agent,
        attempts_max: 2,
        retry_ms: Millis(60_000),
        ring_ms: Millis(30_000),
        within_ms: Millis(3_600_000),
        hours: CallingHours::ALWAYS,
        trunk_id: Some(id("trk_carrier")),
    }
}

fn promised(terms: CallbackTerms) -> Input {
    let number = PhoneNumber::parse("+4930111111").unwrap();
    let promise = Promise { number, time_zone: "Europe/Berlin".to_owned(), terms, due_at: None, owner: None };
    let to = NextDestination::Callback(Box::new(promise));
    Input::Leave { visit: 1, reason: FlowOutReason::ExitKey, to }
}

pub(crate) fn reached(attempt: u32) -> Input {
    signal(attempt, CallSignal::Answered)
}

fn missed(attempt: u32, failure: CallFailure) -> Input {
    signal(attempt, CallSignal::Failed(failure))
}

fn signal(attempt: u32, signal: CallSignal) -> Input {
    Input::Called { leg_id: id(&format!("leg_1-{attempt}")), signal }
}

/// An offer for a visit after the first.
fn offer_in(visit: u32, number: u32, expires_at: i64) -> Input {
    let Input::Offer(mut it) = offer(number, expires_at) else { panic!("an offer") };
    it.visit = visit;
    Input::Offer(it)
}

/// What comes out after the promise. The contact came to its queue at -5 s and was promised a callback at 0.
fn story(terms: CallbackTerms, script: &[(i64, Input)]) -> String {
    let mut contact = queued_at(-5_000);
    let promise = transcript(&mut contact, &[(0, promised(terms))]);
    promise + &transcript(&mut contact, script)
}

#[track_caller]
fn check(terms: CallbackTerms, script: &[(i64, Input)], then: Expect) {
    then.assert_eq(&story(terms, script));
}

/// Issabel's dialler calls with no agent signed in (callcenter#49). Here media calls only when routing has offered an
/// agent.
#[test]
fn nobody_is_dialled_while_there_is_no_agent_for_it() {
    let minutes = (1..=70).map(|minute| (minute * 60_000, Input::Tick));
    for first in CalledFirst::ALL {
        let told = story(CallbackTerms { first, ..terms() }, &minutes.clone().collect::<Vec<_>>());
        assert!(told.contains("CallbackPromised") && told.contains("NotReached"), "{told}");
        assert!(!told.contains("CallBack {") && !told.contains("CallbackBegun"), "{told}");
    }
}

#[test]
fn who_is_called_back_keeps_its_place_and_talks_to_the_agent_who_waited_for_it() {
    check(
        terms(),
        &[
            (600_000, offer_in(2, 1, 620_000)),
            (605_000, answered(1)),
            (605_010, granted(1)),
            (612_000, reached(1)),
            (700_000, Input::CallerBye),
        ],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @605000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Ringback(Agent(ofr_1))
            @605010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
              > Connect([Caller, Agent(ofr_1)])
            @612000 LegAnswered {leg_id: leg_1-1, party: Caller, agent_id: None} + ContactConnected {visit: 2, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 612000ms}
            @700000 ContactDisconnected {offer_id: ofr_1, talked_ms: 88000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn who_is_called_first_waits_at_the_front_of_the_queue() {
    check(
        CallbackTerms { first: CalledFirst::Caller, ..terms() },
        &[
            (600_000, offer_in(2, 1, 620_000)),
            (600_001, offer_in(2, 1, 620_000)),
            (606_000, reached(1)),
            (607_000, offer_in(3, 2, 620_000)),
            (608_000, answered(2)),
            (608_010, granted(2)),
        ],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Caller, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
            @600000 OfferWithdrawn {offer_id: ofr_1, by: System} + ContactFlowedOut {visit: 2, waited_ms: 600000ms, reason: CallbackBegun} + CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
            @606000 LegAnswered {leg_id: leg_1-1, party: Caller, agent_id: None} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @608000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_2, token: 102}
              > Answer(Agent(ofr_2))
              > Connect([Caller, Agent(ofr_2)])
            @608010 ContactConnected {visit: 3, offer_id: ofr_2, leg_id: leg_agent-2, waited_ms: 2010ms}
        "#]],
    );
}

#[test]
fn who_does_not_answer_is_called_as_often_as_was_promised_and_no_agent_is_kept() {
    check(
        terms(),
        &[
            (10_000, offer_in(2, 1, 30_000)),
            (11_000, answered(1)),
            (11_010, granted(1)),
            // The phone rings for as long as it may.
            (41_010, Input::Tick),
            (101_010, Input::Tick),
            (102_000, offer_in(3, 2, 130_000)),
            (103_000, answered(2)),
            (103_010, granted(2)),
            (104_000, missed(2, CallFailure::Busy)),
            (104_001, missed(2, CallFailure::Busy)),
        ],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @11000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Ringback(Agent(ofr_1))
            @11010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @41010 CallbackFailed {leg_id: leg_1-1, reason: Unanswered, rang_ms: 30000ms} + ContactFlowedOut {visit: 2, waited_ms: 41010ms, reason: CallbackFailed}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
            @101010 ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @103000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_2, token: 102}
              > Answer(Agent(ofr_2))
              > Ringback(Agent(ofr_2))
            @103010 CallbackBegun {leg_id: leg_1-2, attempt: 2}
              > Dial {leg: Caller, leg_id: leg_1-2, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @104000 CallbackFailed {leg_id: leg_1-2, reason: Busy, rang_ms: 990ms} + ContactFlowedOut {visit: 3, waited_ms: 2990ms, reason: CallbackFailed} + ContactEnded {cause: NotReached, by: System, sip_status: None}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, token: 102, outcome: CallerGone}
              > Closed
        "#]],
    );
}

#[test]
fn what_fails_on_our_side_is_no_attempt() {
    let fails = |visit, number, at, failure| {
        let (name, number) = (number, number);
        vec![
            (at, offer_in(visit, name, at + 20_000)),
            (at + 1_000, answered(name)),
            (at + 1_010, granted(name)),
            (at + 2_000, missed(number, failure)),
            (at + 62_000, Input::Tick),
        ]
    };
    let script = [
        fails(2, 1, 0, CallFailure::Unreachable),
        fails(3, 2, 100_000, CallFailure::Unreachable),
        fails(4, 3, 200_000, CallFailure::Refused),
    ]
    .concat();
    check(
        terms(),
        &script,
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @1000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Ringback(Agent(ofr_1))
            @1010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @2000 CallbackFailed {leg_id: leg_1-1, reason: Unreachable, rang_ms: 990ms} + ContactFlowedOut {visit: 2, waited_ms: 2000ms, reason: CallbackFailed}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
            @62000 ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @101000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_2, token: 102}
              > Answer(Agent(ofr_2))
              > Ringback(Agent(ofr_2))
            @101010 CallbackBegun {leg_id: leg_1-2, attempt: 2}
              > Dial {leg: Caller, leg_id: leg_1-2, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @102000 CallbackFailed {leg_id: leg_1-2, reason: Unreachable, rang_ms: 990ms} + ContactFlowedOut {visit: 3, waited_ms: 40000ms, reason: CallbackFailed}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, token: 102, outcome: CallerGone}
            @162000 ContactQueueRequested {visit: 4, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_3), leg_id: leg_agent-3, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @201000 LegAnswered {leg_id: leg_agent-3, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_3, token: 103}
              > Answer(Agent(ofr_3))
              > Ringback(Agent(ofr_3))
            @201010 CallbackBegun {leg_id: leg_1-3, attempt: 3}
              > Dial {leg: Caller, leg_id: leg_1-3, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @202000 CallbackFailed {leg_id: leg_1-3, reason: Refused, rang_ms: 990ms} + ContactFlowedOut {visit: 4, waited_ms: 40000ms, reason: CallbackFailed}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_3)}
              > Release {offer_id: ofr_3, token: 103, outcome: CallerGone}
            @262000 ContactQueueRequested {visit: 5, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
}

#[test]
fn an_agent_who_hangs_up_while_the_phone_rings_ends_the_call_and_not_the_promise() {
    check(
        terms(),
        &[
            (10_000, offer_in(2, 1, 30_000)),
            (11_000, answered(1)),
            (11_010, granted(1)),
            (12_000, Input::AgentBye { offer_id: crate::tests::offer_id(1) }),
            (72_000, Input::Tick),
        ],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @11000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Ringback(Agent(ofr_1))
            @11010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @12000 CallbackFailed {leg_id: leg_1-1, reason: TakenBack, rang_ms: 990ms} + ContactFlowedOut {visit: 2, waited_ms: 12000ms, reason: CallbackFailed}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
            @72000 ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
}

#[test]
fn nobody_is_sent_away_who_is_not_there_and_the_promise_has_an_end() {
    let away = |visit| {
        let reason = FlowOutReason::NobodySignedIn;
        Input::Leave { visit, reason, to: NextDestination::End { prompt: "nobody".to_owned() } }
    };
    check(
        terms(),
        &[(1_000, away(2)), (61_000, Input::Tick), (3_600_000, Input::Tick)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
            @1000 ContactFlowedOut {visit: 2, waited_ms: 1000ms, reason: NobodySignedIn}
            @61000 ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
            @3600000 ContactFlowedOut {visit: 3, waited_ms: 3539000ms, reason: WaitedTooLong}
            @3600000 ContactEnded {cause: NotReached, by: System, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn nobody_is_called_at_night() {
    // 1970-01-01 01:00 in Berlin.
    let hours = CallingHours { from_minute: 90, until_minute: 1_200 };
    check(
        CallbackTerms { hours, ..terms() },
        &[(1_799_999, Input::Tick), (1_800_000, Input::Tick)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 90, until_minute: 1200}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @1800000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
    let hours = CallingHours { from_minute: 480, until_minute: 1_200 };
    check(
        CallbackTerms { hours, ..terms() },
        &[],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 480, until_minute: 1200}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactEnded {cause: NotReached, by: System, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_may_hang_up_before_the_last_word_is_over() {
    let said = CallbackTerms { prompt: "later".to_owned(), ..terms() };
    check(
        said.clone(),
        &[(2_000, Input::CallerBye)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "later", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}} + PromptStarted {prompt: "later"}
              > Play {prompt: "later"}
            @2000 PromptFinished {prompt: "later", played_ms: 2000ms}
              > DetachCaller
            @2000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
    check(
        said.clone(),
        &[(3_000, Input::PromptFinished { played_ms: Millis(2_980) })],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "later", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}} + PromptStarted {prompt: "later"}
              > Play {prompt: "later"}
            @3000 PromptFinished {prompt: "later", played_ms: 2980ms}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @3000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
    check(
        said,
        &[(2_000, Input::MediaTimeout)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "later", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}} + PromptStarted {prompt: "later"}
              > Play {prompt: "later"}
            @2000 PromptFinished {prompt: "later", played_ms: 2000ms}
              > HangUp {leg: Caller, cause: Ended(SignallingFailed)}
              > DetachCaller
            @2000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
}

#[test]
fn a_node_that_stops_leaves_the_promise_to_who_comes_next() {
    // The promise also holds while the caller still hears the prompt, and for a caller who answered and waits at the
    // front.
    let said = CallbackTerms { prompt: "later".to_owned(), ..terms() };
    check(
        said,
        &[(1_000, Input::Drain)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "later", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}} + PromptStarted {prompt: "later"}
              > Play {prompt: "later"}
            @1000 PromptFinished {prompt: "later", played_ms: 1000ms}
              > HangUp {leg: Caller, cause: Ended(Drained)}
              > DetachCaller
            @1000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
            @1000 ContactFlowedOut {visit: 2, waited_ms: 0ms, reason: Drained}
              > Suspended
        "#]],
    );
    check(
        CallbackTerms { first: CalledFirst::Caller, ..terms() },
        &[(600_000, offer_in(2, 1, 620_000)), (606_000, reached(1)), (607_000, Input::Drain)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Caller, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
            @600000 OfferWithdrawn {offer_id: ofr_1, by: System} + ContactFlowedOut {visit: 2, waited_ms: 600000ms, reason: CallbackBegun} + CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
            @606000 LegAnswered {leg_id: leg_1-1, party: Caller, agent_id: None} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true}
              > Music {class: "default"}
            @607000 ContactFlowedOut {visit: 3, waited_ms: 1000ms, reason: Drained}
              > HangUp {leg: Caller, cause: Ended(Drained)}
              > DetachCaller
              > Suspended
        "#]],
    );
    check(
        terms(),
        &[(1_000, offer_in(2, 1, 30_000)), (2_000, Input::Drain)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @2000 OfferWithdrawn {offer_id: ofr_1, by: System}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
            @2000 ContactFlowedOut {visit: 2, waited_ms: 2000ms, reason: Drained}
              > Suspended
        "#]],
    );
    check(
        terms(),
        &[(1_000, offer_in(2, 1, 30_000)), (2_000, answered(1)), (2_010, granted(1)), (3_000, Input::Drain)],
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @2000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Ringback(Agent(ofr_1))
            @2010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
              > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: RequestedCallback, number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
            @3000 CallbackFailed {leg_id: leg_1-1, reason: TakenBack, rang_ms: 990ms} + ContactFlowedOut {visit: 2, waited_ms: 3000ms, reason: Drained}
              > HangUp {leg: Caller}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Suspended
        "#]],
    );
}

/// The caller has talked to an external number, which fulfils the promise.
#[test]
fn whoever_was_put_through_outside_is_not_called_back_when_the_node_is_lost() {
    let outside = ExternalNumber {
        agent_id: None,
        leg_id: id("leg_outside"),
        number: PhoneNumber::parse("+49305550900").unwrap(),
        trunk_id: None,
        ring_ms: Millis(20_000),
        otherwise: NextDestination::end(),
    };
    let to = NextDestination::External(Box::new(outside));
    let service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    let script = [
        (-5_000, crate::tests::invited(Plan::Serve(Box::new(service)))),
        (0, promised(CallbackTerms { first: CalledFirst::Caller, ..terms() })),
        (600_000, offer_in(2, 1, 620_000)),
        (606_000, reached(1)),
        (607_000, Input::Leave { visit: 3, reason: FlowOutReason::ExitKey, to }),
        (608_000, Input::Called { leg_id: id("leg_outside"), signal: CallSignal::Answered }),
    ];
    let kept = followed(&script).map(|(_, mut live)| live.take().any(|(_, it)| it.kept().is_some()));
    assert_eq!(kept.collect::<Vec<_>>(), [false, true, true, true, true, false]);
}

/// The outputs of a contact at each step of a script, and what the log says of it then.
fn followed(script: &[(i64, Input)]) -> impl Iterator<Item = (Vec<Output>, LiveContacts)> {
    let (mut contact, mut live, mut pen) =
        (Contact::default(), LiveContacts::default(), FactRecorder::default());
    script.iter().map(move |(at, input)| {
        contact.handle(Timestamp(*at), input.clone());
        let outputs: Vec<Output> = std::iter::from_fn(|| contact.poll()).collect();
        for output in &outputs {
            let Output::Record { at, facts } = output else { continue };
            for fact in facts {
                live.fold(&pen.write(at.0, fact.clone()));
            }
        }
        (outputs, live.clone())
    })
}

/// Otherwise a late signal of one call would count for the other.
#[test]
fn who_was_called_back_and_asks_for_it_again_is_called_on_another_leg() {
    let terms = CallbackTerms { first: CalledFirst::Caller, ..terms() };
    let Input::Leave { reason, to, .. } = promised(terms.clone()) else { panic!("a promise") };
    let service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    let script = [
        (-5_000, crate::tests::invited(Plan::Serve(Box::new(service)))),
        (0, promised(terms)),
        (600_000, offer_in(2, 1, 620_000)),
        (606_000, reached(1)),
        (607_000, Input::Leave { visit: 3, reason, to }),
        (608_000, offer_in(4, 2, 620_000)),
    ];
    let (mut legs, mut kept) = (Vec::new(), Vec::new());
    for (outputs, mut live) in followed(&script) {
        legs.extend(outputs.into_iter().filter_map(|output| match output {
            Output::Dial { leg: LegRef::Caller, leg_id, .. } => Some(leg_id.to_string()),
            _ => None,
        }));
        kept.extend(live.take().filter_map(|(_, it)| it.kept().map(|kept| kept.called_count)));
    }
    assert_eq!(legs, ["leg_1-1", "leg_1-2"]);
    assert_eq!(kept, [0, 1, 1, 1, 2], "whoever goes on with it counts on");
}

/// A caller who came to the queue shortly before 21:00 is not called at midnight when an agent is free.
#[test]
fn who_was_not_called_while_it_may_be_is_called_the_next_day() {
    // Until 01:15 in Berlin, and from 00:30.
    let hours = CallingHours { from_minute: 30, until_minute: 75 };
    let terms = CallbackTerms { hours, within_ms: Millis(2 * 86_400_000), ..terms() };
    assert!(terms.can_be_kept(Timestamp(900_000), "Europe/Berlin"));
    let soon = CallbackTerms { within_ms: Millis(3_600_000), ..terms.clone() };
    assert!(!soon.can_be_kept(Timestamp(900_000), "Europe/Berlin"), "it is not promised then");
    let script = [
        (880_000, offer_in(2, 1, 895_000)),
        (899_999, Input::Tick),
        (900_000, Input::Tick),
        (1_000_000, offer_in(2, 2, 1_020_000)),
        (84_600_000, Input::Tick),
    ];
    check(
        terms,
        &script,
        expect![[r#"
            @0 ContactFlowedOut {visit: 1, waited_ms: 5000ms, reason: CallbackPromised} + CallbackPromised {visit: 1, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 172800000ms, hours: CallingHours {from_minute: 30, until_minute: 75}, trunk_id: Some(trk_carrier)}}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > DetachCaller
            @0 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @899999 OfferFailed {offer_id: ofr_1, reason: DeviceUnreachable}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
            @900000 ContactFlowedOut {visit: 2, waited_ms: 900000ms, reason: WaitedTooLong}
            @1000000 OfferFailed {offer_id: ofr_2, reason: ContactGone}
              > Release {offer_id: ofr_2, token: 102, outcome: Failed}
            @84600000 ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @-5000, required_skills: [skl_sales], , keeps_place: true, caller_absent: true}
        "#]],
    );
}

/// Routing knows that the customer has an earlier promise, or was served meanwhile.
#[test]
fn a_callback_that_is_called_off_ends_without_a_call() {
    let off = Input::Leave { visit: 2, reason: FlowOutReason::CallbackPromised, to: NextDestination::end() };
    let told = story(terms(), &[(1_000, off), (600_000, offer_in(2, 1, 620_000)), (3_600_000, Input::Tick)]);
    assert!(
        told.contains("@1000 ContactFlowedOut {visit: 2")
            && told.contains("ContactEnded {cause: CalledOff, by: System"),
        "{told}"
    );
    assert!(!told.contains("CallBack {") && !told.contains("InviteAgent"), "{told}");
}
