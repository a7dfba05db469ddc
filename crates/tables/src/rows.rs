//! Splits text into rows of fields with their line numbers: `|`-separated logs and exported tables.

use std::borrow::Cow;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

use unicode_normalization::UnicodeNormalization;

/// One field, without the blanks around it.
pub type Field<'a> = Cow<'a, str>;

pub const SEPARATORS: [char; 4] = ['|', '\t', ';', ','];
/// Maximum number of lines in a quoted field.
const LINES_MAX: usize = 100;

/// The rows of a text that are not empty, with the number of the line on which each begins.
#[derive(Clone)]
pub struct Rows<'a> {
    rest: &'a str,
    line: usize,
    separator: char,
    /// Built at the first quoted row, because building it costs more than reading a row.
    reader: Rc<OnceCell<RefCell<csv_core::Reader>>>,
}

impl<'a> Rows<'a> {
    pub fn new(text: &'a str, separator: char) -> Self {
        Self { rest: text, line: 1, separator, reader: Rc::default() }
    }

    /// The same position in the text, with another separator.
    pub fn cut_at(&self, separator: char) -> Self {
        Self { separator, reader: Rc::default(), ..*self }
    }

    /// The text that is still to be read, and the number of its first line.
    pub fn remainder(&self) -> (&'a str, usize) {
        (self.rest, self.line)
    }

    /// Skips one line, whatever it contains.
    pub fn pass_line(&mut self) -> Option<(usize, &'a str)> {
        if self.rest.is_empty() {
            return None;
        }
        let (passed, rest) = self.rest.split_once('\n').unwrap_or((self.rest, ""));
        self.rest = rest;
        self.line += 1;
        Some((self.line - 1, passed))
    }
}

impl<'a> Iterator for Rows<'a> {
    type Item = (usize, Result<Vec<Field<'a>>, String>);

    fn next(&mut self) -> Option<Self::Item> {
        while !self.rest.is_empty() {
            let end = self.rest.find('\n').unwrap_or(self.rest.len());
            let line = self.line;
            let (length, lines, fields) = match self.rest[..end].contains('"') {
                false => (end, 1, Ok(self.rest[..end].split(self.separator).map(clean).collect())),
                true => {
                    let build =
                        || csv_core::ReaderBuilder::new().delimiter(self.separator as u8).build().into();
                    quoted(self.rest, &mut self.reader.get_or_init(build).borrow_mut())
                }
            };
            self.rest = self.rest.get(length + 1..).unwrap_or_default();
            self.line += lines;
            if fields.as_ref().is_ok_and(|fields| fields.iter().all(|it| it.is_empty())) {
                continue;
            }
            return Some((line, fields));
        }
        None
    }
}

/// Trims a field, turns database nulls into empty text, and normalises Unicode.
pub fn clean(field: &str) -> Field<'_> {
    match field.trim_matches(|it: char| it.is_whitespace() || it == '\0') {
        "\\N" | "NULL" => "".into(),
        other if other.is_ascii() => other.into(),
        other => other.nfkc().collect::<String>().into(),
    }
}

/// The first row of a text with quotation marks: its length in bytes without the last line end, and in lines.
fn quoted<'a>(text: &str, reader: &mut csv_core::Reader) -> (usize, usize, Result<Vec<Field<'a>>, String>) {
    let mut end = 0;
    for lines in 1..=LINES_MAX {
        end += text[end..].find('\n').unwrap_or(text.len() - end);
        if let Some(fields) = record(&text[..end], reader) {
            return (end, lines, Ok(fields));
        }
        if end == text.len() {
            break;
        }
        end += 1;
    }
    // Treat the quotation mark as an ordinary character, and the next line as a new row.
    let first = text.find('\n').unwrap_or(text.len());
    (first, 1, Err("a quotation mark is opened and never closed".to_owned()))
}

/// The fields of one record; `None` when it ends inside quotation marks.
fn record<'a>(text: &str, reader: &mut csv_core::Reader) -> Option<Vec<Field<'a>>> {
    let text = format!("{text}\n");
    reader.reset();
    let (mut output, mut ends) = (vec![0; text.len() + 1], vec![0; text.len() + 1]);
    let (result, _, length, count) = reader.read_record(text.as_bytes(), &mut output, &mut ends);
    if result != csv_core::ReadRecordResult::Record {
        return None;
    }
    let output = String::from_utf8_lossy(&output[..length]);
    let mut from = 0;
    let fields = ends[..count].iter().map(|end| {
        let field = clean(&output[from..*end]).into_owned();
        from = *end;
        field.into()
    });
    Some(fields.collect())
}

/// A column's name without what differs between programs: case, blanks and punctuation.
pub fn bare(name: &str) -> String {
    name.chars().filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The position of a column that may have one of several names; the first name found counts.
pub fn column(row: &[Field<'_>], names: &[&str]) -> Result<Option<usize>, String> {
    let row: Vec<String> = row.iter().map(|name| bare(name)).collect();
    for name in names {
        let wanted = bare(name);
        let mut places = (0..row.len()).filter(|place| row[*place] == wanted);
        match (places.next(), places.next()) {
            (Some(_), Some(_)) => return Err(format!("two columns are called `{name}`: rename one of them")),
            (Some(place), None) => return Ok(Some(place)),
            (None, _) => {}
        }
    }
    Ok(None)
}

/// The positions of columns in a header row. `None` if the row has no more than half of the names, and so is not the header.
pub fn columns<const N: usize>(
    row: &[Field<'_>],
    wanted: [&[&str]; N],
) -> Option<Result<[usize; N], String>> {
    let places = wanted.map(|names| column(row, names));
    if places.iter().filter(|it| !matches!(it, Ok(None))).count() * 2 <= N {
        return None;
    }
    let mut found = [0; N];
    let mut missing = Vec::new();
    for (nth, place) in places.into_iter().enumerate() {
        match place {
            Ok(Some(place)) => found[nth] = place,
            Ok(None) => missing.push(format!("`{}`", wanted[nth][0])),
            Err(reason) => return Some(Err(reason)),
        }
    }
    Some(match missing[..] {
        [] => Ok(found),
        _ => Err(format!("among the columns of this table, {} is missing", missing.join(" and "))),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_keep_their_lines_whatever_is_in_quotation_marks() {
        let text = "a;b\n\n  ; \n\"x;\"\"y\"\" \";\"two\nlines\"\n1; NULL\n\"open;2\n3;4";
        let rows: Vec<_> = Rows::new(text, ';').collect();
        let rows: Vec<_> =
            rows.iter().map(|(line, fields)| (*line, fields.as_ref().map(|it| it.join("/")))).collect();
        let open = "a quotation mark is opened and never closed".to_owned();
        assert_eq!(
            rows,
            [
                (1, Ok("a/b".to_owned())),
                (4, Ok("x;\"y\"/two\nlines".to_owned())),
                (6, Ok("1/".to_owned())),
                (7, Err(&open)),
                (8, Ok("3/4".to_owned())),
            ]
        );
    }

    #[test]
    fn columns_are_found_by_name_and_missing_ones_are_named() {
        let find = |row: &str| {
            let row: Vec<Field<'_>> = row.split(',').map(Into::into).collect();
            columns(&row, [&["call_id", "uniqueid"], &["queue"], &["event"]])
        };
        assert_eq!(find("Event,x,UniqueID,QUEUE "), Some(Ok([2, 3, 0])));
        assert_eq!(find("1,2,3"), None);
        assert_eq!(
            find("event,queue"),
            Some(Err("among the columns of this table, `call_id` is missing".to_owned()))
        );
        assert_eq!(
            find("event,queue,call id,Call-ID"),
            Some(Err("two columns are called `call_id`: rename one of them".to_owned()))
        );
    }
}
