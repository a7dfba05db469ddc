//! Spam and contacts that need no answer are free under every price.

use crate::tests::costs::paying;
use crate::tests::{DAY, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::CompletionResult::{self, NoAnswerNeeded, Spam, Unanswered};
use trunkline_model::facts::{
    About, AgentFact, ContactFact, Contract, Measure, MessageAuthor, Price, PricedPer, ReleaseOutcome,
    Tariff, UsageUnit,
};
use trunkline_model::samples::{self, Call, FactRecorder, euros, id};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Timestamp};

/// A mail that arrives on a day of January 1970. Anna reads it for a minute on the next day and transfers it, and Ben completes it
/// after another minute on `completed_day`.
fn mail(completed_day: i64, result: CompletionResult, replied: bool) -> Vec<Work> {
    let anna = call(1);
    let ben = Call { agent_id: id("agt_ben"), offer_id: id("ofr_ben"), visit: 2, ..call(1) };
    let (contact_id, company_id, queue_id) = (anna.contact_id.clone(), company(), anna.queue_id.clone());
    let (mut pen, mut meter, mut work) = (FactRecorder::default(), Meter::default(), Vec::new());
    let about = About { channel: Channel::Email, ..About::default() };
    let message = ContactFact::ContactMessageAdded {
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        channel: Channel::Email,
        thread_id: "thr_1".to_owned(),
        message_number: 1,
        author: MessageAuthor::Customer,
        agent_id: None,
        first_reply: false,
    };
    let described = ContactFact::ContactDescribed { contact_id: contact_id.clone(), about };
    for fact in [anna.arrived(), described, anna.requested(), message] {
        work.extend(meter.fold_contact(&pen.write(DAY, fact)));
    }
    let (agent_id, arrived_at) = (ben.agent_id.clone(), Timestamp(DAY));
    let closed = ContactFact::ContactClosedUnanswered {
        contact_id,
        company_id,
        queue_id,
        agent_id,
        result,
        replied,
        arrived_at,
    };
    for (agent, at, last_facts) in [
        (&anna, 2 * DAY, vec![anna.disconnected(), anna.transferred(None), ben.requested()]),
        (&ben, completed_day * DAY, vec![closed, ben.disconnected(), ben.ended(ContactEndCause::Completed)]),
    ] {
        let mut reserved = agent.reserved();
        if let AgentFact::AgentReserved { channel, .. } = &mut reserved {
            *channel = Channel::Email;
        }
        work.extend(meter.fold_agents(&pen.outcome(at, [reserved, agent.accepted()])));
        work.extend(meter.fold_contact(&pen.write(at, agent.connected())));
        for fact in last_facts {
            work.extend(meter.fold_contact(&pen.write(at + 60_000, fact)));
        }
        work.extend(
            meter.fold_agents(&pen.outcome(at + 60_000, [agent.released(ReleaseOutcome::Completed)])),
        );
    }
    work
}

fn january() -> Month {
    Month::parse("1970-01").unwrap()
}

fn cents(terms: &Terms, ledger: &Ledger) -> i64 {
    invoice(terms, ledger, &company(), january()).unwrap().total_micros / 10_000
}

/// January's invoice in cents, and its balance.
fn month(terms: &Terms, work: Vec<Work>) -> (i64, String) {
    let ledger = charge(terms, work);
    let balance = work_balance(terms, &[&ledger], [], &company(), january()).unwrap();
    let parts = balance.into_parts().into_iter();
    let parts = parts.map(|it| format!("{:?} {} s {}", it.fate, it.measured_ms.0 / 1_000, it.reason));
    (cents(terms, &ledger), parts.collect::<Vec<_>>().join(", ").trim_end().to_owned())
}

fn tariff(measure: Measure, priced_per: PricedPer) -> Terms {
    let price = Price::new("price", measure, euros("1"));
    let tariff = Some(Box::new(Tariff { prices: vec![price], ..Tariff::default() }));
    defined([(0, Contract { tariff, priced_per, ..samples::contract("aurora") })]).0
}

fn one_price(unit: UsageUnit) -> Terms {
    defined([(0, contract(unit, "1", 60, (1, 1), "0"))]).0
}

#[test]
fn no_price_charges_an_exempt_contact_and_the_balance_says_why() {
    for (terms, usual_cents) in [
        (tariff(Measure::Contacts, PricedPer::Contact), 100),
        (tariff(Measure::Contacts, PricedPer::Segment), 200),
        (tariff(Measure::Messages, PricedPer::Contact), 100),
        (tariff(Measure::Results, PricedPer::Contact), 100),
        (tariff(Measure::CustomerMessages, PricedPer::Contact), 100),
        (tariff(Measure::ContactTime, PricedPer::Contact), 200),
        (tariff(Measure::ContactTime, PricedPer::Segment), 200),
        (one_price(UsageUnit::TalkTime), 200),
        (one_price(UsageUnit::WorkTime), 200),
    ] {
        assert_eq!(month(&terms, mail(3, Spam, false)), (0, "Free 120 s the contact was spam".to_owned()));
        assert_eq!(
            month(&terms, mail(3, NoAnswerNeeded, false)),
            (0, "Free 120 s the contact needed no answer".to_owned())
        );
        assert_eq!(month(&terms, mail(3, NoAnswerNeeded, true)).0, usual_cents, "it got a reply");
        assert_eq!(month(&terms, mail(3, Unanswered, false)).0, usual_cents);
    }
}

#[test]
fn an_exemption_weeks_after_the_month_frees_that_month_and_leaves_the_items_of_its_invoice() {
    let received = paying(vec![Price::new("received", Measure::CustomerMessages, euros("1"))]);
    for terms in [received, one_price(UsageUnit::WorkTime)] {
        let work = mail(55, Spam, false);
        let issued = charge(&terms, work.iter().filter(|it| it.ended_at < Timestamp(31 * DAY)).cloned());
        let (ledger, sequence) = (charge(&terms, work), issued.next_sequence("cmp_aurora") - 1);
        assert_eq!((cents(&terms, &issued), cents(&terms, &ledger)), (100, 0));
        assert_eq!(cents(&terms, &ledger.without_later(&company(), sequence, |_| true)), 100);
    }
}

#[test]
fn an_exemption_is_written_without_a_contract() {
    let ledger = charge(&defined([]).0, mail(3, Spam, false));
    let exempt = exempt_contacts(&[&ledger], &company(), Timestamp(0), Timestamp(31 * DAY));
    assert_eq!(Vec::from_iter(exempt), [(&call(1).contact_id, Free::Spam)]);
}
