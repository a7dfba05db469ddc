//! Each name that other products have for a way to select agents does what their documentation says.

use crate::tests::choose::rings as rings_tests;
use crate::tests::choose::selection::{after_a_pause, offered};
use trunkline_model::vocabulary::*;

fn plan(name: &str) -> QueuePlan {
    let Preset { strategy, idle_since, ring } = Preset::named(name).unwrap();
    QueuePlan {
        selection: Selection { strategy, idle_since, ..Selection::default() },
        ring,
        ..QueuePlan::default()
    }
}

/// The documentation says: "Rings each available interface in a round-robin fashion, remembering"; "the one
/// with the fewest completed calls"; "least recently called"; "the agent with the least talk time"; "rings
/// agents sequentially by tier and position".
#[test]
fn another_product_s_name_for_a_strategy_selects_as_that_product_does() {
    let any: &[&[&str]] = &[&[] as &[&str]; 6];
    for (names, expected) in [
        (
            &["rrmemory", "rrordered", "round-robin", "round_robin", "oldest_call_start"] as &[&str],
            "anna ben carla anna ben carla",
        ),
        (&["fewestcalls", "agent-with-fewest-calls", "fewest_calls"], "anna ben carla anna ben carla"),
        (&["leastrecent", "longest-idle-agent", "oldest_call_finish"], "anna ben carla anna ben carla"),
        (&["longest_wait_time", "most_idle"], "anna ben carla anna ben carla"),
        // Anna talked for 10 s, Ben for 9 s and Carla for 8 s. Then Carla talks for 7 s more, and Ben for 6 s
        // more.
        (&["agent-with-least-talk-time"], "anna ben carla carla ben anna"),
        (&["linear", "top-down", "sequentially-by-agent-order"], "anna anna anna anna anna anna"),
    ] {
        for name in names {
            assert_eq!(offered(plan(name), any).join(" "), expected, "{name}");
        }
    }
}

/// Asterisk and FreeSWITCH count from the end of the last call, VICIdial and Kazoo from when the agent became
/// ready.
#[test]
fn a_pause_costs_an_agent_its_turn_only_under_the_names_that_say_so() {
    for name in ["leastrecent", "longest-idle-agent", "oldest_call_finish"] {
        assert_eq!(after_a_pause(plan(name)), "agt_anna", "{name}");
    }
    for name in ["longest_wait_time", "most_idle"] {
        assert_eq!(after_a_pause(plan(name)), "agt_ben", "{name}");
    }
}

/// How many phones ring at first, and how many more after each of these times.
fn ringing(name: &str, waits_s: &[i64]) -> Vec<usize> {
    let mut bench = rings_tests::bench(plan(name), &rings_tests::ALL);
    bench.queues("one", &[]);
    let mut counts = Vec::new();
    for seconds in std::iter::once(&0).chain(waits_s) {
        bench.wait(Millis::from_secs(*seconds));
        let asked_for = bench.told().matches("→ reserve").count();
        let from = counts.iter().sum::<usize>() + 1;
        for token in from..from + asked_for {
            bench.granted(&format!("r0-7-{token}"), token as u64);
        }
        counts.push(asked_for);
    }
    counts
}

#[test]
fn all_phones_ring_at_once_or_one_more_every_ten_seconds() {
    for name in ["ringall", "ring-all", "ring_all"] {
        assert_eq!(ringing(name, &[5]), [5, 0], "{name}");
    }
    assert_eq!(ringing("ring-progressively", &[9, 1]), [1, 0, 1]);
}
