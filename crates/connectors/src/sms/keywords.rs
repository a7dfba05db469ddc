//! The words that opt out of messages: those of 47 CFR 64.1200(a)(10), and a few more. Case and punctuation do not count (CTIA Messaging
//! Principles and Best Practices, 5.1.3). A word within an ordinary sentence is no opt-out.

/// `optout` also stands for "opt out" and "opt me out".
const STOP: [&str; 7] = ["stop", "stopall", "stopp", "стоп", "revoke", "unsubscribe", "optout"];
/// With any more words, these are usually about an order or a contract.
const CANCEL: [&str; 3] = ["cancel", "end", "quit"];
const START: [&str; 3] = ["start", "unstop", "старт"];
const COURTESY: [&str; 10] =
    ["please", "pls", "thanks", "thank", "you", "thx", "bitte", "danke", "пожалуйста", "спасибо"];
/// What may stand beside a word of [`STOP`], as in "stop sending me these texts".
const OBJECTS: [&str; 10] =
    ["all", "me", "now", "these", "texting", "messaging", "sending", "texts", "messages", "sms"];

/// Whether a text opts out of messages (`true`) or into them again (`false`).
pub fn opt_out(text: &str) -> Option<bool> {
    let text = text.trim().chars().map(half_width).collect::<String>().to_lowercase();
    let whole = words(&text);
    if START.contains(&whole.trim()) {
        return Some(false);
    }
    let end = [". ", "! ", "\n"].iter().filter_map(|it| text.find(*it)).min().unwrap_or(text.len());
    (consists_of(&whole, &CANCEL, &[])
        || consists_of(&whole, &STOP, &OBJECTS)
        || consists_of(&words(&text[..end]), &STOP, &OBJECTS))
    .then_some(true)
}

/// East Asian keyboards type ASCII as its full-width forms.
fn half_width(character: char) -> char {
    match character {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(character) - 0xfee0).unwrap_or(character),
        _ => character,
    }
}

/// The words of a text, each between spaces.
fn words(text: &str) -> String {
    let words: Vec<&str> = text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect();
    format!(" {} ", words.join(" ")).replace(" opt me out ", " optout ").replace(" opt out ", " optout ")
}

fn consists_of(words: &str, keywords: &[&str], others: &[&str]) -> bool {
    let mut rest = words.split_whitespace().filter(|it| !COURTESY.contains(it) && !others.contains(it));
    rest.next().is_some_and(|it| keywords.contains(&it)) && rest.all(|it| keywords.contains(&it))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keyword_counts_in_any_case_and_punctuation_but_not_within_a_sentence() {
        let stops = "STOP|ＳＴＯＰ|quit|End.|REVOKE|opt out|Cancel|unsubscribe|Opt-out|OPTOUT|STOP ALL| \"Stop\"!!|Стоп|Stop. Thank you|\
            cancel, thanks|Please opt me out|stop texting me|STOP! I never asked for this|Thanks. Stop";
        let sentences = "cancel my order please|stop sending the wrong size|don't stop|Cancel. I chose the wrong size|cancel all|\
            Stop, that is my old address|Where is the bus stop?|stop.example is down|thank you|start the return|";
        for (texts, expected) in
            [(stops, Some(true)), ("START|Unstop!|старт", Some(false)), (sentences, None)]
        {
            for text in texts.split('|') {
                assert_eq!(opt_out(text), expected, "{text}");
            }
        }
    }
}
