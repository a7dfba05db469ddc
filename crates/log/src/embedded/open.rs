//! Opens a data directory: checks its owner and its cluster, and repairs what a crash left unfinished.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use rustix::fs::FlockOperation;
use trunkline_model::vocabulary::{Cell, LogName};

use super::disk::Disk;
use super::partition::Partition;
use super::segment::{self, Damage, SEGMENT_HEADER_LEN, Segment, Survey, SurveyError, TornTail};
use super::{EmbeddedOptions, quarantine, retention};
use crate::LogError;

/// Why a data directory could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// Another process, or another part of this one, writes it.
    #[error("the log in {} is in use by process {holder}", dir.display())]
    Locked {
        dir: PathBuf,
        /// The process that holds it, if known.
        holder: String,
    },
    #[error("the log in {} belongs to cluster {found}, not to {expected}", dir.display())]
    OtherCluster { dir: PathBuf, found: String, expected: String },
    /// It has more cells than are configured; their records would be out of reach.
    #[error("the log in {} has {found} cells, which cannot become {expected}", dir.display())]
    FewerCells { dir: PathBuf, found: u32, expected: u32 },
    /// The directory holds no log, or its `CLUSTER` file is invalid.
    #[error("there is no log in {}: {reason}", dir.display())]
    NoLog { dir: PathBuf, reason: String },
    /// The options contradict each other or the limits of the format.
    #[error("bad options for the log in {}: {reason}", dir.display())]
    BadOptions { dir: PathBuf, reason: &'static str },
    /// An I/O operation failed.
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

/// The result of opening a data directory.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct OpenReport {
    pub partitions: Vec<PartitionReport>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionReport {
    pub log: LogName,
    pub cell: Cell,
    pub record_count: u64,
    /// Their size on disk, in bytes.
    pub bytes: u64,
    /// The unfinished end that was cut off.
    pub torn: Option<TornTail>,
    pub quarantined: Option<LogError>,
}

impl OpenReport {
    /// The partitions whose unfinished end was cut off.
    pub fn torn(&self) -> impl Iterator<Item = &PartitionReport> {
        self.partitions.iter().filter(|partition| partition.torn.is_some())
    }

    /// The quarantined partitions, which accept no appends.
    pub fn quarantined(&self) -> impl Iterator<Item = &PartitionReport> {
        self.partitions.iter().filter(|partition| partition.quarantined.is_some())
    }
}

pub fn io_error(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> OpenError {
    move |source| OpenError::Io { action, path: path.to_owned(), source }
}

/// Takes the exclusive lock of a directory; it lasts as long as the file is open, however the process ends.
pub fn take_lock(dir: &Path) -> Result<File, OpenError> {
    let path = dir.join("LOCK");
    let mut file = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(&path)
        .map_err(io_error("open the lock", &path))?;
    match rustix::fs::flock(&file, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => {}
        Err(rustix::io::Errno::WOULDBLOCK) => {
            let holder = fs::read_to_string(&path).unwrap_or_default();
            let holder = if holder.trim().is_empty() { "unknown" } else { holder.trim() };
            return Err(OpenError::Locked { dir: dir.to_owned(), holder: holder.to_owned() });
        }
        Err(error) => return Err(io_error("lock", &path)(error.into())),
    }
    // The holder's pid is only informational; the lock works without it, even on a full disk.
    let _ = file.set_len(0).and_then(|()| writeln!(file, "{}", std::process::id()));
    Ok(file)
}

/// Releases the lock. Closing the file is not enough: a forked child shares it until it calls `exec`.
pub fn let_go(lock: &File) {
    // If this fails, the lock ends with the process.
    let _ = rustix::fs::flock(lock, FlockOperation::Unlock);
}

/// The logs of a directory whose `CLUSTER` file does not name them, because an older release wrote it.
const FIRST_LOGS: [LogName; 5] =
    [LogName::Directory, LogName::Contacts, LogName::Routing, LogName::Agents, LogName::Billing];

/// The content of the `CLUSTER` file. Programs skip lines that they don't know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    pub cluster: String,
    pub cells: u32,
    /// The created logs that this release knows. Other logs may be absent.
    pub logs: Vec<LogName>,
}

impl Identity {
    /// Reads it; `None` when the directory holds no log yet.
    pub fn read(dir: &Path) -> Result<Option<Self>, OpenError> {
        let path = dir.join("CLUSTER");
        let text = match fs::read_to_string(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            other => other.map_err(io_error("read", &path))?,
        };
        let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        match (value("cluster"), value("cells").and_then(|cells| cells.parse().ok())) {
            (Some(cluster), Some(cells)) => {
                let named = |names: &str| names.split(' ').filter_map(LogName::parse).collect();
                let logs = value("logs").map_or_else(|| FIRST_LOGS.to_vec(), named);
                Ok(Some(Self { cluster: cluster.to_owned(), cells, logs }))
            }
            _ => Err(OpenError::NoLog {
                dir: dir.to_owned(),
                reason: "its CLUSTER file is damaged".to_owned(),
            }),
        }
    }

    /// Writes it, whole or not at all. It is the last thing written when a log is made.
    pub fn write(&self, dir: &Path) -> Result<(), OpenError> {
        let path = dir.join("CLUSTER");
        let Self { cluster, cells, logs } = self;
        let logs: Vec<_> = logs.iter().map(|log| log.as_str()).collect();
        let text = format!("cluster: {cluster}\ncells: {cells}\nlogs: {}\n", logs.join(" "));
        trunkline_runtime::files::write_atomically(&path, text).map_err(io_error("write", &path))
    }
}

/// Opens one partition: cuts a torn tail, quarantines damage. `first_start` allows it to be empty.
pub fn partition(
    options: &EmbeddedOptions,
    log: LogName,
    cell: Cell,
    first_start: bool,
) -> Result<(Partition, PartitionReport), OpenError> {
    let dir = options.dir.join(log.as_str()).join(cell.to_string());
    fs::create_dir_all(&dir).map_err(io_error("create", &dir))?;
    let found = match quarantine::marked(&dir).map_err(io_error("read the marker in", &dir))? {
        Some(damage) => Err(SurveyError::Damaged(damage)),
        None => segment::survey(&dir, log, cell).and_then(|survey| whole(survey, first_start)),
    };
    let (survey, ended) = match found {
        Ok(survey) => (repair(&dir, log, cell, survey).map_err(io_error("recover", &dir))?, None),
        Err(SurveyError::Damaged(damage)) => {
            quarantine::mark(&dir, &damage).map_err(io_error("mark as quarantined", &dir))?;
            (Survey::default(), Some(quarantine::error(log, cell, &damage)))
        }
        Err(SurveyError::Io(error)) => return Err(io_error("read", &dir)(error)),
    };
    let report = PartitionReport {
        log,
        cell,
        record_count: survey.record_count(),
        bytes: survey.segments.iter().map(|segment| segment.end).sum(),
        torn: survey.torn,
        quarantined: ended.clone(),
    };
    let partition = Partition::new(log, cell, dir, options.clone(), survey.segments, survey.next, ended);
    Ok((partition, report))
}

/// A log that was made before has at least its first segment.
fn whole(survey: Survey, first_start: bool) -> Result<Survey, SurveyError> {
    if survey.segments.is_empty() && !first_start {
        return Err(SurveyError::Damaged(Damage {
            file: format!("{:020}.seg", 0),
            offset: 0,
            reason: "every segment is missing".to_owned(),
        }));
    }
    Ok(survey)
}

/// Repairs the directory according to the survey: truncates the torn tail, syncs the rest and ensures an active segment.
fn repair(dir: &Path, log: LogName, cell: Cell, mut survey: Survey) -> io::Result<Survey> {
    let disk = Disk::default();
    if let Some(first) = survey.segments.first() {
        retention::sweep(dir, first.base)?;
    }
    let Some(last) = survey.segments.last() else {
        segment::create(&disk, dir, log, cell, 0)?;
        survey.segments.push(Segment::new(0));
        return Ok(survey);
    };
    let file = OpenOptions::new().read(true).write(true).open(segment::path(dir, last.base))?;
    if let Some(torn) = &survey.torn {
        file.set_len(torn.offset)?;
        if torn.offset < SEGMENT_HEADER_LEN {
            file.write_all_at(&segment::header(log, cell, last.base), 0)?;
        }
    }
    // Frames after the last known sync may exist only in the page cache, even as clean pages if a sync failed. Rewriting them
    // makes the sync below persist them.
    let mut tail = vec![0; last.end.saturating_sub(survey.unsynced_from) as usize];
    file.read_exact_at(&mut tail, survey.unsynced_from)?;
    file.write_all_at(&tail, survey.unsynced_from)?;
    file.sync_all()?;
    disk.sync_dir(dir)?;
    Ok(survey)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_that_was_given_back_is_free_though_somebody_has_the_file_open() {
        let dir = tempfile::tempdir().unwrap();
        let lock = take_lock(dir.path()).unwrap();
        // Simulates a forked child's copy of the descriptor.
        let inherited = lock.try_clone().unwrap();
        assert!(matches!(take_lock(dir.path()), Err(OpenError::Locked { .. })));
        let_go(&lock);
        drop(lock);
        take_lock(dir.path()).unwrap();
        drop(inherited);
    }
}
