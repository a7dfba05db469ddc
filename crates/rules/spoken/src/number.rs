//! Unsigned decimal numbers, split as they are said.

/// Values come in millionths.
pub(crate) const PLACES_MAX: u32 = 6;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Decimal {
    pub whole: u64,
    /// In units of `10^-places`.
    pub fraction: u64,
    pub places: u32,
}

impl Decimal {
    pub(crate) fn whole(whole: u64) -> Self {
        Self { whole, fraction: 0, places: 0 }
    }

    /// The magnitude of `micros`, rounded half away from zero.
    pub(crate) fn rounded(micros: i64, places: u32) -> Self {
        let places = places.min(PLACES_MAX);
        let (step, one) = (10_u64.pow(PLACES_MAX - places), 10_u64.pow(places));
        let steps = (micros.unsigned_abs() + step / 2) / step;
        Self { whole: steps / one, fraction: steps % one, places }
    }

    /// Without trailing zeros.
    pub(crate) fn trimmed(mut self) -> Self {
        while self.places > 0 && self.fraction.is_multiple_of(10) {
            (self.fraction, self.places) = (self.fraction / 10, self.places - 1);
        }
        self
    }

    /// The digits after the point.
    pub(crate) fn decimals(self) -> impl Iterator<Item = u64> {
        (0..self.places).rev().map(move |power| self.fraction / 10_u64.pow(power) % 10)
    }
}

/// The groups of three digits that are not zero, highest first, each with its power of 1,000.
pub(crate) fn groups(number: u64) -> impl Iterator<Item = (u64, u64)> {
    let group = move |power: u32| (number / 1_000_u64.pow(power) % 1_000, u64::from(power));
    (0..7).rev().map(group).filter(|(group, _)| *group > 0)
}
