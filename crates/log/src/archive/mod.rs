//! The archive: old records of the log, compressed, in a folder or bucket that outlives it.
//!
//! ```text
//! <place>/<cluster>/<log>/<cell>/<position of the first record, 20 digits>.piece
//! <place>/<cluster>/recent/<log>-<cell>.piece    the records after the last piece
//! <place>/<cluster>/recent/point.json            the recovery point
//! <place>/<cluster>/numbers/<seller>.<number>    invoice numbers that were handed out
//! <place>/<cluster>/journal/<kind>/<name>        the journal: erasures and opt-outs
//! <place>/<cluster>/journal/branches/<history>/  the same, of a history that was restored beside this one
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
pub mod checksum;
mod journal;
mod mirror;
mod piece;
mod recovery_point;
mod repair;
mod restore;
mod snapshots;
mod whole;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_places::{Place, PlaceError};

pub use archiver::{Archiver, round_pause};
pub use journal::{Journal, JournalError, JournalKind};
pub use mirror::Mirror;
pub use recovery_point::{PartitionEnd, RecoveryPoint, record_at, record_count};
pub use repair::PartitionFiles;
pub use restore::ArchiveReader;
pub use snapshots::Snapshots;
pub use whole::WholeLog;

use self::piece::Piece;
use super::LogError;

/// The number of attempts for an unresponsive store.
const TRIES: u32 = 6;
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(100), Duration::MAX);

/// The archive of a cluster. Cheap to clone.
#[derive(Clone)]
pub struct Archive {
    place: Arc<dyn Place>,
    cluster: Arc<str>,
}

impl Archive {
    /// The archive of `cluster` in a store that other clusters may share.
    pub fn new(place: Arc<dyn Place>, cluster: &str) -> Self {
        Self { place, cluster: cluster.into() }
    }

    pub fn snapshots(&self) -> Snapshots {
        Snapshots(self.clone())
    }

    pub fn place(&self) -> Arc<dyn Place> {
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
