//! Amounts in Russian words (сумма прописью).

use super::{Forms, Language, whole};
use crate::{Amount, Currency};

const ONES: &str = "один два три четыре пять шесть семь восемь девять десять одиннадцать двенадцать тринадцать \
    четырнадцать пятнадцать шестнадцать семнадцать восемнадцать девятнадцать";
const TENS: &str = "десять двадцать тридцать сорок пятьдесят шестьдесят семьдесят восемьдесят девяносто";
const HUNDREDS: &str = "сто двести триста четыреста пятьсот шестьсот семьсот восемьсот девятьсот";
const MILLIONS: &str = "миллион миллиард триллион квадриллион";
const CENTS: Forms = ["цент", "цента", "центов", ""];

/// `Одна тысяча двадцать два рубля 05 копеек`; `None` for a currency whose nouns are not listed.
pub(crate) fn in_words(amount: Amount, currency: Currency) -> Option<String> {
    let (major, minor) = match currency.code() {
        "RUB" => (["рубль", "рубля", "рублей", ""], ["копейка", "копейки", "копеек", ""]),
        "USD" => (["доллар США", "доллара США", "долларов США", ""], CENTS),
        "EUR" => (["евро"; 4], CENTS),
        _ => return None,
    };
    let (units, cents) = (amount.0.unsigned_abs() / 100, amount.0.unsigned_abs() % 100);
    let sign = if amount.0 < 0 { "минус " } else { "" };
    let text = format!("{sign}{} {} {cents:02} {}", cardinal(units), noun(units, major), noun(cents, minor));
    let mut letters = text.chars();
    Some(letters.next()?.to_uppercase().chain(letters).collect())
}

fn noun(count: u64, forms: Forms) -> &'static str {
    Language::Russian.form(whole(count), forms)
}

/// The word at a place, counted from 1.
fn word(list: &'static str, place: u64) -> Option<&'static str> {
    list.split(' ').zip(1..).find_map(|(word, nth)| (place == nth).then_some(word))
}

/// Masculine, below 10^18.
fn cardinal(number: u64) -> String {
    let mut words = Vec::new();
    for power in (0..6_u32).rev() {
        let group = number / 1_000_u64.pow(power) % 1_000;
        let (tens, ones) = if group % 100 < 20 { (0, group % 100) } else { (group / 10 % 10, group % 10) };
        let ones = word(if power == 1 && ones <= 2 { "одна две" } else { ONES }, ones);
        words.extend(
            [word(HUNDREDS, group / 100), word(TENS, tens), ones].into_iter().flatten().map(str::to_owned),
        );
        words.extend(match (group, power) {
            (0, _) | (_, 0) => None,
            (_, 1) => Some(noun(group, ["тысяча", "тысячи", "тысяч", ""]).to_owned()),
            _ => word(MILLIONS, u64::from(power) - 1)
                .map(|it| it.to_owned() + noun(group, ["", "а", "ов", ""])),
        });
    }
    if words.is_empty() { "ноль".to_owned() } else { words.join(" ") }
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
