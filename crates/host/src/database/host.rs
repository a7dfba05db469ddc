//! The lifecycle of a database on disk.
//!
//! ```text
//! no file: download the newest copy ─► open ─► checkpoint, and copy to the archive under a lease ─► last checkpoint, close
//!                                               ▲                      │ damaged or outdated
//!                                               └── switch ◄── rebuild beside it, from the logs
//! ```
//! The old database answers during a rebuild. A copy only makes a start fast: without one, the service folds the logs.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use tokio::sync::Mutex;
use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_runtime::deadline;
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::database::{
    DatabaseError, DatabaseFile, FileCopies, LazyDownload, Schema, StoredCopy, UploadedCopy, are_logged,
    check_path, discard_unfinished, is_downloading, log_ends, rebuild_path,
};
use crate::owner::{ColdStandby, OwnerSpec, hold};
use crate::platform::Platform;
use crate::sources::Sources;

/// The pause after a failed checkpoint.
const CHECKPOINT_RETRY: Duration = Duration::from_secs(2);
const REBUILD_BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(5), Duration::from_secs(60));
/// The longest time between two checks whether a copy is due.
const COPY_CHECK_EVERY: Duration = Duration::from_secs(5);
/// The pause after a copy is so many times as long as the copy took.
const COPY_PAUSE_FACTOR: u32 = 20;
/// The TTL of the lease on copying. No request depends on copies.
const COPY_LEASE_TTL: Millis = Millis::from_secs(10);
/// How long the logs may take to show their ends. Without a limit, absent brokers would hold up a start.
const LOG_TIME_MAX: Duration = Duration::from_secs(30);

/// The part of hosting that depends on what a service keeps.
pub trait DatabaseService: Send + Sync + 'static {
    type Schema: Schema;
    type RebuildError: Error + Send;
    /// What the service does while its database cannot be written, for the log: `billing waits`.
    const WHILE_UNWRITABLE: &'static str;

    /// The database that currently serves queries.
    fn file(&self) -> DatabaseFile<Self::Schema>;

    /// How many records the database has folded; `None` while it is catching up, when an older copy is as good.
    fn record_count(&self) -> Option<u64>;

    /// Makes everything durable that was folded. After a failure it leaves the database ready for another attempt. The host runs one
    /// at a time, and never drops one.
    fn checkpoint(&self) -> impl Future<Output = Result<(), DatabaseError<Self::Schema>>> + Send;

    /// What [`DatabaseSpec::checkpoint_every`] is multiplied by at present.
    fn checkpoint_factor(&self) -> u32 {
        1
    }

    /// Resolves when a checkpoint is needed before its time. Cancel-safe.
    fn checkpoint_wanted(&self) -> impl Future<Output = ()> + Send {
        std::future::pending()
    }

    /// Housekeeping before a checkpoint, such as retention. It is skipped while the database cannot be written.
    fn maintain(&self) -> impl Future<Output = ()> + Send {
        std::future::ready(())
    }

    /// Copies the file on this disk. No checkpoint runs meanwhile.
    fn copy_to(&self, path: PathBuf) -> impl Future<Output = Result<(), DatabaseError<Self::Schema>>> + Send {
        let file = self.file();
        async {
            tokio::task::spawn_blocking(move || file.copy_to(&path))
                .await
                .unwrap_or(Err(DatabaseError::Panicked))
        }
    }

    /// Folds the logs into a new database at `path`, while checkpoints of the old one go on. `progress` takes remarks for the operator.
    fn rebuild(
        &self,
        path: &Path,
        progress: &Component,
    ) -> impl Future<Output = Result<(), Self::RebuildError>> + Send;

    /// Switches queries to the database at `rebuilt`. No checkpoint runs meanwhile. A failure ends the service.
    fn switch(&self, rebuilt: &Path) -> impl Future<Output = Result<(), DatabaseError<Self::Schema>>> + Send;
}

/// Where a database is, and how often it is written and copied.
pub struct DatabaseSpec {
    pub path: PathBuf,
    /// The cell whose logs it is folded from; `None` for all.
    pub cell: Option<Cell>,
    /// Names the copies in the archive; the host appends `.v<version>`.
    pub copy_name: String,
    /// A copy is made after so many new records.
    pub copy_every_count: u64,
    /// The time between checkpoints. A killed process folds at most so much again.
    pub checkpoint_every: Duration,
    /// Not ready while the database cannot be written.
    pub health: Component,
    /// Has a remark during a rebuild.
    pub rebuild_health: Component,
}

pub struct DatabaseHost {
    platform: Platform,
    shutdown: Shutdown,
    spec: DatabaseSpec,
    download: Option<Arc<LazyDownload>>,
}

impl DatabaseHost {
    /// Starts the download of the newest readable copy if there is no file. The service then opens the database, without waiting.
    pub async fn prepare<S: Schema>(platform: &Platform, shutdown: &Shutdown, spec: DatabaseSpec) -> Self {
        spec.health.ready();
        spec.rebuild_health.ready();
        let download = download::<S>(platform, &spec).await;
        Self { platform: platform.clone(), shutdown: shutdown.clone(), spec, download }
    }

    /// Checkpoints, copies and rebuilds the database until `serving` ends, then closes it and returns the output of `serving`.
    ///
    /// # Errors
    /// When a rebuilt database cannot replace the old one.
    pub async fn run<T: DatabaseService, O>(
        self,
        service: T,
        serving: impl Future<Output = O>,
    ) -> Result<O, DatabaseError<T::Schema>> {
        let (platform, shutdown) = (self.platform.clone(), self.shutdown.clone());
        let store = Arc::new(self.host(service));
        if platform.log.snapshots().is_some() {
            // One process at a time copies the database.
            let resource = format!("copies/{}", store.copy_name());
            let lease = OwnerSpec { resource, address: String::new(), ttl: COPY_LEASE_TTL };
            let store = Arc::clone(&store);
            shutdown.clone().spawn("copies", async move {
                let tenure = |_, _| store.copy_when_due().map(Err::<(), !>);
                hold(&platform, &lease, &shutdown, |_| {}, ColdStandby::begin, tenure).await;
            });
        }
        store.run(serving).await
    }

    /// The database of a service that has a lease of its own under which to copy it.
    pub(crate) fn host<T: DatabaseService>(self, service: T) -> HostedDatabase<T> {
        HostedDatabase {
            service: Arc::new(service),
            spec: self.spec,
            download: self.download,
            log: self.platform.log,
            busy: Arc::default(),
            copied_count: AtomicU64::new(0),
        }
    }
}

pub(crate) struct HostedDatabase<T> {
    service: Arc<T>,
    spec: DatabaseSpec,
    download: Option<Arc<LazyDownload>>,
    log: SharedLog,
    /// Held by the checkpoint, copy or switch that is under way.
    busy: Arc<Mutex<()>>,
    /// The record count of the last copy that this process made.
    copied_count: AtomicU64,
}

impl<T: DatabaseService> HostedDatabase<T> {
    /// As [`DatabaseHost::run`], without copies.
    pub async fn run<O>(&self, serving: impl Future<Output = O>) -> Result<O, DatabaseError<T::Schema>> {
        let output = tokio::select! {
            biased;
            output = serving => output,
            never = self.watch_download() => match never {},
            error = Box::pin(self.keep()) => return Err(error),
        };
        // The next start folds again what is not stored.
        if let Err(error) = self.checkpoint().await {
            tracing::warn!(reason = error_chain(&error), "{} is behind at the end", T::Schema::NAME);
        }
        self.service.file().close();
        Ok(output)
    }

    async fn watch_download(&self) -> ! {
        if let Some(download) = &self.download {
            download.damaged().await;
            self.service.file().rebuild().request();
        }
        std::future::pending().await
    }

    /// Runs one checkpoint, copy or switch at a time, each to its end. The blocking write of a dropped future goes on, so a lock
    /// that the caller held would let the next one overlap it.
    async fn exclusively<W>(&self, work: impl FnOnce(Arc<T>) -> W) -> Result<(), DatabaseError<T::Schema>>
    where
        W: Future<Output = Result<(), DatabaseError<T::Schema>>> + Send + 'static,
    {
        let busy = Arc::clone(&self.busy).lock_owned().await;
        let work = Box::pin(work(Arc::clone(&self.service)));
        let task = tokio::spawn(async move {
            let _busy = busy;
            work.await
        });
        task.await.unwrap_or(Err(DatabaseError::Panicked))
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError<T::Schema>> {
        self.exclusively(|service| async move { service.checkpoint().await }).await
    }

    /// Makes a copy on this disk and deletes it, for a service whose [`DatabaseService::copy_to`] checks the copy.
    pub async fn check(&self) -> Result<(), DatabaseError<T::Schema>> {
        if is_downloading(&self.spec.path) {
            return Ok(());
        }
        let copy = check_path(&self.spec.path);
        self.exclusively(|service| async move {
            let checked = service.copy_to(copy.clone()).await;
            let _ = std::fs::remove_file(copy);
            checked
        })
        .await
    }

    async fn keep(&self) -> DatabaseError<T::Schema> {
        loop {
            let rebuilt = rebuild_path(&self.spec.path);
            tokio::select! {
                never = self.checkpoints() => match never {},
                () = self.rebuild(&rebuilt) => {}
            }
            if let Err(error) =
                self.exclusively(|service| async move { service.switch(&rebuilt).await }).await
            {
                return error;
            }
            self.spec.health.ready();
            self.spec.rebuild_health.ready();
            tracing::info!("the new {} answers", T::Schema::NAME);
        }
    }

    async fn checkpoints(&self) -> ! {
        let (service, name, mut failing) = (&self.service, T::Schema::NAME, false);
        loop {
            if !failing {
                service.maintain().await;
            }
            match self.checkpoint().await {
                Ok(()) if failing => {
                    tracing::info!("{name} is written again");
                    self.spec.health.ready();
                    failing = false;
                }
                Ok(()) => {}
                Err(error) => {
                    let reason = error_chain(&error);
                    if !std::mem::replace(&mut failing, true) {
                        tracing::warn!(reason, "{name} cannot be written; {}", T::WHILE_UNWRITABLE);
                    }
                    self.spec.health.not_ready(reason);
                }
            }
            let pause = match failing {
                true => CHECKPOINT_RETRY,
                false => self.spec.checkpoint_every * service.checkpoint_factor(),
            };
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = service.checkpoint_wanted() => {}
            }
        }
    }

    /// Waits until a rebuild is requested, and ends when it is complete.
    async fn rebuild(&self, path: &Path) {
        let signal = self.service.file().rebuild().clone();
        signal.requested().await;
        let (name, progress, mut backoff) = (T::Schema::NAME, &self.spec.rebuild_health, REBUILD_BACKOFF);
        tracing::info!("{name} is built anew; the old one answers until then");
        while let Err(error) = self.service.rebuild(path, progress).await {
            let reason = error_chain(&error);
            tracing::warn!(reason, "{name} could not be built anew; the old one goes on answering");
            progress.ready_with(format!("could not be built anew: {reason}"));
            tokio::time::sleep(backoff.next_pause()).await;
        }
    }

    fn copy_name(&self) -> String {
        format!("{}.v{}", self.spec.copy_name, T::Schema::VERSION)
    }

    /// Copies the database to the archive after enough new records. The caller holds a lease.
    pub async fn copy_when_due(&self) -> ! {
        let Some(snapshots) = self.log.snapshots() else { std::future::pending::<!>().await };
        let (name, check_every) = (self.copy_name(), COPY_CHECK_EVERY.min(self.spec.checkpoint_every * 5));
        let (mut copies, mut pause) = (FileCopies::new(snapshots, &name), Duration::ZERO);
        loop {
            tokio::time::sleep(check_every.max(pause)).await;
            if is_downloading(&self.spec.path) {
                continue;
            }
            let count = self.service.record_count().unwrap_or(0);
            if count < self.copied_count.load(Ordering::Relaxed) + self.spec.copy_every_count {
                continue;
            }
            let began = Instant::now();
            match self.copy(&mut copies).await {
                Ok(UploadedCopy { byte_count: bytes, part_count, written_count }) => {
                    self.copied_count.store(count, Ordering::Relaxed);
                    tracing::info!(name, bytes, part_count, written_count, "copied a store");
                }
                Err(reason) => {
                    tracing::warn!(
                        name,
                        reason,
                        "store could not be copied; an empty disk takes longer to start"
                    );
                }
            }
            pause = began.elapsed() * COPY_PAUSE_FACTOR;
        }
    }

    /// Checkpoints wait only for the copy on this disk. The parts that changed are uploaded from there.
    async fn copy(&self, copies: &mut FileCopies) -> Result<UploadedCopy, String> {
        let local = self.spec.path.with_extension("copy");
        let target = local.clone();
        let mut partitions = Sources::all_cells(&self.log, &LogName::ALL);
        partitions.retain(|(_, cell)| self.spec.cell.is_none_or(|it| it == *cell));
        let uploading = async {
            let copied = self.exclusively(|service| async move { service.copy_to(target).await }).await;
            copied.map_err(|error| error_chain(&error))?;
            copies.upload(&local, in_time(log_ends(&self.log, partitions)).await?).await
        };
        let uploaded = Box::pin(uploading).await;
        // The next copy replaces it if it cannot be deleted now.
        let _ = std::fs::remove_file(&local);
        uploaded
    }
}

async fn in_time<T>(reading: impl Future<Output = Result<T, LogError>>) -> Result<T, String> {
    let read =
        deadline::timeout(LOG_TIME_MAX, reading).await.map_err(|_| "the logs did not answer in time")?;
    read.map_err(|error| error_chain(&error))
}

/// In doubt the copy is used: the service still compares its positions with the logs.
async fn is_of_lost_history(log: &SharedLog, copy: &StoredCopy, name: &str) -> bool {
    let logged = async { in_time(are_logged(log, copy.ends().await?)).await };
    !logged.await.unwrap_or_else(|reason| {
        tracing::warn!(name, reason, "copy of a store could not be compared with the logs");
        true
    })
}

async fn download<S: Schema>(platform: &Platform, spec: &DatabaseSpec) -> Option<Arc<LazyDownload>> {
    let path = &spec.path;
    // A cell can be closed and opened again while its copy still arrives.
    if let Some(running) = super::lazy_download::at(path) {
        return Some(running);
    }
    if let Err(error) = discard_unfinished(path) {
        tracing::warn!(path = %path.display(), %error, "could not remove an unfinished copy of a store");
    }
    let snapshots = platform.log.snapshots().filter(|_| !path.exists())?;
    for version in (S::VERSION_READ_MIN..=S::VERSION).rev() {
        let name = format!("{}.v{version}", spec.copy_name);
        let begun = async {
            let Some(copy) = StoredCopy::usable(&snapshots, &name).await? else { return Ok(None) };
            if is_of_lost_history(&platform.log, &copy, &name).await {
                tracing::warn!(
                    name,
                    "copy of a store has records that the logs lack; the logs are read again"
                );
                return Ok(None);
            }
            copy.download(path).map(Some)
        };
        match Box::pin(begun).await {
            Ok(Some(download)) => {
                tracing::info!(name, "store begins with a copy");
                return Some(download);
            }
            Ok(None) => {}
            Err(reason) => {
                tracing::warn!(name, reason, "copy of a store cannot be used; the logs are read again");
            }
        }
    }
    None
}
