//! Reads which contacts have new facts. Remeasuring detects whether a figure changed; these facts say which periods to
//! remeasure, and give the cause.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{Cell, ContactId, Epoch, EventId, InputPosition, LogName, Position};
use trunkline_proto::convert::decode_any;
use trunkline_runtime::error_chain;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, RecordStream, SharedLog};

/// A reader of one partition that can start anywhere. It skips records of superseded owners once it has seen their successors. A
/// void record that it misses only causes a check of an unchanged contact.
pub(crate) struct TailReader {
    log: LogName,
    cell: Cell,
    stream: Box<dyn RecordStream>,
    read: Option<Position>,
    epochs: BTreeMap<String, Epoch>,
}

impl TailReader {
    /// Reads after `after`, or from the start when that is absent or no longer retained.
    pub async fn open(
        log: &SharedLog,
        name: LogName,
        cell: Cell,
        after: Option<Position>,
    ) -> Result<Self, LogError> {
        let opened = match after {
            Some(position) => log.read(name, cell, ReadFrom::After(position)).await,
            None => log.read(name, cell, ReadFrom::Start).await,
        };
        let (mut stream, read) = match opened {
            Err(LogError::Gone { .. }) => (log.read(name, cell, ReadFrom::Start).await?, None),
            opened => (opened?, after),
        };
        // As the folds that it follows, so that the process fetches each record once.
        stream.pace(Pace::Background);
        Ok(Self { log: name, cell, stream, read, epochs: BTreeMap::new() })
    }

    /// Reads up to a record of this partition; does nothing if the record belongs to another partition or was already read.
    pub async fn hear_to(
        &mut self,
        reached: &InputPosition,
        mut hear: impl FnMut(ContactId, EventId),
    ) -> Result<(), LogError> {
        if (reached.log, reached.cell) != (self.log, self.cell) {
            return Ok(());
        }
        while self.read < Some(reached.position) {
            let stored = self.stream.next().await?;
            let (position, record) = (stored.position, stored.record);
            self.read = Some(position);
            let newest = self.epochs.entry(record.lane).or_insert(record.epoch);
            if record.epoch < *newest {
                continue;
            }
            *newest = record.epoch;
            if record.payload.is_empty() {
                continue;
            }
            let outcome = decode_any(self.log, &record.payload).map_err(|error| {
                let (log, cell, reason) = (self.log, self.cell, error_chain(&error));
                LogError::Undecodable { log, cell, position, reason }
            })?;
            for meta in outcome.facts.into_iter().map(|it| it.meta) {
                if let Some(contact_id) = meta.correlation_id {
                    hear(contact_id, meta.event_id);
                }
            }
        }
        Ok(())
    }
}
