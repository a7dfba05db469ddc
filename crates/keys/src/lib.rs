//! The key store: the keys that encrypt personal data, and whose destruction erases it (ADR 0046).
//!
//! | file | what |
//! |---|---|
//! | `fields.rs` | seals and opens the personal fields of facts |
//! | `sealed_log.rs` | checks that no append has such a field in the clear |
//! | `secrets.rs` | seals and opens the secrets that administrators type in |
//! | `erasure.rs` | destroys keys, and has each service do its part of an erasure |
//! | `finished.rs`, `pack.rs` | spare a start the erasures that a service has finished, and a request for each record |
//! | `cache.rs` | the trees in a process's memory, with which calls go on during an outage |
//! | `objects.rs` | the objects in the folder or bucket |
//! | `versions.rs` | the company keys |
//! | `master.rs`, `transit.rs` | the master key, in a file or in Vault |
//! | `tree.rs`, `cipher.rs` | the cryptography |
//! | `config.rs` | the settings, and opening the store |

mod cache;
mod cipher;
mod config;
mod coverage;
mod erasure;
mod fields;
mod finished;
#[cfg(test)]
mod identity_tests;
mod master;
mod objects;
mod pack;
#[cfg(test)]
mod rotation_tests;
mod sealed_log;
mod secrets;
#[cfg(test)]
mod tests;
mod transit;
mod tree;
mod versions;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::RwLock;
use tokio::sync::Notify;
use tonic::Status;
use trunkline_model::stores::{KeyPath, NO_COMPANY};
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::health::Component;
use trunkline_runtime_places::Place;
use trunkline_runtime_stores::{CheckedStore, NamedStore, StoreError};

use self::cache::CompanyKeys;
pub use self::cipher::{DataKey, DigestKey};
pub use self::config::{KEYS_DIR, KeyStoreConfig};
use self::erasure::ErasureIndex;
pub use self::erasure::{ErasedContact, Erasure};
pub use self::finished::FinishedMark;
use self::master::MasterKey;
use self::objects::KeyObjects;
pub use self::pack::{PACK, read_records};
pub use self::sealed_log::SealedLog;
use self::versions::{CompanyKey, OpenedKeys};

/// Writers hold the trees of this many days ahead, so an outage of that length changes nothing for them.
const PREPARED_DAY_COUNT: u32 = 3;
/// How often a process asks whether another one has changed the store.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often it reads the store regardless, in case the other one ended before it could announce its change.
const FULL_SYNC_INTERVAL: Duration = Duration::from_secs(300);
/// How long an opt-out waits for the store's marker.
const MARKER_TIME_MAX: Duration = Duration::from_secs(1);

/// The day of an instant, counted from the epoch in UTC.
fn day_of(at: Timestamp) -> u32 {
    // The last day leaves room for the arithmetic on days.
    at.0.div_euclid(86_400_000).clamp(0, i64::from(i32::MAX)) as u32
}

/// Why the key store could not answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyStoreError {
    /// The cluster has none.
    #[error("no key store is configured: set key_store.place and key_store.master_key_file")]
    NotConfigured,
    #[error("the key store is unavailable: {0}")]
    Unavailable(String),
    /// It is not the store that the log names.
    #[error("{0}")]
    Refused(String),
    /// Its loss was accepted, and this process still holds the lost keys.
    #[error("the key store was replaced; an operator must restart the processes that use it")]
    Replaced,
    /// The file of master keys or the transit key cannot be used.
    #[error("{0}")]
    MasterKey(String),
    /// An object cannot be decrypted or parsed.
    #[error("{0} of the key store is damaged, or under another master key")]
    Unreadable(String),
    /// The transit engine does not decrypt a company key, and says why.
    #[error("the transit key does not open {path} of the key store: {reason}")]
    Rejected { path: String, reason: String },
}

impl From<KeyStoreError> for StoreError {
    fn from(error: KeyStoreError) -> Self {
        match error {
            KeyStoreError::Unavailable(_) => Self::Away(error.to_string()),
            KeyStoreError::NotConfigured | KeyStoreError::Refused(_) | KeyStoreError::Replaced => {
                Self::Refused(error.to_string())
            }
            KeyStoreError::MasterKey(_) | KeyStoreError::Unreadable(_) | KeyStoreError::Rejected { .. } => {
                Self::Refused(format!(
                    "{error}; give this process the cluster's master key, or run `trunkline recover --only keys --from BACKUP`"
                ))
            }
        }
    }
}

impl From<KeyStoreError> for Status {
    fn from(error: KeyStoreError) -> Self {
        if error == KeyStoreError::NotConfigured {
            return status_of(RejectionKind::FailedPrecondition, "NO_KEY_STORE", error.to_string());
        }
        if error == KeyStoreError::Replaced {
            return status_of(RejectionKind::Unavailable, "KEY_STORE_UNAVAILABLE", error.to_string());
        }
        // Paths are the operator's business: the process's health names them.
        status_of(RejectionKind::Unavailable, "KEY_STORE_UNAVAILABLE", "the key store cannot be used now")
    }
}

/// A process's handle of the key store. Cheap to clone. The default is no key store: it seals nothing.
#[derive(Clone, Default)]
pub struct KeyStore(Option<Arc<Inner>>);

impl std::fmt::Debug for KeyStore {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("KeyStore").field("configured", &self.is_configured()).finish()
    }
}

struct Inner {
    objects: KeyObjects,
    companies: RwLock<BTreeMap<String, Arc<CompanyKeys>>>,
    erasures: RwLock<ErasureIndex>,
    reading_erasures: tokio::sync::Mutex<()>,
    /// Wakes [`KeyStore::maintain`] when a tree is to be stored.
    wake: Notify,
}

impl Inner {
    fn company(&self, company: &str) -> Arc<CompanyKeys> {
        if let Some(keys) = self.companies.read().get(company) {
            return keys.clone();
        }
        self.companies
            .write()
            .entry(company.to_owned())
            .or_insert_with(|| Arc::new(CompanyKeys::new(company)))
            .clone()
    }

    /// Synchronises the companies that have a tree to store; with `all`, every company and the erasures. One company's failure
    /// does not hold up the others.
    async fn sync(&self, all: bool) -> Result<(), KeyStoreError> {
        let companies: Vec<_> =
            self.companies.read().values().filter(|it| all || it.unfinished()).cloned().collect();
        let (mut stored, mut result) = (false, if all { self.read_erasures().await } else { Ok(()) });
        for keys in companies {
            if matches!(result, Err(KeyStoreError::Unavailable(_))) {
                break;
            }
            match keys.sync(&self.objects).await {
                Ok(uploaded) => stored |= uploaded,
                Err(error) => result = Err(error),
            }
        }
        if stored {
            self.objects.announce_change().await?;
        }
        result
    }

    async fn follow(&self, component: &Component) -> ! {
        let (mut seen, mut failing) = (None, false);
        loop {
            match self.poll(&mut seen).await {
                Ok(()) => {
                    failing = false;
                    match self.erasures.read().remark() {
                        Some(remark) => component.ready_with(remark),
                        None => component.ready(),
                    }
                }
                Err(error) => {
                    if !std::mem::replace(&mut failing, true) {
                        tracing::warn!(%error, "could not use the key store; calls go on with the keys in memory");
                    }
                    component.ready_with(error.to_string());
                }
            }
            drop(tokio::time::timeout(POLL_INTERVAL, self.wake.notified()).await);
        }
    }

    /// One round of [`KeyStore::maintain`]. `seen` is the change token and the time of the last full synchronisation.
    async fn poll(&self, seen: &mut Option<(Option<Bytes>, Instant)>) -> Result<(), KeyStoreError> {
        let token = self.objects.change_token().await?;
        let all = seen.as_ref().is_none_or(|(last, at)| *last != token || at.elapsed() >= FULL_SYNC_INTERVAL);
        self.sync(all).await?;
        if all {
            *seen = Some((token, Instant::now()));
        }
        Ok(())
    }
}

impl KeyStore {
    /// The key store in a folder or bucket. Makes no request.
    pub fn new(place: Arc<dyn Place>, master_key_file: PathBuf) -> Self {
        Self::with_master(place, None, MasterKey { file: master_key_file, transit: None })
    }

    fn with_master(place: Arc<dyn Place>, checked: Option<Arc<CheckedStore>>, master: MasterKey) -> Self {
        let objects = KeyObjects { place, checked, master, opened: OpenedKeys::default() };
        Self(Some(Arc::new(Inner {
            objects,
            companies: RwLock::default(),
            erasures: RwLock::default(),
            reading_erasures: tokio::sync::Mutex::default(),
            wake: Notify::new(),
        })))
    }

    /// Whether there is a key store, so that personal data is sealed and can be erased.
    pub fn is_configured(&self) -> bool {
        self.0.is_some()
    }

    /// Its folder or bucket.
    pub fn place(&self) -> Option<Arc<dyn Place>> {
        self.0.as_ref().map(|inner| inner.objects.place.clone())
    }

    fn inner(&self) -> Result<&Inner, KeyStoreError> {
        self.0.as_deref().ok_or(KeyStoreError::NotConfigured)
    }

    /// Checks that the master key opens every company key, and that each key that the log names has the fingerprint named there.
    /// Writes nothing.
    pub async fn check_fingerprints(&self, named: Option<&NamedStore>) -> Result<(), StoreError> {
        Box::pin(self.inner()?.objects.fingerprints(named)).await?;
        Ok(())
    }

    /// The check of a running process. Returns the fingerprints of the company keys.
    async fn check(&self, store: &CheckedStore) -> Result<BTreeMap<String, String>, StoreError> {
        let objects = &self.inner()?.objects;
        store.verify().await?;
        let found = objects.fingerprints(store.named().as_ref()).await?;
        if !found.is_empty() {
            return Ok(found);
        }
        // From the first start on there is a key by which a process finds that its master key is not that of the others.
        objects.company_key(NO_COMPANY).await?;
        Ok(objects.fingerprints(None).await?)
    }

    /// Stores the trees that this process generates, follows the changes of others, and renews Vault's token. Never returns. One task
    /// of a process runs it. An outage is a remark of `component`, and never makes the process unready.
    pub async fn maintain(self, component: Component) {
        component.ready();
        let Some(inner) = self.0 else { return std::future::pending().await };
        let renewals = async {
            match &inner.objects.master.transit {
                Some(transit) => transit.keep_token().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            never = Box::pin(renewals) => match never {},
            never = Box::pin(inner.follow(&component)) => match never {},
        }
    }

    /// Has [`KeyStore::maintain`] hold a company's trees from `now` until some days ahead. A writer repeats it as time passes.
    pub fn prepare(&self, company_id: &CompanyId, now: Timestamp) {
        let Some(inner) = &self.0 else { return };
        if inner.company(company_id.as_str()).prepare(day_of(now)..=day_of(now) + PREPARED_DAY_COUNT) {
            inner.wake.notify_one();
        }
    }

    /// Stores the trees that this process has generated or prepared. Makes no request when there are none.
    pub async fn flush(&self) -> Result<(), KeyStoreError> {
        match &self.0 {
            Some(inner) => inner.sync(false).await,
            None => Ok(()),
        }
    }

    /// Reads the erasures and the changed trees now.
    pub async fn refresh(&self) -> Result<(), KeyStoreError> {
        self.inner()?.sync(true).await
    }

    /// Reads a company's trees of a period, so that [`KeyStore::open_cached`] opens its values.
    pub async fn load(
        &self,
        company_id: &CompanyId,
        period: RangeInclusive<Timestamp>,
    ) -> Result<(), KeyStoreError> {
        let Some(inner) = &self.0 else { return Ok(()) };
        let days = day_of(*period.start())..=day_of(*period.end());
        inner.company(company_id.as_str()).load_days(&inner.objects, &days).await
    }

    /// A number that changes when the trees in memory of a company's day do. It validates caches of opened values.
    pub fn day_version(&self, company_id: &CompanyId, at: Timestamp) -> u64 {
        self.0.as_ref().map_or(0, |inner| inner.company(company_id.as_str()).day_version(day_of(at)))
    }

    /// The path of a named key, and the company key that wraps it.
    async fn named(
        &self,
        company_id: &CompanyId,
        kind: &str,
        id: &str,
    ) -> Result<(String, CompanyKey), KeyStoreError> {
        let plain =
            |text: &str| text.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_' || it == b'-');
        assert!(plain(kind) && plain(id), "the name of a key is made of ids");
        let inner = self.inner()?;
        let company_key = inner.company(company_id.as_str()).key(&inner.objects).await?.clone();
        Ok((KeyPath::Named { company: company_id.as_str(), kind, id }.to_string(), company_key))
    }

    /// Stores a random key for one thing, such as a thread. Returns the existing key if there is one.
    ///
    /// # Panics
    /// When `kind` or `id` has other characters than letters, digits, `_` and `-`.
    pub async fn create_key(
        &self,
        company_id: &CompanyId,
        kind: &str,
        id: &str,
    ) -> Result<DataKey, KeyStoreError> {
        let (path, wrapping) = self.named(company_id, kind, id).await?;
        self.inner()?.objects.create_key(&path, &wrapping).await
    }

    /// The key that [`KeyStore::create_key`] stored; `None` when it was destroyed or never created.
    pub async fn key(
        &self,
        company_id: &CompanyId,
        kind: &str,
        id: &str,
    ) -> Result<Option<DataKey>, KeyStoreError> {
        let (path, wrapping) = self.named(company_id, kind, id).await?;
        self.inner()?.objects.named_key(&path, &wrapping).await
    }

    /// As [`KeyStore::key`], but it never makes a company key.
    pub async fn stored_key(
        &self,
        company: &str,
        kind: &str,
        id: &str,
    ) -> Result<Option<DataKey>, KeyStoreError> {
        let (objects, path) = (&self.inner()?.objects, KeyPath::Named { company, kind, id }.to_string());
        let Some(sealed) = objects.get(&path).await? else { return Ok(None) };
        let key = Box::pin(objects.open(company, &path, &sealed)).await?.and_then(|it| it.try_into().ok());
        key.map(|it| Some(DataKey(it))).ok_or(KeyStoreError::Unreadable(path))
    }

    /// Whether `content` is a key tree that the company's key opens under `path`. Writes nothing.
    pub async fn opens_tree(&self, company: &str, path: &str, content: &[u8]) -> Result<bool, KeyStoreError> {
        let plain = Box::pin(self.inner()?.objects.open(company, path, content)).await?;
        Ok(plain.is_some_and(|it| tree::KeyTree::from_bytes(&it).is_some()))
    }

    /// Destroys a key. Does nothing when there is none.
    pub async fn destroy_key(
        &self,
        company_id: &CompanyId,
        kind: &str,
        id: &str,
    ) -> Result<(), KeyStoreError> {
        let (path, _) = self.named(company_id, kind, id).await?;
        self.inner()?.objects.remove(&path).await
    }

    /// The company's key for digests. Only the first call for a company reads the store. Ask again for each request.
    ///
    /// # Errors
    /// Also once the store is known to be replaced: a digest under the lost key would match nothing after the restart.
    pub async fn digest_key(&self, company_id: &CompanyId) -> Result<DigestKey, KeyStoreError> {
        self.digest_key_of(company_id.as_str()).await
    }

    /// As [`KeyStore::digest_key`], for what the operator records for all companies.
    pub async fn operator_digest_key(&self) -> Result<DigestKey, KeyStoreError> {
        self.digest_key_of(NO_COMPANY).await
    }

    async fn digest_key_of(&self, company: &str) -> Result<DigestKey, KeyStoreError> {
        let inner = self.inner()?;
        if inner.objects.checked.as_ref().is_some_and(|it| it.is_replaced()) {
            return Err(KeyStoreError::Replaced);
        }
        Ok(inner.company(company).key(&inner.objects).await?.digest_key())
    }

    /// Reads the store's marker, so that the next [`KeyStore::digest_key`] knows of a replacement before the periodic check does.
    /// Call it before an opt-out. A store that is away or not mounted changes nothing.
    pub async fn read_marker(&self) {
        if let Some(store) = self.0.as_ref().and_then(|inner| inner.objects.checked.as_ref()) {
            drop(tokio::time::timeout(MARKER_TIME_MAX, Box::pin(store.verify())).await);
        }
    }

    /// Wraps every company key under the transit key, or else under the first key of the master key file. The other master keys
    /// are then no longer needed. Returns how many versions were written.
    ///
    /// # Errors
    /// When the key store cannot be written, or no master key opens a company key; the latter changes nothing.
    pub async fn rewrap(&self) -> Result<usize, KeyStoreError> {
        self.rewrap_from("").await
    }

    /// As [`KeyStore::rewrap`], for restored company keys, which may be under one of the master keys in the lines of `former`.
    pub async fn rewrap_from(&self, former: &str) -> Result<usize, KeyStoreError> {
        let former: Vec<DataKey> = former.lines().filter_map(master::parse_key).collect();
        Box::pin(self.inner()?.objects.rewrap(&former)).await
    }

    /// Gives every company key a new version, so that a leaked one opens no later key. Returns the number of companies.
    pub async fn add_key_versions(&self) -> Result<usize, KeyStoreError> {
        let inner = self.inner()?;
        let count = Box::pin(inner.objects.add_versions()).await?;
        // An erasure may have deleted a tree just before it was written again.
        inner.read_erasures().await?;
        for erasure in self.erasures().into_iter().filter(|it| it.everyone) {
            Box::pin(self.complete(&erasure)).await?;
        }
        Ok(count)
    }

    /// Replaces the master key with a new random one, in a file that only this machine reads. Returns the number of company keys.
    ///
    /// # Errors
    /// As of [`KeyStore::rewrap`]. The file then keeps the old keys beside the new one.
    pub async fn replace_master_key(&self) -> Result<usize, KeyStoreError> {
        let file = &self.inner()?.objects.master.file;
        let mut keys = master::read_master_keys(file)?;
        keys.insert(0, DataKey(cipher::random()));
        master::write_master_keys(file, &keys)?;
        // Twice: a running process may have created a company key with the file as it was.
        let count = self.rewrap().await? + self.rewrap().await?;
        master::write_master_keys(file, &keys[..1])?;
        Ok(count)
    }
}
