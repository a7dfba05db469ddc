//! Fills the placeholders of a prompt's text. Dates and amounts are read as imports read them, and written out in words, because
//! engines get their grammar wrong.

use jiff::Zoned;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::temporal::Pieces;
use trunkline_model::facts::{Placeholder, PromptText, TextPart, ValueFormat};
use trunkline_model::vocabulary::Currency;
use trunkline_spoken::{Language, Value};
use trunkline_tables::amount::{AmountError, WrittenAmount};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{DateOrder, DecimalMark, Notation};

/// The rest of a longer value is not spoken.
const VALUE_CHAR_COUNT_MAX: usize = 200;
/// From this length on, bare digits are taken for a telephone or customer number.
const CODE_DIGIT_COUNT_MIN: usize = 7;
/// What authors write after a time or a date, and the word for it that the value's own words have already.
const UNITS: [(&str, &str); 3] = [("Uhr", "Uhr"), ("года", "года"), ("г", "года")];

/// The text with each placeholder replaced by its value in words; by nothing when there is no value. `now` gives the zone in which
/// UTC times are said, and the year that dates leave out.
pub fn fill(
    text: &PromptText<'_>,
    language: &str,
    now: &Zoned,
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
        let unit = UNITS.iter().find_map(|(written, said)| {
            let rest = next.trim_start().strip_prefix(written)?;
            (!rest.starts_with(char::is_alphanumeric)).then_some((rest, *said))
        });
        let words = match Language::of(language) {
            Some(language) => {
                let names_year = unit.is_some_and(|(_, said)| said == "года");
                let after = unit.map_or(next, |(rest, _)| rest);
                Sentence { language, before: &filled, after, names_year, now }
                    .words(&value, placeholder.format)
            }
            None => unworded(&value, placeholder.format),
        };
        if let Some((rest, _)) = unit.filter(|(_, said)| words.as_ref().is_some_and(|it| it.contains(said))) {
            skipped_len = next.len() - rest.len();
        }
        filled.push_str(words.as_deref().unwrap_or(&value));
    }
    filled
}

/// An invented value for a preview.
pub fn example(placeholder: Placeholder<'_>, now: &Zoned) -> String {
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
    now: &'a Zoned,
}

impl Sentence<'_> {
    /// `None` when the value is not of the format, or has two meanings. It is then spoken as it is written.
    fn words(self, value: &str, format: ValueFormat) -> Option<String> {
        let date = |order| Some(self.date(self.read_moment(value, order)?.0?));
        match format {
            ValueFormat::Auto => self.by_its_look(value),
            ValueFormat::Text => None,
            ValueFormat::Date => date(None),
            ValueFormat::DayFirstDate => date(Some(DateOrder::Dmy)),
            ValueFormat::MonthFirstDate => date(Some(DateOrder::Mdy)),
            // The order of an ambiguous date makes no difference to its time.
            ValueFormat::Time => {
                let (_, time) = self
                    .read_moment(value, None)
                    .or_else(|| self.read_moment(value, Some(DateOrder::Dmy)))?;
                Some(self.time(time?))
            }
            ValueFormat::Number => {
                let number = self.read_amount(value).filter(|it| it.currency(None) == Ok(None))?;
                Some(self.say(Value::Number(number.micros)))
            }
            ValueFormat::Spell => Some(self.say(Value::Spelt(value))),
            ValueFormat::Amount(currency) => self.amount(value, Some(currency)),
        }
    }

    fn by_its_look(self, value: &str) -> Option<String> {
        let has_only = |marks: &str| value.chars().all(|it| it.is_ascii_digit() || marks.contains(it));
        let runs = || value.split(|it: char| !it.is_ascii_digit()).filter(|it| !it.is_empty());
        let is_year = |it: &str| it.len() == 4 && (it.starts_with("19") || it.starts_with("20"));
        let dated = runs().count() >= 3 && runs().any(is_year) && value.contains(['-', '.', '/']);
        runs().next()?;
        if (dated || value.contains(':')) && has_only("-./:+, TZAPMapm") {
            return match self.read_moment(value, None)? {
                (Some(date), Some(time)) if time != Time::midnight() => Some(self.date_and_time(date, time)),
                (Some(date), _) => Some(self.date(date)),
                (None, time) => Some(self.time(time?)),
            };
        }
        let is_code = if has_only("") {
            value.len() >= CODE_DIGIT_COUNT_MIN || (value.len() > 1 && value.starts_with('0'))
        } else {
            value.starts_with(['+', '0']) && has_only("+ ()-/")
        };
        if is_code {
            return self.words(value, ValueFormat::Spell);
        }
        // Any three letters pass for a currency, but `3 bed` is none.
        let is_word = |it: &str| it.len() == 3 && it.bytes().all(|byte| byte.is_ascii_lowercase());
        let worded = value.split(|it: char| !it.is_alphabetic()).any(is_word);
        let is_reference =
            value.chars().all(|it| it.is_ascii_digit() || it.is_ascii_uppercase() || it == '-');
        match self.words(value, ValueFormat::Number) {
            None if is_reference => self.words(value, ValueFormat::Spell),
            None if !worded => self.amount(value, None),
            number => number,
        }
    }

    fn read_moment(self, value: &str, date_order: Option<DateOrder>) -> Option<(Option<Date>, Option<Time>)> {
        let both = |it: DateTime| (Some(it.date()), Some(it.time()));
        // A written offset is the customer's own. Midnight UTC is how programs write a date without a time.
        if let Ok(written) = Pieces::parse(value)
            && let (Some(time), Some(offset)) = (written.time(), written.to_numeric_offset())
            && (offset.seconds() != 0 || time == Time::midnight())
        {
            return Some(both(written.date().to_datetime(time)));
        }
        Some(match moment("", value, Notation { date_order, decimal_mark: None }).ok()? {
            Moment::Instant(at) => {
                both(self.now.time_zone().to_datetime(jiff::Timestamp::from_millisecond(at.0).ok()?))
            }
            Moment::Local(local, _) => both(local),
            Moment::Date(date) => (Some(date), None),
            Moment::Time(time) => (None, Some(time)),
        })
    }

    /// A mark before exactly three digits is read as the language writes it.
    fn read_amount(self, value: &str) -> Option<WrittenAmount> {
        let mark = match self.language {
            Language::English | Language::AmericanEnglish => DecimalMark::Point,
            Language::Russian if value.contains('.') && !value.contains(',') => DecimalMark::Point,
            Language::German | Language::Russian => DecimalMark::Comma,
        };
        // Spreadsheets and JSON have binary fractions, such as 12.299999999999999.
        let binary =
            value.split_once('.').filter(|(_, fraction)| fraction.len() > 6).and(value.parse::<f64>().ok());
        WrittenAmount::read(&binary.map_or_else(|| value.to_owned(), |it| format!("{it:.6}")), Some(mark))
            .ok()
    }

    fn amount(self, value: &str, expected: Option<Currency>) -> Option<String> {
        let amount = self.read_amount(value)?;
        let currency = match amount.currency(expected).or_else(|_| amount.currency(None)) {
            Err(AmountError::SeveralCurrencies(_, commonest)) => commonest,
            found => found.ok()??,
        };
        Some(self.say(Value::Amount {
            micros: amount.micros,
            currency: currency.as_str(),
            decimals: currency.decimals(),
        }))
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
        let now: Zoned = "2027-01-05T12:00[Europe/Berlin]".parse().unwrap();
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
