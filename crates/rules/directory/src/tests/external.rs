//! Configuration of calls to external numbers.

use expect_test::expect;

use crate::Directory;
use crate::fixture::good;
use crate::tests::plan::{applied, check};
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

fn trunk(name: &str, address: &str) -> Trunk {
    Trunk::new(TrunkId::from_name(name).unwrap(), address.to_owned())
}

fn zone(prefix: &str, time_zone: &str) -> NumberZone {
    NumberZone { prefix: prefix.to_owned(), time_zone: time_zone.to_owned() }
}

fn terms() -> CallbackTerms {
    CallbackTerms {
        prompt: "later".to_owned(),
        first: CalledFirst::Agent,
        attempts_max: 3,
        retry_ms: Millis(900_000),
        ring_ms: Millis(30_000),
        within_ms: Millis(86_400_000),
        hours: CallingHours { from_minute: 480, until_minute: 1_260 },
        trunk_id: None,
    }
}

fn at(when: ExitCause, terms: CallbackTerms) -> Exit {
    Exit { when, after_ms: Millis::ZERO, to: Destination::Callback(Box::new(terms)) }
}

fn key(key: &str) -> ExitCause {
    ExitCause::Key(key.parse().unwrap())
}

#[test]
fn a_callback_is_asked_for_and_can_be_kept() {
    check(
        |it| {
            let wrong = CallbackTerms {
                prompt: "../later".to_owned(),
                attempts_max: 0,
                retry_ms: Millis(1_000),
                ring_ms: Millis(1_000),
                within_ms: Millis(8 * 86_400_000),
                hours: CallingHours { from_minute: 480, until_minute: 480 },
                trunk_id: Some(TrunkId::from_name("gone").unwrap()),
                ..terms()
            };
            it.queues[0].wanted.plan.exits = vec![
                at(key("1"), terms()),
                at(key("2"), wrong),
                at(ExitCause::Unserved(Unserved::NobodySignedIn), terms()),
            ];
            let to = Some(Destination::Callback(Box::new(terms())));
            it.queues[0].wanted.plan.steps = vec![Step { after_ms: Millis(30_000), to, ..Step::default() }];
        },
        expect![[r#"
            companies[0].queues[0].steps[0].to: nobody is called back who did not ask for it: expected a key
            companies[0].queues[0].steps[0].to.callback: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
            companies[0].queues[0].exits[0].to.callback: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
            companies[0].queues[0].exits[1].to.callback.prompt: a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
            companies[0].queues[0].exits[1].to.callback.attempts: 0 is outside 1 to 10
            companies[0].queues[0].exits[1].to.callback.ring: 1s is outside 5s to 2m
            companies[0].queues[0].exits[1].to.callback.retry: 1s is outside 1m to 24h
            companies[0].queues[0].exits[1].to.callback.within: 192h is outside 1m to 168h
            companies[0].queues[0].exits[1].to.callback.hours: expected a part of one day, as 08:00-21:00
            companies[0].queues[0].exits[1].to.callback.trunk: no trunk trk_gone is defined
            companies[0].queues[0].exits[2].to: nobody is called back who did not ask for it: expected a key
            companies[0].queues[0].exits[2].to.callback: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
        "#]],
    );
    check(
        |it| {
            it.operator.wanted.trunks = vec![trunk("a", "192.0.2.1;transport=tcp")];
            it.queues[0].wanted.plan.exits = vec![at(key("1"), terms())];
        },
        expect![[r#"
            Changed operator opr_northwind trunks none → trk_a at 192.0.2.1;transport=tcp as the caller
            Changed queue que_aurora exits none → key 1 goes to a callback after later: agent first, 3 times for 30s every 15m, 08:00-21:00, within 24h
        "#]],
    );
}

#[test]
fn a_trunk_names_a_host_and_numbers_begin_with_a_plus() {
    check(
        |it| {
            let operator = &mut it.operator.wanted;
            operator.trunks =
                vec![trunk("a", "sip.example.net:5060"), trunk("a", "sip:x@y"), trunk("b", "x y")];
            operator.number_zones = vec![
                zone("+1", "America/New_York"),
                zone("+1", "America/Chicago"),
                zone("0049", "Europe/Berlin"),
                zone("+44", "London"),
            ];
        },
        expect![[r#"
            operator.trunks[1].id: trunk trk_a is defined twice
            operator.trunks[1].address: expected a host and a port, as sip.example.net:5060 or with ;transport=tcp or ;transport=tls behind
            operator.trunks[2].address: expected a host and a port, as sip.example.net:5060 or with ;transport=tcp or ;transport=tls behind
            operator.number_zones[1].numbers: +1 is listed twice
            operator.number_zones[2].numbers: expected how numbers begin: a plus and digits, as +1212
            operator.number_zones[3].time_zone: `London` is not a time zone: expected an IANA name, as in Europe/Berlin
        "#]],
    );
}

#[test]
fn the_longest_beginning_says_whose_clock_counts() {
    let mut wanted = good();
    let operator = &mut wanted.operator.wanted;
    operator.trunks = vec![trunk("first", "192.0.2.1"), trunk("second", "192.0.2.2")];
    operator.number_zones = vec![zone("+1", "America/Chicago"), zone("+1212", "America/New_York")];
    let directory = applied(Directory::default(), &wanted, Timestamp(0));
    for (number, time_zone) in [
        ("+12125550100", "America/New_York"),
        ("+13125550100", "America/Chicago"),
        ("+493055501000", "Europe/Berlin"),
    ] {
        let number = PhoneNumber::parse(number).unwrap();
        assert_eq!(directory.zone_of(&number, Timestamp(1)), Some(time_zone));
    }
    let trunk = |id: Option<&str>| {
        let id = id.map(|name| TrunkId::from_name(name).unwrap());
        directory.trunk(id.as_ref(), Timestamp(1)).map(|trunk| trunk.address.as_str())
    };
    assert_eq!(
        [trunk(None), trunk(Some("second")), trunk(Some("third"))],
        [Some("192.0.2.1"), Some("192.0.2.2"), None]
    );
}

#[test]
fn no_exit_leads_to_a_barred_number_or_to_a_premium_rate_one_that_no_rule_names() {
    let exit = |digit, number| {
        let (number, ring_ms) = (PhoneNumber::parse(number).unwrap(), Millis::from_secs(20));
        let number = OutsideNumber { number, trunk_id: None, ring_ms, otherwise: Destination::end() };
        Exit { when: key(digit), after_ms: Millis::ZERO, to: Destination::Number(Box::new(number)) }
    };
    check(
        |it| {
            let rule = |(prefix, allowed): (&str, _)| trunkline_model::facts::CallRule {
                prefix: prefix.into(),
                allowed,
            };
            it.operator.wanted.trunks = vec![trunk("a", "192.0.2.1")];
            it.operator.wanted.call_rules =
                [("+49", true), ("+49180", false), ("+499001111111", true)].map(rule).into();
            it.queues[0].wanted.plan.exits =
                vec![exit("1", "+491801234567"), exit("2", "+499001234567"), exit("3", "+499001111111")];
        },
        expect![[r#"
            companies[0].queues[0].exits[0].to.number: operator.agents_may_not_call forbids this number
            companies[0].queues[0].exits[1].to.number: a premium-rate or satellite number needs its own range in operator.agents_may_call
        "#]],
    );
}

#[test]
fn a_number_outside_needs_a_trunk_and_what_comes_behind_it_is_looked_at_too() {
    let number = |trunk: Option<&str>, otherwise| {
        Destination::Number(Box::new(OutsideNumber {
            number: PhoneNumber::parse("+49 30 5550 9000").unwrap(),
            trunk_id: trunk.map(|name| TrunkId::from_name(name).unwrap()),
            ring_ms: Millis::from_secs(20),
            otherwise,
        }))
    };
    let exit = |when, to| Exit { when, after_ms: Millis::ZERO, to };
    check(
        |it| {
            let back = Destination::Queue(it.queues[0].wanted.queue_id.clone());
            it.queues[0].wanted.plan.exits = vec![
                exit(key("1"), number(None, Destination::end())),
                exit(key("2"), number(Some("x"), back)),
                exit(key("3"), number(Some("x"), Destination::Callback(Box::new(terms())))),
            ];
        },
        expect![[r#"
            companies[0].queues[0].exits[0].to: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
            companies[0].queues[0].exits[1].to.trunk: no trunk trk_x is defined
            companies[0].queues[0].exits[1].to: a way out of a queue that leads back into it
            companies[0].queues[0].exits[2].to.trunk: no trunk trk_x is defined
            companies[0].queues[0].exits[2].to.otherwise: nobody is called back who did not ask for it: expected a key
            companies[0].queues[0].exits[2].to.otherwise.callback: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
        "#]],
    );
    check(
        |it| {
            it.operator.wanted.trunks = vec![trunk("a", "192.0.2.1;transport=tcp")];
            it.queues[0].wanted.plan.exits = vec![exit(key("1"), number(Some("a"), Destination::end()))];
        },
        expect![[r#"
            Changed operator opr_northwind trunks none → trk_a at 192.0.2.1;transport=tcp as the caller
            Changed queue que_aurora exits none → key 1 goes to +493055509000 through trk_a for 20s, otherwise to the end
        "#]],
    );
}

/// A contact that is sent to a flow reaches that flow's queue.
#[test]
fn a_flow_is_part_of_the_way_round() {
    let exit = |when, flow: &str| {
        let to = Destination::Flow(FlowId::from_name(flow).unwrap());
        Exit { when, after_ms: Millis::ZERO, to }
    };
    check(
        |it| {
            it.queues[0].wanted.plan.exits = vec![
                exit(key("1"), "aurora"),
                exit(ExitCause::QueueFull, "borealis"),
                Exit { after_ms: Millis(5), ..exit(ExitCause::WaitedTooLong, "gone") },
            ];
        },
        expect![[r#"
            companies[0].queues[0].exits[1].when: never taken: this queue has no limit; say waiting_count_max
            companies[0].queues[0].exits[2].when: never taken: this queue has no limit; say wait_max
            companies[0].queues[0].exits[2].after: waited_too_long leads out at once
            companies[0].queues[0].exits[0].to: the ways out go round: que_aurora → flw_aurora → que_aurora
            companies[0].queues[0].exits[1].to: flow flw_borealis belongs to cmp_borealis, not to cmp_aurora
            companies[0].queues[0].exits[2].to: no flow flw_gone is defined
        "#]],
    );
}

#[test]
fn a_message_is_taken_wherever_a_way_out_leads_and_of_who_calls_when_it_is_closed() {
    let voicemail = |prompt: &str, length_s| {
        let terms = VoicemailTerms { prompt: prompt.to_owned(), length_ms_max: Millis::from_secs(length_s) };
        Destination::Voicemail(Box::new(terms))
    };
    let exit = |when, to| Exit { when, after_ms: Millis::ZERO, to };
    check(
        |it| {
            it.queues[0].wanted.plan.exits = vec![exit(key("3"), voicemail("leave", 180))];
            it.flows[0].wanted.closed_to = Some(voicemail("", 60));
        },
        expect![[r#"
            Changed queue que_aurora exits none → key 3 goes to voicemail after leave, at most 3m
            Changed flow flw_aurora closed_to none → voicemail, at most 1m
        "#]],
    );
    check(
        |it| {
            it.queues[0].wanted.plan.exits = vec![exit(key("3"), voicemail("../leave", 4))];
            it.flows[0].wanted.closed_to = Some(voicemail("leave", 601));
        },
        expect![[r#"
            companies[0].queues[0].exits[0].to.voicemail.prompt: a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
            companies[0].queues[0].exits[0].to.voicemail.max: 4s is outside 5s to 10m
            companies[0].flows[0].closed_to.voicemail.max: 10m1s is outside 5s to 10m
        "#]],
    );
}

#[test]
fn a_closed_flow_leads_on_but_not_round() {
    let to_flow = |name: &str| Some(Destination::Flow(FlowId::from_name(name).unwrap()));
    check(
        |it| {
            it.flows[0].wanted.closed_to = to_flow("aurora");
            it.flows[0].wanted.calendar_id = None;
        },
        expect![[r#"
            companies[0].flows[0].closed_to: never taken: a flow without a calendar is always open
            companies[0].flows[0].closed_to: the ways out go round: flw_aurora → flw_aurora
        "#]],
    );
    check(
        |it| {
            let flow_id = it.flows[0].wanted.flow_id.clone();
            it.flows[0].wanted.closed_to = Some(Destination::Queue(QueueId::from_name("gone").unwrap()));
            it.queues[0].wanted.plan.exits =
                vec![Exit { when: key("1"), after_ms: Millis::ZERO, to: Destination::Flow(flow_id) }];
        },
        expect![[r#"
            companies[0].queues[0].exits[0].to: the ways out go round: que_aurora → flw_aurora → que_aurora
            companies[0].flows[0].closed_to: no queue que_gone is defined
        "#]],
    );
}

#[test]
fn the_number_of_a_trunk_is_a_companys() {
    let mut wanted = good();
    let (known, other) =
        (wanted.numbers[0].wanted.number.clone(), trunkline_model::samples::phone("+4930999999"));
    let with = |name, number| Trunk { number: Some(number), ..trunk(name, "192.0.2.1") };
    wanted.operator.wanted.trunks = vec![with("known", known), with("other", other)];
    let found = crate::problems(&wanted, Timestamp(0));
    let found: Vec<_> = found.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
    assert_eq!(
        found,
        [
            "operator.trunks[1].number: +4930999999 is in no company's `numbers`",
            "operator.trunks[1].number: trk_known has the same address and user, and another `number`"
        ]
    );
}
