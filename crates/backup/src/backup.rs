//! `trunkline backup`: copies the logs, and what their facts refer to, while the cluster runs.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::DirBuilderExt as _;
use std::time::Duration;

use clap::{Args, Subcommand};
use trunkline_model::stores::ADDRESSES;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::table;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Archiver, RecoveryPoint};
use trunkline_runtime_places::{Deletion, PARTIAL_AGE_MAX, folder};
use trunkline_runtime_stores::StoreKind;

use super::catalog::{Catalog, VERSIONS};
use super::erasures::Erasures;
use super::generations::{Backup, Generation, MANIFEST, Manifest, VERIFIED, Verified};
use super::identity::{Identities, refused};
use super::inventory::{Inventory, UPLOAD_TIME_MAX};
use super::lock::BackupLock;
use super::restore::repair;
use super::stores::{
    CHANGE_TOKEN, FILES, FILES_FOLDER, NO_RECORDINGS, Revisions, Store, StoreName, Stores, UNFINISHED,
};
use super::verify::BackupVerifyArgs;
use super::{ClusterArgs, ClusterSettings, Timeout, failed_at, journal_failed};

/// How often a store is listed at most while its files change.
const PASS_COUNT_MAX: usize = 5;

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

/// `check_invariants` gets the logs that `backup verify` has restored.
pub async fn run(
    args: BackupArgs,
    check_invariants: impl AsyncFnOnce(&SharedLog) -> Result<(), Failure>,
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
    let log = settings.log.open_to_read(&args.cluster.data).await?;
    let cluster = settings.log.cluster_of_log(&args.cluster.data).await?;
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
    backup.place.check_writes().await.map_err(failed_at(&backup.name))?;
    let lock = BackupLock::take(&backup).await?;
    let run = BackupRun { backup, settings, log, cluster, stores, given_up: args.accept_loss };
    let made = Box::pin(run.make(&lock)).await;
    lock.release().await;
    made?;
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
    /// The stores whose missing files the operator gives up.
    pub given_up: Vec<StoreName>,
}

impl BackupRun {
    /// Nothing is deleted before the generation is written, so a run that fails or is killed only adds to the backup.
    pub(super) async fn make(&self, lock: &BackupLock) -> Result<(), Failure> {
        let Self { backup, cluster, .. } = self;
        let generations = backup.generations().await?;
        let last_good = generations.last().map_or(0, |it| it.run);
        let mut catalog = Catalog::load(backup, last_good).await?;
        backup.check_cluster(&catalog.cluster, cluster)?;
        catalog.cluster.clone_from(cluster);
        let run = catalog.begin_run();

        self.remove_partial().await?;
        let point = self.copy_logs().await?;
        // Before the stores are listed, so that each file that it names was written by then.
        let identities = Identities::read(&self.log, cluster).await?;
        let inventory = self.inventory().await?;
        inventory.erasures.damage().for_each(|sentence| eprintln!("trunkline: {sentence}"));
        let mut failures = Vec::new();
        for name in StoreName::ALL {
            let copied =
                Box::pin(self.copy_store(name, &mut catalog, last_good, &identities, &inventory)).await;
            if let Err(failure) = copied {
                // If the backup's own place has fallen silent, the other stores need not be waited for.
                lock.check().await.inspect_err(|_| eprintln!("trunkline: {}", failure.message))?;
                failures.push(failure.message);
            }
        }
        lock.check().await?;
        catalog.save(backup).await?;
        if let Some(last) = failures.pop() {
            failures.iter().for_each(|it| eprintln!("trunkline: {it}"));
            return Err(Failure::world(format!(
                "no generation was made, and the earlier ones are kept: {last}"
            )));
        }

        let included = StoreName::ALL.into_iter().filter(|it| self.stores.get(*it).is_some());
        let generation = Generation { run, point, stores: included.map(|it| catalog.totals(it)).collect() };
        backup.write(&generation.path(), &generation).await?;
        let manifest = Manifest { cluster: cluster.clone(), backed_up_at_ms: Some(generation.point.at_ms) };
        backup.write(MANIFEST, &manifest).await?;
        let deleted_count = self.prune(&mut catalog, &generations, &inventory).await?;
        if deleted_count > 0 {
            lock.check().await?;
            catalog.save(backup).await?;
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

    /// Deletes what killed runs left, which may be copies of keys that were erased since.
    async fn remove_partial(&self) -> Result<(), Failure> {
        let (place, failed) = (&self.backup.place, failed_at(&self.backup.name));
        // Only the holder of the lock writes copies. Services may be writing the journal.
        for folder in StoreName::ALL.map(StoreName::folder).into_iter().chain([FILES_FOLDER, VERSIONS]) {
            place.remove_partial(folder, Duration::ZERO).await.map_err(&failed)?;
        }
        place.remove_partial("", PARTIAL_AGE_MAX).await.map_err(failed)
    }

    async fn protect_files(&self) -> Result<(), Failure> {
        for folder in [FILES_FOLDER.to_owned(), format!("{VERSIONS}/{FILES_FOLDER}")] {
            self.backup.place.make_private(&folder).await.map_err(failed_at(&self.backup.name))?;
        }
        Ok(())
    }

    /// Copies the logs, the invoice numbers and the journal.
    async fn copy_logs(&self) -> Result<RecoveryPoint, Failure> {
        let (copy, to, section) = (self.backup.archive(&self.cluster), &self.backup.name, &self.settings.log);
        Box::pin(repair(&self.log, &copy, to)).await?;
        let archiver = Archiver::new(self.log.clone(), copy.clone(), Clock::system(), section.kept());
        if let Some(error) = archiver.sync().await.first() {
            let advice = "if the cluster was recovered since, begin a backup in another place";
            return Err(Failure::world(format!("the backup is incomplete: {error}; {advice}")));
        }
        let point = archiver
            .recovery_point()
            .ok_or_else(|| Failure::world(format!("another backup is being written to {to}")))?;
        if let Some(archive) = section.archive(&self.cluster) {
            for (seller, number) in archive.reserved_numbers().await.map_err(failed_at(&section.archive))? {
                copy.reserve_number(&seller, number).await.map_err(failed_at(to))?;
            }
        }
        let journals = self.settings.journals(&self.cluster)?;
        if journals.is_empty() {
            eprintln!(
                "trunkline: the cluster has no journal, so a restore undoes the erasures and opt-outs since this backup; set backup.place"
            );
        }
        for journal in journals {
            journal.copy_to(&copy.journal()).await.map_err(journal_failed)?;
        }
        Ok(point)
    }

    async fn inventory(&self) -> Result<Inventory, Failure> {
        let mut erasures = Erasures::default();
        // A key store that is away fails the run when its turn comes, after the other stores were copied.
        drop(self.stores.read_erasures(&mut erasures).await);
        for journal in self.settings.journals(&self.cluster)? {
            erasures.read_journal(&journal).await?;
        }
        erasures.read_backup(&self.backup, &self.cluster).await?;
        Box::pin(Inventory::read(&self.log, erasures)).await
    }

    /// Copies a store, unless it is not the cluster's, and fails if it lacks something.
    async fn copy_store(
        &self,
        name: StoreName,
        catalog: &mut Catalog,
        last_good: i64,
        identities: &Identities,
        inventory: &Inventory,
    ) -> Result<(), Failure> {
        let earlier: BTreeSet<String> =
            catalog.select(name.folder(), last_good).into_keys().map(str::to_owned).collect();
        let mut uploaded_until = Timestamp(0);
        if let Some(store) = self.stores.get(name) {
            uploaded_until = Timestamp(catalog.run) - UPLOAD_TIME_MAX;
            identities.check(store).await?;
            // A wrong master key in the data directory would in time replace the right one in the backup.
            if name == StoreName::Keys
                && store.is_local()
                && !store.is_absent()
                && let Ok(keys) = self.stores.open_keys()
            {
                keys.check_fingerprints(identities.named(store)).await.map_err(refused)?;
            }
            // Before and after: a rotation may replace the master key meanwhile.
            self.copy_files(name, catalog).await?;
            self.copy_objects(store, catalog).await?;
            self.copy_files(name, catalog).await?;
        }
        let mut missing =
            inventory.missing(name, catalog.seen(name.folder()).into_keys(), &earlier, uploaded_until);
        let key_file = name.key_file().filter(|file| {
            self.stores.get(name).is_some_and(Store::is_local)
                && catalog.select(FILES_FOLDER, last_good).contains_key(file)
                && !catalog.seen(FILES_FOLDER).contains_key(file)
        });
        missing.extend(key_file.map(str::to_owned));
        missing.retain(|it| !catalog.is_given_up(name, it));
        if !missing.is_empty() {
            // They may have been erased while the store was copied.
            let now = self.inventory().await?;
            missing.retain(|it| !now.explains(name, it));
        }
        let Some(first) = missing.first() else { return Ok(()) };
        if self.given_up.contains(&name) {
            println!("given up: {} files of {name}, such as {first}", missing.len());
            catalog.give_up(name, missing);
            return Ok(());
        }
        Err(Failure::world(format!(
            "the store of {name} lacks {} files that were neither erased nor expired, such as {first}; check {}, bring them back with \
             `trunkline recover --only {name}`, or give them up with `trunkline backup --accept-loss {name}`",
            missing.len(),
            name.setting(),
        )))
    }

    async fn copy_objects(&self, store: &Store, catalog: &mut Catalog) -> Result<(), Failure> {
        let name = store.name;
        for pass in 1..=PASS_COUNT_MAX {
            let mut files = store.walk().await?;
            if files.contains_key(UNFINISHED) {
                return Err(Failure::world(format!(
                    "the store of {name} is half restored; run `trunkline recover` again"
                )));
            }
            files.remove(CHANGE_TOKEN);
            let copied = catalog.copy(&self.backup, (name.folder(), &*store.place), files).await;
            let complete = copied.map_err(|error| Failure::world(format!("a file of {name}: {error}")))?;
            // A key tree changes its name with each revision, so one listing may have neither name.
            if name != StoreName::Keys || (complete && pass > 1) {
                break;
            }
        }
        Ok(())
    }

    /// Copies the key of a store of an all-in-one process, and the process's id.
    async fn copy_files(&self, store: StoreName, catalog: &mut Catalog) -> Result<(), Failure> {
        let (Some(data), Some(key_file)) = (&self.stores.data, store.key_file()) else { return Ok(()) };
        let files = BTreeMap::from([FILES[0], key_file].map(|name| (name.to_owned(), String::new())));
        self.protect_files().await?;
        catalog
            .copy(&self.backup, (FILES_FOLDER, &*folder(data, Deletion::Optional)), files)
            .await
            .map_err(failed_at(key_file))?;
        self.protect_files().await
    }

    /// Deletes the expired generations, the copies that only they had, the copies of erased files, and those of recordings
    /// from before their masking. Returns the number of copies.
    pub(super) async fn prune(
        &self,
        catalog: &mut Catalog,
        older: &[Generation],
        inventory: &Inventory,
    ) -> Result<usize, Failure> {
        let run = catalog.run;
        let first_kept = run - i64::from(self.settings.backup.keep_days) * Millis::DAY.0;
        for generation in older.iter().filter(|it| it.run < first_kept) {
            self.backup.remove(&generation.path()).await?;
        }
        let mut count =
            catalog.prune(&self.backup, FILES_FOLDER, |_, copy| copy.last_run < first_kept).await?;
        let mut addresses = BTreeSet::new();
        for (path, copies) in
            catalog.below(StoreName::Messages.folder()).filter(|(path, _)| path.starts_with(ADDRESSES))
        {
            for copy in copies.iter().filter(|it| it.last_run < run) {
                // One that cannot be read expires.
                if copy.read(&self.backup).await.is_ok_and(|it| inventory.erasures.cover_address(path, &it)) {
                    addresses.insert(copy.name.clone());
                }
            }
        }
        for name in StoreName::ALL {
            let newest = Revisions::of(catalog.seen(name.folder()).into_keys());
            let seen = catalog.seen(name.folder());
            let unmasked: BTreeSet<String> = catalog
                .below(name.folder())
                .filter(|(path, _)| seen.contains_key(path))
                .flat_map(|(path, copies)| {
                    copies.iter().filter(move |it| inventory.may_be_unmasked(name, path, it))
                })
                .map(|it| it.name.clone())
                .collect();
            let pruned = catalog.prune(&self.backup, name.folder(), |path, copy| {
                copy.last_run < first_kept
                    || newest.supersede(path)
                    || addresses.contains(&copy.name)
                    || (copy.last_run < run
                        && (unmasked.contains(&copy.name)
                            || inventory.is_erased(name, path)
                            || inventory.erasures.change(name, path)))
            });
            count += pruned.await?;
        }
        Ok(count)
    }
}
