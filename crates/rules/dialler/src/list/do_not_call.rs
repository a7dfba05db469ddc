//! Reads do-not-call files. A call list leaves out what is in doubt. Here that person would still be called, so whatever
//! looks like a number is either barred or reported.

use trunkline_model::vocabulary::DialPlan;

use super::ColumnRole::{self, AreaCode, Country, Email, Key, Number, Other, PhoneCode};
use super::answers::is_blank;
use super::numbers::{DIGIT_COUNT_MIN, RowNumbers, digit_count};
use super::row::{ROW_BYTES_MAX, date_in, has_rows, is_email};
use super::{Columns, RowNotice, RowRefusal, RowRules, TableStart, has_numbers};
use crate::DoNotCallRow;

/// Whether a row is more than a title: it has an e-mail address, or enough digits beside dates and times.
pub fn may_have_address(cells: &[String], country: &str) -> bool {
    let is_time = |word: &str| word.contains(':') && digit_count(word) < DIGIT_COUNT_MIN;
    let words = cells.iter().flat_map(|it| it.split([' ', ',', ';', '|', '\t']));
    let digits = words.filter(|it| date_in(it, country).is_none() && !is_time(it)).map(digit_count);
    digits.sum::<usize>() >= DIGIT_COUNT_MIN || cells.iter().any(|it| it.contains('@'))
}

/// Whether a cell may be the area code or the country code of the next one.
fn is_code(cell: &str) -> bool {
    (1..=6).contains(&cell.len()) && cell.trim_start_matches('+').bytes().all(|it| it.is_ascii_digit())
}

impl TableStart {
    /// As [`TableStart::find`]. A row with a number is never the header, and without a known heading the cells give the roles.
    pub fn of_do_not_call(
        rows: &[(usize, Vec<String>)],
        country: &str,
        chosen: &[(String, ColumnRole)],
    ) -> Option<Self> {
        let is_address = |cell: &str| {
            cell.contains('@') || digit_count(cell) >= DIGIT_COUNT_MIN && date_in(cell, country).is_none()
        };
        let named = rows
            .iter()
            .find(|(_, cells)| !cells.iter().any(|it| is_address(it)) && Columns::new(cells, &[]).reaches());
        let (titles, data) =
            rows.split_at(rows.iter().position(|it| may_have_address(&it.1, country)).unwrap_or(0));
        let (first_line, first) = data.first()?;
        let filled = |cells: &[String]| cells.iter().filter(|it| !it.is_empty()).count();
        let (header_line, names) = named
            .or(titles.last().filter(|it| filled(&it.1) >= filled(first)))
            .cloned()
            .unwrap_or_else(|| {
                let width = data.iter().map(|it| it.1.len()).max().unwrap_or(0);
                (first_line.saturating_sub(1), (1..=width).map(|nth| format!("column {nth}")).collect())
            });
        let mut columns = Columns::new(&names, chosen);
        let is_open = |nth: &usize| {
            !matches!(columns.roles[*nth], Number | Email | AreaCode | PhoneCode | Country)
                && chosen.iter().all(|it| it.0.to_lowercase() != columns.names[*nth].to_lowercase())
        };
        let (open, reaches): (Vec<_>, _) =
            ((0..columns.names.len()).filter(is_open).collect(), columns.reaches());
        let cells = |nth: usize| {
            data.iter()
                .filter(|it| it.0 > header_line)
                .filter_map(move |it| it.1.get(nth))
                .filter(|it| !it.is_empty())
        };
        let north_american = DialPlan::of_country(country).is_some_and(|it| it.code() == "1");
        let is_area_code = |cell: &String| {
            is_code(cell)
                && if north_american {
                    cell.len() == 3
                } else {
                    cell.starts_with('0') && cell.len() > 1 && !cell.starts_with("00")
                }
        };
        // From the right, because an area code stands before its number.
        for nth in open.iter().copied().rev().filter(|nth| ColumnRole::of(&names[*nth]) != Key) {
            if !reaches && cells(nth).any(|it| is_address(it)) {
                columns.roles[nth] = Number;
            } else if columns.roles.get(nth + 1) == Some(&Number)
                && cells(nth).count() > 0
                && cells(nth).all(is_area_code)
            {
                columns.roles[nth] = AreaCode;
            }
        }
        columns.doubtful =
            open.into_iter().filter(|nth| !matches!(columns.roles[*nth], Number | AreaCode | Key)).collect();
        columns
            .roles
            .iter_mut()
            .filter(|it| !matches!(it, Number | Email | AreaCode | PhoneCode | Country))
            .for_each(|it| *it = Other);
        Some(Self { columns, header_line })
    }
}

impl RowRules {
    /// Reads a row under the columns of [`TableStart::of_do_not_call`]. No cell can say that its numbers may be called.
    pub fn read_do_not_call(&self, line_number: u64, cells: &[String]) -> DoNotCallRow {
        if cells.iter().map(String::len).sum::<usize>() > ROW_BYTES_MAX {
            return DoNotCallRow { line_number, addresses: Vec::new(), refusal: Some(RowRefusal::TooLong) };
        }
        // One column may have both numbers and addresses.
        let (mut cells, mut emails, roles) = (cells.to_vec(), Vec::new(), &self.columns.roles);
        for (cell, role) in cells.iter_mut().zip(roles) {
            if matches!(role, Number | Email) && is_email(cell) {
                emails.push(std::mem::take(cell).trim_start_matches("mailto:").to_lowercase());
            }
        }
        let (mut read, notice) = self.numbers(&cells);
        // The row may be of another country than the file.
        let country = read.numbers.first().and_then(|it| it.country()).filter(|_| notice.is_some());
        let plan = DialPlan::of_country(country.unwrap_or(&self.country)).unwrap_or_default();
        cells
            .iter()
            .skip(roles.len())
            .filter(|it| has_numbers(it, &self.country))
            .for_each(|it| read.read(it, &plan));
        let is_suspect = |nth: &usize| {
            let Some(cell) = cells.get(*nth).filter(|it| date_in(it, &self.country).is_none()) else {
                return false;
            };
            let mut own = RowNumbers::default();
            own.read(cell, &plan);
            // With a zero in front, most ids are telephone numbers.
            let lacks_zero = |it: &RowNumbers| it.notice == Some(RowNotice::ZeroRestored);
            is_email(cell)
                || !own.numbers.is_empty() && !lacks_zero(&own)
                || is_code(cell) && roles.get(nth + 1) == Some(&Number) && lacks_zero(&read)
        };
        // After a word, a second number is taken for an extension.
        let hides_number = |cell: &str| {
            let parts = cell
                .split(char::is_alphabetic)
                .filter(|it| may_have_address(&[(*it).to_owned()], &self.country));
            let (count, mut own) = (parts.count(), RowNumbers::default());
            if count > 1 {
                own.read(cell, &plan);
            }
            count > own.numbers.len().max(1)
        };
        let bad_email = self.columns.cells(&cells, Email).any(|it| !is_blank(it))
            || self.columns.cells(&cells, Number).any(|it| it.contains('@'));
        let addresses: Vec<String> =
            read.numbers.iter().map(|it| it.reveal().to_owned()).chain(emails).collect();
        let refusals = [
            self.is_shifted(&cells).then_some(RowRefusal::TooManyCells),
            cells.iter().any(|it| has_rows(it)).then_some(RowRefusal::OpenQuote),
            read.refusal,
            (notice == Some(RowNotice::CountryUnread)).then_some(RowRefusal::UnknownPhoneCode),
            bad_email.then_some(RowRefusal::NoEmail),
            self.columns.cells(&cells, Number).any(hides_number).then_some(RowRefusal::AmbiguousNumber),
            self.columns.doubtful.iter().any(is_suspect).then_some(RowRefusal::NumberElsewhere),
            addresses.is_empty().then_some(RowRefusal::NoNumber),
        ];
        DoNotCallRow { line_number, addresses, refusal: refusals.into_iter().flatten().next() }
    }
}
