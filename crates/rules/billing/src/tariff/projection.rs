//! Prices work that is only forecast, by the rules of an invoice.

use std::collections::BTreeMap;

use trunkline_model::facts::{Calendar, Contract, MinimumPeriod, PayRule, Price, Tariff, WorkSpan};
use trunkline_model::vocabulary::{CalendarId, Currency, Millis, Month, QueueId, Timestamp};

use crate::tariff::bill::{Billable, RatingError, bill_weighted};
use crate::tariff::usage::{Usage, UsageKind};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PricingError {
    #[error("the operator's document does not say what agents are paid: see `operator.pay`")]
    NoPay,
    #[error("the contracts and pay rules are in both {0} and {1}")]
    Currencies(Currency, Currency),
    #[error(transparent)]
    Rating(#[from] RatingError),
}

/// The currency of a margin.
///
/// # Errors
/// When no pay rule is defined, or currencies differ.
pub fn common_currency<'a>(
    rules: &[PayRule],
    contracts: impl IntoIterator<Item = &'a Contract>,
) -> Result<Currency, PricingError> {
    let currency = rules.first().ok_or(PricingError::NoPay)?.price.currency;
    let mut all = rules.iter().map(|it| it.price.currency).chain(contracts.into_iter().map(|it| it.currency));
    all.find(|it| *it != currency)
        .map_or(Ok(currency), |other| Err(PricingError::Currencies(currency, other)))
}

/// A tariff without fees, allowances, flat amounts and minimum, which a part of a month's work cannot tell.
pub fn without_monthly_terms(tariff: Tariff) -> Tariff {
    let mut tariff = Tariff { fees: Vec::new(), minimum: None, ..tariff };
    for price in &mut tariff.prices {
        (price.free_ms, price.free_count) = (Millis::ZERO, 0);
        price.bands.iter_mut().for_each(|it| it.flat.micros = 0);
    }
    tariff
}

/// A month of a company's work, of which each piece stands for several. Allowances and bands go by the whole.
#[derive(Debug, Clone, Default)]
pub struct WorkSample {
    usage: Vec<Usage>,
    weights: BTreeMap<String, u32>,
}

impl WorkSample {
    /// Adds `count` pieces of work with these spans.
    pub fn add(&mut self, kind: UsageKind, queue_id: Option<QueueId>, spans: Vec<WorkSpan>, count: u32) {
        let Some(first) = spans.first().filter(|_| count > 0) else { return };
        let (name, at) = (self.usage.len().to_string(), first.from);
        self.weights.insert(name.clone(), count);
        let (wrap_up_code, language) = (String::new(), String::new());
        self.usage.push(Usage { name, kind, at, queue_id, wrap_up_code, language, spans, sliced: true });
    }

    /// Whether a price applies to any of the work.
    pub fn has(&self, price: &Price) -> bool {
        self.usage.iter().any(|it| it.fits(price))
    }

    /// What a tariff charges for the month, in micro-units and without service credits. Its contract began at `began_at`.
    ///
    /// # Errors
    /// As [`bill`](crate::bill).
    pub fn charge(
        &self,
        mut tariff: Tariff,
        currency: Currency,
        (month, time_zone): (Month, &str),
        calendars: &BTreeMap<CalendarId, Calendar>,
        began_at: Timestamp,
    ) -> Result<i64, RatingError> {
        // The quarter's other months may be past or beyond the forecast.
        if let Some(minimum) = tariff.minimum.as_mut().filter(|it| it.period == MinimumPeriod::Quarter) {
            (minimum.period, minimum.amount.micros) = (MinimumPeriod::Month, minimum.amount.micros / 3);
        }
        // The sample's month is the operator's, and a tariff's may differ by hours.
        let zone = if tariff.time_zone.is_empty() { time_zone } else { &tariff.time_zone };
        let bounds = month.bounds(zone).ok_or(RatingError::OutOfRange)?;
        let billable = Billable {
            tariff: &tariff,
            currency,
            time_zone,
            calendars,
            month,
            counts: (bounds.0.max(began_at), bounds.1),
            contract: (began_at, Timestamp(i64::MAX)),
            closing: true,
            usage: &self.usage,
            kept: &[],
            spent_micros: 0,
        };
        Ok(bill_weighted(&billable, Some(&self.weights))?.total_micros)
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{Activity, Band, Measure, Steps};
    use trunkline_model::samples::euros;

    use super::*;

    #[test]
    fn a_sample_costs_what_the_whole_work_does() {
        let band =
            Band { above_ms: Millis(100 * 60_000), above_count: 0, price: euros("0.50"), flat: euros("7") };
        let time = Price {
            per_ms: Millis(60_000),
            steps: Steps { first_ms: Millis(60_000), next_ms: Millis(60_000), ..Steps::EXACT },
            free_ms: Millis(25 * 60_000),
            bands: vec![band],
            ..Price::new("time", Measure::ContactTime, euros("1"))
        };
        let pieces = Price { free_count: 15, ..Price::new("calls", Measure::Contacts, euros("2")) };
        let tariff = Tariff { prices: vec![time, pieces], ..Tariff::default() };
        let total = |weight: u32| {
            let mut sample = WorkSample::default();
            for nth in 0..i64::from(100 / weight) {
                let from = Timestamp(nth * 3_600_000);
                let spans = vec![WorkSpan::new(Activity::Talk, from, from + Millis(90_000))];
                sample.add(UsageKind::Contact { served: true }, None, spans, weight);
            }
            let month = (Month::parse("1970-01").unwrap(), "UTC");
            sample.charge(tariff.clone(), euros("1").currency, month, &BTreeMap::new(), Timestamp(0)).unwrap()
        };

        // Of 200 minutes 25 are free, 100 cost 1.00 and 75 cost 0.50, with 7.00 flat. Of 100 calls 85 cost 2.00.
        assert_eq!([1, 10, 100].map(total), [314_500_000; 3]);
    }
}
