//! The embedded log: segments of checksummed frames in a directory, one writer thread for each partition, group commit.
//!
//! ```text
//! <dir>/LOCK  CLUSTER  [CELLS_REQUESTED] [RECOVERING]
//! <dir>/<log>/<cell>/<position of the first record, 20 digits>.seg   [BEGIN] [QUARANTINED]
//! ```
//! What is absent: an acknowledgement before the `fdatasync` of its record, a second try of a failed sync, a reader
//! that sees records before they are durable, and a skipped damaged record. The reasons are in
//! `docs/adr/0002-log-store.md`.

mod disk;
#[cfg(feature = "fault-injection")]
mod faults;
mod frame;
mod open;
mod partition;
mod quarantine;
mod read_only;
mod retention;
mod seek;
mod segment;
mod stream;
mod writer;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::JoinHandle;

use async_trait::async_trait;
use parking_lot::{Mutex, RwLock};
use trunkline_model::vocabulary::{Cell, LogName, Position};

#[cfg(feature = "fault-injection")]
pub use faults::Faults;
pub use open::{OpenError, OpenReport, PartitionReport};
pub use read_only::ReadOnlyLog;
pub use segment::TornTail;

use self::open::{Identity, io_error};
use self::partition::Partition;
use self::stream::FileStream;
use self::writer::Writer;
use super::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream};

/// The file in which another process asks the writing one for more cells.
const CELLS_REQUESTED: &str = "CELLS_REQUESTED";
const RECOVERING: &str = "RECOVERING";

/// How a data directory is opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EmbeddedOptions {
    /// Where the log is; made when it is not there.
    pub dir: PathBuf,
    /// The cluster it belongs to: one line of text, generated once. A directory of another cluster is refused.
    pub cluster: String,
    /// Partitions per log. The number may grow later but never shrink.
    pub cells: u32,
    /// A segment ends when the next record would make it longer, in bytes. At most 1 GiB.
    pub segment_bytes: u64,
    /// The largest record accepted, by [`Record::size`], in bytes. At most 64 MiB.
    pub record_bytes_max: usize,
    /// Records that may wait in one partition; the next is [`LogError::Overloaded`].
    pub pending_count_max: usize,
    /// The same limit for their total size, in bytes. A single record is always accepted.
    pub pending_bytes_max: usize,
}

impl EmbeddedOptions {
    /// The usual limits: segments of 64 MiB, 4,096 records or 32 MiB waiting, and records of 8 MiB, because a revision with
    /// 5,000 agents is one record.
    pub fn new(dir: impl Into<PathBuf>, cluster: impl Into<String>, cells: u32) -> Self {
        Self {
            dir: dir.into(),
            cluster: cluster.into(),
            cells,
            segment_bytes: 64 << 20,
            record_bytes_max: 8 << 20,
            pending_count_max: 4096,
            pending_bytes_max: 32 << 20,
        }
    }

    fn check(&self) -> Result<(), OpenError> {
        let reason = if self.cells == 0 {
            "there must be at least one cell"
        } else if self.cluster.is_empty()
            || self.cluster.trim() != self.cluster
            || self.cluster.contains('\n')
        {
            "the cluster must be one line of text"
        } else if self.segment_bytes > 1 << 30 {
            "segments of more than 1 GiB"
        } else if self.record_bytes_max > 64 << 20 {
            "records of more than 64 MiB"
        } else if self.pending_count_max == 0 {
            "no record may wait"
        } else {
            return Ok(());
        };
        Err(OpenError::BadOptions { dir: self.dir.clone(), reason })
    }
}

pub struct EmbeddedLog {
    options: EmbeddedOptions,
    /// By cell, then log. Cells are only added.
    partitions: RwLock<Vec<Arc<Partition>>>,
    threads: Mutex<Vec<JoinHandle<()>>>,
    lock: Mutex<Option<File>>,
}

impl EmbeddedLog {
    /// Opens a directory for exclusive writing. Every stored record is checked; a torn tail is truncated and reported; a damaged
    /// partition is quarantined and reported while the others work. A log that is newer than the directory starts empty. Blocks
    /// for some seconds per gigabyte.
    ///
    /// # Errors
    /// When the directory is in use, belongs to another cluster, has more cells, or cannot be read.
    pub fn open(options: EmbeddedOptions) -> Result<(Self, OpenReport), OpenError> {
        options.check()?;
        let dir = &options.dir;
        std::fs::create_dir_all(dir).map_err(io_error("create", dir))?;
        let lock = open::take_lock(dir)?;
        let expected =
            Identity { cluster: options.cluster.clone(), cells: options.cells, logs: LogName::ALL.to_vec() };
        let found = Identity::read(dir)?;
        match &found {
            Some(found) if found.cluster != expected.cluster => {
                let (found, expected) = (found.cluster.clone(), expected.cluster);
                return Err(OpenError::OtherCluster { dir: dir.clone(), found, expected });
            }
            Some(found) if found.cells > expected.cells => {
                let (found, expected) = (found.cells, expected.cells);
                return Err(OpenError::FewerCells { dir: dir.clone(), found, expected });
            }
            _ => {}
        }
        let mut report = OpenReport::default();
        let mut partitions = Vec::new();
        for log in LogName::ALL {
            let before = found.as_ref().filter(|found| found.logs.contains(&log));
            let cells_before = before.map_or(0, |found| found.cells);
            for cell in (0..options.cells).map(Cell) {
                let (partition, found) = open::partition(&options, log, cell, cell.0 >= cells_before)?;
                partitions.push(Arc::new(partition));
                report.partitions.push(found);
            }
            sync_dir(&dir.join(log.as_str()))?;
        }
        if found.as_ref() != Some(&expected) {
            sync_dir(dir)?;
            expected.write(dir)?;
        }
        partitions.sort_by_key(|partition| partition.cell);
        let log = Self {
            options,
            partitions: RwLock::new(partitions),
            threads: Mutex::default(),
            lock: Mutex::new(Some(lock)),
        };
        log.start_writers(&log.partitions())?;
        Ok((log, report))
    }

    /// Opens a directory for reading, whether another process writes it or not. Changes nothing.
    ///
    /// # Errors
    /// When there is no log in it.
    pub fn open_read_only(dir: impl Into<PathBuf>) -> Result<ReadOnlyLog, OpenError> {
        ReadOnlyLog::open(dir.into())
    }

    /// The cluster a directory belongs to; `None` when there is no log in it yet.
    pub fn cluster_of(dir: &Path) -> Result<Option<String>, OpenError> {
        Ok(Identity::read(dir)?.map(|identity| identity.cluster))
    }

    /// The number of cells in a directory; `None` when there is no log in it yet.
    pub fn cells_of(dir: &Path) -> Result<Option<u32>, OpenError> {
        Ok(Identity::read(dir)?.map(|identity| identity.cells))
    }

    /// Whether a process has a directory open for writing.
    pub fn in_use(dir: &Path) -> bool {
        matches!(open::take_lock(dir).inspect(open::let_go), Err(OpenError::Locked { .. }))
    }

    /// Whether a recovery of a directory has begun and not ended. The directory may have no log yet.
    pub fn is_recovering(dir: &Path) -> bool {
        dir.join(RECOVERING).exists()
    }

    pub(crate) fn set_recovering(dir: &Path, recovering: bool) -> Result<(), OpenError> {
        let path = dir.join(RECOVERING);
        std::fs::create_dir_all(dir).map_err(io_error("create", dir))?;
        // It is empty, so that a full disk takes it.
        let changed = if recovering { File::create(&path).map(drop) } else { std::fs::remove_file(&path) };
        changed.map_err(io_error("change", &path))?;
        sync_dir(dir)?;
        dir.parent().filter(|it| it.is_dir()).map_or(Ok(()), sync_dir)
    }

    /// Asks the process that writes a directory to have so many cells; see [`EmbeddedLog::add_requested_cells`].
    pub fn request_cells(dir: &Path, cells: u32) -> Result<(), OpenError> {
        let path = dir.join(CELLS_REQUESTED);
        trunkline_runtime::files::write_atomically(&path, format!("{cells}\n"))
            .map_err(io_error("write", &path))
    }

    /// Adds the cells that [`EmbeddedLog::request_cells`] asked for, if any, and removes the request. Blocks.
    ///
    /// # Errors
    /// When their files cannot be made. The log keeps the cells that it has.
    pub fn add_requested_cells(&self) -> Result<(), OpenError> {
        let (dir, path) = (&self.options.dir, self.options.dir.join(CELLS_REQUESTED));
        let Ok(text) = std::fs::read_to_string(&path) else { return Ok(()) };
        // Held throughout, so that the log cannot close meanwhile.
        let lock = self.lock.lock();
        std::fs::remove_file(&path).map_err(io_error("remove", &path))?;
        let (before, cells) = (self.cell_count(), text.trim().parse().unwrap_or(0));
        if lock.is_none() || cells <= before {
            return Ok(());
        }
        let mut added = Vec::new();
        for cell in (before..cells).map(Cell) {
            for log in LogName::ALL {
                added.push(Arc::new(open::partition(&self.options, log, cell, true)?.0));
                sync_dir(&dir.join(log.as_str()))?;
            }
        }
        Identity { cluster: self.options.cluster.clone(), cells, logs: LogName::ALL.to_vec() }.write(dir)?;
        self.partitions.write().extend(added.iter().cloned());
        self.start_writers(&added)
    }

    fn partitions(&self) -> Vec<Arc<Partition>> {
        self.partitions.read().clone()
    }

    /// Refuses further appends, makes the accepted ones durable, and unlocks the directory. Readers get [`LogError::Closed`] after
    /// the last record. Dropping does the same.
    pub fn close(&self) {
        let mut lock = self.lock.lock();
        self.partitions().iter().for_each(|partition| partition.close());
        self.join(&mut lock);
    }

    fn start_writers(&self, partitions: &[Arc<Partition>]) -> Result<(), OpenError> {
        let mut threads = self.threads.lock();
        for partition in partitions.iter().filter(|partition| partition.ended().is_none()) {
            let writer = Writer::open(partition.clone())
                .map_err(io_error("open the last segment in", &partition.dir))?;
            let thread = std::thread::Builder::new()
                .name(format!("log-{}-{}", partition.log, partition.cell))
                .spawn(move || writer.run())
                .map_err(io_error("start a writer for", &partition.dir))?;
            threads.push(thread);
        }
        Ok(())
    }

    fn join(&self, lock: &mut Option<File>) {
        let threads = std::mem::take(&mut *self.threads.lock());
        for thread in threads {
            // A writer that panicked has resolved its tickets by dropping them.
            let _ = thread.join();
        }
        for partition in self.partitions().iter().filter(|partition| partition.ended().is_none()) {
            partition.end(LogError::Closed { log: partition.log, cell: partition.cell });
        }
        if let Some(lock) = lock.take() {
            open::let_go(&lock);
        }
    }

    fn partition(&self, log: LogName, cell: Cell) -> Result<Arc<Partition>, LogError> {
        let unknown = LogError::UnknownPartition { log, cell };
        let number = LogName::ALL.iter().position(|each| *each == log).ok_or(unknown.clone())?;
        self.partitions.read().get(cell.0 as usize * LogName::ALL.len() + number).cloned().ok_or(unknown)
    }

    /// A partition that can be read: what is durable stays readable unless it is damaged.
    fn readable(&self, log: LogName, cell: Cell) -> Result<Arc<Partition>, LogError> {
        let partition = self.partition(log, cell)?;
        match partition.ended() {
            Some(error @ LogError::Quarantined { .. }) => Err(error),
            _ => Ok(partition),
        }
    }
}

#[cfg(feature = "fault-injection")]
impl EmbeddedLog {
    /// The injected faults of a partition.
    ///
    /// # Panics
    /// When there is no such partition.
    #[allow(clippy::unwrap_used, reason = "for tests")]
    pub fn faults(&self, log: LogName, cell: Cell) -> impl std::ops::Deref<Target = Faults> + use<> {
        FaultsOf(self.partition(log, cell).unwrap())
    }

    /// Ends as a killed process would: pending appends are lost, and the lock is released.
    pub fn crash(&self) {
        for partition in self.partitions() {
            partition.end(LogError::Closed { log: partition.log, cell: partition.cell });
            partition.disk.faults.resume();
        }
        self.join(&mut self.lock.lock());
    }
}

#[cfg(feature = "fault-injection")]
struct FaultsOf(Arc<Partition>);

#[cfg(feature = "fault-injection")]
impl std::ops::Deref for FaultsOf {
    type Target = Faults;

    fn deref(&self) -> &Faults {
        &self.0.disk.faults
    }
}

fn sync_dir(dir: &Path) -> Result<(), OpenError> {
    File::open(dir).and_then(|file| file.sync_all()).map_err(io_error("sync", dir))
}

impl Drop for EmbeddedLog {
    fn drop(&mut self) {
        self.close();
    }
}

#[async_trait]
impl EventLog for EmbeddedLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        self.partition(log, cell)?.append(record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let partition = self.readable(log, cell)?;
        let begin = partition.begin();
        let next = match from {
            ReadFrom::Start => begin,
            ReadFrom::After(after) if after.0 + 1 < begin => return Err(LogError::Gone { log, cell, after }),
            ReadFrom::After(position) if position.0 < partition.durable().next => position.0 + 1,
            ReadFrom::After(position) => {
                let end = partition.durable().next.checked_sub(1).map(Position);
                return Err(LogError::NoSuchPosition { log, cell, position, end });
            }
        };
        Ok(Box::new(FileStream::open(partition, next).await?))
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        Ok(self.readable(log, cell)?.durable().next.checked_sub(1).map(Position))
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let begin = self.readable(log, cell)?.begin();
        Ok((begin > 0).then_some(Position(begin)))
    }

    /// Deletes whole segments, so some records before `through` may stay.
    async fn forget(&self, log: LogName, cell: Cell, through: Position) -> Result<(), LogError> {
        let partition = self.readable(log, cell)?;
        let failed = |reason: String| LogError::Io { log, cell, action: "delete old segments", reason };
        let deleted = tokio::task::spawn_blocking(move || partition.forget(through.0)).await;
        deleted.map_err(|error| failed(error.to_string()))?.map_err(|error| failed(error.to_string()))
    }

    fn cell_count(&self) -> u32 {
        (self.partitions.read().len() / LogName::ALL.len()) as u32
    }
}
