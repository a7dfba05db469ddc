//! Premium-rate and satellite numbers, through which toll fraud earns its money.

use phonelib::PhoneNumberType;

use super::PhoneNumber;
use super::countries::{code_of, possible};

/// The country codes of satellite and other international networks, and of international premium-rate service (ITU-T E.164).
const GLOBAL_CODES: [&str; 7] = ["+870", "+878", "+881", "+882", "+883", "+888", "+979"];
/// The premium-rate ranges of libphonenumber 9.0.46 that the library does not know.
const FURTHER_RANGES: [&str; 4] = ["+1246976", "+1345976", "+390878", "+49137"];
/// The library tells a country's ranges apart by this many digits.
const RANGE_DIGIT_COUNT: usize = 3;

impl PhoneNumber {
    /// For a premium-rate or satellite number, the shortest prefix that has no ordinary numbers: `+49900`, `+881`.
    pub fn premium_prefix(&self) -> Option<&str> {
        if let Some(prefix) = GLOBAL_CODES.into_iter().chain(FURTHER_RANGES).find(|it| self.0.starts_with(it))
        {
            return Some(prefix);
        }
        let digits = self.0.strip_prefix('+')?;
        // Networks ignore surplus digits, so they must not hide the range.
        let mut readings = (1..=digits.len()).rev().filter_map(|len| possible(&digits[..len]));
        let planned = readings.find(|it| it.phone_type() != PhoneNumberType::Unknown)?;
        if planned.phone_type() != PhoneNumberType::PremiumRate {
            return None;
        }
        let (digits, code_len) = (&planned.e164()[1..], code_of(planned.country()).len());
        let range_end = (code_len + RANGE_DIGIT_COUNT).min(digits.len());
        let len = (code_len + 1..range_end).find(|len| !has_ordinary_numbers(&digits[..*len], range_end));
        Some(&self.0[..=len.unwrap_or(range_end)])
    }
}

/// Whether any range below a prefix is in use for something else. A range ends after `range_end` digits.
fn has_ordinary_numbers(prefix: &str, range_end: usize) -> bool {
    let width = range_end - prefix.len();
    let numbers = (0..10_usize.pow(width as u32)).flat_map(|rest| {
        (range_end..=15).map(move |len| format!("{:5<len$}", format!("{prefix}{rest:0width$}")))
    });
    numbers
        .filter_map(|it| possible(&it))
        .any(|it| !matches!(it.phone_type(), PhoneNumberType::PremiumRate | PhoneNumberType::Unknown))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_premium_rate_or_satellite_number_has_the_prefix_of_its_range() {
        for (number, prefix) in [
            ("+499001234567", Some("+49900")),
            ("+49900123456789", Some("+49900")),
            ("+491377123456", Some("+49137")),
            ("+43900123456", Some("+439")),
            ("+449091234567", Some("+449")),
            ("+19005550100", Some("+1900")),
            ("+1900555010012", Some("+1900")),
            ("+78091234567", Some("+7809")),
            ("+33899123456", Some("+3389")),
            ("+881612345678", Some("+881")),
            ("+88216123456", Some("+882")),
            ("+499111234567", None),
            ("+4915112345678", None),
            ("+498001234567", None),
            ("+12125550100", None),
            ("+80012345678", None),
            ("+8801712345678", None),
            ("09001234567", None),
        ] {
            let found = PhoneNumber::kept(number).unwrap();
            assert_eq!(found.premium_prefix(), prefix, "{number}");
        }
    }
}
