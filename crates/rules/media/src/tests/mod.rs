//! Scripts of inputs, and the text of what comes out.

mod announcements;
mod bots;
mod callbacks;
mod consultation;
mod control;
mod external;
mod failover;
mod interpreters;
mod interruptions;
mod ivr;
mod machines;
mod offers;
mod outbound;
mod properties;
mod recording;
mod refusals;
mod ring_groups;
mod scheduled;
mod voicemail;

use expect_test::{Expect, expect};

use crate::*;
use trunkline_model::kernel::Engine;
pub(super) use trunkline_model::samples::id;
use trunkline_model::vocabulary::*;

pub(super) fn offer_id(number: u32) -> OfferId {
    id(&format!("ofr_{number}"))
}

pub(super) fn service() -> Service {
    Service {
        company_id: id("cmp_acme"),
        flow_id: Some(id("flw_main")),
        hours: Some((id("cal_week"), true)),
        ring_ms: Millis(0),
        greeting_prompt: "hello".to_owned(),
        closed_prompt: "closed".to_owned(),
        closed_to: None,
        music: "default".to_owned(),
        queue: QueueTerms {
            queue_id: id("que_sales"),
            priority: 1,
            required_skills: vec![Clause::has(id("skl_sales"))],
            wait_ms_max: Millis(60_000),
            exits: Vec::new(),
            announcements: Vec::new(),
            recording: RecordingRule::Never,
        },
        steps: Vec::new(),
        survey: None,
    }
}

pub(super) fn invited(plan: Plan) -> Input {
    Input::Invited(Box::new(IncomingCall {
        contact_id: id("ctc_1"),
        node_id: id("nod_1"),
        leg_id: id("leg_caller"),
        sip_call_id: "abc".to_owned(),
        caller: PhoneNumber::parse("+4930111111").ok(),
        dialled: PhoneNumber::parse("+4930222222").ok(),
        forwarded_by: None,
        directory_revision: 7,
        plan,
    }))
}

pub(super) fn offer(number: u32, expires_at: i64) -> Input {
    Input::Offer(Box::new(Offer {
        offer_id: offer_id(number),
        agent_id: id("agt_anna"),
        token: 100 + u64::from(number),
        visit: 1,
        expires_at: Timestamp(expires_at),
        leg_id: id(&format!("leg_agent-{number}")),
        device_uri: Some("sip:anna@127.0.0.1:5070".to_owned()),
    }))
}

/// One line for each output: the important fields of a fact, the `Debug` text of an effect.
pub(super) fn line(output: &Output) -> String {
    match output {
        Output::Record { at, facts } => {
            let facts: Vec<String> = facts.iter().map(|fact| short(&format!("{fact:?}"))).collect();
            format!("{at:?} {}", facts.join(" + "))
        }
        effect => format!("  > {}", short(&format!("{effect:?}"))),
    }
}

/// Leaves out the fields that are the same in every line.
fn short(text: &str) -> String {
    let mut text = text.to_owned();
    for same in [
        "contact_id: ctc_1, ",
        "contact_id: ctc_1",
        "company_id: Some(cmp_acme), ",
        "company_id: cmp_acme, ",
        "queue_id: que_sales, ",
        "agent_id: agt_anna, ",
        "caller_digest: Some(#…), ",
        ", keeps_place: false",
        ", caller_absent: false",
        ", due_at: None",
        ", dialog: None",
        ", interpreter: None, interpreted_ms: 0ms",
        ", interpreter: None",
        ", owner: None",
        ", taken_over: false",
        ", language: \"\"",
        ", failure: \"\"",
        "node_id: nod_1",
        ", cause: Normal",
        ", auto_answer: false",
        ", rtp_received_count: 0, rtp_sent_count: 0",
        "company_id: None, ",
    ] {
        text = text.replace(same, "");
    }
    text.replace("{ ", "{").replace(" }", "}").replace(", }", "}")
}

/// Gives the contact each input in turn and prints what comes out.
fn transcript(contact: &mut Contact, script: &[(i64, Input)]) -> String {
    scheduled::tell(contact, script).0
}

/// A contact that came straight to its queue at `at`, with its outputs so far taken.
fn queued_at(at: i64) -> Contact {
    let mut contact = Contact::default();
    let service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    transcript(&mut contact, &[(at, invited(Plan::Serve(Box::new(service))))]);
    contact
}

#[track_caller]
pub(super) fn check(service: Service, script: &[(i64, Input)], then: Expect) {
    let mut contact = Contact::default();
    let arrival = transcript(&mut contact, &[(0, invited(Plan::Serve(Box::new(service))))]);
    then.assert_eq(&(arrival + &transcript(&mut contact, script)));
}

/// A contact that already waits. Prints only what comes out after that.
#[track_caller]
pub(super) fn check_queued(script: &[(i64, Input)], then: Expect) {
    then.assert_eq(&transcript(&mut queued_at(0), script));
}

fn alerting(n: u32) -> Input {
    Input::AgentAlerting { offer_id: offer_id(n) }
}
pub(super) fn answered(n: u32) -> Input {
    Input::AgentAnswered { offer_id: offer_id(n) }
}
pub(super) fn granted(n: u32) -> Input {
    Input::AcceptGranted { offer_id: offer_id(n) }
}

#[test]
fn a_whole_contact_goes_from_hours_to_hang_up() {
    check(
        service(),
        &[
            (5, Input::CallerAcked),
            (3_000, Input::PromptFinished { played_ms: Millis(2_980) }),
            (4_000, offer(1, 24_000)),
            (4_100, alerting(1)),
            (9_000, answered(1)),
            (9_010, granted(1)),
            (69_010, Input::CallerBye),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: true} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "hello"}
              > Answer(Caller)
              > Play {prompt: "hello"}
            @3000 PromptFinished {prompt: "hello", played_ms: 2980ms} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @3000, required_skills: [skl_sales]}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @4100 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @9000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @9010 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 6010ms}
            @69010 ContactDisconnected {offer_id: ofr_1, talked_ms: 60000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_outside_the_hours_hears_so_and_is_hung_up_on() {
    let closed = Service { hours: Some((id("cal_week"), false)), ..service() };
    check(
        closed,
        &[(2_000, Input::PromptFinished { played_ms: Millis(1_980) })],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: false} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "closed"}
              > Answer(Caller)
              > Play {prompt: "closed"}
            @2000 PromptFinished {prompt: "closed", played_ms: 1980ms} + ContactEnded {cause: Closed, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Closed)}
              > Closed
        "#]],
    );
}

#[test]
fn a_refused_contact_arrives_and_ends_without_an_answer() {
    for (cause, status) in [
        (ContactEndCause::Blocked, 486),
        (ContactEndCause::UnknownNumber, 404),
        (ContactEndCause::Overloaded, 503),
    ] {
        let mut contact = Contact::default();
        contact.handle(
            Timestamp(0),
            invited(Plan::Refuse { company_id: None, flow_id: None, cause, status: None }),
        );
        let Some(Output::Record { facts, .. }) = contact.poll() else { panic!("no facts first") };
        assert_eq!(facts.len(), 2, "{cause:?}");
        assert_eq!(contact.poll(), Some(Output::refuse_caller(status, cause)));
        assert_eq!(contact.poll(), Some(Output::Closed));
        assert_eq!(contact.poll(), None);
    }
}

#[test]
fn a_cancel_counts_while_the_caller_hears_ringing_and_no_longer() {
    let ringing = Service { ring_ms: Millis(500), ..service() };
    check(
        ringing.clone(),
        &[(300, Input::CallerCancelled)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: true}
              > Ring(Caller)
            @300 ContactEnded {cause: LeftInFlow, by: Caller, sip_status: Some(487)}
              > HangUp {leg: Caller, cause: Refused(487, LeftInFlow)}
              > Closed
        "#]],
    );
    check(
        ringing,
        &[(500, Input::Tick), (501, Input::CallerCancelled)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: true}
              > Ring(Caller)
            @500 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "hello"}
              > Answer(Caller)
              > Play {prompt: "hello"}
        "#]],
    );
}

#[test]
fn an_agent_hangs_up_and_holds_are_facts_of_which_agent_state_hears_the_first_and_the_last() {
    let direction = |by, held| Input::Direction { by, held };
    check_queued(
        &[
            (10, offer(1, 9_000)),
            (20, answered(1)),
            (30, granted(1)),
            (40, direction(Party::Agent, true)),
            (41, direction(Party::Agent, true)),
            (45, direction(Party::Caller, true)),
            (50, direction(Party::Agent, false)),
            (55, direction(Party::Caller, false)),
            (60, Input::AgentBye { offer_id: offer_id(1) }),
            (61, Input::CallerBye),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @30 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 30ms}
            @40 LegHeld {leg_id: leg_agent-1, by: Agent}
              > Hold {offer_id: ofr_1, token: 101, on_hold: true}
              > Music {class: "default"}
            @45 LegHeld {leg_id: leg_caller, by: Caller}
            @50 LegRetrieved {leg_id: leg_agent-1, by: Agent}
              > Connect([Caller, Agent(ofr_1)])
            @55 LegRetrieved {leg_id: leg_caller, by: Caller}
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
            @60 ContactDisconnected {offer_id: ofr_1, talked_ms: 30ms, by: Agent} + ContactEnded {cause: Completed, by: Agent, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Completed)}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn the_longest_wait_ends_the_contact_but_not_while_an_answer_is_decided() {
    check_queued(
        &[(10, offer(1, 90_000)), (20, alerting(1)), (60_000, Input::Tick)],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @60000 OfferWithdrawn {offer_id: ofr_1, by: System} + ContactFlowedOut {visit: 1, waited_ms: 60000ms, reason: WaitedTooLong} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Closed
        "#]],
    );
    check_queued(
        &[
            (10, offer(1, 90_000)),
            (59_999, answered(1)),
            (60_000, Input::Tick),
            (60_010, Input::AcceptRefused { offer_id: offer_id(1) }),
            (60_011, Input::Tick),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @59999 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @60010 OfferFailed {offer_id: ofr_1, reason: ReservationRefused}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
            @60011 ContactFlowedOut {visit: 1, waited_ms: 60011ms, reason: WaitedTooLong} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
}

#[test]
fn a_drain_ends_talk_waiting_and_prompt_each_once() {
    check_queued(
        &[(10, offer(1, 9_000)), (20, answered(1)), (30, granted(1)), (40, Input::Drain), (41, Input::Drain)],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @30 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 30ms}
            @40 ContactDisconnected {offer_id: ofr_1, talked_ms: 10ms, by: System} + ContactEnded {cause: Drained, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Drained)}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
    check_queued(
        &[(10, offer(1, 9_000)), (40, Input::Drain)],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @40 OfferWithdrawn {offer_id: ofr_1, by: System} + ContactFlowedOut {visit: 1, waited_ms: 40ms, reason: Drained} + ContactEnded {cause: Drained, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Drained)}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: CallerGone}
              > Closed
        "#]],
    );
    check(
        service(),
        &[(40, Input::Drain)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: true} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "hello"}
              > Answer(Caller)
              > Play {prompt: "hello"}
            @40 PromptFinished {prompt: "hello", played_ms: 40ms} + ContactEnded {cause: Drained, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Drained)}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_who_never_acknowledges_is_a_failure_of_signalling() {
    check_queued(
        &[(32_000, Input::CallerFailed)],
        expect![[r#"
            @32000 ContactAbandoned {visit: 1, waited_ms: 32000ms} + ContactEnded {cause: SignallingFailed, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(SignallingFailed)}
              > Closed
        "#]],
    );
}
