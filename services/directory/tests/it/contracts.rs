//! Contracts with several prices in a document, and the location reported for each mistake.
use crate::common;

use common::{GOOD, told};
use expect_test::{Expect, expect};
use trunkline_directory_document::read_contract;
use trunkline_directory_rules::{ApplyRevision, Directory, plan};
use trunkline_model::facts::{Contract, DirectoryFact, PricedPer};
use trunkline_model::kernel::{Decider, replay};
use trunkline_model::vocabulary::Timestamp;

const SINGLE: &str = "        unit: talk_time
        price: 0.12 EUR per minute
        first_increment: 6s
        increment: 6s
";

/// The valid document with these lines after the dates of its first contract, from line 40 on.
fn paying(lines: &str) -> String {
    let lines: String = lines.trim_matches('\n').lines().map(|line| format!("        {line}\n")).collect();
    GOOD.replacen(SINGLE, &lines, 1)
}

#[track_caller]
fn check(lines: &str, expected: Expect) {
    expected.assert_eq(&told(&paying(lines)));
}

const SEVERAL: &str = r#"
time_zone: Europe/Berlin
prices:
  - name: calls
    measure: contact_time
    price: 0.48 EUR per minute
    counts: [talk, hold]
    first_increment: 30s
    increment: 6s
    short: 10s
    free: 500m
    bands: [{ above: 10000m, price: 0.45 EUR }, { above: 50000m, price: 0.40 EUR }]
  - { name: sales, measure: results, wrap_up_codes: [sale], price: 18.00 EUR each }
  - { name: messages, measure: messages, price: 5.00 EUR per 100 }
  - { name: carrier, measure: passed_costs, charged: 110% }
fees:
  - { name: platform, price: 99.00 EUR }
  - { name: setup, price: 500.00 EUR, due: once }
surcharges:
  - { name: night, added: 25%, hours: [daily 22:00-24:00, daily 00:00-06:00] }
  - { name: holidays, added: 100%, calendar: cal_office }
minimum: { amount: 2500.00 EUR, prorated: true }
"#;

fn contract(text: &str) -> Contract {
    crate::common::read(text).wanted.contracts.swap_remove(0).wanted.contract
}

#[test]
fn a_contract_has_several_prices_and_a_plan_says_them_in_words() {
    let text = paying(SEVERAL);
    assert_eq!(told(&text), "");
    let wanted = crate::common::read(&text).wanted;
    let changes = plan(&Directory::default(), &wanted, Timestamp(1_793_577_600_000), 1).unwrap().changes;
    let change = changes.iter().find(|it| it.key.starts_with("ctr_aurora")).unwrap();
    expect!["version 1, prices calls 0.48 EUR per 1m (contact_time), counts talk and hold, in 30s/6s, shorter than 10s free, 8h20m a month free, 0.45 EUR above 166h40m and 0.40 EUR above 833h20m, sales 18.00 EUR each (results), with sale, messages 5.00 EUR per 100 (messages), carrier 110% of the cost"].assert_eq(&change.detail);
    // By itself it is the same.
    let draft =
        read_contract(SEVERAL.replace(", calendar: cal_office", ", dates: [2026-12-25]").as_str(), "UTC")
            .unwrap();
    let tariff = |it: Contract| it.tariff.unwrap();
    assert_eq!(tariff(draft).prices, tariff(contract(&text)).prices);
    // The single price of a contract without a list stays what it was.
    assert_eq!(contract(GOOD).tariff, None);
    let fact = DirectoryFact::ContractDefined(contract(GOOD));
    assert!(matches!(fact, DirectoryFact::ContractDefined(it) if it.price.to_string() == "0.12 EUR"));
}

#[test]
fn a_price_that_cannot_be_understood_is_told_with_its_place() {
    check(
        r#"
unit: talk_time
prices:
  - { name: a, measure: contact_time, price: 0.48 EUR each }
  - { name: b, measure: calls, price: 1.00 EUR each }
  - { name: c, measure: contacts, price: 1.00 EUR per minute }
  - { name: d, measure: contacts, price: 1.00 EUR each, free: 5m }
  - { name: e, measure: contact_time, price: 1.00 EUR per minute, counts: [chat], rounding: down }
  - { name: f, measure: contacts }
surcharges:
  - { name: night, added: 25, hours: [daily 22:00-06:00] }
"#,
        expect![[r#"
            40:15 with a list of `prices` or `fees` there is no `unit` beside it
            42:54 `0.48 EUR each` is not a price: expected as 0.12 EUR per minute, or per hour
            43:33 `calls` is nothing that is measured: expected one of contact_time, team_time, automated_time, contacts, results, messages, passed_costs, agent_messages, customer_messages, bot_messages, conversations, overflow_calls, attempts, leads, reached, lead_results, bot_time, interpreter_time
            43:47 `1.00 EUR each` is not a price: expected as 0.12 EUR per minute, or per hour
            44:50 `1.00 EUR per minute` is not a price of contacts: expected as 18.00 EUR each, or per 100
            45:71 `5m` is not a count of contacts
            46:84 `chat` is nothing that time is spent with: expected one of ring, talk, hold, consultation, wrap_up, outside, automated, lost, idle, paused, overflow, stand_by, bot, interpreter
            46:101 `down` is none of up, nearest
            47:13 key `price` is missing
            49:35 `25` is not a percentage: expected as 25% or 12.5%, with at most two decimals
            49:47 `daily 22:00-06:00` ends before it begins: a span stays within its day, 24:00 is its end
        "#]],
    );
}

#[test]
fn a_contract_that_breaks_a_rule_is_told_with_its_place() {
    check(
        r#"
prices:
  - name: calls
    measure: contact_time
    price: 0.48 EUR per minute
    queues: [que_borealis]
    bands: [{ above: 500m, price: 0.45 EUR }, { above: 500m, price: 0.40 USD }, { above: 20m, price: -1.00 EUR }]
  - { name: calls, measure: results, price: 1.00 EUR each }
  - { name: shifts, measure: team_time, price: 30.00 EUR per hour, queues: [que_aurora] }
  - { name: idle, measure: contact_time, price: 1.00 EUR per minute, counts: [idle], short_count_max: 3 }
surcharges:
  - { name: always, added: 25% }
  - { name: never, added: -101%, calendar: cal_gone, dates: [2026-02-30] }
credits:
  - { term: answered, per_point: 0%, prices: [nothing] }
credits_max: 101%
"#,
        expect![[r#"
            44:22 cmp_aurora has no queue que_borealis
            45:64 a band begins above the one before: these two overlap, or are in the wrong order
            45:77 this is in USD, the contract in EUR
            45:98 a band begins above the one before: these two overlap, or are in the wrong order
            45:110 an amount cannot be negative
            46:13 a price of results needs `wrap_up_codes`: which results are meant
            46:21 `calls` names another price or fee of this contract
            47:13 team_time has no queues and no wrap-up codes
            47:38 no agent has cmp_aurora as team_company
            48:13 no contact has time that is idle: only team_time has
            48:111 without `short` no contact is short
            50:13 a surcharge needs `hours`, `dates` or `calendar`: without them it is the price itself
            51:35 a discount of more than 100% would pay the client
            51:52 no calendar cal_gone is defined
            51:70 `2026-02-30` is not a day: expected YYYY-MM-DD
            53:21 cmp_aurora has no term `answered`
            53:42 0% a point changes nothing
            53:55 no price or fee is called `nothing`
            54:22 credits take off at most 100% of a month
        "#]],
    );
}

#[test]
fn no_other_contract_stands_beside_one_with_several_prices() {
    let second = "      - { id: ctr_more, version: 1, unit: work_time, price: 1.00 EUR per minute, first_increment: 1s, increment: 1s }\n";
    let text =
        paying(SEVERAL).replacen("  - id: cmp_borealis\n", &format!("{second}  - id: cmp_borealis\n"), 1);
    expect![[r#"
        61:9 ctr_aurora and ctr_more would both price work_time of cmp_aurora: one must end before the other begins; see line 37
    "#]].assert_eq(&told(&text));
}

#[test]
fn an_amount_whose_point_may_separate_thousands_is_refused() {
    check(
        r#"
prices:
  - { name: a, measure: contacts, price: 2.500 EUR each }
  - { name: b, measure: contact_time, price: 1.200 EUR per hour }
  - { name: c, measure: contact_time, price: 1.125 JPY per minute }
fees: [{ name: d, price: 12.345 EUR }]
minimum: { amount: 25.000 EUR }
"#,
        expect![[r#"
            41:50 `2.500 EUR` is ambiguous: write 2500 EUR if the point separates thousands, else 2.50 EUR
            42:54 `1.200 EUR` is ambiguous: write 1200 EUR if the point separates thousands, else 1.20 EUR
            43:54 `1.125 JPY` is ambiguous: write 1125 JPY if the point separates thousands, else 1.1250 JPY
            44:34 `12.345 EUR` is ambiguous: write 12345 EUR if the point separates thousands, else 12.3450 EUR
            45:28 `25.000 EUR` is ambiguous: write 25000 EUR if the point separates thousands, else 25.00 EUR
        "#]],
    );
    let plain = r#"
prices:
  - { name: a, measure: contacts, price: 1.125 EUR each }
  - { name: b, measure: contact_time, price: 1.250 EUR per minute, bands: [{ above: 9m, price: 1.100 EUR }] }
fees: [{ name: c, price: 0.500 EUR }, { name: d, price: 1500.000 EUR }, { name: e, price: 12.3450 EUR }]
"#;
    assert_eq!(told(&paying(plain)), "");
    assert_eq!(told(&paying("fees: [{ name: a, price: 1.500 KWD }]")), "");
}

#[test]
fn terms_for_segments_bands_and_the_top_up_are_off_unless_a_contract_names_them() {
    let terms = |text: &str| {
        let contract = contract(&paying(text));
        let tariff = contract.as_tariff();
        (contract.priced_per, tariff.prices[0].bands_count_free, tariff.credits_include_top_up)
    };
    assert_eq!(terms(SEVERAL), (PricedPer::Contact, false, false));
    let named = SEVERAL.replace("    free: 500m\n", "    free: 500m\n    bands_count_free: true\n")
        + "priced_per: segment\ncredits_include_top_up: true";
    assert_eq!(terms(&named), (PricedPer::Segment, true, true));
    let one_price = GOOD.replacen(SINGLE, &format!("{SINGLE}        priced_per: segment\n"), 1);
    assert_eq!(contract(&one_price).priced_per, PricedPer::Segment);
    let circular = told(&paying(&named.replace("prorated: true", "after_credits: true")));
    assert!(circular.contains("the top-up follows from the credits"), "{circular}");
}

const MINUTES: &str =
    "prices: [{ name: calls, measure: contact_time, price: 1.00 EUR per minute, increment: 1m }]";

#[test]
fn the_first_increment_is_one_increment_unless_it_is_given() {
    let first = |text: &str| contract(&paying(text)).as_tariff().prices[0].steps.first_ms.0;
    assert_eq!(first(MINUTES), 60_000);
    assert_eq!(first("unit: talk_time\nprice: 0.12 EUR per minute\nincrement: 6s"), 6_000);
    assert_eq!(first(&MINUTES.replace("1m", "1m, first_increment: 1s")), 1_000);
}

#[test]
fn a_version_that_was_agreed_with_a_first_second_keeps_it_and_gets_a_notice() {
    let now = common::world::NOW;
    let wanted = |text: &str| common::read(&paying(text)).wanted;
    let agreed = MINUTES.replace("1m", "1m, first_increment: 1s");
    let command = ApplyRevision {
        wanted: Some(wanted(&agreed)),
        withdraws: None,
        author: "ada".to_owned(),
        effective_at: None,
        base_revision: 0,
        source_sha256: "d".repeat(64),
        cell_count: 1,
    };
    let directory: Directory = replay(&Directory::default().decide(now, command).unwrap());
    let apply = |text: &str| {
        let mut wanted = wanted(text);
        let notices = wanted.keep_first_increments(&directory);
        let notices: String = notices.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
        (plan(&directory, &wanted, now, 1).ok().map(|it| it.changes.len()), notices)
    };
    let notice = "companies[0].contracts[0].prices[0].increment: version 1 of ctr_aurora was agreed with a first increment \
                  of 1s and keeps it: `calls` bills 1s, 1m1s, 2m1s and so on. Add version 2 to bill in steps of 1m, or write \
                  `first_increment: 1s` to confirm it";
    assert_eq!(apply(MINUTES), (Some(0), notice.to_owned()));
    assert_eq!(apply(&agreed), (Some(0), String::new()));
    // Naming another first increment changes an agreed version.
    assert_eq!(apply(&MINUTES.replace("1m", "1m, first_increment: 1m")), (None, String::new()));
}
