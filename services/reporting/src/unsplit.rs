//! The one store that earlier releases kept for all cells. It goes on folding and answering while the cells' own stores are built
//! from the logs, and is deleted then. Its rows cannot be divided: agents' time and audio quality do not name their cell.

use std::path::Path;
use std::time::Duration;

use trunkline_model::vocabulary::Cell;
use trunkline_runtime::error_chain;
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::database::{discard_unfinished, quarantine};
use trunkline_runtime_host::platform::Platform;

use crate::book::ReportState;
use crate::catch_up::CatchUp;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::{blocking, is_ahead, store_now};
use crate::open_books::UnsplitBook;
use crate::service::ReportingApi;
use crate::store::{DatabaseError, Store};
use crate::{ReportingConfig, ReportingError, STORE_FILE};

/// Where it is meanwhile, because cell 0 takes its name.
const UNSPLIT_FILE: &str = "reporting/unsplit.redb";
/// How often it is stored, and the cells are asked.
const CHECK_EVERY: Duration = Duration::from_secs(1);

/// Lets it answer, if there is one. Call this before a cell is opened.
pub(crate) async fn begin(
    platform: &Platform,
    config: &ReportingConfig,
    reports: &ReportingApi,
    shutdown: &Shutdown,
) -> Result<(), ReportingError> {
    let (data_dir, cell_count) = (platform.data_dir.clone(), platform.log.cell_count());
    if cell_count == 1 {
        return Ok(());
    }
    let path = data_dir.join(UNSPLIT_FILE);
    let Some(book) = blocking(move || open(&data_dir)).await? else { return Ok(()) };
    if is_ahead(&platform.log, &book).await? {
        tracing::warn!("report store is ahead of the log; it is set aside and rebuilt");
        return Ok(quarantine(&path).map_err(|error| DatabaseError::file(&path, error))?);
    }
    // One of a process with `reporting.cells` has only some contacts. Up to version 9 its marks do not show that.
    let partial =
        book.watermarks.values().any(|it| it.foreign) || (book.outdated() && !config.cells.is_empty());
    if partial || book.watermarks.is_empty() {
        return Ok(remove(&path)?);
    }
    tracing::info!("each cell gets its own report store; the old one answers until then");
    let (book, health) = (SharedBook::new(book), platform.health.component("reporting/unsplit"));
    let catch_up = CatchUp::new(health.clone(), (0..cell_count).map(Cell).flat_map(partitions));
    let folds = Folds::begin(platform, shutdown, &book, &catch_up);
    reports.books.set_unsplit(Some(UnsplitBook { book: book.clone(), cell_count }));
    let reports = reports.never_stale();
    shutdown.spawn_endless("reporting/unsplit", async move {
        while !reports.books.are_current() || reports.blocking(ReportingApi::check_cells).await.is_err() {
            if book.is_current() {
                health.ready_with("answers until each cell has its own store");
            }
            // The book keeps what cannot be stored, and the cells' stores report the state of the disk.
            let _ = store_now(&book).await;
            let _ = tokio::time::timeout(CHECK_EVERY, book.checkpoint_wanted()).await;
        }
        reports.books.set_unsplit(None);
        folds.stop().await;
        health.ready();
        // Requests that are under way keep the open file.
        match remove(&path) {
            Ok(()) => tracing::info!("the report stores of the cells answer"),
            Err(error) => {
                tracing::warn!(reason = error_chain(&error), "could not delete the old report store")
            }
        }
    });
    Ok(())
}

fn open(data_dir: &Path) -> Result<Option<ReportState>, DatabaseError> {
    let (first, path) = (data_dir.join(STORE_FILE), data_dir.join(UNSPLIT_FILE));
    discard_unfinished(&first).map_err(|error| DatabaseError::file(&first, error))?;
    if first.exists() {
        let (store, book) = Store::open_or_quarantine(&first)?;
        store.file.close();
        if book.watermarks.keys().any(|(_, cell)| *cell != Cell(0)) {
            rename_into_place(&first, &path).map_err(|error| DatabaseError::file(&first, error))?;
        }
    }
    path.exists().then(|| Store::open_or_quarantine(&path).map(|(_, book)| book)).transpose()
}

fn remove(path: &Path) -> Result<(), DatabaseError> {
    std::fs::remove_file(path).map_err(|error| DatabaseError::file(path, error))
}
