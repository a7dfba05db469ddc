//! `trunkline backup verify`: restores a backup into a scratch folder, and checks it. It needs nothing of the cluster.

use std::collections::BTreeSet;
use std::fs::{File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use futures::{StreamExt as _, TryStreamExt as _};
use tempfile::TempDir;
use trunkline_model::stores::{KeyPath, THREADS};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::error_chain;
use trunkline_runtime_keys::{Erasure, KeyStoreError};
use trunkline_runtime_log::OpenLog;
use trunkline_runtime_log::archive::{Journal, JournalKind, RecoveryPoint};
use trunkline_runtime_log::settings::LogSettings;
use trunkline_runtime_log::{EmbeddedLog, SharedLog};
use trunkline_runtime_places::says_full;
use trunkline_runtime_stores::{COMPANIES, StoreError, StoreKind};

use super::acknowledged::among;
use super::catalog::{BackedUpStore, COPY_COUNT, Catalog, FileCopy, LogNotes, Shard, memory_for};
use super::erasures::Erasures;
use super::generations::{Backup, CHECK_FAILED, Generation, VERIFIED, Verified};
use super::identity::Identities;
use super::inventory::{Inventory, UPLOAD_TIME_MAX};
use super::lock::BackupLock;
use super::opener::Opener;
use super::progress::{Progress, Tally};
use super::restore::logs::{differences, first_damage, restore, shortfall};
use super::stores::{FILES, NO_RECORDINGS, StoreName, Stores, restorable};
use super::{ClusterArgs, Timeout, failed, failed_at, journal_failed};

const SCRATCH_PREFIX: &str = "trunkline-verify-";
/// The remedy for what the cluster can supply again.
const BACK_UP_AGAIN: &str = "while the cluster is whole, run `trunkline backup`";

#[derive(Args)]
pub(super) struct BackupVerifyArgs {
    /// The backup. Default: `backup.place`.
    #[arg(long, value_name = "PLACE")]
    from: Option<String>,
    /// The generation whose files are checked, from `trunkline backup list`. Default: the newest.
    #[arg(long, value_name = "ID")]
    generation: Option<String>,
    /// A folder with room for the logs and the key store. What is written there is deleted afterwards. Default: the system's
    /// temporary folder.
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// Acknowledge the violations that the logs have now, so that they fail no later check.
    #[arg(long)]
    acknowledge: bool,
    #[command(flatten)]
    pub timeout: Timeout,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(super) async fn run(
    args: BackupVerifyArgs,
    check_invariants: impl AsyncFnOnce(&SharedLog, &Path) -> Result<Vec<String>, Failure>,
) -> Result<(), Failure> {
    let (settings, mut rest) = args.cluster.read()?;
    let backup = Backup::named(args.from.as_deref(), &settings.backup, &settings.log)?;
    let cluster = backup.cluster().await?;
    let parent = std::path::absolute(args.scratch.unwrap_or_else(std::env::temp_dir))?;
    let (scratch, _lock) = scratch_in(&parent).map_err(|error| {
        Failure::world(format!("could not make a folder in {}: {error}", parent.display()))
    })?;
    let stores = Stores::scratch(&mut rest, scratch.path())?;

    // A copy that cannot be written does not change either.
    let lock = BackupLock::take(&backup).await;
    let lock = lock.inspect_err(|it| eprintln!("trunkline: the check is not recorded: {}", it.message)).ok();
    let recorded = lock.is_some();
    let restored = async {
        let generation = backup.generation(args.generation.as_deref()).await?;
        let log = restore_logs(&backup, &cluster, &generation.point, &settings.log, scratch.path()).await?;
        Box::pin(check_files(&backup, &cluster, &generation, &stores, &log.shared())).await?;
        Ok::<_, Failure>((generation, log))
    };
    let restored = Box::pin(restored).await;
    if let Some(lock) = lock {
        // Only the scratch folder is written, so a full disk says nothing about the backup.
        if let Some(failure) = restored.as_ref().err().filter(|it| !says_full(&it.message)) {
            // The failure is reported in any case.
            drop(backup.write(CHECK_FAILED, &serde_json::json!({ "reason": failure.message })).await);
            if let Ok(Some(verified)) = backup.read::<Verified>(VERIFIED).await {
                drop(backup.write(VERIFIED, &Verified { failed_since: true, ..verified }).await);
            }
        }
        lock.release().await;
    }
    let unchecked = |failure: Failure| match says_full(&failure.message) {
        true => Failure::world(format!(
            "the backup was not checked: {}; name a folder with more room in --scratch",
            failure.message
        )),
        false => failure,
    };
    let (generation, log) = restored.map_err(unchecked)?;
    let checked = Box::pin(check_invariants(&log.shared(), scratch.path())).await;
    log.close().await;
    let violations = checked.map_err(unchecked)?;
    let mut journals = vec![backup.journal(&cluster).await?];
    // A process without `backup.place` in its settings reads them there.
    journals.extend(settings.log.archive(&cluster).filter(|_| args.acknowledge).map(|it| it.journal()));
    let known = among(&journals, &violations, args.acknowledge).await?;
    let (old, new): (Vec<_>, Vec<_>) = violations.iter().partition(|it| known.contains(*it));
    new.iter().for_each(|violation| println!("{violation}"));
    if !old.is_empty() {
        println!("acknowledged: {} violation(s)", old.len());
    }
    if !new.is_empty() {
        return Err(Failure::world(format!(
            "the logs of the backup have {} violation(s) of the promises; once you have dealt with them, --acknowledge lets later checks pass",
            new.len()
        )));
    }
    let id = if generation.run == 0 { "of an earlier release".to_owned() } else { generation.id() };
    println!("generation {id} of cluster {cluster} can be restored");
    if recorded {
        backup
            .write(
                VERIFIED,
                &Verified { generation: id, verified_at_ms: Clock::system().now().0, failed_since: false },
            )
            .await?;
    }
    Ok(())
}

/// Makes a private folder, locked while the file is open. Deletes those of killed checks, which hold keys.
pub(super) fn scratch_in(parent: &Path) -> std::io::Result<(TempDir, File)> {
    std::fs::create_dir_all(parent)?;
    for entry in std::fs::read_dir(parent)?.flatten() {
        let (name, path) = (entry.file_name(), entry.path());
        // A check locks its folder before it writes there.
        if name.to_string_lossy().starts_with(SCRATCH_PREFIX)
            && std::fs::read_dir(&path).is_ok_and(|mut it| it.next().is_some())
            && File::open(&path).is_ok_and(|it| it.try_lock().is_ok())
        {
            // It may be another user's.
            let _ = std::fs::remove_dir_all(path);
        }
    }
    let mut builder = tempfile::Builder::new();
    let scratch =
        builder.prefix(SCRATCH_PREFIX).permissions(Permissions::from_mode(0o700)).tempdir_in(parent)?;
    let lock = File::open(scratch.path())?;
    // Where folders cannot be locked, no other check takes this one for dead either.
    let _ = lock.try_lock();
    Ok((scratch, lock))
}

/// Restores the logs, which must reach both the generation's recovery point and their own.
pub(super) async fn restore_logs(
    backup: &Backup,
    cluster: &str,
    of_generation: &RecoveryPoint,
    section: &LogSettings,
    dir: &Path,
) -> Result<OpenLog, Failure> {
    let archive = backup.archive(cluster);
    let newest = archive.recovery_point().await.map_err(|error| {
        Failure::world(format!("the recovery point of {}: {error}; {BACK_UP_AGAIN}", backup.name))
    })?;
    let newest = newest.unwrap_or_default();
    let mut options = section.embedded(dir, cluster.to_owned());
    options.cells = newest.cell_count.max(of_generation.cell_count).max(1);
    let (log, _) = EmbeddedLog::open(options).map_err(|error| Failure::world(error_chain(&error)))?;
    let log = OpenLog::Embedded(Arc::new(log));
    let (shared, mut count) = (log.shared(), 0);
    if let Some(damage) = first_damage(&shared, &archive).await.map_err(failed)? {
        return Err(Failure::world(format!(
            "in {}, {damage}; {BACK_UP_AGAIN}, which repairs it",
            backup.name
        )));
    }
    for difference in differences(&shared, &archive).await.map_err(failed)? {
        restore(&shared, &archive, &difference).await?;
        count += difference.archive_count;
    }
    for point in [of_generation, &newest] {
        if let Some(found) = shortfall(&shared, &[], point).await.map_err(failed)? {
            return Err(Failure::world(format!(
                "{} is incomplete: it has {found}; {BACK_UP_AGAIN}",
                backup.name
            )));
        }
    }
    println!("restored: {count} records, up to {}", Timestamp(newest.at_ms));
    Ok(log)
}

/// Reads every entry of the journal, and the invoice numbers.
async fn check_journal(backup: &Backup, cluster: &str, journal: &Journal) -> Result<(), Failure> {
    let (archive, mut count) = (backup.archive(cluster), 0);
    for kind in JournalKind::ALL {
        for name in journal.names(kind).await.map_err(journal_failed)? {
            let read = match kind {
                JournalKind::Erasure => journal.read::<Erasure>(kind, &name).await.map(drop),
                JournalKind::Suppression | JournalKind::Acknowledgement => {
                    journal.read::<serde_json::Value>(kind, &name).await.map(drop)
                }
            };
            read.map_err(|error| Failure::world(format!("in {}, {error}", backup.name)))?;
            count += 1;
        }
    }
    if let Some(path) = archive.damaged_number().await.map_err(failed_at(&backup.name))? {
        return Err(Failure::world(format!(
            "{}/{path} is damaged; it must hold the invoice number in its name, without the leading zeros",
            backup.name
        )));
    }
    println!("read: {count} entries of the journal");
    Ok(())
}

/// Reads every file, and decrypts those whose keys are at hand.
pub(super) async fn check_files(
    backup: &Backup,
    cluster: &str,
    generation: &Generation,
    stores: &Stores,
    log: &SharedLog,
) -> Result<(), Failure> {
    let (journal, mut erasures) = (backup.journal(cluster).await?, Erasures::default());
    check_journal(backup, cluster, &journal).await?;
    Box::pin(erasures.read_rest(&[journal], Some(backup))).await?;
    let inventory = Box::pin(Inventory::read(log, erasures.whole()?, Clock::system().now())).await?;
    // The logs go on to the last run, which may have been killed before it copied their files.
    let mut notes = LogNotes::default();
    notes.until = generation.point.clone();
    Box::pin(notes.read_on(log)).await?;
    let (catalog, identities) = (Catalog::load(backup).await?, Identities::read(log, cluster).await?);
    for kind in [StoreKind::Archive, StoreKind::Journal] {
        identities.check_copy(backup, kind).await.map_err(|error| {
            Failure::world(format!("{}; {BACK_UP_AGAIN}", in_backup(backup, &error.to_string()).message))
        })?;
    }
    for copy in catalog.own_files.copies.select(generation.run).into_values() {
        copy.read(backup).await?;
    }
    stores.restore_files(&FILES, backup, &catalog, generation.run).await?;

    let mut check = FileCheck { generation, inventory, identities, stores, opener: Opener::default() };
    for name in [StoreName::Keys, StoreName::Messages, StoreName::Recordings] {
        let from = BackedUpStore::list(backup, name, &catalog, &notes).await?;
        if name == StoreName::Recordings {
            if from.is_empty() && generation.stores.iter().all(|it| it.name != "recordings") {
                println!("{NO_RECORDINGS}");
                continue;
            }
            match stores.recording_keys() {
                Err(reason) if !from.is_empty() => {
                    println!("not checked: whether the recordings open, because {reason}")
                }
                keys => check.opener.recording_keys = keys.ok(),
            }
        }
        println!("read: {} files of {name}", Box::pin(check.store(&from)).await?);
    }
    Ok(())
}

struct FileCheck<'a> {
    generation: &'a Generation,
    inventory: Inventory,
    identities: Identities,
    /// In the scratch folder.
    stores: &'a Stores,
    opener: Opener,
}

impl FileCheck<'_> {
    /// Returns the number of files.
    async fn store(&mut self, from: &BackedUpStore<'_>) -> Result<usize, Failure> {
        let (backup, name, mut shards) = (from.backup, from.name, from.shards());
        let uploaded_until = Timestamp(self.generation.point.at_ms) - UPLOAD_TIME_MAX;
        let (mut count, mut missing, mut progress) = (0, Tally::default(), Progress::default());
        shards.insert(Shard::Root);
        for (nth, shard) in shards.iter().copied().enumerate() {
            progress.say(|| format!("read {} % of the backup's {name}", nth * 100 / shards.len()));
            let file = from.read(shard).await?;
            let copies = restorable((name, &file), self.generation.run, &self.inventory);
            missing.extend(
                self.inventory
                    .missing((name, &file), copies.keys().copied(), &BTreeSet::new(), uploaded_until)
                    .0,
            );
            let checks = futures::stream::iter(&copies).map(|(path, copy)| self.file(from, path, copy));
            checks.buffer_unordered(COPY_COUNT).try_collect::<()>().await?;
            count += copies.len();
            if let Some(store) = self
                .stores
                .get(name)
                .filter(|_| (name, shard) == (StoreName::Keys, Shard::Root) && !from.is_empty())
            {
                store.make()?;
                self.identities.mark(store, backup, &copies).await?;
                self.identities.check(store).await.map_err(|it| in_backup(backup, &it.message))?;
                match self.stores.open_keys() {
                    Ok(keys) => {
                        let checked = keys.check_fingerprints(self.identities.named(store)).await;
                        checked.map_err(|it| match it {
                            StoreError::Away(reason) => {
                                Failure::world(format!("could not check the keys of the backup: {reason}"))
                            }
                            StoreError::Refused(reason) => unreadable(&in_backup(backup, &reason).message),
                        })?;
                        self.opener.keys = Some(keys);
                    }
                    Err(reason) => println!("not checked: whether the keys open, because {reason}"),
                }
            }
        }
        match missing.first() {
            Some(first) => Err(Failure::world(format!(
                "{} lacks {} files of {name} that its logs name, such as {first}; run `trunkline backup`",
                backup.name, missing.count
            ))),
            None => Ok(count),
        }
    }

    /// Fails on a damaged or missing copy, which a restore passes over. Restores the keys that open other files.
    async fn file(&self, from: &BackedUpStore<'_>, path: &str, copy: &FileCopy) -> Result<(), Failure> {
        let _memory = memory_for(copy.byte_count).await;
        let (name, content) = (from.name, copy.read(from.backup).await?);
        let opens_others = path.starts_with(COMPANIES)
            || matches!(KeyPath::parse(path), Some(KeyPath::Named { kind: THREADS, .. }));
        if let Some(store) = self.stores.get(name).filter(|_| name == StoreName::Keys && opens_others) {
            return store.write(path, content.to_vec()).await;
        }
        match (Box::pin(self.opener.opens(name, path, &content)).await, name) {
            (Ok(None | Some(true)), _) => Ok(()),
            (Err(error @ KeyStoreError::Unavailable(_)), _) => {
                Err(Failure::world(format!("could not check the keys of the backup: {error}")))
            }
            (Err(error), _) => Err(unreadable(&error.to_string())),
            (_, StoreName::Keys) => Err(unreadable(&KeyStoreError::Unreadable(path.to_owned()).to_string())),
            (_, StoreName::Messages) => {
                Err(Failure::world(format!("{path} of the backup does not open with its thread's key")))
            }
            (_, StoreName::Recordings) => Err(Failure::world(format!(
                "the recording {path} of the backup does not open; give this command a media.recordings.key_file with every key that was \
                 in use, or replace the damaged file in its store"
            ))),
        }
    }
}

/// The finding of a store's refusal. Its remedy is for the cluster's own store.
fn in_backup(backup: &Backup, refusal: &str) -> Failure {
    Failure::world(format!("in {}, {}", backup.name, refusal.split(';').next().unwrap_or_default()))
}

fn unreadable(finding: &str) -> Failure {
    Failure::world(format!(
        "the keys of the backup do not open: {finding}; after a rotation of the master key, run `trunkline backup`"
    ))
}
