//! Calls to interpreter lines: their digits, who may call which, and every way in which they end.

use expect_test::{Expect, expect};

use crate::tests::consultation::story;
use crate::tests::scheduled::{folded, tell};
use crate::tests::{answered, granted, invited, offer, offer_id, service};
use crate::*;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{
    Company, ContactFact, DirectoryFact, Interpreter, InterpreterLanguage, InterpreterLine,
};
use trunkline_model::kernel::Decider;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::*;

pub(crate) fn line(digits: &str) -> ConsultedParty {
    ConsultedParty::Interpreter(Box::new(InterpreterCall {
        leg_id: id("leg_outside"),
        number: PhoneNumber::parse("+49305550900").unwrap(),
        trunk_id: None,
        digits: DialString::parse(digits).unwrap(),
        interpreter: Interpreter { line_id: id("itp_acme"), language: "es".to_owned(), passed_on: false },
    }))
}

fn signal(signal: CallSignal) -> Input {
    Input::Called { leg_id: id("leg_outside"), signal }
}

/// The line has answered at 14 s.
fn called(digits: &str) -> Vec<(i64, Input)> {
    vec![(10_000, Input::Consult(line(digits))), (14_000, signal(CallSignal::Answered))]
}

/// The interpreter has joined at 30 s.
fn joined() -> Vec<(i64, Input)> {
    [called(""), vec![(30_000, Input::Conference)]].concat()
}

#[track_caller]
fn check_after(given: &[(i64, Input)], script: &[(i64, Input)], then: Expect) {
    then.assert_eq(story(&[given, script].concat()).strip_prefix(story(given).as_str()).unwrap());
}

fn talking(script: &[(i64, Input)]) -> (Contact, Vec<Output>) {
    let service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    let first = [invited(Plan::Serve(Box::new(service))), offer(1, 15_000), answered(1), granted(1)];
    let mut contact = Contact::default();
    let (_, outputs) = tell(&mut contact, &[&first.map(|it| (0, it)), script].concat());
    (contact, outputs)
}

#[test]
fn the_line_gets_its_digits_before_the_agent_or_the_caller_hears_it() {
    let mut script = called(",4#");
    let early = [Input::Conference, Input::Swap, Input::CompleteTransfer].map(|it| (14_999, it));
    script.extend(early.into_iter().chain([15_000, 15_200, 15_399].map(|at| (at, Input::Tick))));
    expect![[r#"
        @10000 OutsideCalled {leg_id: leg_outside, number: +…00, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false})}
          > Connect([])
          > Music {class: "default"}
          > Ringback(Agent(ofr_1))
          > Consulting {offer_id: ofr_1, token: 101}
          > Dial {leg: External(leg_outside), leg_id: leg_outside, to: Number {request: DialRequest {kind: Interpreter, number: +…00}, trunk_id: None, forwarded: false}}
        @14000 OutsideConnected {visit: 1, leg_id: leg_outside, rang_ms: 4000ms}
          > Ringback(Agent(ofr_1))
          > SendDigit {leg: External(leg_outside), key: 4}
          > SendDigit {leg: External(leg_outside), key: #}
    "#]].assert_eq(&story(&script));
    let then = [(15_400, Input::Tick), (30_000, Input::Conference), (90_000, signal(CallSignal::HungUp))];
    check_after(
        &script,
        &then,
        expect![[r#"
          > Connect([Agent(ofr_1), External(leg_outside)])
        @30000 ContactJoined {leg_id: leg_outside, offer_id: None, agent_id: None}
          > Connect([Caller, Agent(ofr_1), External(leg_outside)])
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
        @90000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 76000ms, by: Outside, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false}), interpreted_ms: 60000ms}
          > Connect([Caller, Agent(ofr_1)])
    "#]],
    );
}

#[test]
fn a_line_that_hangs_up_during_its_digits_gets_no_more_and_has_no_time() {
    let script = [(14_100, signal(CallSignal::HungUp)), (15_000, Input::Tick)];
    check_after(
        &called("123"),
        &script,
        expect![[r#"
        @14100 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 100ms, by: Outside, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false}), interpreted_ms: 0ms}
          > Connect([Caller, Agent(ofr_1)])
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
    "#]],
    );
}

#[test]
fn an_agent_that_hangs_up_ends_a_conference_and_sends_a_waiting_caller_back_to_the_queue() {
    let hangs_up = [(90_000, Input::AgentBye { offer_id: offer_id(1) })];
    check_after(
        &joined(),
        &hangs_up,
        expect![[r#"
        @90000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 76000ms, by: Agent, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false}), interpreted_ms: 60000ms}
          > HangUp {leg: External(leg_outside)}
          > Connect([Caller, Agent(ofr_1)])
        @90000 ContactDisconnected {offer_id: ofr_1, talked_ms: 89000ms, by: Agent} + ContactEnded {cause: Completed, by: Agent, sip_status: None}
          > HangUp {leg: Caller, cause: Ended(Completed)}
          > Connect([])
          > HangUp {leg: Agent(ofr_1)}
          > Release {offer_id: ofr_1, token: 101, outcome: Completed}
          > Closed
    "#]],
    );
    check_after(
        &called(""),
        &hangs_up,
        expect![[r#"
        @90000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 76000ms, by: Agent, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false}), interpreted_ms: 0ms}
          > HangUp {leg: External(leg_outside)}
          > Connect([Caller, Agent(ofr_1)])
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
        @90000 ContactDisconnected {offer_id: ofr_1, talked_ms: 89000ms, by: Agent} + ContactTransferred {to_queue_id: Some(que_sales), to_agent_id: None, to_number: None} + ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , keeps_place: true}
          > Music {class: "default"}
          > HangUp {leg: Agent(ofr_1)}
          > Release {offer_id: ofr_1, token: 101, outcome: Completed}
    "#]],
    );
}

#[test]
fn the_caller_waits_for_a_lost_browser_without_the_interpreter() {
    let lost = [(90_000, Input::DeviceLost { offer_id: offer_id(1), may_return: true })];
    check_after(
        &joined(),
        &lost,
        expect![[r#"
        @90000 OutsideDisconnected {visit: 1, leg_id: leg_outside, talked_ms: 76000ms, by: System, interpreter: Some(Interpreter {line_id: itp_acme, language: "es", passed_on: false}), interpreted_ms: 60000ms}
          > HangUp {leg: External(leg_outside)}
          > Connect([Caller, Agent(ofr_1)])
        @90000 ConversationInterrupted {offer_id: Some(ofr_1), since: @90000}
        @90000 LegHeld {leg_id: leg_agent-1, by: Agent}
          > Hold {offer_id: ofr_1, token: 101, on_hold: true}
          > Music {class: "default"}
          > HangUp {leg: Agent(ofr_1)}
          > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Reconnect(agt_anna)}
    "#]],
    );
}

#[test]
fn a_lost_node_leaves_the_time_since_the_join() {
    for (script, expected_ms) in [(joined(), 20_000), (called(""), 0)] {
        let (contact_id, live) = folded(&talking(&script).1).take().next().unwrap();
        let times = live.lost(&contact_id, Timestamp(50_000), None).into_iter().filter_map(|it| match it {
            ContactFact::OutsideDisconnected { interpreter, interpreted_ms, .. } => {
                Some((interpreter?.language, interpreted_ms.0))
            }
            _ => None,
        });
        assert_eq!(times.collect::<Vec<_>>(), [("es".to_owned(), expected_ms)]);
    }
}

#[test]
fn only_the_agent_calls_a_line_of_the_contact_s_company_and_never_leaves_the_caller_with_it() {
    let mut directory = Directory::default();
    for name in ["acme", "other"] {
        let line = InterpreterLine {
            line_id: id(&format!("itp_{name}")),
            name: name.to_owned(),
            number: PhoneNumber::parse("+49305550900").unwrap(),
            trunk_id: None,
            digits: String::new(),
            languages: vec![InterpreterLanguage { language: "es".to_owned(), digits: String::new() }],
            passed_on: false,
        };
        let company = Company { interpreter_lines: vec![line], ..samples::company(name) };
        directory.evolve(&DirectoryFact::CompanyDefined(company));
    }
    let context = ControlContext {
        directory: &directory,
        now: Timestamp(40_000),
        cell: Cell(0),
        leg_id: id("leg_outside"),
        availability: Availability::Ready,
        has_device: true,
    };
    let call = |line_id: &str, language: &str, digits: &str| {
        CallControl::CallInterpreter(Box::new(InterpreterRequest {
            line_id: id(line_id),
            language: language.to_owned(),
            digits: DialString::parse(digits),
        }))
    };
    for (script, agent, command, expected) in [
        (Vec::new(), "agt_anna", call("itp_acme", "es", "7"), Ok(Input::Consult(line("7")))),
        (Vec::new(), "agt_ben", call("itp_acme", "es", "7"), Err("NOT_THEIRS")),
        (Vec::new(), "agt_anna", call("itp_other", "es", "7"), Err("UNKNOWN_INTERPRETER")),
        (Vec::new(), "agt_anna", call("itp_acme", "uk", "7"), Err("UNKNOWN_INTERPRETER")),
        (Vec::new(), "agt_anna", call("itp_acme", "es", "{code}"), Err("NO_ACCESS_CODE")),
        (joined(), "agt_anna", call("itp_acme", "es", "7"), Err("CONSULTS")),
        (joined(), "agt_anna", CallControl::CompleteTransfer, Err("INTERPRETER")),
        (called("123"), "agt_anna", CallControl::Conference, Err("NOBODY_THERE")),
    ] {
        let decided = talking(&script).0.decide(&id(agent), command.clone(), &context);
        assert_eq!(decided.map_err(CallRefusal::code), expected, "{command:?}");
    }
}
