//! The items behind an invoice as a workbook, for people who look at them in a spreadsheet.

use std::io::SeekFrom;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use futures::StreamExt as _;
use futures::stream::{BoxStream, unfold};
use jiff::tz::TimeZone;
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _};
use tonic::Status;
use trunkline_billing_api::v1::{DownloadInvoiceResponse, RatedItem};
use trunkline_billing_rules::Staff;
use trunkline_exports::{Column, Format, Kind, Table, TableFile, TranslatedTable, Translation, Value};
use trunkline_model::vocabulary::{AgentId, Timestamp};

use super::rows;

/// The size of one part, in bytes.
const PART_LEN: usize = 64 * 1024;
/// Decimal places of amounts in the spreadsheet; an exact amount may have infinitely many.
const PLACES: u8 = 9;

const COLUMNS: [Column; 13] = [
    Column::new("line", Kind::Text),
    Column::new("ended", Kind::Time),
    Column::new("agent", Kind::Text),
    Column::new("what", Kind::Text),
    Column::new("measured", Kind::Duration),
    Column::new("charged", Kind::Duration),
    Column::new("amount", Kind::Decimal { places: PLACES }),
    Column::new("currency", Kind::Text),
    Column::new("contact", Kind::Text),
    Column::new("item", Kind::Text),
    Column::new("line_id", Kind::Text),
    Column::new("facts", Kind::Text),
    Column::new("line_name", Kind::Text),
];

/// Without a language, the file is for software.
fn layout(time_zone: TimeZone, language: &str) -> TranslatedTable {
    let table = Table { name: "items", columns: COLUMNS.to_vec(), time_zone };
    let translation = Translation::of(include_str!("translations.tsv"), language);
    TranslatedTable::new(table, translation, &["item", "line_id", "facts", "line_name"])
}

/// A workbook that is being written. Its rows go to the disk as they come.
pub(super) struct Workbook {
    table: TableFile,
    layout: TranslatedTable,
    /// Open for reading and already unlinked, so that no file is ever left behind.
    file: File,
    currency: String,
}

fn failed(error: impl std::fmt::Display) -> Status {
    Status::internal(format!("could not write the workbook: {error}"))
}

impl Workbook {
    /// `zone` is that of its times.
    pub async fn create(folder: &Path, zone: &str, currency: &str, language: &str) -> Result<Self, Status> {
        static NUMBER: AtomicU64 = AtomicU64::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let path = folder.join(format!("items-{}-{number}.xlsx", std::process::id()));
        tokio::fs::create_dir_all(folder).await.map_err(failed)?;
        let layout = layout(TimeZone::get(zone).map_err(failed)?, language);
        let table = TableFile::create(&path, Format::Xlsx, layout.table.clone()).map_err(failed)?;
        let file = File::open(&path).await.map_err(failed)?;
        tokio::fs::remove_file(&path).await.map_err(failed)?;
        Ok(Self { table, layout, file, currency: currency.to_owned() })
    }

    /// Adds an item. `what` says what a cost was for.
    pub fn write(
        &mut self,
        it: &RatedItem,
        staff: &Staff,
        what: &str,
        line_name: &str,
    ) -> Result<(), Status> {
        let name = it.line_id.splitn(3, '/').nth(2).unwrap_or(&it.line_id);
        let duration = |ms: i64| if ms > 0 { Value::Duration(ms) } else { Value::Missing };
        let row = vec![
            Value::text(if self.layout.translation.is_none() || line_name.is_empty() {
                name
            } else {
                line_name
            }),
            Value::time(it.occurred_at_ms),
            Value::text(agent(staff, &it.agent_id, it.occurred_at_ms)),
            Value::text(what),
            duration(it.measured_ms),
            duration(it.billed_ms),
            rows::billionths(&it.exact_amount)
                .and_then(|it| i64::try_from(it).ok())
                .map_or(Value::Missing, Value::Decimal),
            Value::text(self.currency.clone()),
            Value::text(it.contact_id.clone()),
            Value::text(it.item_id.clone()),
            Value::text(it.line_id.clone()),
            Value::text(it.cause_event_ids.join(" ")),
            Value::text(line_name),
        ];
        self.table.write(&self.layout.row(row)).map_err(failed)
    }

    /// Sends the whole file in parts. The first carries its metadata.
    pub async fn send(
        self,
        name: &str,
    ) -> Result<BoxStream<'static, Result<DownloadInvoiceResponse, Status>>, Status> {
        let Self { table, layout, mut file, .. } = self;
        let written = tokio::task::spawn_blocking(move || table.finish()).await;
        let byte_count = written.map_err(failed)?.map_err(failed)?.byte_count;
        file.seek(SeekFrom::Start(0)).await.map_err(failed)?;
        let first = DownloadInvoiceResponse {
            content: Vec::new().into(),
            content_type: Format::Xlsx.media_type().to_owned(),
            file_name: format!("{name}-{}.xlsx", layout.table.name.to_lowercase()),
            byte_count,
        };
        let parts = unfold(Some(file), |file| async move {
            let mut file = file?;
            let mut part = vec![0; PART_LEN];
            match file.read(&mut part).await {
                Ok(0) => None,
                Ok(length) => {
                    part.truncate(length);
                    Some((
                        Ok(DownloadInvoiceResponse { content: part.into(), ..Default::default() }),
                        Some(file),
                    ))
                }
                Err(error) => Some((Err(failed(error)), None)),
            }
        });
        Ok(futures::stream::iter([Ok(first)]).chain(parts).boxed())
    }
}

/// An agent's name, or its id if it was never defined. Empty when the item names no agent.
fn agent(staff: &Staff, agent_id: &str, at_ms: i64) -> String {
    let named = AgentId::parse(agent_id).ok().and_then(|it| staff.name(&it, Timestamp(at_ms)));
    named.unwrap_or(agent_id).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_column_has_a_heading_in_every_language() {
        for language in trunkline_exports::LANGUAGES {
            assert_eq!(
                layout(TimeZone::UTC, language).gaps(&[], "line agent what currency contact"),
                [""; 0]
            );
        }
    }
}
