//! The port of the event log: several logs, one partition for each cell, records in order, durable before they are
//! acknowledged.
//!
//! A record is fenced by its **lane**: the resource whose lease its writer holds (`routing/0`, `media/nod_x`). Within
//! one lane of a partition the epochs never fall and the sequence has no gaps. [`FenceState`] is the only code that
//! decides which record counts. A writer begins an epoch with a *fence record* (sequence 0, no payload). Once it is
//! durable, every record that an older owner appends after it is void for all readers.
//!
//! There are two implementations, the embedded log and Kafka; both must pass the cases in
//! `tests/it/event_log/contract`. Services use the typed layer [`crate::facts`].

pub mod archive;
pub mod embedded;
pub mod facts;
mod fence;
pub mod history;
pub mod kafka;
#[cfg(feature = "testing")]
mod memory;
mod metered;
mod open_log;
pub mod parts;
mod retrying;
pub mod settings;
pub mod spool;
pub mod tail;
mod ticket;
pub mod void;

pub use archive::WholeLog;
pub use embedded::{EmbeddedLog, EmbeddedOptions, OpenError, OpenReport};
pub use fence::{FenceState, LaneState, Mark, Verdict};
pub use kafka::{KafkaLog, KafkaOpenError, KafkaOptions};
#[cfg(feature = "testing")]
pub use memory::MemoryLog;
pub use metered::MeteredLog;
pub use open_log::OpenLog;
pub use retrying::retrying;
pub use ticket::{AppendTicket, Completion};

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};

use self::archive::Snapshots;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The resource whose lease fences the writer.
    pub lane: String,
    pub epoch: Epoch,
    /// 0 for the fence record that begins the epoch, then 1, 2, … within lane and epoch.
    pub sequence: u64,
    /// Text headers, as `traceparent`; part of the record, outside the payload.
    pub headers: Vec<(String, String)>,
    /// The encoded outcome; empty for a fence record.
    pub payload: Bytes,
}

impl Record {
    /// What a log's limit is compared with, in bytes: lane, payload, and each header with 8 on top.
    pub fn size(&self) -> usize {
        let headers: usize = self.headers.iter().map(|(name, value)| 8 + name.len() + value.len()).sum();
        self.lane.len() + headers + self.payload.len()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored {
    pub position: Position,
    pub record: Record,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadFrom {
    /// At the oldest record kept.
    Start,
    After(Position),
}

/// How soon a reader sees new records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Pace {
    /// Immediately: a client is waiting for the record's effect.
    Prompt,
    /// In batches, within about a tenth of a second, so that broker and reader handle one fetch response for many records.
    Unhurried,
    /// In batches, within about half a second: for a reader that commits each batch to a store.
    Background,
}

impl Pace {
    /// The time between two batches; `None` for a prompt reader.
    fn interval(self) -> Option<std::time::Duration> {
        match self {
            Self::Prompt => None,
            Self::Unhurried => Some(std::time::Duration::from_millis(100)),
            Self::Background => Some(std::time::Duration::from_millis(500)),
        }
    }
}

#[async_trait]
pub trait EventLog: Send + Sync + 'static {
    /// Appends a record to a partition. Records of one caller keep their order; the ticket resolves when the record is durable.
    /// When an append fails, all later in-flight appends of the partition fail too, and their lanes accept only a fence record,
    /// so a failure never leaves a gap.
    ///
    /// # Errors
    /// [`LogError::Overloaded`] when the buffer is full: nothing was accepted, and the same record may be retried.
    /// [`LogError::TooLarge`], [`LogError::UnknownPartition`], [`LogError::Interrupted`], [`LogError::Quarantined`] and
    /// [`LogError::Closed`] are also immediate, with nothing accepted.
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError>;

    /// A reader of one partition that waits at the end for new records. A slow reader does not hold up writers or other readers.
    ///
    /// # Errors
    /// [`LogError::UnknownPartition`]; [`LogError::NoSuchPosition`] when `from` is past the end, which means that the reader
    /// knows records this log has lost or never had; [`LogError::Gone`]; [`LogError::Quarantined`].
    async fn read(&self, log: LogName, cell: Cell, from: ReadFrom)
    -> Result<Box<dyn RecordStream>, LogError>;

    /// The last durable record; `None` when the partition is empty.
    ///
    /// # Errors
    /// When there is no such partition or it is quarantined.
    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError>;

    /// The first retained record, when older ones were deleted; `None` while the partition is complete. A log that never deletes
    /// can use the default.
    async fn cut(&self, _: LogName, _: Cell) -> Result<Option<Position>, LogError> {
        Ok(None)
    }

    /// Deletes records up to and including `through`, which the caller has stored elsewhere. Some of them may remain.
    ///
    /// # Errors
    /// As of [`EventLog::end`], and when they cannot be deleted.
    async fn forget(&self, _: LogName, _: Cell, _: Position) -> Result<(), LogError> {
        Ok(())
    }

    fn cell_count(&self) -> u32;

    /// Where snapshots of folded states are kept; `None` for a log without an archive.
    fn snapshots(&self) -> Option<Snapshots> {
        None
    }

    /// Without one, each call of [`history::recoveries`] reads the whole directory log.
    fn recovery_cache(&self) -> Option<&history::RecoveryCache> {
        None
    }
}

#[async_trait]
pub trait RecordStream: Send {
    /// The next durable record, in order; waits for it at the end. Cancel-safe.
    ///
    /// # Errors
    /// When a record is damaged, when what comes next was deleted, or when the log closes.
    async fn next(&mut self) -> Result<Stored, LogError>;

    /// Sets how soon the reader gets new records; [`Pace::Prompt`] at first. No record is skipped or repeated.
    fn pace(&mut self, _: Pace) {}
}

/// A log shared by all services of the process.
pub type SharedLog = Arc<dyn EventLog>;

/// Checks that a partition still has its full history, for a reader that needs it.
///
/// # Errors
/// [`LogError::Cut`] when the partition lacks older records; else as of [`EventLog::end`].
pub async fn whole(log: &SharedLog, name: LogName, cell: Cell) -> Result<(), LogError> {
    match log.cut(name, cell).await? {
        None => Ok(()),
        Some(first) => Err(LogError::Cut { log: name, cell, first }),
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LogError {
    /// The partition does not exist.
    #[error("log {log} has no partition {cell}")]
    UnknownPartition { log: LogName, cell: Cell },
    /// The record exceeds the log's size limit.
    #[error("record of {size} bytes is larger than the {size_max} that log {log} takes")]
    TooLarge {
        log: LogName,
        /// The size of the record, in bytes.
        size: usize,
        /// The limit, in bytes.
        size_max: usize,
    },
    /// The record has personal data that no erasure would reach. That is a fault of the program.
    #[error("log {log} takes no record with {field} in the clear")]
    Unsealed { log: LogName, field: String },
    /// The partition's buffer is full; nothing was accepted. Retry later.
    #[error("log {log}/{cell} is overloaded: {pending_count} records wait to be durable")]
    Overloaded { log: LogName, cell: Cell, pending_count: usize },
    /// The disk is full. Acknowledged records are safe; appends are refused until there is room.
    #[error("the disk under log {log}/{cell} is full")]
    DiskFull { log: LogName, cell: Cell },
    /// Stored data is corrupt. The partition refuses appends until an operator intervenes.
    #[error("log {log}/{cell} is damaged in {file} at byte {offset}: {reason}; quarantined")]
    Quarantined { log: LogName, cell: Cell, file: String, offset: u64, reason: String },
    /// An earlier append of the lane failed; until a fence record begins a new epoch, anything else would leave a gap.
    #[error("log {log}/{cell}: an append of lane {lane} failed; it must begin a new epoch")]
    Interrupted { log: LogName, cell: Cell, lane: String },
    /// A reader resumes after a record that this log does not have: it is another log, or one that lost its end.
    #[error("log {log}/{cell} has no record at {position}; it ends {}", end.map_or("empty".to_owned(), |p| format!("at {p}")))]
    NoSuchPosition {
        log: LogName,
        cell: Cell,
        position: Position,
        /// The last durable record.
        end: Option<Position>,
    },
    /// A reader needs everything since the beginning, and older records were deleted.
    #[error(
        "log {log}/{cell} begins at position {first}: older records were deleted, and `log.archive` names no place that has them; `trunkline topics check` shows which logs lack records"
    )]
    Cut { log: LogName, cell: Cell, first: Position },
    /// A piece is missing from the archive, or cannot be read or written.
    #[error("the archive of log {log}/{cell}, {piece}: {reason}")]
    Archive {
        log: LogName,
        cell: Cell,
        /// The file or object, or the folder of the partition.
        piece: String,
        reason: String,
    },
    /// Records that a reader still needed are no longer kept.
    #[error(
        "log {log}/{cell} no longer has what follows position {after}; `trunkline topics check` shows which logs lack records"
    )]
    Gone { log: LogName, cell: Cell, after: Position },
    /// A record of the current epoch is missing: the sequence of its lane has a hole.
    #[error(
        "log {log}/{cell} has a gap in lane {lane}: expected sequence {expected}, found {found} at {position}"
    )]
    Gap { log: LogName, cell: Cell, lane: String, expected: u64, found: u64, position: Position },
    /// The writer's epoch is no longer the newest of its lane; nothing it appends counts.
    #[error("log {log}/{cell}: epoch {epoch} of lane {lane} was superseded by {current}")]
    Fenced {
        log: LogName,
        cell: Cell,
        lane: String,
        /// The writer's.
        epoch: Epoch,
        /// The newest.
        current: Epoch,
    },
    /// A record could not be understood: a schema newer than this program, or not ours.
    #[error("log {log}/{cell} holds a record at {position} that cannot be read: {reason}")]
    Undecodable { log: LogName, cell: Cell, position: Position, reason: String },
    #[error("log {log}/{cell} is closed")]
    Closed { log: LogName, cell: Cell },
    /// An I/O operation failed.
    #[error("could not {action} of log {log}/{cell}: {reason}")]
    Io { log: LogName, cell: Cell, action: &'static str, reason: String },
}

impl LogError {
    /// Whether a reader may succeed later without an operator's repair of the log, as when the archive is away.
    pub fn transient(&self) -> bool {
        matches!(
            self,
            Self::Archive { .. } | Self::Io { .. } | Self::Overloaded { .. } | Self::DiskFull { .. }
        )
    }
}
