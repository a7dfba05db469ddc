//! Permits, locks, retries, the budget, and the agent's keys.

use trunkline_model::facts::AttemptOutcome as Line;
use trunkline_model::facts::campaigns::AttemptCause;
use trunkline_model::facts::campaigns::CampaignPurpose::Survey;
use trunkline_model::facts::campaigns::DialMode::{Agentless, Predictive, Preview, Progressive};
use trunkline_model::vocabulary::AgentId;

use super::*;
use crate::{Constraint, DialAnswer, Rejection};

const START: &str = "2027-01-12T10:00Z";

fn anna() -> AgentId {
    id("agt_anna")
}

fn world(mode: DialMode) -> World {
    World::new(START, &[], vec![campaign(Survey, mode)])
}

#[test]
fn each_outcome_has_its_retry() {
    for (call, counted, next) in [
        (Call::Fails(Line::Busy), true, "2027-01-12T10:15Z"),
        (RINGS_OUT, true, "2027-01-12T13:00Z"),
        (Call::Fails(Line::Declined), true, "2027-01-13T10:00Z"),
        (Call::Fails(Line::WrongNumber), true, "wrong_number"),
        (Call::Fails(Line::Unwanted), true, "suppressed"),
        (Call::Fails(Line::Failed), false, "2027-01-12T10:05Z"),
        (Call::Abandoned, true, "2027-01-13T10:00Z"),
        (Call::Talks("maybe"), true, "2027-01-13T10:00Z"),
        (Call::Talks("sale"), true, "result"),
    ] {
        let mut world = world(Progressive);
        let lead_id = world.import(lead("+493023125100"));
        world.call(START, call);
        world.check(&lead_id, &[(START, next)]);
        assert_eq!(world.settled()[0].1, counted, "{next}");
    }
}

#[test]
fn a_wrong_number_is_followed_by_the_next_one_at_once() {
    let mut world = world(Progressive);
    world.import(ListedLead {
        numbers: ["+493023125100", "+493023125101"].map(samples::phone).to_vec(),
        ..ListedLead::default()
    });
    world.call(START, Call::Fails(Line::WrongNumber));
    assert_eq!(world.tick(1)[0].sealed_number, "+493023125101");
}

#[test]
fn a_person_in_two_campaigns_is_locked_until_the_wrap_up_ends() {
    let other = Campaign { campaign_id: id("cpg_other"), ..campaign(Survey, Progressive) };
    let mut world = World::new(START, &[], vec![campaign(Survey, Progressive), other]);
    world.import(lead("+493023125100"));
    world.import_into(&id("cpg_other"), vec![ListedLead { key: "7".to_owned(), ..lead("+493023125100") }]);
    let permits = world.tick(1);
    assert_eq!(permits.len(), 1);
    world.start(&permits[0], Call::Talks(""));
    world.end(&permits[0], ContactEndCause::Completed);
    world.wait(600);
    assert!(world.tick(1).is_empty());
    world.wrap_up(&permits[0], "sale");
    world.wait(10);
    assert_eq!(world.tick(1)[0].attempt.campaign_id, id("cpg_other"));
}

#[test]
fn a_new_owner_asks_the_node_about_an_old_permit_and_never_repeats_it() {
    let mut world = world(Progressive);
    world.import(lead("+493023125100"));
    let permit = world.tick(1).remove(0);
    // The new owner's clock is behind.
    world.wait(-1);
    world.take_over();
    assert!(world.tick(5).is_empty());
    world.wait(6);
    assert!(world.tick(5).is_empty());
    assert!(world.effects.contains(&Effect::Inquire(Box::new(permit.attempt.clone()))));
    world.decide(|it| it.answer(&permit.attempt.attempt_id, DialAnswer::NotPlaced));
    assert_eq!(world.settled(), [(AttemptOutcome::NotPlaced, false)]);
    assert_eq!(world.tick(1)[0].attempt.evidence.attempt_number, 1);
}

#[test]
fn a_call_whose_node_dies_is_unknown_and_uses_an_attempt() {
    for ended in [true, false] {
        let mut world = world(Progressive);
        world.import(lead("+493023125100"));
        let permit = world.tick(1).remove(0);
        world.begin(&permit);
        world.decide(|it| it.answer(&permit.attempt.attempt_id, DialAnswer::NotPlaced));
        if ended {
            world.end(&permit, ContactEndCause::MediaLost);
        } else {
            // 2 s of the permit, 25 s of ringing, 30 s of post-dial delay, 32 s after the CANCEL, and a minute.
            world.wait(148);
            assert!(world.tick(1).is_empty() && world.settled().is_empty());
            world.wait(1);
        }
        assert!(world.tick(1).is_empty());
        assert_eq!(world.settled(), [(AttemptOutcome::Unknown, true)]);
    }
}

#[test]
fn a_short_retry_waits_until_the_call_of_a_dead_node_has_stopped_ringing() {
    let mut eager = campaign(Survey, Progressive);
    eager.retry.unanswered_ms = Millis(1_000);
    let mut world = World::new(START, &[], vec![eager]);
    let lead_id = world.import(lead("+493023125100"));
    let permit = world.tick(1).remove(0);
    world.begin(&permit);
    world.end(&permit, ContactEndCause::MediaLost);
    assert!(world.tick(1).is_empty());
    world.check(&lead_id, &[(START, "2027-01-12T10:03Z")]);
}

#[test]
fn progressive_rings_one_call_for_each_waiting_agent_and_asks_for_no_more_agents_than_leads() {
    let mut world = world(Progressive);
    world.import_many(5);
    let needed: Vec<u32> = world.tick(3).iter().map(|it| it.stand_by_count_min).collect();
    assert_eq!(needed, [1, 2, 3]);
    assert!(world.effects.iter().any(|it| matches!(it, Effect::StandBys(all) if all[0].stand_by_count == 5)));
    assert!(world.tick(3).is_empty());
    assert_eq!(world.status().constraint, Constraint::Agents);
}

#[test]
fn predictive_keeps_the_limit_when_suddenly_every_call_is_answered_and_across_a_takeover() {
    let mut world = World::new(
        START,
        &[],
        vec![Campaign { abandon_limit_basis_points: 1_000, ..campaign(Survey, Predictive) }],
    );
    world.import_many(700);
    let (mut nth, mut uncovered_count) = (0, 0);
    for round in 0..45 {
        if round == 38 {
            world.take_over();
        }
        let (permits, mut free_count) = (world.tick(6), 6);
        uncovered_count += permits.iter().filter(|it| it.attempt.evidence.uncovered_count > 0).count();
        world.wait(9);
        for permit in &permits {
            nth += 1;
            let call = match free_count {
                _ if round < 30 && nth % 4 != 0 => RINGS_OUT,
                0 => Call::Abandoned,
                _ => {
                    free_count -= 1;
                    Call::Talks("sale")
                }
            };
            world.play(permit, call);
        }
        world.tick(0);
        assert!(world.status().budget().within_limit(), "{round}: {:?}", world.status());
        world.wait(1);
    }
    assert!(uncovered_count > 0 && world.status().abandoned_count > 0, "{:?}", world.status());
    world.now = at("2027-01-12T23:59:45+01:00");
    world.tick(0);
    assert_eq!(world.status().uncovered_count_max, 0);
    world.wait(15);
    world.tick(0);
    assert_eq!(world.status().connected_count, 0);
}

#[test]
fn a_day_over_the_limit_passes_its_debt_on_and_machines_earn_no_credit() {
    let mut world = world(Predictive);
    world.import_many(3);
    world.call(START, Call::Abandoned);
    let permit = world.tick(1).remove(0);
    world.start(&permit, Call::Talks(""));
    let attempt_id = &permit.attempt.attempt_id;
    assert_eq!(
        world.decide(|it| it.mark_machine(&id("agt_ben"), &attempt_id.contact_id())),
        Err(Rejection::UnknownAttempt)
    );
    world.decide(|it| it.mark_machine(&anna(), &attempt_id.contact_id())).unwrap();
    world.end(&permit, ContactEndCause::Completed);
    world.wrap_up(&permit, "");
    world.wait(86_400);
    world.tick(0);
    assert_eq!((world.status().connected_count, world.status().abandoned_count), (0, 1));
    assert_eq!(world.settled()[1], (AttemptOutcome::Machine, true));
}

#[test]
fn an_agreed_callback_comes_first_and_beyond_the_attempts() {
    let once = Campaign { attempt_count_max: 1, ..campaign(Survey, Progressive) };
    let mut world = World::new(START, &[], vec![once]);
    let leads = world.import_many(3);
    let permit = world.tick(1).remove(0);
    world.play(&permit, Call::Talks("sale"));
    world.wait(5);
    world
        .decide(|it| {
            it.agree_callback(
                &anna(),
                &permit.attempt.attempt_id.contact_id(),
                at("2027-01-12T15:00Z"),
                false,
            )
        })
        .unwrap();
    world.tick(0);
    world.check(&leads[0], &[("2027-01-12T11:00Z", "2027-01-12T15:00Z")]);
    world.now = at("2027-01-12T15:00Z");
    let permit = world.tick(1).remove(0);
    assert_eq!((&permit.attempt.lead_id, permit.attempt.evidence.cause), (&leads[0], AttemptCause::Callback));
    world.play(&permit, RINGS_OUT);
    world.tick(0);
    world.check(&leads[0], &[("2027-01-12T15:00Z", "out_of_attempts")]);
}

#[test]
fn agentless_calls_keep_their_lines_and_their_rate() {
    let limited = Campaign { line_count_max: 3, per_second_count_max: 2, ..campaign(Survey, Agentless) };
    let mut world = World::new(START, &[], vec![limited]);
    let leads = world.import_many(9);
    let first = world.tick(0);
    assert_eq!((first.len(), world.status().constraint), (2, Constraint::Rate));
    world.wait(1);
    assert_eq!((world.tick(0).len(), world.status().constraint), (1, Constraint::Lines));
    let attempt_id = first[0].attempt.attempt_id.clone();
    world.contact(ContactFact::AttemptAnswered {
        contact_id: attempt_id.contact_id(),
        attempt_id,
        rang_ms: Millis(1),
    });
    world.contact(ContactFact::PromptStarted {
        contact_id: first[0].attempt.attempt_id.contact_id(),
        prompt: "notice".to_owned(),
    });
    world.end(&first[0], ContactEndCause::LeftInFlow);
    assert_eq!(world.tick(0).len(), 1);
    world.check(&leads[0], &[("2027-01-12T10:01Z", "delivered")]);
}

#[test]
fn a_blocked_caller_id_pauses_the_campaign() {
    let mut world = world(Progressive);
    world.import_many(9);
    (0..5).for_each(|_| world.call(START, Call::Fails(Line::Blocked)));
    assert!(world.tick(1).is_empty());
    assert_eq!((world.status().constraint, &*world.status().detail), (Constraint::Alarm, "blocked"));
}

#[test]
fn a_previewed_lead_belongs_to_one_agent_and_is_checked_again_at_the_click() {
    let mut world = world(Preview);
    let leads = world.import_many(2);
    assert!(world.tick(5).is_empty());
    let mut take = |agent: &str| {
        world.decide(|it| it.take_preview(&id(agent), &main_id())).unwrap().map(|it| it.0.lead_id)
    };
    assert_eq!([take("agt_anna"), take("agt_ben")], [Some(leads[0].clone()), Some(leads[1].clone())]);
    assert_eq!(world.decide(|it| it.dial_preview(&anna(), &leads[1])), Err(Rejection::PreviewExpired));
    world.decide(|it| it.suppress(&aurora(), "+493023100001", &PlainKeys));
    assert!(matches!(
        world.decide(|it| it.dial_preview(&id("agt_ben"), &leads[1])),
        Err(Rejection::NotAllowed(_))
    ));
    let permit = world.decide(|it| it.dial_preview(&anna(), &leads[0])).unwrap();
    assert!(matches!(world.decide(|it| it.dial_preview(&anna(), &leads[0])), Err(Rejection::NotAllowed(_))));
    world.play(&permit, Call::Talks("maybe"));
    world.decide(|it| it.never_again(&anna(), &permit.attempt.attempt_id.contact_id())).unwrap();
    world.tick(0);
    world.check(&leads[0], &[(START, "suppressed")]);
}
