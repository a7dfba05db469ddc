//! Issues invoices, and credits them in whole or in part with credit notes.
//!
//! [`draft`] computes a month's invoice and the problems that block it. [`issue`] pins it, and it never changes afterwards:
//! later facts become lines on the next invoice (`corrections.rs`), and refunds become credit notes. [`Documents`] is the fold
//! of all issued documents. The decisions are pure and idempotent.

mod corrections;
mod credited;
mod documents;
mod draft;
mod items;
mod limits;
mod payment;
#[cfg(test)]
mod tests;
mod vat;

pub use corrections::{correction_cause, month_again, pinned_terms};
pub(crate) use credited::price_of;
pub use credited::{ALREADY_CREDITED, CARRIED_SUFFIX};
pub use documents::{Document, Documents};
pub use draft::{Draft, InvoiceInputs, Problem, Settled, draft};
pub use items::{
    ItemComparisonError, issued_ledger, issued_terms, ledger_with_late_work, tariff_items_of_contact,
    unreproducible_lines,
};
pub(crate) use limits::{ContactCharges, CreditLimits};
pub use payment::{Payment, mark_paid};

use std::collections::BTreeMap;

use crate::costs::CostError;
use crate::invoice::InvoiceError;
use draft::local_day;
use trunkline_model::facts::{BillingFact, InvoiceLine, IssuedDocument};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{CompanyId, ContactId, EventId, InvoiceId, Money, Month, Timestamp};

/// The longest reason, claim or answer, in characters.
pub const TEXT_LEN_MAX: usize = 2_000;
/// The longest request key, in characters.
const KEY_LEN_MAX: usize = 100;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision<Id> {
    /// The request was already decided, with this result.
    Stands(Id),
    /// A new decision. Its facts must be recorded together.
    Decided(Id, Vec<BillingFact>),
}

impl<Id> Decision<Id> {
    pub fn map<Other>(self, of: impl FnOnce(Id) -> Other) -> Decision<Other> {
        match self {
            Self::Stands(id) => Decision::Stands(of(id)),
            Self::Decided(id, facts) => Decision::Decided(of(id), facts),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// There is no such company, or its zone is unknown.
    #[error(transparent)]
    Invoice(#[from] InvoiceError),
    /// The month cannot be invoiced yet.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))]
    Problems(Vec<Problem>),
    #[error("no such invoice")]
    UnknownInvoice,
    /// Only invoices can be corrected or disputed.
    #[error("{0} is a credit note")]
    CreditNote(String),
    #[error("{0} is cancelled")]
    Cancelled(String),
    #[error("the invoice has no line `{0}`")]
    UnknownLine(String),
    #[error("line `{0}` is named twice")]
    LineTwice(String),
    #[error("credits must name at least one line")]
    NoCredits,
    #[error("line `{line_id}`: {amount} cannot be credited: expected a multiple of {smallest} above zero")]
    Amount {
        line_id: String,
        amount: Money,
        /// The smallest amount of the currency.
        smallest: Money,
    },
    #[error("line `{line_id}`: {asked} is more than {most}, which is left")]
    TooMuch {
        line_id: String,
        asked: Money,
        /// What can be given back.
        most: Money,
    },
    #[error("nothing is left to credit of {0}: it is credited in full, or costs nothing")]
    UsedUp(String),
    /// The disputed correction was on a cancelled invoice, and is on no other yet.
    #[error("the invoice of {0} is cancelled: issue it again, then grant the dispute")]
    NotReissued(Month),
    /// Each credit fits its line, but together they exceed what the month was charged.
    #[error("{asked} is more than {most}, which is left of the invoice")]
    MoreThanInvoice {
        /// The sum of the credits, before VAT.
        asked: Money,
        /// What can be given back.
        most: Money,
    },
    #[error("{what} needs 1 to {most} characters")]
    Text { what: &'static str, most: usize },
    #[error("request_key `{0}` was used for another invoice")]
    KeyUsed(String),
    #[error("no such dispute")]
    UnknownDispute,
    #[error("{0} is open about the same")]
    Disputed(String),
    #[error("the dispute is closed")]
    Closed,
    #[error("the line has no item of this contact")]
    UnknownContact,
    #[error("{0} has not begun")]
    MonthNotBegun(Month),
    #[error("paid_on: expected a day up to today, as 2026-12-24, not `{0}`")]
    PaidOn(String),
    #[error("the company has {0} open disputes, which is the most")]
    TooManyDisputes(usize),
    /// The archive does not take the note that keeps the document's number from being used twice.
    #[error("no document is issued while its number cannot be noted in the archive: {0}")]
    NumberNotReserved(String),
    /// A sum overflowed 64-bit micro-units.
    #[error("the sum is out of range")]
    OutOfRange,
    #[error("cost {}: {error}", .place + 1)]
    Cost {
        /// The cost's index, from 0.
        place: usize,
        error: CostError,
    },
}

/// Issues the invoice of a month under `invoice_id`, or returns the month's existing invoice.
pub fn issue(
    books: &InvoiceInputs<'_>,
    company_id: &CompanyId,
    month: Month,
    invoice_id: &InvoiceId,
    now: Timestamp,
) -> Result<Decision<InvoiceId>, Refused> {
    if let Some(standing) = books.documents.invoice_of(company_id, &month.to_string()) {
        return Ok(Decision::Stands(standing.invoice_id.clone()));
    }
    let draft = draft(books, company_id, month, now)?;
    let fact = draft.pin(books.documents, invoice_id)?;
    Ok(Decision::Decided(invoice_id.clone(), vec![fact]))
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineCredit {
    pub line_id: String,
    /// How much, before VAT, in micro-units.
    pub amount_micros: i64,
}

/// The invoice of a company that can be corrected.
pub(super) fn correctable<'a>(
    documents: &'a Documents,
    company_id: &CompanyId,
    invoice_id: &InvoiceId,
) -> Result<&'a Document, Refused> {
    let document = documents.get(company_id, invoice_id).ok_or(Refused::UnknownInvoice)?;
    if document.corrects.is_some() {
        return Err(Refused::CreditNote(document.says.printed_number.clone()));
    }
    Ok(document)
}

/// Cancels an invoice with a credit note for its whole uncredited amount, or returns the credit note that already cancelled it.
///
/// # Errors
/// When there is no such invoice, or no reason.
pub fn cancel(
    documents: &Documents,
    company_id: &CompanyId,
    invoice_id: &InvoiceId,
    reason: &str,
    credit_note_id: &InvoiceId,
    now: Timestamp,
) -> Result<Decision<InvoiceId>, Refused> {
    let invoice = correctable(documents, company_id, invoice_id)?;
    if let Some(last) = invoice.credit_notes.last().filter(|_| invoice.cancelled) {
        return Ok(Decision::Stands(last.clone()));
    }
    check_text("reason", reason, TEXT_LEN_MAX)?;
    let lines = invoice.says.lines.iter();
    let left = lines.map(|it| (it, invoice.left_of(it)));
    // Lines that were always free are included, so that a free month can be cancelled too.
    let lines = left.filter(|(line, left)| *left != 0 || line.amount_micros == 0);
    let lines = lines.map(|(line, left)| given_back(line, left)).collect();
    let note = Note { lines, reason, request_key: "", cause: None };
    Ok(Decision::Decided(credit_note_id.clone(), vec![note.pin(documents, invoice, credit_note_id, now)?]))
}

/// The `request_key` of a credit that the operator gave none: the same command a second time credits nothing more.
pub fn credit_request_key(invoice_id: &str, reason: &str, credits: &[String]) -> String {
    let mut hasher = StateHasher::new();
    hasher.text(invoice_id).text(reason).canonical_v1(credits);
    hasher.finish().to_string()
}

/// Credits part of an invoice. A repeated `request_key` returns the same credit note.
///
/// # Errors
/// When there is no such invoice or line, or the credit exceeds its uncredited amount.
pub fn credit(
    documents: &Documents,
    company_id: &CompanyId,
    invoice_id: &InvoiceId,
    credits: &[LineCredit],
    (reason, request_key): (&str, &str),
    credit_note_id: &InvoiceId,
    now: Timestamp,
) -> Result<Decision<InvoiceId>, Refused> {
    let invoice = correctable(documents, company_id, invoice_id)?;
    check_text("request_key", request_key, KEY_LEN_MAX)?;
    if let Some(earlier) = documents.of_company(company_id).find(|it| it.says.request_key == request_key) {
        return match &earlier.corrects {
            Some(corrects) if corrects == invoice_id => Ok(Decision::Stands(earlier.invoice_id.clone())),
            _ => Err(Refused::KeyUsed(request_key.to_owned())),
        };
    }
    check_text("reason", reason, TEXT_LEN_MAX)?;
    let lines = credited(documents, invoice, credits)?;
    let note = Note { lines, reason, request_key, cause: None };
    Ok(Decision::Decided(credit_note_id.clone(), vec![note.pin(documents, invoice, credit_note_id, now)?]))
}

/// The lines of a credit note, once each credit fits its line and their sum fits the invoice.
pub(super) fn credited(
    documents: &Documents,
    invoice: &Document,
    credits: &[LineCredit],
) -> Result<Vec<InvoiceLine>, Refused> {
    if invoice.cancelled {
        return Err(Refused::Cancelled(invoice.says.printed_number.clone()));
    }
    if credits.is_empty() {
        return Err(Refused::NoCredits);
    }
    let money = |micros| Money { currency: invoice.currency, micros };
    let mut lines: Vec<InvoiceLine> = Vec::new();
    // By month: its limits, what was left of it, and what is asked of it.
    let mut months: BTreeMap<&str, (CreditLimits, i64, i64)> = BTreeMap::new();
    for LineCredit { line_id, amount_micros } in credits {
        let line = invoice.line(line_id).ok_or_else(|| Refused::UnknownLine(cut(line_id)))?;
        if lines.iter().any(|it| it.line_id == *line_id) {
            return Err(Refused::LineTwice(line_id.clone()));
        }
        let (month, _) = corrections::month_and_id(invoice, line);
        let (limits, _, asked) = months.entry(month).or_insert_with(|| {
            let limits = CreditLimits::of_invoice(documents, invoice, month);
            let left = limits.left_of_month();
            (limits, left, 0)
        });
        check_amount(line_id, None, money(*amount_micros), limits.left_of_line(line))?;
        limits.take(line, *amount_micros);
        *asked = asked.checked_add(*amount_micros).ok_or(Refused::OutOfRange)?;
        lines.push(given_back(line, *amount_micros));
    }
    // A service credit is a negative line, so the month costs less than its other lines.
    match months.into_values().find(|(_, left, asked)| asked > left) {
        Some((_, left, asked)) => Err(Refused::MoreThanInvoice { asked: money(asked), most: money(left) }),
        None => Ok(lines),
    }
}

/// Checks that a credit on a line, or for a contact on it, can be paid and is at most `left_micros`.
pub(super) fn check_amount(
    line_id: &str,
    contact_id: Option<&ContactId>,
    asked: Money,
    left_micros: i64,
) -> Result<(), Refused> {
    let (line_id, smallest) = (line_id.to_owned(), asked.currency.smallest_micros());
    let money = |micros| Money { micros, ..asked };
    if left_micros <= 0 {
        let contact = contact_id.map(|it| format!("{it} on ")).unwrap_or_default();
        Err(Refused::UsedUp(format!("{contact}line `{line_id}`")))
    } else if asked.micros <= 0 || asked.micros % smallest != 0 {
        Err(Refused::Amount { line_id, amount: asked, smallest: money(smallest) })
    } else if asked.micros > left_micros {
        Err(Refused::TooMuch { line_id, asked, most: money(left_micros) })
    } else {
        Ok(())
    }
}

/// A line of a credit note: a copy of the invoice's line if fully credited, else only an amount.
fn given_back(line: &InvoiceLine, amount_micros: i64) -> InvoiceLine {
    if amount_micros == line.amount_micros {
        return line.clone();
    }
    InvoiceLine {
        corrected_month: line.corrected_month.clone(),
        details: line.details.clone(),
        vat_category: line.vat_category.clone(),
        vat_rate_milli_percent: line.vat_rate_milli_percent,
        ..InvoiceLine::new(line.line_id.clone(), line.kind, line.description.clone(), amount_micros)
    }
}

pub(super) struct Note<'a> {
    pub lines: Vec<InvoiceLine>,
    pub reason: &'a str,
    pub request_key: &'a str,
    pub cause: Option<EventId>,
}

impl Note<'_> {
    pub fn pin(
        self,
        documents: &Documents,
        invoice: &Document,
        credit_note_id: &InvoiceId,
        now: Timestamp,
    ) -> Result<BillingFact, Refused> {
        let says = &invoice.says;
        let vat = vat::of_credit(invoice, &self.lines).ok_or(Refused::OutOfRange)?;
        let net = sum(self.lines.iter().map(|it| it.amount_micros)).ok_or(Refused::OutOfRange)?;
        let tax_micros = sum(vat.iter().map(|it| it.tax_micros)).ok_or(Refused::OutOfRange)?;
        let given = |line: &InvoiceLine| {
            let given = self.lines.iter().find(|it| it.line_id == line.line_id);
            given.map_or(0, |it| it.amount_micros)
        };
        let cancelling = says.lines.iter().all(|it| invoice.left_of(it) == given(it));
        let number = documents.next_number(&says.seller.seller_id);
        let document = IssuedDocument {
            printed_number: printed(&says.seller.number_prefix, number),
            issued_on: local_day(now, &says.time_zone).map_err(Refused::Invoice)?.to_string(),
            due_on: String::new(),
            lines: self.lines,
            vat,
            tax_micros,
            days: Vec::new(),
            balance: Vec::new(),
            corrected_number: says.printed_number.clone(),
            corrected_issued_on: says.issued_on.clone(),
            reason: self.reason.trim().to_owned(),
            request_key: self.request_key.to_owned(),
            cancelling,
            ..IssuedDocument::clone(says)
        };
        Ok(BillingFact::CreditNoteIssued {
            invoice_id: credit_note_id.clone(),
            corrects: invoice.invoice_id.clone(),
            company_id: invoice.company_id.clone(),
            number,
            total: Money { currency: invoice.currency, micros: -net },
            cause: self.cause,
            document: Some(Box::new(document)),
        })
    }
}

/// `None` on 64-bit overflow.
fn sum(mut amounts: impl Iterator<Item = i64>) -> Option<i64> {
    amounts.try_fold(0_i64, i64::checked_add)
}

/// `BB-000117`.
fn printed(prefix: &str, number: u64) -> String {
    format!("{prefix}{number:06}")
}

/// Checks that a user's text is present and not too long.
pub(super) fn check_text(what: &'static str, text: &str, most: usize) -> Result<(), Refused> {
    if text.trim().is_empty() || text.chars().count() > most {
        return Err(Refused::Text { what, most });
    }
    Ok(())
}

/// Truncates external text for quoting in a message.
fn cut(text: &str) -> String {
    text.chars().take(80).collect()
}
