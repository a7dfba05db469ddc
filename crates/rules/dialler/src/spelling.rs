//! Compares what people write with lists of known words.

pub(crate) fn is_among(words: &str, word: &str) -> bool {
    words.contains(word) && words.split_whitespace().any(|it| it == word)
}

/// In lower case, without digits, blanks and punctuation.
pub(crate) fn letters(text: &str) -> String {
    text.chars().filter(|it| it.is_alphabetic()).flat_map(char::to_lowercase).collect()
}

/// In lower case, without accents and apostrophes.
pub(crate) fn plain(text: &str) -> String {
    let mut plain = String::new();
    for letter in text.chars().flat_map(char::to_lowercase) {
        match letter {
            'ä' => plain += "ae",
            'ö' => plain += "oe",
            'ü' => plain += "ue",
            'ß' => plain += "ss",
            'à'..='ã' => plain += "a",
            'ç' => plain += "c",
            'è'..='ë' => plain += "e",
            'ì'..='ï' => plain += "i",
            'ñ' => plain += "n",
            'ò'..='õ' => plain += "o",
            'ù'..='û' => plain += "u",
            'ё' => plain += "е",
            '\'' | '’' => {}
            _ => plain.push(letter),
        }
    }
    plain
}
