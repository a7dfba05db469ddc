//! Work is written once, and keeps the times with which it was written.

use super::slices::{dialled, lost, one_price, simultaneous, tariff, time};
use crate::tests::{DAY, Logs, call, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, BillingFact, Contract, DirectoryFact, Operator, Recorded, UsageUnit, WorkSpan,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::Timestamp;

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

struct BillingLog {
    terms: Terms,
    pen: FactRecorder,
    facts: Vec<Recorded<BillingFact>>,
    ledger: Ledger,
}

impl BillingLog {
    fn new(contract: Contract, earlier: &Work) -> Self {
        let terms = defined([(0, contract)]).0;
        let mut log =
            Self { terms, pen: FactRecorder::default(), facts: Vec::new(), ledger: Ledger::default() };
        assert_ne!(log.write(earlier), 0);
        log
    }

    /// Writes what the ledger lacks, and says how many facts that were.
    fn write(&mut self, work: &Work) -> usize {
        let facts = self.pen.outcome(NOW.0, unwritten(&self.terms, work, &self.ledger)).facts;
        facts.iter().for_each(|it| self.ledger.fold(it));
        self.facts.extend(facts.clone());
        facts.len()
    }

    fn billed_ms(&self) -> [i64; 2] {
        ["1970-01", "1970-02"].map(|month| {
            let lines =
                invoice(&self.terms, &self.ledger, &company(), Month::parse(month).unwrap()).unwrap().lines;
            lines.iter().map(|it| it.billed_ms.0).sum()
        })
    }
}

#[test]
fn an_item_of_an_earlier_release_keeps_its_measure() {
    let (dialled, lost) = (for_contact(dialled(DAY)), for_contact(lost(&mut Logs::default()).take()));
    let call_in_chats = simultaneous().into_iter().find(|it| it.item_id.as_str() == "itm_w-c3").unwrap();
    for (contract, work, at_once, earlier_ms, sliced_ms) in [
        (tariff(time()), &dialled, 1, 11_000, 3_000),
        (one_price(UsageUnit::WorkTime), &dialled, 1, 11_000, 3_000),
        (tariff(time()), &lost, 1, 21_000, 4_000),
        (one_price(UsageUnit::WorkTime), &lost, 1, 21_000, 4_000),
        (tariff(time()), &call_in_chats, 3, 3_000, 9_000),
    ] {
        assert_eq!(BillingLog::new(contract.clone(), work).billed_ms(), [sliced_ms, 0]);
        let mut log = BillingLog::new(contract, &earlier(work, at_once));
        assert_eq!((log.write(work), log.billed_ms()), (0, [earlier_ms, 0]));
    }
}

#[test]
fn work_over_the_end_of_a_month_is_not_written_again_under_other_rules_or_another_time_zone() {
    // The customer answers 3 s after midnight.
    let work = for_contact(dialled(FEBRUARY - 5_000));
    let mut log =
        BillingLog::new(contract(UsageUnit::WorkTime, "0.60", 60, (10_000, 10_000), "0"), &earlier(&work, 1));
    assert_eq!((log.write(&work), log.billed_ms()), (0, [5_000, 15_000]));
    let in_utc = Operator { time_zone: "UTC".to_owned(), ..trunkline_model::samples::operator() };
    log.terms.fold(&log.pen.write(NOW.0, DirectoryFact::OperatorDefined(in_utc)));
    assert_eq!((rate(&log.terms, &work).len(), log.write(&work)), (1, 0));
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
        let log = BillingLog::new(one_price(UsageUnit::TalkTime), &logs.of_unit(UsageUnit::TalkTime)[0]);
        log.ledger.items().map(|it| (it.item_id.to_string(), it.measured_ms.0)).collect::<Vec<_>>()
    };
    assert_eq!(parts(0), [("itm_t0-c1".to_owned(), 5_000), ("itm_t5000-c1".to_owned(), 5_000)]);
    assert_eq!(parts(40), [("itm_t0-c1".to_owned(), 4_960), ("itm_t5000-c1".to_owned(), 5_040)]);
}

/// Earlier releases wrote a lost queue visit beside the agent's work, which the agents log showed as talk.
#[test]
fn an_earlier_entry_with_a_lost_wait_still_serves_no_contact() {
    use trunkline_model::facts::{Measure, Price};
    let lost = for_contact(lost(&mut Logs::default()).take());
    let mut log = BillingLog::new(
        tariff(Price::new("calls", Measure::Contacts, trunkline_model::samples::euros("1"))),
        &lost,
    );
    let counted = |log: &BillingLog| {
        contacts_invoiced(&log.terms, &log.ledger, &company(), Month::parse("1970-01").unwrap())
    };
    assert_eq!(counted(&log).unwrap().len(), 1);
    let mut wait = log.facts[0].fact.clone();
    if let BillingFact::WorkMeasured { item_id, agent_id, spans, .. } = &mut wait {
        (*item_id, *agent_id, *spans) = ("itm_q-c1-1".parse().unwrap(), None, Vec::new());
    }
    log.ledger.fold(&log.pen.write(NOW.0, wait));
    assert_eq!(counted(&log).unwrap(), []);
}
