//! How a file writes dates and numbers, where a single value does not show it.

/// The order of day, month and year in a date such as `03/02/26`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year.
    Dmy,
    /// Month, day, year.
    Mdy,
    /// Year, month, day.
    Ymd,
}

/// The mark before a fraction. The other mark separates thousands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DecimalMark {
    /// `1,500.5`
    Point,
    /// `1.500,5`
    Comma,
}

impl DateOrder {
    pub const NAMES: [(&str, Self); 3] = [("dmy", Self::Dmy), ("mdy", Self::Mdy), ("ymd", Self::Ymd)];
}

impl DecimalMark {
    pub const NAMES: [(&str, Self); 2] = [("point", Self::Point), ("comma", Self::Comma)];

    pub fn character(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }
}

/// The conventions of a file. A value that needs an unknown one is refused as ambiguous.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Notation {
    /// From `--date-order`, or from the file's other dates.
    pub date_order: Option<DateOrder>,
    /// From `--decimal-mark`, or from the file's other numbers.
    pub decimal_mark: Option<DecimalMark>,
}

/// What the unambiguous values of a file show about its notation.
#[derive(Debug, Default)]
pub struct Evidence {
    day_first: bool,
    month_first: bool,
    point: bool,
    comma: bool,
}

impl Evidence {
    /// Looks at a date, which may be followed by a time.
    pub fn date(&mut self, text: &str) {
        let date = text.split([' ', 'T', ',']).next().unwrap_or(text);
        let parts: Vec<&str> = date.split(['/', '-', '.']).collect();
        let [first, second, year] = parts[..] else { return };
        // `26-03-14` may begin with its year.
        if date.contains('-') && year.len() != 4 {
            return;
        }
        match (first.parse::<u16>(), second.parse::<u16>()) {
            (Ok(13..=31), Ok(1..=12)) => self.day_first = true,
            (Ok(1..=12), Ok(13..=31)) => self.month_first = true,
            _ => {}
        }
    }

    pub fn number(&mut self, text: &str) {
        let Some(at) = text.rfind(['.', ',']) else { return };
        let (whole, mark, fraction) = (&text[..at], &text[at..=at], &text[at + 1..]);
        let numeric = text.chars().all(|it| it.is_ascii_digit() || "., -".contains(it));
        let may_group =
            fraction.len() == 3 && whole.len() <= 3 && !whole.starts_with('0') && !whole.contains(['.', ',']);
        if numeric && !may_group && !fraction.is_empty() && !whole.contains(mark) {
            self.point |= mark == ".";
            self.comma |= mark == ",";
        }
    }

    /// Fills in what the user left open. Contradicting evidence settles nothing.
    pub fn complete(&self, given: Notation) -> Notation {
        let date_order = match (self.day_first, self.month_first) {
            (true, false) => Some(DateOrder::Dmy),
            (false, true) => Some(DateOrder::Mdy),
            _ => None,
        };
        let decimal_mark = match (self.point, self.comma) {
            (true, false) => Some(DecimalMark::Point),
            (false, true) => Some(DecimalMark::Comma),
            _ => None,
        };
        Notation {
            date_order: given.date_order.or(date_order),
            decimal_mark: given.decimal_mark.or(decimal_mark),
        }
    }
}
