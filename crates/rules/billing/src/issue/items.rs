//! The terms under which the items of an issued invoice are listed. Items are not stored with the invoice, but priced again.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::corrections::pinned_terms;
use super::documents::{Document, Documents};
use super::draft::month_lines;
use crate::invoice::{InvoiceError, measured_items};
use crate::ledger::Ledger;
use crate::measured::MeasuredItem;
use crate::terms::{RULES, Terms};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind};
use trunkline_model::vocabulary::{CompanyId, ContactId, Currency, ItemId, Millis, Month, Timestamp};

/// A tariff's own time zone moves the bounds of a month by no more than this.
const ZONE_OFFSET_MAX: Millis = Millis::from_secs(26 * 3_600);

/// The terms that give the items of an invoice: its [`pinned_terms`], and pricing per segment if it pins no rules.
pub fn issued_terms<'a>(terms: &'a Terms, invoice: &Document) -> Cow<'a, Terms> {
    let mut terms = pinned_terms(terms, invoice);
    if !invoice.says.pinned.iter().any(|it| it.starts_with("rules/")) {
        terms.to_mut().price_per_segment();
    }
    terms
}

/// The ledger that gives the items of an invoice: without the work that was recorded after it.
pub fn issued_ledger<'a>(ledger: &'a Ledger, invoice: &Document) -> Cow<'a, Ledger> {
    ledger.without_later(&invoice.company_id, invoice.says.items_sequence, |_| true)
}

/// The [`issued_ledger`] with the work that was recorded later. What has become free since keeps its items.
pub fn ledger_with_late_work<'a>(ledger: &'a Ledger, invoice: &Document) -> Cow<'a, Ledger> {
    let frees = |item_id: &ItemId| {
        ledger.measured(item_id).is_some_and(|it| it.exemption().is_some() || it.delivery().is_some())
    };
    ledger.without_later(&invoice.company_id, invoice.says.items_sequence, frees)
}

/// Why the items of an invoice cannot be compared with its lines.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ItemComparisonError {
    #[error("`{0}` is not a month")]
    Month(String),
    #[error(transparent)]
    Invoice(#[from] InvoiceError),
    /// A late cost has this effect, and changes the sums too.
    #[error("the month's items are not the invoiced ones: their hash is {found}, the invoice has {invoiced}")]
    OtherItems { invoiced: String, found: String },
}

/// The ids of the lines of an invoice under earlier rules to which its items no longer add up. `terms` are its [`issued_terms`].
///
/// # Errors
/// When the month's items have changed since the invoice, or cannot be added up.
pub fn unreproducible_lines(
    terms: &Terms,
    ledger: &Ledger,
    invoice: &Document,
) -> Result<Vec<String>, ItemComparisonError> {
    if invoice.says.pinned.iter().any(|it| it == RULES) {
        return Ok(Vec::new());
    }
    let month = Month::parse(&invoice.says.month)
        .ok_or_else(|| ItemComparisonError::Month(invoice.says.month.clone()))?;
    let again = month_lines(terms, &issued_ledger(ledger, invoice), &invoice.company_id, month)?;
    let found = again.items_hash.to_string();
    if found != invoice.says.items_hash {
        return Err(ItemComparisonError::OtherItems { invoiced: invoice.says.items_hash.clone(), found });
    }
    let mut differences: BTreeMap<&str, i64> = BTreeMap::new();
    for line in invoice.says.lines.iter().filter(|it| sums_items(it)) {
        differences.insert(line.line_id.as_str(), line.amount_micros);
    }
    for line in again.lines.iter().filter(|it| sums_items(it)) {
        let difference = differences.entry(line.line_id.as_str()).or_default();
        *difference = difference.saturating_sub(line.amount_micros);
    }
    Ok(differences.into_iter().filter(|(_, micros)| *micros != 0).map(|(id, _)| id.to_owned()).collect())
}

/// What tariffs charge for one contact, each item with its currency. An invoiced month is priced by its [`issued_terms`].
///
/// # Errors
/// When a month of the contact cannot be added up.
pub fn tariff_items_of_contact<'a>(
    terms: &Terms,
    ledger: &'a Ledger,
    documents: &Documents,
    company_id: &CompanyId,
    contact_id: &ContactId,
) -> Result<Vec<(MeasuredItem<'a>, Currency)>, InvoiceError> {
    let mut months: BTreeSet<Month> = BTreeSet::new();
    for work in ledger.measured_in(company_id, Timestamp(i64::MIN), Timestamp(i64::MAX)) {
        if work.contact_id.as_ref() == Some(contact_id) {
            let edges = [work.began_at - ZONE_OFFSET_MAX, work.ended_at + ZONE_OFFSET_MAX];
            months.extend(edges.into_iter().filter_map(|at| Month::of(at, terms.time_zone())));
        }
    }
    let mut found = Vec::new();
    for month in months {
        let invoice = documents.invoice_of(company_id, &month.to_string());
        let terms = invoice.map_or(Cow::Borrowed(terms), |it| issued_terms(terms, it));
        let Some((from, to)) = month.bounds(terms.time_zone()) else { continue };
        let currency = terms.contracts_in(company_id, from, to).first().map(|it| it.currency);
        let Some(currency) = currency else { continue };
        for item in measured_items(&terms, ledger, company_id, month)? {
            if item.work.contact_id.as_ref() == Some(contact_id) {
                found.push((item, currency));
            }
        }
    }
    Ok(found)
}

fn sums_items(line: &InvoiceLine) -> bool {
    line.corrected_month.is_empty()
        && matches!(line.kind, InvoiceLineKind::Time | InvoiceLineKind::Pieces | InvoiceLineKind::Passed)
}
