//! Campaign calls that an answering machine takes.

use trunkline_model::facts::{AnsweredBy, AttemptMode, ContactFact, LogFact};
use trunkline_model::kernel::{Engine, Rng};
use trunkline_model::vocabulary::*;

use crate::campaign::tests::lead_call;
use crate::tests::{bots, id, ivr, offer, offer_id, service};
use crate::*;

/// A flow that says `notice` and hangs up.
fn notice() -> Service {
    let say = StepAction::Say { prompt: "notice".to_owned() };
    let otherwise = StepTarget::To(Destination::Queue(id("que_none")));
    let steps = vec![FlowStep { name: "say".to_owned(), act: say, ways: Vec::new(), otherwise }];
    Service { greeting_prompt: String::new(), steps, ..service() }
}

fn input(word: &str) -> Input {
    let classified = |it| Input::Greeting(GreetingEvent::Classified(it));
    match word {
        "person" => classified(AnsweredBy::Person),
        "machine" => classified(AnsweredBy::Machine),
        "silent" => classified(AnsweredBy::Unknown),
        "waits" => Input::Greeting(GreetingEvent::Waits),
        "ends" => Input::Greeting(GreetingEvent::Ended),
        "speaks" => Input::Greeting(GreetingEvent::Resumed),
        "beep" => Input::Greeting(GreetingEvent::Beep),
        "played" => Input::PromptFinished { played_ms: Millis(100) },
        "missing" => Input::PromptFinished { played_ms: Millis::ZERO },
        "agent" => {
            let Input::Offer(stand_by) = offer(1, 999_000) else { panic!() };
            Input::StandBy(stand_by)
        }
        "granted" => Input::AcceptGranted { offer_id: offer_id(1) },
        "leave" => Input::LeaveMessage,
        "bye" => Input::CallerBye,
        "minute" => Input::Tick,
        key => Input::Key(key.parse().unwrap()),
    }
}

/// Answers a call, and plays the lower-case words of a story, 100 ms apart. Returns them with what each has caused.
fn play(mode: AttemptMode, flow: &Service, prompt: &str, story: &str) -> String {
    let Input::CallLead(mut call) = lead_call(mode) else { panic!() };
    (*call.service, call.detects_machines, call.machine_prompt) = (flow.clone(), true, prompt.to_owned());
    let leg_id = id(&format!("leg_{}-1", &call.attempt_id.contact_id().as_str()[4..]));
    let (mut contact, mut now, mut told, mut prompt_count) =
        (Contact::default(), Timestamp(0), Vec::new(), 0);
    contact.handle(now, Input::CallLead(call));
    contact.handle(now, Input::Called { leg_id, signal: CallSignal::Answered });
    for word in story.split(' ').filter(|it| *it == it.to_lowercase()) {
        now = now + Millis(if word == "minute" { 60_000 } else { 100 });
        contact.handle(now, input(word));
        told.push(word.to_owned());
        while let Some(output) = contact.poll() {
            match output {
                Output::Ask { number, .. } => {
                    let answer = Answer::Way(Some(Box::new(NextDestination::end())));
                    contact.handle(now, Input::Answered { number, answer });
                }
                Output::Release { offer_id, .. } if contact.skips_wrap_up(&offer_id) => {
                    told.push("Free".to_owned())
                }
                Output::Record { facts, .. } => {
                    for fact in facts {
                        prompt_count += i32::from(fact.name() == "PromptStarted")
                            - i32::from(fact.name() == "PromptFinished");
                        assert!((0..=1).contains(&prompt_count), "{story}");
                        told.extend(word_of(fact));
                    }
                }
                Output::Closed => assert_eq!((prompt_count, contact.next_timeout()), (0, None), "{story}"),
                _ => {}
            }
        }
    }
    told.join(" ")
}

fn word_of(fact: ContactFact) -> Option<String> {
    Some(match fact {
        ContactFact::AnswerClassified { answered_by, .. } => format!("{answered_by:?}"),
        ContactFact::PromptStarted { prompt, .. } => prompt.to_uppercase(),
        ContactFact::MachineMessageLeft { .. } => "Left".to_owned(),
        ContactFact::BotStarted { .. } => "Bot".to_owned(),
        ContactFact::BotEnded { outcome, .. } => format!("{outcome:?}"),
        ContactFact::OptOutHeard { .. } => "OptOut".to_owned(),
        ContactFact::ContactConnected { .. } => "Connected".to_owned(),
        ContactFact::ContactEnded { .. } => "End".to_owned(),
        _ => return None,
    })
}

fn check(mode: AttemptMode, flow: &Service, prompt: &str, stories: &[&str]) {
    stories.iter().for_each(|story| assert_eq!(play(mode, flow, prompt, story), *story));
}

#[test]
fn a_notice_waits_for_the_greeting_and_begins_again_at_a_late_beep() {
    let stories = [
        "person Person NOTICE ends played End",
        "silent Unknown NOTICE played End",
        "machine Machine beep NOTICE played Left End",
        "machine Machine ends NOTICE played Left End",
        "machine Machine ends NOTICE speaks beep NOTICE played Left End",
        "machine Machine ends NOTICE speaks played ends NOTICE speaks played ends Left End",
        "person Person NOTICE played beep Machine NOTICE played Left End",
        "person Person NOTICE played ends End",
        "beep Machine NOTICE speaks played beep NOTICE played Left End",
        "beep Machine NOTICE beep NOTICE beep NOTICE beep played End",
        "machine Machine beep NOTICE bye End",
        "machine Machine beep NOTICE missing End",
        "machine Machine minute End",
        "machine Machine 5 Person NOTICE beep played End",
        "machine Machine waits NOTICE waits ends played Left End",
        "silent Unknown NOTICE speaks machine Machine bye End",
        "person Person NOTICE machine Machine ends NOTICE played Left End",
        "9 Person OptOut End",
        "person Person NOTICE played 9 OptOut End",
    ];
    check(AttemptMode::Agentless, &notice(), "", &stories);
}

#[test]
fn a_lead_s_bot_is_not_restarted_by_a_beep_and_leaves_the_opt_out_key_working() {
    check(
        AttemptMode::Agentless,
        &bots::with_bot(bots::bot()),
        "",
        &["person Person Bot beep 9 HungUp OptOut End", "person Person Bot 1 9 bye HungUp End"],
    );
}

#[test]
fn a_flow_that_waits_for_a_key_or_an_agent_has_said_its_message() {
    let menu = Service { greeting_prompt: String::new(), ..ivr::with_steps() };
    let stories = [
        "beep Machine MENU played speaks beep bye Left End",
        "machine Machine ends MENU played speaks beep MENU bye End",
    ];
    check(AttemptMode::Agentless, &menu, "", &stories);
    check(AttemptMode::Agentless, &service(), "", &["person Person HELLO played beep bye End"]);
}

#[test]
fn the_prompt_for_machines_replaces_the_flow_until_a_person_presses_a_key() {
    let stories = [
        "person Person NOTICE ends played End",
        "machine Machine beep CALL-US played Left End",
        "person Person NOTICE beep Machine CALL-US played Left End",
        "machine Machine ends CALL-US 1 Person NOTICE played End",
    ];
    check(AttemptMode::Agentless, &notice(), "call-us", &stories);
}

#[test]
fn an_agent_is_connected_before_any_verdict_and_is_free_before_its_message_plays() {
    let stories = [
        "agent granted Connected machine Machine beep bye End",
        "agent granted Connected machine Machine leave Free waits beep CALL-US played Left End",
        "agent granted Connected beep Machine leave Free CALL-US played Left End",
        "agent granted Connected leave Free person Person 1 beep CALL-US played Left End",
        "agent granted Connected leave Free minute End",
        "agent granted Connected silent Unknown leave Free CALL-US 9 OptOut End",
    ];
    check(AttemptMode::Predictive, &service(), "call-us", &stories);
    check(AttemptMode::Predictive, &service(), "", &["agent granted Connected leave beep Machine bye End"]);
}

#[test]
fn any_greeting_leaves_one_end_and_no_open_prompt_or_timer() {
    let words = [
        "person", "machine", "silent", "ends", "waits", "speaks", "beep", "played", "played", "leave",
        "minute", "1", "2", "9",
    ];
    for mut rng in (0..3_000).map(Rng) {
        let (mode, start) = rng.one_of(&[
            (AttemptMode::Agentless, "ends"),
            (AttemptMode::Agentless, "speaks"),
            (AttemptMode::Predictive, "agent granted"),
        ]);
        let story = format!("{start} {} bye beep", [(); 8].map(|()| rng.one_of(&words)).join(" "));
        let told = play(
            mode,
            &rng.one_of(&[notice(), service(), ivr::with_steps()]),
            rng.one_of(&["", "call-us"]),
            &story,
        );
        let (before, after) = told.split_once("End").expect(&told);
        assert!(
            after == after.to_lowercase() && (!before.contains("Left") || before.ends_with("Left ")),
            "{told}"
        );
    }
}

#[test]
fn the_key_that_proves_a_person_answers_no_unheard_question() {
    let menu = Service { greeting_prompt: String::new(), ..ivr::with_steps() };
    let stories = ["machine Machine 1 Person MENU 1 NUMBER", "machine Machine ends MENU 1 Person NUMBER"];
    check(AttemptMode::Agentless, &menu, "", &stories);
    check(AttemptMode::Agentless, &menu, "call-us", &["beep Machine CALL-US 1 Person MENU"]);
}
