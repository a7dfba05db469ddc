//! Accounts for the rows of the files.

use std::fmt;

use trunkline_tables::fault::Fault;

/// The account of all rows. Headers, titles and empty lines are not rows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RowReport {
    /// Rows that went into a call or an agent's attendance.
    pub used_count: usize,
    pub duplicate_count: usize,
    /// The other rows, each with its line and the reason.
    pub refused: Vec<Fault>,
    /// Each file's format, its unused columns, and what was assumed about it.
    pub notes: Vec<String>,
}

impl RowReport {
    pub fn row_count(&self) -> usize {
        self.used_count + self.duplicate_count + self.refused.len()
    }

    pub(super) fn note(&mut self, file: &str, text: &str) {
        let note = format!("{file}: {text}");
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }
}

impl fmt::Display for RowReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.notes.iter().try_for_each(|note| writeln!(f, "{note}"))?;
        let (count, Self { used_count, duplicate_count, refused, .. }) = (self.row_count(), self);
        let rows = if count == 1 { "row" } else { "rows" };
        writeln!(
            f,
            "{count} {rows}: {used_count} used, {duplicate_count} duplicate, {} refused",
            refused.len()
        )?;
        refused.iter().try_for_each(|fault| writeln!(f, "  {fault}"))
    }
}
