//! The parties of invoices.

use trunkline_directory_rules::percent_text;
use trunkline_model::facts::{BankAccount, InvoiceProfile, Invoicing, LegalParty, Seller};

use super::tree::Map;
use crate::parties::UNTAXED;

pub(super) fn seller(it: &Seller) -> Map {
    let account = (it.account != BankAccount::default()).then(|| {
        Map::default()
            .text("number", &it.account.number)
            .word("holder", &it.account.holder, &it.party.name)
            .nonempty("bic", &it.account.bic)
            .nonempty("bank", &it.account.bank)
            .nonempty("correspondent", &it.account.correspondent)
    });
    party(Map::default().text("id", &it.seller_id).text("name", &it.party.name), &it.party)
        .nonempty("accountant", &it.party.accountant)
        .part("account", account)
        .nonempty("number_prefix", &it.number_prefix)
}

pub(super) fn invoicing(it: &Invoicing, company_name: &str) -> Map {
    let untaxed = UNTAXED.iter().find(|(_, category)| *category == it.vat_category);
    let vat =
        untaxed.map_or_else(|| percent_text(it.vat_rate_milli_percent / 10), |(word, _)| (*word).to_owned());
    party(Map::default().text("seller", &it.seller_id).word("name", &it.party.name, company_name), &it.party)
        .word("language", &it.language, "en")
        .nonempty("reference", &it.reference)
        .nonempty("contract", &it.contract)
        .count("payment_days", it.payment_day_count, 30)
        .text("vat", vat)
        .nonempty("vat_reason", &it.vat_reason)
        .word("profile", it.profile.as_str(), InvoiceProfile::default().as_str())
}

fn party(map: Map, it: &LegalParty) -> Map {
    let address = Map::default()
        .text("street", &it.street)
        .nonempty("extra", &it.address_extra)
        .nonempty("postcode", &it.postcode)
        .text("city", &it.city)
        .nonempty("region", &it.region)
        .text("country", &it.country);
    let endpoint = match it.endpoint_scheme.as_str() {
        "" => it.endpoint.clone(),
        "EM" if it.endpoint.contains('@') && !it.endpoint.contains(':') => it.endpoint.clone(),
        scheme => format!("{scheme}:{}", it.endpoint),
    };
    let known = [&it.contact_name, &it.contact_phone, &it.contact_email].iter().any(|it| !it.is_empty());
    let contact = known.then(|| {
        Map::default()
            .text("name", &it.contact_name)
            .nonempty("phone", &it.contact_phone)
            .nonempty("email", &it.contact_email)
    });
    map.part("address", Some(address))
        .nonempty("vat_id", &it.vat_id)
        .nonempty("registration", &it.registration)
        .nonempty("electronic_address", &endpoint)
        .part("contact", contact)
        .nonempty("tax_number", &it.tax_number)
        .nonempty("kpp", &it.kpp)
        .nonempty("signatory", &it.signatory)
        .nonempty("signatory_position", &it.signatory_position)
}
