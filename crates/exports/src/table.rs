//! A table: typed columns, and rows that come one by one.

use std::borrow::Cow;

use jiff::tz::TimeZone;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Text,
    Whole,
    /// An exact number with this many decimal places, at most 18.
    Decimal {
        places: u8,
    },
    /// An instant, shown in the time zone of the table.
    Time,
    /// A text such as `2027-03-01`, which a workbook has as a date.
    Date,
    Duration,
    Share,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    name: Cow<'static, str>,
    kind: Kind,
}

impl Column {
    /// A column whose name has only lower-case letters, digits and underscores, to suit queries. A duration's name has no unit:
    /// formats that write a bare number append it.
    ///
    /// # Panics
    /// When the name has another character, or a decimal more than 18 places.
    pub const fn new(name: &'static str, kind: Kind) -> Self {
        let bytes = name.as_bytes();
        assert!(!bytes.is_empty() && bytes[0].is_ascii_lowercase(), "a column begins with a letter");
        let mut place = 0;
        while place < bytes.len() {
            let known = bytes[place].is_ascii_lowercase() || bytes[place].is_ascii_digit();
            assert!(known || bytes[place] == b'_', "a column has a plain name");
            place += 1;
        }
        assert!(!matches!(kind, Kind::Decimal { places: 19.. }), "a decimal has at most 18 places");
        Self { name: Cow::Borrowed(name), kind }
    }

    /// A text column under a user's own heading. Only for CSV and XLSX.
    pub fn titled(title: &str) -> Self {
        Self { name: Cow::Owned(title.to_owned()), kind: Kind::Text }
    }

    /// The same column under a heading in words. Only for CSV and XLSX.
    pub(crate) fn with_title(&self, title: &'static str) -> Self {
        Self { name: Cow::Borrowed(title), kind: self.kind }
    }

    /// Its key in a catalogue of translations. A user's own heading has none.
    pub(crate) fn key(&self) -> Option<&'static str> {
        if let Cow::Borrowed(name) = self.name { Some(name) } else { None }
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn kind(&self) -> Kind {
        self.kind
    }

    /// Its name where durations are bare milliseconds.
    pub(crate) fn name_with_unit(&self) -> String {
        let unit = if self.kind == Kind::Duration { "_ms" } else { "" };
        format!("{}{unit}", self.name)
    }
}

/// The description of an exported table, without its rows.
#[derive(Debug, Clone)]
pub struct Table {
    /// The worksheet name: 1 to 20 letters, digits, spaces or underscores.
    pub name: &'static str,
    pub columns: Vec<Column>,
    pub time_zone: TimeZone,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Value {
    /// Unknown, or not applicable. Every column may have it.
    Missing,
    Text(String),
    Whole(i64),
    /// Of a decimal column, in units of its last place: 1,250,000 is 1.25 in a column of six places.
    Decimal(i64),
    /// Unix time in milliseconds.
    Time(i64),
    /// Milliseconds.
    Duration(i64),
    /// The ratio `part / of`. 0/0 counts as missing.
    Share {
        part: u64,
        of: u64,
    },
}

impl Value {
    /// A text; missing when it is empty.
    pub fn text(text: impl Into<String>) -> Self {
        let text = text.into();
        if text.is_empty() { Value::Missing } else { Value::Text(text) }
    }

    /// An instant in Unix milliseconds; missing when zero.
    pub fn time(unix_ms: i64) -> Self {
        if unix_ms == 0 { Value::Missing } else { Value::Time(unix_ms) }
    }

    /// A count, saturating at the largest number that a file can hold.
    pub fn count(count: u64) -> Self {
        Value::Whole(i64::try_from(count).unwrap_or(i64::MAX))
    }

    pub(crate) fn fits(&self, kind: Kind) -> bool {
        matches!(
            (self, kind),
            (Value::Missing, _)
                | (Value::Text(_), Kind::Text | Kind::Date)
                | (Value::Whole(_), Kind::Whole)
                | (Value::Decimal(_), Kind::Decimal { .. })
                | (Value::Time(_), Kind::Time)
                | (Value::Duration(_), Kind::Duration)
                | (Value::Share { .. }, Kind::Share)
        )
    }
}
