//! German.

use crate::currency::{Currency, inflect};
use crate::number::{Decimal, groups};
use crate::sentence::Sentence;
use crate::{Grammar, join, nth_word, word};

const ONES: &str = "null eins zwei drei vier fünf sechs sieben acht neun zehn elf zwölf dreizehn vierzehn fünfzehn \
    sechzehn siebzehn achtzehn neunzehn";
const TENS: &str = "zehn zwanzig dreißig vierzig fünfzig sechzig siebzig achtzig neunzig";
const SCALES: &str = "Million/Millionen Milliarde/Milliarden Billion/Billionen";
const MONTHS: &str = "Januar Februar März April Mai Juni Juli August September Oktober November Dezember";
const WEEKDAYS: &str = "montag, dienstag, mittwoch, donnerstag, freitag, samstag, sonnabend, sonntag,";

/// After these words the day of a date ends in "-ten".
const OBLIQUE: &str = "am vom zum dem den ab seit bis beim von für vor nach";
const DATIVE: &str = "von mit ab bei aus zu nach seit unter";
const ACCUSATIVE: &str = "für um gegen ohne über auf";

/// Nouns that are not masculine, by their beginning.
const FEMININE: [&str; 7] = ["Krone", "Kopeke", "Rupie", "Griwna", "Öre", "Milli", "Billi"];
const NEUTER: &str = "Pfund";

pub(crate) struct German {
    pub sentence: Sentence,
}

impl Grammar for German {
    const MINUS: &str = "minus";
    const AND: &str = "und";

    fn names(currency: &Currency) -> [&'static str; 2] {
        currency.german
    }

    fn quantity(&self, number: Decimal, noun: &str) -> String {
        if number.places == 0 && !noun.is_empty() {
            return self.counted(number.whole, noun);
        }
        let comma = if number.places > 0 { "Komma" } else { "" };
        let decimals = join(number.decimals().map(Self::digit));
        join([&self.cardinal(number.whole, "eins"), comma, &decimals, &self.noun(noun, true)])
    }

    fn date(&self, year: Option<u64>, month: u64, day: u64) -> String {
        let stem = match day {
            1 => "ers".to_owned(),
            3 => "drit".to_owned(),
            7 => "sieb".to_owned(),
            8 => "ach".to_owned(),
            ..20 => word(ONES, day).to_owned(),
            _ => below_thousand(day, "ein") + "s",
        };
        // The preposition of "am Montag, 26. März" stands before the weekday.
        let skip = usize::from(
            self.sentence.preceded_by(WEEKDAYS) || self.sentence.preceded_by("spätestens einschließlich"),
        );
        let ending = match self.sentence.preceded_by("der") {
            true => "te",
            false if self.sentence.preceded_at(skip, OBLIQUE) => "ten",
            false => "ter",
        };
        let year = year.map_or_else(String::new, |year| match year {
            1_100..2_000 => {
                format!("{}hundert{}", word(ONES, year / 100), below_thousand(year % 100, "eins"))
            }
            _ => self.cardinal(year, "eins"),
        });
        join([&(stem + ending), nth_word(MONTHS, month), &year])
    }

    fn time(&self, hour: u64, minute: u64) -> String {
        let hour = self.cardinal(hour, "ein");
        match (self.sentence.followed_by("uhr"), minute) {
            (false, _) => join([&hour, "Uhr", &below_thousand(minute, "eins")]),
            (true, 0) => hour,
            // The sentence has its own "Uhr", which only the hour can precede.
            (true, 1) => format!("eine Minute nach {hour}"),
            (true, _) => format!("{} Minuten nach {hour}", below_thousand(minute, "eine")),
        }
    }

    fn digit(digit: u64) -> &'static str {
        word(ONES, digit)
    }

    fn symbols(&self) -> [&'static str; 8] {
        ["Bindestrich", "plus", "Schrägstrich", "Punkt", "ett", "Unterstrich", "Raute", "Stern"]
    }

    fn letter(&self, letter: char, _last: bool) -> String {
        if letter == 'ß' { "Eszett".to_owned() } else { letter.to_uppercase().collect() }
    }
}

impl German {
    /// `one` is the word for a final 1.
    fn cardinal(&self, number: u64, one: &str) -> String {
        if number == 0 {
            return "null".to_owned();
        }
        let millions = groups(number).filter(|(_, power)| *power > 1);
        let millions = join(millions.map(|(group, power)| self.counted(group, word(SCALES, power - 2))));
        let thousands = below_thousand(number / 1_000 % 1_000, "ein");
        let scale = if thousands.is_empty() { "" } else { "tausend" };
        join([millions, thousands + scale + &below_thousand(number % 1_000, one)])
    }

    /// A final 1 is the article of a noun in the singular: `einhundertundeine Krone`.
    fn counted(&self, count: u64, noun: &str) -> String {
        let and = if count % 1_000_000 > 1 { "und" } else { "" };
        let one = format!("{and}ein{}", self.endings(noun).0);
        join([self.cardinal(count, &one), self.noun(noun, count % 100 != 1)])
    }

    fn noun(&self, noun: &str, plural: bool) -> String {
        let ending = match plural {
            true if self.sentence.preceded_by(DATIVE) => "en",
            true => "e",
            false => self.endings(noun).1,
        };
        join(
            inflect(noun, plural)
                .map(|word| word.to_owned() + if word.ends_with("isch") { ending } else { "" }),
        )
    }

    /// The endings of "ein" and of an adjective before a noun in the singular.
    fn endings(&self, noun: &str) -> (&'static str, &'static str) {
        match (FEMININE.iter().any(|it| noun.contains(it)), self.sentence.preceded_by(DATIVE)) {
            (true, true) => ("er", "en"),
            (true, false) => ("e", "e"),
            (false, true) => ("em", "en"),
            _ if noun == NEUTER => ("", "es"),
            _ if self.sentence.preceded_by(ACCUSATIVE) => ("en", "en"),
            _ => ("", "er"),
        }
    }
}

/// Empty for 0. `one` is the word for a final 1.
fn below_thousand(number: u64, one: &str) -> String {
    let prefix = |digit: u64, link: &str| match digit {
        0 => String::new(),
        1 => format!("ein{link}"),
        _ => format!("{}{link}", word(ONES, digit)),
    };
    let rest = match number % 100 {
        0 => String::new(),
        1 => one.to_owned(),
        rest @ 2..20 => word(ONES, rest).to_owned(),
        rest => prefix(rest % 10, "und") + nth_word(TENS, rest / 10),
    };
    prefix(number / 100, "hundert") + &rest
}
