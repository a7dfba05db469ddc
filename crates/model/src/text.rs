//! How names are searched and sorted.

/// A text in lower case, with `е` for `ё`. Russian is typed with either, and Unicode puts `ё` after `я`.
pub fn search_key(text: &str) -> String {
    // macOS writes `ё` and `й` as a letter and a combining mark.
    text.to_lowercase().replace('ё', "е").replace("е\u{308}", "е").replace("и\u{306}", "й")
}

#[cfg(test)]
mod tests {
    use super::search_key;

    #[test]
    fn keys_follow_the_russian_alphabet_in_any_case_and_unicode_form() {
        assert!(["Егоров", "Ёлкина", "ершов", "Жукова", "Яшин"].map(search_key).is_sorted());
        assert_eq!(search_key("Е\u{308}лкин Андреи\u{306}"), "елкин андрей");
    }
}
