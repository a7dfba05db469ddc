//! Time-dependent prices, and work that spans a price change.

use super::*;
use trunkline_model::facts::{Boundary, Combined, Simultaneous, Surcharge, SurchargeHours};

fn surcharge(name: &str, basis_points: i32, hours: &[(u8, u16, u16)], dates: &[&str]) -> Surcharge {
    let hours = hours.iter().map(|&(weekday, from, to)| SurchargeHours {
        weekday,
        from_minute: from * 60,
        to_minute: to * 60,
    });
    Surcharge {
        name: name.into(),
        basis_points,
        hours: hours.collect(),
        dates: dates.iter().map(ToString::to_string).collect(),
        calendar_id: None,
    }
}

/// Every day of the week, from one hour to another.
fn daily(from: u16, to: u16) -> Vec<(u8, u16, u16)> {
    (1..=7).map(|day| (day, from, to)).collect()
}

fn with(surcharges: Vec<Surcharge>, price: Price) -> Tariff {
    Tariff { surcharges, ..tariff([price]) }
}

#[test]
fn a_call_over_a_surcharge_is_split_or_priced_at_its_start() {
    let evening = |boundary| {
        with(
            vec![surcharge("evening", 2_500, &daily(20, 24), &[])],
            Price { boundary, ..time("0.50", 60, 1, 1) },
        )
    };
    let call = talks("2026-03-02T19:59:30Z", [150_000]);
    costs(&evening(Boundary::Start), &call, "1.25");
    costs(&evening(Boundary::Split), &call, "1.5");
}

#[test]
fn a_calendars_yearly_holidays_are_surcharged_in_every_year() {
    use trunkline_model::facts::Calendar;

    let calendar = Calendar {
        calendar_id: trunkline_model::samples::id("cal_holidays"),
        name: String::new(),
        time_zone: "UTC".to_owned(),
        open: Vec::new(),
        closed_dates: vec!["12-31..01-02".to_owned()],
        open_dates: Vec::new(),
        special_days: Vec::new(),
    };
    let holidays = Surcharge {
        calendar_id: Some(calendar.calendar_id.clone()),
        ..surcharge("holidays", 10_000, &[], &[])
    };
    let calendars = BTreeMap::from([(calendar.calendar_id.clone(), calendar)]);
    let surcharges =
        crate::Surcharges::new(&with(vec![holidays], time("1", 1, 1, 1)), "UTC", &calendars).unwrap();
    let days = ["2026-12-30", "2026-12-31", "2027-01-02", "2027-01-03", "2031-01-01"];
    let factors = days.map(|day| surcharges.factor_at(at(&format!("{day}T12:00:00Z"))));
    assert_eq!(factors, [10_000, 20_000, 20_000, 10_000, 20_000]);
}

/// One second costs 1 by day, and half of it from six in the evening to midnight.
#[test]
fn an_evening_is_cheaper() {
    let half = |boundary| {
        let price = Price { boundary, ..time("1", 1, 1, 1) };
        let connect = Price::new("connect", Measure::Contacts, euros("1"));
        Tariff {
            prices: vec![connect, price],
            ..with(vec![surcharge("evening", -5_000, &daily(18, 24), &[])], time("0", 1, 1, 1))
        }
    };
    costs(&half(Boundary::Split), &talks("2026-03-02T17:30:00Z", [3_600_000]), "2701");
    let mut without = half(Boundary::Split);
    without.prices.remove(0);
    costs(&without, &talks("2026-03-02T17:30:00Z", [3_600_000]), "2700");
    costs(&without, &talks("2026-03-02T23:50:00Z", [2_400_000]), "2100");
    costs(&without, &talks("2026-03-02T23:50:00Z", [30_000]), "15");
}

#[test]
fn a_long_shift_has_as_many_parts_as_prices() {
    let weekdays: Vec<_> = (1..=5).map(|day| (day, 18, 24)).collect();
    let surcharges = vec![
        surcharge("evening", 1_000, &weekdays, &[]),
        surcharge("weekend", 5_000, &[(6, 0, 24), (7, 0, 24)], &[]),
    ];
    let tariff = with(surcharges, time("1", 1, 1, 1));
    for (from, to, count) in [
        ("2012-02-02T17:30:00Z", "2012-02-02T18:30:00Z", 2),
        ("2012-02-27T23:50:00Z", "2012-02-28T18:10:00Z", 3),
        ("2012-02-27T09:50:00Z", "2012-02-28T18:10:00Z", 4),
        ("2012-02-20T09:50:00Z", "2012-02-23T18:10:00Z", 8),
        ("2012-02-24T09:50:00Z", "2012-02-27T18:10:00Z", 5),
    ] {
        let shift = talks(from, [at(to).since(at(from)).0]);
        let bill = billed_in("2012-02", &tariff, &shift, &[], 0);
        assert_eq!(bill.charges["time"][0].portions.len(), count, "{from}");
    }
}

#[test]
fn surcharges_at_the_same_time_add_up_or_the_highest_counts() {
    let surcharges = vec![
        surcharge("night", 2_500, &daily(0, 6), &[]),
        surcharge("holiday", 10_000, &[], &["2026-05-01"]),
    ];
    let night = talks("2026-05-01T03:00:00Z", [60_000]);
    for (combined, expected) in [(Combined::Highest, "2.00"), (Combined::Added, "2.25")] {
        let tariff =
            Tariff { surcharges_combined: combined, ..with(surcharges.clone(), time("1", 60, 1, 1)) };
        assert_eq!(total(&billed_in("2026-05", &tariff, &night, &[], 0)), expected);
    }
}

/// The price goes from 0.48 to 0.50 at midnight; the call began 20 s before and takes 100 s, which are charged as 102 s.
#[test]
fn a_call_over_a_change_of_price_is_split_or_priced_at_its_start() {
    let call = talks("2026-03-14T23:59:40Z", [100_000]);
    let midnight = at("2026-03-15T00:00:00Z");
    let both = |boundary| {
        let part = |price: &str, counts| {
            let tariff = tariff([Price { boundary, ..time(price, 60, 30, 6) }]);
            let it = Billable {
                tariff: &tariff,
                currency: euros("0").currency,
                time_zone: "UTC",
                calendars: &BTreeMap::new(),
                month: Month::parse("2026-03").unwrap(),
                counts,
                contract: (Timestamp(0), Timestamp(i64::MAX)),
                closing: false,
                usage: &call,
                kept: &[],
                spent_micros: 0,
            };
            bill(&it)
                .unwrap()
                .lines
                .iter()
                .try_fold(Exact::ZERO, |sum, it| sum.checked_add(it.exact))
                .unwrap()
        };
        let before = part("0.48", (Timestamp(0), midnight));
        before.checked_add(part("0.50", (midnight, Timestamp(i64::MAX)))).unwrap()
    };
    assert_eq!(both(Boundary::Start), Exact::from_money(euros("0.816")));
    assert_eq!(both(Boundary::Split), Exact::new(2_530_000, 3).unwrap());
}

/// A night shift of eight hours by the clock has seven or nine when the clocks change.
#[test]
fn a_shift_has_the_hours_that_were_worked() {
    let hours = |month: &str, from: &str, to: &str| {
        let hour = Price { per_ms: Millis(3_600_000), ..Price::new("hours", Measure::TeamTime, euros("1")) };
        let berlin = Tariff { time_zone: "Europe/Berlin".into(), ..tariff([hour]) };
        let shift = Usage { kind: UsageKind::Session, ..talks(from, [at(to).since(at(from)).0]).remove(0) };
        total(&billed_in(month, &berlin, &[shift], &[], 0))
    };
    assert_eq!(hours("2026-03", "2026-03-28T22:00:00+01:00", "2026-03-29T06:00:00+02:00"), "7.00");
    assert_eq!(hours("2026-10", "2026-10-24T22:00:00+02:00", "2026-10-25T06:00:00+01:00"), "9.00");
    // Two hours of the last night of October are in October, six are in November.
    let (from, to) = ("2026-10-31T22:00:00+01:00", "2026-11-01T06:00:00+01:00");
    assert_eq!([hours("2026-10", from, to), hours("2026-11", from, to)], ["2.00", "6.00"]);
}

/// On the night the clocks go back, the hour from two to three comes twice.
#[test]
fn a_surcharge_counts_by_the_clock_on_the_wall() {
    let night = vec![surcharge("night", 10_000, &daily(2, 3), &[])];
    let berlin = Tariff { time_zone: "Europe/Berlin".into(), ..with(night, time("1", 3_600, 1, 1)) };
    let call = |from: &str| talks(from, [4 * 3_600_000]);
    assert_eq!(total(&billed_in("2026-10", &berlin, &call("2026-10-25T01:00:00+02:00"), &[], 0)), "6.00");
    assert_eq!(total(&billed_in("2026-03", &berlin, &call("2026-03-29T01:00:00+01:00"), &[], 0)), "4.00");
    assert_eq!(total(&billed_in("2026-03", &berlin, &call("2026-03-28T01:00:00+01:00"), &[], 0)), "5.00");
}

/// Three chats at once, ten seconds long: an agent's second is charged once, unless the contract says each.
#[test]
fn an_agents_second_is_divided_among_its_contacts() {
    let chats = |simultaneous| {
        let price = tariff([Price { simultaneous, ..time("60", 60, 1, 1) }]);
        let mut chats = talks(NOON, [10_000, 10_000, 10_000]);
        for (place, chat) in (0..).zip(&mut chats) {
            chat.at = at(NOON);
            let span = WorkSpan::new(Activity::Talk, at(NOON), at(NOON) + Millis(10_000));
            chat.spans = vec![WorkSpan { at_once: 3, place, ..span }];
        }
        let bill = billed_for(&price, &chats);
        (bill.balance("time").charged, bill.balance("time").free.get(&Free::Shared).copied())
    };
    // Each chat is charged whole seconds: 3.33 s are 4 s.
    assert_eq!(chats(Simultaneous::Shared), (12_000, Some(20_000)));
    assert_eq!(chats(Simultaneous::Each), (30_000, None));
}
