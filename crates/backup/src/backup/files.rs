//! Copies a store, and finds what it lacks.
//!
//! A run lists the last hours, the older ones that new facts or erasures concern, and the next stretch of a sweep over all others. Of
//! the shards that it lists, it reads only those that differ from their summaries.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::command::Failure;
use trunkline_runtime_places::{Deletion, folder};

use super::BackupRun;
use crate::catalog::{
    Catalog, Copier, Listing, LogNotes, NamedFiles, Resumption, Selection, Shard, VERSIONS, hour_of,
};
use crate::erasures::{Erasures, named_ids};
use crate::failed_at;
use crate::generations::Generation;
use crate::identity::refused;
use crate::inventory::{CLOCK_SKEW_MAX, Inventory, UPLOAD_TIME_MAX};
use crate::opener::Opener;
use crate::progress::{Progress, Tally};
use crate::stores::{FILES, FILES_FOLDER, Store, StoreName};

/// How often a store is listed at most while its files change.
const PASS_COUNT_MAX: usize = 3;
/// A file may be written this long after its contact or thread began without a fact that says so.
const RECENT: Millis = Millis::from_secs(6 * 3_600);
/// The services may take this long to finish an erasure.
const ERASURE_TIME_MAX: Millis = Millis::DAY;
/// A sweep takes at most this long, and covers at least so many files of a store in each run.
const SWEEP_TIME_MAX: Millis = Millis(6 * Millis::DAY.0);
pub(super) const SWEPT_COUNT_MIN: u64 = 50_000;

/// What has happened since the last good run.
pub(super) struct Changes {
    pub inventory: Inventory,
    pub notes: LogNotes,
    /// Whether the notes begin with the first record, and so replace what the shards have.
    whole: bool,
    last_good: Generation,
    /// The hours that recent erasures concern; `None` when those may concern any.
    erased: Option<BTreeSet<Shard>>,
    has_erasures: bool,
    /// Whether one is newer than the last good run. Its files may still be in their store, so that no listing shows it.
    has_new_erasures: bool,
    /// Where the next run goes on, if this one is good.
    pub resumption: Resumption,
    everything: bool,
}

/// What one pass over a store found.
#[derive(Default)]
struct Findings {
    missing: Tally,
    damaged: Tally,
    trees_changed: bool,
}

/// What stays the same in the passes over a store.
struct StoreRun<'a> {
    name: StoreName,
    store: Option<&'a Store>,
    opener: Opener,
    /// How many notes each shard had when this run wrote it.
    applied_counts: BTreeMap<Shard, usize>,
}

impl BackupRun {
    pub(super) async fn erasures(&self) -> Result<Erasures, Failure> {
        let (mut erasures, branch) = (Erasures::default(), self.identities.named.branch());
        // A key store that is away fails the run when its turn comes, after the other stores were copied.
        drop(self.stores.read_erasures(&mut erasures).await);
        let mut journals = self.settings.journals(&self.cluster, branch)?;
        if self.backup.name != self.settings.backup.place {
            journals.push(self.backup.archive(&self.cluster).journal_of(branch));
        }
        Box::pin(erasures.read_rest(&journals, Some(&self.backup))).await?;
        Ok(erasures)
    }

    async fn inventory(&self) -> Result<Inventory, Failure> {
        Box::pin(Inventory::read(&self.log, Box::pin(self.erasures()).await?, self.clock.now())).await
    }

    /// Call it before the stores are listed, so that each file that it names was written by then.
    pub(super) async fn changes(
        &self,
        catalog: &mut Catalog,
        last_good: Generation,
        everything: bool,
    ) -> Result<Changes, Failure> {
        let (last_recovery, with_recordings) =
            (self.identities.named.last_recovery.clone(), self.stores.get(StoreName::Recordings).is_some());
        catalog
            .resumed
            .take_if(|it| it.last_recovery != last_recovery || it.with_recordings != with_recordings);
        let (whole, resumed) = (catalog.resumed.is_none(), catalog.resumed.clone().unwrap_or_default());
        let mut notes = LogNotes::after(resumed.logs);
        // Recordings that the backup has must not vanish with their setting.
        notes.without_recordings = !with_recordings && catalog.shards(StoreName::Recordings).is_empty();
        Box::pin(notes.read_on(&self.log)).await?;

        let inventory = self.inventory().await?;
        let count_until =
            |until_ms| inventory.erasures.iter().filter(|it| it.erased_at_ms <= until_ms).count();
        let recent: Vec<_> =
            inventory.erasures.iter().filter(|it| it.erased_at_ms > resumed.erasures_until_ms).collect();
        let named = count_until(resumed.erasures_until_ms) == resumed.erasure_count
            && !recent.iter().any(|it| it.everyone);
        let erased =
            named.then(|| recent.iter().flat_map(|it| named_ids(it)).map(|id| Shard::of_owner(id)).collect());
        let (has_erasures, erasures_until_ms) =
            (!named || !recent.is_empty(), (self.began_at - ERASURE_TIME_MAX).0);
        let (logs, erasure_count) = (notes.read.clone(), count_until(erasures_until_ms));
        let resumption =
            Resumption { logs, last_recovery, with_recordings, erasures_until_ms, erasure_count };
        let has_new_erasures = !named
            || recent.iter().any(|it| Timestamp(it.erased_at_ms) + CLOCK_SKEW_MAX > last_good.began_at());
        let everything = everything || whole || erased.is_none();
        Ok(Changes {
            inventory,
            notes,
            whole,
            last_good,
            erased,
            has_erasures,
            has_new_erasures,
            resumption,
            everything,
        })
    }

    /// Copies a store, unless it is not the cluster's, and fails if it lacks something.
    pub(super) async fn copy_store(
        &self,
        name: StoreName,
        catalog: &mut Catalog,
        changes: &mut Changes,
    ) -> Result<(), Failure> {
        let store = self.stores.get(name);
        if let Some(store) = store {
            self.identities.check(store).await?;
        }
        let has_keys = self.stores.get(StoreName::Keys).is_some_and(|it| !it.is_absent());
        let keys = has_keys.then(|| self.stores.open_keys().ok()).flatten();
        // A wrong master key in the data directory would in time replace the right one in the backup.
        if let Some((store, keys)) =
            store.filter(|it| name == StoreName::Keys && it.is_local()).zip(keys.as_ref())
        {
            keys.check_fingerprints(self.identities.named(store)).await.map_err(refused)?;
        }
        let opener = Opener { keys, recording_keys: self.stores.recording_keys().ok() };
        let mut run = StoreRun { name, store, opener, applied_counts: BTreeMap::new() };

        // Before and after: a rotation may replace the master key meanwhile.
        self.copy_own_files(&run, catalog).await?;
        let (mut selection, sweep_from) = self.select(name, catalog, changes);
        let (mut failed_count, mut revised_count) = (0, 0);
        let mut found = loop {
            // What the last pass still misses was neither erased nor revised meanwhile. It lists everything, to count all of it.
            let last = failed_count + 1 == PASS_COUNT_MAX;
            changes.notes.shards(name).for_each(|it| selection.add(it));
            let selection = if last { &Selection::default() } else { &selection };
            let giving_up = last && self.given_up.contains(&name);
            let found = Box::pin(self.compare(&mut run, catalog, changes, (selection, giving_up))).await?;
            if found.missing.count + found.damaged.count > 0 && !last {
                failed_count += 1;
                Box::pin(changes.notes.read_on(&self.log)).await?;
                changes.inventory = self.inventory().await?;
            } else if found.trees_changed && !last && revised_count < PASS_COUNT_MAX {
                // A key tree changes its name with each revision, so one listing may have neither name.
                revised_count += 1;
            } else {
                break found;
            }
        };
        self.copy_own_files(&run, catalog).await?;
        let summary = catalog.stores.entry(name).or_default();
        summary.sweep_from = sweep_from;
        for (shard, it) in
            summary.shards.iter_mut().filter(|it| changes.has_erasures && it.1.gone_after.is_some())
        {
            it.unpruned |= !matches!(shard, Shard::Hour(_))
                || changes.erased.as_ref().is_none_or(|it| it.contains(shard));
        }

        let own = &mut catalog.own_files;
        let key_file = name.key_file().filter(|file| {
            store.is_some_and(Store::is_local)
                && own.copies.select(changes.last_good.run).contains_key(file)
                && !own.copies.select(catalog.run).contains_key(file)
                && !own.is_given_up(file)
        });
        found.missing.extend(key_file.map(str::to_owned));
        if self.given_up.contains(&name) {
            own.given_up.extend(key_file.map(str::to_owned));
            if let Some(first) = found.missing.first() {
                println!("given up: {} files of {name}, such as {first}", found.missing.count);
            }
            return Ok(());
        }
        let remedy = format!(
            "`trunkline recover --only {name}`, or give them up with `trunkline backup --accept-loss {name}`"
        );
        match (found.damaged.first(), found.missing.first()) {
            (Some(first), _) => Err(Failure::world(format!(
                "the store of {name} has {} files that no longer decrypt, such as {first}; move them out of it, and bring back the \
                 backup's earlier content with {remedy}",
                found.damaged.count
            ))),
            (None, Some(first)) => Err(Failure::world(format!(
                "the store of {name} lacks {} files that were neither erased nor expired, such as {first}; check {}, bring them back \
                 with {remedy}",
                found.missing.count,
                name.setting(),
            ))),
            (None, None) => Ok(()),
        }
    }

    /// Also returns where the next run's sweep begins.
    fn select(&self, name: StoreName, catalog: &Catalog, changes: &Changes) -> (Selection, u32) {
        let (last_at, summary) = (changes.last_good.began_at(), catalog.stores.get(&name));
        let from = hour_of(last_at.min(self.began_at) - RECENT);
        let old = summary.into_iter().flat_map(|it| it.shards.range(Shard::Hour(0)..Shard::Hour(from)));
        let total: u64 = old.clone().map(|(_, it)| it.file_count).sum();
        let share =
            self.began_at.since(last_at).0.clamp(0, SWEEP_TIME_MAX.0) as f64 / SWEEP_TIME_MAX.0 as f64;
        let mut left = self.swept_count_min.max((total as f64 * share).ceil() as u64);
        if changes.everything || self.given_up.contains(&name) || total <= left {
            return (Selection::default(), 0);
        }
        let start = summary.map_or(0, |it| it.sweep_from);
        let end = old.filter(|(shard, _)| **shard >= Shard::Hour(start)).find_map(|(shard, it)| {
            match (shard, left) {
                (Shard::Hour(hour), 0) => Some(*hour),
                _ => {
                    left = left.saturating_sub(it.file_count);
                    None
                }
            }
        });
        let mut selection = Selection { from, sweep: start..end.unwrap_or(from), hours: BTreeSet::new() };
        let unsettled = catalog
            .shards(name)
            .into_iter()
            .filter(|it| catalog.summary(name, *it).is_none_or(|it| it.pending));
        unsettled.chain(changes.erased.iter().flatten().copied()).for_each(|it| selection.add(it));
        (selection, end.unwrap_or(0))
    }

    /// One pass. While `giving_up`, it takes damaged content, and notes the missing files as given up.
    async fn compare(
        &self,
        run: &mut StoreRun<'_>,
        catalog: &mut Catalog,
        changes: &Changes,
        (selection, giving_up): (&Selection, bool),
    ) -> Result<Findings, Failure> {
        let (name, backup, inventory) = (run.name, &self.backup, &changes.inventory);
        let files = match run.store {
            Some(store) => Listing::of_store(store, selection).await?,
            None => Listing::default(),
        };
        if files.unfinished {
            return Err(Failure::world(format!(
                "the store of {name} is half restored; run `trunkline recover` again"
            )));
        }
        let stored = Listing::of_backup(backup, name, selection).await?;
        // Only the holder of the lock writes copies. These may be of keys that were erased since.
        for partial in &stored.partial {
            backup.remove(partial).await?;
        }
        let mut shards = catalog.shards(name);
        shards.extend(files.shards().chain(stored.shards()).chain(changes.notes.shards(name)));
        shards.retain(|shard| {
            let (applied_count, fingerprints) =
                (run.applied_counts.get(shard), (files.fingerprint(*shard), stored.fingerprint(*shard)));
            let summarised = catalog
                .summary(name, *shard)
                .is_some_and(|it| !it.pending && it.fingerprints == fingerprints);
            let noted =
                applied_count.or((!changes.whole).then_some(&0)) == Some(&changes.notes.count(name, *shard));
            let erased =
                changes.has_new_erasures && changes.erased.as_ref().is_none_or(|it| it.contains(shard));
            selection.has(*shard) && (!summarised || !noted || (erased && applied_count.is_none()))
        });

        let uploaded_until = if run.store.is_some() { self.began_at - UPLOAD_TIME_MAX } else { Timestamp(0) };
        let (mut found, mut progress) = (Findings::default(), Progress::default());
        for (nth, shard) in shards.iter().copied().enumerate() {
            progress.say(|| {
                format!("copied {} % of what is new in the store of {name}", nth * 100 / shards.len())
            });
            let mut file = catalog.read_shard(backup, name, shard).await?;
            file.copies.compare_with_backup(stored.files(shard)?, catalog.run - 1);
            if changes.whole {
                file.named = NamedFiles::default();
            }
            changes.notes.apply(name, shard, &mut file.named)?;
            let earlier = file.copies.select(changes.last_good.run).into_keys().map(str::to_owned).collect();
            let mut present = files.files(shard)?;
            present.retain(|(path, _)| !inventory.is_erased(name, &file.named, path));
            let copier = Copier {
                backup,
                run: catalog.run,
                began_at: self.began_at,
                from: run.store.map_or(&*backup.place, |it| &*it.place),
                folder: name.folder(),
                opener: (!giving_up).then_some((name, &run.opener)),
            };
            let copied = Box::pin(file.copies.copy(&copier, present.into_iter().collect(), |_| true)).await;
            let copied = copied.map_err(|error| Failure::world(format!("a file of {name}: {error}")))?;

            let seen = file.copies.select(catalog.run).into_keys();
            let (missing, awaits) = inventory.missing((name, &file), seen, &earlier, uploaded_until);
            let unmasked =
                file.copies.current().any(|(path, it)| inventory.may_be_unmasked(&file.named, path, it));
            let lacks = !giving_up && (!missing.is_empty() || !copied.damaged.is_empty());
            file.given_up.extend(missing.iter().filter(|_| giving_up).cloned());
            let summary = catalog.write_shard(backup, (name, shard), &file).await?;
            summary.pending = lacks || unmasked || (awaits && run.store.is_some());
            summary.unpruned = summary.gone_after.is_some();
            run.applied_counts.insert(shard, changes.notes.count(name, shard));
            found.trees_changed |=
                copied.changed && name == StoreName::Keys && matches!(shard, Shard::Day(_));
            found.missing.extend(missing);
            found.damaged.extend(copied.damaged);
        }
        Ok(found)
    }

    /// Copies the key of a store of an all-in-one process, and the process's id.
    async fn copy_own_files(&self, run: &StoreRun<'_>, catalog: &mut Catalog) -> Result<(), Failure> {
        let (Some(data), Some(key_file), Some(_)) = (&self.stores.data, run.name.key_file(), run.store)
        else {
            return Ok(());
        };
        let (names, from) = ([FILES[0], key_file], folder(data, Deletion::Optional));
        let copier = Copier {
            backup: &self.backup,
            run: catalog.run,
            began_at: self.began_at,
            from: &*from,
            folder: FILES_FOLDER,
            opener: None,
        };
        self.protect_own_files().await?;
        let files = BTreeMap::from(names.map(|name| (name.to_owned(), String::new())));
        let copied = catalog.own_files.copies.copy(&copier, files, |path| names.contains(&path));
        Box::pin(copied).await.map_err(failed_at(key_file))?;
        self.protect_own_files().await
    }

    async fn protect_own_files(&self) -> Result<(), Failure> {
        for folder in [FILES_FOLDER.to_owned(), format!("{VERSIONS}/{FILES_FOLDER}")] {
            self.backup.place.make_private(&folder).await.map_err(failed_at(&self.backup.name))?;
        }
        Ok(())
    }
}
