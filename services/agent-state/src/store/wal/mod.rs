//! The write-ahead log of votes and entries: the only copy of what this replica has promised.
//!
//! ```text
//! wal/00000000000000000001.wal …   segments: a checkpoint, then records
//! wal/QUARANTINED                  written when a segment was found damaged
//! ```
//! After the last record of the newest segment there may be zeros, reserved for the next records. One thread writes. It
//! takes all waiting records, writes them, makes them durable with one `fdatasync`, and only then answers. What is
//! absent: a callback before its sync, a second try of a failed sync, a skipped damaged record, and an entry deleted
//! before the purge that allows it is durable.
//!
//! A *seal* follows each durable group, written before any caller is answered. This record repeats known data and says
//! how much of the segment is durable. A bad record before the seal is damage, and the log refuses it; without the seal
//! the last group would look like a torn tail. (If there is no room left for the seal, the group still counts, the
//! replica ends, and the next start writes the seal.) The seal itself is not synced. One case therefore stays
//! undetected: the power fails between the sync of a group and the write-back of its seal, *and* a bit of that group
//! flips before the next start. The applied state may then know a later index than the log, and the store refuses to
//! start.

pub mod frame;
pub mod memory;
mod progress;
mod recover;
mod writer;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock, mpsc};

use parking_lot::{Mutex, MutexGuard};

use self::frame::Record;
use self::memory::Memory;
pub use self::progress::Progress;
pub use self::recover::{Recovered, recover};
use self::writer::{Job, WriteCallback, Writer};
use crate::store::disk::{Disk, RealDisk, SharedDisk, make_durably};
use crate::store::failure::Failure;
use crate::store::raft_types::LogId;

const QUARANTINE_MARK: &str = "QUARANTINED";

#[derive(Debug, thiserror::Error)]
pub enum WalError {
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("write-ahead log is damaged in {} at byte {offset}: {reason}; quarantined", path.display())]
    Damaged { path: PathBuf, offset: u64, reason: String },
    /// The log was found damaged earlier, and the quarantine marker has not been removed.
    #[error("write-ahead log is quarantined, see {}: {reason}", path.display())]
    Quarantined { path: PathBuf, reason: String },
}

fn io_error<'a>(action: &'static str, path: &'a Path) -> impl Fn(std::io::Error) -> WalError + 'a {
    move |source| WalError::Io { action, path: path.to_owned(), source }
}

fn segment_path(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:020}.wal"))
}

fn sync_dir(disk: &dyn Disk, dir: &Path) -> Result<(), WalError> {
    disk.sync_dir(dir).map_err(io_error("sync", dir))
}

pub fn begun(disk: &dyn Disk, dir: &Path) -> Result<bool, WalError> {
    if !disk.exists(dir).map_err(io_error("look for", dir))? {
        return Ok(false);
    }
    let paths = disk.list(dir).map_err(io_error("list", dir))?;
    Ok(paths.iter().any(|path| path.extension().is_some_and(|extension| extension == "wal")))
}

/// The open log. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct Wal {
    memory: Arc<Mutex<Memory>>,
    /// The commit index record that is not written yet.
    committed: Arc<Mutex<Option<Record>>>,
    jobs: mpsc::Sender<Job>,
    progress: Progress,
    failure: Failure,
    /// Joined when the last clone is gone, so that a directory can be opened again at once.
    thread: Arc<WriterThread>,
}

struct WriterThread {
    stop: mpsc::Sender<Job>,
    handle: Option<std::thread::JoinHandle<()>>,
    /// Released after the thread's last write.
    lock: OnceLock<File>,
}

impl Drop for WriterThread {
    fn drop(&mut self) {
        let _ = self.stop.send(Job::Stop);
        if let Some(handle) = self.handle.take() {
            // The writer's errors have reached its callers already.
            let _ = handle.join();
        }
    }
}

impl Wal {
    /// Opens the log in `dir`, creating it if needed. A segment is rotated when it exceeds `segment_bytes`.
    pub fn open(dir: &Path, segment_bytes: u64) -> Result<Self, WalError> {
        Self::open_on(Arc::new(RealDisk), dir, segment_bytes)
    }

    /// As [`Wal::open`], on the given disk. The recovered data is durable when this returns.
    pub fn open_on(disk: SharedDisk, dir: &Path, segment_bytes: u64) -> Result<Self, WalError> {
        make_durably(&*disk, dir).map_err(io_error("make", dir))?;
        let recovered = recover(&*disk, dir)?;
        if let Some(Recovered { torn, .. }) = recovered.as_ref().filter(|it| it.torn > 0) {
            tracing::warn!(bytes = torn, "cut off a torn tail of the write-ahead log");
        }
        let memory = recovered.as_ref().map(|it| it.memory.clone()).unwrap_or_default();
        let failure = Failure::default();
        let progress = Progress::default();
        let writer = Writer::open(disk, dir, segment_bytes, recovered, failure.clone())?;
        let (jobs, queue) = mpsc::channel();
        let handle = std::thread::Builder::new()
            .name("agent-state-wal".to_owned())
            .spawn(move || {
                let _vital = trunkline_runtime::health::Vital("write-ahead log");
                writer.run(&queue);
            })
            .map_err(io_error("start the writer of", dir))?;
        let thread = WriterThread { stop: jobs.clone(), handle: Some(handle), lock: OnceLock::new() };
        let (memory, committed) = (Arc::new(Mutex::new(memory)), Arc::default());
        Ok(Self { memory, committed, jobs, progress, failure, thread: Arc::new(thread) })
    }

    /// Keeps a locked file open for as long as this log can be written.
    pub(super) fn hold(&self, lock: File) {
        self.thread.lock.get_or_init(|| lock);
    }

    /// The first failure. After it nothing is written.
    pub fn failure(&self) -> &Failure {
        &self.failure
    }

    /// How many of the accepted writes are durable.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// The log as readers see it.
    pub fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock()
    }

    /// Records the commit index as a hint for the next start. It is written together with the next write.
    pub fn note_committed(&self, committed: Option<LogId>) -> Result<(), String> {
        let mut memory = self.memory();
        memory.apply(Record::Committed(committed))?;
        *self.unwritten() = Some(Record::Committed(committed));
        Ok(())
    }

    fn unwritten(&self) -> MutexGuard<'_, Option<Record>> {
        self.committed.lock()
    }

    /// Writes records in order. Readers see them at once, and `done` is called when they are durable.
    ///
    /// # Errors
    /// When a record is out of sequence; then none of them is written.
    pub fn write(&self, records: Vec<Record>, sync: bool, done: WriteCallback) -> Result<(), String> {
        let mut memory = self.memory();
        let mut next = None;
        for record in &records {
            // Validation needs only the head; entries are cloned into the shared log once.
            let head = next.get_or_insert_with(|| Memory::from_checkpoint(memory.head.clone()));
            head.apply(record.clone())?;
        }
        for record in &records {
            memory.apply(record.clone())?;
        }
        let committed = self.unwritten().take_if(|_| !records.is_empty());
        let records = committed.into_iter().chain(records).collect();
        // Counted under the log's lock, so that the numbers follow the write order.
        let done = if sync { self.progress.count(done) } else { done };
        let _ = self.jobs.send(Job::Write { records, sync, done });
        Ok(())
    }
}
