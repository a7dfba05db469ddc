//! SLA terms, retention and agents' names in a configuration document.

use expect_test::{Expect, expect};
use trunkline_model::vocabulary::{
    CountedWhen, Millis, ServiceLevel, Term, TermMetric, TermPeriod, Treatment,
};

use crate::common::{GOOD, told};

const COMPANY: &str = "    service_level_threshold: 20s\n";

/// The good document with more about its first company.
fn with(more: &str) -> String {
    GOOD.replacen(COMPANY, &format!("{COMPANY}{more}"), 1)
}

/// Checks the problems of a document whose first company has these terms; the first term begins in line 21.
#[track_caller]
fn check(terms: &str, expected: Expect) {
    expected.assert_eq(&told(&with(&format!("    terms:\n{terms}"))));
}

#[test]
fn a_term_is_read_with_its_definition() {
    let text = with(
        "    terms:
      - name: 80 % within 30 s
        metric: service_level
        target: 80%
        period: month
        queues: [que_aurora]
        calendar: cal_office
        definition: cisco_positive
        threshold: 30s
        short_abandons: 6s
        callbacks: ignored
        counted_when: left
      - { name: half-hours, metric: intervals_kept, target: 95.5 %, period: quarter, interval_target: 80 % }
      - { name: losses, metric: abandonment, target: 0.5 %, period: week, short_abandons: 5s }
      - { name: pick-up, metric: average_speed_of_answer, target: 1m30s, period: day }
    retention: { personal: 90d, contacts: 730d }
",
    );
    let text = text.replacen(
        "  time_zone: Europe/Berlin\nskills",
        "  time_zone: Europe/Berlin\n  agent_names: hidden\nskills",
        1,
    );
    assert_eq!(told(&text), "");
    let wanted = crate::common::read(&text).wanted;
    let company = &wanted.companies[0].wanted;
    let month = Term::new("80 % within 30 s", TermMetric::ServiceLevel, TermPeriod::Month);
    let positive = ServiceLevel::preset("cisco_positive").unwrap();
    let level = ServiceLevel {
        threshold_ms: Millis::from_secs(30),
        short_ms: Millis::from_secs(6),
        callbacks: Treatment::Ignored,
        ..positive
    };
    let first = Term {
        target_basis_points: 8_000,
        queues: vec!["que_aurora".parse().unwrap()],
        calendar_id: Some("cal_office".parse().unwrap()),
        service_level: level,
        counted_when: CountedWhen::Left,
        ..month
    };
    assert_eq!(company.terms[0], first);
    assert_eq!(
        (company.terms[1].target_basis_points, company.terms[1].interval_basis_points),
        (9_550, 8_000)
    );
    assert_eq!(
        (company.terms[2].target_basis_points, company.terms[2].service_level.short_ms.0),
        (50, 5_000)
    );
    assert_eq!(
        (company.terms[3].target_ms.0, company.terms[3].service_level),
        (90_000, ServiceLevel::DEFAULT)
    );
    assert_eq!((company.personal_day_count, company.contact_day_count), (90, 730));
    assert!(wanted.operator.wanted.agents_unnamed);
    let other = &wanted.companies[1].wanted;
    assert_eq!((other.terms.len(), other.personal_day_count, other.contact_day_count), (0, 0, 0));
}

#[test]
fn a_target_is_told_in_the_unit_of_its_metric() {
    check(
        "      - { name: a, metric: service_level, target: 80, period: month }
      - { name: b, metric: service_level, target: 20s, period: month }
      - { name: c, metric: average_speed_of_answer, target: 80 %, period: month }
      - { name: d, metric: speed, target: whatever, period: fortnight }
      - { name: e, metric: intervals_kept, target: 80 %, period: month }
      - { metric: longest_wait, target: 5m }
",
        expect![[r#"
            21:51 service_level is a share: `80` is not a percentage: expected as 80 % or 99.25 %
            22:51 service_level is a share: `20s` is not a percentage: expected as 80 % or 99.25 %
            23:61 average_speed_of_answer is a time: `80 %` is not a span: expected as 250ms, 4s, 2m or 1m30s
            24:28 `speed` is not one of service_level, intervals_kept, abandonment, average_speed_of_answer, average_handling_time, longest_wait, first_response_in_time, next_response_in_time, resolution_in_time, average_first_response_time, average_next_response_time, average_resolution_time, digital_share, quality_score, customer_accuracy, business_accuracy, compliance_accuracy, csat, nps, first_contact_resolution
            24:61 `fortnight` is not one of day, week, month, quarter
            25:9 key `interval_target` is missing
            26:9 key `name` is missing
            26:9 key `period` is missing
        "#]],
    );
}

#[test]
fn what_breaks_a_rule_is_told_with_its_place() {
    check(
        "      - { name: a, metric: service_level, target: 180 %, period: month, queues: [que_gone, que_borealis] }
      - { name: a, metric: service_level, target: 0 %, period: month, calendar: cal_night }
      - { name: c, metric: average_handling_time, target: 0s, period: month }
      - { name: d, metric: abandonment, target: 100.01 %, period: month, short_abandons: 2h }
      - { name: e, metric: intervals_kept, target: 90 %, period: month, interval_target: 0 %, threshold: 200h }
      - { name: f, metric: service_level, target: 90 %, period: month, queues: [que_aurora, que_aurora] }
",
        expect![[r#"
            21:51 180 % is outside 0.01 % to 100 %
            21:82 no queue que_gone is defined
            21:92 queue que_borealis belongs to cmp_borealis, not to cmp_aurora
            22:17 term `a` is agreed twice; see line 21
            22:51 0 % is outside 0.01 % to 100 %
            22:81 no calendar cal_night is defined
            23:59 0s is outside 1s to 168h
            24:49 100.01 % is outside 0 % to 100 %
            24:90 2h is outside 0s to 1h
            25:90 0 % is outside 0.01 % to 100 %
            25:106 200h is outside 0s to 168h
            26:93 que_aurora is listed twice
        "#]],
    );
}

#[test]
fn a_key_that_would_change_nothing_is_told() {
    check(
        "      - { name: a, metric: longest_wait, target: 5m, period: month, definition: genesys, short_abandons: 5s }
      - { name: b, metric: abandonment, target: 5 %, period: month, abandons: ignored, interval_target: 80 % }
      - { name: c, metric: service_level, target: 5 %, period: month, abandons: counted, definition: avaya }
",
        expect![[r#"
            21:81 longest_wait does not depend on definition: leave it out
            21:106 longest_wait does not depend on short_abandons: leave it out
            22:79 abandonment does not depend on abandons: leave it out
            22:105 abandonment does not depend on interval_target: leave it out
            23:81 `counted` is not one of ignored, missed, missed_after, kept_within
            23:102 `avaya` is not a definition of service level: expected one of asterisk_perf, asterisk_perf2, cisco_ignored, cisco_negative, cisco_positive, genesys, genesys_no_short, genesys_flow_outs, genesys_no_abandons, amazon_connect, of_entered
        "#]],
    );
}

#[test]
fn contacts_are_not_forgotten_before_their_personal_parts() {
    let check = |retention: &str, expected: Expect| {
        expected.assert_eq(&told(&with(&format!("    retention: {{ {retention} }}\n"))));
    };
    check("personal: 90d, contacts: 90d", expect![""]);
    check("personal: 90d", expect![""]);
    check("contacts: 90d", expect![""]);
    check(
        "personal: 91d, contacts: 90d",
        expect![[r#"
        20:28 the contacts are gone after 90d, and their personal parts with them
    "#]],
    );
    check(
        "personal: 36h, contacts: 90",
        expect![[r#"
        20:28 `36h` is not a number of whole days: expected as 90d
        20:43 `90` is not a span: expected as 250ms, 4s, 2m or 1m30s
    "#]],
    );
    check(
        "personal: 40000d",
        expect![[r#"
        20:28 40000d is outside 0d to 36500d
    "#]],
    );
}

#[test]
fn agents_have_names_or_not() {
    let text = GOOD.replacen(
        "  time_zone: Europe/Berlin\nskills",
        "  time_zone: Europe/Berlin\n  agent_names: no\nskills",
        1,
    );
    expect![[r#"
        5:16 `no` is not one of shown, hidden
    "#]]
    .assert_eq(&told(&text));
}
