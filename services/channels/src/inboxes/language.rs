//! Recognises the language of a text by its letter trigrams.

use trunkline_model::facts::InboxRule;
use whatlang::{Detector, Lang, Script};

/// A greeting stays below it. `docs/configure/inbox-rules.md` has the share of mistakes.
const CONFIDENCE_MIN: f64 = 0.3;

/// The code of ISO 639-1; `None` if the text is too short to tell.
pub(crate) fn of(text: &str) -> Option<&'static str> {
    let known = InboxRule::LANGUAGES.iter().filter_map(|it| Lang::from_code(it.1)).collect();
    // Links and addresses read as English.
    let words: Vec<&str> =
        text.split_whitespace().filter(|it| !it.contains("://") && !it.contains('@')).collect();
    let text = words.join(" ").to_lowercase();
    let found = Detector::with_allowlist(known).detect(&text)?;
    // Trigrams take many short Russian texts for Bulgarian. Only Russian has these letters, and lacks `і`.
    if found.script() == Script::Cyrillic && text.contains(['ы', 'э', 'ё']) && !text.contains('і') {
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
            ("Thanks", None),
            ("Order 123456 refund", None),
            ("", None),
        ] {
            assert_eq!(of(text), language, "{text}");
        }
    }
}
