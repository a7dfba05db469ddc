//! A log whose readers wait through transient errors, for a fold that cannot begin again.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use tokio::time::{Instant, sleep_until};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::health::Component;
use trunkline_runtime::retry::Backoff;

use super::archive::Snapshots;
use super::{AppendTicket, EventLog, LogError, Pace, ReadFrom, Record, RecordStream, SharedLog, Stored};

const BACKOFF: Backoff = Backoff::fixed(Duration::from_secs(1));

/// `log`, with reads that return no [`LogError::transient`] error. `component` is not ready while one of them waits.
pub fn retrying(log: SharedLog, component: Component) -> SharedLog {
    component.ready();
    Arc::new(RetryingLog { log, component })
}

#[derive(Clone)]
struct RetryingLog {
    log: SharedLog,
    component: Component,
}

impl RetryingLog {
    fn report(&self, error: &LogError) {
        if self.component.is_ready() {
            tracing::warn!(%error, "could not read a log; trying again");
        }
        self.component.not_ready(error.to_string());
    }

    async fn retry<T, R>(&self, request: impl Fn() -> R) -> Result<T, LogError>
    where
        R: Future<Output = Result<T, LogError>>,
    {
        let mut failed = false;
        let again = |error: &LogError| {
            if error.transient() {
                self.report(error);
                failed = true;
            }
            error.transient()
        };
        let answer = BACKOFF.retry(request, again).await;
        if failed {
            self.component.ready();
        }
        answer
    }
}

#[async_trait]
impl EventLog for RetryingLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        self.log.append(log, cell, record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let stream = self.retry(|| self.log.read(log, cell, from)).await?;
        Ok(Box::new(RetryingStream {
            of: self.clone(),
            log,
            cell,
            from,
            pace: Pace::Prompt,
            stream,
            retry_at: None,
        }))
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.retry(|| self.log.end(log, cell)).await
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.retry(|| self.log.cut(log, cell)).await
    }

    async fn forget(&self, log: LogName, cell: Cell, through: Position) -> Result<(), LogError> {
        self.log.forget(log, cell, through).await
    }

    fn cell_count(&self) -> u32 {
        self.log.cell_count()
    }

    fn snapshots(&self) -> Option<Snapshots> {
        self.log.snapshots()
    }
}

struct RetryingStream {
    of: RetryingLog,
    log: LogName,
    cell: Cell,
    from: ReadFrom,
    pace: Pace,
    stream: Box<dyn RecordStream>,
    /// When the failed stream is replaced; `None` while it works.
    retry_at: Option<Instant>,
}

#[async_trait]
impl RecordStream for RetryingStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        loop {
            if let Some(at) = self.retry_at {
                sleep_until(at).await;
                let (of, log, cell, from) = (&self.of, self.log, self.cell, self.from);
                self.stream = of.retry(|| of.log.read(log, cell, from)).await?;
                self.stream.pace(self.pace);
                self.retry_at = None;
                self.of.component.ready();
            }
            match self.stream.next().await {
                Ok(stored) => {
                    self.from = ReadFrom::After(stored.position);
                    return Ok(stored);
                }
                Err(error) if error.transient() => {
                    self.of.report(&error);
                    self.retry_at = Some(Instant::now() + BACKOFF.pause(0));
                }
                Err(error) => return Err(error),
            }
        }
    }

    fn pace(&mut self, pace: Pace) {
        self.pace = pace;
        self.stream.pace(pace);
    }
}
