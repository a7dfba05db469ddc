//! What holds for every invoice, however its facts arrive.

use proptest::prelude::*;

use super::*;

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

    /// However the records are split, repeated and ordered, the documents are identical.
    #[test]
    fn permuted_duplicated_and_split_facts_give_the_same_invoice(
        minutes in proptest::collection::vec(1_i64..9, 1..12),
        order in proptest::collection::vec(any::<proptest::sample::Index>(), 0..40),
        tariff in any::<bool>(),
    ) {
        let contract = if tariff { banded() } else { simple() };
        let work = if tariff { measured } else { talk };
        let mut pen = FactRecorder::default();
        let facts = minutes.iter().enumerate().map(|(nth, minutes)| {
            let at = MARCH + (nth as i64 % 5) * DAY;
            pen.write(at, work(&format!("w{nth}"), at, *minutes))
        });
        let facts: Vec<Recorded<BillingFact>> = facts.collect();
        let of = |order: Vec<&Recorded<BillingFact>>| {
            let mut desk = Desk::new(contract.clone());
            order.into_iter().for_each(|fact| desk.ledger.fold(fact));
            shown_whole(&desk.issue("2026-03", APRIL).unwrap())
        };
        let straight = of(facts.iter().collect());
        // Any of them in any order first, some twice; then the rest.
        let mixed = order.iter().map(|it| it.get(&facts)).chain(facts.iter().rev()).collect();
        prop_assert_eq!(of(mixed), straight);
    }

    /// Whenever work becomes known, all invoices together charge what the months cost.
    #[test]
    fn late_work_costs_what_it_would_have_cost_in_time(
        work in proptest::collection::vec((0_i64..3, 0_i64..3, 1_i64..9), 1..14),
        cancelled in proptest::option::of(0_usize..3),
    ) {
        let mut desk = Desk::new(banded());
        let starts = [MARCH, APRIL, MAY, JUNE];
        let months = ["2026-03", "2026-04", "2026-05"];
        let mut issued = Vec::new();
        for (nth, of) in months.iter().enumerate() {
            for (at, (month, late, minutes)) in work.iter().enumerate() {
                // Known at the end of its month, or `late` months later; everything is known by the last invoice.
                if (month + late).min(2) == nth as i64 {
                    let began = starts[*month as usize] + DAY + at as i64 * HOUR;
                    desk.record(began, measured(&format!("w{at}"), began, *minutes));
                }
            }
            issued.push(desk.issue(of, starts[nth + 1]).unwrap());
            if cancelled == Some(nth) {
                desk.cancel(&issued[nth], starts[nth + 1]).unwrap();
                desk.issue(of, starts[nth + 1]).unwrap();
            }
        }
        let cost = |of: &&str| invoice(&desk.terms, &desk.ledger, &company(), month(of)).unwrap().total_micros;
        prop_assert_eq!(balance(&desk).0, months.iter().map(cost).sum::<i64>());
    }

    /// However an invoice is credited in parts, its VAT never goes below zero, and nothing is left at the end.
    #[test]
    fn an_invoice_and_its_credit_notes_never_sum_below_zero(
        rate in 0_u32..30_000,
        credits in proptest::collection::vec(1_i64..400, 0..9),
    ) {
        let mut desk = Desk::new(simple());
        desk.invoiced(0, Some(invoicing("S", rate)));
        desk.record(MARCH, talk("a", MARCH + DAY, 11));
        let invoice = desk.issue("2026-03", APRIL).unwrap();
        for (nth, cents) in credits.iter().enumerate() {
            let made = desk.credit(&invoice, 0, *cents, &format!("k{nth}"));
            let (net, total) = balance(&desk);
            prop_assert!(net >= 0 && total >= net, "{net} {total}");
            if made.is_err() {
                break;
            }
        }
        desk.cancel(&invoice, JUNE).unwrap();
        prop_assert_eq!(balance(&desk), (0, 0));
    }
}

fn shown_whole(document: &Document) -> String {
    format!("{document:?}")
}
