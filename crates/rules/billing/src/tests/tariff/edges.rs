//! The rest of what the public tests of other billing programs expect: edges of months, free pieces, blocks, minimums.

use super::*;
use trunkline_model::facts::{BandRule, Boundary, Minimum, MinimumPeriod, Surcharge, SurchargeHours};

/// Nine pieces at month boundaries: each belongs to its month in the contract's time zone, also when the clocks change.
#[test]
fn a_piece_is_in_the_month_of_the_contracts_clock() {
    let times = [
        "2023-03-01T04:00:00-05:00",
        "2023-03-15T00:00:00-04:00",
        "2023-03-31T23:59:00-04:00",
        "2023-04-01T00:00:00-04:00",
        "2023-04-01T00:01:00-04:00",
        "2023-04-15T00:00:00-04:00",
        "2023-04-30T23:59:00-04:00",
        "2023-05-01T00:00:00-04:00",
        "2023-05-01T00:01:00-04:00",
    ];
    let piece = |(nth, text): (usize, &&str)| Usage {
        name: format!("m-{nth}"),
        at: at(text),
        ..counted("pieces", 1).remove(0)
    };
    let usage: Vec<Usage> = times.iter().enumerate().map(piece).collect();
    let new_york = Tariff { time_zone: "America/New_York".into(), ..tariff([pieces("1", &[])]) };
    let months = ["2023-03", "2023-04", "2023-05"];
    assert_eq!(months.map(|it| total(&billed_in(it, &new_york, &usage, &[], 0))), ["3.00", "4.00", "2.00"]);
}

/// Twenty units at 0.002 for ten, ten seconds before the price changes: usage without a duration is priced at its start.
#[test]
fn a_piece_before_a_change_of_price_has_the_old_one() {
    let hours = |weekday| SurchargeHours { weekday, from_minute: 60, to_minute: 1_440 };
    let cheaper = Surcharge {
        name: "from one".into(),
        basis_points: -5_000,
        hours: (1..=7).map(hours).collect(),
        dates: Vec::new(),
        calendar_id: None,
    };
    let price = Price { per_count: 10, boundary: Boundary::Start, ..pieces("0.002", &[]) };
    let tariff = Tariff { surcharges: vec![cheaper], ..tariff([price]) };
    for (time, expected) in [("2026-03-02T00:59:50Z", "0.004"), ("2026-03-02T01:00:00Z", "0.002")] {
        let usage = Usage { at: at(time), ..counted("pieces", 20).remove(0) };
        costs(&tariff, &[usage], expected);
    }
}

/// 1.3 % of 800 without the first 250, and 2.0 for each of four events but two: 7.15 and 4.00.
#[test]
fn a_percentage_has_free_units_and_free_events() {
    let units = Price { name: "units".into(), free_count: 250, ..pieces("0.013", &[]) };
    let events = Price { name: "events".into(), free_count: 2, ..pieces("2", &[]) };
    let one = |price: &str, count| Usage { name: price.into(), ..counted(price, count).remove(0) };
    totals(&tariff([units, events]), &[one("units", 800), one("events", 4)], "11.15");
}

/// Ten blocks of a hundred at 1, then blocks of a thousand at 1. A price has packages of one size, so the larger ones are flat amounts
/// of bands that cost nothing else.
#[test]
fn blocks_of_two_sizes_are_bands_with_flat_amounts() {
    let bands: Vec<(u32, &str, &str)> = (1..=9).map(|nth| (nth * 1_000, "0", "1")).collect();
    let blocks = Price { per_count: 100, ..pieces("1", &bands) };
    totals(&tariff([blocks]), &counted("pieces", 5_325), "15.00");
}

/// A run that bills 5 at 10 and learns of two more charges 20 for them; the next three cost 30. Sixteen instead of fifteen make the whole
/// volume cheaper: 150 become 80.
#[test]
fn late_pieces_cost_the_difference_of_their_month() {
    let ten = tariff([pieces("10", &[])]);
    for (count, expected) in [(5, "50.00"), (7, "70.00"), (3, "30.00")] {
        totals(&ten, &counted("pieces", count), expected);
    }
    let volume = tariff([Price { band_rule: BandRule::Volume, ..pieces("10", &[(15, "5", "0")]) }]);
    for (count, expected) in [(15, "150.00"), (16, "80.00")] {
        totals(&volume, &counted("pieces", count), expected);
    }
}

/// There is no monthly maximum: upstream's caps of 125 and 170 have no counterpart in a contract.
#[test]
fn a_month_is_raised_to_its_minimum() {
    for (least, spent, expected) in
        [("1000", 100, "900.00 EUR"), ("150", 100, "50.00 EUR"), ("100", 100, "0.00 EUR")]
    {
        let minimum = Minimum {
            amount: euros(least),
            period: MinimumPeriod::Month,
            prorated: false,
            after_credits: false,
        };
        let tariff = Tariff { minimum: Some(minimum), ..tariff([pieces("1", &[])]) };
        let bill = billed_for(&tariff, &counted("pieces", spent));
        let rest = bill.lines.iter().find(|it| it.kind == LineKind::Minimum).map_or(0, |it| it.amount_micros);
        assert_eq!(Money { micros: rest, ..euros("0") }.to_string(), expected);
    }
}

/// Rounding per call (to cents, up to cents or to four places) against rounding per line. Trunkline rounds per line.
#[test]
fn money_could_be_rounded_elsewhere_and_would_be_another_sum() {
    let call = Exact::from_money(euros("0.10")).part(20, 60).unwrap();
    let thousand = |each: i64| each * 1_000 / 10_000;
    assert_eq!(thousand(call.round_half_up(10_000).unwrap()), 3_000);
    assert_eq!(thousand((call.numerator() / call.denominator() / 10_000 + 1) as i64 * 10_000), 4_000);
    assert_eq!(thousand(call.round_half_up(100).unwrap()), 3_330);
    totals(&tariff([time("0.10", 60, 1, 1)]), &talks(NOON, std::iter::repeat_n(20_000, 1_000)), "33.33");
}

/// Parts of a period by its own days: from 1 February in a period of 13 January to 13 February, and by months of thirty days.
#[test]
fn a_part_of_a_period_is_a_fraction_of_its_days() {
    for (of, days, expected) in
        [(31, 12, 387_096_774), (28, 12, 428_571_429), (30, 22, 733_333_333), (30, 8, 266_666_667)]
    {
        let part = Exact::from_money(euros("1000")).part(days, of).unwrap();
        assert_eq!(part.round_half_up(1), Some(expected), "{days}/{of}");
    }
    // 412 sales at 18.00 and 5 % of 152,340.00.
    let sales = Price { name: "sales".into(), ..pieces("18", &[]) };
    let share = Price { passed_basis_points: 500, ..Price::new("share", Measure::Passed, euros("0")) };
    let value = Usage { name: "v".into(), kind: passed("share", "152340"), ..counted("share", 1).remove(0) };
    totals(&tariff([sales, share]), &[counted("sales", 412).remove(0), value], "15033.00");
}
