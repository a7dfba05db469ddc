//! Documents that break a rule, and the problems reported for them.

use expect_test::expect;

use crate::documents::check;

#[test]
fn what_breaks_a_rule_is_told_with_its_place_and_the_other_one() {
    check(
        "[skl_german, skl_claims]",
        "[skl_german, skl_dutch]",
        expect![[r#"
        50:39 no skill skl_dutch is defined
    "#]],
    );
    check(
        "calendar: cal_office",
        "calendar: cal_night",
        expect![[r#"
        29:19 no calendar cal_night is defined
    "#]],
    );
    check(
        "        queue: que_borealis",
        "        queue: que_aurora",
        expect![[r#"
        54:16 queue que_aurora belongs to cmp_aurora, not to cmp_borealis
    "#]],
    );
    check(
        "flow: flw_aurora",
        "flow: flw_gone",
        expect![[r#"
        35:15 no flow flw_gone is defined
    "#]],
    );
    check(
        "+49 30 5550 2001",
        "+49 30 5550 1001",
        expect![[r#"
        56:17 +493055501001 is used by cmp_aurora already; see line 34
    "#]],
    );
    check(
        "id: agt_bert",
        "id: agt_anna",
        expect![[r#"
        73:9 agent agt_anna is defined twice; see line 67
    "#]],
    );
    check(
        "sip_user: bert",
        "sip_user: \"1001\"",
        expect![[r#"
        75:15 SIP user 1001 is defined twice; see line 70
    "#]],
    );
    check(
        "team_company: cmp_borealis",
        "team_company: cmp_gone",
        expect![[r#"
        61:15 ctr_borealis is per 1h of cmp_borealis's team, and no agent has it as team_company
        72:19 no company cmp_gone is defined
    "#]],
    );
    check(
        "name: Bert",
        "name: \"\"",
        expect![[r#"
        74:11 a name cannot be empty
    "#]],
    );
    check(
        "  time_zone: Europe/Berlin\nskills",
        "  time_zone: Europe/Bremen\nskills",
        expect![[r#"
            4:14 `Europe/Bremen` is not a time zone: expected an IANA name, as in Europe/Berlin
        "#]],
    );
    check(
        "[2026-12-25, 2026-12-26]",
        "[2026-12-25, 2026-02-30]",
        expect![[r#"
        15:32 `2026-02-30` is not a holiday: expected as 2027-05-10, 12-25, easter+1, or a range of at most a year such as 01-01..01-08
    "#]],
    );
    check(
        "sat 09:00-13:00",
        "fri 17:00-19:00",
        expect![[r#"
        13:7 two opening spans overlap on fri
    "#]],
    );
    check(
        "offer_timeout: 15s",
        "offer_timeout: 15ms",
        expect![[r#"
        24:24 15ms is outside 1s to 5m
    "#]],
    );
    check(
        "500.00 EUR",
        "500.00 USD",
        expect![[r#"
        65:26 the monthly minimum is in USD, the price in EUR
    "#]],
    );
    check(
        "increment: 6s\n        increment: 6s",
        "increment: 6s\n        increment: 0s",
        expect![[r#"
        43:20 0s is outside 1ms to 1h
    "#]],
    );
    check(
        "    service_level_threshold: 30s",
        "    cell: 3\n    service_level_threshold: 30s",
        expect![[r#"
        46:11 there is no cell 3: the logs have 1, from 0
        73:19 the company is in cell 3, the agent in cell 0
    "#]],
    );
    check(
        "welcome",
        "../../etc/passwd",
        expect![[r#"
        30:26 a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
    "#]],
    );
    check(
        "key_sha256: fedcba9876543210",
        "key_sha256: FEDCBA9876543210",
        expect![[r#"
        80:17 a digest here is 64 hex digits in lower case
    "#]],
    );
}
