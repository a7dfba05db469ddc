//! Announcements of queue position and expected wait. Each is assembled from a few prompts, so that a centre can record them
//! itself. Words that depend on a number are in the same prompt as the number.

use trunkline_model::vocabulary::Millis;

/// The highest position that is announced. Callers further back hear that many are ahead of them.
const PLACE_MAX: u32 = 20;
/// The waits that callers are told, in minutes. What lies between is rounded up.
const MINUTES: [i64; 15] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 15, 20, 30, 45, 60];
/// The same in Russian, whose words for one and two depend on what is counted.
const RUSSIAN_MINUTES: [&str; 15] = [
    "одна минута",
    "две минуты",
    "три минуты",
    "четыре минуты",
    "пять минут",
    "шесть минут",
    "семь минут",
    "восемь минут",
    "девять минут",
    "десять минут",
    "пятнадцать минут",
    "двадцать минут",
    "тридцать минут",
    "сорок пять минут",
    "шестьдесят минут",
];

/// The languages for which the texts of these prompts are known.
pub const LANGUAGES: [&str; 3] = ["en", "de", "ru"];

/// The prompts that tell a caller its place, counted from 1.
pub fn place(place: u32) -> Vec<String> {
    match place {
        0 => Vec::new(),
        1..=PLACE_MAX => vec!["say/your-place".to_owned(), format!("say/number-{place}")],
        _ => vec!["say/many-before-you".to_owned()],
    }
}

/// The prompts that tell a caller how long it will probably wait.
pub fn wait(wait: Millis) -> Vec<String> {
    let minutes = (wait.0.max(0) + 59_999) / 60_000;
    match MINUTES.iter().find(|it| **it >= minutes) {
        Some(minutes) => vec!["say/your-wait".to_owned(), format!("say/minutes-{minutes}")],
        None => vec!["say/long-wait".to_owned()],
    }
}

/// The name and the text of every one of these prompts in a language; empty for a language that is not known.
pub fn texts(language: &str) -> Vec<(String, String)> {
    let [place, many, wait, long] = match language {
        "en" => [
            "You are number",
            "Many callers are waiting before you.",
            "Your wait will be about",
            "Your wait will be more than an hour.",
        ],
        "de" => [
            "Sie sind in der Warteschlange auf Platz",
            "Vor Ihnen warten noch viele Anrufer.",
            "Sie warten voraussichtlich noch etwa",
            "Sie warten voraussichtlich noch länger als eine Stunde.",
        ],
        "ru" => [
            "Ваш номер в очереди:",
            "Перед вами ожидает много абонентов.",
            "Примерное время ожидания:",
            "Время ожидания составит более часа.",
        ],
        _ => return Vec::new(),
    };
    let whole = [("your-place", place), ("many-before-you", many), ("your-wait", wait), ("long-wait", long)];
    let whole = whole.into_iter().map(|(name, text)| (format!("say/{name}"), text.to_owned()));
    let numbers = (1..=PLACE_MAX).map(|it| (format!("say/number-{it}"), it.to_string()));
    let minutes = MINUTES.iter().zip(RUSSIAN_MINUTES).map(|(count, russian)| {
        let text = match (language, count) {
            ("en", 1) => "one minute".to_owned(),
            ("en", _) => format!("{count} minutes"),
            ("de", 1) => "eine Minute".to_owned(),
            ("de", _) => format!("{count} Minuten"),
            _ => russian.to_owned(),
        };
        (format!("say/minutes-{count}"), text)
    });
    whole.chain(numbers).chain(minutes).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use trunkline_model::vocabulary::spoken;

    #[test]
    fn waits_are_rounded_up_to_what_can_be_said() {
        let said = |secs| wait(Millis::from_secs(secs)).pop().unwrap();
        let waits = [said(0), said(60), said(61), said(11 * 60), said(3_600), said(3_601)];
        let names = ["minutes-1", "minutes-1", "minutes-2", "minutes-15", "minutes-60", "long-wait"];
        assert_eq!(waits, names.map(|it| format!("say/{it}")));
    }

    /// Otherwise a caller would hear half a sentence.
    #[test]
    fn every_prompt_that_can_be_said_has_a_text_in_every_language() {
        let places = (0..=PLACE_MAX + 1).flat_map(place);
        let said: BTreeSet<String> = places.chain((0..70).flat_map(|it| wait(Millis(it * 60_000)))).collect();
        for language in LANGUAGES {
            let texts = texts(language);
            let names: BTreeSet<String> = texts.iter().map(|(name, _)| name.clone()).collect();
            assert_eq!(names, said, "{language}");
            assert!(texts.iter().all(|(name, text)| !text.is_empty() && spoken(name).is_none()));
        }
        assert!(texts("xx").is_empty());
    }
}
