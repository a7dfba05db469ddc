use expect_test::expect;
use proptest::prelude::*;
use trunkline_directory_rules::BUILT_IN_CHARACTERS;
use trunkline_invoices::{csv, pdf, ubl};
use trunkline_model::facts::{ChargedDay, LineDetails, VatSum};
use trunkline_model::vocabulary::Millis;

use super::*;

fn id<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

fn party_of(name: &str, vat_id: &str) -> LegalParty {
    LegalParty {
        name: name.to_owned(),
        street: "Hafenstraße 12".to_owned(),
        postcode: "20457".to_owned(),
        city: "Hamburg".to_owned(),
        country: "DE".to_owned(),
        vat_id: vat_id.to_owned(),
        ..LegalParty::default()
    }
}

fn line(line_id: &str, kind: InvoiceLineKind, amount_micros: i64) -> InvoiceLine {
    let line = InvoiceLine::new(line_id.to_owned(), kind, String::new(), amount_micros);
    InvoiceLine { vat_category: "S".to_owned(), vat_rate_milli_percent: 19_000, ..line }
}

/// Time at 0.48 EUR a minute.
fn time(line_id: &str, secs: i64, factor: u32, amount_micros: i64) -> InvoiceLine {
    InvoiceLine {
        billed_ms: Millis::from_secs(secs),
        price_micros: 480_000,
        price_per_ms: Millis::from_secs(60),
        factor_basis_points: factor,
        item_count: 7,
        ..line(line_id, InvoiceLineKind::Time, amount_micros)
    }
}

fn document() -> IssuedDocument {
    let corrected = InvoiceLine {
        corrected_month: "2026-10".to_owned(),
        ..line("2026-10/ctr_a/1/talk_time", InvoiceLineKind::Time, -1_200_000)
    };
    let lines = vec![
        time("ctr_a/1/talk_time", 600, 10_000, 4_800_000),
        time("ctr_b/2/calls/2/125%", 90, 12_500, 900_000),
        InvoiceLine {
            piece_count: 3,
            price_micros: 2_500_000,
            price_per_count: 1,
            ..line("ctr_b/2/sales", InvoiceLineKind::Pieces, 7_500_000)
        },
        line("ctr_b/2/minimum", InvoiceLineKind::Minimum, 10_000_000),
        InvoiceLine {
            description: "credit for 80 % within 20 s: 77.4%, agreed 80%".to_owned(),
            ..line("ctr_b/2/80 % within 20 s", InvoiceLineKind::Credit, -500_000)
        },
        corrected,
    ];
    let vat = VatSum {
        category: "S".to_owned(),
        rate_milli_percent: 19_000,
        taxable_micros: 21_500_000,
        tax_micros: 4_090_000,
        reason: String::new(),
    };
    IssuedDocument {
        printed_number: "NW-000117".to_owned(),
        seller: Seller {
            seller_id: id("sel_north"),
            party: party_of("Northwind Kundendienst GmbH", "DE123456788"),
            account: BankAccount {
                holder: "Northwind Kundendienst GmbH".to_owned(),
                number: "DE89 3704 0044 0532 0130 00".to_owned(),
                bic: String::new(),
                ..BankAccount::default()
            },
            number_prefix: "NW-".to_owned(),
        },
        invoicing: Invoicing {
            seller_id: id("sel_north"),
            party: party_of("Aurora Travel AG", "DE987654321"),
            language: "de".to_owned(),
            reference: "4711".to_owned(),
            payment_day_count: 14,
            vat_category: "S".to_owned(),
            vat_rate_milli_percent: 19_000,
            vat_reason: String::new(),
            contract: String::new(),
            profile: Default::default(),
        },
        company_name: "Aurora".to_owned(),
        month: "2026-11".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        issued_on: "2026-12-01".to_owned(),
        due_on: "2026-12-15".to_owned(),
        lines,
        vat: vec![vat],
        tax_micros: 4_090_000,
        days: vec![ChargedDay { date: "2026-11-02".to_owned(), amount_micros: 4_800_000 }],
        items_hash: String::new(),
        items_sequence: 9,
        balance: Vec::new(),
        pinned: vec!["ctr_a/1".to_owned(), "ctr_b/2".to_owned(), "tzdb/2026b".to_owned()],
        corrected_number: String::new(),
        corrected_issued_on: String::new(),
        reason: String::new(),
        request_key: String::new(),
        cancelling: false,
    }
}

fn printed(kind: Kind, issued: &IssuedDocument, language: Language) -> Document {
    Print { kind, issued, currency: euro(), language }.document().unwrap()
}

#[test]
fn lines_that_were_issued_without_details_are_named_from_their_ids() {
    let issued = document();
    let rows = |language| {
        let document = printed(Kind::Invoice, &issued, language);
        assert!(ubl::write(document.check().unwrap(), ubl::Profile::En16931).is_ok());
        csv::lines(document.check().unwrap()).replace('\r', "")
    };
    expect![[r#"
        document,line,name,description,from,to,contract_version,items,quantity,unit,price,price_per,adjustments,net,currency,vat_category,vat_rate,kind
        NW-000117,ctr_a/1/talk_time,Talk time,,,,1,7,600,second,0.48,60,0.00,4.80,EUR,S,19,line
        NW-000117,ctr_b/2/calls/2/125%,"Calls +25 %, band 2",,,,2,7,90,second,0.6,60,0.00,0.90,EUR,S,19,line
        NW-000117,ctr_b/2/sales,Sales,,,,2,0,3,piece,2.5,1,0.00,7.50,EUR,S,19,line
        NW-000117,ctr_b/2/minimum,Difference to the agreed minimum,,,,2,0,1,lump_sum,10,1,0.00,10.00,EUR,S,19,line
        NW-000117,2026-10/ctr_a/1/talk_time,Correction of 2026-10: Talk time,,,,1,0,-1,lump_sum,1.2,1,0.00,-1.20,EUR,S,19,line
        NW-000117,,"Service credit: 80 % within 20 s. Measured 77.4 %, target 80 %.",,,,,,-1,lump_sum,0.50,1,,-0.50,EUR,S,19,allowance
    "#]].assert_eq(&rows(Language::English));
    let german = rows(Language::German);
    for words in ["Gesprächszeit", "+25 %, Staffel 2", "Korrektur für 2026-10", "Differenz zum"] {
        assert!(german.contains(words), "{words} is not in {german}");
    }
    let document = printed(Kind::Invoice, &issued, Language::English);
    assert_eq!(document.payment.terms, "Within 14 days, without deduction.");
    assert_eq!(document.definitions.len(), 1);
    assert_eq!(document.totals.payable, Amount(2_559));
}

#[test]
fn a_credit_note_keeps_the_tax_that_was_issued() {
    let mut issued = document();
    issued.corrected_number = "NW-000117".to_owned();
    issued.corrected_issued_on = "2026-12-01".to_owned();
    issued.reason = "A menu had answered".to_owned();
    issued.lines = vec![line("ctr_a/1/talk_time", InvoiceLineKind::Time, 500_000)];
    // 9.5 cents: whichever way the invoice left them.
    for tax_micros in [90_000, 100_000] {
        issued.tax_micros = tax_micros;
        (issued.vat[0].taxable_micros, issued.vat[0].tax_micros) = (500_000, tax_micros);
        let document = printed(Kind::CreditNote, &issued, Language::Russian);
        assert_eq!(document.totals.tax.0, tax_micros / 10_000);
        assert!(pdf::write(document.check().unwrap(), pdf::Settings::default()).is_ok());
    }
    issued.tax_micros = 120_000;
    issued.vat[0].tax_micros = 120_000;
    let print =
        Print { kind: Kind::CreditNote, issued: &issued, currency: euro(), language: Language::English };
    assert_eq!(print.document().unwrap_err().to_string(), "the VAT comes to 10, and 12 was issued");
}

#[test]
fn a_month_that_is_not_issued_is_a_preview() {
    let issued = IssuedDocument { printed_number: String::new(), due_on: String::new(), ..document() };
    let document = printed(Kind::Preview, &issued, Language::German);
    let refused = ubl::write(document.check().unwrap(), ubl::Profile::En16931).unwrap_err();
    assert!(refused.to_string().contains("it is not issued"), "{refused}");
    assert!(pdf::write(document.check().unwrap(), pdf::Settings::default()).is_ok());
}

#[test]
fn a_credit_note_that_gives_back_only_a_bonus_has_a_line() {
    let mut issued = document();
    issued.corrected_number = "NW-000117".to_owned();
    issued.corrected_issued_on = "2026-12-01".to_owned();
    issued.lines = vec![line("ctr_a/1/speed", InvoiceLineKind::Bonus, 1_000_000)];
    (issued.tax_micros, issued.vat[0].tax_micros) = (190_000, 190_000);
    let document = printed(Kind::CreditNote, &issued, Language::English);
    assert_eq!(document.check().unwrap().lines[0].name, "Service bonus: speed");
}

#[test]
fn lines_that_would_share_a_name_get_their_version_or_contract() {
    let ids =
        ["ctr_a/1/calls", "ctr_a/2/calls", "ctr_a/1/chats", "ctr_b/1/chats", "ctr_a/1/Mail", "ctr_a/1/mail"];
    let lines = ids.map(|it| time(it, 60, 10_000, 480_000));
    let names: Vec<String> =
        explain(&lines, euro(), Language::English).into_iter().map(|it| it.name).collect();
    assert_eq!(
        names,
        [
            "Calls, contract version 1",
            "Calls, contract version 2",
            "Chats, contract a",
            "Chats, contract b",
            "Mail, 5",
            "Mail, 6"
        ]
    );
}

#[test]
fn costs_with_a_mark_up_show_as_many_places_as_the_amount_needs() {
    let shown = |base_micros, amount_micros| {
        let details = LineDetails { base_micros, added_basis_points: 500, ..LineDetails::named("carrier") };
        let line = InvoiceLine {
            price_micros: base_micros,
            factor_basis_points: 10_500,
            details: Some(Box::new(details)),
            ..line("ctr_a/1/carrier", InvoiceLineKind::Passed, amount_micros)
        };
        let it = explain(&[line], euro(), Language::English).remove(0);
        format!("{}: {} × {}", it.name, it.quantity.quantity, it.quantity.price)
    };
    assert_eq!(shown(200_001_000, 210_000_000), "Carrier +5 %: 105 × 200");
    // 376.44 would make 395.26.
    assert_eq!(shown(376_444_700, 395_270_000), "Carrier +5 %: 105 × 376.445");
    assert_eq!(shown(-20_000_000, -21_000_000), "Carrier +5 %: -105 × 20");
}

#[test]
fn the_fonts_have_every_character_for_which_apply_gives_no_notice() {
    // Each follows a letter, because an accent is printed as a part of its letter.
    let all: String = BUILT_IN_CHARACTERS
        .iter()
        .cloned()
        .flatten()
        .filter_map(char::from_u32)
        .flat_map(|it| [if it == '\u{30a}' { 'a' } else { 'o' }, it])
        .collect();
    assert_eq!(pdf::missing_character(&all, &[]), Ok(None));
}

proptest! {
    #[test]
    fn time_is_stated_in_seconds_whatever_its_price_and_surcharge(
        billed_ms in 1..10_000_000_000_i64, price_micros in 1..900_000_000_i64, factor in 1..40_000_u32, code in "EUR|JPY|KWD",
    ) {
        let currency = Currency::parse(&code).unwrap();
        let exact = i128::from(billed_ms) * i128::from(price_micros) * i128::from(factor);
        let exact = trunkline_model::vocabulary::Exact::new(exact, 60_000 * 10_000).unwrap();
        let amount_micros = exact.round_half_up(currency.smallest_micros()).unwrap();
        let line = InvoiceLine { billed_ms: Millis(billed_ms), price_micros, ..time("ctr_a/1/calls", 0, factor, amount_micros) };
        prop_assert_eq!(explain(&[line], currency, Language::English)[0].quantity.unit, Unit::Second);
    }
}

#[test]
fn a_correction_that_takes_a_credit_back_shows_the_figure_and_the_cause() {
    let correction = InvoiceLine {
        corrected_month: "2026-10".to_owned(),
        description: "Correction of 2026-10: credit or bonus for speed: 82%, agreed 80%. Cause: late calls"
            .to_owned(),
        details: Some(Box::new(LineDetails::named("speed"))),
        ..line("2026-10/ctr_a/1/speed", InvoiceLineKind::Credit, 750_000)
    };
    let explanation = explain(&[correction], euro(), Language::English).remove(0).explanation;
    assert!(explanation.starts_with("Measured 82 %, target 80 %."), "{explanation}");
    assert!(explanation.contains("late calls"), "{explanation}");
}

#[test]
fn a_correction_downwards_by_the_piece_has_a_negative_quantity() {
    let correction = InvoiceLine {
        corrected_month: "2026-10".to_owned(),
        piece_count: 2,
        price_micros: 18_000_000,
        price_per_count: 1,
        factor_basis_points: 10_000,
        ..line("2026-10/ctr_a/1/sales", InvoiceLineKind::Pieces, -36_000_000)
    };
    let shown = explain(&[correction], euro(), Language::English).remove(0).quantity;
    assert_eq!(shown.unit, trunkline_invoices::Unit::Piece);
    assert_eq!(shown.quantity, trunkline_invoices::Decimal::whole(-2));
}
