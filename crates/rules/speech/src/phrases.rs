//! Finds a phrase in a transcript that has errors.

use trunkline_search::{words, words_of_lines};

/// Words that reverse a sentence, in English, German, French, Spanish and Russian.
const NEGATIONS: [&str; 18] = [
    "no",
    "not",
    "never",
    "cannot",
    "cant",
    "dont",
    "doesnt",
    "isnt",
    "wont",
    "nicht",
    "nie",
    "kein",
    "keine",
    "pas",
    "jamais",
    "nunca",
    "не",
    "никогда",
];

/// The line of one speaker in which a phrase begins. One word in five may be wrong, missing or added, but no negation.
///
/// Source: Sellers (1980), the edit distance to the closest substring, over words.
pub fn find_phrase(lines: &[&str], phrase: &str) -> Option<usize> {
    let wanted = words(phrase);
    let cost = |word: &str| if NEGATIONS.contains(&word) { wanted.len() } else { 1 };
    // For each prefix of the phrase: its least distance to text that ends here, and the line in which that text begins.
    let mut column = vec![(0, 0)];
    for (index, expected) in wanted.iter().enumerate() {
        column.push((column[index].0 + cost(expected), 0));
    }
    let mut best = None;
    for (line, word) in words_of_lines(lines) {
        let mut diagonal = (0, line);
        column[0] = diagonal;
        for (index, expected) in wanted.iter().enumerate() {
            let (added, missing) = (cost(&word), cost(expected));
            let replaced = (diagonal.0 + if *expected == word { 0 } else { added.max(missing) }, diagonal.1);
            diagonal = column[index + 1];
            column[index + 1] = replaced
                .min((diagonal.0 + added, diagonal.1))
                .min((column[index].0 + missing, column[index].1));
        }
        let found = column[wanted.len()];
        best = Some(best.map_or(found, |it: (usize, usize)| it.min(found)));
    }
    best.filter(|(distance, _)| !wanted.is_empty() && *distance <= wanted.len() / 5).map(|(_, line)| line)
}
