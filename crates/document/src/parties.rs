//! The parties of invoices in a configuration document.

use serde_saphyr::Spanned;
use trunkline_model::facts::{BankAccount, InvoiceProfile, Invoicing, LegalParty, Seller};

use super::lower::Lower;
use super::scalars;
use super::schema::{self, Text};

/// Why there is no VAT, with the category of EN 16931.
pub(super) const UNTAXED: [(&str, &str); 5] =
    [("reverse_charge", "AE"), ("export", "G"), ("exempt", "E"), ("zero", "Z"), ("outside_scope", "O")];

/// The details that sellers and companies have in common.
struct PartyDetails<'a> {
    address: Option<&'a Spanned<schema::Address>>,
    vat_id: Option<&'a Text>,
    tax_number: Option<&'a Text>,
    kpp: Option<&'a Text>,
    signatory: Option<&'a Text>,
    signatory_position: Option<&'a Text>,
    registration: Option<&'a Text>,
    electronic_address: Option<&'a Text>,
    contact: Option<&'a Spanned<schema::Contact>>,
}

/// Without the blanks, points and hyphens that people put between its parts.
fn vat_id(text: &str) -> String {
    text.chars().filter(|it| !it.is_whitespace() && !['.', '-'].contains(it)).collect()
}

/// The scheme and the address. An e-mail address says its scheme itself.
fn electronic_address(text: &str) -> Result<(String, String), String> {
    match text.split_once(':') {
        Some((scheme, address)) => Ok((scheme.trim().to_owned(), address.trim().to_owned())),
        None if text.contains('@') => Ok(("EM".to_owned(), text.trim().to_owned())),
        None => Err(format!(
            "`{text}` is not an electronic address: expected an e-mail address, or as 0204:991-01234-56"
        )),
    }
}

/// Category and rate, in thousandths of a percent.
fn vat(text: &str) -> Result<(String, u32), String> {
    if let Some((_, category)) = UNTAXED.iter().find(|(word, _)| *word == text) {
        return Ok(((*category).to_owned(), 0));
    }
    let words = UNTAXED.map(|(word, _)| word).join(", ");
    match scalars::percent(text) {
        Ok(0) => Err(format!("there is no VAT of 0 %: say why, with one of {words}")),
        Ok(basis_points) if basis_points <= 10_000 => Ok(("S".to_owned(), basis_points * 10)),
        Ok(_) => Err(format!("`{text}` is more than the price")),
        Err(_) => Err(format!("`{text}` is neither a rate of VAT, as 19 %, nor one of {words}")),
    }
}

impl Lower {
    pub(super) fn seller(&mut self, at: &str, node: &schema::Seller) -> Seller {
        let particulars = PartyDetails {
            address: node.address.as_ref(),
            vat_id: node.vat_id.as_ref(),
            tax_number: node.tax_number.as_ref(),
            kpp: node.kpp.as_ref(),
            signatory: node.signatory.as_ref(),
            signatory_position: node.signatory_position.as_ref(),
            registration: node.registration.as_ref(),
            electronic_address: node.electronic_address.as_ref(),
            contact: node.contact.as_ref(),
        };
        let name = self.text(at, "name", &node.name);
        let party = LegalParty {
            accountant: self.optional_text(at, "accountant", node.accountant.as_ref()),
            ..self.party(at, name, &particulars)
        };
        let account = node.account.as_ref().map(|node| {
            let account = self.one(format!("{at}.account"), node, Self::account).wanted;
            let holder = if account.holder.is_empty() { party.name.clone() } else { account.holder };
            BankAccount { holder, ..account }
        });
        Seller {
            seller_id: self.id(at, "id", &node.id),
            party,
            account: account.unwrap_or_default(),
            number_prefix: self.optional_text(at, "number_prefix", node.number_prefix.as_ref()),
        }
    }

    pub(super) fn invoicing(&mut self, at: &str, node: &schema::Invoicing, company: &str) -> Invoicing {
        let particulars = PartyDetails {
            address: node.address.as_ref(),
            vat_id: node.vat_id.as_ref(),
            tax_number: node.tax_number.as_ref(),
            kpp: node.kpp.as_ref(),
            signatory: node.signatory.as_ref(),
            signatory_position: node.signatory_position.as_ref(),
            registration: node.registration.as_ref(),
            electronic_address: node.electronic_address.as_ref(),
            contact: node.contact.as_ref(),
        };
        let name = node.name.as_ref().map_or_else(|| company.to_owned(), |node| self.text(at, "name", node));
        let stand_in = ("S".to_owned(), 1);
        let (vat_category, vat_rate_milli_percent) = self.read(format!("{at}.vat"), &node.vat, stand_in, vat);
        let languages = ["en", "de", "ru"];
        Invoicing {
            seller_id: self.id(at, "seller", &node.seller),
            party: self.party(at, name, &particulars),
            language: self
                .one_of(at, "language", node.language.as_ref(), &languages, |it| it)
                .unwrap_or("en")
                .to_owned(),
            reference: self.optional_text(at, "reference", node.reference.as_ref()),
            payment_day_count: match &node.payment_days {
                None => 30,
                node => self.whole(at, "payment_days", node.as_ref(), "a count: 0 or more"),
            },
            vat_category,
            vat_rate_milli_percent,
            vat_reason: self.optional_text(at, "vat_reason", node.vat_reason.as_ref()),
            contract: self.optional_text(at, "contract", node.contract.as_ref()),
            profile: self
                .one_of(at, "profile", node.profile.as_ref(), &InvoiceProfile::ALL, InvoiceProfile::as_str)
                .unwrap_or_default(),
        }
    }

    fn party(&mut self, at: &str, name: String, node: &PartyDetails<'_>) -> LegalParty {
        let (endpoint_scheme, endpoint) = node.electronic_address.map_or_else(Default::default, |node| {
            self.read(format!("{at}.electronic_address"), node, Default::default(), electronic_address)
        });
        let address = match node.address {
            Some(node) => self.one(format!("{at}.address"), node, Self::address).wanted,
            None => {
                self.problem(format!("{at}.address"), "key `address` is missing");
                LegalParty::default()
            }
        };
        let contact = node.contact.map(|node| self.one(format!("{at}.contact"), node, Self::contact).wanted);
        let [contact_name, contact_phone, contact_email] = contact.unwrap_or_default();
        LegalParty {
            name,
            vat_id: vat_id(&self.optional_text(at, "vat_id", node.vat_id)),
            tax_number: self.optional_text(at, "tax_number", node.tax_number),
            kpp: self.optional_text(at, "kpp", node.kpp),
            signatory: self.optional_text(at, "signatory", node.signatory),
            signatory_position: self.optional_text(at, "signatory_position", node.signatory_position),
            registration: self.optional_text(at, "registration", node.registration),
            endpoint_scheme,
            endpoint,
            contact_name,
            contact_phone,
            contact_email,
            ..address
        }
    }

    /// The address, in a party that has nothing else.
    fn address(&mut self, at: &str, node: &schema::Address) -> LegalParty {
        LegalParty {
            street: self.text(at, "street", &node.street),
            address_extra: self.optional_text(at, "extra", node.extra.as_ref()),
            postcode: self.optional_text(at, "postcode", node.postcode.as_ref()),
            city: self.text(at, "city", &node.city),
            region: self.optional_text(at, "region", node.region.as_ref()),
            country: self.text(at, "country", &node.country),
            ..LegalParty::default()
        }
    }

    fn contact(&mut self, at: &str, node: &schema::Contact) -> [String; 3] {
        [
            self.text(at, "name", &node.name),
            self.optional_text(at, "phone", node.phone.as_ref()),
            self.optional_text(at, "email", node.email.as_ref()),
        ]
    }

    fn account(&mut self, at: &str, node: &schema::Account) -> BankAccount {
        BankAccount {
            holder: self.optional_text(at, "holder", node.holder.as_ref()),
            number: self.text(at, "number", &node.number),
            bic: self.optional_text(at, "bic", node.bic.as_ref()),
            bank: self.optional_text(at, "bank", node.bank.as_ref()),
            correspondent: self.optional_text(at, "correspondent", node.correspondent.as_ref()),
        }
    }
}
