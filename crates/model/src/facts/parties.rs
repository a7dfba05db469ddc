//! Seller and buyer of an invoice, and how it is taxed. Data only.

use crate::vocabulary::SellerId;

/// A legal entity of the operator that issues invoices.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seller {
    pub seller_id: SellerId,
    pub party: LegalParty,
    pub account: BankAccount,
    /// What its invoice numbers begin with, as `BB-`.
    pub number_prefix: String,
}

impl Seller {
    /// Whether it has details that came with version 25 of the directory log.
    pub fn extended(&self) -> bool {
        let account = &self.account;
        self.party.extended()
            || !account.bank.is_empty()
            || !account.correspondent.is_empty()
            || !self.number_prefix.is_ascii()
    }
}

/// A party of an invoice. A text is empty when there is none.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LegalParty {
    pub name: String,
    pub street: String,
    /// Floor, building or post box.
    pub address_extra: String,
    pub postcode: String,
    pub city: String,
    /// State or province, where addresses need it.
    pub region: String,
    /// By ISO 3166-1, two letters.
    pub country: String,
    /// With the code of its country: `DE136695976`.
    pub vat_id: String,
    /// The tax office's own number; in Russia the INN.
    pub tax_number: String,
    /// In the register of companies.
    pub registration: String,
    /// The scheme of the electronic address, as `0204` or `EM`.
    pub endpoint_scheme: String,
    /// Where electronic documents reach it.
    pub endpoint: String,
    pub contact_name: String,
    pub contact_phone: String,
    pub contact_email: String,
    /// The code of a Russian organisation's tax registration (КПП).
    pub kpp: String,
    /// The person who signs Russian invoices and acts.
    pub signatory: String,
    pub signatory_position: String,
    /// The accountant who signs a Russian seller's invoices.
    pub accountant: String,
}

impl LegalParty {
    pub fn russian(&self) -> bool {
        self.country == "RU"
    }

    fn extended(&self) -> bool {
        [&self.kpp, &self.signatory, &self.signatory_position, &self.accountant]
            .iter()
            .any(|it| !it.is_empty())
    }
}

/// A bank account; all texts are empty when there is none.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct BankAccount {
    /// Of the holder.
    pub holder: String,
    /// The IBAN, or another number where there are none.
    pub number: String,
    /// In Russia the BIK.
    pub bic: String,
    /// The name of the bank.
    pub bank: String,
    /// The bank's correspondent account.
    pub correspondent: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invoicing {
    pub seller_id: SellerId,
    pub party: LegalParty,
    /// `en`, `de` or `ru`.
    pub language: String,
    /// What the company asked to see on its invoices, such as a cost centre.
    pub reference: String,
    /// Days from the date of issue until payment is due.
    pub payment_day_count: u32,
    /// By EN 16931: S, Z, E, AE, G or O.
    pub vat_category: String,
    /// In thousandths of a percent: 19,000 for 19 %.
    pub vat_rate_milli_percent: u32,
    /// Why there is no VAT, where the category asks for a reason in words.
    pub vat_reason: String,
    /// The rules that its XML invoices follow.
    pub profile: InvoiceProfile,
    /// The signed contract as documents cite it, with number and date; may be empty.
    pub contract: String,
}

impl Invoicing {
    /// Whether it has details that came with version 25 of the directory log.
    pub fn extended(&self) -> bool {
        let inn = self.party.russian() && !self.party.tax_number.is_empty();
        inn || self.party.extended() || !self.contract.is_empty()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum InvoiceProfile {
    /// EN 16931 alone.
    #[default]
    En16931,
    /// Peppol BIS Billing 3.0.
    Peppol,
    /// XRechnung 3.0.
    Xrechnung,
}

impl InvoiceProfile {
    /// Every profile, in declaration order.
    pub const ALL: [Self; 3] = [Self::En16931, Self::Peppol, Self::Xrechnung];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::En16931 => "en16931",
            Self::Peppol => "peppol",
            Self::Xrechnung => "xrechnung",
        }
    }
}
