//! Numbers, amounts, dates and times in English, German and Russian words, for text-to-speech and invoices.

mod currency;
mod english;
mod german;
mod number;
pub mod russian;
mod sentence;

use currency::Currency;
use english::English;
use german::German;
use number::Decimal;
use russian::Russian;
use sentence::Sentence;

/// The characters of a code that are said; the rest is left out.
const SPELT_LENGTH_MAX: usize = 40;

/// The punctuation that is said in a code, in the order of [`Grammar::symbols`].
const SYMBOLS: &str = "-+/.@_#*";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    English,
    /// English with the month first, and without "and" after the hundreds.
    AmericanEnglish,
    German,
    Russian,
}

/// A value that is read aloud.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Value<'a> {
    /// In millionths.
    Number(i64),
    /// Money in millionths of the unit. `currency` is its ISO 4217 code, and `decimals` the digits of its minor unit.
    Amount { micros: i64, currency: &'a str, decimals: u32 },
    /// A valid date. The year is not said when it is `None` or less than 1.
    Date { year: Option<i16>, month: i8, day: i8 },
    /// A valid time of day.
    Time { hour: i8, minute: i8 },
    /// A code that is said character by character, up to 40 characters. Spaces and rare punctuation are left out.
    Spelt(&'a str),
}

impl Language {
    /// The language of a code such as `de` or `en-US`; `None` when its words are not known.
    pub fn of(code: &str) -> Option<Self> {
        let code = code.to_ascii_lowercase().replace('_', "-");
        match code.split('-').next()? {
            "en" if code.starts_with("en-us") => Some(Self::AmericanEnglish),
            "en" => Some(Self::English),
            "de" => Some(Self::German),
            "ru" => Some(Self::Russian),
            _ => None,
        }
    }

    /// A value in words. `before` and `after` are the sentence around it, which decide its grammatical form.
    pub fn words(self, value: Value<'_>, before: &str, after: &str) -> String {
        let sentence = Sentence::new(before, after);
        match self {
            Self::English => say(&English { sentence, american: false }, value),
            Self::AmericanEnglish => say(&English { sentence, american: true }, value),
            Self::German => say(&German { sentence }, value),
            Self::Russian => say(&Russian { sentence }, value),
        }
    }
}

/// Whether the currency of an ISO 4217 code has words here. Any other is spelt.
pub fn has_currency(code: &str) -> bool {
    currency::find(code).is_some()
}

/// The words of one language at one place in a sentence. Numbers have no sign.
trait Grammar {
    const MINUS: &str;
    /// Stands between units and minor units.
    const AND: &str;
    /// The names of a currency's unit and minor unit.
    fn names(currency: &Currency) -> [&'static str; 2];
    /// A number, followed by a noun from [`Grammar::names`] unless that is empty.
    fn quantity(&self, number: Decimal, noun: &str) -> String;
    fn date(&self, year: Option<u64>, month: u64, day: u64) -> String;
    fn time(&self, hour: u64, minute: u64) -> String;
    fn digit(digit: u64) -> &'static str;
    /// The names of [`SYMBOLS`].
    fn symbols(&self) -> [&'static str; 8];
    fn letter(&self, letter: char, last: bool) -> String;
}

fn say<G: Grammar>(grammar: &G, value: Value<'_>) -> String {
    let signed = |micros: i64, number: Decimal, words: String| {
        if micros < 0 && number != Decimal::whole(0) { format!("{} {words}", G::MINUS) } else { words }
    };
    let unsigned = |number: i8| u64::from(number.unsigned_abs());
    match value {
        Value::Number(micros) => {
            let number = Decimal::rounded(micros, number::PLACES_MAX).trimmed();
            signed(micros, number, grammar.quantity(number, ""))
        }
        Value::Amount { micros, currency, decimals } => {
            let number = Decimal::rounded(micros, decimals);
            signed(micros, number.trimmed(), amount(grammar, number, currency))
        }
        Value::Date { year, month, day } => {
            let year = year.and_then(|year| u64::try_from(year).ok()).filter(|year| *year > 0);
            grammar.date(year, unsigned(month), unsigned(day))
        }
        Value::Time { hour, minute } => grammar.time(unsigned(hour), unsigned(minute)),
        Value::Spelt(code) => spelt(grammar, code),
    }
}

fn amount<G: Grammar>(grammar: &G, number: Decimal, code: &str) -> String {
    let Some([unit, minor]) = currency::find(code).map(G::names) else {
        return join([grammar.quantity(number.trimmed(), ""), spelt(grammar, code)]);
    };
    // Every named minor unit is a hundredth, so any other precision is said as a decimal number of units.
    if number.fraction == 0 || number.places != 2 || minor.is_empty() {
        return grammar.quantity(number.trimmed(), unit);
    }
    let minor = grammar.quantity(Decimal::whole(number.fraction), minor);
    match number.whole {
        0 => minor,
        units => join([&grammar.quantity(Decimal::whole(units), unit), G::AND, &minor]),
    }
}

fn spelt<G: Grammar>(grammar: &G, code: &str) -> String {
    // Unicode counts Roman numerals as alphabetic and as numeric.
    let said =
        |it: &char| it.is_ascii_digit() || SYMBOLS.contains(*it) || it.is_alphabetic() && !it.is_numeric();
    let characters: Vec<char> = code.chars().filter(said).take(SPELT_LENGTH_MAX).collect();
    let name = |(&character, nth): (&char, usize)| match (character.to_digit(10), SYMBOLS.find(character)) {
        (Some(digit), _) => G::digit(digit.into()).to_owned(),
        (_, Some(index)) => grammar.symbols()[index].to_owned(),
        _ => grammar.letter(character, nth == characters.len()),
    };
    characters.iter().zip(1..).map(name).collect::<Vec<_>>().join(", ")
}

/// Joins the parts that are not empty with spaces.
fn join(parts: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let parts: Vec<_> = parts.into_iter().collect();
    parts.iter().map(AsRef::as_ref).filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

/// The word at an index of a list that spaces separate; empty past its end.
fn word(list: &'static str, index: u64) -> &'static str {
    list.split(' ').zip(0..).find_map(|(word, nth)| (nth == index).then_some(word)).unwrap_or("")
}

/// The word at a place counted from 1; empty for 0.
fn nth_word(list: &'static str, place: u64) -> &'static str {
    place.checked_sub(1).map_or("", |index| word(list, index))
}

#[cfg(test)]
mod tests;
