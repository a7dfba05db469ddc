//! The contract terms and figures that name and explain an invoice line. No amount depends on them.

use crate::measured::Charged;
use crate::tariff::bands::steps;
use crate::tariff::bill::{BillLine, LineKind};
use crate::tariff::surcharge::{Surcharges, WHOLE};
use crate::tariff::usage::counts;
use trunkline_model::facts::{
    BandRule, InvoiceLine, InvoiceLineKind, LineDetails, Measure, Price, ServiceCredit, Simultaneous,
};
use trunkline_model::vocabulary::{Currency, Exact, Millis};

/// The details of a line of `price` in `band` (from 0), at `factor` basis points of the band's price.
fn price_details(price: &Price, band: usize, factor: i64) -> LineDetails {
    let steps = steps(price);
    let edge = |band: usize| steps.get(band).map_or(0, |it| it.above);
    let details = LineDetails {
        added_basis_points: i32::try_from(factor - WHOLE).unwrap_or_default(),
        volume_priced: steps.len() > 1 && price.band_rule == BandRule::Volume,
        ..LineDetails::named(&price.name)
    };
    let (above, up_to) = (edge(band), edge(band + 1));
    if price.measure.timed() {
        LineDetails {
            band_above_ms: Millis(above),
            band_up_to_ms: Millis(up_to),
            ..with_counted_time(price, details)
        }
    } else {
        LineDetails {
            band_above_count: above.unsigned_abs(),
            band_up_to_count: up_to.unsigned_abs(),
            ..details
        }
    }
}

/// Adds to the details of a line what time its price counts.
pub(super) fn with_counted_time(price: &Price, details: LineDetails) -> LineDetails {
    LineDetails {
        activities: price
            .activities
            .iter()
            .copied()
            .filter(|it| counts(&price.activities, *it, true))
            .collect(),
        unshared: price.measure == Measure::ContactTime && price.simultaneous == Simultaneous::Each,
        ..details
    }
}

impl Charged<'_> {
    /// The details of one of its lines. `surcharges` are those of its tariff.
    pub(super) fn details(&self, line: &BillLine, surcharges: Option<&Surcharges>) -> LineDetails {
        let named = LineDetails::named(&line.name);
        let of_price = |band: usize| {
            let price = self.tariff.prices.iter().find(|it| it.name == line.name);
            price.map_or_else(|| named.clone(), |it| price_details(it, band, line.factor))
        };
        let count = |number: i64| u32::try_from(number).unwrap_or_default();
        match line.kind {
            LineKind::Time(band) | LineKind::Pieces(band) => LineDetails {
                surcharges: surcharges.map(|it| it.names(line.factor, self.period)).unwrap_or_default(),
                ..of_price(band)
            },
            LineKind::Flat(band) => of_price(band),
            LineKind::Passed => {
                let costs = line.exact.part(WHOLE, line.factor).and_then(|it| it.round_half_up(1));
                LineDetails { base_micros: costs.unwrap_or(line.price_micros), ..of_price(0) }
            }
            LineKind::Fee => {
                let (day_count, period_day_count) =
                    line.days.map_or((0, 0), |it| (count(it.count), count(it.of)));
                LineDetails { day_count, period_day_count, ..named }
            }
            LineKind::Minimum => LineDetails::of_minimum(line.price_micros, line.amount_micros),
            LineKind::Credit | LineKind::Bonus => LineDetails {
                base_micros: line.service.map_or(0, |it| it.at_risk_micros),
                service_credit: self.service_credit(line),
                ..named
            },
        }
    }

    fn service_credit(&self, line: &BillLine) -> Option<ServiceCredit> {
        let basis = line.service?;
        let credit = self.tariff.credits.get(basis.credit)?;
        let kept = self.service.kept.iter().find(|it| it.term == credit.term)?;
        Some(ServiceCredit {
            measured_basis_points: u32::try_from(kept.reached_basis_points()).ok()?,
            target_basis_points: u32::try_from(kept.target_basis_points).ok()?,
            point_basis_points: credit.point_basis_points,
            whole_points: credit.whole_points,
            limit_basis_points: credit.limit_basis_points,
            total_limit_basis_points: if credit.bonus { 0 } else { self.tariff.credit_limit_basis_points },
            applied_billionths: basis.share.checked_mul(1_000_000_000)?.round_half_up(1)?,
        })
    }
}

/// Gives a correction the price of the line that it corrects, when the difference in quantity at that price is its amount.
///
/// A correction is the difference of two rounded amounts, so it can be a cent off that product. It then stays a lump sum.
/// `piece_count` is the difference in pieces. The line stores its magnitude, and the amount has its sign.
pub(super) fn price_correction(
    correction: &mut InvoiceLine,
    corrected: &InvoiceLine,
    piece_count: i128,
    currency: Currency,
) {
    let unit = i128::from(corrected.price_micros) * i128::from(corrected.factor_basis_points);
    let (quantity, per) = match corrected.kind {
        InvoiceLineKind::Time => (i128::from(correction.billed_ms.0), i128::from(corrected.price_per_ms.0)),
        InvoiceLineKind::Pieces => (piece_count, i128::from(corrected.price_per_count)),
        _ => return,
    };
    let exact = unit.checked_mul(quantity).and_then(|it| Exact::new(it, per * i128::from(WHOLE)));
    if exact.and_then(|it| it.round_half_up(currency.smallest_micros())) != Some(correction.amount_micros) {
        return;
    }
    correction.price_micros = corrected.price_micros;
    correction.price_per_ms = corrected.price_per_ms;
    correction.price_per_count = corrected.price_per_count;
    correction.factor_basis_points = corrected.factor_basis_points;
    if corrected.kind == InvoiceLineKind::Pieces {
        correction.piece_count = u64::try_from(piece_count.unsigned_abs()).unwrap_or_default();
    }
}
