//! A contact with several agents is priced once. The facts of both logs go through the fold, the rating and the ledger.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Boundary, Contract, Measure, Price, PricedPer, ReleaseOutcome, Steps, Tariff, UsageUnit,
};
use trunkline_model::samples::{self, Call, euros, id};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// Midnight before 1 February 1970 in Berlin.
const FEBRUARY: i64 = 31 * DAY - 3_600_000;

/// One agent's part in the contact. Times are seconds from its beginning.
#[derive(Clone, Copy)]
struct Part {
    queue: &'static str,
    answers: i64,
    /// Until then the agent only talks to a colleague.
    joins: i64,
    leaves: i64,
    wrap_up: i64,
    code: &'static str,
}

fn talks(answers: i64, leaves: i64, code: &'static str) -> Part {
    Part { queue: "que_one", answers, joins: answers, leaves, wrap_up: 0, code }
}

fn work(at: i64, parts: &[Part]) -> Vec<Work> {
    let (mut logs, ms) = (Logs::default(), |secs: i64| at + secs * 1_000);
    for (nth, part) in parts.iter().enumerate() {
        let (offer_id, agent_id) = (id(&format!("ofr_{nth}")), id(&format!("agt_{nth}")));
        let call = Call { offer_id, agent_id, queue_id: id(part.queue), ..call(1) };
        let (answers, joins, leaves) = (ms(part.answers), ms(part.joins), ms(part.leaves));
        if joins == answers {
            logs.answer(answers, &call);
        } else {
            logs.agents(answers, [call.reserved(), call.accepted(), call.consulting()]);
            logs.contacts(answers, [call.consultation_began()]);
        }
        if joins == leaves {
            logs.contacts(leaves, [call.consultation_ended()]);
            logs.agents(leaves, [call.released(ReleaseOutcome::CallerGone)]);
            continue;
        }
        if joins > answers {
            logs.contacts(joins, [call.joined()]).agents(joins, [call.held(false)]);
        }
        logs.wrap_up((leaves, ms(part.leaves + part.wrap_up)), &call, part.code);
    }
    logs.work
}

fn tariff(prices: impl IntoIterator<Item = Price>) -> Contract {
    let tariff = Tariff { prices: prices.into_iter().collect(), ..Tariff::default() };
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

/// Contact time in steps of 60 and 6 seconds.
fn time() -> Price {
    let steps = Steps { first_ms: Millis(60_000), next_ms: Millis(6_000), ..Steps::EXACT };
    Price { steps, ..Price::new("time", Measure::ContactTime, euros("0.60")) }
}

fn calls() -> Price {
    Price::new("calls", Measure::Contacts, euros("2"))
}

fn sales() -> Price {
    Price { wrap_up_codes: vec!["sale".to_owned()], ..Price::new("sales", Measure::Results, euros("18")) }
}

fn one_price() -> Contract {
    contract(UsageUnit::WorkTime, "0.60", 60, (60_000, 6_000), "0")
}

/// The lines of January and of February as `version/name seconds or pieces`, and how often the contact is counted.
#[track_caller]
fn check(versions: &[Contract], at: i64, parts: &[Part], expected: [&str; 2], contact_count: usize) {
    let (terms, _) = defined(versions.iter().map(|it| (0, it.clone())));
    let ledger = charge(&terms, work(at, parts));
    let months = ["1970-01", "1970-02"].map(|it| Month::parse(it).unwrap());
    let lines = months.map(|month| {
        let lines = invoice(&terms, &ledger, &company(), month).unwrap().lines;
        let lines = lines.iter().map(|it| {
            let name = it.line_id.trim_start_matches("ctr_aurora/");
            format!("{name} {}", it.piece_count.max(it.billed_ms.0 as u64 / 1_000))
        });
        lines.collect::<Vec<_>>().join(", ")
    });
    assert_eq!(lines, expected);
    let counted = months.map(|month| contacts_invoiced(&terms, &ledger, &company(), month).unwrap().len());
    assert_eq!(counted.iter().sum::<usize>(), contact_count);
    let balances =
        months.map(|month| work_balance(&terms, &[&ledger], [], &company(), month).unwrap().worked_ms());
    let worked: i64 = parts.iter().map(|it| it.leaves + it.wrap_up - it.answers).sum();
    assert_eq!(balances[0] + balances[1], Millis::from_secs(worked));
}

#[test]
fn a_transferred_contact_has_one_price_one_result_and_one_first_increment() {
    let parts = [talks(0, 20, "sale"), talks(25, 70, "sale")];
    check(&[tariff([time(), calls(), sales()])], DAY, &parts, ["1/time 66, 1/calls 1, 1/sales 1", ""], 1);
    check(&[one_price()], DAY, &parts, ["1/work_time 66", ""], 1);
}

#[test]
fn a_contract_may_price_each_segment_but_a_consulted_colleague_is_never_a_contact() {
    let per_segment = |it| [Contract { priced_per: PricedPer::Segment, ..it }];
    let all = || tariff([time(), calls(), sales()]);
    let transferred = [talks(0, 20, "sale"), talks(25, 70, "sale")];
    check(&per_segment(all()), DAY, &transferred, ["1/time 120, 1/calls 2, 1/sales 2", ""], 2);
    check(&per_segment(one_price()), DAY, &transferred, ["1/work_time 120", ""], 2);
    let consulted = [talks(0, 60, ""), Part { joins: 22, ..talks(10, 22, "") }];
    check(&per_segment(all()), DAY, &consulted, ["1/time 120, 1/calls 1", ""], 1);
    check(&[all()], DAY, &consulted, ["1/time 72, 1/calls 1", ""], 1);
    // The colleague's work ends first, and is no contact while the call goes on.
    check(&[tariff([calls()])], DAY, &consulted[1..], ["", ""], 0);
}

#[test]
fn one_price_rounds_a_contact_as_the_version_does_under_which_it_began() {
    let version = |version, priced_per| {
        let effective_at = Timestamp(i64::from(version - 1) * FEBRUARY);
        Contract { version, effective_at, priced_per, ..one_price() }
    };
    let (parts, at) = ([talks(0, 45, ""), talks(50, 95, "")], FEBRUARY - 20_000);
    let versions = [version(1, PricedPer::Segment), version(2, PricedPer::Contact)];
    check(&versions, at, &parts, ["1/work_time 20", "2/work_time 100"], 2);
    let versions = [version(1, PricedPer::Contact), version(2, PricedPer::Segment)];
    check(&versions, at, &parts, ["1/work_time 20", "2/work_time 70"], 1);
}

#[test]
fn the_final_result_is_that_of_the_last_handler_that_chose_one() {
    let called_in = |leaves, code| Part { joins: 20, ..talks(10, leaves, code) };
    let slow = |code| Part { wrap_up: 300, ..talks(0, 30, code) };
    for (parts, sold) in [
        ([talks(0, 30, "sale"), talks(35, 60, "cancelled")], false),
        ([talks(0, 30, "sale"), talks(35, 60, "")], true),
        ([slow("transferred"), talks(35, 60, "sale")], true),
        ([slow("sale"), called_in(60, "question")], false),
        // A conference member that leaves first or with the handler only assists.
        ([slow("sale"), called_in(25, "question")], true),
        ([slow("sale"), called_in(30, "question")], true),
        ([slow(""), called_in(30, "sale")], true),
    ] {
        let lines = if sold { "1/calls 1, 1/sales 1" } else { "1/calls 1" };
        check(&[tariff([calls(), sales()])], DAY, &parts, [lines, ""], 1);
    }
}

#[test]
fn short_call_rules_and_caps_see_the_whole_contact() {
    let parts = [talks(0, 8, ""), talks(10, 18, "")];
    let exact = Price { steps: Steps::EXACT, ..time() };
    let secs = Millis::from_secs;
    for (price, lines) in [
        (Price { short_ms: secs(10), ..exact.clone() }, "1/time 16"),
        (Price { short_ms: secs(20), short_count_max: 1, ..exact.clone() }, ""),
        (Price { length_ms_max: secs(12), ..exact.clone() }, "1/time 12"),
        (Price { after_ms: secs(5), ..exact }, "1/time 11"),
        (Price { short_ms: secs(10), ..calls() }, "1/calls 1"),
        (Price { short_ms: secs(20), ..calls() }, ""),
    ] {
        check(&[tariff([price])], DAY, &parts, [lines, ""], 1);
    }
}

#[test]
fn a_contact_that_passes_two_queues_has_the_price_of_one() {
    let parts = [talks(0, 20, ""), Part { queue: "que_two", ..talks(25, 70, "") }];
    let of =
        |name: &str| Price { name: name.to_owned(), queues: vec![id(&format!("que_{name}"))], ..calls() };
    check(&[tariff([of("two"), of("one")])], DAY, &parts, ["1/one 1", ""], 1);
    check(&[tariff([of("two")])], DAY, &parts, ["1/two 1", ""], 1);
}

#[test]
fn a_contact_over_the_end_of_a_month_counts_in_the_first_and_is_rounded_in_the_second() {
    let (at, parts) = (FEBRUARY - 22_000, [talks(0, 20, ""), talks(25, 35, "sale")]);
    check(
        &[tariff([time(), calls(), sales()])],
        at,
        &parts,
        ["1/time 20, 1/calls 1, 1/sales 1", "1/time 40"],
        1,
    );
    check(&[tariff([Price { boundary: Boundary::Start, ..time() }])], at, &parts, ["1/time 60", ""], 1);
    check(&[one_price()], at, &parts, ["1/work_time 20", "1/work_time 40"], 1);
}

#[test]
fn a_contact_over_a_new_version_counts_under_the_first_and_is_rounded_once() {
    let (at, parts) = (10 * DAY - 22_000, [talks(0, 20, ""), talks(25, 35, "sale")]);
    let both = |it: Contract| [it.clone(), Contract { version: 2, effective_at: Timestamp(10 * DAY), ..it }];
    check(
        &both(tariff([time(), calls(), sales()])),
        at,
        &parts,
        ["1/time 20, 1/calls 1, 1/sales 1, 2/time 40", ""],
        1,
    );
    check(&both(one_price()), at, &parts, ["1/work_time 20, 2/work_time 40", ""], 1);
}
