//! Disputes that are opened before their month has an invoice.

use super::*;

const TALK: &str = "ctr_aurora/1/talk_time";
const NOW: i64 = MARCH + 5 * DAY;

fn dispute(
    desk: &mut Desk,
    name: &str,
    of: &str,
    line_id: &str,
    contact: &str,
) -> Result<DisputeId, Refused> {
    let claim = DisputeClaim {
        target: DisputeTarget::Month(month(of)),
        line_id: line_id.to_owned(),
        contact_id: (!contact.is_empty()).then(|| id(contact)),
        claim: "A test call.".to_owned(),
        claimed_micros: 0,
    };
    let decision = object(&desk.disputing(), &company(), &claim, &id(name), Timestamp(NOW));
    desk.settle(NOW, decision)
}

fn grant(desk: &mut Desk, dispute_id: &DisputeId, micros: i64) -> Result<DisputeId, Refused> {
    let (note, now) = (desk.next_id(), Timestamp(NOW));
    let decision = answer(&desk.disputing(), &company(), dispute_id, micros, "Agreed", &note, now);
    desk.settle(NOW, decision)
}

fn credit_note(desk: &Desk, dispute_id: &DisputeId) -> Option<Document> {
    let dispute = desk.disputes.get(&company(), dispute_id).unwrap();
    dispute.credit_note_id.as_ref().map(|it| desk.document(it))
}

#[test]
fn a_credit_granted_in_the_running_month_is_issued_with_its_invoice_and_only_once() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    desk.record(MARCH, talk("b", MARCH + DAY, 3));
    let granted = dispute(&mut desk, "dsp_1", "2026-03", TALK, "ctc_b").unwrap();
    assert_eq!(dispute(&mut desk, "dsp_again", "2026-03", TALK, "ctc_b").unwrap(), granted);
    let open = dispute(&mut desk, "dsp_2", "2026-03", TALK, "ctc_a").unwrap();
    assert!(matches!(grant(&mut desk, &granted, 1), Err(Refused::Amount { .. })));
    assert!(matches!(grant(&mut desk, &granted, -10_000), Err(Refused::Amount { .. })));
    grant(&mut desk, &granted, 3_000_000).unwrap();
    assert_eq!(credit_note(&desk, &granted), None);

    let invoice = desk.issue("2026-03", APRIL).unwrap();
    let note = credit_note(&desk, &granted).unwrap();
    assert_eq!((note.says.printed_number.as_str(), note.total_micros()), ("NW-000002", 3_570_000));
    assert_eq!((invoice.net_micros, invoice.outstanding_micros()), (15_000_000, 14_280_000));

    // The dispute that was still open now belongs to the invoice.
    grant(&mut desk, &open, 1_000_000).unwrap();
    assert_eq!(credit_note(&desk, &open).unwrap().corrects, Some(invoice.invoice_id.clone()));
    desk.cancel(&invoice, MAY).unwrap();
    let again = desk.issue("2026-03", MAY).unwrap();
    assert_eq!((again.net_micros, again.credit_notes.len()), (11_000_000, 0));
}

#[test]
fn a_credit_on_a_line_that_has_shrunk_comes_off_the_other_lines() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 2));
    let top_up = invoice(&desk.terms, &desk.ledger, &company(), month("2026-03")).unwrap().lines.remove(1);
    let granted = dispute(&mut desk, "dsp_1", "2026-03", &top_up.line_id, "").unwrap();
    grant(&mut desk, &granted, 8_000_000).unwrap();
    desk.record(NOW, talk("b", NOW, 7));
    desk.issue("2026-03", APRIL).unwrap();
    let lines = credit_note(&desk, &granted).unwrap().says.lines;
    let lines: Vec<_> = lines.iter().map(|it| (it.line_id.as_str(), it.amount_micros)).collect();
    assert_eq!(lines, [(top_up.line_id.as_str(), 1_000_000), (TALK, 7_000_000)]);
}

#[test]
fn only_what_is_charged_so_far_can_be_disputed() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    refused(dispute(&mut desk, "dsp_1", "2026-04", TALK, ""), "2026-04 has not begun");
    refused(dispute(&mut desk, "dsp_1", "2026-03", "none", ""), "the invoice has no line `none`");
    refused(dispute(&mut desk, "dsp_1", "2026-03", TALK, "ctc_z"), "the line has no item of this contact");
    let call = dispute(&mut desk, "dsp_1", "2026-03", TALK, "ctc_a").unwrap();
    grant(&mut desk, &call, 5_000_000).unwrap();
    let line = dispute(&mut desk, "dsp_2", "2026-03", TALK, "").unwrap();
    assert_eq!(desk.disputes.get(&company(), &line).unwrap().claimed, euros("7"));
}
