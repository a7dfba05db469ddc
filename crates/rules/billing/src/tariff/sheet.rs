//! The lines of one contract version in a month. Each is rounded once, when it is written.

use std::collections::{BTreeMap, BTreeSet};

use crate::tariff::bands::steps;
use crate::tariff::bill::{BillLine, LineKind, RatingError};
use crate::tariff::quantity::{Charge, Portion};
use crate::tariff::surcharge::WHOLE;
use crate::tariff::usage::{Usage, UsageKind};
use trunkline_model::facts::Price;
use trunkline_model::vocabulary::{Currency, Exact, MoneyError};

/// The lines written so far.
pub(crate) struct Sheet {
    currency: Currency,
    pub lines: Vec<BillLine>,
}

impl Sheet {
    pub fn new(currency: Currency) -> Self {
        Self { currency, lines: Vec::new() }
    }

    pub fn round(&self, exact: Exact) -> Result<i64, RatingError> {
        exact.round_half_up(self.currency.smallest_micros()).ok_or(RatingError::OutOfRange)
    }

    pub fn put(
        &mut self,
        name: &str,
        kind: LineKind,
        quantity: i64,
        price_micros: i64,
        exact: Exact,
    ) -> Result<&mut BillLine, RatingError> {
        let amount_micros = self.round(exact)?;
        self.lines.push(BillLine {
            name: name.to_owned(),
            kind,
            item_count: 0,
            quantity,
            per: 1,
            price_micros,
            factor: WHOLE,
            exact,
            amount_micros,
            days: None,
            service: None,
        });
        self.lines.last_mut().ok_or(RatingError::OutOfRange)
    }

    /// The lines of a price: one for each band and factor.
    pub fn work(&mut self, price: &Price, charges: &[Charge]) -> Result<(), RatingError> {
        let mut sums: BTreeMap<(usize, i64), (u64, i64)> = BTreeMap::new();
        for charge in charges {
            for portion in &charge.portions {
                let (count, quantity) = sums.entry((portion.band, portion.factor)).or_default();
                *count += 1;
                *quantity = quantity.checked_add(portion.quantity).ok_or(RatingError::OutOfRange)?;
            }
        }
        let steps = steps(price);
        for ((band, factor), (item_count, quantity)) in sums {
            let unit = steps.get(band).map_or(price.price, |it| it.price);
            if unit.currency != self.currency {
                return Err(MoneyError::Mixed(unit.currency, self.currency).into());
            }
            let exact = Portion { quantity, factor, band }.amount(price).ok_or(RatingError::OutOfRange)?;
            let kind = if price.measure.timed() { LineKind::Time(band) } else { LineKind::Pieces(band) };
            let line = self.put(&price.name, kind, quantity, unit.micros, exact)?;
            (line.item_count, line.per, line.factor) = (item_count, price.per(), factor);
        }
        Ok(())
    }

    /// The line of the costs that are passed through.
    pub fn passed(
        &mut self,
        price: &Price,
        usage: &[&[Usage]],
        charges: &[Charge],
    ) -> Result<(), RatingError> {
        let charged: BTreeSet<&str> = charges.iter().map(|it| it.usage.as_str()).collect();
        let mut sum = Exact::ZERO;
        for usage in usage.iter().copied().flatten().filter(|it| charged.contains(it.name.as_str())) {
            let UsageKind::Passed { value, currency, .. } = &usage.kind else { continue };
            if *currency != self.currency {
                return Err(MoneyError::Mixed(*currency, self.currency).into());
            }
            sum = sum.checked_add(*value).ok_or(RatingError::OutOfRange)?;
        }
        if sum == Exact::ZERO {
            return Ok(());
        }
        let factor = i64::from(price.passed_basis_points);
        let exact = sum.part(factor, WHOLE).ok_or(RatingError::OutOfRange)?;
        let line = self.put(&price.name, LineKind::Passed, 1, self.round(sum)?, exact)?;
        (line.item_count, line.factor) = (charges.len() as u64, factor);
        Ok(())
    }
}
