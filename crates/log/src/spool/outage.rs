//! The log lines and metrics of an outage, during which the spool is in use.

use std::time::Duration;

use tokio::time::Instant;
use tracing::{info, warn};

use super::{Lane, Spool, SpoolError};

/// Why records are spooled.
pub(super) enum Cause {
    /// The log is slow: a record has waited this long.
    Slow(Duration),
    /// The log failed a record with this error.
    Failed(String),
}

impl Cause {
    fn reason(&self, lane: &Lane) -> String {
        match self {
            Self::Slow(_) => format!("log {}/{} is slow", lane.log, lane.cell),
            Self::Failed(reason) => reason.clone(),
        }
    }
}

/// An outage: from the first spooled record until the log has every record and the segments are deleted. A brief delay is not
/// worth reporting, so nothing is logged before the first spooled record, and a log that is merely slow causes no warning.
pub(super) struct Outage {
    since: Instant,
    record_count: u64,
    warned: bool,
}

impl Outage {
    /// The first record is being written to the disk.
    pub fn begin(spool: &Spool, lane: &Lane, cause: &Cause) -> Self {
        let Lane { log, cell, .. } = lane;
        spool.0.episodes.inc();
        if let Cause::Slow(after) = cause {
            let waited_ms = after.as_millis();
            info!(%log, %cell, waited_ms, "facts are spooled: the log is slow");
        }
        let mut episode = Self { since: Instant::now(), record_count: 1, warned: false };
        episode.explain(spool, lane, cause);
        episode
    }

    /// One more record is being written to the disk.
    pub fn count(&mut self) {
        self.record_count += 1;
    }

    /// Updates the reason of the outage. A failure of the log is logged once.
    pub fn explain(&mut self, spool: &Spool, lane: &Lane, cause: &Cause) {
        spool.explain(lane, cause.reason(lane));
        if let (Cause::Failed(reason), false) = (cause, self.warned) {
            let Lane { log, cell, .. } = lane;
            warn!(%log, %cell, reason, "facts are spooled: the log fails");
            self.warned = true;
        }
    }

    /// Ends the outage: the log has every record.
    pub fn end(self, spool: &Spool, lane: &Lane) {
        let (Lane { log, cell, .. }, record_count) = (lane, self.record_count);
        let took_ms = self.since.elapsed().as_millis();
        info!(%log, %cell, record_count, took_ms, "the log has everything that was spooled");
        spool.calm(lane);
    }
}

/// One forwarder's share of the spool's usage. It is subtracted when the forwarder is dropped: the task that drains the leftover
/// segments counts them again.
pub(super) struct SpoolUsage {
    pub spool: Spool,
    pub record_count: u64,
    bytes: u64,
}

impl SpoolUsage {
    pub fn nothing(spool: Spool) -> Self {
        Self { spool, record_count: 0, bytes: 0 }
    }

    /// The usage of records that were found on disk at the start.
    pub fn found(spool: Spool, record_count: u64, bytes: u64) -> Self {
        spool.hold_found(record_count, bytes);
        Self { spool, record_count, bytes }
    }

    /// Adds a record, unless the spool is full.
    pub fn hold(&mut self, lane: &Lane, size: u64) -> Result<(), SpoolError> {
        let bytes_max = self.spool.options().bytes_max;
        let full = |bytes| SpoolError::Full { log: lane.log, cell: lane.cell, bytes, bytes_max };
        self.spool.hold(size).map_err(full)?;
        (self.record_count, self.bytes) = (self.record_count + 1, self.bytes + size);
        Ok(())
    }

    /// Subtracts a record.
    pub fn let_go(&mut self, size: u64) {
        self.spool.let_go(1, size);
        (self.record_count, self.bytes) = (self.record_count - 1, self.bytes - size);
    }

    /// Subtracts all records.
    pub fn let_go_all(&mut self) {
        self.spool.let_go(self.record_count, self.bytes);
        (self.record_count, self.bytes) = (0, 0);
    }
}

impl Drop for SpoolUsage {
    fn drop(&mut self) {
        self.let_go_all();
    }
}
