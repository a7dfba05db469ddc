//! Published examples of prices, with their exact values.

mod adjustments;
mod edges;
mod engines;
mod overflow;
mod published;
mod times;

use std::collections::BTreeMap;

use crate::*;
use trunkline_model::facts::{Activity, Band, Measure, Price, Steps, Tariff, WorkSpan};
use trunkline_model::samples::euros;
use trunkline_model::vocabulary::{Exact, Millis, Money, Timestamp};

/// An instant of a zone with its offset, as `2026-03-02T17:30:00Z`.
#[track_caller]
fn at(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
}

const NOON: &str = "2026-03-02T12:00:00Z";

/// Consecutive contacts with these talk times in milliseconds.
fn talks(from: &str, lengths: impl IntoIterator<Item = i64>) -> Vec<Usage> {
    let mut from = at(from);
    let talk = |(n, ms): (usize, i64)| {
        let to = from + Millis(ms);
        let spans = vec![WorkSpan::new(Activity::Talk, from, to)];
        let usage = Usage {
            name: format!("t-{n:05}"),
            kind: UsageKind::Contact { served: true },
            at: from,
            queue_id: None,
            wrap_up_code: String::new(),
            spans,
            sliced: true,
            language: String::new(),
        };
        from = to;
        usage
    };
    lengths.into_iter().enumerate().map(talk).collect()
}

/// `count` units of usage without a duration.
fn counted(price: &str, count: u32) -> Vec<Usage> {
    let kind = UsageKind::Messages { price: price.to_owned(), count };
    vec![Usage { kind, spans: Vec::new(), ..talks(NOON, [0]).remove(0) }]
}

/// A cost in euros, for the price of that name.
fn passed(price: &str, value: &str) -> UsageKind {
    let value = euros(value);
    UsageKind::Passed { price: price.to_owned(), value: Exact::from_money(value), currency: value.currency }
}

fn time(price: &str, per_secs: i64, first_secs: i64, next_secs: i64) -> Price {
    Price {
        per_ms: Millis::from_secs(per_secs),
        steps: steps(first_secs, next_secs),
        ..Price::new("time", Measure::ContactTime, euros(price))
    }
}

fn steps(first_secs: i64, next_secs: i64) -> Steps {
    Steps { first_ms: Millis::from_secs(first_secs), next_ms: Millis::from_secs(next_secs), ..Steps::EXACT }
}

fn pieces(price: &str, bands: &[(u32, &str, &str)]) -> Price {
    let band = |(above_count, price, flat): &(u32, &str, &str)| Band {
        above_ms: Millis::ZERO,
        above_count: *above_count,
        price: euros(price),
        flat: euros(flat),
    };
    Price { bands: bands.iter().map(band).collect(), ..Price::new("pieces", Measure::Messages, euros(price)) }
}

fn tariff(prices: impl IntoIterator<Item = Price>) -> Tariff {
    Tariff { prices: prices.into_iter().collect(), ..Tariff::default() }
}

/// The bill of March 2026, or another month, under a contract that has always been in force.
#[track_caller]
fn billed_in(month: &str, tariff: &Tariff, usage: &[Usage], kept: &[TermResult], spent_micros: i64) -> Bill {
    let always = (Timestamp(0), Timestamp(i64::MAX));
    let billable = Billable {
        tariff,
        currency: euros("0").currency,
        time_zone: "UTC",
        calendars: &BTreeMap::new(),
        month: Month::parse(month).unwrap(),
        counts: always,
        contract: always,
        closing: true,
        usage,
        kept,
        spent_micros,
    };
    bill(&billable).unwrap()
}

#[track_caller]
fn billed_for(tariff: &Tariff, usage: &[Usage]) -> Bill {
    let bill = billed_in("2026-03", tariff, usage, &[], 0);
    for price in &tariff.prices {
        let balance = bill.balance(&price.name);
        let free: i64 = balance.free.values().sum();
        assert_eq!(balance.measured + balance.added, balance.charged + free, "{}", price.name);
    }
    bill
}

/// The exact sum of the lines, before rounding, must be this.
#[track_caller]
fn costs(tariff: &Tariff, usage: &[Usage], expected: &str) {
    let bill = billed_for(tariff, usage);
    let exact = bill.lines.iter().try_fold(Exact::ZERO, |sum, it| sum.checked_add(it.exact)).unwrap();
    assert_eq!(exact, Exact::from_money(euros(expected)), "{:?}", bill.lines);
}

/// The total, rounded by the line, must be this.
#[track_caller]
fn totals(tariff: &Tariff, usage: &[Usage], expected: &str) {
    assert_eq!(total(&billed_for(tariff, usage)), expected);
}

fn total(bill: &Bill) -> String {
    let sum = Money { micros: bill.total_micros, ..euros("0") }.to_string();
    sum.trim_end_matches(" EUR").to_owned()
}
