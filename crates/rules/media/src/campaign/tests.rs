//! Permits, pools and the calls of campaigns.

use std::collections::BTreeMap;

use crate::tests::{id, offer, offer_id, service};
use crate::*;
use trunkline_model::facts::{
    AgentFact, AttemptMode, AttemptOutcome, CallFailure, ContactFact, LogFact, Trunk,
};
use trunkline_model::kernel::Engine;
use trunkline_model::samples;
use trunkline_model::vocabulary::{AttemptId, ContactId, Millis, Timestamp};

fn trunk(name: &str, line_count: u32, inbound_line_count: u32, per_second_count: u32) -> Trunk {
    Trunk { line_count, inbound_line_count, per_second_count, ..Trunk::new(id(name), "192.0.2.1".to_owned()) }
}

fn attempt(number: u32) -> AttemptId {
    id(&format!("att_{number}"))
}

fn contact(number: u32) -> ContactId {
    attempt(number).contact_id()
}

fn terms(stand_by_count_min: u32, trunks: &[Trunk]) -> PermitTerms {
    let trunks = trunks.iter().map(|it| TrunkShare::of(it, 2)).collect();
    PermitTerms { campaign_id: id("cpg_a"), mode: AttemptMode::Predictive, stand_by_count_min, trunks }
}

fn admit(
    calls: &mut CampaignCalls,
    at: i64,
    number: u32,
    stand_by_count_min: u32,
) -> Result<bool, PermitRefusal> {
    let terms = terms(stand_by_count_min, &[trunk("trk_a", 0, 0, 0)]);
    calls.admit(Timestamp(at), &attempt(number), Timestamp(2_000), Ok(terms)).map(|it| it.is_some())
}

fn stood_by(name: &str) -> AgentFact {
    AgentFact::AgentStoodBy {
        agent_id: id(&format!("agt_{name}")),
        offer_id: id(&format!("ofr_{name}")),
        campaign_id: id("cpg_a"),
        company_id: id("cmp_acme"),
        queue_id: id("que_sales"),
        token: 1,
        node_id: id("nod_1"),
        expires_at: Timestamp(540_000),
    }
}

/// A node on which these agents stand by on open lines, the first one longest.
fn pool(names: &[&str]) -> CampaignCalls {
    let mut calls = CampaignCalls::default();
    for (at, name) in (0..).zip(names) {
        calls.fold(Timestamp(at), &id("nod_1"), &stood_by(name));
        assert_eq!(due(&mut calls, at), format!("open agt_{name}"));
        calls.line_answered(Timestamp(at), &id(&format!("agt_{name}")));
    }
    calls
}

fn recall(calls: &mut CampaignCalls, name: &str) {
    let recalled = AgentFact::StandByRecalled {
        agent_id: id(&format!("agt_{name}")),
        offer_id: id(&format!("ofr_{name}")),
    };
    calls.fold(Timestamp(10), &id("nod_1"), &recalled);
}

fn due(calls: &mut CampaignCalls, at: i64) -> String {
    let word = |action| match action {
        PoolAction::Open(it) => format!("open {}", it.agent_id),
        PoolAction::Close(agent_id) => format!("close {agent_id}"),
        PoolAction::Release(it, outcome) => format!("release {} {}", it.agent_id, outcome.as_str()),
        PoolAction::Wake(_) => "wake".to_owned(),
    };
    calls.due(Timestamp(at)).into_iter().map(word).collect::<Vec<_>>().join(", ")
}

#[test]
fn a_permit_keeps_its_first_answer_and_is_late_once_that_is_forgotten() {
    let mut calls = pool(&["anna"]);
    for (at, number, stand_by_count_min, answer) in [
        (100, 1, 1, Ok(true)),
        (200, 1, 1, Ok(false)),
        (300, 2, 2, Err(PermitRefusal::NoAgent)),
        (400, 2, 0, Err(PermitRefusal::NoAgent)),
        (2_001, 3, 0, Err(PermitRefusal::Late)),
        (9_000, 1, 1, Ok(false)),
        (700_000, 1, 0, Err(PermitRefusal::Late)),
    ] {
        assert_eq!(admit(&mut calls, at, number, stand_by_count_min), answer, "permit {number} at {at}");
    }
}

#[test]
fn each_of_two_nodes_uses_half_of_what_a_trunk_leaves_to_campaigns() {
    let trunks = [trunk("trk_a", 10, 6, 0), trunk("trk_b", 0, 0, 2), trunk("trk_c", 5, 5, 0)];
    let mut calls = CampaignCalls::default();
    let admit = |calls: &mut CampaignCalls, at, number| {
        let admitted = calls.admit(Timestamp(at), &attempt(number), Timestamp(2_000), Ok(terms(0, &trunks)));
        admitted.map_or_else(|refusal| format!("{refusal:?}"), |trunk_id| trunk_id.unwrap().to_string())
    };
    let first =
        [(0, 1), (0, 2), (0, 3), (999, 4), (1_000, 5)].map(|(at, number)| admit(&mut calls, at, number));
    assert_eq!(first, ["trk_a", "trk_a", "trk_b", "NoLine", "trk_b"]);
    calls.call_ended(Timestamp(1_100), &contact(1));
    assert_eq!(calls.free_line_count(&terms(0, &trunks[..1]).trunks), 1);
    assert_eq!(admit(&mut calls, 1_200, 6), "trk_a");
}

#[test]
fn a_recalled_agent_stays_while_a_ringing_call_depends_on_it() {
    const LEAVES: &str = "close agt_anna, release agt_anna caller_gone";
    let covered = || {
        let mut calls = pool(&["anna", "ben"]);
        assert_eq!((admit(&mut calls, 5, 1, 1), admit(&mut calls, 5, 2, 2)), (Ok(true), Ok(true)));
        recall(&mut calls, "anna");
        assert_eq!(due(&mut calls, 20), "");
        assert_eq!(admit(&mut calls, 30, 3, 2), Err(PermitRefusal::NoAgent));
        calls
    };
    let mut calls = covered();
    calls.call_ended(Timestamp(40), &contact(1));
    assert_eq!(due(&mut calls, 40), LEAVES, "the other agent covers the other call");

    let mut calls = covered();
    assert_eq!(admit(&mut calls, 40, 4, 1), Ok(true));
    assert_eq!(due(&mut calls, 40), LEAVES, "the budget holds without the agent");

    let mut calls = covered();
    let claimed =
        [1, 2].map(|number| calls.claim(Timestamp(40), &contact(number)).unwrap().agent_id.to_string());
    assert_eq!(claimed, ["agt_ben", "agt_anna"], "both answer");
}

#[test]
fn a_line_stays_open_through_a_conversation_and_a_new_stand_by() {
    let mut calls = pool(&["anna"]);
    assert_eq!((admit(&mut calls, 5, 1, 1), admit(&mut calls, 5, 2, 1)), (Ok(true), Ok(true)));
    assert!(
        calls.claim(Timestamp(100), &contact(1)).is_some()
            && calls.claim(Timestamp(900), &contact(2)).is_none()
    );
    let state = PoolState { waiting_count: 1, talking_ms: vec![900], ..PoolState::default() };
    assert_eq!(calls.pools(Timestamp(1_000)), BTreeMap::from([(id("cpg_a"), state)]));
    assert!(calls.end_loan(Timestamp(1_000), &contact(1), true));
    calls.call_ended(Timestamp(1_000), &contact(1));
    assert_eq!(due(&mut calls, 1_000), "");
    calls.fold(Timestamp(1_100), &id("nod_1"), &stood_by("anna"));
    assert_eq!(due(&mut calls, 1_100), "wake");
    calls.call_ended(Timestamp(1_200), &contact(2));
    assert_eq!(due(&mut calls, 420_000), "release agt_anna caller_gone", "it would not outlast a call");
    assert_eq!(due(&mut calls, 426_000), "close agt_anna", "no other followed");

    calls.fold(Timestamp(0), &id("nod_1"), &stood_by("ben"));
    assert_eq!(
        (due(&mut calls, 0), calls.claim(Timestamp(0), &contact(2))),
        ("open agt_ben".to_owned(), None)
    );
    assert_eq!(due(&mut calls, 21_000), "close agt_ben, release agt_ben unanswered");
}

#[test]
fn a_cause_wins_over_the_status_and_only_a_failed_trunk_leads_to_the_next() {
    use AttemptOutcome::{Blocked, Busy, Declined, Failed, Unanswered, Unwanted, WrongNumber};
    for (status, cause, network_blocked, outcome) in [
        (486, 0, false, Busy),
        (503, 17, false, Busy),
        (480, 0, false, Unanswered),
        (408, 16, false, Unanswered),
        (484, 0, false, WrongNumber),
        (480, 1, false, WrongNumber),
        (603, 0, false, Declined),
        (403, 21, false, Declined),
        (607, 21, false, Unwanted),
        (603, 21, true, Blocked),
        (608, 0, false, Blocked),
        (403, 0, false, Failed),
        (404, 3, false, Failed),
        (503, 0, false, Failed),
    ] {
        let refusal = TrunkRefusal { status, cause, network_blocked, ..TrunkRefusal::default() };
        let next = (refusal.allows_next_trunk(false), refusal.allows_next_trunk(true));
        assert_eq!((refusal.outcome(), next), (outcome, (outcome == Failed, false)), "{refusal:?}");
    }
}

#[test]
fn a_value_is_read_as_a_date_a_time_or_a_number_and_else_spelt() {
    for (prompt, language, text, words) in [
        ("lead/due_date", "", "2027-03-26", "mon-2 20 h-6"),
        ("lead/due_date", "en", "01.12.2027", "mon-11 h-1"),
        ("lead/due_date", "", "14:05", "2 oh 5 p-m"),
        ("lead/due_date", "", "0:00", "12 a-m"),
        ("lead/due_date", "", "21350,07", "20 1 thousand 3 hundred 50 dot 0 7"),
        ("lead/due_date", "", "0", "0"),
        ("lead/due_date", "", "007", "0 0 7"),
        ("lead/due_date", "", "B-AC 12", "b a c 1 2"),
        ("lead/spell/due_date", "", "12", "1 2"),
        ("lead/due_date", "de", "21", "2 1"),
        ("lead/other", "", "21", ""),
    ] {
        let values = BTreeMap::from([("Due date".to_owned(), text.to_owned())]);
        let said = spoken_value(prompt, &values, language).unwrap().join(" ");
        assert_eq!(said.replace("digits/", "").replace("letters/", ""), words, "{text}");
    }
    assert_eq!(spoken_value("hello", &BTreeMap::new(), ""), None);
}

pub(crate) fn lead_call(mode: AttemptMode) -> Input {
    Input::CallLead(Box::new(LeadCall {
        attempt_id: attempt(1),
        campaign_id: id("cpg_a"),
        lead_id: id("led_1"),
        mode,
        node_id: id("nod_1"),
        service: Box::new(Service { hours: None, ..service() }),
        directory_revision: 7,
        number: samples::phone("+4930111111"),
        caller_id: Some(samples::phone("+4930222222")),
        trunk_id: None,
        ring_ms: Millis(25_000),
        agent_id: Some(id("agt_anna")),
        abandon_prompt: "sorry".to_owned(),
        opt_out_key: Some("9".parse().unwrap()),
        opt_out_prompt: String::new(),
        detects_machines: false,
        machine_prompt: String::new(),
        subject: String::new(),
    }))
}

#[test]
fn every_attempt_is_begun_before_its_invite_and_settled_once() {
    use AttemptMode::{Agentless, Predictive, Preview};
    let leg_id = || id(&format!("leg_{}-1", &contact(1).as_str()[4..]));
    let answered = (9_000, Input::Called { leg_id: leg_id(), signal: CallSignal::Answered });
    let failed = |why| (9_000, Input::Called { leg_id: leg_id(), signal: CallSignal::Failed(why) });
    let gone =
        (8_999, Input::Lead(LeadSignal::Refused(TrunkRefusal { status: 404, ..TrunkRefusal::default() })));
    let Input::Offer(stand_by) = offer(1, 99_000) else { panic!() };
    let stand_by = (9_001, Input::StandBy(stand_by));
    let (granted, refused) =
        (Input::AcceptGranted { offer_id: offer_id(1) }, Input::AcceptRefused { offer_id: offer_id(1) });
    let agent = vec![
        (10, offer(1, 9_000)),
        (20, Input::AgentAnswered { offer_id: offer_id(1) }),
        (30, granted.clone()),
    ];
    let (bye, nine, late) =
        ((12_000, Input::CallerBye), (11_500, Input::Key("9".parse().unwrap())), (11_000, Input::Tick));
    let (crossing, last_bye) = ((25_100, answered.1.clone()), (90_000, Input::CallerBye));
    let silent = (3_000, Input::Lead(LeadSignal::Silent));
    let agent_left = (8_900, Input::AgentBye { offer_id: offer_id(1) });
    for (mode, script, story) in [
        (Predictive, vec![(25_100, failed(CallFailure::Unreachable).1)], "INVITE CANCEL Unanswered"),
        (Predictive, vec![(25_000, Input::Tick), (57_000, Input::Tick)], "INVITE CANCEL Unanswered"),
        (Predictive, vec![silent.clone(), (35_000, Input::Tick)], "INVITE CANCEL Failed"),
        (
            Predictive,
            vec![silent, answered.clone(), bye.clone()],
            "INVITE CANCEL AttemptAnswered NoAgent sorry",
        ),
        (
            Predictive,
            vec![crossing.clone(), (25_101, stand_by.1.clone()), (25_110, granted.clone()), last_bye.clone()],
            "INVITE CANCEL AttemptAnswered ContactConnected Completed",
        ),
        (Predictive, vec![crossing.clone(), last_bye.clone()], "INVITE CANCEL AttemptAnswered NoAgent sorry"),
        (
            Preview,
            [agent.clone(), vec![agent_left.clone(), answered.clone(), bye.clone()]].concat(),
            "INVITE CANCEL CallerGone AttemptAnswered AgentLost sorry",
        ),
        (
            Preview,
            [agent.clone(), vec![agent_left.clone(), failed(CallFailure::Unreachable)]].concat(),
            "INVITE CANCEL CallerGone Cancelled",
        ),
        (
            Preview,
            [agent.clone(), vec![(500, Input::Lead(LeadSignal::Ringing)), agent_left, (40_900, Input::Tick)]]
                .concat(),
            "INVITE CANCEL CallerGone Unanswered",
        ),
        (
            Preview,
            [agent.clone(), vec![crossing, last_bye]].concat(),
            "INVITE CANCEL AttemptAnswered ContactConnected Completed",
        ),
        (
            Agentless,
            vec![(9_000, Input::Lead(LeadSignal::Answered)), failed(CallFailure::Unreachable)],
            "INVITE AgentLost",
        ),
        (
            Agentless,
            vec![
                answered.clone(),
                (10_000, Input::PromptFinished { played_ms: Millis(1_000) }),
                nine.clone(),
            ],
            "INVITE AttemptAnswered hello OptOutHeard",
        ),
        (Predictive, vec![gone.clone(), failed(CallFailure::Refused)], "INVITE WrongNumber"),
        (Predictive, vec![failed(CallFailure::Unreachable)], "INVITE Failed"),
        (Predictive, vec![(10, Input::Drain)], "INVITE Cancelled"),
        (
            Predictive,
            vec![answered.clone(), stand_by.clone(), (9_010, granted.clone()), bye.clone()],
            "INVITE AttemptAnswered ContactConnected Completed",
        ),
        (Predictive, vec![answered.clone(), (10_999, Input::CallerBye)], "INVITE AttemptAnswered HungUp"),
        (
            Predictive,
            vec![answered.clone(), stand_by.clone(), (9_005, Input::CallerBye)],
            "INVITE AttemptAnswered CallerGone AgentLost",
        ),
        (
            Predictive,
            vec![answered.clone(), late.clone(), nine.clone()],
            "INVITE AttemptAnswered NoAgent sorry OptOutHeard",
        ),
        (
            Predictive,
            vec![answered.clone(), stand_by.clone(), (9_010, refused), late.clone(), bye.clone()],
            "INVITE AttemptAnswered CallerGone AgentLost sorry",
        ),
        (
            Predictive,
            vec![answered.clone(), stand_by, late, (11_001, granted), bye.clone()],
            "INVITE AttemptAnswered CallerGone AgentLost sorry CallerGone",
        ),
        (Agentless, vec![answered.clone(), nine], "INVITE AttemptAnswered hello OptOutHeard"),
        (
            Agentless,
            vec![answered.clone(), (9_500, Input::Key("8".parse().unwrap())), bye.clone()],
            "INVITE AttemptAnswered hello",
        ),
        (
            Preview,
            [agent.clone(), vec![answered, bye]].concat(),
            "INVITE AttemptAnswered ContactConnected Completed",
        ),
        (
            Preview,
            [agent, vec![gone, failed(CallFailure::Refused)]].concat(),
            "INVITE WrongNumber CallerGone",
        ),
        (Preview, vec![(30_000, Input::Tick)], "Cancelled"),
    ] {
        let (mut contact, mut words) = (Contact::default(), Vec::new());
        for (at, input) in [vec![(0, lead_call(mode))], script].concat() {
            contact.handle(Timestamp(at), input);
            for output in std::iter::from_fn(|| contact.poll()) {
                match output {
                    Output::Record { facts, .. } => words.extend(facts.iter().filter_map(word)),
                    Output::Dial { leg: LegRef::Caller, .. } => words.push("INVITE".to_owned()),
                    Output::CancelLeadCall => words.push("CANCEL".to_owned()),
                    Output::Play { prompt } => words.push(prompt),
                    Output::Release { outcome, .. } => words.push(format!("{outcome:?}")),
                    Output::Closed => words.push("closed".to_owned()),
                    _ => {}
                }
            }
        }
        assert_eq!(
            (words.join(" "), contact.next_timeout()),
            (format!("AttemptBegun {story} closed"), None),
            "{mode:?}"
        );
    }
}

#[test]
fn the_ring_time_runs_from_the_first_ringing_to_the_cancel() {
    use LeadSignal::{Progress, Ringing};
    for (signals, cancelled_at, expected_ms) in [
        (vec![], 25_000, 0),
        (vec![(5_000, Ringing), (9_000, Ringing)], 30_000, 25_000),
        (vec![(100, Progress)], 25_100, 25_000),
        (vec![(100, Progress), (6_000, Ringing), (7_000, Progress)], 31_000, 25_000),
        (vec![(20_000, Progress), (40_000, Ringing)], 55_000, 15_000),
    ] {
        let mut contact = Contact::default();
        contact.handle(Timestamp(0), lead_call(AttemptMode::Predictive));
        signals.iter().for_each(|(at, it)| contact.handle(Timestamp(*at), Input::Lead(*it)));
        assert_eq!(contact.next_timeout(), Some(Timestamp(cancelled_at)), "{signals:?}");
        while let Some(at) = contact.next_timeout() {
            contact.handle(at, Input::Tick);
        }
        let rang = std::iter::from_fn(|| contact.poll()).find_map(|output| {
            let Output::Record { facts, .. } = output else { return None };
            if let ContactFact::AttemptFailed { rang_ms, .. } = facts[0] { Some(rang_ms) } else { None }
        });
        assert_eq!(rang, Some(Millis(expected_ms)), "{signals:?}");
    }
}

fn word(fact: &ContactFact) -> Option<String> {
    match fact {
        ContactFact::AttemptFailed { outcome, .. } => Some(format!("{outcome:?}")),
        ContactFact::AttemptAbandoned { cause, .. } => Some(format!("{cause:?}")),
        ContactFact::AttemptBegun { .. }
        | ContactFact::AttemptAnswered { .. }
        | ContactFact::OptOutHeard { .. }
        | ContactFact::ContactConnected { .. } => Some(fact.name().to_owned()),
        _ => None,
    }
}
