//! Answering machines.

use trunkline_model::facts::AnsweredBy;

use super::*;
use crate::machines::MachineTally;

const NOON: &str = "2027-01-12T17:00Z";

fn tell(world: &mut World, permit: &Permit, story: &str) {
    for word in story.split_whitespace() {
        let contact_id = permit.attempt.attempt_id.contact_id();
        world.contact(match word {
            "person" => ContactFact::AnswerClassified { contact_id, answered_by: AnsweredBy::Person },
            "machine" => ContactFact::AnswerClassified { contact_id, answered_by: AnsweredBy::Machine },
            "silent" => ContactFact::AnswerClassified { contact_id, answered_by: AnsweredBy::Unknown },
            "replaced" => ContactFact::MachineMessageRequested { contact_id, agent_id: None },
            "leave" => ContactFact::MachineMessageRequested { contact_id, agent_id: Some(id("agt_anna")) },
            "nine" => {
                let crate::AttemptRecord { attempt_id, campaign_id, lead_id, .. } = permit.attempt.clone();
                ContactFact::OptOutHeard { contact_id, attempt_id, campaign_id, lead_id }
            }
            "missing" | "played" => {
                let played_ms = Millis(if word == "played" { 900 } else { 0 });
                ContactFact::PromptFinished { contact_id, prompt: "notice".to_owned(), played_ms }
            }
            "left" => ContactFact::MachineMessageLeft { contact_id },
            prompt => ContactFact::PromptStarted { contact_id, prompt: prompt.to_owned() },
        });
        world.wait(1);
    }
}

fn answered_notice(presets: &[&str], number: &str) -> (World, LeadId, Permit) {
    let agentless = Campaign {
        flow_id: Some(id("flw_notice")),
        ..campaign(CampaignPurpose::Notice, DialMode::Agentless)
    };
    let mut world = World::new(NOON, presets, vec![agentless]);
    let (lead_id, permit) = answer(&mut world, number);
    (world, lead_id, permit)
}

fn answer(world: &mut World, number: &str) -> (LeadId, Permit) {
    let lead_id = world.import(lead(number));
    let permit = world.tick(0).remove(0);
    let (attempt_id, contact_id) =
        (permit.attempt.attempt_id.clone(), permit.attempt.attempt_id.contact_id());
    world.begin(&permit);
    world.contact(ContactFact::AttemptAnswered { contact_id, attempt_id, rang_ms: Millis(1) });
    (lead_id, permit)
}

#[test]
fn five_silent_notices_in_a_row_pause_the_campaign() {
    let (mut world, ..) = answered_notice(&[], "+493023100099");
    for nth in 0..8 {
        let (_, permit) = answer(&mut world, &format!("+49302310000{nth}"));
        tell(&mut world, &permit, if nth == 2 { "notice played" } else { "notice missing" });
        world.end_by(&permit, ContactEndCause::LeftInFlow, Party::System);
        world.tick(0);
        assert_eq!(world.status().detail == "undelivered", nth == 7, "{nth}");
    }
}

#[test]
fn a_british_mailbox_that_got_a_notice_gets_no_other_agentless_call_for_a_day() {
    for (story, expected) in [("machine notice left", "2027-01-13T17:00Z"), ("person notice", "yes")] {
        let (mut world, _, permit) = answered_notice(&["uk"], "+442079460001");
        tell(&mut world, &permit, story);
        world.end_by(&permit, ContactEndCause::LeftInFlow, Party::System);
        world.tick(0);
        let next = world.import(lead("+442079460001"));
        world.check(&next, &[("2027-01-12T18:00Z", expected)]);
    }
}

#[test]
fn a_notice_is_delivered_only_to_a_person_that_heard_it_begin_or_a_machine_that_got_it_whole() {
    use AttemptOutcome::{Answered, Declined, Machine, Unknown};
    for (story, by, outcome) in [
        ("person notice", Party::Caller, Answered),
        ("machine notice left", Party::System, Answered),
        ("machine replaced call-us person notice", Party::System, Answered),
        ("machine notice", Party::Caller, Machine),
        ("machine replaced call-us left", Party::System, Machine),
        ("", Party::Caller, Declined),
        ("nine confirmation", Party::System, Declined),
        ("person notice missing", Party::System, Unknown),
        ("person notice played value missing", Party::System, Answered),
        ("person cut-off", Party::System, Unknown),
        ("person drained", Party::System, Unknown),
        ("", Party::System, Unknown),
    ] {
        let (mut world, lead_id, permit) = answered_notice(&[], "+493023100001");
        tell(&mut world, &permit, story);
        let cause = match story {
            "person cut-off" => ContactEndCause::MediaLost,
            "person drained" => ContactEndCause::Drained,
            _ => ContactEndCause::LeftInFlow,
        };
        world.end_by(&permit, cause, by);
        world.tick(0);
        let state = world.decide(|it| it.index().lead(&lead_id).unwrap().state());
        let delivered = outcome == Answered;
        assert_eq!(
            (world.settled(), state.reached, state.closed.is_some()),
            (vec![(outcome, true)], delivered, delivered || story.contains("nine")),
            "{story}"
        );
    }
}

#[test]
fn the_agent_decides_the_outcome_and_the_hint_is_measured_against_it() {
    use AttemptOutcome::{Connected, Machine};
    let mut world = World::new(NOON, &[], vec![campaign(CampaignPurpose::Sales, DialMode::Progressive)]);
    let mut tally = MachineTally::default();
    world.import_many(5);
    for (story, outcome) in [
        ("person", Connected),
        ("machine", Connected),
        ("machine leave call-us left", Machine),
        ("person leave", Machine),
        ("silent", Connected),
    ] {
        let permit = world.tick(1).remove(0);
        world.start(&permit, Call::Talks(""));
        tell(&mut world, &permit, story);
        world.end(&permit, ContactEndCause::Completed);
        world.wrap_up(&permit, "");
        world.tick(0);
        let attempt_id = &permit.attempt.attempt_id;
        let (machine, attempt) =
            world.decide(|it| (it.index().machine(attempt_id), it.index().attempt(attempt_id)));
        let settlement = attempt.unwrap().settlement.unwrap();
        assert_eq!((settlement.outcome, settlement.talk_ms), (outcome, Millis(1_000)), "{story}");
        tally.add(machine, &settlement);
    }
    assert_eq!((tally.agreement(), tally.message_left_count, tally.message_missed_count), ((2, 4), 1, 1));
}

#[test]
fn an_agent_has_no_message_for_a_lead_that_may_get_no_agentless_call() {
    for (presets, number, consented, prompt) in [
        (&["us-debt"], "+12125550101", true, "call-us"),
        (&["us-debt"], "+12125550101", false, ""),
        (&["ru-sales"], "+74951234567", true, ""),
    ] {
        let purpose = if presets[0] == "us-debt" { CampaignPurpose::Debt } else { CampaignPurpose::Sales };
        let campaign =
            Campaign { machine_prompt: "call-us".to_owned(), ..campaign(purpose, DialMode::Preview) };
        let mut world = World::new(NOON, presets, vec![campaign]);
        let lead_id =
            world.import(ListedLead { consent_at: consented.then_some(Timestamp(1)), ..lead(number) });
        world.tick(0);
        world.decide(|it| it.take_preview(&id("agt_anna"), &main_id())).unwrap();
        let permit = world.decide(|it| it.dial_preview(&id("agt_anna"), &lead_id)).unwrap();
        assert_eq!(permit.machine_prompt, prompt, "{presets:?} {consented}");
    }
}

#[test]
fn a_success_wins_over_the_mark_of_a_machine() {
    let selling = Campaign {
        success_codes: vec!["sale".to_owned()],
        ..campaign(CampaignPurpose::Sales, DialMode::Progressive)
    };
    let mut world = World::new(NOON, &[], vec![selling]);
    let lead_id = world.import(lead("+493023100001"));
    let permit = world.tick(1).remove(0);
    world.start(&permit, Call::Talks(""));
    tell(&mut world, &permit, "leave");
    world.end(&permit, ContactEndCause::Completed);
    world.wrap_up(&permit, "sale");
    world.tick(0);
    assert_eq!(world.settled(), [(AttemptOutcome::Connected, true)]);
    world.check(&lead_id, &[("2027-01-14T17:00Z", "result")]);
}
