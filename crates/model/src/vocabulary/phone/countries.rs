//! What the countries' numbering plans say about digits. The library knows lengths and ranges, not which numbers exist.

use std::ops::RangeInclusive;

use phonelib::{PhoneNumber as PlannedNumber, PhoneNumberType};

use super::{PhoneNumber, PhoneNumberError};

/// Few national numbers are longer, so more digits probably include a country code.
pub(super) const NATIONAL_DIGIT_COUNT_MAX: usize = 11;

const ANY_DIGIT: &str = "0123456789";

/// The countries in which a fixed or mobile number can begin with the country code, and still has a possible length without it
/// (libphonenumber 9.0.46). An entry has the code, the lengths of these numbers, the digits that can follow the code in them, and
/// those of the digits that can also begin the shorter number. Poland's few numbers of seven digits are left out.
const AREA_CODES_LIKE_COUNTRY_CODES: [(&str, RangeInclusive<usize>, &str, &str); 21] = [
    ("27", 9..=9, ANY_DIGIT, "8"),
    ("31", 9..=9, "345678", ""),
    ("39", 9..=10, ANY_DIGIT, "0"),
    ("43", 7..=11, "5", "5"),
    ("46", 8..=8, ANY_DIGIT, ""),
    ("46", 9..=9, ANY_DIGIT, "1234689"),
    ("47", 8..=8, ANY_DIGIT, ""),
    ("48", 9..=9, ANY_DIGIT, ""),
    ("49", 7..=11, "01234567", "234567"),
    ("53", 8..=8, ANY_DIGIT, "34"),
    ("55", 10..=11, ANY_DIGIT, ""),
    ("62", 9..=11, ANY_DIGIT, "23456789"),
    ("63", 9..=9, ANY_DIGIT, ""),
    ("84", 9..=9, ANY_DIGIT, ""),
    ("91", 10..=10, ANY_DIGIT, ""),
    ("92", 10..=10, "2345678", ""),
    ("95", 8..=8, "0123456", "12"),
    ("358", 8..=9, ANY_DIGIT, "12345689"),
    ("386", 8..=8, ANY_DIGIT, ""),
    ("421", 9..=9, ANY_DIGIT, "234"),
    ("971", 8..=8, ANY_DIGIT, ""),
];

/// What the digits of the country code mean at the start of a number without a prefix.
pub(super) enum LeadingCode {
    CountryCode,
    AreaCode,
    Either,
}

/// `digits` begin with `code`, and are longer.
pub(super) fn leading_code(code: &str, digits: &str) -> LeadingCode {
    let next = &digits[code.len()..=code.len()];
    match AREA_CODES_LIKE_COUNTRY_CODES.iter().find(|it| it.0 == code && it.1.contains(&digits.len())) {
        Some((.., either)) if either.contains(next) => LeadingCode::Either,
        Some((_, _, area, _)) if area.contains(next) => LeadingCode::AreaCode,
        _ => LeadingCode::CountryCode,
    }
}

/// The library counts the area code of a Caribbean island as part of its country code.
pub(super) fn code_of(country: &phonelib::Country) -> String {
    if country.prefix >= 1_000 { "1".to_owned() } else { country.prefix.to_string() }
}

/// The number with exactly these digits after its `+`, if its country can have it.
pub(super) fn possible(digits: &str) -> Option<PlannedNumber> {
    // Russia has no area code 89x: such digits are the prefix 8 and a mobile that lacks a digit.
    PlannedNumber::parse(&format!("+{digits}"))
        .filter(|it| it.e164()[1..] == *digits && !digits.starts_with("789"))
}

/// The digits after a `+`, without a national prefix or a second country code if only that makes them a possible number.
pub(super) fn corrected(digits: &str) -> String {
    let in_use = |it: &PlannedNumber| it.phone_type() != PhoneNumberType::Unknown;
    let planned = PlannedNumber::parse(&format!("+{digits}"));
    // Unlike 0, the prefix 8 may be the first digit of a number that is too long.
    let planned = planned.filter(|it| {
        it.e164()[1..] == *digits || digits[code_of(it.country()).len()..].starts_with('0') || in_use(it)
    });
    // Kazakhstan's numbers begin with +7 7.
    let kazakh = digits.starts_with("77") && !digits.starts_with("779");
    let planned = planned.or_else(|| after_repeated_code(digits).filter(|it| in_use(it) && !kazakh));
    planned.map_or_else(|| digits.to_owned(), |it| it.e164()[1..].to_owned())
}

fn after_repeated_code(digits: &str) -> Option<PlannedNumber> {
    (1..=3).find_map(|len| {
        let (code, rest) = digits.split_at_checked(len)?;
        possible(rest.strip_prefix("00").unwrap_or(rest)).filter(|it| code_of(it.country()) == code)
    })
}

impl PhoneNumber {
    /// Whether a number may be called without a person having chosen it. Other numbers are valid too, as those of a test network.
    ///
    /// # Errors
    /// When its country has no such number, or the country code may stand twice.
    pub fn check(&self) -> Result<(), PhoneNumberError> {
        let planned = self.planned().ok_or(PhoneNumberError::Impossible)?;
        let long = planned.national_number().len() > NATIONAL_DIGIT_COUNT_MAX;
        if long && after_repeated_code(&self.0[1..]).is_some() {
            Err(PhoneNumberError::Ambiguous)
        } else {
            Ok(())
        }
    }

    /// Its ISO 3166 code.
    pub fn country(&self) -> Option<&'static str> {
        self.planned().map(|it| it.country().code)
    }

    /// Its country code, the national prefix that is usual there, and the digits that follow either.
    pub fn parts(&self) -> Option<(&str, &'static str, &str)> {
        let (code, national) = self.planned().map(|it| self.0[1..].split_at(code_of(it.country()).len()))?;
        let prefix = match code {
            "7" | "375" => "8",
            "36" => "06",
            _ => "0",
        };
        Some((code, prefix, national))
    }

    /// What earlier releases may have stored for this number: they kept a national prefix or a second country code after the first.
    /// None of these is another person's number. A search of stored numbers or their digests must include them.
    pub fn legacy_forms(&self) -> Vec<Self> {
        let Some((code, prefix, national)) = self.parts() else { return Vec::new() };
        let forms = [prefix, code].map(|extra| Self(format!("+{code}{extra}{national}")));
        forms.into_iter().filter(|it| Self::kept(&it.0).is_ok() && it.planned().is_none()).collect()
    }

    fn planned(&self) -> Option<PlannedNumber> {
        possible(self.0.strip_prefix('+')?)
    }
}
