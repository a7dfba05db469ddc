//! Finds a table of people in a file: its sheet, its separator and its headings.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::text::{self, Text};

pub const COLUMN_COUNT_MAX: usize = 200;
/// The most rows of title and notes above the headings.
const TITLE_ROW_COUNT_MAX: usize = 20;

/// A row with its number; the cause instead of the cells when it cannot be split.
pub type Row = (usize, Result<Vec<String>, String>);

pub struct Sheet {
    /// Empty unless the workbook has several.
    pub name: String,
    pub heading_row: usize,
    pub headings: Vec<String>,
    pub rows: Vec<Row>,
}

/// Letters and digits alone, in lower case and without accents: the form in which names are compared.
pub fn folded(text: &str) -> String {
    let letters = text.nfkd().filter(|it| !is_combining_mark(*it));
    letters.filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The sheet and separator of the headings, and the number of rows above them. They are the row with the most known cells, and
/// among equals the first with the most cells.
pub fn find_headings(
    texts: &[Text],
    known_count: impl Fn(&[String]) -> usize,
) -> Option<(&Text, char, usize)> {
    let mut best: Option<((usize, usize), &Text, char, usize)> = None;
    for text in texts {
        for separator in Text::SEPARATORS {
            for (index, (_, cells)) in text.rows(separator).take(TITLE_ROW_COUNT_MAX).enumerate() {
                let cells = cells.unwrap_or_default();
                let score = (known_count(&cells), cells.iter().filter(|it| !it.is_empty()).count());
                if best.is_none_or(|(best, ..)| score > best) {
                    best = Some((score, text, separator, index));
                }
            }
        }
    }
    best.map(|(_, text, separator, index)| (text, separator, index))
}

impl Sheet {
    /// `encoding` is the label of a code page, or empty. `is_known` says whether a cell is one of the expected headings.
    ///
    /// # Errors
    /// When the file is no table, or is too large. The text says so to the user.
    pub fn read(
        bytes: &[u8],
        encoding: &str,
        row_count_max: usize,
        is_known: fn(&str) -> bool,
    ) -> Result<Self, String> {
        let encoding = match encoding {
            "" => None,
            label => Some(
                text::encoding(label).ok_or("the encoding is not known: name one such as windows-1251")?,
            ),
        };
        // It could unpack to gigabytes.
        if bytes.starts_with(&[0x1f, 0x8b]) {
            return Err("this is a compressed file: unpack it".to_owned());
        }
        let texts = Text::sheets_of("", bytes, encoding).map_err(|fault| match fault.line {
            Some(line) => format!("line {line} is not UTF-8: save the file as CSV UTF-8, or as XLSX"),
            None => fault.reason,
        })?;
        let known_count = |cells: &[String]| cells.iter().filter(|it| is_known(it)).count();
        let (text, separator, index) = find_headings(&texts, known_count).ok_or("the file is empty")?;
        let mut rows = text.rows(separator).skip(index);
        let (heading_row, headings) = rows.next().ok_or("the file is empty")?;
        let mut headings = headings?;
        while headings.pop_if(|it| it.is_empty()).is_some() {}
        if headings.len() > COLUMN_COUNT_MAX {
            return Err(format!("the table has more than {COLUMN_COUNT_MAX} columns"));
        }
        // Printed lists and joined files repeat their headings.
        let repeated = |(_, cells): &Row| cells.as_ref().is_ok_and(|it| it.starts_with(&headings));
        let rows: Vec<Row> = rows.filter(|it| !repeated(it)).take(row_count_max + 1).collect();
        if rows.len() > row_count_max {
            return Err(format!("the table has more than {row_count_max} rows: split it"));
        }
        let name =
            text.name.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or_default().to_owned();
        Ok(Self { name, heading_row, headings, rows })
    }
}
