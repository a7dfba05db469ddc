//! The telephone numbers in a cell, as people type them and spreadsheets damage them. No digit is guessed.

use phonelib::{PhoneFormat, PhoneNumber as PlannedNumber};
use trunkline_model::vocabulary::PhoneNumber;

use super::{RowNotice, RowRefusal};

/// A part with fewer digits is an area code or an extension, never a number of its own.
const DIGIT_COUNT_MIN: usize = 7;
/// Longer digits without a prefix are a foreign number that lost its `+`, not a national one that lost its zero.
const NATIONAL_DIGIT_COUNT_MAX: usize = 11;
/// Digits that begin with the country code are taken as international if at least this many follow it.
const AFTER_CODE_DIGIT_COUNT_MIN: usize = 9;

#[derive(Debug, Default)]
pub(super) struct RowNumbers {
    /// In the order of the row, each once.
    pub numbers: Vec<PhoneNumber>,
    /// Why the first part that is no number was left out.
    pub refusal: Option<RowRefusal>,
    pub notice: Option<RowNotice>,
}

impl RowNumbers {
    /// Adds the numbers of a cell. `country` is the ISO 3166 code for those without a country code.
    pub fn read(&mut self, cell: &str, country: &str) {
        let cell = match spreadsheet_number(cell) {
            Some(Ok(digits)) => digits,
            Some(Err(refusal)) => return self.add(Err(refusal)),
            None => {
                cell.replace(" or ", ",").replace(" oder ", ",").replace(" ou ", ",").replace(" или ", ",")
            }
        };
        for part in cell.split([',', ';', '|', '\n']).filter(|it| digit_count(it) > 0) {
            // `030/23125100` is one number, `030 23125100/101` is one and the end of another.
            let first = part.split('/').next().unwrap_or_default();
            let words = || part.split_whitespace();
            if part.contains('/') && digit_count(first) >= DIGIT_COUNT_MIN && number(first, country).is_ok() {
                part.split('/').for_each(|it| self.add(number(it, country)));
            } else if words().count() > 1 && words().all(|it| digit_count(it) >= AFTER_CODE_DIGIT_COUNT_MIN) {
                words().for_each(|it| self.add(number(it, country)));
            } else {
                self.add(number(part, country));
            }
        }
    }

    fn add(&mut self, read: Result<(PhoneNumber, Option<RowNotice>), RowRefusal>) {
        match read {
            Ok((number, notice)) => {
                self.notice = self.notice.or(notice);
                if !self.numbers.contains(&number) {
                    self.numbers.push(number);
                }
            }
            Err(refusal) => self.refusal = self.refusal.or(Some(refusal)),
        }
    }
}

/// Whether numbers of this country can be read without their country code.
pub fn has_number_plan(country: &str) -> bool {
    phonelib::country_by_code(country).is_some()
}

/// The country of a number, as an ISO 3166 code.
pub fn country_of(number: &PhoneNumber) -> Option<&'static str> {
    phonelib::extract_country(number.reveal()).map(|it| it.code)
}

fn digit_count(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_digit).count()
}

/// The digits of a cell that a spreadsheet took for a quantity: `79123456789,0`, `7.9123456789E+10`. `None` for other text.
fn spreadsheet_number(cell: &str) -> Option<Result<String, RowRefusal>> {
    let digits = |text: &str| text.bytes().all(|it| it.is_ascii_digit());
    let Some((mantissa, exponent)) = cell.split_once(['E', 'e']) else {
        let (whole, fraction) = cell.split_once([',', '.'])?;
        return (digits(whole) && matches!(fraction, "0" | "00")).then(|| Ok(whole.to_owned()));
    };
    let exponent: usize = exponent.parse().ok()?;
    let (whole, fraction) = mantissa.split_once([',', '.']).unwrap_or((mantissa, ""));
    // Zeros at the end may be padding for digits that were rounded away.
    let complete = fraction.len() == exponent && !fraction.ends_with('0');
    (whole.len() == 1 && digits(whole) && digits(fraction))
        .then(|| if complete { Ok(format!("{whole}{fraction}")) } else { Err(RowRefusal::DigitsLost) })
}

/// One number, perhaps with a label before it and a remark or an extension after it.
fn number(text: &str, country: &str) -> Result<(PhoneNumber, Option<RowNotice>), RowRefusal> {
    let start = text.find(|it: char| it.is_ascii_digit() || it == '+').unwrap_or_default();
    let (label, text) = text.split_at(start);
    let (text, remark) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    // A letter that touches a digit may stand for one, as O does for 0.
    let touches = label.ends_with(char::is_alphabetic)
        || text.ends_with(|it: char| it.is_ascii_digit())
            && !remark.is_empty()
            && !remark.starts_with(['x', 'e']);
    let digits: String = text.replace("(0)", "").chars().filter(char::is_ascii_digit).collect();
    if touches || digits.len() < DIGIT_COUNT_MIN || text.contains(['*', '?', '#']) {
        return Err(RowRefusal::InvalidNumber);
    }
    let international = || PlannedNumber::parse(&format!("+{digits}"));
    let mut notice = (digit_count(remark) > 0).then_some(RowNotice::ExtensionDropped);
    let planned = if text.starts_with('+') {
        international()
    } else {
        let code = phonelib::country_by_code(country).ok_or(RowRefusal::NoCountry)?.prefix.to_string();
        let after_code = digits.strip_prefix(&code).filter(|it| it.len() >= AFTER_CODE_DIGIT_COUNT_MIN);
        after_code
            .and_then(|_| international())
            .or_else(|| PlannedNumber::parse_with_country(&digits, country))
    };
    // The library checks only lengths. Russia has no area code 89x: such digits are the prefix 8 and a mobile that lacks a digit.
    let planned = planned.filter(|it| !it.e164().starts_with("+789")).ok_or(RowRefusal::InvalidNumber)?;
    if planned.national_number() == digits && !digits.starts_with('0') {
        if digits.len() > NATIONAL_DIGIT_COUNT_MAX {
            return Err(RowRefusal::InvalidNumber);
        }
        if planned.format(PhoneFormat::National).trim_start_matches('(').starts_with('0') {
            notice = Some(RowNotice::ZeroRestored);
        }
    }
    PhoneNumber::parse(planned.e164()).map(|it| (it, notice)).map_err(|_| RowRefusal::InvalidNumber)
}
