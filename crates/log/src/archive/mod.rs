//! The archive: old records of the log, compressed, in a folder or bucket that outlives it.
//!
//! ```text
//! <place>/<cluster>/<log>/<cell>/<position of the first record, 20 digits>.piece
//! <place>/<cluster>/recent/<log>-<cell>.piece    the records after the last piece
//! <place>/<cluster>/recent/point.json            the recovery point
//! <place>/<cluster>/numbers/<seller>.<number>    invoice numbers that were handed out
//! <place>/<cluster>/journal/<kind>/<name>        the journal: erasures and opt-outs
//! <place>/<cluster>/store.json                   the marker that the log names (ADR 0062)
//! ```
//! [`Archiver`] copies records into pieces, and lets the log delete them later. [`WholeLog`] reads archive and log as one.
//! Beside the pieces are the [`Snapshots`], in `<place>/<cluster>/snapshots`.
//!
//! Each piece names the digest of the piece before it, so that a missing, damaged or replaced one is found.
//!
//! A piece is never replaced: its name is derived from where the previous piece ends, and the store creates each name only once.
//! Two concurrent archivers therefore cannot fork the history. Only [`Archive::repair`] writes the same records again.

mod archiver;
mod bucket;
pub mod checksum;
mod folder;
mod journal;
mod mirror;
mod piece;
mod recovery_point;
mod repair;
mod restore;
mod snapshots;
mod whole;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::retry::Backoff;

pub use archiver::{Archiver, round_pause};
pub use bucket::Bucket;
pub use folder::Folder;
pub use journal::{Journal, JournalError, JournalKind};
pub use mirror::Mirror;
pub use recovery_point::{PartitionEnd, RecoveryPoint, record_at, record_count};
pub use restore::ArchiveReader;
pub use snapshots::Snapshots;
pub use whole::WholeLog;

use self::piece::Piece;
use super::LogError;

/// The number of attempts for an unresponsive store.
const TRIES: u32 = 6;
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(100), Duration::MAX);

/// The storage backend of the archive's pieces. Paths are relative, with `/` between their parts.
#[async_trait]
pub trait ArchiveStore: Send + Sync + 'static {
    /// The names of everything in a folder; none when there is no such folder.
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError>;

    /// At most `count_max` of the names in a folder that are within `range`, in no order. For folders too large to list whole.
    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        Ok(self.list(folder).await?.into_iter().filter(|it| range.contains(it)).take(count_max).collect())
    }

    /// Every file below a folder, by its path there, with a text that changes when the file does.
    ///
    /// # Errors
    /// When the place cannot be read, or is of a kind that cannot be walked.
    async fn walk(&self, _folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        Err(PlaceError::Failed { action: "walk", reason: "it is neither a folder nor a bucket".to_owned() })
    }

    /// A whole file.
    ///
    /// # Errors
    /// [`PlaceError::Missing`], or when the store cannot be read.
    async fn get(&self, path: &str) -> Result<Bytes, PlaceError>;

    /// Creates a file, durably and atomically. Returns `false` and changes nothing when the name exists.
    ///
    /// # Errors
    /// When the write fails. The file may still exist, if only the response was lost.
    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError>;

    /// Writes a file atomically, replacing one of that name. For data that can be made again.
    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError>;

    /// Deletes a file. Does nothing when there is none. A piece is deleted only when a recovery has moved it.
    async fn remove(&self, path: &str) -> Result<(), PlaceError>;
}

/// Why a request to an [`ArchiveStore`] failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlaceError {
    /// There is no such file.
    #[error("it is missing")]
    Missing,
    #[error("could not {action} it: {reason}")]
    Failed {
        action: &'static str,
        /// The error of the system or the storage service.
        reason: String,
    },
}

/// The archive of a cluster. Cheap to clone.
#[derive(Clone)]
pub struct Archive {
    place: Arc<dyn ArchiveStore>,
    cluster: Arc<str>,
}

impl Archive {
    /// The archive of `cluster` in a store that other clusters may share.
    pub fn new(place: Arc<dyn ArchiveStore>, cluster: &str) -> Self {
        Self { place, cluster: cluster.into() }
    }

    pub fn snapshots(&self) -> Snapshots {
        Snapshots(self.clone())
    }

    pub fn place(&self) -> Arc<dyn ArchiveStore> {
        self.place.clone()
    }

    fn root(&self) -> String {
        cluster_folder(&self.cluster)
    }

    fn folder(&self, log: LogName, cell: Cell) -> String {
        format!("{}/{log}/{cell}", self.root())
    }

    fn path(&self, log: LogName, cell: Cell, first: u64) -> String {
        format!("{}/{first:020}.piece", self.folder(log, cell))
    }

    /// The positions that the pieces of a partition begin with, ascending.
    async fn pieces(&self, log: LogName, cell: Cell) -> Result<Vec<u64>, LogError> {
        let folder = self.folder(log, cell);
        let names = patiently(|| self.place.list(&folder)).await;
        let names = names.map_err(|error| archive_error(log, cell, folder, &error))?;
        let mut pieces: Vec<u64> =
            names.iter().filter_map(|name| name.strip_suffix(".piece")?.parse().ok()).collect();
        pieces.sort_unstable();
        Ok(pieces)
    }

    /// A piece, checked from its head to its last record.
    async fn get(&self, log: LogName, cell: Cell, first: u64) -> Result<Piece, LogError> {
        let path = self.path(log, cell, first);
        let content = patiently(|| self.place.get(&path)).await;
        let content = content.map_err(|error| archive_error(log, cell, path.clone(), &error))?;
        self.check(log, cell, Some(first), path, content).await
    }

    async fn check(
        &self,
        log: LogName,
        cell: Cell,
        first: Option<u64>,
        path: String,
        content: Bytes,
    ) -> Result<Piece, LogError> {
        let cluster = self.cluster.clone();
        let read = tokio::task::spawn_blocking(move || Piece::read(&content, &cluster, log, cell, first));
        let piece = read.await.unwrap_or_else(|error| Err(error.to_string()));
        piece.map_err(|reason| LogError::Archive { log, cell, piece: path, reason })
    }
}

/// The folder of a cluster in an archive's place. Any text may name a cluster; the files themselves have it in full.
pub fn cluster_folder(cluster: &str) -> String {
    cluster.chars().map(|c| if c.is_ascii_alphanumeric() || c == '-' { c } else { '_' }).collect()
}

fn archive_error(log: LogName, cell: Cell, piece: String, error: &PlaceError) -> LogError {
    LogError::Archive { log, cell, piece, reason: error.to_string() }
}

/// Retries for a while, so that a brief network outage does not end the log's readers.
async fn patiently<T, R>(ask: impl Fn() -> R) -> Result<T, PlaceError>
where
    R: Future<Output = Result<T, PlaceError>>,
{
    let mut retries = 1..TRIES;
    BACKOFF.retry(ask, |error| matches!(error, PlaceError::Failed { .. }) && retries.next().is_some()).await
}
