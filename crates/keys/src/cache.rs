//! The key trees that a process holds of one company.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use futures::{StreamExt as _, TryStreamExt as _};
use parking_lot::RwLock;
use tokio::sync::{Mutex, OnceCell};

use super::KeyStoreError;
use super::cipher::{KEY_LEN, random};
use super::objects::{KeyObjects, TreeName, TreeUse};
use super::tree::KeyTree;
use super::versions::CompanyKey;

/// 48 bits of a contact's hash: among a million contacts of one day, an erasure hits a second one once in 280 million times.
pub(super) const CONTACT_DEPTH: u8 = 12;
/// 16 bits of a caller's digest: few enough that a replaced leaf does not identify the erased caller.
pub(super) const CALLER_DEPTH: u8 = 4;
/// How long a failure, or the absence of a tree, answers further requests.
const MISS_VALID: Duration = Duration::from_secs(1);
/// Trees that are read at the same time.
const READ_COUNT_MAX: usize = 16;

struct CachedTree {
    /// `None` until this process has stored the tree, which it generated.
    revision: Option<u32>,
    tree: KeyTree,
}

#[derive(Default)]
struct CacheState {
    trees: BTreeMap<TreeName, CachedTree>,
    /// The trees in the store at the last listing.
    listed: Option<BTreeSet<TreeName>>,
    /// Trees that a reader asked for in vain, and when.
    absent: BTreeMap<TreeName, Instant>,
    failure: Option<(Instant, KeyStoreError)>,
    /// The days whose trees a writer of this process will need.
    prepared: Option<RangeInclusive<u32>>,
}

impl CacheState {
    /// The tree that a writer uses: a stored one if there is one, and the oldest, so that processes agree.
    fn current(&self, usage: TreeUse, day: u32) -> Option<(TreeName, &KeyTree)> {
        let (first, last) = if usage == TreeUse::Callers { (0, u32::MAX) } else { (day, day) };
        let range = TreeName { usage, day: first, id: 0 }..=TreeName { usage, day: last, id: u32::MAX };
        let found = self.trees.range(range).min_by_key(|(_, it)| it.revision.is_none());
        found.map(|(name, it)| (*name, &it.tree))
    }

    fn generate_missing(&mut self, usage: TreeUse, day: u32) {
        if self.current(usage, day).is_none() {
            let name = TreeName { usage, day, id: u32::from_le_bytes(random()) };
            let depth = if usage == TreeUse::Callers { CALLER_DEPTH } else { CONTACT_DEPTH };
            self.trees.insert(name, CachedTree { revision: None, tree: KeyTree::generate(depth) });
        }
    }
}

/// The trees of one company that this process has generated or read.
pub(super) struct CompanyKeys {
    pub company: String,
    key: OnceCell<CompanyKey>,
    state: RwLock<CacheState>,
    /// Held during a synchronisation, so that an older listing never replaces a newer one.
    syncing: Mutex<()>,
}

impl CompanyKeys {
    pub fn new(company: &str) -> Self {
        Self {
            company: company.to_owned(),
            key: OnceCell::new(),
            state: RwLock::default(),
            syncing: Mutex::new(()),
        }
    }

    pub async fn key(&self, objects: &KeyObjects) -> Result<&CompanyKey, KeyStoreError> {
        self.key.get_or_try_init(|| Box::pin(objects.company_key(&self.company))).await
    }

    /// The tree for writing, and the key of a leaf, unless that is erased. Calls `on_generated` when no tree was in memory.
    pub fn writing_key(
        &self,
        usage: TreeUse,
        day: u32,
        leaf: u64,
        on_generated: impl FnOnce(),
    ) -> Option<(TreeName, [u8; KEY_LEN])> {
        let key = |(name, tree): (TreeName, &KeyTree)| Some((name, tree.key(leaf)?));
        if let Some(current) = self.state.read().current(usage, day) {
            return key(current);
        }
        let mut state = self.state.write();
        state.generate_missing(usage, day);
        on_generated();
        state.current(usage, day).and_then(key)
    }

    /// `None` when the tree is not in memory; `Some(None)` when the leaf is erased.
    pub fn reading_key(&self, name: TreeName, leaf: u64) -> Option<Option<[u8; KEY_LEN]>> {
        self.state.read().trees.get(&name).map(|it| it.tree.key(leaf))
    }

    /// Changes whenever other values of a day can be opened.
    pub fn day_version(&self, day: u32) -> u64 {
        let name = |id| TreeName { usage: TreeUse::Contacts, day, id };
        let mut hasher = DefaultHasher::new();
        for (name, it) in self.state.read().trees.range(name(0)..=name(u32::MAX)) {
            (name.id, it.revision.unwrap_or_default()).hash(&mut hasher);
        }
        hasher.finish()
    }

    /// Asks for the trees of these days from now on. Returns whether they are others than before.
    pub fn prepare(&self, days: RangeInclusive<u32>) -> bool {
        self.state.write().prepared.replace(days.clone()) != Some(days)
    }

    /// Whether a tree is still to be generated or stored.
    pub fn unfinished(&self) -> bool {
        let state = self.state.read();
        let missing = |day| {
            state.current(TreeUse::Contacts, day).is_none() || state.current(TreeUse::Callers, day).is_none()
        };
        state.trees.values().any(|it| it.revision.is_none())
            || state.prepared.clone().is_some_and(|mut days| days.any(missing))
    }

    /// Brings every stored tree of these days into memory. Makes no request when the last listing says that they are.
    pub async fn load_days(
        &self,
        objects: &KeyObjects,
        days: &RangeInclusive<u32>,
    ) -> Result<(), KeyStoreError> {
        let loaded = |state: &CacheState| {
            let missing = |name: &TreeName| days.contains(&name.day) && !state.trees.contains_key(name);
            state.listed.as_ref().is_some_and(|listed| !listed.iter().any(missing))
        };
        self.load_unless(objects, days, loaded).await.map(drop)
    }

    /// Brings a tree into memory, if the store has it.
    pub async fn load_tree(&self, objects: &KeyObjects, name: TreeName) -> Result<(), KeyStoreError> {
        let known = |state: &CacheState| {
            state.trees.contains_key(&name)
                || state.absent.get(&name).is_some_and(|at| at.elapsed() < MISS_VALID)
        };
        if self.load_unless(objects, &(name.day..=name.day), known).await? {
            let mut state = self.state.write();
            state.absent.retain(|_, at| at.elapsed() < MISS_VALID);
            state.absent.insert(name, Instant::now());
        }
        Ok(())
    }

    /// Returns whether it read the store.
    async fn load_unless(
        &self,
        objects: &KeyObjects,
        days: &RangeInclusive<u32>,
        needless: impl Fn(&CacheState) -> bool + Send + Sync,
    ) -> Result<bool, KeyStoreError> {
        let known = || {
            let state = self.state.read();
            let failure = state.failure.as_ref().filter(|(at, _)| at.elapsed() < MISS_VALID);
            if needless(&state) { Some(Ok(false)) } else { failure.map(|(_, error)| Err(error.clone())) }
        };
        if let Some(result) = known() {
            return result;
        }
        let _syncing = self.syncing.lock().await;
        match known() {
            Some(result) => result,
            None => self.read_noting_failure(objects, Some(days)).await.map(|()| true),
        }
    }

    /// Follows the store: drops destroyed trees and reads changed ones. Then generates and stores the trees that writers need.
    /// Returns whether it stored one.
    pub async fn sync(&self, objects: &KeyObjects) -> Result<bool, KeyStoreError> {
        let _syncing = self.syncing.lock().await;
        self.read_noting_failure(objects, None).await?;
        let unstored: Vec<(TreeName, KeyTree)> = {
            let mut state = self.state.write();
            for day in state.prepared.clone().into_iter().flatten() {
                state.generate_missing(TreeUse::Callers, day);
                state.generate_missing(TreeUse::Contacts, day);
            }
            // A tree for digests that was generated during an outage is of no use beside the stored one.
            let callers = state.current(TreeUse::Callers, 0).map(|(name, _)| name);
            state.trees.retain(|name, it| {
                name.usage == TreeUse::Contacts || it.revision.is_some() || Some(*name) == callers
            });
            let unstored = state.trees.iter().filter(|(_, it)| it.revision.is_none());
            unstored.map(|(name, it)| (*name, it.tree.clone())).collect()
        };
        if !unstored.is_empty() {
            objects.read_new_versions(self.key(objects).await?).await?;
        }
        for (name, tree) in &unstored {
            objects.put_tree((&self.company, self.key(objects).await?), *name, 0, tree).await?;
            self.state.write().trees.entry(*name).and_modify(|it| it.revision = Some(0));
        }
        Ok(!unstored.is_empty())
    }

    async fn read_noting_failure(
        &self,
        objects: &KeyObjects,
        days: Option<&RangeInclusive<u32>>,
    ) -> Result<(), KeyStoreError> {
        let mut result = self.read(objects, days).await;
        while matches!(result, Ok(false)) {
            result = self.read(objects, days).await;
        }
        self.state.write().failure = result.as_ref().err().map(|error| (Instant::now(), error.clone()));
        result.map(drop)
    }

    /// Returns `false` when a listed revision was replaced before it could be read.
    async fn read(
        &self,
        objects: &KeyObjects,
        days: Option<&RangeInclusive<u32>>,
    ) -> Result<bool, KeyStoreError> {
        let stored = objects.trees(&self.company).await?;
        let outdated: Vec<(TreeName, u32)> = {
            let mut state = self.state.write();
            state.trees.retain(|name, it| it.revision.is_none() || stored.contains_key(name));
            // With the day before: a call that is taken over may have begun before midnight.
            let prepared = |name: &TreeName| {
                state
                    .prepared
                    .as_ref()
                    .is_some_and(|it| name.usage == TreeUse::Callers || name.day + 1 >= *it.start())
            };
            let outdated = stored.iter().filter(|(name, revision)| match state.trees.get(*name) {
                Some(cached) => cached.revision != Some(**revision),
                None => prepared(name) || days.is_some_and(|days| days.contains(&name.day)),
            });
            outdated.map(|(name, revision)| (*name, *revision)).collect()
        };
        let mut whole = true;
        if !outdated.is_empty() {
            let company = (self.company.as_str(), self.key(objects).await?);
            let reads: Vec<_> =
                outdated.iter().map(|(name, revision)| objects.tree(company, *name, *revision)).collect();
            let trees: Vec<Option<KeyTree>> =
                futures::stream::iter(reads).buffered(READ_COUNT_MAX).try_collect().await?;
            let mut state = self.state.write();
            for ((name, revision), tree) in outdated.iter().zip(trees) {
                whole &= tree.is_some();
                state.trees.extend(tree.map(|tree| (*name, CachedTree { revision: Some(*revision), tree })));
            }
        }
        self.state.write().listed = Some(stored.into_keys().collect());
        Ok(whole)
    }
}
