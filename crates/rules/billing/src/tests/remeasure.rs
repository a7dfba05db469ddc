//! Items of earlier releases are measured again, once.

use super::slices::{dialled, lost, one_price, simultaneous, tariff, time};
use crate::tests::{DAY, Logs, call, company, contract, defined};
use crate::*;
use trunkline_model::facts::{Activity, BillingFact, Contract, MeasureRule, Recorded, UsageUnit, WorkSpan};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::{Millis, Timestamp};

/// Midnight before 1 February 1970 in Berlin.
const FEBRUARY: i64 = 31 * DAY - 3_600_000;
const NOW: Timestamp = Timestamp(90 * DAY);

/// Work as earlier releases measured it: talk from the agent's answer to the release, shared with so many contacts.
fn earlier(work: &Work, at_once: u32) -> Work {
    let (from, to) = (work.began_at, work.ended_at);
    let activities = vec![WorkSpan { at_once, ..WorkSpan::new(Activity::Talk, from, to) }];
    Work {
        measured: Ok(to.since(from)),
        spans: vec![(from, to)],
        activities,
        connected_at: None,
        ..work.clone()
    }
}

/// The last work for a contact.
fn for_contact(mut work: Vec<Work>) -> Work {
    work.retain(|it| it.unit == Some(UsageUnit::WorkTime));
    work.pop().unwrap()
}

struct Books {
    terms: Terms,
    pen: FactRecorder,
    log: Vec<Recorded<BillingFact>>,
    ledger: Ledger,
}

impl Books {
    fn new(contract: Contract, earlier: &Work) -> Self {
        let terms = defined([(0, contract)]).0;
        let mut books =
            Self { terms, pen: FactRecorder::default(), log: Vec::new(), ledger: Ledger::default() };
        assert_ne!(books.write(earlier), 0);
        books
    }

    /// Writes what the ledger lacks, and says how many facts that were.
    fn write(&mut self, work: &Work) -> usize {
        let facts = self.pen.outcome(NOW.0, unwritten(&self.terms, work, &self.ledger, NOW)).facts;
        facts.iter().for_each(|it| self.ledger.fold(it));
        self.log.extend(facts.clone());
        facts.len()
    }

    fn billed_ms(&self, ledger: &Ledger) -> [i64; 2] {
        ["1970-01", "1970-02"].map(|month| {
            let lines = invoice(&self.terms, ledger, &company(), Month::parse(month).unwrap()).unwrap().lines;
            lines.iter().map(|it| it.billed_ms.0).sum()
        })
    }
}

#[test]
fn an_item_that_differs_is_superseded_once_and_names_the_rule() {
    use MeasureRule::{Outage, Ringing, Sharing};
    let (dialled, lost) = (for_contact(dialled(DAY)), for_contact(lost(&mut Logs::default()).take()));
    let call_in_chats = simultaneous().into_iter().find(|it| it.item_id.as_str() == "itm_w-c3").unwrap();
    for (contract, work, at_once, rule, before_ms, after_ms) in [
        (tariff(time()), &dialled, 1, Ringing, 11_000, 3_000),
        (one_price(UsageUnit::WorkTime), &dialled, 1, Ringing, 11_000, 3_000),
        (tariff(time()), &lost, 1, Outage, 21_000, 4_000),
        (one_price(UsageUnit::WorkTime), &lost, 1, Outage, 21_000, 4_000),
        (tariff(time()), &call_in_chats, 3, Sharing, 3_000, 9_000),
    ] {
        let mut books = Books::new(contract, &earlier(work, at_once));
        let before = books.ledger.clone();
        assert_eq!([books.write(work), books.write(work)], [1, 0]);
        assert_eq!(
            [books.billed_ms(&before), books.billed_ms(&books.ledger)],
            [[before_ms, 0], [after_ms, 0]]
        );
        let told = books.ledger.remeasurement(&work.item_id).unwrap();
        assert_eq!((told.remeasured_at, told.rules.as_slice()), (NOW, &[rule][..]));
        assert_eq!((told.earlier_ms, told.measured_ms), (Millis(before_ms), Millis(after_ms)));
        // An invoice that was issued after the first fact keeps its items.
        assert_eq!(books.billed_ms(&books.ledger.measured_as_of(&company(), 1)), [before_ms, 0]);
        assert_eq!(books.billed_ms(&books.ledger.measured_as_of(&company(), 2)), [after_ms, 0]);
        let mut backwards = Ledger::default();
        books.log.iter().rev().chain(&books.log).for_each(|it| backwards.fold(it));
        assert_eq!(backwards, books.ledger);
    }
}

#[test]
fn an_item_stays_if_it_differs_by_less_than_a_second_or_a_log_lacks_its_work() {
    let connected_after = |ms: i64| {
        let (mut logs, call) = (Logs::default(), call(1));
        logs.agents(DAY, [call.reserved(), call.accepted()]).contacts(DAY + ms, [call.connected()]);
        for_contact(logs.hang_up(DAY + 11_000, &call).take())
    };
    for contract in [tariff(time()), one_price(UsageUnit::WorkTime)] {
        let written = |work: Work| Books::new(contract.clone(), &earlier(&work, 1)).write(&work);
        assert_eq!([written(connected_after(999)), written(connected_after(1_000))], [0, 1]);
        assert_eq!(written(Work { presumed: true, ..connected_after(5_000) }), 0);
    }
}

#[test]
fn the_parts_of_work_over_the_end_of_a_month_keep_their_ids_and_are_rounded_once() {
    // The customer answers 3 s after midnight.
    let work = for_contact(dialled(FEBRUARY - 5_000));
    let mut books =
        Books::new(contract(UsageUnit::WorkTime, "0.60", 60, (10_000, 10_000), "0"), &earlier(&work, 1));
    assert_eq!(books.billed_ms(&books.ledger), [5_000, 15_000]);
    assert_eq!([books.write(&work), books.write(&work)], [2, 0]);
    assert_eq!((books.ledger.item_count(), books.billed_ms(&books.ledger)), (2, [0, 10_000]));
}

#[test]
fn the_clock_of_the_agents_log_does_not_move_the_parts_of_a_conversation() {
    let parts = |skew_ms: i64| {
        let (mut logs, call) = (Logs::default(), call(1));
        logs.agents(FEBRUARY - 5_000 + skew_ms, [call.reserved(), call.accepted()]);
        logs.contacts(FEBRUARY - 5_000, [call.connected()]).contacts(FEBRUARY + 5_000, [call.disconnected()]);
        logs.agents(
            FEBRUARY + 5_000 + skew_ms,
            [call.released(trunkline_model::facts::ReleaseOutcome::Completed)],
        );
        let books = Books::new(one_price(UsageUnit::TalkTime), &logs.of_unit(UsageUnit::TalkTime)[0]);
        books.ledger.items().map(|it| (it.item_id.to_string(), it.measured_ms.0)).collect::<Vec<_>>()
    };
    assert_eq!(parts(0), [("itm_t0-c1".to_owned(), 5_000), ("itm_t5000-c1".to_owned(), 5_000)]);
    assert_eq!(parts(40), [("itm_t0-c1".to_owned(), 4_960), ("itm_t5000-c1".to_owned(), 5_040)]);
}

/// Earlier releases wrote a lost queue visit beside the agent's work, which the agents log showed as talk.
#[test]
fn an_earlier_entry_with_a_lost_wait_still_serves_no_contact() {
    use trunkline_model::facts::{Measure, Price};
    let lost = for_contact(lost(&mut Logs::default()).take());
    let mut books = Books::new(
        tariff(Price::new("calls", Measure::Contacts, trunkline_model::samples::euros("1"))),
        &lost,
    );
    let counted = |books: &Books| {
        contacts_invoiced(&books.terms, &books.ledger, &company(), Month::parse("1970-01").unwrap())
    };
    assert_eq!(counted(&books).unwrap().len(), 1);
    let mut wait = books.log[0].fact.clone();
    if let BillingFact::WorkMeasured { item_id, agent_id, spans, .. } = &mut wait {
        (*item_id, *agent_id, *spans) = ("itm_q-c1-1".parse().unwrap(), None, Vec::new());
    }
    books.ledger.fold(&books.pen.write(NOW.0, wait));
    assert_eq!(counted(&books).unwrap(), []);
}
