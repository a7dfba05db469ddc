//! Adds metrics to a log: appended records, the time until they are durable, and failures with their reasons.

use std::collections::BTreeMap;
use std::time::Instant;

use async_trait::async_trait;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::telemetry::{Counter, Histogram, Telemetry, names};

use super::archive::Snapshots;
use super::history::RecoveryCache;
use super::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream, SharedLog};

/// Wraps a log with metrics. An append is counted when the writer receives its result; reads are passed through unchanged.
pub struct MeteredLog {
    log: SharedLog,
    telemetry: Telemetry,
    series: BTreeMap<LogName, Series>,
    /// Kept here because this is the log that all services of a process share.
    recoveries: RecoveryCache,
}

#[derive(Clone)]
struct Series {
    records: Counter,
    bytes: Counter,
    duration: Histogram,
}

impl MeteredLog {
    /// Counts what goes through `log`.
    pub fn new(log: SharedLog, telemetry: &Telemetry) -> Self {
        let series = |name: LogName| {
            let labels = [("log", name.as_str())];
            let series = Series {
                records: telemetry.counter(names::LOG_RECORDS_APPENDED, &labels),
                bytes: telemetry.counter(names::LOG_BYTES_APPENDED, &labels),
                duration: telemetry.histogram(names::LOG_APPEND, &labels),
            };
            (name, series)
        };
        Self {
            log,
            telemetry: telemetry.clone(),
            series: LogName::ALL.into_iter().map(series).collect(),
            recoveries: RecoveryCache::default(),
        }
    }
}

#[async_trait]
impl EventLog for MeteredLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        let (began, size) = (Instant::now(), record.size() as u64);
        let ticket =
            self.log.append(log, cell, record).inspect_err(|error| failed(&self.telemetry, log, error))?;
        let (series, telemetry) = (self.series[&log].clone(), self.telemetry.clone());
        Ok(ticket.observed(move |outcome| match outcome {
            Ok(_) => {
                series.records.inc();
                series.bytes.add(size);
                series.duration.observe(began.elapsed());
            }
            Err(error) => failed(&telemetry, log, error),
        }))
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

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.log.cut(log, cell).await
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

    fn recovery_cache(&self) -> Option<&RecoveryCache> {
        Some(&self.recoveries)
    }
}

fn failed(telemetry: &Telemetry, log: LogName, error: &LogError) {
    let labels = [("log", log.as_str()), ("reason", reason(error))];
    telemetry.counter(names::LOG_APPENDS_FAILED, &labels).inc();
}

/// A metric label: low cardinality, without numbers.
fn reason(error: &LogError) -> &'static str {
    match error {
        LogError::UnknownPartition { .. } => "unknown_partition",
        LogError::TooLarge { .. } => "too_large",
        LogError::Unsealed { .. } => "unsealed",
        LogError::Overloaded { .. } => "overloaded",
        LogError::DiskFull { .. } => "disk_full",
        LogError::Quarantined { .. } => "quarantined",
        LogError::Interrupted { .. } => "interrupted",
        LogError::NoSuchPosition { .. } => "no_such_position",
        LogError::Cut { .. } => "cut",
        LogError::Archive { .. } => "archive",
        LogError::Gone { .. } => "gone",
        LogError::Gap { .. } => "gap",
        LogError::Fenced { .. } => "fenced",
        LogError::Undecodable { .. } => "undecodable",
        LogError::Closed { .. } => "closed",
        LogError::Io { .. } => "io",
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;
    use trunkline_model::vocabulary::Epoch;

    use super::super::{EmbeddedLog, EmbeddedOptions};
    use super::*;

    fn record(payload: usize) -> Record {
        let payload = Bytes::from(vec![0; payload]);
        Record { lane: "a".to_owned(), epoch: Epoch(1), sequence: 0, headers: Vec::new(), payload }
    }

    #[tokio::test]
    async fn an_append_counts_once_by_how_it_came_out() {
        let dir = tempfile::tempdir().unwrap();
        let options =
            EmbeddedOptions { record_bytes_max: 100, ..EmbeddedOptions::new(dir.path(), "cls_test", 1) };
        let (log, _) = EmbeddedLog::open(options).unwrap();
        let telemetry = Telemetry::off();
        let metered = MeteredLog::new(Arc::new(log), &telemetry);
        metered.append(LogName::Routing, Cell(0), record(10)).unwrap().await.unwrap();
        assert!(metered.append(LogName::Routing, Cell(0), record(101)).is_err());
        assert!(metered.append(LogName::Agents, Cell(7), record(10)).is_err());

        let rendered = telemetry.metrics().render();
        for line in [
            "trunkline_log_records_appended_total{log=\"routing\"} 1",
            "trunkline_log_bytes_appended_total{log=\"routing\"} 11",
            "trunkline_log_append_duration_seconds_count{log=\"routing\"} 1",
            "trunkline_log_records_appended_total{log=\"agents\"} 0",
            "trunkline_log_appends_failed_total{log=\"routing\",reason=\"too_large\"} 1",
            "trunkline_log_appends_failed_total{log=\"agents\",reason=\"unknown_partition\"} 1",
        ] {
            assert!(rendered.lines().any(|it| it == line), "{line}\n{rendered}");
        }
    }
}
