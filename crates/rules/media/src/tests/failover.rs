//! Media nodes die at any moment, one after the other, and each call's facts stay consistent.

use expect_test::{Expect, expect};
use proptest::prelude::*;

use crate::tests::properties::{Story, announcements, answered_at_once, exits, input};
use crate::tests::{answered, bots, granted, id, invited, line, offer, service};
use crate::*;
use trunkline_model::facts::{ContactFact, FlowOutReason, SipDialog};
use trunkline_model::kernel::{Engine, Projection, restored, saved};
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::*;

fn dialog(leg_id: &LegId) -> SipDialog {
    SipDialog {
        call_id: leg_id.to_string(),
        local: "<sip:us>;tag=us".to_owned(),
        remote: "<sip:them>;tag=them".to_owned(),
        remote_target: "sip:them@10.0.0.1".to_owned(),
        route_set: Vec::new(),
        cseq: 1,
        peer: "10.0.0.1:5060".to_owned(),
        transport: "UDP".to_owned(),
        behind_nat: false,
        session_id: 7,
        payload_type: 0,
        withheld: false,
    }
}

/// What the next node begins with. `None` when it cannot go on with the contact.
fn taken_over(lost: &LiveContact, service: Service, now: i64) -> Option<Input> {
    let FailoverAction::Continue(call) = lost.failover_action(Timestamp(now)) else { return None };
    Some(Input::TakenOver(Box::new(TakenOver {
        contact_id: id("ctc_1"),
        node_id: id("nod_2"),
        service: Box::new(service),
        call: *call,
        token: 101,
        lost_at: lost.last_at,
        interrupted: lost.interrupted(&id("ctc_1"), lost.last_at),
    })))
}

/// One contact across successive nodes.
#[derive(Default)]
struct FailoverRun {
    contact: Contact,
    live: LiveContacts,
    pen: FactRecorder,
    now: i64,
    /// The records of the present node.
    log: Vec<(Timestamp, Vec<ContactFact>)>,
    /// Whether re-invited parties answer.
    answers: bool,
}

impl FailoverRun {
    /// Gives the contact an input, when its timers have had their turn. Returns what came out.
    fn give(&mut self, wait: i64, input: Input) -> Vec<Output> {
        let until = self.now + wait;
        let mut outputs = Vec::new();
        while let Some(at) = self.contact.next_timeout().filter(|at| at.0 <= until) {
            self.contact.handle(at, Input::Tick);
            self.drain(at, &mut outputs);
        }
        self.now = until;
        self.contact.handle(Timestamp(until), input);
        self.drain(Timestamp(until), &mut outputs);
        outputs
    }

    fn drain(&mut self, now: Timestamp, outputs: &mut Vec<Output>) {
        while let Some(output) = self.contact.poll() {
            match &output {
                Output::Record { at, facts } => {
                    self.log.push((*at, with_dialogs(facts.clone(), |_, leg_id| Some(dialog(leg_id)))))
                }
                Output::Resume(line) => {
                    self.contact.handle(now, Input::LegResumed { leg: line.clone(), answered: self.answers });
                }
                other => {
                    if let Some(input) = answered_at_once(other) {
                        self.contact.handle(now, input);
                    }
                }
            }
            outputs.push(output);
        }
    }

    /// The node dies after this many of its records. Returns the contact as the log has it, unless it has ended.
    fn die(&mut self, record_count: usize, story: &mut Story) -> Option<LiveContact> {
        let records = std::mem::take(&mut self.log);
        for (at, facts) in records.into_iter().take(record_count) {
            self.write(at, facts, story);
        }
        self.contact = Contact::default();
        self.live.clone().take().next().map(|(_, contact)| contact)
    }

    fn write(&mut self, at: Timestamp, facts: Vec<ContactFact>, story: &mut Story) {
        for fact in facts {
            story.take(&fact);
            self.live.fold(&self.pen.write(at.0, fact));
        }
        // As from a snapshot taken here.
        self.live = restored(&saved(&self.live)).unwrap();
    }
}

/// A contact that waits from the beginning.
fn begun(recording: RecordingRule) -> FailoverRun {
    let mut lives = FailoverRun { answers: true, ..FailoverRun::default() };
    let mut plan = Service { hours: None, greeting_prompt: String::new(), ..service() };
    plan.queue.recording = recording;
    lives.give(0, invited(Plan::Serve(Box::new(plan))));
    lives
}

/// What the next node does after these inputs, when its parties answer, and when the caller then hangs up.
#[track_caller]
fn check(recording: RecordingRule, script: &[(i64, Input)], then: Expect) {
    let mut lives = begun(recording);
    for (wait, input) in script {
        lives.give(*wait, input.clone());
    }
    let mut story = Story::default();
    let lost = lives.die(usize::MAX, &mut story).expect("a live contact");
    lives.now += 3_000;
    let terms = Service { queue: QueueTerms { recording, ..service().queue }, ..service() };
    let first = taken_over(&lost, terms, lives.now).expect("a call that can go on");
    let mut lines = Vec::new();
    for (wait, input) in [(0, first), (5_000, Input::CallerBye)] {
        lines.extend(lives.give(wait, input).iter().map(line));
    }
    then.assert_eq(&(lines.join("\n") + "\n"));
    assert!(lives.die(usize::MAX, &mut story).is_none() && story.ended);
}

fn talks() -> Vec<(i64, Input)> {
    vec![(1_000, offer(1, 24_000)), (1_000, answered(1)), (10, granted(1))]
}

#[test]
fn a_conversation_goes_on_and_is_counted_once() {
    check(
        RecordingRule::Never,
        &talks(),
        expect![[r#"
              > Resume(Caller)
              > Resume(Agent(ofr_1))
            @2010 ConversationInterrupted {offer_id: None, since: @2010}
              > Connect([Caller, Agent(ofr_1)])
            @5010 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
            @5010 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
            @5010 ConversationResumed {offer_id: None}
            @10010 ContactDisconnected {offer_id: ofr_1, talked_ms: 8000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn a_recording_that_was_paused_goes_on_paused() {
    let script = [talks(), vec![(1_000, Input::Recording(RecordingAction::Pause))]].concat();
    check(
        RecordingRule::Always,
        &script,
        expect![[r#"
              > Resume(Caller)
              > Resume(Agent(ofr_1))
            @3010 RecordingEnded {recording: 1, recorded_ms: 1000ms, reason: MediaLost} + ConversationInterrupted {offer_id: None, since: @3010}
            @6010 RecordingStarted {recording: 2, by: System} + RecordingPaused {recording: 2}
              > BeginRecording {recording: 2, paused: true}
              > Connect([Caller, Agent(ofr_1)])
            @6010 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
            @6010 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
            @6010 ConversationResumed {offer_id: None}
              > EndRecording
            @11010 RecordingEnded {recording: 2, recorded_ms: 5000ms, reason: Over} + ContactDisconnected {offer_id: ofr_1, talked_ms: 9000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn an_agent_that_held_the_caller_holds_it_still() {
    let script = [talks(), vec![(1_000, Input::Direction { by: Party::Agent, held: true })]].concat();
    check(
        RecordingRule::Never,
        &script,
        expect![[r#"
              > Resume(Caller)
              > Resume(Agent(ofr_1))
            @3010 ConversationInterrupted {offer_id: None, since: @3010}
              > Music {class: "default"}
            @6010 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
            @6010 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
            @6010 ConversationResumed {offer_id: None}
            @11010 ContactDisconnected {offer_id: ofr_1, talked_ms: 9000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

#[test]
fn a_caller_that_waits_keeps_its_place() {
    check(
        RecordingRule::Never,
        &[(1_000, offer(1, 24_000))],
        expect![[r#"
              > Resume(Caller)
            @0 ContactFlowedOut {visit: 1, waited_ms: 0ms, reason: MediaLost}
            @4000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], node_id: nod_2, keeps_place: true}
              > Music {class: "default"}
            @4000 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
            @9000 ContactAbandoned {visit: 2, waited_ms: 5000ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn a_party_that_does_not_answer_ends_the_call() {
    let mut lives = begun(RecordingRule::Never);
    for (wait, input) in talks() {
        lives.give(wait, input);
    }
    let mut story = Story::default();
    let lost = lives.die(usize::MAX, &mut story).expect("a live contact");
    let first = taken_over(&lost, service(), lives.now).expect("a call that can go on");
    lives.answers = false;
    let lines: Vec<String> = lives.give(0, first).iter().map(line).collect();
    expect![[r#"
          > Resume(Caller)
          > Resume(Agent(ofr_1))
        @2010 ConversationInterrupted {offer_id: None, since: @2010}
          > Connect([Caller, Agent(ofr_1)])
        @2010 ContactDisconnected {offer_id: ofr_1, talked_ms: 0ms, by: System} + ContactEnded {cause: MediaLost, by: System, sip_status: None}
          > HangUp {leg: Caller, cause: Ended(MediaLost)}
          > Connect([])
          > HangUp {leg: Agent(ofr_1)}
          > Release {offer_id: ofr_1, token: 101, outcome: Completed}
          > Closed
    "#]].assert_eq(&(lines.join("\n") + "\n"));
    assert!(lives.die(usize::MAX, &mut story).is_none() && story.ended);
}

#[test]
fn only_its_own_node_goes_on_with_a_contact_whose_dialogs_are_not_recorded() {
    let mut lives = begun(RecordingRule::Never);
    for (_, facts) in &mut lives.log {
        *facts = with_dialogs(std::mem::take(facts), |_, _| None);
    }
    let lost = lives.die(usize::MAX, &mut Story::default()).expect("a live contact");
    assert_eq!(lost.failover_action(Timestamp(1)), FailoverAction::Stays);
}

#[test]
fn a_caller_in_a_menu_is_let_go_and_one_that_leaves_a_message_keeps_its_node() {
    let steps = || NextDestination::Flow(Box::new(crate::tests::ivr::with_steps()));
    let message = VoicemailTerms { prompt: String::new(), length_ms_max: Millis(60_000) };
    for (to, prompts, stays) in
        [(steps(), 1, false), (steps(), 0, false), (NextDestination::Voicemail(Box::new(message)), 0, true)]
    {
        let mut lives = begun(RecordingRule::Never);
        lives.give(1_000, Input::Leave { visit: 1, reason: FlowOutReason::ExitKey, to });
        for _ in 0..prompts {
            lives.give(1_000, Input::PromptFinished { played_ms: Millis(1_000) });
        }
        let lost = lives.die(usize::MAX, &mut Story::default()).expect("a live contact");
        let fate = lost.failover_action(Timestamp(lives.now));
        assert_eq!(fate == FailoverAction::Stays, stays, "{fate:?}");
        assert!(stays || matches!(fate, FailoverAction::Ends(_)), "{fate:?}");
    }
}

#[test]
fn a_caller_that_talked_to_a_bot_goes_to_the_flow_s_queue() {
    let mut lives = FailoverRun { answers: true, ..FailoverRun::default() };
    let mut flow = bots::with_bot(bots::bot());
    flow.queue.recording = RecordingRule::Always;
    lives.give(0, invited(Plan::Serve(Box::new(flow.clone()))));
    lives.give(100, bots::input("connected"));
    let lost = lives.die(usize::MAX, &mut Story::default()).expect("a live contact");
    let first = taken_over(&lost, flow, 3_100).expect("a call that can go on");
    let lines: Vec<String> = lives.give(3_000, first).iter().map(line).collect();
    expect![[r#"
          > Resume(Caller)
        @100 RecordingEnded {recording: 1, recorded_ms: 0ms, reason: MediaLost} + BotEnded {outcome: Failed, talked_ms: 100ms, failure: "the media node was lost"}
        @3100 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @100, required_skills: [skl_sales], node_id: nod_2, keeps_place: true}
          > Music {class: "default"}
        @3100 LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
    "#]].assert_eq(&(lines.join("\n") + "\n"));
}

#[test]
fn what_the_flow_gave_a_caller_outlives_the_node() {
    let mut lives = begun(RecordingRule::Never);
    let (mut flow, by) = (crate::tests::ivr::with_steps(), -5);
    let step =
        |name: &str, act, otherwise| FlowStep { name: name.to_owned(), act, ways: Vec::new(), otherwise };
    let queue = StepTarget::To(Destination::Queue(service().queue.queue_id));
    flow.steps = vec![
        step(
            "german",
            StepAction::Language { language: "de".to_owned() },
            StepTarget::Step("soon".to_owned()),
        ),
        step("soon", StepAction::Priority { by }, queue),
    ];
    lives.give(
        1_000,
        Input::Leave { visit: 1, reason: FlowOutReason::ExitKey, to: NextDestination::Flow(Box::new(flow)) },
    );
    let lost = lives.die(usize::MAX, &mut Story::default()).expect("a live contact");
    let first = taken_over(&lost, service(), lives.now).expect("a call that can go on");
    let outputs = lives.give(0, first);
    assert!(outputs.contains(&Output::Language { language: "de".to_owned() }), "{outputs:?}");
    let priority = outputs.iter().find_map(|output| match output {
        Output::Record { facts, .. } => facts.iter().find_map(|fact| match fact {
            ContactFact::ContactQueueRequested { priority, .. } => Some(*priority),
            _ => None,
        }),
        _ => None,
    });
    assert_eq!(priority, Some(service().queue.priority + by));
}

#[test]
fn the_next_node_s_requests_have_higher_numbers_than_all_before() {
    let first = dialog(&id("leg_one"));
    let numbers = [0, 1_000, 3_600_000, 86_400_000_000]
        .map(|now| first.for_next_node(Timestamp(0), Timestamp(now)).cseq);
    assert_eq!(numbers, [1_001, 1_011, 37_001, 864_001_001]);
    assert_eq!(first.for_next_node(Timestamp(9_000), Timestamp(0)).cseq, 1_001, "a clock that is behind");
    let late = first.for_next_node(Timestamp(0), Timestamp(i64::MAX)).cseq;
    assert!(late < 1 << 31, "{late}");
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn nodes_die_at_any_moment_and_the_contact_tells_one_story(
        recording in prop::sample::select(&RecordingRule::ALL[..]),
        greeted in any::<bool>(),
        lives_of in prop::collection::vec(
            (prop::collection::vec((0i64..3_000, input()), 0..25), 1usize..40, prop::bool::weighted(0.8)), 1..5),
    ) {
        let mut plan = Service { hours: None, ..service() };
        (plan.queue.exits, plan.queue.announcements, plan.queue.recording) = (exits(), announcements(), recording);
        if !greeted {
            plan.greeting_prompt.clear();
        }
        let (mut lives, mut story) = (FailoverRun::default(), Story::default());
        let mut first = invited(Plan::Serve(Box::new(plan.clone())));
        for (steps, record_count, answers) in lives_of {
            lives.answers = answers;
            lives.give(0, first);
            for (wait, input) in steps {
                lives.give(wait, input);
            }
            let Some(lost) = lives.die(record_count, &mut story) else {
                prop_assert!(story.ended);
                return Ok(());
            };
            lives.now += 3_000;
            let Some(next) = taken_over(&lost, plan.clone(), lives.now) else {
                let facts = lost.lost(&id("ctc_1"), lost.last_at, None);
                lives.write(lost.last_at, facts, &mut story);
                prop_assert!(story.ended);
                return Ok(());
            };
            first = next;
        }
        lives.answers = true;
        lives.give(0, first);
        for _ in 0..2 {
            lives.give(100, Input::Drain);
        }
        lives.die(usize::MAX, &mut story);
        prop_assert!(story.ended || lives.live.is_empty());
    }
}
