//! Ties a copy of a database to the history that it was folded from.
//!
//! Logs that are restored from a snapshot of their disk go on with other records at the same positions, and no recovery is recorded.
//! So positions alone cannot tell whether a copy fits.

use futures::{StreamExt as _, TryStreamExt as _, stream};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

/// How many partitions are read at once. Each needs a consumer of its own on Kafka.
const READ_COUNT_MAX: usize = 8;

/// The last record of a partition, just after a copy was taken.
#[derive(Clone, Copy)]
pub(crate) struct LogEnd {
    log: LogName,
    cell: Cell,
    position: Position,
    checksum: u32,
}
saved_records!(LogEnd { log, cell, position, checksum });

/// The ends of those partitions that have a record.
pub(crate) async fn log_ends(
    log: &SharedLog,
    partitions: Vec<(LogName, Cell)>,
) -> Result<Vec<LogEnd>, LogError> {
    let mut ends = Vec::new();
    for (name, cell) in partitions {
        if let Some(position) = log.end(name, cell).await? {
            ends.push(LogEnd {
                log: name,
                cell,
                position,
                checksum: checksum(log, name, cell, position).await?,
            });
        }
    }
    Ok(ends)
}

/// Whether the logs have each of these records.
pub(crate) async fn are_logged(log: &SharedLog, ends: Vec<LogEnd>) -> Result<bool, LogError> {
    let is_logged = |end: LogEnd| async move {
        Ok(end.cell.0 < log.cell_count()
            && log.end(end.log, end.cell).await? >= Some(end.position)
            && checksum(log, end.log, end.cell, end.position).await? == end.checksum)
    };
    stream::iter(ends).map(is_logged).buffer_unordered(READ_COUNT_MAX).try_all(std::future::ready).await
}

async fn checksum(log: &SharedLog, name: LogName, cell: Cell, position: Position) -> Result<u32, LogError> {
    let from = position.0.checked_sub(1).map_or(ReadFrom::Start, |it| ReadFrom::After(Position(it)));
    let record = log.read(name, cell, from).await?.next().await?.record;
    // A fence has no payload.
    Ok(crc32c::crc32c_append(crc32c::crc32c(&record.epoch.0.to_le_bytes()), &record.payload))
}
