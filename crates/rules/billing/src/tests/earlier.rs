//! An upgrade corrects no month: the entries of releases without work slices cost what those releases invoiced.

use std::fmt::Write as _;

use expect_test::expect;

use crate::tests::{DAY, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, BillingFact, Contract, Measure, Price, PricedPer, Tariff, UsageUnit, WorkSpan,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros, id};
use trunkline_model::vocabulary::{Channel, Millis, Timestamp};

/// Midnight before 1 February 1970 in Berlin.
const FEBRUARY: i64 = 31 * DAY - 3_600_000;

/// The activities of an agent's work after the ringing.
const WORK: [&[Activity]; 7] = {
    use Activity::{Consultation, Hold, Lost, Ring, Talk, WrapUp};
    [
        &[Talk, WrapUp],
        &[Talk, Hold, Talk],
        &[Talk, Lost, WrapUp],
        &[Lost],
        &[Consultation],
        &[Consultation, Talk, WrapUp],
        &[Ring],
    ]
};

/// Numbers that depend on no library, because the expected lines depend on them.
struct Numbers(i64);

impl Numbers {
    fn below(&mut self, limit: i64) -> i64 {
        self.0 = self.0 * 48_271 % 2_147_483_647;
        self.0 % limit
    }
}

/// Contacts of one to three agents around the end of January. Work that ends before `tariff_from` has one price.
fn entries(tariff_from: i64, sliced: bool) -> Ledger {
    let (mut numbers, mut pen, mut ledger) = (Numbers(1), FactRecorder::default(), Ledger::default());
    for contact in 0..300 {
        let mut at = FEBRUARY - 30_000 + numbers.below(40_000);
        for agent in 0..=numbers.below(3) {
            let mut spans = Vec::new();
            for activity in [Activity::Ring].iter().chain(WORK[numbers.below(7) as usize]) {
                let length = [0, 1 + numbers.below(400), numbers.below(9_000)][numbers.below(3) as usize];
                let at_once = 1 + numbers.below(3);
                let (from, to, place) =
                    (Timestamp(at), Timestamp(at + length), numbers.below(at_once) as u32);
                spans.push(WorkSpan { activity: *activity, from, to, at_once: at_once as u32, place });
                at += length;
            }
            let (began_at, ended_at) = (spans[0].to, Timestamp(at));
            let (item_id, company_id) = (id(&format!("itm_w-c{contact}-{agent}")), company());
            let (contact_id, agent_id) =
                (Some(id(&format!("ctc_c{contact}"))), Some(id(&format!("agt_{agent}"))));
            let wrap_up_code = ["", "sale"][numbers.below(2) as usize].to_owned();
            let fact = if at < tariff_from {
                BillingFact::UsageRated {
                    item_id,
                    company_id,
                    contract_id: id("ctr_aurora"),
                    contract_version: 1,
                    unit: UsageUnit::WorkTime,
                    contact_id,
                    agent_id,
                    session_id: None,
                    measured_ms: ended_at.since(began_at),
                    billed_ms: billed(ended_at.since(began_at), Millis(30_000), Millis(6_000)),
                    outage_ms: Millis::ZERO,
                    sliced,
                    price: euros("0.60"),
                    price_per_ms: Millis(60_000),
                    occurred_at: ended_at,
                    causes: Vec::new(),
                }
            } else {
                BillingFact::WorkMeasured {
                    item_id,
                    company_id,
                    contact_id,
                    agent_id,
                    session_id: None,
                    queue_id: Some(id("que_one")),
                    wrap_up_code,
                    spans,
                    began_at,
                    ended_at,
                    causes: Vec::new(),
                    channel: Channel::Voice,
                    sliced,
                    language: String::new(),
                }
            };
            ledger.fold(&pen.write(at, fact));
            at -= numbers.below(2) * numbers.below(2_000);
        }
    }
    ledger
}

fn tariff(priced_per: PricedPer) -> Contract {
    let time = |name| Price::new(name, Measure::ContactTime, euros("0.60"));
    let prices = vec![
        time("time"),
        Price { activities: vec![Activity::Ring, Activity::Lost], ..time("waiting") },
        Price::new("contacts", Measure::Contacts, euros("1")),
        Price {
            wrap_up_codes: vec!["sale".to_owned()],
            ..Price::new("sales", Measure::Results, euros("18"))
        },
    ];
    let tariff = Some(Box::new(Tariff { prices, ..Tariff::default() }));
    Contract { tariff, priced_per, ..samples::contract("aurora") }
}

fn invoices(sliced: bool) -> String {
    let one_price = contract(UsageUnit::WorkTime, "0.60", 60, (30_000, 6_000), "0");
    let from_february =
        Contract { version: 2, effective_at: Timestamp(FEBRUARY), ..tariff(PricedPer::Contact) };
    let mut text = String::new();
    for (name, versions, tariff_from) in [
        ("per contact", vec![tariff(PricedPer::Contact)], 0),
        ("per segment", vec![tariff(PricedPer::Segment)], 0),
        ("one price", vec![one_price.clone()], i64::MAX),
        ("a tariff from February", vec![one_price, from_february], FEBRUARY),
    ] {
        let (terms, ledger) =
            (defined(versions.into_iter().map(|it| (0, it))).0, entries(tariff_from, sliced));
        for month in ["1970-01", "1970-02"] {
            let invoice = crate::invoice(&terms, &ledger, &company(), Month::parse(month).unwrap()).unwrap();
            writeln!(text, "{name}, {month}: {:.12}", invoice.items_hash.to_string()).unwrap();
            for it in invoice.lines {
                let (ms, pieces) = (it.billed_ms.0, it.piece_count);
                writeln!(text, "  {}: {ms} ms, {pieces} pieces, {}", it.line_id, it.amount_micros).unwrap();
            }
        }
    }
    text
}

/// The last release without work slices printed these lines. Never update them.
#[test]
fn entries_of_earlier_releases_cost_what_they_did() {
    expect![[r#"
        per contact, 1970-01: 2560ca6f3a1e
          ctr_aurora/1/time: 592608 ms, 0 pieces, 5930000
          ctr_aurora/1/waiting: 582886 ms, 0 pieces, 5830000
          ctr_aurora/1/contacts: 0 ms, 200 pieces, 200000000
          ctr_aurora/1/sales: 0 ms, 127 pieces, 2286000000
        per contact, 1970-02: 6b758f8624fc
          ctr_aurora/1/time: 396296 ms, 0 pieces, 3960000
          ctr_aurora/1/waiting: 288754 ms, 0 pieces, 2890000
          ctr_aurora/1/contacts: 0 ms, 58 pieces, 58000000
          ctr_aurora/1/sales: 0 ms, 34 pieces, 612000000
        per segment, 1970-01: 2560ca6f3a1e
          ctr_aurora/1/time: 592608 ms, 0 pieces, 5930000
          ctr_aurora/1/waiting: 582886 ms, 0 pieces, 5830000
          ctr_aurora/1/contacts: 0 ms, 302 pieces, 302000000
          ctr_aurora/1/sales: 0 ms, 160 pieces, 2880000000
        per segment, 1970-02: 6b758f8624fc
          ctr_aurora/1/time: 396296 ms, 0 pieces, 3960000
          ctr_aurora/1/waiting: 288754 ms, 0 pieces, 2890000
          ctr_aurora/1/contacts: 0 ms, 136 pieces, 136000000
          ctr_aurora/1/sales: 0 ms, 56 pieces, 1008000000
        one price, 1970-01: 6bc82568b94a
          ctr_aurora/1/work_time: 4633112 ms, 0 pieces, 46330000
        one price, 1970-02: 1842f65451e2
          ctr_aurora/1/work_time: 3676888 ms, 0 pieces, 36770000
        a tariff from February, 1970-01: daa5fe749491
          ctr_aurora/1/work_time: 5490000 ms, 0 pieces, 54900000
        a tariff from February, 1970-02: 6b758f8624fc
          ctr_aurora/2/time: 396296 ms, 0 pieces, 3960000
          ctr_aurora/2/waiting: 288754 ms, 0 pieces, 2890000
          ctr_aurora/2/contacts: 0 ms, 67 pieces, 67000000
          ctr_aurora/2/sales: 0 ms, 39 pieces, 702000000
    "#]]
    .assert_eq(&invoices(false));
    assert_ne!(invoices(true), invoices(false));
}
