//! Splits a text into words.

/// The words of a text in lower case, without punctuation. `Don't` is `dont`, and `ё` is `е`.
pub fn words(text: &str) -> Vec<String> {
    let plain = text.to_lowercase().replace(['\'', '’'], "").replace('ё', "е");
    plain.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).map(str::to_owned).collect()
}

/// The words of consecutive lines, each with the index of its line.
pub fn words_of_lines(lines: &[&str]) -> Vec<(usize, String)> {
    lines
        .iter()
        .enumerate()
        .flat_map(|(index, line)| words(line).into_iter().map(move |it| (index, it)))
        .collect()
}
