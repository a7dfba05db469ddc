//! A contract with several prices.

use trunkline_model::facts::{
    Activity, Band, BandRule, Boundary, Combined, Contract, Credit, DirectoryFact, Due, Fee, Measure,
    Minimum, MinimumPeriod, Price, PricedPer, Rounding, Seconds, Simultaneous, Steps, Surcharge,
    SurchargeHours, Tariff,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::Millis;

use super::{NOON, Sample, euros, id};

const PROSE: &str =
    "contract ctr_aurora version 1 of cmp_aurora defined: prices for calls, sales and carrier; seats";

fn contract(tariff: Tariff) -> Contract {
    Contract { effective_at: NOON, tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

pub fn tariff_contract() -> Sample<DirectoryFact> {
    ("tariff", DirectoryFact::ContractDefined(contract(tariff())), PROSE)
}

/// With the terms of schema version 15.
pub fn contract_with_terms() -> Sample<DirectoryFact> {
    let prices = tariff().prices.into_iter().map(|it| Price { bands_count_free: true, ..it }).collect();
    let terms = contract(Tariff { prices, credits_include_top_up: true, ..tariff() });
    ("terms", DirectoryFact::ContractDefined(Contract { priced_per: PricedPer::Segment, ..terms }), PROSE)
}

fn tariff() -> Tariff {
    let queue = id("que_aurora");
    let calls = Price {
        queues: vec![queue],
        activities: vec![Activity::Talk, Activity::Hold],
        simultaneous: Simultaneous::Each,
        steps: Steps {
            first_ms: Millis(30_000),
            next_ms: Millis(6_000),
            rounding: Rounding::Nearest,
            seconds: Seconds::Up,
        },
        after_ms: Millis(5_000),
        length_ms_max: Millis(3_600_000),
        short_ms: Millis(10_000),
        short_count_max: 30,
        free_ms: Millis(600_000),
        bands: vec![Band {
            above_ms: Millis(6_000_000),
            above_count: 0,
            price: euros(450_000),
            flat: euros(50_000_000),
        }],
        band_rule: BandRule::Volume,
        boundary: Boundary::Start,
        ..Price::new("calls", Measure::ContactTime, euros(480_000))
    };
    let sales = Price {
        wrap_up_codes: vec!["sale".to_owned()],
        per_count: 10,
        free_count: 5,
        ..Price::new("sales", Measure::Results, euros(18_000_000))
    };
    let carrier = Price { passed_basis_points: 11_000, ..Price::new("carrier", Measure::Passed, euros(0)) };
    let seats = Fee {
        name: "seats".to_owned(),
        price: euros(1_900_000_000),
        unit_count: 12,
        due: Due::Once,
        prorated: true,
    };
    let night = Surcharge {
        name: "night".to_owned(),
        basis_points: 2_500,
        hours: vec![SurchargeHours { weekday: 1, from_minute: 0, to_minute: 360 }],
        dates: vec!["2026-12-25".to_owned()],
        calendar_id: Some(id("cal_holidays")),
    };
    let credit = Credit {
        term: "answered in time".to_owned(),
        bonus: true,
        point_basis_points: 200,
        whole_points: true,
        prices: vec!["calls".to_owned()],
        limit_basis_points: 1_000,
        contact_count_max: 9_000,
    };
    Tariff {
        time_zone: "Europe/Berlin".to_owned(),
        prices: vec![calls, sales, carrier],
        fees: vec![seats],
        surcharges: vec![night],
        surcharges_combined: Combined::Added,
        minimum: Some(Minimum {
            amount: euros(25_000_000_000),
            period: MinimumPeriod::Quarter,
            prorated: true,
            after_credits: true,
        }),
        credits: vec![credit],
        credit_limit_basis_points: 1_500,
        credits_include_top_up: false,
    }
}
