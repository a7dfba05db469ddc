//! VAT by category and rate, rounded once for each of them.

use std::collections::BTreeMap;

use super::documents::Document;
use trunkline_model::facts::{InvoiceLine, VatSum};
use trunkline_model::vocabulary::{Currency, Exact};

/// How something is taxed: the category, and the rate in thousandths of a percent.
pub(super) type TaxTreatment = (String, u32);

/// A rate of 100 %.
const WHOLE: i64 = 100_000;

pub(super) fn way(line: &InvoiceLine) -> TaxTreatment {
    (line.vat_category.clone(), line.vat_rate_milli_percent)
}

/// The tax on a sum; `None` when it is out of range.
fn tax(taxable_micros: i64, (_, rate): &TaxTreatment, currency: Currency) -> Option<i64> {
    let exact = Exact::new(i128::from(taxable_micros), 1)?.part(i64::from(*rate), WHOLE)?;
    exact.round_half_up(currency.smallest_micros())
}

fn taxable(
    lines: &[InvoiceLine],
    amount: impl Fn(&InvoiceLine) -> i64,
) -> Option<BTreeMap<TaxTreatment, i64>> {
    let mut sums: BTreeMap<TaxTreatment, i64> = BTreeMap::new();
    for line in lines {
        let sum = sums.entry(way(line)).or_default();
        *sum = sum.checked_add(amount(line))?;
    }
    Some(sums)
}

/// The VAT of an invoice; `reason` says in words why there is none. `None` when a sum is out of range.
pub(super) fn of_invoice(
    lines: &[InvoiceLine],
    currency: Currency,
    reason: impl Fn(&TaxTreatment) -> String,
) -> Option<Vec<VatSum>> {
    let sums = taxable(lines, |it| it.amount_micros)?.into_iter().map(|(way, taxable_micros)| {
        let tax_micros = tax(taxable_micros, &way, currency)?;
        let reason = reason(&way);
        Some(VatSum { category: way.0, rate_milli_percent: way.1, taxable_micros, tax_micros, reason })
    });
    sums.collect()
}

/// The VAT of a credit note: the tax on the invoice's uncredited amount before it, less the tax on that amount after it. The tax
/// of an invoice and all its credit notes thus adds up to exactly the tax on the remainder, and to zero once fully credited.
pub(super) fn of_credit(invoice: &Document, lines: &[InvoiceLine]) -> Option<Vec<VatSum>> {
    let left = taxable(&invoice.says.lines, |it| invoice.left_of(it))?;
    let sums = taxable(lines, |it| it.amount_micros)?.into_iter().map(|(way, taxable_micros)| {
        let before = left.get(&way).copied().unwrap_or_default();
        let after = before.checked_sub(taxable_micros)?;
        let (before, after) = (tax(before, &way, invoice.currency)?, tax(after, &way, invoice.currency)?);
        let told =
            invoice.says.vat.iter().find(|it| (&it.category, it.rate_milli_percent) == (&way.0, way.1));
        Some(VatSum {
            tax_micros: before.checked_sub(after)?,
            reason: told.map(|it| it.reason.clone()).unwrap_or_default(),
            category: way.0,
            rate_milli_percent: way.1,
            taxable_micros,
        })
    });
    sums.collect()
}
