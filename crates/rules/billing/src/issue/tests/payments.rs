//! Payment marks, outstanding amounts and due days.

use super::*;

fn mark(desk: &mut Desk, invoice_id: &InvoiceId, paid_on: Option<&str>) -> Result<Document, Refused> {
    let payment = paid_on.map(|day| Payment { paid_on: day.to_owned(), reference: " 212 ".to_owned() });
    let decision = mark_paid(&desk.documents, &company(), invoice_id, payment.as_ref(), Timestamp(MAY));
    desk.settle(MAY, decision).map(|it| desk.document(&it))
}

#[test]
fn an_invoice_is_outstanding_until_it_is_marked_as_paid_and_again_when_the_mark_is_removed() {
    let mut desk = Desk::new(simple());
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    // Due on 15 April, which ends at midnight in Berlin.
    let overdue = [APRIL + 15 * DAY - 1, APRIL + 15 * DAY].map(|at| invoice.overdue(Timestamp(at)));
    assert_eq!((invoice.outstanding_micros(), overdue), (11_900_000, [false, true]));
    let note = desk.credit(&invoice, 0, 100, "one").unwrap();
    let of = &invoice.invoice_id;
    assert_eq!((desk.document(of).outstanding_micros(), note.outstanding_micros()), (10_710_000, 0));

    let paid = mark(&mut desk, of, Some("")).unwrap();
    assert_eq!(paid.payment, Some(Payment { paid_on: "2026-05-01".to_owned(), reference: "212".to_owned() }));
    assert_eq!((paid.outstanding_micros(), paid.overdue(Timestamp(MAY))), (0, false));
    assert_eq!(mark(&mut desk, of, Some("2026-05-01")).unwrap().payment_mark_count, 1);
    let unpaid = mark(&mut desk, of, None).unwrap();
    assert_eq!((unpaid.outstanding_micros(), unpaid.payment_mark_count), (10_710_000, 2));
}

#[test]
fn only_a_standing_invoice_is_paid_and_not_in_the_future() {
    let mut desk = Desk::new(simple());
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    for day in ["2026-05-02", "2026-02-30", "20260401", "yesterday"] {
        let expected = format!("paid_on: expected a day up to today, as 2026-12-24, not `{day}`");
        refused(mark(&mut desk, &invoice.invoice_id, Some(day)), &expected);
    }
    let note = desk.cancel(&invoice, MAY).unwrap();
    refused(mark(&mut desk, &invoice.invoice_id, Some("")), "NW-000001 is cancelled");
    refused(mark(&mut desk, &note.invoice_id, Some("")), "NW-000002 is a credit note");
    refused(mark(&mut desk, &id("inv_none"), Some("")), "no such invoice");
}

/// What is paid, outstanding and overpaid, in cents.
fn account(desk: &Desk, invoice: &Document) -> [i64; 3] {
    let it = desk.document(&invoice.invoice_id);
    [it.paid_micros, it.outstanding_micros(), it.overpaid_micros()].map(|it| it / 10_000)
}

#[test]
fn a_payment_follows_a_reissue_and_leaves_the_difference() {
    let mut desk = Desk::new(simple());
    let first = desk.issue("2026-03", APRIL).unwrap();
    mark(&mut desk, &first.invoice_id, Some("2026-04-10")).unwrap();
    desk.cancel(&first, MAY).unwrap();
    assert_eq!(account(&desk, &first), [1_190, 0, 1_190]);
    let same = desk.issue("2026-03", MAY).unwrap();
    assert_eq!([account(&desk, &first), account(&desk, &same)], [[1_190, 0, 0]; 2]);
    assert_eq!((same.replaces.as_ref(), same.overdue(Timestamp(JUNE))), (Some(&first.invoice_id), false));

    desk.cancel(&same, MAY).unwrap();
    desk.invoiced(MAY, Some(invoicing("S", 7_000)));
    let less = desk.issue("2026-03", MAY).unwrap();
    assert_eq!(account(&desk, &less), [1_190, 0, 120]);

    desk.cancel(&less, MAY).unwrap();
    desk.record(MAY, talk("late", MARCH + DAY, 20));
    let more = desk.issue("2026-03", MAY).unwrap();
    assert_eq!((account(&desk, &more), more.overdue(Timestamp(JUNE))), ([1_190, 950, 0], true));
    mark(&mut desk, &more.invoice_id, Some("2026-04-10")).unwrap();
    assert_eq!(account(&desk, &more), [2_140, 0, 0]);
}

#[test]
fn a_credit_after_the_payment_is_overpaid_until_a_later_mark_settles_it() {
    let mut desk = Desk::new(simple());
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    desk.credit(&invoice, 0, 100, "one").unwrap();
    mark(&mut desk, &invoice.invoice_id, Some("2026-04-10")).unwrap();
    assert_eq!(account(&desk, &invoice), [1_190, 0, 119]);
    mark(&mut desk, &invoice.invoice_id, Some("2026-05-01")).unwrap();
    assert_eq!(account(&desk, &invoice), [1_071, 0, 0]);
}

#[test]
fn a_repeated_mark_keeps_the_overpayment_of_a_credit_on_the_same_day() {
    let mut desk = Desk::new(simple());
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    mark(&mut desk, &invoice.invoice_id, Some("")).unwrap();
    desk.credit(&invoice, 0, 100, "one").unwrap();
    mark(&mut desk, &invoice.invoice_id, Some("")).unwrap();
    assert_eq!(account(&desk, &invoice), [1_190, 0, 119]);
}
