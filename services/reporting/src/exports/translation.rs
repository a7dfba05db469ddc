//! The headings and codes of exports in the portal's languages.

use std::collections::BTreeMap;

/// In the order of the columns of `translations.tsv`.
pub(super) const LANGUAGES: [&str; 2] = ["en", "ru"];

/// A heading has the name of its column as the key, and a code has `COLUMN.CODE`.
const TRANSLATIONS: &str = include_str!("translations.tsv");

/// The texts of one language, by column and code. A heading has an empty code.
pub(super) struct Translation(BTreeMap<&'static str, BTreeMap<&'static str, &'static str>>);

impl Translation {
    pub(super) fn of(language: &str) -> Option<Self> {
        let place = LANGUAGES.iter().position(|it| *it == language)?;
        let mut texts = BTreeMap::<_, BTreeMap<_, _>>::new();
        for mut cells in TRANSLATIONS.lines().map(|line| line.split('\t')) {
            if let (Some(key), Some(text)) = (cells.next(), cells.nth(place)) {
                let (column, code) = key.split_once('.').unwrap_or((key, ""));
                texts.entry(column).or_default().insert(code, text);
            }
        }
        Some(Self(texts))
    }

    pub(super) fn heading(&self, column: &str) -> Option<&'static str> {
        self.code(column, "")
    }

    pub(super) fn code(&self, column: &str, code: &str) -> Option<&'static str> {
        self.0.get(column)?.get(code).copied()
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::contact::Origin;
    use trunkline_model::facts::{CompletionResult, FlowOutReason};
    use trunkline_model::vocabulary::{Channel, ContactEndCause, TermMetric, TermPeriod};
    use trunkline_work::WorkActivity;

    use super::*;

    #[test]
    fn every_code_has_a_text_in_every_language() {
        let codes: [(&str, &[&str]); 8] = [
            ("channel", &Channel::ALL.map(|it| it.as_str())),
            ("flow_out_reason", &FlowOutReason::ALL.map(|it| it.as_str())),
            ("cause", &ContactEndCause::ALL.map(|it| it.as_str())),
            ("origin", &Origin::ALL.map(|it| it.as_str())),
            ("completion_result", &CompletionResult::ALL.map(|it| it.as_str())),
            ("activity", &WorkActivity::ALL.map(|it| it.as_str())),
            ("metric", &TermMetric::ALL.map(|it| it.as_str())),
            ("period", &TermPeriod::ALL.map(|it| it.as_str())),
        ];
        for language in LANGUAGES {
            let translation = Translation::of(language).unwrap();
            for (column, codes) in codes {
                for code in codes {
                    assert!(translation.code(column, code).is_some(), "{language}: {column}.{code}");
                }
            }
        }
    }
}
