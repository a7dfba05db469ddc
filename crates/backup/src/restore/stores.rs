//! Restores stores from a backup: all that are empty for a whole recovery, and one for `trunkline recover --only`.
//!
//! Erased files are left out, the erasures are applied to the keys, and the store's marker comes last. Until then, processes refuse
//! a store that was empty. A damaged or missing copy costs only its own file, which the report names.

use std::collections::BTreeSet;
use std::path::Path;

use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::rehearsal;
use trunkline_runtime_keys::FinishedMark;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::Journal;

use super::fill::{Fill, Filled};
use crate::catalog::{BackedUpStore, Catalog, Listing, LogNotes, NamedFiles, Selection, Shard};
use crate::erasures::Erasures;
use crate::generations::Backup;
use crate::identity::{Identities, own_marker, taken};
use crate::inventory::{Inventory, UPLOAD_TIME_MAX};
use crate::progress::Tally;
use crate::stores::{FILES, NO_RECORDINGS, Store, StoreName, Stores, UNFINISHED, restorable};
use crate::{ClusterSettings, failed_at};

/// The line about the files of which the backup has no sound copy; `store` is `None` for those of the data directory.
fn damage_line(backup: &Backup, store: Option<StoreName>, lost: &Tally) -> Option<String> {
    lost.first()?;
    let (owner, remedy) = match store {
        Some(name) => (
            name.to_string(),
            format!(
                "take them from another copy of the backup with `trunkline recover --only {name} --from COPY`, or give them up with \
                 the next `trunkline backup --accept-loss {name}`"
            ),
        ),
        None => (
            "the data directory".to_owned(),
            "put them there from another copy of the backup before the start, which otherwise makes new ones"
                .to_owned(),
        ),
    };
    Some(format!(
        "damaged: {} files of {owner} have no sound copy in {}, such as {}; {remedy}",
        lost.count,
        backup.name,
        lost.names()
    ))
}

/// The line about what the logs name and a store still lacks.
fn loss_line(name: StoreName, filled: &Filled) -> Option<String> {
    Some(format!(
        "lost: {} files of {name} that the logs name, such as {}; backups fail until they are back, or until `trunkline backup \
         --accept-loss {name}`",
        filled.missing.count,
        filled.missing.first()?
    ))
}

/// The cluster that a restore writes to.
pub(crate) struct RestoreTarget<'a> {
    pub settings: &'a ClusterSettings,
    /// Its id, which in a rehearsal is not the backup's.
    pub cluster: &'a str,
    pub stores: &'a Stores,
}

impl RestoreTarget<'_> {
    /// The erasures that the key store, the journals and a backup know.
    pub async fn erasures(&self, journals: &[Journal], backup: Option<&Backup>) -> Result<Erasures, Failure> {
        let mut erasures = Erasures::default();
        self.stores.read_erasures(&mut erasures).await?;
        Box::pin(erasures.read_rest(journals, backup)).await?;
        erasures.whole()
    }

    async fn inventory(
        &self,
        journals: &[Journal],
        backup: &Backup,
        log: &SharedLog,
    ) -> Result<Inventory, Failure> {
        Box::pin(Inventory::read(log, self.erasures(journals, Some(backup)).await?, Clock::system().now()))
            .await
    }

    /// Restores the stores that are empty, after the logs. A store that is left is newer than the backup. Returns the lines of the report.
    pub async fn restore_all(
        &self,
        backup: &Backup,
        journals: &[Journal],
        log: &SharedLog,
    ) -> Result<Vec<String>, Failure> {
        let (base, catalog) = (backup.generation(None).await?.run, Catalog::load(backup).await?);
        let (inventory, mut notes) = (self.inventory(journals, backup, log).await?, LogNotes::default());
        Box::pin(notes.read_on(log)).await?;
        let lost = self.stores.restore_files(&FILES, backup, &catalog, base).await?;
        let (identities, mut lines) = (Identities::read(log, self.cluster).await?, Vec::new());
        lines.extend(damage_line(backup, None, &lost));
        for name in StoreName::ALL {
            let (from, store) =
                (BackedUpStore::list(backup, name, &catalog, &notes).await?, self.stores.get(name));
            let present = match store {
                Some(store) => Listing::of_store(store, &Selection::default()).await?,
                None => Listing::default(),
            };
            let (outdated, uploaded_until) = (BTreeSet::new(), Timestamp(i64::MAX));
            let fill = Fill {
                from: &from,
                base,
                inventory: &inventory,
                stores: self.stores,
                present: &present,
                outdated,
                uploaded_until,
            };
            let Some(store) = store else {
                let count = if from.is_empty() { 0 } else { Box::pin(fill.run(None)).await?.lacking_count };
                if count > 0 {
                    lines.push(format!(
                        "not restored: {count} files of {name}; set {}, and run `trunkline recover --only {name}`",
                        name.setting()
                    ));
                } else if name == StoreName::Recordings {
                    lines.push(NO_RECORDINGS.to_owned());
                }
                continue;
            };
            let kept = present.has_content && !present.unfinished;
            let (restores, is_rehearsal) =
                (!kept && !from.is_empty(), rehearsal::original_of(self.cluster).is_some());
            if kept && is_rehearsal && !store.is_local() && own_marker(store, self.cluster).await?.is_none() {
                return Err(taken(store));
            }
            if restores {
                store.write(UNFINISHED, b"trunkline recover\n".to_vec()).await?;
            }
            let filled = Box::pin(fill.run(restores.then_some(store))).await?;
            if kept {
                lines.push(format!("kept: the store of {name}, which is not empty"));
            } else if restores {
                lines.push(format!("restored: {} files of {name}", filled.added_count()));
                lines.extend(damage_line(backup, Some(name), &filled.lost));
                lines.extend(filled.remarks());
                if name == StoreName::Keys
                    && let Err(failure) = self.stores.rewrap_restored(backup, &catalog, base).await
                {
                    // The erasures need the keys, and their failure ends the command before its report.
                    eprintln!("trunkline: {}", failure.message);
                    lines.push(format!("missing: {}", failure.message));
                }
            }
            if name == StoreName::Keys {
                lines.push(format!(
                    "repeated: {} erasures",
                    self.stores.apply(&inventory.erasures, restores).await?
                ));
                if let (false, Err(reason)) = (from.is_empty(), self.stores.open_keys()) {
                    lines.push(format!(
                        "missing: the master key, without which personal data cannot be read: {reason}"
                    ));
                }
            }
            if restores {
                identities.mark(store, backup, &from.read(Shard::Root).await?.copies.select(base)).await?;
                store.remove(UNFINISHED).await?;
            }
            let checked = match kept {
                true => identities.check(store).await,
                false => Box::pin(identities.check_restored(store, backup)).await,
            };
            lines.extend(checked.err().map(|it| format!("refused: {}", it.message)));
            if kept && filled.lacking_count > 0 && filled.missing.count > 0 {
                lines.push(format!(
                    "not restored: {} files of {name} that the backup has; add them with `trunkline recover --only {name}`",
                    filled.lacking_count
                ));
            } else {
                lines.extend(loss_line(name, &filled));
            }
        }
        Ok(lines)
    }

    /// Adds to one store what it lacks, while the cluster runs.
    pub async fn restore_one(
        &self,
        name: StoreName,
        (backup, generation): (&Backup, Option<&str>),
        data: &Path,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let unset =
            || Failure::usage(format!("the settings name no store of {name}; set {}", name.setting()));
        let store = self.stores.get(name).ok_or_else(unset)?;
        let (log, base) =
            (self.settings.log.open_to_read(data).await?, backup.generation(generation).await?.run);
        let identities = Identities::read(&log, self.cluster).await?;
        let mut journals = self.settings.journals(self.cluster, identities.named.branch())?;
        let has_journal = !journals.is_empty();
        journals.push(backup.journal(self.cluster).await?);
        let (catalog, inventory) =
            (Catalog::load(backup).await?, self.inventory(&journals, backup, &log).await?);
        let mut notes = LogNotes::default();
        notes.without_recordings = name != StoreName::Recordings;
        Box::pin(notes.read_on(&log)).await?;
        let from = BackedUpStore::list(backup, name, &catalog, &notes).await?;
        if from.is_empty() {
            return Err(Failure::usage(format!("{} holds no {name}", backup.name)));
        }
        self.settings.places(&log, self.cluster).await?.check_journal().await?;
        let root = from.read(Shard::Root).await?;
        let root = restorable((name, &root), base, &inventory);
        identities.check_target(store, backup, &root).await?;
        let fill = Fill {
            from: &from,
            base,
            inventory: &inventory,
            stores: self.stores,
            present: &Listing::of_store(store, &Selection::default()).await?,
            // The store may have the record of an erasure, which then does not delete the callers' digests again.
            outdated: inventory.erasures.outdated(&root),
            uploaded_until: inventory.now - UPLOAD_TIME_MAX,
        };
        if dry_run {
            println!(
                "to restore: {} files of {name}; nothing was written",
                Box::pin(fill.run(None)).await?.lacking_count
            );
            return Ok(());
        }
        let lost_files =
            self.stores.restore_files(name.key_file().as_slice(), backup, &catalog, base).await?;
        let filled = Box::pin(fill.run(Some(store))).await?;

        // An erasure may have passed meanwhile.
        let (inventory, mut count) = (self.inventory(&journals, backup, &log).await?, filled.added_count());
        let mut later = LogNotes::after(notes.read.clone());
        later.without_recordings = true;
        Box::pin(later.read_on(&log)).await?;
        for shard in filled.added.keys() {
            let mut named = NamedFiles::default();
            later.apply(name, shard, &mut named)?;
            for path in filled.added.get(shard)?.iter().filter(|it| inventory.is_erased(name, &named, it)) {
                store.remove(path).await?;
                count -= 1;
            }
        }
        forget_finished(store).await?;
        println!("restored: {count} files of {name}");
        let damage = [damage_line(backup, None, &lost_files), damage_line(backup, Some(name), &filled.lost)];
        damage.into_iter().flatten().chain(filled.remarks()).for_each(|line| println!("{line}"));
        if name == StoreName::Keys {
            self.stores.rewrap_restored(backup, &catalog, base).await?;
            println!("repeated: {} erasures", self.stores.apply(&inventory.erasures, true).await?);
            if !has_journal {
                println!("no journal: repeat the erasures that `trunkline audit` lists since the backup");
            }
        }
        if own_marker(store, self.cluster).await?.is_none() {
            identities.mark(store, backup, &root).await?;
        }
        loss_line(name, &filled).iter().for_each(|line| println!("{line}"));
        Box::pin(identities.check_restored(store, backup)).await
    }
}

/// Makes the services repeat every erasure in a store, because a restored message may be from before its redaction.
async fn forget_finished(store: &Store) -> Result<(), Failure> {
    // `/` is the character after `.`.
    let marks = FinishedMark::PREFIX.to_owned()..FinishedMark::PREFIX.replace('.', "/");
    for name in
        store.place.list_range("", marks, usize::MAX).await.map_err(failed_at(store.name.setting()))?
    {
        store.remove(&name).await?;
    }
    Ok(())
}
