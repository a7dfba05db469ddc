//! What a backup holds beside the logs: the key store, the objects that facts refer to, and the identity of an all-in-one process.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};
use trunkline_channels::ChannelsConfig;
use trunkline_media::{RecordingKeys, RecordingsConfig};
use trunkline_model::stores::{ERASURES, KeyPath, TreeName};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::config::Settings;
use trunkline_runtime::files::write_secret;
use trunkline_runtime_keys::{KeyStore, KeyStoreConfig, KeyStoreError};
use trunkline_runtime_log::settings::LogKind;
use trunkline_runtime_places::{Deletion, PARTIAL, Place};
use trunkline_runtime_stores::COMPANIES;

use super::catalog::{Catalog, FileCopy, ShardFile};
use super::erasures::Erasures;
use super::generations::Backup;
use super::inventory::Inventory;
use super::progress::{Progress, Tally};
use super::{failed_at, usage};

pub(super) const FILES_FOLDER: &str = "files";
/// The files of an all-in-one process that cannot be made again, by their paths in its data directory.
pub(super) const FILES: [&str; 3] = [NODE_ID, MASTER_KEY, RECORDINGS_KEY];
const NODE_ID: &str = "node_id";
pub(super) const MASTER_KEY: &str = "keys/master.key";
const RECORDINGS_KEY: &str = "media/recordings/key";
/// Marks a store whose restore has begun, so that another attempt completes it.
pub(super) const UNFINISHED: &str = "restore-unfinished";
/// Processes read the key store again when this file has other content.
pub(super) const CHANGE_TOKEN: &str = "changed";
pub(super) const NO_RECORDINGS: &str = "not included: recordings and voicemails, which lie on the media nodes unless media.recordings.place is set";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum StoreName {
    Keys,
    Messages,
    Recordings,
}

impl StoreName {
    /// The keys come last: an object is written after its key, so a backup has the key of each of its objects.
    pub(super) const ALL: [Self; 3] = [Self::Messages, Self::Recordings, Self::Keys];

    /// Its folder in a backup.
    pub(super) fn folder(self) -> &'static str {
        match self {
            Self::Keys => "keys",
            Self::Messages => "objects/messages",
            Self::Recordings => "objects/recordings",
        }
    }

    pub(super) fn setting(self) -> &'static str {
        match self {
            Self::Keys => "key_store.place",
            Self::Messages => "channels.place",
            Self::Recordings => "media.recordings.place",
        }
    }

    /// The file of an all-in-one process without which the store cannot be read.
    pub(super) fn key_file(self) -> Option<&'static str> {
        match self {
            Self::Keys => Some(MASTER_KEY),
            Self::Messages => None,
            Self::Recordings => Some(RECORDINGS_KEY),
        }
    }
}

impl fmt::Display for StoreName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.folder().trim_start_matches("objects/"))
    }
}

/// A folder or bucket of the cluster.
pub(super) struct Store {
    pub name: StoreName,
    pub place: Arc<dyn Place>,
    /// Its folder in the data directory, which may be missing; `None` for one that a setting names.
    local: Option<PathBuf>,
}

impl Store {
    /// Whether it is a folder of the data directory.
    pub(super) fn is_local(&self) -> bool {
        self.local.is_some()
    }

    /// Whether it is a folder of the data directory that was never made, or is lost.
    pub(super) fn is_absent(&self) -> bool {
        self.local.as_ref().is_some_and(|dir| !dir.is_dir())
    }

    /// The names of the complete files in one of its folders.
    pub(super) async fn list(&self, folder: &str) -> Result<BTreeSet<String>, Failure> {
        if self.is_absent() {
            return Ok(BTreeSet::new());
        }
        let names = self.place.list(folder).await.map_err(failed_at(self.name.setting()))?;
        Ok(names.into_iter().filter(|it| !it.ends_with(PARTIAL)).collect())
    }

    /// Makes its folder in the data directory.
    pub(super) fn make(&self) -> Result<(), Failure> {
        let Some(dir) = &self.local else { return Ok(()) };
        std::fs::create_dir_all(dir)
            .map_err(|error| Failure::world(format!("could not make {}: {error}", dir.display())))
    }

    pub(super) async fn write(&self, path: &str, content: Vec<u8>) -> Result<(), Failure> {
        self.make()?;
        self.place.replace(path, content.into()).await.map_err(failed_at(self.name.setting()))
    }

    pub(super) async fn remove(&self, path: &str) -> Result<(), Failure> {
        self.place.remove(path).await.map_err(failed_at(self.name.setting()))
    }
}

/// The copies of a shard that a restore from the run `base` takes: none that is erased, and the newest revision of each key tree.
pub(super) fn restorable<'a>(
    (store, file): (StoreName, &'a ShardFile),
    base: i64,
    inventory: &Inventory,
) -> BTreeMap<&'a str, &'a FileCopy> {
    let mut copies = file.copies.select(base);
    let newest = Revisions::of(copies.keys().copied());
    copies.retain(|path, _| !newest.supersede(path) && !inventory.is_erased(store, &file.named, path));
    copies
}

/// The newest revision of each key tree. An erasure, retention or a rotation makes a new one, and the older ones hold what that ended.
pub(super) struct Revisions(BTreeMap<(String, TreeName), u32>);

impl Revisions {
    pub(super) fn of<'a>(paths: impl Iterator<Item = &'a str>) -> Self {
        let ascending: BTreeSet<_> = paths.filter_map(Self::parse).collect();
        Self(ascending.into_iter().collect())
    }

    pub(super) fn supersede(&self, path: &str) -> bool {
        Self::parse(path)
            .is_some_and(|(tree, revision)| self.0.get(&tree).is_some_and(|newest| revision < *newest))
    }

    fn parse(path: &str) -> Option<((String, TreeName), u32)> {
        let KeyPath::Tree { company, name, revision } = KeyPath::parse(path)? else { return None };
        Some(((company.to_owned(), name), revision?))
    }
}

/// The part of section `media` that names the store. The secrets of the rest need not be on this machine.
#[derive(Default, Deserialize)]
#[serde(default)]
struct MediaSection {
    recordings: RecordingsConfig,
}

pub(super) struct Stores {
    stores: Vec<Store>,
    key_store: KeyStoreConfig,
    /// `media.recordings.key_file`; empty without one.
    recordings_key_file: PathBuf,
    /// The data directory, with the embedded log.
    pub data: Option<PathBuf>,
}

impl Stores {
    pub(super) fn of(settings: &mut Settings, kind: LogKind, data: &Path) -> Result<Self, Failure> {
        let data = (kind == LogKind::Embedded).then(|| data.to_owned());
        let key_store = settings.section("key_store", |_: &KeyStoreConfig| Ok(())).map_err(usage)?;
        let channels = settings.section("channels", |_: &ChannelsConfig| Ok(())).map_err(usage)?;
        let media = settings.section("media", |_: &MediaSection| Ok(())).map_err(usage)?;
        let mut stores = Vec::new();
        for (name, named, default) in [
            (StoreName::Keys, key_store.place(), "keys/store"),
            // Only the place that the settings name: the default folder must not be made here.
            (StoreName::Messages, channels.place(Path::new(""), false), "channels/objects"),
            (StoreName::Recordings, media.recordings.place(), "media/recordings/shelf"),
        ] {
            let section = name.setting().trim_end_matches("place");
            stores.extend(match named.map_err(|reason| Failure::usage(format!("{section}{reason}")))? {
                Some(place) => Some(Store { name, place, local: None }),
                None => data.as_ref().map(|data| data.join(default)).map(|dir| Store {
                    name,
                    place: trunkline_runtime_places::folder(&dir, Deletion::Required),
                    local: Some(dir),
                }),
            });
        }
        Ok(Self { stores, key_store, recordings_key_file: media.recordings.key_file, data })
    }

    /// The stores of an all-in-one process in `dir`, with the keys that the settings name.
    pub(super) fn scratch(settings: &mut Settings, dir: &Path) -> Result<Self, Failure> {
        let mut stores = Self::of(&mut Settings::new(), LogKind::Embedded, dir)?;
        stores.key_store = match settings.section("key_store", |_: &KeyStoreConfig| Ok(())) {
            Ok(config) => config,
            // The secret of the cluster's bucket need not be on this machine.
            Err(_) => settings.section_of_others("key_store").map_err(usage)?,
        };
        let media: MediaSection = settings.section_of_others("media").map_err(usage)?;
        stores.recordings_key_file = media.recordings.key_file;
        if !stores.key_store.place.is_empty() {
            stores.key_store.place = format!("file://{}/keys/store", dir.display());
        }
        Ok(stores)
    }

    pub(super) fn get(&self, name: StoreName) -> Option<&Store> {
        self.stores.iter().find(|it| it.name == name)
    }

    /// The key store with its master key, or why that is not at hand. Never makes a master key.
    pub(super) fn open_keys(&self) -> Result<KeyStore, String> {
        self.key_store.check().map_err(|reason| format!("key_store.{reason}"))?;
        let data = self
            .data
            .as_deref()
            .filter(|data| data.join(MASTER_KEY).exists() || !self.key_store.transit_address.is_empty());
        let keys = self.key_store.open(data)?;
        if keys.is_configured() { Ok(keys) } else { Err("the settings name no master key".to_owned()) }
    }

    /// The keys of the recordings, or why they are not at hand.
    pub(super) fn recording_keys(&self) -> Result<RecordingKeys, String> {
        match (self.recordings_key_file.as_os_str().is_empty(), &self.data) {
            (false, _) => RecordingKeys::read(&self.recordings_key_file),
            (true, Some(data)) if data.join(RECORDINGS_KEY).exists() => {
                RecordingKeys::read(&data.join(RECORDINGS_KEY))
            }
            (true, _) => Err("the settings name no media.recordings.key_file".to_owned()),
        }
    }

    /// Puts restored company keys under the present master key, which may be newer than the run `base`. Does nothing without a
    /// master key.
    pub(super) async fn rewrap_restored(
        &self,
        backup: &Backup,
        catalog: &Catalog,
        base: i64,
    ) -> Result<(), Failure> {
        let Ok(keys) = self.open_keys() else { return Ok(()) };
        // A damaged copy matters only if a company key needs it.
        let former = master_keys(backup, catalog, base).await?.unwrap_or_default();
        match Box::pin(keys.rewrap_from(&former)).await {
            Ok(_) => Ok(()),
            Err(error @ (KeyStoreError::Unreadable(_) | KeyStoreError::Rejected { .. })) => {
                let when = if base == 0 { "the backup".to_owned() } else { Timestamp(base).to_string() };
                let remedy = match self.key_store.transit_address.is_empty() {
                    true => "add it to the master key file as its last line",
                    false => {
                        "lower the transit key's min_decryption_version, or name that key in key_store.master_key_file"
                    }
                };
                Err(Failure::world(format!(
                    "{error}; it needs the master key that was in use at {when}: {remedy}, and run `trunkline recover --only keys`, \
                     which encrypts it with the present one"
                )))
            }
            Err(error) => Err(Failure::world(error.to_string())),
        }
    }

    /// Adds the erasure records of the key store.
    pub(super) async fn read_erasures(&self, erasures: &mut Erasures) -> Result<(), Failure> {
        match self.get(StoreName::Keys).filter(|it| !it.is_absent()) {
            Some(keys) => erasures.read_store(&*keys.place, "").await,
            None => Ok(()),
        }
    }

    /// Applies erasures to the key store: all of them to one that was restored, otherwise those that it has no record of. Returns how many.
    pub(super) async fn apply(&self, erasures: &Erasures, restored: bool) -> Result<usize, Failure> {
        let Some(store) = self.get(StoreName::Keys) else { return Ok(0) };
        let (companies, records) = (store.list(COMPANIES).await?, store.list(ERASURES).await?);
        // An empty store has nothing to erase, and must stay empty until it is restored.
        let has_keys = restored || !companies.is_empty();
        let mut due: Vec<_> = erasures
            .iter()
            .filter(|it| has_keys && (restored || !records.contains(&it.erasure_id)))
            .collect();
        let keyless: BTreeSet<&String> =
            due.iter().map(|it| &it.company_id).filter(|it| !companies.contains(*it)).collect();
        for company in keyless {
            // Changing a tree whose company key is lost would make a second key. The restore of that key repeats the erasure.
            if !store.list(&KeyPath::trees_of(company)).await?.is_empty() {
                due.retain(|it| it.company_id != *company);
            }
        }
        if !due.is_empty() {
            let refused = |reason: String| {
                Failure::world(format!(
                    "could not repeat the erasures: {reason}; start nothing, and run the command again"
                ))
            };
            let keys = self.open_keys().map_err(refused)?;
            let mut progress = Progress::default();
            for (nth, erasure) in due.iter().enumerate() {
                progress.say(|| format!("repeated {nth} of {} erasures", due.len()));
                Box::pin(keys.apply(erasure)).await.map_err(|error| refused(error.to_string()))?;
            }
        }
        if restored {
            store.write(CHANGE_TOKEN, Clock::system().now().0.to_string().into_bytes()).await?;
        }
        Ok(due.len())
    }

    /// Refuses a data directory that another installation has used: a restore would keep its keys and databases.
    pub(super) async fn check_installation(&self, backup: &Backup) -> Result<(), Failure> {
        let Some((data, Ok(found))) = self.data.as_ref().map(|it| (it, std::fs::read(it.join(NODE_ID))))
        else {
            return Ok(());
        };
        let (catalog, base) = (Catalog::load(backup).await?, backup.generation(None).await?.run);
        let copies = catalog.own_files.copies.select(base);
        match copies.get(NODE_ID) {
            Some(copy) if copy.salvage(backup).await?.is_some_and(|it| it != found) => {
                Err(Failure::usage(format!(
                    "{} has the files of another installation; move all but its trunkline.toml away, or recover into an empty directory",
                    data.display()
                )))
            }
            _ => Ok(()),
        }
    }

    /// Restores those of the named files of an all-in-one process that are missing. Returns those without a sound copy, and fails
    /// if the master key is one: no key could be restored, and no erasure repeated.
    pub(super) async fn restore_files(
        &self,
        names: &[&str],
        backup: &Backup,
        catalog: &Catalog,
        base: i64,
    ) -> Result<Tally, Failure> {
        let mut lost = Tally::default();
        let Some(data) = &self.data else { return Ok(lost) };
        let copies = catalog.own_files.copies.select(base);
        for (name, copy) in
            copies.into_iter().filter(|(name, _)| names.contains(name) && !data.join(name).exists())
        {
            let content = match name {
                MASTER_KEY => master_keys(backup, catalog, base).await?.map(String::into_bytes),
                _ => copy.salvage(backup).await?.map(|it| it.to_vec()),
            };
            let path = data.join(name);
            let Some(content) = content else {
                if name == MASTER_KEY {
                    return Err(Failure::world(format!(
                        "the master key in {} is damaged or missing; put {FILES_FOLDER}/{MASTER_KEY} of another copy of the backup at \
                         {}, and run the command again",
                        backup.name,
                        path.display()
                    )));
                }
                lost.extend([name.to_owned()]);
                continue;
            };
            std::fs::create_dir_all(path.parent().unwrap_or(&path))
                .and_then(|()| write_secret(&path, content))
                .map_err(|error| Failure::world(format!("could not write {}: {error}", path.display())))?;
        }
        Ok(lost)
    }
}

/// The lines of an all-in-one process's master key file in the run `base` and later, newest first. After a rotation during that run or
/// since, the company keys are under more than one. `None` when a copy is damaged.
async fn master_keys(backup: &Backup, catalog: &Catalog, base: i64) -> Result<Option<String>, Failure> {
    let mut lines: Vec<String> = Vec::new();
    for version in catalog.own_files.copies.since(MASTER_KEY, base) {
        let Some(content) = version.salvage(backup).await? else { return Ok(None) };
        for line in String::from_utf8_lossy(&content).lines() {
            let line = format!("{line}\n");
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
    }
    Ok(Some(lines.concat()))
}
