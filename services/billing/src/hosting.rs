//! Billing's part in the hosting of a cell's store ([`DatabaseHost`]).
//!
//! The old store keeps answering and pricing during a rebuild. The logs are the source of truth: nothing is copied from the old
//! store.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use trunkline_billing_rules::{Terms, unwritten};
use trunkline_model::facts::{BillingFact, LogFact as _};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::files::write_atomically;
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::database::DatabaseFile;
use trunkline_runtime_host::database::admin::{
    DatabaseAdmin, DatabaseFailure, DatabaseSummary, ServedDatabase, is_rebuilding, request_rebuild,
};
use trunkline_runtime_host::database::host::{DatabaseHost, DatabaseService, DatabaseSpec};
use trunkline_runtime_host::platform::Platform;

use crate::figures::Figures;
use crate::inputs::{Ends, Inputs};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::price::{waiting_of, written};
use crate::store::{DatabaseError, LedgerSchema, OpenWork, Store, closed_path, ledger_path, summarise};
use crate::terms::CellTerms;
use crate::view::SharedView;

/// The store is copied after so many new records.
const COPY_EVERY_COUNT: u64 = 100_000;

/// In a cluster of several cells, the copy `billing` may be that of an earlier release, with all cells.
fn copy_name(cell: Cell, cell_count: u32) -> String {
    if cell_count == 1 { "billing".to_owned() } else { format!("billing-{cell}") }
}

/// Prepares the host of a cell's store at `path`.
pub(crate) async fn host(
    platform: &Platform,
    shutdown: &Shutdown,
    cell: Cell,
    path: PathBuf,
    health: Component,
) -> DatabaseHost {
    let spec = DatabaseSpec {
        path,
        cell: Some(cell),
        copy_name: copy_name(cell, platform.log.cell_count()),
        copy_every_count: COPY_EVERY_COUNT,
        checkpoint_every: Duration::from_secs(1),
        health: health.clone(),
        rebuild_health: health,
    };
    DatabaseHost::prepare::<LedgerSchema>(platform, shutdown, spec).await
}

/// Answers `trunkline verify` and `trunkline rebuild` for the open cells.
pub(crate) fn admin(platform: &Platform, view: &SharedView) -> DatabaseAdmin {
    let (ledgers, view) =
        (OpenLedgers { data_dir: platform.data_dir.clone(), view: view.clone() }, view.clone());
    let files = move || {
        let view = view.lock();
        let named = view.stores.iter().map(|(cell, it)| (it, copy_name(*cell, view.cell_count)));
        // Cell 0 keeps its first name while it stays open after cells were added.
        let first =
            view.stores.get(&Cell(0)).filter(|_| view.cell_count > 1).map(|it| (it, copy_name(Cell(0), 1)));
        named.chain(first).map(|(store, name)| (store.path().to_owned(), name)).collect()
    };
    DatabaseAdmin::of_cells::<LedgerSchema>(platform, files, ledgers)
}

struct OpenLedgers {
    data_dir: PathBuf,
    view: SharedView,
}

impl OpenLedgers {
    /// The open stores and the number of all cells, or why a store is not open yet.
    fn stores(&self) -> Result<(Vec<Store>, u32), String> {
        let view = self.view.lock();
        match view.behind().filter(|(cell, _)| !view.stores.contains_key(cell)) {
            Some((cell, reason)) => Err(format!("cell {cell}: {reason}")),
            None => Ok((view.stores.values().cloned().collect(), view.cell_count)),
        }
    }
}

impl ServedDatabase for OpenLedgers {
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure> {
        let (stores, cell_count) = self.stores().map_err(DatabaseFailure::Unavailable)?;
        stores.iter().try_for_each(|it| it.check())?;
        Ok(summarise(&stores, cell_count)?)
    }

    fn request_rebuild(&self) -> Result<(), String> {
        let (stores, cell_count) = self.stores()?;
        for cell in (0..cell_count).map(Cell) {
            // Most cells have no such file.
            let _ = std::fs::remove_file(closed_path(&ledger_path(&self.data_dir, cell)));
        }
        stores.iter().try_for_each(|it| request_rebuild(it))
    }
}

pub(crate) struct HostedLedger {
    platform: Platform,
    view: SharedView,
    cell: Cell,
    store: Store,
    replaced_count: AtomicU64,
}

impl HostedLedger {
    pub fn new(platform: &Platform, view: &SharedView, cell: Cell, store: &Store) -> Self {
        let (platform, view, store) = (platform.clone(), view.clone(), store.clone());
        Self { platform, view, cell, store, replaced_count: AtomicU64::new(0) }
    }

    /// Counts the records of the input logs, and the items: one record of an import has hundreds of calls.
    fn input_count(&self) -> Option<u64> {
        let marks = self.store.open_work(self.cell).ok()?.unwrap_or_default().marks.0;
        let records = marks.iter().filter(|((_, of), _)| *of == self.cell).map(|(_, it)| it.position.0 + 1);
        Some(self.store.totals().ok()?.item_count + records.sum::<u64>())
    }
}

impl DatabaseService for HostedLedger {
    type Schema = LedgerSchema;
    type RebuildError = Stopped;
    const WHILE_UNWRITABLE: &'static str = "billing waits";

    fn file(&self) -> DatabaseFile<LedgerSchema> {
        DatabaseFile::clone(&self.store)
    }

    fn record_count(&self) -> Option<u64> {
        // A store that is being replaced may be damaged. Its successor is copied at once.
        if is_rebuilding(self.store.path()) || self.view.lock().role(self.cell).is_none() {
            return None;
        }
        Some(self.replaced_count.load(Ordering::Relaxed) + self.input_count()?)
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError> {
        let store = &self.store;
        let synced = store.run(|store| store.sync()).await;
        if synced.is_err() {
            // If this fails, the next checkpoint reports it.
            let _ = store.run(|store| store.reopen()).await;
        }
        synced
    }

    async fn rebuild(&self, path: &Path, progress: &Component) -> Result<(), Stopped> {
        let path = path.to_owned();
        let empty = move |_: &Store| {
            // Emptied and not removed, because the file says that a rebuild is under way.
            write_atomically(&path, b"").map_err(|error| DatabaseError::file(&path, error))?;
            Store::open_or_quarantine(&path)
        };
        let new = self.store.run(empty).await?;
        progress.ready_with(format!("is built anew: cell {}", self.cell));
        fold(&self.platform, &self.view, self.cell, &new).await?;
        new.run(|store| store.sync()).await?;
        new.close();
        Ok(())
    }

    /// Ends the store's sessions; the next tenure resumes from the new store.
    async fn switch(&self, rebuilt: &Path) -> Result<(), DatabaseError> {
        let rebuilt = rebuilt.to_owned();
        self.replaced_count.fetch_add(self.input_count().unwrap_or(COPY_EVERY_COUNT), Ordering::Relaxed);
        self.store.run(move |store| store.replace_with(&rebuilt)).await?;
        // The owner of an idle cell would notice only at its next save.
        drop(self.view.lock().refresh(self.cell));
        Ok(())
    }
}

/// Folds everything that a cell's owner has decided into a new store. Work that ended since is left for the owner to price.
async fn fold(platform: &Platform, view: &SharedView, cell: Cell, store: &Store) -> Result<(), Stopped> {
    let log = &platform.log;
    let mut ledger = LedgerLog::open(log, cell, store, "ledger").await?;
    if let Some(end) = log.end(BillingFact::LOG, cell).await? {
        ledger.read_to(end, |_| {}).await?;
    }
    let terms = CellTerms::open(log, view, &OpenWork::default()).await?;
    let mut inputs = Inputs::open(log, cell, OpenWork::default()).await?;
    if fold_inputs(cell, terms.get(), &mut inputs, &mut ledger, store).await? {
        let open_work = inputs.open_work(terms.mark());
        store.run(move |store| store.save_open_work(cell, open_work)).await?;
    }
    drop(Figures::open(log, cell, view, store).await);
    Ok(())
}

/// Reads the inputs as far as the owner has, and stores the work that has no price. Returns false at work for which the ledger
/// lacks an item, as when an earlier release missed it: the next owner must then read the inputs from their start.
async fn fold_inputs(
    cell: Cell,
    terms: &Terms,
    inputs: &mut Inputs,
    ledger: &mut LedgerLog,
    store: &Store,
) -> Result<bool, Stopped> {
    let mut ends =
        Ends { contacts: ledger.consumed(LogName::Contacts), agents: ledger.consumed(LogName::Agents) };
    while let Some(work) = inputs.batch_in_step(&mut ends).await? {
        inputs.meter.forget_ended(|_| false);
        let written = written(store, terms, &work).await?;
        if work.iter().any(|it| !unwritten(terms, it, &written).is_empty()) {
            return Ok(false);
        }
        let waiting = waiting_of(terms, cell, &work, &written, None);
        if !waiting.is_empty() {
            ledger.enter(Vec::new(), waiting).await?;
        }
    }
    if let Some(decided) = ledger.consumed(LogName::Campaigns) {
        // An attempt never waits for a price.
        while inputs.campaigns.next_to(decided).await?.is_some() {}
    }
    Ok(true)
}
