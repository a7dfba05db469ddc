//! The recovery point: the moment up to which the archive has every log, and where each partition ended then.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime_places::PlaceError;

use super::Archive;
use crate::{LogError, ReadFrom, Record, SharedLog};

/// How long the comparison waits for a record. A process without the right to read the agents log never gets one.
const READ_WITHIN: std::time::Duration = std::time::Duration::from_secs(5);

/// The file `<cluster>/recent/point.json`. Add fields only with a default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecoveryPoint {
    /// The history of the log; empty before the cluster has adopted an id.
    pub history_id: String,
    /// The archive has everything that was durable at this time, in Unix ms.
    pub at_ms: i64,
    /// How many cells each log has.
    pub cell_count: u32,
    /// Whether `trunkline recover` has begun and not ended.
    pub recovering: bool,
    /// The last record of each partition that has one.
    pub ends: Vec<PartitionEnd>,
}

/// The last archived record of a partition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartitionEnd {
    /// The name of the log.
    pub log: String,
    /// The partition.
    pub cell: u32,
    /// The record's position.
    pub position: u64,
    /// The record's digest, in hexadecimal.
    pub digest: String,
}

pub(super) fn digest(record: &Record) -> String {
    let digest = Sha256::new()
        .chain_update(record.lane.as_bytes())
        .chain_update(record.epoch.0.to_le_bytes())
        .chain_update(record.sequence.to_le_bytes())
        .chain_update(&record.payload);
    hex::encode(digest.finalize())
}

/// How many records a partition has had, deleted ones included.
pub async fn record_count(log: &SharedLog, name: LogName, cell: Cell) -> Result<u64, LogError> {
    match log.end(name, cell).await? {
        Some(end) => Ok(end.0 + 1),
        None => Ok(log.cut(name, cell).await?.map_or(0, |first| first.0)),
    }
}

/// The record at a position that the log has had; `None` when it was deleted since.
pub async fn record_at(
    log: &SharedLog,
    name: LogName,
    cell: Cell,
    position: Position,
) -> Result<Option<Record>, LogError> {
    if log.cut(name, cell).await? > Some(position) {
        return Ok(None);
    }
    let from = position.0.checked_sub(1).map_or(ReadFrom::Start, |before| ReadFrom::After(Position(before)));
    match async { log.read(name, cell, from).await?.next().await }.await {
        Ok(stored) => Ok((stored.position == position).then_some(stored.record)),
        Err(LogError::Gone { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

impl RecoveryPoint {
    /// Whether the archive of this point has every invoice number that was used. The releases that write a point's time note each number first.
    pub fn has_invoice_numbers(&self) -> bool {
        self.at_ms > 0
    }

    /// The first end that `log` lacks, or at which it has another record.
    pub async fn first_divergence(&self, log: &SharedLog) -> Result<Option<&PartitionEnd>, LogError> {
        for end in &self.ends {
            let (Some(name), cell) = (LogName::parse(&end.log), Cell(end.cell)) else { continue };
            if cell.0 >= log.cell_count()
                || record_count(log, name, cell).await? <= end.position
                || record_at(log, name, cell, Position(end.position))
                    .await?
                    .is_some_and(|it| digest(&it) != end.digest)
            {
                return Ok(Some(end));
            }
        }
        Ok(None)
    }

    /// Why `log`, read without its archive, does not continue this point, as one sentence with the remedy; `None` when it does.
    /// A partition that cannot be read is skipped: its readers report that.
    pub async fn mismatch(&self, log: &SharedLog) -> Option<String> {
        if self.recovering {
            return Some(crate::history::RECOVERY_UNFINISHED.to_owned());
        }
        let at = Timestamp(self.at_ms);
        for end in &self.ends {
            let (Some(name), cell) = (LogName::parse(&end.log), Cell(end.cell)) else { continue };
            let Ok(count) = record_count(log, name, cell).await else { continue };
            if count <= end.position {
                return Some(format!(
                    "the log is older than its archive: {name}/{cell} has {count} records, and had {} at {at}; run `trunkline recover`",
                    end.position + 1
                ));
            }
            // Every start appends to this partition, so one comparison finds a log that went on by itself.
            if (name, cell) == (LogName::Agents, Cell(0))
                && let Ok(Ok(Some(record))) =
                    deadline::timeout(READ_WITHIN, record_at(log, name, cell, Position(end.position))).await
                && digest(&record) != end.digest
            {
                return Some(format!(
                    "log and archive are of different histories: {name}/{cell} has another record at position {}; run `trunkline recover`",
                    end.position
                ));
            }
        }
        None
    }
}

impl Archive {
    pub(super) fn point_path(&self) -> String {
        format!("{}/recent/point.json", self.root())
    }

    /// The recovery point; `None` when none was written, as by older releases.
    pub async fn recovery_point(&self) -> Result<Option<RecoveryPoint>, PlaceError> {
        match self.place.get(&self.point_path()).await {
            Ok(file) => serde_json::from_slice(&file)
                .map_err(|error| PlaceError::Failed { action: "understand", reason: error.to_string() }),
            Err(PlaceError::Missing) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Replaces the recovery point.
    pub async fn set_recovery_point(&self, point: &RecoveryPoint) -> Result<(), PlaceError> {
        let file = serde_json::to_vec_pretty(point).expect("texts and whole numbers are always JSON");
        self.place.replace(&self.point_path(), Bytes::from(file)).await
    }
}
