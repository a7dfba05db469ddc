//! The rows of a lead, for a person's export. Without keys and names, rows with one number are merged, and may be of different people.

use tonic::Status;
use trunkline_dialler_rules::LeadValues;
use trunkline_model::vocabulary::ListId;

use crate::port::Port;

/// A cell may have a number in national form. So many of its last digits are the same in every form.
const COMPARED_DIGIT_COUNT: usize = 8;

pub(super) struct LeadRow {
    /// Its list and line.
    pub name: String,
    pub values: LeadValues,
}

impl LeadRow {
    /// Whether a cell has a number in E.164 form, an e-mail address or a key.
    pub fn has(&self, address: &str) -> bool {
        let digits = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<String>();
        let mut cells = self.values.0.iter().map(|(_, text)| text.trim());
        if !address.starts_with('+') || address.contains('@') {
            return cells.any(|it| it.to_lowercase() == address.to_lowercase());
        }
        let number = digits(address);
        cells.any(|it| digits(it).contains(&number[number.len().saturating_sub(COMPARED_DIGIT_COUNT)..]))
    }
}

pub(super) async fn open(port: &Port, list_id: &ListId, line_number: u64) -> Result<LeadRow, Status> {
    let (row, list) = port.read(|index| (index.rows(list_id, line_number, 1).pop(), index.list(list_id)))?;
    let cells = port.cells(&row.map(|it| it.sealed_cells).unwrap_or_default()).await?;
    let mut columns = list.filter(|_| !cells.is_empty()).map(|it| it.columns).unwrap_or_default();
    // A list has no headings before its import ends.
    let filled_count = cells.iter().rposition(|it| !it.is_empty()).map_or(0, |it| it + 1);
    columns.extend((columns.len()..filled_count).map(|it| format!("column {}", it + 1)));
    Ok(LeadRow { name: format!("{list_id}/{line_number}"), values: LeadValues::new(columns, cells) })
}
