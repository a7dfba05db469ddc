//! Recognises the language of a text by its letter trigrams.

use trunkline_model::facts::InboxRule;
use whatlang::{Detector, Lang};

/// A greeting stays below it. `docs/configure/inbox-rules.md` has the share of mistakes.
const CONFIDENCE_MIN: f64 = 0.3;
/// So many Cyrillic words decide the script, if they are a quarter of all.
const CYRILLIC_COUNT_MIN: usize = 3;

/// The code of ISO 639-1; `None` if the text is too short to tell.
pub(crate) fn of(text: &str) -> Option<&'static str> {
    let above_signature = text.lines().take_while(|it| it.trim_end() != "--");
    // Links and addresses read as English.
    let mut words: Vec<&str> = above_signature
        .flat_map(str::split_whitespace)
        .filter(|it| !it.contains("://") && !it.contains('@'))
        .collect();
    // So do the names of products and the footers of phones in a Cyrillic text.
    let is_cyrillic = |word: &&str| word.contains(|it| ('\u{400}'..='\u{4ff}').contains(&it));
    let cyrillic_count = words.iter().copied().filter(is_cyrillic).count();
    let cyrillic = cyrillic_count >= CYRILLIC_COUNT_MIN && 4 * cyrillic_count >= words.len();
    words.retain(|it| !cyrillic || is_cyrillic(it));
    let text = words.join(" ").to_lowercase();
    let known = InboxRule::LANGUAGES.iter().filter_map(|it| Lang::from_code(it.1)).collect();
    let found = Detector::with_allowlist(known).detect(&text)?;
    // Trigrams take many short Russian texts for its neighbours, whose letters say more. Bulgarian has none of its own, but uses `ъ` often.
    let has = |letters: &str| text.contains(|it| letters.contains(it));
    if cyrillic && !has("іїєґђјљњћџўәғқңөұүһ") && (has("ыэё") || !has("ъ") && !found.is_reliable())
    {
        return Some("ru");
    }
    let code = (found.confidence() >= CONFIDENCE_MIN).then(|| found.lang().code())?;
    InboxRule::LANGUAGES.iter().find(|it| it.1 == code).map(|it| it.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_has_a_language_and_a_greeting_has_none() {
        assert!(InboxRule::LANGUAGES.iter().all(|it| Lang::from_code(it.1).is_some()));
        for (text, language) in [
            (
                "Hallo, wo bleibt meine Bestellung? https://shop.example/orders/where-is-the-parcel",
                Some("de"),
            ),
            ("Bonjour, où est ma commande ?", Some("fr")),
            ("I ordered a kettle last week and it has not arrived yet.", Some("en")),
            ("Здравствуйте, я оплатила заказ на прошлой неделе, но он ещё не пришёл.", Some("ru")),
            ("Доброго дня, де моє замовлення?", Some("uk")),
            ("Где мой заказ? Жду уже неделю.\n\nSent from my iPhone", Some("ru")),
            ("Не включается мой Samsung Galaxy Watch Ultra, ошибка Bluetooth connection failed", Some("ru")),
            ("Здравейте, къде е моята поръчка? Чакам я от една седмица.", Some("bg")),
            (
                "Ich möchte meine Rechnung ändern\n-- \nThis message is confidential and is meant for the named recipient only.",
                Some("de"),
            ),
            ("Thanks", None),
            ("Order 123456 refund", None),
            ("", None),
        ] {
            assert_eq!(of(text), language, "{text}");
        }
    }
}
