use super::Language::{AmericanEnglish, English, German, Russian};
use super::Value::{Number, Spelt};
use super::*;

/// Rows are the value, the sentence before it (`before|after` when the rest matters) and the words.
#[track_caller]
fn check(language: Language, rows: &[(Value<'_>, &str, &str)]) {
    for &(value, sentence, expected) in rows {
        let (before, after) = sentence.split_once('|').unwrap_or((sentence, ""));
        assert_eq!(language.words(value, before, after), expected, "{value:?} in {sentence:?}");
    }
}

fn whole(number: i64) -> Value<'static> {
    Number(number * 1_000_000)
}

fn cents(cents: i64, currency: &str) -> Value<'_> {
    amount(cents * 10_000, currency, 2)
}

fn amount(micros: i64, currency: &str, decimals: u32) -> Value<'_> {
    Value::Amount { micros, currency, decimals }
}

fn date(year: i16, month: i8, day: i8) -> Value<'static> {
    Value::Date { year: (year != 0).then_some(year), month, day }
}

fn time(hour: i8, minute: i8) -> Value<'static> {
    Value::Time { hour, minute }
}

#[test]
fn amounts_are_rounded_and_leave_out_what_is_zero() {
    check(
        English,
        &[
            (cents(0, "EUR"), "", "zero euros"),
            (cents(1, "GBP"), "", "one penny"),
            (amount(995_000, "EUR", 2), "", "one euro"),
            (amount(-5_000, "EUR", 2), "", "minus one cent"),
            (amount(-4_999, "EUR", 2), "", "zero euros"),
            (amount(2_500_000, "JPY", 0), "", "three yen"),
            (amount(1_012_500, "EUR", 4), "", "one point zero one two five euros"),
            (amount(1_250_400, "KWD", 3), "", "one point two five K, W, D"),
        ],
    );
}

#[test]
fn english_is_british_or_american() {
    check(
        English,
        &[
            (whole(101_005), "", "one hundred and one thousand and five"),
            (Number(-50_000), "", "minus zero point zero five"),
            (cents(2_150, "GBP"), "", "twenty-one pounds and fifty pence"),
            (date(2027, 3, 26), "on ", "the twenty-sixth of March twenty twenty-seven"),
            (date(2005, 5, 12), "On The ", "twelfth of May two thousand and five"),
            (date(1905, 1, 30), "", "the thirtieth of January nineteen oh five"),
            (time(14, 5), "", "two oh five PM"),
            (time(0, 30), "", "twelve thirty AM"),
            (time(9, 0), "at | o'clock.", "nine"),
            (Spelt("b-0 7a"), "| is ready", "B, dash, zero, seven, A,"),
        ],
    );
    check(
        AmericanEnglish,
        &[
            (whole(101_005), "", "one hundred one thousand five"),
            (date(0, 3, 26), "", "March twenty-sixth"),
            (date(1900, 3, 8), "", "March eighth, nineteen hundred"),
            (date(0, 7, 4), "on the ", "fourth of July"),
        ],
    );
}

#[test]
fn german_agrees_with_the_noun_and_the_preposition() {
    check(
        German,
        &[
            (whole(2_001_021), "", "zwei Millionen eintausendeinundzwanzig"),
            (Number(1_050_000), "", "eins Komma null fünf"),
            (cents(101, "EUR"), "", "ein Euro und ein Cent"),
            (cents(10_100, "EUR"), "", "einhundertundein Euro"),
            (cents(100, "EUR"), "in Höhe von ", "einem Euro"),
            (cents(100, "CAD"), "für ", "einen kanadischen Dollar"),
            (cents(100, "GBP"), "für ", "ein Pfund"),
            (cents(100, "CZK"), "", "eine tschechische Krone"),
            (cents(100_000_000, "SEK"), "mit ", "einer Million schwedischen Kronen"),
            (date(2027, 3, 26), "Am ", "sechsundzwanzigsten März zweitausendsiebenundzwanzig"),
            (date(1901, 5, 3), "ist der ", "dritte Mai neunzehnhunderteins"),
            (date(0, 1, 1), "Termin: ", "erster Januar"),
            (date(0, 6, 7), "am Montag, ", "siebten Juni"),
            (time(14, 5), "", "vierzehn Uhr fünf"),
            (time(1, 0), "", "ein Uhr"),
            (time(1, 0), "um | Uhr.", "ein"),
            (time(14, 5), "um | Uhr", "fünf Minuten nach vierzehn"),
            (Spelt("äß/1"), "", "Ä, Eszett, Schrägstrich, eins"),
        ],
    );
}

#[test]
fn russian_agrees_with_the_noun_and_the_preposition() {
    check(
        Russian,
        &[
            (whole(2_000_000), "", "два миллиона"),
            (whole(1_000), "на ", "одну тысячу"),
            (whole(241_003), "Около ", "двухсот сорока одной тысячи трёх"),
            (Number(2_500_000), "", "две целых пять десятых"),
            (Number(-1_010_000), "до ", "минус одной целой одной сотой"),
            (cents(1, "RUB"), "", "одна копейка"),
            (cents(2_200, "UAH"), "", "двадцать две гривны"),
            (cents(2_102, "RUB"), "в размере ", "двадцати одного рубля двух копеек"),
            (cents(100_000, "RUB"), "от ", "одной тысячи рублей"),
            (cents(101, "INR"), "за ", "одну рупию одну пайсу"),
            (cents(200, "BYN"), "", "два белорусских рубля"),
            (cents(200, "CZK"), "", "две чешские кроны"),
            (cents(100, "PLN"), "менее ", "одного злотого"),
            (amount(1_500_000, "RUB", 3), "", "одна целая пять десятых рубля"),
            (date(2027, 3, 26), "", "двадцать шестого марта две тысячи двадцать седьмого года"),
            (date(2000, 5, 3), "на | г.", "третье мая двухтысячного"),
            (date(1940, 5, 23), "к | года,", "двадцать третьему мая тысяча девятьсот сорокового"),
            (date(0, 1, 30), "перед ", "тридцатым января"),
            (time(14, 5), "в ", "четырнадцать ноль пять"),
            (time(14, 0), "", "четырнадцать часов"),
            (time(21, 0), "до ", "двадцати одного часа"),
            (time(9, 0), "с | часов", "девяти"),
            (Spelt("Wz@ВЙя0"), "", "дабл-ю, зет, собака, вэ, и краткое, я, ноль"),
        ],
    );
}

#[test]
fn a_long_code_is_cut_at_forty_characters() {
    assert_eq!(English.words(Spelt(&"1 ".repeat(41)), "", ""), ["one"; 40].join(", "));
}

#[test]
fn no_value_gives_a_digit_or_a_stray_space() {
    let powers = (0..19).flat_map(|power| [-1, 0, 1].map(|step| 10_i64.pow(power) + step));
    let mut values = vec![Spelt("a1²٣Ⅷ\n -+/.@_#*ёİ€")];
    for micros in powers.chain([i64::MIN, i64::MAX]) {
        values.push(Number(micros));
        for currency in ["RUB", "CZK", "JPY", "X1Z", ""] {
            values.extend([0, 2, 3, u32::MAX].map(|decimals| amount(micros, currency, decimals)));
        }
    }
    values.extend((0..1_100).map(whole));
    values.extend((1..=12).flat_map(|month| (1..=31).map(move |day| date(0, month, day))));
    values.extend((1_890..2_110).chain([i16::MIN, 1, 1_000, 21_000, i16::MAX]).map(|year| date(year, 1, 1)));
    values.extend((0..24).flat_map(|hour| [0, 1, 10, 59].map(|minute| time(hour, minute))));
    for (language, before) in
        [(English, ""), (AmericanEnglish, ""), (German, "von"), (Russian, ""), (Russian, "до")]
    {
        for &value in &values {
            let words = language.words(value, before, "");
            let clean = !words.contains(|it: char| it.is_numeric() || it == '/');
            assert!(clean && !words.split(' ').any(str::is_empty), "{value:?}: {words:?}");
        }
    }
}
