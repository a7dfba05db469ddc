//! The rules alone: conversations under one price, and a month under a tariff with free time, bands, a surcharge and a minimum.

use std::collections::BTreeMap;
use std::time::Instant;

use serde_json::json;
use trunkline_billing_rules::{Billable, Meter, Month, Terms, Usage, UsageKind, Work, bill, rate};
use trunkline_model::facts::{
    Activity, Band, ContactFact, Contract, DirectoryFact, Measure, Minimum, MinimumPeriod, Price,
    ReleaseOutcome, Steps, Surcharge, SurchargeHours, Tariff, UsageUnit, WorkSpan,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, FactRecorder, euros, revision};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Timestamp};
use trunkline_rig::{Bar, BenchVerdict};

use super::per_second;
use crate::AnyError;

/// 2026-03-01T00:00Z.
pub const BEGIN: i64 = 1_772_323_200_000;
const CALLS_MAX: u64 = 200_000;
const ITEMS_PER_S_MIN: u64 = 200_000;

pub fn run(calls: u64, verdict: &mut BenchVerdict) -> Result<(), AnyError> {
    let calls = calls.min(CALLS_MAX);
    let bar = |count, took| [Bar::at_least("items_per_s", per_second(count, took), ITEMS_PER_S_MIN)];
    let terms = terms();
    let work: Vec<Work> = work(calls);
    let began = Instant::now();
    let item_count: usize = work.iter().map(|it| rate(&terms, it).len()).sum();
    let took = began.elapsed();
    let figures = json!({"items": item_count, "items_per_s": per_second(item_count as u64, took)});
    verdict.report("one price, the rules alone", figures, bar(item_count as u64, took));

    let (tariff, usage) = (tariff(), usage(calls));
    let ever = (Timestamp(0), Timestamp(i64::MAX));
    let billable = Billable {
        tariff: &tariff,
        currency: euros("1").currency,
        time_zone: "Europe/Berlin",
        calendars: &BTreeMap::new(),
        month: Month::parse("2026-03").ok_or("a month")?,
        counts: ever,
        contract: ever,
        closing: true,
        usage: &usage,
        kept: &[],
        spent_micros: 0,
    };
    let began = Instant::now();
    let bill = bill(&billable)?;
    let took = began.elapsed();
    let items: u64 = bill.lines.iter().map(|it| it.item_count).sum();
    let figures = json!({
        "items": items, "items_per_s": per_second(items, took), "ms": took.as_millis() as u64, "lines": bill.lines.len(),
    });
    let case = "a month with bands, free time, a night surcharge and a minimum, the rules alone";
    verdict.report(case, figures, bar(items, took));
    Ok(())
}

/// 0.48 EUR a minute in steps of 30 and 6 seconds.
pub fn contract() -> Contract {
    Contract {
        price: euros("0.48"),
        price_per_ms: Millis::from_secs(60),
        first_increment_ms: Millis::from_secs(30),
        increment_ms: Millis::from_secs(6),
        ..samples::contract("aurora")
    }
}

pub fn company() -> [DirectoryFact; 3] {
    [
        revision(1, 0),
        DirectoryFact::OperatorDefined(samples::operator()),
        DirectoryFact::CompanyDefined(samples::company("aurora")),
    ]
}

fn terms() -> Terms {
    let (mut terms, mut pen) = (Terms::default(), FactRecorder::default());
    let facts = company().into_iter().chain([DirectoryFact::ContractDefined(contract())]);
    facts.for_each(|fact| terms.fold(&pen.write(0, fact)));
    terms
}

/// The call with this number, and how long it takes.
pub fn call(n: u64) -> (Call, i64) {
    let talked = 20_000 + i64::try_from(n * 7_919 % 400_000).unwrap_or_default();
    (samples::call(&format!("{n:026}")), talked)
}

fn work(count: u64) -> Vec<Work> {
    let (mut meter, mut pen) = (Meter::default(), FactRecorder::default());
    let mut all = Vec::new();
    for n in 0..count {
        let (call, talked) = call(n);
        let at = BEGIN + i64::try_from(n).unwrap_or_default() * 43;
        let facts: [(i64, ContactFact); 3] = [
            (at, call.connected()),
            (at + talked, call.disconnected()),
            (at + talked, call.ended(ContactEndCause::Completed)),
        ];
        all.extend(facts.into_iter().flat_map(|(at, fact)| meter.fold_contact(&pen.write(at, fact))));
        all.extend(meter.fold_agents(&pen.outcome(at, [call.reserved(), call.accepted()])));
        all.extend(meter.fold_agents(&pen.outcome(at + talked, [call.released(ReleaseOutcome::Completed)])));
    }
    all.retain(|it| it.unit == Some(UsageUnit::TalkTime));
    all
}

fn tariff() -> Tariff {
    let band = |minutes: i64, price: &str| Band {
        above_ms: Millis::from_secs(minutes * 60),
        above_count: 0,
        price: euros(price),
        flat: euros("0"),
    };
    let talk = Price {
        steps: Steps { first_ms: Millis::from_secs(30), next_ms: Millis::from_secs(6), ..Steps::EXACT },
        free_ms: Millis::from_secs(500 * 60),
        short_ms: Millis::from_secs(10),
        bands: vec![band(10_000, "0.45"), band(100_000, "0.42")],
        ..Price::new("calls", Measure::ContactTime, euros("0.48"))
    };
    let night = Surcharge {
        name: "night".to_owned(),
        basis_points: 2_500,
        hours: (1..=7)
            .flat_map(|weekday| [(0, 360), (1_320, 1_440)].map(|(from, to)| (weekday, from, to)))
            .map(|(weekday, from_minute, to_minute)| SurchargeHours { weekday, from_minute, to_minute })
            .collect(),
        dates: Vec::new(),
        calendar_id: None,
    };
    let minimum = Minimum {
        amount: euros("25000"),
        period: MinimumPeriod::Month,
        prorated: false,
        after_credits: false,
    };
    Tariff { prices: vec![talk], surcharges: vec![night], minimum: Some(minimum), ..Tariff::default() }
}

fn usage(count: u64) -> Vec<Usage> {
    let one = |n: u64| {
        let talked = call(n).1;
        let from = Timestamp(BEGIN + i64::try_from(n * 2_600_000_000 / count).unwrap_or_default());
        Usage {
            name: format!("itm_{n}"),
            kind: UsageKind::Contact { served: true },
            at: from,
            queue_id: None,
            wrap_up_code: String::new(),
            spans: vec![WorkSpan::new(Activity::Talk, from, from + Millis(talked))],
            sliced: true,
            language: String::new(),
        }
    };
    (0..count).map(one).collect()
}
