//! Fills the placeholders of a prompt's text. Dates and amounts are written out in words, because engines get their grammar wrong.

use jiff::ZonedDateTime;
use jiff::civil::{Date, Time};
use trunkline_model::facts::{Placeholder, PromptText, TextPart, ValueFormat};
use trunkline_model::vocabulary::Currency;
use trunkline_spoken::{Language, Value};
use trunkline_tables::notation::DateOrder;

use crate::value::{self, UNITS};

/// The rest of a longer value is not spoken.
const VALUE_CHAR_COUNT_MAX: usize = 200;
/// From this length on, bare digits are taken for a telephone or customer number.
const CODE_DIGIT_COUNT_MIN: usize = 7;
/// What authors write beside an amount, in lower case. The amount's words name its currency themselves.
const CURRENCY_SIGNS: [char; 4] = ['$', '€', '£', '₽'];
const CURRENCY_WORDS: [&str; 9] =
    ["euro", "euros", "dollar", "dollars", "pounds", "евро", "руб", "рублей", "рубля"];

/// The text with each placeholder replaced by its value in words; by nothing when there is no value. `now` gives the zone in which
/// UTC times are said, and the year that dates leave out.
pub fn fill(
    text: &PromptText<'_>,
    language: &str,
    now: &ZonedDateTime,
    value_of: impl Fn(Placeholder<'_>) -> Option<String>,
) -> String {
    let (mut filled, mut skipped_len) = (String::new(), 0);
    for (index, part) in text.0.iter().enumerate() {
        let placeholder = match part {
            TextPart::Placeholder(it) => *it,
            TextPart::Literal(literal) => {
                filled.push_str(&literal[std::mem::take(&mut skipped_len)..]);
                continue;
            }
        };
        let value = plain(&value_of(placeholder).unwrap_or_default());
        let next = if let Some(TextPart::Literal(it)) = text.0.get(index + 1) { it } else { "" };
        let Some(language) = Language::of(language) else {
            filled.push_str(&unworded(&value, placeholder.format).unwrap_or(value));
            continue;
        };
        let sentence = Sentence { language, before: &filled, after: next, names_year: false, now };
        match sentence
            .with_currency(&value, placeholder.format)
            .or_else(|| sentence.with_unit(&value, placeholder.format))
        {
            Some(Replacement { before, words, after }) => {
                skipped_len = next.len() - after.len();
                filled = format!("{before}{words}");
            }
            None => filled.push_str(&value),
        }
    }
    filled
}

/// An invented value for a preview.
pub fn example(placeholder: Placeholder<'_>, now: &ZonedDateTime) -> String {
    match placeholder.format {
        ValueFormat::Auto | ValueFormat::Text => placeholder.name.replace(['_', '.'], " "),
        ValueFormat::Date | ValueFormat::DayFirstDate | ValueFormat::MonthFirstDate => now.date().to_string(),
        ValueFormat::Time => "14:05".to_owned(),
        ValueFormat::Number => "1250".to_owned(),
        ValueFormat::Spell => "AB12".to_owned(),
        ValueFormat::Amount(_) => "1250.50".to_owned(),
    }
}

/// A value without what engines take for markup: SSML tags, phonemes in `[[…]]`, and the control characters of embedded commands.
fn plain(value: &str) -> String {
    let words = value.split(|it: char| it.is_control() || it.is_whitespace() || "<>[]{}".contains(it));
    words
        .filter(|it| !it.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
        .chars()
        .take(VALUE_CHAR_COUNT_MAX)
        .collect()
}

/// The help that an engine gets in a language whose words are not known here.
fn unworded(value: &str, format: ValueFormat) -> Option<String> {
    match format {
        ValueFormat::Spell => Some(
            value.chars().filter(|it| it.is_alphanumeric()).map(String::from).collect::<Vec<_>>().join(", "),
        ),
        ValueFormat::Amount(currency) if value.ends_with(|it: char| it.is_ascii_digit()) => {
            Some(format!("{value} {}", currency.as_str()))
        }
        _ => None,
    }
}

/// The place of a value in a text.
#[derive(Clone, Copy)]
struct Sentence<'a> {
    language: Language,
    before: &'a str,
    after: &'a str,
    /// Whether the text goes on with the word for "year", so that a date needs one.
    names_year: bool,
    now: &'a ZonedDateTime,
}

/// A value's words, and what stays of the text around them.
struct Replacement<'a> {
    before: &'a str,
    words: String,
    after: &'a str,
}

impl<'a> Sentence<'a> {
    /// An amount whose currency also stands in the text: `${x}`, `{x} €`, `{x:EUR} Euro`.
    fn with_currency(self, value: &str, format: ValueFormat) -> Option<Replacement<'a>> {
        let expected = match format {
            ValueFormat::Amount(currency) => Some(currency),
            ValueFormat::Auto => None,
            _ => return None,
        };
        let (head, tail) = (self.before.trim_end(), self.after.trim_start());
        let word = tail.split(|it: char| !it.is_alphabetic()).next().unwrap_or_default();
        let (before, sign, after) =
            match (head.strip_suffix(CURRENCY_SIGNS), tail.strip_prefix(CURRENCY_SIGNS)) {
                (Some(before), _) => (before, &head[before.len()..], self.after),
                (_, Some(after)) => (self.before, &tail[..tail.len() - after.len()], after),
                _ if expected?.as_str() == word || CURRENCY_WORDS.contains(&word.to_lowercase().as_str()) => {
                    (self.before, "", &tail[word.len()..])
                }
                _ => return None,
            };
        let sentence = Self { before, after, ..self };
        let words = sentence
            .amount(value, expected)
            .or_else(|| sentence.amount(&format!("{value} {sign}"), expected))?;
        Some(Replacement { before, words, after })
    }

    /// Any other value. A unit after it, as in `{x} Uhr`, is left out when the value's words have it.
    fn with_unit(self, value: &str, format: ValueFormat) -> Option<Replacement<'a>> {
        let unit = UNITS.iter().find_map(|(written, said)| {
            let rest = self.after.trim_start().strip_prefix(written)?;
            (!rest.starts_with(char::is_alphanumeric)).then_some((rest, *said))
        });
        let names_year = unit.is_some_and(|(_, said)| said == "года");
        let words =
            Self { after: unit.map_or(self.after, |it| it.0), names_year, ..self }.words(value, format)?;
        let after = unit.filter(|(_, said)| words.contains(said)).map_or(self.after, |it| it.0);
        Some(Replacement { before: self.before, words, after })
    }

    /// `None` when the value is not of the format, or has two meanings. It is then spoken as it is written.
    fn words(self, value: &str, format: ValueFormat) -> Option<String> {
        let date = |order| Some(self.date(value::date(value, order, self.now)?.0));
        match format {
            ValueFormat::Auto => self.by_its_look(value),
            ValueFormat::Text => None,
            ValueFormat::Date => date(None),
            ValueFormat::DayFirstDate => date(Some(DateOrder::Dmy)),
            ValueFormat::MonthFirstDate => date(Some(DateOrder::Mdy)),
            ValueFormat::Time => Some(self.time(value::time(value, self.now)?)),
            ValueFormat::Number => Some(self.say(Value::Number(value::number(value, self.language)?))),
            ValueFormat::Spell => Some(self.say(Value::Spelt(value))),
            ValueFormat::Amount(currency) => self.amount(value, Some(currency)),
        }
    }

    fn by_its_look(self, value: &str) -> Option<String> {
        let has_only = |marks: &str| value.chars().all(|it| it.is_ascii_digit() || marks.contains(it));
        let runs = || value::digit_runs(value);
        let is_year = |it: &str| it.len() == 4 && (it.starts_with("19") || it.starts_with("20"));
        let dated = runs().count() >= 3 && runs().any(is_year) && value.contains(['-', '.', '/']);
        runs().next()?;
        if (dated || value.contains(':')) && has_only("-./:+, TZAPMapmUhrгода") {
            return match value::date(value, None, self.now) {
                Some((date, Some(time))) => Some(self.date_and_time(date, time)),
                Some((date, None)) => Some(self.date(date)),
                None if dated => None,
                None => self.words(value, ValueFormat::Time),
            };
        }
        let is_code = if has_only("") {
            value.len() >= CODE_DIGIT_COUNT_MIN || (value.len() > 1 && value.starts_with('0'))
        } else {
            value.starts_with(['+', '0']) && has_only("+ ()-/")
        };
        let is_reference = value.contains(|it: char| it.is_ascii_uppercase())
            && value.chars().all(|it| it.is_ascii_digit() || it.is_ascii_uppercase() || it == '-');
        match self.words(value, ValueFormat::Number).or_else(|| self.amount(value, None)) {
            None if is_reference => self.words(value, ValueFormat::Spell),
            _ if is_code => self.words(value, ValueFormat::Spell),
            words => words,
        }
    }

    fn amount(self, value: &str, expected: Option<Currency>) -> Option<String> {
        let value::Amount { micros, currency, decimals } = value::amount(value, expected, self.language)?;
        Some(self.say(Value::Amount { micros, currency: currency.as_str(), decimals }))
    }

    fn date(self, date: Date) -> String {
        let year = Some(date.year()).filter(|it| self.names_year || *it != self.now.year());
        self.say(Value::Date { year, month: date.month(), day: date.day() })
    }

    fn time(self, time: Time) -> String {
        self.say(Value::Time { hour: time.hour(), minute: time.minute() })
    }

    fn date_and_time(self, date: Date, time: Time) -> String {
        let at = match self.language {
            Language::English | Language::AmericanEnglish => "at",
            Language::German => "um",
            Language::Russian => "в",
        };
        let date = format!("{} {at} ", Sentence { after: "", ..self }.date(date));
        format!("{date}{}", Sentence { before: &date, ..self }.time(time))
    }

    fn say(self, value: Value<'_>) -> String {
        self.language.words(value, self.before, self.after)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(language: &str, cases: &[(&str, &str, &str)]) {
        let now: ZonedDateTime = "2027-01-05T12:00[Europe/Berlin]".parse().unwrap();
        let said = |(text, value, _): &(&str, &str, &str)| {
            fill(&PromptText::parse(text).unwrap(), language, &now, |it| {
                it.names("x").then(|| (*value).to_owned())
            })
        };
        let wrong: Vec<_> = cases.iter().map(|it| (it, said(it))).filter(|(it, said)| it.2 != said).collect();
        assert!(wrong.is_empty(), "{wrong:#?}");
    }

    #[test]
    fn a_value_is_read_by_its_look() {
        check(
            "en",
            &[
                ("on {x}", "2027-03-26", "on the twenty-sixth of March"),
                ("on {x}", "26.03.2028", "on the twenty-sixth of March twenty twenty-eight"),
                ("on {x}", "2027-03-26 00:00:00", "on the twenty-sixth of March"),
                ("on {x}", "26/03/2027 14:30", "on the twenty-sixth of March at two thirty PM"),
                ("at {x}", "9:15 pm", "at nine fifteen PM"),
                ("{x}", "1,250", "one thousand two hundred and fifty"),
                ("{x}", "€12.50", "twelve euros and fifty cents"),
                ("{x}", "0471", "zero, four, seven, one"),
                ("{x}", "+49 30 1", "plus, four, nine, three, zero, one"),
                ("{x}", "XB12", "X, B, one, two"),
                ("{x}", "3 bed", "3 bed"),
                ("{x}", "Augustenstraße 12, 2027", "Augustenstraße 12, 2027"),
                ("Dear {x}{y}.", " Anna  Berg ", "Dear Anna Berg."),
            ],
        );
    }

    #[test]
    fn a_format_decides_and_an_ambiguous_date_is_not_guessed() {
        check(
            "en",
            &[
                ("{x:date}", "03/04/2027", "03/04/2027"),
                ("{x:dmy}", "03/04/2027", "the third of April"),
                ("{x:mdy}", "03/04/2027", "the fourth of March"),
                ("{x:time}", "03/04/2027 09:30", "nine thirty AM"),
                ("{x:date}", "46472", "the twenty-sixth of March"),
                ("{x:EUR}", "12.299999999999999", "twelve euros and thirty cents"),
                ("{x:EUR}", "£2", "two pounds"),
                ("{x:EUR}", "on request", "on request"),
                ("{x:number}", "1000000", "one million"),
                ("{x:spell}", "47", "four, seven"),
                ("{x:text}", "2027-03-26", "2027-03-26"),
            ],
        );
        check("fr", &[("{x:EUR} le {y}", "12,50", "12,50 EUR le "), ("{x:spell}", "A-7", "A, 7")]);
    }

    #[test]
    fn utc_is_said_in_the_operator_s_zone_and_other_offsets_as_written() {
        check(
            "en-us",
            &[
                ("{x}", "2027-03-26T23:30:00Z", "March twenty-seventh at twelve thirty AM"),
                ("{x}", "2027-03-26T23:30:00-05:00", "March twenty-sixth at eleven thirty PM"),
                ("{x}", "2027-03-26T00:00:00.000Z", "March twenty-sixth"),
            ],
        );
    }

    #[test]
    fn german_and_russian_values_fit_their_sentence() {
        check(
            "de",
            &[
                ("am {x}", "26.03.2027", "am sechsundzwanzigsten März"),
                ("um {x} Uhr an", "14:05", "um vierzehn Uhr fünf an"),
                ("um {x} Uhr", "acht", "um acht Uhr"),
                ("{x:EUR}", "1.250", "eintausendzweihundertfünfzig Euro"),
            ],
        );
        check(
            "ru",
            &[
                ("на {x}", "26.03.2027", "на двадцать шестое марта"),
                ("до {x} г.", "26.03.2027", "до двадцать шестого марта две тысячи двадцать седьмого года."),
                ("долг {x:RUB}", "1 021,02", "долг одна тысяча двадцать один рубль две копейки"),
                ("{x}", "5 руб.", "пять рублей"),
            ],
        );
    }

    #[test]
    fn a_small_number_is_no_unix_time() {
        check(
            "en",
            &[
                ("{x:time}", "14.30", "two thirty PM"),
                ("{x:time}", "0930", "nine thirty AM"),
                ("{x:time}", "2pm", "two PM"),
                ("{x:time}", "0.75", "six PM"),
                ("{x:time}", "0.604166667", "two thirty PM"),
                ("{x:time}", "2599", "2599"),
                ("{x:time}", "2027-03-26T00:00:00Z", "one AM"),
                ("{x:date}", "26.03", "the twenty-sixth of March"),
                ("{x:date}", "3 May", "the third of May"),
                ("{x:date}", "01.02.65", "the first of February nineteen sixty-five"),
                ("{x:date}", "1806062400", "the twenty-sixth of March"),
                ("{x:date} {x:time}", "260327", "260327 260327"),
                ("{x:date}", "2027", "2027"),
                ("{x:date}", "26032027", "26032027"),
            ],
        );
        check(
            "de",
            &[
                ("am {x:date}", "Fr, 26.03.2027", "am sechsundzwanzigsten März"),
                ("um {x} Uhr", "14:30 Uhr", "um vierzehn Uhr dreißig"),
            ],
        );
        check(
            "ru",
            &[
                ("{x:date}", "26 марта 2027", "двадцать шестого марта"),
                ("{x}", "03.05.2027 г.", "третьего мая"),
            ],
        );
    }

    #[test]
    fn an_amount_keeps_its_meaning_and_names_its_currency_once() {
        check(
            "en",
            &[
                ("{x:EUR}", "1.250 €", "one thousand two hundred and fifty euros"),
                ("{x:JPY}", "-1.251", "minus one thousand two hundred and fifty-one yen"),
                ("{x:EUR}", "1.799", "one point seven nine nine euros"),
                ("{x:EUR}", "1,799", "one thousand seven hundred and ninety-nine euros"),
                ("{x:USD}", ".50", "fifty cents"),
                ("Pay ${x} now", "12.50", "Pay twelve dollars and fifty cents now"),
                ("Pay ${x:CAD}", "2", "Pay two Canadian dollars"),
                ("Pay ${x}", "later", "Pay $later"),
                ("{x}", "2 BOX", "2 BOX"),
                ("{x}", "10-12", "10-12"),
            ],
        );
        check(
            "de",
            &[
                ("{x:EUR} Euro.", "12,-", "zwölf Euro."),
                ("{x} €", "2,50", "zwei Euro und fünfzig Cent"),
                ("{x:EUR}", "1,5 Mio", "1,5 Mio"),
            ],
        );
        check("ru", &[("Оплатите {x:RUB}", "1 000,00 RUR", "Оплатите одну тысячу рублей")]);
    }

    #[test]
    fn a_value_is_never_markup_or_a_template_and_is_bounded() {
        check(
            "en",
            &[
                ("Hi {x}", "[[h@l'oU]] <break/>\u{1}9A {x}", "Hi h@l'oU break/ 9A x"),
                ("{x}", &"a".repeat(900), &"a".repeat(200)),
            ],
        );
    }
}
