//! The waits of numbers and trunks, and leads who wait in a queue.

use super::*;
use crate::Constraint;

const NOON: &str = "2027-03-01T12:00Z";

fn agentless() -> Campaign {
    campaign(CampaignPurpose::Survey, DialMode::Agentless)
}

#[test]
fn another_campaign_keeps_the_wait_of_a_number_also_under_a_new_owner() {
    // A refusal's Retry-After in seconds, or a call that is lost with its node. A wait of zero is `never`.
    for (busy_s, retry_after_s, until) in
        [(600, Some(0), "12:10"), (600, Some(3_600), "13:00"), (0, Some(0), "12:15"), (600, None, "12:03")]
    {
        let mut first = agentless();
        (first.retry.busy_ms, first.retry.unanswered_ms) = (Millis::from_secs(busy_s), Millis(1_000));
        let mut world =
            World::new(NOON, &[], vec![first, Campaign { campaign_id: id("cpg_other"), ..agentless() }]);
        world.import(lead("+493023125100"));
        let permit = world.tick(0).remove(0);
        let other = world.import_into(&id("cpg_other"), vec![lead("+493023125100")]).remove(0);
        world.begin(&permit);
        if let Some(seconds) = retry_after_s {
            world.contact(ContactFact::AttemptFailed {
                contact_id: permit.attempt.attempt_id.contact_id(),
                attempt_id: permit.attempt.attempt_id.clone(),
                outcome: facts::AttemptOutcome::Busy,
                sip_status: Some(486),
                q850_cause: 0,
                rang: false,
                rang_ms: Millis::ZERO,
                retry_after_ms: Millis::from_secs(seconds),
            });
        }
        world.end(&permit, retry_after_s.map_or(ContactEndCause::MediaLost, |_| ContactEndCause::NotReached));
        assert_eq!(world.tick(0), []);
        world.take_over();
        let until = format!("2027-03-01T{until}Z");
        world.check(&other, &[(NOON, &until), (&until, "yes")]);
    }
}

#[test]
fn a_campaign_waits_while_every_trunk_that_it_may_use_pauses() {
    for (own, paused, waits) in
        [(None, "trk_one", false), (None, "trk_one trk_two", true), (Some("trk_one"), "trk_one", true)]
    {
        let mut world = World::new(NOON, &[], vec![Campaign { trunk_id: own.map(id), ..agentless() }]);
        world.import_many(1);
        world.paused_trunk_ids = paused.split(' ').map(id).collect();
        assert_eq!(
            (world.tick(0).is_empty(), world.status().constraint == Constraint::Failures),
            (waits, waits)
        );
        world.paused_trunk_ids.clear();
        assert_eq!(world.tick(0).len(), usize::from(waits));
    }
}

#[test]
fn no_agent_stands_by_while_the_carrier_pauses() {
    let mut world = World::new(NOON, &[], vec![campaign(CampaignPurpose::Sales, DialMode::Progressive)]);
    world.import_many(1);
    for (paused, expected) in [("trk_one", 1), ("trk_one trk_two", 0), ("trk_two", 1)] {
        world.paused_trunk_ids = paused.split(' ').map(id).collect();
        world.tick(0);
        let demanded = |it: &Effect| if let Effect::StandBys(it) = it { Some(it.len()) } else { None };
        assert_eq!(world.effects.iter().rev().find_map(demanded), Some(expected), "{paused}");
    }
}

#[test]
fn agentless_calls_that_end_in_a_queue_are_abandoned_and_the_fifth_pauses_the_campaign() {
    let mut world = World::new(NOON, &[], vec![Campaign { line_count_max: 1, ..agentless() }]);
    world.import_many(9);
    for queued in [false, true, true, true, true, true] {
        let permit = world.tick(0).remove(0);
        let (attempt_id, contact_id) =
            (permit.attempt.attempt_id.clone(), permit.attempt.attempt_id.contact_id());
        world.begin(&permit);
        world.contact(ContactFact::AttemptAnswered {
            contact_id: contact_id.clone(),
            attempt_id,
            rang_ms: Millis(1),
        });
        world.contact(ContactFact::PromptStarted {
            contact_id: contact_id.clone(),
            prompt: "notice".to_owned(),
        });
        if queued {
            world.contact(samples::Call { contact_id, ..samples::call("one") }.requested());
        }
        world.end(&permit, ContactEndCause::Abandoned);
    }
    assert_eq!(world.tick(0), []);
    assert_eq!(world.settled()[..2], [(AttemptOutcome::Answered, true), (AttemptOutcome::Abandoned, true)]);
    let status = world.status();
    assert_eq!(
        (status.constraint, status.detail.as_str(), status.abandoned_count),
        (Constraint::Alarm, "abandoned", 5)
    );
}

#[test]
fn a_limits_window_begins_when_the_call_has_surely_left() {
    let campaign = campaign(CampaignPurpose::Sales, DialMode::Progressive);
    let mut world = World::new("2027-01-12T15:00Z", &["us-fl-sales"], vec![campaign]);
    let lead_id = world.import(ListedLead { region: "US-FL".to_owned(), ..lead("+13055550101") });
    for now in ["2027-01-12T15:00Z", "2027-01-12T16:00Z", "2027-01-12T17:00Z"] {
        world.call(now, Call::Fails(facts::AttemptOutcome::Busy));
    }
    let answer = world.verdict(&lead_id, at("2027-01-13T15:00Z")).answer;
    assert_eq!(answer, Answer::NotBefore(at("2027-01-13T15:00:04Z")));
}

#[test]
fn an_agentless_campaign_uses_the_lines_of_every_node() {
    let mut world = World::new(NOON, &[], vec![agentless()]);
    world.import_many(9);
    for _ in 0..3 {
        let node = |name: &str| {
            let here = |it: &&Effect| matches!(it, Effect::Dial(it) if it.attempt.node_id == Some(id(name)));
            let free_line_count = 3 - u32::try_from(world.effects.iter().filter(here).count()).unwrap();
            NodeReport {
                node_id: id(name),
                epoch: Epoch(7),
                free_line_count,
                pools: Vec::new(),
                paused_trunk_ids: Vec::new(),
            }
        };
        let nodes = vec![node("nod_one"), node("nod_two")];
        world.dialler.handle(world.now, Input::Nodes(nodes));
        world.drain();
    }
    assert_eq!((world.status().line_count, world.status().constraint), (6, Constraint::Lines));
}
