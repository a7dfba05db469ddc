//! A copy on this disk of those files of the archive that a start needs, so that the process starts while the archive is away.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::deadline;
use trunkline_runtime_places::{Deletion, Place, PlaceError};

use super::Archive;

/// How long the archive may take to answer before a local copy is used.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// For how long after a failure local copies are used without asking the archive.
const AWAY_FOR: Duration = Duration::from_secs(10);
/// The most pieces of a partition that are copied, about 1 GiB of records. More are needed only while snapshots fail.
const PIECE_COUNT_MAX: usize = 256;
/// The file in a partition's folder that has the names of all its pieces, one a line.
const LISTING: &str = "listing";

/// The local copies of an archive. Cheap to clone.
#[derive(Clone)]
pub struct Mirror(Arc<MirrorInner>);

struct MirrorInner {
    remote: Archive,
    dir: PathBuf,
    /// An empty file stands for one that the archive does not have.
    local: Arc<dyn Place>,
    failed_at: Mutex<Option<Instant>>,
}

impl Mirror {
    /// The copies of `remote` in `dir`, which is made with the first one.
    pub fn new(remote: Archive, dir: PathBuf) -> Self {
        let local = trunkline_runtime_places::folder(&dir, Deletion::Optional);
        Self(Arc::new(MirrorInner { remote, local, dir, failed_at: Mutex::default() }))
    }

    /// The archive, which answers from the copies while it is away.
    pub fn archive(&self) -> Archive {
        Archive { place: Arc::new(self.clone()), cluster: self.0.remote.cluster.clone() }
    }

    /// Copies a snapshot, and returns it; `None` when the archive has none.
    pub async fn keep_snapshot(&self, name: &str) -> Result<Option<Bytes>, PlaceError> {
        let path = self.0.remote.snapshots().path(name);
        let content = match self.0.remote.place.get(&path).await {
            Err(PlaceError::Missing) => Bytes::new(),
            content => content?,
        };
        self.write(&path, content.clone()).await?;
        Ok((!content.is_empty()).then_some(content))
    }

    /// Copies the pieces of a partition from the one with `from` on, and deletes the copies of earlier ones.
    pub async fn keep_pieces(&self, log: LogName, cell: Cell, from: Position) -> Result<(), PlaceError> {
        let MirrorInner { remote, local, dir, .. } = &*self.0;
        let folder = remote.folder(log, cell);
        let mut names = remote.place.list(&folder).await?;
        names.retain(|name| name.ends_with(".piece"));
        names.sort();
        let first = format!("{:020}.piece", from.0);
        let needed = &names[names.partition_point(|name| *name <= first).saturating_sub(1)..];
        let needed = if needed.len() > PIECE_COUNT_MAX { &[] } else { needed };
        let copied = if dir.exists() { local.list(&folder).await? } else { Vec::new() };
        for name in needed.iter().filter(|name| !copied.contains(name)) {
            let path = format!("{folder}/{name}");
            self.write(&path, remote.place.get(&path).await?).await?;
        }
        self.write(&format!("{folder}/{LISTING}"), Bytes::from(names.join("\n"))).await?;
        for name in copied.iter().filter(|name| *name != LISTING && !needed.contains(name)) {
            local.remove(&format!("{folder}/{name}")).await?;
        }
        Ok(())
    }

    async fn write(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        if self.0.local.get(path).await.is_ok_and(|copy| copy == content) {
            return Ok(());
        }
        std::fs::create_dir_all(&self.0.dir)
            .map_err(|error| PlaceError::Failed { action: "copy", reason: error.to_string() })?;
        self.0.local.replace(path, content).await
    }

    /// The archive's answer; `None` when the copy at `path` must answer instead.
    async fn ask<T>(
        &self,
        path: &str,
        request: impl Future<Output = Result<T, PlaceError>>,
    ) -> Option<Result<T, PlaceError>> {
        if !self.0.dir.join(path).is_file() {
            return Some(request.await);
        }
        if self.0.failed_at.lock().is_some_and(|at| at.elapsed() < AWAY_FOR) {
            return None;
        }
        match deadline::timeout(ANSWER_WITHIN, request).await {
            Ok(Err(PlaceError::Failed { .. } | PlaceError::Silent)) | Err(_) => {
                *self.0.failed_at.lock() = Some(Instant::now());
                None
            }
            Ok(answer) => Some(answer),
        }
    }
}

#[async_trait]
impl Place for Mirror {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        let path = format!("{folder}/{LISTING}");
        if let Some(answer) = self.ask(&path, self.0.remote.place.list(folder)).await {
            return answer;
        }
        Ok(String::from_utf8_lossy(&self.0.local.get(&path).await?).lines().map(str::to_owned).collect())
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.0.remote.place.list_range(folder, range, count_max).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        if let Some(answer) = self.ask(path, self.0.remote.place.get(path)).await {
            return answer;
        }
        Some(self.0.local.get(path).await?).filter(|copy| !copy.is_empty()).ok_or(PlaceError::Missing)
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        self.0.remote.place.put_new(path, content).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.0.remote.place.replace(path, content).await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.0.remote.place.remove(path).await
    }
}
