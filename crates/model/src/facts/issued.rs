//! The content of invoices and credit notes, and the evidence of disputes. Data only.

use super::{Activity, Invoicing, Seller};
use crate::vocabulary::{AgentId, ContactId, EventId, ItemId, Millis, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvoiceLine {
    /// Names it within the document: `<contract>/<version>/<unit or price>`. A correction has its month before it: `2026-11/…`.
    pub line_id: String,
    pub kind: InvoiceLineKind,
    pub description: String,
    /// Items it sums; zero for a minimum, a fee or a credit.
    pub item_count: u64,
    pub measured_ms: Millis,
    pub billed_ms: Millis,
    /// How many pieces are charged; zero for time.
    pub piece_count: u64,
    /// Price of one `price_per_ms` or `price_per_count`, in micro-units; zero where there is an amount alone.
    pub price_micros: i64,
    /// The span the price is for; zero when it is for pieces.
    pub price_per_ms: Millis,
    /// How many pieces the price is for; zero when it is for time.
    pub price_per_count: u64,
    /// What the price is multiplied with, in hundredths of a percent: 10,000 for the price as it is.
    pub factor_basis_points: u32,
    /// The exact sum rounded once, half-up, to the smallest unit of the currency, in micro-units.
    pub amount_micros: i64,
    /// The month that a correction is about, `YYYY-MM`; empty on every other line.
    pub corrected_month: String,
    /// How it is taxed, by EN 16931; empty on a running invoice.
    pub vat_category: String,
    /// In thousandths of a percent.
    pub vat_rate_milli_percent: u32,
    /// The contract terms and figures behind it; `None` on documents that were issued before they were stored.
    pub details: Option<Box<LineDetails>>,
}

/// The contract terms and figures behind a line, from which it is named and explained. A field that does not apply is zero or empty.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LineDetails {
    /// The price, fee or service term, as the contract names it.
    pub subject: String,
    /// The surcharges that give this price. Each entry is an alternative; surcharges that add up are joined with ` + `.
    pub surcharges: Vec<String>,
    /// What the surcharges or the mark-up add to the price, in hundredths of a percent; negative for a discount.
    pub added_basis_points: i32,
    /// The band of a time price begins above this.
    pub band_above_ms: Millis,
    /// The band of a time price ends here; zero for the last band.
    pub band_up_to_ms: Millis,
    /// The band of a piece price begins above this.
    pub band_above_count: u64,
    /// The band of a piece price ends here; zero for the last band.
    pub band_up_to_count: u64,
    /// Whether the band's price applies to the whole quantity of the month.
    pub volume_priced: bool,
    /// The activities whose time the price counts.
    pub activities: Vec<Activity>,
    /// Whether the price charges each of an agent's simultaneous contacts its full time.
    pub unshared: bool,
    /// The days for which a prorated fee is due.
    pub day_count: u32,
    /// The days that make the whole fee.
    pub period_day_count: u32,
    /// The costs before the mark-up, the charges at risk of a credit, or the charges that count towards a minimum, in micro-units.
    pub base_micros: i64,
    /// The minimum for the period, after proration, in micro-units.
    pub minimum_micros: i64,
    /// The figures of a credit or bonus; `None` until reporting has published them.
    pub service_credit: Option<ServiceCredit>,
}

impl LineDetails {
    pub fn named(subject: &str) -> Self {
        Self { subject: subject.to_owned(), ..Self::default() }
    }

    pub fn of_minimum(minimum_micros: i64, top_up_micros: i64) -> Self {
        Self {
            minimum_micros,
            base_micros: minimum_micros.saturating_sub(top_up_micros),
            ..Self::named("minimum")
        }
    }
}

/// How a credit or bonus for service was computed. Basis points are hundredths of a percent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceCredit {
    pub measured_basis_points: u32,
    pub target_basis_points: u32,
    /// The rate: the part of the charges at risk for each percentage point.
    pub point_basis_points: u32,
    /// Whether only whole points count.
    pub whole_points: bool,
    /// The cap as a part of the charges at risk; zero for none.
    pub limit_basis_points: u32,
    /// The cap of all credits together as a part of the month's charges; zero for none.
    pub total_limit_basis_points: u32,
    /// The part of the charges at risk that results, in billionths, before the cap of all credits.
    pub applied_billionths: i64,
}

impl InvoiceLine {
    pub fn new(line_id: String, kind: InvoiceLineKind, description: String, amount_micros: i64) -> Self {
        Self {
            line_id,
            kind,
            description,
            item_count: 0,
            measured_ms: Millis::ZERO,
            billed_ms: Millis::ZERO,
            piece_count: 0,
            price_micros: 0,
            price_per_ms: Millis::ZERO,
            price_per_count: 0,
            factor_basis_points: 10_000,
            amount_micros,
            corrected_month: String::new(),
            vat_category: String::new(),
            vat_rate_milli_percent: 0,
            details: None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum InvoiceLineKind {
    Time,
    Pieces,
    /// Pass-through costs and values.
    Passed,
    /// A flat fee, due once when a band is reached.
    Flat,
    /// A fixed fee, independent of the work done.
    Fee,
    Minimum,
    /// A credit for service below an SLA term.
    Credit,
    /// A bonus for service above an SLA term.
    Bonus,
}

impl InvoiceLineKind {
    /// Every kind, in declaration order.
    pub const ALL: [Self; 8] = [
        Self::Time,
        Self::Pieces,
        Self::Passed,
        Self::Flat,
        Self::Fee,
        Self::Minimum,
        Self::Credit,
        Self::Bonus,
    ];
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VatSum {
    /// By EN 16931: S, Z, E, AE, G or O.
    pub category: String,
    /// In thousandths of a percent.
    pub rate_milli_percent: u32,
    /// The sum that is taxed, in micro-units.
    pub taxable_micros: i64,
    /// The tax, in micro-units.
    pub tax_micros: i64,
    /// The exemption reason, where the category requires one.
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChargedDay {
    /// The local day, `YYYY-MM-DD`.
    pub date: String,
    /// Of the items of that day, before VAT, in micro-units.
    pub amount_micros: i64,
}

/// Everything that is needed to print an invoice or credit note again: definitions may change, this does not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedDocument {
    /// The number that the company sees, as `BB-000117`.
    pub printed_number: String,
    pub seller: Seller,
    /// The company's address and terms, as they were.
    pub invoicing: Invoicing,
    pub company_name: String,
    /// The month, `YYYY-MM`.
    pub month: String,
    /// The IANA zone of the month and of all days here.
    pub time_zone: String,
    /// The day of issue, `YYYY-MM-DD`.
    pub issued_on: String,
    /// The last day for the payment, `YYYY-MM-DD`; empty for a credit note.
    pub due_on: String,
    /// The lines. On a credit note a positive amount is given back.
    pub lines: Vec<InvoiceLine>,
    /// By category and rate.
    pub vat: Vec<VatSum>,
    /// The sum of the VAT, in micro-units.
    pub tax_micros: i64,
    /// Charges by day, without corrections and monthly charges.
    pub days: Vec<ChargedDay>,
    /// SHA-256 of the month's items, hex.
    pub items_hash: String,
    /// The last fact of the company's stream that was taken into account.
    pub items_sequence: u64,
    /// The breakdown of the month's time as known at issue. Empty on credit notes, and on documents issued before it was stored.
    pub balance: Vec<WorkPart>,
    /// The versions of the definitions from which the amounts were computed.
    pub pinned: Vec<String>,
    pub corrected_number: String,
    /// The day on which that was issued, `YYYY-MM-DD`.
    pub corrected_issued_on: String,
    /// Why a credit note was issued, in words.
    pub reason: String,
    /// The idempotency key of the request for a credit note.
    pub request_key: String,
    /// Whether a credit note refunds the whole remainder, so that the month can be invoiced again.
    pub cancelling: bool,
}

impl IssuedDocument {
    /// Whether its parties have details that came with version 12 of the billing log.
    pub fn extended(&self) -> bool {
        self.seller.extended() || self.invoicing.extended()
    }
}

/// A form in which an issued document is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileFormat {
    Pdf,
    Ubl,
    /// The lines as CSV.
    Csv,
    /// The act of services rendered (акт оказанных услуг), a PDF.
    Act,
}

impl FileFormat {
    /// Every format, in declaration order.
    pub const ALL: [Self; 4] = [Self::Pdf, Self::Ubl, Self::Csv, Self::Act];

    pub const fn extension(self) -> &'static str {
        match self {
            Self::Pdf | Self::Act => "pdf",
            Self::Ubl => "xml",
            Self::Csv => "csv",
        }
    }
}

/// Consecutive bytes of a document's file. A part at offset 0 replaces an incomplete file; a complete file never changes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FilePart {
    pub format: FileFormat,
    /// Where `content` begins in the file, in bytes.
    pub offset: u64,
    /// The length of the whole file.
    pub byte_count: u64,
    pub content: Vec<u8>,
}

/// The billing status of time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WorkFate {
    Charged,
    /// A rule of the contract makes it free, or the operator did.
    Free,
    /// It has no price yet.
    Suspended,
}

/// A month's time with one billing status and reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkPart {
    pub fate: WorkFate,
    /// The rule or cause, in words; empty for charged time.
    pub reason: String,
    pub work_count: u64,
    /// How long they took.
    pub measured_ms: Millis,
}

/// An item as it stood when a company disputed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RatedItem {
    pub item_id: ItemId,
    pub line_id: String,
    pub contact_id: Option<ContactId>,
    pub agent_id: Option<AgentId>,
    pub measured_ms: Millis,
    pub billed_ms: Millis,
    pub occurred_at: Timestamp,
    /// The facts that mark the start and end of the work.
    pub causes: Vec<EventId>,
    /// The exact amount, as `numerator/denominator` micro-units.
    pub exact_amount: String,
}
