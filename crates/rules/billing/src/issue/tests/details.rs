//! The explanatory details of issued lines, and the one VAT category that cannot be mixed.

use super::*;

/// March is issued with 15 minutes of talk; 4 more become known after that.
fn corrected_late(contract: Contract, work: fn(&str, i64, i64) -> BillingFact) -> Desk {
    let mut desk = Desk::new(contract);
    desk.record(MARCH + DAY, work("a", MARCH + DAY, 15));
    desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL + DAY, work("late", MARCH + 2 * DAY, 4));
    desk
}

#[test]
fn a_correction_has_the_band_and_the_price_of_the_line_that_it_corrects() {
    let april = corrected_late(banded(), measured).issue("2026-04", MAY).unwrap();
    let line = april.line("2026-03/ctr_aurora/1/talk/2").unwrap();
    assert_eq!(
        (line.billed_ms, line.price_micros, line.amount_micros),
        (Millis(240_000), 500_000, 2_000_000)
    );
    assert_eq!(line.details.as_ref().unwrap().band_above_ms, Millis(600_000));
}

#[test]
fn a_taxed_correction_keeps_an_invoice_outside_the_scope_of_vat_from_being_issued() {
    let mut desk = corrected_late(simple(), talk);
    desk.invoiced(APRIL + DAY, Some(invoicing("O", 0)));
    let refusal = desk.issue("2026-04", MAY).unwrap_err();
    assert_eq!(refusal, Refused::Problems(vec![Problem::MixedVatScope { month: "2026-03".to_owned() }]));
}

#[test]
fn a_contact_under_a_tariff_has_an_item_on_each_line_that_charges_it() {
    let mut desk = Desk::new(banded());
    desk.record(MARCH, measured("a", MARCH + DAY, 8));
    desk.record(MARCH, measured("b", MARCH + 2 * DAY, 4));
    let items = tariff_items_of_contact(&desk.terms, &desk.ledger, &desk.documents, &company(), &id("ctc_b"))
        .unwrap();
    let items: Vec<_> =
        items.iter().map(|(it, _)| (it.line_id.as_str(), it.amount.round_half_up(1))).collect();
    assert_eq!(items, [("ctr_aurora/1/talk", Some(2_000_000)), ("ctr_aurora/1/talk/2", Some(1_000_000))]);
}
