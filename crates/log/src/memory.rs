//! An event log of one cell in memory, which outlives the processes that use it.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

use std::collections::BTreeMap;

use async_trait::async_trait;
use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::{AppendTicket, EventLog, FenceState, LogError, ReadFrom, Record, RecordStream, Stored, Verdict};

#[derive(Clone, Default)]
pub struct MemoryLog(pub watch::Sender<BTreeMap<LogName, Vec<Record>>>);

impl MemoryLog {
    pub fn push(&self, name: LogName, record: Record) -> Position {
        let mut position = Position(0);
        self.0.send_modify(|logs| {
            let records = logs.entry(name).or_default();
            position = Position(records.len() as u64);
            records.push(record);
        });
        position
    }

    /// How many records that are not void name a text.
    pub fn count(&self, text: &str) -> usize {
        let names = |it: &Record| it.payload.windows(text.len()).any(|it| it == text.as_bytes());
        let count = |records: &Vec<Record>| {
            let mut fences = FenceState::new();
            records.iter().filter(|it| fences.judge(it) == Verdict::Counts && names(it)).count()
        };
        self.0.borrow().values().map(count).sum()
    }
}

#[async_trait]
impl EventLog for MemoryLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        let (completion, ticket) = AppendTicket::new(log, cell);
        completion.resolve(Ok(self.push(log, record)));
        Ok(ticket)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let next = match (from, self.end(log, cell).await?) {
            (ReadFrom::Start, _) => 0,
            (ReadFrom::After(position), end) if end < Some(position) => {
                return Err(LogError::NoSuchPosition { log, cell, position, end });
            }
            (ReadFrom::After(position), _) => position.0 as usize + 1,
        };
        Ok(Box::new(MemoryStream { logs: self.0.subscribe(), name: log, next }))
    }

    async fn end(&self, log: LogName, _: Cell) -> Result<Option<Position>, LogError> {
        Ok(self.0.borrow().get(&log).and_then(|it| (it.len() as u64).checked_sub(1)).map(Position))
    }

    fn cell_count(&self) -> u32 {
        1
    }
}

struct MemoryStream {
    logs: watch::Receiver<BTreeMap<LogName, Vec<Record>>>,
    name: LogName,
    next: usize,
}

#[async_trait]
impl RecordStream for MemoryStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        let (name, next) = (self.name, self.next);
        let logs =
            self.logs.wait_for(|logs| logs.get(&name).is_some_and(|it| it.len() > next)).await.unwrap();
        self.next += 1;
        Ok(Stored { position: Position(next as u64), record: logs[&name][next].clone() })
    }
}
