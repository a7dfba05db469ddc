//! Bands, packages, steps and calls as other billing programs and price lists have them.

use super::*;
use trunkline_model::facts::{BandRule, Due, Fee};

#[test]
fn bands_are_graduated_or_for_the_whole_volume() {
    let minutes = |rule| {
        let band = |minutes: i64, price: &str| Band {
            above_ms: Millis(minutes * 60_000),
            above_count: 0,
            price: euros(price),
            flat: euros("0"),
        };
        let bands = vec![band(10_000, "0.45"), band(50_000, "0.40")];
        tariff([Price { bands, band_rule: rule, ..time("0.50", 60, 1, 1) }])
    };
    let rows = [
        (9_999, "4999.50", "4999.50"),
        (10_000, "5000.00", "5000.00"),
        (10_001, "5000.45", "4500.45"),
        (11_112, "5500.40", "5000.40"),
        (50_000, "23000.00", "22500.00"),
        (50_001, "23000.40", "20000.40"),
        (56_251, "25500.40", "22500.40"),
        (80_000, "35000.00", "32000.00"),
    ];
    for (count, graduated, volume) in rows {
        // In pieces of a quarter-hour, and the rest: a month has 44,640 minutes, so twenty at a time.
        let lengths = std::iter::repeat_n(900_000, count / 15).chain([(count as i64 % 15) * 60_000]);
        let mut usage = talks("2026-03-01T00:00:00Z", lengths);
        for (n, usage) in usage.iter_mut().enumerate() {
            let from = at("2026-03-01T00:00:00Z") + Millis(n as i64 / 20 * 900_000);
            let length = usage.spans[0].to.since(usage.spans[0].from);
            (usage.at, usage.spans[0].from, usage.spans[0].to) = (from, from, from + length);
        }
        totals(&minutes(BandRule::Graduated), &usage, graduated);
        totals(&minutes(BandRule::Volume), &usage, volume);
    }
}

#[test]
fn bands_have_flat_amounts() {
    let graduated = tariff([pieces("0", &[(0, "10", "2"), (10, "5", "3"), (20, "5", "3")])]);
    for (count, expected) in
        [(0, "2.00"), (1, "12.00"), (10, "102.00"), (11, "110.00"), (12, "115.00"), (21, "163.00")]
    {
        totals(&graduated, &counted("pieces", count), expected);
    }
    let bands = [(0, "2", "10"), (100, "1", "0"), (200, "0.50", "50")];
    let volume = tariff([Price { band_rule: BandRule::Volume, ..pieces("0", &bands) }]);
    for (count, expected) in
        [(0, "10.00"), (1, "12.00"), (100, "210.00"), (101, "101.00"), (200, "200.00"), (300, "200.00")]
    {
        totals(&volume, &counted("pieces", count), expected);
    }
    // Half a unit is half a minute.
    let band = |above: i64, price: &str, flat: &str| Band {
        above_ms: Millis(above * 60_000),
        above_count: 0,
        price: euros(price),
        flat: euros(flat),
    };
    let bands = vec![band(0, "2", "10"), band(100, "1", "0"), band(200, "0.50", "50")];
    let volume = tariff([Price { bands, band_rule: BandRule::Volume, ..time("0", 60, 1, 1) }]);
    totals(&volume, &talks(NOON, [6_030_000]), "100.50");
}

#[test]
fn packages_are_sold_whole() {
    for (free_count, expected) in [(0, "1300.00"), (10, "1200.00"), (200, "0.00")] {
        let package = Price { per_count: 10, free_count, ..pieces("100", &[]) };
        totals(&tariff([package]), &counted("pieces", 121), expected);
    }
    for (price, expected) in [("0.002", "0.004"), ("0.001", "0.002")] {
        costs(&tariff([Price { per_count: 10, ..pieces(price, &[]) }]), &counted("pieces", 20), expected);
    }
}

/// 1000 calls of 20 s at 0.10 a minute cost 33.33, and not 30.00 as when each is rounded to cents.
#[test]
fn money_is_rounded_once_a_line() {
    let calls = |count, ms| talks(NOON, std::iter::repeat_n(ms, count));
    totals(&tariff([time("0.10", 60, 1, 1)]), &calls(1000, 20_000), "33.33");
    totals(&tariff([time("0.125", 60, 60, 60)]), &calls(1000, 60_000), "125.00");
    for (price, expected) in
        [("0.125", "0.13"), ("0.135", "0.14"), ("0.145", "0.15"), ("1.005", "1.01"), ("2.675", "2.68")]
    {
        totals(&tariff([pieces(price, &[])]), &counted("pieces", 1), expected);
    }
    let month = [(400, 61), (300, 85), (200, 30), (100, 5)];
    let month = || month.iter().flat_map(|(count, secs)| std::iter::repeat_n(secs * 1_000, *count));
    for (first, next, expected) in [
        (1, 1, "11280.00"),
        (6, 6, "12000.00"),
        (30, 6, "12480.00"),
        (60, 1, "13580.00"),
        (60, 6, "14280.00"),
        (20, 20, "14400.00"),
        (30, 30, "14400.00"),
        (60, 60, "20400.00"),
    ] {
        totals(&tariff([time("12", 60, first, next)]), &talks(NOON, month()), expected);
    }
}

/// A price for each contact, one for its first minute, and one for what is beyond.
fn by_call(connect: &str, first: (&str, i64), then: (&str, i64)) -> Tariff {
    let minute = Millis::from_secs(60);
    tariff([
        Price::new("connect", Measure::Contacts, euros(connect)),
        Price { name: "first".into(), length_ms_max: minute, ..time(first.0, 60, first.1, first.1) },
        Price { name: "then".into(), after_ms: minute, ..time(then.0, 60, then.1, then.1) },
    ])
}

#[test]
fn calls_cost_what_a_telephone_company_charges() {
    let (ten, twenty, forty) = (
        by_call("0.2", ("0.1", 60), ("0.05", 1)),
        by_call("0.4", ("0.2", 60), ("0.1", 1)),
        by_call("0.8", ("0.4", 30), ("0.2", 10)),
    );
    let call = |secs: i64| talks(NOON, [secs * 1_000]);
    costs(&twenty, &call(20), "0.6");
    // 0.6 and 25 s at 0.1 a minute: 0.641666…, which upstream has as 0.6418.
    let exact = billed_for(&twenty, &call(85))
        .lines
        .iter()
        .try_fold(Exact::ZERO, |sum, it| sum.checked_add(it.exact));
    assert_eq!(exact.unwrap(), Exact::new(3_850_000, 6).unwrap());
    costs(&forty, &call(20), "1.0");
    costs(&forty, &call(85), "1.3");
    costs(&forty, &call(600), "3.0");
    // Upstream has 0.3249 and 0.3498, because it rounds every second.
    costs(&ten, &call(90), "0.325");
    costs(&ten, &call(120), "0.35");

    let second = |price: &str| time(price, 1, 1, 1);
    costs(&tariff([second("0.01")]), &call(50), "0.5");
    let capped = Price { length_ms_max: Millis::from_secs(62), ..second("0.01") };
    costs(&tariff([capped]), &call(70), "0.62");
    costs(&tariff([second("0.01")]), &call(70), "0.7");
    let capped = Price { length_ms_max: Millis::from_secs(10), ..second("1") };
    costs(&tariff([capped]), &call(1_800), "10");
    costs(&tariff([second("1")]), &call(1_800), "1800");
    costs(&tariff([second("1")]), &call(90), "90");
    costs(&tariff([second("1")]), &call(0), "0");
    costs(&tariff([second("0.5")]), &call(3_621), "1810.5");
    costs(&tariff([second("0.5")]), &call(110), "55");
    costs(&tariff([second("0.5")]), &call(30), "15");
    costs(&tariff([time("1", 1, 60, 1)]), &call(132), "132");
    costs(&tariff([time("1", 1, 60, 1)]), &call(85), "85");
    costs(&tariff([time("1", 1, 60, 60)]), &call(1), "60");
    costs(&tariff([time("0.1", 60, 1, 1)]), &call(180), "0.3");
    costs(&tariff([time("0.02", 60, 1, 1)]), &call(600), "0.2");
    costs(&tariff([time("0.01", 60, 1, 1)]), &call(600), "0.1");
    let connect = Price::new("connect", Measure::Contacts, euros("0.15"));
    costs(&tariff([connect, time("0.05", 60, 1, 1)]), &call(24), "0.17");
    // To one decimal, up or down, upstream has 0.4 and 0.3. A line has the exact amount, rounded to cents.
    costs(&tariff([second("0.033")]), &call(10), "0.33");
    for (secs, expected) in [(32, "0.0036"), (57, "0.006"), (75, "0.0078")] {
        costs(&tariff([time("0.006", 60, 30, 6)]), &call(secs), expected);
    }
}

/// The call that began earlier gets the free minute, whatever the input order.
#[test]
fn what_is_free_goes_to_the_first_calls() {
    let free = tariff([Price { free_ms: Millis::from_secs(60), ..time("0.6", 60, 1, 1) }]);
    let mut calls = talks("2026-03-02T15:15:00Z", [120_000, 120_000]);
    calls.reverse();
    let bill = billed_for(&free, &calls);
    let charged: Vec<_> = bill.charges["time"].iter().map(|it| (it.usage.as_str(), it.charged())).collect();
    assert_eq!((charged, total(&bill)), (vec![("t-00000", 60_000), ("t-00001", 120_000)], "1.80".to_owned()));
    assert_eq!(bill.balance("time").free[&Free::Allowance], 60_000);

    // The first thirty calls of a month that end within half a minute are free, the others cost a minute.
    let short = Price { short_ms: Millis(30_001), short_count_max: 30, ..time("1", 60, 60, 60) };
    totals(&tariff([short]), &talks(NOON, std::iter::repeat_n(20_000, 32)), "2.00");
}

#[test]
fn a_month_has_all_its_lines() {
    let amount = |name: &str, measure, price: &str| Price::new(name, measure, euros(price));
    let hours = |name: &str, price: &str| Price {
        per_ms: Millis(3_600_000),
        ..amount(name, Measure::TeamTime, price)
    };
    let passed = |price: &str, value: &str| Usage {
        name: format!("p-{price}"),
        kind: super::passed(price, value),
        ..talks(NOON, [0]).remove(0)
    };
    let session = |secs: i64| Usage {
        name: "s".into(),
        kind: UsageKind::Session,
        ..talks(NOON, [secs * 1_000]).remove(0)
    };
    for (price, usage, expected) in [
        (time("0.48", 60, 1, 1), talks(NOON, [247_416_000]), "1979.33"),
        (time("0.50", 60, 1, 1), talks(NOON, [233_400_000]), "1945.00"),
        (time("0.04", 60, 1, 1), talks(NOON, [367_200_000]), "244.80"),
        (amount("sms", Measure::Messages, "0.06"), counted("sms", 1_450), "87.00"),
        (hours("hours", "14.20"), vec![session(2_304_900)], "9091.55"),
        (hours("training", "9.00"), vec![session(230_400)], "576.00"),
        (amount("telecom", Measure::Passed, "0"), vec![passed("telecom", "312.47")], "312.47"),
        // A part of the sales: 5 % of 152,340.00.
        (
            Price { passed_basis_points: 500, ..amount("sales", Measure::Passed, "0") },
            vec![passed("sales", "152340")],
            "7617.00",
        ),
        (amount("sold", Measure::Messages, "18"), counted("sold", 412), "7416.00"),
    ] {
        totals(&tariff([price]), &usage, expected);
    }
    let seats =
        Fee { name: "seats".into(), price: euros("1900"), unit_count: 12, due: Due::Monthly, prorated: true };
    let fixed = Tariff { fees: vec![seats], ..Tariff::default() };
    totals(&fixed, &[], "22800.00");
}
