//! The settings of the key store, and how it is opened.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;
use trunkline_https::HttpClient;
use trunkline_runtime::config::Secret;
use trunkline_runtime_places::{Deletion, Place};
use trunkline_runtime_stores::{COMPANIES, StoreError, Stores};

use super::cipher::{DataKey, random};
use super::master::{MasterKey, read_master_keys, unusable, write_master_keys};
use super::transit::{TokenSource, Transit};
use super::{KeyStore, KeyStoreError};

/// The folder of the default key store, in a data directory.
pub const KEYS_DIR: &str = "keys";
const STORE_DIR: &str = "store";
const MASTER_KEY: &str = "master.key";

/// Section `key_store`.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct KeyStoreConfig {
    /// The folder or bucket of the keys that encrypt personal data, as `file:///srv/keys` or `s3://bucket/folder`: the same for
    /// every process, and without versioning. Without it, the embedded log keeps them in the data directory, and a cluster on
    /// Kafka does not encrypt personal data and cannot erase it.
    pub place: String,
    /// A file with the master keys, 64 hex digits a line. The first encrypts the key store; any of them may decrypt it. Needed
    /// with `place`, unless `transit_address` is set.
    pub master_key_file: PathBuf,
    /// The address of a Vault or OpenBao server whose transit engine holds the master key, as `https://vault:8200`.
    pub transit_address: String,
    /// The name of the master key in the transit engine.
    pub transit_key: String,
    /// Where the transit engine is mounted. Without it, `transit`.
    pub transit_mount: String,
    /// The server's namespace, if it has any.
    pub transit_namespace: String,
    /// The token for the server. A process renews it.
    pub transit_token: Secret,
    /// A file with the token, in place of `transit_token`. It is read for each request, so an agent can replace it.
    pub transit_token_file: PathBuf,
    /// Sign in with this role of the Kubernetes auth method. `transit_token_file` then has the token of the service account.
    pub transit_role: String,
    /// Where that auth method is mounted. Without it, `kubernetes`.
    pub transit_auth_mount: String,
    /// A PEM file with the certificate authorities of the server. Without it, those of the system.
    pub transit_ca_file: PathBuf,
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
    pub fn place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        use trunkline_runtime_places::{BucketKey, place};
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region: if self.s3_region.is_empty() { "us-east-1" } else { &self.s3_region },
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key, Deletion::Required).map_err(|reason| format!("place: {reason}"))
    }

    /// The place that the settings name. Otherwise the folder in `default_dir`, a data directory, which is made; or none.
    ///
    /// # Errors
    /// One sentence that names the wrong setting or the folder.
    pub fn place_or_default(&self, default_dir: Option<&Path>) -> Result<Option<Arc<dyn Place>>, String> {
        match (self.place().map_err(|reason| format!("key_store.{reason}"))?, default_dir) {
            (None, Some(dir)) => local_place(dir).map(Some).map_err(|error| error.to_string()),
            (place, _) => Ok(place),
        }
    }

    fn transit(&self) -> Result<Option<Transit>, String> {
        let has_token = !self.transit_token.reveal().is_empty();
        let (has_token_file, has_ca_file) = (is_set(&self.transit_token_file), is_set(&self.transit_ca_file));
        if self.transit_address.is_empty() {
            let others = has_token
                || has_token_file
                || has_ca_file
                || !(self.transit_key.is_empty() && self.transit_role.is_empty());
            return if others {
                Err("transit_address: is needed with the other transit settings".to_owned())
            } else {
                Ok(None)
            };
        }
        let address = self.transit_address.trim_end_matches('/');
        let uri = address.parse::<http::Uri>().ok();
        if !uri.is_some_and(|it| matches!(it.scheme_str(), Some("http" | "https")) && it.query().is_none()) {
            return Err("transit_address: expected an address such as https://vault:8200".to_owned());
        }
        let is_name = |text: &str| {
            !text.is_empty() && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.".contains(&it))
        };
        let mount =
            if self.transit_mount.is_empty() { "transit" } else { self.transit_mount.trim_matches('/') };
        if !is_name(&self.transit_key) {
            return Err(
                "transit_key: expected the name of a key, of letters, digits, `-`, `_` and `.`".to_owned()
            );
        }
        if !mount.split('/').all(is_name) {
            return Err("transit_mount: expected a path such as transit".to_owned());
        }
        if has_token == has_token_file {
            return Err("transit_token: set either this or key_store.transit_token_file".to_owned());
        }
        let namespace = self.transit_namespace.trim_matches('/');
        if !namespace.is_empty() && !namespace.split('/').all(is_name) {
            return Err("transit_namespace: expected a path such as admin/trunkline".to_owned());
        }
        let auth_mount = if self.transit_auth_mount.is_empty() {
            "kubernetes"
        } else {
            self.transit_auth_mount.trim_matches('/')
        };
        if !auth_mount.split('/').all(is_name) {
            return Err("transit_auth_mount: expected a path such as kubernetes".to_owned());
        }
        let token = match (self.transit_role.is_empty(), has_token) {
            (true, true) => TokenSource::Setting(self.transit_token.clone()),
            (true, false) => TokenSource::File(self.transit_token_file.clone()),
            (false, true) => return Err("transit_role: needs key_store.transit_token_file".to_owned()),
            (false, false) => TokenSource::SignIn {
                mount: auth_mount.to_owned(),
                role: self.transit_role.clone(),
                jwt_file: self.transit_token_file.clone(),
                session: Default::default(),
            },
        };
        let client = match has_ca_file {
            true => HttpClient::with_authorities(&self.transit_ca_file)
                .map_err(|reason| format!("transit_ca_file: {reason}"))?,
            false => HttpClient::new().map_err(|error| format!("transit_address: {error}"))?,
        };
        Ok(Some(Transit {
            client,
            address: address.to_owned(),
            namespace: namespace.to_owned(),
            mount: mount.to_owned(),
            key: self.transit_key.clone(),
            token,
        }))
    }

    /// Checks the settings, and reads the master keys.
    ///
    /// # Errors
    /// One sentence that begins with the name of the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        let has_transit = self.transit()?.is_some();
        match (self.place()?, is_set(&self.master_key_file)) {
            (None, true) => Err("place: is needed with key_store.master_key_file".to_owned()),
            (Some(_), false) if !has_transit => {
                Err("master_key_file: is needed with key_store.place".to_owned())
            }
            (_, false) => Ok(()),
            (Some(_), true) => read_master_keys(&self.master_key_file)
                .map(drop)
                .map_err(|it| format!("master_key_file: {it}")),
        }
    }

    fn master(&self, default_dir: Option<&Path>) -> Result<MasterKey, String> {
        let transit = self.transit().map_err(|reason| format!("key_store.{reason}"))?;
        let file = match default_dir.filter(|_| self.place.is_empty()) {
            None => self.master_key_file.clone(),
            Some(dir) if transit.is_some() => dir.join(KEYS_DIR).join(MASTER_KEY),
            Some(dir) => local_master_key(dir).map_err(|error| error.to_string())?,
        };
        Ok(MasterKey { file, transit })
    }

    /// The key store that the settings name. Otherwise the one in `default_dir`, a data directory, or none. Makes no request, so a
    /// command that writes keys calls [`trunkline_runtime_stores::check`] first.
    ///
    /// # Errors
    /// One sentence that names the wrong setting or file.
    pub fn open(&self, default_dir: Option<&Path>) -> Result<KeyStore, String> {
        let Some(place) = self.place_or_default(default_dir)? else { return Ok(KeyStore::default()) };
        Ok(KeyStore::with_master(place, None, self.master(default_dir)?))
    }

    /// As [`KeyStoreConfig::open`], for a process: returns when the store is the cluster's and the master key opens it, or when
    /// it is away. `embedded_dir` is the data directory of an embedded log.
    ///
    /// # Errors
    /// With an embedded log, also the refusal of the store. On Kafka the process waits for an operator instead.
    pub async fn open_checked(
        &self,
        embedded_dir: Option<&Path>,
        stores: &Stores,
    ) -> Result<KeyStore, String> {
        let Some(place) = self.place_or_default(embedded_dir)? else {
            return match self.transit_address.is_empty() {
                true => Ok(KeyStore::default()),
                false => Err("key_store.place: is needed with key_store.transit_address".to_owned()),
            };
        };
        let Some(store) = stores.open_keys(place).await else { return self.open(embedded_dir) };
        // Before a missing master key is made, which would stand in the way of the restored one.
        if self.place.is_empty()
            && let Err(StoreError::Refused(sentence)) = store.verify().await
        {
            return Err(sentence);
        }
        let keys = KeyStore::with_master(store.clone(), Some(store.clone()), self.master(embedded_dir)?);
        let checked = (keys.clone(), store.clone());
        let check = move || {
            let (keys, store) = checked.clone();
            futures::FutureExt::boxed(async move { keys.check(&store).await })
        };
        stores.admit(store, Box::new(check), embedded_dir.is_none()).await?;
        Ok(keys)
    }
}

impl KeyStore {
    /// The key store in a data directory. Its folder and its master key are made when they are missing.
    pub fn local(data_dir: &Path) -> Result<Self, KeyStoreError> {
        Ok(Self::new(local_place(data_dir)?, local_master_key(data_dir)?))
    }
}

fn is_set(path: &Path) -> bool {
    !path.as_os_str().is_empty()
}

fn local_place(data_dir: &Path) -> Result<Arc<dyn Place>, KeyStoreError> {
    let folder = data_dir.join(KEYS_DIR).join(STORE_DIR);
    std::fs::create_dir_all(&folder).map_err(|error| unusable("make", &folder, &error))?;
    Ok(trunkline_runtime_places::folder(folder, Deletion::Required))
}

/// The file of the master key in a data directory. It is made only for a store that has no keys yet.
fn local_master_key(data_dir: &Path) -> Result<PathBuf, KeyStoreError> {
    let dir = data_dir.join(KEYS_DIR);
    let file = dir.join(MASTER_KEY);
    if !file.exists() && !dir.join(STORE_DIR).join(COMPANIES).exists() {
        write_master_keys(&file, &[DataKey(random())])?;
    }
    Ok(file)
}
