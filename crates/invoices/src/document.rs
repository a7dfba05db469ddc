//! The content of an invoice. Plain data: billing fills it, [`Document::check`] validates it.
//!
//! `BT-…` and `BG-…` are the names of EN 16931 for the same thing.

use jiff::civil::Date;

use crate::{Amount, Currency, Decimal};

/// An invoice or a credit note.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Document {
    /// Which of the two (BT-3).
    pub kind: Kind,
    /// Unique within the series of the seller (BT-1).
    pub number: String,
    /// The date of issue (BT-2).
    pub issued_on: Date,
    /// What the document is about: usually a month (BG-14).
    pub period: Period,
    /// The currency of every amount, unless another is named (BT-5).
    pub currency: Currency,
    /// The operator (BG-4).
    pub seller: Party,
    /// The company (BG-7).
    pub buyer: Party,
    /// What the buyer asked to see on its invoices, such as a cost centre or a German Leitweg-ID (BT-10).
    pub buyer_reference: Option<String>,
    /// The buyer's purchase order (BT-13).
    pub order: Option<String>,
    /// The contract as people cite it (BT-12).
    pub contract: Option<String>,
    /// Stands in for `contract` in XML, and is never printed.
    pub contract_id: Option<String>,
    /// The documents that this one corrects (BG-3). A credit note has at least one.
    pub preceding: Vec<Preceding>,
    /// What is charged (BG-25), in the order in which people read it.
    pub lines: Vec<Line>,
    /// Document-level allowances and charges (BG-20, BG-21), such as a credit for a missed service level.
    pub adjustments: Vec<Adjustment>,
    /// Already paid (BT-113).
    pub paid: Amount,
    /// What [`Document::total`] computes.
    pub totals: Totals,
    /// The VAT in the currency in which the seller accounts for it, when that is another one.
    pub tax_currency: Option<TaxCurrency>,
    pub payment: Payment,
    /// The contract's definitions of the terms used in the lines.
    pub definitions: Vec<Definition>,
    /// Anything else to say (BT-22); a paragraph each.
    pub notes: Vec<String>,
    /// The file that itemises the lines.
    pub items: Option<Items>,
    /// Charges by day, before VAT, for the chart; in order. May be empty.
    pub days: Vec<Day>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// An invoice. Code 380.
    Invoice,
    /// A credit note. Its amounts are positive too. Code 381.
    CreditNote,
    /// A draft invoice for a month that is running or not yet invoiced. It has no number and no XML, and states that it is not
    /// an invoice.
    Preview,
}

/// Whole days, both ends included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Period {
    pub first: Date,
    pub last: Date,
}

/// The seller or the buyer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Party {
    /// The full legal name (BT-27, BT-44).
    pub name: String,
    /// What the party calls itself, when that is shorter (BT-28, BT-45).
    pub trading_name: Option<String>,
    pub address: Address,
    /// With the code of its country: `DE136695976` (BT-31, BT-48).
    pub vat_id: Option<String>,
    /// The tax office's own number; in Russia the INN. XML has only the seller's (BT-32).
    pub tax_number: Option<String>,
    /// In the register of companies (BT-30, BT-47).
    pub registration: Option<String>,
    /// Where electronic documents reach it (BT-34, BT-49).
    pub endpoint: Option<Endpoint>,
    /// The person or desk to ask (BG-6, BG-9).
    pub contact: Option<Contact>,
    /// The code of a Russian organisation's tax registration.
    pub kpp: Option<String>,
    pub signatories: Signatories,
}

/// The people who sign Russian documents. An empty text leaves a blank to fill in by hand.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Signatories {
    pub name: String,
    pub position: String,
    pub accountant: String,
}

/// A postal address (BG-5, BG-8).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Address {
    pub street: String,
    /// Floor, building or post box.
    pub extra: Option<String>,
    pub postcode: String,
    pub city: String,
    /// State or province, where addresses need it.
    pub region: Option<String>,
    /// By ISO 3166-1, two letters.
    pub country: String,
}

/// An electronic address, such as `0204` and a Leitweg-ID, or `EM` and an e-mail address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Endpoint {
    /// Code of the scheme, from the list "Electronic Address Scheme".
    pub scheme: String,
    pub address: String,
}

/// A person or desk that answers questions about the document.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contact {
    /// Of the person or department.
    pub name: String,
    /// With the code of the country.
    pub phone: String,
    pub email: String,
}

/// An earlier document that this one corrects.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Preceding {
    /// Its number (BT-25).
    pub number: String,
    /// Its date of issue (BT-26).
    pub issued_on: Date,
}

/// One charge: quantity times price, rounded once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// Names the line within the document (BT-126).
    pub id: String,
    /// What it is (BT-153): `Talk time`.
    pub name: String,
    /// More about it, in the contract's words (BT-154).
    pub description: Option<String>,
    /// The days that it is about (BG-26). Within the document's period.
    pub period: Option<Period>,
    pub contract_version: Option<u32>,
    /// How much was used (BT-129).
    pub quantity: Decimal,
    /// The unit of the quantity (BT-130).
    pub unit: Unit,
    /// The price (BT-146) of `per` units. Not negative.
    pub price: Decimal,
    /// For how many units the price is (BT-149): 60 when seconds are charged by the minute.
    pub per: Decimal,
    /// Line-level allowances and charges (BG-27, BG-28).
    pub adjustments: Vec<Adjustment>,
    /// `quantity × price / per`, rounded half away from zero, and adjusted (BT-131).
    pub net: Amount,
    pub vat: Vat,
    /// The number of items in the line; zero for a fixed fee.
    pub item_count: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    Second,
    Minute,
    Hour,
    Day,
    Month,
    Call,
    Message,
    /// Anything else that is counted: a sale, a lead, a seat.
    Piece,
    /// Hundredths of the price, which is then for 100 of them: costs with a mark-up, a credit for service.
    Percent,
    /// A sum for everything. Its quantity is one.
    LumpSum,
}

/// An allowance or a charge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Adjustment {
    pub effect: Effect,
    /// How much; not negative.
    pub amount: Amount,
    /// When the amount is a share of something.
    pub share: Option<Share>,
    pub reason: String,
    /// Why, as a code: of UNTDID 5189 for an allowance, of UNTDID 7161 for a charge.
    pub reason_code: Option<String>,
    /// The VAT treatment. A line's adjustment uses that of the line.
    pub vat: Vat,
}

/// Whether an adjustment lowers or raises the sum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// Lowers it: a discount, a credit for a missed service level.
    Allowance,
    /// Raises it: a bonus, a surcharge.
    Charge,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Share {
    /// In percent.
    pub percent: Decimal,
    pub of: Amount,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Vat {
    pub category: VatCategory,
    /// In percent; zero for every category but the first.
    pub rate: Decimal,
}

/// The categories of VAT that the invoices of a contact centre can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum VatCategory {
    /// Taxed at the stated rate. `S`.
    Standard,
    /// Taxed at zero. `Z`.
    Zero,
    /// Exempt by law; [`VatTotal::reason`] says by which. `E`.
    Exempt,
    /// The buyer owes the tax: usual between companies of different EU countries. `AE`.
    ReverseCharge,
    /// An exempt export to a country outside the EU. `G`.
    Export,
    /// Not subject to VAT, such as a service to a business outside the EU. It cannot be combined with another category. `O`.
    OutsideScope,
}

/// Sums of a document. All follow from its lines, adjustments and what was paid.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Totals {
    /// The sum of the lines (BT-106).
    pub lines: Amount,
    /// The sum of the document's allowances (BT-107).
    pub allowances: Amount,
    /// The sum of the document's charges (BT-108).
    pub charges: Amount,
    /// Before VAT (BT-109).
    pub net: Amount,
    /// By category and rate (BG-23).
    pub vat: Vec<VatTotal>,
    /// All VAT (BT-110).
    pub tax: Amount,
    /// With VAT (BT-112).
    pub gross: Amount,
    /// To be paid (BT-115).
    pub payable: Amount,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VatTotal {
    pub vat: Vat,
    /// The sum that is taxed (BT-116).
    pub taxable: Amount,
    /// The tax on it, rounded once (BT-117).
    pub tax: Amount,
    /// The exemption reason (BT-120). It must be stated for exempt services; [`Document::total`] supplies the wording for the
    /// other categories.
    pub reason: Option<String>,
}

/// VAT in the currency of the seller's tax office.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaxCurrency {
    /// That currency (BT-6).
    pub currency: Currency,
    /// All VAT in it (BT-111).
    pub tax: Amount,
    /// The exchange rate and its date, as text.
    pub rate: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Payment {
    /// The due date (BT-9).
    pub due_on: Option<Date>,
    /// The payment terms (BT-20).
    pub terms: String,
    /// The account to pay into (BG-17).
    pub account: Option<Account>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    /// The name of the account holder (BT-85).
    pub holder: String,
    /// The IBAN, or another number where there are none (BT-84).
    pub number: String,
    /// The bank's BIC (BT-86).
    pub bic: Option<String>,
    /// The name of the bank.
    pub bank: Option<String>,
    /// The bank's correspondent account.
    pub correspondent: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Definition {
    /// The word, as the lines use it.
    pub term: String,
    /// Its meaning, in the contract's words.
    pub meaning: String,
}

/// The file that itemises the lines, as written by [`crate::csv::ItemFile`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Items {
    pub file: String,
    pub count: u64,
    /// SHA-256 of its bytes. It shows whether a file is the one that was billed.
    pub sha256: [u8; 32],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Day {
    pub on: Date,
    /// Before VAT.
    pub amount: Amount,
}
