//! Prices of calls that the client's own centre answered.

use crate::tests::{DAY, call, charge, company, defined};
use crate::{Meter, Month, Work, invoice};
use trunkline_model::facts::{
    Activity, CallFailure, ContactFact, Contract, FlowOutReason, Measure, Price, Tariff,
};
use trunkline_model::samples::{self, FactRecorder, euros, id};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party};

/// A call that leaves its queue for an external number, and talks there for two minutes if it is answered.
fn forwarded(nth: u32, reason: FlowOutReason, answered: bool) -> Vec<Work> {
    let it = call(nth);
    let (contact_id, leg_id) = (it.contact_id.clone(), id("leg_out"));
    let end = match answered {
        true => ContactFact::OutsideDisconnected {
            contact_id,
            company_id: it.company_id.clone(),
            queue_id: it.queue_id.clone(),
            visit: 1,
            leg_id,
            talked_ms: Millis(120_000),
            by: Party::Outside,
            interpreter: None,
            interpreted_ms: Millis::ZERO,
        },
        false => ContactFact::OutsideFailed {
            contact_id,
            leg_id,
            reason: CallFailure::TakenBack,
            rang_ms: Millis(9),
        },
    };
    let facts = [
        (0, it.requested()),
        (1, it.flowed_out(reason)),
        (130_000, end),
        (130_000, it.ended(ContactEndCause::FlowedOut)),
    ];
    let (mut recorder, mut meter) = (FactRecorder::default(), Meter::default());
    facts.into_iter().flat_map(|(at, fact)| meter.fold_contact(&recorder.write(DAY + at, fact))).collect()
}

#[test]
fn answered_overflow_is_priced_apart_from_other_forwarded_calls() {
    let timed = |name, activity, price| Price {
        activities: vec![activity],
        ..Price::new(name, Measure::ContactTime, euros(price))
    };
    let prices = vec![
        Price::new("handed", Measure::OverflowCalls, euros("0.25")),
        timed("minutes", Activity::Overflow, "0.05"),
        timed("outside", Activity::Outside, "0.60"),
    ];
    let tariff = Some(Box::new(Tariff { prices, ..Tariff::default() }));
    let terms = defined([(0, Contract { tariff, ..samples::contract("aurora") })]).0;
    let work = [
        forwarded(1, FlowOutReason::ClientCentre, true),
        forwarded(2, FlowOutReason::ClientCentre, false),
        forwarded(3, FlowOutReason::Overflowed, true),
    ];
    let ledger = charge(&terms, work.concat());
    let invoice = invoice(&terms, &ledger, &company(), Month::parse("1970-01").unwrap()).unwrap();
    let cents: Vec<_> = invoice.lines.iter().map(|it| it.amount_micros / 10_000).collect();
    assert_eq!(cents, [25, 10, 120]);
}
