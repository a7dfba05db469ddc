//! Restores stores from a backup: all that are empty for a whole recovery, and one for `trunkline recover --only`.
//!
//! Erased files are left out, the erasures are applied to the keys, and the store's marker comes last. Until then, processes refuse
//! a store that was empty. A damaged or missing copy costs only its own file, which the report names.

use std::collections::BTreeSet;
use std::path::Path;

use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::SharedLog;

use super::ClusterSettings;
use super::catalog::Catalog;
use super::erasures::Erasures;
use super::generations::Backup;
use super::identity::{Identities, own_marker};
use super::inventory::{Inventory, UPLOAD_TIME_MAX, pattern};
use super::masking::fill_masked;
use super::stores::{FILES, Filled, NO_RECORDINGS, StoreName, Stores, UNFINISHED, restorable};

/// How many damaged files a line of the report names.
const NAMED_COUNT_MAX: usize = 5;

/// The line about the files of which the backup has no sound copy; `store` is `None` for those of the data directory.
fn damage_line(backup: &Backup, store: Option<StoreName>, lost: &BTreeSet<String>) -> Option<String> {
    if lost.is_empty() {
        return None;
    }
    let named: Vec<&str> = lost.iter().take(NAMED_COUNT_MAX).map(String::as_str).collect();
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
        lost.len(),
        backup.name,
        named.join(", ")
    ))
}

/// The cluster that a restore writes to.
pub(super) struct RestoreTarget<'a> {
    pub settings: &'a ClusterSettings,
    pub cluster: &'a str,
    pub stores: &'a Stores,
}

impl RestoreTarget<'_> {
    /// The erasures that the journals, the key store and a backup know.
    pub(super) async fn erasures(&self, backup: Option<&Backup>) -> Result<Erasures, Failure> {
        let mut erasures = Erasures::default();
        self.stores.read_erasures(&mut erasures).await?;
        for journal in self.settings.journals(self.cluster)? {
            erasures.read_journal(&journal).await?;
        }
        if let Some(backup) = backup {
            erasures.read_backup(backup, self.cluster).await?;
        }
        erasures.whole()
    }

    async fn inventory(&self, backup: &Backup, log: &SharedLog) -> Result<Inventory, Failure> {
        Box::pin(Inventory::read(log, self.erasures(Some(backup)).await?)).await
    }

    /// Restores the stores that are empty, after the logs. A store that is left is newer than the backup. Returns the lines of the report.
    pub(super) async fn restore_all(&self, backup: &Backup, log: &SharedLog) -> Result<Vec<String>, Failure> {
        let generation = backup.generation(None).await?;
        let (catalog, inventory) =
            (Catalog::load(backup, generation.run).await?, self.inventory(backup, log).await?);
        let lost = self.stores.restore_files(&FILES, backup, &catalog, generation.run).await?;
        let (identities, mut lines) = (Identities::read(log, self.cluster).await?, Vec::new());
        lines.extend(damage_line(backup, None, &lost));
        for name in StoreName::ALL {
            let copies = restorable(&catalog, name, generation.run, &inventory);
            let Some(store) = self.stores.get(name) else {
                if !copies.is_empty() {
                    lines.push(format!(
                        "not restored: {} files of {name}; set {}, and run `trunkline recover --only {name}`",
                        copies.len(),
                        name.setting()
                    ));
                } else if name == StoreName::Recordings {
                    lines.push(NO_RECORDINGS.to_owned());
                }
                continue;
            };
            let present = store.walk().await?;
            // The files of a store are in its folders. One beside them, such as a note of the operator's, is not its content.
            let kept = present.keys().any(|path| path.contains('/')) && !present.contains_key(UNFINISHED);
            if kept {
                lines.push(format!("kept: the store of {name}, which is not empty"));
            } else if !copies.is_empty() {
                store.write(UNFINISHED, b"trunkline recover\n".to_vec()).await?;
                let filled = Box::pin(fill_masked(self.stores, store, (backup, &copies), &inventory)).await?;
                lines.push(format!("restored: {} files of {name}", filled.added.len()));
                lines.extend(damage_line(backup, Some(name), &filled.lost));
                lines.extend(filled.remarks);
                if name == StoreName::Keys
                    && let Err(failure) = self.stores.rewrap_restored(backup, &catalog, generation.run).await
                {
                    // The erasures need the keys, and their failure ends the command before its report.
                    eprintln!("trunkline: {}", failure.message);
                    lines.push(format!("missing: {}", failure.message));
                }
            }
            if name == StoreName::Keys {
                let count = self.stores.apply(&inventory.erasures, !kept && !copies.is_empty()).await?;
                lines.push(format!("repeated: {count} erasures"));
                if let (false, Err(reason)) = (copies.is_empty(), self.stores.open_keys()) {
                    lines.push(format!(
                        "missing: the master key, without which personal data cannot be read: {reason}"
                    ));
                }
            }
            if !kept && !copies.is_empty() {
                identities.mark(store, backup, &copies).await?;
                store.remove(UNFINISHED).await?;
            }
            let checked = match kept {
                true => identities.check(store).await,
                false => Box::pin(identities.check_restored(store, backup)).await,
            };
            lines.extend(checked.err().map(|it| format!("refused: {}", it.message)));
            lines.extend(self.losses(name, &inventory, &catalog, Timestamp(i64::MAX)).await?);
        }
        Ok(lines)
    }

    /// Adds to one store what it lacks, while the cluster runs.
    pub(super) async fn restore_one(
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
        let (catalog, inventory) = (Catalog::load(backup, base).await?, self.inventory(backup, &log).await?);
        if catalog.select(name.folder(), base).is_empty() {
            return Err(Failure::usage(format!("{} holds no {name}", backup.name)));
        }
        self.settings.places(&log, self.cluster).await?.check_journal().await?;
        let all = restorable(&catalog, name, base, &inventory);
        let mut copies = all.clone();
        // The store may have the record of an erasure, which then does not delete the callers' digests again.
        copies.retain(|path, _| !inventory.erasures.outdate(path, &all));
        let identities = Identities::read(&log, self.cluster).await?;
        identities.check_target(store, backup, &copies).await?;
        if dry_run {
            let present: BTreeSet<String> =
                store.walk().await?.keys().map(|path| pattern(name, path)).collect();
            let count = copies.keys().filter(|path| !present.contains(&pattern(name, path))).count();
            println!("to restore: {count} files of {name}; nothing was written");
            return Ok(());
        }
        let lost_files =
            self.stores.restore_files(name.key_file().as_slice(), backup, &catalog, base).await?;
        let Filled { mut added, lost, remarks } =
            Box::pin(fill_masked(self.stores, store, (backup, &copies), &inventory)).await?;

        // An erasure may have passed meanwhile.
        let inventory = self.inventory(backup, &log).await?;
        let kept = restorable(&catalog, name, base, &inventory);
        for path in added.iter().filter(|path| !kept.contains_key(path.as_str())) {
            store.remove(path).await?;
        }
        added.retain(|path| kept.contains_key(path.as_str()));
        println!("restored: {} files of {name}", added.len());
        let damage = [damage_line(backup, None, &lost_files), damage_line(backup, Some(name), &lost)];
        damage.iter().flatten().chain(&remarks).for_each(|line| println!("{line}"));
        if name == StoreName::Keys {
            self.stores.rewrap_restored(backup, &catalog, base).await?;
            println!("repeated: {} erasures", self.stores.apply(&inventory.erasures, true).await?);
            if self.settings.journals(self.cluster)?.is_empty() {
                println!("no journal: repeat the erasures that `trunkline audit` lists since the backup");
            }
        }
        if own_marker(store, self.cluster).await?.is_none() {
            identities.mark(store, backup, &copies).await?;
        }
        let uploaded_until = Clock::system().now() - UPLOAD_TIME_MAX;
        if let Some(line) = self.losses(name, &inventory, &catalog, uploaded_until).await? {
            println!("{line}");
        }
        Box::pin(identities.check_restored(store, backup)).await
    }

    /// The line about what the logs name and the store still lacks.
    async fn losses(
        &self,
        name: StoreName,
        inventory: &Inventory,
        catalog: &Catalog,
        uploaded_until: Timestamp,
    ) -> Result<Option<String>, Failure> {
        let Some(store) = self.stores.get(name) else { return Ok(None) };
        let present = store.walk().await?;
        let mut missing =
            inventory.missing(name, present.keys().map(String::as_str), &BTreeSet::new(), uploaded_until);
        missing.retain(|it| !catalog.is_given_up(name, it));
        Ok(missing.first().map(|first| {
            format!(
                "lost: {} files of {name} that the logs name, such as {first}; backups fail until they are back, or until \
                 `trunkline backup --accept-loss {name}`",
                missing.len()
            )
        }))
    }
}
