//! What a month charges for each contact. Tiers and free minutes make one contact's amount depend on the whole month.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tonic::Status;
use trunkline_billing_api::v1::ContactAmount;
use trunkline_billing_rules::{
    InvoiceError, Month, Terms, contact_amounts, issued_ledger, issued_terms, pinned_terms,
};
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::query::CompanyLedger;
use crate::service::{BillingApi, caught_up, refused};
use crate::standby::OWNER_LAG_MAX;
use crate::view::LedgerRole;

const KEPT_MAX: Duration = Duration::from_secs(300);
/// About 100 MB. Beyond it the cache starts again.
const CACHED_AMOUNT_COUNT_MAX: usize = 1_000_000;

pub(super) struct MonthAmounts {
    pub currency: String,
    /// Work that had ended by then is in the amounts.
    pub rated_until: Instant,
    /// When the computation ended. The time in the cache counts from then.
    ready_at: Instant,
    /// In micro-units, by contact.
    amounts: BTreeMap<String, i64>,
}

impl MonthAmounts {
    pub fn compute(
        company: &CompanyLedger,
        terms: &Terms,
        month: Month,
        rated_until: Instant,
    ) -> Result<Self, Status> {
        let company_id = &company.company_id;
        let docs = company.documents()?;
        let invoice = docs.documents.invoice_of(company_id, &month.to_string());
        // Each later invoice corrects the month, under the present rules, for the work that was recorded by then.
        let last = invoice.and(docs.documents.standing(company_id).next_back());
        let terms = match invoice.zip(last) {
            None => Cow::Borrowed(terms),
            Some((own, last)) if own.invoice_id == last.invoice_id => issued_terms(terms, own),
            Some((own, _)) => pinned_terms(terms, own),
        };
        let past = company.month(&terms, month)?;
        let ledger = last.map_or(Cow::Borrowed(&past), |it| issued_ledger(&past, it));
        let month = contact_amounts(&terms, &[&ledger], company_id, month).and_then(|(currency, sums)| {
            let amounts = sums.iter().map(|(id, sum)| Some((id.to_string(), sum.round_half_up(1)?)));
            let amounts = amounts.collect::<Option<_>>().ok_or(InvoiceError::OutOfRange)?;
            Ok(Self {
                currency: currency.map(|it| it.to_string()).unwrap_or_default(),
                ready_at: Instant::now(),
                rated_until,
                amounts,
            })
        });
        month.map_err(|error| refused(&error))
    }

    /// The amounts of these contacts, or of all if none is named.
    pub fn of(&self, contact_ids: &[String]) -> Vec<ContactAmount> {
        let amount =
            |(id, micros): (&String, &i64)| ContactAmount { contact_id: id.clone(), amount_micros: *micros };
        if contact_ids.is_empty() {
            return self.amounts.iter().map(amount).collect();
        }
        contact_ids.iter().filter_map(|it| self.amounts.get_key_value(it)).map(amount).collect()
    }

    /// A month is cached for 1 ms a contact, so a small one is always current and a large one is rarely added up.
    fn fresh(&self, now: Instant) -> bool {
        now < self.ready_at + Duration::from_millis(self.amounts.len() as u64).min(KEPT_MAX)
    }
}

/// Waits until billing has read a company's logs to their ends, because a contact without items counts as free.
/// Returns the time up to which all work is rated.
pub(super) async fn await_rating(bills: &BillingApi, company_id: &CompanyId) -> Result<Instant, Status> {
    let asked_at = Instant::now();
    let Some(cell) = bills.view.lock().cell_of(company_id) else { return Ok(asked_at) };
    let refreshed = bills.view.lock().refresh(cell);
    // A process that does not follow the cell leaves the request to one that does.
    refreshed
        .await
        .map_err(|_| status_of(RejectionKind::Unavailable, "NOT_CAUGHT_UP", "billing has not caught up"))?;
    let view = bills.view.lock();
    caught_up(&view)?;
    let lag_ms = if view.role(cell) == Some(LedgerRole::Owner) { 0 } else { OWNER_LAG_MAX.0.unsigned_abs() };
    Ok(asked_at.checked_sub(Duration::from_millis(lag_ms)).unwrap_or(asked_at))
}

type MonthKey = (CompanyId, Month);

/// The months that lists of contacts have asked for lately.
#[derive(Clone, Default)]
pub(super) struct AmountCache {
    months: Arc<Mutex<BTreeMap<MonthKey, Arc<MonthAmounts>>>>,
    /// Held while a month is added up, so that all lists together take one core and the memory of one ledger.
    computing: Arc<tokio::sync::Mutex<()>>,
}

impl AmountCache {
    pub async fn month(
        &self,
        bills: &BillingApi,
        company_id: &CompanyId,
        month: Month,
    ) -> Result<Arc<MonthAmounts>, Status> {
        let key = (company_id.clone(), month);
        if let Some(month) = self.get(&key, Instant::now()) {
            return Ok(month);
        }
        let (computing, cache) = (self.computing.clone().lock_owned().await, self.clone());
        let rated_until = await_rating(bills, &key.0).await?;
        // The blocking task fills the cache, so the work of a request that timed out serves the next one.
        let month = bills.read(company_id, move |company, terms| {
            let _computing = computing;
            if let Some(month) = cache.get(&key, Instant::now()) {
                return Ok(month);
            }
            MonthAmounts::compute(company, terms, month, rated_until).map(|it| cache.insert(key, it))
        });
        month.await
    }

    fn get(&self, key: &MonthKey, now: Instant) -> Option<Arc<MonthAmounts>> {
        let mut months = self.months.lock();
        months.retain(|_, it| it.fresh(now));
        months.get(key).cloned()
    }

    fn insert(&self, key: MonthKey, month: MonthAmounts) -> Arc<MonthAmounts> {
        let (mut months, month) = (self.months.lock(), Arc::new(month));
        if months.values().map(|it| it.amounts.len()).sum::<usize>() > CACHED_AMOUNT_COUNT_MAX {
            months.clear();
        }
        months.insert(key, month.clone());
        month
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_is_cached_for_its_company_and_by_its_size() {
        let (cache, computed_at) = (AmountCache::default(), Instant::now());
        let key = |company| (CompanyId::parse(company).unwrap(), Month::parse("2026-01").unwrap());
        let amounts = (0..2_000).map(|n| (format!("ctc_{n}"), n)).collect();
        cache.insert(
            key("cmp_a"),
            MonthAmounts {
                currency: "EUR".to_owned(),
                rated_until: computed_at,
                ready_at: computed_at,
                amounts,
            },
        );
        let after = |company, ms| cache.get(&key(company), computed_at + Duration::from_millis(ms));
        let found = after("cmp_a", 1_999).unwrap().of(&["ctc_7".to_owned(), "ctc_free".to_owned()]);
        assert_eq!(found, [ContactAmount { contact_id: "ctc_7".to_owned(), amount_micros: 7 }]);
        assert!(after("cmp_b", 0).is_none());
        assert!(after("cmp_a", 2_000).is_none());
    }
}
