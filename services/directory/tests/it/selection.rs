//! Agent selection in a configuration document, and how many phones ring for a contact.
use crate::common;

use common::{GOOD, told};
use expect_test::expect;

/// The good document whose first queue says this.
fn saying(text: &str) -> String {
    GOOD.replacen("        wrap_up: 30s\n", &format!("        {text}\n"), 1)
}

#[test]
fn a_queue_says_at_how_many_phones_its_contacts_ring() {
    let ring = |text: &str| {
        let document = saying(&format!("ring: {{ {text} }}"));
        let ring = crate::common::read(&document).wanted.queues[0].wanted.plan.ring;
        assert_eq!(told(&document), "");
        (ring.at_once, ring.one_more_every_ms.0, ring.most)
    };
    assert_eq!(ring(""), (1, 0, 1));
    assert_eq!(ring("at_once: 3"), (3, 0, 3));
    assert_eq!(ring("one_more_every: 5s, most: 4"), (1, 5_000, 4));
    expect![[r#"
        25:35 nobody is added: say one_more_every as well
    "#]]
    .assert_eq(&told(&saying("ring: { at_once: 1, most: 4 }")));
}

/// A queue migrated from another system may keep that system's name for its strategy; explicit settings override the preset.
#[test]
fn a_strategy_may_be_called_what_others_call_it() {
    let plan = |text: &str| {
        let document = saying(text);
        assert_eq!(told(&document), "");
        let plan = crate::common::read(&document).wanted.queues[0].wanted.plan.clone();
        (plan.selection.strategy.as_str(), plan.selection.idle_since.as_str(), plan.ring.at_once)
    };
    assert_eq!(plan("strategy: ringall"), ("longest_idle", "available", 32));
    assert_eq!(plan("strategy: ringall\n        ring: { at_once: 3 }"), ("longest_idle", "available", 3));
    assert_eq!(plan("strategy: leastrecent"), ("longest_idle", "last_contact", 1));
    assert_eq!(plan("strategy: leastrecent\n        idle_since: sign_in"), ("longest_idle", "sign_in", 1));
    assert_eq!(plan("strategy: round-robin"), ("round_robin", "available", 1));
    expect![[r#"
        25:19 `wrandom` is not a strategy: expected one of longest_idle, fewest_contacts, least_talk_time, round_robin, random, linear, most_skilled, fewest_skills; or what others call theirs: ringall, ring-all, ring_all, ring-progressively, leastrecent, longest-idle-agent, oldest_call_finish, longest_wait_time, most_idle, fewestcalls, agent-with-fewest-calls, fewest_calls, agent-with-least-talk-time, rrmemory, rrordered, round-robin, oldest_call_start, sequentially-by-agent-order, top-down
    "#]]
    .assert_eq(&told(&saying("strategy: wrandom")));
}
