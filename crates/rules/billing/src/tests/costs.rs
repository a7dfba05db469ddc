//! Costs that are passed on, and digital contacts: what they are charged, and that nothing is charged twice.

use crate::tests::{DAY, Logs, call, charge, company, defined};
use crate::*;
use trunkline_model::facts::{
    AgentFact, BillingFact, Contract, Measure, Price, ReleaseOutcome, Tariff, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros};
use trunkline_model::vocabulary::{Channel, Currency, Exact, Money, Timestamp};

fn dollars(amount: &str) -> Money {
    Money::parse(Currency::parse("USD").unwrap(), amount).unwrap()
}

pub(super) fn paying(prices: Vec<Price>) -> Terms {
    let tariff = Tariff { prices, ..Tariff::default() };
    defined([(0, Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") })]).0
}

fn carrier() -> Terms {
    let carrier = Price { passed_basis_points: 11_000, ..Price::new("carrier", Measure::Passed, euros("0")) };
    paying(vec![carrier])
}

fn cost(amount: Money, rate: Option<&str>) -> CostEntry {
    CostEntry {
        price_name: "carrier".to_owned(),
        reference: String::new(),
        description: "toll-free numbers".to_owned(),
        amount,
        rate: rate
            .map(|it| (Money::parse(amount.currency, it).unwrap().micros * 1_000, "1970-01-04".to_owned())),
        day: "1970-01-04".to_owned(),
        occurred_at: Timestamp(3 * DAY),
    }
}

/// Records costs as one file into a ledger that may already have some; returns how many were new.
fn record(terms: &Terms, ledger: &mut Ledger, costs: &[CostEntry]) -> Result<usize, String> {
    let mut costs = costs.to_vec();
    name_costs(&mut costs);
    let recorded = |it: &_| ledger.measured(it).cloned();
    let facts = record_costs(terms, recorded, &company(), &costs, Timestamp(5 * DAY));
    let facts = facts.map_err(|(place, error)| format!("{place}: {error}"))?;
    let mut pen = FactRecorder::default();
    facts.iter().for_each(|fact| ledger.fold(&pen.write(5 * DAY, fact.clone())));
    Ok(facts.len())
}

fn january(terms: &Terms, ledger: &Ledger) -> Vec<(String, u64, i64)> {
    let invoice = invoice(terms, ledger, &company(), Month::parse("1970-01").unwrap()).unwrap();
    invoice.lines.into_iter().map(|it| (it.line_id, it.item_count, it.amount_micros / 10_000)).collect()
}

/// 16,094.70 USD at 0.9137 are 14,705.73 EUR, and with 10 % on top 16,176.30 EUR.
#[test]
fn a_cost_is_charged_at_its_rate_once_however_often_its_file_comes() {
    let (terms, mut ledger) = (carrier(), Ledger::default());
    let file = [cost(dollars("16094.70"), Some("0.9137")), cost(euros("10"), None), cost(euros("10"), None)];
    assert_eq!(record(&terms, &mut ledger, &file[..1]), Ok(1));
    let line = |count, cents| vec![("ctr_aurora/1/carrier".to_owned(), count, cents)];
    assert_eq!(january(&terms, &ledger), line(1, 1_617_630));
    // The file has grown by two costs that are alike.
    assert_eq!(record(&terms, &mut ledger, &file), Ok(2));
    assert_eq!(record(&terms, &mut ledger, &file), Ok(0));
    assert_eq!(january(&terms, &ledger), line(3, 1_619_830));
    let items = measured_items(&terms, &ledger, &company(), Month::parse("1970-01").unwrap()).unwrap();
    let sum = items.iter().fold(Exact::ZERO, |sum, it| sum.checked_add(it.amount).unwrap());
    assert_eq!(sum.round_half_up(10_000), Some(16_198_300_000));
    assert!(items.iter().all(|it| it.line_id == "ctr_aurora/1/carrier"));
    // A carrier's refund is handled the same way.
    let back = CostEntry { reference: "credit".to_owned(), ..cost(euros("-10"), None) };
    assert_eq!(record(&terms, &mut ledger, &[back]), Ok(1));
    assert_eq!(january(&terms, &ledger), line(4, 1_618_730));
}

#[test]
fn a_cost_that_cannot_be_charged_is_refused_with_its_place() {
    let (terms, mut ledger) = (carrier(), Ledger::default());
    let good = cost(euros("1"), None);
    let named = |reference: &str, amount| CostEntry { reference: reference.to_owned(), ..cost(amount, None) };
    for (bad, says) in [
        (
            CostEntry { price_name: "postage".to_owned(), ..good.clone() },
            "1: cmp_aurora has no price `postage` of passed_costs at that time; it has carrier",
        ),
        (cost(dollars("1"), None), "1: this is in USD, and the contract in EUR: a rate is missing"),
        (cost(euros("1"), Some("0.9")), "1: this is in EUR, as the contract: it needs no rate"),
        (cost(dollars("1"), Some("0")), "1: a rate is more than nothing"),
        (cost(euros("0"), None), "1: a cost of nothing is no cost"),
        (CostEntry { occurred_at: Timestamp(8 * DAY), ..good.clone() }, "1: this is in the future"),
        (named(&"7".repeat(101), euros("1")), "1: the reference has more than 100 characters"),
    ] {
        assert_eq!(record(&terms, &mut ledger, &[good.clone(), bad]), Err(says.to_owned()));
    }
    assert_eq!(ledger.item_count(), 0, "a file is recorded whole or not at all");
    assert_eq!(record(&terms, &mut ledger, &[named("4711", euros("1"))]), Ok(1));
    let changed = record(&terms, &mut ledger, &[named("4711", euros("2"))]).unwrap_err();
    assert!(
        changed.starts_with("0: `4711` was recorded before with another content, as 1.00 EUR"),
        "{changed}"
    );
}

/// An agent serves a call and a digital contact.
#[test]
fn a_written_contact_is_a_message_and_a_call_is_none() {
    let mut logs = Logs::default();
    for (n, channel) in [(1, Channel::Voice), (2, Channel::Email)] {
        let contact = call(n);
        let mut reserved = contact.reserved();
        if let AgentFact::AgentReserved { channel: it, .. } = &mut reserved {
            *it = channel;
        }
        let at = DAY + i64::from(n) * 60_000;
        logs.agents(at, [reserved]).talk(at, at, &contact);
    }
    let work = logs.work;
    let messages = Price::new("letters", Measure::Messages, euros("1.50"));
    let elsewhere = Price { queues: vec![samples::id("que_other")], ..messages.clone() };
    let elsewhere = Price { name: "elsewhere".to_owned(), ..elsewhere };
    let terms = paying(vec![messages, elsewhere, Price::new("all", Measure::Contacts, euros("1"))]);
    let lines = january(&terms, &charge(&terms, work.clone()));
    let line = |name: &str, count, cents| (format!("ctr_aurora/1/{name}"), count, cents);
    assert_eq!(lines, [line("letters", 1, 150), line("all", 2, 200)]);
    let channels: Vec<Channel> = work
        .iter()
        .flat_map(|it| rate(&terms, it))
        .filter_map(|it| match it {
            BillingFact::WorkMeasured { channel, .. } => Some(channel),
            _ => None,
        })
        .collect();
    assert_eq!(channels, [Channel::Voice, Channel::Email]);
}

#[test]
fn a_call_that_the_customer_did_not_answer_is_no_served_contact() {
    let mut logs = Logs::default();
    let (answered, unanswered, noted) = (call(1), call(2), call(3));
    logs.agents(DAY, [answered.reserved()]).talk(DAY + 2_000, DAY + 30_000, &answered);
    let at = DAY + 120_000;
    logs.agents(at, [unanswered.reserved()]).agents(at + 2_000, [unanswered.accepted()]);
    logs.agents(at + 30_000, [unanswered.released(ReleaseOutcome::CallerGone)]);
    // The agent notes in wrap-up that the customer was not reached.
    let at = DAY + 180_000;
    logs.agents(at, [noted.reserved(), noted.accepted()]);
    logs.agents(at + 30_000, [noted.released(ReleaseOutcome::CallerGone), noted.wrapping_up(0)]);
    let work = logs.agents(at + 40_000, [noted.wrapped_up()]).of_unit(UsageUnit::WorkTime);
    let spent: Vec<Vec<&str>> =
        work.iter().map(|it| it.activities.iter().map(|it| it.activity.as_str()).collect()).collect();
    assert_eq!(spent[1..], [vec!["ring", "ring"], vec!["ring", "wrap_up"]]);
    let terms = paying(vec![Price::new("all", Measure::Contacts, euros("1"))]);
    assert_eq!(january(&terms, &charge(&terms, work)), [("ctr_aurora/1/all".to_owned(), 1, 100)]);
}

#[test]
fn an_unanswered_call_is_no_contact_after_wrap_up_or_the_loss_of_its_node() {
    let mut logs = Logs::default();
    // The second agent still waits for the customer when the node is lost, the third has talked, and the fourth has only just
    // accepted.
    for (n, outcome, lost_after) in [
        (1, ReleaseOutcome::CallerGone, 20_000),
        (2, ReleaseOutcome::MediaLost, 20_000),
        (3, ReleaseOutcome::MediaLost, 20_000),
        (4, ReleaseOutcome::MediaLost, 2_000),
    ] {
        let (it, at) = (call(n), DAY + i64::from(n) * 60_000);
        logs.contacts(at, [it.arrived()]).agents(at, [it.reserved()]).agents(at + 2_000, [it.accepted()]);
        logs.contacts(at + 2_000, (n == 3).then(|| it.connected()));
        logs.agents(at + lost_after, [it.unconfirmed(at + 30_000)]);
        logs.agents(at + 30_000, [it.released(outcome), it.wrapping_up(at + 40_000)]);
        logs.contacts(at + lost_after, [it.ended(trunkline_model::vocabulary::ContactEndCause::MediaLost)]);
        logs.agents(at + 40_000, [it.wrapped_up()]);
    }
    let work = logs.of_unit(UsageUnit::WorkTime);
    assert_eq!(work.len(), 4);
    let terms = paying(vec![Price::new("all", Measure::Contacts, euros("1"))]);
    assert_eq!(january(&terms, &charge(&terms, work)), [("ctr_aurora/1/all".to_owned(), 1, 100)]);
}
