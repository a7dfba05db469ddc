//! The objects of the key store. [`KeyPath`] defines their names.
//!
//! ```text
//! store.json                                     whose store this is
//! companies/<company>[.<version>]                a version of the company key, under the master key
//! trees/<company>/<use>-<day>-<id>-<revision>    a key tree, under the company key
//! keys/<company>/<kind>.<id>                     a named key, under the company key
//! erasures/<id>                                  the contacts that one erasure covers, as JSON
//! erasures.json                                  a copy of those records in one object
//! erasures-finished.<service>                    how far a service has done its part
//! changed                                        a random token, replaced after each change of trees or erasures
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use trunkline_model::stores::KeyPath;
pub(super) use trunkline_model::stores::{ERASURES, TreeName, TreeUse};
use trunkline_runtime_places::{Place, PlaceError};
use trunkline_runtime_stores::CheckedStore;

use super::KeyStoreError;
use super::cipher::{DataKey, random};
use super::master::MasterKey;
use super::tree::KeyTree;
use super::versions::{CompanyKey, OpenedKeys};

const CHANGED: &str = "changed";
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
/// How often a change of a tree is tried while other processes change it.
const CONFLICT_COUNT_MAX: usize = 20;

/// Reads and writes the objects. Keeps only the company keys in memory.
pub(super) struct KeyObjects {
    pub place: Arc<dyn Place>,
    /// The same place, in a running process.
    pub checked: Option<Arc<CheckedStore>>,
    pub master: MasterKey,
    pub opened: OpenedKeys,
}

async fn in_time<T>(
    path: &str,
    request: impl Future<Output = Result<T, PlaceError>>,
) -> Result<T, KeyStoreError> {
    let reason = match trunkline_runtime::deadline::timeout(REQUEST_TIME_MAX, request).await {
        Ok(Ok(answer)) => return Ok(answer),
        Ok(Err(error)) => error.to_string(),
        Err(_) => "no answer in time".to_owned(),
    };
    Err(KeyStoreError::Unavailable(format!("{path}: {reason}")))
}

/// Whether a name is that of a complete object. A folder also lists files that are being written.
fn complete(name: &str) -> bool {
    !name.ends_with(".partial")
}

impl KeyObjects {
    pub async fn list(&self, folder: &str) -> Result<Vec<String>, KeyStoreError> {
        let mut names = in_time(folder, self.place.list(folder)).await?;
        names.retain(|name| complete(name));
        Ok(names)
    }

    /// For a folder that grows with the cluster's age. Only each page of its listing has a deadline.
    pub async fn list_large(&self, folder: &str) -> Result<Vec<String>, KeyStoreError> {
        // A store that is silent is then reported as soon as for any other request.
        self.change_token().await?;
        let names = self.place.list(folder).await;
        let mut names = names.map_err(|error| KeyStoreError::Unavailable(format!("{folder}: {error}")))?;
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

    pub async fn replace(&self, path: &str, content: Vec<u8>) -> Result<(), KeyStoreError> {
        in_time(path, self.place.replace(path, content.into())).await
    }

    pub async fn remove(&self, path: &str) -> Result<(), KeyStoreError> {
        in_time(path, self.place.remove(path)).await
    }

    pub async fn change_token(&self) -> Result<Option<Bytes>, KeyStoreError> {
        self.get(CHANGED).await
    }

    /// Makes the other processes read trees and erasures again.
    pub async fn announce_change(&self) -> Result<(), KeyStoreError> {
        self.replace(CHANGED, hex::encode(random::<16>()).into()).await
    }

    /// The named key at `path`.
    pub async fn named_key(
        &self,
        path: &str,
        company_key: &CompanyKey,
    ) -> Result<Option<DataKey>, KeyStoreError> {
        let Some(key) = self.get_sealed(company_key, path).await? else { return Ok(None) };
        key.try_into().map(|key| Some(DataKey(key))).map_err(|_| KeyStoreError::Unreadable(path.to_owned()))
    }

    /// Stores a random key at `path`. Returns the key that is there afterwards.
    pub async fn create_key(&self, path: &str, company_key: &CompanyKey) -> Result<DataKey, KeyStoreError> {
        // A storage service may stop honouring the condition of a write between two probes.
        if let Some(existing) = self.named_key(path, company_key).await? {
            return Ok(existing);
        }
        let key = DataKey(random());
        if self.put_new(path, self.seal(company_key, path, &key.0)).await? {
            return Ok(key);
        }
        let existing = self.named_key(path, company_key).await?;
        existing.ok_or_else(|| KeyStoreError::Unavailable(format!("{path} was destroyed meanwhile")))
    }

    /// The newest revision of each tree of a company.
    pub async fn trees(&self, company: &str) -> Result<BTreeMap<TreeName, u32>, KeyStoreError> {
        let names = self.list(&KeyPath::trees_of(company)).await?;
        let ascending: BTreeSet<_> = names.iter().filter_map(|name| TreeName::parse(name)).collect();
        Ok(ascending.into_iter().collect())
    }

    /// `None` when that revision was replaced or destroyed.
    pub async fn tree(
        &self,
        (company, key): (&str, &CompanyKey),
        name: TreeName,
        revision: u32,
    ) -> Result<Option<KeyTree>, KeyStoreError> {
        let path = name.path(company, revision);
        let Some(bytes) = self.get_sealed(key, &path).await? else { return Ok(None) };
        KeyTree::from_bytes(&bytes).map(Some).ok_or(KeyStoreError::Unreadable(path))
    }

    /// Returns `false` when the revision exists.
    pub async fn put_tree(
        &self,
        (company, key): (&str, &CompanyKey),
        name: TreeName,
        revision: u32,
        tree: &KeyTree,
    ) -> Result<bool, KeyStoreError> {
        let path = name.path(company, revision);
        self.put_new(&path, self.seal(key, &path, &tree.to_bytes())).await
    }

    /// Deletes the revisions of a tree below `kept`, and what an interrupted write left of them.
    pub async fn remove_revisions(
        &self,
        company: &str,
        name: TreeName,
        kept: u32,
    ) -> Result<(), KeyStoreError> {
        let folder = KeyPath::trees_of(company);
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
        company: (&str, &CompanyKey),
        name: TreeName,
        change: impl Fn(&mut KeyTree) + Send,
    ) -> Result<bool, KeyStoreError> {
        let revised = move |before: &KeyTree| {
            let mut tree = before.clone();
            change(&mut tree);
            (tree != *before).then_some(tree)
        };
        self.revise_tree(company, name, revised).await
    }

    /// Replaces a tree by a revision with the same keys, under the newest version of the company key.
    pub async fn write_tree_again(
        &self,
        company: (&str, &CompanyKey),
        name: TreeName,
    ) -> Result<(), KeyStoreError> {
        self.revise_tree(company, name, |tree| Some(tree.clone())).await.map(drop)
    }

    /// `revised` gives the next revision, if there is to be one.
    async fn revise_tree(
        &self,
        company: (&str, &CompanyKey),
        name: TreeName,
        revised: impl Fn(&KeyTree) -> Option<KeyTree> + Send,
    ) -> Result<bool, KeyStoreError> {
        for _ in 0..CONFLICT_COUNT_MAX {
            let Some(revision) = self.trees(company.0).await?.get(&name).copied() else { return Ok(false) };
            let Some(before) = self.tree(company, name, revision).await? else { continue };
            let next = revised(&before);
            let (unchanged, tree) = (next.is_none(), next.unwrap_or(before));
            let kept = match () {
                () if tree.is_empty() => u32::MAX,
                () if unchanged => revision,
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
