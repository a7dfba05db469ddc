//! The time of a month adds up: nothing that was worked is lost, and nothing counts twice.

use proptest::prelude::*;

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{Contract, Measure, Price, Steps, Tariff, UsageUnit};
use trunkline_model::samples::{self, Call, euros};
use trunkline_model::vocabulary::Millis;

/// One call a quarter of an hour: its ring, talk, hold and wrap-up in milliseconds.
type Story = (i64, i64, i64, i64);

/// The work of consecutive calls that one agent answered, spanning the end of January.
fn work(stories: &[Story]) -> Vec<Work> {
    let mut logs = Logs::default();
    for (n, (ring, talk, hold, wrap_up)) in (1..).zip(stories) {
        let begin = 31 * DAY - 3_600_000 - 900_000 * (stories.len() as i64 / 2 - i64::from(n));
        let call: Call = call(n);
        let answered = begin + ring;
        let end = answered + talk + hold;
        logs.agents(begin, [call.reserved()]).answer(answered, &call);
        logs.agents(answered + talk, [call.held(true)]).agents(end, [call.held(false)]);
        logs.wrap_up((end, end + wrap_up), &call, "");
    }
    logs.work
}

fn balances(terms: &Terms, work: &[Work]) -> [WorkBalance; 2] {
    let ledger = charge(terms, work.iter().cloned());
    let mut unpriced = Unpriced::default();
    work.iter().for_each(|it| unpriced.note(terms, it));
    ["1970-01", "1970-02"].map(|month| {
        let month = Month::parse(month).unwrap();
        let balance = work_balance(terms, &[&ledger], [&unpriced], &company(), month).unwrap();
        let invoice = invoice(terms, &ledger, &company(), month).unwrap();
        let charged = balance.parts.iter().filter(|((fate, _), _)| *fate == Fate::Charged);
        let charged: Millis = charged.map(|(_, count)| count.measured_ms).sum();
        // What is charged and what rounding added is the time on the invoice, unless pieces are charged.
        let billed: Millis = invoice.lines.iter().map(|it| it.billed_ms).sum();
        if invoice.lines.iter().all(|it| it.piece_count == 0) {
            assert_eq!(charged + balance.rounding_ms, billed, "{balance:?}");
        }
        balance
    })
}

fn tariff(prices: Vec<Price>) -> Contract {
    let tariff = Tariff { prices, ..Tariff::default() };
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

fn minutes(name: &str) -> Price {
    Price::new(name, Measure::ContactTime, euros("1"))
}

proptest! {
    #[test]
    fn worked_time_is_charged_free_or_suspended(
        stories in proptest::collection::vec((0..20_000_i64, 1..400_000_i64, 0..60_000_i64, 0..90_000_i64), 1..12),
        step_ms in 1..90_000_i64,
        free_ms in 0..600_000_i64,
        short_ms in 0..120_000_i64,
        after_ms in 1..200_000_i64,
    ) {
        let work = work(&stories);
        let steps = Steps { first_ms: Millis(step_ms), next_ms: Millis(step_ms / 2 + 1), ..Steps::EXACT };
        let (free_ms, short_ms, after_ms) = (Millis(free_ms), Millis(short_ms), Millis(after_ms));
        let rung: i64 = stories.iter().map(|it| it.0).sum();
        let worked: i64 = stories.iter().map(|it| it.1 + it.2 + it.3).sum();
        let single = |unit| contract(unit, "1", 60, (step_ms, step_ms), "0");
        // Under a tariff ringing is work too, which is free unless a price counts it.
        for (name, contracts, expected) in [
            ("no contract", vec![], worked),
            ("talk", vec![single(UsageUnit::TalkTime)], worked),
            ("work", vec![single(UsageUnit::WorkTime)], worked),
            ("sessions", vec![single(UsageUnit::SignedInTime)], worked),
            ("rounded", vec![tariff(vec![Price { steps, free_ms, short_ms, ..minutes("a") }])], worked + rung),
            (
                "first and rest",
                vec![tariff(vec![
                    Price { length_ms_max: after_ms, ..minutes("a") },
                    Price { after_ms, ..minutes("b") },
                ])],
                worked + rung,
            ),
            ("pieces", vec![tariff(vec![Price::new("a", Measure::Contacts, euros("1"))])], worked + rung),
            ("hours", vec![tariff(vec![Price::new("a", Measure::TeamTime, euros("1"))])], worked + rung),
        ] {
            let (terms, _) = defined(contracts.into_iter().map(|it| (0, it)));
            let sum: Millis = balances(&terms, &work).iter().map(WorkBalance::worked_ms).sum();
            prop_assert_eq!(sum, Millis(expected), "{}", name);
        }
    }
}

#[test]
fn a_balance_says_why_time_is_free_or_waits() {
    let work = work(&[(3_000, 26_000, 5_000, 20_000)]);
    let told = |contracts: Vec<Contract>| {
        let (terms, _) = defined(contracts.into_iter().map(|it| (0, it)));
        let parts = balances(&terms, &work).into_iter().flat_map(|it| it.parts);
        let parts = parts
            .map(|((fate, reason), count)| format!("{fate:?} {} s {reason}", count.measured_ms.0 / 1_000));
        parts.collect::<Vec<_>>()
    };
    assert_eq!(told(vec![]), ["Suspended 51 s no contract is for it"]);
    assert_eq!(
        told(vec![contract(UsageUnit::TalkTime, "1", 60, (60_000, 60_000), "0")]),
        ["Charged 31 s ", "Free 20 s the contract does not charge this activity"]
    );
    let short = Price { short_ms: Millis(60_000), ..minutes("a") };
    assert_eq!(
        told(vec![tariff(vec![short])]),
        ["Free 51 s short contacts are free", "Free 3 s the price does not count this activity"]
    );
}
