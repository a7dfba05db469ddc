//! Russian. Invoices write their totals with the public functions.

use crate::currency::{self, Currency};
use crate::number::{Decimal, groups};
use crate::sentence::Sentence;
use crate::{Grammar, join, nth_word, word};

/// Ones up to 19, tens and hundreds.
type Numerals = [&'static str; 3];

const NOMINATIVE: Numerals = [
    "один два три четыре пять шесть семь восемь девять десять одиннадцать двенадцать тринадцать четырнадцать \
        пятнадцать шестнадцать семнадцать восемнадцать девятнадцать",
    "десять двадцать тридцать сорок пятьдесят шестьдесят семьдесят восемьдесят девяносто",
    "сто двести триста четыреста пятьсот шестьсот семьсот восемьсот девятьсот",
];
const GENITIVE: Numerals = [
    "одного двух трёх четырёх пяти шести семи восьми девяти десяти одиннадцати двенадцати тринадцати четырнадцати \
        пятнадцати шестнадцати семнадцати восемнадцати девятнадцати",
    "десяти двадцати тридцати сорока пятидесяти шестидесяти семидесяти восьмидесяти девяноста",
    "ста двухсот трёхсот четырёхсот пятисот шестисот семисот восьмисот девятисот",
];
const ORDINAL_STEMS: Numerals = [
    "перв втор трет четвёрт пят шест седьм восьм девят десят одиннадцат двенадцат тринадцат четырнадцат пятнадцат \
        шестнадцат семнадцат восемнадцат девятнадцат",
    "десят двадцат тридцат сороков пятидесят шестидесят семидесят восьмидесят девяност",
    "сот двухсот трёхсот четырёхсот пятисот шестисот семисот восьмисот девятисот",
];
const SCALES: &str = "тысяча/тысячи/тысяч миллион/миллиона/миллионов миллиард/миллиарда/миллиардов \
    триллион/триллиона/триллионов квадриллион/квадриллиона/квадриллионов квинтиллион/квинтиллиона/квинтиллионов";
const FRACTIONS: &str = "десятая сотая тысячная десятитысячная стотысячная миллионная";
const MONTHS: &str = "января февраля марта апреля мая июня июля августа сентября октября ноября декабря";

/// The English names, by which Russian speakers spell codes and addresses.
const LATIN_LETTERS: &str =
    "эй би си ди и эф джи эйч ай джей кей эл эм эн оу пи кью ар эс ти ю ви дабл-ю икс уай зет";
const CYRILLIC_LETTERS: &str = "а бэ вэ гэ дэ е жэ зэ и и_краткое ка эль эм эн о пэ эр эс тэ у эф ха цэ че ша ща \
    твёрдый_знак ы мягкий_знак э ю я";

const BEFORE_GENITIVE: &str =
    "до от с со из около более менее больше меньше после свыше без для вместо кроме";
/// The words that usually stand before a sum in a notice, and take it as their object.
const TRANSITIVE: &str =
    "сумму оплатите оплатить внесите внести погасите погасить верните вернуть получите составляет составит";
const BEFORE_ACCUSATIVE: &str = "на за в во через";

/// A whole number in the masculine nominative: `одна тысяча двадцать два`.
pub fn cardinal(number: u64) -> String {
    counted(number, "", Case::Nominative)
}

/// The form that follows a whole number, by the Unicode CLDR plural rules.
pub fn plural<T>(count: u64, [one, few, many]: [T; 3]) -> T {
    match (count % 10, count % 100) {
        (_, 11..=14) => many,
        (1, _) => one,
        (2..=4, _) => few,
        _ => many,
    }
}

/// The nouns after `units` and after `minor_units` of a currency: `рубля`, `копеек`. `None` for an unknown code.
pub fn currency_nouns(code: &str, units: u64, minor_units: u64) -> Option<(String, String)> {
    let [unit, minor] = currency::find(code)?.russian;
    let noun = |noun, count| inflect(noun, Case::Nominative.form(count));
    Some((noun(unit, units), noun(minor, minor_units)))
}

pub(crate) struct Russian {
    pub sentence: Sentence,
}

impl Grammar for Russian {
    const MINUS: &str = "минус";
    const AND: &str = "";

    fn names(currency: &Currency) -> [&'static str; 2] {
        currency.russian
    }

    fn quantity(&self, number: Decimal, noun: &str) -> String {
        let case = self.case();
        if number.places == 0 {
            return counted(number.whole, noun, case);
        }
        let fraction = counted(number.fraction, nth_word(FRACTIONS, number.places.into()), case);
        join([counted(number.whole, "целая", case), fraction, inflect(noun, Form::Genitive)])
    }

    fn date(&self, year: Option<u64>, month: u64, day: u64) -> String {
        let endings = [
            ("на по за в во сегодня", ["ое", "ье"]),
            ("к ко", ["ому", "ьему"]),
            ("перед между", ["ым", "ьим"]),
        ];
        let genitive = ["ого", "ьего"];
        let ending =
            endings.iter().find(|(words, _)| self.sentence.preceded_by(words)).map_or(genitive, |it| it.1);
        let noun = if self.sentence.followed_by("года г") { "" } else { "года" };
        let year = year.map_or_else(String::new, |year| join([&ordinal(year, genitive), noun]));
        join([&ordinal(day, ending), nth_word(MONTHS, month), &year])
    }

    fn time(&self, hour: u64, minute: u64) -> String {
        let case = self.case();
        if minute == 0 {
            let said = self.sentence.followed_by("час часа часов ч");
            return counted(hour, if said { "" } else { "час/часа/часов" }, case);
        }
        let zero = if minute < 10 { "ноль" } else { "" };
        join([&counted(hour, "", case), zero, &counted(minute, "", case)])
    }

    fn digit(digit: u64) -> &'static str {
        if digit == 0 { "ноль" } else { nth_word(NOMINATIVE[0], digit) }
    }

    fn symbols(&self) -> [&'static str; 8] {
        ["дефис", "плюс", "дробь", "точка", "собака", "подчёркивание", "решётка", "звёздочка"]
    }

    fn letter(&self, letter: char, _last: bool) -> String {
        match letter.to_lowercase().next().unwrap_or(letter) {
            letter @ 'a'..='z' => word(LATIN_LETTERS, u64::from(letter) - u64::from('a')).to_owned(),
            letter @ 'а'..='я' => {
                word(CYRILLIC_LETTERS, u64::from(letter) - u64::from('а')).replace('_', " ")
            }
            letter => letter.to_string(),
        }
    }
}

impl Russian {
    fn case(&self) -> Case {
        let sentence = &self.sentence;
        if sentence.preceded_by(BEFORE_GENITIVE)
            || sentence.preceded_by("размере течение") && sentence.preceded_at(1, "в")
        {
            Case::Genitive
        } else if sentence.preceded_by(BEFORE_ACCUSATIVE) || sentence.preceded_by(TRANSITIVE) {
            Case::Accusative
        } else {
            Case::Nominative
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Case {
    Nominative,
    Genitive,
    Accusative,
}

/// The form of a noun after a number. The first three are singular.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Nominative,
    Accusative,
    Genitive,
    /// After 2, 3 and 4: the noun is in the genitive singular, its adjective in the plural.
    Few,
    Many,
}

impl Case {
    fn form(self, count: u64) -> Form {
        match self {
            Case::Nominative => plural(count, [Form::Nominative, Form::Few, Form::Many]),
            Case::Accusative => plural(count, [Form::Accusative, Form::Few, Form::Many]),
            Case::Genitive => plural(count, [Form::Genitive, Form::Many, Form::Many]),
        }
    }
}

/// A whole number and its noun, which is written as in [`Currency`] and may be empty.
fn counted(count: u64, noun: &str, case: Case) -> String {
    let mut words = Vec::new();
    if count == 0 {
        words.push(if case == Case::Genitive { "нуля" } else { "ноль" }.to_owned());
    }
    for (group, power) in groups(count) {
        let scale = nth_word(SCALES, power);
        let feminine = if power == 0 { noun } else { scale }
            .split([' ', '/'])
            .next()
            .is_some_and(|it| it.ends_with(['а', 'я']));
        let [hundreds, tens, ones] =
            numerals(group, if case == Case::Genitive { GENITIVE } else { NOMINATIVE });
        let ones = match ones {
            "один" if feminine && case == Case::Accusative => "одну",
            "один" if feminine => "одна",
            "одного" if feminine => "одной",
            "два" if feminine => "две",
            _ => ones,
        };
        words.push(join([hundreds, tens, ones, &inflect(scale, case.form(group))]));
    }
    words.push(inflect(noun, case.form(count)));
    join(words)
}

/// The words for the hundreds, tens and ones of a number below 1,000; empty for a zero.
fn numerals(number: u64, [ones, tens, hundreds]: Numerals) -> [&'static str; 3] {
    let last = if number % 100 < 20 { number % 100 } else { number % 10 };
    [nth_word(hundreds, number / 100), nth_word(tens, (number % 100 - last) / 10), nth_word(ones, last)]
}

fn inflect(noun: &str, form: Form) -> String {
    // Endings are in the order of `Form`.
    const ADJECTIVES: [(&str, [&str; 5]); 4] = [
        ("кий", ["кий", "кий", "кого", "ких", "ких"]),
        ("кая", ["кая", "кую", "кой", "кие", "ких"]),
        ("ый", ["ый", "ый", "ого", "ых", "ых"]),
        ("ая", ["ая", "ую", "ой", "ых", "ых"]),
    ];
    let replace = |word: &str, from: &str, to: &str| Some(format!("{}{to}", word.strip_suffix(from)?));
    join(noun.split(' ').map(|word| match (&word.split('/').collect::<Vec<_>>()[..], form) {
        (&[one, _, _], Form::Nominative) => one.to_owned(),
        (&[one, _, _], Form::Accusative) => {
            replace(one, "а", "у").or_else(|| replace(one, "я", "ю")).unwrap_or_else(|| one.to_owned())
        }
        (&[_, genitive, _], Form::Genitive | Form::Few) => genitive.to_owned(),
        (&[_, _, many], Form::Many) => many.to_owned(),
        _ => {
            let adjective = ADJECTIVES.iter().find_map(|(from, to)| replace(word, from, to[form as usize]));
            adjective.unwrap_or_else(|| word.to_owned())
        }
    }))
}

/// A day or a year. Only the last word is an ordinal; "третий" takes the soft ending.
fn ordinal(number: u64, [hard, soft]: [&str; 2]) -> String {
    let (thousands, rest) = (number / 1_000, number % 1_000);
    let stems = numerals(rest, ORDINAL_STEMS);
    let Some(last) = stems.iter().rposition(|stem| !stem.is_empty()) else {
        let prefix = if thousands == 1 { String::new() } else { numerals(thousands, GENITIVE).concat() };
        return format!("{}тысячн{hard}", prefix.replace("одного", "одно"));
    };
    let thousands = match thousands {
        0 => String::new(),
        1 => "тысяча".to_owned(),
        _ => cardinal(thousands * 1_000),
    };
    let ending = if stems[last] == "трет" { soft } else { hard };
    join([thousands, join(&numerals(rest, NOMINATIVE)[..last]), format!("{}{ending}", stems[last])])
}
