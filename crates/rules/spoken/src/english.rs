//! British and American English.

use crate::currency::{Currency, inflect};
use crate::number::{Decimal, groups};
use crate::sentence::Sentence;
use crate::{Grammar, join, nth_word, word};

const ONES: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen \
    sixteen seventeen eighteen nineteen";
const TENS: &str = "ten twenty thirty forty fifty sixty seventy eighty ninety";
const SCALES: &str = "thousand million billion trillion";
const MONTHS: &str = "January February March April May June July August September October November December";

pub(crate) struct English {
    pub sentence: Sentence,
    pub american: bool,
}

impl Grammar for English {
    const MINUS: &str = "minus";
    const AND: &str = "and";

    fn names(currency: &Currency) -> [&'static str; 2] {
        currency.english
    }

    fn quantity(&self, number: Decimal, noun: &str) -> String {
        let point = if number.places > 0 { "point" } else { "" };
        let noun = join(inflect(noun, number != Decimal::whole(1)));
        join([&self.cardinal(number.whole), point, &join(number.decimals().map(Self::digit)), &noun])
    }

    fn date(&self, year: Option<u64>, month: u64, day: u64) -> String {
        let (day, month) = (ordinal(day), nth_word(MONTHS, month));
        let date = match (self.sentence.preceded_by("the"), self.american) {
            (true, _) => join([&day, "of", month]),
            (false, false) => join(["the", &day, "of", month]),
            (false, true) => join([month, &day]),
        };
        // The comma keeps the day and the year from sounding like one number.
        let comma = if self.american { "," } else { "" };
        year.map_or(date.clone(), |year| format!("{date}{comma} {}", self.year(year)))
    }

    fn time(&self, hour: u64, minute: u64) -> String {
        // espeak-ng spells "AM", but reads the first letter of "A M" as the article.
        let half = match hour {
            _ if self.sentence.followed_by("am a.m pm p.m o'clock o’clock") => "",
            0..12 => "AM",
            _ => "PM",
        };
        join([word(ONES, (hour + 11) % 12 + 1), &pair(minute % 100), half])
    }

    fn digit(digit: u64) -> &'static str {
        word(ONES, digit)
    }

    fn symbols(&self) -> [&'static str; 8] {
        [
            "dash",
            "plus",
            "slash",
            "dot",
            "at",
            "underscore",
            if self.american { "pound" } else { "hash" },
            "star",
        ]
    }

    fn letter(&self, letter: char, last: bool) -> String {
        match letter.to_ascii_uppercase() {
            // Without a pause before the next word, espeak-ng reads the letter as the article.
            'A' if last && self.sentence.continues() => "A,".to_owned(),
            letter => letter.to_string(),
        }
    }
}

impl English {
    fn cardinal(&self, number: u64) -> String {
        if number == 0 {
            return "zero".to_owned();
        }
        join(groups(number).map(|(group, power)| {
            let (hundreds, rest) = (group / 100, group % 100);
            let and = !self.american && rest > 0 && (hundreds > 0 || power == 0 && number > 1_000);
            let hundreds =
                if hundreds > 0 { format!("{} hundred", word(ONES, hundreds)) } else { String::new() };
            join([
                hundreds.as_str(),
                if and { "and" } else { "" },
                &below_hundred(rest),
                nth_word(SCALES, power),
            ])
        }))
    }

    /// `nineteen oh five`, `two thousand and five`, `twenty twenty-seven`.
    fn year(&self, year: u64) -> String {
        match (year / 100, year % 100) {
            _ if !(1_000..10_000).contains(&year) || year % 1_000 < 10 => self.cardinal(year),
            (century, 0) => format!("{} hundred", below_hundred(century)),
            (century, rest) => join([below_hundred(century), pair(rest)]),
        }
    }
}

/// Empty for 0.
fn below_hundred(number: u64) -> String {
    match (number, number % 10) {
        (1..20, _) => word(ONES, number).to_owned(),
        (_, 0) => nth_word(TENS, number / 10).to_owned(),
        (_, ones) => format!("{}-{}", nth_word(TENS, number / 10), word(ONES, ones)),
    }
}

/// The last two digits of a time or a year: `oh five`.
fn pair(number: u64) -> String {
    join([if (1..10).contains(&number) { "oh" } else { "" }, &below_hundred(number)])
}

fn ordinal(day: u64) -> String {
    let cardinal = below_hundred(day % 100);
    let endings = [
        ("one", "first"),
        ("two", "second"),
        ("three", "third"),
        ("ve", "fth"),
        ("ht", "hth"),
        ("nine", "ninth"),
        ("ty", "tieth"),
    ];
    let irregular =
        endings.iter().find_map(|(from, to)| Some(format!("{}{to}", cardinal.strip_suffix(from)?)));
    irregular.unwrap_or_else(|| format!("{cardinal}th"))
}
