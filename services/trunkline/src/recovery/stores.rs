//! What a backup holds beside the logs: the objects that facts refer to, the key store, and the identity of an all-in-one process.
//!
//! A store is restored only where nothing is left of it. A backup therefore never brings back a key that the cluster still knows
//! to be erased, or a recording that it has deleted.

use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use futures::{StreamExt as _, TryStreamExt as _};
use trunkline_channels::ChannelsConfig;
use trunkline_runtime::config::Settings;
use trunkline_runtime::files::write_atomically;
use trunkline_runtime_host::key_store::{KeyStoreConfig, copy_key_store};
use trunkline_runtime_log::archive::{ArchiveStore, Folder, PlaceError};
use trunkline_runtime_log::settings::LogKind;

use super::{failed_at, usage};
use crate::Failure;

/// The files of an all-in-one process that cannot be made again, by their paths in its data directory.
const FILES: [&str; 3] = ["node_id", MASTER_KEY, "media/recordings/key"];
const MASTER_KEY: &str = "keys/master.key";
/// Objects that are copied at a time.
const COPY_COUNT: usize = 8;

/// A folder or bucket of the cluster.
struct Store {
    name: &'static str,
    place: Arc<dyn ArchiveStore>,
    /// Its folder in the data directory, which may be missing; `None` for one that a setting names.
    local: Option<PathBuf>,
}

pub(super) struct Stores {
    objects: Vec<Store>,
    keys: Option<Store>,
    /// The data directory, with the embedded log.
    data: Option<PathBuf>,
}

impl Stores {
    pub(super) fn of(settings: &mut Settings, kind: LogKind, data: &Path) -> Result<Self, Failure> {
        let data = (kind == LogKind::Embedded).then(|| data.to_owned());
        let store = |name: &'static str, named: Option<Arc<dyn ArchiveStore>>, default: &str| match named {
            Some(place) => Some(Store { name, place, local: None }),
            None => data.as_ref().map(|data| data.join(default)).map(|dir| Store {
                name,
                place: Arc::new(Folder::new(&dir)),
                local: Some(dir),
            }),
        };
        let keys = settings.section("key_store", |_: &KeyStoreConfig| Ok(())).map_err(usage)?;
        let keys = store(
            "keys",
            keys.place().map_err(|reason| Failure::usage(format!("key_store.{reason}")))?,
            "keys/store",
        );
        let channels = settings.section("channels", |_: &ChannelsConfig| Ok(())).map_err(usage)?;
        // Only the place that the settings name: the default folder must not be made here.
        let messages = channels.place(Path::new(""), false);
        let messages = messages.map_err(|reason| Failure::usage(format!("channels.{reason}")))?;
        let objects = [
            store("messages", messages, "channels/objects"),
            store("recordings", None, "media/recordings/shelf"),
        ];
        Ok(Self { objects: objects.into_iter().flatten().collect(), keys, data })
    }

    /// Brings the copies in a backup up to date. Returns what it has, with counts.
    pub(super) async fn back_up(
        &self,
        backup: &Arc<dyn ArchiveStore>,
    ) -> Result<Vec<(String, usize)>, Failure> {
        let mut counts = Vec::new();
        for store in self.objects.iter().filter(|it| it.exists()) {
            let count =
                copy_objects(&*store.place, backup, store.name).await.map_err(failed_at(store.name))?;
            counts.push((format!("files of {}", store.name), count));
        }
        if let Some(keys) = self.keys.as_ref().filter(|it| it.exists()) {
            let copy = Below(backup.clone(), "keys".to_owned());
            copy_key_store(&*keys.place, &copy).await.map_err(failed_at("the key store"))?;
            counts.push((
                "files of the key store".to_owned(),
                backup.walk("keys").await.map_err(failed_at("keys"))?.len(),
            ));
        }
        for (name, path) in self.files().filter(|(_, path)| path.exists()) {
            backup
                .replace(&format!("files/{name}"), std::fs::read(path)?.into())
                .await
                .map_err(failed_at(name))?;
        }
        Ok(counts)
    }

    /// Restores the stores that are empty. Returns a line for the report about each.
    pub(super) async fn restore(&self, backup: &Arc<dyn ArchiveStore>) -> Result<Vec<String>, Failure> {
        let mut lines = Vec::new();
        for store in self.objects.iter().chain(&self.keys) {
            let folder =
                if store.name == "keys" { "keys".to_owned() } else { format!("objects/{}", store.name) };
            let count = restore_store(store, &**backup, &folder).await.map_err(failed_at(store.name))?;
            lines.extend(count.map(|count| match (store.name, count) {
                (name, 0) => format!("kept: the store of {name}, which is not empty"),
                ("keys", count) => {
                    format!("restored: {count} files of the key store; repeat every erasure since the backup")
                }
                (name, count) => format!("restored: {count} files of {name}"),
            }));
        }
        let has_keys = !backup.walk("keys").await.map_err(failed_at("keys"))?.is_empty();
        for (name, path) in self.files().filter(|(_, path)| !path.exists()) {
            match backup.get(&format!("files/{name}")).await {
                Err(PlaceError::Missing) if name == MASTER_KEY && has_keys => lines.push(format!(
                    "missing: {MASTER_KEY}; unless the settings name the master key, personal data cannot be read without it"
                )),
                Err(PlaceError::Missing) => {}
                content => {
                    std::fs::create_dir_all(path.parent().unwrap_or(&path))?;
                    write_atomically(&path, content.map_err(failed_at(name))?)?;
                    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600))?;
                }
            }
        }
        Ok(lines)
    }

    fn files(&self) -> impl Iterator<Item = (&'static str, PathBuf)> {
        self.data.iter().flat_map(|data| FILES.map(|name| (name, data.join(name))))
    }
}

impl Store {
    fn exists(&self) -> bool {
        self.local.as_ref().is_none_or(|dir| dir.is_dir())
    }
}

/// Copies the objects that are new or changed, and deletes the copies of deleted ones. Returns how many there are.
async fn copy_objects(
    from: &dyn ArchiveStore,
    backup: &Arc<dyn ArchiveStore>,
    name: &str,
) -> Result<usize, PlaceError> {
    let (to, index) = (Below(backup.clone(), format!("objects/{name}")), format!("objects/{name}.json"));
    let copied: BTreeMap<String, String> = match backup.get(&index).await {
        Err(PlaceError::Missing) => BTreeMap::new(),
        // Without a readable index everything is copied again.
        file => serde_json::from_slice(&file?).unwrap_or_default(),
    };
    let present = from.walk("").await?;
    copy_each(
        from,
        &to,
        present
            .iter()
            .filter(|(path, version)| copied.get(*path) != Some(*version))
            .map(|(path, _)| path)
            .collect(),
    )
    .await?;
    for path in to.walk("").await?.keys().filter(|path| !present.contains_key(*path)) {
        to.remove(path).await?;
    }
    backup.replace(&index, serde_json::to_vec(&present).unwrap_or_default().into()).await?;
    Ok(present.len())
}

async fn copy_each(
    from: &dyn ArchiveStore,
    to: &dyn ArchiveStore,
    paths: Vec<&String>,
) -> Result<(), PlaceError> {
    let copy = |path: &'_ String| {
        let path = path.clone();
        async move {
            match from.get(&path).await {
                // It was deleted since it was listed.
                Err(PlaceError::Missing) => Ok(()),
                content => to.replace(&path, content?).await,
            }
        }
    };
    futures::stream::iter(paths).map(copy).buffer_unordered(COPY_COUNT).try_collect().await
}

/// Returns the number of files restored: 0 for a store that was kept, `None` when the backup has none.
async fn restore_store(
    store: &Store,
    backup: &dyn ArchiveStore,
    folder: &str,
) -> Result<Option<usize>, PlaceError> {
    /// Marks a restore that has begun, so that another attempt completes it.
    const UNFINISHED: &str = "restore-unfinished";
    let files = backup.walk(folder).await?;
    if files.is_empty() {
        return Ok(None);
    }
    if let Some(dir) = &store.local {
        std::fs::create_dir_all(dir)
            .map_err(|error| PlaceError::Failed { action: "make", reason: error.to_string() })?;
    }
    let present = store.place.walk("").await?;
    if !present.is_empty() && !present.contains_key(UNFINISHED) {
        return Ok(Some(0));
    }
    store.place.replace(UNFINISHED, Bytes::from_static(b"trunkline recover\n")).await?;
    let copy = |path: String| async move {
        store.place.replace(&path, backup.get(&format!("{folder}/{path}")).await?).await
    };
    let count = files.len();
    futures::stream::iter(files.into_keys())
        .map(copy)
        .buffer_unordered(COPY_COUNT)
        .try_collect::<()>()
        .await?;
    store.place.remove(UNFINISHED).await?;
    Ok(Some(count))
}

/// A folder of a store, as a store.
struct Below(Arc<dyn ArchiveStore>, String);

impl Below {
    fn path(&self, path: &str) -> String {
        format!("{}/{path}", self.1).trim_end_matches('/').to_owned()
    }
}

#[async_trait]
impl ArchiveStore for Below {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.0.list(&self.path(folder)).await
    }

    async fn walk(&self, folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        self.0.walk(&self.path(folder)).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.0.get(&self.path(path)).await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        self.0.put_new(&self.path(path), content).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.0.replace(&self.path(path), content).await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.0.remove(&self.path(path)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stores(data: &Path) -> Stores {
        Stores::of(&mut Settings::new(), LogKind::Embedded, data).ok().unwrap()
    }

    fn write(data: &Path, path: &str, text: &str) {
        std::fs::create_dir_all(data.join(path).parent().unwrap()).unwrap();
        std::fs::write(data.join(path), text).unwrap();
    }

    #[tokio::test]
    async fn a_backup_follows_deletions_and_fills_only_stores_that_are_empty() {
        let [data, place, new] = [(); 3].map(|()| tempfile::tempdir().unwrap());
        let (data, new) = (data.path(), new.path());
        let backup: Arc<dyn ArchiveStore> = Arc::new(Folder::new(place.path()));
        let (message, erased_key, key) =
            ("channels/objects/a/b/1", "keys/store/keys/cmp_a/one", "keys/store/keys/cmp_a/two");
        for path in [
            message,
            "channels/objects/a/2",
            "keys/store/companies/cmp_a",
            erased_key,
            key,
            "keys/master.key",
        ] {
            write(data, path, "first");
        }
        stores(data).back_up(&backup).await.ok().unwrap();

        // The cluster erases a key. A restore from the older backup leaves its key store alone.
        std::fs::remove_file(data.join(erased_key)).unwrap();
        let lines = stores(data).restore(&backup).await.ok().unwrap();
        assert!(lines.contains(&"kept: the store of keys, which is not empty".to_owned()), "{lines:?}");
        assert!(!data.join(erased_key).exists());

        std::fs::remove_file(data.join("channels/objects/a/2")).unwrap();
        write(data, message, "the second");
        stores(data).back_up(&backup).await.ok().unwrap();
        stores(new).restore(&backup).await.ok().unwrap();
        let restored = Folder::new(new).walk("").await.unwrap();
        assert_eq!(
            Vec::from_iter(restored.keys()),
            [message, "keys/master.key", "keys/store/companies/cmp_a", key]
        );
        assert_eq!(std::fs::read_to_string(new.join(message)).unwrap(), "the second");

        std::fs::remove_file(place.path().join("files").join(MASTER_KEY)).unwrap();
        std::fs::remove_file(new.join(MASTER_KEY)).unwrap();
        let lines = stores(new).restore(&backup).await.ok().unwrap();
        assert!(lines.last().unwrap().starts_with("missing: keys/master.key"), "{lines:?}");
    }
}
