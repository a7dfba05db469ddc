//! Consultations, three-way conferences and transfers.

use expect_test::{Expect, expect};

use crate::tests::{answered, granted, offer, offer_id, queued_at, service, transcript};
use crate::*;
use trunkline_model::facts::CallFailure;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::*;

/// An offer to Ben, for this visit or this request to consult him.
pub(crate) fn offer_in(visit: u32, number: u32, expires_at: i64) -> Input {
    let Input::Offer(offer) = offer(number, expires_at) else { unreachable!() };
    Input::Offer(Box::new(Offer { agent_id: id("agt_ben"), visit, ..*offer }))
}

pub(crate) fn transfer(to: NextDestination) -> Input {
    let target = Target::Queue(id("que_sales"));
    Input::Transfer(Box::new(Transfer { target, to, owner: None, note: String::new() }))
}

#[track_caller]
fn check(script: &[(i64, Input)], then: Expect) {
    then.assert_eq(&story(script));
}

/// Anna has talked to the caller since 1 s. Prints what comes out after that.
pub(crate) fn story(script: &[(i64, Input)]) -> String {
    let mut contact = queued_at(0);
    transcript(&mut contact, &[(0, offer(1, 15_000)), (900, answered(1)), (1_000, granted(1))]);
    transcript(&mut contact, script)
}

/// Checks what `script` adds to the outputs of `given`. The test of a cancelled consultation checks those of [`consult_ben`].
#[track_caller]
fn check_after(given: &[(i64, Input)], script: &[(i64, Input)], then: Expect) {
    let whole = story(&[given, script].concat());
    then.assert_eq(whole.strip_prefix(story(given).as_str()).unwrap());
}

pub(crate) fn consult_ben() -> Vec<(i64, Input)> {
    vec![
        (10_000, Input::Consult(ConsultedParty::Agent(id("agt_ben")))),
        (10_100, offer_in(2, 2, 25_000)),
        (10_200, Input::AgentAlerting { offer_id: offer_id(2) }),
        (14_000, Input::AgentAnswered { offer_id: offer_id(2) }),
        (14_000, Input::AcceptGranted { offer_id: offer_id(2) }),
    ]
}

fn consult_number() -> Vec<(i64, Input)> {
    let (leg_id, number): (LegId, _) = (id("leg_outside"), PhoneNumber::parse("+49305550900").unwrap());
    vec![
        (10_000, Input::Consult(ConsultedParty::Number { leg_id: leg_id.clone(), number })),
        (14_000, Input::Called { leg_id, signal: CallSignal::Answered }),
    ]
}

fn then(mut script: Vec<(i64, Input)>, more: &[(i64, Input)]) -> Vec<(i64, Input)> {
    script.extend_from_slice(more);
    script
}

#[test]
fn an_agent_hands_the_caller_on_to_a_queue_a_colleague_or_a_number() {
    let queue = QueueTerms { queue_id: id("que_support"), ..service().queue };
    check(
        &[(20_000, transfer(NextDestination::Queue(Box::new(queue))))],
        expect![[r#"
            @20000 ContactDisconnected {offer_id: ofr_1, talked_ms: 19000ms, by: Agent} + ContactTransferred {to_queue_id: Some(que_sales), to_agent_id: None, to_number: None} + ContactQueueRequested {queue_id: que_support, visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , keeps_place: true}
              > Music {class: "default"}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
        "#]],
    );
    let owner = Some(Owner { agent_id: id("agt_ben"), until: Timestamp(80_000) });
    let to_ben = Transfer {
        target: Target::Agent(id("agt_ben")),
        to: NextDestination::Queue(Box::new(service().queue)),
        owner,
        note: "wants the blue one".to_owned(),
    };
    check(
        &[(20_000, Input::Transfer(Box::new(to_ben)))],
        expect![[r#"
              > Note {text: "wants the blue one"}
            @20000 ContactDisconnected {offer_id: ofr_1, talked_ms: 19000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None} + ContactDescribed {about: About {channel: Voice, reference: "", subject: "wants the blue one", link: "", author: "agt_anna"}} + ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , owner: Some(Owner {agent_id: agt_ben, until: @80000}), keeps_place: true}
              > Music {class: "default"}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
        "#]],
    );
    let number = PhoneNumber::parse("+49305550900").unwrap();
    let outside = ExternalNumber {
        agent_id: Some(id("agt_anna")),
        leg_id: id("leg_outside"),
        number: number.clone(),
        trunk_id: None,
        ring_ms: Millis(20_000),
        otherwise: NextDestination::Queue(Box::new(service().queue)),
    };
    let (target, to) = (Target::Number(number), NextDestination::External(Box::new(outside)));
    let transfer = Transfer { target, to, owner: None, note: String::new() };
    check(
        &[(20_000, Input::Transfer(Box::new(transfer))), (40_000, Input::Tick)],
        expect![[r#"
            @20000 ContactDisconnected {offer_id: ofr_1, talked_ms: 19000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: None, to_number: Some(+…00)} + OutsideCalled {leg_id: leg_outside, number: +…00}
              > Ringback(Caller)
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Transfer(agt_anna), number: +…00}, trunk_id: None, forwarded: true}}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
            @40000 OutsideFailed {leg_id: leg_outside, reason: Unanswered, rang_ms: 20000ms}
              > HangUp {leg: External(leg_outside)}
              > Music {class: "default"}
            @40000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , keeps_place: true}
        "#]],
    );
}

#[test]
fn the_caller_waits_for_the_person_whose_phone_rang_when_the_agent_hung_up() {
    let hangs_up = (12_000, Input::AgentBye { offer_id: offer_id(1) });
    check_after(
        &consult_ben()[..3],
        std::slice::from_ref(&hangs_up),
        expect![[r#"
              > KeepRinging {offer_id: ofr_2, agent_id: agt_ben}
            @12000 OfferWithdrawn {offer_id: ofr_2, agent_id: agt_ben, by: Agent} + ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: Agent}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: CallerGone}
              > Connect([Caller, Agent(ofr_1)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
            @12000 ContactDisconnected {offer_id: ofr_1, talked_ms: 11000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , owner: Some(Owner {agent_id: agt_ben, until: @72000}), keeps_place: true}
              > Music {class: "default"}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
        "#]],
    );
    let (leg_id, signal) = (id("leg_outside"), CallSignal::Answered);
    let answers = (14_000, Input::Called { leg_id, signal });
    check(
        &then(consult_number()[..1].to_vec(), &[hangs_up, answers]),
        expect![[r#"
            @10000 OutsideCalled {leg_id: leg_outside, number: +…00}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Transfer(agt_anna), number: +…00}, trunk_id: None, forwarded: false}}
            @12000 ContactDisconnected {offer_id: ofr_1, talked_ms: 11000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: None, to_number: Some(+…00)}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
            @14000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 4000ms}
              > Connect([Caller, External(leg_outside)])
        "#]],
    );
}

#[test]
fn an_agent_consults_a_colleague_and_goes_back_to_the_caller() {
    check(
        &then(consult_ben(), &[(44_000, Input::CancelConsultation), (60_000, Input::CallerBye)]),
        expect![[r#"
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @10200 OfferAlerting {offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2}
            @14000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @14000 ConsultationBegan {visit: 2, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, rang_ms: 4000ms}
              > Answer(Agent(ofr_2))
              > Connect([Agent(ofr_1), Agent(ofr_2)])
              > Consulting {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @44000 ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 30000ms, by: Agent}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: CallerGone}
              > Connect([Caller, Agent(ofr_1)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
            @60000 ContactDisconnected {offer_id: ofr_1, talked_ms: 59000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn completing_a_transfer_while_the_colleague_rings_is_as_hanging_up() {
    let rings = |then: Input| {
        let mut script = consult_ben();
        script.truncate(3);
        script.push((12_000, then));
        story(&script)
    };
    let handed = rings(Input::CompleteTransfer);
    assert_eq!(handed, rings(Input::AgentBye { offer_id: offer_id(1) }));
    assert!(
        handed.contains("ContactTransferred") && handed.contains("HangUp {leg: Agent(ofr_1)}"),
        "{handed}"
    );
}

#[test]
fn a_colleague_that_rings_at_the_transfer_rings_on_for_four_seconds_without_an_offer() {
    let until = |at: i64| {
        let mut script = consult_ben();
        script.truncate(3);
        // Any input lets the timers run.
        script.extend([(12_000, Input::CompleteTransfer), (at, Input::CancelConsultation)]);
        story(&script)
    };
    let early = until(15_999);
    assert!(
        early.find("KeepRinging").unwrap() < early.find("HangUp {leg: Agent(ofr_2)}").unwrap(),
        "{early}"
    );
    assert!(!early.contains("StopRinging") && until(16_000).contains("StopRinging(agt_ben)"));
}

#[test]
fn an_agent_leaves_the_caller_to_the_colleague_it_consulted() {
    check_after(
        &consult_ben(),
        &[(44_000, Input::CompleteTransfer), (60_000, Input::CallerBye)],
        expect![[r#"
            @44000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @44000 ContactDisconnected {offer_id: ofr_1, talked_ms: 43000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Connect([Caller, Agent(ofr_2)])
            @60000 ContactDisconnected {offer_id: ofr_2, agent_id: agt_ben, talked_ms: 16000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn three_talk_until_one_leaves() {
    let leaves = |who: u32| Input::AgentBye { offer_id: offer_id(who) };
    check_after(
        &consult_ben(),
        &[(44_000, Input::Conference), (60_000, leaves(1))],
        expect![[r#"
            @44000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @60000 ContactDisconnected {offer_id: ofr_1, talked_ms: 59000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Connect([Caller, Agent(ofr_2)])
        "#]],
    );
    check_after(
        &consult_ben(),
        &[(44_000, Input::Conference), (60_000, leaves(2))],
        expect![[r#"
            @44000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @60000 ContactDisconnected {offer_id: ofr_2, agent_id: agt_ben, talked_ms: 16000ms, by: Agent}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Completed}
              > Connect([Caller, Agent(ofr_1)])
        "#]],
    );
    check_after(
        &consult_ben(),
        &[(44_000, Input::Conference), (60_000, Input::CallerBye)],
        expect![[r#"
            @44000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @60000 ContactDisconnected {offer_id: ofr_2, agent_id: agt_ben, talked_ms: 16000ms, by: Caller} + ContactDisconnected {offer_id: ofr_1, talked_ms: 59000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Completed}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn a_number_outside_is_consulted_joined_and_left_with_the_caller() {
    let hung_up = Input::Called { leg_id: id("leg_outside"), signal: CallSignal::HungUp };
    check(
        &then(
            consult_number(),
            &[(44_000, Input::Conference), (50_000, Input::CompleteTransfer), (60_000, hung_up)],
        ),
        expect![[r#"
            @10000 OutsideCalled {leg_id: leg_outside, number: +…00}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Transfer(agt_anna), number: +…00}, trunk_id: None, forwarded: false}}
            @14000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 4000ms}
              > Connect([Agent(ofr_1), External(leg_outside)])
            @44000 ContactJoined {leg_id: leg_outside, offer_id: None, agent_id: None}
              > Connect([Caller, Agent(ofr_1), External(leg_outside)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
            @50000 ContactDisconnected {offer_id: ofr_1, talked_ms: 49000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: None, to_number: Some(+…00)}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Connect([Caller, External(leg_outside)])
            @60000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 46000ms, by: Outside} + ContactEnded {cause: FlowedOut, by: Outside, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Connect([])
              > Closed
        "#]],
    );
    let busy = Input::Called { leg_id: id("leg_outside"), signal: CallSignal::Failed(CallFailure::Busy) };
    check(
        &[consult_number()[0].clone(), (12_000, busy)],
        expect![[r#"
            @10000 OutsideCalled {leg_id: leg_outside, number: +…00}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
              > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Transfer(agt_anna), number: +…00}, trunk_id: None, forwarded: false}}
            @12000 OutsideFailed {leg_id: leg_outside, reason: Busy, rang_ms: 2000ms}
              > HangUp {leg: External(leg_outside)}
              > Connect([Caller, Agent(ofr_1)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
        "#]],
    );
}

#[test]
fn a_colleague_who_does_not_answer_leaves_the_agent_with_the_caller() {
    let declined = Input::AgentRefused { offer_id: offer_id(2), status: 486 };
    check_after(
        &consult_ben()[..3],
        &[(12_000, declined)],
        expect![[r#"
            @12000 OfferDeclined {offer_id: ofr_2, agent_id: agt_ben, sip_status: 486}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Declined}
            @12000 ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: System}
              > Connect([Caller, Agent(ofr_1)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
        "#]],
    );
    check(
        &[consult_ben()[0].clone(), (55_000, Input::Tick)],
        expect![[r#"
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
            @55000 ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: System}
              > Connect([Caller, Agent(ofr_1)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
        "#]],
    );
    // The caller does not wait for long enough.
    check_after(
        &consult_ben()[..3],
        &[(12_000, Input::CallerBye)],
        expect![[r#"
            @12000 OfferWithdrawn {offer_id: ofr_2, agent_id: agt_ben, by: Caller} + ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: Caller} + ContactDisconnected {offer_id: ofr_1, talked_ms: 11000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: CallerGone}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn a_supervisor_takes_the_caller_over_and_until_then_the_two_talk() {
    let take = (10_000, Input::TakeOver { supervisor_id: id("agt_ben") });
    let mut script = consult_ben();
    script[0] = take.clone();
    check(
        &script,
        expect![[r#"
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0, , taken_over: true}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @10200 OfferAlerting {offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2}
            @14000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @14000 ConsultationBegan {visit: 2, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, rang_ms: 4000ms}
              > Answer(Agent(ofr_2))
            @14000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @14000 ContactDisconnected {offer_id: ofr_1, talked_ms: 13000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Connect([Caller, Agent(ofr_2)])
        "#]],
    );
    let gone = Input::AgentRefused { offer_id: offer_id(2), status: 486 };
    check(
        &[take.clone(), script[1].clone(), (12_000, gone)],
        expect![[r#"
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0, , taken_over: true}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @12000 OfferDeclined {offer_id: ofr_2, agent_id: agt_ben, sip_status: 486}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Declined}
            @12000 ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: System}
        "#]],
    );
    let alone = Input::AgentBye { offer_id: offer_id(1) };
    check(
        &[take, (12_000, alone)],
        expect![[r#"
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0, , taken_over: true}
            @12000 ConsultationEnded {visit: 2, agent_id: Some(agt_ben), talked_ms: 0ms, by: Agent}
            @12000 ContactDisconnected {offer_id: ofr_1, talked_ms: 11000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , owner: Some(Owner {agent_id: agt_ben, until: @72000}), keeps_place: true}
              > Music {class: "default"}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
        "#]],
    );
}

#[test]
fn a_phone_with_two_lines_goes_from_one_to_the_other() {
    let held = |held| Input::Direction { by: Party::Agent, held };
    let lines =
        [(14_000, Input::SecondLine), (15_000, held(true)), (16_000, held(false)), (17_000, held(true))];
    check_after(
        &consult_ben(),
        &lines,
        expect![[r#"
            @15000 LegHeld {leg_id: leg_agent-1, by: Agent}
              > Music {class: "default"}
            @16000 LegRetrieved {leg_id: leg_agent-1, by: Agent}
              > Connect([Caller, Agent(ofr_1)])
            @17000 LegHeld {leg_id: leg_agent-1, by: Agent}
              > Music {class: "default"}
        "#]],
    );
}
