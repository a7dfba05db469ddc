//! Prevents credited amounts from being charged again or refunded twice.
//!
//! A correction compares a month with what was invoiced, so a credit on an uncancelled invoice needs nothing more. Two cases
//! need a line of their own:
//!
//! - The credited invoice is cancelled. Its month is charged anew, so the credit is carried over.
//! - A credited price or contact falls below what was given back of it, as when a disputed cost is also reversed. The correction
//!   would refund that part a second time, so it is withheld.

use std::collections::BTreeMap;

use super::corrections::{month_and_id, subject};
use super::documents::{Document, Documents};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind};
use trunkline_model::vocabulary::{CompanyId, Currency};

/// Appended to a line's id to form the id of the line that carries over its credits.
pub const CARRIED_SUFFIX: &str = "/credited";
/// The id of the line that withholds a second refund.
pub const ALREADY_CREDITED: &str = "already_credited";

/// The credits on one month, excluding cancellations.
#[derive(Default)]
pub(super) struct Credited<'a> {
    /// `None` when there are no credits.
    pub currency: Option<Currency>,
    /// By the id of the credited line: the credits on cancelled invoices, as negative lines.
    carried: BTreeMap<&'a str, InvoiceLine>,
    /// By [`price_of`]: the credits on all invoices, in micro-units.
    by_price: BTreeMap<(&'a str, &'a str), i64>,
    /// The highest total ever invoiced for the month, in micro-units.
    peak_micros: i64,
}

impl<'a> Credited<'a> {
    /// Collects the credits on the lines of `month`, whichever invoice they are on.
    pub fn of(documents: &'a Documents, company_id: &CompanyId, month: &str) -> Self {
        let mut credited = Self::default();
        let mut cost_micros = 0_i64;
        for invoice in documents.of_company(company_id).filter(|it| it.corrects.is_none()) {
            let own = invoice.says.month == month;
            let charges = invoice.says.lines.iter().filter(|line| {
                let (of, line_id) = month_and_id(invoice, line);
                of == month && !offsets_credit(line_id) && own == line.corrected_month.is_empty()
            });
            let before = if own { 0 } else { cost_micros };
            let after = charges.map(|it| it.amount_micros).fold(before, i64::saturating_add);
            credited.peak_micros = credited.peak_micros.max(after);
            if own || !invoice.cancelled {
                cost_micros = after;
            }
            let notes = invoice.credit_notes.iter().filter_map(|it| documents.get(company_id, it));
            notes.filter(|it| !it.cancellation).for_each(|note| credited.add(invoice, note, month));
        }
        credited
    }

    fn add(&mut self, invoice: &Document, note: &'a Document, month: &str) {
        for line in &note.says.lines {
            let (of, line_id) = month_and_id(note, line);
            if of != month {
                continue;
            }
            self.currency = Some(note.currency);
            let of_price = self.by_price.entry(price_of(line_id)).or_default();
            *of_price = of_price.saturating_add(line.amount_micros);
            if invoice.cancelled {
                let carried = self.carried.entry(line_id).or_insert_with(|| {
                    let description = format!("{}, given back with", subject(line));
                    InvoiceLine::new(format!("{line_id}{CARRIED_SUFFIX}"), line.kind, description, 0)
                });
                let separator = if carried.amount_micros == 0 { " " } else { ", " };
                carried.description.extend([separator, &note.says.printed_number]);
                carried.amount_micros = carried.amount_micros.saturating_sub(line.amount_micros);
            }
        }
    }

    /// The lines that are due in addition to `charges`, the month's current cost. `of_contacts` is what single contacts were
    /// credited beyond their current cost, in micro-units.
    pub fn lines(&self, charges: &[InvoiceLine], of_contacts: i64) -> Vec<InvoiceLine> {
        let cost = |of: Option<(&str, &str)>| {
            let lines = charges.iter().filter(|it| of.is_none_or(|price| price_of(&it.line_id) == price));
            lines.map(|it| it.amount_micros).fold(0, i64::saturating_add).max(0)
        };
        let excess =
            self.by_price.iter().map(|(price, credited)| credited.saturating_sub(cost(Some(*price))).max(0));
        // An amount that only moved to another line, as from the top-up to late work, is not refunded, so nothing is withheld.
        let excess = excess.fold(0, i64::saturating_add).max(of_contacts);
        let withheld = excess.min(self.peak_micros.saturating_sub(cost(None)));
        self.carried.values().cloned().chain(withheld_line(withheld)).collect()
    }
}

pub(super) fn withheld_line(micros: i64) -> Option<InvoiceLine> {
    (micros > 0).then(|| {
        let description = "already given back by credit note".to_owned();
        InvoiceLine::new(ALREADY_CREDITED.to_owned(), InvoiceLineKind::Fee, description, micros)
    })
}

pub(super) fn offsets_credit(line_id: &str) -> bool {
    line_id == ALREADY_CREDITED || line_id.ends_with(CARRIED_SUFFIX)
}

/// The contract and the name in `<contract>/<version>/<name>/…`. Amounts move between the versions and bands of one price.
pub(crate) fn price_of(line_id: &str) -> (&str, &str) {
    let mut parts = line_id.split('/');
    (parts.next().unwrap_or_default(), parts.nth(1).unwrap_or_default())
}
