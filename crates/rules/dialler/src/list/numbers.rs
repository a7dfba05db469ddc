//! The telephone numbers in a cell, as people type them and spreadsheets damage them. No digit is guessed.

use trunkline_model::vocabulary::{DialPlan, PhoneNumber, PhoneNumberError, spreadsheet_digits};

use super::{RowNotice, RowRefusal};
use crate::spelling::{is_among, letters};

/// A part with fewer digits is an area code or an extension, never a number of its own.
pub(super) const DIGIT_COUNT_MIN: usize = 7;
/// Words with so many digits each are several numbers.
const WHOLE_DIGIT_COUNT_MIN: usize = 9;
const TYPED_LEN_MAX: usize = 100;

#[derive(Debug, Default)]
pub(super) struct RowNumbers {
    /// In the order of the row, each once.
    pub numbers: Vec<PhoneNumber>,
    /// Why the first part that is no number was left out.
    pub refusal: Option<RowRefusal>,
    pub notice: Option<RowNotice>,
}

impl RowNumbers {
    /// Adds the numbers of a cell.
    pub fn read(&mut self, cell: &str, plan: &DialPlan) {
        let cell = match spreadsheet_digits(cell) {
            Some(Ok(digits)) => digits,
            Some(Err(error)) => return self.add(Err(error.into())),
            None => {
                cell.replace(" or ", ",").replace(" oder ", ",").replace(" ou ", ",").replace(" или ", ",")
            }
        };
        for part in cell.split([',', ';', '|', '\n']).filter(|it| digit_count(it) > 0) {
            // `030/23125100` is one number, `030 23125100/101` is one and the end of another.
            let first = part.split('/').next().unwrap_or_default();
            let words = || part.split_whitespace();
            let several = part.contains('/')
                && number(first, plan).is_ok()
                && (!first.contains('+') && !first.trim().starts_with("00") || number(part, plan).is_err());
            if several {
                for text in part.split('/') {
                    let read = number(text, plan);
                    // No spreadsheet took this zero: the second number may share the area code of the first.
                    let local = first.trim().starts_with(['0', '+', '('])
                        && matches!(read, Ok((_, Some(RowNotice::ZeroRestored))));
                    self.add(if local { Err(RowRefusal::AmbiguousNumber) } else { read });
                }
            } else if words().count() > 1 && words().all(|it| digit_count(it) >= WHOLE_DIGIT_COUNT_MIN) {
                words().for_each(|it| self.add(number(it, plan)));
            } else {
                self.add(number(part, plan));
            }
        }
    }

    fn add(&mut self, read: Result<(PhoneNumber, Option<RowNotice>), RowRefusal>) {
        match read {
            Ok((number, notice)) => {
                self.notice = self.notice.or(notice);
                if !self.numbers.contains(&number) {
                    self.numbers.push(number);
                }
            }
            Err(refusal) => self.refusal = self.refusal.or(Some(refusal)),
        }
    }
}

/// The one number that an agent has typed.
///
/// # Errors
/// When a list would not take it, or it is several.
pub fn typed_number(text: &str, plan: &DialPlan) -> Result<PhoneNumber, RowRefusal> {
    let mut read = RowNumbers::default();
    read.read(Some(text).filter(|it| it.len() <= TYPED_LEN_MAX).unwrap_or_default(), plan);
    match (read.numbers.as_slice(), read.refusal) {
        ([number], None) => Ok(number.clone()),
        ([], refusal) => Err(refusal.unwrap_or(RowRefusal::InvalidNumber)),
        _ => Err(RowRefusal::AmbiguousNumber),
    }
}

pub(super) fn digit_count(text: &str) -> usize {
    text.chars().filter(|it| it.is_numeric()).count()
}

impl From<PhoneNumberError> for RowRefusal {
    fn from(error: PhoneNumberError) -> Self {
        use PhoneNumberError as E;
        match error {
            E::NoPlus => Self::NoCountry,
            E::DigitsLost => Self::DigitsLost,
            E::Ambiguous | E::Several => Self::AmbiguousNumber,
            E::Digits | E::Length(_) | E::Impossible => Self::InvalidNumber,
        }
    }
}

/// One number, perhaps with a label before it and a remark or an extension after it.
fn number(text: &str, plan: &DialPlan) -> Result<(PhoneNumber, Option<RowNotice>), RowRefusal> {
    let start = text.find(|it: char| it.is_numeric() || matches!(it, '+' | '＋')).unwrap_or_default();
    let (label, text) = text.split_at(start);
    let (text, remark) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    // A letter that touches a digit may stand for one, as O does for 0.
    let touches = label.ends_with(char::is_alphabetic)
        || text.ends_with(char::is_numeric) && !remark.is_empty() && !remark.starts_with(['x', 'e']);
    // In `030 555019 9-17 Uhr`, the hours would become digits of the number.
    let hours = is_among("uhr h am pm ч", &letters(remark)) && digit_count(remark) == 0;
    let masked =
        remark.split_whitespace().next().is_some_and(|it| it.chars().all(|it| matches!(it, 'x' | 'X')))
            && digit_count(remark) == 0;
    if touches || hours || masked || digit_count(text) < DIGIT_COUNT_MIN || text.contains(['*', '?', '#']) {
        return Err(RowRefusal::InvalidNumber);
    }
    let read =
        plan.read(&text.trim_end_matches(|it: char| !it.is_numeric()).replace(['_', '[', ']', '·'], " "))?;
    read.number.check()?;
    let extension = (digit_count(remark) > 0).then_some(RowNotice::ExtensionDropped);
    Ok((read.number, read.zero_restored.then_some(RowNotice::ZeroRestored).or(extension)))
}
