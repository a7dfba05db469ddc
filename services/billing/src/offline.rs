//! Billing without leases or RPCs: prices one cell, to measure how fast that is, and reads a stopped process's ledger.

use std::path::Path;
use std::time::Duration;

use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_runtime_host::database::admin::DatabaseSummary;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

use crate::BillingError;
use crate::ledger_log::{LedgerLog, Stopped};
use crate::owner::own;
use crate::store::{DatabaseError, Store, summarise, unpriced_of};
use crate::view::SharedView;

/// The ledger's totals once all priceable work is priced.
#[derive(Debug, Clone, Copy)]
pub struct Priced {
    pub item_count: u64,
    pub waiting_count: u64,
}

/// Prices everything in the logs of the first cell under an unused epoch, resuming from the store at `path`.
pub async fn price_all(platform: &Platform, path: &Path, epoch: Epoch) -> Result<Priced, BillingError> {
    let path = path.to_owned();
    let store = tokio::task::spawn_blocking(move || Store::open_or_quarantine(&path)).await??;
    let view = SharedView::of_one_cell(store.clone(), platform.health.component("billing"));
    let session = store.session();
    let mut owner = std::pin::pin!(own(platform, Cell(0), epoch, &view, &session));
    loop {
        tokio::select! {
            ended = &mut owner => {
                ended.map_err(|error| BillingError::Offline(error.to_string()))?;
                break;
            }
            () = tokio::time::sleep(Duration::from_millis(100)) => {
                store.run(|store| store.sync()).await?;
                if view.lock().behind().is_none() {
                    break;
                }
            }
        }
    }
    let unpriced = unpriced_of(store.run(|store| store.unpriced_rows(None)).await?);
    let item_count = store.run(Store::totals).await?.item_count;
    Ok(Priced { item_count, waiting_count: unpriced.all().map(|(.., count)| count.work_count).sum() })
}

/// What a ledger knows of issued documents.
#[derive(Debug, Clone)]
pub struct Series {
    pub last_numbers: Vec<(String, u64)>,
    /// How many records of the partition with the documents it has read.
    pub record_count: u64,
}

/// Reads the ledger of a stopped process, for a recovery. Blocks.
///
/// # Errors
/// When the file is missing, damaged or in use.
pub fn read_series(path: &Path) -> Result<Series, BillingError> {
    std::fs::metadata(path).map_err(|error| DatabaseError::file(path, error))?;
    let store = Store::open(path)?;
    let mut record_count = 0;
    for fold in ["ledger", "documents"] {
        let read = store.read_to(fold, LogName::Billing, Cell(0))?;
        record_count = record_count.max(read.map_or(0, |it| it.mark.position.0 + 1));
    }
    Ok(Series { last_numbers: store.last_numbers()?, record_count })
}

/// Reads a copy of a stopped process's ledger, and may change or move it. `None` when it has records that `log` lacks, so that the next
/// start sets it aside.
pub async fn summary_of_file(log: &SharedLog, path: &Path) -> Result<Option<DatabaseSummary>, BillingError> {
    let (path, cell_count) = (path.to_owned(), log.cell_count());
    let store = tokio::task::spawn_blocking(move || Store::open(&path)).await??;
    for cell in (0..cell_count).map(Cell) {
        match LedgerLog::open(log, cell, &store, "ledger").await {
            Ok(_) => {}
            Err(Stopped::Store(DatabaseError::Replaced)) => return Ok(None),
            Err(Stopped::Store(error)) => return Err(error.into()),
            Err(Stopped::Log(error)) => return Err(error.into()),
        }
    }
    Ok(Some(store.run(move |store| summarise(std::slice::from_ref(store), cell_count)).await?))
}
