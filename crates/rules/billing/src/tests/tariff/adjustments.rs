//! Minimums, parts of months, and credits for service.

use super::*;
use trunkline_model::facts::{Credit, Due, Fee, Minimum, MinimumPeriod};

fn minimum(amount: &str, period: MinimumPeriod) -> Minimum {
    Minimum { amount: euros(amount), period, prorated: false, after_credits: false }
}

/// One piece costs one cent.
fn spends(cents: u32, minimum: Minimum) -> (Tariff, Vec<Usage>) {
    (Tariff { minimum: Some(minimum), ..tariff([pieces("0.01", &[])]) }, counted("pieces", cents))
}

#[track_caller]
fn line(bill: &Bill, kind: LineKind) -> String {
    let line = bill.lines.iter().find(|it| it.kind == kind);
    Money { micros: line.map_or(0, |it| it.amount_micros), ..euros("0") }.to_string()
}

#[test]
fn a_month_or_quarter_costs_its_minimum() {
    let by_month = |cents| {
        let (tariff, usage) = spends(cents, minimum("25000", MinimumPeriod::Month));
        line(&billed_for(&tariff, &usage), LineKind::Minimum)
    };
    assert_eq!(by_month(1_824_037), "6759.63 EUR");
    assert_eq!([2_000_000, 3_100_000, 2_200_000].map(by_month), ["5000.00 EUR", "0.00 EUR", "3000.00 EUR"]);

    // The same three months against 75,000 a quarter: 2,000 are missing, in March.
    let (tariff, usage) = spends(2_200_000, minimum("75000", MinimumPeriod::Quarter));
    let march = billed_in("2026-03", &tariff, &usage, &[], 51_000_000_000);
    assert_eq!(line(&march, LineKind::Minimum), "2000.00 EUR");
    let february = billed_in("2026-02", &tariff, &[], &[], 20_000_000_000);
    assert_eq!(line(&february, LineKind::Minimum), "0.00 EUR");
}

/// The bill of a month that the contract only partly covers.
fn part(month: &str, from: &str, to: &str, tariff: &Tariff, usage: &[Usage]) -> Bill {
    let contract = (at(from), at(to));
    let it = Billable {
        tariff,
        currency: euros("0").currency,
        time_zone: "UTC",
        calendars: &BTreeMap::new(),
        month: Month::parse(month).unwrap(),
        counts: contract,
        contract,
        closing: true,
        usage,
        kept: &[],
        spent_micros: 0,
    };
    bill(&it).unwrap()
}

#[test]
fn a_part_of_a_month_costs_its_days() {
    let fee = |price: &str, prorated| Fee {
        name: "fee".into(),
        price: euros(price),
        unit_count: 1,
        due: Due::Monthly,
        prorated,
    };
    let fees = |price: &str| Tariff { fees: vec![fee(price, true)], ..Tariff::default() };
    let end = "9999-01-01T00:00:00Z";
    assert_eq!(total(&part("2026-03", "2026-03-17T00:00:00Z", end, &fees("3100"), &[])), "1500.00");
    assert_eq!(total(&part("2026-02", "2026-02-17T00:00:00Z", end, &fees("2800"), &[])), "1200.00");

    // A minimum of 10,000 and a fee of 100 from 28 February of a leap year on: 2 of 29 days.
    let least = Minimum { prorated: true, ..minimum("10000", MinimumPeriod::Month) };
    let both = Tariff { minimum: Some(least), fees: vec![fee("100", true)], ..tariff([pieces("30", &[])]) };
    let mut usage = counted("pieces", 1);
    usage[0].at = at("2024-02-28T12:00:00Z");
    let bill = part("2024-02", "2024-02-28T00:00:00Z", end, &both, &usage);
    assert_eq!(line(&bill, LineKind::Minimum), "652.76 EUR");
    let mut usage = counted("pieces", 1);
    usage[0].at = at("2024-03-10T12:00:00Z");
    let recurring = Tariff { prices: vec![pieces("10", &[])], ..both };
    let bill = part("2024-03", "2024-02-28T00:00:00Z", end, &recurring, &usage);
    assert_eq!(line(&bill, LineKind::Minimum), "9890.00 EUR");

    // A minimum that is not prorated is due in full when the contract ends on the 20th; a setup fee only in the first month.
    let setup = Fee { due: Due::Once, ..fee("500", false) };
    let whole = Tariff {
        minimum: Some(minimum("1000", MinimumPeriod::Month)),
        fees: vec![setup],
        ..Tariff::default()
    };
    let months = ["2026-01", "2026-02"];
    let totals = months.map(|month| {
        let bill = part(month, "2026-01-10T00:00:00Z", "2026-02-20T00:00:00Z", &whole, &[]);
        (line(&bill, LineKind::Fee), total(&bill))
    });
    assert_eq!(
        totals,
        [("500.00 EUR", "1000.00"), ("0.00 EUR", "1000.00")]
            .map(|(fee, total)| (fee.to_owned(), total.to_owned()))
    );
}

fn credit(per_point: u32, whole_points: bool, most: u32) -> Credit {
    Credit {
        term: "service level".into(),
        bonus: false,
        point_basis_points: per_point,
        whole_points,
        prices: Vec::new(),
        limit_basis_points: most,
        contact_count_max: 0,
    }
}

fn reached(basis_points: u64) -> TermResult {
    TermResult {
        term: "service level".into(),
        target_basis_points: 8_000,
        reached: (basis_points, 10_000),
        more_is_better: true,
    }
}

#[test]
fn service_below_a_term_takes_a_part_off() {
    let taken = |credit, reached_basis_points| {
        let tariff = Tariff { credits: vec![credit], ..tariff([pieces("0.01", &[])]) };
        let bill =
            billed_in("2026-03", &tariff, &counted("pieces", 1_824_037), &[reached(reached_basis_points)], 0);
        line(&bill, LineKind::Credit)
    };
    assert_eq!(taken(credit(200, true, 0), 7_740), "-729.61 EUR");
    assert_eq!(taken(credit(200, false, 0), 7_740), "-948.50 EUR");
    assert_eq!(taken(credit(200, false, 1_000), 6_000), "-1824.04 EUR");
    assert_eq!(taken(credit(200, false, 0), 8_000), "0.00 EUR");
    assert_eq!(taken(Credit { contact_count_max: 1, ..credit(200, false, 0) }, 7_740), "-948.50 EUR");
}

/// 14,236.15 of work, a minimum of 15,000.00, and a credit of 4 %: it makes a difference which comes first.
#[test]
fn a_minimum_counts_before_or_after_credits() {
    let month = |after_credits| {
        let least = Minimum { after_credits, ..minimum("15000", MinimumPeriod::Month) };
        let credits = vec![credit(400, true, 0)];
        let tariff = Tariff { minimum: Some(least), credits, ..tariff([pieces("0.01", &[])]) };
        let bill = billed_in("2026-03", &tariff, &counted("pieces", 1_423_615), &[reached(7_900)], 0);
        (line(&bill, LineKind::Minimum), line(&bill, LineKind::Credit), total(&bill))
    };
    let said = |minimum: &str, total: &str| (minimum.to_owned(), "-569.45 EUR".to_owned(), total.to_owned());
    assert_eq!(month(false), said("763.85 EUR", "14430.55"));
    assert_eq!(month(true), said("1333.30 EUR", "15000.00"));
}

#[test]
fn service_above_a_term_adds_a_bonus() {
    let bonus = Credit { bonus: true, ..credit(100, true, 300) };
    let tariff = Tariff { credits: vec![bonus], ..tariff([pieces("1", &[])]) };
    let bill = billed_in("2026-03", &tariff, &counted("pieces", 1_000), &[reached(9_550)], 0);
    assert_eq!((line(&bill, LineKind::Bonus), total(&bill)), ("30.00 EUR".to_owned(), "1030.00".to_owned()));
}

/// Proration, tax and currency conversion use the same arithmetic: exact, and rounded once.
#[test]
fn parts_are_exact_and_rounded_once() {
    let cents = |exact: Exact| exact.round_half_up(10_000).unwrap() / 10_000;
    let money = |amount: &str| Exact::from_money(euros(amount));
    // (amount, tax in hundredths of a percent, days left, of days, net, tax and their sum in cents)
    for (amount, tax, days, of, expected) in [
        ("200", 2_500, 29, 30, [19_333, 4_833, 24_166]),
        ("160", 2_500, 29, 30, [15_467, 3_867, 19_334]),
        ("29.99", 2_333, 6, 7, [2_571, 600, 3_171]),
        ("14430.55", 1_900, 1, 1, [1_443_055, 274_180, 1_717_235]),
    ] {
        let net = money(amount).part(days, of).unwrap();
        let (net, tax) = (cents(net), cents(net.part(tax, WHOLE).unwrap()));
        assert_eq!([net, tax, net + tax], expected, "{amount}");
    }
    // Rounded per line, and on the sum.
    for (lines, tax, by_line, on_sum) in [
        (vec!["33.33", "33.33", "33.34", "0.05", "0.05", "0.05"], 2_000, 2_004, 2_003),
        (vec!["10.13"; 7], 1_900, 1_344, 1_347),
    ] {
        let taxed = |amount: Exact| cents(amount.part(tax, WHOLE).unwrap());
        let sum = lines.iter().try_fold(Exact::ZERO, |sum, it| sum.checked_add(money(it))).unwrap();
        assert_eq!((lines.iter().map(|it| taxed(money(it))).sum::<i64>(), taxed(sum)), (by_line, on_sum));
    }
    assert_eq!(cents(money("16094.70").part(9_137, 10_000).unwrap()), 1_470_573);
    assert_eq!(cents(money("-0.125")), -13);
    // By months of 30 days.
    assert_eq!(
        [(3_100, 15), (2_800, 12)].map(|(of, days)| cents(money(&of.to_string()).part(days, 30).unwrap())),
        [155_000, 112_000]
    );
}
