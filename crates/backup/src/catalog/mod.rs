//! The copies of files that a backup holds (ADR 0063).
//!
//! The list is cut into shards by the time in a file's path, and a command holds one shard at a time. `catalog.json` has a summary of
//! each, from which a run sees that a shard has not changed without reading it.

mod copies;
mod listing;
mod named;
mod shard;

use std::collections::{BTreeMap, BTreeSet};

use clap::ValueEnum as _;
use serde::{Deserialize, Serialize};
use trunkline_model::stores::{MessagePath, message_of};
use trunkline_runtime::command::Failure;

pub(crate) use self::copies::{COPY_COUNT, Copier, Copies, FileCopy, VERSIONS, memory_for};
pub(crate) use self::listing::Listing;
pub(crate) use self::named::{LogNotes, LogsRead, NamedFiles};
pub(crate) use self::shard::{Selection, Shard, hour_of};
use crate::failed_at;
use crate::generations::{Backup, StoreTotals};
use crate::stores::{FILES_FOLDER, StoreName};

const CATALOG: &str = "catalog.json";
const SHARDS: &str = "catalog";
/// Stands for the run of a copy that no run has listed, in a command that only reads.
const AFTER_ALL_RUNS: i64 = i64::MAX - 1;

/// The file `catalog.json`. Add fields only with a default.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Catalog {
    pub cluster: String,
    /// The newest run, good or not.
    pub run: i64,
    /// The files of an all-in-one process, by their paths in its data directory.
    pub own_files: ShardFile,
    pub stores: BTreeMap<StoreName, StoreSummary>,
    /// Where the next run may go on; `None` when it must begin at the first record.
    pub resumed: Option<Resumption>,
    /// By `<log>/<cell>`: the files of the logs as the last run left them.
    pub archived: BTreeMap<String, ArchivedFiles>,
    /// The whole list, as `4b834d71` wrote it: by the store's folder in the backup and the path in the store.
    #[serde(skip_serializing)]
    files: Option<BTreeMap<String, Vec<FileCopy>>>,
    /// Likewise what the operator gave up, by the store's name.
    #[serde(skip_serializing)]
    accepted_losses: BTreeMap<StoreName, BTreeSet<String>>,
    /// Those two, until a run has written them as shards.
    #[serde(skip)]
    unmigrated: Option<BTreeMap<(StoreName, Shard), ShardFile>>,
    /// The shards that the backup has, with their versions. That of one which this run has written is empty.
    #[serde(skip)]
    versions: BTreeMap<(StoreName, Shard), String>,
}

/// What the shards knew after the last good run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Resumption {
    pub logs: LogsRead,
    /// A recovery may have taken back what the logs named.
    pub last_recovery: String,
    pub with_recordings: bool,
    /// The erasures until this time need no other look, unless there are more of them by now.
    pub erasures_until_ms: i64,
    pub erasure_count: usize,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ArchivedFiles {
    pub piece_count: usize,
    /// The digest of their versions.
    pub pieces: String,
    /// The version of the recent records.
    pub recent: String,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct StoreSummary {
    /// The hour with which the next run goes on comparing the old ones.
    pub sweep_from: u32,
    pub shards: BTreeMap<Shard, ShardSummary>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ShardSummary {
    /// Of the shard's file. Another one means that a killed run or an operator has changed it.
    version: String,
    /// Of the files in the store and of the copies in the backup, as far as the shard lists them.
    pub fingerprints: (u64, u64),
    pub file_count: u64,
    byte_count: u64,
    /// The earliest last run of the copies that are no longer in the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gone_after: Option<i64>,
    /// Whether it waits for a file, or for the masking of one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pending: bool,
    /// Whether it may have copies to delete other than expired ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unpruned: bool,
}

/// The file `catalog/<store>/<shard>.json`. Add fields only with a default.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ShardFile {
    pub copies: Copies,
    pub named: NamedFiles,
    /// The [`crate::inventory::pattern`]s that the operator gave up with `--accept-loss`.
    pub given_up: BTreeSet<String>,
}

impl ShardFile {
    pub fn is_given_up(&self, file: &str) -> bool {
        // Earlier releases listed only the message, and not its attachments.
        let message = match MessagePath::parse(file) {
            Some(MessagePath::Thread { company, thread, object }) => {
                Some(MessagePath::Thread { company, thread, object: message_of(object) }.to_string())
            }
            _ => None,
        };
        self.given_up.contains(file) || message.is_some_and(|it| self.given_up.contains(&it))
    }
}

fn path(store: StoreName, shard: Shard) -> String {
    format!("{SHARDS}/{store}/{shard}.json")
}

async fn versions(backup: &Backup) -> Result<BTreeMap<(StoreName, Shard), String>, Failure> {
    let key = |name: &str| {
        let (store, shard) = name.strip_suffix(".json")?.split_once('/')?;
        Some((StoreName::from_str(store, false).ok()?, Shard::try_from(shard.to_owned()).ok()?))
    };
    let files = backup.place.walk(SHARDS).await.map_err(failed_at(&backup.name))?;
    Ok(files.into_iter().filter_map(|(name, version)| Some((key(&name)?, version))).collect())
}

impl Catalog {
    /// For a command that only reads.
    pub async fn load(backup: &Backup) -> Result<Self, Failure> {
        let mut catalog = Self::read(backup).await?;
        catalog.list_own_files(backup, AFTER_ALL_RUNS).await?;
        Ok(catalog)
    }

    /// The newest run, good or not; `None` when the catalog cannot be read.
    pub async fn last_run(backup: &Backup) -> Option<i64> {
        Some(backup.read::<Self>(CATALOG).await.ok()??.run)
    }

    /// For a run, which gets an id after `newest_run` and all others.
    pub async fn begin_run(
        backup: &Backup,
        cluster: &str,
        newest_run: i64,
        now_ms: i64,
    ) -> Result<Self, Failure> {
        let mut catalog = Self::read(backup).await?;
        backup.check_cluster(&catalog.cluster, cluster)?;
        cluster.clone_into(&mut catalog.cluster);
        // The id before the run's stands for the time between the runs.
        catalog.run = now_ms.max(catalog.run.max(newest_run) + 2);
        catalog.list_own_files(backup, catalog.run - 1).await?;
        if let Some(shards) = catalog.unmigrated.take() {
            for (store, shard) in std::mem::take(&mut catalog.versions).into_keys() {
                backup.remove(&path(store, shard)).await?;
            }
            for ((store, shard), file) in shards {
                catalog.write_shard(backup, (store, shard), &file).await?;
            }
            catalog.save(backup).await?;
        }
        let lost = |(store, it): (&StoreName, &StoreSummary)| {
            it.shards.keys().any(|shard| !catalog.versions.contains_key(&(*store, *shard)))
        };
        if catalog.stores.iter().any(lost) {
            catalog.resumed = None;
        }
        Ok(catalog)
    }

    async fn read(backup: &Backup) -> Result<Self, Failure> {
        let mut catalog: Self = backup.read(CATALOG).await?.unwrap_or_default();
        catalog.versions = versions(backup).await?;
        let Some(files) = catalog.files.take() else { return Ok(catalog) };
        let mut shards: BTreeMap<_, ShardFile> = BTreeMap::new();
        for (name, copies) in files {
            let below = |folder: &str| name.strip_prefix(folder)?.strip_prefix('/');
            let of_store = StoreName::ALL.into_iter().find_map(|it| Some((it, below(it.folder())?)));
            let (file, path) = match (of_store, below(FILES_FOLDER)) {
                (Some((store, path)), _) => {
                    (shards.entry((store, Shard::of(store, path))).or_default(), path)
                }
                (None, Some(path)) => (&mut catalog.own_files, path),
                (None, None) => continue,
            };
            file.copies.migrate(path, copies, catalog.run);
        }
        for (store, patterns) in std::mem::take(&mut catalog.accepted_losses) {
            for pattern in patterns {
                let file = match store.key_file() == Some(&pattern) {
                    true => &mut catalog.own_files,
                    false => shards.entry((store, Shard::of(store, &pattern))).or_default(),
                };
                file.given_up.insert(pattern);
            }
        }
        catalog.unmigrated = Some(shards);
        Ok(catalog)
    }

    async fn list_own_files(&mut self, backup: &Backup, unlisted_run: i64) -> Result<(), Failure> {
        let mut stored = Vec::new();
        for folder in [FILES_FOLDER.to_owned(), format!("{VERSIONS}/{FILES_FOLDER}")] {
            for path in backup.place.walk(&folder).await.map_err(failed_at(&backup.name))?.into_keys() {
                let name = format!("{folder}/{path}");
                stored.push((copies::versioned_path(&name, FILES_FOLDER).unwrap_or(&path).to_owned(), name));
            }
        }
        self.own_files.copies.compare_with_backup(stored, unlisted_run);
        Ok(())
    }

    pub async fn save(&mut self, backup: &Backup) -> Result<(), Failure> {
        if self.versions.values().any(String::is_empty) {
            let listed = versions(backup).await?;
            for (key, version) in self.versions.iter_mut().filter(|it| it.1.is_empty()) {
                version.clone_from(listed.get(key).unwrap_or(&String::new()));
                self.stores
                    .entry(key.0)
                    .or_default()
                    .shards
                    .entry(key.1)
                    .or_default()
                    .version
                    .clone_from(version);
            }
        }
        backup.write(CATALOG, self).await
    }

    /// The shards of a store that exist or have a summary.
    pub fn shards(&self, store: StoreName) -> BTreeSet<Shard> {
        let stored = match &self.unmigrated {
            Some(shards) => shards.keys().copied().collect::<Vec<_>>(),
            None => self.versions.keys().copied().collect(),
        };
        let summarised = self.stores.get(&store).into_iter().flat_map(|it| it.shards.keys().copied());
        stored.into_iter().filter(|it| it.0 == store).map(|it| it.1).chain(summarised).collect()
    }

    /// `None` unless it describes the shard as that is stored.
    pub fn summary(&self, store: StoreName, shard: Shard) -> Option<&ShardSummary> {
        let summary = self.stores.get(&store)?.shards.get(&shard)?;
        (self.versions.get(&(store, shard)) == Some(&summary.version)).then_some(summary)
    }

    pub async fn read_shard(
        &self,
        backup: &Backup,
        store: StoreName,
        shard: Shard,
    ) -> Result<ShardFile, Failure> {
        let file = match &self.unmigrated {
            Some(shards) => shards.get(&(store, shard)).cloned(),
            None if self.versions.contains_key(&(store, shard)) => backup.read(&path(store, shard)).await?,
            None => None,
        };
        Ok(file.unwrap_or_default())
    }

    /// Returns the summary, in which `pending` and `unpruned` are as they were.
    pub async fn write_shard(
        &mut self,
        backup: &Backup,
        (store, shard): (StoreName, Shard),
        file: &ShardFile,
    ) -> Result<&mut ShardSummary, Failure> {
        backup.write(&path(store, shard), file).await?;
        self.versions.insert((store, shard), String::new());
        let summary = self.stores.entry(store).or_default().shards.entry(shard).or_default();
        *summary = ShardSummary {
            version: String::new(),
            fingerprints: file.copies.fingerprints(),
            file_count: file.copies.current().count() as u64,
            byte_count: file.copies.current().map(|(_, it)| it.byte_count).sum(),
            gone_after: file.copies.gone().map(|(_, it)| it.last_run).min(),
            ..summary.clone()
        };
        Ok(summary)
    }

    pub fn totals(&self, store: StoreName) -> StoreTotals {
        let shards = || self.stores.get(&store).into_iter().flat_map(|it| it.shards.values());
        StoreTotals {
            name: store.to_string(),
            file_count: shards().map(|it| it.file_count).sum(),
            byte_count: shards().map(|it| it.byte_count).sum(),
        }
    }
}

/// What a backup has of one store, for a restore or a check. It takes what is named from the logs alone.
pub(crate) struct BackedUpStore<'a> {
    pub backup: &'a Backup,
    pub name: StoreName,
    catalog: &'a Catalog,
    notes: &'a LogNotes,
    stored: Listing,
}

impl<'a> BackedUpStore<'a> {
    pub async fn list(
        backup: &'a Backup,
        name: StoreName,
        catalog: &'a Catalog,
        notes: &'a LogNotes,
    ) -> Result<Self, Failure> {
        let stored = Listing::of_backup(backup, name, &Selection::default()).await?;
        Ok(Self { backup, name, catalog, notes, stored })
    }

    pub fn is_empty(&self) -> bool {
        self.stored.shards().next().is_none() && self.catalog.totals(self.name).file_count == 0
    }

    /// [`Shard::Root`] comes first.
    pub fn shards(&self) -> BTreeSet<Shard> {
        let mut shards = self.catalog.shards(self.name);
        shards.extend(self.stored.shards().chain(self.notes.shards(self.name)));
        shards
    }

    pub async fn read(&self, shard: Shard) -> Result<ShardFile, Failure> {
        let mut file = self.catalog.read_shard(self.backup, self.name, shard).await?;
        file.copies.compare_with_backup(self.stored.files(shard)?, AFTER_ALL_RUNS);
        file.named = NamedFiles::default();
        self.notes.apply(self.name, shard, &mut file.named)?;
        Ok(file)
    }
}
