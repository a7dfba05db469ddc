//! Phone numbers, and their one parser: [`PhoneNumber::parse`] for a number with `+`, and [`DialPlan::read`] for any form.

mod countries;
mod dial_plan;
mod digits;
mod premium;
#[cfg(test)]
mod tests;

use std::fmt;

use self::countries::{corrected, possible};
pub use self::dial_plan::{DialPlan, ReadNumber};
use self::digits::TypedDigits;
pub use self::digits::spreadsheet_digits;
use super::sealed::{SEALED_PREFIX, is_sealed};

/// This many final digits identify a number in other text, however its prefix is written there.
const SIGNIFICANT_DIGIT_COUNT: usize = 7;

/// A number in E.164 form: `+`, a country code, at most 15 digits in all (ITU-T E.164 §6). A number that could not be
/// read has the digits that the trunk sent, without `+`.
///
/// Personal data: [`fmt::Display`] and [`fmt::Debug`] print it redacted (`+…42`); [`PhoneNumber::reveal`] gives the whole.
/// A number from a log may be [sealed](PhoneNumber::is_sealed).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PhoneNumber(String);

/// Why a text is not an E.164 number.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PhoneNumberError {
    #[error("a telephone number starts with `+` and its country code, as in +4930123456")]
    NoPlus,
    /// Something else than digits, or a leading zero.
    #[error("a telephone number holds digits only after the `+`, the first not 0")]
    Digits,
    /// Fewer than 7 or more than 15 digits.
    #[error("a telephone number has 7 to 15 digits (E.164), this has {0}")]
    Length(usize),
    #[error("a spreadsheet has rounded the number, and digits are lost")]
    DigitsLost,
    #[error("the digits after `/` may be the end of a second number: write each number in full")]
    Several,
    #[error("the country has no such telephone number")]
    Impossible,
    #[error("the digits can be two different numbers: write the number with `+` and one country code")]
    Ambiguous,
}

impl PhoneNumber {
    /// Reads a number with `+`. Separators are dropped, and so is a national prefix or a second country code that cannot belong to
    /// the number: `+49 (0)30 …`, `+49 030 …`, `+44 44 20 …`.
    ///
    /// # Errors
    /// When it is not E.164.
    pub fn parse(text: &str) -> Result<Self, PhoneNumberError> {
        if !text.contains(['+', '＋']) {
            return Err(PhoneNumberError::NoPlus);
        }
        let typed = TypedDigits::of(text)?;
        if typed.plus { Self::international(&typed, 0) } else { Err(PhoneNumberError::NoPlus) }
    }

    /// The country code follows `prefix_len` digits.
    fn international(typed: &TypedDigits, prefix_len: usize) -> Result<Self, PhoneNumberError> {
        let digits = &typed.digits[prefix_len..];
        let Some(place) = typed.optional_zero.and_then(|it| it.checked_sub(prefix_len)) else {
            return Self::e164(&corrected(digits));
        };
        let without = [&digits[..place], &digits[place + 1..]].concat();
        // An Italian fixed line keeps its zero, although letterheads bracket it.
        let belongs = possible(digits).is_some_and(|it| it.national_number().starts_with('0'))
            && !possible(&without).is_some_and(|it| it.is_mobile() || it.is_landline());
        Self::e164(&corrected(if belongs { digits } else { &without }))
    }

    fn e164(digits: &str) -> Result<Self, PhoneNumberError> {
        if digits.starts_with('0') || !digits.bytes().all(|b| b.is_ascii_digit()) {
            return Err(PhoneNumberError::Digits);
        }
        if !(7..=15).contains(&digits.len()) {
            return Err(PhoneNumberError::Length(digits.len()));
        }
        Ok(Self(format!("+{digits}")))
    }

    /// Keeps the digits of a number whose country is not known. They mean something to the trunk that sent them, and to
    /// no other. `None` when these are not 3 to 20 digits.
    pub fn as_sent(digits: &str) -> Option<Self> {
        let fits = (3..=20).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit());
        fits.then(|| Self(digits.to_owned()))
    }

    /// Decodes a number that was read before: in E.164 form, or as a trunk sent it. It corrects nothing, so it is never for input.
    ///
    /// # Errors
    /// When it is neither.
    pub fn kept(text: &str) -> Result<Self, PhoneNumberError> {
        match text.trim().strip_prefix('+') {
            Some(digits) => Self::e164(&digits.replace([' ', '.', '-', '(', ')'], "")),
            None => Self::as_sent(text).ok_or(PhoneNumberError::NoPlus),
        }
    }

    /// Parses a number of a log, snapshot or store, which may be sealed. Never for a client's input.
    pub fn stored(text: &str) -> Result<Self, PhoneNumberError> {
        if is_sealed(text) { Ok(Self(text.to_owned())) } else { Self::kept(text) }
    }

    /// Stands for an erased number in a field that must have one. It is sealed, and no key opens it.
    pub fn erased() -> Self {
        Self(SEALED_PREFIX.to_string())
    }

    /// Whether it is encrypted. It cannot be dialled or compared until the key store has opened it.
    pub fn is_sealed(&self) -> bool {
        is_sealed(&self.0)
    }

    /// Whether a text contains the number's final digits.
    pub fn appears_in(&self, text: &str) -> bool {
        let start = self.0.len().checked_sub(SIGNIFICANT_DIGIT_COUNT).filter(|_| !self.is_sealed());
        start.is_some_and(|start| text.contains(&self.0[start..]))
    }

    pub fn is_e164(&self) -> bool {
        self.0.starts_with('+')
    }

    /// The whole number, for signalling and storage only.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for PhoneNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_sealed() {
            return f.write_str("(encrypted)");
        }
        write!(f, "{}…{}", if self.is_e164() { "+" } else { "" }, &self.0[self.0.len() - 2..])
    }
}

impl fmt::Debug for PhoneNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}
