//! The digits of a number as people type it and spreadsheets save it.

use super::PhoneNumberError;

/// Longer text is refused unread.
const TEXT_LEN_MAX: usize = 200;
/// The longest area code with its country code and national prefix, as in `+49 033203/`.
const AREA_DIGIT_COUNT_MAX: usize = 8;
/// The zeros of ASCII, Arabic, Persian and full-width digits.
const ZEROS: [char; 4] = ['0', '٠', '۰', '０'];

pub(super) struct TypedDigits {
    pub plus: bool,
    /// Not empty.
    pub digits: String,
    /// The place in `digits` of a `(0)` that follows other digits.
    pub optional_zero: Option<usize>,
}

impl TypedDigits {
    pub fn of(text: &str) -> Result<Self, PhoneNumberError> {
        if text.len() > TEXT_LEN_MAX {
            return Err(PhoneNumberError::Digits);
        }
        let text = text.trim();
        let unformatted = spreadsheet_digits(text).transpose()?;
        let text = unformatted.as_deref().or(text.strip_prefix("tel:")).unwrap_or(text);
        let mut typed = Self { plus: false, digits: String::new(), optional_zero: None };
        for (place, sign) in text.char_indices() {
            match sign {
                '+' | '＋' if typed.digits.is_empty() && !typed.plus => typed.plus = true,
                '(' if !typed.digits.is_empty() && text[place..].starts_with("(0)") => {
                    typed.optional_zero = Some(typed.digits.len());
                }
                '/' if typed.digits.trim_start_matches("00").len() > AREA_DIGIT_COUNT_MAX => {
                    return Err(PhoneNumberError::Several);
                }
                _ if is_separator(sign) => {}
                _ => typed.digits.push(ascii_digit(sign).ok_or(PhoneNumberError::Digits)?),
            }
        }
        if typed.digits.is_empty() { Err(PhoneNumberError::NoPlus) } else { Ok(typed) }
    }
}

fn ascii_digit(sign: char) -> Option<char> {
    ZEROS.iter().find_map(|zero| char::from_digit(u32::from(sign).checked_sub(u32::from(*zero))?, 10))
}

/// Includes the invisible marks that an address book copies with a number.
pub(super) fn is_separator(sign: char) -> bool {
    sign.is_whitespace()
        || matches!(
            sign,
            '.' | '-' | '/' | '(' | ')' | '\'' | '−' | '－' | '（' | '）' | '\u{ad}' | '\u{feff}'
        )
        || matches!(sign, '\u{200b}'..='\u{2015}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The digits of a cell that a spreadsheet took for a quantity: `79123456789,0`, `7.9123456789E+10`. `None` for other text.
pub fn spreadsheet_digits(cell: &str) -> Option<Result<String, PhoneNumberError>> {
    let digits = |text: &str| text.bytes().all(|it| it.is_ascii_digit());
    let Some((mantissa, exponent)) = cell.split_once(['E', 'e']) else {
        let (whole, fraction) = cell.split_once([',', '.'])?;
        return (digits(whole.trim_start_matches('+')) && matches!(fraction, "0" | "00"))
            .then(|| Ok(whole.to_owned()));
    };
    let exponent: usize = exponent.parse().ok()?;
    let (whole, fraction) = mantissa.split_once([',', '.']).unwrap_or((mantissa, ""));
    // Zeros at the end may be padding for digits that were rounded away.
    let complete = fraction.len() == exponent && !fraction.ends_with('0');
    (whole.len() == 1 && digits(whole) && digits(fraction))
        .then(|| if complete { Ok(format!("{whole}{fraction}")) } else { Err(PhoneNumberError::DigitsLost) })
}
