//! The quantity and unit price of a line, chosen so that their product is always its amount.

use trunkline_invoices::{Decimal, Unit};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind, LineDetails};
use trunkline_model::vocabulary::{Currency, Exact};

/// Places after the point of a micro-unit.
const MICRO_PLACES: u8 = 6;

/// `quantity × price / per`, rounded half away from zero, is the amount of the line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Quantity {
    pub quantity: Decimal,
    pub unit: Unit,
    /// With band and surcharge; never negative.
    pub price: Decimal,
    pub per: Decimal,
}

impl Quantity {
    /// The line in its natural unit. An amount that is no such product, as a partial credit or a capped one, is a lump sum.
    pub fn of(line: &InvoiceLine, details: &LineDetails, currency: Currency) -> Self {
        let amount = Some(line.amount_micros / currency.smallest_micros());
        let multiplies = |it: &Self| it.quantity.times_over(it.price, it.per, currency.decimals()) == amount;
        let lump_sum = Self {
            quantity: Decimal::whole(if line.amount_micros < 0 { -1 } else { 1 }),
            unit: Unit::LumpSum,
            price: Decimal::new(line.amount_micros.saturating_abs(), MICRO_PLACES),
            per: Decimal::whole(1),
        };
        candidates(line, details, currency)
            .unwrap_or_default()
            .into_iter()
            .find(multiplies)
            .unwrap_or(lump_sum)
    }
}

/// The ways to state a line, the most readable first.
fn candidates(line: &InvoiceLine, details: &LineDetails, currency: Currency) -> Option<Vec<Quantity>> {
    let count = |it: u64| i64::try_from(it).ok().map(Decimal::whole);
    let priced = |quantity, unit, per| {
        let price = unit_price(line)?;
        Some(vec![Quantity { quantity, unit, price, per }])
    };
    let percent = |quantity, micros: i64| Quantity {
        quantity,
        unit: Unit::Percent,
        price: Decimal::new(micros.saturating_abs(), MICRO_PLACES),
        per: Decimal::whole(100),
    };
    match line.kind {
        InvoiceLineKind::Time if line.price_per_ms.0 > 0 => {
            priced(Decimal::new(line.billed_ms.0, 3), Unit::Second, Decimal::new(line.price_per_ms.0, 3))
        }
        InvoiceLineKind::Fee if line.piece_count > 0 && details.period_day_count > 0 => {
            let days = line.piece_count.checked_mul(u64::from(details.day_count))?;
            priced(count(days)?, Unit::Day, count(u64::from(details.period_day_count))?)
        }
        InvoiceLineKind::Pieces | InvoiceLineKind::Fee if line.piece_count > 0 => {
            let pieces = i64::try_from(line.piece_count).ok()?;
            let pieces = if line.amount_micros < 0 { -pieces } else { pieces };
            priced(Decimal::whole(pieces), Unit::Piece, count(line.price_per_count.max(1))?)
        }
        // Costs in another currency have parts of a cent, which can decide the last cent of the amount.
        InvoiceLineKind::Passed if line.price_micros != 0 => {
            let costs = if details.base_micros == 0 { line.price_micros } else { details.base_micros };
            let quantity = Decimal::new(i64::from(line.factor_basis_points) * costs.signum(), 2);
            let steps =
                std::iter::successors(Some(currency.smallest_micros()), |it| (*it > 1).then_some(it / 10));
            Some(steps.filter_map(|step| Some(percent(quantity, rounded(costs, step)?))).collect())
        }
        // A percentage such as 4.666… gets as many places as the amount needs, and at least four.
        InvoiceLineKind::Credit | InvoiceLineKind::Bonus if line.corrected_month.is_empty() => {
            let share =
                details.service_credit?.applied_billionths.checked_mul(line.amount_micros.signum())?;
            let shares = [1_000, 100, 10, 1].into_iter().filter_map(|step| rounded(share, step));
            Some(shares.map(|it| percent(Decimal::new(it, 7), details.base_micros)).collect())
        }
        _ => None,
    }
}

/// The price with its surcharge. Micro-units times hundredths of a percent have ten places.
fn unit_price(line: &InvoiceLine) -> Option<Decimal> {
    let (mut digits, mut places) = (i128::from(line.price_micros) * i128::from(line.factor_basis_points), 10);
    while places > 0 && digits % 10 == 0 {
        (digits, places) = (digits / 10, places - 1);
    }
    i64::try_from(digits).ok().filter(|it| *it >= 0).map(|it| Decimal::new(it, places))
}

fn rounded(number: i64, step: i64) -> Option<i64> {
    Exact::new(i128::from(number), 1)?.round_half_up(step)
}
