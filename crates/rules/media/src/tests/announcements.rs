//! Announcements to waiting callers.

use expect_test::{Expect, expect};

use crate::tests::{answered, check, granted, offer, service};
use crate::*;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{Announcement, Destination, Exit, ExitCause, Millis};

fn announcement(after_ms: i64, every_ms: i64, prompt: &str) -> Announcement {
    Announcement { after_ms: Millis(after_ms), every_ms: Millis(every_ms), prompt: prompt.to_owned() }
}

fn queue(announcements: Vec<Announcement>) -> QueueTerms {
    let (when, to) = (ExitCause::Key("1".parse().unwrap()), Destination::end());
    let exits = vec![Exit { when, after_ms: Millis::ZERO, to }];
    QueueTerms { exits, announcements, ..service().queue }
}

/// A contact that has waited since 0. Leaves out the first three lines, which are the same in every case.
#[track_caller]
fn check_told(announcements: Vec<Announcement>, script: &[(i64, Input)], then: Expect) {
    let service =
        Service { hours: None, greeting_prompt: String::new(), queue: queue(announcements), ..service() };
    check(service, script, then);
}

fn said(played_ms: i64) -> Input {
    Input::PromptFinished { played_ms: Millis(played_ms) }
}

/// A key that leads nowhere, such as a callback for a caller without a number, is answered with a tone.
#[test]
fn a_caller_hears_that_its_key_leads_nowhere_and_keeps_waiting() {
    let nowhere = || Input::ExitMissing { visit: 1, reason: FlowOutReason::ExitKey };
    check_told(
        vec![],
        &[(1_000, nowhere()), (1_500, nowhere()), (2_000, said(1_000))],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @1000 PromptStarted {prompt: "refused"}
              > Play {prompt: "refused"}
            @2000 PromptFinished {prompt: "refused", played_ms: 1000ms}
              > Music {class: "default"}
        "#]],
    );
}

#[test]
fn what_is_said_is_said_again_and_the_music_goes_on_behind_it() {
    check_told(
        vec![announcement(30_000, 10_000, "press_one"), announcement(31_000, 0, "sorry")],
        &[
            (29_999, Input::Tick),
            (30_000, Input::Tick),
            // This one comes due while the other plays, and follows it at once.
            (31_000, Input::Tick),
            (33_000, said(3_000)),
            (35_000, said(2_000)),
            (40_000, Input::Tick),
            // This one cannot be played. It is tried again at its next time, not before.
            (40_000, said(0)),
            (49_999, Input::Tick),
            (50_000, Input::Tick),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @30000 PromptStarted {prompt: "press_one"}
              > Play {prompt: "press_one"}
            @33000 PromptFinished {prompt: "press_one", played_ms: 3000ms}
            @33000 PromptStarted {prompt: "sorry"}
              > Play {prompt: "sorry"}
            @35000 PromptFinished {prompt: "sorry", played_ms: 2000ms}
              > Music {class: "default"}
            @40000 PromptStarted {prompt: "press_one"}
              > Play {prompt: "press_one"}
            @40000 PromptFinished {prompt: "press_one", played_ms: 0ms}
              > Music {class: "default"}
            @50000 PromptStarted {prompt: "press_one"}
              > Play {prompt: "press_one"}
        "#]],
    );
}

#[test]
fn an_answer_bridges_at_once_whatever_is_being_said() {
    check_told(
        vec![announcement(1_000, 0, "sorry")],
        &[
            (500, offer(1, 90_000)),
            (1_000, Input::Tick),
            (1_500, answered(1)),
            (1_600, granted(1)),
            // The end of the prompt that was cut.
            (1_601, said(600)),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @1000 PromptStarted {prompt: "sorry"}
              > Play {prompt: "sorry"}
            @1500 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @1600 PromptFinished {prompt: "sorry", played_ms: 600ms} + ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 1600ms}
        "#]],
    );
}

#[test]
fn a_key_works_while_it_is_said_and_whoever_leaves_has_heard_its_beginning() {
    let to_end = Input::Leave { visit: 1, reason: FlowOutReason::ExitKey, to: NextDestination::end() };
    for (last, then) in [
        (
            to_end,
            expect![[r#"
                @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
                  > Answer(Caller)
                @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
                  > Music {class: "default"}
                @1000 PromptStarted {prompt: "press_one"}
                  > Play {prompt: "press_one"}
                @1700 KeyPressed {visit: 1, key: 1}
                  > ResolveExit {visit: 1, reason: ExitKey, to: End {prompt: ""}}
                @1800 PromptFinished {prompt: "press_one", played_ms: 800ms} + ContactFlowedOut {visit: 1, waited_ms: 1800ms, reason: ExitKey} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
                  > HangUp {leg: Caller, cause: Ended(FlowedOut)}
                  > Closed
            "#]],
        ),
        (
            Input::CallerBye,
            expect![[r#"
                @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
                  > Answer(Caller)
                @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
                  > Music {class: "default"}
                @1000 PromptStarted {prompt: "press_one"}
                  > Play {prompt: "press_one"}
                @1700 KeyPressed {visit: 1, key: 1}
                  > ResolveExit {visit: 1, reason: ExitKey, to: End {prompt: ""}}
                @1800 PromptFinished {prompt: "press_one", played_ms: 800ms} + ContactAbandoned {visit: 1, waited_ms: 1800ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
                  > Closed
            "#]],
        ),
    ] {
        let pressed = Input::Key("1".parse().unwrap());
        check_told(
            vec![announcement(1_000, 10_000, "press_one")],
            &[(1_000, Input::Tick), (1_700, pressed), (1_800, last), (60_000, Input::Tick)],
            then,
        );
    }
}

#[test]
fn another_queue_says_its_own_from_when_the_contact_came_there() {
    let rest =
        QueueTerms { queue_id: "que_rest".parse().unwrap(), ..queue(vec![announcement(5_000, 0, "rest")]) };
    let leave = Input::Leave {
        visit: 1,
        reason: FlowOutReason::Overflowed,
        to: NextDestination::Queue(Box::new(rest)),
    };
    check_told(
        vec![announcement(1_000, 10_000, "press_one")],
        &[
            (1_000, Input::Tick),
            (2_000, leave),
            (2_001, said(1_000)),
            (6_999, Input::Tick),
            (7_000, Input::Tick),
            (9_000, said(2_000)),
            (11_000, Input::Tick),
        ],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @1000 PromptStarted {prompt: "press_one"}
              > Play {prompt: "press_one"}
            @2000 PromptFinished {prompt: "press_one", played_ms: 1000ms} + ContactFlowedOut {visit: 1, waited_ms: 2000ms, reason: Overflowed} + ContactQueueRequested {queue_id: que_rest, visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @7000 PromptStarted {prompt: "rest"}
              > Play {prompt: "rest"}
            @9000 PromptFinished {prompt: "rest", played_ms: 2000ms}
              > Music {class: "default"}
        "#]],
    );
}
