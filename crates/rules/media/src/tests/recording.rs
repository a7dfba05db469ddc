//! Conversations are recorded by the rule of their queue, or because the agent asks for it.

use expect_test::{Expect, expect};

use crate::tests::consultation::{offer_in, transfer};
use crate::tests::{invited, offer, offer_id, service, transcript};
use crate::*;
use trunkline_model::kernel::Engine;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::*;

fn recorded(rule: RecordingRule) -> Service {
    let queue = QueueTerms { recording: rule, ..service().queue };
    Service { hours: None, greeting_prompt: String::new(), queue, ..service() }
}

/// Anna answers at 1 s. Prints what comes out from then on.
fn play(rule: RecordingRule, script: &[(i64, Input)]) -> (Contact, String) {
    let mut contact = Contact::default();
    contact.handle(Timestamp(0), invited(Plan::Serve(Box::new(recorded(rule)))));
    contact.handle(Timestamp(0), offer(1, 15_000));
    contact.handle(Timestamp(900), Input::AgentAnswered { offer_id: offer_id(1) });
    while contact.poll().is_some() {}
    let answer = transcript(&mut contact, &[(1_000, Input::AcceptGranted { offer_id: offer_id(1) })]);
    let text = answer + &transcript(&mut contact, script);
    (contact, text)
}

#[track_caller]
fn check(rule: RecordingRule, script: &[(i64, Input)], then: Expect) {
    then.assert_eq(&play(rule, script).1);
}

#[test]
fn a_recording_lasts_as_long_as_the_conversation_and_keeps_no_card_number() {
    check(
        RecordingRule::Always,
        &[
            (20_000, Input::Recording(RecordingAction::Pause)),
            (21_000, Input::Recording(RecordingAction::Pause)),
            (30_000, Input::Recording(RecordingAction::Resume)),
            (40_000, Input::CallerBye),
        ],
        expect![[r#"
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @1000 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 1000ms}
            @1000 RecordingStarted {recording: 1, by: System}
              > BeginRecording {recording: 1, paused: false}
              > PauseRecording {paused: true}
            @20000 RecordingPaused {recording: 1}
            @30000 RecordingResumed {recording: 1}
              > PauseRecording {paused: false}
              > EndRecording
            @40000 RecordingEnded {recording: 1, recorded_ms: 39000ms, reason: Over} + ContactDisconnected {offer_id: ofr_1, talked_ms: 39000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn an_agent_begins_and_ends_a_recording_where_the_queue_allows_it() {
    check(
        RecordingRule::OnRequest,
        &[
            (10_000, Input::Recording(RecordingAction::Begin)),
            (20_000, Input::Recording(RecordingAction::End)),
            (30_000, Input::Recording(RecordingAction::Begin)),
            (31_000, Input::RecordingCut),
        ],
        expect![[r#"
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @1000 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 1000ms}
            @10000 RecordingStarted {recording: 1, by: Agent}
              > BeginRecording {recording: 1, paused: false}
              > EndRecording
            @20000 RecordingEnded {recording: 1, recorded_ms: 10000ms, reason: Stopped}
            @30000 RecordingStarted {recording: 2, by: Agent}
              > BeginRecording {recording: 2, paused: false}
              > EndRecording
            @31000 RecordingEnded {recording: 2, recorded_ms: 1000ms, reason: Cut}
        "#]],
    );
}

#[test]
fn a_recording_goes_on_with_a_colleague_and_ends_where_the_caller_waits_again() {
    check(
        RecordingRule::Always,
        &[
            (10_000, Input::Consult(ConsultedParty::Agent(id("agt_ben")))),
            (10_100, offer_in(2, 2, 25_000)),
            (14_000, Input::AgentAnswered { offer_id: offer_id(2) }),
            (14_000, Input::AcceptGranted { offer_id: offer_id(2) }),
            (20_000, Input::CompleteTransfer),
            (30_000, transfer(NextDestination::Queue(Box::new(recorded(RecordingRule::Always).queue)))),
        ],
        expect![[r#"
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @1000 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 1000ms}
            @1000 RecordingStarted {recording: 1, by: System}
              > BeginRecording {recording: 1, paused: false}
            @10000 ConsultationRequested {visit: 2, colleague_id: Some(agt_ben), enqueued_at: @0}
              > Connect([])
              > Music {class: "default"}
              > Ringback(Agent(ofr_1))
              > Consulting {offer_id: ofr_1, token: 101}
              > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @14000 LegAnswered {leg_id: leg_agent-2, party: Agent, agent_id: Some(agt_ben)}
              > RequestAccept {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @14000 ConsultationBegan {visit: 2, offer_id: ofr_2, agent_id: agt_ben, leg_id: leg_agent-2, rang_ms: 4000ms}
              > Answer(Agent(ofr_2))
              > Connect([Agent(ofr_1), Agent(ofr_2)])
              > Consulting {offer_id: ofr_2, agent_id: agt_ben, token: 102}
            @20000 ContactJoined {leg_id: leg_agent-2, offer_id: Some(ofr_2), agent_id: Some(agt_ben)}
              > Connect([Caller, Agent(ofr_1), Agent(ofr_2)])
              > Hold {offer_id: ofr_1, token: 101, on_hold: false}
              > Hold {offer_id: ofr_2, agent_id: agt_ben, token: 102, on_hold: false}
            @20000 ContactDisconnected {offer_id: ofr_1, talked_ms: 19000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Connect([Caller, Agent(ofr_2)])
              > EndRecording
            @30000 ContactDisconnected {offer_id: ofr_2, agent_id: agt_ben, talked_ms: 10000ms, by: Agent} + ContactTransferred {agent_id: agt_ben, to_queue_id: Some(que_sales), to_agent_id: None, to_number: None} + RecordingEnded {recording: 1, recorded_ms: 29000ms, reason: Over} + ContactQueueRequested {visit: 3, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , keeps_place: true}
              > Music {class: "default"}
              > HangUp {leg: Agent(ofr_2)}
              > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Completed}
        "#]],
    );
}

#[test]
fn an_agent_is_told_why_it_cannot_have_what_it_wants() {
    use RecordingAction::{Begin, End, Pause, Resume};
    use RecordingRefusal::{AlwaysRecorded, NeverRecorded, NotRecorded, Recorded};
    let wishes = [Begin, Pause, Resume, End];
    for (rule, script, refused) in [
        (
            RecordingRule::Never,
            vec![],
            [Some(NeverRecorded), Some(NotRecorded), Some(NotRecorded), Some(NotRecorded)],
        ),
        (RecordingRule::OnRequest, vec![], [None, Some(NotRecorded), Some(NotRecorded), Some(NotRecorded)]),
        (
            RecordingRule::OnRequest,
            vec![(2_000, Input::Recording(Begin))],
            [Some(Recorded), None, None, None],
        ),
        (RecordingRule::Always, vec![], [Some(Recorded), None, None, Some(AlwaysRecorded)]),
        (
            RecordingRule::Always,
            vec![(2_000, Input::CallerBye)],
            [Some(NeverRecorded), Some(NotRecorded), Some(NotRecorded), Some(NotRecorded)],
        ),
    ] {
        let (contact, _) = play(rule, &script);
        assert_eq!(wishes.map(|wish| contact.recording_refusal(wish)), refused, "{rule:?}");
    }
}
