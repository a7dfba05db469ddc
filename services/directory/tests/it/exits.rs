//! Queue exits in a configuration document, and the location reported for each mistake.
use crate::common;

use common::{GOOD, told};
use expect_test::{Expect, expect};
use trunkline_model::vocabulary::Destination;

/// The valid document with these exits in its first queue, the first in line 27.
fn leaving(exits: &[&str]) -> String {
    let queue = "        wrap_up: 30s\n";
    let exits: String = exits.iter().map(|exit| format!("          - {{ {exit} }}\n")).collect();
    GOOD.replacen(queue, &format!("{queue}        exits:\n{exits}"), 1)
}

#[track_caller]
fn check(exits: &[&str], expected: Expect) {
    expected.assert_eq(&told(&leaving(exits)));
}

#[test]
fn each_way_out_says_what_opens_it_and_where_it_leads() {
    let document = leaving(&[
        "when: nobody_can",
        "when: nobody_ready, after: 30s, to: { end: vm-goodbye }",
        "key: 1, to: { end: vm-thanks }",
        "key: \"#\"",
    ]);
    assert_eq!(told(&document), "");
    let exits = crate::common::read(&document).wanted.queues.swap_remove(0).wanted.plan.exits;
    let said = exits.iter().map(|it| format!("{} {} {}", it.when, it.after_ms.0, it.to));
    assert_eq!(
        said.collect::<Vec<_>>(),
        [
            "nobody_can 0 the end",
            "nobody_ready 30000 the end after vm-goodbye",
            "key 1 0 the end after vm-thanks",
            "key # 0 the end"
        ]
    );
}

#[test]
fn a_way_out_that_cannot_be_understood_is_told_with_its_place() {
    check(
        &[
            "when: nobody_there",
            "when: nobody_can, key: 1",
            "to: { end: vm-goodbye }",
            "key: 12",
            "key: 1, to: { queue: que_borealis, end: vm-goodbye }",
            "key: 2, to: { queue: borealis }",
        ],
        expect![[r#"
            27:21 `nobody_there` is not a cause to leave: expected one of nobody_can, nobody_signed_in, nobody_ready, queue_full, waited_too_long
            28:13 an exit says either when it opens, or by which key
            29:13 an exit says either when it opens, or by which key
            30:20 `12` is no key of a telephone: expected one of 0 to 9, *, #, A to D
            31:27 a destination is one of queue, flow, number, callback, voicemail, end
            32:36 `borealis` is not a queue id: expected `que_` and 1 to 60 of a-z, 0-9, `-`
        "#]],
    );
}

#[test]
fn a_way_out_that_breaks_a_rule_is_told_with_its_place() {
    check(
        &[
            "key: 1, after: 5s, to: { queue: que_gone }",
            "key: 1, to: { queue: que_borealis }",
            "when: nobody_ready, after: 10s, to: { queue: que_aurora }",
            "when: nobody_can, after: 25h, to: { end: ../bye }",
        ],
        expect![[r#"
            27:30 a key leads out at once
            27:38 no queue que_gone is defined
            28:20 key 1 is listed twice
            28:27 queue que_borealis belongs to cmp_borealis, not to cmp_aurora
            29:51 a way out of a queue that leads back into it
            30:21 never taken: nobody_ready leads out before
            30:40 25h is outside 0s to 24h
            30:49 a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
        "#]],
    );
}

#[test]
fn a_callback_says_how_and_what_it_leaves_out_has_its_default() {
    let document = leaving(&[
        "key: 1, to: { callback: {} }",
        "key: 2, to: { callback: { first: caller, attempts: 5, retry: 1h, hours: \"08:00-21:00\", trunk: trk_b } }",
    ]);
    let operator = "  time_zone: Europe/Berlin\n";
    let trunks =
        "  trunks: [{ id: trk_a, address: 192.0.2.1 }, { id: trk_b, address: sip.example.net:5060 }]\n";
    let document = document.replacen(operator, &format!("{operator}{trunks}"), 1);
    assert_eq!(told(&document), "");
    let exits = crate::common::read(&document).wanted.queues.swap_remove(0).wanted.plan.exits;
    let terms = exits.iter().map(|it| match &it.to {
        Destination::Callback(it) => format!(
            "{} first, {} times, {} s apart, {}-{}, {:?}",
            it.first.as_str(),
            it.attempts_max,
            it.retry_ms.0 / 1_000,
            it.hours.from_minute,
            it.hours.until_minute,
            it.trunk_id
        ),
        other => other.to_string(),
    });
    assert_eq!(
        terms.collect::<Vec<_>>(),
        [
            "agent first, 3 times, 900 s apart, 0-1440, None",
            "caller first, 5 times, 3600 s apart, 480-1260, Some(trk_b)"
        ]
    );
    check(
        &[
            "key: 1, to: { callback: { first: nobody, attempts: -1, hours: \"21:00-08:00\" } }",
            "when: nobody_ready, to: { callback: {}, end: bye }",
        ],
        expect![[r#"
            27:48 `nobody` is not a first: expected one of agent, caller
            27:66 -1 is not a number of attempts: 1, 2, …
            27:77 `21:00-08:00` is no part of a day: expected as 08:00-21:00, 24:00 is its end
            28:39 a destination is one of queue, flow, number, callback, voicemail, end
        "#]],
    );
}

#[test]
fn a_message_may_be_left_at_a_way_out_and_when_a_flow_is_closed() {
    let document = leaving(&[
        "key: 3, to: { voicemail: {} }",
        "when: nobody_can, to: { voicemail: { prompt: vm-intro, max: 1m } }",
    ]);
    let calendar = "        calendar: cal_office\n";
    assert!(document.contains(calendar), "a flow that may be closed");
    let closed_to =
        |to: &str| document.replacen(calendar, &format!("{calendar}        closed_to: {to}\n"), 1);
    let document = closed_to("{ voicemail: { max: 10s } }");
    assert_eq!(told(&document), "");
    let wanted = crate::common::read(&document).wanted;
    let exits = wanted.queues[0].wanted.plan.exits.iter().map(|it| &it.to);
    let terms = exits.chain(&wanted.flows[0].wanted.closed_to).map(|to| match to {
        Destination::Voicemail(it) => (it.prompt.as_str(), it.length_ms_max.0),
        other => panic!("{other}"),
    });
    assert_eq!(terms.collect::<Vec<_>>(), [("", 180_000), ("vm-intro", 60_000), ("", 10_000)]);
    expect![[r#"
        33:20 nobody is called back who did not ask for it: expected a key
        33:32 a number outside is called through a trunk, and the operator has none: add one under operator.trunks
    "#]]
    .assert_eq(&told(&closed_to("{ callback: {} }")));
}
