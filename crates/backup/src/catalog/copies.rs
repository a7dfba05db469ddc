//! The copies of the files of one shard, and the runs that saw each.
//!
//! A copy belongs to every generation from its first run to its last, so generations share both the files and their list. A copy is
//! never overwritten: other content of the same file goes to `versions/`.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures::{StreamExt as _, TryStreamExt as _};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tokio::sync::{Semaphore, SemaphorePermit};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::command::Failure;
use trunkline_runtime_places::{Place, PlaceError};

use super::listing::fingerprint_of;
use crate::failed_at;
use crate::generations::{Backup, MANIFEST};
use crate::inventory::pattern;
use crate::opener::Opener;
use crate::stores::StoreName;

pub(crate) const VERSIONS: &str = "versions";
/// Files that are copied at a time, and their size together. An hour's recording has 58 MB.
pub(crate) const COPY_COUNT: usize = 8;
const COPY_KIB_MAX: u32 = 128 << 10;
/// The last run of a copy whose file is still in its store. Its shard need not be written for each run.
const CURRENT: i64 = i64::MAX;

/// Waits until a file of this size may be held in memory.
pub(crate) async fn memory_for(byte_count: u64) -> Option<SemaphorePermit<'static>> {
    static FREE_KIB: Semaphore = Semaphore::const_new(COPY_KIB_MAX as usize);
    FREE_KIB.acquire_many(u32::try_from(byte_count >> 10).unwrap_or(u32::MAX).min(COPY_KIB_MAX)).await.ok()
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Copies {
    /// By the path in the store; oldest first.
    files: BTreeMap<String, Vec<FileCopy>>,
}

/// Add fields only with a default.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct FileCopy {
    /// Its path in the backup.
    pub name: String,
    /// The store's text for this content, which saves reading the file again.
    version: String,
    pub byte_count: u64,
    /// Empty for a copy that no run has listed.
    sha256: String,
    first_run: i64,
    pub last_run: i64,
    /// When a run began that saw it in its store. Later ones may have seen it too.
    seen_at_ms: i64,
    /// Whether it was decrypted before it took the place of an earlier content.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub opened: bool,
    /// Whether the backup has lost it.
    #[serde(skip)]
    absent: bool,
}

/// What a run copies from, and to.
pub(crate) struct Copier<'a> {
    pub backup: &'a Backup,
    pub run: i64,
    pub began_at: Timestamp,
    pub from: &'a dyn Place,
    /// The folder in the backup.
    pub folder: &'a str,
    /// Tries new content of this store's files before it takes the place of the old.
    pub opener: Option<(StoreName, &'a Opener)>,
}

/// What [`Copies::copy`] did.
#[derive(Debug, Default)]
pub(crate) struct Copied {
    /// Whether the store had other files than the list.
    pub changed: bool,
    /// The files that were left out, because they do not open and their earlier content does.
    pub damaged: Vec<String>,
}

enum Fetched {
    Stored(FileCopy),
    Vanished,
    Damaged,
}

fn sha256(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}

/// The path in its store of a file whose later content has this name; `None` for a name outside `versions/<folder>`.
pub(super) fn versioned_path<'a>(name: &'a str, folder: &str) -> Option<&'a str> {
    first_name(name)?.strip_prefix(folder)?.strip_prefix('/')
}

fn first_name(name: &str) -> Option<&str> {
    Some(name.strip_prefix(VERSIONS)?.strip_prefix('/')?.rsplit_once('.')?.0)
}

impl FileCopy {
    /// `None` if no run has listed it.
    pub fn seen_at(&self) -> Option<Timestamp> {
        (!self.sha256.is_empty()).then_some(Timestamp(self.seen_at_ms))
    }

    pub fn is_current(&self) -> bool {
        self.last_run == CURRENT
    }

    /// The content, checked against its digest. A restore uses [`Self::salvage`].
    pub async fn read(&self, backup: &Backup) -> Result<Bytes, Failure> {
        let name = format!("{}/{}", backup.name, self.name);
        let content = backup.place.get(&self.name).await.map_err(failed_at(&name))?;
        if self.sha256.is_empty() || self.sha256 == sha256(&content) {
            return Ok(content);
        }
        Err(Failure::world(format!(
            "{name} is damaged; while the cluster is whole, delete it, and the next backup copies it again"
        )))
    }

    /// The content from either of its two names; `None` when it is damaged or missing under both. Other content of the file is never
    /// taken: it may be from before an erasure or a masking. Fails when the backup is away.
    pub async fn salvage(&self, backup: &Backup) -> Result<Option<Bytes>, Failure> {
        let other = self.sha256.get(..16).map(|digest| match first_name(&self.name) {
            Some(path) => path.to_owned(),
            None => format!("{VERSIONS}/{}.{digest}", self.name),
        });
        for name in [Some(self.name.clone()), other].into_iter().flatten() {
            match backup.place.get(&name).await {
                Ok(content) if self.sha256.is_empty() || self.sha256 == sha256(&content) => {
                    return Ok(Some(content));
                }
                Ok(_) | Err(PlaceError::Missing) => {}
                Err(error) => return Err(Failure::world(format!("{}/{name}: {error}", backup.name))),
            }
        }
        // In an empty mount point every file is missing.
        match backup.place.get(MANIFEST).await {
            Ok(_) => Ok(None),
            Err(error) => Err(Failure::world(format!("{} is away: {MANIFEST}: {error}", backup.name))),
        }
    }

    /// Stores content under the first of its two names that is free, or that has it already.
    async fn store(backup: &Backup, path: &str, content: Bytes, sha256: &str) -> Result<String, PlaceError> {
        if backup.place.put_new(path, content.clone()).await? || backup.place.get(path).await? == content {
            return Ok(path.to_owned());
        }
        let name = format!("{VERSIONS}/{path}.{}", &sha256[..16]);
        backup.place.put_new(&name, content).await?;
        Ok(name)
    }
}

impl Copier<'_> {
    /// `last` is the file's newest copy, and `earlier` the newest of any of its revisions.
    async fn fetch(
        &self,
        (path, version): (&str, String),
        last: Option<&FileCopy>,
        earlier: Option<(&str, &FileCopy)>,
    ) -> Result<Fetched, PlaceError> {
        let _memory = memory_for(version.split(' ').next().and_then(|it| it.parse().ok()).unwrap_or(0)).await;
        let content = match self.from.get(path).await {
            Err(PlaceError::Missing) => return Ok(Fetched::Vanished),
            content => content?,
        };
        let mut copy = FileCopy {
            version,
            byte_count: content.len() as u64,
            sha256: sha256(&content),
            first_run: self.run,
            last_run: CURRENT,
            seen_at_ms: self.began_at.0,
            ..FileCopy::default()
        };
        if let Some(same) = last.filter(|it| it.sha256 == copy.sha256) {
            return Ok(Fetched::Stored(FileCopy { name: same.name.clone(), opened: same.opened, ..copy }));
        }
        if let Some(((store, opener), (earlier_path, earlier))) = self.opener.zip(earlier) {
            // A key store that is away fails the run when its turn comes.
            let opens = async |path, content: &[u8]| opener.opens(store, path, content).await.ok().flatten();
            let opened = opens(path, &content).await;
            // If neither opens, this command has the wrong keys.
            if (opened == Some(false) || content.is_empty())
                && let Ok(old) = earlier.read(self.backup).await
                && opens(earlier_path, &old).await == Some(true)
            {
                return Ok(Fetched::Damaged);
            }
            copy.opened = opened == Some(true);
        }
        copy.name =
            FileCopy::store(self.backup, &format!("{}/{path}", self.folder), content, &copy.sha256).await?;
        Ok(Fetched::Stored(copy))
    }
}

impl Copies {
    /// Takes the copies of a file from the catalog of `4b834d71`, whose newest run was `run`.
    pub(super) fn migrate(&mut self, path: &str, mut copies: Vec<FileCopy>, run: i64) {
        copies.iter_mut().for_each(|it| it.seen_at_ms = it.last_run);
        if let Some(last) = copies.last_mut().filter(|it| it.last_run == run && !it.sha256.is_empty()) {
            last.last_run = CURRENT;
        }
        self.files.insert(path.to_owned(), copies);
    }

    /// `stored` has the path and the name of each copy that the backup holds. Those that are not listed are from an earlier release
    /// or a killed run, and count as seen by `unlisted_run`.
    pub fn compare_with_backup(&mut self, stored: Vec<(String, String)>, unlisted_run: i64) {
        let mut stored: BTreeMap<String, String> =
            stored.into_iter().map(|(path, name)| (name, path)).collect();
        self.files.values_mut().flatten().for_each(|it| it.absent = !stored.contains_key(&it.name));
        self.files.values().flatten().for_each(|it| drop(stored.remove(&it.name)));
        for (name, path) in stored {
            let copy =
                FileCopy { name, first_run: unlisted_run, last_run: unlisted_run, ..FileCopy::default() };
            self.files.entry(path).or_default().push(copy);
        }
    }

    pub fn all(&self) -> impl Iterator<Item = (&str, &FileCopy)> {
        self.files.iter().flat_map(|(path, copies)| copies.iter().map(|it| (path.as_str(), it)))
    }

    /// The copies of what the store has.
    pub fn current(&self) -> impl Iterator<Item = (&str, &FileCopy)> {
        self.all().filter(|(_, it)| it.is_current())
    }

    pub fn gone(&self) -> impl Iterator<Item = (&str, &FileCopy)> {
        self.all().filter(|(_, it)| !it.is_current())
    }

    /// What the listings of the store and of the backup give if nothing has changed.
    pub(super) fn fingerprints(&self) -> (u64, u64) {
        let of_store = self.current().map(|(path, it)| fingerprint_of(path, &it.version));
        let names: BTreeSet<_> =
            self.all().filter(|(_, it)| !it.absent).map(|(path, it)| (path, &it.name)).collect();
        let of_backup = names.into_iter().map(|(path, name)| fingerprint_of(path, name));
        (of_store.fold(0, u64::wrapping_add), of_backup.fold(0, u64::wrapping_add))
    }

    /// What a restore takes: each file as the run `base` saw it, and the files that came later, because the logs go on to the last run.
    pub fn select(&self, base: i64) -> BTreeMap<&str, &FileCopy> {
        let mut selected = BTreeMap::new();
        for (path, copies) in &self.files {
            let own = copies.iter().rfind(|it| it.first_run <= base && base <= it.last_run);
            let copy = own.or(copies.last().filter(|it| it.first_run > base));
            selected.extend(copy.map(|it| (path.as_str(), it)));
        }
        selected
    }

    /// The contents that a file had in the run `base` or later, newest first.
    pub fn since(&self, path: &str, base: i64) -> Vec<&FileCopy> {
        self.files.get(path).into_iter().flatten().rev().filter(|it| it.last_run >= base).collect()
    }

    /// Copies those of `files` that are new or changed, given their versions. Any other file that `covered` names has left the store.
    pub async fn copy(
        &mut self,
        copier: &Copier<'_>,
        files: BTreeMap<String, String>,
        covered: impl Fn(&str) -> bool,
    ) -> Result<Copied, PlaceError> {
        let newest = |path: &str| self.files.get(path).and_then(|it| it.last()).filter(|it| !it.absent);
        let (same, wanted): (Vec<_>, Vec<_>) = files.into_iter().partition(|(path, version)| {
            !version.is_empty() && newest(path).is_some_and(|it| it.version == *version)
        });
        let mut earlier = BTreeMap::new();
        if let Some((store, _)) = copier.opener.filter(|_| !wanted.is_empty()) {
            let mut listed: Vec<_> =
                self.all().filter(|(_, it)| !it.absent && it.seen_at().is_some()).collect();
            listed.sort_by_key(|(_, it)| it.last_run);
            earlier.extend(listed.into_iter().map(|it| (pattern(store, it.0), it)));
        }
        let (earlier, newest) = (&earlier, &newest);
        let fetch = |(path, version): (String, String)| async move {
            let earlier = copier.opener.and_then(|(store, _)| earlier.get(&pattern(store, &path))).copied();
            let fetched = Box::pin(copier.fetch((&path, version), newest(&path), earlier)).await?;
            Ok::<_, PlaceError>((path, fetched))
        };
        let fetched: Vec<_> =
            futures::stream::iter(wanted).map(fetch).buffer_unordered(COPY_COUNT).try_collect().await?;

        let mut copied = Copied { changed: !fetched.is_empty(), damaged: Vec::new() };
        let same: BTreeSet<String> = same.into_iter().map(|(path, _)| path).collect();
        for (path, copies) in self.files.iter_mut().filter(|(path, _)| covered(path)) {
            let kept = same.contains(path).then(|| copies.len() - 1);
            for (nth, copy) in copies.iter_mut().enumerate() {
                if Some(nth) == kept {
                    (copy.last_run, copy.seen_at_ms) = (CURRENT, copier.began_at.0);
                } else if copy.is_current() {
                    let seen_in_this_run = copy.seen_at_ms == copier.began_at.0;
                    (copy.last_run, copied.changed) = (copier.run - i64::from(!seen_in_this_run), true);
                }
            }
        }
        for (path, fetched) in fetched {
            match fetched {
                Fetched::Stored(copy) => self.enter(path, copy),
                Fetched::Damaged => copied.damaged.push(path),
                Fetched::Vanished => {}
            }
        }
        Ok(copied)
    }

    fn enter(&mut self, path: String, mut copy: FileCopy) {
        let copies = self.files.entry(path).or_default();
        // A name that was lost may have other content now.
        copies.retain(|it| it.name != copy.name || it.sha256 == copy.sha256);
        if let Some(same) = copies.pop_if(|it| it.sha256 == copy.sha256) {
            copy.first_run = same.first_run;
        }
        copies.push(copy);
    }

    /// Deletes the copies that `unwanted` names, given their paths in the store. Returns how many.
    pub async fn prune(
        &mut self,
        backup: &Backup,
        unwanted: impl Fn(&str, &FileCopy) -> bool,
    ) -> Result<usize, Failure> {
        let mut names = BTreeSet::new();
        for (path, copies) in &mut self.files {
            let (gone, kept): (Vec<_>, Vec<_>) =
                std::mem::take(copies).into_iter().partition(|it| unwanted(path, it));
            // Content that came back is listed twice under one name.
            names.extend(
                gone.into_iter().map(|it| it.name).filter(|name| kept.iter().all(|it| it.name != *name)),
            );
            *copies = kept;
        }
        self.files.retain(|_, copies| !copies.is_empty());
        let removals = futures::stream::iter(&names).map(|name| backup.remove(name));
        removals.buffer_unordered(COPY_COUNT).try_collect::<()>().await?;
        Ok(names.len())
    }
}
