//! Parsing of configuration documents, and the errors for a bad one: line, column and reason.
use crate::common;

use common::{GOOD, problems, told};
use expect_test::{Expect, expect};
use trunkline_directory_document::{DOCUMENT_BYTES_MAX, Document};
use trunkline_model::facts::WrapUpMode;

/// Replaces the one place where the good document has `from`.
#[track_caller]
pub(crate) fn check(from: &str, to: &str, expected: Expect) {
    assert_eq!(GOOD.matches(from).count(), 1, "`{from}` must stand in the good document once");
    expected.assert_eq(&told(&GOOD.replacen(from, to, 1)));
}

#[test]
fn the_good_document_has_no_problem() {
    assert_eq!(told(GOOD), "");
}

#[test]
fn lines_may_end_as_on_any_system() {
    for end in ["\r\n", "\r"] {
        assert_eq!(told(&GOOD.replace('\n', end)), "", "{end:?}");
        let broken = GOOD.replace("name: Northwind", "nam: Northwind");
        assert_eq!(told(&broken.replace('\n', end)), told(&broken), "{end:?}");
    }
}

#[test]
fn the_document_of_the_demo_has_no_problem() {
    assert_eq!(told(include_str!("../../../../deploy/demo/operator.yaml")), "");
}

#[test]
fn what_is_left_out_has_its_default_and_what_is_said_is_kept() {
    let wanted = crate::common::read(GOOD).wanted;
    let queue = &wanted.queues[1].wanted;
    assert_eq!(
        (queue.priority, queue.wrap_up_ms.0, queue.waiting_count_max, queue.reoffer_after_ms.0),
        (0, 0, 0, 30_000)
    );
    assert_eq!(wanted.queues[0].wanted.wrap_up_ms.0, 30_000);
    assert_eq!(wanted.calendars[0].wanted.open.len(), 6);
    assert_eq!(wanted.flows[1].wanted.calendar_id, None);
    let contract = &wanted.contracts[0].wanted;
    assert_eq!(contract.contract.effective_at.to_string(), "2025-12-31T23:00:00.000Z");
    assert!(contract.dated && !wanted.contracts[1].wanted.dated);
    assert_eq!(contract.contract.price.micros, 120_000);
}

/// The good document with more about its operator and its first queue.
fn with_rules() -> String {
    let operator = "  time_zone: Europe/Berlin\nskills";
    let reasons = "  time_zone: Europe/Berlin\n  not_ready_reasons:\n    - reason: lunch\n      limit: 30m\n    - {reason: training}\nskills";
    let queue = "        wrap_up: 30s\n";
    let rules = [
        "wrap_up: 30s",
        "wrap_up_mode: on_request",
        "wrap_up_code: required",
        "wrap_up_extension_max: 2m",
        "miss_count_max: 3",
        "miss_reason: phone unattended",
        "miss_return: 5m",
    ];
    let rules: String = rules.map(|rule| format!("        {rule}\n")).concat();
    GOOD.replacen(operator, reasons, 1).replacen(queue, &rules, 1)
}

#[test]
fn what_follows_a_contact_and_a_missed_offer_is_kept() {
    let wanted = crate::common::read(&with_rules()).wanted;
    let queue = &wanted.queues[0].wanted;
    assert_eq!(queue.wrap_up_mode, WrapUpMode::OnRequest);
    assert!(queue.wrap_up_code_required);
    assert_eq!(queue.wrap_up_extension_ms_max.0, 120_000);
    assert_eq!((queue.miss_reason.as_str(), queue.miss_return_ms.0), ("phone unattended", 300_000));
    let reasons: Vec<_> = wanted.operator.wanted.not_ready_reasons;
    let reasons: Vec<_> = reasons.iter().map(|it| (it.reason.as_str(), it.limit_ms.0)).collect();
    assert_eq!(reasons, [("lunch", 1_800_000), ("training", 0)]);
    let other = &wanted.queues[1].wanted;
    assert_eq!((other.wrap_up_mode, other.wrap_up_code_required), (WrapUpMode::Timed, false));
    assert_eq!(told(&with_rules()), "");
}

#[test]
fn what_a_company_may_take_is_kept() {
    let company = "    service_level_threshold: 20s\n";
    let share =
        "    guaranteed_agents: 4\n    quota_agents: 20\n    agents_max: 30\n    waiting_count_max: 500\n";
    let wanted = crate::common::read(&GOOD.replacen(company, &format!("{company}{share}"), 1)).wanted;
    let kept = wanted.companies[0].wanted.share;
    assert_eq!((kept.guaranteed_agent_count, kept.quota_agent_count), (4, 20));
    assert_eq!((kept.agent_count_max, kept.waiting_count_max), (30, 500));
    assert_eq!(wanted.companies[1].wanted.share, Default::default());
}

#[test]
fn a_number_may_stand_in_quotes() {
    let company = "    service_level_threshold: 20s\n";
    let text = GOOD.replacen(company, &format!("{company}    agents_max: \"30\"\n"), 1);
    assert_eq!(crate::common::read(&text).wanted.companies[0].wanted.share.agent_count_max, 30);
}

#[test]
fn a_closing_bracket_may_stand_under_its_key() {
    let (before, list) = GOOD.split_once(": [").unwrap();
    let indent = before.lines().last().unwrap().bytes().take_while(|it| *it == b' ').count();
    let text = format!("{before}: [{}", list.replacen(']', &format!("\n{:indent$}]", ""), 1));
    assert_eq!(crate::common::read(&text).wanted, crate::common::read(GOOD).wanted);
}

#[test]
fn a_wrap_up_mode_and_a_code_are_words_of_a_list() {
    check(
        "        wrap_up: 30s\n",
        "        wrap_up: 30s\n        wrap_up_mode: sometimes\n        wrap_up_code: yes\n",
        expect![[r#"
            26:23 `sometimes` is not a wrap-up mode: expected one of timed, none, timed_forced, mandatory, on_request
            27:23 `yes` is neither required nor optional
        "#]],
    );
}

#[test]
fn a_password_is_kept_as_its_digests_alone() {
    let wanted = crate::common::read(GOOD).wanted;
    let anna = &wanted.agents[0].wanted;
    // printf '1001:trunkline:correct horse' | md5sum, sha256sum
    assert_eq!(anna.sip_ha1_md5, "602dc7b3928a149b0774b9ae73853fdf");
    assert_eq!(anna.sip_ha1_sha256, "39bf42007f6e45702bddaa98ac706f02ee80bae2e401a17daa8e17e91a037df6");
    assert!(!format!("{wanted:?}").contains("correct horse"));
    let short = |it| {
        crate::common::read(&GOOD.replace("correct horse", it)).wanted.agents[0].wanted.sip_password_short
    };
    assert_eq!(["twelve-chars", "одиннадцать"].map(short), [false, true]);
}

#[test]
fn a_limit_of_calls_is_not_zero() {
    let told =
        told(&GOOD.replace(
            "operator:\n",
            "operator:\n  call_limits: { calls_per_agent: 0, external_call_max: 0s }\n",
        ));
    assert_eq!(told.matches("a limit of calls is above zero").count(), 2, "{told}");
}

#[test]
fn bad_syntax_is_told_with_its_place() {
    check(
        "  name: Northwind Contact Services",
        "  name: [Northwind",
        expect![[r#"
            3:9 expected a text
        "#]],
    );
    check(
        "  - id: skl_german\n",
        "   - id: skl_german\n",
        expect![[r#"
            7:5 while parsing a block collection, did not find expected '-' indicator
        "#]],
    );
    check(
        "    open:\n",
        "\topen:\n",
        expect![[r#"
            12:1 a tab stands here: indent with spaces
        "#]],
    );
    check(
        "  - id: skl_german\n",
        "  -\u{a0}id: skl_german\n",
        expect![[r#"
            6:4 a non-breaking space stands here: type an ordinary one
        "#]],
    );
    check(
        "    open:\n",
        "    open\n",
        expect![[r#"
        12:5 simple key expected ':'
    "#]],
    );
    check(
        "\"+49 30 5550 1001\"",
        "\"+49 30 5550 1001",
        expect![[r#"
        35:9 invalid indentation in multiline quoted scalar
    "#]],
    );
    check(
        "operator:\n",
        "operator:\n---\n",
        expect![[r#"
            2:1 a second document begins here: a file has one
        "#]],
    );
    check(
        "    skills: [skl_german]\n",
        "    skills: *nobody\n",
        expect![[r#"
            69:13 `*` refers to a value that no `&` names
        "#]],
    );
    check(
        "    name: Anna\n",
        "    <<: {name: Anna}\n",
        expect![[r#"
            68:5 `<<` is not read here: write the keys out
        "#]],
    );
}

#[test]
fn an_unknown_missing_or_repeated_key_is_told_with_its_place() {
    let typo = told(&GOOD.replacen("        wrap_up: 30s", "        wrapup: 30s", 1));
    assert!(typo.starts_with("25:9 unknown key `wrapup`; known here: id, name, required_skills, "), "{typo}");
    check(
        "  time_zone: Europe/Berlin\nskills",
        "  timezone: Europe/Berlin\nskills",
        expect![[r#"
            4:3 unknown key `timezone`; known here: id, name, time_zone, number_plan, not_ready_reasons, waiting_count_max, trunks, number_zones, rule_sets, agents_may_call, agents_may_not_call, call_limits, agent_names, sellers, callers_for_readers, pay, scorecards, staff_groups, sites, rosters, alerts
        "#]],
    );
    check(
        "blocklist:",
        "blacklist:",
        expect![[r#"
            82:1 unknown key `blacklist`; known here: revision, include, operator, skills, teams, prompts, calendars, companies, agents, api_keys, blocklist, people
        "#]],
    );
    check(
        "        offer_timeout: 20s\n",
        "",
        expect![[r#"
            48:9 key `offer_timeout` is missing
        "#]],
    );
    check(
        "    name: Bert\n",
        "    name: Bert\n    name: Bertha\n",
        expect![[r#"
        75:5 key `name` stands twice
    "#]],
    );
    check(
        "operator:\n",
        "company:\n",
        expect![[r#"
            1:1 unknown key `company`; known here: revision, include, operator, skills, teams, prompts, calendars, companies, agents, api_keys, blocklist, people
        "#]],
    );
}

#[test]
fn a_value_of_another_shape_is_told_with_its_place() {
    check(
        "        version: 1\n        effective_from",
        "        version: one\n        effective_from",
        expect![[r#"
            38:18 expected a whole number
        "#]],
    );
    check(
        "        waiting_count_max: 50",
        "        waiting_count_max: -5",
        expect![[r#"
        26:28 -5 is not a count: 0 or more
    "#]],
    );
    check(
        "        waiting_count_max: 50",
        "        waiting_count_max: 5000000000",
        expect![[r#"
        26:28 5000000000 is not a count: 0 or more
    "#]],
    );
    check(
        "    open:\n      - mon-fri 08:00-18:00\n      - sat 09:00-13:00\n",
        "    open: always\n",
        expect![[r#"
            12:11 expected a list
        "#]],
    );
    check(
        "    name: Bert\n",
        "    name:\n",
        expect![[r#"
        74:9 a value is missing
    "#]],
    );
    check(
        "    name: Bert\n",
        "    name: {first: Bert}\n",
        expect![[r#"
            74:11 expected a text
        "#]],
    );
    check(
        "    skills: [skl_german]\n",
        "    skills: skl_german\n",
        expect![[r#"
            69:13 expected a list
        "#]],
    );
}

#[test]
fn a_scalar_that_cannot_be_understood_is_told_with_its_place() {
    check(
        "cmp_aurora\n    name",
        "aurora\n    name",
        expect![[r#"
            17:9 `aurora` is not a company id: expected `cmp_` and 1 to 60 of a-z, 0-9, `-`
        "#]],
    );
    check(
        "id: agt_bert",
        "id: que_bert",
        expect![[r#"
            73:9 `que_bert` is not an agent id: expected `agt_` and 1 to 60 of a-z, 0-9, `-`
        "#]],
    );
    check(
        "20s\n    queues",
        "20 seconds\n    queues",
        expect![[r#"
        19:30 `20 seconds` is not a span: expected as 250ms, 4s, 2m or 1m30s
    "#]],
    );
    check(
        "wrap_up: 30s",
        "wrap_up: -30s",
        expect![[r#"
        25:18 `-30s` is not a span: expected as 250ms, 4s, 2m or 1m30s
    "#]],
    );
    check(
        "mon-fri 08:00-18:00",
        "mon-fri 8-18",
        expect![[r#"
        13:9 `mon-fri 8-18` is not an opening span: expected as mon-fri 08:00-18:00
    "#]],
    );
    check(
        "sat 09:00-13:00",
        "sat 13:00-09:00",
        expect![[r#"
        14:9 `sat 13:00-09:00` ends before it begins: a span stays within its day, 24:00 is its end
    "#]],
    );
    check(
        "+49 30 5550 1001",
        "030 5550 1001",
        expect![[r#"
            34:17 a telephone number starts with `+` and its country code, as in +4930123456; for others say in operator.number_plan how numbers are typed
        "#]],
    );
    check(
        "+49 30 5550 6666",
        "+49 30 call me",
        expect![[r#"
        83:13 a telephone number holds digits only after the `+`, the first not 0
    "#]],
    );
    check(
        "0.12 EUR per minute",
        "0.12 EUR",
        expect![[r#"
        41:16 `0.12 EUR` is not a price: expected as 0.12 EUR per minute, or per hour
    "#]],
    );
    check(
        "34.00 EUR per hour",
        "34,00 EUR per hour",
        expect![[r#"
        62:16 `34,00` is not an amount: expected digits with at most six decimals, as in 0.125
    "#]],
    );
    check(
        "500.00 EUR",
        "500",
        expect![[r#"
        65:26 `500` is not an amount of money: expected as 500.00 EUR
    "#]],
    );
    check(
        "unit: talk_time",
        "unit: talking",
        expect![[r#"
        40:15 `talking` is not a unit: expected talk_time, work_time or signed_in_time
    "#]],
    );
    check(
        "effective_from: 2026-01-01",
        "effective_from: 1 January",
        expect![[r#"
        39:25 `1 January` is not a day: expected YYYY-MM-DD
    "#]],
    );
    check(
        "    sip_password: correct horse\n",
        "",
        expect![[r#"
        67:5 an agent has either sip_password, or both sip_ha1_md5 and sip_ha1_sha256
    "#]],
    );
    check(
        "correct horse",
        "\"\"",
        expect![[r#"
        71:19 a password cannot be empty
    "#]],
    );
}

#[test]
fn every_problem_is_told_at_once_in_order_of_place() {
    let text = GOOD
        .replace("offer_timeout: 15s", "offer_timeout: soon")
        .replace("0.12 EUR per minute", "free")
        .replace("id: skl_german", "id: german");
    expect![[r#"
        6:9 `german` is not a skill id: expected `skl_` and 1 to 60 of a-z, 0-9, `-`
        24:24 `soon` is not a span: expected as 250ms, 4s, 2m or 1m30s
        41:16 `free` is not a price: expected as 0.12 EUR per minute, or per hour
    "#]]
    .assert_eq(&told(&text));
}

#[test]
fn a_document_that_is_too_large_too_deep_or_a_bomb_is_refused_soon() {
    expect![[r#"
        0:0 a document has at most 67108864 bytes, this has 67111015
    "#]]
    .assert_eq(&told(&format!("{GOOD}# {}", "x".repeat(DOCUMENT_BYTES_MAX))));
    expect![[r#"
        1:11 expected keys with values
    "#]]
    .assert_eq(&told(&format!("operator: {}{}", "[".repeat(100_000), "]".repeat(100_000))));
    let one = "&c {id: cmp_a, name: A, service_level_threshold: 1s}";
    let head = &GOOD[..GOOD.find("companies:").unwrap()];
    let many = format!("{head}companies: [{one}{}]\n", ", *c".repeat(5_000));
    expect![[r#"
        16:4067 the document is too deep or has too many aliases
    "#]]
    .assert_eq(&told(&many));
    let mut nested = "agents: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..20 {
        let before = format!("*a{}, ", level - 1).repeat(9);
        nested.push_str(&format!("x{level}: &a{level} [{before}]\n"));
    }
    assert!(!problems(&nested).is_empty());
    expect![[r#"
        1:1 the document is empty
    "#]]
    .assert_eq(&told(""));
    expect![[r#"
        1:1 unexpected character: `\u{0}'
    "#]]
    .assert_eq(&told("\u{0}\u{1}\u{2}"));
    expect![[r#"
        1:1 expected keys with values
    "#]]
    .assert_eq(&told("just text"));
}

/// Documents from before other destinations existed keep their meaning.
#[test]
fn an_overflow_is_a_way_out_to_a_queue() {
    let queue = "        wrap_up: 30s\n";
    let plan = |steps: &str| {
        let document = GOOD.replacen(queue, &format!("{queue}        steps:\n          - {steps}\n"), 1);
        crate::common::read(&document).wanted.queues.swap_remove(0).wanted.plan
    };
    let short = plan("{ after: 1m, overflow: que_rest }");
    assert_eq!(short, plan("{ after: 1m, to: { queue: que_rest } }"));
    assert_eq!(short.steps[0].to.as_ref().unwrap().to_string(), "que_rest");
}

/// The first example of a page of the docs.
fn example(page: &str) -> &str {
    page.split("```yaml\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap()
}

#[test]
fn the_example_of_the_docs_can_be_applied_and_means_what_the_docs_say() {
    let text = example(include_str!("../../../../docs/configure/document.md"));
    assert_eq!(told(text), "");
    let wanted = crate::common::read(text).wanted;
    assert_eq!(wanted.numbers[0].wanted.number.reveal(), "+493055501001");
    let blocked: Vec<_> = wanted.blocklist.iter().map(|it| it.wanted.key()).collect();
    assert_eq!(blocked, ["+493055506666", "withheld/cmp_aurora"]);
    let half = &wanted.calendars[0].wanted.open_dates[0];
    assert_eq!((half.date.as_str(), half.from_minute, half.to_minute), ("2026-12-24", 480, 720));
}

#[test]
fn a_day_with_its_own_hours_is_told_with_its_place_when_wrong() {
    let dates = |dates: &str| format!("    closed_dates: [2026-12-25]\n    open_dates: [{dates}]\n");
    check(
        "    closed_dates: [2026-12-25, 2026-12-26]\n",
        &dates("2026-12-24, 2026-12-24 12:00-08:00"),
        expect![[r#"
            16:18 `2026-12-24` is not a day with its hours: expected as 2026-12-24 08:00-12:00
            16:30 `12:00-08:00` is no part of a day: expected as 08:00-21:00, 24:00 is its end
        "#]],
    );
    check(
        "    closed_dates: [2026-12-25, 2026-12-26]\n",
        &dates("2026-12-25 08:00-12:00, 2026-02-30 08:00-12:00"),
        expect![[r#"
            16:18 2026-12-25 is listed in closed_dates too
            16:42 `2026-02-30` is not a day: expected YYYY-MM-DD
        "#]],
    );
}

/// The default that the reference gives for a key is the one that applies without it.
#[test]
fn a_default_that_is_written_down_changes_nothing() {
    use trunkline_directory_document::{NEEDED, NOTHING, reference};
    let parts = [
        ("operator", "  time_zone: Europe/Berlin\nskills", "  "),
        ("companies[]", "    service_level_threshold: 20s\n", "    "),
        ("companies[].queues[]", "        offer_timeout: 15s\n        wrap_up: 30s\n", "        "),
        ("agents[]", "    name: Bert\n", "    "),
    ];
    let (mut written, without) = (0, crate::common::read(&GOOD.replacen("        wrap_up: 30s\n", "", 1)));
    for (place, line, indent) in parts {
        let part = reference().find(|part| part.place == place).unwrap();
        for key in part.keys.iter().filter(|key| ![NEEDED, NOTHING].contains(&key.default)) {
            // The text of the document stands for itself: a limit that is the default is one that is said.
            if ["waiting_count_max", "miss_reason"].contains(&key.name) {
                continue;
            }
            let (first, rest) = line.split_once('\n').unwrap();
            let rest = rest.replace("        wrap_up: 30s\n", "");
            let with = format!("{first}\n{indent}{}: {}\n{rest}", key.name, key.default);
            assert_eq!(GOOD.matches(line).count(), 1, "{line}");
            let text = GOOD.replacen(line, &with, 1).replacen("        wrap_up: 30s\n", "", 1);
            let wanted =
                Document::read(&text).unwrap_or_else(|why| panic!("{place}.{}: {why:?}", key.name)).wanted;
            assert_eq!(wanted, without.wanted, "{place}.{}: {}", key.name, key.default);
            written += 1;
        }
    }
    assert!(written > 20, "{written}");
}

#[test]
fn an_exit_or_callback_that_could_never_work_is_told_with_the_remedy() {
    let exits = "        wrap_up: 30s\n        exits:\n          - { when: queue_full, to: { end: bye } }\n          - { key: 1, to: { callback: {} } }\n";
    let text = GOOD.replacen("        wrap_up: 30s\n        waiting_count_max: 50\n", exits, 1);
    expect![[r#"
        27:21 never taken: this queue has no limit; say waiting_count_max
        28:39 a number outside is called through a trunk, and the operator has none: add one under operator.trunks
    "#]].assert_eq(&told(&text));
}

#[test]
fn every_missing_key_is_told_where_its_part_begins() {
    let text = GOOD.replacen("        offer_timeout: 20s\n", "", 1).replacen("    sip_user: bert\n", "", 1);
    expect![[r#"
        48:9 key `offer_timeout` is missing
        72:5 key `sip_user` is missing
    "#]]
    .assert_eq(&told(&text));
}

#[test]
fn people_are_read_with_their_logins_in_small_letters_and_told_what_is_wrong() {
    let person =
        |more: &str| format!("{GOOD}people:\n  - login: Ines@Aurora.example\n    name: Ines\n{more}");
    let hash =
        "$argon2id$v=19$m=19456,t=2,p=1$dHJ1bmtsaW5lLXNhbHQ$xA2ZXx3+lgT5GuVjxq7Z0BIc+tUu9Nallwn2hIH2ul0";
    let good = person(&format!(
        "    role: manager\n    companies: [cmp_aurora, cmp_aurora]\n    language: de\n    password: {hash}\n"
    ));
    assert_eq!(told(&good), "");
    let ines = &crate::common::read(&good).wanted.people[0].wanted;
    assert_eq!((ines.login.as_str(), ines.companies.len()), ("ines@aurora.example", 1));
    let problems = told(&person("    role: boss\n    password: x\n"));
    expect![[r#"
        88:11 `boss` is not a role: expected one of administrator, supervisor, agent, manager, reader, evaluator
    "#]]
    .assert_eq(&problems);
    let typed = told(&person("    role: manager\n    companies: [cmp_gone]\n    password: hunter2\n"));
    expect![[r#"
        89:17 no company cmp_gone is defined
        90:15 this is no argon2 hash: `trunkline password` makes one of a password
    "#]]
    .assert_eq(&typed);
}
