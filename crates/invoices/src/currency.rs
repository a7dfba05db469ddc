//! Currencies and their smallest units, by ISO 4217.

use std::fmt;

use trunkline_model::vocabulary;

use crate::codes;

/// A currency of ISO 4217, such as `EUR`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Currency(vocabulary::Currency);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a currency of ISO 4217")]
pub struct UnknownCurrency(pub String);

impl Currency {
    /// The currency with this code, in capitals.
    pub fn new(code: &str) -> Result<Self, UnknownCurrency> {
        match vocabulary::Currency::parse(code) {
            Ok(currency) if codes::contains(codes::CURRENCIES, code) => Ok(Self(currency)),
            _ => Err(UnknownCurrency(code.to_owned())),
        }
    }

    /// `EUR`.
    #[must_use]
    pub fn code(&self) -> &str {
        self.0.as_str()
    }

    /// Digits after the point: 2 for most, 0 for JPY, 3 for KWD.
    #[must_use]
    pub fn places(&self) -> u8 {
        self.0.decimals() as u8
    }
}

impl fmt::Display for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_currency_has_its_own_smallest_unit() {
        for (code, places) in [("EUR", 2), ("RUB", 2), ("JPY", 0), ("KWD", 3), ("CLF", 4)] {
            assert_eq!(Currency::new(code).map(|it| it.places()), Ok(places), "{code}");
        }
        for code in ["", "eur", "EURO", "R B", "ABC", "€"] {
            assert_eq!(Currency::new(code), Err(UnknownCurrency(code.to_owned())));
        }
    }
}
