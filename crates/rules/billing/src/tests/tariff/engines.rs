//! What the public tests of other billing programs expect, and one whole month.

use super::*;
use trunkline_model::facts::{BandRule, Credit, Due, Fee, Minimum, MinimumPeriod};
use trunkline_model::samples::id;

#[test]
fn bands_cost_what_other_programs_charge() {
    use BandRule::{Graduated, Volume};
    let half_above_ten = [(10, "1", "0"), (110, "0.5", "0")];
    let flat_first = [(0, "0", "100"), (5, "0", "50"), (10, "5", "0"), (15, "1", "0")];
    // (price, how many it is for, bands, rule, rows of count and total)
    type Case =
        (&'static str, u32, Vec<(u32, &'static str, &'static str)>, BandRule, Vec<(u32, &'static str)>);
    let cases: [Case; 6] = [
        ("1.5", 1, half_above_ten.to_vec(), Graduated, vec![(111, "115.50")]),
        ("1.5", 1, half_above_ten.to_vec(), Volume, vec![(111, "55.50")]),
        (
            "1",
            1_000,
            vec![(101_000, "0.5", "0")],
            Volume,
            vec![(101_000, "101.00"), (101_001, "51.00"), (300_000, "150.00")],
        ),
        ("0", 1, flat_first.to_vec(), Graduated, vec![(12, "160.00"), (22, "182.00")]),
        (
            "10",
            1,
            vec![(15, "5", "0")],
            Volume,
            vec![(14, "140.00"), (15, "150.00"), (16, "80.00"), (100, "500.00")],
        ),
        // Twenty late ones after ninety cost 90 more, and one after a hundred makes the month cheaper.
        (
            "10",
            1,
            vec![(100, "9", "0")],
            Volume,
            vec![(90, "900.00"), (110, "990.00"), (100, "1000.00"), (101, "909.00")],
        ),
    ];
    for (price, per_count, bands, band_rule, rows) in cases {
        let tariff = tariff([Price { per_count, band_rule, ..pieces(price, &bands) }]);
        for (count, expected) in rows {
            totals(&tariff, &counted("pieces", count), expected);
        }
    }
}

#[test]
fn a_new_price_changes_the_whole_call() {
    for (price, expected) in [("0.6", "1.2"), ("1.7", "3.4")] {
        costs(&tariff([time(price, 60, 1, 1)]), &talks(NOON, [120_000]), expected);
    }
}

/// Seven lines of work, the top-up to the minimum, and a 4 % credit for a service level missed by a point.
#[test]
fn a_whole_month_adds_up() {
    let calls = |name: &str, queue: &str, price: &str| Price {
        name: name.into(),
        queues: vec![id(queue)],
        ..time(price, 60, 1, 1)
    };
    let named = |name: &str, measure, price: &str| Price::new(name, measure, euros(price));
    let fee = Fee {
        name: "training".into(),
        price: euros("9"),
        unit_count: 64,
        due: Due::Monthly,
        prorated: false,
    };
    let credit = Credit {
        term: "service level".into(),
        bonus: false,
        point_basis_points: 400,
        whole_points: true,
        prices: Vec::new(),
        limit_basis_points: 0,
        contact_count_max: 0,
    };
    let month = Tariff {
        fees: vec![fee],
        credits: vec![credit],
        minimum: Some(Minimum {
            amount: euros("15000"),
            period: MinimumPeriod::Month,
            prorated: false,
            after_credits: false,
        }),
        ..tariff([
            calls("one", "que_one", "0.48"),
            calls("two", "que_two", "0.50"),
            named("menu", Measure::AutomatedTime, "0.04"),
            named("sms", Measure::Messages, "0.06"),
            Price { per_ms: Millis(3_600_000), ..named("hours", Measure::TeamTime, "14.20") },
            named("telecom", Measure::Passed, "0"),
        ])
    };
    let long = |name: &str, secs: i64| Usage { name: name.into(), ..talks(NOON, [secs * 1_000]).remove(0) };
    let menu = long("menu", 367_200);
    let menu = Usage {
        kind: UsageKind::Contact { served: false },
        spans: menu.spans.iter().map(|it| WorkSpan { activity: Activity::Automated, ..*it }).collect(),
        ..menu
    };
    let passed = passed("telecom", "312.47");
    let usage = [
        Usage { queue_id: Some(id("que_one")), ..long("one", 247_416) },
        Usage { queue_id: Some(id("que_two")), ..long("two", 233_400) },
        menu,
        Usage { name: "sms".into(), ..counted("sms", 1_450).remove(0) },
        Usage { kind: UsageKind::Session, ..long("hours", 2_304_900) },
        Usage { kind: passed, spans: Vec::new(), ..long("telecom", 0) },
    ];
    let kept = TermResult {
        term: "service level".into(),
        target_basis_points: 8_000,
        reached: (79, 100),
        more_is_better: true,
    };
    let bill = billed_in("2026-03", &month, &usage, &[kept], 0);
    let lines: Vec<(&str, i64)> =
        bill.lines.iter().map(|it| (it.name.as_str(), it.amount_micros / 10_000)).collect();
    assert_eq!(
        lines,
        [
            ("one", 197_933),
            ("two", 194_500),
            ("menu", 24_480),
            ("sms", 8_700),
            ("hours", 909_155),
            ("telecom", 31_247),
            ("training", 57_600),
            ("minimum", 76_385),
            ("service level", -56_945),
        ]
    );
    assert_eq!(total(&bill), "14430.55");
}
