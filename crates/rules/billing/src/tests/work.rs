//! Which facts are work for a contact, and how long the work took.

use crate::tests::{DAY, Logs, call, charge, contract, directory};
use crate::*;
use trunkline_model::facts::{Activity, AgentFact, ReleaseOutcome, UsageUnit};
use trunkline_model::samples::{FactRecorder, id, signed_out};
use trunkline_model::vocabulary::ContactEndCause;

#[test]
fn work_is_talk_hold_and_wrap_up_and_never_ringing() {
    use ReleaseOutcome::{Completed, MediaLost, Unanswered};
    // (facts by instant, measured ms and number of causes; None for no work)
    type Case = (&'static str, Vec<(i64, Vec<AgentFact>)>, Option<(i64, usize)>);
    let call = call(1);
    let taken_over = || {
        let (agent_id, offer_id) = (call.agent_id.clone(), call.offer_id.clone());
        let (contact_id, token, node_id) = (call.contact_id.clone(), call.token, id("nod_two"));
        AgentFact::ReservationTakenOver { agent_id, offer_id, contact_id, token, node_id }
    };
    let cases: [Case; 8] = [
        (
            "answered, no wrap-up",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (65, vec![call.released(Completed)]),
            ],
            Some((60, 2)),
        ),
        (
            "answered, wrap-up",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (65, vec![call.released(Completed), call.wrapping_up(1)]),
                (95, vec![call.wrapped_up()]),
            ],
            Some((90, 2)),
        ),
        (
            "on hold in between, and at the end",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (15, vec![call.held(true)]),
                (25, vec![call.held(false)]),
                (35, vec![call.held(true)]),
                (65, vec![call.released(Completed)]),
            ],
            Some((60, 2)),
        ),
        ("not answered", vec![(0, vec![call.reserved()]), (20, vec![call.released(Unanswered)])], None),
        (
            "node lost",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (25, vec![call.unconfirmed(0)]),
                (45, vec![call.released(MediaLost)]),
            ],
            Some((20, 2)),
        ),
        (
            "node back in time",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (25, vec![call.unconfirmed(0)]),
                (45, vec![call.released(Completed)]),
            ],
            Some((40, 2)),
        ),
        (
            "another node in time, and lost later",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (25, vec![call.unconfirmed(0)]),
                (30, vec![taken_over()]),
                (45, vec![call.unconfirmed(0)]),
                (55, vec![call.released(MediaLost)]),
            ],
            Some((40, 2)),
        ),
        (
            "signed out in wrap-up",
            vec![
                (0, vec![call.reserved()]),
                (5, vec![call.accepted()]),
                (65, vec![call.released(Completed), call.wrapping_up(1)]),
                (70, vec![signed_out(&call.agent_id)]),
            ],
            Some((65, 2)),
        ),
    ];
    for (name, story, expected) in cases {
        let mut logs = Logs::default();
        for (at, facts) in story {
            // Media connects the agent when it accepts. The call ends with the release, or where its node is lost.
            let lost_at = facts
                .contains(&call.released(MediaLost))
                .then(|| at - if name == "node lost" { 20 } else { 10 });
            if facts.contains(&call.accepted()) {
                logs.contacts(at, [call.connected()]);
            } else if lost_at.is_some() || facts.contains(&call.released(Completed)) {
                logs.contacts(lost_at.unwrap_or(at), [call.disconnected()]);
            }
            logs.agents(at, facts);
        }
        let work = logs.of_unit(UsageUnit::WorkTime).pop();
        assert_eq!(work.map(|it| (it.measured.unwrap().0, it.causes.len())), expected, "{name}");
    }
}

#[test]
fn calls_of_one_record_are_over_when_they_were_released() {
    let (first, second, mut pen) = (call(1), call(2), FactRecorder::default());
    let mut session = pen.outcome(0, vec![first.reserved()]);
    for (at, fact) in [
        (5, first.accepted()),
        (65, first.released(ReleaseOutcome::Completed)),
        (100, second.reserved()),
        (105, second.accepted()),
        (165, second.released(ReleaseOutcome::Completed)),
        (200, signed_out(&first.agent_id)),
    ] {
        session.facts.extend(pen.outcome(at, vec![fact]).facts);
    }
    let mut meter = Meter::default();
    for (from, to, call) in [(5, 65, &first), (105, 165, &second)] {
        meter.fold_contact(&pen.write(from, call.connected()));
        meter.fold_contact(&pen.write(to, call.disconnected()));
    }
    let work = meter.fold_agents(&session);
    let work: Vec<_> = work.iter().filter(|it| it.unit == Some(UsageUnit::WorkTime)).collect();
    assert_eq!(work.iter().map(|it| it.ended_at.0).collect::<Vec<_>>(), [65, 165]);
    let talks = work.iter().flat_map(|it| &it.activities).filter(|it| it.activity == Activity::Talk);
    assert_eq!(talks.map(|it| it.at_once).collect::<Vec<_>>(), [1, 1]);
}

/// A media node may write the end of a lost call from its spool after another node has ended that call too.
#[test]
fn a_call_that_ends_twice_is_charged_once() {
    let terms = directory([(0, contract(UsageUnit::TalkTime, "0.60", 60, (1_000, 1_000), "0"))]);
    let (call, mut pen, mut meter) = (call(1), FactRecorder::default(), Meter::default());
    meter.fold_agents(&pen.outcome(DAY, [call.reserved(), call.accepted()]));
    meter.fold_agents(&pen.outcome(DAY + 7_000, [call.released(ReleaseOutcome::MediaLost)]));
    let mut facts = [call.arrived(), call.connected()].map(|it| pen.write(DAY, it)).to_vec();
    let end =
        [call.disconnected(), call.ended(ContactEndCause::MediaLost)].map(|it| pen.write(DAY + 7_000, it));
    facts.extend(end.clone());
    let mut work: Vec<Work> = facts.iter().flat_map(|it| meter.fold_contact(it)).collect();
    let once = charge(&terms, work.clone());
    assert!(once.contains(&work[0].item_id));
    for mut again in end {
        again.meta.occurred_at.0 += 3_600_000;
        work.extend(meter.fold_contact(&again));
    }
    assert_eq!(charge(&terms, work), once);
}
