//! Which agent each strategy puts first, as other products document it.

use std::collections::{BTreeMap, BTreeSet};

use crate::tests::bench::*;
use crate::tests::queue::limits::promised;
use trunkline_model::vocabulary::*;

/// The agents who get contacts that come one after the other, under a queue's plan. Anna, Ben and Carla sign
/// in in this order, one second apart. Only Ben and Carla know `b`, and Carla knows it best.
pub(crate) fn offered(plan: QueuePlan, needs: &[&[&str]]) -> Vec<String> {
    let definitions = vec![
        queue_with(QUEUE, plan),
        agent("anna", &["a 3", "c"]),
        agent("ben", &["a 9", "b 2"]),
        agent("carla", &["a 5", "b 8", "c", "d"]),
    ];
    let mut bench = RouterFixture::new(1, definitions);
    for name in ["anna", "ben", "carla"] {
        bench.comes(name);
        bench.wait(Millis(1_000));
    }
    let mut names = Vec::new();
    for (nth, need) in needs.iter().enumerate() {
        let (contact, offer, token) = (format!("c{nth}"), format!("r0-1-{}", nth + 1), nth as u64 + 1);
        bench.queues(&contact, need);
        bench.granted(&offer, token);
        let agent = bench.last_offer().agent_id.to_string();
        let name = agent.trim_start_matches("agt_");
        bench.tell_agents(vec![reserved(name, &offer, &contact, token, 1)]);
        bench.tell_agents(vec![accepted(name, &offer, &contact, token)]);
        bench.tell_contacts(vec![connected(&contact, &offer, name)]);
        // The conversations differ in length: the first contact talks longest.
        bench.wait(Millis(1_000 * (10 - nth.min(9)) as i64));
        bench.tell_agents(vec![released(
            name,
            &offer,
            &contact,
            token,
            trunkline_model::facts::ReleaseOutcome::Completed,
        )]);
        bench.wait(Millis(1_000));
        names.push(name.to_owned());
    }
    names
}

fn by(strategy: SelectionStrategy) -> QueuePlan {
    QueuePlan { selection: Selection { strategy, ..Selection::default() }, ..QueuePlan::default() }
}

#[test]
fn each_strategy_offers_as_it_says() {
    let any: &[&[&str]] = &[&[] as &[&str]; 6];
    for (strategy, expected) in [
        (SelectionStrategy::LongestIdle, "anna ben carla anna ben carla"),
        (SelectionStrategy::RoundRobin, "anna ben carla anna ben carla"),
        (SelectionStrategy::FewestContacts, "anna ben carla anna ben carla"),
        // Anna talked for 10 s, Ben for 9 s and Carla for 8 s. Then Carla talks for 7 s more, and Ben for 6 s
        // more.
        (SelectionStrategy::LeastTalkTime, "anna ben carla carla ben anna"),
        (SelectionStrategy::Linear, "anna anna anna anna anna anna"),
        (SelectionStrategy::FewestSkills, "anna ben anna ben anna ben"),
    ] {
        assert_eq!(offered(by(strategy), any).join(" "), expected, "{}", strategy.as_str());
    }
    let skilled: &[&[&str]] = &[&["a"], &["b"], &["a", "b"], &["a >= 4"], &["a 4-6"]];
    assert_eq!(offered(by(SelectionStrategy::MostSkilled), skilled).join(" "), "ben carla carla ben carla");
}

/// Of 600 contacts, each of three agents gets about a third, and the last agent does not tell who comes next.
#[test]
fn chance_selects_all_agents_equally_often_and_a_replay_selects_the_same() {
    let any = vec![&[] as &[&str]; 600];
    let names = offered(by(SelectionStrategy::Random), &any);
    assert_eq!(names, offered(by(SelectionStrategy::Random), &any));
    let mut counts = BTreeMap::<&str, i32>::new();
    names.iter().for_each(|name| *counts.entry(name).or_default() += 1);
    // 200 each; the standard deviation of a fair draw is 11.5.
    assert!(counts.len() == 3 && counts.values().all(|count| (count - 200).abs() < 50), "{counts:?}");
    let pairs: BTreeSet<_> = names.windows(2).map(|pair| (pair[0].as_str(), pair[1].as_str())).collect();
    assert_eq!(pairs.len(), 9, "everybody comes after everybody");
}

#[test]
fn preferred_agents_come_first_and_the_others_when_none_of_them_is_left() {
    let plan = |strategy| QueuePlan {
        selection: Selection { prefer: clauses(&["d", "b"]), strategy, ..Selection::default() },
        ..QueuePlan::default()
    };
    for strategy in SelectionStrategy::ALL {
        let mut bench = RouterFixture::new(
            1,
            vec![
                queue_with(QUEUE, plan(strategy)),
                agent("anna", &["a"]),
                agent("ben", &["a", "b"]),
                agent("carla", &["a", "b", "d"]),
            ],
        );
        ["anna", "ben", "carla"].iter().for_each(|name| bench.comes(name));
        let mut names = Vec::new();
        for nth in 1..=3_u64 {
            bench.queues(&format!("c{nth}"), &[]);
            bench.granted(&format!("r0-1-{nth}"), nth);
            names.push(bench.last_offer().agent_id.to_string());
        }
        assert_eq!(names, ["agt_carla", "agt_ben", "agt_anna"], "{}", strategy.as_str());
        let told = bench.told();
        assert!(told.contains("offered ctc_c1 to agt_carla, round 1, not agt_ben (ranks behind)"), "{told}");
    }
}

/// The agent who is offered the next contact: Anna, who signed in first, paused and has had none, or Ben, who
/// has had one.
pub(crate) fn after_a_pause(plan: QueuePlan) -> String {
    let mut bench =
        RouterFixture::new(1, vec![queue_with(QUEUE, plan), agent("anna", &[]), agent("ben", &[])]);
    bench.comes("anna");
    bench.wait(Millis(1_000));
    bench.comes("ben");
    bench.wait(Millis(1_000));
    bench.tell_agents(vec![not_ready("anna")]);
    bench.queues("c1", &[]);
    bench.granted("r0-1-1", 1);
    assert_eq!(bench.last_offer().agent_id, agent_id("ben"));
    bench.tell_agents(vec![reserved("ben", "r0-1-1", "c1", 1, 1), accepted("ben", "r0-1-1", "c1", 1)]);
    bench.tell_contacts(vec![connected("c1", "r0-1-1", "ben")]);
    bench.wait(Millis(5_000));
    bench.tell_agents(vec![released(
        "ben",
        "r0-1-1",
        "c1",
        1,
        trunkline_model::facts::ReleaseOutcome::Completed,
    )]);
    bench.wait(Millis(5_000));
    bench.tell_agents(vec![ready("anna")]);
    bench.wait(Millis(1_000));
    bench.queues("c2", &[]);
    bench.granted("r0-1-2", 2);
    bench.last_offer().agent_id.to_string()
}

/// Amazon Connect's two timers, and one that only a sign-in resets.
#[test]
fn idle_time_counts_from_what_the_queue_says() {
    for (idle_since, expected) in [
        (IdleBasis::Available, "agt_ben"),
        (IdleBasis::LastContact, "agt_anna"),
        (IdleBasis::SignIn, "agt_anna"),
        (IdleBasis::LastInbound, "agt_anna"),
    ] {
        let selection = Selection { idle_since, ..Selection::default() };
        let plan = QueuePlan { selection, ..QueuePlan::default() };
        assert_eq!(after_a_pause(plan), expected, "{}", idle_since.as_str());
    }
}

/// Asterisk forgets `rrpos` and its counts when its process ends.
#[test]
fn a_restart_forgets_neither_whose_turn_it_is_nor_what_was_counted() {
    for strategy in
        [SelectionStrategy::RoundRobin, SelectionStrategy::FewestContacts, SelectionStrategy::LeastTalkTime]
    {
        let definitions = vec![queue_with(QUEUE, by(strategy)), agent("anna", &[]), agent("ben", &[])];
        let mut bench = RouterFixture::new(1, definitions);
        ["anna", "ben"].iter().for_each(|name| bench.comes(name));
        bench.queues("c1", &[]);
        bench.granted("r0-1-1", 1);
        assert_eq!(bench.last_offer().agent_id, agent_id("anna"));
        bench.tell_agents(vec![reserved("anna", "r0-1-1", "c1", 1, 1), accepted("anna", "r0-1-1", "c1", 1)]);
        bench.tell_contacts(vec![connected("c1", "r0-1-1", "anna")]);
        bench.wait(Millis(5_000));
        bench.tell_agents(vec![released(
            "anna",
            "r0-1-1",
            "c1",
            1,
            trunkline_model::facts::ReleaseOutcome::Completed,
        )]);
        let mut bench = bench.restarted(2);
        bench.queues("c2", &[]);
        bench.granted("r0-2-1", 2);
        assert_eq!(bench.last_offer().agent_id, agent_id("ben"), "{}", strategy.as_str());
    }
}

/// Amazon Connect's `TIME_SINCE_LAST_INBOUND`: an agent who calls a caller back does not lose its turn for
/// it.
#[test]
fn a_callback_costs_no_turn_where_inbound_contacts_count() {
    for (idle_since, expected) in [(IdleBasis::LastInbound, "agt_anna"), (IdleBasis::LastContact, "agt_ben")]
    {
        let selection = Selection { idle_since, ..Selection::default() };
        let plan = QueuePlan { selection, ..QueuePlan::default() };
        let mut bench =
            RouterFixture::new(1, vec![queue_with(QUEUE, plan), agent("anna", &[]), agent("ben", &[])]);
        bench.queues("c1", &[]);
        bench.tell_contacts(vec![promised("c1")]);
        for name in ["anna", "ben"] {
            bench.comes(name);
            bench.wait(Millis(1_000));
        }
        bench.tell_contacts(vec![again("c1", 2, QUEUE, Timestamp(0))]);
        bench.granted("r0-1-1", 1);
        assert_eq!(bench.last_offer().agent_id, agent_id("anna"));
        bench.tell_agents(vec![reserved("anna", "r0-1-1", "c1", 1, 1), accepted("anna", "r0-1-1", "c1", 1)]);
        bench.tell_contacts(vec![connected("c1", "r0-1-1", "anna")]);
        bench.wait(Millis(5_000));
        bench.tell_agents(vec![released(
            "anna",
            "r0-1-1",
            "c1",
            1,
            trunkline_model::facts::ReleaseOutcome::Completed,
        )]);
        bench.queues("c2", &[]);
        bench.granted("r0-1-2", 2);
        assert_eq!(bench.last_offer().agent_id.to_string(), expected, "{}", idle_since.as_str());
    }
}
