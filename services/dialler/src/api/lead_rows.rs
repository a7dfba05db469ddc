//! The rows of a lead, for a person's export. Without a key column, rows with one number are merged, and may be of different people.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_dialler_rules::{LeadRecord, LeadValues};
use trunkline_model::facts::campaigns::RowFate;
use trunkline_model::vocabulary::{LeadId, ListId};

use crate::port::Port;

/// The rows that are read in one transaction.
const BATCH_LEN: usize = 5_000;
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

/// The lists and lines of the rows that were merged into these leads. No index has them, so the lists that can have any are read.
pub(super) async fn merged(
    port: &Port,
    leads: &[LeadRecord],
) -> Result<BTreeMap<LeadId, Vec<(ListId, u64)>>, Status> {
    let mut found: BTreeMap<_, _> = leads.iter().map(|it| (it.lead_id.clone(), Vec::new())).collect();
    let mut by_campaign = BTreeMap::<_, Vec<&LeadRecord>>::new();
    leads.iter().for_each(|it| by_campaign.entry(&it.campaign_id).or_default().push(it));
    for (campaign_id, leads) in by_campaign {
        for list in port.read(|index| index.lists(campaign_id))? {
            if list.merged_count == 0 || leads.iter().all(|it| it.merged_at < list.opened_at) {
                continue;
            }
            let mut next = Some(0);
            while let Some(line_number) = next {
                let rows = port.read(|index| index.rows(&list.list_id, line_number, BATCH_LEN))?;
                next = rows.last().filter(|_| rows.len() == BATCH_LEN).map(|it| it.line_number + 1);
                for row in rows.iter().filter(|it| it.fate == RowFate::Merged) {
                    if let Some(lines) = found.get_mut(&row.lead_id) {
                        lines.push((list.list_id.clone(), row.line_number));
                    }
                }
                tokio::task::yield_now().await;
            }
        }
    }
    Ok(found)
}

pub(super) async fn open(port: &Port, list_id: &ListId, line_number: u64) -> Result<LeadRow, Status> {
    let (row, list) = port.read(|index| (index.rows(list_id, line_number, 1).pop(), index.list(list_id)))?;
    let cells = port.cells(&row.map(|it| it.sealed_cells).unwrap_or_default()).await?;
    let columns = list.filter(|_| !cells.is_empty()).map(|it| it.columns);
    Ok(LeadRow {
        name: format!("{list_id}/{line_number}"),
        values: LeadValues::new(columns.unwrap_or_default(), cells),
    })
}
