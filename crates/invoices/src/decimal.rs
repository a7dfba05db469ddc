//! Numbers as a document prints them. Arithmetic and rounding are those of [`Exact`].

use std::fmt;

use trunkline_model::vocabulary::Exact;

/// Places after the point that a [`Decimal`] may have.
const PLACES_MAX: u8 = 10;

/// An exact decimal number, such as a quantity, a price or a rate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Decimal {
    // No trailing zeros after the point, so that equal numbers are equal.
    digits: i64,
    places: u8,
}

impl Decimal {
    /// `digits` with the last `places` of them after the point: `new(4_831_27, 1)` is 48312.7.
    ///
    /// # Panics
    /// With more than ten places.
    #[must_use]
    pub const fn new(digits: i64, places: u8) -> Self {
        assert!(places <= PLACES_MAX, "a decimal has at most ten places");
        let (mut digits, mut places) = (digits, places);
        while places > 0 && digits % 10 == 0 {
            digits /= 10;
            places -= 1;
        }
        Self { digits, places }
    }

    #[must_use]
    pub const fn whole(number: i64) -> Self {
        Self::new(number, 0)
    }

    #[must_use]
    pub const fn abs(self) -> Self {
        Self { digits: self.digits.saturating_abs(), places: self.places }
    }

    pub(crate) const fn places(self) -> u8 {
        self.places
    }

    pub(crate) const fn negative(self) -> bool {
        self.digits < 0
    }

    pub(crate) const fn positive(self) -> bool {
        self.digits > 0
    }

    /// The value as an integer, if it has no fraction.
    pub(crate) const fn as_whole(self) -> Option<i64> {
        if self.places == 0 { Some(self.digits) } else { None }
    }

    /// `self × factor / divisor × 10^shift`, rounded once, half away from zero. `None` when it leaves the range or
    /// `divisor` is zero.
    #[must_use]
    pub fn times_over(self, factor: Self, divisor: Self, shift: u32) -> Option<i64> {
        let above = i128::from(self.digits)
            .checked_mul(i128::from(factor.digits))?
            .checked_mul(10_i128.checked_pow(shift + u32::from(divisor.places))?)?;
        let below =
            i128::from(divisor.digits).checked_mul(10_i128.pow(u32::from(self.places + factor.places)))?;
        Exact::new(above.checked_mul(below.signum())?, below.checked_abs()?)?.round_half_up(1)
    }

    /// Digits before and after the point, without a sign; at least `places_min` after it.
    pub(crate) fn parts(self, places_min: u8) -> (String, String) {
        let scale = 10_u64.pow(u32::from(self.places));
        let digits = self.digits.unsigned_abs();
        let mut after = match self.places {
            0 => String::new(),
            places => format!("{:0width$}", digits % scale, width = usize::from(places)),
        };
        while after.len() < usize::from(places_min) {
            after.push('0');
        }
        ((digits / scale).to_string(), after)
    }
}

impl fmt::Display for Decimal {
    /// With a point and nothing else: `-48312.7`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_number(f, self.negative(), self.parts(0))
    }
}

/// Money in the smallest unit of its currency: cents for EUR, yen for JPY, fils for KWD.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Amount(pub i64);

impl Amount {
    /// With a point and all places of the currency: `244.80`.
    pub(crate) fn plain(self, places: u8) -> String {
        let mut text = String::new();
        let parts = self.in_units(places).parts(places);
        write_number(&mut text, self.0 < 0, parts).expect("a string takes all that is written");
        text
    }

    /// Converts to major currency units, each of `10^places` minor units.
    pub(crate) const fn in_units(self, places: u8) -> Decimal {
        Decimal::new(self.0, places)
    }
}

fn write_number(to: &mut impl fmt::Write, negative: bool, (before, after): (String, String)) -> fmt::Result {
    let point = if after.is_empty() { "" } else { "." };
    write!(to, "{}{before}{point}{after}", if negative { "-" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_product_is_rounded_once_and_half_away_from_zero() {
        let d = Decimal::new;
        for (quantity, price, base, shift, expected) in [
            // 0.125 and its like, as finance departments round them.
            (d(1, 0), d(125, 3), d(1, 0), 2, 13),
            (d(-1, 0), d(125, 3), d(1, 0), 2, -13),
            (d(1, 0), d(1_005, 3), d(1, 0), 2, 101),
            (d(1, 0), d(2_675, 3), d(1, 0), 2, 268),
            // 20,000 s at 0.10 a minute: 33.333… .
            (d(20_000, 0), d(10, 2), d(60, 0), 2, 3_333),
            (d(483_127, 1), d(56, 2), d(1, 0), 2, 2_705_511),
            (d(7, 0), d(466, 2), d(1, 0), 0, 33),
            (d(3, 0), d(12_345, 4), d(1, 0), 3, 3_704),
            // An odd divisor: 1/3 is below the half, 2/3 above.
            (d(1, 0), d(1, 0), d(3, 0), 0, 0),
            (d(2, 0), d(1, 0), d(3, 0), 0, 1),
        ] {
            assert_eq!(
                quantity.times_over(price, base, shift),
                Some(expected),
                "{quantity} × {price} / {base}"
            );
        }
        assert_eq!(d(1, 0).times_over(d(1, 0), d(0, 0), 2), None);
        assert_eq!(d(i64::MAX, 0).times_over(d(i64::MAX, 0), d(1, 0), 2), None);
    }

    #[test]
    fn a_number_is_written_with_a_point_and_its_places() {
        for (number, expected) in [
            (Decimal::new(483_127, 1), "48312.7"),
            (Decimal::new(-5, 2), "-0.05"),
            (Decimal::new(1_200, 2), "12"),
            (Decimal::new(0, 4), "0"),
        ] {
            assert_eq!(number.to_string(), expected);
        }
        assert_eq!(Amount(5).in_units(3).parts(3), ("0".to_owned(), "005".to_owned()));
    }
}
