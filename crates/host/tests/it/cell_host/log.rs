//! The log as one process reaches it: each append is two steps at which a fault may strike.

use std::sync::Arc;

use async_trait::async_trait;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::MemoryLog;
use trunkline_runtime_log::archive::Snapshots;
use trunkline_runtime_log::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream};

use super::process::{Step, Tripwire};

/// The largest record that the log takes, in bytes.
pub const RECORD_BYTES_MAX: usize = 4_096;

pub struct ProcessLog {
    pub log: MemoryLog,
    pub tripwire: Arc<Tripwire>,
    pub snapshots: Snapshots,
}

#[async_trait]
impl EventLog for ProcessLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        if record.size() > RECORD_BYTES_MAX {
            return Err(LogError::TooLarge { log, size: record.size(), size_max: RECORD_BYTES_MAX });
        }
        let (completion, ticket) = AppendTicket::new(log, cell);
        if self.tripwire.survives(Step::Append) {
            let position = self.log.push(log, record);
            if self.tripwire.survives(Step::Acknowledge) {
                completion.resolve(Ok(position));
            }
        }
        Ok(ticket)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        self.log.read(log, cell, from).await
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.log.end(log, cell).await
    }

    fn cell_count(&self) -> u32 {
        1
    }

    fn snapshots(&self) -> Option<Snapshots> {
        Some(self.snapshots.clone())
    }
}
