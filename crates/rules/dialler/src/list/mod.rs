//! Call lists as clients send them: which row is the header, what the columns mean, and what becomes of each row.

mod answers;
mod columns;
mod do_not_call;
mod numbers;
mod prepared;
mod remarks;
mod row;
#[cfg(test)]
mod tests;

use trunkline_model::vocabulary::DialPlan;

pub use columns::{COLUMN_COUNT_MAX, ColumnRole, Columns};
pub use do_not_call::may_have_address;
pub use numbers::typed_number;
pub(crate) use prepared::PreparedKeys;
pub use prepared::PreparedTexts;
pub use remarks::{REMARKS, RowNotice, RowRefusal, remark_text};
pub(crate) use row::NUMBER_COUNT_MAX;
pub use row::{ListedLead, NewRow, Objection, RowRules};

pub const ROW_COUNT_MAX: u64 = 2_000_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableStart {
    pub columns: Columns,
    /// The line of the header; without one, the line before the first row. Titles stand above it.
    pub header_line: usize,
}

impl TableStart {
    /// Finds the header among the first rows of a file, which come with their lines. `None` without any row.
    ///
    /// The header is the first row that names a column of numbers or addresses. With unknown names, it is the first row above
    /// the data that is as wide as the data.
    pub fn find(
        rows: &[(usize, Vec<String>)],
        country: &str,
        chosen: &[(String, ColumnRole)],
    ) -> Option<Self> {
        let filled = |cells: &[String]| cells.iter().filter(|it| !it.is_empty()).count();
        let named = |(line, cells): &(usize, Vec<String>)| Self {
            columns: Columns::new(cells, chosen),
            header_line: *line,
        };
        let is_data = |cells: &[String]| cells.iter().any(|it| has_numbers(it, country) || it.contains('@'));
        if let Some(header) =
            rows.iter().filter(|(_, cells)| !is_data(cells)).map(named).find(|it| it.columns.reaches())
        {
            return Some(header);
        }
        let first_data = rows.iter().position(|(_, cells)| is_data(cells));
        let Some((above, [(line, cells), ..])) = first_data.map(|it| rows.split_at(it)) else {
            return rows.iter().rev().max_by_key(|(_, cells)| filled(cells)).map(named);
        };
        let unnamed = Columns::unnamed(cells, country, chosen);
        let Some(header) = above.iter().find(|(_, header)| filled(header) >= filled(cells)) else {
            return Some(Self { columns: unnamed, header_line: line.saturating_sub(1) });
        };
        // A damaged number above the first good one belongs to a row, which must be refused and not taken for the header.
        let digit_count = |cell: &str| cell.bytes().filter(u8::is_ascii_digit).count();
        if header
            .1
            .iter()
            .zip(cells)
            .any(|(above, cell)| digit_count(above) > 2 && has_numbers(cell, country))
        {
            return Some(Self { columns: unnamed, header_line: header.0.saturating_sub(1) });
        }
        // The names are unknown, so the first row shows where the numbers are.
        let with_numbers =
            header.1.iter().zip(&unnamed.roles).filter(|(name, role)| {
                **role == ColumnRole::Number && ColumnRole::of(name) == ColumnRole::Other
            });
        let found = with_numbers.map(|(name, role)| (name.clone(), *role));
        let chosen: Vec<_> = chosen.iter().cloned().chain(found).collect();
        Some(Self { columns: Columns::new(&header.1, &chosen), header_line: header.0 })
    }

    /// How well the separator fits with which these rows were split. The right one has the highest rank: it gives known headings,
    /// splits most rows as it does the header, and makes the most columns.
    pub fn rank(&self, rows: &[(usize, Vec<String>)]) -> impl Ord + use<> {
        let width = self.columns.names.len();
        let data = || rows.iter().filter(|(line, _)| *line > self.header_line).map(|(_, cells)| cells);
        let fits = |cells: &&Vec<String>| cells.len() > 1 && cells.iter().skip(width).all(String::is_empty);
        let splits = width > 1 && 2 * data().filter(fits).count() > data().count();
        let named = Columns::new(&self.columns.names, &[]).reaches();
        (named, splits.then_some(width), self.columns.reaches(), width)
    }
}

/// Whether a cell has a telephone number. A date has none, although `01.03.2027` could be dialled in some countries.
fn has_numbers(cell: &str, country: &str) -> bool {
    let mut read = numbers::RowNumbers::default();
    read.read(cell, &DialPlan::of_country(country).unwrap_or_default());
    !read.numbers.is_empty() && row::date_in(cell, country).is_none()
}
