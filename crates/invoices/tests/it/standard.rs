//! A third-party validator accepts this crate's output as EN 16931, and detects injected mistakes.

use std::fmt::Write;

use trunkline_invoices::ubl::{self, Profile};
use trunkline_invoices::{Amount, Currency, Document, Endpoint, Language, Refused, VatCategory, cii, pdf};

use crate::{generated, outside, sample};

#[test]
#[ignore = "needs the invoice validators"]
fn a_thousand_invoices_and_credit_notes_keep_every_rule_and_schema() {
    let folder = outside::folder("thousand");
    for seed in 0..1_000 {
        let document = generated::document(seed);
        let checked = document.check().unwrap_or_else(|refused| panic!("seed {seed}: {refused}"));
        std::fs::write(folder.join(format!("{seed:04}.xml")), ubl::write(checked, Profile::En16931).unwrap())
            .unwrap();
    }
    assert_eq!(outside::broken_rules(&folder, "en16931"), ["judged 1000"]);
    assert_eq!(outside::against_schemas(&folder), ["judged 1000"]);
}

#[test]
#[ignore = "needs the invoice validators"]
fn a_mistake_in_an_invoice_is_noticed() {
    // Each mistake removes a line, or raises it by one unit: the first line with one text after a line with the other.
    let mistakes = [
        ("BR-01", "<Invoice", "<cbc:CustomizationID", false),
        ("BR-02", "<cbc:CustomizationID", "<cbc:ID>", false),
        ("BR-03", "<cbc:ID>", "<cbc:IssueDate>", false),
        ("BR-05", "<cbc:IssueDate>", "<cbc:DocumentCurrencyCode>", false),
        ("BR-06", "<cac:AccountingSupplierParty>", "<cbc:RegistrationName>", false),
        ("BR-11", "<cac:AccountingCustomerParty>", "<cbc:IdentificationCode>", false),
        ("BR-CO-17", "<cac:TaxSubtotal>", "<cbc:TaxAmount", true),
        ("BR-CO-14", "<cac:TaxTotal>", "<cbc:TaxAmount", true),
        ("BR-CO-10", "<cac:LegalMonetaryTotal>", "<cbc:LineExtensionAmount", true),
        ("BR-CO-13", "<cac:LegalMonetaryTotal>", "<cbc:TaxExclusiveAmount", true),
        ("BR-CO-15", "<cac:LegalMonetaryTotal>", "<cbc:TaxInclusiveAmount", true),
        ("BR-CO-16", "<cac:LegalMonetaryTotal>", "<cbc:PayableAmount", true),
        ("BR-CO-10", "<cac:InvoiceLine>", "<cbc:LineExtensionAmount", true),
        ("BR-25", "<cac:Item>", "<cbc:Name>", false),
        ("BR-26", "<cac:Price>", "<cbc:PriceAmount", false),
    ];
    let folder = outside::folder("mistakes");
    let document = sample::invoice();
    let right = ubl::write(document.check().unwrap(), Profile::En16931).unwrap();
    for (index, (_, behind, mistaken, raised)) in mistakes.iter().enumerate() {
        std::fs::write(
            folder.join(format!("{index:02}.xml")),
            with_mistake(&right, behind, mistaken, *raised),
        )
        .unwrap();
    }
    let found = outside::broken_rules(&folder, "en16931");
    for (index, (rule, _, mistaken, _)) in mistakes.iter().enumerate() {
        let expected = format!("{index:02}: {rule}");
        assert!(found.contains(&expected), "{mistaken} was changed, and {rule} is not among {found:#?}");
    }
}

fn with_mistake(right: &str, behind: &str, mistaken: &str, raised: bool) -> String {
    let mut wrong = String::new();
    let (mut near, mut done) = (false, false);
    for line in right.lines() {
        let here = near && !done && line.trim_start().starts_with(mistaken);
        near |= line.contains(behind);
        done |= here;
        if here && raised {
            let (start, rest) = line.split_once('>').unwrap();
            let (number, end) = rest.split_once('<').unwrap();
            let (units, cents) = number.split_once('.').unwrap();
            writeln!(wrong, "{start}>{}.{cents}<{end}", units.parse::<i64>().unwrap() + 1).unwrap();
        } else if !here {
            writeln!(wrong, "{line}").unwrap();
        }
    }
    assert!(done, "there is no {mistaken} behind {behind}");
    wrong
}

/// Generated documents with the particulars that the profiles require, and the samples. Some are outside the scope of VAT, and some
/// from the Netherlands, for which Peppol has national rules.
fn addressed_documents() -> Vec<Document> {
    let addressed = |(seed, mut document): (usize, Document)| {
        let sample = sample::invoice();
        let id = |address: &str| Some(Endpoint { scheme: "9930".to_owned(), address: address.to_owned() });
        (document.seller.endpoint, document.buyer.endpoint) = (id("DE123456788"), id("DE987654321"));
        document.payment.account = document.payment.account.or(sample.payment.account);
        document.tax_currency = None;
        if seed % 5 == 4 {
            document.seller.address.country = "NL".to_owned();
            document.seller.vat_id = Some("NL123456782B01".to_owned());
            document.seller.registration = Some("12345678".to_owned());
        }
        document
    };
    let samples = [sample::invoice(), sample::credit_note()];
    let documents: Vec<_> =
        samples.into_iter().chain((0..38).map(generated::document)).enumerate().map(addressed).collect();
    assert!(documents.iter().any(|it| it.totals.vat[0].vat.category == VatCategory::OutsideScope));
    documents
}

/// Writes the documents in a profile, and one with `mistake`, which is all that the profile's official rules may find.
#[track_caller]
fn check_profile(profile: Profile, standard: &str, mistake: (&str, &str), rule: &str) {
    let folder = outside::folder(standard);
    let write = |it: &Document| ubl::write(it.check().unwrap(), profile).unwrap();
    let written: Vec<String> = addressed_documents().iter().map(write).collect();
    for (index, xml) in written.iter().enumerate() {
        std::fs::write(folder.join(format!("{index:02}.xml")), xml).unwrap();
    }
    std::fs::write(folder.join("mistake.xml"), with_mistake(&written[0], mistake.0, mistake.1, false))
        .unwrap();
    assert_eq!(
        outside::findings(standard, &folder),
        [format!("mistake.xml: {rule}"), "judged 41".to_owned()]
    );
}

#[test]
#[ignore = "needs the invoice validators"]
fn peppol_accepts_its_profile() {
    check_profile(
        Profile::Peppol,
        "peppol",
        ("<cac:AccountingCustomerParty>", "<cbc:EndpointID"),
        "PEPPOL-EN16931-R010",
    );
}

#[test]
#[ignore = "needs the invoice validators"]
fn xrechnung_accepts_its_profile() {
    check_profile(Profile::XRechnung, "xrechnung", ("<Invoice", "<cbc:BuyerReference"), "BR-DE-15");
}

#[test]
#[ignore = "needs the invoice validators"]
fn mustang_and_verapdf_accept_the_pdfs_and_their_xml_as_factur_x() {
    let folder = outside::folder("factur-x");
    // Mustang recomputes sums to two places in every currency, so it disputes those in whole yen.
    let documents = (0..).map(generated::document).filter(|it| it.currency.code() != "JPY");
    for (index, document) in documents.take(20).enumerate() {
        let xml = cii::write(document.check().unwrap()).unwrap();
        std::fs::write(folder.join(format!("{index:02}.xml")), xml).unwrap();
    }
    for (name, document, language) in [
        ("invoice", sample::invoice(), Language::German),
        ("credit-note", sample::credit_note(), Language::Russian),
        ("abroad", generated::abroad(), Language::English),
    ] {
        let bytes = pdf::write(document.check().unwrap(), pdf::Settings { language, fonts: &[] }).unwrap();
        std::fs::write(folder.join(format!("{name}.pdf")), bytes).unwrap();
    }
    let right = cii::write(sample::invoice().check().unwrap()).unwrap();
    let wrong = with_mistake(&right, "HeaderMonetarySummation>", "<ram:GrandTotalAmount", true);
    std::fs::write(folder.join("mistake.xml"), wrong).unwrap();
    let findings = outside::findings("factur-x", &folder);
    let (planted, others): (Vec<_>, Vec<_>) = findings.iter().partition(|it| it.starts_with("mistake.xml"));
    assert_eq!(others, ["judged 24"]);
    assert!(planted.iter().any(|it| it.contains("BR-CO-15")), "{planted:#?}");
}

#[test]
fn category_o_stands_alone_and_its_xml_has_no_vat_ids() {
    let document = generated::abroad();
    let checked = document.check().unwrap();
    for xml in [ubl::write(checked, Profile::En16931).unwrap(), cii::write(checked).unwrap()] {
        assert!(xml.contains("VATEX-EU-O") && !xml.contains("DE123456788"), "{xml}");
    }
    let mut mixed = document.clone();
    mixed.lines[0].vat = sample::VAT;
    mixed.seller.registration = None;
    let Err(Refused(broken)) = mixed.total().unwrap().check().map(drop) else {
        panic!("two categories pass")
    };
    assert_eq!(broken.iter().map(|it| it.rule).collect::<Vec<_>>(), ["BR-O-11", "BR-CO-26"]);
}

#[test]
fn a_profile_says_what_it_lacks() {
    let mut document = sample::invoice();
    document.seller.contact = None;
    document.buyer_reference = None;
    document.buyer.endpoint = None;
    let checked = document.check().unwrap();
    let rules = |profile| {
        let Err(Refused(broken)) = ubl::write(checked, profile) else { panic!("{profile:?} lacks nothing") };
        broken.into_iter().map(|it| it.rule).collect::<Vec<_>>().join(" ")
    };
    // Both parties are in Germany.
    assert_eq!(rules(Profile::Peppol), rules(Profile::XRechnung));
    assert_eq!(rules(Profile::XRechnung), "BR-DE-5 BR-DE-6 BR-DE-7 BR-DE-15 PEPPOL-EN16931-R010");
    assert!(ubl::write(checked, Profile::En16931).is_ok());
}

#[test]
fn a_currency_with_three_places_is_written_as_long_as_two_suffice() {
    let mut document = sample::invoice();
    document.currency = Currency::new("KWD").unwrap();
    document.adjustments.clear();
    document.lines.truncate(1);
    document.lines[0].vat.rate = trunkline_invoices::Decimal::whole(10);
    for (digits, expected) in
        [(100, Ok("<cbc:PayableAmount currencyID=\"KWD\">4535.96</cbc:PayableAmount>")), (101, Err("BR-DEC"))]
    {
        document.lines[0].price = trunkline_invoices::Decimal::new(digits, 2);
        document.lines[0].net = document.lines[0].expected_net(document.currency).unwrap();
        let document = document.clone().total().unwrap();
        match (ubl::write(document.check().unwrap(), Profile::En16931), expected) {
            (Ok(xml), Ok(line)) => assert!(xml.contains(line), "{xml}"),
            (Err(refused), Err(rule)) => assert!(refused.to_string().contains(rule), "{refused}"),
            (result, _) => panic!("{digits}: {result:?}"),
        }
    }
}

#[test]
fn the_sums_of_a_month_are_those_of_a_calculator() {
    let totals = sample::invoice().totals;
    let sums = [totals.lines, totals.allowances, totals.net, totals.tax, totals.gross, totals.payable];
    assert_eq!(sums, [1_500_000, 56_945, 1_443_055, 274_180, 1_717_235, 1_717_235].map(Amount));
}
