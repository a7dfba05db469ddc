//! The spool keeps the facts of a lane on disk while the event log cannot be written, and later brings them into the
//! log. Its size is limited.
//!
//! ```text
//!            ┌── Direct ──► log ──► acknowledged by the log
//! append ──► forwarder
//!            └── Spooling ► spool ► acknowledged by the disk ──► drained into the log, in order, under the same epoch
//!
//! <dir>/<log>/<cell>/<epoch, 20 digits>-<number, 6 digits>    a segment: an embedded log of this one partition;
//!                                                             with `.retired` behind it while it is removed
//! ```
//! There is one task for each lane, the *forwarder*. It numbers the records and keeps their order. Every numbered record
//! is in the log, in a segment, or in memory; in memory only as long as its caller has not been told that it is durable.
//!
//! The sequence alone ensures the order, and that each record counts once. A number belongs to one record for ever. The
//! log receives runs of numbers without a gap, which begin at or below the first number that it lacks. Readers
//! therefore find every record once, however often it was sent, and however late copies of a lost producer arrive.
//!
//! A spool belongs to one epoch. The lane's next epoch may begin only when [`Spool::drain`] has written everything to the log,
//! because records after a newer fence would be void. The reasons are in `docs/adr/0007-spool.md`.

mod drain;
mod error;
mod forwarder;
mod outage;
mod reader;
mod segment;
mod sender;
mod store;
mod writer;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, Epoch, LogName};

pub use self::error::SpoolError;
pub use self::writer::{SpooledWriter, UnderWay};

use trunkline_runtime::telemetry::{Counter, Gauge, Telemetry, names};

use crate::Record;

/// A spool counts as short of room from this percentage of its limit.
const SHORT_OF_ROOM_PERCENT: u64 = 80;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpoolOptions {
    /// Where the spool is; made when it is needed.
    pub dir: PathBuf,
    /// How long a record may wait for the log before it is spooled.
    pub after: Duration,
    /// The spool's limit over all lanes, in bytes by [`Record::size`]. 0 disables the spool: an append then waits for as long as
    /// the log allows, and fails when the log fails it.
    pub bytes_max: u64,
    /// About how large a segment becomes, in bytes by [`Record::size`]. A segment is removed as soon as the log has all of it, so
    /// each lane may take so much of the disk on top of the bound.
    pub reel_bytes: u64,
    /// The largest record accepted, by [`Record::size`], in bytes. Must not exceed the log's limit, or a spooled record could
    /// never be drained.
    pub record_bytes_max: usize,
}

impl SpoolOptions {
    /// The usual limits: half a second, 64 MiB, segments of 8 MiB, records of 1 MiB.
    pub fn new(dir: impl Into<PathBuf>) -> Self {
        Self {
            dir: dir.into(),
            after: Duration::from_millis(500),
            bytes_max: 64 << 20,
            reel_bytes: 8 << 20,
            record_bytes_max: 1 << 20,
        }
    }
}

/// The spool of a node: one directory, one bound, any number of lanes. Cheap to clone; clones are the same.
#[derive(Clone)]
pub struct Spool(Arc<SpoolInner>);

struct SpoolInner {
    options: SpoolOptions,
    /// The backlog and its reasons. It is counted only here.
    state: watch::Sender<SpoolState>,
    records: Gauge,
    bytes: Gauge,
    episodes: Counter,
}

/// The spool's backlog of records that wait for the log.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SpoolState {
    /// Records that the log does not have yet.
    pub record_count: u64,
    /// Their size by [`Record::size`].
    pub bytes: u64,
    pub bytes_max: u64,
    /// Why each partition is spooled.
    reasons: BTreeMap<(LogName, Cell), String>,
}

impl SpoolState {
    /// The reason of the first spooled partition; `None` when everything goes to the log.
    pub fn reason(&self) -> Option<&str> {
        self.reasons.values().next().map(String::as_str)
    }

    /// Whether the remaining room should be reserved for work in progress.
    pub fn short_of_room(&self) -> bool {
        self.bytes_max > 0 && self.bytes >= self.bytes_max / 100 * SHORT_OF_ROOM_PERCENT
    }
}

impl Spool {
    /// An empty spool. [`Spool::drain`] handles what a previous run left on disk.
    pub fn new(options: SpoolOptions, telemetry: &Telemetry) -> Self {
        let state = SpoolState { bytes_max: options.bytes_max, ..SpoolState::default() };
        Self(Arc::new(SpoolInner {
            options,
            state: watch::Sender::new(state),
            records: telemetry.gauge(names::SPOOL_RECORDS, &[]),
            bytes: telemetry.gauge(names::SPOOL_BYTES, &[]),
            episodes: telemetry.counter(names::SPOOL_EPISODES, &[]),
        }))
    }

    pub fn state(&self) -> SpoolState {
        self.0.state.borrow().clone()
    }

    /// Whether so little room is left that nothing new should begin.
    pub fn short_of_room(&self) -> bool {
        self.0.state.borrow().short_of_room()
    }

    /// Follows [`Spool::state`].
    pub fn watch(&self) -> watch::Receiver<SpoolState> {
        self.0.state.subscribe()
    }

    fn options(&self) -> &SpoolOptions {
        &self.0.options
    }

    /// Adds a record to the backlog; fails with the current backlog in bytes when it would exceed the limit.
    fn hold(&self, size: u64) -> Result<(), u64> {
        let mut full = None;
        self.0.state.send_if_modified(|state| {
            if state.bytes + size > state.bytes_max {
                full = Some(state.bytes);
                return false;
            }
            (state.record_count, state.bytes) = (state.record_count + 1, state.bytes + size);
            true
        });
        self.measure();
        full.map_or(Ok(()), Err)
    }

    /// Adds records found on disk to the backlog, regardless of the limit.
    fn hold_found(&self, record_count: u64, bytes: u64) {
        self.0.state.send_modify(|state| {
            (state.record_count, state.bytes) = (state.record_count + record_count, state.bytes + bytes);
        });
        self.measure();
    }

    /// Subtracts records that the log has, or that their writer will never drain.
    fn let_go(&self, record_count: u64, bytes: u64) {
        self.0.state.send_modify(|state| {
            state.record_count = state.record_count.saturating_sub(record_count);
            state.bytes = state.bytes.saturating_sub(bytes);
        });
        self.measure();
    }

    /// Records why a lane is spooled.
    fn explain(&self, lane: &Lane, reason: String) {
        self.0.state.send_modify(|state| {
            state.reasons.insert((lane.log, lane.cell), reason);
        });
    }

    /// Marks a lane as not spooled.
    fn calm(&self, lane: &Lane) {
        self.0.state.send_if_modified(|state| state.reasons.remove(&(lane.log, lane.cell)).is_some());
    }

    fn measure(&self) {
        let state = self.0.state.borrow();
        self.0.records.set(i64::try_from(state.record_count).unwrap_or(i64::MAX));
        self.0.bytes.set(i64::try_from(state.bytes).unwrap_or(i64::MAX));
    }
}

/// One epoch of one lane in its partition: what all records of a forwarder have in common.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Lane {
    log: LogName,
    cell: Cell,
    name: String,
    epoch: Epoch,
}

impl Lane {
    fn record(&self, sequence: u64, headers: Vec<(String, String)>, payload: Bytes) -> Record {
        Record { lane: self.name.clone(), epoch: self.epoch, sequence, headers, payload }
    }

    /// The fence record that begins the epoch and resumes the lane after a failure; readers ignore its duplicates.
    fn fence(&self) -> Record {
        self.record(0, Vec::new(), Bytes::new())
    }
}
