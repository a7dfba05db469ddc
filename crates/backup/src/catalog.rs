//! The copies of files that a backup holds, and the runs that saw each.
//!
//! A copy belongs to every generation from its first run to its last, so generations share both the files and their list. A copy is
//! never overwritten: other content of the same file goes to `versions/`.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures::{StreamExt as _, TryStreamExt as _};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use trunkline_model::stores::{MessagePath, message_of};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime_places::{Place, PlaceError};

use super::failed_at;
use super::generations::{Backup, MANIFEST, StoreTotals};
use super::stores::{FILES_FOLDER, StoreName};

const CATALOG: &str = "catalog.json";
pub(super) const VERSIONS: &str = "versions";
/// Files that are copied at a time.
pub(super) const COPY_COUNT: usize = 8;

/// The file `catalog.json`. Add fields only with a default.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Catalog {
    pub cluster: String,
    /// The newest run, good or not.
    pub run: i64,
    /// By the store's folder in the backup and the path in the store; oldest first.
    files: BTreeMap<String, Vec<FileCopy>>,
    /// What the operator gave up with `--accept-loss`, by the store's name.
    accepted_losses: BTreeMap<String, BTreeSet<String>>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct FileCopy {
    /// Its path in the backup.
    pub name: String,
    /// The store's text for this content, which saves reading the file again.
    version: String,
    byte_count: u64,
    /// Empty for a copy that no run has listed.
    sha256: String,
    pub first_run: i64,
    pub last_run: i64,
    /// Whether the backup has lost it.
    #[serde(skip)]
    absent: bool,
}

fn sha256(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}

/// The file of which a name in `versions/` is a later content.
fn versioned_path(name: &str) -> Option<&str> {
    Some(name.strip_prefix(VERSIONS)?.strip_prefix('/')?.rsplit_once('.')?.0)
}

impl FileCopy {
    /// When the last run that saw it in its store began; `None` if no run has listed it.
    pub(super) fn seen_at(&self) -> Option<Timestamp> {
        (!self.sha256.is_empty()).then_some(Timestamp(self.last_run))
    }

    /// The content, checked against its digest. A restore uses [`Self::salvage`].
    pub(super) async fn read(&self, backup: &Backup) -> Result<Bytes, Failure> {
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
    pub(super) async fn salvage(&self, backup: &Backup) -> Result<Option<Bytes>, Failure> {
        let other = self.sha256.get(..16).map(|digest| match versioned_path(&self.name) {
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

impl Catalog {
    /// Reads the catalog, and compares it with the files. Those that it does not list are from an earlier release or a killed run,
    /// and count as newer than `newest_run`.
    pub(super) async fn load(backup: &Backup, newest_run: i64) -> Result<Self, Failure> {
        let mut catalog: Self = backup.read(CATALOG).await?.unwrap_or_default();
        let mut stored = BTreeSet::new();
        for folder in StoreName::ALL.map(StoreName::folder).into_iter().chain([FILES_FOLDER, VERSIONS]) {
            let paths = backup.place.walk(folder).await.map_err(failed_at(&backup.name))?;
            stored.extend(paths.into_keys().map(|path| format!("{folder}/{path}")));
        }
        for copy in catalog.files.values_mut().flatten() {
            copy.absent = !stored.contains(&copy.name);
        }
        for copy in catalog.files.values().flatten() {
            stored.remove(&copy.name);
        }
        catalog.run = catalog.run.max(newest_run);
        let run = catalog.begin_run();
        for name in stored {
            let path = versioned_path(&name).unwrap_or(&name).to_owned();
            let copy = FileCopy { name, first_run: run, last_run: run, ..FileCopy::default() };
            catalog.files.entry(path).or_default().push(copy);
        }
        Ok(catalog)
    }

    pub(super) async fn save(&self, backup: &Backup) -> Result<(), Failure> {
        backup.write(CATALOG, self).await
    }

    pub(super) fn begin_run(&mut self) -> i64 {
        self.run = Clock::system().now().0.max(self.run + 1);
        self.run
    }

    pub(super) fn give_up(&mut self, store: StoreName, files: BTreeSet<String>) {
        self.accepted_losses.entry(store.to_string()).or_default().extend(files);
    }

    pub(super) fn is_given_up(&self, store: StoreName, file: &str) -> bool {
        let Some(all) = self.accepted_losses.get(&store.to_string()) else { return false };
        // Earlier releases listed only the message, and not its attachments.
        let message = match MessagePath::parse(file) {
            Some(MessagePath::Thread { company, thread, object }) => {
                Some(MessagePath::Thread { company, thread, object: message_of(object) }.to_string())
            }
            _ => None,
        };
        all.contains(file) || message.is_some_and(|it| all.contains(&it))
    }

    /// The files of a store's folder, by their paths in the store.
    pub(super) fn below(&self, folder: &str) -> impl Iterator<Item = (&str, &Vec<FileCopy>)> {
        // `0` is the character after `/`.
        let (files, len) = (self.files.range(format!("{folder}/")..format!("{folder}0")), folder.len() + 1);
        files.map(move |(path, copies)| (&path[len..], copies))
    }

    /// What a restore takes: each file as the run `base` saw it, and the files that came later, because the logs go on to the last run.
    pub(super) fn select(&self, folder: &str, base: i64) -> BTreeMap<&str, &FileCopy> {
        let mut selected = BTreeMap::new();
        for (path, copies) in self.below(folder) {
            let own = copies.iter().rfind(|it| it.first_run <= base && base <= it.last_run);
            selected.extend(own.or(copies.last().filter(|it| it.first_run > base)).map(|copy| (path, copy)));
        }
        selected
    }

    /// The contents that a file had in the run `base` or later, newest first.
    pub(super) fn since(&self, path: &str, base: i64) -> Vec<&FileCopy> {
        self.files.get(path).into_iter().flatten().rev().filter(|it| it.last_run >= base).collect()
    }

    /// The files that the present run has seen in a store.
    pub(super) fn seen(&self, folder: &str) -> BTreeMap<&str, &FileCopy> {
        self.select(folder, self.run)
    }

    pub(super) fn totals(&self, store: StoreName) -> StoreTotals {
        let seen = self.seen(store.folder());
        StoreTotals {
            name: store.to_string(),
            file_count: seen.len() as u64,
            byte_count: seen.values().map(|it| it.byte_count).sum(),
        }
    }

    /// Enters `files` of a store, with their versions, into the present run, and copies those that are new or changed. Returns whether
    /// all of them were still there.
    pub(super) async fn copy(
        &mut self,
        backup: &Backup,
        (folder, from): (&str, &dyn Place),
        files: BTreeMap<String, String>,
    ) -> Result<bool, PlaceError> {
        let (run, mut wanted) = (self.run, Vec::new());
        for (source, version) in files {
            let path = format!("{folder}/{source}");
            match self.files.get_mut(&path).and_then(|it| it.last_mut()).filter(|it| !it.absent) {
                Some(last) if !version.is_empty() && last.version == version => last.last_run = run,
                last => wanted.push((source, path, version, last.cloned())),
            }
        }
        let copy = |(source, path, version, last): (String, String, String, Option<FileCopy>)| async move {
            let content = match from.get(&source).await {
                Err(PlaceError::Missing) => return Ok(None),
                content => content?,
            };
            let (sha256, byte_count) = (sha256(&content), content.len() as u64);
            let name = match last.filter(|it| it.sha256 == sha256) {
                Some(same) => same.name,
                None => FileCopy::store(backup, &path, content, &sha256).await?,
            };
            let copy =
                FileCopy { name, version, byte_count, sha256, first_run: run, last_run: run, absent: false };
            Ok::<_, PlaceError>(Some((path, copy)))
        };
        let mut copied = futures::stream::iter(wanted).map(copy).buffer_unordered(COPY_COUNT);
        let mut complete = true;
        while let Some(next) = copied.try_next().await? {
            match next {
                Some((path, copy)) => self.enter(path, copy),
                None => complete = false,
            }
        }
        Ok(complete)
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

    /// Deletes the copies in a store's folder that `unwanted` names, given their paths in the store. Returns how many.
    pub(super) async fn prune(
        &mut self,
        backup: &Backup,
        folder: &str,
        unwanted: impl Fn(&str, &FileCopy) -> bool,
    ) -> Result<usize, Failure> {
        let mut names = BTreeSet::new();
        for (path, copies) in self.files.range_mut(format!("{folder}/")..format!("{folder}0")) {
            let path = &path[folder.len() + 1..];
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
