//! The terms under which the items of an issued invoice are listed. Items are not stored with the invoice, but priced again.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::corrections::pinned_terms;
use super::documents::Document;
use super::draft::month_lines;
use crate::ledger::Ledger;
use crate::month::Month;
use crate::terms::{RULES, Terms};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind};

/// The terms that give the items of an invoice: its [`pinned_terms`], and pricing per segment if it pins no rules.
pub fn issued_terms<'a>(terms: &'a Terms, invoice: &Document) -> Cow<'a, Terms> {
    let mut terms = pinned_terms(terms, invoice);
    if !invoice.says.pinned.iter().any(|it| it.starts_with("rules/")) {
        terms.to_mut().price_per_segment();
    }
    terms
}

/// The ids of the lines of an invoice under earlier rules to which its items no longer add up. `terms` are its [`issued_terms`].
///
/// Empty once the month has late work, which changes the sums too, and when the month cannot be added up.
pub fn unreproducible_lines(terms: &Terms, ledger: &Ledger, invoice: &Document) -> Vec<String> {
    if invoice.says.pinned.iter().any(|it| it == RULES) {
        return Vec::new();
    }
    let Some(month) = Month::parse(&invoice.says.month) else { return Vec::new() };
    let Ok(again) = month_lines(terms, ledger, &invoice.company_id, month) else { return Vec::new() };
    if again.items_hash.to_string() != invoice.says.items_hash {
        return Vec::new();
    }
    let mut differences: BTreeMap<&str, i64> = BTreeMap::new();
    for line in invoice.says.lines.iter().filter(|it| sums_items(it)) {
        differences.insert(line.line_id.as_str(), line.amount_micros);
    }
    for line in again.lines.iter().filter(|it| sums_items(it)) {
        let difference = differences.entry(line.line_id.as_str()).or_default();
        *difference = difference.saturating_sub(line.amount_micros);
    }
    differences.into_iter().filter(|(_, micros)| *micros != 0).map(|(id, _)| id.to_owned()).collect()
}

fn sums_items(line: &InvoiceLine) -> bool {
    line.corrected_month.is_empty()
        && matches!(line.kind, InvoiceLineKind::Time | InvoiceLineKind::Pieces | InvoiceLineKind::Passed)
}
