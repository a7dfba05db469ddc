//! `trunkline backup verify`: restores a backup into a scratch folder, and checks it. It needs nothing of the cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use futures::{StreamExt as _, TryStreamExt as _};
use tempfile::TempDir;
use trunkline_media::RecordingKeys;
use trunkline_model::stores::{KeyPath, MessagePath, RecordingPath, THREADS};
use trunkline_model::vocabulary::{CompanyId, ThreadId, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::error_chain;
use trunkline_runtime_keys::{Erasure, KeyStore, KeyStoreError};
use trunkline_runtime_log::OpenLog;
use trunkline_runtime_log::archive::{JournalKind, RecoveryPoint};
use trunkline_runtime_log::settings::LogSettings;
use trunkline_runtime_log::{EmbeddedLog, SharedLog};
use trunkline_runtime_stores::StoreKind;

use super::catalog::{COPY_COUNT, Catalog, FileCopy};
use super::erasures::Erasures;
use super::generations::{Backup, Generation, VERIFIED, Verified};
use super::identity::Identities;
use super::inventory::{Inventory, UPLOAD_TIME_MAX};
use super::lock::BackupLock;
use super::restore::{differences, first_damage, restore, shortfall};
use super::stores::{FILES, FILES_FOLDER, NO_RECORDINGS, StoreName, Stores, restorable};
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
    #[command(flatten)]
    pub timeout: Timeout,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(super) async fn run(
    args: BackupVerifyArgs,
    check_invariants: impl AsyncFnOnce(&SharedLog) -> Result<(), Failure>,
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
        lock.release().await;
    }
    let (generation, log) = restored?;
    let checked = Box::pin(check_invariants(&log.shared())).await;
    log.close().await;
    checked?;
    let id = if generation.run == 0 { "of an earlier release".to_owned() } else { generation.id() };
    println!("generation {id} of cluster {cluster} can be restored");
    if recorded {
        backup.write(VERIFIED, &Verified { generation: id, verified_at_ms: Clock::system().now().0 }).await?;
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
async fn check_journal(backup: &Backup, cluster: &str) -> Result<(), Failure> {
    let archive = backup.archive(cluster);
    let (journal, mut count) = (archive.journal(), 0);
    for kind in JournalKind::ALL {
        for name in journal.names(kind).await.map_err(journal_failed)? {
            let read = match kind {
                JournalKind::Erasure => journal.read::<Erasure>(kind, &name).await.map(drop),
                JournalKind::Suppression => journal.read::<serde_json::Value>(kind, &name).await.map(drop),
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

/// Restores the key store, and reads every other file. Messages and recordings are decrypted if their keys are at hand.
pub(super) async fn check_files(
    backup: &Backup,
    cluster: &str,
    generation: &Generation,
    stores: &Stores,
    log: &SharedLog,
) -> Result<(), Failure> {
    check_journal(backup, cluster).await?;
    let (mut erasures, base) = (Erasures::default(), generation.run);
    erasures.read_backup(backup, cluster).await?;
    let inventory = Box::pin(Inventory::read(log, erasures.whole()?)).await?;
    let (catalog, identities) = (Catalog::load(backup, base).await?, Identities::read(log, cluster).await?);
    for kind in [StoreKind::Archive, StoreKind::Journal] {
        identities.check_copy(backup, kind).await.map_err(|error| {
            Failure::world(format!("{}; {BACK_UP_AGAIN}", in_backup(backup, &error.to_string()).message))
        })?;
    }
    read_all(backup, &catalog.select(FILES_FOLDER, base)).await?;
    stores.restore_files(&FILES, backup, &catalog, base).await?;

    let mut keys = None;
    for name in [StoreName::Keys, StoreName::Messages, StoreName::Recordings] {
        let copies = restorable(&catalog, name, base, &inventory);
        if name == StoreName::Recordings
            && copies.is_empty()
            && generation.stores.iter().all(|it| it.name != "recordings")
        {
            println!("{NO_RECORDINGS}");
            continue;
        }
        let uploaded_until = Timestamp(generation.point.at_ms) - UPLOAD_TIME_MAX;
        let mut missing = inventory.missing(name, copies.keys().copied(), &BTreeSet::new(), uploaded_until);
        missing.retain(|it| !catalog.is_given_up(name, it));
        if let Some(first) = missing.first() {
            return Err(Failure::world(format!(
                "{} lacks {} files of {name} that its logs name, such as {first}; run `trunkline backup`",
                backup.name,
                missing.len()
            )));
        }
        match stores.get(name).filter(|_| name == StoreName::Keys && !copies.is_empty()) {
            Some(store) => {
                read_all(backup, &copies).await?;
                Box::pin(store.fill(backup, &copies, &inventory.erasures)).await?;
                identities.mark(store, backup, &copies).await?;
                identities.check(store).await.map_err(|it| in_backup(backup, &it.message))?;
                keys = open_trees(stores, &copies).await?;
                if let Some(keys) = &keys {
                    keys.check_fingerprints(identities.named(store))
                        .await
                        .map_err(|it| in_backup(backup, &it.to_string()))?;
                }
            }
            None if name == StoreName::Recordings => {
                let keys = stores.recording_keys();
                if let (Err(reason), false) = (&keys, copies.is_empty()) {
                    println!("not checked: whether the recordings open, because {reason}");
                }
                let checks = futures::stream::iter(&copies)
                    .map(|(path, copy)| check_recording(backup, path, copy, keys.as_ref().ok()));
                checks.buffer_unordered(COPY_COUNT).try_collect::<()>().await?;
            }
            None => {
                let checks = futures::stream::iter(&copies)
                    .map(|(path, copy)| check_message(backup, path, copy, keys.as_ref()));
                checks.buffer_unordered(COPY_COUNT).try_collect::<()>().await?;
            }
        }
        println!("read: {} files of {name}", copies.len());
    }
    Ok(())
}

/// Fails on a damaged or missing copy, which a restore passes over.
async fn read_all(backup: &Backup, copies: &BTreeMap<&str, &FileCopy>) -> Result<(), Failure> {
    let reads: Vec<_> = copies.values().map(|copy| copy.read(backup)).collect();
    let mut reads = futures::stream::iter(reads).buffer_unordered(COPY_COUNT);
    while reads.try_next().await?.is_some() {}
    Ok(())
}

/// The finding of a store's refusal. Its remedy is for the cluster's own store.
fn in_backup(backup: &Backup, refusal: &str) -> Failure {
    Failure::world(format!("in {}, {}", backup.name, refusal.split(';').next().unwrap_or_default()))
}

fn unreadable(error: KeyStoreError) -> Failure {
    if matches!(error, KeyStoreError::Unavailable(_)) {
        return Failure::world(format!("could not check the keys of the backup: {error}"));
    }
    Failure::world(format!(
        "the keys of the backup do not open: {error}; after a rotation of the master key, run `trunkline backup`"
    ))
}

/// Opens every key tree. `None` when the master key is not at hand.
async fn open_trees(
    stores: &Stores,
    copies: &BTreeMap<&str, &FileCopy>,
) -> Result<Option<KeyStore>, Failure> {
    let keys = match stores.open_keys() {
        Ok(keys) => keys,
        Err(reason) => {
            println!("not checked: whether the keys open, because {reason}");
            return Ok(None);
        }
    };
    let companies = copies.keys().filter_map(|path| match KeyPath::parse(path)? {
        KeyPath::Tree { company, .. } => Some(company),
        _ => None,
    });
    for company in companies.collect::<BTreeSet<_>>() {
        if let Ok(company_id) = CompanyId::parse(company) {
            Box::pin(keys.load(&company_id, Timestamp(0)..=Timestamp(i64::MAX))).await.map_err(unreadable)?;
        }
    }
    Ok(Some(keys))
}

async fn check_recording(
    backup: &Backup,
    path: &str,
    copy: &FileCopy,
    keys: Option<&RecordingKeys>,
) -> Result<(), Failure> {
    let content = copy.read(backup).await?;
    // A node that was killed may have left an empty file.
    let encrypted = RecordingPath::parse(path).is_some() && !content.is_empty();
    if encrypted && keys.is_some_and(|keys| keys.open(path, &content).is_err()) {
        return Err(Failure::world(format!(
            "the recording {path} of the backup does not open; give this command a media.recordings.key_file with every key that was \
             in use, or replace the damaged file in its store"
        )));
    }
    Ok(())
}

async fn check_message(
    backup: &Backup,
    path: &str,
    copy: &FileCopy,
    keys: Option<&KeyStore>,
) -> Result<(), Failure> {
    let content = copy.read(backup).await?;
    let (Some(keys), Some(MessagePath::Thread { company, thread, .. })) = (keys, MessagePath::parse(path))
    else {
        return Ok(());
    };
    let (Ok(company_id), true) = (CompanyId::parse(company), ThreadId::parse(thread).is_ok()) else {
        return Ok(());
    };
    // Without a key, no log names the thread.
    match Box::pin(keys.key(&company_id, THREADS, thread)).await.map_err(unreadable)? {
        Some(key) if key.open(path, &content).is_none() => {
            Err(Failure::world(format!("{path} of the backup does not open with its thread's key")))
        }
        _ => Ok(()),
    }
}
