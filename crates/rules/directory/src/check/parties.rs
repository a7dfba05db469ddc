//! Rules about the parties of invoices: what the law and EN 16931 ask of them, so that a month can be invoiced when it is over.

pub(crate) mod russia;

use super::{Check, NAME_LEN_MAX};
use crate::Problem;
use trunkline_model::facts::{Invoicing, LegalParty, Seller};
use trunkline_model::vocabulary::{country, iban_holds, vat_id_fault};

const SELLER_COUNT_MAX: usize = 100;
const PREFIX_LEN_MAX: usize = 20;
const PAYMENT_DAY_COUNT_MAX: u32 = 365;

impl Check<'_> {
    pub(super) fn sellers(&mut self) {
        let (path, sellers) = (&self.wanted.operator.path, &self.wanted.operator.wanted.sellers);
        if sellers.len() > SELLER_COUNT_MAX {
            let why = format!("{} sellers are listed, at most {SELLER_COUNT_MAX} can be", sellers.len());
            self.problem(format!("{path}.sellers"), why);
        }
        for (index, seller) in sellers.iter().enumerate() {
            let at = format!("{path}.sellers[{index}]");
            let before = &sellers[..index];
            if let Some(first) = before.iter().position(|it| it.seller_id == seller.seller_id) {
                self.problems.push(Problem {
                    path: format!("{at}.id"),
                    reason: format!("seller {} is defined twice", seller.seller_id),
                    other: Some(format!("{path}.sellers[{first}].id")),
                });
            } else if let Some(first) = before.iter().position(|it| it.number_prefix == seller.number_prefix)
            {
                self.problems.push(Problem {
                    path: format!("{at}.number_prefix"),
                    reason: "two sellers whose numbers begin alike give two invoices the same number"
                        .to_owned(),
                    other: Some(format!("{path}.sellers[{first}]")),
                });
            }
            self.seller(&at, seller);
        }
    }

    fn seller(&mut self, at: &str, seller: &Seller) {
        let party = &seller.party;
        self.party(at, party);
        if seller.extended() {
            self.problems.extend(russia::seller_problems(at, seller));
        }
        if party.vat_id.is_empty() && (party.tax_number.is_empty() || party.registration.is_empty()) {
            let why = "a seller has a `vat_id`, or both `tax_number` and `registration` (EN 16931, BR-CO-26)";
            self.problem(at, why);
        }
        let plain = |c: char| c.is_ascii_alphanumeric() || ('А'..='я').contains(&c) || "Ёё-/._".contains(c);
        let prefix = &seller.number_prefix;
        if prefix.chars().count() > PREFIX_LEN_MAX || !prefix.chars().all(plain) {
            let why =
                format!("expected at most {PREFIX_LEN_MAX} of A-Z, a-z, А-Я, а-я, 0-9, `-`, `/`, `.`, `_`");
            self.problem(format!("{at}.number_prefix"), why);
        }
        let account = &seller.account;
        if !iban_holds(&account.number) {
            let why = format!("the check digits of IBAN `{}` are wrong", account.number);
            self.problem(format!("{at}.account.number"), why);
        }
        if account.number.trim().is_empty() && !account.holder.is_empty() {
            self.problem(format!("{at}.account.number"), "an account has a number");
        }
        for (key, text) in [
            ("number", &account.number),
            ("holder", &account.holder),
            ("bic", &account.bic),
            ("bank", &account.bank),
            ("correspondent", &account.correspondent),
        ] {
            self.length(format!("{at}.account.{key}"), text);
        }
    }

    /// A test company has nothing from which an invoice could be made. The flag cannot change: the calls of a load test would be
    /// charged afterwards, or those of a client never.
    pub(super) fn test_companies(&mut self) {
        for placed in &self.wanted.companies {
            let (path, company) = (&placed.path, &placed.wanted);
            if self.directory.is_test_company(&company.company_id) == Some(!company.test) {
                let why = "a company cannot become or cease to be a test company: define one with another id";
                self.problem(format!("{path}.test"), why);
            }
            if !company.test {
                continue;
            }
            if company.invoicing.is_some() {
                self.problem(format!("{path}.invoicing"), "a test company is never invoiced");
            }
            for contract in &self.wanted.contracts {
                if contract.wanted.contract.company_id == company.company_id {
                    self.problem(
                        contract.path.clone(),
                        "a test company is never invoiced, so it has no contract",
                    );
                }
            }
        }
    }

    pub(super) fn invoicing(&mut self) {
        for placed in &self.wanted.companies {
            let Some(invoicing) = &placed.wanted.invoicing else { continue };
            let at = format!("{}.invoicing", placed.path);
            self.party(&at, &invoicing.party);
            self.length(format!("{at}.reference"), &invoicing.reference);
            self.length(format!("{at}.contract"), &invoicing.contract);
            if invoicing.extended() {
                self.problems.extend(russia::party_problems(&at, &invoicing.party));
            }
            if invoicing.payment_day_count > PAYMENT_DAY_COUNT_MAX {
                let why = format!("{} is outside 0 to {PAYMENT_DAY_COUNT_MAX}", invoicing.payment_day_count);
                self.problem(format!("{at}.payment_days"), why);
            }
            let sellers = &self.wanted.operator.wanted.sellers;
            match sellers.iter().find(|it| it.seller_id == invoicing.seller_id) {
                None => {
                    let why = format!("no seller {} is defined under operator.sellers", invoicing.seller_id);
                    self.problem(format!("{at}.seller"), why);
                }
                Some(seller) => {
                    self.vat(&at, invoicing, seller);
                    self.invoice_profile(&at, invoicing, seller);
                }
            }
        }
    }

    /// What EN 16931 asks for by category (BR-S, BR-Z, BR-E, BR-AE, BR-G, BR-O).
    fn vat(&mut self, at: &str, invoicing: &Invoicing, seller: &Seller) {
        let (category, buyer) = (invoicing.vat_category.as_str(), &invoicing.party);
        self.length(format!("{at}.vat_reason"), &invoicing.vat_reason);
        let reasoned = !invoicing.vat_reason.trim().is_empty();
        if category == "E" && !reasoned {
            self.problem(
                format!("{at}.vat"),
                "an exempt service needs `vat_reason`: the law that exempts it",
            );
        }
        if ["S", "Z"].contains(&category) && reasoned {
            self.problem(format!("{at}.vat_reason"), "a rate of VAT needs no reason: leave it out");
        }
        if category == "AE" && buyer.vat_id.is_empty() && buyer.registration.is_empty() {
            let why = "the company owes the tax: it needs a `vat_id` or a `registration`";
            self.problem(format!("{at}.vat"), why);
        }
        if category == "G" && seller.party.vat_id.is_empty() {
            let why = format!("{} has no `vat_id`: it cannot export", seller.seller_id);
            self.problem(format!("{at}.vat"), why);
        }
        if category == "O" && seller.party.registration.is_empty() {
            let why = format!(
                "{} needs a `registration`: the XML of an invoice outside the scope of VAT has no VAT ids (BR-O-02, BR-CO-26)",
                seller.seller_id
            );
            self.problem(format!("{at}.vat"), why);
        }
    }

    fn party(&mut self, at: &str, party: &LegalParty) {
        self.name(at, &party.name);
        for (key, text) in [("street", &party.street), ("city", &party.city)] {
            if text.trim().is_empty() {
                self.problem(format!("{at}.address.{key}"), format!("an address has a {key}"));
            }
        }
        if !country(&party.country) {
            let why =
                format!("`{}` is not a country: expected two letters of ISO 3166-1, as DE", party.country);
            self.problem(format!("{at}.address.country"), why);
        }
        if !party.vat_id.is_empty()
            && let Some(why) = vat_id_fault(&party.vat_id)
        {
            self.problem(format!("{at}.vat_id"), why);
        }
        let (scheme, endpoint) = (&party.endpoint_scheme, &party.endpoint);
        let plain = |b: u8| b.is_ascii_digit() || b.is_ascii_uppercase();
        let known = (2..=4).contains(&scheme.len()) && scheme.bytes().all(plain) && !endpoint.is_empty();
        let absent = scheme.is_empty() && endpoint.is_empty();
        if !known && !absent {
            let why =
                "expected an e-mail address, or the code of a scheme and an address, as 0204:991-01234-56";
            self.problem(format!("{at}.electronic_address"), why);
        }
        for (key, text) in [
            ("address.street", &party.street),
            ("address.extra", &party.address_extra),
            ("address.postcode", &party.postcode),
            ("address.city", &party.city),
            ("address.region", &party.region),
            ("tax_number", &party.tax_number),
            ("kpp", &party.kpp),
            ("signatory", &party.signatory),
            ("signatory_position", &party.signatory_position),
            ("accountant", &party.accountant),
            ("registration", &party.registration),
            ("electronic_address", &party.endpoint),
            ("contact.name", &party.contact_name),
            ("contact.phone", &party.contact_phone),
            ("contact.email", &party.contact_email),
        ] {
            self.length(format!("{at}.{key}"), text);
        }
    }

    pub(super) fn length(&mut self, path: String, text: &str) {
        if text.len() > NAME_LEN_MAX {
            self.problem(path, format!("a text here has at most {NAME_LEN_MAX} bytes"));
        }
    }
}
