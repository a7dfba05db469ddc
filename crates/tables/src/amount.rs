//! Amounts of money as accountants write them: `(1 234,50 €)`, `USD 1,234.50-`, `−12`.
//!
//! The portal reads typed amounts by the same rules (`format/typed.ts`). Both are tested with `amounts.tsv`.

use trunkline_model::vocabulary::{Currency, Money};

use crate::notation::DecimalMark;

const MINUS: [char; 4] = ['-', '−', '–', '‒'];
const DOLLARS: &[&str] = &["USD", "CAD", "AUD", "NZD", "SGD", "HKD", "TWD", "MXN", "ARS", "CLP", "COP"];

/// Symbols and abbreviations in capitals, without a final point, and the currencies that they can mean.
const SYMBOLS: [(&str, &[&str]); 17] = [
    ("€", &["EUR"]),
    ("EURO", &["EUR"]),
    ("£", &["GBP"]),
    ("₽", &["RUB"]),
    ("РУБ", &["RUB"]),
    ("Р", &["RUB"]),
    ("₴", &["UAH"]),
    ("₸", &["KZT"]),
    ("₹", &["INR"]),
    ("ZŁ", &["PLN"]),
    ("KČ", &["CZK"]),
    ("FR", &["CHF"]),
    ("US$", &["USD"]),
    ("R$", &["BRL"]),
    ("$", DOLLARS),
    ("¥", &["JPY", "CNY"]),
    ("KR", &["SEK", "NOK", "DKK", "ISK"]),
];

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AmountError {
    #[error("expected a number such as 1234.50, found `{0}`")]
    Unread(String),
    #[error("`{text}` can be {whole}{fraction} or {whole} and a fraction")]
    DecimalMark { text: String, whole: String, fraction: String },
    #[error("`{0}` has two signs: write a minus or brackets, once")]
    TwoSigns(String),
    #[error("the dash in `{0}` can be a minus or stand for no cents: write the cents")]
    Dash(String),
    #[error("`{0}` is not a currency: expected a code such as EUR")]
    UnknownCurrency(String),
    #[error("`{0}` can be several currencies: write a code such as {1}")]
    SeveralCurrencies(String, Currency),
    #[error("the amount is in {written}, not in {expected}")]
    OtherCurrency { written: String, expected: Currency },
    #[error("`{0}` has no currency: write it as 12.50 EUR")]
    NoCurrency(String),
}

/// An amount, with the currency that stands beside it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrittenAmount {
    pub micros: i64,
    /// The code or symbol, in capitals; empty when there is none.
    symbol: String,
}

impl WrittenAmount {
    /// Reads an amount. Without `mark`, a point or comma before exactly three digits is ambiguous.
    ///
    /// # Errors
    /// When the text is no amount with at most six decimals, or has two meanings.
    pub fn read(text: &str, mark: Option<DecimalMark>) -> Result<Self, AmountError> {
        let quoted = || text.trim().chars().take(40).collect::<String>();
        let digits =
            text.find(|it: char| it.is_ascii_digit()).zip(text.rfind(|it: char| it.is_ascii_digit()));
        let (first, last) = digits.ok_or_else(|| AmountError::Unread(quoted()))?;
        let (before, number, after) = (&text[..first], &text[first..=last], &text[last + 1..]);
        if after.strip_prefix(['.', ',']).is_some_and(|it| it.starts_with(MINUS)) {
            return Err(AmountError::Dash(quoted()));
        }
        let count = |of: &str, signs: &[char]| of.matches(signs).count();
        let brackets = count(before, &['(']);
        let minus_count = brackets + count(before, &MINUS) + count(after, &MINUS);
        if minus_count + count(before, &['+']) > 1 {
            return Err(AmountError::TwoSigns(quoted()));
        }
        let symbols: Vec<&str> = symbols_in(before, &['(', '+']).chain(symbols_in(after, &[')'])).collect();
        let worded = |it: &&str| it.contains(|it: char| !".,()+%".contains(it));
        if brackets != count(after, &[')']) || symbols.len() > 1 || !symbols.iter().all(worded) {
            return Err(AmountError::Unread(quoted()));
        }
        let symbol = symbols.concat().trim_end_matches('.').to_uppercase();
        let (whole, fraction) = split(number, mark).map_err(|doubt| match doubt {
            Some((whole, fraction)) => AmountError::DecimalMark { text: quoted(), whole, fraction },
            None => AmountError::Unread(quoted()),
        })?;
        let micros = scaled(&whole, fraction, 6).ok_or_else(|| AmountError::Unread(quoted()))?;
        Ok(Self { micros: if minus_count == 0 { micros } else { -micros }, symbol })
    }

    /// The currency beside the amount, or else `expected`.
    ///
    /// # Errors
    /// When the two differ, or the symbol is unknown, or it means several currencies and none is expected.
    pub fn currency(&self, expected: Option<Currency>) -> Result<Option<Currency>, AmountError> {
        let written = self.symbol.as_str();
        if written.is_empty() {
            return Ok(expected);
        }
        let code = [written];
        let codes: &[&str] = SYMBOLS.iter().find(|(it, _)| *it == written).map_or(&code, |(_, codes)| codes);
        let first =
            Currency::parse(codes[0]).map_err(|_| AmountError::UnknownCurrency(written.to_owned()))?;
        match expected {
            Some(expected) if codes.contains(&expected.as_str()) => Ok(Some(expected)),
            Some(expected) => Err(AmountError::OtherCurrency { written: written.to_owned(), expected }),
            None if codes.len() == 1 => Ok(Some(first)),
            None => Err(AmountError::SeveralCurrencies(written.to_owned(), first)),
        }
    }
}

/// Reads one amount from a command line. In a currency with three decimals, a point before three digits is the decimal mark.
///
/// # Errors
/// A sentence with the cause and the remedy.
pub fn money(text: &str, expected: Option<Currency>) -> Result<Money, String> {
    let read = |mark| {
        let amount = WrittenAmount::read(text, mark)?;
        let currency = amount.currency(expected)?.ok_or_else(|| AmountError::NoCurrency(text.to_owned()))?;
        Ok::<_, AmountError>(Money { currency, micros: amount.micros })
    };
    read(None).or_else(|error| match &error {
        AmountError::DecimalMark { whole, fraction, .. } => read(Some(DecimalMark::Point))
            .ok()
            .filter(|it| it.currency.decimals() >= 3 && !text.contains(','))
            .ok_or_else(|| format!("{error}: write {whole}{fraction} or {whole}.{fraction}0")),
        _ => Err(error.to_string()),
    })
}

/// Reads an exchange rate, in billionths. It has a point or a comma, and no thousands separators.
pub fn rate_billionths(text: &str) -> Option<i64> {
    let (whole, fraction) = text.trim().split_once(['.', ',']).unwrap_or((text.trim(), ""));
    scaled(whole, fraction, 9)
}

/// What stands on one side of a number, besides signs and spaces.
fn symbols_in<'a>(side: &'a str, signs: &'a [char]) -> impl Iterator<Item = &'a str> {
    let between = move |it: char| it.is_whitespace() || MINUS.contains(&it) || signs.contains(&it);
    side.split(between).filter(|it| !it.is_empty())
}

/// The whole part without its separators, and the fraction. The error has both parts when the mark between them is in doubt.
fn split(number: &str, mark: Option<DecimalMark>) -> Result<(String, &str), Option<(String, String)>> {
    let mut parts = (number, "");
    if let Some(at) = number.rfind(['.', ',']) {
        let (whole, last, fraction) = (&number[..at], &number[at..=at], &number[at + 1..]);
        let short =
            whole.len() <= 3 && !whole.starts_with('0') && whole.bytes().all(|it| it.is_ascii_digit());
        let separates = match mark {
            _ if whole.contains(last) => true,
            _ if !short || fraction.len() != 3 => false,
            Some(mark) => !last.starts_with(mark.character()),
            None => return Err(Some((whole.to_owned(), fraction.to_owned()))),
        };
        if !separates {
            parts = (whole, fraction);
        }
    }
    Ok((ungrouped(parts.0).ok_or(None)?, parts.1))
}

/// Digits without their thousands separators; `None` unless these are of one kind and set off groups of three.
fn ungrouped(whole: &str) -> Option<String> {
    let plain = |it: char| match it {
        '’' => '\'',
        it if it.is_whitespace() => ' ',
        it => it,
    };
    let whole: String = whole.chars().map(plain).collect();
    let Some(separator) = whole.chars().find(|it| ".,' ".contains(*it)) else { return Some(whole) };
    let mut groups = whole.split(separator);
    let first = groups.next()?;
    (first.len() <= 3 && !first.starts_with('0') && groups.all(|it| it.len() == 3))
        .then(|| whole.replace(separator, ""))
}

fn scaled(whole: &str, fraction: &str, places: usize) -> Option<i64> {
    let digits = |it: &str| it.bytes().all(|it| it.is_ascii_digit());
    let valid = !whole.is_empty() && digits(whole) && digits(fraction) && fraction.len() <= places;
    valid.then(|| format!("{whole}{fraction:0<places$}").parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, currency: &str) -> Result<String, String> {
        money(text, Currency::parse(currency).ok()).map(|it| it.to_string())
    }

    #[test]
    fn the_cases_of_the_portal_are_read_alike() {
        let rows = include_str!("amounts.tsv").lines().filter(|it| !it.starts_with('#'));
        for row in rows {
            let [text, currency, expected] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("{row}") };
            let read = money(text, Currency::parse(currency).ok());
            assert_eq!(read.ok().map(|it| it.micros), expected.parse().ok(), "{text}");
        }
    }

    #[test]
    fn a_refusal_names_its_cause() {
        for (text, currency, says) in [
            ("1,234", "EUR", "`1,234` can be 1234 or 1 and a fraction: write 1234 or 1.2340"),
            ("(-5)", "EUR", "`(-5)` has two signs: write a minus or brackets, once"),
            ("12,–", "EUR", "the dash in `12,–` can be a minus or stand for no cents: write the cents"),
            ("12 CR", "EUR", "`CR` is not a currency: expected a code such as EUR"),
            ("12 USD", "EUR", "the amount is in USD, not in EUR"),
            ("$12", "", "`$` can be several currencies: write a code such as USD"),
            ("12", "", "`12` has no currency: write it as 12.50 EUR"),
            ("12 50", "EUR", "expected a number such as 1234.50, found `12 50`"),
        ] {
            assert_eq!(read(text, currency), Err(says.to_owned()));
        }
        assert_eq!(read("(usd 12)", "").as_deref(), Ok("-12.00 USD"));
    }

    #[test]
    fn a_known_decimal_mark_settles_three_digits() {
        let micros = |mark| WrittenAmount::read("1.500", Some(mark)).map(|it| it.micros);
        assert_eq!([DecimalMark::Comma, DecimalMark::Point].map(micros), [Ok(1_500_000_000), Ok(1_500_000)]);
        assert_eq!(["1,085", "1.085,1"].map(rate_billionths), [Some(1_085_000_000), None]);
    }
}
