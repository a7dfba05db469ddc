//! The text around a value.

/// In lower case. Punctuation after a word stays on it, so a preposition governs nothing across a full stop.
pub(crate) struct Sentence {
    /// The last three words before the value, the nearest first.
    before: Vec<String>,
    after: String,
}

impl Sentence {
    pub(crate) fn new(before: &str, after: &str) -> Self {
        let bare = |word: &str| word.trim_start_matches(|it: char| !it.is_alphanumeric()).to_lowercase();
        Self {
            before: before.split_whitespace().rev().take(3).map(bare).collect(),
            after: after.split_whitespace().next().unwrap_or("").to_lowercase(),
        }
    }

    /// Whether one of `words`, which spaces separate, stands before the value with `skip` words in between.
    pub(crate) fn preceded_at(&self, skip: usize, words: &str) -> bool {
        self.before.get(skip).is_some_and(|found| words.split(' ').any(|word| word == found))
    }

    pub(crate) fn preceded_by(&self, words: &str) -> bool {
        self.preceded_at(0, words)
    }

    pub(crate) fn followed_by(&self, words: &str) -> bool {
        let found = self.after.trim_end_matches(|it: char| !it.is_alphanumeric());
        words.split(' ').any(|word| word == found)
    }

    /// Whether a word follows the value with no punctuation in between.
    pub(crate) fn continues(&self) -> bool {
        self.after.starts_with(char::is_alphanumeric)
    }
}
