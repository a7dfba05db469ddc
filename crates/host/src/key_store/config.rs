//! The settings of the key store, and its master keys.

use std::fs::OpenOptions;
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;
use trunkline_runtime::config::Secret;
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime_log::archive::{ArchiveStore, Folder};

use super::cipher::{DataKey, KEY_LEN, random};
use super::{KeyStore, KeyStoreError};

/// The folder of the default key store, in a data directory.
pub const KEYS_DIR: &str = "keys";

/// Section `key_store`.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct KeyStoreConfig {
    /// The folder or bucket of the keys that encrypt personal data, as `file:///srv/keys` or `s3://bucket/folder`: the same for
    /// every process, and without versioning. Without it, the embedded log keeps them in the data directory, and a cluster on
    /// Kafka does not encrypt personal data and cannot erase it.
    pub place: String,
    /// A file with the master keys, 64 hex digits a line. The first encrypts the key store; any of them may decrypt it. Needed
    /// with `place`.
    pub master_key_file: PathBuf,
    /// The address of a storage service with the interface of S3. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the bucket. Without it, `us-east-1`.
    pub s3_region: String,
    /// The access key id for the bucket.
    pub s3_access_key_id: String,
    /// The secret access key for the bucket.
    pub s3_secret_access_key: Secret,
}

impl KeyStoreConfig {
    /// The folder or bucket that `place` names; `None` when it is empty.
    ///
    /// # Errors
    /// One sentence that begins with the name of the wrong setting.
    pub fn place(&self) -> Result<Option<Arc<dyn ArchiveStore>>, String> {
        use trunkline_runtime_log::settings::{BucketKey, place};
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region: if self.s3_region.is_empty() { "us-east-1" } else { &self.s3_region },
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key).map_err(|reason| format!("place: {reason}"))
    }

    /// Checks the settings, and reads the master keys.
    ///
    /// # Errors
    /// One sentence that begins with the name of the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        match (self.place()?, self.master_key_file.as_os_str().is_empty()) {
            (None, true) => Ok(()),
            (None, false) => Err("place: is needed with key_store.master_key_file".to_owned()),
            (Some(_), true) => Err("master_key_file: is needed with key_store.place".to_owned()),
            (Some(_), false) => read_master_keys(&self.master_key_file)
                .map(drop)
                .map_err(|it| format!("master_key_file: {it}")),
        }
    }

    /// The key store that the settings name. Otherwise the one in `default_dir`, a data directory, or none. Makes no request.
    ///
    /// # Errors
    /// One sentence that names the wrong setting or file.
    pub fn open(&self, default_dir: Option<&Path>) -> Result<KeyStore, String> {
        match (self.place().map_err(|reason| format!("key_store.{reason}"))?, default_dir) {
            (Some(place), _) => Ok(KeyStore::new(place, self.master_key_file.clone())),
            (None, Some(dir)) => KeyStore::local(dir).map_err(|error| error.to_string()),
            (None, None) => Ok(KeyStore::default()),
        }
    }
}

impl KeyStore {
    /// The key store in a data directory. Its folder and its master key are made when they are missing.
    pub fn local(data_dir: &Path) -> Result<Self, KeyStoreError> {
        let (folder, master) =
            (data_dir.join(KEYS_DIR).join("store"), data_dir.join(KEYS_DIR).join("master.key"));
        std::fs::create_dir_all(&folder).map_err(|error| unusable("make", &folder, &error))?;
        if !master.exists() {
            write_master_keys(&master, &[DataKey(random())])?;
        }
        let place: Arc<dyn ArchiveStore> = Arc::new(Folder::new(folder));
        Ok(Self::new(place, master))
    }
}

fn unusable(action: &str, path: &Path, error: &io::Error) -> KeyStoreError {
    KeyStoreError::MasterKey(format!("could not {action} {}: {error}", path.display()))
}

/// The keys of a file, at least one. It is read at each use, so that a rotation needs no restart.
pub(super) fn read_master_keys(path: &Path) -> Result<Vec<DataKey>, KeyStoreError> {
    let text = std::fs::read_to_string(path).map_err(|error| unusable("read", path, &error))?;
    let mut keys = Vec::new();
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        let mut key = [0; KEY_LEN];
        hex::decode_to_slice(line.trim(), &mut key).map_err(|_| {
            KeyStoreError::MasterKey(format!("line {number} of {} is not 64 hex digits", path.display()))
        })?;
        keys.push(DataKey(key));
    }
    if keys.is_empty() {
        return Err(KeyStoreError::MasterKey(format!("{} holds no key", path.display())));
    }
    Ok(keys)
}

/// Replaces the file atomically. Only its owner may read it.
pub(super) fn write_master_keys(path: &Path, keys: &[DataKey]) -> Result<(), KeyStoreError> {
    let text: String = keys.iter().map(|key| hex::encode(key.0) + "\n").collect();
    let partial = path.with_extension("partial");
    let file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&partial);
    file.and_then(|mut file| file.write_all(text.as_bytes()))
        .and_then(|()| rename_into_place(&partial, path))
        .map_err(|error| unusable("write", path, &error))
}
