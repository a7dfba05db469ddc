//! The master key, which encrypts the company keys: in a file, or in a transit engine.

use std::io;
use std::path::{Path, PathBuf};

use trunkline_runtime::files::write_secret;

use super::KeyStoreError;
use super::cipher::{DataKey, KEY_LEN};
use super::transit::{CIPHERTEXT_PREFIX, Transit};

/// With both a file and a transit engine, the engine encrypts and either decrypts.
pub(super) struct MasterKey {
    /// Empty for none.
    pub file: PathBuf,
    pub transit: Option<Transit>,
}

impl MasterKey {
    /// Encrypts a company key. It opens only as the object at `path`.
    pub async fn wrap(&self, path: &str, key: &DataKey) -> Result<Vec<u8>, KeyStoreError> {
        match &self.transit {
            Some(transit) => transit.encrypt(&[path.as_bytes(), &key.0].concat()).await,
            None => Ok(read_master_keys(&self.file)?[0].seal(path, &key.0)),
        }
    }

    pub async fn open(&self, path: &str, wrapped: &[u8]) -> Result<DataKey, KeyStoreError> {
        let key = match (wrapped.starts_with(CIPHERTEXT_PREFIX), &self.transit) {
            (true, Some(transit)) => {
                transit.decrypt(path, wrapped).await?.strip_prefix(path.as_bytes()).map(<[u8]>::to_vec)
            }
            (true, None) => {
                let reason =
                    format!("{path} is under a transit key, and key_store.transit_address is not set");
                return Err(KeyStoreError::MasterKey(reason));
            }
            (false, _) if self.file.as_os_str().is_empty() => None,
            (false, _) => read_master_keys(&self.file)?.iter().find_map(|it| it.open(path, wrapped)),
        };
        key.and_then(|it| it.try_into().ok())
            .map(DataKey)
            .ok_or_else(|| KeyStoreError::Unreadable(path.to_owned()))
    }

    /// Whether an object is known to be under the key that encrypts now. Only the engine knows the newest version of a transit key.
    pub fn is_current(&self, path: &str, wrapped: &[u8]) -> Result<bool, KeyStoreError> {
        Ok(self.transit.is_none() && read_master_keys(&self.file)?[0].open(path, wrapped).is_some())
    }
}

pub(super) fn unusable(action: &str, path: &Path, error: &io::Error) -> KeyStoreError {
    KeyStoreError::MasterKey(format!("could not {action} {}: {error}", path.display()))
}

pub(super) fn parse_key(line: &str) -> Option<DataKey> {
    let mut key = [0; KEY_LEN];
    hex::decode_to_slice(line.trim(), &mut key).ok().map(|()| DataKey(key))
}

/// The keys of a file, at least one. It is read at each use, so that a rotation needs no restart.
pub(super) fn read_master_keys(path: &Path) -> Result<Vec<DataKey>, KeyStoreError> {
    let text = std::fs::read_to_string(path).map_err(|error| unusable("read", path, &error))?;
    let mut keys = Vec::new();
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        keys.push(parse_key(line).ok_or_else(|| {
            KeyStoreError::MasterKey(format!("line {number} of {} is not 64 hex digits", path.display()))
        })?);
    }
    if keys.is_empty() {
        return Err(KeyStoreError::MasterKey(format!("{} holds no key", path.display())));
    }
    Ok(keys)
}

/// Replaces the file atomically. Only its owner may read it.
pub(super) fn write_master_keys(path: &Path, keys: &[DataKey]) -> Result<(), KeyStoreError> {
    let text: String = keys.iter().map(|key| hex::encode(key.0) + "\n").collect();
    write_secret(path, text).map_err(|error| unusable("write", path, &error))
}
