//! The reasons why a fact is not durable, or a spool cannot be drained.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName};

use crate::event_log::LogError;

/// An error of a spool or of the log behind it.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SpoolError {
    /// The log refused, and spooling was no way out.
    #[error(transparent)]
    Log(#[from] LogError),
    /// As much waits for the log as may wait.
    #[error("the spool is full: {bytes} of {bytes_max} bytes wait for log {log}/{cell}")]
    Full {
        /// The log.
        log: LogName,
        /// The partition.
        cell: Cell,
        /// The bytes in the spool.
        bytes: u64,
        /// The limit of the spool, in bytes.
        bytes_max: u64,
    },
    /// The disk refused, or gave back something else than was written.
    #[error("could not {action} the spool in {}", dir.display())]
    Disk {
        /// The operation that failed.
        action: &'static str,
        /// The spool segment's directory.
        dir: PathBuf,
        /// The underlying error.
        #[source]
        source: Arc<dyn Error + Send + Sync>,
    },
    /// What is on disk does not continue what is in the log. A person must look: draining it would stop every reader, or
    /// have no effect.
    #[error("the spool in {} cannot be drained: {reason}", dir.display())]
    Unfit {
        /// Where.
        dir: PathBuf,
        /// The mismatch.
        reason: String,
    },
    /// The writer ended before the record was durable; it may be or not.
    #[error("the writer of lane {lane} in log {log}/{cell} has ended")]
    Ended {
        /// The log.
        log: LogName,
        /// The partition.
        cell: Cell,
        /// The lane.
        lane: String,
    },
}

impl SpoolError {
    pub(super) fn disk(
        action: &'static str,
        dir: &Path,
    ) -> impl FnOnce(Box<dyn Error + Send + Sync>) -> Self + use<> {
        let dir = dir.to_owned();
        move |source| Self::Disk { action, dir, source: source.into() }
    }
}
