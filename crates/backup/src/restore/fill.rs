//! Adds to a store what it lacks, one shard at a time. Overwrites nothing.

use std::collections::{BTreeMap, BTreeSet};

use futures::{StreamExt as _, TryStreamExt as _};
use trunkline_model::stores::{KeyPath, TreeUse};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::command::Failure;
use trunkline_runtime_stores::{COMPANIES, MARKER};
use trunkline_spill::Spill;

use super::masking::{MaskedAgain, Masking};
use crate::catalog::{BackedUpStore, COPY_COUNT, FileCopy, Listing, Shard, memory_for};
use crate::failed_at;
use crate::inventory::{Inventory, pattern};
use crate::progress::{Progress, Tally};
use crate::stores::{Store, StoreName, Stores, restorable};

pub(crate) struct Fill<'a> {
    pub from: &'a BackedUpStore<'a>,
    /// The run of the generation.
    pub base: i64,
    pub inventory: &'a Inventory,
    pub stores: &'a Stores,
    /// What the store has.
    pub present: &'a Listing,
    /// The companies whose trees of callers' digests are left out.
    pub outdated: BTreeSet<&'a str>,
    /// Recordings that ended after it may still be on their nodes.
    pub uploaded_until: Timestamp,
}

/// What a restore did with a store.
#[derive(Default)]
pub(crate) struct Filled {
    /// The files of the backup that the store lacked.
    pub lacking_count: usize,
    /// The paths of those that it has now.
    pub added: Spill<Shard, String>,
    /// The files of which the backup has no sound copy.
    pub lost: Tally,
    /// What the logs name, and the store still lacks.
    pub missing: Tally,
    /// The company keys without a sound copy, and how many files need them.
    lost_keys: (Vec<String>, usize),
    masked: MaskedAgain,
}

impl Filled {
    pub fn added_count(&self) -> usize {
        self.added.keys().map(|it| self.added.count(it)).sum()
    }

    /// Lines of the report.
    pub fn remarks(&self) -> Vec<String> {
        let (names, count) = &self.lost_keys;
        let keys =
            format!("not restored: {count} files of keys that need the company keys {}", names.join(", "));
        (*count > 0).then_some(keys).into_iter().chain(self.masked.remarks()).collect()
    }

    /// Whether a lost company key encrypts a file. After `accept-loss keys`, an object that does not open would fail its company's
    /// requests for good.
    fn is_unreadable(&self, path: &str) -> bool {
        let mut lost = self.lost_keys.0.iter();
        match KeyPath::parse(path) {
            Some(KeyPath::Tree { company, .. }) => lost.any(|it| it.split('.').next() == Some(company)),
            // A rotation encrypts the trees again, and leaves the named keys under the earlier versions.
            Some(KeyPath::Named { company, .. }) => lost.any(|it| it == company),
            _ => false,
        }
    }
}

impl Fill<'_> {
    /// Leaves out the store's marker. Without a store it only counts.
    pub async fn run(&self, store: Option<&Store>) -> Result<Filled, Failure> {
        let (name, shards, mut filled) = (self.from.name, self.from.shards(), Filled::default());
        store.map_or(Ok(()), Store::make)?;
        let mut progress = Progress::default();
        for (nth, shard) in shards.iter().copied().enumerate() {
            progress.say(|| format!("went through {} % of the backup's {name}", nth * 100 / shards.len()));
            let file = self.from.read(shard).await?;
            let mut present: BTreeSet<String> =
                self.present.files(shard)?.into_iter().map(|it| it.0).collect();
            // Any revision of a key tree in the store is at least as new as the backup's.
            let patterns: BTreeSet<String> = present.iter().map(|path| pattern(name, path)).collect();
            let mut lacking = restorable((name, &file), self.base, self.inventory);
            lacking.retain(|path, _| {
                *path != MARKER && !patterns.contains(&pattern(name, path)) && !self.is_outdated(path)
            });
            filled.lacking_count += lacking.len();
            if let Some(store) = store {
                let count = lacking.len();
                lacking.retain(|path, _| !filled.is_unreadable(path));
                filled.lost_keys.1 += count - lacking.len();
                let (unmasked, others): (BTreeMap<_, _>, _) = lacking
                    .into_iter()
                    .partition(|(path, it)| self.inventory.may_be_unmasked(&file.named, path, it));
                let (mut added, mut lost) = self.add(store, others).await?;
                present.extend(added.iter().cloned());
                let masking = Masking { fill: self, store, present: &present };
                for (path, copy) in unmasked {
                    match copy.salvage(self.from.backup).await? {
                        None => lost.push(path.to_owned()),
                        Some(file) => {
                            let put = Box::pin(masking.add(path, file, &mut filled.masked)).await?;
                            added.extend(put.then(|| path.to_owned()));
                        }
                    }
                }
                added.iter().try_for_each(|path| filled.added.push(shard, path))?;
                present.extend(added);
                let company_key =
                    |path: &String| Some(path.strip_prefix(COMPANIES)?.strip_prefix('/')?.to_owned());
                filled.lost_keys.0.extend(lost.iter().filter_map(company_key));
                filled.lost.extend(lost);
            }
            let present = present.iter().map(String::as_str);
            filled.missing.extend(
                self.inventory.missing((name, &file), present, &BTreeSet::new(), self.uploaded_until).0,
            );
        }
        Ok(filled)
    }

    fn is_outdated(&self, path: &str) -> bool {
        self.from.name == StoreName::Keys
            && matches!(KeyPath::parse(path), Some(KeyPath::Tree { company, name, .. })
                if name.usage == TreeUse::Callers && self.outdated.contains(company))
    }

    /// Returns the paths that were added, and those without a sound copy.
    async fn add(
        &self,
        store: &Store,
        copies: BTreeMap<&str, &FileCopy>,
    ) -> Result<(Vec<String>, Vec<String>), Failure> {
        let add = |(path, copy): (String, FileCopy)| async move {
            let _memory = memory_for(copy.byte_count).await;
            let Some(content) = copy.salvage(self.from.backup).await? else { return Ok(Some((path, false))) };
            if self.inventory.erasures.cover_address(&path, &content) {
                return Ok(None);
            }
            let put = store.place.put_new(&path, content).await;
            Ok::<_, Failure>(put.map_err(failed_at(store.name.setting()))?.then_some((path, true)))
        };
        let copies = copies.into_iter().map(|(path, copy)| (path.to_owned(), copy.clone()));
        let results: Vec<_> =
            futures::stream::iter(copies).map(add).buffer_unordered(COPY_COUNT).try_collect().await?;
        let paths =
            |sound| results.iter().flatten().filter(|it| it.1 == sound).map(|it| it.0.clone()).collect();
        Ok((paths(true), paths(false)))
    }
}
