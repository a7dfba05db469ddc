//! The objects of the key store, and their names.
//!
//! ```text
//! companies/<company>                            the company key, under the master key
//! trees/<company>/<use>-<day>-<id>-<revision>    a key tree, under the company key
//! keys/<company>/<kind>.<id>                     a named key, under the company key
//! erasures/<id>                                  the contacts that one erasure covers, as JSON
//! changed                                        a random token, replaced after each change of trees or erasures
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use trunkline_runtime_log::archive::{ArchiveStore, PlaceError};

use super::KeyStoreError;
use super::cipher::{DataKey, random};
use super::config::read_master_keys;
use super::tree::KeyTree;

pub(super) const COMPANIES: &str = "companies";
pub(super) const ERASURES: &str = "erasures";
const CHANGED: &str = "changed";
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
/// How often a change of a tree is tried while other processes change it.
const CONFLICT_COUNT_MAX: usize = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum TreeUse {
    /// The digests that recognise repeat callers. The company's oldest such tree is used.
    Callers,
    /// The personal fields of facts that happened on one day.
    Contacts,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TreeName {
    pub usage: TreeUse,
    /// Days since the epoch, in UTC.
    pub day: u32,
    /// Random, so that processes generate trees without agreeing on them.
    pub id: u32,
}

impl fmt::Display for TreeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let usage = if self.usage == TreeUse::Callers { "callers" } else { "contacts" };
        write!(f, "{usage}-{}-{:08x}", self.day, self.id)
    }
}

impl TreeName {
    /// The tree and the revision in an object's name.
    fn parse(object: &str) -> Option<(Self, u32)> {
        let [usage, day, id, revision]: [&str; 4] = object.split('-').collect::<Vec<_>>().try_into().ok()?;
        let usage = match usage {
            "callers" => TreeUse::Callers,
            "contacts" => TreeUse::Contacts,
            _ => return None,
        };
        Some((
            Self { usage, day: day.parse().ok()?, id: u32::from_str_radix(id, 16).ok()? },
            revision.parse().ok()?,
        ))
    }

    fn path(self, company: &str, revision: u32) -> String {
        format!("trees/{company}/{self}-{revision}")
    }
}

/// Reads and writes the objects. Keeps nothing in memory.
pub(super) struct KeyObjects {
    pub place: Arc<dyn ArchiveStore>,
    pub master_key_file: PathBuf,
}

async fn in_time<T>(
    path: &str,
    request: impl Future<Output = Result<T, PlaceError>>,
) -> Result<T, KeyStoreError> {
    let reason = match tokio::time::timeout(REQUEST_TIME_MAX, request).await {
        Ok(Ok(answer)) => return Ok(answer),
        Ok(Err(error)) => error.to_string(),
        Err(_) => "no answer in time".to_owned(),
    };
    Err(KeyStoreError::Unavailable(format!("{path}: {reason}")))
}

/// Whether a name is that of a complete object. A folder also lists files that are being written.
pub(super) fn complete(name: &str) -> bool {
    !name.ends_with(".partial")
}

impl KeyObjects {
    pub async fn list(&self, folder: &str) -> Result<Vec<String>, KeyStoreError> {
        let mut names = in_time(folder, self.place.list(folder)).await?;
        names.retain(|name| complete(name));
        Ok(names)
    }

    pub async fn get(&self, path: &str) -> Result<Option<Bytes>, KeyStoreError> {
        let request = async {
            match self.place.get(path).await {
                // An unmounted folder has no file either, but cannot be listed.
                Err(PlaceError::Missing) => self.place.list("none").await.map(|_| None),
                found => found.map(Some),
            }
        };
        in_time(path, request).await
    }

    pub async fn put_new(&self, path: &str, content: Vec<u8>) -> Result<bool, KeyStoreError> {
        in_time(path, self.place.put_new(path, content.into())).await
    }

    pub async fn remove(&self, path: &str) -> Result<(), KeyStoreError> {
        in_time(path, self.place.remove(path)).await
    }

    pub async fn change_token(&self) -> Result<Option<Bytes>, KeyStoreError> {
        self.get(CHANGED).await
    }

    /// Makes the other processes read trees and erasures again.
    pub async fn announce_change(&self) -> Result<(), KeyStoreError> {
        in_time(CHANGED, self.place.replace(CHANGED, hex::encode(random::<16>()).into())).await
    }

    /// The key at `path`, under one of `wrapping`.
    pub async fn wrapped_key(
        &self,
        path: &str,
        wrapping: &[DataKey],
    ) -> Result<Option<DataKey>, KeyStoreError> {
        let Some(wrapped) = self.get(path).await? else { return Ok(None) };
        let key = wrapping.iter().find_map(|it| it.open(path, &wrapped)?.try_into().ok());
        key.map(|key| Some(DataKey(key))).ok_or_else(|| KeyStoreError::Unreadable(path.to_owned()))
    }

    /// Stores a random key at `path`, under the first of `wrapping`. Returns the key that is there afterwards.
    pub async fn create_key(&self, path: &str, wrapping: &[DataKey]) -> Result<DataKey, KeyStoreError> {
        let key = DataKey(random());
        if self.put_new(path, wrapping[0].seal(path, &key.0)).await? {
            return Ok(key);
        }
        let existing = self.wrapped_key(path, wrapping).await?;
        existing.ok_or_else(|| KeyStoreError::Unavailable(format!("{path} was destroyed meanwhile")))
    }

    /// The key of a company, which is created when there is none.
    pub async fn company_key(&self, company: &str) -> Result<DataKey, KeyStoreError> {
        let (path, masters) = (format!("{COMPANIES}/{company}"), read_master_keys(&self.master_key_file)?);
        match self.wrapped_key(&path, &masters).await? {
            Some(key) => Ok(key),
            None => self.create_key(&path, &masters).await,
        }
    }

    /// Wraps every company key under the first master key. Returns how many were under another.
    pub async fn rewrap(&self) -> Result<usize, KeyStoreError> {
        let masters = read_master_keys(&self.master_key_file)?;
        let mut stale = Vec::new();
        for company in self.list(COMPANIES).await? {
            let path = format!("{COMPANIES}/{company}");
            match self.wrapped_key(&path, &masters[..1]).await {
                Err(KeyStoreError::Unreadable(_)) => {
                    stale.extend(self.wrapped_key(&path, &masters).await?.map(|key| (path, key)));
                }
                current => _ = current?,
            }
        }
        for (path, key) in &stale {
            in_time(path, self.place.replace(path, masters[0].seal(path, &key.0).into())).await?;
        }
        Ok(stale.len())
    }

    /// The newest revision of each tree of a company.
    pub async fn trees(&self, company: &str) -> Result<BTreeMap<TreeName, u32>, KeyStoreError> {
        let names = self.list(&format!("trees/{company}")).await?;
        let ascending: BTreeSet<_> = names.iter().filter_map(|name| TreeName::parse(name)).collect();
        Ok(ascending.into_iter().collect())
    }

    /// `None` when that revision was replaced or destroyed.
    pub async fn tree(
        &self,
        (company, key): (&str, &DataKey),
        name: TreeName,
        revision: u32,
    ) -> Result<Option<KeyTree>, KeyStoreError> {
        let path = name.path(company, revision);
        let Some(sealed) = self.get(&path).await? else { return Ok(None) };
        let tree = key.open(&path, &sealed).and_then(|bytes| KeyTree::from_bytes(&bytes));
        tree.map(Some).ok_or(KeyStoreError::Unreadable(path))
    }

    /// Returns `false` when the revision exists.
    pub async fn put_tree(
        &self,
        (company, key): (&str, &DataKey),
        name: TreeName,
        revision: u32,
        tree: &KeyTree,
    ) -> Result<bool, KeyStoreError> {
        let path = name.path(company, revision);
        self.put_new(&path, key.seal(&path, &tree.to_bytes())).await
    }

    /// Deletes the revisions of a tree below `kept`, and what an interrupted write left of them.
    pub async fn remove_revisions(
        &self,
        company: &str,
        name: TreeName,
        kept: u32,
    ) -> Result<(), KeyStoreError> {
        let folder = format!("trees/{company}");
        let mut old: Vec<(u32, String)> = Vec::new();
        for object in in_time(&folder, self.place.list(&folder)).await? {
            let parsed = TreeName::parse(object.split('.').next().unwrap_or_default());
            old.extend(
                parsed.filter(|(it, revision)| *it == name && *revision < kept).map(|it| (it.1, object)),
            );
        }
        // Oldest first: after an interruption, no reader may take an older revision for the newest.
        old.sort();
        for (_, object) in old {
            self.remove(&format!("{folder}/{object}")).await?;
        }
        Ok(())
    }

    /// Applies `change` to the newest revision of a tree, and deletes the older ones. An empty tree is deleted. `change` may run
    /// more than once. Returns whether the tree changed.
    pub async fn change_tree(
        &self,
        company: (&str, &DataKey),
        name: TreeName,
        change: impl Fn(&mut KeyTree) + Send,
    ) -> Result<bool, KeyStoreError> {
        for _ in 0..CONFLICT_COUNT_MAX {
            let Some(revision) = self.trees(company.0).await?.get(&name).copied() else { return Ok(false) };
            let Some(before) = self.tree(company, name, revision).await? else { continue };
            let mut tree = before.clone();
            change(&mut tree);
            let kept = match () {
                () if tree.is_empty() => u32::MAX,
                () if tree == before => revision,
                () if !self.put_tree(company, name, revision + 1, &tree).await? => continue,
                // The name of a deleted revision is free again, so a slow writer may have created one below the newest.
                () if self.trees(company.0).await?.get(&name) != Some(&(revision + 1)) => continue,
                () => revision + 1,
            };
            self.remove_revisions(company.0, name, kept).await?;
            return Ok(kept != revision);
        }
        Err(KeyStoreError::Unavailable(format!("other processes keep changing the tree {name}")))
    }
}

/// Makes `to` a copy of the key store `from`: for a backup, or for a restore into an empty place. Keys that were destroyed in
/// `from` are deleted in `to`. Returns the number of objects written. The master key is not needed, and not copied.
///
/// # Errors
/// When a request fails. A repeated copy completes the work.
pub async fn copy_key_store(from: &dyn ArchiveStore, to: &dyn ArchiveStore) -> Result<usize, PlaceError> {
    let mut folders = vec![COMPANIES.to_owned(), ERASURES.to_owned()];
    for company in from.list(COMPANIES).await?.into_iter().filter(|name| complete(name)) {
        folders.extend([format!("trees/{company}"), format!("keys/{company}")]);
    }
    let mut count = 0;
    for folder in folders {
        let present: BTreeSet<String> = to.list(&folder).await?.into_iter().collect();
        let mut wanted = BTreeSet::new();
        // A tree that gets a new revision during the copy is missing under its listed name, so the folder is listed again.
        let mut changing = true;
        while std::mem::take(&mut changing) {
            wanted = from.list(&folder).await?.into_iter().filter(|name| complete(name)).collect();
            // Only company keys change under their name, in a rotation.
            for name in wanted.iter().filter(|name| folder == COMPANIES || !present.contains(*name)) {
                let path = format!("{folder}/{name}");
                match from.get(&path).await {
                    Err(PlaceError::Missing) => changing = true,
                    content => {
                        to.replace(&path, content?).await?;
                        count += 1;
                    }
                }
            }
        }
        if folder != ERASURES && folder != COMPANIES {
            for name in to.list(&folder).await?.into_iter().filter(|name| !wanted.contains(name)) {
                to.remove(&format!("{folder}/{name}")).await?;
            }
        }
    }
    Ok(count)
}
