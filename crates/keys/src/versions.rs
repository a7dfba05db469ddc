//! The company keys and their versions.
//!
//! Version 0 also keys the digests, and so stays for good. Trees and named keys are encrypted with the newest version, and do not say
//! with which: each version is tried, newest first.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures::{StreamExt as _, TryStreamExt as _};
use parking_lot::{Mutex, RwLock};
use trunkline_runtime_stores::{COMPANIES, NamedStore, StoreKind};

use super::KeyStoreError;
use super::cipher::{DataKey, DigestKey, random};
use super::objects::KeyObjects;

/// How often a process makes sure that its master key still opens the store.
const MASTER_CHECK_INTERVAL: Duration = Duration::from_secs(300);
/// Keys that are read at the same time.
const READ_COUNT_MAX: usize = 16;

/// A company's key, of which this process has version 0 at least.
#[derive(Clone)]
pub(super) struct CompanyKey {
    company: String,
    first: DataKey,
}

impl CompanyKey {
    pub fn digest_key(&self) -> DigestKey {
        self.first.digest_key()
    }
}

/// The versions that this process has opened, by company. A version never changes.
#[derive(Default)]
pub(super) struct OpenedKeys {
    keys: RwLock<BTreeMap<String, BTreeMap<u32, DataKey>>>,
    master_checked_at: Mutex<Option<Instant>>,
}

/// The name of a version in [`COMPANIES`] and in the log.
fn name_of(company: &str, version: u32) -> String {
    if version == 0 { company.to_owned() } else { format!("{company}.{version}") }
}

fn parse(name: &str) -> Option<(&str, u32)> {
    match name.split_once('.') {
        Some((company, version)) => Some((company, version.parse().ok()?)),
        None => Some((name, 0)),
    }
}

fn incomplete(finding: &str) -> KeyStoreError {
    KeyStoreError::Refused(StoreKind::Keys.incomplete(finding).to_string())
}

fn check_fingerprint(named: &NamedStore, name: &str, key: &DataKey) -> Result<(), KeyStoreError> {
    match named.keys.get(name) {
        Some(it) if *it != key.fingerprint() => {
            Err(incomplete(&format!("has another key {name} than the log names")))
        }
        _ => Ok(()),
    }
}

impl KeyObjects {
    fn named(&self) -> Option<NamedStore> {
        self.checked.as_ref()?.named()
    }

    fn versions(&self, company: &str) -> BTreeMap<u32, DataKey> {
        self.opened.keys.read().get(company).cloned().unwrap_or_default()
    }

    fn next_version(&self, company: &str) -> u32 {
        self.versions(company).last_key_value().map_or(0, |(newest, _)| newest + 1)
    }

    /// The names of the versions of all company keys.
    async fn key_names(&self) -> Result<Vec<String>, KeyStoreError> {
        let mut names = self.list(COMPANIES).await?;
        names.retain(|name| parse(name).is_some());
        Ok(names)
    }

    async fn read_key(&self, name: &str) -> Result<Option<DataKey>, KeyStoreError> {
        let path = format!("{COMPANIES}/{name}");
        let Some(wrapped) = self.get(&path).await? else { return Ok(None) };
        Box::pin(self.master.open(&path, &wrapped)).await.map(Some)
    }

    /// One version, from memory or from the store.
    async fn version(&self, company: &str, version: u32) -> Result<Option<DataKey>, KeyStoreError> {
        if let Some(key) = self.versions(company).remove(&version) {
            return Ok(Some(key));
        }
        let name = name_of(company, version);
        let Some(key) = self.read_key(&name).await? else { return Ok(None) };
        self.named().map_or(Ok(()), |named| check_fingerprint(&named, &name, &key))?;
        self.opened.keys.write().entry(company.to_owned()).or_default().insert(version, key.clone());
        Ok(Some(key))
    }

    /// Reads the versions that were added since.
    pub async fn read_new_versions(&self, key: &CompanyKey) -> Result<(), KeyStoreError> {
        self.read_versions_of(&key.company).await
    }

    async fn read_versions_of(&self, company: &str) -> Result<(), KeyStoreError> {
        while Box::pin(self.version(company, self.next_version(company))).await?.is_some() {}
        Ok(())
    }

    /// Fails when the master key does not open a key that is there.
    async fn check_master_key(&self) -> Result<(), KeyStoreError> {
        if let Some(name) = self.key_names().await?.into_iter().min() {
            self.read_key(&name).await?;
        }
        *self.opened.master_checked_at.lock() = Some(Instant::now());
        Ok(())
    }

    /// Stores a random key as a version, unless the log names one or another process is faster. Returns the key that is there.
    async fn create_version(&self, company: &str, version: u32) -> Result<DataKey, KeyStoreError> {
        let (name, named) = (name_of(company, version), self.named());
        if self.checked.is_some() && named.is_none() {
            let reason = format!("the log is not read yet, and may name a key {name}");
            return Err(KeyStoreError::Unavailable(reason));
        }
        if !named.is_some_and(|it| it.keys.contains_key(&name)) {
            // No other process could open a key under a wrong master key.
            self.check_master_key().await?;
            let path = format!("{COMPANIES}/{name}");
            let wrapped = Box::pin(self.master.wrap(&path, &DataKey(random()))).await?;
            self.put_new(&path, wrapped).await?;
        }
        let key = self.version(company, version).await?;
        key.ok_or_else(|| incomplete(&format!("lacks the key {name}, which the log names")))
    }

    /// The key of a company, which is created when it never had one.
    pub async fn company_key(&self, company: &str) -> Result<CompanyKey, KeyStoreError> {
        let first = match self.version(company, 0).await? {
            Some(key) => key,
            None => Box::pin(self.create_version(company, 0)).await?,
        };
        let key = CompanyKey { company: company.to_owned(), first };
        self.read_new_versions(&key).await?;
        Ok(key)
    }

    /// Encrypts the object at `path` with the newest version in memory.
    pub fn seal(&self, key: &CompanyKey, path: &str, plain: &[u8]) -> Vec<u8> {
        self.versions(&key.company).values().next_back().unwrap_or(&key.first).seal(path, plain)
    }

    /// Reads and decrypts an object under any version; `None` when there is no such object.
    pub async fn get_sealed(&self, key: &CompanyKey, path: &str) -> Result<Option<Vec<u8>>, KeyStoreError> {
        let Some(sealed) = self.get(path).await? else { return Ok(None) };
        let plain = self.open(&key.company, path, &sealed).await?;
        plain.map(Some).ok_or_else(|| KeyStoreError::Unreadable(path.to_owned()))
    }

    /// `None` when no version of the company's key opens it.
    pub async fn open(
        &self,
        company: &str,
        path: &str,
        sealed: &[u8],
    ) -> Result<Option<Vec<u8>>, KeyStoreError> {
        let open = || self.open_cached(company, path, sealed);
        if let Some(plain) = open() {
            return Ok(Some(plain));
        }
        self.read_versions_of(company).await?;
        Ok(open())
    }

    /// As [`Self::open`], with the versions in memory.
    pub fn open_cached(&self, company: &str, path: &str, sealed: &[u8]) -> Option<Vec<u8>> {
        self.versions(company).values().rev().find_map(|it| it.open(path, sealed))
    }

    /// Opens every company key, and compares them with `named`. Returns their fingerprints by name.
    pub async fn fingerprints(
        &self,
        named: Option<&NamedStore>,
    ) -> Result<BTreeMap<String, String>, KeyStoreError> {
        let names = self.key_names().await?;
        if let Some(named) = named {
            named.check_present(&names).map_err(|error| KeyStoreError::Refused(error.to_string()))?;
        }
        let checked_at = *self.opened.master_checked_at.lock();
        if checked_at.is_none_or(|at| at.elapsed() >= MASTER_CHECK_INTERVAL) {
            self.check_master_key().await?;
        }
        let reads: Vec<_> = names
            .iter()
            .filter_map(|name| parse(name))
            .map(|(company, it)| self.version(company, it))
            .collect();
        let keys: Vec<Option<DataKey>> =
            futures::stream::iter(reads).buffered(READ_COUNT_MAX).try_collect().await?;
        let mut fingerprints = BTreeMap::new();
        for (name, key) in names.into_iter().zip(keys) {
            let Some(key) = key else { continue };
            named.map_or(Ok(()), |named| check_fingerprint(named, &name, &key))?;
            fingerprints.insert(name, key.fingerprint());
        }
        Ok(fingerprints)
    }

    /// Wraps every version under the master key that encrypts now, also those that only a `former` one opens. Returns how many were
    /// written.
    pub async fn rewrap(&self, former: &[DataKey]) -> Result<usize, KeyStoreError> {
        let mut stale = Vec::new();
        for name in self.key_names().await? {
            let path = format!("{COMPANIES}/{name}");
            let Some(wrapped) = self.get(&path).await? else { continue };
            if !self.master.is_current(&path, &wrapped)? {
                let key = match former.iter().find_map(|it| it.open(&path, &wrapped)?.try_into().ok()) {
                    Some(key) => DataKey(key),
                    None => self.master.open(&path, &wrapped).await?,
                };
                let wrapped = self.master.wrap(&path, &key).await?;
                // A token may have the right to encrypt alone, and this object is the only copy.
                self.master.open(&path, &wrapped).await?;
                stale.push((path, wrapped));
            }
        }
        let count = stale.len();
        for (path, wrapped) in stale {
            self.replace(&path, wrapped).await?;
        }
        Ok(count)
    }

    /// Gives every company key a new version, and encrypts the company's trees with it. Returns the number of companies.
    pub async fn add_versions(&self) -> Result<usize, KeyStoreError> {
        let mut companies = self.key_names().await?;
        companies.retain(|name| !name.contains('.'));
        for company in &companies {
            let key = self.company_key(company).await?;
            self.create_version(company, self.next_version(company)).await?;
            for name in self.trees(company).await?.into_keys() {
                self.write_tree_again((company, &key), name).await?;
            }
        }
        self.announce_change().await?;
        Ok(companies.len())
    }
}
