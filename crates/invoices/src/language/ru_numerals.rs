//! Amounts in Russian words (сумма прописью).

use trunkline_spoken::russian::{cardinal, currency_nouns};

use crate::{Amount, Currency};

/// The currencies whose totals are written in words. Each has 100 minor units.
const CURRENCIES: [&str; 3] = ["RUB", "USD", "EUR"];

/// `Одна тысяча двадцать два рубля 05 копеек`; `None` for a currency that is not listed.
pub(crate) fn in_words(amount: Amount, currency: Currency) -> Option<String> {
    let code = CURRENCIES.into_iter().find(|code| *code == currency.code())?;
    let (units, cents) = (amount.0.unsigned_abs() / 100, amount.0.unsigned_abs() % 100);
    let (major, minor) = currency_nouns(code, units, cents)?;
    let sign = if amount.0 < 0 { "минус " } else { "" };
    let text = format!("{sign}{} {major} {cents:02} {minor}", cardinal(units));
    let mut letters = text.chars();
    Some(letters.next()?.to_uppercase().chain(letters).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nouns_agree_with_their_numbers() {
        for (kopecks, expected) in [
            (1, "Ноль рублей 01 копейка"),
            (102_205, "Одна тысяча двадцать два рубля 05 копеек"),
            (-1_211_112, "Минус двенадцать тысяч сто одиннадцать рублей 12 копеек"),
            (294_200_123, "Два миллиона девятьсот сорок две тысячи один рубль 23 копейки"),
            (500_000_001_000, "Пять миллиардов десять рублей 00 копеек"),
        ] {
            assert_eq!(in_words(Amount(kopecks), Currency::new("RUB").unwrap()).unwrap(), expected);
        }
    }
}
