//! Finds teams and skills by the names that people type, and makes ids of names.

use std::collections::BTreeMap;

use trunkline_model::text::search_key;
use unicode_normalization::UnicodeNormalization;

use super::sheet::folded;

/// A name with more typing mistakes gets no suggestion.
const MISTAKE_COUNT_MAX: usize = 2;
const SLUG_LEN_MAX: usize = 48;
/// The letters from `а` to `я`.
const RUSSIAN: &str = "a b v g d e zh z i y k l m n o p r s t u f kh ts ch sh shch  y  e yu ya";

/// Ids with their names, by the search key of either.
pub(super) struct Catalogue<'a>(BTreeMap<String, Vec<(&'a str, &'a str)>>);

/// A name without the differences of case, spacing and Unicode form.
pub(super) fn key(text: &str) -> String {
    text.nfkc().collect::<String>().split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

impl<'a> Catalogue<'a> {
    pub(super) fn new(entries: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        let mut all: BTreeMap<String, Vec<(&str, &str)>> = BTreeMap::new();
        for entry in entries {
            all.entry(search_key(&key(entry.1))).or_default().push(entry);
            all.insert(entry.0.to_owned(), vec![entry]);
        }
        Self(all)
    }

    /// The ids that a text names. `е` stands for `ё`, unless a name has the very spelling.
    pub(super) fn find(&self, text: &str) -> Vec<&'a str> {
        let typed = key(text);
        let alike = self.0.get(&search_key(&typed)).into_iter().flatten();
        let exact = alike.clone().any(|(_, name)| key(name) == typed);
        alike.filter(|(_, name)| !exact || key(name) == typed).map(|(id, _)| *id).collect()
    }

    /// The name that a text is probably meant to be.
    pub(super) fn nearest(&self, text: &str) -> Option<&'a str> {
        let typed: Vec<char> = folded(text).chars().take(100).collect();
        let names = self.0.values().flatten().map(|(_, name)| (distance(&typed, &folded(name)), *name));
        names
            .min()
            .filter(|(count, _)| *count <= MISTAKE_COUNT_MAX && *count < typed.len())
            .map(|(_, name)| name)
    }
}

/// The Levenshtein distance.
fn distance(one: &[char], other: &str) -> usize {
    let mut row: Vec<usize> = (0..=one.len()).collect();
    for (index, letter) in other.chars().enumerate() {
        let mut diagonal = std::mem::replace(&mut row[0], index + 1);
        for (at, own) in one.iter().enumerate() {
            let least = (diagonal + usize::from(*own != letter)).min(row[at] + 1).min(row[at + 1] + 1);
            diagonal = std::mem::replace(&mut row[at + 1], least);
        }
    }
    row[one.len()]
}

/// A name as the part of an id after its prefix: `Zoë Groß` is `zoe-gross`. Empty for a script without a transliteration.
pub(crate) fn slug(name: &str) -> String {
    let mut latin = String::new();
    for letter in name.to_lowercase().nfc() {
        match letter {
            'а'..='я' => {
                latin.push_str(RUSSIAN.split(' ').nth(letter as usize - 'а' as usize).unwrap_or_default())
            }
            'ё' => latin.push('e'),
            'ß' => latin.push_str("ss"),
            'ł' => latin.push('l'),
            'ø' => latin.push('o'),
            other => latin.push(other.nfkd().next().filter(char::is_ascii_alphanumeric).unwrap_or(' ')),
        }
    }
    latin.truncate(SLUG_LEN_MAX);
    latin.split_whitespace().collect::<Vec<_>>().join("-")
}
