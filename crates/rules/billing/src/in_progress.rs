//! Work in progress: a running invoice counts it up to now. It becomes a final item when it ends.

use crate::invoice::{InvoiceError, invoice_of};
use crate::ledger::Ledger;
use crate::rating::rate;
use crate::terms::Terms;
use crate::work::Work;
use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{CompanyId, Month};

/// The items of those `sessions` that a company pays for: the [open ones](crate::Meter::sessions), and those whose items are not in
/// the ledger yet. They already have their final ids, unless they are split later, such as at the end of the month.
pub fn going_on(
    terms: &Terms,
    sessions: impl Iterator<Item = Work>,
    company_id: &CompanyId,
) -> Vec<BillingFact> {
    let sessions = sessions.filter(|it| terms.was_in_team(it, company_id));
    sessions.flat_map(|work| rate(terms, &work)).filter(|it| it.company_id() == company_id).collect()
}

/// A ledger of facts that are in no log, such as those of [`going_on`].
impl FromIterator<BillingFact> for Ledger {
    fn from_iter<T: IntoIterator<Item = BillingFact>>(facts: T) -> Self {
        let mut book = Self::default();
        facts.into_iter().for_each(|it| book.take(&it));
        book
    }
}

/// What the sessions that go on add to a month, before VAT. An invoice lacks it, because a session has no item until it ends.
///
/// # Errors
/// When the month cannot be added up.
pub fn going_on_micros(
    terms: &Terms,
    ledger: &Ledger,
    going_on: &Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<i64, InvoiceError> {
    let total = |books: &[&Ledger]| invoice_of(terms, books, company_id, month).map(|it| it.total_micros);
    Ok(total(&[ledger, going_on])?.saturating_sub(total(&[ledger])?))
}
