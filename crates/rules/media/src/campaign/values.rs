//! Speaks a lead's value with the standard prompts `digits/…` and `letters/…`.

use std::collections::BTreeMap;

/// The most characters of a value that are spelt.
const SPELT_LEN_MAX: usize = 40;

/// The prompts for `lead/COLUMN` and `lead/spell/COLUMN`; `None` for any other prompt. A column that the lead lacks is silence.
///
/// A date, a time of day and a number are read as such. That takes English word order, so in other languages they are spelt too.
pub fn spoken_value(prompt: &str, values: &BTreeMap<String, String>, language: &str) -> Option<Vec<String>> {
    let name = prompt.strip_prefix("lead/")?;
    let (column, spell) = name.strip_prefix("spell/").map_or((name, false), |column| (column, true));
    let named = |key: &String| key.trim().replace(' ', "_").eq_ignore_ascii_case(column);
    let text = values.iter().find(|(key, _)| named(key)).map_or("", |(_, text)| text.trim());
    let reads = !spell && matches!(language, "" | "en");
    let read = reads.then(|| date(text).or_else(|| time(text)).or_else(|| amount(text))).flatten();
    Some(read.unwrap_or_else(|| spelt(text)))
}

fn word(name: impl std::fmt::Display) -> String {
    format!("digits/{name}")
}

fn whole(text: &str) -> Option<u32> {
    text.parse().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
}

fn spelt(text: &str) -> Vec<String> {
    let prompt = |it: char| match it.to_ascii_lowercase() {
        digit @ '0'..='9' => Some(word(digit)),
        letter @ 'a'..='z' => Some(format!("letters/{letter}")),
        _ => None,
    };
    text.chars().filter_map(prompt).take(SPELT_LEN_MAX).collect()
}

fn cardinal(number: u32) -> Vec<String> {
    let unit = [(1_000_000, "million"), (1_000, "thousand"), (100, "hundred")]
        .into_iter()
        .find(|(unit, _)| number >= *unit);
    let (mut words, rest) = match unit {
        Some((unit, name)) => ([cardinal(number / unit), vec![word(name)]].concat(), number % unit),
        None if number > 20 => (vec![word(number / 10 * 10)], number % 10),
        None => (vec![word(number)], 0),
    };
    if rest > 0 {
        words.extend(cardinal(rest));
    }
    words
}

/// `2027-03-26` or `26.03.2027`, as month and day.
fn date(text: &str) -> Option<Vec<String>> {
    let (month, day) = match text.split(['-', '.']).collect::<Vec<_>>()[..] {
        [year, month, day] | [day, month, year] if year.len() == 4 => (whole(month)?, whole(day)?),
        _ => return None,
    };
    let day = match day {
        1..=20 | 30 => vec![word(format!("h-{day}"))],
        21..=31 => vec![word(day / 10 * 10), word(format!("h-{}", day % 10))],
        _ => return None,
    };
    (1..=12).contains(&month).then(|| [vec![word(format!("mon-{}", month - 1))], day].concat())
}

/// `14:05`, on the twelve-hour clock.
fn time(text: &str) -> Option<Vec<String>> {
    let (hour, minute) = text.split_once(':')?;
    let (hour, minute) = (whole(hour).filter(|it| *it < 24)?, whole(minute).filter(|it| *it < 60)?);
    let minutes = match minute {
        0 => Vec::new(),
        1..=9 => vec![word("oh"), word(minute)],
        _ => cardinal(minute),
    };
    Some(
        [cardinal((hour + 11) % 12 + 1), minutes, vec![word(if hour < 12 { "a-m" } else { "p-m" })]].concat(),
    )
}

/// `1250` or `12.50`. With a leading zero it is a code, and is spelt.
fn amount(text: &str) -> Option<Vec<String>> {
    let (units, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let number =
        whole(units).filter(|it| *it < 1_000_000_000 && (units.len() == 1 || !units.starts_with('0')))?;
    let mut words = cardinal(number);
    if !fraction.is_empty() {
        // Three digits may be thousands as well as a fraction.
        whole(fraction).filter(|_| fraction.len() <= 2)?;
        words.push("letters/dot".to_owned());
        words.extend(spelt(fraction));
    }
    Some(words)
}
