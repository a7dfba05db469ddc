//! Queues that do not take the contact.

use expect_test::expect;

use crate::tests::{answered, check, check_queued, granted, offer, offer_id, service};
use crate::*;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{Clause, Destination, Exit, ExitCause, Millis, QueueId, RecordingRule};

fn turn_away(visit: u32) -> Input {
    Input::Leave { visit, reason: FlowOutReason::QueueFull, to: NextDestination::end() }
}

#[test]
fn a_full_queue_ends_the_contact_once_and_only_in_that_visit() {
    check_queued(
        &[(5, turn_away(2)), (10, turn_away(1)), (20, turn_away(1))],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: QueueFull} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    // An agent's answer stands while agent-state decides. After a refusal, routing's next command ends the contact.
    check_queued(
        &[
            (10, offer(1, 90_000)),
            (20, answered(1)),
            (30, turn_away(1)),
            (40, Input::AcceptRefused { offer_id: offer_id(1) }),
            (50, turn_away(1)),
        ],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
            @40 OfferFailed {offer_id: ofr_1, reason: ReservationRefused}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
            @50 ContactFlowedOut {visit: 1, waited_ms: 50ms, reason: QueueFull} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    check_queued(
        &[(10, offer(1, 90_000)), (20, answered(1)), (30, granted(1)), (40, turn_away(1))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @30 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 30ms}
        "#]],
    );
    check(
        service(),
        &[(40, turn_away(1))],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: true} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "hello"}
              > Answer(Caller)
              > Play {prompt: "hello"}
        "#]],
    );
}

fn overflow(visit: u32) -> Input {
    let to = QueueTerms {
        queue_id: QueueId::parse("que_rest").unwrap(),
        priority: 9,
        required_skills: vec!["skl_any or not skl_b".parse::<Clause>().unwrap()],
        wait_ms_max: Millis(1_000),
        exits: Vec::new(),
        announcements: Vec::new(),
        recording: RecordingRule::Never,
    };
    Input::Leave { visit, reason: FlowOutReason::Overflowed, to: NextDestination::Queue(Box::new(to)) }
}

#[test]
fn an_overflow_begins_a_visit_of_another_queue_with_the_time_that_was_waited() {
    // The contact leaves once, and only the visit that routing named. Then the other queue's longest wait counts.
    check_queued(
        &[(5, overflow(2)), (10, overflow(1)), (20, overflow(1)), (2_000, Input::Tick)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: Overflowed} + ContactQueueRequested {queue_id: que_rest, visit: 2, priority: 9, enqueued_at: @0, required_skills: [skl_any or not skl_b]}
            @2000 ContactFlowedOut {queue_id: que_rest, visit: 2, waited_ms: 1990ms, reason: WaitedTooLong} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    // The ringing phone is told that the call is over, and the agent's reservation is released.
    check_queued(
        &[(10, offer(1, 90_000)), (20, overflow(1))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 OfferWithdrawn {offer_id: ofr_1, by: System}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Failed}
            @20 ContactFlowedOut {visit: 1, waited_ms: 20ms, reason: Overflowed} + ContactQueueRequested {queue_id: que_rest, visit: 2, priority: 9, enqueued_at: @0, required_skills: [skl_any or not skl_b]}
        "#]],
    );
    // An agent's answer stands while agent-state decides.
    check_queued(
        &[(10, offer(1, 90_000)), (20, answered(1)), (25, overflow(1)), (30, granted(1))],
        expect![[r#"
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @30 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 30ms}
        "#]],
    );
}

#[test]
fn a_caller_may_be_told_that_nobody_is_there_before_the_end() {
    let to = NextDestination::End { prompt: "nobody".to_owned() };
    let leave = Input::Leave { visit: 1, reason: FlowOutReason::NobodySignedIn, to };
    check_queued(
        &[(10, leave.clone()), (20, leave.clone()), (900, Input::PromptFinished { played_ms: Millis(880) })],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: NobodySignedIn} + PromptStarted {prompt: "nobody"}
              > Play {prompt: "nobody"}
            @900 PromptFinished {prompt: "nobody", played_ms: 880ms} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    // A caller who hangs up meanwhile still counts as sent away. The timer of the longest wait ends with the visit.
    check_queued(
        &[(10, leave), (40, Input::CallerBye), (60_000, Input::Tick)],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: NobodySignedIn} + PromptStarted {prompt: "nobody"}
              > Play {prompt: "nobody"}
            @40 PromptFinished {prompt: "nobody", played_ms: 30ms} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn a_key_that_leads_out_does_so_and_another_does_not() {
    let exit =
        Exit { when: ExitCause::Key("1".parse().unwrap()), after_ms: Millis::ZERO, to: Destination::end() };
    let mut service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    service.queue.exits = vec![exit];
    let pressed = |key: &str| Input::Key(key.parse().unwrap());
    check(
        service.clone(),
        &[(10, pressed("2")), (20, pressed("1")), (30, turn_away(1)), (40, pressed("1"))],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @20 KeyPressed {visit: 1, key: 1}
              > ResolveExit {visit: 1, reason: ExitKey, to: End {prompt: ""}}
            @30 ContactFlowedOut {visit: 1, waited_ms: 30ms, reason: QueueFull} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
    // Also while an agent's phone rings.
    check(
        service.clone(),
        &[(10, offer(1, 90_000)), (20, pressed("1"))],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 KeyPressed {visit: 1, key: 1}
              > ResolveExit {visit: 1, reason: ExitKey, to: End {prompt: ""}}
        "#]],
    );
    // An agent's answer stands while agent-state decides.
    check(
        service,
        &[
            (10, offer(1, 90_000)),
            (20, answered(1)),
            (30, pressed("1")),
            (40, granted(1)),
            (50, pressed("1")),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @40 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 40ms}
        "#]],
    );
}
