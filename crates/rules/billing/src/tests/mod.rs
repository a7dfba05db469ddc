mod balance;
mod campaigns;
mod costs;
mod digests;
mod earlier;
mod exemptions;
mod logs;
mod margin;
mod messages;
mod month;
mod parts;
mod segments;
mod slices;
mod tariff;
mod unwritten;
mod versions;
mod work;

use std::collections::VecDeque;

use proptest::prelude::*;

pub(crate) use self::logs::Logs;
use crate::*;
use trunkline_model::facts::{
    Agent, BillingFact, ContactFact, Contract, DefinitionKind, DirectoryFact, Recorded, ReleaseOutcome,
    UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, FactRecorder, euros, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{CompanyId, ContactEndCause, Currency, ItemId, Millis, Money, Timestamp};

pub(super) const DAY: i64 = 86_400_000;
/// In micro-units.
const CENT: i64 = 10_000;

pub(super) fn company() -> CompanyId {
    id("cmp_aurora")
}

pub(super) fn call(n: u32) -> Call {
    samples::call(&format!("c{n}"))
}

pub(super) fn contract(
    unit: UsageUnit,
    price: &str,
    per_secs: i64,
    increments: (i64, i64),
    minimum: &str,
) -> Contract {
    Contract {
        unit,
        price: euros(price),
        price_per_ms: Millis::from_secs(per_secs),
        first_increment_ms: Millis(increments.0),
        increment_ms: Millis(increments.1),
        monthly_minimum: euros(minimum),
        ..samples::contract("aurora")
    }
}

/// The terms with contracts that became known at these times, and the writer that recorded them.
pub(super) fn defined(contracts: impl IntoIterator<Item = (i64, Contract)>) -> (Terms, FactRecorder) {
    let mut pen = FactRecorder::default();
    let mut terms = Terms::default();
    let anna = Agent { team_company_id: Some(company()), ..samples::agent("anna") };
    let mut facts = vec![
        (0, revision(1, 0)),
        (0, DirectoryFact::OperatorDefined(samples::operator())),
        (0, DirectoryFact::CompanyDefined(samples::company("aurora"))),
        (0, DirectoryFact::AgentDefined(anna)),
    ];
    for (at, contract) in contracts {
        facts.extend([(at, revision(1, at)), (at, DirectoryFact::ContractDefined(contract))]);
    }
    facts.into_iter().for_each(|(at, fact)| terms.fold(&pen.write(at, fact)));
    (terms, pen)
}

fn directory(contracts: impl IntoIterator<Item = (i64, Contract)>) -> Terms {
    defined(contracts).0
}

/// What billing does with work, without a log: rate what the ledger does not know, and fold it.
pub(super) fn charge(terms: &Terms, work: impl IntoIterator<Item = Work>) -> Ledger {
    let mut pen = FactRecorder::default();
    let mut ledger = Ledger::default();
    for work in work {
        if !ledger.contains(&work.item_id) {
            rate(terms, &work).into_iter().for_each(|fact| ledger.fold(&pen.write(work.ended_at.0, fact)));
        }
    }
    ledger
}

fn invoice(terms: &Terms, ledger: &Ledger, month: &str) -> Invoice {
    let month = Month::parse(month).unwrap();
    let (from, to) = month.bounds(terms.time_zone()).unwrap();
    running_invoice(terms, ledger.items_of(&company(), from, to), &company(), month).unwrap()
}

/// Conversations of these lengths in milliseconds, all in January 1970.
fn calls(terms: &Terms, lengths: impl IntoIterator<Item = i64>) -> Ledger {
    let mut logs = Logs::default();
    for (n, ms) in (1..).zip(lengths) {
        logs.talk(DAY, DAY + ms, &call(n));
    }
    charge(terms, logs.work)
}

fn repeat(mix: &[(usize, i64)]) -> Vec<i64> {
    mix.iter().flat_map(|(count, secs)| std::iter::repeat_n(*secs * 1000, *count)).collect()
}

#[test]
fn lines_of_calls_come_out_as_published() {
    let month = repeat(&[(400, 61), (300, 85), (200, 30), (100, 5)]);
    let s = |first: i64, next: i64| (first * 1000, next * 1000);
    // (calls, price, per seconds, first and next increment in ms, amount in micro-units)
    type Case = (Vec<i64>, &'static str, i64, (i64, i64), i64);
    let cases: [Case; 10] = [
        (month.clone(), "12", 60, (1, 1), 11_280_000_000),
        (month.clone(), "12", 60, s(6, 6), 12_000_000_000),
        (month.clone(), "12", 60, s(30, 6), 12_480_000_000),
        (month.clone(), "12", 60, s(60, 1), 13_580_000_000),
        (month.clone(), "12", 60, s(60, 6), 14_280_000_000),
        (month.clone(), "12", 60, s(20, 20), 14_400_000_000),
        (month, "12", 60, s(60, 60), 20_400_000_000),
        // 1000 × 20 s at 0.10 a minute: 33.33 by the line, 30.00 if every call were rounded to cents.
        (repeat(&[(1000, 20)]), "0.10", 60, s(1, 1), 33_330_000),
        (repeat(&[(1000, 60)]), "0.125", 60, s(60, 60), 125_000_000),
        (repeat(&[(1, 60)]), "0.125", 60, s(60, 60), 130_000),
    ];
    for (secs, price, per_secs, increments, amount_micros) in cases {
        let count = secs.len() as u64;
        let terms = directory([(0, contract(UsageUnit::TalkTime, price, per_secs, increments, "0"))]);
        let invoice = invoice(&terms, &calls(&terms, secs), "1970-01");
        assert_eq!(invoice.lines.len(), 1);
        let line = &invoice.lines[0];
        assert_eq!((line.item_count, line.amount_micros), (count, amount_micros), "{price} {increments:?}");
        assert_eq!(invoice.total_micros, amount_micros);
    }
}

#[test]
fn an_item_costs_what_the_published_example_of_30_6_says() {
    for (secs, price_micros) in [(32, 3_600), (57, 6_000), (75, 7_800)] {
        let billed_ms = billed(Millis::from_secs(secs), Millis::from_secs(30), Millis::from_secs(6));
        let exact = amount(euros("0.006"), Millis::from_secs(60), billed_ms).unwrap();
        assert_eq!((exact.numerator(), exact.denominator()), (price_micros, 1), "{secs} s");
    }
}

#[test]
fn a_month_is_charged_up_to_its_minimum_and_no_further() {
    let terms = directory([(0, contract(UsageUnit::TalkTime, "10", 1, (1, 1), "25000"))]);
    for (usage_cents, rest_cents) in
        [(1_824_037, 675_963), (2_000_000, 500_000), (3_100_000, 0), (2_500_000, 0)]
    {
        // One millisecond of talk costs one cent.
        let invoice = invoice(&terms, &calls(&terms, [usage_cents]), "1970-01");
        assert_eq!(invoice.lines[0].amount_micros, usage_cents * CENT);
        let minimum = invoice.lines.iter().find(|it| it.line_id == "ctr_aurora/1/monthly_minimum");
        assert_eq!(minimum.map_or(0, |it| it.amount_micros), rest_cents * CENT);
        assert_eq!(invoice.total_micros, (usage_cents + rest_cents) * CENT);
    }
    let unused = invoice(&terms, &Ledger::default(), "1970-02");
    assert_eq!((unused.lines.len(), unused.total_micros), (1, 2_500_000 * CENT));
}

#[test]
fn a_session_is_charged_to_the_company_of_the_team_once_it_ends() {
    let terms = directory([(0, contract(UsageUnit::SignedInTime, "21.50", 3600, (60_000, 60_000), "0"))]);
    let mut logs = Logs::default();
    assert_eq!(logs.agents(DAY, [signed_in(&call(1).agent_id)]).take(), []);
    let ledger = charge(&terms, logs.agents(DAY + 8 * 3_600_000, [signed_out(&call(1).agent_id)]).take());
    let item = ledger.items().next().unwrap();
    assert_eq!((item.item_id.as_str(), item.measured_ms), ("itm_s-one", Millis(8 * 3_600_000)));
    assert_eq!(invoice(&terms, &ledger, "1970-01").total_micros, 172_000_000);
    assert_eq!(invoice(&terms, &ledger, "1970-02").lines, []);
}

#[test]
fn facts_that_contradict_each_other_are_said_and_not_charged() {
    let talk = directory([(0, contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0"))]);
    let mut logs = Logs::default();
    logs.contacts(DAY, [call(1).disconnected()]).talk(DAY, DAY - 1, &call(2));
    let ledger = charge(&talk, logs.take());
    let reasons: Vec<_> = ledger.unrated().iter().map(|(id, it)| (id.as_str(), it.reason.as_str())).collect();
    assert_eq!(
        reasons,
        [
            ("itm_t-c1", "the conversation ended without having begun"),
            ("itm_t-c2", "the work ended before it began")
        ]
    );
    assert_eq!((ledger.item_count(), invoice(&talk, &ledger, "1970-01").total_micros), (0, 0));

    let time = directory([(0, contract(UsageUnit::SignedInTime, "1", 60, (1, 1), "0"))]);
    let ledger = charge(&time, logs.agents(DAY, [signed_out(&call(1).agent_id)]).take());
    assert_eq!(ledger.unrated().values().next().unwrap().reason, "the session ended without having begun");
}

#[test]
fn work_is_priced_by_the_version_that_was_in_force_and_known_or_not_at_all() {
    let versioned = |version: u32, effective_days: i64, price: &str| Contract {
        version,
        effective_at: Timestamp(effective_days * DAY),
        ..contract(UsageUnit::TalkTime, price, 60, (60_000, 60_000), "0")
    };
    // Version 1 from day 2, known from day 0; version 2 from day 5, but signed on day 7.
    let terms = directory([(0, versioned(1, 2, "1")), (7 * DAY, versioned(2, 5, "2"))]);
    let priced_at = |at: i64| {
        let ledger = charge(&terms, Logs::default().talk(at - 60_000, at, &call(1)).take());
        ledger.items().next().map(|it| (it.contract_version, it.price))
    };
    let cases = [
        (2 * DAY, None),
        (2 * DAY + 60_000, Some((1, euros("1")))),
        (6 * DAY, Some((1, euros("1")))),
        (7 * DAY, Some((1, euros("1")))),
        (7 * DAY + 60_000, Some((2, euros("2")))),
    ];
    for (at, expected) in cases {
        assert_eq!(priced_at(at), expected, "{at}");
    }
}

#[test]
fn a_retired_contract_prices_nothing_from_then_on() {
    let (mut terms, mut pen) = defined([(0, contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0"))]);
    terms.fold(&pen.write(DAY, revision(2, DAY)));
    let retired =
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Contract, key: "ctr_aurora".into() };
    terms.fold(&pen.write(DAY, retired));
    assert!(terms.contract_at(&company(), UsageUnit::TalkTime, Timestamp(DAY - 1)).is_some());
    assert!(terms.contract_at(&company(), UsageUnit::TalkTime, Timestamp(DAY)).is_none());
}

/// A price is planned for the third day, then the contract ends on the second and comes back on the fourth.
#[test]
fn a_planned_price_can_be_withdrawn_and_a_retired_contract_restored() {
    let first = contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0");
    let second = Contract { version: 2, ..contract(UsageUnit::TalkTime, "2", 60, (1, 1), "0") };
    let (mut terms, mut pen) = defined([(0, first)]);
    let mut say = |effective_at: i64, fact: DirectoryFact| {
        terms.fold(&pen.write(1, revision(9, effective_at)));
        terms.fold(&pen.write(1, fact));
        let price = |at| {
            terms
                .contract_at(&company(), UsageUnit::TalkTime, Timestamp(at))
                .map(|it| it.price.micros / 1_000_000)
        };
        [1, 2, 3, 4].map(|day| price(day * DAY))
    };
    let (kind, key) = (DefinitionKind::Contract, "ctr_aurora".to_owned());
    assert_eq!(say(3 * DAY, DirectoryFact::ContractDefined(second)), [Some(1), Some(1), Some(2), Some(2)]);
    let retired = DirectoryFact::DefinitionRetired { kind, key };
    assert_eq!(say(2 * DAY, retired), [Some(1), None, Some(2), Some(2)]);
    let withdrawn = DirectoryFact::RevisionWithdrawn { effective_at: Timestamp(3 * DAY) };
    assert_eq!(say(2, withdrawn), [Some(1), None, None, None]);
    let restored = DirectoryFact::ContractRestored { contract_id: id("ctr_aurora") };
    assert_eq!(say(4 * DAY, restored), [Some(1), None, None, Some(1)]);
}

#[test]
fn a_month_in_two_currencies_has_no_total() {
    let terms = directory([(0, contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0"))]);
    let ledger = calls(&terms, [60_000]);
    let item = ledger.items().next().unwrap();
    let dollars = Money { currency: Currency::parse("USD").unwrap(), ..item.price };
    let other = Item { item_id: ItemId::from_name("x").unwrap(), price: dollars, ..item.clone() };
    let month = Month::parse("1970-01").unwrap();
    let refused = running_invoice(&terms, [item, &other], &company(), month).unwrap_err();
    assert!(matches!(refused, InvoiceError::MixedCurrencies(..)));
    let stranger = id::<CompanyId>("cmp_nobody");
    assert_eq!(running_invoice(&terms, [], &stranger, month), Err(InvoiceError::UnknownCompany));
}

/// Another order of the same facts: each stream keeps its own, some facts come twice.
fn reorder<T: Clone>(streams: Vec<Vec<T>>, choices: &[(u8, bool)]) -> Vec<T> {
    let mut streams: Vec<VecDeque<T>> =
        streams.into_iter().map(VecDeque::from).filter(|it| !it.is_empty()).collect();
    let mut choices = choices.iter().cycle();
    let mut out: Vec<T> = Vec::new();
    while !streams.is_empty() {
        let (choice, again) = choices.next().copied().unwrap_or_default();
        let index = usize::from(choice) % streams.len();
        out.extend(streams[index].pop_front());
        if again {
            out.push(out[usize::from(choice) % out.len()].clone());
        }
        streams.retain(|it| !it.is_empty());
    }
    out
}

proptest! {
    #[test]
    fn repeated_and_reordered_facts_give_the_same_invoice(
        stories in proptest::collection::vec((0_u8..4, 0_i64..100_000), 1..12),
        choices in proptest::collection::vec((any::<u8>(), any::<bool>()), 1..40),
    ) {
        let terms = directory([(0, contract(UsageUnit::TalkTime, "0.37", 60, (30_000, 6_000), "3"))]);
        let mut pen = FactRecorder::default();
        let (mut streams, mut agents) = (Vec::new(), Vec::new());
        for (n, (kind, ms)) in (1..).zip(stories) {
            let (begin, end) = (DAY + i64::from(n), DAY + i64::from(n) + ms);
            if kind < 2 {
                agents.push(pen.outcome(begin, [call(n).reserved(), call(n).accepted()]));
                agents.push(pen.outcome(end, [call(n).released(ReleaseOutcome::Completed)]));
            }
            streams.push(match kind {
                0 => vec![pen.write(begin, call(n).connected()), pen.write(end, call(n).disconnected()), pen.write(end, call(n).ended(ContactEndCause::MediaLost))],
                1 => vec![pen.write(begin, call(n).connected()), pen.write(end, call(n).ended(ContactEndCause::MediaLost))],
                2 => vec![pen.write(end, call(n).disconnected()), pen.write(end, call(n).ended(ContactEndCause::MediaLost))],
                _ => vec![pen.write(end, call(n).ended(ContactEndCause::MediaLost))],
            });
        }
        let bill = |facts: &[Recorded<ContactFact>]| {
            let mut meter = Meter::default();
            let mut work: Vec<Work> = agents.iter().flat_map(|it| meter.fold_agents(it)).collect();
            work.extend(facts.iter().flat_map(|it| meter.fold_contact(it)));
            let ledger = charge(&terms, work);
            (invoice(&terms, &ledger, "1970-01"), ledger.state_hash())
        };
        let in_order = bill(&streams.concat());
        prop_assert_eq!(in_order, bill(&reorder(streams, &choices)));
    }
}

#[test]
fn a_fact_of_billing_counts_once_however_often_it_comes() {
    let terms = directory([(0, contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0"))]);
    let mut pen = FactRecorder::default();
    let work = Logs::default().talk(DAY, DAY + 60_000, &call(1)).of_unit(UsageUnit::TalkTime);
    let fact: BillingFact = rate(&terms, &work[0]).remove(0);
    let recorded = pen.write(DAY, fact);
    let mut once = Ledger::default();
    once.fold(&recorded);
    let mut twice = once.clone();
    twice.fold(&recorded);
    assert_eq!(once.state_hash(), twice.state_hash());
    assert_eq!(twice.next_sequence(company().as_str()), 2);
}
