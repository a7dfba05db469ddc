//! No contact, line or month is credited beyond its charge, whatever happens in between.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::corrected::by_volume;
use super::*;

const TALK: &str = "ctr_aurora/1/talk";
/// The line of [`by_volume`] above ten minutes.
const CHEAPER: &str = "ctr_aurora/1/talk/2";

impl Desk {
    /// Disputes all that is left of a line of a month, or of a contact on it, in new words.
    fn dispute(&mut self, of: &str, line_id: &str, contact: &str) -> Result<DisputeId, Refused> {
        self.made += 1;
        let claim = DisputeClaim {
            target: DisputeTarget::Month(month(of)),
            line_id: line_id.to_owned(),
            contact_id: (!contact.is_empty()).then(|| id(contact)),
            claim: format!("Claim {}", self.made),
            claimed_micros: 0,
        };
        let dispute_id = id(&format!("dsp_{}", self.made));
        let decision = object(&self.disputing(), &company(), &claim, &dispute_id, Timestamp(MAY));
        self.settle(MAY, decision)
    }

    fn grant(&mut self, dispute_id: &DisputeId, cents: i64) -> Result<Dispute, Refused> {
        let (note, now) = (self.next_id(), Timestamp(MAY));
        let decision =
            answer(&self.disputing(), &company(), dispute_id, cents * 10_000, "Agreed", &note, now);
        self.settle(MAY, decision).map(|it| self.disputed(&it))
    }

    fn disputed(&self, dispute_id: &DisputeId) -> Dispute {
        self.disputes.get(&company(), dispute_id).unwrap().clone()
    }

    fn reissue(&mut self, invoice: &Document) -> Document {
        self.cancel(invoice, MAY).unwrap();
        self.issue(&invoice.says.month, MAY).unwrap()
    }

    /// What all documents together charge, before VAT, in cents.
    fn owed(&self) -> i64 {
        balance(self).0 / 10_000
    }
}

/// Three calls of March at 3.00 each.
fn three_calls() -> Desk {
    let mut desk = Desk::new(by_volume());
    for (name, day) in [("a", 1), ("b", 2), ("c", 3)] {
        desk.record(MARCH, measured(name, MARCH + day * DAY, 3));
    }
    desk
}

const USED_UP: &str = "nothing is left to credit of ctc_a on line `ctr_aurora/1/talk`: it is credited in full, or costs nothing";

#[test]
fn a_call_is_credited_once_before_its_invoice_on_it_and_after_a_reissue() {
    let mut desk = three_calls();
    let first = desk.dispute("2026-03", TALK, "ctc_a").unwrap();
    desk.grant(&first, 100).unwrap();
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    let second = desk.dispute("2026-03", TALK, "ctc_a").unwrap();
    assert_eq!(desk.disputed(&second).claimed, euros("2"));
    let note = desk.grant(&second, 200).unwrap().credit_note_id.unwrap();
    let note = desk.document(&note);
    assert_eq!((note.dispute_id, note.contact_id), (Some(second), Some(id("ctc_a"))));
    refused(desk.dispute("2026-03", TALK, "ctc_a"), USED_UP);
    desk.cancel(&invoice, MAY).unwrap();
    refused(desk.dispute("2026-03", TALK, "ctc_a"), USED_UP);
    let again = desk.issue("2026-03", MAY).unwrap();
    refused(desk.dispute("2026-03", TALK, "ctc_a"), USED_UP);
    refused(
        desk.credit(&again, 0, 601, "all"),
        "line `ctr_aurora/1/talk`: 6.01 EUR is more than 6.00 EUR, which is left",
    );
    assert_eq!(desk.owed(), 600);
}

#[test]
fn a_late_call_is_disputed_on_the_correction_that_charges_it() {
    let mut desk = three_calls();
    desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL, measured("late", MARCH + 4 * DAY, 1));
    assert_eq!(desk.dispute("2026-03", TALK, "ctc_late"), Err(Refused::UnknownContact));
    desk.record(APRIL, measured("april", APRIL + DAY, 2));
    let april = desk.issue("2026-04", MAY).unwrap();
    let correction = format!("2026-03/{TALK}");
    for (of, line_id, contact) in [("2026-04", correction.as_str(), "ctc_late"), ("2026-03", TALK, "")] {
        let dispute_id = desk.dispute(of, line_id, contact).unwrap();
        desk.grant(&dispute_id, desk.disputed(&dispute_id).claimed.micros / 10_000).unwrap();
    }
    assert_eq!(desk.owed(), 200, "April's own call");

    desk.record(MAY, measured("later", MARCH + 5 * DAY, 1));
    let late = late_items(&desk.terms, &desk.ledger, &desk.documents, &april, month("2026-03")).unwrap();
    let late: Vec<_> = late.into_iter().map(|it| (it.line_id, it.contact_id)).collect();
    assert_eq!(late, [(correction, Some(id("ctc_late")))]);
}

#[test]
fn a_reissue_lists_no_item_under_a_correction_of_its_own_month() {
    let mut desk = Desk::new(by_volume());
    desk.record(MARCH, measured("a", MARCH + DAY, 3));
    let march = desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL, measured("late", MARCH + 4 * DAY, 1));
    desk.issue("2026-04", MAY).unwrap();
    desk.record(MAY, measured("later", MARCH + 5 * DAY, 1));
    let again = desk.reissue(&march);
    assert!(again.says.lines.iter().any(|it| it.corrected_month == "2026-03"));
    assert_eq!(
        late_items(&desk.terms, &desk.ledger, &desk.documents, &again, month("2026-03")),
        Ok(Vec::new())
    );
}

#[test]
fn an_answer_gives_no_more_than_is_left_by_then() {
    let mut desk = three_calls();
    let (call, line) = (desk.dispute("2026-03", TALK, "ctc_a"), desk.dispute("2026-03", TALK, ""));
    let call = call.unwrap();
    desk.grant(&line.unwrap(), 800).unwrap();
    refused(
        desk.grant(&call, 300),
        "line `ctr_aurora/1/talk`: 3.00 EUR is more than 1.00 EUR, which is left",
    );
}

#[test]
fn an_open_dispute_follows_a_reissue_also_to_another_band() {
    let mut desk = three_calls();
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    let [a, b] = ["ctc_a", "ctc_b"].map(|it| desk.dispute("2026-03", TALK, it).unwrap());
    desk.cancel(&invoice, MAY).unwrap();
    assert_eq!(desk.grant(&a, 300).unwrap().credit_note_id, None);
    // Twelve minutes cost 0.50 each, so each call costs 1.50.
    desk.record(MAY, measured("late", MARCH + 4 * DAY, 3));
    let again = desk.issue("2026-03", MAY).unwrap();
    assert_eq!((desk.disputed(&a).credited_micros, desk.owed()), (1_500_000, 450));
    assert_eq!(desk.disputed(&b).objection.target, DisputeTarget::Invoice(again.invoice_id.clone()));
    refused(desk.grant(&b, 300), "line `ctr_aurora/1/talk`: 3.00 EUR is more than 1.50 EUR, which is left");
    let note = desk.grant(&b, 150).unwrap().credit_note_id.unwrap();
    assert_eq!((desk.document(&note).says.lines[0].line_id.as_str(), desk.owed()), (CHEAPER, 300));
}

#[test]
fn a_dispute_that_cancels_its_invoice_is_not_credited_again_with_the_next() {
    let mut desk = three_calls();
    desk.issue("2026-03", APRIL).unwrap();
    let line = desk.dispute("2026-03", TALK, "").unwrap();
    desk.grant(&line, 900).unwrap();
    let again = desk.issue("2026-03", MAY).unwrap();
    assert_eq!(
        (again.credit_notes.len(), desk.disputed(&line).credited_micros, desk.owed()),
        (0, 9_000_000, 0)
    );
}

#[test]
fn a_correction_does_not_refund_a_credited_call_again() {
    let mut desk = three_calls();
    desk.issue("2026-03", APRIL).unwrap();
    let a = desk.dispute("2026-03", TALK, "ctc_a").unwrap();
    desk.grant(&a, 300).unwrap();
    desk.record(MAY, measured("late", MARCH + 4 * DAY, 3));
    let april = desk.issue("2026-04", MAY).unwrap();
    // The other three calls cost 1.50 each.
    assert_eq!(desk.owed(), 450);
    let corrected = format!("2026-03/{CHEAPER}");
    assert!(matches!(desk.dispute("2026-04", &corrected, "ctc_a"), Err(Refused::UsedUp(_))));

    // A dispute of a correction waits for the invoice that has the correction next.
    let b = desk.dispute("2026-04", &corrected, "ctc_b").unwrap();
    desk.cancel(&april, MAY).unwrap();
    refused(
        desk.grant(&b, 150),
        "the invoice of 2026-04 is cancelled: issue it again, then grant the dispute",
    );
    let april = desk.issue("2026-04", MAY).unwrap();
    desk.grant(&b, 150).unwrap();
    desk.reissue(&april);
    assert_eq!(desk.owed(), 300);
}

#[derive(Debug, Clone)]
enum Step {
    /// A call of March with this many minutes becomes known.
    Call(i64),
    Issue(usize),
    Cancel(usize),
    /// Of the invoice of a month: a line, and an amount in cents.
    Credit(usize, usize, i64),
    /// A month, a line, and a call; beyond the calls, the whole line.
    Dispute(usize, usize, usize),
    /// An open dispute, and the percentage of its claim.
    Grant(usize, i64),
}

const MONTHS: [&str; 2] = ["2026-03", "2026-04"];

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => (1_i64..5).prop_map(Step::Call),
        4 => (0_usize..2).prop_map(Step::Issue),
        1 => (0_usize..2).prop_map(Step::Cancel),
        2 => (0_usize..2, 0_usize..4, 1_i64..600).prop_map(|(month, line, cents)| Step::Credit(month, line, cents)),
        6 => (0_usize..2, 0_usize..4, 0_usize..3).prop_map(|(month, line, call)| Step::Dispute(month, line, call)),
        6 => (0_usize..4, prop_oneof![Just(100_i64), Just(50)]).prop_map(|(nth, part)| Step::Grant(nth, part)),
    ]
}

/// Takes a step, which may be refused. `minutes` has the calls so far.
fn take(desk: &mut Desk, minutes: &mut Vec<i64>, step: &Step) {
    let standing = |desk: &Desk, nth: usize| desk.documents.invoice_of(&company(), MONTHS[nth]).cloned();
    match *step {
        Step::Call(length) => {
            let nth = minutes.len();
            desk.record(MARCH, measured(&format!("w{nth}"), MARCH + DAY + nth as i64 * HOUR, length));
            minutes.push(length);
        }
        Step::Issue(nth) => drop(desk.issue(MONTHS[nth], MAY)),
        Step::Cancel(nth) => drop(standing(desk, nth).map(|it| desk.cancel(&it, MAY).unwrap())),
        Step::Credit(nth, line, cents) => {
            let key = format!("k{}", desk.made);
            drop(standing(desk, nth).map(|it| desk.credit(&it, line % it.says.lines.len(), cents, &key)));
        }
        Step::Dispute(nth, line, call) => {
            let line_id =
                standing(desk, nth).map(|it| it.says.lines[line % it.says.lines.len()].line_id.clone());
            let line_id = line_id.unwrap_or_else(|| [TALK, CHEAPER][line % 2].to_owned());
            drop(desk.dispute(MONTHS[nth], &line_id, ["ctc_w0", "ctc_w1", ""][call]));
        }
        Step::Grant(nth, percent) => {
            let whose = company();
            let open = desk.disputes.of_company(&whose).filter(|it| it.state == DisputeState::Open);
            let open: Vec<Dispute> = open.cloned().collect();
            if let Some(it) = open.get(nth % open.len().max(1)) {
                drop(desk.grant(&it.dispute_id, it.claimed.micros / 10_000 * percent / 100));
            }
        }
    }
}

/// The credit notes of each contact, in cents, counted from the disputes.
fn credited_by_contact(desk: &Desk) -> BTreeMap<String, i64> {
    let mut credited = BTreeMap::new();
    for dispute in desk.disputes.of_company(&company()) {
        if let Some((contact_id, note)) =
            dispute.objection.contact_id.as_ref().zip(dispute.credit_note_id.as_ref())
        {
            *credited.entry(contact_id.to_string()).or_default() += desk.document(note).net_micros / 10_000;
        }
    }
    credited
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 600, ..ProptestConfig::default() })]

    #[test]
    fn nothing_is_credited_beyond_its_charge(steps in proptest::collection::vec(step(), 1..40)) {
        let (mut desk, mut minutes) = (Desk::new(by_volume()), Vec::new());
        for step in [Step::Call(4), Step::Call(3)].iter().chain(&steps) {
            let before = credited_by_contact(&desk);
            take(&mut desk, &mut minutes, step);
            let cents_a_minute = if minutes.iter().sum::<i64>() > 10 { 50 } else { 100 };
            for (contact, credited) in credited_by_contact(&desk) {
                let cost = minutes[usize::from(contact == "ctc_w1")] * cents_a_minute;
                prop_assert!(credited <= cost || before.get(&contact) == Some(&credited), "{contact}: {credited} of {cost}");
            }
            for dispute in desk.disputes.of_company(&company()).filter(|it| it.state == DisputeState::Open) {
                let invoice = dispute.objection.target.invoice_id().map(|it| desk.document(it));
                prop_assert!(invoice.is_none_or(|it| !it.cancelled), "{} is stranded", dispute.dispute_id);
            }
        }
        // Once everything is invoiced and corrected, the client has paid for March at most once, and got no more back.
        for of in MONTHS {
            drop(desk.issue(of, MAY));
        }
        desk.record(MAY, measured("may", MAY + DAY, 1));
        desk.issue("2026-05", JUNE).unwrap();
        let all: i64 = minutes.iter().sum();
        let (cost, owed) = (all * if all > 10 { 50 } else { 100 }, desk.owed() - 100);
        let whose = company();
        let refunds = desk.documents.of_company(&whose).filter(|it| it.corrects.is_some() && !it.cancellation);
        let refunded: i64 = refunds.map(|it| it.net_micros / 10_000).sum();
        prop_assert!((0.max(cost - refunded)..=cost).contains(&owed), "{owed} of {cost}, less {refunded}");
    }
}
