//! What a month charges for each contact.

use std::collections::BTreeMap;

use super::bounds;
use crate::invoice::{InvoiceError, measured_items_of};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::terms::Terms;
use trunkline_model::vocabulary::{CompanyId, ContactId, Currency, Exact, Month};

/// The month's currency, and the exact sum of each contact's items on its invoice.
///
/// # Errors
/// When the month cannot be added up.
pub fn contact_amounts(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
) -> Result<(Option<Currency>, BTreeMap<ContactId, Exact>), InvoiceError> {
    let (from, to) = bounds(month, terms.time_zone())?;
    let priced = invoiced_items(terms, books, company_id, from, to);
    let measured = measured_items_of(terms, books, company_id, month)?;
    let items = priced.iter().map(|it| (&it.contact_id, it.amount()));
    let mut amounts = BTreeMap::new();
    for (contact_id, amount) in items.chain(measured.iter().map(|it| (&it.work.contact_id, it.amount))) {
        let Some(contact_id) = contact_id else { continue };
        let sum = amounts.entry(contact_id.clone()).or_insert(Exact::ZERO);
        *sum = sum.checked_add(amount).ok_or(InvoiceError::OutOfRange)?;
    }
    let of_contract = terms.contracts_in(company_id, from, to).last().map(|it| it.currency);
    Ok((priced.first().map(|it| it.price.currency).or(of_contract), amounts))
}
