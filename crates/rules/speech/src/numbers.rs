//! Reads the words of a transcript as digits, in English, Russian and German.

use trunkline_search::words;

const ONE_DIGIT: &str = "zero oh nought one two three four five six seven eight nine niner \
    ноль нуль один одна два две три четыре пять шесть семь восемь девять \
    null eins zwei zwo drei vier fünf sechs sieben acht neun";
const TEENS: &str = "ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen \
    десять одиннадцать двенадцать тринадцать четырнадцать пятнадцать шестнадцать семнадцать восемнадцать девятнадцать \
    zehn elf zwölf dreizehn vierzehn fünfzehn sechzehn siebzehn achtzehn neunzehn";
/// Round numbers, whose zeros the next word may fill.
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety hundred hundert \
    двадцать тридцать сорок пятьдесят шестьдесят семьдесят восемьдесят девяносто \
    zwanzig dreißig vierzig fünfzig sechzig siebzig achtzig neunzig";
const HUNDREDS: &str = "thousand tausend тысяча тысячи тысяч \
    сто двести триста четыреста пятьсот шестьсот семьсот восемьсот девятьсот";
/// Words that repeat the next digit once, twice and three times.
const REPEATS: [&str; 3] =
    ["double doppel zweimal дважды", "triple treble dreimal трижды", "quadruple viermal четырежды"];
/// Digits that the word before counts, as in "three zeros".
const PLURALS: &str = "zeros zeroes ones twos threes fours fives sixes sevens eights nines nullen \
    ноля нуля нолей нулей единицы двойки тройки четверки пятерки шестерки семерки восьмерки девятки";
/// What recognition makes of digits.
const HOMOPHONES: &str = "o owe won to too tree free for fore fife sex sicks ate nein mine опять семья";
/// Words between the groups of a number.
const FILLERS: &str = "and then next is its thats uh um er dash space hyphen sorry okay ok yes yeah right \
    и потом затем дальше далее так да тире пробел э und dann weiter ja äh strich ist";
/// Words after a number that make it an amount.
const UNITS: &str = "€ $ £ ₽ % euro euros dollar dollars pound pounds cent cents pence francs rubles roubles percent \
    minutes hours days weeks months years nights people seats tickets items pm oclock \
    рубль рубля рублей руб копеек евро доллара долларов процента процентов минут часа часов дня дней месяцев лет года штук \
    franken prozent minuten stunden tage tagen wochen monate jahre nächte personen stück uhr";
const MONTHS: &str = "january february march april may june july august september october november december \
    января февраля марта апреля мая июня июля августа сентября октября ноября декабря \
    januar februar märz mai juni juli oktober dezember";
/// Words before a number that make it a reference, and words that may stand between the two.
const LABELS: &str = "booking order reference invoice ticket customer policy postcode zip \
    заказ заказа брони договора заявки индекс \
    bestellnummer buchungsnummer kundennummer rechnungsnummer postleitzahl";
const AFTER_LABEL: &str = "number code id is was номер ist lautet";
/// Words after a number that make it a length, as in "the three digits on the back".
const LENGTHS: &str = "digit digits цифры цифр ziffern";
/// Words after "one" that make it no digit, as in "one more question".
const AFTER_ONE: &str =
    "more other last moment second sec minute question thing момент вопрос секунда минута";
/// Amounts and references have fewer digits than half a card number and than a whole one.
const AMOUNT_DIGIT_COUNT_MAX: usize = 7;
pub(crate) const REFERENCE_DIGIT_COUNT_MAX: usize = 11;

/// What the words around a number say it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NumberKind {
    /// It may be part of a card number.
    Unknown,
    /// A date or a reference. It may be an expiry date, or have a misleading label.
    Labelled,
    /// An amount, a length, a count or a telephone number.
    Harmless,
}

/// A word of a line, as spaces separate it.
pub(crate) struct Token<'a> {
    pub text: &'a str,
    /// Its words in lower case: `Forty-two,` has two.
    pub parts: Vec<String>,
    /// Whether it is or repeats a digit.
    pub numeric: bool,
    /// The digits that it adds to the words before it: none for the `two` of "forty two".
    pub digit_count: usize,
    pub kind: NumberKind,
}

/// The words of a line.
pub(crate) fn tokens(line: &str) -> Vec<Token<'_>> {
    let mut tokens: Vec<Token<'_>> = line.split(' ').map(Token::of).collect();
    let mut first = 0;
    while first < tokens.len() {
        let mut end = first + 1;
        if tokens[first].numeric {
            while end < tokens.len() && tokens[end].numeric && tokens[end - 1].joins(&tokens[end]) {
                end += 1;
            }
            // From the end, so that each word is compared with the whole count of the one before.
            for index in (first + 1..end).rev() {
                if tokens[index - 1].round() && tokens[index].digit_count < tokens[index - 1].digit_count {
                    tokens[index].digit_count = 0;
                }
            }
            let kind = kind_of(&tokens[..first], &tokens[first..end], &tokens[end..]);
            tokens[first..end].iter_mut().for_each(|it| it.kind = kind);
        }
        first = end;
    }
    tokens
}

/// Counts "double five" and "three zeros" in the words of one speaker, where they may be in different lines.
pub(crate) fn count_repeats(said: &mut [&mut Token<'_>]) {
    for index in 1..said.len() {
        let (before, after) = said.split_at_mut(index);
        let (first, second) = (&mut *before[index - 1], &mut *after[0]);
        let repeat = REPEATS.iter().position(|it| first.is(it));
        if let Some(repeat) = repeat.filter(|_| second.numeric || second.is_homophone()) {
            (first.numeric, first.digit_count) = (true, repeat + 1);
            (second.numeric, second.digit_count) = (true, second.digit_count.max(1));
        } else if first.numeric && second.is(PLURALS) {
            let counts = ["2 two два две zwei", "3 three три drei", "4 four четыре vier"];
            second.numeric = true;
            second.digit_count = counts.iter().position(|it| first.is(it)).map_or(1, |it| it + 1);
        }
    }
}

/// Finds the "one" of "one more question" in the words of one speaker. After a digit it may end a number, and stays a digit.
pub(crate) fn find_counts(said: &mut [&mut Token<'_>]) {
    for index in 0..said.len() {
        let after_digit = said[..index].last().is_some_and(|it| it.numeric || it.is_homophone());
        let one = said[index].is("one один одна") && !said[index].ends_clause() && !after_digit;
        if one && said.get(index + 1).is_some_and(|it| it.is(AFTER_ONE)) {
            said[index].kind = NumberKind::Harmless;
        }
    }
}

fn kind_of(before: &[Token<'_>], number: &[Token<'_>], after: &[Token<'_>]) -> NumberKind {
    let digit_count: usize = number.iter().map(|it| it.digit_count).sum();
    let (first, last) = (&number[0], &number[number.len() - 1]);
    // Punctuation parts a number from the word beside it: "1111. May I".
    let next = after.iter().find(|it| !it.is("of")).filter(|_| !last.ends_clause());
    let next_is = |list| next.is_some_and(|it| it.is(list));
    let previous = before.last().filter(|it| !it.ends_clause());
    let amount = first.text.contains(['€', '$', '£', '₽', '%']) || next_is(UNITS);
    let length = digit_count <= 2 && next_is(LENGTHS) && !previous.is_some_and(|it| it.numeric);
    if length || (amount && number.iter().all(|it| it.digit_count <= AMOUNT_DIGIT_COUNT_MAX)) {
        return NumberKind::Harmless;
    }
    let after_month = previous.is_some_and(|it| it.is(MONTHS))
        || matches!(before, [.., month, day] if month.is(MONTHS) && day.numeric && day.digit_count <= 2);
    let date = first.is_date() || (digit_count <= 2 && next_is(MONTHS)) || (digit_count <= 4 && after_month);
    let label = before.iter().rfind(|it| !it.is(AFTER_LABEL)).filter(|it| !it.ends_clause());
    let reference = label.is_some_and(|it| it.is(LABELS))
        && digit_count <= REFERENCE_DIGIT_COUNT_MAX
        && !after.first().is_some_and(|it| it.numeric);
    if date || reference { NumberKind::Labelled } else { NumberKind::Unknown }
}

impl<'a> Token<'a> {
    fn of(text: &'a str) -> Self {
        let parts = words(text);
        let repeats = |word: &str| REPEATS.iter().position(|it| listed(it, word)).map_or(0, |it| it + 1);
        let digit_count = match parts.as_slice() {
            [tens, unit] if listed(TENS, tens) && listed(ONE_DIGIT, unit) => 2,
            [repeat, it] if repeats(repeat) > 0 && (digits(it) > 0 || listed(HOMOPHONES, it)) => {
                repeats(repeat) + digits(it).max(1)
            }
            _ => parts.iter().map(|it| digits(it)).sum(),
        };
        Self { text, parts, numeric: digit_count > 0, digit_count, kind: NumberKind::Unknown }
    }

    /// Whether it is one word of a list.
    pub fn is(&self, list: &str) -> bool {
        match self.parts.as_slice() {
            [] => listed(list, self.text.trim_end_matches(['.', ','])),
            [word] => listed(list, word),
            _ => false,
        }
    }

    pub fn is_homophone(&self) -> bool {
        self.is(HOMOPHONES)
    }

    pub fn is_filler(&self) -> bool {
        self.parts.is_empty() || self.is(FILLERS)
    }

    /// How many capital letters it has, if it has no other letters: an IBAN's `DE89`, `D-E` and `NWBK`.
    pub fn capital_count(&self) -> usize {
        let letters = || self.text.chars().filter(|it| it.is_alphabetic());
        if letters().all(|it| it.is_ascii_uppercase()) { letters().count() } else { 0 }
    }

    pub fn ends_sentence(&self) -> bool {
        self.text.ends_with(['.', '?', '!'])
    }

    fn ends_clause(&self) -> bool {
        self.ends_sentence() || self.text.ends_with([',', ';'])
    }

    fn round(&self) -> bool {
        self.parts.last().is_some_and(|it| listed(TENS, it) || listed(HUNDREDS, it))
    }

    /// Whether the next word belongs to the same number, as in "four hundred twelve".
    fn joins(&self, next: &Self) -> bool {
        !self.ends_clause()
            && (self.round() || next.is("hundred hundert thousand tausend тысяча тысячи тысяч"))
    }

    /// Whether it is written as a date or a time of day: `13.02.2027`, `13th`, `10:30`.
    fn is_date(&self) -> bool {
        let at_most = |part: &str, max: u32| part.len() <= 2 && part.parse::<u32>().is_ok_and(|it| it <= max);
        let year = |part: &str| part.len() == 4 && (part.starts_with("19") || part.starts_with("20"));
        match self.parts.as_slice() {
            [day] => ["st", "nd", "rd", "th"]
                .iter()
                .any(|it| day.strip_suffix(*it).is_some_and(|it| at_most(it, 31))),
            [hour, minute] => self.text.contains(':') && at_most(hour, 24) && at_most(minute, 59),
            [first, middle, last] => {
                at_most(middle, 31)
                    && ((at_most(first, 31) && year(last)) || (year(first) && at_most(last, 31)))
            }
            _ => false,
        }
    }
}

fn listed(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|it| it == word)
}

fn digits(word: &str) -> usize {
    match word {
        _ if listed(ONE_DIGIT, word) => 1,
        _ if listed(TEENS, word) || listed(TENS, word) => 2,
        _ if listed(HUNDREDS, word) => 3,
        _ => compound_digits(word).unwrap_or_else(|| word.chars().filter(|it| it.is_numeric()).count()),
    }
}

/// German writes a number as one word: `viertausendeinhundertelf`.
fn compound_digits(word: &str) -> Option<usize> {
    let (mut rest, mut count) = (word, 0);
    while !rest.is_empty() {
        let all =
            [ONE_DIGIT, TEENS, TENS, "ein und tausend doppel"].into_iter().flat_map(str::split_whitespace);
        rest = &rest[all.filter(|it| rest.starts_with(*it)).map(str::len).max()?..];
        count += 1;
    }
    let scale = [("tausend", 4), ("hundert", 3)].into_iter().find(|(it, _)| word.contains(*it));
    (count > 1).then(|| scale.map_or(2, |(_, digit_count)| digit_count))
}
