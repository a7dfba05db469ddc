//! What is left to credit of a month: of a contact, a line, a price and all its charges.
//!
//! Credits count whichever invoice they are on: that of the month, one that it replaced, or a later one with a correction.
//! Cancellations do not count, because their charges are invoiced again.

use std::collections::BTreeMap;

use super::corrections::month_and_id;
use super::credited::{offsets_credit, price_of};
use super::documents::{Document, Documents};
use crate::invoice::{InvoiceError, measured_items};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::terms::Terms;
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind, RatedItem};
use trunkline_model::vocabulary::{CompanyId, ContactId, Currency, Exact, Month};

/// An amount on a line, under the id that the line has on its month's own invoice.
#[derive(Debug, Clone)]
struct LineAmount {
    line_id: String,
    contact_id: Option<ContactId>,
    micros: i64,
}

fn total<'a>(amounts: impl IntoIterator<Item = &'a LineAmount>) -> i64 {
    amounts.into_iter().map(|it| it.micros).fold(0, i64::saturating_add)
}

/// The charges and credits of one month, seen from one invoice or from the month so far. All amounts are before VAT.
#[derive(Debug, Clone, Default)]
pub(crate) struct CreditLimits {
    charges: Vec<LineAmount>,
    credits: Vec<LineAmount>,
    /// The credits on the lines of this invoice and of those that it replaced, by their ids there.
    on_lines: BTreeMap<String, i64>,
    /// What the month's own invoice leaves after its service credits; `None` on other invoices.
    invoice_left: Option<i64>,
}

impl CreditLimits {
    /// The limits for the lines of `invoice` that are about `month`.
    pub fn of_invoice(documents: &Documents, invoice: &Document, month: &str) -> Self {
        let mut limits = Self::credited(documents, &invoice.company_id, month, &invoice.says.month);
        for document in documents.standing(&invoice.company_id) {
            for line in &document.says.lines {
                let (of, line_id) = month_and_id(document, line);
                if of == month && !offsets_credit(line_id) {
                    limits.charge(line_id, line.amount_micros);
                }
            }
        }
        let own = invoice.says.lines.iter().filter(|it| it.corrected_month.is_empty());
        let left = own.map(|it| invoice.left_of(it)).fold(0, i64::saturating_add);
        Self { invoice_left: (invoice.says.month == month).then_some(left), ..limits }
    }

    /// The limits for a month without an invoice, which has these lines so far.
    pub fn of_running(
        documents: &Documents,
        company_id: &CompanyId,
        month: Month,
        lines: &[InvoiceLine],
    ) -> Self {
        let month = month.to_string();
        let mut limits = Self::credited(documents, company_id, &month, &month);
        lines.iter().for_each(|it| limits.charge(&it.line_id, it.amount_micros));
        limits
    }

    fn credited(documents: &Documents, company_id: &CompanyId, month: &str, invoice_month: &str) -> Self {
        let mut limits = Self::default();
        for note in documents.of_company(company_id).filter(|it| it.corrects.is_some() && !it.cancellation) {
            for line in &note.says.lines {
                let (of, line_id) = month_and_id(note, line);
                if of == month {
                    let (line_id, contact_id) = (line_id.to_owned(), note.contact_id.clone());
                    limits.credits.push(LineAmount { line_id, contact_id, micros: line.amount_micros });
                }
                if note.says.month == invoice_month {
                    limits.note_line(&line.line_id, line.amount_micros);
                }
            }
        }
        limits
    }

    fn charge(&mut self, line_id: &str, micros: i64) {
        self.charges.push(LineAmount { line_id: line_id.to_owned(), contact_id: None, micros });
    }

    fn note_line(&mut self, line_id: &str, micros: i64) {
        let credited = self.on_lines.entry(line_id.to_owned()).or_default();
        *credited = credited.saturating_add(micros);
    }

    /// Counts a credit that is granted on the month so far, and has no credit note yet.
    pub fn add(&mut self, line_id: &str, contact_id: Option<&ContactId>, micros: i64) {
        self.note_line(line_id, micros);
        self.credits.push(LineAmount {
            line_id: line_id.to_owned(),
            contact_id: contact_id.cloned(),
            micros,
        });
    }

    /// Counts a line of the credit note that is being made.
    pub fn take(&mut self, line: &InvoiceLine, micros: i64) {
        self.note_line(&line.line_id, micros);
        self.credits.push(LineAmount { line_id: own_id(line).to_owned(), contact_id: None, micros });
    }

    pub fn left_of_month(&self) -> i64 {
        let left = total(&self.charges).saturating_sub(total(&self.credits));
        self.invoice_left.map_or(left, |it| it.min(left)).max(0)
    }

    /// What is left of a line, and of its price: corrections move amounts between the lines of a price.
    pub fn left_of_line(&self, line: &InvoiceLine) -> i64 {
        let credited = self.on_lines.get(&line.line_id).copied().unwrap_or_default();
        let left = line.amount_micros.saturating_sub(credited).max(0);
        // A correction that reduces a service credit is a charge, although the term as a whole is none.
        if line.kind == InvoiceLineKind::Credit {
            return left;
        }
        if offsets_credit(own_id(line)) {
            return 0;
        }
        let of_price = |it: &&LineAmount| price_of(&it.line_id) == price_of(own_id(line));
        let [charged, credited] = [&self.charges, &self.credits].map(|it| total(it.iter().filter(of_price)));
        left.min(charged.saturating_sub(credited)).max(0)
    }

    fn credited_to(&self, contact_id: &ContactId, counts: impl Fn(&str) -> bool) -> i64 {
        total(
            self.credits
                .iter()
                .filter(|it| it.contact_id.as_ref() == Some(contact_id) && counts(&it.line_id)),
        )
    }

    /// What is left of a contact under the price of a line, and under all prices. `None` when a sum is out of range.
    pub fn left_of_contact(
        &self,
        charges: &ContactCharges,
        contact_id: &ContactId,
        line_id: &str,
        currency: Currency,
    ) -> Option<i64> {
        let left = |counts: &dyn Fn(&str) -> bool| {
            Some(
                charges
                    .cost(contact_id, counts, currency)?
                    .saturating_sub(self.credited_to(contact_id, counts)),
            )
        };
        Some(left(&|it| price_of(it) == price_of(line_id))?.min(left(&|_| true)?).max(0))
    }

    /// What is left of a contact's `items` on one line. `None` when a sum is out of range.
    pub fn left_of_items(
        &self,
        items: &[RatedItem],
        contact_id: &ContactId,
        line_id: &str,
        currency: Currency,
    ) -> Option<i64> {
        let cost = items.iter().try_fold(Exact::ZERO, |sum, it| {
            let (numerator, denominator) = it.exact_amount.split_once('/')?;
            sum.checked_add(Exact::new(numerator.parse().ok()?, denominator.parse().ok()?)?)
        });
        let cost = cost?.round_half_up(currency.smallest_micros())?;
        Some(cost.saturating_sub(self.credited_to(contact_id, |it| it == line_id)).max(0))
    }
}

fn own_id(line: &InvoiceLine) -> &str {
    match line.corrected_month.as_str() {
        "" => &line.line_id,
        _ => line.line_id.split_once('/').map_or("", |(_, line_id)| line_id),
    }
}

/// What the contacts of a month cost, line by line.
pub(crate) struct ContactCharges(BTreeMap<ContactId, Vec<(String, Exact)>>);

impl ContactCharges {
    pub fn of(
        terms: &Terms,
        ledger: &Ledger,
        company_id: &CompanyId,
        month: Month,
    ) -> Result<Self, InvoiceError> {
        let zone = terms.time_zone();
        let (from, to) = month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?;
        let priced = invoiced_items(terms, &[ledger], company_id, from, to);
        let priced = priced.iter().map(|it| (it.contact_id.clone(), it.line_id(), it.amount()));
        let measured = measured_items(terms, ledger, company_id, month)?;
        let measured = measured.into_iter().map(|it| (it.work.contact_id.clone(), it.line_id, it.amount));
        let mut charges: BTreeMap<ContactId, Vec<(String, Exact)>> = BTreeMap::new();
        for (contact_id, line_id, amount) in priced.chain(measured) {
            if let Some(contact_id) = contact_id {
                charges.entry(contact_id).or_default().push((line_id, amount));
            }
        }
        Ok(Self(charges))
    }

    fn cost(&self, contact_id: &ContactId, counts: &dyn Fn(&str) -> bool, currency: Currency) -> Option<i64> {
        let mut amounts = self.0.get(contact_id).into_iter().flatten().filter(|(line_id, _)| counts(line_id));
        let cost = amounts.try_fold(Exact::ZERO, |sum, (_, amount)| sum.checked_add(*amount))?;
        cost.round_half_up(currency.smallest_micros())
    }
}

impl Documents {
    /// The credit notes for single contacts of a month.
    pub fn contact_credits(&self, company_id: &CompanyId, month: &str) -> Vec<&Document> {
        let of_month = |note: &Document| note.says.lines.iter().any(|it| month_and_id(note, it).0 == month);
        self.of_company(company_id).filter(|it| it.contact_id.is_some() && of_month(it)).collect()
    }
}

/// By how much the credits for single contacts exceed what these contacts cost now, in micro-units.
pub(super) fn excess_credit(
    terms: &Terms,
    ledger: &Ledger,
    documents: &Documents,
    company_id: &CompanyId,
    month: Month,
) -> Result<i64, InvoiceError> {
    let mut credited: BTreeMap<(&ContactId, Currency), i64> = BTreeMap::new();
    for note in documents.contact_credits(company_id, &month.to_string()) {
        let Some(contact_id) = &note.contact_id else { continue };
        let sum = credited.entry((contact_id, note.currency)).or_default();
        *sum = sum.saturating_add(note.net_micros);
    }
    if credited.is_empty() {
        return Ok(0);
    }
    let charges = ContactCharges::of(terms, ledger, company_id, month)?;
    let excess = credited.into_iter().try_fold(0_i64, |sum, ((contact_id, currency), micros)| {
        sum.checked_add(micros.saturating_sub(charges.cost(contact_id, &|_| true, currency)?).max(0))
    });
    excess.ok_or(InvoiceError::OutOfRange)
}
