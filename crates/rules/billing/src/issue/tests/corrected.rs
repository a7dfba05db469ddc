//! Corrections after credit notes, cancellations and changes of the billing rules.

use super::*;
use trunkline_model::facts::{BandRule, MessageAuthor, PricedPer};

/// As [`banded`] without a minimum, but above ten minutes all minutes cost 0.50 EUR.
pub(super) fn by_volume() -> Contract {
    let mut tariff = banded().as_tariff();
    (tariff.prices[0].band_rule, tariff.minimum) = (BandRule::Volume, None);
    Contract { tariff: Some(Box::new(tariff)), ..banded() }
}

/// The sum of the corrections on an invoice, in cents.
fn corrected(invoice: &Document) -> i64 {
    let corrections = invoice.says.lines.iter().filter(|it| !it.corrected_month.is_empty());
    corrections.map(|it| it.amount_micros / 10_000).sum()
}

/// Invoices March with `minutes` and credits `cents` on a line. April and May have work too.
fn credited(contract: Contract, minutes: i64, line: usize, cents: i64) -> (Desk, Document) {
    let mut desk = Desk::new(contract);
    for (name, at, minutes) in [("a", MARCH, minutes), ("b", APRIL, 30), ("c", MAY, 30)] {
        desk.record(at, measured(name, at + DAY, minutes));
    }
    let march = desk.issue("2026-03", APRIL).unwrap();
    desk.credit(&march, line, cents, "goodwill").unwrap();
    (desk, march)
}

#[test]
fn a_credit_stands_when_late_work_moves_its_amount_to_another_line() {
    // 10.00 becomes 18 minutes at 0.50.
    let (mut desk, _) = credited(by_volume(), 10, 0, 400);
    desk.record(APRIL, measured("late", MARCH + 2 * DAY, 8));
    let april = desk.issue("2026-04", MAY).unwrap();
    assert_eq!(corrected(&april), -100);
    let cause = april.says.lines.last().and_then(correction_cause);
    assert_eq!(cause, Some("work or costs were recorded after NW-000001 of 2026-04-01"));
    assert_eq!(corrected(&desk.issue("2026-05", JUNE).unwrap()), 0);

    // The top-up of 3.00 is credited, and late work replaces it.
    let (mut desk, _) = credited(banded(), 9, 1, 300);
    desk.record(APRIL, measured("late", MARCH + 2 * DAY, 5));
    assert_eq!(corrected(&desk.issue("2026-04", MAY).unwrap()), 0);
}

#[test]
fn no_more_is_given_back_of_a_price_than_was_charged() {
    // 10.00 less a credit of 8.00, and then the month costs 6.00: only 2.00 are left to give back.
    let (mut desk, _) = credited(by_volume(), 10, 0, 800);
    desk.record(APRIL, measured("late", MARCH + 2 * DAY, 2));
    assert_eq!(corrected(&desk.issue("2026-04", MAY).unwrap()), -200);
    // At 11.00 the whole credit counts again, and 3.00 are to pay in all.
    desk.record(MAY, measured("later", MARCH + 3 * DAY, 10));
    assert_eq!(corrected(&desk.issue("2026-05", JUNE).unwrap()), 300);
}

#[test]
fn a_credit_stands_through_every_cancellation_and_reissue() {
    for cents in [400, 1_000] {
        let (mut desk, mut march) = credited(by_volume(), 10, 0, cents);
        // The invoice is cancelled for its rate of VAT.
        desk.invoiced(MAY, Some(invoicing("S", 7_000)));
        for _ in 0..2 {
            desk.cancel(&march, MAY).unwrap();
            march = desk.issue("2026-03", MAY).unwrap();
            let net = (1_000 - cents) * 10_000;
            assert_eq!(balance(&desk), (net, net * 107 / 100));
        }
        assert!(march.says.lines[1].description.contains("given back with NW-000002"), "{march:?}");
        assert_eq!(corrected(&desk.issue("2026-04", MAY).unwrap()), 0);
    }
}

#[test]
fn a_credit_on_a_correction_stands_when_its_invoice_is_cancelled() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL, talk("late", MARCH + DAY, 5));
    let april = desk.issue("2026-04", MAY).unwrap();
    desk.credit(&april, 1, 200, "late").unwrap();
    desk.cancel(&april, MAY).unwrap();
    assert_eq!(corrected(&desk.issue("2026-04", MAY).unwrap()), 300);
    assert_eq!(corrected(&desk.issue("2026-05", JUNE).unwrap()), 0);
}

#[test]
fn an_invoice_of_the_first_rules_stands_and_the_next_one_corrects_it_with_the_cause() {
    let tariff =
        Tariff { prices: vec![Price::new("calls", Measure::Contacts, euros("2"))], ..Tariff::default() };
    let contract = Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") };
    let with_a_transfer = |priced_per| {
        let mut desk = Desk::new(Contract { priced_per, ..contract.clone() });
        for (name, at) in [("first", MARCH + DAY), ("second", MARCH + DAY + HOUR)] {
            let mut segment = measured(name, at, 3);
            if let BillingFact::WorkMeasured { contact_id, .. } = &mut segment {
                *contact_id = Some(id("ctc_transferred"));
            }
            desk.record(at, segment);
        }
        desk
    };
    // The first rules priced every segment, and their invoices name no rules.
    let before = with_a_transfer(PricedPer::Segment);
    let issued = issue(&before.books(), &company(), month("2026-03"), &id("inv_old"), Timestamp(APRIL));
    let Ok(Decision::Decided(invoice_id, mut facts)) = issued else { panic!("{issued:?}") };
    if let BillingFact::InvoiceIssued { document: Some(says), .. } = &mut facts[0] {
        says.pinned.retain(|it| !it.starts_with("rules/"));
    }
    let mut desk = with_a_transfer(PricedPer::Contact);
    desk.record(APRIL, facts.remove(0));
    let march = desk.document(&invoice_id);
    assert_eq!(march.net_micros, 4_000_000);

    // The invoice keeps an item for each segment, also as evidence in a dispute.
    let terms = issued_terms(&desk.terms, &march).into_owned();
    let items = measured_items(&terms, &desk.ledger, &company(), month("2026-03")).unwrap();
    let amounts: Vec<_> = items.iter().map(|it| it.amount.round_half_up(1)).collect();
    assert_eq!(amounts, [Some(2_000_000), Some(2_000_000)]);
    assert_eq!(evidence(&desk.terms, &desk.ledger, &march, "ctr_aurora/1/calls", None).unwrap().len(), 2);
    assert_eq!(unreproducible_lines(&terms, &desk.ledger, &march), Ok(Vec::new()));
    // A line that pricing per segment does not explain is named.
    let mut other = march.clone();
    other.says.lines[0].amount_micros = 3_000_000;
    assert_eq!(unreproducible_lines(&terms, &desk.ledger, &other).unwrap(), ["ctr_aurora/1/calls"]);
    // With other items than were invoiced, the comparison says that it cannot be made.
    other.says.items_hash = "00ff".to_owned();
    let (invoiced, found) = (other.says.items_hash.clone(), march.says.items_hash.clone());
    assert_eq!(
        unreproducible_lines(&terms, &desk.ledger, &other),
        Err(ItemComparisonError::OtherItems { invoiced, found })
    );

    let april = desk.issue("2026-04", MAY).unwrap();
    let [line] = &april.says.lines[..] else { panic!("{april:?}") };
    assert_eq!((line.line_id.as_str(), line.amount_micros), ("2026-03/ctr_aurora/1/calls", -2_000_000));
    assert_eq!((line.piece_count, line.price_micros, line.price_per_count), (1, 2_000_000, 1));
    let cause = correction_cause(line).unwrap();
    assert!(
        cause.starts_with("NW-000001 of 2026-04-01 is recomputed") && cause.contains("a contact counts once"),
        "{cause}"
    );
    assert_eq!(desk.issue("2026-03", JUNE).unwrap(), march);
    refused(desk.issue("2026-05", JUNE), "there is nothing to charge");
}

#[test]
fn a_reply_that_fails_after_its_invoice_is_given_back_and_charged_again_when_it_leaves() {
    let prices = vec![Price::new("replies", Measure::AgentMessages, euros("0.30"))];
    let mut desk =
        Desk::new(Contract { tariff: Some(Box::new(Tariff { prices, ..Tariff::default() })), ..banded() });
    let counted = |name: &str, at: i64| BillingFact::MessageCounted {
        item_id: id(&format!("itm_m-{name}-2")),
        company_id: company(),
        contact_id: id(&format!("ctc_{name}")),
        queue_id: id("que_mail"),
        channel: Channel::Email,
        author: MessageAuthor::Agent,
        first_reply: true,
        occurred_at: Timestamp(at),
        causes: Vec::new(),
    };
    let updated = |revision: u64, sent: bool, at: i64| BillingFact::DeliveryUpdated {
        item_id: id(&format!("itm_m-a-2-d{revision}")),
        company_id: company(),
        contact_id: Some(id("ctc_a")),
        revision,
        sent,
        answered: sent,
        began_at: Timestamp(APRIL - HOUR),
        ended_at: Timestamp(at),
        causes: Vec::new(),
    };
    for (name, at) in [("a", APRIL - HOUR), ("b", APRIL + DAY), ("c", MAY + DAY)] {
        desk.record(at, counted(name, at));
    }
    assert_eq!(desk.issue("2026-03", APRIL).unwrap().says.lines[0].amount_micros, 300_000);
    desk.record(APRIL + 20 * DAY, updated(9, false, APRIL + 20 * DAY));
    assert_eq!(corrected(&desk.issue("2026-04", MAY).unwrap()), -30);
    desk.record(MAY + DAY, updated(10, true, MAY + DAY));
    assert_eq!(corrected(&desk.issue("2026-05", JUNE).unwrap()), 30);
}
