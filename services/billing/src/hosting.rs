//! Billing's part in the hosting of its store ([`DatabaseHost`]).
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
    DatabaseFailure, DatabaseSummary, ServedDatabase, is_rebuilding, request_rebuild,
};
use trunkline_runtime_host::database::host::{DatabaseHost, DatabaseService, DatabaseSpec};
use trunkline_runtime_host::platform::Platform;

use crate::figures::Figures;
use crate::inputs::{Ends, Inputs};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::price::{waiting_of, written};
use crate::store::{DatabaseError, LedgerSchema, OpenWork, Store};
use crate::terms::CellTerms;
use crate::view::SharedView;

pub(crate) const COPY_NAME: &str = "billing";
/// The store is copied after so many new records.
const COPY_EVERY_COUNT: u64 = 100_000;

/// Prepares the host of the store at `path`.
pub(crate) async fn host(platform: &Platform, shutdown: &Shutdown, path: PathBuf) -> DatabaseHost {
    let health = platform.health.component("billing/store");
    let spec = DatabaseSpec {
        path,
        cell: None,
        copy_name: COPY_NAME.to_owned(),
        copy_every_count: COPY_EVERY_COUNT,
        checkpoint_every: Duration::from_secs(1),
        health: health.clone(),
        rebuild_health: health,
    };
    DatabaseHost::prepare::<LedgerSchema>(platform, shutdown, spec).await
}

pub(crate) struct HostedLedger {
    platform: Platform,
    view: SharedView,
    replaced_count: AtomicU64,
}

impl HostedLedger {
    pub fn new(platform: &Platform, view: &SharedView) -> Self {
        Self { platform: platform.clone(), view: view.clone(), replaced_count: AtomicU64::new(0) }
    }

    fn store(&self) -> Store {
        self.view.lock().store.clone()
    }

    /// Counts the records of the input logs: one record of billing's own log can price thousands of calls.
    fn input_count(&self) -> Option<u64> {
        let (store, mut count) = (self.store(), 0);
        for cell in (0..self.platform.log.cell_count()).map(Cell) {
            let marks = store.open_work(cell).ok()?.unwrap_or_default().marks.0;
            count +=
                marks.iter().filter(|((_, of), _)| *of == cell).map(|(_, it)| it.position.0 + 1).sum::<u64>();
        }
        Some(count)
    }
}

impl ServedDatabase for HostedLedger {
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure> {
        let store = self.store();
        store.check()?;
        Ok(store.rebuild().watch(store.summary(self.platform.log.cell_count()))?)
    }

    fn request_rebuild(&self) -> Result<(), String> {
        request_rebuild(&self.file())
    }
}

impl DatabaseService for HostedLedger {
    type Schema = LedgerSchema;
    type RebuildError = Stopped;
    const WHILE_UNWRITABLE: &'static str = "billing waits";

    fn file(&self) -> DatabaseFile<LedgerSchema> {
        DatabaseFile::clone(&self.store())
    }

    fn record_count(&self) -> Option<u64> {
        // A store that is being replaced may be damaged. Its successor is copied at once.
        if is_rebuilding(self.store().path()) || self.view.lock().behind().is_some() {
            return None;
        }
        Some(self.replaced_count.load(Ordering::Relaxed) + self.input_count()?)
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError> {
        let store = self.store();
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
        let new = self.store().run(empty).await?;
        for cell in (0..self.platform.log.cell_count()).map(Cell) {
            progress.ready_with(format!("is built anew: cell {cell}"));
            fold(&self.platform, &self.view, cell, &new).await?;
        }
        new.run(|store| store.sync()).await?;
        new.close();
        Ok(())
    }

    /// Ends the owners' store sessions; their next tenures resume from the new store.
    async fn switch(&self, rebuilt: &Path) -> Result<(), DatabaseError> {
        let rebuilt = rebuilt.to_owned();
        self.replaced_count.fetch_add(self.input_count().unwrap_or(COPY_EVERY_COUNT), Ordering::Relaxed);
        self.store().run(move |store| store.replace_with(&rebuilt)).await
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
