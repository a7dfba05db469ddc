//! The reasons why a fact is not durable, or a spool cannot be drained.

use std::error::Error;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName};

use crate::LogError;

/// An error of a spool or of the log behind it.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SpoolError {
    /// The log refused the record, and spooling could not help.
    #[error(transparent)]
    Log(#[from] LogError),
    /// The spool has reached its size limit.
    #[error("the spool is full: {bytes} of {bytes_max} bytes wait for log {log}/{cell}")]
    Full { log: LogName, cell: Cell, bytes: u64, bytes_max: u64 },
    /// A disk operation failed, or the data read back is corrupt.
    #[error("could not {action} the spool in {}", dir.display())]
    Disk {
        action: &'static str,
        /// The spool segment's directory.
        dir: PathBuf,
        #[source]
        source: Arc<dyn Error + Send + Sync>,
    },
    /// The spool does not continue the log. An operator must intervene: draining it would stop every reader, or have no effect.
    #[error("the spool in {} cannot be drained: {reason}", dir.display())]
    Unfit { dir: PathBuf, reason: String },
    /// The writer ended before the record was acknowledged; it may or may not be durable.
    #[error("the writer of lane {lane} in log {log}/{cell} has ended")]
    Ended { log: LogName, cell: Cell, lane: String },
}

impl SpoolError {
    /// Whether the spool's disk had no room.
    pub(super) fn no_room(&self) -> bool {
        let Self::Disk { source, .. } = self else { return false };
        let first: &(dyn Error + 'static) = &**source;
        std::iter::successors(Some(first), |&error| error.source()).any(|error| {
            let kind = error.downcast_ref::<io::Error>().map(io::Error::kind);
            matches!(kind, Some(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded))
                || matches!(error.downcast_ref::<LogError>(), Some(LogError::DiskFull { .. }))
        })
    }

    pub(super) fn disk(
        action: &'static str,
        dir: &Path,
    ) -> impl FnOnce(Box<dyn Error + Send + Sync>) -> Self + use<> {
        let dir = dir.to_owned();
        move |source| Self::Disk { action, dir, source: source.into() }
    }
}
