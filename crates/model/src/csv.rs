//! Writes rows of CSV (RFC 4180).

use std::fmt::{Display, Write};

/// A row under construction. [`Row::end`] returns its text and starts the next one.
#[derive(Debug)]
pub struct Row {
    /// The cells so far, each followed by the separator.
    text: String,
    separator: char,
}

impl Default for Row {
    fn default() -> Self {
        Self::separated_by(',')
    }
}

impl Row {
    /// A row with another separator than the comma.
    pub fn separated_by(separator: char) -> Self {
        Self { text: String::new(), separator }
    }

    /// Appends a number, a date or a fixed keyword, which needs no quotes.
    pub fn plain(&mut self, value: impl Display) -> &mut Self {
        write!(self.text, "{value}{}", self.separator).expect("a string takes all that is written");
        self
    }

    /// As [`Row::plain`]; an empty cell for `None`.
    pub fn optional(&mut self, value: Option<impl Display>) -> &mut Self {
        match value {
            Some(value) => self.plain(value),
            None => self.plain(""),
        }
    }

    /// Any text, in quotes if it needs them.
    pub fn text(&mut self, text: &str) -> &mut Self {
        if text.contains([self.separator, '"', '\r', '\n']) { self.quoted(text) } else { self.plain(text) }
    }

    /// Any text, always in quotes.
    pub fn quoted(&mut self, text: &str) -> &mut Self {
        self.plain(format_args!("\"{}\"", text.replace('"', "\"\"")))
    }

    /// The row with its CRLF.
    pub fn end(&mut self) -> String {
        self.text.pop();
        self.text.push_str("\r\n");
        let next = String::with_capacity(self.text.len());
        std::mem::replace(&mut self.text, next)
    }
}

/// Whether a spreadsheet would compute a cell with this text. An apostrophe in front keeps it text.
pub fn is_formula(text: &str) -> bool {
    text.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_is_quoted_only_when_it_would_break_its_row() {
        let mut row = Row::separated_by(';');
        row.plain(-1).optional(None::<u8>).text("a,b").text("a;b").text("5\" disk").text("a\nb").quoted("");
        assert_eq!(row.end(), "-1;;a,b;\"a;b\";\"5\"\" disk\";\"a\nb\";\"\"\r\n");
        assert_eq!(row.text("next").end(), "next\r\n");
    }
}
