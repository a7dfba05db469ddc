//! The event log as a media node sees it. A test can take it away, as an outage of Apache Kafka does.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::{
    AppendTicket, Completion, EventLog, LogError, ReadFrom, Record, RecordStream, SharedLog,
};

/// A log that can stall, and can fail its open appends.
pub struct Outage {
    log: SharedLog,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    away: bool,
    /// Appends that wait for the end of the outage.
    held: Vec<(LogName, Cell, Record, Completion)>,
    /// Lanes that take nothing but a fence record.
    interrupted: BTreeSet<String>,
}

impl Outage {
    pub fn of(log: &SharedLog) -> Arc<Self> {
        Arc::new(Self { log: log.clone(), state: Mutex::default() })
    }

    /// From now on nothing becomes durable, and nothing fails.
    pub fn begin(&self) {
        self.state.lock().away = true;
    }

    /// The open appends fail, as at the deadline of an append.
    pub fn give_up(&self) {
        let held = {
            let mut state = self.state.lock();
            let held = std::mem::take(&mut state.held);
            state.interrupted.extend(held.iter().map(|(_, _, record, _)| record.lane.clone()));
            held
        };
        for (log, cell, _, completion) in held {
            let (action, reason) = ("append to the end", "no broker acknowledged it".to_owned());
            completion.resolve(Err(LogError::Io { log, cell, action, reason }));
        }
    }

    /// The open appends become durable, and so do later ones.
    pub fn end(&self) {
        let mut state = self.state.lock();
        state.away = false;
        for (log, cell, record, completion) in std::mem::take(&mut state.held) {
            let ticket = self.log.append(log, cell, record).unwrap();
            tokio::spawn(async move { completion.resolve(ticket.await) });
        }
    }
}

#[async_trait]
impl EventLog for Outage {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        let mut state = self.state.lock();
        if record.sequence == 0 {
            state.interrupted.remove(&record.lane);
        } else if state.interrupted.contains(&record.lane) {
            return Err(LogError::Interrupted { log, cell, lane: record.lane });
        }
        if !state.away {
            return self.log.append(log, cell, record);
        }
        let (completion, ticket) = AppendTicket::new(log, cell);
        state.held.push((log, cell, record, completion));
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
        self.log.cell_count()
    }
}
