//! Applies monthly allowances, whole packages and price bands, in the order in which the work began.

use crate::tariff::quantity::{Charge, Free, Portion};
use trunkline_model::facts::{BandRule, Price};
use trunkline_model::vocabulary::Money;

/// A price band; the base price is the first band.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step {
    /// The quantity above which the band begins, in milliseconds or pieces.
    pub above: i64,
    pub price: Money,
    /// The flat amount due once the band is reached.
    pub flat: Money,
}

/// The bands of a price, starting at zero.
pub fn steps(price: &Price) -> Vec<Step> {
    let first = Step { above: 0, price: price.price, flat: Money::zero(price.price.currency) };
    let bands = price.bands.iter();
    let bands = bands.map(|it| Step { above: price.above(it), price: it.price, flat: it.flat });
    let from_nothing = price.bands.first().is_some_and(|it| price.above(it) == 0);
    std::iter::once(first).filter(|_| !from_nothing).chain(bands).collect()
}

/// Deducts the allowance from the first charges, rounds up to whole packages, and assigns each portion to a band. Returns the
/// flat amounts due, with their bands in the last version.
///
/// `versions` are the month of one price: each version of it with its charges, in the order in which the work began. A version
/// has its own allowance and bands, and starts from what the earlier ones used.
pub(crate) fn apply(versions: &mut [(&Price, Vec<Charge>)]) -> Vec<(usize, Money)> {
    let Some(&(last, _)) = versions.last() else { return Vec::new() };
    let (mut free_total, mut free_so_far) = (0, Vec::new());
    for (price, charges) in versions.iter_mut() {
        free_total += take_free((price.free() - free_total).max(0), charges);
        free_so_far.push(free_total);
    }
    let mut total: i64 = versions.iter().flat_map(|(_, charges)| charges).map(Charge::charged).sum();
    if !last.measure.timed() && total % last.per() > 0 {
        let rest = last.per() - total % last.per();
        let mut charges = versions.iter_mut().flat_map(|(_, charges)| charges);
        if let Some(charge) = charges.rfind(|it| !it.portions.is_empty()) {
            charge.added += rest;
            charge.portions.last_mut().into_iter().for_each(|it| it.quantity += rest);
            total += rest;
        }
    }
    // A band is reached by the first unit above its lower bound; the band from zero is always reached.
    let reached = |price: &Price| {
        let volume = if price.bands_count_free { total + free_total } else { total };
        steps(price).iter().filter(|it| it.above == 0 || it.above < volume).count()
    };
    let mut charged_before = 0;
    for ((price, charges), free) in versions.iter_mut().zip(free_so_far) {
        let (steps, top) = (steps(price), reached(price).saturating_sub(1));
        let mut used = if price.bands_count_free { charged_before + free } else { charged_before };
        for charge in charges {
            charged_before += charge.charged();
            let portions = std::mem::take(&mut charge.portions).into_iter();
            charge.portions = match price.band_rule {
                BandRule::Volume => portions.map(|it| Portion { band: top, ..it }).collect(),
                BandRule::Graduated => portions.flat_map(|it| cut(&steps, &mut used, it)).collect(),
            };
        }
    }
    let reached = reached(last);
    let first_due = if last.band_rule == BandRule::Volume { reached.saturating_sub(1) } else { 0 };
    let due = steps(last).into_iter().enumerate().take(reached).skip(first_due);
    due.map(|(band, step)| (band, step.flat)).filter(|(_, flat)| flat.micros != 0).collect()
}

/// Makes up to `allowance` of the first charges free; returns the quantity made free.
fn take_free(allowance: i64, charges: &mut [Charge]) -> i64 {
    let mut left = allowance;
    for charge in charges {
        if left == 0 {
            break;
        }
        for mut portion in std::mem::take(&mut charge.portions) {
            let taken = portion.quantity.min(left);
            left -= taken;
            charge.add_free(Free::Allowance, taken);
            portion.quantity -= taken;
            charge.portions.extend(Some(portion).filter(|it| it.quantity > 0));
        }
    }
    allowance - left
}

/// Splits a portion at the band limits, given the quantity already `used`.
fn cut(steps: &[Step], used: &mut i64, portion: Portion) -> Vec<Portion> {
    let (from, to) = (*used, *used + portion.quantity);
    *used = to;
    let ends = steps.iter().skip(1).map(|it| it.above).chain([i64::MAX]);
    let parts = steps.iter().map(|it| it.above).zip(ends).enumerate();
    let parts = parts.map(|(band, (above, end))| Portion {
        quantity: to.min(end) - from.max(above),
        band,
        ..portion
    });
    parts.filter(|it| it.quantity > 0).collect()
}
