//! Deletes expired generations, and the copies that are erased or that no generation needs.

use std::collections::BTreeSet;

use trunkline_model::stores::{ADDRESSES, KeyPath};
use trunkline_runtime::command::Failure;

use super::BackupRun;
use crate::catalog::{Catalog, FileCopy, ShardFile};
use crate::generations::Generation;
use crate::inventory::Inventory;
use crate::stores::{Revisions, StoreName};

impl BackupRun {
    /// Deletes those of the `older` generations that have expired by the time of `present`. Returns the run before which no copy is
    /// needed: that of the next generation, which is `next` after the last of them.
    async fn expire(
        &self,
        older: &[Generation],
        next: &Generation,
        present: &Generation,
    ) -> Result<i64, Failure> {
        let count =
            older.iter().take_while(|it| it.expires_by(present, self.settings.backup.keep_days)).count();
        for generation in &older[..count] {
            self.backup.remove(&generation.path()).await?;
        }
        Ok(if count > 0 || self.settings.backup.keep_days == 0 {
            older.get(count).unwrap_or(next).run
        } else {
            0
        })
    }

    /// After the generation `present` is written: deletes the expired generations, the copies that only they had, the copies of erased
    /// files, and those of recordings from before their masking. Returns the number of copies.
    pub(crate) async fn prune(
        &self,
        catalog: &mut Catalog,
        (older, present): (&[Generation], &Generation),
        inventory: &Inventory,
    ) -> Result<usize, Failure> {
        let first_kept = self.expire(older, present, present).await?;
        let mut count =
            catalog.own_files.copies.prune(&self.backup, |_, copy| copy.last_run < first_kept).await?;
        for name in StoreName::ALL {
            for shard in catalog.shards(name) {
                let summary = catalog.summary(name, shard);
                if !summary.is_some_and(|it| it.gone_after.is_some_and(|run| it.unpruned || run < first_kept))
                {
                    continue;
                }
                let mut file = catalog.read_shard(&self.backup, name, shard).await?;
                let outdated = self.outdated((name, &file), catalog.run, inventory).await;
                let unwanted = |_: &str, it: &FileCopy| {
                    it.last_run < first_kept || (!it.is_current() && outdated.contains(&it.name))
                };
                count += file.copies.prune(&self.backup, unwanted).await?;
                let summary = catalog.write_shard(&self.backup, (name, shard), &file).await?;
                // What left its store during this run is judged by the next.
                summary.unpruned = file.copies.gone().any(|(_, it)| it.last_run == present.run);
            }
        }
        Ok(count)
    }

    /// The names of the copies that no generation may keep.
    async fn outdated(
        &self,
        (name, file): (StoreName, &ShardFile),
        run: i64,
        inventory: &Inventory,
    ) -> BTreeSet<String> {
        let (seen, erasures, mut names) = (file.copies.select(run), &inventory.erasures, BTreeSet::new());
        let newest = Revisions::of(seen.keys().copied());
        let opened = Revisions::of(seen.iter().filter(|(_, it)| it.opened).map(|(path, _)| *path));
        for (path, copy) in file.copies.gone() {
            // Without the master key, the new revision may be damaged. Only an erasure then outweighs that.
            let superseded = opened.supersede(path)
                || matches!(KeyPath::parse(path), Some(KeyPath::Tree { company, name, .. })
                    if newest.supersede(path) && erasures.may_revise(company, name));
            let unwanted = inventory.is_erased(name, &file.named, path)
                || erasures.change(name, path)
                || (seen.contains_key(path) && inventory.may_be_unmasked(&file.named, path, copy))
                // One that cannot be read expires.
                || (path.starts_with(ADDRESSES)
                    && copy.read(&self.backup).await.is_ok_and(|it| erasures.cover_address(path, &it)));
            names.extend((superseded || (unwanted && copy.last_run < run)).then(|| copy.name.clone()));
        }
        names
    }

    /// For a backup that is full: deletes what needs no new generation, and keeps the newest. It writes nothing, so it has no lock, and
    /// leaves the catalog to the next run. Returns the number of copies.
    pub(crate) async fn make_room(&self) -> Result<usize, Failure> {
        let (generations, catalog) = (self.backup.generations().await?, Catalog::load(&self.backup).await?);
        let Some((newest, older)) = generations.split_last() else { return Ok(0) };
        let first_kept =
            self.expire(older, newest, &Generation::after(Some(newest), 0, self.began_at).0).await?;
        let mut inventory = Inventory::default();
        inventory.erasures = Box::pin(self.erasures()).await?;
        let mut count = 0;
        for name in StoreName::ALL {
            for shard in catalog.shards(name) {
                let ShardFile { mut copies, named, .. } =
                    catalog.read_shard(&self.backup, name, shard).await?;
                let unwanted = |path: &str, it: &FileCopy| {
                    it.last_run < first_kept || inventory.is_erased(name, &named, path)
                };
                count += copies.prune(&self.backup, unwanted).await?;
            }
        }
        Ok(count)
    }
}
