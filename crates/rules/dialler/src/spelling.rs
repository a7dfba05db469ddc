//! Compares what people write with lists of known words.

pub(crate) fn is_among(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|it| it == word)
}

/// In lower case, without digits, blanks and punctuation.
pub(crate) fn letters(text: &str) -> String {
    text.chars().filter(|it| it.is_alphabetic()).flat_map(char::to_lowercase).collect()
}
