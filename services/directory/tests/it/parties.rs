//! The parties of invoices in a document, and the location reported for each mistake.

use expect_test::{Expect, expect};
use trunkline_directory_rules::{Directory, notices, plan};
use trunkline_model::facts::InvoiceProfile;
use trunkline_model::kernel::Projection;
use trunkline_model::samples;
use trunkline_model::vocabulary::Timestamp;

use crate::common::{GOOD, told};

const OPERATOR: &str = "  time_zone: Europe/Berlin\nskills";
const COMPANY: &str = "    service_level_threshold: 20s\n";

/// The good document with these sellers, from line 6 on, and this `invoicing` of its first company.
fn with(sellers: &str, invoicing: &str) -> String {
    let sellers = format!("  time_zone: Europe/Berlin\n  sellers:\n{sellers}skills");
    let invoicing = format!("{COMPANY}    invoicing: {{ {invoicing} }}\n");
    GOOD.replacen(OPERATOR, &sellers, 1).replacen(COMPANY, &invoicing, 1)
}

const SELLER: &str = "    - id: sel_north
      name: Northwind Kundendienst GmbH
      address: { street: Hafenstraße 12, postcode: 01067, city: Dresden, country: DE }
      vat_id: DE 123 456 788
      registration: HRB 100200
      electronic_address: invoices@northwind.example
      contact: { name: Accounts, phone: +49 40 5550 100, email: accounts@northwind.example }
      account: { number: DE89 3704 0044 0532 0130 00, bic: COBADEFFXXX }
      number_prefix: NW-
";
const ADDRESS: &str = "address: { street: Lindenallee 4, city: Köln, country: DE }";

#[test]
fn an_invoice_s_parties_are_read_and_planned_in_words() {
    let company = format!(
        "seller: sel_north, {ADDRESS}, vat_id: DE987654321, electronic_address: '0204:991-01234-56', language: de, \
         reference: 4711, payment_days: 14, vat: 19 %"
    );
    let text = with(SELLER, &company);
    assert_eq!(told(&text), "");
    let wanted = crate::common::read(&text).wanted;
    let before = crate::common::read(GOOD).wanted;
    let mut directory = Directory::default();
    let first = plan(&directory, &before, Timestamp(0), 1).unwrap();
    let facts = std::iter::once(samples::revision(1, 0)).chain(first.facts);
    samples::record(0, 1, facts).facts.iter().for_each(|it| directory.fold(it));
    let changes = plan(&directory, &wanted, Timestamp(1), 1).unwrap().changes;
    let changes: Vec<String> = changes.iter().map(|it| format!("{}: {}\n", it.key, it.detail)).collect();
    expect![[r#"
        opr_northwind: sellers none → sel_north: Northwind Kundendienst GmbH, Hafenstraße 12, 01067 Dresden, DE, VAT id DE123456788, registration HRB 100200, documents to invoices@northwind.example, contact Accounts, +49 40 5550 100, accounts@northwind.example, account DE89 3704 0044 0532 0130 00, of Northwind Kundendienst GmbH, BIC COBADEFFXXX, numbers from NW-
        cmp_aurora: invoicing none → by sel_north to Aurora Travel GmbH, Lindenallee 4, Köln, DE, VAT id DE987654321, documents to 0204:991-01234-56, VAT 19%, payable within 14 days, in de, reference 4711
    "#]].assert_eq(&changes.concat());
    let seller = &wanted.operator.wanted.sellers[0];
    assert_eq!((seller.party.postcode.as_str(), seller.party.vat_id.as_str()), ("01067", "DE123456788"));
    assert_eq!(seller.account.holder, "Northwind Kundendienst GmbH");
    let invoicing = wanted.companies[0].wanted.invoicing.as_deref().unwrap();
    assert_eq!(invoicing.party.name, "Aurora Travel GmbH");
    let scheme = (invoicing.party.endpoint_scheme.as_str(), invoicing.party.endpoint.as_str());
    assert_eq!((scheme, invoicing.reference.as_str()), (("0204", "991-01234-56"), "4711"));
    assert_eq!(wanted.companies[1].wanted.invoicing, None);
}

#[test]
fn vat_is_a_rate_or_the_reason_why_there_is_none() {
    let vat = |vat: &str| {
        let company = format!("seller: sel_north, {ADDRESS}, vat_id: DE987654321, vat: {vat}");
        let text = with(SELLER, &company);
        match told(&text) {
            none if none.is_empty() => {
                let wanted = crate::common::read(&text).wanted;
                let it = wanted.companies[0].wanted.invoicing.clone().unwrap();
                format!("{} {}", it.vat_category, it.vat_rate_milli_percent)
            }
            problems => problems.trim_end().to_owned(),
        }
    };
    let told =
        ["19%", "'8,1 %'", "reverse_charge", "export", "zero", "exempt, vat_reason: § 4 UStG"].map(vat);
    assert_eq!(told, ["S 19000", "S 8100", "AE 0", "G 0", "Z 0", "E 0"]);
    let refused = ["0 %", "119 %", "19", "S", "exempt", "19 %, vat_reason: none"].map(vat);
    expect![[r#"
        30:124 there is no VAT of 0 %: say why, with one of reverse_charge, export, exempt, zero, outside_scope
        30:124 `119 %` is more than the price
        30:124 `19` is neither a rate of VAT, as 19 %, nor one of reverse_charge, export, exempt, zero, outside_scope
        30:124 `S` is neither a rate of VAT, as 19 %, nor one of reverse_charge, export, exempt, zero, outside_scope
        30:124 an exempt service needs `vat_reason`: the law that exempts it
        30:142 a rate of VAT needs no reason: leave it out
    "#]]
    .assert_eq(&format!("{}\n", refused.join("\n")));
}

#[track_caller]
fn check(sellers: &str, invoicing: &str, expected: Expect) {
    expected.assert_eq(&told(&with(sellers, invoicing)));
}

#[test]
fn what_an_invoice_lacks_is_told_before_there_is_one() {
    check(
        "    - { id: sel_north }\n",
        "payment_days: -1, language: fr",
        expect![[r#"
        6:7 key `address` is missing
        6:7 key `name` is missing
        22:16 key `address` is missing
        22:16 key `seller` is missing
        22:16 key `vat` is missing
        22:32 -1 is not a count: 0 or more
        22:46 `fr` is not one of en, de, ru
    "#]],
    );
    check(
        "    - { id: sel_a, name: A, address: { street: ' ', city: Ulm, country: Germany }, electronic_address: here }
    - { id: sel_a, name: B, address: { street: B 1, city: Ulm, country: DE }, vat_id: DE12, number_prefix: 'Nr. ' }
    - { id: sel_c, name: C, address: { street: C 1, city: Ulm, country: DE }, tax_number: 12/345, number_prefix: C }
    - { id: sel_d, name: D, address: { street: D 1, city: Ulm, country: DE }, vat_id: DE123456788, number_prefix: C, account: { number: DE98 3704 0044 0532 0130 00 } }
",
        "seller: sel_gone, address: { street: A 1, city: Ulm, country: DE }, payment_days: 400, vat: 19 %",
        expect![[r#"
            6:104 `here` is not an electronic address: expected an e-mail address, or as 0204:991-01234-56
        "#]],
    );
    check(
        "    - { id: sel_a, name: A, address: { street: A 1, city: Ulm, country: DE }, electronic_address: 'mail:a', tax_number: 12/345, registration: HRB 1 }
",
        "seller: sel_a, address: { street: A 1, city: Ulm, country: CH }, vat_id: '4711', vat: export",
        expect![[r#"
            6:99 expected an e-mail address, or the code of a scheme and an address, as 0204:991-01234-56
            22:91 `4711` does not begin with the code of a country, as DE136695976
            22:104 sel_a has no `vat_id`: it cannot export
        "#]],
    );
    check(
        SELLER,
        &format!("seller: sel_north, {ADDRESS}, vat: reverse_charge"),
        expect![[r#"
        30:103 the company owes the tax: it needs a `vat_id` or a `registration`
    "#]],
    );
}

/// The reasons alone, one a line.
fn reasons(seller: &str, invoicing: &str) -> String {
    let told = told(&with(seller, &format!("seller: sel_north, {invoicing}")));
    told.lines().map(|it| it.split_once(' ').unwrap().1.to_owned() + "\n").collect()
}

#[test]
fn a_profile_is_refused_until_both_parties_have_what_it_requires() {
    let bare = "    - { id: sel_north, name: N, address: { street: A 1, city: Ulm, country: DE }, vat_id: DE123456788 }\n";
    expect![[r#"
        profile xrechnung needs `account` of sel_north
        profile xrechnung needs `address.postcode` of sel_north
        profile xrechnung needs `address.postcode` of the company
        profile xrechnung needs `contact.email` of sel_north
        profile xrechnung needs `contact.name` of sel_north
        profile xrechnung needs `contact.phone` of sel_north
        profile xrechnung needs `electronic_address` of sel_north
        profile xrechnung needs `electronic_address` of the company
        profile xrechnung needs `reference` of the company
    "#]]
    .assert_eq(&reasons(bare, &format!("{ADDRESS}, vat: 19 %, profile: xrechnung")));

    let belgian = "address: { street: Meir 1, postcode: 2000, city: Antwerpen, country: BE }, vat: 19 %, reference: K-7";
    let peppol = |id: &str| format!("{belgian}, profile: peppol, electronic_address: '0208:{id}'");
    expect![[r#"
        the `electronic_address` of sel_north must be a Peppol participant id, as 9930:DE136695976 or 0204:991-01234-56
        the `electronic_address` of the company is not a valid identifier of scheme 0208: check its length and check digits
    "#]]
    .assert_eq(&reasons(SELLER, &peppol("0123456794")));
    let on_peppol = SELLER.replace("invoices@northwind.example", "9930:DE123456788");
    assert_eq!(reasons(&on_peppol, &peppol("0123456749")), "");

    let by_email = format!("{belgian}, profile: xrechnung, electronic_address: ap@aurora.example");
    assert_eq!(reasons(SELLER, &by_email), "");
    let wanted = crate::common::read(&with(SELLER, &format!("seller: sel_north, {by_email}"))).wanted;
    assert_eq!(wanted.companies[0].wanted.invoicing.as_ref().unwrap().profile, InvoiceProfile::Xrechnung);
}

#[test]
fn a_service_outside_the_scope_of_vat_needs_a_registered_seller() {
    let invoicing = format!("{ADDRESS}, vat: outside_scope");
    assert_eq!(reasons(SELLER, &invoicing), "");
    let unregistered = SELLER.replace("      registration: HRB 100200\n", "");
    assert!(reasons(&unregistered, &invoicing).starts_with("sel_north needs a `registration`"));
}

#[test]
fn a_script_that_needs_another_font_is_noticed() {
    let noticed = |street: &str| {
        let invoicing =
            format!("seller: sel_north, address: {{ street: {street}, city: A, country: DE }}, vat: 19 %");
        let wanted = crate::common::read(&with(SELLER, &invoicing)).wanted;
        let of_invoicing = notices(&wanted).into_iter().filter(|it| it.path == "companies[0].invoicing");
        of_invoicing.map(|it| it.reason).collect::<String>()
    };
    assert_eq!(noticed("Οδός Ερμού 7 – Đường Nguyễn Huệ"), "");
    assert!(noticed("銀座 4").starts_with("the built-in fonts lack `銀`"));
}

#[test]
fn russian_numbers_are_checked_and_a_seller_without_newer_keys_gets_notices() {
    let seller = "    - { id: sel_north, name: N, address: { street: A 1, city: Тула, country: RU }, tax_number: 7700123459, kpp: 770001001,
        registration: 1267700123459, account: { number: 40702810200000012345, bic: 044525225, correspondent: 30101810400000000225 } }\n";
    let buyer = "address: { street: A 1, city: Тула, country: RU }, tax_number: 500100732259, vat: 22 %";
    assert_eq!(reasons(seller, buyer), "");
    for (right, wrong, reason) in [
        (" 7700123459", " 7700213459", "the check digits of this INN are wrong"),
        ("500100732259", "500100732258", "the check digits of this INN are wrong"),
        ("500100732259", "50010073225", "an INN has 10 digits, or 12 for a sole proprietor"),
        (" 7700123459", " 500100732259", "a sole proprietor has no KPP"),
        ("770001001", "77000100", "a KPP has 9 characters, as 770101001"),
        ("1267700123459", "304500116000158", "the check digit of this OGRN is wrong"),
        ("044525225", "44525225", "a BIK has 9 digits"),
        ("40702", "4072", "a Russian account number has 20 digits"),
        ("40702", "40802", "this account number does not match the BIK: check both"),
        ("30101", "30102", "this account number does not match the BIK: check both"),
    ] {
        assert_eq!(reasons(&seller.replace(right, wrong), &buyer.replace(right, wrong)).trim_end(), reason);
    }
    let earlier = seller.replace(", kpp: ", "/").replace(", correspondent: 30101810400000000225", "");
    assert_eq!(reasons(&earlier, buyer), "");
    let wanted = crate::common::read(&with(&earlier, &format!("seller: sel_north, {buyer}"))).wanted;
    assert!(notices(&wanted).iter().any(|it| it.path == "operator.sellers[0].tax_number"));
}
