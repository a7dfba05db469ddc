//! Tables in the portal's languages.
//!
//! A service keeps its words in a catalogue of tab-separated lines: a key, then a text for each language. A heading has the name of
//! its column as the key, a code has `COLUMN.CODE`, and a sheet has `table.NAME`.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Format, Kind, Table, Value};

/// In the order of a catalogue's columns.
pub const LANGUAGES: [&str; 2] = ["en", "ru"];

/// The texts of one language, by column and code. A heading has an empty code.
#[derive(Clone)]
pub struct Translation(BTreeMap<&'static str, BTreeMap<&'static str, &'static str>>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum LanguageError {
    #[error("language: expected one of en, ru")]
    Unknown,
    #[error("language: only xlsx and csv_spreadsheet have one")]
    FormatForSoftware,
}

impl LanguageError {
    /// The reason that the API gives.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Unknown => "UNKNOWN_LANGUAGE",
            Self::FormatForSoftware => "FORMAT_WITHOUT_LANGUAGE",
        }
    }
}

impl Translation {
    pub fn of(catalogue: &'static str, language: &str) -> Option<Self> {
        let place = LANGUAGES.iter().position(|it| *it == language)?;
        let mut texts = BTreeMap::<_, BTreeMap<_, _>>::new();
        for mut cells in catalogue.lines().map(|line| line.split('\t')) {
            if let (Some(key), Some(text)) = (cells.next(), cells.nth(place).filter(|it| !it.is_empty())) {
                let (column, code) = key.split_once('.').unwrap_or((key, ""));
                texts.entry(column).or_default().insert(code, text);
            }
        }
        Some(Self(texts))
    }

    /// Reads the `language` and `format` of a request. `None` without a language: the file is for software.
    pub fn requested(
        catalogue: &'static str,
        language: &str,
        format: &str,
    ) -> Result<Option<Self>, LanguageError> {
        match (Self::of(catalogue, language), Format::parse(format)) {
            _ if language.is_empty() => Ok(None),
            (None, _) => Err(LanguageError::Unknown),
            (translation, Some(Format::Xlsx | Format::CsvSpreadsheet)) => Ok(translation),
            _ => Err(LanguageError::FormatForSoftware),
        }
    }

    pub fn heading(&self, column: &str) -> Option<&'static str> {
        self.code(column, "")
    }

    pub fn code(&self, column: &str, code: &str) -> Option<&'static str> {
        self.0.get(column)?.get(code).copied()
    }
}

/// A table with its sheet name, headings and codes in words. Without a translation it changes nothing.
pub struct TranslatedTable {
    /// The table as the file has it.
    pub table: Table,
    pub translation: Option<Translation>,
    /// For each column of the file: its place in the rows that come in, and its key unless a user has named it.
    cells: Vec<(usize, Option<&'static str>)>,
}

impl TranslatedTable {
    /// A translation leaves out the columns `software_only`.
    pub fn new(mut table: Table, translation: Option<Translation>, software_only: &[&str]) -> Self {
        let mut cells = Vec::new();
        for (place, column) in std::mem::take(&mut table.columns).into_iter().enumerate() {
            let key = column.key().filter(|_| translation.is_some());
            if key.is_none_or(|it| !software_only.contains(&it)) {
                let heading = key.and_then(|it| translation.as_ref()?.heading(it));
                table.columns.push(heading.map(|it| column.with_title(it)).unwrap_or(column));
                cells.push((place, key));
            }
        }
        table.name = translation.as_ref().and_then(|it| it.code("table", table.name)).unwrap_or(table.name);
        Self { table, translation, cells }
    }

    pub fn row(&self, mut row: Vec<Value>) -> Vec<Value> {
        let Some(translation) = &self.translation else { return row };
        let cell = |&(place, key): &(usize, Option<&str>)| match std::mem::replace(
            &mut row[place],
            Value::Missing,
        ) {
            Value::Text(text) if !text.is_empty() => {
                key.and_then(|it| translation.code(it, &text)).map_or(Value::Text(text), Value::text)
            }
            other => other,
        };
        self.cells.iter().map(cell).collect()
    }

    /// What the catalogue lacks for this table, for the test of each service. Every text column must be listed: in `codes`
    /// with all its codes, or in `verbatim`, with spaces between, if it holds names or users' text.
    pub fn gaps(&self, codes: &[(&str, Vec<&str>)], verbatim: &str) -> Vec<String> {
        let (mut gaps, mut headings) = (Vec::new(), BTreeSet::new());
        if !self.table.name.starts_with(char::is_uppercase) {
            gaps.push(format!("table.{}", self.table.name));
        }
        for (column, (_, key)) in self.table.columns.iter().zip(&self.cells) {
            let (Some(key), Some(translation)) = (*key, &self.translation) else { continue };
            if translation.heading(key).is_none_or(|it| !headings.insert(it)) {
                gaps.push(format!("{key}: a heading of its own"));
            }
            if let Some((_, codes)) = codes.iter().find(|it| it.0 == key) {
                let missing = codes.iter().filter(|it| translation.code(key, it).is_none());
                gaps.extend(missing.map(|code| format!("{key}.{code}")));
            } else if column.kind() == Kind::Text && !verbatim.split(' ').any(|it| it == key) {
                gaps.push(format!("{key}: its codes"));
            }
        }
        gaps
    }
}

/// The codes of an enum, for [`TranslatedTable::gaps`]. One without `ALL` has its variants listed, and a new one stops the build.
#[macro_export]
macro_rules! codes {
    ($name:ident) => { $name::ALL.iter().map(|it| it.as_str()).collect() };
    ($name:ident: $($arm:ident)*) => { $crate::codes!($name: $($arm)* => $name::as_str) };
    ($name:ident: $($arm:ident)* => $code:expr) => {
        [$($name::$arm),*].map(|it| match it { $($name::$arm)|* => $code(it) }).to_vec()
    };
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Column;

    #[test]
    fn a_users_column_is_never_translated_and_what_lacks_a_text_is_named() {
        let ours = ["state", "lead_id", "mood"].map(|it| Column::new(it, Kind::Text));
        let columns = ours.into_iter().chain(["state", "lead_id"].map(Column::titled)).collect();
        let table = Table { name: "leads", columns, time_zone: jiff::tz::TimeZone::UTC };
        let russian = Translation::of("state\tState\tСтатус\nstate.new\tnew\tновый\nstate.old\told\t", "ru");
        let shown = TranslatedTable::new(table, russian, &["lead_id"]);
        let headings: Vec<_> = shown.table.columns.iter().map(Column::name).collect();
        assert_eq!(headings, ["Статус", "mood", "state", "lead_id"]);
        assert_eq!(shown.row(vec![Value::text("new"); 5]), ["новый", "new", "new", "new"].map(Value::text));
        let gaps = shown.gaps(&[("state", vec!["new", "old"])], "");
        assert_eq!(gaps, ["table.leads", "state.old", "mood: a heading of its own", "mood: its codes"]);
    }
}
