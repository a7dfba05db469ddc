//! `trunkline backup`: copies the logs, and what their facts refer to, while the cluster runs.

mod files;
mod logs;
mod prune;

use std::os::unix::fs::DirBuilderExt as _;
use std::time::Duration;

use clap::{Args, Subcommand};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::{rehearsal, table};
use trunkline_runtime_log::settings::LOG_DIR;
use trunkline_runtime_log::{EmbeddedLog, SharedLog};
use trunkline_runtime_places::{PARTIAL_AGE_MAX, PlaceError, says_full};
use trunkline_runtime_stores::StoreKind;

use super::branches::installation;
use super::catalog::{Catalog, VERSIONS};
use super::generations::{Backup, CHECK_FAILED, Generation, MANIFEST, Manifest, VERIFIED, Verified};
use super::identity::Identities;
use super::lock::BackupLock;
use super::stores::{FILES_FOLDER, NO_RECORDINGS, StoreName, Stores};
use super::verify::BackupVerifyArgs;
use super::{ClusterArgs, ClusterSettings, Timeout, failed_at};

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct BackupArgs {
    #[command(subcommand)]
    command: Option<BackupCommand>,
    /// A folder, or a bucket as `s3://bucket/folder`, which is reached with the settings `log.s3_…`. Default: `backup.place`. A
    /// backup of this cluster in it gets a new generation.
    #[arg(long, value_name = "PLACE")]
    to: Option<String>,
    /// Give up the files that a store lacks now, so that this backup and later ones succeed without them; may be repeated.
    #[arg(long, value_name = "STORE")]
    accept_loss: Vec<StoreName>,
    /// After a restore: state that this cluster is the one that goes on, so that it continues the backup.
    #[arg(long)]
    take_over: bool,
    #[command(flatten)]
    timeout: Timeout,
    #[command(flatten)]
    cluster: ClusterArgs,
}

#[derive(Subcommand)]
enum BackupCommand {
    /// Show the cluster and the generations of a backup.
    List {
        /// The backup. Default: `backup.place`.
        #[arg(long, value_name = "PLACE")]
        from: Option<String>,
        #[command(flatten)]
        cluster: ClusterArgs,
    },
    /// Restore a backup into a scratch folder, and check it. The cluster is not touched.
    Verify(BackupVerifyArgs),
}

/// `check_invariants` gets the logs that `backup verify` has restored and its scratch folder, and returns their violations.
pub async fn run(
    args: BackupArgs,
    check_invariants: impl AsyncFnOnce(&SharedLog, &std::path::Path) -> Result<Vec<String>, Failure>,
) -> Result<(), Failure> {
    match args.command {
        Some(BackupCommand::List { from, cluster }) => return list(from.as_deref(), &cluster).await,
        Some(BackupCommand::Verify(args)) => {
            return args.timeout.limit(Box::pin(super::verify::run(args, check_invariants))).await;
        }
        None => {}
    }
    args.timeout.limit(Box::pin(back_up(args))).await
}

async fn back_up(args: BackupArgs) -> Result<(), Failure> {
    let (settings, mut rest) = args.cluster.read()?;
    let backup = Backup::named(args.to.as_deref(), &settings.backup, &settings.log)?;
    crate::check_recovered(&settings.log, &args.cluster.data).await?;
    let log = settings.log.open_to_read_ends(&args.cluster.data).await?;
    let cluster = settings.log.cluster_of_log(&args.cluster.data).await?;
    if rehearsal::original_of(&cluster).is_some() {
        return Err(Failure::usage("this cluster is a rehearsal, of which no backup is made"));
    }
    let stores = Stores::of(&mut rest, settings.log.kind, &args.cluster.data)?;
    // `backup.place` is never made: a share that is not mounted must not look like a new backup.
    if let Some(to) = args.to.filter(|to| !to.starts_with("s3://") && *to != settings.backup.place) {
        // It holds personal data, and may hold the keys to it.
        let made =
            std::fs::DirBuilder::new().recursive(true).mode(0o700).create(to.trim_start_matches("file://"));
        made.map_err(|error| Failure::world(format!("could not make {to}: {error}")))?;
    }
    if let Some(manifest) = backup.read::<Manifest>(MANIFEST).await? {
        backup.check_cluster(&manifest.cluster, &cluster)?;
    }
    let places = settings.places(&log, &cluster).await?;
    places.check(StoreKind::Journal).await?;
    let (identities, clock) = (Identities::read(&log, &cluster).await?, Clock::system());
    let mut run = BackupRun {
        backup,
        settings,
        log,
        cluster,
        stores,
        identities,
        given_up: args.accept_loss,
        take_over: args.take_over,
        began_at: clock.now(),
        clock,
        swept_count_min: files::SWEPT_COUNT_MIN,
    };
    if let Err(failure) = Box::pin(run.make()).await {
        if !says_full(&failure.message) {
            return Err(failure);
        }
        let count = Box::pin(run.make_room()).await?;
        eprintln!(
            "trunkline: {}; deleted {count} erased or expired copies, and tries again",
            failure.message
        );
        // The place remembers its failed write.
        run.backup = Backup::named(Some(&run.backup.name), &run.settings.backup, &run.settings.log)?;
        Box::pin(run.make()).await?;
    }
    Box::pin(places.mark_copy(&*run.backup.place)).await
}

async fn list(from: Option<&str>, cluster: &ClusterArgs) -> Result<(), Failure> {
    let (settings, _) = cluster.read()?;
    let backup = Backup::named(from, &settings.backup, &settings.log)?;
    let (cluster, generations) = (backup.cluster().await?, backup.generations().await?);
    let row = |it: &Generation| {
        let stores = it.stores.iter().map(|it| format!("{} {}", it.name, it.file_count)).collect::<Vec<_>>();
        let byte_count: u64 = it.stores.iter().map(|it| it.byte_count).sum();
        let point = Timestamp(it.point.at_ms).to_string();
        vec![it.id(), point, it.record_count().to_string(), stores.join(", "), byte_count.to_string()]
    };
    let rows: Vec<_> = generations.iter().map(row).collect();
    print!("{}", table::render(&["generation", "recovery point", "records", "files", "bytes"], &rows));
    match backup.read::<Verified>(VERIFIED).await? {
        Some(it) => println!("verified: {} at {}", it.generation, Timestamp(it.verified_at_ms)),
        None => println!("verified: never"),
    }
    let point = backup.archive(&cluster).recovery_point().await.map_err(failed_at(&backup.name))?;
    println!("cluster: {cluster}");
    println!(
        "to restore it on Kafka, first run `trunkline topics create --cells {} --set log.cluster={cluster}`",
        point.map_or(1, |it| it.cell_count)
    );
    Ok(())
}

/// One run of the command.
pub(super) struct BackupRun {
    pub backup: Backup,
    pub settings: ClusterSettings,
    pub log: SharedLog,
    pub cluster: String,
    pub stores: Stores,
    pub identities: Identities,
    /// The stores whose missing files the operator gives up.
    pub given_up: Vec<StoreName>,
    pub take_over: bool,
    pub clock: Clock,
    pub began_at: Timestamp,
    pub swept_count_min: u64,
}

impl BackupRun {
    pub(super) async fn make(&mut self) -> Result<(), Failure> {
        // Before anything is written or deleted, and again below, because the lock's holder may be taking the backup over.
        self.manifest().await?;
        self.backup.place.check_writes().await.map_err(failed_at(&self.backup.name))?;
        let lock = BackupLock::take(&self.backup).await?;
        self.began_at = self.clock.now();
        let made = Box::pin(self.make_locked(&lock)).await;
        lock.release().await;
        made
    }

    /// Fails unless this history may write the backup.
    async fn manifest(&self) -> Result<Option<Manifest>, Failure> {
        let manifest = self.backup.read::<Manifest>(MANIFEST).await?;
        if let Some(manifest) = &manifest {
            self.backup.check_branch(manifest, &self.identities.named, self.take_over)?;
        }
        if !self.take_over {
            let runs = self.stores.data.as_ref().is_some_and(|it| EmbeddedLog::in_use(&it.join(LOG_DIR)));
            Box::pin(self.backup.check_alive(&self.cluster, (&self.log, &self.identities.named), runs))
                .await?;
        }
        Ok(manifest)
    }

    /// Nothing is deleted before the generation is written, so a run that fails or is killed only adds to the backup.
    async fn make_locked(&self, lock: &BackupLock) -> Result<(), Failure> {
        let Self { backup, cluster, .. } = self;
        let (manifest, generations) = (self.manifest().await?, backup.generations().await?);
        let last_good = generations.last().cloned().unwrap_or_default();
        let mut catalog =
            Box::pin(Catalog::begin_run(backup, cluster, last_good.run, self.began_at.0)).await?;
        let everything = backup.place.get(CHECK_FAILED).await != Err(PlaceError::Missing);
        if everything || lock.inherited {
            // Services may be writing the journal.
            backup.place.remove_partial("", PARTIAL_AGE_MAX).await.map_err(failed_at(&backup.name))?;
        }
        for folder in [FILES_FOLDER.to_owned(), format!("{VERSIONS}/{FILES_FOLDER}")] {
            backup.place.remove_partial(&folder, Duration::ZERO).await.map_err(failed_at(&backup.name))?;
        }

        let point = Box::pin(self.copy_logs(&mut catalog, everything)).await?;
        let branch = self.identities.named.branch().to_owned();
        // The logs are this history's now, whatever becomes of the run.
        if let Some(manifest) = manifest.filter(|it| it.branch != branch) {
            backup.write(MANIFEST, &Manifest { branch: branch.clone(), ..manifest }).await?;
            println!("this cluster has taken {} over", backup.name);
        }
        let mut changes = Box::pin(self.changes(&mut catalog, last_good, everything)).await?;
        changes.inventory.erasures.damage().for_each(|sentence| eprintln!("trunkline: {sentence}"));
        let mut failures = Vec::new();
        for name in StoreName::ALL {
            if let Err(failure) = Box::pin(self.copy_store(name, &mut catalog, &mut changes)).await {
                // If the backup's own place has fallen silent or is full, the other stores need not be waited for.
                lock.check().await.inspect_err(|_| eprintln!("trunkline: {}", failure.message))?;
                if says_full(&failure.message) {
                    return Err(failure);
                }
                failures.push(failure.message);
            }
        }
        lock.check().await?;
        if let Some(last) = failures.pop() {
            catalog.save(backup).await?;
            failures.iter().for_each(|it| eprintln!("trunkline: {it}"));
            return Err(Failure::world(format!(
                "no generation was made, and the earlier ones are kept: {last}"
            )));
        }
        catalog.resumed = Some(changes.resumption);
        catalog.save(backup).await?;

        let (mut generation, jump) = Generation::after(generations.last(), catalog.run, self.began_at);
        if let Some(jump) = jump {
            let hours = jump.0 / 3_600_000;
            eprintln!(
                "trunkline: {hours} hours since the last backup may be a jump of the clock, and do not count for backup.keep_days"
            );
        }
        let included = StoreName::ALL.into_iter().filter(|it| self.stores.get(*it).is_some());
        (generation.point, generation.stores) = (point, included.map(|it| catalog.totals(it)).collect());
        backup.write(&generation.path(), &generation).await?;
        let (backed_up_at_ms, installation) =
            (Some(generation.point.at_ms), installation(self.stores.data.as_deref()));
        backup
            .write(MANIFEST, &Manifest { cluster: cluster.clone(), backed_up_at_ms, branch, installation })
            .await?;
        let deleted_count =
            Box::pin(self.prune(&mut catalog, (&generations, &generation), &changes.inventory)).await?;
        lock.check().await?;
        catalog.save(backup).await?;
        if everything {
            backup.remove(CHECK_FAILED).await?;
        }

        let mut rows = vec![vec!["records of the logs".to_owned(), generation.record_count().to_string()]];
        rows.extend(generation.stores.iter().map(|it| {
            let name = if it.name == "keys" { "the key store" } else { it.name.as_str() };
            vec![format!("files of {name}"), it.file_count.to_string()]
        }));
        print!("{}", table::render(&["in the backup", "count"], &rows));
        if self.stores.get(StoreName::Recordings).is_none() {
            println!("{NO_RECORDINGS}");
        }
        println!("generation {}; deleted {deleted_count} erased or expired copies", generation.id());
        println!("{} has cluster {cluster} up to {}", backup.name, Timestamp(generation.point.at_ms));
        Ok(())
    }
}
