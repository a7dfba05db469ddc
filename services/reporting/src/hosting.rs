//! Reporting's part in the hosting of a cell's store ([`DatabaseHost`]).
//!
//! If the store cannot be written, for example on a full disk, reports still come from the book and from what was stored before.
//! The book keeps the changes until the store takes them.

use std::path::Path;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::error_chain;
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime::health::{Component, Health};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::database::DatabaseFile;
use trunkline_runtime_host::database::admin::is_rebuilding;
use trunkline_runtime_host::database::host::{DatabaseHost, DatabaseService, DatabaseSpec};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::history::recoveries;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::book::ReportState;
use crate::catch_up::CatchUp;
use crate::configuration::SharedConfiguration;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::store::{DatabaseError, ReportSchema, RetentionDays, Store, day_of};
use crate::{ReportingConfig, ReportingError, rebuild, store_path};

/// How often the companies' retention is applied.
const RETENTION_EVERY: Duration = Duration::from_secs(600);

/// A checkpoint has a fixed cost, so the stores of up to this many cells share one rate of checkpoints.
const CHECKPOINT_SHARES_MAX: u32 = 8;

/// In a cluster of several cells, the copies `reporting` and `reporting-1` may be those of an earlier release, with all cells.
pub(crate) fn copy_name(cell: Cell, cell_count: u32) -> String {
    if cell_count == 1 { "reporting".to_owned() } else { format!("reporting-cell-{cell}") }
}

/// The health components of one cell.
pub(crate) struct CellHealth {
    pub folds: Component,
    store: Component,
    rebuild: Component,
}

impl CellHealth {
    /// Called once for each cell.
    pub fn new(health: &Health, cell: Cell) -> Self {
        let prefix = if cell == Cell(0) { "reporting".to_owned() } else { format!("reporting/{cell}") };
        let [folds, store, rebuild] =
            ["", "/store", "/rebuild"].map(|part| health.component(format!("{prefix}{part}").leak()));
        [&store, &rebuild].into_iter().for_each(Component::ready);
        Self { folds, store, rebuild }
    }

    pub fn clear(&self) {
        [&self.folds, &self.store, &self.rebuild].into_iter().for_each(Component::ready);
    }
}

pub(crate) async fn host(
    platform: &Platform,
    config: &ReportingConfig,
    tasks: &Shutdown,
    cell: Cell,
    health: &CellHealth,
) -> DatabaseHost {
    let spec = DatabaseSpec {
        path: store_path(&platform.data_dir, cell),
        cell: Some(cell),
        copy_name: copy_name(cell, platform.log.cell_count()),
        copy_every_count: config.copy_every_count,
        checkpoint_every: config.checkpoint_every(),
        health: health.store.clone(),
        rebuild_health: health.rebuild.clone(),
    };
    DatabaseHost::prepare::<ReportSchema>(platform, tasks, spec).await
}

/// Opens a cell's store. One with records that the cell's logs lack is replaced by an empty one.
pub(crate) async fn open(
    log: &SharedLog,
    cell: Cell,
    path: &Path,
) -> Result<(Store, ReportState), ReportingError> {
    let path = path.to_owned();
    let (store, book) = blocking(move || Store::open_or_quarantine(&path)).await?;
    if book.watermarks.iter().any(|((_, of), mark)| *of != cell || mark.foreign) {
        tracing::warn!(%cell, "report store is not of this cell alone; it is set aside and rebuilt");
    } else if is_ahead(log, &book).await? {
        tracing::warn!(%cell, "report store is ahead of the log; it is set aside and rebuilt");
    } else {
        return Ok((store, book));
    }
    drop(book);
    Ok(blocking(move || store.begin_anew()).await?)
}

/// Whether a book was folded from records that the logs lack.
pub(crate) async fn is_ahead(log: &SharedLog, book: &ReportState) -> Result<bool, LogError> {
    let recoveries = if book.watermarks.is_empty() { Vec::new() } else { recoveries(log).await? };
    for ((name, cell), watermark) in &book.watermarks {
        let known = cell.0 < log.cell_count();
        let end = if known { log.end(*name, *cell).await? } else { None };
        let lost =
            recoveries.iter().any(|it| it.outdates(*name, *cell, watermark.position, &watermark.fence));
        if lost || end < Some(watermark.position) {
            tracing::info!(log = %name, %cell, stored = %watermark.position, "the log lacks a record of the report store");
            return Ok(true);
        }
    }
    Ok(false)
}

pub(crate) struct HostedReports {
    pub platform: Platform,
    pub cell: Cell,
    pub configuration: SharedConfiguration,
    /// Ends when the cell is closed.
    pub tasks: Shutdown,
    pub component: Component,
    /// Shared with all request handlers. Its content is replaced together with the store.
    pub book: SharedBook,
    pub active: Mutex<ActiveStore>,
}

/// The store that answers, with the tasks that fold into its book.
pub(crate) struct ActiveStore {
    store: Store,
    catch_up: CatchUp,
    /// `None` during a switch.
    folds: Option<Folds>,
    /// When retention was applied last, how many erasures with it, and whether the process had the agreed time.
    retention_applied: Option<(Instant, (usize, bool))>,
    /// The records of the stores that it has replaced.
    replaced_count: u64,
}

impl ActiveStore {
    pub fn new(store: Store, catch_up: CatchUp, folds: Folds) -> Self {
        Self { store, catch_up, folds: Some(folds), retention_applied: None, replaced_count: 0 }
    }
}

impl HostedReports {
    fn store(&self) -> Store {
        self.active.lock().store.clone()
    }

    fn catch_up(&self) -> CatchUp {
        self.active.lock().catch_up.clone()
    }

    /// Applies the recorded erasures, and retention if the process has the `agreed` time.
    async fn apply_retention(&self, agreed: Option<AgreedTime>) -> Result<(), DatabaseError> {
        let kept = |agreed| self.configuration.get().kept(self.platform.clock.now(), agreed);
        let mut companies = agreed.map(kept).unwrap_or_default();
        for erasure in self.platform.keys.erasures() {
            if let Some(company_id) = erasure.company_id.parse().ok().filter(|_| erasure.everyone) {
                let callers_since = Some(day_of(Timestamp(erasure.erased_at_ms)));
                companies.push((company_id, RetentionDays { callers_since, contacts_since: None }));
            }
            let store = self.store();
            blocking(move || store.forget_erased(&erasure)).await?;
        }
        for (company_id, kept) in companies {
            let mut more = true;
            while more {
                let (store, company_id) = (self.store(), company_id.clone());
                more = blocking(move || store.forget(&company_id, kept)).await?;
            }
        }
        Ok(())
    }
}

impl DatabaseService for HostedReports {
    type Schema = ReportSchema;
    type RebuildError = ReportingError;
    const WHILE_UNWRITABLE: &'static str = "what is new is kept in memory";

    fn file(&self) -> DatabaseFile<ReportSchema> {
        self.store().file
    }

    fn record_count(&self) -> Option<u64> {
        // A store that is being replaced may be damaged. Its successor is copied at once.
        let file = self.file();
        let replaced_count = self.active.lock().replaced_count;
        let sound = self.catch_up().progress().is_none() && !file.outdated() && !is_rebuilding(file.path());
        sound.then(|| replaced_count + self.book.lock().record_count())
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError> {
        store_now(&self.book).await
    }

    /// A store that catches up keeps the full rate: only a checkpoint frees the memory of ended contacts.
    fn checkpoint_factor(&self) -> u32 {
        if self.book.is_current() { self.platform.log.cell_count().min(CHECKPOINT_SHARES_MAX) } else { 1 }
    }

    async fn checkpoint_wanted(&self) {
        self.book.checkpoint_wanted().await;
    }

    async fn maintain(&self) {
        // The limits are in the directory, which is folded again at each start.
        if !self.configuration.is_current() || self.catch_up().progress().is_some() {
            return;
        }
        let agreed = self.platform.clock.agreed();
        let inputs = (self.platform.keys.erasures().len(), agreed.is_some());
        let applied = |(at, then): (Instant, _)| at.elapsed() < RETENTION_EVERY && then == inputs;
        if self.active.lock().retention_applied.is_some_and(applied) {
            return;
        }
        self.active.lock().retention_applied = Some((Instant::now(), inputs));
        if let Err(error) = self.apply_retention(agreed).await {
            tracing::warn!(
                reason = error_chain(&error),
                "what companies no longer keep is not forgotten yet"
            );
        }
    }

    async fn rebuild(&self, path: &Path, progress: &Component) -> Result<(), ReportingError> {
        self.catch_up().done().await;
        progress.ready_with("begins");
        rebuild::build(&self.platform, self.cell, &self.tasks, path, progress).await
    }

    async fn switch(&self, rebuilt: &Path) -> Result<(), DatabaseError> {
        let folds = self.active.lock().folds.take();
        if let Some(folds) = folds {
            folds.stop().await;
        }
        // The old store answers from its open file until the new one is loaded.
        let (rebuilt, path) = (rebuilt.to_owned(), self.file().path().to_owned());
        let old_count = self.book.lock().record_count();
        let (shared, partitions) = (self.book.clone(), partitions(self.cell));
        let store = blocking(move || {
            let _writer = shared.writer();
            rename_into_place(&rebuilt, &path).map_err(|error| DatabaseError::file(&path, error))?;
            let (store, mut book) = Store::open_or_quarantine(&path)?;
            book.follow(partitions);
            *shared.lock() = book;
            Ok(store)
        })
        .await?;
        self.file().close();
        let catch_up = CatchUp::beside(self.component.clone(), partitions);
        let folds = Folds::begin(&self.platform, &self.tasks, &self.book, &catch_up);
        let mut active = self.active.lock();
        let replaced_count = active.replaced_count + old_count;
        *active = ActiveStore { replaced_count, ..ActiveStore::new(store, catch_up, folds) };
        Ok(())
    }
}

pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, DatabaseError> + Send + 'static,
) -> Result<T, DatabaseError> {
    tokio::task::spawn_blocking(work).await.unwrap_or(Err(DatabaseError::Panicked))
}

/// Writes a checkpoint of the book's changes, and wakes the folds that wait for it.
///
/// # Errors
/// When the store cannot be written; the book keeps the changes.
pub(crate) async fn store_now(book: &SharedBook) -> Result<(), DatabaseError> {
    let changed = book.clone();
    let written = blocking(move || write_changes(&changed)).await;
    book.checkpoint_over();
    written
}

fn write_changes(book: &SharedBook) -> Result<(), DatabaseError> {
    let _writer = book.writer();
    let Some(store) = book.lock().store().cloned() else { return Ok(()) };
    loop {
        let Some(checkpoint) = book.lock().checkpoint() else { return Ok(()) };
        let applied = store.apply(&checkpoint).inspect_err(|_| {
            book.lock().refused = true;
            // If this fails, the next checkpoint reports it.
            let _ = store.file.reopen();
        })?;
        let mut book = book.lock();
        // A repeated checkpoint lacks what was folded since its first attempt.
        let more = book.crowded || book.refused;
        book.stored(&checkpoint, &applied);
        if !more {
            return Ok(());
        }
    }
}
