//! Work that spans the end of a month, a price change or a team change, and work that is priced later.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, Agent, Contract, DefinitionKind, DirectoryFact, Measure, Price, Tariff, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, euros, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};

const HOUR: i64 = 3_600_000;
const MINUTE: (i64, i64) = (60_000, 60_000);

fn hours(price: &str) -> Contract {
    contract(UsageUnit::SignedInTime, price, 3600, MINUTE, "0")
}

fn shift(from: i64, to: i64) -> Vec<Work> {
    let agent_id = call(1).agent_id;
    Logs::default().agents(from, [signed_in(&agent_id)]).agents(to, [signed_out(&agent_id)]).take()
}

fn talk(from: i64, to: i64) -> Vec<Work> {
    Logs::default().talk(from, to, &call(1)).of_unit(UsageUnit::TalkTime)
}

/// Item, company, version, measured and billed seconds.
type RatedPart = (String, String, u32, i64, i64);

fn told(ledger: &Ledger) -> Vec<RatedPart> {
    let item = |it: &Item| {
        let (item, company) = (it.item_id.to_string(), it.company_id.to_string());
        (item, company, it.contract_version, it.measured_ms.0 / 1000, it.billed_ms.0 / 1000)
    };
    let mut items: Vec<(Timestamp, RatedPart)> =
        ledger.items().map(|it| (it.occurred_at, item(it))).collect();
    items.sort();
    items.into_iter().map(|(_, it)| it).collect()
}

fn row(item: &str, company: &str, version: u32, measured: i64, billed: i64) -> RatedPart {
    (item.to_owned(), company.to_owned(), version, measured, billed)
}

/// The operator's months begin an hour before those of UTC. Both parts are rounded together, and the second carries the
/// difference.
#[test]
fn a_shift_over_the_end_of_a_month_is_in_both_months() {
    let (terms, _) = defined([(0, hours("36"))]);
    let midnight = 31 * DAY - HOUR;
    let ledger = charge(&terms, shift(midnight - HOUR - 500, midnight + 30_000));
    assert_eq!(
        told(&ledger),
        [row("itm_s0-one", "cmp_aurora", 1, 3600, 3600), row("itm_s3600500-one", "cmp_aurora", 1, 30, 59)]
    );
    let totals = ["1970-01", "1970-02"].map(|month| {
        let month = Month::parse(month).unwrap();
        invoice(&terms, &ledger, &company(), month).unwrap().total_micros
    });
    // 3600.5 s and 59.5 s at 36 an hour, a cent a second.
    assert_eq!(totals, [36_010_000, 600_000]);
}

#[test]
fn a_call_over_a_change_of_price_has_both_prices() {
    let price = |version, price| Contract {
        version,
        ..contract(UsageUnit::TalkTime, price, 60, (30_000, 6_000), "0")
    };
    let (terms, _) = defined([(0, price(1, "0.48")), (DAY, price(2, "0.50"))]);
    let ledger = charge(&terms, talk(DAY - 20_000, DAY + 80_000));
    assert_eq!(
        told(&ledger),
        [row("itm_t0-c1", "cmp_aurora", 1, 20, 20), row("itm_t20000-c1", "cmp_aurora", 2, 80, 82)]
    );
}

fn in_team(name: &str, company: &str) -> DirectoryFact {
    let team_company_id = Some(id::<CompanyId>(company));
    DirectoryFact::AgentDefined(Agent { team_company_id, ..samples::agent(name) })
}

#[test]
fn an_agent_that_changes_teams_costs_each_company_its_part() {
    let other = Contract { company_id: id("cmp_borea"), contract_id: id("ctr_borea"), ..hours("18") };
    let (mut terms, mut pen) = defined([(0, hours("36")), (0, other)]);
    for fact in [revision(9, DAY + HOUR), in_team("anna", "cmp_borea")] {
        terms.fold(&pen.write(DAY + HOUR, fact));
    }
    let ledger = charge(&terms, shift(DAY, DAY + 3 * HOUR));
    assert_eq!(
        told(&ledger),
        [row("itm_s0-one", "cmp_aurora", 1, 3600, 3600), row("itm_s3600000-one", "cmp_borea", 1, 7200, 7200)]
    );
}

#[test]
fn an_agent_that_is_removed_while_it_works_costs_until_it_signs_out() {
    let (mut terms, mut pen) = defined([(0, hours("36"))]);
    let retired = DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_anna".into() };
    for fact in [revision(9, DAY + HOUR), retired] {
        terms.fold(&pen.write(DAY + HOUR, fact));
    }
    let ledger = charge(&terms, shift(DAY, DAY + 3 * HOUR));
    assert_eq!(told(&ledger), [row("itm_s-one", "cmp_aurora", 1, 10_800, 10_800)]);
}

/// Signed on the 20th, effective from the 1st: earlier unpriced work now has a price, and priced work keeps its own.
#[test]
fn a_first_version_prices_earlier_work_and_no_item_is_billed_twice() {
    let (mut terms, mut pen) = defined([]);
    let early = talk(5 * DAY, 5 * DAY + 60_000);
    assert!(rate(&terms, &early[0]).is_empty());
    assert!(terms.free_at(&company(), Timestamp(5 * DAY)));
    let late =
        Contract { effective_at: Timestamp(DAY), ..contract(UsageUnit::TalkTime, "1", 60, MINUTE, "0") };
    for fact in [revision(2, 19 * DAY), DirectoryFact::ContractDefined(late)] {
        terms.fold(&pen.write(19 * DAY, fact));
    }
    assert!(!terms.free_at(&company(), Timestamp(5 * DAY)) && terms.free_at(&company(), Timestamp(DAY - 1)));
    // Whether it is rated once or again makes no difference.
    let again = early.iter().chain(&early).cloned();
    assert_eq!(told(&charge(&terms, again)), [row("itm_t-c1", "cmp_aurora", 1, 60, 60)]);
}

#[test]
fn a_minimum_is_due_when_the_contract_ends_within_the_month() {
    let (mut terms, mut pen) = defined([(0, contract(UsageUnit::TalkTime, "1", 60, MINUTE, "10"))]);
    let key = "ctr_aurora".to_owned();
    let retired = DirectoryFact::DefinitionRetired { kind: DefinitionKind::Contract, key };
    for fact in [revision(9, 19 * DAY), retired] {
        terms.fold(&pen.write(19 * DAY, fact));
    }
    let total = |month| {
        invoice(&terms, &Ledger::default(), &company(), Month::parse(month).unwrap()).unwrap().total_micros
    };
    assert_eq!([total("1970-01"), total("1970-02")], [10_000_000, 0]);
}

/// A call rings 3 s, talks 31 s with 5 s of hold, and is wrapped up for 20 s; another one has no result.
#[test]
fn a_tariff_charges_what_the_agent_did() {
    let mut minutes = Price::new("minutes", Measure::ContactTime, euros("0.60"));
    minutes.activities = vec![Activity::Talk, Activity::WrapUp];
    let sales =
        Price { wrap_up_codes: vec!["sale".into()], ..Price::new("sales", Measure::Results, euros("18")) };
    let tariff = Tariff { prices: vec![minutes, sales], ..Tariff::default() };
    let contract = Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") };
    let (terms, _) = defined([(0, contract)]);
    let mut logs = Logs::default();
    for (n, code) in [(1, "sale"), (2, "")] {
        let (call, at) = (call(n), DAY + i64::from(n) * HOUR);
        logs.agents(at, [call.reserved()]).answer(at + 3_000, &call);
        logs.agents(at + 10_000, [call.held(true)]).agents(at + 15_000, [call.held(false)]);
        logs.wrap_up((at + 34_000, at + 54_000), &call, code);
    }
    let ledger = charge(&terms, logs.work);
    let month = Month::parse("1970-01").unwrap();
    let bill = invoice(&terms, &ledger, &company(), month).unwrap();
    let lines: Vec<_> = bill
        .lines
        .iter()
        .map(|it| (it.line_id.as_str(), it.item_count, it.billed_ms, it.piece_count, it.amount_micros))
        .collect();
    // Twice 26 s of talk and 20 s of wrap-up at a cent a second.
    assert_eq!(
        lines,
        [
            ("ctr_aurora/1/minutes", 2, Millis(92_000), 0, 920_000),
            ("ctr_aurora/1/sales", 1, Millis::ZERO, 1, 18_000_000),
        ]
    );
    let items = measured_items(&terms, &ledger, &company(), month).unwrap();
    let of_items = |line: &InvoiceLine| {
        items.iter().filter(|it| it.line_id == line.line_id).map(|it| it.measured_ms().0).sum()
    };
    let measured: Vec<(i64, i64)> = bill.lines.iter().map(|it| (it.measured_ms.0, of_items(it))).collect();
    assert_eq!(measured, [(92_000, 92_000), (54_000, 54_000)]);
    let items: Vec<_> =
        items.iter().map(|it| (it.line_id.as_str(), it.work.item_id.as_str(), it.billed_ms)).collect();
    assert_eq!(
        items,
        [
            ("ctr_aurora/1/minutes", "itm_w-c1", Millis(46_000)),
            ("ctr_aurora/1/minutes", "itm_w-c2", Millis(46_000)),
            ("ctr_aurora/1/sales", "itm_w-c1", Millis::ZERO),
        ]
    );
}
