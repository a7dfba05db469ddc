//! Invoices whose credits depend on figures that reporting publishes, and months that are not added up again.

use super::*;
use trunkline_model::facts::{Credit, Figure, FiguresPublished, ReportFact};
use trunkline_model::vocabulary::{Term, TermMetric, TermPeriod};

const TERM: &str = "answered";

/// As [`banded`], with 1 % less for each point below 80 %.
fn with_credit() -> Desk {
    let mut contract = banded();
    if let Some(tariff) = &mut contract.tariff {
        tariff.credits.push(Credit {
            term: TERM.to_owned(),
            bonus: false,
            point_basis_points: 100,
            whole_points: false,
            prices: Vec::new(),
            limit_basis_points: 0,
            contact_count_max: 0,
        });
    }
    let mut desk = Desk::new(contract);
    let agreed =
        Term { target_basis_points: 8_000, ..Term::new(TERM, TermMetric::ServiceLevel, TermPeriod::Month) };
    let invoicing = Some(Box::new(invoicing("S", 19_000)));
    let company = Company { invoicing, terms: vec![agreed], ..samples::company("aurora") };
    desk.define(1, DirectoryFact::CompanyDefined(company));
    desk
}

fn publish(desk: &mut Desk, period: &str, numerator: u64) {
    let figure = Figure {
        queue_id: None,
        name: Figure::name_of_term(TERM),
        definition_version: 1,
        numerator,
        denominator: 100,
    };
    desk.ledger.learn(&ReportFact::FiguresPublished(FiguresPublished {
        company_id: company(),
        period: period.to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: Timestamp(MARCH),
        to: Timestamp(APRIL),
        revision: 1,
        figures: vec![figure],
        corrections: Vec::new(),
        cause: None,
        rules_version: 0,
        rule_change: String::new(),
    }));
}

#[test]
fn an_invoice_waits_for_its_credits_unless_it_is_told_to_go_on() {
    let mut desk = with_credit();
    desk.record(MARCH, measured("a", MARCH + DAY, 20));
    refused(
        desk.issue("2026-03", APRIL),
        "the figures of 2026-03 on which a credit or bonus depends (answered) are not published yet: wait for them, or issue \
         without figures, and the next invoice corrects it",
    );
    desk.without_figures = true;
    let march = desk.issue("2026-03", APRIL).unwrap();
    assert_eq!(march.net_micros, 15_000_000);
    desk.without_figures = false;

    publish(&mut desk, "2026-03", 75);
    publish(&mut desk, "2026-04", 80);
    desk.record(APRIL, measured("b", APRIL + DAY, 20));
    let april = desk.issue("2026-04", MAY).unwrap();
    let corrected = april.says.lines.iter().filter(|it| !it.corrected_month.is_empty());
    let corrected: Vec<_> = corrected.map(|it| (it.line_id.as_str(), it.amount_micros)).collect();
    assert_eq!(corrected, [("2026-03/ctr_aurora/1/answered", -750_000)]);
}

#[test]
fn months_that_were_added_up_before_give_the_same_invoice_without_their_work() {
    let mut desk = with_credit();
    publish(&mut desk, "2026-03", 75);
    publish(&mut desk, "2026-04", 79);
    desk.record(MARCH, measured("a", MARCH + DAY, 9));
    let march = desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL, measured("late", MARCH + 2 * DAY, 5));
    desk.record(APRIL, measured("b", APRIL + DAY, 20));
    let of = |desk: &Desk| draft(&desk.books(), &company(), month("2026-04"), Timestamp(MAY)).unwrap();
    let whole = of(&desk);
    assert!(whole.lines.iter().any(|it| it.corrected_month == "2026-03"), "{:?}", whole.lines);

    let lines = month_again(&pinned_terms(&desk.terms, &march), &desk.ledger, &desk.documents, &march);
    desk.settled.insert("2026-03".to_owned(), lines);
    // Only April is left in the ledger.
    desk.ledger = Ledger::default();
    publish(&mut desk, "2026-04", 79);
    let mut pen = FactRecorder::default();
    desk.ledger.fold(&pen.write(APRIL, measured("b", APRIL + DAY, 20)));
    desk.ledger.reach("cmp_aurora", 3);
    assert_eq!(of(&desk), whole);
}

#[test]
fn a_month_without_contacts_waits_an_hour_for_figures_and_no_longer() {
    let mut desk = with_credit();
    assert!(matches!(desk.issue("2026-03", APRIL + HOUR - 1), Err(Refused::Problems(_))));
    let march = desk.issue("2026-03", APRIL + HOUR).unwrap();
    assert_eq!((march.net_micros, march.says.lines.len()), (12_000_000, 1));
    desk.record(APRIL, measured("a", APRIL + DAY, 20));
    assert!(matches!(desk.issue("2026-04", JUNE), Err(Refused::Problems(_))));
}

#[test]
fn a_correction_that_takes_a_credit_back_has_the_latest_figure() {
    let mut desk = with_credit();
    publish(&mut desk, "2026-03", 75);
    desk.record(MARCH, measured("a", MARCH + DAY, 20));
    assert_eq!(desk.issue("2026-03", APRIL).unwrap().net_micros, 14_250_000);

    desk.ledger = Ledger::default();
    desk.record(MARCH, measured("a", MARCH + DAY, 20));
    publish(&mut desk, "2026-03", 82);
    publish(&mut desk, "2026-04", 80);
    desk.record(APRIL, measured("b", APRIL + DAY, 20));
    let april = desk.issue("2026-04", MAY).unwrap();
    let line = april.line("2026-03/ctr_aurora/1/answered").unwrap();
    assert_eq!(line.amount_micros, 750_000);
    assert!(line.description.contains("answered: 82%, agreed 80%"), "{line:?}");
    assert_eq!(line.details.as_ref().unwrap().service_credit, None);
}

#[test]
fn credit_notes_give_back_no_more_than_an_invoice_with_a_service_credit_charged() {
    let mut desk = with_credit();
    desk.record(MARCH, measured("a", MARCH + DAY, 20));
    publish(&mut desk, "2026-03", 75);
    let march = desk.issue("2026-03", APRIL).unwrap();
    assert_eq!(march.net_micros, 14_250_000);
    desk.credit(&march, 0, 1_000, "first band").unwrap();
    let refusal = desk.credit(&march, 1, 500, "second band").unwrap_err();
    assert!(
        matches!(refusal, Refused::MoreThanInvoice { most, .. } if most.micros == 4_250_000),
        "{refusal}"
    );
    desk.credit(&march, 1, 425, "the rest").unwrap();
}
