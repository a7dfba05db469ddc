//! Callers who leave a message.

use expect_test::{Expect, expect};

use crate::tests::{check, check_queued, id, line, service};
use crate::*;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::kernel::Projection;
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::*;

fn voicemail(prompt: &str) -> NextDestination {
    let length_ms_max = Millis(180_000);
    NextDestination::Voicemail(Box::new(VoicemailTerms { prompt: prompt.to_owned(), length_ms_max }))
}

fn goes(to: NextDestination) -> Input {
    Input::Leave { visit: 1, reason: FlowOutReason::ExitKey, to }
}

fn kept(recorded_ms: i64) -> Input {
    let voicemail =
        Voicemail { recorded_ms: Millis(recorded_ms), byte_count: 9_000, sha256: "5e".to_owned() };
    Input::VoicemailKept { voicemail: (recorded_ms > 0).then_some(voicemail) }
}

#[test]
fn a_caller_hears_what_to_do_and_its_message_is_kept_before_the_contact_ends() {
    for (over, then) in [
        (
            Input::CallerBye,
            expect![[r#"
                @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + PromptStarted {prompt: "leave"}
                  > Play {prompt: "leave"}
                @3000 PromptFinished {prompt: "leave", played_ms: 2990ms} + VoicemailBegun {company_id: cmp_acme}
                  > TakeVoicemail {length_ms_max: 180000ms}
                  > KeepVoicemail
                @9002 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 5500ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
                  > Closed
            "#]],
        ),
        (
            Input::Key("#".parse().unwrap()),
            expect![[r#"
                @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + PromptStarted {prompt: "leave"}
                  > Play {prompt: "leave"}
                @3000 PromptFinished {prompt: "leave", played_ms: 2990ms} + VoicemailBegun {company_id: cmp_acme}
                  > TakeVoicemail {length_ms_max: 180000ms}
                  > KeepVoicemail
                @9002 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 5500ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
                  > HangUp {leg: Caller, cause: Ended(FlowedOut)}
                  > Closed
            "#]],
        ),
        (
            Input::VoicemailOver,
            expect![[r#"
                @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + PromptStarted {prompt: "leave"}
                  > Play {prompt: "leave"}
                @3000 PromptFinished {prompt: "leave", played_ms: 2990ms} + VoicemailBegun {company_id: cmp_acme}
                  > TakeVoicemail {length_ms_max: 180000ms}
                  > KeepVoicemail
                @9002 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 5500ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: FlowedOut, by: System, sip_status: None}
                  > HangUp {leg: Caller, cause: Ended(FlowedOut)}
                  > Closed
            "#]],
        ),
        (
            Input::Drain,
            expect![[r#"
                @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + PromptStarted {prompt: "leave"}
                  > Play {prompt: "leave"}
                @3000 PromptFinished {prompt: "leave", played_ms: 2990ms} + VoicemailBegun {company_id: cmp_acme}
                  > TakeVoicemail {length_ms_max: 180000ms}
                  > KeepVoicemail
                @9002 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 5500ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: Drained, by: System, sip_status: None}
                  > HangUp {leg: Caller, cause: Ended(Drained)}
                  > Closed
            "#]],
        ),
    ] {
        check_queued(
            &[
                (10, goes(voicemail("leave"))),
                (3_000, Input::PromptFinished { played_ms: Millis(2_990) }),
                // The end of the tone.
                (3_500, Input::PromptFinished { played_ms: Millis(500) }),
                (4_000, Input::Key("1".parse().unwrap())),
                (9_000, over.clone()),
                (9_001, Input::CallerBye),
                (9_002, kept(5_500)),
                (9_003, over),
            ],
            then,
        );
    }
}

#[test]
fn a_message_is_no_longer_than_it_may_be_and_none_is_kept_of_who_said_nothing() {
    check_queued(
        &[(10, goes(voicemail(""))), (180_509, Input::Tick), (180_510, Input::Tick), (180_511, kept(0))],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + VoicemailBegun {company_id: cmp_acme}
              > TakeVoicemail {length_ms_max: 180000ms}
              > KeepVoicemail
            @180511 ContactEnded {cause: FlowedOut, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
}

#[test]
fn who_hangs_up_while_it_is_told_what_to_do_leaves_no_message() {
    check_queued(
        &[(10, goes(voicemail("leave"))), (1_000, Input::CallerBye)],
        expect![[r#"
        @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + PromptStarted {prompt: "leave"}
          > Play {prompt: "leave"}
        @1000 PromptFinished {prompt: "leave", played_ms: 990ms} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
          > Closed
    "#]],
    );
}

/// A caller outside the business hours.
#[track_caller]
fn check_closed(closed_prompt: &str, to: NextDestination, script: &[(i64, Input)], then: Expect) {
    let hours = Some((id("cal_week"), false));
    let (closed_prompt, closed_to) = (closed_prompt.to_owned(), Some(Box::new(to)));
    check(Service { hours, closed_prompt, closed_to, ..service() }, script, then);
}

#[test]
fn a_closed_flow_may_lead_on() {
    let finished = Input::PromptFinished { played_ms: Millis(900) };
    check_closed(
        "closed",
        voicemail(""),
        &[(900, finished.clone()), (9_000, Input::CallerBye), (9_001, kept(7_600))],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: false} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "closed"}
              > Answer(Caller)
              > Play {prompt: "closed"}
            @900 PromptFinished {prompt: "closed", played_ms: 900ms} + VoicemailBegun {company_id: cmp_acme}
              > TakeVoicemail {length_ms_max: 180000ms}
              > KeepVoicemail
            @9001 VoicemailLeft {queue_id: None, visit: 0, , recorded_ms: 7600ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
    check_closed(
        "closed",
        voicemail(""),
        &[(500, Input::CallerBye)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: false} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None} + PromptStarted {prompt: "closed"}
              > Answer(Caller)
              > Play {prompt: "closed"}
            @500 PromptFinished {prompt: "closed", played_ms: 500ms} + ContactEnded {cause: Closed, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
    // In a queue the caller hears music. Nothing has started it before.
    let rest = QueueTerms { queue_id: id("que_rest"), ..service().queue };
    check_closed(
        "",
        NextDestination::Queue(Box::new(rest)),
        &[(500, Input::CallerBye)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + BusinessHoursChecked {calendar_id: cal_week, open: false} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {queue_id: que_rest, visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
            @500 ContactAbandoned {queue_id: que_rest, visit: 1, waited_ms: 500ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn a_message_that_a_closed_flow_leads_to_is_of_the_queue_that_was_left() {
    let closed = Service {
        hours: Some((id("cal_week"), false)),
        closed_prompt: String::new(),
        closed_to: Some(Box::new(voicemail(""))),
        queue: QueueTerms { queue_id: id("que_night"), ..service().queue },
        ..service()
    };
    check_queued(
        &[
            (10, goes(NextDestination::Flow(Box::new(closed)))),
            (5_000, Input::CallerBye),
            (5_001, kept(4_400)),
        ],
        expect![[r#"
            @10 ContactFlowedOut {visit: 1, waited_ms: 10ms, reason: ExitKey} + FlowEntered {flow_id: flw_main} + BusinessHoursChecked {calendar_id: cal_week, open: false}
            @10 VoicemailBegun {company_id: cmp_acme}
              > TakeVoicemail {length_ms_max: 180000ms}
              > KeepVoicemail
            @5001 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 4400ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: FlowedOut, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn what_was_said_when_the_node_was_lost_is_a_message() {
    let mut contact = Contact::default();
    let mut live = LiveContacts::default();
    let mut pen = FactRecorder::default();
    let service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    let invited = crate::tests::invited(Plan::Serve(Box::new(service)));
    for (at, input) in [(0, invited), (10, goes(voicemail("")))] {
        trunkline_model::kernel::Engine::handle(&mut contact, Timestamp(at), input);
        while let Some(output) = trunkline_model::kernel::Engine::poll(&mut contact) {
            let Output::Record { at, facts } = output else { continue };
            for fact in facts {
                live.fold(&pen.write(at.0, fact));
            }
        }
    }
    let said = Voicemail { recorded_ms: Millis(4_000), byte_count: 9_000, sha256: "5e".to_owned() };
    let lost = live.take().map(|(contact_id, contact)| {
        let facts = contact.lost(&contact_id, Timestamp(5_000), Some(said.clone()));
        line(&Output::Record { at: Timestamp(5_000), facts })
    });
    expect![[r#"@5000 VoicemailLeft {queue_id: Some(que_sales), visit: 1, , recorded_ms: 4000ms, byte_count: 9000, sha256: "5e"} + ContactEnded {cause: MediaLost, by: System, sip_status: None}"#]].assert_eq(&lost.collect::<String>());
}
