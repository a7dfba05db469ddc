//! Callers that talk to a voice bot.

use expect_test::expect;
use proptest::prelude::*;

use crate::tests::properties::{Story, answered_at_once};
use crate::tests::{check, invited, service};
use crate::*;
use trunkline_model::facts::{BotOutcome, ContactFact};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::*;

/// A flow that hangs up on the caller whatever its bot answers.
pub(crate) fn with_bot(bot: VoiceBot) -> Service {
    let (act, otherwise) = (StepAction::Bot(bot), StepTarget::To(Destination::end()));
    let steps = vec![FlowStep { name: "bot".to_owned(), act, ways: Vec::new(), otherwise }];
    Service { hours: None, greeting_prompt: String::new(), steps, ..service() }
}

pub(crate) fn bot() -> VoiceBot {
    VoiceBot::at("wss://bots.example/orders")
}

pub(crate) fn input(word: &str) -> Input {
    let result = |answer: &str, note: &str| {
        BotEvent::Result(Box::new(Customer {
            answer: answer.to_owned(),
            note: note.to_owned(),
            ..Customer::default()
        }))
    };
    let event = match word {
        "connected" => BotEvent::Connected,
        "bot" => BotEvent::BotSpoke,
        "caller" => BotEvent::CallerSpoke,
        "note" => BotEvent::Note("learned".to_owned()),
        "resolved" => result("resolved", ""),
        "agent" => result("agent", "summary"),
        "closed" => BotEvent::Closed,
        "played" => BotEvent::PlayedOut,
        "broken" => BotEvent::Failed("broken".to_owned()),
        "stale" => return Input::Bot { number: 7, event: BotEvent::Failed("stale".to_owned()) },
        "greeted" => return Input::PromptFinished { played_ms: Millis(1_000) },
        "bye" => return Input::CallerBye,
        "drain" => return Input::Drain,
        key => return Input::Key(key.parse().unwrap()),
    };
    Input::Bot { number: 1, event }
}

/// Plays a script of inputs and pauses such as `2s`, and then lets every timer run out. Returns the facts up to the queue or the end.
fn play(flow: Service, script: &str) -> Vec<(Timestamp, ContactFact)> {
    let (mut contact, mut now, mut log) = (Contact::default(), Timestamp(0), Vec::new());
    let mut give = |contact: &mut Contact, now, input| {
        contact.handle(now, input);
        while let Some(output) = contact.poll() {
            answered_at_once(&output).into_iter().for_each(|input| contact.handle(now, input));
            if let Output::Record { at, facts } = output {
                log.extend(facts.into_iter().map(|fact| (at, fact)));
            }
        }
    };
    give(&mut contact, now, invited(Plan::Serve(Box::new(flow))));
    for word in script.split_whitespace().chain(["200s"]) {
        let Some(seconds) = word.strip_suffix('s').and_then(|it| it.parse().ok()) else {
            give(&mut contact, now, input(word));
            continue;
        };
        now = now + Millis::from_secs(seconds);
        while let Some(at) = contact.next_timeout().filter(|at| *at <= now) {
            give(&mut contact, at, Input::Tick);
        }
    }
    let mut story = Story::default();
    log.iter().for_each(|(_, fact)| story.take(fact));
    assert!(story.ended && contact.next_timeout().is_none(), "{script}");
    log.truncate(log.iter().position(|(_, it)| queues(it)).map_or(log.len(), |at| at + 1));
    log
}

fn queues(fact: &ContactFact) -> bool {
    matches!(fact, ContactFact::ContactQueueRequested { .. })
}

#[track_caller]
fn check_scripts(flow: &Service, cases: &[(&str, &str)]) {
    let tell = |(at, fact): (Timestamp, ContactFact)| match fact {
        ContactFact::BotEnded { outcome, failure, .. } => {
            Some(format!("{} {} {failure}", at.0 / 1_000, outcome.as_str()).trim().to_owned())
        }
        ContactFact::ContactDescribed { about, .. } => Some(about.subject),
        ContactFact::ContactQueueRequested { .. } => Some("queue".to_owned()),
        ContactFact::ContactEnded { .. } => Some("end".to_owned()),
        _ => None,
    };
    for (script, expected) in cases {
        assert_eq!(
            play(flow.clone(), script).into_iter().filter_map(tell).collect::<Vec<_>>().join(", "),
            *expected,
            "{script}"
        );
    }
}

#[test]
fn only_the_bot_s_answer_follows_the_flow() {
    check_scripts(
        &with_bot(bot()),
        &[
            ("connected bot 3s resolved 15s played", "18 resolved, end"),
            ("connected bot note agent played", "0 handed_over, summary, end"),
            ("connected bot stale note resolved broken", "0 resolved, learned, end"),
            ("connected bot resolved", "62 resolved, end"),
            ("broken", "0 failed broken, queue"),
            ("", "4 failed no connection within 2000 ms, queue"),
            ("connected bot note 3s broken", "3 failed broken, learned, queue"),
            ("connected bot closed 2s played", "2 failed the bot closed the stream without a result, queue"),
            ("connected", "10 failed the bot said nothing, queue"),
            ("connected bot 9s caller 9s 5", "28 silence, queue"),
            ("connected bot 9s caller 9s caller 9s caller", "30 failed the bot said nothing for 30 s, queue"),
            ("connected bot 3s bye", "3 hung_up, end"),
            ("connected bot resolved 1s bye", "1 resolved, end"),
            ("connected bot resolved 3s drain", "3 failed the media node stopped, end"),
            ("connected bot 3s drain", "3 failed the media node stopped, end"),
        ],
    );
    let limited =
        with_bot(VoiceBot { limit_ms: Millis::from_secs(12), close_answer: "resolved".to_owned(), ..bot() });
    check_scripts(
        &limited,
        &[
            ("1s connected bot 8s bot", "13 time_limit, queue"),
            ("connected bot 6s bot closed 5s played", "11 resolved, end"),
            ("connected bot 6s agent", "12 time_limit, summary, queue"),
            ("connected closed played", "0 failed the bot closed the stream without having spoken, queue"),
        ],
    );
}

#[test]
fn zeros_alone_lead_to_the_queue() {
    check_scripts(
        &with_bot(bot()),
        &[
            ("connected bot note 1s 0", "3 zero_out, learned, queue"),
            ("connected bot 0 1s 0 1s 0", "4 zero_out, queue"),
            ("0 connected bot", "2 zero_out, queue"),
            ("connected bot 1 1s 0 3s resolved played", "4 resolved, end"),
            ("connected bot 0 1s 7 3s resolved played", "4 resolved, end"),
            ("connected bot 1 3s 0", "5 zero_out, queue"),
            ("connected bot 0 1s agent played", "1 zero_out, summary, queue"),
            ("connected bot resolved 0 1s bye", "1 hung_up, end"),
        ],
    );
    let greeted = Service { greeting_prompt: "hello".to_owned(), ..with_bot(bot()) };
    check_scripts(
        &greeted,
        &[
            ("0 5s greeted", "5 zero_out, queue"),
            ("5 3s 0 3s 5 greeted", "6 zero_out, queue"),
            ("4 0 greeted connected bot resolved played", "0 resolved, end"),
        ],
    );
}

#[test]
fn a_conversation_is_recorded_before_it_is_heard() {
    let mut flow = with_bot(bot());
    flow.queue.recording = RecordingRule::Always;
    let script = [(200, "connected"), (1_000, "bot"), (2_000, "0")].map(|(at, word)| (at, input(word)));
    check(
        flow,
        &[&script[..], &[(4_000, Input::Tick)]].concat(),
        expect![[r#"
        @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
          > Answer(Caller)
        @0 BotStarted {flow_id: Some(flw_main), step: "bot", priority: 1, caller_digest: Some(#…)}
          > Music {class: "silence"}
          > StartBot {number: 1, bot: VoiceBot {url: "wss://bots.example/orders", parameters: [], silence_ms: 10000ms, limit_ms: 300000ms, close_answer: ""}}
        @200 RecordingStarted {recording: 1, by: System}
          > BeginRecording {recording: 1, paused: false}
          > ConnectBot
          > BotKey(0)
          > StopBot
          > EndRecording
        @4000 RecordingEnded {recording: 1, recorded_ms: 3800ms, reason: Over} + BotEnded {outcome: ZeroOut, talked_ms: 3800ms} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @4000, required_skills: [skl_sales]}
          > Music {class: "default"}
    "#]],
    );
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_caller_that_stays_gets_an_answer_or_the_queue(
        words in prop::collection::vec(
            prop::sample::select(&["connected", "bot", "caller", "note", "resolved", "agent", "closed", "played", "broken", "stale", "0", "5", "1s", "8s"][..]),
            0..30,
        ),
        recording in prop::sample::select(&RecordingRule::ALL[..]),
    ) {
        let mut flow = with_bot(bot());
        flow.queue.recording = recording;
        let log = play(flow, &words.join(" "));
        let answered = log.iter().any(|(_, it)| {
            matches!(it, ContactFact::BotEnded { outcome: BotOutcome::Resolved | BotOutcome::HandedOver, .. })
        });
        prop_assert_ne!(answered, log.iter().any(|(_, it)| queues(it)));
        prop_assert!(!answered || words.contains(&"resolved") || words.contains(&"agent"));
    }
}
