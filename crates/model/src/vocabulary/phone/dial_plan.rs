//! Reads numbers that have no `+`.

use phonelib::{PhoneFormat, PhoneNumber as PlannedNumber, PhoneNumberType};

use super::countries::{LeadingCode, NATIONAL_DIGIT_COUNT_MAX, code_of, corrected, leading_code, possible};
use super::digits::{TypedDigits, is_separator};
use super::{PhoneNumber, PhoneNumberError};

/// How numbers are written at one place.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DialPlan {
    /// The country code; empty when it is not known.
    code: String,
    prefixes: Prefixes,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
enum Prefixes {
    /// Only `00` is clear.
    #[default]
    Unknown,
    /// The public ones of the country with this ISO 3166 code.
    Country(&'static str),
    /// An operator's own, which may include the digit for an outside line.
    Configured { national: String, international: String },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadNumber {
    pub number: PhoneNumber,
    /// The text lacked the zero with which its country writes the number.
    pub zero_restored: bool,
}

impl From<PhoneNumber> for ReadNumber {
    fn from(number: PhoneNumber) -> Self {
        Self { number, zero_restored: false }
    }
}

impl DialPlan {
    /// The plan of the country with this ISO 3166 code.
    pub fn of_country(country: &str) -> Option<Self> {
        phonelib::country_by_code(country).filter(|it| it.code != "001").map(Self::of)
    }

    /// The plan of the country with this English name.
    pub fn of_country_name(name: &str) -> Option<Self> {
        Self::of_country(phonelib::countries().iter().find(|it| it.name.eq_ignore_ascii_case(name))?.code)
    }

    /// The plan of the main country with a code such as `44`, `+44`, `0044` or `01144`.
    pub fn of_code(text: &str) -> Option<Self> {
        let digits = TypedDigits::of(text).ok()?.digits;
        let code = digits.strip_prefix("011").or(digits.strip_prefix("00")).unwrap_or(&digits);
        let code = code.parse().ok().filter(|_| !code.starts_with('0'))?;
        Self::of_country(phonelib::countries_by_calling_code(code).first()?.code)
    }

    fn of(country: &'static phonelib::Country) -> Self {
        Self { code: code_of(country), prefixes: Prefixes::Country(country.code) }
    }

    /// A plan that knows only the country code of `home`.
    pub fn around(home: &PhoneNumber) -> Self {
        Self { code: home.parts().map_or("", |it| it.0).to_owned(), prefixes: Prefixes::Unknown }
    }

    /// Either prefix may be empty.
    pub fn configured(code: &str, national: &str, international: &str) -> Self {
        let (national, international) = (national.to_owned(), international.to_owned());
        Self { code: code.to_owned(), prefixes: Prefixes::Configured { national, international } }
    }

    /// Its country code; empty when that is not known.
    pub fn code(&self) -> &str {
        &self.code
    }

    /// Reads a number in any form. It becomes another country's only by `+` or an international prefix.
    ///
    /// # Errors
    /// When the text is no number, or could be two different ones.
    pub fn read(&self, text: &str) -> Result<ReadNumber, PhoneNumberError> {
        let typed = TypedDigits::of(text)?;
        if typed.plus {
            return PhoneNumber::international(&typed, 0).map(Into::into);
        }
        let behind = |prefix: &str| typed.digits.strip_prefix(prefix).filter(|_| !prefix.is_empty());
        let abroad = |prefix: &str| behind(prefix).map(|_| PhoneNumber::international(&typed, prefix.len()));
        match &self.prefixes {
            Prefixes::Unknown => {
                let ours = || behind(&self.code).map(|_| PhoneNumber::international(&typed, 0));
                abroad("00").or_else(ours).unwrap_or(Err(PhoneNumberError::NoPlus)).map(Into::into)
            }
            Prefixes::Country(_) if typed.optional_zero.is_some() && behind("00").is_some() => {
                PhoneNumber::international(&typed, 2).map(Into::into)
            }
            Prefixes::Country(country) => {
                let digits = typed.digits.as_str();
                let planned = PlannedNumber::parse_with_country(digits, country);
                let prefixed =
                    planned.filter(|it| it.national_number() != digits && behind(&self.code).is_none());
                match prefixed {
                    Some(planned) => PhoneNumber::e164(&planned.e164()[1..]).map(Into::into),
                    None => self.without_prefix(digits),
                }
            }
            Prefixes::Configured { national, international } => {
                let at_home = behind(national)
                    .map(|rest| PhoneNumber::e164(&corrected(&format!("{}{rest}", self.code))));
                let prefixed: Vec<_> = abroad(international).into_iter().chain(at_home).collect();
                if let Some(number) = prefixed.iter().flatten().find(|it| it.country().is_some()) {
                    return Ok(number.clone().into());
                }
                // A prefix says clearly what is meant, also for numbers that no country has.
                self.without_prefix(&typed.digits)
                    .or_else(|error| prefixed.into_iter().next().unwrap_or(Err(error)).map(Into::into))
            }
        }
    }

    /// Digits that lost their `+`, or are a national number without its prefix.
    fn without_prefix(&self, digits: &str) -> Result<ReadNumber, PhoneNumberError> {
        let code = self.code.as_str();
        let whole = digits.starts_with(code).then(|| possible(&corrected(digits))).flatten();
        let short = digits.len() <= NATIONAL_DIGIT_COUNT_MAX || digits.starts_with('0');
        let national = possible(&format!("{code}{digits}")).filter(|_| short);
        let Some(whole) = whole else { return self.national(digits, national) };
        let area_code = national.is_some()
            && match (leading_code(code, digits), &self.prefixes) {
                (LeadingCode::CountryCode, _) => false,
                (LeadingCode::AreaCode, _) => true,
                // Only a spreadsheet loses a prefix.
                (LeadingCode::Either, Prefixes::Configured { national, .. }) => national.is_empty(),
                (LeadingCode::Either, _) => return Err(PhoneNumberError::Ambiguous),
            };
        if area_code {
            self.national(digits, national)
        } else {
            PhoneNumber::e164(&whole.e164()[1..]).map(Into::into)
        }
    }

    /// `planned` is the number that the digits are as they stand.
    fn national(
        &self,
        digits: &str,
        mut planned: Option<PlannedNumber>,
    ) -> Result<ReadNumber, PhoneNumberError> {
        use PhoneNumberType::{FixedLine, FixedLineOrMobile, Mobile, TollFree, Unknown};
        // In Italy and a few other countries, the zero that a spreadsheet drops is part of the number.
        let with_zero = possible(&format!("{}0{digits}", self.code)).filter(|it| {
            matches!(self.prefixes, Prefixes::Country(_)) && matches!(it.phone_type(), FixedLine | Mobile)
        });
        if with_zero.is_some() {
            match planned.as_ref().map_or(Unknown, PlannedNumber::phone_type) {
                FixedLine | FixedLineOrMobile | Mobile => {}
                TollFree if digits.starts_with("800") => {}
                Unknown => planned = with_zero,
                _ => return Err(PhoneNumberError::Ambiguous),
            }
        }
        let planned = planned.ok_or(PhoneNumberError::Impossible)?;
        let zero_restored = !digits.starts_with('0')
            && planned.format(PhoneFormat::National).trim_start_matches('(').starts_with('0');
        Ok(ReadNumber { number: PhoneNumber::e164(&planned.e164()[1..])?, zero_restored })
    }

    /// The beginning of a number, with `+` and the country code if a configured prefix gives them.
    pub fn number_prefix(&self, text: &str) -> String {
        let text = text.trim();
        let text = if text.starts_with('+') { text.replace("(0)", "") } else { text.to_owned() };
        let typed: String = text.chars().filter(|it| !is_separator(*it)).collect();
        let Prefixes::Configured { national, international } = &self.prefixes else { return typed };
        if typed.starts_with('+') {
            return typed;
        }
        if let Some(rest) = typed.strip_prefix(international.as_str()).filter(|_| !international.is_empty()) {
            return format!("+{rest}");
        }
        // In North America, the 1 before ten digits may be left out.
        if self.code == "1" && typed.len() == 10 && !typed.starts_with(['0', '1']) {
            return format!("+1{typed}");
        }
        typed.strip_prefix(national.as_str()).map_or(typed.clone(), |rest| format!("+{}{rest}", self.code))
    }
}
